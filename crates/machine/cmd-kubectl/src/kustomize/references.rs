//! Updates the fields that name a renamed object (`api/filters/nameref`).

use json::Value;

use super::fields::Field;
use super::item::{Id, Item};
use crate::failure::Failure;

/// Updates all references.
pub(super) fn follow(fields: &[Field], items: &mut [Item]) -> Result<(), Failure> {
    let ids: Vec<Id> = items.iter().map(|item| Id::of(&item.object)).collect();
    for at in 0..items.len() {
        let (referrer, mut result) = (&items[at], Ok(()));
        let mut object = referrer.object.clone();
        let subjects = referrer.object["subjects"].items();
        let is_near = |(item, id): &(&Item, &Id)| {
            let is_subject =
                item.kind() == "ServiceAccount" && subjects.iter().any(|one| one["namespace"] == item.namespace());
            is_subject || ids[at].namespace.is_empty() || id.namespace.is_empty() || id.namespace == ids[at].namespace
        };
        for field in fields.iter().filter(|field| field.section == "nameReference" && field.is_of(&referrer.object)) {
            let is_target = |item: &&Item| {
                let is_role =
                    !field.path.ends_with("roleRef/name") || referrer.object["roleRef"]["kind"] == item.kind();
                is_role && item.earlier.iter().any(|id| field.target.contain(item.api_version(), &id.kind))
            };
            field.change(&mut object, &mut |value| {
                let near: Vec<&Item> =
                    items.iter().zip(&ids).filter(is_near).map(|(item, _)| item).filter(is_target).collect();
                let all = if let Value::Array(all) = value { &mut all[..] } else { std::slice::from_mut(value) };
                if let Err(failure) = all.iter_mut().try_for_each(|one| update(one, referrer, near.clone())) {
                    result = Err(failure);
                }
            });
        }
        result?;
        items[at].object = object;
    }
    Ok(())
}

/// Updates a name, or an object with a name and a namespace.
fn update(reference: &mut Value, referrer: &Item, mut found: Vec<&Item>) -> Result<(), Failure> {
    if let Some(namespace) = reference["namespace"].as_str() {
        let was_there = |item: &&Item| item.earlier.first().is_some_and(|id| id.namespace == namespace);
        match found.iter().any(was_there) {
            true => found.retain(was_there),
            false => found.retain(|item| Id::of(&item.object).namespace == namespace),
        }
    }
    let name = reference.as_str().unwrap_or(reference["name"].text());
    found.retain(|item| item.earlier.iter().any(|id| id.name == name));
    // If overlays have made several objects of one, it is the one from the referrer's overlay.
    for accepts_none in [true, false] {
        let is_alike = |(one, other): (&Vec<String>, &Vec<String>)| match one.is_empty() || other.is_empty() {
            true => accepts_none || one == other,
            false => one.ends_with(other) || other.ends_with(one),
        };
        if found.len() > 1 {
            found.retain(|item| item.affixes.iter().zip(&referrer.affixes).all(is_alike));
        }
    }
    let Some(target) = found.first() else { return Ok(()) };
    if found.iter().any(|other| other.name() != target.name()) {
        let ids: Vec<String> = found.iter().map(|item| item.id()).collect();
        return Err(Failure::plain(format!("found multiple possible referrals: {}", ids.join(", "))));
    }
    if !reference.is_object() {
        *reference = target.name().into();
        return Ok(());
    }
    reference["name"] = target.name().into();
    if !target.namespace().is_empty() {
        reference["namespace"] = target.namespace().into();
    }
    Ok(())
}
