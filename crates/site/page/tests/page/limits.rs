//! Each limit accepts its last value, and refuses the next.

use page::route::is_slug;
use page::session::{self, Course, LINK_BYTES, Record};
use page::store::kinds::{labs, learning};
use protocol::files::{Bytes, Parcel, ParcelFile};
use protocol::{Fault, Input, Logged, SESSION_LIMITS, Session, Setup, TerminalId};

fn session_with(input: Input) -> Session {
    Session { log: vec![Logged { at: 0, input }], ..Session::fresh(1, Setup::Bare) }
}

fn message(size: usize) -> Input {
    Input::Outside(vec![0; size])
}

#[test]
fn the_size_of_each_input_is_estimated_closely_from_above() {
    let text = |length| "x".repeat(length);
    let terminal = TerminalId(0);
    let gzip = Bytes(vec![0; 500].into());
    let file = ParcelFile { path: text(200), size: u32::MAX, is_executable: false };

    for input in [
        Input::Submit { terminal, text: text(300) },
        Input::Keys { terminal, keys: text(300) },
        Input::Fault { component: text(300), fault: Fault::Kill },
        Input::Traffic { namespace: text(300), service: text(200), is_on: true },
        Input::Files(Parcel { files: vec![file; 5], gzip: gzip.clone() }),
        Input::Fetched { address: text(300), gzip },
        Input::Link { one: text(300), other: text(200), is_cut: true },
        Input::Delay { message: u64::MAX, by: u64::MAX },
        message(300),
    ] {
        let encoded = session::encode(&input).len();
        let estimate = Course::of(session_with(input.clone())).bytes();
        assert!((encoded..encoded + 50).contains(&estimate), "{estimate} for {encoded} bytes of {input:?}");
    }
}

#[test]
fn a_record_takes_inputs_up_to_its_last_byte() {
    let overhead = Course::of(session_with(message(0))).bytes();
    let mut record = Record::of(session_with(message(10)));
    let room = SESSION_LIMITS.bytes - 2 * overhead - 10;
    let logged = |size| Logged { at: 0, input: message(size) };

    assert!(record.has_room_for(&logged(room)));
    assert!(!record.has_room_for(&logged(room + 1)));
    assert!(record.add(logged(room + 1)));
}

#[test]
fn the_longest_link_that_is_written_can_be_read() {
    let line = |length| session_with(Input::Submit { terminal: TerminalId(0), text: "x".repeat(length) });
    let overhead = session::encode(&line(30_000)).len() - 30_000;
    let longest = LINK_BYTES / 4 * 3 - overhead;

    let link = session::to_link(&line(longest)).unwrap();
    let text = link.strip_prefix(session::LINK).unwrap();
    assert_eq!(session::from_link(text), Ok(line(longest)));

    assert!(session::to_link(&line(longest + 1)).unwrap_err().contains("(48 kB)"));
    assert_eq!(session::from_link(&format!("{text}A")).unwrap_err(), "it is longer than 48 kB");
}

#[test]
fn a_progress_file_has_up_to_64_kib() {
    let padded = |size: usize| labs::HEAD.to_owned() + &" ".repeat(size - labs::HEAD.len());
    assert_eq!(labs::parse(&padded(65_536)), Ok(Vec::new()));
    assert_eq!(labs::parse(&padded(65_537)).unwrap_err(), "it is larger than 64 kB");
}

#[test]
fn a_thousand_steps_are_remembered() {
    let mut record = learning::Record::default();
    (0..1_001).for_each(|number| record.finish(&format!("notes/{number}")));
    assert_eq!(record.done.len(), 1_000);
}

#[test]
fn a_slug_has_up_to_80_characters() {
    assert_eq!([80, 81].map(|length| is_slug(&"a".repeat(length))), [true, false]);
}
