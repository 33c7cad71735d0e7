//! Requests that the API server has refused, by the reason and the causes in its `Status`.

use super::status;
use crate::declared::Call;
use crate::finding::{Finding, is_among, say};
use crate::manifest::invalid_field;
use machine_api::tips::Topic;

/// A role has a subresource after the slash, but `can-i` has the name of an object there.
fn subresource_as_name(call: &Call<'_>) -> Option<Finding> {
    const SUBRESOURCES: &str =
        "approval attach binding ephemeralcontainers eviction exec log portforward proxy resize scale status token";

    let [verb, target] = call.operands()[..] else { return None };
    let (resource, name) = target.split_once('/')?;
    if call.path != ["auth", "can-i"] || call.flags.changed("subresource") || !is_among(name, SUBRESOURCES) {
        return None;
    }

    let flag = format!("--subresource={name}");
    call.confirm(
        say!("In `can-i`, `{target}` means the object that is called `{name}`. To ask about the subresource, use `{flag}`."),
        call.with_operands(&[verb, resource, &flag]),
    )
}

pub fn explain(call: &Call<'_>) -> Option<Finding> {
    let user = call.flags.text("as");
    if user.contains(':') && !user.starts_with("system:")
        || user.strip_prefix("system:serviceaccount:").is_some_and(|rest| !rest.contains(':'))
    {
        return Some(say!("The user name of a ServiceAccount is `system:serviceaccount:NAMESPACE:NAME`.").at(user));
    }
    if let Some(finding) = subresource_as_name(call) {
        return Some(finding);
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
        "Forbidden" => not_admitted(&status).or_else(|| Some(forbidden(call, &status)?.or_see("roles-and-rights"))),
        "AlreadyExists" if call.flags.changed("filename") => Some(say!(
            "`{name}` exists already, and `create` only makes new objects. `kubectl apply` also updates them."
        )),
        "AlreadyExists" => Some(
            say!(
                "The name `{name}` is taken by an existing object of this type. Choose another name, or change or \
                 delete that object."
            )
            .at(name),
        ),
        "Conflict" if is_among(call.verb(), "replace apply") && !call.flags.bool("server-side") => Some(say!(
            "The object has changed since you saved this manifest. Get it again, or remove `resourceVersion` and \
             `uid` from the file."
        )),
        "UnsupportedMediaType" if call.verb() == "patch" && call.flags.text("type") == "strategic" => call.offer(
            say!(
                "By default, `patch` sends a strategic merge patch, which only built-in kinds support. For a custom \
                 resource, add `--type=merge`."
            ),
            call.with_flag("type", "merge"),
        ),
        "BadRequest" if call.flags.changed("field-selector") => Some(say!(
            "`--field-selector` only knows a few fields, by their full paths, such as `metadata.name` or a pod's \
             `status.phase` and `spec.nodeName`. For labels, use `-l`."
        )),
        "Invalid" if !call.flags.changed("filename") => {
            let (field, text) = invalid_field(&status, &json::Value::Null)?;
            match field.as_str() {
                "metadata.name" => call.offer(
                    say!("{text}").at(name),
                    call.args.replace_part(name, &name.to_lowercase().replace(['_', ' ', ':', '.'], "-")),
                ),
                _ => Some(say!("{text}")),
            }
        }
        _ => None,
    }
}

/// A refusal whose cause is the data in etcd, and not the request.
pub fn damaged_store(call: &Call<'_>) -> Option<Finding> {
    match status(call)?["code"].as_u64()? {
        403 => {
            let finding = call.cause(&Topic::Request)?;
            Some(Finding { text: format!("The API server finds no permissions for you: {}", finding.text), ..finding })
        }
        500 => call.cause(&Topic::Request),
        _ => None,
    }
}

/// A change of a static pod through the API, which only has its mirror.
pub fn static_pod(call: &Call<'_>) -> Option<Finding> {
    let status = status(call).filter(|status| status["reason"] == "Invalid" && status["details"]["kind"] == "Pod")?;
    let pods = super::objects(call, "pods")?;
    let is_mirror = |pod: &&json::Value| !pod["metadata"]["annotations"]["kubernetes.io/config.mirror"].is_null();
    let pod = pods.iter().filter(is_mirror).find(|pod| pod["metadata"]["name"] == status["details"]["name"])?;

    let finding = say!(
        "`{}` is a static pod, so you cannot change it through the API. Edit its manifest on `{}`, usually in \
         `/etc/kubernetes/manifests`, and the kubelet replaces the pod.",
        super::name(pod),
        pod["spec"]["nodeName"].text()
    );
    Some(finding.see("kubelet"))
}

/// A refusal by an admission plugin, which a `Status` only names in its message.
fn not_admitted(status: &json::Value) -> Option<Finding> {
    let has = |part: &str| status["message"].text().contains(part);
    Some(if has("failed quota") {
        say!(
            "A ResourceQuota of this namespace counts requests or limits, so each container has to declare them. Add \
             them under `resources`, or give the namespace a LimitRange with defaults."
        )
        .see("requests-and-limits")
    } else if has("exceeded quota") {
        say!("A ResourceQuota of this namespace has no room for this. `kubectl describe quota` shows what is in use.")
            .see("requests-and-limits")
    } else if has("usage per ") {
        say!(
            "A LimitRange of this namespace does not allow this amount. `kubectl describe limitrange` shows its bounds."
        )
        .see("requests-and-limits")
    } else if has("violates PodSecurity") {
        say!(
            "A label of this namespace enforces a Pod Security level. Change the fields that the error lists, most of \
             which belong in `securityContext`."
        )
        .see("pod-security")
    } else if has("serviceaccount \"default\" not found") {
        say!(
            "This namespace has no ServiceAccount `default`, which a pod gets unless it names another. The controller \
             manager creates one in each namespace, so if this lasts, check that it runs."
        )
        .see("roles-and-rights")
    } else if has("error looking up service account") {
        say!("The pod's ServiceAccount does not exist in this namespace. It has to be there before the pod.")
            .see("roles-and-rights")
    } else {
        return None;
    })
}

fn forbidden(call: &Call<'_>, status: &json::Value) -> Option<Finding> {
    let user = call.flags.text("as");
    if user.is_empty() {
        return None;
    }
    if status["message"].text().ends_with("cannot get path \"/api\"") {
        return Some(say!(
            "`{user}` may not even ask which resources exist, as kubectl does unless it has cached them. By default, \
             only the group `system:authenticated` may."
        ));
    }

    let resource = super::resource(call, status["details"]["kind"].as_str()?)?;
    let plural = &resource.plural;
    let here = super::namespace(call);
    if plural.starts_with("selfsubject") {
        return Some(say!(
            "`{user}` may not even ask, so this error says nothing about its other permissions. The question is itself \
             a request for `{plural}`, which by default only the group `system:authenticated` may send. To test what \
             `{user}` can do, run that command itself with `--as`."
        ));
    }

    let all = super::objects(call, "rolebindings,clusterrolebindings,roles")?;
    let short = user.rsplit(':').next()?;
    let subject = |binding: &json::Value| {
        binding["subjects"].items().iter().find(|subject| subject["name"] == short || subject["name"] == user).cloned()
    };
    let bindings = || all.iter().filter(|binding| subject(binding).is_some());
    let applies = |binding: &&json::Value| binding["metadata"]["namespace"].as_str().is_none_or(|own| own == here);
    let Some(binding) = bindings().find(applies).or_else(|| bindings().next()) else {
        return call.may_mention_effect_of("create role").then(|| {
            say!(
                "No binding names `{user}`. A role only grants its permissions through a RoleBinding or a \
             ClusterRoleBinding."
            )
        });
    };

    let subject = subject(binding)?;
    let role = binding["roleRef"]["name"].text();
    let own_role = all.iter().find(|object| object["kind"] == "Role" && super::name(object) == role && applies(object));
    let has_role = own_role.is_some();
    if !bindings().chain(own_role).all(|object| call.may_mention(object)) {
        return None;
    }

    Some(if subject["kind"] == "ServiceAccount" && user == short {
        say!(
            "`--as={user}` stands for a user. The ServiceAccount is called `system:serviceaccount:{}:{user}`.",
            subject["namespace"].text()
        )
    } else if subject["kind"] == "User" && subject["name"] != user {
        say!("The binding names the user `{short}`, not the ServiceAccount. Create it with `--serviceaccount`.")
    } else if (!resource.namespaced || call.flags.bool("all-namespaces"))
        && bindings().all(|binding| binding["kind"] == "RoleBinding")
    {
        say!(
            "A RoleBinding only applies inside its namespace. For {plural} of the whole cluster, `{user}` needs a \
             ClusterRole and a ClusterRoleBinding."
        )
    } else if !applies(&binding) {
        say!(
            "The RoleBinding of `{user}` only applies in the namespace `{}`, and this command works in `{here}`.",
            binding["metadata"]["namespace"].text()
        )
    } else if binding["roleRef"]["kind"] == "Role" && !has_role {
        say!(
            "The binding refers to the Role `{role}`, which this namespace does not have. A ClusterRole needs \
             `--clusterrole`."
        )
    } else {
        let needed = match call.verb() {
            "get" if status["details"]["name"].text().is_empty() => {
                format!("the verb `list` on `{}`", resource.qualified())
            }
            "logs" => "`get` on `pods` and `pods/log`".to_owned(),
            "exec" => "permissions for `pods` and `pods/exec`".to_owned(),
            "get" | "delete" => format!("the verb `{}` on `{}`", call.verb(), resource.qualified()),
            // Admission can forbid other requests, too.
            _ => return None,
        };
        say!("This needs {needed}, which the role `{role}` does not grant to `{user}`.")
    })
}
