//! The server's end of a forwarded connection. Simulated servers answer whole requests, so this speaks their protocols:
//! HTTP/1, that of Redis, and plain text.

use super::{INPUT, INPUT_MAX, OUTPUT, STATUS, send};
use crate::backlog::Limit;
use crate::cluster::{Call, Peer};
use crate::http::{Body, head_of, next_part, open, respond};
use crate::listen::Failure;
use container_api::{PacketAnswer, PacketRequest, Reply};
use http_body_util::{BodyExt, Limited};
use hyper::body::Incoming;
use hyper::{Method, Request, Response};
use hyper_util::rt::TokioIo;
use images::resp;
use net::HttpRequest;
use std::sync::Arc;
use tokio::io::{AsyncBufRead, AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader, DuplexStream};
use tokio::sync::Mutex;

/// The longest first line of a request.
const LINE_MAX: u64 = 64 << 10;

type Client = BufReader<DuplexStream>;

/// A connection to a port in the world.
struct Server {
    peer: Peer,
    call: Mutex<Call>,
    image: String,
}

/// Connects to the port that a request names, and serves the client until either side closes the connection.
pub async fn serve(peer: Peer, request: HttpRequest, client: DuplexStream) -> Result<(), Failure> {
    let (head, mut call) = open(&peer, Limit::Transfer, request).await?;
    if head.status != 101 {
        let status = json::from_slice(&head.body).unwrap_or_default();
        return Err(status["message"].as_str().map_or_else(|| head.body.to_lossy(), str::to_owned).into());
    }
    let Some(image) = receive(&mut call).await? else { return Ok(()) };
    let (server, mut client) =
        (Server { peer, call: call.into(), image: String::from_utf8(image)? }, BufReader::new(client));
    let image = container_api::find(&server.image);
    if image.has("redis-cli") {
        return server.speak_redis(client).await;
    }
    // A client of MySQL waits for a greeting, and those of binary protocols send no line.
    let is_binary = |byte: &u8| byte.is_ascii_control() && !byte.is_ascii_whitespace();
    if image.has("mysql") || client.fill_buf().await?.iter().take(8).any(is_binary) {
        return Err(server.not_simulated());
    }
    let mut first = line(&mut client).await?;
    if [b" HTTP/1.0", b" HTTP/1.1"].iter().any(|version| first.trim_ascii_end().ends_with(*version)) {
        return Arc::new(server).speak_http(first, client).await;
    }
    first.extend(client.buffer());
    match String::from_utf8(first) {
        Ok(text) if text.is_empty() => Ok(()),
        // A program such as `nc -l` answers once.
        Ok(text) if !text.starts_with("PRI * HTTP/2") => match server.ask(PacketRequest::Text(text)).await? {
            Some(PacketAnswer::Text(text)) if !text.is_empty() || !image.is_server() => {
                Ok(client.write_all(text.as_bytes()).await?)
            }
            Some(_) => Err(server.not_simulated()),
            None => Ok(()),
        },
        _ => Err(server.not_simulated()),
    }
}

/// The next output of a connection; `None` if its container has ended.
async fn receive(call: &mut Call) -> Result<Option<Vec<u8>>, Failure> {
    match next_part(call).await?.as_ref().and_then(|part| part.body.split_first()) {
        Some((&OUTPUT, data)) => Ok(Some(data.to_vec())),
        Some((&STATUS, status)) => {
            let status = json::from_slice(status).unwrap_or_default();
            let why =
                status["details"]["causes"][0]["message"].as_str().filter(|_| status["reason"] == "InternalError");
            why.map_or(Ok(None), |why| Err(why.into()))
        }
        _ => Ok(None),
    }
}

async fn line(client: &mut (impl AsyncBufRead + Unpin)) -> std::io::Result<Vec<u8>> {
    let mut line = Vec::new();
    client.take(LINE_MAX).read_until(b'\n', &mut line).await.map(|_| line)
}

impl Server {
    async fn ask(&self, request: PacketRequest) -> Result<Option<PacketAnswer>, Failure> {
        let mut call = self.call.lock().await;
        send(&call, INPUT, &container_api::encode(&request)).await;
        Ok(receive(&mut call).await?.and_then(|answer| container_api::decode(&answer)))
    }

    /// Gives the notice, and returns it as an error for the client.
    fn not_simulated(&self) -> Failure {
        let text = format!(
            "Kubarium does not simulate this protocol for {}: a forwarded port speaks only HTTP/1 and the protocol of Redis, \
             without TLS; run the client in the pod with kubectl exec.",
            self.image
        );
        let error = text.as_str().into();
        self.peer.cluster.tell(move |simulation| simulation.notice(&text));
        error
    }

    async fn speak_http(self: Arc<Self>, first: Vec<u8>, client: Client) -> Result<(), Failure> {
        let (rest, output) = tokio::io::split(client);
        let stream = TokioIo::new(tokio::io::join(std::io::Cursor::new(first).chain(rest), output));
        let service = hyper::service::service_fn(move |request| self.clone().answer(request));
        let mut builder = hyper::server::conn::http1::Builder::new();
        // The client sees a closed connection. An error of the tunnel would also end its other connections.
        let _ = builder.half_close(true).title_case_headers(true).serve_connection(stream, service).await;
        Ok(())
    }

    async fn answer(self: Arc<Self>, request: Request<Incoming>) -> Result<Response<Body>, Failure> {
        let (head, is_head) = (head_of(&request, |_| true), request.method() == Method::HEAD);
        let body = Limited::new(request.into_body(), INPUT_MAX).collect().await?.to_bytes().as_ref().into();
        match self.ask(PacketRequest::Http(HttpRequest { body, ..head }.into())).await? {
            Some(PacketAnswer::Http(answer)) => {
                let mut response = respond((*answer).clone())?;
                if let Some(length) = answer.header("content-length").filter(|_| is_head) {
                    response.headers_mut().insert("content-length", length.parse()?);
                }
                Ok(response)
            }
            Some(PacketAnswer::Connected) => Err(self.not_simulated()),
            _ => Err("the server has closed the connection".into()),
        }
    }

    async fn speak_redis(&self, mut client: Client) -> Result<(), Failure> {
        let mut password = String::new();
        while let Some(words) = command(&mut client).await {
            let Ok(words) = words.into_iter().map(String::from_utf8).collect::<Result<Vec<_>, _>>() else {
                client.write_all(b"-ERR Kubarium's Redis stores only text in UTF-8\r\n").await?;
                continue;
            };
            let tried = match words.first().map(|name| name.to_ascii_uppercase()).as_deref() {
                None => continue,
                Some("QUIT") => return Ok(client.write_all(b"+OK\r\n").await?),
                Some(name) => words.last().filter(|_| name == "AUTH").cloned(),
            };
            let request = PacketRequest::Command(resp::signed(&password, words));
            let Some(PacketAnswer::Reply(reply)) = self.ask(request).await? else { break };
            password = tried.filter(|_| matches!(reply, Reply::Status(_))).unwrap_or(password);
            client.write_all(resp::encode_reply(&reply).as_bytes()).await?;
        }
        Ok(())
    }
}

/// The words of a command for Redis, as an array or inline; `None` at the end, or if it is damaged.
async fn command(client: &mut (impl AsyncBufRead + Unpin)) -> Option<Vec<Vec<u8>>> {
    let mut client = client.take(INPUT_MAX as u64);
    let first = String::from_utf8(line(&mut client).await.ok()?).ok().filter(|first| first.ends_with('\n'))?;
    let Some(count) = first.strip_prefix('*') else {
        return Some(resp::split(&first).into_iter().map(String::into_bytes).collect());
    };
    let mut words = Vec::new();
    for _ in 0..count.trim().parse::<u32>().ok()? {
        let length = String::from_utf8(line(&mut client).await.ok()?).ok()?.strip_prefix('$')?.trim().parse().ok()?;
        let mut word = Vec::new();
        (&mut client).take(length).read_to_end(&mut word).await.ok()?;
        line(&mut client).await.ok().filter(|end| end == b"\r\n")?;
        words.push(word);
    }
    Some(words)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn commands_of_redis_are_read_one_by_one() {
        let mut sent = &b"*2\r\n$3\r\nGET\r\n$3\r\na\r\n\r\nPING 'a b'\r\n*1\r\n$99999999999\r\nx"[..];
        assert_eq!(command(&mut sent).await, Some(vec!["GET".into(), "a\r\n".into()]));
        assert_eq!(command(&mut sent).await, Some(vec!["PING".into(), "a b".into()]));
        assert_eq!(command(&mut sent).await, None);
    }

    #[test]
    fn stored_requests_keep_their_encoding() {
        let get = HttpRequest { method: "GET".into(), ..HttpRequest::default() };
        assert_eq!(container_api::encode(&PacketRequest::Http(get.into())), b"\x01\x03GET\0\0\0\0\0");
        assert_eq!(container_api::encode(&PacketRequest::Text("a".into())), b"\x02\x01a");
        assert_eq!(container_api::encode(&PacketRequest::Command(vec!["a".into()])), b"\x04\x01\x01a");
    }
}
