//! The steps of a lab tick themselves, are done on request, and are repaired.

use super::*;
use crate::flows::buttons;
use page::lab::in_steps::{self, VisibleStep};
use page::reading::{Repair, StepsStatus, bookmark, lab_task};
use page::task_bar::TaskState;

/// The setup, the blocks and the check of each step. The first check also holds before its setup.
const STEPS: [(&str, &[&str], &str); 2] = [
    ("touch lock", &["mv lock key"], "test ! -e lock || { echo Locked.; exit 1; }"),
    ("", &["cp key spare", "test -e spare && etcdctl put door open"], "etcdctl get door | grep -q open"),
];

impl Reader {
    fn open_lab(&mut self) {
        let tasks = STEPS.iter().enumerate().map(|(index, (_, blocks, check))| {
            lab_task(index, Some(check.to_string()), blocks.iter().map(ToString::to_string).collect())
        });
        self.steps = Some(Steps::new(Text::Lab, tasks.collect(), &self.tab.core()));
    }

    /// Carries out the orders of the lab for ten seconds, and then until it is the reader's turn.
    fn follow_lab(&mut self) -> StepsStatus {
        for second in 0..WAIT_MAX {
            self.pause(1);
            for order in std::mem::take(&mut self.orders) {
                match order {
                    Order::Prepare(step) => {
                        self.enter(&bookmark(step));
                        self.enter(STEPS[step].0);
                    }
                    Order::Run { step, block } => self.enter(STEPS[step].1[block]),
                }
                self.tell_steps(Event::Completed(order));
            }

            let status = self.steps.as_ref().unwrap().status(&self.tab.core());
            let is_busy = matches!(shown(&status), StepState::Current(Progress::Running | Progress::Waiting(_)));
            if second >= 10 && !is_busy {
                return status;
            }
        }
        panic!("the lab stays busy: {}", self.situation());
    }

    fn ask_lab(&mut self, request: Request) -> StepsStatus {
        self.click(request);
        self.follow_lab()
    }
}

/// The state of the visible step.
fn shown(status: &StepsStatus) -> StepState {
    status.states[status.current].clone()
}

fn reader() -> Reader {
    let mut reader = Reader::arrive(Browser::start(), &parse("```step a\nOnly for its cluster\n--- do\nfalse\n```"));
    reader.open_lab();
    reader.follow_lab();
    reader
}

#[test]
fn a_step_ticks_itself_after_its_setup_and_stays_done() {
    let mut reader = reader();
    let status = reader.ask_lab(Request::Check);
    assert!(status.is_rejected);
    assert_eq!(shown(&status), StepState::Current(Progress::Open("Locked.".into())));

    reader.enter("rm lock");
    assert_eq!(shown(&reader.follow_lab()), StepState::Done);

    reader.ask_lab(Request::TurnTo(1));
    reader.reload();
    reader.open_lab();
    let status = reader.follow_lab();
    assert_eq!((status.current, status.done), (1, vec![true, false]));

    assert_eq!(reader.ask_lab(Request::GoTo(0)).done, [false, false]);
}

#[test]
fn blocks_that_miss_the_goal_get_a_repair_that_works() {
    for repair in [Repair::InPlace, Repair::NewCluster] {
        let mut reader = reader();
        assert_eq!(shown(&reader.ask_lab(Request::Solve)), StepState::Done);

        reader.ask_lab(Request::TurnTo(1));
        match repair {
            Repair::InPlace => reader.press("etcd-0", Fault::Kill),
            Repair::NewCluster => reader.enter("rm key"),
        }
        let state = shown(&reader.ask_lab(Request::Solve));
        assert!(matches!(&state, StepState::Troubled(trouble) if trouble.repair == repair), "{state:?}");

        assert_eq!(reader.ask_lab(Request::Repair).done, [true, true]);
    }
}

#[test]
fn a_solved_step_stays_visible_until_the_reader_turns_the_page() {
    let mut reader = reader();
    let status = reader.ask_lab(Request::Solve);
    assert_eq!(status.states, [StepState::Done, StepState::Later]);
    assert!(!status.can_solve && !status.is_solved);

    reader.ask_lab(Request::TurnTo(1));
    assert!(reader.ask_lab(Request::Solve).is_solved);

    let (lines, checks) = (reader.tab.lines(), reader.checks);
    assert_eq!(reader.ask_lab(Request::TurnTo(0)).current, 0);
    assert_eq!((reader.tab.lines(), reader.checks), (lines, checks), "a step is only prepared and checked once");
}

#[test]
fn canceling_leaves_out_the_remaining_blocks() {
    let mut reader = reader();
    reader.ask_lab(Request::Solve);
    reader.ask_lab(Request::TurnTo(1));

    reader.click(Request::Solve);
    reader.until(|reader| !reader.orders.is_empty());
    assert!(reader.ask_lab(Request::Cancel).can_solve);
    assert_eq!(reader.tab.lines().last().map(String::as_str), Some(STEPS[1].1[0]));
}

#[test]
fn a_check_counts_while_the_world_is_paused() {
    let mut reader = reader();
    // Automatic checks have ended by then.
    reader.enter("(sleep 200; rm lock) &");
    reader.pause(220);
    assert_eq!(reader.follow_lab().done, [false, false]);

    reader.tab.act(|core| core.control_clock(protocol::ClockControl::Pause));
    assert_eq!(reader.ask_lab(Request::Check).done, [true, false]);
}

#[test]
fn stored_sessions_find_their_steps_by_these_texts() {
    assert_eq!(bookmark(2), "# Step 2 begins.");
    assert_eq!(lab_task(2, Some("a".into()), Vec::new()).id, "2-3826002220");
}

#[test]
fn the_bar_leads_through_the_steps_and_enter_never_starts_again() {
    let step = VisibleStep { title: "Unlock it", has_check: true, is_preparing: false };
    let bar_of = |status: StepsStatus| in_steps::bar(&status, &step, &page::cluster::Phase::Ready);
    let mut reader = reader();

    let bar = bar_of(reader.ask_lab(Request::Check));
    assert_eq!((bar.state, &*bar.position, bar.reply.trim()), (TaskState::Wrong, "Step 1 of 2", "Not yet. Locked."));
    assert_eq!(buttons(&bar), ["Do it for me", "Skip", "Check"]);

    let bar = bar_of(reader.ask_lab(Request::Solve));
    reader.ask_lab(bar.way_on().unwrap().action);

    let bar = bar_of(reader.ask_lab(Request::Solve));
    assert_eq!((bar.state, bar.way_on()), (TaskState::Done, None));
    assert_eq!(buttons(&bar), ["Back", "Start again"]);
}
