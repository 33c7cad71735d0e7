use super::{buttons, deed, failed, missing, own_cluster, preparing, reached, ready, typed};
use page::cluster::{Deed, Removal};
use page::exercise::{HintOffer, Hints, Ladder, Snapshot, Status};
use page::lab::{Effect, Event, Feedback, Lab, Merit};
use page::store::kinds::learning::{Level, Miss, Record};
use page::task_bar::{Bar, TaskState};
use protocol::record::RunRecord;
use protocol::{Debrief, Fault, Finding, Input, Logged, TerminalId, Verdict};

const STARTED: Effect = Effect::RecordProgress { is_solved: false };
const TOOK_HELP: Effect = Effect::RecordMerit(Merit::TookHelp);
const SOLVED: Effect = Effect::RecordMerit(Merit::Solved);

fn ladder(items: &[usize], length: usize, ends_with_commands: bool) -> Ladder {
    Ladder { items: items.to_vec(), length, ends_with_commands }
}

fn loaded() -> Event {
    Event::Loaded { item_count: 3, ladders: vec![ladder(&[1], 3, true), ladder(&[2, 3], 2, false)] }
}

fn dead_end() -> Verdict {
    Verdict { reached: false, says: "Dead end: It is gone.\nGoals not reached: 1".into() }
}

struct Page {
    lab: Lab,
    cluster: Snapshot,
    log: Vec<Logged>,
    now: u64,
}

impl Page {
    fn new(cluster: Snapshot) -> Self {
        let mut page = Self { lab: Lab::new("lab".into(), &cluster), cluster, log: Vec::new(), now: 500 };
        let opens = page.send(loaded()).contains(&Effect::Open);
        assert_eq!(opens, page.lab.status() == Status::Closed && !page.cluster.is_in_exam);
        page
    }

    fn bar(&self) -> Bar<Event> {
        self.lab.bar(true, false)
    }

    fn send(&mut self, event: Event) -> Vec<Effect> {
        self.lab.handle(event, &self.cluster, self.now)
    }

    fn switch_to(&mut self, cluster: Snapshot) -> Vec<Effect> {
        self.cluster = cluster;
        self.send(Event::ClusterChanged)
    }

    fn answer(&mut self, verdict: Verdict) -> Vec<Effect> {
        self.send(Event::Judged { verdict, log: self.log.clone() })
    }

    /// Types commands, and answers the automatic check after them.
    fn work(&mut self, commands: &[&str], verdict: Verdict) -> Vec<Effect> {
        self.log.extend(commands.iter().copied().map(typed));
        self.send(Event::ClusterChanged);
        assert_eq!(self.send(Event::Timer), [Effect::Check]);
        self.answer(verdict)
    }

    fn way_back(&self) -> Option<Deed> {
        let Feedback::DeadEnd { reason, way_back } = self.lab.feedback() else { panic!("no dead end") };
        assert_eq!(reason, "It is gone.");
        way_back
    }
}

#[test]
fn a_lab_never_acts_on_another_cluster() {
    for cluster in [own_cluster(), ready("other")] {
        let mut page = Page::new(cluster);
        for event in [
            Event::ClusterChanged,
            Event::Timer,
            Event::Check,
            Event::Why,
            Event::Undo,
            Event::Leave,
            Event::Hint,
            Event::StartOver,
        ] {
            assert_eq!(page.send(event), []);
        }
        assert_eq!(page.answer(reached()), []);
        assert_eq!(page.lab.status(), Status::Closed);
        assert_eq!(page.send(Event::Open), [Effect::Open]);
    }
}

#[test]
fn a_lab_opens_by_itself_unless_an_exam_runs_and_is_started_by_a_command() {
    let mut page = Page::new(Snapshot { is_in_exam: true, ..ready("exam/1/1") });
    assert_eq!(buttons(&page.bar()), ["Open the lab"]);
    assert_eq!(page.send(page.bar().next.unwrap().action), [Effect::Open]);

    page.switch_to(preparing("lab"));
    assert_eq!((page.bar().state, page.send(Event::Open)), (TaskState::Waiting, vec![]));
    assert!(!page.switch_to(Snapshot { is_touched: false, ..ready("lab") }).contains(&STARTED));
    assert_eq!(page.switch_to(ready("lab")), [STARTED]);
    assert_eq!(page.send(Event::ClusterChanged), []);
}

#[test]
fn the_bar_names_the_next_goal_and_is_only_wrong_from_a_failed_check_to_the_next_command() {
    let mut page = Page::new(ready("lab"));
    page.work(&["ls"], missing("2 3"));
    let bar = page.bar();
    assert_eq!((bar.state, &*bar.task, &*bar.position), (TaskState::Open, "Goal", "1 of 3 reached"));
    assert_eq!(buttons(&bar), ["Hint", "Check"]);

    page.send(Event::Check);
    assert_eq!(page.bar().state, TaskState::Waiting);
    page.answer(missing("2 3"));
    page.work(&[], missing("2 3"));
    assert_eq!((page.bar().state, &*page.bar().reply), (TaskState::Wrong, "Not yet. No pod."));

    page.work(&["label"], missing("3"));
    assert_eq!((page.bar().state, &*page.bar().position), (TaskState::Open, "2 of 3 reached"));
}

#[test]
fn a_solved_lab_leads_to_its_explanation_and_then_on() {
    let mut page = Page::new(ready("lab"));
    assert_eq!(page.send(Event::Next), []);
    page.work(&["run"], reached());
    assert_eq!(page.lab.bar(false, false).next, None);

    assert_eq!(page.send(page.bar().way_on().unwrap().action.clone()), [Effect::GoOn]);
}

#[test]
fn a_lab_that_is_being_prepared_can_only_be_left() {
    assert_eq!(Lab::new("lab".into(), &preparing("lab")).status(), Status::Preparing);
    let mut page = Page::new(preparing("lab"));
    for event in [Event::StartOver, Event::StartOver, Event::Check] {
        assert_eq!(page.send(event), []);
    }
    assert_eq!(page.send(Event::Leave), [Effect::Leave]);
}

#[test]
fn starting_over_asks_only_if_it_gives_up_work() {
    let mut page = Page::new(ready("lab"));
    assert_eq!(page.send(Event::StartOver), []);
    page.send(Event::ClusterChanged);
    assert!(page.lab.is_confirming());
    assert_eq!(page.send(Event::StartOver), [Effect::StartOver]);
    assert!(!page.lab.is_confirming());

    page.send(Event::StartOver);
    page.send(Event::Check);
    assert!(!page.lab.is_confirming());
    page.answer(reached());
    assert_eq!(page.send(Event::StartOver), [Effect::StartOver]);

    page.switch_to(failed("lab"));
    assert_eq!(page.send(Event::StartOver), []);
    page.switch_to(own_cluster());
    assert!(!page.lab.is_confirming());

    page.switch_to(Snapshot { is_touched: false, ..ready("lab") });
    assert_eq!(page.send(Event::StartOver), [Effect::StartOver]);
}

#[test]
fn a_command_that_has_ended_is_checked_without_a_pause() {
    let after = |commands_ended| Snapshot { commands_ended, ..ready("lab") };
    let mut page = Page::new(preparing("lab"));
    page.switch_to(after(0));

    assert_eq!(page.switch_to(after(1)), [Effect::Check]);
    assert_eq!(page.switch_to(after(2)), [], "one check runs at a time");
    assert_eq!(page.answer(missing("1 3")), [Effect::Check]);

    assert_eq!(page.answer(missing("1")), []);
    assert_eq!(page.send(Event::Timer), [Effect::Check], "a command can have late effects");
}

#[test]
fn automatic_checks_come_one_at_a_time_and_leave_time_for_the_cluster() {
    let mut page = Page::new(preparing("lab"));
    assert_eq!(page.switch_to(ready("lab")), [STARTED, Effect::SetTimer(1_000)]);
    assert_eq!(page.send(Event::ClusterChanged), []);

    for (duration, pause) in [(20, 1_000), (400, 4_000), (9_000, 30_000)] {
        assert_eq!(page.send(Event::Timer), [Effect::Check]);
        assert_eq!(page.send(Event::ClusterChanged), []);
        page.now += duration;
        assert_eq!(page.answer(missing("1 3")), [Effect::SetTimer(pause)]);
    }

    assert_eq!(page.work(&[], missing("1 3")), []);
    assert_eq!(page.lab.hints().marks(), [false, true, false]);
    assert_eq!(page.lab.feedback(), Feedback::Nothing);
}

#[test]
fn feedback_follows_the_checks_once_it_was_asked_for() {
    let mut page = Page::new(ready("lab"));
    assert_eq!(page.send(Event::Check), [Effect::Check]);
    assert_eq!(page.send(Event::Timer), []);
    assert_eq!(page.lab.feedback(), Feedback::Checking);
    assert_eq!(page.answer(missing("2")), [Effect::AskForDebrief]);
    assert_eq!(page.lab.feedback(), Feedback::NotYet("No pod.".into()));

    page.work(&[], Verdict { reached: false, says: "No answer.".into() });
    assert_eq!(page.lab.feedback(), Feedback::NotYet("No answer.".into()));
    assert_eq!(page.lab.hints().marks(), [false; 3]);
}

#[test]
fn success_ends_the_checks_and_counts_unless_the_session_is_foreign() {
    let mut page = Page::new(ready("lab"));
    let effects = [Effect::RecordProgress { is_solved: true }, Effect::AnnounceSolved, Effect::AskForDebrief];
    assert_eq!(page.work(&[], reached()), effects);
    assert_eq!(page.lab.feedback(), Feedback::Solved("Well done.".into()));
    assert_eq!(page.lab.hint_offer(), HintOffer::Done);
    assert_eq!(page.send(Event::ClusterChanged), []);
    assert_eq!(page.send(Event::Why), [Effect::AskWhy(None)]);

    let mut page = Page::new(Snapshot { is_foreign: true, ..ready("lab") });
    assert_eq!(page.work(&[], reached()), effects[1..]);
}

#[test]
fn only_work_that_the_page_has_seen_earns_a_level_and_a_typed_why_is_help() {
    let merits =
        |effects: Vec<Effect>| Vec::from_iter(effects.into_iter().filter(|it| [TOOK_HELP, SOLVED].contains(it)));
    assert_eq!(merits(Page::new(ready("lab")).work(&["ls"], reached())), [], "it was solved on an earlier visit");

    for (command, expected) in [("echo why", &[SOLVED][..]), ("clear; why pod/web", &[TOOK_HELP, SOLVED])] {
        let mut page = Page::new(Snapshot { is_touched: false, ..ready("lab") });
        page.cluster = ready("lab");
        let run = |text: &str| RunRecord { words: text.split(' ').map(str::to_owned).collect(), ..Default::default() };
        page.send(Event::Ran(command.split("; ").map(run).collect()));
        assert_eq!(merits(page.work(&[command], reached())), expected);
        assert_eq!(page.send(Event::SolutionOpened), []);
    }
    assert_eq!(Page::new(own_cluster()).send(Event::SolutionOpened), [TOOK_HELP]);
}

#[test]
fn a_lab_with_help_comes_back_and_counts_as_alone_on_another_day() {
    let mut record = Record::default();
    for merit in [Merit::TookHelp, Merit::Solved, Merit::Solved] {
        merit.apply(&mut record, "lab", 100);
    }
    assert_eq!(record.level("labs/lab"), Some(Level::Helped));
    assert_eq!(Vec::from_iter(record.levels.due(101)), [&Miss::Lab("lab".into())]);

    Merit::Solved.apply(&mut record, "lab", 101);
    assert_eq!((record.level("labs/lab"), record.levels.due(101).count()), (Some(Level::Alone), 0));
}

#[test]
fn a_lab_that_you_finish_on_the_day_after_its_hints_is_done_with_help() {
    let mut record = Record::default();
    record.levels.reach("labs/lab", Level::Seen);
    Merit::TookHelp.apply(&mut record, "lab", 100);
    Merit::Solved.apply(&mut record, "lab", 101);

    assert_eq!(record.levels.of("labs/lab"), Some(Level::Helped));
    assert_eq!([101, 102].map(|day| record.levels.due(day).count()), [0, 1]);
}

#[test]
fn a_lab_that_comes_back_replaces_the_earlier_attempt_once() {
    let starts_over = |effects: Vec<Effect>| effects.contains(&Effect::StartOver);

    for is_touched in [true, false] {
        let mut page = Page::new(own_cluster());
        assert!(!starts_over(page.send(Event::Again)));
        assert!(!starts_over(page.switch_to(preparing("lab"))));
        assert!(starts_over(page.switch_to(Snapshot { is_touched, ..ready("lab") })));
        assert!(!starts_over(page.switch_to(ready("lab"))));
    }
}

#[test]
fn a_new_world_forgets_the_verdict_and_ignores_a_late_one() {
    let mut page = Page::new(ready("lab"));
    page.work(&[], reached());
    page.send(Event::Check);
    page.switch_to(preparing("lab"));
    page.switch_to(ready("lab"));

    assert_eq!(page.answer(reached()), []);
    assert_eq!(page.lab.feedback(), Feedback::Nothing);
    assert!(page.lab.hints().marks().is_empty());
}

#[test]
fn hints_rise_to_the_commands_and_stay_until_the_lab_starts_over() {
    use HintOffer::{Another, Commands, Exhausted, First};
    let mut page = Page::new(ready("lab"));
    page.work(&[], missing("1 2 3"));
    let steps = [
        (First, [1, 0]),
        (Another, [2, 0]),
        (Commands, [3, 0]),
        (Another, [3, 1]),
        (Another, [3, 2]),
        (Exhausted, [3, 2]),
    ];
    for (offer, shown) in steps {
        assert_eq!(page.lab.hint_offer(), offer);
        page.send(Event::Hint);
        assert_eq!(page.lab.hints().shown(), shown);
    }

    assert_eq!((page.lab.hints().latest(), page.lab.hints().earlier()), (Some((1, 1)), vec![3, 1]));
    assert_eq!(buttons(&page.bar()), ["Ask Why?", "Check"]);

    page.send(Event::StartOver);
    assert_eq!(page.lab.hints().shown(), [3, 2]);
    page.send(Event::StartOver);
    assert_eq!(page.lab.hints().shown(), [0, 0]);
}

#[test]
fn hints_and_why_skip_what_was_done_a_moment_ago() {
    let mut page = Page::new(ready("lab"));
    page.work(&[], missing("1 2 3"));
    assert_eq!(page.send(Event::Hint), [TOOK_HELP]);
    assert_eq!(page.send(Event::Why), [Effect::AskWhy(Some(0)), TOOK_HELP]);
    assert_eq!(page.lab.hints().shown(), [1, 0]);

    page.send(Event::ClusterChanged);
    assert_eq!(page.send(Event::Hint), [Effect::Check]);
    assert_eq!(page.send(Event::Why), []);
    assert_eq!(page.lab.hint_offer(), HintOffer::Checking);
    assert_eq!(page.bar().state, TaskState::Waiting);
    assert_eq!(page.answer(missing("3")), [TOOK_HELP, Effect::AskWhy(Some(1)), TOOK_HELP]);
    assert_eq!(page.bar().state, TaskState::Open);
    assert_eq!(page.lab.hints().shown(), [0, 1]);

    page.work(&[], missing("1"));
    assert_eq!((page.lab.hints().shown(), page.lab.hints().latest()), (vec![1, 0], None));
}

#[test]
fn stored_hints_open_again_as_far_as_the_lab_still_has_them() {
    for (stored, kept, latest) in [
        ("1 3 1", "1 3 1", Some((1, 0))),
        ("0 9 0 4", "0 3 0", Some((0, 2))),
        ("1 2", "", None),
        ("7 1 1", "", None),
        ("x -1", "", None),
        ("", "", None),
    ] {
        let mut page = Page::new(preparing("lab"));
        assert_eq!(page.send(Event::HintsRead(stored.into())), []);
        page.switch_to(ready("lab"));
        assert_eq!((&*page.lab.hints().opened(), page.lab.hints().latest()), (kept, latest), "{stored}");
    }
}

#[test]
fn hints_without_items_apply_until_all_items_are_reached() {
    let mut hints = Hints::new(vec![ladder(&[], 2, false)]);
    hints.set_marks(vec![true, false]);
    hints.reveal();
    assert_eq!(hints.shown(), [1]);

    hints.set_marks(vec![true, true]);
    assert_eq!(hints.offer(), HintOffer::Done);
}

#[test]
fn a_dead_end_leads_back_to_the_first_command_since_the_goal_was_in_reach() {
    let mut page = Page::new(ready("lab"));
    page.work(&["ls"], missing("1"));
    page.work(&[" ", "\nrm a\nrm b", "ls"], dead_end());
    page.work(&["pwd"], dead_end());
    assert_eq!(page.way_back(), Some(deed(2, "\nrm a\nrm b")));
    let bar = page.bar();
    assert_eq!((bar.state, buttons(&bar)), (TaskState::Wrong, vec!["Ask Why?", "Undo", "Check"]));
    assert!(bar.reply.ends_with("It is gone. Undo goes back to before `rm a`."), "{}", bar.reply);
    assert_eq!(page.send(bar.help[1].action.clone()), [Effect::Undo(deed(2, "\nrm a\nrm b"))]);

    page.send(Event::Hint);
    assert_eq!(page.lab.hint_offer(), HintOffer::DeadEnd);
    assert_eq!(page.lab.hints().shown(), [0, 0]);

    page.work(&[], missing("1"));
    assert_eq!(page.send(Event::Undo), []);
}

#[test]
fn any_change_can_be_undone_until_the_lab_is_solved() {
    let changed = Snapshot { latest_change: Some(deed(3, "rm a")), ..ready("lab") };
    let mut page = Page::new(changed);
    assert_eq!(buttons(&page.bar()), ["Hint", "Undo", "Check"]);
    assert_eq!(page.send(Event::Undo), [Effect::Undo(deed(3, "rm a"))]);

    page.work(&[], reached());
    assert_eq!(page.send(Event::Undo), []);
}

#[test]
fn a_removal_keeps_a_lab_open_at_its_goal() {
    let loss = Removal { sentence: "You deleted it.".into(), cause: Some(deed(1, "rm a")), is_harm: true };
    let harmed = Snapshot { removal: Some(loss), latest_change: Some(deed(3, "touch b")), ..ready("lab") };
    let mut page = Page::new(harmed);
    page.work(&[], missing("1"));
    assert_eq!(page.lab.feedback(), Feedback::Nothing);

    assert!(!page.work(&[], reached()).contains(&SOLVED));
    assert_eq!(page.bar().reply, "Not yet. You deleted it.");
    assert_eq!(page.send(Event::Undo), [Effect::Undo(deed(1, "rm a"))]);
}

#[test]
fn a_solved_lab_names_what_you_have_tidied_up_and_can_bring_it_back() {
    let tidying = Removal { sentence: "You deleted it.".into(), cause: Some(deed(1, "rm a")), is_harm: false };
    let mut page = Page::new(Snapshot { removal: Some(tidying), ..ready("lab") });

    assert!(page.work(&[], reached()).contains(&Effect::AnnounceSolved));
    assert_eq!(page.bar().reply, "Solved. Well done. You deleted it.");
    assert_eq!(buttons(&page.bar()), ["Undo", "Next"]);
    assert_eq!(page.send(Event::Undo), [Effect::Undo(deed(1, "rm a"))]);
}

#[test]
fn a_verdict_leaves_the_card_with_your_next_change() {
    let mut page = Page::new(ready("lab"));
    page.send(Event::Check);
    page.answer(missing("1"));
    assert_eq!(page.bar().reply, "Not yet. No pod.");

    page.cluster.latest_change = Some(deed(1, "kubectl run web"));
    assert!(page.send(Event::ClusterChanged).contains(&Effect::Check));
    assert_eq!(page.bar().reply, "Checking…");
    assert_eq!(page.lab.bar(true, true).reply, "Downloading the code to check this…");
}

#[test]
fn without_such_a_command_it_leads_back_to_the_last_action() {
    let mut page = Page::new(ready("lab"));
    page.work(&[], dead_end());
    assert_eq!(page.way_back(), None);

    let mut page = Page::new(ready("lab"));
    let kill = Input::Fault { component: "etcd-1".into(), fault: Fault::Kill };
    page.log.push(typed("ls"));
    page.log.extend([kill, Input::Interrupt { terminal: TerminalId(0) }].map(|input| Logged { at: 0, input }));
    page.work(&[], dead_end());
    page.work(&["pwd"], dead_end());
    assert_eq!(page.way_back(), Some(Deed { input: 1, label: "Kill etcd-1".into(), line: None }));
}

#[test]
fn a_kept_goal_has_a_mark_for_each_of_its_own_items() {
    let mut page = Page::new(ready("lab"));
    page.send(Event::GoalChanged { item_count: 2 });
    page.work(&[], missing("2"));
    assert_eq!(page.lab.hints().marks(), [true, false]);
}

#[test]
fn the_debrief_gives_nothing_away_before_the_lab_is_solved() {
    let findings = || vec![Finding::default()];
    let outages = Debrief { outages: findings(), ..Debrief::default() };
    let whole = Debrief { needless: findings(), changes: findings(), ..outages.clone() };
    let mut page = Page::new(ready("lab"));
    assert_eq!(page.lab.visible_debrief(whole.clone()), Some(outages));
    assert_eq!(page.lab.visible_debrief(Debrief::default()), None);

    page.work(&[], reached());
    assert_eq!(page.lab.visible_debrief(whole.clone()), Some(whole.clone()));
    page.switch_to(ready("other"));
    assert_eq!(page.lab.visible_debrief(whole), None);
}
