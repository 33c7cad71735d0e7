//! Tells text from shortcuts, on any keyboard layout.

/// The fields of a browser's `KeyboardEvent`.
#[derive(Clone, Debug, Default)]
pub struct KeyEvent {
    /// The character in the user's layout, or a name such as `Enter`.
    pub key: String,
    /// The position of the key, by its name on a US keyboard: `KeyC`.
    pub code: String,
    pub ctrl: bool,
    pub alt: bool,
    pub shift: bool,
    /// Command, or the Windows key.
    pub command: bool,
    pub alt_graph: bool,
    /// Whether an input method uses the key.
    pub is_composing: bool,
    /// Whether Alt is Apple's Option key, which types characters.
    pub is_apple: bool,
}

/// A key with its modifiers, as a terminal understands it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Chord<'a> {
    Text(char),
    /// Ctrl and an ASCII character, in lower case. Ctrl-Alt stands for Ctrl, because browsers keep Ctrl-W, -N and -T.
    Control(char),
    /// Alt and an ASCII character.
    Meta(char),
    /// Option and a key that types a rare symbol, such as `∫` for `b`. It may stand for [`Self::Meta`].
    Symbol {
        symbol: char,
        key: char,
    },
    /// A key without a character.
    Named(&'a str),
    /// Ctrl-Shift-C.
    Copy,
    /// A key of the browser, the system or an input method.
    Foreign,
}

impl KeyEvent {
    /// A key without modifiers.
    pub fn plain(key: &str) -> Self {
        Self { key: key.to_owned(), ..Self::default() }
    }

    pub fn chord(&self) -> Chord<'_> {
        if self.is_composing || self.command {
            return Chord::Foreign;
        }

        let Some(typed) = self.character() else {
            return match self.key.as_str() {
                // Option-N is a dead key even while Ctrl is down.
                "Dead" if self.ctrl && self.is_apple => self.us_key().map_or(Chord::Foreign, Chord::Control),
                "Dead" | "Process" | "Unidentified" | "Shift" | "Control" | "Alt" | "AltGraph" | "Meta" => {
                    Chord::Foreign
                }
                "Insert" if self.ctrl || self.shift => Chord::Foreign,
                name => Chord::Named(name),
            };
        };

        // Windows takes Ctrl-Alt for AltGr. Firefox on a Mac reports AltGr for Option.
        let is_letter = typed.is_ascii_alphabetic() || is_non_latin(typed);
        let is_alt_graph = !self.is_apple && (self.alt_graph || self.ctrl && self.alt && !is_letter);
        if is_alt_graph || !self.ctrl && !self.alt {
            return Chord::Text(typed);
        }

        if self.ctrl {
            return match self.shortcut_key().map(|key| key.to_ascii_lowercase()) {
                Some('c') if self.shift => Chord::Copy,
                Some('a'..='z') if self.shift => Chord::Foreign,
                key => key.map_or(Chord::Foreign, Chord::Control),
            };
        }

        // A browser may hide its platform, but only Option puts these characters on the digits.
        let is_option = self.is_apple || self.code.starts_with("Digit") && "[]{}|\\".contains(typed);
        let is_common = matches!(typed, ' '..='~' | 'À'..='ſ' | '€' | '£');
        match self.shortcut_key() {
            Some(key) if !is_option => Chord::Meta(key),
            Some(key) if !is_common => Chord::Symbol { symbol: typed, key },
            _ => Chord::Text(typed),
        }
    }

    /// Whether the browser pastes for this key.
    pub fn is_paste(&self) -> bool {
        (self.ctrl || self.command) && matches!(self.shortcut_key(), Some('v' | 'V'))
            || self.shift && self.key == "Insert"
    }

    fn character(&self) -> Option<char> {
        self.key.parse().ok()
    }

    /// The ASCII character by which a shortcut names this key.
    pub fn shortcut_key(&self) -> Option<char> {
        Some(self.character()?).filter(char::is_ascii).or_else(|| self.us_key())
    }

    fn us_key(&self) -> Option<char> {
        Some(match (self.code.as_str(), self.shift) {
            ("Period", false) => '.',
            ("Period", true) => '>',
            ("Comma", true) => '<',
            ("BracketLeft", false) => '[',
            ("BracketRight", false) => ']',
            (code, _) => code.strip_prefix("Key")?.parse::<char>().ok()?.to_ascii_lowercase(),
        })
    }
}

/// The scripts from Greek to Mongolian. Those of East Asia are typed with input methods.
fn is_non_latin(character: char) -> bool {
    ('\u{370}'..='\u{18af}').contains(&character)
}
