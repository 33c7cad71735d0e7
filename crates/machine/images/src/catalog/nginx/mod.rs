//! nginx, and the images that are built on it.

mod http;
mod logs;
mod program;
mod proxy;
mod start;
mod variables;

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::{Behaviour, Login, put};
use crate::net::PodNet;
use crate::server::{Context, Outcome, Server};
use container_api::nginx::CONFIG;
use container_api::{Spec, short};
use net::HttpRequest;
use shell::Files;
use start::Loaded;

pub(super) const BEHAVIOUR: Behaviour = Behaviour {
    programs: &[
        ("nginx", |process, net| Box::pin(program::run(process, net))),
        ("nginx-debug", |process, net| Box::pin(program::run(process, net))),
    ],
    files: add_files,
    login: Some(Login { name: "nginx", uid: WORKER, gid: WORKER, home: "/nonexistent" }),
    titles: process_titles,
    server: || Box::new(Nginx),
    ..PLAIN
};

/// The user of the worker processes.
const WORKER: u32 = 101;
const NGINX_PAGE: &str = "<!DOCTYPE html>\n<html>\n<head>\n<title>Welcome to nginx!</title>\n</head>\n<body>\n<h1>Welcome to nginx!</h1>\n<p>This page comes from a container: the server runs, and no site was put in it yet.</p>\n</body>\n</html>\n";
const NGINX_CONF: &str = r#"user  nginx;
worker_processes  auto;

error_log  /var/log/nginx/error.log notice;
pid        /run/nginx.pid;

events {
    worker_connections  1024;
}

http {
    include       /etc/nginx/mime.types;
    default_type  application/octet-stream;
    log_format  main  '$remote_addr - $remote_user [$time_local] "$request" $status $body_bytes_sent '
                      '"$http_referer" "$http_user_agent" "$http_x_forwarded_for"';
    access_log  /var/log/nginx/access.log  main;
    sendfile        on;
    keepalive_timeout  65;
    include /etc/nginx/conf.d/*.conf;
}
"#;
const NGINX_SITE: &str = "server {\n    listen       80;\n    server_name  localhost;\n\n    location / {\n        root   /usr/share/nginx/html;\n        index  index.html index.htm;\n    }\n}\n";
const FRONTEND_SITE: &str = "upstream Backend {\n    server hello;\n}\n\nserver {\n    listen 80;\n\n    location / {\n        proxy_pass http://Backend;\n    }\n}\n";
const TYPES: &str = "types {\n    text/html  html htm;\n    text/css  css;\n    text/xml  xml;\n    text/plain  txt;\n    image/png  png;\n    image/jpeg  jpeg jpg;\n    image/svg+xml  svg;\n    application/javascript  js;\n    application/json  json;\n}\n";
/// The kinds of temporary files: their directives without `_temp_path`, and their folders without `_temp`.
const TEMPORARY: [(&str, &str); 5] =
    [("client_body", "client"), ("proxy", "proxy"), ("fastcgi", "fastcgi"), ("uwsgi", "uwsgi"), ("scgi", "scgi")];

fn add_files(image: &str, files: &Files) {
    let mut main = NGINX_CONF.to_owned();
    let mut site = if short(image) == "hello-frontend" { FRONTEND_SITE } else { NGINX_SITE }.to_owned();
    let is_unprivileged = short(image) == "nginx-unprivileged";
    if is_unprivileged {
        let paths = TEMPORARY.map(|(name, folder)| format!("    {name}_temp_path /tmp/{folder}_temp;\n")).concat();
        main = main
            .replace("user  nginx;\n", "")
            .replace("/run/", "/tmp/")
            .replace("http {\n", &format!("http {{\n{paths}\n"));
        site = site.replace(" 80;", " 8080;");
    }
    put(files, "/usr/share/nginx/html/index.html", NGINX_PAGE);
    put(files, "/usr/share/nginx/html/50x.html", "<h1>An error occurred.</h1>\n");
    put(files, CONFIG, &main);
    put(files, "/etc/nginx/conf.d/default.conf", &site);
    put(files, "/etc/nginx/mime.types", TYPES);
    for protocol in ["fastcgi", "scgi", "uwsgi"] {
        put(
            files,
            &format!("/etc/nginx/{protocol}_params"),
            &format!("{protocol}_param  REQUEST_URI  $request_uri;\n"),
        );
    }
    // A new file system has enough space for a few files.
    let _ = files.write_executable("/docker-entrypoint.sh", b"#!/bin/sh\nexec \"$@\"\n");
    for folder in ["/var/cache/nginx", "/var/log/nginx", "/docker-entrypoint.d"] {
        let _ = files.mkdir_all(folder);
    }
    let _ = files.with(|vfs| vfs.symlink("/dev/stdout", "/var/log/nginx/access.log"));
    let _ = files.with(|vfs| vfs.symlink("/dev/stderr", "/var/log/nginx/error.log"));
    if is_unprivileged {
        // Any other user is in the group of root, and can write there, too.
        let own =
            [("/var/cache/nginx", 0o775), ("/etc/nginx/conf.d", 0o775), ("/etc/nginx/conf.d/default.conf", 0o664)];
        for (path, mode) in own {
            let _ = files.with(|vfs| vfs.chown(path, Some(WORKER), Some(0)).and_then(|()| vfs.chmod(path, mode)));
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

/// The server, which answers by the configuration that nginx has read at its start or its last reload.
struct Nginx;

impl Server for Nginx {
    fn begin(&mut self, spec: &Spec, files: &Files, net: &PodNet) {
        let is_nginx = spec.args.first().is_some_and(|word| container_api::base_name(word).starts_with("nginx"));
        if let Some(config) = is_nginx.then(|| start::read(files, CONFIG).ok()).flatten() {
            let worker =
                if spec.user.uid == 0 { (WORKER, vec![WORKER]) } else { (spec.user.uid, spec.user.groups.clone()) };
            let resting = container_api::nginx::sockets(&config).into_iter().map(|(port, _)| port).collect();
            net.load(Loaded { config, path: CONFIG.to_owned(), pid: Some(1), worker, resting, ..Loaded::default() });
        }
    }

    fn http(&mut self, context: &Context, request: &HttpRequest) -> Outcome {
        context.net.loaded::<Loaded>().map_or(Outcome::Refuse, |loaded| http::answer(context, request, &loaded))
    }

    fn fork(&self, net: &PodNet) -> Box<dyn Server> {
        if let Some(loaded) = net.loaded::<Loaded>() {
            net.load(Loaded::clone(&loaded));
        }
        Box::new(Self)
    }
}
