//! Cargo only applies the features of `[build-dependencies]` to a package that has a build script.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
}
