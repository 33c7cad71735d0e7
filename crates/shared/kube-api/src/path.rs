//! The path of a field in an object, as messages show it.

use std::fmt;

/// A path. It is only formatted for messages, because most values are valid.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Path<'a> {
    Top,
    Field(&'a Path<'a>, &'a str),
    Item(&'a Path<'a>, usize),
    /// An entry of a map.
    Key(&'a Path<'a>, &'a str),
}

impl Path<'_> {
    /// The path of the object or list that contains this value.
    pub(crate) fn outer(&self) -> Self {
        match self {
            Self::Top => Self::Top,
            Self::Field(outer, _) | Self::Item(outer, _) | Self::Key(outer, _) => **outer,
        }
    }

    /// The path without positions and keys, as Go's decoder shows it.
    pub(crate) fn fields(&self) -> String {
        match self {
            Self::Top => String::new(),
            Self::Field(Self::Top, name) => (*name).to_owned(),
            Self::Field(outer, name) => format!("{}.{name}", outer.fields()),
            Self::Item(outer, _) | Self::Key(outer, _) => outer.fields(),
        }
    }
}

impl fmt::Display for Path<'_> {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Self::Top => Ok(()),
            Self::Field(Self::Top, name) => f.write_str(name),
            Self::Field(outer, name) | Self::Key(outer, name) => write!(f, "{outer}.{name}"),
            Self::Item(outer, at) => write!(f, "{outer}[{at}]"),
        }
    }
}
