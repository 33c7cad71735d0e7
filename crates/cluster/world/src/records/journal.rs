//! Keeps the journal of "Why?": what was done to the world, and what has come of it.

use crate::World;
use crate::cluster::registry;
use kube_api::kubeadm::kubeconfig::{CURRENT, decode, embedded, referring};
use kube_api::kubeadm::pki;
use machine_api::{Arrival, Message, Sending};
use net::{Request as Call, Response as Reply};
use protocol::Nodes;

impl World {
    /// Notes a request that may change an object, or something in etcd.
    pub(crate) fn note_request(&mut self, sending: &Sending) {
        if let Message::Call { id, request: Call::Etcd(request), .. } = &sending.message {
            self.records.journal.changes.request(*id, sending.command, request);
        }
        let Message::Call { id, request: Call::Http(request), .. } = &sending.message else { return };
        self.records.journal.session(sending.command, &request.target);
        self.records.journal.forward(self.now(), &request.target);
        if request.method != "GET" && request.target.starts_with("/api") && !request.target.contains("dryRun=") {
            let revision = self.stored_revision();
            self.records.journal.request(*id, sending.command, &request.target, revision);
        }
    }

    /// Notes what a request to etcd has changed.
    pub(crate) fn note_etcd_response(&mut self, arrival: &Arrival) {
        if let Arrival::Answer { id, result: Ok(Reply::Etcd(response)) } = arrival {
            let now = self.now();
            let registry = || self.supervision.and_then(|_| registry::store(&self.cluster));
            self.records.journal.etcd_response(now, *id, response, &registry);
        }
    }

    /// Notes what a request to the API server has changed.
    pub(crate) fn note_response(&mut self, arrival: &Arrival) {
        if let Arrival::Answer { id, result: Ok(Reply::Http(response)) }
        | Arrival::Item { id, response: Reply::Http(response) } = arrival
            && (200..300).contains(&response.status)
        {
            let now = self.now();
            self.records.journal.response(now, *id, &response.body, || registry::store(&self.cluster));
        }
    }

    /// Notes a node's manifests: as a change by a program at this time, or else as the effect of a button.
    pub(crate) fn note_manifests(&mut self, at: Option<u64>, node: &str, files: &[(String, Vec<u8>)]) {
        let setup = self.cluster.setup();
        self.records.journal.manifests(at, (!setup.bare).then_some(setup.nodes), setup.revision, node, files);
    }

    /// Notes the other files that a node's components read.
    pub(crate) fn note_disk(&mut self, node: &str, files: &[(String, Vec<u8>)]) {
        let (nodes, is_set_up) = (self.cluster.setup().nodes, !self.cluster.is_bare());
        let Some(index) = nodes.index(node) else { return };
        let revision = self.cluster.setup().revision;
        let initial = || {
            let mut all = kube_runtime::files::of(nodes, index, is_set_up, revision);
            let is_worker = index >= nodes.control_planes.into();
            let credentials = pki::of_node(node, &Nodes::address(index), &nodes.endpoint(), is_worker, revision);
            for (path, text) in
                credentials.into_iter().filter(|(path, _)| is_set_up && (index == 0 || !path.contains("super-admin")))
            {
                if path.ends_with("kubelet.conf") {
                    let identity = text.lines().filter_map(embedded).map(|(_, data)| decode(data)).collect();
                    all.extend([(CURRENT.to_owned(), identity), (path, referring(&text))]);
                } else {
                    all.push((path, text));
                }
            }
            all
        };
        let now = self.now();
        self.records.journal.disk(now, node, files, &initial);
    }
}
