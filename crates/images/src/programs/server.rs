//! The processes of servers, which listen and handle signals. [`super::super::serve`] answers the requests.

use crate::net::PodNet;
use shell::{FsError, Process, Signal};

/// The file with nginx's process id.
const PID: &str = "/run/nginx.pid";

/// Runs a server in the foreground on the ports of its image.
pub(super) async fn run(process: Process, net: PodNet) -> i32 {
    let words = process.args.clone();
    let image = net.image().to_owned();
    let env: Vec<(String, String)> = process.env.iter().map(|(name, value)| (name.clone(), value.clone())).collect();
    let ports = container_api::Command { image: &image, command: &words, args: &[], env: &env }.ports();
    let _listening = net.listen(ports);
    process.catch(&[Signal::Term, Signal::Quit, Signal::Int]).await;
    0
}

/// Runs nginx, or handles flags that print information or signal the running server.
pub(super) async fn nginx(process: Process, net: PodNet) -> i32 {
    let tag = net.image().rsplit_once(':').map_or("", |(_, tag)| tag.split('-').next().unwrap_or(tag)).to_owned();
    let version = if tag.starts_with(|c: char| c.is_ascii_digit()) { tag.as_str() } else { "1.29.4" };
    let (first, second) = (process.args.get(1).map(String::as_str), process.args.get(2).map(String::as_str));
    let is_up = || net.is_listening();
    match (first, second) {
        (Some("-v" | "-V"), _) => process.eprint(format!("nginx version: nginx/{version}\n")),
        (Some("-t"), _) => process.eprint(
            "nginx: the configuration file /etc/nginx/nginx.conf syntax is ok\nnginx: configuration file /etc/nginx/nginx.conf test is successful\n",
        ),
        (Some("-s"), Some("stop" | "quit")) => {
            let signal = if second == Some("stop") { Signal::Term } else { Signal::Quit };
            // The master process is the first process of the container, or a child of it.
            return i32::from(!process.kill(1, signal));
        }
        (Some("-s"), _) => {}
        _ if is_up() => {
            process.eprint("nginx: [emerg] bind() to 0.0.0.0:80 failed (98: Address already in use)\n");
            return 1;
        }
        _ => {
            if let Err(why) = prepare(&process) {
                process.eprint(format!("nginx: [emerg] {why}\n"));
                return 1;
            }
            return run(process, net).await;
        }
    }
    0
}

/// Creates the files that nginx needs before it listens.
fn prepare(process: &Process) -> Result<(), String> {
    let files = process.fs();
    let failed = |what: &str, path: &str, why: FsError| {
        let number = match why {
            FsError::NotFound => 2,
            FsError::NoSpace => 28,
            FsError::ReadOnly => 30,
            _ => 13,
        };
        format!("{what}() \"{path}\" failed ({number}: {why})")
    };
    for name in ["client", "proxy", "fastcgi", "uwsgi", "scgi"] {
        let path = format!("/var/cache/nginx/{name}_temp");
        if !files.exists(&path) {
            files.with(|vfs| vfs.mkdir(&path)).map_err(|why| failed("mkdir", &path, why))?;
        }
    }
    files.write(PID, format!("{}\n", process.pid())).map_err(|why| failed("open", PID, why))
}
