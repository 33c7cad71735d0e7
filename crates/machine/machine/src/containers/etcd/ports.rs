//! The ports of a member in the network of its container.

use super::{Place, bind_error, is_wildcard};
use container_api::{CERTIFICATE, Event, PacketAnswer, SECURED, is_loopback};
use net::{HttpRequest, HttpResponse};
use program::grpc;
use program::host::Listen;
use shell::LocalBoxFuture;
use std::future::poll_fn;
use std::pin::pin;
use std::task::Poll;

/// The most requests that wait for the member. Those of clients that have given up are the oldest.
const PENDING_MAX: usize = 256;

const NEEDS_ETCDCTL: &str = "Kubarium's etcd in a container with its own network takes client certificates only from \
    etcdctl: it closes other connections; use etcdctl, or --listen-metrics-urls for health and metrics.";
const NO_STREAMS: &str = "Kubarium's etcd in a container with its own network sends only the first message of a stream \
    over HTTP; use etcdctl watch.";

/// The ports of these addresses, each once.
pub(super) fn numbers(listens: &[Listen]) -> Vec<u16> {
    let mut ports = Vec::new();
    for listen in listens {
        if !ports.contains(&listen.port) {
            ports.push(listen.port);
        }
    }
    ports
}

/// Opens one of these ports.
///
/// # Errors
/// If another program in the pod has it.
pub(super) async fn bind(place: &Place, listens: &[Listen], port: u16) -> Result<(), String> {
    let mut at_port = listens.iter().filter(|listen| listen.port == port);
    let is_local = at_port.clone().all(|listen| is_loopback(&listen.host));

    let is_free = place.pod_net.bind(port, is_local).await;
    at_port.next().filter(|_| !is_free).map_or(Ok(()), |listen| Err(bind_error(listen, "address already in use")))
}

/// Answers the requests to these addresses. It never ends.
pub(super) async fn serve(place: &Place, listens: &[Listen]) {
    let ports = numbers(listens);
    let mut pending: Vec<LocalBoxFuture<'_, ()>> = Vec::new();

    poll_fn(|context| {
        for &port in &ports {
            while let Poll::Ready((flow, request)) = pin!(place.pod_net.next_request(port)).poll(context) {
                pending.push(Box::pin(async move {
                    let answer = answer(place, listens, port, request).await;
                    place.pod_net.report(Event::Served { flow, answer, line: None });
                }));
            }
        }

        pending.retain_mut(|request| request.as_mut().poll(context).is_pending());
        pending.drain(..pending.len().saturating_sub(PENDING_MAX));
        Poll::Pending
    })
    .await
}

async fn answer(place: &Place, listens: &[Listen], port: u16, request: HttpRequest) -> PacketAnswer {
    // Only a preface says which address was dialed.
    let is_preface = grpc::is_preface(&request);
    let dialed = request.header("host").filter(|_| is_preface);
    let accepts = |listen: &&Listen| {
        listen.port == port && (is_wildcard(&listen.host) || dialed.is_none_or(|address| address == listen.host))
    };
    let Some(listen) = listens.iter().find(accepts) else { return PacketAnswer::Refused };

    let host = place.host_in_world(&listen.host);
    if is_preface {
        return PacketAnswer::Http(grpc::accept(&host, port).into());
    }

    // A kubelet's probe does not say whether it uses TLS.
    let is_probe = request.header("user-agent").is_some_and(|agent| agent.starts_with("kube-probe/"));
    match &listen.tls {
        Some(_) if request.header(SECURED).is_none() && !is_probe => {
            let refusal = HttpResponse::new(400, "", "Client sent an HTTP request to an HTTPS server.\n");
            return PacketAnswer::Http(refusal.into());
        }
        Some(tls) if tls.client_authority.is_some() => {
            place.net.notices().give(0, NEEDS_ETCDCTL.to_owned());
            return PacketAnswer::Connected;
        }
        _ => {}
    }

    let Some(mut response) = place.net.pass_to_member(&host, port, request).await else { return PacketAnswer::Refused };
    if std::mem::take(&mut response.more) {
        place.net.notices().give(0, NO_STREAMS.to_owned());
    }
    let certificate = listen.tls.as_ref().filter(|_| !is_probe).map(|tls| tls.certificate.short().0);
    response.headers.extend(certificate.map(|pem| (CERTIFICATE.to_owned(), pem)));
    PacketAnswer::Http(response.into())
}
