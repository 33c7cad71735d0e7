//! `stat`.

use super::owners::Names;
use crate::options::Spec;
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::read_options;
use crate::vfs::{Kind, Metadata};

const OPTIONS: Spec = Spec::new("-L --dereference, -f --file-system, -c --format VALUE").unsupported("-t");
/// The block size in bytes, for `%o` and `%B`.
const BLOCK: u64 = 4_096;

pub fn run(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let options = read_options!(process, OPTIONS, 1);
        if options.operands.is_empty() {
            process.eprint("stat: missing operand\nTry 'stat --help' for more information.\n");
            return 1;
        }
        let mut code = 0;
        for operand in &options.operands {
            let path = process.path(operand);
            let found = match options.has('L') {
                true => process.fs().metadata(&path),
                false => process.fs().with(|vfs| vfs.link_metadata(&path)),
            };
            match found {
                Ok(_) if options.has('f') => {
                    let kind = file_system(&path);
                    let format = options.value('c').unwrap_or("  File: \"%n\"\n    Type: %T");
                    process.print(format!("{}\n", format.replace("%n", operand).replace("%T", kind))).await;
                }
                Ok(meta) => {
                    let quote = if options.has('c') { "'" } else { "" };
                    let file = File { process: &process, name: operand, path: &path, meta, quote };
                    let text = match options.value('c') {
                        Some(format) => file.formatted(format),
                        None => file.formatted(WHOLE) + &file.formatted(DATES),
                    };
                    process.print(format!("{text}\n")).await;
                }
                Err(error) => {
                    process.eprint(format!("stat: cannot statx '{operand}': {error}\n"));
                    code = 1;
                }
            }
        }
        code
    })
}

/// The type of the file system at a path.
fn file_system(path: &str) -> &'static str {
    let known =
        [("/sys/fs/cgroup", "cgroup2fs"), ("/sys", "sysfs"), ("/proc", "proc"), ("/dev", "tmpfs"), ("/run", "tmpfs")];
    let is_in = |folder: &str| path.strip_prefix(folder).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'));
    known.iter().find(|(folder, _)| is_in(folder)).map_or("ext2/ext3", |(_, kind)| kind)
}

/// The type of a file in words.
pub fn kind_of(meta: &Metadata) -> &'static str {
    match meta.kind {
        Kind::File if meta.size == 0 => "regular empty file",
        Kind::File => "regular file",
        Kind::Dir => "directory",
        Kind::Link => "symbolic link",
        Kind::Device => "character special file",
        Kind::Socket => "socket",
    }
}

const WHOLE: &str = "  File: %N\n  Size: %-10s\tBlocks: %-10b IO Block: %-6o %F\nDevice: 0,48\tInode: %-11i Links: %h\n\
    Access: (%04a/%A)  Uid: (%5u/%8U)   Gid: (%5g/%8G)\n";
const DATES: &str = "Access: %x\nModify: %y\nChange: %z\n Birth: -";

struct File<'a> {
    process: &'a Process,
    name: &'a str,
    path: &'a str,
    meta: Metadata,
    /// Surrounds the names of `%N`, except in the default format.
    quote: &'a str,
}

impl File<'_> {
    /// Replaces directives such as `%s`, `%-10s` and `%04a`.
    fn formatted(&self, format: &str) -> String {
        let mut out = String::new();
        let mut rest = format;
        while let Some(at) = rest.find('%') {
            out.push_str(&rest[..at]);
            rest = &rest[at + 1..];
            let flags = rest.len() - rest.trim_start_matches(['-', '0']).len();
            let digits = rest[flags..].len() - rest[flags..].trim_start_matches(|c: char| c.is_ascii_digit()).len();
            let (flags, width) = (&rest[..flags], rest[flags..flags + digits].parse().unwrap_or(0).min(1_024));
            rest = &rest[flags.len() + digits..];
            let Some(letter) = rest.chars().next() else {
                out.push('%');
                break;
            };
            rest = &rest[letter.len_utf8()..];
            let text = self.field(letter);
            out.push_str(&match flags {
                flags if flags.contains('-') => format!("{text:<width$}"),
                flags if flags.contains('0') => format!("{text:0>width$}"),
                _ => format!("{text:>width$}"),
            });
        }
        out + rest
    }

    fn field(&self, letter: char) -> String {
        let meta = &self.meta;
        let (uid, gid) = meta.owner;
        let seconds = self.process.kernel.epoch.get() + meta.modified.div_euclid(1_000_000);
        match letter {
            'a' => format!("{:o}", meta.mode),
            'A' => super::ls::permissions(meta),
            'b' => (meta.size.div_ceil(BLOCK) * BLOCK / 512).to_string(),
            'B' => "512".to_owned(),
            'f' => {
                let kind = match meta.kind {
                    Kind::File => 0o100_000,
                    Kind::Dir => 0o040_000,
                    Kind::Link => 0o120_000,
                    Kind::Device => 0o020_000,
                    Kind::Socket => 0o140_000,
                };
                format!("{:x}", kind | meta.mode)
            }
            'F' => kind_of(meta).to_owned(),
            'g' => gid.to_string(),
            'G' => Names::groups(self.process).of(gid).unwrap_or("UNKNOWN").to_owned(),
            'h' => if meta.kind == Kind::Dir { "2" } else { "1" }.to_owned(),
            'i' => meta.id.to_string(),
            'n' => self.name.to_owned(),
            'N' => match self.process.fs().with(|vfs| vfs.read_link(self.path)).filter(|_| meta.kind == Kind::Link) {
                Some(target) => format!("{0}{1}{0} -> {0}{target}{0}", self.quote, self.name),
                None => format!("{0}{1}{0}", self.quote, self.name),
            },
            'o' => BLOCK.to_string(),
            's' => meta.size.to_string(),
            'u' => uid.to_string(),
            'U' => Names::users(self.process).of(uid).unwrap_or("UNKNOWN").to_owned(),
            'X' | 'Y' | 'Z' => seconds.to_string(),
            'x' | 'y' | 'z' => {
                let fraction = meta.modified.rem_euclid(1_000_000);
                super::date::format_local(self.process, seconds, &format!("%F %T.{fraction:06}000 %z"))
            }
            '%' => "%".to_owned(),
            _ => "?".to_owned(),
        }
    }
}
