//! What the picture says about one object: its state, and the details that the author has asked for.

use super::{Reader, Stored, is_named, is_workload, node_of, owners, pod_spec, slices_of, variables};
use crate::objects::cards::{self, count, first, plain};
use crate::objects::facts::{is_chosen, pairs, requirements};
use crate::objects::mechanisms::contents::containers;
use crate::objects::space;
use crate::objects::workloads::revision_of;
use crate::stored::objects::node_view;
use crate::stored::services::endpoints;
use json::Value;
use protocol::facts::{Endpoint, Facts, RouteRule, ServiceAddress, ServiceFacts};
use protocol::mechanisms::{Detail, Item, ItemContainer};
use protocol::objects::Health;

/// The most entries of a list, and the most characters of a value.
const ENTRIES_MAX: usize = 6;
const VALUE_MAX: usize = 60;

pub(super) fn of(reader: &Reader, details: &[Detail], stored: &Stored) -> Item {
    let card = if is_workload(stored) {
        let is_own = |pod: &&Stored| owners(reader, pod).any(|owner| owner.subject == stored.subject);
        cards::of_owner(stored, &reader.stock.all("Pod").iter().filter(is_own).collect::<Vec<_>>())
    } else {
        cards::of(stored)
    };

    let mut item = Item { notes: card.lines, ..Item::new(card.subject, card.health) };
    item.cause = Some(card.trouble).filter(|trouble| !trouble.is_empty());
    if stored.is_encrypted {
        return item;
    }

    let is_ending = stored.object.is_terminating() && stored.subject.kind != "Pod";
    item.notes.retain(|note| !is_ending || note != "Terminating");
    summarize(&mut item, reader, stored, &card.facts);
    if is_ending {
        set_state(&mut item, Health::Busy, "Terminating");
    }
    if !details.contains(&Detail::Causes) {
        item.cause = None;
    }

    for detail in details {
        add_detail(&mut item, reader, stored, &card.facts, detail);
    }
    item.notes.retain(|note| !note.is_empty());
    item
}

fn set_state(item: &mut Item, health: Health, words: &str) {
    item.health = health;
    item.state = Some(words.to_owned());
}

/// Turns the lines of an object's card into its state, and the notes that it always has.
fn summarize(item: &mut Item, reader: &Reader, stored: &Stored, facts: &Facts) {
    let object = &stored.object;
    let has_state = matches!(facts, Facts::Pod(_) | Facts::Owner(_) | Facts::Job(_) | Facts::Volume(_));
    if has_state && !item.notes.is_empty() {
        item.state = Some(item.notes.remove(0));
    }

    if matches!(facts, Facts::Owner(owner) if owner.wanted == 0 && owner.counted == 0) {
        item.state = Some("0 replicas".into());
    }

    match (stored.subject.kind.as_str(), facts) {
        (_, Facts::Pod(pod)) => {
            // The last line is its node.
            item.notes.pop();
            item.is_replica = owners(reader, stored).next().is_some();
            item.cause = pod.cause.as_ref().map(|cause| cause.words.clone());
        }
        (_, Facts::Service(service)) => summarize_service(item, reader, stored, service),
        (_, Facts::Routes(rules)) => item.notes = first(rules.iter().map(route_rule)),
        (_, Facts::Job(job)) if job.failed > 0 => item.notes.push(format!("{} failed", job.failed)),
        ("ReplicaSet", _) if revision_of(object) > 0 => item.notes.push(format!("revision {}", revision_of(object))),
        ("Deployment", _) if object.flag("/spec/paused") => item.notes.push("paused".into()),
        ("Namespace", _) => item.notes.push(space::summary(reader.stock, object.name())),
        ("Node", _) => {
            let node = node_view(object);
            let working = if node.is_cordoned { Health::Busy } else { Health::Good };
            set_state(item, if node.is_ready() { working } else { Health::Bad }, &node.status());
        }
        ("EndpointSlice", _) => {
            let line = |it: Endpoint| if it.is_ready { it.address } else { format!("{} (not ready)", it.address) };
            item.notes = first(endpoints(object).map(line));
            if item.notes.is_empty() {
                set_state(item, Health::Idle, "no endpoints");
            }
        }
        ("Gateway", _) => {
            let listener = |it: &Value| format!("{} on port {}", it["protocol"].text(), it["port"]);
            item.notes = first(object.list("/spec/listeners").iter().map(listener));
        }
        ("LimitRange", _) => {
            for limit in object.list("/spec/limits") {
                item.notes.extend(["defaultRequest", "default", "min", "max"].map(|field| amounts(limit, field)));
            }
        }
        ("CertificateSigningRequest", _) => match object.text("/status/conditions/0/type") {
            "" => set_state(item, Health::Busy, "Pending"),
            "Approved" if object.text("/status/certificate").is_empty() => set_state(item, Health::Busy, "Approved"),
            "Approved" => set_state(item, Health::Good, "Approved,Issued"),
            refusal => set_state(item, Health::Bad, refusal),
        },
        ("CustomResourceDefinition", _) => item.notes.push(format!("defines {}", object.text("/spec/names/kind"))),
        ("PriorityClass", _) => item.notes.push(format!("value {}", object["value"])),
        _ => {}
    }
}

fn summarize_service(item: &mut Item, reader: &Reader, stored: &Stored, service: &ServiceFacts) {
    item.notes = vec![match &service.address {
        ServiceAddress::Alias(name) => format!("alias of {name}"),
        ServiceAddress::Headless => "headless".into(),
        ServiceAddress::ClusterIp(_) => stored.object.text("/spec/type").into(),
    }];
    if matches!(service.address, ServiceAddress::Alias(_)) {
        return;
    }

    let all: Vec<Endpoint> = slices_of(reader, stored).into_iter().flat_map(|it| endpoints(&it.object)).collect();
    match all.iter().filter(|endpoint| endpoint.is_ready).count() {
        0 if all.is_empty() => set_state(item, Health::Bad, "no endpoints"),
        0 => set_state(item, Health::Bad, "no ready endpoint"),
        ready if ready < all.len() => set_state(item, Health::Good, &count(ready, "ready endpoint")),
        ready => set_state(item, Health::Good, &count(ready, "endpoint")),
    }
    if !service.selector.is_empty() && !reader.stock.all("Pod").iter().any(|pod| super::selects(stored, pod)) {
        item.cause = Some("its selector matches no pod".into());
    }
}

fn route_rule(rule: &RouteRule) -> String {
    let share = rule.share.map_or_else(String::new, |share| format!(" ({share}%)"));
    format!("{} → {}{share}", rule.pattern(), rule.service)
}

fn add_detail(item: &mut Item, reader: &Reader, stored: &Stored, facts: &Facts, detail: &Detail) {
    let object = &stored.object;
    let specs = || pod_spec(stored)["containers"].items().iter().take(ENTRIES_MAX);

    match (detail, stored.subject.kind.as_str(), facts) {
        (Detail::Labels, ..) => add_labels(item, stored, facts),
        (Detail::Addresses, _, Facts::Pod(pod)) => item.notes.extend(pod.address.clone()),
        (Detail::Addresses, _, Facts::Service(service)) => {
            if let ServiceAddress::ClusterIp(address) = &service.address {
                item.notes.push(address.clone());
            }
            let pending = (object.text("/spec/type") == "LoadBalancer").then_some("<pending>");
            item.notes.extend(service.external_address.as_deref().or(pending).map(|it| format!("external IP {it}")));
        }
        (Detail::Addresses, "Node", _) => item.notes.push(object.text("/status/addresses/0/address").into()),
        (Detail::Addresses, "Gateway", _) => item.notes.push(object.text("/status/addresses/0/value").into()),
        (Detail::Addresses, "Ingress", _) => item.notes.push(object.text("/status/loadBalancer/ingress/0/ip").into()),
        (Detail::Ports, _, Facts::Service(service)) => {
            for port in &service.ports {
                item.notes.push(format!("port {} → {}", port.port, port.target));
                item.notes.extend(port.node_port.map(|number| format!("node port {number}")));
            }
        }
        (Detail::Ports, "Pod", _) => {
            let ports = specs().flat_map(|spec| spec["ports"].items());
            item.notes.extend(first(ports.map(|port| format!("port {}", port["containerPort"]))));
        }
        (Detail::Ports, "Node", _) => {
            let services = reader.stock.all("Service").iter().filter(|service| is_named(reader, service));
            let ports = services.flat_map(|it| it.object.list("/spec/ports")).filter_map(|it| it["nodePort"].as_u64());
            item.notes.extend(first(ports.map(|number| format!("port {number}"))));
        }
        (Detail::Ports, "EndpointSlice", _) => {
            item.notes.extend(first(object.list("/ports").iter().map(|port| format!("port {}", port["port"]))));
        }
        (Detail::Nodes, "Pod", _) if node_of(stored).is_empty() => item.notes.push("no node".into()),
        (Detail::Nodes, "Pod", _) => item.notes.push(format!("on {}", node_of(stored))),
        (Detail::Owners, "Pod", _) if object.controller().is_none() => item.notes.push("no owner".into()),
        (Detail::Images, ..) => {
            item.notes.extend(specs().filter_map(|spec| spec["image"].as_str()).map(shortened));
        }
        (Detail::Containers, "Pod", _) => {
            let all = containers(object).into_iter().take(ENTRIES_MAX);
            item.containers =
                all.map(|(it, _)| ItemContainer { name: it.name, role: it.role, state: it.state }).collect();
        }
        (Detail::Variables, "Pod", _) => {
            let all = variables::of(reader, stored);
            match all.len() {
                0 => item.notes.push("sets no variables".into()),
                1..=ENTRIES_MAX => {}
                number => item.notes.push(format!("{ENTRIES_MAX} of {number} variables")),
            }
            item.fields.extend(all.into_iter().take(ENTRIES_MAX).map(|(name, value)| (name, shortened(&value))));
        }
        (Detail::Data, "ConfigMap", _) => add_field(item, "data", &object["data"]),
        (Detail::Data, "Secret", _) => {
            let keys = object.map("/data").into_iter().flatten().take(ENTRIES_MAX);
            item.fields.extend(keys.map(|(key, _)| (key.to_string(), "•••".to_owned())));
        }
        (Detail::Resources, kind, _) if kind != "Node" => {
            for spec in specs() {
                item.notes.extend(["requests", "limits"].map(|field| amounts(&spec["resources"], field)));
            }
        }
        (Detail::Resources, "Node", _) => item.notes.push(format!("{} CPUs", object.text("/status/allocatable/cpu"))),
        (Detail::Taints, "Node", _) => {
            item.notes.extend(first(object.list("/spec/taints").iter().map(|it| format!("taint {}", taint(it)))));
        }
        (Detail::Taints, "Pod", _) => {
            // Kubernetes adds those for the conditions of nodes by itself.
            let all = object.list("/spec/tolerations").iter();
            let chosen = all.filter(|it| !it["key"].text().starts_with("node.kubernetes.io/"));
            item.notes.extend(first(chosen.map(|it| format!("tolerates {}", taint(it)))));
        }
        (Detail::Versions, "Node", _) => {
            item.notes.push(format!("kubelet {}", object.text("/status/nodeInfo/kubeletVersion")));
        }
        // etcd has this field as the revision of the key, and not in its value.
        (Detail::Field { kind, path }, own, _) if kind == own && path == "metadata.resourceVersion" => {
            item.fields.push(("resourceVersion".into(), stored.revision.to_string()));
        }
        (Detail::Field { kind, path }, own, _) if kind == own => {
            let name = path.rsplit('.').find(|part| part.parse::<usize>().is_err()).unwrap_or(path);
            add_field(item, name, object.at(&format!("/{}", path.replace('.', "/"))));
        }
        _ => {}
    }
}

/// An object that selects others shows its selector instead of its own labels.
fn add_labels(item: &mut Item, stored: &Stored, facts: &Facts) {
    let labels = pairs(&stored.object["metadata"]["labels"]).filter(|label| is_chosen(label));
    match (stored.subject.kind.as_str(), facts) {
        (_, Facts::Service(service)) => item.selector.clone_from(&service.selector),
        (_, Facts::Owner(owner)) => item.selector.clone_from(&owner.selector),
        (_, Facts::Policy(policy)) => item.selector.clone_from(&policy.selector),
        (_, Facts::Pod(pod)) => {
            item.labels.clone_from(&pod.labels);
            let wanted = pairs(&stored.object["spec"]["nodeSelector"]);
            item.notes.extend(first(wanted.map(|label| format!("needs a node with {label}"))));
        }
        ("PodDisruptionBudget", _) => item.selector = requirements(&stored.object["spec"]["selector"]),
        ("EndpointSlice", _) => {}
        _ => {
            let standard = ["kubernetes.io/", "beta.kubernetes.io/", "node.kubernetes.io/", "node-role.kubernetes.io/"];
            let chosen = labels.filter(|label| standard.iter().all(|prefix| !label.starts_with(prefix)));
            item.labels = chosen.take(ENTRIES_MAX).collect();
        }
    }
}

/// A map gives a line for each of its entries, and a field that is not set gives none.
fn add_field(item: &mut Item, name: &str, value: &Value) {
    if let Some(entries) = value.as_object() {
        let shown = entries.iter().take(ENTRIES_MAX);
        item.fields.extend(shown.map(|(key, value)| (key.to_string(), shortened(&inline(value)))));
    } else if !value.is_null() {
        item.fields.push((name.to_owned(), shortened(&inline(value))));
    }
}

/// A value on one line, as in the flow style of YAML.
fn inline(value: &Value) -> String {
    if let Some(entries) = value.as_object() {
        let entries: Vec<String> = entries.iter().map(|(key, value)| format!("{key}: {}", inline(value))).collect();
        format!("{{{}}}", entries.join(", "))
    } else if let Some(items) = value.as_array() {
        format!("[{}]", items.iter().map(inline).collect::<Vec<_>>().join(", "))
    } else {
        plain(value)
    }
}

fn shortened(text: &str) -> String {
    let text = text.trim();
    let start: String = text.chars().take_while(|letter| *letter != '\n').take(VALUE_MAX).collect();
    if start.len() < text.len() { format!("{start}…") } else { start }
}

/// `requests cpu=100m, memory=64Mi`, or nothing.
fn amounts(holder: &Value, field: &str) -> String {
    let all: Vec<String> = pairs(&holder[field]).take(ENTRIES_MAX).collect();
    if all.is_empty() { String::new() } else { format!("{field} {}", all.join(", ")) }
}

/// A taint or a toleration as `kubectl taint` takes it, without the domain of its key.
fn taint(taint: &Value) -> String {
    let mut words = taint["key"].as_str().and_then(|key| key.rsplit('/').next()).unwrap_or("any taint").to_owned();
    for (sign, field) in [('=', "value"), (':', "effect")] {
        if !taint[field].text().is_empty() {
            words.push(sign);
            words.push_str(taint[field].text());
        }
    }
    words
}
