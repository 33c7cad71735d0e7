//! Commands for charts: `show`, `lint`, `package`, `pull`, and for Helm itself.

use crate::chart::{Chart, directory, load};
use crate::install::{local, missing};
use crate::render::{Place, Rendered, checked_values, render};
use crate::{COMMIT, GO, VERSION, dependency, repository, scope, values};
use go_template::{MissingKey, Template};
use kube_client::cli::Cli;
use kube_client::cmdline::{Command, Flag};
use kube_client::failure::Failure;

static LINT_FLAGS: [Flag; 5] = [
    Flag::text("kube-version", "release that the cluster is said to have"),
    Flag::switch("skip-schema-validation", "do not check the values against the chart's schema"),
    Flag::switch("strict", "warnings are errors"),
    Flag::switch("quiet", "print only warnings and errors"),
    Flag::switch("with-subcharts", "check the charts below it too").unsupported(),
];
static PACKAGE_FLAGS: [Flag; 4] = [
    Flag::text("app-version", "version of the application instead of the chart's"),
    Flag::text("destination", "folder for the archive").default(".").short('d'),
    Flag::text("version", "version instead of the chart's"),
    Flag::switch("dependency-update", "fetch dependencies first").short('u'),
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
    |cli| Box::pin(async move { package(&cli).await }),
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
            match (cli.flags.bool("short"), cli.flags.text("template")) {
                (true, "") => cli.println(format_args!("{VERSION}+g{}", &COMMIT[..7])),
                (_, "") => cli.println(format_args!(
                    "version.BuildInfo{{Version:\"{VERSION}\", GitCommit:\"{COMMIT}\", GitTreeState:\"clean\", GoVersion:\"{GO}\"}}"
                )),
                (_, template) => {
                    let template = Template::parse("_", template, &[]).map_err(Failure::plain)?;
                    let text = template.execute(&scope::build_info(), MissingKey::Error);
                    cli.print(text.map_err(|failure| Failure::plain(failure.why))?);
                }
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
        } else if *file == "Chart.yaml" {
            cli.println(yaml::write(&chart.metadata));
        } else if let Some(text) = chart.file(file) {
            cli.println(text.trim_end_matches('\n'));
        }
    }
    Ok(())
}

/// The findings of `lint`, with whether each is an error.
async fn findings(cli: &Cli, at: &str, set: &json::Value) -> Vec<(&'static str, String)> {
    let files = directory(&cli.process, at);
    let mut found = Vec::new();
    let chart = match files.and_then(Chart::of) {
        Ok(chart) => chart,
        Err(why) => return vec![("ERROR", format!("Chart.yaml: {why}"))],
    };
    if chart.text("icon").is_empty() {
        found.push(("INFO", "Chart.yaml: icon is recommended".to_owned()));
    }
    if chart.file("values.yaml").is_none() {
        found.push(("INFO", "values.yaml: file does not exist".to_owned()));
    }
    if chart.below("templates/").next().is_none() {
        found.push(("WARNING", "templates/: directory not found".to_owned()));
    }
    if !missing(&chart).is_empty() {
        let names = missing(&chart).join(",");
        found.push(("WARNING", format!("{at}: chart directory is missing these dependencies: {names}")));
    }
    match tried(cli, chart, set).await {
        Err(why) => found.push(("ERROR", format!("templates/: {}", why.text()))),
        Ok(rendered) => {
            for part in rendered.parts {
                let path = part.source.split_once('/').map_or("", |(_, path)| path);
                if part.object.is_object() && part.name().is_empty() {
                    found.push((
                        "WARNING",
                        format!("{path}: object name does not conform to Kubernetes naming requirements: \"\""),
                    ));
                }
            }
        }
    }
    found
}

/// Renders a chart as `lint` does, for which no value is required.
async fn tried(cli: &Cli, chart: Chart, set: &json::Value) -> Result<Rendered, Failure> {
    let chart = chart.resolved(set).map_err(Failure::plain)?;
    let place = Place { is_lenient: true, ..local(cli, "test-release", "default") };
    render(cli, &chart, &checked_values(cli, &chart, set)?, &place).await
}

async fn lint(cli: &Cli) -> Result<(), Failure> {
    let here = [".".to_owned()];
    let paths = if cli.args().is_empty() { &here[..] } else { cli.args() };
    let set = values::given(cli).await?;
    let mut failed = 0;
    for path in paths {
        let found = findings(cli, &cli.process.path(path), &set).await;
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

async fn package(cli: &Cli) -> Result<(), Failure> {
    if cli.args().is_empty() {
        return Err(Failure::plain("need at least one argument, the path to the chart"));
    }
    for path in cli.args() {
        if cli.flags.bool("dependency-update") {
            dependency::fetch(cli, path, false).await?;
        }
        let mut files = directory(&cli.process, &cli.process.path(path)).map_err(Failure::plain)?;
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
        if !missing(&chart).is_empty() {
            let names = missing(&chart).join(", ");
            return Err(Failure::plain(format!("found in Chart.yaml, but missing in charts/ directory: {names}")));
        }
        let at =
            shell::path::resolve(&cli.process.path(cli.flags.text("destination")), &format!("{}.tgz", chart.title()));
        repository::write(cli, &at, chart.packed())?;
        cli.println(format_args!("Successfully packaged chart and saved it to: {at}"));
    }
    Ok(())
}
