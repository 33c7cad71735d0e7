//! Archives in the ustar format (POSIX.1-2001, `pax`), for `tar` on the learner's machine and in containers, and for
//! `kubectl cp`.

#![forbid(unsafe_code)]

/// The size of a block in bytes: a header, or a part of a file.
const BLOCK: usize = 512;
/// The maximum size of a name in bytes, and of the parent directories in a field of their own.
const NAME: usize = 100;
const PREFIX: usize = 155;

/// The usual modes: of a plain file, and of a program or directory.
pub const PLAIN: u32 = 0o644;
pub const EXECUTABLE: u32 = 0o755;

/// A file, directory or symbolic link in an archive.
#[derive(Debug, PartialEq)]
pub struct Entry {
    /// The relative path; that of a directory ends with a slash.
    pub name: String,
    /// The permission bits.
    pub mode: u32,
    pub content: Vec<u8>,
    /// The target of a symbolic link. An archive keeps its first 100 bytes.
    pub link: Option<String>,
}

impl Entry {
    /// A file or directory.
    pub fn new(name: impl Into<String>, mode: u32, content: Vec<u8>) -> Self {
        Self { name: name.into(), mode, content, link: None }
    }
}

/// Creates an archive. A name that does not fit into a header is truncated: one of more than 100 bytes needs a slash at
/// a suitable position, and the maximum is 256 bytes.
pub fn pack(entries: &[Entry]) -> Vec<u8> {
    let mut out = Vec::new();
    for entry in entries {
        let mut header = [0; BLOCK];
        let mut put = |at: usize, bytes: &[u8]| header[at..at + bytes.len()].copy_from_slice(bytes);
        let (prefix, name) = fields(entry.name.as_bytes());
        put(0, name);
        put(345, prefix);
        put(100, format!("{:07o}\0", entry.mode & 0o7777).as_bytes());
        put(108, b"0000000\x000000000\0");
        put(124, format!("{:011o}\0{:011o}\0", entry.content.len(), 0).as_bytes());
        put(148, b"        ");
        put(156, if entry.name.ends_with('/') { b"5" } else { b"0" });
        if let Some(target) = &entry.link {
            put(156, b"2");
            put(157, &target.as_bytes()[..target.len().min(NAME)]);
        }
        put(257, b"ustar\x0000root");
        put(297, b"root");
        let sum: u32 = header.iter().map(|byte| u32::from(*byte)).sum();
        header[148..156].copy_from_slice(format!("{sum:06o}\0 ").as_bytes());
        out.extend_from_slice(&header);
        out.extend_from_slice(&entry.content);
        out.resize(out.len().next_multiple_of(BLOCK), 0);
    }
    out.resize((out.len() + 2 * BLOCK).next_multiple_of(20 * BLOCK), 0);
    out
}

/// Splits a name into the two fields of a header: the parent directories, and the rest.
fn fields(name: &[u8]) -> (&[u8], &[u8]) {
    let fits = |at: &usize| name[*at] == b'/' && *at <= PREFIX && (1..=NAME).contains(&(name.len() - at - 1));
    match (1..name.len()).find(fits).filter(|_| name.len() > NAME) {
        Some(at) => (&name[..at], &name[at + 1..]),
        None => (&[], &name[..name.len().min(NAME)]),
    }
}

/// The names that do not fit into the header of the next entry.
#[derive(Default)]
struct LongNames {
    name: Option<String>,
    link: Option<String>,
}

impl LongNames {
    /// Reads the records of a pax extended header, each `LENGTH KEY=VALUE\n`; `None` if one is invalid.
    fn read_pax(&mut self, mut records: &[u8]) -> Option<()> {
        while !records.is_empty() {
            let space = records.iter().position(|byte| *byte == b' ')?;
            let length = str::from_utf8(&records[..space]).ok()?.parse().ok()?;
            let record = records.split_off(..length)?.get(space + 1..)?.strip_suffix(b"\n")?;
            match String::from_utf8_lossy(record).split_once('=')? {
                ("path", name) => self.name = Some(name.to_owned()),
                ("linkpath", link) => self.link = Some(link.to_owned()),
                _ => {}
            }
        }
        Some(())
    }
}

/// Extracts an archive; `None` if it is invalid. Of the extensions of GNU tar and pax, only long names have an effect.
pub fn unpack(bytes: &[u8]) -> Option<Vec<Entry>> {
    let mut entries = Vec::new();
    let mut rest = bytes;
    let mut long = LongNames::default();
    loop {
        let (header, after) = rest.split_at_checked(BLOCK)?;
        if header.iter().all(|byte| *byte == 0) {
            return Some(entries);
        }
        let text = |from: usize, to: usize| {
            let field = &header[from..to];
            let end = field.iter().position(|byte| *byte == 0).unwrap_or(field.len());
            String::from_utf8_lossy(&field[..end]).trim().to_owned()
        };
        if text(257, 262) != "ustar" {
            return None;
        }
        let octal = |from: usize, to: usize| usize::from_str_radix(&text(from, to), 8).ok();
        let size = octal(124, 136)?;
        let content = after.get(..size)?.to_vec();
        let mode = (octal(100, 108)? & 0o7777) as u32;
        let gnu_name = || Some(String::from_utf8_lossy(&content).trim_end_matches('\0').to_owned());
        match header[156] {
            b'L' => long.name = gnu_name(),
            b'K' => long.link = gnu_name(),
            b'x' => long.read_pax(&content)?,
            // The global header of pax.
            b'g' => {}
            kind => {
                let long = std::mem::take(&mut long);
                let link = (kind == b'2').then(|| long.link.unwrap_or_else(|| text(157, 157 + NAME)));
                let (prefix, name) = (text(345, 345 + PREFIX), text(0, NAME));
                let name = if prefix.is_empty() { name } else { format!("{prefix}/{name}") };
                entries.push(Entry { name: long.name.unwrap_or(name), mode, content, link });
            }
        }
        rest = after.get(size.next_multiple_of(BLOCK)..)?;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_name_is_kept_where_a_slash_divides_it() {
        let check = |name: &str, expected: &str| {
            let archive = pack(&[Entry::new(name, PLAIN, Vec::new())]);
            assert_eq!(unpack(&archive).expect("our own archive")[0].name, expected);
        };
        let long = format!("{}/{}", "a".repeat(120), "b".repeat(90));
        check(&long, &long);
        let deep = "folder/".repeat(30) + "file";
        check(&deep, &deep);
        check(&"c".repeat(130), &"c".repeat(100));
    }

    #[test]
    fn what_was_packed_is_unpacked() {
        let entries = [
            Entry::new("d/", EXECUTABLE, Vec::new()),
            Entry::new("d/f", 0o600, vec![7; 700]),
            Entry { link: Some("f".into()), ..Entry::new("d/link", 0o777, Vec::new()) },
        ];
        let archive = pack(&entries);
        assert_eq!(unpack(&archive).expect("our own archive"), entries);
        assert!(unpack(&archive[..600]).is_none());
        assert!(unpack(&[1; 1024]).is_none());
    }
}
