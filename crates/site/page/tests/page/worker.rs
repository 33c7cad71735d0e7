//! What the Web Worker is to the site: a real [`Driver`] behind the protocol.

use border::Module;
use driver::{Driver, KubernetesSupport};
use protocol::{FromWorld, Input, PromptState, Session, Setup, TerminalId, ToWorld};
use std::rc::Rc;

/// The wall time of one pump, in microseconds.
const TICK: u64 = 50_000;
/// The number of pumps after which a test stops waiting: ten minutes.
const TICKS_MAX: usize = 12_000;

/// A world, with the messages that the page has not read yet.
pub struct Worker {
    pub driver: Driver,
    unread: Vec<FromWorld>,
    /// The module with its machine; `None` if that is in the same process, with all its code.
    module: Option<Rc<Module>>,
}

impl Worker {
    /// Opens a session. The following ticks prepare its world and replay its log.
    pub fn open(session: Session) -> Self {
        Self::open_with(session, None)
    }

    /// Opens a session, with the machine in a module whose parts each arrive a tick after they are asked for.
    pub fn open_with(session: Session, module: Option<Rc<Module>>) -> Self {
        let machines = module.as_ref().map_or_else(machine::maker, Module::maker);
        let mut unread = Vec::new();
        let mut driver = Driver::open(session, &machines, Some(KubernetesSupport::kubeadm()), &mut unread);
        driver.stop_hashing();
        Self { driver, unread, module }
    }

    /// Starts a session at whose end the world stands.
    pub fn resume(self, session: Session) -> Self {
        assert_eq!(self.driver.world().now(), session.now);
        Self { driver: self.driver.resume(session), ..self }
    }

    pub fn send(&mut self, message: ToWorld) {
        self.driver.handle(message, &mut self.unread);
    }

    /// Lets a moment pass, and returns all messages since the last tick.
    pub fn tick(&mut self) -> Vec<FromWorld> {
        if let Some(module) = &self.module {
            module.finish_downloads();
        }
        self.driver.pump(TICK, &mut || true, &mut self.unread);
        std::mem::take(&mut self.unread)
    }

    /// Ticks until the expected message arrives, and returns the messages of all those ticks.
    pub fn until(&mut self, is_expected: impl Fn(&FromWorld) -> bool) -> Vec<FromWorld> {
        let mut messages = Vec::new();
        for _ in 0..TICKS_MAX {
            let earlier = messages.len();
            messages.extend(self.tick());
            if messages[earlier..].iter().any(&is_expected) {
                return messages;
            }
        }
        panic!("the expected message never came");
    }

    /// Enters a line at the first terminal of a ready world, and returns the messages until its prompt is back.
    pub fn enter(&mut self, line: &str) -> Vec<FromWorld> {
        self.send(ToWorld::Input(Input::Submit { terminal: TerminalId(0), text: line.to_owned() }));
        self.until(|message| match message {
            FromWorld::Frame(frame) => frame.prompts.iter().any(|prompt| prompt.state == PromptState::Ready),
            _ => false,
        })
    }
}

/// What the terminals have printed in these messages.
pub fn output(messages: &[FromWorld]) -> String {
    let chunks = messages.iter().flat_map(|message| match message {
        FromWorld::Frame(frame) => frame.console.as_slice(),
        _ => &[],
    });
    chunks.map(|chunk| chunk.text.as_str()).collect()
}

#[test]
fn a_worker_answers_a_command() {
    let mut worker = Worker::open(Session::fresh(1, Setup::default()));
    worker.until(|message| matches!(message, FromWorld::Ready));

    assert!(output(&worker.enter("etcdctl put a b")).contains("OK"));
}
