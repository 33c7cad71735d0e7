//! The buttons of a picture that open the panel. A picture is drawn without the selection, and marked afterwards.

use crate::element::Node;

/// Whether the panel has what an action selects; `None` for an action that selects nothing.
pub type IsSelected<'a, A> = &'a dyn Fn(&A) -> Option<bool>;

/// Gives each button that selects something its state, a tab stop, and the attribute `data-selects`.
pub fn marked<A>(mut nodes: Vec<Node<A>>, is_selected: IsSelected<A>) -> Vec<Node<A>> {
    mark(&mut nodes, is_selected, None);
    nodes
}

/// A button without an action has that of the group around it.
fn mark<A>(nodes: &mut [Node<A>], is_selected: IsSelected<A>, of_group: Option<bool>) {
    for node in nodes {
        let state = node.action.as_ref().map_or(of_group, is_selected);
        let has_role = node.attributes.iter().any(|(name, value)| *name == "role" && value == "button");

        if let Some(is_pressed) = state.filter(|_| has_role || node.tag == "button") {
            let pressed = if is_pressed { "true" } else { "false" };
            for (name, value) in [("aria-pressed", pressed), ("tabindex", "0"), ("data-selects", "")] {
                node.attributes.retain(|(other, _)| *other != name);
                node.attributes.push((name, value.to_owned()));
            }
        }
        mark(&mut node.kids, is_selected, state);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::element::{button, el};

    #[test]
    fn only_buttons_that_select_get_a_state() {
        let group = el("g", "").on_press("pod").kid(el("rect", "").with("role", "button")).kid(button("", "fold", ""));
        let markup = marked(vec![group], &|action| (*action == "pod").then_some(true))[0].markup();

        assert!(markup.starts_with(r#"<g><rect role="button" aria-pressed="true" tabindex="0" data-selects="">"#));
        assert_eq!(markup.matches("data-selects").count(), 1);
    }
}
