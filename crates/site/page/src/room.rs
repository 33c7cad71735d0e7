//! The sizes of the panes, which only change if you drag a separator, or open an editor or a pager.

use std::ops::RangeInclusive;
use std::{convert::Infallible, fmt, str::FromStr};

/// The shares that a separator can give a pane, in percent.
pub const SHARES: RangeInclusive<i32> = 15..=85;

/// What you are using.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Emphasis {
    #[default]
    Neither,
    /// The prompt, which then needs no introduction.
    Console,
    /// An editor or a pager, which has the whole height.
    Document,
}

/// The shares that you chose with the separators, in percent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Sizes {
    pub notes_width: Option<i32>,
    pub cluster_height: Option<i32>,
    /// That of the picture on `/etcd`, as a share of the window.
    pub etcd_height: Option<i32>,
}

impl FromStr for Sizes {
    type Err = Infallible;

    /// Reads the stored form, such as `40,` or `40,55,30`. An invalid share counts as not chosen.
    fn from_str(text: &str) -> Result<Self, Infallible> {
        let mut shares = text.split(',').map(|share| share.parse().ok().filter(|share| SHARES.contains(share)));
        let mut next = || shares.next().flatten();
        Ok(Self { notes_width: next(), cluster_height: next(), etcd_height: next() })
    }
}

impl fmt::Display for Sizes {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = |share: Option<i32>| share.map_or_else(String::new, |share| share.to_string());
        write!(formatter, "{},{},{}", text(self.notes_width), text(self.cluster_height), text(self.etcd_height))
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Event {
    Typed,
    /// An editor or a pager has appeared in the visible terminal, or is gone.
    Document(bool),
    /// You have asked for the picture.
    ClusterUsed,
    Resized(Sizes),
    /// Another page has opened.
    Navigated {
        /// Whether both pages are notes or labs, which leave an editor open.
        is_among_texts: bool,
    },
}

/// The distribution of the room.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Room {
    is_console_in_use: bool,
    has_document: bool,
    sizes: Sizes,
}

impl Room {
    #[must_use]
    pub fn after(mut self, event: Event) -> Self {
        match event {
            Event::Typed => self.is_console_in_use = true,
            Event::Document(is_open) => {
                self.has_document = is_open;
                self.is_console_in_use |= is_open;
            }
            Event::Resized(sizes) => self.sizes = sizes,
            Event::Navigated { is_among_texts: true } if self.has_document => {}
            Event::ClusterUsed | Event::Navigated { .. } => self.is_console_in_use = false,
        }
        self
    }

    pub fn emphasis(self) -> Emphasis {
        match (self.is_console_in_use, self.has_document) {
            (true, true) => Emphasis::Document,
            (true, false) => Emphasis::Console,
            (false, _) => Emphasis::Neither,
        }
    }

    pub fn sizes(self) -> Sizes {
        self.sizes
    }
}
