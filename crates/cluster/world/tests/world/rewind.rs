//! Going back: a session without its later inputs gives the same world as before them. From there, it can continue in
//! the same way or differently.

use calendar::micros::SECOND;
use driver::Driver;
use protocol::{ClockControl, Fault, FromWorld, Input, Logged, Session, Setup, TerminalId, ToWorld};

const FRAME: u64 = 20_000;

fn submit(text: &str) -> Input {
    Input::Submit { terminal: TerminalId(0), text: text.into() }
}

fn kill(member: &str) -> Input {
    Input::Fault { component: member.into(), fault: Fault::Kill }
}

fn whole() -> Session {
    let inputs = [(2, submit("etcdctl put a $RANDOM")), (3, kill("etcd-2")), (5, submit("etcdctl put b $RANDOM"))];
    let log = inputs.into_iter().map(|(at, input)| Logged { at: at * SECOND, input }).collect();
    Session { log, now: 7 * SECOND, ..Session::fresh(5, Setup::default()) }
}

/// The session right before an input, by index in the log.
fn before(input: usize) -> Session {
    let whole = whole();
    Session { now: whole.log[input].at, log: whole.log[..input].to_vec(), ..whole }
}

fn replay(driver: &mut Driver) {
    let mut out = Vec::new();
    while !out.contains(&FromWorld::Ready) {
        out.clear();
        driver.pump(0, &mut || true, &mut out);
    }
}

fn opened(session: Session) -> Driver {
    let mut driver = Driver::open(session, &machine::maker(), None, &mut Vec::new());
    replay(&mut driver);
    driver
}

/// A driver that has run the whole session and then went back, as the page does it.
fn rewound(input: usize) -> Driver {
    let mut driver = opened(whole());
    driver.handle(ToWorld::Start(before(input)), &mut Vec::new());
    driver.handle(ToWorld::Clock(ClockControl::Pause), &mut Vec::new());
    replay(&mut driver);
    driver
}

/// Applies inputs, and runs the world to the end of the whole session.
fn go_on(driver: &mut Driver, inputs: &[Input]) {
    let mut out = Vec::new();
    for input in inputs {
        driver.handle(ToWorld::Input(input.clone()), &mut out);
        driver.pump(0, &mut || true, &mut out);
    }
    driver.handle(ToWorld::Clock(ClockControl::Play), &mut out);
    while driver.world().now() < whole().now {
        driver.pump(FRAME, &mut || true, &mut out);
    }
}

fn check(input: usize) {
    let driver = rewound(input);
    assert_eq!(driver.world().now(), before(input).now, "before input {input}");
    assert_eq!(driver.world().trace_hash(), opened(before(input)).world().trace_hash(), "before input {input}");
}

#[test]
fn a_rewound_world_equals_the_earlier_one() {
    (0..whole().log.len()).for_each(check);
}

#[test]
fn a_rewound_world_is_paused() {
    let mut driver = rewound(1);
    (0..50).for_each(|_| driver.pump(FRAME, &mut || true, &mut Vec::new()));
    assert_eq!(driver.world().now(), 3 * SECOND);
}

#[test]
fn the_future_after_a_rewind_depends_on_the_input() {
    let as_it_was = opened(whole()).world().trace_hash();
    let last = whole().log[2].input.clone();
    let mut same = rewound(2);
    go_on(&mut same, &[last]);
    assert_eq!(same.world().trace_hash(), as_it_was);
    let mut other = rewound(2);
    go_on(&mut other, &[kill("etcd-1")]);
    assert_ne!(other.world().trace_hash(), as_it_was);
}
