//! Runs the world in a thread of its own, in step with the wall clock.
#![expect(clippy::disallowed_types, reason = "the world's clock follows the wall's")]

use crate::backlog;
use crate::cluster::Cluster;
use crate::recording::Recording;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use driver::{Driver, KubernetesSupport, Readiness};
use machine_api::{Arrival, Message, Outside};
use net::HttpRequest;
use protocol::{ClockControl, FromWorld, Input, Session, Stream, ToWorld};
use sim::NodeId;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::time::{Duration, Instant, SystemTime};
use tokio::sync::{broadcast, mpsc};
use world::Outbound;

/// How long before now the world begins, in seconds. It starts faster than real time, and must not get ahead of it.
const HEAD_START: u64 = 60;
/// The most time for one pump, in microseconds. The driver drops what is beyond it.
const STRIDE: u64 = 100_000;
/// The longest pause, and the longest pump.
const BEAT: Duration = Duration::from_millis(50);
/// The wall time between frames in microseconds, with a window and without one.
const FRAMES: (u64, u64) = (30_000, 500_000);
/// The trace is dropped whenever clients have sent and received this many bytes, because it keeps them in memory.
const TRACED_MAX: usize = 8 << 20;

/// Work for the world's thread.
pub type Job = Box<dyn FnOnce(&mut Simulation) + Send>;

/// A call of an API server to a webhook: the server, the call's id, and the request.
pub type WebhookCall = (NodeId, u64, HttpRequest);

/// The world, and those who listen to it.
pub struct Simulation {
    pub driver: Driver,
    /// The open calls by id, with their servers.
    pub calls: BTreeMap<u64, (NodeId, backlog::Sender)>,
    pub recording: Recording,
    /// When the world began, in seconds since 1970.
    epoch: u64,
    /// The microseconds by which skips and pauses have set the world's clock ahead of the time of day.
    offset: i64,
    traced: usize,
    window: Option<mpsc::Sender<FromWorld>>,
    webhooks: mpsc::UnboundedSender<WebhookCall>,
    lost: broadcast::Sender<NodeId>,
    notices: BTreeSet<String>,
    out: Vec<FromWorld>,
}

/// Starts a world on today's date. It runs jobs once it is ready.
pub fn start(
    session: Session,
    speed: u32,
    records_all: bool,
) -> Result<(Cluster, mpsc::UnboundedReceiver<WebhookCall>), String> {
    let today = SystemTime::UNIX_EPOCH.elapsed().map_err(|_| "the clock of this computer is before 1970")?;
    let epoch = today.as_secs().saturating_sub(HEAD_START);
    let (jobs, inbox) = std::sync::mpsc::channel();
    let (webhooks, calls) = mpsc::unbounded_channel();
    let lost = broadcast::Sender::new(64);
    let cluster = Cluster::new(jobs, lost.clone());
    let run = move || {
        let session = session.serving_from(epoch);
        let (mut out, recording) = (Vec::new(), Recording::of(session.clone(), records_all));
        let driver = Driver::open(session, &machine::maker(), Some(KubernetesSupport::kubeadm()), &mut out);
        let (calls, notices, offset, traced) = Default::default();
        let mut simulation =
            Simulation { driver, calls, recording, epoch, offset, traced, window: None, webhooks, lost, notices, out };
        simulation.begin();
        simulation.tell(ToWorld::Clock(ClockControl::Speed(speed)));
        simulation.run(&inbox);
    };
    std::thread::Builder::new().name("world".into()).spawn(run).map_err(|error| format!("no thread: {error}"))?;
    Ok((cluster, calls))
}

fn micros(time: Duration) -> u64 {
    u64::try_from(time.as_micros()).unwrap_or(u64::MAX)
}

impl Simulation {
    /// Runs until the cluster is ready and its clock shows the time of day.
    fn begin(&mut self) {
        self.driver.stop_hashing();
        let mut readiness = Readiness::of(self.recording.beginning().setup);
        while !self.driver.is_ready() || readiness.lacks().is_some() {
            self.driver.pump(STRIDE, &mut || true, &mut self.out);
            self.out.drain(..).for_each(|message| readiness.see(&message));
        }
        self.driver.skip(self.age().saturating_sub(self.driver.world().now()));
        self.driver.limit_frames(FRAMES.1);
        self.dispatch();
    }

    /// The microseconds since the world began. Unlike an [`Instant`], the time of day goes on while a computer sleeps.
    fn age(&self) -> u64 {
        micros((SystemTime::UNIX_EPOCH + Duration::from_secs(self.epoch)).elapsed().unwrap_or_default())
    }

    /// The world's time in seconds since 1970.
    pub fn unix_time(&self) -> i64 {
        (self.epoch + self.driver.world().now() / 1_000_000).cast_signed()
    }

    /// Makes up for a part of the time that a stall has cost. Returns whether it had to.
    fn catch_up(&mut self, age: u64) -> bool {
        let now = self.driver.world().now();
        if self.driver.is_held_back() {
            self.offset = now.cast_signed() - age.cast_signed();
        }
        let is_late = !self.driver.is_behind() && age.saturating_add_signed(self.offset) >= now + STRIDE;
        if is_late {
            self.driver.skip(STRIDE);
        }
        is_late
    }

    fn run(&mut self, inbox: &Receiver<Job>) {
        let (mut pumped, mut is_late) = (Instant::now(), false);
        loop {
            // Nobody notices if events are late while nobody waits for them.
            let due = self.driver.until_next_event().filter(|_| !self.calls.is_empty());
            let pause = due.map_or(BEAT, |due| Duration::from_micros(due).min(BEAT)).saturating_sub(pumped.elapsed());
            let first =
                match inbox.recv_timeout(if is_late || self.driver.is_behind() { Duration::ZERO } else { pause }) {
                    Ok(job) => Some(job),
                    Err(RecvTimeoutError::Timeout) => None,
                    Err(RecvTimeoutError::Disconnected) => return,
                };
            first.into_iter().chain(inbox.try_iter().take(1024)).for_each(|job| job(self));
            let (age, started) = (self.age(), Instant::now());
            let wall = micros(started - pumped);
            pumped += Duration::from_micros(wall);
            self.driver.pump(wall.min(STRIDE), &mut || started.elapsed() < BEAT, &mut self.out);
            is_late = self.catch_up(age);
            self.dispatch();
        }
    }

    /// Passes a message to the driver.
    pub fn tell(&mut self, message: ToWorld) {
        self.driver.handle(message, &mut self.out);
    }

    /// Makes a message an input of the session.
    pub fn send(&mut self, message: &Outside) {
        if let Some(encoded) = message.encode() {
            self.traced += encoded.len();
            self.tell(ToWorld::Input(Input::Outside(encoded)));
        }
    }

    /// Ends a call, if it is still open.
    pub fn cancel(&mut self, id: u64) {
        if let Some((to, _)) = self.calls.remove(&id) {
            self.send(&Outside::Client { to, message: Message::Cancel { id } });
        }
    }

    /// Applies the waiting inputs, and lets this many microseconds of world time pass at once.
    pub fn skip(&mut self, time: u64) {
        self.driver.pump(0, &mut || true, &mut self.out);
        self.driver.skip(time);
        self.offset = self.offset.saturating_add_unsigned(time);
        self.dispatch();
    }

    /// Shows the cluster in this window, and no longer in any other.
    pub fn show_in(&mut self, window: mpsc::Sender<FromWorld>) {
        self.skip(0);
        self.window = Some(window);
        self.driver.limit_frames(FRAMES.0);
        self.out.push(FromWorld::Retold { session: self.recording.beginning(), differ: Vec::new() });
        self.driver.report_again(&mut self.out);
    }

    /// The session so far, as the site stores it in a file.
    pub fn session_file(&mut self) -> Result<String, String> {
        self.driver.limit_frames(0);
        self.skip(0);
        self.driver.limit_frames(if self.window.is_some() { FRAMES.0 } else { FRAMES.1 });
        Ok(STANDARD.encode(protocol::encode(&self.recording.until(self.driver.world().now()))?))
    }

    /// Prints a notice, unless it has been printed before.
    pub fn notice(&mut self, text: &str) {
        if self.notices.insert(text.to_owned()) {
            eprintln!("kubarium: {text}");
        }
    }

    /// Passes on what the world has sent.
    fn dispatch(&mut self) {
        for outbound in self.driver.take_outbound() {
            match outbound {
                Outbound::Arrival(arrival) => self.deliver(arrival),
                Outbound::Webhook { from, id, request } => drop(self.webhooks.send((from, id, request))),
            }
        }
        if self.traced > TRACED_MAX {
            self.traced = 0;
            self.driver.forget_trace();
        }
        for message in std::mem::take(&mut self.out) {
            self.recording.see(&message);
            match &message {
                // The window keeps no session, so it needs only its own inputs.
                FromWorld::Logged(logged) if matches!(logged.input, Input::Outside(_)) => continue,
                FromWorld::Frame(frame) => {
                    let notices = frame.console.iter().filter(|chunk| chunk.stream == Stream::Notice);
                    notices.for_each(|notice| self.notice(&notice.text));
                }
                _ => {}
            }
            if self.window.as_ref().is_some_and(|window| window.try_send(message).is_err()) {
                // Nobody else could end a pause.
                self.window = None;
                self.driver.limit_frames(FRAMES.1);
                self.tell(ToWorld::Clock(ClockControl::Play));
            }
        }
    }

    fn deliver(&mut self, arrival: Arrival) {
        if let Arrival::Disconnected { peer } = arrival {
            self.calls.retain(|_, (to, _)| *to != peer);
            return drop(self.lost.send(peer));
        }
        let Some((id, (to, client))) = arrival.id().and_then(|id| Some((id, self.calls.get_mut(&id)?))) else { return };
        if let Arrival::Refused { .. } = arrival {
            let _ = self.lost.send(*to);
        }
        let is_last = !matches!(arrival, Arrival::Item { .. });
        self.traced += backlog::size(&arrival);
        let is_stuck = !client.send(arrival);
        if is_last {
            self.calls.remove(&id);
        } else if is_stuck {
            self.cancel(id);
        }
    }
}
