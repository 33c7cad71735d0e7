//! `awk`: patterns, fields, variables, arrays, functions, `printf`.

mod arrays;
mod eval;
mod expr;
mod lexer;
mod parse;
mod run;
mod value;

use super::input::{LINE_LIMIT, WHOLE_LIMIT, breathe, open};
use crate::interp::redirect::{Open, open_reader, open_writer};
use crate::io::{Capture, Reader, Writer};
use crate::limits::Limit;
use crate::options::Spec;
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::read_options;
use crate::tools::lossless;
use arrays::array_of;
use run::{Leave, Lines, Machine, Question, TYPED, UNREADABLE};
use sorted::SortedMap;
use value::Value;

/// The maximum number of commands and files that a program can run or read for one record.
const MOST_QUESTIONS: usize = 1_000;

const OPTIONS: Spec = Spec::new("-F --field-separator VALUE, -v --assign VALUE, -f --file VALUE").until_operand();

pub fn run(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let mut options = read_options!(process, OPTIONS, 2);
        let text = match options.value('f') {
            Some(file) => {
                let Some(reader) = open(&process, file) else { return 2 };
                let data = reader.read_to_end(WHOLE_LIMIT).await.unwrap_or_default();
                String::from_utf8_lossy(&data).into_owned()
            }
            None if options.operands.is_empty() => {
                process.eprint("Usage: mawk [Options] [Program] [file ...]\n");
                return 0;
            }
            None => options.operands.remove(0),
        };
        let program = match parse::parse(&text) {
            Ok(program) => program,
            Err(message) => {
                process.eprint(format!("awk: {message}\n"));
                return 2;
            }
        };
        let reads = !program.rules.is_empty() || !program.end.is_empty();
        let mut machine = Machine::new(program);
        machine.now = process.unix_time();
        let environ = process.env.iter().map(|(name, value)| (name.clone(), Value::input(value)));
        machine.arrays.replace("ENVIRON", array_of(environ));
        if let Some(separator) = options.value('F') {
            let separator = if separator == "t" { "\t".to_owned() } else { lexer::unescape(separator) };
            machine.globals.insert("FS".to_owned(), Value::text(separator));
        }
        for assignment in options.values('v') {
            let Some((name, value)) = assignment.split_once('=') else {
                process.eprint(format!("awk: improper assignment: -v {assignment}\n"));
                return 2;
            };
            machine.globals.insert(name.to_owned(), Value::input(&lexer::unescape(value)));
        }
        let arguments = std::iter::once("awk".to_owned()).chain(options.operands.iter().cloned());
        let arguments = array_of(arguments.enumerate().map(|(i, word)| (i.to_string(), Value::input(&word))));
        machine.globals.insert("ARGC".to_owned(), Value::Number(arguments.len() as f64));
        machine.arrays.replace("ARGV", arguments);
        let mut host = Host {
            process,
            machine,
            targets: SortedMap::new(),
            written: SortedMap::new(),
            piped: SortedMap::new(),
            done: false,
            failed: false,
        };
        host.run(&options.operands, reads).await
    })
}

struct Host {
    process: Process,
    machine: Machine,
    /// The open output files.
    targets: SortedMap<(String, &'static str), Writer>,
    /// How many bytes of the current part's output to each file were already written.
    written: SortedMap<(String, &'static str), usize>,
    /// The input for each command of `print | command`, which runs when the program closes it or ends.
    piped: SortedMap<String, Vec<u8>>,
    /// `exit` was called.
    done: bool,
    failed: bool,
}

impl Host {
    async fn run(&mut self, operands: &[String], reads: bool) -> i32 {
        let begin: Vec<_> = self.machine.program.begin.clone();
        for block in &begin {
            if !self.done {
                self.perform(|machine| machine.block(block)).await;
            }
        }
        let only_begin = !reads;
        if !self.done && !only_begin {
            self.records(operands).await;
        }
        if !self.failed {
            let end: Vec<_> = self.machine.program.end.clone();
            self.done = false;
            for block in &end {
                if !self.done {
                    self.perform(|machine| machine.block(block)).await;
                }
            }
        }
        self.pipes().await;
        if self.failed { 2 } else { self.machine.code }
    }

    /// Runs a part of the program. When it needs the result of a command or the content of a file, the part starts
    /// again from the same state with that answer. Output that was already written is not written again.
    async fn perform(&mut self, part: impl Fn(&mut Machine) -> Result<(), Leave>) {
        if !self.machine.program.asks {
            let left = part(&mut self.machine);
            return self.settle(left, 0).await;
        }
        (self.machine.answers, self.machine.answered) = (Vec::new(), 0);
        // Arrays can be large. They are not copied, but undo their changes.
        let mut arrays = std::mem::take(&mut self.machine.arrays);
        arrays.mark();
        let before = self.machine.clone();
        self.machine.arrays = arrays;
        let mut printed = 0;
        loop {
            let left = part(&mut self.machine);
            let Err(Leave::Ask(question)) = left else { return self.settle(left, printed).await };
            if self.machine.answers.len() >= MOST_QUESTIONS {
                Limit::Awk.report();
                let message = format!("more than {MOST_QUESTIONS} commands and files for a record");
                return self.settle(Err(Leave::Error(message)), printed).await;
            }
            self.process.print(&self.machine.out[printed..]).await;
            printed = self.machine.out.len();
            // A command can use the files that the program has written.
            self.files().await;
            if self.failed {
                return;
            }
            let answer = self.answer(question).await;
            let mut machine = std::mem::replace(&mut self.machine, before.clone());
            machine.arrays.undo();
            machine.answers.push(answer);
            (self.machine.arrays, self.machine.answers) = (machine.arrays, machine.answers);
        }
    }

    async fn answer(&mut self, question: Question) -> (Lines, i32) {
        let (text, code) = match question {
            Question::Run(command) => {
                let code = self.command(command, Reader::null(), self.process.stdout.clone()).await;
                (Vec::new(), code)
            }
            Question::Output(command) => {
                let (writer, capture) = Capture::new(WHOLE_LIMIT);
                let code = self.command(command, Reader::null(), writer).await;
                (capture.take(), code)
            }
            Question::File(name) => self.content(&name).await,
            Question::Close(name) => (Vec::new(), self.close(name).await),
        };
        (Lines::of(&text), code)
    }

    /// The content of a file, or the next line if it is a terminal.
    async fn content(&self, name: &str) -> (Vec<u8>, i32) {
        let reader = if name == "-" { Ok(self.process.stdin.clone()) } else { open_reader(&self.process, name) };
        match reader {
            Err(_) => (Vec::new(), UNREADABLE),
            Ok(reader) if reader.is_terminal() => {
                (reader.read_line(LINE_LIMIT).await.ok().flatten().unwrap_or_default(), TYPED)
            }
            Ok(reader) => (reader.read_to_end(WHOLE_LIMIT).await.unwrap_or_default(), 0),
        }
    }

    /// Closes an output file, or runs the command that reads the output. Returns its exit code.
    async fn close(&mut self, name: String) -> i32 {
        for operator in [">", ">>"] {
            self.written.remove(&(name.clone(), operator));
            self.targets.remove(&(name.clone(), operator));
        }
        let latest = self.machine.redirected.remove(&(name.clone(), "|"));
        let input = match (self.piped.remove(&name), latest) {
            (None, None) => return 0,
            (earlier, latest) => [earlier.unwrap_or_default(), latest.unwrap_or_default()].concat(),
        };
        self.command(name, Reader::bytes(input), self.process.stdout.clone()).await
    }

    async fn command(&self, command: String, stdin: Reader, stdout: Writer) -> i32 {
        let argv = vec!["sh".to_owned(), "-c".to_owned(), command];
        let process = &self.process;
        match process.spawn(argv, process.env.clone(), stdin, stdout, process.stderr.clone()) {
            Ok(child) => child.wait().await.code,
            Err(error) => error.code(),
        }
    }

    /// Writes the collected output after what was already `printed`, and records how a block ended.
    async fn settle(&mut self, left: Result<(), Leave>, printed: usize) {
        let out = std::mem::take(&mut self.machine.out);
        self.process.print(&out[printed.min(out.len())..]).await;
        self.files().await;
        self.written.clear();
        for ((command, _), bytes) in std::mem::take(&mut self.machine.redirected) {
            self.piped.entry(command).or_default().extend(bytes);
        }
        match left {
            Ok(()) | Err(Leave::Next | Leave::Break | Leave::Continue | Leave::Return(_) | Leave::Ask(_)) => {}
            Err(Leave::Exit) => self.done = true,
            Err(Leave::Error(message)) => {
                self.process.eprint(format!("awk: {message}\n"));
                (self.done, self.failed) = (true, true);
            }
        }
        if self.machine.steps > 100_000 {
            self.machine.steps = 0;
            breathe(&self.process).await;
        }
    }

    async fn files(&mut self) {
        let names: Vec<_> = self.machine.redirected.keys().filter(|(_, operator)| *operator != "|").cloned().collect();
        for key in names {
            let bytes = self.machine.redirected.remove(&key).unwrap_or_default();
            if !self.targets.contains_key(&key) {
                let how = if key.1 == ">" { Open::Truncate } else { Open::Append };
                match open_writer(&self.process, &key.0, how) {
                    Ok(writer) => self.targets.insert(key.clone(), writer),
                    Err(error) => {
                        self.process.eprint(format!("awk: cannot open {} for output ({error})\n", key.0));
                        (self.done, self.failed) = (true, true);
                        continue;
                    }
                };
            }
            if let Some(writer) = self.targets.get(&key) {
                let start = self.written.get(&key).copied().unwrap_or(0).min(bytes.len());
                let _ = writer.write_all(&bytes[start..]).await;
            }
            self.written.insert(key, bytes.len());
        }
    }

    /// Runs the commands to which output was piped.
    async fn pipes(&mut self) {
        for (command, bytes) in std::mem::take(&mut self.piped) {
            self.command(command, Reader::bytes(bytes), self.process.stdout.clone()).await;
        }
    }

    async fn records(&mut self, operands: &[String]) {
        let mut read_any = false;
        for operand in operands {
            if let Some((name, value)) = operand.split_once('=').filter(|(name, _)| crate::grammar::is_name(name)) {
                self.machine.globals.insert(name.to_owned(), Value::input(&lexer::unescape(value)));
                continue;
            }
            read_any = true;
            self.file(operand).await;
            if self.done {
                return;
            }
        }
        if !read_any {
            self.file("-").await;
        }
    }

    async fn file(&mut self, operand: &str) {
        let reader = match operand {
            "-" => self.process.stdin.clone(),
            _ => match open_reader(&self.process, operand) {
                Ok(reader) => reader,
                Err(error) => {
                    self.process.eprint(format!("awk: cannot open {operand} ({error})\n"));
                    (self.done, self.failed) = (true, true);
                    return;
                }
            },
        };
        self.machine.globals.insert("FNR".to_owned(), Value::Number(0.0));
        let shown = if operand == "-" { "" } else { operand };
        self.machine.globals.insert("FILENAME".to_owned(), Value::text(shown));
        let reader = reader.before_output(&self.process.stdout);
        let separator = self.machine.text_of("RS");
        // `getline` needs the following records in advance. Without it, each line is processed as it arrives.
        if separator == "\n" && !self.machine.program.reads_ahead {
            while let Ok(Some(line)) = reader.read_line(LINE_LIMIT).await {
                let text = lossless::decode(line.strip_suffix(b"\n").unwrap_or(&line));
                if !self.record(&text).await {
                    return;
                }
            }
            return;
        }
        let data = reader.read_to_end(WHOLE_LIMIT).await.unwrap_or_default();
        let text = lossless::decode(&data);
        self.machine.waiting = match separator.as_str() {
            "" => {
                let records = text.split("\n\n").map(|record| record.trim_matches('\n').to_owned());
                Lines::new(records.filter(|record| !record.is_empty()).collect())
            }
            "\n" => Lines::of(&data),
            separator => {
                let mut records: Vec<String> = text.split(separator).map(str::to_owned).collect();
                if records.last().is_some_and(|last| last.trim_end_matches('\n').is_empty()) {
                    records.pop();
                }
                Lines::new(records)
            }
        };
        while let Some(text) = self.machine.waiting.next() {
            if !self.record(&text).await {
                return;
            }
        }
    }

    /// Runs the rules on a record. Returns false if the program has ended.
    async fn record(&mut self, text: &str) -> bool {
        self.machine.count_record();
        self.machine.set_record(text);
        self.machine.steps += 1;
        self.perform(Machine::rules).await;
        !self.done
    }
}
