//! The Protobuf messages of stored objects: the fields of the API's types, with their numbers from `numbers.txt`.

use std::sync::OnceLock;

use crate::schema::{Field, types};

/// The fields of a message with their numbers, in that order.
type Slots = Vec<(u64, Slot)>;

pub(super) enum Slot {
    Field(&'static Field),
    /// A message whose fields JSON shows among those of the outer one.
    Inlined(Slots),
}

/// The message of a built-in kind.
pub(super) fn of_kind(api_version: &str, kind: &str) -> Option<&'static [(u64, Slot)]> {
    named(types().name_of(api_version.split_once('/').map_or("", |(group, _)| group), kind)?)
}

/// The message of a type.
pub(super) fn named(name: &str) -> Option<&'static [(u64, Slot)]> {
    static MESSAGES: OnceLock<Vec<(&str, Slots)>> = OnceLock::new();
    let all = MESSAGES.get_or_init(|| include_str!("numbers.txt").lines().filter_map(message).collect());
    all.binary_search_by_key(&name, |(known, _)| *known).ok().map(|at| &all[at].1[..])
}

fn message(line: &'static str) -> Option<(&'static str, Slots)> {
    let (mut words, mut slots) = (line.split(' '), Slots::new());
    let name = words.next()?;
    types().get(name)?.fields.iter().zip(words).for_each(|(field, numbers)| insert(&mut slots, numbers, field));
    Some((name, slots))
}

fn insert(slots: &mut Slots, numbers: &str, field: &'static Field) {
    let (first, rest) = numbers.split_once('.').unwrap_or((numbers, ""));
    let Ok(number) = first.parse::<u64>() else { return };
    let at = slots.partition_point(|(known, _)| *known < number);
    if slots.get(at).is_none_or(|(known, _)| *known != number) {
        slots.insert(at, (number, if rest.is_empty() { Slot::Field(field) } else { Slot::Inlined(Slots::new()) }));
    }
    if let (_, Slot::Inlined(inner)) = &mut slots[at] {
        insert(inner, rest, field);
    }
}
