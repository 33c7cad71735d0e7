//! Reads and writes a session's variables.

use super::session::{Session, Value, Var, array_of};
use super::slice::change_case;
use crate::grammar::arith::Variables;
use crate::limits::Limit;
use std::collections::BTreeMap;

/// The maximum size of a variable in bytes.
const MAX_TEXT: usize = 16 << 20;
/// The maximum size of all variables of a shell. Only a value from the size `LARGE` is checked against it.
const MAX_ALL: usize = 64 << 20;
const LARGE: usize = 64 << 10;
/// The bytes that an item of an array takes besides its text.
const ITEM: usize = 32;

/// Resolves an array index. A negative one counts from the end.
fn place(items: &BTreeMap<u64, String>, index: i64) -> Option<u64> {
    match u64::try_from(index) {
        Ok(index) => Some(index),
        Err(_) => items.keys().next_back().map_or(0, |last| last + 1).checked_sub(index.unsigned_abs()),
    }
}

/// Takes the elements out of a variable. A string becomes the first one.
fn take_array(var: &mut Var) -> BTreeMap<u64, String> {
    match std::mem::take(&mut var.value) {
        Value::Array(items) => items,
        Value::Text(text) => array_of([(0, text)]),
        _ => BTreeMap::new(),
    }
}

/// The reason why a variable was not changed, as bash words it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Refused(pub String);

impl Refused {
    fn too_large(name: &str, length: usize) -> Self {
        Limit::Variables.report();
        Self(format!("{name}: cannot allocate {length} bytes"))
    }
}

impl Session {
    /// The variable that a name stands for: another one if it was declared with `-n`.
    pub(crate) fn resolved<'a>(&'a self, name: &'a str) -> &'a str {
        let mut name = name;
        // Two references can refer to each other.
        for _ in 0..8 {
            match self.vars.get(name) {
                Some(Var { refers: true, value: Value::Text(target), .. }) if !target.is_empty() => name = target,
                _ => break,
            }
        }
        name
    }

    /// Checks the size of a value, which limits for example a loop that doubles a variable.
    fn fits(&self, name: &str, length: usize) -> Result<(), Refused> {
        let is_too_much = length > MAX_TEXT || length >= LARGE && self.size() + length > MAX_ALL;
        if is_too_much { Err(Refused::too_large(name, length)) } else { Ok(()) }
    }

    /// The bytes of all variables and arguments.
    pub(crate) fn size(&self) -> usize {
        let item = |text: &String| text.len() + ITEM;
        let of = |var: &Var| match &var.value {
            Value::Unset => 0,
            Value::Text(text) => text.len(),
            Value::Array(items) => items.values().map(item).sum(),
            Value::Map(items) => items.iter().map(|(key, value)| item(key) + item(value)).sum(),
        };
        self.vars.values().map(of).chain(self.positional.iter().map(item)).sum()
    }

    fn var_mut(&mut self, name: &str) -> Result<&mut Var, Refused> {
        let export = self.options.export_all;
        let var = self.vars.entry(name.to_owned()).or_default();
        if var.readonly {
            return Err(Refused(format!("{name}: readonly variable")));
        }
        var.exported |= export;
        Ok(var)
    }

    /// Assigns a string to a variable or an element (`name[key]`), or appends it to the current value.
    pub(crate) fn assign(&mut self, name: &str, text: &str, append: bool) -> Result<(), Refused> {
        let name = &self.resolved(name).to_owned();
        if let Some((array, key)) = name.split_once('[') {
            return self.assign_element(array, key.strip_suffix(']').unwrap_or(key), text, append);
        }
        let text = self.converted(name, text, append)?;
        let kept = if append { self.get(name).map_or(0, str::len) } else { 0 };
        self.fits(name, kept + text.len())?;
        if name == "SECONDS" {
            self.started = None;
        }
        let var = self.var_mut(name)?;
        match &mut var.value {
            Value::Text(old) if append => old.push_str(&text),
            Value::Array(items) => {
                let old = items.entry(0).or_default();
                *old = if append { format!("{old}{text}") } else { text };
            }
            Value::Map(items) => {
                items.insert("0".to_owned(), text);
            }
            value => *value = Value::Text(text),
        }
        Ok(())
    }

    /// Applies the attributes of a variable to a value: changes its case, or evaluates it.
    fn converted(&mut self, name: &str, text: &str, append: bool) -> Result<String, Refused> {
        let case = self.vars.get(name).and_then(|var| var.case);
        if !self.vars.get(name).is_some_and(|var| var.integer) {
            return Ok(case.map_or_else(|| text.to_owned(), |upper| change_case(text, upper, true, "")));
        }
        let old = if append { self.get(name).and_then(|v| v.parse().ok()).unwrap_or(0) } else { 0i64 };
        let value = crate::grammar::arith::evaluate(text, self).map_err(Refused)?;
        if append {
            // The result already includes the old value, so the caller must have nothing to append to.
            if let Some(var) = self.vars.get_mut(name).filter(|var| !var.readonly) {
                var.value = Value::Unset;
            }
        }
        Ok(old.wrapping_add(value).to_string())
    }

    pub(crate) fn assign_array(
        &mut self,
        name: &str,
        items: Vec<(Option<String>, String)>,
        append: bool,
    ) -> Result<(), Refused> {
        let name = &self.resolved(name).to_owned();
        self.fits(name, items.iter().map(|(_, value)| value.len() + ITEM).sum())?;
        if matches!(self.vars.get(name).map(|var| &var.value), Some(Value::Map(_))) {
            let var = self.var_mut(name)?;
            let Value::Map(map) = &mut var.value else { return Ok(()) };
            if !append {
                map.clear();
            }
            map.extend(items.into_iter().map(|(key, value)| (key.unwrap_or_default(), value)));
            return Ok(());
        }
        let mut added = Vec::with_capacity(items.len());
        let mut next = match self.vars.get(name).map(|var| &var.value) {
            Some(Value::Array(old)) if append => old.keys().next_back().map_or(0, |last| last + 1),
            Some(Value::Text(_)) if append => 1,
            _ => 0,
        };
        for (key, value) in items {
            if let Some(key) = key {
                next = u64::try_from(crate::grammar::arith::evaluate(&key, self).map_err(Refused)?).unwrap_or(0);
            }
            let value = self.converted(name, &value, false)?;
            added.push((next, value));
            next += 1;
        }
        let length = (if append { self.element_count(name) } else { 0 } + added.len()) * ITEM;
        // Comparing it with the size of all variables would make each append as slow as copying the array.
        if length > MAX_TEXT {
            return Err(Refused::too_large(name, length));
        }
        let var = self.var_mut(name)?;
        let mut array = if append { take_array(var) } else { BTreeMap::new() };
        array.extend(added);
        var.value = Value::Array(array);
        Ok(())
    }

    pub(crate) fn assign_element(&mut self, name: &str, key: &str, text: &str, append: bool) -> Result<(), Refused> {
        let name = &self.resolved(name).to_owned();
        let text = &match self.vars.get(name) {
            Some(Var { integer: true, .. }) if append => {
                let old = self.element(name, key).unwrap_or_default();
                return self.assign_element(name, key, &format!("{old}+{text}"), false);
            }
            Some(Var { integer, case, .. }) if *integer || case.is_some() => self.converted(name, text, false)?,
            _ => text.to_owned(),
        };
        self.fits(name, text.len())?;
        if let Some(Var { value: Value::Map(_), .. }) = self.vars.get(name) {
            let var = self.var_mut(name)?;
            if let Value::Map(map) = &mut var.value {
                let old = map.entry(key.to_owned()).or_default();
                *old = if append { format!("{old}{text}") } else { text.to_owned() };
            }
            return Ok(());
        }
        let index = crate::grammar::arith::evaluate(key, self).map_err(Refused)?;
        let found = match self.vars.get(name).map(|var| &var.value) {
            Some(Value::Array(items)) => place(items, index),
            _ => u64::try_from(index).ok(),
        };
        let Some(index) = found else {
            return Err(Refused(format!("{name}[{key}]: bad array subscript")));
        };
        let var = self.var_mut(name)?;
        let mut items = take_array(var);
        let old = items.entry(index).or_default();
        *old = if append { format!("{old}{text}") } else { text.to_owned() };
        var.value = Value::Array(items);
        Ok(())
    }

    /// The value of an element. A string counts as an array with one element.
    pub(crate) fn element(&mut self, name: &str, key: &str) -> Option<String> {
        let name = &self.resolved(name).to_owned();
        match &self.vars.get(name)?.value {
            Value::Map(items) => items.get(key).cloned(),
            Value::Unset => None,
            Value::Text(text) => {
                let text = text.clone();
                let index = crate::grammar::arith::evaluate(key, self).ok()?;
                (index == 0 || index == -1).then_some(text)
            }
            Value::Array(_) => {
                let index = crate::grammar::arith::evaluate(key, self).ok()?;
                let Some(Value::Array(items)) = self.vars.get(name).map(|var| &var.value) else { return None };
                items.get(&place(items, index)?).cloned()
            }
        }
    }

    /// The elements of an array in order.
    pub(crate) fn elements(&self, name: &str) -> Vec<String> {
        match self.vars.get(self.resolved(name)).map(|var| &var.value) {
            Some(Value::Array(items)) => items.values().cloned().collect(),
            Some(Value::Map(items)) => items.values().cloned().collect(),
            Some(Value::Text(text)) => vec![text.clone()],
            _ => Vec::new(),
        }
    }

    /// The number of elements of an array.
    pub(crate) fn element_count(&self, name: &str) -> usize {
        match self.vars.get(self.resolved(name)).map(|var| &var.value) {
            Some(Value::Array(items)) => items.len(),
            Some(Value::Map(items)) => items.len(),
            Some(Value::Text(_)) => 1,
            _ => 0,
        }
    }

    /// The keys of an array in order.
    pub(crate) fn keys(&self, name: &str) -> Vec<String> {
        match self.vars.get(self.resolved(name)).map(|var| &var.value) {
            Some(Value::Array(items)) => items.keys().map(u64::to_string).collect(),
            Some(Value::Map(items)) => items.keys().cloned().collect(),
            Some(Value::Text(_)) => vec!["0".to_owned()],
            _ => Vec::new(),
        }
    }

    /// Replaces the elements of an array.
    pub(crate) fn set_array(&mut self, name: &str, items: impl IntoIterator<Item = String>) {
        let name = self.resolved(name).to_owned();
        let items = array_of((0..).zip(items));
        self.vars.entry(name).or_default().value = Value::Array(items);
    }

    /// Whether a variable or an element (`name[key]`) has a value.
    pub(crate) fn is_set(&mut self, name: &str) -> bool {
        match name.split_once('[') {
            Some((_, "@]" | "*]")) => self.element_count(name.split('[').next().unwrap_or(name)) > 0,
            Some((array, key)) => self.element(array, key.trim_end_matches(']')).is_some(),
            None => self.get(name).is_some(),
        }
    }

    pub(crate) fn unset(&mut self, name: &str) -> Result<(), Refused> {
        match self.vars.get(name) {
            Some(var) if var.readonly => Err(Refused(format!("{name}: cannot unset: readonly variable"))),
            _ => {
                self.vars.remove(name);
                Ok(())
            }
        }
    }

    pub(crate) fn unset_element(&mut self, name: &str, key: &str) {
        let name = &self.resolved(name).to_owned();
        let index = crate::grammar::arith::evaluate(key, self).ok();
        match self.vars.get_mut(name).map(|var| &mut var.value) {
            Some(Value::Map(items)) => {
                items.remove(key);
            }
            Some(Value::Array(items)) => {
                if let Some(index) = index.and_then(|index| place(items, index)) {
                    items.remove(&index);
                }
            }
            _ => {}
        }
    }

    pub(crate) fn push_frame(&mut self) {
        self.frames.push(Default::default());
    }

    /// Ends the scope of a function and restores the variables that were local. Returns false if there is no scope.
    pub(crate) fn pop_frame(&mut self) -> bool {
        let Some(frame) = self.frames.pop() else { return false };
        self.restore(frame);
        true
    }

    pub(crate) fn restore(&mut self, saved: sorted::SortedMap<String, Option<Var>>) {
        for (name, old) in saved {
            match old {
                Some(var) => self.vars.insert(name, var),
                None => self.vars.remove(&name),
            };
        }
    }

    /// Makes a variable local to the running function. Returns false outside of functions.
    pub(crate) fn make_local(&mut self, name: &str) -> bool {
        let old = self.vars.get(name).cloned();
        let Some(frame) = self.frames.last_mut() else { return false };
        if !frame.contains_key(name) {
            let exported = old.as_ref().is_some_and(|var| var.exported);
            frame.insert(name.to_owned(), old);
            self.vars.insert(name.to_owned(), Var { exported, ..Var::default() });
        }
        true
    }
}

impl Variables for Session {
    fn is_map(&self, name: &str) -> bool {
        matches!(self.vars.get(self.resolved(name)), Some(Var { value: Value::Map(_), .. }))
    }

    fn read(&self, name: &str, index: Option<&str>) -> Option<String> {
        let name = self.resolved(name);
        match (index, self.vars.get(name).map(|var| &var.value)) {
            (Some(index), Some(Value::Array(items))) => items.get(&place(items, index.parse().ok()?)?).cloned(),
            (Some(index), Some(Value::Map(items))) => items.get(index).cloned(),
            _ => self.get(name).map(str::to_owned),
        }
    }

    fn write(&mut self, name: &str, index: Option<&str>, value: i64) -> Result<(), String> {
        let text = value.to_string();
        match index {
            Some(index) => self.assign_element(name, index, &text, false),
            None => self.assign(name, &text, false),
        }
        .map_err(|refused| refused.0)
    }
}
