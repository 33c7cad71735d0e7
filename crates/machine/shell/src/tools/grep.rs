//! `grep`.

use super::input::{LINE_LIMIT, WHOLE_LIMIT, open_unchecked};
use super::lossless;
use super::regex::{Regex, escape};
use crate::interp::pattern::Pattern;
use crate::io::Reader;
use crate::options::{Spec, name};
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::vfs::{Kind, path};
use std::collections::VecDeque;

const USAGE: &str = "Usage: grep [OPTION]... PATTERNS [FILE]...\nTry 'grep --help' for more information.\n";

const OPTIONS: Spec = Spec::new(
    "-E --extended-regexp, -F --fixed-strings, -G --basic-regexp, -P --perl-regexp, -i --ignore-case, \
     -v --invert-match, -c --count, -n --line-number, -o --only-matching, -q --quiet --silent, \
     -w --word-regexp, -x --line-regexp, -l --files-with-matches, -L --files-without-match, \
     -r --recursive --dereference-recursive, -R, -h --no-filename, -H --with-filename, -s --no-messages, \
     -z --null-data, -T --initial-tab, -b --byte-offset, -e --regexp VALUE, -A --after-context VALUE, \
     -B --before-context VALUE, -C --context VALUE, -m --max-count VALUE, -f --file VALUE, \
     --include VALUE, --exclude VALUE, --exclude-dir VALUE",
)
.inert("-a --text, -U --line-buffered, -I");

struct Search {
    patterns: Vec<Regex>,
    invert: bool,
    whole_word: bool,
    whole_line: bool,
    count: bool,
    number: bool,
    only: bool,
    quiet: bool,
    list: bool,
    list_missing: bool,
    limit: u64,
    before: usize,
    after: usize,
    titles: bool,
    /// `-b`
    offsets: bool,
    /// `-T`
    tab: bool,
    /// The character at the end of lines.
    end: char,
    color: bool,
}

/// How GNU grep marks matches, file names, line numbers and separators by default.
const MATCH: &str = "01;31";
const TITLE: &str = "35";
const NUMBER: &str = "32";
const SEPARATOR: &str = "36";

pub fn run(mut process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let called = name(&process).to_owned();
        let context_digits = |arg: &String| {
            let digits = arg.strip_prefix('-').filter(|d| !d.is_empty() && d.chars().all(|c| c.is_ascii_digit()));
            digits.map_or(arg.clone(), |digits| format!("-C{digits}"))
        };
        let options_end = process.args.iter().position(|word| word == "--").unwrap_or(process.args.len());
        process.args[..options_end].iter_mut().for_each(|arg| *arg = context_digits(arg));
        // A last `--color` without a value means `auto`, like in the usual alias.
        let is_color = |word: &&String| word.starts_with("--color") || word.starts_with("--colour");
        let color = match process.args[..options_end]
            .iter()
            .rfind(is_color)
            .map(|word| word.split_once('=').map_or("auto", |(_, how)| how))
        {
            Some("always") => true,
            Some("never") | None => false,
            Some(_) => process.stdout_is_terminal(),
        };
        let mut at = 0;
        process.args.retain(|word| {
            at += 1;
            at > options_end || !is_color(&word)
        });
        let mut options = match crate::options::parse(&process, &OPTIONS, &process.args[1..]) {
            Ok(options) => options,
            Err(message) => {
                process.eprint(format!("{called}: {message}\n{USAGE}"));
                return 2;
            }
        };
        let mut texts: Vec<String> = options.values('e').flat_map(|p| p.split('\n')).map(str::to_owned).collect();
        if let Some(file) = options.value('f') {
            let Some(reader) = open_unchecked(&process, file) else { return 2 };
            let data = reader.read_to_end(LINE_LIMIT).await.unwrap_or_default();
            texts.extend(lossless::decode(&data).lines().map(str::to_owned));
        } else if texts.is_empty() {
            if options.operands.is_empty() {
                process.eprint(USAGE);
                return 2;
            }
            texts = options.operands.remove(0).split('\n').map(str::to_owned).collect();
        }
        let kind = match called.as_str() {
            "egrep" => 'E',
            "fgrep" => 'F',
            _ => options.last_of("EFGP").unwrap_or('G'),
        };
        let mut patterns = Vec::new();
        for text in &texts {
            let compiled = match kind {
                'F' => Regex::compile(&escape(text), options.has('i')),
                'E' => Regex::extended(text, options.has('i')),
                'P' => Regex::compile(text, options.has('i')),
                _ => Regex::basic(text, options.has('i')),
            };
            match compiled {
                Ok(regex) => patterns.push(regex),
                Err(error) => {
                    process.eprint(format!("{called}: {error}\n"));
                    return 2;
                }
            }
        }
        let context = ['A', 'B', 'C'].into_iter().filter_map(|letter| options.value(letter));
        if let Some(bad) = context.into_iter().find(|text| text.parse::<usize>().is_err()) {
            process.eprint(format!("{called}: {bad}: invalid context length argument\n"));
            return 2;
        }
        if options.value('m').is_some_and(|count| count.parse::<i64>().is_err()) {
            process.eprint(format!("{called}: invalid max count\n"));
            return 2;
        }
        let number =
            |letter: char| options.value(letter).or(options.value('C')).and_then(|v| v.parse().ok()).unwrap_or(0);
        let recursive = options.has('r') || options.has('R');
        let several = options.operands.len() > 1 || recursive;
        let search = Search {
            patterns,
            invert: options.has('v'),
            whole_word: options.has('w'),
            whole_line: options.has('x'),
            count: options.has('c'),
            number: options.has('n'),
            only: options.has('o'),
            quiet: options.has('q'),
            list: options.has('l'),
            list_missing: options.has('L'),
            limit: options.value('m').and_then(|v| v.parse().ok()).unwrap_or(u64::MAX),
            before: number('B'),
            after: number('A'),
            titles: options.has('H') || several && !options.has('h'),
            offsets: options.has('b'),
            tab: options.has('T'),
            end: if options.has('z') { '\0' } else { '\n' },
            color,
        };
        let listed = |option: &str, name: &str| options.values(option).any(|glob| Pattern::new(glob).matches(name));
        let is_wanted = |name: &str| {
            let file = path::file_name(name);
            let folder = name.rsplit_once('/').map_or("", |(folder, _)| folder);
            (options.value("--include").is_none() || listed("--include", file))
                && !listed("--exclude", file)
                && !folder.split('/').any(|part| listed("--exclude-dir", part))
        };
        let mut found = false;
        let mut failed = false;
        for operand in targets(&process, &options.operands, recursive).into_iter().filter(|name| is_wanted(name)) {
            let title = if operand == "-" { "(standard input)" } else { &operand };
            if process.fs().is_dir(&process.path(&operand)) && operand != "-" {
                process.eprint(format!("{called}: {operand}: Is a directory\n"));
                failed = true;
                continue;
            }
            let reader = if options.has('s') && !process.fs().exists(&process.path(&operand)) && operand != "-" {
                None
            } else {
                open_unchecked(&process, &operand)
            };
            let Some(reader) = reader else {
                failed = true;
                continue;
            };
            if reader.is_output(&process.stdout) && options.last_of("qlLc").is_none() {
                process.eprint(format!("{called}: {operand}: input file is also the output\n"));
                failed = true;
                continue;
            }
            found |= search.file(&process, &reader, title).await;
            if found && search.quiet {
                return 0;
            }
        }
        if failed && !(found && search.quiet) { 2 } else { i32::from(!found) }
    })
}

/// The files to search, including those in directories if `recursive` is set.
fn targets(process: &Process, operands: &[String], recursive: bool) -> Vec<String> {
    if operands.is_empty() {
        return if recursive { walk(process, ".", "") } else { vec!["-".to_owned()] };
    }
    let mut out = Vec::new();
    for operand in operands {
        if recursive && process.fs().is_dir(&process.path(operand)) {
            out.extend(walk(process, operand, operand));
        } else {
            out.push(operand.clone());
        }
    }
    out
}

fn walk(process: &Process, dir: &str, shown: &str) -> Vec<String> {
    let mut out = Vec::new();
    for (entry, meta) in process.fs().list(&process.path(dir)).unwrap_or_default() {
        let full = path::join(dir, &entry);
        let label = if shown.is_empty() { entry } else { path::join(shown, &entry) };
        match meta.kind {
            Kind::Dir => out.extend(walk(process, &full, &label)),
            Kind::File => out.push(label),
            _ => {}
        }
    }
    out
}

impl Search {
    /// Searches one stream. Returns true if a line was selected.
    async fn file(&self, process: &Process, reader: &Reader, title: &str) -> bool {
        let mut held: VecDeque<(u64, String)> = VecDeque::new();
        let mut after = 0;
        let mut last_printed = 0;
        let mut selected = 0;
        let mut number = 0;
        let context = self.before > 0 || self.after > 0;
        let mut offset = 0;
        let silent = self.quiet || self.list || self.list_missing || self.count;
        // Null characters do not separate what a reader returns, so such input is read as a whole.
        let mut parts = VecDeque::new();
        if self.end == '\0' {
            let data = reader.read_to_end(WHOLE_LIMIT).await.unwrap_or_default();
            parts.extend(super::input::records(&data, 0).into_iter().map(<[u8]>::to_vec));
        }
        loop {
            let next =
                if self.end == '\0' { parts.pop_front() } else { reader.read_line(LINE_LIMIT).await.ok().flatten() };
            let Some(line) = next else { break };
            number += 1;
            let start = offset;
            offset += line.len();
            let line = line.strip_suffix(&[self.end as u8]).unwrap_or(&line);
            let text = lossless::decode(line);
            // After the last match that is wanted, only the context follows.
            if selected >= self.limit && (after == 0 || silent) {
                break;
            }
            if selected < self.limit && self.selects(&text) {
                selected += 1;
                if self.quiet || self.list {
                    break;
                }
                if !silent {
                    let first = held.front().map_or(number, |(n, _)| *n);
                    if context && last_printed > 0 && first > last_printed + 1 {
                        process.print(self.paint(SEPARATOR, "--") + "\n").await;
                    }
                    for (n, line) in std::mem::take(&mut held) {
                        self.print(process, &self.head(title, n, 0, '-'), &line).await;
                    }
                    if self.only {
                        self.print_matches(process, title, (number, start), &text).await;
                    } else if self.color && !self.invert {
                        self.print(process, &self.head(title, number, start, ':'), &self.marked(&text)).await;
                    } else {
                        self.print_bytes(process, &self.head(title, number, start, ':'), line).await;
                    }
                    last_printed = number;
                    after = self.after;
                }
                if selected >= self.limit && after == 0 {
                    break;
                }
            } else if !silent && after > 0 {
                after -= 1;
                self.print(process, &self.head(title, number, start, '-'), &text).await;
                last_printed = number;
            } else if !silent && self.before > 0 {
                held.push_back((number, text));
                if held.len() > self.before {
                    held.pop_front();
                }
            }
        }
        if self.list && selected > 0 || self.list_missing && selected == 0 {
            process.print(self.paint(TITLE, title) + "\n").await;
        } else if self.count && !self.quiet && !self.list && !self.list_missing {
            let head = if self.titles { format!("{title}:") } else { String::new() };
            process.print(format!("{head}{selected}\n")).await;
        }
        selected > 0
    }

    fn selects(&self, text: &str) -> bool {
        let hit = self.patterns.iter().any(|regex| self.next_match(regex, text, 0).is_some());
        hit != self.invert
    }

    /// The next match that satisfies `-w` and `-x`.
    fn next_match(&self, regex: &Regex, text: &str, mut start: usize) -> Option<(usize, usize)> {
        loop {
            let (from, to) = regex.find_at(text, start)?;
            let word = |c: char| c == '_' || c.is_alphanumeric();
            let bounded =
                !text[..from].chars().next_back().is_some_and(word) && !text[to..].chars().next().is_some_and(word);
            let whole = from == 0 && to == text.len();
            if (!self.whole_word || bounded) && (!self.whole_line || whole) {
                return Some((from, to));
            }
            start = from + text[from..].chars().next().map_or(1, char::len_utf8);
            if start > text.len() {
                return None;
            }
        }
    }

    /// Colors a text, if colors are on.
    fn paint(&self, color: &str, text: &str) -> String {
        if self.color { format!("\x1b[{color}m\x1b[K{text}\x1b[m\x1b[K") } else { text.to_owned() }
    }

    fn head(&self, title: &str, number: u64, offset: usize, mark: char) -> String {
        let mut head = String::new();
        let mark = self.paint(SEPARATOR, &mark.to_string());
        if self.titles {
            head.push_str(&self.paint(TITLE, title));
            head.push_str(&mark);
        }
        if self.number {
            // With `-T`, numbers are aligned.
            let text = if self.tab { format!("{number:>4}") } else { number.to_string() };
            head.push_str(&self.paint(NUMBER, &text));
            head.push_str(&mark);
        }
        if self.offsets {
            head.push_str(&self.paint(NUMBER, &offset.to_string()));
            head.push_str(&mark);
        }
        if self.tab && !head.is_empty() {
            head.push('\t');
        }
        head
    }

    async fn print(&self, process: &Process, head: &str, line: &str) {
        process.print(lossless::encode(format!("{head}{line}{}", self.end))).await;
    }

    async fn print_bytes(&self, process: &Process, head: &str, line: &[u8]) {
        let mut out = head.as_bytes().to_vec();
        out.extend_from_slice(line);
        out.push(self.end as u8);
        process.print(out).await;
    }

    /// The matches in a line that are not empty.
    fn matches(&self, text: &str) -> Vec<(usize, usize)> {
        let (mut start, mut found) = (0, Vec::new());
        while start <= text.len() {
            let all = self.patterns.iter().filter_map(|regex| self.next_match(regex, text, start));
            let Some((from, to)) = all.min_by_key(|(from, to)| (*from, usize::MAX - to)) else { break };
            if to > from {
                found.push((from, to));
                start = to;
            } else {
                start = from + text[from..].chars().next().map_or(1, char::len_utf8);
            }
        }
        found
    }

    /// A line with colored matches.
    fn marked(&self, text: &str) -> String {
        let (mut out, mut copied) = (String::new(), 0);
        for (from, to) in self.matches(text) {
            out.push_str(&text[copied..from]);
            out.push_str(&self.paint(MATCH, &text[from..to]));
            copied = to;
        }
        out + &text[copied..]
    }

    async fn print_matches(&self, process: &Process, title: &str, (number, start): (u64, usize), text: &str) {
        if self.invert {
            return;
        }
        for (from, to) in self.matches(text) {
            let head = self.head(title, number, start + from, ':');
            self.print(process, &head, &self.paint(MATCH, &text[from..to])).await;
        }
    }
}
