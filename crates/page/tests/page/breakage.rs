//! The stories, told in a real world, and what the diagram knows of a broken cluster.

use crate::worker::{Worker, output};
use page::breakage::{Breakage, Card, Director, Effect, Ending, EtcdStory, Status, Theater};
use page::cluster::Known;
use page::store::memory::run;
use protocol::decisions::Component;
use protocol::timeline::{NAMESPACE, SERVICE, Timeline, TimelineRequest};
use protocol::{
    ClockControl, EtcdRelease, Fault, FromWorld, Input, MemberView, Nodes, Part, Power, Program, PromptState, Session,
    Setup, TerminalId, ToWorld,
};
use std::cell::RefCell;

/// The wall time of a tick, and after which a test gives up, in milliseconds.
const TICK: f64 = 50.0;
const TIMEOUT: f64 = 600_000.0;

struct Page {
    worker: RefCell<Worker>,
    seen: RefCell<Seen>,
    card: RefCell<Card>,
    etcd_release: EtcdRelease,
}

#[derive(Default)]
struct Seen {
    wall_time: f64,
    report: Timeline,
    members: Vec<MemberView>,
    cluster: Known,
    is_busy: bool,
}

impl Page {
    fn open(nodes: Nodes) -> Self {
        Self::with_session(Session::fresh(3, Setup::Serving(nodes)))
    }

    fn with_session(session: Session) -> Self {
        let etcd_release = session.etcd_release().unwrap_or(EtcdRelease::UNNAMED);
        let mut worker = Worker::open(session);
        let messages = worker.until(|message| matches!(message, FromWorld::Ready));
        worker.send(ToWorld::Timeline(TimelineRequest::Watch));

        let page = Self { worker: worker.into(), seen: RefCell::default(), card: RefCell::default(), etcd_release };
        page.receive(messages);
        page
    }

    fn receive(&self, messages: Vec<FromWorld>) {
        let mut seen = self.seen.borrow_mut();
        for message in messages {
            match message {
                FromWorld::Timeline(report) => seen.report = report.open().expect("it is valid"),
                FromWorld::Kubernetes(news) => seen.cluster.take(news),
                FromWorld::Frame(frame) => {
                    seen.members.clone_from(&frame.members);
                    seen.is_busy =
                        frame.prompts.last().map_or(seen.is_busy, |prompt| prompt.state == PromptState::Running);
                }
                _ => {}
            }
        }
    }

    fn enter(&self, line: &str) -> String {
        run(self.wait());
        let messages = self.worker.borrow_mut().enter(line);
        let printed = output(&messages);
        self.receive(messages);
        printed
    }

    /// The captions of a story, one in each line.
    fn tell(&self, breakage: Breakage) -> String {
        run(Director::new(self).run(Some(breakage)));

        let card = self.card();
        assert!(matches!(&card.ending, Ending::Told(conclusion) if conclusion.actor.is_some()), "{card:#?}");
        card.captions.iter().map(|caption| format!("{}. {}\n", caption.title, caption.text)).collect()
    }

    /// The statuses of the pods whose names begin with a prefix.
    fn statuses(&self, prefix: &str) -> Vec<String> {
        self.kubernetes().pods.iter().filter(|pod| pod.name.starts_with(prefix)).map(|pod| pod.status.clone()).collect()
    }
}

impl Theater for &Page {
    async fn wait(&self) -> bool {
        self.receive(self.worker.borrow_mut().tick());
        self.seen.borrow_mut().wall_time += TICK;
        self.wall_time() < TIMEOUT
    }

    fn wall_time(&self) -> f64 {
        self.seen.borrow().wall_time
    }

    fn status(&self) -> Status {
        let is_terminal_free = !self.seen.borrow().is_busy;
        Status {
            is_ready: true,
            is_present: true,
            is_playing: true,
            terminal: TerminalId(0),
            is_terminal_free,
            open_terminals: 1,
        }
    }

    fn with_report<R>(&self, read: impl FnOnce(&Timeline) -> R) -> R {
        read(&self.seen.borrow().report)
    }

    fn members(&self) -> Vec<MemberView> {
        self.seen.borrow().members.clone()
    }

    fn etcd_release(&self) -> EtcdRelease {
        self.etcd_release
    }

    fn kubernetes(&self) -> Known {
        self.seen.borrow().cluster.clone()
    }

    fn has_typed(&self, _latest: usize) -> bool {
        false
    }

    fn card(&self) -> Card {
        self.card.borrow().clone()
    }

    fn update_card(&self, change: impl FnOnce(&mut Card)) {
        change(&mut self.card.borrow_mut());
    }

    fn carry_out(&self, effect: Effect) {
        self.worker.borrow_mut().send(match effect {
            Effect::Play => ToWorld::Clock(ClockControl::Play),
            Effect::Timeline(request) => ToWorld::Timeline(request),
            Effect::Fault(part, fault) => ToWorld::Input(Input::Fault { component: part.to_string(), fault }),
            Effect::SendVisitors => {
                ToWorld::Input(Input::Traffic { namespace: NAMESPACE.into(), service: SERVICE.into(), is_on: true })
            }
            Effect::Submit(text) | Effect::Enqueue(text) => {
                ToWorld::Input(Input::Submit { terminal: TerminalId(0), text })
            }
            Effect::OpenTerminal => panic!("a story has left its terminal busy"),
        });
    }
}

fn without(program: Program) -> Breakage {
    Breakage::Without(Component::Program(program))
}

/// Tells every outage in one cluster, so that each also proves the repair of the one before it.
#[test]
fn the_outage_of_each_component_is_told_and_repaired() {
    let page = Page::open(Nodes::FEW);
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
fn a_story_offers_to_end_an_earlier_outage() {
    let page = &Page::open(Nodes::FEW);
    page.carry_out(Effect::Fault(Program::Scheduler.all(), Fault::Stop));
    run(Director::new(page).run(Some(Breakage::KillPod)));

    let Ending::Refused(obstacle) = page.card().ending else { panic!("{:?}", page.card()) };
    page.update_card(|card| card.repair = obstacle.repair);
    assert!(page.tell(Breakage::KillPod).contains("A new pod is ready"));
}

#[test]
fn stop_keeps_kube_proxy_down_until_a_story_brings_it_back() {
    let page = &Page::open(Nodes::FEW);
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
    let page = Page::open(Nodes::FEW);
    page.enter(r#"kubectl patch deployment web -p '{"spec":{"replicas":8,"strategy":{"type":"Recreate","rollingUpdate":null}}}'"#);

    let story = page.tell(Breakage::BadImage);
    assert!(story.contains("8 new pods"), "{story}");
}

#[test]
fn without_etcd_the_pods_come_from_their_nodes() {
    let page = &Page::open(Nodes::FEW);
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
    let page = &Page::open(Nodes::HIGHLY_AVAILABLE);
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

/// Each story also proves the repair of the one before it, and the second pass begins in a restored cluster.
#[test]
fn the_stories_of_etcd_are_told_and_keep_your_keys() {
    let stories = [
        (EtcdStory::Write, "The old value is still there", "goodbye"),
        (EtcdStory::KillLeader, "wins the election", "new-leader"),
        (EtcdStory::Split, "The network heals", "majority"),
        (EtcdStory::Restore, "The write after the snapshot is lost", "saved"),
    ];

    let offered = EtcdRelease::ALL.into_iter().flat_map(|release| [1, 3, 5].map(|members| (Some(release), members)));
    for (seed, (release, members)) in (1..).zip(offered.chain([(None, 7)])) {
        let page = Page::with_session(Session::fresh(seed, Setup::Etcd { members }).with_etcd(release));
        let etcdctl = |arguments: &str| page.enter(&format!("env ETCDCTL_API=3 etcdctl {arguments} 2>&1"));
        assert!(etcdctl("version").contains(&format!("version: {}.", page.etcd_release.name())));
        etcdctl("put mine precious");

        let stories = if members == 1 { &stories[..1] } else { &stories };
        for (story, claim, value) in stories.repeat(2) {
            let told = page.tell(Breakage::Etcd(story));
            assert!(told.contains(claim), "{release:?}: {told}");
            let keys = etcdctl("get '' --prefix --endpoints 127.0.0.1:2379,127.0.0.1:22379");
            assert!(keys.contains(&format!("mine\nprecious\nstory\n{value}\n")), "{release:?}: {told}{keys}");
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

    let single = &Page::with_session(Session::fresh(1, Setup::Etcd { members: 1 }));
    assert!(refusal(single).reason.contains("three members"));
    assert!(single.tell(Breakage::Etcd(EtcdStory::Write)).contains("no second copy"));

    let page = &Page::with_session(Session::fresh(1, Setup::default()));
    for fault in [Fault::Kill, Fault::Pause, Fault::CutIncoming, Fault::SlowDisk, Fault::StopClock] {
        page.carry_out(Effect::Fault(Part::Member("etcd-2".into()), fault));
        let obstacle = refusal(page);
        assert!(obstacle.reason.starts_with("etcd-2"), "{obstacle:?}");

        page.update_card(|card| card.repair = obstacle.repair);
        page.tell(Breakage::Etcd(EtcdStory::Write));
    }
}
