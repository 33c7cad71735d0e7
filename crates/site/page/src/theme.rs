//! The colors of the site.

use std::fmt;
use std::str::FromStr;

/// A choice of colors. Its text is stored, and is part of the addresses and messages of embedded pages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Theme {
    /// That of the visitor's system.
    Auto,
    Light,
    Dark,
}

impl Theme {
    /// The theme that looks different from this one.
    pub fn opposite(self, is_system_dark: bool) -> Self {
        match self {
            Self::Dark => Self::Light,
            Self::Auto if is_system_dark => Self::Light,
            Self::Auto | Self::Light => Self::Dark,
        }
    }
}

impl fmt::Display for Theme {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::Auto => "auto",
            Self::Light => "light",
            Self::Dark => "dark",
        })
    }
}

/// The text names no theme.
#[derive(Debug, PartialEq, Eq)]
pub struct UnknownTheme;

impl FromStr for Theme {
    type Err = UnknownTheme;

    fn from_str(text: &str) -> Result<Self, UnknownTheme> {
        [Self::Auto, Self::Light, Self::Dark].into_iter().find(|theme| theme.to_string() == text).ok_or(UnknownTheme)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_stored_words_name_a_theme() {
        assert_eq!(["light", "dark", "Dark"].map(str::parse), [Ok(Theme::Light), Ok(Theme::Dark), Err(UnknownTheme)]);
    }

    #[test]
    fn only_the_opposite_of_auto_depends_on_the_system() {
        assert_eq!([false, true].map(|is_dark| Theme::Auto.opposite(is_dark)), [Theme::Dark, Theme::Light]);
        assert_eq!([false, true].map(|is_dark| Theme::Light.opposite(is_dark)), [Theme::Dark; 2]);
    }
}
