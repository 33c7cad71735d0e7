//! The shapes of the pods in a room.

use super::arrange::{Filling, Form, INDENT, LINE, Slot, caption, text_indent};
use super::occupant::{Contents, Kind, Occupant};
use super::words;
use crate::element::el;
use crate::labels::{SMALL, STRONG, first_fitting, width};
use crate::layout::{Point, Rect, TWO_LINES};
use crate::objects::look::{Mark, count, health_class};
use crate::press::{Fold, Node};
use crate::records::Tint;
use crate::shapes::{button, fold, fold_width, part, path_at, rect, sign, text};
use crate::state::State;
use crate::workers::{DOTS, LABELS};

/// The width of a mark in a row of them, and the most width of a bar that stands for many.
const MARK: f32 = 13.0;
const BAR: f32 = 56.0;

pub fn mark(mark: Mark, at: Point) -> Node {
    path_at(&format!("mark {}", mark.class()), mark.shape(), at)
}

/// The width of [`marks`].
pub fn marks_width(number: usize, most: usize) -> f32 {
    if number <= most { MARK * number as f32 } else { BAR.min(MARK * most as f32) }
}

/// Marks that end at a point, or a bar with their shares if there are more than `most`.
pub fn marks(all: &[Mark], most: usize, (right, y): Point) -> Vec<Node> {
    let left = right - marks_width(all.len(), most);
    if all.len() > most {
        return shares(all.to_vec(), Rect::new(left + 1.0, y - 3.5, right - left - 2.0, 7.0));
    }
    (0_u8..).zip(all).map(|(index, own)| mark(*own, (left + MARK * (f32::from(index) + 0.5), y))).collect()
}

/// A bar with the share of each kind of mark.
pub fn shares(mut marks: Vec<Mark>, bar: Rect) -> Vec<Node> {
    marks.sort_unstable();
    let (mut x, mut drawn) = (bar.x, Vec::new());
    for alike in marks.chunk_by(|one, other| one == other) {
        let w = bar.w * alike.len() as f32 / marks.len() as f32;
        drawn.push(rect(&format!("dot {}", alike[0].class()), Rect { x, w, ..bar }, 1.5));
        x += w;
    }
    drawn
}

impl Filling {
    pub fn draw(&self) -> Vec<Node> {
        let (room, occupants) = (&self.room, &self.contents.occupants);
        let mut drawn = Vec::new();
        if room.node.is_empty() && room.pods.h > 0.0 {
            drawn.push(text("caption", (room.pods.x + 2.0, room.pods.y + 13.0), &caption(&self.contents)));
        }
        let Contents { system, folded_agents, is_unfolded, .. } = &self.contents;
        let has_fold = !system.is_empty() || !folded_agents.is_empty() || (*is_unfolded && !self.is_excerpt);
        drawn.extend(room.fold.filter(|_| has_fold).map(|line| self.fold(line)));
        drawn.extend(self.cause());

        let (across, down) = ((self.area.w / self.cell) as usize, (self.area.h / self.cell) as usize);
        if self.area.h <= DOTS {
            drawn.extend(self.dots());
        } else if occupants.is_empty()
            && self.contents.cause.is_none()
            && !self.is_excerpt
            && !room.node.is_empty()
            && self.area.h >= 2.0 * LINE
        {
            let (x, y) = self.area.center();
            drawn.push(text(
                "caption middle",
                (x, y + 3.0),
                first_fitting(&["none of your pods", ""], SMALL, self.area.w),
            ));
        } else if !self.slots.is_empty() {
            drawn.extend(self.slots.iter().flat_map(|slot| self.slot(slot)));
        } else if occupants.len() > across * down {
            drawn.extend(self.summary(self.area));
        } else {
            drawn.extend(self.marks(occupants.iter(), self.area));
        }
        drawn
    }

    fn cause(&self) -> Option<Node> {
        let (remark, lines) = (self.remark()?, Some(self.remark_lines()).filter(|lines| !lines.is_empty())?);
        let (label, class) = (format!("{}: {}", self.room.node, remark.words), health_class(remark.health));
        let mut group = el("g", "").with("role", "img").with("aria-label", &label);

        let Rect { x, y, .. } = self.for_cause;
        for (index, words) in (0_u8..).zip(lines) {
            group.kids.push(text(&format!("fact {class}"), (x + 2.0, y + 11.0 + LINE * f32::from(index)), &words));
        }
        Some(group)
    }

    /// The button for the system pods of a node, which ends at the right.
    fn fold(&self, line: Rect) -> Node {
        let (node, system) = (&self.room.node, &self.contents.system);
        let yours = if self.area.h > 0.0 { 0 } else { self.contents.occupants.len() };
        let number = system.len() + yours;
        let all = count(number, if yours > 0 { "pod" } else { "system pod" });
        let mut label = format!("{all} on {node}");
        let mut wordings =
            [all.clone(), if yours > 0 { all } else { format!("{number} system") }, format!("+{number}")];

        let broken = self.contents.folded_agents.iter().zip(LABELS).find(|(state, _)| state.is_broken());
        if let Some((state, agent)) = broken {
            label += &format!(", whose {agent} is {}", state.word());
            wordings[0] = format!("{agent} {}", state.word());
            wordings[1] = agent.into();
        }
        let words = first_fitting(&wordings.each_ref().map(String::as_str), SMALL, line.w - fold_width(""));
        let w = fold_width(words).max(self.target);

        let at = Rect { x: line.right() - w - if broken.is_some() { 8.0 } else { 0.0 }, w, ..line };
        fold(at, Fold::SystemPods(node.clone()), &label, words, self.contents.is_unfolded)
            .kids_after(broken.map(|(state, _)| sign(*state, (at.right() + 6.0, at.center().1))))
    }

    /// The number of pods without a seat, above a bar with their states. It unfolds all pods of its node.
    fn counter(&self, Slot { rect: at, occupants, .. }: &Slot) -> Vec<Node> {
        let (node, number) = (&self.room.node, occupants.len());
        let wordings = [format!("{number} more"), format!("+{number}")];
        let words = first_fitting(&[&wordings[0], &wordings[1]], SMALL, at.w - fold_width(""));

        let marks = occupants.iter().map(|index| self.contents.occupants[*index].mark).collect();
        let mut drawn = shares(marks, Rect::new(at.x + 4.0, at.bottom() - 5.0, at.w - 8.0, 4.0));
        let label = format!("{} on {node}", count(number, "more pod"));
        drawn.push(fold(*at, Fold::SystemPods(node.clone()), &label, words, false));
        drawn
    }

    /// A square for each pod, or a bar if there are too many. A sign marks a node with a failing pod.
    fn dots(&self) -> Vec<Node> {
        let (room, occupants) = (self.area, &self.contents.occupants);
        if room.h < DOTS {
            return Vec::new();
        }

        let marks: Vec<Mark> = occupants.iter().map(|occupant| occupant.mark).collect();
        let is_failing = marks.contains(&Mark::Failing);
        let mut drawn = if self.slots.is_empty() {
            shares(marks, room)
        } else {
            let square = |slot: &Slot| rect(&format!("dot {}", marks[slot.occupants[0]].class()), slot.rect, 3.0);
            self.slots.iter().map(square).collect()
        };
        drawn.extend(is_failing.then(|| sign(State::Stopped, (room.right() - 3.0, room.y + 1.0))));
        drawn
    }

    /// More pods than have room: their numbers, a bar, and marks for the failing ones.
    fn summary(&self, room: Rect) -> Vec<Node> {
        let occupants = &self.contents.occupants;
        let with = |mark: Mark| occupants.iter().filter(move |occupant| occupant.mark == mark);
        let (all, ready, failing) = (occupants.len(), with(Mark::Ready).count(), with(Mark::Failing).count());
        let (class, wordings) = match failing {
            0 => ("caption", [format!("{all} pods: {ready} ready"), format!("{all} pods")]),
            _ => {
                ("alarm", [format!("{all} pods: {ready} ready, {failing} failing"), format!("{failing} of {all} fail")])
            }
        };

        let bar = Rect::new(room.x + 2.0, room.y + LINE + 1.0, room.w - 4.0, (room.h - LINE - 1.0).min(DOTS));
        let mut drawn = shares(occupants.iter().map(|occupant| occupant.mark).collect(), bar);
        drawn.push(text(class, (bar.x, room.y + 12.0), first_fitting(&[&wordings[0], &wordings[1]], SMALL, bar.w)));
        if self.slots.is_empty() && bar.bottom() + 2.0 + self.cell <= room.bottom() {
            let row = Rect { y: bar.bottom() + 2.0, ..room };
            drawn.extend(self.marks(with(Mark::Failing).take((room.w / self.cell) as usize), row));
        }
        drawn
    }

    /// Pods as marks in rows.
    fn marks<'a>(&self, occupants: impl Iterator<Item = &'a Occupant>, within: Rect) -> Vec<Node> {
        let across = ((within.w / self.cell) as usize).max(1);
        let place = |(index, occupant): (usize, &Occupant)| {
            let (column, row) = ((index % across) as f32, (index / across) as f32);
            let at = Rect::new(within.x + self.cell * column, within.y + self.cell * row, self.cell, self.cell);
            group(occupant, "", at).kid(mark(occupant.mark, at.center()))
        };
        occupants.enumerate().map(place).collect()
    }

    fn slot(&self, slot: &Slot) -> Vec<Node> {
        let occupants = || slot.occupants.iter().map(|index| &self.contents.occupants[*index]);
        let at = slot.rect;
        match slot.form {
            Form::Tile => {}
            Form::Mark => return self.marks(occupants(), at),
            Form::Count => return self.counter(slot),
            Form::Summary => return self.summary(at),
        }

        let mut drawn = Vec::new();
        if occupants().all(|occupant| occupant.is_fenced) {
            drawn.push(rect("fence", at.inset(-2.0), 7.0));
        }

        if let Some(name) = &slot.workload {
            let label = text("pod-name", (at.x + 8.0, at.center().1 + 4.5), name);
            let tint = occupants().find_map(|occupant| occupant.tint).map_or("", Tint::class);
            drawn.push(el("g", &format!("shared {tint}")).kid(rect("", at, 5.0)).kid(label));
            let wide = self.cell * slot.occupants.len() as f32;
            let row = Rect::new(at.right() - 4.0 - wide, at.center().1 - self.cell / 2.0, wide + 1.0, self.cell);
            drawn.extend(self.marks(occupants(), row));
        } else {
            drawn.extend(occupants().map(|occupant| tile(occupant, slot)));
        }
        drawn
    }
}

/// The group of an occupant, with its button if it has a panel.
fn group(occupant: &Occupant, look: &str, at: Rect) -> Node {
    let Occupant { pod, mark, alarm, notes, .. } = occupant;
    let body = rect("body", at, 5.0);
    let is_old = pod.revision < occupant.latest_revision;
    let mut class = format!("pod{look} {}{}", mark.class(), if is_old { " old" } else { "" });
    if let Some(tint) = occupant.tint {
        class = format!("{class} {}", tint.class());
    }
    if pod.is_stand_in {
        class += " stand-in";
    }

    match occupant.kind {
        Kind::Pod => {
            let more = alarm.iter().chain(notes).map(|(words, _)| words);
            let about = more.fold(words::describe(pod), |about, words| format!("{about}; {words}"));
            let name = pod.part();
            part(&class, &name).kid(button(body, &name, &format!("{name}, {}", pod.status), &about))
        }
        Kind::Trace => {
            let label = format!("You deleted the pod {}", pod.name);
            el("g", &format!("{class} trace")).with("role", "img").with("aria-label", &label).kid(body)
        }
        Kind::Container => {
            let label = format!("{}: {}", pod.name, pod.status);
            el("g", &format!("{class} container")).with("role", "img").with("aria-label", &label).kid(body)
        }
    }
}

fn tile(occupant: &Occupant, Slot { rect: at, lines, .. }: &Slot) -> Node {
    let pod = &occupant.pod;
    let is_low = at.h < TWO_LINES;
    let y = if is_low { at.center().1 } else { at.center().1 - 7.5 * lines.len() as f32 + 0.5 };
    let mut group = group(occupant, " tile", *at).kid(mark(occupant.mark, (at.x + 11.0, y)));

    let mut room = at.w - INDENT - 3.0;
    let beside = lines.first().filter(|_| is_low).map(|(words, _)| width(words, SMALL) + 6.0);
    room -= beside.unwrap_or(0.0);
    let revision = format!("v{}", pod.revision);
    let wide = width(&revision, STRONG) + 6.0;
    if occupant.latest_revision > 0 && beside.is_none() && width(&pod.workload, STRONG) + wide + 4.0 <= room {
        let badge = Rect::new(at.right() - wide - 4.0, y - 7.0, wide, 14.0);
        group = group.kid(rect("badge", badge, 4.0)).kid(text("revision", (badge.center().0, y + 4.5), &revision));
        room -= wide + 2.0;
    } else if let Some(restarts) = words::untold_restarts(pod, lines).filter(|_| !is_low) {
        group.kids.push(text("pod-word end", (at.right() - 5.0, y + 4.5), &restarts));
        room -= width(&restarts, SMALL) + 4.0;
    }

    let (name, ending) = words::shortened(pod, occupant.shares_prefix, occupant.naming, room);
    let mut label = text("pod-name", (at.x + INDENT, y + 4.5), "").kid(el("tspan", "").text(&name));
    if !ending.is_empty() {
        label.kids.push(el("tspan", "ending").with("dx", "4").text(ending));
    }
    group.kids.push(label);

    for (number, (words, health)) in (1_u8..).zip(lines) {
        let class = format!("pod-word {}", health_class(*health));
        group.kids.push(if is_low {
            text(&format!("{class} end"), (at.right() - 5.0, y + 4.5), words)
        } else {
            text(&class, (at.x + text_indent(words, at.w), y + 4.5 + LINE * f32::from(number)), words)
        });
    }
    group
}
