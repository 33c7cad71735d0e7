//! The world's module in the Web Worker: owns a driver (a world and its clock), and transports the protocol. It contains no
//! logic. `js/start-worker.js` calls it.
//!
//! It holds no object of the browser between two calls, so a copy of its memory is a checkpoint. It is built as two wasm
//! modules: one for worlds with only etcd, and one that also supports worlds with Kubernetes.

#![forbid(unsafe_code)]

use driver::{Checkpoint, Driver, KubernetesSupport};
use machine_api::{Channel, MachineClient, Maker};
use protocol::{FromWorld, Session, ToWorld};
use std::cell::RefCell;
use wasm_alloc::Headroom;
use wasm_bindgen::prelude::wasm_bindgen;

/// How long one pump may block the worker, in milliseconds. Messages from the page are handled between pumps.
const PUMP_MILLIS: f64 = 10.0;
/// The same while a world is being prepared and the machine's module is loaded. There are no messages to handle then, and
/// browsers pause for some milliseconds between two pumps. The code for the first commands loads at the same time and
/// needs turns, too.
const PREPARING_MILLIS: f64 = 25.0;

#[wasm_bindgen]
extern "C" {
    /// Sends a question to the module with the learner's machine. There is no answer until that module has loaded.
    #[wasm_bindgen(js_name = askMachine)]
    fn ask_machine(question: &[u8]) -> Option<Vec<u8>>;

    #[wasm_bindgen(js_name = postMessage)]
    fn post_message(message: Vec<u8>);

    /// The wall time in milliseconds. Only the pace depends on it, never the events in the world.
    #[wasm_bindgen(js_namespace = performance, js_name = now)]
    fn wall() -> f64;
}

/// The channel to the other module of this worker.
struct OtherModule;

impl Channel for OtherModule {
    fn ask(&self, question: &[u8]) -> Option<Vec<u8>> {
        ask_machine(question)
    }
}

struct Worker {
    driver: Option<Driver>,
    machines: Maker,
    kubernetes: Option<KubernetesSupport>,
    /// The wall time of the last pump.
    pumped_at: f64,
    headroom: Headroom,
}

thread_local! {
    static WORKER: RefCell<Worker> = RefCell::new(Worker {
        driver: None,
        machines: MachineClient::maker(Box::new(OtherModule)),
        kubernetes: None,
        pumped_at: 0.0,
        headroom: Headroom::default(),
    });
}

fn post(messages: Vec<FromWorld>) {
    messages.iter().filter_map(|message| protocol::encode(message).ok()).for_each(post_message);
}

/// The session in a message that starts a world.
fn session_in(message: &[u8]) -> Option<Session> {
    match protocol::decode(message) {
        Ok(ToWorld::Start(session)) => Some(session),
        _ => None,
    }
}

/// Handles a message from the page.
#[wasm_bindgen]
pub fn receive(message: &[u8]) {
    let mut out = Vec::new();
    WORKER.with_borrow_mut(|worker| match protocol::decode(message) {
        Ok(ToWorld::Start(session)) => {
            // Two worlds would need twice the memory.
            worker.driver = None;
            worker.driver.insert(Driver::open(session, &worker.machines, worker.kubernetes, &mut out)).stop_hashing();
            worker.pumped_at = wall();
        }
        Ok(other) => worker.driver.iter_mut().zip([other]).for_each(|(driver, other)| driver.handle(other, &mut out)),
        Err(_) => {}
    });
    post(out);
}

/// Runs the world for the time since the last call. Returns whether it has more work at once. `has_rest` says whether
/// the rest of this module has arrived.
#[wasm_bindgen]
pub fn pump(has_rest: bool) -> bool {
    WORKER.with_borrow_mut(|worker| {
        let started = wall();
        let passed = ((started - worker.pumped_at) * 1000.0).clamp(0.0, 1e9) as u64;
        worker.pumped_at = started;
        let Some(driver) = &mut worker.driver else { return false };
        let is_alone = !driver.is_ready() && driver.world().machine().is_here();
        let limit = if is_alone { PREPARING_MILLIS } else { PUMP_MILLIS };
        let mut out = Vec::new();
        driver.limit_frames(driver.frame_interval_for_page());
        driver.defer_help(!has_rest);
        driver.pump(passed, &mut || wall() - started < limit, &mut out);
        post(out);
        worker.headroom.keep();
        driver.is_behind()
    })
}

/// Whether a checkpoint is due.
#[wasm_bindgen]
pub fn wants_checkpoint() -> bool {
    WORKER.with_borrow(|worker| worker.driver.as_ref().is_some_and(Driver::wants_checkpoint))
}

/// The label of the checkpoint that is stored now; empty without a world.
#[wasm_bindgen]
pub fn checkpoint() -> String {
    WORKER
        .with_borrow_mut(|worker| worker.driver.as_mut().map(|driver| driver.checkpoint().label()).unwrap_or_default())
}

/// Whether a message starts a session that may have a checkpoint.
#[wasm_bindgen]
pub fn may_resume(message: &[u8]) -> bool {
    session_in(message).is_some_and(|session| Checkpoint::may_exist(&session))
}

/// The world time of a checkpoint, if the session in the message passes through it.
#[wasm_bindgen]
pub fn fit(message: &[u8], label: &str) -> Option<f64> {
    let checkpoint = Checkpoint::of_label(label)?;
    checkpoint.fits(&session_in(message)?).then_some(checkpoint.now as f64)
}

/// Starts the session in the message, after the memory was replaced with a checkpoint that fits it.
#[wasm_bindgen]
pub fn resume(message: &[u8]) {
    WORKER.with_borrow_mut(|worker| {
        worker.driver = worker.driver.take().zip(session_in(message)).map(|(driver, session)| driver.resume(session));
        worker.pumped_at = wall();
        worker.headroom.accept();
    });
}

/// Tells the page that the module is loaded. `kubernetes` adds support for worlds with Kubernetes.
pub fn start(kubernetes: Option<KubernetesSupport>) {
    // The page gets the message of an error that the worker throws. A trap would have none.
    std::panic::set_hook(Box::new(|panic| wasm_bindgen::throw_str(&panic.to_string())));

    WORKER.with_borrow_mut(|worker| worker.kubernetes = kubernetes);
    post(vec![FromWorld::Loaded]);
}
