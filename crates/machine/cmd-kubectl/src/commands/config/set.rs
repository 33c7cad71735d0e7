//! `kubectl config set-cluster`, `set-credentials`, `set` and `unset`.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use json::{Value, json};
use shell::path;

use super::{Editor, one_name, unexpected};
use crate::cli::Cli;
use crate::cmdline::{Command, Flag};
use crate::failure::Failure;

static CLUSTER_FLAGS: [Flag; 6] = [
    Flag::switch("embed-certs", "keep the content of certificate files, not their names"),
    Flag::text("proxy-url", "proxy to the cluster"),
    Flag::text("certificate-authority", "file with the certificate of the cluster's authority"),
    Flag::switch("insecure-skip-tls-verify", "do not check the server's certificate"),
    Flag::text("server", "URL of the API server"),
    Flag::text("tls-server-name", "name to expect in the server's certificate"),
];
static USER_FLAGS: [Flag; 14] = [
    Flag::switch("embed-certs", "keep the content of certificate files, not their names"),
    Flag::text("exec-api-version", "version of the API that the command speaks"),
    Flag::list("exec-arg", "argument of the command"),
    Flag::text("exec-command", "command that gets the user's credentials"),
    Flag::array("exec-env", "variable for the command as KEY=value"),
    Flag::text("exec-interactive-mode", "whether the command can use standard input: Never, IfAvailable or Always"),
    Flag::switch("exec-provide-cluster-info", "give the command information about the cluster"),
    Flag::text("password", "password of a user who has one"),
    Flag::text("username", "name that goes with it"),
    Flag::text("auth-provider", "provider of the user's credentials").unsupported(),
    Flag::list("auth-provider-arg", "setting of the provider as KEY=value").unsupported(),
    Flag::text("client-certificate", "file with the user's certificate"),
    Flag::text("client-key", "file with its key"),
    Flag::text("token", "bearer token of the user"),
];
static SET_FLAGS: [Flag; 1] = [Flag::switch("set-raw-bytes", "write a value as bytes")];

pub static SET_CLUSTER: Command = Command::leaf(
    "set-cluster",
    "NAME [--server=server] [--certificate-authority=path/to/certificate/authority] [--insecure-skip-tls-verify=true] [--tls-server-name=example.com]",
    "Create or change a cluster entry",
    &[&CLUSTER_FLAGS],
    |cli| Box::pin(async move { cluster(&cli) }),
);
pub static SET_CREDENTIALS: Command = Command::leaf(
    "set-credentials",
    "NAME [--client-certificate=path/to/certfile] [--client-key=path/to/keyfile] [--token=bearer_token] [--username=basic_user] [--password=basic_password]",
    "Create or change a user entry",
    &[&USER_FLAGS],
    |cli| Box::pin(async move { credentials(&cli) }),
);
pub static SET: Command =
    Command::leaf("set", "PROPERTY_NAME PROPERTY_VALUE", "Set a single value", &[&SET_FLAGS], |cli| {
        Box::pin(async move { set(&cli) })
    });
pub static UNSET: Command =
    Command::leaf("unset", "PROPERTY_NAME", "Remove a single value", &[], |cli| Box::pin(async move { unset(&cli) }));

/// Sets a certificate: its path, or its content with `--embed-certs`. The path is relative if the file is in `folder`,
/// the directory of the kubeconfig.
fn certificate(cli: &Cli, fields: &mut Value, name: &str, folder: &str) {
    if !cli.flags.changed(name) {
        return;
    }
    let file = cli.flags.text(name);
    if cli.flags.bool("embed-certs") {
        fields[format!("{name}-data")] = STANDARD.encode(cli.read(file).unwrap_or_default()).into();
    } else {
        let path = cli.process.path(file);
        let beside = path.strip_prefix(folder).and_then(|rest| rest.strip_prefix('/'));
        fields[name] = beside.unwrap_or(&path).into();
    }
}

fn embeddable(cli: &Cli, names: &[&str]) -> Result<(), Failure> {
    for name in names.iter().filter(|name| cli.flags.bool("embed-certs") && cli.flags.changed(name)) {
        let file = cli.flags.text(name);
        cli.read(file)
            .map_err(|why| Failure::plain(format!("could not stat {name} file {file}: stat {file}: {why}")))?;
    }
    Ok(())
}

pub fn cluster(cli: &Cli) -> Result<(), Failure> {
    let name = one_name(cli)?;
    embeddable(cli, &["certificate-authority"])?;
    let mut editor = Editor::open(cli)?;
    let folder = path::parent(editor.file()).to_owned();
    editor.change("clusters", &name, |cluster| {
        certificate(cli, cluster, "certificate-authority", &folder);
        if cli.flags.changed("insecure-skip-tls-verify") {
            cluster["insecure-skip-tls-verify"] = cli.flags.bool("insecure-skip-tls-verify").into();
        }
        for field in ["proxy-url", "server", "tls-server-name"] {
            if cli.flags.changed(field) {
                cluster[field] = cli.flags.text(field).trim_end_matches('/').into();
            }
        }
    })?;
    cli.println(format_args!("Cluster \"{name}\" set."));
    Ok(())
}

pub fn credentials(cli: &Cli) -> Result<(), Failure> {
    let name = one_name(cli)?;
    if cli.flags.changed("token") && cli.flags.changed("username") {
        return Err(Failure::plain(
            "you cannot specify more than one authentication method at the same time: --token, --username/--password",
        ));
    }
    embeddable(cli, &["client-certificate", "client-key"])?;
    let mut editor = Editor::open(cli)?;
    let folder = path::parent(editor.file()).to_owned();
    editor.change("users", &name, |user| {
        certificate(cli, user, "client-certificate", &folder);
        certificate(cli, user, "client-key", &folder);
        let ways: [&[&str]; 2] = [&["token"], &["password", "username"]];
        let is_set = |way: &&[&str]| way.iter().any(|field| cli.flags.changed(field));
        for way in ways {
            for field in way {
                if cli.flags.changed(field) {
                    user[*field] = cli.flags.text(field).into();
                } else if let (true, false, Some(fields)) =
                    (ways.iter().any(is_set), is_set(&way), user.as_object_mut())
                {
                    // One way to authenticate replaces the other.
                    fields.remove(field);
                }
            }
        }
        if cli.flags.changed("exec-command") {
            user["exec"]["command"] = cli.flags.text("exec-command").into();
            user["exec"]["args"] = Value::Null;
        }
        // Without `exec`, there is nothing to change.
        let Some(exec) = user.get_mut("exec") else { return };
        if cli.flags.changed("exec-api-version") {
            exec["apiVersion"] = cli.flags.text("exec-api-version").into();
        }
        if cli.flags.changed("exec-interactive-mode") {
            exec["interactiveMode"] = cli.flags.text("exec-interactive-mode").into();
        }
        if cli.flags.changed("exec-provide-cluster-info") {
            exec["provideClusterInfo"] = cli.flags.bool("exec-provide-cluster-info").into();
        }
        if cli.flags.changed("exec-arg") {
            exec["args"] = cli.flags.list("exec-arg").into();
        }
        for variable in cli.flags.list("exec-env") {
            let (name, value) = variable.split_once('=').unwrap_or((&variable, ""));
            let mut all = exec["env"].as_array().cloned().unwrap_or_default();
            all.retain(|known| known["name"] != name);
            all.push(json!({"name": name, "value": value}));
            exec["env"] = all.into();
        }
    })?;
    cli.println(format_args!("User \"{name}\" set."));
    Ok(())
}

/// The three parts of a path such as `contexts.NAME.namespace`. Names can contain dots.
fn property(path: &str, editor: &Editor<'_>) -> Option<(String, String, String)> {
    let (part, rest) = path.split_once('.')?;
    let known = editor.config().merged[part].as_array()?.iter();
    let mut names: Vec<&str> = known.filter_map(|item| item["name"].as_str()).collect();
    names.sort_by_key(|name| std::cmp::Reverse(name.len()));
    for name in names {
        if rest == name {
            return Some((part.to_owned(), name.to_owned(), String::new()));
        }
        if let Some(field) = rest.strip_prefix(name).and_then(|rest| rest.strip_prefix('.')) {
            return Some((part.to_owned(), name.to_owned(), field.to_owned()));
        }
    }
    let (name, field) = rest.split_once('.').unwrap_or((rest, ""));
    Some((part.to_owned(), name.to_owned(), field.to_owned()))
}

fn unparsed(path: &str) -> Failure {
    Failure::plain(format!("unable to parse {path} after [] at api.Config"))
}

pub fn set(cli: &Cli) -> Result<(), Failure> {
    let [path, value] = cli.args() else {
        return Err(unexpected(cli));
    };
    let mut editor = Editor::open(cli)?;
    match property(path, &editor) {
        None if path == "current-context" => editor.set(path, value.clone().into())?,
        Some((part, name, field))
            if !field.is_empty() && matches!(part.as_str(), "clusters" | "contexts" | "users") =>
        {
            let value: Value = match value.as_str() {
                // Binary data is stored in base64, without line breaks.
                text if field.ends_with("-data") && cli.flags.bool("set-raw-bytes") => STANDARD.encode(text).into(),
                text if field.ends_with("-data") => {
                    let bytes = STANDARD.decode(text.replace(['\n', '\r'], ""));
                    let wrong = |_| Failure::plain(format!("error decoding {field}: illegal base64 data"));
                    STANDARD.encode(bytes.map_err(wrong)?).into()
                }
                "true" => true.into(),
                "false" => false.into(),
                text => text.into(),
            };
            editor.change(&part, &name, |fields| fields[field] = value)?;
        }
        _ => return Err(unparsed(path)),
    }
    cli.println(format_args!("Property \"{path}\" set."));
    Ok(())
}

pub fn unset(cli: &Cli) -> Result<(), Failure> {
    let path = one_name(cli)?;
    let mut editor = Editor::open(cli)?;
    match property(&path, &editor) {
        None if path == "current-context" => editor.set(&path, "".into())?,
        Some((part, name, field)) if matches!(part.as_str(), "clusters" | "contexts" | "users") => {
            if !field.is_empty() && editor.config().find(&part, &name).is_none() {
                return Err(Failure::plain(format!("current map key `{name}` is invalid")));
            }
            if field.is_empty() {
                editor.remove(&part, &name)?;
            } else {
                editor.change(&part, &name, |fields| {
                    if let Some(fields) = fields.as_object_mut() {
                        fields.remove(&field);
                    }
                })?;
            }
        }
        _ => return Err(unparsed(&path)),
    }
    cli.println(format_args!("Property \"{path}\" unset."));
    Ok(())
}
