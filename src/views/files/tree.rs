//! The folders of the learner's machine. The page only knows those that are open.

use super::document::Documents;
use super::{HOME, hub::Hub};
use leptos::prelude::*;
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
    listed: RwSignal<Vec<(String, Names)>>,
}

impl Tree {
    pub fn new(hub: Hub) -> Self {
        Self { hub, open: RwSignal::new(vec![HOME.to_owned()]), listed: RwSignal::default() }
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

    pub fn view(self, documents: Documents) -> AnyView {
        view! {
            <div class="tree">
                <ul aria-label="Files of the machine">
                    {self.folder(HOME.to_owned(), "~".to_owned(), documents)}
                    {self.folder("/".to_owned(), "/".to_owned(), documents)}
                </ul>
            </div>
        }
        .into_any()
    }

    fn folder(self, path: String, name: String, documents: Documents) -> AnyView {
        let path = StoredValue::new(path);
        let is_open = Memo::new(move |_| self.open.with(|open| open.contains(&path.get_value())));
        let names = Memo::new(move |_| {
            let find = |all: &Vec<(String, Names)>| all.iter().find(|(of, _)| *of == path.get_value()).cloned();
            self.listed.with(find).filter(|_| is_open.get()).map(|(_, names)| names)
        });
        let toggle = move |_| {
            let was_open = is_open.get_untracked();
            self.open.update(|open| match was_open {
                true => open.retain(|other| *other != path.get_value()),
                false => open.push(path.get_value()),
            });
        };
        let entry = move |(name, is_folder): (String, bool)| {
            let inner = format!("{}/{name}", path.get_value().trim_end_matches('/'));
            if is_folder { self.folder(inner, name, documents) } else { file(inner, name, documents) }
        };
        let entries = move |names: Names| {
            let remark = match names.len() {
                0 => Some("Empty".to_owned()),
                count => (count > SHOWN_MAX).then(|| format!("{} more: use ls", count - SHOWN_MAX)),
            };
            let remark = remark.map(|words| view! { <li class="remark">{words}</li> });
            view! { <ul>{names.into_iter().take(SHOWN_MAX).map(entry).collect_view()}{remark}</ul> }
        };
        let meaning = match name.as_str() {
            "~" => "Home",
            "/" => "Whole machine",
            _ => "",
        };
        let is_root = name == "/";
        let label = format!("Download {} as an archive", path.get_value());
        view! {
            <li>
                <div class="folder-row">
                    <button type="button" class="branch" aria-expanded=move || is_open.get().to_string() on:click=toggle>
                        <span class="name">{name}" "<span class="meaning">{meaning}</span></span>
                    </button>
                    <button type="button" class="icon-button" title=label.clone() aria-label=label hidden=move || is_root || !is_open.get() on:click=move |_| self.hub.download(path.get_value(), true)>
                        <svg viewBox="0 0 20 20" width="15" height="15" aria-hidden="true">
                            <path d="M10 3v10M6 9l4 4 4-4M4 16.5h12" fill="none" stroke="currentColor" stroke-width="1.6" />
                        </svg>
                    </button>
                </div>
                {move || names.get().map(entries)}
            </li>
        }
        .into_any()
    }
}

fn file(path: String, name: String, documents: Documents) -> AnyView {
    let path = StoredValue::new(path);
    let is_shown = move || documents.open.with(|open| open.as_ref().is_some_and(|open| open.path == path.get_value()));
    view! {
        <li>
            <button type="button" class="leaf" aria-current=move || is_shown().then_some("true") on:click=move |_| documents.show(path.get_value())>
                <span class="name">{name}</span>
                <span class="meaning">{move || if documents.is_edited(&path.get_value()) { "not saved" } else { "" }}</span>
            </button>
        </li>
    }
    .into_any()
}
