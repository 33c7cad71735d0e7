//! The gzip file format (RFC 1952) around the deflate streams of `miniz_oxide`.

#![forbid(unsafe_code)]

use std::fmt;

use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::TINFLStatus;
use miniz_oxide::inflate::core::inflate_flags::TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF;
use miniz_oxide::inflate::core::{self, DecompressorOxide};

/// The most bytes of a file's content.
pub const CONTENT_MAX: usize = 64 << 20;
/// The first bytes of a gzip file.
pub const MAGIC: [u8; 2] = [0x1f, 0x8b];
/// The level of compression without an option. The levels go from 1 (fastest) to 9 (smallest).
pub const DEFAULT_LEVEL: u8 = 6;

/// The only method of compression.
const DEFLATE: u8 = 8;
const UNIX: u8 = 3;
// The flags for the optional fields of a header.
const FHCRC: u8 = 2;
const FEXTRA: u8 = 4;
const FNAME: u8 = 8;
const FCOMMENT: u8 = 16;

/// The reason why a file cannot be decompressed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unreadable {
    NotGzip,
    Truncated,
    Method(u8),
    Deflate,
    Crc,
    Length,
    /// The content exceeds the limit of the simulator. The real gzip has none.
    TooLarge,
}

impl Unreadable {
    /// What gzip prints about the file `name`. Most of its errors begin with an empty line.
    pub fn report(self, name: &str) -> String {
        let lead = if matches!(self, Self::Method(_)) { "" } else { "\n" };
        format!("{lead}gzip: {name}: {self}\n")
    }
}

impl fmt::Display for Unreadable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotGzip => f.write_str("not in gzip format"),
            Self::Truncated => f.write_str("unexpected end of file"),
            Self::Method(method) => write!(f, "unknown method {method} -- not supported"),
            Self::Deflate => f.write_str("invalid compressed data--format violated"),
            Self::Crc => f.write_str("invalid compressed data--crc error"),
            Self::Length => f.write_str("invalid compressed data--length error"),
            Self::TooLarge => write!(f, "decompressed data exceeds the simulator's limit of {} MiB", CONTENT_MAX >> 20),
        }
    }
}

/// The content of a gzip file.
#[derive(Debug, PartialEq, Eq)]
pub struct Content {
    pub data: Vec<u8>,
    /// Whether something other than padding follows the last member.
    pub trailing_garbage: bool,
}

/// Creates a gzip file with the default level. Like that of `gzip -n`, its header has no name and no time.
pub fn gzip(plain: &[u8]) -> Vec<u8> {
    compress(plain, DEFAULT_LEVEL)
}

/// The content of a gzip file; `None` if the file is damaged or its content exceeds 64 MiB.
pub fn gunzip(bytes: &[u8]) -> Option<Vec<u8>> {
    decompress(bytes).ok().map(|content| content.data)
}

/// Creates a gzip file with a level from 1 to 9.
pub fn compress(plain: &[u8], level: u8) -> Vec<u8> {
    let extra_flags = match level {
        9 => 2,
        1 => 4,
        _ => 0,
    };
    let header = [DEFLATE, 0, 0, 0, 0, 0, extra_flags, UNIX];
    // The format keeps the length modulo 2^32.
    let (crc, length) = (crc32(plain).to_le_bytes(), (plain.len() as u32).to_le_bytes());
    [&MAGIC[..], &header, &compress_to_vec(plain, level), &crc, &length].concat()
}

/// Decompresses and joins all members of a gzip file, up to [`CONTENT_MAX`] bytes in total.
///
/// # Errors
/// If the file is damaged, or its content is larger.
pub fn decompress(mut rest: &[u8]) -> Result<Content, Unreadable> {
    let mut decompressor = Box::<DecompressorOxide>::default();
    let mut data = Vec::new();
    loop {
        skip_header(&mut rest)?;
        let member = inflate(&mut decompressor, &mut rest, CONTENT_MAX - data.len())?;
        let (crc, length) = take(&mut rest, 8)?.split_at(4);
        if crc != crc32(&member).to_le_bytes() {
            return Err(Unreadable::Crc);
        }
        if length != (member.len() as u32).to_le_bytes() {
            return Err(Unreadable::Length);
        }
        data.extend(member);
        if !rest.starts_with(&MAGIC) {
            return Ok(Content { data, trailing_garbage: rest.iter().any(|byte| *byte != 0) });
        }
    }
}

fn take<'a>(rest: &mut &'a [u8], count: usize) -> Result<&'a [u8], Unreadable> {
    rest.split_off(..count).ok_or(Unreadable::Truncated)
}

fn skip_header(rest: &mut &[u8]) -> Result<(), Unreadable> {
    if take(rest, 2)? != MAGIC {
        return Err(Unreadable::NotGzip);
    }
    let method = take(rest, 1)?[0];
    if method != DEFLATE {
        return Err(Unreadable::Method(method));
    }
    // The time, the extra flags and the operating system follow the flags.
    let flags = take(rest, 7)?[0];
    if flags & FEXTRA != 0 {
        let length = take(rest, 2)?;
        take(rest, u16::from_le_bytes([length[0], length[1]]).into())?;
    }
    for text in [FNAME, FCOMMENT] {
        while flags & text != 0 && take(rest, 1)? != [0] {}
    }
    if flags & FHCRC != 0 {
        take(rest, 2)?;
    }
    Ok(())
}

/// Decompresses the deflate stream at the start of `rest`. The library's own function for this does not say where the
/// stream ends.
fn inflate(decompressor: &mut DecompressorOxide, rest: &mut &[u8], limit: usize) -> Result<Vec<u8>, Unreadable> {
    decompressor.init();
    let (mut out, mut filled) = (Vec::new(), 0);
    loop {
        // One byte more than the limit shows that the content exceeds it.
        out.resize((out.len() * 2).max(256).min(limit + 1), 0);
        let (status, read, written) =
            core::decompress(decompressor, rest, &mut out, filled, TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF);
        take(rest, read)?;
        filled += written;
        match status {
            _ if filled > limit => return Err(Unreadable::TooLarge),
            TINFLStatus::Done => break,
            TINFLStatus::HasMoreOutput => {}
            TINFLStatus::FailedCannotMakeProgress => return Err(Unreadable::Truncated),
            _ => return Err(Unreadable::Deflate),
        }
    }
    out.truncate(filled);
    Ok(out)
}

/// The CRC-32 of RFC 1952, section 8. `crc32fast` would add 16 kB of tables to the download.
fn crc32(bytes: &[u8]) -> u32 {
    static TABLE: [u32; 256] = {
        let mut table = [0; 256];
        let mut byte = 0;
        while byte < 256 {
            let (mut crc, mut bit) = (byte as u32, 0);
            while bit < 8 {
                crc = if crc & 1 == 1 { crc >> 1 ^ 0xedb8_8320 } else { crc >> 1 };
                bit += 1;
            }
            table[byte] = crc;
            byte += 1;
        }
        table
    };
    !bytes.iter().fold(!0, |crc, byte| TABLE[usize::from(crc as u8 ^ byte)] ^ crc >> 8)
}
