//! Commands that the shell could not start.

use crate::case::Case;
use crate::finding::{Finding, is_among, listed, say};
use shell::SpawnError;
use shell::spelling::{all_closest, is_lookalike};

/// Commands of other systems, and what does the same here.
const EQUIVALENTS: &[(&str, &[&str])] = &[
    ("cls", &["clear"]),
    ("copy", &["cp"]),
    ("del", &["rm"]),
    ("dir", &["ls"]),
    ("findstr", &["grep"]),
    ("ipconfig", &["ip", "address"]),
    ("move", &["mv"]),
    ("oc", &["kubectl"]),
];

/// The commands on the machine of a run.
pub fn installed(case: &Case<'_>) -> Vec<String> {
    let directories = ["/usr/local/bin", "/usr/bin", "/usr/sbin", "/bin"];
    let builtins = ["alias", "cd", "exit", "export", "history", "source", "unset"].map(str::to_owned);
    directories.into_iter().flat_map(|directory| case.list(directory)).chain(builtins).collect()
}

pub fn not_started(case: &Case<'_>) -> Option<Finding> {
    let error = case.run.fact::<SpawnError>()?;
    let name = case.args.0[0].as_str();
    // The error can be that of a program which this one starts.
    if case.run.code() != Some(error.code()) && case.run.args[0] != "sudo"
        || is_among(name, "xargs watch sudo env timeout")
    {
        return None;
    }

    let finding = match *error {
        _ if crate::manifest::has_extension(name) && case.text[..case.source.span.start].trim_end().ends_with('|') => {
            Some(say!("`|` passes output to a program. To write it to the file `{name}`, use `>`."))
        }
        _ if shell::path::parent(&case.path(name)) == machine_api::MANIFESTS && case.exists(name) => {
            let finding = say!("`{name}` is a manifest that the kubelet reads, not a program. `cat` shows it.");
            case.offer(finding, case.args.splice(0..0, &["cat"]))
        }
        _ if crate::manifest::has_extension(name) && case.exists(name) => {
            let finding = say!("`{name}` is a manifest, not a program. `kubectl apply -f` sends it to the cluster.");
            case.offer(finding, case.args.splice(0..0, &["kubectl", "apply", "-f"]))
        }
        SpawnError::NotFound => not_found(case, name),
        SpawnError::IsADirectory => {
            case.offer(say!("`{name}` is a directory, not a program. `cd` enters it."), case.args.splice(0..0, &["cd"]))
        }
        SpawnError::NoSuchFile => {
            let finding = say!("`{}` is installed in another directory. Type its name without a path.", case.program());
            crate::etcd::courses::downloaded_client(case, &installed(case))
                .or_else(|| case.confirm(finding, case.args.splice(0..1, &[case.program()])))
                .or_else(|| crate::files::missing(case, name))
        }
        SpawnError::Denied if case.exists(name) && !case.is_part_of_exercise(name) => {
            let finding = say!("`{name}` lacks the permission to be executed. For a script, add it with `chmod +x`.");
            Some(case.search.offer(finding, format!("chmod +x {} && {}", crate::source::quote(name), case.text)))
        }
        _ => None,
    };
    finding.map(|finding| finding.at(name))
}

fn not_found(case: &Case<'_>, name: &str) -> Option<Finding> {
    let instead = |words: &[&str]| case.args.splice(0..1, words);
    let programs = installed(case);
    let has = |name: &str| programs.iter().any(|program| program == name);

    match name {
        "k" if has("kubectl") => {
            let finding = say!(
                "`k` is a common alias for `kubectl`, but this shell does not have it yet. `alias k=kubectl` defines \
                 it."
            );
            return case.offer(finding, instead(&["kubectl"]));
        }
        "kube" if has("kubectl") && case.args.words().get(1) == Some(&"control") => {
            let finding = say!("People say “kube control”, but you type `kubectl`.");
            return case.offer(finding, case.args.splice(0..2, &["kubectl"]));
        }
        "ll" => {
            return case.offer(
                say!("`ll` is a common alias for `ls -l`, but this shell does not have it."),
                instead(&["ls", "-l"]),
            );
        }
        "etcd" | "etcdctl" | "etcdutl" if !has("etcd") && !has("etcdctl") && !case.exists(name) => {
            return crate::etcd::server::not_installed(case, name);
        }
        "etcd" if !case.exists(name) => {
            return crate::etcd::server_for_client(case).or_else(|| crate::etcd::server::not_installed(case, name));
        }
        "kubectl" | "helm" | "kubeadm" if case.search.evidence.nodes.is_empty() => {
            return Some(say!("This machine only has etcd, without Kubernetes. `{name}` needs a Kubernetes cluster."));
        }
        "why" if case.is_in_container() => {
            return Some(say!("`why` only exists on the nodes. Leave this container's shell with `exit` first."));
        }
        ":q" | ":q!" | ":wq" | ":x" | "q" | "quit" | "wq" => {
            return Some(say!("You are at the shell's prompt, so there is no editor or pager to leave."));
        }
        _ if has(name) && !is_among(name, "cd export source") => {
            return case
                .may_mention_effect_of("PATH=")
                .then(|| say!("`{name}` is installed, but the variable `PATH` does not list its directory."));
        }
        _ if name.ends_with(':') => {
            return Some(say!("This is YAML, not a command. Save it in a file, and pass that to `kubectl apply -f`."));
        }
        "cd" | "export" | "source" => {
            return Some(say!("`{name}` is built into the shell, so another program such as `sudo` cannot run it."));
        }
        "yum" | "dnf" | "brew" if has("apt-get") => {
            return Some(say!("This machine installs packages with `apt-get`, not with `{name}`."));
        }
        _ if name.starts_with('-') && !case.args.0.get(1).is_some_and(|next| has(next)) => {
            return Some(say!(
                "`{name}` is a flag, but the shell reads it as a new command. To continue a command on the next \
                 line, end the line before it with `\\`."
            ));
        }
        _ if name.starts_with('[') => {
            return Some(say!("`[` is a command, so it needs a space after it, and another one before `]`."));
        }
        _ if case.is_directory(name) => {
            return case.offer(say!("`{name}` is a directory, not a program. `cd` enters it."), instead(&["cd", name]));
        }
        _ if case.exists(name) => {
            let finding = say!(
                "The shell does not look for programs in the current directory. Write `./{name}` to run this file."
            );
            return case.offer(finding, instead(&[&format!("./{name}")]));
        }
        _ if is_among(name, crate::linux::STATIC_PODS) => return crate::linux::static_pod(case, name),
        _ if is_lookalike(name) => return None,
        _ => {}
    }

    if let Some(tool) = case.args.0.get(1).filter(|word| is_among(word, "kubectl etcdctl etcdutl helm kubeadm")) {
        let finding = say!("The name of the program, `{tool}`, comes first.");
        return case
            .confirm(finding.clone(), case.args.splice(0..2, &[tool, name]))
            .or_else(|| case.confirm(finding, instead(&[])));
    }
    if case.args.0.len() > 1 && has(&case.args.0[..2].concat()) {
        let joined = case.args.0[..2].concat();
        return case.offer(say!("`{joined}` is one word."), case.args.splice(0..2, &[&joined]));
    }

    let close = all_closest(name, &mut programs.iter().map(String::as_str));
    let misspelled = |program: &str| say!("There is no command `{name}`. You probably mean `{program}`.");
    if let [program] = close[..]
        && (name.len() > 5 || name.eq_ignore_ascii_case(program))
    {
        let finding = if name.eq_ignore_ascii_case(program) {
            say!("Commands are case-sensitive: write `{program}` in lowercase.")
        } else {
            misspelled(program)
        };
        return case.offer(finding, instead(&[program]));
    }

    let glued = programs.iter().filter_map(|program| Some((program, name.strip_prefix(program.as_str())?)));
    let glued = glued
        .filter(|(program, rest)| program.len() > 3 || rest.starts_with(['-', '.']))
        .max_by_key(|(program, _)| program.len());
    let equivalent = EQUIVALENTS.iter().find(|(foreign, _)| *foreign == name);

    glued
        .and_then(|(program, rest)| {
            case.confirm(say!("A space is missing after `{program}`."), instead(&[program, rest]))
        })
        .or_else(|| {
            equivalent.and_then(|(_, own)| {
                case.confirm(
                    say!("`{name}` is a command of another system. Here, use `{}`.", own.join(" ")),
                    instead(own),
                )
            })
        })
        .or_else(|| without_program(case, name))
        .or_else(|| {
            let same_letters =
                |program: &&str| program.len() == name.len() && name.chars().all(|c| program.contains(c));
            let mut likely =
                close.iter().copied().filter(|program| close.len() == 1 || name.len() > 4 || same_letters(program));
            likely.find_map(|program| case.confirm(misspelled(program), instead(&[program])))
        })
        .or_else(|| {
            (name.len() > 5 && !close.is_empty())
                .then(|| say!("There is no command `{name}`. You probably mean {}.", listed(&close, "or")))
        })
        .or_else(|| {
            let client = ["kubectl", "etcdctl"]
                .into_iter()
                .find(|client| name.starts_with(&client[..3]) && case.args.0.len() > 1)?;
            case.confirm(misspelled(client), instead(&[client]))
        })
}

/// `get pods` lacks `kubectl`.
fn without_program(case: &Case<'_>, name: &str) -> Option<Finding> {
    let tools: &[&str] = if case.search.evidence.nodes.is_empty() { &["etcdctl"] } else { &["kubectl", "etcdctl"] };
    tools.iter().find_map(|tool| {
        let run = case.search.trial(&format!("{tool} --help"))?.tool()?;
        crate::declared::has_subcommand(&run, name).then_some(())?;
        let finding = say!("`{name}` is a subcommand, not a program. Write `{tool}` before it.");
        case.offer(finding, case.args.splice(0..0, &[tool]))
    })
}
