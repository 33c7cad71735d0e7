//! `etcdctl watch`.

use sorted::SortedMap;

use etcd::rpc::{EventType, WatchCreateRequest, WatchResponse};
use machine_api::tips::Setback;
use shell::{ExitStatus, Reader};

use crate::client::{ClientError, WatchStream, Watched, from_key, prefix_end};
use crate::flags::{Command, Flag, Kind, releases_with};
use program::Feature;

use crate::invocation::{Exit, Invocation, RunFuture, code};
use crate::print::{Format, WatchShown};

use super::global::{connect, show};
use super::watch_args::{EnvKeys, WatchArgs, parse_watch};
use super::watch_interactive;

pub static WATCH: Command = Command::leaf(
    "watch",
    "[options] [key or prefix] [range_end] [--] [exec-command arg1 arg2 ...]",
    "Shows what happens to keys, as it happens",
    &[&[
        Flag::switch("interactive", "read what to watch from standard input").short('i'),
        Flag::switch("prefix", "every key that begins with the given one"),
        Flag::new("rev", Kind::Int, "0", "begin at this revision; 0 is now"),
        Flag::switch("prev-kv", "show what was there before"),
        Flag::switch("progress-notify", "have the server say now and then how far it is")
            .only_in(releases_with(Feature::ProgressNotifyFlag)),
    ]],
    |invocation| -> RunFuture { Box::pin(run(invocation)) },
)
.examples(&[("Follow a key", "etcdctl watch greeting")]);

/// The options of a watcher, without its keys.
#[derive(Clone, Copy, Debug, Default)]
pub struct WatchOptions {
    pub prefix: bool,
    pub revision: i64,
    pub prev_kv: bool,
    pub progress_notify: bool,
}

async fn run(mut invocation: Invocation) -> Result<(), Exit> {
    let env = EnvKeys::read(&invocation.process.env)?;
    if invocation.flags.bool("interactive") {
        return watch_interactive::run(invocation, env).await;
    }
    let WatchArgs { keys, exec } = parse_watch(&invocation.process.args, invocation.args(), &env)?;
    let connected = connect(&mut invocation).await?;
    let flags = &invocation.flags;
    let options = WatchOptions {
        prefix: flags.bool("prefix"),
        revision: flags.int("rev"),
        prev_kv: flags.bool("prev-kv"),
        progress_notify: flags.bool("progress-notify"),
    };
    let request = create_request(&keys, options).map_err(Exit::bad_args)?;
    let mut stream = WatchStream::new(&connected.client).require_leader();
    stream.add(request);
    loop {
        let (_, watched) = stream.next().await;
        if show_watched(&invocation, connected.format, &exec, watched).await?.is_none() {
            return Err(Exit::new(code::INTERRUPTED, "watch is canceled by the server"));
        }
    }
}

/// Builds the request for a watcher.
pub fn create_request(keys: &[String], options: WatchOptions) -> Result<WatchCreateRequest, &'static str> {
    let Some((key, rest)) = keys.split_first() else { return Err("bad number of arguments") };
    let mut request = WatchCreateRequest {
        key: key.as_str().into(),
        start_revision: options.revision,
        prev_kv: options.prev_kv,
        progress_notify: options.progress_notify,
        ..WatchCreateRequest::default()
    };
    if let [end] = rest {
        if options.prefix {
            return Err("`range_end` and `--prefix` are mutually exclusive");
        }
        request.range_end = end.as_str().into();
    } else if options.prefix {
        request.range_end = prefix_end(key.as_bytes());
    }
    if options.prefix && key.is_empty() {
        request.key = from_key();
    }
    Ok(request)
}

/// Prints a result and runs the command for each event. Returns `None` when the watcher has ended.
pub async fn show_watched(
    invocation: &Invocation,
    format: Format,
    exec: &[String],
    watched: Watched,
) -> Result<Option<()>, Exit> {
    let (response, ended) = match watched {
        Watched::Closed => return Ok(None),
        Watched::Response(response) => (response, false),
        Watched::Failed { response, error } => {
            invocation.eprintln(format_args!("watch was canceled ({error})"));
            if let ClientError::Status(status) = error {
                invocation.process.record_fact(|| status);
            }
            (response, true)
        }
    };
    if !ended && response.events.is_empty() && response.header.revision != 0 {
        invocation.println(format_args!("progress notify: {}", response.header.revision));
    }
    if let Some(event) = response.events.last().filter(|it| it.r#type == EventType::Delete && it.prev_kv.is_none()) {
        invocation.process.record_fact(|| Setback::BareDeletion(event.kv.key.to_lossy()));
    }
    show(invocation, format, &WatchShown(&response))?;
    invocation.process.stdout.flush().await;
    if !exec.is_empty() {
        run_for_events(invocation, exec, &response).await?;
    }
    Ok((!ended).then_some(()))
}

/// Runs the command once for each event, which is in its environment.
async fn run_for_events(invocation: &Invocation, exec: &[String], response: &WatchResponse) -> Result<(), Exit> {
    for event in &response.events {
        let kind = if event.r#type == EventType::Delete { "DELETE" } else { "PUT" };
        let mut env = invocation.process.env.clone();
        env.extend([
            ("ETCD_WATCH_REVISION".to_owned(), response.header.revision.to_string()),
            ("ETCD_WATCH_EVENT_TYPE".to_owned(), go_compat::quote(kind)),
            ("ETCD_WATCH_KEY".to_owned(), go_compat::quote_bytes(&event.kv.key)),
            ("ETCD_WATCH_VALUE".to_owned(), go_compat::quote_bytes(&event.kv.value)),
        ]);
        if let Err(reason) = run_command(invocation, exec, env).await {
            let command = go_compat::quote_list(exec);
            invocation.eprintln(format_args!("command {command} error ({})", reason.text));
            return Err(Exit::silent(code::ERROR));
        }
    }
    Ok(())
}

/// The reason why a command failed.
pub struct CommandFailure {
    /// In Go's format: `exit status 3`.
    pub text: String,
    /// The exit code, if the command ran. After a signal, Go reports -1, which a caller sees as 255.
    pub code: Option<i32>,
}

/// Runs a program without input on the same output streams, like Go's `exec.Command`.
pub async fn run_command(
    invocation: &Invocation,
    exec: &[String],
    env: SortedMap<String, String>,
) -> Result<(), CommandFailure> {
    let process = &invocation.process;
    let started = process.spawn(exec.to_vec(), env, Reader::null(), process.stdout.clone(), process.stderr.clone());
    let name = exec.first().map_or("", String::as_str);
    let child = started.map_err(|error| CommandFailure {
        text: match error {
            shell::SpawnError::NotFound => {
                format!("exec: {}: executable file not found in $PATH", go_compat::quote(name))
            }
            other => format!("fork/exec {name}: {}", other.to_string().to_lowercase()),
        },
        code: None,
    })?;
    match child.wait().await {
        ExitStatus { code: 0, .. } => Ok(()),
        ExitStatus { signal: Some(signal), .. } => {
            let text = format!("signal: {}", signal_name(signal));
            Err(CommandFailure { text, code: Some(255) })
        }
        ExitStatus { code, signal: None } => {
            Err(CommandFailure { text: format!("exit status {code}"), code: Some(code) })
        }
    }
}

fn signal_name(signal: shell::Signal) -> &'static str {
    match signal {
        shell::Signal::Hup => "hangup",
        shell::Signal::Int => "interrupt",
        shell::Signal::Quit => "quit",
        shell::Signal::Kill => "killed",
        shell::Signal::Pipe => "broken pipe",
        shell::Signal::Term => "terminated",
        shell::Signal::Cont => "continued",
        shell::Signal::Stop => "stopped (signal)",
        shell::Signal::Usr1 => "user defined signal 1",
        shell::Signal::Usr2 => "user defined signal 2",
    }
}
