//! HTTP in its wire format (RFC 9112), for programs that pass on the bytes of a connection.

use net::{HttpRequest, HttpResponse, status_text};

/// Parses a request; missing parts are empty. Like most servers, it also accepts lines that end without a carriage
/// return, as people type them.
pub fn request(text: &str) -> HttpRequest {
    let (head, body) = text.split_once("\r\n\r\n").or_else(|| text.split_once("\n\n")).unwrap_or((text, ""));
    let mut lines = head.lines();
    let mut first = lines.next().unwrap_or_default().split(' ');
    let mut word = || first.next().unwrap_or_default().to_owned();
    let (method, target) = (word(), word());
    let header = |line: &str| line.split_once(':').map(|(name, value)| (name.to_owned(), value.trim().to_owned()));
    let headers = lines.filter_map(header).collect();
    HttpRequest { method, target, headers, body: body.into(), ..HttpRequest::default() }
}

/// Formats a response.
pub fn response(response: &HttpResponse) -> String {
    let mut text = format!("HTTP/1.1 {} {}\r\n", response.status, status_text(response.status));
    response.headers.iter().for_each(|(name, value)| text.push_str(&format!("{name}: {value}\r\n")));
    text.push_str("\r\n");
    text + &String::from_utf8_lossy(&response.body)
}
