//! "Why?" about a failed command, about programs from a shell, and about work that is half done.

use crate::why::{ask, lacks};
use calendar::micros::SECOND;
use protocol::Nodes;
use world::{Kubernetes, World, WorldSetup};

const ETCDCTL: &str = "cd /etc/kubernetes/pki/etcd; etcdctl --cacert ca.crt";

pub fn kubernetes() -> World {
    World::at_work(7, Nodes::FEW, &machine::maker(), Kubernetes::kubeadm()).expect("it starts")
}

pub fn etcd() -> World {
    let session = protocol::Session::fresh(7, protocol::Setup::default()).with_etcd_variables();
    let mut world = World::new(7, &WorldSetup::of_session(&session), &machine::maker());
    world.run_until(5 * SECOND);
    world
}

/// Runs a line, asks `why`, and returns the answer.
#[track_caller]
pub fn check(world: &mut World, line: &str, expected: &str) -> String {
    let output = ask(world, line);
    let answer = ask(world, "why");

    println!("{answer}");
    assert_eq!(lacks(&answer, expected), None, "{line}: {output}");
    answer
}

/// The command for the server `m1`, `m2` and so on.
pub fn server(number: u8, scheme: &str) -> String {
    let client = format!("http://127.0.0.1:500{number}");
    let peer = format!("{scheme}://127.0.0.1:600{number}");
    format!(
        "etcd --name m{number} --listen-client-urls {client} --advertise-client-urls {client} \
         --listen-peer-urls {peer} --initial-advertise-peer-urls {peer}"
    )
}

#[test]
fn it_begins_with_the_failed_command_until_that_works() {
    let world = &mut kubernetes();
    let answer = check(world, "etcdctl get a", "Why did `etcdctl get a` fail?|requires TLS");
    assert!(!answer.contains("has checked"));

    ask(
        world,
        "cd /etc/kubernetes/pki/etcd; openssl req -new -key peer.key -subj /CN=me -out me.csr; \
         echo extendedKeyUsage=serverAuth > usage; \
         openssl x509 -req -in me.csr -CA ca.crt -CAkey ca.key -extfile usage -out me.crt",
    );
    check(world, &format!("{ETCDCTL} --cert me.crt --key peer.key get a"), "rejected|incompatible key usage");

    let answer = check(world, &format!("{ETCDCTL} --cert peer.crt --key peer.key put a 1"), "has checked");
    assert!(!answer.contains("Why did"));
}

#[test]
fn a_kubeconfig_from_before_a_reset_has_another_ca() {
    let world = &mut kubernetes();
    let wrong_port = format!("{ETCDCTL} --endpoints https://172.18.0.10:6443 get a");
    assert!(!check(world, &wrong_port, "2379").contains("kubeconfig"));

    ask(world, "kubeadm reset -f");
    ask(world, "kubeadm init");

    check(world, "kubectl get nodes", "Why did|does not trust|copied again");
}

#[test]
fn authentication_in_etcd_locks_the_api_server_out() {
    let world = &mut kubernetes();
    for command in ["user add root:pw", "user grant-role root root", "auth enable"] {
        ask(world, &format!("{ETCDCTL} --cert peer.crt --key peer.key {command}"));
    }

    check(world, "kubectl create configmap a", "Why did|authentication enabled|earlier command");
}

#[test]
fn logs_need_an_approved_serving_certificate() {
    let world = &mut kubernetes();
    let edit = "ssh worker1 'echo serverTLSBootstrap: true >> /var/lib/kubelet/config.yaml; systemctl restart kubelet'";

    check(world, &format!("{edit}; sleep 15"), "logs and exec|worker1|certificate approve csr-");
    check(world, "kubectl get csr -o name | xargs kubectl certificate approve; sleep 15", "has checked");
}

#[test]
fn it_quotes_the_log_of_a_server_from_a_shell() {
    let world = &mut etcd();
    let start = server(1, "http");
    check(world, "etcd --nmae m1 2> log & sleep 1", "Why did etcd end?|not defined: -nmae");
    check(world, &format!("timeout 3 {start}; true"), "has checked");

    ask(world, "printf XXXXXXXX | dd of=$(ls m1.etcd/member/wal/*.wal) bs=1 seek=40 conv=notrunc");
    check(world, &start, "m1 ended with code 1|walpb: crc mismatch");
}

#[test]
fn on_a_plain_machine_with_only_etcd_the_question_is_about_etcd() {
    let nodes = Nodes::plain("a").expect("the name is valid");
    let mut page = crate::stored::Page::open(protocol::Session::fresh(7, protocol::Setup::BareNodes(nodes)));
    let archive = "https://github.com/etcd-io/etcd/releases/download/v3.5.30/etcd-v3.5.30-linux-amd64.tar.gz";
    page.run(&format!("curl -sL {archive} | tar xz; etcd-v3*/etcd --name m1 &> log & sleep 4"));
    assert_eq!(page.run("why")[0], "Is anything wrong with etcd?");

    page.run("kill %1; wait");
    assert_eq!(page.run("why")[0], "Why does etcd not accept writes?");
}

#[test]
fn separate_clusters_are_only_a_fault_if_they_were_meant_to_be_one() {
    let world = &mut etcd();
    check(world, &format!("{} &> 1.log & sleep 4", server(1, "http")), "has checked");

    let both = "--initial-cluster m1=http://127.0.0.1:6001,m2=http://127.0.0.1:6002";
    check(
        world,
        &format!("{} {both} &> 2.log & sleep 4", server(2, "http")),
        "2 separate clusters|m1 and m2|--initial-cluster",
    );
}

#[test]
fn only_the_history_of_the_asked_cluster_counts() {
    let world = &mut etcd();
    let other = "etcdctl --endpoints 127.0.0.1:5001";
    ask(world, &format!("{} &> log & sleep 4", server(1, "http")));
    ask(world, &format!("{other} put a 1; {other} del a"));
    ask(world, "etcdctl put a 1; etcdctl put ab 1; etcdctl del a --prefix");

    assert!(!check(world, &format!("{other} get ab"), "the member m1|m1.etcd has no such key").contains("deleted"));
    assert!(!check(world, &format!("{other} get a"), "deleted").contains("begin with"));
    check(world, "etcdctl get a", "deleted the keys that begin with a");
    check(world, "etcdctl compact 4; etcdctl watch a --rev 1", "compaction");
}

#[test]
fn the_probes_of_ping_and_kubeadm_are_no_failures() {
    let world = &mut kubernetes();
    check(world, "ping -c1 worker1", "has checked");
    assert!(!check(world, "kubeadm init", "already belongs to a cluster").contains("connection"));

    ask(world, "ssh worker2 kubeadm reset -f");
    let join =
        "kubeadm join 172.18.0.10:6443 --token oldold.0123456789abcdef --discovery-token-unsafe-skip-ca-verification";
    assert!(!check(world, &format!("ssh worker2 timeout 8 {join}"), "`oldold`|token create").contains("10250"));
}

#[test]
fn it_begins_with_a_tip_that_needs_trials_and_names_the_cordon() {
    let world = &mut kubernetes();
    let answer = check(world, "kubectl drain worker1", "1. The pods of DaemonSets|worker1 is cordoned");
    assert_eq!(ask(world, "why"), answer);

    check(world, "kubectl get nodes", "has checked|worker1 is cordoned");
}

#[test]
fn a_node_shows_the_version_of_its_kubelet() {
    let world = &mut kubernetes();
    assert!(!ask(world, "why node/worker1").contains("version"));

    ask(world, "sed -i '/image:/s/[0-9]*$/0/' /etc/kubernetes/manifests/kube-apiserver.yaml; sleep 50");
    assert_eq!(lacks(&ask(world, "why node/worker1"), "the version of its kubelet"), None);
}

#[test]
fn a_server_on_loopback_is_named_to_a_client_on_another_machine() {
    let line = "ssh host13 etcdctl --endpoints 172.18.0.10:2379 get a";
    check(&mut etcd(), line, "only listens on the loopback interface|--listen-client-urls");
}

#[test]
fn a_stopped_server_of_another_cluster_is_no_missing_member() {
    let line = format!("timeout 3 {}; true", server(1, "http"));
    check(&mut etcd(), &line, "has checked|The stopped server m1 is not on this cluster's member list");
}

#[test]
fn a_removed_member_frees_its_ports_but_cannot_return_with_its_data() {
    let world = &mut etcd();
    let peer = "http://127.0.0.1:32380";
    let id = "$(etcdctl member list | grep etcd-2 | cut -d, -f1)";
    ask(world, &format!("sleep 2; etcdctl member remove {id}; sleep 6"));
    ask(world, &format!("etcdctl member add etcd-2 --peer-urls {peer} | grep ^ETCD_ > settings"));

    let start = format!(
        "set -a; . ./settings; etcd --data-dir /var/lib/etcd/etcd-2.etcd --listen-peer-urls {peer} \
         --listen-client-urls http://127.0.0.1:32379 --advertise-client-urls http://127.0.0.1:32379"
    );
    let cause = "2 of its 3 members|permanently removed|/var/lib/etcd/etcd-2.etcd still has the data";
    check(world, &format!("{start} &> log & sleep 4"), cause);
    check(world, &format!("rm -r /var/lib/etcd/etcd-2.etcd; {start} &> log & sleep 4"), "has checked");
}

#[test]
fn members_on_several_machines_have_to_advertise_their_addresses() {
    let answer = |flags: &str| {
        let nodes = Nodes::plain("a,b").expect("the names are valid");
        let mut page = crate::stored::Page::open(protocol::Session::fresh(7, protocol::Setup::BareNodes(nodes)));
        let archive = "https://github.com/etcd-io/etcd/releases/download/v3.5.30/etcd-v3.5.30-linux-amd64.tar.gz";

        for (index, name) in [(0, "a"), (1, "b")] {
            let flags = flags.replace("OWN", &Nodes::address(index).to_string()).replace('N', &index.to_string());
            page.run(&format!(
                "ssh {name} 'curl -sL {archive} | tar xz; nohup etcd-v3*/etcd --name {name} {flags} &> log &'"
            ));
        }
        page.run("sleep 6");
        page.run("why").join("\n")
    };
    let peers = format!(
        "--listen-peer-urls http://OWN:2380 --initial-advertise-peer-urls http://OWN:2380 \
         --initial-cluster a=http://{}:2380,b=http://{}:2380",
        Nodes::address(0),
        Nodes::address(1)
    );
    let clients = "--listen-client-urls http://OWN:2379 --advertise-client-urls http://OWN:2379";
    let hidden = "--listen-peer-urls http://127.0.0.1:600N --initial-advertise-peer-urls http://127.0.0.1:600N \
                  --initial-cluster a=http://127.0.0.1:6000,b=http://127.0.0.1:6001";

    for (flags, expected) in [
        ("", "has checked"),
        (hidden, "a and b advertise a loopback address to peers"),
        (&peers, "a and b advertise a loopback address to clients|--advertise-client-urls"),
        (&format!("{peers} {clients}"), "has checked"),
    ] {
        assert_eq!(lacks(&answer(flags), expected), None);
    }
}

#[test]
fn peers_reject_a_certificate_of_another_ca() {
    let start = |number| {
        format!(
            "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=m{number} -addext subjectAltName=IP:127.0.0.1 \
             -keyout {number}.key -out {number}.crt; {} --peer-cert-file {number}.crt --peer-key-file {number}.key \
             --peer-trusted-ca-file {number}.crt --initial-cluster m1=https://127.0.0.1:6001,m2=https://127.0.0.1:6002 \
             &> {number}.log & sleep 3",
            server(number, "https")
        )
    };
    check(&mut etcd(), &format!("{}; {}", start(1), start(2)), "handshake|m1|m2|unknown authority");
}

#[test]
fn a_member_with_other_data_is_named() {
    let folder = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../content");
    let Ok(content) = lesson::folder::read(&folder) else { panic!("the content has a mistake") };
    let (_, lab) = content.labs.iter().find(|(_, lab)| lab.slug == "corrupt-member").expect("the lab exists");
    let mut world = World::of_lab(1, &lab.drawn(None).lab_setup, &machine::maker(), None).expect("its setup works");

    check(&mut world, "sleep 1", "different hashes|etcd-0 and etcd-2, one on etcd-1");
}

#[test]
fn a_corrected_template_is_not_the_cause_of_an_old_pod() {
    let world = &mut kubernetes();
    ask(
        world,
        "kubectl create deployment db --image=nginx --dry-run=client -o yaml | sed s/Deployment/StatefulSet/ \
         | grep -v strategy | kubectl apply -f -; sleep 10; kubectl set image sts/db nginx=ngnix; sleep 40",
    );

    let answer = check(world, "kubectl set image sts/db nginx=nginx:1.29; sleep 5", "to ngnix|kubectl delete pod db-0");
    assert!(!answer.contains("nginx:1.29"));
    check(world, "kubectl delete pod db-0; sleep 20", "has checked");
}

#[test]
fn the_repair_of_one_line_is_not_the_cause_of_another_fault() {
    let world = &mut kubernetes();
    let edit = |script: &str| format!("sed -i '{script}' /etc/kubernetes/manifests/kube-scheduler.yaml; sleep 25");
    ask(world, &edit("s/--leader-elect=/--leader=/"));
    ask(world, &edit("s/--bind-address/--bind/"));

    let answer = check(world, &edit("s/--leader=/--leader-elect=/"), "scheduler|with `--bind=");
    assert!(!answer.contains("--leader"));
}

#[test]
fn it_begins_with_a_mistake_in_the_line_before_it() {
    let world = &mut etcd();
    let answer = check(world, "etcdctl get a --prefx", "Why did `etcdctl get a --prefx` fail?|`--prefix`");
    assert!(!answer.contains("has checked"));
    check(world, "cat /etc", "Why did|is a directory");
    world.run_until(world.now() + 601 * SECOND);
    assert!(ask(world, "why").contains("is a directory"));

    assert!(!check(world, "true", "has checked").contains("Why did"));
}

#[test]
fn a_new_value_for_a_damaged_setting_is_only_blamed_if_it_is_wrong() {
    let world = &mut kubernetes();
    let edit = |script: &str| format!("sed -i '{script}' /etc/kubernetes/manifests/kube-scheduler.yaml; sleep 25");
    ask(world, &edit("s/--leader-elect=true/--leader-elect=yes/"));
    check(world, &edit("s/--leader-elect=yes/--leader-elect=on/"), "scheduler|with `--leader-elect=on");

    ask(world, &edit("s/--bind-address/--bind/"));
    let answer = check(world, &edit("s/=on$/=false/"), "scheduler|with `--bind=");
    assert!(!answer.contains("--leader"));
}
