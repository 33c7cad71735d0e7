//! The placeholders of a task, and their values for a seed.
//!
//! A running exam stores only its seeds, so the same seed has to keep giving the same values.

/// The placeholders that every task has, in the syntax of the header key `values`.
const BUILT_IN: &str = "ns=amber|basalt|cobalt|dune|ember|fjord|garnet|heron|indigo|juniper|kelp|lagoon|maple|nickel|\
    onyx|pebble|quartz|reef|saffron|tundra|umber|violet|willow|zinc, app=billing|catalog|checkout|gallery|inventory|\
    ledger|mailer|orders|planner|portal|ratings|reports|search|shipping|tickets|tracker, word=acorn|breeze|comet|\
    drift|falcon|glacier|harbor|lantern|meadow|orbit|prism|summit, node=worker1|worker2";

/// The placeholders of a task with their values.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Values(Vec<(String, String)>);

impl Values {
    /// Draws values for the built-in placeholders and for the declared ones: `replicas=2..5, tag=1.28|1.29`.
    ///
    /// # Errors
    /// If a declaration is invalid.
    pub fn draw(declared: &str, seed: u64) -> Result<Self, String> {
        let declarations = declared.split(',').chain(BUILT_IN.split(',')).map(str::trim).filter(|one| !one.is_empty());
        let draw = |declaration: &str| {
            let (name, choices) = declaration.split_once('=')?;
            let random = mix(seed, name);
            let value = match choices.split_once("..") {
                Some((low, high)) => {
                    let (low, high) = (low.parse::<u32>().ok()?, high.parse::<u32>().ok()?);
                    (u64::from(low) + random % (u64::from(high.checked_sub(low)?) + 1)).to_string()
                }
                None => choices.split('|').nth((random % choices.split('|').count() as u64) as usize)?.to_owned(),
            };
            // Values are put into HTML and into scripts as they are.
            let is_plain = choices.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"|.:/-_".contains(&byte));
            is_plain.then(|| (format!("{{{{{name}}}}}"), value))
        };
        let refuse = |one: &str| format!("write a value as `name=2..5` or `name=one|other`, not `{one}`");
        declarations.map(|one| draw(one).ok_or_else(|| refuse(one))).collect::<Result<_, _>>().map(Self)
    }

    /// Adds a value that no seed chooses.
    pub(crate) fn add(&mut self, name: &str, value: &str) {
        self.0.push((format!("{{{{{name}}}}}"), value.to_owned()));
    }

    /// Replaces each `{{name}}` in a text with its value.
    pub fn fill(&self, text: &str) -> String {
        self.0.iter().fold(text.to_owned(), |text, (placeholder, value)| text.replace(placeholder, value))
    }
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
