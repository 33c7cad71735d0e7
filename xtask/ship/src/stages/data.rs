//! Moves data to the file of the first stage that uses it.

use std::collections::BTreeMap;

use anyhow::Result;
use wasm_encoder::{ConstExpr, DataSection};
use wasmparser::DataSectionReader;

use super::division::Division;
use super::layout::{active, index};
use super::symbols::{Addresses, Symbols};
use super::{Error, Stage};

/// For each later file: the addresses that no file before it uses.
pub(super) type Unused = BTreeMap<Stage, Vec<Addresses>>;

pub(super) fn unused(division: &Division, symbols: &Symbols) -> Result<Unused, Error> {
    let layout = &division.layout;
    let name = |function: &u32| layout.names.get(function).copied().unwrap_or_default();

    let mut unused = Unused::new();
    for stage in division.files.keys().skip(1) {
        let earlier = || division.files.range(..stage).flat_map(|(_, functions)| functions);
        // Tools have added a few functions since the linker. If they use data, its address is a constant in them.
        let added = earlier().filter(|function| !symbols.has(name(function))).copied().collect();

        unused.insert(*stage, symbols.unused_by(earlier().map(name), &layout.constants(&added)?));
    }
    Ok(unused)
}

/// The data of each file. The module keeps its segments, with zeros for what moves: a gap would take more bytes.
pub(super) fn divide(
    section: DataSectionReader,
    first: Stage,
    unused: &Unused,
) -> Result<BTreeMap<Stage, DataSection>, Error> {
    let offset = |address: u32| ConstExpr::i32_const(address.cast_signed());
    let mut files: BTreeMap<Stage, DataSection> = BTreeMap::new();

    for segment in section {
        let (bytes, start) = active(segment?)?;
        let owners = owners(start..start + index(bytes.len()), first, unused);

        let mut kept = bytes.to_vec();
        let mut at = 0;
        for run in owners.chunk_by(|one, next| one == next) {
            let range = at..at + run.len();
            if run[0] != first {
                let moved = bytes[range.clone()].iter().copied();
                files.entry(run[0]).or_default().active(0, &offset(start + index(at)), moved);
                kept[range].fill(0);
            }
            at += run.len();
        }
        files.entry(first).or_default().active(0, &offset(start), kept);
    }
    Ok(files)
}

/// The file of each byte in a segment.
fn owners(segment: Addresses, first: Stage, unused: &Unused) -> Vec<Stage> {
    let position = |address: u32| (address.clamp(segment.start, segment.end) - segment.start) as usize;

    let mut owners = vec![first; segment.len()];
    for (stage, runs) in unused {
        runs.iter().for_each(|run| owners[position(run.start)..position(run.end)].fill(*stage));
    }
    owners
}

#[cfg(test)]
mod tests {
    use super::Stage::{Common, First, Rest};
    use super::{Unused, owners};

    #[test]
    fn a_byte_belongs_to_the_first_file_that_uses_it() {
        let unused = Unused::from([(Common, vec![8..11, 12..20]), (Rest, vec![0..4, 13..14])]);
        assert_eq!(owners(10..15, First, &unused), [Common, First, Common, Rest, Common]);
    }
}
