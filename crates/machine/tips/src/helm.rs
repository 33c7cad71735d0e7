//! Helm's releases, charts and repositories.

use crate::declared::Call;
use crate::finding::{Finding, closest, is_among, only, say};
use json::Value;

pub fn explain(call: &Call<'_>) -> Option<Finding> {
    if call.has_succeeded() && call.path == ["list"] && call.args.0.len() == 2 {
        let releases = list(call, &["list", "-A"])?;
        let here = crate::kubectl::namespace(call);
        let is_elsewhere =
            !releases.items().is_empty() && releases.items().iter().all(|release| release["namespace"] != here);
        return is_elsewhere.then(|| {
            call.offer(
                say!("This only looks in the namespace `{here}`. `-A` lists the releases of all namespaces."),
                call.args.add(&["-A"]),
            )
        })?;
    }
    if !call.has_failed() {
        return None;
    }
    if let Some(finding) = crate::kubectl::configuration(call).or_else(|| call.missing_file(&["values"])) {
        return Some(finding);
    }
    if let Some(value) = call.flags.list("set").iter().find(|value| !value.contains('=')) {
        return Some(say!("`--set` needs `KEY=VALUE`, with an equals sign and without spaces.").at(value));
    }

    let operands = call.operands();
    match (&call.path[..], &operands[..]) {
        (["install"], [chart]) if !call.flags.bool("generate-name") && (chart.contains('/') || call.exists(chart)) => {
            let name = shell::path::file_name(chart.trim_end_matches('/'));
            call.offer(
                say!("`helm install` needs a name for the release before the chart."),
                call.with_operands(&[name, chart]),
            )
        }
        (["install" | "upgrade"], [] | [_]) if !call.flags.bool("generate-name") => {
            Some(say!("`{}` needs two arguments: the name of the release, and then the chart.", call.title()))
        }
        (["install" | "upgrade" | "template"], [chart, name]) if chart.contains('/') && !name.contains('/') => call
            .offer(
                say!("The name of the release comes first, and then the chart."),
                call.with_operands(&[name, chart]),
            ),
        (["install" | "upgrade"], [_, _, pair]) if pair.contains('=') => {
            call.offer(say!("Each value needs `--set` before it.").at(pair), call.args.replace(pair, &["--set", pair]))
        }
        (["install" | "upgrade"], [name, source]) => chart(call, source).or_else(|| release(call, name)),
        (["template" | "pull"] | ["show", _], [.., source]) => chart(call, source),
        (["repo", "add"], [url, name]) if url.contains("://") => call
            .offer(say!("The name of the repository comes first, and then its URL."), call.with_operands(&[name, url])),
        (["repo", "add"], [] | [_]) => {
            Some(say!("`helm repo add` needs two arguments: a name of your choice, and the URL of the repository."))
        }
        (["search", "repo"] | ["repo", "update"], _) if names(call, &["repo", "list"]).is_empty() => {
            Some(say!("Helm starts without repositories. Add one with `helm repo add NAME URL`."))
        }
        (_, []) if call.usage.contains("RELEASE") => {
            Some(say!("`{}` needs the name of a release. `helm list -A` shows them.", call.title()))
        }
        (_, [name, ..]) if call.usage.contains("RELEASE") => release(call, name),
        _ => None,
    }
}

fn list(call: &Call<'_>, words: &[&str]) -> Option<Value> {
    call.query(&call.sibling(words, &["kubeconfig"]).add(&["-o", "json"]))
}

fn names(call: &Call<'_>, words: &[&str]) -> Vec<String> {
    list(call, words).iter().flat_map(Value::items).map(|item| item["name"].text().to_owned()).collect()
}

fn chart(call: &Call<'_>, source: &str) -> Option<Finding> {
    if call.exists(source)
        || source.contains("://")
        || call.flags.changed("repo")
        || call.search.evidence.reach != crate::Reach::Shell
    {
        return None;
    }
    if source.starts_with(['.', '/']) {
        return crate::files::missing(call, source.trim_start_matches("./"));
    }

    let charts = names(call, &["search", "repo"]);
    let instead = |chart: &str| call.args.replace_part(source, chart);
    if let Some(other) = closest(source, &charts).filter(|_| !charts.iter().any(|chart| chart == source)) {
        return call
            .offer_target(say!("There is no chart `{source}`, but there is `{other}`.").at(source), instead(other));
    }

    let Some((repository, _)) = source.split_once('/') else {
        let finding =
            say!("A chart is named `REPOSITORY/CHART`, or by the path of its directory. `{source}` is neither.")
                .at(source);
        return match only(charts.iter().filter(|chart| shell::path::file_name(chart) == source)) {
            Some(chart) => call.offer_target(finding, instead(chart)),
            None => Some(finding),
        };
    };
    let is_added = names(call, &["repo", "list"]).iter().any(|name| name == repository);
    (!is_added).then(|| {
        say!("Helm knows no repository called `{repository}`. Add it first, with `helm repo add {repository} URL`.")
            .at(repository)
    })
}

fn release(call: &Call<'_>, name: &str) -> Option<Finding> {
    let namespace = crate::kubectl::namespace(call);
    let releases = list(call, &["list", "-A"])?;
    let named = || releases.items().iter().filter(|release| release["name"] == name);
    let exists = named().any(|release| release["namespace"] == namespace);

    match (call.verb() == "install" || call.flags.bool("install"), exists) {
        (true, true) if call.verb() == "install" => Some(
            say!("A release called `{name}` exists already. Change it with `helm upgrade`, or choose another name.")
                .at(name),
        ),
        (true, false) if name.contains(|c: char| c.is_uppercase() || c == '_') => {
            Some(say!("The name of a release can only have lowercase letters, digits and hyphens.").at(name))
        }
        (true, false) if call.flags.changed("namespace") => call.confirm(
            say!("The namespace `{namespace}` does not exist. `--create-namespace` creates it."),
            call.args.add(&["--create-namespace"]),
        ),
        (true, _) | (_, true) => None,
        _ => match only(named()).map(|release| release["namespace"].text()) {
            Some(other) => call.offer_target(
                say!("The release `{name}` is in the namespace `{other}`, but this command looks in `{namespace}`."),
                call.with_flag("namespace", other),
            ),
            None if is_among(call.verb(), "upgrade") => Some(
                say!(
                    "There is no release `{name}` to upgrade. `helm list -A` shows the releases, and `--install` \
                     creates a missing one."
                )
                .at(name),
            ),
            None if call.has_removed(name) => None,
            None => {
                let names: Vec<&str> = releases.items().iter().map(|release| release["name"].text()).collect();
                Some(
                    say!(
                        "This needs the name of a release, and none is called `{name}`. The cluster has {}.",
                        crate::finding::listed(&names, "and")
                    )
                    .at(name),
                )
            }
        },
    }
}
