//! What the tools do that cannot be recorded from real ones: virtual time, the clock, and the limits of the machine.

use calendar::micros::SECOND;
use shell::{Os, Progress, Reader, Session, User, Vfs, gunzip, gzip};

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
fn gzip_writes_the_same_bytes_as_the_real_one_for_a_short_text() {
    // `printf 123456789 | gzip -n`, with gzip 1.12.
    let real = b"\x1f\x8b\x08\x00\x00\x00\x00\x00\x00\x03\x33\x34\x32\x36\x31\x35\x33\xb7\xb0\x04\x00\x26\x39\xf4\xcb\x09\x00\x00\x00";
    assert_eq!(gzip(b"123456789"), real);
}

#[test]
fn a_truncated_or_damaged_gzip_file_never_yields_other_content() {
    let plain: Vec<u8> = (0..300).flat_map(|number| format!("{number}\n").into_bytes()).collect();
    let packed = gzip(&plain);
    assert_eq!(gunzip(&packed).as_ref(), Some(&plain));
    for at in 0..packed.len() {
        assert_eq!(gunzip(&packed[..at]), None, "cut at {at}");
        let mut damaged = packed.clone();
        damaged[at] ^= 0x14;
        assert!(gunzip(&damaged).is_none_or(|content| content == plain), "damaged at {at}");
    }
}

#[test]
fn gzip_limits_the_decompressed_size_of_all_members_together() {
    let os = machine();
    let full = gzip(&vec![0; 1 << 20]).repeat(64);
    os.files().write("/tmp/full.gz", full.clone()).expect("there is space");
    os.files().write("/tmp/over.gz", [full, gzip(b"x")].concat()).expect("there is space");
    let outcome = run(&os, "gzip -t /tmp/full.gz; echo $?; zcat < /tmp/over.gz; echo $?");
    assert_eq!(outcome.stdout, "0\n1\n");
    assert_eq!(outcome.stderr, "\ngzip: stdin: decompressed data exceeds the simulator's limit of 64 MiB\n");
}
