//! Paints the picture of the members, and moves its messages.

use super::Shared;
use crate::base::dom;
use crate::base::paint::{el, use_painter};
use crate::base::shown::Selection;
use crate::link::world_link::Narrator;
use crate::views::hooks::in_next_frame;
use leptos::{html, prelude::*};
use leptos_use_timeout_fn::use_timeout_fn;
use lesson::spotlight::Cast;
use picture::raft::flights;
use picture::raft::{self, Action, Overlay, Packet, members::Clusters, replay::Replay};
use picture::selecting::marked;
use protocol::{Frame, MemberView, Part, RaftView, Story, StoryStep};
use web_sys::{KeyboardEvent, MouseEvent};

/// The time between two drawings of moving messages, in milliseconds. Without a GPU, each is expensive.
const FRAME: f64 = 33.0;
/// The same while only heartbeats move.
const IDLE_FRAME: f64 = 83.0;
/// The id of the picture in the tab Diagram.
pub(super) const IN_DIAGRAM: &str = "diagram-members";

#[component]
pub(super) fn Members(
    shared: Shared,
    /// Whether it stands for the whole cluster, without the store beside it.
    #[prop(optional)]
    is_diagram: bool,
    /// Makes it the figure of a lesson.
    #[prop(optional)]
    cast: Option<Memo<Cast>>,
) -> impl IntoView {
    let id = if is_diagram { IN_DIAGRAM } else { super::super::MEMBERS.0 };
    let Shared { world, shown, members, raft, is_slow, chosen } = shared;
    let followed = Memo::new(move |_| {
        world.shown.followed.with(|story| story.as_ref()?.steps.get(world.playback.at.get()).cloned())
    });
    let replay = use_replay(shared, followed);
    let raft = use_held_logs(shared, raft);

    let highlighted = Memo::new(move |_| {
        let is_told = is_diagram || world.shown.narrator.get() == Some(Narrator::Player);
        let is_subject = |part: &Part| is_told && world.shown.subject.read().contains(part);
        let parts: Vec<Part> = members.read().iter().map(MemberView::part).collect();
        parts.into_iter().filter(|part| is_subject(part) || world.highlighted.read().contains(part)).collect::<Vec<_>>()
    });

    let command = Memo::new(move |_| {
        let keys = cast.and_then(|_| world.inside.keys.read().open())?;
        keys.command.filter(|_| keys.is_command_current)
    });

    let host = NodeRef::<html::Div>::new();
    let painted = use_painter(host, move || {
        if !shown.get() {
            return None;
        }
        if cast.is_none() && world.has_no_members() {
            return Some(vec![el("p", "raft-nobody").text(raft::NOBODY)]);
        }

        let (members, raft, replay, step) = (members.read(), raft.read(), replay.read(), followed.read());
        let (selected, highlighted) = (world.shown.part.read(), highlighted.read());
        // The diagram stays open beside a text for long, and running timers would keep the browser busy.
        let has_timers = !is_diagram || is_slow.get();
        let clock = if has_timers { world.clock.get() } else { world.clock.get_untracked() };
        let now = world.history.looked_at.get().unwrap_or(clock.now);
        let is_live = step.is_none();

        let mut packets = replay.packets(dom::now());
        if is_live {
            packets.extend(Packet::in_flight(&raft, now));
        }
        let (command, shot) = (command.read(), world.playback.shot.read());
        let overlay = Overlay {
            now: (is_live && has_timers).then_some(now),
            is_slow: is_slow.get(),
            selected: selected.as_ref().and_then(Part::member),
            highlighted: &highlighted,
            packets: &packets,
            chosen: chosen.get(),
            arrows: step.as_ref().map_or(&[][..], |step| &step.wire),
            way: shot.as_ref().map_or(&[][..], |shot| &shot.way),
            command: command.as_ref().filter(|_| is_live),
            id_prefix: id,
            ..Overlay::default()
        };
        let members = step.as_ref().map_or(&members[..], |step| &step.members);

        let clusters = Clusters::of(members, &raft);
        let mut nodes = match cast {
            // The world has not reported yet.
            Some(_) if raft.members.is_empty() && !world.has_no_members() => Vec::new(),
            Some(cast) => raft::figure::draw(&clusters, &cast.read(), &overlay),
            None => raft::draw(&clusters, &overlay),
        };
        nodes.extend(chosen.get().filter(|_| is_live).and_then(|message| flights::chosen(&raft, message, now)));

        let is_selected = |action: &Action| match action {
            Action::Entry(entry) => Some(world.shown.is_selected(&Selection::Entry(entry.clone()))),
            _ => None,
        };
        Some(marked(nodes, &is_selected))
    });

    Effect::new(move || {
        if let Some(message) = chosen.get() {
            in_next_frame(move || _ = painted.focus(&Action::Drop(message)));
        }
    });

    let click = move |event: MouseEvent| painted.pressed(&event).into_iter().for_each(|action| shared.act(action));
    let key = move |event: KeyboardEvent| {
        // Buttons handle these keys themselves, but drawn elements do not.
        let is_drawn = event_target::<web_sys::Element>(&event).tag_name() != "BUTTON";
        if matches!(event.key().as_str(), "Enter" | " ")
            && let Some(action) = painted.pressed(&event).filter(|_| is_drawn)
        {
            event.prevent_default();
            shared.act(action);
        }
    };

    view! { <div id=id tabindex="-1" role="toolbar" aria-label="etcd" data-one-stop="" node_ref=host on:click=click on:keydown=key></div> }
}

/// A report only has the latest entries, so the first one with the entries of a followed command stays until that ends.
fn use_held_logs(Shared { world, .. }: Shared, live: RwSignal<RaftView>) -> Memo<RaftView> {
    Memo::new(move |held: Option<&RaftView>| match (held, world.shown.followed.get()) {
        (Some(held), Some(story)) if reaches_end_of(held, &story) => held.clone(),
        _ => live.get(),
    })
}

fn reaches_end_of(view: &RaftView, story: &Story) -> bool {
    let reported = view.members.iter().filter_map(|member| member.log.last()).map(|entry| entry.index).max();
    reported >= story.steps.iter().flat_map(|step| &step.members).map(|member| member.last_index).max()
}

/// The messages of a fast cluster or of a followed step, slowed down. The signal changes for each drawing.
fn use_replay(shared: Shared, followed: Memo<Option<StoryStep>>) -> RwSignal<Replay> {
    let Shared { world, shown, is_slow, .. } = shared;
    let replay = RwSignal::new(Replay::default());

    Effect::new(move || {
        is_slow.track();
        let step = followed.get().filter(|_| shown.get() && !dom::reduced_motion());
        replay.set(step.map_or_else(Replay::default, |step| Replay::of_step(&step.wire, dom::now())));
    });
    world.on_frame(move |frame: &Frame| {
        let is_live = untrack(|| shown.get() && !is_slow.get() && followed.with(Option::is_none));
        if is_live && !frame.wire.is_empty() && !dom::reduced_motion() {
            replay.update(|replay| replay.add(&frame.wire, dom::now()));
        }
    });

    let is_waiting = StoredValue::new(false);
    let next_frame = move |()| {
        is_waiting.set_value(false);
        replay.notify();
    };
    let wait = use_timeout_fn(next_frame, FRAME).start;
    let wait_longer = use_timeout_fn(next_frame, IDLE_FRAME).start;
    Effect::new(move || {
        replay.track();
        if replay.write_untracked().advance(dom::now()) && !is_waiting.get_value() {
            is_waiting.set_value(true);
            if replay.read_untracked().is_idle() { wait_longer(()) } else { wait(()) }
        }
    });
    replay
}
