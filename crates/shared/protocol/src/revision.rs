//! The mistakes of earlier releases on which stored work depends. A session records the revision of the simulation in
//! which it began, and keeps the quirks of that revision for good.
//!
//! Correct texts and timings for everybody. Add a quirk only if a correction would swallow or fail stored lines, stop
//! stored disks, or change the files with which a stored cluster begins (`docs/internals/sessions.md`).

use crate::{Input, Logged, Preparation, Session};
use serde::{Deserialize, Serialize};

/// A revision of the simulation's behavior.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Revision(u32);

/// A wrong behavior that only the sessions of earlier revisions have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Quirk {
    /// The shells on kubeadm's workers survive a power cut. The next lines of a log may be meant for them.
    WorkerShellsOutlivePower,
    /// `poweroff` leaves its machine on, so a log may go on using it.
    PoweroffIsIgnored,
    /// `passwd` and a node's `nc` do not read from a terminal, where they would swallow the next lines of a log.
    ToolsIgnoreKeyboard,
    /// Machines begin with the files of release 0.7. With others, no replay would match its stored disks.
    FirstFiles,
    /// The kubelet accepts `--pod-infra-container-image`.
    LenientKubelet,
    /// You can turn off the [`OPEN_GATES`].
    OpenGates,
    /// The API server accepts tokens that the [`SHARED_SIGNING_KEY`] has signed. Logs contain pasted ones.
    SharedSigningKey,
    /// `kubeadm join` accepts the hash of the CA's whole certificate. Logs contain pasted join commands.
    JoinHashOfContent,
    /// etcd's static pod finds its stored data even if no volume contains the directory.
    DataOutsideVolumes,
    /// `kubeadm upgrade apply --force` skips the fatal checks too, and still asks. A log has the answer as its next line.
    ForcedUpgrades,
    /// Machines begin without some folders of Debian, such as `/var/backups`. A log may create them with `mkdir`.
    FewerFolders,
    /// Ctrl-C ends `kubectl exec -it` instead of the command in its shell, and Ctrl-D ends its input for good. The next
    /// lines of a log are meant for the first prompt.
    KeysEndExec,
    /// `etcdctl snapshot save` pads its file with zeros, so overwriting them with zeros damages nothing. With other bytes,
    /// no replay that saves a snapshot would match its stored disks.
    ZerosInSnapshots,
    /// `nano` indents each new line, and has no empty line at the end of its text. The keys in a log rely on both.
    IndentingNano,
    /// A machine with etcd 3.3 or 3.4 has `etcdutl`, which came with 3.5. A log may run it.
    EarlyEtcdutl,
    /// A kubelet follows another `staticPodPath` as soon as its file is saved. A log may lack the restart.
    LiveStaticPodPath,
    /// Clusters begin with CoreDNS 1.14.1, with unsorted names in their certificates, and with an API server that asks
    /// kubelets as an administrator. With other files and keys, no replay would match its stored disks.
    OlderKubeadmDefaults,
    /// `kubeadm init phase` runs without a valid sub-phase, overwrites kubeconfig files, and does not check the
    /// certificates that exist. A log may rely on each.
    LenientPhases,
    /// A pod starts without the ConfigMap `kube-root-ca.crt`. A stored cluster may have no controller manager.
    AssumedRootCa,
    /// A kubelet does not write the certificates that are missing in its directory. With them, no replay of a kubelet
    /// that you have set up by hand would match its stored disks.
    KubeletStoresNothing,
    /// `agnhost` keeps running with an unknown command. A stored pod may have the arguments `sleep 3600`.
    LenientAgnhost,
    /// An `etcd` whose flags contradict each other leaves no data directory. A log may restore a snapshot there.
    RefusedEtcdLeavesNothing,
    /// `etcd` starts from a directory `member` that its user cannot read. A stored service may run that way.
    EtcdIgnoresOwner,
    /// Each sandbox of a pod has the pod's UID as its ID. A log may pass that to `crictl`.
    SandboxIdIsUid,
}

impl Quirk {
    /// The first revision without it.
    fn corrected_in(self) -> u32 {
        match self {
            Self::WorkerShellsOutlivePower
            | Self::PoweroffIsIgnored
            | Self::ToolsIgnoreKeyboard
            | Self::FirstFiles
            | Self::LenientKubelet
            | Self::OpenGates
            | Self::SharedSigningKey
            | Self::JoinHashOfContent
            | Self::DataOutsideVolumes => 1,
            Self::ForcedUpgrades | Self::FewerFolders | Self::KeysEndExec => 2,
            Self::ZerosInSnapshots | Self::IndentingNano => 3,
            Self::EarlyEtcdutl | Self::LiveStaticPodPath => 4,
            Self::OlderKubeadmDefaults
            | Self::LenientPhases
            | Self::AssumedRootCa
            | Self::KubeletStoresNothing
            | Self::LenientAgnhost
            | Self::RefusedEtcdLeavesNothing
            | Self::EtcdIgnoresOwner
            | Self::SandboxIdIsUid => 5,
        }
    }
}

/// The key with which all clusters once signed their tokens.
pub const SHARED_SIGNING_KEY: &str = "kubarium service account signing key";

/// The locked feature gates of [`Quirk::OpenGates`].
pub const OPEN_GATES: &[&str] = &[
    "CSIServiceAccountTokenSecrets",
    "DRAAdminAccess",
    "DeclarativeValidation",
    "DisableAllocatorDualWrite",
    "ExecProbeTimeout",
    "ExternalServiceAccountTokenSigner",
    "ImageVolume",
    "KubeletFineGrainedAuthz",
    "KubeletPSI",
    "KubeletPodResourcesDynamicResources",
    "KubeletPodResourcesGet",
    "MutableCSINodeAllocatableCount",
    "NodeLogQuery",
    "PodObservedGenerationTracking",
    "PreferSameTrafficDistribution",
    "ProcMountType",
    "SELinuxChangePolicy",
    "SELinuxMountReadWriteOncePod",
    "SupplementalGroupsPolicy",
    "SystemdWatchdog",
    "UserNamespacesSupport",
    "VolumeAttributesClass",
    "WinDSR",
    "WinOverlay",
];

impl Revision {
    /// That of the releases up to 0.7, whose sessions record none.
    pub const UNRECORDED: Self = Self(0);
    /// That of release 0.8.
    pub const FIRST: Self = Self(1);
    /// That of release 0.12.
    pub const FOURTH: Self = Self(4);
    /// That of new sessions.
    pub const CURRENT: Self = Self(5);

    /// Whether its sessions have this quirk.
    pub fn keeps(self, quirk: Quirk) -> bool {
        self.0 < quirk.corrected_in()
    }

    /// The tag of the etcd image that kubeadm writes into a manifest, where the real one writes `real`.
    pub fn etcd_tag(self, real: &'static str) -> &'static str {
        if real == "3.6.8-0" && self.keeps(Quirk::FirstFiles) { "3.6.11-0" } else { real }
    }

    /// The tag of the CoreDNS image that kubeadm installs (`cmd/kubeadm/app/constants`).
    pub fn coredns_tag(self) -> &'static str {
        if self.keeps(Quirk::OlderKubeadmDefaults) { "v1.14.1" } else { "v1.14.2" }
    }

    /// The flags in `kubeadm-flags.env` on a node that is set up from the start.
    pub fn kubelet_flags(self) -> &'static str {
        if self.keeps(Quirk::FirstFiles) { "--pod-infra-container-image=registry.k8s.io/pause:3.10.1" } else { "" }
    }
}

impl Session {
    /// Whether etcd gives its programs the objects of Kubernetes as JSON instead of Protobuf. Two labs taught that until they
    /// got drawn values, so a stored solution of theirs depends on it. It follows the stored lab and not the revision,
    /// because a new attempt can begin from that lab.
    pub fn reads_objects_as_json(&self) -> bool {
        let Some(lab) = &self.lab else { return false };
        if lab.steps.iter().any(|step| matches!(step, Preparation::Values(_) | Preparation::Goal { .. })) {
            return false;
        }

        let runs_jq = |logged: &Logged| match &logged.input {
            Input::Submit { text, .. } => text.split([' ', '|', '(', '\n']).any(|word| word == "jq"),
            _ => false,
        };
        match lab.name.as_str() {
            "pod-key" => true,
            // Secrets became Protobuf one release earlier, and the sessions of both releases begin alike.
            "from-the-backup" => self.log.iter().any(runs_jq),
            _ => false,
        }
    }
}
