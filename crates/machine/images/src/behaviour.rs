//! What an image contains and does in a container.

use crate::net::PodNet;
use crate::server::Server;
use program::transport::LocalBoxFuture;
use shell::{Files, FsError, Os, Process, Program, Signal};
use std::rc::Rc;

/// A program of an image. It returns its exit code.
pub(crate) type Run = fn(Process, PodNet) -> LocalBoxFuture<'static, i32>;

/// The signals that end a server normally.
pub(crate) const TERMINATION: &[Signal] = &[Signal::Term, Signal::Quit, Signal::Int];

/// A user in an image's `/etc/passwd`, with a group of the same name.
#[derive(Clone, Copy)]
pub struct Login {
    pub name: &'static str,
    pub uid: u32,
    pub gid: u32,
    pub home: &'static str,
}

/// The behavior of an image.
pub struct Behaviour {
    /// Its programs by name. The other programs in its row listen on its ports until a signal ends them.
    pub(crate) programs: &'static [(&'static str, Run)],
    /// Adds its own files to those of its base. Gets the image's reference.
    pub files: fn(&str, &Files),
    pub login: Option<Login>,
    /// The default working directory.
    pub directory: &'static str,
    /// The command lines that `ps` shows for a first process with this one, and for its workers.
    pub titles: fn(&[String]) -> Vec<Vec<String>>,
    /// Creates the server of a new container, which answers the requests that no program takes.
    pub server: fn() -> Box<dyn Server>,
}

impl Behaviour {
    /// Installs those programs of an image that the machine does not have yet. Returns their names.
    pub fn install(&self, image: &str, os: &Os, net: &PodNet) -> Vec<&'static str> {
        let files = os.files();
        let all = container_api::find(image).programs();
        let names: Vec<&str> = all.filter(|name| !files.exists(&format!("/usr/bin/{name}"))).collect();
        for name in &names {
            // The disk of a new container has enough space for a few programs.
            let _ = os.install(name, self.program(name, net));
        }
        register_stand_in(os, net);
        names
    }

    /// Connects installed programs to the network of a container's copy.
    pub fn connect(&self, names: &[&'static str], os: &Os, net: &PodNet) {
        names.iter().for_each(|name| os.register(name, self.program(name, net)));
        register_stand_in(os, net);
    }

    fn program(&self, name: &str, net: &PodNet) -> Rc<Connected> {
        let known = self.programs.iter().find(|(known, _)| *known == name);
        let run = known.map_or((|process, net| Box::pin(listen(process, net))) as Run, |(_, run)| *run);
        Rc::new(Connected { run, net: net.clone() })
    }
}

fn register_stand_in(os: &Os, net: &PodNet) {
    let stand_in: (&str, Run) = (crate::STAND_IN, |process, net| Box::pin(crate::stand_in::run(process, net)));
    for (name, run) in crate::catalog::CLIENTS.into_iter().chain([stand_in]) {
        os.register(name, Rc::new(Connected { run, net: net.clone() }));
    }
}

/// A program with the network of its container.
struct Connected {
    run: Run,
    net: PodNet,
}

impl Program for Connected {
    fn run(&self, process: Process) -> LocalBoxFuture<'static, i32> {
        if let Some(notice) = container_api::ignored_options(self.net.image(), &process.args, process.pid() == 1) {
            process.notice(notice);
        }
        (self.run)(process, self.net.clone())
    }
}

/// Runs a server in the foreground on the ports of its image.
pub(crate) async fn listen(process: Process, net: PodNet) -> i32 {
    let words = process.args.clone();
    let image = net.image().to_owned();
    let env: Vec<(String, String)> = process.env.iter().map(|(name, value)| (name.clone(), value.clone())).collect();
    let ports = container_api::Command { image: &image, command: &words, args: &[], env: &env }.ports();
    let name = shell::options::name(&process).to_owned();
    if ports.is_empty() && container_api::find(&image).has_stand_in() {
        if let [_, flag] = &words[..]
            && matches!(
                (name.as_str(), flag.as_str()),
                (_, "--version") | ("node", "-v") | ("python" | "python3", "-V")
            )
        {
            let (title, latest) = if name == "node" { ("v", "26.0.0") } else { ("Python ", "3.14.0") };
            process.stdout.put(format!("{title}{}\n", container_api::release(&image, latest)));
            return 0;
        }
        // Only the first process is the application that its pod describes.
        if process.pid() == 1 && net.stand_in().is_some() {
            return crate::stand_in::run(process, net).await;
        }
        process.notice(format!("Kubarium cannot run programs in {name}: the command fails; use a shell script."));
        return 1;
    }
    let stop = process.catch(TERMINATION);
    // In a fork, the program starts again and still has its ports.
    if !(net.is_copy() && ports.iter().all(|port| net.is_bound(*port))) {
        let is_local = container_api::file_server(&words).is_some_and(|(_, is_local)| is_local);
        for port in &ports {
            if !net.bind(*port, is_local).await {
                let time = crate::server::stamp(process.unix_time());
                process.eprint(format!("{time} listen tcp :{port}: bind: address already in use\n"));
                return 1;
            }
        }
        log_start(&process, &net, &words);
        if !ports.is_empty() {
            net.load(Launch { args: words, directory: process.cwd.clone() });
        }
    }
    let _running = Running { net, ports: Some(ports) };
    stop.await;
    0
}

/// How a server without a program of its own was started.
pub(crate) struct Launch {
    pub(crate) args: Vec<String>,
    pub(crate) directory: String,
}

/// Closes the ports of a server when its process ends, even if it is killed.
pub(crate) struct Running {
    net: PodNet,
    /// Its ports if the container can have several such servers.
    ports: Option<Vec<u16>>,
}

impl Running {
    pub(crate) fn new(net: &PodNet) -> Self {
        Self { net: net.clone(), ports: None }
    }

    /// One of several servers in a container.
    pub(crate) fn on(net: &PodNet, port: u16) -> Self {
        Self { net: net.clone(), ports: Some(vec![port]) }
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        match &self.ports {
            Some(ports) => self.net.unbind(|port| ports.contains(&port)),
            None => self.net.unload(),
        }
    }
}

/// Writes the lines that the image's server logs when it starts with this command line.
pub(crate) fn log_start(process: &Process, net: &PodNet, words: &[String]) {
    let date = calendar::rfc3339::seconds(process.unix_time());
    for line in container_api::first_lines(net.image(), words, process.var("HOSTNAME").unwrap_or_default(), &date) {
        process.stderr.put(line + "\n");
    }
}

/// An error of the file system as C programs log it: `13: Permission denied`.
pub(crate) fn errno(why: FsError) -> String {
    let number = match why {
        FsError::NotPermitted => 1,
        FsError::NotFound => 2,
        FsError::NotADirectory => 20,
        FsError::IsADirectory => 21,
        FsError::NoSpace => 28,
        FsError::ReadOnly => 30,
        _ => 13,
    };
    format!("{number}: {why}")
}

/// The text of a file; `None` if it cannot be read.
pub(crate) fn read_text(files: &Files, path: &str) -> Option<String> {
    files.read(path).ok().map(|text| String::from_utf8_lossy(&text).into_owned())
}

/// Writes a file of an image.
pub(crate) fn put(files: &Files, path: &str, text: &str) {
    // A new file system has enough space for a few files.
    let _ = files.mkdir_all(shell::path::parent(path)).and_then(|()| files.write(path, text));
}
