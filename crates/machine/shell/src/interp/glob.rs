//! Matches path patterns against the file system.

use super::pattern::{Pattern, is_pattern, unescape};
use crate::limits::Limit;
use crate::vfs::{Kind, Vfs, path};

/// The maximum number of matches of a pattern.
const MAX_MATCHES: usize = 50_000;

/// The options of `shopt` that change how files are matched.
#[derive(Clone, Copy)]
pub struct Options {
    pub hidden: bool,
    /// Whether `**` stands for any number of directories.
    pub deep: bool,
    pub ignores_case: bool,
    pub groups: bool,
}

/// The paths that match a pattern, sorted.
pub fn expand(files: &Vfs, cwd: &str, pattern: &str, options: Options) -> Vec<String> {
    let absolute = pattern.starts_with('/');
    let mut found = vec![String::from(if absolute { "/" } else { "" })];
    let parts: Vec<&str> = split_path(pattern);
    for (i, part) in parts.iter().enumerate() {
        let last = i + 1 == parts.len();
        let deep = options.deep && *part == "**";
        if deep && parts.get(i + 1) == Some(&"**") {
            continue;
        }
        let mut next = Vec::new();
        for base in &found {
            if deep {
                descend(files, cwd, base, last, options, &mut next);
            } else {
                step(files, cwd, base, part, last, options, &mut next);
            }
            if next.len() > MAX_MATCHES {
                Limit::Matches.report();
                return Vec::new();
            }
        }
        found = next;
    }
    if pattern.ends_with('/') {
        found.retain(|p| files.metadata(&path::resolve(cwd, p)).is_ok_and(|meta| meta.kind == Kind::Dir));
        for name in found.iter_mut().filter(|name| !name.ends_with('/')) {
            name.push('/');
        }
    }
    crate::order::sort_by(&mut found, String::cmp);
    found
}

/// Splits a pattern at its slashes. A slash always ends a component, even inside brackets.
fn split_path(pattern: &str) -> Vec<&str> {
    pattern.split('/').filter(|part| !part.is_empty()).collect()
}

fn joined(base: &str, name: &str) -> String {
    if base.is_empty() { name.to_owned() } else { path::join(base, name) }
}

/// Adds a directory and all directories below it; with `all` also their files.
fn descend(files: &Vfs, cwd: &str, base: &str, all: bool, options: Options, out: &mut Vec<String>) {
    let top = path::resolve(cwd, if base.is_empty() { "." } else { base });
    if !files.metadata(&top).is_ok_and(|meta| meta.kind == Kind::Dir) {
        return;
    }
    if !all {
        out.push(base.to_owned());
    } else if !base.is_empty() {
        out.push(format!("{}/", base.trim_end_matches('/')));
    }
    let mut waiting = vec![base.to_owned()];
    while let Some(dir) = waiting.pop() {
        let full = path::resolve(cwd, if dir.is_empty() { "." } else { &dir });
        for (name, meta) in files.list(&full).unwrap_or_default() {
            if (name.starts_with('.') && !options.hidden) || out.len() > MAX_MATCHES {
                continue;
            }
            let name = joined(&dir, &name);
            if meta.kind == Kind::Dir {
                waiting.push(name.clone());
            }
            if all || meta.kind == Kind::Dir {
                out.push(name);
            }
        }
    }
}

fn step(files: &Vfs, cwd: &str, base: &str, part: &str, last: bool, options: Options, out: &mut Vec<String>) {
    let join = |name: &str| joined(base, name);
    if !is_pattern(part) {
        let name = join(&unescape(part));
        if files.link_metadata(&path::resolve(cwd, &name)).is_ok() {
            out.push(name);
        }
        return;
    }
    let case = |text: &str| if options.ignores_case { text.to_lowercase() } else { text.to_owned() };
    let pattern = Pattern::with_groups(&case(part), options.groups);
    let hidden = options.hidden || part.starts_with('.') || part.starts_with("\\.");
    let dir = path::resolve(cwd, if base.is_empty() { "." } else { base });
    for (name, meta) in files.list(&dir).unwrap_or_default() {
        let is_dir = || {
            meta.kind == Kind::Dir
                || (meta.kind == Kind::Link
                    && files.metadata(&path::join(&dir, &name)).is_ok_and(|m| m.kind == Kind::Dir))
        };
        if (hidden || !name.starts_with('.')) && pattern.matches(&case(&name)) && (last || is_dir()) {
            out.push(join(&name));
        }
    }
}
