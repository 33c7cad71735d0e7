//! `kubectl diff`: shows the changes of an apply (`k8s.io/kubectl/pkg/cmd/diff`). It writes both states of each object
//! to files and compares them with `diff`, or with the program in `KUBECTL_EXTERNAL_DIFF`.

use json::{Value, json};

use super::One;
use super::prune::{Visited, left};
use crate::builder::Info;
use crate::cli::Cli;
use crate::client::{Body, Resource, query};
use crate::cmdline::{Command, Flag};
use crate::failure::Failure;
use crate::generate::{DryRun, FILES, applied};
use crate::manifest;

static FLAGS: [Flag; 9] = [
    Flag::int("concurrency", "1", "how many objects are asked for at once").inert(),
    Flag::text("field-manager", "name of the manager that would own the fields").default("kubectl-client-side-apply"),
    Flag::switch("force-conflicts", "with --server-side: take fields over from others"),
    Flag::switch("prune", "show what --prune would delete, too"),
    Flag::array("prune-allowlist", "with --prune: kinds to look at, as GROUP/VERSION/KIND"),
    Flag::text("selector", "label selector").short('l'),
    Flag::switch("server-side", "let the server merge"),
    Flag::switch("show-managed-fields", "include managedFields in the comparison"),
    Flag::switch("show-secrets", "do not mask the values of Secrets"),
];

pub static DIFF: Command = Command::leaf(
    "diff",
    "-f FILENAME",
    "Show the difference between files and live objects",
    &[&FLAGS, &FILES],
    |cli| Box::pin(async move { diff(&cli).await }),
)
.long(
    "Show the difference between files and live objects.\n\n Exit status: 0 without a difference, 1 with one, greater than 1 after \
     an error. KUBECTL_EXTERNAL_DIFF sets another program than \"diff -u -N\".",
)
.examples(&[("A file", "kubectl diff -f web.yaml"), ("Standard input", "cat web.yaml | kubectl diff -f -")]);

pub async fn diff(cli: &Cli) -> Result<(), Failure> {
    match compare(cli).await {
        Ok(0) => Ok(()),
        Ok(code) => Err(Failure::Silent(code)),
        // The exit code of an error must differ from that of a difference.
        Err(failure) => {
            cli.process.eprint(failure.report());
            Err(Failure::Silent(1.max(failure.code() + 1)))
        }
    }
}

async fn compare(cli: &Cli) -> Result<i32, Failure> {
    let files = cli.flags.list("filename");
    if let Some(word) = cli.args().first() {
        return Err(cli.usage(format_args!("Unexpected args: [{word}]")));
    }
    if cli.flags.bool("force-conflicts") && !cli.flags.bool("server-side") {
        return Err(Failure::plain("--force-conflicts only works with --server-side"));
    }
    if files.is_empty() && cli.flags.text("kustomize").is_empty() {
        return Err(Failure::plain("must specify one of -f and -k"));
    }
    let number = cli.process.random() % 10_000_000_000;
    let folders = [format!("/tmp/LIVE-{number}"), format!("/tmp/MERGED-{}", number + 1)];
    let mut names = Vec::new();
    let (infos, failures) = manifest::described(cli, cli.flags.text("selector")).await?;
    Failure::all(failures)?;
    let mut visited = Visited::of(cli)?;
    for Info { resource, namespace, object, source, .. } in infos {
        let one = One { cli, dry: DryRun::Server, resource: &resource, namespace: &namespace, source: &source };
        let (live, merged) = states(&one, object).await?;
        visited.add(&namespace, &live);
        names.push(write(cli, &folders, &resource, &namespace, [live, merged])?);
    }
    if cli.flags.bool("prune") {
        for info in left(cli, &visited).await? {
            names.push(write(cli, &folders, &info.resource, &info.namespace, [info.object, Value::Null])?);
        }
    }
    let code = run(cli, &folders, &names).await;
    for folder in &folders {
        let _ = cli.process.fs().remove_all(folder);
    }
    code
}

/// Writes both states of an object to the directories. Returns the file name.
fn write(
    cli: &Cli,
    folders: &[String; 2],
    resource: &Resource,
    namespace: &str,
    mut states: [Value; 2],
) -> Result<String, Failure> {
    for object in &mut states {
        if let Some(metadata) = object.get_mut("metadata").and_then(Value::as_object_mut)
            && !cli.flags.bool("show-managed-fields")
        {
            metadata.remove("managedFields");
        }
    }
    let [live, merged] = &mut states;
    if resource.kind == "Secret" && resource.group.is_empty() && !cli.flags.bool("show-secrets") {
        mask(live, merged);
    }
    let name = file_name(resource, namespace, if merged.is_null() { live } else { merged });
    for (folder, object) in folders.iter().zip(&states) {
        let text = if object.is_null() { String::new() } else { yaml::write(object) };
        let fs = cli.process.fs();
        let written = fs.mkdir_all(folder).and_then(|()| fs.write(&format!("{folder}/{name}"), text.into_bytes()));
        written.map_err(|error| Failure::plain(format!("open {folder}/{name}: {error}")))?;
    }
    Ok(name)
}

/// The current state of an object, or null if it does not exist, and the state after an apply.
async fn states(one: &One<'_>, object: Value) -> Result<(Value, Value), Failure> {
    let client = one.cli.client().await?;
    let name = one.name(&object)?;
    let path = one.resource.at(one.namespace, &name);
    let live = match client.get(&path).await {
        Ok(live) => live,
        Err(failure) if failure.is_not_found() => Value::Null,
        Err(failure) => return Err(failure),
    };
    let flags = &one.cli.flags;
    let by_server = flags.bool("server-side");
    let manager = if by_server && !flags.changed("field-manager") { "kubectl" } else { flags.text("field-manager") };
    let pairs = query(&[("fieldManager", manager)]);
    if by_server {
        let path = format!("{path}?{pairs}&force={}", flags.bool("force-conflicts"));
        let body = Body::Patch("application/apply-patch+yaml", object.to_string());
        return Ok((live, client.send("PATCH", &path, body).await?));
    }
    if live.is_null() {
        let path = format!("{}?{pairs}", one.resource.path(one.namespace));
        return Ok((live, client.send("POST", &path, Body::Json(&object)).await?));
    }
    // The last applied configuration is recomputed, but a change of its annotation is not a difference.
    let wanted: Value = json::from_str(&applied(&object)).unwrap_or(object);
    let mut patch = one.difference(&wanted, &live);
    if patch == json!({}) {
        return Ok((live.clone(), live));
    }
    one.check_kind(&wanted, &live, &patch)?;
    patch["metadata"].make_object().insert("resourceVersion", live["metadata"]["resourceVersion"].clone());
    let (kind, text) = one.patch(&patch);
    match client.send("PATCH", &format!("{path}?{pairs}"), Body::Patch(kind, text)).await {
        // A controller has changed the object meanwhile, so the comparison does without its version.
        Err(failure) if failure.reason() == "Conflict" => {
            patch["metadata"].make_object().remove("resourceVersion");
            let (kind, text) = one.patch(&patch);
            let live = client.get(&path).await?;
            Ok((live, client.send("PATCH", &format!("{path}?{pairs}"), Body::Patch(kind, text)).await?))
        }
        merged => Ok((live, merged?)),
    }
}

/// `apps.v1.Deployment.default.web`
fn file_name(resource: &Resource, namespace: &str, object: &Value) -> String {
    let group = if resource.group.is_empty() { String::new() } else { format!("{}.", resource.group) };
    let name = object["metadata"]["name"].text();
    let namespace = if resource.namespaced { namespace } else { "" };
    format!("{group}{}.{}.{namespace}.{name}", resource.version, resource.kind)
}

/// Masks the values of a Secret, so that only the fact of a change is visible.
fn mask(live: &mut Value, merged: &mut Value) {
    let keys = |object: &Value| -> Vec<String> {
        object["data"].as_object().into_iter().flatten().map(|(key, _)| key.to_string()).collect()
    };
    for key in keys(live).into_iter().chain(keys(merged)) {
        let (before, after) = (live["data"].get(&key).cloned(), merged["data"].get(&key).cloned());
        let differs = before.is_some() && after.is_some() && before != after;
        for (object, value, word) in [(&mut *live, before, "before"), (&mut *merged, after, "after")] {
            if value.is_some_and(|value| !value.as_str().is_some_and(|text| text.starts_with("***"))) {
                object["data"][&key] = if differs { format!("*** ({word})") } else { "***".to_owned() }.into();
            }
        }
    }
}

/// Compares the files: `diff` runs for each pair that differs, any other program for the directories.
async fn run(cli: &Cli, folders: &[String; 2], names: &[String]) -> Result<i32, Failure> {
    let [live, merged] = folders;
    let external = cli.process.var("KUBECTL_EXTERNAL_DIFF").filter(|command| !command.is_empty());
    if let Some(command) = external {
        let mut words: Vec<String> = command.split_whitespace().map(str::to_owned).collect();
        words.extend(folders.clone());
        return spawn(cli, words).await;
    }
    let mut names = names.to_vec();
    names.sort();
    let mut worst = 0;
    for name in names {
        let pair = [format!("{live}/{name}"), format!("{merged}/{name}")];
        if cli.read(&pair[0]).ok() == cli.read(&pair[1]).ok() {
            continue;
        }
        cli.println(format_args!("diff -u -N {} {}", pair[0], pair[1]));
        cli.process.stdout.flush().await;
        let words = ["diff", "-u", "-N", &pair[0], &pair[1]].map(str::to_owned).to_vec();
        worst = worst.max(spawn(cli, words).await?);
    }
    Ok(worst)
}

async fn spawn(cli: &Cli, words: Vec<String>) -> Result<i32, Failure> {
    let program = words.first().cloned().unwrap_or_default();
    let failed = |why: String| Failure::plain(format!("failed to run {}: {why}", go_compat::quote(&program)));
    cli.run(words).await.map_err(failed)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(before: Value, after: Value, expected: [Value; 2]) {
        let (mut live, mut merged) = (json!({ "data": before }), json!({ "data": after }));
        mask(&mut live, &mut merged);
        assert_eq!([live["data"].clone(), merged["data"].clone()], expected);
    }

    #[test]
    fn diff_masks_the_values_of_secrets() {
        check(json!({ "a": "Yg==" }), json!({ "a": "Yg==" }), [json!({ "a": "***" }), json!({ "a": "***" })]);
        let differs = [json!({ "a": "*** (before)" }), json!({ "a": "*** (after)" })];
        check(json!({ "a": "Yg==" }), json!({ "a": "Yw==" }), differs);
        check(json!({}), json!({ "a": "Yw==" }), [json!({}), json!({ "a": "***" })]);
    }
}
