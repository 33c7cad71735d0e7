//! A reader with a note open, against a real world. It connects the flows as `src/link/reading.rs` does.

mod blocks;
mod carried;
mod chapters;
mod console;
mod curious;
mod delegation;
mod faults;
mod harm;
mod lab_steps;
mod levels;
mod outages;
mod overview;
mod own_versions;
mod replies;
mod rewritten;
mod steps;
mod typing;
mod undo;

use crate::tab::{Browser, Core, Tab, note};
use lesson::Note;
use page::cluster::{Known, Need, NoteCluster, Phase};
use page::reading::{
    Block, BlockState, Blocks, Event, Flow, Order, Progress, RepairBlock, Request, StepState, Steps, Text, outages,
};
use page::session::TOUR;
use protocol::{Fault, FromWorld, Input, MemberView, Setup};
use std::rc::Rc;

const TICKS_PER_SECOND: usize = 20;
/// After how many seconds a reader gives up.
const WAIT_MAX: usize = 900;

struct Reader {
    browser: &'static Browser,
    tab: Rc<Tab>,
    note: Note,
    steps: Option<Steps>,
    /// What the steps of a lab have asked of the runner.
    orders: Vec<Order>,
    blocks: Blocks,
    members: Vec<MemberView>,
    kubernetes: Known,
    /// What the console of this world has shown.
    console: String,
    checks: usize,
    /// The commands that tips have offered.
    offered: Vec<String>,
    /// Whether the reader presses Next as soon as a step is done.
    goes_on: bool,
}

fn parse(body: &str) -> Note {
    lesson::parse_note("sample.md", &format!("---\ntitle: Sample\nsummary: S.\nsection: A\n---\n{body}")).unwrap()
}

fn own_cluster(note: &Note) -> Option<NoteCluster> {
    Some(NoteCluster { title: note.title.clone(), setup: note.setup.clone()? })
}

fn blocks_of(note: &Note) -> Vec<Block> {
    let block = |run: &lesson::Run| Block {
        script: run.script.clone(),
        expected: run.expect.clone(),
        clean_up: run.clean_up.clone(),
        setup: match run.kubernetes {
            None => Setup::default(),
            Some(nodes) if nodes.is_highly_available() => Setup::AtWork(nodes),
            Some(_) => TOUR,
        },
    };
    note.runs().into_iter().map(block).collect()
}

fn need_of(note: &Note) -> Need {
    own_cluster(note).map_or_else(|| Need::of_setup(blocks_of(note)[0].setup), Need::Note)
}

/// Gives a flow an event, and carries out its effects. Returns the orders for the runner.
fn drive<F: Flow>(flow: &mut F, tab: &Tab, event: Event<'_, F::Request>) -> Vec<Order> {
    let mut orders = Vec::new();
    // An effect can replace the world.
    for event in [event, Event::WorldChanged] {
        let effects = flow.handle(event, &tab.core());
        orders.extend(effects.into_iter().filter_map(|effect| tab.act(|core| effect.apply(core))));
    }
    orders
}

impl Reader {
    fn arrive(browser: &'static Browser, text: &Note) -> Self {
        let tab = browser.load(note(&text.slug), Some(need_of(text)));
        tab.act(Core::wake);

        let mut reader = Self::in_tab(browser, tab, text);
        reader.visit(text);
        reader
    }

    fn in_tab(browser: &'static Browser, tab: Rc<Tab>, text: &Note) -> Self {
        let blocks = Blocks::new(Vec::new(), &tab.core());
        Self {
            browser,
            tab,
            note: text.clone(),
            steps: None,
            orders: Vec::new(),
            blocks,
            members: Vec::new(),
            kubernetes: Known::default(),
            console: String::new(),
            checks: 0,
            offered: Vec::new(),
            goes_on: true,
        }
    }

    fn visit(&mut self, text: &Note) {
        self.tab.read(&text.slug, need_of(text));
        self.note = text.clone();

        let tasks = text.steps().iter().map(|step| step.task.clone()).collect();
        self.steps = own_cluster(text).map(|cluster| Steps::new(Text::Note(cluster), tasks, &self.tab.core()));
        self.blocks = Blocks::new(blocks_of(text), &self.tab.core());
        self.until(|reader| reader.tab.phase() == Phase::Ready);
    }

    fn reload(&mut self) {
        let text = self.note.clone();
        self.tab.close();

        let tab = self.browser.load(note(&text.slug), Some(need_of(&text)));
        tab.act(Core::wake);
        *self = Self { goes_on: self.goes_on, ..Self::in_tab(self.browser, tab, &text) };
        self.visit(&text);
    }

    fn tick(&mut self) {
        self.tab.finish_saving();
        self.tab.step_worker();

        let messages = std::mem::take(&mut self.tab.seen.borrow_mut().messages);
        for message in messages {
            match message {
                FromWorld::Ready => {
                    self.kubernetes = Known::default();
                    self.console.clear();
                }
                FromWorld::Kubernetes(news) => self.kubernetes.take(news),
                FromWorld::Verdict { verdict, .. } => {
                    self.checks += 1;
                    self.tell_steps(Event::Judged(&verdict));
                }
                FromWorld::Frame(frame) => {
                    let outages = outages(&frame.members, &self.kubernetes);
                    if self.steps.is_some() {
                        self.tell_steps(Event::Frame { frame: &frame, outages: &outages });
                    } else {
                        drive(&mut self.blocks, &self.tab, Event::Frame { frame: &frame, outages: &outages });
                    }
                    self.console.extend(frame.console.into_iter().map(|chunk| chunk.text));
                    self.members = frame.members;
                }
                FromWorld::Help(answer) => {
                    if let Some(protocol::help::Answer::Tips(found)) = answer.open() {
                        self.tell_steps(Event::Tips(&found.tips));
                        self.offered.extend(found.tips.into_iter().filter_map(|tip| tip.command));
                    }
                }
                _ => {}
            }
        }

        if self.goes_on && self.steps.is_some() {
            let status = self.status();
            if status.done.get(status.current) == Some(&true) {
                self.click(Request::Next);
            }
        }
    }

    fn tell_steps(&mut self, event: Event<'_, Request>) {
        if let Some(steps) = &mut self.steps {
            self.orders.extend(drive(steps, &self.tab, event));
        }
    }

    fn pause(&mut self, seconds: usize) {
        (0..seconds * TICKS_PER_SECOND).for_each(|_| self.tick());
    }

    #[track_caller]
    fn until(&mut self, condition: impl Fn(&Self) -> bool) {
        for _ in 0..WAIT_MAX * TICKS_PER_SECOND {
            self.tick();
            if condition(self) {
                return;
            }
        }
        panic!("the page stays silent: {}", self.situation());
    }

    /// For the message of a failure.
    fn situation(&self) -> String {
        let console = &self.console[self.console.ceil_char_boundary(self.console.len().saturating_sub(1_000))..];
        format!("{}: {:?} {:?}\n{console}", self.note.slug, self.states(), self.block_states())
    }

    fn enter(&mut self, line: &str) {
        self.tab.act(|core| core.admit(core.line(line.to_owned())));
        self.pause(1);
    }

    fn press(&mut self, component: &str, fault: Fault) {
        self.tab.act(|core| core.admit(Input::Fault { component: component.to_owned(), fault }));
        self.pause(1);
    }

    fn status(&self) -> page::reading::StepsStatus {
        self.steps.as_ref().expect("the note has steps").status(&self.tab.core())
    }

    fn states(&self) -> Vec<StepState> {
        self.steps.iter().flat_map(|steps| steps.status(&self.tab.core()).states).collect()
    }

    fn block_states(&self) -> Vec<BlockState> {
        self.blocks.status(&self.tab.core()).into_iter().map(|status| status.state).collect()
    }

    fn click(&mut self, request: Request) {
        assert!(self.steps.is_some(), "the note has steps");
        self.tell_steps(Event::Asked(request));
    }

    /// Waits until it is the reader's turn.
    fn wait_for_steps(&mut self) {
        let is_busy = |state: &StepState| matches!(state, StepState::Current(Progress::Running | Progress::Waiting(_)));
        self.until(|reader| reader.tab.phase() == Phase::Ready && !reader.states().iter().any(is_busy));
    }

    fn request(&mut self, request: Request) {
        self.click(request);
        self.wait_for_steps();
    }

    fn start_block(&mut self, index: usize) {
        let block = blocks_of(&self.note).swap_remove(index);
        self.tab.act(|core| core.run_block(block.script, block.clean_up));
    }

    fn verdict_on_block(&mut self, index: usize) -> BlockState {
        self.until(|reader| {
            let core = reader.tab.core();
            match reader.block_states()[index] {
                _ if core.is_submitting(core.state().terminals.active) => false,
                BlockState::Fits => core.queued() == 0,
                BlockState::Differs(_) => true,
                _ => false,
            }
        });
        self.block_states().swap_remove(index)
    }

    fn run_block(&mut self, index: usize) -> BlockState {
        self.start_block(index);
        self.verdict_on_block(index)
    }

    fn repair_block(&mut self, index: usize) -> BlockState {
        drive(&mut self.blocks, &self.tab, Event::Asked(RepairBlock(index)));
        self.verdict_on_block(index)
    }
}
