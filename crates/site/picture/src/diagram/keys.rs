//! Where a key moves the focus among the diagram's buttons.

use crate::layout::Point;

/// Left and Right follow the order of reading, so they reach everything. Up and Down go to the nearest button.
pub fn target(places: &[Point], from: usize, key: &str) -> Option<usize> {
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
