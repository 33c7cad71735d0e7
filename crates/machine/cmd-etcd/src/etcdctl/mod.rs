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
mod migrate;
mod move_leader;
mod options;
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
use crate::flags::{self, Command, CommandGroup, Flag, Kind, Tool, UsageStyle, releases_with};
use crate::invocation::{Invocation, code, run_command, run_tool};
use program::Environment;
use program::installed;
use program::{Feature, Release};

/// Runs the program, which supports two versions of the API (etcd: etcdctl/main.go).
pub fn run(process: Process, environment: Rc<Environment>) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let stdout = process.stdout.clone();
        let Environment { transport, release, .. } = &*environment;
        let release = &installed::etcd(&process, release);
        let api = chosen_api(&process, release);
        if let Some(value) = api.filter(|value| *value != "3") {
            process.record_fact(|| crate::facts::OtherApi {
                value: value.to_owned(),
                is_default: process.var("ETCDCTL_API").is_none_or(str::is_empty),
                fits_version_3: matches!(etcdctl(release).resolve(&process.args[1..]), flags::Resolution::Run { .. }),
            });
        }
        if let Some(notice) = release.notice() {
            process.notice(notice);
        }
        let code = match api {
            None | Some("" | "3")
                if environment.runs_moved_commands && !release.has(Feature::OfflineEtcdctl) && is_moved(&process) =>
            {
                run_moved(process, release, &environment).await
            }
            None | Some("" | "3") => run_tool(&etcdctl(release), process, &environment).await,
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

/// The version of the API that `ETCDCTL_API` or the release chooses; `None` if neither names one.
fn chosen_api<'a>(process: &'a Process, release: &Release) -> Option<&'a str> {
    let variable = process.var("ETCDCTL_API").filter(|value| !value.is_empty() && release.has(Feature::ApiV2));
    variable.or(release.has(Feature::ApiV2ByDefault).then_some("2"))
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
async fn run_moved(process: Process, release: &Release, environment: &Environment) -> i32 {
    process.notice(
        "etcd 3.6 has moved `snapshot restore` and `snapshot status` to etcdutl: Kubarium runs them anyway, but a real \
         etcdctl fails.",
    );
    let older = etcdctl(&Release::new(BEFORE_THE_MOVE));
    crate::facts::declare(&process, &older);
    match older.resolve(&process.args[1..]) {
        flags::Resolution::Run { chain, flags } => {
            let (process, release) = (Rc::new(process), release.clone());
            let (transport, revision) = (environment.transport.clone(), environment.revision);
            run_command(Invocation { process, transport, flags, release, revision, chain }).await
        }
        _ => run_tool(&older, process, environment).await,
    }
}

/// Completes the words of a command line.
pub fn complete(words: &[String], environment: &Environment) -> Vec<Candidate> {
    flags::complete(&etcdctl(&environment.release), words)
}

/// The program of a release.
pub fn etcdctl(release: &Release) -> Tool {
    let style = if release.has(Feature::OptionsCommand) { UsageStyle::Grouped(&GROUPS) } else { UsageStyle::Etcdctl };
    Tool { root: &ROOT, style, release: release.clone() }
}

/// The groups of commands in the help (etcd: etcdctl/ctlv3/command/groups.go).
static GROUPS: [CommandGroup; 5] = [
    ("Key-value commands", "compaction del get lease put txn watch"),
    ("Cluster maintenance commands", "alarm defrag downgrade endpoint member move-leader snapshot"),
    ("Concurrency commands", "elect lock"),
    ("Authentication commands", "auth role user"),
    ("Utility commands", "check completion help make-mirror options version"),
];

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
        &migrate::MIGRATE,
        &lock::LOCK,
        &elect::ELECT,
        &auth::AUTH,
        &user::USER,
        &role::ROLE,
        &check::CHECK,
        &downgrade::DOWNGRADE,
        &options::OPTIONS,
        &COMPLETION,
        &flags::HELP,
    ],
)
.persistent(&GLOBAL_FLAGS);

/// The flags of all subcommands (etcd: etcdctl/ctlv3/ctl.go).
static GLOBAL_FLAGS: [Flag; 21] = [
    Flag::list("endpoints", "where to reach the members, separated by commas").default("127.0.0.1:2379"),
    Flag::switch("debug", "say what the client does on standard error"),
    Flag::text("write-out", "output format: fields, json, protobuf, simple or table").default("simple").short('w'),
    Flag::switch("hex", "write keys and values as hexadecimal escapes"),
    Flag::new("dial-timeout", Kind::Duration, "2s", "how long logging in may take"),
    Flag::new("command-timeout", Kind::Duration, "5s", "how long a short command may take, once connected"),
    Flag::new("keepalive-time", Kind::Duration, "2s", "silence after which a connection is probed").inert(),
    Flag::new("keepalive-timeout", Kind::Duration, "6s", "how long a probe waits before the connection is given up")
        .inert(),
    Flag::new("max-request-bytes", Kind::Int, "0", "largest request that the client sends; 0 is 2 MiB")
        .only_in(releases_with(Feature::MessageLimits)),
    Flag::new("max-recv-bytes", Kind::Int, "0", "largest answer that the client takes; 0 is no limit")
        .only_in(releases_with(Feature::MessageLimits)),
    Flag::new("insecure-transport", Kind::Bool, "true", "allow connections without encryption"),
    Flag::new("insecure-discovery", Kind::Bool, "true", "take discovered endpoints without encryption too"),
    Flag::switch("insecure-skip-tls-verify", "do not check the server's certificate (for experiments only)"),
    Flag::text("cert", "certificate file that identifies this client"),
    Flag::text("key", "key file that belongs to --cert"),
    Flag::text("cacert", "file of authorities whose server certificates are trusted"),
    Flag::text("auth-jwt-token", "token to send instead of logging in with --user")
        .only_in(releases_with(Feature::TokenFlag)),
    Flag::text("user", "user[:password] to log in as; asks for a password that is not given"),
    Flag::text("password", "password to log in with, when --user holds none")
        .only_in(releases_with(Feature::PasswordFlags)),
    Flag::text("discovery-srv", "domain whose SRV records name the endpoints").short('d'),
    Flag::text("discovery-srv-name", "service name to ask the SRV records for")
        .only_in(releases_with(Feature::DiscoverySrvName)),
];
