//! Scenarios recorded from bash 5.2, GNU coreutils, mawk and jq: scripts with their output.
//!
//! Each file in `scenarios/` is a test. A case consists of `== name`, the script, `-- stdout` with the text,
//! `-- stderr` with the text, and `-- code N`. `-- no newline` means that the text before it does not end with one.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use libtest_mimic::{Arguments, Failed, Trial};
use shell::{Entry, Notices, Os, Progress, Reader, Session, Vfs};

#[derive(Debug, PartialEq, Eq, Default)]
struct Outcome {
    stdout: String,
    stderr: String,
    code: i32,
    /// The files that have changed without being in the record of the script. None are expected.
    unrecorded: Vec<String>,
}

struct Case {
    name: String,
    script: String,
    expected: Outcome,
}

fn parse(text: &str) -> Vec<Case> {
    let mut cases = Vec::new();
    for block in format!("\n{text}").split("\n== ").skip(1) {
        let (name, rest) = block.split_once('\n').expect("a case has lines");
        let (script, rest) = rest.split_once("-- stdout\n").expect("a case has an output");
        let mut expected = Outcome::default();
        let mut target = &mut expected.stdout;
        for line in rest.split_inclusive('\n') {
            if line == "-- stderr\n" {
                target = &mut expected.stderr;
            } else if line == "-- no newline\n" {
                target.pop();
            } else if let Some(code) = line.strip_prefix("-- code ") {
                expected.code = code.trim().parse().expect("a code is a number");
                break;
            } else {
                target.push_str(line);
            }
        }
        cases.push(Case { name: name.to_owned(), script: script.trim_end_matches('\n').to_owned(), expected });
    }
    cases
}

fn entries(os: &Os) -> BTreeMap<String, Entry> {
    os.files().with(|files| files.entries().map(|entry| (entry.path.clone(), entry)).collect())
}

/// Runs a script on a new machine, for at most an hour of virtual time.
fn run(script: &str) -> Outcome {
    let os = Os::new(Vfs::new(64 << 20), 1);
    let notices = Notices::default();
    os.set_notices(notices.clone());
    let before = entries(&os);

    let session = Session::new("/root").into_handle();
    let job = os.exec_script(script, &session, Reader::null());
    let mut now = 0;
    while job.code().is_none() && now < 3_600_000_000 {
        while os.run(now, 10_000) == Progress::MoreToDo {}
        match os.next_timer() {
            Some(next) => now = next,
            None => break,
        }
    }

    let after = entries(&os);
    let line = notices.recorder().lines().remove(0);
    let effects = line.effects();
    let is_recorded = |path: &String| effects.is_cut || effects.files.iter().any(|file| file.path == *path);
    let changed = before.keys().chain(after.keys()).filter(|path| before.get(*path) != after.get(*path));
    let unrecorded = changed.filter(|path| !is_recorded(path)).cloned().collect();

    let text = |bytes: Vec<u8>| String::from_utf8_lossy(&bytes).into_owned();
    Outcome { stdout: text(job.stdout()), stderr: text(job.stderr()), code: job.code().unwrap_or(-1), unrecorded }
}

fn check(path: &Path) -> Result<(), Failed> {
    let cases = parse(&fs::read_to_string(path)?);
    if cases.is_empty() {
        return Err("no cases".into());
    }
    let differs = |case: &Case| {
        let (Case { name, script, expected }, actual) = (case, run(&case.script));
        (actual != *expected).then(|| format!("== {name}\n{script}\n real {expected:?}\n ours {actual:?}\n"))
    };
    let failures: Vec<String> = cases.iter().filter_map(differs).collect();
    if failures.is_empty() {
        return Ok(());
    }
    Err(format!("{} of {} differ:\n\n{}", failures.len(), cases.len(), failures.join("\n")).into())
}

fn main() {
    let paths = sample::entries(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/scenarios"));
    let trials = paths.into_iter().map(|path| {
        let name = path.file_stem().unwrap_or_default().display().to_string();
        Trial::test(name, move || check(&path))
    });
    libtest_mimic::run(&Arguments::from_args(), trials.collect()).exit()
}
