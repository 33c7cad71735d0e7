//! The parts of the project in which mutants are made: its libraries, and the site.

/// The folders that mutants are drawn from, unless you name others. Much of the site, `src/`, only runs in a browser.
pub const USUAL: [&str; 2] = ["crates/", "lib/"];

/// The part that a source file belongs to, by its path from the project's root.
pub fn of(file: &str) -> Option<&str> {
    match file.strip_suffix(".rs")?.split('/').collect::<Vec<_>>()[..] {
        ["src", ..] => Some("site"),
        [_, _, "src", "main" | "bin", ..] | [_, _, _, "src", "main" | "bin", ..] => None,
        ["crates" | "lib", name, "src", ..] | ["crates", _, name, "src", ..] if !name.starts_with("wasm-") => {
            Some(name)
        }
        _ => None,
    }
}

/// The package that contains a source file of a part.
pub(crate) fn package(file: &str) -> Option<String> {
    of(file).map(|part| format!("kubarium-{}", part.trim_start_matches("kubarium-")))
}

/// The root file of the crate that contains a source file of a part.
pub(crate) fn crate_root(file: &str) -> String {
    file.split_once("/src/").map_or_else(|| "src/main.rs".to_owned(), |(folder, _)| format!("{folder}/src/lib.rs"))
}
