//! etcdctl with version 3 of the API. Each subcommand has its own file.

mod alarm;
mod argify;
mod auth;
mod check;
mod compaction;
mod defrag;
mod del;
mod downgrade;
mod elect;
mod endpoint;
mod get;
mod global;
mod lease;
mod lock;
mod make_mirror;
mod member;
mod move_leader;
mod put;
mod role;
mod snapshot;
mod txn;
mod txn_parse;
mod user;
mod version;
mod watch;
mod watch_args;
mod watch_interactive;

use std::rc::Rc;

use shell::{Candidate, LocalBoxFuture, Process};

use crate::completion::COMPLETION;
use crate::flags::{self, Command, Flag, Kind, Tool, UsageStyle};
use crate::invocation::{code, run_tool};
use program::Environment;
use program::Release;
use program::installed;

/// Runs the program, which supports two versions of the API (etcd: etcdctl/main.go).
pub fn run(process: Process, environment: Rc<Environment>) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let stdout = process.stdout.clone();
        let Environment { transport, release, .. } = &*environment;
        let release = &installed::etcd(&process, release);
        // Since 3.6, there is only one version of the API.
        let api = process.var("ETCDCTL_API").filter(|_| !release.is_3_6());
        if let Some(value) = api.filter(|value| !matches!(*value, "" | "3")) {
            process.record_fact(|| crate::facts::OtherApi {
                value: value.to_owned(),
                fits_version_3: matches!(etcdctl(release).resolve(&process.args[1..]), flags::Resolution::Run { .. }),
            });
        }
        if release.minor() < 4 && matches!(api, None | Some("")) {
            process.notice(
                "Before release 3.4, the real etcdctl uses API version 2 by default, but in Kubarium it uses version 3; \
                 choose one with ETCDCTL_API=2 or ETCDCTL_API=3.",
            );
        }
        let code = match api {
            None | Some("" | "3") if environment.runs_moved_commands && release.is_3_6() && is_moved(&process) => {
                run_moved(process, release, transport.clone()).await
            }
            None | Some("" | "3") => run_tool(&etcdctl(release), process, transport.clone()).await,
            Some("2") => crate::v2::run(process, transport.clone(), release.version()).await,
            Some(other) => {
                process.eprint(format!("unsupported API version: {other}\n"));
                code::ERROR
            }
        };
        stdout.flush().await;
        code
    })
}

/// The last release in which `etcdctl` works on snapshot files.
const BEFORE_THE_MOVE: &str = "3.5.30";

/// Whether the command is one of those that etcd 3.6 has moved to `etcdutl`.
fn is_moved(process: &Process) -> bool {
    let version = flags::version(&Release::new(BEFORE_THE_MOVE));
    let found = cobra::Lookup { version, prefixes: false }.find(&ROOT, &process.args[1..]);
    matches!(found.path().as_str(), "etcdctl snapshot restore" | "etcdctl snapshot status")
}

/// Runs such a command anyway, because stored sessions and scripts from Kubarium's first release contain it.
async fn run_moved(process: Process, release: &Release, transport: Rc<dyn program::transport::Transport>) -> i32 {
    process.notice(
        "etcd 3.6 has moved `snapshot restore` and `snapshot status` to etcdutl: Kubarium runs them anyway, but a real \
         etcdctl fails.",
    );
    let older = etcdctl(&Release::new(BEFORE_THE_MOVE));
    crate::facts::declare(&process, &older);
    match older.resolve(&process.args[1..]) {
        flags::Resolution::Run { chain, flags } => {
            let (process, release) = (Rc::new(process), release.clone());
            crate::invocation::run_command(crate::invocation::Invocation { process, transport, flags, release, chain })
                .await
        }
        _ => run_tool(&older, process, transport).await,
    }
}

/// Completes the words of a command line.
pub fn complete(words: &[String], environment: &Environment) -> Vec<Candidate> {
    flags::complete(&etcdctl(&environment.release), words)
}

/// The program of a release.
pub fn etcdctl(release: &Release) -> Tool {
    Tool { root: &ROOT, style: UsageStyle::Etcdctl, release: release.clone() }
}

static ROOT: Command = Command::group(
    "etcdctl",
    "",
    "Reads, writes and runs an etcd cluster from the command line.",
    &[
        &get::GET,
        &put::PUT,
        &del::DEL,
        &txn::TXN,
        &compaction::COMPACTION,
        &alarm::ALARM,
        &defrag::DEFRAG,
        &endpoint::ENDPOINT,
        &move_leader::MOVE_LEADER,
        &watch::WATCH,
        &version::VERSION_COMMAND,
        &lease::LEASE,
        &member::MEMBER,
        &snapshot::SNAPSHOT,
        &make_mirror::MAKE_MIRROR,
        &lock::LOCK,
        &elect::ELECT,
        &auth::AUTH,
        &user::USER,
        &role::ROLE,
        &check::CHECK,
        &downgrade::DOWNGRADE,
        &COMPLETION,
        &flags::HELP,
    ],
)
.persistent(&GLOBAL_FLAGS);

/// The flags of all subcommands (etcd: etcdctl/ctlv3/ctl.go).
static GLOBAL_FLAGS: [Flag; 20] = [
    Flag::list("endpoints", "where to reach the members, separated by commas").default("127.0.0.1:2379"),
    Flag::switch("debug", "say what the client does on standard error"),
    Flag::text("write-out", "output format: fields, json, protobuf, simple or table").default("simple").short('w'),
    Flag::switch("hex", "write keys and values as hexadecimal escapes"),
    Flag::new("dial-timeout", Kind::Duration, "2s", "how long logging in may take"),
    Flag::new("command-timeout", Kind::Duration, "5s", "how long a short command may take, once connected"),
    Flag::new("keepalive-time", Kind::Duration, "2s", "silence after which a connection is probed").inert(),
    Flag::new("keepalive-timeout", Kind::Duration, "6s", "how long a probe waits before the connection is given up")
        .inert(),
    Flag::new("max-request-bytes", Kind::Int, "0", "largest request that the client sends; 0 is 2 MiB").since(3, 6),
    Flag::new("max-recv-bytes", Kind::Int, "0", "largest answer that the client takes; 0 is no limit")
        .inert()
        .since(3, 6),
    Flag::new("insecure-transport", Kind::Bool, "true", "allow connections without encryption"),
    Flag::new("insecure-discovery", Kind::Bool, "true", "take discovered endpoints without encryption too"),
    Flag::switch("insecure-skip-tls-verify", "do not check the server's certificate (for experiments only)"),
    Flag::text("cert", "certificate file that identifies this client"),
    Flag::text("key", "key file that belongs to --cert"),
    Flag::text("cacert", "file of authorities whose server certificates are trusted"),
    Flag::text("user", "user[:password] to log in as; asks for a password that is not given"),
    Flag::text("password", "password to log in with, when --user holds none"),
    Flag::text("discovery-srv", "domain whose SRV records name the endpoints").short('d'),
    Flag::text("discovery-srv-name", "service name to ask the SRV records for"),
];
