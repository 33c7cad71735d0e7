//! Which pane gets the room.

use page::room::{Emphasis, Event, Event::*, Room, Sizes};

/// Plays events, each with the emphasis that follows it.
fn check(steps: &[(Event, Emphasis)]) {
    let mut room = Room::default();
    for (number, (event, expected)) in steps.iter().enumerate() {
        room = room.after(*event);
        assert_eq!(room.emphasis(), *expected, "step {number}: {event:?}");
    }
}

#[test]
fn an_editor_has_the_whole_height_until_you_turn_to_something_else() {
    check(&[
        (Typed, Emphasis::Console),
        (ClusterUsed, Emphasis::Neither),
        (Document(true), Emphasis::Document),
        (Navigated { is_among_texts: true }, Emphasis::Document),
        (ClusterUsed, Emphasis::Neither),
        (Typed, Emphasis::Document),
        (Navigated { is_among_texts: false }, Emphasis::Neither),
        (Typed, Emphasis::Document),
        (Document(false), Emphasis::Console),
    ]);
}

#[test]
fn stored_sizes_return_unless_they_are_invalid() {
    for (stored, kept) in [("15,85", "15,85,"), (",40,30", ",40,30"), ("14,86", ",,"), ("", ",,"), ("x,50,9", ",50,")] {
        assert_eq!(Room::default().after(Resized(stored.parse::<Sizes>().unwrap())).sizes().to_string(), kept);
    }
}
