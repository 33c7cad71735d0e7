//! The file in the editor, and the changes that are not saved yet.

use super::edits::Edits;
use super::excerpt::{FoldedFile, Ruler};
use super::hub::Hub;
use super::scripts::{self, Editor};
use crate::base::button::{Button, refused_if};
use crate::base::{
    dom,
    layout::{Layout, Pane},
    shown::{Narrator, ShownEvent},
};
use js_sys::{Array, Uint8Array};
use leptos::{html, prelude::*};
use page::files::{excerpt::Excerpt, size, split, suggestion};
use protocol::Input;
use protocol::files::{FileAnswer, FileEntry, FileQuery, Parcel, ParcelFile};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::{future_to_promise, spawn_local};

/// The largest file that the editor opens, in bytes.
const EDITED_MAX: u64 = 2 << 20;

/// A file as it was last read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Document {
    pub path: String,
    /// `None` for a new file.
    entry: Option<FileEntry>,
    /// With `\n` at the ends of lines, or why the editor cannot show it.
    text: Result<String, &'static str>,
    /// Whether its lines end with `\r\n`, which saving keeps.
    is_from_windows: bool,
}

/// A handle that can be copied.
#[derive(Clone, Copy)]
pub struct Documents {
    hub: Hub,
    pub open: RwSignal<Option<Document>>,
    edits: Edits,
    /// The file that you have asked for, until the editor and its text have arrived.
    pub opening: RwSignal<Option<String>>,
    /// The file that you have opened yourself, which no lesson folds.
    unfolded: RwSignal<Option<String>>,
    /// What went wrong last with the open file.
    trouble: RwSignal<String>,
    editor: StoredValue<Option<Editor>, LocalStorage>,
    place: NodeRef<html::Div>,
}

impl Documents {
    pub fn new(hub: Hub) -> Self {
        let (open, edits, trouble) = (RwSignal::default(), Edits::new(hub.world), RwSignal::default());
        Effect::new(move |_| {
            hub.world.phase.track();
            if edits.follow_session() {
                open.set(None);
            }
        });
        Self {
            hub,
            open,
            edits,
            opening: RwSignal::default(),
            unfolded: RwSignal::default(),
            trouble,
            editor: StoredValue::new_local(None),
            place: NodeRef::new(),
        }
    }

    /// Whether a file has changes that are not saved. Reactive.
    pub fn is_edited(self, path: &str) -> bool {
        self.edits.paths().iter().any(|edited| edited == path)
    }

    fn path(self) -> Option<String> {
        self.open.with_untracked(|open| open.as_ref().map(|open| open.path.clone()))
    }

    /// The properties of a file, which may not exist; `None` if the world does not answer.
    async fn entry(self, path: &str) -> Option<Option<FileEntry>> {
        let (folder, name) = split(path);
        let FileAnswer::Folders(found) = self.hub.ask(FileQuery::List(vec![folder.to_owned()])).await else {
            return None;
        };
        Some(found.into_iter().flatten().find(|entry| entry.name == name))
    }

    async fn read(self, path: String) -> Option<Document> {
        const BINARY: &str = "This file is not UTF-8 text, so the editor does not open it.";
        let entry = self.entry(&path).await?;
        let text = match &entry {
            None => Ok(String::new()),
            Some(entry) if entry.is_folder => Err("This is a folder."),
            Some(entry) if entry.size > EDITED_MAX => Err("The editor opens files of up to 2 MiB."),
            Some(_) => match self.hub.ask(FileQuery::Read(path.clone())).await {
                FileAnswer::Content(bytes) if bytes.0.contains(&0) => Err(BINARY),
                FileAnswer::Content(bytes) => String::from_utf8(bytes.0.to_vec()).map_err(|_| BINARY),
                _ => Err("This file cannot be read."),
            },
        };
        let is_from_windows = text.as_ref().is_ok_and(|text| text.contains("\r\n"));
        Some(Document { path, entry, text: text.map(|text| text.replace("\r\n", "\n")), is_from_windows })
    }

    /// Opens a file, which does not have to exist, and moves the focus into it.
    pub fn show(self, path: String) {
        self.unfolded.set(Some(path.clone()));
        self.opening.set(Some(path.clone()));
        spawn_local(async move {
            let document = self.prepare(path.clone()).await;
            self.opening.update(|opening| _ = opening.take_if(|opening| *opening == path));

            let Some(document) = document else { return };
            self.present(document);
            // The editor is hidden until the page is drawn again.
            request_animation_frame(move || self.editor.with_value(|editor| editor.iter().for_each(Editor::focus)));
        });
    }

    /// Opens a file unless one is open. If it does not exist, it begins with `example`, which is not saved.
    pub fn suggest(self, path: String, example: &'static str) {
        spawn_local(async move {
            let Some(document) = self.prepare(path).await.filter(|_| self.path().is_none()) else { return };
            if document.entry.is_none() {
                self.edits.propose(document.path.clone(), example.to_owned());
            }
            self.present(document);
        });
    }

    /// Opens the file that a lesson is about, and leaves the focus where it is. Returns `false` while there is no such
    /// file or folder.
    pub async fn point_at(self, path: String) -> bool {
        let Some(entry) = self.entry(&path).await.flatten() else { return false };
        if !entry.is_folder
            && self.path().as_ref() != Some(&path)
            && let Some(document) = self.prepare(path).await
        {
            self.present(document);
        }
        true
    }

    /// Closes the open file, unless it is this one.
    pub fn close_other_than(self, path: &str) {
        if self.path().is_some_and(|open| open != path) {
            self.open.set(None);
        }
    }

    async fn prepare(self, path: String) -> Option<Document> {
        self.trouble
            .set(self.load_editor().await.err().map_or(String::new(), |why| format!("There is no editor: {why}.")));
        self.read(path).await
    }

    fn present(self, document: Document) {
        let text = self.edits.text(&document.path).or(document.text.clone().ok()).unwrap_or_default();
        let is_checked = self.hub.world.has_kubernetes() && suggestion::is_manifest(&document.path);
        let path = document.path.clone();
        self.open.set(Some(document));
        if let Some(editor) = self.editor.get_value() {
            editor.open(&path, &text, is_checked);
        }
    }

    /// Follows what programs do to the open file and to its verdict. It never replaces what you have typed.
    pub async fn refresh(self) {
        let Some(path) = self.path() else { return };
        if self.open.with_untracked(|open| open.as_ref().is_some_and(|open| open.text.is_ok())) {
            self.editor.with_value(|editor| editor.iter().for_each(Editor::refresh));
        }

        let Some(entry) = self.entry(&path).await else { return };
        if self.open.with_untracked(|open| open.as_ref().is_none_or(|open| open.entry == entry)) {
            return;
        }
        let Some(new) = self.read(path.clone()).await else { return };
        let Some(old) = self.open.get_untracked().filter(|open| open.path == path) else { return };
        if new.text == old.text {
            self.open.set(Some(new));
        } else if self.edits.text(&path).is_some() {
            self.trouble.set("The file has changed on the machine. If you save, you replace it.".to_owned());
            self.open.set(Some(new));
        } else if new.entry.is_none() {
            self.open.set(None);
        } else {
            self.present(new);
        }
    }

    async fn load_editor(self) -> Result<(), String> {
        let script = scripts::editing().await?;
        let place = self.place.get_untracked();
        let Some(place) = place.filter(|_| self.editor.with_value(Option::is_none)) else { return Ok(()) };
        let changed = scripts::listener(move |_| self.note_change());
        let save = scripts::listener(move |_| self.save(None));
        let apply = self.asker(|texts| {
            FileQuery::Apply(texts.unchecked_into::<Array>().iter().filter_map(|text| text.as_string()).collect())
        });
        let schema = self.asker(|version| FileQuery::Schema(version.as_string().unwrap_or_default()));
        self.editor.set_value(Some(scripts::result(script.create(&place, &changed, &save, &apply, &schema)).await?));
        Ok(())
    }

    /// A function with which the editor asks the world.
    fn asker(self, query: fn(JsValue) -> FileQuery) -> JsValue {
        scripts::callback(move |value| {
            let answer = async move {
                Ok(match self.hub.ask(query(value)).await {
                    FileAnswer::Content(content) => String::from_utf8_lossy(&content.0).as_ref().into(),
                    FileAnswer::Messages(all) => all.iter().map(JsValue::from).collect::<Array>().into(),
                    _ => JsValue::UNDEFINED,
                })
            };
            future_to_promise(answer).into()
        })
    }

    fn note_change(self) {
        let Some((path, editor)) = self.path().zip(self.editor.get_value()) else { return };
        let text = editor.text();
        let is_saved =
            self.open.with_untracked(|open| open.as_ref().is_some_and(|open| open.text.as_ref() == Ok(&text)));
        if !self.edits.set(&path, (!is_saved).then_some(&text)) {
            self.trouble.set("The browser cannot store these changes. Save them before you close the page.".to_owned());
        }
    }

    /// Gives up the changes to the open file.
    fn discard(self) {
        let Some(document) = self.open.get_untracked() else { return };
        self.edits.set(&document.path, None);
        self.trouble.set(String::new());
        self.present(document);
        self.show_other_changes();
        self.editor.with_value(|editor| editor.iter().for_each(Editor::focus));
    }

    /// Once this tab is done with its changes to the open file, shows those that another tab has stored.
    fn show_other_changes(self) {
        let Some(document) = self.open.get_untracked().filter(|open| self.edits.text(&open.path).is_none()) else {
            return;
        };
        self.edits.read();
        if self.edits.text(&document.path).is_some() {
            self.trouble
                .set("Another tab has also changed this file. This is its text: save or discard it.".to_owned());
            self.present(document);
        }
    }

    /// Saves the open file, and then applies it in the console of this layout, if there is one.
    fn save(self, applies: Option<Layout>) {
        spawn_local(async move {
            let Some(document) = self.open.get_untracked() else { return };
            let command = format!("kubectl apply -f {}", suggestion::word(&document.path));
            let saved = self.write(document).await;
            if let (Ok(()), Some(layout)) = (&saved, applies) {
                layout.reveal(if untrack(|| layout.is_playground()) { Pane::Cluster } else { Pane::Console });
                // The picture of a step shows what the file brings about, and a chart only records while it is shown.
                if layout.shown.narrator.get_untracked() == Some(Narrator::Step) {
                    layout.shown.send(ShownEvent::Resumed);
                }
                self.hub.world.run(command);
                self.editor.with_value(|editor| editor.iter().for_each(Editor::expire));
            }
            self.trouble.set(saved.err().map_or(String::new(), |why| format!("The file is not saved: {why}.")));
            self.show_other_changes();
        });
    }

    async fn write(self, Document { path, entry, is_from_windows, .. }: Document) -> Result<(), String> {
        let Some(text) = self.edits.text(&path).or(entry.is_none().then(String::new)) else { return Ok(()) };
        let content = if is_from_windows { text.replace('\n', "\r\n") } else { text.clone() };
        let gzip = scripts::bytes(scripts::transfer().await?.pack_bytes(&Uint8Array::from(content.as_bytes()))).await?;
        let files = vec![ParcelFile { path: path.clone(), size: content.len() as u32, is_executable: false }];
        self.hub.store(Input::Files(Parcel { files, gzip })).await?;
        // You may have typed more, or opened another file.
        if self.edits.text(&path).as_ref() == Some(&text) {
            self.edits.set(&path, None);
        }
        self.open.update(|open| {
            open.iter_mut().filter(|open| open.path == path).for_each(|open| open.text = Ok(text.clone()))
        });
        Ok(())
    }
}

/// The closed files with changes. A new one is nowhere else.
#[component]
pub fn Unsaved(documents: Documents) -> impl IntoView {
    let paths = Memo::new(move |_| {
        documents.open.track();
        Vec::from_iter(documents.edits.paths().into_iter().filter(|path| documents.path().as_ref() != Some(path)))
    });

    let item = move |path: String| {
        let words = path.clone();
        let show = move |_| documents.show(path.clone());
        view! { <li><button type="button" class="button small" on:click=show>{words}</button></li> }
    };

    view! {
        <Show when=move || !paths.read().is_empty()>
            <h3>"Not saved"</h3>
            <ul class="addresses"><For each=move || paths.get() key=String::clone children=item /></ul>
        </Show>
    }
}

/// The open file with its buttons. The editor stays in the document while none is open.
#[component]
pub fn OpenDocument(documents: Documents) -> impl IntoView {
    let layout: Layout = expect_context();
    let Documents { hub, open, trouble, place, .. } = documents;

    let path = Memo::new(move |_| open.read().as_ref().map(|open| open.path.clone()).unwrap_or_default());
    let refusal = Memo::new(move |_| open.read().as_ref()?.text.as_ref().err().copied());
    let is_new = move || open.read().as_ref().is_some_and(|open| open.entry.is_none());
    let is_text = move || refusal.get().is_none();
    let is_edited = move || documents.is_edited(&path.read());
    let is_saved = move || !is_new() && !is_edited();
    let can_apply = move || is_text() && hub.world.has_kubernetes() && suggestion::is_manifest(&path.read());
    let state = move || match is_saved() {
        true => open.read().as_ref().and_then(|open| open.entry.as_ref()).map(|entry| size(entry.size)),
        false => Some("not saved".to_owned()),
    };

    let room = RwSignal::new(None);
    let excerpt = Memo::new(move |_| {
        let (columns, rows) = room.get().filter(|_| documents.unfolded.get() != Some(path.get()) && !is_edited())?;
        Excerpt::of(open.read().as_ref()?.text.as_ref().ok()?, columns, rows)
    });
    let unfold = move || documents.show(path.get_untracked());

    let is_asking = RwSignal::new(false);
    let discard = move |_| {
        is_asking.update(|is_asking| *is_asking ^= true);
        if !is_asking.get_untracked() {
            documents.discard();
        }
    };
    let close = move |_| {
        open.set(None);
        request_animation_frame(|| dom::focus("new-file"));
    };

    view! {
        <Ruler room />
        <div class="document">
            <div class="files-bar">
                <h3 class="document-name"><code>{path}</code>" "<span class="meaning">{state}</span></h3>
                <Button
                    classes="button small"
                    title="Ctrl-S"
                    refused=refused_if(is_saved, "The file has no changes to save.")
                    on_press=move |_| documents.save(None)
                    attr:hidden=move || !is_text()
                >
                    "Save"
                </Button>
                <Button
                    classes="button small primary"
                    title="Saves the file and runs kubectl apply"
                    on_press=move |_| documents.save(Some(layout))
                    attr:hidden=move || !can_apply()
                >
                    "Apply"
                </Button>
                <button
                    type="button"
                    class="button small"
                    title="Gives up the changes that are not saved"
                    hidden=move || !is_edited()
                    on:click=discard
                    on:blur=move |_| is_asking.set(false)
                >
                    {move || if is_asking.get() { "Yes, discard" } else { "Discard" }}
                </button>
                <Button
                    classes="button small"
                    title="Downloads the file as it is saved"
                    refused=refused_if(is_new, "Save the file first.")
                    on_press=move |_| hub.download(path.get_untracked(), false)
                >
                    "Download"
                </Button>
                <button type="button" class="icon-button" aria-label="Close the file" on:click=close>"✕"</button>
            </div>
            <p class="document-trouble" aria-live="polite">
                {move || Some(trouble.get() + refusal.get().unwrap_or_default()).filter(|words| !words.is_empty())}
            </p>
            {move || excerpt.get().map(|excerpt| view! { <FoldedFile excerpt on_unfold=unfold /> })}
            <div
                class="file-editor"
                id="file-editor"
                hidden=move || !is_text() || excerpt.read().is_some()
                node_ref=place
                on:focusin=move |_| documents.unfolded.set(documents.path())
            ></div>
        </div>
    }
}
