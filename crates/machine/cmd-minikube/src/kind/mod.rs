//! `kind` (`github.com/kubernetes-sigs/kind`, `pkg/cmd/kind`).

mod config;
mod configure;
pub mod record;

use crate::addons::{CLASS, PROVISIONER};
use crate::cluster::{self, add_context, image_id, kubectl, load_image, remove_context};
use config::Config;
use record::Record;
use shell::Process;
use shell::options::{self, Options, Spec, Style};

const VERSION: &str = "0.31.0";

const OPTIONS: Spec =
    Spec::new("-n --name NAME, --config FILE, --image NAME, --nodes NAMES, -A --all, --version, -h --help")
        .inert("--wait TIME, --retain, -v --verbosity N")
        .unsupported("--kubeconfig FILE, --internal, -q --quiet")
        .style(Style::Pflag);

const HELP: &str = "\
Prepares the simulated cluster as kind prepares its own. It creates no cluster.

Usage:
  kind create cluster [--name NAME] [--config FILE]   Adds a context and a default StorageClass, and applies the file
  kind delete cluster [--name NAME]                   Removes the context, and undoes the file's changes
  kind get clusters | nodes | kubeconfig
  kind export kubeconfig
  kind load docker-image IMAGE...                     Copies images of docker to the nodes
  kind version
";

pub async fn run(process: &Process) -> i32 {
    let done = match options::parse(process, &OPTIONS, process.args.get(1..).unwrap_or_default()) {
        Ok(options) => command(process, &options).await,
        Err(why) => Err(why.to_string()),
    };
    match done {
        Ok(text) => {
            process.print(text).await;
            0
        }
        Err(why) => {
            process.eprint(format!("ERROR: {why}\n"));
            1
        }
    }
}

/// Runs a command, and returns its output.
async fn command(process: &Process, options: &Options) -> Result<String, String> {
    let words: Vec<&str> = options.operands.iter().map(String::as_str).collect();
    let given = options.value("--name").or(process.var("KIND_CLUSTER_NAME"));
    let name = given.unwrap_or("kind");
    let files = process.fs();
    let existing = || Record::read(&files, name).ok_or_else(|| format!("no nodes found for cluster \"{name}\""));
    let lines = |all: Vec<String>, none: String| {
        if all.is_empty() {
            process.eprint(none);
        }
        all.into_iter().map(|line| line + "\n").collect()
    };
    match words[..] {
        _ if options.has("--help") => return Ok(HELP.to_owned()),
        [] if options.has("--version") => return Ok(format!("kind version {VERSION}\n")),
        [] | ["help", ..] => return Ok(HELP.to_owned()),
        ["version"] => return Ok(format!("kind v{VERSION} go1.25.5 linux/amd64\n")),
        ["create", "cluster"] => {
            create(process, options, given).await.map_err(|why| format!("failed to create cluster: {why}"))?;
        }
        ["delete", "cluster"] => delete(process, name).await?,
        ["delete", "clusters", ref names @ ..] => {
            let is_named = |name: &&String| options.has("--all") || names.contains(&name.as_str());
            for name in Record::names(&files).iter().filter(is_named) {
                delete(process, name).await?;
            }
        }
        ["get", "clusters"] => return Ok(lines(Record::names(&files), "No kind clusters found.\n".into())),
        ["get", "nodes"] => {
            let names = existing().into_iter().flat_map(|record| record.nodes).map(|node| node.name).collect();
            return Ok(lines(names, format!("No kind nodes found for cluster \"{name}\".\n")));
        }
        ["get", "kubeconfig"] => {
            existing()?;
            return kubectl(process, &["config", "view", "--raw", "--minify", &format!("--context=kind-{name}")]).await;
        }
        ["export", "kubeconfig"] => {
            existing()?;
            use_context(process, name).await?;
        }
        ["load", "docker-image", ref images @ ..] if !images.is_empty() => {
            load(process, &existing()?, images, options.value("--nodes")).await?;
        }
        _ => {
            options::unknown(process, &words.join(" "));
            return Err(format!("unknown command \"{}\" for \"kind\"", words.join(" ")));
        }
    }
    Ok(String::new())
}

async fn use_context(process: &Process, name: &str) -> Result<(), String> {
    add_context(process, &format!("kind-{name}")).await?;
    process.eprint(format!("Set kubectl context to \"kind-{name}\"\n"));
    Ok(())
}

async fn create(process: &Process, options: &Options, name: Option<&str>) -> Result<(), String> {
    let config = match options.value("--config") {
        None => Config::default(),
        Some("-") => Config::parse(&process.stdin.read_to_end(1 << 20).await.unwrap_or_default())?,
        Some(path) => {
            let content = process.fs().read(&process.path(path));
            let why =
                |why: shell::FsError| format!("error reading file: open {path}: {}", why.to_string().to_lowercase());
            Config::parse(&content.map_err(why)?)?
        }
    };
    let name = name.or(config.name.as_deref()).unwrap_or("kind");
    if !record::is_name(name) {
        return Err(format!("'{name}' is not a valid cluster name, cluster names must match `^[a-z0-9.-]+$`"));
    }
    if Record::read(&process.fs(), name).is_some() {
        return Err(format!("node(s) already exist for a cluster with the name \"{name}\""));
    }
    let nodes = cluster::nodes(process).await?;
    cluster::explain(process, &nodes);
    if !Record::names(&process.fs()).is_empty() {
        process.notice("All clusters of Kubarium's kind are the same one: they share their objects and settings.");
    }
    for setting in &config.ignored {
        process.notice(format!(
            "Kubarium's kind ignores {setting} in its configuration: the cluster keeps its own setting."
        ));
    }
    let version = &nodes[0].version;
    let mut images = config.nodes.iter().filter_map(|node| node.image.as_deref()).chain(options.value("--image"));
    if images.any(|image| !image.contains(version.as_str())) {
        process.notice(format!("Kubarium's kind ignores the image of a node: the cluster stays at {version}."));
    }
    let step = |words: &str| process.eprint(format!(" ✓ {words}\n"));
    process.eprint(format!("Creating cluster \"{name}\" ...\n"));
    step(&format!("Ensuring node image (kindest/node:{version}) 🖼"));
    step(&format!("Preparing nodes {}", "📦 ".repeat(config.nodes.len().clamp(1, 100))));
    step("Writing configuration 📜");
    let mut record = Record::new(name, &nodes, process.unix_time());
    let mut done = configure::apply(process, &config, &nodes, &mut record).await;
    if done.is_ok() {
        step("Starting control-plane 🕹️");
        step("Installing CNI 🔌");
        done = finish(process, &record).await;
    }
    if let Err(why) = done {
        // The real one deletes a cluster that does not start.
        configure::undo(process, &record).await?;
        return Err(why);
    }
    step("Installing StorageClass 💾");
    if config.nodes.iter().any(|node| !node.is_control_plane) {
        step("Joining worker nodes 🚜");
    }
    use_context(process, name).await?;
    process.eprint(format!(
        "You can now use your cluster with:\n\nkubectl cluster-info --context kind-{name}\n\nThanks for using kind! 😊\n"
    ));
    Ok(())
}

async fn finish(process: &Process, record: &Record) -> Result<(), String> {
    PROVISIONER.enable(process).await?;
    CLASS.enable(process).await?;
    record.write(&process.fs())
}

async fn delete(process: &Process, name: &str) -> Result<(), String> {
    process.eprint(format!("Deleting cluster \"{name}\" ...\n"));
    let Some(record) = Record::read(&process.fs(), name) else { return Ok(()) };
    process.notice(
        "Kubarium's kind does not delete the simulated cluster: it removes its context and its settings, and all objects \
         stay; start a new cluster for an empty one.",
    );
    record.remove(&process.fs())?;
    remove_context(process, &format!("kind-{name}")).await;
    configure::undo(process, &record).await?;
    let names: Vec<String> = record.nodes.iter().map(|node| format!("\"{}\"", node.name)).collect();
    process.eprint(format!("Deleted nodes: [{}]\n", names.join(" ")));
    Ok(())
}

async fn load(process: &Process, record: &Record, images: &[&str], only: Option<&str>) -> Result<(), String> {
    let only: Vec<&str> = only.into_iter().flat_map(|names| names.split(',')).collect();
    if let Some(name) = only.iter().find(|name| record.nodes.iter().all(|node| node.name != **name)) {
        return Err(format!("unknown node: {name}"));
    }
    for image in images {
        let id = image_id(process, image).await.ok_or_else(|| format!("image: \"{image}\" not present locally"))?;
        for node in record.nodes.iter().filter(|node| only.is_empty() || only.contains(&node.name.as_str())) {
            let name = &node.name;
            process.eprint(format!(
                "Image: \"{image}\" with ID \"sha256:{id}\" not yet present on node \"{name}\", loading...\n"
            ));
            load_image(process, image, &node.node).await?;
        }
    }
    Ok(())
}
