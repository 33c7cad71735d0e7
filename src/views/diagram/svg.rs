//! The diagram's SVG element: lays out the cluster, keeps the picture up to date, and handles clicks and keys.

use super::{
    Surface, announce::Workloads, camera::PADDING, keys, layout::Point, scene::Stage, state::role_word, tools::Tools,
};
use crate::base::button::is_second_click;
use crate::base::shown::ShownEvent;
use crate::base::{
    dom,
    layout::Layout,
    lazy::{LazyView, wasm_split},
};
use crate::link::world_link::{DiagramFacet, Phase};
use crate::views::hooks::closest;
use leptos::{html, prelude::*};
use leptos_use_resize_observer::use_resize_observer;
use picture::diagram::{Beginning, Ground};
use picture::front::verdict;
use picture::press::{self, Control};
use protocol::{Flow, Frame, MemberView};
use std::rc::Rc;
use web_sys::{Event, FocusEvent, KeyboardEvent, MouseEvent, PointerEvent};

/// For how many milliseconds the diagram waits for the first reports of a restored cluster.
const FIRST_REPORTS: i32 = 1_000;

type Root = NodeRef<leptos::svg::Svg>;

#[wasm_split(picture, preload(preload_diagram), fallible)]
pub(crate) fn lazy_diagram(shown: Signal<bool>) -> LazyView {
    Ok(ViewFn::from(move || view! { <Diagram shown /> }))
}

#[component]
fn Diagram(shown: Signal<bool>) -> impl IntoView {
    let world = DiagramFacet::from_context();
    let layout: Layout = expect_context();
    let surface: Surface = expect_context();
    let root = Root::new();
    let motion = Root::new();
    let size = room_around(surface.frame);
    let unfolded = RwSignal::new(Vec::new());

    let stage = Stage::new(world, layout, unfolded);
    let (pointed, has_arrows) = (stage.pointed, stage.has_arrows);
    let operator = stage.operator;
    surface.drawing.set_value(Rc::downgrade(&stage.drawing));
    lay_out(world, (root, motion), size, stage.clone());
    bridge_restores(world, &stage);
    follow_cluster(world, &stage);
    follow_traffic(world, &stage);

    let stage = StoredValue::new_local(stage);
    on_cleanup(move || _ = stage.try_with_value(Stage::end));
    dom::listen(window(), leptos::ev::pagehide, move |_| stage.with_value(Stage::keep_seats));
    Effect::new(move || {
        let stage = stage.read_value();
        stage.is_seen.set(shown.get() && size.with(Option::is_some));
        if !stage.is_seen.get() {
            stage.packets.clear();
        }
        operator.forget();
        world.shown.subject.track();
        world.shown.narrator.track();
        world.inside.direct_call.track();
        world.shown.panel.track();
        world.shown.draws_call.track();
        stage.redraw();
    });
    world.on_frame(move |frame: &Frame| {
        let Some(stage) = stage.try_read_value() else { return };
        stage.note_etcd_request(frame);
        if stage.is_seen.get() && world.playback.shot.with_untracked(Option::is_none) {
            stage.play(frame);
        }
    });

    let control_of = move |event: &Event| surface.control_of(&event_target(event));
    let point_at = move |control: Option<Control>| {
        let part = control.as_ref().and_then(Control::part).cloned();
        if pointed.try_get_untracked().is_some_and(|before| before != part) {
            pointed.set(part);
        }
    };
    // A finger does not leave, so the rest of the diagram would stay dim.
    let hover = move |event: PointerEvent| point_at(control_of(&event).filter(|_| event.pointer_type() != "touch"));

    // A story also puts new pods under a resting pointer, so there, entering one only counts once the pointer moves.
    let has_entered = StoredValue::new(false);
    let enter = move |event: PointerEvent| {
        if operator.is_step() {
            has_entered.set_value(true);
        } else {
            hover(event);
        }
    };
    let hover_if_entered = move |event: PointerEvent| {
        if has_entered.try_update_value(std::mem::take) == Some(true) {
            hover(event);
        }
    };
    Effect::new(move || {
        world.shown.subject.track();
        world.playback.shot.track();
        if operator.is_step() {
            point_at(None);
        }
    });

    let focus = move |event: FocusEvent| {
        if let (Some(root), Some(button)) = (root.get_untracked(), closest(&event, "[role=button]")) {
            keys::stop_at(&root, &button);
            if button.matches(":focus-visible").unwrap_or(false) {
                point_at(control_of(&event));
            }
        }
    };

    let press = move |event: &Event| {
        let Some(control) = control_of(event) else { return };
        match control.press(&world.kubernetes.get_untracked()) {
            press::Effect::Switch(..) if is_second_click(event) => {}
            press::Effect::Switch(node, fault) => world.fault(&node, fault),
            press::Effect::ToggleFold(fold) => unfolded.update(|all| match all.iter().position(|it| *it == fold) {
                Some(at) => drop(all.remove(at)),
                None => all.push(fold),
            }),
            press::Effect::Scale(change) => stage.read_value().scale_by(change),
            press::Effect::Select(selection) => world.shown.send(ShownEvent::Clicked(selection)),
        }
    };
    let click = move |event: MouseEvent| {
        // The learner now wants to see the whole cluster react.
        point_at(None);
        press(&event);
    };
    let key = move |event: KeyboardEvent| {
        let key = event.key();
        // In a presentation, the arrow keys change the step.
        let is_free = !world.playback.is_presented.get_untracked() && !event.alt_key() && !event.meta_key();
        if key == "Enter" || key == " " {
            event.prevent_default();
            press(&event);
        } else if let (Some(root), Some(button)) = (root.get_untracked(), closest(&event, "[role=button]"))
            && is_free
            && keys::step(&root, &button, &key)
        {
            event.prevent_default();
        }
    };

    // Without a tabindex, Chromium makes an SVG element with listeners for the focus a tab stop of its own.
    view! {
        <div class="diagram-window">
            <div class="diagram-box" node_ref=surface.frame>
                <svg
                    class="diagram scene"
                    tabindex="-1"
                    role="toolbar"
                    aria-label="Cluster diagram"
                    aria-describedby="diagram-subject diagram-keys"
                    preserveAspectRatio="xMidYMid meet"
                    node_ref=root
                    on:click=click
                    on:keydown=key
                    on:pointerover=enter
                    on:pointermove=hover_if_entered
                    on:pointerleave=move |_| point_at(None)
                    on:focusin=focus
                    on:focusout=move |_| point_at(None)
                ></svg>
                <svg class="packets scene" aria-hidden="true" node_ref=motion></svg>
                // The picture keeps this corner free, so the tools scroll with it.
                <Tools picture=root has_arrows />
                <super::example::ExampleOffer />
            </div>
        </div>
        <p id="diagram-subject" hidden>{move || operator.description.get().map(|it| format!("Subject: {it}"))}</p>
        <p id="diagram-keys" hidden>"Arrow keys move between the parts, and Enter selects one."</p>
        <Workloads />
    }
}

/// Builds the picture when the members, the nodes or the available size change.
fn lay_out(world: DiagramFacet, (root, motion): (Root, Root), size: RwSignal<Option<Point>>, stage: Stage) {
    let ground = Memo::new(move |_| {
        // A new world begins with a new phase.
        world.phase.track();
        let size = size.get()?;
        let size = if world.playback.is_presented.get() { super::layout::seen_from_afar(size) } else { size };

        let is_essay = world.prepared_for().is_some_and(|name| name == lesson::site::ESSAY);
        let beginning = Beginning { nodes: world.nodes()?, member_count: world.members_at_first(), is_essay };
        let ground = Ground::new(size, beginning, &world.members.read(), &world.kubernetes.read());
        Some(Ground { cast: world.shown.cast.get(), ..ground })
    });
    Effect::new(move |_| {
        if let (Some(root), Some(motion), Some(ground)) = (root.get(), motion.get(), ground.get()) {
            stage.rebuild(&root, &motion, ground);
        }
    });
}

/// Keeps the last scene while the same cluster is replayed, as after a story.
fn bridge_restores(world: DiagramFacet, stage: &Stage) {
    let cluster = move || (world.nodes(), world.prepared_for());
    let (drawn, is_restoring) = (StoredValue::new(None), stage.is_restoring.clone());
    world.on_reset(move || is_restoring.set(drawn.get_value() == Some(cluster())));

    let stage = stage.clone();
    Effect::new(move |_| {
        if world.phase.get() != Phase::Ready {
            return;
        }
        drawn.set_value(Some(cluster()));

        // Machines on which nothing runs have nothing to report.
        let stage = stage.clone();
        dom::after(FIRST_REPORTS, move || {
            let is_live = world.phase.try_get_untracked() == Some(Phase::Ready) && stage.drawing.borrow().is_some();
            if is_live && stage.is_restoring.take() && world.playback.shot.with_untracked(Option::is_none) {
                stage.follow(stage.live());
            }
        });
    });
}

/// Shows the current state of the cluster, or the step of a replay.
fn follow_cluster(world: DiagramFacet, stage: &Stage) {
    // Kubernetes writes to etcd every second, and its diagram shows neither logs nor watches.
    let role = |member: &MemberView| (member.name.clone(), role_word(member), member.role, member.term);
    let roles = Memo::new(move |_| world.members.with(|members| members.iter().map(role).collect::<Vec<_>>()));
    let marked = stage.clone();
    Effect::new(move |_| {
        marked.unfolded.track();
        marked.pointed.track();
        marked.scaling.replicas.track();
        world.shown.part.track();
        world.highlighted.track();
        world.shown.subject.track();
        marked.redraw();
    });
    let powers = Memo::new(move |_| {
        let members = world.members.with(|members| members.iter().map(|of| (of.power, of.cut_off)).collect::<Vec<_>>());
        let components = world.kubernetes.with(|known| known.components.clone());
        (members, components)
    });
    let powered = stage.clone();
    Effect::new(move |_| {
        // Changes made to a component are visible at once.
        powers.with(|_| ());
        if world.playback.shot.with_untracked(Option::is_none) {
            powered.packets.clear();
            powered.cut_to(powered.live());
        }
    });
    let live = stage.clone();
    Effect::new(move |_| {
        roles.with(|_| ());
        world.kubernetes.track();
        world.inside.objects.track();
        if world.playback.shot.with_untracked(Option::is_none) {
            live.follow(live.live());
        }
    });
    let replayed = stage.clone();
    Effect::new(move |_| match world.playback.shot.get() {
        Some(shot) => {
            replayed.cut_to(shot.scene);
            // The messages need the arrows of this step's layout.
            if replayed.is_seen.get() {
                untrack(|| replayed.draw());
            }
            if let Some(drawing) = &*replayed.drawing.borrow() {
                replayed.packets.play(&drawing.picture, &drawing.packets, &shot.wire, Some(&drawing.way.borrow()));
            }
        }
        None => {
            replayed.packets.clear();
            replayed.cut_to(replayed.live());
        }
    });
}

/// Draws the lines of the traffic when they change, and sends each request along its line.
fn follow_traffic(world: DiagramFacet, stage: &Stage) {
    let state = |flow: &Flow| (flow.namespace.clone(), flow.service.clone(), flow.failing.clone(), verdict(flow));
    let layout = stage.layout;
    let lines =
        Memo::new(move |_| (layout.is_front(), layout.has_poster(), world.flows.with(|flows| flows.last().map(state))));
    let (lined, stage) = (stage.clone(), stage.clone());
    Effect::new(move |_| lines.with(|_| lined.redraw()));
    Effect::new(move |_| {
        world.flows.track();
        if let Some(flow) = stage.flow().filter(|_| stage.is_seen.get())
            && let Some(drawing) = &*stage.drawing.borrow()
        {
            stage.packets.visit(&drawing.rooms.routes.borrow(), &drawing.packets, &flow.visits);
        }
    });
}

/// The inner size of the container around the diagram's frame; `None` while that is hidden.
fn room_around(frame: NodeRef<html::Div>) -> RwSignal<Option<Point>> {
    let size = RwSignal::new(None);

    Effect::new(move || {
        let Some(room) = frame.get().and_then(|frame| frame.parent_element()) else { return };
        use_resize_observer(room.clone(), move |_, _| {
            // Rounding to several pixels avoids a new layout for each step of the separator.
            let [width, height] = [room.client_width(), room.client_height()].map(|length| (length / 4 * 4) as f32);

            let fitting = (width > 0.0 && height > 0.0).then_some((width - 2.0 * PADDING, height - 2.0 * PADDING));
            if size.get_untracked() != fitting {
                size.set(fitting);
            }
        });
    });
    size
}
