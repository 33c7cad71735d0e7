//! Runs wasm-bindgen in the version of `Cargo.lock`, with the options that the site needs.
//!
//! This is a program of its own, so that `cargo xtask serve` can show the text before wasm-bindgen is compiled.

#![forbid(unsafe_code)]

use anyhow::{Result, anyhow, bail};
use lexopt::{Parser, prelude::*};
use same_features as _; // Only for the features of its dependencies.
use wasm_bindgen_cli_support::Bindgen;

const USAGE: &str = "usage: xtask-bindgen [--keep-lld-exports] NAME MODULE FOLDER";

fn main() -> Result<()> {
    let mut bindgen = Bindgen::new();
    let mut operands = Vec::new();

    let mut parser = Parser::from_env();
    while let Some(argument) = parser.next()? {
        match argument {
            Long("keep-lld-exports") => _ = bindgen.keep_lld_exports(true),
            Value(operand) => operands.push(operand),
            _ => bail!(argument.unexpected()),
        }
    }
    let [name, module, folder] = operands.try_into().map_err(|_| anyhow!(USAGE))?;

    bindgen.input_path(module).out_name(&name.string()?).typescript(false).web(true)?.generate(folder)
}
