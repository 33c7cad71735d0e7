//! Paths of fields in JSONPath, custom columns, `--sort-by` and `explain`.

use super::{resource, target};
use crate::declared::Call;
use crate::finding::{Finding, say};
use crate::manifest::schema::{field_names, places_of, type_name};
use kube_api::schema::types;

pub fn explain(call: &Call<'_>) -> Option<Finding> {
    let operands = call.operands();
    let first = operands.first().filter(|_| super::status(call).is_none())?;
    if call.verb() == "explain" && call.has_failed() {
        let (kind, path) = first.split_once('.')?;
        return field(call, type_name(&*resource(call, kind)?)?, path);
    }
    if call.verb() != "get"
        || call.flags.changed("subresource")
        || first.contains(',')
        || operands.iter().skip(1).any(|word| word.contains('/'))
    {
        return None;
    }

    let root = || type_name(&*resource(call, first.split('/').next()?)?);
    let by_format = match call.flags.text("output").split_once('=') {
        Some(("jsonpath", template)) => jsonpath(call, root()?, template),
        Some(("custom-columns", columns)) => columns.split(',').find_map(|column| match column.split_once(':') {
            Some((_, path)) => item_field(call, root()?, path),
            None => call.has_failed().then(|| {
                say!("Each custom column has the form `HEADER:PATH`, such as `NAME:.metadata.name`.").at(column)
            }),
        }),
        None if call.has_failed() && matches!(call.flags.text("output"), "jsonpath" | "custom-columns") => {
            let format = call.flags.text("output");
            let template = operands.last()?;
            call.offer(
                say!("The template follows `{format}` after an equals sign."),
                call.with_flag("output", &format!("{format}={template}")).replace(template, &[]),
            )
        }
        _ => None,
    };

    by_format.or_else(|| match call.flags.text("sort-by") {
        "" => None,
        column if !column.contains('.') => {
            let finding =
                say!("`--sort-by` needs the path of a field, such as `.metadata.name`, not the title of a column.")
                    .at(column);
            match column.to_lowercase().as_str() {
                "name" => call.offer(finding, call.with_flag("sort-by", ".metadata.name")),
                "age" => call.offer(finding, call.with_flag("sort-by", ".metadata.creationTimestamp")),
                _ => field_names(root()?).iter().all(|name| *name != column).then_some(finding),
            }
        }
        path => item_field(call, root()?, path),
    })
}

fn jsonpath(call: &Call<'_>, root: &'static str, template: &str) -> Option<Finding> {
    let instead = |template: &str| call.args.replace_part(call.flags.text("output"), &format!("jsonpath={template}"));
    if !template.contains('{') {
        return call.offer(
            say!("A JSONPath expression needs braces around it. kubectl prints any other text as it is."),
            instead(&format!("{{{template}}}")),
        );
    }
    if call.has_failed() && template.matches('{').count() > template.matches('}').count() {
        return match call.operands().iter().any(|word| word.contains('}')) {
            true => Some(say!("The shell splits the template at its spaces. Put it in single quotes.")),
            false => {
                call.offer(say!("A closing brace `}}` is missing in the template."), instead(&format!("{template}}}")))
            }
        };
    }

    let path = template.split(['{', '}']).nth(1)?.trim_start_matches("range ").trim_start_matches('$');
    let with_path = |new: &str| instead(&template.replacen(path, new, 1));
    let is_list = target(call).is_none() || call.operands().len() > 2;
    match path.strip_prefix(".items") {
        _ if path.starts_with(char::is_alphabetic) => {
            call.confirm_output(say!("A path in JSONPath begins with a dot."), with_path(&format!(".{path}")))
        }
        Some(rest) if !is_list => call.confirm_output(
            say!("With a name, you get a single object, which has no `.items`."),
            with_path(rest.split_once(']')?.1),
        ),
        Some(rest) if rest.starts_with('.') && !rest.starts_with("..") && !rest.starts_with(".*") => call
            .confirm_output(
                say!("`.items` is a list, so it needs `[*]` or an index."),
                with_path(&format!(".items[*]{rest}")),
            ),
        Some(rest) => field(call, root, rest.split_once(']').filter(|(index, _)| !index.contains('?'))?.1),
        None if !is_list => field(call, root, path),
        None if path.starts_with(".item[") => {
            call.confirm_output(say!("The list is called `.items`."), with_path(&path.replacen("item", "items", 1)))
        }
        None if [".spec", ".status", ".data", ".metadata.name", ".metadata.labels"]
            .iter()
            .any(|start| path.starts_with(start)) =>
        {
            call.confirm_output(
                say!("Without a name, you get a list, whose objects are in `.items[*]`."),
                with_path(&format!(".items[*]{path}")),
            )
        }
        None => None,
    }
}

/// A path that applies to each object of a list.
fn item_field(call: &Call<'_>, root: &'static str, path: &str) -> Option<Finding> {
    match path.strip_prefix(".items[*]") {
        Some(rest) => call.offer(
            say!("This path starts at each object, so leave out `.items[*]`."),
            call.args.replace_part(path, rest),
        ),
        None => field(call, root, path.trim_matches(['{', '}'])),
    }
}

/// Follows a path through the schema, as far as it consists of plain names.
fn field(call: &Call<'_>, root: &'static str, path: &str) -> Option<Finding> {
    let path = path.strip_prefix('.').unwrap_or(path);
    let parts: Vec<&str> = path.split('.').collect();
    let mut owner = root;

    for (index, part) in parts.iter().enumerate() {
        let name = part.split('[').next().filter(|name| shell::is_name(name) && !part.contains('?'))?;
        let instead = |new: &str| {
            call.args.replace_part(
                path,
                &[&parts[..index], &[&part.replacen(name, new, 1)], &parts[index + 1..]].concat().join("."),
            )
        };
        let Some(field) = types().get(owner)?.field(name) else {
            let names = field_names(owner);
            let deeper = places_of(owner, name).into_iter().next().map(|place| format!("{place}.{name}"));
            return match crate::finding::closest(name, &names).map(str::to_owned).or(deeper) {
                Some(other) => call.offer_target(
                    say!("There is no field `{name}` at this place, but there is `{other}`.").at(name),
                    instead(&other),
                ),
                None => Some(
                    say!("There is no field `{name}` at this place. `-o yaml` shows the fields of an object.").at(name),
                ),
            };
        };

        if field.kind().starts_with('{') && call.verb() == "get" && name == *part {
            return map_key(call, path, &parts[..=index], &parts[index + 1..].join("."));
        }

        let is_followed = parts.get(index + 1).is_some_and(|next| next.starts_with(char::is_alphabetic));
        if field.kind().starts_with('[') && name == *part && is_followed && call.verb() == "get" {
            return call.offer_target(
                say!("`{name}` is a list, so it needs `[*]` or an index.").at(name),
                instead(&format!("{name}[*]")),
            );
        }
        owner = field.kind().trim_start_matches('[');
    }
    None
}

/// The end of a path, which is a key in the map that `parents` lead to.
fn map_key(call: &Call<'_>, path: &str, parents: &[&str], key: &str) -> Option<Finding> {
    if key.is_empty() || key.contains(['\\', '*', '[']) {
        return None;
    }

    let instead =
        |key: &str| call.args.replace_part(path, &format!("{}.{}", parents.join("."), key.replace('.', "\\.")));
    if key.contains('.') {
        return call.confirm_output(
            say!("A dot separates fields. Escape each dot inside a key with a backslash.").at(key),
            instead(key),
        );
    }

    let object = super::target_object(call).filter(|object| parents == ["data"] && call.may_mention(object))?;
    let keys: Vec<&str> =
        object["data"].as_object().filter(|data| !data.contains_key(key))?.keys().map(|key| key.as_str()).collect();
    Some(say!("`data` has no key `{key}`, only {}.", crate::finding::listed(&keys, "and")).at(key))
}
