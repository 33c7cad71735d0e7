//! Full-screen programs: editors, pagers and `watch`. The crate `editor` handles keys and text; this module connects it
//! to files, streams and the terminal.

use super::input;
use crate::io::{Capture, Reader, Screen};
use crate::options::{self, Spec};
use crate::os::future::{Either, race};
use crate::os::process::{Process, Signal};
use crate::vfs::FsError;
use editor::{Manner, Nano, Pager, Painter, Picture, Start, Step, Vi, key};

/// The maximum output of a command that an editor runs.
const OUTPUT: usize = 16 << 20;

/// Gives an editor access to the machine's files.
struct Disk<'a>(&'a Process);

impl Disk<'_> {
    fn path(&self, name: &str) -> String {
        match name.strip_prefix("~/") {
            Some(rest) => format!("{}/{rest}", self.0.var("HOME").unwrap_or("/root")),
            None => self.0.path(name),
        }
    }
}

impl editor::Files for Disk<'_> {
    fn read(&self, name: &str) -> Result<Option<Vec<u8>>, String> {
        match self.0.fs().read(&self.path(name)) {
            Ok(content) => Ok(Some(content.to_vec())),
            Err(FsError::NotFound) => Ok(None),
            Err(why) => Err(why.to_string()),
        }
    }

    fn write(&self, name: &str, content: &[u8]) -> Result<(), String> {
        self.0.fs().write(&self.path(name), content).map_err(|why| why.to_string())
    }
}

/// A screen that is redrawn when the terminal reports its size, and for Ctrl-L.
pub(super) struct Canvas {
    pub screen: Screen,
    painter: Painter,
    /// What [`Canvas::report_document`] has reported last.
    is_modified: Option<bool>,
}

impl Canvas {
    pub fn of(process: &Process) -> Option<Self> {
        let screen = Screen::take(&process.stdin, &process.stdout)?;
        Some(Self { painter: Painter::default(), screen, is_modified: None })
    }

    /// Tells the terminal that it shows a document, and whether that has unsaved changes. The private mode 8450 travels
    /// through `ssh` and `kubectl exec` to the site's console, and other terminals ignore it. So does the
    /// program's name, for the hint on how to leave it.
    fn report_document(&mut self, program: &str, is_modified: bool) {
        if self.is_modified.is_none() {
            self.screen.draw(&format!("\x1b]8451;{program}\x07"));
        }
        if self.is_modified.replace(is_modified) != Some(is_modified) {
            self.screen.draw(if is_modified { "\x1b[?8450h" } else { "\x1b[?8450l" });
        }
    }

    pub fn show(&mut self, draw: impl FnOnce(usize, usize) -> Picture) {
        let size = self.screen.size();
        if self.screen.take_stale() {
            self.painter.forget();
            self.screen.draw("\x1b[m\x1b[2J");
        }
        let codes = self.painter.paint(&draw(size.0, size.1));
        self.screen.draw(&codes);
    }
}

/// Runs a command for an editor and returns its output. Ctrl-C ends it.
async fn command(process: &Process, screen: Option<&Screen>, command: String, input: String) -> String {
    let (writer, capture) = Capture::new(OUTPUT);
    let words = ["sh", "-c", &command].map(str::to_owned).to_vec();
    match process.spawn(words, process.env.clone(), Reader::bytes(input), writer.clone(), writer) {
        Err(why) => return format!("sh: {why}\n"),
        Ok(child) => match screen {
            None => drop(child.wait().await),
            Some(screen) => {
                let interrupted = async { while !screen.keys().await.contains('\x03') {} };
                if race(child.wait(), interrupted).await == Either::Second(()) {
                    child.kill_tree(Signal::Int);
                    child.wait().await;
                }
            }
        },
    }
    String::from_utf8_lossy(&capture.take()).into_owned()
}

/// Runs the step that `vi` returns after a key or a line. Returns the exit code if the editor ends.
async fn follow(process: &Process, screen: Option<&Screen>, vi: &mut Vi, mut step: Step) -> Option<i32> {
    loop {
        match step {
            Step::More => break,
            Step::Quit(code) => return Some(code.max(vi.code())),
            Step::Run { command: line, input } => {
                let output = command(process, screen, line, input).await;
                vi.ran(&output);
                step = Step::More;
            }
        }
    }
    let output = vi.take_output();
    if !output.is_empty() {
        process.print(output).await;
    }
    None
}

pub(super) async fn vi(process: Process) -> i32 {
    let start = match Start::of(options::name(&process), &process.args[1..]) {
        Ok(start) => start,
        Err(words) => {
            let words = format!("VIM - Vi IMproved 9.0\n{words}\nMore info with: \"vim -h\"\n");
            process.eprint(words);
            return 1;
        }
    };
    let text = match start.from_input {
        true => process.stdin.read_to_end(OUTPUT).await.unwrap_or_default(),
        false => Vec::new(),
    };
    let (silent, text) = (start.silent, String::from_utf8_lossy(&text).into_owned());
    let disk = Disk(&process);
    let mut canvas = if silent { None } else { Canvas::of(&process) };
    let (mut vi, step) = start.open(&text, &disk);
    if let Some(code) = follow(&process, canvas.as_ref().map(|canvas| &canvas.screen), &mut vi, step).await {
        process.print(vi.take_output()).await;
        return code;
    }
    let Some(canvas) = &mut canvas else {
        if !silent {
            process.eprint("Vim: Warning: Output is not to a terminal\nVim: Warning: Input is not from a terminal\n");
        }
        while let Ok(Some(line)) = process.stdin.read_line(input::LINE_LIMIT).await {
            let line = String::from_utf8_lossy(&line).into_owned();
            let steps: Vec<char> = if silent { vec!['\n'] } else { key::decode(&line) };
            for key in steps {
                let step = match silent {
                    true => vi.script_line(line.strip_suffix('\n').unwrap_or(&line), &disk),
                    false => vi.key(key, &disk),
                };
                if let Some(code) = follow(&process, None, &mut vi, step).await {
                    process.print(vi.take_output()).await;
                    return code;
                }
            }
        }
        if !silent {
            process.eprint("Vim: Error reading input, exiting...\nVim: Finished.\n");
        }
        return if silent { vi.code() } else { 1 };
    };
    loop {
        canvas.report_document("vi", vi.is_modified());
        canvas.show(|rows, columns| vi.draw(rows, columns));
        for key in key::decode(&canvas.screen.keys().await) {
            let step = vi.key(key, &disk);
            if let Some(code) = follow(&process, Some(&canvas.screen), &mut vi, step).await {
                return code;
            }
        }
    }
}

pub(super) async fn nano(process: Process) -> i32 {
    let operands = options::lenient(&process, &Spec::new("").inert("-w --nowrap")).operands;
    let words = operands.iter();
    let line = words.clone().rev().find_map(|word| word.strip_prefix('+')?.split(',').next()?.parse().ok());
    let name = words.clone().find(|word| !word.starts_with(['-', '+'])).map_or("", String::as_str);
    if process.fs().is_dir(&process.path(name)) && !name.is_empty() {
        process.eprint(format!("\"{name}\" is a directory\n"));
        return 1;
    }
    let Some(mut canvas) = Canvas::of(&process) else {
        process.eprint("Standard output is not a terminal\n");
        return 1;
    };
    let disk = Disk(&process);
    let manner = if canvas.screen.has_indenting_nano() { Manner::Indenting } else { Manner::Gnu };
    let mut nano = Nano::open(name, line.unwrap_or(1), manner, &disk);
    loop {
        canvas.report_document("nano", nano.is_modified());
        canvas.show(|rows, columns| nano.draw(rows, columns));
        for key in key::decode(&canvas.screen.keys().await) {
            if let Step::Quit(code) = nano.key(key, &disk) {
                return code;
            }
        }
    }
}

/// `less` and `more`. Without a terminal they are `cat`.
pub(super) async fn page(process: Process) -> i32 {
    let name = options::name(&process).to_owned();
    const OPTIONS: Spec = Spec::new(
        "-N --LINE-NUMBERS, -S --chop-long-lines, -i --ignore-case, -I --IGNORE-CASE, -F --quit-if-one-screen",
    );
    let options = options::lenient(&process, &OPTIONS);
    let letters: String = "NSiIF".chars().filter(|letter| options.has(*letter)).collect();
    let (mut begin, mut operands, mut code) = (None, Vec::new(), 0);
    for word in options.operands {
        match word.strip_prefix('+') {
            Some(command) => begin = Some(command.to_owned()),
            None => operands.push(word),
        }
    }
    if operands.is_empty() && process.stdin_is_terminal() {
        process.eprint(match name.as_str() {
            "more" => "more: bad usage\nTry 'more --help' for more information.\n",
            _ => "Missing filename (\"less --help\" for help)\n",
        });
        return 1;
    }
    let mut readers = Vec::new();
    for operand in input::or_stdin(&operands) {
        match input::open(&process, &operand) {
            Some(reader) => readers.push(reader),
            None => code = 1,
        }
    }
    if !process.stdout_is_terminal() {
        for reader in readers {
            while let Ok(part) = reader.read_chunk().await
                && !part.is_empty()
            {
                process.print(part).await;
            }
        }
        return code;
    }
    let is_more = name == "more";
    let mut pager = Pager::new(operands.first().map_or("", String::as_str), &letters, is_more);
    let mut readers = readers.into_iter().peekable();
    if readers.peek().is_none() {
        return 1;
    }
    let Some(mut canvas) = Canvas::of(&process) else { return 1 };
    // With `more` or `-F`, text that fits on the screen is printed without paging.
    let (mut first, fits_out) = (Vec::new(), is_more || letters.contains('F'));
    let (rows, _) = canvas.screen.size();
    let mut begun = false;
    loop {
        let Some(reader) = readers.peek().cloned() else {
            pager.end();
            if fits_out && !begun && first.iter().filter(|byte| **byte == b'\n').count() < rows {
                drop(canvas);
                process.print(first).await;
                return code;
            }
            begun = true;
            if let Some(begin) = begin.take() {
                pager.begin(&begin);
            }
            canvas.report_document("less", false);
            canvas.show(|rows, columns| pager.draw(rows, columns));
            if !press(&mut pager, &canvas.screen.keys().await) {
                return code;
            }
            continue;
        };
        let more = async {
            match pager.wants_more() {
                true => reader.read_chunk().await,
                false => std::future::pending().await,
            }
        };
        match race(canvas.screen.keys(), more).await {
            Either::First(keys) => {
                begun = true;
                if !press(&mut pager, &keys) {
                    return code;
                }
            }
            Either::Second(Ok(part)) if !part.is_empty() => {
                pager.add(&String::from_utf8_lossy(&part));
                if !begun {
                    first.extend_from_slice(&part);
                    begun = !fits_out || first.iter().filter(|byte| **byte == b'\n').count() >= rows;
                }
            }
            Either::Second(_) => drop(readers.next()),
        }
        if begun {
            canvas.report_document("less", false);
            canvas.show(|rows, columns| pager.draw(rows, columns));
        }
    }
}

fn press(pager: &mut Pager, keys: &str) -> bool {
    key::decode(keys).into_iter().all(|key| pager.key(key))
}
