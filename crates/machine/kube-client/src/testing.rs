//! An API server for tests of clients. It only stores objects, and records the requests.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use json::{Value, json};
use net::{HttpRequest, HttpResponse};
use program::transport::{Request, Response};
use shell::{Os, Vfs};

use crate::merge;
use program::testing::{Typed, environment, install, typed};
use program::transport::{Call, CallError, CallStream, LocalBoxFuture, Transport};

/// The server's resources: group, plural, kind and short name.
const RESOURCES: [(&str, &str, &str, &str); 6] = [
    ("", "pods", "Pod", "po"),
    ("", "services", "Service", "svc"),
    ("", "configmaps", "ConfigMap", "cm"),
    ("", "secrets", "Secret", ""),
    ("", "namespaces", "Namespace", "ns"),
    ("apps", "deployments", "Deployment", "deploy"),
];

#[derive(Default)]
pub struct Server {
    objects: RefCell<BTreeMap<String, Value>>,
    asked: RefCell<Vec<String>>,
}

impl Server {
    fn answer(&self, request: &HttpRequest) -> HttpResponse {
        let (path, query) = request.target.split_once('?').unwrap_or((&request.target, ""));
        let rehearsed = query.contains("dryRun=All");
        if path != "/api" && path != "/apis" {
            self.asked.borrow_mut().push(format!("{} {}", request.method, request.target));
        }
        let mut objects = self.objects.borrow_mut();
        let body: Value = json::from_slice(&request.body).unwrap_or_default();
        let (status, answer) = match (request.method.as_str(), path) {
            ("GET", "/api") => (200, groups(true)),
            ("GET", "/apis") => (200, groups(false)),
            ("POST", path) => {
                let name = body["metadata"]["name"].text();
                if !rehearsed {
                    objects.insert(format!("{path}/{name}"), body.clone());
                }
                (201, body)
            }
            ("PATCH", path) if objects.contains_key(path) => {
                let patched = merge::strategic(objects[path].clone(), &body).expect("a patch that fits");
                if !rehearsed {
                    objects.insert(path.to_owned(), patched.clone());
                }
                (200, patched)
            }
            ("GET" | "PATCH", path) if path.ends_with("/scale") => (200, json!({"spec": {"replicas": 1}})),
            ("PUT", _) => (200, body),
            ("DELETE", path) if rehearsed && objects.contains_key(path) || objects.remove(path).is_some() => {
                (200, json!({"kind": "Status", "status": "Success"}))
            }
            ("GET", path) if objects.contains_key(path) => (200, objects[path].clone()),
            ("GET", path) if RESOURCES.iter().any(|(_, plural, ..)| path.ends_with(plural)) => {
                let prefix = format!("{path}/");
                let items: Vec<&Value> = objects
                    .range(prefix.clone()..)
                    .take_while(|(key, _)| key.starts_with(&prefix))
                    .map(|(_, object)| object)
                    .collect();
                (200, json!({"kind": "PodList", "apiVersion": "v1", "metadata": {}, "items": items}))
            }
            (_, path) => {
                let mut parts = path.rsplit('/');
                let (name, plural) = (parts.next().unwrap_or_default(), parts.next().unwrap_or_default());
                let message = format!("{plural} \"{name}\" not found");
                (404, json!({"kind": "Status", "reason": "NotFound", "message": message, "code": 404}))
            }
        };
        HttpResponse::new(status, "application/json", answer.to_string())
    }
}

fn groups(core: bool) -> Value {
    let of = |name: &str| {
        let resources: Vec<Value> = RESOURCES
            .iter()
            .filter(|(group, ..)| *group == name)
            .map(|(_, plural, kind, short)| {
                let scope = if *plural == "namespaces" { "Cluster" } else { "Namespaced" };
                json!({"resource": plural, "responseKind": {"kind": kind}, "scope": scope, "shortNames": [short], "verbs": ["get", "list"]})
            })
            .collect();
        json!({"metadata": {"name": name}, "versions": [{"version": "v1", "resources": resources}]})
    };
    json!({"kind": "APIGroupDiscoveryList", "items": [of(if core { "" } else { "apps" })]})
}

pub struct Wire(pub Rc<Server>);

impl Transport for Wire {
    fn call(&self, _: Call) -> LocalBoxFuture<'static, Result<Response, CallError>> {
        Box::pin(std::future::ready(Err(CallError::Refused)))
    }

    fn stream(&self, call: Call) -> Box<dyn CallStream> {
        let Request::Http(request) = call.request else { return Box::new(Once(None)) };
        Box::new(Once(Some(Response::Http(self.0.answer(&request)))))
    }
}

struct Once(Option<Response>);

impl CallStream for Once {
    fn send(&mut self, _: Request) {}

    fn recv(&mut self) -> LocalBoxFuture<'_, Result<Option<Response>, CallError>> {
        Box::pin(std::future::ready(Ok(self.0.take())))
    }
}

/// Runs a script with these tools. Returns the standard output, the standard error, the exit code, and the requests to the
/// server.
pub fn run(script: &str, packages: &[program::Package]) -> (String, String, Option<i32>, Vec<String>) {
    let server = Rc::new(Server::default());
    let os = Os::new(Vfs::new(1 << 20), 1);
    for package in packages {
        install(&os, *package, environment(Wire(server.clone())));
    }
    let config = "current-context: a\ncontexts:\n- {name: a, context: {cluster: c, user: u}}\nclusters:\n- {name: c, \
                  cluster: {server: 'http://10.0.0.1:6443'}}\nusers:\n- {name: u, user: {token: t}}\n";
    let files = os.files();
    assert!(files.mkdir_all("/root/.kube").and_then(|()| files.write("/root/.kube/config", config)).is_ok());
    let Typed { stdout, stderr, code } = typed(&os, script, 60_000_000);
    (stdout, stderr, code, server.asked.borrow().clone())
}
