//! The cards of the whole diagram, each on a seat that only depends on the pane. A card reaches down to the next one, so
//! a new neighbor can cost it details, but not its place.

use super::band::{ARROW, Arrow, Band, Form, GAP, Laid, ROW, SERVICE_MIN};
use super::choice::{Candidate, Choice, Rank};
use super::draw;
use super::summary::name_server_part;
use crate::labels::{STRONG, width};
use crate::layout::{LAPTOP, Picture, Point, Rect, TOOLS};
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
/// The space between the owners and the visitors.
const APART: f32 = 8.0;
/// The size of a Deployment whose rollout is stuck, and the least width of a card.
const ROLLOUT: Point = (410.0, 94.0);
const NAME: f32 = 92.0;

/// The height of the cards in a pane. A cluster that `is_small` leaves them a third row even on a laptop.
pub fn height(pane: &Picture, is_small: bool) -> f32 {
    if !pane.is_wide() {
        let more = [435.0, 560.0, 620.0].iter().filter(|step| pane.height >= **step).count();
        return TRAFFIC + PITCH * (1 + more) as f32;
    }
    if pane.height >= if is_small { LAPTOP } else { 536.0 } { ROLLOUT.1 } else { ROW }
}

/// The places in a strip. In a wide one, the owners are at the left, where the tools leave them its whole height.
#[derive(Default)]
struct Places {
    /// The wide seats: every other row of the owners, so that the first have two, then the Services, then the rest.
    wide: Vec<Rect>,
    /// The index of the seat beside the visitors.
    entrance: usize,
    visitors: Rect,
    name_server: Option<Rect>,
}

impl Places {
    fn of(strip: Rect, picture: &Picture) -> Self {
        let top = strip.y + if picture.is_wide() { 0.0 } else { TRAFFIC + BETWEEN };
        let rows = ((strip.bottom() - top) / PITCH).round();
        let pitch = (strip.bottom() - top + BETWEEN) / rows;
        let row = |index: u8, x: f32, w: f32| Rect::new(x, top + pitch * f32::from(index), w, pitch - BETWEEN);

        let (mut places, mut services, mut owners) = (Self::default(), Vec::new(), strip.w - TOOLS.0);
        if picture.is_wide() {
            // The name server and the tools share a third row, or else a corner.
            let is_low = rows < 3.0;
            let right = strip.right() - if is_low { CORNER + GAP } else { 0.0 };
            let room = right - strip.x - APART - VISITORS - ARROW;
            let wide = (room / 2.0).min(SERVICE_MIN).max(0.375 * room);
            owners = room - wide;
            services.extend([0, 1].map(|index| row(index, right - wide, wide)));
            places.name_server = Some(if is_low { row(0, right + GAP, CORNER) } else { row(2, right - wide, CORNER) });
        } else {
            services.push(Rect { y: strip.y, ..row(0, strip.x + VISITORS + ARROW, strip.w - VISITORS - ARROW) });
        }
        places.visitors = Rect { x: services[0].x - ARROW - VISITORS, w: VISITORS, ..services[0] };

        let columns = (owners / ROLLOUT.0).floor().max(1.0);
        let step = (owners + AISLE) / columns;
        let mut between = Vec::new();
        for index in 0..rows as u8 {
            let seats = if index % 2 == 0 { &mut places.wide } else { &mut between };
            seats.extend((0..columns as u8).map(|column| row(index, strip.x + step * f32::from(column), step - AISLE)));
        }
        places.entrance = places.wide.len();
        places.wide.append(&mut services);
        places.wide.append(&mut between);
        places
    }

    /// All seats, and the hosts of the narrow ones: halves, and then quarters. Each reaches to the end of its host.
    fn divided(&self) -> (Vec<Rect>, Vec<usize>) {
        let (mut seats, mut hosts) = (self.wide.clone(), Vec::new());
        for quarters in [2_u8, 3, 1] {
            for (host, seat) in self.wide.iter().enumerate().rev() {
                let quarter = (seat.w + GAP) / 4.0;
                if quarters == 2 || quarter >= NAME + GAP {
                    let left = quarter * f32::from(quarters);
                    seats.push(Rect { x: seat.x + left, w: seat.w - left, ..*seat });
                    hosts.push(host);
                }
            }
        }
        (seats, hosts)
    }
}

fn guest(card: &Candidate, part: &Part, places: &Places) -> Guest {
    let weight = match card.rank {
        Rank::Troubled | Rank::Visited => Weight::Troubled,
        Rank::Named => Weight::Named,
        Rank::Changing | Rank::Main => Weight::Usual,
        Rank::Minor => Weight::Spare,
    };
    let namespace = part.subject().map(|subject| subject.namespace).unwrap_or_default();
    // In a strip of another shape, the number of a seat means another place.
    let mut guest = Guest::new(&format!("{} {} {namespace} {part}", places.entrance, places.wide.len()), weight);
    guest.favorite = if matches!(part, Part::Service { .. }) { places.entrance } else { 0 };
    // For its cause, a card may cover one neighbor, but not three.
    let has_quarters = places.wide[0].w + GAP >= 4.0 * (NAME + GAP);
    guest.needs_width = weight > Weight::Usual && !(card.rank == Rank::Troubled && has_quarters);
    guest
}

/// The seat of each card that gets one.
fn seats_of(choice: &Choice, picture: &Picture, strip: Rect, seating: &mut Seating) -> Vec<Option<Rect>> {
    let places = Places::of(strip, picture);
    let mut found = vec![None; choice.cards.len()];
    let (mut guests, mut indexes) = (Vec::new(), Vec::new());
    for (index, card) in choice.cards.iter().enumerate() {
        match &card.summary.control {
            Some(Control::Part(part)) if *part == name_server_part() && picture.is_wide() => {
                found[index] = places.name_server;
            }
            Some(Control::Part(part)) if *part == name_server_part() && card.rank >= Rank::Main => {}
            Some(Control::Part(part)) => {
                guests.push(guest(card, part, &places));
                indexes.push(index);
            }
            Some(_) => found[index] = Some(places.visitors),
            None => {}
        }
    }

    let (rects, hosts) = places.divided();
    let seats = seating.seat(&guests, places.wide.len(), &hosts);
    let taken = || seats.iter().zip(&rects).filter_map(|(guest, seat)| Some(((*guest)?, *seat)));
    for (guest, seat) in taken() {
        let beside = taken().filter(|(_, other)| other.y == seat.y && other.x > seat.x);
        let w = beside.map(|(_, other)| other.x - GAP - seat.x).fold(seat.w, f32::min);
        found[indexes[guest]] = Some(Rect { w, ..seat });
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

        // A notice must not cover the name server that it may be about.
        let mut for_notice = last_row;
        if let Some((card, Some(seat))) = choice.cards.last().zip(seats.last())
            && card.rank < Rank::Main
            && seat.w == CORNER
            && seat.overlaps(last_row)
        {
            for_notice.w = seat.x - GAP - last_row.x;
        }
        let notice = notice.map(|notice| (notice.place(for_notice), notice));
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
