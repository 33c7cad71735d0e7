//! The log of requests with `-v=6` and higher (`k8s.io/client-go/transport/round_trippers.go`, `rest/request.go`).

use net::{HttpRequest, HttpResponse};
use shell::Process;

use crate::cli::klog;
use program::http::Url;
use program::tls::is_internal_header;

/// The log of a request.
pub struct Log<'a> {
    pub process: &'a Process,
    /// `-v`
    pub level: i64,
}

impl Log<'_> {
    fn line(&self, source: &str, text: &str) {
        self.process.eprint(format!("{} {source}] {text}\n", klog(self.process, 'I')));
    }

    pub fn request(&self, url: &Url, request: &HttpRequest) {
        if self.level < 7 {
            return;
        }
        self.body("Request", &request.body);
        let method = &request.method;
        if self.level >= 9 {
            let headers = headers(&request.headers).map(|(name, value)| format!(" -H \"{name}: {value}\""));
            let command = format!("curl -v -X{method} {} '{url}'", headers.collect::<String>());
            return self.line("round_trippers.go:527", &format!("\"Request\" curlCommand={}", block(&command)));
        }
        let headers = lines(&request.headers);
        let text = format!("\"Request\" verb=\"{method}\" url=\"{url}\" headers={headers}");
        self.line("round_trippers.go:527", &text);
    }

    /// `took` is in microseconds.
    pub fn response(&self, method: &str, url: &Url, head: &HttpResponse, took: u64) {
        // The request's log line already contains them.
        let what =
            if matches!(self.level, 7 | 8) { String::new() } else { format!(" verb=\"{method}\" url=\"{url}\"") };
        let headers = if self.level >= 8 { format!(" headers={}", lines(&head.headers)) } else { String::new() };
        let status = format!("{} {}", head.status, status_text(head.status));
        let text = format!("\"Response\"{what} status=\"{status}\"{headers} milliseconds={}", took / 1_000);
        self.line("round_trippers.go:632", &text);
    }

    /// A body, shortened by the log level.
    pub fn body(&self, of: &str, body: &[u8]) {
        let most = match self.level {
            ..8 => return,
            8 => 1_024,
            9 => 10_240,
            _ => usize::MAX,
        };
        let mut text = String::from_utf8_lossy(&body[..body.len().min(most)]).into_owned();
        if body.len() > most {
            text.push_str(&format!(" [truncated {} chars]", body.len() - most));
        }
        let shown = if text.is_empty() { "\"\"".to_owned() } else { block(text.trim_end()) };
        self.line("helper.go:105", &format!("\"{of} Body\" body={shown}"));
    }
}

/// A value on separate lines.
fn block(text: &str) -> String {
    format!("<\n\t{}\n >", text.replace('\n', "\n\t"))
}

/// Headers with names in Go's format, without secrets and without the host, which is in the URL.
fn headers(all: &[(String, String)]) -> impl Iterator<Item = (String, String)> {
    let is_shown = |name: &str| name != "host" && !is_internal_header(name);
    let mut shown: Vec<(String, String)> = all.iter().filter(|(name, _)| is_shown(name)).map(canonical).collect();
    shown.sort();
    shown.into_iter()
}

fn canonical((name, value): &(String, String)) -> (String, String) {
    let word = |word: &str| word.get(..1).unwrap_or_default().to_uppercase() + word.get(1..).unwrap_or_default();
    let value = match value.split_once(' ') {
        Some((scheme, _)) if name == "authorization" => format!("{scheme} <masked>"),
        _ => value.clone(),
    };
    (name.split('-').map(word).collect::<Vec<_>>().join("-"), value)
}

fn lines(all: &[(String, String)]) -> String {
    block(&headers(all).map(|(name, value)| format!("{name}: {value}")).collect::<Vec<_>>().join("\n"))
}

fn status_text(status: u16) -> &'static str {
    match status {
        200 => "OK",
        201 => "Created",
        202 => "Accepted",
        400 => "Bad Request",
        401 => "Unauthorized",
        403 => "Forbidden",
        404 => "Not Found",
        409 => "Conflict",
        415 => "Unsupported Media Type",
        422 => "Unprocessable Entity",
        500 => "Internal Server Error",
        503 => "Service Unavailable",
        504 => "Gateway Timeout",
        _ => "",
    }
}
