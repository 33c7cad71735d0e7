//! One file of the notes, with what its buttons and names do.

use super::outline::{Opened, Outline};
use super::{PageTitle, bar::ETCD_ALONE, bookmark::Bookmark, sections, warnings::Warnings};
use crate::base::button::is_second_click;
use crate::base::{
    component::named,
    dom, fetch,
    island::{Place, Text},
    layout::Layout,
    route::Route,
    router::Router,
};
use crate::link::{own_notes::Notes, world_link::NoteFacet};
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
use std::{ops::Range, sync::Arc};
use tutorial::notes::{Action, PICTURE, Page, drills_for, heading_id, navigation, placeholder};
use tutorial::scenario::ACTION;
use wasm_bindgen::JsCast;
use web_sys::{Event, HtmlTextAreaElement, KeyboardEvent};

#[component]
pub fn Reader(
    mut page: Page,
    /// The heading to show; empty for the top.
    anchor: Signal<String>,
    outline: Outline,
    /// The example is not part of any notes.
    #[prop(optional)]
    opened: Option<Opened>,
) -> impl IntoView {
    let world = NoteFacet::from_context();
    let layout: Layout = expect_context();
    let hub: Hub = expect_context();
    let (title, html) = (page.title.clone(), std::mem::take(&mut page.html));
    let onward = opened
        .as_ref()
        .map(|Opened { notes, path }| navigation::onward(&notes.library, path, &|path| notes.title(path)));
    // A drop of several notes opens their folder, which has the warnings.
    let is_alone =
        |Opened { notes, path }: &&Opened| notes.hosted.is_none() && notes.library.neighbors(path) == [None; 2];
    let alone = opened.as_ref().filter(is_alone).cloned();
    let warnings = alone.map(|Opened { notes, path }| view! { <Warnings notes path /> });
    let is_plain = page.is_plain;
    let is_empty = html.trim().is_empty();
    let path = opened.as_ref().map(|opened| opened.path.clone());
    let notes = StoredValue::new(opened.as_ref().map(|opened| opened.notes.clone()));
    if let Some(opened) = opened {
        outline.show(opened, page.sections.clone());
    }
    let page = StoredValue::new(page);

    let bookmark = path.as_deref().and_then(Bookmark::take);
    let is_renewed = bookmark.is_some();
    let bookmark = StoredValue::new_local(bookmark);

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
        if let Some(bookmark) = bookmark.write_value().take() {
            bookmark.restore(&text.root().element());
        }
        if let Some(notes) = notes.get_value() {
            show_pictures(text.root(), notes);
        }
        follow(anchor, is_renewed);
        sections::follow(text.root(), &page.read_value().sections, outline.current);
        ().into_any()
    });

    view! {
        <div
            class="note"
            dir="auto"
            data-path=path
            on:click=move |event| _ = press(&event)
            on:keydown=press_key
            on:mouseover=move |event| light(&event)
            on:mouseleave=move |event| light(&event)
            on:focusin=move |event| light(&event)
        >
            <PageTitle words=title is_renewed />
            {is_empty.then(|| view! { <p class="summary">"This file has no further text."</p> })}
            {is_plain.then(|| view! { <p class="summary">"This note is too long to have buttons. Split it to get them."</p> })}
            <Body html class="prose" data=Arc::new(PageData::default()) islands />
            <Summary page />
            {warnings}
            <div inner_html=onward></div>
        </div>
    }
}

fn carry_out(action: Action, world: NoteFacet, layout: Layout) {
    layout.reveal_result();
    match action {
        Action::Put(command) => put(command, world),
        Action::PutExample { command, arguments } => {
            let whole = format!("{command} {arguments}");
            let selected = command.len() + 1..whole.len();
            put_selecting(whole, Some(selected), world);
        }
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
    let selected = placeholder(&command);
    put_selecting(command, selected, world);
}

fn put_selecting(command: String, bytes: Option<Range<usize>>, world: NoteFacet) {
    let in_field = |bytes: usize| command[..bytes].encode_utf16().count() as u32;
    let selection = bytes.map(|place| (in_field(place.start), in_field(place.end)));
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

/// Loads the pictures from the top down. One that is lost keeps showing its description.
fn show_pictures(root: Place, notes: Arc<Notes>) {
    let pictures = dom::all(&root.element(), &format!("img[{PICTURE}]"));
    spawn_local_scoped_with_cancellation(async move {
        for picture in pictures {
            let path = picture.get_attribute(PICTURE).unwrap_or_default();
            if let Some(address) = notes.picture_source(&path).await {
                dom::set_if_changed(&picture, "src", &address);
            }
        }
    });
}

/// Scrolls to the heading that the address names, also after another click on the same link. A renewed page stays
/// where it is.
fn follow(anchor: Signal<String>, is_renewed: bool) {
    let router: Router = expect_context();
    Effect::new(move |earlier: Option<()>| {
        router.visits.track();
        let id = heading_id(&anchor.get());
        if is_renewed && earlier.is_none() {
            return;
        }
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
            {move || round.get().flatten().map(|href| view! { <a class="button" href=href>"Practice them"</a> })}
        </div>
    })
}
