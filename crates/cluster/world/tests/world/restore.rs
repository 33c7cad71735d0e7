//! The result of a restore follows from the pod's mounts, and Why? names the link that is broken.

use crate::why::{ask, lacks};
use calendar::micros::SECOND;
use protocol::{LabSetup, Nodes, Preparation, Session, Setup};
use world::{Kubernetes, World};

const OLD: &str = "/var/lib/etcd";
const NEW: &str = "/var/lib/etcd-new";
const MANIFESTS: &str = "/etc/kubernetes/manifests";
const READ: &str = "kubectl -n pay get configmap ledger -o name --request-timeout=5s";

/// What a learner has done on each control plane node.
#[derive(Clone, Copy, Debug)]
struct Attempt {
    folder: &'static str,
    host_path: &'static str,
    mount_path: &'static str,
    data_dir: &'static str,
    /// Whether etcd and the API server are stopped meanwhile.
    restarts: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Data {
    Restored,
    Old,
    Empty,
}

impl Attempt {
    fn all() -> impl Iterator<Item = Self> {
        (0..32).map(|bits: u32| {
            let [folder, host_path, mount_path, data_dir] =
                [1, 2, 4, 8].map(|bit| if bits & bit == 0 { OLD } else { NEW });
            Self { folder, host_path, mount_path, data_dir, restarts: bits & 16 != 0 }
        })
    }

    /// What etcd serves, by the rules of containers, and the words with which Why? names the reason.
    fn expected(self) -> (Data, &'static str) {
        let is_edited = [self.host_path, self.mount_path, self.data_dir].contains(&NEW);
        match () {
            () if self.mount_path != self.data_dir => (Data::Empty, "empty cluster|Nothing is mounted at"),
            () if self.folder == NEW && self.host_path == OLD => {
                (Data::Old, "restored into /var/lib/etcd-new|hostPath")
            }
            () if self.folder == OLD && self.host_path == NEW => (Data::Empty, "empty cluster|hostPath"),
            () if !is_edited && !self.restarts => (Data::Old, "still has the old files open"),
            () => (Data::Restored, ""),
        }
    }

    fn carry_out(self, world: &mut World, hosts: &[String]) {
        let Self { folder, host_path, mount_path, data_dir, restarts } = self;
        let member = |(index, host): (u32, &String)| format!("{host}=https://{}:2380", Nodes::address(index));
        let members: Vec<String> = (0..).zip(hosts).map(member).collect();
        let everywhere = |world: &mut World, script: &dyn Fn(usize) -> String, seconds: u64| {
            for (index, host) in hosts.iter().enumerate() {
                let said = ask(world, &format!("ssh {host} \"{}\" || echo FAILED", script(index)));
                assert!(!said.contains("FAILED"), "{said}");
            }
            world.run_until(world.now() + seconds * SECOND);
        };

        if restarts {
            everywhere(world, &|_| format!("mv {MANIFESTS}/etcd.yaml {MANIFESTS}/kube-apiserver.yaml /root"), 40);
        }
        let restore = |index: usize| {
            let (name, url) = members[index].split_once('=').expect("it has both");
            let make_room = if folder == OLD { format!("mv {OLD} /root/before && ") } else { String::new() };
            format!(
                "{make_room}etcdutl snapshot restore /opt/backup/etcd.db --data-dir {folder} --bump-revision 1000000 \
                 --mark-compacted --name {name} --initial-advertise-peer-urls {url} --initial-cluster {}",
                members.join(",")
            )
        };
        everywhere(world, &restore, 0);

        let place = if restarts { "/root" } else { MANIFESTS };
        let edits = format!(
            "s#-dir={OLD}#-dir={data_dir}#; s#mountPath: {OLD}#mountPath: {mount_path}#; s#path: {OLD}#path: {host_path}#"
        );
        let back = if restarts {
            format!(" && mv /root/etcd.yaml /root/kube-apiserver.yaml {MANIFESTS}")
        } else {
            String::new()
        };
        everywhere(world, &|_| format!("sed -i '{edits}' {place}/etcd.yaml{back}"), 100);
    }

    /// What is wrong with the world after this attempt.
    fn problem(self, world: &mut World) -> Option<String> {
        let (expected, reason) = self.expected();
        let has = |prefix: &str| !world.stored(prefix).is_empty();
        let found =
            match (has("/registry/configmaps/pay/ledger"), has("/registry/configmaps/kube-system/kubeadm-config")) {
                (true, _) => Data::Restored,
                (false, true) => Data::Old,
                (false, false) => Data::Empty,
            };

        let is_readable = ask(world, READ) == "configmap/ledger\n";
        if found != expected || is_readable != (expected == Data::Restored) {
            return Some(format!(
                "{self:?}: {found:?} instead of {expected:?}, readable: {is_readable}\n{}",
                ask(world, "why")
            ));
        }

        let answer = ask(world, "why");
        let is_blamed = answer.contains("restore") || answer.contains("empty cluster");
        let needless = (expected == Data::Restored && is_blamed).then(|| answer.clone());
        lacks(&answer, reason).or(needless).map(|problem| format!("{self:?}: {problem}"))
    }
}

fn lab() -> lesson::Lab {
    let folder = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../content");
    let Ok(content) = lesson::folder::read(&folder) else { panic!("the content has a mistake") };
    let mut labs = content.labs.iter().map(|(_, lab)| lab);
    labs.find(|lab| lab.slug == "restore-cluster").expect("there is such a lab").drawn(None)
}

fn world_of(setup: &LabSetup) -> World {
    World::of_lab(1, setup, &machine::maker(), Some(Kubernetes::kubeadm())).expect("its setup works")
}

/// The lab's cluster with three control plane nodes, each of which has the backup.
fn three_control_planes() -> (World, Vec<String>) {
    let hosts: Vec<String> = (0..3).map(|index| Nodes::HIGHLY_AVAILABLE.name(index)).collect();
    let copy = |host: &String| format!("ssh {host} mkdir -p /opt/backup && scp /opt/backup/etcd.db {host}:/opt/backup");

    let mut setup = lab().lab_setup;
    setup.kubernetes = Some(Nodes::HIGHLY_AVAILABLE);
    setup.steps.extend(hosts[1..].iter().map(copy).map(Preparation::Script));
    (world_of(&setup), hosts)
}

#[test]
fn the_lab_is_solved_exactly_if_the_mounts_lead_to_the_restored_data() {
    let lab = lab();
    let prepared = world_of(&lab.lab_setup);
    let is_sampled = sample::one_in(8);

    let mut problems = Vec::new();
    for (_, attempt) in Attempt::all().enumerate().filter(|(position, _)| is_sampled(*position)) {
        let mut world = prepared.fork();
        attempt.carry_out(&mut world, &[Nodes::FIRST.to_owned()]);
        problems.extend(attempt.problem(&mut world));

        let verdict = driver::check(&world, &lab.check);
        if verdict.reached != (attempt.expected().0 == Data::Restored) {
            problems.push(format!("{attempt:?}: {verdict:?}"));
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn the_same_holds_for_three_control_planes() {
    let (prepared, hosts) = three_control_planes();
    let is_sampled = sample::one_in(16);

    let mut problems = Vec::new();
    for (_, attempt) in Attempt::all().enumerate().filter(|(position, _)| is_sampled(*position)) {
        let mut world = prepared.fork();
        attempt.carry_out(&mut world, &hosts);
        problems.extend(attempt.problem(&mut world));
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn a_restore_on_one_of_three_nodes_is_named_as_the_cause_of_the_split() {
    let (mut world, hosts) = three_control_planes();
    Attempt { folder: NEW, host_path: NEW, mount_path: OLD, data_dir: OLD, restarts: true }
        .carry_out(&mut world, &hosts[..1]);

    let answer = ask(&mut world, "why");
    assert_eq!(lacks(&answer, "2 separate clusters|only controlplane got one|all 3 nodes"), None);
    assert!(!answer.contains("Unable to register"), "{answer}");
}

#[test]
fn etcd_3_6_does_not_start_from_a_restore_by_etcdctl_3_4() {
    let mut world = world_of(&lab().lab_setup);
    let archive = "https://github.com/etcd-io/etcd/releases/download/v3.4.23/etcd-v3.4.23-linux-amd64.tar.gz";
    ask(
        &mut world,
        &format!(
            "curl -sL {archive} | tar xz; etcd-v3.4*/etcdctl snapshot restore /opt/backup/etcd.db --data-dir {NEW}"
        ),
    );
    ask(&mut world, &format!("sed -i 's#{OLD}#{NEW}#' {MANIFESTS}/etcd.yaml; sleep 50"));

    assert_eq!(lacks(&ask(&mut world, "why"), "member unknown|etcdctl before 3.5|etcdutl"), None);
}

/// Earlier releases stored such disks. Here, etcd still runs because no kubelet has seen the edit.
#[test]
fn a_stored_etcd_that_ran_outside_of_its_volumes_keeps_its_data() {
    let session = Session::fresh(7, Setup::AtWork(Nodes::FEW)).with_revision(protocol::Revision::UNRECORDED);
    let mut world = World::at_work(7, Nodes::FEW, &machine::maker(), Kubernetes::kubeadm()).expect("it starts");
    ask(&mut world, &format!("systemctl stop kubelet; sed -i 's#mountPath: {OLD}#&-new#' {MANIFESTS}/etcd.yaml"));

    let archive = world.archive().expect("it is small");
    let mut world =
        World::from_disks(&session, &archive, &machine::maker(), Some(Kubernetes::kubeadm())).expect("it starts");
    ask(&mut world, "systemctl start kubelet; sleep 55");

    assert_eq!(ask(&mut world, "kubectl get deployment web -o name"), "deployment.apps/web\n");
}
