//! What a story is made with: it gives commands, waits for marks, skips the waiting, and stops at each caption until
//! you ask for the next one.

use super::plan::{self, Obstacle, Plan, Repair};
use super::{Breakage, Caption, Conclusion, Effect, Ending, Theater};
use crate::files::HOME;
use calendar::micros::SECOND;
use protocol::timeline::{DEPLOYMENT, Event, NAMESPACE, Survey, Timeline, TimelineRequest};
use protocol::{CommandState, Fault, Part, Power, TERMINALS_MAX};
use std::cell::Cell;

/// The time between two moments that the timeline keeps, and within which an input shows its first effects.
const SAMPLE: u64 = SECOND / 4;
const REACTION: u64 = SECOND / 10;
/// How long the world runs on below a caption whose next step is far away, so that you see the visitors come.
const WATCHING: u64 = 5 * SECOND;
/// An event that is older than this is no longer what the picture shows.
const RECENT: u64 = 2 * SECOND;
/// A time in which no component can answer another, and the most that passes in such steps.
const CRAWL: u64 = SECOND / 2_000;
const CRAWL_LIMIT: u64 = SECOND / 25;
/// How long a cluster gets to settle by itself, and after a repair, when its processes may be in a back-off.
const SETTLING: u64 = 30 * SECOND;
const RECOVERY: u64 = 400 * SECOND;
/// How far to skip at a time while waiting for something that has no mark.
const STRIDE: u64 = 4 * SECOND;

/// Why a story ends early.
pub(super) enum Halt {
    /// Another story has begun, or the card is gone.
    Cancelled,
    Refused(Obstacle),
    /// The cluster has not done what the story waits for.
    Strayed(String),
}

/// The exit code and the world time of the end of the command that has started at a time.
pub(super) fn end_of_command(report: &Timeline, started: u64) -> Option<(i32, u64)> {
    report.marks.iter().filter(|mark| mark.at == started).find_map(|mark| match &mark.event {
        Event::Command(protocol::CommandView { state: CommandState::Ended { code, at, .. }, .. }) => Some((*code, *at)),
        _ => None,
    })
}

/// The first moment of the timeline that shows the effects of an input.
pub(super) fn first_moment_after(input_at: u64) -> u64 {
    (input_at + REACTION).next_multiple_of(SAMPLE)
}

/// Tells one story.
pub struct Director<T> {
    pub(super) theater: T,
    /// The world time of the story's first input.
    pub(super) began: Cell<u64>,
    /// The world time of the picture of the next caption; `None` for the time at which the story stops there.
    pub(super) next_moment: Cell<Option<u64>>,
    /// The latest line that it has entered since the last caption.
    next_command: Cell<String>,
}

impl<T: Theater> Director<T> {
    pub fn new(theater: T) -> Self {
        Self { theater, began: Cell::new(0), next_moment: Cell::new(None), next_command: Cell::default() }
    }

    /// Makes the card's repair, which you have asked for. Then tells a story, or closes the card.
    pub async fn run(&self, breakage: Option<Breakage>) {
        let ending = match self.perform(breakage).await {
            Ok(ending) => ending,
            Err(Halt::Cancelled) => return,
            Err(Halt::Refused(obstacle)) => {
                self.theater.carry_out(Effect::Play);
                Ending::Refused(obstacle)
            }
            Err(Halt::Strayed(text)) => {
                self.theater.carry_out(Effect::Play);
                self.say(self.now(), "This cluster takes another turn", text, Vec::new());
                Ending::Told(Conclusion::default())
            }
        };

        self.release();
        // Only the survey shows whether you replace the image yourself.
        if matches!(self.theater.card().repair, Some(Repair::RollBack(_))) {
            self.request(TimelineRequest::Survey(true));
        }
        self.set_ending(ending);
    }

    async fn perform(&self, breakage: Option<Breakage>) -> Result<Ending, Halt> {
        self.wake().await?;

        // A world is ready before it has reported its components. By now, it has.
        if self.theater.kubernetes().components.is_empty() || self.members().is_empty() {
            return self.perform_on_etcd(breakage).await;
        }

        self.repair().await?;
        let Some(breakage) = breakage else { return Ok(Ending::Closed) };
        let plan = self.plan(breakage).await?;
        if plan.uses_kubectl() {
            // The shell of a check has another kubeconfig than yours.
            let look = format!("kubectl get pods -n {NAMESPACE} --kubeconfig {HOME}/.kube/config");
            self.try_first(&look, "The story needs kubectl, which fails with your kubeconfig").await?;
        }
        self.enter_copy().await?;

        // Traffic ends by itself after a while. The timeline gets a little of it from before the fault.
        self.theater.carry_out(Effect::SendVisitors);
        self.skip(SECOND).await?;
        self.note_beginning();
        self.tell(plan).await.map(Ending::Told)
    }

    /// Tries a command like the story's in a fork, and refuses the story with its error. `complaint` introduces that.
    pub(super) async fn try_first(&self, command: &str, complaint: &str) -> Result<(), Halt> {
        if !self.theater.has_typed() {
            return Ok(());
        }

        let script = format!("output=$({command} 2>&1) || {{ echo \"$output\" | tail -n 1; exit 1; }}");
        self.theater.carry_out(Effect::Check(script));
        let verdict = self.until(&|_| self.theater.verdict()).await?;
        if verdict.reached {
            return Ok(());
        }
        Err(Halt::Refused(Obstacle::lasting(format!("{complaint}: “{}”.", verdict.says.trim_end_matches('.')))))
    }

    /// From here on, nothing that the story does is stored, unless you join in.
    pub(super) async fn enter_copy(&self) -> Result<(), Halt> {
        while !self.theater.begin_story() {
            self.wait_for("your commands");
            self.wait().await?;
        }
        Ok(())
    }

    pub(super) fn note_beginning(&self) {
        let now = self.now();
        self.theater.update_card(|card| card.began_at = Some(now));
        // That was a repair.
        self.next_command.take();
    }

    /// Ends a story that has begun if you have changed its cluster.
    fn ensure_undisturbed(&self) -> Result<(), Halt> {
        if self.theater.is_disturbed() && !self.theater.card().captions.is_empty() {
            return Err(Halt::Strayed("You have changed the cluster yourself, so the story ends here.".into()));
        }
        Ok(())
    }

    /// Ends what a story has asked of the world.
    pub fn release(&self) {
        self.request(TimelineRequest::Survey(false));
        self.request(TimelineRequest::Linger(0));
    }

    pub(super) fn request(&self, request: TimelineRequest) {
        self.theater.carry_out(Effect::Timeline(request));
    }

    fn set_ending(&self, ending: Ending) {
        self.theater.update_card(|card| card.ending = ending);
    }

    /// Says what keeps the next caption from coming, until that has come.
    pub(super) fn wait_for(&self, awaited: &str) {
        self.set_ending(Ending::Busy(format!("Waiting for {awaited}…")));
    }

    pub(super) fn set_repair(&self, repair: Option<Repair>) {
        self.theater.update_card(|card| card.repair = repair);
    }

    /// Waits until something is found in the world's report.
    async fn until<R>(&self, find: &dyn Fn(&Timeline) -> Option<R>) -> Result<R, Halt> {
        loop {
            // The story waits while you look at the past.
            if let Some(found) = self.theater.with_report(find).filter(|_| self.theater.status().is_present) {
                return Ok(found);
            }
            self.wait().await?;
        }
    }

    async fn wait(&self) -> Result<(), Halt> {
        if self.theater.wait().await { Ok(()) } else { Err(Halt::Cancelled) }
    }

    pub(super) fn now(&self) -> u64 {
        self.theater.with_report(|report| report.now)
    }

    /// Hurries to the next event, by at most this much world time. Afterwards, the report is up to date.
    pub(super) async fn skip(&self, limit: u64) -> Result<(), Halt> {
        self.finish(TimelineRequest::Skip(limit)).await
    }

    /// Makes a request that counts as a skip, and waits for its end.
    pub(super) async fn finish(&self, request: TimelineRequest) -> Result<(), Halt> {
        let skips = self.theater.with_report(|report| report.skips);
        self.request(request);
        self.until(&|report| (report.skips > skips).then_some(())).await?;
        self.ensure_undisturbed()
    }

    /// Hurries until a condition holds, for at most `limit` of world time, and by at most `stride` at a time.
    pub(super) async fn hurry(
        &self,
        (limit, stride): (u64, u64),
        holds: &dyn Fn(&Timeline) -> bool,
    ) -> Result<(), Halt> {
        let end = self.now() + limit;
        while self.now() < end && !self.theater.with_report(holds) {
            self.skip(stride.min(end - self.now())).await?;
        }
        Ok(())
    }

    /// Stops the story at the last caption, until you ask for the next one. The page holds the world meanwhile.
    pub(super) async fn read(&self) -> Result<(), Halt> {
        self.stop_after(0).await
    }

    /// The same, but the world first runs on for a few seconds.
    pub(super) async fn watch(&self) -> Result<(), Halt> {
        self.stop_after(WATCHING).await
    }

    async fn stop_after(&self, time: u64) -> Result<(), Halt> {
        let captions = self.theater.card().captions;
        let is_read = || self.theater.status().wanted_caption >= captions.len();

        if let Some(last) = captions.last().filter(|last| last.moment.is_none()) {
            // The timeline must have a sample of all that the caption has seen, which can be long after its event.
            let first_moment = first_moment_after(last.at).max(self.now().next_multiple_of(SAMPLE));
            let end = self.now() + time;

            self.until_exactly(&|| self.now() > first_moment || is_read()).await?;
            self.until(&|report| (report.now >= end || is_read()).then_some(())).await?;
            // However soon you go on, the next step must not get into this picture.
            self.hurry((SECOND, REACTION), &|report| report.now > first_moment).await?;

            let moment = self.now();
            self.theater.update_card(|card| card.hold_last_caption(moment));
        }
        self.until(&|_| is_read().then_some(())).await?;
        self.ensure_undisturbed()
    }

    /// Waits until a condition holds, and asks for reports meanwhile. By itself, the world sends one in each of its seconds.
    async fn until_exactly(&self, holds: &dyn Fn() -> bool) -> Result<(), Halt> {
        while !holds() {
            let status = self.theater.status();
            if status.is_playing && status.is_present {
                self.request(TimelineRequest::Watch);
            }
            self.wait().await?;
        }
        Ok(())
    }

    /// Lets milliseconds pass until a condition holds, and pauses the world there. Returns whether it holds in time.
    pub(super) async fn crawl(&self, holds: &dyn Fn() -> bool) -> Result<bool, Halt> {
        self.finish(TimelineRequest::Hold).await?;
        let end = self.now() + CRAWL_LIMIT;

        // The world waits after each step, so a slow page cannot miss the moment.
        while !holds() && self.now() < end {
            self.skip(CRAWL).await?;
        }
        self.finish(TimelineRequest::Hold).await?;
        Ok(holds())
    }

    /// Makes the next caption show the time of its event if that is long past, as after a command of yours.
    fn recall(&self, at: u64) {
        self.next_moment.set(Some(at).filter(|at| at + RECENT < self.now()));
    }

    /// Once the last caption is read, hurries to the first event since a time that `pick` accepts.
    pub(super) async fn next<R>(
        &self,
        awaited: &str,
        since: u64,
        limit: u64,
        pick: &dyn Fn(&Event) -> Option<R>,
    ) -> Result<Option<(u64, R)>, Halt> {
        self.read().await?;
        self.wait_for(awaited);
        let find = |report: &Timeline| {
            report.marks.iter().filter(|mark| mark.at >= since).find_map(|mark| Some((mark.at, pick(&mark.event)?)))
        };
        self.hurry((limit, limit), &|report| find(report).is_some()).await?;

        let found = self.theater.with_report(find);
        found.iter().for_each(|(at, _)| self.recall(*at));
        Ok(found)
    }

    /// Adds a caption in which no part acts.
    pub(super) fn say(&self, at: u64, title: impl Into<String>, text: impl Into<String>, about: Vec<Part>) {
        self.add_caption(None, at, title.into(), text.into(), about);
    }

    /// Adds a caption about what a part does.
    pub(super) fn say_by(
        &self,
        actor: Part,
        at: u64,
        title: impl Into<String>,
        text: impl Into<String>,
        about: Vec<Part>,
    ) {
        self.add_caption(Some(actor), at, title.into(), text.into(), about);
    }

    fn add_caption(&self, actor: Option<Part>, at: u64, title: String, text: String, about: Vec<Part>) {
        let after = at.saturating_sub(self.began.get());
        let command = self.next_command.take();
        let caption = Caption { at, after, title, text, command, about, actor, moment: self.next_moment.take() };
        let now = self.now();

        self.theater.update_card(|card| {
            card.hold_last_caption(now);
            card.captions.push(caption);
            card.ending = Ending::Busy("Waiting for the cluster to react…".into());
        });
    }

    /// Like [`Self::watch`], and then lets some world time pass.
    pub(super) async fn pass(&self, time: u64) -> Result<(), Halt> {
        self.watch().await?;
        self.wait_for(&format!("{} seconds to pass in the cluster", time / SECOND));
        self.hurry((time, time), &|_| false).await
    }

    /// Runs `kubectl` in the application's namespace, and returns the time at which it has started.
    pub(super) async fn kubectl(&self, arguments: &str) -> Result<u64, Halt> {
        // You may have chosen another namespace.
        let scope = if self.theater.has_typed() { format!(" -n {NAMESPACE}") } else { String::new() };
        let (own, command) = arguments.split_at(arguments.find(" -- ").unwrap_or(arguments.len()));
        self.enter(format!("kubectl {own}{scope}{command}")).await
    }

    /// Runs a line in a free terminal, and returns the time at which it has started.
    pub(super) async fn enter(&self, line: String) -> Result<u64, Halt> {
        let is_free = || self.theater.status().is_terminal_free;
        // The story's previous command is about to end; a program or a shell of yours keeps its terminal.
        if !is_free() && !self.theater.has_typed() {
            self.hurry((SETTLING, STRIDE), &|_| is_free()).await?;
        }
        if !is_free() {
            if self.theater.status().open_terminals == TERMINALS_MAX as usize {
                return Err(Halt::Refused(Obstacle::lasting(
                    "The story needs a new terminal, and all are in use. Close one.",
                )));
            }
            self.theater.carry_out(Effect::OpenTerminal);
        }

        let since = self.now();
        self.next_command.set(line.clone());
        self.theater.carry_out(Effect::Submit(line));
        let terminal = self.theater.status().terminal;
        self.marked(since, &|event| matches!(event, Event::Command(command) if command.terminal == terminal)).await
    }

    /// Hurries to the end of the command that has started at a time. Returns whether it has succeeded.
    pub(super) async fn succeeds(&self, started: u64) -> Result<bool, Halt> {
        self.wait_for("the command in the console to end");
        self.hurry((90 * SECOND, STRIDE), &|report| end_of_command(report, started).is_some()).await?;
        Ok(matches!(self.theater.with_report(|report| end_of_command(report, started)), Some((0, _))))
    }

    /// Presses a button of some parts, and returns the time of that.
    pub(super) async fn press(&self, parts: &[Part], fault: Fault) -> Result<u64, Halt> {
        let since = self.now();
        for part in parts {
            self.theater.carry_out(Effect::Fault(part.clone(), fault));
        }
        self.marked(since, &|event| matches!(event, Event::Fault { .. } | Event::Power { .. })).await
    }

    async fn marked(&self, since: u64, is_it: &dyn Fn(&Event) -> bool) -> Result<u64, Halt> {
        self.until(&|report| Some(report.marks.iter().find(|mark| mark.at >= since && is_it(&mark.event))?.at)).await
    }

    pub(super) fn members(&self) -> Vec<Part> {
        self.theater.members().iter().map(protocol::MemberView::part).collect()
    }

    fn has_etcd(&self) -> bool {
        self.theater.members().iter().all(|member| member.power != Power::Stopped)
    }

    pub(super) async fn survey(&self) -> Result<Survey, Halt> {
        self.until(&|report| report.survey.clone()).await
    }

    /// Waits for the cluster, and lets its clock run in real time.
    pub(super) async fn wake(&self) -> Result<(), Halt> {
        self.theater.update_card(|card| {
            card.captions.clear();
            card.planned_captions = None;
            card.ending = Ending::Busy("Starting the cluster…".into());
        });
        self.until(&|_| self.theater.status().is_ready.then_some(())).await?;

        self.theater.update_card(|card| card.has_world = true);
        self.set_ending(Ending::Busy("Looking at the cluster…".into()));
        self.theater.carry_out(Effect::Play);
        self.request(TimelineRequest::Survey(true));
        self.skip(SECOND / 4).await
    }

    /// Makes the card's repair, if it has one, and hurries until the cluster has recovered.
    pub(super) async fn repair(&self) -> Result<(), Halt> {
        let Some(repair) = self.theater.card().repair else { return Ok(()) };
        let survey = self.survey().await?;
        self.set_repair(None);
        let words = match repair {
            Repair::RollBack(_) => "Rolling back…",
            Repair::PlugIn(_) => "Plugging the node back in…",
            Repair::StartEtcd => "Starting etcd again…",
            Repair::Revive(..) | Repair::ScaleDns(_) | Repair::StartProxies => "Bringing it back…",
        };
        self.set_ending(Ending::Busy(words.into()));
        match &repair {
            // You have replaced the image yourself.
            Repair::RollBack(_) if !plan::has_bad_image(&survey) => {}
            Repair::RollBack(image) => {
                // After a change of yours, the previous revision has the bad image as well.
                let arguments = match image.as_ref().filter(|_| self.theater.has_typed()) {
                    Some(image) => format!("set image deployment/{DEPLOYMENT} {image}"),
                    None => format!("rollout undo deployment/{DEPLOYMENT}"),
                };
                self.succeeds(self.kubectl(&arguments).await?).await?;
                self.wait_for("the rollback to finish");
            }
            Repair::PlugIn(node) => _ = self.press(&[Part::Node(node.clone())], Fault::Restart).await?,
            Repair::StartEtcd => _ = self.press(&self.members(), Fault::Restart).await?,
            Repair::Revive(parts, fault) => _ = self.press(parts, *fault).await?,
            Repair::StartProxies => _ = self.enter(super::proxies::START.to_owned()).await?,
            Repair::ScaleDns(replicas) => _ = self.enter(plan::scale_dns(*replicas)).await?,
        }
        // Clients have to connect again, and leaders have to be elected.
        self.hurry((SETTLING, SETTLING), &|_| matches!(repair, Repair::RollBack(_))).await?;
        self.settle(RECOVERY).await
    }

    async fn settle(&self, limit: u64) -> Result<(), Halt> {
        let is_unsettled =
            |survey: &Survey| plan::healthy(survey, self.has_etcd()).is_err_and(|obstacle| obstacle.may_pass);
        self.hurry((limit, STRIDE), &|report| !report.survey.as_ref().is_some_and(is_unsettled)).await
    }

    /// What a button does in this cluster.
    pub(super) async fn plan(&self, breakage: Breakage) -> Result<Plan, Halt> {
        self.settle(SETTLING).await?;
        let survey = self.survey().await?;

        // The story of an outage would blame its component for the effects of another one.
        let is_in_the_way = survey.missing.is_some() || matches!(breakage, Breakage::Without(_) | Breakage::PullPlug);
        if let Some(obstacle) = plan::outage(&self.theater.kubernetes()).filter(|_| is_in_the_way && self.has_etcd()) {
            return Err(Halt::Refused(obstacle));
        }
        plan::plan(breakage, &survey, self.has_etcd()).map_err(Halt::Refused)
    }
}
