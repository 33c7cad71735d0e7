//! Marks the items of a goal automatically as they are reached.

use super::{reached, values};
use crate::base::{
    dom,
    paint::el,
    reactive::{Effect, Memo},
};
use crate::link::world_link::{Phase, WorldLink};
use crate::pages::notes::all;
use lesson::goals;
use protocol::Verdict;
use std::{cell::Cell, rc::Rc};
use web_sys::Element;

/// The milliseconds between a change and the next check; more in a slow cluster.
const PAUSE: f64 = 1000.0;
/// The minimum ratio between the pause and the duration of the last check, so that the worker has time for the cluster.
const SHARE: f64 = 10.0;
const PAUSE_MAX: f64 = 30_000.0;

/// The automatic checks of a lab, one at a time.
struct Checks {
    world: WorldLink,
    /// The name of the lab.
    name: String,
    /// Whether the next check is scheduled.
    waits: Cell<bool>,
    /// When the pending check was requested.
    asked: Cell<Option<f64>>,
    /// Whether something has changed since then.
    stale: Cell<bool>,
    /// The duration of the last check in milliseconds.
    took: Cell<f64>,
}

/// Checks a lab after each command and each change of the cluster, and marks the items that are reached. Calls `judged`
/// with the marks after each check.
pub fn keep(world: WorldLink, name: String, judged: impl Fn(&[bool]) + 'static) {
    let [waits, stale] = [false; 2].map(Cell::new);
    let checks = Rc::new(Checks { world, name, waits, asked: Cell::new(None), stale, took: Cell::new(0.0) });
    // A member's log grows all the time, but its role and state do not change.
    let members = Memo::new(move |_| {
        world
            .members
            .with(|members| members.iter().map(|member| (member.name.clone(), member.role)).collect::<Vec<_>>())
    });
    let answered = checks.clone();
    Effect::new(move |_| {
        // On the page of another lab, the last verdict is still about the lab whose cluster is shown.
        let verdict = world.last_verdict.get().filter(|_| answered.is_active());
        if let Some(when) = answered.asked.take()
            && verdict.is_some()
        {
            answered.took.set(dom::now() - when);
        }
        let marks = draw(verdict.as_ref());
        if verdict.is_some() {
            judged(&marks);
        }
        if answered.stale.take() {
            answered.ask_soon();
        }
    });
    Effect::new(move |_| {
        world.phase.track();
        world.prompt.track();
        world.kubernetes.track();
        let _ = members.get();
        // Another request would replace the pending one.
        if checks.asked.get().is_some() {
            checks.stale.set(true);
        } else {
            checks.ask_soon();
        }
    });
}

impl Checks {
    /// Whether the cluster is that of this lab.
    fn is_active(&self) -> bool {
        self.world.lab.with_untracked(|lab| lab.as_ref() == Some(&self.name))
    }

    fn are_useful(&self) -> bool {
        self.world.phase.with_untracked(|phase| *phase == Phase::Ready)
            && self.is_active()
            && !self.world.verdict.with_untracked(reached)
    }

    fn ask_soon(self: &Rc<Self>) {
        if !self.are_useful() || self.waits.replace(true) {
            return;
        }
        let checks = self.clone();
        dom::after((self.took.get() * SHARE).clamp(PAUSE, PAUSE_MAX) as i32, move || {
            checks.waits.set(false);
            let script = values::check(checks.world);
            if checks.are_useful() && !script.is_empty() {
                checks.asked.set(Some(dom::now()));
                checks.world.check(script, false);
            }
        });
    }
}

/// The items of the goal on the page. A goal without a list is a single item.
fn items() -> Vec<Element> {
    let Some(goal) = dom::document().and_then(|page| page.query_selector(".goal").ok().flatten()) else {
        return Vec::new();
    };
    let items = all(&goal, ".prose > ul > li");
    if items.is_empty() { all(&goal, ".prose > p") } else { items }
}

/// For each item whether it is reached. A check without items applies to the whole goal.
fn marks(verdict: Option<&Verdict>, items: usize) -> Vec<bool> {
    let missing = verdict.map(|verdict| goals::read(&verdict.says).1).unwrap_or_default();
    let all = verdict.is_some_and(|verdict| verdict.reached);
    (1..=items).map(|number| all || !missing.is_empty() && !missing.contains(&number)).collect()
}

/// Marks the items that are reached, and returns all marks.
fn draw(verdict: Option<&Verdict>) -> Vec<bool> {
    let items = items();
    let marks = marks(verdict, items.len());
    items.iter().zip(&marks).for_each(|(item, reached)| tick(item, *reached));
    marks
}

fn tick(item: &Element, reached: bool) {
    match (dom::query(item, ".tick"), reached) {
        (Some(tick), false) => tick.remove(),
        (None, true) => {
            el("span", "tick").with("role", "img").with("aria-label", "Reached").text("✓").add_to(item);
        }
        _ => {}
    }
}
