//! Decides which functions and data move, and writes the two files.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use wasm_encoder::reencode::{Reencode, RoundtripReencoder};
use wasm_encoder::{
    BlockType, CodeSection, ConstExpr, DataSection, ElementSection, Elements, EntityType, ExportKind, ExportSection,
    Function, FunctionSection, GlobalSection, GlobalType, ImportSection, Module, RawSection, StartSection,
    TableSection, TableType, TypeSection, ValType,
};
use wasmparser::{DataSectionReader, Parser, Payload};

use super::layout::{Layout, active, index, layout};
use super::{Cut, Error, FETCH_NOW_AS};
use crate::symbols::Symbols;

/// Functions up to this size in bytes stay in the module: calling them through the table takes as much code.
const SMALL: usize = 12;
/// The type of the global that the moved code sets when it has loaded. It comes after the module's own globals.
const FLAG: GlobalType = GlobalType { val_type: ValType::I32, mutable: true, shared: false };

/// Divides a module. The functions with the indexes `called` stay in it.
pub(super) fn cut(input: &[u8], called: &BTreeSet<u32>, symbols: &Symbols) -> Result<Cut, Error> {
    let division = Division::new(layout(input)?, called)?;
    let mut moved_data = DataSection::new();
    let module = division.module(input, &division.unused_data(symbols)?, &mut moved_data)?;
    Ok(Cut { module, rest: division.rest(&moved_data)?, from: division.from, count: division.shared.len() })
}

/// The side of each function, and what both files declare.
struct Division<'a> {
    layout: Layout<'a>,
    stay: BTreeSet<u32>,
    moved: BTreeSet<u32>,
    /// The moved functions that the module uses, with the slot through which it calls each.
    wanted: BTreeMap<u32, u32>,
    /// The functions of the module that the rest uses. They are in the table from the slot `from` on.
    shared: Vec<u32>,
    from: u32,
    tables: Vec<TableType>,
    types: TypeSection,
    /// The type of a function without parameters and results.
    unit: u32,
}

impl<'a> Division<'a> {
    fn new(layout: Layout<'a>, called: &BTreeSet<u32>) -> Result<Self, Error> {
        let stays = |function: &u32| {
            called.contains(function)
                || layout.exported.contains(function)
                || layout.body(*function).range().count() <= SMALL
        };
        let (stay, moved): (BTreeSet<u32>, BTreeSet<u32>) = (layout.imported..layout.functions()).partition(stays);
        let shared: Vec<u32> = layout.references(&moved)?.difference(&moved).copied().collect();

        // Moved functions that are not in the table yet get the next free slots.
        let in_table = layout.slots.iter().filter(|(_, function)| moved.contains(function));
        let mut wanted: BTreeMap<u32, u32> = in_table.map(|(slot, function)| (*function, *slot)).collect();
        let mut from = u32::try_from(layout.tables[0].initial).unwrap_or(u32::MAX);
        for function in layout.references(&stay)?.intersection(&moved) {
            wanted.entry(*function).or_insert_with(|| {
                from += 1;
                from - 1
            });
        }
        let mut tables = layout.tables.clone();
        let added = u64::from(from) + shared.len() as u64 - tables[0].initial;
        tables[0].initial += added;
        tables[0].maximum = tables[0].maximum.map(|most| most + added);
        let tables = tables.into_iter().map(|table| RoundtripReencoder.table_type(table)).collect::<Result<_, _>>()?;

        let mut types = TypeSection::new();
        for of in &layout.types {
            types.ty().func_type(&RoundtripReencoder.func_type(of.clone())?);
        }
        let unit = layout.types.iter().position(|of| of.params().is_empty() && of.results().is_empty());
        let unit = index(unit.unwrap_or_else(|| {
            types.ty().function([], []);
            layout.types.len()
        }));
        Ok(Self { layout, stay, moved, wanted, shared, from, tables, types, unit })
    }

    /// The index of the global with the type [`FLAG`].
    fn flag(&self) -> u32 {
        index(self.layout.globals.len())
    }

    fn type_of(&self, function: u32) -> u32 {
        self.layout.functions[function as usize]
    }

    /// The addresses of the data that only moved functions use.
    fn unused_data(&self, symbols: &Symbols) -> Result<Vec<Range<u32>>, Error> {
        // Tools have added a few functions since the linker. If they use data, its address is a constant in them.
        let name = |function: &u32| self.layout.names.get(function).copied().unwrap_or_default();
        let added = self.stay.iter().filter(|function| !symbols.has(name(function))).copied().collect();
        Ok(symbols.unused_by(self.stay.iter().map(name), &self.layout.constants(&added)?))
    }

    /// The first file. Its functions are: the imports and one more, which fetches the rest; those that stay; one that
    /// waits for the rest; and one for each moved function that it uses.
    fn module(&self, input: &[u8], unused: &[Range<u32>], moved_data: &mut DataSection) -> Result<Vec<u8>, Error> {
        let imported = self.layout.imported;
        let waits = imported + 1 + index(self.stay.len());
        let old = (0..imported).chain(self.stay.iter().copied());
        let new = (0..imported).chain(imported + 1..);
        let mut renumbered = Renumbered(old.zip(new).chain(self.wanted.keys().copied().zip(waits + 1..)).collect());
        let mut module = Module::new();
        for payload in Parser::new(0).parse_all(input) {
            match payload? {
                Payload::TypeSection(_) => _ = module.section(&self.types),
                Payload::ImportSection(section) => {
                    let mut imports = ImportSection::new();
                    renumbered.parse_import_section(&mut imports, section)?;
                    let [from, name] = FETCH_NOW_AS;
                    module.section(imports.import(from, name, EntityType::Function(self.unit)));
                }
                Payload::FunctionSection(_) => {
                    let mut functions = FunctionSection::new();
                    self.stay.iter().for_each(|function| _ = functions.function(self.type_of(*function)));
                    functions.function(self.unit);
                    self.wanted.keys().for_each(|function| _ = functions.function(self.type_of(*function)));
                    module.section(&functions);
                }
                Payload::TableSection(_) => {
                    let mut section = TableSection::new();
                    self.tables.iter().for_each(|table| _ = section.table(*table));
                    module.section(&section);
                }
                Payload::GlobalSection(section) => {
                    let mut globals = GlobalSection::new();
                    renumbered.parse_global_section(&mut globals, section)?;
                    module.section(globals.global(FLAG, &ConstExpr::i32_const(0)));
                }
                Payload::ExportSection(section) => {
                    let mut exports = ExportSection::new();
                    renumbered.parse_export_section(&mut exports, section)?;
                    // The names of the other exports do not begin with digits.
                    let tables = (0..index(self.tables.len())).map(|at| (ExportKind::Table, at));
                    let globals = (0..=self.flag()).map(|at| (ExportKind::Global, at));
                    let all = [(ExportKind::Memory, 0)].into_iter().chain(tables).chain(globals);
                    all.enumerate().for_each(|(name, (kind, at))| _ = exports.export(&name.to_string(), kind, at));
                    module.section(&exports);
                }
                Payload::ElementSection(_) => {
                    let known = self.layout.slots.iter().map(|(slot, function)| (*slot, *function));
                    module.section(&renumbered.elements(known.chain((self.from..).zip(self.shared.iter().copied())))?);
                }
                Payload::CodeSectionStart { .. } => _ = module.section(&self.module_code(&mut renumbered, waits)?),
                Payload::DataSection(section) => _ = module.section(&kept_data(section, unused, moved_data)?),
                Payload::CodeSectionEntry(_) | Payload::CustomSection(_) => {}
                other => {
                    if let Some((id, range)) = other.as_section() {
                        module.section(&RawSection { id, data: &input[range.start as usize..range.end as usize] });
                    }
                }
            }
        }
        Ok(module.finish())
    }

    /// The code of the first file. `waits` is the index of the function that waits for the rest.
    fn module_code(&self, renumbered: &mut Renumbered, waits: u32) -> Result<CodeSection, Error> {
        let mut code = CodeSection::new();
        for function in &self.stay {
            renumbered.parse_function_body(&mut code, self.layout.body(*function).clone())?;
        }
        let fetch_now = self.layout.imported;
        let mut wait = Function::new([]);
        wait.instructions().global_get(self.flag()).i32_eqz().if_(BlockType::Empty).call(fetch_now).end().end();
        code.function(&wait);
        for (function, slot) in &self.wanted {
            let of = self.type_of(*function);
            let mut call = Function::new([]);
            call.instructions().call(waits);
            (0..index(self.layout.types[of as usize].params().len()))
                .for_each(|at| _ = call.instructions().local_get(at));
            call.instructions().i32_const(slot.cast_signed()).call_indirect(0, of).end();
            code.function(&call);
        }
        Ok(code)
    }

    /// The second file: it imports what it shares with the module, and puts the moved functions into the table.
    fn rest(&self, data: &DataSection) -> Result<Vec<u8>, Error> {
        let Self { layout, shared, moved, .. } = self;
        let mut renumbered = Renumbered(shared.iter().chain(moved).copied().zip(0..).collect());
        let mut imports = ImportSection::new();
        for (at, function) in shared.iter().enumerate() {
            imports.import("functions", &at.to_string(), EntityType::Function(self.type_of(*function)));
        }
        let mut all: Vec<EntityType> = Vec::new();
        layout.memory.iter().try_for_each(|it| RoundtripReencoder.memory_type(*it).map(|it| all.push(it.into())))?;
        all.extend(self.tables.iter().map(|table| EntityType::Table(*table)));
        layout.globals.iter().try_for_each(|it| RoundtripReencoder.global_type(*it).map(|it| all.push(it.into())))?;
        all.push(FLAG.into());
        for (name, what) in all.into_iter().enumerate() {
            imports.import("module", &name.to_string(), what);
        }
        let (mut functions, mut code) = (FunctionSection::new(), CodeSection::new());
        for function in moved {
            functions.function(self.type_of(*function));
            renumbered.parse_function_body(&mut code, layout.body(*function).clone())?;
        }
        let mut start = Function::new([]);
        start.instructions().i32_const(1).global_set(self.flag()).end();
        code.function(&start);
        functions.function(self.unit);
        let mut slots = layout.slots.clone();
        slots.retain(|_, function| moved.contains(function));
        slots.extend(self.wanted.iter().map(|(function, slot)| (*slot, *function)));
        let function_index = index(shared.len() + moved.len());
        let mut rest = Module::new();
        rest.section(&self.types).section(&imports).section(&functions).section(&StartSection { function_index });
        rest.section(&renumbered.elements(slots.into_iter())?).section(&code).section(data);
        Ok(rest.finish())
    }
}

/// The data of the module without the `unused` addresses, whose bytes are added to `moved`.
fn kept_data(section: DataSectionReader, unused: &[Range<u32>], moved: &mut DataSection) -> Result<DataSection, Error> {
    let mut kept = DataSection::new();
    for data in section {
        let (data, address) = active(data?)?;
        let mut data = data.to_vec();
        let end = address + index(data.len());
        for run in unused.iter().filter(|run| run.start < end && run.end > address) {
            let start = run.start.max(address);
            let bytes = &mut data[(start - address) as usize..(run.end.min(end) - address) as usize];
            moved.active(0, &ConstExpr::i32_const(start.cast_signed()), bytes.iter().copied());
            // A gap would take more bytes than zeros, which compress well.
            bytes.fill(0);
        }
        kept.active(0, &ConstExpr::i32_const(address.cast_signed()), data);
    }
    Ok(kept)
}

/// Copies functions with other indexes.
struct Renumbered(BTreeMap<u32, u32>);

impl Reencode for Renumbered {
    type Error = std::convert::Infallible;

    fn function_index(&mut self, function: u32) -> Result<u32, Error> {
        self.0.get(&function).copied().ok_or(Error::InvalidCodeSectionSize)
    }
}

impl Renumbered {
    /// The section that puts functions into slots of the table. The slots ascend.
    fn elements(&mut self, slots: impl Iterator<Item = (u32, u32)>) -> Result<ElementSection, Error> {
        let slots = slots.map(|(slot, function)| self.function_index(function).map(|new| (slot, new)));
        let mut elements = ElementSection::new();
        for run in slots.collect::<Result<Vec<_>, _>>()?.chunk_by(|one, next| one.0 + 1 == next.0) {
            let functions: Vec<u32> = run.iter().map(|(_, function)| *function).collect();
            elements.active(None, &ConstExpr::i32_const(run[0].0.cast_signed()), Elements::Functions(functions.into()));
        }
        Ok(elements)
    }
}
