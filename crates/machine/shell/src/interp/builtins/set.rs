//! `set` and `shopt`.

use crate::interp::Ran;
use crate::interp::io::Io;
use crate::interp::session::{Options, Value};
use crate::interp::shell::Shell;
use crate::interp::slice::protect;
use crate::os::future::LocalBoxFuture;

type Future<'a> = LocalBoxFuture<'a, Ran>;

impl Options {
    pub fn flag(&mut self, letter: char) -> Option<&mut bool> {
        Some(match letter {
            'e' => &mut self.exit_on_error,
            'u' => &mut self.unset_is_error,
            'x' => &mut self.trace,
            'f' => &mut self.no_glob,
            'C' => &mut self.no_clobber,
            'n' => &mut self.no_exec,
            'a' => &mut self.export_all,
            'E' => &mut self.inherits_errors,
            'T' => &mut self.inherits_debug,
            _ => return None,
        })
    }

    pub fn named(&mut self, name: &str) -> Option<&mut bool> {
        match name {
            "pipefail" => Some(&mut self.pipefail),
            "errexit" => self.flag('e'),
            "nounset" => self.flag('u'),
            "xtrace" => self.flag('x'),
            "noglob" => self.flag('f'),
            "noclobber" => self.flag('C'),
            "noexec" => self.flag('n'),
            "allexport" => self.flag('a'),
            "errtrace" => self.flag('E'),
            "functrace" => self.flag('T'),
            _ => None,
        }
    }

    /// The value of an option of `shopt`.
    pub fn shopt(&self, name: &str) -> bool {
        let bit = SHOPTS.split(' ').position(|known| known == name).map_or(0, |at| self.shopt >> at & 1);
        (bit == 1) != SHOPTS_ON.split(' ').any(|known| known == name)
    }

    /// Turns an option of `shopt` on.
    pub fn enable_shopt(&mut self, name: &str) {
        if !self.shopt(name)
            && let Some(at) = SHOPTS.split(' ').position(|known| known == name)
        {
            self.shopt ^= 1 << at;
        }
    }

    /// Whether functions and subshells inherit the ERR, DEBUG or RETURN trap.
    pub fn inherits(&self, trap: &str) -> bool {
        if trap == "ERR" { self.inherits_errors } else { self.inherits_debug }
    }

    /// Whether groups such as `@(a|b)` are special in patterns. At a terminal, the scripts for completion turn this on.
    pub fn has_extended_patterns(&self) -> bool {
        self.interactive || self.shopt("extglob")
    }

    /// `$-`.
    pub fn letters(&self) -> String {
        let mut copy = *self;
        let mut is_on = |c: char| match c {
            'h' | 'B' => true,
            'i' | 'm' | 'H' | 's' => self.interactive,
            c => copy.flag(c).is_some_and(|set| *set),
        };
        "aefhimnuxBCEHTs".chars().filter(|c| is_on(*c)).collect()
    }
}

/// The options of `shopt`. Those that the shell does not read have no effect.
const SHOPTS: &str = "autocd assoc_expand_once cdable_vars cdspell checkhash checkjobs checkwinsize cmdhist compat31 compat32 compat40 \
    compat41 compat42 compat43 compat44 complete_fullquote direxpand dirspell dotglob execfail expand_aliases \
    extdebug extglob extquote failglob force_fignore globasciiranges globskipdots globstar gnu_errfmt histappend \
    histreedit histverify hostcomplete huponexit inherit_errexit interactive_comments lastpipe lithist \
    localvar_inherit localvar_unset login_shell mailwarn no_empty_cmd_completion nocaseglob nocasematch \
    noexpand_translation nullglob patsub_replacement progcomp progcomp_alias promptvars restricted_shell \
    shift_verbose sourcepath varredir_close xpg_echo";

/// The options of `shopt` that are on by default.
const SHOPTS_ON: &str = "checkwinsize cmdhist complete_fullquote extquote force_fignore globasciiranges globskipdots hostcomplete \
    interactive_comments patsub_replacement progcomp promptvars sourcepath";

/// The names for `set -o`. Those that the shell does not read have no effect.
const NAMES: &str = "allexport braceexpand emacs errexit errtrace functrace hashall histexpand history ignoreeof \
    interactive-comments keyword monitor noclobber noexec noglob nolog notify nounset onecmd physical pipefail posix \
    privileged verbose vi xtrace";

pub fn set<'a>(shell: &'a Shell, args: Vec<String>, io: &'a Io) -> Future<'a> {
    Box::pin(async move {
        if args.len() == 1 {
            let text = variables(shell);
            io.stdout().put(text);
            return Ok(0);
        }
        let mut at = 1;
        while let Some(arg) = args.get(at) {
            let on = match arg.chars().next() {
                Some('-') => true,
                Some('+') => false,
                _ => break,
            };
            at += 1;
            if arg == "--" || arg == "-" {
                break;
            }
            for letter in arg.chars().skip(1) {
                let result = if letter == 'o' {
                    let name = args.get(at).cloned();
                    at += 1;
                    match name {
                        None => {
                            let text = listing(shell, on);
                            io.stdout().put(text);
                            Ok(())
                        }
                        Some(name) => by_name(shell, &name, on),
                    }
                } else {
                    let mut session = shell.session.borrow_mut();
                    match session.options.flag(letter) {
                        Some(flag) => {
                            *flag = on;
                            Ok(())
                        }
                        None if "bhkmptvBHP".contains(letter) => Ok(()),
                        None => Err(format!("-{letter}: invalid option")),
                    }
                };
                if let Err(message) = result {
                    shell.complain(io, &format!("set: {message}"));
                    return Ok(2);
                }
            }
        }
        if at < args.len() || args.get(at - 1).is_some_and(|a| a == "--") {
            shell.session.borrow_mut().positional = args[at..].to_vec();
        }
        Ok(0)
    })
}

fn by_name(shell: &Shell, name: &str, on: bool) -> Result<(), String> {
    if let Some(flag) = shell.session.borrow_mut().options.named(name) {
        *flag = on;
        return Ok(());
    }
    if NAMES.split(' ').any(|known| known == name) { Ok(()) } else { Err(format!("{name}: invalid option name")) }
}

fn is_on(options: &mut Options, name: &str) -> bool {
    let interactive = options.interactive;
    match name {
        "braceexpand" | "hashall" | "interactive-comments" => true,
        "emacs" | "histexpand" | "history" | "monitor" => interactive,
        _ => options.named(name).is_some_and(|set| *set),
    }
}

/// What `set -o` prints, or else `set +o`.
fn listing(shell: &Shell, table: bool) -> String {
    let mut options = shell.session.borrow().options;
    let line = |name: &str| match (is_on(&mut options, name), table) {
        (on, true) => state(name, on),
        (on, false) => format!("set {}o {name}\n", if on { '-' } else { '+' }),
    };
    NAMES.split(' ').map(line).collect()
}

fn state(name: &str, on: bool) -> String {
    format!("{name:<15}\t{}\n", if on { "on" } else { "off" })
}

fn variables(shell: &Shell) -> String {
    let session = shell.session.borrow();
    let mut text = String::new();
    for (name, var) in session.vars.iter().filter(|(name, _)| !name.starts_with("_OPT")) {
        match &var.value {
            Value::Text(value) => {
                text.push_str(&format!("{name}={}\n", if value.is_empty() { String::new() } else { protect(value) }))
            }
            Value::Array(items) => {
                let items: Vec<_> = items.iter().map(|(i, v)| format!("[{i}]=\"{v}\"")).collect();
                text.push_str(&format!("{name}=({})\n", items.join(" ")));
            }
            _ => {}
        }
    }
    text
}

/// `shopt [-psuqo] [NAME …]`
pub fn shopt<'a>(shell: &'a Shell, args: Vec<String>, io: &'a Io) -> Future<'a> {
    let letters: String = args[1..].iter().filter_map(|word| word.strip_prefix('-')).collect();
    let names = args[1..].iter().filter(|word| !word.starts_with('-'));
    let has = |letter: char| letters.contains(letter);
    let (mut text, mut code) = (String::new(), 0);
    let mut options = shell.session.borrow().options;
    let all = if has('o') { NAMES } else { SHOPTS };
    let chosen: Vec<&str> =
        if names.clone().next().is_none() { all.split(' ').collect() } else { names.map(|n| n.as_str()).collect() };
    let is_listed = args[1..].iter().all(|word| word.starts_with('-'));
    for name in chosen {
        let Some(at) = all.split(' ').position(|known| known == name) else {
            let kind = if has('o') { "option name" } else { "shell option name" };
            shell.complain(io, &format!("shopt: {name}: invalid {kind}"));
            code = 1;
            continue;
        };
        let on = if has('o') { is_on(&mut options, name) } else { options.shopt(name) };
        if (has('s') || has('u')) && !is_listed {
            match options.named(name).filter(|_| has('o')) {
                Some(flag) => *flag = has('s'),
                None if on != has('s') && !has('o') => options.shopt ^= 1 << at,
                None => {}
            }
            continue;
        }
        code = code.max(i32::from(!on && !is_listed));
        if has('q') || (has('s') && !on) || (has('u') && on) {
            continue;
        }
        text.push_str(&match (has('p'), has('o')) {
            (false, _) => state(name, on),
            (true, false) => format!("shopt -{} {name}\n", if on { 's' } else { 'u' }),
            (true, true) => format!("set {}o {name}\n", if on { '-' } else { '+' }),
        });
    }
    shell.session.borrow_mut().options = options;
    io.stdout().put(text);
    Box::pin(std::future::ready(Ok(code)))
}
