//! The questions with the picture, answered in real worlds. Seeds with the same draw share one simulation.

use crate::worker::Worker;
use lesson::output::{fits, line_fits};
use lesson::question::{Draw, Kind, Question, Questions};
use page::console::line::Line;
use page::question::{
    Answer, Asking, Call, Change, Diagram, Effect, Event, Mistake, Outcome, Phase, Setting, Truth, Way, Wiring, Zone,
};
use page::store::kinds::learning::{Level, Levels};
use page::task_bar::TaskState;
use protocol::{FromWorld, Part, Program, Stream, ToWorld};
use std::collections::BTreeSet;
use std::sync::LazyLock;

/// The seeds of each question if everything is asked for.
const SEEDS: u64 = 500;
const TICKS_MAX: usize = 4_000;

static QUESTIONS: LazyLock<Questions> = LazyLock::new(|| {
    let content = lesson::folder::read(concat!(env!("CARGO_MANIFEST_DIR"), "/../../../content").as_ref());
    content.expect("the content is valid").questions
});

/// The ways that the explanations describe, by a piece of their command. Parts with a `+` act at the same time.
const WAYS: [(&str, &str); 14] = [
    ("nodeName", "api etcd kubelet runtime"),
    ("run three", "api etcd scheduler kubelet runtime controllers proxy"),
    ("kubectl run", "api etcd scheduler kubelet runtime"),
    ("get pods", "api etcd"),
    ("delete pod", "api etcd kubelet runtime"),
    ("--replicas=0", "api etcd controllers"),
    ("--replicas=1", "api etcd controllers kubelet runtime"),
    ("--replicas=4", "api etcd controllers scheduler kubelet runtime"),
    ("create deployment", "api etcd controllers scheduler kubelet runtime"),
    ("label pod", "api etcd controllers proxy"),
    ("to the leader --consistency=s", "leader"),
    ("to a follower --consistency=s", "asked"),
    ("to the leader", "leader follower+follower"),
    ("to a follower", "asked leader follower"),
];

/// A question without a screen.
struct Sitting {
    asking: Asking,
    worker: Option<Worker>,
    outcomes: Vec<Outcome>,
    shown: Option<Line>,
}

impl Sitting {
    fn open(draw: &Draw) -> Self {
        let mut sitting =
            Self { asking: Asking::new(draw.clone(), 1), worker: None, outcomes: Vec::new(), shown: None };
        sitting.send(Event::Start);
        sitting.until(|sitting| sitting.asking.phase == Phase::Open);
        sitting
    }

    fn send(&mut self, event: Event) {
        for effect in self.asking.handle(event) {
            match effect {
                Effect::Spawn => self.send(Event::Report(FromWorld::Loaded, Line::default())),
                Effect::Send(ToWorld::Start(session)) => self.worker = Some(Worker::open(session)),
                Effect::Send(message) => self.worker.as_mut().expect("it has a worker").send(message),
                Effect::End => self.worker = None,
                Effect::Show(line) => self.shown = Some(line),
                Effect::Finish(outcome) => self.outcomes.push(outcome),
            }
        }
    }

    fn until(&mut self, holds: impl Fn(&Self) -> bool) {
        for _ in 0..TICKS_MAX {
            assert!(!matches!(self.asking.phase, Phase::Failed(_)), "{:?}", self.asking.phase);
            if holds(self) {
                return;
            }

            let typed = self.shown.clone().unwrap_or_default();
            let reports = self.worker.as_mut().expect("it has a worker").tick();
            reports.into_iter().for_each(|report| self.send(Event::Report(report, typed.clone())));
        }
        panic!("it is stuck in {:?}", self.asking.phase);
    }

    /// Types a line in the console, and returns its output.
    fn enter(&mut self, line: &str) -> String {
        let ended = |sitting: &Self| sitting.asking.terminal.prompt.as_ref().map(|prompt| prompt.ended);
        let (before, lines) = (ended(self), self.asking.terminal.printed.lines.len());

        self.send(Event::Type(line.to_owned()));
        self.until(|sitting| ended(sitting) > before);
        output(&self.asking.terminal.printed.lines[lines..])
    }

    /// Hands in the answer, and waits until the worker has ended.
    fn check(&mut self) -> Truth {
        self.send(Event::Check);
        self.until(|sitting| sitting.worker.is_none());

        let verdict = self.asking.verdict().expect("it is judged");
        assert_eq!(self.outcomes, [Outcome { is_right: verdict.mistakes.is_empty(), has_used_hint: false }]);
        verdict.truth.clone()
    }
}

fn output(lines: &[(Stream, String)]) -> String {
    lines.iter().filter(|(stream, _)| stream.is_output()).map(|(_, line)| format!("{line}\n")).collect()
}

/// The draws of one seed of each question of a kind, or else the different ones among [`SEEDS`] seeds.
fn draws(kind: Kind) -> Vec<Draw> {
    let first = sample::seed();
    let of_question = |question: &Question| {
        let mut draws = Vec::new();
        for draw in (first..first + if sample::is_all() { SEEDS } else { 1 }).map(|seed| question.draw(seed)) {
            if !draws.contains(&draw) {
                draws.push(draw);
            }
        }
        println!("{}: {} different draws", question.slug, draws.len());
        draws
    };
    QUESTIONS.all.iter().filter(|question| question.kind == kind).flat_map(of_question).collect()
}

fn short(part: &Part) -> &'static str {
    match part.program() {
        Some(Program::ApiServer) => "api",
        Some(Program::Scheduler) => "scheduler",
        Some(Program::ControllerManager) => "controllers",
        Some(Program::Kubelet) => "kubelet",
        Some(Program::KubeProxy) => "proxy",
        Some(Program::Runtime) => "runtime",
        None => "etcd",
    }
}

/// Every order of every selection of parts.
fn orders(count: usize) -> Vec<Vec<usize>> {
    let mut all = vec![Vec::new()];
    for position in 0.. {
        let Some(order) = all.get(position).cloned() else { break };
        all.extend((0..count).filter(|part| !order.contains(part)).map(|part| [&order[..], &[part]].concat()));
    }
    all
}

/// The role of each part in [`WAYS`], and the way that the command has there.
fn expected_way(asking: &Asking) -> (Vec<&'static str>, &'static str) {
    let Draw { parts, command, .. } = &asking.draw;
    let mut roles: Vec<&str> = parts.iter().map(short).collect();
    let mut described = command.clone();

    if !asking.has_kubernetes() {
        let asked = [":2379", ":22379", ":32379"].iter().position(|port| command.contains(port)).unwrap();
        let leader = asking.cluster.members.iter().position(|member| member.role == protocol::Role::Leader).unwrap();
        roles.fill("follower");
        roles[asked] = "asked";
        roles[leader] = "leader";

        let receiver = if asked == leader { "the leader" } else { "a follower" };
        described = format!("to {receiver} {}", command.rsplit(' ').next().unwrap());
    }

    let way = WAYS.iter().find(|(piece, _)| described.contains(piece));
    (roles, way.unwrap_or_else(|| panic!("add the way of `{command}` to WAYS")).1)
}

#[test]
fn only_the_real_order_passes() {
    for draw in draws(Kind::Trace) {
        let mut sitting = Sitting::open(&draw);
        let (roles, expected) = expected_way(&sitting.asking);
        sitting.send(Event::Press(0));

        let truth = sitting.check();
        let Truth::Trace(Way { steps, .. }) = &truth else { panic!("{truth:?}") };
        println!("{}\n  {}", draw.command, steps.join("\n  "));

        for order in orders(draw.parts.len()) {
            let is_true = order.iter().map(|part| roles[*part]).eq(expected.split([' ', '+']));
            let mistakes = truth.mistakes(&Answer::Trace(order.clone()));
            assert_eq!(mistakes.is_empty(), is_true, "{}: {order:?} has {mistakes:?} in {truth:?}", draw.command);
        }
    }
}

/// The architecture as the documentation of Kubernetes has it, as far as a draw has the parts.
fn expected_diagram(draw: &Draw) -> Diagram {
    let mut calls = vec![("api", "etcd"), ("kubelet", "runtime")];
    calls.extend(["controllers", "scheduler", "kubelet", "proxy"].map(|client| (client, "api")));
    calls.extend(draw.command.contains("kubectl exec").then_some(("api", "kubelet")));

    let index = |name| draw.parts.iter().position(|part| short(part) == name);
    let zone = |part| match short(part) {
        "kubelet" | "proxy" | "runtime" => Zone::EveryNode,
        _ => Zone::ControlPlane,
    };
    Diagram {
        zones: draw.parts.iter().map(zone).enumerate().collect(),
        calls: calls.into_iter().filter_map(|(from, to)| Some(Call { from: index(from)?, to: index(to)? })).collect(),
        ..Diagram::default()
    }
}

#[test]
fn only_the_real_diagram_passes() {
    for draw in draws(Kind::Build) {
        let right = expected_diagram(&draw);
        let mut sitting = Sitting::open(&draw);
        for (part, zone) in &right.zones {
            [Event::Press(*part), Event::Place(*zone)].into_iter().for_each(|event| sitting.send(event));
        }
        right.calls.iter().flat_map(|call| [call.from, call.to]).for_each(|part| sitting.send(Event::Press(part)));

        let truth = sitting.check();
        let Truth::Build(Wiring { calls, .. }) = &truth else { panic!("{truth:?}") };
        assert_eq!(calls.keys().copied().collect::<BTreeSet<_>>(), right.calls, "{}", draw.command);
        assert!(sitting.outcomes[0].is_right, "{truth:?}");

        let mistakes_after = |change: &dyn Fn(&mut Diagram)| {
            let mut diagram = right.clone();
            change(&mut diagram);
            truth.mistakes(&Answer::Build(diagram))
        };
        for (&from, &zone) in &right.zones {
            let other = if zone == Zone::EveryNode { Zone::ControlPlane } else { Zone::EveryNode };
            assert_eq!(mistakes_after(&|it| _ = it.zones.insert(from, other)), [Mistake::Misplaced(from, zone)]);

            for call in (0..draw.parts.len()).filter(|to| *to != from).map(|to| Call { from, to }) {
                let toggled = mistakes_after(&|it| it.calls = &it.calls ^ &[call].into());
                assert_eq!(toggled.len(), 1, "{call:?}");
            }
        }
    }
}

#[test]
fn a_full_zone_refuses_the_last_part_and_keeps_it_selected() {
    let mut asking = Asking::new(QUESTIONS.get("build-cluster").unwrap().draw(1), sample::seed());
    for _ in 0..7 {
        asking.handle(Event::Place(Zone::ControlPlane));
    }

    let Answer::Build(diagram) = &asking.answer else { panic!("{:?}", asking.answer) };
    assert_eq!(diagram.latest, Some(Change::Refused(Zone::ControlPlane)));
    assert_eq!(Vec::from_iter(diagram.unplaced()), [diagram.selected.unwrap()]);
}

#[test]
fn real_commands_tell_each_fault_from_the_others_and_only_its_part_passes() {
    for draw in draws(Kind::Find) {
        let mut sitting = Sitting::open(&draw);
        let refusal = sitting.enter("why");
        assert!(refusal.contains("why: command not found"), "{refusal}");

        let mut shown = Vec::new();
        for clue in &draw.clues {
            let printed = sitting.enter(&clue.command);
            println!("$ {}\n{printed}", clue.command);
            shown.extend(fits(clue.symptom.as_ref().unwrap(), &printed, &line_fits).then_some(clue));
        }
        let [clue] = shown[..] else { panic!("{} fits {shown:?}", draw.explanation) };
        assert!(draw.explanation.starts_with(&clue.explanation), "{}", clue.name);

        let stopped = draw.parts.iter().position(|part| clue.suspect.as_ref() == Some(part)).unwrap();
        let other = (stopped + 1) % draw.parts.len();
        sitting.send(Event::Press(other));

        let truth = sitting.check();
        for part in 0..draw.parts.len() {
            assert_eq!(truth.mistakes(&Answer::Find(Some(part))).is_empty(), part == stopped, "{truth:?}");
        }

        let [against, evidence] = &sitting.asking.evidence[..] else { panic!("{:?}", sitting.asking.evidence) };
        assert_eq!((against.part, evidence.part), (other, stopped));
        assert!(fits(clue.symptom.as_ref().unwrap(), &output(&evidence.printed.lines), &line_fits), "{evidence:?}");
    }
}

#[test]
fn a_question_only_has_a_worker_while_you_are_at_it_or_have_typed_into_it() {
    let mut building = Asking::new(QUESTIONS.get("build-core").unwrap().draw(1), 1);
    assert_eq!(building.handle(Event::At(true)), []);

    let mut asking = Asking::new(QUESTIONS.get("find-member").unwrap().draw(1), 1);
    assert_eq!(asking.handle(Event::At(true)), [Effect::Spawn]);
    assert_eq!(asking.handle(Event::At(false)), [Effect::End]);

    let mut sitting = Sitting { asking, worker: None, outcomes: Vec::new(), shown: None };
    sitting.send(Event::Type("echo $((6 * 7))".into()));
    sitting.send(Event::At(false));
    sitting.until(|sitting| output(&sitting.asking.terminal.printed.lines) == "42\n");
}

#[test]
fn the_bar_skips_a_slow_command_and_has_no_hint_in_a_trial() {
    let mut sitting = Sitting::open(&QUESTIONS.get("find-member").unwrap().draw(1));
    let labels = |sitting: &Sitting, setting| {
        let bar = sitting.asking.bar("", "", String::new(), setting);
        Vec::from_iter(bar.help.into_iter().chain(bar.next).map(|button| button.label))
    };
    assert_eq!(labels(&sitting, Setting::Note), ["Hint", "Skip", "Check my answer"]);

    sitting.send(Event::Type("sleep 60".into()));
    sitting.until(|sitting| sitting.asking.is_busy());
    assert_eq!(labels(&sitting, Setting::Trial), ["Fast-forward"]);

    sitting.send(Event::SkipAhead);
    let ticks = std::cell::Cell::new(0);
    sitting.until(|sitting| ticks.replace(ticks.get() + 1) > 100 || !sitting.asking.is_busy());
    assert!(!sitting.asking.is_busy());

    sitting.send(Event::Press(0));
    let is_right = sitting.check() == Truth::Find(0);
    let bar = sitting.asking.bar("", "", String::new(), Setting::Note);
    assert_eq!(bar.state, if is_right { TaskState::Done } else { TaskState::Wrong });
    assert_eq!(labels(&sitting, Setting::Note), ["Try another", "Next"]);
}

#[test]
fn a_button_that_would_change_nothing_is_disabled() {
    let mut asking = Asking::new(QUESTIONS.get("build-core").unwrap().draw(1), 1);
    let mut disabled_after = |event| {
        asking.handle(event);
        let bar = asking.bar("", "", String::new(), Setting::Note);
        ["Clear", "Check my answer"].map(|label| bar.button(label).unwrap().refusal.is_some())
    };

    assert_eq!(disabled_after(Event::At(true)), [true, false]);
    assert_eq!(disabled_after(Event::Check), [true, true]);
    assert_eq!(disabled_after(Event::Place(Zone::ControlPlane)), [false, false]);
    assert_eq!(disabled_after(Event::Clear), [true, false]);
}

#[test]
fn only_a_hint_or_the_explanation_before_counts_as_help() {
    let question = QUESTIONS.get("build-core").unwrap();
    for (is_right, has_used_hint, is_repeated, level, misses) in [
        (true, false, false, Level::Alone, 0),
        (true, true, false, Level::Helped, 0),
        (true, false, true, Level::Helped, 0),
        (false, false, false, Level::Seen, 1),
        (false, false, true, Level::Seen, 0),
    ] {
        let mut levels = Levels::default();
        Outcome { is_right, has_used_hint }.record(&mut levels, question, is_repeated, 10);
        assert_eq!((levels.of(&question.path()), levels.misses().count()), (Some(level), misses));
    }
}

#[test]
fn the_console_completes_and_survives_an_editor_and_a_program_that_never_ends() {
    let mut sitting = Sitting::open(&QUESTIONS.get("find-member").unwrap().draw(sample::seed()));

    let typed = Line::at_end("etcdctl memb".into());
    sitting.shown = Some(typed.clone());
    sitting.send(Event::Complete(typed));
    sitting.until(|sitting| sitting.shown.as_ref().is_some_and(|line| line.text.starts_with("etcdctl member")));

    sitting.send(Event::Type("sleep 1000".into()));
    sitting.until(|sitting| sitting.asking.terminal.is_busy());
    sitting.send(Event::Interrupt);
    sitting.until(|sitting| !sitting.asking.terminal.is_busy());

    sitting.send(Event::Type("vi notes".into()));
    sitting.until(|sitting| sitting.asking.terminal.printed.lines.iter().any(|(stream, _)| *stream == Stream::Notice));
    sitting.send(Event::Type("echo $((6 * 7))".into()));
    sitting.until(|sitting| output(&sitting.asking.terminal.printed.lines).ends_with("42\n"));
}

#[test]
fn an_answer_outlives_its_worker_and_an_empty_one_is_not_judged() {
    let mut asking = Asking::new(QUESTIONS.get("trace-pod").unwrap().draw(1), 1);
    assert_eq!(asking.handle(Event::Check), [Effect::Spawn]);
    assert!(!asking.is_handed_in);

    for part in [3, 0, 2, 0, 99] {
        asking.handle(Event::Press(part));
    }
    asking.handle(Event::Check);
    assert_eq!(asking.handle(Event::Died("no memory".into())), [Effect::End]);

    assert_eq!(asking.handle(Event::Start), [Effect::Spawn]);
    assert_eq!((&asking.answer, asking.takes_answer()), (&Answer::Trace(vec![3, 2]), true));
}

#[test]
fn a_part_can_be_chosen_while_the_cluster_starts() {
    let mut asking = Asking::new(QUESTIONS.get("find-member").unwrap().draw(1), 1);
    asking.handle(Event::Press(2));
    assert_eq!((&asking.answer, asking.takes_answer()), (&Answer::Find(Some(2)), false));
}

#[test]
fn a_draft_gives_the_same_answer_again_and_a_damaged_one_does_no_harm() {
    for name in ["build-cluster", "trace-etcd", "find-member"] {
        let draw = QUESTIONS.get(name).unwrap().draw(1);
        let mut asking = Asking::new(draw.clone(), 1);
        assert_eq!(asking.draft(), "");

        asking.phase = Phase::Open;
        for part in 0..draw.parts.len() {
            asking.handle(Event::Place(if part % 2 == 0 { Zone::ControlPlane } else { Zone::EveryNode }));
        }
        asking.handle(Event::Press(1));
        asking.handle(Event::Press(0));
        assert!(asking.answer.is_complete(), "{name}");

        let mut restored = Asking::new(draw, 1);
        restored.restore(&format!("part=gone;call=a>;every-node=;=;{}", asking.draft()));
        if let Answer::Build(diagram) = &mut asking.answer {
            diagram.latest = None;
        }
        assert_eq!(restored.answer, asking.answer, "{name}");
    }
}
