//! `kubectl config view`, `get-clusters` and `get-users`.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use json::Value;

use crate::cli::Cli;
use crate::cmdline::{Command, Flag};
use crate::failure::Failure;
use crate::kubeconfig::{KubeConfig, PARTS};
use crate::print::Format;
use go_compat::go_json::Order;

static FLAGS: [Flag; 8] = [
    Flag::switch("allow-missing-template-keys", "ignore missing fields in templates").default("true"),
    Flag::switch("flatten", "put the content of files in their place"),
    Flag::switch("merge", "show all files as one").bare("true").default("true").unsupported(),
    Flag::switch("minify", "only what the current context needs"),
    Flag::text("output", "output format").short('o').default("yaml"),
    Flag::switch("raw", "show secrets too"),
    Flag::switch("show-managed-fields", "keep managedFields in the output"),
    Flag::text("template", "template or template file for -o go-template"),
];

pub static VIEW: Command =
    Command::leaf("view", "[flags]", "Show the configuration", &[&FLAGS], |cli| Box::pin(async move { view(&cli) }));
pub static GET_CLUSTERS: Command =
    Command::leaf("get-clusters", "", "List clusters", &[], |cli| Box::pin(async move { names(&cli, "clusters") }));
pub static GET_USERS: Command =
    Command::leaf("get-users", "", "List users", &[], |cli| Box::pin(async move { names(&cli, "users") }));

pub fn names(cli: &Cli, part: &str) -> Result<(), Failure> {
    let config = KubeConfig::load(&cli.process, &cli.flags)?;
    cli.println("NAME");
    for item in config.merged[part].items() {
        cli.println(item["name"].text());
    }
    Ok(())
}

pub fn view(cli: &Cli) -> Result<(), Failure> {
    let mut config = KubeConfig::load(&cli.process, &cli.flags)?;
    if cli.flags.bool("flatten") {
        config.resolve();
    }
    let mut shown = config.merged.clone();
    if cli.flags.bool("minify") {
        minify(cli, &config, &mut shown)?;
    }
    for (part, _) in PARTS {
        if shown[part].as_array().is_some_and(Vec::is_empty) {
            shown[part] = Value::Null;
        }
    }
    if cli.flags.bool("flatten") {
        flatten(cli, &mut shown)?;
    } else if !cli.flags.bool("raw") {
        redact(&mut shown);
    }
    let text = Format::of(cli)?.object(cli, &shown, Order::Kept)?;
    cli.print(text);
    Ok(())
}

fn minify(cli: &Cli, config: &KubeConfig, shown: &mut Value) -> Result<(), Failure> {
    let name = if cli.flags.changed("context") { cli.flags.text("context") } else { config.current() };
    if name.is_empty() {
        return Err(Failure::plain("current-context must exist in order to minify"));
    }
    let Some(context) = config.find("contexts", name) else {
        return Err(Failure::plain("cannot locate context ".to_owned() + name));
    };
    let keep = [
        ("contexts", name.to_owned()),
        ("clusters", context["cluster"].text().to_owned()),
        ("users", context["user"].text().to_owned()),
    ];
    for (part, name) in keep {
        if let Some(items) = shown[part].as_array_mut() {
            items.retain(|item| item["name"] == name.as_str());
        }
    }
    shown["current-context"] = name.into();
    Ok(())
}

/// Replaces the file names of certificates and keys with their contents.
fn flatten(cli: &Cli, config: &mut Value) -> Result<(), Failure> {
    for (part, field) in PARTS {
        for item in config[part].as_array_mut().into_iter().flatten() {
            let Some(fields) = item[field].as_object_mut() else { continue };
            for name in ["certificate-authority", "client-certificate", "client-key"] {
                if let Some(Value::String(file)) = fields.remove(name) {
                    let content = cli.read(&file).map_err(|why| Failure::plain(format!("open {file}: {why}")))?;
                    fields.insert(format!("{name}-data"), STANDARD.encode(content).into());
                }
            }
        }
    }
    Ok(())
}

fn redact(config: &mut Value) {
    let hide = |fields: &mut Value, name: &str, with: &str| {
        if fields[name].is_string() {
            fields[name] = with.into();
        } else if let Some(fields) = fields.as_object_mut() {
            // Indexing a missing field has created a null value.
            if fields.get(name).is_some_and(Value::is_null) {
                fields.remove(name);
            }
        }
    };
    for cluster in config["clusters"].as_array_mut().into_iter().flatten() {
        hide(&mut cluster["cluster"], "certificate-authority-data", "DATA+OMITTED");
    }
    for user in config["users"].as_array_mut().into_iter().flatten() {
        for name in ["client-certificate-data", "client-key-data"] {
            hide(&mut user["user"], name, "DATA+OMITTED");
        }
        hide(&mut user["user"], "token", "REDACTED");
        hide(&mut user["user"], "password", "REDACTED");
    }
}
