//! Reads the functions, tables and globals of a wasm module.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Result;
use wasmparser::{
    ConstExpr, ElementItems, ElementKind, ExternalKind, FuncType, FunctionBody, Operator, Parser, Payload, TypeRef,
};

use super::Error;

/// What a module contains.
pub struct Layout<'a> {
    /// The number of imported functions, which have the first indexes.
    pub imported: u32,
    pub globals: Vec<wasmparser::GlobalType>,
    pub(super) types: Vec<FuncType>,
    /// The index of each function's type.
    pub(super) functions: Vec<u32>,
    pub(super) bodies: Vec<FunctionBody<'a>>,
    pub(super) tables: Vec<wasmparser::TableType>,
    pub(super) memory: Option<wasmparser::MemoryType>,
    /// The functions that scripts call, and the one that starts the module.
    pub(super) exported: BTreeSet<u32>,
    /// The functions in the table, by slot.
    pub(super) slots: BTreeMap<u32, u32>,
}

impl<'a> Layout<'a> {
    /// The number of functions.
    pub fn functions(&self) -> u32 {
        index(self.functions.len())
    }

    /// The code of a function that is not imported.
    pub(super) fn body(&self, function: u32) -> &FunctionBody<'a> {
        &self.bodies[(function - self.imported) as usize]
    }

    /// The functions that `of` refers to.
    pub fn references(&self, of: &BTreeSet<u32>) -> Result<BTreeSet<u32>, Error> {
        let mut found = BTreeSet::new();
        for function in of.iter().filter(|function| **function >= self.imported) {
            for operator in self.body(*function).get_operators_reader()? {
                if let Operator::Call { function_index } | Operator::RefFunc { function_index } = operator? {
                    found.insert(function_index);
                }
            }
        }
        Ok(found)
    }
}

pub(super) fn index(length: usize) -> u32 {
    u32::try_from(length).unwrap_or(u32::MAX)
}

/// Reads a module that wasm-bindgen has written, or one of its parts.
pub fn layout(module: &[u8]) -> Result<Layout<'_>, Error> {
    let mut layout = Layout {
        imported: 0,
        globals: Vec::new(),
        types: Vec::new(),
        functions: Vec::new(),
        bodies: Vec::new(),
        tables: Vec::new(),
        memory: None,
        exported: BTreeSet::new(),
        slots: BTreeMap::new(),
    };
    for payload in Parser::new(0).parse_all(module) {
        match payload? {
            Payload::TypeSection(section) => {
                layout.types = section.into_iter_err_on_gc_types().collect::<Result<_, _>>()?;
            }
            Payload::ImportSection(section) => {
                for import in section.into_imports() {
                    match import?.ty {
                        TypeRef::Func(of) => layout.functions.push(of),
                        TypeRef::Table(table) => layout.tables.push(table),
                        TypeRef::Memory(memory) => layout.memory = Some(memory),
                        TypeRef::Global(global) => layout.globals.push(global),
                        _ => return Err(Error::UnexpectedNonCoreModuleSection),
                    }
                }
                layout.imported = layout.functions();
            }
            Payload::FunctionSection(section) => {
                section.into_iter().try_for_each(|of| of.map(|of| layout.functions.push(of)))?;
            }
            Payload::TableSection(section) => {
                section.into_iter().try_for_each(|table| table.map(|table| layout.tables.push(table.ty)))?;
            }
            Payload::MemorySection(section) => layout.memory = section.into_iter().next().transpose()?,
            Payload::GlobalSection(section) => {
                section.into_iter().try_for_each(|global| global.map(|global| layout.globals.push(global.ty)))?;
            }
            Payload::ExportSection(section) => {
                for export in section {
                    let export = export?;
                    if export.kind == ExternalKind::Func {
                        layout.exported.insert(export.index);
                    }
                }
            }
            Payload::StartSection { func, .. } => _ = layout.exported.insert(func),
            Payload::ElementSection(section) => {
                for element in section {
                    let element = element?;
                    if has_only_nulls(&element.items) {
                        continue;
                    }
                    let (
                        ElementKind::Active { offset_expr, table_index: None | Some(0) },
                        ElementItems::Functions(items),
                    ) = (element.kind, element.items)
                    else {
                        return Err(Error::InvalidConstExpr);
                    };
                    for (slot, function) in (address(&offset_expr)?..).zip(items) {
                        layout.slots.insert(slot, function?);
                    }
                }
            }
            Payload::CodeSectionEntry(body) => layout.bodies.push(body),
            _ => {}
        }
    }
    Ok(layout)
}

/// A module with parts leaves their slots empty, as they are in a new table.
fn has_only_nulls(items: &ElementItems) -> bool {
    let ElementItems::Expressions(_, expressions) = items else { return false };
    let is_null = |item: ConstExpr| matches!(item.get_operators_reader().read(), Ok(Operator::RefNull { .. }));

    expressions.clone().into_iter().all(|item| item.is_ok_and(is_null))
}

fn address(expression: &ConstExpr) -> Result<u32, Error> {
    match expression.get_operators_reader().read()? {
        Operator::I32Const { value } => Ok(value.cast_unsigned()),
        _ => Err(Error::InvalidConstExpr),
    }
}
