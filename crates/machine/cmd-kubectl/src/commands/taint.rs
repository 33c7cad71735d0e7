//! `kubectl taint` (`k8s.io/kubectl/pkg/cmd/taint`).

use json::{Value, json};

use crate::builder::Info;
use crate::change::{MERGE, chosen, patch};
use crate::cli::Cli;
use crate::cmdline::{Command, Flag};
use crate::failure::Failure;
use crate::generate::{DRY_RUN, DryRun, PRINT};
use crate::print::report;

static FLAGS: [Flag; 5] = [
    Flag::switch("all", "all nodes"),
    Flag::text("field-manager", "name of the manager that owns the fields").default("kubectl-taint"),
    Flag::switch("overwrite", "overwrite existing taints"),
    Flag::text("selector", "label selector").short('l'),
    Flag::text("validate", "strict, warn or ignore").default("strict").bare("strict"),
];

pub static TAINT: Command = Command::leaf(
    "taint",
    "NODE NAME KEY_1=VAL_1:TAINT_EFFECT_1 ... KEY_N=VAL_N:TAINT_EFFECT_N",
    "Update the taints of nodes",
    &[&FLAGS, &DRY_RUN, &PRINT],
    |cli| Box::pin(async move { taint(&cli).await }),
)
.examples(&[
    ("Add a taint", "kubectl taint nodes worker1 maint=1:NoSchedule"),
    ("Remove it", "kubectl taint nodes worker1 maint:NoSchedule-"),
]);

struct Taint {
    key: String,
    value: String,
    /// Empty in a removal for all effects.
    effect: String,
}

pub async fn taint(cli: &Cli) -> Result<(), Failure> {
    let is_taint = |arg: &&String| arg.contains(':') || arg.contains('=') || arg.ends_with('-');
    let at = cli.args().iter().position(|arg| is_taint(&arg)).unwrap_or(cli.args().len());
    let (names, specs) = cli.args().split_at(at);
    if names.is_empty() {
        return Err(Failure::plain("one or more resources must be specified as <resource> <name>"));
    }
    if specs.is_empty() {
        return Err(Failure::plain("at least one taint update is required"));
    }
    if !matches!(names[0].to_lowercase().as_str(), "node" | "nodes" | "no") {
        let words = format!("invalid resource type {}, only node types are supported", names[0]);
        return Err(Failure::plain(words));
    }
    let (mut added, mut removed) = (Vec::new(), Vec::new());
    for spec in specs {
        match spec.strip_suffix('-') {
            Some(spec) => removed.push(parse(cli, spec, true)?),
            None => {
                let taint = parse(cli, spec, false)?;
                if added.iter().any(|known: &Taint| known.key == taint.key && known.effect == taint.effect) {
                    let Taint { key, value, effect } = taint;
                    let words = "duplicated taints with the same key and effect";
                    return Err(cli.usage(format_args!("{words}: {{{key} {value} {effect} <nil>}}")));
                }
                added.push(taint);
            }
        }
    }
    let is_added = |one: &&Taint| {
        added.iter().any(|other| other.key == one.key && (one.effect.is_empty() || one.effect == other.effect))
    };
    let both: Vec<String> = removed.iter().filter(is_added).map(|one| format!("{}={}", one.key, one.effect)).collect();
    if !both.is_empty() {
        let words = "can not both modify and remove the following taint(s) in the same command";
        return Err(Failure::plain(format!("{words}: {}", both.join(", "))));
    }
    let dry = DryRun::of(cli)?;
    let (infos, mut failures) = chosen(cli, names).await?;
    for info in infos {
        match one(cli, &info, &added, &removed, dry).await {
            Ok(()) => {}
            Err(failure @ Failure::Url { .. }) => return Err(failure),
            Err(failure) => failures.push(failure),
        }
    }
    Failure::all(failures)
}

fn parse(cli: &Cli, spec: &str, removal: bool) -> Result<Taint, Failure> {
    let wrong = |why: &str| cli.usage(format_args!("invalid taint spec: {spec}{why}"));
    if spec.matches(':').count() > 1 {
        return Err(wrong(""));
    }
    // Without an effect, the whole text is the key.
    let (key, value, effect) = match spec.split_once(':') {
        Some((pair, effect)) => {
            let (key, value) = pair.split_once('=').unwrap_or((pair, ""));
            (key, value, effect)
        }
        None => (spec, "", ""),
    };
    if spec.contains(':') && !matches!(effect, "NoSchedule" | "PreferNoSchedule" | "NoExecute") {
        return Err(cli.usage(format_args!("invalid taint effect: {effect}, unsupported taint effect")));
    }
    if value.contains('=') {
        return Err(wrong(""));
    }
    for faults in [kube_api::validate::label_value(value), kube_api::validate::qualified_name(key)] {
        if !faults.is_empty() {
            return Err(wrong(&format!(", {}", faults.join("; "))));
        }
    }
    if effect.is_empty() && !removal {
        return Err(wrong(""));
    }
    Ok(Taint { key: key.to_owned(), value: value.to_owned(), effect: effect.to_owned() })
}

async fn one(cli: &Cli, info: &Info, added: &[Taint], removed: &[Taint], dry: DryRun) -> Result<(), Failure> {
    let mut taints = info.object["spec"]["taints"].as_array().cloned().unwrap_or_default();
    let same = |known: &Value, taint: &Taint| {
        known["key"] == taint.key.as_str() && (taint.effect.is_empty() || known["effect"] == taint.effect.as_str())
    };
    let grows = added.iter().any(|taint| !taints.iter().any(|known| same(known, taint)));
    for taint in removed {
        let before = taints.len();
        taints.retain(|known| !same(known, taint));
        if taints.len() == before {
            let shown =
                if taint.effect.is_empty() { taint.key.clone() } else { format!("{}:{}", taint.key, taint.effect) };
            return Err(Failure::plain(format!("taint {} not found", go_compat::quote(&shown))));
        }
    }
    for taint in added {
        if taints.iter().any(|known| same(known, taint)) && !cli.flags.bool("overwrite") {
            let words = "already has";
            return Err(Failure::plain(format!(
                "node {} {words} {} taint(s) with same effect(s) and --overwrite is false",
                info.name, taint.key
            )));
        }
        taints.retain(|known| !same(known, taint));
    }
    let fresh: Vec<Value> = added
        .iter()
        .map(|taint| {
            let mut value = json!({"key": taint.key});
            if !taint.value.is_empty() {
                value["value"] = taint.value.clone().into();
            }
            value["effect"] = taint.effect.clone().into();
            value
        })
        .collect();
    let all: Vec<Value> = fresh.into_iter().chain(taints).collect();
    let done = match (grows, removed.is_empty()) {
        (true, true) => "tainted",
        (false, false) if added.is_empty() => "untainted",
        _ => "modified",
    };
    let value = if all.is_empty() { Value::Null } else { all.into() };
    let mut object = info.object.clone();
    match dry.is_sent() {
        false => object["spec"]["taints"] = value,
        true => {
            let text = json!({"spec": {"taints": value}}).to_string();
            object = patch(cli, &info.path(), MERGE, text, "kubectl-taint").await?;
        }
    }
    report(cli, &object, Some(&info.resource), done)
}
