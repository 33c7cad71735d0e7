//! The keys of a presenter's remote, which work in the layout for teaching and in a presentation.

use crate::base::{
    dom,
    layout::{Layout, Purpose},
};
use crate::link::world_link::DiagramFacet;
use crate::views::hooks::closest;
use leptos::ev;
use leptos::prelude::*;
use leptos_use_event_listener::use_event_listener;
use protocol::ClockControl;

/// Page Down replays the latest change and steps through it, and Page Up goes back. Space pauses the cluster, and so
/// do `b` and `.`, which the button for a blank screen sends.
pub fn listen(world: DiagramFacet, Layout { purpose, .. }: Layout) {
    let _ = use_event_listener(window(), ev::keydown, move |event| {
        let playback = world.playback;
        let is_presented = playback.is_presented.get_untracked();
        let is_teaching = is_presented || purpose.get_untracked() == Purpose::Teach;
        if !is_teaching || event.default_prevented() || event.ctrl_key() || event.meta_key() || event.alt_key() {
            return;
        }
        let is_in = |selector| closest(&event, selector).is_some();
        let (at, steps) =
            (playback.at.get_untracked(), playback.story.with_untracked(|of| Some(of.as_ref()?.steps.len())));
        match (event.key().as_str(), steps) {
            _ if is_in("dialog, .panel") => return,
            ("PageDown", Some(steps)) if at + 1 < steps => playback.at.set(at + 1),
            ("PageDown", Some(_)) if is_presented => {}
            ("PageDown", Some(_)) => {
                world.end_story();
                dom::focus(crate::views::console::PROMPT);
            }
            ("PageDown", None) => {
                let Some((command, _)) = playback.latest.get_untracked() else { return };
                world.replay(command);
            }
            ("PageUp", Some(_)) => playback.at.set(at.saturating_sub(1)),
            (" ", _) if is_in("button, summary") => return,
            (" " | "b" | ".", _) if !is_in("input, textarea") => {
                world.clock(if world.clock.get_untracked().playing { ClockControl::Pause } else { ClockControl::Play });
            }
            _ => return,
        }
        event.prevent_default();
    });
}
