//! Private files that the server adds to a site, below one path.

use crate::{Files, Reply, Request, Server};
use std::net::IpAddr;
use std::path::Path;

/// The source of files that are not in the site's folder, and that may change at any time.
pub trait Overlay: Send + Sync {
    /// The beginning of its paths, below the site's base. It hides the site's own files there.
    fn prefix(&self) -> &str;

    /// The path of the page on which the site opens.
    fn first_page(&self) -> String;

    /// The content at a path; `None` if there is none. A path without a dot is that of a page.
    fn read(&self, path: &str) -> Option<Vec<u8>>;
}

/// The overlay of a server.
pub(crate) struct Mounted {
    source: Box<dyn Overlay>,
    /// Whether the server only listens for this machine.
    is_private: bool,
}

impl Server {
    /// Adds the files of an overlay. Browsers are told not to store them.
    pub fn with_overlay(mut self, source: impl Overlay + 'static) -> Server {
        let is_private = self.listener.local_addr().map_or(true, |address| address.ip().is_loopback());
        self.files.overlay = Some(Mounted { source: Box::new(source), is_private });
        self
    }
}

impl Files {
    /// The response for a path below the base; `None` if the site's own files answer it.
    pub(crate) fn reply_from_overlay(&self, path: &str, request: &Request) -> Option<Reply> {
        let Mounted { source, is_private } = self.overlay.as_ref()?;
        // Any website can point its own name at this machine, and could then read the files (DNS rebinding).
        if *is_private && !is_loopback(&request.host) {
            return Some(Reply::plain("403 Forbidden", "this server only answers at localhost and 127.0.0.1"));
        }
        // Scripts get the real front page, which the offline copy compares with its digest.
        if request.target == self.base && request.wants_page {
            return Some(Reply::redirect(format!("{}{}", self.base, source.first_page())));
        }
        if !path.starts_with(source.prefix()) {
            return None;
        }

        let is_page = !path.contains('.');
        Some(match source.read(path) {
            Some(body) => {
                let mut headers = self.headers(Path::new(if is_page { "page.html" } else { path }), path, "no-store");
                headers.push(("Cross-Origin-Resource-Policy", "same-origin".to_owned()));
                Reply { status: "200 OK", headers, body }
            }
            None if is_page => self.send("404 Not Found", &self.dir.join("404.html"), path, request),
            None => Reply::plain("404 Not Found", "no such file"),
        })
    }
}

/// Whether a Host header can only mean this machine.
fn is_loopback(host: &str) -> bool {
    let name = match host.strip_prefix('[') {
        Some(rest) => rest.split(']').next(),
        None => host.split(':').next(),
    };
    name.is_some_and(|name| name == "localhost" || name.parse().is_ok_and(|address: IpAddr| address.is_loopback()))
}

#[cfg(test)]
mod tests {
    use super::*;

    struct OneNote;

    impl Overlay for OneNote {
        fn prefix(&self) -> &str {
            "read/"
        }

        fn first_page(&self) -> String {
            "read/a".to_owned()
        }

        fn read(&self, path: &str) -> Option<Vec<u8>> {
            (path == "read/a").then(|| b"mine".to_vec())
        }
    }

    fn reply(target: &str, header: &str) -> Reply {
        let site = tempfile::tempdir().unwrap();
        let page = "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'\">";
        std::fs::write(site.path().join("index.html"), page).unwrap();
        let server = Server::new(crate::listen(0).unwrap(), site.path(), "/x/").unwrap().with_overlay(OneNote);

        let text = format!("GET {target} HTTP/1.1\r\n{header}\r\n\r\n");
        server.files.reply(&Request::read(&mut text.as_bytes()).unwrap().unwrap())
    }

    #[test]
    fn only_names_of_this_machine_get_the_files() {
        for host in ["localhost:8080", "127.0.0.1", "[::1]:8080"] {
            let reply = reply("/x/read/a", &format!("Host: {host}"));
            assert_eq!(reply.body, b"mine", "{host}");
            assert!(reply.headers.contains(&("Cache-Control", "no-store".to_owned())));
        }
        for host in ["example.org:8080", "localhost.example.org", "127.0.0.1.example.org", ""] {
            assert_eq!(reply("/x/read/a", &format!("Host: {host}")).status, "403 Forbidden", "{host}");
        }
    }

    #[test]
    fn a_browser_opens_the_first_page_and_a_script_gets_the_site() {
        let opened = reply("/x/", "Host: localhost\r\nAccept: text/html,*/*");
        assert!(opened.headers.contains(&("Location", "/x/read/a".to_owned())));
        assert_eq!(reply("/x/", "Host: localhost\r\nAccept: */*").status, "200 OK");
    }
}
