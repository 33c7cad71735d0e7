//! Languages: YAML, descriptions of images, and shell, including the options of the shell's tools.

use shell::{JobHandle, Os, Progress, Reader, Session, Signal, Vfs};

use super::Target;
use crate::samples;

/// YAML: refused with a line number, or parsed. The parsed value must survive being written and parsed again.
pub const YAML: Target =
    Target { name: "yaml", samples: samples::manifests, prepare: || Box::new(reads_yaml), quick: 2_000 };
/// Descriptions of images: refused with one of their lines, or installed so that a container can read them again.
pub const IMAGES: Target =
    Target { name: "images", samples: samples::images, prepare: || Box::new(reads_images), quick: 200 };
/// Whether a line of shell is complete, which is checked at every Enter.
pub const SHELL: Target = Target {
    name: "shell",
    samples: || [samples::commands("etcdctl"), samples::blocks()].concat(),
    prepare: || Box::new(reads_shell),
    quick: 5_000,
};

/// Scripts in a shell without a cluster: grammar, expansions, and every tool with every option. They must end, by
/// themselves or with Ctrl-C.
pub const SCRIPT: Target = Target {
    name: "script",
    samples: || [samples::scripts(), samples::options()].concat(),
    prepare: || Box::new(runs_script),
    quick: 400,
};

fn reads_yaml(input: &[u8]) -> Result<(), String> {
    let Ok(documents) = yaml::documents(&String::from_utf8_lossy(input)) else { return Ok(()) };
    for document in documents {
        let written = yaml::write(&document);
        let again = yaml::documents(&written).map_err(|error| format!("{error} in what was written:\n{written}"))?;
        if again != [document.clone()] {
            return Err(format!("{document} is written as\n{written}and read as {again:?}"));
        }
    }
    Ok(())
}

fn reads_images(input: &[u8]) -> Result<(), String> {
    let text = String::from_utf8_lossy(input);
    match images::description::parse(&text) {
        Err(mistake) if mistake.line > text.lines().count() => Err(format!("{mistake:?} is beyond the end")),
        Err(_) => Ok(()),
        Ok(all) => all.iter().try_for_each(|one| {
            let files = shell::Files::of(Vfs::new(4 << 20));
            one.install("example.org/app", &files);
            images::description::Description::of(&files)
                .map(drop)
                .ok_or_else(|| format!("{one:?} cannot be read again"))
        }),
    }
}

fn reads_shell(input: &[u8]) -> Result<(), String> {
    let _ = shell::is_complete(&String::from_utf8_lossy(input));
    Ok(())
}

fn runs_script(input: &[u8]) -> Result<(), String> {
    let os = Os::new(Vfs::new(1 << 20), 1);
    let session = Session::new("/root").into_handle();
    let job = os.exec_script(&String::from_utf8_lossy(input), &session, Reader::null());
    run(&os, &job);
    if job.code().is_none() {
        job.signal(Signal::Int);
        run(&os, &job);
    }
    if job.code().is_none() { Err("it does not end at Ctrl-C".into()) } else { Ok(()) }
}

/// Runs a script to its end, for five seconds of its time or a limited amount of work.
fn run(os: &Os, job: &JobHandle) {
    let (mut now, end) = (os.now(), os.now() + 5_000_000);
    for _ in 0..200 {
        let progress = os.run(now, 200);
        if job.code().is_some() {
            return;
        }
        if progress == Progress::Idle {
            match os.next_timer() {
                Some(next) if next <= end => now = next,
                _ => return,
            }
        }
    }
}
