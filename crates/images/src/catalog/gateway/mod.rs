//! The controller of a gateway, NGINX Gateway Fabric or Envoy Gateway: watches the kinds of the Gateway API, deploys a
//! server for each Gateway, sends it the routes, and updates the status of the objects (`internal/controller/state`).

mod plan;

use super::gateway_proxy::CONFIGURE;
use super::plain::BEHAVIOUR as PLAIN;
use crate::addon::{Api, Watched};
use crate::behaviour::Behaviour;
use crate::net::PodNet;
use net::HttpRequest;
use plan::{Controller, Plan};
use program::transport::Endpoint;
use shell::Process;

pub(super) const BEHAVIOUR: Behaviour = Behaviour {
    programs: &[
        ("envoy-gateway", |process, net| Box::pin(run(process, net))),
        ("gateway", |process, net| Box::pin(run(process, net))),
    ],
    ..PLAIN
};

/// The watched kinds, in the order of [`plan::State`].
const WATCHED: [&str; 9] = [
    "/apis/gateway.networking.k8s.io/v1/gatewayclasses",
    "/apis/gateway.networking.k8s.io/v1/gateways",
    "/apis/gateway.networking.k8s.io/v1/httproutes",
    "/apis/gateway.networking.k8s.io/v1beta1/referencegrants",
    SETTINGS,
    "/api/v1/services",
    "/apis/discovery.k8s.io/v1/endpointslices",
    "/api/v1/namespaces",
    "/api/v1/secrets",
];
/// The resources with the settings of NGINX Gateway Fabric and Envoy Gateway.
const SETTINGS: &str = "/apis/gateway.nginx.org/v1alpha2/nginxproxies";
const OF_ENVOY: &str = "/apis/gateway.envoyproxy.io/v1alpha1/envoyproxies";

impl Api<'_> {
    /// Applies a plan.
    async fn apply_plan(&self, plan: Plan) {
        for (method, target, body) in plan.requests {
            self.send(method, &target, Some(&body)).await;
        }
        for (address, config) in plan.configurations {
            let to = Endpoint { host: address, port: CONFIGURE.0, tls: None };
            let target = CONFIGURE.1.to_owned();
            let body = config.to_string().as_str().into();
            let request = HttpRequest { method: "POST".into(), target, body, ..HttpRequest::default() };
            // An nginx that is not ready yet triggers another update with its EndpointSlice.
            let _ = self.net.clone().http(to, request).await;
        }
    }
}

async fn run(process: Process, net: PodNet) -> i32 {
    let word = process.args.get(1).map_or("", String::as_str);
    let flag = |name: &str| container_api::flag(&process.args, name).unwrap_or_default().to_owned();
    let controller = match word {
        "controller" => Controller::nginx(flag("gateway-ctlr-name"), flag("gatewayclass")),
        "server" => Controller::envoy(),
        _ => return 0,
    };
    let kinds = WATCHED.map(|kind| if kind == SETTINGS && controller.is_envoy() { OF_ENVOY } else { kind });
    let api = Api { process: &process, net };
    let mut watched = Watched::new(kinds);
    loop {
        watched.next(&api).await;
        let now = calendar::rfc3339::seconds(process.wall_clock() / 1_000_000);
        api.apply_plan(plan::plan(&controller, &watched.objects, &now)).await;
    }
}
