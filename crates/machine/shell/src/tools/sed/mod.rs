//! `sed`.

mod parse;
mod run;

use super::input::{LINE_LIMIT, WHOLE_LIMIT, open, or_stdin, records};
use crate::interp::redirect::{Open, open_writer};
use crate::io::Writer;
use crate::limits::Limit;
use crate::options::Spec;
use crate::os::future::LocalBoxFuture;
use crate::os::meter;
use crate::os::process::Process;
use crate::read_options;
use crate::tools::lossless;
use parse::Action;
use run::Machine;

const OPTIONS: Spec = Spec::new(
    "-n --quiet --silent, -E --regexp-extended, -r, -s --separate, -z --null-data, \
     -e --expression VALUE, -f --file VALUE, -I VALUE",
)
.inert("-u --unbuffered");

/// The message for a script that does not end on a line.
const ENDLESS: &str = "sed: the script takes too long\n";

/// The place of `i` in a word of flags such as `-Ei.bak`.
fn flag_in_place(word: &str) -> Option<usize> {
    let letters = word.strip_prefix('-').filter(|rest| !rest.starts_with('-'))?;
    let flags = letters
        .chars()
        .take_while(|c| OPTIONS.find(&format!("-{c}")).is_some_and(|option| !option.has_value()))
        .count();
    letters[flags..].starts_with('i').then_some(flags + 1)
}

/// Opens the files of `w`, which deletes their content.
fn open_files(process: &Process, machine: &Machine) -> Result<Vec<(String, Writer)>, String> {
    let open = |name: &String| match open_writer(process, name, Open::Truncate) {
        Ok(writer) => Ok((name.clone(), writer)),
        Err(error) => Err(format!("sed: couldn't open file {name}: {error}\n")),
    };
    machine.files.keys().map(open).collect()
}

/// Writes to the files of `w` what is new.
async fn write_files(process: &Process, machine: &mut Machine, files: &[(String, Writer)]) {
    for (name, file) in files {
        let text = machine.files.get_mut(name).map(std::mem::take).unwrap_or_default();
        if let Err(error) = file.write_all(&text).await {
            process.eprint(format!("sed: couldn't write {} items to {name}: {error}\n", text.len()));
        }
    }
}

/// Writes everything that the script has put out since the last call.
async fn write_output(process: &Process, machine: &mut Machine, files: &[(String, Writer)]) {
    write_files(process, machine, files).await;
    process.print(machine.take_output()).await;
}

pub fn run(mut process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        // The suffix of `-i` must be part of the same word.
        let mut in_place: Option<String> = None;
        for word in process.args.iter_mut().skip(1) {
            if let Some(suffix) = word.strip_prefix("--in-place") {
                in_place = Some(suffix.trim_start_matches('=').to_owned());
                "-s".clone_into(word);
            } else if let Some(at) = flag_in_place(word) {
                in_place = Some(word[at + 1..].to_owned());
                word.truncate(at);
                word.push('s');
            }
        }
        let mut options = read_options!(process, OPTIONS, 1);
        let mut script: Vec<String> = options.values('e').map(str::to_owned).collect();
        if let Some(file) = options.value('f') {
            if file != "-" && !file.starts_with("/dev") && !process.fs().exists(&process.path(file)) {
                process.eprint(format!("sed: couldn't open file {file}: No such file or directory\n"));
                return 1;
            }
            let Some(reader) = open(&process, file) else { return 1 };
            let data = reader.read_to_end(WHOLE_LIMIT).await.unwrap_or_default();
            script.push(lossless::decode(&data));
        }
        if script.is_empty() {
            if options.operands.is_empty() {
                process.eprint("Usage: sed [OPTION]... {script-only-if-no-other-script} [input-file]...\n\n");
                return 1;
            }
            script.push(options.operands.remove(0));
        }
        let extended = options.has('E') || options.has('r');
        let mut program = match parse::parse(&script.join("\n"), extended) {
            Ok(program) => program,
            Err(message) => {
                process.eprint(format!("sed: -e expression #1, {message}\n"));
                return 1;
            }
        };
        for command in &mut program {
            if let Action::Read(name, content) = &mut command.action {
                // A file that does not exist counts as empty.
                *content = process.fs().read(&process.path(name)).map(|data| data.to_vec()).unwrap_or_default();
            }
        }
        let mut machine = Machine::new(program, options.has('n'));
        let end = if options.has('z') { b'\0' } else { b'\n' };
        machine.end = end;
        machine.in_place = in_place.is_some();
        let files = match open_files(&process, &machine) {
            Ok(files) => files,
            Err(message) => {
                process.eprint(message);
                return 4;
            }
        };
        let mut code = 0;
        if let Some(suffix) = in_place {
            if options.operands.is_empty() {
                process.eprint("sed: no input files\n");
                return 1;
            }
            for operand in &options.operands {
                let full = process.path(operand);
                let data = match process.fs().read(&full) {
                    Ok(data) => data,
                    Err(error) => {
                        process.eprint(format!("sed: can't read {operand}: {error}\n"));
                        code = 2;
                        continue;
                    }
                };
                machine.restart();
                machine.file.clone_from(operand);
                let all = records(&data, end);
                for (i, line) in all.iter().enumerate() {
                    machine.raw_line(line, i + 1 == all.len());
                    meter::pause().await;
                    if machine.quit.is_some() {
                        break;
                    }
                }
                if machine.endless {
                    Limit::Sed.report();
                    process.eprint(ENDLESS);
                    return 4;
                }
                machine.end();
                write_files(&process, &mut machine, &files).await;
                if !suffix.is_empty() {
                    let _ = process.fs().write(&format!("{full}{suffix}"), data.as_slice());
                }
                if let Err(error) = process.fs().write(&full, machine.take_output()) {
                    process.eprint(format!("sed: couldn't write to {operand}: {error}\n"));
                    return 4;
                }
            }
            return code;
        }
        // Holds back one line, because `$` has to know whether it is the last.
        let mut held: Option<Vec<u8>> = None;
        'files: for operand in or_stdin(&options.operands) {
            let reader =
                if operand != "-" && !process.fs().exists(&process.path(&operand)) && !operand.starts_with("/dev") {
                    process.eprint(format!("sed: can't read {operand}: No such file or directory\n"));
                    None
                } else {
                    open(&process, &operand)
                };
            let Some(reader) = reader else {
                code = 2;
                continue;
            };
            machine.file.clone_from(&operand);
            if end == b'\0' || options.has('s') {
                if options.has('s') {
                    // Each file has its own line numbers.
                    machine.restart();
                }
                // These lines are not read one by one, or each file has its own last line.
                let data = reader.read_to_end(WHOLE_LIMIT).await.unwrap_or_default();
                let all = records(&data, end);
                for (i, line) in all.iter().enumerate() {
                    machine.raw_line(line, i + 1 == all.len());
                    write_output(&process, &mut machine, &files).await;
                    if machine.quit.is_some() {
                        break 'files;
                    }
                }
                continue;
            }
            while let Ok(Some(line)) = reader.read_line(LINE_LIMIT).await {
                if let Some(previous) = held.replace(line) {
                    machine.raw_line(&previous, false);
                    write_output(&process, &mut machine, &files).await;
                    if machine.quit.is_some() {
                        held = None;
                        break 'files;
                    }
                } else if !machine.looks_ahead() {
                    // Without `$`, lines are processed as soon as they arrive.
                    let line = held.take().unwrap_or_default();
                    machine.raw_line(&line, false);
                    write_output(&process, &mut machine, &files).await;
                    if machine.quit.is_some() {
                        break 'files;
                    }
                }
            }
        }
        if let Some(line) = held {
            machine.raw_line(&line, true);
        }
        machine.end();
        write_output(&process, &mut machine, &files).await;
        if machine.endless {
            Limit::Sed.report();
            process.eprint(ENDLESS);
        }
        machine.quit.unwrap_or(code)
    })
}
