//! The inside of each component reports what the component has done, and agrees with the tools.

use crate::stored::Page;
use calendar::micros::SECOND;
use protocol::decisions::*;
use protocol::objects::Packed;
use protocol::timeline::TimelineRequest;
use protocol::writes::{Author, Headline};
use protocol::{Fault, FromWorld, Input, Inside, KeysQuery, Nodes, Program, Session, Setup, ToWorld};

fn cluster() -> Page {
    Page::open(Session::fresh(5, Setup::Serving(Nodes::FEW)))
}

/// Opens an inside, and returns its first report.
pub fn look(page: &mut Page, component: Component, node: Option<&str>) -> Decisions {
    open(page, Target { component, instance: node.map(str::to_owned), focus: None })
}

fn open(page: &mut Page, target: Target) -> Decisions {
    let mut messages = Vec::new();
    page.driver.handle(ToWorld::Insides(Packed::of(&vec![target])), &mut messages);
    page.driver.pump(0, &mut || true, &mut messages);
    page.driver.handle(ToWorld::Insides(Packed::of(&Vec::new())), &mut messages);

    let report = messages.into_iter().find_map(|message| match message {
        FromWorld::Inside(Inside::Decisions(reports)) => reports.open()?.pop(),
        _ => None,
    });
    report.expect("a subscription is answered at once").decisions.expect("the component exists")
}

pub fn last_pass(page: &mut Page, controller: &str) -> Reconciliation {
    let manager = look(page, Component::Program(Program::ControllerManager), None);
    let Decisions::Controllers(manager) = manager else { panic!() };
    manager.loops.into_iter().find(|it| it.name == controller).and_then(|it| it.pass).expect("a pass")
}

fn stop(page: &mut Page, component: &str) {
    page.give(Input::Fault { component: component.into(), fault: Fault::Stop });
}

fn last_request(page: &mut Page, line: &str) -> ApiRequest {
    page.run(line);
    let Decisions::ApiServer(mut log) = look(page, Component::Program(Program::ApiServer), None) else { panic!() };
    log.requests.pop().expect("the request is recorded")
}

#[test]
fn a_request_records_its_role_its_mutations_its_revision_and_its_watchers() {
    let mut page = cluster();
    let request =
        last_request(&mut page, "kubectl run cart --image=nginx -o jsonpath={.metadata.resourceVersion} > rv");
    let revision = page.lines_of(0, "cat rv; echo")[0].parse().expect("a number");

    assert_eq!(request.outcome, ApiOutcome::Stored { revision });
    assert_eq!(request.grant, Some(Grant::Role { kind: "ClusterRole".into(), name: "cluster-admin".into() }));
    assert!(request.mutations.iter().flatten().any(|change| change.path == ["spec", "tolerations"]), "{request:?}");
    assert!(request.watchers.contains(&Program::Scheduler.all()), "{request:?}");
    assert!(request.watchers.iter().all(|part| part.program() != Some(Program::Kubelet)), "it has no node yet");

    let Decisions::Etcd(store) = look(&mut page, Component::Etcd, None) else { panic!() };
    let writes = store.table.chain;
    let writers: Vec<_> = writes.iter().map(|write| write.author.part().and_then(|part| part.program())).collect();
    assert_eq!(writers, [None, Some(Program::Scheduler), Some(Program::Kubelet)]);
    assert_eq!((writes[0].revision, &writes[0].author), (revision, &Author::You));
    assert_eq!(writes[1].difference.lines[0].name, "spec.nodeName");
}

#[test]
fn etcd_keeps_your_write_however_many_follow_it() {
    let key = "/registry/deployments/default/cafe";
    let own_keys = |page: &Page| {
        let store = reports::still_store(page.driver.world(), &KeysQuery::default()).view;
        store.object_writes.into_iter().map(|write| write.key).collect::<Vec<_>>()
    };
    let mut page = cluster();
    assert!(own_keys(&page).is_empty(), "you have not created the first application");

    page.run("kubectl create deployment cafe --image=nginx --replicas=40");
    page.wait(20 * SECOND);
    page.run("kubectl get pods");
    assert_eq!(own_keys(&page), [key]);

    let Decisions::Etcd(store) = look(&mut page, Component::Etcd, None) else { panic!() };
    let own = &store.table.chain[0];
    assert_eq!(
        (own.difference.key.as_str(), &own.difference.headline, &own.author),
        (key, &Headline::Created, &Author::You)
    );
    assert!(store.revision > own.revision + 128, "{store:?}");
}

#[test]
fn a_refused_request_ends_at_the_stage_that_refused_it() {
    let mut page = cluster();
    page.run("kubectl create quota few --hard=pods=3");

    for (line, stage, expected) in [
        ("curl -k -H 'Authorization: Bearer no' https://127.0.0.1:6443/api/v1/pods", ApiStage::Authentication, 401),
        ("kubectl get secrets --as=stranger", ApiStage::Authorization, 403),
        (
            "kubectl create -f - <<< '{apiVersion: v1, kind: Pod, metadata: {name: a}, typo: 1}'",
            ApiStage::Decoding,
            400,
        ),
        ("kubectl run a --image=nginx -n missing", ApiStage::Mutation, 404),
        ("kubectl run Bad_Name --image=nginx", ApiStage::Validation, 422),
        ("kubectl run fourth --image=nginx", ApiStage::Validation, 403),
        ("kubectl create namespace default", ApiStage::Storage, 409),
    ] {
        let request = last_request(&mut page, line);
        assert_eq!(request.stage, stage, "{line}");
        assert!(matches!(request.outcome, ApiOutcome::Refused { code, .. } if code == expected), "{request:?}");
    }

    stop(&mut page, "controlplane");
    let request = last_request(&mut page, "kubectl get pods --request-timeout=2s");
    assert_eq!((request.stage, request.outcome), (ApiStage::Storage, ApiOutcome::Abandoned));
}

#[test]
fn a_controller_keeps_the_pass_in_which_it_acted() {
    let mut page = cluster();
    let mut pass_after = |line: &str| {
        page.run(line);
        page.wait(5 * SECOND);
        last_pass(&mut page, "replicaset-controller")
    };

    let pass = pass_after("kubectl scale deployment web --replicas=5");
    assert_eq!(pass.comparison, Some(Comparison { desired: 5, current: 3 }));
    assert_eq!(pass.actions, [Action { verb: "create".into(), resource: "pods".into(), count: 2 }]);
    assert_eq!(pass.latest, Some(Comparison { desired: 5, current: 5 }));

    let pass = pass_after("kubectl create quota few --hard=pods=5; sleep 1; kubectl scale deployment web --replicas=6");
    assert!(pass.error.is_some_and(|error| error.contains("exceeded quota")));
}

#[test]
fn a_pod_is_stuck_at_the_step_that_fails_and_the_runtime_agrees_with_crictl() {
    let mut page = cluster();
    let pods = [
        (
            "mount",
            "image: nginx, volumeMounts: [{name: v, mountPath: /v}]}], volumes: [{name: v, secret: {secretName: x}",
            PodStep::Volumes,
        ),
        ("typo", "image: \"nginx:no-such-tag\"", PodStep::Image),
        ("crash", "image: busybox, command: [\"false\"]", PodStep::Start),
        ("probe", "image: nginx, readinessProbe: {httpGet: {path: /missing, port: 80}}", PodStep::Readiness),
        ("fine", "image: nginx", PodStep::Ready),
    ];
    for (name, fields, _) in pods {
        let spec = format!("{{nodeName: worker1, containers: [{{name: c, {fields}}}]}}");
        page.run(&format!(
            "kubectl create -f - <<< '{{apiVersion: v1, kind: Pod, metadata: {{name: {name}}}, spec: {spec}}}'"
        ));
    }
    page.wait(70 * SECOND);

    let Decisions::Kubelet(kubelet) = look(&mut page, Component::Program(Program::Kubelet), Some("worker1")) else {
        panic!()
    };
    for (name, _, step) in pods {
        let pod = kubelet.pods.iter().find(|pod| pod.pod.name == name).expect(name);
        assert_eq!((pod.step, pod.obstacle.is_some()), (step, step < PodStep::Readiness), "{pod:?}");
        assert_eq!(pod.probes.iter().any(|probe| probe.failure.is_some()), step == PodStep::Readiness);
    }

    let mut listed = page.lines_of(0, "ssh worker1 sudo crictl ps -q");
    let Decisions::Runtime(runtime) = look(&mut page, Component::Program(Program::Runtime), Some("worker1")) else {
        panic!()
    };
    let containers = runtime.sandboxes.into_iter().flat_map(|sandbox| sandbox.containers);
    let mut running: Vec<String> = containers.filter(|it| it.exit_code.is_none()).map(|it| it.id).collect();
    listed.sort();
    running.sort();
    assert_eq!(running, listed);
}

#[test]
fn the_rules_of_a_paused_proxy_are_those_in_the_kernel() {
    let mut page = cluster();
    page.wait(2 * SECOND);
    page.give(Input::Fault { component: "kube-proxy controlplane".into(), fault: Fault::Pause });
    page.run("kubectl scale deployment web --replicas=4; sleep 5");

    let mut saved = page.lines_of(0, "sudo iptables-save | grep 'default/website.*DNAT' | awk '{print $NF}'");
    saved.sort();
    let Decisions::Proxy(rules) = look(&mut page, Component::Program(Program::KubeProxy), Some("controlplane")) else {
        panic!()
    };
    let port = rules.ports.iter().find(|port| port.service.name == "website").expect("the Service has rules");

    assert_eq!(port.backends.iter().map(|it| format!("{}:{}", it.address, it.port)).collect::<Vec<_>>(), saved);
    assert_eq!(saved.len(), 3);
    assert!(matches!(port.omitted[..], [(_, true)]), "the fourth pod is ready, and has no rule: {port:?}");
}

#[test]
fn a_link_to_kube_proxy_shows_the_rule_that_it_has_added_with_a_delay() {
    // kube-proxy updates its rules at most once a second, so the second pod can have to wait.
    for tenths in 0..10 {
        let mut page = cluster();
        page.run(&format!("kubectl scale deployment web --replicas=4; sleep 0.{tenths}"));
        page.run("kubectl scale deployment web --replicas=5; sleep 9");
        let Decisions::Etcd(store) = look(&mut page, Component::Etcd, None) else { panic!() };
        let update = store.table.chain.last().and_then(|write| write.next.first()).expect("kube-proxy has acted next");

        let focus = Some(Focus { at: update.at, object: None, revision: Some(update.revision) });
        let target = Target { focus, ..Target::new(Component::Program(Program::KubeProxy)) };
        let Decisions::Proxy(rules) = open(&mut page, target) else { panic!() };
        let port = rules.ports.iter().find(|port| port.service.name == "website").expect("the Service has rules");
        assert_eq!(port.backends.len(), 5, "after a pause of 0.{tenths} s");
    }
}

#[test]
fn a_stream_is_recorded_as_forwarded() {
    let mut page = cluster();
    for (line, resource) in [("kubectl exec deploy/web -- true", "pods/exec"), ("kubectl logs deploy/web", "pods/log")]
    {
        let request = last_request(&mut page, line);
        assert_eq!((request.resource.as_str(), request.stage), (resource, ApiStage::Forwarding));
    }
}

#[test]
fn the_timeline_and_a_focus_show_each_inside_as_it_was() {
    // Without the counters and timers that keep running.
    let content = |decisions| match decisions {
        Decisions::ApiServer(log) => format!("{:?}", log.requests),
        Decisions::Etcd(store) => format!("{:?}", store.table),
        Decisions::Kubelet(workers) => format!("{:?}", workers.pods),
        Decisions::Dns(names) => format!("{:?}", names.queries),
        Decisions::Controllers(manager) => {
            format!("{:?}", manager.loops.iter().find(|it| it.name == "replicaset-controller"))
        }
        other => format!("{other:?}"),
    };
    let look_at_all = |page: &mut Page, focus: Option<Focus>| {
        COMPONENTS.map(|(component, _)| content(open(page, Target { focus: focus.clone(), ..Target::new(component) })))
    };

    let mut page = cluster();
    page.run("kubectl scale deployment web --replicas=4; sleep 9");
    let at = page.driver.world().now();
    let before = look_at_all(&mut page, None);

    page.run(
        "sleep 1; kubectl scale deployment web --replicas=7; sleep 5; kubectl exec deploy/web -- getent hosts website",
    );
    let after = look_at_all(&mut page, None);
    let focused = look_at_all(&mut page, Some(Focus { at, object: None, revision: None }));
    page.driver.handle(ToWorld::Timeline(TimelineRequest::LookAt(Some(at))), &mut Vec::new());
    let rewound = look_at_all(&mut page, None);

    for (index, (_, name)) in COMPONENTS.into_iter().enumerate() {
        assert_ne!(before[index], after[index], "{name}");
        assert_eq!(before[index], focused[index], "{name}");
        assert_eq!(before[index], rewound[index], "{name}");
    }
}

#[test]
fn a_stopped_kubelet_and_a_stopped_etcd_show_their_last_state() {
    let mut page = cluster();
    stop(&mut page, "kubelet worker1");
    page.run("kubectl create configmap last");
    stop(&mut page, "controlplane");
    page.wait(2 * SECOND);

    let kubelet = look(&mut page, Component::Program(Program::Kubelet), Some("worker1"));
    assert!(matches!(kubelet, Decisions::Kubelet(workers) if !workers.pods.is_empty()));
    assert!(matches!(look(&mut page, Component::Etcd, None), Decisions::Etcd(store) if !store.table.chain.is_empty()));
}

#[test]
fn a_write_without_a_majority_stays_in_the_log_of_the_leader() {
    let mut page = Page::open(Session::fresh(5, Setup::Etcd { members: 3 }));
    page.run("etcdctl put color red; etcdctl put color blue");
    stop(&mut page, "etcd-1");
    stop(&mut page, "etcd-2");
    page.run("etcdctl put color green");

    let Decisions::Etcd(store) = look(&mut page, Component::Etcd, None) else { panic!() };
    let change = &store.table.chain.last().expect("a write").difference.lines[0];
    assert_eq!((change.before.as_deref(), change.after.as_deref()), (Some("red"), Some("blue")));
    assert_eq!(store.voters, 3);
    assert_eq!(store.pending, Some(PendingWrite { description: "put color".into(), holders: vec!["etcd-0".into()] }));
}

#[test]
fn coredns_sees_a_name_with_each_search_domain() {
    let mut page = cluster();
    page.run("sleep 2; kubectl exec deploy/web -- getent hosts kube-dns.kube-system");

    let Decisions::Dns(names) = look(&mut page, Component::Dns, None) else { panic!() };
    let queries: Vec<_> = names.queries.iter().map(|query| (query.name.as_str(), query.answer.clone())).collect();
    assert_eq!(
        queries,
        [
            ("kube-dns.kube-system.default.svc.cluster.local", DnsAnswer::NoSuchName),
            ("kube-dns.kube-system.svc.cluster.local", DnsAnswer::Records(vec!["10.96.0.10".into()])),
        ]
    );
}

#[test]
fn a_page_that_opens_without_etcd_gets_the_pods() {
    let mut page = cluster();
    stop(&mut page, "controlplane");
    page.wait(SECOND);

    let mut messages = Vec::new();
    let session = Session { now: page.driver.world().now(), ..page.session.clone() };
    page.driver.handle(ToWorld::Start(session), &mut messages);
    while !messages.contains(&FromWorld::Ready) {
        page.driver.pump(0, &mut || true, &mut messages);
    }

    let pods = messages.into_iter().flat_map(|message| match message {
        FromWorld::Kubernetes(news) => news.pods,
        _ => Vec::new(),
    });
    assert_eq!(pods.filter(|pod| pod.workload == "web").count(), 3);
}

#[test]
fn decisions_have_the_kinds_of_their_objects() {
    let mut page = cluster();
    assert_eq!(last_request(&mut page, "kubectl get lease worker1 -n kube-node-lease").kind, "Lease");

    page.run("kubectl delete deployment web");
    page.wait(5 * SECOND);
    let pass = last_pass(&mut page, "garbage-collector-controller");
    assert_eq!((&*pass.kind, &*pass.object.namespace), ("Pod", "default"));
}
