//! `kubectl auth reconcile` (`k8s.io/kubectl/pkg/cmd/auth`, `k8s.io/component-helpers/auth/rbac/reconciliation`).

use json::{Value, json};

use crate::builder::Info;
use crate::change::write;
use crate::cli::Cli;
use crate::client::Body;
use crate::cmdline::{Command, Flag};
use crate::commands::rules;
use crate::failure::Failure;
use crate::generate::{DRY_RUN, DryRun, FILES, PRINT, known};
use crate::manifest;
use crate::print::report;

static RECONCILE_FLAGS: [Flag; 2] = [
    Flag::switch("remove-extra-permissions", "remove permissions that the file does not contain"),
    Flag::switch("remove-extra-subjects", "remove subjects that the file does not contain"),
];

pub static RECONCILE: Command = Command::leaf(
    "reconcile",
    "-f FILENAME",
    "Update roles and bindings from files",
    &[&RECONCILE_FLAGS, &FILES, &DRY_RUN, &PRINT],
    |cli| crate::extras::run(cli, |extras| extras.reconcile),
);

const MANAGER: &str = "kubectl";
/// With the value `false`, this annotation protects an object.
const AUTOUPDATE: &str = "rbac.authorization.kubernetes.io/autoupdate";

#[derive(Clone, Copy, PartialEq)]
enum Operation {
    None,
    Create,
    Update,
    /// The role of a binding cannot be changed.
    Recreate,
}

/// What an object needs.
struct Plan {
    operation: Operation,
    object: Value,
    /// The rules or subjects that it gets.
    added: Vec<Value>,
    /// Those that it loses.
    removed: Vec<Value>,
}

pub async fn reconcile(cli: &Cli) -> Result<(), Failure> {
    if cli.flags.list("filename").is_empty() && cli.flags.text("kustomize").is_empty() {
        return Err(Failure::plain("must specify one of -f and -k"));
    }
    if !cli.args().is_empty() {
        return Err(Failure::plain("no arguments are allowed"));
    }
    let dry_run = DryRun::of(cli)?;
    if dry_run == DryRun::Server {
        return Err(Failure::plain("--dry-run=server for command reconcile is not supported yet"));
    }

    let (infos, mut failures) = manifest::described(cli, "").await?;
    for info in infos.iter().filter(|info| info.resource.group == "rbac.authorization.k8s.io") {
        if let Err(failure) = reconcile_object(cli, info, dry_run).await {
            failures.push(failure);
        }
    }
    Failure::all(failures)
}

async fn reconcile_object(cli: &Cli, info: &Info, dry_run: DryRun) -> Result<(), Failure> {
    let resource = &info.resource;
    if resource.version != "v1" {
        let kind = format_args!("*{}.{}", resource.version, resource.kind);
        return Err(Failure::plain(format!("only rbac.authorization.k8s.io/v1 is supported: not {kind}")));
    }

    let existing = match cli.client().await?.get(&info.path()).await {
        Err(failure) if failure.is_not_found() => Value::Null,
        found => found?,
    };
    let is_protected = existing["metadata"]["annotations"][AUTOUPDATE] == "false";
    let (field, removes_extra) = match resource.kind.ends_with("Binding") {
        true => ("subjects", cli.flags.bool("remove-extra-subjects")),
        false => ("rules", cli.flags.bool("remove-extra-permissions")),
    };

    let mut plan = plan(&existing, &info.object, field, removes_extra);
    if dry_run.is_sent() && !is_protected && plan.operation != Operation::None {
        plan.object = store(cli, info, &plan).await?;
    }

    report(cli, &plan.object, Some(resource), if dry_run.is_sent() { "reconciled" } else { "reconciled (dry run)" })?;
    explain(cli, &plan, field, is_protected);
    Ok(())
}

/// Compares an object, which is null if it does not exist, with its manifest. `field` is `rules` or `subjects`.
fn plan(existing: &Value, wanted: &Value, field: &str, removes_extra: bool) -> Plan {
    let whole = |operation, added| Plan { operation, object: wanted.clone(), added, removed: Vec::new() };
    if existing.is_null() {
        return whole(Operation::Create, wanted[field].items().to_vec());
    }
    if ["apiGroup", "kind", "name"].iter().any(|part| existing["roleRef"][*part] != wanted["roleRef"][*part]) {
        return whole(Operation::Recreate, Vec::new());
    }

    let mut object = existing.clone();
    for map in ["annotations", "labels"] {
        for (key, value) in wanted["metadata"][map].as_object().into_iter().flatten() {
            if object["metadata"][map].get(key).is_none() {
                object["metadata"][map].make_object().insert(key.clone(), value.clone());
            }
        }
    }

    let lacking = |owner: &Value, other: &Value| match field {
        "rules" => rules::uncovered(owner[field].items(), other[field].items()),
        _ => {
            let owned: Vec<String> = owner[field].items().iter().map(show_subject).collect();
            other[field].items().iter().filter(|subject| !owned.contains(&show_subject(subject))).cloned().collect()
        }
    };
    let added = lacking(existing, wanted);
    // The rules of an aggregated role come from its controller.
    let is_aggregated = wanted["aggregationRule"].is_object();
    let removed = if removes_extra && !is_aggregated { lacking(wanted, existing) } else { Vec::new() };
    if !added.is_empty() || !removed.is_empty() {
        object[field] = match removes_extra {
            true => wanted[field].clone(),
            false => [existing[field].items(), &added].concat().into(),
        };
    }

    if is_aggregated {
        let [old, new] = [existing, wanted].map(|role| role["aggregationRule"]["clusterRoleSelectors"].items());
        let kept = old.iter().filter(|selector| !removes_extra || new.contains(selector));
        let selectors: Vec<Value> =
            kept.chain(new.iter().filter(|selector| !old.contains(selector))).cloned().collect();
        object["aggregationRule"] = json!({"clusterRoleSelectors": selectors});
    } else {
        object.make_object().remove("aggregationRule");
    }

    let operation = if object == *existing { Operation::None } else { Operation::Update };
    Plan { operation, object, added, removed }
}

async fn store(cli: &Cli, info: &Info, plan: &Plan) -> Result<Value, Failure> {
    if plan.operation == Operation::Update {
        return write(cli, "PUT", &info.path(), MANAGER, Body::Json(&plan.object)).await;
    }

    let client = cli.client().await?;
    let namespaces = known("", "v1", "namespaces", "Namespace", false);
    if plan.operation == Operation::Recreate {
        client.send("DELETE", &info.path(), Body::Json(&json!({}))).await?;
    } else if !info.namespace.is_empty()
        && client.get(&namespaces.at("", &info.namespace)).await.is_err_and(|failure| failure.is_not_found())
    {
        let namespace = json!({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": info.namespace}});
        write(cli, "POST", &namespaces.path(""), MANAGER, Body::Json(&namespace)).await?;
    }

    write(cli, "POST", &info.resource.path(&info.namespace), MANAGER, Body::Json(&plan.object)).await
}

fn explain(cli: &Cli, plan: &Plan, field: &str, is_protected: bool) {
    let operation = match plan.operation {
        Operation::None => return,
        Operation::Create => "create",
        Operation::Update => "update",
        Operation::Recreate => "recreate",
    };
    let caveat = if is_protected { format!(", but object opted out ({AUTOUPDATE}: false)") } else { String::new() };
    cli.eprintln(format_args!("\treconciliation required {operation}{caveat}"));

    for (state, action, items) in [("missing", "added", &plan.added), ("extra", "removed", &plan.removed)] {
        if !items.is_empty() {
            cli.eprintln(format_args!("\t{state} {field} {action}:"));
        }
        for item in items {
            cli.eprintln(format_args!("\t\t{}", if field == "rules" { show_rule(item) } else { show_subject(item) }));
        }
    }
}

/// As Go's `%+v` prints it.
fn show_rule(rule: &Value) -> String {
    let [verbs, groups, resources, names, urls] =
        ["verbs", "apiGroups", "resources", "resourceNames", "nonResourceURLs"]
            .map(|field| rule[field].texts().collect::<Vec<_>>().join(" "));
    format!(
        "{{Verbs:[{verbs}] APIGroups:[{groups}] Resources:[{resources}] ResourceNames:[{names}] NonResourceURLs:[{urls}]}}"
    )
}

/// As Go's `%+v` prints it.
fn show_subject(subject: &Value) -> String {
    let [kind, group, name, namespace] = ["kind", "apiGroup", "name", "namespace"].map(|field| subject[field].text());
    format!("{{Kind:{kind} APIGroup:{group} Name:{name} Namespace:{namespace}}}")
}
