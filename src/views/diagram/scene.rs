//! Determines when the diagram shows a change: not before the messages that caused it have arrived on the diagram.

use super::{
    camera::Operator,
    draw::Drawing,
    keys,
    packets::Packets,
    pointing::{self, Marks},
};
use crate::base::{dom, layout::Layout};
use crate::link::world_link::{DiagramFacet, Known, Scene};
use leptos::prelude::*;
use picture::diagram::{Ground, Plan, Planner, Sight};
use picture::press::Fold;
use protocol::objects::{ObjectsView, Packed};
use protocol::{Flow, Frame, Part, WireKind, WireMessage};
use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::rc::Rc;
use std::sync::Arc;

/// The most waiting scenes; older ones are skipped.
const WAITING: usize = 60;
/// With more pods than this, the diagram rests for so many milliseconds between two scenes.
const CROWDED: (usize, i32) = (60, 400);
/// For how many microseconds after a change a command may read without counting as a look at the result.
const SAME_BREATH: u64 = 250_000;
/// The most world time by which the diagram trails the cluster, in microseconds. A skip exceeds it.
const DELAY_MAX: u64 = 10_000_000;
/// For how many milliseconds a request of `etcdctl` starts again when the layout changes.
const ETCD_REQUEST_FRESH: f64 = 3_000.0;

/// The first request of your latest command for etcd. The store then opens and changes the layout, so the request is only
/// shown once its arrow is drawn.
struct EtcdRequest {
    message: WireMessage,
    /// In milliseconds since the page was opened.
    first_shown_at: Option<f64>,
    is_due: bool,
}

/// A scene whose messages are still on their way.
struct Waiting {
    /// In milliseconds since the page was opened.
    due: f64,
    world_time: u64,
    scene: Scene,
}

/// The diagram, with the scenes that wait for their messages; a handle.
#[derive(Clone)]
pub struct Stage {
    pub drawing: Rc<RefCell<Option<Drawing>>>,
    pub packets: Packets,
    pub operator: Operator,
    world: DiagramFacet,
    pub layout: Layout,
    pub unfolded: RwSignal<Vec<Fold>>,
    /// The part under the pointer, or with the keyboard's focus.
    pub pointed: RwSignal<Option<Part>>,
    shown: Rc<RefCell<Scene>>,
    planner: Rc<RefCell<Option<Planner>>>,
    /// The objects of the latest scene that was drawn, as they arrived and decoded.
    objects: Rc<RefCell<(Arc<Packed<ObjectsView>>, ObjectsView)>>,
    /// The marks in the document, and the pods and Services for which they were set.
    marked: Rc<RefCell<Option<(Marks, Known)>>>,
    waiting: Rc<RefCell<VecDeque<Waiting>>>,
    is_timed: Rc<Cell<bool>>,
    /// Whether a crowded scene waits to be drawn.
    is_resting: Rc<Cell<bool>>,
    /// Whether the diagram is on the screen. If not, nothing is drawn.
    pub is_seen: Rc<Cell<bool>>,
    /// The command of the learner's latest change, and its world time.
    changed: Rc<Cell<(u64, u64)>>,
    /// Whether it will be redrawn in the browser's next frame.
    is_stale: Rc<Cell<bool>>,
    etcd_request: Rc<RefCell<Option<EtcdRequest>>>,
}

impl Stage {
    pub fn new(world: DiagramFacet, layout: Layout, unfolded: RwSignal<Vec<Fold>>) -> Self {
        Self {
            drawing: Rc::default(),
            packets: Packets::default(),
            operator: Operator::new(world, layout),
            world,
            layout,
            unfolded,
            pointed: RwSignal::default(),
            shown: Rc::default(),
            planner: Rc::default(),
            objects: Rc::default(),
            marked: Rc::default(),
            waiting: Rc::default(),
            is_timed: Rc::default(),
            is_resting: Rc::default(),
            is_seen: Rc::default(),
            changed: Rc::default(),
            is_stale: Rc::default(),
            etcd_request: Rc::default(),
        }
    }

    /// Leaves nothing to do for the timers that are still running.
    pub fn end(&self) {
        self.is_seen.set(false);
        self.waiting.borrow_mut().clear();
        self.packets.clear();
        self.drawing.take();
    }

    /// Redraws the current scene, once for all changes before the browser's next frame.
    pub fn redraw(&self) {
        if self.is_seen.get() && !self.is_stale.replace(true) {
            let stage = self.clone();
            request_animation_frame(move || stage.draw());
        }
    }

    /// Plans the current scene, and passes the plan on. `None` before the first layout.
    fn with_plan<T>(&self, then: impl FnOnce(&Plan, &Sight) -> T) -> Option<T> {
        let scene = self.shown.borrow();
        if self.objects.borrow().0 != scene.known.objects {
            self.objects.replace((scene.known.objects.clone(), scene.known.objects.open().unwrap_or_default()));
        }

        let (objects, flow) = (self.objects.borrow(), self.flow());
        let (spotlight, unfolded) = (self.operator.spotlight(), self.unfolded.get_untracked());
        let mut sight = Sight::new(&scene, &objects.1, flow.as_ref(), &spotlight, &unfolded);
        sight.tells_causes = self.world.lab.with_untracked(Option::is_none);
        sight.calls_etcd = untrack(|| self.operator.called_member()).is_some();
        let plan = self.planner.borrow_mut().as_mut()?.plan(&sight);
        Some(then(&plan, &sight))
    }

    /// Paints the current scene; `false` if some pods have to wait for the next frame.
    fn paint(&self) -> bool {
        let painted = self.with_plan(|plan, sight| {
            if let Some(drawing) = self.drawing.borrow_mut().as_mut().filter(|it| it.picture != plan.picture) {
                drawing.rearrange(plan.picture.clone());
                self.marked.replace(None);
            }
            self.drawing.borrow().as_ref().is_none_or(|drawing| drawing.show(plan, sight))
        });
        painted.unwrap_or(true)
    }

    /// Draws the current scene.
    pub fn draw(&self) {
        self.is_stale.set(false);
        if self.drawing.borrow().is_none() {
            return;
        }
        let is_complete = self.paint();
        let Some(drawing) = &*self.drawing.borrow() else { return };
        let (world, scene) = (self.world, &*self.shown.borrow());
        self.packets.keep_on(&drawing.rooms.routes.borrow());
        if !is_complete {
            self.redraw();
        }
        world.inside.watches.with_untracked(|watches| drawing.show_watches(watches));
        let (selected, highlighted) = (world.selected.get_untracked(), world.highlighted.get_untracked());
        let marks = Marks { selected, highlighted, pointed: self.pointed.get_untracked() };
        // Without any marks, new pods need none.
        let is_plain = marks == Marks::default();
        let is_set = |(before, known): &(Marks, Known)| *before == marks && (is_plain || *known == scene.known);
        if !self.marked.borrow().as_ref().is_some_and(is_set) {
            pointing::mark(drawing, &marks, &scene.known);
            self.marked.replace(is_complete.then(|| (marks, scene.known.clone())));
        }
        self.operator.follow(drawing, &scene.known);
        keys::keep_a_stop(&drawing.root);
        self.play_etcd_request(drawing);
    }

    /// Looks for a new request of `etcdctl`, also while the diagram is hidden.
    pub fn note_etcd_request(&self, frame: &Frame) {
        let known = self.etcd_request.borrow().as_ref().map(|request| request.message.root);
        let is_new = |message: &&WireMessage| {
            let is_for_etcd = message.from == Part::Learner && message.to.member().is_some();
            is_for_etcd && !message.gist.words.is_empty() && Some(message.root) != known
        };

        if let Some(message) = frame.wire.iter().find(is_new).cloned() {
            self.etcd_request.replace(Some(EtcdRequest { message, first_shown_at: None, is_due: true }));
            self.redraw();
        }
    }

    fn play_etcd_request(&self, drawing: &Drawing) {
        if untrack(|| self.operator.called_member()).is_some()
            && let Some(request) = self.etcd_request.borrow_mut().as_mut()
            && std::mem::take(&mut request.is_due)
            && dom::now() < *request.first_shown_at.get_or_insert_with(dom::now) + ETCD_REQUEST_FRESH
        {
            self.packets.play(&drawing.picture, &drawing.packets, std::slice::from_ref(&request.message));
        }
    }

    /// Replaces the drawing, and shows the current scene in it. The focus stays on the same part.
    pub fn rebuild(&self, root: &web_sys::Element, packets: &web_sys::Element, ground: Ground) {
        let focused = self.drawing.borrow().as_ref().and_then(Drawing::focused);
        self.packets.clear();
        if let Some(request) = self.etcd_request.borrow_mut().as_mut() {
            request.is_due = true;
        }
        self.marked.replace(None);
        self.planner.replace(Some(Planner::new(ground)));
        let picture = self.with_plan(|plan, _| plan.picture.clone());
        self.drawing.replace(picture.and_then(|picture| Drawing::build(root, packets, picture)));

        // A pod that has the focus, or gets it back from its panel, cannot wait for a later frame.
        let is_in_use = focused.is_some() || self.world.selected.with_untracked(Option::is_some);
        while is_in_use && !self.paint() {}

        self.draw();
        if let Some((drawing, control)) = self.drawing.borrow().as_ref().zip(focused) {
            drawing.focus_again(&control);
        }
    }

    /// Shows a scene as soon as all current messages have arrived.
    pub fn follow(&self, scene: Scene) {
        let lag = self.packets.lag();
        let mut waiting = self.waiting.borrow_mut();
        if lag <= 0.0 && waiting.is_empty() {
            drop(waiting);
            return self.advance(scene);
        }
        if waiting.len() == WAITING {
            waiting.pop_front();
        }
        waiting.push_back(Waiting { due: dom::now() + lag, world_time: self.world.clock.get_untracked().now, scene });
        drop(waiting);
        self.wait();
    }

    /// Shows a scene in the next frame, and drops all waiting scenes and messages.
    pub fn cut_to(&self, scene: Scene) {
        self.waiting.borrow_mut().clear();
        self.report_delay();
        *self.shown.borrow_mut() = scene;
        self.redraw();
    }

    /// Shows the next scene of a running cluster.
    fn advance(&self, scene: Scene) {
        let is_crowded = scene.known.pods.len() > CROWDED.0;
        *self.shown.borrow_mut() = scene;
        if !is_crowded {
            self.redraw();
        } else if !self.is_resting.replace(true) {
            let stage = self.clone();
            dom::after(CROWDED.1, move || {
                stage.is_resting.set(false);
                stage.redraw();
            });
        }
    }

    /// Plays the messages of a frame.
    pub fn play(&self, frame: &Frame) {
        let Some(drawing) = &*self.drawing.borrow() else { return };
        // A slow clock shows everything.
        let is_busy = !drawing.picture.rooms.is_empty() && frame.playing && frame.speed > protocol::SLOW;
        // Among many pods, a single message of a component explains nothing.
        let is_crowded = self.shown.borrow().known.pods.len() > CROWDED.0;
        let requests = || frame.wire.iter().filter(|of| of.from == Part::Learner && of.kind == WireKind::Request);
        // The routine would distract from the way of `etcdctl`.
        let is_distracting = self.operator.called_member().is_some() && frame.wire.iter().all(|of| of.root == 0);
        if !(is_busy && (is_crowded || is_distracting)) || requests().next().is_some() {
            self.packets.add_sampled(&drawing.picture, &drawing.packets, &frame.wire, is_busy);
        }
        if let Some(change) = requests().rfind(|request| request.gist.is_change) {
            self.changed.set((change.root, change.sent_at));
        }
        // Once the console may have printed the result of a change, the diagram must not show the time before it.
        let (command, at) = self.changed.get();
        let is_late = frame.now > at + SAME_BREATH;
        let has_told =
            frame.console.iter().any(|chunk| chunk.stream.is_output() && (is_late || chunk.command != command));
        let is_far_behind = self.waiting.borrow().front().is_some_and(|next| frame.now > next.world_time + DELAY_MAX);
        if is_busy && (has_told || is_far_behind) && !self.waiting.borrow().is_empty() {
            self.packets.release();
            self.waiting.borrow_mut().clear();
            self.report_delay();
            self.advance(self.live());
        }
    }

    /// The traffic that is drawn: the latest that was started. A step of a story has none. The front page shows
    /// the ways to a Service before the first request takes them, as its poster does.
    pub fn flow(&self) -> Option<Flow> {
        let flow = self.world.flows.with_untracked(|flows| flows.last().cloned());
        let unused = || {
            let service =
                self.shown.borrow().known.services.first().cloned().filter(|_| untrack(|| self.layout.is_front()))?;
            Some(Flow { namespace: service.namespace.clone(), service: service.name.clone(), ..Flow::default() })
        };
        flow.or_else(unused).filter(|_| self.world.playback.shot.with_untracked(Option::is_none))
    }

    /// Shows the scenes that are due, and schedules the rest.
    fn wait(&self) {
        let now = dom::now();
        let mut due = None;
        let mut waiting = self.waiting.borrow_mut();
        while waiting.front().is_some_and(|next| next.due <= now) {
            due = waiting.pop_front().map(|next| next.scene);
        }
        let next = waiting.front().map(|next| next.due - now);
        drop(waiting);
        self.report_delay();
        if let Some(scene) = due {
            self.advance(scene);
        }
        if let Some(next) = next
            && !self.is_timed.replace(true)
        {
            let stage = self.clone();
            dom::after(next as i32 + 1, move || {
                stage.is_timed.set(false);
                stage.wait();
            });
        }
    }

    /// Keeps the timeline from running ahead of the picture.
    fn report_delay(&self) {
        let since = self.waiting.borrow().front().map(|next| next.world_time);
        if self.world.history.undrawn_since.get_untracked() != since {
            self.world.history.undrawn_since.set(since);
        }
    }

    /// The latest state of the cluster.
    pub fn live(&self) -> Scene {
        let mut known: Known = self.world.kubernetes.get_untracked();
        known.take_objects(self.world.inside.objects.get_untracked());
        Scene { members: self.world.members.get_untracked(), known }
    }
}
