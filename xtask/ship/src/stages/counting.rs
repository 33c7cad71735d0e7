//! Makes a module record which of its functions are called.

use anyhow::Result;
use wasm_encoder::reencode::{Reencode, utils};
use wasm_encoder::{
    CodeSection, ConstExpr, ExportKind, ExportSection, GlobalSection, GlobalType, Module, SectionId, ValType,
};
use wasmparser::{ExportSectionReader, FunctionBody, GlobalSectionReader, Parser};

use super::Error;
use super::layout::{index, layout};

/// Returns the module with a global for each function, which the function sets when it is called. They are exported as
/// `calls INDEX`.
pub(super) fn with_counters(module: &[u8]) -> Result<Vec<u8>, Error> {
    let layout = layout(module)?;
    let first_counter = index(layout.globals.len());
    let mut counter = Counter {
        counters: (layout.imported..layout.functions()).zip(first_counter..).collect(),
        next_counter: first_counter,
        has_globals: false,
        has_exports: false,
    };

    let mut output = Module::new();
    counter.parse_core_module(&mut output, Parser::new(0), module)?;
    Ok(output.finish())
}

struct Counter {
    /// Each function with its global.
    counters: Vec<(u32, u32)>,
    next_counter: u32,
    /// Whether the counters are in these sections yet. A part may have neither.
    has_globals: bool,
    has_exports: bool,
}

impl Counter {
    fn add_globals(&mut self, globals: &mut GlobalSection) {
        let flag = GlobalType { val_type: ValType::I32, mutable: true, shared: false };
        self.counters.iter().for_each(|_| _ = globals.global(flag, &ConstExpr::i32_const(0)));
        self.has_globals = true;
    }

    fn add_exports(&mut self, exports: &mut ExportSection) {
        for (function, global) in &self.counters {
            exports.export(&format!("calls {function}"), ExportKind::Global, *global);
        }
        self.has_exports = true;
    }
}

impl Reencode for Counter {
    type Error = std::convert::Infallible;

    fn parse_global_section(&mut self, globals: &mut GlobalSection, section: GlobalSectionReader) -> Result<(), Error> {
        utils::parse_global_section(self, globals, section)?;
        self.add_globals(globals);
        Ok(())
    }

    fn parse_export_section(&mut self, exports: &mut ExportSection, section: ExportSectionReader) -> Result<(), Error> {
        utils::parse_export_section(self, exports, section)?;
        self.add_exports(exports);
        Ok(())
    }

    fn intersperse_section_hook(
        &mut self,
        module: &mut Module,
        _: Option<SectionId>,
        next: Option<SectionId>,
    ) -> Result<(), Error> {
        use SectionId::{Code, DataCount, Element, Export, Start};

        if !self.has_globals && matches!(next, Some(Export | Start | Element | DataCount | Code)) {
            let mut globals = GlobalSection::new();
            self.add_globals(&mut globals);
            module.section(&globals);
        }

        if !self.has_exports && matches!(next, Some(Start | Element | DataCount | Code)) {
            let mut exports = ExportSection::new();
            self.add_exports(&mut exports);
            module.section(&exports);
        }
        Ok(())
    }

    fn parse_function_body(&mut self, code: &mut CodeSection, body: FunctionBody) -> Result<(), Error> {
        let mut function = self.new_function_with_parsed_locals(&body)?;
        function.instructions().i32_const(1).global_set(self.next_counter);
        self.next_counter += 1;

        let mut reader = body.get_operators_reader()?;
        while !reader.eof() {
            function.instruction(&self.parse_instruction(&mut reader)?);
        }
        code.function(&function);
        Ok(())
    }
}
