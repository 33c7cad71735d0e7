//! The input of text tools: files, or standard input.

use crate::interp::redirect::open_reader;
use crate::io::{IoError, Reader};
use crate::options::name;
use crate::os::meter::{self, Work};
use crate::os::process::Process;

/// The maximum length of a line. Longer lines are read in pieces.
pub const LINE_LIMIT: usize = 16 << 20;
/// The maximum input of tools that need all of it at once.
pub const WHOLE_LIMIT: usize = 64 << 20;
/// The bytes that a tool needs for a line in memory, besides its text.
const LINE_SIZE: u64 = 96;

/// Opens an operand; `-` is standard input. Prints an error in the tool's name if that fails.
pub fn open(process: &Process, operand: &str) -> Option<Reader> {
    open_unchecked(process, operand).map(|reader| reader.before_output(&process.stdout))
}

/// The same for tools that check themselves whether their input is their output.
pub fn open_unchecked(process: &Process, operand: &str) -> Option<Reader> {
    if operand == "-" {
        return Some(process.stdin.clone());
    }
    match open_reader(process, operand) {
        Ok(reader) => Some(reader),
        Err(error) => {
            process.eprint(format!("{}: {operand}: {error}\n", name(process)));
            None
        }
    }
}

/// The operands, or `-` if there are none.
pub fn or_stdin(operands: &[String]) -> Vec<String> {
    if operands.is_empty() { vec!["-".to_owned()] } else { operands.to_vec() }
}

/// The content of all files, and whether all of them could be read.
pub async fn whole(process: &Process, operands: &[String]) -> (Vec<u8>, bool) {
    let mut data = Vec::new();
    let mut fine = true;
    for operand in or_stdin(operands) {
        let Some(reader) = open(process, &operand) else {
            fine = false;
            continue;
        };
        match reader.read_to_end(WHOLE_LIMIT).await {
            Ok(more) if !meter::need((data.len() + more.len()) as u64) => return (Vec::new(), false),
            Ok(more) => data.extend_from_slice(&more),
            Err(error) => {
                exhaust(process, &error).await;
                process.eprint(format!("{}: {operand}: {error}\n", name(process)));
                fine = false;
            }
        }
    }
    (data, fine)
}

/// A program that reads more than the limit would use up any memory. On a machine with a memory limit, it is killed.
pub async fn exhaust(process: &Process, error: &IoError) {
    if *error == IoError::TooLarge {
        drop(process.allocate(1 << 50).await);
    }
}

/// Splits data into lines without line breaks. The last line break is optional.
pub fn lines(data: &[u8]) -> Vec<&[u8]> {
    lines_by(data, b'\n')
}

/// The same for lines that end with another character.
pub fn lines_by(data: &[u8], end: u8) -> Vec<&[u8]> {
    records(data, end).into_iter().map(|line| line.strip_suffix(&[end]).unwrap_or(line)).collect()
}

/// Splits data into lines with their ends, if the process has the memory for them.
pub fn records(data: &[u8], end: u8) -> Vec<&[u8]> {
    let mut records = Vec::new();
    for record in data.split_inclusive(|byte| *byte == end) {
        if !meter::need(data.len() as u64 + records.len() as u64 * LINE_SIZE) {
            return Vec::new();
        }
        records.push(record);
    }
    meter::count(Work::Step, records.len());
    records
}

/// Lets other processes run after a unit of work, so that time passes and Ctrl-C works.
pub async fn breathe(process: &Process) {
    process.work(50).await;
}
