//! Checks an expression before it runs (`cel-go`, `common/errors.go`).

use super::functions::{library, type_of_name};
use super::parser::{Expr, Wrong, parse};

/// Checks an expression in which `names` are defined.
///
/// # Errors
/// The problem with its position, in the words of the real API server.
pub fn check(text: &str, names: &[&str], needs_bool: bool) -> Result<(), String> {
    let mut known: Vec<String> = names.iter().map(|name| (*name).to_owned()).collect();
    let parsed = parse(text).and_then(|expr| undeclared(&expr, &mut known).map(|()| expr));
    let expr = parsed.map_err(|wrong| explained(text, &wrong))?;
    let kind = match expr {
        _ if !needs_bool => return Ok(()),
        Expr::Select(..) | Expr::Index(..) | Expr::Name(..) => "dyn",
        Expr::Text(_) => "string",
        Expr::Int(_) => "int",
        Expr::Double(_) => "double",
        Expr::List(_) => "list",
        Expr::Map(_) => "map",
        Expr::Message(name, ..) => return Err(format!("must evaluate to bool but got {name}")),
        _ => return Ok(()),
    };
    Err(format!("must evaluate to bool but got {kind}"))
}

/// Checks that an expression only uses these fields of a variable, whose name with a dot is `start`.
///
/// # Errors
/// The first other field, with its position.
pub fn check_fields(text: &str, start: &str, declared: &[&str]) -> Result<(), String> {
    let is_part = |c: char| c.is_alphanumeric() || c == '_';
    for (at, _) in text.match_indices(start) {
        let (before, after) = (&text[..at], &text[at + start.len()..]);
        let is_quoted = ['"', '\''].into_iter().any(|quote| before.matches(quote).count() % 2 == 1);
        let name = after.split(|c| !is_part(c)).next().unwrap_or_default();
        // Two underscores spell a character that a name cannot contain.
        let is_field = !name.contains("__") && !after[name.len()..].trim_start().starts_with('(');
        if is_field
            && !is_quoted
            && !before.ends_with(|c| is_part(c) || c == '.')
            && !name.is_empty()
            && !declared.contains(&name)
        {
            return Err(explained(text, &Wrong { why: format!("undefined field '{name}'"), at: at + start.len() - 1 }));
        }
    }
    Ok(())
}

/// The message for a problem, which points to its position.
fn explained(text: &str, Wrong { why, at }: &Wrong) -> String {
    let before = text.get(..*at).unwrap_or(text);
    let (line, column) = (before.matches('\n').count(), before.rsplit('\n').next().unwrap_or_default().chars().count());
    let shown = text.split('\n').nth(line).unwrap_or_default();
    let dots = ".".repeat(column);
    format!("compilation failed: ERROR: <input>:{}:{}: {why}\n | {shown}\n | {dots}^", line + 1, column + 1)
}

/// Finds the first undeclared name.
fn undeclared(expr: &Expr, known: &mut Vec<String>) -> Result<(), Wrong> {
    let mut all = |parts: &[&Expr]| parts.iter().try_for_each(|part| undeclared(part, known));
    match expr {
        Expr::Name(name, at) => {
            if known.contains(name) || type_of_name(name).is_some() {
                return Ok(());
            }
            Err(Wrong { why: format!("undeclared reference to '{name}' (in container '')"), at: *at })
        }
        Expr::Select(of, ..) | Expr::Has(of, _) => all(&[of]),
        Expr::Index(of, index, _) => all(&[of, index]),
        Expr::Call(target, _, arguments) => {
            let target = target.iter().map(|target| &**target).filter(|target| library(target).is_none());
            all(&target.chain(arguments).collect::<Vec<_>>())
        }
        Expr::Message(name, at, fields) => {
            if !known.iter().any(|known| known == name.split('.').next().unwrap_or_default()) {
                return Err(Wrong { why: format!("undeclared reference to '{name}' (in container '')"), at: *at });
            }
            fields.iter().try_for_each(|(_, value)| undeclared(value, known))
        }
        Expr::Maybe(inner) => all(&[inner]),
        Expr::List(items) => all(&items.iter().collect::<Vec<_>>()),
        Expr::Map(pairs) => all(&pairs.iter().flat_map(|(key, value)| [key, value]).collect::<Vec<_>>()),
        Expr::Choice(parts) => all(&parts.iter().collect::<Vec<_>>()),
        Expr::Each(of, _, variable, steps) => {
            all(&[of])?;
            known.push(variable.clone());
            let result = steps.iter().try_for_each(|step| undeclared(step, known));
            known.pop();
            result
        }
        _ => Ok(()),
    }
}
