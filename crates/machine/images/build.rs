//! Lists the files in `content/images`, so that a new one needs no change to the code.

use std::path::Path;

fn main() {
    let folder = "../../../content/images";
    println!("cargo::rerun-if-changed={folder}");
    let entries = std::fs::read_dir(folder).expect("content/images").map(|entry| entry.expect("its entries"));
    let mut names: Vec<String> = entries.filter_map(|entry| entry.file_name().into_string().ok()).collect();
    names.retain(|name| name.ends_with(".images"));
    names.sort();
    let row = |name: &String| {
        format!("({name:?}, include_str!(concat!(env!(\"CARGO_MANIFEST_DIR\"), \"/{folder}/{name}\")))")
    };
    let rows: Vec<String> = names.iter().map(row).collect();
    let out = std::env::var_os("OUT_DIR").expect("OUT_DIR, which Cargo sets");
    std::fs::write(Path::new(&out).join("files.rs"), format!("&[{}]", rows.join(","))).expect("a file in OUT_DIR");
}
