//! The dialog "Your clusters".

use crate::base::{
    dialog::{Dialogs, opened_dialog, use_dialogs},
    dom,
    lazy::LazyView,
    paint,
};
use crate::link::{
    opening::{ACCEPT, Chosen},
    store::{self, Entry, Kind, Origin, backup, kinds::edits},
    world_link::WorldLink,
};
use crate::views::share::FILE;
use leptos::prelude::*;
use std::future::Future;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use wasm_split_helpers::wasm_split;
use web_sys::{Event, SubmitEvent};

/// The state of the dialog; a handle that can be copied.
#[derive(Clone, Copy)]
struct Shelf {
    world: WorldLink,
    dialogs: Dialogs,
    /// `None` until the database has answered.
    entries: RwSignal<Option<Vec<Entry>>>,
    /// The result of the last action.
    said: RwSignal<String>,
}

impl Shelf {
    /// Runs an action, reports its result, and reads the list again if it may have changed.
    fn act(self, changes: bool, action: impl Future<Output = Result<String, String>> + 'static) {
        spawn_local(async move {
            let said = action.await.unwrap_or_else(|reason| format!("That did not work: {reason}."));
            if changes {
                self.entries.set(Some(store::get().list().await.0));
            }
            self.said.set(said);
        });
    }

    async fn open(self, id: String) -> Result<String, String> {
        let draft = store::get().open(&id).await?.ok_or("another tab has deleted it")?;
        self.world.open_stored(draft)?;
        self.dialogs.close();
        Ok(String::new())
    }

    async fn export(self) -> Result<String, String> {
        self.world.saved().await;
        let lines = js_sys::Array::new();
        let report = store::get().export(&mut |line| _ = lines.push(&line.into())).await;
        paint::download_parts(backup::FILE, &lines);
        Ok(report.words("The file has", "The file is empty, because nothing is stored yet."))
    }

    async fn import(self, chosen: Chosen) -> Result<String, String> {
        let said = chosen.open(self.world).await?;
        if said.is_none() {
            self.dialogs.close();
        }
        Ok(said.unwrap_or_default())
    }

    async fn delete(self, id: String) -> Result<String, String> {
        dom::focus_first(".clusters h2");
        self.world.deleted(&id);
        store::get().delete(&id).await?;
        // There may now be room for what was refused.
        self.world.saved().await;
        Ok("The cluster is deleted.".to_owned())
    }

    async fn rename(self, id: String, name: String) -> Result<String, String> {
        dom::focus_first(".clusters h2");
        store::get().rename(&id, name.clone()).await?;
        self.world.renamed(&id, name);
        Ok("The cluster is renamed.".to_owned())
    }
}

/// Offers the files on the stored disks of a session, which needs no running world.
async fn download_files(id: String) -> Result<String, String> {
    let Some(disks) = store::get().disks(&id).await? else {
        return Ok(
            "No files are stored for this cluster yet. They are stored while it is open, up to 48 MB.".to_owned()
        );
    };

    let archive = disks.to_tar().ok_or("its stored files are damaged")?;
    paint::download_parts("kubarium-files.tar", &js_sys::Array::of1(&js_sys::Uint8Array::from(archive.as_slice())));

    let course = store::get().session(&id).await.ok().flatten().and_then(|draft| draft.course.ok());
    let is_complete = course.is_some_and(|course| disks.header.is_complete(&course));
    let gap = if is_complete { "" } else { " The work of the latest commands may be missing." };
    Ok(format!("The archive has the files of each machine and volume.{gap}"))
}

fn counted(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

fn size(bytes: u64) -> String {
    if bytes < 1_000_000 { format!("{} kB", bytes.div_ceil(1000)) } else { format!("{} MB", bytes.div_ceil(1_000_000)) }
}

/// The line below a name.
fn facts(entry: &Entry) -> String {
    let origin = match entry.origin {
        Origin::Own => "Your cluster",
        Origin::Lab => "Lab",
        Origin::Exam => "Exam task",
        Origin::Opened => "From a link or a file",
        Origin::Damaged => "Damaged",
    };
    let date = js_sys::Date::new(&JsValue::from(entry.changed_at as f64));
    let (year, month, day) = (date.get_full_year(), date.get_month() + 1, date.get_date());
    let time = format!("{year}-{month:02}-{day:02} {:02}:{:02}", date.get_hours(), date.get_minutes());
    format!("{origin} · {time} · {} · {}", counted(entry.inputs as usize, "input"), size(entry.size))
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Mode {
    Showing,
    Renaming,
    Deleting,
}

fn button(words: &'static str, name: &str, act: impl Fn() + 'static) -> AnyView {
    view! {
        <button type="button" class="button small" aria-label=format!("{words} {name}") on:click=move |_| act()>
            {words}
        </button>
    }
    .into_any()
}

/// A session in the list, with its actions.
fn row(shelf: Shelf, at: usize, entry: Entry) -> AnyView {
    let is_open = shelf.world.entry().id == entry.id;
    let (mode, name, facts) = (RwSignal::new(Mode::Showing), entry.name.clone(), facts(&entry));
    let (can_open, title) = (!is_open && entry.origin != Origin::Damaged, name.clone());
    let has_files = entry.origin != Origin::Damaged;
    let last = Some(entry.last_command).filter(|line| !line.is_empty());
    let last = last.map(|line| view! { <span class="last-command">"Last command: "<code>{line}</code></span> });
    let id = StoredValue::new(entry.id);
    // The button that had the focus is gone after a change.
    let change = move |to: Mode| {
        mode.set(to);
        dom::after(0, move || dom::focus_first(&format!(".clusters li:nth-child({}) :is(input, button)", at + 1)));
    };
    let download = move || {
        shelf.act(false, async move {
            store::get()
                .session(&id.get_value())
                .await?
                .iter()
                .for_each(|draft| paint::download(FILE, &draft.to_text()));
            Ok(String::new())
        });
    };
    let actions = move || match mode.get() {
        Mode::Showing => vec![
            can_open.then(|| button("Open", &name, move || shelf.act(false, shelf.open(id.get_value())))),
            Some(button("Rename", &name, move || change(Mode::Renaming))),
            Some(button("Download", &name, download)),
            has_files.then(|| button("Save files", &name, move || shelf.act(false, download_files(id.get_value())))),
            (!is_open).then(|| button("Delete", &name, move || change(Mode::Deleting))),
        ]
        .into_iter()
        .flatten()
        .collect(),
        Mode::Deleting => vec![
            button("Keep", &name, move || change(Mode::Showing)),
            button("Yes, delete", &name, move || shelf.act(true, shelf.delete(id.get_value()))),
        ],
        Mode::Renaming => {
            let field = NodeRef::<leptos::html::Input>::new();
            let rename = move |event: SubmitEvent| {
                event.prevent_default();
                let name = field.get_untracked().map(|field| field.value()).unwrap_or_default();
                shelf.act(true, shelf.rename(id.get_value(), name));
            };
            let form = view! {
                <form class="share-link" on:submit=rename>
                    <input type="text" required maxlength="100" aria-label="Name" value=name.clone() node_ref=field />
                    <button class="button small primary">"Save"</button>
                </form>
            };
            vec![form.into_any(), button("Keep", &name, move || change(Mode::Showing))]
        }
    };
    view! {
        <li aria-current=is_open.then_some("true")>
            <p><strong>{title}</strong>{is_open.then(|| view! { <em class="kind">"open"</em> })}<span>{facts}</span>{last}</p>
            <div class="actions">{actions}</div>
        </li>
    }
    .into_any()
}

/// Whether the browser has promised to keep the data.
async fn is_persisted() -> Option<bool> {
    let storage = dom::window().map(|window| window.navigator().storage()).filter(|storage| !storage.is_undefined())?;
    JsFuture::from(storage.persisted().ok()?).await.ok()?.as_bool()
}

#[wasm_split(views, fallible)]
pub fn lazy_clusters() -> LazyView {
    Ok(ViewFn::from(Clusters))
}

/// The dialog, which opens when it is created.
#[component]
fn Clusters() -> impl IntoView {
    let world: WorldLink = expect_context();
    let dialogs = use_dialogs();
    let shelf = Shelf { world, dialogs, entries: RwSignal::new(None), said: RwSignal::default() };
    let (dialog, is_safe) = (opened_dialog(), RwSignal::new(false));
    shelf.act(true, async move {
        is_safe.set(is_persisted().await == Some(true));
        world.saved().await;
        let trouble = store::get().list().await.1.map(String::from);
        Ok(trouble.map_or(String::new(), |reason| format!("The list may be incomplete: {reason}.")))
    });
    let list = move || match shelf.entries.get() {
        None => {
            view! { <p class="late"><span class="spinner" aria-hidden="true"></span>"Reading the list…"</p> }.into_any()
        }
        Some(mut entries) => {
            let edited = store::read(Kind::Edits);
            let has_edits = |entry: &Entry| !edits::of(&edited, &entry.id).is_empty();
            entries.retain(|entry| entry.inputs > 0 || entry.origin == Origin::Damaged || has_edits(entry));
            if entries.is_empty() {
                return view! { <p class="nothing">"A cluster appears here after your first command in it. An export also has your progress in drills, labs and tracks."</p> }.into_any();
            }
            view! { <ul>{entries.into_iter().enumerate().map(|(at, entry)| row(shelf, at, entry)).collect_view()}</ul> }
                .into_any()
        }
    };
    let safety = move || match is_safe.get() {
        true => "They stay in this browser until you delete them.",
        false => {
            "They stay in this browser, which may delete them when its disk is full. Safari does so after a week without a visit. To be safe, export them."
        }
    };
    let import = move |event: Event| {
        let chosen = Chosen::of(&event);
        shelf.act(true, async move { shelf.import(chosen.await?).await });
    };
    view! {
        <dialog class="search share clusters" aria-labelledby="clusters" node_ref=dialog on:close=move |_: Event| dialogs.close()>
            <h2 id="clusters" tabindex="-1">"Your clusters"</h2>
            <p class="quiet">{safety}</p>
            {list}
            <p role="status">{move || shelf.said.get()}</p>
            <form class="actions" method="dialog">
                <button type="button" class="button" on:click=move |_| shelf.act(false, shelf.export())>"Export everything"</button>
                <label class="button file-button">
                    "Import" <input type="file" accept=ACCEPT class="visually-hidden" on:change=import />
                </label>
                <button class="button">"Close"</button>
            </form>
        </dialog>
    }
}
