//! The program behind `cargo xtask`. Its commands are in the library, which `xtask/ship` also uses.

#![forbid(unsafe_code)]

fn main() -> std::process::ExitCode {
    xtask::main()
}
