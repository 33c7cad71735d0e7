//! The cash register's lost sales count in a step that asks for no outage.

use super::*;
use StepState::{Current, Done};

const SETTING: &str = "for n in 1 2; do echo ETCD_AUTO_COMPACTION_RETENTION=5m >> /etc/default/etcd-$n; done";

fn maintenance() -> Note {
    let (_, note) = crate::drills::CONTENT.notes.iter().find(|(_, note)| note.slug == "etcd-maintenance").unwrap();
    note.clone()
}

impl Reader {
    /// A reader at the step of a note in which two members are left to restart.
    fn before_restarts(browser: &'static Browser, note: &Note) -> (Self, usize) {
        let step = note.steps().iter().position(|step| step.task.id == "restart-others").unwrap();
        let mut reader = Self::at_chapter(browser, note, 2);
        reader.click(Request::GoTo(step));
        reader.until(|reader| reader.status().current == step);
        reader.enter(SETTING);
        (reader, step)
    }

    /// The reply that refuses the answer, and what Undo takes back.
    #[track_caller]
    fn refusal(&self) -> (String, String) {
        let status = self.status();
        let Current(Progress::Wrong(reply)) = &status.states[status.current] else { panic!("{}", self.situation()) };
        (reply.clone(), status.to_undo.unwrap().label)
    }

    fn undo(&mut self) {
        let deed = self.status().to_undo.unwrap();
        self.tab.act(|core| core.take_back(&deed));
        self.pause(2);
        self.wait_for_steps();
    }
}

#[test]
fn stopping_two_members_is_refused_with_the_lost_sales_until_it_is_undone() {
    let (mut reader, step) = Reader::before_restarts(Browser::with_modules(), &maintenance());
    for line in ["systemctl stop etcd-1", "systemctl stop etcd-2"] {
        reader.enter(line);
        reader.pause(4);
    }
    assert!(reader.refusal().0.contains("at least 8 sales"), "{:?}", reader.refusal());

    reader.enter("systemctl start etcd-1 etcd-2");
    reader.pause(5);
    let (reply, culprit) = reader.refusal();
    let lost = reply.strip_prefix("You lost ").and_then(|rest| rest.split(' ').next()?.parse::<u32>().ok());
    assert!(lost.is_some_and(|lost| (9..=12).contains(&lost)), "five seconds have ten sales: {reply}");
    assert_eq!(culprit, "systemctl stop etcd-2");

    reader.undo();
    reader.enter("systemctl start etcd-1");
    reader.pause(3);
    reader.enter("systemctl restart etcd-2");
    reader.until(|reader| reader.states()[step] == Done);
}

#[test]
fn a_button_can_close_the_shop_but_an_election_does_not() {
    let note = parse(
        "```setup servers\ncash-register 1\n```\n\
         ```step a\nStore `x` under `k`.\n--- solution\netcdctl put k x\n--- check effects\n--- no outage\n```",
    );
    let mut reader = Reader::arrive(Browser::with_modules(), &note);
    reader.press("etcd-0", Fault::Kill);
    reader.pause(8);
    assert!(matches!(reader.states()[0], Current(Progress::Open(_))), "{}", reader.situation());

    reader.press("etcd-1", Fault::Pause);
    reader.pause(8);
    assert_eq!(reader.refusal().1, "Pause etcd-1");
    reader.reload();
    reader.pause(2);
    assert_eq!(reader.refusal().1, "Pause etcd-1");

    reader.undo();
    reader.press("etcd-0", Fault::Restart);
    reader.enter("etcdctl put k x");
    reader.until(|reader| reader.states()[0] == Done);
}

#[test]
fn a_cluster_of_3d0603ae_has_no_cash_register_and_can_be_finished() {
    let current = maintenance();
    let mut released = current.clone();
    let is_new = |line: &str| line.starts_with("cash-register") || line.starts_with("slow-disk");
    let steps = &mut released.setup.as_mut().unwrap().steps;
    steps.retain(|step| !matches!(step, protocol::Preparation::Servers(line) if is_new(line)));
    released.body.retain(|block| match block {
        lesson::Block::Step(step) => !["disk", "slow-log", "fast-socket"].contains(&step.task.id.as_str()),
        _ => true,
    });
    released.chapters[1].steps.end -= 3;
    released.chapters[2].steps = released.chapters[1].steps.end..released.steps().len();

    let browser = Browser::with_modules();
    let (old, _) = Reader::before_restarts(browser, &released);
    let log = old.tab.core().session().log.clone();
    old.tab.close();

    let mut reader = Reader::at_chapter(browser, &current, 2);
    let step = reader.status().current;
    assert_eq!(current.steps()[step].task.id, "restart-others");
    assert_eq!(reader.tab.core().session().log, log);
    assert_eq!(reader.tab.core().session().lab, released.setup);

    reader.enter("systemctl restart etcd-1; sleep 3; systemctl restart etcd-2");
    reader.until(|reader| reader.states()[step] == Done);
}

#[test]
fn removed_members_do_not_count_against_the_majority() {
    let steps = vec![protocol::Preparation::Servers("cash-register 1".into())];
    let lab = protocol::LabSetup { members: 3, steps, ..crate::tab::lab("sample") };
    let mut worker = crate::worker::Worker::open(protocol::Session::of_lab(1, lab));
    worker.until(|message| matches!(message, FromWorld::Ready));

    let remove = "etcdctl member remove $(etcdctl member list | grep $name | cut -d, -f1)";
    let messages = worker.enter(&format!("for name in etcd-2 etcd-1; do sleep 8; {remove}; done; sleep 8"));
    assert_eq!(crate::worker::output(&messages).matches("removed from cluster").count(), 2);

    let Some(FromWorld::Frame(frame)) = messages.iter().rfind(|message| matches!(message, FromWorld::Frame(_))) else {
        panic!("a command ends with a frame")
    };
    assert_eq!(frame.sales.open().expect("there is a cash register").outages, []);
}
