//! Whether you can see a task's card, and how far the text scrolls to it.
//!
//! Positions are in pixels from the top of the visible text. A positive distance scrolls onward.

/// The room that scrolling leaves around the card.
const MARGIN: f64 = 12.0;
/// So much of a card shows its title, or its buttons.
const ROW: f64 = 40.0;
/// The share of the visible text by which you read on. The rest is what you have just read.
const SCREEN: f64 = 0.8;

/// Where a card is, for the reader.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Sight {
    /// You see its buttons.
    #[default]
    InView,
    Above,
    Below,
    /// You see its beginning, but not its buttons.
    CutOff,
}

/// A card in its text.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Bounds {
    pub top: f64,
    /// Where its reply begins.
    pub reply: f64,
    pub bottom: f64,
    /// The height of the visible text.
    pub height: f64,
}

impl Bounds {
    pub fn sight(self) -> Sight {
        if self.bottom < ROW {
            Sight::Above
        } else if self.bottom <= self.height + MARGIN {
            Sight::InView
        } else if self.top > self.height - ROW {
            Sight::Below
        } else {
            Sight::CutOff
        }
    }

    /// The shortest way to show the card. Of one that is too tall, the reply comes first, and then the buttons.
    pub fn way_to_reply(self) -> f64 {
        let is_too_tall = self.bottom - self.top > self.height - MARGIN;
        if is_too_tall && self.reply >= MARGIN && self.bottom <= self.height {
            return 0.0;
        }

        let to_top = (self.top - MARGIN).min(0.0);
        to_top.max(self.way_to_end()).min(self.reply - MARGIN)
    }

    /// One screen toward the card. `stops` are the tops of the scenes and questions, which must get their turn.
    pub fn way_on(self, stops: &[f64]) -> f64 {
        if self.sight() == Sight::Above {
            return self.way_to_reply();
        }

        let ahead = stops.iter().filter(|stop| **stop > ROW).map(|stop| stop - MARGIN);
        ahead.fold(self.way_to_end().min(SCREEN * self.height), f64::min)
    }

    /// Toward the card, as far as the text that begins at `unread` stays in view.
    pub fn way_from(self, unread: f64) -> f64 {
        self.way_to_end().max(0.0).min(unread)
    }

    fn way_to_end(self) -> f64 {
        // The buttons of a tall card can stick to the edge, where scrolling would move all else but them.
        let hidden = self.bottom - self.height;
        if hidden > 1.0 { hidden + MARGIN } else { (hidden + MARGIN).min(0.0) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn card(top: f64, size: f64) -> Bounds {
        Bounds { top, reply: top + 100.0, bottom: top + size, height: 500.0 }
    }

    #[test]
    fn a_card_is_in_view_while_its_buttons_are() {
        let sights = [-190.0, -100.0, 300.0, 400.0, 480.0].map(|top| card(top, 200.0).sight());
        assert_eq!(sights, [Sight::Above, Sight::InView, Sight::InView, Sight::CutOff, Sight::Below]);
    }

    #[test]
    fn a_reply_scrolls_no_further_than_it_has_to() {
        let ways = [-300.0, 100.0, 300.0, 900.0].map(|top| card(top, 200.0).way_to_reply());
        assert_eq!(ways, [-312.0, 0.0, 0.0, 612.0]);
        assert_eq!([550.0, 900.0].map(|size| card(0.0, size).way_to_reply()), [62.0, 88.0]);
        assert_eq!(card(-80.0, 550.0).way_to_reply(), 0.0, "a board stays still under your finger");
    }

    #[test]
    fn reading_on_skips_neither_text_nor_a_scene() {
        let far = card(2000.0, 200.0);
        assert_eq!([far.way_on(&[]), far.way_on(&[-50.0, 12.0, 312.0]), far.way_from(150.0)], [400.0, 300.0, 150.0]);

        let near = card(350.0, 200.0);
        assert_eq!([near.way_on(&[]), near.way_from(150.0)], [62.0; 2]);
    }
}
