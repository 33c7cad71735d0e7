//! The details of an object. Each section begins with the command that shows the same.

use super::Opened;
use crate::paint::{Node, button, el};
use protocol::objects::{ObjectDetails, ObjectEvent, ObjectsView};
use protocol::{Step, Subject, Why};

/// How `etcdctl` reaches the member on a control plane node that kubeadm has set up.
const ETCDCTL: &str = "etcdctl --endpoints https://127.0.0.1:2379 --cacert /etc/kubernetes/pki/etcd/ca.crt \
    --cert /etc/kubernetes/pki/etcd/server.crt --key /etc/kubernetes/pki/etcd/server.key";

/// A section of the details.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Section {
    Status,
    Events,
    Yaml,
    Key,
    Why,
}

impl Section {
    pub const ALL: [Self; 5] = [Self::Status, Self::Events, Self::Yaml, Self::Key, Self::Why];

    pub fn label(self) -> &'static str {
        match self {
            Self::Status => "Status",
            Self::Events => "Events",
            Self::Yaml => "YAML",
            Self::Key => "In etcd",
            Self::Why => "Why?",
        }
    }
}

/// The flag for a namespace, unless `kubectl` needs none.
pub(super) fn place(namespace: &str) -> String {
    if matches!(namespace, "" | "default") { String::new() } else { format!(" -n {namespace}") }
}

/// A word for the shell. The name of a role can contain almost anything.
fn quoted(word: &str) -> String {
    let is_plain = word.chars().all(|letter| letter.is_ascii_alphanumeric() || "-_.:/".contains(letter));
    if is_plain { word.to_owned() } else { format!("'{}'", word.replace('\'', "'\\''")) }
}

/// A button that puts a command into the console.
pub(super) fn command(line: &str) -> Node {
    let button = el("button", "object-command").with("type", "button").with("title", "Put into the console");
    button.does(&format!("put {line}")).kid(el("code", "").text(line))
}

fn quiet(words: &str) -> Node {
    el("p", "quiet").text(words)
}

pub(super) fn draw(opened: &Opened, view: &ObjectsView, why: Option<&Why>) -> Node {
    let Subject { kind, name, .. } = &opened.subject;
    let tab = |section: Section| {
        let class = if section == Section::Why { "button small object-why" } else { "button small" };
        let pressed = if section == opened.section { "true" } else { "false" };
        button(class, &format!("section {}", section.label()), section.label()).with("aria-pressed", pressed)
    };
    let head = el("div", "object-details-head")
        .kid(el("h3", "").text(&format!("{kind} {name}")))
        .kid(el("div", "object-sections").kids(Section::ALL.map(tab).into()))
        .kid(button("icon-button", "close", "✕").with("aria-label", "Close the details"));
    let body = match (opened.section, &view.details) {
        (Section::Why, _) => causes(why.filter(|why| why.subject == opened.subject)),
        (section, Some(details)) if details.subject == opened.subject => body(section, details),
        // The world has not answered yet.
        (_, Some(_)) => Vec::new(),
        (_, None) if exists(opened, view) => Vec::new(),
        (_, None) => vec![quiet(&format!("This {kind} does not exist."))],
    };
    let body = el("div", "object-details-body").key(opened.section as u64 + 1).kids(body);
    el("section", "object-details").key(2).with("aria-label", &format!("Details of {kind} {name}")).kid(head).kid(body)
}

/// Whether the view has the card that has opened the details, as that of an existing object.
fn exists(opened: &Opened, view: &ObjectsView) -> bool {
    super::sheet::find(view, opened.card).is_some_and(|(card, _)| {
        card.role == protocol::objects::CardRole::Object && card.health != protocol::objects::Health::Missing
    })
}

fn body(section: Section, details: &ObjectDetails) -> Vec<Node> {
    let (resource, name, at) = (&details.resource, quoted(&details.subject.name), place(&details.subject.namespace));
    let facts = |pairs: Vec<(&str, &str)>| {
        let pair = |(name, value): (&str, &str)| [el("dt", "").text(name), el("dd", "").text(value)];
        el("dl", "").kids(pairs.into_iter().flat_map(pair).collect())
    };
    let (line, content) = match section {
        Section::Status | Section::Why => (
            format!("kubectl describe {resource} {name}{at}"),
            facts(details.facts.iter().map(|fact| (&*fact.name, &*fact.value)).collect()),
        ),
        Section::Events => (format!("kubectl events --for {resource}/{name}{at}"), events(&details.events)),
        Section::Yaml => (
            format!("kubectl get {resource} {name}{at} -o yaml"),
            match details.yaml.as_str() {
                "" => quiet("The object is encrypted in etcd. Only the API server can read it."),
                yaml => el("pre", "").with("tabindex", "0").with("role", "group").with("aria-label", "YAML").text(yaml),
            },
        ),
        Section::Key => (
            format!("{ETCDCTL} get {}", quoted(&details.key)),
            facts(vec![("Key", &details.key), ("Last changed in revision", &details.revision.to_string())]),
        ),
    };
    vec![command(&line), content]
}

fn events(events: &[ObjectEvent]) -> Node {
    if events.is_empty() {
        return quiet("No component has reported an event about it in the last hour.");
    }
    let row = |event: &ObjectEvent| {
        let times = if event.count > 1 { format!(", {} times", event.count) } else { String::new() };
        let reason = if event.is_warning { format!("Warning: {}", event.reason) } else { event.reason.clone() };
        let message = el("dd", "").kid(el("span", "").text(&event.message));
        let from = el("span", "object-source").text(&format!(" ({}{times})", event.from));
        [el("dt", if event.is_warning { "object-failed" } else { "" }).text(&reason), message.kid(from)]
    };
    el("dl", "").kids(events.iter().flat_map(row).collect())
}

/// The chain of causes, each with its command.
fn causes(why: Option<&Why>) -> Vec<Node> {
    let step = |step: &Step| {
        let back = step.input.map(|at| button("button small", &format!("back {at}"), "Go back to before it"));
        el("li", "").kid(el("p", "").text(&step.text)).kids_after(step.command.as_deref().map(command)).kids_after(back)
    };
    let question = el("p", "object-question").with("role", "status");
    match why {
        Some(why) => vec![question.text(&why.question), el("ol", "").kids(why.steps.iter().map(step).collect())],
        None => vec![question.text("Looking for the causes…")],
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn subject(name: &str) -> Subject {
        Subject { kind: "Role".into(), namespace: "shop".into(), name: name.into() }
    }

    #[test]
    fn a_command_names_its_object_in_one_word() {
        let (facts, events, yaml, key) = Default::default();
        let details = ObjectDetails {
            subject: subject("it's mine"),
            resource: "role".into(),
            facts,
            events,
            yaml,
            key,
            revision: 1,
        };
        assert_eq!(body(Section::Yaml, &details)[0].words(), r"kubectl get role 'it'\''s mine' -n shop -o yaml");
    }

    #[test]
    fn only_the_causes_of_the_open_object_are_shown() {
        let steps = vec![
            Step { text: "It has no rules.".into(), command: Some("kubectl get roles".into()), input: None },
            Step { text: "You created it.".into(), command: None, input: Some(7) },
        ];
        let why = Why { subject: subject("reader"), question: "Why is it empty?".into(), steps };
        let words = |name: &str| {
            let opened = Opened { subject: subject(name), card: 1, home: 1, section: Section::Why };
            draw(&opened, &ObjectsView::default(), Some(&why)).words()
        };
        let expected = "Why is it empty? It has no rules. kubectl get roles You created it. Go back to before it";
        assert!(words("reader").ends_with(expected), "{}", words("reader"));
        assert!(words("writer").ends_with("Looking for the causes…"));
    }
}
