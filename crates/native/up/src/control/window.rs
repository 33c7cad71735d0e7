//! The site as a window on the running cluster. The page is the usual one, but its worker simulates nothing: it passes
//! the page's messages to this process.

use crate::cluster::Cluster;
use crate::http::{Body, Socket, upgrade, whole};
use crate::listen::Failure;
use futures_util::{SinkExt, StreamExt};
use hyper::body::Incoming;
use hyper::{Request, Response};
use protocol::{ConsoleChunk, FromWorld, Input, Stream, TerminalId, ToWorld};
use tokio::sync::mpsc;
use tokio_tungstenite::tungstenite::Message;

pub const SOCKET: &str = "/up/window";
const STYLE: &str = "/up/window.css";
/// The most messages that wait for a page. A page that is slower loses its connection.
const BACKLOG: usize = 1024;
const ONLY_THIS: &str = "This page is a window on kubarium up, so it cannot start another cluster or a lab, or go back in time. \
    Use kubarium serve for that.";

/// A file of the site, with the changes for a window.
pub fn file(site: &static_server::Files, path: &str) -> Result<Response<Body>, Failure> {
    let mut reply = site.get(path);
    let is_page = reply.headers.iter().any(|(_, value)| value.starts_with("text/html"));
    if path == STYLE {
        (reply.status, reply.headers) = ("200 OK", vec![("Content-Type", "text/css".into())]);
        reply.body = include_bytes!("window.css").into();
    } else if path.ends_with("/start-worker.js") {
        reply.body = include_bytes!("window-worker.js").into();
    } else if is_page {
        // A page that is stored for offline use would outlive the cluster.
        let page = String::from_utf8(reply.body)?.replacen("name=\"kubarium-offline\"", "name=\"kubarium-window\"", 1);
        reply.body = page.replacen("</head>", &format!("<link rel=\"stylesheet\" href=\"{STYLE}\"></head>"), 1).into();
    }
    let response = Response::builder().status(reply.status.split(' ').next().unwrap_or_default());
    let response = reply.headers.iter().fold(response, |response, (name, value)| response.header(*name, value));
    Ok(response.body(whole(reply.body))?)
}

/// Accepts the connection of a page's worker.
pub fn connect(cluster: Cluster, request: Request<Incoming>) -> Result<Response<Body>, Failure> {
    upgrade(request, None, move |socket| relay(socket, cluster))
}

async fn relay(mut socket: Socket, cluster: Cluster) -> Result<(), Failure> {
    socket.send(Message::binary(protocol::encode(&FromWorld::Loaded)?)).await?;
    let mut news: Option<mpsc::Receiver<FromWorld>> = None;
    let mut notice = None;
    loop {
        let message = tokio::select! {
            message = socket.next() => message,
            Some(heard) = async { Some(news.as_mut()?.recv().await) } => {
                // Without news, another page has become the window.
                let Some(mut heard) = heard else { return Ok(socket.close(None).await?) };
                if let FromWorld::Frame(frame) = &mut heard {
                    frame.console.extend(notice.take());
                }
                socket.send(Message::binary(protocol::encode(&heard)?)).await?;
                continue;
            }
        };
        let Some(message) = message.transpose()? else { return Ok(()) };
        let Message::Binary(bytes) = message else { continue };
        match protocol::decode(&bytes)? {
            ToWorld::Start(_) => {
                let (window, receiver) = mpsc::channel(BACKLOG);
                let is_again = news.replace(receiver).is_some();
                notice = is_again.then(|| ConsoleChunk {
                    terminal: TerminalId(0),
                    stream: Stream::Notice,
                    text: ONLY_THIS.into(),
                    command: 0,
                });
                cluster.ask(move |simulation| simulation.show_in(window)).await?;
            }
            // Real clients go on while the page is hidden, and their ids are not the page's to use.
            ToWorld::Hidden(_) | ToWorld::Input(Input::Outside(_)) => {}
            // The page does not store this cluster.
            ToWorld::Capture(_) => {}
            other => cluster.ask(move |simulation| simulation.tell(other)).await?,
        }
    }
}
