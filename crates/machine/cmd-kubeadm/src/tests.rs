//! Tests kubeadm's command lines with a server that only records requests.

use std::cell::Cell;
use std::rc::Rc;

use machine_api::Certificate;
use shell::{Os, Vfs};

use crate::{VERSION, pki};
use kube_client::testing::{Server, Wire};
use net::Response;
use program::Environment;
use program::Node;
use program::testing::{Nobody, Typed, environment, install, typed};
use program::transport::{Call, CallError, CallStream, Endpoint, LocalBoxFuture, Transport};

#[derive(Default)]
struct Host {
    started: Cell<bool>,
}

impl Node for Host {
    fn name(&self) -> String {
        "controlplane".into()
    }

    fn address(&self) -> String {
        "172.18.0.10".into()
    }

    fn issue(&self, certificate: &Certificate) -> (String, String) {
        certificate.short()
    }

    fn can_control(&self) -> bool {
        true
    }

    fn run_kubelet(&self, runs: bool) {
        self.started.set(runs);
    }
}

/// A network in which nothing listens on the node itself.
struct Free(Wire);

impl Transport for Free {
    fn connect(&self, command: u64, to: &Endpoint) -> LocalBoxFuture<'static, Result<(), CallError>> {
        match to.host.as_str() {
            "127.0.0.1" => Box::pin(std::future::ready(Err(CallError::Refused))),
            _ => self.0.connect(command, to),
        }
    }

    fn call(&self, call: Call) -> LocalBoxFuture<'static, Result<Response, CallError>> {
        self.0.call(call)
    }

    fn stream(&self, call: Call) -> Box<dyn CallStream> {
        self.0.stream(call)
    }
}

/// The result of a script.
struct Outcome {
    stdout: String,
    stderr: String,
    code: Option<i32>,
    host: Rc<Host>,
    os: Os,
}

/// Runs a script on a node. With `cluster`, the node has the files of a cluster.
fn run(script: &str, cluster: bool) -> Outcome {
    let (server, host) = (Rc::new(Server::default()), Rc::new(Host::default()));
    let os = Os::new(Vfs::new(1 << 20), 1);
    os.set_epoch(1_767_225_600);
    let on_node = Environment { node: Some(host.clone()), ..environment(Free(Wire(server))) };
    install(&os, program::package!(super::TOOLS), on_node);
    install(&os, program::package!(cmd_openssl::TOOLS), environment(Nobody));
    if cluster {
        let issue = |certificate: &Certificate| host.issue(certificate);
        for (path, content) in pki::all(
            &pki::Place {
                name: "controlplane",
                address: "172.18.0.10",
                endpoint: "172.18.0.10:6443",
                revision: protocol::Revision::CURRENT,
            },
            &issue,
        ) {
            let files = os.files();
            assert!(files.mkdir_all(shell::path::parent(&path)).and_then(|()| files.write(&path, content)).is_ok());
        }
    }
    assert!(os.files().mkdir_all("/root").is_ok(), "there is a home");
    let Typed { stdout, stderr, code } = typed(&os, script, 7_200_000_000);
    Outcome { stdout, stderr, code, host, os }
}

#[track_caller]
fn check(script: &str, stdout: &str, stderr: &str, code: i32) {
    let found = run(script, true);
    assert_eq!((found.stdout.as_str(), found.stderr.as_str(), found.code), (stdout, stderr, Some(code)), "{script}");
}

const HINT: &str = "To see the stack trace of this error execute with --v=5 or higher\n";

#[test]
fn version_is_printed_in_each_output_format() {
    check("kubeadm version -o short", &format!("{VERSION}\n"), "", 0);
    let script = "kubeadm version | grep -o 'GitVersion:\"[^\"]*\"'";
    check(script, &format!("GitVersion:\"{VERSION}\"\n"), "", 0);
    check("kubeadm version -o yaml | grep gitVersion", &format!("  gitVersion: {VERSION}\n"), "", 0);
    check("kubeadm version -o foo", "", &format!("error: invalid output format: foo\n{HINT}"), 1);
}

#[test]
fn tokens_can_be_created_listed_and_deleted() {
    let text = "abcdef.0123456789abcdef";
    check(&format!("kubeadm token create {text} --ttl 0"), &format!("{text}\n"), "", 0);
    let row = "abcdef.0123456789abcdef   23h       2026-01-02T00:00:00Z   authentication,signing   <none>        system:bootstrappers:kubeadm:default-node-token\n";
    let header = "TOKEN                     TTL       EXPIRES                USAGES                   DESCRIPTION   EXTRA GROUPS\n";
    let script = format!("kubeadm token create {text} > /dev/null; sleep 1; kubeadm token list");
    check(&script, &format!("{header}{row}"), "", 0);
    let script = format!("kubeadm token create {text}; kubeadm token delete abcdef; kubeadm token list");
    check(&script, &format!("{text}\nbootstrap token \"abcdef\" deleted\n"), "", 0);
    check("kubeadm token generate | grep -cE '^[a-z0-9]{6}\\.[a-z0-9]{16}$'", "1\n", "", 0);
}

#[test]
fn join_command_contains_the_hash_of_the_ca_certificate_on_the_node() {
    let found =
        run("kubeadm token create abcdef.0123456789abcdef --print-join-command; cat /etc/kubernetes/pki/ca.crt", true);
    let (command, authority) = found.stdout.split_once('\n').expect("a line and a certificate");
    let hash = cmd_openssl::pin(authority).expect("a certificate");
    let expected =
        format!("kubeadm join 172.18.0.10:6443 --token abcdef.0123456789abcdef --discovery-token-ca-cert-hash {hash} ");
    assert_eq!(command, expected);
    // The pipeline of the documentation returns the same hash.
    let script = "openssl x509 -pubkey -in /etc/kubernetes/pki/ca.crt | openssl rsa -pubin -outform der 2> /dev/null \
        | openssl dgst -sha256 -hex | sed 's/^.* /sha256:/'";
    assert_eq!(run(script, true).stdout.trim(), hash);
    let found = run("kubeadm token create --print-join-command --certificate-key c0ffee", true);
    assert!(found.stdout.ends_with(" --control-plane --certificate-key c0ffee\n"), "{}", found.stdout);
}

#[test]
fn invalid_token_commands_are_rejected() {
    let words =
        "error: the bootstrap token \"abc\" was not of the form \"\\\\A([a-z0-9]{6})\\\\.([a-z0-9]{16})\\\\z\"\n";
    check("kubeadm token create abc", "", &format!("{words}{HINT}"), 1);
    let words = "error: missing subcommand; \"token\" is not meant to be run on its own\n";
    check("kubeadm token", "", &format!("{words}{HINT}"), 1);
    let words = "error: failed to load admin kubeconfig: open /nope: no such file or directory\n";
    check("kubeadm token list --kubeconfig /nope", "", &format!("{words}{HINT}"), 1);
}

#[test]
fn kubeconfig_for_a_user_contains_a_certificate_or_a_token() {
    let script = "echo '{apiVersion: kubeadm.k8s.io/v1beta4, kind: ClusterConfiguration, controlPlaneEndpoint: \"10.0.0.1:6443\"}' > c.yaml
        kubeadm kubeconfig user --config c.yaml --client-name dev --org team --validity-period 24h > dev.conf
        grep -E 'server|current' dev.conf
        grep client-certificate-data dev.conf | sed 's/.*: //' | base64 -d | openssl x509 -noout -subject -enddate";
    let shown = "    server: https://10.0.0.1:6443\ncurrent-context: dev@kubernetes\nsubject=O=team, CN=dev\nnotAfter=Jan  2 00:00:00 2026 GMT\n";
    check(script, shown, "", 0);
    let script = "kubeadm kubeconfig user --config /dev/null --client-name dev --token abc | grep -A 1 user:";
    check(script, "    user: dev\n  name: dev@kubernetes\n--\n  user:\n    token: abc\n", "", 0);
    check("kubeadm kubeconfig user", "", &format!("error: required flag(s) \"client-name\" not set\n{HINT}"), 1);
}

#[test]
fn configuration_can_be_validated_and_migrated() {
    let old = "printf 'apiVersion: kubeadm.k8s.io/v1beta3\\nkind: ClusterConfiguration\\nkubernetesVersion: v1.36.0\\napiServer:\\n  extraArgs:\\n    v: \"4\"\\n' > old.yaml";
    let script = format!(
        "{old}; kubeadm config migrate --old-config old.yaml --new-config new.yaml; head -5 new.yaml; grep kubernetesV new.yaml; kubeadm config validate --config new.yaml"
    );
    let shown = "apiServer:\n  extraArgs:\n  - name: v\n    value: \"4\"\napiVersion: kubeadm.k8s.io/v1beta4\nkubernetesVersion: v1.36.0\nok\n";
    check(&script, shown, "", 0);
    let found = run(&format!("{old}; kubeadm config validate --config old.yaml"), true);
    assert!(found.stderr.contains("deprecated API spec: \"kubeadm.k8s.io/v1beta3\""), "{}", found.stderr);
    let found = run(
        "echo '{apiVersion: kubeadm.k8s.io/v1beta2, kind: InitConfiguration}' > c.yaml; kubeadm config validate --config c.yaml",
        true,
    );
    assert!(
        found.stderr.contains("(kind: \"InitConfiguration\"). Please use kubeadm v1.22 instead"),
        "{}",
        found.stderr
    );
    check("kubeadm config validate", "", &format!("error: the --config flag is mandatory\n{HINT}"), 1);
    let version = "echo '{apiVersion: kubeadm.k8s.io/v1beta1, kind: ClusterConfiguration}' > c.yaml";
    let found = run(&format!("{version}; kubeadm init --config c.yaml"), true);
    assert!(found.stderr.contains("uses an old API spec: \"kubeadm.k8s.io/v1beta1\""), "{}", found.stderr);
}

#[test]
fn certificates_expire_after_a_year_and_can_be_renewed() {
    let script = "kubeadm certs check-expiration | grep -E '^(apiserver|ca) '";
    let shown = "apiserver                  Jan 01, 2027 00:00 UTC   364d            ca                      no      \nca                      Dec 30, 2035 00:00 UTC   9y              no      \n";
    check(&format!("sleep 1; {script}"), shown, "", 0);
    let script = "sleep 3600; kubeadm certs renew apiserver | tail -1; kubeadm certs check-expiration | grep -E '^(apiserver|etcd-peer) '";
    let shown = "certificate for serving the Kubernetes API renewed\napiserver                  Jan 01, 2027 01:00 UTC   364d            ca                      no      \netcd-peer                  Jan 01, 2027 00:00 UTC   364d            etcd-ca                 no      \n";
    check(script, shown, "", 0);
}

#[test]
fn init_refuses_a_node_with_existing_manifests_and_etcd_data() {
    let found = run(
        "mkdir -p /etc/kubernetes/manifests /var/lib/etcd/member; touch /etc/kubernetes/manifests/etcd.yaml; kubeadm init",
        true,
    );
    let stderr = "[preflight] Some fatal errors occurred:
\t[ERROR FileAvailable--etc-kubernetes-manifests-etcd.yaml]: /etc/kubernetes/manifests/etcd.yaml already exists
\t[ERROR DirAvailable--var-lib-etcd]: /var/lib/etcd is not empty
[preflight] If you know what you are doing, you can make a check non-fatal with `--ignore-preflight-errors=...`
error: error execution phase preflight: preflight checks failed
";
    let stdout = format!("[init] Using Kubernetes version: {VERSION}\n[preflight] Running pre-flight checks\n");
    assert_eq!(found.stdout, stdout);
    assert_eq!((found.stderr, found.code), (format!("{stderr}{HINT}"), Some(1)));
    assert!(!found.host.started.get(), "no kubelet was started");
}

#[test]
fn init_with_dry_run_does_not_change_the_node() {
    let found = run("kubeadm init --dry-run", false);
    assert_eq!(found.code, Some(0), "{}", found.stderr);
    assert!(!found.host.started.get(), "no kubelet was started");
    for path in ["/etc/kubernetes/pki", "/etc/kubernetes/manifests", "/etc/kubernetes/admin.conf"] {
        assert!(!found.os.files().exists(path), "{path} was made");
    }
}

#[test]
fn phases_of_init_can_run_separately() {
    let found = run(
        "kubeadm init phase certs all && kubeadm init phase etcd local && ls /etc/kubernetes/pki /etc/kubernetes/manifests",
        false,
    );
    assert_eq!(found.code, Some(0), "{}", found.stderr);
    let listed: Vec<&str> = found.stdout.lines().filter(|line| !line.starts_with('[')).collect();
    let manifests = listed.iter().position(|line| *line == "/etc/kubernetes/manifests:").map(|at| listed[at + 1]);
    assert_eq!(manifests, Some("etcd.yaml"));
    assert!(listed.contains(&"apiserver-etcd-client.crt") && listed.contains(&"sa.pub"), "{listed:?}");
}

#[test]
fn join_requires_a_token_and_a_way_to_verify_the_cluster() {
    let words = "error: discovery: Invalid value: \"\": bootstrapToken or file must be set\n";
    check("kubeadm join", "", &format!("{words}{HINT}"), 3);
    let found = run("kubeadm join 172.18.0.10:6443 --token abcdef.0123456789abcdef", false);
    assert_eq!(found.code, Some(3));
    assert!(
        found.stderr.contains("using token-based discovery without caCertHashes can be unsafe"),
        "{}",
        found.stderr
    );
}

#[test]
fn join_fails_if_the_cluster_has_no_cluster_info() {
    let found = run(
        "kubeadm join 172.18.0.10:6443 --token abcdef.0123456789abcdef --discovery-token-unsafe-skip-ca-verification",
        false,
    );
    assert_eq!(found.code, Some(1));
    let expected = "error: error execution phase preflight: couldn't validate the identity of the API Server: failed to request the cluster-info ConfigMap: configmaps \"cluster-info\" not found\n";
    assert_eq!(found.stderr, format!("{expected}{HINT}"));
    assert!(!found.host.started.get(), "no kubelet was started");
}

#[test]
fn every_real_command_has_its_flags_or_is_a_known_omission() {
    let mut missing = Vec::new();
    for line in include_str!("../testdata/commands.txt").lines().filter(|line| !line.starts_with('#')) {
        let (path, flags) = line.split_once(": ").expect("a command and its flags");
        if crate::OMISSIONS.commands.iter().any(|omitted| path.starts_with(omitted)) {
            continue;
        }

        for flag in flags.split(' ') {
            let mut words: Vec<String> = path.split(' ').skip(1).map(str::to_owned).collect();
            words.push(format!("--{}", flag.replace('=', "=0")));
            let found = kube_client::cmdline::find(&crate::ROOT, &words);
            let is_group = found.path() == path && found.command().run.is_none();
            if !is_group && (found.command().run.is_none() || found.flags().is_err()) {
                missing.push(format!("{path} --{flag}"));
            }
        }
    }
    assert_eq!(missing, [""; 0]);
}
