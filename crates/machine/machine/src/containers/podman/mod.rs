//! Podman: builds images, and runs containers outside of the cluster.

mod archive;
mod build;
mod config;
mod disks;
mod engine;
mod format;
mod image;
mod images;
pub(crate) mod line;
mod nodes;
mod oci;
mod registries;
mod run;
mod volume;

pub(super) use config::config_of;

use super::ContainerEnvironment;
use crate::podman::{Podman, Published};
use engine::Engine;
use format::formatted;
use program::transport::LocalBoxFuture;
use protocol::disks::{FileRecord, Owner};
use protocol::record::Effect;
use shell::options::Options;
use shell::{Files, Process, Progress};
use std::rc::Rc;

const NOT_DOCKER: &str = "On this machine, `docker` starts Podman, a tool with nearly the same commands. Docker itself \
    words its errors differently.";

/// The exit code and message of a failed command.
struct Failure(i32, String);

fn fail<T>(code: i32, why: impl Into<String>) -> Result<T, Failure> {
    Err(Failure(code, why.into()))
}

/// Creates podman without images.
pub(super) fn make(ContainerEnvironment(setup, parts, net, _): ContainerEnvironment, files: Files) -> Rc<dyn Podman> {
    Rc::new(Engine::new(setup, parts, net, files))
}

impl Podman for Engine {
    fn command(self: Rc<Self>, process: Process) -> LocalBoxFuture<'static, i32> {
        Box::pin(async move {
            self.update_clock(&process);
            match perform(&self, &process).await {
                Ok(code) => code,
                Err(Failure(code, why)) => {
                    process.eprint(format!("Error: {why}\n"));
                    if shell::path::file_name(&process.args[0]) == "docker" {
                        process.notice(NOT_DOCKER);
                    }
                    code
                }
            }
        })
    }

    fn run(&self, now: u64, polls: u32) -> (Progress, Option<u64>) {
        Engine::run(self, now, polls)
    }

    fn containers(&self) -> Vec<protocol::ContainerView> {
        let state = self.state.borrow();
        let records = state.records.iter();
        records
            .map(|record| protocol::ContainerView {
                name: record.name.clone(),
                image: record.image.0.clone(),
                ports: record.ports.clone(),
                is_running: record.is_running(),
            })
            .collect()
    }

    fn fork(
        &self,
        ContainerEnvironment(setup, parts, net, _): ContainerEnvironment,
        disk: (Files, Files),
    ) -> Rc<dyn Podman> {
        Rc::new(Engine::fork(self, setup, parts, net, disk))
    }

    fn capture(&self) -> Vec<(Owner, Vec<FileRecord>)> {
        disks::capture(self)
    }

    fn restore(&self, owner: Owner, files: Vec<FileRecord>) {
        disks::restore(self, owner, files);
    }

    fn files(&self, name: &str) -> Option<Files> {
        let state = self.state.borrow();
        match super::etcd::volume_name(name) {
            Some(volume) => state.volumes.get(volume.strip_prefix("podman/")?).cloned(),
            None => state.records.iter().find_map(|record| record.inner.files_if_named(name)),
        }
    }

    fn published(&self, image: &str) -> Option<Published> {
        let state = self.state.borrow();
        let name = container_api::reference(image);
        let image = state.public.get(&format!("{}{name}", cmd_minikube::TO_NODES)).or(state.public.get(&name))?;
        let config::Config { entry, command, env, cwd, ports, .. } = image.config.clone();
        Some(Published { os: image.os.clone(), base: image.base.clone(), entry, args: command, env, cwd, ports })
    }
}

/// Commands of the real programs that are not simulated.
const LACKING: &str = "artifact attach auto-update builder buildx checkpoint cleanup clone compose config context diff \
    events exists farm generate healthcheck import info init kube machine manifest mount network node pause play plugin \
    pod prune rename restore search secret service stack stats swarm system top trust unmount unpause unshare untag update";

const HELP: &str = "Manage pods, containers and images

Usage:
  podman [options] [command]

Available Commands:
  build       Build an image using instructions from Containerfiles
  commit      Create new image based on the changed container
  cp          Copy files/folders between a container and the local filesystem
  create      Create but do not start a container
  exec        Run a process in a running container
  export      Export container's filesystem contents as a tar archive
  history     Show history of a specified image
  image       Manage images
  images      List images in local storage
  inspect     Display the configuration of object denoted by ID
  kill        Kill one or more running containers with a specific signal
  load        Load image(s) from a tar archive
  login       Log in to a container registry
  logout      Log out of a container registry
  logs        Fetch the logs of one or more containers
  port        List port mappings or a specific mapping for the container
  ps          List containers
  pull        Pull an image from a registry
  push        Push an image to a specified destination
  restart     Restart one or more containers
  rm          Remove one or more containers
  rmi         Remove one or more images from local storage
  run         Run a command in a new container
  save        Save image(s) to an archive
  start       Start one or more containers
  stop        Stop one or more containers
  tag         Add an additional name to a local image
  version     Display the Podman version information
  volume      Manage volumes
  wait        Block on one or more containers
";

async fn perform(engine: &Engine, process: &Process) -> Result<i32, Failure> {
    let mut words = process.args[1..].to_vec();
    // `podman image rm` is `podman rmi`, and `podman container ls` is `podman ps`.
    let group = words.first().filter(|word| matches!(word.as_str(), "image" | "container")).cloned();
    if let Some(group) = group {
        words.remove(0);
        let command = match (group.as_str(), words.first().map_or("", String::as_str)) {
            ("image", "ls" | "list") => "images",
            ("image", "rm") => "rmi",
            ("image", "tree") => "tree",
            ("container", "ls" | "list") => "ps",
            (_, other) => other,
        };
        let command = command.to_owned();
        match words.first_mut() {
            Some(first) => *first = command,
            None => words.push(command),
        }
    }
    let (command, args) = words.split_first().map_or(("", &[][..]), |(command, args)| (command.as_str(), args));
    let options = || line::parse(process, command, args);
    match command {
        "build" | "buildx" => build::build(engine, process, options()?).await?,
        "images" => images::list(engine, process, options()?).await?,
        "tree" => images::tree(engine, process, options()?).await?,
        "history" => images::history(engine, process, options()?).await?,
        "pull" => registries::pull(engine, process, options()?).await?,
        "push" => registries::push(engine, process, options()?).await?,
        "tag" => images::tag(engine, &options()?.operands)?,
        "rmi" => images::remove(engine, process, options()?).await?,
        "save" => archive::save(engine, process, options()?).await?,
        "load" => archive::load(engine, process, options()?).await?,
        "commit" => images::commit(engine, process, options()?).await?,
        "login" => registries::login(process, options()?).await?,
        "logout" => registries::logout(process, &options()?.operands).await?,
        "run" => return run::run(engine, process, options()?, true).await,
        "create" => return run::run(engine, process, options()?, false).await,
        "ps" => run::list(engine, process, options()?).await?,
        "exec" => return run::exec(engine, process, options()?).await,
        "logs" => run::logs(engine, process, options()?).await?,
        "start" | "stop" | "restart" | "kill" | "rm" | "wait" => {
            return run::change_state(engine, process, command, options()?).await;
        }
        "port" => run::ports(engine, process, options()?).await?,
        "volume" => volume::run(engine, process, options()?).await?,
        "cp" => run::copy(engine, process, options()?)?,
        "export" => run::export(engine, process, options()?).await?,
        "inspect" => images::inspect(engine, process, options()?).await?,
        "version" | "--version" | "-v" => {
            options()?;
            process.print("podman version 5.4.2\n").await;
        }
        "" | "help" | "--help" | "-h" => process.print(HELP).await,
        other => {
            if other.starts_with('-') {
                shell::options::unknown(process, other);
            } else if LACKING.split(' ').any(|known| known == other) {
                process.notice(format!("Kubarium's podman and docker have no command {other}, although the real ones do; podman --help lists the commands."));
            }
            return fail(
                125,
                format!("unrecognized command `podman {other}`\nTry 'podman --help' for more information"),
            );
        }
    }

    if matches!(command, "build" | "buildx" | "commit" | "load" | "pull" | "push" | "rmi" | "tag") {
        shell::effects::note(Effect::Images);
    }
    Ok(0)
}

/// Formats rows as a table, with two spaces between the columns.
fn table(rows: &[Vec<String>]) -> String {
    let width = |column: usize| rows.iter().map(|row| row[column].chars().count()).max().unwrap_or(0);
    let widths: Vec<usize> = (0..rows.first().map_or(0, Vec::len)).map(width).collect();
    let line = |row: &Vec<String>| {
        let cells = row.iter().zip(&widths).map(|(cell, width)| format!("{cell:<width$}  "));
        cells.collect::<String>().trim_end().to_owned() + "\n"
    };
    rows.iter().map(line).collect()
}

/// The first operand of a command that requires one.
fn operand<'a>(options: &'a Options, what: &str) -> Result<&'a str, Failure> {
    options
        .operands
        .first()
        .map(String::as_str)
        .ok_or_else(|| Failure(125, format!("you must provide at least one {what}")))
}
