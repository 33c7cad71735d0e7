//! Which pane gets the room.

use page::room::{Emphasis, Event, Event::*, Pointer, Room, Sizes};

/// Plays events, each with the emphasis that follows it.
fn check(steps: &[(Event, Emphasis)]) {
    let mut room = Room::default();
    for (number, (event, expected)) in steps.iter().enumerate() {
        room = room.after(*event);
        assert_eq!(room.emphasis(), *expected, "step {number}: {event:?}");
    }
}

#[test]
fn the_pane_in_use_gets_the_room() {
    check(&[
        (Printed(6), Emphasis::Neither),
        (Printed(7), Emphasis::Console),
        (CommandSent, Emphasis::Console),
        (ClusterUsed, Emphasis::Cluster),
        (Printed(8), Emphasis::Cluster),
        (CommandSent, Emphasis::Neither),
        (Typed, Emphasis::Console),
        (Navigated { is_among_texts: true }, Emphasis::Neither),
        (Document(false), Emphasis::Neither),
        (TallDiagram(true), Emphasis::Cluster),
        (CommandSent, Emphasis::Console),
    ]);
}

#[test]
fn a_change_waits_until_the_pointer_has_left() {
    check(&[
        (PointerMoved(Pointer::Column), Emphasis::Neither),
        (Printed(50), Emphasis::Neither),
        (ClusterUsed, Emphasis::Neither),
        (PointerMoved(Pointer::Elsewhere), Emphasis::Cluster),
        (PointerMoved(Pointer::Column), Emphasis::Cluster),
        (TraceOpened, Emphasis::Console),
        (ClusterUsed, Emphasis::Console),
        (InsideOpened, Emphasis::Cluster),
        (Typed, Emphasis::Console),
        (PointerMoved(Pointer::Elsewhere), Emphasis::Console),
    ]);
}

#[test]
fn only_an_editor_overrides_a_chosen_size_and_it_gives_it_back() {
    check(&[
        (Resized(",50".parse::<Sizes>().unwrap()), Emphasis::Neither),
        (Typed, Emphasis::Neither),
        (ClusterUsed, Emphasis::Neither),
        (Document(true), Emphasis::Document),
        (Navigated { is_among_texts: true }, Emphasis::Document),
        (ClusterUsed, Emphasis::Neither),
        (Typed, Emphasis::Document),
        (Navigated { is_among_texts: false }, Emphasis::Neither),
        (Typed, Emphasis::Document),
        (Document(false), Emphasis::Neither),
        (Resized("50,".parse::<Sizes>().unwrap()), Emphasis::Console),
    ]);
}

#[test]
fn stored_sizes_return_unless_they_are_invalid() {
    for (stored, kept) in [("15,85", "15,85"), (",40", ",40"), ("14,86", ","), ("", ","), ("x,50,9", ",50")] {
        assert_eq!(Room::default().after(Resized(stored.parse::<Sizes>().unwrap())).sizes().to_string(), kept);
    }
}
