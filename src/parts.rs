//! The parts of the page that are in separate files: the diagram, which loads before the cluster itself, and the views
//! that are opened later, including the display for full-screen programs.
//!
//! `#[wasm_split]` marks where a part begins, and `cargo xtask` cuts the site's module there after it has been linked
//! (`xtask/src/split.rs`). The views may only be referenced here: any other reference would add their code to the first
//! load. The second part is preloaded once the console can answer, so users rarely have to wait for it.

use crate::reactive::{Effect, RwSignal, live_view, on};
use crate::{
    author,
    console::{FullScreen, ScreenOutput},
    diagram,
    etcd_view::EtcdView,
    files,
    layout::ClusterView,
    library, new_cluster,
    notes::search,
    objects::{Figures, Objects},
    panel, practice, share, story, timeline, waterfall,
};
use leptos::prelude::*;
use protocol::{KeysQuery, Story, Waterfall};
use std::future::Future;
use std::pin::pin;
use std::task::{Context, Poll, Waker};
use wasm_split_helpers::{SplitLoaderError, wasm_split};

/// A view in a part, with its parameters.
#[derive(Clone)]
pub enum View {
    /// The diagram, and whether it is visible.
    Diagram(Signal<bool>),
    Objects(Signal<bool>),
    /// The live figures in the body of a page.
    Figures(NodeRef<leptos::html::Div>),
    /// The view of etcd, or only one half of it.
    Etcd(Signal<bool>, RwSignal<KeysQuery>, Option<ClusterView>),
    Files(Signal<bool>),
    /// What the console says about files that come in.
    Transfers,
    /// The panel of a component.
    Panel(protocol::Part),
    Trace(Waterfall),
    Replay(Story),
    /// The content of the timeline, and what its clock opens.
    Timeline,
    Drawer(RwSignal<bool>),
    /// The story of a button on the front page.
    Captions,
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
}

#[wasm_split(picture, preload(fetch_picture), fallible)]
fn build_picture(shown: Signal<bool>) -> Result<AnyView, SplitLoaderError> {
    Ok(view! { <diagram::Diagram shown=shown /> }.into_any())
}

#[wasm_split(timeline, preload(fetch_timeline), fallible)]
fn build_timeline() -> Result<AnyView, SplitLoaderError> {
    Ok(view! { <timeline::Bar /> }.into_any())
}

#[wasm_split(author, preload(fetch_author), fallible)]
fn build_author(view: Author) -> Result<AnyView, SplitLoaderError> {
    Ok(match view {
        Author::Editor => view! { <author::Write /> }.into_any(),
        Author::ForeignLab => view! { <author::ForeignLab /> }.into_any(),
    })
}

#[wasm_split(views, preload(fetch_views), fallible)]
fn build_view(view: View) -> Result<AnyView, SplitLoaderError> {
    Ok(match view {
        // These have parts of their own.
        View::Diagram(_) | View::Author(_) | View::Timeline => ().into_any(),
        View::Remote => view! { <author::Remote /> }.into_any(),
        View::Objects(shown) => view! { <Objects shown=shown only=Vec::new() /> }.into_any(),
        View::Figures(body) => view! { <Figures body=body /> }.into_any(),
        View::Etcd(shown, query, only) => view! { <EtcdView shown=shown query=query only=only /> }.into_any(),
        View::Files(shown) => view! { <files::Files shown=shown /> }.into_any(),
        View::Transfers => view! { <files::Transfers /> }.into_any(),
        View::Panel(name) => view! { <panel::Open name=name /> }.into_any(),
        View::Trace(waterfall) => view! { <waterfall::Tree waterfall=waterfall /> }.into_any(),
        View::Drawer(is_open) => view! { <timeline::Drawer is_open /> }.into_any(),
        View::Captions => view! { <crate::breakage::Captions /> }.into_any(),
        View::Incidents => view! { <practice::incidents::Page /> }.into_any(),
        View::Replay(story) => view! { <story::Replay story=story /> }.into_any(),
        View::LabControls => view! { <practice::LabControls /> }.into_any(),
        View::Labs => view! { <practice::List /> }.into_any(),
        View::Exam => view! { <practice::exam::Page /> }.into_any(),
        View::ExamBar => view! { <practice::exam::Bar /> }.into_any(),
        View::Dialog(Dialog::Search) => view! { <search::Search /> }.into_any(),
        View::Dialog(Dialog::Share) => view! { <share::Share /> }.into_any(),
        View::Dialog(Dialog::Clusters) => view! { <library::Clusters /> }.into_any(),
        View::Dialog(Dialog::NewCluster) => {
            new_cluster::ask();
            ().into_any()
        }
        View::Terminal(drawn) => view! { <FullScreen drawn=drawn /> }.into_any(),
    })
}

/// A part in a file of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    Author,
    Picture,
    Timeline,
    Views,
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
    author: RwSignal<State>,
    picture: RwSignal<State>,
    timeline: RwSignal<State>,
    views: RwSignal<State>,
    /// The dialog that is open, or will open once its part has loaded.
    pub dialog: RwSignal<Option<Dialog>>,
}

impl Parts {
    pub fn new() -> Self {
        let away = || RwSignal::new(State::Away);
        Self { author: away(), picture: away(), timeline: away(), views: away(), dialog: RwSignal::new(None) }
    }

    fn state(self, part: Part) -> RwSignal<State> {
        match part {
            Part::Author => self.author,
            Part::Picture => self.picture,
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
            let fetched = match part {
                Part::Author => fetch_author().await,
                Part::Picture => fetch_picture().await,
                Part::Timeline => fetch_timeline().await,
                Part::Views => fetch_views().await,
            };
            // Instantiating the part has taken a while, so its views are drawn in another task.
            crate::dom::in_next_task(move || state.set(if fetched.is_ok() { State::Here } else { State::Failed }));
        });
    }
}

/// Enables the styles of all parts. They load with the page, but do not block it (`index.html`).
pub fn use_styles() {
    let styles = crate::dom::document().and_then(|page| page.query_selector("link[media='not all']").ok()?);
    if let Some(styles) = styles {
        let _ = styles.remove_attribute("media");
    }
}

/// A view in a part, or a loading message until the part has loaded.
pub fn late(view: View) -> AnyView {
    let parts: Parts = expect_context();
    let part = match view {
        View::Author(_) => Part::Author,
        View::Diagram(_) => Part::Picture,
        View::Timeline => Part::Timeline,
        _ => Part::Views,
    };
    // Signals that other views read must not change while a view is being drawn.
    crate::dom::after(0, move || parts.fetch(part));
    live_view(move || match parts.state(part).get() {
        State::Here => {
            let built = match &view {
                View::Author(view) => at_once(build_author(*view)),
                View::Diagram(shown) => at_once(build_picture(*shown)),
                View::Timeline => at_once(build_timeline()),
                other => at_once(build_view(other.clone())),
            };
            built.and_then(Result::ok).unwrap_or_else(|| ().into_any())
        }
        State::Failed => view! {
            <div class="late" role="alert">
                <p>"This part of the page could not be loaded."</p>
                <button type="button" class="button" on:click=on(move |_| parts.fetch(part))>"Try again"</button>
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

/// A view that nobody waits for. It appears when something else has loaded its part.
pub fn once_loaded(view: View) -> AnyView {
    let parts: Parts = expect_context();
    live_view(move || (parts.views.get() == State::Here).then(|| late(view.clone()))).into_any()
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

/// The container for dialogs.
#[component]
pub fn Dialogs() -> impl IntoView {
    let parts: Parts = expect_context();
    let dialog = move |dialog| view! { <div class="late-dialog">{late(View::Dialog(dialog))}</div> };
    live_view(move || parts.dialog.get().map(dialog))
}

/// The result of a future that is ready. Functions in a loaded part return at once.
fn at_once<T>(future: impl Future<Output = T>) -> Option<T> {
    match pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(value) => Some(value),
        Poll::Pending => None,
    }
}
