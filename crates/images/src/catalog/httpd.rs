//! The Apache HTTP Server.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::{Behaviour, Login, put};
use crate::pages::NOT_FOUND;
use crate::server::{Context, Outcome, path, stateless};
use net::{HttpRequest, HttpResponse};

pub(super) const BEHAVIOUR: Behaviour = Behaviour {
    files: |_, files| put(files, "/usr/local/apache2/htdocs/index.html", PAGE),
    login: Some(Login { name: "www-data", uid: 33, gid: 33, home: "/var/www" }),
    server: || stateless(answer),
    ..PLAIN
};

const PAGE: &str = "<html><body><h1>It works!</h1></body></html>\n";

fn answer(context: &Context, request: &HttpRequest) -> Outcome {
    let index = if path(request).ends_with('/') { "index.html" } else { "" };
    let file = format!("/usr/local/apache2/htdocs{}{index}", path(request));
    let kind = if file.ends_with(".html") { "text/html" } else { "text/plain" };
    let response = match context.read(&file) {
        Some(body) => HttpResponse::new(200, kind, body),
        None => HttpResponse::new(404, "text/html", NOT_FOUND),
    };
    let start = context.log_line(&request.method, &request.target);
    let line = format!("{start} {} {}", response.status, response.body.len());
    Outcome::Answer(response.with("Server", "Apache"), Some(line))
}
