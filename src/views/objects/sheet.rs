//! Arranges the cards. A namespace has a row for each application: where requests come from, its Services, its workloads
//! with their pods, and what these use. Applications that call each other form a chain instead, with a column for each tier.

use super::card::{AnyCard, Cards, Look};
use super::{Controls, figure::Name, rollout::Rollout};
use crate::base::dom;
use crate::views::{hooks::in_next_frame, player::SaveMenu, rows::Rows};
use leptos::{either::Either, html, prelude::*};
use protocol::objects::{App, Card, Health, ObjectsView, PodGroup, Space, Workload};

const ONLY_ETCD: &str =
    "This cluster has no Kubernetes, so it has no objects. Start a new cluster with Kubernetes to see them.";
const NO_OBJECTS: &str = "This view reads the objects from etcd, which is either stopped or has none yet. \
    If it is stopped, its disk still has them: select etcd in the diagram to start it.";
const STALE: &str =
    "etcd is not running. These are the objects that it had last. Select etcd in the diagram to start it.";

/// The chain that an application is part of.
pub(super) fn chain_of(app: &App) -> Option<u64> {
    app.tier.map(|tier| tier.chain)
}

/// A part of a value, which only notifies its readers if that part changes.
fn select<T, Part>(whole: Memo<T>, part: fn(&T) -> Part) -> Memo<Part>
where
    T: Send + Sync + 'static,
    Part: PartialEq + Send + Sync + 'static,
{
    Memo::new(move |_| whole.with(part))
}

/// The contents of the view.
#[component]
pub(super) fn Sheet(
    /// `None` until the world has reported.
    objects: Memo<Option<ObjectsView>>,
    /// The first object of a figure.
    named: Option<Name>,
    has_only_etcd: Memo<bool>,
    controls: Controls,
    host: NodeRef<html::Div>,
    /// Fits the lines to the places of the cards.
    #[prop(into)]
    on_resize: Callback<()>,
) -> impl IntoView {
    let spaces = select(objects, |view| view.as_ref().map_or_else(Vec::new, |view| view.spaces.clone()));
    let is_empty = select(spaces, Vec::is_empty);
    let has_cards = select(spaces, |spaces| spaces.iter().any(|space| space.cards().next().is_some()));
    let more = select(objects, |view| view.as_ref().map_or(0, |view| view.more));
    let has_report = select(objects, Option::is_some);

    let absence = move || match named.as_ref().and_then(|named| named.split_once('/')) {
        Some((kind, name)) => Some(Either::Left(view! {
            <p class="object-note">
                {format!("Your cluster does not have the {kind} ")}
                <code>{name.to_owned()}</code>
                " now. Run the commands above to see it here."
            </p>
        })),
        None if has_only_etcd.get() => Some(Either::Right(note(ONLY_ETCD.into()))),
        None => has_report.get().then(|| Either::Right(note(NO_OBJECTS.into()))),
    };

    let pane = move || host.get_untracked()?.closest(".object-pane").ok()?;

    view! {
        <Show when=move || !is_empty.get() && !has_only_etcd.get() fallback=move || absence.clone()>
            {move || controls.is_stale.get().then(|| note(STALE.into()))}
            <Rows each=move || spaces.get() key=|space: &Space| space.name.clone() let:space>
                <Namespace space controls />
            </Rows>
            {move || (more.get() > 0).then(|| note(format!("There is no room for {} more namespaces.", more.get())))}
            <Show when=move || has_cards.get()>
                <div class="object-save"><SaveMenu picture=pane subject="objects" on_resize /></div>
            </Show>
        </Show>
    }
}

fn note(words: String) -> impl IntoView {
    view! { <p class="object-note">{words}</p> }
}

fn class_of_space(space: &Space) -> String {
    let rows = || space.apps.iter().filter(|app| app.tier.is_none());
    let has_front = rows().any(|app| !app.entries.is_empty() || !app.services.is_empty());
    let has_uses = rows().flat_map(|app| &app.workloads).any(|workload| !workload.uses.is_empty());

    let classes = [
        (true, "object-space"),
        (space.is_open, " is-open"),
        (has_front, " has-front"),
        (has_uses, " has-uses"),
        (space.cards().next().is_none(), " is-empty"),
    ];
    classes.into_iter().filter_map(|(is_so, class)| is_so.then_some(class)).collect()
}

#[component]
fn Namespace(space: Memo<Space>, controls: Controls) -> impl IntoView {
    let name = space.read_untracked().name.clone();
    let kind = if name.is_empty() { "Cluster-wide, in no namespace" } else { "Namespace" };

    let class = select(space, class_of_space);
    let more = select(space, |space| space.more);
    let shelf = select(space, |space| space.shelf.clone());
    let is_unused =
        select(space, |space| space.is_open && space.more == 0 && space.apps.is_empty() && space.shelf.is_empty());

    // Each is a single application, or the applications of a chain.
    let blocks = move || {
        let space = space.read();
        let blocks = space.apps.chunk_by(|one, next| chain_of(one).is_some() && chain_of(one) == chain_of(next));
        blocks.map(<[App]>::to_vec).collect()
    };
    let block = move |apps: Memo<Vec<App>>| match chain_of(&apps.get_untracked()[0]) {
        Some(_) => Either::Left(view! { <Chain apps controls /> }),
        None => Either::Right(
            view! { <Application class="object-app" app=select(apps, |apps| apps[0].clone()) controls /> },
        ),
    };
    let toggle = move |_| {
        let Space { name, is_open, .. } = space.get_untracked();
        controls.set_open(name, !is_open);
    };

    // The world sends the contents later, and only then is there anything to scroll to.
    let head = NodeRef::<html::Button>::new();
    let is_open = select(space, |space| space.is_open);
    Effect::new(move || {
        let pressed = head.get_untracked().filter(|head| head.matches(":focus, :hover") == Ok(true));
        if let (true, Some(head)) = (is_open.get(), pressed) {
            in_next_frame(move || dom::keep_in_sight(&head));
        }
    });

    view! {
        <div class=class>
            <button
                type="button"
                class="object-stop object-space-head"
                tabindex="-1"
                aria-expanded=move || space.read().is_open.to_string()
                node_ref=head
                on:click=toggle
            >
                <span class="object-kind">{kind}</span>
                <span class="object-name">{(!name.is_empty()).then_some(name)}</span>
                <span class="object-facts">{move || space.read().summary.clone()}</span>
            </button>
            <Rows each=blocks key={|apps: &Vec<App>| chain_of(&apps[0]).ok_or(apps[0].id)} children=block />
            <Show when=move || !shelf.read().is_empty()>
                <Shelf shelf controls />
            </Show>
            <Show when=move || { more.get() > 0 }>
                {move || note(format!("There is no room for {} more. Use kubectl get to list them.", more.get()))}
            </Show>
            <Show when=move || is_unused.get()>
                {note("Nothing runs in this namespace. What you create appears here.".into())}
            </Show>
        </div>
    }
}

/// The objects that belong to no application, each with those that it refers to.
#[component]
fn Shelf(shelf: Memo<Vec<Vec<Card>>>, controls: Controls) -> impl IntoView {
    view! {
        <div class="object-shelf">
            <Rows each=move || shelf.get() key={|chain: &Vec<Card>| chain.first().map(|card| card.id)} let:chain>
                <div class:object-chain=move || { chain.read().len() > 1 }>
                    <Rows each=move || chain.get() key=|card: &Card| card.id let:card>
                        <div class="object-tier"><AnyCard card look=Look::Box controls /></div>
                    </Rows>
                </div>
            </Rows>
        </div>
    }
}

/// Applications that call each other, with a column for each tier.
#[component]
fn Chain(apps: Memo<Vec<App>>, controls: Controls) -> impl IntoView {
    let tiers: Memo<Vec<Vec<App>>> =
        select(apps, |apps| apps.chunk_by(|one, next| one.tier == next.tier).map(<[App]>::to_vec).collect());

    view! {
        <div class="object-chain" class:is-long=move || { tiers.read().len() > 2 }>
            <Rows each=move || tiers.get() key={|apps: &Vec<App>| apps[0].tier.map(|tier| tier.depth)} let:tier>
                <div class="object-tier">
                    <Rows each=move || tier.get() key=|app: &App| app.id let:app>
                        <Application class="object-part" app controls />
                    </Rows>
                </div>
            </Rows>
        </div>
    }
}

#[component]
fn Application(class: &'static str, app: Memo<App>, controls: Controls) -> impl IntoView {
    view! {
        <div class=class>
            <div class="object-column object-entries">
                <Cards cards=select(app, |app| app.entries.clone()) look=Look::Box controls />
            </div>
            <div class="object-column object-services">
                <Rows each=move || app.read().services.clone() key=|card: &Card| card.id let:card>
                    <Service card controls />
                </Rows>
            </div>
            <div class="object-workloads">
                <Rows each=move || app.read().workloads.clone() key=|workload: &Workload| workload.id let:workload>
                    <div class="object-workload">
                        <Frame workload controls />
                        <div class="object-column object-uses">
                            <Cards cards=select(workload, |workload| workload.uses.clone()) look=Look::Box controls />
                        </div>
                    </div>
                </Rows>
            </div>
        </div>
    }
}

/// The card of a Service, and "Why?" while requests to it fail.
#[component]
fn Service(card: Memo<Card>, controls: Controls) -> impl IntoView {
    let is_failing =
        move || card.read().meter.as_ref().is_some_and(|meter| meter.failed > 0 && !meter.seconds.is_empty());

    view! {
        <AnyCard card look=Look::Box controls />
        <Show when=is_failing>
            <button
                type="button"
                class="object-stop button small object-why"
                tabindex="-1"
                aria-label=format!("Why? Requests to {} have failed", card.read_untracked().subject.name)
                on:click=move |_| controls.ask_why(&card.get_untracked().subject)
            >
                "Why?"
            </button>
        </Show>
    }
}

/// A workload contains what it owns, and its policies form a fence around the pods.
#[component]
fn Frame(workload: Memo<Workload>, controls: Controls) -> impl IntoView {
    let head = select(workload, |workload| Vec::from_iter(workload.card.clone()));
    let health = select(workload, |workload| workload.card.as_ref().map(|card| card.health));
    let policies = select(workload, |workload| workload.policies.clone());
    let steps = select(workload, |workload| workload.card.iter().flat_map(|_| workload.rollout.clone()).collect());

    let class = move || match health.get() {
        Some(Health::Bad) => "object-frame is-troubled",
        Some(_) => "object-frame",
        None => "object-bare",
    };

    view! {
        <Show
            when=move || health.get() != Some(Health::Missing)
            fallback=move || view! { <div class="object-column"><Cards cards=head look=Look::Box controls /></div> }
        >
            <div class=class>
                <Cards cards=head look=Look::Head controls />
                <div class="object-inner" class:object-fence=move || !policies.read().is_empty()>
                    <Rows
                        each=move || workload.read().groups.clone()
                        key=|group: &PodGroup| group.card.as_ref().map(|card| card.id)
                        let:group
                    >
                        <Pods group controls />
                    </Rows>
                    <Cards cards=policies look=Look::Head controls />
                </div>
                <Rollout steps />
            </div>
        </Show>
    }
}

/// The pods of a workload, or of one of its revisions.
#[component]
fn Pods(group: Memo<PodGroup>, controls: Controls) -> impl IntoView {
    let class = select(group, |group| match &group.card {
        Some(card) if card.health != Health::Idle || !group.pods.is_empty() => "object-pods is-grouped",
        Some(_) => "object-pods is-over",
        None => "object-pods",
    });

    view! {
        <div class=class>
            <Cards cards=select(group, |group| Vec::from_iter(group.card.clone())) look=Look::Group controls />
            <Cards cards=select(group, |group| group.pods.clone()) look=Look::Row controls />
        </div>
    }
}
