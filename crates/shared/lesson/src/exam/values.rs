//! The placeholders of a task, and their values for a seed.
//!
//! A running exam stores only its seeds, so the same seed has to keep giving the same values.

use serde::{Deserialize, Serialize};

/// The placeholders that every task has, in the syntax of the header key `values`.
const BUILT_IN: &str = "ns=amber|basalt|cobalt|dune|ember|fjord|garnet|heron|indigo|juniper|kelp|lagoon|maple|nickel|\
    onyx|pebble|quartz|reef|saffron|tundra|umber|violet|willow|zinc, app=billing|catalog|checkout|gallery|inventory|\
    ledger|mailer|orders|planner|portal|ratings|reports|search|shipping|tickets|tracker, word=acorn|breeze|comet|\
    drift|falcon|glacier|harbor|lantern|meadow|orbit|prism|summit, node=worker1|worker2";

/// Each one costs a pass over every text, which can come from a link.
const VALUES_MAX: usize = 100;

/// The names of placeholders with their values.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Values(pub(crate) Vec<(String, String)>);

impl Values {
    /// Draws values for the built-in placeholders and for the declared ones: `replicas=2..5, tag=1.28|1.29`. Names that
    /// are declared together get values that belong together: `from to=a b|b c`.
    ///
    /// # Errors
    /// If a declaration is invalid.
    pub fn draw(declared: &str, seed: u64) -> Result<Self, String> {
        Self::choose(declared, Some(seed))
    }

    /// Like [`Values::draw`]. Without a seed, each placeholder gets its first value.
    pub(crate) fn choose(declared: &str, seed: Option<u64>) -> Result<Self, String> {
        Self::choose_by(&format!("{declared},{BUILT_IN}"), &|names, _| seed.map_or(0, |seed| mix(seed, names)))
    }

    /// At most `most` draws of the declared placeholders, in which none has the same value twice, unless it only has one.
    pub(crate) fn series(declared: &str, most: u64) -> Result<Vec<Self>, String> {
        let counts = declared.split(',').filter_map(|one| count(one.trim().split_once('=')?.1));
        let length = counts.filter(|count| *count > 1).min().unwrap_or(1).min(most);
        let draw = |number| Self::choose_by(declared, &|_, choices| number * count(choices).unwrap_or(0) / length);
        (0..length).map(draw).collect()
    }

    /// `position` takes the names and the choices of a declaration, and says which value they get.
    fn choose_by(declared: &str, position: &dyn Fn(&str, &str) -> u64) -> Result<Self, String> {
        let mut values = Self::default();
        for one in declared.split(',').map(str::trim).filter(|one| !one.is_empty()) {
            let (names, choices) = one.split_once('=').unwrap_or_default();
            let fits = |choice: &str| choice.split(' ').count() == names.split(' ').count();
            let chosen = pick(choices, position(names, choices))
                .filter(|_| {
                    !names.is_empty()
                        && names.split(' ').all(is_plain)
                        && choices.split('|').all(fits)
                        && choices.split(['|', ' ']).all(is_plain)
                })
                .ok_or_else(|| format!("write a value as `name=2..5` or `name=one|other`, not `{one}`"))?;
            names.split(' ').zip(chosen.split(' ')).for_each(|(name, value)| values.add(name, value));
        }
        if values.0.len() > VALUES_MAX {
            return Err(format!("there can be at most {VALUES_MAX} placeholders"));
        }

        // The first declaration of a name hides later ones, such as a built-in one.
        for later in (0..values.0.len()).rev() {
            if values.0[..later].iter().any(|(name, _)| *name == values.0[later].0) {
                values.0.remove(later);
            }
        }
        Ok(values)
    }

    /// Checks the declarations, and that they cover the placeholders in a text.
    pub(crate) fn check(declared: &str, text: &str) -> Result<(), String> {
        Self::draw(declared, 0)?.check_text(text)
    }

    /// Checks that these values cover the placeholders in a text.
    pub(crate) fn check_text(&self, text: &str) -> Result<(), String> {
        match placeholders(&self.fill(text)).next() {
            Some(name) => Err(format!("`values` does not declare the placeholder `{name}`")),
            None => Ok(()),
        }
    }

    /// Adds a value that no seed chooses.
    pub(crate) fn add(&mut self, name: &str, value: &str) {
        self.0.push((name.to_owned(), value.to_owned()));
    }

    /// The value of a placeholder.
    pub fn get(&self, name: &str) -> Option<&str> {
        self.0.iter().find(|(own, _)| own == name).map(|(_, value)| value.as_str())
    }

    /// Replaces each `{{name}}` in a text with its value.
    pub fn fill(&self, text: &str) -> String {
        self.0.iter().fold(text.to_owned(), |text, (name, value)| text.replace(&["{{", name, "}}"].concat(), value))
    }
}

/// Whether a value is short, and can be put into HTML and into scripts as it is.
pub(crate) fn is_plain(value: &str) -> bool {
    value.len() <= 100 && value.bytes().all(|byte| byte.is_ascii_alphanumeric() || b".:/-_".contains(&byte))
}

/// The lowest number of a range, and how many values a choice stands for; `None` if the range is invalid.
fn span(choice: &str) -> Option<(Option<u64>, u64)> {
    let Some((low, high)) = choice.split_once("..") else { return Some((None, 1)) };
    let (low, high) = (low.parse::<u32>().ok()?, high.parse::<u32>().ok()?);
    Some((Some(u64::from(low)), u64::from(high.checked_sub(low)?) + 1))
}

/// How many values the choices between bars stand for.
fn count(choices: &str) -> Option<u64> {
    choices.split('|').try_fold(0, |sum, choice| Some(sum + span(choice)?.1))
}

/// One of the words and ranges of numbers between bars; `None` if a range is invalid.
fn pick(choices: &str, random: u64) -> Option<String> {
    let mut left = random % count(choices)?;
    for choice in choices.split('|') {
        let (low, count) = span(choice)?;
        if left < count {
            return Some(low.map_or_else(|| choice.to_owned(), |low| (low + left).to_string()));
        }
        left -= count;
    }
    None
}

/// The names of the placeholders in a text. Go's templates have dots or spaces in their braces.
pub(crate) fn placeholders(text: &str) -> impl Iterator<Item = &str> {
    let names = text.split("{{").skip(1).filter_map(|rest| Some(rest.split_once("}}")?.0));
    names.filter(|name| name.bytes().all(|byte| byte.is_ascii_lowercase()))
}

/// A random number for a seed and a name: the name's bytes go through the finalizer of SplitMix64.
pub fn mix(seed: u64, name: &str) -> u64 {
    name.bytes().chain([0]).fold(seed, |state, byte| {
        let state = state.wrapping_add(0x9e37_79b9_7f4a_7c15).wrapping_add(byte.into());
        let state = (state ^ state >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let state = (state ^ state >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
        state ^ state >> 31
    })
}
