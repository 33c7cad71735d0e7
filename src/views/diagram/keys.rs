//! The diagram is one stop for the Tab key. Arrow keys move between its buttons.

use super::layout::Point;
use crate::base::dom;
use web_sys::Element;

const BUTTONS: &str = "[role=button]";
const STOP: &str = "[tabindex='0']";

/// Makes a button the diagram's tab stop.
pub fn stop_at(root: &Element, button: &Element) {
    if let Some(before) = dom::query(root, STOP) {
        dom::set(&before, "tabindex", "-1");
    }
    dom::set(button, "tabindex", "0");
}

/// Gives the diagram a tab stop if it has none, because it is new or its pod is gone.
pub fn keep_a_stop(root: &Element) {
    if dom::query(root, STOP).is_none()
        && let Some(learner) = dom::query(root, "[data-component=learner]")
    {
        dom::set(&learner, "tabindex", "0");
    }
}

/// Moves the focus as a key says. Returns whether it is one of the diagram's keys.
pub fn step(root: &Element, from: &Element, key: &str) -> bool {
    let buttons = dom::all(root, BUTTONS);
    let middle = |button: &Element| {
        let at = button.get_bounding_client_rect();
        // The left part, because the name of a node and the hub are long.
        ((at.left() + at.width().min(120.0) / 2.0) as f32, (at.top() + at.height() / 2.0) as f32)
    };
    let places: Vec<Point> = buttons.iter().map(middle).collect();
    let next = target(&places, buttons.iter().position(|button| button == from).unwrap_or(0), key);
    next.and_then(|next| buttons.get(next)).map(dom::focus_element).is_some()
}

/// Left and Right follow the order of reading, so they reach everything. Up and Down go to the nearest button.
fn target(places: &[Point], from: usize, key: &str) -> Option<usize> {
    let (x, y) = *places.get(from)?;
    let order = |index: &usize| ((places[*index].1 / 4.0) as i32, places[*index].0 as i32, *index);
    let all = || 0..places.len();
    let nearest = |sign: f32| {
        let ahead = all().filter(|index| (places[*index].1 - y) * sign > 8.0);
        ahead.min_by_key(|index| ((places[*index].1 - y).abs() * 2.0 + (places[*index].0 - x).abs()) as i32)
    };
    let (first, last) = (all().min_by_key(order), all().max_by_key(order));
    match key {
        "ArrowRight" => all().filter(|index| order(index) > order(&from)).min_by_key(order).or(first),
        "ArrowLeft" => all().filter(|index| order(index) < order(&from)).max_by_key(order).or(last),
        "ArrowDown" => nearest(1.0).or(Some(from)),
        "ArrowUp" => nearest(-1.0).or(Some(from)),
        "Home" => first,
        "End" => last,
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::target;

    #[test]
    fn arrow_keys_move_in_their_direction() {
        let places = [(200.0, 50.0), (10.0, 10.0), (200.0, 10.0), (10.0, 50.0)];
        let keys = ["ArrowRight", "ArrowLeft", "ArrowDown", "ArrowUp", "End", "x"];
        assert_eq!(keys.map(|key| target(&places, 2, key)), [Some(3), Some(1), Some(0), Some(2), Some(0), None]);
        assert_eq!(target(&places, 0, "ArrowRight"), Some(1));
    }
}
