//! Notices reach the learner once, and the note "What is simulated" agrees with the ledger.

mod the_note;

use protocol::{Input, Nodes, Stream, TerminalId};
use world::World;

fn cluster() -> World {
    World::at_work(1, Nodes::default(), &machine::maker(), world::Kubernetes::kubeadm()).expect("a cluster")
}

/// Types a line, and returns its output and the notices of the next seconds.
fn typed(world: &mut World, line: &str) -> (String, Vec<String>) {
    world.apply(&Input::Submit { terminal: TerminalId(0), text: line.to_owned() });
    world.run_until(world.now() + 8_000_000);
    let chunks = world.take_console(usize::MAX);
    let output = chunks.iter().filter(|chunk| chunk.stream.is_output()).map(|chunk| chunk.text.as_str()).collect();
    (output, chunks.into_iter().filter(|chunk| chunk.stream == Stream::Notice).map(|chunk| chunk.text).collect())
}

#[test]
fn each_kind_of_gap_gives_one_notice_that_is_no_output() {
    let mut world = cluster();
    for (line, subject) in [
        ("kubectl create deploy early --image=nginx; kubectl get pods -l app=early", "takes no time to start"),
        ("(exec syft)", "no program syft"),
        ("date -s now", "keep their own time"),
        ("helm template wordpress --repo https://charts.bitnami.com/bitnami", "only a few charts"),
        ("echo 'kubeReserved: {memory: 1Gi}' >> /var/lib/kubelet/config.yaml", "100Mi too high"),
        ("ssh worker1 docker run etcd", "run `etcd` with the same flags"),
        ("curl -s localhost:10249/metrics", "only reports the number of its rules"),
        (r"value=$(printf '\377')", "only UTF-8 text"),
        ("curl -so get https://raw.githubusercontent.com/helm/helm/main/scripts/get-helm-4", "Helm 4 is newer"),
        ("ssh worker2 'sed -i s/v1.../v1.99/ /etc/apt/sources.list.d/*; apt-get update'", "1.99 is newer"),
        ("source ~/.bashrc", "begins without ~/.bashrc"),
        ("shutdown +5", "cannot schedule"),
        ("kubectl -n kube-system logs kube-scheduler-controlplane", "always logs each placement"),
        ("kubectl config set-context lost --user nobody; kubectl --context lost get pods", "asks for a name"),
        ("telnet localhost 2381", "use nc"),
        ("trivy version", "no program trivy"),
        ("ssh worker1 falco", "no program falco"),
        ("du --apparent-size /tmp", "the option --apparent-size of du"),
        ("timeout 1 kube-bench", "no program kube-bench"),
        ("ssh -L 8080:localhost:80 worker1 true", "forwards no ports"),
        ("HTTPS_PROXY=http://proxy:3128 kubectl get nodes", "the variable HTTPS_PROXY"),
        ("https_proxy=http://proxy:3128 etcdctl --command-timeout 1s get a", "the variable https_proxy"),
        ("KUBECTL_APPLYSET=true kubectl apply --prune --applyset=a -f -", "no ApplySets"),
        (r"printf 'k8s\0' | jq .", "is Protobuf"),
        (
            "curl -sL https://github.com/etcd-io/etcd/releases/download/v3.2.11/etcd-v3.2.11-linux-amd64.tar.gz | tar xz; \
             etcd-v3.2.11-linux-amd64/etcdctl --version",
            "behaves like 3.3",
        ),
        ("du /var/lib/etcd", "two files of 64 MB"),
        ("crictl runp pod.json", "not simulate crictl runp"),
        ("docker kill nothing", "starts Podman"),
        ("podman compose up", "no command compose"),
        ("sysctl vm.dirty_ratio", "no setting vm.dirty_ratio"),
        ("systemctl restart systemd-resolved", "no unit systemd-resolved"),
        ("echo 'NoPivotRoot = true' >> /etc/containerd/config.toml", "the setting NoPivotRoot of containerd"),
        (
            "echo '{kind: EncryptionConfiguration, resources: [{providers: [{kms: {}}]}]}' > /etc/kubernetes/keys.yaml",
            "KMS providers",
        ),
        (
            "kubectl label --dry-run=server ns kube-system pod-security.kubernetes.io/enforce=baseline",
            "other violations",
        ),
        ("kubectl run cache --image=redis -- --databases 2", "settings of Redis: databases"),
        ("kubectl run db --image=postgres -- -c max_connections=5", "settings of PostgreSQL"),
        ("kubectl run fill --image=busybox -- sh -c 'cat /dev/zero > /f; sleep 1000'", "at most 64 MiB"),
        ("apt-get install -y docker.io", "no package docker.io"),
        ("curl -s https://falco.org/", "no copy of falco.org"),
        (r#"kubectl patch deploy web -p '{"spec":{"template":{"spec":{"hostIPC":true}}}}'"#, "the field hostIPC"),
        ("kubectl annotate deploy web cert-manager.io/issuer=own", "the annotation cert-manager.io/issuer"),
        ("kubectl run shop --image=example.org/shop:1", "the image example.org/shop:1"),
        ("kubectl annotate deploy web stand-in.kubarium/ports=80", "on its pod"),
        ("kubectl get node worker1 -o jsonpath={.status.capacity.memory}", "real ones in Ki"),
        (r"mkdir app; printf 'FROM alpine\nRUN pip install a' > app/Dockerfile; docker build app", "RUN pip install a"),
        (r"printf 'image: a/b\nprots: 1' > app/a.images; docker pull a/b", "/root/app/a.images:2: prots is not a key"),
        ("echo 'cpuManagerPolicy: static' >> /var/lib/kubelet/config.yaml", "the setting cpuManagerPolicy"),
        (
            "sed -i 's/- --leader-elect=true/- --leader-elect-retry-period=1s/' /etc/kubernetes/manifests/kube-scheduler.yaml",
            "--leader-elect-retry-period",
        ),
    ] {
        let line = format!("{{ {line}; }} > /dev/null 2>&1");
        let (output, notices) = typed(&mut world, &line);
        assert!(
            output.is_empty() && matches!(&notices[..], [one] if one.contains(subject)),
            "{line}: {output} {notices:?}"
        );
        assert_eq!(typed(&mut world, &line).1, [""; 0], "{line}");
    }
}

#[test]
fn a_quoted_byte_gives_a_notice_only_if_it_is_lost() {
    let mut world = cluster();
    assert_eq!(typed(&mut world, r"echo $'\xc3\xa9'").1, [""; 0]);
    assert!(typed(&mut world, r"echo $'\xff'").1.concat().contains("only UTF-8 text"));
}

#[test]
fn a_pod_on_the_network_of_docker_gives_a_notice() {
    let mut world = cluster();
    assert_eq!(typed(&mut world, "docker run -d --name own -p 80:80 nginx").1, [""; 0]);

    let pod = r#"kubectl run a --image=nginx --overrides '{"spec":{"hostNetwork":true,"nodeName":"controlplane"}}'"#;
    let (_, notices) = typed(&mut world, pod);
    assert!(matches!(&notices[..], [one] if one.contains("the same port")), "{notices:?}");

    assert_eq!(typed(&mut world, "docker rm -f missing own; echo $?"), ("own\n0\n".to_owned(), Vec::new()));
}

#[test]
fn a_change_under_registry_gives_a_notice_only_if_its_effect_differs() {
    let mut world = cluster();
    let etcdctl = "cd /etc/kubernetes/pki/etcd; etcdctl --cacert ca.crt --cert server.crt --key server.key";
    let put = |name: &str, version: &str| {
        let value = format!(r#"{{"apiVersion":"storage.k8s.io/{version}","metadata":{{"name":"a"}}}}"#);
        format!("put /registry/storageclasses/{name} '{value}'")
    };

    assert_eq!(typed(&mut world, &format!("{etcdctl} {}", put("a", "v1"))).1, [""; 0]);
    for (change, subject) in [
        (put("b", "v1"), "one object for each key"),
        (put("a", "v1beta1"), "current API version"),
        (put("a", "v7"), "cannot read this value"),
        ("del /registry/ipaddresses/10.96.0.10".to_owned(), "IPAddress"),
    ] {
        let (_, notices) = typed(&mut world, &format!("{etcdctl} {change}"));
        assert!(matches!(&notices[..], [one] if one.contains(subject)), "{change}: {notices:?}");
    }
}

#[test]
fn the_command_in_the_notice_of_a_stand_in_works() {
    let mut world = cluster();
    let (_, notices) = typed(&mut world, "kubectl run one --image=example.org/shop:1");
    typed(&mut world, notices[0].split_once("begin with: ").expect("it ends in a command").1);
    typed(&mut world, "kubectl run two --image=example.org/shop:2");
    let (output, _) = typed(&mut world, "kubectl exec two -- curl -s localhost:8080");
    assert!(output.contains("default/two"), "{output}");
}

#[test]
fn a_described_image_gives_no_notice_and_still_answers_in_a_fork() {
    let mut world = cluster();
    for (name, image) in [("script", "jpetazzo/color"), ("plain", "dockercoins/hasher")] {
        assert_eq!(typed(&mut world, &format!("kubectl run {name} --image={image} --port=80 --expose")).1, [""; 0]);
    }
    let (output, _) = typed(&mut world.fork(), "kubectl exec plain -- curl -s script localhost");
    assert!(output.contains("pod default/script") && output.contains("running on plain"), "{output}");
}

#[test]
fn an_empty_list_gives_no_notice_if_no_pods_will_follow() {
    let mut world = cluster();
    assert_eq!(typed(&mut world, "kubectl create deploy none --image=nginx --replicas=0; kubectl get pods").1, [""; 0]);

    typed(&mut world, "mv /etc/kubernetes/manifests/kube-controller-manager.yaml .");
    assert_eq!(typed(&mut world, "kubectl create deploy web --image=nginx; kubectl get pods").1, [""; 0]);
}

#[test]
fn a_debugging_pod_gives_a_notice_when_it_lists_processes() {
    let (_, notices) = typed(&mut cluster(), "kubectl debug node/worker1 --image=busybox -- ps");
    assert!(matches!(&notices[..], [one] if one.contains("hostPID")), "{notices:?}");
}

#[test]
fn etcd_runs_out_of_space_before_the_world_runs_out_of_memory() {
    let line = "head -c 1000000 /dev/zero > v; n=0; while etcdctl put big < v > /dev/null 2>&1; do n=$((n + 1)); done; echo $n";
    let mut world = World::new(1, &world::WorldSetup::of_members(1), &machine::maker());
    world.wait_until_settled(30_000_000);
    let (mut output, mut notices) = typed(&mut world, line);
    for _ in 0..3 {
        let (more, given) = typed(&mut world, "");
        output += &more;
        notices.extend(given);
    }
    assert!(output.trim().parse().is_ok_and(|puts: u32| (120..140).contains(&puts)), "{output}");
    assert!(matches!(&notices[..], [one] if one.contains("NOSPACE")), "{notices:?}");
}

#[test]
fn etcdctl_restores_a_snapshot_as_in_the_first_release() {
    let mut world = World::new(1, &world::WorldSetup::of_nodes(Nodes::default()), &machine::maker());
    assert!(world.wait_until_settled(30_000_000));
    typed(
        &mut world,
        "cd /etc/kubernetes/pki/etcd; etcdctl --cacert ca.crt --cert server.crt --key server.key snapshot save /tmp/s",
    );
    let (output, notices) =
        typed(&mut world, "etcdctl snapshot restore /tmp/s --data-dir /tmp/new 2> /dev/null; ls /tmp/new");
    assert!(output == "member\n" && notices[0].contains("to etcdutl"), "{output} {notices:?}");
}

#[test]
fn what_is_simulated_gives_no_notice() {
    let mut world = cluster();
    for line in [
        "kubectl create deploy shop --image=nginx:1.29 && kubectl expose deploy shop --port=80",
        "kubectl get deploy,ds,cm -n kube-system -o yaml | kubectl replace -f -",
        "for file in /etc/kubernetes/manifests/*.yaml /var/lib/kubelet/config.yaml; do echo '#' >> $file; done",
        "containerd config default > /etc/containerd/config.toml",
        "kubectl debug node/worker1 --image=busybox -- hostname",
        // The real image lacks it too.
        "kubectl exec deploy/shop -- ping web",
    ] {
        assert_eq!(typed(&mut world, line).1, [""; 0], "{line}");
    }
}
