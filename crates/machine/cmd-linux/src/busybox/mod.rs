//! The network tools of images, in the versions of BusyBox and Debian.

pub mod names;
pub(crate) mod nc;
pub(crate) mod wget;

pub(crate) use wget::reason;

/// The program in the file `nslookup` of BusyBox before version 1.29.
pub const OLD_NSLOOKUP: &str = "nslookup-1.28";

/// Parses a number of seconds to microseconds.
fn seconds(text: &str) -> Option<u64> {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
    let fraction: u64 = format!("{fraction:0<6}").get(..6)?.parse().ok()?;
    Some(whole.parse::<u64>().ok()?.min(1 << 30) * 1_000_000 + fraction)
}
