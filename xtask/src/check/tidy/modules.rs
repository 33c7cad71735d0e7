//! Finds cycles between the modules of a crate, which the compiler allows.

use std::collections::{BTreeMap, BTreeSet};

use super::{read, short_path, sources};
use anyhow::Result;

/// Each crate's folder, and the modules in it whose children must form no cycle. The empty name is its root.
const CRATES: [(&str, &[&str]); 2] =
    [("src/", &["", "base", "link", "views", "pages"]), ("crates/cluster/kube-apiserver/src/", &["", "server"])];

/// Many modules of the API server add methods to this type. Calling one needs no import, so it could hide a cycle.
const SHARED_IMPL: &str = "impl Server {";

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
    for (root, parents) in CRATES {
        let mut modules = Vec::new();
        for path in sources(&["rs"])?.iter().filter(|path| !path.ends_with("tests.rs")) {
            if let Some(file) = short_path(path).replace('\\', "/").strip_prefix(root) {
                modules.push(Module::new(file, &read(path)?));
            }
        }

        for parent in parents {
            if let Some(cycle) = cycle_in(parent, &modules) {
                found.push(format!("{root}{parent}: {cycle}: move what they share into a module of its own"));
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
    fn uses(&self, modules: &[Module]) -> Vec<Vec<String>> {
        let code = self.code.replace('\n', " ");
        let starts = code.match_indices("crate::").chain(code.match_indices("super::"));
        let named = starts.filter(|(at, _)| !code[..*at].ends_with("::")).flat_map(|(at, _)| paths(&code[at..]));
        let mut used: Vec<_> = named.map(|path| self.resolve(&path)).collect();

        let code = code.replace(' ', "");
        let receivers: &[&str] =
            if self.code.contains(SHARED_IMPL) { &["server.", "self.", "Self::"] } else { &["server."] };
        let is_called = |method| receivers.iter().any(|receiver| code.contains(&format!("{receiver}{method}(")));
        for module in modules {
            if module.shared_methods().any(is_called) {
                used.push(module.path.clone());
            }
        }
        used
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

    fn shared_methods(&self) -> impl Iterator<Item = &str> {
        let blocks = self.code.split(SHARED_IMPL).skip(1).filter_map(|rest| rest.split("\n}").next());
        blocks.flat_map(|block| block.split(" fn ").skip(1)).filter_map(|rest| rest.split(['(', '<']).next())
    }
}

/// A cycle between the children of a module, such as "a uses b uses a".
fn cycle_in(parent: &str, modules: &[Module]) -> Option<String> {
    let uses: Vec<_> = modules.iter().map(|module| (&module.path, module.uses(modules))).collect();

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
            assert_eq!(cycle_in(parent, &modules).as_deref(), expected, "{source}");
        }
    }
}
