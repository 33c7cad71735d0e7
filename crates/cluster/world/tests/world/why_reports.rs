//! "Why?" about troubles that people have reported with real clusters.

use crate::why::{ask, lacks};
use crate::why_clients::{check, etcd, kubernetes};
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

#[test]
fn ports_are_matched_by_name_and_protocol() {
    let world = &mut kubernetes();
    run(
        world,
        r#"kubectl run hut --image=nginx --dry-run=client -o json |
             jq '.spec.containers[0].ports = [{name: "gate", containerPort: 80}]' | kubectl apply -f -
           kubectl wait --for=condition=Ready pod/hut --timeout=90s
           kubectl expose pod hut --port=80 --target-port=gate --protocol=UDP
           ip=$(kubectl get pod hut -o jsonpath={.status.podIP})
           for name in one two; do
             echo "{apiVersion: v1, kind: Service, metadata: {name: $name}, spec: {ports: [{name: web, port: 80}]}}"
             echo ---
           done | kubectl apply -f -
           kubectl apply -f - <<< "{apiVersion: v1, kind: Endpoints, metadata: {name: one},
             subsets: [{addresses: [{ip: $ip}], ports: [{port: 80}]}]}"
           kubectl apply -f - <<< "{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, addressType: IPv4,
             metadata: {name: two, labels: {kubernetes.io/service-name: two}},
             endpoints: [{addresses: [$ip]}], ports: [{name: web, port: 80, protocol: UDP}]}"
           sleep 10"#,
    );

    check_about(world, "why service hut", "is for TCP, but the Service's is for UDP");
    check_about(
        world,
        "why service one",
        "a TCP port with the name web|Endpoints one has only a TCP port without a name",
    );
    check_about(world, "why service two", "a TCP port with the name web|EndpointSlice two has only a UDP port");
}

#[test]
fn a_rollout_that_waits_for_its_own_pods_is_not_blamed_on_the_new_image() {
    let world = &mut kubernetes();
    run(
        world,
        r#"kubectl create deployment duo --image=nginx:1.28 --replicas=2 --dry-run=client -o json |
             jq '.spec.template.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution =
               [{topologyKey: "kubernetes.io/hostname", labelSelector: {matchLabels: {app: "duo"}}}]' | kubectl apply -f -
           kubectl rollout status deployment duo; kubectl set image deployment duo nginx=nginx:1.29; sleep 30"#,
    );
    let answer =
        check_about(world, "why deployment duo", "podAntiAffinity|old pods of the Deployment duo|maxUnavailable");
    assert!(!answer.contains("nginx:1.29"), "{answer}");
}

#[test]
fn a_topology_spread_counts_the_control_plane() {
    let world = &mut kubernetes();
    run(
        world,
        r#"kubectl create deployment herd --image=nginx --replicas=3 --dry-run=client -o json |
             jq '.spec.template.spec.topologySpreadConstraints = [{maxSkew: 1, topologyKey: "kubernetes.io/hostname",
               whenUnsatisfiable: "DoNotSchedule", labelSelector: {matchLabels: {app: "herd"}}}]' | kubectl apply -f -
           sleep 30"#,
    );
    check_about(world, "why deployment herd", "topologySpreadConstraints|controlplane|nodeTaintsPolicy: Honor");
}

#[test]
fn what_the_controller_manager_does_not_create_leads_to_it() {
    let world = &mut kubernetes();
    run(
        world,
        "mv /etc/kubernetes/manifests/kube-controller-manager.yaml /root; sleep 40; kubectl create namespace bare
         kubectl -n bare create serviceaccount default; kubectl -n bare run early --image=nginx; sleep 10",
    );
    check_about(world, "why pod/early -n bare", "kube-root-ca.crt|in each namespace|controller manager is not running");
    check_about(world, "why componentstatus/controller-manager", "is not stored|controller manager is not running");
    check_about(world, "why componentstatus/scheduler", "Is anything wrong|is not stored");
}

#[test]
fn a_name_that_the_certificate_lacks_has_a_cure() {
    let line = "echo 172.18.0.10 door.test >> /etc/hosts; kubectl --server https://door.test:6443 get nodes";
    check(&mut kubernetes(), line, "not for the host in the URL|To add a name|--apiserver-cert-extra-sans");
}

#[test]
fn a_learner_that_was_never_started_does_not_run() {
    let world = &mut etcd();
    run(world, "sleep 6; etcdctl member add late --learner --peer-urls http://127.0.0.1:4014");
    check_about(world, "why", "the voting members run|learner at http://127.0.0.1:4014 is unstarted");
}

#[test]
fn a_delete_event_only_has_a_value_with_prev_kv() {
    let world = &mut etcd();
    run(world, "etcdctl put a 1; etcdctl del a");
    check(world, "timeout 2 etcdctl watch a --rev 1", "DELETE event for|--prev-kv");

    let answer = check(world, "timeout 2 etcdctl watch a --rev 1 --prev-kv", "");
    assert!(!answer.contains("DELETE event"), "{answer}");
}

#[test]
fn a_refused_join_names_the_default_peer_url_of_a_restore() {
    let world = &mut etcd();
    run(
        world,
        r#"etcdctl snapshot save old.db; etcdutl snapshot restore old.db --data-dir back
           urls() { u=http://127.0.0.1; echo --listen-client-urls $u:$1 --advertise-client-urls $u:$1 \
             --listen-peer-urls $u:$2 --initial-advertise-peer-urls $u:$2; }
           etcd --name oak --data-dir back $(urls 4001 4011) &> oak.log &
           sleep 8; etcdctl --endpoints 127.0.0.1:4001 member add ash --learner --peer-urls http://127.0.0.1:4012
           ! etcd --name ash $(urls 4002 4012) --initial-cluster-state existing \
             --initial-cluster oak=http://127.0.0.1:4011,ash=http://127.0.0.1:4012"#,
    );
    check_about(world, "why", "error validating peerURLs|localhost:2380|member update|snapshot restore");
}
