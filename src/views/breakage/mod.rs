//! Tells a story of `page::breakage` in the player, and holds the views at the moment of each caption.

mod buttons;
mod ending;
mod theater;
mod why;

pub(crate) use buttons::lazy_story_buttons;

use crate::base::shown::{Panel, ShownEvent};
use crate::base::{
    dom,
    flow::FlowLink,
    layout::{Breakage, Layout, Purpose},
    lazy::{LazyView, wasm_split},
};
use crate::link::{
    session::TOUR,
    world_link::{BreakageFacet, Narrator, Phase},
};
use crate::views::player::{PlayerBar, PlayerLink, Seat, set_presented};
use crate::views::timeline;
use ending::WaysOn;
use leptos::prelude::*;
use page::breakage::{Caption, Card, Director, Ending, Exit, Repair};
use page::player::{Event, Player};
use picture::timeline::speed;
use protocol::ClockControl;
use std::sync::{Arc, Weak};
use theater::PageTheater;

#[wasm_split(stories, preload(preload_story), fallible)]
pub(crate) fn lazy_story() -> LazyView {
    Ok(ViewFn::from(Story))
}

#[component]
fn Story() -> impl IntoView {
    let world = BreakageFacet::from_context();
    let layout: Layout = expect_context();
    let card = RwSignal::new(Card::default());
    let report = timeline::report(world.history);

    // While the story closes, no button is pressed.
    let breakage = Memo::new(move |last| layout.shown.story.get().or(last.copied()).unwrap_or(Breakage::KillPod));
    let player = PlayerLink::new(Memo::new(move |_| {
        let card = card.read();
        if world.playback.is_presented.get() {
            card.script_with_commands(breakage.get())
        } else {
            card.script(breakage.get())
        }
    }));
    let director = move |alive| Director::new(PageTheater { world, report, card, player, alive });
    show_captions(card, player);
    report_beginning(card);

    // Replacing it cancels the running story.
    let running = RwSignal::new(Arc::new(()));
    let start = move |breakage: Option<Breakage>, repair: Option<Repair>| {
        running.set(Arc::default());
        card.set(Card { repair, ..Card::default() });
        player.restart();
        world.look_at(None);
        world.shown.send(ShownEvent::Stepped);

        let alive = running.with_untracked(Arc::downgrade);
        wasm_bindgen_futures::spawn_local(async move {
            if alive.strong_count() > 0 {
                director(alive).run(breakage).await;
            }
        });
    };
    let repair_first = StoredValue::new(None);
    let begun = Memo::new(move |_| world.shown.with(|shown| Some((shown.story()?, shown.stories_begun()))));
    Effect::new(move |_| {
        if let Some((breakage, _)) = begun.get() {
            untrack(|| world.leave_story());
            start(Some(breakage), repair_first.write_value().take());
            // A frame must not take the focus from the page around it.
            if document().has_focus() == Ok(true) {
                player.take_focus();
                // On a phone, the buttons can be a screen below the picture.
                request_animation_frame(|| {
                    if let Ok(Some(picture)) = document().query_selector(".front .pane-cluster") {
                        dom::keep_in_sight(&picture);
                    }
                });
            }
        }
    });

    let close = move || {
        player.return_focus(&["[data-break][aria-current='true']", ".diagram [tabindex='0']"]);
        set_presented(world.playback, false);
        layout.shown.send(ShownEvent::StoryEnded);
    };
    Effect::new(move |_| {
        let is_ready = world.phase.get() == Phase::Ready;
        if card.with(|card| card.ending == Ending::Closed || card.has_world && !is_ready) {
            close();
        }
    });

    on_cleanup(move || {
        running.set(Arc::default());
        untrack(|| world.leave_story());

        // Otherwise, the story's world is gone.
        if world.phase.get_untracked() == Phase::Ready {
            if !untrack(|| layout.is_front()) && layout.purpose.get_untracked() != Purpose::Teach {
                world.send_visitors(false);
            }
            // An unfinished story may have paused the clock, or slowed it down.
            if card.with_untracked(|card| matches!(card.ending, Ending::Busy(_))) {
                world.clock(ClockControl::Speed(speed::REAL));
                world.clock(ClockControl::Play);
            }
            director(Weak::new()).release();
        }
    });

    // You may have made the repair yourself, which only the present shows.
    let repair = Memo::new(move |_| {
        let card = card.read();
        let is_over = matches!(card.ending, Ending::Told(_)) && world.history.looked_at.get().is_none();
        card.repair.clone().filter(|repair| {
            !is_over || !repair.is_done(&world.members.read(), &world.kubernetes.read(), report.read().survey.as_ref())
        })
    });

    let exits = Memo::new(move |_| card.read().ending.exits(world.playback.is_kept.get(), repair.get()));
    let labels = Signal::derive(move || exits.read().iter().map(Exit::label).collect::<Vec<_>>());
    let leave = move |exit: Exit| match exit {
        Exit::TakeBack | Exit::Done => close(),
        Exit::Keep => {
            world.keep_story();
            close();
        }
        Exit::Repair(repair) => start(None, Some(repair)),
        Exit::RepairAndRetry(repair) => {
            repair_first.set_value(Some(repair));
            layout.shown.send(ShownEvent::StoryBegun(breakage.get_untracked()));
        }
        Exit::RetryElsewhere => {
            card.set(Card::default());
            if matches!(breakage.get_untracked(), Breakage::Etcd(_)) {
                world.start_fresh_with(protocol::Setup::default(), world.etcd_release());
            } else {
                world.start_fresh(TOUR);
            }
            layout.shown.send(ShownEvent::StoryBegun(breakage.get_untracked()));
        }
    };
    let on_exit = Callback::new(move |index: usize| {
        if let Some(exit) = exits.with_untracked(|exits| exits.get(index).cloned()) {
            leave(exit);
        }
    });

    let asked = RwSignal::new(None);
    let conclusion = Memo::new(move |_| match &card.read().ending {
        Ending::Told(conclusion) if player.flow().read().is_at_end() => Some(conclusion.clone()),
        _ => None,
    });
    let ways_on = move |conclusion| view! { <WaysOn breakage=breakage.get() conclusion asked /> };

    view! {
        // A followed command has the player meanwhile.
        <Show when=move || world.shown.followed.with(Option::is_none)>
            <Seat panel=Panel::Story>
                <PlayerBar player on_close=close exits=labels on_exit is_kept=world.playback.is_kept>
                    {move || conclusion.get().map(ways_on)}
                </PlayerBar>
            </Seat>
        </Show>
        {move || asked.get().map(|subject| view! { <why::Answer subject asked /> })}
    }
}

/// Tells Share where the story has begun, and the cluster when you first see it.
fn report_beginning(card: RwSignal<Card>) {
    let world = BreakageFacet::from_context();
    let playback = world.playback;

    let began = Memo::new(move |_| card.read().began_at);
    Effect::new(move || playback.told_since.set(began.get()));
    on_cleanup(move || playback.told_since.set(None));

    let has_caption = Memo::new(move |_| !card.read().captions.is_empty());
    Effect::new(move || {
        if has_caption.get() {
            untrack(|| world.note_story_shown());
        }
    });
}

/// Makes the views show the moment and the subject of the visible caption, until you do something else with them.
fn show_captions(card: RwSignal<Card>, player: PlayerLink) {
    let world = BreakageFacet::from_context();
    let (playback, looked_at) = (world.playback, world.history.looked_at);

    let is_followed = Memo::new(move |_| world.shown.followed.with(Option::is_some));
    let moment = Memo::new(move |_| (player.at.get(), player.flow().with(|player| card.read().moment(player))));
    let spotlight = Memo::new(move |_| card.read().captions.get(player.at.get()).map(Caption::spotlight));

    Effect::new(move || {
        let ((at, moment), false) = (moment.get(), is_followed.get()) else { return };
        let own_look = looked_at.get_untracked().filter(|time| playback.held_at.get_untracked() != Some(*time));
        let fits = |time| card.read_untracked().caption_at(time) == at && !player.peek(Player::is_waiting);

        if !own_look.is_some_and(fits) {
            playback.held_at.set(moment);
            world.look_at(moment);
        }
    });
    Effect::new(move || {
        if !is_followed.get() {
            world.shown.narrate(Narrator::Player, player.at.with(|_| spotlight.get()));
        }
    });

    // What you open while you wait for a step stays. A call of etcd on the way there was the story's own.
    let wanted = player.select(Player::wanted);
    Effect::watch(move || wanted.get(), move |_, _, _| world.shown.send(ShownEvent::Stepped), false);
    Effect::watch(move || player.at.get(), move |_, _, _| world.shown.send(ShownEvent::StoreClosed), false);

    Effect::new(move || match (looked_at.get(), playback.held_at.get_untracked()) {
        // The caption follows the timeline.
        (Some(time), held_at) if held_at != Some(time) => {
            player.send(Event::Go(card.read_untracked().caption_at(time)))
        }
        // A command or the clock's button has brought back the present, which is about something else.
        (None, Some(_)) => {
            playback.held_at.set(None);
            if !is_followed.get_untracked() {
                world.shown.narrate(Narrator::Player, None);
            }
        }
        _ => {}
    });

    let last_command = Memo::new(move |_| playback.last_command());
    let make_way = move || {
        // A story only gives commands while the player waits for it.
        if !player.peek(Player::is_waiting) {
            world.shown.narrate(Narrator::Player, None);
        }
    };
    Effect::watch(move || last_command.get(), move |_, _, _| make_way(), false);

    on_cleanup(move || {
        if playback.held_at.get_untracked().is_some() {
            world.look_at(None);
        }
        playback.held_at.set(None);
    });
}
