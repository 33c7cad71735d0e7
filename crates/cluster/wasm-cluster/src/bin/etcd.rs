//! The worker's first module, for worlds with only etcd.

#![forbid(unsafe_code)]

fn main() {
    wasm_cluster::start(None);
}
