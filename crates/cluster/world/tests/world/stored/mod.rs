//! Stored sessions as files: the session written by a release, and its output.

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use driver::{Driver, KubernetesSupport};
use json::Value;
use protocol::{
    CommandView, FromWorld, Input, Inside, Logged, Part, PodView, ServiceView, Session, TerminalId, ToWorld,
};
use sim::Drift;
use std::collections::BTreeMap;

/// The time between two frames of the page, in microseconds.
const FRAME: u64 = 20_000;
/// The most world time for a line, in microseconds.
const LINE_LIMIT: u64 = 1_800_000_000;

/// A session with a question and its answer in the release that wrote it.
pub struct Stored {
    pub name: String,
    pub bytes: Vec<u8>,
    pub see: String,
    pub seen: Vec<String>,
}

impl Stored {
    pub fn read(path: &std::path::Path) -> Self {
        let text = std::fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
        let value: Value = json::from_str(&text).expect("it is JSON");
        let word = |name: &str| value[name].text().to_owned();
        let seen = value["seen"].items().iter();
        Self {
            name: path.file_stem().map(|stem| stem.to_string_lossy().into_owned()).unwrap_or_default(),
            bytes: URL_SAFE_NO_PAD.decode(word("fragment").trim_start_matches("#s=")).expect("it is base64"),
            see: word("see"),
            seen: seen.map(|line| line.text().to_owned()).collect(),
        }
    }
}

/// A page without a screen: it types, presses buttons, reads, and stores the session.
pub struct Page {
    pub driver: Driver,
    pub session: Session,
    /// Commands with results that differ from the stored session.
    pub differ: Vec<CommandView>,
    pub printed: Vec<String>,
    /// The text of all terminals, with prompts and typed lines.
    pub screen: String,
    /// Messages in flight between members, as in the Raft view.
    pub flights: Vec<u64>,
    /// The pods and Services as the diagram has them, and the pods that were just deleted.
    pub pods: BTreeMap<Part, PodView>,
    pub services: BTreeMap<Part, ServiceView>,
    pub deleted: Vec<PodView>,
    opened_at: u64,
    tags: u32,
}

impl Page {
    pub fn open(session: Session) -> Self {
        Self::open_drifting(session, Drift::default())
    }

    pub fn open_drifting(session: Session, drift: Drift) -> Self {
        let mut out = Vec::new();
        let kubernetes = Some(KubernetesSupport::kubeadm());
        let driver = Driver::open_drifting(session.clone(), &machine::maker(), kubernetes, drift, &mut out);
        let mut page = Self {
            driver,
            session,
            differ: Vec::new(),
            printed: vec![String::new(); 8],
            screen: String::new(),
            flights: Vec::new(),
            pods: BTreeMap::new(),
            services: BTreeMap::new(),
            deleted: Vec::new(),
            opened_at: 0,
            tags: 0,
        };
        while !out.contains(&FromWorld::Ready) {
            page.take(std::mem::take(&mut out));
            page.driver.pump(0, &mut || true, &mut out);
        }
        page.opened_at = page.driver.world().now();
        page.take(out);
        page
    }

    fn take(&mut self, out: Vec<FromWorld>) {
        for message in out {
            match message {
                FromWorld::Logged(logged) => self.log(logged),
                FromWorld::MadeUp(name) => self.session.names.push(name),
                FromWorld::Retold { session, differ } => (self.session, self.differ) = (session, differ),
                FromWorld::Frame(frame) => {
                    self.session.now = self.session.now.max(frame.now);
                    frame.commands.iter().for_each(|command| self.end(command));
                    for chunk in frame.console {
                        self.screen.push_str(&chunk.text);
                        if chunk.stream.is_output() {
                            self.printed[chunk.terminal.0 as usize].push_str(&chunk.text);
                        }
                    }
                }
                FromWorld::Inside(Inside::Raft(view)) => {
                    self.flights = view.flights.iter().map(|flight| flight.id).collect();
                }
                FromWorld::Kubernetes(news) => {
                    self.pods.extend(news.pods.into_iter().map(|pod| (pod.part(), pod)));
                    self.services.extend(news.services.into_iter().map(|service| (service.part(), service)));
                    self.pods.retain(|part, _| !news.gone.contains(part));
                    self.services.retain(|part, _| !news.gone.contains(part));
                    self.deleted = news.deleted;
                }
                FromWorld::SessionRefused { reason } => panic!("refused: {reason}"),
                _ => {}
            }
        }
    }

    fn end(&mut self, command: &CommandView) {
        self.session.ended.extend(command.stored_end().filter(|ended| ended.at > self.opened_at));
    }

    fn log(&mut self, logged: Logged) {
        self.session.now = self.session.now.max(logged.at);
        self.session.log.push(logged);
    }

    pub fn pump(&mut self) {
        let mut out = Vec::new();
        self.driver.pump(FRAME, &mut || true, &mut out);
        self.take(out);
    }

    pub fn wait(&mut self, time: u64) {
        let until = self.driver.world().now() + time;
        while self.driver.world().now() < until {
            self.pump();
        }
    }

    /// Sends a message that is not an input.
    pub fn send(&mut self, message: ToWorld) {
        let mut out = Vec::new();
        self.driver.handle(message, &mut out);
        self.take(out);
        self.pump();
    }

    pub fn give(&mut self, input: Input) {
        self.driver.handle(ToWorld::Input(input), &mut Vec::new());
        self.pump();
    }

    pub fn submit(&mut self, terminal: u32, text: &str) {
        self.give(Input::Submit { terminal: TerminalId(terminal), text: text.into() });
    }

    /// Types a line like a browser test does, between two markers, and returns its output.
    pub fn lines_of(&mut self, terminal: u32, line: &str) -> Vec<String> {
        self.tags += 1;
        let tag = format!("{}x{}", self.session.log.len(), self.tags);
        let from = self.printed[terminal as usize].len();
        self.submit(terminal, &format!("echo b''{tag}; {line}; echo e''{tag}"));
        let until = self.driver.world().now() + LINE_LIMIT;
        loop {
            let printed = &self.printed[terminal as usize][from..];
            if let Some((_, rest)) = printed.split_once(&format!("b{tag}\n"))
                && let Some((found, _)) = rest.split_once(&format!("e{tag}\n"))
            {
                return found.lines().map(|line| line.trim_end().to_owned()).collect();
            }
            if self.driver.world().now() > until {
                return vec![format!("(no end) {printed}")];
            }
            self.pump();
        }
    }
}

impl Page {
    /// Whether a program runs in the foreground of a terminal.
    pub fn is_busy(&self, terminal: u32) -> bool {
        let prompts = self.driver.world().prompts();
        prompts.iter().any(|prompt| prompt.terminal.0 == terminal && prompt.state == protocol::PromptState::Running)
    }

    /// Types a line, returns its output, and then waits for a while, as people do.
    pub fn run(&mut self, line: &str) -> Vec<String> {
        self.run_at(0, line)
    }

    pub fn run_at(&mut self, terminal: u32, line: &str) -> Vec<String> {
        let from = self.printed[terminal as usize].len();
        self.submit(terminal, line);
        let until = self.driver.world().now() + LINE_LIMIT;
        while self.is_busy(terminal) && self.driver.world().now() < until {
            self.pump();
        }
        self.pump();
        let printed = self.printed[terminal as usize][from..].lines().map(|line| line.trim_end().to_owned()).collect();
        self.wait(700_000 + 331_000 * (self.session.log.len() as u64 % 7));
        printed
    }
}
