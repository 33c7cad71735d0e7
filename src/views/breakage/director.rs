//! What a story is made with: it gives commands, waits for marks, skips the waiting, and shows captions at a pace at
//! which you can read them.

use super::plan::{self, Obstacle, Plan, Repair};
use super::{Caption, Card, Ending};
use crate::base::{dom, layout::Breakage};
use crate::link::world_link::{BreakageFacet, Phase};
use calendar::micros::SECOND;
use gloo_timers::future::TimeoutFuture;
use protocol::timeline::{DEPLOYMENT, Event, NAMESPACE, SKIP_LIMIT, Survey, Timeline, TimelineRequest};
use protocol::{ClockControl, CommandState, Fault, Input, Part, Power, PromptState, TERMINALS_MAX};
use std::cell::Cell;
use std::sync::Weak;

/// How long a caption stands before the next one, and how often a condition is checked, in milliseconds.
const READING: f64 = 3_000.0;
const POLL: u32 = 40;
/// A story that has taken this many milliseconds, as on a slow device, hurries to its end.
const LATE: f64 = 10_000.0;
/// How long a cluster gets to settle by itself, and after a repair, when its processes may be in a back-off.
const SETTLING: u64 = 30 * SECOND;
const RECOVERY: u64 = 400 * SECOND;
/// How far to skip at a time while waiting for something that has no mark.
const STRIDE: u64 = 4 * SECOND;

/// Why a story ends early.
pub enum Halt {
    /// Another story has begun, or the card is gone.
    Cancelled,
    Refused(Obstacle),
    /// The cluster has not done what the story waits for.
    Strayed(String),
}

/// Tells one story.
pub struct Director {
    pub world: BreakageFacet,
    pub card: Card,
    /// Gone when the story is canceled. The card's signals may then be gone, too.
    alive: Weak<()>,
    /// The world time of the story's first input, and the page's times of its last caption and of the press.
    pub began: Cell<u64>,
    said_at: Cell<f64>,
    pressed_at: f64,
}

impl Director {
    pub fn new(world: BreakageFacet, card: Card, alive: Weak<()>) -> Self {
        Self { world, card, alive, began: Cell::new(0), said_at: Cell::new(f64::MIN), pressed_at: dom::now() }
    }

    /// Waits until something is found in the world's report.
    pub async fn until<T>(&self, find: &dyn Fn(&Timeline) -> Option<T>) -> Result<T, Halt> {
        loop {
            self.alive.upgrade().ok_or(Halt::Cancelled)?;
            // The story waits while you look at the past.
            let is_present = self.world.history.looked_at.get_untracked().is_none();
            if let Some(found) = self.card.report.with_untracked(find).filter(|_| is_present) {
                return Ok(found);
            }
            TimeoutFuture::new(POLL).await;
        }
    }

    pub fn now(&self) -> u64 {
        self.card.report.with_untracked(|report| report.now)
    }

    /// Hurries to the next event, by at most this much world time. Afterwards, the report is up to date.
    pub async fn skip(&self, limit: u64) -> Result<(), Halt> {
        let skips = self.card.report.with_untracked(|report| report.skips);
        self.world.timeline(TimelineRequest::Skip(limit));
        self.until(&|report| (report.skips > skips).then_some(())).await
    }

    /// Hurries until a condition holds, for at most `limit` of world time, and by at most `stride` at a time.
    async fn hurry(&self, (limit, stride): (u64, u64), holds: &dyn Fn(&Timeline) -> bool) -> Result<(), Halt> {
        let end = self.now() + limit;
        while self.now() < end && !self.card.report.with_untracked(holds) {
            self.skip(stride.min(end - self.now())).await?;
        }
        Ok(())
    }

    /// Leaves time to read the last caption.
    pub async fn read(&self) -> Result<(), Halt> {
        let is_late = self.card.captions.with_untracked(Vec::len) > 2 && self.said_at.get() > self.pressed_at + LATE;
        self.linger(if is_late { READING / 2.0 } else { READING }).await
    }

    /// Waits until the last caption has stood for some milliseconds, and while you have paused the time.
    async fn linger(&self, time: f64) -> Result<(), Halt> {
        let is_over = || dom::now() >= self.said_at.get() + time && self.world.clock.get_untracked().playing;
        self.until(&|_| is_over().then_some(())).await
    }

    /// Hurries to the first event since a time that `pick` accepts, and returns once the last caption is read.
    pub async fn next<T>(
        &self,
        since: u64,
        limit: u64,
        pick: &dyn Fn(&Event) -> Option<T>,
    ) -> Result<Option<(u64, T)>, Halt> {
        // Minutes take a while to pass, so they begin while you still read.
        if limit < SKIP_LIMIT {
            self.read().await?
        } else {
            self.linger(READING / 3.0).await?
        }
        let find = |report: &Timeline| {
            report.marks.iter().filter(|mark| mark.at >= since).find_map(|mark| Some((mark.at, pick(&mark.event)?)))
        };
        self.hurry((limit, limit), &|report| find(report).is_some()).await?;
        self.read().await?;
        Ok(self.card.report.with_untracked(find))
    }

    /// Adds a caption, and highlights the parts that it is about.
    pub fn say(&self, at: u64, title: impl Into<String>, text: impl Into<String>, about: Vec<Part>) {
        let caption =
            Caption { at, after: at.saturating_sub(self.began.get()), title: title.into(), text: text.into() };
        self.said_at.set(dom::now());
        self.card.captions.update(|all| all.push(caption));
        self.world.highlighted.set(about);
    }

    /// Runs `kubectl` in a free terminal, and returns the time at which it has started.
    pub async fn kubectl(&self, arguments: &str) -> Result<u64, Halt> {
        let world = self.world;
        let is_free = || {
            let state = world.prompt.with_untracked(|prompt| prompt.as_ref().map(|prompt| prompt.state));
            matches!(state, Some(PromptState::Ready | PromptState::Closed)) && world.queued.get_untracked() == 0
        };
        // The previous story's command is about to end; a program of yours keeps its terminal.
        if !is_free() && !self.has_typed(usize::MAX) {
            self.hurry((SETTLING, STRIDE), &|_| is_free()).await?;
        }
        if !is_free() {
            if world.terminals.open.with_untracked(Vec::len) == TERMINALS_MAX as usize {
                return Err(Halt::Refused(Obstacle::lasting("The terminal is busy, and no other can be opened.")));
            }
            world.open_terminal();
        }
        // You may have chosen another namespace.
        let scope = if self.has_typed(usize::MAX) { format!(" -n {NAMESPACE}") } else { String::new() };
        let (line, since) = (format!("kubectl {arguments}{scope}"), self.now());
        self.card.typed.update(|typed| typed.push(line.clone()));
        world.submit(line);
        let terminal = world.terminals.active.get_untracked();
        self.marked(since, &|event| matches!(event, Event::Command(command) if command.terminal == terminal)).await
    }

    /// Whether any of the latest lines in the console is not from a story.
    fn has_typed(&self, latest: usize) -> bool {
        let inputs = self.world.inputs().into_iter().rev();
        let lines =
            inputs.filter_map(|logged| if let Input::Submit { text, .. } = logged.input { Some(text) } else { None });
        self.card.typed.with_untracked(|own| lines.take(latest).any(|line| !own.contains(&line)))
    }

    /// Hurries to the end of the command that has started at a time. Returns whether it has succeeded.
    pub async fn succeeds(&self, started: u64) -> Result<bool, Halt> {
        let code = |report: &Timeline| {
            report.marks.iter().filter(|mark| mark.at == started).find_map(|mark| match &mark.event {
                Event::Command(protocol::CommandView { state: CommandState::Ended { code, .. }, .. }) => Some(*code),
                _ => None,
            })
        };
        self.hurry((90 * SECOND, STRIDE), &|report| code(report).is_some()).await?;
        Ok(self.card.report.with_untracked(code) == Some(0))
    }

    /// Presses a button of some parts, and returns the time of that.
    pub async fn press(&self, parts: &[Part], fault: Fault) -> Result<u64, Halt> {
        let since = self.now();
        parts.iter().for_each(|part| self.world.fault(part, fault));
        self.marked(since, &|event| matches!(event, Event::Fault { .. } | Event::Power { .. })).await
    }

    async fn marked(&self, since: u64, is_it: &dyn Fn(&Event) -> bool) -> Result<u64, Halt> {
        self.until(&|report| Some(report.marks.iter().find(|mark| mark.at >= since && is_it(&mark.event))?.at)).await
    }

    pub fn members(&self) -> Vec<Part> {
        self.world.members.with_untracked(|members| members.iter().map(protocol::MemberView::part).collect())
    }

    fn has_etcd(&self) -> bool {
        self.world.members.with_untracked(|members| members.iter().all(|member| member.power != Power::Stopped))
    }

    pub async fn survey(&self) -> Result<Survey, Halt> {
        self.until(&|report| report.survey.clone()).await
    }

    /// Waits for the cluster, and lets its clock run in real time.
    pub async fn wake(&self) -> Result<(), Halt> {
        let world = self.world;
        world.look_at(None);
        self.card.ending.set(Ending::Busy("Starting the cluster…"));
        self.until(&|_| {
            let is_ready = world.phase.get_untracked() == Phase::Ready && world.can_answer.get_untracked();
            // The tasks of an exam stay open until they are scored.
            (is_ready && world.has_prompt.get_untracked()).then_some(())
        })
        .await?;
        self.card.has_world.set(true);
        self.card.ending.set(Ending::Busy("Looking at the cluster…"));
        world.prefetch();
        world.clock(ClockControl::Speed(1_000));
        world.clock(ClockControl::Play);
        world.timeline(TimelineRequest::Survey(true));
        self.skip(SECOND / 4).await?;

        // A world is ready before it has reported its components. By now, it has.
        if world.kubernetes.with_untracked(|known| known.components.is_empty()) || self.members().is_empty() {
            return Err(Halt::Refused(Obstacle::lasting("This cluster does not run Kubernetes.")));
        }
        Ok(())
    }

    /// Takes the way back of the last story, if that is still to do, and hurries until the cluster has recovered.
    pub async fn repair(&self) -> Result<(), Halt> {
        let Some(repair) = self.card.repair.get_untracked() else { return Ok(()) };
        let web = self.survey().await?.web;
        self.card.repair.set(None);
        self.card.ending.set(Ending::Busy(match repair {
            Repair::RollBack(_) => "Rolling back…",
            Repair::PlugIn(_) => "Plugging the node back in…",
            Repair::StartEtcd => "Starting etcd again…",
        }));
        match &repair {
            // You have replaced the image yourself.
            Repair::RollBack(_) if web.is_none_or(|web| web.image != plan::BAD_IMAGE) => {}
            Repair::RollBack(image) => {
                // After a change of yours, the previous revision has the bad image as well.
                let arguments = match image.as_ref().filter(|_| self.has_typed(1)) {
                    Some(image) => format!("set image deployment/{DEPLOYMENT} {image}"),
                    None => format!("rollout undo deployment/{DEPLOYMENT}"),
                };
                self.succeeds(self.kubectl(&arguments).await?).await?;
            }
            Repair::PlugIn(node) => _ = self.press(&[Part::Node(node.clone())], Fault::Restart).await?,
            Repair::StartEtcd => _ = self.press(&self.members(), Fault::Restart).await?,
        }
        // Clients have to connect again, and leaders have to be elected.
        self.hurry((SETTLING, SETTLING), &|_| matches!(repair, Repair::RollBack(_))).await?;
        self.settle(RECOVERY).await
    }

    /// Begins the way back without waiting for it, because the next page expects a cluster that works.
    pub fn leave(&self) {
        let world = self.world;
        match self.card.repair.get_untracked() {
            Some(Repair::RollBack(_)) if !self.has_typed(1) => {
                world.enqueue(format!("kubectl rollout undo deployment/{DEPLOYMENT} -n {NAMESPACE}"));
            }
            Some(Repair::PlugIn(node)) => world.fault(&Part::Node(node), Fault::Restart),
            Some(Repair::StartEtcd) if !self.has_etcd() => {
                self.members().iter().for_each(|member| world.fault(member, Fault::Restart));
            }
            _ => {}
        }
    }

    async fn settle(&self, limit: u64) -> Result<(), Halt> {
        let is_unsettled =
            |survey: &Survey| plan::healthy(survey, self.has_etcd()).is_err_and(|obstacle| obstacle.may_pass);
        self.hurry((limit, STRIDE), &|report| !report.survey.as_ref().is_some_and(is_unsettled)).await
    }

    /// What a button does in this cluster.
    pub async fn plan(&self, breakage: Breakage) -> Result<Plan, Halt> {
        self.settle(SETTLING).await?;
        plan::plan(breakage, &self.survey().await?, self.has_etcd()).map_err(Halt::Refused)
    }
}
