//! The second wasm module of the Web Worker: the learner's machine. It answers the questions of the first module
//! synchronously and in world time. It contains no logic.

#![forbid(unsafe_code)]

mod parts;

use machine_api::MachineServer;
use std::cell::RefCell;
// Linking it sets the module's allocator.
use wasm_alloc as _;
use wasm_bindgen::prelude::wasm_bindgen;

thread_local! {
    static SERVER: RefCell<MachineServer> = RefCell::new(MachineServer::new(machine::maker_with(parts::CODE)));
}

/// Answers a question of [`machine_api::MachineClient`].
#[wasm_bindgen]
pub fn answer(question: &[u8]) -> Vec<u8> {
    SERVER.with_borrow_mut(|server| server.answer(question))
}

fn main() {
    // The page gets the message of an error that the worker throws. A trap would have none.
    std::panic::set_hook(Box::new(|panic| wasm_bindgen::throw_str(&panic.to_string())));
}
