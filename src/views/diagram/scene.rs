//! Draws each scene of the cluster when its [`Backlog`] says that it is due.

use super::{
    camera::Operator,
    draw::Drawing,
    keys,
    packets::Packets,
    pointing::{self, Marks},
    scaler::use_scaling,
};
use crate::base::{dom, layout::Layout};
use crate::link::store;
use crate::link::world_link::{DiagramFacet, Known, Scene};
use crate::views::scaling::Scaling;
use leptos::prelude::*;
use lesson::spotlight::Detail;
use picture::diagram::backlog::{Backlog, is_crowded, is_in_vain, is_worth_playing, with_losses};
use picture::diagram::{Ground, Plan, Planner, Sight};
use picture::press::Fold;
use protocol::objects::{ObjectsView, Packed};
use protocol::{Flow, Frame, Part, WireMessage};
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::sync::Arc;

/// For how many milliseconds a crowded diagram rests between two scenes.
const REST: i32 = 400;

/// Where a tab keeps the seats of pods and the tints of their owners during a reload.
const SEATS: &str = "kubarium.seats";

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
    pub has_arrows: RwSignal<bool>,
    pub scaling: Scaling,
    shown: Rc<RefCell<Scene>>,
    planner: Rc<RefCell<Option<Planner>>>,
    /// The objects of the latest scene that was drawn, as they arrived and decoded.
    objects: Rc<RefCell<(Arc<Packed<ObjectsView>>, ObjectsView)>>,
    /// The marks in the document, and the pods and Services for which they were set.
    marked: Rc<RefCell<Option<(Marks, Known)>>>,
    backlog: Rc<RefCell<Backlog>>,
    is_timed: Rc<Cell<bool>>,
    /// Whether a crowded scene waits to be drawn.
    is_resting: Rc<Cell<bool>>,
    /// Whether the diagram is on the screen. If not, nothing is drawn.
    pub is_seen: Rc<Cell<bool>>,
    /// Whether the cluster is being restored, so that the last scene stands in for what it has not reported yet.
    pub is_restoring: Rc<Cell<bool>>,
    /// Whether it will be redrawn in the browser's next frame.
    is_stale: Rc<Cell<bool>>,
}

impl Stage {
    pub fn new(world: DiagramFacet, layout: Layout, unfolded: RwSignal<Vec<Fold>>) -> Self {
        Self {
            drawing: Rc::default(),
            packets: Packets::default(),
            operator: Operator::new(world),
            world,
            layout,
            unfolded,
            pointed: RwSignal::default(),
            has_arrows: RwSignal::default(),
            scaling: use_scaling(world),
            shown: Rc::default(),
            planner: Rc::default(),
            objects: Rc::default(),
            marked: Rc::default(),
            backlog: Rc::default(),
            is_timed: Rc::default(),
            is_resting: Rc::default(),
            is_seen: Rc::default(),
            is_restoring: Rc::default(),
            is_stale: Rc::default(),
        }
    }

    /// Leaves nothing to do for the timers that are still running.
    pub fn end(&self) {
        self.is_seen.set(false);
        self.backlog.borrow_mut().clear();
        self.packets.clear();
        self.drawing.take();
    }

    /// Stores the seats, which depend on all that the diagram has shown, for the page after a reload.
    pub fn keep_seats(&self) {
        if let Some(planner) = &*self.planner.borrow() {
            store::set_scratch(SEATS, &(self.cluster_key() + &planner.seats()));
        }
    }

    fn cluster_key(&self) -> String {
        format!("{}\n", self.world.entry().id)
    }

    /// Redraws the current scene, once for all changes before the browser's next frame.
    pub fn redraw(&self) {
        if self.is_seen.get() && !self.is_stale.replace(true) {
            let stage = self.clone();
            request_animation_frame(move || stage.draw());
        }
    }

    /// Plans the current scene, and passes the plan on. `None` before the first layout.
    pub(super) fn with_plan<T>(&self, then: impl FnOnce(&Plan, &Sight) -> T) -> Option<T> {
        let scene = self.shown.borrow();
        if self.objects.borrow().0 != scene.known.objects {
            self.objects.replace((scene.known.objects.clone(), scene.known.objects.open().unwrap_or_default()));
        }

        let (objects, flow) = (self.objects.borrow(), self.flow());
        let (spotlight, unfolded) = (self.operator.spotlight(), self.unfolded.get_untracked());
        let selected = self.world.shown.part.get_untracked();
        let mut sight = Sight::new(&scene, &objects.1, flow.as_ref(), &spotlight, &unfolded);
        sight.selected = selected.as_ref();
        sight.replicas = self.scaling.replicas.get_untracked();
        sight.tells_causes = match sight.cast() {
            Some(cast) => cast.has(Detail::Causes),
            None => self.world.lab.with_untracked(Option::is_none),
        };
        sight.is_step = self.operator.is_step();
        // The captions of a followed request name addresses.
        sight.is_brief = untrack(|| self.layout.has_poster() && self.world.playback.shot.read().is_none());
        sight.calls_etcd = untrack(|| self.operator.called_member()).is_some()
            || self.world.playback.shot.read_untracked().as_ref().is_some_and(|shot| shot.calls_etcd);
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
        drawing.show_way(world.playback.shot.read_untracked().as_ref());
        self.packets.keep_on(&drawing.rooms.routes.borrow());
        if !is_complete {
            self.redraw();
        }
        let (selected, highlighted) = (world.shown.part.get_untracked(), world.highlighted.get_untracked());
        let marks = Marks { selected, highlighted, pointed: self.pointed.get_untracked() };
        // Without any marks, new pods need none.
        let is_plain = marks == Marks::default();
        let is_set = |(before, known): &(Marks, Known)| *before == marks && (is_plain || *known == scene.known);
        if !self.marked.borrow().as_ref().is_some_and(is_set) {
            pointing::mark(drawing, &marks, &scene.known, &self.objects.borrow().1);
            self.marked.replace(is_complete.then(|| (marks, scene.known.clone())));
        }
        self.operator.follow(drawing, &scene.known);
        let has_arrows = !drawing.picture.edges.is_empty();
        self.has_arrows.maybe_update(|before| std::mem::replace(before, has_arrows) != has_arrows);
        keys::keep_a_stop(&drawing.root);
        self.play_etcd_request(drawing);
        self.take_early_presses();
    }

    /// Whether the cluster has reported the objects of the current scene.
    pub(super) fn has_objects(&self) -> bool {
        !self.objects.borrow().1.spaces.is_empty()
    }

    /// Looks for a new request of `etcdctl`, also while the diagram is hidden.
    pub fn note_etcd_request(&self, frame: &Frame) {
        if self.backlog.borrow_mut().note_etcd_request(frame) {
            self.redraw();
        }
    }

    fn play_etcd_request(&self, drawing: &Drawing) {
        if untrack(|| self.operator.called_member()).is_some()
            && let Some(request) = self.backlog.borrow_mut().take_etcd_request(dom::now())
        {
            self.packets.play(&drawing.picture, &drawing.packets, &[request], None);
        }
    }

    /// Replaces the drawing, and shows the current scene in it. The focus stays on the same part.
    pub fn rebuild(&self, root: &web_sys::Element, packets: &web_sys::Element, ground: Ground) {
        let focused = self.drawing.borrow().as_ref().and_then(Drawing::focused);
        self.packets.clear();
        self.backlog.borrow_mut().repeat_etcd_request();
        self.marked.replace(None);
        let mut planner = match self.planner.take() {
            Some(planner) => planner.moved_to(ground),
            None => Planner::new(ground),
        };
        if let Some(seats) = store::scratch(SEATS).strip_prefix(&self.cluster_key()) {
            planner.recall(seats);
        }
        self.planner.replace(Some(planner));
        let picture = self.with_plan(|plan, _| plan.picture.clone());
        self.drawing.replace(picture.and_then(|picture| Drawing::build(root, packets, picture)));

        // A pod that has the focus, or gets it back from its panel, cannot wait for a later frame.
        let is_in_use = focused.is_some() || self.world.shown.part.with_untracked(Option::is_some);
        while is_in_use && !self.paint() {}

        self.draw();
        if let Some((drawing, control)) = self.drawing.borrow().as_ref().zip(focused) {
            drawing.focus_again(&control);
        }
    }

    /// Shows a scene as soon as all current messages have arrived.
    pub fn follow(&self, scene: Scene) {
        // The captions of a story do not wait for the messages, so its picture must not either.
        let is_told = self.layout.shown.story.with_untracked(Option::is_some);
        let due = dom::now() + if is_told { 0.0 } else { self.packets.lag() };
        self.backlog.borrow_mut().add(scene, self.world.clock.get_untracked().now, due);
        self.wait();
    }

    /// Shows a scene in the next frame, and drops all waiting scenes and messages.
    pub fn cut_to(&self, scene: Scene) {
        self.backlog.borrow_mut().clear();
        self.report_delay();
        *self.shown.borrow_mut() = scene;
        self.redraw();
    }

    /// Shows the next scene of a running cluster.
    fn advance(&self, scene: Scene) {
        let is_crowded = is_crowded(&scene);
        *self.shown.borrow_mut() = scene;
        if !is_crowded {
            self.redraw();
        } else if !self.is_resting.replace(true) {
            let stage = self.clone();
            dom::after(REST, move || {
                stage.is_resting.set(false);
                stage.redraw();
            });
        }
    }

    /// Plays the messages of a frame.
    pub fn play(&self, frame: &Frame) {
        let Some(drawing) = &*self.drawing.borrow() else { return };
        // The messages of a single step of the clock do not wait for earlier ones.
        if !frame.playing && !frame.wire.is_empty() {
            self.packets.clear();
        }
        // A slow clock shows everything.
        let is_busy = frame.playing && frame.speed > protocol::SLOW;
        if !is_busy || is_worth_playing(frame, &self.shown.borrow(), self.operator.called_member().is_some()) {
            let is_told = self.layout.shown.story.with_untracked(Option::is_some);
            let is_omitted = |message: &WireMessage| is_told && is_in_vain(message, &self.shown.borrow());
            let mut messages = with_losses(&frame.wire, &self.shown.borrow());
            self.backlog.borrow_mut().label_main_requests(&mut messages);
            self.packets.add_sampled(&drawing.picture, &drawing.packets, &messages, is_busy, is_omitted);
        }

        let is_overtaken = self.backlog.borrow_mut().is_overtaken_by(frame);
        if is_busy && is_overtaken {
            self.packets.release();
            self.backlog.borrow_mut().clear();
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
        let due = self.backlog.borrow_mut().take_due(now);
        let next = self.backlog.borrow().next_due().map(|due| due - now);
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
        let since = self.backlog.borrow().undrawn_since();
        if self.world.history.undrawn_since.get_untracked() != since {
            self.world.history.undrawn_since.set(since);
        }
    }

    /// The latest state of the cluster.
    pub fn live(&self) -> Scene {
        let mut known: Known = self.world.kubernetes.get_untracked();
        if self.is_restoring.get() {
            if known == Known::default() {
                return self.shown.borrow().clone();
            }
            known.objects = self.shown.borrow().known.objects.clone();
        }
        known.take_objects(self.world.inside.objects.get_untracked());
        Scene { members: self.world.members.get_untracked(), known }
    }
}
