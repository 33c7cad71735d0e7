//! `kubectl apply --prune` (`k8s.io/kubectl/pkg/cmd/apply/prune.go`, `pkg/util/prune/prune.go`).

use json::{Value, json};

use crate::builder::{Info, Wanted, list, of_list};
use crate::cli::Cli;
use crate::client::Body;
use crate::failure::Failure;
use crate::generate::{DryRun, LAST_APPLIED};

/// The default kinds.
const KINDS: [&str; 16] = [
    "v1/ConfigMap",
    "v1/Endpoints",
    "v1/PersistentVolumeClaim",
    "v1/Pod",
    "v1/ReplicationController",
    "v1/Secret",
    "v1/Service",
    "batch/v1/Job",
    "batch/v1/CronJob",
    "networking.k8s.io/v1/Ingress",
    "apps/v1/DaemonSet",
    "apps/v1/Deployment",
    "apps/v1/ReplicaSet",
    "apps/v1/StatefulSet",
    "v1/Namespace",
    "v1/PersistentVolume",
];

/// The namespaces and objects of an apply. Only these namespaces are pruned.
#[derive(Default)]
pub struct Visited {
    uids: Vec<String>,
    namespaces: Vec<String>,
}

impl Visited {
    /// Includes the namespace of the flag, if there is one.
    ///
    /// # Errors
    /// The configuration is invalid.
    pub fn of(cli: &Cli) -> Result<Self, Failure> {
        let namespaces = if cli.explicit_namespace() { vec![cli.namespace()?] } else { Vec::new() };
        Ok(Self { uids: Vec::new(), namespaces })
    }

    pub fn add(&mut self, namespace: &str, object: &Value) {
        self.uids.push(object["metadata"]["uid"].text().to_owned());
        if !namespace.is_empty() && !self.namespaces.iter().any(|known| known == namespace) {
            self.namespaces.push(namespace.to_owned());
        }
    }
}

/// Deletes objects that were applied before but are no longer in any file.
///
/// # Errors
/// The server's error.
pub async fn prune(cli: &Cli, dry: DryRun, visited: &Visited) -> Result<(), Failure> {
    for info in left(cli, visited).await? {
        if dry.is_sent() {
            let options = json!({"kind": "DeleteOptions", "apiVersion": "v1", "propagationPolicy": "Background"});
            cli.client().await?.send("DELETE", &info.path(), Body::Json(&options)).await?;
        }
        cli.println(format_args!("{} pruned{}", info.title(), dry.note()));
    }
    Ok(())
}

/// Finds objects that were applied before but are no longer in any file.
///
/// # Errors
/// The server's error.
pub async fn left(cli: &Cli, visited: &Visited) -> Result<Vec<Info>, Failure> {
    let words = "Deprecated: kubectl apply will no longer prune non-namespaced resources by default when used with the \
                 --namespace flag in a future release. To preserve the current behaviour, list the resources you want \
                 to target explicitly in the --prune-allowlist flag.";
    let mut kinds = cli.flags.list("prune-allowlist");
    if kinds.is_empty() {
        cli.eprintln(format_args!("{} prune.go:71] {words}", cli.klog('W')));
        kinds = KINDS.map(str::to_owned).to_vec();
    }
    let discovery = cli.discovery().await?;
    let client = cli.client().await?;
    let mut resources = Vec::new();
    for text in kinds {
        let (version, kind) = text.rsplit_once('/').unwrap_or(("", &text));
        let version = version.trim_start_matches("core/");
        match discovery.of_kind(version, kind).await? {
            Some(resource) => resources.push(resource),
            None => return Err(Failure::plain(format!("no matches for kind \"{kind}\" in version \"{version}\""))),
        }
    }
    let wanted = Wanted { label_selector: cli.flags.text("selector").to_owned(), ..Wanted::default() };
    // Cluster-scoped objects are last.
    let places = visited.namespaces.iter().map(String::as_str).chain([""]);
    let mut all = Vec::new();
    for namespace in places {
        for resource in resources.iter().filter(|resource| resource.namespaced != namespace.is_empty()) {
            let found = list(&client, resource, namespace, &wanted, "application/json", &[]).await?;
            all.extend(of_list(resource, found).into_iter().filter(|info| {
                let metadata = &info.object["metadata"];
                metadata["annotations"][LAST_APPLIED].is_string()
                    && !visited.uids.iter().any(|uid| metadata["uid"] == uid.as_str())
            }));
        }
    }
    Ok(all)
}
