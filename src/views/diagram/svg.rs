//! The diagram's SVG element: lays out the cluster, keeps the picture up to date, and handles clicks and keys.

use super::{
    announce::Workloads,
    arrows, etcd, image, keys,
    kubernetes::{self, Wants},
    layout::Point,
    machines, outline, pods,
    pointing::part_of,
    presenter,
    scene::Stage,
    services,
    state::role_word,
    switches,
    tools::Tools,
};
use crate::base::{
    component::is_meant,
    dom, inside,
    layout::Layout,
    lazy::{Lazy, LazyView},
};
use crate::link::world_link::{DiagramFacet, Known};
use leptos::prelude::*;
use protocol::{Fault, Flow, Frame, MemberView, Nodes, Part, PodView, Power, Program};
use std::sync::Arc;
use wasm_bindgen::{JsCast, prelude::Closure};
use wasm_split_helpers::wasm_split;
use web_sys::{Element, Event, KeyboardEvent, MouseEvent, PointerEvent, ResizeObserver};

/// The padding around the diagram in the stylesheet, in pixels.
const PADDING: Point = (8.0, 8.0);

type Root = NodeRef<leptos::svg::Svg>;

#[wasm_split(picture, preload(preload_diagram), fallible)]
pub fn lazy_diagram(shown: Signal<bool>) -> LazyView {
    Ok(ViewFn::from(move || view! { <Diagram shown /> }))
}

#[component]
fn Diagram(shown: Signal<bool>) -> impl IntoView {
    let world = DiagramFacet::from_context();
    let layout: Layout = expect_context();
    let (root, motion) = (Root::new(), Root::new());
    let size = RwSignal::new(None);
    let unfolded = RwSignal::new(Vec::<String>::new());
    let stage = Stage::new(world, expect_context(), unfolded);
    lay_out(world, (root, motion), size, stage.clone());
    follow_cluster(world, &stage);
    follow_traffic(world, &stage);
    let seen = stage.clone();
    Effect::new(move |_| {
        seen.is_seen.set(shown.get() && size.with(Option::is_some));
        if !seen.is_seen.get() {
            seen.packets.clear();
        }
        seen.redraw();
    });
    keep_selection_in_sight(world, root);
    presenter::listen(world, expect_context());
    Effect::new(move |_| {
        if let Some(room) = root.get().and_then(|root| root.parent_element()?.parent_element()) {
            observe(&room, size);
        }
    });
    let (pointed, saved) = (stage.pointed, stage.clone());
    let save = move || {
        if let Some(drawing) = &*saved.drawing.borrow() {
            image::save(&drawing.root, (drawing.picture.width, drawing.picture.height));
        }
    };
    world.on_frame(move |frame: &Frame| {
        if stage.is_seen.get() && world.playback.shot.with_untracked(Option::is_none) {
            stage.play(frame);
        }
    });
    let point_at = move |part: Option<Element>| {
        let name = part.as_ref().and_then(part_of);
        if pointed.get_untracked() != name {
            pointed.set(name);
        }
    };
    // A finger does not leave, so the rest of the diagram would stay dim.
    let hover = move |event: PointerEvent| point_at(closest(&event, PART).filter(|_| event.pointer_type() != "touch"));
    let focus = move |event: web_sys::FocusEvent| {
        if let (Some(root), Some(button)) = (root.get_untracked(), closest(&event, "[role=button]")) {
            keys::stop_at(&root, &button);
            if button.matches(":focus-visible").unwrap_or(false) {
                point_at(closest(&event, PART));
            }
        }
    };
    // The index of the arrow that is explained.
    let arrow = RwSignal::new(None);
    let explains = Memo::new(move |_| arrow.with(Option::is_some));
    let click =
        move |event: MouseEvent| {
            let clicked = closest(&event, arrows::EXPLAINED).zip(root.get_untracked());
            arrow.set(clicked.and_then(|(clicked, root)| {
                dom::all(&root, arrows::EXPLAINED).iter().position(|other| *other == clicked)
            }));
            // The learner now wants to see the whole cluster react.
            point_at(None);
            choose(world, layout, unfolded, &event);
        };
    let key = move |event: KeyboardEvent| {
        let key = event.key();
        // In a presentation, the arrow keys change the step.
        let is_free = !world.playback.is_presented.get_untracked() && !event.alt_key() && !event.meta_key();
        if key == "Escape" {
            world.selected.set(None);
        } else if key == "Enter" || key == " " {
            event.prevent_default();
            choose(world, layout, unfolded, &event);
        } else if let (Some(root), Some(button)) = (root.get_untracked(), closest(&event, "[role=button]"))
            && is_free
            && keys::step(&root, &button, &key)
        {
            event.prevent_default();
        }
    };
    // Without a tabindex, Chromium makes an SVG element with listeners for the focus a tab stop of its own.
    view! {
        <div class="diagram-box" class:without-workers=move || lacks_workers(world)>
            <svg
                class="diagram scene"
                tabindex="-1"
                role="group"
                aria-label="Cluster diagram"
                aria-describedby="diagram-keys"
                preserveAspectRatio="xMidYMid meet"
                node_ref=root
                on:click=click
                on:keydown=key
                on:pointerover=hover
                on:pointerleave=move |_| point_at(None)
                on:focusin=focus
                on:focusout=move |_| point_at(None)
            ></svg>
            <svg class="packets scene" aria-hidden="true" node_ref=motion></svg>
            <Tools save arrow />
            <div class="arrow-loading">{move || explains.get().then(|| view! { <Lazy view=move || super::arrow_card::lazy_arrow_card(arrow) /> })}</div>
        </div>
        <p id="diagram-keys" hidden>"Arrow keys move between the parts, and Enter opens one."</p>
        <Workloads />
    }
}

/// The group of a component, a pod or a Service.
const PART: &str = "[data-part]";

/// The target of an event, or its nearest ancestor that matches a selector.
fn closest(event: &Event, selector: &str) -> Option<Element> {
    event.target()?.dyn_into::<Element>().ok()?.closest(selector).ok()?
}

/// Builds the picture when the members, the nodes or the available size change.
fn lay_out(world: DiagramFacet, (root, motion): (Root, Root), size: RwSignal<Option<Point>>, stage: Stage) {
    let parts = Memo::new(move |_| {
        // A new world begins with a new phase.
        world.phase.track();
        (member_names(world), world.nodes(), started(world), assembled(world))
    });
    let unfolded = stage.unfolded;
    let open = Memo::new(move |_| world.kubernetes.with(|known| open_nodes(known, unfolded.get())));
    Effect::new(move |_| {
        let (Some(root), Some(motion), Some(size)) = (root.get(), motion.get(), size.get()) else { return };
        let (members, nodes, started, assembled) = parts.get();
        let mut picture = match nodes {
            Some(nodes) if nodes.is_plain() => machines::picture(nodes, &started, size),
            Some(nodes) => {
                let wants = Wants { size, open: open.get() };
                kubernetes::picture(&members, nodes, &wants)
            }
            None => etcd::picture(size, &members),
        };
        if let Some(parts) = assembled {
            outline::apply(&mut picture, &|part| match part {
                Part::Node(node) => node == Nodes::FIRST || parts.contains(&Program::Kubelet.on(node)),
                Part::Process(..) | Part::Member(_) => parts.iter().any(|started| is_meant(part, started)),
                _ => true,
            });
            // The essay introduces each part when you need it.
            picture.outlines.clear();
        }
        // Collapsing a line changes nothing else.
        if stage.drawing.borrow().as_ref().is_some_and(|drawing| drawing.picture == picture) {
            return stage.redraw();
        }
        stage.rebuild(&root, &motion, picture);
    });
}

/// The components that have run on plain machines, each with the index of its machine.
fn started(world: DiagramFacet) -> Vec<(u32, Part)> {
    let Some(nodes) = world.nodes().filter(|nodes| nodes.is_plain()) else { return Vec::new() };
    let mut all: Vec<_> =
        world.members.with(|members| members.iter().map(|member| (member.machine, member.part())).collect());
    world.kubernetes.with(|known| {
        all.extend(known.components.iter().filter_map(|of| Some((nodes.index(of.part.node()?)?, of.part.clone()))))
    });
    all
}

/// The components that the reader of the essay has started; `None` in any other cluster, where a missing one is a fault.
fn assembled(world: DiagramFacet) -> Option<Vec<Part>> {
    world.prepared_for().filter(|name| name == lesson::site::ESSAY)?;
    let mut parts: Vec<Part> =
        world.kubernetes.with(|known| known.components.iter().map(|view| view.part.clone()).collect());

    // Unlike other processes, a member is reported before it has run.
    let has_client = parts.contains(&Program::ApiServer.all());
    world.members.with(|members| {
        parts
            .extend(members.iter().filter(|member| has_client || member.power != Power::Stopped).map(MemberView::part));
    });
    Some(parts)
}

/// Whether the reader of the essay has yet to start the kubelet of a worker.
fn lacks_workers(world: DiagramFacet) -> bool {
    let is_worker = |part: &Part| matches!(part, Part::Process(Program::Kubelet, Some(node)) if node != Nodes::FIRST);
    world.phase.track();
    assembled(world).is_some_and(|parts| !parts.iter().any(is_worker))
}

/// The names of the members. Before the world has reported any, they follow from the expected number.
fn member_names(world: DiagramFacet) -> Vec<String> {
    let names: Vec<String> =
        world.members.with(|members: &Vec<MemberView>| members.iter().map(|member| member.name.clone()).collect());
    if !names.is_empty() {
        return names;
    }
    match (world.nodes(), world.members_at_first()) {
        (Some(nodes), count) => (0..u32::from(count)).map(|node| nodes.name(node)).collect(),
        (None, 1) => vec!["etcd".to_owned()],
        (None, count) => (0..count).map(|member| format!("etcd-{member}")).collect(),
    }
}

/// The control plane nodes whose pods need more than one line: those with pods of the learner, and unfolded ones.
fn open_nodes(known: &Known, unfolded: Vec<String>) -> Vec<String> {
    let mut open = unfolded;
    let is_there = |pod: &&Arc<PodView>| Nodes::is_control_plane(&pod.node) && !pods::is_own(pod);
    for pod in known.pods.iter().filter(is_there) {
        if !open.contains(&pod.node) {
            open.push(pod.node.clone());
        }
    }
    if !known.containers.is_empty() {
        open.push(Nodes::FIRST.to_owned());
    }
    open.retain(|node| Nodes::is_control_plane(node));
    open.sort_unstable();
    open.dedup();
    open
}

/// Shows the current state of the cluster, or the step of a replay.
fn follow_cluster(world: DiagramFacet, stage: &Stage) {
    // Kubernetes writes to etcd every second, and its diagram shows neither logs nor watches.
    let has_rooms = Memo::new(move |_| {
        world.phase.track();
        world.nodes().is_some()
    });
    let role = |member: &MemberView| (member.name.clone(), role_word(member), member.role, member.term);
    let roles = Memo::new(move |_| world.members.with(|members| members.iter().map(role).collect::<Vec<_>>()));
    let marked = stage.clone();
    Effect::new(move |_| {
        marked.unfolded.track();
        marked.pointed.track();
        world.selected.track();
        world.highlighted.track();
        if !has_rooms.get() {
            world.inside.watches.track();
        }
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
        if has_rooms.get() {
            roles.with(|_| ())
        } else {
            world.members.track()
        }
        world.kubernetes.track();
        if world.playback.shot.with_untracked(Option::is_none) {
            live.follow(live.live());
        }
    });
    let replayed = stage.clone();
    Effect::new(move |_| match world.playback.shot.get() {
        Some(shot) => {
            replayed.cut_to(shot.before);
            if let Some(drawing) = &*replayed.drawing.borrow() {
                replayed.packets.play(&drawing.picture, &drawing.packets, &shot.wire);
            }
            replayed.follow(shot.after);
        }
        None => {
            replayed.packets.clear();
            replayed.cut_to(replayed.live());
        }
    });
}

/// Draws the lines of the traffic when they change, and sends each request along its line.
fn follow_traffic(world: DiagramFacet, stage: &Stage) {
    let state =
        |flow: &Flow| (flow.namespace.clone(), flow.service.clone(), flow.failing.clone(), services::verdict(flow));
    let layout = stage.layout;
    let lines = Memo::new(move |_| (layout.is_front(), world.flows.with(|flows| flows.last().map(state))));
    let (lined, stage) = (stage.clone(), stage.clone());
    Effect::new(move |_| lines.with(|_| lined.redraw()));
    Effect::new(move |_| {
        world.flows.track();
        if let Some(flow) = stage.flow().filter(|_| stage.is_seen.get())
            && let Some(drawing) = &*stage.drawing.borrow()
            && let Some(routes) = &*drawing.rooms.routes.borrow()
        {
            stage.packets.visit(routes, &drawing.packets, &flow.visits);
        }
    });
}

/// An open panel takes space; its component stays visible.
fn keep_selection_in_sight(world: DiagramFacet, root: Root) {
    Effect::new(move |_| {
        let Some(name) = world.selected.get() else { return };
        dom::on_next_frame(move |_| {
            let group =
                root.get_untracked().and_then(|root| dom::query(&root, &format!("[data-component=\"{name}\"]")));
            if let Some(group) = group {
                dom::keep_in_sight(&group);
            }
        });
    });
}

/// Opens the inside or the panel of the part that an event is for, or its line of system pods; or switches a node.
fn choose(world: DiagramFacet, layout: Layout, unfolded: RwSignal<Vec<String>>, event: &Event) {
    let Some(group) = closest(event, "[data-part],[data-fold],[data-power]") else { return };
    if let Some(node) = group.get_attribute(switches::ATTRIBUTE).map(Part::Node) {
        let is_off = world.kubernetes.with_untracked(|known| known.is_off(&node));
        world.end_story();
        return world.fault(&node, if is_off { Fault::Restart } else { Fault::Stop });
    }
    if let Some(node) = group.get_attribute("data-fold") {
        return unfolded.update(|all| match all.iter().position(|known| *known == node) {
            Some(at) => drop(all.remove(at)),
            None => all.push(node),
        });
    }
    let name = part_of(&group);
    // The panel of a component that has never run says why. A replay needs the diagram.
    let has_run = |part: &&Part| {
        world.kubernetes.with_untracked(|known| known.knows(part))
            || world.members.with_untracked(|members| members.iter().any(|member| member.part() == **part))
    };
    if let Some(target) = name.as_ref().filter(has_run).and_then(inside::target_of)
        && world.playback.story.with_untracked(Option::is_none)
    {
        return layout.inside.set(Some(target));
    }
    world.selected.update(|selected| *selected = if *selected == name { None } else { name });
}

/// Keeps `size` in sync with the inner size of the container; `None` while that is hidden.
fn observe(room: &Element, size: RwSignal<Option<Point>>) {
    let target = room.clone();
    let callback = Closure::<dyn FnMut()>::new(move || {
        // Rounding to several pixels avoids a new layout for each step of the separator.
        // The height includes a panel below the diagram, so that opening one does not change the layout.
        let height = target.parent_element().map_or(0, |stage| stage.client_height());
        let [width, height] = [target.client_width(), height].map(|length| (length / 4 * 4) as f32);
        let fitting = (width > 0.0 && height > 0.0).then_some((width - PADDING.0, height - PADDING.1));
        if size.get_untracked() != fitting {
            size.set(fitting);
        }
    });
    if let Ok(observer) = ResizeObserver::new(callback.as_ref().unchecked_ref()) {
        observer.observe(room);
    }
    // The diagram exists as long as the page.
    callback.forget();
}
