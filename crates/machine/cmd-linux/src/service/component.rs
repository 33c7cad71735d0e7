//! The executables of Kubernetes' components and of containerd. Each reads the files that its command line names, has the
//! world start its process, and prints the log of that process.

use std::rc::Rc;

use machine_api::Event;
use machine_api::by_hand::{OPEN_FILES, OpenFile, Program, Start};
use program::versions::RUNC;
use program::{Environment, installed};
use shell::{Either, Kind, Process, Signal, path, race};

/// The most files of a component, their largest size in bytes, and the most words that are tried as paths.
const FILES_MAX: usize = 100;
const LARGEST: u64 = 256 << 10;
const WORDS_MAX: usize = 10_000;

/// Runs a component until it ends.
pub async fn run(process: Process, environment: Rc<Environment>, program: Program) -> i32 {
    let (name, release) = (program.command(), installed::own(&process).unwrap_or_else(|| kube_api::RELEASE.to_owned()));
    let has = |flag: &str| process.args.iter().any(|word| word == flag);
    if has("--version") {
        process.print(format!("Kubernetes {release}\n")).await;
        return 0;
    }
    if has("--help") || has("-h") {
        process.notice(format!(
            "Kubarium's {name} has no help for its flags; the note \"What is simulated\" lists those that work."
        ));
        process.print(format!("Usage:\n  {name} [flags]\n")).await;
        return 0;
    }
    let Some(host) = environment.host.as_ref().filter(|_| environment.node.is_some()) else {
        if program == Program::Kubelet {
            return super::kubelet::run(process).await;
        }
        process.eprint(format!("{name}: this world has only etcd; start a new cluster with plain machines or nodes\n"));
        return 1;
    };
    let arguments: Vec<String> = process.executable().into_iter().chain(process.args[1..].iter().cloned()).collect();
    let files = named_files(&process, &arguments);
    let paths = files.iter().map(|file| format!("{}\n", file.path)).collect();
    // If the disk is full, the component does not notice changes in its files.
    let _ = process.fs().as_root().with(|disk| disk.refresh(&format!("{OPEN_FILES}/{name}"), paths));
    let mut running = host.start(&process, Start { program, arguments, release, files });
    loop {
        match race(process.catch(&[Signal::Int, Signal::Term]), running.next()).await {
            Either::First(_) => running.terminate(),
            Either::Second(Event::Printed(lines)) => process.eprint(lines.join("\n") + "\n"),
            // The other programs do not call `sd_notify`.
            Either::Second(Event::Ready)
                if matches!(program, Program::ApiServer | Program::Kubelet | Program::Runtime) =>
            {
                super::executor::notify_ready(&process);
            }
            Either::Second(Event::Killed) => process.die_of(Signal::Kill).await,
            Either::Second(Event::Ended { code }) => return code,
            Either::Second(_) => {}
        }
    }
}

/// The files that a command line names, and those that these name in turn. Only the component knows which words are
/// paths, so every word that leads to a readable file counts.
fn named_files(process: &Process, arguments: &[String]) -> Vec<OpenFile> {
    let disk = process.fs();
    let words = arguments.iter().flat_map(|word| word.split(['=', ',']));
    // The audit log is output, and changes all the time.
    let words = words.filter(|word| Some(*word) != container_api::flag(arguments, "audit-log-path"));
    let mut names: Vec<String> = words.chain(["/etc/hostname", "/etc/hosts"]).map(str::to_owned).collect();
    if let Some(folder) = container_api::flag(arguments, "config-dir").map(|folder| folder.trim_end_matches('/')) {
        names.extend(
            disk.list(&process.path(folder)).unwrap_or_default().iter().map(|(name, _)| format!("{folder}/{name}")),
        );
    }
    let mut found: Vec<OpenFile> = Vec::new();
    for at in 0..WORDS_MAX {
        let Some(name) = names.get(at).filter(|_| found.len() < FILES_MAX).cloned() else { break };
        let path = process.path(&name);
        let is_new = found.iter().all(|known| known.name != name);
        let is_file =
            is_new && disk.metadata(&path).is_ok_and(|about| about.kind == Kind::File && about.size <= LARGEST);
        let Some(content) = is_file.then(|| disk.read(&path).ok()).flatten() else { continue };
        if let Some(text) =
            str::from_utf8(&content).ok().filter(|text| text.contains("apiVersion") || text.contains("clusters"))
        {
            let folder = if name.contains('/') { path::parent(&name) } else { "." };
            let words =
                text.split([' ', '\t', '\r', '\n', '"', '\'', ',', '}']).filter(|word| (1..256).contains(&word.len()));
            // The paths in a kubeconfig are relative to its folder.
            names.extend(
                words
                    .flat_map(|word| [word.to_owned(), format!("{folder}/{word}")])
                    .take(WORDS_MAX.saturating_sub(names.len())),
            );
        }
        found.push(OpenFile { name, path, content: content.to_vec() });
    }
    found
}

/// `runc` and containerd's shim, which only containerd uses here.
pub fn helper(process: &Process) -> i32 {
    let name = path::file_name(&process.args[0]);
    if process.args.iter().any(|word| word == "--version" || word == "-v") {
        let usual = if name.starts_with("runc") { RUNC } else { program::versions::CONTAINERD };
        process.stdout.put(format!("{name} version {}\n", installed::own(process).as_deref().unwrap_or(usual)));
        return 0;
    }
    process.notice(format!("Kubarium's {name} only prints its version when you call it yourself; use crictl or ctr."));
    1
}
