//! "Why?" explains what it has observed, and checks the changes that it blames.

use crate::stored::Page;
use crate::why::{ask, lacks};
use calendar::micros::SECOND;
use machine_api::why::Question;
use protocol::objects::Packed;
use protocol::{CommandState, FromWorld, Input, Nodes, Session, Setup, Subject, TerminalId, ToWorld, help};
use why::Origin;
use world::{Kubernetes, World};

const TERMINAL: TerminalId = TerminalId(0);
const CONFIRMED: &str = "without this change, the fault is gone";
const REQUEST: &str = "kubectl exec tool -- wget -q -T 3 -O- http://cafe";

const CAFE: &str = "
apiVersion: apps/v1
kind: Deployment
metadata: {name: cafe}
spec:
  selector: {matchLabels: {app: cafe}}
  template:
    metadata: {labels: {app: cafe}}
    spec: {nodeName: worker1, containers: [{name: nginx, image: nginx}]}
---
apiVersion: v1
kind: Service
metadata: {name: cafe}
spec: {selector: {app: cafe}, ports: [{port: 80}]}
---
apiVersion: v1
kind: Pod
metadata: {name: tool, labels: {run: tool}}
spec: {nodeName: worker2, containers: [{name: tool, image: busybox, command: [sleep, '3600']}]}
";

/// A cluster in which the objects of a manifest have started.
pub fn application(nodes: Nodes, manifest: &str) -> World {
    let mut world = World::at_work(7, nodes, &machine::maker(), Kubernetes::kubeadm()).expect("it starts");
    ask(&mut world, &format!("kubectl apply -f - <<'END'\n{manifest}\nEND\nsleep 20"));
    world
}

/// Types a line, and waits for its end. Returns the time of the input, and the exit code.
pub fn enter(world: &mut World, line: &str) -> (u64, i32) {
    let typed_at = world.now();
    world.apply(&Input::Submit { terminal: TERMINAL, text: line.into() });

    while world.now() < typed_at + 200 * SECOND {
        world.run_until(world.now() + SECOND / 2);
        world.take_console(usize::MAX);

        if let Some(CommandState::Ended { code, .. }) = world.commands().last().map(|command| command.state) {
            return (typed_at, code);
        }
    }

    world.apply(&Input::Interrupt { terminal: TERMINAL });
    world.run_until(world.now() + SECOND);
    (typed_at, 130)
}

fn apply(manifest: &str) -> String {
    format!("echo '{manifest}' | kubectl apply -f -")
}

/// Types lines in a fork, and checks the answer of a plain `why`.
#[track_caller]
fn check(prepared: &World, lines: &[&str], expected: &str) -> (World, String) {
    let mut world = prepared.fork();
    for line in lines {
        enter(&mut world, line);
    }

    let answers = world.investigate(&Question::Cluster).expect("the question is valid");
    let lines =
        answers.iter().flat_map(|why| std::iter::once(&why.question).chain(why.steps.iter().map(|it| &it.text)));
    let answer = lines.map(String::as_str).collect::<Vec<_>>().join("\n");

    println!("{answer}\n");
    assert_eq!(lacks(&answer, expected), None);
    (world, answer)
}

fn mount(volume: &str) -> String {
    let container = r#"{"name": "nginx", "volumeMounts": [{"name": "site", "mountPath": "/usr/share/nginx/html"}]}"#;
    let spec = format!(r#"{{"containers": [{container}], "volumes": [{{"name": "site", {volume}}}]}}"#);
    format!(r#"kubectl patch deployment cafe -p '{{"spec": {{"template": {{"spec": {spec}}}}}}}'; sleep 10"#)
}

#[test]
fn a_failed_request_is_explained_from_its_recorded_way() {
    let cafe = &application(Nodes::FEW, CAFE);
    let policy = apply(
        "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: only-web}, \
         spec: {podSelector: {}, policyTypes: [Egress], egress: [{ports: [{port: 80}]}]}}",
    );
    let udp = r#"kubectl patch service cafe --type=json -p '[{"op":"replace","path":"/spec/ports/0/protocol","value":"UDP"}]'"#;
    let resolver =
        "ssh worker2 'sed -i s/10.96.0.10/10.96.0.53/ /var/lib/kubelet/config.yaml; systemctl restart kubelet'";
    let visitor = "kubectl run visitor --rm -i --restart=Never --image=busybox \
                   --overrides='{\"spec\": {\"nodeName\": \"worker2\"}}' -- wget -T 3 http://cafe";
    let empty = mount(r#""emptyDir": {}"#);

    let cases: [(&[&str], &str); 4] = [
        (&[&policy, "sleep 2", REQUEST], "not look up cafe|UDP port 53|created the NetworkPolicy only-web"),
        (&[udp, "sleep 2", REQUEST], "to cafe:80 fail|has the protocol UDP|from TCP to UDP"),
        (&[resolver, visitor], "10.96.0.53|clusterDNS|/var/lib/kubelet/config.yaml on worker2"),
        (&[&empty, REQUEST], "status 403|hides the files|emptyDir|volumeMounts"),
    ];
    for (lines, expected) in cases {
        let (_, answer) = check(cafe, lines, &format!("{expected}|{CONFIRMED}"));
        assert!(!answer.contains("has checked"));
    }

    let fill = "mkdir /site; echo hello > /site/index.html";
    let host_path = mount(r#""hostPath": {"path": "/site"}"#);
    check(cafe, &[fill, &host_path, REQUEST], "status 403|files are on controlplane, but the pod runs on worker1");
}

#[test]
fn a_removed_file_stays_the_cause_if_another_one_takes_its_name() {
    let cafe = &application(Nodes::FEW, CAFE);
    let removal = "ssh worker1 'rm /var/lib/kubelet/config.yaml; systemctl restart kubelet'";
    let comment = r"ssh worker1 'echo \# later >> /var/lib/kubelet/config.yaml'";

    let (_, answer) = check(cafe, &[removal, comment, "sleep 60"], removal);
    assert!(!answer.contains("replaced") && !answer.contains(CONFIRMED));
}

#[test]
fn a_request_that_works_by_now_is_no_fault() {
    let cafe = &application(Nodes::FEW, CAFE);
    let scale = |replicas| format!("kubectl scale deployment cafe --replicas={replicas}; sleep 10");

    let (_, answer) = check(cafe, &[&scale(0), REQUEST, &scale(1)], "has checked");
    assert!(!answer.contains("Why did"));
}

#[test]
fn the_mistake_of_a_client_is_never_followed_by_no_fault() {
    let cafe = &application(Nodes::FEW, CAFE);
    let loopback = "kubectl exec tool -- wget -q -T 2 -O- http://localhost";

    let (_, answer) = check(cafe, &[loopback, "kubectl get pods"], "it reported|wget: |refused");
    assert!(!answer.contains("has checked"));
    check(cafe, &[loopback, REQUEST], "has checked");

    let (mut world, answer) = check(cafe, &["curl http://cafe"], "Only pods can resolve|cluster IP|no address");
    assert!(!answer.contains("has checked"));
    for question in ["why service/cafe", "why http://cafe"] {
        assert_eq!(lacks(&ask(&mut world, question), "Why did `curl|Only pods can resolve"), None);
    }
    assert_eq!(lacks(&ask(&mut world, "why pod/tool"), "has checked"), None);
}

#[test]
fn the_log_line_about_a_taken_port_is_quoted_instead_of_the_last_one() {
    let cafe = &application(Nodes::FEW, CAFE);
    for image in ["nginx", "httpd", "redis"] {
        let containers = format!("[{{name: a, image: {image}}}, {{name: b, image: {image}}}]");
        let pod = apply(&format!(
            "{{apiVersion: v1, kind: Pod, metadata: {{name: two}}, spec: {{containers: {containers}}}}}"
        ));
        check(cafe, &[&pod, "sleep 20"], "exits with code 1|Address already in use|share one address");
    }
}

#[test]
fn a_line_in_the_shell_of_a_pod_has_its_own_request() {
    let world = &mut application(Nodes::FEW, CAFE);
    for line in ["kubectl exec -it tool -- sh", "wget -T 3 -O- cafe:81", "wget -T 3 -O- cafe"] {
        world.apply(&Input::Submit { terminal: TERMINAL, text: line.into() });
        world.run_until(world.now() + 5 * SECOND);
    }

    let lines = world.typed_lines(0);
    let [.., wrong, right] = &lines[..] else { panic!("the lines are {lines:?}") };
    let finding = world.explain_request(wrong).unwrap_or_else(|| panic!("no finding for {wrong:?} among {lines:?}"));

    assert_eq!(finding.cause, "The Service cafe has no port 81, only 80.");
    assert_eq!((finding.why.subject.name.as_str(), finding.origin), ("cafe", Origin::Learner));
    assert_eq!(world.explain_request(right), None);
}

#[test]
fn the_refused_calls_of_a_component_are_a_cause_without_a_rule_for_it() {
    let cafe = &application(Nodes::FEW, CAFE);
    let run = "kubectl run late --image=nginx; sleep 30";

    let unbind = "kubectl delete clusterrolebinding system:kube-scheduler";
    let expected = format!("scheduler|forbidden|deleted the ClusterRoleBinding system:kube-scheduler|{CONFIRMED}");
    let (_, answer) = check(cafe, &[unbind, run], &expected);
    assert!(!answer.contains("The scheduler works"));

    let unbind = "kubectl delete clusterrolebinding system:controller:replicaset-controller";
    let scale = "kubectl scale deployment cafe --replicas=2; sleep 10";
    check(cafe, &[unbind, scale], &format!("controller manager|refuses|replicaset-controller|{CONFIRMED}"));
}

#[test]
fn a_refused_command_is_repeated_without_each_change() {
    let lines = [
        "kubectl create clusterrolebinding ana --clusterrole=view --user=ana",
        "kubectl delete clusterrolebinding ana",
        "kubectl label service cafe tier=front",
        "kubectl get pods --as ana",
    ];

    let expected = format!("No binding names `ana`|deleted the ClusterRoleBinding ana|{CONFIRMED}");
    let (_, answer) = check(&application(Nodes::FEW, CAFE), &lines, &expected);
    assert!(!answer.contains("has checked"));
}

#[test]
fn it_invents_no_fault_of_a_static_pod() {
    let cafe = &application(Nodes::FEW, CAFE);

    let moved = "sed -i 's|staticPodPath:.*|staticPodPath: /etc/kubelet.d|' /var/lib/kubelet/config.yaml";
    let expected = format!("staticPodPath is /etc/kubelet.d|with `staticPodPath: /etc/kubelet.d`|{CONFIRMED}");
    let (_, answer) = check(cafe, &[moved, "systemctl restart kubelet; sleep 40"], &expected);
    assert!(!answer.contains("removed"));

    let copy = "kubectl apply -f /etc/kubernetes/manifests/kube-scheduler.yaml; sleep 30";
    let (_, answer) = check(cafe, &[copy], "the pod kube-scheduler");
    assert!(!answer.contains("scheduler is not running"));

    let emptied = "sed -i 's|--data-dir=.*|--data-dir=/var/lib/new|' /etc/kubernetes/manifests/etcd.yaml; sleep 70";
    let (_, answer) = check(cafe, &[emptied], &format!("empty cluster|--data-dir=/var/lib/new|{CONFIRMED}"));
    assert!(!answer.contains("kube-dns"));
}

#[test]
fn an_experiment_clears_the_latest_edit_and_finds_the_change_that_no_rule_knows() {
    let cafe = &application(Nodes::FEW, CAFE);
    let script = r#"["sh", "-c", "test $MODE = open && sleep 3600"]"#;
    let worker = apply(&format!(
        "{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: worker}}, spec: {{selector: {{matchLabels: {{a: b}}}}, \
         template: {{metadata: {{labels: {{a: b}}}}, spec: {{containers: [{{name: w, image: busybox, command: {script}, \
         envFrom: [{{secretRef: {{name: mode}}}}]}}]}}}}}}}}"
    ));
    let lines = [
        "kubectl create secret generic mode --from-literal=MODE=open",
        &worker,
        r#"sleep 10; kubectl patch secret mode -p '{"stringData": {"MODE": "closed"}}'"#,
        "kubectl set env deployment/worker COLOR=red; sleep 20",
    ];

    let (_, answer) =
        check(cafe, &lines, &format!("exits with code 1|changed data.MODE of the Secret mode, with|{CONFIRMED}"));
    assert!(!answer.contains("COLOR"));
}

#[test]
fn a_policy_that_keeps_others_out_on_purpose_does_not_spoil_an_experiment() {
    let policy = |client: &str| {
        apply(&format!(
            "{{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {{name: door}}, \
             spec: {{podSelector: {{matchLabels: {{app: cafe}}}}, \
             ingress: [{{from: [{{podSelector: {{matchLabels: {{run: {client}}}}}}}]}}]}}}}"
        ))
    };
    let lines = [&policy("tool"), "sleep 2", &policy("tolo"), "sleep 2"];
    check(&application(Nodes::FEW, CAFE), &lines, &format!("No other pod|from tool to tolo|{CONFIRMED}"));
}

#[test]
fn the_first_change_on_a_node_can_be_to_the_certificate_of_its_kubelet() {
    let damage = "sed -i 2d /var/lib/kubelet/pki/kubelet-client-current.pem; systemctl restart kubelet; sleep 55";
    check(&application(Nodes::FEW, CAFE), &[damage], &format!("NotReady|kubelet-client-current.pem|{CONFIRMED}"));
}

#[test]
fn a_change_that_no_experiment_confirms_is_a_suspicion() {
    let cafe = &application(Nodes::FEW, CAFE);
    let image = |name| format!("kubectl set image deployment/cafe nginx={name}; sleep 10");

    let (world, answer) = check(cafe, &[&image("ngnix"), &image("nginz")], "to nginz|only a suspicion");
    assert!(!answer.contains(CONFIRMED));

    let subject = Subject { kind: "deploy".into(), namespace: "default".into(), name: "cafe".into() };
    let finding = world.explain_object(&subject).expect("it has a fault");
    assert_eq!(lacks(&finding.cause, "cannot get the image nginz|no such repository"), None);
    assert_eq!(finding.why.note.as_deref(), Some("images"));
}

#[test]
fn a_webhook_and_a_pod_with_a_higher_priority_are_blamed_instead_of_their_victims() {
    let cafe = &application(Nodes::FEW, CAFE);

    let webhook = apply(
        "{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: guard}, \
         webhooks: [{name: guard.example.com, sideEffects: None, admissionReviewVersions: [v1], \
         clientConfig: {service: {name: guard, namespace: default}}, \
         rules: [{apiGroups: [\"\"], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}]}",
    );
    let expected = format!("failed calling webhook|created the ValidatingWebhookConfiguration guard|{CONFIRMED}");
    check(cafe, &[&webhook, "kubectl create deployment guard --image=nginx; sleep 10"], &expected);

    let large = |name: &str, class: &str| {
        let manifest = apply(&format!(
            "{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: {name}}}, spec: {{replicas: 2, \
             selector: {{matchLabels: {{a: {name}}}}}, template: {{metadata: {{labels: {{a: {name}}}}}, \
             spec: {{priorityClassName: \"{class}\", \
             containers: [{{name: c, image: nginx, resources: {{requests: {{cpu: 3}}}}}}]}}}}}}}}"
        ));
        manifest + "; sleep 15"
    };
    let lines = ["kubectl create priorityclass urgent --value=1000", &large("batch", ""), &large("vip", "urgent")];
    check(cafe, &lines, &format!("higher priority|created the Deployment vip|{CONFIRMED}"));
}

#[test]
fn a_fault_that_a_stand_in_may_cause_is_not_yours() {
    let cafe = &application(Nodes::FEW, CAFE);
    let pod = apply(
        "{apiVersion: v1, kind: Pod, metadata: {name: app}, spec: {volumes: [{name: shared, emptyDir: {}}], \
         initContainers: [{name: prepare, image: quay.io/example/tools, volumeMounts: [{name: shared, mountPath: /shared}]}], \
         containers: [{name: app, image: busybox, command: [cat, /shared/settings], \
         volumeMounts: [{name: shared, mountPath: /shared}]}]}}",
    );

    let (_, answer) =
        check(cafe, &[&pod, "sleep 30"], "/shared/settings|quay.io/example/tools|stand-in|need not be your");
    assert!(!answer.contains("you created"));
}

#[test]
fn the_page_gets_an_answer_at_once_and_its_proof_later() {
    let mut page = Page::open(Session::fresh(7, Setup::AtWork(Nodes::FEW)));
    page.run("kubectl set image deployment/web nginx=ngnix; sleep 10");
    let (mut out, hash) = (Vec::new(), page.driver.world().trace_hash());

    let subject = Subject { kind: "Deployment".into(), namespace: "default".into(), name: "web".into() };
    page.driver.handle(ToWorld::Why(subject), &mut out);
    while page.driver.is_behind() {
        page.driver.pump(0, &mut || false, &mut out);
    }

    let answers: Vec<_> =
        out.iter().filter_map(|it| if let FromWorld::Why(why) = it { Some(why) } else { None }).collect();
    let [first, _, .., last] = answers[..] else { panic!("the answers are {answers:?}") };
    let ending = |why: &protocol::Why| why.steps.last().expect("it has steps").text.clone();

    assert_eq!(first.progress.map(|progress| progress.done), Some(0));
    assert_eq!(lacks(&ending(first), "to ngnix|suspects"), None);
    assert_eq!((last.progress, lacks(&ending(last), CONFIRMED)), (None, None));
    assert_eq!(page.driver.world().trace_hash(), hash);

    let typed = page.run("why deployment/web").join("\n");
    assert_eq!(lacks(&typed, &ending(last)), None);
}

#[test]
fn the_console_shows_the_progress_of_experiments_and_then_offers_the_note() {
    let mut page = Page::open(Session::fresh(7, Setup::AtWork(Nodes::FEW)));
    page.run("kubectl set image deployment/web nginx=ngnix; sleep 10");

    let mut out = Vec::new();
    page.driver.handle(ToWorld::Help(Packed::of(&help::Request::Tips(true))), &mut out);
    page.driver
        .handle(ToWorld::Input(Input::Submit { terminal: TERMINAL, text: "why deployment/web".into() }), &mut out);
    let link = |message: &FromWorld| {
        let FromWorld::Help(answer) = message else { return None };
        let help::Answer::Tips(found) = answer.open()? else { return None };
        found.tips.into_iter().find_map(|tip| tip.note).filter(|_| found.line.starts_with("why"))
    };
    let note = (0..10_000).find_map(|_| {
        let seen = out.len();
        page.driver.pump(SECOND / 10, &mut || false, &mut out);
        out[seen..].iter().find_map(link)
    });
    assert_eq!(note.as_deref(), Some("images"));

    let frames = out.iter().filter_map(|it| if let FromWorld::Frame(frame) = it { Some(frame) } else { None });
    let shown: String = frames.flat_map(|frame| &frame.console).map(|chunk| chunk.text.as_str()).collect();
    assert_eq!(lacks(&shown, "Testing possible causes in copies of the cluster..|\nWhy |the fault is gone"), None);
}

#[test]
fn every_note_that_an_answer_can_name_exists() {
    let folder = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../content");
    let Ok(content) = lesson::folder::read(&folder) else { panic!("the content has a mistake") };

    for slug in why::NOTES {
        assert!(content.notes.iter().any(|(_, note)| note.slug == *slug), "there is no note {slug}");
    }
}
