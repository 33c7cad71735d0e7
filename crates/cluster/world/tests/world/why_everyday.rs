//! "Why?" about problems that people often report, and about errors that it has no rule for.

use crate::why::{ask, lacks};
use crate::why_clients::{check, etcd, kubernetes, server};

#[test]
fn a_lost_quorum_is_named_whichever_members_are_asked() {
    let world = &mut etcd();
    ask(world, "pkill -f 'name etcd-1'; pkill -f 'name etcd-2'; sleep 10");

    for endpoints in ["$ENDPOINTS", "localhost:2379", "127.0.0.1:22379", "127.0.0.1:32379,127.0.0.1:22379"] {
        let answer = check(world, &format!("etcdctl --endpoints={endpoints} put a 1"), "1. etcd has no quorum");
        assert!(!answer.contains("only asks"), "{endpoints}");
    }
    assert!(!check(world, "etcdctl --endpoints=$ENDPOINTS get a", "no quorum").contains("no connection"));

    // This read needs no quorum, so the endpoint is its cause.
    check(world, "etcdctl --endpoints=127.0.0.1:22379 get a --consistency=s", "1. `etcd-1`|only asks");
}

#[test]
fn it_starts_from_the_program_that_has_run() {
    let world = &mut etcd();
    for line in ["e() { etcdctl \"$@\"; }; e member remove etcd-2", "echo etcd-2 | xargs etcdctl member remove"] {
        check(world, line, "Why did|not its name");
    }
    ask(world, "echo 'for n in $(seq 40); do true; done; etcdctl member remove etcd-1 || exit 3' > long");
    check(world, "bash long", "Why did `bash long` fail?|not its name");
}

#[test]
fn an_error_that_it_can_only_quote_is_no_clean_result() {
    let world = &mut etcd();
    let line = "etcdctl member add four --peer-urls=ftp://host:2380";
    let answer = check(world, line, "it reported|does not know the cause|etcdctl endpoint status|etcdctl --help");
    assert!(!answer.contains("has checked"));
}

#[test]
fn deleted_keys_are_in_the_history_until_a_compaction() {
    let world = &mut etcd();
    ask(world, "etcdctl put /shop/open yes; etcdctl put /shop/till 12; etcdctl del --prefix /");

    check(world, "etcdctl get --prefix /shop", "deleted the keys that begin with /|etcdctl get /shop --prefix --rev 3");
    check(world, "etcdctl get /shop/open", "deleted|etcdctl get /shop/open --rev 3");
    check(world, "etcdctl get --prefix /other", "has checked");

    let answer = check(world, "etcdctl compact 4; etcdctl get --prefix /shop", "deleted|compaction|snapshot");
    assert!(!answer.contains("--rev"));
}

#[test]
fn a_refused_password_of_root_leads_to_no_command_that_needs_it() {
    let world = &mut etcd();
    ask(world, "etcdctl user add root:pw; etcdctl user grant-role root root; etcdctl auth enable");
    assert!(!check(world, "etcdctl --user root:lost get a", "another password").contains("user list"));
}

#[test]
fn a_member_on_another_peer_port_is_named_and_gets_a_notice() {
    let world = &mut etcd();
    let all = "--initial-cluster m1=http://127.0.0.1:6001,m2=http://127.0.0.1:6002,m3=http://127.0.0.1:6003";
    let start = |number| format!("{} {all} &> {number}.log &", server(number, "http"));
    let has_notice = |world: &mut world::World| {
        world.take_console(usize::MAX).iter().any(|chunk| chunk.text.contains("peer port differs"))
    };
    ask(world, &format!("{} {} {} sleep 5; kill $!; sleep 3", start(1), start(2), start(3)));
    assert!(!has_notice(world));

    let moved = format!("{} sleep 5", start(3).replace("6003", "6009"));
    check(world, &moved, "m3 listens for its peers on port 6009|http://127.0.0.1:6003|member update");
    assert!(has_notice(world));
}

#[test]
fn it_goes_on_to_what_you_wanted_to_know() {
    let world = &mut kubernetes();
    ask(world, "kubectl run porch --image=nginx; kubectl run nap --image=busybox -- sleep 999; sleep 5");

    ask(world, "kubectl port-forward porch 5010:6000 &> log & sleep 2");
    check(world, "curl -s localhost:5010", "port-forward|port 6000|It listens on 80");

    let copy = "kubectl cp kube-system/etcd-controlplane:/var/lib/etcd/member/snap/db db";
    check(world, copy, "has no `tar`|`/var/lib/etcd/member/snap/db` on `controlplane`");

    let answer = ask(world, "kubectl delete pod nap --wait=false; why pod/nap");
    assert_eq!(lacks(&answer, "30 seconds|Process 1"), None);

    ask(
        world,
        "kubectl create job tally --image=busybox --dry-run=client -o json -- false \
         | jq '.spec.backoffLimit = 1 | .spec.template.spec.restartPolicy = \"OnFailure\"' | kubectl apply -f -; sleep 50",
    );
    assert_eq!(lacks(&ask(world, "why job/tally"), "has failed|OnFailure|Never"), None);
}

#[test]
fn a_claim_that_nothing_can_resize_is_a_fault() {
    let world = &mut kubernetes();
    let spec = "storageClassName: slow, accessModes: [ReadWriteOnce]";
    ask(
        world,
        &format!(
            "kubectl apply -f - <<EOF
{{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {{name: slow}}, provisioner: a.example/b, allowVolumeExpansion: true}}
---
{{apiVersion: v1, kind: PersistentVolume, metadata: {{name: disk}}, spec: {{{spec}, capacity: {{storage: 1Gi}}, hostPath: {{path: /d}}}}}}
---
{{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {{name: books}}, spec: {{{spec}, resources: {{requests: {{storage: 1Gi}}}}}}}}
EOF
sleep 3"
        ),
    );
    assert_eq!(lacks(&ask(world, "why pvc/books"), "has checked"), None);

    ask(world, r#"kubectl patch pvc books -p '{"spec":{"resources":{"requests":{"storage":"2Gi"}}}}'; sleep 3"#);
    assert_eq!(
        lacks(&ask(world, "why pvc/books"), "not grow|asks for 2Gi, but still has 1Gi|Nothing can resize"),
        None
    );
}
