//! The Web Worker in which the world runs.

use crate::base::{dom, router::Router};
use js_sys::Uint8Array;
use protocol::{Session, ToWorld};
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen::{JsCast, prelude::Closure};
use web_sys::{ErrorEvent, Event, MessageEvent, Worker, WorkerOptions, WorkerType};

/// The words that the page and the worker's script exchange about downloads (`js/start-worker.js`).
const CAN_ANSWER: &str = "can answer";
const PREFETCH: &str = "prefetch";
const PREFETCH_COMMON: &str = "prefetch common";
const HAS_COMMON_CODE: &str = "has common code";
/// Asks for the code with which pods answer requests, and says that it has loaded.
const SERVERS: &str = "servers";
/// Say that the worker stops until a download has ended, and that it goes on (`js/stages.js`).
const BLOCKED: &str = "blocked";
const UNBLOCKED: &str = "unblocked";
/// Announce a world that needs more code than a new one.
const ESSAY: &str = "essay";
const LESSON: &str = "lesson";
const REPLAY: &str = "replay";
/// Announces a session at whose end the worker's world already stands.
const RESUME: &str = "resume";
/// Allows the worker to store checkpoints.
const CHECKPOINTS: &str = "checkpoints";
/// The worker's question whether the page has read its messages, and the answer.
const READ: &str = "read";

/// Why a simulation has failed if a download has.
pub const NOT_LOADED: &str = "its code could not be loaded";

/// A report from the worker.
pub enum Report {
    /// An encoded [`protocol::FromWorld`].
    Message(Vec<u8>),
    /// The code for the first commands has loaded.
    CanAnswer,
    /// The code for the stories and the next commands has loaded, or failed to.
    HasCommonCode,
    /// The answer to [`WorldWorker::fetch_servers`].
    CanServe,
    /// Whether the worker stands still until code has arrived.
    Blocked(bool),
    /// The worker has ended; contains the reason for the learner.
    Died(String),
}

/// A running worker. Dropping it ends it.
pub struct WorldWorker {
    worker: Worker,
    /// Whether it is still in use. A replaced worker may still have messages in the queue.
    alive: Rc<Cell<bool>>,
    _on_message: Closure<dyn FnMut(MessageEvent)>,
    _on_error: Closure<dyn FnMut(web_sys::Event)>,
}

impl WorldWorker {
    /// Starts a worker with a cluster module, `etcd` or `kubernetes`, and passes its messages to `report`.
    ///
    /// # Errors
    /// If the browser does not start workers.
    pub fn spawn(router: Router, modules: &str, report: impl Fn(Report) + 'static) -> Result<Self, String> {
        let script = router.asset(&dom::meta("kubarium-worker").unwrap_or_default());
        let options = WorkerOptions::new();
        options.set_type(WorkerType::Module);
        options.set_name(modules);
        let worker = Worker::new_with_options(&script, &options)
            .map_err(|_| "this browser does not allow Web Workers on this page".to_owned())?;
        let report = Rc::new(report);
        let alive = Rc::new(Cell::new(true));
        let on_message = {
            let (report, alive) = (Rc::clone(&report), Rc::clone(&alive));
            let asking = worker.clone();
            // A worker that is gone needs no answer.
            let answer = move || drop(asking.post_message(&READ.into()));
            answer();
            Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
                if !alive.get() {
                    return;
                }
                if event.data() == SERVERS {
                    return report(Report::CanServe);
                }
                if event.data() == BLOCKED || event.data() == UNBLOCKED {
                    return report(Report::Blocked(event.data() == BLOCKED));
                }
                if event.data() == READ {
                    return answer();
                }
                if event.data() == CAN_ANSWER {
                    return report(Report::CanAnswer);
                }
                if event.data() == HAS_COMMON_CODE {
                    return report(Report::HasCommonCode);
                }
                let Some(bytes) = event.data().dyn_ref::<Uint8Array>().map(Uint8Array::to_vec) else { return };
                report(Report::Message(bytes));
            })
        };
        let on_error = {
            let alive = Rc::clone(&alive);
            Closure::<dyn FnMut(Event)>::new(move |event: Event| {
                if !alive.replace(false) {
                    return;
                }
                event.prevent_default();
                // If the script cannot be loaded, the event has no message.
                let message = event.dyn_ref::<ErrorEvent>().map(ErrorEvent::message).filter(|words| !words.is_empty());
                report(Report::Died(message.unwrap_or_else(|| NOT_LOADED.to_owned())));
            })
        };
        worker.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        worker.set_onerror(Some(on_error.as_ref().unchecked_ref()));
        Ok(Self { worker, alive, _on_message: on_message, _on_error: on_error })
    }

    /// Asks it to fetch the code with which pods answer requests, as soon as it may prefetch.
    pub fn fetch_servers(&self) {
        let _ = self.worker.post_message(&SERVERS.into());
    }

    /// Lets it store checkpoints in the browser.
    pub fn allow_checkpoints(&self) {
        // Without them, a replay only takes longer.
        let _ = self.worker.post_message(&CHECKPOINTS.into());
    }

    /// Sends a message.
    ///
    /// # Errors
    /// If the message cannot be encoded or the worker is gone.
    pub fn send(&self, message: &ToWorld) -> Result<(), String> {
        if let ToWorld::Start(session) = message
            && let Some(kind) = announcement(session)
        {
            // If the worker is gone, the next message fails too.
            let _ = self.worker.post_message(&kind.into());
        }

        self.post(message)
    }

    /// Starts a session that its world has just played, without a replay.
    ///
    /// # Errors
    /// As for [`Self::send`].
    pub fn resume(&self, session: Session) -> Result<(), String> {
        let _ = self.worker.post_message(&RESUME.into());
        self.post(&ToWorld::Start(session))
    }

    fn post(&self, message: &ToWorld) -> Result<(), String> {
        let bytes = Uint8Array::from(protocol::encode(message)?.as_slice());
        self.worker.post_message(&bytes).map_err(|_| "the simulation has ended".to_owned())
    }

    /// Lets it fetch the code of the stories and the next commands, but no more.
    pub fn prefetch_common(&self) {
        let _ = self.worker.post_message(&PREFETCH_COMMON.into());
    }

    /// Lets it fetch the code that the first commands do not need.
    pub fn prefetch(&self) {
        // If the worker is gone, it needs no code.
        let _ = self.worker.post_message(&PREFETCH.into());
    }
}

/// The word for the code that a session needs; `None` for a new world without a lesson.
fn announcement(session: &Session) -> Option<&'static str> {
    if !session.log.is_empty() || session.now > 0 {
        return Some(REPLAY);
    }
    match &session.lab {
        Some(lab) if lab.is_switched_off() => Some(ESSAY),
        Some(_) => Some(LESSON),
        None => session.has_add_ons().then_some(LESSON),
    }
}

impl Drop for WorldWorker {
    fn drop(&mut self) {
        self.alive.set(false);
        self.worker.set_onmessage(None);
        self.worker.set_onerror(None);
        self.worker.terminate();
    }
}
