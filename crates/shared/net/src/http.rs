//! HTTP requests and responses.

use serde::{Deserialize, Serialize};

use shared_bytes::Bytes;

/// A request of an HTTP client.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HttpRequest {
    /// `GET`, `PUT`, and so on.
    pub method: String,
    /// The path and query, percent-encoded, as in the request line.
    pub target: String,
    /// The headers: names and values.
    pub headers: Vec<(String, String)>,
    /// The body.
    pub body: Bytes,
    /// Whether it arrived at an etcd member's peer port instead of a client port.
    pub at_peer_port: bool,
    /// Whether it arrived at one of the `--listen-metrics-urls`.
    pub at_metrics_port: bool,
}

/// A response, or the first part of one. A long poll gets its headers at once, and its body when there is a change.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HttpResponse {
    /// The status code; 0 in later parts of a body.
    pub status: u16,
    /// The headers: names and values.
    pub headers: Vec<(String, String)>,
    /// The body, or a part of it.
    pub body: Bytes,
    /// Whether more parts of the body follow.
    pub more: bool,
}

impl HttpRequest {
    /// Returns a header by name, ignoring case.
    pub fn header(&self, name: &str) -> Option<&str> {
        find(&self.headers, name)
    }
}

impl HttpResponse {
    /// Creates a complete response.
    pub fn new(status: u16, content_type: &str, body: impl AsRef<[u8]>) -> HttpResponse {
        let headers = vec![("Content-Type".to_owned(), content_type.to_owned())];
        HttpResponse { status, headers, body: Bytes::from(body.as_ref()), ..HttpResponse::default() }
    }

    /// Creates a complete JSON response.
    pub fn json(status: u16, body: impl AsRef<[u8]>) -> HttpResponse {
        HttpResponse::new(status, "application/json", body)
    }

    /// Creates an error response with a text (Go: `http.Error`).
    pub fn error(status: u16, words: &str) -> HttpResponse {
        HttpResponse::new(status, "text/plain; charset=utf-8", format!("{words}\n"))
            .with("X-Content-Type-Options", "nosniff")
    }

    /// Adds a header.
    pub fn with(mut self, name: &str, value: impl ToString) -> HttpResponse {
        self.headers.push((name.to_owned(), value.to_string()));
        self
    }

    /// Returns a header by name, ignoring case.
    pub fn header(&self, name: &str) -> Option<&str> {
        find(&self.headers, name)
    }
}

fn find<'a>(headers: &'a [(String, String)], name: &str) -> Option<&'a str> {
    headers.iter().find(|(header, _)| header.eq_ignore_ascii_case(name)).map(|(_, value)| value.as_str())
}

/// The reason phrase of a status code (RFC 9110).
pub fn status_text(status: u16) -> &'static str {
    match status {
        200 => "OK",
        201 => "Created",
        204 => "No Content",
        301 => "Moved Permanently",
        400 => "Bad Request",
        401 => "Unauthorized",
        403 => "Forbidden",
        404 => "Not Found",
        405 => "Method Not Allowed",
        408 => "Request Timeout",
        409 => "Conflict",
        410 => "Gone",
        412 => "Precondition Failed",
        415 => "Unsupported Media Type",
        429 => "Too Many Requests",
        500 => "Internal Server Error",
        501 => "Not Implemented",
        503 => "Service Unavailable",
        504 => "Gateway Timeout",
        _ => "",
    }
}
