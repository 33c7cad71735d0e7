//! `kubectl auth` (`k8s.io/kubectl/pkg/cmd/auth`).

use json::{Value, json};

use crate::cli::Cli;
use crate::client::Body;
use crate::cmdline::{Command, Flag};
use crate::commands::{reconcile::RECONCILE, rules};
use crate::failure::Failure;
use crate::generate::PRINT;
use crate::print::{Format, table};
use go_compat::go_json::Order;

static CAN_FLAGS: [Flag; 5] = [
    Flag::switch("all-namespaces", "use all namespaces").short('A'),
    Flag::switch("list", "list all allowed actions"),
    Flag::switch("no-headers", "do not print headers"),
    Flag::switch("quiet", "print nothing; the exit code is the answer").short('q'),
    Flag::text("subresource", "part of the object, such as log or scale"),
];

pub static AUTH: Command = Command::group("auth", "", "Inspect authorization", &[&CAN_I, &RECONCILE, &WHO_AM_I]);

static CAN_I: Command = Command::leaf(
    "can-i",
    "VERB [TYPE | TYPE/NAME | NONRESOURCEURL]",
    "Check whether an action is allowed",
    &[&CAN_FLAGS],
    |cli| Box::pin(async move { can_i(&cli).await }),
)
.examples(&[
    ("Create pods", "kubectl auth can-i create pods"),
    ("As another user", "kubectl auth can-i list nodes --as=jane"),
]);
static WHO_AM_I: Command = Command::leaf("whoami", "", "Show your user attributes", &[&PRINT], |cli| {
    Box::pin(async move { who_am_i(&cli).await })
});

/// The verbs for resources and for other URLs of the server (`auth/cani.go`).
const VERBS: [&str; 16] = [
    "get",
    "list",
    "watch",
    "create",
    "update",
    "patch",
    "delete",
    "deletecollection",
    "use",
    "bind",
    "impersonate",
    "*",
    "approve",
    "sign",
    "escalate",
    "attest",
];
const URL_VERBS: [&str; 8] = ["get", "put", "post", "head", "options", "delete", "patch", "*"];

const REVIEWS: &str = "/apis/authorization.k8s.io/v1";

pub async fn can_i(cli: &Cli) -> Result<(), Failure> {
    if cli.flags.bool("list") {
        return match cli.args() {
            [] => list(cli).await,
            _ => Err(Failure::plain("list option must be specified with no arguments")),
        };
    }
    let (verb, what, name) = match cli.args() {
        [verb, what] if what.starts_with('/') => (verb, what.clone(), String::new()),
        [verb, what] => {
            let (kind, name) = what.split_once('/').unwrap_or((what, ""));
            (verb, kind.to_owned(), name.to_owned())
        }
        _ => {
            let words = "you must specify two arguments: verb resource or verb resource/resourceName.\nSee 'kubectl auth can-i -h' for help and examples.";
            return Err(Failure::plain(words));
        }
    };
    if what.starts_with('/') && !cli.flags.text("subresource").is_empty() {
        return Err(Failure::plain("--subresource can not be used with NonResourceURL"));
    }
    let known: &[&str] = if what.starts_with('/') { &URL_VERBS } else { &VERBS };
    if !known.contains(&verb.as_str()) {
        cli.eprintln(format_args!("Warning: verb '{verb}' is not a known verb\n"));
    }
    let spec = if what.starts_with('/') {
        json!({"nonResourceAttributes": {"verb": verb, "path": what}})
    } else {
        let all = cli.flags.bool("all-namespaces");
        let mut attributes = json!({"verb": verb});
        if !all {
            attributes["namespace"] = cli.namespace()?.into();
        }
        let (group, plural) = attributed(cli, &what, all).await?;
        attributes["group"] = group.into();
        attributes["resource"] = plural.into();
        for (field, value) in [("subresource", cli.flags.text("subresource")), ("name", &name)] {
            if !value.is_empty() {
                attributes[field] = value.into();
            }
        }
        json!({"resourceAttributes": attributes})
    };
    let review = json!({
        "kind": "SelfSubjectAccessReview", "apiVersion": "authorization.k8s.io/v1", "metadata": {}, "spec": spec,
        "status": {"allowed": false},
    });
    let path = format!("{REVIEWS}/selfsubjectaccessreviews");
    let answer = cli.client().await?.send("POST", &path, Body::Json(&review)).await?;
    let status = &answer["status"];
    let allowed = status["allowed"] == true;
    if !cli.flags.bool("quiet") {
        let mut words = if allowed { "yes" } else { "no" }.to_owned();
        for field in ["reason", "evaluationError"] {
            let text = status[field].text();
            if !allowed && !text.is_empty() {
                words = format!("{words} - {text}");
            }
        }
        cli.println(words);
    }
    if allowed { Ok(()) } else { Err(Failure::Silent(1)) }
}

/// The group and plural of a resource name. Prints a warning if it is unknown or cluster-scoped.
async fn attributed(cli: &Cli, word: &str, all_namespaces: bool) -> Result<(String, String), Failure> {
    if word == "*" {
        return Ok(("*".to_owned(), "*".to_owned()));
    }
    match cli.discovery().await?.find(word).await {
        Ok(resource) => {
            if !resource.namespaced && !all_namespaces {
                cli.eprintln(format_args!("Warning: resource '{}' is not namespace scoped\n", resource.plural));
            }
            Ok((resource.group.clone(), resource.plural.clone()))
        }
        Err(failure @ Failure::Url { .. }) => Err(failure),
        Err(_) => {
            let (plural, group) = word.split_once('.').unwrap_or((word, ""));
            let of_group = if group.is_empty() { String::new() } else { format!(" in group '{group}'") };
            cli.eprintln(format_args!("Warning: the server doesn't have a resource type '{plural}'{of_group}\n"));
            Ok((group.to_owned(), plural.to_owned()))
        }
    }
}

async fn list(cli: &Cli) -> Result<(), Failure> {
    let review = json!({
        "kind": "SelfSubjectRulesReview", "apiVersion": "authorization.k8s.io/v1", "metadata": {},
        "spec": {"namespace": cli.namespace()?},
    });
    let path = format!("{REVIEWS}/selfsubjectrulesreviews");
    let answer = cli.client().await?.send("POST", &path, Body::Json(&review)).await?;
    let mut rows: Vec<Vec<String>> = Vec::new();
    if !cli.flags.bool("no-headers") {
        rows.push(["Resources", "Non-Resource URLs", "Resource Names", "Verbs"].map(str::to_owned).to_vec());
    }
    let rules = ["resourceRules", "nonResourceRules"].iter().flat_map(|field| answer["status"][*field].as_array());
    rows.extend(rules::rows(&rules.flatten().cloned().collect::<Vec<Value>>()));
    cli.print(table(&rows));
    Ok(())
}

pub async fn who_am_i(cli: &Cli) -> Result<(), Failure> {
    let review = json!({"kind": "SelfSubjectReview", "apiVersion": "authentication.k8s.io/v1", "metadata": {}, "status": {"userInfo": {}}});
    let path = "/apis/authentication.k8s.io/v1/selfsubjectreviews";
    let answer = cli.client().await?.send("POST", path, Body::Json(&review)).await?;
    let format = Format::of(cli)?;
    if !format.is_human() {
        let text = format.object(cli, &answer, Order::Kept)?;
        cli.print(text);
        return Ok(());
    }
    let user = &answer["status"]["userInfo"];
    let text = |value: &Value| value.text().to_owned();
    let list = |value: &Value| {
        let all: Vec<String> = value.items().iter().map(text).collect();
        format!("[{}]", all.join(" "))
    };
    let mut rows = vec![vec!["ATTRIBUTE".to_owned(), "VALUE".to_owned()]];
    for (title, field) in [("Username", "username"), ("UID", "uid")] {
        if !text(&user[field]).is_empty() {
            rows.push(vec![title.to_owned(), text(&user[field])]);
        }
    }
    if user["groups"].as_array().is_some_and(|groups| !groups.is_empty()) {
        rows.push(vec!["Groups".to_owned(), list(&user["groups"])]);
    }
    let mut extra: Vec<(&json::Key, &Value)> = user["extra"].as_object().into_iter().flatten().collect();
    extra.sort_by_key(|(key, _)| *key);
    rows.extend(extra.into_iter().map(|(key, value)| vec![format!("Extra: {key}"), list(value)]));
    cli.print(table(&rows));
    Ok(())
}
