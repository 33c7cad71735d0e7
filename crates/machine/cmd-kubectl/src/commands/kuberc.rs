//! `kubectl kuberc` (`k8s.io/kubectl/pkg/cmd/kuberc`).

use json::{Value, json};

use crate::cli::Cli;
use crate::cmdline::{Command, Flag};
use crate::failure::Failure;
use crate::kuberc;
use go_compat::go_json::{Order, pretty};

static SET_FLAGS: [Flag; 10] = [
    Flag::array("allowlist-entry", "for credentialplugin: allowed plugin as command=PROGRAM"),
    Flag::array("appendarg", "for aliases: argument after those that you type"),
    Flag::text("command", "command to configure, such as get or \"set env\""),
    Flag::text("name", "name of the alias"),
    Flag::array("option", "default of a flag as FLAG=VALUE"),
    Flag::switch("overwrite", "replace an existing entry; what you leave out stays"),
    Flag::text("policy", "for credentialplugin: AllowAll, DenyAll or Allowlist"),
    Flag::array("prependarg", "for aliases: argument before those that you type"),
    Flag::text("section", "section to change: defaults, aliases or credentialplugin"),
    Flag::text("kuberc", "file with the preferences"),
];
static VIEW_FLAGS: [Flag; 5] = [
    Flag::text("output", "yaml or json").short('o').default("yaml"),
    Flag::text("kuberc", "file with the preferences"),
    Flag::switch("allow-missing-template-keys", "ignore missing fields in templates").default("true").inert(),
    Flag::switch("show-managed-fields", "has no effect").inert(),
    Flag::text("template", "template for -o go-template").unsupported(),
];

pub static KUBERC: Command =
    Command::group("kuberc", "SUBCOMMAND", "Show and change the preferences in kuberc", &[&SET, &VIEW]).examples(&[
        ("Show the preferences", "kubectl kuberc view"),
        ("Show more columns by default", "kubectl kuberc set --section defaults --command get --option output=wide"),
        ("Create an alias", "kubectl kuberc set --section aliases --name getn --command get --prependarg nodes"),
        ("Forbid credential plugins", "kubectl kuberc set --section credentialplugin --policy DenyAll"),
    ]);
static SET: Command = Command::leaf(
    "set",
    "--section (defaults|aliases) --command COMMAND",
    "Set a default or an alias",
    &[&SET_FLAGS],
    |cli| Box::pin(async move { set(&cli) }),
);
static VIEW: Command =
    Command::leaf("view", "", "Show the preferences", &[&VIEW_FLAGS], |cli| Box::pin(async move { view(&cli) }));

/// The preferences in a file; `None` if it does not exist.
fn load(cli: &Cli, file: &str) -> Result<Option<Value>, Failure> {
    if !cli.process.fs().exists(&cli.process.path(file)) {
        return Ok(None);
    }
    let unreadable = |why: String| Failure::plain(format!("error reading kuberc file: {why}"));
    let text = cli.read(file).map_err(unreadable)?;
    let documents = yaml::documents(&String::from_utf8_lossy(&text)).map_err(unreadable)?;
    Ok(documents.into_iter().find(|one| one["kind"] == "Preference"))
}

fn save(cli: &Cli, file: &str, preferences: &Value) -> Result<(), Failure> {
    let (path, fs) = (cli.process.path(file), cli.process.fs());
    let folder = path.rsplit_once('/').map_or("/", |(folder, _)| folder);
    let written = fs.mkdir_all(folder).and_then(|()| fs.write(&path, yaml::write(preferences).into_bytes()));
    written.map_err(|error| Failure::plain(format!("open {file}: {}", error.to_string().to_lowercase())))?;
    cli.println(format_args!("Updated {file}"));
    Ok(())
}

pub fn view(cli: &Cli) -> Result<(), Failure> {
    let file = kuberc::file(&cli.process, cli.flags.text("kuberc"))?;
    let Some(mut preferences) = load(cli, &file)? else {
        return Err(Failure::plain(format!("kuberc file not found at {file}")));
    };
    for section in ["aliases", "defaults"] {
        if preferences[section].is_null() {
            preferences[section] = json!([]);
        }
    }
    match cli.flags.text("output") {
        "yaml" => cli.print(yaml::write(&preferences)),
        "json" => cli.println(pretty(&preferences, Order::Kept, 4)),
        other => {
            let words = "unable to match a printer suitable for the output format";
            let other = go_compat::quote(other);
            return Err(Failure::plain(format!("{words} {other}, allowed formats are: json,yaml")));
        }
    }
    Ok(())
}

/// The preferences file and its preferences, which are new if it does not exist.
fn own(cli: &Cli) -> Result<(String, Value), Failure> {
    let file = kuberc::file(&cli.process, cli.flags.text("kuberc"))?;
    let empty = || json!({"apiVersion": "kubectl.config.k8s.io/v1beta1", "kind": "Preference"});
    let preferences = load(cli, &file)?.unwrap_or_else(empty);
    Ok((file, preferences))
}

/// Sets which credential plugins may run.
fn set_policy(cli: &Cli) -> Result<(), Failure> {
    let (policy, entries) = (cli.flags.text("policy"), cli.flags.list("allowlist-entry"));
    let wrong = |words: &str| Err(Failure::plain(words));
    match (policy, entries.is_empty()) {
        ("", _) => return wrong("--policy is required when --section=credentialplugin"),
        ("AllowAll" | "DenyAll", false) => {
            return wrong("--allowlist-entry may only be used when --section=credentialplugin and --policy=Allowlist");
        }
        ("Allowlist", true) => {
            return wrong("--allowlist-entry is required when --section=credentialplugin and --policy=Allowlist");
        }
        ("AllowAll" | "DenyAll" | "Allowlist", _) => {}
        // The spaces are those of the real message.
        _ => {
            return wrong(&format!(" --policy must be  \"AllowAll\", \"DenyAll\", or \"Allowlist\", got: {policy}"));
        }
    }
    let (mut allowed, mut failures) = (Vec::new(), Vec::new());
    for entry in entries.iter().flat_map(|entries| entries.split(',')) {
        let words = match entry.split_once('=') {
            Some(("command", command)) if !command.trim().is_empty() => {
                allowed.push(json!({ "command": command }));
                continue;
            }
            Some(("command", _)) => "empty value in allowlist entry for field \"command\"".to_owned(),
            Some(("name", _)) => "allowlist entry field \"name\" is deprecated, use \"command\" instead".to_owned(),
            Some((field, _)) => format!("unrecognized allowlist entry field: {}", go_compat::quote(field)),
            None => format!("improperly formatted allowlist entry: {}", go_compat::quote(entry)),
        };
        failures.push(Failure::plain(words));
    }
    Failure::all(failures)?;
    let (file, mut preferences) = own(cli)?;
    preferences["credentialPluginPolicy"] = policy.into();
    if let Some(fields) = preferences.as_object_mut() {
        fields.remove("credentialPluginAllowlist");
    }
    if !allowed.is_empty() {
        preferences["credentialPluginAllowlist"] = allowed.into();
    }
    save(cli, &file, &preferences)
}

pub fn set(cli: &Cli) -> Result<(), Failure> {
    let (section, name, command) = (cli.flags.text("section"), cli.flags.text("name"), cli.flags.text("command"));
    let (before, after) = (cli.flags.list("prependarg"), cli.flags.list("appendarg"));
    let wrong = |words: &str| Err(Failure::plain(words));
    match section {
        "" => return wrong("required flag(s) \"section\" not set"),
        "credentialplugin" => return set_policy(cli),
        "aliases" if name.is_empty() => return wrong("--name is required when --section=aliases"),
        "defaults" if !name.is_empty() => return wrong("--name should not be specified when --section=defaults"),
        "defaults" if !before.is_empty() || !after.is_empty() => {
            return wrong("--prependarg and --appendarg are only valid for --section=aliases");
        }
        "aliases" | "defaults" if command.is_empty() => {
            return wrong("--command is required when --section=aliases or --section=defaults");
        }
        "aliases" | "defaults" => {}
        other => {
            let words = "--section must be \"defaults\", \"aliases\", or \"credentialplugin\", got";
            return wrong(&format!("{words}: {other}"));
        }
    }
    let mut options = Vec::new();
    for option in cli.flags.list("option") {
        let pair = option.split_once('=').map(|(flag, value)| (flag.trim_start_matches('-'), value));
        let Some((flag, value)) = pair.filter(|(flag, _)| !flag.is_empty()) else {
            let option = go_compat::quote(&option);
            return wrong(&format!("invalid option format {option}, expected flag=value"));
        };
        options.push(json!({"name": flag, "default": value}));
    }
    let (file, mut preferences) = own(cli)?;
    let mut entries = preferences[section].as_array().cloned().unwrap_or_default();
    let (key, value) = if section == "aliases" { ("name", name) } else { ("command", command) };
    let at = entries.iter().position(|entry| entry[key] == value);
    if at.is_some() && !cli.flags.bool("overwrite") {
        let value = go_compat::quote(value);
        return wrong(&match section {
            "aliases" => format!("alias {value} already exists, use --overwrite to replace"),
            _ => format!("defaults for command {value} already exist, use --overwrite to replace"),
        });
    }
    let mut entry = at.map_or_else(|| json!({}), |at| entries.remove(at));
    entry[key] = value.into();
    entry["command"] = command.into();
    for (field, given) in [("prependArgs", json!(before)), ("appendArgs", json!(after)), ("options", options.into())] {
        if given.as_array().is_some_and(|given| !given.is_empty()) {
            entry[field] = given;
        }
    }
    entries.insert(at.unwrap_or(entries.len()), entry);
    preferences[section] = entries.into();
    save(cli, &file, &preferences)
}
