//! `helm install`, `upgrade` and `template` (`pkg/action/install.go`, `upgrade.go`).

use json::{Value, json};

use crate::chart::{self, Chart};
use crate::functions::merged;
use crate::objects::Owner;
use crate::release::{Release, Store, stored};
use crate::render::{Part, Place, Rendered, render};
use crate::{manage, repository, values};
use calendar::rfc3339;
use cmd_kubectl::cli::Cli;
use cmd_kubectl::client::Body;
use cmd_kubectl::cmdline::{Command, Flag, Kind};
use cmd_kubectl::failure::Failure;

static OPTIONS: [Flag; 16] = [
    Flag::switch("atomic", "undo everything when it fails; waits"),
    Flag::switch("create-namespace", "create the release's namespace when it is missing"),
    Flag::switch("dependency-update", "fetch missing dependencies first").unsupported(),
    Flag::text("description", "description of this revision"),
    Flag::text("dry-run", "only show what would be installed").bare("client").default("none"),
    Flag::switch("force", "replace objects that cannot be changed"),
    Flag::switch("generate-name", "make up a name").short('g'),
    Flag::switch("no-hooks", "do not run hooks"),
    Flag::text("output", "table, json or yaml").default("table").short('o'),
    Flag::switch("replace", "use a name again whose release is gone but kept in the history"),
    Flag::switch("skip-crds", "do not install the chart's custom resource definitions"),
    Flag::new("timeout", Kind::Duration, "5m0s", "how long to wait for any single operation"),
    Flag::switch("wait", "wait until everything is ready"),
    Flag::switch("wait-for-jobs", "with --wait: wait for jobs too"),
    Flag::switch("verify", "check the chart's signature").unsupported(),
    Flag::switch("take-ownership", "take objects over that are there"),
];
static UPGRADE_FLAGS: [Flag; 6] = [
    Flag::switch("cleanup-on-fail", "delete new objects when it fails").unsupported(),
    Flag::int("history-max", "10", "how many revisions are kept; 0 is all"),
    Flag::switch("install", "install the release when there is none").short('i'),
    Flag::switch("reset-then-reuse-values", "the chart's new values, then those set before"),
    Flag::switch("reset-values", "forget the values that were set before"),
    Flag::switch("reuse-values", "keep the values that were set before"),
];
static TEMPLATE_FLAGS: [Flag; 6] = [
    Flag::array("api-versions", "API versions that the cluster is said to have").short('a'),
    Flag::switch("include-crds", "show custom resource definitions too"),
    Flag::switch("is-upgrade", "as for an upgrade"),
    Flag::text("kube-version", "release that the cluster is said to have"),
    Flag::text("output-dir", "write files below this folder"),
    Flag::array("show-only", "only show these templates").short('s'),
];

pub static INSTALL: Command = Command::leaf(
    "install",
    "[NAME] [CHART]",
    "install a chart",
    &[&OPTIONS, &values::FLAGS, &repository::FROM],
    |cli| Box::pin(async move { failing("INSTALLATION", install(&cli).await) }),
);
pub static UPGRADE: Command = Command::leaf(
    "upgrade",
    "[RELEASE] [CHART]",
    "upgrade a release",
    &[&OPTIONS, &UPGRADE_FLAGS, &values::FLAGS, &repository::FROM],
    |cli| Box::pin(async move { failing("UPGRADE", upgrade(&cli).await) }),
);
pub static TEMPLATE: Command = Command::leaf(
    "template",
    "[NAME] [CHART]",
    "locally render templates",
    &[&TEMPLATE_FLAGS, &OPTIONS, &values::FLAGS, &repository::FROM],
    |cli| Box::pin(async move { template(&cli).await }),
);

fn failing(what: &str, result: Result<(), Failure>) -> Result<(), Failure> {
    result.map_err(|failure| match failure {
        Failure::Silent(_) => failure,
        Failure::Plain(words) if words.contains("\n\nUsage:") => Failure::Plain(words),
        failure => failure.because(format!("{what} FAILED: ")),
    })
}

/// The name of the release and its chart.
fn names(cli: &Cli) -> Result<(String, String), Failure> {
    let command = cli.command.name;
    match cli.args() {
        [name, chart] => Ok((name.clone(), chart.clone())),
        [chart] if cli.flags.bool("generate-name") => {
            let base = shell::path::file_name(chart.trim_end_matches('/')).trim_end_matches(".tgz");
            Ok((format!("{base}-{}", cli.now()), chart.clone()))
        }
        [chart] if command == "template" => Ok(("release-name".to_owned(), chart.clone())),
        [_] if command == "install" => Err(Failure::plain("must either provide a name or specify --generate-name")),
        _ => {
            let usage = format!("helm {command} {} [flags]", cli.command.usage);
            let wanted = if command == "upgrade" { "2 arguments" } else { "at least 1 argument" };
            Err(super::arguments(&format!("helm {command}"), wanted, cli, &usage))
        }
    }
}

fn is_name(name: &str) -> bool {
    let fits = |letter: char| letter.is_ascii_lowercase() || letter.is_ascii_digit() || matches!(letter, '-' | '.');
    let edge = |letter: char| letter.is_ascii_alphanumeric();
    !name.is_empty() && name.len() <= 53 && name.chars().all(fits) && name.starts_with(edge) && name.ends_with(edge)
}

/// The cluster's properties for templates.
async fn place<'a>(cli: &Cli, name: &'a str, namespace: &'a str, revision: u64) -> Result<Place<'a>, Failure> {
    let mut place = local(cli, name, namespace);
    (place.revision, place.is_upgrade) = (revision, revision > 1);
    let version = cli.client().await?.get("/version").await?;
    place.kubernetes = version["gitVersion"].as_str().unwrap_or_default().to_owned();
    for one in cli.discovery().await?.all() {
        let version = one.api_version();
        place.versions.push(format!("{version}/{}", one.kind));
        if !place.versions.contains(&version) {
            place.versions.push(version);
        }
    }
    Ok(place)
}

/// The properties without a connection to a cluster.
pub fn local<'a>(cli: &Cli, name: &'a str, namespace: &'a str) -> Place<'a> {
    let versions = "v1 apps/v1 autoscaling/v2 batch/v1 networking.k8s.io/v1 policy/v1 rbac.authorization.k8s.io/v1 storage.k8s.io/v1";
    let versions = versions.split(' ').map(str::to_owned).chain(cli.flags.list("api-versions")).collect();
    let kubernetes = match cli.flags.text("kube-version") {
        "" => cmd_kubectl::VERSION.to_owned(),
        given => format!("v{}", given.trim_start_matches('v')),
    };
    let is_upgrade = cli.flags.bool("is-upgrade");
    Place { name, namespace, revision: 1, is_upgrade, is_lenient: false, kubernetes, versions, now: cli.now() }
}

fn check(chart: &Chart, place: &Place) -> Result<(), Failure> {
    let range = chart.text("kubeVersion");
    if !range.is_empty() && super::version::fits(&place.kubernetes, range) == Some(false) {
        let words =
            format!("chart requires kubeVersion: {range} which is incompatible with Kubernetes {}", place.kubernetes);
        return Err(Failure::plain(words));
    }
    let missing: Vec<&str> = chart.metadata["dependencies"]
        .as_array()
        .into_iter()
        .flatten()
        .filter_map(|one| one["name"].as_str())
        .filter(|name| !chart.charts.iter().any(|below| below.name() == *name))
        .collect();
    if !missing.is_empty() {
        let words = "An error occurred while checking for chart dependencies. You may need to run `helm dependency build` to fetch missing dependencies: found in Chart.yaml, but missing in charts/ directory:";
        return Err(Failure::plain(format!("{words} {}", missing.join(", "))));
    }
    if chart.text("type") == "library" {
        return Err(Failure::plain("library charts are not installable"));
    }
    Ok(())
}

/// The manifest of a release: documents with the names of their templates.
fn manifest<'a>(parts: impl Iterator<Item = &'a Part>) -> String {
    parts.map(|part| format!("---\n# Source: {}\n{}\n", part.source, part.text)).collect()
}

fn made(chart: &Chart, set: &Value, place: &Place, rendered: &Rendered, first: Option<&str>, cli: &Cli) -> Release {
    let now = rfc3339::micros(cli.process.wall_clock());
    let hook = |part: &Part| {
        let notes = &part.object["metadata"]["annotations"];
        let events: Vec<&str> = part.hook().unwrap_or_default().split(',').map(str::trim).collect();
        json!({
            "name": part.name(), "kind": part.kind(), "path": part.source, "manifest": part.text, "events": events,
            "weight": notes["helm.sh/hook-weight"].as_str().and_then(|text| text.parse::<i64>().ok()).unwrap_or(0),
            "delete_policies": notes["helm.sh/hook-delete-policy"].as_str().map(|text| text.split(',').map(str::trim).collect::<Vec<_>>()),
        })
    };
    let hooks: Vec<Value> = rendered.parts.iter().filter(|part| part.hook().is_some()).map(hook).collect();
    Release(json!({
        "name": place.name,
        "info": {
            "first_deployed": first.unwrap_or(&now), "last_deployed": now, "deleted": "",
            "description": "", "status": "unknown", "notes": rendered.notes,
        },
        "chart": stored(chart),
        "config": set,
        "manifest": manifest(rendered.parts.iter().filter(|part| part.hook().is_none())),
        "hooks": hooks,
        "version": place.revision,
        "namespace": place.namespace,
    }))
}

async fn install(cli: &Cli) -> Result<(), Failure> {
    let (name, chart) = names(cli)?;
    put(cli, &name, &chart, Vec::new()).await
}

async fn upgrade(cli: &Cli) -> Result<(), Failure> {
    let (name, chart) = names(cli)?;
    let store = Store::open(cli).await?;
    let history = store.list(&cli.namespace()?, &format!("name={name}")).await?;
    let is_there = history.last().is_some_and(|last| last.status() != "uninstalled");
    if !is_there && cli.flags.bool("install") {
        if cli.flags.text("output") == "table" {
            cli.println(format_args!("Release {} does not exist. Installing it now.", go_compat::quote(&name)));
        }
    } else if !is_there {
        return Err(Failure::plain(format!("{} has no deployed releases", go_compat::quote(&name))));
    }
    if history.last().is_some_and(|last| last.status().starts_with("pending")) {
        return Err(Failure::plain("another operation (install/upgrade/rollback) is in progress"));
    }
    put(cli, &name, &chart, history).await
}

/// Installs a chart, or upgrades the release with this history.
async fn put(cli: &Cli, name: &str, chart: &str, history: Vec<Release>) -> Result<(), Failure> {
    if !is_name(name) {
        let rule = "must match regex ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$ and the length must not be longer than 53";
        return Err(Failure::plain(format!("release name {}: invalid release name, {rule}", go_compat::quote(name))));
    }
    let chart = chart::load(cli, chart).await?;
    let mut set = values::given(cli).await?;
    let store = Store::open(cli).await?;
    let namespace = cli.namespace()?;
    let old = history.iter().rev().find(|one| one.status() == "deployed").or(history.last());
    if history.is_empty()
        && let Some(last) = store.list(&namespace, &format!("name={name}")).await?.last()
        && !(cli.flags.bool("replace") && matches!(last.status(), "uninstalled" | "failed"))
    {
        return Err(Failure::plain("cannot re-use a name that is still in use"));
    }
    if let Some(old) = old {
        let reuses = cli.flags.bool("reuse-values") || cli.flags.bool("reset-then-reuse-values");
        if reuses || !cli.flags.bool("reset-values") && set == json!({}) {
            set = merged(&old.config(), &set);
        }
    }
    let revision = history.last().map_or(1, |last| last.revision() + 1);
    let place = place(cli, name, &namespace, revision).await?;
    check(&chart, &place)?;
    let rendered = render(&chart, &set, &place).map_err(Failure::plain)?;
    let first = history.first().map(|first| first.text("/info/first_deployed"));
    let mut release = made(&chart, &set, &place, &rendered, first, cli);
    let is_upgrade = !history.is_empty();
    if !matches!(cli.flags.text("dry-run"), "none" | "false") {
        release.set_status(if is_upgrade { "pending-upgrade" } else { "pending-install" }, "Dry run complete");
        return manage::show(cli, &release, true);
    }
    if cli.flags.bool("create-namespace") {
        let object = json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": namespace, "labels": { "name": namespace } } });
        match store.client.send("POST", "/api/v1/namespaces", Body::Json(&object)).await {
            Err(failure) if failure.reason() != "AlreadyExists" => return Err(failure),
            _ => {}
        }
    }
    let owner = Owner { cli, name, namespace: &namespace };
    if !cli.flags.bool("skip-crds") && !is_upgrade {
        let all: Vec<Value> = chart.below("crds/").flat_map(|(_, text)| super::release::objects(&text)).collect();
        for object in &all {
            match owner.create(object).await {
                Err(failure) if failure.reason() != "AlreadyExists" => return Err(failure),
                _ => {}
            }
        }
        owner.wait(&all, cli.process.now() + 60_000_000, false, false).await?;
        if !all.is_empty() {
            cli.discovery().await?.refresh().await?;
        }
    }
    let (new, before) = (release.objects(), old.map(Release::objects).unwrap_or_default());
    if !cli.flags.bool("take-ownership") {
        let unknown: Vec<Value> = new
            .iter()
            .filter(|one| {
                !before
                    .iter()
                    .any(|other| other["kind"] == one["kind"] && other["metadata"]["name"] == one["metadata"]["name"])
            })
            .cloned()
            .collect();
        let words = if is_upgrade { "Unable to continue with update: " } else { "Unable to continue with install: " };
        owner.check(&unknown).await.map_err(|failure| match failure {
            Failure::Plain(text) if text.contains("cannot be imported") => Failure::Plain(format!("{words}{text}")),
            other => other,
        })?;
    }
    let (pending, verb) = if is_upgrade { ("pending-upgrade", "upgrade") } else { ("pending-install", "install") };
    release.set_status(pending, if is_upgrade { "Preparing upgrade" } else { "Initial install underway" });
    store.create(&release).await?;
    let done = carry_out(cli, &owner, &release, &before, verb).await;
    match done {
        Ok(()) => {
            for mut one in history.into_iter().filter(|one| one.status() == "deployed") {
                one.set_status("superseded", "");
                store.update(&one).await?;
            }
            let given = cli.flags.text("description");
            let usual = if is_upgrade { "Upgrade complete" } else { "Install complete" };
            release.set_status("deployed", if given.is_empty() { usual } else { given });
            store.update(&release).await?;
            prune(cli, &store, &release).await?;
        }
        Err(failure) => {
            let words = if is_upgrade {
                format!("Upgrade {} failed: ", go_compat::quote(name))
            } else {
                format!("Release {} failed: ", go_compat::quote(name))
            };
            release.set_status("failed", &format!("{words}{}", failure.text()));
            store.update(&release).await?;
            if !cli.flags.bool("atomic") {
                return Err(failure);
            }
            if is_upgrade {
                owner.update(&new, &before).await?;
                return Err(failure
                    .because(format!("release {name} failed, and has been rolled back due to atomic being set: ")));
            }
            owner.delete(&new).await?;
            store.delete(&release).await?;
            return Err(
                failure.because(format!("release {name} failed, and has been uninstalled due to atomic being set: "))
            );
        }
    }
    if is_upgrade && cli.flags.text("output") == "table" {
        cli.println(format_args!("Release {} has been upgraded. Happy Helming!", go_compat::quote(name)));
    }
    manage::show(cli, &release, false)
}

/// Runs the hooks and applies the objects of a revision.
pub async fn carry_out(
    cli: &Cli,
    owner: &Owner<'_>,
    release: &Release,
    before: &[Value],
    verb: &str,
) -> Result<(), Failure> {
    let deadline = cli.process.now() + (cli.flags.duration("timeout").max(0) / 1_000).cast_unsigned();
    let with_hooks = !cli.flags.bool("no-hooks");
    let new = release.objects();
    if with_hooks {
        hooks(owner, release, &format!("pre-{verb}"), deadline).await?;
    }
    if before.is_empty() {
        for object in &new {
            owner.create(object).await?;
        }
    } else {
        owner.update(before, &new).await?;
    }
    if cli.flags.bool("wait") || cli.flags.bool("atomic") || cli.flags.bool("wait-for-jobs") {
        owner.wait(&new, deadline, cli.flags.bool("wait-for-jobs"), false).await?;
    }
    if with_hooks {
        hooks(owner, release, &format!("post-{verb}"), deadline).await?;
    }
    Ok(())
}

/// Runs the hooks of an event one after the other, by their weights.
pub async fn hooks(owner: &Owner<'_>, release: &Release, event: &str, deadline: u64) -> Result<(), Failure> {
    let all = release.0["hooks"].as_array().into_iter().flatten();
    let mut all: Vec<&Value> = all
        .filter(|hook| hook["events"].as_array().is_some_and(|events| events.iter().any(|one| one == event)))
        .collect();
    all.sort_by_key(|hook| hook["weight"].as_i64());
    for hook in all {
        let objects = super::release::objects(hook["manifest"].as_str().unwrap_or_default());
        let has = |policy: &str| match hook["delete_policies"].as_array() {
            Some(all) => all.iter().any(|one| one == policy),
            None => policy == "before-hook-creation",
        };
        if has("before-hook-creation") {
            owner.delete(&objects).await?;
            owner.wait(&objects, deadline, false, true).await?;
        }
        for object in &objects {
            owner.create(object).await?;
        }
        let ended = owner.ended(&objects, deadline).await;
        if ended.is_ok() && has("hook-succeeded") || ended.is_err() && has("hook-failed") {
            owner.delete(&objects).await?;
        }
        ended.map_err(|failure| failure.because(format!("{event} hooks failed: ")))?;
    }
    Ok(())
}

/// Deletes revisions beyond `--history-max`.
async fn prune(cli: &Cli, store: &Store, release: &Release) -> Result<(), Failure> {
    let keep = cli.flags.int("history-max");
    if keep > 0 {
        let all = store.history(release.namespace(), release.name()).await?;
        let old = all.len().saturating_sub(keep.unsigned_abs() as usize);
        for one in all.iter().take(old).filter(|one| one.status() != "deployed") {
            store.delete(one).await?;
        }
    }
    Ok(())
}

async fn template(cli: &Cli) -> Result<(), Failure> {
    let (name, chart) = names(cli)?;
    let chart = chart::load(cli, &chart).await?;
    let set = values::given(cli).await?;
    let namespace = cli.namespace()?;
    let place = local(cli, &name, &namespace);
    check(&chart, &place)?;
    let rendered = render(&chart, &set, &place).map_err(Failure::plain)?;
    let only = cli.flags.list("show-only");
    let is_shown = |part: &&Part| only.is_empty() || only.iter().any(|path| part.source.ends_with(&format!("/{path}")));
    if let Some(missing) =
        only.iter().find(|path| !rendered.parts.iter().any(|part| part.source.ends_with(&format!("/{path}"))))
    {
        return Err(Failure::plain(format!("could not find template {missing} in chart")));
    }
    if cli.flags.bool("include-crds") {
        for (path, text) in chart.below("crds/") {
            cli.print(format!("---\n# Source: {}/{path}\n{}\n", chart.name(), text.trim_end()));
        }
    }
    let hooks = !cli.flags.bool("no-hooks");
    let (own, others): (Vec<&Part>, Vec<&Part>) =
        rendered.parts.iter().filter(is_shown).partition(|part| part.hook().is_none());
    let all = own.into_iter().chain(others.into_iter().filter(|_| hooks));
    match cli.flags.text("output-dir") {
        "" => cli.print(manifest(all)),
        folder => {
            for part in all {
                let path = cli.process.path(&format!("{folder}/{}", part.source));
                let files = cli.process.fs();
                let text = format!("---\n# Source: {}\n{}\n", part.source, part.text);
                let written =
                    files.mkdir_all(shell::path::parent(&path)).and_then(|()| files.append(&path, text.as_bytes()));
                written.map_err(|why| Failure::plain(format!("open {path}: {why}")))?;
                cli.println(format_args!("wrote {folder}/{}", part.source));
            }
        }
    }
    Ok(())
}
