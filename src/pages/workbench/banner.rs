//! Notices about the cluster as a whole: that it died, or what happened to the stored session.

use crate::base::lazy::ReloadButton;
use crate::base::paint;
use crate::link::world_link::{BannerFacet, Notice, Offer, Phase};
use crate::pages::practice::ExamBar;
use crate::views::{console::type_on, share::FILE};
use leptos::prelude::*;
use page::cluster::wording;

#[component]
pub fn Banner() -> impl IntoView {
    let world = BannerFacet::from_context();
    view! {
        <ExamBar />
        {move || match world.phase.get() {
            Phase::Failed { reason, during } => {
                let (title, promise) = wording::failure(during);
                Some(
                    view! {
                        <section class="banner failed" role="alert" aria-label="The cluster stopped">
                            <h2>{title}</h2>
                            <p>{format!("The reason given: {reason}.")}</p>
                            <p>{promise}</p>
                            <div class="actions">
                                <button type="button" class="button primary" on:click=move |_| world.load()>
                                    "Start again"
                                </button>
                                <ReloadButton />
                                <button type="button" class="button" on:click=move |_| world.start_fresh(world.setup())>
                                    "Start fresh"
                                </button>
                            </div>
                        </section>
                    },
                )
            }
            _ => None,
        }}
        {move || {
            let take_over = move |_| {
                world.take_over();
                type_on();
            };
            world.is_elsewhere.get().then(|| view! {
                <section class="banner" role="status" aria-label="Open in another tab">
                    <p>"This cluster is open in another tab, so what you see here may be outdated. When you type a command, this tab catches up and takes over."</p>
                    <div class="actions">
                        <button type="button" class="button" on:click=take_over>"Take over"</button>
                    </div>
                </section>
            })
        }}
        {move || {
            let reason = world.unsaved.get()?;
            let download = move |_| world.unwritten().iter().for_each(|draft| paint::download(FILE, &draft.to_text()));
            Some(view! {
                <section class="banner failed" role="alert" aria-label="Your work is not stored">
                    <p>{format!("The browser cannot store this session: {reason}. You may lose it when you close this tab.")}</p>
                    <div class="actions">
                        <button type="button" class="button" on:click=download>"Download what is not stored"</button>
                    </div>
                </section>
            })
        }}
        {move || {
            world.notice
                .get()
                .map(|notice| {
                    view! {
                        <section class="banner" role="status" aria-label="About your session">
                            <p>{notice.text}</p>
                            <div class="actions">
                                {notice.offer.map(|offer| offered(world, offer))}
                                <button type="button" class="button" on:click=move |_| world.notify(None)>
                                    "Dismiss"
                                </button>
                            </div>
                        </section>
                    }
                })
        }}
    }
}

/// The buttons for the session that a notice offers.
fn offered(world: BannerFacet, offer: Offer) -> AnyView {
    let download = |words: &'static str, text: Box<dyn Fn() -> String>| {
        view! { <button type="button" class="button" on:click=move |_| paint::download(FILE, &text())>{words}</button> }
    };
    match (offer, world.aside()) {
        (Offer::File(text), _) => download("Download it", Box::new(move || text.to_string())).into_any(),
        (Offer::Aside, Some(aside)) => {
            let old = aside.clone();
            let file = download("Download the old session", Box::new(move || old.to_text()));
            let bring_back = move |_| {
                if let Err(reason) = world.open_stored(aside.clone()) {
                    world.notify(Some(Notice::plain(format!("The old session was not opened: {reason}."))));
                }
            };
            view! { {file}<button type="button" class="button" on:click=bring_back>"Bring it back"</button> }.into_any()
        }
        (Offer::Aside, None) => ().into_any(),
    }
}
