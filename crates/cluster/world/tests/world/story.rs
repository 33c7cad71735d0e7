//! The story of a command: a few steps with captions, derived from the causes in the trace.

use crate::stored::Page;
use protocol::{Fault, FromWorld, Input, KubernetesNews, Nodes, Session, Setup, Story, ToWorld, WRITE_STEPS_MAX};
use std::collections::BTreeMap;

/// Runs a command, waits until the cluster is idle, and requests the story.
fn story(page: &mut Page, line: &str) -> Option<Story> {
    page.run(line);
    page.wait(4_000_000);
    let command = page.driver.world().commands().last().map_or(0, |command| command.id);
    let mut out = Vec::new();
    page.driver.handle(ToWorld::Replay(command), &mut out);
    let [FromWorld::Story(story)] = out.as_slice() else { panic!("{line} is answered by {out:?}") };
    story.clone()
}

fn check(page: &mut Page, line: &str, expected: &[&str]) {
    let story = story(page, line).unwrap_or_else(|| panic!("{line} reaches the cluster"));
    let captions: Vec<&str> = story.steps.iter().map(|step| step.caption.as_str()).collect();
    assert_eq!(captions, expected, "{line}");
    check_order(&story);
}

/// Checks that no step shows a pod in a state that the previous steps do not allow.
fn check_order(story: &Story) {
    assert!((1..=WRITE_STEPS_MAX).contains(&story.steps.len()), "{}", story.text);
    let mut pods: BTreeMap<protocol::Part, (bool, bool)> = BTreeMap::new();
    let mut take = |news: &KubernetesNews, begins: bool| {
        for pod in &news.pods {
            let now = (!pod.node.is_empty(), pod.status == "Running");
            let (bound, _) = pods.insert(pod.part(), now).unwrap_or((begins, begins));
            let is_rest = story.summary.is_some();
            assert!(begins || is_rest || bound || !now.1, "{} runs before it has a node: {}", pod.name, story.text);
        }
    };
    take(&story.before, true);
    for step in &story.steps {
        take(&step.news, false);
        assert!(step.wire.iter().all(|message| message.root == story.command), "background traffic is left out");
    }
    let commits: Vec<u64> = story.steps.iter().flat_map(|step| step.members.first()).map(|of| of.commit).collect();
    assert!(commits.is_sorted(), "the log grows: {commits:?}");
}

#[test]
fn the_story_of_kubectl_leads_from_the_request_to_the_containers() {
    let mut page = Page::open(Session::fresh(5, Setup::AtWork(Nodes::FEW)));
    check(
        &mut page,
        "kubectl create deployment api --image=nginx --replicas=2",
        &[
            "kubectl asks the API server to create the Deployment api",
            "etcd stores it, and the API server answers",
            "The Deployment controller creates a ReplicaSet",
            "The ReplicaSet controller creates two pods",
            "The scheduler picks worker1 and worker2 for two pods",
            "The kubelets on worker1 and worker2 start the containers",
        ],
    );
    check(
        &mut page,
        "kubectl expose deployment api --port 80",
        &[
            "kubectl asks the API server to create the Service api",
            "etcd stores it, and the API server answers",
            "The EndpointSlice controller finds two ready pods for the Service api",
            "kube-proxy on every node adds rules for two pods",
        ],
    );
    check(
        &mut page,
        "kubectl get pods",
        &[
            "kubectl asks the API server for pods",
            "The API server asks etcd whether its copy is up to date",
            "The API server answers",
        ],
    );
    // Causes come before effects for every command, regardless of the number of effects.
    for line in
        ["kubectl set image deployment api nginx=nginx:1.27", "kubectl delete pod -l app=api", "kubectl drain worker1"]
    {
        check_order(&story(&mut page, line).unwrap_or_else(|| panic!("{line} reaches the cluster")));
    }
    assert_eq!(story(&mut page, "echo hello"), None, "a command that reaches nobody has no story");
}

fn story_of(page: &mut Page, command: u64) -> Option<Story> {
    let mut out = Vec::new();
    page.driver.handle(ToWorld::Replay(command), &mut out);
    let [FromWorld::Story(story)] = out.as_slice() else { panic!("{out:?}") };
    story.clone()
}

#[test]
fn a_story_waits_for_a_stopped_scheduler_and_ends_with_the_new_rule() {
    let mut page = Page::open(Session::fresh(5, Setup::Serving(Nodes::FEW)));
    page.give(Input::Fault { component: "kube-scheduler".into(), fault: Fault::Stop });
    page.wait(3_000_000);
    let waiting = story(&mut page, "kubectl scale deployment web --replicas=4").expect("it has written");
    assert_eq!(waiting.awaits.as_deref(), Some("Waiting for a scheduler to pick a node"));

    page.give(Input::Fault { component: "kube-scheduler".into(), fault: Fault::Restart });
    page.wait(60_000_000);
    let ended = story_of(&mut page, waiting.command).expect("it goes on");
    let events: Vec<_> = ended.steps.iter().filter_map(|step| Some(step.event.as_ref()?.kind.as_str())).collect();
    assert_eq!(events, ["Deployment", "ReplicaSet", "Pod", "Pod", "Pod", "EndpointSlice"]);
    let last = &ended.steps.last().expect("it has steps").caption;
    assert!(ended.awaits.is_none() && last.starts_with("kube-proxy on every node adds a rule for 10.244."), "{last}");
}

#[test]
fn the_last_step_says_whether_the_work_goes_on_is_stuck_or_has_ended() {
    let mut page = Page::open(Session::fresh(5, Setup::Serving(Nodes::FEW)));
    let last_caption = |page: &mut Page, command: u64| {
        let story = story_of(page, command).expect("it has written");
        story.steps.last().expect("it has steps").caption.clone()
    };
    let container = r#"{"name":"shy","image":"nginx","readinessProbe":{"tcpSocket":{"port":81}}}"#;
    let [long, failing, crashing, shy] = [
        "kubectl create job long --image=busybox -- sleep 70",
        "kubectl run failing --image=busybox --restart=Never -- false",
        "kubectl run crashing --image=busybox -- sh -c 'sleep 4; exit 1'",
        &format!(r#"kubectl run shy --image=nginx --overrides='{{"spec":{{"containers":[{container}]}}}}'"#),
    ]
    .map(|line| story(&mut page, line).expect("it has written").command);

    page.wait(32_000_000);
    assert!(last_caption(&mut page, long).starts_with("The work still goes on: the pod long-"));
    assert_eq!(
        last_caption(&mut page, failing),
        "The work has failed: the pod failing has ended with the status Error"
    );
    assert_eq!(last_caption(&mut page, shy), "The work is stuck: the pod shy does not become ready");

    assert!(last_caption(&mut page, crashing).starts_with("The work is stuck: the pod crashing has "));

    page.run("kubectl delete pod shy");
    page.wait(40_000_000);
    assert_eq!(last_caption(&mut page, long), "The Job controller marks the Job long as Complete");
    assert_eq!(last_caption(&mut page, shy), "A later command took over before the work was done");
}

#[test]
fn a_command_whose_writes_are_gone_has_no_story() {
    let mut page = Page::open(Session::fresh(5, Setup::Serving(Nodes::FEW)));
    page.run("head -c 900000 /dev/zero | tr '\\0' a > large");
    let first = story(&mut page, "kubectl scale deployment web --replicas=4").expect("it has written");

    page.run("for n in $(seq 15); do kubectl create configmap a --from-file=large; kubectl delete configmap a; done");
    assert!(
        reports::waterfall(page.driver.world(), first.command).is_some(),
        "the trace could still tell of its requests"
    );
    assert_eq!(story_of(&mut page, first.command), None);
}

#[test]
fn the_story_of_a_write_contains_its_majority() {
    let mut page = Page::open(Session::fresh(5, Setup::Etcd { members: 3 }));
    page.wait(3_000_000);
    check(
        &mut page,
        "etcdctl --endpoints=127.0.0.1:22379 put greeting hello",
        &[
            "etcdctl asks etcd-1 to store the key greeting",
            "Only the leader can write, so etcd-1 passes the request on to etcd-0",
            "The leader, etcd-0, adds entry 9 to its log and sends it to etcd-1 and etcd-2",
            "Two of three members have confirmed entry 9: it is committed",
            "etcd-1 answers etcdctl",
        ],
    );
}

#[test]
fn a_server_of_another_etcd_cluster_has_no_part_in_the_story() {
    let mut page = Page::open(Session::fresh(5, Setup::Etcd { members: 3 }));
    page.run(
        "etcd --name other --listen-client-urls http://127.0.0.1:42379 --advertise-client-urls http://127.0.0.1:42379 \
         --listen-peer-urls http://127.0.0.1:42380 2> log &",
    );
    page.wait(3_000_000);
    assert_eq!(page.driver.world().members().len(), 4);

    check(
        &mut page,
        "etcdctl put greeting hello",
        &[
            "etcdctl asks etcd-0 to store the key greeting",
            "The leader, etcd-0, adds entry 9 to its log and sends it to etcd-1 and etcd-2",
            "Two of three members have confirmed entry 9: it is committed",
            "etcd-0 answers etcdctl",
        ],
    );
}

#[test]
fn a_learner_gets_the_entry_but_only_voters_make_the_majority() {
    let mut page = Page::open(Session::fresh(5, Setup::Etcd { members: 3 }));
    page.wait(10_000_000);
    page.run("etcdctl member add etcd-3 --learner --peer-urls=http://127.0.0.1:42380 | grep ^ETCD > settings");
    page.run(
        "(set -a; . ./settings; etcd --listen-client-urls http://127.0.0.1:42379 \
         --advertise-client-urls http://127.0.0.1:42379 --listen-peer-urls http://127.0.0.1:42380 2> log) &",
    );
    page.wait(5_000_000);

    check(
        &mut page,
        "etcdctl put greeting hello",
        &[
            "etcdctl asks etcd-0 to store the key greeting",
            "The leader, etcd-0, adds entry 11 to its log and sends it to etcd-1, etcd-2 and etcd-3",
            "Two of three voting members have confirmed entry 11: it is committed",
            "etcd-0 answers etcdctl",
        ],
    );

    for name in ["etcd-1", "etcd-2"] {
        let kill = Input::Fault { component: name.into(), fault: Fault::Kill };
        page.driver.handle(ToWorld::Input(kill), &mut Vec::new());
    }
    let story = story(&mut page, "etcdctl put greeting again").expect("the write reaches the leader");
    let last = story.steps.last().expect("a story has steps");
    assert_eq!(last.caption, "No majority has stored the entry, so it is not committed, and the request waits");
}
