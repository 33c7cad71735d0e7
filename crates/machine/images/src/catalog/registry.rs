//! A private registry (`github.com/distribution/distribution`). Podman sends it an image in one request.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use crate::server::stateless;
use json::{Value, json};
use net::{HttpRequest, HttpResponse};
use shell::{Files, path};

pub(super) const BEHAVIOUR: Behaviour =
    Behaviour { server: || stateless(|context, request| answer(&context.os.files(), request).into()), ..PLAIN };

/// The directory for images.
const ROOT: &str = "/var/lib/registry/docker/registry/v2/repositories";
/// The subdirectory for the tags of an image.
const TAGS: &str = "_manifests/tags";

/// Finds the images below a directory. Their names can have several parts.
fn repositories(files: &Files, name: &str, found: &mut Vec<String>) {
    for (part, _) in files.list(path::join(ROOT, name).trim_end_matches('/')).unwrap_or_default() {
        if part == "_manifests" {
            found.push(name.to_owned());
        } else if !part.starts_with('_') {
            repositories(files, path::join(name, &part).trim_start_matches('/'), found);
        }
    }
}

/// Responds to a request.
fn answer(files: &Files, request: &HttpRequest) -> HttpResponse {
    let answer = |status: u16, body: &Value| HttpResponse::new(status, "application/json", format!("{body}\n"));
    let unknown = |code: &str, words: &str| answer(404, &json!({ "errors": [{ "code": code, "message": words }] }));
    let target = request.target.split('?').next().unwrap_or_default();
    let Some(rest) = target.strip_prefix("/v2/") else {
        return HttpResponse::new(404, "text/plain; charset=utf-8", "404 page not found\n");
    };
    if rest.is_empty() {
        return answer(200, &json!({}));
    }
    if rest == "_catalog" {
        let mut found = Vec::new();
        repositories(files, "", &mut found);
        return answer(200, &json!({ "repositories": found }));
    }
    if let Some(name) = rest.strip_suffix("/tags/list") {
        return match files.list(&format!("{ROOT}/{name}/{TAGS}")) {
            Ok(tags) => {
                answer(200, &json!({ "name": name, "tags": tags.into_iter().map(|(tag, _)| tag).collect::<Vec<_>>() }))
            }
            Err(_) => unknown("NAME_UNKNOWN", "repository name not known to registry"),
        };
    }
    let Some((name, tag)) = rest.rsplit_once("/manifests/") else { return unknown("NAME_UNKNOWN", "not found") };
    let place = path::resolve(ROOT, &format!("{name}/{TAGS}/{tag}/current/link"));
    match request.method.as_str() {
        _ if !place.starts_with(ROOT) => unknown("NAME_INVALID", "invalid repository name"),
        "PUT" => {
            match files.mkdir_all(path::parent(&place)).and_then(|()| files.write(&place, request.body.to_vec())) {
                Ok(()) => answer(201, &json!({})),
                Err(why) => answer(500, &json!({ "errors": [{ "code": "UNKNOWN", "message": why.to_string() }] })),
            }
        }
        _ => match files.read(&place) {
            Ok(content) => {
                HttpResponse::new(200, "application/vnd.docker.distribution.manifest.v2+json", content.as_slice())
            }
            Err(_) => unknown("MANIFEST_UNKNOWN", "manifest unknown"),
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pushed_images_can_be_listed_and_pulled() {
        let files = Files::of(shell::Vfs::empty(1 << 20));
        let request = |method: &str, target: &str, body: &str| {
            let request = HttpRequest {
                method: method.into(),
                target: target.into(),
                body: body.into(),
                ..HttpRequest::default()
            };
            let response = answer(&files, &request);
            (response.status, String::from_utf8_lossy(&response.body).trim_end().to_owned())
        };
        assert_eq!(request("PUT", "/v2/jane/shop/manifests/1.0", "content").0, 201);
        for (target, expected) in [
            ("/v2/", "{}"),
            ("/v2/_catalog", r#"{"repositories":["jane/shop"]}"#),
            ("/v2/jane/shop/tags/list", r#"{"name":"jane/shop","tags":["1.0"]}"#),
            ("/v2/jane/shop/manifests/1.0", "content"),
        ] {
            assert_eq!(request("GET", target, ""), (200, expected.to_owned()), "{target}");
        }
        assert_eq!(request("GET", "/v2/shop/manifests/1.0", "").0, 404);
    }
}
