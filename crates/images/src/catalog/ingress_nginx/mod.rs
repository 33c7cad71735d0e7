//! The controller of ingress-nginx, which watches Ingresses and configures the nginx in its container
//! (`internal/ingress/controller`).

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

const CONTROLLER: &str = "k8s.io/ingress-nginx";
const VOICE: &str = "nginx-ingress-controller";
const INGRESSES: Kind = Kind::new("networking.k8s.io/v1", "ingresses", "Ingress");
const CLASSES: Kind = Kind::new("networking.k8s.io/v1", "ingressclasses", "IngressClass");
const PODS: Kind = Kind::new("v1", "pods", "Pod");

async fn run(process: Process, net: PodNet) -> i32 {
    let api = Api::new(&process, net);
    let namespace = api.namespace();
    let takes_unclassed = flag(&process.args, "watch-ingress-without-class") == Some("true");
    let default = flag(&process.args, "default-backend-service");
    // The uids and generations of the Ingresses that nginx knows.
    let mut synced = SortedSet::new();
    let kinds = [INGRESSES, CLASSES, Kind::SERVICES, Kind::ENDPOINT_SLICES, Kind::SECRETS, PODS.within(&namespace)];
    api.run(kinds, async |[ingresses, classes, services, slices, secrets, pods]| {
        let ours: Vec<&Object> =
            ingresses.iter().filter(|ingress| is_ours(ingress, classes, takes_unclassed)).collect();
        let certificates = secrets.iter().filter(|secret| secret["data"]["tls.crt"].is_string());
        let config = json!({ "ingresses": values(ours.iter().copied()), "services": values(services),
            "slices": values(slices), "secrets": values(certificates), "default": default });
        configure(&api, &config).await;
        let version = |ingress: &Object| (ingress.uid().to_owned(), ingress.number("/metadata/generation"));
        let addresses = addresses(&namespace, services, pods);
        for ingress in &ours {
            if !synced.contains(&version(ingress)) {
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
