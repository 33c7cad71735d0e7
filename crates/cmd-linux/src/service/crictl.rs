//! `crictl`: the contents of this node's container runtime (`sigs.k8s.io/cri-tools`).

use calendar::rfc3339;
use json::{Value, json};
use shell::Process;

use super::node::Node;
use program::options::Options;

/// The number of digits of an id in tables.
const SHORT: usize = 13;
const CONFIG: &str = "/etc/crictl.yaml";
const SOCKET: &str = "unix:///run/containerd/containerd.sock";
/// The polling interval of `logs -f`, the duration of an image pull, and the default time between the measurements of
/// `stats`, in microseconds.
const POLL: u64 = 500_000;
const PULL: u64 = 2_000_000;
const SAMPLE: u64 = 1_000_000;

/// The options that take a value.
const VALUED: &str = "-r --runtime-endpoint --image-endpoint -c --config --timeout --name --state -s --pod --namespace --label \
    --image -o --output --tail --set --last --id --seconds";

/// A row of the runtime's response.
pub(super) type Row = Vec<String>;

/// How a kind of object is listed: the request to the runtime, and the columns.
struct Kind {
    question: &'static str,
    head: &'static [&'static str],
    cells: fn(&Row, u64) -> Vec<String>,
    /// The positions of the name, the namespace and the state.
    name: usize,
    namespace: usize,
    state: usize,
    of_row: fn(&Process, &Row) -> Value,
    list: &'static str,
}

pub(crate) fn cell(row: &Row, index: usize) -> String {
    row.get(index).cloned().unwrap_or_default()
}

fn short(id: &str) -> String {
    let id = id.trim_start_matches("sha256:");
    id.get(..SHORT).unwrap_or(id).to_owned()
}

fn age(row: &Row, index: usize, now: u64) -> String {
    ago(now.saturating_sub(cell(row, index).parse().unwrap_or(0)))
}

static CONTAINERS: Kind = Kind {
    question: "containers",
    head: &["CONTAINER", "IMAGE", "CREATED", "STATE", "NAME", "ATTEMPT", "POD ID", "POD", "NAMESPACE"],
    cells: |row, now| {
        let own = |index| cell(row, index);
        let (id, image, pod) = (short(&own(0)), short(&own(1)), short(&own(6)));
        vec![id, image, age(row, 2, now), own(3), own(4), own(5), pod, own(7), own(8)]
    },
    name: 4,
    namespace: 8,
    state: 3,
    of_row: container,
    list: "containers",
};

static SANDBOXES: Kind = Kind {
    question: "sandboxes",
    head: &["POD ID", "CREATED", "STATE", "NAME", "NAMESPACE", "ATTEMPT", "RUNTIME"],
    cells: |row, now| {
        let own = |index| cell(row, index);
        vec![short(&own(0)), age(row, 1, now), own(2), own(3), own(4), own(5), "(default)".into()]
    },
    name: 3,
    namespace: 4,
    state: 2,
    of_row: sandbox,
    list: "items",
};

static IMAGES: Kind = Kind {
    question: "images",
    head: &["IMAGE", "TAG", "IMAGE ID", "SIZE"],
    cells: |row, _| {
        let size = cell(row, 3).parse::<f64>().unwrap_or(0.0) / 1e6;
        vec![cell(row, 0), cell(row, 1), short(&cell(row, 2)), format!("{size:.1}MB")]
    },
    name: 0,
    namespace: usize::MAX,
    state: usize::MAX,
    of_row: |_, row| {
        let (name, tag, id) = (cell(row, 0), cell(row, 1), cell(row, 2));
        json!({
            "id": format!("sha256:{id}"), "repoTags": [format!("{name}:{tag}")],
            "repoDigests": [format!("{name}@sha256:{id}")], "size": cell(row, 3), "pinned": false,
        })
    },
    list: "images",
};

/// Formats a time of the machine, in microseconds, as a date.
fn date(process: &Process, micros: &str) -> String {
    let began = process.wall_clock().saturating_sub_unsigned(process.now());
    rfc3339::shortest(began.saturating_add_unsigned(micros.parse().unwrap_or(0)))
}

fn labels(row: &Row, pod: usize, uid: usize, container: Option<&str>) -> Value {
    let mut labels = json!({
        "io.kubernetes.pod.name": cell(row, pod), "io.kubernetes.pod.namespace": cell(row, pod + 1),
        "io.kubernetes.pod.uid": cell(row, uid),
    });
    if let Some(name) = container {
        labels["io.kubernetes.container.name"] = name.into();
    }
    labels
}

fn container(process: &Process, row: &Row) -> Value {
    let (id, name, pod) = (cell(row, 0), cell(row, 4), cell(row, 7));
    let exit = cell(row, 11);
    let (ended, code) = exit.split_once(' ').unwrap_or(("0", "0"));
    let is_running = cell(row, 3) == "Running";
    let state = if is_running { "CONTAINER_RUNNING" } else { "CONTAINER_EXITED" };
    let attempt: u32 = cell(row, 5).parse().unwrap_or(0);
    let log = format!("/var/log/pods/{}_{pod}_{}/{name}/{attempt}.log", cell(row, 8), cell(row, 10));
    json!({
        "id": id, "podSandboxId": cell(row, 6), "metadata": { "name": name, "attempt": attempt }, "state": state,
        "createdAt": date(process, &cell(row, 2)), "startedAt": date(process, &cell(row, 2)),
        "finishedAt": if is_running { "0001-01-01T00:00:00Z".to_owned() } else { date(process, ended) },
        "exitCode": code.parse::<i32>().unwrap_or(0), "reason": if is_running { "" } else if code == "0" { "Completed" } else { "Error" },
        "image": { "image": cell(row, 9) }, "imageRef": cell(row, 1), "logPath": log,
        "labels": labels(row, 7, 10, Some(&name)),
    })
}

fn sandbox(process: &Process, row: &Row) -> Value {
    let state = if cell(row, 2) == "Ready" { "SANDBOX_READY" } else { "SANDBOX_NOTREADY" };
    let mut labels = labels(row, 3, 6, None);
    for (key, value) in cell(row, 8).split(',').filter_map(|label| label.split_once('=')) {
        labels[key] = value.into();
    }
    json!({
        "id": cell(row, 0), "metadata": { "name": cell(row, 3), "namespace": cell(row, 4), "uid": cell(row, 6), "attempt": 0 },
        "state": state, "createdAt": date(process, &cell(row, 1)), "network": { "ip": cell(row, 7) },
        "labels": labels,
    })
}

pub(crate) fn refused() -> String {
    let socket = SOCKET.trim_start_matches("unix://");
    format!(
        "FATA[0000] validate service connection: validate CRI v1 runtime API for endpoint \"{SOCKET}\": rpc error: code = \
         Unavailable desc = connection error: desc = \"transport: Error while dialing: dial unix {socket}: connect: connection \
         refused\"\n"
    )
}

pub(crate) async fn rows(node: &Node, question: &str) -> Result<Vec<Row>, String> {
    let answer = node.ask(&["cri", question, ""]).await.ok_or_else(refused)?;
    Ok(answer.lines().map(|line| line.split('\t').map(str::to_owned).collect()).collect())
}

pub async fn run(process: Process, node: Node) -> i32 {
    let words = process.args[1..].to_vec();
    // The arguments after the container belong to the program in it.
    let is_exec = words.iter().any(|word| word == "exec");
    let line = Options::read(&words, VALUED, if is_exec { 2 } else { usize::MAX });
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
async fn carry_out(process: &Process, node: &Node, line: &Options) -> Result<String, String> {
    let (command, rest) = line.operands.split_first().map_or(("", &[][..]), |(first, rest)| (first.as_str(), rest));
    let id = rest.first().map_or("", String::as_str);
    let needs = |what: &str| if id.is_empty() { Err(format!("FATA[0000] {what} cannot be empty\n")) } else { Ok(()) };
    match command {
        "ps" => list(process, node, line, &CONTAINERS).await,
        "pods" => list(process, node, line, &SANDBOXES).await,
        "images" | "image" | "img" => list(process, node, line, &IMAGES).await,
        "logs" => {
            needs("ID")?;
            logs(process, node, line, id).await
        }
        "inspect" => inspect(process, node, line, &CONTAINERS, id).await,
        "inspectp" => inspect(process, node, line, &SANDBOXES, id).await,
        "inspecti" => inspect(process, node, line, &IMAGES, id).await,
        "pull" => {
            needs("Image name")?;
            fetch(process, node, id).await.map_err(|why| format!("FATA[0002] pulling image: {why}\n"))?;
            node.ask(&["cri", "pull", id]).await.ok_or_else(refused)?;
            Ok(format!("Image is up to date for {id}\n"))
        }
        "rmi" => remove_images(process, node, line, rest).await,
        "stop" | "rm" | "stopp" | "rmp" => {
            needs("ID")?;
            let kind = if command.ends_with('p') && command != "stop" { &SANDBOXES } else { &CONTAINERS };
            for id in rest {
                let row = one(node, kind, id).await?;
                if command.starts_with("rm")
                    && !line.has("-f --force")
                    && ["Running", "Ready"].contains(&row[kind.state].as_str())
                {
                    return Err(format!("ERRO[0000] removing {id}: it is running, please stop it first\n"));
                }
                let verb = if command == "rm" && row[kind.state] == "Running" { "stop" } else { command };
                node.ask(&["cri", verb, &row[0]]).await.ok_or_else(refused)?;
                process.print(format!("{id}\n")).await;
            }
            Ok(String::new())
        }
        "stats" => stats(process, node, line, id).await,
        "exec" => exec(process, node, line, rest).await,
        "config" => config(process, line, rest),
        "version" => {
            Ok("Version:  0.1.0\nRuntimeName:  containerd\nRuntimeVersion:  v2.2.1\nRuntimeApiVersion:  v1\n".into())
        }
        "info" => {
            rows(node, "images").await?;
            let condition = |kind: &str| json!({ "type": kind, "status": true, "reason": "", "message": "" });
            let status = json!({ "status": { "conditions": [condition("RuntimeReady"), condition("NetworkReady")] } });
            Ok(pretty(&status))
        }
        "" if line.has("-v --version") => Ok("crictl version v1.36.0\n".into()),
        "" => Err(
            "crictl: name a command: ps, pods, images, logs, stats, inspect, exec, pull, stop, rm, rmi, config, info\n"
                .into(),
        ),
        other => Err(format!("No help topic for '{other}'\n")),
    }
}

/// Pulls an image from its registry, which takes some time.
///
/// # Errors
/// The runtime's message if the image cannot be pulled.
pub(crate) async fn fetch(process: &Process, node: &Node, name: &str) -> Result<(), String> {
    let refusal = node.ask(&["cri", "resolve", name]).await.ok_or_else(refused)?;
    process.sleep(PULL).await;
    if refusal.is_empty() { Ok(()) } else { Err(refusal) }
}

/// `crictl rmi`: removes some images, all of them, or the unused ones.
async fn remove_images(process: &Process, node: &Node, line: &Options, rest: &[String]) -> Result<String, String> {
    let name = |row: &Row| format!("{}:{}", cell(row, 0), cell(row, 1));
    let mut names = Vec::new();
    if line.has("-a --all -q --prune") {
        let used: Vec<String> = rows(node, "containers").await?.iter().map(|row| cell(row, 9)).collect();
        let all = rows(node, "images").await?;
        names.extend(all.iter().map(name).filter(|name| line.has("-a --all") || !used.contains(name)));
    } else if rest.is_empty() {
        return Err("FATA[0000] Image name cannot be empty\n".into());
    }
    for id in rest {
        names.push(name(&one(node, &IMAGES, id).await?));
    }
    for name in &names {
        node.ask(&["cri", "rmi", name]).await.ok_or_else(refused)?;
        process.print(format!("Deleted: {name}\n")).await;
    }
    Ok(String::new())
}

fn pretty(value: &Value) -> String {
    value.to_pretty_text() + "\n"
}

async fn list(process: &Process, node: &Node, line: &Options, kind: &Kind) -> Result<String, String> {
    let mut found = rows(node, kind.question).await?;
    let contains =
        |row: &Row, column: usize, wanted: Option<&str>| wanted.is_none_or(|wanted| cell(row, column).contains(wanted));
    let is_state = |row: &Row, wanted: &str| cell(row, kind.state).eq_ignore_ascii_case(wanted);
    let state = line.value("--state -s");
    let all = line.has("-a --all") || state.is_some() || kind.question != "containers";
    let image = line.operands.get(1).map(String::as_str).filter(|_| kind.question == "images");
    let wanted: Vec<(&str, &str)> = line.values("--label").filter_map(|label| label.split_once('=')).collect();
    found.retain(|row| {
        (wanted.is_empty() || {
            let labels = &(kind.of_row)(process, row)["labels"];
            wanted.iter().all(|(key, value)| labels[*key] == *value)
        }) && (all || is_state(row, "Running"))
            && state.is_none_or(|wanted| is_state(row, wanted))
            && contains(row, kind.name, line.value("--name").or(image))
            && contains(row, kind.namespace, line.value("--namespace"))
            && (kind.question != "containers" || line.value("--pod -p").is_none_or(|pod| cell(row, 6).starts_with(pod)))
    });
    if line.has("-l --latest") {
        found.truncate(1);
    }
    if line.has("-q --quiet") {
        let id = |row: &Row| if kind.question == "images" { format!("sha256:{}", cell(row, 2)) } else { cell(row, 0) };
        return Ok(found.iter().map(|row| format!("{}\n", id(row))).collect());
    }
    if line.value("-o --output") == Some("json") {
        let all: Vec<Value> = found.iter().map(|row| (kind.of_row)(process, row)).collect();
        return Ok(pretty(&json!({ (kind.list): all })));
    }
    let head = kind.head.iter().map(|word| (*word).to_owned()).collect();
    let now = process.now();
    let table: Vec<Vec<String>> = std::iter::once(head).chain(found.iter().map(|row| (kind.cells)(row, now))).collect();
    Ok(aligned(&table))
}

/// Finds an object by the beginning of its id; images also by name.
async fn one(node: &Node, kind: &Kind, id: &str) -> Result<Row, String> {
    let found = rows(node, kind.question).await?;
    let is_it = |row: &&Row| match kind.question {
        "images" => {
            let name = format!("{}:{}", cell(row, 0), cell(row, 1));
            let wanted = id.trim_start_matches("sha256:");
            cell(row, 2).starts_with(wanted) || name == id || name == container_api::reference(id)
        }
        _ => cell(row, 0).starts_with(id),
    };
    let what = if kind.question == "images" { "no such image" } else { "an error occurred when try to find container" };
    let missing = || format!("FATA[0000] rpc error: code = NotFound desc = {what} \"{id}\": not found\n");
    found.iter().find(is_it).cloned().filter(|_| !id.is_empty()).ok_or_else(missing)
}

async fn inspect(process: &Process, node: &Node, line: &Options, kind: &Kind, id: &str) -> Result<String, String> {
    let row = one(node, kind, id).await?;
    let document =
        json!({ "status": (kind.of_row)(process, &row), "info": { "runtimeType": "io.containerd.runc.v2" } });
    match line.value("-o --output") {
        Some("yaml") => Ok(yaml::write(&document)),
        _ => Ok(pretty(&document)),
    }
}

async fn logs(process: &Process, node: &Node, line: &Options, id: &str) -> Result<String, String> {
    let mut shown: Option<usize> = None;
    loop {
        let text = node.ask(&["cri", "logs", id]).await.ok_or_else(refused)?;
        if let Some(why) = text.strip_prefix('!') {
            return Err(format!("{why}\n"));
        }
        let lines: Vec<&str> = text.lines().collect();
        let tail = line.value("--tail").and_then(|tail| tail.parse().ok()).unwrap_or(usize::MAX);
        let from = shown.unwrap_or_else(|| lines.len().saturating_sub(tail)).min(lines.len());
        let new: String = lines[from..].iter().map(|line| format!("{line}\n")).collect();
        if !line.has("-f --follow") {
            return Ok(new);
        }
        shown = Some(lines.len());
        process.print(new).await;
        process.sleep(POLL).await;
    }
}

/// The resource usage of the running containers by id: microseconds of processor time, and bytes of memory and disk.
async fn usage(node: &Node) -> Result<Vec<(String, [u64; 3])>, String> {
    let text = node.ask(&["stats"]).await.ok_or_else(refused)?;
    let read = |line: &str| {
        let mut cells = line.split('\t');
        let id = cells.next()?.to_owned();
        let mut number = || cells.next()?.parse().ok();
        Some((id, [number()?, number()?, number()?]))
    };
    Ok(text.lines().filter_map(read).collect())
}

/// The resource usage of the running containers, or of those with this beginning of the id and this part of the name.
async fn stats(process: &Process, node: &Node, line: &Options, id: &str) -> Result<String, String> {
    let (id, name) = (line.value("--id").unwrap_or(id), line.value("--name"));
    let sample = line.number("-s --seconds").map_or(SAMPLE, |seconds| seconds.saturating_mul(1_000_000));
    let containers = rows(node, CONTAINERS.question).await?;
    let (before, began) = (usage(node).await?, process.now());
    process.sleep(sample).await;
    let (after, took) = (usage(node).await?, process.now().saturating_sub(began).max(1));
    let head = ["CONTAINER", "NAME", "CPU %", "MEM", "DISK", "INODES", "SWAP"];
    let mut table = vec![head.map(str::to_owned).to_vec()];
    for (own, [cpu, memory, disk]) in after.iter().filter(|(own, _)| own.starts_with(id)) {
        let row = containers.iter().find(|row| cell(row, 0) == *own);
        let title = row.map_or_else(String::new, |row| cell(row, CONTAINERS.name));
        let Some((_, old)) = before.iter().find(|(other, _)| other == own) else { continue };
        if name.is_none_or(|name| title.contains(name)) {
            let share = cpu.saturating_sub(old[0]) as f64 / took as f64 * 100.0;
            // The simulation does not count files.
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

/// Runs a program in a container, in the same way as `kubectl exec`.
async fn exec(process: &Process, node: &Node, line: &Options, rest: &[String]) -> Result<String, String> {
    let Some((id, program)) = rest.split_first().filter(|(_, program)| !program.is_empty()) else {
        return Err("FATA[0000] execing command in container: crictl exec needs a container and a command\n".into());
    };
    let row = one(node, &CONTAINERS, id).await?;
    let mut words: Vec<String> =
        ["kubectl", "--kubeconfig", "/etc/kubernetes/admin.conf", "exec"].map(str::to_owned).to_vec();
    words.extend(["-i", "-t"].into_iter().filter(|name| line.has(name)).map(str::to_owned));
    words.extend([cell(&row, 7), "-n".into(), cell(&row, 8), "-c".into(), cell(&row, 4), "--".into()]);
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

/// Formats a duration in words (`docker/go-units`, `HumanDuration`).
fn ago(micros: u64) -> String {
    let seconds = micros / 1_000_000;
    let span = match seconds {
        0 => "Less than a second".to_owned(),
        1 => "1 second".to_owned(),
        2..60 => format!("{seconds} seconds"),
        60..120 => "About a minute".to_owned(),
        120..3_600 => format!("{} minutes", seconds / 60),
        3_600..7_200 => "About an hour".to_owned(),
        7_200..172_800 => format!("{} hours", seconds / 3_600),
        _ => format!("{} days", seconds / 86_400),
    };
    format!("{span} ago")
}

#[cfg(test)]
mod tests {
    use super::{ago, size};

    #[test]
    fn sizes_have_four_digits() {
        let found = [0, 999, 1_500, 15_313_400, 999_960_000_000].map(size);
        assert_eq!(found, ["0B", "999B", "1.5kB", "15.31MB", "1000GB"]);
    }

    #[test]
    fn ages_are_printed_in_words() {
        let found = [400_000, 1_000_000, 59_000_000, 61_000_000, 300_000_000, 7_300_000_000].map(ago);
        let expected = [
            "Less than a second ago",
            "1 second ago",
            "59 seconds ago",
            "About a minute ago",
            "5 minutes ago",
            "2 hours ago",
        ];
        assert_eq!(found, expected);
    }
}
