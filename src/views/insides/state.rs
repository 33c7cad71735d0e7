//! The state of one inside on the page: its subscription, its report, and the decision that you have selected.

use crate::base::dom;
use crate::base::layout::{Layout, Pane};
use crate::base::shown::{Closeup, ShownEvent, ShownLink};
use crate::link::world_link::{InsidesFacet, Narrator};
use crate::views::hooks::Overridable;
use leptos::prelude::*;
use page::reading::overview::part_of;
use picture::insides::Lesson;
use picture::insides::slide::{Choice, Slide, shown_report};
use protocol::Part;
use protocol::decisions::{Component, Report, Target};

/// A handle that can be copied.
#[derive(Clone, Copy)]
pub struct Inside {
    /// `None` until the world has answered.
    pub report: Memo<Option<Report>>,
    /// The report whose process you see, which is that of the example while one is shown.
    pub shown: Memo<Option<Report>>,
    /// Whether an example may take the place of the latest decision.
    pub allows_example: RwSignal<bool>,
    /// The id of the decision that you have selected, until the component makes another.
    pub selection: Overridable<Option<String>>,
    /// The name of the controller that you have chosen, which stays while others act.
    pub controller: Overridable<Option<String>>,
    /// The lesson whose picture it is.
    pub lesson: Signal<Option<Lesson>>,
    pub target: Signal<Option<Target>>,
    on_target: Callback<Target>,
    /// The id of the decision that it shows unless you choose.
    latest: Memo<Option<String>>,
    /// What you had chosen in the insides that you have left by a link.
    left: StoredValue<Vec<Bookmark>>,
    page: &'static ShownLink,
}

/// What you have chosen in an inside.
#[derive(Clone)]
struct Bookmark {
    target: Option<Target>,
    controller: Option<String>,
    selection: Option<String>,
    /// The id of the latest decision at that time.
    latest: Option<String>,
}

impl Inside {
    /// The inside that has the place of the picture.
    pub fn of_closeup() -> Self {
        let shown = InsidesFacet::from_context().shown;
        Self::new(shown.inside.into(), Callback::new(move |target| shown.open(Closeup::Inside(target))), Pane::Cluster)
    }

    pub fn of_figure(target: Target, pane: Pane) -> Self {
        let own = RwSignal::new(Some(target));
        Self::new(own.into(), Callback::new(move |target| own.set(Some(target))), pane)
    }

    /// While `applies`, leaves out what the cluster and the lesson's preparation have done by themselves.
    pub fn for_lesson(self, applies: Signal<bool>) -> Self {
        let world = InsidesFacet::from_context();
        let lesson = Memo::new(move |_| {
            // A new world begins with a new phase.
            world.phase.track();
            applies.get().then(|| Lesson { subject: world.shown.subject.get(), began_at: world.began_at() })
        });
        Effect::new(move || self.allows_example.set(!applies.get()));
        Self { lesson: lesson.into(), ..self }
    }

    /// The same, while you are at a step.
    pub fn for_any_step(self) -> Self {
        let narrator = InsidesFacet::from_context().shown.narrator;
        self.for_lesson(Memo::new(move |_| narrator.get() == Some(Narrator::Step)).into())
    }

    /// The world reports on `target` while `pane` is visible.
    fn new(target: Signal<Option<Target>>, on_target: Callback<Target>, pane: Pane) -> Self {
        let world = InsidesFacet::from_context();
        let layout: Layout = expect_context();

        let visible = Memo::new(move |_| target.get().filter(|_| layout.shows(pane)));
        Effect::new(move |_| {
            if let Some(target) = visible.get() {
                world.watch_inside(target);
            }
        });

        // The last report stays until the next arrives, so that a control keeps the focus when it chooses another node.
        let received = Memo::new(move |last: Option<&Option<Report>>| {
            let target = target.get();
            let reports = world.inside.decisions.with(|packed| packed.as_ref()?.open())?;
            reports.into_iter().find(|report| Some(&report.target) == target.as_ref()).or_else(|| last?.clone())
        });
        let report = Memo::new(move |_| {
            let component = target.get()?.component;
            received.get().filter(|report| report.target.component == component)
        });

        let allows_example = RwSignal::new(true);
        let shown = Memo::new(move |_| Some(shown_report(report.read().as_ref()?, allows_example.get()).clone()));

        let latest = Memo::new(move |_| {
            let choice = Choice { allows_example: allows_example.get(), ..Choice::default() };
            Slide::new(report.read().as_ref(), choice).shown
        });
        let left = StoredValue::new(Vec::<Bookmark>::new());
        let bookmark = move || {
            let target = target.get();
            left.read_value().iter().rfind(|bookmark| bookmark.target == target).cloned()
        };
        let selection = Overridable::new(move || {
            let latest = latest.get();
            bookmark().filter(|bookmark| bookmark.latest == latest)?.selection
        });
        let controller = Overridable::new(move || bookmark()?.controller);

        let lesson = Signal::stored(None);
        let page = world.shown;
        Self { report, shown, allows_example, selection, controller, lesson, target, on_target, latest, left, page }
    }

    /// Follows a link to another inside. When you come back, this one is as you have left it.
    pub fn enter(self, other: Target) {
        let bookmark = untrack(|| Bookmark {
            target: self.target.get(),
            controller: self.controller.get(),
            selection: self.selection.get(),
            latest: self.latest.get(),
        });
        self.left.update_value(|left| {
            left.retain(|earlier| earlier.target != bookmark.target);
            left.push(bookmark);
        });

        // The link itself disappears.
        dom::focus_first(".insides");
        self.page.send(ShownEvent::InsideEntered(other));
    }

    /// Turns from an earlier decision to the latest of the same process.
    pub fn show_latest(self) {
        if let Some(target) = self.target.get_untracked() {
            dom::focus_first(".insides");
            self.on_target.run(Target { focus: None, ..target });
        }
    }

    /// An example is a moment of the past, at which most controllers had nothing to do.
    pub fn choose_controller(self, name: String) {
        self.allows_example.set(false);
        self.controller.set(Some(name));
    }

    /// What there is to see at a stage of the decision.
    pub fn slide(self, stage: usize) -> Slide {
        let selection = self.controller.get().or_else(|| self.selection.get());
        let lesson = self.lesson.get().filter(|_| !self.allows_example.get());
        let choice = Choice {
            selection: selection.as_deref(),
            allows_example: self.allows_example.get(),
            stage,
            lesson: lesson.as_ref(),
        };
        Slide::new(self.report.read().as_ref(), choice)
    }

    /// Turns to the process on another node, or to another member.
    pub fn choose_instance(self, instance: String) {
        if let Some(target) = self.target.get_untracked() {
            self.on_target.run(Target { instance: Some(instance), ..target });
        }
    }

    /// The process that you see, or else all those of the component.
    pub fn part(self, component: Component) -> Part {
        let process = self.shown.get_untracked().and_then(|report| report.process);
        process.map_or_else(|| part_of(component), |process| process.part)
    }
}
