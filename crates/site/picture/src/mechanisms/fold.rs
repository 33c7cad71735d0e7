//! What a drawing gives up to fit the height of its pane.

#[derive(Clone, Copy)]
pub struct Fold {
    /// Whether texts share their lines, and bars are thin.
    pub is_tight: bool,
    /// Whether it leaves out all but names and states.
    pub is_brief: bool,
    /// The most entries of a list.
    pub most: usize,
}

impl Fold {
    pub const NONE: Self = Self { is_tight: false, is_brief: false, most: usize::MAX };
    pub const TIGHT: Self = Self { is_tight: true, ..Self::NONE };

    /// Those that leave something out, each more than the one before it.
    pub fn lossy() -> [Self; 6] {
        [usize::MAX, 6, 4, 3, 2, 1].map(|most| Self { is_tight: true, is_brief: true, most })
    }

    /// The entries of a list that are drawn, and the number of the others.
    pub fn split<T>(self, all: &[T]) -> (&[T], usize) {
        let (shown, rest) = all.split_at(self.most.min(all.len()));
        (shown, rest.len())
    }
}
