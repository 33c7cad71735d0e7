//! Preferences: aliases for commands, and default values of flags (`k8s.io/kubectl/pkg/kuberc`).

use json::Value;
use shell::Process;

use crate::cli::klog;
use crate::cmdline::{Command, find};
use crate::failure::Failure;

/// The command line after the preferences are applied.
///
/// # Errors
/// The requested file cannot be read.
pub fn applied(root: &'static Command, process: &Process) -> Result<Vec<String>, Failure> {
    let mut words = process.args.get(1..).unwrap_or_default().to_vec();
    let Some(preferences) = preferences(root, process, &words)? else { return Ok(words) };
    let list = |value: &Value| value.as_array().cloned().unwrap_or_default();
    let found = find(root, &words);
    if found.chain.len() > 1 {
        // Upstream compares only names. The path identifies a single command.
        let path = found.path();
        let fits = |default: &&Value| path.strip_prefix("kubectl ") == default["command"].as_str();
        for default in list(&preferences["defaults"]).iter().filter(fits) {
            set(root, &mut words, &list(&default["options"]));
        }
        return Ok(words);
    }
    let Some(name) = found.word() else { return Ok(words) };
    let aliases = list(&preferences["aliases"]);
    let Some(alias) = aliases.iter().find(|alias| alias["name"] == name) else { return Ok(words) };
    let texts = |field: &str| -> Vec<String> {
        list(&alias[field]).iter().filter_map(Value::as_str).map(str::to_owned).collect()
    };
    let at = words.iter().position(|word| word == name).unwrap_or(0);
    let command = alias["command"].text().split_whitespace().map(str::to_owned);
    let command: Vec<String> = command.chain(texts("prependArgs")).collect();
    words.splice(at..=at, command);
    words.extend(texts("appendArgs"));
    set(root, &mut words, &list(&alias["options"]));
    Ok(words)
}

/// Prepends flags that the command line does not contain.
fn set(root: &'static Command, words: &mut Vec<String>, options: &[Value]) {
    let given = find(root, words).flags();
    let text = |option: &Value, field: &str| option[field].text().to_owned();
    let missing = |option: &&Value| !given.as_ref().is_ok_and(|flags| flags.changed(&text(option, "name")));
    let flags = options.iter().filter(missing).map(|o| format!("--{}={}", text(o, "name"), text(o, "default")));
    words.splice(0..0, flags.collect::<Vec<_>>());
}

/// The preferences file from the flag, from `$KUBERC`, or the default one.
///
/// # Errors
/// Preferences are disabled.
pub fn file(process: &Process, flag: &str) -> Result<String, Failure> {
    match (flag, process.var("KUBERC").unwrap_or_default()) {
        ("", "off") => Err(Failure::plain("KUBERC is disabled via KUBERC=off environment variable")),
        ("", "") => Ok(usual(process)),
        ("", file) | (file, _) => Ok(file.to_owned()),
    }
}

fn usual(process: &Process) -> String {
    format!("{}/.kube/kuberc", process.var("HOME").unwrap_or("/root"))
}

/// The name and the documents of the preferences file; `None` if there is none, or if preferences are disabled.
fn read(process: &Process, words: &[String]) -> Result<Option<(String, Vec<Value>)>, Failure> {
    let variable = process.var("KUBERC").unwrap_or_default();
    let before_dash = || words.iter().take_while(|word| *word != "--");
    let flag = before_dash().find_map(|word| word.strip_prefix("--kuberc=")).or_else(|| {
        let at = before_dash().position(|word| word == "--kuberc")?;
        words.get(at + 1).map(String::as_str)
    });
    let asked = match (flag, variable) {
        _ if process.var("KUBECTL_KUBERC") == Some("false") => return Ok(None),
        (Some(_), "off") => {
            let words = "disabling kuberc via KUBERC=off and passing kuberc flag are mutually exclusive";
            return Err(Failure::Words(format!("error occurred while applying preferences kuberc error {words}")));
        }
        (None, "off") => return Ok(None),
        (Some(file), _) => Some(file),
        (None, file) => Some(file).filter(|file| !file.is_empty()),
    };
    let usual = usual(process);
    let file = asked.unwrap_or(&usual);
    let read = process.fs().read(&process.path(file)).map_err(|error| format!("open {file}: {error}").to_lowercase());
    match read.and_then(|content| yaml::documents(&String::from_utf8_lossy(&content))) {
        Ok(all) => Ok(Some((file.to_owned(), all))),
        Err(why) if asked.is_some() || process.fs().exists(file) => Err(failed(&why)),
        Err(_) => Ok(None),
    }
}

fn is_known(one: &&Value) -> bool {
    let version = one["apiVersion"].as_str().and_then(|version| version.strip_prefix("kubectl.config.k8s.io/"));
    one["kind"] == "Preference" && matches!(version, Some("v1alpha1" | "v1beta1" | "v1"))
}

fn preferences(root: &'static Command, process: &Process, words: &[String]) -> Result<Option<Value>, Failure> {
    let Some((file, all)) = read(process, words)? else { return Ok(None) };
    if all.iter().all(Value::is_null) {
        let verbosity = find(root, words).flags().map_or(0, |flags| flags.int("v"));
        if verbosity >= 5 {
            process.eprint(format!("{} marshal.go:99] kuberc: no preferences found in {file}\n", klog(process, 'I')));
        }
        return Ok(None);
    }
    let Some(found) = all.iter().find(is_known) else {
        return Err(failed(&format!("no valid preferences found in {file}, use --v=5 to see details")));
    };
    let unknown = unknown(found);
    if !unknown.is_empty() {
        let words = unknown.iter().map(|field| format!("unknown field {}", go_compat::quote(field)));
        let words = words.collect::<Vec<_>>().join(", ");
        process.eprint(format!("kuberc: ignoring strict decoding error in {file}: strict decoding error: {words}\n"));
    }
    Ok(Some(found.clone()))
}

/// Checks whether the preferences allow a credential plugin (`updateCommandAndCheckAllowlistLocked` in
/// `k8s.io/client-go/plugin/pkg/client/auth/exec`).
///
/// # Errors
/// The reason if they do not.
pub fn check_plugin(process: &Process, command: &str) -> Result<(), String> {
    let found = read(process, process.args.get(1..).unwrap_or_default());
    let all = found.ok().flatten().map(|(_, all)| all).unwrap_or_default();
    let Some(preferences) = all.iter().find(is_known) else { return Ok(()) };
    let listed = preferences["credentialPluginAllowlist"].as_array();
    match (preferences["credentialPluginPolicy"].text(), listed) {
        ("" | "AllowAll", None) => Ok(()),
        ("DenyAll", None) => {
            Err(format!("plugin {} not allowed: policy set to \"DenyAll\"", go_compat::quote(command)))
        }
        (policy @ ("" | "AllowAll" | "DenyAll"), Some(_)) => Err(format!(
            "misconfigured credential plugin allowlist: plugin policy is {} but allowlist is non-nil",
            go_compat::quote(policy)
        )),
        ("Allowlist", None) => {
            Err("credential plugin policy set to \"Allowlist\", but allowlist is unspecified".to_owned())
        }
        ("Allowlist", Some(listed)) if listed.is_empty() => {
            let words = "credential plugin policy set to \"Allowlist\", but allowlist is empty";
            Err(format!("{words}; use \"DenyAll\" policy instead"))
        }
        ("Allowlist", Some(listed)) => {
            let path = process.which(command);
            let allows = |entry: &Value| {
                // `name` is the former name of the field.
                let entry = entry["command"].as_str().or(entry["name"].as_str()).unwrap_or_default();
                entry == command || path.is_some() && process.which(entry) == path
            };
            let path = go_compat::quote(path.as_deref().unwrap_or(command));
            match listed.iter().any(allows) {
                true => Ok(()),
                false => Err(format!("plugin path {path} is not permitted by the credential plugin allowlist")),
            }
        }
        (policy, _) => Err(format!("unknown plugin policy: {}", go_compat::quote(policy))),
    }
}

fn failed(why: &str) -> Failure {
    Failure::Words(format!("error occurred while applying preferences kuberc error kuberc: {why}"))
}

/// The paths of unknown fields in preferences.
fn unknown(preferences: &Value) -> Vec<String> {
    const TOP: [&str; 6] =
        ["apiVersion", "kind", "aliases", "defaults", "credentialPluginPolicy", "credentialPluginAllowlist"];
    const ALIAS: [&str; 5] = ["name", "command", "prependArgs", "appendArgs", "options"];
    let mut all = Vec::new();
    let mut check = |object: &Value, path: &str, known: &[&str]| {
        let names = object.as_object().into_iter().flat_map(|fields| fields.keys());
        all.extend(names.filter(|name| !known.contains(&name.as_str())).map(|name| format!("{path}{name}")));
    };
    check(preferences, "", &TOP);
    for (field, known) in [("aliases", &ALIAS[..]), ("defaults", &["command", "options"])] {
        for (i, one) in preferences[field].items().iter().enumerate() {
            check(one, &format!("{field}[{i}]."), known);
            for (j, option) in one["options"].items().iter().enumerate() {
                check(option, &format!("{field}[{i}].options[{j}]."), &["name", "default"]);
            }
        }
    }
    all
}
