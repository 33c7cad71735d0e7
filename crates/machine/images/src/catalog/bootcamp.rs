//! The application in the tutorial "Kubernetes Basics".

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::{Behaviour, put};
use crate::server::{Context, Outcome, stateless, text};
use net::HttpRequest;

pub(super) const BEHAVIOUR: Behaviour = Behaviour {
    files: |image, files| put(files, "/server.js", &SOURCE.replace("VERSION", version(image))),
    server: || stateless(answer),
    ..PLAIN
};

/// The tutorial has you read the application's source.
const SOURCE: &str = "\
// Kubarium does not run this file. It shows what the server in this image does.
const http = require('http');

http.createServer((request, response) => {
  response.end(`Hello Kubernetes bootcamp! | Running on: ${process.env.HOSTNAME} | v=VERSION\\n`);
}).listen(8080);
";

fn version(image: &str) -> &str {
    image.rsplit(":v").next().unwrap_or("1")
}

fn answer(context: &Context, _: &HttpRequest) -> Outcome {
    let version = version(&context.spec.image);
    text(200, format!("Hello Kubernetes bootcamp! | Running on: {} | v={version}\n", context.spec.hostname)).into()
}
