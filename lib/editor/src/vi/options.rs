//! `:set`, for the options that have an effect here.

use super::{Done, Vi};

/// The supported options. Vim's other options are accepted silently.
#[derive(Clone, Debug)]
pub struct Options {
    pub number: bool,
    pub relative: bool,
    pub expand_tab: bool,
    pub shift_width: usize,
    pub tab_stop: usize,
    pub soft_tab_stop: usize,
    pub auto_indent: bool,
    pub paste: bool,
    pub ignore_case: bool,
    pub smart_case: bool,
    pub highlight: bool,
    pub wrap: bool,
    pub list: bool,
    pub wrap_scan: bool,
    /// The indent rules of Vim's file type for YAML.
    pub yaml: bool,
    pub syntax: bool,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            number: false,
            relative: false,
            expand_tab: false,
            shift_width: 8,
            tab_stop: 8,
            soft_tab_stop: 0,
            auto_indent: false,
            paste: false,
            ignore_case: false,
            smart_case: false,
            highlight: false,
            wrap: true,
            list: false,
            wrap_scan: true,
            yaml: false,
            syntax: false,
        }
    }
}

enum Value<'a> {
    Switch(&'a mut bool),
    Number(&'a mut usize),
}

/// Options without an effect here, by their long and short names.
const IDLE: &str = " autoread ar background bg backspace bs backup bk belloff bo clipboard cb compatible cp cursorcolumn \
    cuc cursorline cul encoding enc fileencoding fenc fileformat ff filetype ft foldenable fen foldmethod fdm hidden hid \
    history hi incsearch is laststatus ls lazyredraw lz linebreak lbr listchars lcs modeline ml mouse nrformats nf ruler ru \
    scrolloff so shiftround sr showbreak sbr showcmd sc showmatch sm showmode smd smartindent si smarttab sta spell \
    splitbelow sb splitright spr swapfile swf synmaxcol smc termguicolors tgc textwidth tw title ttimeout ttimeoutlen ttm \
    ttyfast tf undofile udf undolevels ul updatetime ut virtualedit ve visualbell vb wildmenu wmnu wildmode wim \
    writebackup wb cindent cin copyindent ci preserveindent pi ";

impl Options {
    fn find(&mut self, name: &str) -> Option<Value<'_>> {
        use Value::{Number, Switch};
        Some(match name {
            "number" | "nu" => Switch(&mut self.number),
            "relativenumber" | "rnu" => Switch(&mut self.relative),
            "expandtab" | "et" => Switch(&mut self.expand_tab),
            "autoindent" | "ai" => Switch(&mut self.auto_indent),
            "paste" => Switch(&mut self.paste),
            "ignorecase" | "ic" => Switch(&mut self.ignore_case),
            "smartcase" | "scs" => Switch(&mut self.smart_case),
            "hlsearch" | "hls" => Switch(&mut self.highlight),
            "wrapscan" | "ws" => Switch(&mut self.wrap_scan),
            "wrap" => Switch(&mut self.wrap),
            "list" => Switch(&mut self.list),
            "shiftwidth" | "sw" => Number(&mut self.shift_width),
            "tabstop" | "ts" => Number(&mut self.tab_stop),
            "softtabstop" | "sts" => Number(&mut self.soft_tab_stop),
            _ => return None,
        })
    }

    /// The number of columns in one step of indent.
    pub fn shift(&self) -> usize {
        if self.shift_width == 0 { self.tab_stop } else { self.shift_width }
    }

    /// An indent with this number of columns.
    pub fn blanks(&self, columns: usize) -> String {
        if self.expand_tab {
            return " ".repeat(columns);
        }
        "\t".repeat(columns / self.tab_stop) + &" ".repeat(columns % self.tab_stop)
    }

    /// The width of a text at the beginning of a line.
    pub fn columns(&self, text: &str) -> usize {
        text.chars().fold(0, |at, c| match c {
            '\t' => at + self.tab_stop - at % self.tab_stop,
            c => at + crate::picture::width(c),
        })
    }
}

impl Vi {
    pub(super) fn set(&mut self, words: &str) -> Done {
        let words = words.trim();
        if words.is_empty() || words == "all" {
            let text = format!("--- Options ---\n{}", self.settings());
            self.show(text);
        }
        words.split_whitespace().filter(|_| words != "all").try_for_each(|word| self.set_one(word))
    }

    fn settings(&mut self) -> String {
        let names =
            ["autoindent", "expandtab", "hlsearch", "ignorecase", "number", "paste", "shiftwidth", "softtabstop"];
        let names = names.into_iter().chain(["tabstop", "wrap"]);
        names.map(|name| self.setting(name).unwrap_or_default() + "\n").collect()
    }

    fn setting(&mut self, name: &str) -> Option<String> {
        Some(match self.options.find(name)? {
            Value::Switch(value) => format!("{}{name}", if *value { "  " } else { "no" }),
            Value::Number(value) => format!("  {name}={value}"),
        })
    }

    fn set_one(&mut self, word: &str) -> Done {
        let end = word.find(|c: char| !c.is_ascii_alphabetic()).unwrap_or(word.len());
        let (name, rest) = word.split_at(end);
        let known = |name: &str| IDLE.contains(&format!(" {name} "));
        let (bare, on) = match (name.strip_prefix("no"), name.strip_prefix("inv")) {
            _ if self.options.find(name).is_some() || known(name) => (name, Some(true)),
            (Some(bare), _) => (bare, Some(false)),
            (_, Some(bare)) => (bare, None),
            _ => (name, Some(true)),
        };
        let unknown = || format!("E518: Unknown option: {word}");
        if rest == "?" {
            let Some(text) = self.setting(bare) else { return Err(self.complain(unknown())) };
            self.show(text + "\n");
            return Ok(());
        }
        match self.options.find(bare) {
            Some(Value::Switch(_)) if rest.starts_with('=') => {
                return Err(self.complain(format!("E474: Invalid argument: {word}")));
            }
            Some(Value::Switch(value)) => *value = if rest == "!" { !*value } else { on.unwrap_or(!*value) },
            Some(Value::Number(value)) => match rest.trim_start_matches([':', '=', '+', '-', '^']).parse() {
                // A tab width of zero would cause an endless loop.
                Ok(number) if number <= 1_000 && (number > 0 || !matches!(bare, "tabstop" | "ts")) => *value = number,
                _ if rest.is_empty() => {
                    let text = self.setting(bare).unwrap_or_default() + "\n";
                    self.show(text);
                }
                _ => return Err(self.complain(format!("E521: Number required after =: {word}"))),
            },
            None if known(bare) => {}
            None => return Err(self.complain(unknown())),
        }
        Ok(())
    }
}
