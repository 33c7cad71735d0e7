//! The entry points for a Web Worker.

use wasm_bindgen::prelude::*;

use crate::{Cluster, KubernetesPlan, Plan};

/// Runs the plan. `clock` returns milliseconds, `tell` takes a line.
///
/// # Errors
/// If the cluster refuses a request.
#[wasm_bindgen]
pub fn run(
    keys: u32,
    puts: u32,
    only: String,
    clock: &js_sys::Function,
    tell: &js_sys::Function,
) -> Result<(), String> {
    let plan = Plan { keys: keys.into(), puts: puts.into(), only };
    plan.run(&mut Cluster::new(0), &|| now(clock), &mut |line| say(tell, line))
}

/// Like [`run`], for Kubernetes.
///
/// # Errors
/// If the cluster does not reach an expected state in time.
#[wasm_bindgen]
pub fn run_kubernetes(
    nodes: u32,
    pods: u32,
    only: String,
    clock: &js_sys::Function,
    tell: &js_sys::Function,
) -> Result<(), String> {
    let memory = || core::arch::wasm32::memory_size::<0>() as u64 * 65_536;
    KubernetesPlan { nodes, pods, only }.run(&|| now(clock), &memory, &mut |line| say(tell, line))
}

/// The time in milliseconds. A page cannot read its processor time, so the program that drives the browser measures it
/// from outside.
fn now(clock: &js_sys::Function) -> [f64; 2] {
    [clock.call0(&JsValue::NULL).ok().and_then(|value| value.as_f64()).unwrap_or(f64::NAN), 0.0]
}

fn say(tell: &js_sys::Function, line: &str) {
    // If the listener is gone, only the figures are lost.
    let _ = tell.call1(&JsValue::NULL, &line.into());
}
