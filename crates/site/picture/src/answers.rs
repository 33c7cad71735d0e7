//! Checks that whatever a picture names answers a press. A browser only finds the buttons that exist.

use crate::element::Node;
use crate::layout::Rect;
use std::fmt::Debug;

/// Each button has an action. Each of the `objects` is drawn with its name, and a press on that asks for its action.
#[track_caller]
pub fn check<A: Debug + PartialEq>(picture: &[Node<A>], objects: &[(&str, A)]) {
    let elements = flatten(picture, None);
    for (button, action) in elements.iter().filter(|(node, _)| is_button(node)) {
        assert!(action.is_some(), "this button has no action: {}", button.markup());
    }

    for (name, expected) in objects {
        let texts = elements.iter().filter(|(node, _)| node.text.split([' ', ',', ':']).any(|word| word == *name));
        let actions: Vec<_> = texts.map(|(text, own)| own.or_else(|| action_over(text, &elements))).collect();
        assert!(actions.contains(&Some(expected)), "a press on {name} asks for {actions:?}, and not for {expected:?}");
    }
}

/// An element, with its own action or that of a group around it.
type Element<'a, A> = (&'a Node<A>, Option<&'a A>);

fn flatten<'a, A>(nodes: &'a [Node<A>], of_group: Option<&'a A>) -> Vec<Element<'a, A>> {
    let mut elements = Vec::new();
    for node in nodes {
        let action = node.action.as_ref().or(of_group);
        elements.push((node, action));
        elements.extend(flatten(&node.kids, action));
    }
    elements
}

fn attribute<'a, A>(node: &'a Node<A>, name: &str) -> Option<&'a str> {
    node.attributes.iter().find(|(known, _)| *known == name).map(|(_, value)| value.as_str())
}

fn is_button<A>(node: &Node<A>) -> bool {
    node.tag == "button" || attribute(node, "role") == Some("button")
}

/// A drawing lays its buttons over its texts.
fn action_over<'a, A>(text: &Node<A>, elements: &[Element<'a, A>]) -> Option<&'a A> {
    let number = |node: &Node<A>, name: &str| attribute(node, name)?.parse::<f32>().ok();
    let start = Rect::new(number(text, "x")? + 1.0, number(text, "y")? - 4.0, 1.0, 1.0);
    let area = |node: &Node<A>| {
        Some(Rect::new(number(node, "x")?, number(node, "y")?, number(node, "width")?, number(node, "height")?))
    };

    elements.iter().rfind(|(node, _)| is_button(node) && area(node).is_some_and(|area| area.contains(start)))?.1
}

#[test]
#[should_panic(expected = "a press on web asks for [None]")]
fn a_picture_without_actions_fails() {
    let pod = crate::element::button("", "select web", "Pod web");
    check(&[pod.inert()], &[("web", "select web")]);
}
