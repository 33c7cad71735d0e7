//! Calls the webhooks that run on this computer.

use crate::cluster::Cluster;
use crate::listen::Failure;
use crate::simulation::WebhookCall;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use etcd::rpc::{Code, Status};
use http_body_util::{BodyExt, Full, Limited};
use hyper_util::rt::TokioIo;
use machine_api::Outside;
use net::{HttpRequest, HttpResponse, Url};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::{ClientConfig, RootCertStore};
use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::TcpStream;
use tokio::sync::mpsc::UnboundedReceiver;
use tokio_rustls::TlsConnector;

/// The longest `timeoutSeconds` of a webhook. The API server has given up by then.
const PATIENCE: Duration = Duration::from_secs(30);

/// Answers the calls of the API servers until the world ends. It connects only to these ports of loopback.
pub async fn call_webhooks(mut calls: UnboundedReceiver<WebhookCall>, cluster: Cluster, ports: Vec<u16>) {
    while let Some((to, id, request)) = calls.recv().await {
        let (cluster, ports) = (cluster.clone(), ports.clone());
        tokio::spawn(async move {
            if let Ok(result) = tokio::time::timeout(PATIENCE, call(request, &ports)).await {
                let result = result.map(Into::into).map_err(|why| Status::new(Code::Unavailable, why.to_string()));
                cluster.tell(move |simulation| simulation.send(&Outside::Webhook { to, id, result }));
            }
        });
    }
}

async fn call(request: HttpRequest, ports: &[u16]) -> Result<HttpResponse, Failure> {
    let url = Url::parse(&request.target, "https").ok_or("the URL is invalid")?;
    let port = url.port;
    if !ports.contains(&port) {
        return Err(format!("Kubarium calls this port only if you start it with --webhook-port {port}").into());
    }
    let bundle = STANDARD.decode(request.header(Outside::CA_BUNDLE).unwrap_or_default())?;
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(CertificateDer::pem_slice_iter(&bundle).flatten());
    let tls = TlsConnector::from(Arc::new(ClientConfig::builder().with_root_certificates(roots).with_no_client_auth()));
    let stream = TcpStream::connect((Ipv4Addr::LOCALHOST, port)).await;
    let stream = stream.map_err(|_| format!("dial tcp 127.0.0.1:{port}: connect: connection refused"))?;
    let stream = tls.connect(ServerName::try_from(url.host.clone())?, stream).await;
    let stream = stream.map_err(|why| format!("tls: failed to verify certificate: {why}"))?;
    let (mut sender, connection) = hyper::client::conn::http1::handshake(TokioIo::new(stream)).await?;
    tokio::spawn(connection);
    let post =
        hyper::Request::post(url.target()).header("host", url.authority()).header("content-type", "application/json");
    let response = sender.send_request(post.body(Full::new(Bytes::copy_from_slice(&request.body)))?).await?;
    let status = response.status().as_u16();
    Ok(HttpResponse::json(status, Limited::new(response.into_body(), super::BODY_MAX).collect().await?.to_bytes()))
}
