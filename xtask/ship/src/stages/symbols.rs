//! Finds the data that functions use, from the symbols and relocations that the linker leaves in a module.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use anyhow::Result;
use wasmparser::{KnownCustom, Linking, Name, Parser, Payload, RelocSectionReader, RelocationType, SymbolInfo};

use super::Error;
use super::layout::active;

/// Addresses in the memory of a module.
pub type Addresses = Range<u32>;

/// The data of a module, and what refers to it.
#[derive(Default)]
pub struct Symbols {
    /// The addresses of each symbol for data, in order.
    data: Vec<Addresses>,
    /// The symbols that each function uses, by its name.
    of_functions: BTreeMap<String, BTreeSet<usize>>,
    /// The symbols that the data points to, by the address of the pointer.
    pointers: BTreeMap<u32, usize>,
}

impl Symbols {
    /// Reads the linker's output.
    pub fn read(linked: &[u8]) -> Result<Self, Error> {
        let (mut sections, mut segments, mut bodies, mut relocations) =
            (Vec::new(), Vec::new(), Vec::new(), Vec::new());
        let (mut names, mut table, mut functions) = (BTreeMap::new(), Vec::new(), 0);
        for payload in Parser::new(0).parse_all(linked) {
            let payload = payload?;
            sections.extend(payload.as_section().map(|(_, range)| range.start));
            match payload {
                Payload::ImportSection(section) => {
                    let is_function = |import: &wasmparser::Import| matches!(import.ty, wasmparser::TypeRef::Func(_));
                    functions = section.into_imports().filter(|it| it.as_ref().is_ok_and(is_function)).count();
                }
                Payload::DataSection(section) => {
                    for data in section {
                        let data = data?;
                        let end = data.range.end;
                        let (bytes, address) = active(data)?;
                        // The place of the content in the file, and in memory.
                        segments.push((end - bytes.len() as u64, address));
                    }
                }
                Payload::CodeSectionEntry(body) => bodies.push(body.range().start),
                Payload::CustomSection(section) => match section.as_known() {
                    KnownCustom::Name(section) => {
                        for name in section {
                            let Name::Function(functions) = name? else { continue };
                            for function in functions {
                                let function = function?;
                                names.insert(function.index as usize, function.name.to_owned());
                            }
                        }
                    }
                    KnownCustom::Linking(section) => {
                        for part in section {
                            let Linking::SymbolTable(symbols) = part? else { continue };
                            table = symbols.into_iter().collect::<Result<_, _>>()?;
                        }
                    }
                    KnownCustom::Reloc(section) => relocations.push(section),
                    _ => {}
                },
                _ => {}
            }
        }
        let place = |symbol: &SymbolInfo| match symbol {
            SymbolInfo::Data { symbol: Some(it), .. } if it.size > 0 => {
                let start = segments[it.index as usize].1 + it.offset;
                Some(start..start + it.size)
            }
            _ => None,
        };
        let mut data: Vec<Addresses> = table.iter().filter_map(place).collect();
        data.sort_by_key(|it| (it.start, it.end));
        data.dedup();
        let of_functions = names.values().map(|name: &String| (name.clone(), BTreeSet::new())).collect();
        let mut found = Self { data, of_functions, ..Self::default() };
        for section in relocations {
            let base = sections[section.section_index() as usize];
            for (at, symbol) in references(&section)? {
                let Some(target) = place(&table[symbol]).and_then(|it| found.position(&it)) else { continue };
                let at = base + u64::from(at);
                // The data comes after all functions.
                if let Some((start, address)) = segments.iter().rev().find(|(start, _)| *start <= at) {
                    found.pointers.insert(address + u32::try_from(at - start).unwrap_or(u32::MAX), target);
                } else if let Some(body) = bodies.partition_point(|start| *start <= at).checked_sub(1) {
                    let name = names.get(&(functions + body)).cloned().unwrap_or_default();
                    found.of_functions.entry(name).or_default().insert(target);
                }
            }
        }
        Ok(found)
    }

    fn position(&self, addresses: &Addresses) -> Option<usize> {
        self.data.binary_search_by_key(&(addresses.start, addresses.end), |it| (it.start, it.end)).ok()
    }

    /// Whether the linker's output has a function with this name.
    pub fn has(&self, function: &str) -> bool {
        self.of_functions.contains_key(function)
    }

    /// The data that these functions do not use, including what their data points to. Data without a symbol counts as
    /// used, and so does data that contains one of the `addresses`.
    pub fn unused_by<'a>(&self, functions: impl Iterator<Item = &'a str>, addresses: &[u32]) -> Vec<Addresses> {
        let mut used: BTreeSet<usize> =
            functions.filter_map(|name| self.of_functions.get(name)).flatten().copied().collect();
        let is_meant = |symbol: &Addresses| addresses.iter().any(|address| symbol.contains(address));
        used.extend((0..self.data.len()).filter(|at| is_meant(&self.data[*at])));
        let mut waiting: Vec<usize> = used.iter().copied().collect();
        while let Some(next) = waiting.pop() {
            let pointed = self.pointers.range(self.data[next].clone()).map(|(_, target)| *target);
            waiting.extend(pointed.filter(|target| used.insert(*target)));
        }
        // Symbols can share bytes, so each byte is looked at by itself.
        let start = self.data.first().map_or(0, |it| it.start);
        let end = self.data.iter().map(|it| it.end).max().unwrap_or_default();
        let mut is_unused = vec![false; (end - start) as usize];
        let mut mark = |symbol: &Addresses, unused| {
            is_unused[(symbol.start - start) as usize..(symbol.end - start) as usize].fill(unused);
        };
        self.data.iter().for_each(|symbol| mark(symbol, true));
        used.iter().for_each(|symbol| mark(&self.data[*symbol], false));
        let mut unused = Vec::new();
        let mut at = start;
        for run in is_unused.chunk_by(|one, next| one == next) {
            let end = at + u32::try_from(run.len()).unwrap_or(u32::MAX);
            unused.extend(run[0].then_some(at..end));
            at = end;
        }
        unused
    }
}

/// The places in a section that contain the address of data, with the symbol.
fn references(section: &RelocSectionReader) -> Result<Vec<(u32, usize)>, Error> {
    let mut found = Vec::new();
    for entry in section.entries() {
        let entry = entry?;
        let is_address = matches!(
            entry.ty,
            RelocationType::MemoryAddrLeb | RelocationType::MemoryAddrSleb | RelocationType::MemoryAddrI32
        );
        if is_address {
            found.push((entry.offset, entry.index as usize));
        }
    }
    Ok(found)
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use super::Symbols;

    #[test]
    fn data_is_unused_if_neither_a_function_nor_used_data_refers_to_it() {
        // The second symbol points to the fourth, and the last two share a byte.
        let symbols = Symbols {
            data: vec![10..14, 14..20, 24..30, 30..35, 34..38],
            of_functions: BTreeMap::from([("f".into(), BTreeSet::from([1])), ("g".into(), BTreeSet::from([0]))]),
            pointers: BTreeMap::from([(16, 3), (24, 0)]),
        };
        let unused = |functions: &[&str], addresses: &[u32]| symbols.unused_by(functions.iter().copied(), addresses);
        assert_eq!(unused(&["f", "other"], &[]), [10..14, 24..30, 35..38]);
        assert_eq!(unused(&["f", "g"], &[]), [24..30, 35..38]);
        assert_eq!(unused(&["g"], &[25, 1000]), [14..20, 30..38]);
        assert_eq!(unused(&[], &[]), [10..20, 24..38]);
        assert!(symbols.has("f") && !symbols.has("other"));
    }
}
