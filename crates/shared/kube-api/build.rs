//! Writes the parts of the tables that `kubectl` needs to separate files: the cluster-scoped kinds, and for strategic
//! merge patches the lists that are merged by key, with the fields that lead to them. The full tables are five times as
//! big, and browsers download everything that is compiled in.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

fn main() {
    println!("cargo::rerun-if-changed=src/facts.txt");
    let facts = std::fs::read_to_string("src/facts.txt").expect("src/facts.txt");
    let out = std::env::var_os("OUT_DIR").expect("OUT_DIR, which Cargo sets");
    for (name, content) in [("lists.txt", lists(&facts)), ("cluster.txt", cluster_scoped(&facts))] {
        std::fs::write(Path::new(&out).join(name), content).expect("a file in OUT_DIR");
    }
}

fn cluster_scoped(facts: &str) -> String {
    let rows = facts.lines().filter_map(|line| line.strip_prefix('/'));
    let kinds = rows.filter_map(|row| row.split_once(" cluster ")?.1.split(' ').next());
    kinds.collect::<Vec<_>>().join(" ")
}

/// Reduces a field to its name, its type, and how patches merge it. Only the API server needs the rest.
fn field(word: &str) -> Option<(&str, &str, String)> {
    let (name, rest) = word.split_at(word.find([':', '!'])?);
    let rest = rest[1..].split('=').next().unwrap_or_default();
    let (kind, marks) = rest.split_at(rest.find(['~', '@', '^', '*', '+']).unwrap_or(rest.len()));
    let key = marks.strip_prefix('~').map(|key| &key[..key.find(['@', '^']).unwrap_or(key.len())]);
    let merged = key.map(|key| format!("~{key}")).unwrap_or_default();
    // All objects have metadata, so the reader knows its type.
    (name != "metadata").then(|| (name, kind, merged + if marks.contains('^') { "^" } else { "" }))
}

fn lists(facts: &str) -> String {
    let lines = facts.lines().filter(|line| !line.starts_with(['#', '/']));
    let types: BTreeMap<&str, Vec<_>> = lines
        .map(|line| {
            let mut words = line.split(' ');
            (words.next().unwrap_or_default().trim_end_matches('*'), words.filter_map(field).collect())
        })
        .collect();
    let leads = |kept: &BTreeSet<&str>, (_, kind, marks): &(&str, &str, String)| {
        !marks.is_empty() || kept.contains(kind.trim_start_matches(['[', '{']))
    };
    let mut kept = BTreeSet::new();
    loop {
        let more = types.iter().filter(|(_, fields)| fields.iter().any(|field| leads(&kept, field)));
        let more: BTreeSet<&str> = more.map(|(name, _)| *name).collect();
        if more == kept {
            break;
        }
        kept = more;
    }
    let line = |name: &&str| {
        let fields = types[name].iter().filter(|field| leads(&kept, field));
        let fields: String = fields.map(|(name, kind, marks)| format!(" {name}:{kind}{marks}")).collect();
        format!("{name}{fields}\n")
    };
    kept.iter().map(line).collect()
}
