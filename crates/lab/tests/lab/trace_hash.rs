//! The same seed and inputs give the same trace, bit for bit. `cargo xtask test parity` checks this for wasm with the
//! same sessions.

#[path = "../../examples/trace_hash.rs"]
mod sessions;

#[test]
fn equal_seeds_give_equal_traces() {
    let hash = sessions::replayed(1);
    assert_eq!(hash, sessions::replayed(1), "two runs of one seed differ");
    assert_ne!(hash, sessions::replayed(2), "the seed changes nothing");
}
