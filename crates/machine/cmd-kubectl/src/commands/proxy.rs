//! `kubectl proxy`: a local port that forwards requests to the API server with the user's credentials
//! (`k8s.io/kubectl/pkg/cmd/proxy`, `pkg/proxy/proxy_server.go`).

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use net::{HttpRequest, HttpResponse};
use program::resolver::listed;
use program::transport::{BindError, Binding, Port};
use regex_lite::Regex;

use crate::cli::Cli;
use crate::client::Body;
use crate::cmdline::{Command, Flag, Flags, Kind};
use crate::failure::Failure;

static FLAGS: [Flag; 13] = [
    Flag::text("accept-hosts", "hosts that are let in").default("^localhost$,^127\\.0\\.0\\.1$,^\\[::1\\]$"),
    Flag::text("accept-paths", "paths that are let through").default("^.*"),
    Flag::text("address", "address to listen at").default("127.0.0.1"),
    Flag::text("api-prefix", "path below which the API is").default("/"),
    Flag::switch("append-server-path", "keep the path of the server's address").unsupported(),
    Flag::switch("disable-filter", "let everything through"),
    Flag::new("keepalive", Kind::Duration, "0s", "how often connections are kept alive").inert(),
    Flag::int("port", "8001", "port to listen at; 0 is any").short('p'),
    Flag::text("reject-methods", "methods that are refused").default("^$"),
    Flag::text("reject-paths", "paths that are refused").default("^/api/.*/pods/.*/exec,^/api/.*/pods/.*/attach"),
    Flag::text("www", "directory of files to serve as well").short('w'),
    Flag::text("www-prefix", "path below which these are").short('P').default("/static/"),
    Flag::text("unix-socket", "Unix socket to listen on").short('u').unsupported(),
];

pub static PROXY: Command = Command::leaf(
    "proxy",
    "[--port=PORT] [--www=static-dir] [--www-prefix=prefix] [--api-prefix=prefix]",
    "Run a proxy to the API server",
    &[&FLAGS],
    |cli| crate::extras::run(cli, |extras| extras.proxy),
)
.examples(&[
    ("Serve the API on port 8001", "kubectl proxy &"),
    ("Serve it on another port", "kubectl proxy --port=8080"),
]);

/// The first port for `--port=0`.
const FREE: u16 = 40_001;

pub async fn proxy(cli: &Cli) -> Result<(), Failure> {
    let flags = &cli.flags;
    let asked = u16::try_from(flags.int("port"))
        .map_err(|_| Failure::plain(format!("listen tcp: address {}: invalid port", flags.int("port"))))?;
    for flag in ["accept-hosts", "accept-paths", "reject-methods", "reject-paths"] {
        for pattern in flags.text(flag).split(',') {
            Regex::new(pattern).map_err(|error| Failure::plain(format!("Error compiling re: {error}")))?;
        }
    }
    let www = flags.text("www").to_owned();
    if !www.is_empty() && !cli.process.fs().exists(&cli.process.path(&www)) {
        cli.eprintln(format_args!("Failed to stat static file directory {www}: stat {www}: no such file or directory"));
    }
    cli.client().await?;
    let address = listening_address(cli)?;
    let (number, mut port) = bind(cli, address, asked, FREE)
        .map_err(|error| Failure::plain(format!("listen tcp {}: {error}", SocketAddr::new(address, asked))))?;
    // Go opens one socket for both versions of IP.
    let shown = if address.is_unspecified() { Ipv6Addr::UNSPECIFIED.into() } else { address };
    cli.process.print(format!("Starting to serve on {}\n", SocketAddr::new(shown, number))).await;
    loop {
        let (id, request) = port.next().await;
        let response = answer(cli, &www, &request).await;
        port.answer(id, response);
    }
}

/// The address in `--address`, which can be a name.
fn listening_address(cli: &Cli) -> Result<IpAddr, Failure> {
    let host = cli.flags.text("address").trim_matches(['[', ']']);
    match host {
        "" | "::" => Ok(Ipv4Addr::UNSPECIFIED.into()),
        "localhost" => Ok(Ipv4Addr::LOCALHOST.into()),
        _ => {
            let address = listed(&cli.process.fs(), host).unwrap_or_else(|| host.to_owned());
            address.parse().map_err(|_| Failure::plain(format!("listen tcp: lookup {host}: no such host")))
        }
    }
}

/// Opens a port, and returns it with its number. Port 0 is the first free one from `first_free` on.
pub(super) fn bind(cli: &Cli, address: IpAddr, port: u16, first_free: u16) -> Result<(u16, Box<dyn Port>), BindError> {
    let candidates = if port == 0 { first_free..=u16::MAX } else { port..=port };
    for port in candidates {
        match cli.transport.listen(Binding { address, port, program: "kubectl", pid: cli.process.pid() }) {
            Err(BindError::InUse) => {}
            result => return result.map(|open| (port, open)),
        }
    }
    Err(BindError::InUse)
}

/// Whether a request is allowed. Without this filter, any page in a browser could access containers.
fn is_accepted(flags: &Flags, method: &str, path: &str, host: &str) -> bool {
    let matches = |flag: &str, text: &str| {
        let patterns = flags.text(flag).split(',').filter(|pattern| !pattern.is_empty());
        patterns.filter_map(|pattern| Regex::new(pattern).ok()).any(|pattern| pattern.is_match(text))
    };
    !matches("reject-paths", path)
        && !matches("reject-methods", method)
        && matches("accept-paths", path)
        && matches("accept-hosts", host)
}

async fn answer(cli: &Cli, www: &str, request: &HttpRequest) -> Option<HttpResponse> {
    let (path, _) = request.target.split_once('?').unwrap_or((&request.target, ""));
    let plain = |status: u16, text: &str| HttpResponse::new(status, "text/plain; charset=utf-8", format!("{text}\n"));
    if let Some(file) = path.strip_prefix(cli.flags.text("www-prefix")).filter(|_| !www.is_empty()) {
        let (files, path) = (cli.process.fs(), cli.process.path(&format!("{www}/{file}")));
        let is_dir = files.is_dir(&path);
        let html = |content: &[u8]| HttpResponse::new(200, "text/html; charset=utf-8", content);
        return Some(match cli.read(&if is_dir { format!("{path}/index.html") } else { path.clone() }) {
            Ok(content) => html(&content),
            // A directory without an index page is listed (Go: net/http/fs.go, `dirList`).
            Err(_) if is_dir => {
                let names = files.list(&path).unwrap_or_default().into_iter().map(|(name, _)| name);
                let links: String = names.map(|name| format!("<a href=\"{name}\">{name}</a>\n")).collect();
                html(format!("<!doctype html>\n<pre>\n{links}</pre>\n").as_bytes())
            }
            Err(_) => plain(404, "404 page not found"),
        });
    }
    let prefix = cli.flags.text("api-prefix").trim_end_matches('/');
    let Some(target) = request.target.strip_prefix(prefix) else { return Some(plain(404, "404 page not found")) };
    let header = |name: &str| {
        let found = request.headers.iter().find(|(known, _)| known.eq_ignore_ascii_case(name));
        found.map(|(_, value)| value.as_str())
    };
    let host = header("host").unwrap_or("localhost");
    let host = match host.rsplit_once(':') {
        Some((name, port)) if port.bytes().all(|byte| byte.is_ascii_digit()) => name,
        _ => host,
    };
    let path = target.split_once('?').map_or(target, |(path, _)| path);
    if !cli.flags.bool("disable-filter") && !is_accepted(&cli.flags, &request.method, path, host) {
        return Some(plain(403, "Forbidden"));
    }
    let text = String::from_utf8_lossy(&request.body).into_owned();
    let body = match text.is_empty() {
        true => Body::None,
        false => Body::Patch(header("content-type").unwrap_or("application/json"), text),
    };
    let client = cli.client().await.ok()?;
    let accept = header("accept").unwrap_or("*/*");
    let agent = header("user-agent").unwrap_or_default();
    match client.open_for(agent, &request.method, target, accept, body).await {
        Ok(mut answer) => {
            let bytes = answer.body().await;
            Some(HttpResponse { body: bytes.into(), more: false, ..answer.head })
        }
        Err(failure) => {
            cli.eprintln(format_args!(
                "{} proxy_server.go:147] Error while proxying request: {}",
                cli.klog('E'),
                failure.text()
            ));
            Some(HttpResponse::new(502, "", ""))
        }
    }
}
