//! The Apache HTTP Server. Of its configuration, `Listen`, `DocumentRoot`, `DirectoryIndex`, `PidFile` and `Include`
//! apply.

use crate::behaviour::{Behaviour, Login, Running, TERMINATION, errno, log_start, put, read_text};
use crate::net::PodNet;
use crate::pages::{NOT_FOUND, kind_of};
use crate::server::{Context, Outcome, path, stateless};
use container_api::{Command, flag, is_loopback};
use net::{HttpRequest, HttpResponse};
use shell::path::resolve;
use shell::{Files, Process};

pub(super) const BEHAVIOUR: Behaviour = Behaviour {
    programs: &[
        ("apachectl", |process, net| Box::pin(run(process, net))),
        ("httpd", |process, net| Box::pin(run(process, net))),
        ("httpd-foreground", |process, net| Box::pin(run(process, net))),
    ],
    files: add_files,
    login: Some(Login { name: "www-data", uid: 33, gid: 33, home: "/var/www" }),
    directory: ROOT,
    titles: |args| match args {
        // The script replaces itself with the server, which starts three workers.
        [script] if script == "httpd-foreground" => vec![vec!["httpd".to_owned(), "-DFOREGROUND".to_owned()]; 4],
        _ => vec![args.to_vec()],
    },
    server: || stateless(answer),
};

const ROOT: &str = "/usr/local/apache2";
const CONFIG: &str = "conf/httpd.conf";
const PAGE: &str = "<html><body><h1>It works!</h1></body></html>\n";
/// The most files that a configuration includes.
const INCLUDES: usize = 50;
/// The directives of the image's own configuration that change nothing here.
const INERT: [&str; 6] = ["serverroot", "servername", "user", "group", "errorlog", "customlog"];

fn add_files(image: &str, files: &Files) {
    let port = Command { image, command: &[], args: &[], env: &[] }.ports().first().copied().unwrap_or(80);
    let config = format!(
        "ServerRoot \"{ROOT}\"\nListen {port}\n\nUser www-data\nGroup www-data\n#ServerName www.example.com:80\n\n\
         DocumentRoot \"{ROOT}/htdocs\"\nDirectoryIndex index.html\n\nErrorLog /proc/self/fd/2\nCustomLog /proc/self/fd/1 common\n"
    );
    put(files, &resolve(ROOT, CONFIG), &config);
    put(files, &resolve(ROOT, "htdocs/index.html"), PAGE);
    // A new file system has enough space for a folder.
    let _ = files.mkdir_all(&resolve(ROOT, "logs"));
}

/// The settings of a running server.
struct Settings {
    /// The ports, each with whether it is only open on the loopback address.
    ports: Vec<(u16, bool)>,
    documents: String,
    index: Vec<String>,
    pid_file: String,
}

impl Default for Settings {
    fn default() -> Self {
        let (documents, pid_file) = (resolve(ROOT, "htdocs"), resolve(ROOT, "logs/httpd.pid"));
        Self { ports: Vec::new(), documents, index: vec!["index.html".to_owned()], pid_file }
    }
}

fn read(process: &Process, file: &str) -> Result<Settings, String> {
    let files = &process.fs();
    let mut ignored: Vec<String> = Vec::new();
    let (mut settings, mut waiting) = (Settings::default(), vec![resolve(ROOT, file)]);
    for _ in 0..INCLUDES {
        let Some(file) = waiting.pop() else { break };
        let missing = || format!("httpd: Could not open configuration file {file}: No such file or directory");
        for (at, line) in read_text(files, &file).ok_or_else(missing)?.lines().enumerate() {
            let words: Vec<&str> = line.split_whitespace().map(|word| word.trim_matches('"')).collect();
            let Some(name) = words.first().filter(|name| !name.starts_with("</")) else { continue };
            let value = words.get(1).copied().unwrap_or_default();
            let wrong = |why: String| format!("AH00526: Syntax error on line {} of {file}:\n{why}", at + 1);
            match name.to_ascii_lowercase().as_str() {
                "listen" => {
                    let port = value.rsplit(':').next().and_then(|port| port.parse().ok());
                    settings
                        .ports
                        .push((port.ok_or_else(|| wrong("Port must be specified".into()))?, is_loopback(value)));
                }
                "documentroot" if !files.is_dir(&resolve(ROOT, value)) => {
                    return Err(wrong(format!("DocumentRoot '{value}' is not a directory, or is not readable")));
                }
                "documentroot" => settings.documents = resolve(ROOT, value),
                "directoryindex" => settings.index = words[1..].iter().map(|name| (*name).to_owned()).collect(),
                "pidfile" => settings.pid_file = resolve(ROOT, value),
                "include" if !value.contains('*') && files.exists(&resolve(ROOT, value)) => {
                    waiting.push(resolve(ROOT, value))
                }
                other if other.starts_with('#') || INERT.contains(&other) => {}
                _ => ignored.push(name.trim_start_matches('<').to_owned()),
            }
        }
    }

    ignored.sort_unstable();
    ignored.dedup();
    if !ignored.is_empty() {
        process.notice(format!(
            "Kubarium's httpd ignores {:.400} in its configuration, which the real one applies or rejects.",
            ignored.join(", ")
        ));
    }
    Ok(settings)
}

/// `httpd`, `apachectl` and `httpd-foreground`
async fn run(process: Process, net: PodNet) -> i32 {
    let has = |words: &[&str]| process.args.iter().any(|word| words.contains(&word.as_str()));
    if has(&["-v", "-V"]) {
        let release = container_api::release(net.image(), container_api::HTTPD_RELEASE);
        process.print(format!("Server version: Apache/{release} (Unix)\n")).await;
        return 0;
    }
    if has(&["stop", "graceful-stop"]) {
        let is_first = read_text(&process.fs(), "/proc/1/cmdline").is_some_and(|line| line.starts_with("httpd"));
        net.unload();
        return i32::from(is_first && !process.kill(1, shell::Signal::Term));
    }
    let stop = process.catch(TERMINATION);
    let stays = process.args.iter().any(|word| word.to_lowercase().ends_with("foreground"));
    if !stays || net.inherited::<Settings>().is_none() {
        let started = match read(&process, flag(&process.args, "f").unwrap_or(CONFIG)) {
            Ok(_) if has(&["-t", "configtest"]) => {
                process.stderr.put("Syntax OK\n");
                return 0;
            }
            Ok(settings) => start(&process, &net, settings, has(&["restart", "graceful"])).await,
            Err(why) => Err(why),
        };
        if let Err(why) = started {
            process.stderr.put(why + "\n");
            return 1;
        }
    }
    if stays {
        let _running = Running::new(&net);
        stop.await;
    }
    0
}

async fn start(process: &Process, net: &PodNet, settings: Settings, is_restart: bool) -> Result<(), String> {
    const NO_SOCKETS: &str = "no listening sockets available, shutting down\nAH00015: Unable to open logs";
    if settings.ports.is_empty() {
        return Err(NO_SOCKETS.to_owned());
    }
    for (port, is_local) in &settings.ports {
        if !net.bind(*port, *is_local).await && !is_restart {
            let why = "(98)Address already in use: AH00072: make_sock: could not bind to address";
            return Err(format!("{why} [::]:{port}\n{why} 0.0.0.0:{port}\n{NO_SOCKETS}"));
        }
    }
    if let Err(why) = process.fs().write(&settings.pid_file, format!("{}\n", process.pid())) {
        let (why, file) = (errno(why).replacen(": ", ")", 1), &settings.pid_file);
        net.unload();
        return Err(format!(
            "({why}: AH00099: could not create {file}\nAH00100: httpd: could not log pid to file {file}"
        ));
    }
    net.unbind(|port| settings.ports.iter().all(|(own, _)| *own != port));
    net.load(settings);
    log_start(process, net, &["httpd-foreground".to_owned()]);
    Ok(())
}

fn answer(context: &Context, request: &HttpRequest) -> Outcome {
    // A server without a process has the image's own configuration.
    let settings = context.net.loaded::<Settings>().unwrap_or_default();
    if !settings.ports.is_empty() && settings.ports.iter().all(|(port, _)| *port != context.port) {
        return Outcome::Refuse;
    }
    let (files, uri) = (context.os.files(), path(request));
    let place = resolve(&settings.documents, resolve("/", uri).trim_start_matches('/'));
    let index = settings.index.iter().map(|name| resolve(&place, name));
    let found = std::iter::once(place.clone()).chain(index).find_map(|file| Some((context.read(&file)?, file)));
    let response = match (found, files.list(&place)) {
        (_, Ok(_)) if !uri.ends_with('/') => {
            HttpResponse::new(301, "text/html", "").with("Location", format!("{uri}/"))
        }
        (Some((body, file)), _) => {
            HttpResponse::new(200, if file.contains('.') { kind_of(&file) } else { "text/plain" }, body)
        }
        (None, Ok(entries)) => {
            let names = entries.iter().map(|(name, _)| name).filter(|name| !name.starts_with('.'));
            let items: String = names.map(|name| format!("<li><a href=\"{name}\"> {name}</a></li>\n")).collect();
            HttpResponse::new(
                200,
                "text/html",
                format!("<html>\n<body>\n<h1>Index of {uri}</h1>\n<ul>{items}</ul>\n</body></html>\n"),
            )
        }
        (None, Err(_)) => HttpResponse::new(404, "text/html", NOT_FOUND),
    };
    let start = context.log_line(&request.method, &request.target);
    let line = format!("{start} {} {}", response.status, response.body.len());
    Outcome::Answer(response.with("Server", "Apache"), Some(line))
}
