//! Ingresses and HTTPRoutes: their controller and their backends. Routes are custom resources, so they have no views.

use crate::case::Case;
use crate::fields::{SPEC, conditions, field, ports};
use crate::verdict::{Fault, State};
use crate::{others, requests, workloads};
use json::Value;
use kube_api::Object;
use kube_types::{List, Read, Typed};

/// About an Ingress or a route.
pub enum Cause {
    Fine,
    HasHost(String),
    NoPath(String),
    Canary { weight: String },
    Backend { service: String, port: Value },
    NoNamedPort { service: Object },
    NoController,
    NoClass,
    UnknownClass(String),
    DependsOnController { class: Object },
    NoGateway { namespace: String, name: String },
}

/// The Service to which a rule sends requests.
struct Backend<'a> {
    path: &'a str,
    namespace: &'a str,
    name: &'a str,
    /// A number or a name.
    port: Value,
}

fn has_host(ingress: &Object, host: &str) -> bool {
    ingress.as_ingress().spec().rules().iter().any(|rule| rule.host() == host)
}

/// An Ingress or an HTTPRoute with a rule for a host.
pub fn for_host(case: &Case, host: &str) -> Option<Object> {
    let route = || case.select("HTTPRoute", "", &|one| one.list("/spec/hostnames").iter().any(|it| it == host)).pop();
    case.select("Ingress", "", &|one| has_host(one, host)).pop().or_else(route)
}

/// The faults of an Ingress or an HTTPRoute. For an Ingress, `path` selects the backend.
pub fn route(case: &mut Case, object: &Object, path: Option<&str>) -> Fault {
    let is_ingress = object.kind() == "Ingress";
    let is_unserved = if is_ingress { no_controller(case, object) } else { no_gateway(case, object) };
    if is_unserved || rule_fails(case, object, path.filter(|_| is_ingress)) || is_ingress && canary_fails(case, object)
    {
        return State::NotRouting.of(object);
    }
    case.about(object, Cause::Fine);
    None
}

/// Explains the fault of the backend for a path, or else of any backend. Returns whether there is one.
fn rule_fails(case: &mut Case, object: &Object, path: Option<&str>) -> bool {
    let mut backends = backends(object);
    if let Some(path) = path {
        // Expressions and rewrites are up to the controller, so such a path may match.
        backends.retain(|one| one.path.split(['(', '*', '[']).next().is_some_and(|start| path.starts_with(start)));
        let Some(longest) = backends.into_iter().max_by_key(|one| one.path.len()) else {
            case.about(object, Cause::NoPath(path.into()));
            case.blame(object, field!(Ingress.spec.rules));
            return true;
        };
        backends = vec![longest];
    }
    backends.iter().any(|backend| case.confirm(&mut |case| backend_fails(case, object, backend)))
}

/// The same for the canaries with which ingress-nginx shares the requests of an Ingress.
fn canary_fails(case: &mut Case, ingress: &Object) -> bool {
    const CANARY: &str = "nginx.ingress.kubernetes.io/canary";
    let shares = |other: &Object| {
        other.annotation(CANARY) == Some("true")
            && other.as_ingress().spec().rules().iter().any(|rule| has_host(ingress, rule.host()))
    };
    case.select("Ingress", ingress.namespace(), &shares).iter().any(|other| {
        let Some(weight) = other.annotation(&format!("{CANARY}-weight")).filter(|it| *it != "0") else { return false };
        case.confirm(&mut |case| {
            case.about(other, Cause::Canary { weight: weight.into() });
            let fails = backends(other).iter().any(|backend| backend_fails(case, other, backend));
            case.blame(other, field!(Ingress.metadata.annotations));
            fails
        })
    })
}

/// The namespace and the name in a reference of a route.
fn referent<'a>(route: &'a Object, reference: &'a Value) -> Option<(&'a str, &'a str)> {
    Some((reference["namespace"].as_str().unwrap_or(route.namespace()), reference["name"].as_str()?))
}

fn backends(object: &Object) -> Vec<Backend<'_>> {
    if object.kind() != "Ingress" {
        let all = object.list("/spec/rules").iter().filter_map(|rule| rule["backendRefs"].as_array()).flatten();
        let backend = |one| {
            let (namespace, name) = referent(object, one)?;
            Some(Backend { path: "", namespace, name, port: one["port"].clone() })
        };
        return all.filter_map(backend).collect();
    }
    let spec = object.as_ingress().spec();
    let paths = spec.rules().iter().flat_map(|rule| rule.http().paths()).map(|path| (path.path(), path.backend()));
    let all = std::iter::once(("", spec.default_backend())).chain(paths).filter_map(|(path, backend)| {
        let service = backend.service().if_set()?;
        let port = match service.port().number() {
            0 => service.port().name().into(),
            number => number.into(),
        };
        Some(Backend { path, namespace: object.namespace(), name: service.name(), port })
    });
    all.collect()
}

fn backend_fails(case: &mut Case, object: &Object, Backend { namespace, name, port, .. }: &Backend) -> bool {
    case.about(object, Cause::Backend { service: (*name).into(), port: port.clone() });
    let Some(service) = case.get("Service", namespace, name) else {
        if !others::deleted(case, "Service", namespace, name) {
            case.blame(object, SPEC);
        }
        return true;
    };
    let named = || Some(ports(&service).iter().find(|one| one.name() == port.text())?.port());
    let Some(number) = port.as_i64().or_else(named).and_then(|number| u16::try_from(number).ok()) else {
        case.about(object, Cause::NoNamedPort { service });
        case.blame(object, SPEC);
        return true;
    };
    let fails = requests::refused(case, &service, (number, false), None);
    if requests::port_of(&service, number).is_none() {
        case.blame_edit(object, SPEC, &|version| backends(version).iter().any(|one| one.port == *port));
    }
    fails
}

/// Explains why no controller serves an Ingress, and returns whether that is so.
pub fn no_controller(case: &mut Case, ingress: &Object) -> bool {
    let (view, classes) = (ingress.as_ingress(), case.list("IngressClass", ""));
    let name = ingress.annotation("kubernetes.io/ingress.class").or(view.spec().ingress_class_name());
    let Some(class) = classes.iter().find(|class| Some(class.name()) == name) else {
        // The address from an earlier class stays in the status.
        if view.spec().ingress_class_name().is_none_or(str::is_empty)
            && !view.status().load_balancer().ingress().is_empty()
        {
            return false;
        }
        let cause = match name {
            _ if classes.is_empty() => Cause::NoController,
            None | Some("") => Cause::NoClass,
            Some(name) => Cause::UnknownClass(name.into()),
        };
        case.about(ingress, cause);
        if !classes.is_empty() {
            case.blame(ingress, field!(Ingress.spec.ingress_class_name));
        }
        return true;
    };
    // The manifests of controllers give the class and the Deployment the same recommended label.
    const LABEL: &str = "app.kubernetes.io/name";
    let is_it = |one: &Object| one.label(LABEL).is_some() && one.label(LABEL) == class.label(LABEL);
    let Some(controller) = case.select("Deployment", "", &is_it).pop() else { return false };
    case.confirm(&mut |case| {
        case.about(ingress, Cause::DependsOnController { class: class.clone() });
        workloads::scaled_to_zero(case, &controller) || workloads::workload(case, &controller).is_some()
    })
}

/// Explains why no Gateway serves a route, and returns whether that is so.
fn no_gateway(case: &mut Case, route: &Object) -> bool {
    const PARENTS: &str = "/spec/parentRefs";
    for (namespace, name) in route.list(PARENTS).iter().filter_map(|parent| referent(route, parent)) {
        let Some(gateway) = case.get("Gateway", namespace, name) else {
            case.about(route, Cause::NoGateway { namespace: namespace.into(), name: name.into() });
            case.blame(route, PARENTS);
            return true;
        };
        if others::unmet(case, &gateway, conditions(&gateway)).is_some() {
            return true;
        }
    }
    route.list("/status/parents").iter().any(|it| others::unmet(case, route, List::read(&it["conditions"])).is_some())
}
