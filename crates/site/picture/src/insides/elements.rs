//! The shapes and phrases that the pictures share.

use super::{Action, Node, profile::profile};
use crate::component::Family;
use crate::element::el;
use crate::objects::look::{Mark, Style};
use calendar::micros::SECOND;
use page::{cluster::Known, shown::Selection, words};
use protocol::decisions::{Component, ObjectName};
use protocol::{Part, Subject};

/// The key of the element with an object's icon.
const ICON: u64 = 1;

pub fn span(class: &str, text: &str) -> Node {
    el("span", class).text(text)
}

pub fn div(class: &str, kids: Vec<Node>) -> Node {
    el("div", class).kids(kids)
}

/// Splits a text at names such as `web-1`, in which a line should not break, and says of each piece whether it is one.
pub fn split_at_names(text: &str) -> Vec<(String, bool)> {
    let mut pieces = Vec::new();
    let mut plain = String::new();

    for word in page::words::escape_direction(text).split_inclusive(' ') {
        let name = word.trim_end();
        if name.contains('-') {
            pieces.extend([(plain, false), (name.to_owned(), true)]);
            plain = word[name.len()..].to_owned();
        } else {
            plain.push_str(word);
        }
    }
    pieces.push((plain, false));
    pieces
}

/// A text whose lines do not break inside a name, unless the name is longer than a line.
pub fn prose(text: &str) -> Vec<Node> {
    let piece = |(piece, is_name): (String, bool)| span(if is_name { "in-word" } else { "" }, &piece);
    split_at_names(text).into_iter().map(piece).collect()
}

/// Shortens a message to about `length` characters, at the end of a word.
pub fn excerpt(message: &str, length: usize) -> String {
    let Some((end, _)) = message.char_indices().nth(length) else { return message.to_owned() };
    format!("{} …", &message[..message[..end].rfind(' ').unwrap_or(end)])
}

/// The label for what a picture has no room for; `None` if that is nothing.
pub fn not_shown(number: usize, noun: &str) -> Option<Node> {
    (number > 0).then(|| span("in-note", &format!("Not shown: {}", count(number, &format!("more {noun}")))))
}

/// A box with a name and a line below it.
pub fn card(class: &str, name: &str, detail: &str) -> Node {
    el("div", &format!("in-card {class}")).kid(el("strong", "").text(name)).kid(span("", detail))
}

pub fn part(kind: &str, ObjectName { namespace, name }: &ObjectName) -> Part {
    Part::of(&Subject { kind: kind.into(), namespace: namespace.clone(), name: name.clone() })
}

/// Makes a button of an element, which keeps its look.
pub fn pressable(node: Node, action: impl Into<Option<Action>>) -> Node {
    match action.into() {
        Some(action) => node.with("role", "button").on_press(action),
        None => node,
    }
}

/// The diagram's icon for a kind.
pub fn kind_icon(kind: &str) -> Node {
    let icon = el("svg", "in-kind").with("viewBox", "0 0 16 16").with("aria-hidden", "true");
    icon.key(ICON).kid(el("path", "").with("d", Style::of(kind).icon))
}

/// Puts it before the name on a card.
pub fn with_icon(mut card: Node, kind: &str) -> Node {
    let name = &mut card.kids[0];
    name.kids = vec![kind_icon(kind), el("span", "").path(&std::mem::take(&mut name.text))];
    card
}

/// Replaces the icon of each pod that the diagram knows with the dot that it has there.
pub fn add_status_dots(node: &mut Node, known: &Known) {
    match node.action.as_ref().and_then(|action| action.selection(known)) {
        Some(Selection::Part(Part::Pod { namespace, name })) => {
            if let Some(pod) = known.pod(&namespace, &name) {
                replace_icon(node, Mark::of_pod(pod));
            }
        }
        _ => node.kids.iter_mut().for_each(|kid| add_status_dots(kid, known)),
    }
}

fn replace_icon(node: &mut Node, mark: Mark) {
    if node.key == ICON {
        let dot = el("path", &format!("mark {}", mark.class())).with("d", mark.shape());
        *node = el("svg", "in-kind is-dot").with("viewBox", "-8 -8 16 16").with("aria-hidden", "true").kid(dot);
    }
    node.kids.iter_mut().for_each(|kid| replace_icon(kid, mark));
}

/// Makes a card the button of the object that it names.
pub fn of_object(card: Node, kind: &str, object: &ObjectName) -> Node {
    pressable(with_icon(card, kind), Action::Open(part(kind, object)))
}

/// A client in its color, which opens its panel.
pub fn client_chip(client: &Part, words: &str) -> Node {
    pressable(span(&format!("in-swatch {}", Family::of(client).class()), words), Action::Open(client.clone()))
}

/// A stacked bar of segments, each with its class and its amount. What exceeds `total` is cut off.
pub fn bar(segments: &[(&str, i64)], total: i64) -> Node {
    let mut bar =
        el("svg", "").with("viewBox", "0 0 1000 1").with("preserveAspectRatio", "none").with("aria-hidden", "true");
    let mut left = 0;

    for (class, amount) in segments {
        let width = (amount.saturating_mul(1000) / total.max(1)).clamp(0, 1000 - left);
        bar = bar
            .kid(el("rect", class).with("x", &left.to_string()).with("width", &width.to_string()).with("height", "1"));
        left += width;
    }
    bar
}

/// `1 pod`, `2 pods`
pub fn count(number: usize, noun: &str) -> String {
    words::count(u32::try_from(number).unwrap_or(u32::MAX), noun)
}

pub fn duration(micros: u64) -> String {
    match micros / SECOND {
        seconds @ ..120 => format!("{seconds} s"),
        seconds @ ..7_200 => format!("{} min", seconds / 60),
        seconds => format!("{} h", seconds / 3_600),
    }
}

pub fn ago(now: u64, then: u64) -> String {
    match now.saturating_sub(then) {
        age if age < 2 * SECOND => "just now".into(),
        age => format!("{} ago", duration(age)),
    }
}

pub fn qualified(object: &ObjectName) -> String {
    format!("{}/{}", object.namespace, object.name)
}

/// Whether an object belongs to the cluster itself, and so matters less than yours.
pub fn is_system(object: &ObjectName) -> bool {
    object.namespace.starts_with("kube-")
}

/// The short name of a client of the API server.
pub fn client_name(client: &Part) -> String {
    match client {
        Part::Learner | Part::Kubectl => "you".into(),
        Part::Process(program, _) => profile(Component::Program(*program)).short_name.into(),
        other => other.to_string(),
    }
}
