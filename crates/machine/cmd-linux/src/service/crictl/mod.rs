//! `crictl`: the contents of this node's container runtime (`sigs.k8s.io/cri-tools`).

mod completion;
mod inspect;
pub(crate) mod line;
mod objects;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use calendar::micros::SECOND;
use json::{Value, json};
use machine_api::Certificate;
use machine_api::node::{Container, Image, RuntimeVerb, Sandbox, Usage, missing_cri_plugin};
use shell::Process;

pub use completion::complete;
use inspect::inspect;
use objects::{Object, short};
use program::Services;
use program::versions::{CONTAINERD, CRICTL, PAUSE};
use shell::options::Options;

const CONFIG: &str = "/etc/crictl.yaml";
const SOCKET: &str = "unix:///run/containerd/containerd.sock";
/// The polling interval of `logs -f`, the duration of an image pull, and the default time between the measurements of
/// `stats`, in microseconds.
const POLL: u64 = 500_000;
const PULL: u64 = 2 * SECOND;
const SAMPLE: u64 = SECOND;

pub(crate) fn refused() -> String {
    unreachable("connection refused")
}

/// The path of the runtime's socket, if this user may not write to it.
pub(crate) fn denied_socket(process: &Process) -> Option<&'static str> {
    const WRITE: u32 = 2;
    let (path, files) = (SOCKET.trim_start_matches("unix://"), process.fs());
    (process.user().uid != 0 && !files.with(|vfs| vfs.permits(path, WRITE))).then_some(path)
}

fn unreachable(why: &str) -> String {
    let socket = SOCKET.trim_start_matches("unix://");
    format!(
        "FATA[0000] validate service connection: validate CRI v1 runtime API for endpoint \"{SOCKET}\": rpc error: code = \
         Unavailable desc = connection error: desc = \"transport: Error while dialing: dial unix {socket}: connect: {why}\"\n"
    )
}

/// Checks the connection to the runtime, as every command does first.
async fn connect(process: &Process, node: &Services) -> Result<(), String> {
    if denied_socket(process).is_some() {
        return Err(unreachable("permission denied"));
    }
    if !node.has_cri_plugin().await.ok_or_else(refused)? {
        return Err(format!("FATA[0000] {}\n", missing_cri_plugin(SOCKET)));
    }
    Ok(())
}

/// The image of the container that holds the namespaces of a sandbox.
pub(crate) fn pause_image() -> String {
    format!("registry.k8s.io/pause:{PAUSE}")
}

pub async fn run(process: Process, node: Services) -> i32 {
    let line = match line::parse(&process) {
        Ok(line) => line,
        Err(why) => {
            process.eprint(format!(
                "FATA[0000] {why}
"
            ));
            return 1;
        }
    };
    let result = match carry_out(&process, &node, &line).await {
        Ok(text) => {
            process.print(text).await;
            return 0;
        }
        Err(why) => why,
    };
    process.eprint(&result);
    1
}

/// Runs a command line.
///
/// # Errors
/// The error message of the tool.
async fn carry_out(process: &Process, node: &Services, line: &Options) -> Result<String, String> {
    let (command, rest) = line.operands.split_first().map_or(("", &[][..]), |(first, rest)| (first.as_str(), rest));
    let id = rest.first().map_or("", String::as_str);
    let needs = |what: &str| if id.is_empty() { Err(format!("FATA[0000] {what} cannot be empty\n")) } else { Ok(()) };
    if !matches!(command, "" | "config") {
        connect(process, node).await?;
    }

    match command {
        "ps" => list::<Container>(process, node, line).await,
        "pods" => list::<Sandbox>(process, node, line).await,
        "images" | "image" | "img" => list::<Image>(process, node, line).await,
        "logs" => {
            needs("ID")?;
            logs(process, node, line, id).await
        }
        "inspect" => inspect::<Container>(process, node, line, rest).await,
        "inspectp" => inspect::<Sandbox>(process, node, line, rest).await,
        "inspecti" => inspect::<Image>(process, node, line, rest).await,
        "pull" => {
            needs("Image name")?;
            fetch(process, node, id).await.map_err(|why| format!("FATA[0002] pulling image: {why}\n"))?;
            node.change_runtime(RuntimeVerb::PullImage, id).await.ok_or_else(refused)?;
            // The runtime lists the image a moment after it has answered.
            process.sleep(POLL).await;
            Ok(format!("Image is up to date for {}\n", one::<Image>(node, id).await?.id))
        }
        "rmi" => remove_images(process, node, line, rest).await,
        "stop" | "rm" | "stopp" | "rmp" => {
            needs("ID")?;
            for id in rest {
                end(node, command, id, line.has("-f --force")).await?;
                process.print(format!("{id}\n")).await;
            }
            Ok(String::new())
        }
        "stats" => stats(process, node, line, id).await,
        "exec" => exec(process, node, line, rest).await,
        "config" => config(process, line, rest),
        "version" => Ok(format!(
            "Version:  0.1.0\nRuntimeName:  containerd\nRuntimeVersion:  v{CONTAINERD}\nRuntimeApiVersion:  v1\n"
        )),
        "info" => inspect::info(process, node, line).await,
        "" if line.has("-v --version") => {
            Ok(format!("crictl version v{}\n", program::installed::own(process).as_deref().unwrap_or(CRICTL)))
        }
        "" => Err(
            "crictl: name a command: ps, pods, images, logs, stats, inspect, exec, pull, stop, rm, rmi, config, info\n"
                .into(),
        ),
        other => Err(crate::lacking::refusal(process, "crictl", other)
            .unwrap_or_else(|| format!("No help topic for '{other}'\n"))),
    }
}

/// `stop`, `rm`, `stopp` and `rmp` for one container or sandbox.
async fn end(node: &Services, command: &str, id: &str, is_forced: bool) -> Result<(), String> {
    let (verb, whole_id, is_running) = if matches!(command, "stopp" | "rmp") {
        let sandbox: Sandbox = one(node, id).await?;
        let verb = if command == "rmp" { RuntimeVerb::RemoveSandbox } else { RuntimeVerb::StopSandbox };
        (verb, sandbox.id(), sandbox.is_ready)
    } else {
        let container: Container = one(node, id).await?;
        let is_running = container.exit.is_none();
        let verb =
            if command == "rm" && !is_running { RuntimeVerb::RemoveContainer } else { RuntimeVerb::StopContainer };
        (verb, container.id, is_running)
    };
    if command.starts_with("rm") && is_running && !is_forced {
        return Err(format!("ERRO[0000] removing {id}: it is running, please stop it first\n"));
    }
    node.change_runtime(verb, &whole_id).await.ok_or_else(refused)
}

/// Pulls an image from its registry, which takes some time.
///
/// # Errors
/// The runtime's message if the image cannot be pulled.
pub(crate) async fn fetch(process: &Process, node: &Services, name: &str) -> Result<(), String> {
    let resolved = node.resolve(name).await.ok_or_else(refused)?;
    process.sleep(PULL).await;
    resolved
}

/// `crictl rmi`: removes some images, all of them, or the unused ones.
async fn remove_images(process: &Process, node: &Services, line: &Options, rest: &[String]) -> Result<String, String> {
    let mut names = Vec::new();
    if line.has("--all --prune") {
        let used: Vec<String> = Container::all(node).await?.into_iter().map(|one| one.image).collect();
        let all = Image::all(node).await?;
        names.extend(all.iter().map(Image::name).filter(|name| line.has("-a --all") || !used.contains(name)));
    } else if rest.is_empty() {
        return Err("FATA[0000] Image name cannot be empty\n".into());
    }
    for id in rest {
        names.push(one::<Image>(node, id).await?.name());
    }
    for name in &names {
        node.change_runtime(RuntimeVerb::RemoveImage, name).await.ok_or_else(refused)?;
        process.print(format!("Deleted: {name}\n")).await;
    }
    Ok(String::new())
}

async fn list<T: Object>(process: &Process, node: &Services, line: &Options) -> Result<String, String> {
    let mut found = T::all(node).await?;
    let labels: Vec<(&str, &str)> = line.values("--label").filter_map(|label| label.split_once('=')).collect();
    found.retain(|one| {
        one.matches(line) && labels.iter().all(|(key, value)| one.json(process)["labels"][*key] == *value)
    });
    if let Some(id) = line.value("--id") {
        found.retain(|one| one.is_named(id));
    }
    if line.has("-l --latest") {
        found.truncate(1);
    }
    if line.has("-q --quiet") {
        return Ok(found.iter().map(|one| one.id() + "\n").collect());
    }
    if matches!(line.value("-o --output"), Some("json" | "yaml")) {
        let all: Vec<Value> = found.iter().map(|one| one.json(process)).collect();
        return inspect::formatted(line, &json!({ (T::LIST): all }));
    }
    let head = T::HEAD.iter().map(|word| (*word).to_owned()).collect();
    let now = process.now();
    let table: Vec<Vec<String>> = std::iter::once(head).chain(found.iter().map(|one| one.cells(now))).collect();
    Ok(aligned(&table))
}

fn not_found(what: &str, id: &str) -> String {
    format!("FATA[0000] rpc error: code = NotFound desc = {what} \"{id}\": not found\n")
}

/// Finds an object by the beginning of its id; images also by name.
async fn one<T: Object>(node: &Services, id: &str) -> Result<T, String> {
    let found = T::all(node).await?.into_iter().find(|one| !id.is_empty() && one.is_named(id));
    found.ok_or_else(|| not_found(T::MISSING, id))
}

async fn logs(process: &Process, node: &Services, line: &Options, id: &str) -> Result<String, String> {
    let tail: Option<usize> = line.value("--tail").and_then(|tail| tail.parse().ok());
    let containers = node.containers().await.unwrap_or_default();
    if let Some(notice) = containers.iter().find(|it| it.id.starts_with(id)).and_then(|it| it.log_notice(tail)) {
        process.notice(notice);
    }

    let mut shown: Option<usize> = None;
    loop {
        let text = node.log(id).await.ok_or_else(refused)?.ok_or_else(|| not_found(Container::MISSING, id))?;
        let lines: Vec<&str> = text.lines().collect();
        let from = shown.unwrap_or_else(|| lines.len().saturating_sub(tail.unwrap_or(usize::MAX))).min(lines.len());
        let new: String = lines[from..].iter().map(|line| format!("{line}\n")).collect();
        if !line.has("-f --follow") {
            return Ok(new);
        }
        shown = Some(lines.len());
        process.print(new).await;
        process.sleep(POLL).await;
    }
}

/// The resource usage of the running containers, or of those with this beginning of the id and this part of the name.
async fn stats(process: &Process, node: &Services, line: &Options, id: &str) -> Result<String, String> {
    let (id, name) = (line.value("--id").unwrap_or(id), line.value("--name"));
    let sample = line.number("-s --seconds").map_or(SAMPLE, |seconds| seconds.saturating_mul(1_000_000));
    let containers = Container::all(node).await?;
    let (before, began) = (node.stats().await.ok_or_else(refused)?, process.now());
    process.sleep(sample).await;
    let (after, took) = (node.stats().await.ok_or_else(refused)?, process.now().saturating_sub(began).max(1));
    let head = ["CONTAINER", "NAME", "CPU %", "MEM", "DISK", "INODES", "SWAP"];
    let mut table = vec![head.map(str::to_owned).to_vec()];
    for Usage { id: own, cpu, memory, disk } in after.iter().filter(|usage| usage.id.starts_with(id)) {
        let title = containers.iter().find(|one| one.id == *own).map_or_else(String::new, |one| one.name.clone());
        let Some(old) = before.iter().find(|usage| usage.id == *own) else { continue };
        if name.is_none_or(|name| title.contains(name)) {
            let share = cpu.saturating_sub(old.cpu) as f64 / took as f64 * 100.0;
            process.notice("Kubarium does not count the files of a container, so crictl stats shows 0 for INODES.");
            let (memory, disk, swap) = (size(*memory), size(*disk), size(0));
            table.push(vec![short(own), title, format!("{share:.2}"), memory, disk, "0".into(), swap]);
        }
    }
    Ok(aligned(&table))
}

/// `15.31MB`: four significant digits (`docker/go-units`, `HumanSize`).
fn size(bytes: u64) -> String {
    let (mut size, mut unit) = (bytes as f64, 0);
    while size >= 1e3 && unit < 3 {
        (size, unit) = (size / 1e3, unit + 1);
    }
    let digits = 3 - (size.max(1.0).log10() as usize).min(3);
    let number = format!("{size:.digits$}");
    let number = if digits > 0 { number.trim_end_matches('0').trim_end_matches('.') } else { &number };
    format!("{number}{}", ["B", "kB", "MB", "GB"][unit])
}

/// A kubeconfig file that exists during one command. A real runtime needs none, but here only the API server can open a
/// stream to a container.
struct Credentials {
    files: shell::Files,
    path: String,
}

impl Credentials {
    fn new(process: &Process) -> Result<Self, shell::FsError> {
        let files = process.fs();
        let own = files.read("/etc/kubernetes/kubelet.conf")?;
        let own = String::from_utf8_lossy(&own);
        let server = own.lines().find_map(|line| line.trim().strip_prefix("server: ")).unwrap_or_default();
        let identity = Certificate {
            subject: "containerd".into(),
            issuer: "kubernetes".into(),
            groups: vec!["system:masters".into()],
            ..Certificate::default()
        };
        let (certificate, key) = identity.dated(process.first_epoch()).short();
        let config = json!({
            "apiVersion": "v1", "kind": "Config", "current-context": "node",
            "contexts": [{ "name": "node", "context": { "cluster": "node", "user": "node" } }],
            "clusters": [{ "name": "node", "cluster": { "server": server, "insecure-skip-tls-verify": true } }],
            "users": [{ "name": "node", "user": {
                "client-certificate-data": STANDARD.encode(certificate), "client-key-data": STANDARD.encode(key),
            } }],
        });
        let path = format!("/run/containerd/exec-{}", process.pid());
        files.write(&path, config.to_string())?;
        Ok(Self { files, path })
    }
}

impl Drop for Credentials {
    fn drop(&mut self) {
        let _ = self.files.remove_file(&self.path);
    }
}

/// Runs a program in a container, in the same way as `kubectl exec`.
async fn exec(process: &Process, node: &Services, line: &Options, rest: &[String]) -> Result<String, String> {
    let Some((id, program)) = rest.split_first().filter(|(_, program)| !program.is_empty()) else {
        return Err("FATA[0000] execing command in container: crictl exec needs a container and a command\n".into());
    };
    let Container { name, pod, .. } = one(node, id).await?;
    let credentials =
        Credentials::new(process).map_err(|why| format!("FATA[0000] execing command in container: {why}\n"))?;
    let mut words: Vec<String> = ["kubectl", "--kubeconfig", &credentials.path, "exec"].map(str::to_owned).to_vec();
    words.extend(["-i", "-t"].into_iter().filter(|name| line.has(name)).map(str::to_owned));
    words.extend([pod.name, "-n".into(), pod.namespace, "-c".into(), name, "--".into()]);
    words.extend(program.iter().cloned());
    let streams = (process.stdin.clone(), process.stdout.clone(), process.stderr.clone());
    let child = process.spawn(words, process.env.clone(), streams.0, streams.1, streams.2);
    let child = child.map_err(|why| format!("FATA[0000] execing command in container: {why}\n"))?;
    match child.wait().await.code {
        0 => Ok(String::new()),
        code => Err(format!("FATA[0000] execing command in container: command terminated with exit code {code}\n")),
    }
}

/// `crictl config`: prints and changes `/etc/crictl.yaml`.
fn config(process: &Process, line: &Options, rest: &[String]) -> Result<String, String> {
    let files = process.fs();
    let text = files.read(CONFIG).map(|text| String::from_utf8_lossy(&text).into_owned()).unwrap_or_default();
    if let ([key], false) = (rest, line.has("--set")) {
        let value = text.lines().find_map(|line| line.strip_prefix(key.as_str())?.strip_prefix(':'));
        return Ok(format!("{}\n", value.unwrap_or_default().trim().trim_matches('"')));
    }
    let pairs = line.values("--set");
    let mut pairs: Vec<(&str, &str)> =
        pairs.flat_map(|pairs| pairs.split(',')).filter_map(|pair| pair.split_once('=')).collect();
    if let [key, value] = rest {
        pairs.push((key, value));
    }
    if pairs.is_empty() {
        return Ok(text);
    }
    let mut lines: Vec<String> = text.lines().map(str::to_owned).collect();
    for (key, value) in pairs {
        lines.retain(|line| line.split(':').next() != Some(key));
        lines.push(format!("{key}: \"{value}\""));
    }
    let written = files.write(CONFIG, lines.join("\n") + "\n");
    written.map(|()| String::new()).map_err(|why| format!("FATA[0000] set configuration: {why}\n"))
}

/// Aligns columns like `tabwriter.NewWriter(w, 20, 1, 3, ' ', 0)`: at least 20 characters wide, with three spaces
/// between them.
fn aligned(table: &[Vec<String>]) -> String {
    let columns = table.iter().map(Vec::len).max().unwrap_or(0);
    let width = |column: usize| {
        let widest = table.iter().filter_map(|row| row.get(column)).map(|cell| cell.chars().count()).max();
        (widest.unwrap_or(0) + 3).max(20)
    };
    let widths: Vec<usize> = (0..columns).map(width).collect();
    let line = |row: &Vec<String>| {
        let cell = |(column, cell): (usize, &String)| match column + 1 < row.len() {
            true => format!("{cell:<0$}", widths[column]),
            false => format!("{cell}\n"),
        };
        row.iter().enumerate().map(cell).collect::<String>()
    };
    table.iter().map(line).collect()
}

#[cfg(test)]
mod tests {
    use super::size;

    #[test]
    fn sizes_have_four_digits() {
        let found = [0, 999, 1_500, 15_313_400, 999_960_000_000].map(size);
        assert_eq!(found, ["0B", "999B", "1.5kB", "15.31MB", "1000GB"]);
    }
}
