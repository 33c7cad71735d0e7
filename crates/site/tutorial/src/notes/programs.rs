//! The words by which a command is told from a sentence.

use super::words::{Vocabulary, is_among};

/// The programs that a subcommand identifies even in a sentence.
const TOOLS: [(&str, &str); 12] = [
    (
        "kubectl k",
        "alpha annotate api-resources api-versions apply attach auth autoscale certificate cluster-info completion config \
         convert cordon cp create debug delete describe diff drain edit events exec explain expose get help krew \
         kustomize label logs options patch plugin port-forward proxy replace rolling-update rollout run scale set taint \
         top uncordon version wait",
    ),
    (
        "etcdctl etcdutl",
        "alarm auth backup check cluster-health compaction defrag del downgrade elect endpoint exec-watch get hashkv help \
         lease lock ls make-mirror member migrate mk mkdir move-leader put rm rmdir role set setdir snapshot txn update \
         updatedir user version watch",
    ),
    ("kubeadm", "alpha certs completion config init join kubeconfig reset token upgrade version"),
    (
        "helm",
        "create delete dependency env get help history init inspect install lint list ls package plugin pull push registry \
         repo rollback search show status template test uninstall upgrade version",
    ),
    (
        "docker podman nerdctl crictl ctr",
        "attach build commit compose container cp create exec history image images info inspect inspectp kill load login \
         logs network pods ps pull push restart rm rmi run save start stats stop system tag version volume",
    ),
    (
        "minikube",
        "addons config dashboard delete docker-env image ip kubectl logs mount node pause profile service ssh start status \
         stop tunnel version",
    ),
    ("kind", "create delete export get load version"),
    ("kustomize", "build create edit version"),
    (
        "systemctl",
        "cat daemon-reload disable edit enable is-active is-enabled list-unit-files list-units reload restart show start \
         status stop",
    ),
    ("openssl", "ca genpkey genrsa rand req rsa s_client verify version x509"),
    (
        "apt apt-get apt-cache apt-mark yum dnf",
        "hold install list madison policy purge remove show unhold update upgrade",
    ),
    ("ip", "a addr address l link n neigh netns r route"),
];

/// Programs whose names are not words.
static PROGRAMS: Vocabulary = Vocabulary::new(
    "apk argocd arp awk aws az base64 bash brctl brew calicoctl cd cfssl chmod choco chown cilium cp curl df dig \
     dmesg docker-compose dpkg du eksctl firewall-cmd gcloud getent git gpg grep gunzip hostnamectl htop ifconfig \
     iptables iptables-save ipvsadm istioctl journalctl jq k3d k9s kops kube-bench kubectx kubens ln ls lsb_release \
     lsblk lsmod lsof microk8s mkdir modprobe multipass mv nano nc netstat npm nslookup pip pip3 printenv printf ps \
     pwd rm rmdir scp sed setenforce sh sha256sum ss ssh ssh-copy-id ssh-keygen su swapoff sysctl tcpdump tee telnet \
     traceroute trivy ufw umount uname unzip useradd usermod velero vi vim wc wget whoami xargs yq zsh cat echo",
);

/// Programs whose names also begin sentences, so that they need an argument that no sentence has.
static AMBIGUOUS: Vocabulary = Vocabulary::new(
    "alias bridge complete containerd date diff env etcd eval exit export find free go head history host hostname \
     java kill kube-apiserver kube-controller-manager kube-proxy kube-scheduler kubelet less make man more mount \
     mysql node ping python python3 reboot route service set sleep snap sort source tail tar terraform top touch tree \
     unset vagrant watch which",
);

/// The kinds that commands usually name.
static KINDS: Vocabulary = Vocabulary::new(
    "all clusterrole clusterrolebinding clusterrolebindings clusterroles cm configmap configmaps crd cronjob cronjobs \
     cs csr daemonset daemonsets deploy deployment deployments ds endpoints ep events hpa ing ingress job jobs \
     namespace namespaces netpol networkpolicy no node nodes ns po pod pods pv pvc rc replicaset replicasets \
     replicationcontroller role rolebinding rolebindings roles rs sa sc secret secrets service serviceaccount \
     serviceaccounts services statefulset statefulsets storageclass sts svc",
);

/// The usual second words of subcommands.
const SECOND_WORDS: &str = "can-i current-context get-contexts health history image kubelet list plan restore save status undo use-context view";

/// Words that continue a sentence after a command.
static PROSE: Vocabulary = Vocabulary::new(
    "about after against allows also and applies are as at because before but by can cannot checks command commands \
     creates deletes displays do does doesn't don't etc fails first for from gets gives has have here how if in \
     instead into is isn't it its just lets lists makes may means must needs not now of on once only or outputs \
     prints provides removes returns runs sends sets should shows so takes tells than that the their then these this \
     to tool updates used uses using utility via was we what when where which while will with without won't works \
     would you your",
);

/// The subcommands of a tool, with spaces between them.
pub(super) fn subcommands(program: &str) -> Option<&'static str> {
    TOOLS.iter().find(|(names, _)| is_among(program, names)).map(|(_, subcommands)| *subcommands)
}

pub(super) fn is_program(word: &str) -> bool {
    PROGRAMS.has(word)
}

pub(super) fn is_ambiguous(word: &str) -> bool {
    AMBIGUOUS.has(word)
}

pub(super) fn is_kind(word: &str) -> bool {
    KINDS.has(word)
}

/// Whether a word usually follows a subcommand.
pub(super) fn is_object(word: &str) -> bool {
    is_kind(word) || is_among(word, SECOND_WORDS)
}

pub(super) fn is_prose(word: &str) -> bool {
    PROSE.has(word)
}

/// The name of the program that a word runs. An editor may have given it a capital.
pub(super) fn name(word: &str) -> &str {
    match word {
        "Kubectl" => "kubectl",
        "Kubeadm" => "kubeadm",
        "Etcdctl" => "etcdctl",
        _ if word.starts_with("./") || word.contains("/bin/") && word.starts_with('/') => {
            word.rsplit('/').next().unwrap_or(word)
        }
        _ => word,
    }
}

/// The tool whose name has lost a letter in a word, or else that word.
pub(super) fn meant_by(word: &str) -> &str {
    let lacks_letter = |tool: &&str| (0..tool.len()).any(|at| [&tool[..at], &tool[at + 1..]].concat() == word);
    ["etcdctl", "kubeadm", "kubectl"].into_iter().find(lacks_letter).unwrap_or(word)
}

/// Editors make a long dash of the hyphens before a flag, which the console's tip corrects.
pub(super) const DASHES: [char; 3] = ['-', '–', '—'];

pub(super) fn is_flag(word: &str) -> bool {
    word.starts_with(DASHES) && word.trim_start_matches(DASHES).starts_with(|c: char| c.is_ascii_alphanumeric())
}

/// Whether a word is a flag, a path, a variable or the like.
pub(super) fn is_technical(word: &str) -> bool {
    let is_path = word.starts_with(['/', '~', '.']) || word.trim_end_matches('.').contains('.');
    is_flag(word)
        || is_path
        || word.contains(['=', '$', '<', '|', '@'])
        || word.starts_with(|c: char| c.is_ascii_digit())
}
