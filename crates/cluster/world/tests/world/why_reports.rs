//! "Why?" about troubles that people have reported with real clusters.

use crate::why::{ask, lacks};
use crate::why_clients::{check, kubernetes};
use calendar::micros::SECOND;
use world::World;

/// Runs a line that may take minutes.
fn run(world: &mut World, line: &str) {
    let job = world.begin(line);
    world.run_while(world.now() + 600 * SECOND, &mut || job.code().is_none());
    assert_eq!(job.code(), Some(0), "{line}: {}", String::from_utf8_lossy(&job.stderr()));
}

#[track_caller]
fn check_about(world: &mut World, question: &str, expected: &str) -> String {
    let answer = ask(world, question);
    assert_eq!(lacks(&answer, expected), None);
    answer
}

#[test]
fn the_newest_job_of_a_cronjob_counts_whatever_its_name() {
    let world = &mut kubernetes();
    run(
        world,
        r#"kubectl create cronjob saver --image=busybox --schedule='0 3 * * *' --restart=Never -- true
           kubectl create job trial --from=cronjob/saver; sleep 20
           kubectl get cronjob saver -o json | jq '.spec.jobTemplate.spec |= (.backoffLimit = 0 |
             .template.spec.containers[0].command = ["sleep", "9", "-o"])' | kubectl replace -f -
           kubectl create job again --from=cronjob/saver; sleep 30"#,
    );
    check_about(world, "why cronjob saver", "Job again has failed|invalid number '-o'");
}

#[test]
fn a_ping_has_no_port() {
    let world = &mut kubernetes();
    run(world, "kubectl expose deployment web --port=80");
    let to_service = check(world, "ping -c 1 $(kubectl get svc web -o jsonpath={.spec.clusterIP})", "does not answer");
    let to_nowhere = check(world, "ping -c 1 10.244.1.200", "ping");

    for answer in [to_service, to_nowhere] {
        assert!(!answer.contains("port 7") && !answer.contains(":7"), "{answer}");
    }
}

#[test]
fn an_api_server_that_refuses_a_client_serves() {
    let line = "openssl req -x509 -newkey rsa:2048 -nodes -keyout k -out c -subj /CN=guest; \
                kubectl config set-credentials guest --client-certificate=c --client-key=k; kubectl --user guest get nodes";
    let answer = check(&mut kubernetes(), line, "did not accept its credentials");
    assert!(!answer.contains("Why does the API server not answer"));
}

#[test]
fn workers_do_not_trust_a_new_control_plane() {
    let world = &mut kubernetes();
    run(
        world,
        "p=/etc/kubernetes/pki/etcd; etcdctl --cacert $p/ca.crt --cert $p/server.crt --key $p/server.key snapshot save s
         kubeadm reset -f; etcdutl snapshot restore s --data-dir /var/lib/etcd
         kubeadm init --pod-network-cidr=10.244.0.0/16 --ignore-preflight-errors=DirAvailable--var-lib-etcd; sleep 100",
    );
    let answer = check_about(world, "why node worker1", "another certificate authority|pki/ca.crt on controlplane");
    assert!(!answer.contains("sa.key"), "{answer}");
}

#[test]
fn plain_secrets_need_the_provider_identity() {
    let world = &mut kubernetes();
    run(
        world,
        r#"kubectl create secret generic old; cd /etc/kubernetes
           echo "{apiVersion: apiserver.config.k8s.io/v1, kind: EncryptionConfiguration, resources: [{resources: [secrets],
             providers: [{aescbc: {keys: [{name: a, secret: $(head -c 32 /dev/urandom | base64)}]}}]}]}" > pki/e.yaml
           sed -i '/- kube-apiserver$/a\    - --encryption-provider-config=/etc/kubernetes/pki/e.yaml' manifests/kube-apiserver.yaml
           sleep 60"#,
    );
    check(world, "kubectl get secret old", "need the provider identity|pki/e.yaml lacks it");
}

#[test]
fn the_loopback_address_of_a_pod_is_not_that_of_its_node() {
    let world = &mut kubernetes();
    run(
        world,
        "image=$(awk '/image:/ {print $2}' /etc/kubernetes/manifests/etcd.yaml)
         kubectl create job hangs --image=$image -- etcdctl --endpoints=127.0.0.1:2379 snapshot save /tmp/s
         kubectl create job fails --image=$image -- etcdctl --endpoints localhost:2379 get a
         kubectl create job other --image=$image -- etcdctl --endpoints 172.18.0.10:2379 get a; sleep 40",
    );
    check_about(world, "why job hangs", "that address is the pod itself|hostNetwork");
    check_about(world, "why job fails", "exit|that address is the pod itself");
    assert!(!ask(world, "why job other").contains("hostNetwork"));
}

#[test]
fn a_mirror_pod_points_to_its_manifest() {
    let question = "why pod kube-scheduler-controlplane -n kube-system";
    check_about(&mut kubernetes(), question, "mirror of a static pod|ls /etc/kubernetes/manifests|has checked only");
}
