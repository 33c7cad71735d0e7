//! Confines the real programs with bubblewrap, because their arguments can name any file or address.
//!
//! A sandbox has its own processes, files in memory, and no network but its own loopback interface. Its only way out is
//! a Unix socket, whose other end connects to the server that the command line names.

use std::io::{self, Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::os::unix::net::{UnixListener, UnixStream};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs, thread};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tempfile::{NamedTempFile, TempDir};

use super::compare::Answer;
use super::console::Plan;
use super::target::Server;
use super::{Result, output};

/// The folder with the real programs, in the sandbox.
pub const PROGRAMS: &str = "/programs";
/// This program, in the sandbox.
const SELF: &str = "/replay";
/// The socket, in the sandbox's `/etc`.
const SOCKET: &str = "server.sock";
/// What the sandbox can read of the host. `kubectl diff` calls `diff`, and `etcdctl lock` and `watch` the last three.
const SHARED: [&str; 9] = [
    "/lib",
    "/lib64",
    "/usr/lib",
    "/usr/lib64",
    "/usr/bin/curl",
    "/usr/bin/diff",
    "/usr/bin/echo",
    "/usr/bin/false",
    "/usr/bin/touch",
];

/// The programs of a run, on the host.
pub struct Tools {
    pub bwrap: PathBuf,
    /// The folder with the real programs.
    pub programs: PathBuf,
    /// Serves a simulated cluster to them.
    pub kubarium: PathBuf,
}

/// What a sandbox is started for.
#[derive(Serialize, Deserialize)]
enum Task {
    Plan(Plan),
    Answer(Answer),
}

/// What all sandboxes of a run have in common.
pub struct Sandbox {
    tools: Tools,
    /// Becomes `/etc`.
    etc: TempDir,
    /// The port that leads to the socket.
    port: Option<u16>,
}

impl Sandbox {
    pub fn new(tools: Tools, server: Option<Server>) -> Result<Self> {
        // It can hold credentials.
        let private = std::os::unix::fs::PermissionsExt::from_mode(0o700);
        let etc = tempfile::Builder::new().permissions(private).tempdir()?;
        fs::write(etc.path().join("hosts"), "127.0.0.1 localhost controlplane\n")?;
        let port = server.as_ref().map(|server| server.port);
        if let Some(Server { address, kubeconfig, .. }) = server {
            let peer = TcpStream::connect(&address).map_err(|error| format!("{address}: {error}"))?.peer_addr()?;
            if let Some(kubeconfig) = kubeconfig {
                fs::write(etc.path().join("kubeconfig"), kubeconfig.to_string())?;
            }
            let socket = UnixListener::bind(etc.path().join(SOCKET))?;
            thread::spawn(move || socket.incoming().for_each(|unix| relay(unix, TcpStream::connect(peer))));
        }
        Ok(Self { tools, etc, port })
    }

    /// The release of the real `etcdctl`, such as `3.5.30`.
    pub fn etcd_release(&self) -> Result<String> {
        let version = output(Command::new(self.tools.programs.join("etcdctl")).env_clear().arg("version"))?;
        Ok(version.split_whitespace().nth(2).ok_or("etcdctl does not print its version")?.to_owned())
    }

    /// Whether this real program is available.
    pub fn has(&self, program: &str) -> bool {
        self.tools.programs.join(program).exists()
    }

    /// Carries out a plan, and returns the output of each command.
    pub fn run(&self, plan: &Plan) -> Result<Vec<Vec<String>>> {
        self.start(Task::Plan(plan.clone()))
    }

    /// Gives the answer to a drill, and describes its result.
    pub fn give(&self, answer: Answer) -> Result<String> {
        self.start(Task::Answer(answer))
    }

    /// Runs a task in a new sandbox. All of its processes end with it.
    fn start<Reply: DeserializeOwned>(&self, task: Task) -> Result<Reply> {
        let input = NamedTempFile::new()?;
        fs::write(&input, serde_json::to_vec(&(self.port, task))?)?;
        let mut bwrap = Command::new(&self.tools.bwrap);
        bwrap.env_clear().args(["--unshare-all", "--cap-drop", "ALL", "--die-with-parent", "--new-session"]);
        bwrap.args(["--hostname", "controlplane", "--dev", "/dev", "--proc", "/proc", "--remount-ro", "/proc"]);
        bwrap.args(["--dir", "/root", "--dir", "/tmp", "--dir", "/run", "--chdir", "/"]);
        bwrap.args(SHARED.iter().flat_map(|path| ["--ro-bind-try", path, path]));
        for (host, inside) in [
            (&*self.tools.programs, PROGRAMS),
            (&self.tools.kubarium, "/usr/bin/kubarium"),
            (self.etc.path(), "/etc"),
            (&env::current_exe()?, SELF),
        ] {
            bwrap.arg("--ro-bind").arg(host).arg(inside);
        }
        Ok(serde_json::from_str(&output(bwrap.args([SELF, "--inside"]).stdin(input.reopen()?))?)?)
    }
}

/// The other side of [`Sandbox::start`].
pub fn inside() -> Result<()> {
    if env::current_exe()? != Path::new(SELF) {
        return Err("--inside only works in the sandbox".into());
    }
    let (port, task): (Option<u16>, Task) = serde_json::from_reader(io::stdin().lock())?;
    if let Some(port) = port {
        let (listener, socket) = (TcpListener::bind(("127.0.0.1", port))?, Path::new("/etc").join(SOCKET));
        thread::spawn(move || listener.incoming().for_each(|tcp| relay(UnixStream::connect(&socket), tcp)));
    }
    let reply = match task {
        Task::Plan(plan) => serde_json::to_string(&plan.run()?)?,
        Task::Answer(answer) => serde_json::to_string(&answer.give()?)?,
    };
    println!("{reply}");
    Ok(())
}

/// Joins two connections until one of them ends. After a failure, the client reports its closed connection.
fn relay(unix: io::Result<UnixStream>, tcp: io::Result<TcpStream>) {
    let (Ok(unix), Ok(tcp)) = (unix, tcp) else { return };
    let _ = tcp.set_nodelay(true);
    thread::spawn(move || {
        let copy = |from: &mut dyn Read, to: &mut dyn Write| {
            let _ = (io::copy(from, to), unix.shutdown(Shutdown::Both), tcp.shutdown(Shutdown::Both));
        };
        thread::scope(|scope| {
            scope.spawn(|| copy(&mut &unix, &mut &tcp));
            copy(&mut &tcp, &mut &unix);
        });
    });
}
