//! The order of the modules inside a crate, which Cargo cannot enforce.

use super::{read, short_path, sources};
use anyhow::Result;

/// The folders of a crate's `src/` and their modules, from the bottom to the top. A module uses only those before it,
/// so there is no cycle on a floor either.
type Floors = [(&'static str, &'static str)];

const SITE: &Floors = &[
    ("base", "dom panic clipboard flow script paint fetch route router component inside island layout screen_output"),
    ("base", "lazy dialog"),
    ("link", "session store theme progress note catalog world_link opening embed reading"),
    ("views", "hooks rows map about causes"),
    ("views", "help console player diagram objects etcd_page etcd_view files story panel timeline insides breakage"),
    ("views", "new_cluster share report"),
    ("pages", "questions"),
    (
        "pages",
        "learning drills scenes notes header practice shelf author banner design routes workbench dialogs startup app",
    ),
];

const API_SERVER: &Floors = &[
    (
        "",
        "meta page backend encryption modes cache counts tokens authz impersonation custom naming cleanup aggregation",
    ),
    ("", "gates serving offered audit clients pod_security plugins config options"),
    (
        "",
        "scale change webhook conversion progress task decisions view watchers read context admission write bootstrap",
    ),
    ("server", "state audit authn components compaction reload http reply"),
    ("server", "watch store kubelets connections logs exec forward webhook admission conversion process"),
    ("server", "responses controllers bootstrap heartbeat feed input"),
    ("", "actor testing"),
];

/// Each crate's folder and floors, and the type to which many of its modules add methods.
const CRATES: [(&str, &Floors, Option<&str>); 2] =
    [("src/", SITE, None), ("crates/cluster/kube-apiserver/src/", API_SERVER, Some("Server"))];

pub fn lower_modules_only() -> Result<Vec<String>> {
    let (paths, mut found) = (sources(&["rs"])?, Vec::new());
    for (root, floors, shared) in CRATES {
        let mut files = Vec::new();
        for path in paths.iter().filter(|path| !path.ends_with("tests.rs")) {
            if let Some(file) = short_path(path).replace('\\', "/").strip_prefix(root) {
                files.push((file.to_owned(), read(path)?));
            }
        }
        for (file, source) in &files {
            let calls = shared.into_iter().flat_map(|name| calls_upward(floors, name, &files, file, source));
            let all = offences(floors, file, source).into_iter().chain(calls);
            found.extend(all.map(|offence| format!("{root}{file} {offence}")));
        }
    }
    Ok(found)
}

/// The path of a file's module, given the file's path below `src/`.
fn place(file: &str) -> Vec<&str> {
    file.trim_end_matches(".rs").trim_end_matches("/mod").split('/').collect()
}

/// The position from the bottom of the module with which a path begins.
fn height(floors: &Floors, path: &[&str]) -> Option<usize> {
    let mut all = floors.iter().flat_map(|(folder, modules)| modules.split(' ').map(move |module| [*folder, module]));
    all.position(|known| path.starts_with(&known[usize::from(known[0].is_empty())..]))
}

/// The calls of methods that higher modules add to the type `name`. They need no import, so they could hide a cycle.
fn calls_upward(floors: &Floors, name: &str, files: &[(String, String)], file: &str, source: &str) -> Vec<String> {
    let code: String = source.split_whitespace().collect();
    let (start, own) = (format!("impl {name} {{"), height(floors, &place(file)));
    let mut receivers = vec![format!("{}.", name.to_lowercase())];
    if source.contains(&start) {
        receivers.extend(["self.".to_owned(), "Self::".to_owned()]);
    }
    let above = files.iter().filter(|(other, _)| height(floors, &place(other)) > own);
    let blocks = above.flat_map(|(_, source)| source.split(&start).skip(1)).filter_map(|rest| rest.split("\n}").next());
    let methods = blocks.flat_map(|block| block.split(" fn ").skip(1)).filter_map(|rest| rest.split(['(', '<']).next());
    let called = methods.filter(|method| receivers.iter().any(|it| code.contains(&format!("{it}{method}("))));
    called.map(|method| format!("calls {name}::{method}, which is above it: return a result instead")).collect()
}

/// What is wrong with the paths in a file.
fn offences(floors: &Floors, file: &str, source: &str) -> Vec<String> {
    let place = place(file);
    let is_in_folder = floors.iter().any(|(folder, _)| *folder == place[0]);
    let depth = place.len() - usize::from(is_in_folder);
    if depth == 0 || matches!(file, "main.rs" | "lib.rs") {
        return Vec::new();
    }
    let Some(own) = height(floors, &place) else {
        return vec![format!("is on no floor: add its module to {}", file!())];
    };
    let code: String = source.lines().filter(|line| !line.trim_start().starts_with("//")).collect();
    let mut found = Vec::new();
    for path in code.split("crate::").skip(1).flat_map(paths) {
        let used = height(floors, &path.split("::").collect::<Vec<_>>());
        if used.is_none_or(|used| used > own) {
            found.push(format!("uses {path}, which is not below it: move what both need down"));
        }
    }
    // In a module of tests, `super` is the file itself.
    if code.split("mod tests").next().is_some_and(|code| code.contains(&"super::".repeat(depth))) {
        found.push("leaves its module with `super`: begin the path with `crate`".to_owned());
    }
    found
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
    fn modules_outside_of_folders_have_an_order_too() {
        for (file, source, count) in [
            ("server/reply.rs", "use crate::{cache::Cache, server::state::Server};", 0),
            ("write/create.rs", "use super::Plan;", 0),
            ("cache.rs", "use crate::{Config, authz, server::state::Server};", 3),
            ("cache.rs", "use super::authz;", 1),
        ] {
            assert_eq!(offences(API_SERVER, file, source).len(), count, "{file}: {source}");
        }
    }

    #[test]
    fn a_module_may_only_call_methods_from_below_it() {
        let files = [("server/process.rs".to_owned(), "impl Server {\n    pub fn process() {}\n}".to_owned())];
        for (file, source, count) in [
            ("server/feed.rs", "impl Server { fn a(&self) { self.process() } }", 0),
            ("server/reply.rs", "impl Server { fn a(&self) { self\n.process() } }", 1),
            ("server/http/route.rs", "fn a(server: &Server) { server.process() }", 1),
            ("cache.rs", "impl Cache { fn a(&self) { self.process() } }", 0),
        ] {
            assert_eq!(calls_upward(API_SERVER, "Server", &files, file, source).len(), count, "{file}: {source}");
        }
    }

    #[test]
    fn a_module_may_only_use_those_below_it() {
        for (file, source, count) in [
            ("views/diagram/mod.rs", "use crate::{base::{dom, route::Route}, link::session};", 0),
            ("views/diagram/pods.rs", "use super::draw; fn a() { crate::base::dom::now() }", 0),
            ("views/diagram/pods.rs", "use crate::{base::{dom,}, pages::{app, notes::Body}};", 2),
            ("base/dom.rs", "fn a() { crate::base::router::query() }", 1),
            ("base/dom.rs", "use super::router;", 1),
            ("base/dom.rs", "use crate::build::pages;", 1),
            ("views/unknown.rs", "", 1),
            ("stray.rs", "", 1),
        ] {
            assert_eq!(offences(SITE, file, source).len(), count, "{file}: {source}");
        }
    }
}
