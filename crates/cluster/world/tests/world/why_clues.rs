//! "Why?" has the deciding clue, and says nothing false beside it.

use crate::budget::{cluster, run};
use crate::why::lacks;
use world::World;

#[track_caller]
fn check(world: &mut World, line: &str, expected: &str, unwanted: &str) {
    let answer = run(world, line).text;
    assert_eq!(lacks(&answer, expected), None, "{line}");
    assert!(!answer.contains(unwanted), "{answer}");
}

/// Adds a flag to a static pod. Returns the notices.
fn add_flag(world: &mut World, program: &str, flag: &str) -> String {
    run(world, &format!(r"sed -i 's#- {program}$#&\n    - {flag}#' /etc/kubernetes/manifests/{program}.yaml; sleep 40"))
        .notices
}

#[test]
fn it_quotes_the_flag_that_this_release_of_etcd_lacks() {
    let world = &mut cluster();
    assert_eq!(add_flag(world, "etcd", "--proxy=on"), "");
    check(world, "why", "flag provided but not defined: -proxy", "CrashLoopBackOff");
}

#[test]
fn a_file_is_only_unmounted_if_the_node_has_it() {
    let world = &mut cluster();
    add_flag(world, "kube-scheduler", "--config=/srv/own.yaml");
    check(world, "why", "no such file", "mounted");
    check(world, "touch /srv/own.yaml; why", "no such file|The node has /srv/own.yaml|no volume", "does not know");
}

#[test]
fn a_second_scheduler_says_what_it_may_not_list() {
    let world = &mut cluster();
    run(
        world,
        r#"kubectl create clusterrolebinding second --clusterrole system:kube-scheduler --serviceaccount default:default
        kubectl run second --image registry.k8s.io/kube-scheduler:v1.36.2 --command -- kube-scheduler --leader-elect=false
        kubectl run waiting --image nginx --overrides '{"spec":{"schedulerName":"second"}}'; sleep 30"#,
    );
    check(world, "kubectl logs second", "Failed to watch|failed to list *v1.StorageClass|is forbidden", "*v1.Pod:");
    check(world, "why pod/waiting", "the scheduler second|storageclasses", "has checked");
}

#[test]
fn a_refused_handshake_has_no_status() {
    let mut page =
        crate::stored::Page::open(protocol::Session::fresh(7, protocol::Setup::AtWork(protocol::Nodes::FEW)));
    for line in [
        "mkdir site; openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=a -keyout site/key -out site/crt",
        "d=/etc/nginx/conf.d; echo \"server { listen 443 ssl; ssl_protocols TLSv1.2; ssl_certificate $d/crt; \
         ssl_certificate_key $d/key; }\" > site/tls.conf",
        "kubectl run old --image nginx; sleep 5; for f in key crt tls.conf; do kubectl cp site/$f old:$d/$f; done",
        "kubectl exec old -- nginx -s reload; sleep 2",
        "curl -k --tlsv1.3 https://$(kubectl get pod old -o jsonpath={.status.podIP})",
    ] {
        page.run(line);
    }

    let answer = page.run("why").join("\n");
    assert_eq!(lacks(&answer, "TLS handshake failed|none of the versions"), None);
    assert!(!answer.contains("status 400"), "{answer}");
}

#[test]
fn there_is_only_room_once_every_member_has_it() {
    let world = &mut World::new(1, &world::WorldSetup::of_members(1), &machine::maker());
    assert!(world.wait_until_settled(30 * calendar::micros::SECOND));
    run(
        world,
        "u=http://127.0.0.1; for n in 1 2; do etcd --name m$n --quota-backend-bytes 900000 \
           --{listen,advertise}-client-urls=$u:500$n --{listen,initial-advertise}-peer-urls=$u:600$n \
           --initial-cluster m1=$u:6001,m2=$u:6002 &> /dev/null & done; sleep 5
         export ETCDCTL_ENDPOINTS=$u:5001; while printf %50000s | etcdctl put a; do sleep 0.2; done
         etcdctl compact $(etcdctl get a -w json | jq .header.revision); sleep 1
         etcdctl defrag; why > one; etcdctl defrag --cluster; why > all",
    );
    check(world, "cat one", "database of m2|defragment", "room again");
    check(world, "cat all", "room again", "until you defragment");
}
