//! Finds cycles between the modules of a crate, which the compiler allows.

use std::collections::{BTreeMap, BTreeSet};

use super::{read, short_path, sources};
use anyhow::Result;

/// A crate whose modules must form no cycle.
struct Crate {
    folder: &'static str,
    /// The modules whose children are checked. The empty name is the root.
    parents: &'static [&'static str],
    shared_type: Option<SharedType>,
}

/// A type to which many modules add methods. Calling one needs no import, so it could hide a cycle.
#[derive(Clone, Copy)]
struct SharedType {
    name: &'static str,
    /// What a variable of the type is called.
    variable: &'static str,
    /// A module that calls all others, and whose own methods all others may call.
    hub: Option<&'static str>,
}

const SERVER: SharedType = SharedType { name: "Server", variable: "server", hub: None };
const WORLD: SharedType = SharedType { name: "World", variable: "world", hub: Some("world") };

const CRATES: [Crate; 5] = [
    Crate { folder: "src/", parents: &["", "base", "link", "views", "pages"], shared_type: None },
    Crate { folder: "crates/cluster/kube-apiserver/src/", parents: &["", "server"], shared_type: Some(SERVER) },
    Crate { folder: "crates/cluster/world/src/", parents: &[""], shared_type: Some(WORLD) },
    Crate { folder: "crates/cluster/reports/src/", parents: &[""], shared_type: None },
    Crate { folder: "crates/cluster/driver/src/", parents: &[""], shared_type: None },
];

/// For each module, the siblings that it uses.
type Graph<'a> = BTreeMap<&'a str, BTreeSet<&'a str>>;

struct Module {
    /// From the crate's root.
    path: Vec<String>,
    /// Without comments and tests.
    code: String,
}

pub fn no_cycles() -> Result<Vec<String>> {
    let mut found = Vec::new();
    for Crate { folder, parents, shared_type } in CRATES {
        let mut modules = Vec::new();
        for path in sources(&["rs"])?.iter().filter(|path| !path.ends_with("tests.rs")) {
            if let Some(file) = short_path(path).replace('\\', "/").strip_prefix(folder) {
                modules.push(Module::new(file, &read(path)?));
            }
        }

        for parent in parents {
            if let Some(cycle) = cycle_in(parent, &modules, shared_type) {
                found.push(format!("{folder}{parent}: {cycle}: move what they share into a module of its own"));
            }
        }
    }
    Ok(found)
}

impl Module {
    fn new(file: &str, source: &str) -> Self {
        let path = file.trim_end_matches(".rs").trim_end_matches("/mod").split('/').map(str::to_owned).collect();
        let lines = source.lines().take_while(|line| *line != "mod tests {");
        Self { path, code: lines.filter_map(|line| line.split("//").next()).collect::<Vec<_>>().join("\n") }
    }

    /// The paths of what it uses, from the crate's root.
    fn uses(&self, modules: &[Module], shared_type: Option<SharedType>) -> Vec<Vec<String>> {
        let code = self.code.replace('\n', " ");
        let starts = code.match_indices("crate::").chain(code.match_indices("super::"));
        let named = starts.filter(|(at, _)| !code[..*at].ends_with("::")).flat_map(|(at, _)| paths(&code[at..]));
        let mut used: Vec<_> = named.map(|path| self.resolve(&path)).collect();

        if let Some(shared_type) = shared_type {
            used.extend(self.callees(modules, shared_type));
        }
        used
    }

    /// The paths of the modules whose methods of the shared type it calls.
    fn callees(&self, modules: &[Module], shared_type: SharedType) -> Vec<Vec<String>> {
        let code = self.code.replace(['\n', ' '], "");
        let own_methods = self.impl_blocks(shared_type).concat().replace(['\n', ' '], "");
        let is_called = |method: &str| {
            code.contains(&format!("{}.{method}(", shared_type.variable))
                || ["self.", "Self::"].iter().any(|receiver| own_methods.contains(&format!("{receiver}{method}(")))
        };

        let mut callees = Vec::new();
        for module in modules.iter().filter(|module| module.path.first().map(String::as_str) != shared_type.hub) {
            let signatures = module.impl_blocks(shared_type).into_iter().flat_map(|block| block.split(" pub").skip(1));
            let mut methods = signatures.filter_map(|rest| rest.split_once(" fn ")?.1.split(['(', '<']).next());
            if methods.any(is_called) {
                callees.push(module.path.clone());
            }
        }
        callees
    }

    fn resolve(&self, path: &str) -> Vec<String> {
        let mut resolved = self.path.clone();
        for name in path.split("::") {
            match name {
                "crate" => resolved.clear(),
                "super" => drop(resolved.pop()),
                _ => resolved.push(name.to_owned()),
            }
        }
        resolved
    }

    /// The bodies of its `impl` blocks for the shared type, with or without a trait.
    fn impl_blocks(&self, shared_type: SharedType) -> Vec<&str> {
        let mut blocks = Vec::new();
        for keyword in ["impl", "for"] {
            let head = format!("{keyword} {} {{", shared_type.name);
            blocks.extend(self.code.split(&head).skip(1).filter_map(|rest| rest.split("\n}").next()));
        }
        blocks
    }
}

/// A cycle between the children of a module, such as "a uses b uses a".
fn cycle_in(parent: &str, modules: &[Module], shared_type: Option<SharedType>) -> Option<String> {
    let uses: Vec<_> = modules.iter().map(|module| (&module.path, module.uses(modules, shared_type))).collect();

    let mut graph = Graph::new();
    for (user, used) in &uses {
        let Some(user) = child(parent, user) else { continue };
        let siblings = used.iter().filter_map(|path| child(parent, path)).filter(|sibling| *sibling != user);
        graph.entry(user).or_default().extend(siblings);
    }

    // Removes the modules that lead into no cycle. Any walk through the others then has to repeat itself.
    while let Some((&leaf, _)) = graph.iter().find(|(_, used)| !used.iter().any(|name| graph.contains_key(name))) {
        graph.remove(leaf);
    }

    let mut walk = vec![*graph.keys().next()?];
    loop {
        let next = *graph[walk.last()?].iter().find(|name| graph.contains_key(*name))?;
        if let Some(start) = walk.iter().position(|name| *name == next) {
            return Some(format!("{} uses {next}", walk[start..].join(" uses ")));
        }
        walk.push(next);
    }
}

/// The child of `parent` that a path leads into.
fn child<'a>(parent: &str, path: &'a [String]) -> Option<&'a str> {
    match path {
        [first, ..] if parent.is_empty() => Some(first),
        [first, second, ..] if first == parent => Some(second),
        _ => None,
    }
}

/// The paths with which a text begins, such as `a::b` and `a::c` for `a::{b, c}; …`.
fn paths(text: &str) -> Vec<String> {
    let (mut found, mut prefixes, mut path) = (Vec::new(), Vec::new(), String::new());
    for letter in text.chars().chain([';']) {
        match letter {
            _ if letter.is_alphanumeric() || "_:*".contains(letter) => path.push(letter),
            '{' if path.is_empty() || path.ends_with("::") => prefixes.push(std::mem::take(&mut path)),
            ' ' if !prefixes.is_empty() => {}
            _ => {
                found.extend((!path.is_empty()).then(|| prefixes.concat() + &std::mem::take(&mut path)));
                if letter == '}' {
                    prefixes.pop();
                }
                if prefixes.is_empty() {
                    break;
                }
            }
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cycle_is_found_however_a_module_is_reached() {
        for (parent, source, expected) in [
            ("server", "use super::Plan; // crate::server::feed", None),
            ("server", "impl Cache { fn a(&self) { self.feed() } }", None),
            ("server", "use crate::{cache::{a,},\n server::{feed::Feed}};", Some("feed uses reply uses feed")),
            ("server", "use super::super::feed;", Some("feed uses reply uses feed")),
            ("server", "impl Server { fn a(&self) { self\n.feed() } }", Some("feed uses reply uses feed")),
            ("server", "fn a(server: &Server) { server.feed() }", Some("feed uses reply uses feed")),
            ("", "use crate::cache;", None),
            ("", "fn a() { crate::actor::run() }", Some("actor uses server uses actor")),
        ] {
            let modules = [
                Module::new("actor.rs", "use crate::server::feed;"),
                Module::new("server/feed/mod.rs", "use super::reply;\nimpl Server {\n    pub fn feed() {}\n}"),
                Module::new("server/reply/body.rs", source),
            ];
            assert_eq!(cycle_in(parent, &modules, Some(SERVER)).as_deref(), expected, "{source}");
        }
    }

    #[test]
    fn only_the_methods_of_the_hub_are_open_to_all() {
        for (source, expected) in [
            ("impl World { pub fn save(&self) { self.now() } }", None),
            ("impl World { pub fn save(&self) {}\n}\nimpl Disk { fn a(&self) { self.boot() } }", None),
            ("impl World { pub fn save(&self) { self.boot() } }", Some("disks uses nodes uses disks")),
            (
                "use crate::world::Handover; impl World { pub fn save() {} }",
                Some("disks uses world uses nodes uses disks"),
            ),
        ] {
            let modules = [
                Module::new("world/mod.rs", "impl World { pub fn now(&self) { self.boot() } }"),
                Module::new("nodes/mod.rs", "impl World { pub fn boot(&self) { self.save() } }"),
                Module::new("disks/mod.rs", source),
            ];
            assert_eq!(cycle_in("", &modules, Some(WORLD)).as_deref(), expected, "{source}");
        }
    }
}
