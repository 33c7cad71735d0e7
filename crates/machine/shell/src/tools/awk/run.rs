//! Runs awk programs.

use super::arrays::{Array, Arrays};
use super::eval::split_by;
use super::parse::{Block, Expr, Program, Statement};
use super::value::{Value, number_text};
use crate::limits::Limit;
use crate::os::meter::{self, Work};
use crate::tools::input;
use crate::tools::lossless;
use crate::tools::printf::Printer;
use crate::tools::regex::Regex;
use sorted::{SortedMap, SortedSet};
use std::rc::Rc;

/// The maximum number of steps between two records.
const STEP_LIMIT: u64 = 3_000_000;
/// The maximum depth of function calls.
const CALL_LIMIT: usize = 60;

/// A jump that ends the normal sequence of statements.
pub enum Leave {
    Next,
    Exit,
    Break,
    Continue,
    Return(Value),
    Error(String),
    /// A command has to run, or a file to be read, before this part of the program can continue.
    Ask(Question),
}

/// What the program needs from a command or file.
pub enum Question {
    /// The exit code of a command (`system`).
    Run(String),
    /// The output of a command and its exit code (`| getline`).
    Output(String),
    /// The content of a file (`getline < file`) with the code 0, [`UNREADABLE`] or [`TYPED`].
    File(String),
    /// The exit code of the command that reads the program's output, or 0 for a file (`close`).
    Close(String),
}

/// The file cannot be read.
pub const UNREADABLE: i32 = -1;
/// The answer is only the next line, because the file is a terminal.
pub const TYPED: i32 = 1;

pub type Done<T> = Result<T, Leave>;

/// Lines that were read in advance. Copies are cheap.
#[derive(Clone, Default)]
pub struct Lines {
    all: Rc<Vec<String>>,
    next: usize,
}

impl Lines {
    /// The lines of a text.
    pub fn of(text: &[u8]) -> Self {
        Self::new(input::lines(text).into_iter().map(lossless::decode).collect())
    }

    pub fn new(all: Vec<String>) -> Self {
        Self { all: Rc::new(all), next: 0 }
    }

    pub fn next(&mut self) -> Option<String> {
        let next = self.all.get(self.next).cloned();
        self.next += usize::from(next.is_some());
        next
    }
}

/// Output to files and commands: the bytes by target and operator.
pub type Redirected = SortedMap<(String, &'static str), Vec<u8>>;

#[derive(Clone)]
pub struct Machine {
    pub program: Rc<Program>,
    pub globals: SortedMap<String, Value>,
    pub arrays: Arrays,
    frames: Vec<Frame>,
    pub record: String,
    pub fields: Vec<String>,
    pub out: Vec<u8>,
    /// The output of this part of the program to files and commands.
    pub redirected: Redirected,
    /// The files and commands to which the program has written since it closed them.
    outputs: SortedSet<String>,
    /// The next records, if the program reads them itself (`getline`).
    pub waiting: Lines,
    /// The lines and exit codes that this part of the program has asked for.
    pub answers: Vec<(Lines, i32)>,
    pub answered: usize,
    /// The files and commands that `getline` reads, with their exit code.
    pub inputs: SortedMap<String, (Lines, i32)>,
    ranges: Vec<bool>,
    pub code: i32,
    pub steps: u64,
    pub seed: u64,
    pub now: i64,
    regexes: SortedMap<String, Rc<Regex>>,
}

#[derive(Clone, Default)]
struct Frame {
    scalars: SortedMap<String, Value>,
    /// Parameters that are arrays, with the real name: that of a global array, or a unique one.
    arrays: SortedMap<String, String>,
}

impl Machine {
    pub fn new(program: Program) -> Self {
        let ranges = vec![false; program.rules.len()];
        let mut globals = SortedMap::new();
        for (name, text) in [
            ("FS", " "),
            ("OFS", " "),
            ("ORS", "\n"),
            ("RS", "\n"),
            ("SUBSEP", "\x1c"),
            ("OFMT", "%.6g"),
            ("CONVFMT", "%.6g"),
            ("FILENAME", ""),
        ] {
            globals.insert(name.to_owned(), Value::text(text));
        }
        for name in ["NR", "FNR", "NF", "RSTART", "RLENGTH"] {
            globals.insert(name.to_owned(), Value::Number(0.0));
        }
        Self {
            program: Rc::new(program),
            globals,
            arrays: Arrays::default(),
            frames: Vec::new(),
            record: String::new(),
            fields: Vec::new(),
            out: Vec::new(),
            redirected: SortedMap::new(),
            outputs: SortedSet::new(),
            waiting: Lines::default(),
            answers: Vec::new(),
            answered: 0,
            inputs: SortedMap::new(),
            ranges,
            code: 0,
            steps: 0,
            seed: 0,
            now: 0,
            regexes: SortedMap::new(),
        }
    }

    /// The lines and exit code of a command or file. If they are not known yet, the program stops here, and continues
    /// from the state before this part once they are.
    pub fn ask(&mut self, question: Question) -> Done<(Lines, i32)> {
        let Some(answer) = self.answers.get(self.answered).cloned() else { return Err(Leave::Ask(question)) };
        self.answered += 1;
        Ok(answer)
    }

    /// `close`: 0 or the exit code of the command; -1 if nothing with this name is open.
    pub fn close(&mut self, name: String) -> Done<i32> {
        let read = self.inputs.remove(&name);
        if !self.outputs.remove(&name) {
            return Ok(read.map_or(-1, |(_, code)| code));
        }
        let (_, code) = self.ask(Question::Close(name.clone()))?;
        // This was written before the output was closed.
        self.redirected.retain(|(target, _), _| *target != name);
        Ok(code)
    }

    pub fn set_record(&mut self, text: &str) {
        text.clone_into(&mut self.record);
        let separator = self.globals.get("FS").map(Value::to_text).unwrap_or_default();
        self.fields = self.split(text, &separator);
        meter::count(Work::Step, self.fields.len());
        self.globals.insert("NF".to_owned(), Value::Number(self.fields.len() as f64));
    }

    pub fn count_record(&mut self) {
        for name in ["NR", "FNR"] {
            let next = self.globals.get(name).map_or(0.0, Value::to_number) + 1.0;
            self.globals.insert(name.to_owned(), Value::Number(next));
        }
    }

    /// Splits a text: a blank separates at runs of blanks, a single character at itself, and anything longer is a
    /// regular expression.
    pub fn split(&mut self, text: &str, separator: &str) -> Vec<String> {
        if text.is_empty() {
            return Vec::new();
        }
        match separator {
            " " => text.split([' ', '\t', '\n']).filter(|f| !f.is_empty()).map(str::to_owned).collect(),
            "" => text.chars().map(String::from).collect(),
            one if one.chars().count() == 1 && one != "\\" => text.split(one).map(str::to_owned).collect(),
            pattern => {
                let Ok(regex) = self.regex(pattern) else { return vec![text.to_owned()] };
                split_by(text, &regex)
            }
        }
    }

    pub fn regex(&mut self, pattern: &str) -> Done<Rc<Regex>> {
        if let Some(regex) = self.regexes.get(pattern) {
            return Ok(regex.clone());
        }
        let regex = Regex::extended(pattern, false)
            .map_err(|e| Leave::Error(format!("regular expression compile failed ({e})\n{pattern}")))?;
        let regex = Rc::new(regex);
        if self.regexes.len() < 200 {
            self.regexes.insert(pattern.to_owned(), regex.clone());
        }
        Ok(regex)
    }

    fn tick(&mut self) -> Done<()> {
        self.steps += 1;
        meter::count(Work::Step, 1);
        let fits = meter::need(self.arrays.size() + self.out.len() as u64);
        if self.steps > STEP_LIMIT || !fits {
            Limit::Awk.report();
            Err(Leave::Error("the program takes too long".to_owned()))
        } else {
            Ok(())
        }
    }

    /// Runs all rules on the current record.
    pub fn rules(&mut self) -> Done<()> {
        let program = self.program.clone();
        for (i, rule) in program.rules.iter().enumerate() {
            let hit = match (&rule.from, &rule.to) {
                (None, _) => true,
                (Some(from), None) => self.truth(from)?,
                (Some(from), Some(to)) => {
                    let inside = self.ranges[i] || self.truth(from)?;
                    if inside {
                        self.ranges[i] = !self.truth(to)?;
                    }
                    inside
                }
            };
            if !hit {
                continue;
            }
            match &rule.body {
                Some(body) => self.block(body)?,
                None => {
                    let line = format!("{}{}", self.record, self.text_of("ORS"));
                    self.out.extend(line.bytes());
                }
            }
        }
        Ok(())
    }

    pub fn text_of(&self, name: &str) -> String {
        self.globals.get(name).map(Value::to_text).unwrap_or_default()
    }

    pub fn block(&mut self, block: &Block) -> Done<()> {
        for statement in block.iter() {
            self.statement(statement)?;
        }
        Ok(())
    }

    /// Runs the body of a loop. Returns true if it leaves the loop.
    fn turn(&mut self, body: &Block) -> Done<bool> {
        match self.block(body) {
            Ok(()) | Err(Leave::Continue) => Ok(false),
            Err(Leave::Break) => Ok(true),
            Err(other) => Err(other),
        }
    }

    fn statement(&mut self, statement: &Statement) -> Done<()> {
        self.tick()?;
        match statement {
            Statement::Expr(expr) => {
                self.eval(expr)?;
            }
            Statement::Print(values, target) => {
                let mut line = if values.is_empty() { self.record.clone() } else { String::new() };
                let separator = self.text_of("OFS");
                let format = self.text_of("OFMT");
                for (i, value) in values.iter().enumerate() {
                    if i > 0 {
                        line.push_str(&separator);
                    }
                    let value = self.eval(value)?;
                    match value {
                        Value::Number(number) => line.push_str(&number_text(number, &format)),
                        other => line.push_str(&other.to_text()),
                    }
                }
                line.push_str(&self.text_of("ORS"));
                self.put(lossless::encode(line), target)?;
            }
            Statement::Printf(values, target) => {
                let bytes = self.format(values)?;
                self.put(lossless::encode(bytes), target)?;
            }
            Statement::If(test, then, otherwise) => {
                if self.truth(test)? {
                    self.block(then)?;
                } else if let Some(otherwise) = otherwise {
                    self.block(otherwise)?;
                }
            }
            Statement::While(test, body) => {
                while self.truth(test)? {
                    self.tick()?;
                    if self.turn(body)? {
                        break;
                    }
                }
            }
            Statement::Do(body, test) => loop {
                self.tick()?;
                if self.turn(body)? || !self.truth(test)? {
                    break;
                }
            },
            Statement::For(init, test, step, body) => {
                if let Some(init) = init {
                    self.statement(init)?;
                }
                loop {
                    self.tick()?;
                    if let Some(test) = test
                        && !self.truth(test)?
                    {
                        break;
                    }
                    if self.turn(body)? {
                        break;
                    }
                    if let Some(step) = step {
                        self.statement(step)?;
                    }
                }
            }
            Statement::ForIn(key, array, body) => {
                let mut keys: Vec<String> =
                    self.array(array).into_iter().flat_map(|array| array.keys().cloned()).collect();
                // Numbers first and in order; awk does not specify an order.
                crate::order::sort_by(&mut keys, |a, b| match (a.parse::<f64>(), b.parse::<f64>()) {
                    (Ok(a), Ok(b)) => a.total_cmp(&b),
                    _ => a.cmp(b),
                });
                for value in keys {
                    self.set_variable(key, Value::input(&value));
                    if self.turn(body)? {
                        break;
                    }
                }
            }
            Statement::Block(block) => self.block(block)?,
            Statement::Next => return Err(Leave::Next),
            Statement::Exit(code) => {
                if let Some(code) = code {
                    self.code = self.eval(code)?.to_number() as i32 & 0xff;
                }
                return Err(Leave::Exit);
            }
            Statement::Break => return Err(Leave::Break),
            Statement::Continue => return Err(Leave::Continue),
            Statement::Return(value) => {
                let value = match value {
                    Some(value) => self.eval(value)?,
                    None => Value::Unset,
                };
                return Err(Leave::Return(value));
            }
            Statement::Delete(array, index) => match index {
                Some(index) => {
                    let key = self.key(index)?;
                    self.set_element(array, key, None);
                }
                None => self.replace_array(array, Array::new()),
            },
        }
        Ok(())
    }

    fn put(&mut self, bytes: Vec<u8>, target: &Option<(&'static str, Expr)>) -> Done<()> {
        let Some((operator, name)) = target else {
            self.out.extend(bytes);
            return Ok(());
        };
        let name = self.eval(name)?.to_text();
        if !self.outputs.contains(&name) {
            self.outputs.insert(name.clone());
        }
        let pending = self.redirected.entry((name, operator)).or_default();
        pending.extend(bytes);
        meter::need(pending.len() as u64);
        Ok(())
    }

    pub fn format(&mut self, values: &[Expr]) -> Done<Vec<u8>> {
        let mut texts = Vec::with_capacity(values.len());
        for value in values {
            texts.push(self.eval(value)?);
        }
        let Some((format, rest)) = texts.split_first() else { return Ok(Vec::new()) };
        let mut printer = Printer::default();
        let arguments = super::value::printf_arguments(&format.to_text(), rest);
        printer.run_once(format.to_text().as_bytes(), &arguments);
        Ok(printer.out)
    }

    pub fn truth(&mut self, expr: &Expr) -> Done<bool> {
        if let Expr::Regex(regex) = expr {
            return Ok(regex.is_match(&self.record));
        }
        Ok(self.eval(expr)?.is_true())
    }

    /// The name of an array outside of the running function, whose parameter it can be.
    fn array_name(&self, name: &str) -> String {
        let outer = self.frames.last().and_then(|frame| frame.arrays.get(name));
        outer.map_or_else(|| name.to_owned(), String::clone)
    }

    pub fn array(&self, name: &str) -> Option<&Array> {
        self.arrays.get(&self.array_name(name))
    }

    /// Sets an element of an array, or removes it.
    pub fn set_element(&mut self, array: &str, key: String, value: Option<Value>) {
        let name = self.array_name(array);
        self.arrays.set(&name, key, value);
    }

    pub fn replace_array(&mut self, name: &str, array: Array) {
        let name = self.array_name(name);
        self.arrays.replace(&name, array);
    }

    pub fn key(&mut self, index: &[Expr]) -> Done<String> {
        let mut key = String::new();
        for (i, part) in index.iter().enumerate() {
            if i > 0 {
                key.push_str(&self.text_of("SUBSEP"));
            }
            key.push_str(&self.eval(part)?.to_text());
        }
        Ok(key)
    }

    pub fn variable(&self, name: &str) -> Value {
        if let Some(value) = self.frames.last().and_then(|frame| frame.scalars.get(name)) {
            return value.clone();
        }
        self.globals.get(name).cloned().unwrap_or(Value::Unset)
    }

    pub fn set_variable(&mut self, name: &str, value: Value) {
        if let Some(local) = self.frames.last_mut().and_then(|frame| frame.scalars.get_mut(name)) {
            *local = value;
            return;
        }
        if name == "NF" {
            self.fields.resize((value.to_number().max(0.0) as usize).min(100_000), String::new());
            self.rebuild();
        }
        self.globals.insert(name.to_owned(), value);
    }

    fn rebuild(&mut self) {
        self.record = self.fields.join(&self.text_of("OFS"));
        self.globals.insert("NF".to_owned(), Value::Number(self.fields.len() as f64));
    }

    pub fn field(&self, index: f64) -> Value {
        // `max` returns 0 for NaN.
        if index.max(0.0) < 1.0 {
            return Value::input(&self.record);
        }
        self.fields.get(index as usize - 1).map_or(Value::Unset, |text| Value::input(text))
    }

    pub fn set_field(&mut self, index: f64, value: &Value) -> Done<()> {
        let text = value.to_text();
        if index.max(0.0) < 1.0 {
            self.set_record(&text);
            return Ok(());
        }
        let index = index as usize;
        if index > 100_000 {
            Limit::Awk.report();
            return Err(Leave::Error(format!("field {index} is too far")));
        }
        if index > self.fields.len() {
            self.fields.resize(index, String::new());
        }
        self.fields[index - 1] = text;
        self.rebuild();
        Ok(())
    }

    /// Calls a function of the program.
    pub fn call(&mut self, name: &str, arguments: &[Expr]) -> Done<Value> {
        let Some(function) = self.program.functions.get(name).cloned() else {
            return Err(Leave::Error(format!("function {name} never defined")));
        };
        if self.frames.len() >= CALL_LIMIT {
            return Err(Leave::Error("function call nesting too deep".to_owned()));
        }
        if arguments.len() > function.parameters.len() {
            return Err(Leave::Error(format!("too many arguments in call to {name}")));
        }
        let mut frame = Frame::default();
        let depth = self.frames.len();
        for (i, parameter) in function.parameters.iter().enumerate() {
            // A variable without a value can be an array. Its use in the function decides.
            let local_array = format!("{parameter}\0{depth}");
            match arguments.get(i) {
                Some(Expr::Variable(name)) => {
                    let value = self.variable(name);
                    if matches!(value, Value::Unset) {
                        frame.arrays.insert(parameter.clone(), self.array_name(name));
                    }
                    frame.scalars.insert(parameter.clone(), value);
                }
                Some(expr) => {
                    let value = self.eval(expr)?;
                    frame.scalars.insert(parameter.clone(), value);
                }
                None => {
                    self.arrays.replace(&local_array, Array::new());
                    frame.arrays.insert(parameter.clone(), local_array);
                    frame.scalars.insert(parameter.clone(), Value::Unset);
                }
            }
        }
        self.frames.push(frame);
        let done = self.block(&function.body);
        self.frames.pop();
        match done {
            Ok(()) => Ok(Value::Unset),
            Err(Leave::Return(value)) => Ok(value),
            Err(other) => Err(other),
        }
    }
}
