//! The choice of the files that a link or a shared file takes along.

use crate::link::world_link::Phase;
use crate::views::files::Hub;
use leptos::{prelude::*, task::spawn_local};
use page::sharing::{self, Gap, LoggedFile, Usage};
use page::words::{count, escape_direction};
use protocol::Session;
use protocol::files::{FileAnswer, FileQuery};
use std::collections::BTreeSet;

/// The most files of one usage that get a checkbox of their own.
const LISTED_MAX: usize = 200;
/// The most commands that are named for lacking files, and the most files that are named for one command.
const NAMED_MAX: usize = 3;

/// The files of a session, and which of them stay out; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct FileChoice {
    /// The session as it was when the dialog opened.
    session: StoredValue<Session>,
    /// `None` until the world has told which files a command has used.
    files: RwSignal<Option<Vec<LoggedFile>>>,
    /// The indexes of the files that stay out.
    left_out: RwSignal<BTreeSet<usize>>,
}

impl FileChoice {
    /// Begins with the default choice for the open cluster.
    pub fn new() -> Self {
        let hub: Hub = expect_context();
        let session = StoredValue::new(hub.world.session());
        let choice = Self { session, files: RwSignal::new(None), left_out: RwSignal::default() };

        let files = sharing::logged_files(&session.read_value(), &[]);
        if files.iter().all(LoggedFile::is_saved_or_downloaded) {
            choice.offer(files);
            return choice;
        }

        let ask = move || async move {
            let used = match hub.ask(FileQuery::Used).await {
                FileAnswer::Used(used) => used,
                // A world that has failed cannot tell, so your files stay out.
                _ => Vec::new(),
            };
            if let Some(files) = session.try_with_value(|session| sharing::logged_files(session, &used)) {
                choice.offer(files);
            }
        };
        Effect::new(move |was_asked: Option<bool>| {
            let has_started = matches!(hub.world.phase.get(), Phase::Ready | Phase::Failed { .. } | Phase::Waiting);
            if has_started && was_asked != Some(true) {
                spawn_local(ask());
            }
            has_started || was_asked == Some(true)
        });
        choice
    }

    fn offer(self, files: Vec<LoggedFile>) {
        self.left_out.set((0..files.len()).filter(|index| !files[*index].is_shared_by_default()).collect());
        self.files.set(Some(files));
    }

    /// The session with the chosen files; `None` while they are not known.
    pub fn session(self) -> Option<Session> {
        let files = self.files.read();
        let files = files.as_ref()?;
        let left_out = self.left_out.read();
        Some(sharing::only_with(self.session.get_value(), files, |index| !left_out.contains(&index)))
    }

    /// Whether the file with this [name](LoggedFile::name) goes along.
    pub fn has(self, name: &str) -> bool {
        let index = self.files.read().iter().flatten().position(|file| file.name() == name);
        index.is_some_and(|index| !self.left_out.read().contains(&index))
    }

    fn count_shared(self, indexes: &[usize]) -> usize {
        self.left_out.with(|left_out| indexes.iter().filter(|index| !left_out.contains(index)).count())
    }

    fn set_shared(self, indexes: &[usize], are_shared: bool) {
        let mut left_out = self.left_out.write();
        for index in indexes {
            if are_shared {
                left_out.remove(index);
            } else {
                left_out.insert(*index);
            }
        }
    }
}

/// The checkboxes of a choice; nothing for a session without files.
#[component]
pub fn FileList(choice: FileChoice) -> impl IntoView {
    move || match &*choice.files.read() {
        None => view! { <p class="quiet" role="status">"Checking which files you have used…"</p> }.into_any(),
        Some(files) if files.is_empty() => ().into_any(),
        Some(files) => {
            let groups = [Usage::Saved, Usage::Read, Usage::Downloaded, Usage::Unread, Usage::Private];
            let groups = groups.into_iter().filter_map(|usage| group(choice, files, usage)).collect_view();
            let total = files.len();
            view! {
                <fieldset class="share-files">
                    <legend aria-live="polite">{move || legend(total, choice.left_out.read().len())}</legend>
                    <div class="share-list">{groups}</div>
                </fieldset>
                <Gaps choice />
            }
            .into_any()
        }
    }
}

/// Names the commands that need a file which stays out. Only you can change that, and not the link's reader.
#[component]
fn Gaps(choice: FileChoice) -> impl IntoView {
    let sentences = move || {
        let (files, left_out) = (choice.files.read(), choice.left_out.read());
        let files = files.as_ref()?;
        let gaps = sharing::gaps(left_out.iter().map(|index| &files[*index]));
        let unnamed = gaps.len().saturating_sub(NAMED_MAX);
        let rest =
            (unnamed > 0).then(|| view! { <p>"It also differs for "{count(unnamed as u32, "other command")}"."</p> });
        Some((gaps.iter().take(NAMED_MAX).map(gap_sentence).collect_view(), rest))
    };
    view! { <div class="share-gaps" aria-live="polite">{sentences}</div> }
}

fn gap_sentence(gap: &Gap) -> impl IntoView + use<> {
    let mut files = escape_direction(&gap.files[..gap.files.len().min(NAMED_MAX)].join(", ")).into_owned();
    if gap.files.len() > NAMED_MAX {
        files += &format!(" and {}", count((gap.files.len() - NAMED_MAX) as u32, "other file"));
    }
    let command = escape_direction(gap.command).into_owned();
    view! {
        <p>"The link will differ without "{files}", which this command has read: "<code translate="no">{command}</code></p>
    }
}

fn legend(total: usize, left_out: usize) -> String {
    format!("Files: {} shared, {left_out} left out", total - left_out)
}

fn heading(usage: Usage) -> &'static str {
    match usage {
        Usage::Saved => "Saved in the editor",
        Usage::Read => "Used by a command",
        Usage::Downloaded => "Downloaded for a command",
        Usage::Unread => "Not used, or only searched",
        Usage::Private => "Notes, hidden files and .env files",
    }
}

/// The checkboxes for the files with one usage, below one for all of them; `None` if there are none.
fn group(choice: FileChoice, files: &[LoggedFile], usage: Usage) -> Option<impl IntoView + use<>> {
    let indexes: Vec<usize> = (0..files.len()).filter(|index| files[*index].usage() == usage).collect();
    indexes.first()?;

    let row = |index: &usize| {
        let name = escape_direction(files[*index].name()).into_owned();
        view! { <li><Checkbox choice indexes=vec![*index]><code translate="no">{name}</code></Checkbox></li> }
    };
    let rows = indexes.iter().take(LISTED_MAX).map(row).collect_view();
    let unlisted = indexes.len().saturating_sub(LISTED_MAX);
    let rest = (unlisted > 0)
        .then(|| view! { <li class="quiet">{format!("and {}", count(unlisted as u32, "other file"))}</li> });

    let heading = format!("{} ({})", heading(usage), indexes.len());
    Some(view! {
        <Checkbox choice indexes>{heading}</Checkbox>
        <ul>{rows}{rest}</ul>
    })
}

#[component]
fn Checkbox(choice: FileChoice, indexes: Vec<usize>, children: Children) -> impl IntoView {
    let total = indexes.len();
    let indexes = StoredValue::new(indexes);
    let shared = Memo::new(move |_| choice.count_shared(&indexes.read_value()));

    view! {
        <label class="share-choice">
            <input
                type="checkbox"
                prop:checked=move || shared.get() == total
                prop:indeterminate=move || (1..total).contains(&shared.get())
                on:change=move |event| choice.set_shared(&indexes.read_value(), event_target_checked(&event))
            />
            {children()}
        </label>
    }
}
