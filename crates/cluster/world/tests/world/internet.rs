//! What would need the Internet gives a notice, and nothing else does.

use crate::budget::{cluster, run};

#[test]
fn public_names_and_addresses_give_a_notice() {
    let world = &mut cluster();
    run(world, "kubectl run box --image=busybox -- sleep 1000; kubectl wait --for=condition=Ready pod/box");

    for (line, notice) in [
        ("kubectl exec box -- nslookup google.com", "do not know google.com;"),
        ("kubectl exec box -- wget www.example.com", "no copy of www.example.com;"),
        ("kubectl exec box -- nc -z kernel.org 80", "do not know kernel.org;"),
        ("kubectl exec box -- wget -T 1 1.1.1.1", "answers at 1.1.1.1;"),
        ("kubectl exec box -- ping -c 1 8.8.4.4", "answers at 8.8.4.4;"),
        ("dig Debian.org.", "do not know debian.org;"),
        ("ping -c 1 etcd.io", "do not know etcd.io;"),
        ("nslookup worker1 8.8.8.8", "answers at 8.8.8.8;"),
        ("curl -m 1 9.9.9.9", "answers at 9.9.9.9;"),
        ("kubectl apply -k gitlab.com/team/app/base", "fetches nothing"),
    ] {
        let notices = run(world, line).notices;
        assert!(notices.contains(notice), "{line}: {notices}");
    }

    for line in [
        "kubectl exec box -- nslookup web.dev",
        "kubectl exec box -- nslookup web.default.svc.cluster.local",
        "kubectl exec box -- wget shop.example.com",
        "curl -m 1 10.1.2.3",
        "ping -c 1 192.0.2.1",
    ] {
        assert_eq!(run(world, line).notices, "", "{line}");
    }
}
