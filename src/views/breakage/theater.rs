//! Connects a story to the page's world.

use crate::base::flow::FlowLink;
use crate::link::world_link::{BreakageFacet, Known, Phase};
use crate::views::player::PlayerLink;
use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use page::breakage::{Card, Effect, Status, Theater};
use page::player::{Event, Player};
use protocol::timeline::Timeline;
use protocol::{ClockControl, EtcdRelease, Input, MemberView, Verdict};
use std::sync::Weak;

/// How often a story checks what it waits for, in milliseconds.
const POLL_INTERVAL: u32 = 40;

pub struct PageTheater {
    pub world: BreakageFacet,
    pub report: Memo<Timeline>,
    pub card: RwSignal<Card>,
    pub player: PlayerLink,
    /// Gone when the story is canceled. The signals may then be gone, too.
    pub alive: Weak<()>,
}

/// The index of the caption that a recording shows in the place of this story (`js/files/recording.js`).
fn recorded_caption() -> Option<usize> {
    document().document_element()?.get_attribute("data-recorded")?.parse().ok()
}

impl Theater for PageTheater {
    async fn wait(&self) -> bool {
        TimeoutFuture::new(POLL_INTERVAL).await;
        let is_alive = self.alive.strong_count() > 0;

        if let Some(index) = recorded_caption().filter(|_| is_alive) {
            self.player.send(Event::Go(index));
        }
        is_alive
    }

    fn status(&self) -> Status {
        let world = self.world;
        Status {
            // The tasks of an exam stay open until they are scored.
            is_ready: world.phase.get_untracked() == Phase::Ready
                && world.can_answer.get_untracked()
                && world.has_prompt.get_untracked(),
            is_present: world.history.looked_at.get_untracked().is_none(),
            is_playing: world.clock.get_untracked().playing,
            terminal: world.terminals.active.get_untracked(),
            is_terminal_free: world.is_terminal_free_for_story(),
            open_terminals: world.terminals.open.with_untracked(Vec::len),
            wanted_caption: self.player.peek(Player::wanted),
        }
    }

    fn with_report<R>(&self, read: impl FnOnce(&Timeline) -> R) -> R {
        self.report.with_untracked(read)
    }

    fn members(&self) -> Vec<MemberView> {
        self.world.members.get_untracked()
    }

    fn etcd_release(&self) -> EtcdRelease {
        self.world.etcd_release()
    }

    fn kubernetes(&self) -> Known {
        self.world.kubernetes.get_untracked()
    }

    fn begin_story(&self) -> bool {
        self.world.begin_story()
    }

    fn has_typed(&self) -> bool {
        self.world.has_typed()
    }

    fn is_disturbed(&self) -> bool {
        self.world.is_story_disturbed()
    }

    fn verdict(&self) -> Option<Verdict> {
        self.world.last_verdict.get_untracked()
    }

    fn card(&self) -> Card {
        self.card.get_untracked()
    }

    fn update_card(&self, change: impl FnOnce(&mut Card)) {
        self.card.update(change);
    }

    fn carry_out(&self, effect: Effect) {
        let world = self.world;
        match effect {
            Effect::Play => {
                world.prefetch();
                world.clock(ClockControl::Speed(1_000));
                world.clock(ClockControl::Play);
            }
            Effect::Timeline(request) => world.request_for_story(request),
            Effect::Fault(part, fault) => world.give_for_story(Input::Fault { component: part.to_string(), fault }),
            Effect::Catch => world.clock(ClockControl::Catch),
            Effect::CutLink(one, other) => world.give_for_story(Input::Link { one, other, is_cut: true }),
            Effect::SendVisitors => world.send_visitors(true),
            Effect::OpenTerminal => world.open_terminal_for_story(),
            Effect::Check(script) => world.check_for_story(script),
            Effect::Submit(line) => world.submit_for_story(line),
        }
    }
}
