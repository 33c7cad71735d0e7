//! Pods over time. Each has a card for the moment that is shown, and a lane with its probes above and its requests below.

mod lane;
mod settings;
mod words;

use super::Shot;
use super::axis::Axis;
use super::canvas::{CROSS, Canvas, Card, GAP, LINE, PADDING, Style, Tone, left_of, pair, right_of};
use crate::layout::{Point, Rect};
use crate::objects::look;
use lane::{Lane, Phase};
use protocol::mechanisms::{Facts, Lives, Outcome, ServedRequest};

/// The widths of the Service, of the arrows from it, and of a pod.
const SERVICE: f32 = 136.0;
const ARROWS: f32 = 36.0;
const POD: f32 = 240.0;
/// On a phone, the pods hang below the Service, indented by this much.
const INDENT: f32 = 26.0;
/// The heights of a lane's band, and of a row of marks.
const BAND: f32 = 17.0;
const MARKS: f32 = 10.0;
/// Rows have less padding than other cards, and little space between them, so that six fit a laptop.
const TRIM: f32 = 6.0;
const BETWEEN: f32 = 3.0;
/// The least distance between two marks.
const PITCH: f32 = 8.0;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Mark {
    FailedRequest,
    Request,
    FailedProbe,
    Probe,
    Restart,
    /// In the legend: a band that is too short for its words.
    Band(Phase),
}

impl Mark {
    fn of(request: &ServedRequest) -> (u64, Self) {
        (request.sent_at, if request.outcome == Outcome::Answered { Self::Request } else { Self::FailedRequest })
    }

    fn draw(self, canvas: &mut Canvas, places: &[f32], y: f32) {
        const DIAMOND: &str = "m0-3.5l3.5 3.5-3.5 3.5-3.5-3.5z";
        let (shape, tone, way) = match self {
            Self::Request => ("solid", Tone::Good, "m-2.5 0a2.5 2.5 0 1 0 5 0a2.5 2.5 0 1 0-5 0"),
            Self::FailedRequest => ("line", Tone::Bad, CROSS),
            Self::Probe => ("scale", Tone::Good, DIAMOND),
            Self::FailedProbe => ("solid", Tone::Bad, DIAMOND),
            Self::Band(phase) => ("band", words::phase(phase).0, "m-6-6h12v12h-12z"),
            Self::Restart => ("solid", Tone::Bad, "m-2-9h4v18h-4z"),
        };
        canvas.path(shape, tone, &places.iter().map(|x| format!("M{}{way}", pair((*x, y)))).collect::<String>());
    }
}

/// The lanes of a drawing, and the marks that they have used.
struct Chart<'a> {
    axis: Axis<'a>,
    marks: Vec<Mark>,
}

pub(super) fn draw(canvas: &mut Canvas, lives: &Lives, shot: Shot) {
    let Shot { film, period, emphasis, .. } = shot;
    let first = if let Some(Facts::Lives(first)) = film.first() { first } else { lives };
    if !canvas.fold.is_brief {
        settings::draw(canvas, lives, first, emphasis.settings.as_deref());
    }

    let (is_wide, top) = (canvas.is_wide(), canvas.bottom + PADDING);
    let mut lanes = lane::all(film, period);
    if !is_wide {
        // Only the first rows are in view below the controls, and a control shows in the newest pods.
        lanes.reverse();
    }

    let is_receiver = |lane: &Lane| lives.service.as_ref().is_some_and(|it| it.receivers.contains(&lane.pod.id));
    let has_trouble = lanes.iter().any(|lane| is_receiver(lane) && words::state(lane, lives, shot).0 == Tone::Bad);
    let service = lives.service.as_ref().map(|service| {
        words::service(service, first.service.as_ref().unwrap_or(service), has_trouble, shot)
            .dense(!is_wide)
            .about(shot.service(&service.name))
    });
    let front = service.as_ref().map(|card| card.at((0.0, top), if is_wide { SERVICE } else { canvas.width }));
    let (x, mut y) = match front {
        Some(_) if is_wide => (SERVICE + ARROWS, top),
        Some(front) => (INDENT, front.bottom() + BETWEEN),
        None => (0.0, top),
    };
    if let Some((card, front)) = service.zip(front) {
        canvas.card(&card, front);
    }

    let (width, left) = if is_wide { (POD, x + POD + 2.0 * PADDING) } else { (canvas.width - x, x + PADDING) };
    let mut chart = Chart { axis: Axis { period, left, right: canvas.width - PADDING }, marks: Vec::new() };
    let older = lanes.len().saturating_sub(canvas.fold.most);
    for lane in lanes.iter().skip(if is_wide { older } else { 0 }).take(canvas.fold.most) {
        let (tone, state) = words::state(lane, lives, shot);
        let card = Card::new(tone).name(words::name(lane.pod, &lanes, !film.query.nodes.is_empty())).says(state);
        let mut pod = shot.pod(&lane.pod.name);
        if lane.phase_at(period.shown).is_none() {
            // Another pod may have its name now.
            pod.mark = Some(look::Mark::Missing);
        }
        let (area, middle) = row(canvas, card.about(pod), (x, y), width);
        chart.lane(canvas, lane, middle);
        y = area.bottom() + BETWEEN;

        if let Some(front) = front.filter(|_| is_receiver(lane)) {
            send(canvas, Tone::of(tone != Tone::Bad), front, area);
        }
    }

    let lost = lane::requests_to(|id| lanes.iter().all(|lane| Some(lane.pod.id) != id), film, period);
    if !lost.is_empty() {
        let (area, middle) = row(canvas, Card::new(Tone::Idle).says(words::strays(&lost, lives)), (x, y), width);
        chart.mark(canvas, lost.iter().map(Mark::of).collect(), middle);
        y = area.bottom() + BETWEEN;
    }
    for card in lives.missing.iter().filter_map(|missing| words::missing(missing, &lanes, shot)) {
        let area = trimmed(&card, (x, y), width);
        canvas.card(&card, area);
        y = area.bottom() + BETWEEN;
    }
    if lanes.is_empty() && lost.is_empty() {
        canvas.bottom += GAP;
        return canvas.paragraph(Style::Soft, super::absence(film, period));
    }

    if is_wide {
        canvas.zone(&[Rect::new(left - PADDING, top - 1.0, canvas.width - left + PADDING, canvas.bottom - top + 2.0)]);
    }
    chart.axis.draw(canvas);
    chart.legend(canvas);
    canvas.omit(&[(lives.more + older, "older pod")]);
}

fn trimmed(card: &Card, (x, y): Point, width: f32) -> Rect {
    Rect::new(x, y, width, card.height(width) - TRIM)
}

/// Draws the card of a lane, which holds the lane on a phone. Returns its box, and the height of the lane's middle.
fn row(canvas: &mut Canvas, card: Card, corner: Point, width: f32) -> (Rect, f32) {
    let card = &card.dense(!canvas.is_wide());
    let text = trimmed(card, corner, width);
    if canvas.is_wide() {
        canvas.card(card, text);
        return (text, text.center().1);
    }

    let area = Rect { h: text.h + BAND + 2.0 * MARKS - 2.0, ..text };
    canvas.rect("card", card.tone, area, 10.0);
    canvas.write(card, text);
    (area, area.bottom() - MARKS - BAND / 2.0 - 2.0)
}

fn send(canvas: &mut Canvas, tone: Tone, service: Rect, pod: Rect) {
    if canvas.is_wide() {
        canvas.arrow(tone, right_of(service), left_of(pod));
    } else {
        canvas.arrow_along(tone, &[(PADDING, service.bottom()), (PADDING, pod.center().1)], left_of(pod));
    }
}

impl Chart<'_> {
    fn lane(&mut self, canvas: &mut Canvas, lane: &Lane, middle: f32) {
        for (from, until, phase) in &lane.phases {
            let (tone, wordings) = words::phase(*phase);
            let x = self.axis.x(*from);
            let band = Rect::new(x, middle - BAND / 2.0, self.axis.x(*until) - x, BAND);
            // Nothing happens after the end, so the pause before the next pod stays visible.
            if matches!(phase, Phase::Completed | Phase::Failed) {
                let style = Style::Toned(tone);
                canvas.rect("solid", tone, Rect { w: 2.0, ..band }, 0.0);
                canvas.label(style, Rect { w: band.w.min(style.width(wordings[0]) + 1.5 * GAP), ..band }, wordings);
                continue;
            }
            canvas.rect("band", tone, band, 3.0);

            let complaint =
                words::complaint(lane.pod).filter(|_| *phase == Phase::NotReady && *until == lane.ended_at());
            let wordings: Vec<&str> = complaint.as_deref().into_iter().chain(wordings.iter().copied()).collect();
            let has_label = canvas.label(Style::Toned(Tone::Plain), band, &wordings);
            if !has_label && band.w >= PITCH && matches!(tone, Tone::Busy | Tone::Rule) {
                self.marks.push(Mark::Band(*phase));
            }
        }

        let beside = (BAND + MARKS) / 2.0;
        let probe = |(at, has_passed): &(u64, bool)| (*at, if *has_passed { Mark::Probe } else { Mark::FailedProbe });
        self.mark(canvas, lane.probes.iter().map(probe).collect(), middle - beside);
        self.mark(canvas, lane.restarts.iter().map(|at| (*at, Mark::Restart)).collect(), middle);
        self.mark(canvas, lane.requests.iter().map(Mark::of).collect(), middle + beside);

        let reach = if canvas.is_wide() { BAND / 2.0 + MARKS + 2.0 } else { beside };
        self.axis.cursor(canvas, middle - reach, middle + reach);
    }

    /// Draws a row of marks. Where they are too dense, failures go first.
    fn mark(&mut self, canvas: &mut Canvas, mut marks: Vec<(u64, Mark)>, y: f32) {
        marks.sort_by_key(|(_, mark)| *mark);
        self.marks.extend(marks.iter().map(|(_, mark)| *mark));

        let mut places: Vec<f32> = Vec::new();
        for alike in marks.chunk_by(|one, other| one.1 == other.1) {
            let taken = places.len();
            for x in alike.iter().map(|(at, _)| self.axis.x(*at)) {
                if places.iter().all(|other| (other - x).abs() >= PITCH) {
                    places.push(x);
                }
            }
            alike[0].1.draw(canvas, &places[taken..], y);
        }
    }

    fn legend(&mut self, canvas: &mut Canvas) {
        self.marks.sort_unstable();
        let (mut x, mut y) = (0.0, canvas.bottom + 4.0);

        for alike in self.marks.chunk_by(|one, other| one == other) {
            let (style, words) = match alike[0] {
                Mark::FailedRequest => (Style::Toned(Tone::Bad), "failed request"),
                Mark::Request => (Style::Soft, "answered request"),
                Mark::FailedProbe => (Style::Soft, "failed probe"),
                Mark::Probe => (Style::Soft, "passed probe"),
                Mark::Band(phase) => (Style::Soft, words::phase(phase).1[0]),
                Mark::Restart => (Style::Soft, "restart"),
            };
            let width = 14.0 + style.width(words);
            if x + width > canvas.width {
                (x, y) = (0.0, y + LINE + 2.0);
            }

            alike[0].draw(canvas, &[x + 5.0], y + LINE / 2.0);
            canvas.text(style, (x + 14.0, y), words);
            x += width + 1.5 * GAP;
        }
    }
}
