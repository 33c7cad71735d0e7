//! The marks for a group of names. Lists of names are separated by spaces, and a final `*` stands for any ending.

use json::Value;
use kube_runtime::flag_table::Flag;

/// The marks for the fields of a type, the flags of a program, or the settings in a file.
#[derive(Clone, Copy, Debug)]
pub struct Marks {
    /// The name of the type, the program or the file's kind.
    pub subject: &'static str,
    /// The names that have the same effect as on a real cluster.
    pub simulated: &'static str,
    /// The names that have no effect that you could see on a real cluster of this kind either.
    pub inert: &'static str,
    pub gaps: &'static [Gap],
}

/// Names that are accepted and not simulated.
#[derive(Clone, Copy, Debug)]
pub struct Gap {
    pub names: &'static str,
    pub when: When,
    /// What happens instead, and what to use: whole sentences, with code in backticks. The note shows them without
    /// `when`, so they name the values that matter.
    pub instead: &'static str,
}

/// The values that are not simulated. In a list of values, a `*` stands for any text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum When {
    /// Any value but an empty one, zero or `false`.
    Set,
    Only(&'static str),
    Unless(&'static str),
}

/// The mark of one name.
#[derive(Clone, Copy, Debug)]
pub enum Mark {
    Simulated,
    Inert,
    Gap(&'static Gap),
    Unmarked,
}

/// What happens with a name that has no mark.
const WITHOUT: &str = "You can set it, but it has no effect.";

pub(crate) const fn marks(subject: &'static str, simulated: &'static str) -> Marks {
    Marks { subject, simulated, inert: "", gaps: &[] }
}

pub(crate) const fn gap(names: &'static str, instead: &'static str) -> Gap {
    Gap { names, when: When::Set, instead }
}

/// A gap for all values but the one that the simulation has built in.
macro_rules! fixed {
    ($names:literal, $value:literal) => {
        $crate::marks::gap($names, concat!("The simulation ignores your value, and always uses `", $value, "`."))
            .unless($value)
    };
}
pub(crate) use fixed;

/// The notice for a gap. It is plain text, so it has no backticks.
pub(crate) fn not_simulated(what: &str, instead: &str) -> String {
    format!("Kubarium does not simulate {what}. {}", instead.replace('`', ""))
}

fn is_in(list: &str, name: &str) -> bool {
    list.split(' ').any(|known| known.strip_suffix('*').map_or(known == name, |start| name.starts_with(start)))
}

impl Gap {
    pub(crate) const fn only(self, values: &'static str) -> Self {
        Self { when: When::Only(values), ..self }
    }

    pub(crate) const fn unless(self, values: &'static str) -> Self {
        Self { when: When::Unless(values), ..self }
    }

    fn covers(&self, value: &Value) -> bool {
        if let (Some(items), When::Only(_) | When::Unless(_)) = (value.as_array(), self.when) {
            return items.iter().any(|item| self.covers(item));
        }
        let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
        let fits = |known: &str| {
            known.split_once('*').map_or(known == text, |(start, end)| text.starts_with(start) && text.ends_with(end))
        };
        match self.when {
            When::Set => is_set(value),
            When::Only(values) => values.split(' ').any(fits),
            When::Unless(values) => !value.is_null() && !text.is_empty() && !values.split(' ').any(fits),
        }
    }
}

/// Whether a value differs from Go's zero value. Programs write such values into their files for "the default".
fn is_set(value: &Value) -> bool {
    match value {
        Value::Null | Value::Bool(false) => false,
        Value::String(text) => !matches!(&**text, "" | "0" | "0s"),
        Value::Array(items) => !items.is_empty(),
        _ => value.as_object().map_or(value.as_i64() != Some(0), |map| map.values().any(is_set)),
    }
}

impl Marks {
    pub(crate) const fn inert(self, inert: &'static str) -> Self {
        Self { inert, ..self }
    }

    pub(crate) const fn gaps(self, gaps: &'static [Gap]) -> Self {
        Self { gaps, ..self }
    }

    /// The mark of a name. A gap comes first, although it may only concern some values.
    pub fn of(&self, name: &str) -> Mark {
        match self.gaps.iter().find(|gap| is_in(gap.names, name)) {
            Some(gap) => Mark::Gap(gap),
            None if is_in(self.simulated, name) => Mark::Simulated,
            None if is_in(self.inert, name) => Mark::Inert,
            None => Mark::Unmarked,
        }
    }

    /// The notice for a flag with a value, if it needs one. A flag without a mark only needs none with its default.
    pub(crate) fn flag_notice(&self, flag: Flag, value: &str) -> Option<String> {
        let what = || format!("the flag --{} of {}", flag.name, self.subject);
        match self.of(flag.name) {
            Mark::Unmarked if flag.is_default(value) => None,
            Mark::Unmarked => Some(not_simulated(&what(), WITHOUT)),
            _ => self.notice(flag.name, &value.into(), &what),
        }
    }

    /// The notice for a name with a value, if it needs one. `what` describes the name: "the flag --x of kubelet".
    pub(crate) fn notice(&self, name: &str, value: &Value, what: &dyn Fn() -> String) -> Option<String> {
        let (when, instead) = match self.of(name) {
            Mark::Gap(gap) if gap.covers(value) => (gap.when, gap.instead),
            Mark::Unmarked if is_set(value) => (When::Set, WITHOUT),
            _ => return None,
        };
        let which = match value.as_str().filter(|text| (1..=80).contains(&text.len())) {
            _ if when == When::Set => String::new(),
            Some(text) => format!("the value {text} of "),
            None => "this value of ".to_owned(),
        };
        Some(not_simulated(&(which + &what()), instead))
    }
}
