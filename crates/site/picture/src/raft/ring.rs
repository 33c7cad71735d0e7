//! The members of a cluster on a ring, with their timers, their links and the messages on those.

use super::members::{Cluster, Process, Seat};
use super::request::Call;
use super::{Action, Node, Overlay, Packet};
use crate::arrows;
use crate::component::title;
use crate::element::el;
use crate::follow::numbers;
use crate::kinds::mark;
use crate::labels::cut;
use crate::layout::{Point, Rect, ZOOM_MIN, distance, tenths, towards};
use fnv1a::Fnv64;
use protocol::{Part, Power, Role, WireFate, WireKind, WireMessage};

/// The radius of a member's circle, and the distance from its center at which links end.
pub(super) const RADIUS: f32 = 36.0;
const REACH: f32 = RADIUS + 7.0;
/// The room between the outermost centers and the edge: beside them, and above or below them for a note.
const MARGIN: Point = (46.0, 60.0);
/// Where the messages of your commands begin, and the room that they leave to its label.
const CLIENT: Point = (18.0, 9.0);
const CLIENT_SIZE: Point = (50.0, 28.0);
/// The most letters of a name inside a circle, and of a note.
const NAME_LETTERS: usize = 9;
const NOTE_LETTERS: usize = 20;
const CROSS: &str = "M-5-5 5 5M5-5-5 5";

/// The size of a ring.
pub(super) fn size(seats: usize) -> Point {
    match seats {
        0 | 1 => (150.0, 120.0),
        2 => (280.0, 140.0),
        3 => (280.0, 240.0),
        4 | 5 => (310.0, 290.0),
        more => (60.0 * more as f32, 58.0 * more as f32),
    }
}

/// The centers of the members: the first one is at the top, and the others follow counterclockwise.
pub(super) fn places(seats: usize) -> Vec<Point> {
    let (width, height) = size(seats);
    match seats {
        0 | 1 => return vec![(width / 2.0, MARGIN.1)],
        2 => return vec![(MARGIN.0, height - MARGIN.1), (width - MARGIN.0, height - MARGIN.1)],
        _ => {}
    }

    let stretch =
        |(x, y): Point| (width / 2.0 + x * (width / 2.0 - MARGIN.0), height / 2.0 + y * (height / 2.0 - MARGIN.1));
    (0..seats).map(|seat| stretch(on_ring(seat, seats))).collect()
}

/// The place of a seat on a ring of at least three, stretched to the square from -1 to 1. The first seat is at the top,
/// and the others follow counterclockwise.
fn on_ring(seat: usize, seats: usize) -> Point {
    let on_circle = |seat: usize| {
        let angle = std::f32::consts::TAU * seat as f32 / seats as f32;
        (-angle.sin(), -angle.cos())
    };
    let widest = (0..seats).map(|seat| on_circle(seat).0).fold(0.0, f32::max);
    let lowest = on_circle(seats / 2).1;

    let (x, y) = on_circle(seat);
    (x / widest, 2.0 * (y + 1.0) / (lowest + 1.0) - 1.0)
}

/// A straight way from the edge of one circle to that of another.
#[derive(Clone, Copy)]
struct Way(Point, Point);

impl Way {
    fn between(from: Point, to: Point) -> Self {
        let edge = |center, other| match center == CLIENT {
            true => Rect::centered(CLIENT, CLIENT_SIZE.0, CLIENT_SIZE.1).exit(other),
            false => towards(center, other, REACH),
        };
        Self(edge(from, to), edge(to, from))
    }

    fn at(self, share: f32) -> Point {
        let Self(from, to) = self;
        (from.0 + (to.0 - from.0) * share, from.1 + (to.1 - from.1) * share)
    }

    /// One unit in its direction.
    fn direction(self) -> Point {
        let Self(from, to) = self;
        let length = distance(from, to).max(1.0);
        ((to.0 - from.0) / length, (to.1 - from.1) / length)
    }

    /// The same way moved to its right, so that the two directions of a link keep apart.
    fn lane(self, offset: f32) -> Self {
        let (x, y) = self.direction();
        let shift = |point: Point| (point.0 - y * offset, point.1 + x * offset);
        Self(shift(self.0), shift(self.1))
    }

    fn line(self, class: &str) -> Node {
        el("path", class).with("d", &arrows::line(&[self.0, self.1]))
    }

    fn arrow(self, class: &str) -> Node {
        let Self(from, tip) = self;
        let shaft = Self(from, towards(tip, from, arrows::HEAD)).line("shaft");
        el("g", class).kid(shaft).kid(el("path", "head").with("d", &arrows::head(from, tip)))
    }
}

fn group_at(class: &str, (x, y): Point) -> Node {
    el("g", class).with("transform", &format!("translate({} {})", tenths(x), tenths(y)))
}

fn text(class: &str, y: f32, words: &str) -> Node {
    el("text", class).with("y", &tenths(y)).with("aria-hidden", "true").text(words)
}

struct Ring<'a> {
    cluster: &'a Cluster<'a>,
    places: Vec<Point>,
    overlay: &'a Overlay<'a>,
}

pub(super) fn draw(cluster: &Cluster<'_>, calls: &[Call<'_>], overlay: &Overlay<'_>) -> Node {
    let count = cluster.seats.len();
    let ring = Ring { cluster, places: places(count), overlay };
    let pairs = || (0..count).flat_map(|one| (one + 1..count).map(move |other| (one, other)));

    let links = pairs().map(|(one, other)| ring.link(one, other));
    let switches = pairs().filter_map(|(one, other)| ring.switch(one, other));
    let members = (0..count).map(|index| ring.member(index));
    let group = |name: &str| el("g", "").with("role", "group").with("aria-label", name);

    let (width, height) = size(count);
    let class = match count {
        ..=3 => "raft-ring",
        4 | 5 => "raft-ring is-crowded",
        _ => "raft-ring is-crowded is-large",
    };
    // The stylesheet only widens it, so its text stays legible.
    el("svg", class)
        .with("width", &tenths(width * ZOOM_MIN))
        .with("viewBox", &format!("0 0 {width} {height}"))
        .kid(el("g", "").with("aria-hidden", "true").kids(links.collect()))
        .kid(group("Members on a ring").kids(members.collect()))
        .kid(group("Links").kids(switches.collect()))
        .kid(el("g", "").with("aria-hidden", "true").kids(ring.traffic(calls)))
}

/// The members side by side, for a place that is too small for their ring.
pub(super) fn lineup(cluster: &Cluster<'_>, overlay: &Overlay<'_>) -> Node {
    let ring = Ring { cluster, places: Vec::new(), overlay };
    let mut row = el("div", "raft-lineup").with("role", "group").with("aria-label", "Members");

    for seat in &cluster.seats {
        let (class, word) = state(seat);
        let tile = el("button", class).with("type", "button").on_press(Action::of(seat));
        let note = ring.note(seat).map(|note| el("em", "").text(&note));
        row.kids.push(tile.kid(el("b", "").text(seat.name())).kid(el("span", "").text(word)).kids_after(note));
    }
    row
}

impl Ring<'_> {
    fn way(&self, from: usize, to: usize) -> Way {
        Way::between(self.places[from], self.places[to])
    }

    fn ends(&self, one: usize, other: usize) -> Option<(Process<'_>, Process<'_>)> {
        self.cluster.seats[one].process.zip(self.cluster.seats[other].process)
    }

    fn link(&self, one: usize, other: usize) -> Node {
        let Some((first, second)) = self.ends(one, other) else {
            return self.way(one, other).line("raft-link is-idle");
        };
        if !first.is_linked_with(second) {
            return match (first.is_cut_from(second), second.is_cut_from(first)) {
                (true, false) => self.way(one, other).arrow("raft-link is-cut"),
                (false, true) => self.way(other, one).arrow("raft-link is-cut"),
                _ => self.way(one, other).line("raft-link is-cut"),
            };
        }

        // The arrows of a followed command are the only ones.
        let feeds = |leader: Process<'_>, follower: Process<'_>| {
            let follows = follower.runs() && follower.view.leader.as_deref() == Some(leader.name());
            leader.leads() && follows && self.overlay.way.is_empty()
        };
        match (feeds(first, second), feeds(second, first)) {
            (true, _) => self.way(one, other).arrow("raft-link is-feeding"),
            (_, true) => self.way(other, one).arrow("raft-link is-feeding"),
            _ if first.runs() && second.runs() => self.way(one, other).line("raft-link"),
            _ => self.way(one, other).line("raft-link is-idle"),
        }
    }

    /// The button in the middle of a link, which cuts or repairs it.
    fn switch(&self, one: usize, other: usize) -> Option<Node> {
        let (first, second) = self.ends(one, other)?;
        let is_cut = !first.is_linked_with(second);
        let between = format!("the link between {} and {}", first.name(), second.name());
        let isolated = [first, second].into_iter().find(|end| end.view.cut_incoming || end.view.cut_outgoing);

        let (label, action) = match isolated {
            // Only its own panel connects such a member again.
            Some(end) => (format!("See what cuts {between}"), Action::Member(end.name().to_owned())),
            None => (
                format!("{} {between}", if is_cut { "Repair" } else { "Cut" }),
                Action::Link { one: first.name().to_owned(), other: second.name().to_owned(), is_cut: !is_cut },
            ),
        };
        let switch = group_at(if is_cut { "raft-switch is-cut" } else { "raft-switch" }, self.way(one, other).at(0.5))
            .with("role", "button")
            .with("tabindex", "0")
            .on_press(action)
            .kid(el("title", "").text(&label))
            .kid(el("circle", "").with("r", "15"))
            .kid(el("path", "").with("d", CROSS));
        Some(switch.with("aria-label", &label))
    }

    fn member(&self, index: usize) -> Node {
        let seat = &self.cluster.seats[index];
        let (name, (class, word)) = (seat.name(), state(seat));
        let fits = name.chars().count() <= NAME_LETTERS;
        let note = self.note(seat);

        // The notes point away from the middle, where the links are.
        let (_, y) = self.places[index];
        let is_above = self.places.len() > 2 && y < size(self.places.len()).1 / 2.0 - 1.0;
        let (note_y, next_line) = if is_above { (-REACH - 5.0, -14.0) } else { (REACH + 13.0, 14.0) };
        let lines = (!fits)
            .then_some(("raft-note is-name", name))
            .into_iter()
            .chain(note.as_deref().map(|note| ("raft-note", note)));
        let lines = lines
            .zip([note_y, note_y + next_line])
            .map(|((class, words), y)| text(class, y, &cut(words, NOTE_LETTERS)));

        let part = Part::Member(name.to_owned());
        let learner = if seat.row.is_learner { " is-learner" } else { "" };
        let lit = if seat.process.is_some() && self.overlay.highlighted.contains(&part) { " is-lit" } else { "" };
        let wrong = if self.has_wrong_address(seat) { " has-wrong-address" } else { "" };
        group_at(&format!("raft-member {class}{learner}{lit}{wrong}"), self.places[index])
            .key(seat.row.id ^ Fnv64::of(name.as_bytes()))
            .kid(el("circle", "halo").with("r", &tenths(REACH + 3.0)))
            .kid(self.body(seat, note.as_deref()))
            .kid(text("raft-member-name", -2.0, if fits { name } else { "etcd" }))
            .kid(text("raft-role", 14.0, word))
            .kid(el("g", "").kids(lines.collect()))
            .kids_after(seat.process.and_then(|process| self.timer(process)))
            .on_press(Action::of(seat))
    }

    fn has_wrong_address(&self, seat: &Seat<'_>) -> bool {
        self.overlay.shows_addresses && seat.process.is_some_and(|process| !process.raft.wrong_addresses.is_empty())
    }

    /// The circle of a member. It alone is the button, so that its name does not have to repeat the changing texts.
    fn body(&self, seat: &Seat<'_>, note: Option<&str>) -> Node {
        let circle = el("circle", "body").with("r", &tenths(RADIUS));
        let (_, word) = state(seat);
        let Some(Process { view, .. }) = seat.process else {
            let label = [seat.name(), word].into_iter().chain(note).collect::<Vec<_>>().join(", ");
            return circle.with("role", "button").with("tabindex", "0").with("aria-label", &label);
        };

        let mut about = vec![if word == "pre-vote" { "pre-candidate" } else { word }.to_owned()];
        if view.power != Power::Stopped {
            about.push(format!("term {}, log {}, committed {}", view.term, view.last_index, view.commit));
        }
        about.extend(note.map(str::to_owned));

        let id = format!("{}on-ring-{:x}", self.overlay.id_prefix, Fnv64::of(view.name.as_bytes()));
        circle
            .with("role", "button")
            .with("tabindex", "0")
            .with("aria-label", &title(&view.part()))
            .with("aria-describedby", &id)
            .with("aria-pressed", if self.overlay.selected == Some(&view.name) { "true" } else { "false" })
            .with("data-component", &view.name)
            .kid(el("desc", "").with("id", &id).text(&about.join(", ")))
    }

    /// What is unusual about a member.
    fn note(&self, seat: &Seat<'_>) -> Option<String> {
        let Some(process) = seat.process else {
            let address = seat.row.peer_urls.first().map(|url| url.rsplit('/').next().unwrap_or(url).to_owned());
            return if seat.row.is_learner { Some("learner".to_owned()) } else { address };
        };
        let Process { view, raft } = process;
        let others = || self.cluster.processes().filter(|other| other.name() != process.name());
        let is_isolated = others().count() > 0 && others().all(|other| !process.is_linked_with(other));
        let is_behind = others().any(|other| other.view.power != Power::Stopped && other.view.term > view.term);
        let granted = raft.votes.iter().filter(|(_, is_granted)| *is_granted).count();

        Some(match (view.power, view.role) {
            (Power::Stopped, _) if raft.has_lost_data || raft.membership.id.is_none() => "has no data".to_owned(),
            (Power::Stopped | Power::Paused, _) if seat.row.is_learner => "learner".to_owned(),
            (Power::Stopped, _) => return None,
            _ if self.has_wrong_address(seat) => "wrong address".to_owned(),
            _ if is_isolated && !view.cut_off && others().all(|other| other.view.cut_off) => "alone".to_owned(),
            _ if is_isolated && is_behind => format!("cut off, term {}", view.term),
            _ if is_isolated || view.cut_off => "cut off".to_owned(),
            (Power::Running, Role::Candidate | Role::PreCandidate) => {
                format!("{granted} vote{}, needs {}", if granted == 1 { "" } else { "s" }, self.cluster.quorum())
            }
            _ if view.slow_disk => "slow disk".to_owned(),
            _ if view.clock_stopped => "clock stopped".to_owned(),
            _ if is_behind => format!("still in term {}", view.term),
            _ if seat.row.is_learner => "does not vote".to_owned(),
            _ if self.overlay.shows_versions => format!("etcd {}", raft.version),
            _ if self.cluster.leader().is_some() => return None,
            _ => {
                let is_campaigning = |other: &Process<'_>| other.runs() && other.view.role == Role::Candidate;
                let chosen = others().filter(is_campaigning).find(|other| view.vote.as_deref() == Some(other.name()));
                format!("votes for {}", chosen?.name())
            }
        })
    }

    /// The arc of the time that is left until a member campaigns, or until a leader sends heartbeats.
    fn timer(&self, Process { view, raft }: Process<'_>) -> Option<Node> {
        let counts = match view.role {
            Role::Leader => self.overlay.is_slow && self.places.len() > 1,
            Role::Learner => false,
            _ => true,
        };
        let now = self.overlay.now.filter(|_| counts && view.power == Power::Running && raft.patience > 0)?;
        let percent = (raft.acts_at.saturating_sub(now).saturating_mul(100) / raft.patience).min(100);

        let arc = el("circle", if percent < 25 { "raft-timer is-soon" } else { "raft-timer" })
            .with("r", &tenths(RADIUS + 4.0))
            .with("pathLength", "100")
            .with("stroke-dasharray", &format!("{percent} 100"));
        Some(arc.with("transform", "rotate(-90)"))
    }

    fn seat_of(&self, part: &Part) -> Option<usize> {
        let name = part.member()?;
        self.cluster.seats.iter().position(|seat| seat.process.is_some_and(|process| process.name() == name))
    }

    /// The way of a message; `None` unless it runs between two of these members, or between one and your command.
    fn way_of(&self, message: &WireMessage) -> Option<Way> {
        self.way_between(&message.from, &message.to)
    }

    fn way_between(&self, from: &Part, to: &Part) -> Option<Way> {
        let place = |part: &Part| match part {
            Part::Learner => Some(CLIENT),
            member => Some(self.places[self.seat_of(member)?]),
        };
        let (from, to) = (place(from)?, place(to)?);
        (from != to).then(|| Way::between(from, to))
    }

    /// The arrows from you to a member, and from there to its leader.
    fn call(&self, call: &Call<'_>) -> Vec<Node> {
        let member = Part::Member(call.member.to_owned());
        let first = self.way_between(&Part::Learner, &member);
        let second = call.passed_to.and_then(|leader| self.way_between(&member, &Part::Member(leader.to_owned())));

        let class = if call.has_failed { "raft-link is-call has-failed" } else { "raft-link is-call" };
        first.into_iter().chain(second).map(|way| way.lane(10.0).arrow(class)).collect()
    }

    /// The arrows of the earlier steps of a followed command, and the numbers of all.
    fn numbered_way(&self) -> (Vec<Node>, Vec<Node>) {
        let (mut arrows, mut discs) = (Vec::new(), Vec::new());
        for (index, stretch) in self.overlay.way.iter().enumerate() {
            let earlier = self.overlay.way[..index].iter().filter(|it| it.from == stretch.from && it.to == stretch.to);
            let shift = earlier.count() as f32 * numbers::SIZE;

            if let Some(way) = stretch.to.as_ref().and_then(|to| self.way_between(&stretch.from, to)) {
                let beside = way.lane(18.0);
                discs.push(numbers::disc(stretch, towards(beside.at(0.4), beside.at(9.0), shift)));
                arrows.extend((!stretch.is_current).then(|| way.lane(7.0).arrow("raft-link is-passed")));
            } else if let Some(seat) = self.seat_of(&stretch.from) {
                let (x, y) = self.places[seat];
                discs.push(numbers::disc(stretch, (x + RADIUS, y - RADIUS / 2.0 + shift)));
            }
        }
        (arrows, discs)
    }

    fn traffic(&self, calls: &[Call<'_>]) -> Vec<Node> {
        let Overlay { arrows, packets, .. } = self.overlay;
        let mut messages = arrows.iter().chain(packets.iter().map(|packet| packet.message));
        let has_client = messages.any(|message| {
            (message.from == Part::Learner || message.to == Part::Learner) && self.way_of(message).is_some()
        });
        let (passed, numbers) = self.numbered_way();
        let client = (has_client || !passed.is_empty() || !calls.is_empty())
            .then(|| group_at("raft-client", CLIENT).kid(text("", 4.0, "client")));

        let arrow = |message: &WireMessage| {
            Some(self.way_of(message)?.lane(7.0).arrow(&format!("raft-link is-step {}", mark(message.kind).class)))
        };
        let current = arrows.iter().filter_map(arrow).chain(calls.iter().flat_map(|call| self.call(call)));
        vec![
            el("g", "").kids_after(client),
            el("g", "").kids(passed.into_iter().chain(current).chain(numbers).collect()),
            el("g", "").kids(packets.iter().filter_map(|packet| self.packet(packet)).collect()),
        ]
    }

    fn packet(&self, &Packet { message, progress, entry, is_in_flight }: &Packet<'_>) -> Option<Node> {
        let way = self.way_of(message)?;
        let seats = self.seat_of(&message.from).zip(self.seat_of(&message.to));
        let ends = seats.and_then(|(from, to)| self.ends(from, to));
        let is_blocked = ends.is_some_and(|(from, to)| from.is_cut_from(to));

        // In a paused world, a message that has just left, or that waits, must still be seen on its link.
        let share = match message.fate {
            _ if is_blocked => progress.clamp(0.1, 0.2),
            WireFate::Lost => progress.min(0.5),
            WireFate::Refused => progress.min(0.85),
            WireFate::Carried if is_in_flight => 0.3 + 0.55 * progress,
            WireFate::Carried => progress,
        };
        let look = mark(message.kind);
        let is_routine = matches!(message.kind, WireKind::Heartbeat | WireKind::HeartbeatAnswer);
        let shape = match entry {
            Some(index) => entry_pill(index),
            None if message.fate != WireFate::Carried && progress > 0.6 => el("path", "packet lost").with("d", CROSS),
            None if is_routine => el("path", &format!("packet subdued {}", look.class)).with("d", look.shape),
            None => el("path", &format!("packet {}", look.class)).with("d", look.shape),
        };

        let at = way.lane(if entry.is_some() { 0.0 } else { 7.0 }).at(share);
        if !is_in_flight {
            return Some(group_at("raft-packet", at).key(message.id).kid(shape));
        }
        let class = if self.overlay.chosen == Some(message.id) { "raft-flight is-chosen" } else { "raft-flight" };
        let hit = el("circle", "hit").with("r", "15");
        Some(group_at(class, at).key(message.id).on_press(Action::Choose(message.id)).kid(hit).kid(shape))
    }
}

/// A log entry on its way, which looks like its cell in the strips.
fn entry_pill(index: u64) -> Node {
    let number = index.to_string();
    let width = 12.0 + 8.0 * number.len() as f32;
    let pill = el("rect", "").with("x", &tenths(-width / 2.0)).with("width", &tenths(width));
    el("g", "raft-entry").kid(pill.with("y", "-11").with("height", "22").with("rx", "6")).kid(text("", 4.5, &number))
}

/// The class of a member, and the word in its circle.
fn state(seat: &Seat<'_>) -> (&'static str, &'static str) {
    let Some(Process { view, raft }) = seat.process else {
        return ("is-absent", if seat.row.name.is_empty() { "unstarted" } else { "absent" });
    };
    match (view.power, view.role) {
        (Power::Stopped, _) if seat.row.name.is_empty() && raft.membership.id.is_none() => ("is-absent", "unstarted"),
        (Power::Stopped, _) if seat.has_failed() => ("is-stopped has-failed", "failed"),
        (Power::Stopped, _) => ("is-stopped", "stopped"),
        (Power::Paused, _) => ("is-paused", "paused"),
        _ if raft.membership.id.is_none() => ("is-absent", "joining"),
        (_, Role::Leader) => ("is-leader", "leader"),
        (_, Role::Candidate) => ("is-candidate", "candidate"),
        (_, Role::PreCandidate) => ("is-candidate", "pre-vote"),
        (_, Role::Learner) => ("is-follower", "learner"),
        (_, Role::Follower) => ("is-follower", "follower"),
    }
}
