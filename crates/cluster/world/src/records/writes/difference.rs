//! Describes a write by comparing the values before and after it.

use super::fields::{self, Fields, cut};
use crate::records::calls::values::beginning;
use json::Value;
use kube_api::Object;
use protocol::Subject;
use protocol::store::{REGISTRY, WriteVerb};
use protocol::writes::{Difference, Encoding, Headline, Line, WrittenObject};

/// The most lines of a difference.
const LINES_MAX: usize = 4;
/// The most bytes of a plain value that are shown.
const VALUE_MAX: usize = 80;
/// Kinds that only accompany the writes to others.
const ACCOMPANYING: [&str; 5] = ["Event", "Lease", "Endpoints", "ControllerRevision", "IPAddress"];
/// The reasons for which a healthy container waits.
const STARTING: [&str; 2] = ["ContainerCreating", "PodInitializing"];

/// A difference, and how much it matters.
pub struct Description {
    pub difference: Difference,
    /// Whether it tells a part of what has happened. The counts in a status, for example, only follow other writes.
    pub is_telling: bool,
    /// The name of a Service, or that of the Service of an EndpointSlice.
    pub service: Option<String>,
}

impl Description {
    #[inline(never)] // It stays out of the first download.
    pub(super) fn of(key: &[u8], before: Option<&[u8]>, after: Option<&[u8]>) -> Self {
        let verb = match (before, after) {
            (_, None) => WriteVerb::Delete,
            (None, Some(_)) => WriteVerb::Create,
            (Some(_), Some(_)) => WriteVerb::Change,
        };
        let mut difference = Difference {
            key: String::from_utf8_lossy(key).into_owned(),
            verb,
            encoding: encoding(after.or(before).unwrap_or_default()),
            object: None,
            headline: match verb {
                WriteVerb::Create => Headline::Created,
                WriteVerb::Change => Headline::Rewritten,
                WriteVerb::Delete => Headline::Deleted,
            },
            lines: Vec::new(),
            omitted: 0,
        };

        let read = |value| kube_api::stored::read(value).map(Object::from).filter(|object| !object.name().is_empty());
        let [old, new] = [before, after].map(|value| value.filter(|_| key.starts_with(REGISTRY)).and_then(read));
        let Some(object) = (if after.is_some() { new.as_ref() } else { old.as_ref() }) else {
            if difference.encoding == Encoding::Plain {
                let [before, after] = [before, after].map(|value| value.map(|value| beginning(value, VALUE_MAX)));
                let line = Line { name: "value".into(), before, after };
                if verb != WriteVerb::Delete {
                    difference.headline = Headline::Field(line.clone());
                }
                difference.lines.push(line);
            }
            return Self { difference, is_telling: true, service: None };
        };

        difference.object = Some(written(object));
        let mut is_telling = true;
        if let Some(new) = new.as_ref().filter(|_| old.is_some() || verb == WriteVerb::Create) {
            let old_fields = old.as_ref().map_or_else(Fields::default, |old| Fields::of(old));
            let mut lines = fields::compare(&old_fields, &Fields::of(new));
            let headline = headline(old.as_ref(), new, &lines);
            is_telling = headline.is_some();
            let first = lines.iter().find(|line| line.before != line.after).map(|line| Headline::Field(short(line)));

            difference.headline = headline.or(first).unwrap_or(Headline::Rewritten);
            difference.omitted = lines.len().saturating_sub(LINES_MAX);
            lines.truncate(LINES_MAX);
            difference.lines = lines;
        }
        let service = match object.kind() {
            "Service" => Some(object.name().to_owned()),
            "EndpointSlice" => object.label("kubernetes.io/service-name").map(str::to_owned),
            _ => None,
        };
        Self { difference, is_telling: is_telling && !ACCOMPANYING.contains(&object.kind()), service }
    }
}

/// The difference between two values of a key, which need not follow each other.
pub fn difference(key: &[u8], before: Option<&[u8]>, after: Option<&[u8]>) -> Difference {
    Description::of(key, before, after).difference
}

/// The form in which a client gets a value.
pub fn encoding(value: &[u8]) -> Encoding {
    if value.starts_with(b"k8s:enc:") {
        Encoding::Encrypted
    } else if value.starts_with(b"k8s\0") || kube_api::stored::deferred(value).is_some() {
        Encoding::Protobuf
    } else {
        Encoding::Plain
    }
}

fn written(object: &Object) -> WrittenObject {
    let subject =
        |kind: &str, name: &str| Subject { kind: cut(kind), namespace: object.namespace().into(), name: name.into() };
    let node = object.text("/spec/nodeName");
    WrittenObject {
        subject: subject(object.kind(), object.name()),
        owner: object.controller().map(|owner| subject(owner["kind"].text(), owner["name"].text())),
        node: (object.kind() == "Pod" && !node.is_empty()).then(|| node.to_owned()),
        is_ending: object.is_terminating(),
    }
}

/// A line with only the last part of its name. A label, a condition and an endpoint keep what identifies them, and the
/// field of a status or a reference keeps its parent, without which it would pass for the object's own field.
fn short(line: &Line) -> Line {
    let name = line.name.as_str();
    let item = |list: &str| name.strip_prefix(list)?.split_once("].");
    let key = ["labels.", "annotations.", "data."].iter().find_map(|map| Some(name.rsplit_once(map)?.1));

    let name = match (item("status.conditions["), item("endpoints["), key) {
        (Some((condition, "status")), ..) => condition.to_owned(),
        (_, Some((address, "conditions.ready")), _) => format!("{address} ready"),
        (.., Some(key)) => key.rsplit('/').next().unwrap_or(key).to_owned(),
        _ => match name.rsplit('.').collect::<Vec<_>>()[..] {
            [field, parent, ..] if parent == "status" || parent.ends_with("Ref") => format!("{parent}.{field}"),
            [field, ..] => field.to_owned(),
            [] => String::new(),
        },
    };
    Line { name, ..line.clone() }
}

/// What a write says of an object that it has not deleted; `None` if that tells nothing of its own.
fn headline(old: Option<&Object>, new: &Object, lines: &[Line]) -> Option<Headline> {
    let mut changed = lines.iter().filter(|line| line.before != line.after);
    let Some(old) = old else {
        let needs_node = new.kind() == "Pod" && new.text("/spec/nodeName").is_empty();
        return Some(if needs_node { Headline::CreatedWithoutNode } else { Headline::Created });
    };
    if new.is_terminating() {
        return (!old.is_terminating()).then_some(Headline::MarkedForDeletion);
    }

    let compare = |name: &str, read: &dyn Fn(&Object) -> Option<String>| {
        let (before, after) = (read(old), read(new));
        (before != after).then(|| Line { name: name.into(), before, after })
    };
    let ready = || compare("Ready", &|object| condition(object, "Ready")["status"].as_str().map(cut));
    let of_kind = match new.kind() {
        "Pod" if old.text("/spec/nodeName") != new.text("/spec/nodeName") => {
            return Some(Headline::Bound(cut(new.text("/spec/nodeName"))));
        }
        "Pod" => {
            let is_news = |line: &Line| [&line.before, &line.after].into_iter().flatten().any(|it| it == "True");
            compare("status", &outcome).filter(|line| line.after.is_some()).or_else(|| ready().filter(is_news))
        }
        "Node" => ready().or_else(|| compare("unschedulable", &cordon)).or_else(|| taints(old, new)),
        "PersistentVolume" | "PersistentVolumeClaim" => {
            compare("phase", &|object| object.at("/status/phase").as_str().map(cut))
        }
        "EndpointSlice" => {
            let is_ready = |line: &&Line| [&line.before, &line.after].into_iter().flatten().any(|it| it == "true");
            return changed
                .filter(|line| line.name.ends_with(".ready"))
                .find(is_ready)
                .map(|line| Headline::Field(short(line)));
        }
        _ => None,
    };

    let is_desired = |line: &&Line| {
        line.name.starts_with("metadata.labels") || !["status.", "metadata."].iter().any(|it| line.name.starts_with(it))
    };
    of_kind.or_else(|| changed.find(is_desired).map(short)).map(Headline::Field)
}

fn condition<'a>(object: &'a Object, name: &str) -> &'a Value {
    let found = object.list("/status/conditions").iter().find(|condition| condition["type"] == name);
    found.unwrap_or(&Value::Null)
}

/// Why a pod does not run, unless it is simply starting.
fn outcome(pod: &Object) -> Option<String> {
    let containers = ["/status/initContainerStatuses", "/status/containerStatuses"].map(|list| pod.list(list));
    let waiting = containers.into_iter().flatten().filter_map(|it| it["state"]["waiting"]["reason"].as_str());
    let ended = containers[1].iter().filter_map(|it| it["state"]["terminated"]["reason"].as_str());
    let unscheduled = condition(pod, "PodScheduled")["reason"].as_str();
    waiting.chain(ended).chain(unscheduled).find(|reason| !STARTING.contains(reason)).map(cut)
}

fn cordon(node: &Object) -> Option<String> {
    node.flag("/spec/unschedulable").then(|| "true".into())
}

/// The taints that a node has lost and got.
fn taints(old: &Object, new: &Object) -> Option<Line> {
    let names = |node: &Object| -> Vec<String> {
        let key = |taint: &Value| taint["key"].text().rsplit('/').next().unwrap_or_default().to_owned();
        node.list("/spec/taints").iter().map(|taint| format!("{}:{}", key(taint), taint["effect"].text())).collect()
    };
    let only_in = |node, other| {
        let (mut own, others) = (names(node), names(other));
        own.retain(|name| !others.contains(name));
        (!own.is_empty()).then(|| cut(&own.join(", ")))
    };

    let (before, after) = (only_in(old, new), only_in(new, old));
    (before != after).then(|| Line { name: "taints".into(), before, after })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_encrypted_value_has_no_fields() {
        let found = difference(b"/registry/secrets/a/b", Some(b"k8s:enc:aescbc:v1:a"), Some(b"k8s:enc:aescbc:v1:b"));
        assert_eq!((found.encoding, found.headline), (Encoding::Encrypted, Headline::Rewritten));
        assert!(found.lines.is_empty() && found.object.is_none());
    }

    #[test]
    fn a_short_name_does_not_pass_for_another_field() {
        let short_name = |name: &str| short(&Line { name: name.into(), before: None, after: None }).name;

        assert_eq!(short_name("spec.replicas"), "replicas");
        assert_eq!(short_name("status.replicas"), "status.replicas");
        assert_eq!(short_name("spec.claimRef.kind"), "claimRef.kind");
    }

    #[test]
    fn a_damaged_object_is_a_plain_value() {
        let found = difference(b"/registry/pods/a/b", None, Some(br#"{"data":{"a":"b"#));
        assert_eq!((found.object, found.lines[0].name.as_str()), (None, "value"));
    }
}
