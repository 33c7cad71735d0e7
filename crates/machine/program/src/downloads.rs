//! Files from the real Internet. Programs never reach it: a command fails, its address is noted, and the file comes as
//! an input if the learner agrees. Only the native program can [fetch while a command waits](Online).

use std::cell::RefCell;
use std::rc::Rc;

use net::{Bytes, HttpResponse, Url};
use protocol::files::Wanted;
use shell::Process;

use crate::http::{Exchange, HttpError};
use crate::transport::Transport;
use crate::web::{HOSTS, is_public};

/// The host of GitHub's raw files. It and GitHub Pages are the only sources: the same as `connect-src` in `index.html`.
const RAW: &str = "raw.githubusercontent.com";
const PAGES: &str = ".github.io";
/// The most addresses that wait to be reported, and the longest.
const WANTED_MAX: usize = 32;
const ADDRESS_MAX: usize = 2_000;

/// A way to the Internet.
#[derive(Clone, Copy)]
pub struct Online {
    /// Fetches a URL.
    pub get: fn(&str) -> Result<Vec<u8>, NotFetched>,
    /// Whether published files replace the built-in ones.
    pub replaces: bool,
}

/// Why a URL was not fetched.
pub struct NotFetched {
    /// The HTTP status that the program gets.
    pub status: u16,
    /// The end of a sentence.
    pub reason: String,
}

/// The downloads of a world. Clones are the same handle.
#[derive(Clone, Default)]
pub struct Downloads(Rc<RefCell<State>>);

#[derive(Default)]
struct State {
    stored: Vec<(String, Bytes)>,
    wanted: Vec<Wanted>,
    online: Option<Online>,
}

impl Downloads {
    /// Starts without files.
    pub fn new(online: Option<Online>) -> Self {
        Self(Rc::new(RefCell::new(State { online, ..State::default() })))
    }

    /// The same files for a fork, which fetches nothing.
    #[must_use]
    pub fn fork(&self) -> Self {
        Self(Rc::new(RefCell::new(State { stored: self.0.borrow().stored.clone(), ..State::default() })))
    }

    /// Sets the file for an address.
    pub fn store(&self, address: &str, content: Bytes) {
        let stored = &mut self.0.borrow_mut().stored;
        stored.retain(|(known, _)| known != address);
        stored.push((address.to_owned(), content));
    }

    /// The size of all files in bytes.
    pub fn size(&self) -> usize {
        self.0.borrow().stored.iter().map(|(_, content)| content.len()).sum()
    }

    /// Takes the addresses that commands have asked for.
    pub fn take_wanted(&self) -> Vec<Wanted> {
        std::mem::take(&mut self.0.borrow_mut().wanted)
    }

    /// The response from a stored file or from the Internet; `None` leaves the request to the simulated servers.
    pub(crate) async fn answer(&self, process: &Process, transport: &dyn Transport, url: &Url) -> Option<HttpResponse> {
        let address = address(url);
        if let Some((_, content)) = self.0.borrow().stored.iter().find(|(known, _)| *known == address) {
            return Some(response(200, content.clone()));
        }
        let (online, source) = (self.0.borrow().online?, source(url)?);
        let serve = process.load(transport.web()?).await;
        let is_built_in = serve(&url.host, &url.path).is_some_and(|page| page.status != 404);
        if is_built_in && !online.replaces {
            return None;
        }
        match (online.get)(&source).map(Bytes::from) {
            Ok(content) => {
                self.store(&address, content.clone());
                Some(response(200, content))
            }
            Err(NotFetched { status, reason }) => {
                let instead = if is_built_in { " The command gets the built-in file." } else { "" };
                process.notice(format!("Kubarium could not fetch {source}: {reason}.{instead}"));
                (!is_built_in).then(|| response(status, Bytes::default()))
            }
        }
    }

    /// Notes the address of a request that has failed for lack of a network, or has got a built-in file.
    pub(crate) fn note(&self, process: &Process, url: &Url, done: &Result<Exchange, HttpError>) {
        let is_built_in = match done {
            Err(HttpError::NoSuchHost) => false,
            Ok(Exchange { head, .. }) if HOSTS.contains(&&*url.host) && matches!(head.status, 200 | 404) => {
                head.status == 200
            }
            _ => return,
        };
        let (address, source) = (address(url), source(url));
        // Nobody can download the front page of a site, or a part of an image, as a file.
        let is_file = source.is_some() || !is_built_in && url.path.len() > 1 && !url.path.starts_with("/v2/");
        let wanted = &mut self.0.borrow_mut().wanted;
        if is_file && address.len() <= ADDRESS_MAX && wanted.len() < WANTED_MAX {
            wanted.push(Wanted { command: process.command_id(), address, source, is_built_in });
        }
    }
}

/// Whether a request with this method may be for a file on the Internet.
pub(crate) fn may_be_download(method: &str, url: &Url) -> bool {
    matches!(method, "GET" | "HEAD") && matches!(url.port, 80 | 443) && is_public(&url.host)
}

fn address(url: &Url) -> String {
    url.host.clone() + &url.target()
}

fn response(status: u16, body: Bytes) -> HttpResponse {
    let head = HttpResponse::new(status, "application/octet-stream", "").with("Content-Length", body.len());
    HttpResponse { body, ..head }
}

/// The URL on an allowed host that has the file. It has no query, which could hold a token.
fn source(Url { host, path, .. }: &Url) -> Option<String> {
    let is_name =
        |name: &str| !name.is_empty() && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
    if !path.starts_with('/') || !path.bytes().all(|byte| byte.is_ascii_graphic()) {
        return None;
    }
    let (host, path) = match host.as_str() {
        "kubernetes.io" if path.starts_with("/examples/") => {
            (RAW, format!("/kubernetes/website/main/content/en{path}"))
        }
        "github.com" if path.split('/').nth(3) == Some("raw") => (RAW, path.replacen("/raw/", "/", 1)),
        host if host == RAW || host.strip_suffix(PAGES).is_some_and(is_name) => (host, path.clone()),
        _ => return None,
    };
    Some(format!("https://{host}{path}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_raw_files_and_pages_of_github_are_sources() {
        for (url, expected) in [
            (
                "kubernetes.io/examples/a.yaml",
                Some("raw.githubusercontent.com/kubernetes/website/main/content/en/examples/a.yaml"),
            ),
            ("github.com/o/r/raw/main/a.yaml", Some("raw.githubusercontent.com/o/r/main/a.yaml")),
            ("me:secret@raw.githubusercontent.com/o/r/main/a?token=x", Some("raw.githubusercontent.com/o/r/main/a")),
            ("http://o.github.io/charts/index.yaml", Some("o.github.io/charts/index.yaml")),
            ("github.com/o/r/releases/download/v1/a.yaml", None),
            ("kubernetes.io/docs/", None),
            ("o.github.io.example.com/a", None),
            ("example.com\\.github.io/a", None),
            ("o.github.io/a b", None),
        ] {
            let found = Url::parse(url, "https").as_ref().and_then(source);
            assert_eq!(found, expected.map(|it| format!("https://{it}")), "{url}");
        }
    }
}
