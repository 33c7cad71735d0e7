//! A page without a screen, which keeps what the diagram needs.

use crate::checks;
use crate::drawing::Drawing;
use crate::stillness::Panes;
use crate::truth::{Rules, Truth, Wired};
use calendar::micros::SECOND;
use driver::{Driver, KubernetesSupport};
use lesson::spotlight::Spotlight;
use page::cluster::{Scene, diagram_query};
use picture::diagram::Sight;
use picture::press::Fold;
use protocol::objects::ObjectsView;
use protocol::{
    ClockControl, Fault, Flow, FromWorld, Input, Inside, Nodes, PromptState, Setup, Subscription, TerminalId, ToWorld,
};

/// The time between two frames, in microseconds.
const FRAME: u64 = 100_000;
/// A pane in which everything has room.
const ROOMY: (f32, f32) = (1_600.0, 1_000.0);
/// That one, then the front page's on a laptop, and that of a phone.
pub const SIZES: [(f32, f32); 3] = [ROOMY, (828.0, 412.0), (356.0, 372.0)];

/// The front page's cluster, with its visitors.
pub struct Session {
    driver: Driver,
    pub scene: Scene,
    pub objects: ObjectsView,
    pub flows: Vec<Flow>,
    pub panes: Panes,
    pub unfolded: Vec<Fold>,
    /// The messages that the frames have reported.
    pub messages: usize,
    /// What was done, for the message of a failure.
    diary: Vec<String>,
    paused: Vec<String>,
    is_worker_off: bool,
    pub wired: Wired,
    pub checks: usize,
}

impl Session {
    pub fn open(seed: u64) -> Self {
        Self::of(protocol::Session::fresh(seed, Setup::Serving(Nodes::FEW)))
    }

    pub fn of(stored: protocol::Session) -> Self {
        let seed = stored.seed;
        let driver = Driver::open(stored, &machine::maker(), Some(KubernetesSupport::kubeadm()), &mut Vec::new());
        let mut session = Self {
            driver,
            scene: Scene::default(),
            objects: ObjectsView::default(),
            flows: Vec::new(),
            panes: Panes::new(),
            unfolded: Vec::new(),
            messages: 0,
            diary: vec![format!("seed {seed}")],
            paused: Vec::new(),
            is_worker_off: false,
            wired: Wired { namespace: "default", name: checks::VISITED },
            checks: 0,
        };
        while !session.driver.is_ready() {
            session.pump(0);
        }

        session.send(ToWorld::Subscribe(Subscription::Objects(diagram_query(&Spotlight::default()))));
        session.send(ToWorld::Input(Input::Traffic {
            namespace: "default".into(),
            service: "website".into(),
            is_on: true,
        }));
        session.wait(3 * SECOND);
        session
    }

    pub fn world(&self) -> &world::World {
        self.driver.world()
    }

    pub fn send(&mut self, message: ToWorld) {
        self.driver.handle(message, &mut Vec::new());
    }

    pub fn pump(&mut self, wall: u64) {
        let mut messages = Vec::new();
        self.driver.pump(wall, &mut || true, &mut messages);

        for message in messages {
            match message {
                FromWorld::Frame(frame) => {
                    self.messages += frame.wire.len();
                    self.scene.members = frame.members;
                }
                FromWorld::Kubernetes(news) => self.scene.known.take(news),
                FromWorld::Inside(Inside::Objects(view)) => self.objects = view.open().expect("it was just encoded"),
                FromWorld::Flows(flows) => self.flows = flows,
                _ => {}
            }
        }
        self.watch(&Spotlight::default(), false);
    }

    /// Checks that nothing has moved since the last frame.
    pub fn watch(&mut self, spotlight: &Spotlight, calls_etcd: bool) {
        let mut sight = Sight::new(&self.scene, &self.objects, self.flows.first(), spotlight, &self.unfolded);
        sight.calls_etcd = calls_etcd;
        let plans = self.panes.watch(&sight);
        self.panes.forget_absent(&plans);
    }

    pub fn wait(&mut self, time: u64) {
        let until = self.driver.world().now() + time;
        while self.driver.world().now() < until {
            self.pump(FRAME);
        }
    }

    pub fn run(&mut self, line: &str) {
        self.diary.push(line.to_owned());
        self.send(ToWorld::Input(Input::Submit { terminal: TerminalId(0), text: line.into() }));
        self.pump(FRAME);

        let limit = self.driver.world().now() + 60 * SECOND;
        while self.driver.world().prompts().iter().any(|prompt| prompt.state == PromptState::Running) {
            assert!(self.driver.world().now() < limit, "it does not end: {line}");
            self.pump(FRAME);
        }
    }

    /// The standard output of a line, which runs in a fork.
    pub fn output_of(&self, line: &str) -> String {
        let mut fork = self.driver.world().fork();
        let shell = fork.log_in();
        let job = fork.exec(line, shell);
        fork.run_while(fork.now() + 60 * SECOND, &mut || job.code().is_none());
        assert_eq!(job.code(), Some(0), "{line}");
        String::from_utf8_lossy(&job.stdout()).into_owned()
    }

    pub fn fault(&mut self, component: &str, fault: Fault) {
        self.diary.push(format!("{fault:?} {component}"));
        self.paused.retain(|other| other != component);
        self.paused.extend((fault == Fault::Pause).then(|| component.to_owned()));

        self.send(ToWorld::Input(Input::Fault { component: component.into(), fault }));
        self.pump(FRAME);
    }

    pub fn toggle(&mut self, process: &str) {
        if !(self.is_worker_off && process.ends_with("worker1")) {
            let is_paused = self.paused.iter().any(|other| other == process);
            self.fault(process, if is_paused { Fault::Resume } else { Fault::Pause });
        }
    }

    /// Switches worker1 off, or on. Until it has booted, its pods are drawn as its runtime has them, not as they are stored.
    pub fn switch_worker(&mut self) {
        self.is_worker_off = !self.is_worker_off;
        self.paused.retain(|process| !process.ends_with("worker1"));
        self.fault("node worker1", if self.is_worker_off { Fault::Stop } else { Fault::Restart });
        self.wait(if self.is_worker_off { 0 } else { 40 * SECOND });
    }

    /// Checks the diagram, and returns all its words; `None` if the rules cannot be judged, as when they are changing.
    #[track_caller]
    pub fn check(&mut self) -> Option<String> {
        // `iptables-save` takes a moment, so it only proves the rules of an instant between two equal outputs.
        let earlier = Rules::of(self.driver.world());
        self.wait(FRAME);
        let rules = Some(Rules::of(self.driver.world())).filter(|rules| *rules == earlier)?;
        if rules.lead_to_system_pod(self.driver.world()) {
            return None;
        }

        // The views catch up while the world stands still.
        self.send(ToWorld::Clock(ClockControl::Pause));
        self.pump(2 * SECOND);
        self.send(ToWorld::Clock(ClockControl::Play));

        self.checks += 1;
        self.compare(rules).inspect_err(|complaint| panic!("{complaint}\nafter:\n{}", self.diary.join("\n"))).ok()
    }

    /// What is false in the diagram of a cluster at rest.
    pub fn complaint(&self) -> Option<String> {
        self.compare(Rules::of(self.driver.world())).err()
    }

    /// What is false in a drawing of a cluster at rest.
    pub fn complaint_about(&self, drawing: &Drawing) -> Option<String> {
        checks::is_true(drawing, &self.truth(Rules::of(self.driver.world()))).err()
    }

    fn truth(&self, rules: Rules) -> Truth<'_> {
        let unpowered = self.is_worker_off.then_some("worker1");
        Truth {
            world: self.driver.world(),
            rules,
            paused: &self.paused,
            unpowered,
            diary: &self.diary,
            wired: self.wired,
        }
    }

    fn compare(&self, rules: Rules) -> Result<String, String> {
        let truth = self.truth(rules);
        let spotlight = Spotlight::default();
        let sight = Sight::new(&self.scene, &self.objects, self.flows.first(), &spotlight, &[]);
        let unfolded = Sight::new(&self.scene, &self.objects, self.flows.first(), &spotlight, &[Fold::Objects]);

        let mut words = String::new();
        for size in SIZES {
            let drawing = Drawing::of(if size == ROOMY { &unfolded } else { &sight }, size);
            let complete = || if size == ROOMY { checks::is_complete(&drawing, &truth) } else { Ok(()) };
            checks::is_true(&drawing, &truth).and_then(|()| complete()).map_err(|why| format!("at {size:?}: {why}"))?;
            words += &drawing.words();
        }
        Ok(words)
    }
}
