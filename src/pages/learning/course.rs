//! Fetches what the site knows about the content.

use crate::base::{fetch, router::Router};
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
