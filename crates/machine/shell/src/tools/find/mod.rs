//! `find`: tests and actions that are evaluated for each file (`findutils`, `find/parser.c` and `find/pred.c`).

mod format;
mod regex;

use crate::interp::pattern::Pattern;
use crate::io::Reader;
use crate::os::future::LocalBoxFuture;
use crate::os::meter;
use crate::os::process::Process;
use crate::tools::owners::Names;
use crate::tools::pipes::run_command;
use crate::tools::regex::Regex;
use crate::tools::zone::TimeZone;
use crate::vfs::{Kind, Metadata, mode, path};
use std::cell::{Cell, RefCell};
use std::cmp::Ordering;

/// The maximum depth of directories.
const DEEPEST: usize = 100;
/// The size in bytes at which buffered output is written.
const ENOUGH: usize = 32 * 1_024;

/// A number: `+N` means more, `-N` less, and `N` exactly that.
type Amount = (Ordering, u64);

enum Expr {
    All(Vec<Expr>),
    Any(Vec<Expr>),
    Not(Box<Expr>),
    Always(bool),
    /// A pattern for the file name or the whole path, and whether it is case-sensitive.
    Name(Pattern, bool),
    Path(Pattern, bool),
    Kinds(Vec<Kind>),
    Empty,
    /// For the whole path.
    Regex(Regex),
    /// The size in units of this many bytes, rounded up.
    Size(Amount, u64),
    /// The time since the last change in units of this many seconds.
    Age(Amount, u64),
    /// Changed after this time, in virtual microseconds.
    Newer(i64),
    /// Permission bits: with `-` all of them, with `/` any of them, otherwise exactly these.
    Mode(char, u32),
    User(u32),
    Group(u32),
    /// Prints the name, followed by this character.
    Print(char),
    Formatted(String),
    Delete,
    Prune,
    Quit,
    Run(Vec<String>),
    /// Runs a command once with all names, which are collected here.
    RunTogether(Vec<String>, RefCell<Vec<String>>),
    /// Runs a command in the file's directory (`-execdir`).
    RunThere(Vec<String>),
}

#[derive(Default)]
struct Settings {
    least: usize,
    most: Option<usize>,
    /// Visits the content of a directory before the directory itself (`-depth`).
    from_below: bool,
    /// Whether links are followed.
    follows: bool,
    /// Whether there is an action, so that the default `-print` does not apply.
    acts: bool,
}

pub fn run(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let mut words = &process.args[1..];
        let mut settings = Settings::default();
        while let [word, rest @ ..] = words
            && matches!(word.as_str(), "-L" | "-H" | "-P")
        {
            settings.follows = word == "-L";
            words = rest;
        }
        let begins = |word: &String| word.starts_with('-') && word.len() > 1 || matches!(word.as_str(), "(" | "!");
        let (roots, tests) = words.split_at(words.iter().position(begins).unwrap_or(words.len()));
        let regex_type = "emacs".to_owned();
        let mut parser = Parser { process: &process, words: tests, at: 0, depth: 0, settings, regex_type };
        let expr = match parser.whole() {
            Ok(expr) => expr,
            Err(message) => {
                process.eprint(format!("find: {message}\n"));
                return 1;
            }
        };
        let search = Search {
            process: &process,
            settings: parser.settings,
            out: RefCell::default(),
            code: Cell::new(0),
            quits: Cell::new(false),
            prunes: Cell::new(false),
        };
        let here = [".".to_owned()];
        for root in if roots.is_empty() { &here[..] } else { roots } {
            let full = process.path(root);
            match search.metadata(&full) {
                Some(meta) => search.walk(&expr, root.clone(), meta, root).await,
                None => search.complain(format_args!("'{root}': No such file or directory")),
            }
        }
        search.run_together(&expr).await;
        search.flush().await;
        search.code.get()
    })
}

struct Parser<'a> {
    process: &'a Process,
    words: &'a [String],
    at: usize,
    depth: usize,
    settings: Settings,
    /// `-regextype`
    regex_type: String,
}

impl Parser<'_> {
    fn whole(&mut self) -> Result<Expr, String> {
        let expr = if self.words.is_empty() { Expr::Always(true) } else { self.any()? };
        if self.at < self.words.len() {
            return Err("you have too many ')'".to_owned());
        }
        Ok(if self.settings.acts { expr } else { Expr::All(vec![expr, Expr::Print('\n')]) })
    }

    fn next(&mut self) -> Option<&str> {
        self.at += 1;
        self.words.get(self.at - 1).map(String::as_str)
    }

    fn takes(&mut self, words: &[&str]) -> bool {
        let found = self.words.get(self.at).is_some_and(|word| words.contains(&word.as_str()));
        self.at += usize::from(found);
        found
    }

    fn any(&mut self) -> Result<Expr, String> {
        let mut all = vec![self.all()?];
        while self.takes(&["-o", "-or"]) {
            if self.at == self.words.len() {
                return Err("expected an expression after '-o'".to_owned());
            }
            all.push(self.all()?);
        }
        Ok(if all.len() == 1 { all.remove(0) } else { Expr::Any(all) })
    }

    fn all(&mut self) -> Result<Expr, String> {
        let mut all = Vec::new();
        loop {
            match self.words.get(self.at).map(String::as_str) {
                None | Some(")" | "-o" | "-or") if !all.is_empty() => break,
                Some(word @ ("-o" | "-or" | "-a" | "-and")) if all.is_empty() => {
                    return Err(format!(
                        "invalid expression; you have used a binary operator '{word}' with nothing before it."
                    ));
                }
                Some("-a" | "-and") => {
                    self.at += 1;
                    if self.at == self.words.len() {
                        return Err("expected an expression after '-a'".to_owned());
                    }
                }
                _ => all.push(self.one()?),
            }
        }
        Ok(if all.len() == 1 { all.remove(0) } else { Expr::All(all) })
    }

    fn one(&mut self) -> Result<Expr, String> {
        self.depth += 1;
        if self.depth > DEEPEST {
            return Err("the expression is nested too deeply".to_owned());
        }
        let expr = if self.takes(&["!", "-not"]) {
            if self.at == self.words.len() {
                return Err("expected an expression after '!'".to_owned());
            }
            Expr::Not(Box::new(self.one()?))
        } else if self.takes(&["("]) {
            if self.takes(&[")"]) {
                return Err("invalid expression; empty parentheses are not allowed.".to_owned());
            }
            let inner = self.any()?;
            if !self.takes(&[")"]) {
                return Err("invalid expression; I was expecting to find a ')' somewhere but did not see one.".into());
            }
            inner
        } else {
            self.primary()?
        };
        self.depth -= 1;
        Ok(expr)
    }

    /// Parses a test or an action with its argument.
    fn primary(&mut self) -> Result<Expr, String> {
        let Some(word) = self.next().map(str::to_owned) else { return Err("invalid expression".to_owned()) };
        let simple = match word.as_str() {
            "-print" => Some(Expr::Print('\n')),
            "-print0" => Some(Expr::Print('\0')),
            "-delete" => {
                self.settings.from_below = true;
                Some(Expr::Delete)
            }
            "-quit" => Some(Expr::Quit),
            _ => None,
        };
        if let Some(action) = simple {
            self.settings.acts = true;
            return Ok(action);
        }
        match word.as_str() {
            "-prune" => return Ok(Expr::Prune),
            "-empty" => return Ok(Expr::Empty),
            "-true" | "-mount" | "-xdev" | "-noleaf" => return Ok(Expr::Always(true)),
            "-false" => return Ok(Expr::Always(false)),
            "-depth" | "-d" => {
                self.settings.from_below = true;
                return Ok(Expr::Always(true));
            }
            "-ls" => {
                self.settings.acts = true;
                return Ok(Expr::Formatted("%9i %6k %M %3n %-8u %-8g %8s %Tb %Td %TH:%TM %p\n".to_owned()));
            }
            "-execdir" | "-exec" | "-ok" => return self.command(&word),
            word if !word.starts_with('-') => return Err(format!("paths must precede expression: `{word}'")),
            word if !VALUED.split(' ').any(|known| known == word) => {
                crate::options::unknown(self.process, word);
                return Err(format!("unknown predicate `{word}'"));
            }
            _ => {}
        }
        let value = self.next().ok_or_else(|| format!("missing argument to `{word}'"))?.to_owned();
        self.valued(&word, &value)
    }

    fn valued(&mut self, word: &str, value: &str) -> Result<Expr, String> {
        let depth = || {
            value
                .parse()
                .map_err(|_| format!("Expected a positive decimal integer argument to {word}, but got '{value}'"))
        };
        let amount = |text: &str| amount(text).ok_or_else(|| format!("invalid argument `{text}' to `{word}'"));
        Ok(match word {
            "-name" => Expr::Name(Pattern::new(value), true),
            "-iname" => Expr::Name(Pattern::new(&value.to_lowercase()), false),
            "-path" | "-wholename" => Expr::Path(Pattern::new(value), true),
            "-ipath" => Expr::Path(Pattern::new(&value.to_lowercase()), false),
            "-type" => {
                let kind = |letter: &str| match letter {
                    "f" => Ok(Kind::File),
                    "d" => Ok(Kind::Dir),
                    "l" => Ok(Kind::Link),
                    "c" => Ok(Kind::Device),
                    "s" => Ok(Kind::Socket),
                    other => Err(format!("Unknown argument to -type: {other}")),
                };
                Expr::Kinds(value.split(',').map(kind).collect::<Result<_, _>>()?)
            }
            "-mindepth" | "-maxdepth" => {
                match word {
                    "-mindepth" => self.settings.least = depth()?,
                    _ => self.settings.most = Some(depth()?),
                }
                Expr::Always(true)
            }
            "-size" => {
                let digits = value.trim_end_matches(|c: char| !c.is_ascii_digit());
                let unit = match &value[digits.len()..] {
                    "" | "b" => 512,
                    "c" => 1,
                    "w" => 2,
                    "k" => 1 << 10,
                    "M" => 1 << 20,
                    "G" => 1 << 30,
                    other => return Err(format!("invalid -size type `{other}'")),
                };
                Expr::Size(amount(digits)?, unit)
            }
            "-mtime" | "-ctime" | "-atime" => Expr::Age(amount(value)?, 86_400),
            "-mmin" | "-cmin" | "-amin" => Expr::Age(amount(value)?, 60),
            "-newermt" | "-newerct" => {
                let now = self.process.unix_time();
                let moment = crate::tools::date::parse(value, now, &TimeZone::of(self.process))
                    .ok_or_else(|| format!("I cannot figure out how to interpret '{value}' as a date or time"))?;
                Expr::Newer((moment - self.process.kernel.epoch.get()).saturating_mul(1_000_000))
            }
            "-regextype" => {
                regex::check(value)?;
                value.clone_into(&mut self.regex_type);
                Expr::Always(true)
            }
            "-regex" | "-iregex" => {
                let regex = regex::compile(&self.regex_type, value, word == "-iregex");
                Expr::Regex(regex.map_err(|error| format!("failed to compile regular expression '{value}': {error}"))?)
            }
            "-newer" => {
                let meta = self.process.fs().metadata(&self.process.path(value));
                Expr::Newer(meta.map_err(|error| format!("'{value}': {error}"))?.modified)
            }
            "-perm" => {
                let how = value.chars().next().filter(|first| matches!(first, '-' | '/'));
                let bits = mode::parse(&value[usize::from(how.is_some())..], 0, false);
                Expr::Mode(how.unwrap_or('='), bits.ok_or_else(|| format!("invalid mode '{value}'"))?)
            }
            "-user" => {
                let number = Names::users(self.process).number(value);
                Expr::User(number.ok_or_else(|| format!("'{value}' is not the name of a known user"))?)
            }
            "-group" => {
                let number = Names::groups(self.process).number(value);
                Expr::Group(number.ok_or_else(|| format!("'{value}' is not the name of an existing group"))?)
            }
            _ => {
                self.settings.acts = true;
                Expr::Formatted(value.to_owned())
            }
        })
    }

    /// Parses a command up to `;` or `{} +`.
    fn command(&mut self, word: &str) -> Result<Expr, String> {
        self.settings.acts = true;
        let rest = &self.words[self.at..];
        let is_end = |at: &usize| rest[*at] == ";" || rest[*at] == "+" && *at > 0 && rest[at - 1] == "{}";
        let end = (0..rest.len()).find(is_end).filter(|end| *end > 0);
        let end = end.ok_or_else(|| format!("missing argument to `{word}'"))?;
        self.at += end + 1;
        Ok(match rest[end].as_str() {
            _ if word == "-execdir" => Expr::RunThere(rest[..end].to_vec()),
            ";" => Expr::Run(rest[..end].to_vec()),
            _ => Expr::RunTogether(rest[..end - 1].to_vec(), RefCell::default()),
        })
    }
}

/// The tests and actions with an argument.
const VALUED: &str = "-name -iname -path -wholename -ipath -type -mindepth -maxdepth -size -mtime -ctime -atime -mmin \
    -cmin -amin -newer -newermt -newerct -regex -iregex -regextype -perm -user -group -printf";

fn amount(text: &str) -> Option<Amount> {
    let (order, digits) = match text.split_at_checked(1)? {
        ("+", digits) => (Ordering::Greater, digits),
        ("-", digits) => (Ordering::Less, digits),
        _ => (Ordering::Equal, text),
    };
    Some((order, digits.parse().ok()?))
}

struct File<'a> {
    /// The path as found, beginning with the starting point.
    name: &'a str,
    root: &'a str,
    full: String,
    meta: Metadata,
    depth: usize,
}

struct Search<'a> {
    process: &'a Process,
    settings: Settings,
    out: RefCell<String>,
    code: Cell<i32>,
    quits: Cell<bool>,
    /// Whether to skip the content of the current directory.
    prunes: Cell<bool>,
}

impl Search<'_> {
    fn metadata(&self, full: &str) -> Option<Metadata> {
        let link = || self.process.fs().with(|vfs| vfs.link_metadata(full)).ok();
        let target = || self.process.fs().metadata(full).ok();
        if self.settings.follows { target().or_else(link) } else { link() }
    }

    fn complain(&self, what: impl std::fmt::Display) {
        self.process.eprint(format!("find: {what}\n"));
        self.code.set(1);
    }

    async fn flush(&self) {
        let text = self.out.take();
        if !text.is_empty() {
            self.process.print(text).await;
        }
    }

    /// Visits a file and everything below it.
    async fn walk(&self, expr: &Expr, name: String, meta: Metadata, root: &str) {
        // Each entry with its depth, and whether its content was already pushed.
        let mut stack = vec![(name, meta, 0, false)];
        while let Some((name, meta, depth, was_entered)) = stack.pop() {
            meter::pause().await;
            if self.settings.follows
                && meta.kind == Kind::Dir
                && let Some(start) = self.process.fs().loop_start(&self.process.cwd, &name, depth)
            {
                let start = if root.trim_end_matches('/') == start { root } else { start };
                self.complain(format_args!(
                    "File system loop detected; '{name}' is part of the same file system loop as '{start}'."
                ));
                continue;
            }
            let full = self.process.path(&name);
            let may_enter =
                meta.kind == Kind::Dir && self.settings.most.is_none_or(|most| depth < most) && depth < DEEPEST;
            let waits = self.settings.from_below && may_enter && !was_entered;
            self.prunes.set(false);
            if waits {
                stack.push((name.clone(), meta, depth, true));
            } else if depth >= self.settings.least {
                let file = File { name: &name, root, full: full.clone(), meta, depth };
                self.holds(expr, &file).await;
                if self.quits.get() {
                    return;
                }
                if self.out.borrow().len() >= ENOUGH {
                    self.flush().await;
                }
            }
            if may_enter && !was_entered && (waits || !self.prunes.get()) {
                match self.process.fs().list(&full) {
                    Ok(entries) => stack.extend(entries.into_iter().rev().map(|(entry, meta)| {
                        let below = path::join(&name, &entry);
                        let meta = if self.settings.follows {
                            self.metadata(&self.process.path(&below)).unwrap_or(meta)
                        } else {
                            meta
                        };
                        (below, meta, depth + 1, false)
                    })),
                    Err(error) => self.complain(format_args!("'{name}': {error}")),
                }
            }
        }
    }

    /// Evaluates an expression for a file, including its actions.
    fn holds<'a>(&'a self, expr: &'a Expr, file: &'a File) -> LocalBoxFuture<'a, bool> {
        Box::pin(async move {
            match expr {
                Expr::All(all) => {
                    for one in all {
                        if self.quits.get() || !self.holds(one, file).await {
                            return false;
                        }
                    }
                    true
                }
                Expr::Any(all) => {
                    for one in all {
                        if self.quits.get() || self.holds(one, file).await {
                            return true;
                        }
                    }
                    false
                }
                Expr::Not(one) => !self.holds(one, file).await,
                Expr::Run(words) => {
                    self.flush().await;
                    let words = words.iter().map(|word| word.replace("{}", file.name)).collect();
                    run_command(self.process, "find", words, self.process.env.clone(), Reader::null()).await == 0
                }
                Expr::RunThere(words) => {
                    self.flush().await;
                    let name = format!("./{}", path::file_name(file.name));
                    let words = words.iter().map(|word| word.replace("{}", &name)).collect();
                    let there = Process { cwd: path::parent(&file.full).to_owned(), ..self.process.clone() };
                    run_command(&there, "find", words, there.env.clone(), Reader::null()).await == 0
                }
                simple => self.is(simple, file),
            }
        })
    }

    /// Evaluates a test, or an action that does not run a program.
    fn is(&self, expr: &Expr, file: &File) -> bool {
        let meta = &file.meta;
        let fits = |pattern: &Pattern, name: &str, exact: bool| {
            if exact { pattern.matches(name) } else { pattern.matches(&name.to_lowercase()) }
        };
        match expr {
            Expr::Always(value) => return *value,
            Expr::Name(pattern, exact) => return fits(pattern, path::file_name(file.name), *exact),
            Expr::Path(pattern, exact) => return fits(pattern, file.name, *exact),
            Expr::Regex(regex) => return regex.is_match(file.name),
            Expr::Kinds(kinds) => return kinds.contains(&meta.kind),
            Expr::Empty => {
                return match meta.kind {
                    Kind::Dir => self.process.fs().list(&file.full).is_ok_and(|entries| entries.is_empty()),
                    kind => kind == Kind::File && meta.size == 0,
                };
            }
            Expr::Size((order, count), unit) => return meta.size.div_ceil(*unit).cmp(count) == *order,
            Expr::Age((order, count), unit) => {
                // Days are rounded down. Minutes are rounded up, except for "less than".
                let age = (self.process.now() as i64).saturating_sub(meta.modified).max(0) as u64;
                let age = age.div_ceil(1_000_000);
                let age = if *unit == 60 && order.is_ge() { age.div_ceil(*unit) } else { age / unit };
                return age.cmp(count) == *order;
            }
            Expr::Newer(moment) => return meta.modified > *moment,
            Expr::Mode(how, bits) => {
                return match how {
                    '-' => meta.mode & bits == *bits,
                    '/' => meta.mode & bits != 0 || *bits == 0,
                    _ => meta.mode & 0o7777 == *bits,
                };
            }
            Expr::User(number) => return meta.owner.0 == *number,
            Expr::Group(number) => return meta.owner.1 == *number,
            Expr::Print(end) => {
                let mut out = self.out.borrow_mut();
                out.push_str(file.name);
                out.push(*end);
            }
            Expr::Formatted(format) => {
                let text = self.formatted(format, file);
                self.out.borrow_mut().push_str(&text);
            }
            Expr::Delete => {
                let removed = match meta.kind {
                    // The starting point `.` is not deleted.
                    Kind::Dir if file.name == "." => Ok(()),
                    Kind::Dir => self.process.fs().with(|vfs| vfs.remove_dir(&file.full)),
                    _ => self.process.fs().remove_file(&file.full),
                };
                if let Err(error) = removed {
                    self.complain(format_args!("cannot delete '{}': {error}", file.name));
                    return false;
                }
            }
            Expr::Prune => self.prunes.set(true),
            Expr::Quit => self.quits.set(true),
            Expr::RunTogether(_, names) => names.borrow_mut().push(file.name.to_owned()),
            Expr::All(_) | Expr::Any(_) | Expr::Not(_) | Expr::Run(_) | Expr::RunThere(_) => {}
        }
        true
    }

    /// Runs the commands that take all names at once.
    fn run_together<'a>(&'a self, expr: &'a Expr) -> LocalBoxFuture<'a, ()> {
        Box::pin(async move {
            match expr {
                Expr::All(all) | Expr::Any(all) => {
                    for one in all {
                        self.run_together(one).await;
                    }
                }
                Expr::Not(one) => self.run_together(one).await,
                Expr::RunTogether(words, names) => {
                    let names = names.take();
                    if !names.is_empty() {
                        self.flush().await;
                        let words = [words.as_slice(), &names].concat();
                        let env = self.process.env.clone();
                        if run_command(self.process, "find", words, env, Reader::null()).await != 0 {
                            self.code.set(1);
                        }
                    }
                }
                _ => {}
            }
        })
    }
}
