//! The calls of `systemctl`, and of all programs besides `kubectl` and `etcdctl`.

use super::call::{Call, file_name, is_among, is_same_word, is_variable};
use super::fit::{Brief, Deed, Fit, code};

/// The options of a solution that only keep it quiet, or from waiting.
const INCIDENTAL: &str = "max-time rm show-error silent";
/// The subcommands that have subcommands of their own.
const GROUPS: &str = "certs snapshot token";
/// The programs whose first operand is a subcommand.
const WITH_SUBCOMMANDS: &str = "apt-get apt-mark crictl docker etcdutl helm kubeadm openssl";
/// The subcommands of those, and of `systemctl`, that change nothing.
const LOOKING_VERBS: &str = "cat check-expiration help history images inspect is-active is-enabled list list-units \
                             logs plan pods ps show status version";
/// Programs that pass on a part of their input, or of a file.
const FILTERS: &str = "awk base64 cat column cut grep head jq less more sed sort strings tail tr uniq wc yq";
const OTHER_LOOKS: &str = "curl hostname iptables iptables-save journalctl ls printenv ps wget";

pub(super) fn read(mut call: Call) -> Vec<Call> {
    if call.program == "systemctl" {
        call.take_verb("");
        let of_unit = |unit: &String| Call { subject: unit.trim_end_matches(".service").to_owned(), ..call.clone() };
        return if call.operands.is_empty() { vec![call] } else { call.operands.iter().map(of_unit).collect() };
    }

    call.options.retain(|(name, _)| !is_among(name, INCIDENTAL));

    match call.program.as_str() {
        "kubeadm" => call.take_verb(&format!("{GROUPS} upgrade")),
        program if is_among(program, WITH_SUBCOMMANDS) => call.take_verb(GROUPS),
        _ => {}
    }
    vec![call]
}

/// For a program whose flags are unknown. The value of an option counts as an operand.
pub(super) fn read_undeclared(call: &mut Call, arguments: &[String]) {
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
}

pub(super) fn is_filter(call: &Call) -> bool {
    is_among(&call.program, FILTERS) && !(call.program == "sed" && call.has("i"))
}

pub(super) fn is_look(call: &Call) -> bool {
    let last_verb = call.verb.rsplit(' ').next().unwrap_or_default();
    is_filter(call) || is_among(&call.program, OTHER_LOOKS) || is_among(last_verb, LOOKING_VERBS)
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
    if own.is_unclear || model.is_unclear || is_variable(&model.subject) || action(own) != action(model) {
        return Fit::Possible;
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
        "" => deed.line_has("ssh").then_some(Fit::Possible),
        wanted if wanted == deed.call.host || is_variable(wanted) => None,
        wanted => {
            let lead = format!("You ran {} on the machine", code(&deed.call.title()));
            let is_certain = brief.is_about_requests && brief.names(wanted);
            Some(Fit::differing(brief.contrast(&lead, &deed.call.host, wanted), is_certain))
        }
    }
}

pub(super) fn compare(deed: &Deed<'_>, model: &Call, brief: &Brief) -> Fit {
    let own = &deed.call;
    if own.verb != model.verb || own.is_look() != model.is_look() {
        return Fit::Unrelated;
    }

    let host = compare_hosts(deed, model, brief);
    if let Some(fit) = host.clone().filter(|fit| *fit != Fit::Possible).or_else(|| compare_files(deed, model, brief)) {
        return fit;
    }
    if own.is_unclear || model.is_unclear {
        return Fit::Possible;
    }

    if let Some(fit) = compare_images(own, model, brief).or_else(|| compare_named_options(own, model, brief)) {
        return fit;
    }

    // In the same order.
    let mut own_words = own.operands.iter();
    let has_operands =
        model.operands.iter().all(|wanted| is_variable(wanted) || own_words.any(|own| is_same_word(own, wanted)));
    let has_option = |(name, value): &(String, String)| own.has_value(name, value) || is_variable(value);
    if has_operands && model.options.iter().all(has_option) { host.unwrap_or(Fit::Same) } else { Fit::Possible }
}

/// Compares the images that two calls of `docker` name. An ID can take the place of a name, and has no tag.
fn compare_images(own: &Call, model: &Call, brief: &Brief) -> Option<Fit> {
    let is_other = |(own, wanted): &(&String, &String)| {
        own.contains(':') && wanted.contains(':') && !is_same_word(own, wanted) && brief.names(wanted)
    };
    let (own, wanted) =
        own.operands.iter().zip(&model.operands).find(is_other).filter(|_| model.program == "docker")?;
    Some(Fit::Contradicts(brief.contrast("You named the image", own, wanted)))
}

/// Compares the options that the task itself spells out.
fn compare_named_options(own: &Call, model: &Call, brief: &Brief) -> Option<Fit> {
    model.options.iter().filter(|(name, _)| brief.names(&format!("--{name}"))).find_map(|(name, wanted)| {
        let sentence = match own.option(name) {
            None => format!("Your command lacks the option `--{name}`."),
            Some(value) if brief.names(wanted) && !own.has_value(name, wanted) => {
                brief.contrast(&format!("You set `--{name}` to"), value, wanted)
            }
            Some(_) => return None,
        };
        Some(Fit::Contradicts(sentence))
    })
}

/// Compares the file that a program such as `grep` has read with the one that the task names.
fn compare_files(deed: &Deed<'_>, model: &Call, brief: &Brief) -> Option<Fit> {
    let mut names = model.operands.iter().map(|path| file_name(path));
    let wanted = names.rfind(|name| is_filter(model) && brief.names(name) && !deed.line_has(name))?;
    let extension = &wanted[wanted.rfind('.').filter(|at| *at > 0)?..];

    let other = deed.call.operands.iter().rfind(|path| path.ends_with(extension))?;
    Some(Fit::differing(brief.contrast("You named the file", file_name(other), wanted), brief.is_about_requests))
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

    let runs_in_container = model.program == "docker" && model.operands.contains(&own.program);
    if runs_in_container && !deed.line_has("docker") && !deed.line_has("podman") {
        return Fit::Differs(format!("You ran {} on {}, not in a container.", code(&own.program), code(&own.host)));
    }

    // `etcdctl` still has these commands of `etcdutl`.
    if own.verb == model.verb && own.verb.starts_with("snapshot ") {
        return if own.is_look() && model.operands.iter().all(|file| deed.line_has(file_name(file))) {
            Fit::Same
        } else {
            Fit::Possible
        };
    }

    let is_other_client = is_among(&own.program, "curl wget") && calls_api || own.verb == "exec" && runs_program;
    if model.is_of_tool() && is_other_client { Fit::Possible } else { Fit::Unrelated }
}
