//! What the tools do that cannot be recorded from real ones: virtual time, the clock, and the limits of the machine.

use shell::{Os, Progress, Reader, Session, User, Vfs, gzip};

const SECOND: u64 = 1_000_000;
/// The capacity of the file system in bytes.
const CAPACITY: u64 = 8 << 20;

#[derive(Debug)]
struct Outcome {
    stdout: String,
    stderr: String,
    /// The virtual time that the script took, in microseconds.
    took: u64,
}

fn machine() -> Os {
    Os::new(Vfs::new(CAPACITY), 1)
}

#[track_caller]
fn run(os: &Os, script: &str) -> Outcome {
    let job = os.exec_script(script, &Session::new("/root").into_handle(), Reader::null());
    let start = os.now();
    let mut now = start;
    loop {
        while os.run(now, 10_000) == Progress::MoreToDo {}
        if job.code().is_some() {
            break;
        }
        now = os.next_timer().expect("the script ends");
    }
    let text = |bytes: Vec<u8>| String::from_utf8_lossy(&bytes).into_owned();
    Outcome { stdout: text(job.stdout()), stderr: text(job.stderr()), took: now - start }
}

#[test]
fn a_tool_starts_in_a_millisecond() {
    for script in ["cat", "sort"] {
        assert_eq!(run(&machine(), script).took / 1_000, 1, "{script}");
    }
}

#[test]
fn sleep_adds_up_its_operands_in_their_units() {
    assert_eq!(run(&machine(), "sleep 1d 2h 3m 4s 5").took / SECOND, 86_400 + 7_200 + 180 + 4 + 5);
}

#[test]
fn tar_takes_ten_milliseconds_for_a_megabyte() {
    let os = machine();
    run(&os, "truncate -s 2000000 data");
    for script in ["tar -cf data.tar data", "tar -tf data.tar"] {
        assert_eq!(run(&os, script).took / 1_000, 1 + 20, "{script}");
    }
}

#[test]
fn date_sets_the_clock_which_then_keeps_running() {
    let outcome = run(&machine(), "sleep 100; date -s '2030-01-02 03:04:05' +%T; sleep 60; date '+%F %T'");
    assert_eq!(outcome.stdout, "03:04:05\n2030-01-02 03:05:05\n");
}

#[test]
fn date_needs_a_capability_only_to_set_the_clock() {
    const SYS_TIME: u64 = 1 << 25;
    let os = machine();
    os.set_epoch(0);
    os.set_user(User { capabilities: !SYS_TIME, ..User::default() });
    let outcome = run(&os, "date -s 2030-01-02 >/dev/null; echo $?; date +%F; date -d 2030-01-02 +%F");
    assert_eq!(outcome.stdout, "1\n1970-01-01\n2030-01-02\n");
    assert_eq!(outcome.stderr, "date: cannot set date: Operation not permitted\n");
}

#[test]
fn date_counts_weekdays_from_today() {
    // 6 March 2024 was a Wednesday.
    let script = "date -s 2024-03-06 >/dev/null
        for day in tue wed thu 'next wed' 'next thu' 'last wed' 'last thu'; do date -d \"$day\" +%d; done | xargs";
    assert_eq!(run(&machine(), script).stdout, "12 06 07 13 07 28 29\n");
}

#[test]
fn date_takes_a_missing_year_from_the_local_zone() {
    let script = "date -s '2024-12-31 23:00' >/dev/null; TZ=UTC-2 date -d 'mar 5' +%Y; TZ=UTC+2 date -d 'mar 5' +%Y";
    assert_eq!(run(&machine(), script).stdout, "2025\n2024\n");
}

#[test]
fn rm_preserves_the_root_directory() {
    let outcome = run(&machine(), "echo kept > f; rm -r /; echo $?; cat f");
    assert_eq!(outcome.stdout, "1\nkept\n");
    assert_eq!(
        outcome.stderr,
        "rm: it is dangerous to operate recursively on '/'\nrm: use --no-preserve-root to override this failsafe\n"
    );
}

#[test]
fn truncate_refuses_a_size_beyond_the_file_system() {
    let outcome = run(&machine(), "echo kept > f; truncate -s 1000000G f; echo $?; cat f");
    assert_eq!(outcome.stdout, "1\nkept\n");
    assert!(outcome.stderr.ends_with(": No space left on device\n"), "{outcome:?}");
}

#[test]
fn expr_refuses_very_deep_nesting() {
    let outcome = run(&machine(), "expr $(printf 'length %.0s' {1..1001}) word; echo $?");
    assert_eq!(outcome.stdout, "2\n");
    assert_eq!(outcome.stderr, "expr: syntax error: nested too deeply\n");
}

#[test]
fn gzip_writes_a_stored_block_that_other_programs_can_read() {
    let header: &[u8] = &[0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 3];
    // The last block, its length, and the complement of the length (RFC 1951, 3.2.4).
    let block: &[u8] = &[1, 9, 0, 0xf6, 0xff];
    // The CRC-32 and the length of the content (RFC 1952).
    let trailer: &[u8] = &[0x26, 0x39, 0xf4, 0xcb, 9, 0, 0, 0];
    assert_eq!(gzip(b"123456789"), [header, block, b"123456789", trailer].concat());
}
