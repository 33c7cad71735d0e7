//! The places of the cards. They flow in rows, and those that matter least give up their details first.

use super::choice::{Choice, Rank};
use super::draw;
use super::summary::Summary;
use crate::layout::{Picture, Point, Rect, TOOLS};
use crate::press::{Control, Fold, Node};
use crate::shapes::{fold, fold_width};
use lesson::spotlight::Spotlight;
use protocol::Part;
use protocol::objects::LinkState;

/// The space between two cards, between two with an arrow, and between two rows.
const GAP: f32 = 6.0;
const ARROW: f32 = 24.0;
const LANE: f32 = 12.0;
/// The width that a Service needs for its selector and its endpoints.
const SERVICE_MIN: f32 = 256.0;
/// The height of a row of cards with two lines.
pub const ROW: f32 = 56.0;
/// In a story: the most cards that all stay whole, the width of a Service, and its height below its title.
const STEADY_MAX: usize = 8;
const STEADY_SERVICE: Point = (352.0, 18.0);

/// How much of a card is drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Form {
    Whole,
    /// Only its name and the marks of its pods.
    Name,
    Hidden,
}

/// The heights that the cards can have.
#[derive(Clone, Copy, Debug)]
pub struct Budget {
    /// Without taking room from anything else.
    pub spare: f32,
    /// If the components and the pods are as small as they can be.
    pub most: f32,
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
    more: Option<(Rect, String)>,
    is_unfolded: bool,
    target: f32,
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
    pub fn arrange(choice: &Choice, picture: &Picture, budget: Budget, is_unfolded: bool) -> Self {
        let mut packer = Packer::new(choice, picture, is_unfolded);
        if !is_unfolded && !packer.is_steady() {
            packer.fit(budget);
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
        Self { cards, arrows, more, is_unfolded, target: picture.target, height: lowest }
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

    /// Whether every card that is more than `Minor` shows at least its name.
    pub fn has_all_of(&self, choice: &Choice) -> bool {
        self.cards.iter().zip(&choice.cards).all(|(laid, card)| laid.form != Form::Hidden || card.rank == Rank::Minor)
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
            drawn.push(fold(*at, Fold::Objects, &label, words, self.is_unfolded));
        }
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
        let mut packer = Self { choice, sizes, forms, width, tools, target, is_unfolded };
        if packer.is_steady() {
            packer.reserve_widths();
        }
        packer
    }

    /// Among many cards, it matters more that those of a step are whole than that they keep their places.
    fn is_steady(&self) -> bool {
        self.choice.is_steady && self.choice.cards.len() <= STEADY_MAX
    }

    /// Gives each card whose words change the width that it may come to need.
    fn reserve_widths(&mut self) {
        let mut room = self.width;
        for (card, [(width, _), _]) in self.choice.cards.iter().zip(&mut self.sizes) {
            match card.summary.part() {
                Some(Part::Service { .. }) => *width = STEADY_SERVICE.0.min(room),
                Some(_) if card.summary.counts_pods() => {
                    *width = draw::WIDTH_MAX.min(self.width);
                }
                _ => {}
            }
            // Visitors share a row with their Service, which is the next card.
            let is_visitors = matches!(card.summary.control, Some(Control::Arrow(_)));
            room = if is_visitors { (self.width - *width - ARROW).floor() } else { self.width };
        }
    }

    fn with(&self, form: Form) -> impl Iterator<Item = usize> {
        (0..self.forms.len()).filter(move |at| self.forms[*at] == form)
    }

    /// The height of the cards that have at least this rank, if they are whole.
    fn height_down_to(&mut self, rank: Rank) -> f32 {
        let essential = |card: &super::choice::Candidate| if card.rank <= rank { Form::Whole } else { Form::Hidden };
        let forms = std::mem::replace(&mut self.forms, self.choice.cards.iter().map(essential).collect());
        let height = self.pack().height;
        self.forms = forms;
        height
    }

    /// Reduces cards until they fit. The most important one stays whole, and none in the spotlight is hidden.
    fn fit(&mut self, Budget { spare, most }: Budget) {
        let most = most.max(ROW);
        let modest = spare.max(self.height_down_to(Rank::Changing)).clamp(ROW, most);
        let cards = &self.choice.cards;
        let is_first = |at: &usize| (cards[*at].rank >= Rank::Main, cards[*at].rank == Rank::Visited, cards[*at].rank);
        let first = (0..cards.len()).filter(|at| cards[*at].summary.style.is_some()).min_by_key(is_first);
        let steps = [
            (Rank::Minor, Form::Name, 0.0),
            (Rank::Minor, Form::Hidden, modest),
            (Rank::Main, Form::Name, modest),
            (Rank::Changing, Form::Name, most),
            (Rank::Main, Form::Hidden, most),
            (Rank::Troubled, Form::Name, most),
            (Rank::Changing, Form::Hidden, most),
            (Rank::Named, Form::Name, most),
            (Rank::Troubled, Form::Hidden, most),
        ];

        for (rank, form, limit) in steps {
            // The first card of a rank keeps its details as long as it is essential.
            let mut ranked: Vec<usize> = (0..cards.len()).filter(|at| cards[*at].rank == rank).collect();
            if matches!(rank, Rank::Troubled | Rank::Named) && !ranked.is_empty() {
                ranked.remove(0);
            }
            for index in ranked.into_iter().rev().filter(|at| Some(*at) != first || rank == Rank::Minor) {
                if limit > 0.0 && self.pack().height <= limit {
                    break;
                }
                self.forms[index] = form;
            }
        }

        // A name server at rest is not worth a row of its own.
        let is_idle_server =
            |card: &&super::choice::Candidate| card.rank == Rank::Minor && card.summary.kind.is_empty();
        if cards.last().filter(is_idle_server).is_some() {
            let (last, with) = (cards.len() - 1, self.pack().height);
            let before = std::mem::replace(&mut self.forms[last], Form::Hidden);
            if with <= self.pack().height.max(TOOLS.1) {
                self.forms[last] = before;
            }
        }
    }

    fn is_tied(&self, one: usize, other: usize) -> bool {
        self.choice.ties.iter().any(|tie| [(one, other), (other, one)].contains(&(tie.from, tie.to)))
    }

    /// Uses the whole width, unless it takes less height to end the rows before the tools.
    fn pack(&self) -> Packing {
        if self.is_steady() {
            let (order, rects) = self.steady_rows();
            return self.shelve(&order, rects, self.width);
        }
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

    /// The order and the places of the cards in a story. The traffic has the first row, even if there is none yet, so
    /// whatever appears moves no owner.
    fn steady_rows(&self) -> (Vec<usize>, Vec<Rect>) {
        let is_service = |index: usize| self.choice.cards[index].summary.kind == "Service";
        let is_traffic = |index: &usize| {
            let is_tied = self.with(Form::Whole).any(|other| is_service(other) && self.is_tied(*index, other));
            is_service(*index) || is_tied && !self.choice.cards[*index].summary.counts_pods()
        };
        let (mut order, mut below): (Vec<usize>, Vec<usize>) = self.with(Form::Whole).partition(is_traffic);
        let mut rects = self.rows(&order, self.width);
        if let Some(at) = self.stranded_lead(&order, &rects) {
            order.rotate_left(at);
            rects = self.rows(&order, self.width);
        }

        let fitting = order.iter().take_while(|index| rects[**index].y == 0.0).count();
        below.extend(order.split_off(fitting));
        let top = order.first().map_or(0.0, |first| rects[*first].h).max(self.target + STEADY_SERVICE.1) + GAP;
        let lower = self.rows(&below, self.width);
        for index in below {
            rects[index] = Rect { y: top + lower[index].y, ..lower[index] };
            order.push(index);
        }
        (order, rects)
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
        let cards = || self.choice.cards.iter().zip(&self.forms);
        let hidden = cards().filter(|(_, form)| **form == Form::Hidden).count();
        let has_lost =
            |(card, form): (&super::choice::Candidate, &Form)| *form != Form::Whole && card.rank < Rank::Minor;
        // The tab Objects has the minor ones anyway.
        match hidden {
            _ if self.is_unfolded => Some("fewer".into()),
            _ if !cards().any(has_lost) => None,
            0 => Some("details".into()),
            _ => Some(format!("{hidden} more")),
        }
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
