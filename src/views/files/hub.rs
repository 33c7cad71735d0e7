//! What the tab and the console share: the exchange with the world, and the state of transfers.

use super::scripts::DroppedNotes;
use crate::base::router::Router;
use crate::link::own_notes::OwnNotes;
use crate::link::world_link::{FilesFacet, Phase};
use leptos::prelude::*;
use protocol::files::{FileAnswer, FileNews, FileQuery, Wanted};
use protocol::{CommandView, Frame, Input, SESSION_LIMITS, ToWorld, objects::Packed};
use std::cell::{Cell, RefCell};
use std::future::poll_fn;
use std::task::{Poll, Waker};

/// The most commands and addresses that are remembered.
const REMEMBERED: usize = 50;

/// The state of the latest transfer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Report {
    /// It runs, and can be canceled.
    Busy,
    /// What has arrived, and a command to continue with.
    Done(String, Option<String>),
    Failed(String),
    /// The question whether [dropped notes](Hub::unconfirmed_notes) may replace stored ones.
    WouldRemoveNotes(String),
}

/// An address that a command has asked for since the cluster was opened.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Address {
    pub wanted: Wanted,
    pub is_fetched: bool,
}

/// A handle that can be copied.
#[derive(Clone, Copy)]
pub struct Hub {
    pub world: FilesFacet,
    pub router: Router,
    pub own_notes: OwnNotes,
    pub report: RwSignal<Option<Report>>,
    /// What a running transfer is doing.
    pub progress: RwSignal<String>,
    /// The addresses that the latest failed command has missed.
    pub offer: RwSignal<Vec<Wanted>>,
    pub addresses: RwSignal<Vec<Address>>,
    /// Incremented when the page has written files.
    pub changes: RwSignal<u32>,
    /// The dropped notes that wait for your answer.
    pub(super) unconfirmed_notes: StoredValue<Option<DroppedNotes>, LocalStorage>,
    commands: RwSignal<Vec<CommandView>>,
    /// See [`protocol::record::LineRecord::submission`].
    latest_submission: StoredValue<Option<usize>>,
    is_download_canceled: StoredValue<bool>,
}

/// A request whose answer a task waits for.
struct Waiting {
    id: u64,
    is_input: bool,
    /// Whether [`Hub::cancel_download`] ends the wait.
    is_download: bool,
    answer: Option<FileNews>,
    waker: Option<Waker>,
}

thread_local! {
    static WAITING: RefCell<Vec<Waiting>> = const { RefCell::new(Vec::new()) };
    static LAST_ID: Cell<u64> = const { Cell::new(0) };
}

impl Hub {
    /// Lets the views below the caller share one hub.
    pub fn provide() {
        let world = FilesFacet::from_context();
        let hub = Self {
            world,
            router: expect_context(),
            own_notes: expect_context(),
            report: RwSignal::default(),
            progress: RwSignal::default(),
            offer: RwSignal::default(),
            addresses: RwSignal::default(),
            changes: RwSignal::default(),
            unconfirmed_notes: StoredValue::new_local(None),
            commands: RwSignal::default(),
            latest_submission: StoredValue::new(None),
            is_download_canceled: StoredValue::new(false),
        };
        Effect::new(move |_| {
            if !world.file_news.with(Vec::is_empty) {
                let mut all = Vec::new();
                world.file_news.update(|news| all = std::mem::take(news));
                all.iter().filter_map(Packed::open).for_each(|news| hub.take(news));
            }
        });
        world.on_frame(move |frame| {
            hub.drop_old_messages(frame);
            if !frame.commands.is_empty() {
                hub.commands.update(|known| {
                    known.extend(frame.commands.iter().cloned());
                    known.drain(..known.len().saturating_sub(REMEMBERED));
                });
            }
        });
        world.on_reset(move || {
            // Your notes belong to no cluster, so the question about them stays.
            if !matches!(hub.report.get_untracked(), Some(Report::WouldRemoveNotes(_))) {
                hub.report.set(None);
            }
            hub.offer.set(Vec::new());
            hub.addresses.set(Vec::new());
            hub.commands.set(Vec::new());
            hub.latest_submission.set_value(None);
            WAITING.take().into_iter().filter_map(|waiting| waiting.waker).for_each(Waker::wake);
        });
        provide_context(hub);
    }

    /// Messages leave with the next command. The Files tab still lists the addresses that commands have missed.
    fn drop_old_messages(self, frame: &Frame) {
        let latest = frame.lines.open().unwrap_or_default().iter().map(|line| line.submission).max();
        if latest <= self.latest_submission.get_value() {
            return;
        }

        self.latest_submission.set_value(latest);
        self.offer.set(Vec::new());
        if matches!(self.report.get_untracked(), Some(Report::Done(..) | Report::Failed(_))) {
            self.report.set(None);
        }
    }

    fn take(self, news: FileNews) {
        let id = match news {
            FileNews::Wanted(wanted) => return self.want(wanted),
            FileNews::Answer { id, .. } => Some(id),
            FileNews::Stored { .. } => None,
        };
        let waker = WAITING.with_borrow_mut(|all| {
            let is_for = |one: &&mut Waiting| id.map_or(one.is_input && one.answer.is_none(), |id| one.id == id);
            let waiting = all.iter_mut().find(is_for)?;
            waiting.answer = Some(news);
            waiting.waker.take()
        });
        waker.into_iter().for_each(Waker::wake);
    }

    fn want(self, wanted: Wanted) {
        if !wanted.is_built_in {
            self.offer.update(|offer| {
                offer.retain(|other| other.command == wanted.command && other.address != wanted.address);
                offer.truncate(REMEMBERED);
                offer.push(wanted.clone());
            });
        }
        self.addresses.update(|all| {
            all.retain(|other| other.wanted.address != wanted.address);
            all.insert(0, Address { wanted, is_fetched: false });
            all.truncate(REMEMBERED);
        });
    }

    /// The line of a recent command, unless the list of commands has shortened it.
    pub fn command(self, id: u64) -> Option<String> {
        let found = self.commands.with_untracked(|all| all.iter().find(|command| command.id == id).cloned());
        found.map(|command| command.text).filter(|text| !text.ends_with('…'))
    }

    /// Sends a message with a new id, and waits for its answer; `None` if the world is not ready, or is replaced.
    async fn request(self, is_download: bool, message: impl FnOnce(u64) -> ToWorld) -> Option<FileNews> {
        if self.world.phase.get_untracked() != Phase::Ready {
            return None;
        }
        LAST_ID.set(LAST_ID.get() + 1);
        let id = LAST_ID.get();
        let message = message(id);
        let is_input = matches!(message, ToWorld::Input(_));
        WAITING.with_borrow_mut(|all| all.push(Waiting { id, is_input, is_download, answer: None, waker: None }));
        self.world.send(&message);
        poll_fn(|context| {
            WAITING.with_borrow_mut(|all| match all.iter().position(|one| one.id == id) {
                None => Poll::Ready(None),
                Some(at) if all[at].answer.is_some() => Poll::Ready(all.remove(at).answer),
                Some(at) => {
                    all[at].waker = Some(context.waker().clone());
                    Poll::Pending
                }
            })
        })
        .await
    }

    /// Asks the world about files.
    pub async fn ask(self, query: FileQuery) -> FileAnswer {
        match self.request(false, |id| ToWorld::Files { id, query: Packed::of(&query) }).await {
            Some(FileNews::Answer { answer, .. }) => answer,
            _ => FileAnswer::Nothing,
        }
    }

    /// The same for a download; `None` if you cancel that before the answer.
    pub async fn ask_for_download(self, query: FileQuery) -> Option<FileAnswer> {
        self.is_download_canceled.set_value(false);
        match self.request(true, |id| ToWorld::Files { id, query: Packed::of(&query) }).await {
            Some(FileNews::Answer { answer, .. }) => Some(answer),
            _ if self.is_download_canceled.get_value() => None,
            _ => Some(FileAnswer::Nothing),
        }
    }

    /// Stops waiting for the content of a download.
    pub fn cancel_download(self) {
        self.is_download_canceled.set_value(true);
        let canceled: Vec<Waiting> = WAITING.with_borrow_mut(|all| all.extract_if(.., |one| one.is_download).collect());
        for waker in canceled.into_iter().filter_map(|one| one.waker) {
            waker.wake();
        }
    }

    /// Gives the world an input with files.
    ///
    /// # Errors
    /// Why nothing has changed, as the end of a sentence.
    pub async fn store(self, input: Input) -> Result<(), String> {
        if self.world.is_elsewhere.get_untracked() {
            self.world.taken_over().await;
        }
        if !self.world.has_room_for(&input) {
            return Err(format!("the stored cluster would be larger than {} MiB", SESSION_LIMITS.bytes >> 20));
        }
        let Some(FileNews::Stored { refusal }) = self.request(false, |_| ToWorld::Input(input)).await else {
            return Err("the cluster is not ready".to_owned());
        };
        self.changes.update(|count| *count += 1);
        refusal.map_or(Ok(()), Err)
    }
}
