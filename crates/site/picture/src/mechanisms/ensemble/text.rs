//! The words in a box, and the room that they take.

use super::blocks::{Block, Blocks};
use crate::layout::Point;
use crate::mechanisms::canvas::{LINE, Style, Tone};
use crate::mechanisms::contents::{role_name, state_words};
use crate::mechanisms::named::Named;
use protocol::mechanisms::Item;
use protocol::objects::Health;

/// A word only breaks if it is wider than this, even in a narrower box.
const WORD_MAX: f32 = 170.0;
/// The space between the pieces of a phrase, and between two phrases on one line.
const SPACE: f32 = 4.0;
const PAUSE: f32 = 9.0;
/// Any usual status fits into this width, so that a pod does not change its size while it starts.
const ROOMY_MIN: f32 = 120.0;

#[derive(Clone, Copy, PartialEq)]
pub struct Format {
    /// The longest line in a frame, and in a card outside all frames, which has more height to spare.
    pub width: f32,
    width_outside: f32,
    /// Whether all phrases after the name share their lines.
    is_flowing: bool,
    /// Whether they share that of the name too, which is shortened, and margins are small.
    pub is_dense: bool,
}

impl Format {
    /// The best one first.
    pub const ALL: [Self; 17] = [
        Self { is_flowing: false, ..Self::roomy(250.0, 250.0) },
        Self::roomy(320.0, 320.0),
        Self::roomy(320.0, 170.0),
        Self::roomy(200.0, 200.0),
        Self::roomy(460.0, 170.0),
        Self::roomy(150.0, 150.0),
        Self::dense(460.0, 170.0),
        Self::dense(460.0, 360.0),
        Self::dense(320.0, 170.0),
        Self::dense(220.0, 125.0),
        Self::dense(170.0, 170.0),
        Self::dense(200.0, 100.0),
        Self::dense(135.0, 100.0),
        Self::dense(105.0, 105.0),
        Self::dense(135.0, 80.0),
        Self::dense(80.0, 80.0),
        Self::dense(60.0, 60.0),
    ];

    const fn roomy(width: f32, width_outside: f32) -> Self {
        Self { width, width_outside, is_flowing: true, is_dense: false }
    }

    const fn dense(width: f32, width_outside: f32) -> Self {
        Self { is_dense: true, ..Self::roomy(width, width_outside) }
    }

    /// Whether most titles break, which is worse than a smaller scale.
    pub fn is_narrow(self) -> bool {
        self.width_outside <= 105.0
    }

    /// Whether even short phrases break.
    pub fn is_cramped(self) -> bool {
        self.width_outside < 100.0
    }
}

/// Pieces that stay on one line if they can.
type Phrase = Vec<(Style, String)>;

pub struct Text {
    /// Each with its distance from the corner of the box.
    pub pieces: Vec<(Point, Style, String)>,
    /// The place of the icon or the dot before the title.
    pub sign: Option<Point>,
    /// With the margins.
    pub size: Point,
}

pub fn of(blocks: &Blocks, format: Format) -> Vec<Text> {
    let text = |(index, block): (usize, &Block)| {
        let mut phrases = if block.is_fold() { of_fold(blocks, index) } else { of_item(blocks, block, format) };
        phrases.extend(requests(blocks, index));

        let format = match (block.can_hold(), block.parent) {
            (true, _) if !format.is_flowing => Format::ALL[1],
            (true, _) if block.columns.len() > 1 => Format { width: 2.0 * format.width, ..format },
            (false, None) => Format { width: format.width_outside, ..format },
            _ => format,
        };
        let has_sign = !format.is_narrow() && !block.is_fold();
        let indent = if has_sign { Named::sign_width(&block.item.subject.kind) } else { 0.0 };
        set(&phrases, indent, format, format.is_dense || block.can_hold())
    };
    blocks.all.iter().enumerate().map(text).collect()
}

pub fn tone(health: Health) -> Tone {
    match health {
        Health::Plain => Tone::Plain,
        Health::Good => Tone::Good,
        Health::Busy => Tone::Busy,
        Health::Bad | Health::Missing => Tone::Bad,
        Health::Idle => Tone::Idle,
    }
}

fn one(style: Style, words: &str) -> Phrase {
    vec![(style, words.to_owned())]
}

fn of_item(blocks: &Blocks, block: &Block, format: Format) -> Vec<Phrase> {
    let item = block.item;
    let mut phrases = vec![title(blocks, block, format)];
    phrases.extend(item.state.iter().map(|state| one(Style::Toned(tone(item.health)), state)));

    let namespace = &item.subject.namespace;
    if block.parent.is_none() && !matches!(namespace.as_str(), "" | "default") {
        phrases[0].push((Style::Soft, format!("in {namespace}")));
    }
    if !blocks.limits.has_details {
        return phrases;
    }

    let alarm = if item.health == Health::Bad { Tone::Bad } else { Tone::Busy };
    phrases.extend(item.cause.iter().map(|cause| one(Style::Toned(alarm), cause)));
    phrases.extend(item.notes.iter().map(|note| one(Style::Soft, note)));
    phrases.extend(item.fields.iter().map(field));
    phrases.extend(labels(blocks, item));

    for container in &item.containers {
        let (tone, state) = state_words(&container.state);
        phrases.push(one(Style::Tag(tone), &format!("{} {}: {state}", role_name(container.role), container.name)));
    }
    phrases
}

fn field((name, value): &(String, String)) -> Phrase {
    vec![(Style::Soft, format!("{name}:")), (Style::Toned(Tone::Rule), value.clone())]
}

fn title(blocks: &Blocks, block: &Block, format: Format) -> Phrase {
    let subject = &block.item.subject;
    let owner = block.parent.map(|parent| &blocks.all[parent].item.subject.name).filter(|_| block.item.is_replica);
    let is_narrow = format.is_dense || format.width < 200.0;

    // A generated name begins with that of its owner, and may have the hash of a template in the middle.
    let is_in_owner = owner.is_some_and(|owner| subject.name.starts_with(owner.as_str()));
    let name = match subject.name.rsplitn(3, '-').collect::<Vec<_>>()[..] {
        _ if !is_narrow || !block.item.is_replica => subject.name.clone(),
        [end, _, ..] if is_in_owner && end.len() == 5 => format!("…-{end}"),
        [end, hash, start] if end.len() == 5 && hash.len() >= 8 => format!("{start}-…{end}"),
        _ => subject.name.clone(),
    };
    let kind = match subject.kind.as_str() {
        "PersistentVolumeClaim" if format.is_dense => "PVC",
        "PersistentVolume" if format.is_dense => "PV",
        "HorizontalPodAutoscaler" if format.is_dense => "HPA",
        "CustomResourceDefinition" if format.is_dense => "CRD",
        kind => kind,
    };
    vec![(Style::Soft, kind.to_owned()), (if block.item.is_deleted { Style::Struck } else { Style::Name }, name)]
}

/// A label and a selector have a color where they meet.
fn labels(blocks: &Blocks, item: &Item) -> Vec<Phrase> {
    let items = &blocks.ensemble.items;
    let is_wanted = |label: &String| match &blocks.ensemble.search {
        Some(search) => search.selector.split(',').any(|part| part == label),
        None => items.iter().any(|it| it.selector.contains(label)) && items.iter().any(|it| it.labels.contains(label)),
    };
    let tag = |label: &String| {
        (Style::Tag(if is_wanted(label) && !item.is_deleted { Tone::Rule } else { Tone::Plain }), label.clone())
    };

    let mut phrases = Vec::new();
    if !item.selector.is_empty() {
        phrases.push(one(Style::Soft, "selects").into_iter().chain(item.selector.iter().map(tag)).collect());
    }
    if !item.labels.is_empty() {
        phrases.push(item.labels.iter().map(tag).collect());
    }
    phrases
}

fn of_fold(blocks: &Blocks, index: usize) -> Vec<Phrase> {
    let Block { item, folded, parent, .. } = &blocks.all[index];
    let is_one_kind = folded.iter().all(|it| it.subject.kind == item.subject.kind);
    let noun = if is_one_kind { super::caption::plural(&item.subject.kind) } else { "objects".to_owned() };
    let columns = parent.map_or(&blocks.columns, |parent| &blocks.all[parent].columns);
    let has_siblings = columns.iter().any(|column| column.blocks.len() > 1 && column.blocks.contains(&index));
    let more = if has_siblings { "more " } else { "" };
    let mut phrases = vec![one(Style::Name, &format!("{} {more}{noun}", folded.len()))];

    let mut states: Vec<(&str, Health)> =
        folded.iter().filter_map(|it| Some((it.state.as_deref()?, it.health))).collect();
    states.sort_by_key(|(state, _)| *state);
    for same in states.chunk_by(|one, other| one == other).filter(|_| is_one_kind && item.subject.kind == "Pod") {
        let (state, health) = same[0];
        let words = if same.len() == folded.len() { state.to_owned() } else { format!("{} × {state}", same.len()) };
        phrases.push(one(Style::Toned(tone(health)), &words));
    }
    if blocks.limits.has_details && folded.iter().all(|it| it.fields == item.fields) {
        phrases.extend(item.fields.iter().map(field));
    }
    if blocks.limits.has_details && folded.iter().all(|it| it.labels == item.labels && it.selector == item.selector) {
        phrases.extend(labels(blocks, item));
    }
    phrases
}

/// How many of your latest requests have ended at a block, if they have not all gone the same way.
fn requests(blocks: &Blocks, index: usize) -> Option<Phrase> {
    let ways = &blocks.ensemble.trip.as_ref()?.ways;
    let ending = ways.iter().filter(|way| way.stops.last().is_some_and(|last| blocks.homes[*last] == index));
    let count: u32 = ending.filter_map(|way| way.count).sum();

    let words = if count == 1 { "1 request".to_owned() } else { format!("{count} requests") };
    (count > 0 && ways.len() > 1).then(|| one(Style::Tag(Tone::Plain), &words))
}

/// Breaks the phrases into lines. The first one is the title, whose `indent` breaks no line.
fn set(phrases: &[Phrase], indent: f32, format: Format, shares_title: bool) -> Text {
    let (margin, line) = if format.is_dense { ((7.0, 4.0), LINE + 1.0) } else { ((10.0, 7.0), LINE + 2.0) };
    let breaks: &[char] = if format.is_cramped() { &[' ', '-'] } else { &[' '] };
    let mut pieces = Vec::new();
    let mut widest = if format.is_dense { 0.0 } else { ROOMY_MIN };
    let (mut x, mut y) = (0.0_f32, 0.0);

    for (index, phrase) in phrases.iter().enumerate() {
        let length: f32 = phrase.iter().map(|(style, words)| style.width(words) + SPACE).sum::<f32>() - SPACE;
        let may_share = format.is_flowing && (index > 1 || shares_title);
        let mut needs_line = !may_share || x + length > format.width;

        for (style, words) in phrase {
            let longest = words.split_inclusive(breaks).map(|word| style.width(word.trim_end())).fold(0.0, f32::max);
            for part in style.wrap(words, format.width.max(longest.min(WORD_MAX))) {
                let width = style.width(part.trim_end());
                if x > 0.0 && (needs_line || x + width > format.width) {
                    (x, y) = (0.0, y + line);
                }
                needs_line = false;

                let left = if y == 0.0 { indent + x } else { x };
                pieces.push(((margin.0 + left, margin.1 + y), *style, part));
                widest = f32::max(widest, left + width);
                x += width + SPACE;
            }
        }
        x += PAUSE - SPACE;
    }
    Text { pieces, sign: (indent > 0.0).then_some(margin), size: (widest + 2.0 * margin.0, y + LINE + 2.0 * margin.1) }
}
