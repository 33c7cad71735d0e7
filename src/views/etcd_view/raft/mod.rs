//! Raft: the picture of the members and their logs, and below it the same in tables, with the messages in flight.

mod diagram;
mod members;
mod told;

pub(crate) use diagram::lazy_members_diagram;

use crate::base::layout::{ClusterView, Layout};
use crate::base::lazy::{LazyView, wasm_split};
use crate::base::paint::{el, use_painter};
use crate::base::shown::{Closeup, Selection, ShownEvent};
use crate::link::world_link::EtcdFacet;
use crate::views::{
    closeup::{CloseupButton, CloseupFrame},
    hooks::Overridable,
    player::SaveMenu,
};
use leptos::{html, prelude::*};
use leptos_use_timeout_fn::use_timeout_fn;
use lesson::spotlight::Cast;
use members::Members;
use picture::raft::{Action, Node, flights, members::Clusters, table};
use protocol::{ClockControl, Input, MemberView, Part, SLOW, ToWorld};
use web_sys::MouseEvent;

/// The shortest pause between two drawings, in milliseconds.
const PAUSE: f64 = 80.0;

/// A copy of a signal that changes at most once for each frame that the browser draws. The world reports up to 60 times a
/// second, which is more than a slow machine can draw.
fn paced<T: Clone + Send + Sync + 'static>(source: RwSignal<T>, shown: Signal<bool>) -> RwSignal<T> {
    let copy = RwSignal::new(source.get_untracked());
    let is_waiting = StoredValue::new(false);

    let update = move || {
        if is_waiting.try_set_value(false).is_none() {
            copy.set(source.get_untracked());
        }
    };
    let pause = use_timeout_fn(move |()| request_animation_frame(update), PAUSE).start;

    Effect::new(move || {
        source.track();
        if shown.get() && !is_waiting.get_value() {
            is_waiting.set_value(true);
            pause(());
        }
    });
    copy
}

/// What the picture and the tables share; a handle that can be copied.
#[derive(Clone, Copy)]
struct Shared {
    world: EtcdFacet,
    shown: Signal<bool>,
    members: RwSignal<Vec<MemberView>>,
    raft: RwSignal<protocol::RaftView>,
    /// Whether the clock is paused or slow enough to show messages at their real positions.
    is_slow: Memo<bool>,
    /// The message that you have clicked.
    chosen: RwSignal<Option<u64>>,
}

impl Shared {
    fn new(world: EtcdFacet, shown: Signal<bool>) -> Self {
        Self {
            world,
            shown,
            members: paced(world.members, shown),
            raft: paced(world.inside.raft, shown),
            is_slow: Memo::new(move |_| world.clock.with(|clock| !clock.playing || clock.speed <= SLOW)),
            chosen: RwSignal::new(None),
        }
    }

    fn act(self, action: Action) {
        let world = self.world;
        match action {
            Action::Member(name) => world.shown.click(Part::Member(name)),
            Action::Entry(entry) => world.shown.send(ShownEvent::Clicked(Selection::Entry(entry))),
            Action::Link { one, other, is_cut } => world.send(&ToWorld::Input(Input::Link { one, other, is_cut })),
            Action::Choose(message) => {
                // To select a message, it has to stay where it is.
                world.clock(ClockControl::Pause);
                self.chosen.set(Some(message));
            }
            Action::Drop(message) => world.affect_message(Input::Drop { message }),
            Action::Delay { message, by } => world.affect_message(Input::Delay { message, by }),
            Action::Catch => world.clock(ClockControl::Catch),
        }
    }
}

/// Only the members, beside a lesson.
#[component]
pub fn MembersFigure(shown: Signal<bool>, cast: Memo<Cast>) -> impl IntoView {
    let shared = Shared::new(EtcdFacet::from_context(), shown);
    view! { <Members shared cast /> }
}

/// The members, then the children, then the tables.
#[component]
pub fn RaftView(shown: Signal<bool>, #[prop(optional)] children: Option<Children>) -> impl IntoView {
    let world = EtcdFacet::from_context();
    let layout: Layout = expect_context();
    let shared = Shared::new(world, shown);

    // A narrow /etcd has room for one picture. Stories are about the members, and your own commands about the keys.
    let is_told =
        Memo::new(move |_| layout.shown.story.with(Option::is_some) || world.shown.followed.with(Option::is_some));
    let prefers_members = Overridable::new(move || is_told.get());
    let choice = move |label: &'static str, is_members: bool| {
        let is_pressed = move || (prefers_members.get() == is_members).to_string();
        view! {
            <button type="button" aria-pressed=is_pressed on:click=move |_| prefers_members.set(is_members)>{label}</button>
        }
    };

    let has_keys = children.is_some();
    let prefers_keys = move || layout.shown.view.get() == ClusterView::Keys && !is_told.get();

    let pictures = NodeRef::<html::Div>::new();

    view! {
        <div
            class="etcd-pictures"
            class:has-keys=has_keys
            class:prefers-keys=prefers_keys
            class:prefers-members=move || prefers_members.get()
            node_ref=pictures
        >
            <div class="etcd-switch" role="toolbar" aria-label="Picture" data-one-stop="">
                {choice("The store", false)}
                {choice("The members", true)}
            </div>
            <Members shared />
            {children.map(|children| children())}
            <Show when=move || layout.is_etcd()>
                <div class="etcd-tools">
                    <CloseupButton closeup=Closeup::Raft label="Tables" class="etcd-more" />
                    <SaveMenu picture=move || pictures.get_untracked().map(Into::into) subject="etcd".to_owned() />
                </div>
            </Show>
        </div>
        <Show when=move || !layout.is_etcd() && shown.get()>
            <Details shared />
        </Show>
    }
}

#[wasm_split(etcd_panels, fallible)]
pub(crate) fn lazy_raft_tables() -> LazyView {
    Ok(ViewFn::from(|| {
        let world = EtcdFacet::from_context();
        let shared = Shared::new(world, Signal::derive(move || !world.inside.is_page_hidden.get()));
        view! {
            <CloseupFrame title="Members and Raft".into()>
                <Details shared />
                <Members shared is_diagram=true />
            </CloseupFrame>
        }
    }))
}

/// The logs and the members as tables, the latest events, and the messages in flight.
#[component]
fn Details(shared: Shared) -> impl IntoView {
    let Shared { world, shown, members, raft, is_slow, chosen } = shared;
    let has_peers = Memo::new(move |_| members.with(Vec::len) > 1);

    // Timers have a resolution of a tenth of a second, and the logs are only laid out again when one of them changes.
    let tenths = Memo::new(move |_| world.clock.get().now / 100_000);
    let logs = Memo::new(move |_| {
        let tables = || Clusters::of(&members.read(), &raft.read()).clusters.iter().map(table::side_by_side).collect();
        shown.get().then(|| el("div", "").kids(tables()))
    });
    let tables = NodeRef::<html::Div>::new();
    use_painter(tables, move || {
        let logs: Node = logs.get()?;
        let members = told::members(&members.read(), &raft.read(), tenths.get() * 100_000);
        Some(vec![logs, members, told::peers(&raft.read())])
    });

    let messages = NodeRef::<html::Div>::new();
    let painted = use_painter(messages, move || {
        (shown.get() && has_peers.get()).then(|| {
            // The time is only read while the clock is paused or very slow, so that a fast one does not redraw the list.
            let now = if is_slow.get() { world.clock.get().now } else { 0 };
            let heading = el("h3", "").text("Messages on their way");
            let list = flights::list(&raft.read(), now, is_slow.get(), chosen.get());

            let flights = el("section", "").kids([heading].into_iter().chain(list).collect());
            vec![flights, told::happened(&raft.read(), is_slow.get())]
        })
    });
    let click = move |event: MouseEvent| painted.pressed(&event).into_iter().for_each(|action| shared.act(action));

    // A running cluster would cause endless announcements; when it is stepped, each step is announced.
    let latest = move || {
        let standing = !world.clock.get().playing;
        raft.with(|raft| raft.happened.last().filter(|_| standing).map(|happening| happening.text.clone()))
    };

    view! {
        <div class="raft-details">
            <div hidden=move || !has_peers.get()>
                <p class="raft-outcome" role="status">{move || world.inside.outcome.get()}</p>
                <p class="visually-hidden" role="status">{latest}</p>
                <div class="raft-messages" node_ref=messages tabindex="-1" on:click=click></div>
            </div>
            <div class="raft-tables" id=super::LOG.0 tabindex="-1" node_ref=tables></div>
        </div>
    }
}
