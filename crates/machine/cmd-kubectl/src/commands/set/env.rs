//! `kubectl set env`.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use json::{Value, json};

use super::{COMMON, all, pod_template, selects, send};
use crate::builder::Info;
use crate::change::{chosen, split_pairs};
use crate::cli::Cli;
use crate::cmdline::{Command, Flag};
use crate::commands::create::check_env_name;
use crate::failure::Failure;
use crate::generate::{DRY_RUN, FILES, PRINT, known};

static FLAGS: [Flag; 7] = [
    Flag::array("env", "variable to set as KEY=value").short('e'),
    Flag::text("from", "ConfigMap or Secret to take variables from, as TYPE/NAME"),
    Flag::list("keys", "with --from: only these keys"),
    Flag::switch("list", "show the variables"),
    Flag::switch("overwrite", "overwrite existing variables").default("true"),
    Flag::text("prefix", "with --from: put before each name"),
    Flag::switch("resolve", "with --list: look values up that come from elsewhere"),
];

pub static ENV: Command = Command::leaf(
    "env",
    "RESOURCE/NAME KEY_1=VAL_1 ... KEY_N=VAL_N",
    "Set environment variables of a pod template",
    &[&FLAGS, &super::CONTAINERS, &COMMON, &super::BY_LABEL, &FILES, &DRY_RUN, &PRINT],
    |cli| Box::pin(async move { env(&cli).await }),
)
.examples(&[
    ("Set two variables", "kubectl set env deployment/web MODE=prod DEBUG=1"),
    ("Remove a variable", "kubectl set env deployment/web DEBUG-"),
    ("List all variables", "kubectl set env deployment/web --list"),
]);

/// The maximum size of variables read from standard input, in bytes.
const MAX_INPUT: usize = 1 << 20;

async fn env(cli: &Cli) -> Result<(), Failure> {
    let (typed, words): (Vec<_>, Vec<_>) = cli.args().iter().cloned().partition(|word| word == "-");
    let (names, mut pairs) = split_pairs(&words, "environment variable")?;
    pairs.extend(cli.flags.list("env"));
    if !typed.is_empty() || pairs.iter().any(|pair| pair == "-") {
        pairs.retain(|pair| pair != "-");
        let typed = cli.process.stdin.read_to_end(MAX_INPUT).await.unwrap_or_default();
        pairs.extend(String::from_utf8_lossy(&typed).lines().filter(|line| line.contains('=')).map(str::to_owned));
    }
    if names.is_empty() && cli.flags.list("filename").is_empty() {
        return Err(Failure::plain(
            "one or more resources must be specified as <resource> <name> or <resource>/<name>",
        ));
    }
    let lists = cli.flags.bool("list");
    if lists && !cli.flags.text("output").is_empty() {
        return Err(Failure::plain("--list and --output may not be specified together"));
    }
    let (mut wanted, mut removed) = (Vec::new(), Vec::new());
    let prefix = cli.flags.text("prefix");
    for pair in &pairs {
        match pair.split_once('=') {
            Some((key, value)) => {
                check_env_name(key)?;
                wanted.push(json!({"name": format!("{prefix}{key}"), "value": value}));
            }
            None => removed.push(pair.trim_end_matches('-').to_owned()),
        }
    }
    wanted.extend(from(cli).await?);
    let (infos, mut failures) = (all(chosen(cli, &names).await?)?, Vec::new());
    let only = cli.flags.text("containers").to_owned();
    let mut changed = Vec::new();
    for info in infos {
        let mut object = info.object.clone();
        let Some(spec) = pod_template(&info, &mut object, &mut failures) else { continue };
        let (mut found, mut taken) = (false, None);
        for list in ["containers", "initContainers"] {
            let Some(containers) = spec.get_mut(list).and_then(Value::as_array_mut) else { continue };
            for container in containers.iter_mut().filter(|container| selects(&only, container)) {
                let name = container["name"].text().to_owned();
                found = true;
                if !cli.flags.bool("overwrite") {
                    taken = taken.or_else(|| set_before(container, &wanted));
                }
                apply(container, &wanted, &removed);
                if lists {
                    cli.println(format_args!("# {} {}, container {name}", info.resource.kind, info.name));
                    for one in container["env"].items() {
                        let shown =
                            if cli.flags.bool("resolve") { resolved(cli, &info, one).await } else { shown(one) };
                        cli.println(shown);
                    }
                }
            }
        }
        if !found {
            let (kind, name, only) = (&info.resource.kind, &info.name, go_compat::quote(&only));
            cli.eprintln(format_args!("Warning: {kind}/{name} does not have any containers matching {only}"));
        }
        if let Some(taken) = taken {
            let name = format!("{}/{}", info.resource.plural, info.name);
            failures.push(Failure::plain(format!("error: {name} {taken}, and --overwrite is false")));
        } else if !lists {
            changed.push((info, object));
        }
    }
    send(cli, changed, "env updated", "failed to patch env update to pod template: ", failures).await
}

/// The first of these variables that a container has with another value.
fn set_before(container: &Value, wanted: &[Value]) -> Option<String> {
    let all = container["env"].as_array()?;
    let known = wanted.iter().find_map(|one| {
        all.iter().find(|known| known["name"] == one["name"] && known["value"].text() != one["value"].text())
    })?;
    Some(format!("'{}' already has a value ({})", known["name"].text(), known["value"].text()))
}

fn apply(container: &mut Value, wanted: &[Value], removed: &[String]) {
    let mut all = container["env"].as_array().cloned().unwrap_or_default();
    for one in wanted {
        match all.iter_mut().find(|known| known["name"] == one["name"]) {
            Some(known) => *known = one.clone(),
            None => all.push(one.clone()),
        }
    }
    all.retain(|known| !removed.iter().any(|name| known["name"] == name.as_str()));
    match (all.is_empty(), container.as_object_mut()) {
        (true, Some(fields)) => {
            fields.remove("env");
        }
        _ => container["env"] = all.into(),
    }
}

fn shown(one: &Value) -> String {
    let name = one["name"].text();
    let from = &one["valueFrom"];
    for (field, what) in [("configMapKeyRef", "configmap"), ("secretKeyRef", "secret")] {
        if from[field].is_object() {
            let text = |part: &str| from[field][part].text();
            return format!("# {name} from {what} {}, key {}", text("name"), text("key"));
        }
    }
    if from["fieldRef"].is_object() {
        return format!("# {name} from field path {}", from["fieldRef"]["fieldPath"].text());
    }
    format!("{name}={}", one["value"].text())
}

/// A variable with its value, which can come from another object (`env.GetEnvVarRefValue`).
async fn resolved(cli: &Cli, info: &Info, one: &Value) -> String {
    let from = &one["valueFrom"];
    let sources = [("configMapKeyRef", "configmaps"), ("secretKeyRef", "secrets")];
    let Some((field, plural)) = sources.into_iter().find(|(field, _)| from[*field].is_object()) else {
        return shown(one);
    };
    let (name, key) = (from[field]["name"].text(), from[field]["key"].text());
    let path = known("", "v1", plural, "", true).at(&info.namespace, name);
    let found = match cli.client().await {
        Ok(client) => client.get(&path).await,
        Err(failure) => Err(failure),
    };
    let variable = one["name"].text();
    let value = match found {
        Err(failure) => return format!("# {variable} could not be resolved: {}", failure.text()),
        Ok(object) => object["data"][key].as_str().map(str::to_owned),
    };
    let decoded = match (field, value) {
        ("secretKeyRef", Some(value)) => {
            STANDARD.decode(value).ok().map(|bytes| String::from_utf8_lossy(&bytes).into_owned())
        }
        (_, value) => value,
    };
    match decoded {
        Some(value) => format!("{variable}={value}"),
        None => format!("# {variable} could not be resolved: key {key} not found in {plural} {name}"),
    }
}

/// Creates variables from the keys of a ConfigMap or Secret.
async fn from(cli: &Cli) -> Result<Vec<Value>, Failure> {
    let text = cli.flags.text("from");
    if text.is_empty() {
        return Ok(Vec::new());
    }
    let (infos, failures) = chosen(cli, &[text.to_owned()]).await?;
    Failure::all(failures)?;
    let (prefix, only) = (cli.flags.text("prefix"), cli.flags.list("keys"));
    let mut all = Vec::new();
    for info in infos {
        let field = match info.resource.kind.as_str() {
            "ConfigMap" => "configMapKeyRef",
            "Secret" => "secretKeyRef",
            _ => return Err(Failure::plain("unsupported resource specified in --from")),
        };
        let mut keys: Vec<String> = info.object["data"]
            .as_object()
            .map(|data| data.keys().map(ToString::to_string).collect())
            .unwrap_or_default();
        keys.sort_unstable();
        for key in keys.into_iter().filter(|key| only.is_empty() || only.contains(key)) {
            let name: String =
                key.to_uppercase().chars().map(|c| if c.is_ascii_alphanumeric() { c } else { '_' }).collect();
            if name != key {
                cli.eprintln(format_args!("Warning: key {key} transferred to {name}"));
            }
            all.push(json!({"name": format!("{prefix}{name}"), "valueFrom": {field: {"name": info.name, "key": key}}}));
        }
    }
    Ok(all)
}
