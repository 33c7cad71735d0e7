//! A reader with a note open, against a real world. It connects the flows as `src/pages/learning/reading` does.

mod blocks;
mod lab_steps;
mod sloppy;
mod steps;

use crate::tab::{Browser, Core, Tab, note};
use lesson::Note;
use page::cluster::{Known, Need, NoteCluster, Phase};
use page::reading::{Block, BlockState, Blocks, LabSteps, Progress, Request, StepState, Steps, outages};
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
    lab: Option<LabSteps>,
    blocks: Blocks,
    members: Vec<MemberView>,
    kubernetes: Known,
    /// What the console of this world has shown.
    console: String,
    checks: usize,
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

impl Reader {
    fn arrive(browser: &'static Browser, text: &Note) -> Self {
        let tab = browser.load(note(&text.slug), Some(need_of(text)));
        tab.act(Core::wake);

        let blocks = Blocks::new(Vec::new(), &tab.core());
        let mut reader = Self {
            browser,
            tab,
            note: text.clone(),
            steps: None,
            lab: None,
            blocks,
            members: Vec::new(),
            kubernetes: Known::default(),
            console: String::new(),
            checks: 0,
        };
        reader.visit(text);
        reader
    }

    fn visit(&mut self, text: &Note) {
        self.tab.read(&text.slug, need_of(text));
        self.note = text.clone();

        let tasks = text.steps().iter().map(|step| step.task.clone()).collect();
        self.steps = own_cluster(text).map(|cluster| Steps::new(cluster, tasks, &self.tab.core()));
        self.blocks = Blocks::new(blocks_of(text), &self.tab.core());
        self.until(|reader| reader.tab.phase() == Phase::Ready);
    }

    fn reload(&mut self) {
        self.tab.close();
        *self = Self::arrive(self.browser, &self.note);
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
                    self.steps.iter_mut().for_each(|steps| steps.take_verdict(&verdict));
                    if let Some(lab) = &mut self.lab {
                        self.tab.act(|core| lab.take_verdict(core, &verdict));
                    }
                }
                FromWorld::Frame(frame) => {
                    let outages = outages(&frame.members, &self.kubernetes);
                    self.tab.act(|core| match (&mut self.steps, &mut self.lab) {
                        (Some(steps), _) => steps.observe(core, &frame, &outages),
                        (_, Some(lab)) => lab.observe(core, &frame, &outages),
                        _ => self.blocks.observe(core, &frame, &outages),
                    });
                    self.console.extend(frame.console.into_iter().map(|chunk| chunk.text));
                    self.members = frame.members;
                }
                _ => {}
            }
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
        format!("{}: {:?} {:?}\n{console}", self.note.slug, self.states(), self.blocks.states())
    }

    fn enter(&mut self, line: &str) {
        self.tab.act(|core| core.submit(line.to_owned()));
        self.pause(1);
    }

    fn press(&mut self, component: &str, fault: Fault) {
        self.tab.act(|core| core.input(Input::Fault { component: component.to_owned(), fault }));
        self.pause(1);
    }

    fn states(&self) -> Vec<StepState> {
        self.steps.iter().flat_map(|steps| steps.states(&self.tab.core())).collect()
    }

    fn click(&mut self, request: Request) {
        self.tab.act(|core| self.steps.as_mut().expect("the note has steps").request(core, request));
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
            match reader.blocks.states()[index] {
                _ if core.is_submitting(core.state().terminals.active) => false,
                BlockState::Fits => core.queued() == 0,
                BlockState::Differs(_) => true,
                _ => false,
            }
        });
        self.blocks.states().swap_remove(index)
    }

    fn run_block(&mut self, index: usize) -> BlockState {
        self.start_block(index);
        self.verdict_on_block(index)
    }

    fn repair_block(&mut self, index: usize) -> BlockState {
        self.tab.act(|core| self.blocks.repair(core, index));
        self.verdict_on_block(index)
    }
}
