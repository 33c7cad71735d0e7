//! Reads the stored notes, and fetches the site's folder.

use super::{Notes, OwnNotes, notes::Pacer};
use crate::base::{fetch, lazy::wasm_split};
use crate::link::{catalog::Loaded, store};
use gloo_timers::future::TimeoutFuture;
use leptos::{prelude::*, task::spawn_local};
use std::{collections::BTreeSet, pin::Pin, sync::Arc};
use tutorial::notes::hosted::{Hosted, Role, STATUS, Status, TEXTS};
use tutorial::notes::{Library, references::References};
use wasm_split_helpers::SplitLoaderError;

/// The key with which a tab remembers that its server has a folder.
pub const SERVED: &str = "kubarium.served-folder";
/// The pause between two questions to that server, and the one after it has not answered.
const POLL_INTERVAL_MS: u32 = 200;
const RETRY_INTERVAL_MS: u32 = 3_000;

#[wasm_split(author, fallible)]
pub(super) fn start_stored(own: OwnNotes) -> Result<(), SplitLoaderError> {
    spawn_local(async move {
        let revision = store::get().notes_revision();
        let bundles = store::get().notes().await;
        // A later change has begun another reading.
        if revision != store::get().notes_revision() {
            return;
        }
        if !matches!(&*own.stored.read_untracked(), Loaded::Here(notes) if notes.revision == revision) {
            own.stored.set(match bundles {
                Ok(bundles) => Loaded::Here(Arc::new(Notes::stored(bundles, revision))),
                Err(trouble) => Loaded::Failed(trouble.into()),
            });
        }
    });
    Ok(())
}

#[wasm_split(author, fallible)]
pub(super) fn start_hosted(own: OwnNotes) -> Result<(), SplitLoaderError> {
    spawn_local(async move {
        let fetched = fetch_folder(own).await;
        let is_served = matches!(fetched, Ok(Role::Served));
        store::set_scratch(SERVED, if is_served { "yes" } else { "" });

        match fetched {
            Err(reason) => own.fail_hosted(reason),
            Ok(Role::Served) => follow_server(own).await,
            Ok(Role::Published | Role::BesideLessons) => {}
        }
    });
    Ok(())
}

type Finding = Pin<Box<dyn Future<Output = BTreeSet<String>>>>;

/// Finds out which of these paths the notes show or link to. Each note is a path and its text.
#[wasm_split(author, fallible)]
pub(crate) fn find_used(notes: Vec<(String, String)>, paths: Vec<String>) -> Result<Finding, SplitLoaderError> {
    Ok(Box::pin(async move {
        let (library, mut used, mut pacer) = (Library::new(paths), BTreeSet::new(), Pacer::start());
        for (path, text) in notes {
            for link in References::of_note(&path, &text).links {
                used.extend(link.target.found(&path, &library).map(str::to_owned));
                used.extend(link.target.spelled(&path));
            }
            pacer.breathe().await;
        }
        used
    }))
}

async fn fetch_folder(own: OwnNotes) -> Result<Role, String> {
    let text = fetch::text(&own.router.asset(TEXTS)).await?;
    let hosted: Hosted = serde_json::from_str(&text).map_err(|_| "the site has been updated, so reload it")?;
    let role = hosted.role;

    let notes = Notes::hosted(hosted);
    own.entrance.set(notes.hosted.as_ref().map(|hosted| hosted.entrance(&notes.library)));
    own.hosted.set(Loaded::Here(Arc::new(notes)));
    Ok(role)
}

async fn follow_server(own: OwnNotes) {
    loop {
        TimeoutFuture::new(POLL_INTERVAL_MS).await;
        if document().hidden() {
            continue;
        }

        let checked = check_server(own).await;
        let problem = checked.clone().unwrap_or_else(|_| Some("the server of your folder does not answer".to_owned()));
        if *own.problem.read_untracked() != problem {
            own.problem.set(problem);
        }
        if checked.is_err() {
            TimeoutFuture::new(RETRY_INTERVAL_MS).await;
        }
    }
}

/// Fetches the folder if it has changed, and returns the server's own problem with it.
async fn check_server(own: OwnNotes) -> Result<Option<String>, String> {
    let text = fetch::text(&own.router.asset(STATUS)).await?;
    let status: Status = serde_json::from_str(&text).map_err(|error| error.to_string())?;

    if !matches!(&*own.hosted.read_untracked(), Loaded::Here(notes) if notes.revision == status.revision) {
        fetch_folder(own).await?;
    }
    Ok(status.problem)
}
