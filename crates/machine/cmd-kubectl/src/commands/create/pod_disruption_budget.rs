//! `kubectl create poddisruptionbudget`.

use json::{Map, Value, json};

use crate::cli::Cli;
use crate::cmdline::{Command, Flag};
use crate::failure::Failure;
use crate::generate::{DRY_RUN, MAKE, Made, PRINT, int_or_text, known, one_name};
use crate::manifest::requirements;

static FLAGS: [Flag; 3] = [
    Flag::text("max-unavailable", "number or percentage of pods that can be unavailable"),
    Flag::text("min-available", "number or percentage of pods that must be available"),
    Flag::text("selector", "labels of the pods"),
];

pub static POD_DISRUPTION_BUDGET: Command = Command::leaf(
    "poddisruptionbudget",
    "NAME --selector=SELECTOR --min-available=N [--dry-run=server|client|none]",
    "Create a PodDisruptionBudget",
    &[&FLAGS, &DRY_RUN, &PRINT, &MAKE],
    |cli| Box::pin(async move { create(&cli).await }),
)
.aliases(&["pdb"])
.examples(&[("Keep at least one pod", "kubectl create pdb web --selector=app=web --min-available=1")]);

/// Converts a selector to its form in objects (`metav1.ParseToWorldelSelector`).
fn label_selector(text: &str) -> Result<Value, Failure> {
    let (mut labels, mut expressions) = (Map::new(), Vec::new());
    for requirement in requirements(text) {
        let requirement = requirement.trim();
        let expression = |key: &str, operator: &str| json!({"key": key.trim(), "operator": operator});
        if requirement.contains("!=") {
            return Err(Failure::plain("\"!=\" is not a valid label selector operator"));
        }
        if let Some((key, value)) = requirement.split_once('=') {
            labels.insert(key.trim(), value.trim_start_matches('=').trim().into());
        } else if let Some((key, values)) = requirement.split_once('(') {
            let (key, operator) = key.trim().rsplit_once(' ').unwrap_or((key, ""));
            let mut one = expression(key, if operator == "notin" { "NotIn" } else { "In" });
            one["values"] = values.trim_end_matches(')').split(',').map(str::trim).collect();
            expressions.push(one);
        } else if let Some(key) = requirement.strip_prefix('!') {
            expressions.push(expression(key, "DoesNotExist"));
        } else {
            expressions.push(expression(requirement, "Exists"));
        }
    }
    let mut selector = json!({});
    if !labels.is_empty() {
        selector["matchLabels"] = labels.into();
    }
    if !expressions.is_empty() {
        selector["matchExpressions"] = expressions.into();
    }
    Ok(selector)
}

async fn create(cli: &Cli) -> Result<(), Failure> {
    let name = one_name(cli)?;
    let (most, least) = (cli.flags.text("max-unavailable"), cli.flags.text("min-available"));
    let selector = cli.flags.text("selector");
    let amount = |text: &str| {
        let digits = text.strip_suffix('%').unwrap_or(text);
        !digits.is_empty() && digits.bytes().all(|b| b.is_ascii_digit())
    };
    let wrong = match (most, least) {
        _ if selector.is_empty() => Some("a selector must be specified"),
        ("", "") => Some("one of min-available or max-unavailable must be specified"),
        (most, least) if !most.is_empty() && !least.is_empty() => {
            Some("min-available and max-unavailable cannot be both specified")
        }
        ("", least) if !amount(least) => Some("invalid format specified for min-available"),
        (most, "") if !amount(most) => Some("invalid format specified for max-unavailable"),
        _ => None,
    };
    if let Some(words) = wrong {
        return Err(Failure::plain(words));
    }
    let mut spec = json!({});
    if !least.is_empty() {
        spec["minAvailable"] = int_or_text(least);
    }
    spec["selector"] = label_selector(selector)?;
    if !most.is_empty() {
        spec["maxUnavailable"] = int_or_text(most);
    }
    let status = json!({"disruptionsAllowed": 0, "currentHealthy": 0, "desiredHealthy": 0, "expectedPods": 0});
    let resource = known("policy", "v1", "poddisruptionbudgets", "PodDisruptionBudget", true);
    let made = Made::new(cli, resource, &name, json!({"spec": spec, "status": status}))?;
    made.create(cli, "failed to create poddisruptionbudgets: ").await
}
