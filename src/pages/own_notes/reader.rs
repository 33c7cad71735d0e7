//! One file of the notes, with what its buttons and names do.

use super::{Notes, PageTitle, bar::ETCD_ALONE};
use crate::base::button::is_second_click;
use crate::base::{
    component::named,
    dom, fetch,
    island::{Place, Text},
    layout::Layout,
    route::Route,
    router::Router,
};
use crate::link::{store, world_link::NoteFacet};
use crate::pages::notes::Body;
use crate::views::{
    console::PROMPT,
    files::Hub,
    hooks::{closest, in_next_frame},
};
use leptos::{
    prelude::*,
    task::{spawn_local, spawn_local_scoped_with_cancellation},
};
use lesson::{data::PageData, drill::Drills};
use std::sync::Arc;
use tutorial::notes::{Action, Address, PICTURE, Page, drills_for, heading_id, intake, placeholder};
use tutorial::scenario::ACTION;
use wasm_bindgen::JsCast;
use web_sys::{Event, HtmlTextAreaElement, KeyboardEvent};

/// A page with fewer sections needs no list of them.
const SECTIONS_FROM: usize = 5;

#[component]
pub fn Reader(
    mut page: Page,
    /// The heading to show; empty for the top.
    anchor: Signal<String>,
    /// The notes that it belongs to, and its path.
    #[prop(optional)]
    stored: Option<(Arc<Notes>, String)>,
) -> impl IntoView {
    let world = NoteFacet::from_context();
    let layout: Layout = expect_context();
    let hub: Hub = expect_context();
    let (title, html) = (page.title.clone(), std::mem::take(&mut page.html));
    let sections = stored.as_ref().and_then(|(_, path)| sections(&page, path));
    let neighbors = stored.as_ref().map(|(notes, path)| neighbors(notes, path));
    let is_empty = html.trim().is_empty();
    let page = StoredValue::new(page);
    let notes = StoredValue::new(stored.map(|(notes, _)| notes));

    let press = move |event: &Event| {
        let index = closest(event, &format!("[{ACTION}]"))?.get_attribute(ACTION)?.parse::<usize>().ok()?;
        let action = page.read_value().actions.get(index).filter(|_| !is_second_click(event))?.clone();
        let needs = page.read_value().needs.get(&index).cloned();
        match needs.zip(notes.get_value()) {
            None => carry_out(action, world, layout),
            // The open cluster need not be the one on which the notes were dropped.
            Some((names, notes)) => spawn_local(async move {
                let bundles: Vec<_> = notes.bundles.iter().filter(|bundle| names.contains(&bundle.name)).collect();
                if hub.supply_stored(&bundles).await && !page.is_disposed() {
                    // The files are on the console's own machine.
                    world.show_home_terminal();
                    carry_out(action, world, layout);
                }
            }),
        }
        Some(())
    };
    let press_key = move |event: KeyboardEvent| {
        if matches!(event.key().as_str(), "Enter" | " ") && closest(&event, "[role=button]").is_some() {
            event.prevent_default();
            press(&event);
        }
    };

    let light = move |event: &Event| {
        let id = closest(event, "a[data-component]").and_then(|link| link.get_attribute("data-component"));
        let parts = Vec::from_iter(id.map(|id| named(&id)));
        if *world.highlighted.read_untracked() != parts {
            world.highlighted.set(parts);
        }
    };
    on_cleanup(move || world.highlighted.set(Vec::new()));

    let islands = Callback::new(move |text: Text| {
        show_pictures(text.root());
        follow(anchor);
        ().into_any()
    });

    view! {
        <div
            class="note"
            dir="auto"
            on:click=move |event| _ = press(&event)
            on:keydown=press_key
            on:mouseover=move |event| light(&event)
            on:mouseleave=move |event| light(&event)
            on:focusin=move |event| light(&event)
        >
            <PageTitle words=title />
            {sections}
            {is_empty.then(|| view! { <p class="summary">"This file has no further text."</p> })}
            <Body html class="prose" data=Arc::new(PageData::default()) islands />
            {neighbors}
        </div>
        <Summary page />
    }
}

fn sections(page: &Page, path: &str) -> Option<impl IntoView + use<>> {
    let link = |(anchor, words): &(String, String)| {
        let address = Address::Path { path: path.to_owned(), anchor: anchor.clone() };
        view! { <li><a href=address.href()>{words.clone()}</a></li> }
    };
    let links = page.sections.iter().map(link).collect_view();

    (page.sections.len() >= SECTIONS_FROM)
        .then(|| view! { <details class="contents"><summary>"On this page"</summary><ul>{links}</ul></details> })
}

fn neighbors(notes: &Notes, path: &str) -> impl IntoView + use<> {
    let [before, after] = notes.library.neighbors(path);
    let link = |path: Option<&str>, class: &'static str, direction: &'static str| {
        let (href, title) = (Address::of(path?).href(), notes.title(path?));
        Some(view! { <a class=class href=href><span class="direction">{direction}</span><span>{title}</span></a> })
    };
    let is_alone = before.or(after).is_none();

    view! {
        <nav class="neighbours" aria-label="Reading order" hidden=is_alone>
            {link(before, "before", "Before")}
            {link(after, "after", "Next")}
        </nav>
    }
}

fn carry_out(action: Action, world: NoteFacet, layout: Layout) {
    layout.reveal_result();
    match action {
        Action::Put(command) => put(command, world),
        Action::PutOn(release, command) => {
            if (world.setup(), world.etcd_release()) != (ETCD_ALONE, release) {
                world.start_fresh_with(ETCD_ALONE, release);
            }
            put(command, world);
        }
        Action::Run(script) => world.run(script),
    }
}

/// Puts a command at the prompt, and selects its first placeholder, so that typing replaces that.
fn put(command: String, world: NoteFacet) {
    let in_field = |bytes: usize| command[..bytes].encode_utf16().count() as u32;
    let selection = placeholder(&command).map(|place| (in_field(place.start), in_field(place.end)));
    world.draft.set(Some(command));

    // By then, the console is visible and has the line.
    in_next_frame(move || {
        dom::focus(PROMPT);
        let field = document().get_element_by_id(PROMPT).and_then(|field| field.dyn_into::<HtmlTextAreaElement>().ok());
        if let Some((field, (start, end))) = field.zip(selection) {
            let _ = field.set_selection_range(start, end);
        }
    });
}

/// Reads the pictures from the store, from the top down. One that is lost keeps showing its description.
fn show_pictures(root: Place) {
    let pictures = dom::all(&root.element(), &format!("img[{PICTURE}]"));
    spawn_local_scoped_with_cancellation(async move {
        for picture in pictures {
            let path = picture.get_attribute(PICTURE).unwrap_or_default();
            if let Ok(bytes) = store::get().picture(&path).await
                && let Some(address) = intake::picture_address(&path, &bytes)
            {
                dom::set(&picture, "src", &address);
            }
        }
    });
}

/// Scrolls to the heading that the address names, also after another click on the same link.
fn follow(anchor: Signal<String>) {
    let router: Router = expect_context();
    Effect::new(move || {
        router.visits.track();
        let id = heading_id(&anchor.get());
        in_next_frame(move || {
            if let Some(heading) = document().get_element_by_id(&id) {
                dom::focus_element(&heading);
                heading.scroll_into_view();
            }
        });
    });
}

/// Counts the commands, and leads to the drills for them.
#[component]
fn Summary(page: StoredValue<Page>) -> impl IntoView {
    let router: Router = expect_context();
    let words = page.read_value().summary()?;

    // Without the file, the page only lacks its button.
    let round = LocalResource::new(move || async move {
        let drills = Drills::from_text(&fetch::text(&router.asset("content/drills.txt")).await.ok()?)?;
        let ids = page.try_with_value(|page| drills_for(page, &drills).join(","))?;
        (!ids.is_empty()).then(|| format!("{}#{ids}", router.href(&Route::Drills)))
    });

    Some(view! {
        <div class="own-summary">
            <p>{words}</p>
            {move || round.get().flatten().map(|href| view! { <a class="button primary" href=href>"Practice them"</a> })}
        </div>
    })
}
