//! The details of the selected object.

use super::cards;
use super::stock::{Stock, Stored};
use crate::stored::objects;
use kube_api::{Object, selector};
use protocol::objects::{ObjectDetails, ObjectEvent};
use protocol::{Fact, Part, Subject};
use world::cluster::Cluster;
use world::cluster::registry::{object, stored};

/// The most events, and the most bytes of YAML.
const EVENTS_MAX: usize = 12;
const YAML_MAX: usize = 24 << 10;

/// The details of an object; `None` if it does not exist.
pub(super) fn of(stock: &Stock, cluster: &Cluster, subject: &Subject) -> Option<ObjectDetails> {
    let found = stock.get(&subject.kind, &subject.namespace, &subject.name)?;
    let part = match subject.kind.as_str() {
        "Node" => Some(Part::Node(subject.name.clone())),
        "Pod" => Some(Part::pod(&subject.namespace, &subject.name)),
        "Service" => Some(Part::service(&subject.namespace, &subject.name)),
        _ => None,
    };
    Some(ObjectDetails {
        subject: subject.clone(),
        resource: stock.folder(&subject.kind)?.resource.clone(),
        facts: part
            .and_then(|part| objects::details(cluster, &part))
            .map_or_else(|| facts(found), |details| details.facts),
        events: events(cluster, found),
        yaml: if found.is_encrypted { String::new() } else { document(found) },
        key: String::from_utf8_lossy(found.key.as_slice()).into_owned(),
        revision: found.revision,
    })
}

fn facts(stored: &Stored) -> Vec<Fact> {
    let (card, object) = (cards::of(stored), &stored.object);
    let fact = |name: &str, value: String| Fact { name: name.into(), value };
    let owner = object.controller().map(|owner| format!("{} {}", owner.at("/kind").text(), owner.at("/name").text()));
    let mut all = vec![
        fact("Summary", card.lines.join(" · ")),
        fact("Images", cards::images(object)),
        fact("Selector", selector::show(object["spec"].get("selector").unwrap_or(&object["spec"]["podSelector"]))),
        fact("Controlled by", owner.unwrap_or_default()),
        fact("Labels", selector::show_labels(&object["metadata"]["labels"])),
    ];
    for condition in object.list("/status/conditions") {
        let parts = ["/status", "/reason", "/message"].map(|field| condition.at(field).text());
        let parts: Vec<&str> = parts.into_iter().filter(|part| !part.is_empty()).collect();
        all.push(fact(condition.at("/type").text(), parts.join(" · ")));
    }
    all.extend(ledger::of_object(object).into_iter().map(|notice| fact("Not simulated", notice)));
    all.retain(|fact| !matches!(fact.value.as_str(), "" | "<none>"));
    all
}

fn events(cluster: &Cluster, about: &Stored) -> Vec<ObjectEvent> {
    let Subject { namespace, name, .. } = &about.subject;
    let folder = format!("/registry/events/{}/{name}.", if namespace.is_empty() { "default" } else { namespace });
    let mut found = stored(cluster, &folder);
    found.sort_by_key(|kv| std::cmp::Reverse(kv.mod_revision));
    // The kubelet names its node instead of giving its UID.
    let is_about = |event: &Object| [about.object.uid(), name].contains(&event.text("/involvedObject/uid"));
    let view = |event: Object| ObjectEvent {
        is_warning: event.text("/type") == "Warning",
        reason: event.text("/reason").into(),
        message: event.text("/message").into(),
        from: [event.text("/source/component"), event.text("/reportingComponent")]
            .into_iter()
            .find(|from| !from.is_empty())
            .unwrap_or_default()
            .into(),
        count: event.number("/count").and_then(|count| count.try_into().ok()).unwrap_or(1),
    };
    let all = found.iter().filter_map(|kv| object(&kv.value)).filter(is_about);
    let mut latest: Vec<ObjectEvent> = all.take(EVENTS_MAX).map(view).collect();
    latest.reverse();
    latest
}

/// The API server adds the resource version, and `kubectl` omits the managed fields.
fn document(stored: &Stored) -> String {
    let mut value = (*stored.object).clone();
    let metadata = value["metadata"].make_object();
    metadata.remove("managedFields");
    metadata.insert("resourceVersion", stored.revision.to_string().into());
    value.sort_all_objects();
    let mut text = yaml::write(&value);
    if text.len() > YAML_MAX {
        let end = text.as_bytes()[..YAML_MAX].iter().rposition(|byte| *byte == b'\n').map_or(0, |at| at + 1);
        text.replace_range(end.., "# The command shows the rest.\n");
    }
    text
}
