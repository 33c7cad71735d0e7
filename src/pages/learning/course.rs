//! Fetches what the site knows about the content, and tells when the progress in it changes.

use crate::base::{fetch, router::Router};
use crate::link::store;
use leptos::prelude::*;
use page::track::Course;
use std::sync::Arc;

/// The course; `None` if its files cannot be fetched.
pub fn use_course() -> LocalResource<Option<Arc<Course>>> {
    let router: Router = expect_context();

    LocalResource::new(move || async move {
        let tracks = fetch::text(&router.asset("content/pages/tracks.txt")).await.ok()?;
        let syllabus = fetch::text(&router.asset("content/today.txt")).await.ok()?;
        Course::read(&tracks, &syllabus).map(Arc::new)
    })
}

/// Notifies its readers when another tab or an import may have changed the learner's progress.
pub fn use_progress_changes() -> Trigger {
    let changes = Trigger::new();
    store::watch(move || changes.notify());
    changes
}
