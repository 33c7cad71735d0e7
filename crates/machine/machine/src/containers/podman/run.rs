//! The commands for containers.

use super::engine::{ContainerOptions, Engine, Phase, Piece};
use super::image::{self, Image};
use super::{Failure, fail, formatted, operand, table};
use crate::containers::{FIRST, volumes};
use container_api::{Channel, Mount, Task, User, Volume};
use json::{Value, json};
use protocol::record::Effect;
use shell::options::Options;
use shell::{Either, Files, Link, Process, path, race};

/// The default capabilities of a container (`containers/common`, `DefaultCapabilities`).
const CAPABILITIES: u64 = 0x8004_05fb;
const FIRST_NAMES: [&str; 8] = ["adoring", "brave", "eager", "gallant", "hopeful", "kind", "quirky", "vigilant"];
const LAST_NAMES: [&str; 8] = ["almeida", "curie", "euler", "hopper", "lovelace", "noether", "turing", "wozniak"];

/// The settings that all containers share.
pub(super) fn spec() -> container_api::Spec {
    let user = User { capabilities: CAPABILITIES, ..User::default() };
    container_api::Spec { is_command: true, node: "controlplane".to_owned(), user, ..container_api::Spec::default() }
}

/// Parses `USER[:GROUP]`, with names or numbers.
pub(super) fn user_of(files: &Files, text: &str) -> User {
    let (name, group) = text.split_once(':').map_or((text, None), |(name, group)| (name, Some(group)));
    let row = |file: &str, name: &str| {
        let text = files.read(file).unwrap_or_default();
        let text = String::from_utf8_lossy(&text).into_owned();
        let mut rows = text.lines().map(|line| line.split(':').map(str::to_owned).collect::<Vec<_>>());
        rows.find(|row| row.first().is_some_and(|first| first == name))
    };
    let number = |row: Option<Vec<String>>, at: usize| row.and_then(|row| row.get(at)?.parse::<u32>().ok());
    let uid = name.parse().ok().or_else(|| number(row("/etc/passwd", name), 2)).unwrap_or(0);
    let gid = match group {
        Some(group) => group.parse().ok().or_else(|| number(row("/etc/group", group), 2)),
        None => number(row("/etc/passwd", name), 3),
    };
    User { uid, gid: gid.unwrap_or(0), capabilities: CAPABILITIES, ..User::default() }
}

/// `podman run` and `podman create`.
pub(super) async fn run(engine: &Engine, process: &Process, options: Options, starts: bool) -> Result<i32, Failure> {
    let image = engine.find_or_pull(process, operand(&options, "image")?).await?;
    let name = match options.value("--name") {
        Some(name) if engine.with(name, |record| record.name == name).unwrap_or(false) => {
            let words = "You have to remove that container to be able to reuse that name: that name is already in use";
            return fail(
                125,
                format!("creating container storage: the container name \"{name}\" is already in use. {words}"),
            );
        }
        Some(name) => name.to_owned(),
        None => {
            let number = process.random();
            let one = |names: [&'static str; 8], bits: u32| names[(number >> bits) as usize % names.len()];
            format!("{}_{}", one(FIRST_NAMES, 3), one(LAST_NAMES, 19))
        }
    };
    let (is_detached, terminal) = (options.has("-d --detach"), options.has("-t --tty"));
    let stdin = options.has("-i --interactive");
    let (spec, volumes) = parse_options(engine, process, &options, &image)?;
    if container_api::rest(&image.base, &spec.args, false) == Some(container_api::Rest::Forever) {
        let notice = container_api::shallow_notice(&image.base, container_api::Runner::Podman);
        notice.into_iter().for_each(|text| process.notice(text));
    }
    let network = options.value("--network --net").unwrap_or_default().to_owned();
    let plan = ContainerOptions {
        name,
        ports: published(process, &options, &image)?,
        network,
        is_passing: options.has("--rm") && is_detached,
    };
    let id = engine.create(&image, plan, container_api::Spec { terminal, stdin, ..spec }, volumes);
    if !starts {
        process.print(format!("{id}\n")).await;
        return Ok(0);
    }
    engine.start(&id, !is_detached).map_err(|why| Failure(126, why))?;
    if is_detached {
        // The real command takes longer than a short script needs to open its ports.
        process.sleep(200_000).await;
        process.print(format!("{id}\n")).await;
        return Ok(0);
    }
    let result = talk(engine, process, (&id, FIRST), stdin, terminal).await;
    if options.has("--rm") {
        engine.remove(&id);
    }
    end(result)
}

/// Reads a container's settings from the command line.
fn parse_options(
    engine: &Engine,
    process: &Process,
    options: &Options,
    image: &Image,
) -> Result<(container_api::Spec, Vec<Files>), Failure> {
    let config = &image.config;
    let mut env = config.env.clone();
    let mut set = |text: &str| {
        let (name, value) = match text.split_once('=') {
            Some((name, value)) => (name, value),
            // A variable without a value is taken from the caller's environment.
            None => (text, process.var(text).unwrap_or_default()),
        };
        env.retain(|(known, _)| known != name);
        env.push((name.to_owned(), value.to_owned()));
    };
    for file in options.values("--env-file") {
        let text = process.fs().read(&process.path(file)).map_err(|why| Failure(125, format!("open {file}: {why}")))?;
        let text = String::from_utf8_lossy(&text).into_owned();
        text.lines().filter(|line| !line.trim().is_empty() && !line.starts_with('#')).for_each(&mut set);
    }
    options.values("-e --env").for_each(&mut set);
    let entry =
        options.value("--entrypoint").map(|entry| entry.split_whitespace().map(str::to_owned).collect::<Vec<_>>());
    let args = match (options.operands.get(1..).unwrap_or_default(), &entry) {
        ([], Some(_)) => Vec::new(),
        ([], None) => config.command.clone(),
        (words, _) => words.to_vec(),
    };
    let args: Vec<String> = entry.unwrap_or_else(|| config.entry.clone()).into_iter().chain(args).collect();
    if args.is_empty() && !container_api::find(&image.base).is_unknown() {
        return fail(125, "no command or entrypoint provided, and no CMD or ENTRYPOINT from image");
    }
    let (mut mounts, mut files) = (Vec::new(), Vec::new());
    for volume in options.values("-v --volume") {
        let mut parts = volume.split(':');
        let (source, target) = match (parts.next(), parts.next()) {
            (Some(source), Some(target)) => (source, target),
            (target, _) => ("", target.unwrap_or_default()),
        };
        let read_only = parts.next().is_some_and(|flags| flags.split(',').any(|flag| flag == "ro"));
        let is_path = source.starts_with(['/', '.', '~']);
        let (volume, content) = match is_path {
            true => {
                let place = process.path(source);
                if !engine.files.exists(&place) {
                    return fail(125, format!("statfs {place}: no such file or directory"));
                }
                (Volume::Host(place), engine.files.clone())
            }
            false => (Volume::Named(format!("podman/{source}")), engine.volume(source)),
        };
        files.push(content);
        mounts.push(Mount { path: target.to_owned(), volume, sub_path: String::new(), read_only });
    }
    let memory = options.value("-m --memory").and_then(bytes);
    let cpu = options.value("--cpus").and_then(|text| text.parse::<f64>().ok()).map(|cpus| (cpus * 1_000.0) as u64);
    let user = options.value("-u --user").unwrap_or(&config.user);
    let user = if user.is_empty() { None } else { Some(user_of(&image.os.files(), user)) };
    let base = container_api::find(&image.base).user;
    let own = User { uid: base.0, gid: base.1, capabilities: CAPABILITIES, ..User::default() };
    let stand_in = container_api::StandIn {
        image: image.title().to_owned(),
        settings: env.iter().map(|(name, _)| name.clone()).filter(|name| name != "PATH").collect(),
        wiring: container_api::Wiring { ports: config.ports.clone(), peers: Vec::new() },
        ..Default::default()
    };
    let mut neighbours = Vec::new();
    if options.has("--init") {
        let (image, args) = ("registry.k8s.io/pause".to_owned(), vec!["/run/podman-init".to_owned()]);
        neighbours.push(container_api::Neighbour { name: None, image, args });
    }
    let spec = container_api::Spec {
        neighbours,
        args,
        stand_in: Some(stand_in.into()),
        env: env.into(),
        cwd: options.value("-w --workdir").unwrap_or(&config.cwd).to_owned(),
        hostname: options.value("-h --hostname").unwrap_or_default().to_owned(),
        user: user.unwrap_or(own),
        read_only: options.has("--read-only"),
        memory,
        cpu,
        mounts,
        ..spec()
    };
    Ok((spec, files))
}

impl Engine {
    /// A volume by name, which is created on first use. An empty name creates an anonymous volume.
    pub(super) fn volume(&self, name: &str) -> Files {
        if name.is_empty() {
            return volumes::empty();
        }
        self.state.borrow_mut().volumes.entry(name.to_owned()).or_insert_with(volumes::empty).clone()
    }
}

/// Parses `512m`, `1g` or `100000` as bytes.
fn bytes(text: &str) -> Option<u64> {
    let text = text.trim_end_matches(['b', 'B']);
    let shift = match text.chars().last()?.to_ascii_lowercase() {
        'k' => 10,
        'm' => 20,
        'g' => 30,
        _ => 0,
    };
    text.trim_end_matches(|c: char| c.is_ascii_alphabetic()).parse::<u64>().ok()?.checked_mul(1 << shift)
}

/// The ports for `-p [ADDRESS:]HOST:CONTAINER[/tcp]`, and for `-P`, which publishes all exposed ports.
fn published(process: &Process, options: &Options, image: &Image) -> Result<Vec<(u16, u16)>, Failure> {
    let mut ports = Vec::new();
    for text in options.values("-p --publish") {
        let parts: Vec<&str> = text.split('/').next().unwrap_or_default().split(':').collect();
        let number = |text: Option<&&str>| text.and_then(|text| text.parse::<u16>().ok());
        let inside = number(parts.last());
        let outside = if parts.len() > 1 { number(parts.get(parts.len() - 2)) } else { inside };
        let (Some(outside), Some(inside)) = (outside, inside) else {
            return fail(
                125,
                format!("cannot parse {text:?} as a port mapping: ports must be numbers from 1 to 65535"),
            );
        };
        if parts.len() > 2 && !matches!(parts[0], "" | "0.0.0.0") {
            process.notice("Kubarium's podman ignores the address in -p: the port opens as it does without one.");
        }
        ports.push((outside, inside));
    }
    if options.has("-P --publish-all") {
        ports.extend(image.config.ports.iter().enumerate().map(|(at, inside)| (40_000 + at as u16, *inside)));
    }
    Ok(ports)
}

/// Prints the output of a program and forwards the input until the program ends.
async fn talk(
    engine: &Engine,
    process: &Process,
    (id, program): (&str, u64),
    stdin: bool,
    terminal: bool,
) -> Result<i64, String> {
    let (mut typing, mut interrupts) = (stdin, 0);
    let link = if terminal && stdin { Link::open(process) } else { None };
    let connect = |input| {
        engine.with(id, |record| record.inner.connect(program, &process.recorder(), process.command_id(), input))
    };
    connect(0);
    // A link echoes the input when the container reads it.
    let keyboard = if link.is_some() { process.stdin.without_echo() } else { process.stdin.clone() };

    loop {
        let typed = async {
            match typing {
                true => keyboard.read_chunk().await.unwrap_or_default(),
                false => std::future::pending().await,
            }
        };
        let came = race(engine.next(id, program), race(typed, process.catch_interrupt())).await;
        if let (Some(link), Either::First(Piece::Wrote(_, text))) = (&link, &came) {
            link.receive(text.as_ref());
        }
        match came {
            Either::First(Piece::Wrote(Channel::Out, text)) => process.print(text).await,
            Either::First(Piece::Wrote(_, text)) => process.eprint(text),
            Either::First(Piece::Ended(result)) => return result,
            Either::Second(Either::First(text)) => {
                typing = !text.is_empty() || link.as_ref().is_some_and(|link| link.outlives_end_of_input());
                if let Some(link) = &link {
                    link.send(&text);
                }
                connect(text.len());
                let lines = text.split_inclusive(|byte| *byte == b'\n').map(|line| Some(line.into()));
                for data in lines.chain(text.is_empty().then_some(None)) {
                    engine.perform(id, Task::Input { id: program, data });
                }
            }
            // The third Ctrl-C kills a program that ignores the signal.
            Either::Second(Either::Second(())) => {
                interrupts += 1;
                let signal = if interrupts < 3 { "INT" } else { "KILL" };
                engine.perform(id, Task::Kill { id: program, signal: signal.to_owned() });
            }
        }
    }
}

/// The exit code of a program; 127 if it does not exist.
fn end(result: Result<i64, String>) -> Result<i32, Failure> {
    match result {
        Ok(code) => Ok(i32::try_from(code).unwrap_or(1)),
        Err(why) => fail(127, format!("crun: {why}: OCI runtime attempted to invoke a command that was not found")),
    }
}

fn missing<T>(name: &str) -> Result<T, Failure> {
    fail(125, format!("no container with name or ID \"{name}\" found: no such container"))
}

pub(super) async fn exec(engine: &Engine, process: &Process, options: Options) -> Result<i32, Failure> {
    let name = operand(&options, "container")?;
    let Some((id, is_running)) = engine.with(name, |record| (record.id.clone(), record.is_running())) else {
        return super::nodes::exec(process, name, &options).await.map_or_else(|| missing(name), Ok);
    };
    if !is_running {
        return fail(255, "can only create exec sessions on running containers: container state improper");
    }
    let mut words = options.operands.get(1..).unwrap_or_default().to_vec();
    if words.is_empty() {
        return fail(125, "must provide a non-empty command to start an exec session: invalid argument");
    }
    let env: Vec<String> = options.values("-e --env").map(str::to_owned).collect();
    if !env.is_empty() {
        words.splice(0..0, std::iter::once("env".to_owned()).chain(env));
    }
    let (stdin, terminal) = (options.has("-i --interactive"), options.has("-t --tty"));
    let program = engine.exec(&id, words, terminal, stdin);
    if options.has("-d --detach") {
        return Ok(0);
    }
    end(talk(engine, process, (&id, program), stdin, terminal).await)
}

pub(super) async fn logs(engine: &Engine, process: &Process, options: Options) -> Result<(), Failure> {
    let name = operand(&options, "container")?;
    let mut seen = 0;
    loop {
        let found = engine.with(name, |record| (record.log.clone(), record.is_running()));
        let Some((log, is_running)) = found else { return missing(name) };
        if seen == 0 {
            let text: String = log.iter().map(|(_, text)| text.as_str()).collect();
            let last = options.number("--tail -n").map_or(usize::MAX, |count| count as usize);
            let count = text.lines().count();
            process
                .print(
                    text.lines().skip(count.saturating_sub(last)).map(|line| format!("{line}\n")).collect::<String>(),
                )
                .await;
        } else {
            let new: String = log.iter().skip(seen).map(|(_, text)| text.as_str()).collect();
            process.print(new).await;
        }
        seen = log.len().max(1);
        if !options.has("-f --follow") || !is_running {
            return Ok(());
        }
        process.sleep(250_000).await;
    }
}

pub(super) async fn list(engine: &Engine, process: &Process, options: Options) -> Result<(), Failure> {
    let now = engine.now();
    let mut rows = Vec::new();
    for record in engine.state.borrow().records.iter().rev() {
        let status = match record.phase {
            Phase::Created => "Created".to_owned(),
            Phase::Running { since } => format!("Up {}", go_compat::humanize_duration(now - since)),
            Phase::Exited { code, at } => format!("Exited ({code}) {} ago", go_compat::humanize_duration(now - at)),
        };
        if !record.is_running() && !options.has("-a --all -l --latest") {
            continue;
        }
        let ports: Vec<String> =
            record.ports.iter().map(|(outside, inside)| format!("0.0.0.0:{outside}->{inside}/tcp")).collect();
        let command = record.inner.spec.args.join(" ");
        let command =
            if command.chars().count() > 20 { command.chars().take(17).collect::<String>() + "..." } else { command };
        let id = if options.has("--no-trunc") { record.id.clone() } else { record.id[..12].to_owned() };
        rows.push(json!({ "ID": id, "Image": record.image.0, "Command": command, "Created": format!("{} ago", go_compat::humanize_duration(now - record.created)),
            "Status": status, "State": status.to_lowercase().split(' ').next(), "Ports": ports.join(", "), "Names": record.name }));
    }
    rows.extend(super::nodes::rows(process, options.has("--no-trunc")));
    let cell = |row: &Value, name: &str| row[name].text().to_owned();
    let text: String = if options.has("-q --quiet") {
        rows.iter().map(|row| cell(row, "ID") + "\n").collect()
    } else if let Some(format) = options.value("--format") {
        formatted("ps", format.trim_start_matches("table "), &rows)?
    } else {
        let head =
            ["CONTAINER ID", "IMAGE", "COMMAND", "CREATED", "STATUS", "PORTS", "NAMES"].map(str::to_owned).to_vec();
        let cells = |row: &Value| {
            ["ID", "Image", "Command", "Created", "Status", "Ports", "Names"].map(|name| cell(row, name)).to_vec()
        };
        table(&std::iter::once(head).chain(rows.iter().map(cells)).collect::<Vec<_>>())
    };
    process.print(text).await;
    Ok(())
}

/// `start`, `stop`, `restart`, `kill`, `rm` and `wait`.
pub(super) async fn change_state(
    engine: &Engine,
    process: &Process,
    command: &str,
    options: Options,
) -> Result<i32, Failure> {
    let all: Vec<String> = match options.has("--all") || options.has("-a") && command != "start" {
        true => engine.state.borrow().records.iter().map(|record| record.id.clone()).collect(),
        false => options.operands.clone(),
    };
    if all.is_empty() && !options.has("-a --all") {
        operand(&options, "name or id")?;
    }
    let mut code = 0;
    for name in &all {
        let found = engine.with(name, |record| (record.id.clone(), record.name.clone(), record.is_running()));
        if found.is_none() && command == "rm" && options.has("-f --force") {
            continue;
        }
        let Some((id, own_name, is_running)) = found else { return missing(name) };
        let kill = |signal: &str| {
            engine.perform(&id, Task::Kill { id: FIRST, signal: signal.trim_start_matches("SIG").to_owned() })
        };
        let note_change = || shell::effects::note(Effect::Container(own_name.clone()));
        match command {
            "start" => {
                let is_attached = options.has("-a --attach");
                engine.start(&id, is_attached).map_err(|why| Failure(125, why))?;
                note_change();
                if is_attached {
                    code = end(talk(engine, process, (&id, FIRST), options.has("-i --interactive"), false).await)?;
                    continue;
                }
            }
            "kill" if !is_running => {
                return fail(
                    125,
                    format!("can only kill running containers. {id} is in state exited: container state improper"),
                );
            }
            "kill" => kill(options.value("-s --signal").unwrap_or("KILL")),
            "rm" if is_running && !options.has("-f --force") => {
                let words = "as it is running - running or paused containers cannot be removed without force: container state improper";
                return fail(2, format!("cannot remove container {id} {words}"));
            }
            "rm" => engine.remove(&id),
            "wait" => {
                let code = engine.ended(&id).await;
                process.print(format!("{code}\n")).await;
                continue;
            }
            _ => {
                let timeout = options.number("-t --time").unwrap_or(10);
                if is_running {
                    kill("TERM");
                    let over = process.sleep(timeout.saturating_mul(1_000_000));
                    if let Either::Second(()) = race(engine.ended(&id), over).await {
                        process.eprint(format!("WARN[0010] StopSignal SIGTERM failed to stop container {name} in {timeout} seconds, resorting to SIGKILL\n"));
                        kill("KILL");
                        engine.ended(&id).await;
                    }
                }
                if command == "restart" {
                    engine.start(&id, false).map_err(|why| Failure(125, why))?;
                }
            }
        }
        note_change();
        process.print(format!("{name}\n")).await;
    }
    Ok(code)
}

pub(super) async fn ports(engine: &Engine, process: &Process, options: Options) -> Result<(), Failure> {
    let name = operand(&options, "container")?;
    let Some(ports) = engine.with(name, |record| record.ports.clone()) else { return missing(name) };
    let text: String = ports.iter().map(|(outside, inside)| format!("{inside}/tcp -> 0.0.0.0:{outside}\n")).collect();
    process.print(text).await;
    Ok(())
}

/// `podman cp CONTAINER:PATH PATH` or `podman cp PATH CONTAINER:PATH`.
pub(super) fn copy(engine: &Engine, process: &Process, options: Options) -> Result<(), Failure> {
    let [from, to] = options.operands.as_slice() else { return fail(125, "accepts 2 arg(s)") };
    let place = |word: &str| match word.split_once(':') {
        Some((name, path)) => match engine.with(name, |record| record.inner.os.files().with_effects()) {
            Some(files) => Ok((files, path::resolve("/", path))),
            None => missing(name),
        },
        None => Ok((process.fs(), process.path(word))),
    };
    let (source, target) = (place(from)?, place(to)?);
    let into = if target.0.is_dir(&target.1) { path::join(&target.1, path::file_name(&source.1)) } else { target.1 };
    image::copy((&source.0, &source.1), (&target.0, &into))
        .map_err(|why| Failure(125, format!("{from:?} could not be copied: {why}")))
}

pub(super) async fn export(engine: &Engine, process: &Process, options: Options) -> Result<(), Failure> {
    let name = operand(&options, "container")?;
    let Some(files) = engine.with(name, |record| record.inner.os.files()) else { return missing(name) };
    let mut paths = Vec::new();
    image::walk(&files, "/", &mut paths);
    let entry = |path: &String| {
        let content = files.read(path).map(|content| content.to_vec()).unwrap_or_default();
        tar::Entry::new(
            path.trim_start_matches('/'),
            files.metadata(path).map_or(tar::PLAIN, |about| about.mode),
            content,
        )
    };
    let archive = tar::pack(&paths.iter().map(entry).collect::<Vec<_>>());
    match options.value("-o --output") {
        Some(file) => {
            process.fs().write(&process.path(file), archive).map_err(|why| Failure(125, format!("{file}: {why}")))
        }
        None if process.stdout_is_terminal() => fail(125, "refusing to export to terminal. Use -o flag or redirect"),
        None => {
            process.print(archive).await;
            Ok(())
        }
    }
}
