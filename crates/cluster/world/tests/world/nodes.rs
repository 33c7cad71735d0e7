//! Each node of a cluster is a machine whose kubelet reads the files there.

use crate::stored::Page;
use calendar::micros::SECOND;
use protocol::{Input, Nodes, Session, Setup, TerminalId};

/// Prints whether worker1 is ready.
const READY: &str = "kubectl get node worker1 -o jsonpath='{.status.conditions[?(@.type==\"Ready\")].status}{\"\\n\"}'";

fn cluster() -> Page {
    Page::open(Session::fresh(5, Setup::AtWork(Nodes::FEW)))
}

#[test]
fn each_node_has_its_own_files_and_services() {
    let mut page = cluster();
    let mut check = |line: &str, expected: &[&str]| assert_eq!(page.lines_of(0, line), expected, "{line}");
    check("hostname; ssh worker1 'hostname; cat /etc/hostname'", &["controlplane", "worker1", "worker1"]);
    check("ssh worker1 systemctl is-active kubelet containerd", &["active", "active"]);
    check("echo 'echo $((6 * 7)) $(hostname)' | ssh worker2 bash -s", &["42 worker2"]);
    check(
        "echo there > f; scp -q f worker2:/opt/; ssh worker2 cat /opt/f; scp -q worker2:/opt/f g; cat g",
        &["there", "there"],
    );
    check("ssh worker1 ssh controlplane hostname", &["controlplane"]);
    check("ssh worker1 \"journalctl -u kubelet --no-pager | head -1\" | grep -c 'worker1 kubelet\\['", &["1"]);
    check("ssh worker1 'crictl ps --name kube-proxy -q' | wc -l", &["1"]);
    check(
        "ssh worker1 'exit 3'; echo $?; ssh nowhere true; echo $?",
        &["3", "ssh: Could not resolve hostname nowhere: Name or service not known", "255"],
    );
}

/// Damages a file, so that the kubelet fails, and repairs it.
fn check_repair(page: &mut Page, damage: &str, repair: &str, log: &str) {
    page.lines_of(0, &format!("ssh worker1 \"{damage}; systemctl daemon-reload; systemctl restart kubelet\""));
    page.wait(70 * SECOND);
    assert_eq!(page.lines_of(0, READY), ["Unknown"], "{damage}");
    let found = page.lines_of(0, &format!("ssh worker1 \"journalctl -u kubelet | grep -cF '{log}'\""));
    assert_ne!(found, ["0"], "{log}");
    page.lines_of(0, &format!("ssh worker1 \"{repair}; systemctl daemon-reload; systemctl restart kubelet\""));
    page.wait(20 * SECOND);
    assert_eq!(page.lines_of(0, READY), ["True"], "{repair}");
}

#[test]
fn a_kubelet_starts_only_with_valid_files() {
    let (mut page, config) = (cluster(), "/var/lib/kubelet/config.yaml");
    check_repair(
        &mut page,
        &format!("sed -i s/ca.crt/lost.crt/ {config}"),
        &format!("sed -i s/lost.crt/ca.crt/ {config}"),
        "unable to load client CA file /etc/kubernetes/pki/lost.crt: open /etc/kubernetes/pki/lost.crt: no such file",
    );
    check_repair(
        &mut page,
        "sed -i s/:6443/:6553/ /etc/kubernetes/kubelet.conf",
        "sed -i s/:6553/:6443/ /etc/kubernetes/kubelet.conf",
        "dial tcp 172.18.0.10:6553: connect: connection refused",
    );
    let client = "/var/lib/kubelet/pki/kubelet-client-current.pem";
    check_repair(
        &mut page,
        &format!("mv {client} /root/"),
        &format!("mv /root/kubelet-client-current.pem {client}"),
        "unable to load bootstrap kubeconfig: stat /etc/kubernetes/bootstrap-kubelet.conf: no such file or directory",
    );
    let unit = "/lib/systemd/system/kubelet.service.d/10-kubeadm.conf";
    check_repair(
        &mut page,
        &format!("sed -i 's#=/usr/bin/kubelet#=/usr/local/bin/kubelet#' {unit}"),
        &format!("sed -i s#local/bin#bin# {unit}"),
        "Failed at step EXEC spawning /usr/local/bin/kubelet",
    );
}

#[test]
fn a_kubelet_has_client_and_serving_certificates() {
    let mut page = cluster();
    let mut check = |line: &str, expected: &[&str]| assert_eq!(page.lines_of(0, line), expected, "{line}");
    let folder = "/var/lib/kubelet/pki";
    check(
        &format!("ssh worker1 ls {folder} | sed 's/20[0-9-]*/DATE/'"),
        &["kubelet-client-DATE.pem", "kubelet-client-current.pem", "kubelet.crt", "kubelet.key"],
    );
    let shown = "openssl x509 -noout -subject -issuer -in";
    check(
        &format!("ssh worker1 {shown} {folder}/kubelet-client-current.pem"),
        &["subject=O=system:nodes, CN=system:node:worker1", "issuer=CN=kubernetes"],
    );
    check(
        &format!("{shown} {folder}/kubelet.crt | sed 's/[0-9]*$//'"),
        &["subject=CN=controlplane@", "issuer=CN=controlplane-ca@"],
    );
    check(
        "kubectl --kubeconfig /etc/kubernetes/kubelet.conf auth whoami -o jsonpath='{.status.userInfo.username}{\"\\n\"}'",
        &["system:node:controlplane"],
    );
}

#[test]
fn crictl_works_without_a_kubelet() {
    let mut page = cluster();
    page.lines_of(0, "ssh worker1 systemctl stop kubelet");
    let id = page.lines_of(0, "ssh worker1 crictl ps -q --name kube-proxy").concat();
    let mut check = |line: &str, expected: &[&str]| assert_eq!(page.lines_of(0, line), expected, "{line}");
    check(&format!("ssh worker1 crictl stop {id}"), &[&id]);
    check("ssh worker1 'crictl ps -q --name kube-proxy; crictl ps -a -q --name kube-proxy'", &[&id]);
    check(&format!("ssh worker1 'crictl rm {id}; crictl ps -a -q --name kube-proxy'"), &[&id]);
    let pod = "$(crictl pods -q --name web | head -1)";
    check(
        &format!("ssh worker1 'pod={pod}; crictl stopp $pod | wc -l; crictl pods -s NotReady -q | wc -l'"),
        &["1", "1"],
    );
    check(
        "ssh worker1 'crictl rmp $(crictl pods -s NotReady -q) | wc -l; crictl pods -s NotReady -q | wc -l'",
        &["1", "0"],
    );
    page.lines_of(0, "ssh worker1 systemctl start kubelet");
    page.wait(20 * SECOND);
    let mut check = |line: &str, expected: &[&str]| assert_eq!(page.lines_of(0, line), expected, "{line}");
    check("ssh worker1 crictl ps -q --name kube-proxy | wc -l", &["1"]);
    check("kubectl get deployment web -o jsonpath='{.status.readyReplicas}{\"\\n\"}'", &["3"]);
}

#[test]
fn a_full_disk_removes_unused_images() {
    let mut page = cluster();
    let count = "ssh worker1 crictl images | grep -c redis";
    page.lines_of(0, "ssh worker1 crictl pull redis");
    assert_eq!(page.lines_of(0, count), ["1"]);
    page.lines_of(0, "ssh worker1 dd if=/dev/zero of=/full bs=1M count=82000");
    page.wait(30 * SECOND);
    assert_eq!(page.lines_of(0, count), ["0"]);
    assert_eq!(page.lines_of(0, "ssh worker1 crictl images | grep -c kube-proxy"), ["1"]);
}

/// Edits a file on another machine with `vi`, which uses the local terminal.
fn check_vi(page: &mut Page, command: &str, read: &str) {
    let keys = |page: &mut Page, keys: &str| {
        page.give(Input::Keys { terminal: TerminalId(0), keys: keys.into() });
        page.wait(SECOND);
    };
    let takes_keys = |page: &Page| page.driver.world().prompts().iter().any(|prompt| prompt.takes_keys);
    page.submit(0, command);
    page.wait(SECOND);
    // The remote shell reads lines, but its editor reads keys.
    page.submit(0, "vi /tmp/note");
    page.wait(SECOND);
    assert!(takes_keys(page), "{command}");
    page.give(Input::Resize { terminal: TerminalId(0), rows: 7, columns: 40 });
    page.wait(SECOND);
    let from = page.printed[0].len();
    keys(page, "ione two\x1b");
    keys(page, "0dwx\x0c");
    let drawn = page.printed[0][from..].to_owned();
    assert!(drawn.contains("\x1b[7;"), "{command}: the last of seven rows in {drawn:?}");
    assert!(!drawn.contains("\x1b[24;"), "{command}: {drawn:?}");
    assert!(drawn.contains("\x1b[?8450h"), "{command}: the editor reports unsaved text in {drawn:?}");
    keys(page, ":wq\n");
    assert!(!takes_keys(page), "{command}");
    page.submit(0, "exit");
    page.wait(SECOND);
    assert_eq!(page.lines_of(0, read), ["wo"], "{command}");
}

#[test]
fn an_editor_over_ssh_receives_keys_and_the_screen_size() {
    let mut page = cluster();
    check_vi(&mut page, "ssh worker1", "ssh worker1 cat /tmp/note");
    page.lines_of(0, "kubectl run box --image=busybox -- sleep 1d; kubectl wait --for=condition=Ready pod/box");
    check_vi(&mut page, "kubectl exec -it box -- sh", "kubectl exec box -- cat /tmp/note");
    // A broken connection restores the local terminal.
    page.submit(0, "kubectl exec -it box -- vi /tmp/note");
    page.wait(SECOND);
    page.give(Input::Interrupt { terminal: TerminalId(0) });
    assert_eq!(page.lines_of(0, "echo here"), ["here"]);
}
