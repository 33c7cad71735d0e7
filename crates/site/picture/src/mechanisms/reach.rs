//! Who can reach whom: callers on the left, servers on the right, and their policies as fences.

use super::Shot;
use super::canvas::{Canvas, Card, GAP, PADDING, Style, Tone};
use super::named::Named;
use crate::layout::Rect;
use lesson::scene::Refusal;
use page::words::count;
use protocol::mechanisms::{Connection, Party, Passage, Reach};

/// The distance between the ends of two lines.
const PITCH: f32 = 20.0;

/// The card of a pod, and its fence, which is the same box without policies.
#[derive(Clone, Copy)]
struct Place {
    card: Rect,
    fence: Rect,
}

pub(super) fn draw(canvas: &mut Canvas, reach: &Reach, shot: Shot) {
    let server = &reach.servers[0];
    let fold = canvas.fold;
    if !fold.is_brief {
        canvas.paragraph(Style::Title, &format!("Who can reach {}?", server.workload));
        canvas.bottom += PADDING;
    }

    let top = canvas.bottom;
    let (shown, more) = fold.split(&reach.callers);
    let width = if canvas.is_wide() { canvas.width * 0.41 } else { canvas.width / 2.0 - GAP };
    let is_shared = reach.callers.first().is_some_and(|caller| caller.namespace == server.namespace);
    let callers =
        shown.iter().enumerate().map(|(index, party)| (party, caller_card(reach, index, shot).dense(fold.is_tight)));
    let servers = reach.servers.iter().map(|party| (party, server_card(party, shot).dense(fold.is_tight)));

    let left =
        Column { area: Rect::new(0.0, top, width, 0.0), lines: reach.servers.len(), way: "out", has_title: true };
    let area = Rect { x: canvas.width - width, ..left.area };
    let right = Column { area, lines: shown.len(), way: "in", has_title: !is_shared };
    let (callers, mut zones) = left.draw(canvas, &callers.collect::<Vec<_>>());
    let (servers, server_zones) = right.draw(canvas, &servers.collect::<Vec<_>>());

    if is_shared {
        // It reaches across, down to where another namespace begins.
        let most = |column: &[Rect]| if column.len() > 1 { column[0].h } else { f32::MAX };
        let height = zones[0].h.max(server_zones[0].h).min(most(&zones)).min(most(&server_zones));
        zones.push(Rect::new(0.0, top, canvas.width, height));
    }
    canvas.zone(&[zones, server_zones].concat());

    for connection in reach.connections.iter().filter(|connection| connection.caller < shown.len()) {
        let (tone, _) = verdict(reach, connection, shot);
        connect(canvas, connection, tone, &callers, &servers);
    }
    canvas.omit(&[(more, "caller")]);
    if callers.is_empty() {
        canvas.bottom += GAP;
        canvas.paragraph(Style::Soft, "There is no other pod that could call it.");
    }
}

fn pod_card(party: &Party, shot: Shot) -> Card {
    Card::new(Tone::Plain).about(shot.workload(Some(&party.namespace), &party.workload))
}

fn caller_card(reach: &Reach, index: usize, shot: Shot) -> Card {
    let party = &reach.callers[index];
    let mut card = pod_card(party, shot).name(&party.workload).soft(&party.labels);

    for connection in reach.connections.iter().filter(|connection| connection.caller == index) {
        let (tone, words) = verdict(reach, connection, shot);
        card = card.with(Style::Toned(tone), words);
    }
    card
}

/// The tone says whether a connection fares as it should, and not whether it is open.
fn verdict(reach: &Reach, connection: &Connection, shot: Shot) -> (Tone, String) {
    let Party { namespace, workload, .. } = &reach.callers[connection.caller];
    let is_unwanted =
        shot.emphasis.refusals.contains(&Refusal::Caller { namespace: namespace.clone(), workload: workload.clone() });
    let name = &reach.servers[connection.server].workload;

    match (connection.server, connection.passage) {
        (0, Passage::Open) if is_unwanted => (Tone::Bad, format!("reaches {name}, but should not")),
        (0, Passage::Open) => (Tone::Good, format!("reaches {name}")),
        (0, Passage::Closed) => (Tone::Bad, format!("is refused by {name}")),
        (0, _) if is_unwanted => (Tone::Good, "is kept out, as intended".to_owned()),
        (0, _) => (if shot.is_scene { Tone::Bad } else { Tone::Rule }, format!("cannot reach {name}")),
        (_, Passage::Open) => (Tone::Good, "can look up names".to_owned()),
        _ => (Tone::Bad, "cannot look up names".to_owned()),
    }
}

fn server_card(party: &Party, shot: Shot) -> Card {
    let port = party.port.map_or("no open port".to_owned(), |port| format!("port {port}"));
    let card = pod_card(party, shot).name(format!("{}, {port}", party.workload)).soft(&party.labels);
    if party.policies.is_empty() { card.soft("no policy limits who gets in") } else { card }
}

struct Column {
    area: Rect,
    /// How many lines end at each card.
    lines: usize,
    /// Which way its policies let connections pass.
    way: &'static str,
    /// Whether the first namespace gets its name here.
    has_title: bool,
}

impl Column {
    /// Returns the places of the pods, and the boxes of their namespaces.
    fn draw(&self, canvas: &mut Canvas, pods: &[(&Party, Card)]) -> (Vec<Place>, Vec<Rect>) {
        let (mut places, mut zones) = (Vec::new(), Vec::new());
        let mut top = self.area.y;

        for group in pods.chunk_by(|one, other| one.0.namespace == other.0.namespace) {
            let Party { namespace, namespace_labels: labels, .. } = group[0].0;
            let labels = if labels.is_empty() { String::new() } else { format!(" ({labels})") };
            let title = Card::new(Tone::Plain).soft(format!("Namespace {namespace}{labels}"));
            let head = title.at((self.area.x, top), self.area.w);
            if self.has_title || !zones.is_empty() {
                canvas.write(&title.about(Named::new("Namespace", "", namespace)), head);
            }

            let mut y = head.bottom();
            for (party, card) in group {
                let place = self.pod(canvas, party, card, y);
                y = place.fence.bottom() + PADDING;
                places.push(place);
            }
            zones.push(Rect { h: y - top, ..head });
            top = y + GAP;
        }
        (places, zones)
    }

    fn pod(&self, canvas: &mut Canvas, party: &Party, card: &Card, y: f32) -> Place {
        let mut fence = Rect::new(self.area.x + PADDING, y, self.area.w - 2.0 * PADDING, 0.0);
        let (side, above) = match (party.policies.is_empty(), canvas.is_wide()) {
            (true, _) => (0.0, 0.0),
            (false, true) => (28.0, PADDING),
            (false, false) => (12.0, PADDING),
        };
        let mut area = card.at((fence.x + side, y + above), fence.w - 2.0 * side);
        area.h = area.h.max(PITCH * self.lines as f32);
        fence.h = above + area.h;

        if !party.policies.is_empty() {
            // The cards of the policies share their padding.
            fence.h += 1.5 * PADDING;
            for rules in self.rules(party, canvas.fold.most) {
                let rules = rules.dense(canvas.fold.is_tight);
                let h = rules.height(fence.w) - 1.5 * PADDING;
                canvas.write(&rules, Rect { y: fence.bottom() - 0.75 * PADDING, h, ..fence });
                fence.h += h;
            }
            canvas.rect("fence", Tone::Rule, fence, 14.0);
        }
        canvas.card(card, area);
        Place { card: area, fence }
    }

    fn rules(&self, party: &Party, most: usize) -> Vec<Card> {
        let card = |name: &str| Card::new(Tone::Rule).about(Named::new("NetworkPolicy", &party.namespace, name));
        let lines: usize = party.policies.iter().map(|policy| 1 + policy.rules.len()).sum();
        if lines > most {
            let names: Vec<&str> = party.policies.iter().map(|policy| policy.name.as_str()).collect();
            let rules = count((lines - names.len()) as u32, "rule");
            return vec![card(names[0]).name(format!("NetworkPolicy {}", names.join(", "))).says(rules)];
        }

        let mut cards = Vec::new();
        for policy in &party.policies {
            cards.push(card(&policy.name).name(format!("NetworkPolicy {}", policy.name)).says(
                match &policy.rules[..] {
                    [] => format!("has no rule that lets anything {}", self.way),
                    rules => format!("allows connections {}", rules.join(", and ")),
                },
            ));
        }
        cards
    }
}

fn connect(canvas: &mut Canvas, connection: &Connection, tone: Tone, callers: &[Place], servers: &[Place]) {
    let (caller, server) = (callers[connection.caller], servers[connection.server]);
    let level = |card: Rect, index: usize, count: usize| card.y + card.h * (index as f32 + 0.5) / count as f32;
    let exit = (caller.fence.right(), level(caller.card, connection.server, servers.len()));
    let entry = (server.fence.x - PADDING, level(server.card, connection.caller, callers.len()));
    // A green line would look open.
    let line = if tone == Tone::Good && connection.passage != Passage::Open { Tone::Idle } else { tone };

    canvas.curve(line, (caller.card.right(), exit.1), exit);
    canvas.curve(if connection.passage == Passage::EgressBlocked { Tone::Idle } else { line }, exit, entry);
    match connection.passage {
        Passage::EgressBlocked => canvas.barrier(tone, exit),
        Passage::IngressBlocked => canvas.barrier(tone, (server.fence.x, entry.1)),
        Passage::Open | Passage::Closed => canvas.arrow(tone, entry, (server.card.x, entry.1)),
    }
}
