use std::collections::BTreeMap;

use wasm_encoder::{
    CodeSection, ConstExpr, ElementSection, Elements, EntityType, ExportKind, ExportSection, Function, FunctionSection,
    GlobalType, ImportSection, MemorySection, MemoryType, Module, RefType, TableSection, TableType, TypeSection,
    ValType,
};
use wasmparser::{Operator, Validator};

use super::Stage::{self, Common, First, Lessons, Rest};
use super::layout::layout;
use super::{Usage, counting, cut, file_name, with_stages};

const TABLE: TableType =
    TableType { element_type: RefType::FUNCREF, table64: false, minimum: 2, maximum: Some(2), shared: false };
const MEMORY: MemoryType =
    MemoryType { minimum: 1, maximum: None, memory64: false, shared: false, page_size_log2: None };

/// Function 0 is imported. 1 calls 2, 3 and 4; 2 calls 3; 3, which is in the table, calls 2 and 4; 4 calls 3.
/// A part imports its memory, table and stack pointer, and exports nothing.
fn module(is_part: bool) -> Vec<u8> {
    let mut types = TypeSection::new();
    types.ty().function([ValType::I32], []);

    let mut imports = ImportSection::new();
    imports.import("a", "a", EntityType::Function(0));
    if is_part {
        let stack_pointer = GlobalType { val_type: ValType::I32, mutable: true, shared: false };
        imports.import("a", "table", TABLE).import("a", "memory", MEMORY).import("a", "stack", stack_pointer);
    }

    let mut functions = FunctionSection::new();
    let mut code = CodeSection::new();
    for callees in [[2, 3, 4], [0, 3, 3], [0, 2, 4], [0, 3, 3]] {
        let mut function = Function::new([]);
        callees.iter().for_each(|callee| _ = function.instructions().local_get(0).call(*callee));
        function.instructions().end();
        functions.function(0);
        code.function(&function);
    }

    let mut elements = ElementSection::new();
    elements.active(None, &ConstExpr::i32_const(1), Elements::Functions([3].as_slice().into()));

    let mut module = Module::new();
    module.section(&types).section(&imports).section(&functions);
    if !is_part {
        module.section(TableSection::new().table(TABLE)).section(MemorySection::new().memory(MEMORY));
        module.section(ExportSection::new().export("w", ExportKind::Func, 1));
    }
    module.section(&elements).section(&code);
    module.finish()
}

fn divided(is_part: bool, first: Stage, least_bytes: usize) -> BTreeMap<Stage, Vec<u8>> {
    let usage = Usage { first, calls: BTreeMap::from([(1, First), (2, First), (3, Common)]) };
    let files = cut(&module(is_part), &usage, least_bytes).unwrap();

    files.values().for_each(|file| drop(Validator::new().validate_all(file).unwrap()));
    files
}

/// The table and the slot through which each stub of a file calls.
fn stubs(file: &[u8]) -> Vec<(u32, i32)> {
    let mut found = Vec::new();
    for payload in wasmparser::Parser::new(0).parse_all(file) {
        let wasmparser::Payload::CodeSectionEntry(body) = payload.unwrap() else { continue };
        let operators: Vec<_> = body.get_operators_reader().unwrap().into_iter().map(Result::unwrap).collect();

        if let [.., Operator::I32Const { value }, Operator::CallIndirect { table_index, .. }, _] = operators[..] {
            found.push((table_index, value));
        }
    }
    found
}

#[test]
fn a_call_of_a_later_function_goes_through_a_table() {
    for is_part in [false, true] {
        let files = divided(is_part, First, 0);
        assert_eq!(files.keys().copied().collect::<Vec<_>>(), [First, Common, Rest]);

        // Function 3 keeps its slot. The added table has the import, and then 2, 3 and 4.
        assert_eq!(stubs(&files[&First]), [(0, 1), (1, 3)]);
        assert_eq!(stubs(&files[&Common]), [(1, 3)]);
        assert_eq!(stubs(&files[&Rest]), []);
    }
}

#[test]
fn a_part_that_loads_late_keeps_the_functions_of_earlier_stages() {
    let files = divided(true, Lessons, 0);

    assert_eq!(files.keys().copied().collect::<Vec<_>>(), [Lessons, Rest]);
    assert_eq!(stubs(&files[&Lessons]).len(), 1);
}

#[test]
fn a_module_with_little_later_code_stays_as_it_is() {
    assert_eq!(divided(false, First, 100), BTreeMap::from([(First, module(false))]));
}

#[test]
fn each_function_gets_a_counter_after_the_globals_of_the_module() {
    for (is_part, globals) in [(false, 4), (true, 5)] {
        let counted = counting::with_counters(&module(is_part)).unwrap();

        Validator::new().validate_all(&counted).unwrap();
        assert_eq!(layout(&counted).unwrap().globals.len(), globals);
    }
}

#[test]
fn the_script_gets_the_import_and_the_stages_of_its_files() {
    let script = "const import0 = {};\nreturn {\n\"a\": import0,\n};\n";
    let plans = BTreeMap::from([("x_bg.wasm".to_owned(), vec![0, 3])]);

    let expected = "const import0 = {};\nreturn {\nstages: globalThis.stages.importsFor('x_bg.wasm'),\n\"a\": import0,\n};\n\
                    export const plans = {\"x_bg.wasm\":[0,3]};\n";
    assert_eq!(with_stages(script, "x_bg.wasm", &plans).unwrap(), expected);
    assert_eq!(with_stages("return {};", "x_bg.wasm", &plans), None);
    assert_eq!(file_name("x_bg.wasm", Rest), "x_rest.wasm");
}
