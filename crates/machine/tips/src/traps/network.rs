//! Services, Ingresses and NetworkPolicies that are valid, but do not apply to what you mean.

use super::change::{Change, containers, entries, kind, name, selects, template};
use super::cluster::Cluster;
use super::containers::default_port;
use crate::finding::{Finding, closest, listed, only, say};
use json::Value;
use kube_api::ports;
use kube_api::selector::{matches, show, show_labels};

const POLICIES: &str = "pod-network";
const DNS_PORT: i64 = 53;

pub fn of_object(object: &Value) -> Option<Finding> {
    match kind(object) {
        "Service" => {
            let target = object["spec"]["externalName"].as_str()?;
            let finding = say!(
                "`externalName` becomes an alias in DNS, so `{target}` is looked up as a name, and does not resolve. \
                 For an IP address, use a Service without a selector, and an EndpointSlice."
            );
            target.parse::<std::net::Ipv4Addr>().is_ok().then(|| finding.see("cluster-dns"))
        }
        "NetworkPolicy" => policy(object).map(|finding| finding.see(POLICIES)),
        _ => None,
    }
}

/// The rules of a policy in both directions, each with its list of peers.
fn peer_lists(spec: &Value) -> impl Iterator<Item = &[Value]> {
    let incoming = spec["ingress"].items().iter().map(|rule| rule["from"].items());
    incoming.chain(spec["egress"].items().iter().map(|rule| rule["to"].items()))
}

fn policy(object: &Value) -> Option<Finding> {
    let spec = &object["spec"];
    for (field, direction) in [("ingress", "Ingress"), ("egress", "Egress")] {
        let rules = spec[field].items();
        if !rules.is_empty() && spec["policyTypes"].texts().all(|listed| listed != direction) {
            return Some(say!("The rules under `{field}` have no effect, because `policyTypes` lacks `{direction}`."));
        }
        if name(object).contains("deny") && rules.iter().any(|rule| entries(rule).next().is_none()) {
            return Some(say!(
                "The empty rule `{{}}` under `{field}` matches all traffic, so this policy allows everything. To deny \
                 everything, list no rule."
            ));
        }
    }

    let [first, second] = spec["ingress"].items() else { return None };
    let has_only = |rule: &Value, field: &str| only(entries(rule)).is_some_and(|(own, _)| own == field);
    (has_only(first, "from") && has_only(second, "ports")).then(|| {
        say!(
            "The hyphen before `ports` begins a second rule, which opens these ports to everybody, and the first rule \
             opens all ports. Remove that hyphen to get one rule."
        )
    })
}

pub fn of_change(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    match kind(&change.after) {
        _ if change.is_deletion() || !change.sets("/spec") => None,
        "Service" => service(cluster, change).map(|finding| finding.see("services")),
        "Ingress" => backends(cluster, change).map(|finding| finding.see("ways-in")),
        "NetworkPolicy" => policy_in_cluster(cluster, change).map(|finding| finding.see(POLICIES)),
        _ => None,
    }
}

/// The workloads of a namespace and the pods without one, so that pods count before they exist.
fn applications(cluster: &Cluster<'_>, namespace: &str) -> Option<Vec<Value>> {
    let mut all = Vec::new();
    for kind in ["Deployment", "StatefulSet", "DaemonSet"] {
        all.extend(cluster.all(kind, namespace)?);
    }
    all.extend(cluster.pods(namespace)?);
    Some(all)
}

fn pod_labels(application: &Value) -> &Value {
    &template(application)["metadata"]["labels"]
}

fn service(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    let spec = &change.after["spec"];
    let selector = Some(&spec["selector"]).filter(|selector| entries(selector).next().is_some())?;
    let all = applications(cluster, &change.namespace)?;

    let Some(selected) = all.iter().find(|it| matches(selector, pod_labels(it).as_object())) else {
        // A Service often comes before its pods, so only a likely candidate makes this a mistake.
        let meant = all.iter().find(|it| is_meant(it, &change.name, selector))?;
        let labels = match entries(pod_labels(meant)).next() {
            Some(_) => format!("`{}`", show_labels(pod_labels(meant))),
            None => "none".to_owned(),
        };
        let owner = if kind(meant) == "Pod" {
            format!("`{}` has", name(meant))
        } else {
            format!("the pods of `{}` have", name(meant))
        };
        return Some(say!(
            "The Service `{}` has no endpoints, because no pod has all labels of its selector `{}`: {owner} {labels}.",
            change.name,
            show_labels(selector)
        ));
    };

    let program = |it: &Value| containers(it).first()?["image"].text().split(':').next().map(str::to_owned);
    let is_other = |it: &&Value| matches(selector, pod_labels(it).as_object()) && program(it) != program(selected);
    if let Some(other) = all.iter().find(is_other).filter(|_| spec["clusterIP"] != "None") {
        return Some(say!(
            "The selector `{}` matches both `{}` and `{}`, which run different images, so this Service sends requests \
             to both. If that is not what you want, add a label that only one has.",
            show_labels(selector),
            name(selected),
            name(other)
        ));
    }

    spec["ports"].items().iter().find_map(|port| target_port(port, selected))
}

fn is_meant(application: &Value, service: &str, selector: &Value) -> bool {
    let labels = pod_labels(application);
    let is_close = |(key, value): (&str, &Value)| {
        entries(labels).any(|(_, own)| own == value) || closest(value.text(), &[labels[key].text()]).is_some()
    };

    service.strip_prefix(name(application)).is_some_and(|rest| ["", "-svc", "-service"].contains(&rest))
        || matches(selector, application["metadata"]["labels"].as_object())
        || entries(selector).any(is_close)
}

fn target_port(port: &Value, application: &Value) -> Option<Finding> {
    let (target, spec) = (&port["targetPort"], &template(application)["spec"]);
    if let Some(target) = target.as_str() {
        if ports::target(port, spec).is_some() {
            return None;
        }
        return Some(match ports::declared(spec).find(|declared| declared["name"] == target) {
            Some(declared) => say!(
                "`{}` declares the port `{target}` for {}, but this Service is for {}. A named port only matches with \
                 the same protocol, so the Service has nowhere to forward to.",
                name(application),
                ports::protocol(declared),
                ports::protocol(port)
            ),
            None => say!(
                "`targetPort: {target}` is the name of a port, but no container of `{}` has a port with this name, so \
                 the Service has nowhere to forward to.",
                name(application)
            ),
        });
    }

    let real = default_port(only(containers(application).iter())?)?;
    let target = target.as_i64().filter(|target| *target != real && *target != 443)?;
    Some(say!(
        "This Service forwards to port {target}, but `{}` listens on port {real}. Set `targetPort` to {real}: by \
         default, it equals `port`.",
        name(application)
    ))
}

fn backends(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    let spec = &change.after["spec"];
    let paths = spec["rules"].items().iter().flat_map(|rule| rule["http"]["paths"].items());
    let services = cluster.all("Service", &change.namespace)?;
    let names: Vec<&str> = services.iter().map(name).collect();

    let of_backend = |backend: &Value| {
        let wanted = backend["service"]["name"].as_str()?;
        let Some(service) = services.iter().find(|service| name(service) == wanted) else {
            let is_close = |other: &&&str| other.starts_with(wanted) || wanted.starts_with(**other);
            let other = closest(wanted, &names).or(names.iter().find(is_close).copied())?;
            return Some(say!(
                "This Ingress leads to the Service `{wanted}`, which does not exist. There is `{other}`."
            ));
        };

        let number = backend["service"]["port"]["number"].as_i64()?;
        let ports: Vec<String> = service["spec"]["ports"].items().iter().map(|port| port["port"].to_string()).collect();
        (!ports.is_empty() && !ports.contains(&number.to_string())).then(|| {
            say!(
                "This Ingress leads to port {number}, but the Service `{wanted}` only has {}. An Ingress names the \
                 Service's `port`, not its `targetPort`.",
                listed(&ports, "and")
            )
        })
    };
    let mut all = paths.map(|path| &path["backend"]).chain([&spec["defaultBackend"]]);

    all.find_map(of_backend).or_else(|| {
        let classes = cluster.all("IngressClass", "")?;
        let classes: Vec<&str> = classes.iter().map(name).collect();
        let annotated = change.after["metadata"]["annotations"]["kubernetes.io/ingress.class"].as_str();
        let class = spec["ingressClassName"].as_str().or(annotated).unwrap_or_default();

        (!classes.is_empty() && !classes.contains(&class)).then(|| {
            say!(
                "A controller normally only serves the Ingresses of its class. Set `ingressClassName` to {}.",
                listed(&classes, "or")
            )
        })
    })
}

fn policy_in_cluster(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    let spec = &change.after["spec"];
    let all = applications(cluster, &change.namespace)?;
    let selected: Vec<&Value> = all.iter().filter(|it| selects(&spec["podSelector"], template(it))).collect();

    if selected.is_empty() && all.iter().any(|it| is_meant(it, "", &spec["podSelector"]["matchLabels"])) {
        return Some(say!(
            "This policy restricts nothing, because its `podSelector` `{}` matches no pod in `{}`.",
            show(&spec["podSelector"]),
            change.namespace
        ));
    }

    peer_lists(spec)
        .find_map(|peers| of_peers(cluster, peers))
        .or_else(|| service_port(cluster, change, &selected))
        .or_else(|| without_dns(cluster, change))
}

fn of_peers(cluster: &Cluster<'_>, peers: &[Value]) -> Option<Finding> {
    let has_only = |peer: &Value, field: &str| only(entries(peer)).is_some_and(|(own, _)| own == field);
    if let [first, second] = peers
        && has_only(first, "namespaceSelector")
        && has_only(second, "podSelector")
        && entries(&second["podSelector"]).next().is_some()
    {
        return Some(say!(
            "`namespaceSelector` and `podSelector` are two items here, so either one is enough to allow a connection. \
             To require both, remove the hyphen before `podSelector`."
        ));
    }

    peers.iter().find_map(|peer| {
        let selector = &peer["namespaceSelector"];
        let (_, wanted) = only(entries(&selector["matchLabels"]))?;
        let namespaces = cluster.all("Namespace", "")?;
        let is_meant = namespaces.iter().any(|namespace| *wanted == name(namespace));

        (is_meant && !namespaces.iter().any(|namespace| selects(selector, namespace))).then(|| {
            say!(
                "No namespace has the label `{}`, so this rule allows nothing. To select a namespace by its name, use \
                 the label `kubernetes.io/metadata.name`.",
                show(selector)
            )
        })
    })
}

/// A rule with the port of a Service, where the pod's own is meant.
fn service_port(cluster: &Cluster<'_>, change: &Change, selected: &[&Value]) -> Option<Finding> {
    let rules = change.after["spec"]["ingress"].items().iter();
    let allowed: Vec<&Value> = rules.flat_map(|rule| rule["ports"].items()).map(|port| &port["port"]).collect();

    let mut services = cluster.all("Service", &change.namespace)?;
    services.retain(|service| {
        let selector = &service["spec"]["selector"];
        !selector.is_null() && selected.iter().any(|it| matches(selector, pod_labels(it).as_object()))
    });
    let port = services.iter().flat_map(|service| service["spec"]["ports"].items()).find(|port| {
        port["targetPort"].is_number() && allowed.contains(&&port["port"]) && !allowed.contains(&&port["targetPort"])
    })?;

    Some(say!(
        "Port {} is that of the Service, but a policy sees the port of the pod, which is {}.",
        port["port"],
        port["targetPort"]
    ))
}

/// A policy that allows some outgoing connections, while no policy allows the lookup of their names.
fn without_dns(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    let rules = change.after["spec"]["egress"].items();
    rules.iter().flat_map(|rule| rule["to"].items()).find(|peer| peer["ipBlock"].is_null())?;

    let is_dns =
        |port: &Value| port["port"].as_i64().is_none_or(|number| number == DNS_PORT) && port["protocol"] == "UDP";
    let may_reach_dns = |rule: &Value| {
        let is_elsewhere = |peer: &Value| !peer["namespaceSelector"].is_null() || !peer["ipBlock"].is_null();
        (rule["ports"].is_null() || rule["ports"].items().iter().any(is_dns))
            && (rule["to"].is_null() || rule["to"].items().iter().any(is_elsewhere))
    };
    let policies = cluster.all("NetworkPolicy", &change.namespace)?;

    (!policies.iter().flat_map(|policy| policy["spec"]["egress"].items()).any(may_reach_dns)).then(|| {
        say!(
            "This policy also blocks DNS, so its pods cannot look up the names of Services. Add an egress rule for \
             port 53, with UDP and TCP."
        )
    })
}

pub fn of_look(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    let is_listed =
        change.resource == "ingresses" && change.is_new && change.distance == 0 && cluster.lists("ingresses");
    if !is_listed || !cluster.all("IngressClass", "")?.is_empty() {
        return None;
    }

    let finding = say!(
        "An Ingress only describes routes, and this cluster has no IngressClass of a controller that would serve \
         them. It gets no address until you install an ingress controller."
    );
    Some(finding.see("ways-in"))
}
