//! Strategic merge patches and JSON patches (`api/internal/builtins/PatchTransformer.go`).

use json::Value;
use kube_api::schema::{List, Place, Rules, merged};

use super::{Directory, Item};
use crate::failure::Failure;
use crate::merge;

/// Applies an entry of `patchesStrategicMerge`: the name of a file, or the patch itself.
pub(super) fn named(at: &Directory, patch: &str, items: &mut Vec<Item>) -> Result<(), Failure> {
    let text = if patch.contains('\n') { patch.to_owned() } else { at.read(patch).map_err(Failure::plain)? };
    apply(&text, &Value::Null, items)
}

/// Applies an entry of `patches` or `patchesJson6902`.
pub(super) fn entry(at: &Directory, entry: &Value, items: &mut Vec<Item>) -> Result<(), Failure> {
    let (inline, path) = ([entry["patch"].text(), entry["jsonOp"].text()].concat(), entry["path"].text());
    let text = match (inline.is_empty(), path.is_empty()) {
        (false, true) => inline,
        (true, false) => at.read(path).map_err(|why| {
            let (words, config) = ("trouble configuring builtin PatchTransformer with config", yaml::write(entry));
            Failure::plain(format!("{words}: `\n{config}`: failed to get the patch file from path({path}): {why}"))
        })?,
        _ => return Err(Failure::plain("must specify one of patch and path in a patch")),
    };
    apply(&text, entry, items)
}

/// Applies a patch with the `target` and the `options` of its entry.
pub(super) fn apply(patch: &str, entry: &Value, items: &mut Vec<Item>) -> Result<(), Failure> {
    let wrong = |why: String| Failure::plain(format!("unable to parse SM or JSON patch from [{patch}]: {why}"));
    let (target, allows) = (&entry["target"], |what: &str| entry["options"][what] == true);
    for document in super::parse(patch).map_err(wrong)? {
        if target.is_null() && document.is_array() {
            return Err(Failure::plain("must specify a target for JSON patch"));
        }
        let is_meant =
            |item: &Item| if target.is_null() { item.was(&document) } else { item.is_selected(target, fits) };
        if target.is_null() && !items.iter().any(is_meant) {
            let id = Item::new(document).id();
            return Err(Failure::plain(format!("no matches for Id {id}; failed to find unique target for patch {id}")));
        }
        for item in items.iter_mut().filter(|item| is_meant(item)) {
            if document.is_array() || allows("allowNameChange") || allows("allowKindChange") {
                item.remember();
            }
            if document.is_array() {
                // kustomize has its own annotations on the object, so a patch can always add one.
                item.object["metadata"]["annotations"].make_object();
                item.object = merge::json_patch(item.object.take(), &document).map_err(Failure::plain)?;
                continue;
            }
            let mut part = document.clone();
            part.make_object()
                .retain(|field, _| field != "apiVersion" && (field != "kind" || allows("allowKindChange")));
            let about = part["metadata"].make_object();
            about.retain(|field, _| field != "namespace" && (field != "name" || allows("allowNameChange")));
            let place = Place::of_object(merged(), Rules::Patch, &item.object);
            item.object = strategic(item.object.take(), &part, place).unwrap_or_default();
        }
        items.retain(|item| item.object.is_object());
    }
    Ok(())
}

/// Merges a patch into a value; `None` if it deletes the value (`kyaml/yaml/merge2`).
fn strategic(mut value: Value, patch: &Value, place: Place) -> Option<Value> {
    let Value::Object(changes) = patch else { return Some(patch.clone()).filter(|new| !new.is_null()) };
    match patch["$patch"].text() {
        "delete" => return None,
        "replace" => value = Value::Null,
        _ => {}
    }
    let fields = value.make_object();
    for (name, change) in changes.iter().filter(|(name, _)| *name != "$patch") {
        let old = fields.remove(name).unwrap_or_default();
        let new = match (change, place.list(name)) {
            (Value::Array(_), how @ (List::Set | List::By(_))) => {
                merge_items(old.items(), change.items(), how, place.field(name))
            }
            _ => strategic(old, change, place.field(name)),
        };
        fields.extend(new.map(|new| (name, new)));
    }
    Some(value)
}

/// Unlike in the API server, the items of the patch come first.
fn merge_items(old: &[Value], changes: &[Value], how: List, place: Place) -> Option<Value> {
    let is_directive =
        |one: &&Value| one.as_object().is_some_and(|fields| fields.len() == 1 && fields.contains_key("$patch"));
    let old = match changes.iter().find(is_directive).map(|one| one["$patch"].text()) {
        Some("delete") => return None,
        Some("replace") => &[],
        _ => old,
    };
    let changed = changes.iter().filter(|one| !is_directive(one)).filter_map(|change| {
        strategic(old.iter().find(|one| how.is_same(one, change)).cloned().unwrap_or_default(), change, place)
    });
    let others = old.iter().filter(|one| !changes.iter().any(|change| how.is_same(one, change)));
    Some(changed.chain(others.cloned()).collect())
}

/// Whether a regular expression matches a whole text.
pub(super) fn fits(pattern: &str, text: &str) -> bool {
    let is_plain = pattern.chars().all(|c| c.is_alphanumeric() || c == '-');
    pattern == text
        || !is_plain && regex_lite::Regex::new(&format!("^(?:{pattern})$")).is_ok_and(|one| one.is_match(text))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn patch_target_is_a_regular_expression_for_the_whole_name() {
        let check = |pattern: &str, text: &str, expected: bool| assert_eq!(fits(pattern, text), expected, "{pattern}");
        check("web", "web", true);
        check("web", "web-2", false);
        check("web.*", "web-2", true);
        check(".*", "", true);
        check("^a+b$", "aab", true);
        check("a+b", "b", false);
    }
}
