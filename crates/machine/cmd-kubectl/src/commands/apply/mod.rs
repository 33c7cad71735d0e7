//! `kubectl apply` (`k8s.io/kubectl/pkg/cmd/apply`).

pub mod diff;
pub mod last_applied;
mod prune;

use json::{Value, json};

use crate::builder::Info;
use crate::change::{self, JSON, MERGE, STRATEGIC, record, remove, write};
use crate::cli::Cli;
use crate::client::{Body, Resource};
use crate::cmdline::{Command, Flag, Kind};
use crate::failure::Failure;
use crate::generate::{DRY_RUN, DryRun, FILES, LAST_APPLIED, PRINT, RECORD, annotate, applied};
use crate::manifest;
use crate::merge;
use crate::print::Format;
use go_compat::go_json::Order;

static FLAGS: [Flag; 16] = [
    Flag::switch("all", "with --prune: every object of the allowed kinds"),
    Flag::text("cascade", "with --prune: deletion of dependents: background, orphan or foreground")
        .default("background")
        .bare("background")
        .unsupported(),
    Flag::text("field-manager", "name of the manager that owns the fields").default("kubectl-client-side-apply"),
    Flag::switch("force", "delete and recreate objects that cannot be updated"),
    Flag::switch("force-conflicts", "with --server-side: take fields over from others"),
    Flag::int("grace-period", "-1", "with --force: grace period in seconds"),
    Flag::switch("overwrite", "resolve conflicts in favour of the file").default("true").unsupported(),
    Flag::switch("prune", "delete objects that were applied before and are no longer in the files"),
    Flag::array("prune-allowlist", "with --prune: kinds to look at, as GROUP/VERSION/KIND"),
    Flag::text("selector", "label selector").short('l'),
    Flag::switch("server-side", "let the server merge"),
    Flag::text("subresource", "part of the object to apply to"),
    Flag::new("timeout", Kind::Duration, "0s", "with --force or --prune: how long to wait"),
    Flag::switch("openapi-patch", "merge by the server's own schema").inert().default("true"),
    Flag::text("validate", "strict, warn or ignore: how to handle unknown fields").default("strict").bare("strict"),
    Flag::switch("wait", "wait until deleted objects are gone"),
];

pub static APPLY: Command = Command::leaf(
    "apply",
    "(-f FILENAME | -k DIRECTORY)",
    "Create or update objects from files",
    &[&FLAGS, &FILES, &DRY_RUN, &PRINT, &RECORD],
    |cli| Box::pin(async move { apply(&cli).await }),
)
.long(
    "Create or update objects from files.\n\n An annotation stores the applied configuration. If you remove a field from \
     the file, the next apply removes it from the object.",
)
.examples(&[
    ("From a file", "kubectl apply -f ./web.yaml"),
    ("From standard input", "cat web.yaml | kubectl apply -f -"),
])
.children(&[&last_applied::EDIT_LAST_APPLIED, &last_applied::SET_LAST_APPLIED, &last_applied::VIEW_LAST_APPLIED]);

pub(super) use diff::DIFF;
use prune::Visited;

const CONFLICT_HELP: &str = "
Please review the fields above--they currently have other managers. Here
are the ways you can resolve this warning:
* If you intend to manage all of these fields, please re-run the apply
  command with the `--force-conflicts` flag.
* If you do not intend to manage all of the fields, please edit your
  manifest to remove references to the fields that should keep their
  current managers.
* You may co-own fields by updating your manifest to match the existing
  value; in this case, you'll become the manager if the other manager(s)
  stop managing the field (remove it from their configuration).
See https://kubernetes.io/docs/reference/using-api/server-side-apply/#conflicts";

/// The content type of server-side apply.
const SERVER_SIDE: &str = "application/apply-patch+yaml";

/// The field manager.
const MANAGER: &str = "kubectl-client-side-apply";

/// The result for an object.
struct Outcome {
    object: Value,
    done: &'static str,
}

async fn apply(cli: &Cli) -> Result<(), Failure> {
    let flags = &cli.flags;
    let files = flags.list("filename");
    if !cli.args().is_empty() {
        return Err(cli.usage(format_args!("Unexpected args: [{}]", cli.args().join(" "))));
    }
    if files.is_empty() && flags.text("kustomize").is_empty() {
        return Err(Failure::plain("must specify one of -f and -k"));
    }
    let dry = DryRun::of(cli)?;
    let format = Format::of(cli)?;
    check(cli, dry)?;
    let (infos, mut failures) = manifest::described(cli, flags.text("selector")).await?;
    if infos.is_empty() && failures.is_empty() {
        return Err(Failure::plain("no objects passed to apply"));
    }
    let (mut shown, mut visited) = (Vec::new(), Visited::of(cli)?);
    for Info { resource, namespace, mut object, source, .. } in infos {
        record(cli, &mut object);
        let one = One { cli, dry, resource: &resource, namespace: &namespace, source: &source };
        let outcome =
            if flags.bool("server-side") { one.server_side(object).await } else { one.client_side(object).await };
        match outcome {
            Ok(Outcome { object, done }) => {
                visited.add(&namespace, &object);
                if format.is_human() {
                    let name = object["metadata"]["name"].text();
                    cli.println(format_args!("{}/{name} {done}{}", resource.titled(), dry.note()));
                } else {
                    shown.push(object);
                }
            }
            Err(failure @ Failure::Url { .. }) => return Err(failure),
            Err(failure) => failures.push(failure),
        }
    }
    if !format.is_human() && !shown.is_empty() {
        let object = match shown.len() {
            1 => shown.remove(0),
            _ => json!({"apiVersion": "v1", "items": shown, "kind": "List", "metadata": {}}),
        };
        let text = format.object(cli, &object, Order::Sorted)?;
        cli.print(text);
    }
    Failure::all(failures)?;
    if flags.bool("prune") {
        prune::prune(cli, dry, &visited).await?;
    }
    Ok(())
}

fn check(cli: &Cli, dry: DryRun) -> Result<(), Failure> {
    let flags = &cli.flags;
    let wrong = match () {
        () if flags.bool("force-conflicts") && !flags.bool("server-side") => {
            Some("--force-conflicts only works with --server-side")
        }
        () if dry == DryRun::Client && flags.bool("server-side") => {
            Some("--dry-run=client doesn't work with --server-side (did you mean --dry-run=server instead?)")
        }
        () if flags.bool("force") && flags.bool("server-side") => Some("--force cannot be used with --server-side"),
        () if dry == DryRun::Server && flags.bool("force") => Some("--dry-run=server cannot be used with --force"),
        () if flags.bool("all") && flags.changed("selector") => {
            Some("cannot set --all and --selector at the same time")
        }
        () if flags.bool("prune") && !flags.bool("all") && !flags.changed("selector") => Some(
            "all resources selected for prune without explicitly passing --all. To prune all resources, pass the --all flag. If you did not mean to prune all resources, specify a label selector",
        ),
        () => None,
    };
    wrong.map_or(Ok(()), |words| Err(Failure::plain(words)))
}

/// An object to apply.
struct One<'a> {
    cli: &'a Cli,
    dry: DryRun,
    resource: &'a Resource,
    namespace: &'a str,
    source: &'a str,
}

impl One<'_> {
    fn name(&self, object: &Value) -> Result<String, Failure> {
        match object["metadata"]["name"].text() {
            "" => match object["metadata"]["generateName"].text() {
                "" => Err(Failure::plain("resource name may not be empty")),
                prefix => Err(Failure::plain(format!("from {prefix}: cannot use generate name with apply"))),
            },
            name => Ok(name.to_owned()),
        }
    }

    /// The start of the error when an object cannot be fetched.
    fn retrieving(&self, name: &str) -> String {
        format!(
            "retrieving current configuration of:\nResource: {}, GroupVersionKind: {}\nName: {}, Namespace: {}\nfrom \
             server for:",
            go_compat::quote(&self.resource.gvr()),
            go_compat::quote(&self.resource.gvk()),
            go_compat::quote(name),
            go_compat::quote(self.namespace)
        )
    }

    async fn server_side(&self, object: Value) -> Result<Outcome, Failure> {
        let name = self.name(&object)?;
        let part = match self.cli.flags.text("subresource") {
            "" => String::new(),
            part => format!("/{part}"),
        };
        let path = format!("{}{part}", self.resource.at(self.namespace, &name));
        let text = object.to_string();
        let mut object = match change::patch(self.cli, &path, SERVER_SIDE, text.clone(), "kubectl").await {
            Ok(object) => object,
            Err(failure) if failure.reason() == "Conflict" => {
                return Err(Failure::plain(format!("{}{CONFLICT_HELP}", failure.text())));
            }
            Err(failure) => return Err(failure),
        };
        if self.dry == DryRun::No && part.is_empty() && self.migrate(&path, &object).await? {
            object = change::patch(self.cli, &path, SERVER_SIDE, text, "kubectl").await?;
        }
        Ok(Outcome { object, done: "serverside-applied" })
    }

    /// Transfers the fields of client-side apply to server-side apply, which then removes those that are no longer in
    /// the file (`migrateToSSAIfNecessary`). Returns whether there were any.
    async fn migrate(&self, path: &str, object: &Value) -> Result<bool, Failure> {
        let flags = &self.cli.flags;
        let manager = if flags.changed("field-manager") { flags.text("field-manager") } else { "kubectl" };
        let Some(mut managers) = migrated(object, manager) else { return Ok(false) };
        let metadata = &object["metadata"];
        let mut version = metadata["resourceVersion"].clone();
        if manager == "kubectl" {
            // The annotation is kept for clients that continue with client-side apply. For other managers, the server
            // does not update it, so it is removed.
            let kept = json!({"apiVersion": object["apiVersion"], "kind": object["kind"], "metadata": {
                "name": metadata["name"], "annotations": {LAST_APPLIED: metadata["annotations"][LAST_APPLIED]}}});
            let own = format!("{path}?fieldManager=kubectl-last-applied");
            let client = self.cli.client().await?;
            let mut kept = client.send("PATCH", &own, Body::Patch(SERVER_SIDE, kept.to_string())).await?;
            managers = migrated(&kept, manager).unwrap_or(managers);
            version = kept["metadata"]["resourceVersion"].take();
        }
        let replace =
            |field: &str, value: Value| json!({"op": "replace", "path": format!("/metadata/{field}"), "value": value});
        let patch = json!([replace("managedFields", managers), replace("resourceVersion", version)]);
        change::patch(self.cli, path, JSON, patch.to_string(), "kubectl").await?;
        Ok(true)
    }

    async fn client_side(&self, object: Value) -> Result<Outcome, Failure> {
        let client = self.cli.client().await?;
        let name = self.name(&object).map_err(|failure| match object["metadata"]["generateName"].is_string() {
            true => failure,
            false => failure.while_doing(&self.retrieving(""), self.source),
        })?;
        let mut modified = object;
        let text = applied(&modified);
        annotate(&mut modified, LAST_APPLIED, &text);
        let path = self.resource.at(self.namespace, &name);
        let current = match client.get(&path).await {
            Ok(current) => current,
            Err(failure) if failure.is_not_found() => {
                without_nulls(&mut modified);
                let done = "created";
                if !self.dry.is_sent() {
                    return Ok(Outcome { object: modified, done });
                }
                let made = self.create(&modified).await;
                let object = made.map_err(|failure| failure.while_doing("creating", self.source))?;
                return Ok(Outcome { object, done });
            }
            Err(failure) => return Err(failure.while_doing(&self.retrieving(&name), self.source)),
        };
        let remembered = current["metadata"]["annotations"][LAST_APPLIED].as_str();
        if remembered.is_none() {
            self.cli.eprintln(format_args!(
                "Warning: resource {}/{name} is missing the {LAST_APPLIED} annotation which is required by kubectl \
                 apply. kubectl apply should only be used on resources created declaratively by either kubectl create \
                 --save-config or kubectl apply. The missing annotation will be patched automatically.",
                self.resource.plural
            ));
        }
        let patch = self.difference(&modified, &current);
        if patch == json!({}) {
            return Ok(Outcome { object: current, done: "unchanged" });
        }
        if self.dry.is_sent() {
            self.check_kind(&modified, &current, &patch)
                .map_err(|failure| failure.while_doing(&self.applying("", &modified), self.source))?;
        }
        let before = current.clone();
        let object = match self.patched(&path, current, &patch).await {
            Err(failure) if self.cli.flags.bool("force") && matches!(failure.reason(), "Conflict" | "Invalid") => {
                remove(self.cli, &path, self.cli.flags.int("grace-period")).await?;
                match self.create(&modified).await {
                    Ok(made) => made,
                    Err(failure) => {
                        // Restores the previous object.
                        self.create(&before).await?;
                        return Err(failure.while_doing("creating", self.source));
                    }
                }
            }
            patched => patched?,
        };
        if self.cli.flags.text("output").is_empty() && !object["metadata"]["deletionTimestamp"].is_null() {
            self.cli.eprintln(format_args!(
                "Warning: Detected changes to resource {name} which is currently being deleted."
            ));
        }
        Ok(Outcome { object, done: "configured" })
    }

    async fn create(&self, object: &Value) -> Result<Value, Failure> {
        write(self.cli, "POST", &self.resource.path(self.namespace), MANAGER, Body::Json(object)).await
    }

    /// The patch for an object, with the last applied configuration taken into account.
    fn difference(&self, wanted: &Value, live: &Value) -> Value {
        let remembered = live["metadata"]["annotations"][LAST_APPLIED].as_str();
        let original = remembered.and_then(|text| json::from_str(text).ok()).unwrap_or_default();
        merge::three_way(&original, wanted, live, self.resource.merges_by_key())
    }

    /// The content type and text of a patch.
    fn patch(&self, patch: &Value) -> (&'static str, String) {
        let kind = if self.resource.merges_by_key() { STRATEGIC } else { MERGE };
        (kind, go_compat::go_json::compact(patch))
    }

    async fn patched(&self, path: &str, current: Value, patch: &Value) -> Result<Value, Failure> {
        let keyed = self.resource.merges_by_key();
        if !self.dry.is_sent() {
            return match keyed {
                true => merge::strategic(current, patch).map_err(Failure::plain),
                false => Ok(merge::merge(current, patch)),
            };
        }
        let (kind, text) = self.patch(patch);
        match change::patch(self.cli, path, kind, text.clone(), MANAGER).await {
            Ok(object) => Ok(object),
            Err(failure @ Failure::Url { .. }) => Err(failure),
            Err(failure) => {
                let about = self.applying(&text, &current);
                Err(failure.while_doing("patching", self.source).while_doing(&about, self.source))
            }
        }
    }

    /// The action in the error of a patch for an object.
    fn applying(&self, patch: &str, object: &Value) -> String {
        format!(
            "applying patch:\n{patch}\nto:\nResource: {}, GroupVersionKind: {}\nName: {}, Namespace: {}\nfor:",
            go_compat::quote(&self.resource.gvr()),
            go_compat::quote(&self.resource.gvk().replace(&*self.resource.kind, object["kind"].text())),
            go_compat::quote(object["metadata"]["name"].text()),
            go_compat::quote(self.namespace)
        )
    }

    /// Refuses a patch that changes the kind, as that of a manifest with `kind: deployment` does.
    fn check_kind(&self, wanted: &Value, live: &Value, patch: &Value) -> Result<(), Failure> {
        if wanted["kind"] == live["kind"] {
            return Ok(());
        }

        let message = format!(
            "creating patch with:\noriginal:\n{}\nmodified:\n{}\n\ncurrent:\n{}\n\nfor:: precondition failed for: {}",
            live["metadata"]["annotations"][LAST_APPLIED].text(),
            go_compat::go_json::compact(wanted),
            go_compat::go_json::compact(live),
            as_in_go(patch)
        );
        Err(Failure::plain(message).while_doing("patching", self.source))
    }
}

/// A value as Go's `%v` prints it.
fn as_in_go(value: &Value) -> String {
    match value {
        Value::Null => "<nil>".to_owned(),
        Value::String(_) => value.text().to_owned(),
        Value::Array(items) => format!("[{}]", items.iter().map(as_in_go).collect::<Vec<_>>().join(" ")),
        Value::Object(fields) => {
            let mut pairs: Vec<String> = fields.iter().map(|(name, it)| format!("{name}:{}", as_in_go(it))).collect();
            pairs.sort();
            format!("map[{}]", pairs.join(" "))
        }
        _ => value.to_string(),
    }
}

/// The managers of an object after the fields of client-side apply are transferred to `manager`; `None` if there are none
/// (`k8s.io/client-go/util/csaupgrade`).
fn migrated(object: &Value, manager: &str) -> Option<Value> {
    let annotation = format!("f:{LAST_APPLIED}");
    let is_client_side = |entry: &Value| {
        entry["operation"] == "Update" && entry["fieldsV1"]["f:metadata"]["f:annotations"][&annotation].is_object()
    };
    let all = object["metadata"]["managedFields"].as_array()?;
    let (mut old, mut others): (Vec<Value>, Vec<Value>) = all.iter().cloned().partition(is_client_side);
    let is_own = |entry: &Value| entry["manager"] == manager && entry["operation"] == "Apply";
    let mut own = match others.iter().position(is_own) {
        Some(at) if !old.is_empty() => others.remove(at),
        _ => old.pop()?,
    };
    (own["manager"], own["operation"]) = (manager.into(), "Apply".into());
    for entry in &old {
        own["fieldsV1"] = merge::merge(own["fieldsV1"].take(), &entry["fieldsV1"]);
    }
    others.push(own);
    Some(others.into())
}

fn without_nulls(value: &mut Value) {
    if let Some(fields) = value.as_object_mut() {
        fields.retain(|_, value| !value.is_null());
        fields.values_mut().for_each(without_nulls);
    }
}
