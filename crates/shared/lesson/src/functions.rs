//! The shell functions that every check can use, for comparisons that are easy to get wrong, and the one with which a
//! setup prepares them. `content/README.md` describes them.

/// Each paragraph defines one function, and then any helpers of it.
const FUNCTIONS: &str = include_str!("functions.sh");

/// A script after the definitions of the functions that it names.
pub(crate) fn before(script: &str) -> String {
    let is_named = |function: &&str| function.split_once('(').is_some_and(|(name, _)| script.contains(name));
    FUNCTIONS.split("\n\n").filter(is_named).flat_map(|function| [function, "\n"]).chain([script]).collect()
}
