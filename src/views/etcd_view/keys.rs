//! The picture of etcd's store, with its controls. `picture::store` decides what it shows and says.

use crate::base::{dom, paint::use_painter};
use crate::link::world_link::EtcdFacet;
use crate::views::hooks::in_next_frame;
use calendar::micros::SECOND;
use leptos::{html::Div, prelude::*};
use picture::store::{Scene, draw, follow_command, neighboring_revisions};
use protocol::{KeysQuery, KeysView};
use web_sys::{Element, MouseEvent};

/// How often the time of a lease is drawn, in microseconds of world time.
const LEASE_STEP: u64 = SECOND / 4;

/// The store of the open cluster. The world has to report on `keys_query` while it is `shown`.
#[component]
pub fn LiveStore(shown: Signal<bool>) -> impl IntoView {
    let world = EtcdFacet::from_context();
    let query = world.inside.keys_query;
    let report = Memo::new(move |_| world.inside.keys.read().open());
    let keys = Memo::new(move |_| report.get().unwrap_or_default());

    let now = Memo::new(move |_| match shown.get() && !keys.read().leases.is_empty() {
        true => world.clock.get().now.next_multiple_of(LEASE_STEP),
        false => 0,
    });
    let restore = super::restore::use_restore();
    let scene = Memo::new(move |_| match &*report.read() {
        Some(view) if restore.read().is_some() => {
            Scene::new(view, &query.read().prefix, now.get()).without_restore(view)
        }
        Some(view) => Scene::new(view, &query.read().prefix, now.get()),
        None => Scene::loading(),
    });

    let sentences = NodeRef::<Div>::new();
    let tables = NodeRef::<Div>::new();
    use_painter(sentences, move || shown.get().then(|| draw::sentences(&scene.read())));
    let painted = use_painter(tables, move || shown.get().then(|| draw::tables(&scene.read(), Some(&keys.read()))));
    let click = move |event: MouseEvent| {
        if let Some(press) = painted.pressed(&event) {
            query.update(|query| press.apply(query));
        }
    };

    let command = Memo::new(move |_| keys.read().command.as_ref().map(|command| command.id));
    Effect::new(move || {
        // A memo that nobody reads is never computed, and so never changes.
        command.with(|_| ());
        let followed = query.with_untracked(follow_command);
        if query.with_untracked(|query| *query != followed) {
            query.set(followed);
        }
    });
    let title = Memo::new(move |_| scene.read().title.clone());
    scroll_to_marks(tables, move || title.with(|_| ()));

    view! {
        <div class="store">
            <div class="store-head">
                <div node_ref=sentences></div>
                <Show when=move || keys.read().running>
                    <Revisions keys query />
                </Show>
            </div>
            <div class="store-tables" role="group" aria-label="The store" tabindex="0" node_ref=tables on:click=click></div>
            <Show when=move || !keys.read().member.is_empty()>
                <Filters keys query />
            </Show>
        </div>
    }
}

/// A store that no longer changes, without controls.
#[component]
pub fn StillStore(scene: Memo<Option<Scene>>) -> impl IntoView {
    let sentences = NodeRef::<Div>::new();
    let tables = NodeRef::<Div>::new();
    use_painter(sentences, move || scene.read().as_ref().map(draw::sentences));
    use_painter(tables, move || scene.read().as_ref().map(|scene| draw::tables(scene, None)));
    scroll_to_marks(tables, move || scene.track());

    view! {
        <div class="store">
            <div class="store-head"><div node_ref=sentences></div></div>
            <div class="store-tables" role="group" aria-label="The store" tabindex="0" node_ref=tables></div>
        </div>
    }
}

/// After each change, scrolls the tables, and nothing around them, until their first marked row is in sight.
fn scroll_to_marks(tables: NodeRef<Div>, changes: impl Fn() + 'static) {
    Effect::new(move || {
        changes();
        if let Some(tables) = tables.get() {
            in_next_frame(move || scroll_to_first_mark(&tables));
        }
    });
}

fn scroll_to_first_mark(tables: &Element) {
    let frame = tables.get_bounding_client_rect();
    tables.set_scroll_top(0);

    let marked = dom::query(tables, ":is(tr, ol)[data-mark]").map(|row| row.get_bounding_client_rect());
    if let Some(row) = marked.filter(|row| row.bottom() + row.height() > frame.bottom()) {
        tables.scroll_by_with_x_and_y(0.0, row.top() - frame.top() - frame.height() / 4.0);
    }
}

/// The buttons that step through the revisions.
#[component]
fn Revisions(keys: Memo<KeysView>, query: RwSignal<KeysQuery>) -> impl IntoView {
    let show = move |revision: Option<i64>| query.update(|query| query.revision = revision);
    let step = move |index: usize, label: &'static str, path: &'static str| {
        let target = move || neighboring_revisions(&keys.read())[index];
        let go = move |_| {
            if let Some(revision) = target() {
                show(Some(revision).filter(|revision| *revision < keys.read().revision));
            }
        };
        view! {
            <button type="button" aria-label=label title=label aria-disabled=move || target().is_none().to_string() on:click=go>
                <svg viewBox="0 0 20 20" aria-hidden="true"><path d=path /></svg>
            </button>
        }
    };
    let is_past = move || keys.read().earlier.is_some();

    view! {
        <div class="store-revisions" class:is-past=is_past role="group" aria-label="Revision">
            <span aria-hidden="true">"revision"</span>
            {step(0, "Previous revision", "M12 5l-5 5 5 5")}
            <b>{move || keys.with(|keys| keys.earlier.unwrap_or(keys.revision))}</b>
            {step(1, "Next revision", "M8 5l5 5-5 5")}
            <button
                type="button"
                aria-label="Latest revision"
                title="Latest revision"
                aria-disabled=move || (!is_past()).to_string()
                on:click=move |_| show(None)
            >
                <svg viewBox="0 0 20 20" aria-hidden="true"><path d="M6 5l5 5-5 5M14 5v10" /></svg>
            </button>
        </div>
    }
}

/// The choice of the member and of a prefix.
#[component]
fn Filters(keys: Memo<KeysView>, query: RwSignal<KeysQuery>) -> impl IntoView {
    let world = EtcdFacet::from_context();
    let names = Memo::new(move |_| world.members.read().iter().map(|member| member.name.clone()).collect::<Vec<_>>());
    let option = move |name: String| {
        let text = name.clone();
        view! { <option prop:selected=move || query.read().member == name>{text}</option> }
    };
    let is_automatic = move || query.read().member.is_empty();
    let automatic =
        move || if is_automatic() { format!("{} (automatic)", keys.read().member) } else { "automatic".into() };

    let choose = move |event| query.update(|query| query.member = event_target_value(&event));
    let filter = move |event| query.update(|query| query.prefix = event_target_value(&event).into_bytes());
    let prefix = move || String::from_utf8_lossy(&query.read().prefix).into_owned();

    view! {
        <div class="store-filters">
            <label>
                "Store of "
                <select translate="no" on:change=choose>
                    <option value="" prop:selected=is_automatic>{automatic}</option>
                    <For each=move || names.get() key=String::clone children=option />
                </select>
            </label>
            <label>
                "Keys that begin with "
                <input type="text" placeholder="any" autocomplete="off" spellcheck="false" prop:value=prefix on:input=filter />
            </label>
        </div>
    }
}
