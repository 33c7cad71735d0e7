//! Values of command-line options.

use lexopt::{Parser, ValueExt};

/// Parses the numeric value of an option.
///
/// # Errors
/// If there is no valid number.
pub fn number(name: &str, parser: &mut Parser) -> Result<u64, String> {
    let value = parser.value().map_err(|_| format!("--{name} takes a number"))?;
    let text = value.string().map_err(|error| error.to_string())?;
    text.parse().map_err(|_| format!("--{name} takes a number, not {text:?}"))
}
