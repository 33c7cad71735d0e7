//! The shapes in front of the nodes.

use super::{Front, Notice, Role, Stop, lines_in};
use crate::element::el;
use crate::icon::Icon;
use crate::labels::{LINE, REGULAR, SMALL, STRONG, fit, width, wrap};
use crate::layout::{Rect, TWO_LINES};
use crate::objects::look::health_class;
use crate::pods::{marks, marks_width};
use crate::press::Node;
use crate::scaler::Scaler;
use crate::shapes::{button, lift, part, path_at, rect, spoken_object, text};
use lesson::spotlight::Spotlight;
use protocol::decisions::Component;

/// More marks become a bar.
const MARKS_MAX: usize = 4;
/// Two people, around the origin.
const PEOPLE: &str =
    "M-6-3.5a3 3 0 1 0 6 0a3 3 0 1 0-6 0M-9 7c1-6.5 11-6.5 12 0M3-6.5a3 3 0 0 1 0 6M5.5 2.5c2 1 3 2 3.5 4.5";

impl Front {
    pub fn draw(&self, spotlight: &Spotlight) -> Vec<Node> {
        let mut drawn: Vec<Node> = self.stops.iter().map(|stop| stop.draw(spotlight)).collect();
        drawn.extend(self.scaler.map(Scaler::draw));
        drawn.extend(self.margin.map(hints));
        drawn.extend(self.notice.as_ref().map(|(at, words)| notice(words, *at)));
        drawn
    }
}

impl Stop {
    fn draw(&self, spotlight: &Spotlight) -> Node {
        let (at, health) = (self.rect, health_class(self.health));
        let acts = if self.part().is_some_and(|part| spotlight.is_acting(part)) { " acts" } else { "" };
        let (class, radius) = match self.role {
            Role::NameServer => ("chip c-balancer", 9.0),
            Role::Visitors => ("visitors", 9.0),
            Role::Entry | Role::Service => ("stop c-proxy", at.h / 2.0),
            Role::DeadAddress => ("stop dead", 7.0),
        };

        let (class, body) = (format!("{class} {health}{acts}"), rect("body", at, radius));
        let mut group = match self.part() {
            Some(own) if self.role == Role::NameServer => {
                part(&class, own).kid(lift(at)).kid(button(body, own, "CoreDNS, the name server", &self.about))
            }
            Some(own) => part(&class, own).kid(button(body, own, &spoken_object(own), &self.about)),
            None => {
                let group = el("g", &class).with("role", "img").with("aria-label", &self.about).kid(body);
                Node { action: self.control.clone(), ..group }
            }
        };
        group.kids.extend(match self.role {
            Role::NameServer => self.name_server(),
            Role::Visitors => self.visitors(),
            Role::Entry | Role::Service | Role::DeadAddress => self.words(),
        });
        group
    }

    fn name_server(&self) -> Vec<Node> {
        let (at, y) = (self.rect, self.rect.center().1);
        let mut drawn = vec![
            Icon::of_component(Component::Dns).draw((at.x + 14.0, y), 19.0),
            text("name", (at.x + 28.0, y + 4.5), &self.name),
        ];
        drawn.extend(marks(&self.marks[..self.marks.len().min(2)], MARKS_MAX, (at.right() - 5.0, y)));
        drawn
    }

    /// They end at their arrow: in one line after an icon, or in two.
    fn visitors(&self) -> Vec<Node> {
        let (right, y) = (self.rect.right() - 4.0, self.rect.center().1);
        let tone = format!("fact end {}", health_class(self.health));
        let name = right - width("some errors", STRONG) - 5.0;
        if name - width(&self.name, STRONG) < self.rect.x - 12.0 {
            return vec![text("name end", (right, y - 3.0), &self.name), text(&tone, (right, y + 12.0), &self.caption)];
        }

        let name = right - width(&self.caption, STRONG) - 5.0;
        let mut drawn =
            vec![text("name end", (name, y + 4.5), &self.name), text(&tone, (right, y + 4.5), &self.caption)];
        let icon = name - width(&self.name, STRONG) - 14.0;
        if icon - 9.0 >= self.rect.x {
            drawn.push(path_at("people", PEOPLE, (icon, y)));
        }
        drawn
    }

    /// Its kind and name, a caption if there is a line for one, and its marks.
    fn words(&self) -> Vec<Node> {
        let (at, middle) = (self.rect, self.rect.center().1);
        let padding = if self.role == Role::DeadAddress { 6.0 } else { 0.3 * at.h + 3.0 };
        let end = if self.marks.is_empty() { 0.0 } else { marks_width(self.marks.len(), MARKS_MAX) + 2.0 };
        let (mut x, room) = (at.x + padding, at.w - 2.0 * padding - end + 2.0);

        let has_caption = at.h >= TWO_LINES && !self.caption.is_empty() && width(&self.caption, REGULAR) <= room;
        let y = if has_caption { middle - 3.0 } else { middle + 4.5 };
        let mut drawn = Vec::new();
        if !self.kind.is_empty() && width(&self.kind, SMALL) + 3.0 + width(&self.name, STRONG) <= room {
            drawn.push(text("kind", (x, y), &self.kind));
            x += width(&self.kind, SMALL) + 3.0;
        }
        drawn.push(text("name", (x, y), &fit(&self.name, STRONG, room)));
        if has_caption {
            drawn.push(text("fact", (at.x + padding, middle + 12.0), &self.caption));
        }
        drawn.extend(marks(&self.marks, MARKS_MAX, (at.right() - padding + 3.0, middle)));
        drawn
    }
}

fn notice(Notice { words, health }: &Notice, at: Rect) -> Node {
    let lines = wrap(words, STRONG, at.w, lines_in(at));
    let class = format!("fact {}", health_class(*health));
    let top = at.center().1.min(at.y + 4.0 + LINE * lines.len() as f32) + 11.0 - LINE / 2.0 * lines.len() as f32;

    let line = |(index, words): (u8, &String)| text(&class, (at.x, top + LINE * f32::from(index)), words);
    el("g", "").with("role", "img").with("aria-label", words).kids((0..).zip(&lines).map(line).collect())
}

/// How to read the diagram, and that it answers.
fn hints(room: Rect) -> Node {
    let lines: &[(&str, f32, &str)] = match (room.w, room.h) {
        (100.0.., 72.0..) => &[
            ("click-hint", 14.0, "Click any part"),
            ("click-hint", 30.0, "or arrow."),
            ("caption", 51.0, "An arrow starts"),
            ("caption", 67.0, "at the caller."),
        ],
        (190.0.., _) => &[("click-hint", 17.0, "Select any part or arrow")],
        (100.0.., 36.0..) => &[("click-hint", 14.0, "Click any part"), ("click-hint", 30.0, "or arrow.")],
        (_, 36.0..) => &[("click-hint", 14.0, "Select"), ("click-hint", 30.0, "any part")],
        _ => &[],
    };
    el("g", "").kids(lines.iter().map(|(class, y, words)| text(class, (room.x, room.y + y), words)).collect())
}
