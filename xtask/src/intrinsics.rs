//! Replaces the two slowest basic operations of a cluster's module: copying and comparing a few bytes.
//!
//! For `memory.copy`, a browser leaves the wasm code and calls the C library, which takes longer than copying a name or
//! a message. The standard library's `memcmp` compares single bytes, and keys have long common prefixes. Rust can only
//! replace them with unsafe code, so the build does it.

use std::path::Path;

use wasm_encoder::reencode::{Reencode, utils};
use wasm_encoder::{
    BlockType, CodeSection, Function, FunctionSection, Instruction, InstructionSink, MemArg, Module, TypeSection,
    ValType,
};
use wasmparser::{CodeSectionReader, FunctionBody, FunctionSectionReader, Operator, Parser, TypeSectionReader};

use crate::rest::{Error, layout};

/// The parameters of both functions: two addresses and a length in bytes. `copy` writes to the first.
const FIRST: u32 = 0;
const SECOND: u32 = 1;
const LENGTH: u32 = 2;
/// The most bytes that are copied without `memory.copy`.
const SHORT: i32 = 128;

/// Replaces both operations in a module that wasm-bindgen has written.
///
/// # Errors
/// If the file cannot be read or written, or is not a module.
pub fn replace(file: &Path) -> Result<(), String> {
    let failed = |error: std::io::Error| format!("{}: {error}", file.display());
    let module = replaced(&std::fs::read(file).map_err(failed)?);
    std::fs::write(file, module.map_err(|error| format!("{}: {error}", file.display()))?).map_err(failed)
}

fn replaced(input: &[u8]) -> Result<Vec<u8>, Error> {
    let layout = layout(input)?;
    let mut replacer =
        Replacer { at: layout.imported, memcmp: layout.function("memcmp"), copy: layout.functions(), copy_type: 0 };
    let mut module = Module::new();
    replacer.parse_core_module(&mut module, Parser::new(0), input)?;
    Ok(module.finish())
}

struct Replacer {
    /// The index of the next function to write.
    at: u32,
    memcmp: Option<u32>,
    /// The indexes of the added function and its type.
    copy: u32,
    copy_type: u32,
}

impl Reencode for Replacer {
    type Error = std::convert::Infallible;

    fn parse_type_section(&mut self, types: &mut TypeSection, section: TypeSectionReader) -> Result<(), Error> {
        utils::parse_type_section(self, types, section)?;
        self.copy_type = types.len();
        types.ty().function([ValType::I32; 3], []);
        Ok(())
    }

    fn parse_function_section(
        &mut self,
        all: &mut FunctionSection,
        section: FunctionSectionReader,
    ) -> Result<(), Error> {
        utils::parse_function_section(self, all, section)?;
        all.function(self.copy_type);
        Ok(())
    }

    fn parse_code_section(&mut self, code: &mut CodeSection, section: CodeSectionReader) -> Result<(), Error> {
        utils::parse_code_section(self, code, section)?;
        code.function(&copy());
        Ok(())
    }

    fn parse_function_body(&mut self, code: &mut CodeSection, body: FunctionBody) -> Result<(), Error> {
        match self.memcmp == Some(self.at) {
            true => _ = code.function(&memcmp()),
            false => utils::parse_function_body(self, code, body)?,
        }
        self.at += 1;
        Ok(())
    }

    fn instruction<'a>(&mut self, operator: Operator<'a>) -> Result<Instruction<'a>, Error> {
        match operator {
            Operator::MemoryCopy { .. } => Ok(Instruction::Call(self.copy)),
            other => utils::instruction(self, other),
        }
    }
}

const fn unaligned(offset: i32) -> MemArg {
    MemArg { offset: offset as u64, align: 0, memory_index: 0 }
}

/// Does what `memory.copy` does.
fn copy() -> Function {
    let mut function = Function::new([]);
    let mut code = function.instructions();
    code.local_get(LENGTH).i32_const(SHORT).i32_gt_u().if_(BlockType::Empty);
    code.local_get(FIRST).local_get(SECOND).local_get(LENGTH).memory_copy(0, 0).return_().end();
    for half in (0..SHORT.ilog2()).rev().map(|power| 1 << power) {
        code.local_get(LENGTH).i32_const(half).i32_ge_u().if_(BlockType::Empty);
        copy_ends(&mut code, half);
        code.return_().end();
    }
    code.end();
    function
}

/// Copies the first and the last `half` bytes. It reads all of them before it writes, because source and destination
/// can overlap.
fn copy_ends(code: &mut InstructionSink, half: i32) {
    let width = half.min(8);
    let words = [false, true].map(|is_last| (0..half / width).map(move |word| (is_last, unaligned(word * width))));
    let words: Vec<(bool, MemArg)> = words.into_iter().flatten().collect();
    for (is_last, word) in &words {
        for address in [FIRST, SECOND] {
            code.local_get(address);
            if *is_last {
                code.local_get(LENGTH).i32_add().i32_const(half).i32_sub();
            }
        }
        match width {
            1 => code.i64_load8_u(*word),
            2 => code.i64_load16_u(*word),
            4 => code.i64_load32_u(*word),
            _ => code.i64_load(*word),
        };
    }
    for (_, word) in words.iter().rev() {
        match width {
            1 => code.i64_store8(*word),
            2 => code.i64_store16(*word),
            4 => code.i64_store32(*word),
            _ => code.i64_store(*word),
        };
    }
}

/// Does what `memcmp` does, eight bytes at a time.
fn memcmp() -> Function {
    /// The bits that differ between two words.
    const DIFFERENCE: u32 = 3;
    let mut function = Function::new([(1, ValType::I64)]);
    let mut code = function.instructions();
    let start = unaligned(0);
    // Copies of a key or a constant often share their bytes.
    code.local_get(FIRST).local_get(SECOND).i32_eq().if_(BlockType::Empty).i32_const(0).return_().end();
    for width in [8, 1] {
        code.block(BlockType::Empty).loop_(BlockType::Empty);
        code.local_get(LENGTH).i32_const(width).i32_lt_u().br_if(1);
        for address in [FIRST, SECOND] {
            code.local_get(address);
            _ = if width == 1 { code.i64_load8_u(start) } else { code.i64_load(start) };
        }
        code.i64_xor().local_tee(DIFFERENCE).i64_eqz().i32_eqz().if_(BlockType::Empty);
        // Words are little-endian, so the lowest bit that differs is in the first byte that does.
        for address in [FIRST, SECOND] {
            code.local_get(DIFFERENCE).i64_ctz().i32_wrap_i64().i32_const(3).i32_shr_u();
            code.local_get(address).i32_add().i32_load8_u(start);
        }
        code.i32_sub().return_().end();
        for (local, step) in [(FIRST, width), (SECOND, width), (LENGTH, -width)] {
            code.local_get(local).i32_const(step).i32_add().local_set(local);
        }
        code.br(0).end().end();
    }
    code.i32_const(0).end();
    function
}

#[cfg(test)]
mod tests {
    use base64::Engine;
    use wasm_encoder::{ExportKind, ExportSection, MemorySection, MemoryType, NameMap, NameSection};

    use super::*;

    /// Compares both exports with the functions of Node for each length, distance and place of a difference. Prints the
    /// first wrong result.
    const SCRIPT: &str = "
        const module = new WebAssembly.Module(Buffer.from(process.argv[1], 'base64'));
        const { memory, copy, compare } = new WebAssembly.Instance(module).exports;
        const bytes = Buffer.from(memory.buffer, 0, 600);
        const fill = () => bytes.forEach((_, at) => (bytes[at] = (at % 200) * 7));
        const wrong = (...words) => (console.log(...words), process.exit());
        for (let length = 0; length < 140; length++) {
            for (let to = 50; to < 350; to++) {
                fill();
                const expected = Buffer.from(bytes).copyWithin(to, 201, 201 + length);
                copy(to, 201, length);
                if (!bytes.equals(expected)) wrong('copy', length, to);
            }
            for (let at = 0; at <= length; at++) {
                fill();
                bytes[3 + at] ^= 0x81;
                bytes[4 + at] ^= 0xff;
                for (const [one, other] of [[3, 203], [203, 3], [3, 3]]) {
                    const expected = bytes.compare(bytes, other, other + length, one, one + length);
                    if (Math.sign(compare(one, other, length)) !== expected) wrong('compare', length, at);
                }
            }
        }
        console.log('all alike');";

    /// A module that exports `memory.copy`, and a `memcmp` that fails unless it is replaced.
    fn module() -> Vec<u8> {
        let (mut types, mut functions, mut code) = (TypeSection::new(), FunctionSection::new(), CodeSection::new());
        types.ty().function([ValType::I32; 3], []);
        types.ty().function([ValType::I32; 3], [ValType::I32]);
        let (mut copy, mut memcmp) = (Function::new([]), Function::new([]));
        copy.instructions().local_get(FIRST).local_get(SECOND).local_get(LENGTH).memory_copy(0, 0).end();
        memcmp.instructions().unreachable().end();
        functions.function(0).function(1);
        code.function(&copy).function(&memcmp);
        let (mut memories, mut exports) = (MemorySection::new(), ExportSection::new());
        memories.memory(MemoryType { minimum: 1, maximum: None, memory64: false, shared: false, page_size_log2: None });
        exports.export("memory", ExportKind::Memory, 0);
        exports.export("copy", ExportKind::Func, 0).export("compare", ExportKind::Func, 1);
        let (mut names, mut of_functions) = (NameSection::new(), NameMap::new());
        of_functions.append(1, "memcmp");
        names.functions(&of_functions);
        let mut module = Module::new();
        module.section(&types).section(&functions).section(&memories).section(&exports).section(&code).section(&names);
        module.finish()
    }

    #[test]
    #[ignore = "needs Node; `cargo xtask test` runs it"]
    fn replacements_give_the_results_of_the_originals() {
        let module = replaced(&module()).unwrap();
        let called = layout(&module).unwrap().references(&[0].into()).unwrap();
        assert_eq!(called, [2].into(), "the first function calls the added one");
        let module = base64::engine::general_purpose::STANDARD.encode(module);
        let printed = crate::sh::output(crate::sh::command("node").args(["-e", SCRIPT, &module]));
        assert_eq!(printed.as_deref(), Ok("all alike\n"));
    }
}
