//! Runs the experiments of "Why?" in forks of the world, and limits their work.

use crate::World;
use calendar::micros::SECOND;
use etcd::rpc::{DeleteRangeRequest, PutRequest, Request};
use machine_api::node::Response;
use machine_api::tips::{LineState, Tact, TypedLine};
use machine_api::why::Question;
use machine_api::{Event, Job, Message, Sending};
use protocol::{Fault, Why};
use why::{Asker, Inquest, Intervention, LastCommand};

/// The most records that the forks for one question may add to their traces. Unlike the time of the processor, this is
/// the same in every run. It is enough for about ten full experiments in a small cluster.
const RECORDS_MAX: u64 = 150_000;
/// The most budget checks of those forks. This ends programs that compute without sending anything.
const TURNS_MAX: u32 = 3_000;
/// The world time that a fork runs without an interruption, in microseconds.
const STRIDE: u64 = SECOND;
/// The id of the calls to etcd, which no program uses. Their responses are ignored.
const CALL: u64 = u64::MAX;

/// Answers that experiments are still checking. Worlds without Kubernetes are linked without its implementation.
pub trait Investigation {
    /// Runs experiments as long as `in_time` returns true, and no code has to load. Returns whether all are over.
    fn advance(&mut self, in_time: &mut dyn FnMut() -> bool) -> bool;

    /// Whether it waits for the code of a program.
    fn is_fetching(&self) -> bool;

    /// The number of experiments that have ended.
    fn finished(&self) -> u32;

    /// The answers as they stand.
    fn answers(&self) -> Vec<Why>;
}

/// The questions of the program `why`.
#[derive(Default)]
pub(crate) struct Questions {
    /// The questions that have no answer yet, each with its program. Meanwhile, no time passes.
    open: Vec<(u64, Pending)>,
    /// The line that has last run `why`, and the slug of the note on its answer, until a driver has offered that note.
    note_of_answer: Option<(TypedLine, String)>,
}

impl Questions {
    pub fn ask(&mut self, program: u64, question: &Question) {
        self.open.push((program, Pending::Tip(question.clone())));
    }

    pub fn are_answered(&self) -> bool {
        self.open.is_empty()
    }
}

/// What a question of the program `why` waits for.
enum Pending {
    /// The tip of the last command, whose code may have to load.
    Tip(Question),
    Experiments(Box<dyn Investigation>),
}

/// The code of tips, or of a program in their trials, has not arrived yet.
struct Loading;

/// Answers a question with the rules, and plans its experiments if the flag is set.
pub(crate) type Opener = fn(&World, &Question, Asker, bool) -> Result<Box<dyn Investigation>, String>;

struct Experiments {
    inquest: Inquest,
    /// The world at the time of the question; `None` if no experiment remains.
    origin: Option<World>,
    fork: Option<Fork>,
    records_left: u64,
    turns_left: u32,
}

/// The world of the current experiment.
struct Fork {
    world: World,
    /// The world times at which the current stride ends, and at which the inquest looks again.
    stride_end: u64,
    next_look: u64,
    /// The scripts that carry out interventions.
    jobs: Vec<Box<dyn Job>>,
}

/// See [`Opener`].
pub(crate) fn open(
    world: &World,
    question: &Question,
    asker: Asker,
    experiments: bool,
) -> Result<Box<dyn Investigation>, String> {
    let mut inquest = Inquest::open(world, question, asker)?;
    if experiments {
        inquest.plan(world, question);
    }

    let origin = inquest.has_experiments().then(|| world.fork());
    Ok(Box::new(Experiments { inquest, origin, fork: None, records_left: RECORDS_MAX, turns_left: TURNS_MAX }))
}

impl Investigation for Experiments {
    fn advance(&mut self, in_time: &mut dyn FnMut() -> bool) -> bool {
        while self.origin.is_some() {
            self.take_step();
            if self.is_fetching() || !in_time() {
                break;
            }
        }
        self.origin.is_none()
    }

    fn is_fetching(&self) -> bool {
        self.fork.as_ref().is_some_and(|fork| fork.world.is_fetching())
    }

    fn finished(&self) -> u32 {
        self.inquest.finished()
    }

    fn answers(&self) -> Vec<Why> {
        self.inquest.answers()
    }
}

impl Experiments {
    fn take_step(&mut self) {
        let has_budget = self.records_left > 0 && self.turns_left > 0;
        let Some(fork) = self.fork.as_mut().filter(|_| has_budget) else {
            self.fork = self.origin.as_ref().filter(|_| has_budget && self.inquest.begin_experiment()).map(Fork::of);
            if self.fork.is_none() {
                self.inquest.close();
                self.origin = None;
            }
            return;
        };

        if fork.stride_end <= fork.next_look {
            let records = fork.run_stride(&mut self.turns_left);
            self.records_left = self.records_left.saturating_sub(records);
        } else if fork.jobs.iter().any(|job| job.code().is_some_and(|code| code != 0)) {
            self.inquest.abandon_experiment();
            self.fork = None;
        } else if let Some(orders) = self.inquest.proceed(&fork.world) {
            fork.intervene(orders.interventions);
            fork.next_look += orders.wait;
        } else {
            self.fork = None;
        }
    }
}

impl Fork {
    fn of(origin: &World) -> Self {
        let mut world = origin.fork();
        world.stop_hashing();

        let now = world.now();
        Self { world, stride_end: now, next_look: now, jobs: Vec::new() }
    }

    /// Runs to the end of the stride, unless code has to load. Returns the number of new records.
    fn run_stride(&mut self, turns_left: &mut u32) -> u64 {
        let records = |world: &World| world.cluster.sim.trace().last().0;
        let before = records(&self.world);

        let has_arrived = self.world.advance(self.stride_end, &mut || {
            *turns_left = turns_left.saturating_sub(1);
            *turns_left > 0
        });
        if has_arrived {
            self.stride_end += STRIDE;
        }
        records(&self.world) - before
    }

    fn intervene(&mut self, interventions: Vec<Intervention>) {
        for intervention in interventions {
            match intervention {
                Intervention::Store { key, value } => self.store(key, value),
                Intervention::File { node, path, content } => self.write(&node, &path, content.as_deref()),
                Intervention::Restart { node, service } => {
                    self.run_script(
                        &node,
                        &format!("systemctl daemon-reload; systemctl restart {}; true", service.unit()),
                    );
                }
                Intervention::Press { process, fault } => self.world.press(&process, fault),
                Intervention::Repair(link) => self.world.cluster.set_link(&link.one, &link.other, false),
                Intervention::Run { line } => drop(self.world.begin(&line)),
                Intervention::PowerOn { node } => self.world.switch(&node, Fault::Restart),
            }
        }
    }

    fn store(&mut self, key: String, value: Option<etcd::Bytes>) {
        let cluster = &mut self.world.cluster;
        let serving = cluster.members().iter().filter_map(|it| Some((it.node, cluster.server(it.node)?.inside()?)));
        let Some(to) = serving.max_by_key(|(_, inside)| inside.store.revision()).map(|(node, _)| node) else { return };

        let request = match value {
            Some(value) => Request::Put(PutRequest { key: key.into(), value, ..PutRequest::default() }),
            None => Request::DeleteRange(DeleteRangeRequest { key: key.into(), ..DeleteRangeRequest::default() }),
        };
        let message = Message::Call { id: CALL, token: None, request: net::Request::Etcd(request) };
        cluster.inject(Sending { to, message, command: 0 });
    }

    /// A node only reports the files that its programs change, so a script has to do it.
    fn write(&mut self, node: &str, path: &str, content: Option<&[u8]>) {
        let quoted = format!("'{}'", path.replace('\'', r"'\''"));
        let Some(content) = content else { return self.run_script(node, &format!("rm -f {quoted}")) };

        let copy = format!("/tmp/.experiment-{}", self.jobs.len());
        self.world.machine.write(&self.world.on_node(node, &copy), content);
        self.run_script(node, &format!("mkdir -p \"$(dirname {quoted})\" && cat {copy} > {quoted}"));
    }

    fn run_script(&mut self, node: &str, script: &str) {
        let file = format!("/tmp/.experiment-{}.sh", self.jobs.len());
        let place = self.world.on_node(node, &file);
        self.world.machine.write(&place, script.as_bytes());

        let line = if place == file { format!("sh {file}") } else { format!("ssh {node} sh {file}") };
        self.jobs.push(self.world.begin(&line));
    }
}

impl World {
    /// Answers a question like the program `why`, with all its experiments, even in a fork. It changes nothing.
    ///
    /// # Errors
    /// If the question names something that this world does not know, or code is still loading.
    pub fn investigate(&self, question: &Question) -> Result<Vec<Why>, String> {
        let last = self.last_command().map_err(|Loading| "the code of tips is still loading")?;
        let Some(supervision) = self.supervision else { return why::of_etcd_in_console(self, question, last.as_ref()) };

        let mut investigation = (supervision.investigate)(self, question, Asker::Console(last.as_ref()), true)?;
        investigation.advance(&mut || true);
        Ok(investigation.answers())
    }

    /// Applies the rules to a question of the page, and plans experiments if the flag is set; `None` without Kubernetes.
    pub fn open_investigation(
        &self,
        question: &Question,
        experiments: bool,
    ) -> Option<Result<Box<dyn Investigation>, String>> {
        Some((self.supervision?.investigate)(self, question, Asker::Page, experiments))
    }

    /// Takes the line that has last run `why`, and the slug of the note on its answer.
    pub fn take_note_of_answer(&mut self) -> Option<(TypedLine, String)> {
        self.questions.note_of_answer.take()
    }

    /// The latest line that has ended, with its tip. The answer of `why` is output, so it cannot use the tip that a
    /// driver may or may not have found.
    #[inline(never)] // It stays out of the first download.
    fn last_command(&self) -> Result<Option<LastCommand>, Loading> {
        let is_command = |line: &TypedLine| matches!(line.state, LineState::Ended(_)) && !line.is_question();
        let line = self.typed_lines(0).into_iter().rfind(is_command);
        let Some(line) = line.filter(|line| why::is_recent(self, line)) else { return Ok(None) };

        let tip = self.tips(line.id, Tact::Open).ok_or(Loading)?.into_iter().next();
        Ok(Some(LastCommand { line, tip }))
    }

    /// Applies the rules to a question, and answers it or puts its experiments first.
    #[inline(never)]
    fn apply_rules(&mut self, program: u64, question: &Question, last: Option<&LastCommand>) {
        // A check has a budget of its own, and an incident knows its causes.
        let experiments = !self.is_fork && !self.records.journal.is_staging();

        match self.supervision.map(|it| (it.investigate)(self, question, Asker::Console(last), experiments)) {
            Some(Ok(investigation)) => self.questions.open.insert(0, (program, Pending::Experiments(investigation))),
            Some(Err(error)) => self.answer_why(program, Err(error)),
            None => self.answer_why(program, why::of_etcd_in_console(self, question, last)),
        }
    }

    /// Answers the questions that programs wait for, while the clock stands still. Returns whether none remains.
    pub(crate) fn finish_investigations(&mut self, in_time: &mut dyn FnMut() -> bool) -> bool {
        while let Some((_, pending)) = self.questions.open.first_mut() {
            match pending {
                Pending::Tip(question) => {
                    let question = question.clone();
                    let last = self.last_command();
                    self.handover.fetching = last.is_err();
                    let Ok(last) = last else { return false };

                    let (program, _) = self.questions.open.remove(0);
                    self.apply_rules(program, &question, last.as_ref());
                }
                Pending::Experiments(investigation) => {
                    let is_over = investigation.advance(in_time);
                    self.handover.fetching = investigation.is_fetching();
                    if !is_over {
                        return false;
                    }

                    let answers = investigation.answers();
                    let (program, _) = self.questions.open.remove(0);
                    self.answer_why(program, Ok(answers));
                }
            }
        }
        true
    }

    /// The number of the program whose experiments are running, and how many of them have ended.
    pub fn investigation_progress(&self) -> Option<(u64, u32)> {
        let (program, Pending::Experiments(investigation)) = self.questions.open.first()? else { return None };
        Some((*program, investigation.finished()))
    }

    /// The latest line that is running `why` at a terminal.
    pub fn asking_line(&self) -> Option<TypedLine> {
        let is_asking = |line: &TypedLine| {
            line.state == LineState::Running && line.text.split([' ', ';', '\n']).any(|word| word == "why")
        };
        self.typed_lines(0).into_iter().rfind(|line| line.terminal.is_some() && is_asking(line))
    }

    fn answer_why(&mut self, program: u64, answers: Result<Vec<Why>, String>) {
        let note = answers.iter().flatten().find_map(|why| why.note.clone());
        self.questions.note_of_answer = note.and_then(|note| Some((self.asking_line()?, note)));
        self.records.journal.keep(answers.as_deref().unwrap_or_default());
        self.machine.notify(program, Event::Answer(Some(Response::Why(answers))));
    }
}
