//! `complete`: sets what completes the arguments of a command.
//!
//! The terminal completes programs by itself. Therefore, it does not call functions: a command with the function
//! `__start_NAME`, as in cobra's scripts, is completed like the program NAME.

use crate::interp::Ran;
use crate::interp::io::Io;
use crate::interp::session::Completion;
use crate::interp::shell::Shell;
use crate::interp::slice::shell_quote;
use crate::options::Spec;
use crate::os::future::LocalBoxFuture;
use crate::vfs::{Kind, path};

/// The options with a value.
const VALUED: &str = "oAGWFCXPS";

/// `compgen`: the words that complete a prefix, one per line.
pub fn compgen<'a>(shell: &'a Shell, args: Vec<String>, io: &'a Io) -> LocalBoxFuture<'a, Ran> {
    const OPTIONS: Spec = Spec::new(
        "-a, -b, -c, -d, -e, -f, -g, -j, -k, -s, -u, -v, -o VALUE, -A VALUE, -G VALUE, -W VALUE, -F VALUE, \
         -C VALUE, -X VALUE, -P VALUE, -S VALUE",
    );
    let options = match OPTIONS.parse(&args[1..]) {
        Ok(options) => options,
        Err(message) => {
            shell.complain(io, &format!("compgen: {message}"));
            return Box::pin(std::future::ready(Ok(2)));
        }
    };
    let session = shell.session.borrow();
    let prefix = options.operands.first().map_or("", String::as_str);
    let action = options.value('A').unwrap_or_default();
    let wants = |letter: char, name: &str| options.has(letter) || action == name;
    let separators = session.get("IFS").unwrap_or(" \t\n");
    let mut words: Vec<String> =
        options.value('W').unwrap_or_default().split(|c| separators.contains(c)).map(str::to_owned).collect();
    if wants('a', "alias") || wants('c', "command") {
        words.extend(session.aliases.keys().cloned());
    }
    if wants('b', "builtin") || wants('c', "command") {
        words.extend(super::names().map(str::to_owned));
    }
    if action == "function" || wants('c', "command") {
        words.extend(session.functions.keys().cloned());
    }
    if wants('c', "command") {
        words.extend(shell.kernel().programs.borrow().keys().cloned());
    }
    if wants('v', "variable") || wants('e', "export") {
        let wanted = session.vars.iter().filter(|(_, var)| wants('v', "variable") || var.exported);
        words.extend(wanted.map(|(name, _)| name.clone()));
    }
    if wants('f', "file") || wants('d', "directory") {
        let folder = prefix.rfind('/').map_or("", |at| &prefix[..=at]);
        let full = path::resolve(session.cwd(), if folder.is_empty() { "." } else { folder });
        let entries = shell.process.fs().list(&full).unwrap_or_default();
        let wanted = entries.into_iter().filter(|(_, meta)| wants('f', "file") || meta.kind == Kind::Dir);
        words.extend(wanted.map(|(name, _)| format!("{folder}{name}")));
    }
    words.retain(|word| !word.is_empty() && word.starts_with(prefix));
    io.stdout().put(words.iter().map(|word| format!("{word}\n")).collect::<String>());
    Box::pin(std::future::ready(Ok(i32::from(words.is_empty()))))
}

pub fn complete<'a>(shell: &'a Shell, args: Vec<String>, io: &'a Io) -> LocalBoxFuture<'a, Ran> {
    Box::pin(async move {
        let (mut found, mut names, mut letters) = (Completion::default(), Vec::new(), String::new());
        let mut words = args.into_iter().skip(1);
        while let Some(word) = words.next() {
            let Some(option) = word.strip_prefix('-').and_then(|rest| rest.chars().next()) else {
                names.push(word);
                continue;
            };
            letters.push(option);
            if !VALUED.contains(option) {
                continue;
            }
            // The value can follow immediately.
            let value = if word.len() > 2 { word[2..].to_owned() } else { words.next().unwrap_or_default() };
            let shown = if "oAF".contains(option) { value.clone() } else { shell_quote(&value) };
            found.options.push_str(&format!("-{option} {shown} "));
            match option {
                'F' => found.function = value,
                'W' => found.words = value,
                _ => {}
            }
        }
        let mut code = 0;
        if letters.contains('r') {
            let known = &mut shell.session.borrow_mut().completions;
            known.retain(|name, _| !names.is_empty() && !names.contains(name));
        } else if letters.is_empty() || letters.contains('p') {
            if names.is_empty() {
                names.extend(shell.session.borrow().completions.keys().cloned());
            }
            for name in names {
                let known = shell.session.borrow().completions.get(&name).cloned();
                if let Some(one) = known {
                    io.stdout().put(format!("complete {}{name}\n", one.options));
                } else {
                    shell.complain(io, &format!("complete: {name}: no completion specification"));
                    code = 1;
                }
            }
        } else {
            let known = &mut shell.session.borrow_mut().completions;
            names.into_iter().for_each(|name| drop(known.insert(name, found.clone())));
        }
        Ok(code)
    })
}
