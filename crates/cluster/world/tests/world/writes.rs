//! The table of the writes to etcd, the rows of a watch, and binary values.

use crate::stored::Page;
use calendar::micros::SECOND;
use protocol::decisions::{Component, Decisions, Target};
use protocol::help::{Answer, Request, Tip};
use protocol::objects::Packed;
use protocol::writes::{Author, Headline, Since, WriteCause, WriteRow, WriteTable};
use protocol::{Fault, FromWorld, Input, KeysQuery, Nodes, Part, Program, Session, Setup, TerminalId, ToWorld};

const ETCDCTL: &str = "etcdctl --cacert /etc/kubernetes/pki/etcd/ca.crt --cert /etc/kubernetes/pki/etcd/server.crt \
    --key /etc/kubernetes/pki/etcd/server.key";

fn cluster() -> Page {
    let mut page = Page::open(Session::fresh(5, Setup::Serving(Nodes::FEW)));
    page.wait(3 * SECOND);
    page
}

fn table(page: &Page) -> WriteTable {
    let Some(Decisions::Etcd(store)) = reports::inside(page.driver.world(), &Target::new(Component::Etcd)).decisions
    else {
        panic!("etcd has an inside")
    };
    store.table
}

fn name(author: &Author) -> String {
    match author {
        Author::Controller { title, .. } => title.clone(),
        Author::Process(Part::Process(program, _)) => program.name().into(),
        other => format!("{other:?}"),
    }
}

/// `Kind change ×count, by author > next`, without the names that chance decides.
fn line(row: &WriteRow) -> String {
    let kind = row.difference.object.as_ref().map_or("?", |object| &object.subject.kind);
    let change = match &row.difference.headline {
        Headline::Bound(_) => "Bound".to_owned(),
        Headline::Field(line) => {
            format!("{}={}", line.name.rsplit(' ').next().unwrap_or_default(), line.after.as_deref().unwrap_or("-"))
        }
        other => format!("{other:?}"),
    };
    let mut next: Vec<String> = row.next.iter().map(|next| name(&next.author)).collect();
    next.dedup();
    let count = if row.similar > 0 { format!(" ×{}", row.similar + 1) } else { String::new() };
    format!("{kind} {change}{count}, by {} > {}", name(&row.author), next.join(", "))
        .trim_end_matches([' ', '>'])
        .into()
}

fn chain_after(page: &mut Page, command: &str, seconds: u64) -> Vec<String> {
    page.run(command);
    page.wait(seconds * SECOND);
    let table = table(page);
    for row in &table.chain {
        println!("{} {:?} {} {}", row.revision, row.cause, row.difference.key, line(row));
    }
    table.chain.iter().map(line).collect()
}

#[test]
fn a_scaling_is_a_chain_from_your_command_to_kube_proxy() {
    let mut page = cluster();
    let chain = chain_after(&mut page, "kubectl scale deployment web --replicas=4", 5);
    assert_eq!(
        chain,
        [
            "Deployment replicas=4, by You > Deployment controller",
            "ReplicaSet replicas=4, by Deployment controller > ReplicaSet controller",
            "Pod CreatedWithoutNode, by ReplicaSet controller > kube-scheduler",
            "Pod Bound, by kube-scheduler > kubelet",
            "Pod Ready=True, by kubelet > EndpointSlice controller",
            "EndpointSlice ready=true, by EndpointSlice controller > kube-proxy",
        ]
    );

    let before = table(&page);
    assert!(before.chain.windows(2).all(|pair| pair[1].cause == WriteCause::Write(pair[0].revision)));
    page.run("kubectl get pods");
    let after = table(&page);
    assert_eq!((&after.since, &after.chain), (&before.since, &before.chain), "looking changes nothing");
    let count = page.driver.world().stored_revision() - after.chain[0].revision + 1;
    assert_eq!(after.chain.len() as u64 + after.other_count, count as u64);
}

#[test]
fn many_pods_fold_into_the_chain_of_one() {
    let mut page = cluster();
    let chain = chain_after(&mut page, "kubectl scale deployment web --replicas=10", 10);
    assert_eq!(chain[2], "Pod CreatedWithoutNode ×7, by ReplicaSet controller > kube-scheduler");
    let pods: Vec<String> = table(&page).chain.into_iter().map(|row| row.difference.key).skip(2).take(3).collect();
    assert!(chain.len() == 6 && pods.iter().all(|pod| *pod == pods[0]), "{pods:?}");

    let chain = chain_after(&mut page, "kubectl set image deployment web nginx=nginx:1.27", 40);
    assert!(chain.len() < 16, "{chain:#?}");
    assert!(chain.contains(&"Pod Bound ×10, by kube-scheduler > kubelet".to_owned()), "{chain:#?}");
    chain_after(&mut page, "kubectl delete $(kubectl get pods -o name | head -1)", 10);
}

#[test]
fn a_large_rollout_is_counted_exactly() {
    let mut page = cluster();
    chain_after(&mut page, "kubectl scale deployment web --replicas=100", 30);
    let chain = chain_after(&mut page, "kubectl rollout restart deployment web", 90);
    for change in ["CreatedWithoutNode", "Ready=True", "Deleted"] {
        assert!(chain.iter().any(|row| row.starts_with(&format!("Pod {change} ×100,"))), "{chain:#?}");
    }
    assert!(!table(&page).is_partial && !table(&page).is_cut);
}

#[test]
fn a_timer_and_a_node_are_causes_too() {
    let mut page = cluster();
    page.run("kubectl run short --image=busybox --restart=Never -- sleep 5");
    page.wait(15 * SECOND);
    let last = table(&page).chain.pop().expect("the pod has ended");
    assert_eq!((line(&last).as_str(), last.cause), ("Pod status=Completed, by kubelet", WriteCause::Node));

    page.give(Input::Fault { component: "node worker1".into(), fault: Fault::Stop });
    chain_after(&mut page, "true", 400);
    let table = table(&page);
    assert!(matches!(table.since, Since::Fault(_)), "{:?}", table.since);
    assert!(line(&table.chain[0]).starts_with("Node Ready=Unknown, by node lifecycle controller"));
    assert_eq!(table.chain[0].cause, WriteCause::Timer);
    let eviction = table.chain.iter().find(|row| row.difference.headline == Headline::MarkedForDeletion);
    assert_eq!(eviction.map(|row| name(&row.author)).as_deref(), Some("taint eviction controller"));
}

#[test]
fn a_restore_begins_another_table() {
    let mut page = cluster();
    page.run(&format!("{ETCDCTL} snapshot save /opt/backup.db"));
    page.run("kubectl create configmap lost");
    page.run("etcdutl snapshot restore /opt/backup.db --data-dir /var/lib/restored");
    page.run("sed -i 's,path: /var/lib/etcd$,path: /var/lib/restored,' /etc/kubernetes/manifests/etcd.yaml");
    page.wait(90 * SECOND);

    let restored = table(&page);
    assert!(matches!(restored.since, Since::Restore(_)), "{:?}", restored.since);
    assert!(restored.chain.iter().chain(&restored.others).all(|row| !row.difference.key.ends_with("/lost")));
    assert_eq!(chain_after(&mut page, "kubectl create configmap new", 1), ["ConfigMap Created, by You"]);
}

#[test]
fn a_watch_has_a_row_for_each_event_that_it_prints() {
    let mut page = cluster();
    page.give(Input::OpenTerminal { terminal: TerminalId(1) });
    page.submit(1, &format!("{ETCDCTL} watch --prefix /registry/pods"));
    page.wait(SECOND);
    page.run("kubectl scale deployment web --replicas=4");
    page.wait(5 * SECOND);

    let watched = reports::still_store(page.driver.world(), &KeysQuery::default()).view.watched.expect("it runs").table;
    assert_eq!(watched.others.len(), page.printed[1].matches("PUT\n/registry/pods/").count());
    let authors: Vec<String> = watched.others.iter().take(3).map(|row| name(&row.author)).collect();
    assert_eq!(authors, ["ReplicaSet controller", "kube-scheduler", "kubelet"]);
}

fn tips_of(page: &mut Page, line: &str) -> Vec<Tip> {
    let mut out = Vec::new();
    page.driver.handle(ToWorld::Input(Input::Submit { terminal: TerminalId(0), text: line.into() }), &mut out);
    (0..100).for_each(|_| page.driver.pump(20_000, &mut || true, &mut out));

    let answers = out.iter().filter_map(|it| if let FromWorld::Help(answer) = it { answer.open() } else { None });
    answers.flat_map(|answer| if let Answer::Tips(found) = answer { found.tips } else { Vec::new() }).collect()
}

#[test]
fn a_binary_value_can_be_read_as_it_was_at_its_revision() {
    let mut page = cluster();
    page.send(ToWorld::Help(Packed::of(&Request::Tips(true))));
    let get = format!("{ETCDCTL} get /registry/deployments/default/web");

    let [tip] = &tips_of(&mut page, &get)[..] else { panic!("one sentence follows the bytes") };
    assert!(tip.text.contains("is protobuf"), "{tip:?}");
    for line in [format!("{get} --keys-only"), format!("{get} | wc -c")] {
        assert_eq!(tips_of(&mut page, &line), [], "{line}");
    }

    page.run("kubectl scale deployment web --replicas=7");
    let yaml = reports::decode(page.driver.world(), tip.binaries[0].clone()).yaml;
    assert!(yaml.as_ref().is_ok_and(|yaml| yaml.contains("\n  replicas: 3\n")), "{yaml:?}");

    page.run(&format!("{ETCDCTL} put /registry/secrets/other/a k8s:enc:aescbc:v1:key1:abc"));
    let tips = tips_of(&mut page, &format!("{ETCDCTL} get /registry/secrets/other/a"));
    assert!(matches!(&tips[..], [tip] if tip.text.contains("is encrypted") && tip.binaries.is_empty()), "{tips:?}");
}

#[test]
fn each_binary_value_can_be_read_while_tips_are_off() {
    let mut page = cluster();
    page.send(ToWorld::Help(Packed::of(&Request::Tips(false))));
    let pods = format!("{ETCDCTL} get --prefix /registry/pods/default/");
    let watch = format!("timeout 1 {ETCDCTL} watch --prefix /registry/pods/default/ --rev=2");

    for (line, least) in [(pods, 3), (watch, 9)] {
        let [tip] = &tips_of(&mut page, &line)[..] else { panic!("no tip follows {line}") };
        assert!(tip.binaries.len() >= least, "{tip:?}");
        for version in &tip.binaries {
            assert!(
                reports::decode(page.driver.world(), version.clone()).yaml.is_ok_and(|yaml| yaml.contains("kind: Pod"))
            );
        }
    }
}

#[test]
fn a_panel_says_what_its_component_watches() {
    let mut page = cluster();
    let mut watches = |part: Part| {
        let mut out = Vec::new();
        page.driver.handle(ToWorld::Inspect(Some(part)), &mut out);
        page.driver.pump(20_000, &mut || true, &mut out);
        let details =
            out.into_iter().find_map(|it| if let FromWorld::Frame(frame) = it { frame.details } else { None });
        details?.facts.into_iter().find(|fact| fact.name == "Watches").map(|fact| fact.value)
    };

    assert_eq!(watches(Program::Kubelet.on("worker1")).as_deref(), Some("the pods of worker1 and all Services"));
    assert_eq!(watches(Program::KubeProxy.on("worker1")).as_deref(), Some("all Services and all EndpointSlices"));
    assert!(watches(Program::Scheduler.all()).is_some_and(|words| words.starts_with("all nodes, all pods, ")));
    assert!(watches(Program::ControllerManager.all()).is_some_and(|words| words.ends_with(" more kinds")));
}

#[test]
fn the_list_of_messages_has_neither_transport_nor_logs() {
    let mut page = cluster();
    page.run("kubectl scale deployment web --replicas=4");
    page.wait(5 * SECOND);

    let spans = reports::waterfall(page.driver.world(), 1).expect("the trace has it").spans;
    let has_receiver = |program| spans.iter().filter(move |it| it.to.as_ref().and_then(Part::program) == Some(program));
    assert!(has_receiver(Program::Kubelet).all(|span| span.component.program() != Some(Program::ControllerManager)));
    assert!(spans.iter().all(|span| span.to.is_none() || span.kind.is_some()));
    assert!(spans.iter().skip(1).all(|span| spans.iter().any(|other| Some(other.id) == span.parent)));
    let first = spans.iter().find(|span| span.to.is_some()).expect("kubectl has called");
    assert!(first.label.starts_with("GET "), "{first:?}");
}
