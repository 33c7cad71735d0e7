//! What steps and run blocks have in common: the events that they take, and the effects that they return.

use super::steps::{Finished, Learned, Tries};
use super::trouble::Outage;
use crate::cluster::{Cluster, Deed, NoteCluster};
use crate::store::Browser;
use lesson::judge::{Answer, Model};
use protocol::{ClockControl, Fault, Frame, Input, LabSetup, Setup, TerminalId, Verdict, help::Tip};

/// Follows a reader through one text. It only looks at the cluster, and changes it through its effects.
pub trait Flow {
    /// What the reader can ask for.
    type Request;
    /// What the page draws.
    type Status;

    /// Takes an event. Carry out the effects in order, before the next event and before you read the status.
    fn handle(&mut self, event: Event<'_, Self::Request>, cluster: &Cluster<impl Browser>) -> Vec<Effect>;

    fn status(&self, cluster: &Cluster<impl Browser>) -> Self::Status;
}

/// What happens while a text is open.
#[derive(Clone, Copy, Debug)]
pub enum Event<'a, Request> {
    /// A world may have ended or become ready.
    WorldChanged,
    /// A frame that the cluster has received, with the components that do not work in it.
    Frame { frame: &'a Frame, outages: &'a [Outage] },
    /// The verdict of [`Effect::Check`].
    Judged(&'a Verdict),
    /// The console shows these tips.
    Tips(&'a [Tip]),
    /// An order has ended, or no longer holds up the next one.
    Completed(Order),
    /// The reader has pressed a button.
    Asked(Request),
    /// The reader has left the text.
    Leave,
}

/// What has to be done for a flow.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Turn to the cluster of a note.
    OpenNote(NoteCluster),
    /// Return the open cluster to this starting state, and keep a copy of the work in it.
    StartOver(LabSetup),
    /// Go back to before a command of the reader, and say so.
    TakeBack(Deed),
    /// Leave an exercise, and begin a cluster of the reader's own.
    StartFresh(Setup),
    /// Store with the session that the step with this id is done.
    FinishStep(String),
    /// Store with the session what help its steps have had.
    StoreTries(Tries),
    /// Store with the session whether the reader has gone on from its last finished step.
    StoreFinished(Finished),
    /// Write into the record of learning, for the note with this slug.
    Learn {
        note: String,
        learned: Learned,
    },
    /// Run this script in a fork of the world, and send [`Event::Judged`].
    Check(String),
    /// Compare an answer with the solutions of its step. The cluster then has the findings.
    Review(Box<Model>, Answer),
    /// Enter a script at the visible terminal, whose prompt is free.
    Submit(String),
    /// Run the script of a block as soon as the prompt is free.
    RunBlock {
        script: String,
        clean_up: Option<String>,
    },
    /// Press a button of the diagram.
    Press {
        component: String,
        fault: Fault,
    },
    /// Set whether the lines that the reader types wait.
    HoldLines(bool),
    /// Press Ctrl-C.
    Interrupt,
    ShowIdleTerminal,
    /// Turn to this terminal.
    ShowTerminal(TerminalId),
    OpenTerminal,
    /// Hide the output so far.
    ClearConsole,
    Clock(ClockControl),
    /// Give an order to the runner behind the Run buttons of a lab, and send [`Event::Completed`].
    Order(Order),
}

/// Scripts of a lab in steps. They can be watches or need other terminals, so `tutorial::runner` types them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Order {
    /// The [`bookmark`](super::bookmark) and the setup of the step with this index.
    Prepare(usize),
    /// One block of a step's solution.
    Run { step: usize, block: usize },
}

impl Effect {
    /// Carries the effect out on the cluster. An order is returned instead, because it is for the runner.
    #[must_use]
    pub fn apply(self, cluster: &mut Cluster<impl Browser>) -> Option<Order> {
        match self {
            Self::OpenNote(note) => cluster.open_note(&note),
            Self::StartOver(setup) => cluster.restart_steps(setup),
            Self::TakeBack(deed) => cluster.take_back(&deed),
            Self::StartFresh(setup) => {
                cluster.leave_lab();
                cluster.start_fresh(setup);
            }
            Self::FinishStep(id) => cluster.finish_step(&id),
            Self::StoreTries(tries) => cluster.store_tries(&tries),
            Self::StoreFinished(finished) => cluster.store_tries(&finished),
            Self::Learn { note, learned } => {
                let today = cluster.today();
                cluster.learn(|record| learned.write(record, &note, today));
            }
            Self::Check(script) => cluster.check(script),
            Self::Review(model, answer) => cluster.review(*model, answer),
            Self::Submit(script) => {
                cluster.make_move(Input::Submit { terminal: cluster.state().terminals.active, text: script })
            }
            Self::RunBlock { script, clean_up } => cluster.run_block(script, clean_up),
            Self::Press { component, fault } => cluster.make_move(Input::Fault { component, fault }),
            Self::ShowIdleTerminal => cluster.show_idle_terminal(),
            Self::ShowTerminal(terminal) => cluster.turn_to_terminal(terminal),
            Self::OpenTerminal => cluster.open_terminal(),
            Self::HoldLines(holds_lines) => cluster.hold_lines(holds_lines),
            Self::Interrupt => cluster.interrupt(),
            Self::ClearConsole => cluster.clear_console(),
            Self::Clock(control) => cluster.control_clock(control),
            Self::Order(order) => return Some(order),
        }
        None
    }
}
