//! nginx, and the images that are built on it.

mod http;

use crate::behaviour::{Behaviour, Login, listen, put};
use crate::net::PodNet;
use crate::server::stateless;
use container_api::short;
use shell::{Files, FsError, Process, Signal};

pub(super) const BEHAVIOUR: Behaviour = Behaviour {
    programs: &[("nginx", |process, net| Box::pin(nginx(process, net)))],
    files: add_files,
    login: Some(Login { name: "nginx", uid: 101, gid: 101, home: "/nonexistent" }),
    titles: process_titles,
    server: || stateless(http::answer),
};

/// The file with nginx's process id.
const PID: &str = "/run/nginx.pid";
const NGINX_PAGE: &str = "<!DOCTYPE html>\n<html>\n<head>\n<title>Welcome to nginx!</title>\n</head>\n<body>\n<h1>Welcome to nginx!</h1>\n<p>This page comes from a container: the server runs, and no site was put in it yet.</p>\n</body>\n</html>\n";
const NGINX_CONF: &str = "user  nginx;\nworker_processes  auto;\n\nerror_log  /var/log/nginx/error.log notice;\npid        /run/nginx.pid;\n\nevents {\n    worker_connections  1024;\n}\n\nhttp {\n    include       /etc/nginx/mime.types;\n    access_log  /var/log/nginx/access.log  main;\n    sendfile        on;\n    keepalive_timeout  65;\n    include /etc/nginx/conf.d/*.conf;\n}\n";
const NGINX_SITE: &str = "server {\n    listen       80;\n    server_name  localhost;\n\n    location / {\n        root   /usr/share/nginx/html;\n        index  index.html index.htm;\n    }\n}\n";
const FRONTEND_SITE: &str = "upstream Backend {\n    server hello;\n}\n\nserver {\n    listen 80;\n\n    location / {\n        proxy_pass http://Backend;\n    }\n}\n";

fn add_files(image: &str, files: &Files) {
    put(files, "/usr/share/nginx/html/index.html", NGINX_PAGE);
    put(files, "/etc/nginx/nginx.conf", NGINX_CONF);
    let site = if short(image) == "hello-frontend" { FRONTEND_SITE } else { NGINX_SITE };
    put(files, "/etc/nginx/conf.d/default.conf", site);
    put(files, "/var/log/nginx/access.log", "");
    let _ = files.mkdir_all("/var/cache/nginx");
    if short(image) == "nginx-unprivileged" {
        for path in ["/var/cache/nginx", "/run"] {
            let _ = files.with(|vfs| vfs.chown(path, Some(101), Some(101)));
        }
    }
}

/// nginx changes its own command line.
fn process_titles(args: &[String]) -> Vec<Vec<String>> {
    if args.first().is_some_and(|word| container_api::base_name(word) == "nginx") {
        let master = format!("nginx: master process {}", args.join(" "));
        return vec![vec![master], vec!["nginx: worker process".to_owned()]];
    }
    vec![args.to_vec()]
}

/// Runs nginx, or handles flags that print information or signal the running server.
async fn nginx(process: Process, net: PodNet) -> i32 {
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
            return listen(process, net).await;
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
