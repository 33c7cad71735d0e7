//! An object in etcd as YAML, and the events of a running watch.

use crate::base::button::is_second_click;
use crate::base::layout::Layout;
use crate::base::lazy::{LazyView, wasm_split};
use crate::base::paint::{takes_as_press, use_painter};
use crate::base::shown::{Closeup, ShownEvent};
use crate::link::world_link::InsidesFacet;
use crate::views::{
    closeup::{CloseupFrame, read_key},
    hooks::follow_newest_row,
};
use leptos::{either::Either, html, prelude::*};
use picture::insides::{self, Action};
use protocol::ToWorld;
use protocol::decisions::Revisions;
use protocol::objects::Packed;
use protocol::writes::{KeyVersion, Undecodable};

#[wasm_split(insides, fallible)]
pub(crate) fn lazy_decoded(version: KeyVersion) -> LazyView {
    Ok(ViewFn::from(move || view! { <Decoded version=version.clone() /> }))
}

#[component]
fn Decoded(version: KeyVersion) -> impl IntoView {
    let world = InsidesFacet::from_context();
    world.send(&ToWorld::Decode(Packed::of(&version)));

    let title = format!("{} at revision {}", version.key, version.revision);
    let yaml =
        Memo::new(move |_| Some(world.inside.decoded.read().as_ref()?.open().filter(|it| it.version == version)?.yaml));
    let remark = |words: &'static str| Either::Right(view! { <p class="quiet" role="status">{words}</p> });
    let content = move || match yaml.get() {
        Some(Ok(yaml)) => Either::Left(view! {
            <p class="quiet">
                "This is the value of the key, decoded, and without its managedFields. "
                "It has no resourceVersion, because the API server fills that in from the revision."
            </p>
            <pre class="decoded" translate="no">{yaml}</pre>
        }),
        Some(Err(Undecodable::Encrypted)) => remark("The value is encrypted. Only the API server can read it."),
        Some(Err(Undecodable::NotAnObject)) => remark("The value is not an object of Kubernetes."),
        Some(Err(Undecodable::Gone)) => {
            remark("This version of the key is gone. Read the key again to see its latest.")
        }
        None => remark("Decoding the value…"),
    };

    view! { <CloseupFrame title>{content}</CloseupFrame> }
}

#[wasm_split(insides, fallible)]
pub(crate) fn lazy_watched(watched: Memo<Option<Box<Revisions>>>) -> LazyView {
    Ok(ViewFn::from(move || view! { <Watched watched /> }))
}

/// A row for each event that your watch has printed.
#[component]
fn Watched(watched: Memo<Option<Box<Revisions>>>) -> impl IntoView {
    let world = InsidesFacet::from_context();
    let layout: Layout = expect_context();
    let selection = RwSignal::new(None::<String>);

    let host = NodeRef::<html::Div>::new();
    let painted =
        use_painter(host, move || Some(vec![insides::watch(watched.read().as_ref()?, selection.read().as_deref())]));
    follow_newest_row(host, Memo::new(move |_| Some(watched.read().as_ref()?.table.other_count)).into());

    let press = move |event: &web_sys::Event| match painted.pressed(event) {
        Some(Action::Select(id)) => selection.set(Some(id)),
        Some(Action::Decode(version)) => world.shown.open(Closeup::Decoded(version)),
        Some(Action::Enter(target)) => world.shown.send(ShownEvent::InsideEntered(target)),
        Some(Action::Read(_)) if is_second_click(event) => {}
        Some(Action::Read(reading)) => read_key(world, layout, reading),
        Some(action) => {
            let selection = action.selection(&world.kubernetes.read_untracked());
            selection.into_iter().for_each(|selection| world.shown.send(ShownEvent::Clicked(selection)));
        }
        None => {}
    };

    view! {
        <div
            class="watched"
            node_ref=host
            on:click=move |event| press(&event)
            on:keydown=move |event| if takes_as_press(&event) { press(&event) }
        ></div>
    }
}
