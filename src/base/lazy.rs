//! Views whose code is downloaded when they are first shown.
//!
//! A function with `#[wasm_split(PART, fallible)]` marks where the code of a part begins, and the release build cuts the
//! site's module there (`xtask/ship/src/split.rs`). Any other reference to the view would add its code to the first load.
//!
//! ```ignore
//! #[wasm_split(views, fallible)]
//! pub(crate) fn lazy_files(shown: Signal<bool>) -> LazyView {
//!     Ok(ViewFn::from(move || view! { <Files shown /> }))
//! }
//!
//! view! { <Lazy view=move || lazy_files(shown) /> }
//! ```
//!
//! The function must not be `pub`. rustc compiles every `pub async fn`, so the native tests would wait minutes for the view.
//!
//! Leptos's `#[lazy]` wraps the same macro, but it panics if the download fails, and makes a file for each function.

use leptos::either::EitherOf3;
use leptos::prelude::*;
use std::pin::Pin;
use wasm_split_helpers::SplitLoaderError;

#[cfg(feature = "uncut")]
pub use uncut::wasm_split;
#[cfg(not(feature = "uncut"))]
pub use wasm_split_helpers::wasm_split;

/// The code of a part could not be downloaded. The browser's console has the reason.
#[derive(Clone, Copy, Debug)]
pub struct DownloadFailed;

impl From<SplitLoaderError> for DownloadFailed {
    fn from(_: SplitLoaderError) -> Self {
        Self
    }
}

/// What the function beside a lazy view returns.
pub type LazyView = Result<ViewFn, DownloadFailed>;

/// What the lazy views of a page know about each other.
#[derive(Clone, Copy, Default)]
pub struct Downloads {
    /// Notified when a view has loaded, which is a reason for those that have failed to try again.
    arrivals: Trigger,
    has_background_started: RwSignal<bool>,
}

impl Downloads {
    pub fn has_background_started(self) -> bool {
        self.has_background_started.get()
    }

    /// Lets every [`InBackground`] load its view.
    pub fn start_background(self) {
        self.has_background_started.maybe_update(|has_started| !std::mem::replace(has_started, true));
    }
}

pub fn use_downloads() -> Downloads {
    expect_context()
}

/// Shows a view once its code is here, or offers to try again. Code that is already here shows before the next paint.
///
/// This is not a `<Suspense>`, which keeps its children out of the document while their effects first run, so that they
/// could neither take the focus nor measure themselves.
#[component]
pub fn Lazy<Loading>(
    /// Calls the function beside the view. The view is built again when a signal changes that this closure reads.
    view: impl Fn() -> Loading + 'static,
    /// What is shown during the download; by default, a spinner with a message.
    #[prop(into, default = ViewFn::from(LoadingMessage))]
    fallback: ViewFn,
    /// Runs when the download has failed.
    #[prop(optional, into)]
    on_failure: Option<Callback<()>>,
) -> impl IntoView
where
    Loading: Future<Output = LazyView> + 'static,
{
    show_when_loaded(use_code(boxed(view)), fallback, on_failure)
}

fn show_when_loaded(
    code: LocalResource<LazyView>,
    fallback: ViewFn,
    on_failure: Option<Callback<()>>,
) -> impl IntoView {
    if let Some(on_failure) = on_failure {
        Effect::new(move || {
            if code.with(|code| matches!(code, Some(Err(DownloadFailed)))) {
                on_failure.run(());
            }
        });
    }

    let try_again = Callback::new(move |()| {
        code.set(None);
        code.refetch();
    });

    move || match code.get() {
        None => EitherOf3::A(fallback.run()),
        Some(Ok(view)) => EitherOf3::B(untrack(|| view.run())),
        Some(Err(DownloadFailed)) => EitherOf3::C(view! { <FailureMessage try_again /> }),
    }
}

/// A lazy view that nobody waits for. It loads after [`Downloads::start_background`], and shows nothing until it is here.
#[component]
pub fn InBackground<Loading>(
    /// Calls the function beside the view.
    view: impl Fn() -> Loading + Copy + Send + Sync + 'static,
) -> impl IntoView
where
    Loading: Future<Output = LazyView> + 'static,
{
    let has_started = use_downloads().has_background_started;
    let load = move || {
        let code = use_code(boxed(view));
        move || code.get().and_then(Result::ok).map(|view| untrack(|| view.run()))
    };

    view! { <Show when=move || has_started.get()>{untrack(load)}</Show> }
}

type Loader = Box<dyn Fn() -> Pin<Box<dyn Future<Output = LazyView>>>>;

/// Gives all loaders one type, so that their resource is compiled once.
fn boxed<Loading: Future<Output = LazyView> + 'static>(view: impl Fn() -> Loading + 'static) -> Loader {
    Box::new(move || Box::pin(view()))
}

fn use_code(view: Loader) -> LocalResource<LazyView> {
    let arrivals = use_downloads().arrivals;
    let code = LocalResource::new(view);
    enable_styles();

    Effect::new(move || {
        if code.with(|code| matches!(code, Some(Ok(_)))) {
            arrivals.notify();
        }
    });
    let retry = move |_: &(), _: Option<&()>, _: Option<()>| {
        if code.with_untracked(|code| matches!(code, Some(Err(_)))) {
            code.refetch();
        }
    };
    Effect::watch(move || arrivals.track(), retry, false);
    code
}

/// Enables the styles of all parts. They load with the page, but do not block it (`index.html`).
pub fn enable_styles() {
    while let Ok(Some(styles)) = document().query_selector("link[media='not all']") {
        let _ = styles.remove_attribute("media");
    }
}

#[component]
pub fn LoadingMessage() -> impl IntoView {
    view! {
        <p class="late" role="status">
            <span class="spinner" aria-hidden="true"></span>
            "Loading this part of the page…"
        </p>
    }
}

#[component]
pub fn FailureMessage(try_again: Callback<()>) -> impl IntoView {
    view! {
        <div class="late" role="alert">
            <p>"This part of the page could not be loaded."</p>
            <button type="button" class="button" on:click=move |_| try_again.run(())>"Try again"</button>
            <ReloadButton />
        </div>
    }
}

/// After a deployment, the files of this page's build may be gone, and only a reload finds the new ones.
#[component]
pub fn ReloadButton() -> impl IntoView {
    view! { <button type="button" class="button" on:click=|_| _ = location().reload()>"Reload the page"</button> }
}
