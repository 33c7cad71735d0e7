//! `cargo xtask mutants`: checks that the tests notice small mistakes in the code (`tests/mutants`).

use crate::sh;

pub fn main(words: Vec<String>) -> Result<(), String> {
    let mut mutants = sh::cargo();
    mutants.args(["run", "--quiet", "--locked", "-p", "kubarium-mutants", "--", "--out"]);
    sh::run(mutants.arg(sh::target_dir().join("mutants")).args(words))
}
