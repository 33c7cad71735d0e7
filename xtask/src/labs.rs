//! `cargo xtask labs [NAME…]`: proves, with the native program, that each lab is unsolved at first, stays unsolved when
//! only time passes, and is solved by its own solution. It also proves other solutions and the exam tasks.

use crate::sh;
use anyhow::Result;

pub fn main(words: Vec<String>) -> Result<()> {
    let program = ["run", "--quiet", "--locked", "--release", "-p", "kubarium-cli", "--", "labs"];
    Ok(sh::cargo().args(program).arg(sh::root().join("content")).args(words).run()?)
}
