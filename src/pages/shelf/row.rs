//! A stored cluster in the list.

use super::actions::{Shelf, download_files, download_sessions};
use crate::base::dom;
use crate::link::store::Origin;
use crate::pages::learning::course::use_course;
use crate::views::hooks::after;
use js_sys::Date;
use leptos::{html, prelude::*};
use page::shelf::{Group, Item, StoredCluster, count_clusters, size};
use wasm_bindgen::JsValue;
use web_sys::SubmitEvent;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Mode {
    Showing,
    Renaming,
    Deleting,
}

#[component]
pub fn Row(shelf: Shelf, item: Item) -> impl IntoView {
    let facts = facts(&item);
    let is_open = shelf.is_open(&item);
    let Item { entry, group, clusters, .. } = item.clone();
    let has_chapters = clusters.len() > 1;
    let item = StoredValue::new(item);
    let is_readable = entry.origin != Origin::Damaged;
    // In these groups, several clusters can have the same name.
    let needs_command = matches!(group, Group::Own | Group::PutAside);
    let last_command = Some(entry.last_command).filter(|line| needs_command && !line.is_empty());
    let id = StoredValue::new(entry.id);
    let name = StoredValue::new(entry.name);

    // The button that had the focus is gone after a switch.
    let mode = RwSignal::new(Mode::Showing);
    let switches = Trigger::new();
    let actions = NodeRef::<html::Div>::new();
    let focus_first_control = move || {
        let first = actions.get_untracked().and_then(|actions| dom::query(&actions, "input, button"));
        first.iter().for_each(dom::focus_element);
    };
    Effect::watch(move || switches.track(), move |_, _, _| after(0, focus_first_control), false);
    let switch = move |to: Mode| {
        mode.set(to);
        switches.notify();
    };

    let finish = move || {
        shelf.focus_heading();
        mode.set(Mode::Showing);
    };
    let delete = move |_| {
        shelf.change(shelf.delete(vec![item.get_value()]));
        finish();
    };
    let rename = move |new_name: String| {
        shelf.change(shelf.rename(item.get_value(), new_name));
        finish();
    };

    let is_selected = move || shelf.is_selected(&id.read_value());
    let select = move |event| shelf.select(&[id.get_value()], event_target_checked(&event));
    let has_more = RwSignal::new(false);
    let toggle_more = move |_| {
        has_more.update(|has_more| *has_more = !*has_more);
        mode.set(Mode::Showing);
    };

    view! {
        <li aria-current=is_open.then_some("true")>
            <input
                type="checkbox"
                aria-label=format!("Select {}", name.get_value())
                disabled=is_open
                prop:checked=is_selected
                on:change=select
            />
            <p>
                <strong>{name.get_value()}</strong>
                {is_open.then(|| view! { <em class="kind">"open"</em> })}
                <span>{facts}</span>
                {last_command.map(|line| view! { <span class="last-command">"Last command: "<code>{line}</code></span> })}
            </p>
            <div class="actions">
                <Show when=move || is_readable && !is_open>
                    <Action verb="Open" name on:click=move |_| shelf.run(shelf.open(id.get_value())) />
                </Show>
                <button
                    type="button"
                    class="button small"
                    aria-label=format!("More for {}", name.get_value())
                    aria-expanded=move || has_more.get().to_string()
                    on:click=toggle_more
                >
                    "More"
                </button>
            </div>
            <Show when=move || has_more.get()>
                <div class="actions more" node_ref=actions>
                    <Show when=move || mode.get() == Mode::Showing>
                        <Action verb="Rename" name on:click=move |_| switch(Mode::Renaming) />
                        <Action verb="Download" name on:click=move |_| shelf.run(download_sessions(item.get_value())) />
                        <Show when=move || is_readable>
                            <Action verb="Save files" name on:click=move |_| shelf.run(download_files(item.get_value())) />
                        </Show>
                        <Show when=move || !is_open>
                            <Action verb="Delete" name on:click=move |_| switch(Mode::Deleting) />
                        </Show>
                    </Show>
                    <Show when=move || mode.get() == Mode::Renaming>
                        <NameForm name=name.get_value() on_save=rename />
                        <Action verb="Keep" name on:click=move |_| switch(Mode::Showing) />
                    </Show>
                    <Show when=move || mode.get() == Mode::Deleting>
                        <p role="alert">{format!("Delete {} with all files?", count_clusters(&[item.get_value()]))}</p>
                        <Action verb="Keep" name on:click=move |_| switch(Mode::Showing) />
                        <Action verb="Yes, delete" name on:click=delete />
                    </Show>
                </div>
            </Show>
            {has_chapters.then(|| view! { <Chapters shelf clusters /> })}
        </li>
    }
}

/// Unfolds to the clusters of a note in chapters.
#[component]
fn Chapters(shelf: Shelf, clusters: Vec<StoredCluster>) -> impl IntoView {
    let summary = format!("{} clusters", clusters.len());
    let course = use_course();
    let rows = move || {
        let course = course.get().flatten();
        let syllabus = course.as_ref().map(|course| &course.syllabus);
        let row =
            |cluster: &StoredCluster| view! { <Chapter shelf title=cluster.title(syllabus) cluster=cluster.clone() /> };
        clusters.iter().map(row).collect_view()
    };

    view! {
        <details class="row-chapters">
            <summary>{summary}</summary>
            <ul><Transition>{rows}</Transition></ul>
        </details>
    }
}

#[component]
fn Chapter(shelf: Shelf, title: String, cluster: StoredCluster) -> impl IntoView {
    let name = StoredValue::new(title);
    let is_open = cluster.entry.id == shelf.world.entry().id;
    let id = StoredValue::new(cluster.entry.id);

    view! {
        <li>
            <p>
                {name.get_value()}
                {is_open.then(|| view! { <em class="kind">"open"</em> })}
                <span class="last-command">{moment(cluster.entry.changed_at)}" "<code>{cluster.entry.last_command}</code></span>
            </p>
            <Show when=move || !is_open>
                <Action verb="Open" name on:click=move |_| shelf.run(shelf.open(id.get_value())) />
            </Show>
        </li>
    }
}

/// A button whose accessible name says which cluster it is for.
#[component]
fn Action(verb: &'static str, name: StoredValue<String>) -> impl IntoView {
    view! { <button type="button" class="button small" aria-label=format!("{verb} {}", name.get_value())>{verb}</button> }
}

#[component]
fn NameForm(name: String, #[prop(into)] on_save: Callback<(String,)>) -> impl IntoView {
    let name = RwSignal::new(name);
    let save = move |event: SubmitEvent| {
        event.prevent_default();
        on_save.run((name.get_untracked(),));
    };

    view! {
        <form class="share-link" on:submit=save>
            <input type="text" required maxlength="100" aria-label="Name" bind:value=name />
            <button class="button small primary">"Save"</button>
        </form>
    }
}

/// The line below a name.
fn facts(Item { entry, bytes, progress, awaits_score, .. }: &Item) -> String {
    let origin = match entry.origin {
        Origin::Exam if *awaits_score => "Not scored yet · ",
        Origin::Own | Origin::Lab | Origin::Exam => "",
        Origin::Opened => "From a link or a file · ",
        Origin::Damaged => "Damaged · ",
    };
    format!("{origin}{progress} · {} · {}", size(*bytes), moment(entry.changed_at))
}

/// The local time of a moment today, and otherwise its date. `at` is in milliseconds since 1970.
fn moment(at: u64) -> String {
    let day = |date: &Date| format!("{}-{:02}-{:02}", date.get_full_year(), date.get_month() + 1, date.get_date());
    let date = Date::new(&JsValue::from(at as f64));

    let is_today = day(&date) == day(&Date::new_0());
    if is_today { format!("{:02}:{:02}", date.get_hours(), date.get_minutes()) } else { day(&date) }
}
