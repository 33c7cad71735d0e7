//! The controller of a gateway, NGINX Gateway Fabric or Envoy Gateway: watches the kinds of the Gateway API, deploys a
//! server for each Gateway, sends it the routes, and updates the status of the objects (`internal/controller/state`).

mod plan;

use super::gateway_proxy::CONFIGURE;
use super::plain::BEHAVIOUR as PLAIN;
use crate::addon::{Api, Kind};
use crate::behaviour::Behaviour;
use crate::net::PodNet;
use json::Value;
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

const GROUP: &str = "gateway.networking.k8s.io/v1";
/// The kinds with the settings of NGINX Gateway Fabric and Envoy Gateway.
const NGINX_PROXIES: Kind = Kind::new("gateway.nginx.org/v1alpha2", "nginxproxies", "NginxProxy");
const ENVOY_PROXIES: Kind = Kind::new("gateway.envoyproxy.io/v1alpha1", "envoyproxies", "EnvoyProxy");

impl Api<'_> {
    /// Applies a plan.
    async fn apply_plan(&self, plan: Plan) {
        for (method, target, body) in plan.requests {
            self.send(method, &target, &body).await;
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
    // In the order of `plan::State`.
    let kinds = [
        Kind::new(GROUP, "gatewayclasses", "GatewayClass"),
        Kind::new(GROUP, "gateways", "Gateway"),
        Kind::new(GROUP, "httproutes", "HTTPRoute"),
        Kind::new("gateway.networking.k8s.io/v1beta1", "referencegrants", "ReferenceGrant"),
        if controller.is_envoy() { ENVOY_PROXIES } else { NGINX_PROXIES },
        Kind::SERVICES,
        Kind::ENDPOINT_SLICES,
        Kind::new("v1", "namespaces", "Namespace"),
        Kind::SECRETS,
    ];
    let api = Api::new(&process, net);
    api.run(kinds, async |objects| {
        let state = objects.each_ref().map(|all| all.iter().map(|object| Value::clone(object)).collect());
        api.apply_plan(plan::plan(&controller, &state, &api.now())).await;
    })
    .await
}
