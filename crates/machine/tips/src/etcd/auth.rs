//! Users, roles and permissions.

use super::{connection::setting, is_refused, query};
use crate::declared::Call;
use crate::finding::{Finding, closest, is_among, say};
use cmd_etcd::facts::Reply;
use etcd_api::rpc::errors;
use machine_api::tips::Topic;

const PERMISSIONS: &str = "read write readwrite";
const NO_EXCEPTIONS: &str = "A permission has no exceptions, so to exclude a key, grant the ranges before and after it, \
                             or keep it under another prefix.";

pub fn explain(call: &Call<'_>) -> Option<Finding> {
    let operands = call.operands();
    let is_grant = call.path == ["role", "grant-permission"];
    if is_grant
        && call.has_succeeded()
        && let [_, _, key] = operands[..]
        && key.ends_with(['*', '/'])
        && !call.flags.bool("prefix")
        && !call.flags.bool("from-key")
    {
        let finding = say!(
            "This grants access to the single key `{key}`. For all keys that begin with it, use `--prefix`; etcd has no \
             wildcards."
        );
        return call.offer(finding.at(key), call.args.replace(key, &[key.trim_end_matches('*'), "--prefix"]));
    }
    if !call.has_failed() {
        return None;
    }

    let is = |error| is_refused(call, error);
    let user = setting(call, "user");
    let user = user.split(':').next()?;
    match operands[..] {
        ["", ..] if is(errors::user_empty()) && call.path == ["user", "add"] => {
            Some(say!("A user needs a name. If it comes from a variable, check that the variable is set."))
        }
        _ if is(errors::user_empty()) && user.is_empty() => {
            Some(say!("Authentication is enabled, so you have to log in. Add `--user NAME:PASSWORD`."))
        }
        _ if is(errors::user_empty()) => {
            Some(say!("The password is missing. Write `--user NAME:PASSWORD`, with a colon."))
        }
        _ if is(errors::auth_failed()) => Some(say!("The password for `{user}` is wrong, or etcd has no such user.")),
        _ if is(errors::permission_denied()) && !user.is_empty() => {
            // What a setup has granted is for you to find out.
            if call.search.is_open()
                && let Some(finding) = call.cause(&Topic::Request)
            {
                return Some(finding);
            }
            Some(match is_among(call.verb(), "get put del watch txn lock elect lease") {
                true => say!(
                    "`{user}` is logged in, but none of its roles permits this `{}` on these keys. As root, `user get \
                     {user} --detail` shows its permissions.",
                    call.verb()
                ),
                false => say!("`{}` needs the role `root`, which `{user}` does not have.", call.path.join(" ")),
            })
        }
        _ if is(errors::invalid_auth_mgmt()) && operands.contains(&"root") => {
            Some(say!("While authentication is enabled, etcd keeps the user `root` and its role."))
        }
        _ if is(errors::root_user_not_exist()) => {
            Some(say!("Authentication needs a user called `root`. Create it first, with `etcdctl user add root`."))
        }
        [name, ..] if is(errors::user_already_exist()) => {
            Some(say!("This user exists already. `etcdctl user passwd` changes its password.").at(name))
        }
        [name, ..] if is(errors::user_not_found()) => absent(call, "user", name),
        [name, ..] if is(errors::role_not_found()) => {
            absent(call, "role", if call.verb() == "user" { operands.last()? } else { name })
        }
        [name, password] if call.path == ["user", "add"] => call.offer(
            say!("Join the name and the password with a colon."),
            call.with_operands(&[&format!("{name}:{password}")]),
        ),
        [role, key, permission] | [permission, role, key] if is_grant && is_among(permission, PERMISSIONS) => {
            let (role, key) = if role.starts_with('/') { (key, role) } else { (role, key) };
            call.offer(
                say!("The order is the role, the type of permission, and then the key."),
                call.with_operands(&[role, permission, key]),
            )
        }
        [_, word, ..] if is_grant && is_among(&word.to_lowercase(), "deny none") => {
            Some(say!("etcd has no permission that denies. {NO_EXCEPTIONS}").at(word))
        }
        [_, word, ..] if is_grant && !is_among(&word.to_lowercase(), PERMISSIONS) => {
            Some(say!("After the role comes the type of permission: `read`, `write` or `readwrite`.").at(word))
        }
        [_, word, _] if call.path == ["role", "revoke-permission"] && is_among(word, PERMISSIONS) => call.offer(
            say!("`revoke-permission` accepts only the role and the key, without a type.").at(word),
            call.args.replace(word, &[]),
        ),
        [role, key, ..] if is(errors::permission_not_granted()) && is_inside_a_range(call, role, key) => Some(say!(
            "`{key}` is inside a wider permission of this role, and you can only revoke a permission as a whole. \
             {NO_EXCEPTIONS}"
        )),
        _ if is(errors::permission_not_granted()) => Some(say!(
            "The role has no permission for exactly this range. Name it as you have granted it, including `--prefix`."
        )),
        _ => None,
    }
}

/// Whether a role has a permission for a range that begins before a key and includes it.
fn is_inside_a_range(call: &Call<'_>, role: &str, key: &str) -> bool {
    let reply = query(call, &["role", "get", role]);
    let Some(Reply::Permissions(all)) = reply.as_deref() else { return false };

    let key = key.as_bytes();
    let has_no_end = |end: &[u8]| end == [0];
    all.iter().any(|it| &it.key[..] < key && (key < &it.range_end[..] || has_no_end(&it.range_end)))
}

/// A user or a role that does not exist.
fn absent(call: &Call<'_>, noun: &str, name: &str) -> Option<Finding> {
    if let ["user", "grant-role" | "revoke-role"] = call.path[..]
        && let [first, second] = call.operands()[..]
        && let Some(finding) =
            call.confirm(say!("The user comes first, and then the role."), call.with_operands(&[second, first]))
    {
        return Some(finding);
    }

    let Reply::Names(names) = &*query(call, &[noun, "list"])? else { return None };
    match closest(name, names) {
        Some(other) => call.offer_target(
            say!("There is no {noun} `{name}`, but there is `{other}`.").at(name),
            call.args.replace(name, &[other]),
        ),
        None => Some(
            say!(
                "There is no {noun} `{name}`. `etcdctl {noun} add` creates one, and `etcdctl {noun} list` shows those \
                 that exist."
            )
            .at(name),
        ),
    }
}
