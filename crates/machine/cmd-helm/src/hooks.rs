//! Runs the hooks of a release (`pkg/action/hooks.go`).

use calendar::rfc3339;
use json::{Value, json};

use crate::objects::{Owner, listed};
use crate::release::{Release, objects};
use kube_client::failure::Failure;

/// Whether a hook runs at an event.
pub fn is_for(hook: &Value, event: &str) -> bool {
    let is_it = |one: &Value| one == event || event == "test" && one == "test-success";
    hook["events"].as_array().is_some_and(|events| events.iter().any(is_it))
}

fn has(hook: &Value, policy: &str) -> bool {
    match hook["delete_policies"].as_array() {
        Some(all) => all.iter().any(|one| one == policy),
        None => policy == "before-hook-creation",
    }
}

/// Runs the hooks of an event one after the other, by weight and name, and records their results in the release.
///
/// # Errors
/// The first failure, after which no hook runs.
pub async fn run(owner: &Owner<'_>, release: &mut Release, event: &str) -> Result<(), Failure> {
    let cli = owner.cli;
    let all = release.0["hooks"].as_array_mut().into_iter().flatten();
    let mut all: Vec<&mut Value> = all.filter(|hook| is_for(hook, event) && is_chosen(owner, hook)).collect();
    all.sort_by_key(|hook| (hook["weight"].as_i64(), hook["name"].as_str().map(str::to_owned)));
    let (mut succeeded, mut result) = (Vec::new(), Ok(()));
    for hook in all.into_iter().filter(|_| !cli.flags.bool("no-hooks")) {
        let objects = objects(hook["manifest"].text());
        if has(hook, "before-hook-creation") {
            remove(owner, &objects).await?;
        }
        let began = rfc3339::micros(cli.process.wall_clock());
        let path = hook["path"].text();
        owner.create(&objects).await.map_err(|why| why.because(format!("warning: Hook {event} {path} failed: ")))?;
        result = owner.ended(&objects).await.map_err(|why| listed(&[why]));
        let (ended, phase) =
            (rfc3339::micros(cli.process.wall_clock()), if result.is_ok() { "Succeeded" } else { "Failed" });
        hook["last_run"] = json!({ "started_at": began, "completed_at": ended, "phase": phase });
        if result.is_err() {
            if has(hook, "hook-failed") {
                remove(owner, &objects).await?;
            }
            break;
        }
        // Later hooks can still need it, as a Job needs its ServiceAccount.
        if has(hook, "hook-succeeded") {
            succeeded.extend(objects);
        }
    }
    remove(owner, &succeeded).await?;
    result
}

/// Whether `helm test --filter name=a,!name=b` lets a hook run.
fn is_chosen(owner: &Owner, hook: &Value) -> bool {
    let filters = owner.cli.flags.list("filter");
    let named = |prefix: &'static str| {
        filters.iter().filter_map(move |one| one.strip_prefix(prefix)).map(|name| hook["name"] == name)
    };
    named("name=").max().unwrap_or(true) && !named("!name=").any(|is_it| is_it)
}

async fn remove(owner: &Owner<'_>, objects: &[Value]) -> Result<(), Failure> {
    // Deleting a definition would delete all of its objects.
    let objects: Vec<Value> = objects.iter().filter(|one| one["kind"] != "CustomResourceDefinition").cloned().collect();
    owner.delete(&objects).await?;
    owner.wait_until_gone(&objects).await
}
