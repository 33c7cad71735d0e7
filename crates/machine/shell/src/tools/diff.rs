//! `diff` of files and directories, with normal and unified output.

use super::edits::{self, Change};
use super::input::{lines, open};
use super::sides::side_by_side;
use super::stat::kind_of;
use crate::interp::pattern::Pattern;
use crate::io::Capture;
use crate::limits::Limit;
use crate::options::{Options, Spec};
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::read_options;
use crate::vfs::{Kind, Metadata, path};

const OPTIONS: Spec = Spec::new(
    "-u --unified, -q --brief, -b --ignore-space-change, -w --ignore-all-space, -i --ignore-case, \
     -r --recursive, -N --new-file, -a --color, -B --ignore-blank-lines, -s --report-identical-files, \
     -y --side-by-side, --suppress-common-lines, -U VALUE, -W --width VALUE, -x --exclude VALUE",
)
.unsupported("-t");

/// Printed after a last line without a line break.
const UNENDED: &str = "\n\\ No newline at end of file";

pub fn run(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let options = read_options!(process, OPTIONS, 2);
        let [left, right] = options.operands.as_slice() else {
            let last = options.operands.last().map_or("diff", String::as_str);
            process.eprint(format!(
                "diff: missing operand after '{last}'\ndiff: Try 'diff --help' for more information.\n"
            ));
            return 2;
        };
        let is_missing = |name: &&String| *name != "-" && !process.fs().exists(&process.path(name));
        if let Some(name) = [left, right].into_iter().find(is_missing).filter(|_| !options.has('N')) {
            process.eprint(format!("diff: {name}: No such file or directory\n"));
            return 2;
        }
        let is_dir = |name: &String| name != "-" && process.fs().is_dir(&process.path(name));
        match (is_dir(left), is_dir(right)) {
            (true, true) => folders(&process, &options, left, right).await,
            // A file is compared with the file of that name in the directory.
            (true, false) => compare(&process, &options, &path::join(left, path::file_name(right)), right).await,
            (false, true) => compare(&process, &options, left, &path::join(right, path::file_name(left))).await,
            _ => compare(&process, &options, left, right).await,
        }
    })
}

/// Compares the files of two directories; with `-r` also those of their subdirectories.
fn folders<'a>(process: &'a Process, options: &'a Options, left: &'a str, right: &'a str) -> LocalBoxFuture<'a, i32> {
    Box::pin(async move {
        let list = |name: &str| process.fs().list(&process.path(name)).unwrap_or_default();
        let (ours, theirs) = (list(left), list(right));
        let mut names: Vec<&String> = ours.iter().chain(&theirs).map(|(name, _)| name).collect();
        crate::order::sort_by(&mut names, |a, b| a.cmp(b));
        names.dedup();
        names.retain(|name| !options.values('x').any(|pattern| Pattern::new(pattern).matches(name)));
        let mut code = 0;
        for name in names {
            let kind = |all: &[(String, Metadata)]| all.iter().find(|(own, _)| own == name).map(|(_, meta)| meta.kind);
            let (a, b) = (path::join(left, name), path::join(right, name));
            let differs = match (kind(&ours), kind(&theirs)) {
                (Some(_), None) if !options.has('N') => {
                    process.print(format!("Only in {left}: {name}\n")).await;
                    1
                }
                (None, Some(_)) if !options.has('N') => {
                    process.print(format!("Only in {right}: {name}\n")).await;
                    1
                }
                // With `-N`, a missing directory counts as an empty one.
                (Some(Kind::Dir) | None, Some(Kind::Dir) | None) if options.has('r') => {
                    folders(process, options, &a, &b).await
                }
                (Some(Kind::Dir) | None, Some(Kind::Dir) | None) => {
                    process.print(format!("Common subdirectories: {a} and {b}\n")).await;
                    0
                }
                (Some(Kind::Dir), Some(Kind::File)) | (Some(Kind::File), Some(Kind::Dir)) => {
                    let what =
                        |name: &str| process.fs().metadata(&process.path(name)).map_or("", |meta| kind_of(&meta));
                    process.print(format!("File {a} is a {} while file {b} is a {}\n", what(&a), what(&b))).await;
                    1
                }
                _ => {
                    let (writer, capture) = Capture::new(super::input::WHOLE_LIMIT);
                    let inner = Process { stdout: writer, ..process.clone() };
                    let code = compare(&inner, options, &a, &b).await;
                    let text = capture.take();
                    if !text.is_empty() && !options.has('q') && !text.starts_with(b"Files ") {
                        let flags = process.args[1..].iter().filter(|word| !options.operands.contains(word));
                        let quote = |flag: &str| if flag.contains(['*', '?', '[', '=', ' ']) { "'" } else { "" };
                        let flags: String = flags.map(|flag| format!(" {0}{flag}{0}", quote(flag))).collect();
                        process.print(format!("diff{flags} {a} {b}\n")).await;
                    }
                    process.print(text).await;
                    code
                }
            };
            code = code.max(differs);
        }
        code
    })
}

async fn compare(process: &Process, options: &Options, left_name: &str, right_name: &str) -> i32 {
    let mut texts = Vec::new();
    let mut failed = false;
    for operand in [left_name, right_name] {
        if options.has('N') && operand != "-" && !process.fs().exists(&process.path(operand)) {
            texts.push(Vec::new());
            continue;
        }
        match open(process, operand) {
            Some(reader) => texts.push(reader.read_to_end(super::input::WHOLE_LIMIT).await.unwrap_or_default()),
            None => failed = true,
        }
    }
    if failed {
        return 2;
    }
    let verdict = |words: &str| format!("Files {left_name} and {right_name} {words}\n");
    if texts[0] == texts[1] {
        if options.has('s') {
            process.print(verdict("are identical")).await;
        }
        if options.has('y') && !options.has("--suppress-common-lines") {
            let lines = shown(&texts[0]);
            process.print(side_by_side(&[], &lines, &lines, width(options), false)).await;
        }
        return 0;
    }
    if options.has('q') && options.last_of("wbiB").is_none() {
        process.print(verdict("differ")).await;
        return 1;
    }
    let normal = |line: &String| {
        let mut text = line.clone();
        if options.has('w') || options.has('b') {
            text.truncate(text.trim_end_matches(UNENDED).len());
        }
        if options.has('w') {
            text.retain(|c| !c.is_whitespace());
        } else if options.has('b') {
            text = text.split_whitespace().collect::<Vec<_>>().join(" ");
        }
        if options.has('i') { text.to_lowercase() } else { text }
    };
    let (left, right) = (shown(&texts[0]), shown(&texts[1]));
    let [ours, theirs] = [&left, &right].map(|lines| lines.iter().map(normal).collect::<Vec<_>>());
    let Some(mut changes) = edits::between(&ours, &theirs) else {
        Limit::Diff.report();
        process.print(verdict("differ")).await;
        return 1;
    };
    if options.has('B') {
        let is_blank = |line: &String| line.trim_end_matches(UNENDED).trim().is_empty();
        let all_blank = |lines: &[String], (from, to): (usize, usize)| lines[from..to].iter().all(is_blank);
        changes.retain(|one| !(all_blank(&left, one.left) && all_blank(&right, one.right)));
    }
    let context = options.value('U').and_then(|n| n.parse().ok()).unwrap_or(3);
    let out = if changes.is_empty() && (options.has('q') || !options.has('y')) {
        if options.has('s') { verdict("are identical") } else { String::new() }
    } else if options.has('q') {
        verdict("differ")
    } else if options.has('u') || options.value('U').is_some() {
        let stamp = super::date::format(process.unix_time(), 0, "%Y-%m-%d %H:%M:%S.%N %z");
        let head = format!("--- {left_name}\t{stamp}\n+++ {right_name}\t{stamp}\n");
        head + &unified(&changes, &left, &right, context)
    } else if options.has('y') {
        side_by_side(&changes, &left, &right, width(options), options.has("--suppress-common-lines"))
    } else {
        plain(&changes, &left, &right)
    };
    process.print(out).await;
    i32::from(!changes.is_empty())
}

fn width(options: &Options) -> usize {
    options.value('W').and_then(|width| width.parse::<usize>().ok()).unwrap_or(130).clamp(1, 10_000)
}

/// The lines of a file in printed form.
fn shown(bytes: &[u8]) -> Vec<String> {
    let mut all: Vec<String> = lines(bytes).iter().map(|line| String::from_utf8_lossy(line).into_owned()).collect();
    if let Some(last) = all.last_mut().filter(|_| !bytes.ends_with(b"\n")) {
        last.push_str(UNENDED);
    }
    all
}

fn plain(changes: &[Change], left: &[String], right: &[String]) -> String {
    let mut out = String::new();
    let range = |(from, to): (usize, usize)| match to - from {
        0 => from.to_string(),
        1 => to.to_string(),
        _ => format!("{},{to}", from + 1),
    };
    for change in changes {
        let (gone, come) = (change.left.1 - change.left.0, change.right.1 - change.right.0);
        let kind = if gone == 0 {
            'a'
        } else if come == 0 {
            'd'
        } else {
            'c'
        };
        out.push_str(&format!("{}{kind}{}\n", range(change.left), range(change.right)));
        for line in &left[change.left.0..change.left.1] {
            out.push_str(&format!("< {line}\n"));
        }
        if kind == 'c' {
            out.push_str("---\n");
        }
        for line in &right[change.right.0..change.right.1] {
            out.push_str(&format!("> {line}\n"));
        }
    }
    out
}

fn unified(changes: &[Change], left: &[String], right: &[String], context: usize) -> String {
    let context = context.min(left.len());
    let mut out = String::new();
    let mut at = 0;
    while at < changes.len() {
        // Changes with overlapping contexts share a hunk.
        let mut last = at;
        while last + 1 < changes.len() && changes[last + 1].left.0 - changes[last].left.1 <= 2 * context {
            last += 1;
        }
        let hunk = &changes[at..=last];
        let start = hunk[0].left.0.saturating_sub(context);
        let end = (hunk[hunk.len() - 1].left.1 + context).min(left.len());
        let right_start = hunk[0].right.0 - (hunk[0].left.0 - start);
        let right_end = hunk[hunk.len() - 1].right.1 + (end - hunk[hunk.len() - 1].left.1);
        let range = |from: usize, to: usize| match to - from {
            0 => format!("{from},0"),
            1 => to.to_string(),
            length => format!("{},{length}", from + 1),
        };
        out.push_str(&format!("@@ -{} +{} @@\n", range(start, end), range(right_start, right_end)));
        let mut copied = start;
        for change in hunk {
            for line in &left[copied..change.left.0] {
                out.push_str(&format!(" {line}\n"));
            }
            for line in &left[change.left.0..change.left.1] {
                out.push_str(&format!("-{line}\n"));
            }
            for line in &right[change.right.0..change.right.1] {
                out.push_str(&format!("+{line}\n"));
            }
            copied = change.left.1;
        }
        for line in &left[copied..end] {
            out.push_str(&format!(" {line}\n"));
        }
        at = last + 1;
    }
    out
}
