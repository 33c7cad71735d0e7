//! The connections of a stand-in to the servers that it depends on.

use super::Application;
use calendar::micros::SECOND;
use container_api::{Event, PacketAnswer, PacketRequest};
use net::Peer;
use shell::race;
use std::convert::Infallible;
use std::future::poll_fn;
use std::task::Poll;

/// The pause between two checks.
const INTERVAL: u64 = 8 * SECOND;
/// How long a check waits: longer than one retransmission, and shorter than `curl -m 2`.
const PATIENCE: u64 = 3 * SECOND / 2;
const TIMEOUT: &str = "connection timed out";

/// Why a connection has failed, if it has.
pub(super) type Outcome = Result<(), &'static str>;

impl Application {
    /// A script makes its own connections.
    fn has_peers(&self) -> bool {
        !self.description.has_script()
    }

    fn peers(&self) -> Vec<Peer> {
        let mut all = self.pod.needs.clone();
        // A description with responses is complete, so there is nothing to infer.
        let infers = self.has_peers() && self.description.routes.is_empty();
        for peer in self.net.wiring().peers.iter().chain(&self.pod.image_peers).filter(|_| infers) {
            if !all.iter().any(|known| known.host == peer.host && peer.port.is_none_or(|_| known.port == peer.port)) {
                all.push(peer.clone());
            }
        }
        all
    }

    async fn connect(&self, peer: &Peer) -> Outcome {
        let address = self.net.address_of(&peer.host).await.ok_or("no such host")?;
        let Some(port) = peer.port else { return Ok(()) };
        match self.net.send_request(&address, port, PacketRequest::Connect).await {
            Some(PacketAnswer::Refused) => Err("connection refused"),
            Some(PacketAnswer::Unreachable) => Err("no route to host"),
            Some(_) => Ok(()),
            None => Err(TIMEOUT),
        }
    }

    /// Connects to the servers without which it does not start, and logs the first failure.
    pub(super) async fn has_what_it_needs(&self) -> bool {
        for peer in &self.pod.needs {
            if let Err(why) = self.connect(peer).await {
                self.net.report(Event::Calls(self.peers()));
                self.process.eprint(format!("cannot connect to {peer}: {why}\n"));
                return false;
            }
        }
        true
    }

    /// Connects to all peers at once.
    pub(super) async fn check_peers(&self) -> Vec<(Peer, Outcome)> {
        let peers = self.peers();
        let mut outcomes = vec![Err(TIMEOUT); peers.len()];
        let mut open: Vec<_> = peers.iter().map(|peer| Box::pin(self.connect(peer))).enumerate().collect();
        let all = poll_fn(|context| {
            open.retain_mut(|(at, one)| one.as_mut().poll(context).map(|outcome| outcomes[*at] = outcome).is_pending());
            if open.is_empty() { Poll::Ready(()) } else { Poll::Pending }
        });
        race(all, self.process.sleep(PATIENCE)).await;
        peers.iter().cloned().zip(outcomes).collect()
    }

    /// Keeps checking its peers, and logs each change.
    pub(super) async fn watch_peers(&self) -> Infallible {
        let mut known: Vec<(Peer, Outcome)> = Vec::new();
        loop {
            let peers = self.peers();
            if self.has_peers() && !peers.iter().eq(known.iter().map(|(peer, _)| peer)) {
                self.net.report(Event::Calls(peers));
            }
            let found = self.check_peers().await;
            for (peer, outcome) in found.iter().filter(|one| !known.contains(one)) {
                self.process.stdout.put(match outcome {
                    Ok(()) => format!("[stand-in] connected to {peer} (from {})\n", peer.source),
                    Err(why) => format!("[stand-in] cannot connect to {peer} (from {}): {why}\n", peer.source),
                });
            }
            known = found;
            if known.is_empty() {
                // It costs nothing until then: new wiring wakes the process, which also waits for visits.
                poll_fn(|_| if self.peers().is_empty() { Poll::Pending } else { Poll::Ready(()) }).await;
            } else {
                self.process.sleep(INTERVAL).await;
            }
        }
    }
}
