//! The status that the controller plans for a route.

use super::*;

/// A Gateway with a listener, a route in `shop` with this backend, and two Services.
fn state(backend: Value, grants: Vec<Value>) -> State {
    let object = |namespace: &str, name: &str, spec: Value| json!({ "metadata": { "namespace": namespace, "name": name, "generation": 1 }, "spec": spec });
    let class = json!({ "metadata": { "name": "nginx" }, "spec": { "controllerName": "c" } });
    let listener = json!({ "name": "http", "port": 80, "protocol": "HTTP", "hostname": "*.example",
        "allowedRoutes": { "namespaces": { "from": "All" } } });
    let gateway = object("infra", "door", json!({ "gatewayClassName": "nginx", "listeners": [listener] }));
    let parents = json!([{ "name": "door", "namespace": "infra" }]);
    let route = json!({ "parentRefs": parents, "hostnames": ["a.example"], "rules": [{ "backendRefs": [backend] }] });
    let services = ["shop", "other"].map(|namespace| object(namespace, "web", json!({ "ports": [{ "port": 80 }] })));
    let mut state = State::default();
    (state[0], state[1], state[2]) = (vec![class], vec![gateway], vec![object("shop", "r", route)]);
    (state[3], state[5]) = (grants, services.into());
    state
}

/// Checks the conditions of the route: type, status and reason.
fn check(state: &State, expected: [&str; 2]) {
    let plan = plan(&Controller::nginx("c".into(), "nginx".into()), state, "2026-01-01T00:00:00Z");
    let answer = plan.requests.iter().find(|(_, target, _)| target.ends_with("/httproutes/r/status"));
    let (_, _, route) = answer.expect("the route's status is written");
    let conditions = route["status"]["parents"][0]["conditions"].items();
    let written: Vec<String> = conditions
        .iter()
        .map(|condition| format!("{} {}", condition["status"].text(), condition["reason"].text()))
        .collect();
    assert_eq!(written, expected);
}

#[test]
fn the_status_of_a_route_reports_unresolved_references() {
    let backend = |namespace: &str, name: &str| json!({ "namespace": namespace, "name": name, "port": 80 });
    check(&state(backend("shop", "web"), vec![]), ["True Accepted", "True ResolvedRefs"]);
    check(&state(backend("shop", "none"), vec![]), ["True Accepted", "False BackendNotFound"]);
    check(&state(backend("other", "web"), vec![]), ["True Accepted", "False RefNotPermitted"]);
    let filtered = json!({ "name": "web", "port": 80, "filters": [{ "type": "RequestHeaderModifier" }] });
    check(&state(filtered, vec![]), ["True Accepted", "False UnsupportedValue"]);
    let grant = json!({ "metadata": { "namespace": "other", "name": "g" }, "spec": {
        "from": [{ "group": GROUP, "kind": "HTTPRoute", "namespace": "shop" }],
        "to": [{ "group": "", "kind": "Service" }] } });
    check(&state(backend("other", "web"), vec![grant]), ["True Accepted", "True ResolvedRefs"]);
}

#[test]
fn a_listener_only_accepts_allowed_routes() {
    let mut state = state(json!({ "name": "web", "port": 80 }), vec![]);
    state[1][0]["spec"]["listeners"][0]["allowedRoutes"]["namespaces"]["from"] = "Same".into();
    check(&state, ["False NotAllowedByListeners", "True ResolvedRefs"]);
    state[1][0]["spec"]["listeners"][0]["allowedRoutes"]["namespaces"]["from"] = "All".into();
    state[2][0]["spec"]["hostnames"] = json!(["a.test"]);
    check(&state, ["False NoMatchingListenerHostname", "True ResolvedRefs"]);
}
