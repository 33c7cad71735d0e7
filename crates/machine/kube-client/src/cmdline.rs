//! The types of [`cobra`] for the commands of a client, and the flags that choose its cluster and user.

use std::rc::Rc;

use crate::cli::Cli;
use crate::failure::Failure;
use program::transport::LocalBoxFuture;

pub use cobra::{Flag, Flags, Kind, find};

/// A running command.
pub type RunFuture = LocalBoxFuture<'static, Result<(), Failure>>;
/// The function that runs a command.
pub type Run = fn(Rc<Cli>) -> RunFuture;
/// A command with its flags and subcommands.
pub type Command = cobra::Command<Run>;
/// The command of a command line.
pub type Found = cobra::Found<Run>;

/// The flags of all commands (`genericclioptions.ConfigFlags`, and those of klog).
pub static GLOBAL_FLAGS: [Flag; 29] = [
    Flag::text("as", "user or service account to impersonate"),
    Flag::array("as-group", "group to impersonate; can be repeated"),
    Flag::text("as-uid", "UID to impersonate"),
    Flag::array("as-user-extra", "extra user fields to impersonate"),
    Flag::text("cache-dir", "cache directory").default("/root/.kube/cache").inert(),
    Flag::text("certificate-authority", "certificate file of the certificate authority"),
    Flag::text("client-certificate", "certificate file that identifies this client"),
    Flag::text("client-key", "key file that belongs to the client's certificate"),
    Flag::text("cluster", "cluster of the kubeconfig file to use"),
    Flag::text("context", "context of the kubeconfig file to use"),
    Flag::switch("disable-compression", "ask for answers that are not compressed").inert(),
    Flag::switch("insecure-skip-tls-verify", "do not check the server's certificate"),
    Flag::text("kubeconfig", "kubeconfig file to use"),
    Flag::text("kuberc", "kuberc file with preferences"),
    Flag::new("log-flush-frequency", Kind::Duration, "5s", "how often logs are written out").inert(),
    Flag::switch("match-server-version", "require the server to have this program's version").inert(),
    Flag::text("namespace", "namespace to use").short('n'),
    Flag::text("password", "password for basic authentication"),
    Flag::text("profile", "what to profile").default("none").unsupported(),
    Flag::text("profile-output", "file for the profile").default("profile.pprof").unsupported(),
    Flag::text("request-timeout", "timeout of a single request; 0 means no timeout").default("0"),
    Flag::text("server", "address of the API server").short('s'),
    Flag::text("tls-server-name", "name to expect in the server's certificate"),
    Flag::text("token", "bearer token that identifies this client"),
    Flag::text("user", "user of the kubeconfig file to use"),
    Flag::text("username", "user name for basic authentication"),
    Flag::int("v", "0", "log level").short('v'),
    Flag::list("vmodule", "log levels of single source files, as PATTERN=LEVEL").inert(),
    Flag::switch("warnings-as-errors", "exit with status 1 after a warning from the server"),
];
