//! The past of the world as known to the page, and the requests that the front page sends to its Service.

use super::{Phase, WorldLink};
use leptos::prelude::*;
use protocol::objects::Packed;
use protocol::sales::Sales;
use protocol::timeline::{Timeline, TimelineRequest};
use protocol::{Frame, Setup, ToWorld, WireKind, WireMessage};

/// The number of messages that are kept.
const MESSAGES: usize = 40;
/// The number of messages that are kept for the arrows of the diagram.
const CARRIED: usize = 120;

/// The signals for the timeline; a handle that can be copied.
#[derive(Clone, Copy, Default)]
pub struct History {
    pub report: RwSignal<Packed<Timeline>>,
    /// Those of a lesson's cash register.
    pub sales: RwSignal<Packed<Sales>>,
    /// The time that the views show instead of the present.
    pub looked_at: RwSignal<Option<u64>>,
    /// The latest messages other than heartbeats, oldest first.
    pub messages: RwSignal<Vec<WireMessage>>,
    /// The latest change and the latest other message from each sender to each receiver, oldest first.
    pub carried: RwSignal<Vec<WireMessage>>,
    /// The world time of the oldest change that the diagram holds back until its messages have arrived.
    pub undrawn_since: RwSignal<Option<u64>>,
    /// Whether the worker has the code with which pods answer requests.
    pub(super) can_serve: RwSignal<bool>,
    /// Whether the front page has started traffic in this world.
    has_visitors: RwSignal<bool>,
}

impl History {
    pub(super) fn forget(self) {
        self.report.set(Packed::default());
        self.sales.set(Packed::default());
        self.messages.update(Vec::clear);
        self.carried.update(Vec::clear);
        self.has_visitors.set(false);
    }

    pub(super) fn observe(self, frame: &Frame) {
        if self.sales.with_untracked(|sales| *sales != frame.sales) {
            self.sales.set(frame.sales.clone());
        }
        self.carried.update(|carried| {
            // Of the other requests and replies, most only open or close a connection.
            let says_enough =
                |message: &&WireMessage| !message.gist.words.is_empty() || message.from.member().is_some();
            for new in frame.wire.iter().filter(says_enough) {
                carried
                    .retain(|old| old.gist.is_change != new.gist.is_change || old.from != new.from || old.to != new.to);
                carried.drain(..carried.len().saturating_sub(CARRIED));
                carried.push(new.clone());
            }
        });

        let is_news = |message: &&WireMessage| !matches!(message.kind, WireKind::Heartbeat | WireKind::HeartbeatAnswer);
        let news: Vec<_> = frame.wire.iter().rev().filter(is_news).take(MESSAGES).collect();
        if !news.is_empty() {
            self.messages.update(|kept| {
                kept.extend(news.into_iter().rev().cloned());
                kept.drain(..kept.len().saturating_sub(MESSAGES));
            });
        }
    }
}

impl WorldLink {
    /// Sends a request about the timeline.
    pub fn timeline(self, request: TimelineRequest) {
        self.send(&ToWorld::Timeline(request));
    }

    /// Makes the views show an earlier time, or the present.
    pub fn look_at(self, at: Option<u64>) {
        self.act(|core| core.look_at(at));
    }

    /// Starts or ends the traffic that the front page and the stories have by themselves.
    pub fn send_visitors(self, is_on: bool) {
        self.history.has_visitors.set(is_on);
        self.act(|core| core.set_visitors(is_on));
    }

    /// Sends traffic to an untouched cluster while `is_wanted`. It begins once the pods can answer, because the world
    /// would stand still, and keep a first command waiting, while their code loads.
    pub fn welcome_visitors(self, is_wanted: Memo<bool>) {
        Effect::new(move |_| {
            let (is_wanted, has_visitors) = (is_wanted.get(), self.history.has_visitors.get_untracked());
            if self.phase.get() != Phase::Ready || is_wanted == has_visitors {
                return;
            }
            // A command that was typed while the code was loading does not count.
            let is_new = !self.is_touched() || self.core().record().is_new();
            if !is_wanted {
                self.send_visitors(false);
            } else if is_new && matches!(self.setup(), Setup::Serving(_)) {
                if self.history.can_serve.get() {
                    self.send_visitors(true);
                } else {
                    self.inner.with_value(|inner| inner.worker.iter().for_each(super::WorldWorker::fetch_servers));
                }
            }
        });
    }
}
