//! The server's heartbeats, every ten seconds: the lease of its identity
//! (`pkg/controlplane/controller/apiserverleasegc`, `staging/src/k8s.io/component-helpers/apimachinery/lease`), and the
//! keys by which servers find each other (`pkg/controlplane/reconcilers/lease.go`, `peerproxy`).

use etcd::rpc::{LeaseGrantRequest, PutRequest};
use json::{Value, json};
use sha2::{Digest, Sha256};
use sim::Micros;

use crate::backend::Purpose;
use crate::meta;
use crate::server::bootstrap::MASTER_LEASES;
use crate::server::state::{Identity, Out, Server};
use crate::server::store::HEARTBEATS_PER_LEASE;
use kube_api::{Object, Patch, Verb};

const INTERVAL: Micros = Micros::secs(10);
const HEARTBEATS_PER_MINUTE: i64 = 6;
/// How long the keys of a stopped server remain, in seconds.
const TTL: i64 = 15;
const LEASES: &str = "/registry/leases/kube-system/";
/// The endpoints of the Service `kubernetes`.
const ENDPOINTS: &str = "/registry/services/endpoints/default/kubernetes";

/// A hash in lowercase base 32 (RFC 4648).
fn base32(bytes: &[u8]) -> String {
    const LETTERS: &[u8; 32] = b"abcdefghijklmnopqrstuvwxyz234567";
    let bit = |at: usize| bytes.get(at / 8).map_or(0, |byte| usize::from(byte >> (7 - at % 8) & 1));
    let letter = |first: usize| (first..first + 5).fold(0, |number, at| number << 1 | bit(at));
    (0..bytes.len() * 8).step_by(5).map(|first| char::from(LETTERS[letter(first)])).collect()
}

impl Server {
    /// Starts the heartbeats.
    pub(super) fn start_heartbeats(&mut self, out: &mut Out) {
        let hash = Sha256::digest(self.config.hostname.as_bytes());
        let name = format!("apiserver-{}", base32(&hash[..16]));
        let holder = format!("{name}_{}", meta::uid(&mut || out.random()));
        self.identity = Identity { name, holder, ..Identity::default() };
        self.send_heartbeat(out);
    }

    /// Sends a heartbeat.
    pub(super) fn send_heartbeat(&mut self, out: &mut Out) {
        self.identity.next = Some(self.now + INTERVAL);
        if self.identity.beats % HEARTBEATS_PER_LEASE == 0 {
            self.request_events_lease(out);
        }
        if self.identity.beats > 0 {
            self.restore(self.identity.beats, out);
        }
        if self.identity.beats % HEARTBEATS_PER_MINUTE == 0 {
            self.reload_encryption(out);
        }
        self.identity.beats += 1;
        let known = self.cache.get(&format!("{LEASES}{}", self.identity.name)).is_some();
        let renewed = self.clock.micros(self.now);
        let spec =
            json!({ "holderIdentity": self.identity.holder, "leaseDurationSeconds": 3_600, "renewTime": renewed });
        let (verb, name, body) = if known {
            (Verb::Patch(Patch::Merge), self.identity.name.clone(), json!({ "spec": spec }))
        } else {
            let labels = json!({
                "apiserver.kubernetes.io/identity": "kube-apiserver", "kubernetes.io/hostname": self.config.hostname,
            });
            let address = json!({ "kubernetes.io/peer-advertise-address": format!("{}:6443", self.config.address) });
            let metadata = json!({ "name": self.identity.name, "labels": labels, "annotations": address });
            (Verb::Create, String::new(), json!({ "metadata": metadata, "spec": spec }))
        };
        self.write(verb, ("coordination.k8s.io", "leases"), ("kube-system", &name), body, out);
        self.reconcile_endpoints(out);
        self.backend.send_request(Purpose::Heartbeat, LeaseGrantRequest { ttl: TTL, id: 0 }.into(), out);
    }

    /// Updates the endpoints of the Service `kubernetes` to all live servers (`pkg/controlplane/reconcilers/lease.go`,
    /// `ReconcileEndpoints`).
    fn reconcile_endpoints(&mut self, out: &mut Out) {
        let addresses = self.live_servers();
        let listed = |object: &Object, pointer: &str, field: &str| -> Vec<String> {
            let of = |item: &Value| item.pointer(field).and_then(Value::as_str).map(str::to_owned);
            object.list(pointer).iter().filter_map(of).collect()
        };
        let known = self.cache.get(ENDPOINTS).map(|object| listed(object, "/subsets/0/addresses", "/ip"));
        if known.is_some_and(|known| known != addresses) {
            let ips: Vec<Value> = addresses.iter().map(|ip| json!({ "ip": ip })).collect();
            let ports = json!([{ "name": "https", "port": 6443, "protocol": "TCP" }]);
            let endpoints = json!({ "subsets": [{ "addresses": ips, "ports": ports }] });
            let ready = json!({ "ready": true });
            let each = addresses.iter().map(|ip| json!({ "addresses": [ip], "conditions": ready })).collect::<Vec<_>>();
            let slice = json!({ "endpoints": each });
            let of = ("default", "kubernetes");
            self.write(Verb::Patch(Patch::Merge), ("", "endpoints"), of, endpoints, out);
            self.write(Verb::Patch(Patch::Merge), ("discovery.k8s.io", "endpointslices"), of, slice, out);
        }
    }

    /// Writes the keys that expire when the server stops, with a lease from etcd.
    pub(super) fn write_heartbeats(&mut self, lease: i64, out: &mut Out) {
        let address = self.config.address.clone();
        let generation = self.identity.beats;
        let own = json!({ "addresses": [{ "ip": address }] });
        let mut peer = own.clone();
        peer["ports"] = json!([{ "name": "https", "port": 6443, "protocol": "TCP" }]);
        let endpoints = |metadata: Value, subset: Value| json!({ "kind": "Endpoints", "apiVersion": "v1", "metadata": metadata, "subsets": [subset] });
        let name = &self.identity.name;
        let labels = json!({ "generation": generation, "labels": { "apiserverIdentity": name } });
        let puts = [
            (format!("/registry/peerserverleases/{name}"), endpoints(labels, peer)),
            (format!("{MASTER_LEASES}{address}"), endpoints(json!({ "generation": generation }), own)),
        ];
        for (key, value) in puts {
            let value = kube_api::stored::write(&key, &value).into();
            let put = PutRequest { key: key.into(), value, lease, ..PutRequest::default() };
            self.backend.send_request(Purpose::Nothing, put.into(), out);
        }
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn base32_is_lowercase_without_padding() {
        assert_eq!(super::base32(b"foobar"), "mzxw6ytboi");
        assert_eq!(super::base32(&[0; 16]).len(), 26);
    }
}
