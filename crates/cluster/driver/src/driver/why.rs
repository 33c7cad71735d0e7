//! Answers the page's "Why?": at once from the rules, and again whenever an experiment has ended. Also shows the
//! progress of the program `why`.

use super::Driver;
use machine_api::why::Question;
use protocol::{ConsoleChunk, FromWorld, Progress, Step, Stream, Subject, TerminalId, Why};
use world::World;
use world::explanations::inquest::Investigation;

/// The latest question of the page, while its experiments run.
pub(super) struct Asked {
    investigation: Box<dyn Investigation>,
    /// The progress that the page has.
    reported: Option<Progress>,
}

/// The line in the console that gets a dot for each experiment of the program `why`. What it shows depends on the speed
/// of your computer, so it is no output of that program.
#[derive(Default)]
pub(super) struct Dots(Option<OpenLine>);

struct OpenLine {
    program: u64,
    terminal: TerminalId,
    dots: u32,
}

impl Dots {
    /// Ends the line once the experiments are over. This has to come before the answer.
    pub fn end(&mut self, world: &World) -> Option<ConsoleChunk> {
        let running = world.investigation_progress().map(|(program, _)| program);
        Some(self.0.take_if(|line| Some(line.program) != running)?.chunk("\n".to_owned()))
    }

    /// Begins the line, or adds the dots that are due.
    pub fn advance(&mut self, world: &World) -> Option<ConsoleChunk> {
        let (program, finished) = world.investigation_progress()?;
        let mut text = String::new();
        if self.0.is_none() {
            self.0 = Some(OpenLine { program, terminal: world.asking_line()?.terminal?, dots: 0 });
            text.push_str("Testing possible causes in copies of the cluster.");
        }

        let line = self.0.as_mut()?;
        text.extend((line.dots..finished).map(|_| '.'));
        line.dots = finished;
        (!text.is_empty()).then(|| line.chunk(text))
    }
}

impl OpenLine {
    fn chunk(&self, text: String) -> ConsoleChunk {
        ConsoleChunk { terminal: self.terminal, stream: Stream::Out, text, command: 0 }
    }
}

impl Driver {
    #[inline(never)] // It stays out of the first download.
    pub(super) fn ask_why(&mut self, subject: Subject, out: &mut Vec<FromWorld>) {
        let question =
            if subject == Subject::default() { Question::Cluster } else { Question::Object(subject.clone()) };
        let can_fork = self.is_ready() && self.world.machine().is_here();
        self.asked = None;

        let answers = match self.world.open_investigation(&question, can_fork) {
            None => why::of_etcd(&self.world, &question),
            Some(opened) => opened.map(|it| {
                let answers = it.answers();
                let reported = answers.first().and_then(|why| why.progress);
                self.asked = reported.is_some().then_some(Asked { investigation: it, reported });
                answers
            }),
        };

        let why = answers.map(|answers| answers.into_iter().next()).unwrap_or_else(|error| {
            let step = Step { text: format!("Kubarium cannot answer: {error}."), ..Step::default() };
            Some(Why { subject, question: "Why?".into(), steps: vec![step], ..Why::default() })
        });
        out.extend(why.map(FromWorld::Why));
    }

    /// Whether experiments are waiting for the processor. They can call any code, so they are deferred like help.
    pub(super) fn has_experiments(&self) -> bool {
        !self.help.is_deferred && self.asked.as_ref().is_some_and(|asked| !asked.investigation.is_fetching())
    }

    #[inline(never)]
    pub(super) fn continue_experiments(&mut self, in_time: &mut dyn FnMut() -> bool, out: &mut Vec<FromWorld>) {
        let Some(mut asked) = self.asked.take_if(|_| !self.help.is_deferred) else { return };
        let is_over = asked.investigation.advance(in_time);

        if let Some(why) = asked.investigation.answers().into_iter().next().filter(|why| why.progress != asked.reported)
        {
            asked.reported = why.progress;
            out.push(FromWorld::Why(why));
        }
        self.asked = (!is_over).then_some(asked);
    }
}
