//! Moves the code that the first commands do not need (`trial.rs`) from the cluster's module to a file of its own, which the
//! worker fetches after those can be answered.
//!
//! The file shares memory, table and globals with the module. The module calls the moved functions through its table. If
//! the file has not been fetched yet, the first call waits for it (`fetch-rest.js`). No source code is involved, so any
//! function can be on either side. Data moves with the functions that use it (`symbols.rs`).

mod division;
mod layout;

use std::collections::BTreeSet;
use std::path::Path;

use division::cut;
pub use layout::{active, layout};

use crate::postbuild::{read, write};
use crate::symbols::Symbols;
use crate::{sh, worker};

pub type Error = wasm_encoder::reencode::Error;

/// The script that fetches the file, without the text that depends on the build.
const TEXT: &str = "js/fetch-rest.js";
/// The function in it that fetches the file at once, and the names under which the module imports it.
const FETCH_NOW: &str = "fetchNow";
const FETCH_NOW_AS: [&str; 2] = ["b", "a"];
/// The scripts' imports begin with this line.
const IMPORTS: &str = "\"a\": ";

/// Splits the module `name` in `folder` and extends its script. The functions with the indexes `called` stay. The data that
/// they use is found in `linked`, the linker's output.
pub fn split(folder: &Path, name: &str, linked: &Path, called: &BTreeSet<u32>) -> Result<(), String> {
    let [script, module] = worker::pair(name).map(|file| folder.join(file));
    let bytes = |path: &Path| std::fs::read(path).map_err(|error| format!("{}: {error}", path.display()));
    let symbols = Symbols::read(&bytes(linked)?).map_err(|error| format!("{}: {error:?}", linked.display()))?;
    let cut = cut(&bytes(&module)?, called, &symbols).map_err(|error| format!("{}: {error:?}", module.display()))?;
    for (path, content) in [(&module, &cut.module), (&folder.join(worker::rest(name)), &cut.rest)] {
        std::fs::write(path, content).map_err(|error| format!("{}: {error}", path.display()))?;
    }
    let text = extended(&read(&script)?, &read(&sh::root().join(TEXT))?, &worker::rest(name), &cut);
    write(&script, &text.ok_or_else(|| format!("{} has no line {IMPORTS}", script.display()))?)
}

/// The script of a module with the text that fetches the rest.
fn extended(script: &str, text: &str, file: &str, cut: &Cut) -> Option<String> {
    let [from, name] = FETCH_NOW_AS;
    let at = script.find(&format!("\n{IMPORTS}"))? + 1;
    let mut whole = format!("{}\"{from}\": {{ {name}: {FETCH_NOW} }},\n{}", &script[..at], &script[at..]);
    whole.push_str(&format!("const rest = {{ file: '{file}', from: {}, count: {} }};\n", cut.from, cut.count));
    let lines = text.lines().map(str::trim).filter(|line| !line.starts_with("//") && !line.is_empty());
    lines.for_each(|line| whole.extend([line, "\n"]));
    Some(whole)
}

/// A module in two files. The second uses `count` functions in the module's table from the slot `from` on.
struct Cut {
    module: Vec<u8>,
    rest: Vec<u8>,
    from: u32,
    count: usize,
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use wasm_encoder::{
        CodeSection, ConstExpr, ElementSection, Elements, EntityType, ExportKind, ExportSection, Function,
        FunctionSection, GlobalSection, GlobalType, ImportSection, MemorySection, MemoryType, Module, RefType,
        TableSection, TableType, TypeSection, ValType,
    };
    use wasmparser::{Operator, Validator};

    use super::{Cut, Symbols, cut, extended, layout};

    /// A module with an imported function (0), one that scripts call (1), and three that it calls: the first (2) and the
    /// last (4) call each other's neighbor (3), which is in the table.
    fn module() -> Vec<u8> {
        let (mut types, mut imports, mut functions) =
            (TypeSection::new(), ImportSection::new(), FunctionSection::new());
        types.ty().function([ValType::I32], []);
        imports.import("a", "a", EntityType::Function(0));
        let (mut exports, mut code, mut elements) = (ExportSection::new(), CodeSection::new(), ElementSection::new());
        exports.export("v", ExportKind::Memory, 0).export("w", ExportKind::Func, 1);
        for callees in [[2, 3, 4], [0, 3, 3], [0, 2, 2], [0, 3, 3]] {
            functions.function(0);
            let mut function = Function::new([]);
            callees.iter().for_each(|callee| _ = function.instructions().local_get(0).call(*callee));
            (0..10).for_each(|_| _ = function.instructions().nop());
            function.instructions().end();
            code.function(&function);
        }
        elements.active(None, &ConstExpr::i32_const(1), Elements::Functions([3].as_slice().into()));
        let (mut tables, mut memories, mut globals) = (TableSection::new(), MemorySection::new(), GlobalSection::new());
        let element_type = RefType::FUNCREF;
        tables.table(TableType { element_type, table64: false, minimum: 2, maximum: Some(2), shared: false });
        memories.memory(MemoryType { minimum: 1, maximum: None, memory64: false, shared: false, page_size_log2: None });
        globals.global(GlobalType { val_type: ValType::I32, mutable: true, shared: false }, &ConstExpr::i32_const(7));
        let mut module = Module::new();
        module.section(&types).section(&imports).section(&functions).section(&tables).section(&memories);
        module.section(&globals).section(&exports).section(&elements).section(&code);
        module.finish()
    }

    #[test]
    fn functions_that_no_new_world_calls_move_and_are_called_through_the_table() {
        let Cut { module, rest, from, count } = cut(&module(), &BTreeSet::from([2]), &Symbols::default()).unwrap();
        let mut validator = Validator::new();
        validator.validate_all(&module).unwrap();
        validator.reset();
        validator.validate_all(&rest).unwrap();
        // Slot 1 is already that of function 3. Function 4 gets slot 2, and after it are the functions that the rest uses:
        // the import and function 2.
        assert_eq!((from, count), (3, 2));
        let layout = layout(&module).unwrap();
        let slots_called = |of: u32| {
            let body = &layout.bodies[(of - layout.imported) as usize];
            let operators = body.get_operators_reader().unwrap().into_iter().map(Result::unwrap);
            operators.filter_map(|it| if let Operator::I32Const { value } = it { Some(value) } else { None }).collect()
        };
        // Two imports, the functions 1 and 2, the one that waits for the rest, and one for each of the moved functions.
        assert_eq!((layout.imported, layout.functions()), (2, 7));
        let called: [Vec<i32>; 2] = [5, 6].map(slots_called);
        assert_eq!(called, [vec![1], vec![2]]);
    }

    #[test]
    fn the_script_gets_the_code_that_fetches_the_rest() {
        let cut = Cut { module: Vec::new(), rest: Vec::new(), from: 3, count: 2 };
        let script = "return {\n\"a\": import0,\n};\n";
        let expected = "return {\n\"b\": { a: fetchNow },\n\"a\": import0,\n};\n\
                        const rest = { file: 'x_rest.wasm', from: 3, count: 2 };\nfetch();\n";
        assert_eq!(extended(script, "// Comment.\n\n  fetch();\n", "x_rest.wasm", &cut).unwrap(), expected);
        assert_eq!(extended("return {};", "", "x_rest.wasm", &cut), None);
    }
}
