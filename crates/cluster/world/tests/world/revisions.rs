//! New clusters behave like real ones, and the sessions of earlier revisions keep their quirks.

use crate::stored::Page;
use calendar::micros::SECOND;
use protocol::revision::SHARED_SIGNING_KEY;
use protocol::{Fault, Input, Nodes, Part, Revision, Session, Setup};

/// A cluster of release 0.7, and a new one.
fn old_and_new() -> [Page; 2] {
    let session = Session::fresh(5, Setup::AtWork(Nodes::FEW));
    [Page::open(session.clone().with_revision(Revision::UNRECORDED)), Page::open(session)]
}

/// Types a line each second, whichever program reads it. Returns the output.
fn type_lines(page: &mut Page, lines: &[&str]) -> String {
    let from = page.printed[0].len();
    for line in lines {
        page.submit(0, line);
        page.wait(SECOND);
    }
    page.printed[0][from..].to_owned()
}

#[test]
fn passwd_asks_twice() {
    let [mut old, mut new] = old_and_new();
    let lines = ["passwd", "echo a", "echo a"];
    assert_eq!(type_lines(&mut old, &lines), "passwd: password changed.\na\na\n");
    assert_eq!(
        type_lines(&mut new, &lines),
        "New password: Retype new password: passwd: password updated successfully\n"
    );

    let before = new.lines_of(0, "cat /etc/shadow");
    assert!(type_lines(&mut new, &["passwd", "a", "b", "echo $?"]).ends_with("password unchanged\n10\n"));
    assert_eq!(new.lines_of(0, "cat /etc/shadow"), before);
    assert_eq!(new.lines_of(0, "passwd ann"), ["passwd: user 'ann' does not exist"]);
}

#[test]
fn nc_sends_what_you_type() {
    let [mut old, mut new] = old_and_new();
    assert_eq!(type_lines(&mut old, &["nc 127.0.0.1 2381", "echo next"]), "next\n");

    assert_eq!(type_lines(&mut new, &["nc 127.0.0.1 2381", "GET /health HTTP/1.0"]), "");
    assert!(type_lines(&mut new, &[""]).contains(r#""health":"true""#));

    new.run("kubectl run cache --image redis; kubectl wait pod/cache --for condition=Ready");
    let connect = "nc $(kubectl get pod cache -o jsonpath={.status.podIP}) 6379";
    assert_eq!(type_lines(&mut new, &[connect, "PING", "PING"]).matches("+PONG").count(), 2);
}

#[test]
fn a_power_cut_ends_the_shell_on_a_worker() {
    let hosts = old_and_new().map(|mut page| {
        type_lines(&mut page, &["ssh worker1"]);
        for fault in [Fault::Stop, Fault::Restart] {
            page.give(Input::Fault { component: Part::Node("worker1".into()).to_string(), fault });
            page.wait(20 * SECOND);
        }
        page.lines_of(0, "hostname; ssh worker1 systemctl is-active kubelet")
    });
    assert_eq!(hosts, [["worker1", "active"], ["controlplane", "active"]]);
}

#[test]
fn a_removed_flag_or_a_locked_gate_stops_the_kubelet() {
    let [mut old, mut new] = old_and_new();
    for flag in
        ["--pod-infra-container-image=pause", "--pod-infra-container-image pause", "--feature-gates=ImageVolume=false"]
    {
        let line = format!(
            "echo KUBELET_EXTRA_ARGS={flag} > /etc/default/kubelet; systemctl restart kubelet; sleep 3; \
             systemctl is-active kubelet"
        );
        assert_eq!(old.lines_of(0, &line), ["active"], "{flag}");
        assert_eq!(new.lines_of(0, &line), ["activating"], "{flag}");
    }
}

#[test]
fn a_new_node_has_the_files_of_the_real_kubeadm() {
    let mut page = Page::open(Session::fresh(5, Setup::AtWork(Nodes::FEW)));
    assert_eq!(page.lines_of(0, "ssh worker1 cat /var/lib/kubelet/kubeadm-flags.env"), [r#"KUBELET_KUBEADM_ARGS="""#]);

    let image = format!("    image: registry.k8s.io/etcd:{}", protocol::release::SIMULATED.etcd_tag);
    assert_eq!(page.lines_of(0, "grep image: /etc/kubernetes/manifests/etcd.yaml"), [image]);
}

#[test]
fn a_new_corefile_keeps_the_names_of_the_cluster_out_of_the_cache() {
    let [mut old, mut new] = old_and_new();
    for source in ["kubectl -n kube-system get cm coredns -o yaml", "kubeadm init phase addon coredns --print-manifest"]
    {
        let line = format!("{source} 2>&1 | grep -Eo 'cache .*|disable .*'");
        assert_eq!(old.lines_of(0, &line), ["cache 30"]);
        assert_eq!(
            new.lines_of(0, &line),
            ["cache 30 {", "disable success cluster.local", "disable denial cluster.local"]
        );
    }
}

#[test]
fn only_an_old_cluster_accepts_the_shared_signing_key_and_the_hash_of_a_whole_certificate() {
    let [mut old, mut new] = old_and_new();

    // This signs a token again, as `kube_apiserver::tokens` does.
    let sign = format!(
        r#"body=$(kubectl create token default | cut -d. -f1,2)
        block() {{ printf "%s\x0$1%s" '{SHARED_SIGNING_KEY}' $body | openssl dgst -sha256 -binary; }}
        token=$body.$(for n in $(seq 0 7); do block $n; done | base64 -w0 | tr /+ _- | tr -d =)"#
    );
    let ask = r#"curl -sko /dev/null -w '%{http_code}\n' -H "Authorization: Bearer $token" https://127.0.0.1:6443/api"#;
    let line = format!("({sign}; {ask})");
    assert_eq!(old.lines_of(0, &line), ["200"]);
    assert_eq!(new.lines_of(0, &line), ["401"]);

    let join = "hash=$(grep -v CERTIFICATE /etc/kubernetes/pki/ca.crt | base64 -d | sha256sum | cut -c-64); \
        ssh worker1 kubeadm reset -f; \
        ssh worker1 $(kubeadm token create --print-join-command | sed s/sha256:.*/sha256:$hash/) 2>&1";
    assert!(old.run(join).concat().contains("This node has joined the cluster"));
    assert!(new.run(join).concat().contains("none of the public keys"));
}

#[test]
fn a_session_of_release_0_8_can_still_create_its_folders_and_force_its_upgrade() {
    let session = Session::fresh(5, Setup::AtWork(Nodes::FEW));
    let mut old = Page::open(session.clone().with_revision(Revision::FIRST));
    let mut new = Page::open(session);

    for command in ["mkdir /var/backups", "kubeadm upgrade apply v1.37.0 --force --dry-run"] {
        let line = format!("{command} &> /dev/null; echo $?");
        assert_eq!([old.lines_of(0, &line), new.lines_of(0, &line)], [["0"], ["1"]], "{command}");
    }
    assert!(type_lines(&mut old, &["kubeadm upgrade apply v1.36.3 --force"]).contains("Are you sure"));
}

#[test]
fn another_static_pod_path_waits_for_a_restart() {
    let [mut old, mut new] = old_and_new();
    let line = "sed -i 's#^staticPodPath:.*#staticPodPath: /srv#' /var/lib/kubelet/config.yaml; sleep 45; \
                crictl ps | grep -c kube-scheduler";
    assert_eq!(old.lines_of(0, line), ["0"]);
    assert_eq!(new.lines_of(0, line), ["1"]);
}

#[test]
fn a_session_of_release_0_12_keeps_its_defaults_and_what_was_lenient() {
    let session = Session::fresh(5, Setup::AtWork(Nodes::FEW));
    let mut old = Page::open(session.clone().with_revision(Revision::FOURTH));
    let mut new = Page::open(session);
    let mut check = |line: &str, expected: [&str; 2]| {
        let [before, now] = [&mut old, &mut new].map(|page| page.lines_of(0, line).pop().unwrap_or_default());
        assert_eq!([before, now], expected, "{line}");
    };

    check("kubectl -n kube-system get deployment coredns -o yaml | grep -o 'v1[.].*'", ["v1.14.1", "v1.14.2"]);
    check(
        "openssl x509 -in /etc/kubernetes/pki/apiserver-kubelet-client.crt -noout -subject",
        [
            "subject=O=kubeadm:cluster-admins, CN=kube-apiserver-kubelet-client",
            "subject=CN=kube-apiserver-kubelet-client",
        ],
    );
    check("kubeadm init phase certs &> /dev/null; echo $?", ["0", "1"]);
    check(
        "etcd --name a --initial-cluster b=http://localhost:2380 --listen-peer-urls http://localhost:4011 \
           --listen-client-urls http://localhost:4001 --advertise-client-urls http://localhost:4001 &> /dev/null; \
           test -d a.etcd; echo $?",
        ["1", "0"],
    );
    check(
        "ssh worker1 'cd /var/lib/kubelet/pki; rm kubelet.*; systemctl restart kubelet; sleep 5; ls | wc -l'",
        ["2", "4"],
    );

    let phase = "sleep 20; kubectl get pod -o jsonpath='{.status.phase}{\"\\n\"}'";
    let image = "registry.k8s.io/e2e-test-images/agnhost:2.53";
    check(&format!("kubectl run a --image={image} --restart=Never -- sleep 600; {phase} a"), ["Running", "Failed"]);
    check(
        "mv /etc/kubernetes/manifests/kube-controller-manager.yaml /root; sleep 30; \
         kubectl delete configmap kube-root-ca.crt -o name",
        ["configmap/kube-root-ca.crt"; 2],
    );
    check(&format!("kubectl run b --image=nginx; {phase} b"), ["Running", "Pending"]);
}
