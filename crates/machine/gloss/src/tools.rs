//! `man` and `hint`, for somebody who looks for help at the prompt.

use crate::manual;
use program::Tool;
use shell::options::Spec;
use shell::{Process, Reader, read_options};

const NO_OPTIONS: Spec = Spec::new("");

/// The exit code of `man` if there is no such page.
const NO_ENTRY: i32 = 16;

/// The programs whose `--help` says more than their entry in the manual.
const WITH_OWN_HELP: [&str; 3] = ["kustomize", "minikube", "why"];

/// The tools of this crate.
pub static TOOLS: &[Tool] = &[Tool::instant(&["hint"], hint), Tool::new(&["man"], |process, _| Box::pin(man(process)))];

/// The page of an exercise has the hints, and shows one when you enter this command.
fn hint(process: &Process) -> i32 {
    read_options!(process, NO_OPTIONS, 2);
    process.stdout.put("A task shows its hints in its card.\n");
    0
}

async fn man(process: Process) -> i32 {
    let mut words = read_options!(process, NO_OPTIONS, 1).operands;
    // The number of a section makes no difference.
    words.retain(|word| word.parse::<u8>().is_err());

    let Some(first) = words.first().cloned() else {
        process.eprint("What manual page do you want?\nFor example, try 'man ls'.\n");
        return 1;
    };

    // Real pages have names such as `kubectl-get`.
    if let Some((program, subcommand)) = first.split_once('-').filter(|_| process.which(&first).is_none()) {
        words.splice(..1, [program.to_owned(), subcommand.to_owned()]);
    }

    let name = words[0].as_str();
    if let Some(page) = manual::page(name).filter(|_| !WITH_OWN_HELP.contains(&name)) {
        process.print(page).await;
        return 0;
    }
    // A script of your own may not know `--help`, and would simply run.
    if process.knows(name) && process.which(name).is_some() {
        return show_help(&process, words).await;
    }

    process.eprint(format!("No manual entry for {first}\n"));
    NO_ENTRY
}

async fn show_help(process: &Process, mut words: Vec<String>) -> i32 {
    process.record_fact(|| shell::options::ShownHelp(words.join(" ")));
    words.push("--help".to_owned());

    let output = || process.stdout.clone();
    match process.spawn(words, process.env.clone(), Reader::null(), output(), output()) {
        Ok(child) => child.wait().await.code,
        Err(error) => {
            process.eprint(format!("man: {error}\n"));
            error.code()
        }
    }
}
