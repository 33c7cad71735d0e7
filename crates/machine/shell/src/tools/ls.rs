//! `ls`.

use super::owners::Names;
use crate::interp::pattern::Pattern;
use crate::options::{Options, Spec};
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::read_options;
use crate::vfs::{FsError, Kind, Metadata, path};
use std::cell::Cell;

const OPTIONS: Spec = Spec::new(
    "-1, -a --all, -A --almost-all, -l, -d --directory, -R --recursive, -r --reverse, -t, \
     -h --human-readable, -S, -F --classify, -p, -C, -n --numeric-uid-gid, -G --no-group, -s --size, \
     -i --inode, -g, -o, -L --dereference, -m, -Q, -X, -x, -c, -D --full-time, \
     --group-directories-first, -I --ignore VALUE, -w VALUE",
)
.inert("-k, -H, -N, --color, -T VALUE")
.unsupported("-q, -U, -u, -f, -v");

struct Listing<'a> {
    process: &'a Process,
    options: &'a Options,
    long: bool,
    /// Show ids instead of names.
    numeric: bool,
    /// Show the targets of links instead of the links.
    follow: bool,
    all: bool,
    almost: bool,
    human: bool,
    reverse: bool,
    by_time: bool,
    by_size: bool,
    classify: bool,
    /// Mark only directories.
    slashes: bool,
    /// The terminal width if names are printed in columns.
    columns: Option<usize>,
    recursive: bool,
    code: Cell<i32>,
}

pub fn run(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let options = read_options!(process, OPTIONS, 2);
        let listing = Listing {
            process: &process,
            long: "lngoD".chars().any(|letter| options.has(letter)),
            options: &options,
            numeric: options.has('n'),
            follow: options.has('L'),
            all: options.has('a'),
            almost: options.has('A'),
            human: options.has('h'),
            reverse: options.has('r'),
            by_time: options.has('t'),
            by_size: options.has('S'),
            classify: options.has('F'),
            slashes: options.has('p'),
            columns: ((process.stdout_is_terminal() || options.has('C') || options.has('x')) && !options.has('1'))
                .then(|| {
                    let width = options.value('w').or_else(|| process.var("COLUMNS"));
                    width.and_then(|width| width.parse().ok()).unwrap_or(80)
                }),
            recursive: options.has('R'),
            code: Cell::new(0),
        };
        let operands = if options.operands.is_empty() { vec![".".to_owned()] } else { options.operands.clone() };
        let (mut files, mut dirs) = (Vec::new(), Vec::new());
        for operand in &operands {
            let full = process.path(operand);
            let keep_link = (listing.long || options.has('d')) && !listing.follow;
            let meta = match process.fs().with(|vfs| vfs.metadata(&full)) {
                Err(FsError::NotFound) => process.fs().with(|vfs| vfs.link_metadata(&full)),
                Ok(meta) if keep_link && !operand.ends_with('/') => {
                    process.fs().with(|vfs| vfs.link_metadata(&full)).or(Ok(meta))
                }
                other => other,
            };
            match meta {
                Err(error) => {
                    process.eprint(format!("ls: cannot access '{operand}': {error}\n"));
                    listing.code.set(2);
                }
                Ok(meta) if meta.kind == Kind::Dir && !options.has('d') => dirs.push(operand.clone()),
                Ok(meta) => files.push((operand.clone(), meta)),
            }
        }
        listing.sort(&mut files);
        crate::order::sort_by(&mut dirs, String::cmp);
        let mut out = listing.rows(&files, "");
        let titled = operands.len() > 1 || listing.recursive;
        for dir in dirs {
            if !out.is_empty() {
                out.push('\n');
            }
            listing.directory(&dir, 0, titled, &mut out);
        }
        process.print(out).await;
        // BusyBox exits with 1 after any error.
        if process.kernel.is_busybox.get() { listing.code.get().min(1) } else { listing.code.get() }
    })
}

impl Listing<'_> {
    fn sort(&self, entries: &mut Vec<(String, Metadata)>) {
        crate::order::sort_by(entries, |a, b| {
            let order = if self.by_time {
                b.1.modified.cmp(&a.1.modified)
            } else if self.by_size {
                b.1.size.cmp(&a.1.size)
            } else {
                std::cmp::Ordering::Equal
            };
            let extension = |name: &str| name.rfind('.').map(|at| name[at..].to_owned());
            let order = if self.options.has('X') { extension(&a.0).cmp(&extension(&b.0)) } else { order };
            order.then_with(|| a.0.cmp(&b.0))
        });
        if self.reverse {
            entries.reverse();
        }
        if self.options.has("--group-directories-first") {
            crate::order::sort_by(entries, |a, b| (a.1.kind != Kind::Dir).cmp(&(b.1.kind != Kind::Dir)));
        }
    }

    fn directory(&self, dir: &str, depth: usize, titled: bool, out: &mut String) {
        let full = self.process.path(dir);
        let mut entries = match self.process.fs().list(&full) {
            Ok(entries) => entries,
            Err(error) => {
                self.process.eprint(format!("ls: cannot open directory '{dir}': {error}\n"));
                self.code.set(2);
                return;
            }
        };
        if self.follow {
            for (name, meta) in &mut entries {
                *meta = self.process.fs().metadata(&path::join(&full, name)).unwrap_or(*meta);
            }
        }
        let ignored: Vec<Pattern> = self.options.values('I').map(Pattern::new).collect();
        entries.retain(|(name, _)| !ignored.iter().any(|pattern| pattern.matches(name)));
        entries.retain(|(name, _)| self.all || self.almost || !name.starts_with('.'));
        self.sort(&mut entries);
        if self.all {
            for (at, name) in [".", ".."].into_iter().enumerate() {
                let place = path::resolve(&full, name);
                if let Ok(meta) = self.process.fs().metadata(&place) {
                    entries.insert(at, (name.to_owned(), meta));
                }
            }
        }
        if titled {
            out.push_str(&format!("{dir}:\n"));
        }
        if self.long {
            let blocks: u64 = entries.iter().map(|(_, meta)| meta.size.div_ceil(4096) * 4).sum();
            out.push_str(&format!("total {blocks}\n"));
        }
        out.push_str(&self.rows(&entries, &full));
        if self.recursive {
            for (name, meta) in &entries {
                if meta.kind == Kind::Dir && name != "." && name != ".." {
                    let below = path::join(dir, name);
                    if self.follow && self.process.fs().loop_start(&self.process.cwd, &below, depth + 1).is_some() {
                        self.process.eprint(format!("ls: {below}: not listing already-listed directory\n"));
                        self.code.set(2);
                        continue;
                    }
                    out.push('\n');
                    self.directory(&below, depth + 1, true, out);
                }
            }
        }
    }

    fn rows(&self, entries: &[(String, Metadata)], dir: &str) -> String {
        if self.long {
            return self.long_rows(entries, dir);
        }
        let names: Vec<String> = entries.iter().map(|(name, meta)| self.head(meta) + &self.label(name, meta)).collect();
        match self.columns {
            _ if self.options.has('m') && !names.is_empty() => names.join(", ") + "\n",
            Some(width) if !names.is_empty() => columns(&names, width),
            _ => names.iter().map(|name| format!("{name}\n")).collect(),
        }
    }

    fn label(&self, name: &str, meta: &Metadata) -> String {
        let mark = match meta.kind {
            Kind::Dir if self.classify || self.slashes => "/",
            _ if !self.classify => "",
            Kind::Link => "@",
            Kind::File if meta.mode & 0o111 != 0 => "*",
            _ => "",
        };
        let quote = if self.options.has('Q') { "\"" } else { "" };
        format!("{quote}{name}{quote}{mark}")
    }

    /// What `-i` and `-s` show before everything else.
    fn head(&self, meta: &Metadata) -> String {
        let number = if self.options.has('i') { format!("{} ", meta.id) } else { String::new() };
        let blocks = if self.options.has('s') { format!("{} ", meta.size.div_ceil(4096) * 4) } else { String::new() };
        number + &blocks
    }

    fn long_rows(&self, entries: &[(String, Metadata)], dir: &str) -> String {
        let size = |meta: &Metadata| if self.human { human(meta.size) } else { meta.size.to_string() };
        let width = entries.iter().map(|(_, meta)| size(meta).len()).max().unwrap_or(0);
        let epoch = self.process.kernel.epoch.get();
        let (users, groups) = (Names::users(self.process), Names::groups(self.process));
        let shown = |names: &Names, number: u32| if self.numeric { number.to_string() } else { names.shown(number) };
        let owners: Vec<(String, String)> =
            entries.iter().map(|(_, meta)| (shown(&users, meta.owner.0), shown(&groups, meta.owner.1))).collect();
        let widest =
            |name: fn(&(String, String)) -> &String| owners.iter().map(|one| name(one).len()).max().unwrap_or(0);
        let (of_users, of_groups) = (widest(|one| &one.0), widest(|one| &one.1));
        let mut out = String::new();
        for ((name, meta), (user, group)) in entries.iter().zip(&owners) {
            let user = if self.options.has('g') { String::new() } else { format!(" {user:<of_users$}") };
            let group = if self.options.has('o') || self.options.has('G') {
                String::new()
            } else {
                format!(" {group:<of_groups$}")
            };
            let owner = user + &group;
            let links = if meta.kind == Kind::Dir { 2 } else { 1 };
            let seconds = epoch + meta.modified.div_euclid(1_000_000);
            // Times in the future or more than half a year ago are shown with their year.
            let now = self.process.unix_time();
            let when = match (0..=15_778_476).contains(&(now - seconds)) {
                _ if self.options.has('D') => "%Y-%m-%d %H:%M:%S.%N %z",
                true => "%b %e %H:%M",
                false => "%b %e  %Y",
            };
            let when = super::date::format_local(self.process, seconds, when);
            let full = if dir.is_empty() { self.process.path(name) } else { path::join(dir, name) };
            let target = match meta.kind {
                Kind::Link => self.process.fs().with(|vfs| vfs.read_link(&full)).map(|to| format!(" -> {to}")),
                _ => None,
            };
            out.push_str(&format!(
                "{}{} {links}{owner} {:>width$} {when} {}{}\n",
                self.head(meta),
                permissions(meta),
                size(meta),
                self.label(name, meta),
                target.unwrap_or_default()
            ));
        }
        out
    }
}

/// `drwxr-xr-x`
pub fn permissions(meta: &Metadata) -> String {
    let kind = match meta.kind {
        Kind::Dir => 'd',
        Kind::Link => 'l',
        Kind::Device => 'c',
        Kind::Socket => 's',
        Kind::File => '-',
    };
    format!("{kind}{}", crate::vfs::mode::letters(meta.mode))
}

/// Formats a size for `ls -h` and `du -h`.
pub fn human(size: u64) -> String {
    let mut value = size as f64;
    for unit in ["", "K", "M", "G"] {
        // Rounding up comes first, because it can lead to another digit or the next unit.
        let tenths = (value * 10.0).ceil() / 10.0;
        if tenths < 10.0 && !unit.is_empty() {
            return format!("{tenths:.1}{unit}");
        }
        if value.ceil() < 1024.0 || unit == "G" {
            return format!("{:.0}{unit}", value.ceil());
        }
        value /= 1024.0;
    }
    size.to_string()
}

/// Arranges names in columns that fit the terminal, filled from top to bottom.
fn columns(names: &[String], width: usize) -> String {
    let lengths: Vec<usize> = names.iter().map(|name| name.chars().count()).collect();
    for rows in 1..=names.len() {
        let widths: Vec<usize> =
            lengths.chunks(rows).map(|column| column.iter().max().copied().unwrap_or(0) + 2).collect();
        // The last column counts at least three characters, and a line must be shorter than the terminal's width.
        let padding = widths.last().map_or(0, |last| last.saturating_sub(3).min(2));
        if rows < names.len() && widths.iter().sum::<usize>() - padding >= width {
            continue;
        }
        let mut out = String::new();
        for row in 0..rows {
            for (column, column_width) in widths.iter().enumerate() {
                let Some(name) = names.get(column * rows + row) else { continue };
                out.push_str(name);
                if (column + 1) * rows + row < names.len() {
                    out.push_str(&" ".repeat(column_width - lengths[column * rows + row]));
                }
            }
            out.push('\n');
        }
        return out;
    }
    String::new()
}
