//! The stories, told in a real world, and what the diagram knows of a broken cluster.

use crate::worker::{Worker, output};
use page::breakage::headless::{Connection, Headless};
use page::breakage::{Breakage, Caption, Director, Effect, Ending, EtcdStory, Theater};
use page::player::{Direction, Event, Player};
use page::store::memory::run;
use protocol::decisions::Component;
use protocol::timeline::TimelineRequest;
use protocol::{EtcdRelease, Fault, FromWorld, Nodes, Part, PodState, Power, Program, Session, Setup, ToWorld};

type Page = Headless<Worker>;

impl Connection for Worker {
    fn send(&mut self, message: ToWorld) {
        Worker::send(self, message);
    }

    fn tick(&mut self) -> Option<Vec<FromWorld>> {
        Some(Worker::tick(self))
    }
}

fn open(nodes: Nodes) -> Page {
    open_session(Session::fresh(3, Setup::Serving(nodes)))
}

fn open_session(session: Session) -> Page {
    let etcd_release = session.etcd_release().unwrap_or(EtcdRelease::UNNAMED);
    let mut worker = Worker::open(session);
    let messages = worker.until(|message| matches!(message, FromWorld::Ready));
    worker.send(ToWorld::Timeline(TimelineRequest::Watch));

    let page = Headless::new(worker, etcd_release);
    page.receive(messages);
    page
}

trait Visit {
    fn enter(&self, line: &str) -> String;
    /// The captions of a story, one in each line.
    fn tell(&self, breakage: Breakage) -> String;
    /// The statuses of the pods whose names begin with a prefix.
    fn statuses(&self, prefix: &str) -> Vec<String>;
}

impl Visit for Page {
    fn enter(&self, line: &str) -> String {
        run(self.wait());
        let messages = self.world.borrow_mut().enter(line);
        let printed = output(&messages);
        self.receive(messages);
        printed
    }

    fn tell(&self, breakage: Breakage) -> String {
        run(Director::new(self).run(Some(breakage)));

        let card = self.card();
        assert!(matches!(&card.ending, Ending::Told(conclusion) if conclusion.actor.is_some()), "{card:#?}");
        match card.planned_captions {
            // Two members can finish a write to their disks in the same microsecond, and then share a caption.
            Some(planned) => assert!((planned - 1..=planned).contains(&card.captions.len()), "{card:#?}"),
            None => assert_eq!(card.captions.len(), breakage.captions(), "{card:#?}"),
        }
        card.captions.iter().map(|caption| format!("{}. {}\n", caption.title, caption.text)).collect()
    }

    fn statuses(&self, prefix: &str) -> Vec<String> {
        self.kubernetes().pods.iter().filter(|pod| pod.name.starts_with(prefix)).map(|pod| pod.status.clone()).collect()
    }
}

fn without(program: Program) -> Breakage {
    Breakage::Without(Component::Program(program))
}

/// Tells every outage in one cluster, so that each also proves the repair of the one before it.
#[test]
fn the_outage_of_each_component_is_told_and_repaired() {
    let page = open(Nodes::FEW);
    let pods = "kubectl get pods --request-timeout=2s";
    let containers = "ssh worker1 crictl ps";

    for (breakage, claim, command, evidence) in [
        (Breakage::Without(Component::Etcd), "The website is still up", containers, "nginx"),
        (without(Program::ApiServer), "The controllers give up", containers, "nginx"),
        (without(Program::Scheduler), "stays Pending", pods, "Pending"),
        (
            without(Program::ControllerManager),
            "requests failed",
            "echo pods=$(kubectl get pods -o name | wc -l)",
            "pods=2",
        ),
        (
            without(Program::Kubelet),
            "The website is still up",
            "kubectl get endpoints website -o yaml",
            "notReadyAddresses",
        ),
        (without(Program::Runtime), "The website is still up", pods, "Terminating"),
        (without(Program::KubeProxy), "The website is still up", "kubectl get deployment web", "3/3"),
        (
            Breakage::Without(Component::Dns),
            "The website is still up",
            "kubectl exec deploy/web -- curl -sS website",
            "Could not resolve",
        ),
    ] {
        let story = page.tell(breakage);
        assert!(story.contains(claim), "{story}");
        let printed = page.enter(command);
        assert!(printed.contains(evidence), "{story}{printed}");
    }

    run(Director::new(&page).run(None));
    assert!(page.enter("kubectl exec deploy/web -- curl -sSI website").contains("200 OK"));
}

#[test]
fn each_caption_holds_a_picture_that_shows_its_point_and_not_the_next() {
    let page = &open(Nodes::FEW);
    page.tell(Breakage::KillPod);
    let card = page.card();
    let moments = page.moments();

    // How many pods are ready, and how many wait for a node.
    let census = |caption: &Caption| {
        let moment = moments.iter().rfind(|moment| caption.moment.is_none_or(|held_at| moment.at <= held_at));
        let pods = &moment.expect("the story has run").scene.known.pods;
        let web = || pods.iter().filter(|pod| pod.workload == "web");
        (web().filter(|pod| pod.state == PodState::Ready).count(), web().filter(|pod| pod.node.is_empty()).count())
    };
    assert_eq!(card.captions.iter().map(census).collect::<Vec<_>>(), [(2, 0), (2, 1), (2, 0), (3, 0)]);

    let presented = card.script_with_commands(Breakage::KillPod).steps;
    assert!(presented[0].command.starts_with("kubectl delete pod") && presented[1].command.is_empty());

    let notices = card.captions[1].spotlight();
    let new_pod = &card.captions[3].about[0];
    assert!(notices.is_acting(&Program::ControllerManager.all()) && notices.contains(new_pod), "{notices:?}");
    assert!(!notices.contains(&Program::Scheduler.all()));

    let mut player = Player::default();
    player.handle(card.script(Breakage::KillPod).announcement());
    player.handle(Event::GoToLatest);
    assert_eq!(card.moment(&player), None);
    player.handle(Event::Move(Direction::Back));
    assert!(card.moment(&player).is_some_and(|moment| moment < card.captions[3].at));
}

#[test]
fn a_story_offers_to_end_an_earlier_outage() {
    let page = &open(Nodes::FEW);
    page.carry_out(Effect::Fault(Program::Scheduler.all(), Fault::Stop));
    run(Director::new(page).run(Some(Breakage::KillPod)));

    let Ending::Refused(obstacle) = page.card().ending else { panic!("{:?}", page.card()) };
    page.update_card(|card| card.repair = obstacle.repair);
    assert!(page.tell(Breakage::KillPod).contains("A new pod is ready"));
}

#[test]
fn stop_keeps_kube_proxy_down_until_a_story_brings_it_back() {
    let page = &open(Nodes::FEW);
    let proxy = Program::KubeProxy.on("worker1");
    let stop = page::breakage::command_for(Fault::Stop, &proxy, Nodes::FEW, &Default::default());
    page.enter(stop.expect("its pod needs a command"));
    page.enter("sleep 60");
    assert!(page.statuses("kube-proxy").is_empty());

    run(Director::new(page).run(Some(Breakage::Without(Component::Etcd))));
    let Ending::Refused(obstacle) = page.card().ending else { panic!("{:?}", page.card()) };
    page.update_card(|card| card.repair = obstacle.repair);
    run(Director::new(page).run(None));
    assert_eq!(page.statuses("kube-proxy"), ["Running"; 3]);
}

#[test]
fn a_rollout_counts_all_of_its_new_pods() {
    let page = open(Nodes::FEW);
    page.enter(r#"kubectl patch deployment web -p '{"spec":{"replicas":8,"strategy":{"type":"Recreate","rollingUpdate":null}}}'"#);

    let story = page.tell(Breakage::BadImage);
    assert!(story.contains("8 new pods"), "{story}");
}

#[test]
fn without_etcd_the_pods_come_from_their_nodes() {
    let page = &open(Nodes::FEW);
    let etcd = Part::Member(Nodes::FIRST.into());
    let manifest = "/etc/kubernetes/manifests/solo.yaml";
    page.enter("kubectl run solo --image=nginx --dry-run=client -o yaml > solo.yaml");
    page.carry_out(Effect::Fault(etcd.clone(), Fault::Stop));

    page.enter(&format!("cp solo.yaml {manifest}; sleep 25"));
    assert_eq!(page.statuses("solo"), ["Running"]);
    assert_eq!(page.statuses("web"), ["Running"; 3]);
    assert!(!page.statuses("etcd").contains(&"Running".into()));

    page.enter(&format!("systemctl stop kubelet; rm {manifest}; crictl stop $(crictl ps -q --name solo); sleep 3"));
    assert_eq!(page.statuses("solo"), ["Exited"]);

    page.carry_out(Effect::Fault(etcd, Fault::Restart));
    page.enter("systemctl start kubelet; sleep 60");
    assert!(page.statuses("solo").is_empty());
    assert_eq!(page.statuses("etcd"), ["Running"]);
}

#[test]
fn a_cluster_survives_a_control_plane_node_without_power() {
    let page = &open(Nodes::HIGHLY_AVAILABLE);
    let node = Part::Node("controlplane2".into());
    let connected =
        || page.members().iter().filter(|member| member.power == Power::Running && member.leader.is_some()).count();

    page.carry_out(Effect::Fault(node.clone(), Fault::Stop));
    let nodes = page.enter("sleep 100; kubectl get nodes");
    assert_eq!(nodes.matches("NotReady").count(), 1, "{nodes}");
    assert_eq!(connected(), 2);

    page.carry_out(Effect::Fault(node, Fault::Restart));
    let nodes = page.enter("sleep 60; kubectl get nodes");
    assert_eq!(nodes.matches(" Ready").count(), 5, "{nodes}");
    assert_eq!(connected(), 3);
}

/// Each story leaves the default endpoint running, and the second pass begins in a restored cluster.
#[test]
fn the_stories_of_etcd_are_told_and_keep_your_keys() {
    let stories = [
        (EtcdStory::Write, "The old value is still there", "color\ngreen"),
        (EtcdStory::KillLeader, "wins the election", "shape\nround"),
        (EtcdStory::Split, "The network heals", "color\nyellow"),
        (EtcdStory::Restore, "The write after the snapshot is lost", "color\norange"),
    ];

    let offered = EtcdRelease::ALL.into_iter().flat_map(|release| [1, 3, 5].map(|members| (Some(release), members)));
    for (seed, (release, members)) in (1..).zip(offered.chain([(None, 7)])) {
        let page = open_session(Session::fresh(seed, Setup::Etcd { members }).with_etcd(release));
        let etcdctl = |arguments: &str| page.enter(&format!("env ETCDCTL_API=3 etcdctl {arguments} 2>&1"));
        assert!(etcdctl("version").contains(&format!("version: {}.", (&page).etcd_release().name())));
        etcdctl("put mine precious");

        let stories = if members == 1 { &stories[..1] } else { &stories };
        for (story, claim, value) in stories.repeat(2) {
            let told = page.tell(Breakage::Etcd(story));
            assert!(told.contains(claim), "{release:?}: {told}");
            let keys = etcdctl("get '' --prefix");
            assert!(keys.contains("mine\nprecious\n") && keys.contains(value), "{release:?}: {told}{keys}");
        }
        assert_eq!(etcdctl("endpoint health --cluster").matches("is healthy").count(), usize::from(members));
    }
}

#[test]
fn a_story_of_etcd_says_what_is_in_its_way() {
    let refusal = |page: &Page| {
        run(Director::new(page).run(Some(Breakage::Etcd(EtcdStory::KillLeader))));
        let Ending::Refused(obstacle) = page.card().ending else { panic!("{:?}", page.card()) };
        obstacle
    };

    let single = &open_session(Session::fresh(1, Setup::Etcd { members: 1 }));
    assert!(refusal(single).reason.contains("three members"));
    assert!(single.tell(Breakage::Etcd(EtcdStory::Write)).contains("no second copy"));
    assert_eq!(single.card().captions[1].elapsed(), "at once");

    let page = &open_session(Session::fresh(1, Setup::default()));
    for fault in [Fault::Kill, Fault::Pause, Fault::CutIncoming, Fault::SlowDisk, Fault::StopClock] {
        page.carry_out(Effect::Fault(Part::Member("etcd-2".into()), fault));
        let obstacle = refusal(page);
        assert!(obstacle.reason.contains("but etcd-2"), "{obstacle:?}");

        page.update_card(|card| card.repair = obstacle.repair);
        page.tell(Breakage::Etcd(EtcdStory::Write));
    }

    page.enter("sleep 10; etcdctl member remove $(etcdctl member list | grep etcd-2 | cut -d, -f1); sleep 5");
    let obstacle = refusal(page);
    assert!(obstacle.reason.contains("etcd-2 was removed") && obstacle.repair.is_none(), "{obstacle:?}");
}

#[test]
fn without_a_service_no_story_claims_that_pods_serve() {
    let page = &open(Nodes::FEW);
    page.enter("kubectl delete service website");
    assert!(page.tell(Breakage::BadImage).contains("The old version keeps running"));

    run(Director::new(page).run(Some(without(Program::KubeProxy))));
    assert!(matches!(page.card().ending, Ending::Refused(obstacle) if obstacle.reason.contains("Service")));
}
