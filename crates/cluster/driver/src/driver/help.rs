//! What a driver does for tips and word-by-word explanations. It works between two frames, so a prompt comes first.

use super::Driver;
use crate::replay::scrollback::Scrollback;
use calendar::micros::SECOND;
use machine_api::tips::{LineState, Tact, TypedLine};
use protocol::help::{Answer, LineTips, Request, Tip};
use protocol::objects::Packed;
use protocol::{FromWorld, Session, TerminalId};
use reports::writes::decode::binary_tip;
use sorted::SortedMap;
use world::{Told, World};

/// When a line that still runs without a tip is examined, in microseconds of world time after its start. The fault that
/// it waits for can take a while to show.
const HANG_DELAYS: [u64; 5] = [2 * SECOND, 6 * SECOND, 15 * SECOND, 40 * SECOND, 100 * SECOND];
/// The pause between two attempts while code is loading, in microseconds of wall time. An attempt can fork the world.
const RETRY_INTERVAL: u64 = SECOND / 10;
/// How long a replay or a trial waits for that code before it goes without tips, in microseconds of wall time.
const LOAD_TIMEOUT: u64 = 15 * SECOND;

/// The requests for help, and the lines that have been examined.
pub(super) struct Help {
    pub requests: Vec<Packed<Request>>,
    tact: Tact,
    /// When the replay ended. The world has changed since earlier lines, so it can no longer explain them.
    pub ready_at: u64,
    /// Whether the last frame has left output for the next one.
    pub is_output_pending: bool,
    pub is_deferred: bool,
    /// `None` until the page has said so.
    wants_tips: Option<bool>,
    /// By the ids of the lines.
    examined: SortedMap<u64, Examined>,
    told: Told,
    /// The commands with binary values that have no tip yet, and the number of the last value that it knows of.
    unexplained: Vec<u64>,
    last_read: u64,
    /// Tips that wait for the output of their lines to be sent, each with the id of the latest line in its `repeats`.
    found: Vec<(u64, LineTips)>,
    /// How long code has been loading, in microseconds of wall time.
    loading_time: Option<u64>,
}

/// The last look at a line.
struct Examined {
    state: LineState,
    /// The world time of the next one, if the line stays in this state.
    again_at: Option<u64>,
}

impl Help {
    pub fn new(session: &Session) -> Self {
        Self {
            requests: Vec::new(),
            tact: if session.exercise().is_some() { Tact::Exercise } else { Tact::Open },
            ready_at: 0,
            is_output_pending: false,
            is_deferred: false,
            wants_tips: None,
            examined: SortedMap::new(),
            told: Told::default(),
            unexplained: Vec::new(),
            last_read: 0,
            found: Vec::new(),
            loading_time: None,
        }
    }

    pub fn is_active(&self) -> bool {
        !self.is_deferred && (self.wants_tips == Some(true) || !self.requests.is_empty())
    }

    /// Whether a line has printed binary values that it has to offer as YAML, which it also does while tips are off.
    pub fn has_binaries(&self, world: &World) -> bool {
        let is_new = world.etcd_calls().binaries().next_back().is_some_and(|read| read.number > self.last_read);
        !self.is_deferred && self.wants_tips.is_some() && (is_new || !self.unexplained.is_empty())
    }

    /// Whether objects say what "Why?" finds. Like a tip, that can call any code, and would give an exercise away.
    pub fn tells_causes(&self) -> bool {
        !self.is_deferred && self.wants_tips == Some(true) && self.tact == Tact::Open
    }

    /// Whether a replay may apply its next input. That of an exam first finds the tips so far, for the review.
    pub fn lets_replay_continue(&mut self, world: &World) -> bool {
        if self.is_active() && world.cluster().setup().has_base && !self.has_timed_out() {
            while self.examine_next(world) {}
            return self.loading_time.is_none();
        }
        true
    }

    fn has_timed_out(&self) -> bool {
        self.loading_time.is_some_and(|time| time > LOAD_TIMEOUT)
    }

    fn tips(&mut self, world: &World, line: &TypedLine, tact: Tact) -> Option<Vec<Tip>> {
        let tips = world.new_tips(line.id, tact, &mut self.told);
        self.loading_time = tips.is_none().then(|| self.loading_time.unwrap_or(0));
        tips
    }

    /// Looks for the tips of the oldest line with a new state. Returns whether it has finished one.
    #[inline(never)] // It stays out of the first download.
    fn examine_next(&mut self, world: &World) -> bool {
        let lines = if self.wants_tips == Some(true) { world.typed_lines(0) } else { Vec::new() };
        self.examined.retain(|id, _| lines.iter().any(|line| line.id == *id));
        self.count_repeats(&lines);

        let is_due = |line: &&TypedLine| {
            let due_at = match self.examined.get(&line.id).filter(|examined| examined.state == line.state) {
                Some(examined) => examined.again_at,
                None if line.state == LineState::Running => Some(line.started_at + HANG_DELAYS[0]),
                None => Some(0),
            };
            line.may_have_tips && line.started_at >= self.ready_at && due_at.is_some_and(|at| world.now() >= at)
        };
        let Some((line, terminal)) = lines.iter().filter(is_due).find_map(|line| Some((line, line.terminal?))) else {
            self.loading_time.take_if(|_| self.requests.is_empty());
            return false;
        };
        let Some(tips) = self.tips(world, line, self.tact) else { return false };
        let next_look = HANG_DELAYS.iter().map(|delay| line.started_at + delay).find(|at| *at > world.now());
        let again_at = next_look.filter(|_| line.state == LineState::Running && tips.is_empty());
        self.examined.insert(line.id, Examined { state: line.state, again_at });

        if !tips.is_empty() {
            self.found.push((line.id, LineTips { terminal, repeats: 0, line: line.text.clone(), tips }));
            self.count_repeats(&lines);
        }
        true
    }

    /// Explains the bytes of Kubernetes' objects that a line has printed, once it has ended.
    fn offer_yaml(&mut self, world: &World, output: &Scrollback) {
        for read in world.etcd_calls().binaries().filter(|read| read.number > self.last_read) {
            if !self.unexplained.contains(&read.command) {
                self.unexplained.push(read.command);
            }
        }
        self.last_read = world.etcd_calls().binaries().next_back().map_or(0, |read| read.number);

        for command in std::mem::take(&mut self.unexplained) {
            let lines = world.typed_lines(0);
            let reads = || world.etcd_calls().binaries().filter(|read| read.command == command);
            let Some(last) = reads().next_back() else { continue };
            let Some(line) = lines.iter().rfind(|line| line.command == command && line.started_at <= last.at) else {
                continue;
            };
            if line.state == LineState::Running {
                self.unexplained.push(command);
                continue;
            }

            let is_wanted = self.wants_tips.is_some() && line.started_at >= self.ready_at;
            let Some(terminal) = line.terminal.filter(|_| is_wanted) else { continue };
            // A pipe or a file may have taken the bytes, and `--keys-only` leaves them out.
            if output.last_output(terminal).any(|text| text.contains("k8s\0") || text.contains("k8s:enc:")) {
                let pairs: Vec<_> = reads().filter(|read| read.at >= line.started_at).map(|read| &read.pair).collect();
                let tips = Vec::from_iter(binary_tip(&pairs));
                self.found.push((line.id, LineTips { terminal, repeats: 0, line: line.text.clone(), tips }));
                self.count_repeats(&lines);
            }
        }
    }

    /// Links to the note that teaches the cause in an answer of `why`.
    fn offer_note(&mut self, line: TypedLine, note: String) {
        let is_wanted = self.wants_tips == Some(true) && line.started_at >= self.ready_at;
        let Some(terminal) = line.terminal.filter(|_| is_wanted) else { return };

        let text = "A note explains how this part works, and what can go wrong there.".to_owned();
        let tips = vec![Tip { text, note: Some(note), ..Tip::default() }];
        self.found.push((line.id, LineTips { terminal, repeats: 0, line: line.text, tips }));
    }

    fn count_repeats(&mut self, lines: &[TypedLine]) {
        for (counted, found) in &mut self.found {
            for line in lines.iter().filter(|line| line.terminal == Some(found.terminal)) {
                if line.id > *counted && line.text.lines().next() == found.line.lines().next() {
                    found.repeats += 1;
                    *counted = line.id;
                }
            }
        }
    }
}

impl Driver {
    /// Holds back all help, or lets it continue. A worker defers it while the code for it would have to be fetched with
    /// a blocking request.
    pub fn defer_help(&mut self, is_deferred: bool) {
        self.help.is_deferred = is_deferred;
    }

    /// Answers requests for help, and examines one line. Each pump begins with this; `wall` is its time in microseconds.
    #[inline(never)] // It stays out of the first download.
    pub fn continue_help(&mut self, wall: u64, out: &mut Vec<FromWorld>) {
        if let Some(time) = &mut self.help.loading_time {
            let attempts = *time / RETRY_INTERVAL;
            *time = time.saturating_add(wall);
            if *time / RETRY_INTERVAL == attempts {
                return;
            }
        }

        let mut requests = std::mem::take(&mut self.help.requests);
        requests.retain(|request| request.open().is_some_and(|request| self.serve(request, out).is_none()));
        self.help.requests = requests;

        if self.is_ready() && self.waiting.is_empty() && !self.help.is_output_pending {
            if let Some((line, note)) = self.world.take_note_of_answer() {
                self.help.offer_note(line, note);
            }
            self.help.offer_yaml(&self.world, &self.shown);
            self.help.examine_next(&self.world);
            out.extend(self.help.found.drain(..).map(|(_, found)| message(&Answer::Tips(found))));
        }
    }

    /// `None` if the request has to wait.
    fn serve(&mut self, request: Request, out: &mut Vec<FromWorld>) -> Option<()> {
        match request {
            Request::Tips(are_wanted) => {
                // Lines from the time without tips get none afterward.
                if self.help.wants_tips.replace(are_wanted) == Some(false) {
                    self.help.ready_at = self.world.now();
                }
            }
            Request::Words { id, line } => {
                out.push(message(&Answer::Words { id, words: self.world.machine().words(&line)? }));
            }
            Request::TipsOfTrial => out.push(message(&Answer::Tips(self.tips_of_trial()?))),
        }
        Some(())
    }

    fn tips_of_trial(&mut self) -> Option<LineTips> {
        let mut found = LineTips { terminal: TerminalId(0), repeats: 0, line: String::new(), tips: Vec::new() };

        if let Some(fork) = self.trials.after_line(&self.world)
            && let Some(line) = fork.typed_lines(0).into_iter().rfind(|line| line.terminal.is_some())
        {
            // Each trial begins with the same stage.
            self.help.told = Told::default();
            found.tips =
                self.help.tips(fork, &line, Tact::Open).or_else(|| self.help.has_timed_out().then(Vec::new))?;
            found.line = line.text;
        }
        Some(found)
    }
}

fn message(answer: &Answer) -> FromWorld {
    FromWorld::Help(Packed::of(answer))
}
