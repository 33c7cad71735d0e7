//! Commands for charts: `show`, `lint`, `package`, `pull`, `dependency`, and for Helm itself.

use crate::chart::{Chart, directory, load};
use crate::install::local;
use crate::render::render;
use crate::{Table, VERSION, repository, values};
use cmd_kubectl::cli::Cli;
use cmd_kubectl::cmdline::{Command, Flag};
use cmd_kubectl::failure::Failure;

static LINT_FLAGS: [Flag; 3] = [
    Flag::switch("strict", "warnings are errors"),
    Flag::switch("quiet", "print only warnings and errors"),
    Flag::switch("with-subcharts", "check the charts below it too").unsupported(),
];
static PACKAGE_FLAGS: [Flag; 4] = [
    Flag::text("app-version", "version of the application instead of the chart's"),
    Flag::text("destination", "folder for the archive").default(".").short('d'),
    Flag::text("version", "version instead of the chart's"),
    Flag::switch("dependency-update", "fetch dependencies first").unsupported().short('u'),
];
static PULL_FLAGS: [Flag; 3] = [
    Flag::text("destination", "folder for the chart").default(".").short('d'),
    Flag::switch("untar", "unpack the chart"),
    Flag::text("untardir", "folder to unpack it in").default("."),
];
static VERSION_FLAGS: [Flag; 2] =
    [Flag::switch("short", "the version alone"), Flag::text("template", "template for the output")];

pub static PULL: Command = Command::leaf(
    "pull",
    "[chart URL | repo/chartname] [...]",
    "download a chart from a repository and (optionally) unpack it in local directory",
    &[&PULL_FLAGS, &repository::FROM],
    |cli| Box::pin(async move { repository::pull(&cli).await }),
)
.aliases(&["fetch"]);
pub static LINT: Command =
    Command::leaf("lint", "PATH", "examine a chart for possible issues", &[&LINT_FLAGS, &values::FLAGS], |cli| {
        Box::pin(async move { lint(&cli).await })
    });
pub static PACKAGE: Command = Command::leaf(
    "package",
    "[CHART_PATH] [...]",
    "package a chart directory into a chart archive",
    &[&PACKAGE_FLAGS],
    |cli| Box::pin(async move { package(&cli) }),
);
pub static SHOW: Command = Command::group(
    "show",
    "",
    "show information of a chart",
    &[
        &Command::leaf("all", "[CHART]", "show all information of the chart", &[&repository::FROM], |cli| {
            Box::pin(async move { show(&cli, &["Chart.yaml", "values.yaml", "README.md"]).await })
        }),
        &Command::leaf("chart", "[CHART]", "show the chart's definition", &[&repository::FROM], |cli| {
            Box::pin(async move { show(&cli, &["Chart.yaml"]).await })
        }),
        &Command::leaf("crds", "[CHART]", "show the chart's CRDs", &[&repository::FROM], |cli| {
            Box::pin(async move { show(&cli, &["crds/"]).await })
        }),
        &Command::leaf("readme", "[CHART]", "show the chart's README", &[&repository::FROM], |cli| {
            Box::pin(async move { show(&cli, &["README.md"]).await })
        }),
        &Command::leaf("values", "[CHART]", "show the chart's values", &[&repository::FROM], |cli| {
            Box::pin(async move { show(&cli, &["values.yaml"]).await })
        }),
    ],
)
.aliases(&["inspect"]);
pub static DEPENDENCY: Command = Command::group(
    "dependency",
    "",
    "manage a chart's dependencies",
    &[
        &Command::leaf("build", "CHART", "rebuild the charts/ directory based on the Chart.lock file", &[], |cli| {
            Box::pin(async move { fetch(&cli).await })
        }),
        &Command::leaf("list", "CHART", "list the dependencies for the given chart", &[], |cli| {
            Box::pin(async move { dependencies(&cli) })
        })
        .aliases(&["ls"]),
        &Command::leaf("update", "CHART", "update charts/ based on the contents of Chart.yaml", &[], |cli| {
            Box::pin(async move { fetch(&cli).await })
        })
        .aliases(&["up"]),
    ],
)
.aliases(&["dep", "dependencies"]);
pub static ENV: Command = Command::leaf("env", "", "helm client environment information", &[], |cli| {
    Box::pin(async move {
        let home = cli.process.var("HOME").unwrap_or("/root");
        for (name, value) in [
            ("HELM_CACHE_HOME", format!("{home}/.cache/helm")),
            ("HELM_CONFIG_HOME", format!("{home}/.config/helm")),
            ("HELM_DATA_HOME", format!("{home}/.local/share/helm")),
            ("HELM_NAMESPACE", cli.namespace()?),
            ("HELM_REPOSITORY_CACHE", format!("{home}/.cache/helm/repository")),
            ("HELM_REPOSITORY_CONFIG", format!("{home}/.config/helm/repositories.yaml")),
        ] {
            cli.println(format_args!("{name}=\"{value}\""));
        }
        Ok(())
    })
});
pub static VERSION_COMMAND: Command = Command::leaf(
    "version",
    "",
    "print the client version information",
    &[&VERSION_FLAGS],
    |cli| {
        Box::pin(async move {
            let commit = "7cfb6e486dac026202556836bb910c37d847793e";
            match (cli.flags.bool("short"), cli.flags.text("template")) {
                (true, _) => cli.println(format_args!("{VERSION}+g{}", &commit[..7])),
                (_, "") => cli.println(format_args!(
                    "version.BuildInfo{{Version:\"{VERSION}\", GitCommit:\"{commit}\", GitTreeState:\"clean\", GoVersion:\"go1.24.11\"}}"
                )),
                (_, template) => cli.print(template.replace("{{.Version}}", VERSION).replace("{{ .Version }}", VERSION)),
            }
            Ok(())
        })
    },
);

async fn show(cli: &Cli, files: &[&str]) -> Result<(), Failure> {
    let [name] = cli.args() else {
        let command = format!("helm show {}", cli.command.name);
        return Err(super::arguments(&command, "1 argument", cli, &format!("{command} [CHART] [flags]")));
    };
    let chart = load(cli, name).await?;
    for (at, file) in files.iter().enumerate() {
        if at > 0 {
            cli.println("---");
        }
        if file.ends_with('/') {
            chart.below(file).for_each(|(_, text)| cli.println(text.trim_end_matches('\n')));
        } else if let Some(text) = chart.file(file) {
            cli.println(text.trim_end_matches('\n'));
        }
    }
    Ok(())
}

/// The findings of `lint`, with whether each is an error.
fn findings(cli: &Cli, at: &str, set: &json::Value) -> Vec<(&'static str, String)> {
    let files = directory(&cli.process, at);
    let mut found = Vec::new();
    let chart = match Chart::of(files) {
        Ok(chart) => chart,
        Err(why) => return vec![("ERROR", format!("Chart.yaml: {why}"))],
    };
    if chart.text("icon").is_empty() {
        found.push(("INFO", "Chart.yaml: icon is recommended".to_owned()));
    }
    if super::version::numbers(chart.text("version")).is_none() {
        found.push(("ERROR", format!("Chart.yaml: version '{}' is not a valid SemVer", chart.text("version"))));
    }
    if chart.file("values.yaml").is_none() {
        found.push(("INFO", "values.yaml: file does not exist".to_owned()));
    }
    if chart.below("templates/").next().is_none() {
        found.push(("WARNING", "templates/: directory not found".to_owned()));
    }
    let mut place = local(cli, "test-release", "default");
    place.is_lenient = true;
    match render(&chart, set, &place) {
        Err(why) => found.push(("ERROR", format!("templates/: {why}"))),
        Ok(rendered) => {
            for part in rendered.parts {
                let path = part.source.split_once('/').map_or("", |(_, path)| path);
                if part.name().is_empty() {
                    found.push((
                        "ERROR",
                        format!("{path}: object name does not conform to Kubernetes naming requirements: \"\""),
                    ));
                }
            }
        }
    }
    found
}

async fn lint(cli: &Cli) -> Result<(), Failure> {
    let here = [".".to_owned()];
    let paths = if cli.args().is_empty() { &here[..] } else { cli.args() };
    let set = values::given(cli).await?;
    let mut failed = 0;
    for path in paths {
        let found = findings(cli, &cli.process.path(path), &set);
        let is_bad = |(level, _): &(&str, String)| *level == "ERROR" || *level == "WARNING" && cli.flags.bool("strict");
        let fails = found.iter().any(is_bad);
        failed += usize::from(fails);
        if cli.flags.bool("quiet") && !found.iter().any(|(level, _)| *level != "INFO") {
            continue;
        }
        cli.println(format_args!("==> Linting {path}"));
        if found.iter().any(|(_, words)| words.contains("Chart.yaml file is missing")) {
            cli.println("Error unable to check Chart.yaml file in chart: stat Chart.yaml: no such file or directory");
        }
        for (level, words) in &found {
            cli.println(format_args!("[{level}] {words}"));
        }
        cli.println("");
    }
    let summary = format!("{} chart(s) linted, {failed} chart(s) failed", paths.len());
    if failed > 0 {
        return Err(Failure::plain(summary));
    }
    if !cli.flags.bool("quiet") {
        cli.println(summary);
    }
    Ok(())
}

fn package(cli: &Cli) -> Result<(), Failure> {
    if cli.args().is_empty() {
        return Err(Failure::plain("need at least one argument, the path to the chart"));
    }
    for path in cli.args() {
        let mut files = directory(&cli.process, &cli.process.path(path));
        for (flag, field) in [("version", "version"), ("app-version", "appVersion")] {
            let given = cli.flags.text(flag);
            if given.is_empty() {
                continue;
            }
            if let Some((_, content)) = files.iter_mut().find(|(name, _)| name == "Chart.yaml") {
                let text = String::from_utf8_lossy(content).into_owned();
                let kept = text.lines().filter(|line| !line.starts_with(&format!("{field}:")));
                let lines: Vec<&str> = kept.collect();
                *content = format!("{}\n{field}: {}\n", lines.join("\n"), go_compat::quote(given)).into_bytes();
            }
        }
        let chart = Chart::of(files).map_err(Failure::plain)?;
        let at =
            shell::path::resolve(&cli.process.path(cli.flags.text("destination")), &format!("{}.tgz", chart.title()));
        cli.process.fs().write(&at, chart.packed()).map_err(|why| Failure::plain(format!("open {at}: {why}")))?;
        cli.println(format_args!("Successfully packaged chart and saved it to: {at}"));
    }
    Ok(())
}

fn chart_here(cli: &Cli) -> Result<(String, Chart), Failure> {
    let at = cli.process.path(cli.args().first().map_or(".", String::as_str));
    let chart = Chart::of(directory(&cli.process, &at)).map_err(Failure::plain)?;
    Ok((at, chart))
}

fn dependencies(cli: &Cli) -> Result<(), Failure> {
    let (_, chart) = chart_here(cli)?;
    let all = chart.metadata["dependencies"].as_array().cloned().unwrap_or_default();
    if all.is_empty() {
        cli.eprintln("WARNING: no dependencies at charts");
        return Ok(());
    }
    let mut table = Table::new(&["NAME", "VERSION", "REPOSITORY", "STATUS"], 80);
    for one in &all {
        let text = |field: &str| one[field].as_str().unwrap_or_default();
        let is_there = chart.charts.iter().any(|below| below.name() == text("name"));
        table.row(&[text("name"), text("version"), text("repository"), if is_there { "ok" } else { "missing" }]);
    }
    cli.println(table.text());
    Ok(())
}

/// Downloads the dependencies of a chart to its directory `charts`.
async fn fetch(cli: &Cli) -> Result<(), Failure> {
    let (at, chart) = chart_here(cli)?;
    let all = chart.metadata["dependencies"].as_array().cloned().unwrap_or_default();
    if all.is_empty() {
        return Ok(());
    }
    cli.println(format_args!("Saving {} charts", all.len()));
    for one in &all {
        let text = |field: &str| one[field].as_str().unwrap_or_default();
        let (name, from) = (text("name"), text("repository"));
        let files = match from.strip_prefix("file://") {
            Some(path) => directory(&cli.process, &shell::path::resolve(&at, path)),
            None => {
                cli.println(format_args!("Downloading {name} from repo {from}"));
                let archive = repository::of(cli, from, name, text("version")).await?;
                super::chart::unpacked(&archive).ok_or_else(|| Failure::plain(format!("{name} is no chart")))?
            }
        };
        let below = Chart::of(files).map_err(|why| Failure::plain(format!("{name}: {why}")))?;
        let path = format!("{at}/charts/{}.tgz", below.title());
        let files = cli.process.fs();
        let written = files.mkdir_all(&format!("{at}/charts")).and_then(|()| files.write(&path, below.packed()));
        written.map_err(|why| Failure::plain(format!("open {path}: {why}")))?;
    }
    cli.println("Deleting outdated charts");
    Ok(())
}
