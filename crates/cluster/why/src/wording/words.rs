//! Small pieces of sentences and commands.

use crate::objects::Named;
use json::Value;
use kube_api::Object;
use protocol::CommandView;
use std::fmt;

/// The most characters of a quoted message.
const QUOTE_MAX: usize = 300;
/// The most characters of a command.
pub const COMMAND_MAX: usize = 120;
/// The most items that a sentence lists.
const LISTED_MAX: usize = 4;

/// A value as you would type it.
pub fn plain(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

/// The beginning of a text, on one line.
pub fn short(text: &str, most: usize) -> String {
    let text = text.trim();
    let line = text.lines().next().unwrap_or_default();
    let kept: String = line.chars().filter(|c| !c.is_control()).take(most).collect();
    if kept.len() < text.len() { format!("{kept}…") } else { kept }
}

/// A message of a program, for the end of a sentence.
pub fn quote(message: &str) -> String {
    format!("“{}”", short(message, QUOTE_MAX))
}

/// The beginning of one of your commands.
pub fn typed(command: &CommandView) -> String {
    short(&command.text, COMMAND_MAX)
}

/// `a, b and c`
pub fn listed(all: &[impl AsRef<str>]) -> String {
    let mut shown: Vec<String> = all.iter().take(LISTED_MAX).map(|one| one.as_ref().to_owned()).collect();
    if all.len() > LISTED_MAX {
        shown.push(format!("{} more", all.len() - LISTED_MAX));
    }
    match shown.split_last() {
        Some((last, rest)) if !rest.is_empty() => format!("{} and {last}", rest.join(", ")),
        _ => shown.concat(),
    }
}

/// `1 pod`, `2 pods`
pub fn count(number: impl ToString, noun: &str) -> String {
    let number = number.to_string();
    format!("{number} {noun}{}", if number == "1" { "" } else { "s" })
}

/// World time as the site's clock shows it, without fractions.
pub fn clock(micros: u64) -> String {
    let seconds = micros / 1_000_000;
    match seconds / 3_600 {
        0 => format!("{:02}:{:02}", seconds / 60, seconds % 60),
        hours => format!("{hours}:{:02}:{:02}", seconds / 60 % 60, seconds % 60),
    }
}

/// A kind in running text.
pub fn noun(kind: &str) -> String {
    if matches!(kind, "Pod" | "Node" | "Namespace") { kind.to_lowercase() } else { kind.to_owned() }
}

/// `the Deployment web`
impl fmt::Display for Named {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        write!(out, "the {} {}", noun(&self.kind), self.name)
    }
}

pub fn title(object: &Object) -> String {
    Named::from(object).to_string()
}

pub fn titles(all: &[Object]) -> Vec<String> {
    all.iter().map(title).collect()
}

/// `web and shop`
pub fn names(all: &[Object]) -> String {
    listed(&all.iter().map(Object::name).collect::<Vec<_>>())
}

/// Where a permission applies.
pub fn scope(namespace: &str) -> String {
    if namespace.is_empty() { "the whole cluster".to_owned() } else { format!("the namespace {namespace}") }
}

/// The option of `kubectl` for a namespace, with a leading blank. Even `default` needs it, because your context may have
/// another one.
pub fn within(namespace: &str) -> String {
    if namespace.is_empty() { String::new() } else { format!(" -n {namespace}") }
}

/// `kubectl describe pod web -n shop`
pub fn kubectl(verb: &str, object: &Object) -> String {
    let kind = match object.kind() {
        "PersistentVolumeClaim" => "pvc",
        "PersistentVolume" => "pv",
        "PodDisruptionBudget" => "pdb",
        "HorizontalPodAutoscaler" => "hpa",
        kind => kind,
    };
    format!("kubectl {verb} {} {}{}", kind.to_lowercase(), object.name(), within(object.namespace()))
}

pub fn describe(object: &Object) -> String {
    kubectl("describe", object)
}

pub fn get(object: &Object) -> String {
    kubectl("get", object)
}

pub fn yaml(object: &Object) -> String {
    get(object) + " -o yaml"
}

/// A command on a node. The console is on `controlplane`.
pub fn on_node(node: &str, command: &str) -> String {
    if node == "controlplane" { command.to_owned() } else { format!("ssh {node} {command}") }
}

/// A word with the quotes that it needs in a shell.
pub fn shell_word(word: &str) -> String {
    let is_plain = !word.is_empty() && word.chars().all(|c| c.is_alphanumeric() || "_-./:=@%+,".contains(c));
    if is_plain { word.to_owned() } else { format!("'{}'", word.replace('\'', r"'\''")) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_lists_and_texts_are_shortened() {
        assert_eq!(listed(&["a"]), "a");
        assert_eq!(listed(&["a", "b", "c"]), "a, b and c");
        assert_eq!(listed(&["a", "b", "c", "d", "e", "f"]), "a, b, c, d and 2 more");
        assert_eq!(short("größer", 3), "grö…");
        assert_eq!(short("one\ntwo\n", 10), "one…");
        assert_eq!(clock(3_725_000_000), "1:02:05");
    }
}
