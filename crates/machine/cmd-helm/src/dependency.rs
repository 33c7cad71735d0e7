//! `helm dependency` (`pkg/downloader/manager.go`, `pkg/action/dependency.go`).

use calendar::rfc3339;
use json::{Value, json};
use sha2::{Digest, Sha256};

use crate::chart::{Chart, directory, unpacked};
use crate::{Table, repository, values, version};
use kube_client::cli::Cli;
use kube_client::cmdline::{Command, Flag};
use kube_client::failure::Failure;

static FLAGS: [Flag; 2] = [
    Flag::switch("skip-refresh", "do not fetch the indexes of repositories first").inert(),
    Flag::switch("verify", "check the signatures of the charts").unsupported(),
];

pub static DEPENDENCY: Command = Command::group(
    "dependency",
    "",
    "manage a chart's dependencies",
    &[
        &Command::leaf(
            "build",
            "CHART",
            "rebuild the charts/ directory based on the Chart.lock file",
            &[&FLAGS],
            |cli| Box::pin(async move { fetch(&cli, folder(&cli), true).await }),
        ),
        &Command::leaf("list", "CHART", "list the dependencies for the given chart", &[], |cli| {
            Box::pin(async move { list(&cli) })
        })
        .aliases(&["ls"]),
        &Command::leaf("update", "CHART", "update charts/ based on the contents of Chart.yaml", &[&FLAGS], |cli| {
            Box::pin(async move { fetch(&cli, folder(&cli), false).await })
        })
        .aliases(&["up"]),
    ],
)
.aliases(&["dep", "dependencies"]);

fn folder(cli: &Cli) -> &str {
    cli.args().first().map_or(".", String::as_str)
}

fn list(cli: &Cli) -> Result<(), Failure> {
    let chart = directory(&cli.process, &cli.process.path(folder(cli))).and_then(Chart::of).map_err(Failure::plain)?;
    if chart.dependencies().is_empty() {
        cli.eprintln("WARNING: no dependencies at charts");
        return Ok(());
    }
    let mut table = Table::new(&["NAME", "VERSION", "REPOSITORY", "STATUS"], 80);
    for one in chart.dependencies() {
        let (name, range) = (one["name"].text(), one["version"].text());
        let status = match chart.charts.iter().find(|below| below.name() == name) {
            None => "missing",
            Some(below) if version::fits(below.text("version"), range) != Some(true) => "wrong version",
            Some(_) if chart.file(&format!("charts/{name}/Chart.yaml")).is_some() => "unpacked",
            Some(_) => "ok",
        };
        table.row(&[name, range, one["repository"].text(), status]);
    }
    cli.println(table.text());
    Ok(())
}

/// What tells whether `Chart.lock` belongs to `Chart.yaml` (`internal/resolver`, `HashReq`).
fn digest(wanted: &[Value], locked: &[Value]) -> String {
    let fields = ["name", "version", "repository", "condition", "tags", "enabled", "import-values", "alias"];
    let entry = |one: &Value| {
        let value = |field: &str| one.get(field).cloned().or((field == "repository").then(|| "".into()));
        Value::Object(fields.into_iter().filter_map(|field| Some((field, value(field)?))).collect())
    };
    let both: Value = [wanted, locked].into_iter().map(|all| all.iter().map(entry).collect::<Value>()).collect();
    format!("sha256:{}", base16ct::lower::encode_string(&Sha256::digest(go_compat::go_json::compact_kept(&both))))
}

/// Downloads the dependencies of a chart to its directory `charts`, in the versions of `Chart.lock` if it `is_locked`.
///
/// # Errors
/// Helm's message for a chart that does not exist.
pub async fn fetch(cli: &Cli, folder: &str, is_locked: bool) -> Result<(), Failure> {
    let at = cli.process.path(folder);
    let chart = directory(&cli.process, &at).and_then(Chart::of).map_err(Failure::plain)?;
    let wanted = chart.dependencies();
    let lock = chart.file("Chart.lock").and_then(|text| values::parse(&text).ok()).unwrap_or_default();
    let locked = lock["dependencies"].as_array().filter(|_| is_locked);
    if locked.is_some_and(|locked| digest(wanted, locked) != lock["digest"].text()) {
        let words = "the lock file (Chart.lock) is out of sync with the dependencies file (Chart.yaml).";
        return Err(Failure::plain(format!("{words} Please update the dependencies")));
    }
    if wanted.is_empty() {
        return Ok(());
    }
    cli.println(format_args!("Saving {} charts", wanted.len()));
    let (mut entries, mut archives) = (Vec::new(), Vec::new());
    for one in locked.map_or(wanted, Vec::as_slice) {
        let mut version = one["version"].text().to_owned();
        if let Some(below) = download(cli, &at, &chart, one).await? {
            below.text("version").clone_into(&mut version);
            archives.push((format!("charts/{}.tgz", below.title()), below.packed()));
        }
        entries.push(json!({"name": one["name"], "repository": one["repository"].text(), "version": version}));
    }
    cli.println("Deleting outdated charts");
    let is_local = |path: &str| {
        let local = wanted.iter().filter(|one| one["repository"].text().is_empty());
        local.map(|one| format!("charts/{}-", one["name"].text())).any(|start| path.starts_with(&start))
    };
    let is_archive = |path: &str| shell::path::parent(&format!("/{path}")) == "/charts" && path.ends_with(".tgz");
    for (path, _) in chart.files.iter().filter(|(path, _)| is_archive(path) && !is_local(path)) {
        let removed = cli.process.fs().remove_file(&format!("{at}/{path}"));
        removed.map_err(|why| Failure::plain(format!("remove {path}: {why}")))?;
    }
    archives.iter().try_for_each(|(path, content)| repository::write(cli, &format!("{at}/{path}"), content))?;
    let digest = digest(wanted, &entries);
    if digest == lock["digest"].text() {
        return Ok(());
    }
    let lock =
        json!({"dependencies": entries, "digest": digest, "generated": rfc3339::micros(cli.process.wall_clock())});
    repository::write(cli, &format!("{at}/Chart.lock"), yaml::write(&lock))
}

/// The chart of a dependency; `None` for one that has no repository and is in `charts` already.
async fn download(cli: &Cli, at: &str, parent: &Chart, one: &Value) -> Result<Option<Chart>, Failure> {
    let (name, from, range) = (one["name"].text(), one["repository"].text(), one["version"].text());
    if from.is_empty() {
        if !parent.charts.iter().any(|below| below.name() == name) {
            return Err(Failure::plain(format!("directory {at}/charts/{name} not found")));
        }
        cli.println(format_args!(
            "Dependency {name} did not declare a repository. Assuming it exists in the charts directory"
        ));
        return Ok(None);
    }
    let files = if let Some(path) = from.strip_prefix("file://") {
        directory(&cli.process, &shell::path::resolve(at, path)).map_err(Failure::plain)?
    } else {
        cli.println(format_args!("Downloading {name} from repo {from}"));
        let archive = match from.strip_prefix('@').or(from.strip_prefix("alias:")) {
            Some(alias) => repository::of(cli, "", &format!("{alias}/{name}"), range).await?,
            None if from.starts_with("oci://") => repository::of(cli, "", &format!("{from}/{name}"), range).await?,
            None => repository::of(cli, from, name, range).await?,
        };
        unpacked(&archive).ok_or_else(|| Failure::plain(format!("{name} is no chart")))?
    };
    let below = Chart::of(files).map_err(|why| Failure::plain(format!("{name}: {why}")))?;
    if version::fits(below.text("version"), range) == Some(false) {
        let [name, from, range] = [name, from, range].map(go_compat::quote);
        return Err(Failure::plain(format!(
            "can't get a valid version for 1 subchart(s): {name} (repository {from}, version {range}). Make sure a matching \
             chart version exists in the repo, or change the version constraint in Chart.yaml"
        )));
    }
    Ok(Some(below))
}
