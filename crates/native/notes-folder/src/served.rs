//! Gives a server the present state of a folder.
//!
//! It compares the folder's listing whenever a page asks, so it needs no watcher, which network drives and WSL lack.

use crate::listing::Listing;
use crate::{Edition, Error, Folder, Role, pages};
use static_server::Overlay;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tutorial::notes::hosted::{FOLDER, STATUS, Status};

/// An editor saves a file in several steps, which come within this time.
const SETTLING_TIME: Duration = Duration::from_millis(30);
/// How often to wait for that, since a program may write all the time.
const SETTLING_TRIES: usize = 5;

/// A folder that a server adds to a site.
pub struct Served {
    /// The folder of the built site.
    site: PathBuf,
    state: Mutex<State>,
    /// The function that shows a message in the server's terminal.
    report: fn(&str),
}

struct State {
    folder: Folder,
    /// The listing from which the edition was read.
    listing: Listing,
    edition: Edition,
    /// Why the folder has not been read since then.
    problem: Option<String>,
}

impl Served {
    /// Reads the notes for the site in the folder `site`, which need not be built yet.
    ///
    /// # Errors
    /// The errors of [`Folder::open`] and [`Folder::read`].
    pub fn new(notes: &Path, site: &Path, report: fn(&str)) -> Result<Self, Error> {
        let mut folder = Folder::open(notes, Role::Served)?;
        let listing = folder.list()?;
        let edition = folder.read_listed(&listing)?;

        edition.warnings().iter().for_each(|warning| report(warning));
        Ok(Self { site: site.to_owned(), state: Mutex::new(State { folder, listing, edition, problem: None }), report })
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The state after the latest change.
    fn refreshed(&self) -> MutexGuard<'_, State> {
        let mut state = self.state();
        let problem = state.refresh(self.report).err().map(|error| error.to_string());
        if let Some(reason) = problem.as_ref().filter(|_| problem != state.problem) {
            (self.report)(&format!("Your latest change is not shown: {reason}."));
        }
        state.problem = problem;
        state
    }
}

impl State {
    fn refresh(&mut self, report: fn(&str)) -> Result<(), Error> {
        let mut listing = self.folder.list()?;
        if listing == self.listing {
            return Ok(());
        }
        for _ in 0..SETTLING_TRIES {
            std::thread::sleep(SETTLING_TIME);
            if std::mem::replace(&mut listing, self.folder.list()?) == listing {
                break;
            }
        }

        let edition = self.folder.read_listed(&listing)?;
        let known = self.edition.warnings();
        edition.warnings().iter().filter(|warning| !known.contains(warning)).for_each(|warning| report(warning));
        self.listing = listing;
        self.edition = edition;
        Ok(())
    }
}

impl Overlay for Served {
    fn prefix(&self) -> &str {
        FOLDER
    }

    fn first_page(&self) -> String {
        let edition = &self.refreshed().edition;
        edition.hosted.entrance(&edition.library).href
    }

    fn read(&self, address: &str) -> Option<Vec<u8>> {
        if let Some(bytes) = self.state().edition.files.get(address) {
            return Some(bytes.to_vec());
        }

        let State { edition, problem, .. } = &*self.refreshed();
        if address == STATUS {
            let status = Status { revision: edition.hosted.revision.clone(), problem: problem.clone() };
            return serde_json::to_vec(&status).ok();
        }

        let path = edition.library.path_of(address.strip_prefix(FOLDER)?)?;
        let page = pages::template(&self.site).and_then(|template| pages::page(edition, &template, path, None));
        page.inspect_err(|error| (self.report)(&format!("A note cannot be shown: {error}.")))
            .ok()
            .map(String::into_bytes)
    }
}
