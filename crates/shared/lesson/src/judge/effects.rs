//! Derives the check of a step from its solution, for the commands whose effect goes without saying.

use super::call::{self, Call, is_among, is_variable};
use super::kubectl;

/// The lines of a check that the last command on each object or key has had its effect.
///
/// # Errors
/// If no command has a known effect.
pub(crate) fn check_of(script: &str) -> Result<String, String> {
    let calls = call::of_script(script);
    let mut check = String::new();

    for (index, call) in calls.iter().enumerate() {
        let replaces_it = |later: &Call| {
            let is_same_place = later.host == call.host && later.option("namespace") == call.option("namespace");
            is_same_place && later.kind == call.kind && later.subject == call.subject && !tests(later).is_empty()
        };
        if !calls[index + 1..].iter().any(replaces_it) {
            for (test, reply) in tests(call) {
                check += &format!("{test} || {{ echo \"{reply}\"; exit 1; }}\n");
            }
        }
    }

    if check.is_empty() {
        return Err("no command of the step has a known effect, so write its `check` yourself".to_owned());
    }
    Ok(check)
}

/// Commands that succeed once a call has had its effect, each with the sentence for the time before.
fn tests(call: &Call) -> Vec<(String, String)> {
    let words = || [&call.subject].into_iter().chain(&call.operands).chain(call.options.iter().map(|it| &it.1));
    let is_literal = |word: &String| !is_variable(word) && !word.contains(['\'', '"', '`', '\\']);
    if call.is_unclear || call.subject.is_empty() || call.has("dry-run") || !words().all(is_literal) {
        return Vec::new();
    }

    match call.program.as_str() {
        "etcdctl" if call.options.is_empty() && call.host.is_empty() => Vec::from_iter(test_of_key(call)),
        "kubectl" => tests_of_object(call),
        _ => Vec::new(),
    }
}

fn test_of_key(call: &Call) -> Option<(String, String)> {
    let key = &call.subject;
    match (call.verb.as_str(), &call.operands[..]) {
        ("put", [value]) => {
            Some((format!("key_is '{key}' '{value}'"), format!("The key {key} does not have the value '{value}' yet.")))
        }
        ("del", []) => Some((
            format!("etcdctl get '{key}' -w fields | grep -q '\"Count\" : 0'"),
            format!("The key {key} still exists."),
        )),
        _ => None,
    }
}

fn tests_of_object(call: &Call) -> Vec<(String, String)> {
    let (kind, name) = (&call.kind, &call.subject);
    let namespace = call.option("namespace");
    let get = format!("kubectl get {kind} {name}{}", namespace.map(|it| format!(" -n {it}")).unwrap_or_default());
    let place = namespace.map(|it| format!(" in the namespace {it}")).unwrap_or_default();
    let object = format!("{} {name}{place}", kubectl::kind_name(kind));

    let exists = (format!("{get} > /dev/null"), format!("There is no {object} yet."));
    let count = call.option("replicas").unwrap_or("1");
    let pods = if count == "1" { "one ready pod".to_owned() } else { format!("{count} ready pods") };
    let is_ready =
        (format!("{get} | grep -q ' {count}/{count} '"), format!("The {object} does not have exactly {pods} yet."));

    match (call.verb.as_str(), kind.as_str()) {
        ("run", _) => vec![(format!("{get} | grep -q '1/1 *Running'"), format!("The {object} is not running yet."))],
        ("create", "deployment") => vec![exists, is_ready],
        ("scale", "deployment") => vec![is_ready],
        ("create", kind) if is_among(kind, "configmap namespace secret serviceaccount") => vec![exists],
        ("delete", _) => vec![(format!("{get} 2>&1 | grep -q NotFound"), format!("The {object} still exists."))],
        _ => Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::check_of;

    #[test]
    fn only_the_last_command_on_an_object_counts() {
        let script = "kubectl create deployment web --image=nginx\nkubectl scale deploy/web --replicas 3\n\
                      kubectl -n shop delete pod web\nkubectl get pods";
        let check = check_of(script).unwrap();

        let replies = Vec::from_iter(check.lines().filter_map(|line| line.split('"').nth(1)));
        assert_eq!(
            replies,
            [
                "The Deployment web does not have exactly 3 ready pods yet.",
                "The pod web in the namespace shop still exists."
            ]
        );
    }

    #[test]
    fn a_command_with_an_unknown_effect_gives_no_check() {
        for script in ["ls", "etcdctl put a $b", "etcdctl --endpoints=a:1 put a b", "kubectl run a --dry-run=client"] {
            assert!(check_of(script).is_err(), "{script}");
        }
    }
}
