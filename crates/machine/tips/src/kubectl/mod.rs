//! `kubectl`.

mod arguments;
mod containers;
mod example;
mod names;
mod output;
mod refusals;
mod states;

pub use containers::separator;

use crate::declared::Call;
use crate::finding::{Finding, closest, is_among, listed, say};
use crate::source::Args;
use json::Value;
use kube_client::client::Resource;
use kube_client::facts::{Configuration, NoCredentials, Refusal, Resources, Shown};
use kube_client::failure::Failure;
use machine_api::tips::{ConnectionCause, FailedConnection, Topic};
use shell::record::Run;
use std::rc::Rc;

type Rule = fn(&Call<'_>) -> Option<Finding>;

const AFTER_FAILURE: &[Rule] = &[
    configuration,
    refusals::damaged_store,
    |call| call.missing_file(&["filename", "from-file", "from-env-file", "patch-file", "kustomize", "cert", "key"]),
    refusals::static_pod,
    |call| Some(crate::manifest::explain(call)?.or_see("yaml")),
    arguments::explain,
    |call| Some(names::unknown_type(call)?.or_see("finding-things")),
    |call| Some(names::not_found(call)?.or_see("finding-things")),
    containers::without_tar,
    containers::explain,
    states::after_failure,
    |call| Some(containers::command(call)?.or_see("debugging-a-pod")),
    |call| Some(output::explain(call)?.or_see("kubectl")),
    example::name_is_taken,
    refusals::explain,
    arguments::usage,
];
const AFTER_SUCCESS: &[Rule] = &[
    example::merged,
    names::nothing_found,
    |call| Some(output::explain(call)?.or_see("kubectl")),
    containers::without_terminal,
    arguments::misunderstood,
    states::without_output,
    missing_events,
];

pub fn explain(call: &Call<'_>) -> Option<Finding> {
    if let Some(finding) = no_credentials(call) {
        return Some(finding);
    }
    if call.run.code().is_none() {
        return waiting(call).or_else(|| states::while_stuck(call));
    }
    if call.is_stuck()
        && let Some(finding) = states::while_stuck(call)
    {
        return Some(finding);
    }
    let rules = if call.has_failed() { AFTER_FAILURE } else { AFTER_SUCCESS };
    rules.iter().find_map(|rule| rule(call))
}

fn waiting(call: &Call<'_>) -> Option<Finding> {
    let has_editor = call.text.contains("EDITOR=")
        || ["KUBE_EDITOR", "EDITOR"].iter().any(|name| call.search.evidence.session.get(name).is_some());
    if call.verb() == "edit" && call.line.is_full_screen() && !has_editor {
        return Some(say!(
            "This is the editor vi: press `i` to type. To leave, press Escape, type `:wq` to save or `:q!` to \
             discard, and press Enter."
        ));
    }
    if is_among(call.verb(), "get describe") && !call.flags.bool("watch") && !call.waits_for_input() {
        return api_fault(call);
    }
    (call.waits_for_input() && call.flags.text("filename") == "-").then(|| {
        say!("`-f -` waits for a manifest on standard input. Paste one and press Ctrl-D, or cancel with Ctrl-C.")
    })
}

/// `describe` leaves out the events of several objects, and a filter looks for them.
fn missing_events(call: &Call<'_>) -> Option<Finding> {
    let is_wanted = call.text[call.source.span.end..].to_lowercase().contains("event");
    let is_several = call.run.fact::<Shown>().is_some_and(|shown| shown.objects.len() > 1);
    if call.verb() != "describe" || !is_wanted || !is_several || call.flags.changed("show-events") {
        return None;
    }
    call.offer(
        say!("For several objects, `describe` only shows events if you add `--show-events`."),
        call.args.add(&["--show-events"]),
    )
}

/// The namespace in which the command has looked.
pub fn namespace(call: &Call<'_>) -> String {
    let configured = call.run.fact::<Configuration>().and_then(|configuration| configuration.namespace.clone());
    let given = Some(call.flags.text("namespace").to_owned()).filter(|name| !name.is_empty());
    given.or(configured).unwrap_or_else(|| "default".to_owned())
}

/// The `Status` with which the server has made the command fail.
pub fn status(call: &Call<'_>) -> Option<Value> {
    fn find(failure: &Failure) -> Option<Value> {
        match failure {
            Failure::Status(status) => Some(status.clone()),
            Failure::Many(all) => all.iter().find_map(find),
            _ => None,
        }
    }

    // `apply` expects that an object may be missing.
    let is_expected = |status: &Value| status["reason"] == "NotFound" && call.flags.changed("filename");
    find(&*call.run.fact::<Failure>()?)
        .or_else(|| Some(call.run.fact::<Refusal>()?.0.clone()).filter(|status| !is_expected(status)))
}

/// The resources of the server.
pub fn resources(call: &Call<'_>) -> Vec<Rc<Resource>> {
    let asked = || call.search.trial(&query(call, "namespaces").line())?.tool()?.fact();
    call.run.fact::<Resources>().or_else(asked).map_or_else(Vec::new, |resources| resources.0.clone())
}

/// The resource that a word names.
fn resource(call: &Call<'_>, word: &str) -> Option<Rc<Resource>> {
    kube_client::client::find_resource(&resources(call), word)
}

fn query(call: &Call<'_>, types: &str) -> Args {
    call.sibling(&["get", types, "-A", "-o", "json"], &["kubeconfig", "context"])
}

/// The objects of these types in all namespaces.
fn objects(call: &Call<'_>, types: &str) -> Option<Vec<Value>> {
    Some(call.query(&query(call, types))?["items"].items().to_vec())
}

pub fn name(object: &Value) -> &str {
    object["metadata"]["name"].text()
}

/// The type and the name of the object that the operands begin with, and the number of these operands.
fn target<'a>(call: &'a Call<'_>) -> Option<(&'a str, &'a str, usize)> {
    let operands = call.operands();
    match operands.first()?.split_once('/') {
        Some((kind, name)) => Some((kind, name, 1)),
        None if takes_pod(call) => Some(("pod", operands[0], 1)),
        None => Some((operands[0], operands.get(1)?, 2)),
    }
}

/// Whether a name without a type stands for a pod.
fn takes_pod(call: &Call<'_>) -> bool {
    call.usage.contains("(POD") || call.verb() == "port-forward"
}

/// The current state of the [`target`].
fn target_object(call: &Call<'_>) -> Option<Value> {
    let (kind, name, _) = target(call)?;
    call.query(&call.sibling(&["get", kind, name, "-o", "json"], &["kubeconfig", "context", "namespace"]))
}

/// Mistakes that keep a client from reaching the API server.
pub fn configuration(call: &Call<'_>) -> Option<Finding> {
    if let Some(finding) = call.missing_file(&["kubeconfig"]).or_else(|| context(call)) {
        return Some(finding);
    }

    let evidence = call.search.evidence;
    let Some(failure) = call.run.fact::<FailedConnection>() else {
        return lacks_api(&call.run).then(|| api_fault(call))?;
    };
    let host = call.run.hostname()?;
    if call.run.fact::<Configuration>()?.has_clusters || call.flags.changed("server") {
        let FailedConnection { host, port, cause } = &*failure;
        let finding =
            say!("Nothing listens at `{host}:{port}`: the API server is not running, or this is not its address.");
        let is_refused = *cause == ConnectionCause::Refused && call.search.is_open();
        // `why` can ask for this tip after the server has come back.
        let lasts = || call.search.trial(&call.text).is_none_or(|trial| trial.runs().iter().any(|run| lacks_api(run)));
        return api_fault(call).or_else(|| (is_refused && lasts()).then(|| finding.see("api-server-does-not-answer")));
    }

    match evidence.session.get("KUBECONFIG") {
        _ if evidence.nodes.iter().skip(1).any(|node| *node == host) && !call.exists("/etc/kubernetes/admin.conf") => {
            Some(say!(
                "`{host}` has no kubeconfig for you, so {} falls back to `localhost:8080`. Run it on `{}`.",
                call.tool,
                evidence.nodes[0]
            ))
        }
        _ if !call.may_mention_effect_of("KUBECONFIG=") => None,
        Some(path) => {
            let finding = say!(
                "`KUBECONFIG` points to `{path}`, where there is no kubeconfig, so {} falls back to `localhost:8080`.",
                call.tool
            );
            Some(call.search.offer(finding, format!("unset KUBECONFIG; {}", call.text)))
        }
        None => {
            let finding = say!(
                "{} finds no kubeconfig, so it falls back to `localhost:8080`. It reads the file in `KUBECONFIG`, or \
                 else `~/.kube/config`.",
                call.tool
            );
            call.offer(finding, call.with_flag("kubeconfig", "/etc/kubernetes/admin.conf"))
        }
    }
}

/// Whether a run has got no answer from the API server, or only one that says that it does not work.
fn lacks_api(run: &Run) -> bool {
    let is_unavailable = run.fact::<Refusal>().is_some_and(|refusal| refusal.0["code"].as_u64() >= Some(500));
    let is_unreachable = run.fact::<Failure>().is_some_and(|failure| matches!(*failure, Failure::Url { .. }));
    is_unavailable || is_unreachable || run.fact::<FailedConnection>().is_some()
}

/// The cause of a fault of the API server. If it answers the administrator, the mistake is elsewhere.
fn api_fault(call: &Call<'_>) -> Option<Finding> {
    let trial = call.search.trial("kubectl --kubeconfig /etc/kubernetes/admin.conf get namespace default")?;
    let is_down = trial.runs().iter().any(|run| run.code().is_none() || lacks_api(run));
    Some(is_down.then(|| call.cause(&Topic::Cluster))??.or_see("api-server-does-not-answer"))
}

fn no_credentials(call: &Call<'_>) -> Option<Finding> {
    let user = &call.run.fact::<NoCredentials>().filter(|_| call.may_mention_effect_of("config set-"))?.user;
    if !user.is_empty() {
        return Some(say!(
            "kubectl asks for a name, because the user `{user}` in your kubeconfig has neither a certificate nor a \
             token. `kubectl config set-credentials` adds one."
        ));
    }

    let config =
        call.query(&call.sibling(&["config", "view", "--minify", "-o", "json"], &["kubeconfig", "context"]))?;
    let context = config["contexts"][0]["name"].as_str()?;
    Some(say!(
        "kubectl asks for a name, because the context `{context}` has no user. `kubectl config set-context {context} \
         --user=NAME` gives it one from `kubectl config get-users`."
    ))
}

/// The names of the contexts in the kubeconfig.
fn contexts(call: &Call<'_>) -> Option<Vec<String>> {
    let config = call.query(&call.sibling(&["config", "view", "-o", "json"], &["kubeconfig"]))?;
    Some(config["contexts"].items().iter().map(|context| context["name"].text().to_owned()).collect())
}

fn context(call: &Call<'_>) -> Option<Finding> {
    let operands = call.operands();
    let typed = match call.path[..] {
        ["config", "use-context" | "delete-context" | "rename-context"] => *operands.first()?,
        _ => Some(call.flags.text("context")).filter(|name| !name.is_empty())?,
    };
    let names = contexts(call).filter(|names| names.iter().all(|name| name != typed))?;

    if call.verb() == "config"
        && objects(call, "namespaces").is_some_and(|all| all.iter().any(|object| name(object) == typed))
    {
        let finding = say!(
            "`{typed}` is a namespace, not a context. Your default namespace is a setting of the current context."
        );
        return call.offer_target(
            finding.at(typed),
            call.sibling(&["config", "set-context", "--current", "--namespace", typed], &["kubeconfig"]),
        );
    }
    let finding = say!("Your kubeconfig has no context `{typed}`. It has {}.", listed(&names, "and")).at(typed);
    match closest(typed, &names)
        .or_else(|| crate::finding::only(names.iter().map(String::as_str).filter(|name| name.contains(typed))))
    {
        Some(name) => call.offer_target(finding, call.args.replace_part(typed, name)),
        None => Some(finding),
    }
}
