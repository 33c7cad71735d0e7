//! The folders of the learner's machine. The page only knows those that are open.

use super::document::Documents;
use super::hub::Hub;
use leptos::{either::Either, prelude::*};
use lesson::spotlight::is_within;
use page::files::HOME;
use page::words::escape_direction;
use protocol::files::{FileAnswer, FileQuery};

/// The most entries that a folder shows.
const SHOWN_MAX: usize = 200;

/// The names in a folder, folders first, each with whether it is one.
type Names = Vec<(String, bool)>;

/// A handle that can be copied.
#[derive(Clone, Copy)]
pub struct Tree {
    hub: Hub,
    /// The paths of the open folders.
    pub open: RwSignal<Vec<String>>,
    /// The files and folders to which a lesson has limited it, if any.
    pub roots: Memo<Vec<String>>,
    listed: RwSignal<Vec<(String, Names)>>,
}

impl Tree {
    pub fn new(hub: Hub) -> Self {
        let roots = Memo::new(move |_| hub.world.shown.subject.read().shown_files().map(str::to_owned).collect());
        Self { hub, roots, open: RwSignal::new(vec![HOME.to_owned()]), listed: RwSignal::default() }
    }

    /// Opens the folders down to a path.
    pub fn open_way_to(self, path: &str) {
        let ends = path.match_indices('/').map(|(end, _)| end).chain([path.len()]);
        for folder in ends.map(|end| &path[..end]).filter(|folder| !folder.is_empty()) {
            if !self.open.read_untracked().iter().any(|open| open == folder) {
                self.open.write().push(folder.to_owned());
            }
        }
    }

    /// Whether a path is within the roots, or on the way to one.
    fn shows(self, path: &str) -> bool {
        let roots = self.roots.read();
        roots.is_empty() || roots.iter().any(|root| is_within(path, root) || is_within(root, path))
    }

    /// The folders around those roots that are not in the home directory.
    fn outer_folders(self) -> Vec<String> {
        let mut folders = Vec::new();
        for root in self.roots.read().iter().filter(|root| !is_within(root, HOME)) {
            let parent = root.rsplit_once('/').map(|(parent, _)| parent).filter(|parent| !parent.is_empty());
            folders.push(parent.unwrap_or(root).to_owned());
        }
        folders.sort_unstable();
        folders.dedup();
        folders
    }

    /// Reads the open folders again.
    pub async fn refresh(self) {
        let open = self.open.get_untracked();
        let FileAnswer::Folders(folders) = self.hub.ask(FileQuery::List(open.clone())).await else { return };
        let names = folders.into_iter().map(|entries| {
            let (folders, files): (Names, Names) =
                entries.into_iter().map(|entry| (entry.name, entry.is_folder)).partition(|(_, is_folder)| *is_folder);
            [folders, files].concat()
        });
        let listed: Vec<_> = open.into_iter().zip(names).collect();
        if self.listed.with_untracked(|known| *known != listed) {
            self.listed.set(listed);
        }
    }
}

/// The home directory and the whole machine.
#[component]
pub fn Folders(tree: Tree, documents: Documents) -> impl IntoView {
    let outer = move |path: String| view! { <Folder path=path.clone() name=path tree documents /> };

    view! {
        <div class="tree">
            <ul aria-label="Files of the machine">
                <Show when=move || tree.shows(HOME)>
                    <Folder path=HOME.into() name="~".into() meaning="Home" tree documents />
                </Show>
                <For each=move || tree.outer_folders() key=String::clone children=outer />
                <Folder path="/".into() name="/".into() meaning="Whole machine" tree documents />
            </ul>
        </div>
    }
}

#[component]
fn Folder(
    path: String,
    name: String,
    #[prop(optional)] meaning: &'static str,
    tree: Tree,
    documents: Documents,
) -> AnyView {
    let is_root = path == "/";
    let is_advanced = is_root || name.starts_with('.');
    let label = format!("Download {path} as an archive");
    let path = StoredValue::new(path);

    let is_open = Memo::new(move |_| tree.open.read().contains(&path.read_value()));
    let names = Memo::new(move |_| {
        let listed = tree.listed.read();
        let (_, names) = listed.iter().find(|(of, _)| *of == *path.read_value()).filter(|_| is_open.get())?;
        let is_shown = |name: &str| tree.shows(&format!("{}/{name}", path.read_value()));
        Some(names.iter().filter(|(name, _)| is_shown(name)).cloned().collect::<Names>())
    });
    let shown = move || names.get().into_iter().flatten().take(SHOWN_MAX);
    let remark = move || match names.read().as_ref()?.len() {
        0 if !tree.roots.read().is_empty() => Some("Nothing to show yet".to_owned()),
        0 => Some("Empty".to_owned()),
        count => (count > SHOWN_MAX).then(|| format!("{} more: use ls", count - SHOWN_MAX)),
    };

    let toggle = move |_| {
        let was_open = is_open.get_untracked();
        tree.open.update(|open| match was_open {
            true => open.retain(|other| *other != *path.read_value()),
            false => open.push(path.get_value()),
        });
    };
    let entry = move |(name, is_folder): (String, bool)| {
        let path = format!("{}/{name}", path.read_value().trim_end_matches('/'));
        match is_folder {
            true => Either::Left(view! { <Folder path name tree documents /> }),
            false => Either::Right(view! { <File path name documents /> }),
        }
    };

    // The type of a recursive view would have no end.
    view! {
        <li class:advanced=is_advanced>
            <div class="folder-row">
                <button type="button" class="branch" aria-expanded=move || is_open.get().to_string() on:click=toggle>
                    <span class="name">{escape_direction(&name).into_owned()}" "<span class="meaning">{meaning}</span></span>
                </button>
                <button
                    type="button"
                    class="icon-button"
                    title=label.clone()
                    aria-label=label
                    hidden=move || is_root || !is_open.get()
                    on:click=move |_| tree.hub.download(path.get_value(), true)
                >
                    <svg viewBox="0 0 20 20" width="15" height="15" aria-hidden="true">
                        <path d="M10 3v10M6 9l4 4 4-4M4 16.5h12" fill="none" stroke="currentColor" stroke-width="1.6" />
                    </svg>
                </button>
            </div>
            <Show when=move || names.read().is_some()>
                <ul>
                    <For each=shown key=Clone::clone children=entry />
                    {move || remark().map(|words| view! { <li class="remark">{words}</li> })}
                </ul>
            </Show>
        </li>
    }
    .into_any()
}

#[component]
fn File(path: String, name: String, documents: Documents) -> impl IntoView {
    let path = StoredValue::new(path);
    let is_advanced = name.starts_with('.');
    let is_shown = move || documents.open.read().as_ref().is_some_and(|open| open.path == *path.read_value());
    let state = move || {
        if documents.opening.read().as_ref() == Some(&path.read_value()) {
            return Some("opening…");
        }
        documents.is_edited(&path.read_value()).then_some("not saved")
    };

    view! {
        <li class:advanced=is_advanced>
            <button
                type="button"
                class="leaf"
                aria-current=move || is_shown().then_some("true")
                on:click=move |_| documents.show(path.get_value())
            >
                <span class="name">{escape_direction(&name).into_owned()}</span>
                <span class="meaning">{state}</span>
            </button>
        </li>
    }
}
