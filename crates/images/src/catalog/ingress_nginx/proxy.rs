//! The nginx of ingress-nginx, which routes requests by the configuration from its controller
//! (`rootfs/etc/nginx/template/nginx.tmpl`).

use crate::net::PodNet;
use crate::server::{Context, Outcome, Server, agent, text};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use container_api::nginx::page;
use container_api::{AccessLog, CERTIFICATE, SECURED};
use json::{Value, json};
use kube_api::Object;
use kube_api::kubeadm::authority;
use net::{HttpRequest, HttpResponse};
use regex_lite::RegexBuilder;

/// The port and path to which the controller sends the configuration.
pub(super) const CONFIGURE: (u16, &str) = (10_246, "/configuration");
const HEALTH: (u16, &str) = (10_254, "/healthz");
/// The subject of the default certificate.
const FAKE: &str = "Kubernetes Ingress Controller Fake Certificate";
const NOTE: &str = "nginx.ingress.kubernetes.io";

#[derive(Clone, Default)]
pub(super) struct Proxy {
    is_configured: bool,
    ingresses: Vec<Object>,
    services: Vec<Object>,
    slices: Vec<Object>,
    secrets: Vec<Object>,
    /// The namespace and name of the Service for requests that match no rule (`--default-backend-service`).
    default: Option<(String, String)>,
}

impl Server for Proxy {
    fn http(&mut self, context: &Context, request: &HttpRequest) -> Outcome {
        match (context.port, request.target.as_str()) {
            CONFIGURE if context.from == context.spec.ip => {
                *self = Self::of(&json::from_slice(&request.body).unwrap_or_default());
                return text(200, "").into();
            }
            HEALTH if self.is_configured => return text(200, "ok").into(),
            HEALTH => return text(500, "healthz check failed\n").into(),
            _ => {}
        }
        let headers: Vec<_> = self.certificate_header(request).into_iter().collect();
        match self.route(context, request) {
            Route::Answer(mut response) => {
                response.headers.extend(headers);
                (*response).into()
            }
            Route::Pass { mut to, request: passed, upstream } => {
                let (address, port) = to.swap_remove((context.chance() % to.len() as u64) as usize);
                let (agent, length) = (agent(request), 60 + request.target.len());
                let log = Some(AccessLog {
                    request: context.log_line(&request.method, &request.target),
                    upstream: format!("\"-\" \"{agent}\" {length} 0.001 [{upstream}] [] {address}:{port}"),
                });
                Outcome::Pass { hosts: vec![address], port, request: *passed, headers, log }
            }
        }
    }

    fn fork(&self, _net: &PodNet) -> Box<dyn Server> {
        Box::new(self.clone())
    }
}

fn find<'a>(objects: &'a [Object], namespace: &str, name: &str) -> Option<&'a Object> {
    objects.iter().find(|object| object.namespace() == namespace && object.name() == name)
}

/// Whether a name in a certificate matches a host.
fn fits(name: &Value, host: &str) -> bool {
    let name = name.as_str().unwrap_or_default();
    name == host
        || name.strip_prefix('*').is_some_and(|end| host.split_once('.').is_some_and(|(_, rest)| end[1..] == *rest))
}

/// The action for a request.
#[derive(Clone, Debug)]
enum Route {
    /// nginx responds itself.
    Answer(Box<HttpResponse>),
    /// nginx forwards the request to one of these addresses. `upstream` is the name of the upstream.
    Pass { to: Vec<(String, u16)>, request: Box<HttpRequest>, upstream: String },
}

/// A path of a host with its backend.
struct Location<'a> {
    ingress: &'a Object,
    path: &'a str,
    kind: &'a str,
    backend: &'a Value,
}

impl Proxy {
    fn of(config: &Value) -> Self {
        let objects = |field: &str| config[field].as_array().into_iter().flatten().cloned().map(Object::from).collect();
        let [ingresses, services, slices, secrets] = ["ingresses", "services", "slices", "secrets"].map(objects);
        let default = config["default"].as_str().and_then(|service| service.split_once('/'));
        let default = default.map(|(namespace, name)| (namespace.to_owned(), name.to_owned()));
        Self { is_configured: true, ingresses, services, slices, secrets, default }
    }

    /// The locations of a host, including the default backend.
    fn locations(&self, host: &str) -> Vec<Location<'_>> {
        let rules = |wanted: &str| {
            let mut found = Vec::new();
            for ingress in &self.ingresses {
                for rule in ingress
                    .list("/spec/rules")
                    .iter()
                    .filter(|rule| rule["host"].as_str().unwrap_or_default() == wanted)
                {
                    for path in rule["http"]["paths"].as_array().into_iter().flatten() {
                        let text = |field: &str| path[field].as_str().unwrap_or_default();
                        let place = if text("path").is_empty() { "/" } else { text("path") };
                        found.push(Location {
                            ingress,
                            path: place,
                            kind: text("pathType"),
                            backend: &path["backend"],
                        });
                    }
                }
                let default = ingress.pointer("/spec/defaultBackend");
                let has_rule =
                    ingress.list("/spec/rules").iter().any(|rule| rule["host"].as_str().unwrap_or_default() == wanted);
                if let Some(backend) =
                    default.filter(|_| has_rule || wanted.is_empty() && ingress.list("/spec/rules").is_empty())
                {
                    found.push(Location { ingress, path: "/", kind: "Default", backend });
                }
            }
            found
        };
        // If a host has its own rules, only those apply.
        let wildcard = host.split_once('.').map_or(String::new(), |(_, rest)| format!("*.{rest}"));
        let own =
            [host, &wildcard].into_iter().filter(|name| !name.is_empty()).map(rules).find(|found| !found.is_empty());
        own.unwrap_or_else(|| rules(""))
    }

    /// The header with the certificate for a TLS request; `None` without TLS. Hosts without a certificate get an
    /// untrusted default one.
    fn certificate_header(&self, request: &HttpRequest) -> Option<(String, String)> {
        let host = request.header(SECURED)?;
        let is_for = |entry: &&Value| entry["hosts"].as_array().into_iter().flatten().any(|name| fits(name, host));
        let found = self.ingresses.iter().find_map(|ingress| {
            let name = ingress.list("/spec/tls").iter().find(is_for)?["secretName"].as_str()?;
            let secret = find(&self.secrets, ingress.namespace(), name)?;
            STANDARD.decode(secret.map("/data")?.get("tls.crt")?.as_str()?).ok()
        });
        let pem = found.map_or_else(|| authority(FAKE), |pem| String::from_utf8_lossy(&pem).into_owned());
        Some((CERTIFICATE.to_owned(), pem.replace('\n', " ")))
    }

    /// Routes a request.
    fn route(&self, context: &Context, request: &HttpRequest) -> Route {
        let authority = request.header("host").unwrap_or_default();
        let host = authority.rsplit_once(':').map_or(authority, |(host, _)| host).to_ascii_lowercase();
        let (path, query) =
            request.target.split_once('?').map_or((request.target.as_str(), None), |(path, query)| (path, Some(query)));
        let mut found: Vec<(usize, Location, Option<String>)> = Vec::new();
        for location in self.locations(&host) {
            let note = |name: &str| location.ingress.annotation(&format!("{NOTE}/{name}")).map(str::to_owned);
            let target = note("rewrite-target");
            let uses_regex =
                note("use-regex").as_deref() == Some("true") || target.as_ref().is_some_and(|to| to.contains('$'));
            let Some(rank) = location.fits(path, uses_regex) else { continue };
            let new = target.map(|to| rewritten(location.path, path, &to, uses_regex));
            found.push((rank, location, new));
        }
        let Some((_, location, new)) = found.into_iter().max_by_key(|(rank, ..)| *rank) else {
            return self.default_route(request);
        };
        let tls =
            location.ingress.list("/spec/tls").iter().flat_map(|entry| entry["hosts"].as_array().into_iter().flatten());
        let is_secured = tls.into_iter().any(|known| known == host.as_str());
        let redirects = location.ingress.annotation(&format!("{NOTE}/ssl-redirect")) != Some("false");
        if is_secured && redirects && context.port == 80 {
            let to = format!("https://{host}{}", request.target);
            return Route::Answer(page(308).with("Location", to).into());
        }
        let namespace = location.ingress.namespace();
        let service = &location.backend["service"];
        let name = service["name"].as_str().unwrap_or_default();
        let to = self.endpoints(namespace, name, &service["port"]);
        if to.is_empty() {
            return Route::Answer(page(503).into());
        }
        let mut request = request.clone();
        if let Some(new) = new {
            request.target = query.map_or_else(|| new.clone(), |query| format!("{new}?{query}"));
        }
        let own = ["x-real-ip", "x-forwarded-for", "x-forwarded-host", "x-forwarded-port", "x-forwarded-proto"];
        // TLS ends at the controller.
        request.headers.retain(|(name, _)| name != SECURED && !own.contains(&name.to_ascii_lowercase().as_str()));
        let scheme = if context.port == 443 { "https" } else { "http" };
        let values = [context.from, context.from, authority, &context.port.to_string(), scheme].map(str::to_owned);
        request.headers.extend(own.map(str::to_owned).into_iter().zip(values));
        let port = service["port"]["number"]
            .as_u64()
            .map_or_else(|| service["port"]["name"].as_str().unwrap_or_default().to_owned(), |port| port.to_string());
        Route::Pass { to, request: request.into(), upstream: format!("{namespace}-{name}-{port}") }
    }

    /// Routes a request that matches no rule.
    fn default_route(&self, request: &HttpRequest) -> Route {
        let to = self.default.as_ref().map_or_else(Vec::new, |(namespace, name)| {
            let service = find(&self.services, namespace, name);
            let port = service.and_then(|service| service.list("/spec/ports").first()).map(|port| &port["port"]);
            port.map_or_else(Vec::new, |port| self.endpoints(namespace, name, &json!({ "number": port })))
        });
        match to.is_empty() {
            true => Route::Answer(page(404).into()),
            false => Route::Pass { to, request: request.clone().into(), upstream: "upstream-default-backend".into() },
        }
    }

    /// The ready endpoints of a Service port.
    fn endpoints(&self, namespace: &str, name: &str, port: &Value) -> Vec<(String, u16)> {
        let Some(service) = find(&self.services, namespace, name) else { return Vec::new() };
        let is_it = |candidate: &&Value| match &port["number"] {
            Value::Null => candidate["name"] == port["name"],
            number => candidate["port"] == *number,
        };
        let Some(wanted) = service.list("/spec/ports").iter().find(is_it) else { return Vec::new() };
        let wanted = wanted["name"].as_str().unwrap_or_default();
        let slices = self.slices.iter().filter(|slice| slice.namespace() == namespace);
        let slices = slices.filter(|slice| slice.label("kubernetes.io/service-name") == Some(name));
        let mut all = Vec::new();
        for slice in slices {
            let port = slice.list("/ports").iter().find(|port| port["name"].as_str().unwrap_or_default() == wanted);
            let Some(port) = port.and_then(|port| u16::try_from(port["port"].as_u64()?).ok()) else { continue };
            let ready = slice.list("/endpoints").iter().filter(|endpoint| endpoint["conditions"]["ready"] != false);
            all.extend(ready.filter_map(|endpoint| Some((endpoint["addresses"][0].as_str()?.to_owned(), port))));
        }
        all
    }
}

impl Location<'_> {
    /// Ranks the match with a path; `None` if it does not match. Exact matches precede prefixes, and longer prefixes
    /// shorter ones.
    fn fits(&self, path: &str, uses_regex: bool) -> Option<usize> {
        let length = self.path.len() * 2;
        match self.kind {
            "Default" => Some(0),
            "Exact" if !uses_regex => (self.path == path).then_some(usize::MAX),
            "Prefix" if !uses_regex => {
                let base = self.path.trim_end_matches('/');
                let is_below = path.strip_prefix(base).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'));
                is_below.then_some(length + 1)
            }
            _ if uses_regex => expression(self.path)?.is_match(path).then_some(length + 1),
            _ => path.starts_with(self.path).then_some(length + 1),
        }
    }
}

fn expression(path: &str) -> Option<regex_lite::Regex> {
    RegexBuilder::new(&format!("^{path}")).case_insensitive(true).build().ok()
}

/// The path for the backend after a rewrite.
fn rewritten(pattern: &str, path: &str, target: &str, uses_regex: bool) -> String {
    let groups = expression(pattern).filter(|_| uses_regex);
    let Some(groups) = groups.as_ref().and_then(|expression| expression.captures(path)) else {
        return target.to_owned();
    };
    (1..10).fold(target.to_owned(), |text, at| {
        text.replace(&format!("${at}"), groups.get(at).map_or("", |group| group.as_str()))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ingress_path_matches_by_its_path_type() {
        let ingress: Object = json!({}).into();
        let fits = |kind: &str, path: &str, asked: &str| {
            let location = Location { ingress: &ingress, path, kind, backend: &Value::Null };
            location.fits(asked, false).is_some()
        };
        for (kind, path, asked, expected) in [
            ("Prefix", "/bread", "/bread", true),
            ("Prefix", "/bread", "/bread/rye", true),
            ("Prefix", "/bread", "/breadth", false),
            ("Prefix", "/", "/anything", true),
            ("Exact", "/bread", "/bread/", false),
            ("Exact", "/bread", "/bread", true),
            ("ImplementationSpecific", "/bread", "/breadth", true),
        ] {
            assert_eq!(fits(kind, path, asked), expected, "{kind} {path} for {asked}");
        }
    }

    #[test]
    fn rewrite_target_replaces_the_path() {
        assert_eq!(rewritten("/bread", "/bread/rye", "/", false), "/");
        assert_eq!(rewritten("/bread(/|$)(.*)", "/bread/rye", "/$2", true), "/rye");
        assert_eq!(rewritten("/bread(/|$)(.*)", "/bread", "/$2", true), "/");
    }
}
