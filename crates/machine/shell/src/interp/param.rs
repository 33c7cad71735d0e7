//! Expands parameters: `$x`, `${x…}`, special parameters and arrays.

use super::Flow;
use super::builtins::declare::{attributes, declaration};
use super::expand::{Mode, emit};
use super::fields::Fields;
use super::io::Io;
use super::pattern::Pattern;
use super::session::{Value, Var};
use super::shell::{Called, Shell};
use super::slice;
use crate::grammar::ast::{Index, Param, ParamOp, ReplaceMode};
use crate::os::meter::{self, Work};
use crate::terminal::prompt::expand_escapes;

/// Whether a parameter expands to several words inside double quotes: `$@`, `${a[@]}`.
pub(super) fn is_list(param: &Param) -> bool {
    (param.name == "@" || matches!(param.index, Some(Index::All)) || matches!(param.op, ParamOp::Names))
        && !matches!(param.op, ParamOp::Length)
}

/// The value of a parameter before its operator is applied.
enum Found {
    Nothing,
    Text(String),
    /// The words, and whether they are joined to one word inside double quotes.
    List(Vec<String>, bool),
}

impl Shell {
    /// The value of a parameter that is not an array.
    pub(super) fn scalar(&self, name: &str) -> Option<String> {
        let session = self.session.borrow();
        match name {
            "?" => Some(session.status.to_string()),
            "$" => Some(session.pid.to_string()),
            "!" => session.last_background.map(|pid| pid.to_string()),
            "#" => Some(session.positional.len().to_string()),
            "0" => Some(session.name.clone()),
            "-" => Some(session.options.letters()),
            "@" | "*" => (!session.positional.is_empty()).then(|| session.positional.join(" ")),
            "RANDOM" => Some((self.kernel().random() >> 49).to_string()),
            // In `sh`, it is an ordinary variable once it has a value.
            "SECONDS" if self.is_bash() || session.get(name).is_none() => {
                let assigned: i64 = session.get(name).and_then(|text| text.parse().ok()).unwrap_or(0);
                let passed = session.started.map_or(0, |started| self.kernel().now.get().saturating_sub(started));
                Some(assigned.saturating_add_unsigned(passed / 1_000_000).to_string())
            }
            "EPOCHSECONDS" => Some((self.process.unix_time()).to_string()),
            "EPOCHREALTIME" => {
                let clock = self.process.wall_clock();
                Some(format!("{}.{:06}", clock / 1_000_000, clock % 1_000_000))
            }
            "LINENO" => Some(self.line.get().to_string()),
            "BASHPID" => Some(self.process.pid().to_string()),
            "PPID" => Some(self.process.record.parent.to_string()),
            "HOSTNAME" if session.get("HOSTNAME").is_none() => Some(self.kernel().hostname()),
            "UID" | "EUID" => Some(self.process.user().uid.to_string()),
            "_" => Some(session.last_word.clone()),
            "BASH_SUBSHELL" => Some(self.subshells.get().to_string()),
            "FUNCNAME" | "BASH_SOURCE" | "BASH_LINENO" | "BASH_VERSINFO" | "GROUPS" | "PIPESTATUS" => {
                drop(session);
                self.shell_list(name)?.into_iter().next()
            }
            _ => match name.parse::<usize>() {
                Ok(index) => session.positional.get(index.wrapping_sub(1)).cloned(),
                Err(_) => session.get(name).map(str::to_owned),
            },
        }
    }

    /// The values of an array that the shell maintains.
    fn shell_list(&self, name: &str) -> Option<Vec<String>> {
        let calls = self.call_stack.borrow();
        let each = |of: fn(&Called) -> String| calls.iter().rev().map(of).collect();
        Some(match name {
            "PIPESTATUS" => self.session.borrow().pipe_status.iter().map(i32::to_string).collect(),
            "FUNCNAME" if calls.iter().all(|call| call.function == "main") => Vec::new(),
            "FUNCNAME" => each(|call| call.function.clone()),
            "BASH_SOURCE" => each(|call| call.source.clone()),
            "BASH_LINENO" => each(|call| call.line.to_string()),
            "BASH_VERSINFO" => ["5", "2", "15", "1", "release", "x86_64-pc-linux-gnu"].map(str::to_owned).to_vec(),
            "GROUPS" => vec![self.process.user().gid.to_string()],
            _ => return None,
        })
    }

    async fn find(&self, name: &str, param: &Param, io: &Io) -> Result<Found, Flow> {
        // The index in `${!a[1]}` has already chosen the name.
        let index = param.index.as_ref().filter(|index| !param.indirect || !matches!(index, Index::At(_)));
        if let Some(all) = self.shell_list(name) {
            return Ok(match index {
                Some(Index::All | Index::Star) => Found::List(all, matches!(param.index, Some(Index::Star))),
                Some(Index::At(word)) => {
                    let at = self.arith(word, io).await?;
                    usize::try_from(at).ok().and_then(|at| all.get(at).cloned()).map_or(Found::Nothing, Found::Text)
                }
                None => all.first().cloned().map_or(Found::Nothing, Found::Text),
            });
        }
        Ok(match index {
            None if name == "@" || name == "*" => Found::List(self.session.borrow().positional.clone(), name == "*"),
            None => self.scalar(name).map_or(Found::Nothing, Found::Text),
            Some(Index::All | Index::Star) => {
                let session = self.session.borrow();
                let items = if matches!(param.op, ParamOp::Keys) { session.keys(name) } else { session.elements(name) };
                Found::List(items, matches!(param.index, Some(Index::Star)))
            }
            Some(Index::At(word)) => {
                let key = self.word_text(word, io).await?;
                self.session.borrow_mut().element(name, &key).map_or(Found::Nothing, Found::Text)
            }
        })
    }

    /// Expands one parameter into `out`.
    pub(super) async fn param(&self, param: &Param, io: &Io, mode: Mode, out: &mut Fields) -> Result<(), Flow> {
        let mut name = param.name.clone();
        if param.indirect && !matches!(param.op, ParamOp::Names | ParamOp::Keys) {
            let target = match self.session.borrow().vars.get(&name) {
                Some(Var { refers: true, value: Value::Text(target), .. }) => Some(target.clone()),
                _ => None,
            };
            if let Some(target) = target {
                emit(out, &target, mode);
                return Ok(());
            }
            name = match &param.index {
                Some(Index::At(word)) => {
                    let key = self.word_text(word, io).await?;
                    self.session.borrow_mut().element(&name, &key)
                }
                _ => self.scalar(&name),
            }
            .unwrap_or_default();
            if name.is_empty() {
                self.complain(io, &format!("{}: invalid indirect expansion", param.name));
                return Err(Flow::Abort(1));
            }
        }
        if let ParamOp::Names = param.op {
            let session = self.session.borrow();
            let names = session.vars.iter().filter(|(n, v)| n.starts_with(&name) && v.value != Value::Unset);
            let names: Vec<String> = names.map(|(n, _)| n.clone()).collect();
            drop(session);
            self.emit_list(&names, false, mode, out);
            return Ok(());
        }
        if let (ParamOp::Length, Some(Index::All | Index::Star), None) =
            (&param.op, &param.index, self.shell_list(&name))
        {
            emit(out, &self.session.borrow().element_count(&name).to_string(), mode);
            return Ok(());
        }
        let found = self.find(&name, param, io).await?;
        match &found {
            Found::Nothing => {}
            Found::Text(text) => meter::count(Work::Transfer, text.len()),
            Found::List(items, _) => meter::count(Work::Step, items.len()),
        }
        let missing = matches!(&found, Found::Nothing) || matches!(&found, Found::List(items, _) if items.is_empty());
        let empty = match &found {
            Found::Nothing => true,
            Found::Text(text) => text.is_empty(),
            Found::List(items, _) => items.iter().all(String::is_empty) && items.len() <= 1,
        };
        let operand = if mode == Mode::Split { Mode::Operand } else { mode };
        match &param.op {
            ParamOp::Default(word, colon) if if *colon { empty } else { missing } => {
                return self.parts(&word.parts, io, operand, true, out).await;
            }
            ParamOp::Alternative(word, colon) => {
                if !(if *colon { empty } else { missing }) {
                    return self.parts(&word.parts, io, operand, true, out).await;
                }
                return Ok(());
            }
            ParamOp::Assign(word, colon) if if *colon { empty } else { missing } => {
                let text = self.word_text(word, io).await?;
                let set = self.session.borrow_mut().assign(&name, &text, false);
                if let Err(refused) = set {
                    self.complain(io, &refused.0);
                    return Err(Flow::Abort(1));
                }
                emit(out, &text, mode);
                return Ok(());
            }
            ParamOp::Error(word, colon) if if *colon { empty } else { missing } => {
                let mut text = self.word_text(word, io).await?;
                if text.is_empty() {
                    text = if *colon { "parameter null or not set" } else { "parameter not set" }.to_owned();
                }
                self.complain(io, &format!("{name}: {text}"));
                return Err(Flow::Abort(127));
            }
            ParamOp::Length => return self.length(&name, param, found, io, mode, out),
            ParamOp::Default(..) | ParamOp::Assign(..) | ParamOp::Error(..) => {}
            _ => self.check_unbound(&name, param, missing, io)?,
        }
        if let ParamOp::Transform(kind @ ('A' | 'K' | 'a' | 'k')) = param.op {
            self.emit_list(&self.description(&name, kind, &found), false, mode, out);
            return Ok(());
        }
        if let (ParamOp::Slice { offset, length }, Found::List(items, star)) = (&param.op, &found) {
            let with_zero = param.name == "@" || param.name == "*";
            let items = self.slice_list(items, offset, length.as_ref(), with_zero, io).await?;
            self.emit_list(&items, *star, mode, out);
            return Ok(());
        }
        match found {
            Found::Nothing if matches!(param.op, ParamOp::Transform(_)) => {}
            Found::Nothing => {
                let text = self.transform(String::new(), &param.op, io).await?;
                emit(out, &text, mode);
            }
            Found::Text(text) => {
                let text = self.transform(text, &param.op, io).await?;
                emit(out, &text, mode);
            }
            Found::List(items, star) => {
                let mut changed = Vec::with_capacity(items.len());
                for item in items {
                    changed.push(self.transform(item, &param.op, io).await?);
                }
                self.emit_list(&changed, star, mode, out);
            }
        }
        Ok(())
    }

    /// The words for `${x@A}` (how to declare it), `${x@a}` (its attributes), `${x@K}` and `${x@k}` (its keys and values).
    fn description(&self, name: &str, kind: char, found: &Found) -> Vec<String> {
        let session = self.session.borrow();
        let var = session.vars.get(session.resolved(name));
        let letters = var.map(attributes).unwrap_or_default();
        match (kind, found) {
            ('a', Found::List(items, _)) => vec![letters; items.len()],
            ('a', _) => vec![letters],
            ('A', Found::List(items, _)) => vec![match var {
                Some(var) => declaration(name, var).trim_end().to_owned(),
                None => items.iter().fold("set --".to_owned(), |text, item| text + " " + &slice::readable_quote(item)),
            }],
            ('A', Found::Nothing) if letters.is_empty() => Vec::new(),
            ('A', Found::Nothing) => vec![format!("declare -{letters} {name}")],
            ('A', Found::Text(text)) if letters.is_empty() => vec![format!("{name}={}", slice::readable_quote(text))],
            ('A', Found::Text(text)) => vec![format!("declare -{letters} {name}={}", slice::readable_quote(text))],
            (_, Found::Nothing) => Vec::new(),
            (_, Found::Text(text)) => vec![slice::readable_quote(text)],
            ('k', Found::List(items, _)) => {
                session.keys(name).into_iter().zip(items).flat_map(|(key, item)| [key, item.clone()]).collect()
            }
            (_, Found::List(items, _)) => {
                let pairs = session.keys(name).into_iter().zip(items);
                let text: String = pairs.map(|(key, item)| format!("{key} {} ", slice::double_quote(item))).collect();
                // Associative arrays end with a blank, as in their declaration.
                vec![if letters.contains('A') { text } else { text.trim_end().to_owned() }]
            }
        }
    }

    fn check_unbound(&self, name: &str, param: &Param, missing: bool, io: &Io) -> Result<(), Flow> {
        let strict = self.session.borrow().options.unset_is_error;
        if strict && missing && name != "@" && name != "*" && !matches!(param.index, Some(Index::All | Index::Star)) {
            self.complain(io, &format!("{name}: unbound variable"));
            return Err(Flow::Abort(if self.interactive() || self.is_subshell { 1 } else { 127 }));
        }
        Ok(())
    }

    fn length(
        &self,
        name: &str,
        param: &Param,
        found: Found,
        io: &Io,
        mode: Mode,
        out: &mut Fields,
    ) -> Result<(), Flow> {
        self.check_unbound(name, param, matches!(found, Found::Nothing), io)?;
        let count = match found {
            Found::Nothing => 0,
            Found::Text(text) => text.chars().count(),
            Found::List(items, _) => items.len(),
        };
        emit(out, &count.to_string(), mode);
        Ok(())
    }

    fn emit_list(&self, items: &[String], star: bool, mode: Mode, out: &mut Fields) {
        if mode == Mode::Quoted && star {
            let separator = self.session.borrow().get("IFS").map_or(Some(' '), |ifs| ifs.chars().next());
            let joiner = separator.map(String::from).unwrap_or_default();
            out.quoted(&items.join(&joiner));
            return;
        }
        if mode == Mode::Whole {
            emit(out, &items.join(" "), mode);
            return;
        }
        for (i, item) in items.iter().enumerate() {
            if i > 0 {
                out.end();
            }
            emit(out, item, mode);
        }
    }

    async fn transform(&self, text: String, op: &ParamOp, io: &Io) -> Result<String, Flow> {
        Ok(match op {
            ParamOp::TrimStart { pattern, longest } => {
                let pattern = self.pattern(&self.word_pattern(pattern, io).await?);
                let chars: Vec<char> = text.chars().collect();
                pattern.prefix(&chars, *longest).map_or(text, |end| chars[end..].iter().collect())
            }
            ParamOp::TrimEnd { pattern, longest } => {
                let pattern = self.pattern(&self.word_pattern(pattern, io).await?);
                let chars: Vec<char> = text.chars().collect();
                pattern.suffix(&chars, *longest).map_or(text, |start| chars[..start].iter().collect())
            }
            ParamOp::Replace { pattern, with, mode } => {
                let pattern = self.word_pattern(pattern, io).await?;
                let with = self.word_pattern(with, io).await?;
                let refers = self.session.borrow().options.shopt("patsub_replacement");
                let with = |found: &[char]| replacement(&with, if refers { found } else { &['&'] });
                match mode {
                    // `${x/#/y}` adds a prefix.
                    ReplaceMode::Start if pattern.is_empty() => with(&[]) + &text,
                    ReplaceMode::End if pattern.is_empty() => text + &with(&[]),
                    _ if pattern.is_empty() => text,
                    _ => replace(&text, &self.pattern(&pattern), &with, *mode),
                }
            }
            ParamOp::Slice { offset, length } => {
                let offset = self.arith(offset, io).await?;
                let length = match length {
                    Some(word) => Some(self.arith(word, io).await?),
                    None => None,
                };
                match slice::text(&text, offset, length) {
                    Some(piece) => piece,
                    None => {
                        self.complain(io, &format!("{}: substring expression < 0", length.unwrap_or(0)));
                        return Err(Flow::Abort(1));
                    }
                }
            }
            ParamOp::Case { upper, all, only } => {
                let only = self.word_pattern(only, io).await?;
                slice::change_case(&text, *upper, *all, &only)
            }
            ParamOp::Transform('Q') => slice::readable_quote(&text),
            ParamOp::Transform('P') => {
                let shown = expand_escapes(self.kernel(), &self.session.borrow(), &text);
                // Such a text could refer to itself, and the expansion would never end.
                if shown.contains("@P}") { shown } else { self.expand_prompt(&shown).await }
            }
            ParamOp::Transform('U') => slice::change_case(&text, true, true, ""),
            ParamOp::Transform('u') => slice::change_case(&text, true, false, ""),
            ParamOp::Transform('E') => {
                let bytes = crate::tools::escape::expand(text.as_bytes(), crate::tools::escape::Style::Ansi).bytes;
                String::from_utf8_lossy(&bytes).into_owned()
            }
            ParamOp::Transform('L') => slice::change_case(&text, false, true, ""),
            _ => text,
        })
    }

    async fn slice_list(
        &self,
        items: &[String],
        offset: &crate::grammar::ast::Word,
        length: Option<&crate::grammar::ast::Word>,
        with_zero: bool,
        io: &Io,
    ) -> Result<Vec<String>, Flow> {
        let offset = self.arith(offset, io).await?;
        let length = match length {
            Some(word) => Some(self.arith(word, io).await?),
            None => None,
        };
        let mut all = Vec::with_capacity(items.len() + 1);
        if with_zero {
            all.push(self.session.borrow().name.clone());
        }
        all.extend_from_slice(items);
        let count = all.len() as i64;
        let start = if offset < 0 { count + offset } else { offset }.clamp(0, count);
        let end = length.map_or(count, |length| start.saturating_add(length.max(0)).min(count));
        Ok(all[start as usize..end as usize].to_vec())
    }
}

/// The text that replaces a match. The match takes the place of each unquoted `&`.
fn replacement(with: &str, found: &[char]) -> String {
    let (mut out, mut chars) = (String::new(), with.chars());
    while let Some(c) = chars.next() {
        match c {
            '\\' => out.extend(chars.next()),
            '&' => out.extend(found),
            c => out.push(c),
        }
    }
    out
}

fn replace(text: &str, pattern: &Pattern, with: &dyn Fn(&[char]) -> String, mode: ReplaceMode) -> String {
    let chars: Vec<char> = text.chars().collect();
    match mode {
        ReplaceMode::Start => match pattern.prefix(&chars, true) {
            Some(end) => with(&chars[..end]).chars().chain(chars[end..].iter().copied()).collect(),
            None => text.to_owned(),
        },
        ReplaceMode::End => match pattern.suffix(&chars, true) {
            Some(start) => chars[..start].iter().copied().chain(with(&chars[start..]).chars()).collect(),
            None => text.to_owned(),
        },
        ReplaceMode::First | ReplaceMode::All => {
            let mut out = String::new();
            let mut rest = &chars[..];
            while let Some(found) = pattern.find(rest) {
                out.extend(&rest[..found.start]);
                out.push_str(&with(&rest[found.clone()]));
                rest = &rest[found.end..];
                if mode == ReplaceMode::First || !meter::need(out.len() as u64) {
                    break;
                }
            }
            out.extend(rest);
            out
        }
    }
}
