//! `kubeadm token`: bootstrap tokens, which are Secrets in `kube-system` (`cmd/kubeadm/app/cmd/token.go`).

mod create;
mod delete;
mod generate;
mod list;
mod secret;

use kube_client::cli::Cli;
use kube_client::cmdline::{Command, Flag};

pub use create::{hash_of_content, join_command};
pub use secret::{Token, generate};

pub static TOKEN: Command = Command::group(
    "token",
    "",
    "Manage bootstrap tokens",
    &[&create::CREATE, &delete::DELETE, &generate::GENERATE, &list::LIST],
)
.long(
    "A bootstrap token lets a node that is about to join trust the cluster, and the cluster trust the node for as long as
it takes to ask for a certificate.

It is a Secret of the type \"bootstrap.kubernetes.io/token\" in the namespace kube-system. A token has the form
\"[a-z0-9]{6}.[a-z0-9]{16}\": the first part is its public ID, the second is secret. The Secret is called
\"bootstrap-token-(token-id)\".",
);

/// The path of the Secrets.
const SECRETS: &str = "/api/v1/namespaces/kube-system/secrets";

/// `--dry-run` for a subcommand that changes nothing.
static UNREAD_DRY_RUN: [Flag; 1] = [Flag::switch("dry-run", "don't apply any changes").inert()];

/// The query of a write, which keeps the server from storing it with `--dry-run`.
fn dry_run_query(cli: &Cli) -> &'static str {
    if cli.flags.bool("dry-run") { "?dryRun=All" } else { "" }
}
