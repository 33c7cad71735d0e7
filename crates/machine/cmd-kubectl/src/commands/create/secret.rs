//! `kubectl create secret`.

use std::rc::Rc;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use json::{Map, json};

use super::config_source::{KEY_WORDS, SOURCES, entries, hashed, is_key};
use crate::cli::Cli;
use crate::cmdline::{Command, Flag, RunFuture};
use crate::failure::Failure;
use crate::generate::{DRY_RUN, MAKE, Made, PRINT, known, one_name};
use go_compat::go_json::compact_kept;

static TYPE: [Flag; 1] = [Flag::text("type", "type of the secret")];
static TLS_FLAGS: [Flag; 3] = [
    Flag::switch("append-hash", "append a hash of the content to the name"),
    Flag::text("cert", "file of the certificate"),
    Flag::text("key", "file of the key"),
];
static REGISTRY_FLAGS: [Flag; 6] = [
    Flag::switch("append-hash", "append a hash of the content to the name"),
    Flag::text("docker-email", "mail address at the registry"),
    Flag::text("docker-password", "password at the registry"),
    Flag::text("docker-server", "address of the registry").default("https://index.docker.io/v1/"),
    Flag::text("docker-username", "name at the registry"),
    Flag::list("from-file", "file of the registry's credentials"),
];

pub static SECRET: Command = Command::group(
    "secret",
    "(docker-registry | generic | tls)",
    "Create a Secret",
    &[&REGISTRY, &GENERIC, &TLS],
)
.long(
    "Create a Secret.\n\n A docker-registry Secret holds registry credentials, a tls Secret a certificate and its key, and a generic \
             Secret any data.",
);

static GENERIC: Command = Command::leaf(
    "generic",
    "NAME [--type=string] [--from-file=[key=]source] [--from-literal=key1=value1] [--dry-run=server|client|none]",
    "Create a Secret from values or files",
    &[&TYPE, &SOURCES, &DRY_RUN, &PRINT, &MAKE],
    |cli| Box::pin(async move { generic(&cli).await }),
);
static TLS: Command = Command::leaf(
    "tls",
    "NAME --cert=path/to/cert/file --key=path/to/key/file [--dry-run=server|client|none]",
    "Create a Secret with a certificate and its key",
    &[&TLS_FLAGS, &DRY_RUN, &PRINT, &MAKE],
    |cli| Box::pin(async move { tls(&cli).await }),
);
static REGISTRY: Command = Command::leaf(
    "docker-registry",
    "NAME --docker-username=user --docker-password=password --docker-email=email [--docker-server=string] [--from-file=[key=]source] [--dry-run=server|client|none]",
    "Create a Secret for a container registry",
    &[&REGISTRY_FLAGS, &DRY_RUN, &PRINT, &MAKE],
    run_registry,
);

fn run_registry(cli: Rc<Cli>) -> RunFuture {
    Box::pin(async move { registry(&cli).await })
}

async fn make(cli: &Cli, name: &str, data: Map, kind: &str) -> Result<(), Failure> {
    let mut fields = json!({});
    if !data.is_empty() {
        let mut data = data;
        data.sort_keys();
        fields["data"] = data.into();
    }
    if !kind.is_empty() {
        fields["type"] = kind.into();
    }
    let made = Made::new(cli, known("", "v1", "secrets", "Secret", true), name, fields)?;
    hashed(cli, made).await.create(cli, "failed to create secret ").await
}

async fn generic(cli: &Cli) -> Result<(), Failure> {
    let name = one_name(cli)?;
    let mut data = Map::new();
    entries(cli, &mut |key, bytes| {
        if !is_key(&key) {
            let key = go_compat::quote(&key);
            return Err(Failure::plain(format!("{key} is not valid key name for a Secret {KEY_WORDS}")));
        }
        if data.contains_key(&key) {
            let words = format!("cannot add key {key}, another key by that name already exists");
            return Err(Failure::plain(words));
        }
        data.insert(key, STANDARD.encode(bytes).into());
        Ok(())
    })?;
    make(cli, &name, data, cli.flags.text("type")).await
}

async fn tls(cli: &Cli) -> Result<(), Failure> {
    let name = one_name(cli)?;
    let mut data = Map::new();
    if cli.flags.text("key").is_empty() || cli.flags.text("cert").is_empty() {
        return Err(Failure::plain("key and cert must be specified"));
    }
    let read = |flag: &str| {
        let file = cli.flags.text(flag);
        cli.read(file).map_err(|why| Failure::plain(format!("Cannot read file {file}, open {file}: {why}")))
    };
    let (certificate, key) = (read("cert")?, read("key")?);
    program::tls::key_pair(&certificate, &key).map_err(Failure::plain)?;
    data.insert("tls.crt", STANDARD.encode(certificate).into());
    data.insert("tls.key", STANDARD.encode(key).into());
    make(cli, &name, data, "kubernetes.io/tls").await
}

async fn registry(cli: &Cli) -> Result<(), Failure> {
    let name = one_name(cli)?;
    let flag = |name: &str| cli.flags.text(name).to_owned();
    let mut data = Map::new();
    let files = cli.flags.list("from-file");
    if let [file, ..] = &files[..] {
        let file = file.rsplit('=').next().unwrap_or(file);
        let bytes = cli.read(file).map_err(|why| Failure::plain(format!("error reading {file}: {why}")))?;
        data.insert(".dockerconfigjson", STANDARD.encode(bytes).into());
    } else {
        if flag("docker-username").is_empty() || flag("docker-password").is_empty() || flag("docker-server").is_empty()
        {
            let words = "either --from-file or the combination of --docker-username, --docker-password and --docker-server is required";
            return Err(Failure::plain(words));
        }
        let (user, password) = (flag("docker-username"), flag("docker-password"));
        let mut entry = json!({"username": user, "password": password});
        if !flag("docker-email").is_empty() {
            entry["email"] = flag("docker-email").into();
        }
        entry["auth"] = STANDARD.encode(format!("{user}:{password}")).into();
        let mut auths = Map::new();
        auths.insert(flag("docker-server"), entry);
        let text = compact_kept(&json!({"auths": auths}));
        data.insert(".dockerconfigjson", STANDARD.encode(text).into());
    }
    make(cli, &name, data, "kubernetes.io/dockerconfigjson").await
}
