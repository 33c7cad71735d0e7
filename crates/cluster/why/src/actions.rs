//! What a deed in the journal amounts to. Chains of causes, debriefs and incidents name these.

use crate::CutLink;
use crate::changes::Change;
use crate::objects::Named;
use crate::processes::Component;
use etcd::Bytes;
use json::Value;
use kube_api::Object;
use protocol::Fault;

/// Something that you or a setup have done.
#[derive(PartialEq)]
pub enum Action {
    Created(Named),
    Deleted(Named),
    /// A field by its JSON pointer. A missing one is null.
    Edited {
        object: Named,
        pointer: String,
        before: Value,
        after: Value,
    },
    /// An edit of a Secret, whose values stay unsaid.
    Concealed {
        object: Named,
        pointer: String,
    },
    File {
        node: String,
        path: String,
        edit: FileEdit,
    },
    /// The fault that keeps a component from working.
    Imposed(Fault, Component),
    /// Any button of a process.
    Pressed {
        process: String,
        fault: Fault,
    },
    Cut(CutLink),
    Wiped {
        member: String,
        data_dir: String,
    },
    Changed(Change),
}

/// What has happened to a file.
#[derive(Clone, PartialEq)]
pub enum FileEdit {
    Created,
    Removed,
    /// Its lines have not been compared.
    Changed,
    /// Only the indentation or the order differs.
    Rearranged,
    /// It is a key or a certificate, whose lines mean nothing to a reader.
    Replaced,
    Lines {
        added: Vec<String>,
        removed: Vec<String>,
    },
}

/// The value at a JSON pointer; null if there is none.
pub fn at<'a>(object: &'a Value, pointer: &str) -> &'a Value {
    object.pointer(pointer).unwrap_or(&Value::Null)
}

/// The JSON pointer of a field in the value at another one (RFC 6901).
pub fn child(pointer: &str, name: &str) -> String {
    format!("{pointer}/{}", name.replace('~', "~0").replace('/', "~1"))
}

impl Action {
    /// The edit of the smallest part of a field that contains all differences between two versions of an object.
    pub fn edit(pointer: &str, old: &Object, new: &Object) -> Self {
        let (before, after) = (at(old, pointer), at(new, pointer));
        let mut parts: Vec<String> = match (before, after) {
            (Value::Object(one), Value::Object(other)) => {
                let names = one.keys().chain(other.keys().filter(|name| !one.contains_key(name)));
                names.map(|name| child(pointer, name)).collect()
            }
            (Value::Array(one), Value::Array(other)) if one.len() == other.len() => {
                (0..one.len()).map(|index| format!("{pointer}/{index}")).collect()
            }
            _ => Vec::new(),
        };
        parts.retain(|part| at(old, part) != at(new, part));
        match &parts[..] {
            [part] => Self::edit(part, old, new),
            _ if new.kind() == "Secret" => Self::Concealed { object: new.into(), pointer: pointer.into() },
            _ => Self::Edited {
                object: new.into(),
                pointer: pointer.into(),
                before: before.clone(),
                after: after.clone(),
            },
        }
    }
}

impl FileEdit {
    /// Compares a file before an edit, after it, and now; `None` if later edits have undone it.
    pub fn of(path: &str, versions: [&Bytes; 3]) -> Option<Self> {
        let texts = versions.map(|version| String::from_utf8_lossy(version));
        let [before, after, now] =
            [0, 1, 2].map(|index| texts[index].lines().map(str::trim).collect::<sorted::SortedSet<_>>());
        let item = |line: &&str| line.trim_start_matches("- ").to_owned();
        let added: Vec<String> = after.difference(&before).filter(|line| now.contains(*line)).map(item).collect();
        let removed: Vec<String> = before.difference(&after).filter(|line| !now.contains(*line)).map(item).collect();
        if added.is_empty() && removed.is_empty() {
            return (before == after && versions[1] == versions[2]).then_some(Self::Rearranged);
        }
        Some(if path.contains("/pki/") { Self::Replaced } else { Self::Lines { added, removed } })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    #[test]
    fn an_edit_is_described_by_its_smallest_part() {
        let pod = |spec: Value| Object::from(json!({"kind": "Pod", "metadata": {"name": "web"}, "spec": spec}));
        let edit = |old, new| Action::edit("/spec", &pod(old), &pod(new)).to_string();
        let [old, new] = ["nginx:1", "nginx:2"].map(|image| json!({"containers": [{"name": "web", "image": image}]}));
        assert_eq!(edit(old, new), "changed spec.containers[0].image of the pod web from nginx:1 to nginx:2");
        assert_eq!(edit(json!({"a/b": "c"}), json!({})), "removed spec.a/b from the pod web");
    }

    #[test]
    fn an_edit_that_was_undone_is_not_named() {
        let [good, bad] = ["a\n- b=1\n", "a\n- b=2\n"].map(Bytes::from);
        let lines = FileEdit::Lines { added: vec!["b=2".into()], removed: vec!["b=1".into()] };
        assert!(FileEdit::of("/f", [&good, &bad, &bad]) == Some(lines));
        assert!(FileEdit::of("/f", [&good, &bad, &good]).is_none());
    }
}
