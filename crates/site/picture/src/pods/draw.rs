//! The shapes of the pods in a room.

use super::arrange::{Filling, Form, INDENT, LINE, Slot, caption, text_indent};
use super::occupant::{Contents, Kind, Occupant};
use super::words;
use crate::element::el;
use crate::labels::{SMALL, STRONG, first_fitting, fit, width};
use crate::layout::{Point, Rect, TWO_LINES};
use crate::objects::look::{Mark, count, health_class};
use crate::press::{Fold, Node};
use crate::shapes::{button, fold, fold_width, part, path_at, rect, sign, text};
use crate::state::State;
use crate::workers::{DOTS, LABELS};
use protocol::objects::Health;

/// The least width of a tile with a badge for its revision.
const BADGED: f32 = 140.0;
/// A tile below this width has no room for the ending of a name.
const NARROW: f32 = 104.0;

pub fn mark(mark: Mark, at: Point) -> Node {
    path_at(&format!("mark {}", mark.class()), mark.shape(), at)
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
        if room.node.is_empty() {
            let has_frame = self.is_excerpt && room.pods.h > 0.0;
            if occupants.is_empty() && self.contents.more == 0 && !has_frame {
                return hints(room.pods);
            }
            drawn.extend(self.caption_at.map(|at| text("caption", at, &caption(&self.contents))));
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
        let label = format!("{}: {}", self.room.node, self.contents.cause.as_ref()?);
        let lines = Some(self.cause_lines()).filter(|lines| !lines.is_empty())?;
        let mut group = el("g", "").with("role", "img").with("aria-label", &label);

        let Rect { x, y, .. } = self.for_cause;
        for (index, words) in (0_u8..).zip(lines) {
            group.kids.push(text("fact is-busy", (x + 2.0, y + 11.0 + LINE * f32::from(index)), &words));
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

        let at = Rect { x: line.right() - w, w, ..line };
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
            drawn.push(rect("fence", at.inset(-2.0), 13.0));
        }

        if let Some(name) = &slot.workload {
            let label = text("pod-name", (at.x + 8.0, at.center().1 + 4.5), name);
            drawn.push(el("g", "shared").kid(rect("", at, 11.0)).kid(label));
            let wide = self.cell * slot.occupants.len() as f32;
            let row = Rect::new(at.right() - 4.0 - wide, at.center().1 - self.cell / 2.0, wide + 1.0, self.cell);
            drawn.extend(self.marks(occupants(), row));
        } else {
            drawn.extend(occupants().map(|occupant| tile(occupant, slot)));
        }
        drawn
    }
}

/// While no pod waits for a node, their place explains the diagram.
fn hints(room: Rect) -> Vec<Node> {
    let line = |(class, y, words): (&str, f32, &str)| text(class, (room.x + 4.0, room.y + y), words);
    if room.h > 68.0 {
        let lines = [
            ("caption", 18.0, "Each arrow starts"),
            ("caption", 33.0, "at the caller."),
            ("click-hint", 52.0, "Click any part"),
            ("click-hint", 67.0, "or arrow."),
        ];
        lines.map(line).into()
    } else if room.w > 190.0 {
        vec![text("click-hint end", (room.right() - 4.0, room.y + 18.0), "Select any part or arrow")]
    } else {
        Vec::new()
    }
}

/// The group of an occupant, with its button if it has a panel.
fn group(occupant: &Occupant, look: &str, at: Rect) -> Node {
    let Occupant { pod, mark, alarm, notes, .. } = occupant;
    let body = rect("body", at, 11.0);
    let is_old = pod.revision < occupant.latest_revision;
    let mut class = format!("pod{look} {}{}", mark.class(), if is_old { " old" } else { "" });
    if pod.is_stand_in {
        class += " stand-in";
    }

    match occupant.kind {
        Kind::Pod => {
            let more = alarm.iter().chain(notes).map(|(words, _)| words);
            let about = more.fold(words::describe(pod), |about, words| format!("{about}; {words}"));
            let name = pod.part();
            part(&class, &name).kid(button(body, &name, &format!("{name}, {}", pod.phase.word()), &about))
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
    let mut group = group(occupant, " tile", *at).kid(mark(occupant.mark, (at.x + 12.5, y)));

    let mut room = at.w - INDENT - 4.0;
    let has_cause_beside = is_low && !lines.is_empty();
    if occupant.latest_revision > 0 && !has_cause_beside && at.w >= BADGED.min(width(&pod.workload, STRONG) + 95.0) {
        let words = format!("v{}", pod.revision);
        let wide = width(&words, STRONG) + 6.0;
        let badge = Rect::new(at.right() - wide - 5.0, y - 7.5, wide, 15.0);
        group = group.kid(rect("badge", badge, 5.0)).kid(text("revision", (badge.center().0, y + 4.5), &words));
        room -= wide + 2.0;
    }
    let name = if occupant.kind == Kind::Container {
        fit(&pod.name, STRONG, room)
    } else if (at.w < NARROW || has_cause_beside) && words::without_hash(pod).is_some() {
        fit(&pod.workload, STRONG, room)
    } else {
        words::shortened(pod, occupant.shares_prefix, room)
    };
    let mut label = text("pod-name", (at.x + INDENT, y + 4.5), &name);
    if words::without_hash(pod).is_some_and(|short| name.ends_with(&short)) {
        label = label.with("data-shortened", "");
    }
    group = group.kid(label);

    for (number, (words, health)) in (1_u8..).zip(lines) {
        let class =
            if *health == Health::Plain { "pod-word".into() } else { format!("pod-word {}", health_class(*health)) };
        let used = width(&name, STRONG) + 6.0;
        if !is_low {
            group = group.kid(text(&class, (at.x + text_indent(at.w), y + 4.5 + LINE * f32::from(number)), words));
        } else if room - used > 40.0 {
            group = group.kid(text(&class, (at.x + INDENT + used, y + 4.5), &fit(words, SMALL, room - used)));
        }
    }
    group
}
