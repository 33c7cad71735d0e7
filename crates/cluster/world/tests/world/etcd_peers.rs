//! The connections between the etcd members of a cluster with three control plane nodes.

use crate::sweep::run;
use protocol::Nodes;
use world::World;

const ETCDCTL: &str = "P=/etc/kubernetes/pki/etcd
    export ETCDCTL_CACERT=$P/ca.crt ETCDCTL_CERT=$P/peer.crt ETCDCTL_KEY=$P/peer.key
    writes() { etcdctl put a 1 2> /dev/null || echo fails; }
    log() { crictl logs $(crictl ps -q --name etcd) 2>&1; }";

fn cluster() -> World {
    let mut world =
        World::at_work(1, Nodes::new(3, 1), &machine::maker(), world::Kubernetes::kubeadm()).expect("a cluster");
    world.stop_hashing();
    run(&mut world, &format!("{{ {ETCDCTL}\n}}"));
    world
}

#[track_caller]
fn assert_output(world: &mut World, line: &str, expected: &str) {
    assert_eq!(run(world, line).0.trim_end(), expected, "{line}");
}

#[test]
fn a_firewall_separates_members_once_neither_can_dial() {
    let world = &mut cluster();
    let close = "iptables -A INPUT -p tcp --dport 2380 -j DROP";

    assert_output(world, &format!("for n in 2 3; do ssh controlplane$n {close}; done; sleep 6; writes"), "OK");
    assert_output(world, "nc -z -w 1 172.18.0.11 2380 2> /dev/null || echo closed", "closed");
    assert_output(world, "log | grep -o '172.18.0.11:2380: i/o timeout' | uniq", "172.18.0.11:2380: i/o timeout");

    assert_output(world, &format!("{close}; sleep 3; writes"), "fails");
    assert_output(world, "sleep 10; why | grep -c -e 'cannot connect to each other' -e 'iptables -S'", "2");
    assert_output(world, "iptables -F INPUT; sleep 6; writes", "OK");
}

#[test]
fn a_member_logs_the_peers_that_it_rejects() {
    let world = &mut cluster();
    let trust_other = "sed -i '/peer-trusted-ca-file/s/ca.crt/other.crt/' /etc/kubernetes/manifests/etcd.yaml";
    run(world, &format!("cp /etc/kubernetes/pki/ca.crt $P/other.crt; {trust_other}; sleep 20"));

    let line = "log | grep -o 'rejected connection on peer endpoint.*172.18.0.11' | cut -d, -f1 | uniq";
    assert_output(world, line, "rejected connection on peer endpoint\"");
}

#[test]
fn the_ports_of_a_stopped_member_are_closed() {
    let world = &mut cluster();
    let probe = "ssh controlplane3 'for port in 2379 2380; do nc -z 172.18.0.12 $port 2> /dev/null; echo $?; done'";

    assert_output(world, probe, "0\n0");
    run(world, "ssh controlplane3 rm /etc/kubernetes/manifests/etcd.yaml; sleep 10");
    assert_output(world, probe, "1\n1");
}

#[test]
fn a_member_cannot_join_through_the_loopback_address_of_another_node() {
    let joins_through = |host: &str| {
        let world = &mut cluster();
        let replace = format!(
            "etcdctl member remove $(etcdctl member list | grep controlplane3 | cut -d, -f1); sleep 6
            ssh controlplane3 'mv /etc/kubernetes/manifests/etcd.yaml .; sleep 5; rm -r /var/lib/etcd'
            etcdctl member remove $(etcdctl member list | grep controlplane2 | cut -d, -f1)
            etcdctl member update $(etcdctl member list | cut -d, -f1) --peer-urls https://{host}:2380
            etcdctl member add controlplane3 --learner --peer-urls https://172.18.0.12:2380
            ssh controlplane3 \"sed -E 's#(initial-cluster=).*#\\1controlplane=https://{host}:2380,controlplane3=https://172.18.0.12:2380#' \\
                etcd.yaml > /etc/kubernetes/manifests/etcd.yaml\"; sleep 15"
        );
        run(world, &format!("{{ {replace}\n}}"));
        run(world, "etcdctl member list").0.contains("started, controlplane3")
    };

    assert!(joins_through("172.18.0.10"));
    assert!(!joins_through("127.0.0.1"));
}

#[test]
fn the_ports_of_a_node_close_with_its_processes() {
    let world = &mut cluster();
    let open = "for port in 2379 2380 6443; do nc -z -w 1 172.18.0.10 $port 2> /dev/null && echo $port; done | xargs";

    assert_output(world, open, "2379 2380 6443");
    run(world, "kubeadm reset -f; sleep 5");
    assert_output(world, open, "");
}
