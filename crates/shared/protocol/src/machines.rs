//! Plain machines: their names, and how [`Nodes`] stores them.

use crate::Nodes;
use serde::de::{Error, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::fmt;

/// The most plain machines.
const MACHINES_MAX: u16 = 8;
/// The most bytes of all their names, with a comma between two.
const BYTES: usize = 100;
/// Stands for the single control plane node of a stored cluster with Killercoda's names.
const KILLERCODA: u8 = 129;

/// The names of plain machines. They have a fixed size, so that the description of a world can be copied.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct MachineNames {
    length: usize,
    bytes: [u8; BYTES],
    /// Whether a cluster's workers are called `node01` and so on.
    pub(crate) is_killercoda: bool,
}

impl MachineNames {
    pub(crate) const NONE: Self = Self { length: 0, bytes: [0; BYTES], is_killercoda: false };

    /// The names with commas between them.
    pub fn list(&self) -> &str {
        str::from_utf8(&self.bytes[..self.length]).unwrap_or_default()
    }
}

impl fmt::Debug for MachineNames {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.list().fmt(out)
    }
}

impl Nodes {
    /// Plain Debian machines, from a list of names with commas or spaces between them. The console is on the first.
    ///
    /// # Errors
    /// Describes what is wrong with the list.
    pub fn plain(list: &str) -> Result<Self, &'static str> {
        let (mut names, mut count) = (MachineNames::NONE, 0);
        for name in list.split([',', ' ']).filter(|name| !name.is_empty()) {
            let is_label = name.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-'));
            if !is_label || name.as_bytes()[0] < b'a' || name.ends_with('-') || name.len() > 63 {
                return Err("a machine's name has lowercase letters, digits and hyphens, and begins with a letter");
            }
            if name == "localhost" || names.list().split(',').any(|known| known == name) {
                return Err("each machine needs a name of its own, other than localhost");
            }
            for byte in (count > 0).then_some(b',').into_iter().chain(name.bytes()) {
                *names.bytes.get_mut(names.length).ok_or("the list of machines can have 100 characters")? = byte;
                names.length += 1;
            }
            count += 1;
        }
        if !(1..=MACHINES_MAX).contains(&count) {
            return Err("name 1 to 8 machines");
        }
        Ok(Self { control_planes: 0, workers: count, names })
    }

    /// A cluster with the names that Killercoda's scenarios expect: `controlplane`, `node01`. It can do without workers.
    pub const fn killercoda(workers: u16) -> Self {
        Self { control_planes: 1, workers, names: MachineNames { is_killercoda: true, ..MachineNames::NONE } }
    }

    /// Whether these are plain machines, which have no roles and no packages of Kubernetes.
    pub fn is_plain(self) -> bool {
        self.names.length > 0
    }
}

/// Two numbers, as in the first release. A cluster always has a control plane node, so a 0 can announce names instead.
impl Serialize for Nodes {
    fn serialize<S: Serializer>(&self, out: S) -> Result<S::Ok, S::Error> {
        match self.control_planes {
            0 => (0_u8, self.names.list()).serialize(out),
            _ if self.names.is_killercoda => (KILLERCODA, self.workers).serialize(out),
            control_planes => (control_planes, self.workers).serialize(out),
        }
    }
}

impl<'de> Deserialize<'de> for Nodes {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<Self, D::Error> {
        input.deserialize_tuple(2, Stored)
    }
}

struct Stored;

impl<'de> Visitor<'de> for Stored {
    type Value = Nodes;

    fn expecting(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("nodes")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut parts: A) -> Result<Nodes, A::Error> {
        let short = || A::Error::custom("cut short");
        match parts.next_element()?.ok_or_else(short)? {
            0 => Nodes::plain(&parts.next_element::<String>()?.ok_or_else(short)?).map_err(A::Error::custom),
            KILLERCODA => Ok(Nodes::killercoda(parts.next_element()?.ok_or_else(short)?)),
            control_planes => Ok(Nodes::new(control_planes, parts.next_element()?.ok_or_else(short)?)),
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::{Nodes, decode, encode};

    #[test]
    fn names_are_stored_and_clusters_keep_their_bytes() {
        let plain = Nodes::plain("a, b-1").expect("the names are valid");
        assert_eq!((plain.count(), plain.index("b-1"), plain.name(0)), (2, Some(1), "a".into()));
        for (nodes, bytes) in
            [(plain, &b"\0\x05a,b-1"[..]), (Nodes::HIGHLY_AVAILABLE, &[3, 2]), (Nodes::killercoda(1), &[129, 1])]
        {
            assert_eq!(encode(&nodes).as_deref(), Ok(bytes));
            assert_eq!(decode(bytes), Ok(nodes));
        }
        assert!(decode::<Nodes>(b"\0\x03a,a").is_err());
    }

    #[test]
    fn wrong_names_are_refused() {
        let long = ["a", "b"].map(|letter| letter.repeat(50)).join(",");
        for list in ["", "A", "1a", "-a", "a-", "a.b", "ä", "a,a", "localhost", "a,b,c,d,e,f,g,h,i", &long] {
            assert!(Nodes::plain(list).is_err(), "{list}");
        }
    }
}
