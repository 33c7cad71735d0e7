//! The flow of a round.

use super::{Learner, WRONG};
use crate::flows::buttons;
use lesson::judge::AnswerKind;
use page::console::line::Line;
use page::drills::{Candidates, Comeback, Command, Effect, Event, Feedback, Grade, Mode, Purpose};
use page::store::{Kind, Records, Store, kinds::drills::Recall, memory::Profile};
use page::task_bar::TaskState;
use protocol::TerminalId;
use protocol::help::{Answer, LineTips, Request, Role, Tip, Word};

fn right(is_after_miss: bool, comeback: Comeback) -> Option<Feedback<'static>> {
    Some(Feedback::Right { is_after_miss, comeback, shorter: None })
}

fn in_real_world<'a>(store: &'a dyn Records, names: &'static str) -> Learner<'a> {
    Learner { has_real_world: true, ..Learner::new(store, names, Mode::Asking) }.start()
}

/// The world's answer to the latest request for words: the whole line as one word.
fn explanation(learner: &mut Learner<'_>) -> Event {
    let Some(Request::Words { id, line }) = learner.requests.pop() else { panic!("no words were requested") };
    let word = Word { text: line, role: Role::Unknown, meaning: String::new(), starts_line: true };
    Event::Help(Answer::Words { id, words: vec![word] })
}

#[test]
fn a_new_command_is_shown_without_a_grade_and_then_asked() {
    let profile = Profile::default();
    let store = Store::new(&profile);
    let mut learner = Learner::new(&store, "keys/put", Mode::Teaching).start();

    let words = explanation(&mut learner);
    learner.handle(words);
    assert!(learner.turn().is_revealed);
    assert_eq!(learner.turn().model_words[0].text, learner.model());

    learner.enter(WRONG);
    learner.enter(&learner.model());
    assert_eq!(learner.turn().feedback(), right(false, Comeback::ThisRound));
    assert_eq!(store.record(Kind::Drills), "");

    learner.enter(" ");
    assert!(!learner.turn().is_revealed);
    learner.enter(&learner.model());
    assert_eq!(learner.turn().feedback(), right(false, Comeback::InDays(3)));
    assert_eq!(store.record(Kind::Drills), "drill keys/put 100 1\nday 100\n");

    learner.command(Command::Next);
    assert_eq!(learner.results, [true]);
    assert_eq!(learner.round.position(), 2);
    assert_eq!(learner.round.questions().map(|turn| turn.purpose).collect::<Vec<_>>(), [Purpose::Recall]);
}

#[test]
fn the_bar_has_the_task_the_verdict_and_the_way_on() {
    let profile = Profile::default();
    let store = Store::new(&profile);
    let mut learner = Learner::new(&store, "keys/put,keys/get", Mode::Asking).start();
    let bar = learner.round.bar();
    assert_eq!((bar.state, &*bar.position), (TaskState::Open, "Drill 1 of 2"));
    assert_eq!(buttons(&bar), ["Show an answer"]);
    assert_eq!(learner.turn().model_line(), None);

    learner.enter(WRONG);
    learner.command(Command::Reveal);
    let bar = learner.round.bar();
    assert_eq!((bar.state, &*bar.reply), (TaskState::Wrong, "Not yet. The command failed."));
    assert_eq!(buttons(&bar), ["Skip", "Explain"]);
    assert_eq!(learner.turn().model_line().unwrap().1, learner.model());

    learner.enter(&learner.model());
    let bar = learner.round.bar();
    assert_eq!((bar.state, &*bar.reply), (TaskState::Done, "Right, this time. This drill comes back tomorrow."));
    assert_eq!(buttons(&bar), ["Explain", "Next"]);
}

#[test]
fn only_the_first_try_counts_and_misses_can_be_repeated() {
    let profile = Profile::default();
    let store = Store::new(&profile);
    let mut learner = Learner::new(&store, "keys/put,keys/get,keys/del", Mode::Asking).start();

    for command in [Command::Submit(String::new()), Command::Next, Command::SkipExamples, Command::Start] {
        learner.command(command);
        assert_eq!((learner.round.position(), learner.turn().feedback()), (0, None));
    }
    learner.enter(WRONG);
    assert_eq!(learner.turn().feedback(), Some(Feedback::Wrong("The command failed.")));
    learner.enter(&learner.model());
    assert_eq!(learner.turn().feedback(), right(true, Comeback::InDays(1)));
    learner.enter("");

    learner.solve_and_go_on();
    learner.enter("?");
    learner.command(Command::Next);
    assert_eq!(learner.results, [false]);

    learner.command(Command::RepeatMissed);
    assert_eq!(learner.round.turns().iter().map(|turn| &turn.drill.command).collect::<Vec<_>>(), ["put", "del"]);
    learner.solve_and_go_on();
    learner.solve_and_go_on();
    learner.command(Command::RepeatMissed);
    assert_eq!(learner.results, [false, true]);
    assert_eq!(
        store.record(Kind::Drills),
        "drill keys/del 100 0\ndrill keys/get 100 2\ndrill keys/put 100 0\nday 100\n"
    );
}

#[test]
fn a_snapshot_in_another_folder_is_a_miss() {
    let profile = Profile::default();
    let store = Store::new(&profile);
    let mut learner = in_real_world(&store, "backups/snapshot-save");

    learner.enter("etcdctl member list > /tmp/members");
    learner.enter("etcdctl snapshot save /tmp/other.db");
    let kinds = Vec::from_iter(learner.turn().answers.iter().map(|answer| answer.judgment.kind));
    assert_eq!(kinds, [AnswerKind::Look, AnswerKind::Wrong]);
}

#[test]
fn only_a_round_of_etcdctl_leads_back_to_its_card() {
    let profile = Profile::default();
    let store = Store::new(&profile);
    let way_back = |names| in_real_world(&store, names).round.way_back().map(|lead| lead.address);

    assert_eq!(way_back("keys/put,keys/get").as_deref(), Some("etcd"));
    assert_eq!(way_back("keys/put,pods/run"), None);
}

#[test]
fn looking_around_and_typos_are_no_miss() {
    let profile = Profile::default();
    let store = Store::new(&profile);
    let mut learner = in_real_world(&store, "keys/get");

    for line in ["ls /", "cat /nothing", "true", "etcdctl get / --prefix --keys-only"] {
        learner.enter(line);
        assert!(matches!(learner.turn().feedback(), Some(Feedback::Looked(_))), "{line}");
    }
    for (line, expected) in [
        ("get /{{app}}/port", "here `etcdctl`"),
        ("etcdctl gte /{{app}}/port", "spelling of `gte`"),
        ("etcdctl gt /{{app}}/port", "no command `gt`"),
        ("etcdctl get/{{app}}/port", "no command `get/"),
        ("etcdctl memberlist", "`memberlist`"),
        ("etcdctl get /{{app}}/prot", "spelling"),
        ("etcdctl get /{{app}}/host", "something other than"),
        ("etcdctl get '/{{app}}/port", "incomplete"),
    ] {
        learner.enter(line);
        let feedback = learner.turn().feedback();
        assert!(matches!(feedback, Some(Feedback::Slipped(reason)) if reason.contains(expected)), "{feedback:?}");
    }

    learner.enter("etcdctl get /{{app}}/port | cat");
    let expected =
        Feedback::Right { is_after_miss: false, comeback: Comeback::InDays(7), shorter: Some(learner.model()) };
    assert_eq!(learner.turn().feedback(), Some(expected));
}

#[test]
fn a_typical_mistake_and_a_wrong_change_are_misses() {
    for (drill, line, kind, is_missed) in [
        ("keys/get", "etcdctl get '{{app}}/port'", AnswerKind::Typical, true),
        ("keys/get", "etcdctl del /{{app}}/port", AnswerKind::Wrong, true),
        // These states change by themselves.
        ("history/watch", "ls", AnswerKind::Look, false),
        ("leases/lease-keep-alive", "etcdctl lease keepalive {{short}}", AnswerKind::Slip, false),
    ] {
        let profile = Profile::default();
        let store = Store::new(&profile);
        let mut learner = in_real_world(&store, drill);

        learner.enter(line);
        assert_eq!((learner.turn().answers[0].judgment.kind, learner.turn().is_missed()), (kind, is_missed), "{line}");
        assert_eq!(learner.requests.contains(&Request::TipsOfTrial), kind != AnswerKind::Typical);
    }
}

#[test]
fn a_wrong_try_at_the_task_is_a_miss_and_hears_how_it_differs() {
    for (drill, line, expected) in [
        ("history/get-rev", "etcdctl get /{{app}}/state -w json", "You read the current revision, not revision"),
        ("ranges/get-keys-only", "etcdctl get /{{app}}/ --from-key", "You also read `/zone`"),
        ("coordination/lock", "etcdctl lock {{app}} true", "Your command has ended, but it should keep running."),
    ] {
        let profile = Profile::default();
        let store = Store::new(&profile);
        let mut learner = in_real_world(&store, drill);

        learner.enter(line);
        let feedback = learner.turn().feedback();
        assert!(matches!(feedback, Some(Feedback::Wrong(reason)) if reason.starts_with(expected)), "{feedback:?}");
        assert!(learner.turn().is_missed() && learner.turn().store().is_some(), "{line}");
    }
}

#[test]
fn the_store_knows_what_etcdctl_has_asked_from_inside_its_pod() {
    let profile = Profile::default();
    let store = Store::new(&profile);
    let mut learner = in_real_world(&store, "etcd-in-kubernetes/in-the-etcd-pod");

    learner.enter(&learner.model());
    let deed = learner.turn().store().and_then(|store| store.view.command?.deeds.pop()).unwrap();
    assert!(matches!(deed.action, protocol::store::Action::ListMembers(members) if members.len() == 1));
}

#[test]
fn a_tip_that_names_the_missing_option_is_help() {
    for (text, recall) in [("Add `--prefix`.", Recall::Aided), ("etcd has no files.", Recall::Unaided)] {
        let profile = Profile::default();
        let store = Store::new(&profile);
        let mut learner = Learner::new(&store, "ranges/get-prefix", Mode::Asking).start();

        learner.enter("ls");
        let tips = vec![Tip { text: text.into(), ..Tip::default() }];
        learner.handle(Event::Help(Answer::Tips(LineTips {
            terminal: TerminalId(0),
            repeats: 0,
            line: "ls".into(),
            tips,
        })));

        learner.enter(&learner.model());
        assert_eq!(learner.turn().grade.map(|grade| grade.recall), Some(recall), "{text}");
    }
}

#[test]
fn the_cause_of_a_fault_is_withheld_after_a_look_and_is_help_otherwise() {
    for (line, shown, recall) in [("ls", 0, Recall::Unaided), ("etcdctl verison", 1, Recall::Aided)] {
        let profile = Profile::default();
        let store = Store::new(&profile);
        let mut learner = Learner::new(&store, "keys/version", Mode::Asking).start();

        learner.enter(line);
        let tips = vec![Tip { text: "It is down.".into(), explanation: Some(Default::default()), ..Tip::default() }];
        let found = LineTips { terminal: TerminalId(0), repeats: 0, line: line.into(), tips };
        learner.handle(Event::Help(Answer::Tips(found)));
        assert_eq!(learner.turn().tips().len(), shown, "{line}");

        learner.enter(&learner.model());
        assert_eq!(learner.turn().grade.map(|grade| grade.recall), Some(recall), "{line}");
    }
}

#[test]
fn help_and_a_corrected_command_bring_a_drill_back_sooner() {
    for (line, correction, recall, days) in [
        ("etcdctl --help", None, Recall::Aided, 3),
        ("ls", Some("etcdctl version"), Recall::Aided, 3),
        ("ls", None, Recall::Unaided, 7),
        ("etcdctl verison", Some("etcdctl version"), Recall::Unaided, 7),
    ] {
        let profile = Profile::default();
        let store = Store::new(&profile);
        let mut learner = Learner::new(&store, "keys/version", Mode::Asking).start();

        learner.enter(line);
        assert_eq!(learner.turn().feedback() == Some(Feedback::ReadHelp), line.ends_with("--help"));
        let tips = vec![Tip { command: correction.map(str::to_owned), ..Tip::default() }];
        learner.handle(Event::Help(Answer::Tips(LineTips {
            terminal: TerminalId(0),
            repeats: 0,
            line: line.into(),
            tips,
        })));

        learner.enter("etcdctl version");
        assert_eq!(learner.turn().grade, Some(Grade { recall, comeback: Comeback::InDays(days) }), "{line}");
    }
}

#[test]
fn an_explanation_belongs_to_its_request_and_tips_can_be_off() {
    let profile = Profile::default();
    let store = Store::new(&profile);
    let mut learner = Learner::new(&store, "keys", Mode::Asking).start();
    learner.context.wants_tips = false;

    learner.command(Command::Explain(String::new()));
    learner.enter("ls");
    assert_eq!(learner.requests, []);

    for (typed, explained) in [("", "ls"), ("cat", "cat")] {
        learner.command(Command::Explain(typed.into()));
        assert_eq!(learner.turn().line_words, []);
        let words = explanation(&mut learner);
        learner.handle(words);
        assert_eq!(learner.turn().line_words[0].text, explained);
    }
    learner.enter("ls");
    assert_eq!(learner.turn().line_words, []);

    learner.command(Command::Reveal);
    let outdated = explanation(&mut learner);
    learner.command(Command::Next);
    learner.command(Command::Reveal);
    learner.handle(outdated);
    assert!(learner.turn().model_words.is_empty() && learner.turn().line_words.is_empty());
}

#[test]
fn skipping_the_examples_lasts_and_only_unseen_commands_are_known_at_once() {
    let profile = Profile::default();
    let store = Store::new(&profile);
    let mut learner = Learner::new(&store, "etcdctl", Mode::Teaching).start();

    learner.command(Command::SkipExamples);
    let purposes: Vec<_> = learner.round.turns()[learner.round.position()..].iter().map(|turn| turn.purpose).collect();
    assert_eq!(purposes, [&[Purpose::Recall][..], &[Purpose::Question; 5]].concat());

    purposes.iter().for_each(|_| learner.solve_and_go_on());
    learner.command(Command::Start);
    assert_eq!(learner.round.questions().count(), 12);
}

#[test]
fn a_line_waits_for_its_world_but_a_double_click_does_not() {
    let profile = Profile::default();
    let store = Store::new(&profile);
    let mut learner = Learner::new(&store, "keys/version", Mode::Teaching);
    learner.round.handle(Event::Command(Command::Start), learner.context);

    learner.command(Command::Next);
    learner.command(Command::Submit("etcdctl version".into()));
    learner.handle(Event::Opened);
    assert_eq!(learner.turn().feedback(), right(false, Comeback::ThisRound));

    learner.round.handle(Event::Command(Command::Submit("ls".into())), learner.context);
    assert_eq!(learner.turn().feedback(), None);
    assert!(matches!(learner.round.handle(Event::Opened, learner.context)[..], [Effect::Stop(_)]));
}

#[test]
fn the_bar_shows_that_a_press_waits_for_the_rehearsal() {
    let profile = Profile::default();
    let store = Store::new(&profile);
    let mut learner = Learner::new(&store, "keys/version", Mode::Asking);
    learner.round.handle(Event::Command(Command::Start), learner.context);

    let mut answer = Event::Opened;
    while learner.round.task().is_none() {
        let effects = learner.round.handle(answer, learner.context);
        let [Effect::Try(trial)] = &effects[..] else { panic!("no trial in {effects:?}") };
        answer = Event::Tried(learner.run(trial));
    }
    assert_eq!(learner.round.bar().state, TaskState::Open);

    learner.command(Command::Reveal);
    assert_eq!(learner.round.bar().state, TaskState::Waiting);

    learner.handle(answer);
    assert_eq!((learner.round.bar().state, learner.turn().is_revealed), (TaskState::Open, true));
}

#[test]
fn the_latest_answer_comes_back_to_the_prompt() {
    let profile = Profile::default();
    let store = Store::new(&profile);
    let mut learner = Learner::new(&store, "keys/get", Mode::Asking).start();
    assert_eq!(learner.round.handle(Event::Recall, learner.context), []);

    learner.enter("ls");
    learner.enter(WRONG);
    assert_eq!(learner.round.handle(Event::Recall, learner.context), [Effect::ShowLine(Line::at_end(WRONG.into()))]);
}

/// Asks to complete `asked`. The shell's `words` for its last word arrive when the prompt has `typed`.
fn complete(learner: &mut Learner<'_>, asked: &str, words: &[&str], typed: &str) -> Vec<Effect> {
    let request = learner.round.handle(Event::Complete(Line::at_end(asked.into())), learner.context);
    let [Effect::Complete { id, .. }] = request[..] else { panic!("{request:?}") };

    let start = asked.rfind(' ').map_or(0, |at| at + 1);
    let candidates = Candidates { id, start, words: words.iter().map(|word| (*word).to_owned()).collect() };
    learner.round.handle(Event::Completed { candidates, typed: Line::at_end(typed.into()) }, learner.context)
}

#[test]
fn chips_are_the_same_for_tasks_with_other_answers() {
    let profile = Profile::default();
    let store = Store::new(&profile);

    for drill in ["keys/put", "keys/get", "keys/del"] {
        let mut learner = Learner::new(&store, drill, Mode::Asking).start();
        let typed = Line::at_end("etcdctl ".into());
        let request = learner.round.handle(Event::Edited(typed.clone()), learner.context);
        let [Effect::Complete { id, .. }] = request[..] else { panic!("{request:?}") };

        let words = ["alarm ", "del ", "get ", "put "].map(str::to_owned).into();
        let answer = Event::Completed { candidates: Candidates { id, start: 8, words }, typed };
        assert_eq!(learner.round.handle(answer, learner.context), []);

        let (names, words): (Vec<_>, Vec<_>) = learner.round.chips().into_iter().partition(|chip| chip.is_name);
        assert_eq!(
            words.iter().map(|chip| chip.text.trim_end()).collect::<Vec<_>>(),
            ["put", "get", "del", "--", "alarm"]
        );
        let task = learner.turn().question.as_ref().unwrap().task();
        assert!(!names.is_empty() && names.iter().all(|name| task.contains(name.text.trim_end())), "{names:?}");
    }
}

#[test]
fn a_word_is_completed_by_the_shell_or_else_from_the_task() {
    let profile = Profile::default();
    let store = Store::new(&profile);
    let mut learner = Learner::new(&store, "keys/get", Mode::Asking).start();
    let shows = |text: String| [Effect::ShowLine(Line::at_end(text))];

    assert_eq!(complete(&mut learner, "etcdctl l", &["lease"], "etcdctl lo"), []);
    assert_eq!(complete(&mut learner, "e", &["etcdctl", "etcdutl"], "e"), shows("etcd".into()));
    assert_eq!(learner.round.completions(), ["etcdctl", "etcdutl"]);

    learner.enter("ls");
    assert!(learner.round.completions().is_empty());
    assert_eq!(complete(&mut learner, "etcdctl get /", &[], "etcdctl get /"), shows(learner.model()));
}

#[test]
fn no_return_is_promised_unless_the_grade_is_stored() {
    let profile = Profile::default();
    let store = Store::new(&profile);
    let mut learner = Learner::new(&store, "keys", Mode::Asking).start();

    profile.value_limit.set(Some(0));
    learner.enter(&learner.model());
    assert_eq!(learner.turn().feedback(), right(false, Comeback::NotStored));
    assert!(learner.round.is_unsaved());

    profile.repair();
    learner.enter("");
    learner.solve_and_go_on();
    assert!(!learner.round.is_unsaved());
    assert!(Store::new(&profile).record(Kind::Drills).contains("keys/put"));

    let mut embedded = Learner::new(&store, "leases", Mode::Embedded).start();
    embedded.enter(&embedded.model());
    assert_eq!(embedded.turn().feedback(), right(false, Comeback::Never));
}

#[test]
fn a_round_resumes_after_the_last_right_answer_on_the_same_day() {
    let profile = Profile::default();
    let store = Store::new(&profile);
    let mut learner = Learner::new(&store, "etcdctl", Mode::Teaching).start();
    learner.command(Command::SkipExamples);
    learner.enter(&learner.model());

    let resumed = |day| {
        let mut again = Learner::new(&store, "etcdctl", Mode::Teaching);
        again.command(Command::Resume(learner.round.bookmark(day)));
        again.round
    };
    let round = resumed(learner.context.today);
    assert_eq!((round.position(), round.turns().len()), (2, learner.round.turns().len()));
    assert_eq!((round.turns()[1].grade, round.turns()[1].recap()), (learner.turn().grade, learner.turn().recap()));
    assert_eq!(resumed(learner.context.today - 1).position(), 0);
}

#[test]
fn the_score_of_a_finished_round_survives_a_reload() {
    let profile = Profile::default();
    let store = Store::new(&profile);
    let mut learner = Learner::new(&store, "keys/get", Mode::Asking).start();
    learner.enter(WRONG);
    learner.solve_and_go_on();

    let mut again = Learner::new(&store, "keys/get", Mode::Asking);
    again.command(Command::Resume(learner.round.bookmark(learner.context.today)));
    assert!(again.round.current().is_none() && again.round.turns()[0].is_missed());
}

#[test]
fn a_miss_on_the_first_drill_survives_a_reload() {
    let profile = Profile::default();
    let store = Store::new(&profile);
    let mut learner = in_real_world(&store, "keys/get");
    learner.enter("etcdctl del /{{app}}/port");
    assert!(learner.round.position() == 0 && learner.turn().is_missed());

    let mut again = Learner::new(&store, "keys/get", Mode::Asking);
    again.command(Command::Resume(learner.round.bookmark(learner.context.today)));
    assert_eq!(again.round.turns()[0].grade, learner.turn().grade);
    assert!(again.turn().is_missed());
}

#[test]
fn an_answer_can_use_the_endpoints_of_the_playground_but_has_to_ask_the_cluster() {
    for (drill, line, is_right) in [
        ("members/endpoint-status", "etcdctl --endpoints=$ENDPOINTS endpoint status", true),
        ("members/member-list", "echo etcd-0 etcd-1 etcd-2", false),
    ] {
        let profile = Profile::default();
        let store = Store::new(&profile);
        let mut learner = in_real_world(&store, drill);

        learner.enter(line);
        let feedback = learner.turn().feedback();
        assert_eq!(matches!(feedback, Some(Feedback::Right { .. })), is_right, "{line}: {feedback:?}");
    }
}
