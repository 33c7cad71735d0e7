//! Accepts connections, and gives each the fate of its server in the world.

use crate::cluster::{Cluster, Peer, Server};
use crate::credentials::{Credentials, Shown};
use hyper::body::{Body, Incoming};
use hyper::{Request, Response};
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::conn::auto::Builder;
use std::error::Error;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::{sleep, timeout};
use tokio_rustls::TlsAcceptor;

/// How long a handshake or the head of a request may take (`k8s.io/apiserver/pkg/server`, `ReadHeaderTimeout`).
const PATIENCE: Duration = Duration::from_secs(32);
/// The most requests at a time on one connection, as in kube-apiserver.
const STREAMS_MAX: u32 = 1000;

pub type Failure = Box<dyn Error + Send + Sync>;

/// Passes each connection to a task of its own.
pub async fn accept<F>(listener: std::net::TcpListener, handle: impl Fn(TcpStream) -> F)
where
    F: Future<Output: Send> + Send + 'static,
{
    let listener = match listener.set_nonblocking(true).and_then(|()| TcpListener::from_std(listener)) {
        Ok(listener) => listener,
        Err(error) => return eprintln!("kubarium: A port cannot be served: {error}"),
    };
    loop {
        match listener.accept().await.and_then(|(stream, _)| stream.set_nodelay(true).map(|()| stream)) {
            Ok(stream) => drop(tokio::spawn(handle(stream))),
            // The process has too many open files until a connection ends.
            Err(_) => sleep(Duration::from_millis(100)).await,
        }
    }
}

/// Serves HTTP/1.1 or HTTP/2 on a connection.
pub async fn speak_http<F, B>(
    stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
    handle: impl Fn(Request<Incoming>) -> F,
) where
    F: Future<Output = Result<Response<B>, Failure>> + Send + 'static,
    B: Body<Data: Send, Error: Into<Failure>> + Send + 'static,
{
    let mut builder = Builder::new(TokioExecutor::new());
    builder.http1().timer(TokioTimer::new()).header_read_timeout(PATIENCE);
    builder.http2().max_concurrent_streams(STREAMS_MAX);
    // An error concerns only this client, which sees it.
    let _ = builder.serve_connection_with_upgrades(TokioIo::new(stream), hyper::service::service_fn(handle)).await;
}

/// Serves a server of the world over TLS. While the server is down, connections end at once, so clients turn to another.
/// A request has the client's certificate as its extension [`Shown`].
pub async fn serve<F, B>(
    listener: std::net::TcpListener,
    credentials: Arc<Credentials>,
    cluster: Cluster,
    server: Server,
    handle: impl Fn(Peer, Request<Incoming>) -> F + Clone + Send + Sync + 'static,
) where
    F: Future<Output = Result<Response<B>, Failure>> + Send + 'static,
    B: Body<Data: Send, Error: Into<Failure>> + Send + 'static,
{
    let connection = move |stream| {
        let (credentials, cluster, server, handle) =
            (credentials.clone(), cluster.clone(), server.clone(), handle.clone());
        async move {
            let stream =
                timeout(PATIENCE, TlsAcceptor::from(credentials.server.clone()).accept(stream)).await.ok()?.ok()?;
            let shown = stream.get_ref().1.peer_certificates().and_then(|chain| credentials.identify(chain.first()?));
            // In etcd, a user of the API could bypass RBAC.
            if matches!(server, Server::Member(_)) && !matches!(shown, Some(Shown::Administrator)) {
                return None;
            }
            let peer = timeout(PATIENCE, cluster.dial(server)).await.ok()??;
            let closed = peer.closed();
            let handle = move |mut request: Request<Incoming>| {
                if let Some(shown) = &shown {
                    request.extensions_mut().insert(shown.clone());
                }
                handle(peer.clone(), request)
            };
            tokio::select! {
                () = closed => None,
                () = speak_http(stream, handle) => Some(()),
            }
        }
    };
    accept(listener, connection).await;
}
