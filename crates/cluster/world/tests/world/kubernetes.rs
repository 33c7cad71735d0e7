//! A world with Kubernetes, controlled through the protocol like the page does.

use calendar::micros::SECOND;
use driver::{Driver, KubernetesSupport};
use protocol::{
    Fault, FromWorld, Input, KubernetesNews, LabSetup, Logged, NodeView, Nodes, Part, Power, Preparation, Session,
    Setup, TerminalId, ToWorld,
};
use world::{Kubernetes, World};

/// A driver and its reports on Kubernetes.
struct Page {
    driver: Driver,
    said: Vec<FromWorld>,
    log: Vec<Logged>,
}

impl Page {
    fn open(session: Session) -> Self {
        let mut said = Vec::new();
        let driver = Driver::open(session, &machine::maker(), Some(KubernetesSupport::kubeadm()), &mut said);
        Self { driver, said, log: Vec::new() }
    }

    fn say(&mut self, message: ToWorld) {
        self.driver.handle(message, &mut self.said);
    }

    /// Lets `time` pass, in steps of `stride`.
    fn pass(&mut self, time: u64, stride: u64) {
        let until = self.driver.world().now() + time;
        while self.driver.world().now() < until {
            self.driver.pump(stride, &mut || true, &mut self.said);
        }
        self.log.extend(self.said.iter().filter_map(|message| match message {
            FromWorld::Logged(logged) => Some(logged.clone()),
            _ => None,
        }));
    }

    /// The combined reports on Kubernetes since the last call.
    fn take_news(&mut self) -> KubernetesNews {
        let mut all = KubernetesNews::default();
        for message in self.said.drain(..) {
            if let FromWorld::Kubernetes(news) = message {
                all.components.extend(news.components);
                all.nodes.extend(news.nodes);
                all.pods.extend(news.pods);
                all.gone.extend(news.gone);
            }
        }
        all
    }

    fn session(&self) -> Session {
        Session { log: self.log.clone(), now: self.driver.world().now(), ..fresh() }
    }
}

fn fresh() -> Session {
    Session::fresh(7, Setup::Kubernetes(Nodes::FEW))
}

#[test]
fn a_driver_without_kubernetes_refuses_its_sessions() {
    let mut said = Vec::new();
    let driver = Driver::open(fresh(), &machine::maker(), None, &mut said);
    let refused =
        said.iter().any(|m| matches!(m, FromWorld::SessionRefused { reason } if reason.contains("Kubernetes")));
    assert!(refused, "{said:?}");
    assert_eq!(driver.world().members().len(), 3, "the default world has begun instead");
}

#[test]
fn components_start_and_their_nodes_become_ready() {
    let mut page = Page::open(fresh());
    page.pass(60 * SECOND, 100_000);
    let news = page.take_news();
    let names: Vec<Part> = news.components.iter().map(|component| component.part.clone()).collect();
    for name in
        ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet controlplane", "kubelet worker2"]
    {
        assert!(names.contains(&name.into()), "{name} of {names:?}");
    }
    for name in ["controlplane", "worker1", "worker2"] {
        let last = news.nodes.iter().rfind(|node| node.name == name).map(NodeView::status);
        assert_eq!(last.as_deref(), Some("Ready"), "{name}");
    }
}

#[test]
fn a_fault_only_reports_the_affected_component() {
    let mut page = Page::open(fresh());
    page.pass(5 * SECOND, 100_000);
    page.take_news();
    for (fault, power, cut_off) in [
        (Fault::Kill, Power::Stopped, false),
        (Fault::Restart, Power::Running, false),
        (Fault::Pause, Power::Paused, false),
        (Fault::Resume, Power::Running, false),
        (Fault::CutOff, Power::Running, true),
        (Fault::Reconnect, Power::Running, false),
    ] {
        page.say(ToWorld::Input(Input::Fault { component: "kube-scheduler".into(), fault }));
        page.pass(100_000, 20_000);
        let told = page.take_news().components;
        let told: Vec<_> = told.iter().map(|of| (of.part.clone(), of.power, of.cut_off)).collect();
        assert_eq!(told, [(Part::from("kube-scheduler"), power, cut_off)], "{fault:?}");
    }
}

#[test]
fn components_and_nodes_have_panels() {
    let mut page = Page::open(fresh());
    page.pass(30 * SECOND, 100_000);
    for (part, fact) in [("kube-apiserver", "Process"), ("node worker1", "Status")] {
        page.say(ToWorld::Inspect(Some(part.into())));
        page.pass(50_000, 20_000);
        let told = page.said.iter().rev().find_map(|message| match message {
            FromWorld::Frame(frame) => frame.details.clone(),
            _ => None,
        });
        let details = told.unwrap_or_else(|| panic!("{part} tells nothing"));
        assert_eq!(details.component, Part::from(part));
        assert!(details.facts.iter().any(|of| of.name == fact), "{details:?}");
    }
}

#[test]
fn a_restarted_controller_manager_waits_for_its_lease() {
    let mut page = Page::open(fresh());
    page.pass(30 * SECOND, 100_000);
    page.take_news();

    for fault in [Fault::Kill, Fault::Restart] {
        page.say(ToWorld::Input(Input::Fault { component: "kube-controller-manager".into(), fault }));
        page.pass(SECOND, 100_000);
    }
    let election = |page: &mut Page| page.take_news().components.last().map(|view| view.election);
    assert_eq!(election(&mut page), Some(Some(protocol::Election::Waits)));

    page.pass(30 * SECOND, 100_000);
    assert_eq!(election(&mut page), Some(None));
}

/// Presses a button, and returns the component's state after each of several seconds.
fn powers(page: &mut Page, component: &str, fault: Option<Fault>, seconds: &[u64]) -> Vec<Power> {
    if let Some(fault) = fault {
        page.say(ToWorld::Input(Input::Fault { component: component.into(), fault }));
    }
    let mut last = Power::Running;
    let mut at = 0;
    let mut found = Vec::new();
    for second in seconds {
        page.pass((second - at) * SECOND, 100_000);
        at = *second;
        let told = page.take_news().components;
        last = told.iter().rfind(|of| of.part == Part::from(component)).map_or(last, |of| of.power);
        found.push(last);
    }
    found
}

/// The output of a command at a terminal of the control plane.
fn output(page: &mut Page, line: &str) -> String {
    let text = format!("rm -f /tmp/code; {{ {line}\n}} >/tmp/said 2>&1; echo $? >/tmp/code\n");
    page.say(ToWorld::Input(Input::Submit { terminal: TerminalId(1), text }));
    page.pass(SECOND / 10, 100_000);
    let read = |page: &Page, path: &str| page.driver.world().machine().read(path);
    for _ in 0..1_000 {
        if read(page, "/tmp/code").is_some() {
            break;
        }
        page.pass(SECOND / 10, 100_000);
    }
    String::from_utf8_lossy(&read(page, "/tmp/said").unwrap_or_default()).into_owned()
}

#[test]
fn the_kubelet_restarts_a_killed_component_with_a_back_off() {
    let mut page = Page::open(fresh());
    page.pass(20 * SECOND, 100_000);
    page.take_news();
    let name = "kube-scheduler";
    assert_eq!(powers(&mut page, name, Some(Fault::Kill), &[3]), [Power::Running], "at once at first");
    let pause = powers(&mut page, name, Some(Fault::Kill), &[1, 8, 20]);
    assert_eq!(pause, [Power::Stopped, Power::Stopped, Power::Running], "after ten seconds then");
    let restarts = output(&mut page, "kubectl get pod -n kube-system kube-scheduler-controlplane --no-headers");
    assert_eq!(restarts.split_whitespace().nth(3), Some("2"), "{restarts}");
}

#[test]
fn a_killed_component_is_not_restarted_without_a_kubelet() {
    let mut page = Page::open(fresh());
    page.pass(20 * SECOND, 100_000);
    powers(&mut page, "kubelet controlplane", Some(Fault::Stop), &[1]);
    let dead = powers(&mut page, "kube-scheduler", Some(Fault::Kill), &[1, 60]);
    assert_eq!(dead, [Power::Stopped; 2]);
    page.say(ToWorld::Input(Input::Fault { component: "kubelet controlplane".into(), fault: Fault::Restart }));
    page.pass(5 * SECOND, 100_000);
    let told = page.take_news().components;
    let scheduler = told.iter().rfind(|of| of.part == Part::from("kube-scheduler")).map(|of| of.power);
    assert_eq!(scheduler, Some(Power::Running), "the kubelet finds it dead when it comes back");
}

#[test]
fn the_status_of_a_static_pod_is_updated_after_an_outage() {
    let mut page = Page::open(fresh());
    page.pass(20 * SECOND, 100_000);
    let presses = [
        ("kubelet controlplane", Fault::Stop),
        ("kube-apiserver", Fault::Pause),
        ("kube-scheduler", Fault::Kill),
        ("kubelet controlplane", Fault::Restart),
        ("kube-apiserver", Fault::Resume),
    ];
    for (component, fault) in presses {
        powers(&mut page, component, Some(fault), &[5]);
    }
    page.pass(30 * SECOND, 100_000);
    let pod = output(&mut page, "kubectl get pod -n kube-system kube-scheduler-controlplane --no-headers");
    assert_eq!(pod.split_whitespace().skip(1).take(3).collect::<Vec<_>>(), ["1/1", "Running", "1"], "{pod}");
}

#[test]
fn systemd_restarts_a_killed_kubelet_but_not_a_stopped_one() {
    let mut page = Page::open(fresh());
    page.pass(20 * SECOND, 100_000);
    page.take_news();
    let name = "kubelet worker1";
    let killed = powers(&mut page, name, Some(Fault::Kill), &[1, 9, 11]);
    assert_eq!(killed, [Power::Stopped, Power::Stopped, Power::Running]);
    assert_eq!(powers(&mut page, name, Some(Fault::Stop), &[1, 60]), [Power::Stopped; 2]);
    assert_eq!(powers(&mut page, name, Some(Fault::Restart), &[1]), [Power::Running]);
}

#[test]
fn a_component_only_runs_while_its_manifest_exists() {
    let mut page = Page::open(fresh());
    page.pass(20 * SECOND, 100_000);
    page.take_news();
    let name = "kube-scheduler";
    output(&mut page, "mv /etc/kubernetes/manifests/kube-scheduler.yaml /root/");
    assert_eq!(powers(&mut page, name, None, &[5]), [Power::Stopped]);
    let gone = output(&mut page, "kubectl get pod -n kube-system kube-scheduler-controlplane");
    assert!(gone.contains("NotFound"), "{gone}");
    output(&mut page, "mv /root/kube-scheduler.yaml /etc/kubernetes/manifests/");
    powers(&mut page, name, None, &[5]);
    let back = output(&mut page, "kubectl get pod -n kube-system kube-scheduler-controlplane --no-headers");
    assert_eq!(back.split_whitespace().nth(2), Some("Running"), "{back}");
}

#[test]
fn an_invalid_flag_is_reported_in_the_log_of_the_component() {
    let mut page = Page::open(fresh());
    page.pass(20 * SECOND, 100_000);
    output(&mut page, "sed -i 's/--leader-elect=/--leader-elekt=/' /etc/kubernetes/manifests/kube-scheduler.yaml");
    page.pass(22 * SECOND, 100_000);
    let pod = output(&mut page, "kubectl get pod -n kube-system kube-scheduler-controlplane --no-headers");
    let state = pod.split_whitespace().nth(2).unwrap_or_default();
    assert!(["Error", "CrashLoopBackOff"].contains(&state), "{pod}");
    let log = output(&mut page, "kubectl logs -n kube-system kube-scheduler-controlplane");
    assert!(log.contains("unknown flag: --leader-elekt"), "{log}");
    output(&mut page, "sed -i 's/--leader-elekt=/--leader-elect=/' /etc/kubernetes/manifests/kube-scheduler.yaml");
    page.pass(15 * SECOND, 100_000);
    let pod = output(&mut page, "kubectl get pod -n kube-system kube-scheduler-controlplane --no-headers");
    assert_eq!(pod.split_whitespace().nth(2), Some("Running"), "{pod}");
    let log = output(&mut page, "kubectl logs -n kube-system kube-scheduler-controlplane");
    assert!(log.contains("attempting to acquire leader lease kube-system/kube-scheduler..."), "{log}");
}

#[test]
fn an_api_server_recovers_once_its_etcd_address_is_correct() {
    let mut page = Page::open(fresh());
    page.pass(20 * SECOND, 100_000);
    page.take_news();
    output(&mut page, "sed -i 's/127.0.0.1:2379/127.0.0.1:2378/' /etc/kubernetes/manifests/kube-apiserver.yaml");
    let states = powers(&mut page, "kube-apiserver", None, &[10, 24]);
    assert_eq!(states, [Power::Running, Power::Running], "it tries for twenty seconds, and is started again at once");
    let refused = output(&mut page, "kubectl get nodes");
    assert!(!refused.contains("Ready"), "{refused}");
    output(&mut page, "sed -i 's/127.0.0.1:2378/127.0.0.1:2379/' /etc/kubernetes/manifests/kube-apiserver.yaml");
    page.pass(40 * SECOND, 100_000);
    let nodes = output(&mut page, "kubectl get nodes");
    assert!(nodes.contains("Ready"), "{nodes}");
}

#[test]
fn etcd_as_a_static_pod_keeps_its_data() {
    let mut page = Page::open(fresh());
    page.pass(20 * SECOND, 100_000);
    output(&mut page, "kubectl create configmap kept --from-literal=a=b");
    output(&mut page, "mv /etc/kubernetes/manifests/etcd.yaml /root/");
    page.pass(5 * SECOND, 100_000);
    let member = |page: &Page| page.driver.world().members()[0].power;
    assert_eq!(member(&page), Power::Stopped);
    output(&mut page, "mv /root/etcd.yaml /etc/kubernetes/manifests/");
    page.pass(20 * SECOND, 100_000);
    assert_eq!(member(&page), Power::Running);
    page.say(ToWorld::Input(Input::Fault { component: "controlplane".into(), fault: Fault::Kill }));
    page.pass(30 * SECOND, 100_000);
    assert_eq!(member(&page), Power::Running, "the kubelet has started it again");
    let kept = output(&mut page, "kubectl get configmap kept -o jsonpath='{.data.a}'");
    assert_eq!(kept, "b");
}

#[test]
fn tools_on_a_node_reach_its_services() {
    let mut page = Page::open(fresh());
    page.pass(20 * SECOND, 100_000);
    page.take_news();
    assert!(output(&mut page, "systemctl status kubelet").contains("Active: active (running) since"));
    let journal = output(&mut page, "journalctl -u kubelet");
    assert!(journal.contains("controlplane kubelet[") && journal.contains("Successfully registered node"), "{journal}");
    let containers = output(&mut page, "crictl ps");
    let row =
        containers.lines().find(|line| line.contains("kube-scheduler-controlplane")).unwrap_or_default().to_owned();
    assert!(row.contains("Running") && row.ends_with("kube-system"), "{containers}");
    let id = row.split_whitespace().next().unwrap_or_default();
    let log = output(&mut page, &format!("crictl logs {id}"));
    assert!(log.contains("successfully acquired lease kube-system/kube-scheduler"), "{log}");
    output(&mut page, "systemctl stop kubelet");
    assert_eq!(output(&mut page, "systemctl is-active kubelet"), "inactive\n");
    assert_eq!(powers(&mut page, "kubelet controlplane", None, &[30]), [Power::Stopped]);
    output(&mut page, "systemctl start kubelet");
    assert_eq!(powers(&mut page, "kubelet controlplane", None, &[1]), [Power::Running]);
}

#[test]
fn containers_survive_a_stopped_runtime() {
    let mut page = Page::open(fresh());
    page.pass(20 * SECOND, 100_000);
    output(&mut page, "systemctl stop containerd");
    let refused = output(&mut page, "crictl ps");
    assert!(refused.contains("connect: connection refused"), "{refused}");
    page.pass(60 * SECOND, 100_000);
    let node = output(&mut page, "kubectl get node controlplane --no-headers");
    assert_eq!(node.split_whitespace().nth(1), Some("NotReady"), "{node}");
    let why = output(&mut page, "kubectl describe node controlplane");
    assert!(why.contains("container runtime is down"), "{why}");
    output(&mut page, "systemctl start containerd");
    page.pass(20 * SECOND, 100_000);
    let node = output(&mut page, "kubectl get node controlplane --no-headers");
    assert_eq!(node.split_whitespace().nth(1), Some("Ready"), "{node}");
}

#[test]
fn a_panel_has_the_decisions_and_the_log_of_a_process() {
    let mut page = Page::open(fresh());
    page.pass(20 * SECOND, 100_000);
    output(&mut page, "kubectl create deployment web --image=nginx");
    page.pass(5 * SECOND, 100_000);
    for (part, flag, line) in [
        ("kube-scheduler", "--leader-elect=true", "successfully acquired lease"),
        ("kube-controller-manager", "--controllers=", "ScalingReplicaSet"),
        ("kube-apiserver", "--etcd-servers=", "Serving securely on [::]:6443"),
        ("kubelet worker1", "--config=", "Successfully registered node"),
    ] {
        page.say(ToWorld::Inspect(Some(part.into())));
        page.pass(50_000, 20_000);
        let told = page.said.iter().rev().find_map(|message| match message {
            FromWorld::Frame(frame) => frame.details.clone(),
            _ => None,
        });
        let details = told.unwrap_or_else(|| panic!("{part} tells nothing"));
        assert_eq!(details.component, Part::from(part));
        assert!(details.flags.iter().any(|given| given.starts_with(flag)), "{flag} of {details:?}");
        assert!(details.lines.iter().any(|of| of.contains(line)), "{line} of {details:?}");
    }
}

#[test]
fn pumping_does_not_affect_the_trace_of_a_replay() {
    let mut page = Page::open(fresh());
    page.pass(3 * SECOND, 70_000);
    page.say(ToWorld::Input(Input::Fault { component: "kubelet worker1".into(), fault: Fault::Kill }));
    page.pass(3 * SECOND, 30_000);
    let (session, hash) = (page.session(), page.driver.world().trace_hash());
    assert_eq!(session.log.len(), 1);
    let mut again = Page::open(session.clone());
    while again.driver.world().now() < session.now {
        let mut looks = 0;
        again.driver.pump(
            10_000,
            &mut || {
                looks += 1;
                looks < 3
            },
            &mut again.said,
        );
    }
    assert_eq!((again.driver.world().now(), again.driver.world().trace_hash()), (session.now, hash));
}

#[test]
fn a_check_does_not_affect_the_cluster() {
    let mut page = Page::open(fresh());
    page.pass(5 * SECOND, 100_000);
    let mut other = Page::open(fresh());
    other.pass(5 * SECOND, 100_000);
    let verdict = driver::check(other.driver.world(), "sleep 5");
    assert!(verdict.reached, "{verdict:?}");
    for page in [&mut page, &mut other] {
        page.pass(5 * SECOND, 100_000);
    }
    assert_eq!(page.driver.world().trace_hash(), other.driver.world().trace_hash());
}

#[test]
fn scripts_in_containers_continue_in_a_check() {
    let mut page = Page::open(fresh());
    page.pass(30 * SECOND, 100_000);
    let scripts = [
        ("loop", "i=0; while true; do i=$((i+1)); echo line $i; sleep 2; done"),
        ("words", "f() { for word in a b c d e f g h; do echo $1 $word; sleep 3; done; }; f word; sleep 1000"),
        (
            "jobs",
            "trap 'echo bye' TERM; (n=0; until [ $n = 100 ]; do n=$((n+1)); echo job $n; sleep 2; done) & wait; echo end",
        ),
        ("pipe", "if true; then n=0; while sleep 2; do n=$((n+1)); date >> /log; wc -l < /log; done | cat; fi"),
    ];
    for (name, script) in scripts {
        output(&mut page, &format!("kubectl run {name} --image=busybox -- sh -c {}", quoted(script)));
    }
    page.pass(15 * SECOND, 100_000);
    let before = scripts.map(|(name, _)| output(&mut page, &format!("kubectl logs {name}")));
    let verdict = driver::check(
        page.driver.world(),
        "sleep 9; for pod in loop words jobs pipe; do kubectl logs $pod | tr '\\n' ,; done",
    );
    let here = page.driver.world().trace_hash();
    page.pass(9 * SECOND, 100_000);
    let after = scripts.map(|(name, _)| output(&mut page, &format!("kubectl logs {name} | tr '\\n' ,")));
    assert_ne!(here, page.driver.world().trace_hash());
    for ((name, _), (before, after)) in scripts.iter().zip(before.iter().zip(&after)) {
        let lines = |text: &str| text.split([',', '\n']).filter(|line| !line.is_empty()).count();
        assert!(lines(before) > 1 && lines(after) >= lines(before) + 3, "{name}: {before} and then {after}");
        // The fork has printed the same text that the original printed later, and nothing twice.
        let known: String = after.chars().take(after.len().saturating_sub(10)).collect();
        assert!(verdict.says.contains(&known), "{name}: {known} is not in {}", verdict.says);
    }
}

fn quoted(text: &str) -> String {
    format!("'{}'", text.replace('\'', "'\\''"))
}

#[test]
fn a_lab_can_start_with_a_stopped_kubelet() {
    let script = |text: &str| Preparation::Script(text.into());
    let steps = vec![
        script("until kubectl wait --for=condition=Ready node/worker1 --timeout=60s; do sleep 1; done"),
        Preparation::Servers("stop kubelet worker1".into()),
        Preparation::Servers("sleep 60".into()),
    ];
    let lab =
        LabSetup { name: "silent".into(), members: 1, kubernetes: Some(Nodes::FEW), steps, ..LabSetup::default() };
    let refused = World::of_lab(7, &lab, &machine::maker(), None);
    assert!(refused.is_err_and(|reason| reason.contains("Kubernetes")));

    let world = World::of_lab(7, &lab, &machine::maker(), Some(Kubernetes::kubeadm())).expect("it is prepared");
    let check = "kubectl get node worker1; kubectl wait --for=condition=Ready node/worker2 --timeout=1s >/dev/null";
    let verdict = driver::check(&world, check);
    assert!(verdict.reached && verdict.says.contains("NotReady"), "{verdict:?}");
    assert!(world.has_process("kubelet worker1") && !world.has_process("kubelet worker9"));
}

#[test]
fn a_cluster_that_is_switched_off_runs_nothing_and_needs_no_controller_for_a_pod() {
    let steps = vec![Preparation::SwitchedOff];
    let lab = LabSetup { name: "off".into(), members: 1, kubernetes: Some(Nodes::FEW), steps, ..LabSetup::default() };
    let look = "crictl ps -q; ls /etc/kubernetes/manifests; systemctl is-active kubelet
        ssh worker2 systemctl is-active kubelet; cd /etc/kubernetes; echo *.yaml";
    let nothing = "inactive\ninactive\n\
        coredns.yaml etcd.yaml kube-apiserver.yaml kube-controller-manager.yaml kube-proxy.yaml kube-scheduler.yaml";
    let start = "{
        cd /etc/kubernetes; mv etcd.yaml kube-apiserver.yaml kube-scheduler.yaml manifests
        systemctl start kubelet; ssh worker1 systemctl start kubelet; ssh worker2 systemctl start kubelet
        until kubectl run web --image=nginx; do sleep 1; done
        } > /dev/null
        kubectl wait --for=condition=Ready pod/web --timeout=14s
        kubectl get deployments,daemonsets -A -o name; kubectl -n kube-system get pods,leases -o name | grep manager";

    for seed in sample::seeds(3) {
        let world = World::of_lab(seed, &lab, &machine::maker(), Some(Kubernetes::kubeadm())).expect("it is prepared");

        assert_eq!(driver::check(&world, look).says, nothing, "seed {seed}");
        assert_eq!(driver::check(&world, start).says, "pod/web condition met", "seed {seed}");
    }
}

#[test]
fn a_reopened_session_reports_a_component_that_has_run_and_stopped() {
    let mut page = Page::open(fresh());
    page.pass(30 * SECOND, 100_000);
    page.say(ToWorld::Input(Input::Fault { component: "kubelet worker2".into(), fault: Fault::Stop }));
    page.pass(5 * SECOND, 100_000);

    let mut reopened = Page::open(Session { log: page.log, now: page.driver.world().now(), ..fresh() });
    reopened.pass(40 * SECOND, 100_000);
    let components = reopened.take_news().components;
    let kubelet = components.iter().find(|component| component.part == "kubelet worker2".into());
    assert_eq!(kubelet.map(|kubelet| kubelet.power), Some(Power::Stopped));
}

#[test]
fn a_rejected_edit_reopens_with_the_reason() {
    let mut page = Page::open(fresh());
    let terminal = TerminalId(0);
    let after = |page: &mut Page, input: Input| {
        page.say(ToWorld::Input(input));
        page.pass(3 * SECOND, 100_000);
        let frames = page.said.drain(..).filter_map(|message| match message {
            FromWorld::Frame(frame) => Some(frame.console),
            _ => None,
        });
        frames.flatten().map(|chunk| chunk.text).collect::<String>()
    };
    let line = |text: &str| Input::Submit { terminal, text: text.to_owned() };
    let keys = |keys: &str| Input::Keys { terminal, keys: keys.to_owned() };
    page.pass(60 * SECOND, 100_000);
    after(&mut page, line("kubectl create deployment web --image=nginx"));
    let screen = after(&mut page, line("kubectl edit deployment web"));
    assert!(screen.contains("# Please edit the object below."), "{screen}");
    let screen = after(&mut page, keys(":%s/replicas: 1$/replicas: -1/\r:wq\r"));
    let reason = "# deployments.apps \"web\" was not valid:";
    assert!(screen.contains(reason) && screen.contains("# * spec.replicas: "), "{screen}");
    let end = after(&mut page, keys(":%s/replicas: -1/replicas: 2/\r:wq\r"));
    assert!(end.ends_with("deployment.apps/web edited\n"), "{end}");
    let session = page.session();
    let until = session.now;
    let mut again = Page::open(session);
    while again.driver.world().now() < until {
        again.driver.pump(100_000, &mut || true, &mut again.said);
    }
    assert_eq!(again.driver.world().trace_hash(), page.driver.world().trace_hash());
}

#[test]
fn the_page_learns_what_becomes_of_a_container_of_podman() {
    let mut page = Page::open(fresh());
    page.pass(60 * SECOND, 100_000);

    for (line, expected) in
        [("docker run -d --name web nginx", &[true][..]), ("docker kill web", &[false]), ("docker rm web", &[])]
    {
        let input = Input::Submit { terminal: TerminalId(0), text: line.to_owned() };
        page.say(ToWorld::Input(input));
        page.pass(5 * SECOND, 100_000);

        let latest = page.said.iter().rev().find_map(|message| match message {
            FromWorld::Kubernetes(news) => Some(&news.containers),
            _ => None,
        });
        let running: Vec<bool> = latest.unwrap().iter().map(|container| container.is_running).collect();
        assert_eq!(running, expected, "{line}");
    }
}
