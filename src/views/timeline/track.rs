//! The track: a slider over the marks, and what you can do at an earlier moment.

use crate::base::{dom, layout::mark_page, paint::use_painter};
use crate::link::world_link::TimelineFacet;
use crate::views::hooks::use_width;
use crate::views::panel_frame::InPanel;
use crate::views::story::TRACK;
use leptos::{prelude::*, svg};
use page::time::seconds_text;
use picture::timeline::track::{self, Action, moved};
use picture::timeline::{axis::Axis, words};
use protocol::timeline::Timeline;
use web_sys::{KeyboardEvent, MouseEvent, PointerEvent};

/// The id of the buttons for an earlier moment.
const PAST: &str = "timeline-past";
/// Within this many pixels, a mark attracts the pointer.
const REACH: f64 = 9.0;

/// Ends a look at the past, whose buttons go with it.
pub fn back_to_now(world: TimelineFacet) {
    world.look_at(None);
    dom::focus(TRACK);
}

#[component]
pub fn Track(report: Memo<Timeline>) -> impl IntoView {
    let world = TimelineFacet::from_context();
    let cursor = world.history.looked_at;
    let report = Memo::new(move |_| page::timeline::for_track(report.get(), world.history.undrawn_since.get()));
    let slider = NodeRef::new();
    let width = use_width(slider);
    let axis = Memo::new(move |_| {
        report.with(|report| {
            let times: Vec<u64> = report.marks.iter().map(|mark| mark.at).collect();
            Axis::new((report.since, report.now), &times, cursor.get(), width.get())
        })
    });

    let line = NodeRef::<svg::Svg>::new();
    use_painter(line, move || Some(track::line(&report.read(), &axis.read(), cursor.get(), width.get())));

    let labels = NodeRef::<svg::Svg>::new();
    let painted_labels = use_painter(labels, move || {
        let latest = world.playback.latest.read().as_ref().map(|(id, _)| *id);
        let current = world.shown.followed.read().as_ref().map(|story| story.command);
        Some(track::labels(&report.read(), &axis.read(), latest, current, width.get()))
    });

    let drag = move |event: PointerEvent| {
        let Some(slider) = slider.get_untracked() else { return };
        if event.type_() == "pointerdown" && event.button() == 0 {
            let _ = slider.set_pointer_capture(event.pointer_id());
        } else if !slider.has_pointer_capture(event.pointer_id()) {
            return;
        }
        let x = f64::from(event.client_x()) - slider.get_bounding_client_rect().left();
        let at = axis.with_untracked(|axis| axis.snapped(x, REACH));
        world.look_at(Some(at).filter(|at| *at < report.with_untracked(|report| report.now)));
    };
    let command = Memo::new(move |_| {
        let at = cursor.get()?;
        report.with(|report| {
            report.marks.iter().filter(|mark| mark.at == at).find_map(|mark| Some(words::followed(&mark.event)?.id))
        })
    });
    let follow = move || command.get_untracked().into_iter().for_each(|id| world.replay_or_trace(id));
    let key = move |event: KeyboardEvent| {
        match report.with_untracked(|report| moved(report, cursor.get_untracked(), &event.key())) {
            Some(at) if !event.alt_key() => world.look_at(at),
            _ if event.key() == "Enter" => follow(),
            _ if event.key() == " " && super::looks_back(world) => dom::focus(PAST),
            _ => return,
        }
        event.prevent_default();
    };
    let press = move |event: &web_sys::Event| {
        match painted_labels.pressed(event) {
            Some(Action::Follow(id)) => world.replay_or_trace(id),
            Some(Action::LookAt(at)) => world.look_at(Some(at)),
            None => return,
        }
        event.prevent_default();
    };
    let press_by_key = move |event: KeyboardEvent| {
        if matches!(event.key().as_str(), "Enter" | " ") {
            press(&event);
        }
    };
    let said = Memo::new(move |_| match cursor.get() {
        Some(at) => format!("{} · {}", seconds_text(at), report.with(|report| words::moment(&report.marks, at))),
        None => "Now".to_owned(),
    });
    // In percent, which does not change while time passes, so that a screen reader stays silent.
    let value =
        Memo::new(move |_| cursor.get().map_or(100, |at| 100 * at / report.with(|report| report.now.max(at).max(1))));
    let resume = move |_| {
        cursor.get_untracked().into_iter().for_each(|at| world.continue_from(at));
        dom::focus(TRACK);
    };
    let is_past = Memo::new(move |_| super::looks_back(world));
    Effect::new(move || {
        if is_past.get() {
            mark_page("has-strip");
        }
    });

    view! {
        <div class="timeline-track">
            <div
                id=TRACK
                role="slider"
                tabindex="0"
                aria-label="Moment"
                aria-valuenow=move || value.get().to_string()
                aria-valuetext=move || said.get()
                node_ref=slider
                on:pointerdown=drag
                on:pointermove=drag
                on:pointercancel=move |_| world.look_at(None)
                on:keydown=key
            >
                <svg aria-hidden="true" node_ref=line></svg>
            </div>
            <svg
                class="track-labels"
                role="group"
                aria-label="Marks"
                node_ref=labels
                on:click=move |event: MouseEvent| press(&event)
                on:keydown=press_by_key
            ></svg>
        </div>
        // There, it takes no room from the picture, which has to stay as it was at that moment.
        <Show when=move || is_past.get()>
            <InPanel>
                <div class="timeline-past" role="group" aria-label="Earlier moment" id=PAST tabindex="-1">
                    <p>{move || said.get()}</p>
                    <button
                        type="button"
                        class="button small"
                        hidden=move || command.get().is_none()
                        on:click=move |_| follow()
                    >
                        "Follow this command"
                    </button>
                    <button
                        type="button"
                        class="button small"
                        title="What came later is put aside, and you can bring it back"
                        on:click=resume
                    >
                        "Continue from here"
                    </button>
                    <button type="button" class="button small primary" on:click=move |_| back_to_now(world)>
                        "Back to now"
                    </button>
                </div>
            </InPanel>
        </Show>
    }
}
