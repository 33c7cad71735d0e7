//! The options of the builtins, which are checked before a builtin runs (bash: `builtins/bashgetopt.c`).

use crate::interp::io::Io;
use crate::interp::shell::{Dialect, Shell};
use crate::options::Spec;

const DECLARE: Spec = Spec::new("-a, -A, -f, -F, -g, -i, -l, -n, -p, -r, -u, -x").unsupported("-I, -t");
pub(super) const MAPFILE: Spec =
    Spec::new("-t, -n X, -O X, -s X, -d X, -u X").unsupported("-C X, -c X").until_operand();

/// The name, all options of bash 5.2, and the usage. For the other builtins, a word with a dash is an operand.
const USAGES: &[(&str, Spec, &str)] = &[
    (".", Spec::new(""), "filename [arguments]"),
    ("alias", Spec::new("-p"), "[-p] [name[=value] ... ]"),
    ("bg", Spec::new(""), "[job_spec ...]"),
    ("builtin", Spec::new(""), "[shell-builtin [arg ...]]"),
    ("caller", Spec::new(""), "[expr]"),
    ("cd", Spec::new("-L, -e").unsupported("-P, -@"), "[-L|[-P [-e]] [-@]] [dir]"),
    ("command", Spec::new("-v, -V, -p"), "[-pVv] command [arg ...]"),
    (
        "compgen",
        Spec::new("-a, -b, -c, -d, -e, -f, -v, -o X, -A X, -W X")
            .unsupported("-g, -j, -k, -s, -u, -G X, -F X, -C X, -X X, -P X, -S X"),
        "[-abcdefgjksuv] [-o option] [-A action] [-G globpat] [-W wordlist] [-F function] [-C command] [-X \
         filterpat] [-P prefix] [-S suffix] [word]",
    ),
    (
        "complete",
        Spec::new("-o X, -F X, -W X, -p, -r, -d, -f")
            .unsupported("-a, -b, -c, -e, -g, -j, -k, -s, -u, -v, -D, -E, -I, -A X, -G X, -C X, -X X, -P X, -S X"),
        "[-abcdefgjksuv] [-pr] [-DEI] [-o option] [-A action] [-G globpat] [-W wordlist] [-F function] [-C \
         command] [-X filterpat] [-P prefix] [-S suffix] [name ...]",
    ),
    ("compopt", Spec::new("").unsupported("-o X, -D, -E, -I"), "[-o|+o option] [-DEI] [name ...]"),
    ("declare", DECLARE, "[-aAfFgiIlnrtux] [name[=value] ...] or declare -p [-aAfFilnrtux] [name ...]"),
    ("dirs", Spec::new("-c, -l, -p, -v"), "[-clpv] [+N] [-N]"),
    ("disown", Spec::new("").unsupported("-h, -a, -r"), "[-h] [-ar] [jobspec ... | pid ...]"),
    ("enable", Spec::new("").unsupported("-a, -d, -n, -p, -s, -f X"), "[-a] [-dnps] [-f filename] [name ...]"),
    ("eval", Spec::new(""), "[arg ...]"),
    ("exec", Spec::new("").unsupported("-c, -l, -a X"), "[-cl] [-a name] [command [argument ...]] [redirection ...]"),
    ("export", Spec::new("-f, -n, -p, -a, -A"), "[-fn] [name[=value] ...] or export -p"),
    ("fg", Spec::new(""), "[job_spec]"),
    ("getopts", Spec::new(""), "optstring name [arg ...]"),
    ("hash", Spec::new("-r, -d").unsupported("-l, -t, -p X"), "[-lr] [-p pathname] [-dt] [name ...]"),
    ("help", Spec::new("").unsupported("-d, -m, -s"), "[-dms] [pattern ...]"),
    (
        "history",
        Spec::new("-c").unsupported("-a, -n, -r, -w, -p, -s, -d X"),
        "[-c] [-d offset] [n] or history -anrw [filename] or history -ps arg [arg...]",
    ),
    ("jobs", Spec::new("-l, -p").unsupported("-n, -r, -s, -x"), "[-lnprs] [jobspec ...] or jobs -x command [args]"),
    ("local", DECLARE, "[option] name[=value] ..."),
    (
        "mapfile",
        MAPFILE,
        "[-d delim] [-n count] [-O origin] [-s count] [-t] [-u fd] [-C callback] [-c quantum] [array]",
    ),
    ("popd", Spec::new("").unsupported("-n"), "[-n] [+N | -N]"),
    ("printf", Spec::new("-v X"), "[-v var] format [arguments]"),
    ("pushd", Spec::new("").unsupported("-n"), "[-n] [+N | -N | dir]"),
    ("pwd", Spec::new("-L").unsupported("-P"), "[-LP]"),
    (
        "read",
        Spec::new("-r, -s, -e, -a X, -d X, -n X, -N X, -p X, -t X, -u X").unsupported("-i X"),
        "[-ers] [-a array] [-d delim] [-i text] [-n nchars] [-N nchars] [-p prompt] [-t timeout] [-u fd] \
         [name ...]",
    ),
    (
        "readarray",
        MAPFILE,
        "[-d delim] [-n count] [-O origin] [-s count] [-t] [-u fd] [-C callback] [-c quantum] [array]",
    ),
    ("readonly", Spec::new("-a, -A, -f, -n, -p"), "[-aAf] [name[=value] ...] or readonly -p"),
    (
        "set",
        Spec::new("-e, -u, -x, -o [X], -a, -b, -f, -h, -m, -n, -p, -B, -C, -E, -H, -T").unsupported("-k, -t, -v, -P"),
        "[-abefhkmnptuvxBCEHPT] [-o option-name] [--] [-] [arg ...]",
    ),
    ("shopt", Spec::new("-p, -q, -s, -u, -o"), "[-pqsu] [-o] [optname ...]"),
    ("source", Spec::new(""), "filename [arguments]"),
    ("times", Spec::new(""), ""),
    ("trap", Spec::new("-p").unsupported("-l"), "[-lp] [[arg] signal_spec ...]"),
    ("type", Spec::new("-p, -t, -P").unsupported("-a, -f"), "[-afptP] name [name ...]"),
    ("typeset", DECLARE, "[-aAfFgiIlnrtux] name[=value] ... or typeset -p [-aAfFilnrtux] [name ...]"),
    (
        "ulimit",
        Spec::new("-S, -H, -a, -b, -c, -d, -e, -f, -i, -k, -l, -m, -n, -p, -q, -r, -s, -t, -u, -v, -x, -P, -R, -T"),
        "[-SHabcdefiklmnpqrstuvxPRT] [limit]",
    ),
    ("umask", Spec::new("-S").unsupported("-p"), "[-p] [-S] [mode]"),
    ("unalias", Spec::new("-a"), "[-a] name [name ...]"),
    ("unset", Spec::new("-f, -v, -n"), "[-f] [-v] [-n] [name ...]"),
    ("wait", Spec::new("-f, -n").unsupported("-p X"), "[-fn] [-p var] [id ...]"),
];

/// The words after the name on a builtin's usage line; none if it has no options.
pub(super) fn of(name: &str) -> &'static str {
    USAGES.iter().find(|(own, ..)| *own == name).map_or("", |(.., usage)| usage)
}

/// Gives a notice for each option that is not simulated. Returns the exit code if the builtin must not run.
pub(super) fn check(shell: &Shell, args: &[String], io: &Io) -> Option<i32> {
    let first = args.get(1).filter(|word| word.starts_with('-'))?;
    let (name, spec, usage) = USAGES.iter().find(|(name, ..)| *name == args[0])?;
    // BusyBox's `printf` has no options, so its format can start with a dash.
    if *name == "printf" && shell.kernel().is_busybox.get() {
        return None;
    }
    let lacks = |option: &str| shell.process.notice(format!("Kubarium's shell does not simulate {name} {option}."));
    let option = match spec.until_operand().parse(&args[1..]) {
        Ok(options) => {
            options.unsupported().flat_map(|option| option.names()).for_each(lacks);
            return None;
        }
        // The builtin itself reports a missing value.
        Err(error) => error.is_unknown.then_some(error.option)?,
    };
    let takes_number = usage.contains("+N");
    if takes_number && first.parse::<i64>().is_ok() {
        lacks(first);
        return None;
    }
    let (usage, letter) = (format!("{name} {usage}"), if option.starts_with("--") { "--" } else { &option });
    let usage = usage.trim_end();
    let why = match shell.dialect() {
        Dialect::Ash => format!("illegal option {letter}"),
        Dialect::Dash => format!("Illegal option {letter}"),
        Dialect::Bash if option == "--help" => {
            io.stdout().put(format!("{name}: {usage}\n"));
            return Some(2);
        }
        Dialect::Bash if takes_number => format!("{first}: invalid number\n{name}: usage: {usage}"),
        Dialect::Bash => format!("{letter}: invalid option\n{name}: usage: {usage}"),
    };
    shell.complain(io, &format!("{name}: {why}"));
    Some(2)
}
