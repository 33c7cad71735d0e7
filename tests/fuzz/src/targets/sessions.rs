//! The data that page and worker receive from outside: stored and shared sessions, and messages.

use calendar::micros::SECOND;
use driver::Driver;
use protocol::{Ended, Fault, FromWorld, Input, Logged, MadeUp, SESSION_VERSION, Session, Setup, TerminalId, ToWorld};

use super::Target;
use crate::samples;

/// A session from a link or a file: refused, or valid and unchanged when it is encoded again.
pub const SESSION: Target =
    Target { name: "session", samples: sessions, prepare: || Box::new(reads_a_session), quick: 5_000 };
/// Sessions that the world opens: their replay ends.
pub const REPLAY: Target = Target { name: "replay", samples: short_sessions, prepare: || Box::new(opens), quick: 100 };
/// A message between page and worker.
pub const MESSAGE: Target =
    Target { name: "message", samples: messages, prepare: || Box::new(reads_a_message), quick: 5_000 };

/// The longest session that is replayed.
const LENGTH: u64 = 60 * SECOND;

fn inputs() -> Vec<Input> {
    let lines = samples::commands("etcdctl").into_iter().step_by(97);
    let mut inputs: Vec<Input> = lines
        .map(|line| Input::Submit { terminal: TerminalId(0), text: String::from_utf8_lossy(&line).into_owned() })
        .collect();
    inputs.push(Input::Fault { component: "etcd-0".into(), fault: Fault::Kill });
    inputs
}

/// A session of this release, with at least one entry in each of its lists.
fn session(setup: Setup, inputs: Vec<Input>) -> Session {
    let log = inputs.into_iter().enumerate().map(|(index, input)| Logged { at: index as u64 * SECOND, input });
    let ended = Ended { terminal: TerminalId(0), at: SECOND / 2, code: 0, digest: 7 };
    let name = MadeUp { owner: "web-".into(), ordinal: 1, name: "x8k2p".into() };
    let mut session = Session { log: log.collect(), ended: vec![ended], names: vec![name], ..Session::fresh(7, setup) };
    session.now = session.log.len() as u64 * SECOND;
    session.more.push((9, vec![1, 2, 3]));
    session
}

/// Sessions of this release and earlier ones.
fn sessions() -> Vec<Vec<u8>> {
    let setups = [Setup::Etcd { members: 3 }, Setup::Bare];
    let here = setups.into_iter().filter_map(|setup| protocol::encode(&session(setup, inputs())).ok());
    samples::sessions().into_iter().chain(here).collect()
}

fn short_sessions() -> Vec<Vec<u8>> {
    let inputs = inputs();
    let shares = inputs.chunks(4).chain([&[][..]]);
    let here = shares.filter_map(|share| protocol::encode(&session(Setup::Etcd { members: 1 }, share.to_vec())).ok());
    samples::sessions().into_iter().filter(|bytes| is_short(bytes)).chain(here).collect()
}

fn is_short(bytes: &[u8]) -> bool {
    Session::read(bytes).is_ok_and(|session| session.now <= LENGTH && session.nodes().is_none())
}

fn reads_a_session(input: &[u8]) -> Result<(), String> {
    let Ok(mut session) = Session::read(input) else { return Ok(()) };
    session.version = SESSION_VERSION;
    let written = protocol::encode(&session)?;
    if Session::read(&written) == Ok(session) { Ok(()) } else { Err("it is not read as it was written".into()) }
}

fn opens(input: &[u8]) -> Result<(), String> {
    if !is_short(input) {
        return Ok(());
    }
    let mut out = Vec::new();
    let mut driver = Driver::open(Session::read(input)?, &machine::maker(), None, &mut out);
    while !out.contains(&FromWorld::Ready) {
        out.clear();
        driver.pump(0, &mut || true, &mut out);
    }
    Ok(())
}

fn messages() -> Vec<Vec<u8>> {
    inputs().into_iter().filter_map(|input| protocol::encode(&ToWorld::Input(input)).ok()).collect()
}

fn reads_a_message(input: &[u8]) -> Result<(), String> {
    let Ok(message) = protocol::decode::<ToWorld>(input) else { return Ok(()) };
    protocol::encode(&message).map(drop)
}
