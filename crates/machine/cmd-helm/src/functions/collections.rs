//! Lists, maps, defaults and types (Sprig: list.go, dict.go, defaults.go, reflect.go).

use std::rc::Rc;

use super::numbers::whole;
use super::{Call, Function, Outcome, as_text, function, ok};
use go_template::value::{Dict, Of, Shape, Value};
use go_template::{Engine, ITEM};

const NIL: &str = "runtime error: invalid memory address or nil pointer dereference";

pub static ALL: &[Function] = &[
    function("default", "aa*", |c| Ok(c.any(usize::from(c.any(1).is_true())))),
    function("empty", "a", |c| ok(!c.any(0).is_true())),
    function("coalesce", "a*", |c| Ok(c.from(0).iter().find(|one| one.is_true()).cloned().unwrap_or_default())),
    function("all", "a*", |c| ok(c.from(0).iter().all(Value::is_true))),
    function("any", "a*", |c| ok(c.from(0).iter().any(Value::is_true))),
    function("ternary", "aab", |c| Ok(c.any(usize::from(!c.any(2).is_true())))),
    function("kindOf", "a", |c| ok(c.any(0).kind())),
    function("kindIs", "sa", |c| ok(c.text(0) == c.any(1).kind())),
    function("typeOf", "a", |c| ok(c.any(0).type_name())),
    function("typeIs", "sa", |c| ok(c.text(0) == c.any(1).type_name())),
    function("typeIsLike", "sa", |c| ok(c.text(0).trim_start_matches('*') == c.any(1).type_name().trim_matches('*'))),
    function("deepEqual", "dd", |c| ok(c.any(0) == c.any(1))),
    function("deepCopy mustDeepCopy", "a", |c| match c.any(0) {
        Value::Nil => Err("reflect: call of reflect.Value.Type on zero Value".into()),
        value => copy(c.engine, &value, 0),
    }),
    function("list tuple", "a*", |c| Ok(Value::list(c.arguments.clone()))),
    function("first mustFirst", "a", |c| Ok(items(c, 0, "find first on")?.first().cloned().unwrap_or_default())),
    function("last mustLast", "a", |c| Ok(items(c, 0, "find last on")?.last().cloned().unwrap_or_default())),
    function("rest mustRest", "a", |c| list(items(c, 0, "find rest on")?.iter().skip(1))),
    function("initial mustInitial", "a", |c| list(items(c, 0, "find initial on")?.iter().rev().skip(1).rev())),
    function("append push mustAppend mustPush", "aa", |c| list(items(c, 0, "push on")?.iter().chain(c.from(1)))),
    function("prepend mustPrepend", "aa", |c| list(c.from(1).iter().chain(items(c, 0, "prepend on")?))),
    function("reverse mustReverse", "a", |c| list(items(c, 0, "find reverse on")?.iter().rev())),
    function("compact mustCompact", "a", |c| list(items(c, 0, "compact on")?.iter().filter(|one| one.is_true()))),
    function("concat", "a*", |c| {
        let all: Result<Vec<_>, _> = (0..c.arguments.len()).map(|at| items(c, at, "concat")).collect();
        let all = all?.concat();
        Ok(Value::list_of(if all.is_empty() { Of::Nothing } else { Of::Any }, all))
    }),
    function("has mustHas", "dd", |c| ok(!c.any(1).is_nil() && items(c, 1, "find has on")?.contains(&c.any(0)))),
    function("without mustWithout", "dd*", |c| {
        list(items(c, 0, "find without on")?.iter().filter(|one| !c.from(1).contains(one)))
    }),
    function("uniq mustUniq", "d", |c| {
        let mut seen = Vec::new();
        for one in items(c, 0, "find uniq on")? {
            c.engine.budget.spend(4 * seen.len())?;
            if !seen.contains(one) {
                seen.push(one.clone());
            }
        }
        Ok(Value::list(seen))
    }),
    function("slice mustSlice", "aa*", slice),
    function("chunk mustChunk", "ia", |c| match c.size(0) {
        0 => Err("runtime error: makeslice: len out of range".into()),
        size => Ok(Value::list(items(c, 1, "chunk")?.chunks(size).map(|part| Value::list(part.to_vec())))),
    }),
    function("toStrings", "d", |c| Ok(Value::list_of(Of::Texts, texts(&c.any(0))))),
    function("sortAlpha", "d", |c| {
        let mut all = if c.any(0).is_nil() { vec![as_text(&Value::Nil)] } else { texts(&c.any(0)) };
        all.sort();
        Ok(Value::list_of(Of::Texts, all))
    }),
    function("join", "sd", |c| {
        let all = texts(&c.any(1));
        c.allow(all.len().saturating_mul(c.bytes(0).len()))?;
        ok(all.join(&c.text(0)))
    }),
    function("dict", "a*", |c| {
        c.from(0).iter().step_by(2).try_for_each(|key| c.engine.budget.walk(key))?;
        let entry = |pair: &[Value]| (as_text(&pair[0]), pair.get(1).cloned().unwrap_or_else(|| "".into()));
        Ok(Value::map(Shape::Any, c.from(0).chunks(2).map(entry)))
    }),
    function("get", "ms", |c| Ok(c.map(0).get(&c.text(1)).unwrap_or_else(|| "".into()))),
    function("hasKey", "ms", |c| ok(c.map(0).get(&c.text(1)).is_some())),
    function("set", "msa", |c| {
        if c.any(0).is_nil() {
            return Err("assignment to entry in nil map".into());
        }
        c.engine.budget.spend(2 * ITEM)?;
        c.engine.set(&c.map(0), c.text(1).into(), c.any(2));
        Ok(Value::Map(c.map(0), Shape::Any))
    }),
    function("unset", "ms", |c| {
        c.map(0).0.borrow_mut().remove(&*c.text(1));
        Ok(Value::Map(c.map(0), Shape::Any))
    }),
    function("pick omit", "ms*", |c| {
        let is_named = |key: &str| c.from(1).iter().any(|one| one.bytes() == Some(key.as_bytes()));
        let kept = entries(c, 0)?.into_iter().filter(|(key, _)| is_named(key) == (c.name == "pick"));
        Ok(Value::map(Shape::Any, kept))
    }),
    function("pluck", "sm*", |c| Ok(Value::list((1..c.arguments.len()).filter_map(|at| c.map(at).get(&c.text(0)))))),
    function("keys", "m*", |c| {
        let all: Result<Vec<_>, _> = (0..c.arguments.len()).map(|at| entries(c, at)).collect();
        Ok(Value::list_of(Of::Texts, all?.into_iter().flatten().map(|(key, _)| Value::Text(key))))
    }),
    function("values", "m", |c| Ok(Value::list(entries(c, 0)?.into_iter().map(|(_, value)| value)))),
    function("dig", "a*", dig),
    function("merge mustMerge mergeOverwrite mustMergeOverwrite", "mm*", |c| {
        let target = c.map(0);
        for at in 1..c.arguments.len() {
            merge(c.engine, &target, &c.map(at), c.name.ends_with("Overwrite"), 0)?;
        }
        Ok(Value::Map(target, Shape::Any))
    }),
];

fn list<'a>(items: impl Iterator<Item = &'a Value>) -> Outcome {
    Ok(Value::list(items.cloned()))
}

/// The items of an argument. `action` is what the error says cannot be done.
fn items<'a>(call: &'a Call, at: usize, action: &str) -> Result<&'a [Value], String> {
    match call.arguments.get(at) {
        Some(Value::List(items, _)) => call.engine.budget.spend(items.0.len()).map(|()| &items.0[..]),
        None | Some(Value::Nil) => Err(NIL.to_owned()),
        Some(other) if action == "concat" => Err(format!("Cannot concat type {} as list", other.kind())),
        Some(other) => Err(format!("Cannot {action} type {}", other.kind())),
    }
}

fn entries(call: &Call, at: usize) -> Result<Vec<(Rc<str>, Value)>, String> {
    let all = call.map(at).entries();
    call.engine.budget.spend(all.len() * ITEM).map(|()| all)
}

/// The items of a list as texts, without nil. Any other value counts as a list of one.
pub(super) fn texts(value: &Value) -> Vec<String> {
    let all = if let Value::List(items, _) = value { &items.0[..] } else { std::slice::from_ref(value) };
    all.iter().filter(|one| !one.is_nil()).map(as_text).collect()
}

fn slice(call: &Call) -> Outcome {
    let (all, of) = match call.arguments.first() {
        Some(Value::List(items, of)) => (&items.0, *of),
        _ => return Err(format!("list should be type of slice or array but {}", call.any(0).kind()).into()),
    };
    if all.is_empty() {
        return Ok(Value::Nil);
    }
    let bound = |at: usize, otherwise: usize| {
        call.arguments.get(at).map_or(Some(otherwise), |one| usize::try_from(whole(one)).ok())
    };
    let part = bound(1, 0).zip(bound(2, all.len())).and_then(|(from, to)| all.get(from..to));
    Ok(Value::list_of(of, part.ok_or("reflect.Value.Slice: slice index out of bounds")?.to_vec()))
}

fn dig(call: &Call) -> Outcome {
    let (keys, fallback, mut here) = match &call.arguments[..] {
        [keys @ .., fallback, map] if !keys.is_empty() => (keys, fallback, map.clone()),
        _ => return Err("dig needs at least three arguments".into()),
    };
    let wrong = |value: &Value, wanted: &str| {
        let found = if value.is_nil() { "nil" } else { value.type_name() };
        format!("interface conversion: interface {{}} is {found}, not {wanted}")
    };
    for key in keys {
        let Value::Map(map, Shape::Any) = &here else { return Err(wrong(&here, "map[string]interface {}").into()) };
        let Value::Text(key) = key else { return Err(wrong(key, "string").into()) };
        let Some(found) = map.get(key) else { return Ok(fallback.clone()) };
        here = found;
    }
    Ok(here)
}

fn copy(engine: &Engine, value: &Value, depth: usize) -> Outcome {
    engine.budget.descend(depth)?;
    Ok(match value {
        Value::List(items, of) => {
            let all: Result<Vec<_>, _> = items.0.iter().map(|one| copy(engine, one, depth + 1)).collect();
            Value::list_of(*of, all?)
        }
        // Nothing can change a struct or the files.
        Value::Map(map, shape @ (Shape::Any | Shape::Named(_))) => {
            engine.budget.spend(2 * ITEM)?;
            let entry = |(key, one)| copy(engine, &one, depth + 1).map(|one| (key, one));
            Value::map(*shape, map.entries().into_iter().map(entry).collect::<Result<Vec<_>, _>>()?)
        }
        other => other.clone(),
    })
}

/// Merges a map into another one, which then shares the maps that it did not have (`dario.cat/mergo`).
fn merge(engine: &Engine, target: &Rc<Dict>, source: &Rc<Dict>, overwrites: bool, depth: usize) -> Result<(), String> {
    if Rc::ptr_eq(target, source) {
        return Ok(());
    }
    for (key, new) in source.entries() {
        engine.budget.descend(depth)?;
        let old = target.get(&key).unwrap_or_default();
        if let (Some(inner), Some(other)) = (old.dict(), new.dict()) {
            merge(engine, inner, other, overwrites, depth + 1)?;
            if old.is_true() {
                continue;
            }
        }
        if overwrites || !old.is_true() && !new.is_nil() {
            engine.set(target, key, new);
        }
    }
    Ok(())
}
