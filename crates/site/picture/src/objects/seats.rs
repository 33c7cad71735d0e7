//! The cards of the whole diagram, each on a seat that only depends on the pane. A card reaches down to the next one, so
//! a new neighbor can cost it details, but not its place.

use super::band::{ARROW, Arrow, Band, Form, GAP, Laid, ROW, SERVICE_MIN};
use super::choice::{Candidate, Choice, Rank};
use super::draw;
use super::summary::name_server_part;
use crate::labels::{STRONG, width};
use crate::layout::{Picture, Point, Rect, TOOLS};
use crate::press::Control;
use crate::seating::{Guest, Seating, Weight};
use crate::shapes::fold_width;
use protocol::Part;

/// The distance from row to row, and the space between two.
const PITCH: f32 = 30.0;
const BETWEEN: f32 = 4.0;
/// The height of the first row in a narrow picture, which has the visitors and their Service.
const TRAFFIC: f32 = 44.0;
/// The widths of the visitors, of the name server above the tools, and of a dead address.
const VISITORS: f32 = 96.0;
const CORNER: f32 = 129.0;
const DEAD: f32 = 112.0;
/// The space between two columns, which has room for an arrow.
const AISLE: f32 = 12.0;

/// The height of the cards in a pane.
pub fn height(pane: &Picture) -> f32 {
    let (least, steps): (f32, &[f32]) =
        if pane.is_wide() { (ROW, &[530.0]) } else { (TRAFFIC + PITCH, &[435.0, 560.0, 620.0]) };
    least + PITCH * steps.iter().filter(|step| pane.height >= **step).count() as f32
}

/// The wide seats. Every other row comes first, so that the first cards have two.
fn wide_seats(strip: Rect, picture: &Picture) -> Vec<Rect> {
    let (left, high) = (strip.x + VISITORS + ARROW, PITCH - BETWEEN);
    let (mut seats, mut columns) = (Vec::new(), Vec::new());
    if picture.is_wide() {
        let room = strip.right() - CORNER - GAP - left + AISLE;
        let count = (room / (SERVICE_MIN + AISLE)).floor().max(2.0);
        // An owner has more to say than a Service.
        let first = (room / count).min(SERVICE_MIN + AISLE).max(0.92 * room / count);
        let step = (room - first) / (count - 1.0);
        columns.push(Rect::new(left, strip.y, first - AISLE, high));
        for column in 0..count as u8 - 1 {
            columns.push(Rect::new(left + first + step * f32::from(column), strip.y, step - AISLE, high));
        }
    } else {
        seats.push(Rect::new(left, strip.y, strip.right() - left, high));
        columns.push(Rect::new(strip.x, strip.y + TRAFFIC + BETWEEN, strip.w - TOOLS.0, high));
    }

    let rows = ((strip.bottom() - columns[0].y) / PITCH).round() as u8;
    for row in (0..rows).step_by(2).chain((1..rows).step_by(2)) {
        seats.extend(columns.iter().map(|column| Rect { y: column.y + PITCH * f32::from(row), ..*column }));
    }
    seats
}

fn guest(card: &Candidate, part: &Part) -> Guest {
    let weight = match card.rank {
        Rank::Troubled | Rank::Visited => Weight::Troubled,
        Rank::Named => Weight::Named,
        Rank::Changing | Rank::Main => Weight::Usual,
        Rank::Minor => Weight::Spare,
    };
    let namespace = part.subject().map(|subject| subject.namespace).unwrap_or_default();
    let mut guest = Guest::new(&format!("{namespace} {part}"), weight);
    // The first seat is beside the visitors.
    guest.favorite = usize::from(!matches!(part, Part::Service { .. }));
    guest.needs_width = weight > Weight::Usual;
    guest
}

/// The seat of each card that gets one.
fn seats_of(choice: &Choice, picture: &Picture, strip: Rect, seating: &mut Seating) -> Vec<Option<Rect>> {
    let wide = wide_seats(strip, picture);
    let mut found = vec![None; choice.cards.len()];
    let (mut guests, mut indexes) = (Vec::new(), Vec::new());
    for (index, card) in choice.cards.iter().enumerate() {
        match &card.summary.control {
            Some(Control::Part(part)) if *part == name_server_part() && picture.is_wide() => {
                found[index] = Some(Rect { x: strip.right() - CORNER, w: CORNER, ..wide[0] });
            }
            Some(Control::Part(part)) if *part == name_server_part() && card.rank >= Rank::Main => {}
            Some(Control::Part(part)) => {
                guests.push(guest(card, part));
                indexes.push(index);
            }
            Some(_) => found[index] = Some(Rect { x: strip.x, w: VISITORS, ..wide[0] }),
            None => {}
        }
    }

    let seats = seating.seat(&guests, wide.len(), 2 * wide.len());
    for (index, seat) in wide.iter().enumerate() {
        let (left, right, half) = (seats[index], seats[wide.len() + index], (seat.w - GAP) / 2.0);
        if let Some(left) = left {
            found[indexes[left]] = Some(Rect { w: if right.is_some() { half } else { seat.w }, ..*seat });
        }
        if let Some(right) = right {
            found[indexes[right]] = Some(Rect { x: seat.right() - half, w: half, ..*seat });
        }
    }
    found
}

impl Band {
    /// Places the cards in the strip of a picture. A `notice` takes the end of its last row.
    pub fn seated(choice: &Choice, picture: &Picture, notice: Option<Notice>, seating: &mut Seating) -> Self {
        let target = picture.target;
        // The essay's cluster has no room for cards at first.
        let Some(strip) = picture.strip else { return Self { target, ..Self::default() } };
        let seats = seats_of(choice, picture, strip, seating);
        let last_row = Rect { y: strip.bottom() - PITCH + BETWEEN, w: strip.w - TOOLS.0, h: target, ..strip };
        let mut taken: Vec<Rect> = seats.iter().flatten().copied().collect();
        taken.push(Rect { x: last_row.right(), w: TOOLS.0, ..last_row });
        let notice = notice.map(|notice| (notice.place(last_row), notice));
        let is_free = |seat: &Rect| notice.as_ref().is_none_or(|(at, _)| !at.overlaps(*seat));
        taken.extend(notice.as_ref().map(|(at, _)| *at));

        let mut band = Self { target, height: strip.h, ..Self::default() };
        let mut has_lost = false;
        for (card, seat) in choice.cards.iter().zip(seats) {
            let mut laid = Laid { summary: card.summary.clone(), form: Form::Hidden, rect: Rect::default() };
            if let Some(seat) = seat.filter(is_free) {
                let column = Rect { y: seat.bottom(), h: strip.h, ..seat }.inset(1.0);
                let below = taken.iter().filter(|other| other.overlaps(column));
                let free = below.map(|other| other.y - BETWEEN).fold(strip.bottom(), f32::min) - seat.y;
                let needed = draw::height(&card.summary, seat.w, target);

                let is_name = seat.w == CORNER || (card.summary.part().is_some() && seat.w < 0.65 * SERVICE_MIN);
                laid.form = if is_name { Form::Name } else { Form::Fitted };
                laid.rect = Rect { h: if is_name { seat.h } else { needed.max(ROW).min(free) }, ..seat };
                has_lost |= card.rank < Rank::Minor && (is_name || needed > free + 0.5);
            }
            band.cards.push(laid);
        }

        let is_object = |card: &&Laid| card.summary.part().is_some_and(|part| *part != name_server_part());
        let hidden = band.cards.iter().filter(is_object).filter(|card| card.form == Form::Hidden).count();
        if notice.as_ref().is_none_or(|(at, _)| *at != last_row) && (hidden > 0 || has_lost) {
            band.add_button(last_row, hidden);
        }
        band.notice = notice;
        band.add_arrows(choice, strip.y);
        band
    }

    /// Adds the button for what is left out, at the end of the last row.
    fn add_button(&mut self, row: Rect, hidden: usize) {
        let (words, label) = if hidden > 0 {
            (format!("+{hidden}"), format!("{hidden} more"))
        } else {
            ("all".into(), "details".into())
        };
        let at = Rect { x: row.right() + GAP - fold_width(&words), w: fold_width(&words), ..row };
        for card in self.cards.iter_mut().filter(|card| card.rect.overlaps(at)) {
            card.rect.w = at.x - 2.0 - card.rect.x;
        }
        self.more = Some((at, label));
        self.more_words = Some(words);
    }

    fn add_arrows(&mut self, choice: &Choice, top: f32) {
        for tie in &choice.ties {
            // A Service shares its seat with the first of its dead addresses.
            let service = self.cards[tie.from].rect;
            if self.cards[tie.to].summary.control.is_none() && service.w > 2.0 * DEAD + AISLE {
                self.cards[tie.from].rect.w -= DEAD + AISLE;
                self.cards[tie.to].rect = Rect { x: service.right() - DEAD, w: DEAD, ..service };
                self.cards[tie.to].form = Form::Fitted;
            }
        }
        for tie in &choice.ties {
            let way = self.way_between(&self.cards[tie.from], &self.cards[tie.to], top);
            self.arrows.extend(way.map(|way| Arrow { from: tie.from, to: tie.to, state: tie.state, way }));
        }
    }

    /// Straight between neighbors, and otherwise above the cards.
    fn way_between(&self, from: &Laid, to: &Laid, top: f32) -> Option<Vec<Point>> {
        if from.form == Form::Hidden || to.form == Form::Hidden {
            return None;
        }
        let (start, end) = (from.rect, to.rect);
        let (left, right) = if start.x < end.x { (start.right(), end.x) } else { (start.x, end.right()) };
        let y = start.y.max(end.y) + self.target / 2.0;
        if (right - left).abs() <= ARROW + 1.0 && y < start.bottom().min(end.bottom()) {
            return Some(vec![(left, y), (right, y)]);
        }

        let [mut way, back] = [start, end].map(|card| self.way_up(card, card.x + 20.0, top - 5.0));
        way.as_mut()?.extend(back?.into_iter().rev());
        way.map(crate::routes::straightened)
    }
}

/// A sentence about a part that has no room for it.
#[derive(Clone, Debug, PartialEq)]
pub struct Notice {
    pub words: String,
    pub health: protocol::objects::Health,
}

impl Notice {
    /// It ends before the button for the other cards, unless its two lines need the whole row.
    fn place(&self, row: Rect) -> Rect {
        let (needed, room) = (width(&self.words, STRONG) + 4.0, row.w - fold_width("+100"));
        if needed > 1.7 * room {
            return row;
        }
        Rect { x: row.x + (room - needed).max(0.0), w: needed.min(room), ..row }
    }
}
