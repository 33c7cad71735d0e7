//! A lab in steps: one text at a time, with its buttons, its hidden setup and its check.

use super::typist::Typist;
use crate::base::{
    dom,
    layout::{Layout, Pane},
    paint,
    reactive::{Effect, Memo, RwSignal, each, live_flag, live_text, live_view, on},
    router::{Router, TEXT},
};
use crate::link::{
    embed::{self, Event},
    world_link::{AuthorFacet, CheckState, Phase},
};
use crate::pages::notes::Body;
use leptos::prelude::*;
use protocol::Input;
use std::{cell::RefCell, sync::Arc};
use tutorial::runner::{ENDLESS, End, News, Order};
use tutorial::scenario::{Scenario, Script, Step};
use wasm_bindgen::JsCast;
use web_sys::{Element, MouseEvent};

const TITLE: &str = "step-title";
/// How much of the output of a failed setup is shown, in bytes.
const OUTPUT_MAX: usize = 400;

/// Where the reader is; a handle that can be copied.
#[derive(Clone, Copy)]
struct Walk {
    world: AuthorFacet,
    scenario: RwSignal<Option<Arc<Scenario>>>,
    at: RwSignal<usize>,
    /// The number of steps that have begun.
    begun: RwSignal<usize>,
    /// The steps whose check has passed.
    solved: RwSignal<Vec<usize>>,
    /// The step whose check was asked last.
    checked: RwSignal<usize>,
    /// The number of hidden scripts that are running.
    preparing: RwSignal<usize>,
    /// What the setup of each step has met, by the step's index.
    remarks: RwSignal<Vec<(usize, String)>>,
}

/// A comment in a hidden terminal. It is in the session, so a link and a rewound cluster know their step.
fn bookmark(at: usize) -> String {
    format!("# Step {at} begins.")
}

impl Walk {
    fn with<T: Default>(self, at: usize, see: impl FnOnce(&Step) -> T) -> T {
        self.scenario.get_untracked().and_then(|scenario| scenario.steps.get(at).map(see)).unwrap_or_default()
    }

    fn is_unsolved(self, at: usize) -> bool {
        self.with(at, |step| step.check.is_some()) && !self.solved.get().contains(&at)
    }

    /// Continues where the session of a world that has just started ends.
    fn resume(self, count: usize) {
        let log = self.world.session().log;
        let has = |line: String| log.iter().any(|it| matches!(&it.input, Input::Submit { text, .. } if *text == line));
        let begun = (0..count).take_while(|at| has(bookmark(*at))).count();
        self.begun.set(begun);
        self.solved.update(|solved| solved.retain(|at| at + 1 < begun));
        self.remarks.set(Vec::new());
        self.enter(begun.saturating_sub(1));
    }

    fn enter(self, at: usize) {
        self.at.set(at);
        self.world.verdict.set(CheckState::Nothing);
        if at < self.begun.get_untracked() {
            return;
        }
        self.begun.set(at + 1);
        let typist = Typist::of(self.world);
        typist.order(Order::Hidden(bookmark(at)), |_| {});
        self.with(at, |step| {
            step.setup.iter().for_each(|script| self.prepare(at, script));
            step.foreground.iter().for_each(|script| _ = typist.order(Order::Block(script.block()), |_| {}));
        });
    }

    fn go(self, at: usize) {
        self.enter(at);
        dom::on_next_frame(|_| {
            dom::focus(TITLE);
            dom::document().and_then(|page| page.get_element_by_id(TEXT)).inspect(|pane| pane.set_scroll_top(0));
        });
    }

    fn prepare(self, at: usize, script: &Script) {
        let place = format!("{}:{}", script.file, script.line);
        // `None` once nothing waits for the script.
        let output = RefCell::new(Some(String::new()));
        let remark = move |text: String| self.remarks.update(|all| all.push((at, text)));
        self.preparing.update(|count| *count += 1);
        Typist::of(self.world).order(Order::Hidden(script.text.clone()), move |news| {
            let trouble = match news {
                News::Notice(text) => return remark(text.clone()),
                News::Output(text) => {
                    return output.borrow_mut().iter_mut().for_each(|output| {
                        *output += text;
                        output.drain(..output.ceil_char_boundary(output.len().saturating_sub(OUTPUT_MAX)));
                    });
                }
                News::Stays(..) => Some(ENDLESS.to_owned()),
                News::Ended(End::Code(0)) => None,
                News::Ended(End::Code(code)) => Some(format!("The setup has ended with exit code {code}.")),
                News::Ended(_) => news.status(),
                _ => return,
            };
            let Some(output) = output.take() else { return };
            self.preparing.update(|count| *count = count.saturating_sub(1));
            trouble
                .iter()
                .for_each(|trouble| remark(format!("{place}: {trouble}\n{}", tutorial::compare::plain(&output))));
        });
    }

    /// Runs the block of a button in the text.
    fn press(self, layout: Layout, event: &MouseEvent) -> Option<()> {
        let index: usize = paint::pressed(event.target())?.parse().ok()?;
        let at = self.at.get_untracked();
        let block = self.with(at, |step| Some(step.actions.get(index)?.block.clone()))?;
        let around = event.target()?.dyn_into::<Element>().ok()?.closest(".step-block").ok()?;
        let status = around.and_then(|around| dom::query(&around, "[role=status]"));
        status.iter().for_each(|status| dom::text_if_changed(status, "Waiting for the cluster…"));
        if !untrack(|| layout.shows(Pane::Console)) {
            layout.reveal_result();
        }
        Typist::of(self.world).order(Order::Block(block), move |news| match (&status, news) {
            (Some(status), news) => news.status().iter().for_each(|words| dom::text_if_changed(status, words)),
            (None, News::Ended(End::Refused(reason))) => self.remarks.update(|all| all.push((at, reason.clone()))),
            (None, _) => {}
        });
        Some(())
    }

    /// What the reader has to wait for.
    fn wait(self) -> Option<&'static str> {
        match self.world.phase.get() {
            Phase::Ready if self.preparing.get() > 0 => Some("Preparing this step…"),
            Phase::Ready => (self.world.verdict.get() == CheckState::Asked).then_some("Checking…"),
            Phase::Failed { .. } => Some("The cluster is not running."),
            _ => Some("Starting the cluster…"),
        }
    }

    /// What the check of this step has said against it.
    fn objection(self) -> Option<String> {
        let CheckState::Found(verdict) = self.world.verdict.get() else { return None };
        (!verdict.reached && self.checked.get() == self.at.get()).then(|| tutorial::compare::plain(&verdict.says))
    }
}

#[component]
pub fn Steps(scenario: Arc<Scenario>) -> impl IntoView {
    let router: Router = expect_context();
    let world = AuthorFacet::from_context();
    let layout: Layout = expect_context();
    let (count, title, notices) = (scenario.steps.len(), scenario.title.clone(), scenario.notices.clone());
    let (at, begun, solved, checked, preparing, remarks) = Default::default();
    let walk = Walk { world, scenario: RwSignal::new(Some(scenario)), at, begun, solved, checked, preparing, remarks };
    let is_ready = Memo::new(move |_| world.phase.get() == Phase::Ready);
    Effect::new(move |_| {
        if is_ready.get() {
            untrack(|| walk.resume(count));
        }
    });
    Effect::new(move |_| {
        if matches!(world.verdict.get(), CheckState::Found(verdict) if verdict.reached) {
            walk.solved.update(|solved| solved.push(walk.checked.get_untracked()));
        }
    });
    let is_solved = Memo::new(move |_| walk.begun.get() == count && !(0..count).any(|at| walk.is_unsolved(at)));
    Effect::new(move |_| {
        if is_solved.get() {
            embed::tell(router, Event::Solved);
        }
    });
    let at = Memo::new(move |_| walk.at.get());
    let segment = move |of: usize| {
        let is_done = move || of < walk.begun.get() && !walk.is_unsolved(of);
        view! { <span class:done=live_flag(is_done) class:here=live_flag(move || at.get() == of)></span> }
    };
    let remarks = move || {
        let all = notices.iter().map(|text| (0, text.clone())).chain(walk.remarks.get());
        each(all.filter(|(of, _)| *of == at.get()).map(|(_, text)| view! { <p class="console-notice">{text}</p> }))
    };
    let place = move || match at.get() {
        0 => format!("1 of {count}"),
        at => format!("{} of {count} · {title}", at + 1),
    };
    view! {
        <div class="note step-page" on:click=on(move |event: MouseEvent| _ = walk.press(layout, &event))>
            <div class="step-track" aria-hidden="true">{each((0..count).map(segment))}</div>
            <p class="eyebrow">{live_text(place)}</p>
            <h1 id=TITLE tabindex="-1">{live_text(move || walk.with(at.get(), |step| step.title.clone()))}</h1>
            <div class="step-remarks" role="status">{live_view(remarks)}</div>
            {live_view(move || view! { <Body html=walk.with(at.get(), |step| step.html.clone()) class="prose" /> }.into_any())}
        </div>
        {bar(walk, count, is_solved)}
    }
}

/// The state of the step and the buttons that lead on, which stay in view.
fn bar(walk: Walk, count: usize, is_solved: Memo<bool>) -> AnyView {
    let (world, at) = (walk.world, walk.at);
    let is_last = move || at.get() + 1 == count;
    let words = move || match (walk.wait(), walk.objection()) {
        (Some(wait), _) => wait.to_owned(),
        (None, Some(says)) => format!("Not yet. {says}"),
        _ if is_last() && is_solved.get() => "You have finished this lab.".to_owned(),
        _ if is_last() && !walk.is_unsolved(at.get()) => {
            "This is the end, but an earlier check has not passed.".to_owned()
        }
        _ if walk.solved.get().contains(&at.get()) => "This step is solved.".to_owned(),
        _ => String::new(),
    };
    let verb = move || match at.get() {
        at if walk.is_unsolved(at) => "Check",
        _ if is_last() => "Start again",
        _ => "Next",
    };
    let advance = move || match (at.get(), world.session().lab) {
        _ if walk.wait().is_some() => {}
        (at, _) if walk.is_unsolved(at) => {
            walk.checked.set(at);
            walk.with(at, |step| step.check.iter().for_each(|check| world.check(check.text.clone(), true)));
        }
        (_, Some(lab)) if is_last() => world.start_lab(lab, world.entry()),
        (at, _) => walk.go((at + 1).min(count - 1)),
    };
    view! {
        <div class="step-bar" role="group" aria-label="Steps">
            <p role="status" tabindex="0" class:wrong=live_flag(move || walk.objection().is_some())>{live_text(words)}</p>
            <div class="actions">
                <button type="button" class="button" hidden=live_flag(move || at.get() == 0) on:click=on(move |_| walk.go(at.get_untracked() - 1))>
                    "Back"
                </button>
                // A foreign check can ask for something that is not simulated.
                <button type="button" class="button" hidden=live_flag(move || is_last() || walk.objection().is_none()) on:click=on(move |_| walk.go(at.get_untracked() + 1))>
                    "Skip"
                </button>
                <button type="button" class="button primary" aria-disabled=live_text(move || walk.wait().is_some().to_string()) on:click=on(move |_| untrack(advance))>
                    {live_text(verb)}
                </button>
            </div>
        </div>
    }
    .into_any()
}
