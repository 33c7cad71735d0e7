//! The declaration of a tool's options.

/// The options of a tool.
///
/// Each list has the form `-a --all, -n --lines N, -L [CHAIN]`: commas separate the options, and a word without a dash
/// stands for a value. An option takes a value in brackets only if the next word is not an option.
#[derive(Clone, Copy, Debug)]
pub struct Spec {
    read: &'static str,
    inert: &'static str,
    unsupported: &'static str,
    pub(crate) style: Style,
    /// All words after this many operands are operands.
    pub(crate) operands: usize,
}

/// The library whose rules and messages a tool has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Style {
    /// `getopt_long`: the start of a long option stands for it.
    Gnu,
    /// Go's pflag: no abbreviations, `-o=json`, and `--switch=false`.
    Pflag,
    /// Go's `flag`, and OpenSSL: like pflag, but one dash is the same as two.
    OneDash,
}

/// What a tool does with an option.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Support {
    /// It reads the option.
    Read,
    /// It accepts the option, and gives the right result without reading it.
    Inert,
    /// It accepts the option, but does not do what the option asks for.
    Unsupported,
}

/// A declared option.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Opt {
    /// As declared: `-n --lines N`.
    pub text: &'static str,
    pub support: Support,
}

impl Spec {
    /// A tool in the style of GNU that reads these options. They can follow operands.
    pub const fn new(read: &'static str) -> Self {
        Self { read, inert: "", unsupported: "", style: Style::Gnu, operands: usize::MAX }
    }

    /// Sets the options with [`Support::Inert`].
    pub const fn inert(self, inert: &'static str) -> Self {
        Self { inert, ..self }
    }

    /// Sets the options with [`Support::Unsupported`].
    pub const fn unsupported(self, unsupported: &'static str) -> Self {
        Self { unsupported, ..self }
    }

    pub const fn style(self, style: Style) -> Self {
        Self { style, ..self }
    }

    /// Ends the options at the first operand, as for a tool that runs another one.
    pub const fn until_operand(self) -> Self {
        Self { operands: 1, ..self }
    }

    /// All options, those that the tool reads first.
    pub fn options(&self) -> impl Iterator<Item = Opt> + use<> {
        let lists =
            [(self.read, Support::Read), (self.inert, Support::Inert), (self.unsupported, Support::Unsupported)];
        lists.into_iter().flat_map(|(list, support)| {
            list.split(',').map(str::trim).filter(|text| !text.is_empty()).map(move |text| Opt { text, support })
        })
    }

    /// The option with this name, such as `-n` or `--lines`.
    pub fn find(&self, name: &str) -> Option<Opt> {
        self.options().find(|option| option.names().any(|own| own == name))
    }
}

impl Opt {
    /// Its names, with their dashes.
    pub fn names(&self) -> impl Iterator<Item = &'static str> + use<> {
        self.text.split(' ').filter(|word| word.starts_with('-'))
    }

    /// Whether it takes a value, at least an optional one.
    pub fn has_value(&self) -> bool {
        self.text.rsplit(' ').next().is_some_and(|last| !last.starts_with('-'))
    }

    pub(crate) fn is_value_optional(&self) -> bool {
        self.text.ends_with(']')
    }
}
