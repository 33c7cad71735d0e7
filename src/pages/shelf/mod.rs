//! The dialog "Your clusters".

mod backup;

use crate::base::{
    dom, paint,
    parts::{Parts, opened_dialog},
    reactive::{RwSignal, each, live_text, live_view, on},
    storage,
};
use crate::link::{
    library::{self, Entry, Origin, Request},
    progress::{
        Progress,
        record::{self, Record},
    },
    session,
    world_link::WorldLink,
};
use crate::views::share::{FILE, chosen_text};
use backup::Backup;
use leptos::prelude::*;
use std::future::Future;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{Event, SubmitEvent};

/// The state of the dialog; a handle that can be copied.
#[derive(Clone, Copy)]
struct Shelf {
    world: WorldLink,
    parts: Parts,
    progress: Progress,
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
                self.entries.set(Some(library::list().await.unwrap_or_default()));
            }
            self.said.set(said);
        });
    }

    async fn open(self, id: String) -> Result<String, String> {
        let draft = library::read(&id).await?.ok_or("another tab has deleted it")?;
        self.world.open_stored(draft)?;
        self.parts.dialog.set(None);
        Ok(String::new())
    }

    async fn export(self) -> Result<String, String> {
        let mut backup = Backup::default();
        for entry in library::list().await? {
            backup.sessions.extend(library::read(&entry.id).await?);
        }
        backup.values.extend(backup::VALUES.into_iter().filter_map(|key| Some((key, storage::read(key)?))));
        paint::download(backup::FILE, &backup.to_text());
        Ok(format!("The file has {} and your progress.", counted(backup.sessions.len(), "cluster")))
    }

    /// Adds what is in a backup or in the file of a session. Nothing that is stored here is replaced.
    async fn import(self, text: String) -> Result<String, String> {
        let Some(backup) = Backup::read(&text) else {
            self.world.open_session(session::from_text(&text)?);
            self.parts.dialog.set(None);
            return Ok(String::new());
        };
        let (backup, known) = (backup?, library::list().await?);
        let mut added = 0;
        for draft in backup.sessions {
            if !known.iter().any(|entry| (entry.digest, entry.size) == (draft.entry.digest, draft.entry.size)) {
                library::write(draft).await?;
                added += 1;
            }
        }
        for (key, value) in backup.values {
            if key == backup::PROGRESS {
                self.progress.import(&value)?;
            } else if key == record::KEY {
                Record::change(|record| record.merge(&value));
            } else if storage::read(key).is_none() {
                storage::write(key, &value);
            }
        }
        Ok(format!("Imported {} and your progress.", counted(added, "cluster")))
    }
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
        <button type="button" class="button small" aria-label=format!("{words} {name}") on:click=on(move |_| act())>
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
    let id = StoredValue::new(entry.id);
    // The button that had the focus is gone after a change.
    let change = move |to: Mode| {
        mode.set(to);
        dom::after(0, move || dom::focus_first(&format!(".clusters li:nth-child({}) :is(input, button)", at + 1)));
    };
    let done = move |request: Request, words: &'static str| {
        dom::focus_first(".clusters h2");
        shelf.act(true, async move { library::change(request).await.map(|()| words.to_owned()) });
    };
    let download = move || {
        shelf.act(false, async move {
            library::read(&id.get_value()).await?.iter().for_each(|draft| paint::download(FILE, &draft.text));
            Ok(String::new())
        });
    };
    let actions = move || match mode.get() {
        Mode::Showing => vec![
            can_open.then(|| button("Open", &name, move || shelf.act(false, shelf.open(id.get_value())))),
            Some(button("Rename", &name, move || change(Mode::Renaming))),
            Some(button("Download", &name, download)),
            (!is_open).then(|| button("Delete", &name, move || change(Mode::Deleting))),
        ]
        .into_iter()
        .flatten()
        .collect(),
        Mode::Deleting => vec![
            button("Keep", &name, move || change(Mode::Showing)),
            button("Yes, delete", &name, move || done(Request::Delete(id.get_value()), "The cluster is deleted.")),
        ],
        Mode::Renaming => {
            let field = NodeRef::<leptos::html::Input>::new();
            let rename = move |event: SubmitEvent| {
                event.prevent_default();
                let name = field.get_untracked().map(|field| field.value()).unwrap_or_default();
                done(Request::Rename(id.get_value(), name), "The cluster is renamed.");
            };
            let form = view! {
                <form class="share-link" on:submit=on(rename)>
                    <input type="text" required maxlength="100" aria-label="Name" value=name.clone() node_ref=field />
                    <button class="button small primary">"Save"</button>
                </form>
            };
            vec![form.into_any(), button("Keep", &name, move || change(Mode::Showing))]
        }
    };
    view! {
        <li aria-current=is_open.then_some("true")>
            <p><strong>{title}</strong>{is_open.then(|| view! { <em class="kind">"open"</em> })}<span>{facts}</span></p>
            <div class="actions">{live_view(actions)}</div>
        </li>
    }
    .into_any()
}

/// Whether the browser has promised to keep the data.
async fn is_persisted() -> Option<bool> {
    let storage = dom::window().map(|window| window.navigator().storage()).filter(|storage| !storage.is_undefined())?;
    JsFuture::from(storage.persisted().ok()?).await.ok()?.as_bool()
}

/// The dialog, which opens when it is created.
#[component]
pub fn Clusters() -> impl IntoView {
    let (world, parts): (WorldLink, Parts) = (expect_context(), expect_context());
    let shelf =
        Shelf { world, parts, progress: expect_context(), entries: RwSignal::new(None), said: RwSignal::default() };
    let (dialog, is_safe) = (opened_dialog(), RwSignal::new(false));
    shelf.act(true, async move {
        is_safe.set(is_persisted().await == Some(true));
        world.saved().await;
        library::list().await.map(|_| String::new())
    });
    let list = move || match shelf.entries.get() {
        None => {
            view! { <p class="late"><span class="spinner" aria-hidden="true"></span>"Reading the list…"</p> }.into_any()
        }
        Some(mut entries) => {
            entries.retain(|entry| entry.inputs > 0 || entry.origin == Origin::Damaged);
            if entries.is_empty() {
                return view! { <p class="nothing">"Nothing is stored yet. A cluster appears here after your first command in it."</p> }.into_any();
            }
            view! { <ul>{each(entries.into_iter().enumerate().map(|(at, entry)| row(shelf, at, entry)))}</ul> }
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
        let text = chosen_text(&event, backup::BYTES_MAX);
        shelf.act(true, async move { shelf.import(text.await?).await });
    };
    view! {
        <dialog class="search share clusters" aria-labelledby="clusters" node_ref=dialog on:close=on(move |_: Event| parts.dialog.set(None))>
            <h2 id="clusters" tabindex="-1">"Your clusters"</h2>
            <p class="quiet">{live_text(safety)}</p>
            {live_view(list)}
            <p role="status">{live_text(move || shelf.said.get())}</p>
            <form class="actions" method="dialog">
                <button type="button" class="button" on:click=on(move |_| shelf.act(false, shelf.export()))>"Export everything"</button>
                <label class="button file-button">
                    "Import" <input type="file" accept=".txt,text/plain" class="visually-hidden" on:change=on(import) />
                </label>
                <button class="button">"Close"</button>
            </form>
        </dialog>
    }
}
