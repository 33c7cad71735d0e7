//! How far a pod has got on its way from the scheduler to a running program.

use super::canvas::{Canvas, Card, GAP, Tone, left_of, right_of};
use crate::layout::Rect;
use protocol::CauseKind;
use protocol::mechanisms::{Contents, RunState};
use std::cmp::Ordering;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Stage {
    Scheduler,
    Kubelet,
    Program,
    Through,
}

impl Stage {
    pub fn of(pod: &Contents) -> Self {
        use CauseKind::{Configuration, Image, NodeLost, Restarted, Start, Unclaimed, Volume};

        match pod.cause.as_ref().map(|cause| cause.kind) {
            _ if pod.node.is_empty() => Self::Scheduler,
            Some(Unclaimed | NodeLost | Volume | Configuration | Image | Start) => Self::Kubelet,
            _ if pod.containers.iter().all(|it| it.state == RunState::Waiting(String::new())) => Self::Kubelet,
            None | Some(Restarted) => Self::Through,
            Some(_) => Self::Program,
        }
    }
}

pub(super) fn draw(canvas: &mut Canvas, pod: &Contents) {
    let runs = pod.containers.iter().any(|container| container.state == RunState::Running);
    let cards = [
        card(pod, Stage::Scheduler, "1. Scheduler", &format!("on {}", pod.node)),
        card(pod, Stage::Kubelet, "2. Kubelet", "has the image"),
        card(pod, Stage::Program, "3. Program", if runs { "runs" } else { "has ended" }),
    ];

    let space = 1.5 * GAP;
    let width = (canvas.width - 2.0 * space) / 3.0;
    // There is room for a cause of two lines, so that the pod below keeps its place.
    let height = cards.iter().map(|card| card.height(width)).fold(60.0, f32::max);
    let place = |index: usize| Rect::new(index as f32 * (width + space), 0.0, width, height);

    for (index, card) in cards.iter().enumerate() {
        canvas.card(card, place(index));
        if index > 0 && card.tone != Tone::Idle {
            canvas.arrow(Tone::Good, right_of(place(index - 1)), left_of(place(index)));
        }
    }
    canvas.bottom += GAP;
}

fn card(pod: &Contents, stage: Stage, name: &str, success: &str) -> Card {
    let (tone, words) = match (stage.cmp(&Stage::of(pod)), &pod.cause) {
        (Ordering::Less, _) => (Tone::Good, success),
        (Ordering::Greater, _) => (Tone::Idle, "not reached"),
        (Ordering::Equal, None) => (Tone::Busy, "under way"),
        (Ordering::Equal, Some(cause)) => {
            let may_pass = matches!(cause.kind, CauseKind::Unseen | CauseKind::Unclaimed | CauseKind::Init);
            (if may_pass { Tone::Busy } else { Tone::Bad }, cause.words.as_str())
        }
    };
    Card::new(tone).name(name).says(words)
}
