//! The picture of etcd's store, with its controls. `picture::store` decides what it shows and says.

use super::decoded::lazy_watched;
use super::fit::fit;
use super::rows::{StoreRows, use_command};
use crate::base::button::{Button, refused_if};
use crate::base::lazy::Lazy;
use crate::base::paint::use_painter;
use crate::base::verbatim::verbatim;
use crate::link::world_link::EtcdFacet;
use crate::views::hooks::in_next_frame;
use calendar::micros::SECOND;
use leptos::{html::Div, prelude::*};
use leptos_use_resize_observer::use_resize_observer;
use picture::store::{Folding, Scene, draw, follow_command, is_unfolded, neighboring_revisions};
use protocol::{KeysQuery, KeysView};
use web_sys::{Element, MouseEvent};

/// How often the time of a lease is drawn, in microseconds of world time.
const LEASE_STEP: u64 = SECOND / 4;

/// How much of the store a picture has.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub enum Extent {
    /// Only what the last command was about.
    Brief,
    #[default]
    AroundCommand,
    AllKeys,
}

/// The world's report, and the picture of it. Each new command takes back what could hide its keys.
pub(super) fn use_store(shown: Signal<bool>, extent: Extent) -> (Memo<KeysView>, Memo<Scene>) {
    let world = EtcdFacet::from_context();
    let query = world.inside.keys_query;
    let report = Memo::new(move |_| world.inside.keys.read().open());
    let keys = Memo::new(move |_| report.get().unwrap_or_default());

    let now = use_lease_time(keys, shown);
    let restore = super::restore::use_restore();
    let scene = Memo::new(move |_| match &*report.read() {
        Some(view) if extent == Extent::AllKeys => Scene::of_all_keys(view, &query.read().prefixes, now.get()),
        Some(view) if extent == Extent::Brief => {
            Scene::new(view, &query.read().prefixes, now.get()).without_bystanders()
        }
        Some(view) if restore.read().is_some() => {
            Scene::new(view, &query.read().prefixes, now.get()).without_restore(view)
        }
        Some(view) => Scene::new(view, &query.read().prefixes, now.get()),
        None => Scene::loading(),
    });

    let command = use_command(keys);
    let step_revision = Memo::new(move |_| {
        let story = world.shown.followed.read();
        page::follow::revision(story.as_ref()?.steps.get(world.playback.at.get())?)
    });
    Effect::new(move |previous: Option<()>| {
        // A memo that nobody reads is never computed, and so never changes.
        command.with(|_| ());
        // Your folders stay open when the panel comes back from a key.
        let kept = if previous.is_some() { query.with_untracked(follow_command) } else { query.get_untracked() };
        let followed = KeysQuery { revision: step_revision.get(), ..kept };
        if query.with_untracked(|query| *query != followed) {
            query.set(followed);
        }
    });
    (keys, scene)
}

/// The store of the open cluster. The world has to report on `keys_query` while it is `shown`.
#[component]
pub fn LiveStore(shown: Signal<bool>, #[prop(optional)] extent: Extent) -> impl IntoView {
    let query = EtcdFacet::from_context().inside.keys_query;
    let (keys, scene) = use_store(shown, extent);

    let sentences = NodeRef::<Div>::new();
    use_painter(sentences, move || shown.get().then(|| draw::sentences(&scene.read())));

    // Where height is scarce, the stylesheet only shows the filters on request.
    let wants_filters = RwSignal::new(false);
    let has_filters = move || wants_filters.get() || query.with(|it| !it.member.is_empty() || !it.prefixes.is_empty());

    view! {
        <div class="store" class:has-filters=has_filters>
            <div class="store-head">
                <div node_ref=sentences></div>
                <Show when=move || keys.read().running>
                    <Revisions keys query />
                </Show>
                <button
                    type="button"
                    class="icon-button store-filter-switch"
                    aria-label="Filter the keys"
                    title="Filter the keys"
                    aria-expanded=move || has_filters().to_string()
                    on:click=move |_| wants_filters.update(|wants| *wants = !*wants)
                >
                    <svg viewBox="0 0 20 20" aria-hidden="true"><path d="M3 5h14M6 10h8M8.5 15h3" /></svg>
                </button>
            </div>
            <Show when=move || extent == Extent::AllKeys fallback=move || view! { <TablesOrWatch keys scene shown /> }>
                <Tables scene shown />
            </Show>
            <Show when=move || !keys.read().member.is_empty()>
                <Filters keys query />
            </Show>
        </div>
    }
}

/// The world time, which stands still while no lease needs it.
pub(super) fn use_lease_time(keys: Memo<KeysView>, shown: Signal<bool>) -> Memo<u64> {
    let clock = EtcdFacet::from_context().clock;
    Memo::new(move |_| match shown.get() && !keys.read().leases.is_empty() {
        true => clock.get().now.next_multiple_of(LEASE_STEP),
        false => 0,
    })
}

/// A running watch on keys of Kubernetes has its events in the place of the tables.
#[component]
pub(super) fn TablesOrWatch(keys: Memo<KeysView>, scene: Memo<Scene>, shown: Signal<bool>) -> impl IntoView {
    let watched = Memo::new(move |_| keys.read().watched.clone());

    view! {
        <Show when=move || watched.read().is_some() fallback=move || view! { <Tables scene shown /> }>
            <Lazy view=move || lazy_watched(watched) />
        </Show>
    }
}

/// The tables, folded to the height of their place.
#[component]
fn Tables(scene: Memo<Scene>, shown: Signal<bool>) -> impl IntoView {
    let world = EtcdFacet::from_context();
    let (query, followed) = (world.inside.keys_query, world.shown.followed);
    let host = NodeRef::<Div>::new();
    let rows = StoreRows::new(world);
    let paint = move |tables: &Element, mut folding: Option<Folding>| {
        let scene = scene.read();
        // Follow leaves out the keys that its step is not about.
        if folding.is_none() && followed.with(Option::is_some) && !scene.foldings().is_empty() {
            folding = Some(Folding::Unmarked(0));
        }
        rows.paint(tables, &scene.to_paint(folding, &query.read()));
    };

    let folding = RwSignal::new(None);
    Effect::new(move || {
        if shown.get()
            && let Some(tables) = host.get()
        {
            paint(&tables, folding.get());
        }
    });

    let size = RwSignal::new((0, 0));
    Effect::new(move || {
        let Some(tables) = host.get().map(Element::from) else { return };
        use_resize_observer(tables.clone(), move |_, _| size.set((tables.client_width(), tables.client_height())));
    });
    // While you browse, the rows stay where they are.
    let is_browsed = StoredValue::new(false);
    let title = Memo::new(move |_| scene.read().title.clone());
    let shape = Memo::new(move |_| (size.get(), scene.read().foldings()));
    Effect::new(move |previous: Option<String>| {
        let (title, ((_, height), foldings)) = (title.get(), shape.get());
        if *query.read() == KeysQuery::default() || previous.as_ref() != Some(&title) {
            is_browsed.set_value(false);
        }

        if let Some(tables) = host.get()
            && height > 0
            && !is_browsed.get_value()
            && !query.with(is_unfolded)
        {
            in_next_frame(move || folding.set(untrack(|| fit(&tables, foldings, |folding| paint(&tables, folding)))));
        }
        title
    });

    let click = move |event: MouseEvent| {
        if rows.click(&event) {
            is_browsed.set_value(true);
        }
    };
    view! { <div class="store-tables" role="group" aria-label="The store" data-one-stop="" tabindex="0" node_ref=host on:click=click></div> }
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
        let refused = refused_if(move || target().is_none(), "The store has no further revision in this direction.");
        view! {
            <Button classes="" title=label refused repeats=true on_press=go attr:aria-label=label>
                <svg viewBox="0 0 20 20" aria-hidden="true"><path d=path /></svg>
            </Button>
        }
    };
    let is_past = move || keys.read().earlier.is_some();

    view! {
        <div class="store-revisions" class:is-past=is_past role="toolbar" aria-label="Revision" data-one-stop="">
            <span aria-hidden="true">"revision"</span>
            {step(0, "Previous revision", "M12 5l-5 5 5 5")}
            <b>{move || keys.with(|keys| keys.earlier.unwrap_or(keys.revision))}</b>
            {step(1, "Next revision", "M8 5l5 5-5 5")}
            <Button
                classes=""
                title="Latest revision"
                refused=refused_if(move || !is_past(), "This is the latest revision.")
                on_press=move |_| show(None)
                attr:aria-label="Latest revision"
            >
                <svg viewBox="0 0 20 20" aria-hidden="true"><path d="M6 5l5 5-5 5M14 5v10" /></svg>
            </Button>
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
    let filter = move |event| {
        let typed = event_target_value(&event).into_bytes();
        query.update(|query| query.prefixes = if typed.is_empty() { Vec::new() } else { vec![typed] });
    };
    let prefix = move || String::from_utf8_lossy(query.read().prefixes.first().map_or(&[], Vec::as_slice)).into_owned();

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
                <input {..verbatim()} type="text" placeholder="any" prop:value=prefix on:input=filter />
            </label>
        </div>
    }
}
