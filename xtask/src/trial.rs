//! Finds the functions of a module that a new world calls, by running it in Node.

use std::collections::BTreeSet;
use std::path::Path;

use protocol::{Input, Nodes, Session, Setup, Subscription, TerminalId, ToWorld};
use wasm_encoder::reencode::{Reencode, utils};
use wasm_encoder::{CodeSection, ConstExpr, ExportKind, ExportSection, Function, GlobalSection, GlobalType, ValType};
use wasmparser::{CodeSectionReader, ExportSectionReader, FunctionBody, GlobalSectionReader};

use crate::rest::{Error, layout};
use crate::{postbuild, sh, worker};

/// Makes Node read the scripts of all modules as modules. Called before the trials, which run in parallel: one could read
/// the file while another writes it.
pub fn prepare() -> Result<(), String> {
    let folder = sh::target_dir().join("modules");
    std::fs::create_dir_all(&folder).map_err(|error| format!("{}: {error}", folder.display()))?;
    postbuild::write(&folder.join("package.json"), "{ \"type\": \"module\" }\n")
}

/// Runs the world of a first visit, in the module `name` of the folder, and returns the indexes of the functions that it
/// calls before the learner types.
pub fn run(folder: &Path, name: &str, console: &Path) -> Result<BTreeSet<u32>, String> {
    let [script, module] = worker::pair(name).map(|file| folder.join(file));
    let trial = folder.with_file_name("trial");
    let read = |path: &Path| std::fs::read(path).map_err(|error| format!("{}: {error}", path.display()));
    let counting = counting(&read(&module)?).map_err(|error| format!("{}: {error}", module.display()))?;
    for (extension, content) in [("js", read(&script)?), ("wasm", counting)] {
        let path = trial.with_extension(extension);
        std::fs::write(&path, content).map_err(|error| format!("{}: {error}", path.display()))?;
    }
    let mut node = sh::command("node");
    node.arg(sh::root().join("xtask/trial.mjs")).arg(&trial).arg(console.join(worker::CONSOLE));
    for message in messages(name == worker::KUBERNETES) {
        let bytes = protocol::encode(&message)?;
        node.arg(bytes.iter().map(|byte| format!("{byte:02x}")).collect::<String>());
    }
    let called = sh::output(&mut node)?;
    called.split(' ').map(|index| index.parse().map_err(|error| format!("{called:?}: {error}"))).collect()
}

/// What the page sends on its own, and the first command, whose code is not there yet.
fn messages(kubernetes: bool) -> Vec<ToWorld> {
    let (setup, text) = match kubernetes {
        true => (Setup::AtWork(Nodes::FEW), "kubectl get pods"),
        false => (Setup::default(), "etcdctl put key value"),
    };
    vec![
        ToWorld::Start(Session::fresh(1, setup)),
        ToWorld::Inspect(None),
        ToWorld::Subscribe(Subscription::Nothing),
        ToWorld::Input(Input::Resize { terminal: TerminalId(0), rows: 24, columns: 80 }),
        ToWorld::Input(Input::Submit { terminal: TerminalId(0), text: text.into() }),
    ]
}

/// Returns the module with a global for each function, which the function sets when it is called. They are exported as
/// `calls INDEX`.
fn counting(module: &[u8]) -> Result<Vec<u8>, Error> {
    let layout = layout(module)?;
    let mut output = wasm_encoder::Module::new();
    let globals = u32::try_from(layout.globals.len()).unwrap_or(u32::MAX);
    let mut counter = Counter { imported: layout.imported, functions: layout.functions(), globals, at: 0 };
    counter.parse_core_module(&mut output, wasmparser::Parser::new(0), module)?;
    Ok(output.finish())
}

struct Counter {
    imported: u32,
    functions: u32,
    /// The number of globals before.
    globals: u32,
    /// The number of functions already written.
    at: u32,
}

impl Reencode for Counter {
    type Error = std::convert::Infallible;

    fn parse_global_section(&mut self, globals: &mut GlobalSection, section: GlobalSectionReader) -> Result<(), Error> {
        utils::parse_global_section(self, globals, section)?;
        for _ in self.imported..self.functions {
            globals
                .global(GlobalType { val_type: ValType::I32, mutable: true, shared: false }, &ConstExpr::i32_const(0));
        }
        Ok(())
    }

    fn parse_export_section(&mut self, exports: &mut ExportSection, section: ExportSectionReader) -> Result<(), Error> {
        utils::parse_export_section(self, exports, section)?;
        for function in self.imported..self.functions {
            let global = self.globals + function - self.imported;
            exports.export(&format!("calls {function}"), ExportKind::Global, global);
        }
        Ok(())
    }

    fn parse_code_section(&mut self, code: &mut CodeSection, section: CodeSectionReader) -> Result<(), Error> {
        section.into_iter().try_for_each(|body| self.parse_function_body(code, body?))
    }

    fn parse_function_body(&mut self, code: &mut CodeSection, body: FunctionBody) -> Result<(), Error> {
        let mut function: Function = self.new_function_with_parsed_locals(&body)?;
        function.instructions().i32_const(1).global_set(self.globals + self.at);
        self.at += 1;
        let mut reader = body.get_operators_reader()?;
        while !reader.eof() {
            function.instruction(&self.parse_instruction(&mut reader)?);
        }
        code.function(&function);
        Ok(())
    }
}
