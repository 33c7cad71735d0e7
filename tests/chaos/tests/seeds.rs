//! Runs some seeds in every test run; `cargo xtask chaos` runs many more.

use chaos::plan::Plan;
use chaos::run;

#[track_caller]
fn check(seed: u64) {
    let outcome = run(&Plan::new(seed));
    assert_eq!(
        outcome.broken,
        None,
        "\n{}\nagain: cargo xtask chaos --seeds 1 --from {seed}",
        outcome.story.join("\n")
    );
}

#[test]
fn a_cluster_holds_its_promises_and_comes_to_rest() {
    // Seed 7 once left pods unready after their node had returned. In seed 22, a controller received the data that
    // another one had tried to write.
    [7, 22].into_iter().for_each(check);
}

#[test]
fn it_does_so_with_the_seed_of_the_commit() {
    check(sample::seed());
}
