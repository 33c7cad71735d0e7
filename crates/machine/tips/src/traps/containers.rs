//! Traps in the containers and volumes of a pod or a template.

use super::change::{containers, entries, kind, template};
use crate::finding::{Finding, is_among, say};
use json::Value;
use kube_api::quantity::{milli_of, units_of};
use std::collections::BTreeMap;

const SHELLS: &str = "sh bash ash dash";
/// Less memory than this, in bytes, means that the unit is missing.
const MEMORY_MIN: i64 = 100_000;
/// At least this many thousandths of a CPU mean that `m` is missing.
const CPU_MAX: i64 = 50_000;

pub fn explain(object: &Value) -> Option<Finding> {
    if kind(object) == "PersistentVolumeClaim" {
        return bytes("storage", object.at("/spec/resources/requests/storage")).map(|it| it.see("storage"));
    }

    let spec = &template(object)["spec"];
    let all = || containers(object).iter().chain(spec["initContainers"].items());
    let of_container = |container: &Value| {
        amounts(container)
            .or_else(|| command(container))
            .or_else(|| variables(container))
            .or_else(|| mounts(container, spec))
            .or_else(|| declared_port(container))
    };

    all().find_map(of_container).or_else(|| {
        spec["volumes"].items().iter().find_map(|volume| {
            let mut uses = all().flat_map(|it| it["volumeMounts"].items().iter().chain(it["volumeDevices"].items()));
            let is_used = uses.any(|mount| mount["name"] == volume["name"]);
            mode(volume).or_else(|| unmounted(volume).filter(|_| !is_used))
        })
    })
}

fn amounts(container: &Value) -> Option<Finding> {
    let mut all = ["limits", "requests"].into_iter().flat_map(|list| entries(&container["resources"][list]));
    let finding = all.find_map(|(resource, amount)| match resource {
        "memory" | "ephemeral-storage" => bytes(resource, amount),
        "cpu" if milli_of(amount) >= CPU_MAX => Some(say!(
            "`cpu: {}` counts whole CPUs, so it is far more than a node has. Thousandths of a CPU end in a lowercase \
             `m`, as in `500m`.",
            amount.text()
        )),
        _ => None,
    });
    finding.map(|finding| finding.see("requests-and-limits"))
}

fn bytes(resource: &str, amount: &Value) -> Option<Finding> {
    let text = amount.as_str().filter(|_| (1..MEMORY_MIN).contains(&units_of(amount)))?;
    let finding = match text.strip_suffix('m') {
        Some(number) => say!(
            "`{resource}: {text}` is {number} thousandths of a byte, because `m` means milli. For mebibytes, write \
             `{number}Mi`."
        ),
        None if crate::finding::is_number(text) => {
            say!("`{resource}: {text}` is {text} bytes, because it has no unit. Add `Mi` or `Gi`.")
        }
        None => return None,
    };
    Some(finding.at(text))
}

fn variable_names(container: &Value) -> impl Iterator<Item = &str> {
    container["env"].items().iter().map(|variable| variable["name"].text())
}

/// Whether a text has `$NAME` or `${NAME}`, which only a shell replaces.
fn has_shell_reference(text: &str, name: &str) -> bool {
    let plain = format!("${name}");
    let continues = |rest: &str| rest.starts_with(|c: char| c.is_alphanumeric() || c == '_');
    text.contains(&format!("${{{name}}}")) || text.split(&plain).skip(1).any(|rest| !continues(rest))
}

fn command(container: &Value) -> Option<Finding> {
    let words: Vec<&str> = container["command"].texts().chain(container["args"].texts()).collect();
    let is_shell = |word: &&str| is_among(shell::path::file_name(word), SHELLS);

    if let [shell, "-c", script, next, ..] = words[..]
        && is_shell(&shell)
        && !script.contains('$')
    {
        let finding = say!(
            "`{shell} -c` only runs the one argument after it, `{script:.60}`, and ignores `{next:.40}`. Put the whole \
             script into one string."
        );
        return Some(finding.see("pods"));
    }
    // The image's own program may be a shell, or may replace variables itself.
    let program = words.first().filter(|word| !word.starts_with('-') && !words.iter().any(is_shell))?;

    if let Some(operator) = words.iter().find(|word| is_among(word, "&& || | > >>")) {
        let finding = say!(
            "No shell reads a container's command, so `{operator}` is just an argument of `{program}`. Use `sh -c` \
             with the whole script as one string."
        );
        return Some(finding.see("pods"));
    }

    let names = words
        .iter()
        .flat_map(|word| word.split('$').skip(1))
        .filter_map(|rest| rest.trim_start_matches('{').split(|c: char| !c.is_ascii_alphanumeric() && c != '_').next());
    let is_defined = |name: &str| variable_names(container).any(|own| own == name);
    let mut names = names.filter(|name| shell::is_name(name) && !is_among(program, "awk envsubst perl php"));
    let name = names.find(|name| is_defined(name) || name.len() > 2 && !name.contains(char::is_lowercase))?;

    let cure = match is_defined(name) {
        true => format!("Kubernetes itself only replaces the form `$({name})`."),
        false => "Use `sh -c` with the whole script as one string.".to_owned(),
    };
    Some(say!("No shell reads a container's command, so `${name}` stays as it is. {cure}").see("settings-and-secrets"))
}

fn variables(container: &Value) -> Option<Finding> {
    // The position of the first definition of each name.
    let mut first = BTreeMap::new();
    for (position, name) in variable_names(container).enumerate() {
        first.entry(name).or_insert(position);
    }

    let finding = container["env"].items().iter().enumerate().find_map(|(position, variable)| {
        let own = variable["name"].text();
        let value = variable["value"].text();
        let is_earlier = |name: &str| first.get(name).is_some_and(|at| *at < position);
        let is_later = |name: &str| first.get(name).is_some_and(|at| *at > position);

        if is_earlier(own) && !value.contains(&format!("$({own})")) {
            return Some(say!("`env` has `{own}` twice, and the container only gets the last value."));
        }
        let mut references = value.split("$(").skip(1).filter_map(|rest| Some(rest.split_once(')')?.0));
        if let Some(name) = references.find(|name| is_later(name)) {
            return Some(say!(
                "`$({name})` stays as it is in `{own}`, because Kubernetes only replaces variables that come earlier \
                 in `env`. Move `{name}` up."
            ));
        }
        if own == "PATH" && (has_shell_reference(value, own) || value.contains("$(PATH)")) {
            return Some(say!(
                "`env` cannot refer to the variables of the image, so this replaces its `PATH` instead of extending \
                 it. List all directories."
            ));
        }

        let mut words = value.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
        let name = words.find(|name| is_earlier(name) && has_shell_reference(value, name) && !value.contains(' '))?;
        Some(say!("`${name}` stays as it is in `{own}`. Kubernetes only replaces the form `$({name})`."))
    });
    finding.map(|finding| finding.see("settings-and-secrets"))
}

fn mounts(container: &Value, spec: &Value) -> Option<Finding> {
    container["volumeMounts"].items().iter().filter(|mount| mount["subPath"].is_null()).find_map(|mount| {
        let volume = spec["volumes"].items().iter().find(|volume| volume["name"] == mount["name"])?;
        let path = mount["mountPath"].text().trim_end_matches('/');
        let file = shell::path::file_name(path);
        let extension = file.rsplit_once('.').map_or("", |(_, extension)| extension);

        let finding = if volume["configMap"].is_null() && volume["secret"].is_null() {
            return None;
        } else if is_among(extension, "conf cfg cnf html ini json properties toml txt xml yaml yml") {
            say!(
                "A volume is mounted as a directory, so `{path}` is now a directory with a file for each key. For a \
                 single file, add `subPath` with the name of its key."
            )
        } else if is_among(path, "/etc /usr /bin /usr/bin /usr/local/bin /var") {
            say!(
                "The volume at `{path}` hides all files that the image has there. Mount it at a directory of its own, \
                 or mount one key with `subPath`."
            )
        } else {
            return None;
        };
        Some(finding.see("settings-and-secrets"))
    })
}

fn mode(volume: &Value) -> Option<Finding> {
    let mut modes = entries(volume).filter_map(|(_, source)| source["defaultMode"].as_i64());
    let mode = modes.find(|mode| [400, 440, 444, 500].contains(mode))?;
    let finding = say!(
        "`defaultMode: {mode}` is a decimal number, which gives the permissions 0{mode:o}. In YAML, write `0{mode}` \
         with a leading zero."
    );
    Some(finding.see("settings-and-secrets"))
}

fn unmounted(volume: &Value) -> Option<Finding> {
    let finding = say!(
        "No container mounts the volume `{}`, so none sees its files. Add it to the `volumeMounts` of a container.",
        volume["name"].text()
    );
    Some(finding.see("storage"))
}

/// The port of a well-known server whose container has nothing that could change it.
pub fn default_port(container: &Value) -> Option<i64> {
    let is_setting = |mount: &Value| ["/etc", "/usr/local"].iter().any(|at| mount["mountPath"].text().starts_with(at));
    if !container["command"].is_null()
        || !container["args"].is_null()
        || container["volumeMounts"].items().iter().any(is_setting)
    {
        return None;
    }

    match container["image"].text().split(':').next()? {
        "nginx" | "httpd" => Some(80),
        "redis" => Some(6379),
        _ => None,
    }
}

fn declared_port(container: &Value) -> Option<Finding> {
    let real = default_port(container)?;
    let [port] = container["ports"].items() else { return None };
    let declared = port["containerPort"].as_i64().filter(|declared| *declared != real)?;

    let finding = say!(
        "`containerPort: {declared}` only describes the container, and does not configure its program. `{}` still \
         listens on port {real}.",
        container["image"].text()
    );
    Some(finding.see("services"))
}
