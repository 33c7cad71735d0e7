//! `cargo xtask labs [NAME…]`: proves, with the native program, that each lab is unsolved at first, stays unsolved when
//! only time passes, and is solved by its own solution. It also proves other solutions and the exam tasks.

use crate::check::test;
use crate::sh;
use anyhow::Result;

pub fn main(words: Vec<String>) -> Result<()> {
    let labs = sh::command(test::program("kubarium")?).arg("labs").arg(sh::root().join("content"));
    Ok(labs.args(words).run()?)
}
