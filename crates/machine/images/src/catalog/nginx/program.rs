//! The program `nginx` (`src/core/nginx.c`), with the start script of its image.

use super::start::{self, Loaded, PREFIX};
use crate::behaviour::{Running, errno, read_text};
use crate::net::PodNet;
use crate::server::stamp;
use container_api::nginx::{CONFIG, sockets, version};
use shell::{Process, Reader, Signal, path};

/// The capabilities that the master process needs to start workers as another user, with their system calls.
const HANDOVER: [(u8, &str); 2] = [(6, "setgid"), (7, "setuid")];

#[derive(Default)]
struct Options {
    config: Option<String>,
    /// The directives of `-g`.
    global: String,
    signal: Option<String>,
    /// The letters of the options without a value.
    switches: String,
}

impl Options {
    fn read(arguments: &[String]) -> Result<Self, String> {
        let (mut options, mut words) = (Self::default(), arguments.iter());
        while let Some(word) = words.next() {
            let letters = word.strip_prefix('-').ok_or_else(|| format!("invalid option: \"{word}\""))?;
            for (at, letter) in letters.char_indices() {
                if "?hqtTvV".contains(letter) {
                    options.switches.push(letter);
                    continue;
                }
                if !"cegps".contains(letter) {
                    return Err(format!("invalid option: \"{letter}\""));
                }
                let value = Some(&letters[at + 1..])
                    .filter(|rest| !rest.is_empty())
                    .or_else(|| words.next().map(String::as_str));
                let value = value.ok_or_else(|| format!("option \"-{letter}\" requires parameter"))?.to_owned();
                match letter {
                    'c' => options.config = Some(path::resolve(PREFIX, &value)),
                    'g' => options.global = value,
                    's' => options.signal = Some(value),
                    _ => {}
                }
                break;
            }
        }
        Ok(options)
    }

    /// The argument of a directive in `-g`.
    fn global(&self, name: &str) -> Option<&str> {
        self.global.split(';').find_map(|directive| directive.trim().strip_prefix(name)).map(str::trim)
    }

    fn pid_file(&self, loaded: &Loaded) -> String {
        path::resolve(PREFIX, self.global("pid").or(loaded.config.value("pid")).unwrap_or("/run/nginx.pid"))
    }
}

fn log_line(process: &Process, level: &str, text: &str) -> String {
    format!("{} [{level}] {1}#{1}: {text}", stamp(process.unix_time()), process.pid())
}

/// Reports an error that ends nginx, in its log and on its standard error.
fn emergency(process: &Process, why: &str) {
    process.stderr.put(format!("{}\nnginx: [emerg] {why}\n", log_line(process, "emerg", why)));
}

pub(super) async fn run(process: Process, net: PodNet) -> i32 {
    let options = match Options::read(&process.args[1..]) {
        Ok(options) => options,
        Err(why) => {
            process.stderr.put(format!("nginx: {why}\n"));
            return 1;
        }
    };
    let file = options.config.as_deref().unwrap_or(CONFIG);
    let tests = options.switches.contains(['t', 'T']);
    let result = if options.switches.contains(['v', 'V', 'h', '?']) {
        process.stderr.put(format!("nginx version: nginx/{}\n", version(net.image())));
        if options.switches.contains(['h', '?']) {
            process
                .stderr
                .put("Usage: nginx [-?hvVtTq] [-s signal] [-p prefix] [-e filename] [-c filename] [-g directives]\n");
        }
        Ok(0)
    } else if tests {
        test(&process, &net, &options, file).await
    } else if let Some(signal) = &options.signal {
        send_signal(&process, &net, &options, signal).await
    } else {
        serve(&process, &net, &options, file).await
    };
    result.unwrap_or_else(|why| {
        emergency(&process, &why);
        if tests {
            process.stderr.put(format!("nginx: configuration file {file} test failed\n"));
        }
        1
    })
}

/// `-t`, and `-T`, which also prints the files.
async fn test(process: &Process, net: &PodNet, options: &Options, file: &str) -> Result<i32, String> {
    let loaded = start::load(process, net, file).await?;
    let say = |text: String| {
        if !options.switches.contains('q') {
            process.stderr.put(text);
        }
    };
    say(format!("nginx: the configuration file {file} syntax is ok\n"));
    start::create_files(process, &loaded)?;
    say(format!("nginx: configuration file {file} test is successful\n"));
    let all = if options.switches.contains('T') { loaded.config.descendants() } else { Vec::new() };
    let mut shown = Vec::new();
    for (name, _) in all.iter().filter_map(|one| one.place.rsplit_once(':')) {
        if !shown.contains(&name) {
            shown.push(name);
            let text = read_text(&process.fs(), name).unwrap_or_default();
            process.print(format!("# configuration file {name}:\n{text}\n")).await;
        }
    }
    Ok(0)
}

/// `-s`
async fn send_signal(process: &Process, net: &PodNet, options: &Options, signal: &str) -> Result<i32, String> {
    if !matches!(signal, "stop" | "quit" | "reload" | "reopen") {
        process.stderr.put(format!("nginx: invalid option: \"-s {signal}\"\n"));
        return Ok(1);
    }
    let new = start::load(process, net, options.config.as_deref().unwrap_or(CONFIG)).await?;
    let Some(old) = net.loaded::<Loaded>() else {
        let why = errno(shell::FsError::NotFound);
        process.stderr.put(format!("nginx: [error] open() \"{}\" failed ({why})\n", options.pid_file(&new)));
        return Ok(1);
    };
    process.stderr.put(log_line(process, "notice", "signal process started\n"));
    match (signal, old.pid) {
        ("reload", _) => reload(process, net, &old).await,
        ("reopen", _) => {}
        (_, Some(pid)) => {
            return Ok(i32::from(!process.kill(pid, if signal == "stop" { Signal::Term } else { Signal::Quit })));
        }
        (_, None) => net.unload(),
    }
    Ok(0)
}

/// Makes a running nginx read its configuration again. After a mistake, it keeps the old one.
async fn reload(process: &Process, net: &PodNet, old: &Loaded) {
    let time = stamp(process.unix_time());
    let log = |level: &str, text: &str| net.log(&format!("{time} [{level}] {0}#{0}: {text}", old.pid.unwrap_or(1)));
    log("notice", "signal 1 (SIGHUP) received, reconfiguring");
    let attempt = async {
        let new = start::load(process, net, &old.path).await?;
        start::create_files(process, &new)?;
        start::open_ports(process, net, (&new, Some(old)), &|why| log("emerg", why)).await?;
        Ok::<Loaded, String>(new)
    };
    match attempt.await {
        Ok(new) => {
            let ports = sockets(&new.config);
            net.unbind(|port| ports.iter().all(|(own, _)| *own != port));
            net.load(Loaded { pid: old.pid, resting: old.resting.clone(), ..new });
            log("notice", "start worker processes");
        }
        Err(why) => log("emerg", &why),
    }
}

async fn serve(process: &Process, net: &PodNet, options: &Options, file: &str) -> Result<i32, String> {
    const SIGNALS: [Signal; 4] = [Signal::Term, Signal::Quit, Signal::Int, Signal::Hup];
    if net.inherited::<Loaded>().is_none_or(|loaded| loaded.pid != Some(process.pid()))
        && !begin(process, net, options, file).await?
    {
        return Ok(0);
    }
    let _running = Running::new(net);
    while process.catch(&SIGNALS).await == Signal::Hup {
        if let Some(old) = net.loaded::<Loaded>() {
            reload(process, net, &old).await;
        }
    }
    process.stderr.put(log_line(process, "notice", "exit\n"));
    Ok(0)
}

/// Starts the server. Returns whether it stays in the foreground.
async fn begin(process: &Process, net: &PodNet, options: &Options, file: &str) -> Result<bool, String> {
    if process.pid() == 1 {
        prepare_image(process).await;
    }
    if !options.global.trim().is_empty() && !options.global.trim_end().ends_with(';') {
        return Err("unexpected end of parameter, expecting \";\" in command line".to_owned());
    }
    let loaded = start::load(process, net, file).await?;
    if let Some(again) = loaded.config.all("daemon").next().filter(|_| options.global("daemon").is_some()) {
        return Err(format!("\"daemon\" directive is duplicate in {}", again.place));
    }
    let user = process.user();
    if let Some(one) = loaded.config.all("user").next().filter(|_| user.uid != 0) {
        let why = "the \"user\" directive makes sense only if the master process runs with super-user privileges";
        process.stderr.put(format!("nginx: [warn] {why}, ignored in {}\n", one.place));
    }
    start::create_files(process, &loaded)?;
    start::open_ports(process, net, (&loaded, None), &|why| emergency(process, why)).await?;
    start::write_pid(process, &options.pid_file(&loaded)).inspect_err(|_| net.unload())?;
    let stays = options.global("daemon").or(loaded.config.value("daemon")) == Some("off");
    for text in
        ["using the \"epoll\" event method", &format!("nginx/{}", version(net.image())), "start worker processes"]
    {
        net.log(&log_line(process, "notice", text));
    }
    let lack = HANDOVER.iter().find(|(capability, _)| user.uid != loaded.worker.0 && !user.can(*capability));
    if let Some((_, call)) = lack {
        net.log(&log_line(
            process,
            "emerg",
            &format!("{call}({}) failed (1: Operation not permitted)", loaded.worker.0),
        ));
        net.log(&log_line(process, "alert", "worker process 29 exited with fatal code 2 and cannot be respawned"));
        net.unbind(|_| true);
    }
    net.load(Loaded { pid: stays.then(|| process.pid()), ..loaded });
    Ok(stays)
}

/// What the image's start script does: it fills in the templates, and runs the scripts that people have added.
async fn prepare_image(process: &Process) {
    const SCRIPT: &str = "20-envsubst-on-templates.sh";
    let files = process.fs();
    let setting = |name: &str, usual: &'static str| process.var(&format!("NGINX_ENVSUBST_{name}")).unwrap_or(usual);
    let (from, to) = (setting("TEMPLATE_DIR", "/etc/nginx/templates"), setting("OUTPUT_DIR", "/etc/nginx/conf.d"));
    for (name, _) in files.list(from).unwrap_or_default() {
        let Some(short) = name.strip_suffix(setting("TEMPLATE_SUFFIX", ".template")) else { continue };
        let (template, result) = (path::join(from, &name), path::join(to, short));
        let text = substitute(&read_text(&files, &template).unwrap_or_default(), |name| process.var(name));
        let line = match files.write(&result, text) {
            Ok(()) => format!("Running envsubst on {template} to {result}"),
            Err(_) => format!("ERROR: {from} exists, but {to} is not writable"),
        };
        process.print(format!("{SCRIPT}: {line}\n")).await;
    }
    for (name, _) in
        files.list("/docker-entrypoint.d").unwrap_or_default().iter().filter(|(name, _)| name.ends_with(".sh"))
    {
        let script = format!("/docker-entrypoint.d/{name}");
        let (stdout, stderr) = (process.stdout.clone(), process.stderr.clone());
        match process.spawn(vec![script.clone()], process.env.clone(), Reader::null(), stdout, stderr) {
            Ok(child) => {
                process.stdout.put(format!("/docker-entrypoint.sh: Launching {script}\n"));
                child.wait().await;
            }
            Err(_) => process.print(format!("/docker-entrypoint.sh: Ignoring {script}, not executable\n")).await,
        }
    }
    process.print("/docker-entrypoint.sh: Configuration complete; ready for start up\n").await;
}

/// Replaces `$NAME` and `${NAME}` if the variable is set. All others are nginx's own.
fn substitute<'a>(text: &str, value: impl Fn(&str) -> Option<&'a str>) -> String {
    super::variables::replace(text, |name| value(name).map(str::to_owned))
}
