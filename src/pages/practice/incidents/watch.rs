//! What the page asks the cluster of an incident: whether the goal is reached, and its [`Postmortem`].

use crate::base::reactive::{Effect, Memo, RwSignal};
use crate::link::world_link::{Phase, WorldLink};
use leptos::prelude::{GetValue, StoredValue};
use lesson::incident::Incident;
use protocol::{Postmortem, ToWorld, Verdict};

/// A handle that can be copied.
#[derive(Clone, Copy)]
pub struct Watch {
    pub world: WorldLink,
    /// Whether the cluster is that of the incident, and whether it also answers.
    pub is_active: Memo<bool>,
    pub is_ready: Memo<bool>,
    /// The last result of the check.
    pub verdict: RwSignal<Option<Verdict>>,
    /// As of the last check.
    pub postmortem: Memo<Option<Postmortem>>,
    /// The seconds of cluster time from the start to the repair, or until now.
    pub outage: Memo<Option<u32>>,
    /// The world times of the check that is running, and of the one since which the goal is reached.
    asked: RwSignal<Option<u64>>,
    repaired: RwSignal<Option<u64>>,
    script: StoredValue<String>,
}

impl Watch {
    /// Checks the goal as soon as the cluster runs, which gives the symptom.
    pub fn start(world: WorldLink, incident: &Incident) -> Self {
        // Earlier answers would be taken for the new ones.
        world.last_verdict.set(None);
        world.inside.debrief.set(None);
        let name = incident.ticket.address();
        let is_active = Memo::new(move |_| world.lab.with(|lab| lab.as_ref() == Some(&name)));
        let is_ready = Memo::new(move |_| is_active.get() && world.phase.get() == Phase::Ready);
        let postmortem = Memo::new(move |_| world.inside.debrief.get().filter(|_| is_ready.get())?.incident.open());
        let repaired: RwSignal<Option<u64>> = RwSignal::default();
        let outage = Memo::new(move |_| {
            let began = postmortem.with(|it: &Option<Postmortem>| it.as_ref().map(|it| it.began))?;
            let end = repaired.get().unwrap_or_else(|| world.clock.with(|clock| clock.now));
            u32::try_from(end.saturating_sub(began) / 1_000_000).ok()
        });
        let (verdict, asked, script) = (RwSignal::default(), RwSignal::default(), StoredValue::new(incident.check()));
        let watch = Self { world, is_active, is_ready, verdict, postmortem, outage, asked, repaired, script };
        Effect::new(move |_| world.last_verdict.get().into_iter().for_each(|answer| watch.take(answer)));
        Effect::new(move |_| {
            if is_ready.get() {
                watch.check();
            } else {
                asked.set(None);
                verdict.set(None);
                repaired.set(None);
            }
        });
        watch
    }

    pub fn check(self) {
        self.asked.set(Some(self.world.clock.with_untracked(|clock| clock.now)));
        self.ask_for_postmortem();
        self.world.check(self.script.get_value(), false);
    }

    pub fn ask_for_postmortem(self) {
        self.world.send(&ToWorld::Debrief(String::new()));
    }

    /// Reactive.
    pub fn is_checking(self) -> bool {
        self.asked.get().is_some()
    }

    /// Reactive.
    pub fn is_repaired(self) -> bool {
        self.repaired.get().is_some()
    }

    fn take(self, answer: Verdict) {
        let Some(at) = self.asked.get_untracked() else { return };
        // After a reload, the first check comes before the first frame with the time.
        let at = self.world.inputs().last().map_or(at, |last| last.at.max(at));
        self.repaired.update(|since| *since = since.or(Some(at)).filter(|_| answer.reached));
        self.verdict.set(Some(answer));
        self.asked.set(None);
    }
}
