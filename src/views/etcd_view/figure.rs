//! etcd beside a lesson: the store or the members, whole and without filters.

use super::fit::fit_whole;
use super::keys::use_lease_time;
use super::raft::MembersFigure;
use super::restore::{Chain, use_restore};
use super::rows::{StoreRows, use_command};
use crate::base::layout::{ClusterView, Layout};
use crate::base::paint::use_painter;
use crate::link::world_link::EtcdFacet;
use crate::views::hooks::in_next_frame;
use leptos::{html::Div, prelude::*};
use leptos_use_resize_observer::use_resize_observer;
use lesson::spotlight::Cast;
use picture::selecting::marked;
use picture::store::figure::{self, Topic};
use picture::store::{Folding, Scene, draw, follow_command, is_unfolded};
use protocol::KeysQuery;
use web_sys::{Element, MouseEvent};

#[component]
pub(super) fn EtcdFigure(shown: Signal<bool>, cast: Memo<Cast>) -> impl IntoView {
    let world = EtcdFacet::from_context();
    let layout: Layout = expect_context();
    // The messages that you follow run between the members.
    let is_following = move || world.shown.followed.read().is_some();
    let has_store = move || layout.shown.view.get() == ClusterView::Keys && !is_following();

    view! {
        <div class="etcd-figure" class:is-following=is_following>
            <Show when=has_store fallback=move || view! { <MembersFigure shown cast /> }>
                <StoreFigure shown cast />
            </Show>
            <super::cash_register::CashRegister />
        </div>
    }
}

#[component]
fn StoreFigure(shown: Signal<bool>, cast: Memo<Cast>) -> impl IntoView {
    let world = EtcdFacet::from_context();
    let report = Memo::new(move |_| world.inside.keys.read().open());
    let keys = Memo::new(move |_| report.get().unwrap_or_default());
    let now = use_lease_time(keys, shown);
    let restore = use_restore();

    let topic = Memo::new(move |_| Topic::of(&keys.read(), restore.get()));
    let query = Memo::new(move |_| figure::query(&cast.read(), &topic.read()));
    let asked = world.inside.keys_query;
    let command = use_command(keys);
    // What you have unfolded stays until the next command or subject.
    Effect::new(move || {
        command.with(|_| ());
        query.with(|_| ());
        if shown.get() {
            asked.update(|asked| *asked = follow_command(asked));
        }
    });
    Effect::new(move || {
        let KeysQuery { folders, more_keys, key, more_versions, .. } = asked.get();
        let wanted = KeysQuery { folders, more_keys, key, more_versions, ..query.get() };
        if shown.get() && asked.get() != wanted {
            asked.set(wanted);
        }
    });
    // The author's prefixes are not a search of yours, which would never be folded.
    let opened = Memo::new(move |_| KeysQuery { prefixes: Vec::new(), ..asked.get() });
    on_cleanup(move || _ = asked.try_set(KeysQuery::default()));

    let scene = Memo::new(move |_| match &*report.read() {
        Some(view) => figure::scene(view, &topic.read(), &cast.read(), &opened.read(), now.get()),
        None => Scene::loading(),
    });
    let (frame, sentences, label) = (NodeRef::<Div>::new(), NodeRef::<Div>::new(), NodeRef::<Div>::new());
    use_painter(sentences, move || Some(draw::sentences(&scene.read())));

    let painted = use_painter(label, move || {
        let label = figure::label(report.read().as_ref()?, &query.read().prefixes);
        let selected = world.shown.part.get();
        Some(marked(label, &|member| Some(selected.as_ref() == Some(member))))
    });
    let select = move |event: MouseEvent| {
        if let Some(member) = painted.pressed(&event) {
            world.shown.click(member);
        }
    };
    let settings = move || if let Topic::Settings(chain) = topic.get() { Some(chain) } else { None };

    view! {
        {move || settings().map(|chain| view! { <Chain chain /> })}
        <div
            class="store"
            class:is-stopped=move || !keys.read().running
            class:is-bare=move || !figure::has_box(&scene.read())
            hidden=move || settings().is_some()
            node_ref=frame
        >
            <div node_ref=sentences></div>
            <div class="store-label" node_ref=label on:click=select></div>
            <WholeTables scene opened frame />
        </div>
    }
}

/// The tables, folded until they fit into what their `frame` has left. What you unfold scrolls.
#[component]
fn WholeTables(scene: Memo<Scene>, opened: Memo<KeysQuery>, frame: NodeRef<Div>) -> impl IntoView {
    let host = NodeRef::<Div>::new();
    let rows = StoreRows::new(EtcdFacet::from_context());
    let scrolls = Memo::new(move |_| opened.with(is_unfolded));
    let paint = move |tables: &Element, folding: Option<Folding>| {
        rows.paint(tables, &scene.read().to_paint(folding, &opened.read()));
    };

    let folding = RwSignal::new(None);
    Effect::new(move || {
        if let Some(tables) = host.get() {
            paint(&tables, folding.get());
        }
    });

    let resized = Trigger::new();
    Effect::new(move || {
        for element in [frame.get(), host.get()].into_iter().flatten() {
            use_resize_observer(Element::from(element), move |_, _| resized.notify());
        }
    });

    // Fitting takes several layouts, which the countdown of a lease is not worth.
    let shape = Memo::new(move |_| scene.with(|it| (it.title.clone(), it.details.clone(), it.foldings_to_fit())));
    Effect::new(move || {
        resized.track();
        let (_, _, foldings) = shape.get();
        if let Some(tables) = host.get().filter(|_| !scrolls.get()) {
            in_next_frame(move || {
                folding.set(untrack(|| fit_whole(&tables, foldings, |folding| paint(&tables, folding))));
            });
        }
    });

    let click = move |event| _ = rows.click(&event);
    view! { <div class="store-tables" class:scrolls=scrolls role="group" aria-label="The store" data-one-stop="" node_ref=host on:click=click></div> }
}
