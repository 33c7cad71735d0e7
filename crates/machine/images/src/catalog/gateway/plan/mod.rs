//! Computes the requests to the API server and the configuration of each nginx from the objects of the Gateway API.

use crate::catalog::gateway_proxy::fits_host;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use fnv1a::Fnv32;
use json::{Value, json};

/// The objects of each watched kind.
pub(super) type State = [Vec<Value>; 9];

const GROUP: &str = "gateway.networking.k8s.io";
/// The label of objects that were created for a Gateway.
const OF_GATEWAY: &str = "gateway.networking.k8s.io/gateway-name";

/// The necessary changes.
#[derive(Default)]
pub(super) struct Plan {
    /// The method, path and body of each request.
    pub(super) requests: Vec<(&'static str, String, Value)>,
    /// The configuration of each nginx, by its address.
    pub(super) configurations: Vec<(String, Value)>,
}

/// A controller and its specific settings.
pub(super) struct Controller {
    /// The name in GatewayClasses.
    name: String,
    /// The only supported class; empty if it supports every class with its name.
    class: String,
    /// The namespace of all servers; empty to use the namespace of each Gateway.
    namespace: &'static str,
}

impl Controller {
    /// NGINX Gateway Fabric.
    pub(super) fn nginx(name: String, class: String) -> Self {
        Self { name, class, namespace: "" }
    }

    /// Envoy Gateway.
    pub(super) fn envoy() -> Self {
        let name = "gateway.envoyproxy.io/gatewayclass-controller".to_owned();
        Self { name, class: String::new(), namespace: "envoy-gateway-system" }
    }

    pub(super) fn is_envoy(&self) -> bool {
        !self.namespace.is_empty()
    }

    fn accepts(&self, class: &Value) -> bool {
        class["spec"]["controllerName"] == self.name.as_str() && (self.class.is_empty() || name(class) == self.class)
    }

    /// The namespace and name of a Gateway's server.
    fn server(&self, gateway: &Value) -> (String, String) {
        let (own, gateway) = (namespace(gateway), name(gateway));
        if !self.is_envoy() {
            return (own.to_owned(), format!("{gateway}-{}", self.class));
        }
        let hash = Fnv32::of(format!("{own}/{gateway}").as_bytes());
        (self.namespace.to_owned(), format!("envoy-{own}-{gateway}-{hash:08x}"))
    }

    fn labels(&self, gateway: &Value, server: &str) -> Value {
        match self.is_envoy() {
            true => json!({ "app.kubernetes.io/name": "envoy", "app.kubernetes.io/component": "proxy",
                "app.kubernetes.io/managed-by": "envoy-gateway",
                "gateway.envoyproxy.io/owning-gateway-name": name(gateway),
                "gateway.envoyproxy.io/owning-gateway-namespace": namespace(gateway) }),
            false => json!({ "app.kubernetes.io/name": server, "app.kubernetes.io/managed-by": "nginx-gateway-nginx",
                OF_GATEWAY: name(gateway) }),
        }
    }
}

struct Planner<'a> {
    state: &'a State,
    controller: &'a Controller,
    now: &'a str,
    plan: Plan,
}

/// A condition: type, status, reason and message.
type Condition = (&'static str, bool, &'static str, String);

fn name(object: &Value) -> &str {
    object["metadata"]["name"].text()
}

fn namespace(object: &Value) -> &str {
    object["metadata"]["namespace"].text()
}

fn condition(kind: &'static str, is_true: bool, reason: &'static str, message: impl Into<String>) -> Condition {
    (kind, is_true, reason, message.into())
}

/// The condition of a valid listener, Gateway or route.
fn valid_condition(kind: &'static str, of: &str) -> Condition {
    let message = format!("{of} is {}", kind.to_lowercase());
    condition(kind, true, kind, message)
}

const RESOLVED: &str = "All references are resolved";

/// Computes the plan for a controller.
pub(super) fn plan(controller: &Controller, state: &State, now: &str) -> Plan {
    let mut planner = Planner { state, controller, now, plan: Plan::default() };
    for class in state[0].iter().filter(|class| class["spec"]["controllerName"] == controller.name.as_str()) {
        let conditions = match controller.accepts(class) {
            true => vec![
                valid_condition("Accepted", "GatewayClass"),
                condition("SupportedVersion", true, "SupportedVersion", "Gateway API CRD versions are supported"),
            ],
            false => vec![condition(
                "Accepted",
                false,
                "GatewayClassConflict",
                "The resource is ignored due to a conflicting GatewayClass resource",
            )],
        };
        let conditions = planner.conditions(&class["status"], class, &conditions);
        planner.update_status(class, "gatewayclasses", json!({ "conditions": conditions }));
    }
    let classes: Vec<&str> = state[0].iter().filter(|class| controller.accepts(class)).map(name).collect();
    let ours = |gateway: &&Value| classes.contains(&gateway["spec"]["gatewayClassName"].text());
    let gateways: Vec<&Value> = state[1].iter().filter(ours).collect();
    let mut routes: Vec<&Value> = state[2].iter().collect();
    routes.sort_by_key(|route| (route["metadata"]["creationTimestamp"].text(), namespace(route), name(route)));
    for gateway in &gateways {
        planner.gateway(gateway, &routes);
    }
    planner.clean_up(&gateways);
    for route in routes {
        planner.route(route, &gateways);
    }
    planner.plan
}

impl<'a> Planner<'a> {
    /// The conditions for a status. Unchanged ones keep their transition time.
    fn conditions(&self, before: &Value, object: &Value, all: &[Condition]) -> Vec<Value> {
        let written = |(kind, is_true, reason, message): &Condition| {
            let status = if *is_true { "True" } else { "False" };
            let old = before["conditions"]
                .items()
                .iter()
                .find(|condition| condition["type"] == *kind && condition["status"] == status);
            let since = old.map_or(self.now, |old| old["lastTransitionTime"].text());
            json!({ "type": kind, "status": status, "reason": reason, "message": message, "lastTransitionTime": since,
                "observedGeneration": object["metadata"]["generation"] })
        };
        all.iter().map(written).collect()
    }

    /// Updates a status if it has changed.
    fn update_status(&mut self, object: &Value, plural: &str, status: Value) {
        if object["status"] == status {
            return;
        }
        let place = match namespace(object) {
            "" => String::new(),
            namespace => format!("namespaces/{namespace}/"),
        };
        let target = format!("/apis/{GROUP}/v1/{place}{plural}/{}/status", name(object));
        let mut updated = object.clone();
        updated["status"] = status;
        self.plan.requests.push(("PUT", target, updated));
    }

    fn find(&self, kind: usize, namespace_: &str, name_: &str) -> Option<&'a Value> {
        self.state[kind].iter().find(|object| name(object) == name_ && namespace(object) == namespace_)
    }

    /// Whether an object may refer to another one in a different namespace.
    fn is_granted(&self, (kind, from): (&str, &str), (to_kind, to, to_name): (&str, &str, &str)) -> bool {
        let allows = |grant: &&Value| {
            let is_from = |reference: &Value| {
                reference["group"] == GROUP && reference["kind"] == kind && reference["namespace"] == from
            };
            let is_to = |reference: &Value| {
                reference["kind"] == to_kind && reference["name"].as_str().is_none_or(|name| name == to_name)
            };
            grant["spec"]["from"].items().iter().any(is_from) && grant["spec"]["to"].items().iter().any(is_to)
        };
        from == to || self.state[3].iter().filter(|grant| namespace(grant) == to).any(|grant| allows(&grant))
    }

    /// The certificate and key of a listener, or the condition that describes the error.
    fn certificate(&self, gateway: &Value, listener: &Value) -> Result<Option<String>, (&'static str, String)> {
        match listener["protocol"].text() {
            "HTTP" => return Ok(None),
            "HTTPS" => {}
            other => {
                let why = format!("protocol: Unsupported value: {other:?}: supported values: \"HTTP\", \"HTTPS\"");
                return Err(("UnsupportedProtocol", why));
            }
        }
        let reference = &listener["tls"]["certificateRefs"][0];
        let own = namespace(gateway);
        let (at, secret) = (reference["namespace"].as_str().unwrap_or(own), reference["name"].text());
        if !self.is_granted(("Gateway", own), ("Secret", at, secret)) {
            let why = format!("Certificate ref to secret {at}/{secret} not permitted by any ReferenceGrant");
            return Err(("RefNotPermitted", why));
        }
        let key = format!("{at}/{secret}");
        let wrong =
            |why: &str| ("InvalidCertificateRef", format!("tls.certificateRefs[0]: Invalid value: {key:?}: {why}"));
        let found = self.find(8, at, secret).ok_or_else(|| wrong("secret does not exist"))?;
        if found["type"] != "kubernetes.io/tls" {
            return Err(wrong("secret type must be \"kubernetes.io/tls\""));
        }
        let pem = STANDARD.decode(found["data"]["tls.crt"].text()).unwrap_or_default();
        Ok(Some(String::from_utf8_lossy(&pem).into_owned()))
    }

    /// Whether a listener accepts routes from a namespace.
    fn accepts(&self, gateway: &Value, listener: &Value, from: &str) -> bool {
        let allowed = &listener["allowedRoutes"]["namespaces"];
        match allowed["from"].text() {
            "All" => true,
            "Selector" => {
                let labels = self.find(7, "", from).map_or(&Value::Null, |found| &found["metadata"]["labels"]);
                let wanted = allowed["selector"]["matchLabels"].as_object();
                wanted.is_some_and(|wanted| wanted.iter().all(|(key, value)| labels[key] == *value))
            }
            _ => namespace(gateway) == from,
        }
    }

    /// The listeners for one of a route's parent references, or the condition if there are none.
    fn attached_listeners(
        &self,
        gateway: &'a Value,
        route: &Value,
        parent: &Value,
    ) -> Result<Vec<&'a Value>, Condition> {
        let refuse = |reason, message: &str| Err(condition("Accepted", false, reason, message));
        let is_meant = |listener: &&Value| {
            parent["sectionName"].as_str().is_none_or(|name| listener["name"] == name)
                && parent["port"].as_u64().is_none_or(|port| listener["port"] == port)
        };
        let meant: Vec<&Value> = gateway["spec"]["listeners"].items().iter().filter(is_meant).collect();
        if meant.is_empty() {
            return refuse("NoMatchingParent", "Listener is not found for this parent ref");
        }
        let valid: Vec<&Value> =
            meant.into_iter().filter(|listener| self.certificate(gateway, listener).is_ok()).collect();
        if valid.is_empty() {
            return refuse("InvalidListener", "Listener is invalid for this parent ref");
        }
        let allowed: Vec<&Value> =
            valid.into_iter().filter(|listener| self.accepts(gateway, listener, namespace(route))).collect();
        if allowed.is_empty() {
            return refuse("NotAllowedByListeners", "Route is not allowed by any listener");
        }
        let names = route["spec"]["hostnames"].items();
        let shares = |one: &&Value| {
            let host = one["hostname"].text();
            let meets = |name: &Value| {
                let name = name.text();
                fits_host(host, name).is_some() || fits_host(name, host).is_some()
            };
            host.is_empty() || names.is_empty() || names.iter().any(meets)
        };
        let attached: Vec<&Value> = allowed.into_iter().filter(shares).collect();
        match attached.is_empty() {
            true => refuse("NoMatchingListenerHostname", "Listener hostname does not match the Route hostnames"),
            false => Ok(attached),
        }
    }

    /// The parent references of a route to a Gateway.
    fn parents<'b>(route: &'b Value, gateway: &'b Value) -> impl Iterator<Item = &'b Value> {
        route["spec"]["parentRefs"].items().iter().filter(move |parent| {
            let at = parent["namespace"].as_str().unwrap_or(namespace(route));
            parent["kind"].as_str().is_none_or(|kind| kind == "Gateway")
                && (parent["name"].text(), at) == (name(gateway), namespace(gateway))
        })
    }

    /// The condition for an invalid backend; `None` if it is valid.
    fn backend_error(&self, route: &Value, backend: &Value, place: &str) -> Option<Condition> {
        let fault = |reason, why: String| Some(condition("ResolvedRefs", false, reason, format!("{place}.{why}")));
        let (at, service) = (backend["namespace"].as_str().unwrap_or(namespace(route)), backend["name"].text());
        // NGINX Gateway Fabric: `validateRouteBackendRef`.
        if let (count @ 1.., false) = (backend["filters"].items().len(), self.controller.is_envoy()) {
            return fault("UnsupportedValue", format!("filters: Too many: {count}: must have at most 0 items"));
        }
        if backend["kind"].as_str().is_some_and(|kind| kind != "Service") {
            let why = format!("kind: Unsupported value: {}: supported values: \"Service\"", backend["kind"]);
            return fault("InvalidKind", why);
        }
        if !self.is_granted(("HTTPRoute", namespace(route)), ("Service", at, service)) {
            let why = format!("Backend ref to Service {at}/{service} not permitted by any ReferenceGrant");
            return fault("RefNotPermitted", format!("namespace: Forbidden: {why}"));
        }
        match self.find(5, at, service) {
            None => fault("BackendNotFound", format!("name: Not found: {service:?}")),
            Some(_) => None,
        }
    }

    /// The ready addresses for a port of a Service.
    fn addresses(&self, at: &str, service: &str, port: &Value) -> Vec<String> {
        let ports = self.find(5, at, service).map_or(&[][..], |service| service["spec"]["ports"].items());
        let Some(named) = ports.iter().find(|one| one["port"] == *port) else { return Vec::new() };
        let mut all = Vec::new();
        for slice in self.state[6].iter().filter(|slice| namespace(slice) == at) {
            if slice["metadata"]["labels"]["kubernetes.io/service-name"] != service {
                continue;
            }
            let port = slice["ports"].items().iter().find(|port| port["name"].text() == named["name"].text());
            let Some(port) = port.and_then(|port| port["port"].as_u64()) else { continue };
            let ready = slice["endpoints"].items().iter().filter(|endpoint| endpoint["conditions"]["ready"] != false);
            all.extend(ready.filter_map(|endpoint| Some(format!("{}:{port}", endpoint["addresses"][0].as_str()?))));
        }
        all
    }

    /// The rules of a route, with the addresses of their backends.
    fn rules(&self, route: &Value) -> Vec<Value> {
        let backend = |backend: &Value| {
            let at = backend["namespace"].as_str().unwrap_or(namespace(route));
            let weight = backend["weight"].as_u64().unwrap_or(1);
            let addresses = match self.backend_error(route, backend, "") {
                Some(_) => Value::Null,
                None => self.addresses(at, backend["name"].text(), &backend["port"]).into(),
            };
            let mut planned = json!({ "weight": weight, "addresses": addresses });
            planned.make_object().extend(backend.get("filters").map(|filters| ("filters", filters.clone())));
            planned
        };
        let mirror = |filter: &Value| {
            let mirror = Some(&filter["requestMirror"]).filter(|mirror| mirror.is_object())?;
            Some(json!({ "addresses": backend(&mirror["backendRef"])["addresses"], "percent": mirror["percent"] }))
        };
        let rule = |rule: &Value| {
            let backends: Vec<Value> = rule["backendRefs"].items().iter().map(backend).collect();
            let mirrors: Vec<Value> = rule["filters"].items().iter().filter_map(mirror).collect();
            // NGINX Gateway Fabric does not support timeouts.
            let timeouts = if self.controller.is_envoy() { &rule["timeouts"] } else { &Value::Null };
            json!({ "matches": rule["matches"], "filters": rule["filters"], "backends": backends, "mirrors": mirrors,
                "timeouts": timeouts })
        };
        route["spec"]["rules"].items().iter().map(rule).collect()
    }

    /// Deletes servers whose Gateway was deleted in another namespace, because garbage collection does not.
    fn clean_up(&mut self, gateways: &[&Value]) {
        let at = self.controller.namespace;
        let kept: Vec<(String, String)> = gateways.iter().map(|gateway| self.controller.server(gateway)).collect();
        let is_over = |service: &&Value| {
            let is_server = service["metadata"]["labels"]["app.kubernetes.io/component"] == "proxy";
            is_server
                && !at.is_empty()
                && namespace(service) == at
                && !kept.iter().any(|(_, kept)| kept == name(service))
        };
        for service in self.state[5].iter().filter(is_over) {
            for kind in ["apis/apps/v1", "api/v1"] {
                let plural = if kind == "api/v1" { "services" } else { "deployments" };
                let target = format!("/{kind}/namespaces/{at}/{plural}/{}", name(service));
                self.plan.requests.push(("DELETE", target, json!({ "propagationPolicy": "Background" })));
            }
        }
    }

    fn gateway(&mut self, gateway: &'a Value, routes: &[&'a Value]) {
        let (mut listeners, mut config) = (Vec::new(), Vec::new());
        for listener in gateway["spec"]["listeners"].items() {
            let certificate = self.certificate(gateway, listener);
            let is_attached = |route: &&&Value| {
                Self::parents(route, gateway).any(|parent| {
                    self.attached_listeners(gateway, route, parent)
                        .is_ok_and(|found| found.iter().any(|one| one["name"] == listener["name"]))
                })
            };
            let own: Vec<&&Value> = routes.iter().filter(is_attached).collect();
            let conditions = match &certificate {
                Ok(_) => vec![
                    valid_condition("Accepted", "Listener"),
                    valid_condition("Programmed", "Listener"),
                    condition("ResolvedRefs", true, "ResolvedRefs", RESOLVED),
                    condition("Conflicted", false, "NoConflicts", "No conflicts"),
                ],
                Err((reason, why)) => vec![
                    condition("Accepted", false, reason, why.as_str()),
                    condition("ResolvedRefs", false, reason, why.as_str()),
                    condition("Programmed", false, "Invalid", why.as_str()),
                ],
            };
            let before = gateway["status"]["listeners"].items().iter().find(|one| one["name"] == listener["name"]);
            listeners.push(json!({ "name": listener["name"], "attachedRoutes": own.len(),
                "supportedKinds": [{ "group": GROUP, "kind": "HTTPRoute" }],
                "conditions": self.conditions(before.unwrap_or(&Value::Null), gateway, &conditions) }));
            if let Ok(certificate) = certificate {
                let routes = own
                    .into_iter()
                    .map(|route| json!({ "hostnames": route["spec"]["hostnames"], "rules": self.rules(route) }));
                config.push(json!({ "port": listener["port"], "hostname": listener["hostname"],
                    "certificate": certificate, "routes": routes.collect::<Vec<Value>>() }));
            }
        }
        let conditions = match (config.len(), listeners.len()) {
            (0, _) => [("Accepted", "ListenersNotValid"), ("Programmed", "Invalid")]
                .map(|(kind, reason)| condition(kind, false, reason, "Gateway has no valid listeners")),
            (valid, all) if valid < all => [
                condition("Accepted", true, "ListenersNotValid", "Gateway has at least one valid listener"),
                valid_condition("Programmed", "Gateway"),
            ],
            _ => [valid_condition("Accepted", "Gateway"), valid_condition("Programmed", "Gateway")],
        };
        let (at, server) = self.controller.server(gateway);
        let service = self.find(5, &at, &server);
        self.deploy_server(gateway, (&at, &server), service, &config);
        let mut status =
            json!({ "conditions": self.conditions(&gateway["status"], gateway, &conditions), "listeners": listeners });
        let addresses: Vec<Value> = match service {
            Some(service) if service["spec"]["type"] == "LoadBalancer" => service["status"]["loadBalancer"]["ingress"]
                .items()
                .iter()
                .map(|address| address["ip"].clone())
                .collect(),
            Some(service) => vec![service["spec"]["clusterIP"].clone()],
            None => Vec::new(),
        };
        if !addresses.is_empty() {
            let address = |value: &Value| json!({ "type": "IPAddress", "value": value });
            status["addresses"] = addresses.iter().map(address).collect();
        }
        self.update_status(gateway, "gateways", status);
        let config = json!({ "listeners": config });
        let pods = service.map_or(&[][..], |service| service["spec"]["ports"].items()).first();
        let pods = pods.map(|port| self.addresses(&at, &server, &port["port"])).unwrap_or_default();
        let host = |address: String| address.split(':').next().unwrap_or_default().to_owned();
        self.plan.configurations.extend(pods.into_iter().map(|address| (host(address), config.clone())));
    }

    /// Deploys a server for a Gateway, with a Service for the ports of its listeners.
    fn deploy_server(
        &mut self,
        gateway: &Value,
        (own, server): (&str, &str),
        service: Option<&Value>,
        config: &[Value],
    ) {
        let settings = self.state[4].first().map_or(&Value::Null, |proxy| &proxy["spec"]["kubernetes"]);
        let mut numbers: Vec<&Value> = config.iter().map(|listener| &listener["port"]).collect();
        numbers.sort_by_key(|port| port.as_u64());
        numbers.dedup();
        if numbers.is_empty() {
            return;
        }
        let ports: Vec<Value> = numbers
            .iter()
            .map(|port| {
                let mut service_port =
                    json!({ "name": format!("port-{port}"), "port": port, "protocol": "TCP", "targetPort": port });
                let fixed = settings["service"]["nodePorts"]
                    .items()
                    .iter()
                    .find(|node_port| node_port["listenerPort"] == **port);
                let known = service.into_iter().flat_map(|service| service["spec"]["ports"].items());
                let known = known.map(|port| (&port["port"], &port["nodePort"])).find(|(of, _)| of == port);
                let fixed = fixed.map(|one| &one["port"]).or(known.map(|(_, port)| port)).filter(|port| port.is_u64());
                if let Some(fixed) = fixed {
                    service_port["nodePort"] = fixed.clone();
                }
                service_port
            })
            .collect();
        if let Some(service) = service {
            if service["spec"]["ports"].as_array() != Some(&ports) {
                let target = format!("/api/v1/namespaces/{own}/services/{server}");
                self.plan.requests.push(("PATCH", target, json!({ "spec": { "ports": ports } })));
            }
            return;
        }
        let labels = self.controller.labels(gateway, server);
        let mut metadata = json!({ "name": server, "labels": labels });
        // An owner must be in the same namespace.
        if own == namespace(gateway) {
            metadata["ownerReferences"] = json!([{ "apiVersion": format!("{GROUP}/v1"), "kind": "Gateway",
                "name": name(gateway), "uid": gateway["metadata"]["uid"], "controller": true }]);
        }
        let image = &settings["deployment"]["container"]["image"];
        let repository = image["repository"].as_str().unwrap_or("ghcr.io/nginx/nginx-gateway-fabric/nginx");
        let (program, image) = match self.controller.is_envoy() {
            true => ("envoy", "docker.io/envoyproxy/envoy:distroless-v1.36.2".to_owned()),
            false => ("nginx", format!("{repository}:{}", image["tag"].as_str().unwrap_or("latest"))),
        };
        let open: Vec<Value> =
            numbers.iter().map(|port| json!({ "name": format!("port-{port}"), "containerPort": port })).collect();
        let deployment = json!({ "apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "spec": {
            "replicas": settings["deployment"]["replicas"].as_u64().unwrap_or(1),
            "selector": { "matchLabels": labels },
            "template": { "metadata": { "labels": labels },
                "spec": { "containers": [{ "name": program, "image": image, "ports": open }] } } } });
        let kind = settings["service"]["type"].as_str().unwrap_or("LoadBalancer");
        let service = json!({ "apiVersion": "v1", "kind": "Service", "metadata": metadata,
            "spec": { "type": kind, "selector": labels, "ports": ports } });
        self.plan.requests.push(("POST", format!("/apis/apps/v1/namespaces/{own}/deployments"), deployment));
        self.plan.requests.push(("POST", format!("/api/v1/namespaces/{own}/services"), service));
    }

    fn route(&mut self, route: &'a Value, gateways: &[&'a Value]) {
        let mut parents: Vec<Value> = route["status"]["parents"].items().to_vec();
        parents.retain(|parent| parent["controllerName"] != self.controller.name.as_str());
        for gateway in gateways {
            for parent in Self::parents(route, gateway) {
                let accepted = match self.attached_listeners(gateway, route, parent) {
                    Ok(_) => condition("Accepted", true, "Accepted", "The route is accepted"),
                    Err(why) => why,
                };
                let rules = route["spec"]["rules"].items().iter().enumerate();
                let backends = rules.flat_map(|(at, rule)| {
                    let all = rule["backendRefs"].items().iter().enumerate();
                    all.map(move |(of, one)| (one, format!("spec.rules[{at}].backendRefs[{of}]")))
                });
                let fault =
                    backends.into_iter().find_map(|(backend, place)| self.backend_error(route, backend, &place));
                let resolved = fault.unwrap_or_else(|| condition("ResolvedRefs", true, "ResolvedRefs", RESOLVED));
                let known = route["status"]["parents"].items().iter().find(|one| one["parentRef"] == *parent);
                let conditions = self.conditions(known.unwrap_or(&Value::Null), route, &[accepted, resolved]);
                parents.push(
                    json!({ "parentRef": parent, "controllerName": self.controller.name, "conditions": conditions }),
                );
            }
        }
        if !parents.is_empty() || route["status"].is_object() {
            self.update_status(route, "httproutes", json!({ "parents": parents }));
        }
    }
}

#[cfg(test)]
mod tests;
