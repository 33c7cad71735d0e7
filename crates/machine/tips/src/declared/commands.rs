//! Subcommands that a tool does not have.

use super::{Call, Command};
use crate::finding::{Finding, closest, is_among, is_number, listed, only, say};

/// Verbs that mean the same in different tools.
const SYNONYMS: &[&str] = &[
    "list ls get show view",
    "del delete remove rm revoke uninstall destroy erase kill",
    "add create new grant make",
    "put set write add create insert update store",
    "get read cat fetch show",
    "save backup create take",
    "restore load recover",
    "status info",
    "describe inspect",
    "undo rollback revert",
    "timetolive ttl info get status",
    "keep-alive renew refresh extend",
    "use-context switch switch-context",
    "passwd password",
    "enable on",
    "disable off",
    "disarm clear",
    "install deploy",
    "upgrade update",
];

pub fn unknown(call: &Call<'_>) -> Option<Finding> {
    let word = call.word.as_deref()?;
    let depth = call.path.len();
    let below =
        || call.commands.iter().filter(|command| command.path.len() > depth && command.path.starts_with(&call.path));
    let children: Vec<&str> =
        below().filter(|command| command.path.len() == depth + 1).map(|command| command.path[depth]).collect();
    let needs_type = call.has_failed()
        && call.path == ["create"]
        && !crate::manifest::has_extension(word)
        && !call.flags.changed("filename");
    if children.is_empty() || !(call.is_group || needs_type) {
        return None;
    }

    let title = call.title();
    let positionals = call.positionals();
    if positionals.get(depth) != Some(&word) || children.contains(&word) {
        return None;
    }
    let instead = |count: usize, words: &[&str]| call.with_positionals(depth..depth + count, words);
    let lacks = format!("`{title}` has no command `{word}`.");

    if word == call.tool {
        return call.offer(say!("`{word}` is in the line twice.").at(word), instead(1, &[]));
    }
    if let Some(finding) = rearranged(call, &positionals) {
        return Some(finding.at(word));
    }

    if let Some(finding) = misplaced(call, word, &positionals[depth..], &children) {
        return Some(if finding.word.is_some() { finding } else { finding.at(word) });
    }

    let groups = SYNONYMS.iter().filter(|group| is_among(word, group));
    if let Some(name) = groups.flat_map(|group| group.split(' ')).find(|name| children.contains(name)) {
        return call.offer(say!("{lacks} It is called `{name}`.").at(word), instead(1, &[name]));
    }
    if depth == 0
        && let Some(finding) = other_tool(call, word, &positionals, &children)
    {
        return Some(finding.at(word));
    }

    let aliases =
        below().filter(|command| command.path.len() == depth + 1).flat_map(|command| command.aliases).copied();
    let names: Vec<&str> = children.iter().copied().chain(aliases).collect();
    let begun = || only(children.iter().copied().filter(|name| word.len() > 2 && name.starts_with(word)));
    let misspelled = |name: &str| say!("{lacks} You probably mean `{name}`.").at(word);
    if let Some(name) = closest(word, &children).or_else(|| closest(word, &names)).or_else(begun) {
        return call.offer(misspelled(name), instead(1, &[name]));
    }
    let close = shell::spelling::all_closest(word, &mut children.iter().copied());
    if let Some(finding) = close
        .iter()
        .filter(|name| !name.starts_with("del"))
        .find_map(|name| call.confirm(misspelled(name), instead(1, &[name])))
    {
        return Some(finding);
    }
    if let Some((name, rest)) =
        children.iter().find_map(|name| Some((*name, word.strip_prefix(name)?.trim_start_matches('-'))))
    {
        let split =
            call.confirm(say!("{lacks} A space is missing after `{name}`.").at(word), instead(1, &[name, rest]));
        if let Some(finding) = split.or_else(|| call.confirm(misspelled(name), instead(1, &[name]))) {
            return Some(finding);
        }
    }

    let deeper: Vec<&Command> =
        below().filter(|command| command.path.len() == depth + 2 && command.path.last() == Some(&word)).collect();
    let grouped =
        |command: &Command| say!("{lacks} It belongs to a group: `{} {}`.", call.tool, command.path.join(" ")).at(word);
    match (&deeper[..], &call.path[..]) {
        ([command], _) => call.offer(grouped(command), instead(1, &command.path[depth..])),
        ([_, ..], _) => {
            let paths: Vec<String> = deeper.iter().map(|command| command.path.join(" ")).collect();
            Some(say!("{lacks} It needs a group before it: {}.", listed(&paths, "or")).at(word))
        }
        (_, ["create", "secret" | "service"] | ["search" | "show" | "get"]) => {
            let finding = say!("`{title}` needs a type before `{word}`: {}.", listed(&children, "or")).at(word);
            match children.iter().find(|name| is_among(name, "generic clusterip repo")) {
                Some(usual) => call.offer(finding, instead(0, &[usual])),
                None => Some(finding),
            }
        }
        (_, ["create"]) => Some(
            say!(
                "{lacks} It needs a type that it can generate, such as `deployment`, before the name; for other \
                 types, write a manifest."
            )
            .at(word),
        ),
        (_, []) => Some(say!("{lacks} `{title} --help` lists the commands.").at(word)),
        _ => Some(say!("{lacks} It needs {} here.", listed(&children, "or")).at(word)),
    }
}

/// The right words in another order, or with hyphens and spaces confused: `list members`, `cluster info`.
pub fn rearranged(call: &Call<'_>, positionals: &[&str]) -> Option<Finding> {
    let parts = |words: &[&str]| {
        let mut parts: Vec<String> = words
            .iter()
            .flat_map(|word| word.split(['-', '_']))
            .map(|part| part.trim_end_matches('s').to_owned())
            .collect();
        parts.sort_unstable();
        parts
    };

    (call.path.len() + 1..=positionals.len().min(4)).rev().find_map(|count| {
        let typed = parts(&positionals[..count]);
        let command = call.commands.iter().find(|command| typed.len() > 1 && parts(&command.path) == typed)?;
        let finding = say!("The command is `{}`, not `{}`.", command.path.join(" "), positionals[..count].join(" "));
        call.offer(finding, call.with_positionals(0..count, &command.path))
    })
}

/// A type in place of kubectl's verb, or a command of a tool with a similar name.
fn other_tool(call: &Call<'_>, word: &str, positionals: &[&str], children: &[&str]) -> Option<Finding> {
    let other = match call.tool {
        "kubectl" if is_among(word, "init join token upgrade certs") => "kubeadm",
        "kubeadm" => "kubectl",
        "etcdutl" => "etcdctl",
        "kubectl" => {
            let next = positionals.get(1).map(|next| if is_among(next, "list ls") { "get" } else { next });
            return match next.filter(|next| children.contains(next)) {
                Some(verb) => call.confirm(
                    say!("kubectl expects the verb first, and then what it applies to: `{verb} {word}`."),
                    call.with_positionals(0..2, &[verb, word]),
                ),
                None if closest(word, children).is_some() => None,
                None => call.confirm(
                    say!("kubectl needs a verb before `{word}`, such as `get` or `describe`."),
                    call.with_positionals(0..0, &["get"]),
                ),
            };
        }
        _ => return None,
    };

    let run = call.search.trial(&format!("{other} --help"))?.tool()?;
    super::has_subcommand(&run, word).then_some(())?;
    call.offer(say!("`{word}` is a command of `{other}`, not of `{}`.", call.tool), call.args.splice(0..1, &[other]))
}

/// The mistakes with valid commands of kubeadm.
pub fn kubeadm(call: &Call<'_>) -> Option<Finding> {
    if let Some(token) = call.run.fact::<kube_client::facts::UnknownToken>().filter(|_| call.search.is_open()) {
        return Some(say!(
            "The cluster has no signature for the token `{}`. A token expires, by default after 24 hours. On the \
             control plane, `kubeadm token create --print-join-command` prints a line with a new one.",
            token.0
        ));
    }
    if !call.has_failed() {
        return None;
    }

    let is_bare = call.operands().is_empty() && !call.flags.changed("config");
    let host = call.run.hostname()?;
    let is_worker = call.search.evidence.nodes.first() != Some(&host) && !call.exists("/etc/kubernetes/admin.conf");
    call.missing_file(&["config", "kubeconfig"]).or_else(|| match call.path[..] {
        ["upgrade", "apply" | "plan"] | ["token" | "certs", _] if is_worker => Some(say!(
            "`{}` has to run on a control plane node. `{host}` lacks the administrator's kubeconfig, `admin.conf`.",
            call.title()
        )),
        ["upgrade", "apply"] if is_bare => Some(say!(
            "`kubeadm upgrade apply` needs the version to upgrade to. `kubeadm upgrade plan` lists the versions."
        )),
        ["certs", "renew"] if is_bare => Some(say!("`kubeadm certs renew` needs the name of a certificate, or `all`.")),
        ["join"]
            if is_bare
                || !call.args.0.iter().any(|arg| arg.starts_with("--discovery") || arg.starts_with("--config")) =>
        {
            Some(say!(
                "`kubeadm join` needs the API server's address, a token and the hash of the CA. On the control plane, \
                 `kubeadm token create --print-join-command` prints the whole line."
            ))
        }
        ["init" | "join"]
            if call.exists("/etc/kubernetes/kubelet.conf")
                && !call.is_part_of_exercise("/etc/kubernetes/kubelet.conf") =>
        {
            Some(say!(
                "`{host}` already belongs to a cluster. `{}` is for a machine that has not been set up.",
                call.title()
            ))
        }
        _ => None,
    })
}

/// A word in the place of a subcommand, which comes elsewhere in the line.
fn misplaced(call: &Call<'_>, word: &str, rest: &[&str], children: &[&str]) -> Option<Finding> {
    let depth = call.path.len();
    let index = *call.positions().get(depth)?;
    let words = call.args.words();
    let previous = words[index - 1];
    let flag = words[..index].iter().rev().take(2).find_map(|word| call.flags.spelled(word.split('=').next()?));

    if word.split_once('=').is_some_and(|(name, _)| shell::is_name(name) && name == name.to_uppercase()) {
        return call.offer(
            say!("A variable for a program comes before the program's name."),
            call.args.replace(word, &[]).splice(0..0, &[word]),
        );
    }
    if let Some(flag) = flag.filter(|_| children.contains(&previous)) {
        let finding =
            say!("`--{}` needs a value, so it has read the subcommand `{previous}` as one.", flag.name).at(previous);
        return call.offer(finding, call.args.splice(index - 1..index + 1, &[word, previous]));
    }

    let next = rest.get(1).filter(|next| children.contains(next));
    match flag.map(|flag| flag.name) {
        Some("endpoints") if word.contains(':') && previous.contains(':') => {
            let joined = format!("{},{word}", previous.trim_end_matches(','));
            call.offer(
                say!("A space ends the list of endpoints. Separate them with commas only."),
                call.args.splice(index - 1..index + 1, &[&joined]),
            )
        }
        Some("user") if next.is_some() && !previous.contains(':') => call.offer(
            say!("Join the name and the password with a colon."),
            call.args.splice(index - 1..index + 1, &[&format!("{previous}:{word}")]),
        ),
        Some(_) if !word.starts_with(char::is_alphabetic) => super::flags::explain(call),
        _ if call.tool == "kubectl" && depth == 0 => None,
        _ if call.tool == "etcdctl"
            && next.is_some()
            && word.rsplit_once(':').is_some_and(|(_, port)| is_number(port)) =>
        {
            let finding = say!("The address of a member needs the flag `--endpoints`.");
            call.offer(finding, call.args.replace(word, &[&format!("--endpoints={word}")]))
        }
        _ => call.confirm(
            say!("The subcommand `{}` comes before its arguments.", next?),
            call.with_positionals(depth..depth + 2, &[next?, word]),
        ),
    }
}
