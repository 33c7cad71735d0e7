//! The parts of the page that are in separate files: the diagram, which loads before the cluster itself, and the views
//! that are opened later, including the display for full-screen programs.
//!
//! Any module can ask for a view by its name. Only `pages::linker` knows the code behind the names. The part `Views` is
//! preloaded once the worker has its common code, so users rarely have to wait for it.

use crate::base::{
    layout::ClusterView,
    paint::{Node, el},
    screen_output::ScreenOutput,
};
use leptos::prelude::*;
use protocol::{KeysQuery, Story, Waterfall};
use std::future::Future;
use std::pin::Pin;
use wasm_bindgen::JsCast;

/// A view in a part, with its parameters.
#[derive(Clone)]
pub enum View {
    /// The diagram, and whether it is visible.
    Diagram(Signal<bool>),
    /// The explanation of the diagram's arrow with this index.
    Arrow(RwSignal<Option<usize>>),
    Objects(Signal<bool>),
    /// The live figures in the body of a page.
    Figures(NodeRef<leptos::html::Div>),
    /// The view of etcd, or only one half of it.
    Etcd(Signal<bool>, RwSignal<KeysQuery>, Option<ClusterView>),
    Files(Signal<bool>),
    /// What the console says about files that come in.
    Transfers,
    /// Tips, and lines word by word.
    Help,
    /// The panel of a component.
    Panel(protocol::Part),
    Inside,
    /// The figures of insides in the body of a page.
    InsideFigures(NodeRef<leptos::html::Div>),
    Trace(Waterfall),
    Replay(Story),
    /// The content of the timeline, and what its clock opens.
    Timeline,
    Drawer(RwSignal<bool>),
    /// The story of a button on the front page.
    Captions,
    /// The choice of the cluster on `/etcd`.
    EtcdChoices,
    Incidents,
    /// The controls of a lab.
    LabControls,
    /// The learner's progress on the list of labs.
    Labs,
    /// The page of the mock exam, and the bar above all pages while one of its tasks is open.
    Exam,
    ExamBar,
    Dialog(Dialog),
    /// The screen of a full-screen program.
    Terminal(ScreenOutput),
    /// What lets the page around an embedded one run commands.
    Remote,
    Author(Author),
}

/// The views that need the parser of the content format.
#[derive(Clone, Copy)]
pub enum Author {
    Editor,
    ForeignLab,
}

/// The dialogs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Dialog {
    Search,
    NewCluster,
    Share,
    Clusters,
    Report,
}

/// A part in a file of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    Author,
    Insides,
    Picture,
    /// What the front page and `/etcd` need besides the diagram.
    Stories,
    Timeline,
    Views,
}

impl View {
    fn part(&self) -> Part {
        match self {
            Self::Author(_) => Part::Author,
            Self::Diagram(_) => Part::Picture,
            Self::Inside | Self::InsideFigures(_) => Part::Insides,
            Self::Captions | Self::Etcd(..) | Self::EtcdChoices => Part::Stories,
            Self::Timeline => Part::Timeline,
            _ => Part::Views,
        }
    }
}

/// The way to the code of the parts.
pub struct Linker {
    /// Loads a part, and tells whether it has arrived.
    pub fetch: fn(Part) -> Pin<Box<dyn Future<Output = bool>>>,
    /// Builds a view; `None` until its part has arrived.
    pub build: fn(View) -> Option<AnyView>,
}

/// The loading state of a part.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    Away,
    Coming,
    Here,
    Failed,
}

/// The loading states of the parts; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Parts {
    linker: &'static Linker,
    author: RwSignal<State>,
    insides: RwSignal<State>,
    picture: RwSignal<State>,
    stories: RwSignal<State>,
    timeline: RwSignal<State>,
    views: RwSignal<State>,
    /// The dialog that is open, or will open once its part has loaded.
    pub dialog: RwSignal<Option<Dialog>>,
    /// The tip or notice that [`Dialog::Report`] quotes; empty for a report about the page.
    pub reported: RwSignal<String>,
}

impl Parts {
    pub fn new(linker: &'static Linker) -> Self {
        let away = || RwSignal::new(State::Away);
        Self {
            linker,
            author: away(),
            insides: away(),
            picture: away(),
            stories: away(),
            timeline: away(),
            views: away(),
            dialog: RwSignal::new(None),
            reported: RwSignal::new(String::new()),
        }
    }

    fn state(self, part: Part) -> RwSignal<State> {
        match part {
            Part::Author => self.author,
            Part::Insides => self.insides,
            Part::Picture => self.picture,
            Part::Stories => self.stories,
            Part::Timeline => self.timeline,
            Part::Views => self.views,
        }
    }

    /// Whether a part has neither arrived nor failed.
    pub fn is_coming(self, part: Part) -> bool {
        matches!(self.state(part).get(), State::Away | State::Coming)
    }

    /// Loads a part, unless it is already loaded or loading.
    pub fn fetch(self, part: Part) {
        let state = self.state(part);
        if matches!(state.get_untracked(), State::Coming | State::Here) {
            return;
        }
        state.set(State::Coming);
        use_styles();
        wasm_bindgen_futures::spawn_local(async move {
            let has_arrived = (self.linker.fetch)(part).await;
            // Instantiating the part has taken a while, so its views are drawn in another task.
            crate::base::dom::in_next_task(move || state.set(if has_arrived { State::Here } else { State::Failed }));
        });
    }
}

/// Enables the styles of all parts. They load with the page, but do not block it (`index.html`).
pub fn use_styles() {
    let styles = crate::base::dom::document().and_then(|page| page.query_selector("link[media='not all']").ok()?);
    if let Some(styles) = styles {
        let _ = styles.remove_attribute("media");
    }
}

/// A view in a part, or a loading message until the part has loaded.
pub fn late(view: View) -> AnyView {
    let parts: Parts = expect_context();
    let part = view.part();
    // Signals that other views read must not change while a view is being drawn.
    crate::base::dom::after(0, move || parts.fetch(part));
    (move || match parts.state(part).get() {
        State::Here => (parts.linker.build)(view.clone()).unwrap_or_else(|| ().into_any()),
        State::Failed => view! {
            <div class="late" role="alert">
                <p>"This part of the page could not be loaded."</p>
                <button type="button" class="button" on:click=move |_| parts.fetch(part)>"Try again"</button>
                {reload_button()}
            </div>
        }
        .into_any(),
        // The cluster itself takes longer, and the page already says that it is starting.
        State::Away | State::Coming if matches!(part, Part::Picture | Part::Timeline) => ().into_any(),
        State::Away | State::Coming => view! {
            <p class="late" role="status"><span class="spinner" aria-hidden="true"></span>"Loading this part of the page…"</p>
        }
        .into_any(),
    })
    .into_any()
}

/// After a deployment, the files of this page's build may be gone, and only a reload finds the new ones.
pub fn reload_button() -> AnyView {
    let reload = |_| drop(crate::base::dom::window().map(|window| window.location().reload()));
    view! { <button type="button" class="button" on:click=reload>"Reload the page"</button> }.into_any()
}

/// A view that nobody waits for. It appears when something else has loaded its part.
pub fn once_loaded(view: View) -> AnyView {
    let parts: Parts = expect_context();
    let state = parts.state(view.part());
    (move || (state.get() == State::Here).then(|| late(view.clone()))).into_any()
}

/// A dialog in the part, which opens when it is created. Its owner handles the close event.
pub fn opened_dialog() -> NodeRef<leptos::html::Dialog> {
    let dialog = NodeRef::<leptos::html::Dialog>::new();
    Effect::new(move |_| {
        if let Some(dialog) = dialog.get() {
            // A dialog that was just created is not open yet, and that would be the only error.
            let _ = dialog.show_modal();
        }
    });
    dialog
}

/// The small button that reports a message in the console. Its text is in the styles, so that it is not copied with the log.
pub fn report_button(message: &str) -> Node {
    el("button", "report").with("type", "button").with("aria-label", "Report this message").with("data-report", message)
}

/// The container for dialogs.
#[component]
pub fn Dialogs() -> impl IntoView {
    let parts: Parts = expect_context();
    if let Some(page) = crate::base::dom::document() {
        crate::base::dom::listen(&page, "click", move |event: web_sys::Event| {
            let target = event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
            if target.as_ref().is_some_and(|target| target.has_attribute("data-backup")) {
                parts.dialog.set(Some(Dialog::Clusters));
            }
            if let Some(quote) =
                target.and_then(|target| target.closest("[data-report]").ok()??.get_attribute("data-report"))
            {
                parts.reported.set(quote);
                parts.dialog.set(Some(Dialog::Report));
            }
        });
    }

    let dialog = move |dialog| view! { <div class="late-dialog">{late(View::Dialog(dialog))}</div> };
    move || parts.dialog.get().map(dialog)
}
