//! Applies random applications, and compares Follow, the table of writes and its links with the settled cluster.

use calendar::micros::SECOND;
use driver::{Driver, KubernetesSupport};
use json::{Value, json};
use page::cluster::Known;
use picture::insides::slide::{Body, Choice, Slide};
use picture::insides::{Action, Node};
use protocol::decisions::{Component, Decisions, Target};
use protocol::writes::{Author, Headline, WriteCause, WriteRow, WriteTable};
use protocol::{
    Fault, FromWorld, Input, Nodes, Part, PodState, PodView, Program, PromptState, Session, Setup, Story, TerminalId,
    ToWorld,
};
use sim::Random;

const FRAME: u64 = SECOND / 4;
/// The time in which any of the commands has done its work, and in which the pods of a lost node are replaced.
const SETTLING: u64 = 100 * SECOND;
const EVICTION: u64 = 400 * SECOND;
const NAMESPACES: [&str; 2] = ["staging", "prod"];

/// A workload called `api` in each namespace.
#[derive(Debug)]
struct Application {
    kind: &'static str,
    namespaces: &'static [&'static str],
    replicas: u64,
    has_probe: bool,
    has_init_container: bool,
    has_claim: bool,
    has_service: bool,
}

impl Application {
    fn draw(seed: u64, random: &mut Random) -> Self {
        let kind = ["Deployment", "StatefulSet", "DaemonSet", "Job"][seed as usize % 4];
        Self {
            kind,
            namespaces: &NAMESPACES[..1 + random.below(2) as usize],
            replicas: 1 + random.below(4),
            has_probe: random.below(3) > 0 && kind != "Job",
            has_init_container: random.below(2) == 0,
            has_claim: random.below(2) == 0,
            has_service: random.below(3) > 0,
        }
    }

    fn pod(&self) -> Value {
        let mut spec = json!({});
        let mut container = json!({ "name": "app", "image": "nginx" });
        if self.kind == "Job" {
            container = json!({ "name": "app", "image": "busybox", "command": ["sleep", "6"] });
            spec["restartPolicy"] = "Never".into();
        }
        if self.has_probe {
            container["readinessProbe"] =
                json!({ "httpGet": { "path": "/", "port": 80 }, "initialDelaySeconds": 6, "periodSeconds": 2 });
        }
        if self.has_init_container {
            spec["initContainers"] = json!([{ "name": "prepare", "image": "busybox", "command": ["sleep", "2"] }]);
        }
        if self.has_claim {
            spec["volumes"] = json!([{ "name": "data", "persistentVolumeClaim": { "claimName": "data" } }]);
            container["volumeMounts"] = json!([{ "name": "data", "mountPath": "/data" }]);
        }
        spec["containers"] = json!([container]);
        json!({ "metadata": { "labels": { "app": "api" } }, "spec": spec })
    }

    fn objects(&self, namespace: &str) -> Vec<Value> {
        let object = |version: &str, kind: &str, name: &str, spec: Value| {
            let metadata = json!({ "name": name, "namespace": namespace });
            json!({ "apiVersion": version, "kind": kind, "metadata": metadata, "spec": spec })
        };
        let mut objects = Vec::new();
        if self.has_claim {
            let size = json!({ "storage": "1Gi" });
            let volume =
                json!({ "capacity": size.clone(), "accessModes": ["ReadWriteMany"], "hostPath": { "path": "/srv" } });
            let claim = json!({ "accessModes": ["ReadWriteMany"], "resources": { "requests": size } });
            objects.push(object("v1", "PersistentVolume", namespace, volume));
            objects.push(object("v1", "PersistentVolumeClaim", "data", claim));
        }

        let mut spec = json!({ "template": self.pod() });
        match self.kind {
            "Job" => spec["completions"] = self.replicas.into(),
            "DaemonSet" => {}
            _ => spec["replicas"] = self.replicas.into(),
        }
        if self.kind != "Job" {
            spec["selector"] = json!({ "matchLabels": { "app": "api" } });
        }
        objects.push(object(if self.kind == "Job" { "batch/v1" } else { "apps/v1" }, self.kind, "api", spec));

        if self.has_service {
            objects.push(object(
                "v1",
                "Service",
                "api",
                json!({ "selector": { "app": "api" }, "ports": [{ "port": 80 }] }),
            ));
        }
        objects
    }

    fn apply(&self) -> String {
        let items: Vec<Value> = self.namespaces.iter().flat_map(|namespace| self.objects(namespace)).collect();
        format!("echo '{}' | kubectl apply -f -", json!({ "apiVersion": "v1", "kind": "List", "items": items }))
    }

    /// A line that runs `kubectl` in each namespace.
    fn in_each(&self, arguments: &str) -> String {
        let arguments = arguments.replace("KIND", &self.kind.to_lowercase());
        let commands: Vec<String> = self.namespaces.iter().map(|it| format!("kubectl -n {it} {arguments}")).collect();
        commands.join("; ")
    }
}

/// A cluster, with what has been found to be false in it.
struct Walk {
    driver: Driver,
    known: Known,
    /// The latest command or fault.
    deed: String,
    faults: Vec<String>,
}

impl Walk {
    fn open(seed: u64) -> Self {
        let session = Session::fresh(seed, Setup::AtWork(Nodes::FEW));
        let mut driver = Driver::open(session, &machine::maker(), Some(KubernetesSupport::kubeadm()), &mut Vec::new());
        driver.stop_hashing();
        let mut walk = Self { driver, known: Known::default(), deed: String::new(), faults: Vec::new() };
        while !walk.driver.is_ready() {
            walk.pump(0);
        }
        walk.wait(3 * SECOND);
        walk
    }

    fn pump(&mut self, wall: u64) {
        let mut messages = Vec::new();
        self.driver.pump(wall, &mut || true, &mut messages);
        for message in messages {
            if let FromWorld::Kubernetes(news) = message {
                self.known.take(news);
            }
        }
    }

    fn wait(&mut self, time: u64) {
        let until = self.driver.world().now() + time;
        while self.driver.world().now() < until {
            self.pump(FRAME);
        }
    }

    fn give(&mut self, input: Input) {
        self.driver.handle(ToWorld::Input(input), &mut Vec::new());
        self.pump(FRAME);
    }

    fn run(&mut self, line: &str) {
        self.give(Input::Submit { terminal: TerminalId(0), text: line.into() });
        let limit = self.driver.world().now() + SETTLING;
        while self.driver.world().prompts().iter().any(|prompt| prompt.state == PromptState::Running) {
            assert!(self.driver.world().now() < limit, "it does not end: {line}");
            self.pump(FRAME);
        }
    }

    fn require(&mut self, is_true: bool, area: &str, complaint: impl FnOnce() -> String) {
        if !is_true {
            self.faults.push(format!("{area}: after {}: {}", self.deed, complaint()));
        }
    }

    /// Runs a command until the cluster has settled, and checks all that is said about it.
    fn check_command(&mut self, name: &str, line: &str) -> Story {
        name.clone_into(&mut self.deed);
        let before = own_pods(&self.known);
        self.run(line);
        self.wait(SETTLING);

        let command = self.driver.world().commands().last().expect("it has run").id;
        let mut messages = Vec::new();
        self.driver.handle(ToWorld::Replay(command), &mut messages);
        let Some(FromWorld::Story(Some(story))) = messages.pop() else { panic!("{line} has no story") };

        self.check_story(&story);
        self.check_table(&before);
        story
    }

    fn check_story(&mut self, story: &Story) {
        let script = picture::follow::script(story, None);
        println!("{}", self.deed);
        script.steps.iter().for_each(|step| println!("    {}", step.title));
        let last = script.steps.last().expect("a story has steps").spoken();
        println!("        {last}");

        self.require(story.awaits.is_none(), "Follow", || format!("it still says {:?}", story.awaits));
        let shot = page::follow::shots(story, &self.known).pop().expect("a story has steps");
        let (drawn, stored) = (states(&shot.scene.known), states(&self.known));
        self.require(drawn == stored, "Follow", || format!("it ends with {drawn:?}, and the cluster has {stored:?}"));

        let is_stuck =
            own_pods(&self.known).iter().any(|pod| !matches!(pod.state, PodState::Ready | PodState::Completed));
        self.require(last.contains("stuck") == is_stuck, "Follow", || format!("it ends with {last:?}: {stored:?}"));

        for (step, target) in story.steps.iter().zip(picture::follow::insides(story)) {
            let Some(target) = target else { continue };
            let words = self.open_inside(&target).1.words();
            self.require(!words.contains("no longer") && !words.is_empty(), "links", || {
                format!("the inside of {:?} says {words:?}", step.caption)
            });
        }
    }

    fn table(&self) -> WriteTable {
        match reports::inside(self.driver.world(), &Target::new(Component::Etcd)).decisions {
            Some(Decisions::Etcd(store)) => store.table,
            _ => panic!("etcd has an inside"),
        }
    }

    /// The id of the decision that an inside shows, and its picture.
    fn open_inside(&self, target: &Target) -> (String, Node) {
        let slide = Slide::new(Some(&reports::inside(self.driver.world(), target)), Choice::default());
        let picture = if let Body::Drawn { picture, .. } = slide.body { picture } else { Node::default() };
        (slide.shown.unwrap_or_default(), picture)
    }

    /// `before` has the pods from before the latest command or fault.
    fn check_table(&mut self, before: &[PodView]) {
        let (table, (_, picture)) = (self.table(), self.open_inside(&Target::new(Component::Etcd)));
        let lines = with_class(&picture, "writes-row");
        let pods = own_pods(&self.known);
        let has_two_namespaces = pods.iter().any(|pod| pod.namespace != pods[0].namespace);

        // The first line is the head of the table.
        for (row, line) in table.chain.iter().zip(&lines[1..]) {
            self.check_links(row, line);
            let Some(object) = &row.difference.object else { continue };
            let (namespace, words) = (&object.subject.namespace, line.words());
            let lacks_namespace = !namespace.is_empty() && !words.contains(&format!("{namespace}/"));
            self.require(!(has_two_namespaces && lacks_namespace), "rows", || format!("no namespace in {words:?}"));

            if matches!(row.difference.headline, Headline::Bound(_)) && NAMESPACES.contains(&namespace.as_str()) {
                self.check_bindings(row, &words, before);
            }
            if is_readiness(row) {
                self.check_cause(row, |cause| {
                    cause.difference.key == row.difference.key
                        && matches!(cause.difference.headline, Headline::Bound(_))
                });
            }
        }
    }

    /// A row of bindings counts the new pods of its namespace, and only names a node that all of them are on.
    fn check_bindings(&mut self, row: &WriteRow, words: &str, before: &[PodView]) {
        let object = row.difference.object.as_ref().expect("it is about a pod");
        let mut pods = own_pods(&self.known);
        pods.retain(|pod| pod.namespace == object.subject.namespace);
        // A StatefulSet uses its names again, so nothing shows which of its pods are new.
        if object.owner.as_ref().is_some_and(|owner| owner.kind == "StatefulSet") && !before.is_empty() {
            return;
        }
        pods.retain(|pod| before.iter().all(|old| old.part() != pod.part()));

        let nodes: Vec<&str> = pods.iter().map(|pod| pod.node.as_str()).collect();
        let is_shared = |node: &str| !words.contains(node) || nodes.iter().all(|other| *other == node);
        let is_true = nodes.len() == row.similar as usize + 1 && ["worker1", "worker2"].into_iter().all(is_shared);
        self.require(is_true, "rows", || format!("{words:?} stands for pods on {nodes:?}"));
    }

    fn check_cause(&mut self, row: &WriteRow, is_right: impl Fn(&WriteRow) -> bool) {
        let WriteCause::Write(revision) = row.cause else {
            return self.require(false, "causes", || format!("{} has the cause {:?}", row.difference.key, row.cause));
        };
        let focus = protocol::decisions::Focus { at: row.at, object: None, revision: Some(revision) };
        let report =
            reports::inside(self.driver.world(), &Target { focus: Some(focus), ..Target::new(Component::Etcd) });
        let Some(Decisions::Etcd(store)) = report.decisions else { panic!("etcd has an inside") };
        let cause = store.table.chain.iter().chain(&store.table.others).find(|it| it.revision == revision);
        self.require(cause.is_some_and(is_right), "causes", || {
            format!("{} has the cause {cause:?}", row.difference.key)
        });
    }

    /// Each link in a row opens the controller that it names, at the write that it names.
    fn check_links(&mut self, row: &WriteRow, line: &Node) {
        for action in line.actions() {
            let Action::Enter(target) = action else { continue };
            let revision = target.focus.as_ref().and_then(|focus| focus.revision).expect("a link names a write");
            let is_of_proxy = target.component == Component::Program(Program::KubeProxy);
            let author = match row.next.iter().find(|next| next.revision == revision) {
                Some(next) if is_of_proxy || revision != row.revision => &next.author,
                _ => &row.author,
            };

            let (shown, picture) = self.open_inside(target);
            let cards = with_class(&picture, if is_of_proxy { "in-sees" } else { "in-writes" });
            let has_write = cards.iter().any(|card| card.words().contains(&format!("rev. {revision}")));
            let report = reports::inside(self.driver.world(), target);
            let written =
                report.exchanges.iter().filter_map(|it| it.written.as_ref()).find(|it| it.revision == revision);
            let object = written.and_then(|it| it.difference.object.as_ref());
            let is_right = match (author, object) {
                (Author::You, Some(object)) => shown.ends_with(&object.subject.name),
                (Author::Controller { name, .. }, Some(object)) => {
                    let subjects = with_class(&picture, "in-subject");
                    let opened: Vec<&Action> = subjects.iter().flat_map(|it| it.actions()).collect();
                    let is_elsewhere = |action: &&Action| match action {
                        Action::Open(pod @ Part::Pod { .. }) => *pod != Part::of(&object.subject),
                        Action::Open(part) => part.subject().is_some_and(|it| {
                            ![it.namespace.as_str(), &object.subject.namespace].contains(&"")
                                && it.namespace != object.subject.namespace
                        }),
                        _ => false,
                    };
                    has_write && shown.starts_with(name) && !opened.iter().any(is_elsewhere)
                }
                (_, Some(object)) => {
                    has_write && shown.ends_with(&format!("{}/{}", object.subject.namespace, object.subject.name))
                }
                (_, None) => is_of_proxy && has_write,
            };
            self.require(is_right, "links", || {
                format!("{author:?} at {revision} in {:?} opens {shown:?}: {}", line.words(), picture.words())
            });
            let reloaded = Target::parse(&target.address());
            self.require(reloaded.as_ref() == Some(target), "addresses", || format!("{target:?} becomes {reloaded:?}"));
        }
    }

    fn check_lost_node(&mut self) {
        "the loss of a node".clone_into(&mut self.deed);
        let before = own_pods(&self.known);
        let node = before.first().map_or("worker1", |pod| &pod.node);
        self.give(Input::Fault { component: format!("node {node}"), fault: Fault::Stop });
        self.wait(EVICTION);
        self.check_table(&before);

        for row in self.table().chain.iter().filter(|row| row.difference.headline == Headline::MarkedForDeletion) {
            self.check_cause(row, |cause| format!("{:?}", cause.difference.headline).contains("NoExecute"));
        }
    }
}

fn own_pods(known: &Known) -> Vec<PodView> {
    let own = known.pods.iter().filter(|pod| NAMESPACES.contains(&pod.namespace.as_str()));
    own.map(|pod| PodView::clone(pod)).collect()
}

fn states(known: &Known) -> Vec<String> {
    own_pods(known).iter().map(|pod| format!("{}/{} {} {:?}", pod.namespace, pod.name, pod.node, pod.state)).collect()
}

fn is_readiness(row: &WriteRow) -> bool {
    matches!(&row.difference.headline, Headline::Field(line) if line.name == "Ready" && line.after.as_deref() == Some("True"))
}

fn with_class<'a>(node: &'a Node, class: &str) -> Vec<&'a Node> {
    let is_it = node.attributes.iter().any(|(name, value)| *name == "class" && value.split(' ').any(|it| it == class));
    is_it.then_some(node).into_iter().chain(node.kids.iter().flat_map(|kid| with_class(kid, class))).collect()
}

/// What is false about the application that a seed draws.
fn walk(seed: u64) -> Vec<String> {
    let mut random = Random::new(seed);
    let application = Application::draw(seed, &mut random);
    println!("seed {seed}: {application:?}");
    let mut walk = Walk::open(seed);
    walk.run("kubectl create namespace staging; kubectl create namespace prod");
    walk.wait(3 * SECOND);
    walk.check_command("apply", &application.apply());

    if application.kind != "Job" {
        let story = walk.check_command("a new image", &application.in_each("set image KIND api app=nginx:1.27"));
        let changes = story.steps.iter().filter_map(|step| step.change.as_ref());
        let changes: Vec<String> = changes.map(|change| format!("{:?}", change.difference)).collect();
        let shows = |words: &str| changes.iter().any(|it| it.contains("/registry/pods/") && it.contains(words));
        walk.require(shows(r#"after: Some("true")"#) && shows("headline: Deleted"), "Follow", || {
            "no pod becomes ready, or none goes".into()
        });

        match random.below(3) {
            0 if application.kind != "DaemonSet" => {
                walk.check_command("a scaling", &application.in_each("scale KIND api --replicas=5"));
            }
            1 => {
                walk.check_command("a drain", "kubectl drain worker1 --ignore-daemonsets --delete-emptydir-data");
                walk.run("kubectl uncordon worker1");
            }
            _ => _ = walk.check_command("a deleted pod", &application.in_each("delete pods -l app=api")),
        }
    }
    match random.below(3) {
        0 => _ = walk.check_command("a deletion", &application.in_each("delete KIND api")),
        1 if application.kind != "Job" => {
            walk.check_command("a bad image", &application.in_each("set image KIND api app=nginx:no-such-tag"));
        }
        _ => walk.check_lost_node(),
    }
    walk.faults
}

#[test]
fn follow_the_table_and_its_links_are_true_of_any_application() {
    let mut failures = Vec::new();
    for seed in sample::seeds(4) {
        failures.extend(walk(seed).into_iter().map(|fault| format!("seed {seed}: {fault}")));
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}
