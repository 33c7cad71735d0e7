//! The cards below the nodes. In an excerpt, a scene, or once you unfold them, they flow in rows.

use super::choice::{Choice, Rank};
use super::draw;
use super::seats::Notice;
use super::summary::Summary;
use crate::labels::crosses;
use crate::layout::{Picture, Point, Rect, TOOLS};
use crate::press::{Fold, Node};
use crate::shapes::{fold, fold_width};
use lesson::spotlight::Spotlight;
use protocol::Part;
use protocol::objects::LinkState;

/// The space between two cards, between two with an arrow, and between two rows.
pub(super) const GAP: f32 = 6.0;
pub(super) const ARROW: f32 = 24.0;
const LANE: f32 = 12.0;
/// The width that a Service needs for its selector and its endpoints.
pub(super) const SERVICE_MIN: f32 = 256.0;
/// The height of a row of cards with two lines.
pub const ROW: f32 = 56.0;

/// How much of a card is drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Form {
    Whole,
    /// As much as its seat has room for.
    Fitted,
    /// Only its name and the marks of its pods.
    Name,
    Hidden,
}

/// A card with its place.
#[derive(Clone, Debug, PartialEq)]
pub struct Laid {
    pub summary: Summary,
    pub form: Form,
    pub rect: Rect,
}

/// An arrow between two cards.
#[derive(Clone, Debug, PartialEq)]
pub struct Arrow {
    /// The indexes of its ends among [`Band::cards`].
    pub from: usize,
    pub to: usize,
    pub state: LinkState,
    pub way: Vec<Point>,
}

/// The cards below the workers.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Band {
    /// In the order of [`Choice::cards`].
    pub cards: Vec<Laid>,
    pub arrows: Vec<Arrow>,
    /// The button for what is left out, with its words.
    pub(super) more: Option<(Rect, String)>,
    /// What that button shows instead, where it has little room.
    pub(super) more_words: Option<String>,
    pub(super) notice: Option<(Rect, Notice)>,
    pub(super) is_unfolded: bool,
    pub(super) target: f32,
    pub height: f32,
}

struct Packer<'a> {
    choice: &'a Choice,
    /// The size of each card in the forms `Whole` and `Name`.
    sizes: Vec<[Point; 2]>,
    forms: Vec<Form>,
    width: f32,
    /// The width of the tools in the corner.
    tools: f32,
    target: f32,
    is_unfolded: bool,
}

/// The result of an attempt.
struct Packing {
    rects: Vec<Rect>,
    more: Option<(Rect, String)>,
    height: f32,
}

impl Band {
    /// Places the cards for a picture, below its origin. If they are unfolded, all are whole, however long that gets.
    pub fn arrange(choice: &Choice, picture: &Picture, most: f32, is_unfolded: bool) -> Self {
        let mut packer = Packer::new(choice, picture, is_unfolded);
        if !is_unfolded {
            packer.fit(most);
        }

        let Packing { rects, more, height } = packer.pack();
        let laid = |(index, rect): (usize, Rect)| Laid {
            summary: choice.cards[index].summary.clone(),
            form: packer.forms[index],
            rect,
        };
        let cards: Vec<Laid> = rects.into_iter().enumerate().map(laid).collect();
        let arrow = |tie: &super::choice::Tie| {
            Some(Arrow { from: tie.from, to: tie.to, state: tie.state, way: way(&cards[tie.from], &cards[tie.to])? })
        };
        let arrows: Vec<Arrow> = choice.ties.iter().filter_map(arrow).collect();
        let lowest = arrows.iter().flat_map(|arrow| &arrow.way).map(|point| point.1 + 1.0).fold(height, f32::max);
        Self { cards, arrows, more, is_unfolded, target: picture.target, height: lowest, ..Self::default() }
    }

    /// Moves the band to its place in the picture.
    pub fn moved_to(mut self, strip: Rect) -> Self {
        let rects = self.cards.iter_mut().map(|card| &mut card.rect).chain(self.more.iter_mut().map(|(rect, _)| rect));
        for rect in rects {
            rect.x += strip.x;
            rect.y += strip.y;
        }
        for point in self.arrows.iter_mut().flat_map(|arrow| &mut arrow.way) {
            *point = (point.0 + strip.x, point.1 + strip.y);
        }
        self
    }

    /// The way from a card up to the height `y`: from its top at `x`, or else beside the cards above it.
    pub fn way_up(&self, card: Rect, x: f32, y: f32) -> Option<Vec<Point>> {
        let middle = card.center().1;
        let beside = |edge: f32, lane: f32| vec![(edge, middle), (lane, middle), (lane, y)];
        let ways = [
            vec![(x, card.y), (x, y)],
            beside(card.x, (card.x - 8.0).max(0.5)),
            beside(card.right(), card.right() + 4.0),
        ];
        ways.into_iter().find(|way| self.shown().all(|other| !crosses(way, other.rect.inset(0.5))))
    }

    pub fn shown(&self) -> impl Iterator<Item = &Laid> {
        self.cards.iter().filter(|card| card.form != Form::Hidden)
    }

    /// The card that shows a part.
    pub fn find(&self, part: &Part) -> Option<&Laid> {
        self.shown().find(|card| card.summary.parts().any(|known| known == part))
    }

    pub fn draw(&self, spotlight: &Spotlight) -> Vec<Node> {
        let mut drawn: Vec<Node> = self.shown().map(|card| draw::card(card, self.target, spotlight)).collect();
        if let Some((at, words)) = &self.more {
            let label = if self.is_unfolded { "Show fewer objects".into() } else { format!("Show {words}") };
            drawn.push(fold(*at, Fold::Objects, &label, self.more_words.as_ref().unwrap_or(words), self.is_unfolded));
        }
        drawn.extend(self.notice.as_ref().map(|(at, notice)| draw::notice(notice, *at)));
        drawn
    }
}

/// The way between two whole cards of one row: straight between neighbors, and otherwise below the row.
fn way(from: &Laid, to: &Laid) -> Option<Vec<Point>> {
    let (start, end) = (from.rect, to.rect);
    if (from.form, to.form) != (Form::Whole, Form::Whole) || start.y != end.y {
        return None;
    }
    let (left, right) = if start.x < end.x { (start.right(), end.x) } else { (start.x, end.right()) };
    if (right - left).abs() <= ARROW + 1.0 {
        return Some(vec![(left, start.center().1), (right, start.center().1)]);
    }
    let (lane, [first, last]) = (start.bottom() + LANE - 3.0, [start.center().0, end.center().0]);
    Some(vec![(first, start.bottom()), (first, lane), (last, lane), (last, end.bottom())])
}

impl<'a> Packer<'a> {
    fn new(choice: &'a Choice, picture: &Picture, is_unfolded: bool) -> Self {
        let target = picture.target;
        let width = picture.width - 2.0 * crate::layout::EDGE;
        let mut sizes: Vec<_> = choice.cards.iter().map(|card| draw::sizes(&card.summary, width, target)).collect();

        // The arrow from the visitors needs them in one row with their Service, whose trouble can take two lines.
        if let Some(tie) = choice.ties.iter().find(|tie| choice.cards[tie.from].summary.part().is_none()) {
            let room = width - sizes[tie.from][0].0 - ARROW;
            if room >= SERVICE_MIN {
                sizes[tie.to] = draw::sizes(&choice.cards[tie.to].summary, room, target);
            }
        }

        let forms = vec![Form::Whole; choice.cards.len()];
        let tools = if picture.is_excerpt { 0.0 } else { TOOLS.0 };
        Self { choice, sizes, forms, width, tools, target, is_unfolded }
    }

    fn with(&self, form: Form) -> impl Iterator<Item = usize> {
        (0..self.forms.len()).filter(move |at| self.forms[*at] == form)
    }

    /// Reduces the cards in the spotlight to their names until they fit, from the last to the second.
    fn fit(&mut self, most: f32) {
        let named: Vec<usize> = (0..self.forms.len()).filter(|at| self.choice.cards[*at].rank == Rank::Named).collect();
        for index in named.into_iter().skip(1).rev() {
            if self.pack().height <= most.max(ROW) {
                break;
            }
            self.forms[index] = Form::Name;
        }
    }

    fn is_tied(&self, one: usize, other: usize) -> bool {
        self.choice.ties.iter().any(|tie| [(one, other), (other, one)].contains(&(tie.from, tie.to)))
    }

    /// Uses the whole width, unless it takes less height to end the rows before the tools.
    fn pack(&self) -> Packing {
        let (whole, narrow) = (self.pack_within(self.width), self.pack_within(self.width - self.tools));
        if narrow.height < whole.height { narrow } else { whole }
    }

    fn pack_within(&self, limit: f32) -> Packing {
        let mut order: Vec<usize> = self.with(Form::Whole).collect();
        let mut rects = self.rows(&order, limit);

        // The arrow to a dead address needs a row with its Service, for which the routes before that make room.
        let cards = &self.choice.cards;
        if let Some(at) = order.iter().position(|index| Some(*index) == self.choice.lead)
            && order.get(at + 1).is_some_and(|next| cards[*next].summary.control.is_none())
            && rects[order[at + 1]].y > 0.0
        {
            let first = order[..at].iter().position(|index| cards[*index].rank == Rank::Visited).unwrap_or(at);
            order[..=at + 1].rotate_left(first);
            rects = self.rows(&order, limit);
        }

        // Lines only reach the first row, so the Service that has them moves there, with its entrances after it.
        if let Some(at) = self.stranded_lead(&order, &rects) {
            order[..=at].reverse();
            rects = self.rows(&order, limit);
        }
        self.shelve(&order, rects, limit)
    }

    /// The position of the Service that has lines, unless it is in the first row, which alone they reach.
    fn stranded_lead(&self, order: &[usize], rects: &[Rect]) -> Option<usize> {
        order.iter().position(|index| Some(*index) == self.choice.lead && rects[*index].y > 0.0)
    }

    /// Adds the names, and the button for the rest, after the whole cards.
    fn shelve(&self, order: &[usize], mut rects: Vec<Rect>, limit: f32) -> Packing {
        let row = order.last().map_or(Rect::default(), |last| rects[*last]);
        let left = if order.is_empty() { 0.0 } else { row.right() + GAP };
        let mut shelf = Shelf { left, beside_until: row.bottom(), x: left, y: row.y, limit, target: self.target };
        self.with(Form::Name).for_each(|index| rects[index] = shelf.put(self.sizes[index][1].0));
        let more = self.more().map(|words| (shelf.put(fold_width(&words)), words));

        let all = || rects.iter().chain(more.iter().map(|(rect, _)| rect));
        let height = all().map(|rect| rect.bottom()).fold(0.0, f32::max);
        let under_tools =
            all().filter(|rect| rect.right() > self.width - self.tools).map(|rect| rect.bottom() + TOOLS.1);
        let height = under_tools.fold(height, f32::max);
        Packing { rects, more, height }
    }

    /// The words of the button for what is left out.
    fn more(&self) -> Option<String> {
        if self.is_unfolded { Some("fewer".into()) } else { self.forms.contains(&Form::Name).then(|| "details".into()) }
    }

    /// The places of whole cards. Those of a row have one height.
    fn rows(&self, order: &[usize], limit: f32) -> Vec<Rect> {
        let mut rects = vec![Rect::default(); self.forms.len()];
        let (mut row, mut top, mut high): (Vec<usize>, f32, f32) = (Vec::new(), 0.0, 0.0);

        for &index in order {
            let (w, h) = self.sizes[index][0];
            let after = |last: &usize| rects[*last].right() + if self.is_tied(*last, index) { ARROW } else { GAP };
            let mut x = row.last().map_or(0.0, after);
            if x + w > limit && !row.is_empty() {
                let has_lane =
                    row.iter().any(|one| row.iter().any(|other| one + 1 < *other && self.is_tied(*one, *other)));
                top += high + if has_lane { LANE + 2.0 } else { GAP };
                (x, high) = (0.0, 0.0);
                row.clear();
            }
            high = high.max(h);
            rects[index] = Rect::new(x, top, w, h);
            row.push(index);
            row.iter().for_each(|index| rects[*index].h = high);
        }
        rects
    }
}

/// Places names: beside the last row of whole cards as far as they fit, and then below it.
struct Shelf {
    left: f32,
    beside_until: f32,
    x: f32,
    y: f32,
    limit: f32,
    target: f32,
}

impl Shelf {
    fn put(&mut self, w: f32) -> Rect {
        let Self { limit, target, .. } = *self;
        if self.x + w > limit && self.x > 0.0 {
            self.y += target + 4.0;
            if self.left + w > limit || self.y + target > self.beside_until {
                self.left = 0.0;
                self.y = self.y.max(self.beside_until + 4.0);
            }
            self.x = self.left;
        }
        let rect = Rect::new(self.x, self.y, w, target);
        self.x = rect.right() + 4.0;
        rect
    }
}
