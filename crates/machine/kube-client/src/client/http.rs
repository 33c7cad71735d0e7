//! Requests to the API server and their responses (`k8s.io/client-go/rest`).

use std::cell::RefCell;
use std::rc::Rc;

use json::{Value, json};
use net::Bytes;
use net::{HttpRequest, HttpResponse};
use shell::{Either, Process, race};

use super::log::Log;
use crate::cmdline::Flags;
use crate::facts::{Write, Writes};
use crate::failure::Failure;
use crate::kubeconfig::Session;
use crate::{BUILD, VERSION};
use program::http::{Exchange, HttpError, Url, escape_query, visit};
use program::transport::Transport;

/// The most changes of a run that are recorded.
const WRITES_MAX: usize = 12;

/// The user agent of a Kubernetes program (`k8s.io/client-go/rest/config.go`).
pub fn user_agent(program: &str, version: &str, commit: &str) -> String {
    format!("{program}/{version} (linux/amd64) kubernetes/{commit:.7}")
}

/// A body with its content type.
pub enum Body<'a> {
    None,
    Json(&'a Value),
    /// A patch: its content type and text.
    Patch(&'a str, String),
}

/// Creates a query string. Pairs without a value are omitted.
pub fn query(pairs: &[(&str, &str)]) -> String {
    let mut given: Vec<_> = pairs.iter().filter(|(_, value)| !value.is_empty()).collect();
    given.sort_by_key(|(name, _)| *name);
    given.iter().map(|(name, value)| format!("{name}={}", escape_query(value))).collect::<Vec<_>>().join("&")
}

/// A connection to an API server.
pub struct Client {
    process: Rc<Process>,
    transport: Rc<dyn Transport>,
    session: Session,
    /// The user agent.
    agent: String,
    /// `--request-timeout` in nanoseconds; 0 is no limit.
    timeout: i64,
    timeout_text: String,
    verbosity: i64,
    warned: RefCell<Vec<String>>,
    /// The page size of lists (`--chunk-size`); empty for all objects at once.
    page: String,
    /// Whether all changes are sent as dry runs.
    rehearses: bool,
    writes: Writes,
    /// The path and the body of the latest response to a `GET`, if that was short.
    last_read: RefCell<(String, Vec<u8>)>,
}

impl Client {
    pub fn new(
        process: Rc<Process>,
        transport: Rc<dyn Transport>,
        session: Session,
        flags: &Flags,
    ) -> Result<Self, Failure> {
        let text = flags.text("request-timeout");
        // A plain number is seconds (clientcmd: `ParseTimeout`).
        let timeout = match text.parse::<i64>() {
            Ok(seconds) => seconds.saturating_mul(1_000_000_000),
            Err(_) => go_compat::parse_duration(text).map_err(|_| {
                Failure::plain(
                    "Invalid timeout value. Timeout must be a single integer in seconds, or an integer followed by a \
                     corresponding time unit (e.g. 1s | 2m | 3h)",
                )
            })?,
        };
        let timeout_text = if timeout > 0 { go_compat::format_duration(timeout) } else { String::new() };
        let (verbosity, warned) = (flags.int("v"), RefCell::default());
        let (agent, rehearses, page) = (user_agent("kubectl", VERSION, BUILD.commit), false, "500".to_owned());
        Ok(Self {
            process,
            transport,
            session,
            agent,
            timeout,
            timeout_text,
            verbosity,
            warned,
            page,
            rehearses,
            writes: Writes::default(),
            last_read: RefCell::default(),
        })
    }

    /// Uses another user agent.
    #[must_use]
    pub fn with_agent(self, agent: String) -> Self {
        Self { agent, ..self }
    }

    /// Sets the page size of lists; 0 is all objects at once.
    #[must_use]
    pub fn with_pages_of(self, objects: i64) -> Self {
        Self { page: if objects > 0 { objects.to_string() } else { String::new() }, ..self }
    }

    /// The page size of lists, as a query parameter.
    pub fn page(&self) -> &str {
        &self.page
    }

    /// The number of different warnings from the server.
    pub fn warnings(&self) -> usize {
        self.warned.borrow().len()
    }

    /// Sends all changes as dry runs, for commands that must not change anything.
    #[must_use]
    pub fn rehearsing(self, rehearses: bool) -> Self {
        Self { rehearses, ..self }
    }

    /// The server's address, as in messages.
    pub fn server(&self) -> String {
        self.session.server.to_string().trim_end_matches('/').to_owned()
    }

    /// The server's host and port.
    pub fn host(&self) -> String {
        self.session.server.authority()
    }

    pub fn process(&self) -> &Rc<Process> {
        &self.process
    }

    fn url(&self, path: &str) -> Url {
        let (path, query) = path.split_once('?').unwrap_or((path, ""));
        let base = self.session.server.path.trim_end_matches('/');
        self.session.server.at(&format!("{base}{path}"), query)
    }

    /// Opens an exchange: returns after the head of the response. The body may still arrive.
    ///
    /// # Errors
    /// If there is no response in time.
    pub async fn open(&self, method: &str, path: &str, accept: &str, body: Body<'_>) -> Result<Exchange, Failure> {
        self.open_for(&self.agent, method, path, accept, body).await
    }

    /// The same for a program with another user agent, which determines the server's JSON format.
    ///
    /// # Errors
    /// If there is no response in time.
    pub async fn open_for(
        &self,
        agent: &str,
        method: &str,
        path: &str,
        accept: &str,
        body: Body<'_>,
    ) -> Result<Exchange, Failure> {
        let mut url = self.url(path);
        if self.rehearses && method != "GET" {
            let separator = if url.query.is_empty() { "" } else { "&" };
            url.query = format!("dryRun=All{separator}{}", url.query);
        }
        let watches = url.query.contains("watch=") || url.query.contains("follow=");
        if self.timeout > 0 && !url.query.contains("timeout=") {
            let separator = if url.query.is_empty() { "" } else { "&" };
            url.query = format!("{}{separator}timeout={}", url.query, self.timeout_text);
            if watches {
                url.query = format!("{}&timeoutSeconds={}", url.query, (self.timeout / 1_000_000_000).max(1));
            }
        }
        let mut headers = vec![
            ("host".to_owned(), url.authority()),
            ("accept".to_owned(), accept.to_owned()),
            ("user-agent".to_owned(), agent.to_owned()),
        ];
        headers.extend(self.session.headers.iter().cloned());
        let (kind, bytes) = match body {
            Body::None => ("", Bytes::default()),
            Body::Json(value) => ("application/json", Bytes::from(value.to_string().as_bytes())),
            Body::Patch(kind, text) => (kind, Bytes::from(text.as_bytes())),
        };
        if !kind.is_empty() {
            headers.push(("content-type".to_owned(), kind.to_owned()));
        }
        let (method, target) = (method.to_owned(), url.target());
        let request = HttpRequest { method: method.clone(), target, headers, body: bytes, ..HttpRequest::default() };
        // The deadline ends before the request is sent.
        if (1..1_000).contains(&self.timeout) {
            return Err(Failure::Words("context deadline exceeded".to_owned()));
        }
        if self.verbosity >= 7 {
            self.log().request(&url, &request);
        }
        let began = self.process.now();
        let answer = visit(&self.process, &self.transport, &url, self.session.tls.clone(), request);
        let answer = match self.timeout {
            0 => answer.await,
            limit => match race(answer, self.process.sleep(limit.unsigned_abs() / 1_000)).await {
                Either::First(answer) => answer,
                Either::Second(()) => {
                    let reason = "net/http: request canceled (Client.Timeout exceeded while awaiting headers)";
                    return Err(Failure::Url { method, url: url.to_string(), reason: reason.to_owned() });
                }
            },
        };
        let answer = answer.map_err(|error: HttpError| Failure::Url {
            method: method.clone(),
            url: url.to_string(),
            reason: error.go_words(&url),
        })?;
        if self.verbosity >= 6 {
            self.log().response(&method, &url, &answer.head, self.process.now() - began);
        }
        self.warn(&answer.head);
        Ok(answer)
    }

    fn log(&self) -> Log<'_> {
        Log { process: &self.process, level: self.verbosity }
    }

    /// Prints the server's warnings, each once.
    fn warn(&self, head: &HttpResponse) {
        for (_, value) in head.headers.iter().filter(|(name, _)| name.eq_ignore_ascii_case("warning")) {
            let text = value.split_once('"').map_or(value.as_str(), |(_, rest)| rest.strip_suffix('"').unwrap_or(rest));
            self.warn_of(text.replace("\\\"", "\""));
        }
    }

    /// Prints a warning, unless it was already printed.
    pub fn warn_of(&self, text: String) {
        if !self.warned.borrow().contains(&text) {
            self.process.eprint(format!("Warning: {text}\n"));
            self.warned.borrow_mut().push(text);
        }
    }

    /// Sends a request and waits for the whole response.
    ///
    /// # Errors
    /// If there is no response, or the server rejects the request.
    pub async fn call(&self, method: &str, path: &str, accept: &str, body: Body<'_>) -> Result<Vec<u8>, Failure> {
        let mut answer = self.open(method, path, accept, body).await?;
        let bytes = answer.body().await;
        self.process.decode(bytes.len()).await;
        self.log().body("Response", &bytes);
        match answer.head.status {
            status if status >= 400 => {
                let failure = refusal(status, &bytes);
                if let Failure::Status(status) = &failure {
                    self.process.record_fact(|| crate::facts::Refusal(status.clone()));
                }
                Err(failure)
            }
            status => {
                self.remember(method, path, status, &bytes);
                Ok(bytes)
            }
        }
    }

    /// Records a successful change for tips, with the object as it was read before.
    fn remember(&self, method: &str, target: &str, status: u16, response: &[u8]) {
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        if response.len() > shell::record::TEXT_MAX || self.rehearses || query.contains("dryRun") {
            return;
        }
        if method == "GET" {
            self.last_read.replace((path.to_owned(), response.to_vec()));
            return;
        }

        let mut writes = self.writes.0.borrow_mut();
        if writes.is_empty() {
            self.process.record_fact(|| self.writes.clone());
        }
        if writes.len() < WRITES_MAX {
            let (read, body) = self.last_read.take();
            let before = if read == path { body } else { Vec::new() };
            writes.push(Write {
                method: method.to_owned(),
                path: path.to_owned(),
                is_new: status == 201,
                before,
                response: response.to_vec(),
            });
        }
    }

    /// Waits for a number of microseconds before a retry.
    pub fn pause(&self, micros: u64) -> impl Future<Output = ()> + 'static {
        self.process.sleep(micros)
    }

    /// Like [`Client::call`], and parses the response as JSON.
    ///
    /// # Errors
    /// Like [`Client::call`].
    pub async fn send(&self, method: &str, path: &str, body: Body<'_>) -> Result<Value, Failure> {
        let bytes = self.call(method, path, "application/json", body).await?;
        json::from_slice(&bytes).map_err(|error| Failure::plain(format!("unable to decode the answer: {error}")))
    }

    pub async fn get(&self, path: &str) -> Result<Value, Failure> {
        self.send("GET", path, Body::None).await
    }
}

/// The error from a rejected request: the `Status` in the body, or one created from the HTTP status
/// (`errors.NewGenericServerResponse`).
pub fn refusal(code: u16, body: &[u8]) -> Failure {
    if let Ok(status) = json::from_slice(body)
        && status["kind"] == "Status"
    {
        return Failure::Status(status);
    }
    let text = String::from_utf8_lossy(body).trim_end().to_owned();
    let (reason, message) = match code {
        400 => ("BadRequest", "the server rejected our request for an unknown reason".to_owned()),
        401 => ("Unauthorized", "the server has asked for the client to provide credentials".to_owned()),
        403 => ("Forbidden", text.clone()),
        404 => ("NotFound", "the server could not find the requested resource".to_owned()),
        405 => ("MethodNotAllowed", "the server does not allow this method on the requested resource".to_owned()),
        409 => ("Conflict", "the server reported a conflict".to_owned()),
        429 => (
            "TooManyRequests",
            "the server has received too many requests and has asked us to try again later".to_owned(),
        ),
        503 => ("ServiceUnavailable", "the server is currently unable to handle the request".to_owned()),
        504 => (
            "Timeout",
            "the server was unable to return a response in the time allotted, but may still be processing the request"
                .to_owned(),
        ),
        500.. => {
            let words = format!(
                "an error on the server ({}) has prevented the request from succeeding",
                go_compat::quote(&text)
            );
            ("InternalError", words)
        }
        _ => ("", format!("the server responded with the status code {code} but did not return more information")),
    };
    Failure::Status(json!({"kind": "Status", "reason": reason, "message": message, "code": code}))
}
