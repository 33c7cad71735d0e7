//! Writes the files of a divided module.
//!
//! A later file imports the module's memory, tables and globals, and the functions of earlier files. A call of a later
//! function goes to a stub, which has its file fetched if necessary, and then calls it through a table.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Result;
use wasm_encoder::reencode::{Reencode, RoundtripReencoder};
use wasm_encoder::{
    BlockType, CodeSection, ConstExpr, DataSection, ElementSection, Elements, EntityType, ExportKind, ExportSection,
    Function, FunctionSection, GlobalSection, GlobalType, ImportSection, MemorySection, Module, RefType, StartSection,
    TableSection, TableType, TypeSection, ValType,
};
use wasmparser::{Parser, Payload};

use super::division::Division;
use super::layout::index;
use super::{Error, Stage};

// `js/stages.js` knows these names.
pub(super) const FETCH_MODULE: &str = "stages";
const FETCH_FUNCTION: &str = "fetch";
const LINK_TABLE: &str = "stages table";
const LOADED_GLOBAL: &str = "stages loaded";
const FROM_MODULE: &str = "module";
const FROM_TABLE: &str = "functions";

const LOADED_TYPE: GlobalType = GlobalType { val_type: ValType::I32, mutable: true, shared: false };

/// Returns the file of each stage, beginning with the module.
pub(super) fn write(input: &[u8], division: &Division) -> Result<BTreeMap<Stage, Vec<u8>>, Error> {
    let mut files = BTreeMap::new();
    for stage in division.files.keys() {
        let file = if *stage == division.first { module(input, division) } else { later(division, *stage) };
        files.insert(*stage, file?);
    }
    Ok(files)
}

fn module(input: &[u8], division: &Division) -> Result<Vec<u8>, Error> {
    let imported: Vec<u32> = (0..division.layout.imported).collect();
    let mut code = Code::new(division, division.first, &imported)?;

    let mut imports = ImportSection::new();
    let mut tables = TableSection::new();
    let mut memories = MemorySection::new();
    let mut globals = GlobalSection::new();
    let mut exports = ExportSection::new();
    let mut data = DataSection::new();
    let mut start = None;
    for payload in Parser::new(0).parse_all(input) {
        match payload? {
            Payload::ImportSection(section) => code.numbers.parse_import_section(&mut imports, section)?,
            Payload::TableSection(section) => code.numbers.parse_table_section(&mut tables, section)?,
            Payload::MemorySection(section) => code.numbers.parse_memory_section(&mut memories, section)?,
            Payload::GlobalSection(section) => code.numbers.parse_global_section(&mut globals, section)?,
            Payload::ExportSection(section) => code.numbers.parse_export_section(&mut exports, section)?,
            Payload::DataSection(section) => code.numbers.parse_data_section(&mut data, section)?,
            Payload::StartSection { func, .. } => start = Some(code.numbers.function_index(func)?),
            _ => {}
        }
    }

    imports.import(FETCH_MODULE, FETCH_FUNCTION, fetch_type(division));
    tables.table(link_table(division));
    globals.global(LOADED_TYPE, &ConstExpr::i32_const(division.first as i32));
    for Shared { name, kind, index, .. } in shared(division)? {
        exports.export(&name, kind, index);
    }

    let mut file = Module::new();
    file.section(&types(division)?).section(&imports).section(&code.functions);
    file.section(&tables).section(&memories).section(&globals).section(&exports);
    if let Some(function_index) = start {
        file.section(&StartSection { function_index });
    }
    file.section(&code.elements).section(&code.bodies).section(&data);
    Ok(file.finish())
}

fn later(division: &Division, stage: Stage) -> Result<Vec<u8>, Error> {
    let imported: Vec<u32> = division.earlier_functions(stage)?.into_iter().collect();
    let code = Code::new(division, stage, &imported)?;

    let mut imports = ImportSection::new();
    for function in &imported {
        let entity = EntityType::Function(division.layout.functions[*function as usize]);
        imports.import(FROM_TABLE, &division.links[function].to_string(), entity);
    }
    imports.import(FETCH_MODULE, FETCH_FUNCTION, fetch_type(division));
    for Shared { name, entity, .. } in shared(division)? {
        imports.import(FROM_MODULE, &name, entity);
    }

    let mut file = Module::new();
    file.section(&types(division)?).section(&imports).section(&code.functions);
    file.section(&code.elements).section(&code.bodies);
    Ok(file.finish())
}

/// The module's types, followed by those of the function that fetches a stage and of those that wait for one.
fn types(division: &Division) -> Result<TypeSection, Error> {
    let mut types = TypeSection::new();
    for own in &division.layout.types {
        types.ty().func_type(&RoundtripReencoder.func_type(own.clone())?);
    }

    types.ty().function([ValType::I32], []);
    types.ty().function([], []);
    Ok(types)
}

fn fetch_type(division: &Division) -> EntityType {
    EntityType::Function(index(division.layout.types.len()))
}

fn link_table(division: &Division) -> TableType {
    let size = division.links.len() as u64;
    TableType { element_type: RefType::FUNCREF, table64: false, minimum: size, maximum: Some(size), shared: false }
}

/// The memory, a table or a global, which the module exports and later files import under the same index.
struct Shared {
    name: String,
    kind: ExportKind,
    index: u32,
    entity: EntityType,
}

fn shared(division: &Division) -> Result<Vec<Shared>, Error> {
    let layout = &division.layout;
    let mut all = Vec::new();
    let mut add = |name: Option<&str>, kind, index, entity| {
        let name = name.map_or_else(|| format!("stages {}", all.len()), str::to_owned);
        all.push(Shared { name, kind, index, entity });
    };

    if let Some(memory) = layout.memory {
        add(None, ExportKind::Memory, 0, RoundtripReencoder.memory_type(memory)?.into());
    }

    for (index, table) in (0..).zip(&layout.tables) {
        add(None, ExportKind::Table, index, RoundtripReencoder.table_type(*table)?.into());
    }
    add(Some(LINK_TABLE), ExportKind::Table, division.link_table(), link_table(division).into());

    for (index, global) in (0..).zip(&layout.globals) {
        add(None, ExportKind::Global, index, RoundtripReencoder.global_type(*global)?.into());
    }
    add(Some(LOADED_GLOBAL), ExportKind::Global, division.loaded_global(), LOADED_TYPE.into());
    Ok(all)
}

/// The functions of a file. They are in this order: the imported ones, the one that fetches a stage, its own, the
/// stubs, and one that waits for each later file.
struct Code {
    numbers: Renumbered,
    functions: FunctionSection,
    bodies: CodeSection,
    elements: ElementSection,
}

impl Code {
    fn new(division: &Division, stage: Stage, imported: &[u32]) -> Result<Self, Error> {
        let layout = &division.layout;
        let own = &division.files[&stage];
        let stubs = division.later_functions(stage)?;

        let fetch = index(imported.len());
        let defined = own.iter().chain(&stubs).copied().zip(fetch + 1..);
        let numbers = Renumbered(imported.iter().copied().zip(0..).chain(defined).collect());
        let later_stages = division.files.keys().copied().filter(|other| *other > stage);
        let waits: BTreeMap<Stage, u32> = later_stages.zip(fetch + 1 + index(own.len() + stubs.len())..).collect();

        let mut code = Self {
            numbers,
            functions: FunctionSection::new(),
            bodies: CodeSection::new(),
            elements: ElementSection::new(),
        };
        for function in own {
            code.functions.function(layout.functions[*function as usize]);
            code.numbers.parse_function_body(&mut code.bodies, layout.body(*function).clone())?;
        }
        for function in &stubs {
            code.add_stub(division, *function, waits[&division.stage_of(*function)]);
        }
        waits.keys().for_each(|awaited| code.add_wait(division, *awaited, fetch));

        // The module fills its whole table, partly with stubs. Later files replace those.
        let is_own = |function: u32| division.stage_of(function) == stage;
        let in_table = layout.slots.iter().filter(|(_, function)| stage == division.first || is_own(**function));
        code.fill_table(None, in_table.map(|(slot, function)| (*slot, *function)).collect())?;

        let linked = division.links.iter().filter(|(function, _)| is_own(**function));
        code.fill_table(Some(division.link_table()), linked.map(|(function, slot)| (*slot, *function)).collect())?;
        Ok(code)
    }

    fn add_stub(&mut self, division: &Division, function: u32, wait: u32) {
        let function_type = division.layout.functions[function as usize];
        let parameters = index(division.layout.types[function_type as usize].params().len());
        let slot = division.slot_of(function);

        let mut stub = Function::new([]);
        stub.instructions().call(wait);
        (0..parameters).for_each(|parameter| _ = stub.instructions().local_get(parameter));
        stub.instructions().i32_const(slot.index.cast_signed()).call_indirect(slot.table, function_type).end();

        self.functions.function(function_type);
        self.bodies.function(&stub);
    }

    fn add_wait(&mut self, division: &Division, stage: Stage, fetch: u32) {
        let mut wait = Function::new([]);
        wait.instructions().global_get(division.loaded_global()).i32_const(stage as i32).i32_lt_u();
        wait.instructions().if_(BlockType::Empty).i32_const(stage as i32).call(fetch).end().end();

        self.functions.function(index(division.layout.types.len()) + 1);
        self.bodies.function(&wait);
    }

    /// Puts functions into a table, given as pairs of a slot and their old index. `None` is the module's own table.
    fn fill_table(&mut self, table: Option<u32>, slots: BTreeSet<(u32, u32)>) -> Result<(), Error> {
        let slots: Vec<(u32, u32)> = slots.into_iter().collect();

        for run in slots.chunk_by(|one, next| one.0 + 1 == next.0) {
            let functions = run.iter().map(|(_, function)| self.numbers.function_index(*function));
            let functions = Elements::Functions(functions.collect::<Result<Vec<_>, _>>()?.into());
            self.elements.active(table, &ConstExpr::i32_const(run[0].0.cast_signed()), functions);
        }
        Ok(())
    }
}

/// Copies functions with other indexes.
struct Renumbered(BTreeMap<u32, u32>);

impl Reencode for Renumbered {
    type Error = std::convert::Infallible;

    fn function_index(&mut self, function: u32) -> Result<u32, Error> {
        self.0.get(&function).copied().ok_or(Error::InvalidCodeSectionSize)
    }
}
