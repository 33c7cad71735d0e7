//! Faults that leave the cluster looking healthy, and failures that `why` has to admit that it cannot explain.

use crate::{etcd, front_page, kubernetes, prepare, tip};
use calendar::micros::SECOND;
use machine_api::why::Question;
use world::{Tact, World};

const CONFIRMED: &str = "without this change, the fault is gone";
const MANIFESTS: &str = "/etc/kubernetes/manifests";

/// Checks that a text has all the parts that `|` separates.
#[track_caller]
fn assert_has(text: &str, parts: &str) {
    println!("{text}\n");
    assert!(parts.split('|').all(|part| text.contains(part)), "{parts:?} is missing in:\n{text}");
}

/// Checks the answer of a plain `why`, which must not be an all-clear.
#[track_caller]
fn check_why(world: &World, parts: &str) -> String {
    let answers = world.investigate(&Question::Cluster).expect("the question is valid");
    let steps: Vec<&str> = answers.iter().flat_map(|why| &why.steps).map(|step| step.text.as_str()).collect();
    let text = steps.join("\n");

    assert_has(&text, parts);
    assert!(!text.contains("has checked"), "{text}");
    text
}

#[track_caller]
fn check_tip(world: &mut World, line: &str, parts: &str) {
    assert_has(&tip(world, line, Tact::Open).expect(line).text, parts);
}

/// The world only learns the text of a command when somebody reads the console.
fn enter(world: &mut World, line: &str) {
    crate::enter(world, line);
    world.take_console(usize::MAX);
}

fn wait(world: &mut World, seconds: u64) {
    world.run_until(world.now() + seconds * SECOND);
}

#[test]
fn a_failure_without_a_tip_is_quoted() {
    let world = &mut kubernetes();
    enter(world, "kubectl wait --for=delete node/worker1 --timeout=1s");
    check_why(world, "it reported|timed out waiting|does not know the cause|the latest events");

    for harmless in ["kubectl get pods | grep nothing", "timeout 1 kubectl get pods -w"] {
        enter(world, harmless);
        prepare(world, "why | grep 'has checked the state of etcd'");
    }
    prepare(world, "why serviceaccount/default | grep 'has checked only its status'");
}

#[test]
fn an_outage_that_has_ended_is_named() {
    let world = &mut kubernetes();
    prepare(world, "systemctl stop containerd; sleep 1");
    enter(world, "crictl ps");
    prepare(world, "sleep 1; systemctl start containerd");
    wait(world, 60);

    check_why(world, "container runtime controlplane was stopped|try the command again");
}

#[test]
fn a_key_that_has_never_existed_gets_no_all_clear() {
    let world = &mut etcd();
    enter(world, "etcdctl put color red");
    enter(world, "etcdctl get Color");

    check_why(world, "Color|capitals");
}

#[test]
fn a_signal_reaches_a_member_that_was_there_from_the_start() {
    let world = &mut etcd();
    prepare(world, "test $(pgrep -cx etcd) = 3");
    enter(world, "kill -9 $(pgrep -f 'name etcd-[1]')");
    wait(world, 10);

    prepare(world, "test $(pgrep -cx etcd) = 2");
    check_why(world, "etcd-1|kill -9");
}

#[test]
fn a_capitalized_command_is_no_question() {
    check_tip(&mut kubernetes(), "Kubectl get pod a", "lowercase");
}

#[test]
fn a_complaint_in_words_is_answered_at_once() {
    prepare(&mut kubernetes(), "kubectl run lost --image=ngnix; sleep 5; why is my pod not running | grep ngnix");
}

#[test]
fn the_probes_of_a_static_pod_are_examined() {
    let world = &mut kubernetes();
    prepare(
        world,
        &format!("sed -i 's/--allow-privileged=true/--anonymous-auth=false/' {MANIFESTS}/kube-apiserver.yaml"),
    );
    wait(world, 90);
    check_why(world, "probe failed|401|--anonymous-auth=false");
    check_tip(world, "kubectl get pods -n kube-system", "401");
}

#[test]
fn an_approved_request_needs_a_signer() {
    let world = &mut kubernetes();
    prepare(world, &format!("sed -i /cluster-signing/d {MANIFESTS}/kube-controller-manager.yaml; sleep 50"));
    prepare(
        world,
        r#"request=$(openssl req -new -key /etc/kubernetes/pki/sa.key -subj /CN=clerk | base64 -w0)
        echo "{apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, metadata: {name: clerk}, spec:
          {request: $request, signerName: kubernetes.io/kube-apiserver-client, usages: [client auth]}}" | kubectl apply -f -
        why csr/clerk | grep 'waits for approval' && kubectl certificate approve clerk && sleep 5"#,
    );
    check_why(world, &format!("no CA to sign with|removed `--cluster-signing|{CONFIRMED}"));
}

#[test]
fn a_kubelet_only_registers_when_it_starts() {
    let world = &mut kubernetes();
    enter(world, "kubectl delete node worker1");
    wait(world, 90);
    check_why(world, "only registers its node when it starts|you deleted the node worker1");
    prepare(world, "ssh worker1 systemctl restart kubelet; sleep 30; why | grep 'has checked'");
}

#[test]
fn a_limit_range_is_blamed_instead_of_what_has_asked_for_a_pod() {
    let world = &mut kubernetes();
    let spec = "{limits: [{type: Container, default: {cpu: 16}}]}";
    prepare(
        world,
        &format!("echo '{{apiVersion: v1, kind: LimitRange, metadata: {{name: big}}, spec: {spec}}}' > range"),
    );
    prepare(world, "kubectl apply -f range; kubectl scale deployment web --replicas=5; sleep 5");

    let answer = check_why(world, &format!("default of the LimitRange big|created the LimitRange big|{CONFIRMED}"));
    assert!(!answer.contains("spec.replicas"));
}

#[test]
fn a_job_with_a_server_never_completes() {
    let world = &mut kubernetes();
    prepare(world, "kubectl create job slow --image=busybox -- sleep 999; sleep 30");
    assert_eq!(tip(world, "kubectl get jobs", Tact::Open), None);

    prepare(world, "kubectl create job once --image=nginx; sleep 30");
    check_tip(world, "kubectl get jobs", "Job once|port 80|does not exit");
}

#[test]
fn the_cause_of_a_request_is_given_once_and_in_full() {
    let world = &mut kubernetes();
    prepare(world, "kubectl expose deployment web --name=named --port=80 --target-port=nope");
    prepare(world, "kubectl run box --image=busybox -- sleep 999; sleep 10");

    check_tip(world, "kubectl exec box -- wget -T1 named", "No container");
    assert_eq!(check_why(world, "targetPort nope").matches("No container").count(), 1);
}

#[test]
fn objects_that_etcdctl_has_changed_are_on_record() {
    let world = &mut front_page();
    enter(world, "etcdctl put /registry/configmaps/default/menu broken");
    check_why(world, "cannot decode|you wrote the key /registry/configmaps/default/menu");
    check_tip(world, "kubectl get configmaps", "cannot decode");
    prepare(world, "why configmap/menu | grep 'cannot decode'");
    enter(world, r#"etcdctl put /registry/configmaps/default/menu '{"apiVersion":"v1","kind":"Secret"}'"#);
    check_why(world, "cannot decode");
    enter(world, "etcdctl del /registry/configmaps/default/menu");
    enter(world, "kubectl get configmaps");

    enter(world, "etcdctl del /registry/services/specs/kube-system/kube-dns");
    wait(world, 10);
    let answer = check_why(world, &format!("you deleted the Service kube-dns, with `etcdctl del|{CONFIRMED}"));
    assert!(!answer.contains("cannot decode"));
}

#[test]
fn an_etcd_that_has_started_empty_is_named_at_the_first_refusal() {
    let world = &mut kubernetes();
    prepare(world, &format!("sed -i 's#data-dir=/var/lib/etcd#&-new#' {MANIFESTS}/etcd.yaml"));
    wait(world, 120);
    check_tip(world, "kubectl get pods", "finds no permissions|empty cluster|mountPath");
}

#[test]
fn a_denial_by_etcd_leads_to_the_permission() {
    let world = &mut etcd();
    prepare(
        world,
        "etcdctl user add root:pw; etcdctl user grant-role root root; etcdctl user add ida:pw; etcdctl role add reader
         etcdctl role grant-permission reader read /lib/; etcdctl role grant-permission reader read shelf0 shelf100
         etcdctl user grant-role ida reader; etcdctl auth enable",
    );
    check_tip(world, "etcdctl --user ida:pw get /lib/open", "Without --prefix");
    check_tip(world, "etcdctl --user ida:pw get shelf20", "shelf20 comes after shelf100");

    enter(world, "etcdctl --user root:pw user revoke-role ida reader");
    enter(world, "etcdctl --user ida:pw get shelf1");
    check_why(world, "has no role|you took the role reader from the user ida");
}

#[test]
fn a_lock_has_its_holder_and_a_lost_key_its_lease() {
    let world = &mut etcd();
    enter(world, "etcdctl put a 1 --lease $(etcdctl lease grant 5 | cut -d' ' -f2)");
    wait(world, 10);
    enter(world, "etcdctl get a");
    check_why(world, "lease has expired");

    enter(world, "etcdctl lock stock sleep 999 &");
    wait(world, 1);
    check_tip(world, "timeout 2 etcdctl lock stock echo mine", "Another client holds stock");
    check_why(world, "holds stock|etcdctl lock stock sleep 999");
}

#[test]
fn a_new_leader_starts_the_time_of_a_lease_again() {
    let world = &mut etcd();
    enter(world, "id=$(etcdctl lease grant 100 | cut -d' ' -f2)");
    wait(world, 30);
    assert_eq!(tip(world, "etcdctl lease timetolive $id", Tact::Open), None);

    prepare(
        world,
        "export ETCDCTL_ENDPOINTS=127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379
         etcdctl move-leader $(etcdctl endpoint status | grep -v true | head -1 | cut -d, -f2)",
    );
    check_tip(world, "etcdctl lease timetolive $id", "new leader");
}

#[test]
fn settings_that_have_no_effect_are_named() {
    let world = &mut etcd();
    prepare(
        world,
        r"printf '[Service]\nType=notify\nEnvironment=ETCD_NAME=a\nExecStart=%s --name b\n' $(which etcd) \
            > /etc/systemd/system/own.service; systemctl daemon-reload; echo 'name: a' > own.yml",
    );
    check_tip(world, "systemctl start own", "conflicting environment variable");
    check_tip(world, "etcd --config-file own.yml --name b", "`--name` has no effect");
    check_tip(world, r#"printf 'value("door") != "open"\n\n\n\n' | etcdctl txn"#, "always fails");

    enter(world, "ETCDCTL_ENDPOINTS=127.0.0.1:22379");
    check_tip(world, "etcdctl endpoint status", "not exported");
}

#[test]
fn a_restart_does_not_apply_a_file() {
    let world = &mut kubernetes();
    enter(world, "kubectl create deployment blog --image=nginx:1.27 --dry-run=client -o yaml > blog.yaml");
    enter(world, "kubectl apply -f blog.yaml");
    enter(world, "sed -i s/1.27/1.28/ blog.yaml");
    check_tip(world, "kubectl rollout restart deployment blog", "Apply it again");
}

#[test]
fn one_hyphen_is_right_for_openssl() {
    assert_eq!(tip(&mut etcd(), "openssl x509 -zzyzx -noout", Tact::Open), None);
}
