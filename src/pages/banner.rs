//! Notices about the cluster as a whole: that it died, or what happened to the stored session.

use crate::base::{
    dialog::{SiteDialog, use_dialogs},
    dom,
    lazy::ReloadButton,
    paint,
};
use crate::link::{
    store::Draft,
    world_link::{BannerFacet, Notice, Offer, Phase},
};
use crate::pages::practice::ExamBar;
use crate::views::{console::type_on, hooks::in_next_frame, share::WHOLE_FILE};
use leptos::{either::EitherOf3, prelude::*};
use page::cluster::{Stage, wording};
use page::words::escape_direction;

#[component]
pub fn Banners(
    /// Whether the notes show the notice about the session, so that the picture keeps its height.
    is_split: Signal<bool>,
) -> impl IntoView {
    let world = BannerFacet::from_context();
    let failure = move || match world.phase.get() {
        Phase::Failed { reason, during } => Some(view! { <Stopped reason during /> }),
        _ => None,
    };
    // A cluster that has stopped gives the panic as its reason.
    let survived_panic = Memo::new(move |_| {
        world.last_panic.get().filter(|_| world.phase.with(|phase| !matches!(phase, Phase::Failed { .. })))
    });

    view! {
        <ExamBar />
        {failure}
        {move || survived_panic.get().map(|panic| view! { <Panicked panic /> })}
        <Show when=move || world.is_elsewhere.get()>
            <OpenElsewhere />
        </Show>
        {move || world.unsaved.get().map(|reason| view! { <NotStored reason /> })}
        <NoticePlace is_here=Signal::derive(move || !is_split.get()) />
    }
}

/// One of the places for the notice about the session.
#[component]
pub fn NoticePlace(is_here: Signal<bool>) -> impl IntoView {
    let world = BannerFacet::from_context();
    move || world.notice.get().filter(|_| is_here.get()).map(|notice| view! { <SessionNotice notice /> })
}

#[component]
fn Stopped(reason: String, during: Stage) -> impl IntoView {
    let world = BannerFacet::from_context();
    let (title, promise) = wording::failure(during);

    view! {
        <section class="banner failed" role="alert" aria-label="The cluster stopped">
            <h2>{title}</h2>
            <p>{format!("The reason given: {reason}.")}</p>
            <p>{promise}</p>
            <div class="actions">
                <button type="button" class="button primary" on:click=move |_| world.load()>"Start again"</button>
                <ReloadButton />
                <button type="button" class="button" on:click=move |_| world.start_fresh(world.setup())>
                    "Start fresh"
                </button>
                <Show when=move || world.last_panic.with(Option::is_some)>
                    <ReportButton />
                </Show>
            </div>
        </section>
    }
}

/// A panic of the worker, from which the page has recovered or is recovering.
#[component]
pub fn Panicked(panic: String) -> impl IntoView {
    let is_dismissed = RwSignal::new(false);

    view! {
        <section class="banner failed panic" role="alert" aria-label="The simulation failed" hidden=is_dismissed>
            <p>"The simulation failed because of a mistake in Kubarium: "<code translate="no">{panic}</code></p>
            <div class="actions">
                <ReportButton />
                <button type="button" class="button" on:click=move |_| is_dismissed.set(true)>"Dismiss"</button>
            </div>
        </section>
    }
}

#[component]
fn ReportButton() -> impl IntoView {
    let dialogs = use_dialogs();
    let open = move |_| dialogs.open(SiteDialog::Report { quote: None });
    view! { <button type="button" class="button" on:click=open>"Report a mistake"</button> }
}

#[component]
pub fn OpenElsewhere() -> impl IntoView {
    let world = BannerFacet::from_context();
    let take_over = move |_| {
        world.take_over();
        type_on();
    };

    view! {
        <section class="banner" role="status" aria-label="Open in another tab">
            <p>
                "This cluster is open in another tab, so what you see here may be outdated. When you type a command, \
                this tab catches up and takes over."
            </p>
            <div class="actions">
                <button type="button" class="button" on:click=take_over>"Take over"</button>
            </div>
        </section>
    }
}

#[component]
pub fn NotStored(reason: String) -> impl IntoView {
    let world = BannerFacet::from_context();
    let download = move |_| world.unwritten().iter().for_each(|draft| paint::download(WHOLE_FILE, &draft.to_text()));

    view! {
        <section class="banner failed" role="alert" aria-label="Your work is not stored">
            <p>{format!("The browser cannot store this cluster: {reason}. You may lose it when you close this tab.")}</p>
            <div class="actions">
                <button type="button" class="button" on:click=download>"Download what is not stored, with all its files"</button>
            </div>
        </section>
    }
}

#[component]
fn SessionNotice(notice: Notice) -> impl IntoView {
    let world = BannerFacet::from_context();
    let offer = notice.offer.map(|offer| match offer {
        Offer::File(text) => EitherOf3::A(view! {
            <button type="button" class="button" on:click=move |_| paint::download(WHOLE_FILE, &text)>
                "Download it with all its files"
            </button>
        }),
        Offer::Aside => EitherOf3::B(world.aside().map(|draft| view! { <OldSessionButtons draft /> })),
        Offer::Blocks(blocks) => EitherOf3::C(view! { <NamespaceButtons namespace=blocks.namespace /> }),
    });

    view! {
        <section class="banner" role="status" aria-label="About your cluster">
            <p>{escape_direction(&notice.text).into_owned()}</p>
            <div class="actions">
                {offer}
                <button type="button" class="button" on:click=move |_| world.notify(None)>"Dismiss"</button>
            </div>
        </section>
    }
}

/// Offers to run the blocks of a note in the namespace `default`, or in your current one.
#[component]
fn NamespaceButtons(namespace: String) -> impl IntoView {
    let world = BannerFacet::from_context();
    let run = move |switches_back| {
        world.run_withheld_blocks(switches_back);
        type_on();
    };

    // You have just pressed Run, which may be far from the banner.
    let first = NodeRef::<leptos::html::Button>::new();
    first.on_load(|button| in_next_frame(move || dom::focus_element(&button)));

    view! {
        <button type="button" class="button primary" node_ref=first on:click=move |_| run(true)>
            "Switch to default and run them"
        </button>
        <button type="button" class="button" on:click=move |_| run(false)>
            {format!("Run them in {}", escape_direction(&namespace))}
        </button>
    }
}

/// Offers the session that was put aside.
#[component]
fn OldSessionButtons(draft: Draft) -> impl IntoView {
    let world = BannerFacet::from_context();
    let draft = StoredValue::new_local(draft);
    let download = move |_| paint::download(WHOLE_FILE, &draft.read_value().to_text());
    let bring_back = move |_| {
        if let Err(reason) = world.open_stored(draft.get_value()) {
            world.notify(Some(Notice::plain(format!("The old cluster was not opened: {reason}."))));
        }
    };

    view! {
        <button type="button" class="button" on:click=download>"Download the old cluster with all its files"</button>
        <button type="button" class="button" on:click=bring_back>"Bring it back"</button>
    }
}
