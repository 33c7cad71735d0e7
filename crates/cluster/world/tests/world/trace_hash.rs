//! The same seed and inputs give the same trace, bit for bit. `cargo xtask test parity` replays the same sessions in
//! wasm.

#[path = "../../examples/parity.rs"]
mod sessions;

#[test]
fn equal_seeds_give_equal_traces() {
    for session in [sessions::etcd, sessions::kubernetes] {
        let hash = |seed| sessions::replayed(session(seed)).0.world().trace_hash();
        assert_eq!(hash(1), hash(1), "two runs of one seed differ");
        assert_ne!(hash(1), hash(2), "the seed changes nothing");
    }
}
