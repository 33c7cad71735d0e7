//! `why`: Kubarium's own tool. It passes a question to the world and prints the chain of causes.

use machine_api::Named;
use machine_api::why::{Question, Subject, Why};
use program::{Environment, Services};
use shell::options::Spec;
use shell::{Candidate, Process};

const OPTIONS: Spec = Spec::new("-n --namespace NAME, --from POD, -h --help");

const HELP: &str = "\
Explains why something is wrong, from the symptom back to the command or fault that started it.

This is Kubarium's own tool: a real cluster does not have it, and neither does an exam. It reads
the simulation and changes nothing. Below each step is the real command that shows the same.

Usage:
  why                             whatever is wrong in the cluster, even if the API server is down
  why KIND/NAME [-n NAMESPACE]    an object; KIND NAME works too
  why unit/NAME                   a unit of systemd that you have written
  why URL [--from KIND/NAME]      a request from a pod or a workload, or from any pod

Examples:
  why deploy web
  why node/worker1
  why http://web.shop:80 --from pod/client

Options:
  -n, --namespace NAME   the namespace of the object or the client; without it, that of your context
      --from KIND/NAME   the pod or workload that sends the request
";

pub async fn run(process: Process, services: Services) -> i32 {
    let fail = |error: &str, code| {
        process.eprint(format!("why: {error}\n"));
        code
    };
    let options = match OPTIONS.parse(process.args.get(1..).unwrap_or_default()) {
        Ok(options) => options,
        Err(error) => return fail(&format!("{error}\nTry 'why --help' for more information."), 2),
    };
    if options.has("--help") {
        process.print(HELP).await;
        return 0;
    }
    let namespace = options.value("--namespace").map_or_else(|| namespace_of_context(&process), str::to_owned);
    let question = match question(&options.operands, &namespace, options.value("--from")) {
        Ok(question) => question,
        Err(error) => return fail(error, 2),
    };
    match services.why(question).await {
        Some(Ok(answers)) => {
            process.print(answers.iter().map(|why| text(&process, why)).collect::<Vec<_>>().join("\n")).await;
            0
        }
        Some(Err(error)) => fail(&error, 1),
        None => fail("this machine is not part of a cluster", 1),
    }
}

fn question(words: &[String], namespace: &str, from: Option<&str>) -> Result<Question, &'static str> {
    let subject =
        |kind: &str, name: &str| Subject { kind: kind.into(), namespace: namespace.into(), name: name.into() };
    match words {
        [url] if url.contains("://") => {
            let from = from.map(|from| from.split_once('/').unwrap_or(("pod", from)));
            let from = from.map(|(kind, name)| subject(kind, name));
            Ok(Question::Request { url: url.clone(), namespace: namespace.into(), from })
        }
        _ if from.is_some() => Err("--from needs a URL, as in: why http://web --from pod/client"),
        [] => Ok(Question::Cluster),
        [_, _, _, ..] if is_complaint(words) => Ok(Question::Cluster),
        [word] => match word.split_once('/').filter(|(_, name)| !name.is_empty()) {
            Some((kind, name)) => Ok(Question::Object(subject(kind, name))),
            None => Err("give a kind and a name, as in: why pod/web"),
        },
        [kind, name] if !kind.contains('/') => Ok(Question::Object(subject(kind, name))),
        _ => Err("ask about one object at a time, as in: why pod/web"),
    }
}

/// Whether the words go on as a sentence, as in `why is my pod pending`.
fn is_complaint(words: &[String]) -> bool {
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    shell::spelling::is_sentence(&words) && shell::spelling::reports_trouble(&words)
}

/// The namespace that `kubectl` would use.
fn namespace_of_context(process: &Process) -> String {
    let own = || format!("{}/.kube/config", process.var("HOME").unwrap_or_default());
    let paths = process.var("KUBECONFIG").filter(|paths| !paths.is_empty()).map_or_else(own, str::to_owned);
    let namespace = paths.split(':').find_map(|path| {
        let content = process.fs().read(&process.path(path)).ok()?;
        let config = yaml::documents(&String::from_utf8_lossy(&content)).ok()?.into_iter().next()?;
        let context = config["contexts"].as_array()?.iter().find(|one| one["name"] == config["current-context"])?;
        context["context"]["namespace"].as_str().map(str::to_owned)
    });
    namespace.filter(|namespace| !namespace.is_empty()).unwrap_or_else(|| "default".into())
}

/// A command as it works in this shell. `etcdctl` refuses a flag whose variable is set too, so such a flag becomes an
/// assignment before the command.
fn for_shell(process: &Process, command: &str) -> String {
    let Some(mut rest) = command.strip_prefix("etcdctl ") else { return command.to_owned() };
    let (mut assignments, mut flags) = (String::new(), String::new());

    // The flags for the connection come first, and each has a value.
    while let Some((flag, after)) = rest.strip_prefix("--").and_then(|rest| rest.split_once(' '))
        && let Some(value) = shell::tokens(after).first().map(|token| &after[..token.span.end])
    {
        let variable = format!("ETCDCTL_{}", flag.to_uppercase().replace('-', "_"));
        if process.var(&variable).is_some_and(|value| !value.is_empty()) {
            assignments.push_str(&format!("{variable}={value} "));
        } else {
            flags.push_str(&format!("--{flag} {value} "));
        }
        rest = after[value.len()..].trim_start();
    }
    format!("{assignments}etcdctl {flags}{rest}")
}

fn text(process: &Process, why: &Why) -> String {
    let mut text = format!("{}\n", why.question);
    for (index, step) in why.steps.iter().enumerate() {
        text.push_str(&format!("{:>2}. {}\n", index + 1, step.text));
        text.extend(step.command.iter().map(|command| format!("      $ {}\n", for_shell(process, command))));
    }
    text
}

/// Completes kinds and the names of objects.
pub fn complete(words: &[String], _: &Environment) -> Vec<Candidate> {
    let [_, before @ .., word] = words else { return Vec::new() };
    let is_namespace = |word: &String| word == "-n" || word == "--namespace";
    let namespace = before.iter().skip_while(|word| !is_namespace(word)).nth(1).map_or("", String::as_str);
    let (kind, begin) = match (word.split_once('/'), before) {
        _ if word.starts_with('-') || word.contains(':') => return Vec::new(),
        (_, [.., last]) if is_namespace(last) => ("namespaces", word.as_str()),
        (Some(parts), _) => parts,
        (None, [.., last]) if last == "--from" => ("pods", word.as_str()),
        (None, [kind] | [_, _, kind]) => (kind.as_str(), word.as_str()),
        (None, _) => ("", word.as_str()),
    };
    let text = Named { kind, namespace, lead: &word[..word.len() - begin.len()], begin }.text();
    vec![Candidate { text, help: String::new(), complete: true }]
}
