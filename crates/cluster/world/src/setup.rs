//! The configuration of a world.

use protocol::{EtcdRelease, LabSetup, Nodes, Preparation, Revision, Session, Setup};
use sim::Drift;

/// The default calendar time when a world begins: 2026-01-01, in seconds since 1970.
pub const EPOCH: u64 = 1_767_225_600;

/// The last numbers of the addresses in `10.240.0.0/24` at which the tutorials of etcd.io start their servers.
const TUTORIAL_HOSTS: std::ops::RangeInclusive<u8> = 13..=19;

/// The etcd release on a control plane node.
fn kubeadm_etcd(revision: Revision) -> String {
    machine_api::release::of_tag(revision.etcd_tag(machine_api::release::KUBEADM_ETCD_TAG)).to_owned()
}

/// The world to create.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WorldSetup {
    /// The number of etcd members; 0 for a machine without any server.
    pub members: u8,
    /// The version of etcd and etcdctl.
    pub version: String,
    /// See [`protocol::Session::etcd_release`].
    pub named_release: Option<EtcdRelease>,
    /// See [`protocol::Session::revision`].
    pub revision: Revision,
    /// TLS with the PKI of a kubeadm control plane.
    pub tls: bool,
    /// Adds a second cluster with one member, on port 42379.
    pub extra: bool,
    /// A control plane node in kubeadm's layout: the kubelet runs etcd as a static pod, with TLS. There are no other
    /// members.
    pub kubelet: bool,
    /// Whether there is a Kubernetes cluster. Its components are added after the world has begun
    /// ([`crate::World::place`]).
    pub kubernetes: bool,
    /// The nodes of that cluster.
    pub nodes: Nodes,
    /// Whether that cluster is not set up yet.
    pub bare: bool,
    /// See [`Preparation::Base`].
    pub has_base: bool,
    /// See [`protocol::Session::has_alias_k`].
    pub has_alias_k: bool,
    /// See [`protocol::Session::has_alias_etcdctl`].
    pub has_alias_etcdctl: bool,
    /// See [`protocol::Session::has_etcd_variables`]. Such a world also has the machines of those tutorials.
    pub has_etcd_variables: bool,
    /// See [`protocol::Session::reads_objects_as_json`].
    pub reads_objects_as_json: bool,
    /// Additional flags of every server: names without dashes, and values.
    pub flags: Vec<(String, String)>,
    /// The calendar time when the world begins, in seconds since 1970.
    pub epoch: u64,
    /// Whether real clients use the world, and webhooks on loopback are those of your own computer.
    pub serves_outside: bool,
    /// The deviation from the world that the seed produces.
    pub drift: Drift,
}

impl WorldSetup {
    /// A cluster with this many members, as in the notes.
    pub fn of_members(members: u8) -> Self {
        Self {
            members,
            version: machine_api::release::ETCD.into(),
            named_release: None,
            revision: Revision::CURRENT,
            tls: false,
            extra: false,
            kubelet: false,
            kubernetes: false,
            nodes: Nodes::FEW,
            bare: false,
            has_base: false,
            has_alias_k: false,
            has_alias_etcdctl: false,
            has_etcd_variables: false,
            reads_objects_as_json: false,
            flags: Vec::new(),
            epoch: EPOCH,
            serves_outside: false,
            drift: Drift::default(),
        }
    }

    /// The world of a session; the one of its lab, if there is one.
    pub fn of_session(session: &Session) -> Self {
        let setup = match (&session.lab, session.setup) {
            (Some(lab), _) => Self::of_lab(lab),
            (None, Setup::Etcd { members }) => Self::of_members(members),
            (None, Setup::Bare) => Self::of_members(0),
            (None, Setup::ControlPlane) => Self::control_plane(),
            (None, Setup::Kubernetes(nodes) | Setup::AtWork(nodes) | Setup::Serving(nodes)) => Self::of_nodes(nodes),
            (None, Setup::BareNodes(nodes)) => Self::bare_nodes(nodes),
        };
        let epoch = session.epoch();
        Self {
            epoch: epoch.unwrap_or(EPOCH),
            serves_outside: epoch.is_some(),
            has_alias_k: session.has_alias_k(),
            has_alias_etcdctl: session.has_alias_etcdctl(),
            has_etcd_variables: session.has_etcd_variables() || setup.has_etcd_variables,
            reads_objects_as_json: session.reads_objects_as_json(),
            ..setup.with_etcd(session.etcd_release()).with_revision(session.revision())
        }
    }

    fn with_revision(self, revision: Revision) -> Self {
        let version = if self.kubelet || self.kubernetes { kubeadm_etcd(revision) } else { self.version };
        Self { revision, version, ..self }
    }

    /// The world of a lab.
    pub fn of_lab(lab: &LabSetup) -> Self {
        let LabSetup { members, tls, mirror, kubernetes, flags, .. } = lab;
        if let Some(nodes) = *kubernetes {
            let has_base = lab.steps.iter().any(|step| matches!(step, Preparation::Base));
            return Self { bare: nodes.is_plain(), has_base, ..Self::of_nodes(nodes) }.with_etcd(lab.etcd_release());
        }
        let has_etcd_variables = lab.steps.contains(&Preparation::EtcdVariables);
        Self { tls: *tls, extra: *mirror, flags: flags.clone(), has_etcd_variables, ..Self::of_members(*members) }
            .with_etcd(lab.etcd_release())
    }

    /// The same world for a session that names this release of etcd, or none. Where kubeadm installs etcd, it keeps its own.
    #[must_use]
    pub fn with_etcd(mut self, release: Option<EtcdRelease>) -> Self {
        let Some(release) = release else { return self };
        self.named_release = Some(release);

        if let Some(known) = etcd::Release::known(release.name()).filter(|_| !self.kubelet && !self.kubernetes) {
            known.version().clone_into(&mut self.version);
        }
        self
    }

    /// A control plane node in kubeadm's layout.
    pub fn control_plane() -> Self {
        Self { tls: true, kubelet: true, version: kubeadm_etcd(Revision::CURRENT), ..Self::of_members(1) }
    }

    /// The etcd members of a Kubernetes cluster with these nodes, before its components are added.
    pub fn of_nodes(nodes: Nodes) -> Self {
        let version = kubeadm_etcd(Revision::CURRENT);
        Self { tls: true, kubernetes: true, nodes, version, ..Self::of_members(nodes.control_planes) }
    }

    /// The nodes of such a cluster before it is set up.
    pub fn bare_nodes(nodes: Nodes) -> Self {
        Self { bare: true, ..Self::of_nodes(nodes) }
    }

    /// What the tutorials of etcd.io set while they start their cluster. Here, all members share one host.
    fn etcd_variables(&self) -> Vec<(String, String)> {
        const HOST: &str = "127.0.0.1";
        let members = 0..usize::from(self.members);
        let endpoint = |member| format!("{HOST}:{}", Setup::etcd_ports(member).0);
        let endpoints: Vec<String> = members.clone().map(endpoint).collect();

        let hosts = members.map(|member| (format!("HOST_{}", member + 1), HOST.to_owned()));
        hosts.chain([("ENDPOINTS".to_owned(), endpoints.join(","))]).collect()
    }

    /// The learner's machine in such a world.
    pub(crate) fn machine(&self, seed: u64) -> machine_api::Setup {
        let Self { tls, kubelet, kubernetes, nodes, bare, epoch, .. } = *self;
        let (version, etcd) = (self.version.clone(), self.members > 0 && !bare);
        let hosts = TUTORIAL_HOSTS.filter(|_| self.has_etcd_variables);
        machine_api::Setup {
            seed: seed ^ self.drift.chance,
            version,
            tls,
            kubelet,
            etcd,
            kubernetes,
            bare,
            has_base: self.has_base,
            has_alias_k: self.has_alias_k,
            has_alias_etcdctl: self.has_alias_etcdctl,
            variables: if self.has_etcd_variables { self.etcd_variables() } else { Vec::new() },
            neighbors: hosts.map(|number| (format!("host{number}"), format!("10.240.0.{number}"))).collect(),
            names_release: self.named_release.is_some(),
            revision: self.revision,
            nodes,
            epoch,
        }
    }
}
