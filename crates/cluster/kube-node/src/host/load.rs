//! "Send traffic": requests from the node to a Service, which take the same path as those of `curl` in the console.

use super::Host;
use super::traffic::Origin;
use container_api::{Packet, PacketRequest};
use kube_runtime::client::Out;
use kube_runtime::journal::{LOADS_MAX, Load};
use net::HttpRequest;
use protocol::objects::{TRAFFIC_RATE, TRAFFIC_RATES, traffic_minutes};
use sim::{Micros, Time};

/// How long a request waits for its response.
const TIMEOUT: Micros = Micros::secs(2);

/// A load that is being sent.
#[derive(Clone, Debug)]
pub(super) struct Sending {
    pub(super) load: Load,
    pub(super) next: Time,
    until: Time,
}

impl Host {
    /// Starts or ends the load on a Service.
    pub(super) fn set_load(&mut self, mut load: Load) {
        self.loads.retain(|known| (&known.load.namespace, &known.load.service) != (&load.namespace, &load.service));
        if load.to.is_none() {
            return;
        }
        if self.loads.len() == LOADS_MAX {
            self.loads.remove(0);
        }
        let [.., highest] = TRAFFIC_RATES;
        load.rate = load.rate.clamp(1, highest);
        // With several heavy loads, the journal would forget requests before they time out.
        if load.rate > TRAFFIC_RATE {
            self.loads.iter_mut().for_each(|other| other.load.rate = TRAFFIC_RATE);
        }
        let until = self.now + Micros::secs(60 * traffic_minutes(load.rate));
        self.loads.push(Sending { load, next: self.now, until });
    }

    /// Sends the requests that are due.
    pub(super) fn send_loads(&mut self, out: &mut Out) {
        let now = self.now;
        self.loads.retain(|sending| now < sending.until);
        let mut due = Vec::new();
        for sending in self.loads.iter_mut().filter(|sending| sending.next <= now) {
            sending.next = now + Micros(1_000_000 / sending.load.rate);
            due.extend(sending.load.to);
        }
        for to in due {
            let headers = vec![("Host".into(), to.to_string()), ("User-Agent".into(), "kubarium-traffic".into())];
            let request = HttpRequest { method: "GET".into(), target: "/".into(), headers, ..HttpRequest::default() };
            let (source, request) = (self.config.ip.clone(), PacketRequest::Http(request.into()));
            let packet =
                Packet { flow: 0, source, to: to.ip().to_string(), port: to.port(), udp: false, request, repeats: 0 };
            // The input that is being handled has not caused the request.
            out.with_cause(sim::Cause::default(), |out| self.send_packet(Origin::Load, TIMEOUT, packet, out));
        }
    }
}
