//! `git clone`: clones repositories that are available without an Internet connection, in their latest state.

use shell::Process;

use super::write;
use shell::options::Spec;
use shell::read_options;

const OPTIONS: Spec = Spec::new("--version")
    .inert("--depth N, -q --quiet, --single-branch, --progress, --recursive, --recurse-submodules")
    .unsupported("-b --branch NAME, -o --origin NAME, --bare, --mirror, -C PATH, -c --config SETTING");

/// The exit code of git after a fatal error.
const FATAL: i32 = 128;

pub async fn run(process: &Process) -> i32 {
    let options = read_options!(process, OPTIONS, 129);
    let words: Vec<&str> = options.operands.iter().map(String::as_str).collect();
    match words[..] {
        ["clone", url, ref rest @ ..] => clone(process, url, rest.first().copied()).await,
        ["clone"] => fatal(process, "You must specify a repository to clone."),
        ["version"] => version(process).await,
        [] if options.has("--version") => version(process).await,
        _ => {
            process.eprint("usage: git clone URL [DIRECTORY]\n");
            process.notice("Kubarium's git only clones repositories, so other commands fail.");
            1
        }
    }
}

async fn version(process: &Process) -> i32 {
    process.print("git version 2.47.3\n").await;
    0
}

fn fatal(process: &Process, why: &str) -> i32 {
    process.eprint(format!("fatal: {why}\n"));
    FATAL
}

/// Runs another program without output.
async fn quietly(process: &Process, words: &[&str]) -> i32 {
    let words = words.iter().map(|word| (*word).to_owned()).collect();
    let (out, err) = (shell::Writer::null(), shell::Writer::null());
    match process.spawn(words, process.env.clone(), process.stdin.clone(), out, err) {
        Ok(child) => child.wait().await.code,
        Err(_) => 127,
    }
}

async fn clone(process: &Process, url: &str, folder: Option<&str>) -> i32 {
    let place = url.trim_end_matches('/').trim_end_matches(".git");
    let folder = folder.unwrap_or_else(|| shell::path::file_name(place));
    let to = process.path(folder);
    if process.fs().list(&to).is_ok_and(|files| !files.is_empty()) {
        let why = format!("destination path '{folder}' already exists and is not an empty directory.");
        return fatal(process, &why);
    }
    process.eprint(format!("Cloning into '{folder}'...\n"));
    let archive = format!("/tmp/git-{}.tar.gz", process.pid());
    let done = match quietly(process, &["curl", "-fsSL", "-o", &archive, &format!("{place}/archive/HEAD.tar.gz")]).await
    {
        0 => {
            let head = write(process, &format!("{to}/.git/HEAD"), "ref: refs/heads/main\n");
            let unpacked = quietly(process, &["tar", "-xzf", &archive, "-C", &to, "--strip-components=1"]).await;
            if head && unpacked == 0 { 0 } else { fatal(process, "could not create the files of the repository") }
        }
        // The server does not have this page.
        22 => {
            let all = program::web::REPOSITORIES.join(", ");
            process.eprint(format!("remote: Repository not found.\nhint: without the Internet there are {all}\n"));
            fatal(process, &format!("repository '{place}/' not found"))
        }
        _ => {
            let host = place.split_once("://").map_or(place, |(_, rest)| rest).split('/').next().unwrap_or_default();
            fatal(process, &format!("unable to access '{place}/': Could not resolve host: {host}"))
        }
    };
    let _ = process.fs().remove_file(&archive);
    done
}
