//! Ranges of IP addresses in CIDR notation, such as `10.244.0.0/16`.
//!
//! The types are those of `ipnet`. Parse them with these functions and not with `FromStr`: `ipnet` has a second parser
//! for addresses, which the wasm modules would contain in addition to that of the standard library.

#![forbid(unsafe_code)]

use std::net::Ipv4Addr;
use std::str::FromStr;

pub use ipnet::{IpNet, Ipv4Net};

fn split<Address: FromStr>(text: &str) -> Option<(Address, u8)> {
    let (address, length) = text.split_once('/')?;
    Some((address.parse().ok()?, length.parse().ok()?))
}

/// Parses a range of either family. Its address can have bits beyond the prefix, which `addr` keeps and `network` clears.
pub fn parse(text: &str) -> Option<IpNet> {
    split(text).and_then(|(address, length)| IpNet::new(address, length).ok())
}

/// Parses a range of IPv4.
pub fn parse_v4(text: &str) -> Option<Ipv4Net> {
    split(text).and_then(|(address, length)| Ipv4Net::new(address, length).ok())
}

/// Parses a range of IPv4, or a single address as a range of one, as routes and firewall rules accept it.
pub fn parse_v4_or_host(text: &str) -> Option<Ipv4Net> {
    parse_v4(text).or_else(|| text.parse::<Ipv4Addr>().ok().map(Ipv4Net::from))
}

/// Whether an IPv4 address is in a range, or equals a single address. Invalid text matches nothing.
pub fn is_in(address: &str, range: &str) -> bool {
    parse_v4_or_host(range)
        .is_some_and(|range| address.parse::<Ipv4Addr>().is_ok_and(|address| range.contains(&address)))
}

/// The number of addresses in a range; `None` for `/0`, whose number needs 33 bits.
pub fn size(range: Ipv4Net) -> Option<u32> {
    range.hostmask().to_bits().checked_add(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_range_needs_an_address_and_a_length_that_fits_its_family() {
        for text in ["0.0.0.0/0", "10.1.2.3/8", "10.0.0.1/32", "fd00::/33", "::1/128"] {
            assert_eq!(parse(text).unwrap().to_string(), text);
            assert_eq!(parse_v4(text).is_some(), text.contains('.'), "{text}");
        }
        for text in ["", "10.0.0.1", "10.0.0.0/", "10.0.0.0/33", "10.0.0/8", "010.0.0.0/8", "10.0.0.0/8/8", "::/129"] {
            assert_eq!((parse(text), parse_v4(text)), (None, None), "{text}");
        }
    }

    #[test]
    fn a_range_contains_the_addresses_with_its_prefix() {
        for (address, range, expected) in [
            ("10.0.1.0", "10.0.1.7/24", true),
            ("10.0.1.255", "10.0.1.7/24", true),
            ("10.0.2.0", "10.0.1.7/24", false),
            ("255.255.255.255", "0.0.0.0/0", true),
            ("10.0.0.1", "10.0.0.1", true),
            ("10.0.0.0", "10.0.0.1", false),
            ("10.0.0.1", "::/0", false),
            ("web", "0.0.0.0/0", false),
        ] {
            assert_eq!(is_in(address, range), expected, "{address} in {range}");
        }
    }

    #[test]
    fn the_size_includes_the_first_and_the_last_address() {
        let sizes = ["10.0.0.0/32", "10.0.0.0/24", "0.0.0.0/0"].map(|text| size(parse_v4(text).unwrap()));
        assert_eq!(sizes, [Some(1), Some(256), None]);
    }
}
