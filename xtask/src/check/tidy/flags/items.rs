//! The functions and constants of formatted Rust code, and which of them mention each other.
//!
//! Names are resolved without types, so a call of a method leads to all methods with its name.

use std::collections::{BTreeMap, BTreeSet};

/// A function or a constant with its text.
pub struct Item<'a> {
    /// Its file, such as `crates/machine/cmd-helm/src/show.rs`.
    pub path: &'a str,
    pub crate_name: &'a str,
    /// The path of its module, without an extension.
    module: &'a str,
    pub name: &'a str,
    pub text: String,
    /// The first line of its `impl` block.
    owner: Option<&'a str>,
    /// The `use` declarations of its file.
    imports: Vec<&'a str>,
}

/// The items of a file.
pub fn of_file<'a>(path: &'a str, file: &'a str) -> Vec<Item<'a>> {
    let imports = file.split("use ").skip(1).filter_map(|rest| Some(rest.split_once(';')?.0));
    let imports: Vec<&str> = imports.filter(|path| !path.contains('(')).collect();
    let crate_name = path.split('/').nth(1).unwrap_or(path);
    let module = path.trim_end_matches(".rs").trim_end_matches("/mod").trim_end_matches("/lib");
    let (mut items, mut owner, mut is_inside) = (Vec::new(), None, false);
    for line in file.lines().filter(|line| !line.trim_start().starts_with("//")) {
        if line.starts_with(char::is_alphabetic) && line != "where" {
            (owner, is_inside) = (line.starts_with("impl").then_some(line), false);
        }
        if let Some(name) = line.strip_prefix(if owner.is_some() { "    " } else { "" }).and_then(defined) {
            items.push(Item { path, crate_name, module, name, text: String::new(), owner, imports: imports.clone() });
            is_inside = true;
        }
        if let Some(item) = items.last_mut().filter(|_| is_inside) {
            item.text.extend([line, "\n"]);
        }
    }
    items
}

/// The name of the item that starts in a line.
fn defined(line: &str) -> Option<&str> {
    let mut rest = line.split(' ').skip_while(|word| word.starts_with("pub") || *word == "async");
    rest.next().filter(|word| matches!(*word, "fn" | "const" | "static"))?;
    words(rest.find(|word| *word != "fn")?).next()
}

fn is_separator(letter: char) -> bool {
    !letter.is_alphanumeric() && letter != '_'
}

fn words(text: &str) -> impl DoubleEndedIterator<Item = &str> {
    text.split(is_separator)
}

impl Item<'_> {
    /// Whether a word of a path can lead from here to the module of another item.
    fn leads_to(&self, word: &str, other: &Item) -> bool {
        match word {
            // The root of a crate can import from that of another.
            "crate" if other.path.ends_with("/lib.rs") => true,
            "super" | "crate" => self.module != other.module && self.path.starts_with(other.module),
            _ => {
                other.module.contains(word) && other.module.split('/').any(|part| part == word)
                    || other.crate_name == word.replace('_', "-")
            }
        }
    }

    /// Whether the name of another item stands for it between these two parts of the text.
    fn means(&self, other: &Item, qualifier: Option<&str>, before: &str, after: &str) -> bool {
        let fits = match (qualifier, other.owner) {
            (Some("Self"), owner) => owner.is_some() && self.path == other.path,
            (Some(word), Some(owner)) => owner.contains(word) && words(owner).any(|own| own == word),
            (Some(word), None) => self.leads_to(word, other),
            (None, Some(_)) => before.ends_with('.') && after.starts_with('('),
            // kubectl calls the code that it loads later through a table, whose fields are named after the functions.
            (None, None) if before.ends_with("extras.") => self.path == other.path,
            (None, None) if before.ends_with(['.', '"']) && !before.ends_with("..") => false,
            (None, None) => self.path == other.path || self.imports(other),
        };
        fits && (self.crate_name == other.crate_name || other.text.trim_start().starts_with("pub "))
    }

    fn imports(&self, other: &Item) -> bool {
        let mut named =
            self.imports.iter().filter(|path| path.contains(other.name) && words(path).any(|word| word == other.name));
        named.any(|path| words(path).any(|word| self.leads_to(word, other)))
    }
}

/// For each item, the indexes of those that it mentions.
pub fn mentions(items: &[Item]) -> Vec<BTreeSet<usize>> {
    let mut by_name: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    for (index, item) in items.iter().enumerate() {
        by_name.entry(item.name).or_default().push(index);
    }
    let of = |item: &Item| {
        let (mut found, mut at) = (BTreeSet::new(), 0);
        for piece in item.text.split_inclusive(is_separator) {
            let word = piece.trim_end_matches(is_separator);
            let (before, after) = (&item.text[..at], &item.text[at + word.len()..]);
            at += piece.len();
            if word.is_empty() || before.ends_with("fn ") {
                continue;
            }
            let qualifier = before.strip_suffix("::").and_then(|path| words(path).next_back());
            let named = by_name.get(word).into_iter().flatten();
            found.extend(named.filter(|other| item.means(&items[**other], qualifier, before, after)));
        }
        found
    };
    items.iter().map(of).collect()
}
