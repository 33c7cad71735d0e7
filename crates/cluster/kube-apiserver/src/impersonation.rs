//! Impersonation, as in `kubectl --as` (`staging/src/k8s.io/apiserver/pkg/endpoints/filters/impersonation`).

use net::{HttpRequest, unescape};

use crate::authz::{Attributes, decide, forbidden};
use crate::cache::Cache;
use kube_api::{Reason, Status, User};

/// The API group of the permissions for UIDs and extra fields.
const GROUP: &str = "authentication.k8s.io";
const UNAUTHENTICATED: &str = "system:unauthenticated";

/// The user that the headers name, if the authenticated user may impersonate each of its parts.
#[inline(never)] // It stays out of the first download.
pub(super) fn impersonated(cache: &Cache, request: &HttpRequest, own: User) -> Result<User, Status> {
    let mut user = User::new(request.header("impersonate-user").unwrap_or_default(), Vec::new());
    user.uid = request.header("impersonate-uid").unwrap_or_default().to_owned();
    for (header, value) in &request.headers {
        let header = header.to_ascii_lowercase();
        user.groups.extend((header == "impersonate-group").then(|| value.clone()));
        user.extra.extend(header.strip_prefix("impersonate-extra-").map(|key| (unescape(key), value.clone())));
    }
    let part =
        |group, resource, name| Attributes { group, resource, name, ..Attributes::of_path(&own, "impersonate", "") };
    let mut parts: Vec<_> = user.groups.iter().map(|group| part("", "groups", group.as_str())).collect();
    parts.extend(
        user.extra.iter().map(|(key, value)| Attributes { subresource: key, ..part(GROUP, "userextras", value) }),
    );
    parts.extend((!user.uid.is_empty()).then(|| part(GROUP, "uids", &user.uid)));
    let account = user.name.strip_prefix("system:serviceaccount:").and_then(|rest| rest.split_once(':'));
    match account {
        Some((namespace, name)) => parts.insert(0, Attributes { namespace, ..part("", "serviceaccounts", name) }),
        None if !user.name.is_empty() => parts.insert(0, part("", "users", &user.name)),
        None if parts.is_empty() => return Ok(own),
        None => {
            let names: Vec<&str> = parts.iter().map(|part| part.name).collect();
            let message = format!("requested [{}] without impersonating a user", names.join(" "));
            return Err(Status::new(Reason::BadRequest, message));
        }
    }
    for part in parts {
        let qualified = format!("{}.{}", part.resource, part.group);
        decide(cache, &part).map_err(|why| forbidden(&part, qualified.trim_end_matches('.'), &why))?;
    }
    if let Some((namespace, _)) = account.filter(|_| user.groups.is_empty()) {
        user.groups = vec!["system:serviceaccounts".into(), format!("system:serviceaccounts:{namespace}")];
    }
    let everyone = if user.name == "system:anonymous" { UNAUTHENTICATED } else { "system:authenticated" };
    if !user.groups.iter().any(|group| group == everyone || group == UNAUTHENTICATED) {
        user.groups.push(everyone.into());
    }
    Ok(User { impersonator: Some(Box::new(own)), ..user })
}
