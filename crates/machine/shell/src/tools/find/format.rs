//! The directives of `find -printf`.

use super::{File, Search};
use crate::tools::date::format_local;
use crate::tools::owners::Names;
use crate::vfs::{Kind, path};

impl Search<'_> {
    /// `-printf`.
    pub(super) fn formatted(&self, format: &str, file: &File) -> String {
        let (mut out, mut chars) = (String::new(), format.chars());
        while let Some(c) = chars.next() {
            let mut next = if matches!(c, '%' | '\\') { chars.next() } else { None };
            let mut width = String::new();
            while let Some(digit) = next.filter(|d| c == '%' && (d.is_ascii_digit() || *d == '-')) {
                width.push(digit);
                next = chars.next();
            }
            let start = out.len();
            let meta = &file.meta;
            match (c, next) {
                ('\\', Some('n')) => out.push('\n'),
                ('\\', Some('t')) => out.push('\t'),
                ('\\', Some('0')) => out.push('\0'),
                ('\\', Some(other)) => out.push(other),
                ('%', Some('p')) => out.push_str(file.name),
                ('%', Some('f')) => out.push_str(path::file_name(file.name)),
                ('%', Some('h')) => out.push_str(file.name.rsplit_once('/').map_or(".", |(folder, _)| folder)),
                ('%', Some('P')) => {
                    out.push_str(file.name.strip_prefix(file.root).unwrap_or_default().trim_start_matches('/'));
                }
                ('%', Some('s')) => out.push_str(&meta.size.to_string()),
                ('%', Some('m')) => out.push_str(&format!("{:o}", meta.mode)),
                ('%', Some('M')) => out.push_str(&crate::tools::ls::permissions(meta)),
                ('%', Some('d')) => out.push_str(&file.depth.to_string()),
                ('%', Some('u')) => out.push_str(&Names::users(self.process).shown(meta.owner.0)),
                ('%', Some('g')) => out.push_str(&Names::groups(self.process).shown(meta.owner.1)),
                ('%', Some('y')) => out.push(match meta.kind {
                    Kind::File => 'f',
                    Kind::Dir => 'd',
                    Kind::Link => 'l',
                    Kind::Device => 'c',
                    Kind::Socket => 's',
                }),
                ('%', Some('i')) => out.push_str(&meta.id.to_string()),
                ('%', Some('k')) => out.push_str(&(meta.size.div_ceil(4096) * 4).to_string()),
                ('%', Some('n')) => out.push(if meta.kind == Kind::Dir { '2' } else { '1' }),
                ('%', Some('l')) => {
                    out.push_str(&self.process.fs().with(|vfs| vfs.read_link(&file.full)).unwrap_or_default());
                }
                ('%', Some(kind @ ('t' | 'T'))) => {
                    let (seconds, micros) = (meta.modified.div_euclid(1_000_000), meta.modified.rem_euclid(1_000_000));
                    let seconds = self.process.kernel.epoch.get() + seconds;
                    let format =
                        if kind == 't' { "%c".to_owned() } else { format!("%{}", chars.next().unwrap_or('c')) };
                    out.push_str(&match format.as_str() {
                        "%@" => format!("{seconds}.{micros:06}0000"),
                        "%+" => format_local(self.process, seconds, "%F+%T") + &format!(".{micros:06}0000"),
                        "%T" | "%S" => format_local(self.process, seconds, &format) + &format!(".{micros:06}0000"),
                        format => format_local(self.process, seconds, format),
                    });
                }
                ('%', Some('%')) => out.push('%'),
                (c, next) => {
                    out.push(c);
                    out.extend(next);
                }
            }
            let length = out.len() - start;
            let fill = " "
                .repeat(width.trim_start_matches('-').parse::<usize>().unwrap_or(0).min(1_000).saturating_sub(length));
            out.insert_str(if width.starts_with('-') { out.len() } else { start }, &fill);
        }
        out
    }
}
