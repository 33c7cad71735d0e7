//! `helm install`, `upgrade` and `template` (`pkg/action/install.go`, `upgrade.go`).

use json::{Value, json};

use crate::chart::{self, Chart};
use crate::objects::Owner;
use crate::release::{Release, Store, stored};
use crate::render::{Part, Place, Rendered, checked_values, render};
use crate::subcharts::fill_in;
use crate::values::{with_floats, with_whole_numbers};
use crate::{dependency, hooks, manage, repository, spelling, values};
use calendar::rfc3339;
use kube_client::cli::Cli;
use kube_client::client::Body;
use kube_client::cmdline::{Command, Flag, Kind};
use kube_client::failure::Failure;

/// The version of Kubernetes and the API groups that Helm assumes without a cluster.
const KUBERNETES: &str = "v1.34.0";
const GROUPS: &str = "admissionregistration.k8s.io:v1,v1alpha1,v1beta1 internal.apiserver.k8s.io:v1alpha1 apps:v1,v1beta1,v1beta2 \
    authentication.k8s.io:v1,v1alpha1,v1beta1 authorization.k8s.io:v1,v1beta1 autoscaling:v1,v2,v2beta1,v2beta2 batch:v1,v1beta1 \
    certificates.k8s.io:v1,v1beta1,v1alpha1 coordination.k8s.io:v1alpha2,v1beta1,v1 discovery.k8s.io:v1,v1beta1 \
    events.k8s.io:v1,v1beta1 extensions:v1beta1 flowcontrol.apiserver.k8s.io:v1,v1beta1,v1beta2,v1beta3 \
    networking.k8s.io:v1,v1beta1 node.k8s.io:v1,v1alpha1,v1beta1 policy:v1,v1beta1 rbac.authorization.k8s.io:v1,v1beta1,v1alpha1 \
    resource.k8s.io:v1,v1beta2,v1beta1,v1alpha3 scheduling.k8s.io:v1alpha1,v1beta1,v1 storage.k8s.io:v1beta1,v1,v1alpha1 \
    storagemigration.k8s.io:v1alpha1 apiextensions.k8s.io:v1beta1,v1";

static OPTIONS: [Flag; 28] = [
    Flag::switch("disable-openapi-validation", "do not check objects before they are sent").inert(),
    Flag::switch("enable-dns", "let templates resolve host names").unsupported(),
    Flag::switch("force-conflicts", "with --server-side: take fields over from others (Helm 4)").unsupported(),
    Flag::switch("hide-notes", "do not show the chart's notes"),
    Flag::switch("hide-secret", "with --dry-run: do not show Secrets"),
    Flag::pairs("labels", "labels of the release").short('l').unsupported(),
    Flag::text("name-template", "template for the name of the release").unsupported(),
    Flag::text("post-renderer", "program that changes the manifest").unsupported(),
    Flag::array("post-renderer-args", "arguments of that program").unsupported(),
    Flag::switch("render-subchart-notes", "show the notes of subcharts too"),
    Flag::text("server-side", "apply objects on the server (Helm 4)").bare("true").unsupported(),
    Flag::switch("skip-schema-validation", "do not check the values against the chart's schema"),
    Flag::switch("atomic", "undo everything when it fails; waits"),
    Flag::switch("create-namespace", "create the release's namespace when it is missing"),
    Flag::switch("dependency-update", "fetch missing dependencies first"),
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
    Flag::switch("cleanup-on-fail", "delete new objects when it fails"),
    Flag::int("history-max", "10", "how many revisions are kept; 0 is all"),
    Flag::switch("install", "install the release when there is none").short('i'),
    Flag::switch("reset-then-reuse-values", "the chart's new values, then those set before"),
    Flag::switch("reset-values", "forget the values that were set before"),
    Flag::switch("reuse-values", "keep the values that were set before"),
];
static TEMPLATE_FLAGS: [Flag; 8] = [
    Flag::switch("skip-tests", "do not show tests"),
    Flag::switch("validate", "ask the cluster for its version and kinds"),
    Flag::list("api-versions", "API versions that the cluster is said to have").short('a'),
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
    (place.revision, place.versions) = (revision, Vec::new());
    let version = cli.client().await?.get("/version").await?;
    place.kubernetes = version["gitVersion"].text().to_owned();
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
    let groups = GROUPS.split_whitespace().filter_map(|group| group.split_once(':'));
    let versions = groups.flat_map(|(group, all)| all.split(',').map(move |version| format!("{group}/{version}")));
    let versions = ["v1".to_owned()].into_iter().chain(versions).chain(cli.flags.list("api-versions")).collect();
    let kubernetes = match cli.flags.text("kube-version") {
        "" => KUBERNETES.to_owned(),
        given => crate::version::Version::parse(given).map_or(given.to_owned(), |version| format!("v{version}")),
    };
    let is_upgrade = cli.flags.bool("is-upgrade");
    let is_connected = match cli.flags.text("dry-run") {
        "none" | "false" => cli.command.name != "template",
        mode => mode == "server",
    };
    Place { name, namespace, revision: 1, is_upgrade, is_lenient: false, kubernetes, versions, is_connected }
}

/// Whether the command only shows what it would do.
pub fn is_dry(cli: &Cli) -> bool {
    !matches!(cli.flags.text("dry-run"), "none" | "false" | "")
}

fn check(chart: &Chart, place: &Place) -> Result<(), Failure> {
    let range = chart.text("kubeVersion");
    if !range.is_empty() && super::version::fits(&place.kubernetes, range) == Some(false) {
        let words =
            format!("chart requires kubeVersion: {range} which is incompatible with Kubernetes {}", place.kubernetes);
        return Err(Failure::plain(words));
    }
    Ok(())
}

/// The dependencies that are not in the directory `charts`.
pub fn missing(chart: &Chart) -> Vec<&str> {
    let names = chart.dependencies().iter().filter_map(|one| one["name"].as_str());
    names.filter(|name| !chart.charts.iter().any(|below| below.name() == *name)).collect()
}

/// Loads a chart that can be installed.
async fn load(cli: &Cli, name: &str) -> Result<Chart, Failure> {
    let mut chart = chart::load(cli, name).await?;
    if cli.flags.bool("dependency-update") && !missing(&chart).is_empty() {
        dependency::fetch(cli, name, false).await?;
        chart = chart::load(cli, name).await?;
    }
    let missing = missing(&chart);
    if !missing.is_empty() {
        let words = "An error occurred while checking for chart dependencies. You may need to run `helm dependency build` to fetch missing dependencies: found in Chart.yaml, but missing in charts/ directory:";
        return Err(Failure::plain(format!("{words} {}", missing.join(", "))));
    }
    if chart.text("type") == "library" {
        return Err(Failure::plain("library charts are not installable"));
    }
    if chart.metadata["deprecated"] == true {
        cli.eprintln("WARNING: This chart is deprecated");
    }
    Ok(chart)
}

/// The manifest of a release: documents with the names of their templates.
fn manifest<'a>(parts: impl Iterator<Item = &'a Part>) -> String {
    parts.map(|part| format!("---\n# Source: {}\n{}\n", part.source, part.text)).collect()
}

fn made(chart: &Chart, set: &Value, place: &Place, rendered: &Rendered, first: Option<&str>, cli: &Cli) -> Release {
    let now = rfc3339::micros(cli.process.wall_clock());
    let hook = |part: &Part| {
        let notes = &part.object["metadata"]["annotations"];
        let weight = &notes["helm.sh/hook-weight"];
        json!({
            "name": part.name(), "kind": part.kind(), "path": part.source, "manifest": part.text, "events": part.events(),
            "weight": weight.as_str().map_or(weight.as_i64(), |text| text.parse().ok()).unwrap_or(0),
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
        "config": with_whole_numbers(set),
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
    put(cli, &name, &chart, if is_there { history } else { Vec::new() }).await
}

/// Installs a chart, or upgrades the release with this history.
async fn put(cli: &Cli, name: &str, chart: &str, history: Vec<Release>) -> Result<(), Failure> {
    if !is_name(name) {
        let rule = "must match regex ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$ and the length must not be longer than 53";
        return Err(Failure::plain(format!("release name {}: invalid release name, {rule}", go_compat::quote(name))));
    }
    let mut chart = load(cli, chart).await?;
    let mut set = values::given(cli).await?;
    let store = Store::open(cli).await?;
    let namespace = cli.namespace()?;
    let is_upgrade = !history.is_empty();
    let history =
        if is_upgrade || is_dry(cli) { history } else { store.list(&namespace, &format!("name={name}")).await? };
    let replaces = cli.flags.bool("replace") || cli.command.name == "upgrade";
    if !is_upgrade && history.last().is_some_and(|last| !replaces || !matches!(last.status(), "uninstalled" | "failed"))
    {
        return Err(Failure::plain("cannot re-use a name that is still in use"));
    }
    let old = history.iter().rev().find(|one| one.status() == "deployed").or(history.last()).filter(|_| is_upgrade);
    if let Some(old) = old.filter(|_| !cli.flags.bool("reset-values")) {
        // This flag also keeps the defaults of the old chart, so that new ones are missing (`reuseValues`).
        if cli.flags.bool("reuse-values") {
            chart.values = with_floats(old.computed());
        }
        if cli.flags.bool("reuse-values") || cli.flags.bool("reset-then-reuse-values") || set == json!({}) {
            fill_in(&mut set, &with_floats(old.config()), false);
        }
    }
    let chart = chart.resolved(&set).map_err(Failure::plain)?;
    let owner = Owner { cli, name, namespace: &namespace };
    if !cli.flags.bool("skip-crds") && !is_upgrade && !is_dry(cli) {
        define(&owner, &chart).await?;
    }
    let revision = history.last().map_or(1, |last| last.revision() + 1);
    let place = Place { is_upgrade, ..place(cli, name, &namespace, revision).await? };
    let values = checked_values(cli, &chart, &set)?;
    check(&chart, &place)?;
    let mut rendered = render(cli, &chart, &values, &place).await?;
    if is_dry(cli) && cli.flags.bool("hide-secret") {
        let secrets = rendered.parts.iter_mut().filter(|part| part.kind() == "Secret");
        secrets.for_each(|part| "# HIDDEN: The Secret output has been suppressed".clone_into(&mut part.text));
    }
    let first = history.first().map(|first| first.text("/info/first_deployed"));
    let mut release = made(&chart, &set, &place, &rendered, first, cli);
    let before = old.map(Release::objects).unwrap_or_default();
    let mut added = release.objects();
    added.retain(|one| !before.iter().any(|other| owner.is_same(one, other)));
    let words = if is_upgrade { "Unable to continue with update: " } else { "Unable to continue with install: " };
    let adopts = owner.check(&added).await.map_err(|failure| match failure {
        Failure::Plain(text) if text.contains("cannot be imported") => Failure::Plain(format!("{words}{text}")),
        other => other,
    })?;
    let (pending, verb) = if is_upgrade { ("pending-upgrade", "upgrade") } else { ("pending-install", "install") };
    if is_dry(cli) {
        release.set_status(pending, "Dry run complete");
        return manage::show(cli, &release, true);
    }
    if cli.flags.bool("create-namespace") {
        let object = json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": namespace, "labels": { "name": namespace } } });
        match store.client.send("POST", "/api/v1/namespaces", Body::Json(&object)).await {
            Err(failure) if failure.reason() != "AlreadyExists" => return Err(failure),
            _ => {}
        }
    }
    release.set_status(pending, if is_upgrade { "Preparing upgrade" } else { "Initial install underway" });
    store.create(&release).await?;
    if let Err(failure) = carry_out(&owner, &mut release, (is_upgrade || adopts).then_some(&before[..]), verb).await {
        let what = if is_upgrade { "Upgrade" } else { "Release" };
        release.set_status("failed", &format!("{what} {} failed: {}", go_compat::quote(name), failure.text()));
        store.update(&release).await?;
        if cli.flags.bool("cleanup-on-fail") {
            owner.delete(&added).await?;
        }
        return Err(if cli.flags.bool("atomic") { undo(&owner, &store, is_upgrade, failure).await? } else { failure });
    }
    for mut one in history.iter().filter(|one| one.status() == "deployed").cloned() {
        one.set_status("superseded", "");
        store.update(&one).await?;
    }
    let given = cli.flags.text("description");
    let usual = if is_upgrade { "Upgrade complete" } else { "Install complete" };
    release.set_status("deployed", if given.is_empty() { usual } else { given });
    store.update(&release).await?;
    prune(cli, &store, &release).await?;
    if is_upgrade && cli.flags.text("output") == "table" {
        cli.println(format_args!("Release {} has been upgraded. Happy Helming!", go_compat::quote(name)));
    }
    manage::show(cli, &release, spelling::is_debugging(&cli.process))
}

/// Creates the definitions in `crds` that do not exist, before templates can ask for them.
async fn define(owner: &Owner<'_>, chart: &Chart) -> Result<(), Failure> {
    let mut all = Vec::new();
    for (path, text) in chart.definitions() {
        for object in super::release::objects(&text) {
            match owner.post(&object).await {
                Err(failure) if failure.reason() == "AlreadyExists" => {}
                Err(failure) => return Err(failure.because(format!("failed to install CRD {path}: "))),
                Ok(()) => all.push(object),
            }
        }
    }
    if !all.is_empty() {
        owner.wait(&all).await?;
        owner.cli.discovery().await?.refresh().await?;
    }
    Ok(())
}

/// Carries out `--atomic` after a failure, and returns the error to report.
async fn undo(owner: &Owner<'_>, store: &Store, is_upgrade: bool, failure: Failure) -> Result<Failure, Failure> {
    let (name, original) = (owner.name, failure.text());
    let history = store.history(owner.namespace, name).await?;
    let good = history.iter().rev().find(|one| matches!(one.status(), "deployed" | "superseded"));
    let done = match good.filter(|_| is_upgrade) {
        Some(good) => {
            let words =
                format!("an error occurred while rolling back the release. original upgrade error: {original}: ");
            manage::roll_back(owner, store, &history, good).await.map_err(|why| why.because(words))?;
            "rolled back"
        }
        None if is_upgrade => {
            let words = "unable to find a previously successful release when attempting to rollback.";
            return Err(Failure::plain(format!("{words} original upgrade error: {original}")));
        }
        None => {
            manage::remove(owner, store, &history).await?;
            "uninstalled"
        }
    };
    Ok(failure.because(format!("release {name} failed, and has been {done} due to atomic being set: ")))
}

/// Runs the hooks and applies the objects of a revision. Without objects from `before`, none of its own exists yet.
pub async fn carry_out(
    owner: &Owner<'_>,
    release: &mut Release,
    before: Option<&[Value]>,
    verb: &str,
) -> Result<(), Failure> {
    let (flags, new) = (&owner.cli.flags, release.objects());
    let failed = |when: &str, failure: Failure| match verb {
        "install" => failure.because(format!("failed {when}-install: ")),
        "upgrade" => failure.because(format!("{when}-upgrade hooks failed: ")),
        _ => failure,
    };
    hooks::run(owner, release, &format!("pre-{verb}")).await.map_err(|failure| failed("pre", failure))?;
    match before {
        None => owner.create(&new.iter().map(|one| owner.marked(one)).collect::<Vec<_>>()).await?,
        Some(before) => owner.update(before, &new).await?,
    }
    if flags.bool("wait") || flags.bool("atomic") {
        owner.wait(&new).await?;
    }
    hooks::run(owner, release, &format!("post-{verb}")).await.map_err(|failure| failed("post", failure))
}

/// Deletes revisions beyond `--history-max`.
pub async fn prune(cli: &Cli, store: &Store, release: &Release) -> Result<(), Failure> {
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
    let chart = load(cli, &chart).await?;
    let set = values::given(cli).await?;
    let chart = chart.resolved(&set).map_err(Failure::plain)?;
    let namespace = cli.namespace()?;
    let place = if cli.flags.bool("validate") {
        place(cli, &name, &namespace, 1).await?
    } else {
        local(cli, &name, &namespace)
    };
    let values = checked_values(cli, &chart, &set)?;
    let hint = |failure: Failure| match spelling::is_debugging(&cli.process) {
        true => failure,
        false => Failure::plain(format!("{}\n\nUse --debug flag to render out invalid YAML", failure.text())),
    };
    check(&chart, &place).map_err(hint)?;
    let rendered = render(cli, &chart, &values, &place).await.map_err(hint)?;
    let (own, mut hooks): (Vec<Part>, Vec<Part>) = rendered.parts.into_iter().partition(|part| part.hook().is_none());
    if cli.flags.bool("validate") {
        let objects: Vec<Value> = own.iter().flat_map(|part| super::release::objects(&part.text)).collect();
        Owner { cli, name: &name, namespace: &namespace }.check(&objects).await?;
    }
    let is_test = |part: &Part| part.events().iter().any(|event| event.starts_with("test"));
    hooks.retain(|part| !(cli.flags.bool("no-hooks") || cli.flags.bool("skip-tests") && is_test(part)));
    let definitions = chart.definitions().into_iter().filter(|_| cli.flags.bool("include-crds"));
    let definitions = definitions.map(|(source, text)| Part { source, text, object: Value::Null });
    let parts: Vec<Part> = definitions.chain(own).chain(hooks).collect();
    let only = cli.flags.list("show-only");
    let mut all: Vec<&Part> = parts.iter().filter(|_| only.is_empty()).collect();
    for pattern in &only {
        let (fits, count) = (crate::functions::is_like(pattern), all.len());
        all.extend(parts.iter().filter(|part| part.source.split_once('/').is_some_and(|(_, path)| fits(path))));
        if all.len() == count {
            return Err(Failure::plain(format!("could not find template {pattern} in chart")));
        }
    }
    match cli.flags.text("output-dir") {
        "" => cli.print(manifest(all.into_iter())),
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
