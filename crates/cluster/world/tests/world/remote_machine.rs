//! The learner's machine in a module of its own. The events must not depend on where the machine is, or when it
//! finishes loading.

use calendar::micros::SECOND;
use driver::Driver;
use machine_api::{Channel, MachineClient, MachineServer, Maker};
use program::{Lazy, Package, package};
use protocol::{
    ClockControl, Fault, FromWorld, Input, LabSetup, Logged, Preparation, Session, Setup, TerminalId, ToWorld,
};
use std::{
    cell::{Cell, RefCell},
    rc::Rc,
};

const FRAME: u64 = 16_000;

/// A second module in the same program, which is available once `here` is true.
struct Module {
    server: RefCell<MachineServer>,
    here: Rc<Cell<bool>>,
}

impl Channel for Module {
    fn ask(&self, question: &[u8]) -> Option<Vec<u8>> {
        self.here.get().then(|| self.server.borrow_mut().answer(question))
    }
}

fn elsewhere(here: &Rc<Cell<bool>>) -> Maker {
    module(machine::maker(), here)
}

fn module(machines: Maker, here: &Rc<Cell<bool>>) -> Maker {
    MachineClient::maker(Box::new(Module { server: RefCell::new(MachineServer::new(machines)), here: here.clone() }))
}

thread_local! {
    /// Whether the parts of the module are loaded, and whether they were requested.
    static PARTS: Cell<(bool, bool)> = const { Cell::new((false, false)) };
}

/// Checks whether a part is loaded, and thereby requests it.
fn part_is_here() -> bool {
    PARTS.set((PARTS.get().0, true));
    PARTS.get().0
}

/// A module in the same program whose less common programs load on demand.
fn in_parts() -> Maker {
    PARTS.set((false, false));
    const PACKAGES: &[Package] = &[
        package!(cmd_etcd::TOOLS, Lazy::new(|| part_is_here().then_some(cmd_etcd::TOOLS))),
        package!(cmd_linux::TOOLS, Lazy::new(|| part_is_here().then_some(cmd_linux::TOOLS))),
    ];
    let mut code = machine::Code { packages: PACKAGES, ..machine::Code::LINKED };
    code.shell.interpreter = Lazy::new(|| part_is_here().then_some(&shell::INTERPRETER));
    code.shell.utilities = Lazy::new(|| part_is_here().then_some(&shell::UTILITIES));
    code.disks = Lazy::new(|| part_is_here().then_some(&machine::DISKS));
    module(machine::maker_with(code), &Rc::new(Cell::new(true)))
}

/// What a page has seen of a session: the output, the log, and the hash of the trace.
#[derive(Debug, Default, PartialEq, Eq)]
struct Seen {
    text: String,
    log: Vec<Logged>,
    hash: u64,
    ready_at: Option<u64>,
    now: u64,
}

/// Plays a session for `frames` frames; `before` returns the page's messages before each frame. A machine in another
/// module finishes loading before the frame `comes`.
fn play(session: Session, machines: &Maker, frames: u64, mut before: impl FnMut(u64) -> Vec<ToWorld>) -> Seen {
    let (mut seen, mut out) = (Seen::default(), Vec::new());
    let mut driver = Driver::open(session, machines, None, &mut out);
    for frame in 0..frames {
        before(frame).into_iter().for_each(|message| driver.handle(message, &mut out));
        driver.pump(FRAME, &mut || true, &mut out);
        for said in out.drain(..) {
            match said {
                FromWorld::Frame(frame) => seen.text.extend(frame.console.into_iter().map(|chunk| chunk.text)),
                FromWorld::Logged(logged) => seen.log.push(logged),
                FromWorld::Ready => seen.ready_at = Some(frame),
                _ => {}
            }
        }
    }
    (seen.hash, seen.now) = (driver.world().trace_hash(), driver.world().now());
    seen
}

/// The learner's inputs at each frame: commands, files, faults, terminals.
fn learner(frame: u64) -> Vec<ToWorld> {
    let submit = |terminal, text: &str| Input::Submit { terminal: TerminalId(terminal), text: text.into() };
    let fault = |component: &str, fault| Input::Fault { component: component.into(), fault };
    let inputs = match frame {
        130 => vec![submit(0, "for i in 1 2 3; do etcdctl put key$i value$i; done | sort | uniq -c\n")],
        160 => vec![submit(0, "etcdctl watch --prefix key\n"), submit(1, "etcdctl snapshot save s.db; ls /root\n")],
        200 => vec![submit(1, "etcdctl del --prefix key\n"), fault("etcd-0", Fault::Kill)],
        300 => vec![Input::Interrupt { terminal: TerminalId(0) }, fault("etcd-0", Fault::Restart)],
        320 => vec![submit(0, "etcd --name mine --listen-client-urls http://127.0.0.1:9 &\nsleep 2; date; jobs\n")],
        500 => vec![submit(0, "kill %1; etcdctl endpoint status --cluster -w table\n")],
        _ => Vec::new(),
    };
    inputs.into_iter().map(ToWorld::Input).collect()
}

/// Inputs that use programs in parts that load on demand: in pipes, in the background, and several at the same time.
fn learner_of_parts(frame: u64) -> Vec<ToWorld> {
    let text = match frame {
        130 => "for i in 1 2 3; do etcdctl put key$i $RANDOM; done | sort | uniq -c\n",
        135 => "sleep 0.01 & curl -s 127.0.0.1:2379/version | jq -c .; seq 3 | tac; date\n",
        200 => "etcdctl snapshot save s.db; etcdutl snapshot status s.db; [[ ab =~ a(.) ]]; echo ${BASH_REMATCH[1]}\n",
        230 => "etcdctl lock name echo held | sed s/held/was-held/\n",
        _ => return Vec::new(),
    };
    vec![ToWorld::Input(Input::Submit { terminal: TerminalId(0), text: text.into() })]
}

fn fresh() -> Session {
    Session::fresh(7, Setup::default())
}

#[test]
fn a_machine_in_its_own_module_behaves_the_same() {
    let here = Rc::new(Cell::new(true));
    let same = play(fresh(), &machine::maker(), 700, learner);
    assert!(same.text.contains("OK") && same.text.contains("Snapshot saved"), "{}", same.text);
    assert_eq!(play(fresh(), &elsewhere(&here), 700, learner), same);
}

#[test]
fn a_machine_that_loads_late_does_not_change_the_cluster() {
    let same = play(fresh(), &machine::maker(), 700, learner);
    let here = Rc::new(Cell::new(false));
    let late = play(fresh(), &elsewhere(&here), 700, |frame| {
        here.set(frame >= 90);
        learner(frame)
    });
    assert_eq!(late, same);
}

/// The setup that a new world gives its machine.
fn setup_of_machine() -> machine_api::Setup {
    let seen = Rc::new(RefCell::new(None));
    let record = seen.clone();
    let machines: Maker = Rc::new(move |setup: &machine_api::Setup| {
        record.replace(Some(setup.clone()));
        machine::maker()(setup)
    });
    world::World::new(7, &world::WorldSetup::of_session(&fresh()), &machines);
    seen.take().expect("a world has a machine")
}

#[test]
fn a_fork_is_of_its_moment_and_outlives_its_parent() {
    for is_here_at_first in [true, false] {
        let here = Rc::new(Cell::new(is_here_at_first));
        let mut parent = elsewhere(&here)(&setup_of_machine());

        parent.write("/root/a", b"before");
        let fork = parent.fork().fork();
        drop(parent.fork());
        parent.write("/root/a", b"after");
        drop(parent);

        here.set(true);
        assert_eq!(fork.read("/root/a"), Some(b"before".to_vec()), "{is_here_at_first}");
    }
}

#[test]
#[should_panic = "NoMachine(1)"]
fn a_question_to_a_missing_machine_is_an_error() {
    /// A module that starts anew for each question.
    struct Forgetful;

    impl Channel for Forgetful {
        fn ask(&self, question: &[u8]) -> Option<Vec<u8>> {
            Some(MachineServer::new(machine::maker()).answer(question))
        }
    }

    world::World::new(7, &world::WorldSetup::of_session(&fresh()), &MachineClient::maker(Box::new(Forgetful)));
}

#[test]
fn inputs_wait_until_the_machine_has_loaded() {
    let here = Rc::new(Cell::new(false));
    let early = play(fresh(), &elsewhere(&here), 400, |frame| {
        here.set(frame >= 150);
        let text = "etcdctl put early bird\n".into();
        let submit = ToWorld::Input(Input::Submit { terminal: TerminalId(0), text });
        let kill = ToWorld::Input(Input::Fault { component: "etcd-2".into(), fault: Fault::Kill });
        if frame == 20 { vec![submit, kill] } else { Vec::new() }
    });
    assert!(early.text.contains("OK"), "{}", early.text);
    let now = 400 * FRAME;
    let again = play(Session { log: early.log.clone(), now, ..fresh() }, &machine::maker(), 1, |_| Vec::new());
    assert_eq!(again.hash, early.hash, "the log tells what happened");
}

#[test]
fn the_replay_of_commands_waits_for_the_machine() {
    let lab = LabSetup {
        name: "somewhere".into(),
        members: 3,
        steps: vec![Preparation::Script("etcdctl put lab prepared".into())],
        ..LabSetup::default()
    };
    let recorded = play(fresh(), &machine::maker(), 700, learner);
    let stored = Session { log: recorded.log, now: 11 * SECOND, ..fresh() };
    for session in [stored, Session::of_lab(7, lab)] {
        let same = play(session.clone(), &machine::maker(), 300, |_| Vec::new());
        let here = Rc::new(Cell::new(false));
        let late = play(session, &elsewhere(&here), 600, |frame| {
            here.set(frame >= 40);
            Vec::new()
        });
        assert_eq!((same.ready_at, late.ready_at), (Some(0), Some(40)));
        assert!(late.text.starts_with(&same.text), "{}\n{}", same.text, late.text);
    }
}

#[test]
fn a_control_plane_waits_for_the_machine_that_starts_etcd() {
    let session = || Session::fresh(7, Setup::ControlPlane);
    let typed = |frame| {
        let text = "cd /etc/kubernetes/pki/etcd; etcdctl --endpoints=https://127.0.0.1:2379 --cacert=ca.crt --cert=server.crt --key=server.key put a b\n".into();
        let submit = ToWorld::Input(Input::Submit { terminal: TerminalId(0), text });
        if frame == 400 { vec![submit] } else { Vec::new() }
    };
    let same = play(session(), &machine::maker(), 500, typed);
    assert!(same.text.contains("OK"), "{}", same.text);
    let here = Rc::new(Cell::new(false));
    let late = play(session(), &elsewhere(&here), 540, |frame| {
        here.set(frame >= 40);
        frame.checked_sub(40).map(typed).unwrap_or_default()
    });
    assert_eq!(late, Seen { ready_at: Some(40), ..same });
}

/// Loads the requested parts `after` frames after the request.
fn parts_come(asked: &mut Option<u64>, frame: u64, after: u64) {
    let (_, wanted) = PARTS.get();
    *asked = asked.or(wanted.then_some(frame));
    PARTS.set((asked.is_some_and(|asked| frame >= asked + after), wanted));
}

#[test]
fn programs_behave_the_same_if_their_code_loads_late() {
    let same = play(fresh(), &machine::maker(), 400, learner_of_parts);
    for printed in ["OK", "\"etcdserver\"", "Snapshot saved", "was-held", "\nb\n"] {
        assert!(same.text.contains(printed), "{printed:?}: {}", same.text);
    }
    for after in [0, 1, 25] {
        let mut asked = None;
        let late = play(fresh(), &in_parts(), 400 + after, |frame| {
            parts_come(&mut asked, frame, after);
            learner_of_parts(frame)
        });
        assert!(asked.is_some(), "somebody has called a program of theirs");
        let replayed = Session { log: late.log.clone(), now: late.now, ..fresh() };
        let there = play(replayed.clone(), &machine::maker(), 1, |_| Vec::new());
        assert_eq!((there.hash, &there.text), (late.hash, &late.text), "{after} frames");
        // A stored session waits for them as well.
        let mut asked = None;
        let stored = play(replayed, &in_parts(), after + 2, |frame| {
            parts_come(&mut asked, frame, after);
            Vec::new()
        });
        assert_eq!((stored.ready_at, stored.hash), (Some(after + 1), late.hash));
    }
}

#[test]
fn the_world_continues_while_a_check_waits_for_code() {
    let script = "test $(echo '{\"a\": 7}' | jq .a) = 7 && echo seven";
    let mut asked = None;
    let mut driver = Driver::open(fresh(), &in_parts(), None, &mut Vec::new());
    let mut out = Vec::new();
    let (mut verdicts, mut told) = (Vec::new(), Vec::new());
    for frame in 0..200 {
        parts_come(&mut asked, frame, 40);
        if frame == 100 {
            driver.handle(ToWorld::Check { id: 5, script: script.into() }, &mut out);
        }
        let before = driver.world().now();
        driver.pump(FRAME, &mut || true, &mut out);
        assert!(frame == 0 || driver.world().now() > before, "frame {frame}");
        for said in out.drain(..) {
            match said {
                FromWorld::Verdict { id, verdict } => verdicts.push((frame, id, verdict.reached, verdict.says)),
                FromWorld::Fetching(fetching) => told.push((frame, fetching)),
                _ => {}
            }
        }
    }
    assert_eq!(verdicts, [(141, 5, true, "seven".to_owned())]);
    assert_eq!(told, [(118, true), (141, false)]);
}

#[test]
fn completion_waits_for_the_code_of_the_program() {
    let (mut asked, mut answers) = (None, Vec::new());
    let mut driver = Driver::open(fresh(), &in_parts(), None, &mut Vec::new());
    let mut out = Vec::new();
    for frame in 0..200 {
        parts_come(&mut asked, frame, 20);
        if frame == 100 || frame == 110 {
            let line = if frame == 100 { "etcdctl wa" } else { "etcdctl member ad" };
            let cursor = line.len() as u32;
            driver
                .handle(ToWorld::Complete { id: frame, terminal: TerminalId(0), line: line.into(), cursor }, &mut out);
        }
        let before = driver.world().now();
        driver.pump(FRAME, &mut || true, &mut out);
        assert!(frame == 0 || driver.world().now() > before, "the world does not wait for it: frame {frame}");
        for said in out.drain(..) {
            if let FromWorld::Completion { id, candidates, .. } = said {
                answers.extend(candidates.into_iter().map(|candidate| (frame, id, candidate.text)));
            }
        }
    }
    assert_eq!(answers, [(121, 110, "add ".to_owned())], "who typed on hears of the last line only");
}

#[test]
fn a_clock_step_waits_for_the_code_of_a_program() {
    let mut asked = None;
    let mut driver = Driver::open(fresh(), &in_parts(), None, &mut Vec::new());
    let mut out = Vec::new();
    let mut stood_at = Vec::new();
    for frame in 0..200 {
        parts_come(&mut asked, frame, 30);
        if frame == 100 {
            let text = "etcdctl lock name echo\n".into();
            driver.handle(ToWorld::Clock(ClockControl::Pause), &mut out);
            driver.handle(ToWorld::Input(Input::Submit { terminal: TerminalId(0), text }), &mut out);
        }
        if frame == 101 {
            driver.handle(ToWorld::Clock(ClockControl::Step), &mut out);
        }
        driver.pump(FRAME, &mut || true, &mut out);
        if frame >= 101 {
            stood_at.push(driver.world().now());
        }
    }
    let (first, last) = (stood_at[0], stood_at[98]);
    assert!(first < last, "the step came to its end");
    assert_eq!(
        stood_at.iter().filter(|now| **now == first).count() + stood_at.iter().filter(|now| **now == last).count(),
        99
    );
}

#[test]
fn a_start_from_disks_waits_for_its_code_and_does_not_depend_on_it() {
    let mut world = world::World::new(7, &world::WorldSetup::control_plane(), &machine::maker());
    world.run_until(30 * SECOND);
    let session = Session::from_disks(&Session::fresh(7, Setup::ControlPlane), &world.archive().unwrap());

    let start = |machines: Maker| {
        let mut driver = Driver::open(session.clone(), &machines, None, &mut Vec::new());
        driver.pump(0, &mut || true, &mut Vec::new());
        let has_waited = !driver.is_ready();

        PARTS.set((true, true));
        while !driver.is_ready() {
            driver.pump(0, &mut || false, &mut Vec::new());
        }
        (has_waited, driver.world().trace_hash(), driver.world().archive().unwrap().disks)
    };

    let (_, trace, disks) = start(machine::maker());
    assert_eq!(start(in_parts()), (true, trace, disks));
}
