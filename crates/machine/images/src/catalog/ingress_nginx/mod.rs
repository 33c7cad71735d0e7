//! The controller of ingress-nginx, which watches Ingresses and configures the nginx in its container
//! (`internal/ingress/controller`).

mod admission;
mod annotations;
mod limits;
mod proxy;

use super::plain::BEHAVIOUR as PLAIN;
use crate::addon::{Api, Kind};
use crate::behaviour::Behaviour;
use crate::net::PodNet;
use container_api::flag;
use json::{Value, json};
use kube_api::Object;
use net::HttpRequest;
use program::transport::Endpoint;
use proxy::{CONFIGURE, Proxy};
use shell::Process;
use sorted::SortedSet;

pub(super) const BEHAVIOUR: Behaviour = Behaviour {
    programs: &[("nginx-ingress-controller", |process, net| Box::pin(run(process, net)))],
    server: || Box::<Proxy>::default(),
    ..PLAIN
};

/// The name of its admission webhook.
pub(super) const WEBHOOK: &str = "validate.nginx.ingress.kubernetes.io";
const CONTROLLER: &str = "k8s.io/ingress-nginx";
const VOICE: &str = "nginx-ingress-controller";
const INGRESSES: Kind = Kind::new("networking.k8s.io/v1", "ingresses", "Ingress");
const CLASSES: Kind = Kind::new("networking.k8s.io/v1", "ingressclasses", "IngressClass");
const CONFIG_MAPS: Kind = Kind::new("v1", "configmaps", "ConfigMap");
const PODS: Kind = Kind::new("v1", "pods", "Pod");

async fn run(process: Process, net: PodNet) -> i32 {
    let api = Api::new(&process, net);
    let namespace = api.namespace();
    let takes_unclassed = flag(&process.args, "watch-ingress-without-class") == Some("true");
    let default = flag(&process.args, "default-backend-service");
    let settings = flag(&process.args, "configmap").and_then(|name| name.split_once('/')).unwrap_or((&namespace, ""));
    let log = |level: char, place: &str, text: String| {
        let line = container_api::error_line(&calendar::rfc3339::micros(process.wall_clock()), place, &text);
        process.eprint(format!("{level}{}\n", &line[1..]));
    };
    log('I', "nginx.go:273", "\"Starting NGINX Ingress controller\"".to_owned());
    // The uids and generations of the Ingresses that nginx knows, and the problems that are in the log.
    let (mut synced, mut reported) = (SortedSet::new(), Vec::new());
    let (pods, maps) = (PODS.within(&namespace), CONFIG_MAPS.within(settings.0));
    let kinds = [INGRESSES, CLASSES, Kind::SERVICES, Kind::ENDPOINT_SLICES, Kind::SECRETS, pods, maps];
    api.run(kinds, async |[ingresses, classes, services, slices, secrets, pods, maps]| {
        let (ours, others): (Vec<&Object>, Vec<&Object>) =
            ingresses.iter().partition(|ingress| is_ours(ingress, classes, takes_unclassed));
        let ignored = others.iter().filter(|ingress| !ingress.is_terminating()).map(|ingress| ignored(ingress));
        let problems: Vec<_> =
            ignored.chain(ours.iter().flat_map(|it| problems(it, services, slices, secrets))).collect();
        for (level, place, text) in problems.iter().filter(|problem| !reported.contains(*problem)) {
            log(*level, place, text.clone());
        }
        reported = problems;
        let settings = maps.iter().find(|map| map.name() == settings.1).map(|map| map["data"].clone());
        let certificates = secrets.iter().filter(|secret| secret["data"]["tls.crt"].is_string());
        let config = json!({ "ingresses": values(ours.iter().copied()), "services": values(services),
            "slices": values(slices), "secrets": values(certificates), "default": default, "settings": settings });
        configure(&api, &config).await;
        let version = |ingress: &Object| (ingress.uid().to_owned(), ingress.number("/metadata/generation"));
        let addresses = addresses(&namespace, services, pods);
        for ingress in &ours {
            if !synced.contains(&version(ingress)) {
                let name = format!("{}/{}", ingress.namespace(), ingress.name());
                log('I', "controller.go:228", format!("\"Backend successfully reloaded\" ingress={name:?}"));
                api.record(ingress, VOICE, ("Normal", "Sync"), "Scheduled for sync").await;
            }
            if ingress.list("/status/loadBalancer/ingress") != addresses {
                let status = if addresses.is_empty() { json!({}) } else { json!({ "ingress": addresses }) };
                api.update_status(INGRESSES, &ingress.edit(|ingress| ingress["status"]["loadBalancer"] = status)).await;
            }
        }
        synced = ours.into_iter().map(version).collect();
    })
    .await
}

/// A line in the controller's log: its level, its place in the real source, and its text.
type Problem = (char, &'static str, String);

fn ignored(ingress: &Object) -> Problem {
    let why = match ingress.text("/spec/ingressClassName") {
        "" => "ingress does not contain a valid IngressClass".to_owned(),
        class => format!("no object matching key {class:?} in local store"),
    };
    let name = format!("{}/{}", ingress.namespace(), ingress.name());
    let text =
        format!("\"Ignoring ingress because of error while validating ingress class\" ingress={name:?} error={why:?}");
    ('I', "store.go:439", text)
}

/// The Services, endpoints and certificates that an Ingress lacks.
fn problems(ingress: &Object, services: &[Object], slices: &[Object], secrets: &[Object]) -> Vec<Problem> {
    let namespace = ingress.namespace();
    let exists = |all: &[Object], name: &str| all.iter().any(|one| one.namespace() == namespace && one.name() == name);
    let paths = ingress.list("/spec/rules").iter().flat_map(|rule| rule["http"]["paths"].items());
    let mut found = Vec::new();
    for name in paths.filter_map(|path| path["backend"]["service"]["name"].as_str()) {
        let key = format!("{namespace}/{name}");
        let own = slices
            .iter()
            .filter(|it| it.namespace() == namespace && it.label("kubernetes.io/service-name") == Some(name));
        if !exists(services, name) {
            let text =
                format!("Error obtaining Endpoints for Service {key:?}: no object matching key {key:?} in local store");
            found.push(('W', "controller.go:1126", text));
        } else if own
            .flat_map(|slice| slice.list("/endpoints"))
            .all(|endpoint| endpoint["conditions"]["ready"] == false)
        {
            found.push(('W', "controller.go:1232", format!("Service {key:?} does not have any active Endpoint.")));
        }
    }
    for name in ingress.list("/spec/tls").iter().filter_map(|entry| entry["secretName"].as_str()) {
        let key = format!("{namespace}/{name}");
        if !exists(secrets, name) {
            let why = format!("local SSL certificate {key} was not found. Using default certificate");
            found.push(('W', "controller.go:1455", format!("Error getting SSL certificate {key:?}: {why}")));
        }
    }
    found
}

fn values<'a>(objects: impl IntoIterator<Item = &'a Object>) -> Vec<Value> {
    objects.into_iter().map(|object| Value::clone(object)).collect()
}

/// Whether the class of an Ingress belongs to this controller.
fn is_ours(ingress: &Object, classes: &[Object], takes_unclassed: bool) -> bool {
    if ingress.is_terminating() {
        return false;
    }
    let class = ingress.text("/spec/ingressClassName");
    match classes.iter().find(|known| known.name() == class) {
        Some(class) => class.text("/spec/controller") == CONTROLLER,
        None => {
            class.is_empty()
                && match ingress.annotation("kubernetes.io/ingress.class") {
                    Some(class) => class == "nginx",
                    None => takes_unclassed,
                }
        }
    }
}

/// The addresses to publish: those of the controller's load balancer if there is one, or else those of its nodes
/// (`internal/ingress/status`, `runningAddresses`).
fn addresses(namespace: &str, services: &[Object], pods: &[Object]) -> Vec<Value> {
    let is_balancer =
        |service: &&Object| service.namespace() == namespace && service.text("/spec/type") == "LoadBalancer";
    if let Some(service) = services.iter().find(is_balancer) {
        return service.list("/status/loadBalancer/ingress").iter().map(|one| json!({ "ip": one["ip"] })).collect();
    }
    let is_controller =
        |container: &Value| container["image"].as_str().is_some_and(|image| image.contains("ingress-nginx/controller"));
    let running = pods.iter().filter(|pod| pod.text("/status/phase") == "Running");
    let controllers = running.filter(|pod| pod.list("/spec/containers").iter().any(is_controller));
    let nodes: SortedSet<&str> = controllers.map(|pod| pod.text("/status/hostIP")).collect();
    nodes.iter().map(|ip| json!({ "ip": *ip })).collect()
}

/// Sends the configuration to nginx, which keeps it while the controller cannot reach the API server.
async fn configure(api: &Api<'_>, config: &Value) {
    let to = Endpoint { host: "127.0.0.1".to_owned(), port: CONFIGURE.0, tls: None };
    let (target, body) = (CONFIGURE.1.to_owned(), config.to_string().as_str().into());
    let request = HttpRequest { method: "POST".into(), target, body, ..HttpRequest::default() };
    let net = api.net.clone();
    if net.http(to, request).await.is_err() {
        api.fail(&format!("dial tcp 127.0.0.1:{}: connect: connection refused", CONFIGURE.0));
    }
}
