//! The steps of a lab tick themselves, are done on request, and are repaired.

use super::*;
use page::reading::{LabOrder, LabRequest, LabStatus, Repair, bookmark, lab_task};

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
        self.steps = None;
        self.lab = Some(LabSteps::new(tasks.collect()));
    }

    /// Carries out the orders of the lab for ten seconds, and then until it is the reader's turn.
    fn follow_lab(&mut self) -> LabStatus {
        for second in 0..WAIT_MAX {
            self.pause(1);
            for order in self.lab.as_mut().unwrap().take_orders() {
                match order {
                    LabOrder::Prepare(step) => {
                        self.enter(&bookmark(step));
                        self.enter(STEPS[step].0);
                    }
                    LabOrder::Run { step, block } => self.enter(STEPS[step].1[block]),
                }
                self.lab.as_mut().unwrap().complete(order);
            }

            let status = self.lab.as_ref().unwrap().status(&self.tab.core());
            if second >= 10 && !matches!(status.state, StepState::Current(Progress::Running | Progress::Waiting(_))) {
                return status;
            }
        }
        panic!("the lab stays busy: {}", self.situation());
    }

    fn ask_lab(&mut self, request: LabRequest) -> LabStatus {
        self.tab.act(|core| self.lab.as_mut().unwrap().request(core, request));
        self.follow_lab()
    }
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
    let status = reader.ask_lab(LabRequest::Check);
    assert!(status.is_rejected);
    assert_eq!(status.state, StepState::Current(Progress::Open("Locked.".into())));

    reader.enter("rm lock");
    assert_eq!(reader.follow_lab().state, StepState::Done);

    reader.ask_lab(LabRequest::Show(1));
    reader.reload();
    reader.open_lab();
    let status = reader.follow_lab();
    assert_eq!((status.shown, status.done), (1, vec![true, false]));

    assert_eq!(reader.ask_lab(LabRequest::StartAgain).done, [false, false]);
}

#[test]
fn blocks_that_miss_the_goal_get_a_repair_that_works() {
    for repair in [Repair::InPlace, Repair::NewCluster] {
        let mut reader = reader();
        assert_eq!(reader.ask_lab(LabRequest::Solve).state, StepState::Done);

        reader.ask_lab(LabRequest::Show(1));
        match repair {
            Repair::InPlace => reader.press("etcd-0", Fault::Kill),
            Repair::NewCluster => reader.enter("rm key"),
        }
        let state = reader.ask_lab(LabRequest::Solve).state;
        assert!(matches!(&state, StepState::Troubled(trouble) if trouble.repair == repair), "{state:?}");

        assert_eq!(reader.ask_lab(LabRequest::Repair).done, [true, true]);
    }
}
