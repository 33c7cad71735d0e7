//! The details of an object. Each section begins with the command that shows the same.

use crate::base::{
    layout::{Layout, Pane},
    paint::{Node, Painter, button, el, pressed},
};
use crate::link::world_link::PanelFacet;
use crate::views::objects::{command, place};
use leptos::prelude::*;
use page::words::quoted;
use protocol::objects::{ObjectDetails, ObjectEvent};
use protocol::{Step, Subject, Subscription, ToWorld, Why};

/// How `etcdctl` reaches the member on a control plane node that kubeadm has set up.
const ETCDCTL: &str = "etcdctl --endpoints https://127.0.0.1:2379 --cacert /etc/kubernetes/pki/etcd/ca.crt \
    --cert /etc/kubernetes/pki/etcd/server.crt --key /etc/kubernetes/pki/etcd/server.key";

/// A section of the details.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Section {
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

fn quiet(words: &str) -> Node {
    el("p", "quiet").text(words)
}

/// The buttons that choose a section.
#[component]
pub fn Sections(chosen: RwSignal<Section>) -> impl IntoView {
    let tab = move |section: Section| {
        let class = if section == Section::Why { "button small object-why" } else { "button small" };
        let is_chosen = move || (chosen.get() == section).to_string();
        view! { <button type="button" class=class aria-pressed=is_chosen on:click=move |_| chosen.set(section)>{section.label()}</button> }
    };
    view! { <div class="object-sections" role="group" aria-label="Sections">{Section::ALL.map(tab).collect_view()}</div> }
}

/// One section. It follows the changes of the object, except for the causes, which are found once.
#[component]
pub fn Details(subject: Subject, section: Section) -> impl IntoView {
    let world = PanelFacet::from_context();
    let layout: Layout = expect_context();
    let (inside, host, painter) = (world.inside, NodeRef::<leptos::html::Div>::new(), Painter::default());
    if section == Section::Why {
        world.send(&ToWorld::Why(subject.clone()));
    }
    let drawn = Memo::new(move |_| {
        if section == Section::Why {
            return inside.why.with(|why| causes(&subject, why.as_ref()));
        }
        if !inside.subscription.with(|now| matches!(now, Subscription::Objects(_))) {
            return vec![quiet("This section pauses while the tab etcd is open.")];
        }
        let view = inside.objects.with(|packed| packed.open()).filter(|view| view.selected.as_ref() == Some(&subject));
        match view.map(|view| (view.details, view.is_stale)) {
            Some((Some(details), _)) => body(section, &details),
            Some((None, true)) => vec![quiet("etcd is not running, so the object cannot be read.")],
            Some((None, false)) => vec![quiet(&format!("This {} does not exist.", subject.kind))],
            None => Vec::new(),
        }
    });
    Effect::new(move |_| host.get().into_iter().for_each(|host| painter.paint(&host, drawn.get())));
    let click = move |event: web_sys::MouseEvent| match pressed(event.target())
        .as_deref()
        .and_then(|does| does.split_once(' '))
    {
        Some(("put", line)) => {
            layout.reveal(Pane::Console);
            world.draft.set(Some(line.to_owned()));
        }
        Some(("back", at)) => {
            if let Some(input) = world.inputs().iter().position(|logged| at.parse() == Ok(logged.at)) {
                world.rewind(input);
            }
        }
        _ => {}
    };
    view! { <div class="object-details" tabindex="-1" node_ref=host on:click=click></div> }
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
                yaml => el("pre", "").text(yaml),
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
fn causes(subject: &Subject, why: Option<&Why>) -> Vec<Node> {
    let step = |step: &Step| {
        let back = step.input.map(|at| button("button small", &format!("back {at}"), "Go back to before it"));
        el("li", "").kid(el("p", "").text(&step.text)).kids_after(step.command.as_deref().map(command)).kids_after(back)
    };
    let question = el("p", "object-question").with("role", "status");
    match why.filter(|why| why.subject == *subject) {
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
        let words = |name: &str| el("div", "").kids(causes(&subject(name), Some(&why))).words();
        let expected = "Why is it empty? It has no rules. kubectl get roles You created it. Go back to before it";
        assert!(words("reader").ends_with(expected), "{}", words("reader"));
        assert!(words("writer").ends_with("Looking for the causes…"));
    }
}
