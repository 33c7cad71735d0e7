//! The floors inside the site's crate, which Cargo cannot enforce.

use super::{read, short_path, sources};

/// The folders of `src/` and their modules, from the bottom to the top. A module uses only those before it, so there
/// is no cycle on a floor either.
const FLOORS: [(&str, &str); 4] = [
    ("base", "reactive dom inbox paint fetch route router component layout screen_output parts"),
    ("link", "session store theme progress catalog world_link opening embed"),
    ("views", "console diagram objects etcd_view files story panel timeline breakage new_cluster share"),
    ("pages", "learning drills experiments notes header practice shelf author workbench linker app"),
];

pub fn lower_modules_only() -> Result<Vec<String>, String> {
    let mut found = Vec::new();
    for path in sources(&["rs"])? {
        let name = short_path(&path).replace('\\', "/");
        if let Some(file) = name.strip_prefix("src/") {
            found.extend(offences(file, &read(&path)?).into_iter().map(|offence| format!("{name} {offence}")));
        }
    }
    Ok(found)
}

/// The position of a module from the bottom.
fn height(floor: &str, module: &str) -> Option<usize> {
    let mut all = FLOORS.iter().flat_map(|(floor, modules)| modules.split(' ').map(move |module| (*floor, module)));
    all.position(|known| known == (floor, module))
}

/// What is wrong with a file, given its path below `src/`.
fn offences(file: &str, source: &str) -> Vec<String> {
    let place: Vec<&str> = file.trim_end_matches(".rs").trim_end_matches("/mod").split('/').collect();
    let own = match place[..] {
        [name] if name == "main" || FLOORS.iter().any(|(floor, _)| *floor == name) => return Vec::new(),
        [floor, module, ..] => height(floor, module),
        _ => None,
    };
    let Some(own) = own else { return vec![format!("is on no floor: add its module to {}", file!())] };
    let code: String = source.lines().filter(|line| !line.trim_start().starts_with("//")).collect();
    let mut found = Vec::new();
    for path in code.split("crate::").skip(1).flat_map(paths) {
        let mut names = path.split("::");
        let used = names.next().zip(names.next()).and_then(|(floor, module)| height(floor, module));
        if used.is_none_or(|used| used > own) {
            found.push(format!("uses {path}, which is not below it: move what both need down"));
        }
    }
    // In a module of tests, `super` is the file itself.
    if code.split("mod tests").next().is_some_and(|code| code.contains(&"super::".repeat(place.len() - 1))) {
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
    use super::offences;

    #[test]
    fn a_module_may_only_use_those_below_it() {
        for (file, source, count) in [
            ("views/diagram/mod.rs", "use crate::{base::{dom, route::Route}, link::session};", 0),
            ("views/diagram/pods.rs", "use super::draw; fn a() { crate::base::dom::now() }", 0),
            ("views/diagram/pods.rs", "use crate::{base::{dom,}, pages::{app, notes::Body}};", 2),
            ("base/dom.rs", "fn a() { crate::base::router::query() }", 1),
            ("base/dom.rs", "use super::router;", 1),
            ("base/dom.rs", "use crate::pages;", 1),
            ("views/unknown.rs", "", 1),
            ("stray.rs", "", 1),
        ] {
            assert_eq!(offences(file, source).len(), count, "{file}: {source}");
        }
    }
}
