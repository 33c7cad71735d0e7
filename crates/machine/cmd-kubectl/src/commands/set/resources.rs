//! `kubectl set resources`.

use json::{Value, json};

use super::{COMMON, all, pod_template, selects, send};
use crate::change::chosen;
use crate::cli::Cli;
use crate::cmdline::{Command, Flag};
use crate::failure::Failure;
use crate::generate::{DRY_RUN, FILES, PRINT, RECORD};

static FLAGS: [Flag; 2] = [
    Flag::text("limits", "resource limits, such as cpu=200m,memory=512Mi"),
    Flag::text("requests", "resource requests, such as cpu=100m"),
];

pub static RESOURCES: Command = Command::leaf(
    "resources",
    "(-f FILENAME | TYPE NAME) ([--limits=LIMITS & --requests=REQUESTS]",
    "Set resource requests and limits of a pod template",
    &[&FLAGS, &super::CONTAINERS, &COMMON, &super::BY_LABEL, &FILES, &DRY_RUN, &PRINT, &RECORD],
    |cli| Box::pin(async move { resources(&cli).await }),
)
.examples(&[("Set requests", "kubectl set resources deployment web --requests=cpu=50m,memory=32Mi")]);

async fn resources(cli: &Cli) -> Result<(), Failure> {
    let amounts = |flag: &str| crate::commands::amounts(cli.flags.text(flag));
    let (limits, requests) = (amounts("limits")?, amounts("requests")?);
    let (infos, mut failures) = (all(chosen(cli, cli.args()).await?)?, Vec::new());
    if !cli.flags.changed("limits") && !cli.flags.changed("requests") {
        let words = "you must specify an update to requests or limits (in the form of --requests/--limits)";
        return Err(Failure::plain(words));
    }
    let wanted = cli.flags.text("containers").to_owned();
    let mut changed = Vec::new();
    for info in infos {
        let mut object = info.object.clone();
        let Some(spec) = pod_template(&info, &mut object, &mut failures) else { continue };
        let mut found = false;
        for list in ["initContainers", "containers"] {
            let containers = spec.get_mut(list).and_then(Value::as_array_mut).into_iter().flatten();
            for container in containers.filter(|container| selects(&wanted, container)) {
                found = true;
                for (field, amounts) in [("limits", &limits), ("requests", &requests)] {
                    set(container, field, amounts);
                }
            }
        }
        match found {
            true => changed.push((info, object)),
            false => failures.push(Failure::plain(format!("unable to find container named {wanted}"))),
        }
    }
    send(cli, changed, "resource requirements updated", "failed to patch resources update to pod template ", failures)
        .await
}

fn set(container: &mut Value, field: &str, amounts: &Value) {
    let Some(amounts) = amounts.as_object().filter(|amounts| !amounts.is_empty()) else { return };
    if !container["resources"].is_object() {
        container["resources"] = json!({});
    }
    if !container["resources"][field].is_object() {
        container["resources"][field] = json!({});
    }
    for (name, amount) in amounts {
        container["resources"][field][name] = amount.clone();
    }
}
