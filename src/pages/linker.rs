//! The code behind the views of `base::parts`.
//!
//! `#[wasm_split]` marks where a part begins, and `cargo xtask` cuts the site's module there after it has been linked
//! (`xtask/src/split.rs`). The views may only be referenced here: any other reference would add their code to the first
//! load.

use crate::base::parts::{Author, Dialog, Linker, Part, View};
use crate::pages::{author, notes::search, practice, shelf};
use crate::views::{
    console::{FullScreen, waterfall},
    diagram,
    etcd_view::EtcdView,
    files, insides, new_cluster,
    objects::{Figures, Objects},
    panel, share, story, timeline,
};
use leptos::prelude::*;
use std::future::Future;
use std::pin::pin;
use std::task::{Context, Poll, Waker};
use wasm_split_helpers::{SplitLoaderError, wasm_split};

pub const LINKER: Linker = Linker { fetch: |part| Box::pin(fetch(part)), build };

async fn fetch(part: Part) -> bool {
    let fetched = match part {
        Part::Author => fetch_author().await,
        Part::Insides => fetch_insides().await,
        Part::Picture => fetch_picture().await,
        Part::Stories => fetch_stories().await,
        Part::Timeline => fetch_timeline().await,
        Part::Views => fetch_views().await,
    };
    fetched.is_ok()
}

fn build(view: View) -> Option<AnyView> {
    let built = match view {
        View::Author(view) => at_once(build_author(view)),
        View::Diagram(shown) => at_once(build_picture(shown)),
        View::Inside | View::InsideFigures(_) => at_once(build_inside(view)),
        View::Captions | View::Etcd(..) | View::EtcdChoices => at_once(build_story(view)),
        View::Timeline => at_once(build_timeline()),
        other => at_once(build_view(other)),
    };
    built?.ok()
}

#[wasm_split(picture, preload(fetch_picture), fallible)]
fn build_picture(shown: Signal<bool>) -> Result<AnyView, SplitLoaderError> {
    Ok(view! { <diagram::Diagram shown=shown /> }.into_any())
}

#[wasm_split(insides, preload(fetch_insides), fallible)]
fn build_inside(view: View) -> Result<AnyView, SplitLoaderError> {
    Ok(match view {
        View::InsideFigures(body) => view! { <insides::InsideFigures body /> }.into_any(),
        _ => view! { <insides::Insides /> }.into_any(),
    })
}

#[wasm_split(stories, preload(fetch_stories), fallible)]
fn build_story(view: View) -> Result<AnyView, SplitLoaderError> {
    Ok(match view {
        View::Etcd(shown, query, only) => view! { <EtcdView shown=shown query=query only=only /> }.into_any(),
        View::EtcdChoices => view! { <crate::views::etcd_page::Choices /> }.into_any(),
        _ => view! { <crate::views::breakage::Captions /> }.into_any(),
    })
}

#[wasm_split(timeline, preload(fetch_timeline), fallible)]
fn build_timeline() -> Result<AnyView, SplitLoaderError> {
    Ok(view! { <timeline::Bar /> }.into_any())
}

#[wasm_split(author, preload(fetch_author), fallible)]
fn build_author(view: Author) -> Result<AnyView, SplitLoaderError> {
    Ok(match view {
        Author::Editor => view! { <author::Write /> }.into_any(),
        Author::ForeignLab => view! { <author::ForeignLab /> }.into_any(),
    })
}

#[wasm_split(views, preload(fetch_views), fallible)]
fn build_view(view: View) -> Result<AnyView, SplitLoaderError> {
    Ok(match view {
        // These have parts of their own.
        View::Diagram(_) | View::Author(_) | View::Inside | View::InsideFigures(_) | View::Timeline => ().into_any(),
        View::Captions | View::Etcd(..) | View::EtcdChoices => ().into_any(),
        View::Remote => view! { <author::Remote /> }.into_any(),
        View::Objects(shown) => view! { <Objects shown=shown only=Vec::new() /> }.into_any(),
        View::Figures(body) => view! { <Figures body=body /> }.into_any(),
        View::Files(shown) => view! { <files::Files shown=shown /> }.into_any(),
        View::Transfers => view! { <files::Transfers /> }.into_any(),
        View::Help => view! { <crate::views::console::Help /> }.into_any(),
        View::Panel(name) => view! { <panel::Open name=name /> }.into_any(),
        View::Trace(waterfall) => view! { <waterfall::Tree waterfall=waterfall /> }.into_any(),
        View::Drawer(is_open) => view! { <timeline::Drawer is_open /> }.into_any(),
        View::Arrow(index) => view! { <diagram::ArrowCard index /> }.into_any(),
        View::Incidents => view! { <practice::incidents::Page /> }.into_any(),
        View::Replay(story) => view! { <story::Replay story=story /> }.into_any(),
        View::LabControls => view! { <practice::LabControls /> }.into_any(),
        View::Labs => view! { <practice::List /> }.into_any(),
        View::Exam => view! { <practice::exam::Page /> }.into_any(),
        View::ExamBar => view! { <practice::exam::Bar /> }.into_any(),
        View::Dialog(Dialog::Search) => view! { <search::Search /> }.into_any(),
        View::Dialog(Dialog::Report) => view! { <crate::views::report::ReportDialog /> }.into_any(),
        View::Dialog(Dialog::Share) => view! { <share::Share /> }.into_any(),
        View::Dialog(Dialog::Clusters) => view! { <shelf::Clusters /> }.into_any(),
        View::Dialog(Dialog::NewCluster) => {
            new_cluster::ask();
            ().into_any()
        }
        View::Terminal(drawn) => view! { <FullScreen drawn=drawn /> }.into_any(),
    })
}

/// The result of a future that is ready. Functions in a loaded part return at once.
fn at_once<T>(future: impl Future<Output = T>) -> Option<T> {
    match pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(value) => Some(value),
        Poll::Pending => None,
    }
}
