//! The Web Worker: owns a driver (a world and its clock), pumps it, and transports the protocol. It contains no logic.
//!
//! It is built as two wasm modules: one for worlds with only etcd, and one that also supports worlds with Kubernetes.

#![forbid(unsafe_code)]

use gloo_timers::callback::Timeout;
use js_sys::Uint8Array;
use machine_api::{Channel, MachineClient, Maker};
use protocol::{FromWorld, ToWorld};
use std::{cell::RefCell, rc::Rc};
use wasm_alloc::Headroom;
use wasm_bindgen::{JsCast, prelude::*};
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};
use world::{Driver, Kubernetes};

/// How long one pump may block the worker, in milliseconds. Messages from the page are handled between pumps.
const PUMP_MILLIS: f64 = 10.0;
/// The same while a world is being prepared and the machine's module is loaded. There are no messages to handle then, and
/// browsers pause for some milliseconds between two pumps. The code for the first commands loads at the same time and
/// needs turns, too.
const PREPARING_MILLIS: f64 = 25.0;
/// The pause between pumps in milliseconds: about one frame of the page.
const FRAME_MILLIS: u32 = 16;

#[wasm_bindgen]
extern "C" {
    /// Sends a question to the module with the learner's machine. There is no answer until that module has loaded. See
    /// `start-worker.js`.
    #[wasm_bindgen(js_name = askMachine)]
    fn ask_machine(question: &[u8]) -> Option<Vec<u8>>;
}

/// The channel to the other module of this worker.
struct OtherModule;

impl Channel for OtherModule {
    fn ask(&self, question: &[u8]) -> Option<Vec<u8>> {
        ask_machine(question)
    }
}

struct Worker {
    scope: DedicatedWorkerGlobalScope,
    driver: Option<Driver>,
    machines: Maker,
    kubernetes: Option<Kubernetes>,
    /// The wall time of the last pump in milliseconds. Only the pace depends on it, never the events in the world.
    pumped_at: f64,
    headroom: Headroom,
}

impl Worker {
    fn wall(&self) -> f64 {
        self.scope.performance().map_or(0.0, |performance| performance.now())
    }

    fn post(&self, messages: Vec<FromWorld>) {
        for message in messages {
            let Ok(bytes) = protocol::encode(&message) else { continue };
            // If the page is gone, no one needs the message.
            let _ = self.scope.post_message(&Uint8Array::from(bytes.as_slice()));
        }
    }

    fn receive(&mut self, message: ToWorld) {
        let mut out = Vec::new();
        match message {
            ToWorld::Start(session) => {
                self.driver.insert(Driver::open(session, &self.machines, self.kubernetes, &mut out)).stop_hashing();
                self.pumped_at = self.wall();
            }
            other => {
                if let Some(driver) = &mut self.driver {
                    driver.handle(other, &mut out);
                }
            }
        }
        self.post(out);
    }

    fn pump(&mut self) {
        let started = self.wall();
        let passed = ((started - self.pumped_at) * 1000.0).clamp(0.0, 1e9) as u64;
        self.pumped_at = started;
        let scope = self.scope.clone();
        let is_alone = |driver: &Driver| !driver.is_ready() && driver.world().machine().is_here();
        let limit = if self.driver.as_ref().is_some_and(is_alone) { PREPARING_MILLIS } else { PUMP_MILLIS };
        let mut in_time = || scope.performance().is_none_or(|performance| performance.now() - started < limit);
        let mut out = Vec::new();
        if let Some(driver) = &mut self.driver {
            driver.pump(passed, &mut in_time, &mut out);
        }
        self.post(out);
        self.headroom.keep();
    }
}

/// Pumps the driver repeatedly, with a pause in between. A busy world gets the next turn at once.
fn keep_pumping(worker: Rc<RefCell<Worker>>) {
    let busy = {
        let mut worker = worker.borrow_mut();
        worker.pump();
        worker.driver.as_ref().is_some_and(Driver::is_behind)
    };
    Timeout::new(if busy { 0 } else { FRAME_MILLIS }, move || keep_pumping(worker)).forget();
}

/// Starts to listen to the page. `kubernetes` adds support for worlds with Kubernetes.
pub fn start(kubernetes: Option<Kubernetes>) {
    let Ok(scope) = js_sys::global().dyn_into::<DedicatedWorkerGlobalScope>() else { return };
    let worker = Rc::new(RefCell::new(Worker {
        scope: scope.clone(),
        driver: None,
        machines: MachineClient::maker(Box::new(OtherModule)),
        kubernetes,
        pumped_at: 0.0,
        headroom: Headroom::default(),
    }));
    let receiver = worker.clone();
    let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
        // Other messages are for the script that has started this module.
        let Ok(bytes) = event.data().dyn_into::<Uint8Array>() else { return };
        if let Ok(message) = protocol::decode::<ToWorld>(&bytes.to_vec()) {
            receiver.borrow_mut().receive(message);
        }
    });
    scope.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
    on_message.forget();
    worker.borrow().post(vec![FromWorld::Loaded]);
    keep_pumping(worker);
}
