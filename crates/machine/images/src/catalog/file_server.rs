//! The responses of `python -m http.server`.

use crate::behaviour::Launch;
use crate::pages::{NOT_FOUND, kind_of};
use crate::server::{Context, Outcome, path};
use container_api::flag;
use net::{HttpRequest, HttpResponse};
use shell::Kind;

pub(super) fn answer(context: &Context, request: &HttpRequest) -> Outcome {
    let HttpRequest { method, target, .. } = request;
    let response = match method.as_str() {
        "GET" | "HEAD" => file(context, path(request)),
        _ => HttpResponse::new(501, "text/html;charset=utf-8", format!("Unsupported method ('{method}')\n")),
    };
    let time = context.clock().replacen(':', " ", 1).replace(" +0000", "");
    if response.status == 404 {
        context.net.log(&format!("{} - - [{time}] code 404, message File not found", context.from));
    }
    let line = format!("{} - - [{time}] \"{method} {target} HTTP/1.1\" {} -", context.from, response.status);
    Outcome::Answer(response.with("Server", "SimpleHTTP/0.6 Python/3.14.0"), Some(line))
}

/// A file, the index page of a directory, or its listing.
fn file(context: &Context, path: &str) -> HttpResponse {
    let (arguments, launch) = (context.arguments(), context.net.loaded::<Launch>());
    let directory = shell::path::resolve("/", launch.as_ref().map_or(&context.spec.cwd, |launch| &launch.directory));
    let root = shell::path::resolve(&directory, flag(&arguments, "directory").or(flag(&arguments, "d")).unwrap_or("."));
    let place = shell::path::resolve(&root, shell::path::resolve("/", path).trim_start_matches('/'));
    if let Some(body) = context.read(&place) {
        HttpResponse::new(200, kind_of(&place), body)
    } else if let Some(body) = context.read(&shell::path::resolve(&place, "index.html")) {
        HttpResponse::new(200, "text/html", body)
    } else if let Ok(entries) = context.os.files().list(&place) {
        HttpResponse::new(200, "text/html; charset=utf-8", listing(path, entries))
    } else {
        HttpResponse::new(404, "text/html;charset=utf-8", NOT_FOUND)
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
