//! Connects the state machines of exercises to the open cluster.

use crate::link::{
    store::Origin,
    world_link::{Phase, PracticeFacet},
};
use leptos::prelude::*;
use page::exercise::Snapshot;
use protocol::Verdict;

pub fn snapshot(world: PracticeFacet) -> Snapshot {
    let entry = world.entry();
    let phase = world.phase.get_untracked();
    // A world is ready before its first frame brings the time.
    let now = match world.clock.get_untracked().now {
        0 if phase == Phase::Ready => world.session().now,
        now => now,
    };

    Snapshot {
        exercise: world.lab.get_untracked(),
        session_id: entry.id,
        now,
        can_type: phase == Phase::Ready && world.prompt.with_untracked(Option::is_some),
        commands_ended: world.prompt.read_untracked().as_ref().map_or(0, |prompt| prompt.ended),
        phase,
        is_touched: world.is_touched(),
        is_foreign: entry.origin == Origin::Opened,
        is_elsewhere: world.is_elsewhere.get_untracked(),
        is_in_exam: world.is_in_exam(),
        latest_change: world.latest_change(),
        removal: world.lab_removal(),
        resolution: world.resolution(),
    }
}

/// Calls `changed` at first and whenever another cluster or phase begins, and `judged` with each verdict from now on.
pub fn follow(world: PracticeFacet, changed: impl Fn() + 'static, judged: impl Fn(Verdict) + 'static) {
    let pass_on = move |verdict: &Option<Verdict>, _: Option<&_>, _| verdict.iter().cloned().for_each(&judged);
    Effect::watch(move || world.last_verdict.get(), pass_on, false);

    let has_prompt = Memo::new(move |_| world.prompt.with(Option::is_some));
    Effect::new(move |_| {
        world.lab.track();
        world.phase.track();
        has_prompt.get();
        untrack(&changed);
    });
}

/// Calls a function when a command begins or ends, and when a member or an object of Kubernetes changes.
pub fn follow_work(world: PracticeFacet, changed: impl Fn() + 'static) {
    // A member's log grows all the time, but its role does not change.
    let roles = Memo::new(move |_| {
        world
            .members
            .with(|members| members.iter().map(|member| (member.name.clone(), member.role)).collect::<Vec<_>>())
    });
    Effect::new(move |_| {
        world.prompt.track();
        world.kubernetes.track();
        roles.with(|_| ());
        untrack(&changed);
    });
}
