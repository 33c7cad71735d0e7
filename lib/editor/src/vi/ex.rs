//! The command line, and its commands.

use super::range::Range;
use super::{Done, Mode, Shape, Vi, Wanted};
use crate::{Files, Place, Step, key};

/// The commands with their full names. The part before the bracket is sufficient, as in `w(rite)`.
const COMMANDS: &str = "a(ppend) ar(gs) c(hange) co(py) cq(uit) d(elete) di(splay) ec(ho) e(dit) ene(w) exe(cute) exi(t) f(ile) \
    g(lobal) h(elp) his(tory) i(nsert) j(oin) k() l(ist) marks() m(ove) ma(rk) n(ext) N(ext) noh(lsearch) norm(al) \
    nu(mber) #() p(rint) P(rint) prev(ious) pu(t) q(uit) qa(ll) quita(ll) r(ead) red(o) reg(isters) ret(ab) \
    s(ubstitute) se(t) setl(ocal) sil(ent) so(urce) sor(t) star(tinsert) t() u(ndo) up(date) v(global) wa(ll) w(rite) \
    wn(ext) wq() wqa(ll) x(it) xa(ll) y(ank) keepp(atterns) undoj(oin)";

/// Commands that are common in a `.vimrc` but have no effect here. They are accepted, so that the rest of the file
/// works.
const IDLE: &str = "au(tocmd) aug(roup) colo(rscheme) com(mand) filet(ype) hi(ghlight) im(ap) ino(remap) let() map() nm(ap) \
    nn(oremap) no(remap) sy(ntax) vm(ap) vn(oremap) xn(oremap) packa(dd) run(time) call() if() en(dif) el(se) fu(nction) \
    endf(unction) scripte(ncoding) fini(sh) cno(remap) tno(remap) unm(ap) unl(et) ab(breviate) ia(bbrev)";

/// The full name of a command, if it is one of these.
fn full(name: &str, commands: &'static str) -> Option<&'static str> {
    commands.split_whitespace().find_map(|command| {
        let (short, rest) = command.split_once('(')?;
        let after = name.strip_prefix(short)?;
        rest.strip_suffix(')')?.starts_with(after).then_some(command)
    })
}

/// Splits a command's argument from the text after a `|`.
fn argument(text: &str) -> (String, &str) {
    let (part, rest) = super::range::cut(text, '|');
    (part.trim().to_owned(), rest.unwrap_or(""))
}

impl Vi {
    /// Runs a line of a script, as in `vim -es`.
    pub fn script_line(&mut self, line: &str, files: &dyn Files) -> Step {
        self.fuel = super::FUEL;
        let before = self.cursor;
        if let Some((at, removed, mut lines)) = self.appending.take() {
            if line.trim_end() == "." {
                let count = lines.len();
                self.text.splice(at, removed, lines);
                self.move_to(Place::new((at + count).saturating_sub(1), 0));
            } else {
                lines.push(line.to_owned());
                self.appending = Some((at, removed, lines));
            }
        } else if matches!(self.mode, Mode::Confirm(_)) {
            // `:s///c` also reads its answers here.
            line.chars().for_each(|key| self.confirm_key(key));
            if matches!(self.mode, Mode::Confirm(_)) {
                return Step::More;
            }
        } else if line.trim().is_empty() {
            // An empty line prints the next one.
            let next = self.cursor.line + 1;
            if next < self.text.len() {
                self.move_to(Place::new(next, 0));
                self.print(next, next, "print");
            } else {
                self.complain("E501: At end-of-file");
            }
        } else {
            // Errors are reported in the exit code.
            let _ = self.ex(line, files);
        }
        if !matches!(self.mode, Mode::Confirm(_)) {
            self.mode = Mode::Normal;
        }
        self.text.settle(before);
        std::mem::replace(&mut self.step, Step::More)
    }

    /// Runs a command line: one command, or several separated by `|`.
    pub(super) fn ex(&mut self, line: &str, files: &dyn Files) -> Done {
        let mut rest = line;
        while !rest.trim().is_empty() {
            if self.fuel == 0 {
                return Err(self.complain("E169: Command too recursive"));
            }
            self.fuel -= 1;
            rest = self.command(rest, files)?;
        }
        Ok(())
    }

    fn command<'a>(&mut self, line: &'a str, files: &dyn Files) -> Done<&'a str> {
        let (range, text) = self.range(line)?;
        let end = match text.chars().next() {
            None => {
                let (_, last) = range.lines(self.cursor.line);
                self.move_to(Place::new(last, self.text.indent(last)));
                return Ok("");
            }
            Some('"') => return Ok(""),
            Some('|') => return Ok(&text[1..]),
            Some('!' | '<' | '>' | '=' | '&' | '#' | '@' | '*') => 1,
            // `:s` and `:k` need no blank before their argument.
            Some('k') if !text.starts_with("keep") => 1,
            Some(_) => text.find(|c: char| !c.is_ascii_alphabetic()).unwrap_or(text.len()),
        };
        let (name, after) = text.split_at(end);
        let (first, last) = range.lines(self.cursor.line);
        let lines = last - first + 1;
        match name {
            "!" => return self.shell(&range, after, files),
            "<" | ">" => {
                let more = after.chars().take_while(|c| name.starts_with(*c)).count();
                self.shift(first, last, name == ">", 1 + more);
                self.move_to(Place::new(last, self.text.indent(last)));
                return Ok(argument(after).1);
            }
            "&" => return self.substitute(&range, after),
            "=" => {
                let line = if range.0.is_empty() { self.text.len() } else { last + 1 };
                self.say(line.to_string());
                return Ok(argument(after).1);
            }
            "@" => {
                let name = after.chars().next().unwrap_or('@');
                return self.run_macro(name, 1, files).map(|()| "");
            }
            _ => {}
        }
        let Some(command) = full(name, COMMANDS) else {
            if full(name, IDLE).is_some() {
                return if self.silent || self.depth > 0 {
                    Ok("")
                } else {
                    Err(self.complain(format!("E319: :{name} is not available here")))
                };
            }
            // Commands such as `:sg` are substitutions with flags.
            if let Some(flags) = name.strip_prefix('s').filter(|flags| flags.chars().all(|c| "cegin".contains(c))) {
                return self.substitute(&range, &text[text.len() - after.len() - flags.len()..]);
            }
            return Err(self.complain(format!("E492: Not an editor command: {}", line.trim())));
        };
        let bang = after.starts_with('!');
        let after = after.strip_prefix('!').unwrap_or(after);
        // A `|` does not end the argument of these commands.
        match command {
            "s(ubstitute)" => return self.substitute(&range, after),
            "g(lobal)" | "v(global)" => {
                return self.global(&range, after.trim_start(), command == "g(lobal)" && !bang, files).map(|()| "");
            }
            "norm(al)" => {
                let keys: Vec<char> = after.strip_prefix(' ').unwrap_or(after).chars().collect();
                let all = if range.0.is_empty() { self.cursor.line..=self.cursor.line } else { first..=last };
                let keeps_column = range.0.is_empty();
                for line in all {
                    if !keeps_column {
                        self.cursor = Place::new(line, 0);
                    }
                    self.run_keys(&keys, files);
                }
                return Ok("");
            }
            "exe(cute)" => {
                let line = evaluated(after.trim());
                return self.ex(&line, files).map(|()| "");
            }
            "sil(ent)" | "keepp(atterns)" => {
                let (message, failed) = (self.message.clone(), self.failed);
                let done = self.ex(after.trim_start(), files);
                if command == "sil(ent)" {
                    self.message = message;
                    self.failed = failed || self.failed && !bang;
                }
                return if bang { Ok("") } else { done.map(|()| "") };
            }
            "r(ead)" if after.trim_start().starts_with('!') => {
                let after_line = if range.0.last() == Some(&-1) { None } else { Some(last) };
                self.wanted = Some(Wanted::Read(after_line));
                let command = after.trim_start()[1..].to_owned();
                self.step = Step::Run { command, input: String::new() };
                return Ok("");
            }
            "w(rite)" if after.trim_start().starts_with('!') => {
                self.wanted = Some(Wanted::Show);
                let (from, to) = if range.0.is_empty() { (0, self.text.last()) } else { (first, last) };
                let input = self.text.between(Place::new(from, 0), Place::new(to, self.text.width(to))) + "\n";
                self.step = Step::Run { command: after.trim_start()[1..].to_owned(), input };
                return Ok("");
            }
            _ => {}
        }
        let (argument, rest) = argument(after);
        let destination = |vi: &mut Self| -> Done<isize> {
            let (to, _) = vi.range(&argument)?;
            to.0.last().copied().ok_or_else(|| vi.complain("E14: Invalid address"))
        };
        match command {
            "up(date)" if !self.text.is_changed() => {}
            "w(rite)" | "up(date)" => self.write(&range, &argument, bang, files)?,
            "wq()" | "x(it)" | "exi(t)" | "wqa(ll)" | "xa(ll)" | "wa(ll)" => {
                let is_needed = command.starts_with('w') || self.text.is_changed();
                if is_needed {
                    self.write(&range, &argument, bang, files)?;
                }
                if command != "wa(ll)" {
                    self.quit(bang || command.contains("all"), 0)?;
                }
            }
            "q(uit)" | "qa(ll)" | "quita(ll)" => {
                if self.text.is_changed() && !bang {
                    return Err(self.complain("E37: No write since last change (add ! to override)"));
                }
                self.quit(bang || command != "q(uit)", 0)?;
            }
            "cq(uit)" => self.quit(true, argument.parse().unwrap_or(1))?,
            "e(dit)" | "ene(w)" => {
                if self.text.is_changed() && !bang {
                    return Err(self.complain("E37: No write since last change (add ! to override)"));
                }
                let name = if argument.is_empty() { self.name.clone() } else { self.file_name(&argument) };
                self.open(&name, files)?;
            }
            "n(ext)" | "wn(ext)" | "N(ext)" | "prev(ious)" => {
                if command == "wn(ext)" {
                    self.write(&Range::default(), "", bang, files)?;
                }
                let next = if command.contains("next") { Some(self.current + 1) } else { self.current.checked_sub(1) };
                let Some(name) = next.and_then(|next| self.names.get(next)).cloned() else {
                    let text = if command.contains("next") {
                        "E165: Cannot go beyond last file"
                    } else {
                        "E164: Cannot go before first file"
                    };
                    return Err(self.complain(text));
                };
                if self.text.is_changed() && !bang {
                    return Err(self.complain("E37: No write since last change (add ! to override)"));
                }
                self.current = next.unwrap_or(0);
                self.open(&name, files)?;
            }
            "r(ead)" => {
                let name = if argument.is_empty() { self.name.clone() } else { self.file_name(&argument) };
                let Some(content) = files.read(&name).ok().flatten() else {
                    return Err(self.complain(format!("E484: Can't open file {name}")));
                };
                let at = range.0.last().map_or(self.cursor.line + 1, |line| (line + 1).unsigned_abs());
                let content = String::from_utf8_lossy(&content).into_owned();
                if !content.is_empty() && self.text.has_room(content.len()) {
                    self.text.splice(
                        at,
                        0,
                        content.strip_suffix('\n').unwrap_or(&content).split('\n').map(str::to_owned),
                    );
                    self.move_to(Place::new(at, 0));
                }
            }
            "f(ile)" => {
                if !argument.is_empty() {
                    self.name = self.file_name(&argument);
                }
                self.say_where();
            }
            "d(elete)" | "y(ank)" => {
                self.register = argument.chars().next().filter(|c| !c.is_ascii_digit());
                let count = argument.trim_start_matches(|c: char| !c.is_ascii_digit()).parse::<usize>().ok();
                let (first, last) = match count {
                    Some(count) => (last, (last + count.max(1) - 1).min(self.text.last())),
                    None => (first, last),
                };
                let operator = if command == "y(ank)" { 'y' } else { 'd' };
                let at = self.cursor;
                let done = self.operate(operator, Place::new(first, 0), Place::new(last, 0), Shape::Lines);
                self.register = None;
                self.changes = false;
                if operator == 'y' {
                    self.cursor = at;
                }
                done?;
            }
            "pu(t)" => {
                self.register = argument.chars().next();
                let above = bang || range.0.last() == Some(&-1);
                if let Some(register) = self.register_of(self.register) {
                    let at = if above { last } else { last + 1 };
                    let text = register.text.strip_suffix('\n').unwrap_or(&register.text);
                    let count = text.split('\n').count();
                    self.text.splice(at, 0, text.split('\n').map(str::to_owned));
                    self.move_to(Place::new(at + count - 1, 0));
                }
                self.register = None;
            }
            "m(ove)" | "co(py)" | "t()" => {
                let to = (destination(self)? + 1).unsigned_abs();
                let moved: Vec<String> = (first..=last).map(|line| self.text.line(line).to_owned()).collect();
                let is_move = command == "m(ove)";
                if is_move && (first + 1..=last).contains(&to) {
                    return Err(self.complain("E134: Cannot move a range of lines into itself"));
                }
                self.text.splice(to, 0, moved);
                let mut end = to + lines - 1;
                if is_move {
                    self.text.splice(if to <= first { first + lines } else { first }, lines, []);
                    end -= if to > first { lines } else { 0 };
                }
                self.move_to(Place::new(end, 0));
            }
            "j(oin)" => {
                let (first, lines) = if range.0.len() < 2 { (last, 2) } else { (first, lines) };
                self.join(first, lines, !bang)?;
                self.changes = false;
            }
            "p(rint)" | "P(rint)" | "nu(mber)" | "#()" | "l(ist)" => {
                self.move_to(Place::new(last, 0));
                self.print(first, last, command);
            }
            "a(ppend)" | "i(nsert)" | "c(hange)" => {
                let at = match command {
                    "a(ppend)" => range.0.last().map_or(self.cursor.line + 1, |line| (line + 1).unsigned_abs()),
                    _ => first,
                };
                let removed = if command == "c(hange)" { lines } else { 0 };
                if !self.silent {
                    return Err(
                        self.complain(format!("E319: :{name} works in scripts; use the command {} here", &name[..1]))
                    );
                }
                self.appending = Some((at, removed, Vec::new()));
            }
            "ma(rk)" | "k()" => {
                let mark = argument.chars().next().unwrap_or('\'');
                self.text.mark(mark, Place::new(last, 0));
            }
            "u(ndo)" => self.travel(true, 1)?,
            "red(o)" => self.travel(false, 1)?,
            "noh(lsearch)" => self.highlighted = false,
            "se(t)" | "setl(ocal)" => self.set(&argument)?,
            "sor(t)" => self.sort(&range, &argument, bang),
            "ret(ab)" => {
                let (first, last) = if range.0.is_empty() { (0, self.text.last()) } else { (first, last) };
                for line in first..=last {
                    let text = self.text.line(line);
                    let rest = text.trim_start();
                    let columns = self.options.columns(&text[..text.len() - rest.len()]);
                    let new = self.options.blanks(columns) + rest;
                    self.text.set_line(line, new);
                }
            }
            "so(urce)" => {
                let name = self.file_name(&argument);
                let Some(content) = files.read(&name).ok().flatten() else {
                    return Err(self.complain(format!("E484: Can't open file {name}")));
                };
                self.source(&String::from_utf8_lossy(&content), files);
            }
            "star(tinsert)" => self.begin_insertion(1, if bang { "A" } else { "i" }),
            "ec(ho)" => {
                let text = evaluated(&argument);
                if !self.silent {
                    self.show(text + "\n");
                }
            }
            "reg(isters)" | "di(splay)" => {
                let lines = self.registers.iter().map(|(name, register)| {
                    format!(
                        "  {}  \"{name}   {}\n",
                        if register.shape == Shape::Lines { 'l' } else { 'c' },
                        register.text.replace('\n', "^J")
                    )
                });
                let text = lines.collect::<String>();
                self.show(format!("Type Name Content\n{text}"));
            }
            "ar(gs)" => {
                let name = |(at, name): (usize, &String)| {
                    if at == self.current { format!("[{name}] ") } else { format!("{name} ") }
                };
                let text: String = self.names.iter().enumerate().map(name).collect();
                self.show(text.trim_end().to_owned() + "\n");
            }
            "h(elp)" => self.show(HELP.to_owned()),
            _ => {}
        }
        Ok(rest)
    }

    /// Runs normal mode commands. Escape ends an incomplete one at the end.
    pub(super) fn run_keys(&mut self, keys: &[char], files: &dyn Files) {
        let mode = std::mem::replace(&mut self.mode, Mode::Normal);
        self.replay(keys, files);
        for _ in 0..2 {
            if self.mode != Mode::Normal {
                self.replay(&[key::ESCAPE], files);
            }
        }
        self.pending.clear();
        self.changes = false;
        if matches!(mode, Mode::Visual(_)) {
            self.mode = mode;
        }
        self.keep_inside();
    }

    /// `:[range]!command`
    fn shell<'a>(&mut self, range: &Range, command: &str, files: &dyn Files) -> Done<&'a str> {
        // Here, too, `%` stands for the file name.
        let command = command.replace("\\%", "\0").replace('%', &self.name).replace('\0', "%");
        let _ = files;
        let (first, last) = range.lines(self.cursor.line);
        let input = match range.0.is_empty() {
            true => String::new(),
            false => self.text.between(Place::new(first, 0), Place::new(last, self.text.width(last))) + "\n",
        };
        self.wanted = Some(if range.0.is_empty() { Wanted::Show } else { Wanted::Filter(first, last) });
        self.step = Step::Run { command, input };
        Ok("")
    }

    /// Prints text: in a script all of it, otherwise in the last row or on a page of its own.
    pub(super) fn show(&mut self, text: String) {
        if self.silent {
            self.output.push_str(&text);
        } else if text.trim_end().contains('\n') {
            self.page = text + "Press ENTER or type command to continue";
        } else {
            self.say(text.trim_end());
        }
    }

    fn print(&mut self, first: usize, last: usize, command: &str) {
        let line = |at: usize| match command {
            "l(ist)" => format!("{}$\n", self.text.line(at).replace('\t', "^I")),
            _ if self.options.number || matches!(command, "nu(mber)" | "#()") => {
                format!("{:7} {}\n", at + 1, self.text.line(at))
            }
            _ => format!("{}\n", self.text.line(at)),
        };
        let text: String = (first..=last).map(line).collect();
        self.show(text);
    }

    fn sort(&mut self, range: &Range, options: &str, reverse: bool) {
        let (first, last) = if range.0.is_empty() { (0, self.text.last()) } else { range.lines(0) };
        let mut lines: Vec<String> = (first..=last).map(|line| self.text.line(line).to_owned()).collect();
        let number = |line: &str| {
            let digits = line.trim_start_matches(|c: char| !c.is_ascii_digit());
            let end = digits.find(|c: char| !c.is_ascii_digit()).unwrap_or(digits.len());
            digits[..end].parse::<i64>().unwrap_or(-1)
        };
        let is = |option: char| options.contains(option);
        if is('n') {
            lines.sort_by_key(|line| number(line));
        } else if is('i') {
            lines.sort_by_key(|line| line.to_lowercase());
        } else {
            lines.sort();
        }
        if reverse {
            lines.reverse();
        }
        if is('u') {
            lines.dedup();
        }
        self.text.splice(first, last - first + 1, lines);
        self.move_to(Place::new(first, 0));
    }
}

/// Evaluates strings joined with `.`, for `:execute`.
fn evaluated(text: &str) -> String {
    let mut out = String::new();
    let mut rest = text.trim();
    while let Some(quote) = rest.chars().next().filter(|c| matches!(c, '"' | '\'')) {
        let mut end = rest.len();
        let mut escaped = false;
        for (at, c) in rest.char_indices().skip(1) {
            if c == quote && !escaped {
                end = at;
                break;
            }
            escaped = c == '\\' && quote == '"' && !escaped;
        }
        let inside = &rest[1..end];
        if quote == '\'' {
            out.push_str(inside);
        } else {
            let named = [("\\<Esc>", "\x1b"), ("\\<CR>", "\r"), ("\\<Tab>", "\t"), ("\\<BS>", "\x7f"), ("\\n", "\n")];
            let text = named.iter().fold(inside.to_owned(), |text, (name, key)| {
                text.replace(name, key).replace(&name.to_lowercase(), key)
            });
            out.push_str(&text.replace("\\\"", "\"").replace("\\\\", "\\"));
        }
        rest = rest.get(end + 1..).unwrap_or("").trim_start().trim_start_matches('.').trim_start();
    }
    if out.is_empty() { rest.to_owned() } else { out }
}

const HELP: &str = "\
:w      write the file                  i a o   insert before, behind, on a new line
:q      quit        :q!  without saving Esc     back to commands
:wq ZZ  write and quit                  dd yy p delete, copy, paste lines
/text   search      n N  next, previous u Ctrl-R  undo, redo
:%s/a/b/g  replace everywhere           .       repeat the last change
:set number  :set paste  :set sw=2 et   v V     select characters, lines
";
