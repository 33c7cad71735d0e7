//! Decides which file gets each function of a module, and how the files reach each other's functions.

use std::collections::{BTreeMap, BTreeSet};

use super::layout::{Layout, index};
use super::{Error, Stage};
use anyhow::Result;

/// Functions up to this size in bytes stay in the module: calling them through a table takes as much code.
const SMALL_FUNCTION: usize = 12;
/// A stage with less code than this, in bytes, is not worth a request. It stays in the file before it.
pub(super) const SMALL_FILE: usize = 12_000;

/// The stage in which each function is first called, by its index. Missing ones belong to [`Stage::Rest`].
pub type Calls = BTreeMap<u32, Stage>;

/// A place in a table.
#[derive(Clone, Copy)]
pub(super) struct Slot {
    pub table: u32,
    pub index: u32,
}

pub(super) struct Division<'a> {
    pub layout: Layout<'a>,
    /// The stage of the module itself, which also has the functions of earlier stages.
    pub first: Stage,
    /// The functions of each file, without imported ones.
    pub files: BTreeMap<Stage, BTreeSet<u32>>,
    /// The slots in the table that the division adds, through which the files pass their functions to each other.
    pub links: BTreeMap<u32, u32>,
    /// One slot of each function that is in the module's own table.
    own_slots: BTreeMap<u32, u32>,
}

impl<'a> Division<'a> {
    /// Divides a module that is loaded in the stage `first`. No further file has less code than `least_bytes`.
    pub fn new(layout: Layout<'a>, first: Stage, calls: &Calls, least_bytes: usize) -> Result<Self, Error> {
        let files = assign(&layout, first, calls, least_bytes);
        let own_slots = layout.slots.iter().map(|(slot, function)| (*function, *slot)).collect();
        let mut division = Self { layout, first, files, links: BTreeMap::new(), own_slots };

        // Sorted by stage, so that each file fills one run of slots.
        let mut linked = BTreeSet::new();
        for stage in division.files.keys() {
            let later = division.later_functions(*stage)?.into_iter();
            linked.extend(later.filter(|function| !division.own_slots.contains_key(function)));
            linked.extend(division.earlier_functions(*stage)?);
        }
        let mut linked: Vec<u32> = linked.into_iter().collect();
        linked.sort_by_key(|function| division.stage_of(*function));

        division.links = linked.into_iter().zip(0..).collect();
        Ok(division)
    }

    /// The file that has a function. Imported ones count as the module's.
    pub fn stage_of(&self, function: u32) -> Stage {
        let file = self.files.iter().find(|(_, functions)| functions.contains(&function));
        file.map_or(self.first, |(stage, _)| *stage)
    }

    /// The functions of earlier files that a file calls, and therefore imports.
    pub fn earlier_functions(&self, stage: Stage) -> Result<BTreeSet<u32>, Error> {
        let mut called = self.layout.references(&self.files[&stage])?;
        called.retain(|function| self.stage_of(*function) < stage);
        Ok(called)
    }

    /// The functions of later files for which a file needs a stub. The module also has one for each in its table.
    pub fn later_functions(&self, stage: Stage) -> Result<BTreeSet<u32>, Error> {
        let mut called = self.layout.references(&self.files[&stage])?;
        if stage == self.first {
            called.extend(self.own_slots.keys());
        }

        called.retain(|function| self.stage_of(*function) > stage);
        Ok(called)
    }

    /// The index of the table with the [`Self::links`].
    pub fn link_table(&self) -> u32 {
        index(self.layout.tables.len())
    }

    /// The index of the global with the latest stage that has loaded.
    pub fn loaded_global(&self) -> u32 {
        index(self.layout.globals.len())
    }

    /// Where a stub finds its function, once the file has loaded.
    pub fn slot_of(&self, function: u32) -> Slot {
        match self.own_slots.get(&function) {
            Some(index) => Slot { table: 0, index: *index },
            None => Slot { table: self.link_table(), index: self.links[&function] },
        }
    }
}

fn assign(layout: &Layout, first: Stage, calls: &Calls, least_bytes: usize) -> BTreeMap<Stage, BTreeSet<u32>> {
    let size = |function: &u32| layout.body(*function).as_bytes().len();

    let mut wanted: BTreeMap<Stage, BTreeSet<u32>> = BTreeMap::new();
    for function in layout.imported..layout.functions() {
        let stays = layout.exported.contains(&function) || size(&function) <= SMALL_FUNCTION;
        let called = calls.get(&function).copied().unwrap_or(Stage::Rest);
        let stage = if stays { first } else { called.max(first) };
        wanted.entry(stage).or_default().insert(function);
    }

    let mut files = BTreeMap::from([(first, BTreeSet::new())]);
    let mut current = first;
    for (stage, functions) in wanted {
        if functions.iter().map(size).sum::<usize>() >= least_bytes {
            current = stage;
        }
        files.entry(current).or_default().extend(functions);
    }
    files
}
