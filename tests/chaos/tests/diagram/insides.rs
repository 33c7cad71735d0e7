//! The insides, drawn from a running cluster: their links, and what they show of a component that does not work.

use crate::session::Session;
use calendar::micros::SECOND;
use picture::insides::slide::{Body, Choice, Slide};
use picture::insides::{Action, Node};
use protocol::Fault;
use protocol::decisions::Target;

/// An inside at its last stage.
struct Seen {
    picture: Node,
    sentence: String,
}

impl Seen {
    fn of(session: &Session, target: &Target) -> Self {
        let slide = Slide::new(Some(&reports::inside(session.world(), target)), Choice::default());
        let Body::Drawn { picture, .. } = slide.body else { panic!("{target:?} has no picture") };
        Self { picture, sentence: slide.sentence.expect("a picture has a sentence").text }
    }

    fn at(session: &Session, address: &str) -> Self {
        Self::of(session, &Target::parse(address).expect("it is an inside"))
    }

    fn part(&self, class: &str) -> &Node {
        fn find<'a>(node: &'a Node, class: &str) -> Option<&'a Node> {
            let is_it =
                node.attributes.iter().any(|(name, value)| *name == "class" && value.split(' ').any(|it| it == class));
            is_it.then_some(node).or_else(|| node.kids.iter().find_map(|kid| find(kid, class)))
        }
        find(&self.picture, class).unwrap_or_else(|| panic!("no {class} in {}", self.picture.words()))
    }

    fn words(&self, class: &str) -> String {
        self.part(class).words().split_whitespace().collect::<Vec<_>>().join(" ")
    }

    /// The revision, the object and the change on a card.
    fn write(&self, card: &str) -> String {
        let words = self.words(card);
        let (_, write) = words.split_once("rev. ").expect("the card has a write");
        write.split(" written by").next().and_then(|write| write.split(" acted next").next()).unwrap().to_owned()
    }

    /// Where the last link in a part leads.
    fn link(&self, class: &str) -> Target {
        let Some(Action::Enter(target)) = self.part(class).actions().pop() else { panic!("{class} has no link") };
        target.clone()
    }
}

#[test]
fn the_links_follow_one_pod_from_your_command_to_its_rule_and_back() {
    for replicas in [4, 13] {
        let mut session = Session::open(5);
        session.run(&format!("kubectl scale deployment web --replicas={replicas}"));
        session.wait(8 * SECOND);
        // Later decisions must not get in the way.
        let mut target = Seen::at(&session, "apiserver").link("in-outcome");
        session.run("kubectl create deployment other --image=nginx --replicas=6");
        session.wait(5 * SECOND);

        let mut way = vec![Seen::of(&session, &target)];
        for _ in 0..5 {
            let last = way.last().unwrap();
            let next = last.link("in-writes");
            let seen = Seen::of(&session, &next);

            assert_eq!(seen.write("in-sees"), last.write("in-writes"));
            assert_eq!(Seen::of(&session, &seen.link("in-sees")).write("in-writes"), last.write("in-writes"));
            way.push(seen);
            target = next;
        }

        let created = way[1].write("in-writes");
        let pod = created.split(' ').nth(2).expect("it has created a pod");
        for index in [2, 3, 5] {
            assert!(way[index].words("in-drawing").contains(pod), "{pod} is not in {}", way[index].words("in-drawing"));
        }
        assert!(target.address().starts_with("kube-proxy/") && way[5].words("in-drawing").contains("adds a rule"));
    }
}

#[test]
fn the_kernel_has_the_rule_at_the_time_of_the_link_to_kube_proxy() {
    // If the rule arrived later, the sample that the link opens could still have the old rules.
    let scaled_up = || {
        let mut session = Session::open(5);
        session.run("kubectl scale deployment web --replicas=4");
        session
    };

    let mut session = scaled_up();
    session.wait(8 * SECOND);
    let mut link = Seen::at(&session, "apiserver").link("in-outcome");
    for _ in 0..5 {
        link = Seen::of(&session, &link).link("in-writes");
    }
    let linked_time = link.focus.take().expect("a link names its time").at;

    let mut again = scaled_up();
    while again.world().now() < linked_time {
        again.pump(linked_time - again.world().now());
    }
    assert_eq!(again.world().now(), linked_time);
    let rules = Seen::of(&again, &link).words("in-rules");
    assert!(rules.contains("pick 1 of 4"), "{rules}");
}

#[test]
fn a_paused_controller_leaves_the_gap_open_and_then_corrects_three_changes_at_once() {
    // After the longer pause, it has lost its Lease, and starts again.
    for seconds in [3, 30] {
        let mut session = Session::open(5);
        session.fault("kube-controller-manager", Fault::Pause);
        session.run("for size in 7 1 4; do kubectl scale deployment web --replicas=$size; done");
        session.wait(seconds * SECOND);

        let paused = Seen::at(&session, "controllers");
        assert!(paused.sentence.contains("wants 4 up-to-date replicas and has 3"), "{}", paused.sentence);
        assert!(paused.words("is-missed").contains("the last of 3 changes"));

        session.fault("kube-controller-manager", Fault::Resume);
        session.wait(35 * SECOND);
        let resumed = Seen::at(&session, "controllers");
        assert!(resumed.sentence.ends_with("One correction covers 3 changes."), "{}", resumed.sentence);
        assert!(resumed.write("in-writes").ends_with("replicas: 3 4"), "{}", resumed.write("in-writes"));
    }
}

#[test]
fn the_kernel_follows_stale_rules_while_kube_proxy_is_paused() {
    let mut session = Session::open(5);
    session.fault("kube-proxy controlplane", Fault::Pause);
    session.run("kubectl delete $(kubectl get pods -l app=web -o name | head -1)");
    session.wait(5 * SECOND);

    let before = Seen::at(&session, "kube-proxy/controlplane");
    let rules = before.words("in-branches");
    assert!(rules.contains("Stale rule") && rules.contains("ready, but no rule here"), "{rules}");
    assert!(before.words("is-missed").contains("EndpointSlice"));

    session.wait(5 * SECOND);
    assert_ne!(Seen::at(&session, "kube-proxy/controlplane").words("in-branches"), rules, "the counts go on");
}

#[test]
fn a_crash_comes_from_the_runtime_and_a_lost_node_from_a_timer() {
    let mut session = Session::open(5);
    session.run(
        r#"kubectl run crash --image=busybox --overrides='{"spec":{"nodeName":"worker1"}}' -- sh -c 'sleep 2; exit 1'"#,
    );
    session.wait(14 * SECOND);
    let crashed = Seen::at(&session, "kubelet/worker1");
    assert!(crashed.words("in-sees").contains("The runtime reports that the container crash exited with 1"));
    assert!(crashed.words("in-sandbox").contains("sandbox at 10.244.1."));

    session.fault("kubelet worker1", Fault::Stop);
    session.wait(25 * SECOND);
    assert!(Seen::at(&session, "controllers").words("is-late").starts_with("worker1"));

    session.wait(35 * SECOND);
    let lost = Seen::at(&session, "controllers");
    assert!(lost.words("in-sees").contains("A timer"));
    assert!(
        lost.words("in-writes").ends_with("Ready: True Unknown acted next node lifecycle controller"),
        "{}",
        lost.words("in-writes")
    );
}
