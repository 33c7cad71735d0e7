//! Reads the types in `facts.txt` and `go.txt`. The build script of `kube-types` and tidy include this file, so it
//! uses only the standard library.

/// Types by name: `Deployment`, or `events.Event` if several groups have a type of that name.
#[derive(Debug)]
pub struct Types(Vec<(Name<'static>, Type)>);

/// A name after a number that differs for most names, so that a search compares few texts.
type Name<'a> = (u64, &'a str);

fn searchable(name: &str) -> Name<'_> {
    let word = |bytes: Option<&[u8; 4]>| u64::from(bytes.map_or(0, |bytes| u32::from_le_bytes(*bytes)));
    ((word(name.as_bytes().first_chunk()) << 32 | word(name.as_bytes().last_chunk())) ^ name.len() as u64, name)
}

/// A type with fields.
#[derive(Debug)]
pub struct Type {
    /// Whether server-side apply sets it as a whole.
    pub(super) is_atomic: bool,
    pub fields: Vec<Field>,
}

/// A field: its entry in the table, and where the name and the type end in it.
#[derive(Debug)]
pub struct Field {
    word: &'static str,
    name: u8,
    kind: u8,
    /// The last byte of the name. Together with the length, it differs for most fields of a type.
    last: Option<u8>,
    /// Its entry in `go.txt`: a mark, and the name of its type in Go.
    go: &'static str,
}

impl Types {
    pub(super) fn read(table: &'static str) -> Self {
        let line = |line: &'static str| {
            let mut words = line.split(' ');
            let name = words.next().unwrap_or_default();
            let is_atomic = name.ends_with('*');
            let name = name.trim_end_matches('*');
            (searchable(name), Type { is_atomic, fields: words.filter_map(Field::read).collect() })
        };
        let mut types: Vec<_> = table.lines().filter(|line| !line.starts_with(['#', '/'])).map(line).collect();
        types.sort_unstable_by_key(|(name, _)| *name);
        Self(types)
    }

    /// Adds what only the Go types say about the fields.
    pub(super) fn with_go(mut self, table: &'static str) -> Self {
        for (name, mut rest) in table.lines().filter_map(|line| line.split_once(' ')) {
            let Ok(at) = self.0.binary_search_by_key(&searchable(name), |(name, _)| *name) else { continue };
            for field in &mut self.0[at].1.fields {
                let end = rest.get(1..).and_then(|after| after.find(['*', '-', '!'])).map_or(rest.len(), |at| at + 1);
                (field.go, rest) = rest.split_at(end);
            }
        }
        self
    }

    /// All types with their names.
    pub fn iter(&self) -> impl Iterator<Item = (&'static str, &Type)> {
        self.0.iter().map(|((_, name), known)| (*name, known))
    }

    pub fn get(&self, name: &str) -> Option<&Type> {
        self.find(name).map(|(_, known)| known)
    }

    fn find(&self, name: &str) -> Option<&(Name<'static>, Type)> {
        let (number, _) = searchable(name);
        let first = self.0.partition_point(|((known, _), _)| *known < number);
        self.0[first..].iter().take_while(|((known, _), _)| *known == number).find(|((_, known), _)| *known == name)
    }

    /// The name of the type of a built-in kind.
    pub fn name_of(&self, group: &str, kind: &str) -> Option<&'static str> {
        let short = &group[..group.bytes().position(|byte| byte == b'.').unwrap_or(group.len())];
        let own = if group.is_empty() { None } else { self.find(&[short, ".", kind].concat()) };
        own.or_else(|| self.find(kind)).map(|((_, name), _)| *name)
    }
}

impl Type {
    pub fn field(&self, name: &str) -> Option<&Field> {
        let ends = (name.len(), name.as_bytes().last().copied());
        self.fields.iter().find(|field| (field.name.into(), field.last) == ends && field.name() == name)
    }
}

impl Field {
    fn read(word: &'static str) -> Option<Self> {
        let name = word.find([':', '!'])?;
        let kind = word[name..].find(['~', '@', '^', '*', '+', '=']).map_or(word.len(), |at| name + at);
        let last = word.as_bytes()[..name].last().copied();
        Some(Self { word, name: u8::try_from(name).ok()?, kind: u8::try_from(kind).ok()?, last, go: "-" })
    }

    pub fn name(&self) -> &'static str {
        &self.word[..self.name.into()]
    }

    /// The type in the notation of the table: `s`, `[Container`, `{q`.
    pub fn kind(&self) -> &'static str {
        &self.word[usize::from(self.name) + 1..self.kind.into()]
    }

    pub fn is_required(&self) -> bool {
        self.word.as_bytes()[usize::from(self.name)] == b'!'
    }

    /// Whether Go tells an empty value from a missing one.
    pub(crate) fn is_pointer(&self) -> bool {
        self.go.starts_with('*')
    }

    /// Whether Go leaves out an empty value (`omitempty`).
    pub(crate) fn omits_empty(&self) -> bool {
        self.go.starts_with('-')
    }

    /// Go's name for the type of the field or its items; empty if [`Self::kind`] implies it.
    pub(crate) fn go_name(&self) -> &'static str {
        self.go.get(1..).unwrap_or_default()
    }

    /// The allowed values; `None` if any value is allowed.
    pub fn values(&self) -> Option<impl Iterator<Item = &'static str> + use<>> {
        self.word[self.kind.into()..].split_once('=').map(|(_, values)| values.split('|'))
    }

    pub(super) fn marks(&self) -> &'static str {
        self.word[self.kind.into()..].split('=').next().unwrap_or_default()
    }

    /// The text after a mark, up to the next mark.
    pub(super) fn mark(&self, mark: char) -> Option<&'static str> {
        let (_, after) = self.marks().split_once(mark)?;
        after.split(['@', '^', '*', '+']).next()
    }
}
