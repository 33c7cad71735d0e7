//! Serves the OpenAPI documents so that clients can cache them (`k8s.io/kube-openapi/pkg/handler` and `handler3`).

use super::target::Target;
use crate::backlog::Limit;
use crate::cluster::Peer;
use crate::http::open;
use crate::listen::Failure;
use net::{Bytes, HttpRequest, HttpResponse};
use sha2::{Digest, Sha512};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use tokio::task::spawn_blocking;

const V3: &str = "/openapi/v3";
const V2_PROTOBUF: &str = "application/com.github.proto-openapi.spec.v2.v1.0+protobuf";

/// The documents so far. Building one takes long enough to stall other clients, so another thread does it.
pub struct Documents {
    /// Part of each hash. Another release on the same port may complete the same sources differently.
    salt: String,
    /// By their path, such as `apis/apps/v1`.
    groups: Mutex<BTreeMap<String, Arc<Group>>>,
    /// The hash of v2, its JSON and its Protobuf.
    v2: tokio::sync::Mutex<(String, Bytes, Bytes)>,
}

/// The document for a version of a group.
struct Group {
    hash: String,
    schemas: Bytes,
    resources: Bytes,
    completed: OnceLock<Result<Bytes, String>>,
}

impl Group {
    fn completed(&self) -> Result<Bytes, String> {
        self.completed
            .get_or_init(|| kube_wire::complete_openapi(&self.schemas, &self.resources).map(Into::into))
            .clone()
    }
}

pub fn hash(parts: &[&[u8]]) -> String {
    base16ct::upper::encode_string(&parts.iter().fold(Sha512::new(), Digest::chain_update).finalize())
}

pub fn tagged(response: HttpResponse, hash: &str) -> HttpResponse {
    response.with("ETag", format!("\"{hash}\"")).with("Vary", "Accept")
}

/// Reads a path in the name of a request's user.
async fn get(peer: &Peer, request: &HttpRequest, target: String) -> Result<HttpResponse, Failure> {
    let headers =
        request.headers.iter().filter(|(name, _)| name != "accept" && name != "user-agent").cloned().collect();
    Ok(open(peer, Limit::Stream, HttpRequest { target, headers, ..request.clone() }).await?.0)
}

impl Documents {
    pub fn new(salt: String) -> Self {
        Self { salt, groups: Mutex::default(), v2: tokio::sync::Mutex::default() }
    }

    /// Each answer begins with a request to the world, which checks the user.
    pub async fn serve(&self, peer: &Peer, target: &Target, request: HttpRequest) -> Result<HttpResponse, Failure> {
        let parts = target.parts();
        if let [_, _, _, ..] = parts[..] {
            let path = net::escape_path(&parts[2..].join("/"));
            return match self.read_group(peer, &request, &path).await? {
                Ok(group) => serve_group(group, &path, target.query.get("hash")).await,
                Err(refusal) => Ok(refusal),
            };
        }
        let response = get(peer, &request, V3.into()).await?;
        if response.status != 200 {
            return Ok(response);
        }
        let (mut index, mut groups) =
            (json::from_slice(&response.body).map_err(|error| error.to_string())?, Vec::new());
        let built_in: Vec<String> = kube_api::built_in().iter().map(kube_api::Resource::api_version).collect();
        for (path, entry) in index["paths"].make_object().iter_mut() {
            // Only definitions change a document.
            let is_fixed = path.split_once('/').is_some_and(|(_, version)| built_in.iter().any(|own| own == version));
            let known = self.groups.lock().unwrap_or_else(PoisonError::into_inner).get(path.as_str()).cloned();
            let group = match known.filter(|_| is_fixed) {
                Some(group) => Ok(group),
                None => self.read_group(peer, &request, path).await?,
            };
            if let Ok(group) = group {
                entry["serverRelativeURL"] = format!("{V3}/{path}?hash={}", group.hash).into();
                groups.push(group);
            }
        }
        let index = index.to_text();
        let hash = hash(&[index.as_bytes()]);
        let response = match parts[..] {
            [_, "v2"] => self.serve_v2(groups, &hash, request.header("accept").unwrap_or_default()).await?,
            _ => HttpResponse::json(200, index),
        };
        Ok(tagged(response, &hash).with("Cache-Control", "no-cache, private"))
    }

    /// The current document at a path, or the world's refusal.
    async fn read_group(
        &self,
        peer: &Peer,
        request: &HttpRequest,
        path: &str,
    ) -> Result<Result<Arc<Group>, HttpResponse>, Failure> {
        let (schemas, resources) =
            tokio::try_join!(get(peer, request, format!("{V3}/{path}")), get(peer, request, format!("/{path}")))?;
        if let Some(refusal) = [&schemas, &resources].into_iter().find(|response| response.status != 200) {
            return Ok(Err(refusal.clone()));
        }
        let (schemas, resources) = (schemas.body, resources.body);
        let hash = hash(&[self.salt.as_bytes(), &schemas, &resources]);
        let mut groups = self.groups.lock().unwrap_or_else(PoisonError::into_inner);
        let known = groups.remove(path).filter(|known| known.hash == hash);
        let group = known.unwrap_or_else(|| Arc::new(Group { hash, schemas, resources, completed: OnceLock::new() }));
        groups.insert(path.to_owned(), group.clone());
        Ok(Ok(group))
    }

    async fn serve_v2(&self, groups: Vec<Arc<Group>>, hash: &str, accepted: &str) -> Result<HttpResponse, Failure> {
        let (known, json, protobuf) = &mut *self.v2.lock().await;
        if known != hash {
            let build = move || {
                let documents: Result<Vec<_>, _> = groups.iter().map(|group| group.completed()).collect();
                let document = kube_wire::openapi_v2(&documents?)?;
                Ok::<_, String>((document.to_text().into(), kube_wire::openapi_v2_to_protobuf(&document).into()))
            };
            (*json, *protobuf) = spawn_blocking(build).await??;
            hash.clone_into(known);
        }
        Ok(if accepted.contains("proto-openapi") {
            HttpResponse::new(200, V2_PROTOBUF, protobuf)
        } else {
            HttpResponse::json(200, json)
        })
    }
}

async fn serve_group(group: Arc<Group>, path: &str, wanted: &str) -> Result<HttpResponse, Failure> {
    let hash = group.hash.clone();
    if !wanted.is_empty() && wanted != hash {
        return Ok(HttpResponse::error(301, "Moved Permanently").with("Location", format!("{V3}/{path}?hash={hash}")));
    }
    let caching = if wanted.is_empty() { "no-cache, private" } else { "public, immutable, max-age=31536000" };
    let document = spawn_blocking(move || group.completed()).await??;
    Ok(tagged(HttpResponse::json(200, document), &hash).with("Cache-Control", caching))
}
