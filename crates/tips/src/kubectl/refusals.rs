//! Requests that the API server has refused, by the reason and the causes in its `Status`.

use super::status;
use crate::declared::Call;
use crate::finding::{Finding, is_among, say};
use crate::manifest::invalid_field;

pub fn explain(call: &Call<'_>) -> Option<Finding> {
    let user = call.flags.text("as");
    if user.contains(':') && !user.starts_with("system:")
        || user.strip_prefix("system:serviceaccount:").is_some_and(|rest| !rest.contains(':'))
    {
        return Some(say!("The user name of a ServiceAccount is `system:serviceaccount:NAMESPACE:NAME`.").at(user));
    }
    if call.path == ["auth", "can-i"] && !user.is_empty() && !user.contains(':') {
        let full = format!("system:serviceaccount:{}:{user}", super::namespace(call));
        return call.confirm(
            say!("`--as={user}` asks about a user. The ServiceAccount is called `{full}`."),
            call.with_flag("as", &full),
        );
    }

    let amounts = ["requests", "limits", "hard"].into_iter().flat_map(|flag| call.flags.list(flag));
    if let Some(amount) = amounts
        .filter_map(|pair| Some(pair.split_once('=')?.1.to_owned()))
        .find(|amount| kube_api::quantity::parse(amount).is_none())
    {
        return Some(say!("`{amount}` {}", crate::manifest::schema::NO_QUANTITY).at(&amount));
    }

    let status = status(call)?;
    let name = status["details"]["name"].text();
    match status["reason"].text() {
        "AlreadyExists" if call.flags.changed("filename") => Some(say!("`{name}` exists already, and `create` only makes new objects. `kubectl apply` also updates them.")),
        "AlreadyExists" => Some(say!("The name `{name}` is taken by an existing object of this type. Choose another name, or change or delete that object.").at(name)),
        "Conflict" if is_among(call.verb(), "replace apply") && !call.flags.bool("server-side") => {
            Some(say!("The object has changed since you saved this manifest. Get it again, or remove `resourceVersion` and `uid` from the file."))
        }
        "BadRequest" if call.flags.changed("field-selector") => {
            Some(say!("`--field-selector` only knows a few fields, by their full paths, such as `metadata.name` or a pod's `status.phase` and `spec.nodeName`. For labels, use `-l`."))
        }
        "Invalid" if !call.flags.changed("filename") => {
            let (field, text) = invalid_field(&status, &json::Value::Null)?;
            match field.as_str() {
                "metadata.name" => call.offer(say!("{text}").at(name), call.args.replace_part(name, &name.to_lowercase().replace(['_', ' ', ':', '.'], "-"))),
                _ => Some(say!("{text}")),
            }
        }
        _ => None,
    }
}
