//! The responses of servers in well-known images, from the files of their containers.

use crate::nginx::kind_of;
use calendar::Moment;
use container_api::{PacketAnswer, Serves, Spec, find, flag};
use net::{HttpRequest, HttpResponse};
use shell::{Kind, Os};

/// The response of a container's server, and the line for its log.
pub fn answer(spec: &Spec, os: &Os, request: &HttpRequest, from: &str) -> (PacketAnswer, Option<String>) {
    if find(&spec.image).serves == Serves::Registry {
        return (PacketAnswer::Http(super::registry::answer(&os.files(), request).into()), None);
    }
    let path = request.target.split_once('?').map_or(request.target.as_str(), |(path, _)| path);
    let (response, line) = Exchange { container: spec, os, request, path, from }.respond();
    (response.map_or(PacketAnswer::Connected, |response| PacketAnswer::Http(response.into())), line)
}

fn plain(status: u16, body: impl AsRef<[u8]>) -> HttpResponse {
    HttpResponse::new(status, "text/plain; charset=utf-8", body)
}

/// A request, and everything else that the response depends on.
struct Exchange<'a> {
    container: &'a Spec,
    os: &'a Os,
    request: &'a HttpRequest,
    /// The request's target without the query.
    path: &'a str,
    /// The client's address.
    from: &'a str,
}

impl Exchange<'_> {
    /// The response, if the server speaks HTTP, and the line for its log.
    fn respond(&self) -> (Option<HttpResponse>, Option<String>) {
        let Exchange { container, path, .. } = *self;
        let host = &container.hostname;
        let response = match find(&container.image).serves {
            Serves::Httpd => return self.httpd(),
            Serves::Agnhost => self.agnhost(),
            Serves::Echo => self.echo(),
            Serves::Whoami => self.whoami(),
            Serves::HelloApp => {
                let version = container.image.rsplit(':').next().unwrap_or("1.0");
                plain(200, format!("Hello, world!\nVersion: {version}.0\nHostname: {host}\n"))
            }
            Serves::Bootcamp => {
                let version = container.image.rsplit(":v").next().unwrap_or("1");
                plain(200, format!("Hello Kubernetes bootcamp! | Running on: {host} | v={version}\n"))
            }
            Serves::Text(page) => {
                let tag = container.image.rsplit_once(':').map_or("latest", |(_, tag)| tag);
                plain(200, page.replace("{host}", host).replace("{tag}", tag))
            }
            Serves::Color => HttpResponse::new(200, "text/html; charset=utf-8", color(container, path)),
            Serves::HttpEcho => plain(200, format!("{}\n", flag(self.arguments(), "text").unwrap_or("hello-world"))),
            Serves::Podinfo => self.podinfo(),
            Serves::NodeExporter => self.node_exporter(),
            Serves::Health => plain(200, "ok"),
            Serves::Dns if matches!(path, "/health" | "/ready") => plain(200, "OK"),
            Serves::Computed => {
                let (method, clock) = (&self.request.method, self.clock());
                let line = format!(
                    "{} - - [{clock}] \"{method} {path} HTTP/1.1\" 200 3 \"-\" \"{}\"",
                    self.from,
                    self.agent()
                );
                return (Some(plain(200, "OK!")), Some(line));
            }
            Serves::Nothing if self.arguments().iter().any(|word| word == "http.server") => {
                let response = self.python();
                let (method, clock) = (&self.request.method, self.clock());
                let line = format!("{} - - [{clock}] \"{method} {path} HTTP/1.1\" {} -", self.from, response.status);
                return (Some(response), Some(line));
            }
            Serves::Nothing => {
                let image = &container.image;
                plain(
                    200,
                    format!("{image} runs here without its program, and answers every request with this line.\n"),
                )
            }
            // The response of nginx depends on its configuration: see `nginx`.
            Serves::Nginx
            | Serves::Dns
            | Serves::Other
            | Serves::Redis
            | Serves::Registry
            | Serves::Sql
            | Serves::Metrics
            | Serves::Gateway => return (None, None),
        };
        (Some(response), None)
    }

    fn arguments(&self) -> &[String] {
        self.container.args.get(1..).unwrap_or_default()
    }

    fn agent(&self) -> &str {
        self.request.header("user-agent").unwrap_or("-")
    }

    fn page(&self, path: &str) -> Option<Vec<u8>> {
        self.os.files().read(path).ok().map(|text| text.to_vec())
    }

    /// The current time as servers write it to their logs: `01/Jan/2026:00:00:05 +0000`.
    fn clock(&self) -> String {
        let moment = Moment::of(self.os.wall_clock());
        format!("{:02}/{}/{}:{} +0000", moment.day, moment.month_name(), moment.year, moment.time())
    }

    fn httpd(&self) -> (Option<HttpResponse>, Option<String>) {
        let index = if self.path.ends_with('/') { "index.html" } else { "" };
        let file = format!("/usr/local/apache2/htdocs{}{index}", self.path);
        let kind = if file.ends_with(".html") { "text/html" } else { "text/plain" };
        let response = match self.page(&file) {
            Some(body) => HttpResponse::new(200, kind, body),
            None => HttpResponse::new(404, "text/html", NOT_FOUND),
        };
        let (HttpRequest { method, target, .. }, clock) = (self.request, self.clock());
        let (status, size) = (response.status, response.body.len());
        let line = format!("{} - - [{clock}] \"{method} {target} HTTP/1.1\" {status} {size}", self.from);
        (Some(response.with("Server", "Apache")), Some(line))
    }

    /// The test server of Kubernetes. Its first argument selects what it does.
    fn agnhost(&self) -> HttpResponse {
        let host = self.container.hostname.as_str();
        let started = self.container.started;
        match (self.arguments().first().map(String::as_str), self.path) {
            (Some("serve-hostname"), _) => plain(200, host),
            (Some(command @ ("webhook" | "crd-conversion-webhook")), path) => {
                let certificate = flag(self.arguments(), "tls-cert-file").and_then(|path| self.page(path));
                super::webhook::answer(self.request, command, path, certificate)
            }
            // The server is healthy for the first ten seconds.
            (Some("liveness"), _) => match self.os.now().saturating_sub(started) {
                ..11_000_000 => plain(200, "ok"),
                age => plain(500, format!("error: {}.{:09}", age / 1_000_000, age % 1_000_000 * 1_000)),
            },
            (_, "/hostname" | "/hostName") => plain(200, host),
            (_, "/clientip") => plain(200, format!("{}:{}", self.from, 32_768 + started % 28_000)),
            (_, "/healthz") => plain(200, ""),
            (_, "/") => plain(200, format!("NOW: {}", self.clock())),
            _ => plain(404, "404 page not found\n"),
        }
    }

    fn echo(&self) -> HttpResponse {
        let HttpRequest { method, target, .. } = self.request;
        let body = format!(
            "\n\nHostname: {}\n\nRequest Information:\n\tclient_address={}\n\tmethod={method}\n\treal path={target}\n\n\
             Request Headers:\n\thost={}\n\tuser-agent={}\n\n",
            self.container.hostname,
            self.from,
            self.request.header("host").unwrap_or_default(),
            self.agent(),
        );
        plain(200, body)
    }

    fn whoami(&self) -> HttpResponse {
        let HttpRequest { method, target, .. } = self.request;
        let body = format!(
            "Hostname: {}\nIP: 127.0.0.1\nIP: {}\nRemoteAddr: {}\n{method} {target} HTTP/1.1\nHost: {}\nUser-Agent: {}\n\n",
            self.container.hostname,
            self.container.ip,
            self.from,
            self.request.header("host").unwrap_or_default(),
            self.agent(),
        );
        plain(200, body)
    }

    fn podinfo(&self) -> HttpResponse {
        let body = if matches!(self.path, "/healthz" | "/readyz") {
            "{\n  \"status\": \"OK\"\n}".to_owned()
        } else {
            let host = &self.container.hostname;
            let version = self.container.image.rsplit(':').next().unwrap_or("latest");
            format!(
                "{{\n  \"hostname\": \"{host}\",\n  \"version\": \"{version}\",\n  \"color\": \"#34577c\",\n  \"message\": \"greetings from podinfo v{version}\",\n  \"goos\": \"linux\",\n  \"goarch\": \"amd64\"\n}}"
            )
        };
        HttpResponse::new(200, "application/json; charset=utf-8", body)
    }

    fn node_exporter(&self) -> HttpResponse {
        if self.path != "/metrics" {
            return plain(
                200,
                "<html><head><title>Node Exporter</title></head><body><h1>Node Exporter</h1><a href=\"/metrics\">Metrics</a></body></html>\n",
            );
        }
        let gauge =
            |name: &str, help: &str, value: &str| format!("# HELP {name} {help}\n# TYPE {name} gauge\n{name}{value}\n");
        let boot = self.container.started / 1_000_000;
        let system = format!("{{machine=\"x86_64\",nodename=\"{}\",sysname=\"Linux\"}} 1", self.container.node);
        let body = gauge("node_boot_time_seconds", "Node boot time, in unixtime.", &format!(" {boot}"))
            + &gauge("node_memory_MemTotal_bytes", "Memory information field MemTotal_bytes.", " 8.589934592e+09")
            + &gauge("node_uname_info", "Labeled system information as provided by the uname system call.", &system);
        plain(200, body)
    }

    /// `python -m http.server`: a file, the index page of a directory, or its listing.
    fn python(&self) -> HttpResponse {
        let Exchange { container, path, .. } = *self;
        let named = flag(&container.args, "directory").or(flag(&container.args, "d"));
        let root = named.unwrap_or(if container.cwd.is_empty() { "/" } else { &container.cwd });
        let place = shell::path::resolve(root, path.trim_start_matches('/'));
        let response = if let Some(body) = self.page(&place) {
            HttpResponse::new(200, kind_of(&place), body)
        } else if let Some(body) = self.page(&shell::path::resolve(&place, "index.html")) {
            HttpResponse::new(200, "text/html", body)
        } else if let Ok(entries) = self.os.files().list(&place) {
            HttpResponse::new(200, "text/html; charset=utf-8", listing(path, entries))
        } else {
            HttpResponse::new(404, "text/html;charset=utf-8", NOT_FOUND)
        };
        response.with("Server", "SimpleHTTP/0.6 Python/3.14.0")
    }
}

/// The page of `python -m http.server` for a directory.
fn listing(path: &str, entries: Vec<(String, shell::Metadata)>) -> String {
    let title = format!("Directory listing for {path}");
    let item = |(name, about): (String, shell::Metadata)| {
        let slash = if about.kind == Kind::Dir { "/" } else { "" };
        format!("<li><a href=\"{name}{slash}\">{name}{slash}</a></li>\n")
    };
    let items: String = entries.into_iter().map(item).collect();
    format!(
        "<!DOCTYPE HTML>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n<title>{title}</title>\n</head>\n<body>\n\
         <h1>{title}</h1>\n<hr>\n<ul>\n{items}</ul>\n<hr>\n</body>\n</html>\n"
    )
}

/// The page of `kodekloud/webapp-color`. The color comes from the path, `--color` or `APP_COLOR`, or else depends on
/// the host name.
fn color(container: &Spec, path: &str) -> String {
    const COLORS: [(&str, &str); 7] = [
        ("red", "#e74c3c"),
        ("green", "#16a085"),
        ("blue", "#2980b9"),
        ("blue2", "#30336b"),
        ("pink", "#be2edd"),
        ("darkblue", "#130f40"),
        ("black", "#000000"),
    ];
    let of_env = container.env.iter().find(|(name, _)| name == "APP_COLOR").map(|(_, color)| color.as_str());
    let chosen = path.strip_prefix("/color/").or(flag(&container.args, "color")).or(of_env);
    let any = container.hostname.bytes().map(usize::from).sum::<usize>() % COLORS.len();
    let (_, code) = COLORS.iter().find(|(name, _)| Some(*name) == chosen).unwrap_or(&COLORS[any]);
    format!(
        "<!doctype html>\n<title>Hello from Flask</title>\n<body style=\"background: {code};\"></body>\n<h1>Hello from {}!</h1>\n",
        container.hostname
    )
}

const NOT_FOUND: &str = "<!DOCTYPE HTML PUBLIC \"-//IETF//DTD HTML 2.0//EN\">\n<html><head>\n<title>404 Not Found</title>\n</head><body>\n<h1>Not Found</h1>\n<p>The requested URL was not found on this server.</p>\n</body></html>\n";
