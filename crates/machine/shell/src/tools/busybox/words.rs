//! The error messages that have been compared with those of BusyBox 1.35.
//!
//! In a pattern, `{}` stands for any text, and `{_}` for text that BusyBox leaves out.

/// A message of a GNU tool, and that of BusyBox, in which the texts keep their order. The first row that matches applies.
pub(super) const CONVERTED: &[(&str, &str)] = &[
    ("awk: cannot open {} ({})", "awk: {}: {}"),
    ("awk: function {_} never defined", "awk: cmd. line:1: Call to undefined function"),
    ("cat: {_}: Is a directory", "cat: read error: Is a directory"),
    ("cat: {}: {}", "cat: can't open '{}': {}"),
    ("chmod: invalid mode: '{}'", "chmod: invalid mode '{}'"),
    ("chown: invalid group: '{}:{}'", "chown: unknown user/group {}:{}"),
    ("cp: -r not specified; {}", "cp: {}"),
    ("cp: cannot create regular file '{}': {}", "cp: can't create '{}': {}"),
    ("cp: cannot stat '{}': {}", "cp: can't stat '{}': {}"),
    ("cut: invalid {_} value '{}'", "cut: invalid number '{}'"),
    ("cut: you must specify a list {}", "cut: expected a list {}"),
    ("date: cannot set date: {}", "date: can't set date: {}"),
    ("dd: failed to open '{}': {}", "dd: can't open '{}': {}"),
    ("dd: invalid number: '{}'", "dd: invalid number '{}'"),
    ("df: {}: No such file or directory", "df: {}: can't find mount point"),
    ("diff: {}: No such file or directory", "diff: can't stat '{}': No such file or directory"),
    ("env: '{}': {}", "env: can't execute '{}': {}"),
    ("expr: missing operand", "expr: too few arguments"),
    ("expr: non-integer argument", "expr: non-numeric argument"),
    ("expr: syntax error: {_}", "expr: syntax error"),
    ("find: '{}': {}", "find: {}: {}"),
    ("find: Expected a positive decimal integer {_}, but got '{}'", "find: invalid number '{}'"),
    ("find: Unknown argument to -type: {}", "find: invalid argument '{}' to '-type'"),
    ("find: invalid -size type `{}'", "find: invalid number '{}'"),
    ("find: missing argument to `{}'", "find: {} requires an argument"),
    ("find: unknown predicate `{}'", "find: unrecognized: {}"),
    ("grep: {}: invalid context length argument", "grep: invalid number '{}'"),
    ("head: cannot open '{}' for reading: {}", "head: {}: {}"),
    ("id: '{}': no such user", "id: unknown user {}"),
    ("ln: failed to access '{}': {}", "ln: {}: {}"),
    ("ln: failed to create {_} link '{}': {}", "ln: {}: {}"),
    ("mkdir: cannot create directory '{}': {}", "mkdir: can't create directory '{}': {}"),
    ("mv: cannot move '{}' to '{_}': {}", "mv: can't rename '{}': {}"),
    ("mv: cannot move '{}' to a subdirectory of itself, {_}", "mv: can't rename '{}': Invalid argument"),
    ("mv: cannot stat '{}': {}", "mv: can't rename '{}': {}"),
    ("rm: cannot remove '{}': Is a directory", "rm: '{}' is a directory"),
    ("rm: cannot remove '{}': {}", "rm: can't remove '{}': {}"),
    ("rm: refusing to remove '.' or '..' {_}", "rm: can't remove '.' or '..'"),
    ("rmdir: failed to remove '{}': {}", "rmdir: '{}': {}"),
    ("sed: -e expression {_}: unknown command: `{}'", "sed: unsupported command {}"),
    ("sed: -e expression {_}: unknown option to `s'", "sed: bad option in substitution expression"),
    ("sed: can't read {}: {}", "sed: {}: {}"),
    ("sed: couldn't open file {}: {}", "sed: {}: {}"),
    ("sh: [: missing `]'", "sh: missing ]"),
    ("sh: [: {}: integer expression expected", "sh: {}: bad number"),
    ("sh: kill: ({}) - {}", "sh: can't kill pid {}: {}"),
    ("sh: kill: {}: invalid signal specification", "sh: bad signal name '{}'"),
    ("sh: printf: {}: invalid number", "sh: invalid number '{}'"),
    ("sh: test: {}: integer expression expected", "sh: {}: bad number"),
    ("sort: cannot read: {}: {}", "sort: {}: {}"),
    ("sort: invalid number at field start: {_}", "sort: bad field specification"),
    ("sort: multi-character tab {_}", "sort: bad -t parameter"),
    ("sort: open failed: {}: {}", "sort: can't open '{}': {}"),
    ("stat: cannot statx '{}': {}", "stat: can't stat '{}': {}"),
    ("strings: '{}': {}", "strings: {}: {}"),
    ("tail: cannot open '{}' for reading: {}", "tail: can't open '{}': {}"),
    ("tail: no files remaining", "tail: no files"),
    ("tar: Cowardly refusing to create an empty archive", "tar: empty archive"),
    ("tar: Exiting with failure status due to {}", "tar: error exit delayed from {}"),
    ("tar: {}: Cannot open: {}\ntar: Error is not recoverable{_}", "tar: can't open '{}': {}"),
    ("tar: {}: Cannot open: {}", "tar: can't open '{}': {}"),
    ("tar: {}: Cannot stat: {}", "tar: {}: {}"),
    ("timeout: failed to run command '{}': {}", "timeout: can't execute '{}': {}"),
    ("timeout: {}: invalid signal", "timeout: unknown signal '{}'"),
    ("touch: cannot touch '{}': {}", "touch: {}: {}"),
    ("touch: failed to get attributes of '{}': {}", "touch: can't stat '{}': {}"),
    ("touch: invalid date format '{}'", "touch: invalid date '{}'"),
    ("truncate: Invalid number: '{}'", "truncate: invalid number '{}'"),
    ("truncate: cannot open '{}' for writing: {}", "truncate: {}: open: {}"),
    ("uniq: {}: {}", "uniq: can't open '{}': {}"),
    ("xargs: invalid number \"{}\" for {_}", "xargs: invalid number '{}'"),
    ("{}sum: {}: No such file or directory", "{}sum: can't open '{}': No such file or directory"),
    ("{}: cannot access '{}': {}", "{}: {}: {}"),
    ("{}: invalid group: '{}'", "{}: unknown group {}"),
    ("{}: invalid number of {_}: '{}'", "{}: invalid number '{}'"),
    ("{}: invalid time interval '{}'", "{}: invalid number '{}'"),
    ("{}: invalid user: '{}'", "{}: unknown user {}"),
];

/// The messages that are the same in GNU and in BusyBox.
pub(super) const SAME: &[&str] = &[
    "cp: '{}' and '{}' are the same file",
    "date: invalid date '{}'",
    "expr: division by zero",
    "mkdir: invalid mode '{}'",
    "{}: write error: {}",
];

/// The tools that report a file that they cannot open in the same way in GNU and in BusyBox: `TOOL: FILE: REASON`.
pub(super) const SAME_ABOUT_FILES: &str =
    "base64 cut egrep fgrep grep hexdump nl od paste realpath rev tac tee wc xargs xxd";

/// The messages of GNU in whose place BusyBox prints a tool's usage.
pub(super) const USAGE: &[&str] = &[
    "Usage:{}",
    "basename: extra operand {}",
    "chmod: missing operand after {}",
    "date: extra operand {}",
    "dd: unrecognized operand {}",
    "diff: missing operand after {}",
    "seq: {}",
    "tar: You must specify one of {}",
    "uname: extra operand {}",
    "uniq: extra operand {}",
    "whoami: extra operand {}",
    "{}: missing destination file operand after {}",
    "{}: missing file operand",
    "{}: missing operand",
];

/// The errors of `getopt`, which BusyBox prints before a tool's usage.
pub(super) const OPTION_ERRORS: &[&str] = &["{}: invalid option{}", "{}: unrecognized option {}", "{}: option {}"];

/// The tools that Kubarium only has in GNU's version. The others, such as `wget`, write the words of BusyBox themselves.
pub(super) const TOOLS: &str = "awk base64 basename cat chgrp chmod chown cp cut date dd df diff dirname du egrep env expr \
    fgrep find grep gunzip gzip head hexdump id ln ls md5sum mkdir mktemp mv nl nohup od paste pgrep pkill readlink realpath \
    rev rm rmdir sed seq sha1sum sha256sum sha512sum sleep sort stat strings tac tail tar tee timeout touch tr truncate uname \
    uniq watch wc whoami xargs xxd zcat";

/// How the messages begin that the shell's builtins only have in the version of bash.
pub(super) const BUILTINS: &[&str] = &["sh: [: ", "sh: kill: ", "sh: printf: ", "sh: test: ", "printf: usage: "];
