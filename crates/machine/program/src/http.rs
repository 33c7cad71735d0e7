//! HTTP for programs: URLs, requests and responses, and error messages.

use std::rc::Rc;

use net::{Bytes, HttpRequest, HttpResponse, Request, Response};
use shell::Process;

use crate::downloads::may_be_download;
use crate::resolver::listed;
use crate::transport::dialled;
use crate::transport::{Call, CallError, CallStream, Endpoint, LocalBoxFuture, Tls, Transport};

pub use net::{Url, escape_path, escape_query};

/// The reason why there was no response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HttpError {
    /// The connection was refused.
    Refused,
    /// The host name cannot be resolved.
    NoSuchHost,
    /// The connection broke.
    Disconnected,
    /// The TLS handshake failed.
    Tls(String),
    /// The response is not valid HTTP.
    Garbage(String),
}

impl HttpError {
    /// The message in Go's words, with the address.
    pub fn go_words(&self, url: &Url) -> String {
        match self {
            HttpError::Refused => format!("dial tcp {}:{}: connect: connection refused", url.address(), url.port),
            HttpError::NoSuchHost => format!("dial tcp: lookup {}: no such host", url.host),
            HttpError::Disconnected => "EOF".to_owned(),
            // A member closes the connection when it receives something other than HTTP.
            HttpError::Tls(reason) if reason.contains("first record") => "EOF".to_owned(),
            HttpError::Tls(reason) => reason.clone(),
            HttpError::Garbage(reason) => reason.clone(),
        }
    }

    /// Whether the connection failed.
    pub fn is_dial(&self) -> bool {
        matches!(self, HttpError::Refused | HttpError::NoSuchHost)
    }
}

impl From<CallError> for HttpError {
    fn from(error: CallError) -> Self {
        match error {
            CallError::Refused => HttpError::Refused,
            CallError::NoSuchHost(_) => HttpError::NoSuchHost,
            CallError::Disconnected => HttpError::Disconnected,
            CallError::Tls(reason) => HttpError::Tls(reason),
            // Gateways and load balancers report errors of connections behind them in this way.
            CallError::Status(status) if status.message == "connection refused" => HttpError::Refused,
            CallError::Status(status) if status.message == "EOF" => HttpError::Disconnected,
            CallError::Status(status) => HttpError::Garbage(status.message),
        }
    }
}

/// A response whose body may still be arriving. Dropping it closes the connection.
pub struct Exchange {
    stream: Option<Box<dyn CallStream>>,
    /// The status, the headers, and the first part of the body.
    pub head: HttpResponse,
}

/// Sends a request whose response comes in one piece, on behalf of the learner's `command`, without a timeout.
pub fn send(
    transport: &dyn Transport,
    command: u64,
    to: Endpoint,
    request: HttpRequest,
) -> LocalBoxFuture<'static, Result<HttpResponse, CallError>> {
    let response = transport.call(Call { command, to, token: None, request: Request::Http(request) });
    Box::pin(async move {
        match response.await? {
            Response::Http(response) => Ok(response),
            _ => Err(CallError::Disconnected),
        }
    })
}

/// Requests a page from any server, including those outside of the cluster.
pub async fn visit(
    process: &Process,
    transport: &Rc<dyn Transport>,
    url: &Url,
    tls: Option<Tls>,
    request: HttpRequest,
) -> Result<Exchange, HttpError> {
    let downloads = transport.downloads().filter(|_| may_be_download(&request.method, url));
    if let Some(downloads) = &downloads
        && let Some(head) = downloads.answer(process, &**transport, url).await
    {
        return Ok(Exchange { stream: None, head });
    }
    let done = visit_simulated(process, transport, url, tls, request).await;
    if let Some(downloads) = downloads {
        downloads.note(process, url, &done);
    }
    done
}

async fn visit_simulated(
    process: &Process,
    transport: &Rc<dyn Transport>,
    url: &Url,
    tls: Option<Tls>,
    request: HttpRequest,
) -> Result<Exchange, HttpError> {
    if let Some(head) = crate::web::ask(process, &**transport, &url.host, &url.path).await {
        return Ok(Exchange { stream: None, head });
    }
    let command = process.command_id();
    let Some(address) = listed(&process.fs(), &url.host).filter(|_| url.host != "localhost") else {
        let done =
            crate::web::expect_response(process, &url.host, exchange(transport, command, url, tls, request)).await;
        if let Err(HttpError::NoSuchHost) = done {
            crate::web::unresolved(process, &url.host);
        }
        return done;
    };
    // The certificate must match the name, not the address.
    let tls = tls.unwrap_or_default();
    let server_name = tls.server_name.clone().or_else(|| Some(url.host.clone()));
    exchange(transport, command, &url.on(&address), Some(Tls { server_name, ..tls }), request).await
}

/// The certificate that a server presents, in PEM format, whether or not you trust it; `None` if it is not known.
pub async fn certificate_of(
    process: &Process,
    transport: &Rc<dyn Transport>,
    url: &Url,
    tls: Tls,
) -> Result<Option<String>, HttpError> {
    let host = tls.server_name.clone().unwrap_or_else(|| url.authority());
    let headers = vec![("Host".to_owned(), host)];
    let request = HttpRequest { method: "HEAD".into(), target: "/".into(), headers, ..HttpRequest::default() };
    let tls = Tls { skip_verify: true, keeps_certificate: true, ..tls };
    let answer = visit(process, transport, url, Some(tls), request).await?;
    Ok(answer.head.header(container_api::CERTIFICATE).map(str::to_owned))
}

/// Sends a request and waits for the headers of the response, without a timeout.
pub async fn exchange(
    transport: &Rc<dyn Transport>,
    command: u64,
    url: &Url,
    tls: Option<Tls>,
    request: HttpRequest,
) -> Result<Exchange, HttpError> {
    let secure = url.scheme == "https";
    let tls = secure.then(|| tls.unwrap_or_default());
    let to = Endpoint { host: dialled(&url.host).to_owned(), port: url.port, tls };
    match transport.connect(command, &to).await {
        Ok(()) => {}
        // A member with TLS closes plain HTTP connections (etcd: client/pkg/transport/listener_tls.go, `acceptLoop`).
        Err(CallError::Tls(_)) if !secure => return Err(HttpError::Disconnected),
        Err(error) => return Err(error.into()),
    }
    let mut stream = transport.stream(Call { command, to, token: None, request: Request::Http(request) });
    match stream.recv().await? {
        Some(Response::Http(head)) => Ok(Exchange { stream: head.more.then_some(stream), head }),
        _ => Err(HttpError::Disconnected),
    }
}

impl Exchange {
    /// The next part of the body; `None` at its end.
    pub async fn next(&mut self) -> Option<Bytes> {
        let stream = self.stream.as_mut()?;
        let part = stream.recv().await;
        let Ok(Some(Response::Http(part))) = part else {
            self.stream = None;
            return None;
        };
        if !part.more {
            self.stream = None;
        }
        Some(part.body)
    }

    /// Sends data on an upgraded connection.
    pub fn send(&mut self, frame: &[u8]) {
        if let Some(stream) = &mut self.stream {
            let request = HttpRequest { body: frame.into(), ..HttpRequest::default() };
            stream.send(Request::Http(request));
        }
    }

    /// Reads the whole body.
    pub async fn body(&mut self) -> Vec<u8> {
        let mut body = self.head.body.to_vec();
        while let Some(part) = self.next().await {
            body.extend_from_slice(&part);
        }
        body
    }
}
