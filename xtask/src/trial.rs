//! Finds the functions of a module that a new world calls for its first commands, by running it in Node.

use std::collections::BTreeSet;
use std::path::Path;

use protocol::{Input, Nodes, Session, Setup, Subscription, TerminalId, ToWorld};
use wasm_encoder::reencode::{Reencode, utils};
use wasm_encoder::{CodeSection, ConstExpr, ExportKind, ExportSection, Function, GlobalSection, GlobalType, ValType};
use wasmparser::{CodeSectionReader, ExportSectionReader, FunctionBody, GlobalSectionReader};

use crate::rest::{Error, layout};
use crate::{postbuild, sh, worker};

/// How many worlds a trial runs. Some code, such as that for a conflict between two writes, only runs with some seeds.
const SEEDS: u64 = 60;

/// Makes Node read the scripts of all modules as modules. Called before the trials, which run in parallel: one could read
/// the file while another writes it.
pub fn prepare() -> Result<(), String> {
    let folder = sh::target_dir().join("modules");
    std::fs::create_dir_all(&folder).map_err(|error| format!("{}: {error}", folder.display()))?;
    postbuild::write(&folder.join("package.json"), "{ \"type\": \"module\" }\n")
}

/// Runs the world of a first visit, in the module `name` of the folder, and returns the indexes of the functions that it
/// calls until it has answered the first commands.
pub fn run(folder: &Path, name: &str, machine: &Path) -> Result<BTreeSet<u32>, String> {
    let [script, module] = worker::pair(name).map(|file| folder.join(file));
    let trial = folder.with_file_name("trial");
    let read = |path: &Path| std::fs::read(path).map_err(|error| format!("{}: {error}", path.display()));
    let counting = counting(&read(&module)?).map_err(|error| format!("{}: {error}", module.display()))?;
    for (extension, content) in [("js", read(&script)?), ("wasm", counting)] {
        let path = trial.with_extension(extension);
        std::fs::write(&path, content).map_err(|error| format!("{}: {error}", path.display()))?;
    }
    let mut node = sh::command("node");
    node.arg(sh::root().join("xtask/trial.mjs")).arg(&trial).arg(machine.join(worker::MACHINE));
    let visit = if name == worker::KUBERNETES { Visit::kubernetes() } else { Visit::etcd() };
    node.arg(visit.answer);
    let hex = |message: ToWorld| -> Result<String, String> {
        Ok(protocol::encode(&message)?.iter().map(|byte| format!("{byte:02x}")).collect())
    };
    let session =
        |seed| Session::fresh(seed, visit.setup).with_alias_k().with_etcd(Some(protocol::EtcdRelease::CURRENT));
    let starts = (1..=SEEDS).map(|seed| hex(ToWorld::Start(session(seed))));
    node.arg(starts.collect::<Result<Vec<_>, _>>()?.join(","));
    for message in visit.messages() {
        node.arg(hex(message)?);
    }
    let called = sh::output(&mut node)?;
    called.split(' ').map(|index| index.parse().map_err(|error| format!("{called:?}: {error}"))).collect()
}

/// The beginning of a first visit.
struct Visit {
    setup: Setup,
    commands: &'static [&'static str],
    /// A text in the output of the last command.
    answer: &'static str,
}

impl Visit {
    fn kubernetes() -> Self {
        let commands = &["kubectl get nodes", "kubectl get pods -o wide", "kubectl get pods"];
        Self { setup: Setup::Serving(Nodes::FEW), commands, answer: "RESTARTS   AGE\n" }
    }

    fn etcd() -> Self {
        Self { setup: Setup::default(), commands: &["etcdctl put key value", "etcdctl get key"], answer: "key\nvalue" }
    }

    /// What the page sends after it has started the world.
    fn messages(&self) -> impl Iterator<Item = ToWorld> {
        let terminal = TerminalId(0);
        let own = [
            ToWorld::Hidden(false),
            ToWorld::Inspect(None),
            ToWorld::Help(protocol::objects::Packed::of(&protocol::help::Request::Tips(true))),
            ToWorld::Subscribe(Subscription::Nothing),
            ToWorld::Timeline(protocol::timeline::TimelineRequest::Watch),
            ToWorld::Input(Input::Resize { terminal, rows: 24, columns: 80 }),
        ];
        let submit = move |text: &&str| ToWorld::Input(Input::Submit { terminal, text: (*text).into() });
        own.into_iter().chain(self.commands.iter().map(submit))
    }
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
