//! Ingresses and HTTPRoutes: their controller and their backends.

use crate::case::{Case, Fault};
use crate::words::{describe, items, plain, text, texts, title, within};
use crate::{others, requests};
use json::Value;
use kube_api::Object;

/// An Ingress or an HTTPRoute with a rule for a host.
pub fn for_host(case: &Case, host: &str) -> Option<Object> {
    let ingress =
        case.select("Ingress", "", &|one| one.list("/spec/rules").iter().any(|rule| rule["host"] == host)).pop();
    ingress.or_else(|| case.select("HTTPRoute", "", &|one| texts(one, "/spec/hostnames").contains(&host)).pop())
}

/// The faults of an Ingress or an HTTPRoute. For an Ingress, `path` selects the backend.
pub fn route(case: &mut Case, object: &Object, path: Option<&str>) -> Fault {
    let is_ingress = object.kind() == "Ingress";
    let unserved = if is_ingress { class(case, object) } else { parents(case, object) };
    let mut backends = backends(object);
    if let Some(path) = path.filter(|_| is_ingress && unserved.is_none()) {
        // Expressions and rewrites are up to the controller, so such a path may match.
        backends.retain(|(prefix, ..)| path.starts_with(prefix.split(['(', '*', '[']).next().unwrap_or_default()));
        backends.sort_by_key(|(prefix, ..)| prefix.len());
        backends = backends.pop().into_iter().collect();
        if backends.is_empty() {
            case.show(
                &format!("None of its paths matches {path}, so the controller answers with 404."),
                &describe(object),
            );
            case.blame(object, "/spec/rules");
            return Some(String::new());
        }
    }
    let fault = unserved.or_else(|| {
        backends
            .iter()
            .find_map(|(_, reference, port)| case.suspect(&mut |case| backend(case, object, reference, port)))
    });
    let fault = fault.or_else(|| canary(case, object));
    if fault.is_none() {
        case.show(&format!("Kubarium finds no fault in {} and its Services.", title(object)), &describe(object));
    }
    fault.map(|_| format!("Why do requests through {} fail?", title(object)))
}

/// The faults of the canaries with which ingress-nginx shares the requests of an Ingress.
fn canary(case: &mut Case, ingress: &Object) -> Fault {
    const CANARY: &str = "nginx.ingress.kubernetes.io/canary";
    let shares = |other: &Object| {
        let is_own = |rule: &Value| ingress.list("/spec/rules").iter().any(|own| own["host"] == rule["host"]);
        other.kind() == ingress.kind()
            && other.annotation(CANARY) == Some("true")
            && other.list("/spec/rules").iter().any(is_own)
    };
    case.select("Ingress", ingress.namespace(), &shares).iter().find_map(|other| {
        let weight = other.annotation(&format!("{CANARY}-weight")).filter(|weight| *weight != "0")?;
        case.suspect(&mut |case| {
            case.show(
                &format!("{} is a canary for the same host, with the weight {weight}.", title(other)),
                &describe(other),
            );
            let fault = backends(other).iter().find_map(|(_, reference, port)| backend(case, other, reference, port));
            case.blame(other, "/metadata/annotations");
            fault
        })
    })
}

/// The path, the reference to the Service, and the port of each backend.
fn backends(object: &Object) -> Vec<(&str, &Value, &Value)> {
    let rules = object.list("/spec/rules").iter();
    if object.kind() != "Ingress" {
        return rules.flat_map(|rule| items(rule, "/backendRefs")).map(|one| ("", one, &one["port"])).collect();
    }
    let paths = rules
        .flat_map(|rule| items(rule, "/http/paths"))
        .map(|path| (text(path, "/path"), &path["backend"]["service"]));
    let all = std::iter::once(("", &object["spec"]["defaultBackend"]["service"])).chain(paths);
    let with_port = all
        .filter(|(_, service)| service.is_object())
        .map(|(path, service)| (path, service, service["port"].get("number").unwrap_or(&service["port"]["name"])));
    with_port.collect()
}

fn backend(case: &mut Case, object: &Object, reference: &Value, port: &Value) -> Fault {
    let (name, namespace) = (text(reference, "/name"), reference["namespace"].as_str().unwrap_or(object.namespace()));
    case.show(
        &format!("{} sends requests to port {} of the Service {name}.", title(object), plain(port)),
        &describe(object),
    );
    let Some(service) = case.get("Service", namespace, name) else {
        case.show(
            &format!("the namespace {namespace} has no Service {name}."),
            &format!("kubectl get services{}", within(namespace)),
        );
        if !case.blame_deletion("Service", namespace, name) {
            case.blame(object, "/spec");
        }
        return Some(String::new());
    };
    let named = || service.list("/spec/ports").iter().find(|one| one["name"] == *port)?["port"].as_u64();
    match port.as_u64().or_else(named).and_then(|number| u16::try_from(number).ok()) {
        Some(number) => {
            let fault = requests::connect(case, &service, (number, false), None);
            if service.list("/spec/ports").iter().all(|one| one["port"] != number) {
                case.blame_edit(object, "/spec", &|version| backends(version).iter().any(|(.., named)| *named == port));
            }
            fault
        }
        None => {
            case.show("That Service has no port with this name.", &describe(&service));
            case.blame(object, "/spec");
            Some(String::new())
        }
    }
}

/// Explains why no controller serves an Ingress, if none does.
fn class(case: &mut Case, ingress: &Object) -> Fault {
    let name = ingress.annotation("kubernetes.io/ingress.class").unwrap_or(ingress.text("/spec/ingressClassName"));
    let (classes, title) = (case.list("IngressClass", ""), title(ingress));
    let Some(class) = classes.iter().find(|class| class.name() == name) else {
        // The address from an earlier class stays in the status.
        if ingress.text("/spec/ingressClassName").is_empty() && !ingress.list("/status/loadBalancer/ingress").is_empty()
        {
            return None;
        }
        let sentence = match name {
            _ if classes.is_empty() => format!("{title} has no effect, because the cluster has no Ingress controller."),
            "" => format!("{title} names no IngressClass, so no controller serves it."),
            _ => format!("{title} asks for the IngressClass {name}, which does not exist, so no controller serves it."),
        };
        case.show(&sentence, "kubectl get ingressclasses");
        if !classes.is_empty() {
            case.blame(ingress, "/spec/ingressClassName");
        }
        return Some(String::new());
    };
    // The manifests of controllers give the class and the Deployment the same recommended label.
    const LABEL: &str = "app.kubernetes.io/name";
    let controller = case
        .select("Deployment", "", &|one| one.label(LABEL).is_some() && one.label(LABEL) == class.label(LABEL))
        .pop()?;
    case.suspect(&mut |case| {
        case.show(&format!("{title} depends on the controller of the IngressClass {name}."), &describe(class));
        if controller.number("/spec/replicas") == Some(0) {
            crate::workloads::scaled_to_zero(case, &controller);
            return Some(String::new());
        }
        crate::workloads::workload(case, &controller)
    })
}

/// Explains why no Gateway serves a route, if none does.
fn parents(case: &mut Case, route: &Object) -> Fault {
    let missing = route.list("/spec/parentRefs").iter().find_map(|parent| {
        let (name, namespace) = (text(parent, "/name"), parent["namespace"].as_str().unwrap_or(route.namespace()));
        let shown = format!("kubectl get gateways{}", within(namespace));
        let Some(gateway) = case.get("Gateway", namespace, name) else {
            case.show(
                &format!(
                    "{} refers to the Gateway {name}, which the namespace {namespace} does not have.",
                    title(route)
                ),
                &shown,
            );
            case.blame(route, "/spec/parentRefs");
            return Some(String::new());
        };
        others::conditions(case, &gateway, gateway.list("/status/conditions"))
    });
    missing.or_else(|| {
        route
            .list("/status/parents")
            .iter()
            .find_map(|parent| others::conditions(case, route, items(parent, "/conditions")))
    })
}
