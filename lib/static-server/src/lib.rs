//! A small static file server that behaves like a good static host: MIME types, precompressed files, a page for unknown
//! addresses, and the headers in `_headers`. It uses one thread per connection, which is enough for one person or one
//! test run.

#![forbid(unsafe_code)]

mod overlay;
mod page;
mod parcel;

pub use overlay::Overlay;
pub use page::{ELEMENTS, EMBED, ancestors, base, policy, replace_between};
pub use parcel::{LIST, list};

use std::io::{BufRead, BufReader, ErrorKind, Read, Write};
use std::net::{Ipv4Addr, Ipv6Addr, TcpListener, TcpStream};
use std::path::{Component, Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::time::Duration;

/// The maximum size of a request's header in bytes. A browser sends the cookies of all programs on `localhost`.
const MAX_HEAD: u64 = 256 * 1024;

/// Serves a folder under a path.
pub struct Server {
    listener: TcpListener,
    files: Files,
}

/// A built site, which another server can serve.
pub struct Files {
    dir: PathBuf,
    /// The base path, which begins and ends with a slash.
    base: String,
    policy: String,
    /// Receives the reports of pages.
    hears: Option<Sender<String>>,
    overlay: Option<overlay::Mounted>,
}

/// The address that only this machine reaches.
pub const LOOPBACK: &str = "127.0.0.1";

/// Listens on `127.0.0.1:port`; port 0 selects any free one.
///
/// # Errors
/// If the port is not available.
pub fn listen(port: u16) -> Result<TcpListener, String> {
    listen_on(LOOPBACK, port)
}

/// The same on another address or name of this machine.
///
/// # Errors
/// If the address or the port is not available.
pub fn listen_on(host: &str, port: u16) -> Result<TcpListener, String> {
    TcpListener::bind((host, port)).map_err(|error| match error.kind() {
        ErrorKind::AddrInUse => {
            format!("port {port} is in use; choose another with `--port N`, or any free one with `--port 0`")
        }
        ErrorKind::PermissionDenied => format!("you may not use port {port}; choose one above 1023 with `--port N`"),
        _ => format!("cannot listen on {host}:{port}: {error}; use an address of this machine, or another `--port`"),
    })
}

impl Server {
    /// Serves the folder `dir`, which was built for the path `base`.
    ///
    /// # Errors
    /// If the folder does not contain a site.
    pub fn new(listener: TcpListener, dir: &Path, base: &str) -> Result<Server, String> {
        Ok(Server { listener, files: Files::new(dir, base)? })
    }

    /// Returns a channel with the reports of pages: the decoded query of each request to `report`.
    pub fn heard(mut self) -> (Server, Receiver<String>) {
        let (tell, heard) = channel();
        self.files.hears = Some(tell);
        (self, heard)
    }

    /// Serves a folder under the base path in its own page, after checking its file list.
    ///
    /// # Errors
    /// If the folder does not contain a complete site.
    pub fn open(listener: TcpListener, dir: &Path) -> Result<Server, String> {
        let index = dir.join("index.html");
        let page = std::fs::read_to_string(&index).map_err(|error| format!("{}: {error}", index.display()))?;
        parcel::check(dir)?;
        Server::new(listener, dir, base(&page).unwrap_or("/"))
    }

    /// The URL of the site.
    ///
    /// # Errors
    /// If the system does not return the port.
    pub fn url(&self) -> Result<String, String> {
        let mut address = self.listener.local_addr().map_err(|error| error.to_string())?;
        // Browsers refuse the address that stands for all of them.
        if address.ip().is_unspecified() {
            address.set_ip(if address.is_ipv4() { Ipv4Addr::LOCALHOST.into() } else { Ipv6Addr::LOCALHOST.into() });
        }
        Ok(format!("http://{address}{}", self.files.base))
    }

    /// Serves until the process ends.
    pub fn run(self) {
        let files = Arc::new(self.files);
        for stream in self.listener.incoming().flatten() {
            let files = files.clone();
            // An error in one connection does not affect the others.
            std::thread::spawn(move || drop(files.serve(stream)));
        }
    }
}

/// A response.
pub struct Reply {
    /// The code and the reason phrase.
    pub status: &'static str,
    pub headers: Vec<(&'static str, String)>,
    pub body: Vec<u8>,
}

impl Files {
    /// The site in the folder `dir`, which was built for the path `base`.
    ///
    /// # Errors
    /// If the folder does not contain a site.
    pub fn new(dir: &Path, base: &str) -> Result<Files, String> {
        let index = dir.join("index.html");
        let page = std::fs::read_to_string(&index).map_err(|error| format!("{}: {error}", index.display()))?;
        let policy = policy(&page).ok_or_else(|| format!("{} has no Content-Security-Policy", index.display()))?;
        Ok(Files {
            dir: dir.to_path_buf(),
            base: base.to_string(),
            policy: policy.to_string(),
            hears: None,
            overlay: None,
        })
    }

    /// The response to a GET request, without compression.
    pub fn get(&self, target: &str) -> Reply {
        self.reply(&Request { method: "GET".into(), target: target.into(), ..Request::default() })
    }

    fn serve(&self, stream: TcpStream) -> std::io::Result<()> {
        stream.set_read_timeout(Some(Duration::from_secs(30)))?;
        stream.set_nodelay(true)?;
        let mut reader = BufReader::new(stream.try_clone()?);
        let mut writer = stream;
        while let Some(request) = Request::read(&mut reader)? {
            let reply = self.reply(&request);
            let mut head = format!("HTTP/1.1 {}\r\nContent-Length: {}\r\n", reply.status, reply.body.len());
            for (name, value) in &reply.headers {
                head.push_str(&format!("{name}: {value}\r\n"));
            }
            head.push_str(if request.is_last { "Connection: close\r\n\r\n" } else { "\r\n" });
            writer.write_all(head.as_bytes())?;
            if request.method != "HEAD" {
                writer.write_all(&reply.body)?;
            }
            if request.is_last {
                break;
            }
        }
        Ok(())
    }

    fn reply(&self, request: &Request) -> Reply {
        if request.method != "GET" && request.method != "HEAD" {
            return Reply::plain("405 Method Not Allowed", "only GET and HEAD");
        }
        let path = request.target.split(['?', '#']).next().unwrap_or_default();
        let Some(path) = path.strip_prefix(self.base.as_str()) else { return Reply::redirect(self.base.clone()) };
        if let Some(reply) = self.reply_from_overlay(path, request) {
            return reply;
        }
        if let (Some(hears), "report", Some((_, report))) = (&self.hears, path, request.target.split_once('?')) {
            // The receiver may be gone.
            let _ = hears.send(percent_decoded(report).unwrap_or_default());
            return Reply::plain("200 OK", "heard");
        }
        match self.find(path) {
            Some(file) => self.send("200 OK", &file, path, request),
            // An address of the site's router has no dot in its last segment, and gets a page that explains the error.
            None if !path.rsplit('/').next().unwrap_or_default().contains('.') => {
                self.send("404 Not Found", &self.dir.join("404.html"), path, request)
            }
            None => Reply::plain("404 Not Found", "no such file"),
        }
    }

    /// The file for a request's path; `None` if it does not exist or is outside the folder.
    fn find(&self, path: &str) -> Option<PathBuf> {
        let path = percent_decoded(path)?;
        let relative = Path::new(if path.is_empty() { "index.html" } else { path.as_str() });
        if !relative.components().all(|part| matches!(part, Component::Normal(_))) {
            return None;
        }
        let file = self.dir.join(relative);
        // `/notes/etcd` stands for `notes/etcd.html`, as on static hosts that omit the extension.
        let page = self.dir.join(format!("{}.html", relative.display()));
        [file.clone(), page, file.join("index.html")].into_iter().find(|file| file.is_file())
    }

    /// The headers of the response with a file, for the requested path.
    fn headers(&self, file: &Path, path: &str, cache_control: &str) -> Vec<(&'static str, String)> {
        vec![
            ("Content-Type", mime(file).to_string()),
            ("Content-Security-Policy", format!("{}; {}", self.policy, ancestors(path))),
            ("X-Content-Type-Options", "nosniff".to_string()),
            ("Referrer-Policy", "no-referrer".to_string()),
            ("Cross-Origin-Opener-Policy", "same-origin".to_string()),
            ("Cache-Control", cache_control.to_string()),
            ("Vary", "Accept-Encoding".to_string()),
        ]
    }

    /// Responds with a file for the requested path.
    fn send(&self, status: &'static str, file: &Path, path: &str, request: &Request) -> Reply {
        let mut headers = self.headers(file, path, cache_control(path));
        if path == ELEMENTS {
            headers.push(("Access-Control-Allow-Origin", "*".to_string()));
        }
        for (coding, extension) in [("br", ".br"), ("gzip", ".gz")] {
            let mut twin = file.as_os_str().to_owned();
            twin.push(extension);
            if request.accepts(coding)
                && let Ok(body) = std::fs::read(&twin)
            {
                headers.push(("Content-Encoding", coding.to_string()));
                return Reply { status, headers, body };
            }
        }
        match std::fs::read(file) {
            Ok(body) => Reply { status, headers, body },
            Err(error) => Reply::plain("500 Internal Server Error", &error.to_string()),
        }
    }
}

impl Reply {
    fn redirect(location: String) -> Reply {
        let mut reply = Reply::plain("302 Found", "the site is elsewhere");
        reply.headers.push(("Location", location));
        reply
    }

    fn plain(status: &'static str, words: &str) -> Reply {
        let headers = vec![("Content-Type", "text/plain; charset=utf-8".to_string())];
        Reply { status, headers, body: format!("{words}\n").into_bytes() }
    }
}

#[derive(Default)]
struct Request {
    method: String,
    target: String,
    /// The Accept-Encoding header in lower case.
    codings: String,
    /// The Host header in lower case.
    host: String,
    /// Whether the client accepts HTML by name, as a browser does when it opens a page.
    wants_page: bool,
    /// Whether the client expects the connection to end after the response.
    is_last: bool,
}

impl Request {
    /// Reads the next request of a connection; `None` if the browser has closed it or the request is invalid.
    fn read(reader: &mut impl BufRead) -> std::io::Result<Option<Request>> {
        let mut head = reader.take(MAX_HEAD);
        // A cookie can contain any bytes.
        let mut next_line = || {
            let mut line = Vec::new();
            head.read_until(b'\n', &mut line)
                .map(|length| (length > 0).then(|| String::from_utf8_lossy(&line).into_owned()))
        };
        let line = next_line()?.unwrap_or_default();
        let mut words = line.split_whitespace().map(str::to_string);
        let (Some(method), Some(target)) = (words.next(), words.next()) else { return Ok(None) };
        let is_last = words.next().is_none_or(|version| version == "HTTP/1.0");
        let mut request = Request { method, target, is_last, ..Request::default() };
        while let Some(header) = next_line()? {
            let header = header.trim().to_ascii_lowercase();
            match header.split_once(':') {
                None if header.is_empty() => return Ok(Some(request)),
                Some(("accept-encoding", value)) => request.codings = value.to_string(),
                Some(("accept", value)) => request.wants_page = value.contains("text/html"),
                Some(("host", value)) => request.host = value.trim().to_string(),
                Some(("connection", value)) => request.is_last |= value.split(',').any(|word| word.trim() == "close"),
                _ => {}
            }
        }
        Ok(None)
    }

    fn accepts(&self, coding: &str) -> bool {
        self.codings.split(',').any(|part| {
            let (name, weight) = part.split_once(';').unwrap_or((part, ""));
            name.trim() == coding
                && weight.trim().strip_prefix("q=").and_then(|weight| weight.parse().ok()) != Some(0.0)
        })
    }
}

/// Files in a folder that is named after a hash of its content never change. All others may differ in the next build.
fn cache_control(path: &str) -> &'static str {
    let suffix = path.split_once('/').and_then(|(folder, _)| folder.rsplit_once('-'));
    let is_hashed =
        suffix.is_some_and(|(_, hash)| hash.len() == 16 && hash.bytes().all(|byte| byte.is_ascii_hexdigit()));

    if is_hashed { "public, max-age=31536000, immutable" } else { "no-cache" }
}

fn mime(file: &Path) -> &'static str {
    let extension = file.extension().map(|name| name.to_string_lossy().into_owned()).unwrap_or_default();
    match extension.as_str() {
        "html" | "htm" => "text/html; charset=utf-8",
        "css" => "text/css; charset=utf-8",
        "js" | "mjs" => "text/javascript; charset=utf-8",
        "wasm" => "application/wasm",
        "json" => "application/json",
        "webmanifest" => "application/manifest+json",
        "md" | "txt" => "text/plain; charset=utf-8",
        "svg" => "image/svg+xml",
        "png" => "image/png",
        "jpg" | "jpeg" => "image/jpeg",
        "gif" => "image/gif",
        "webp" => "image/webp",
        "woff2" => "font/woff2",
        _ => "application/octet-stream",
    }
}

/// Decodes percent encoding (`%41` → `A`); `None` if the result is not valid UTF-8 or a number is invalid.
fn percent_decoded(text: &str) -> Option<String> {
    let mut bytes = Vec::with_capacity(text.len());
    let mut rest = text.as_bytes();
    while let Some((&first, tail)) = rest.split_first() {
        if first == b'%' {
            let digits = std::str::from_utf8(tail.get(..2)?).ok()?;
            bytes.push(u8::from_str_radix(digits, 16).ok()?);
            rest = &tail[2..];
        } else {
            bytes.push(first);
            rest = tail;
        }
    }
    String::from_utf8(bytes).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(target: &str, codings: &str) -> Request {
        let text = format!("GET {target} HTTP/1.1\r\nAccept-Encoding: {codings}\r\n\r\n");
        Request::read(&mut text.as_bytes()).unwrap().unwrap()
    }

    fn check(target: &str, expected: (&str, &str)) {
        let folder = tempfile::tempdir().unwrap();
        let dir = folder.path();
        std::fs::create_dir(dir.join("site")).unwrap();
        for (name, text) in
            [("secret", "secret"), ("site/index.html", "index"), ("site/a.js", "a"), ("site/a.js.br", "A")]
                .into_iter()
                .chain([("site/404.html", "router"), ("site/cluster.html", "cluster")])
        {
            std::fs::write(dir.join(name), text).unwrap();
        }
        let files = Files {
            dir: dir.join("site"),
            base: "/x/".to_string(),
            policy: "default-src 'none'".to_string(),
            hears: None,
            overlay: None,
        };
        let (target, codings) = target.split_once(' ').unwrap_or((target, ""));
        let reply = files.reply(&request(target, codings));
        assert_eq!((reply.status, String::from_utf8_lossy(&reply.body).trim()), expected, "{target}");
    }

    #[test]
    fn files_and_routes_are_served_and_nothing_else() {
        check("/x/", ("200 OK", "index"));
        check("/x/a.js?v=1", ("200 OK", "a"));
        check("/x/a.js gzip,br;q=1", ("200 OK", "A"));
        check("/x/a.js br;q=0", ("200 OK", "a"));
        check("/x/cluster", ("200 OK", "cluster"));
        check("/x/notes/etcd", ("404 Not Found", "router"));
        check("/x/none.js", ("404 Not Found", "no such file"));
        check("/", ("302 Found", "the site is elsewhere"));
    }

    #[test]
    fn a_client_can_end_its_connection_and_send_any_cookie() {
        let is_last = |version: &str, header: &[u8]| {
            let text = [format!("GET / {version}\r\n").as_bytes(), header, b"\r\n\r\n"].concat();
            Request::read(&mut &text[..]).unwrap().unwrap().is_last
        };
        assert!(is_last("HTTP/1.0", b"Host: a") && is_last("HTTP/1.1", b"Connection: Close"));
        assert!(!is_last("HTTP/1.1", &[&b"Cookie: a="[..], &[0xff; 20_000]].concat()));
    }

    #[test]
    fn no_path_leads_out_of_the_folder() {
        check("/x/../secret.", ("404 Not Found", "no such file"));
        check("/x/%2e%2e/secret", ("404 Not Found", "router"));
        check("/x/%2e%2e%2fsecret.", ("404 Not Found", "no such file"));
        check("/x//etc/passwd", ("404 Not Found", "router"));
    }
}
