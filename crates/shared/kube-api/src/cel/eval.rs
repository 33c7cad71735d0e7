//! Evaluates expressions.

use std::cell::Cell;
use std::rc::Rc;

use super::functions;
use super::parser::Expr;
use super::value::Value;

/// The maximum number of steps of an expression (`PerCallLimit`).
const STEPS: u32 = 1_000_000;

/// The variables of an expression.
#[derive(Clone, Debug, Default)]
pub struct Scope<'a> {
    names: Vec<(String, Value<'a>)>,
    /// The policy's own variables. An error is only returned when an expression uses the variable.
    variables: Vec<(String, Result<Value<'a>, String>)>,
}

impl<'a> Scope<'a> {
    pub fn put(&mut self, name: &str, value: Value<'a>) {
        self.names.push((name.to_owned(), value));
    }

    /// Defines `variables.NAME`.
    pub fn put_variable(&mut self, name: &str, value: Result<Value<'a>, String>) {
        self.variables.push((name.to_owned(), value));
    }

    fn get(&self, name: &str) -> Option<&Value<'a>> {
        self.names.iter().rev().find(|(known, _)| known == name).map(|(_, value)| value)
    }

    fn variable(&self, name: &str) -> Result<Value<'a>, String> {
        let found = self.variables.iter().find(|(known, _)| known == name);
        found.map_or_else(|| Err(format!("no such key: {name}")), |(_, value)| value.clone())
    }
}

/// Evaluates an expression.
///
/// # Errors
/// The reason, in the words of the language's own implementation (`cel-go`).
pub fn run<'a>(expr: &Expr, scope: &Scope<'a>) -> Result<Value<'a>, String> {
    Run { left: Cell::new(STEPS) }.value(expr, scope)
}

struct Run {
    left: Cell<u32>,
}

fn truth(value: &Value) -> Result<bool, String> {
    match value {
        Value::Bool(value) => Ok(*value),
        _ => Err("no such overload".into()),
    }
}

impl Run {
    fn value<'a>(&self, expr: &Expr, scope: &Scope<'a>) -> Result<Value<'a>, String> {
        let left = self.left.get().checked_sub(1).ok_or("operation cancelled: actual cost limit exceeded")?;
        self.left.set(left);
        Ok(match expr {
            Expr::Null => Value::Null,
            Expr::Bool(value) => Value::Bool(*value),
            Expr::Int(number) => Value::Int(*number),
            Expr::Uint(number) => Value::Uint(*number),
            Expr::Double(number) => Value::Double(*number),
            Expr::Text(text) => Value::text(text.as_str()),
            Expr::Name(name, _) => match (scope.get(name), functions::type_of_name(name)) {
                (Some(value), _) => value.clone(),
                (None, Some(name)) => Value::Type(name),
                _ => return Err(format!("undeclared reference to '{name}' (in container '')")),
            },
            Expr::Select(of, name, _) if is_variables(of, scope) => scope.variable(name)?,
            Expr::Select(of, name, optional) => {
                self.pick(&self.value(of, scope)?, &Value::text(name.as_str()), *optional)?
            }
            Expr::Index(of, index, optional) => {
                let (of, index) = (self.value(of, scope)?, self.value(index, scope)?);
                self.pick(&of, &index, *optional)?
            }
            Expr::Has(of, name) if is_variables(of, scope) => Value::Bool(scope.variable(name).is_ok()),
            Expr::Has(of, name) => Value::Bool(self.value(of, scope)?.field(&Value::text(name.as_str()))?.is_some()),
            Expr::List(items) => {
                let items = items.iter().filter_map(|item| self.entry(item, scope).transpose());
                Value::List(Rc::new(items.collect::<Result<_, _>>()?))
            }
            Expr::Map(pairs) | Expr::Message(_, _, pairs) => {
                let mut entries = Vec::new();
                for (key, value) in pairs {
                    let key = self.value(key, scope)?;
                    entries.extend(self.entry(value, scope)?.map(|value| (key, value)));
                }
                Value::Map(Rc::new(entries))
            }
            Expr::Maybe(inner) => self.value(inner, scope)?,
            Expr::Choice(parts) => {
                let [condition, yes, no] = &**parts;
                self.value(if truth(&self.value(condition, scope)?)? { yes } else { no }, scope)?
            }
            Expr::Each(of, name @ ("optMap" | "optFlatMap"), variable, steps) => {
                match (self.value(of, scope)?, &steps[..]) {
                    (Value::Optional(None), _) => Value::Optional(None),
                    (Value::Optional(Some(item)), [step]) => {
                        let mut inner = scope.clone();
                        inner.put(variable, (*item).clone());
                        let value = self.value(step, &inner)?;
                        if *name == "optMap" { Value::Optional(Some(Rc::new(value))) } else { value }
                    }
                    _ => return Err("no such overload".into()),
                }
            }
            Expr::Each(of, name, variable, steps) => self.each(of, name, variable, steps, scope)?,
            Expr::Call(None, sign, sides) if sign == "&&" || sign == "||" => self.either(sign == "||", sides, scope)?,
            Expr::Call(target, name, arguments) => {
                let library = target.as_ref().and_then(|target| functions::library(target));
                let library = library.filter(|library| scope.get(library).is_none());
                let of = target.as_ref().filter(|_| library.is_none());
                let of = of.map(|target| self.value(target, scope)).transpose()?;
                let arguments: Result<Vec<_>, _> = arguments.iter().map(|one| self.value(one, scope)).collect();
                match library {
                    Some(library) => functions::of_library(library, name, &arguments?)?,
                    None => functions::call(of, name, &arguments?)?,
                }
            }
        })
    }

    /// Evaluates an item of a list or a map. `None` for an optional item without a value.
    fn entry<'a>(&self, item: &Expr, scope: &Scope<'a>) -> Result<Option<Value<'a>>, String> {
        let value = self.value(item, scope)?;
        match (item, value) {
            (Expr::Maybe(_), Value::Optional(inner)) => Ok(inner.map(|inner| (*inner).clone())),
            (Expr::Maybe(_), _) => Err("no such overload".into()),
            (_, value) => Ok(Some(value)),
        }
    }

    /// Evaluates `&&` or `||`. If one side determines the result, an error of the other side is ignored.
    fn either<'a>(&self, settles: bool, sides: &[Expr], scope: &Scope<'a>) -> Result<Value<'a>, String> {
        let mut failure = None;
        for side in sides {
            match self.value(side, scope).and_then(|value| truth(&value)) {
                Ok(value) if value == settles => return Ok(Value::Bool(settles)),
                Ok(_) => {}
                Err(why) => failure = failure.or(Some(why)),
            }
        }
        failure.map_or(Ok(Value::Bool(!settles)), Err)
    }

    fn pick<'a>(&self, of: &Value<'a>, index: &Value<'a>, optional: bool) -> Result<Value<'a>, String> {
        let is_optional = optional || matches!(of, Value::Optional(_));
        let of = match of {
            Value::Optional(Some(inner)) => inner,
            Value::Optional(None) => return Ok(Value::Optional(None)),
            of => of,
        };
        let (found, missing) = match (of.items(), index) {
            (Some(items), Value::Int(at)) => {
                let found = usize::try_from(*at).ok().and_then(|at| items.get(at).cloned());
                (found, format!("index out of bounds: {at}"))
            }
            (Some(_), _) => return Err("no such overload".into()),
            (None, name) => (of.field(name)?, format!("no such key: {}", name.shown())),
        };
        match found {
            found if is_optional => Ok(Value::Optional(found.map(Rc::new))),
            Some(found) => Ok(found),
            None => Err(missing),
        }
    }

    fn each<'a>(
        &self,
        of: &Expr,
        name: &str,
        variable: &str,
        steps: &[Expr],
        scope: &Scope<'a>,
    ) -> Result<Value<'a>, String> {
        let of = self.value(of, scope)?;
        let items = of.items().or_else(|| of.keys()).ok_or("no such overload")?;
        let (last, condition) = (steps.last().ok_or("no such overload")?, steps.first().filter(|_| steps.len() > 1));
        let mut inner = scope.clone();
        let (mut kept, mut count, mut failure) = (Vec::new(), 0, None);
        for item in items {
            inner.put(variable, item.clone());
            let is_in = condition.map_or(Ok(true), |condition| truth(&self.value(condition, &inner)?));
            let value = if is_in? { Some(self.value(last, &inner)) } else { None };
            inner.names.pop();
            match (name, value) {
                (_, None) => {}
                ("map", Some(value)) => kept.push(value?),
                ("filter", Some(value)) => kept.extend(truth(&value?)?.then_some(item)),
                ("exists_one", Some(value)) => count += u32::from(truth(&value?)?),
                // An item that determines the result overrides errors of other items.
                (_, Some(value)) => match value.and_then(|value| truth(&value)) {
                    Ok(value) if value == (name == "exists") => return Ok(Value::Bool(value)),
                    Ok(_) => {}
                    Err(why) => failure = failure.or(Some(why)),
                },
            }
        }
        Ok(match name {
            "map" | "filter" => Value::List(Rc::new(kept)),
            "exists_one" => Value::Bool(count == 1),
            _ => return failure.map_or(Ok(Value::Bool(name == "all")), Err),
        })
    }
}

fn is_variables(of: &Expr, scope: &Scope) -> bool {
    matches!(of, Expr::Name(name, _) if name == "variables" && scope.get(name).is_none())
}
