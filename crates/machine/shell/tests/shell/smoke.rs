//! The machine runs programs in virtual time and releases killed ones.

use shell::{LocalBoxFuture, Os, Process, Program, Progress, Reader, Session, SessionHandle, Signal, Terminal, Vfs};
use std::cell::Cell;
use std::rc::Rc;

struct Sleeper(Rc<Cell<u32>>);

struct Guard(Rc<Cell<u32>>);

impl Drop for Guard {
    fn drop(&mut self) {
        self.0.set(self.0.get() + 1);
    }
}

impl Program for Sleeper {
    fn run(&self, process: Process) -> LocalBoxFuture<'static, i32> {
        let guard = Guard(self.0.clone());
        Box::pin(async move {
            let _guard = guard;
            process.print("started\n").await;
            process.sleep(1_000_000_000).await;
            0
        })
    }
}

/// Runs the machine until it is idle or reaches `until` microseconds.
fn pump(os: &Os, until: u64) {
    let mut now = os.now();
    loop {
        while os.run(now, 1000) == Progress::MoreToDo {}
        match os.next_timer() {
            Some(next) if next <= until => now = next,
            _ => break,
        }
    }
    os.run(until, 1000);
}

#[test]
fn a_script_keeps_its_streams_apart() {
    let os = Os::new(Vfs::new(1 << 20), 1);
    let session = Session::new("/root").into_handle();
    let job = os.exec_script("echo one two", &session, Reader::null());
    assert_eq!(job.code(), None);
    pump(&os, 1_000_000);
    assert_eq!((job.code(), job.stdout()), (Some(0), b"one two\n".to_vec()));
}

#[test]
fn a_killed_program_is_dropped() {
    let os = Os::new(Vfs::new(1 << 20), 1);
    let dropped = Rc::new(Cell::new(0));
    os.install("sleeper", Rc::new(Sleeper(dropped.clone()))).unwrap();
    let job = os.exec_script("sleeper", &Session::new("/root").into_handle(), Reader::null());
    pump(&os, 1_000_000);
    assert_eq!((job.code(), job.stdout(), dropped.get()), (None, b"started\n".to_vec(), 0));
    job.signal(Signal::Int);
    pump(&os, 1_100_000);
    assert_eq!((job.code(), dropped.get(), os.is_busy()), (Some(130), 1, false));
}

#[test]
fn a_terminal_echoes_and_runs_lines() {
    let os = Os::new(Vfs::new(1 << 20), 1);
    let mut terminal = Terminal::new(&os, Session::new("/root"));
    terminal.submit("echo hello");
    pump(&os, 1_000_000);
    let text: Vec<u8> = terminal.take_output().into_iter().flat_map(|(_, bytes)| bytes).collect();
    assert!(String::from_utf8_lossy(&text).ends_with("echo hello\nhello\n"));
}

#[test]
fn a_job_is_known_to_the_next_script_of_its_session_and_to_no_copy() {
    let os = Os::new(Vfs::new(1 << 20), 1);
    let session = Session::new("/root").into_handle();
    let run = |session: &SessionHandle, script: &str| {
        let job = os.exec_script(script, session, Reader::null());
        pump(&os, os.now() + 1_000_000);
        (job.code(), String::from_utf8_lossy(&[job.stdout(), job.stderr()].concat()).into_owned())
    };
    run(&session, "sleep 100 &");
    let copy = session.borrow().clone().into_handle();
    assert_eq!(run(&copy, "kill %1"), (Some(1), "bash: line 1: kill: %1: no such job\n".into()));
    assert_eq!(run(&session, "kill %1; wait %1"), (Some(143), String::new()));
    run(&session, "sleep 5 &");
    assert_eq!(run(&session, "wait").0, None, "it still sleeps");
}
