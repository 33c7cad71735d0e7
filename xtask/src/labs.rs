//! `cargo xtask labs [NAME…]`: proves, with the native program, that each lab is unsolved at first, stays unsolved when
//! only time passes, and is solved by its own solution. It also proves other solutions and the exam tasks.

use crate::sh;

pub fn main(words: Vec<String>) -> Result<(), String> {
    let program = ["run", "--quiet", "--locked", "--release", "-p", "kubarium-cli", "--", "labs"];
    sh::run(sh::cargo().args(program).arg(sh::root().join("content")).args(words))
}
