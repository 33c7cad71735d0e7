//! The line discipline of a container's terminal. A real client passes on single keys and expects their echo, but
//! simulated programs read whole lines, unless they use the full screen.

/// The sequences by which a program enters and leaves the full screen.
const ENTER: &[u8] = b"\x1b[?1049h";
const LEAVE: &[u8] = b"\x1b[?1049l";
/// The longest line, as in Linux.
const LINE_MAX: usize = 4095;

/// The state of a terminal.
#[derive(Default)]
pub struct Terminal {
    line: Vec<u8>,
    is_raw: bool,
    /// Rows and columns, once the client has reported them.
    size: Option<(u64, u64)>,
}

/// The effects of keys or output.
#[derive(Debug, Default, PartialEq)]
pub struct Typed {
    /// For the client's screen.
    pub shown: Vec<u8>,
    /// For the program.
    pub input: Vec<Vec<u8>>,
    /// Ctrl-D.
    pub has_ended: bool,
    /// Ctrl-C.
    pub is_interrupted: bool,
}

impl Terminal {
    /// Handles keys.
    pub fn press(&mut self, keys: &[u8]) -> Typed {
        let mut typed = Typed::default();
        if self.is_raw {
            typed.input.push(keys.to_vec());
            return typed;
        }
        for &key in keys {
            match key {
                b'\r' | b'\n' => self.enter(b"", &mut typed),
                0x03 if self.line.is_empty() => typed.is_interrupted = true,
                0x03 => {
                    self.line.clear();
                    self.enter(b"^C", &mut typed);
                }
                0x04 => typed.has_ended |= self.line.is_empty(),
                0x08 | 0x7f => self.erase(&mut typed),
                0x15 => (0..self.line.len()).for_each(|_| self.erase(&mut typed)),
                b' '.. | b'\t' if self.line.len() < LINE_MAX => {
                    self.line.push(key);
                    typed.shown.push(key);
                }
                _ => {}
            }
        }
        typed
    }

    fn enter(&mut self, echo: &[u8], typed: &mut Typed) {
        typed.shown.extend([echo, b"\r\n"].concat());
        self.line.push(b'\n');
        typed.input.push(std::mem::take(&mut self.line));
    }

    /// Removes the last character, with all its bytes.
    fn erase(&mut self, typed: &mut Typed) {
        if let Some(start) = self.line.iter().rposition(|byte| byte & 0xc0 != 0x80) {
            self.line.truncate(start);
            typed.shown.extend(b"\x08 \x08");
        }
    }

    /// Handles the output of the program.
    pub fn show(&mut self, output: &[u8]) -> Typed {
        let last = |sequence: &[u8]| output.windows(sequence.len()).rposition(|window| window == sequence);
        let (entered, left) = (last(ENTER), last(LEAVE));
        if entered != left {
            self.is_raw = entered > left;
        }
        let mut typed = if entered > left { self.report() } else { Typed::default() };
        for &byte in output {
            typed.shown.extend((byte == b'\n').then_some(b'\r').into_iter().chain([byte]));
        }
        typed
    }

    /// Handles a message with the size of the client's terminal.
    pub fn resize(&mut self, message: &[u8]) -> Typed {
        let size = json::from_slice(message).unwrap_or_default();
        self.size = size["Height"].as_u64().zip(size["Width"].as_u64());
        self.report()
    }

    /// Tells a full-screen program the size, as terminals do in mode 2048.
    fn report(&self) -> Typed {
        let report = |(rows, columns)| format!("\x1b[48;{rows};{columns};0;0t").into_bytes();
        Typed { input: self.size.filter(|_| self.is_raw).map(report).into_iter().collect(), ..Typed::default() }
    }
}

#[test]
fn lines_are_edited_and_a_full_screen_gets_single_keys() {
    let mut terminal = Terminal::default();
    let typed = terminal.press("lä\x7fs\r".as_bytes());
    assert_eq!((typed.shown, typed.input), ("lä\x08 \x08s\r\n".into(), vec![b"ls\n".to_vec()]));
    assert_eq!(terminal.resize(br#"{"Width":80,"Height":24}"#), Typed::default());
    assert_eq!(terminal.show(ENTER).input, [b"\x1b[48;24;80;0;0t"]);
    assert_eq!(terminal.press(b"\x03").input, [b"\x03"]);
    assert_eq!(terminal.show(b"\x1b[?1049l$\n").shown, b"\x1b[?1049l$\r\n");
    assert!(terminal.press(b"\x04").has_ended);
}
