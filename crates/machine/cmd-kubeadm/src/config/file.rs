//! `kubeadm config validate` and `migrate`: check a configuration file, and convert it to the current version.

use crate::configuration::{CURRENT, Cluster, DEPRECATED, File, arguments, merge};
use crate::options;
use json::{Value, json};
use kube_client::cli::Cli;
use kube_client::cmdline::{Command, Flag};
use kube_client::failure::Failure;

static FILE: [Flag; 2] = [
    Flag::switch("allow-deprecated-api", "do not warn about a deprecated version"),
    Flag::text("config", "path of a configuration file for kubeadm"),
];
/// This release has no experimental version.
static EXPERIMENTAL: [Flag; 1] = [Flag::switch("allow-experimental-api", "allow experimental versions").inert()];
static FILES: [Flag; 2] = [
    Flag::text("old-config", "path of the file to convert"),
    Flag::text("new-config", "path for the result instead of standard output"),
];

pub static VALIDATE: Command = Command::leaf(
    "validate",
    "[flags]",
    "Check a file with a configuration for kubeadm",
    &[&FILE, &EXPERIMENTAL, &options::UNREAD_KUBECONFIG],
    |cli| {
        Box::pin(async move {
            let content = text(&cli, "config")?;
            match cli.flags.bool("allow-deprecated-api") {
                true => File::parse(&content).map_err(Failure::plain)?,
                false => File::read(&cli, &content)?,
            };
            cli.println("ok");
            Ok(())
        })
    },
);

pub static MIGRATE: Command = Command::leaf(
    "migrate",
    "[flags]",
    "Convert a configuration to kubeadm's current version",
    &[&FILES, &EXPERIMENTAL, &options::UNREAD_KUBECONFIG],
    |cli| {
        Box::pin(async move {
            let old = text(&cli, "old-config")?;
            File::parse(&old).map_err(Failure::plain)?;
            let documents = yaml::documents(&old).map_err(Failure::plain)?.into_iter().filter(|one| !one.is_null());
            let text = documents.map(|one| yaml::write(&migrated(one))).collect::<Vec<_>>().join("---\n");
            match cli.flags.text("new-config") {
                "" => cli.print(text),
                path => cli
                    .process
                    .fs()
                    .write(&cli.process.path(path), text)
                    .map_err(|why| Failure::plain(format!("open {path}: {why}")))?,
            }
            Ok(())
        })
    },
);

/// The content of the file in a flag.
fn text(cli: &Cli, flag: &str) -> Result<String, Failure> {
    let path = cli.flags.text(flag);
    if path.is_empty() {
        return Err(Failure::plain(format!("the --{flag} flag is mandatory")));
    }
    let content = cli.process.fs().read(&cli.process.path(path));
    let content = content.map_err(|_| Failure::plain(format!("open {path}: no such file or directory")))?;
    Ok(String::from_utf8_lossy(&content).into_owned())
}

/// A document of the current version. Since `v1beta4`, arguments are lists.
fn migrated(mut document: Value) -> Value {
    if document["apiVersion"] == DEPRECATED {
        document["apiVersion"] = CURRENT.into();
    }
    for place in ["/apiServer", "/controllerManager", "/scheduler", "/etcd/local", "/nodeRegistration"] {
        let key = if place == "/nodeRegistration" { "kubeletExtraArgs" } else { "extraArgs" };
        let Some(given) = document.pointer_mut(place).and_then(|component| component.get_mut(key)) else { continue };
        let all = arguments(&json!({ "extraArgs": given }));
        *given = all.into_iter().map(|(name, value)| json!({ "name": name, "value": value })).collect();
    }
    if document["kind"] == "ClusterConfiguration" {
        let version = document["kubernetesVersion"].as_str().unwrap_or(crate::VERSION).to_owned();
        let own = Cluster { version: &version, endpoint: "", pod_subnet: "", service_subnet: "10.96.0.0/12" }.text();
        let mut whole = yaml::documents(&own).ok().and_then(|all| all.into_iter().next()).unwrap_or_default();
        merge(&mut whole, &document);
        return whole;
    }
    document
}
