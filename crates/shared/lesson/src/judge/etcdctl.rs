//! The requests of `etcdctl`.

use super::call::{Call, file_name, is_among, is_variable};
use super::fit::{Brief, Deed, Fit, code};

const GROUPS: &str = "alarm auth check endpoint lease member role snapshot user";
/// The last words of the verbs that change nothing.
const LOOKS: &str = "get hashkv health help list status timetolive version watch";
const DEFAULT_ENDPOINT: &str = "127.0.0.1:2379";
const KEY_VERBS: &str = "del get put watch";
/// The words with which a task says whom to ask.
const MEMBER_WORDS: [&str; 5] = ["etcd-", "follower", "leader", "member", "server"];

pub(super) fn read(mut call: Call) -> Call {
    call.operands.append(&mut call.inner);
    call.take_verb(GROUPS);
    call.subject = call.take_operand();
    call
}

pub(super) fn is_look(call: &Call) -> bool {
    call.verb.is_empty() || is_among(call.verb.rsplit(' ').next().unwrap_or_default(), LOOKS)
}

pub(super) fn compare(deed: &Deed<'_>, model: &Call, brief: &Brief) -> Fit {
    let own = &deed.call;
    let is_about_keys = is_among(&model.verb, KEY_VERBS);

    if own.verb != model.verb {
        // etcdctl accepts the beginning of a subcommand.
        let is_abbreviated = model.verb.starts_with(&own.verb);
        let is_other_way = own.verb == "txn" && is_about_keys
            || matches!((own.verb.as_str(), model.verb.as_str()), ("watch", "get") | ("user passwd", "user add"));
        return if !own.verb.is_empty() && (is_abbreviated || is_other_way) { Fit::Possible } else { Fit::Unrelated };
    }
    if own.is_unclear || model.is_unclear {
        return Fit::Possible;
    }

    let subject = if is_about_keys { compare_keys(own, model, brief) } else { compare_subjects(own, model, brief) };
    if let Some(fit) = subject.clone().filter(|fit| *fit != Fit::Possible) {
        return fit;
    }

    let wanted_user = model.option("user").and_then(|user| user.split(':').next()).unwrap_or_default();
    let differences = [
        compare_endpoints(deed, model, brief),
        brief.compare_users(&deed.run.user, wanted_user).filter(|_| !deed.run.endpoints.is_empty()),
        compare_values(own, model, brief),
        compare_certificates(own, model, brief),
        compare_formats(deed, model, brief),
        compare_reach(deed, model),
        compare_consistency(own, model, brief),
        compare_revisions(own, model, brief),
        subject,
    ];
    let contradiction = differences.iter().flatten().find(|fit| matches!(fit, Fit::Contradicts(_))).cloned();
    contradiction.or_else(|| differences.into_iter().flatten().next()).unwrap_or(Fit::Same)
}

fn compare_keys(own: &Call, model: &Call, brief: &Brief) -> Option<Fit> {
    let is_range = |call: &Call| call.has("from-key") || call.verb != "put" && !call.operands.is_empty();
    if is_variable(&model.subject) || is_range(own) || is_range(model) {
        return (own.subject != model.subject || own.operands != model.operands).then_some(Fit::Possible);
    }

    let (key, wanted) = (own.subject.as_str(), model.subject.as_str());
    match (own.has("prefix"), model.has("prefix")) {
        (false, false) if key == wanted => None,
        (true, _) if wanted.starts_with(key) => None,
        (true, true) if key.starts_with(wanted) => Some(Fit::Possible),
        (false, true) if key.starts_with(wanted.trim_end_matches('/')) && model.is_look() => {
            Some(Fit::Contradicts(format!("You read only the key {}, not all keys that begin like it.", code(key))))
        }
        (false, true) if key.starts_with(wanted.trim_end_matches('/')) => Some(Fit::Possible),
        // The task may leave the key to the learner.
        _ if !model.is_look() && !brief.names(wanted) => Some(Fit::Possible),
        (has_prefix, _) => {
            let lead = if has_prefix { "You used the prefix" } else { "You used the key" };
            let is_certain = brief.names(wanted) && (brief.is_about_requests || model.verb == "put");
            Some(Fit::differing(brief.contrast(lead, key, wanted), is_certain))
        }
    }
}

/// Compares the user, role, lease or other thing that two calls name.
fn compare_subjects(own: &Call, model: &Call, brief: &Brief) -> Option<Fit> {
    let name = |call: &Call| call.subject.split(':').next().unwrap_or_default().to_owned();
    match (name(own), name(model)) {
        (_, wanted) if is_variable(&wanted) => None,
        (name, wanted) if name == wanted => {
            compare_passwords(own, model, brief).or((own.operands != model.operands).then_some(Fit::Possible))
        }
        (name, wanted) if brief.names(&wanted) && !name.is_empty() && model.verb != "snapshot save" => {
            let sentence = brief.contrast(&format!("You gave `{}` the argument", model.verb), &name, &wanted);
            Some(Fit::differing(sentence, brief.is_about_requests || model.verb.ends_with(" add")))
        }
        _ => Some(Fit::Possible),
    }
}

fn compare_passwords(own: &Call, model: &Call, brief: &Brief) -> Option<Fit> {
    let (_, wanted) = model.subject.split_once(':').filter(|_| model.verb == "user add")?;
    let used = own.subject.split_once(':').map(|(_, password)| password).or(own.option("new-user-password"))?;
    (used != wanted && brief.names(wanted))
        .then(|| Fit::Contradicts(brief.contrast("You set the password", used, wanted)))
}

/// The host and the port of an endpoint. The host is empty unless it is the IP address of another machine.
fn address(endpoint: &str) -> (&str, &str) {
    let rest = endpoint.rsplit("://").next().unwrap_or(endpoint).trim_end_matches('/');
    let (host, port) = rest.rsplit_once(':').unwrap_or((rest, ""));
    let is_remote = host.starts_with(|first: char| ('1'..='9').contains(&first)) && !host.starts_with("127.");
    (if is_remote { host } else { "" }, port)
}

fn compare_endpoints(deed: &Deed<'_>, model: &Call, brief: &Brief) -> Option<Fit> {
    let used = deed.run.endpoints.first()?;
    let default = brief.mentions("without --endpoints").then_some(DEFAULT_ENDPOINT);
    let wanted = model.option("endpoints").or(default)?;
    if is_variable(wanted) {
        let is_left_out = !deed.call.has("endpoints") && deed.run.endpoints == [DEFAULT_ENDPOINT];
        let sentence = brief.contrast("Without `--endpoints`, your request went to", used, wanted);
        return (is_left_out && brief.names(wanted)).then_some(Fit::Differs(sentence));
    }

    let is_same = |own: &str, wanted: &str| {
        let ((own_host, own_port), (host, port)) = (address(own), address(wanted));
        own_port == port && (own_host == host || own_host.is_empty() || host.is_empty())
    };
    if deed.run.endpoints.iter().any(|own| wanted.split(',').any(|wanted| is_same(own, wanted))) {
        return None;
    }

    let is_named = brief.names(address(wanted).1) || MEMBER_WORDS.iter().any(|word| brief.mentions(word));
    Some(Fit::differing(brief.contrast("Your request went to the member at", used, wanted), is_named))
}

fn compare_values(own: &Call, model: &Call, brief: &Brief) -> Option<Fit> {
    let wanted = model.operands.first().filter(|_| is_among(&model.verb, "elect put"))?;
    match own.operands.first() {
        Some(value) if value == wanted || is_variable(wanted) => None,
        Some(value) if brief.names(wanted) && own.subject == model.subject => {
            Some(Fit::Contradicts(brief.contrast("You stored the value", value, wanted)))
        }
        _ => Some(Fit::Possible),
    }
}

fn compare_certificates(own: &Call, model: &Call, brief: &Brief) -> Option<Fit> {
    let wanted = file_name(model.option("cert")?);
    let used = file_name(own.option("cert")?);
    let is_other = used != wanted && brief.names(wanted);
    is_other.then(|| Fit::Contradicts(brief.contrast("You identified yourself with", used, wanted)))
}

fn compare_formats(deed: &Deed<'_>, model: &Call, brief: &Brief) -> Option<Fit> {
    let own = &deed.call;
    let wanted = model.option("write-out").filter(|format| brief.names(format));
    if let Some(wanted) = wanted.filter(|wanted| own.option("write-out") != Some(*wanted)) {
        return Some(Fit::Contradicts(format!("The output is not in the format {}.", code(wanted))));
    }

    match (own.has("keys-only"), model.has("keys-only")) {
        (false, true) if deed.is_filtered || !brief.names("only") => Some(Fit::Possible),
        (false, true) => Some(Fit::Contradicts("You asked for the values too, not only for the keys.".to_owned())),
        (true, false) => Some(Fit::Differs("You only asked for the keys, not for their values.".to_owned())),
        _ if own.has("count-only") && !model.has("count-only") => {
            Some(Fit::Differs("You only counted the keys.".to_owned()))
        }
        _ => None,
    }
}

/// Compares a call with one that asks all members.
fn compare_reach(deed: &Deed<'_>, model: &Call) -> Option<Fit> {
    if !model.has("cluster") || deed.call.has("cluster") {
        return None;
    }
    if deed.run.endpoints.len() > 1 {
        return Some(Fit::Possible);
    }
    Some(Fit::Differs("That command only goes to one member of the cluster.".to_owned()))
}

fn compare_consistency(own: &Call, model: &Call, brief: &Brief) -> Option<Fit> {
    let is_serializable = |call: &Call| call.option("consistency") == Some("s");
    let (sentence, wanted) = match (is_serializable(own), is_serializable(model)) {
        (true, false) => {
            ("Your read was serializable, so the member answered without asking the others.", "linearizable")
        }
        (false, true) => ("Your read was linearizable, so it needs a quorum.", "serializable"),
        _ => return None,
    };
    Some(Fit::differing(sentence.to_owned(), brief.names(wanted)))
}

fn compare_revisions(own: &Call, model: &Call, brief: &Brief) -> Option<Fit> {
    let sentence = match (own.option("rev"), model.option("rev")) {
        (None, Some(_)) => "You asked for the current revision, not for an earlier one.".to_owned(),
        (Some(used), None) => format!("You asked for the revision {}, not for the current one.", code(used)),
        (Some(used), Some(wanted)) if used != wanted && !is_variable(wanted) => {
            let sentence = brief.contrast("You asked for the revision", used, wanted);
            return Some(Fit::differing(sentence, brief.mentions(&format!("revision {wanted}"))));
        }
        _ => return None,
    };
    Some(Fit::Differs(sentence))
}
