//! The calls of `systemctl`, and of all programs whose options the judge does not know.

use super::call::{Call, Grammar, file_name, is_among, is_variable};
use super::fit::{Brief, Deed, Fit, code, other_command};

const SYSTEMCTL: Grammar = Grammar {
    letters: &[('h', "help"), ('l', "full"), ('n', "lines"), ('p', "property"), ('q', "quiet")],
    switches: "full help no-pager now quiet value",
    with_value: "lines property",
};

/// The programs whose first operand is a subcommand.
const WITH_SUBCOMMANDS: &str = "apt-get apt-mark crictl docker etcdutl helm kubeadm openssl";
/// The subcommands of those, and of `systemctl`, that change nothing.
const LOOKING_VERBS: &str = "cat help history images inspect is-active is-enabled list list-units logs pods ps show \
                             status version";
/// Programs that pass on a part of their input, or of a file.
const FILTERS: &str = "awk base64 cat column cut grep head jq less more sed sort strings tail tr uniq wc yq";
const OTHER_LOOKS: &str = "curl hostname iptables iptables-save journalctl ls printenv ps wget";

pub(super) fn read(mut call: Call, arguments: &[String]) -> Vec<Call> {
    if call.program == "systemctl" {
        call.read_arguments(arguments, &SYSTEMCTL);
        call.take_verb("");
        let of_unit = |unit: &String| Call { subject: unit.trim_end_matches(".service").to_owned(), ..call.clone() };
        return if call.operands.is_empty() { vec![call] } else { call.operands.iter().map(of_unit).collect() };
    }

    // Without a grammar, the value of an option counts as an operand.
    for word in arguments {
        match word.strip_prefix('-').map(|option| option.split_once('=').unwrap_or((option, ""))) {
            Some((name, value)) => {
                call.options.push((name.trim_start_matches('-').to_owned(), String::new()));
                if !value.is_empty() {
                    call.operands.push(value.to_owned());
                }
            }
            None => call.operands.push(word.clone()),
        }
    }
    if is_among(&call.program, WITH_SUBCOMMANDS) {
        call.take_verb("");
    }
    vec![call]
}

pub(super) fn is_filter(call: &Call) -> bool {
    is_among(&call.program, FILTERS) && !(call.program == "sed" && call.has("i"))
}

pub(super) fn is_look(call: &Call) -> bool {
    is_filter(call) || is_among(&call.program, OTHER_LOOKS) || is_among(&call.verb, LOOKING_VERBS)
}

/// What a call of `systemctl` does with its unit.
fn action(call: &Call) -> &str {
    match call.verb.as_str() {
        "restart" | "reload-or-restart" => "start",
        "enable" if call.has("now") => "start",
        "disable" | "mask" if call.has("now") => "stop",
        "is-active" | "show" => "status",
        verb => verb,
    }
}

pub(super) fn compare_systemctl(deed: &Deed<'_>, model: &Call, brief: &Brief) -> Fit {
    let own = &deed.call;
    if own.is_look() != model.is_look() || own.subject.is_empty() != model.subject.is_empty() {
        return Fit::Unrelated;
    }
    if own.is_unclear || model.is_unclear || is_variable(&model.subject) {
        return Fit::Possible;
    }

    if action(own) != action(model) {
        let is_for_next_boot = is_among(action(own), "disable enable");
        return if is_for_next_boot { Fit::Differs(other_command(own)) } else { Fit::Possible };
    }
    if own.subject != model.subject {
        let sentence = brief.contrast("You named the service", &own.subject, &model.subject);
        return Fit::differing(sentence, brief.is_about_requests && brief.names(&model.subject));
    }
    if model.verb == "restart" && own.verb == "start" {
        return Fit::Possible;
    }
    compare_hosts(deed, model, brief).unwrap_or(Fit::Same)
}

fn compare_hosts(deed: &Deed<'_>, model: &Call, brief: &Brief) -> Option<Fit> {
    match model.host.as_str() {
        "" => deed.is_remote.then_some(Fit::Possible),
        wanted if wanted == deed.call.host || is_variable(wanted) => None,
        wanted => {
            let lead = format!("You ran {} on the machine", code(&deed.call.title()));
            Some(Fit::Differs(brief.contrast(&lead, &deed.call.host, wanted)))
        }
    }
}

pub(super) fn compare(deed: &Deed<'_>, model: &Call, brief: &Brief) -> Fit {
    let own = &deed.call;
    if own.verb != model.verb || own.is_look() != model.is_look() {
        return Fit::Unrelated;
    }

    let names = |call: &Call| -> Vec<String> {
        call.operands.iter().map(|path| file_name(path).replace('~', "root")).collect()
    };
    let (own_names, wanted_names) = (names(own), names(model));
    let is_missing =
        |wanted: &&String| !is_variable(wanted) && !own_names.contains(&file_name(wanted).replace('~', "root"));

    let is_named = |wanted: &&String| brief.names(wanted) && !wanted.starts_with(['/', '~']);
    if let Some(wanted) = model.operands.iter().filter(is_missing).find(is_named).filter(|_| !model.verb.is_empty()) {
        return Fit::Differs(format!("Your {} lacks {}.", code(&own.title()), code(wanted)));
    }

    let has_operands = match model.program.as_str() {
        "cp" | "mv" | "sed" => own_names == wanted_names,
        _ => !model.operands.iter().any(|wanted| is_missing(&wanted)),
    };
    if has_operands && model.options.iter().all(|(name, _)| own.has(name)) {
        compare_hosts(deed, model, brief).unwrap_or(Fit::Same)
    } else {
        Fit::Possible
    }
}

/// Compares a call with one of the solution that has another program.
pub(super) fn compare_across(deed: &Deed<'_>, model: &Call) -> Fit {
    let own = &deed.call;
    let calls_api = own.operands.iter().any(|url| url.contains("/v3/") || url.contains("/api"));
    let runs_program = own.inner.iter().chain(&own.operands).any(|word| word.contains(&model.program));

    if model.verb == "exec" && model.program == "kubectl" && model.inner.first() == Some(&own.program) {
        return match own.host == model.subject || own.host.is_empty() {
            true => Fit::Possible,
            false => Fit::Differs(format!("You ran {} on {}, not in the pod.", code(&own.program), code(&own.host))),
        };
    }

    let is_other_client = is_among(&own.program, "curl wget") && calls_api || own.verb == "exec" && runs_program;
    if model.is_of_tool() && is_other_client { Fit::Possible } else { Fit::Unrelated }
}
