//! Calls the webhooks that run on this computer.

use crate::cluster::Cluster;
use crate::credentials::provider;
use crate::listen::Failure;
use crate::simulation::WebhookCall;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use http_body_util::{BodyExt, Full, Limited};
use hyper_util::rt::TokioIo;
use machine_api::Outside;
use net::{Code, HttpRequest, HttpResponse, Status, Url};
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{WebPkiServerVerifier, verify_server_name};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{ClientConfig, DigitallySignedStruct, Error, RootCertStore, SignatureScheme};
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
                let result = result.map_err(|why| Status::new(Code::Unavailable, why.to_string()));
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
    let config = ClientConfig::builder_with_provider(provider()).with_safe_default_protocol_versions()?;
    let config = config.dangerous().with_custom_certificate_verifier(Arc::new(Bundle::of(&bundle)?));
    let tls = TlsConnector::from(Arc::new(config.with_no_client_auth()));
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
    Ok(HttpResponse::json(
        status,
        Limited::new(response.into_body(), crate::http::BODY_MAX).collect().await?.to_bytes(),
    ))
}

/// The certificates of a `caBundle`. As with Go, the server can present one of them itself, which rustls would refuse.
#[derive(Debug)]
struct Bundle {
    certificates: Vec<CertificateDer<'static>>,
    usual: Arc<WebPkiServerVerifier>,
}

impl Bundle {
    fn of(pem: &[u8]) -> Result<Self, Failure> {
        let certificates: Vec<_> = CertificateDer::pem_slice_iter(pem).flatten().collect();
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(certificates.clone());
        let usual = WebPkiServerVerifier::builder_with_provider(roots.into(), provider()).build();
        Ok(Self { certificates, usual: usual.map_err(|_| "the caBundle contains no certificate")? })
    }
}

impl ServerCertVerifier for Bundle {
    fn verify_server_cert(
        &self,
        own: &CertificateDer,
        chain: &[CertificateDer],
        name: &ServerName,
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        if !self.certificates.contains(own) {
            return self.usual.verify_server_cert(own, chain, name, ocsp, now);
        }
        verify_server_name(&ParsedCertificate::try_from(own)?, name).map(|()| ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        own: &CertificateDer,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.usual.verify_tls12_signature(message, own, signed)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        own: &CertificateDer,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.usual.verify_tls13_signature(message, own, signed)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.usual.supported_verify_schemes()
    }
}
