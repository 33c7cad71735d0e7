//! Limits the module's memory, so that a single pump cannot exhaust the browser's (`js/start-worker.js`, `BUDGET`).

#![forbid(unsafe_code)]

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    if std::env::var("CARGO_CFG_TARGET_ARCH").is_ok_and(|arch| arch == "wasm32") {
        println!("cargo::rustc-link-arg-bins=--max-memory={}", 1 << 30);
    }
}
