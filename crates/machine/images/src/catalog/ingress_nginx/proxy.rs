//! The nginx of ingress-nginx, which routes requests by the configuration from its controller
//! (`rootfs/etc/nginx/template/nginx.tmpl`).

use super::admission;
use super::annotations::Notes;
use super::limits::Limits;
use crate::net::PodNet;
use crate::relay::{Finish, Pass, exceeds, set_header};
use crate::server::{Context, Outcome, Server, agent, text};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use container_api::nginx::page;
use container_api::{CERTIFICATE, SECURED};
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

#[derive(Clone, Default)]
pub(super) struct Proxy {
    is_configured: bool,
    ingresses: Vec<Object>,
    services: Vec<Object>,
    slices: Vec<Object>,
    secrets: Vec<Object>,
    /// The namespace and name of the Service for requests that match no rule (`--default-backend-service`).
    default: Option<(String, String)>,
    /// The data of the controller's ConfigMap.
    settings: Value,
    /// The number of requests that it has passed on.
    passed: usize,
    limits: Limits,
}

impl Server for Proxy {
    fn http(&mut self, context: &Context, request: &HttpRequest) -> Outcome {
        match (context.port, request.target.as_str()) {
            CONFIGURE if context.from == context.spec.ip => {
                *self = Self {
                    passed: self.passed,
                    limits: self.limits.clone(),
                    ..Self::of(&json::from_slice(&request.body).unwrap_or_default())
                };
                return text(200, "").into();
            }
            (admission::PORT, _) => return admission::answer(context, request, &self.ingresses).into(),
            HEALTH if self.is_configured => return text(200, "ok").into(),
            HEALTH => return text(500, "healthz check failed\n").into(),
            _ => {}
        }
        let mut headers: Vec<_> = self.certificate_header(request).into_iter().collect();
        let route = self.route(context, request, &mut headers);
        let (start, length) = (context.log_line(&request.method, &request.target), 60 + request.target.len());
        let about = format!("\"{}\" \"{}\" {length} 0.001", request.header("referer").unwrap_or("-"), agent(request));
        let id = request_id(context);
        match route {
            Route::Answer(mut response, upstream) => {
                response.headers.extend(headers);
                let (status, length) = (response.status, response.body.len());
                // The default backend has no access log.
                let line =
                    upstream.map(|upstream| format!("{start} {status} {length} {about} [{upstream}] [] - - - - {id}"));
                Outcome::Answer(*response, line)
            }
            Route::Pass { to: (address, port), request: passed, upstream, timeouts } => {
                self.passed = self.passed.wrapping_add(1);
                let place = format!("{address}:{port}");
                let (before, after) =
                    error_frame(context, request, &format!(", upstream: \"http://{place}{}\"", passed.target));
                let finish: Finish = Box::new(move |net, result| {
                    let mut response = result.unwrap_or_else(|failure| {
                        net.log(&format!("{before}{}{after}", failure.text()));
                        page(failure.status())
                    });
                    response.headers.retain(|(name, _)| name != CERTIFICATE);
                    response.headers.extend(headers);
                    let (status, length) = (response.status, response.body.len());
                    net.log(&format!(
                        "{start} {status} {length} {about} {upstream} {place} {length} 0.001 {status} {id}"
                    ));
                    response
                });
                let (hosts, mirrors) = (vec![address], Vec::new());
                Outcome::Pass(Box::new(Pass { hosts, port, request: *passed, timeouts, mirrors, finish }))
            }
        }
    }

    fn fork(&self, _net: &PodNet) -> Box<dyn Server> {
        Box::new(self.clone())
    }
}

fn request_id(context: &Context) -> String {
    [0x9e37_79b9_7f4a_7c15, 0xc2b2_ae3d_27d4_eb4f]
        .map(|factor| format!("{:016x}", context.flow.wrapping_mul(factor)))
        .concat()
}

/// The texts before and after a message in the error log.
fn error_frame(context: &Context, request: &HttpRequest, upstream: &str) -> (String, String) {
    let (HttpRequest { method, target, .. }, host) = (request, request.header("host").unwrap_or_default());
    let client = format!(", client: {}, server: {}", context.from, host.split(':').next().unwrap_or(host));
    let after = format!("{client}, request: \"{method} {target} HTTP/1.1\"{upstream}, host: \"{host}\"");
    (format!("{} [error] 38#38: *1 ", context.stamp()), after)
}

fn find<'a>(objects: &'a [Object], namespace: &str, name: &str) -> Option<&'a Object> {
    objects.iter().find(|object| object.namespace() == namespace && object.name() == name)
}

/// Whether a name in a certificate matches a host.
fn fits(name: &Value, host: &str) -> bool {
    let name = name.text();
    name == host
        || name.strip_prefix('*').is_some_and(|end| host.split_once('.').is_some_and(|(_, rest)| end[1..] == *rest))
}

/// The action for a request.
#[derive(Clone, Debug)]
enum Route {
    /// nginx responds itself. If a rule matches, this has the name of its upstream.
    Answer(Box<HttpResponse>, Option<String>),
    /// nginx forwards the request to this address. `upstream` has the names of the upstream and of its canary.
    Pass { to: (String, u16), request: Box<HttpRequest>, upstream: String, timeouts: (u64, u64) },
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
        let objects = |field: &str| config[field].items().iter().cloned().map(Object::from).collect();
        let [ingresses, services, slices, secrets] = ["ingresses", "services", "slices", "secrets"].map(objects);
        let default = config["default"].as_str().and_then(|service| service.split_once('/'));
        let default = default.map(|(namespace, name)| (namespace.to_owned(), name.to_owned()));
        Self {
            is_configured: true,
            ingresses,
            services,
            slices,
            secrets,
            default,
            settings: config["settings"].clone(),
            passed: 0,
            limits: Limits::default(),
        }
    }

    fn notes<'a>(&'a self, ingress: &'a Object) -> Notes<'a> {
        Notes { ingress: Some(ingress), settings: &self.settings }
    }

    /// The locations of a host, including the default backend: those of canary Ingresses, or those of the others.
    fn locations(&self, host: &str, of_canaries: bool) -> Vec<Location<'_>> {
        let rules = |wanted: &str| {
            let mut found = Vec::new();
            for ingress in self.ingresses.iter().filter(|ingress| self.notes(ingress).is("canary") == of_canaries) {
                for rule in ingress.list("/spec/rules").iter().filter(|rule| rule["host"].text() == wanted) {
                    for path in rule["http"]["paths"].items() {
                        let text = |field: &str| path[field].text();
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
                let has_rule = ingress.list("/spec/rules").iter().any(|rule| rule["host"].text() == wanted);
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
        let is_for = |entry: &&Value| entry["hosts"].items().iter().any(|name| fits(name, host));
        let found = self.ingresses.iter().find_map(|ingress| {
            let name = ingress.list("/spec/tls").iter().find(is_for)?["secretName"].as_str()?;
            let secret = find(&self.secrets, ingress.namespace(), name)?;
            STANDARD.decode(secret.map("/data")?.get("tls.crt")?.as_str()?).ok()
        });
        let pem = found.map_or_else(|| authority(FAKE), |pem| String::from_utf8_lossy(&pem).into_owned());
        Some((CERTIFICATE.to_owned(), pem.replace('\n', " ")))
    }

    /// Routes a request, and adds to the headers of its response.
    fn route(&self, context: &Context, request: &HttpRequest, headers: &mut Vec<(String, String)>) -> Route {
        let authority = request.header("host").unwrap_or_default();
        let host = authority.rsplit_once(':').map_or(authority, |(host, _)| host).to_ascii_lowercase();
        let (path, query) =
            request.target.split_once('?').map_or((request.target.as_str(), None), |(path, query)| (path, Some(query)));
        let mut found: Vec<(usize, Location, Option<String>)> = Vec::new();
        for location in self.locations(&host, false) {
            let notes = self.notes(location.ingress);
            let target = notes.get("rewrite-target");
            let uses_regex = notes.is("use-regex") || target.is_some_and(|to| to.contains('$'));
            let Some(rank) = location.fits(path, uses_regex) else { continue };
            let new = target.map(|to| rewritten(location.path, path, to, uses_regex));
            found.push((rank, location, new));
        }
        // Of equal rules, that of the oldest Ingress applies.
        let age =
            |location: &Location| std::cmp::Reverse(location.ingress.text("/metadata/creationTimestamp").to_owned());
        let Some((_, location, new)) = found.into_iter().max_by_key(|(rank, location, _)| (*rank, age(location)))
        else {
            return self.default_route(request);
        };
        let notes = self.notes(location.ingress);
        let own = |response: HttpResponse| Route::Answer(response.into(), Some(location.upstream()));
        let refuse = |status: u16, why: &str| {
            let (before, after) = error_frame(context, request, "");
            context.net.log(&format!("{before}{why}{after}"));
            own(page(status))
        };
        let mut tls = location.ingress.list("/spec/tls").iter().flat_map(|entry| entry["hosts"].items());
        let is_secured = tls.any(|known| fits(known, &host)) && notes.setting("ssl-redirect") != Some("false");
        if context.port == 80 && (is_secured || notes.setting("force-ssl-redirect") == Some("true")) {
            return own(page(308).with("Location", format!("https://{host}{}", request.target)));
        }
        if exceeds(request, notes.setting("proxy-body-size").unwrap_or("1m")) {
            return refuse(413, &format!("client intended to send too large body: {} bytes", request.body.len()));
        }
        if let Some(redirect) = notes.redirect(request) {
            return own(redirect);
        }
        let forwarded = request.header("x-forwarded-for").filter(|_| self.settings["use-forwarded-headers"] == "true");
        let client = forwarded.and_then(|all| all.split(',').next()).map_or(context.from, str::trim);
        if let Some(why) = self.limits.refusal(&notes, client, context.os.now()) {
            return refuse(503, &why);
        }
        if !notes.admits(client) {
            return refuse(403, "access forbidden by rule");
        }
        headers.extend(notes.cors(request));
        if notes.is("enable-cors") && request.method == "OPTIONS" {
            return own(HttpResponse::new(204, "text/plain charset=UTF-8", ""));
        }
        let canaries = self.locations(&host, true);
        let canary = canaries.iter().find(|canary| (canary.path, canary.kind) == (location.path, location.kind));
        let canary = canary.filter(|canary| {
            self.notes(canary.ingress).selects(request, context.chance()) && !self.endpoints_of(canary).is_empty()
        });
        let all = self.endpoints_of(canary.unwrap_or(&location));
        let Some(to) = notes.choose(&all, (request, client), self.passed, headers) else { return own(page(503)) };
        let mut passed = forwarded_request(context, request, client);
        if let Some(new) = new {
            passed.target = query.map_or_else(|| new.clone(), |query| format!("{new}?{query}"));
        }
        notes.change(&mut passed);
        let upstream = format!("[{}] [{}]", location.upstream(), canary.map(Location::upstream).unwrap_or_default());
        Route::Pass { to, request: passed.into(), upstream, timeouts: notes.timeouts() }
    }

    /// Routes a request that matches no rule.
    fn default_route(&self, request: &HttpRequest) -> Route {
        let all = self.default.as_ref().map_or_else(Vec::new, |(namespace, name)| {
            let service = find(&self.services, namespace, name);
            let port = service.and_then(|service| service.list("/spec/ports").first()).map(|port| &port["port"]);
            port.map_or_else(Vec::new, |port| self.endpoints(namespace, name, &json!({ "number": port })))
        });
        let Some(to) = all.get(self.passed % all.len().max(1)).cloned() else {
            return Route::Answer(page(404).into(), None);
        };
        let timeouts = Notes { ingress: None, settings: &self.settings }.timeouts();
        Route::Pass { to, request: request.clone().into(), upstream: "[upstream-default-backend] []".into(), timeouts }
    }

    fn endpoints_of(&self, location: &Location) -> Vec<(String, u16)> {
        let service = &location.backend["service"];
        self.endpoints(location.ingress.namespace(), service["name"].text(), &service["port"])
    }

    /// The ready endpoints of a Service port.
    fn endpoints(&self, namespace: &str, name: &str, port: &Value) -> Vec<(String, u16)> {
        let Some(service) = find(&self.services, namespace, name) else { return Vec::new() };
        let is_it = |candidate: &&Value| match &port["number"] {
            Value::Null => candidate["name"] == port["name"],
            number => candidate["port"] == *number,
        };
        let Some(wanted) = service.list("/spec/ports").iter().find(is_it) else { return Vec::new() };
        let wanted = wanted["name"].text();
        let slices = self.slices.iter().filter(|slice| slice.namespace() == namespace);
        let slices = slices.filter(|slice| slice.label("kubernetes.io/service-name") == Some(name));
        let mut all = Vec::new();
        for slice in slices {
            let port = slice.list("/ports").iter().find(|port| port["name"].text() == wanted);
            let Some(port) = port.and_then(|port| u16::try_from(port["port"].as_u64()?).ok()) else { continue };
            let ready = slice.list("/endpoints").iter().filter(|endpoint| endpoint["conditions"]["ready"] != false);
            all.extend(ready.filter_map(|endpoint| Some((endpoint["addresses"][0].as_str()?.to_owned(), port))));
        }
        all
    }
}

/// The request for a backend, with the headers that describe the client. TLS ends at the controller.
fn forwarded_request(context: &Context, request: &HttpRequest, client: &str) -> HttpRequest {
    let mut passed = request.clone();
    passed.headers.retain(|(name, _)| !name.starts_with("x-tls-"));
    let (id, port) = (request_id(context), context.port.to_string());
    let scheme = if context.port == 443 { "https" } else { "http" };
    for (name, value) in [
        ("X-Request-ID", request.header("x-request-id").or(Some(&id))),
        ("X-Real-IP", Some(client)),
        ("X-Forwarded-For", Some(client)),
        ("X-Forwarded-Host", request.header("host")),
        ("X-Forwarded-Port", Some(&port)),
        ("X-Forwarded-Proto", Some(scheme)),
        ("X-Forwarded-Scheme", Some(scheme)),
        ("X-Scheme", Some(scheme)),
        ("X-Original-Forwarded-For", request.header("x-forwarded-for")),
    ] {
        set_header(&mut passed, name, value);
    }
    passed
}

impl Location<'_> {
    /// The name of its backend in the log.
    fn upstream(&self) -> String {
        let service = &self.backend["service"];
        let port =
            service["port"]["name"].as_str().map_or_else(|| service["port"]["number"].to_string(), str::to_owned);
        format!("{}-{}-{port}", self.ingress.namespace(), service["name"].text())
    }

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
