//! The exercises on backups and restores judge what has happened to the data, and give a true reason.

use crate::why::ask;
use calendar::micros::SECOND;
use lesson::folder::Content;
use protocol::LabSetup;
use protocol::restore::Reload;
use world::{Kubernetes, World};

/// The reason of an attempt that has to pass.
const PASSES: &str = "";
const TLS: &str = "pki=/etc/kubernetes/pki/etcd
    test -e $pki/ca.crt && export ETCDCTL_CACERT=$pki/ca.crt ETCDCTL_CERT=$pki/server.crt ETCDCTL_KEY=$pki/server.key
    manifests=/etc/kubernetes/manifests";

/// The ways to make `$file`, each with the reason for which it is no backup.
const BACKUPS: [(&str, &str); 9] = [
    ("etcdctl snapshot save $file", PASSES),
    ("etcdctl snapshot save /tmp/s; mv /tmp/s $file", PASSES),
    ("etcdctl snapshot save $file; mv $file /tmp", "There is no file"),
    ("touch $file", "is empty"),
    ("etcdctl get / --prefix > $file", "is not a snapshot"),
    ("etcdctl snapshot save /tmp/s; head -c 10000 /tmp/s > $file", "a part of its database is missing"),
    ("etcdctl snapshot save /tmp/s; (head -c -1 /tmp/s; printf '#') > $file", "no longer matches its hash"),
    ("cp $(find /var/lib/etcd -name db | head -n 1) $file", "without the hash of a snapshot"),
    (
        "unset ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY
        etcd --data-dir /tmp/new --listen-peer-urls http://127.0.0.1:17380 \
            --{listen,advertise}-client-urls=http://127.0.0.1:17379 &> /dev/null &
        sleep 3; etcdctl --endpoints 127.0.0.1:17379 snapshot save $file",
        "lacks the latest writes",
    ),
];

/// Shell functions for the restore of a control plane from `$file` into `$new`.
const STEPS: &str = r#"
    restore() { etcdutl snapshot restore ${from:-$file} --data-dir $new "$@"; }
    bump() { restore --bump-revision 1000000000 --mark-compacted; }
    edit() { sed -i "s#$1/var/lib/etcd\$#$1$new#" $manifests/etcd.yaml; }
    switch() { edit 'path: '; }
    mistake() { edit --data-dir=; sleep 25; }
    correct() { edit 'path: '; edit 'mountPath: '; }
    restart() { crictl stop $(crictl ps -q --name kube-apiserver); }
    fake() { kubectl create namespace $ns; kubectl -n $ns create configmap $name --from-literal=balance=4711; }"#;

const RESTORES: [(&str, &str); 15] = [
    ("restore; switch", PASSES),
    ("bump; switch", PASSES),
    ("mv $file /tmp/s; from=/tmp/s bump; switch", PASSES),
    ("restore; mistake; correct", PASSES),
    ("bump; mistake; correct", PASSES),
    ("fake", "was created again"),
    ("fake; etcdctl snapshot save $file", "was created again|has been changed or overwritten"),
    ("fake; etcdctl snapshot save $file; bump; switch", "was created again"),
    ("etcdctl snapshot save $file; bump; switch", "does not have the ConfigMap|has been changed or overwritten"),
    ("truncate -s 10000 $file; restore", "does not have the ConfigMap|has been changed or overwritten"),
    ("printf '#' >> $file; restore", "does not have the ConfigMap|has been changed or overwritten"),
    ("cp /var/lib/etcd/member/snap/db /tmp/s; from=/tmp/s restore --skip-hash-check; switch", "does not have the"),
    ("restore", "etcd on controlplane runs with the hostPath /var/lib/etcd, but you restored into /var/lib/etcd-"),
    ("restore; mistake", "hostPath|looks for its data in /var/lib/etcd-|its mountPath is /var/lib/etcd."),
    ("bump; mv $manifests/kube-apiserver.yaml /root; switch", "no API server runs"),
];

/// Shell functions for the restore of an etcd that runs as a service.
const SERVICE_STEPS: &str = r#"
    restore() { etcdutl snapshot restore /opt/backup/etcd.db --data-dir /var/lib/new "$@"; }
    bump() { restore --bump-revision 1000000000 --mark-compacted; }
    own() { chown -R etcd:etcd /var/lib/new; }
    edit() { sed -i 's#--data-dir=.*#--data-dir=/var/lib/new#' /etc/systemd/system/etcd.service; }
    reload() { systemctl daemon-reload; }
    restart() { systemctl restart "$@"; }
    switch() { edit; reload; restart etcd; }
    fake() { kubectl create namespace pay; kubectl -n pay create configmap ledger --from-literal=balance=4711; }"#;

/// The attempts at that restore, each with the reason for which it fails.
const SERVICE_RESTORES: [(&str, &str); 14] = [
    ("restore; own; switch; restart kube-apiserver", PASSES),
    ("fake; restart etcd kube-apiserver", "was created again, not restored"),
    ("truncate -s 10000 /opt/backup/etcd.db; restore", "does not have the key|has been changed or overwritten"),
    ("restore; switch", "/var/lib/new belongs to root"),
    ("restore; chown etcd /var/lib/new; switch", "/var/lib/new/member belongs to root"),
    ("restore; sed -i /^User/d /etc/systemd/system/etcd.service; switch", "no longer has the user etcd"),
    ("restore; own; restart etcd", "the restored data is in /var/lib/new. The unit etcd does not name that directory."),
    ("restore; own; edit; restart etcd", "systemd has not reloaded it"),
    ("restore; own; edit; reload", "has not restarted since you changed its unit"),
    ("restore; own; rm -r /var/lib/etcd; mv /var/lib/new /var/lib/etcd", "has not restarted since you replaced"),
    ("restore; own; switch", "The API server has not been restarted"),
    ("bump; own; switch", "The API server has not been restarted"),
    ("restore; own; restart kube-apiserver; sleep 15; switch", "The API server has not been restarted"),
    ("restore; own; systemctl stop kube-apiserver; switch", "The service kube-apiserver is not running."),
];

/// A prepared world with its check.
struct Exercise {
    world: World,
    check: String,
    /// The script of its setup.
    setup: String,
}

impl Exercise {
    fn lab(content: &Content, slug: &str) -> Self {
        let mut labs = content.labs.iter().map(|(_, lab)| lab);
        let lab = labs.find(|lab| lab.slug == slug).expect("there is such a lab").drawn(None);
        Self::new(&lab.lab_setup, lab.check)
    }

    fn task(content: &Content, slug: &str) -> Self {
        let task = content.pool.task(slug).expect("there is such a task");
        Self::new(&content.pool.world(task, 1, "exam/1/1".into()), content.pool.check(task, 1))
    }

    fn new(setup: &LabSetup, check: String) -> Self {
        let world = World::of_lab(1, setup, &machine::maker(), Some(Kubernetes::kubeadm())).expect("its setup works");
        Self { world, check, setup: format!("{:?}", setup.steps) }
    }

    /// The word of a script that follows the last occurrence of some text.
    fn word_after(script: &str, text: &str) -> String {
        let (_, rest) = script.rsplit_once(text).expect("the script has that text");
        rest.split([' ', '\\', '\n']).next().unwrap_or_default().to_owned()
    }

    /// The world a minute after a script.
    fn after(&self, script: &str) -> World {
        let mut world = self.world.fork();
        ask(&mut world, &format!("{TLS}\n{script}"));
        world.run_until(world.now() + 60 * SECOND);
        world
    }

    /// The lab on the restore of a service, 20 seconds after a script with the functions of [`SERVICE_STEPS`]. It needs
    /// a new world each time, because a fork has no processes that systemd could restart.
    fn service_after(content: &Content, script: &str) -> Self {
        let mut lab = Self::lab(content, "restore-service");
        ask(&mut lab.world, &format!("{SERVICE_STEPS}\n{script}"));
        lab.world.run_until(lab.world.now() + 20 * SECOND);
        lab
    }

    /// What the check says about the first goal; empty if that is reached.
    fn objection(&self, world: &World) -> String {
        let verdict = driver::check(world, &self.check);
        if self.check.contains("hand_over") {
            return verdict.says.lines().find_map(|line| line.strip_prefix("1 ")).unwrap_or_default().to_owned();
        }
        if lesson::goals::is_reached(&verdict, 1) { String::new() } else { verdict.says }
    }

    /// The attempts that get another verdict than they should. `before` runs before each.
    fn misjudged(&self, before: &str, attempts: &[(&str, &str)]) -> Vec<String> {
        let mut problems = Vec::new();
        let is_sampled = sample::one_in(4);
        for (_, (attempt, reason)) in attempts.iter().enumerate().filter(|(position, _)| is_sampled(*position)) {
            let objection = self.objection(&self.after(&format!("{before}\n{attempt}")));
            if objection.is_empty() != reason.is_empty() || crate::why::lacks(&objection, reason).is_some() {
                problems.push(format!("{attempt}\n    says {objection:?}, not {reason:?}"));
            }
        }
        problems
    }

    /// The variables and functions of [`STEPS`].
    fn steps(&self, new: &str) -> String {
        let file = Self::word_after(&self.setup, "record_data snapshot ");
        format!("file={file} new={new}\nread -r uid kind name ns < /var/lib/kubarium/objects{STEPS}")
    }
}

fn content() -> Content {
    let folder = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../content");
    let Ok(content) = lesson::folder::read(&folder) else { panic!("the content has a mistake") };
    content
}

#[test]
fn only_a_current_snapshot_that_can_be_restored_is_a_backup() {
    let content = content();
    let labs = ["backup", "upgrade-etcd"].map(|slug| Exercise::lab(&content, slug));
    let tasks = ["etcd-snapshot", "change-cluster-settings"].map(|slug| Exercise::task(&content, slug));

    let mut problems = Vec::new();
    for exercise in labs.iter().chain(&tasks) {
        let file = Exercise::word_after(&exercise.check, "is_backup ");
        problems.extend(exercise.misjudged(&format!("file={file}"), &BACKUPS));
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn the_backup_lab_refuses_the_snapshot_of_another_etcd() {
    let lab = Exercise::lab(&content(), "backup");
    let before = "unset ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY
        etcd --data-dir /tmp/new --listen-peer-urls http://127.0.0.1:17380 \
            --{listen,advertise}-client-urls=http://127.0.0.1:17379 &> /dev/null &
        export ETCDCTL_ENDPOINTS=127.0.0.1:17379";

    for (keys, reason) in [
        ("key-{1..10}", "it lacks the key /registry/configmaps/default/settings-1."),
        ("/registry/configmaps/default/settings-{1..6}", "its data is not the same as in this etcd."),
    ] {
        let attempt =
            format!("for key in {keys}; do etcdctl put $key 1; done; etcdctl snapshot save /opt/backup/etcd.db");
        let objection = lab.objection(&lab.after(&format!("{before}\n{attempt}")));
        assert!(objection.contains(reason), "{objection}");
    }
}

#[test]
fn only_the_objects_of_the_backup_count_as_a_restored_cluster() {
    let content = content();
    let mut problems = Vec::new();
    for exercise in [Exercise::lab(&content, "restore-cluster"), Exercise::task(&content, "etcd-restore")] {
        problems.extend(exercise.misjudged(&exercise.steps("/var/lib/etcd-new"), &RESTORES));
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn each_mistake_in_the_restore_of_a_service_is_named() {
    let content = content();
    let is_sampled = sample::one_in(4);

    for (_, (attempt, reason)) in SERVICE_RESTORES.iter().enumerate().filter(|(position, _)| is_sampled(*position)) {
        let lab = Exercise::service_after(&content, attempt);
        let verdict = driver::check(&lab.world, &lab.check);
        assert_eq!(verdict.reached, *reason == PASSES, "{attempt}: {}", verdict.says);
        assert!(crate::why::lacks(&verdict.says, reason).is_none(), "{attempt}: {}", verdict.says);
    }
}

/// The errors follow etcd's source (server/etcdmain/etcd.go, server/etcdserver/bootstrap.go).
#[test]
fn etcd_does_not_start_from_the_directories_of_another_user() {
    let content = content();

    for (repair, error) in [
        (":", "open /var/lib/new: permission denied"),
        (
            "chown etcd /var/lib/new",
            "cannot access member directory: open /var/lib/new/member/.touch: permission denied",
        ),
    ] {
        let mut lab = Exercise::service_after(&content, &format!("restore; {repair}; switch"));
        assert!(ask(&mut lab.world, "journalctl -u etcd -n 20").contains(error), "{repair}");
    }
}

#[test]
fn a_lab_without_a_record_still_refuses_a_new_object() {
    let lab = Exercise::lab(&content(), "restore-cluster");
    let before = format!("{}\nrm -r /var/lib/kubarium", lab.steps("/var/lib/etcd-new"));
    let attempts = [("bump; switch", PASSES), ("fake", "is not the one in"), (":", "There is no ConfigMap")];

    assert_eq!(lab.misjudged(&before, &attempts), [""; 0]);
}

#[test]
fn keys_that_are_written_again_count_only_where_the_goal_says_so() {
    let content = content();
    let start = "start() {
        etcd --name $name --data-dir /tmp/new --initial-cluster $name=http://127.0.0.1:2380 \
            --{listen,initial-advertise}-peer-urls=http://127.0.0.1:2380 \
            --{listen,advertise}-client-urls=http://127.0.0.1:2379 &> /dev/null &
        sleep 3
    }
    restore() { etcdutl snapshot restore $file --data-dir /tmp/new \"$@\"; }
    switch() { pkill etcd; sleep 3; start; }";

    let restore = Exercise::lab(&content, "restore");
    let attempts = [
        ("restore; switch", PASSES),
        ("restore --bump-revision 1000 --mark-compacted; switch", PASSES),
        ("mv $file /tmp/s; file=/tmp/s; restore; switch", PASSES),
        ("for n in $(seq 9); do etcdctl put /shop/item-$n \"price $n\"; done", "does not have the key /site/logo"),
        ("etcdctl snapshot save $file; restore; switch", "does not have the key|has been changed or overwritten"),
        ("truncate -s 10000 $file; restore", "does not have the key|has been changed or overwritten"),
        ("restore", "default looks for its data in /var/lib/etcd/default.etcd, but the restored data is in /tmp/new"),
    ];
    assert_eq!(restore.misjudged(&format!("name=default file=/var/backups/nightly.db\n{start}"), &attempts), [""; 0]);

    let quorum_lost = Exercise::lab(&content, "quorum-lost");
    let typed = "switch; for n in $(seq 5); do etcdctl put /customers/$n \"name $n\"; done";
    let verdict = driver::check(&quorum_lost.after(&format!("name=etcd-0\n{start}\n{typed}")), &quorum_lost.check);
    assert!(verdict.says.starts_with("The key /customers/1 was written again"), "{verdict:?}");
}

/// As with etcd 3.4 and kube-apiserver 1.34, when etcd has kubeadm's interval for progress notifications.
#[test]
fn an_api_server_that_has_started_on_an_empty_etcd_forbids_everything_until_its_restart() {
    let lab = Exercise::lab(&content(), "restore-cluster");
    let mut world = lab.after(&format!("{}\nrestore; mistake; restart; sleep 20; correct", lab.steps("/var/lib/new")));
    assert!(ask(&mut world, "kubectl get nodes").contains("Forbidden"));

    let Reload::Missed(stale) = &world.restore_chains()[0].reload else { panic!("{:?}", world.restore_chains()) };
    let command = stale[0].restart_command();
    assert!(lab.objection(&world).starts_with("The API server on controlplane has not read etcd's data"));
    assert!(ask(&mut world, "why").contains(&command));

    ask(&mut world, &command);
    world.run_until(world.now() + 90 * SECOND);
    assert_eq!(lab.objection(&world), PASSES);
    assert!(world.restore_chains()[0].is_whole(), "{:?}", world.restore_chains());
}

#[test]
fn components_that_have_missed_a_restore_are_named_until_each_has_restarted() {
    let lab = Exercise::lab(&content(), "restore-cluster");
    let script = "restore; mv $manifests/kube-apiserver.yaml /root; sleep 10; switch; sleep 20
        mv /root/kube-apiserver.yaml $manifests";
    let mut world = lab.after(&format!("{}\n{script}", lab.steps("/var/lib/new")));

    let Reload::Missed(stale) = world.restore_chains()[0].reload.clone() else { panic!("all have reloaded") };
    let answer = ask(&mut world, "why");
    for component in &stale {
        assert!(answer.contains(&component.restart_command()), "{answer}");
        ask(&mut world, &component.restart_command());
    }
    world.run_until(world.now() + 90 * SECOND);
    assert!(world.restore_chains()[0].is_whole(), "{:?}", world.restore_chains());
}
