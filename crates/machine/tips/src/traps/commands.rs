//! Commands of kubectl that do less, or something else, than they seem to.

use super::change::{Change, kind};
use super::cluster::Cluster;
use super::history;
use crate::declared::Call;
use crate::finding::{Finding, is_among, say};
use kube_client::facts::{Manifest, NothingFound};

const STATIC_PODS: &str = "/etc/kubernetes/manifests/";

pub fn explain(call: &Call<'_>, changes: &[Change]) -> Option<Finding> {
    if !call.has_succeeded() {
        return None;
    }

    match call.path[..] {
        ["apply" | "create"] => manifests(call, changes),
        ["create", ..] if !changes.is_empty() => quoted_values(call).or_else(|| file_of_variables(call)),
        ["rollout", "undo"] => repeated_undo(call),
        ["rollout", "restart"] => unapplied_file(call),
        ["set", "image"] => same_image(call, changes),
        ["exec"] => crate::etcd::pod::lost_result(call),
        ["get" | "describe"] => contradiction(call).or_else(|| unapplied_file(call)).or_else(|| only_rehearsed(call)),
        _ => None,
    }
}

fn manifests(call: &Call<'_>, changes: &[Change]) -> Option<Finding> {
    let all = call.run.facts::<Manifest>();
    let finding = all.iter().find_map(|manifest| {
        let path = manifest.path.as_deref().unwrap_or("-");
        if call.path(path).starts_with(STATIC_PODS) && changes.iter().any(|change| change.is_new) {
            let finding = say!(
                "The kubelet runs the files in `{STATIC_PODS}` by itself, so this created a second, ordinary pod. \
                 Delete that one: saving the file is enough."
            );
            return Some(finding.see("kubelet"));
        }

        let mut documents = manifest.text.split("\n---");
        documents.find(|document| document.lines().filter(|line| line.starts_with("kind:")).count() > 1)?;
        let finding = say!(
            "This manifest has several objects without a line `---` between them, so the fields of the last one have \
             replaced those of the others."
        );
        (!call.is_part_of_exercise(path)).then(|| finding.see("yaml"))
    });
    finding.or_else(|| skipped_directory(call))
}

fn skipped_directory(call: &Call<'_>) -> Option<Finding> {
    let directories = Some(call.flags.list("filename")).filter(|_| !call.flags.bool("recursive"))?;
    let has_manifests = |path: &String| call.list(path).iter().any(|name| crate::manifest::has_extension(name));

    let skipped = directories.iter().find_map(|directory| {
        let names = call.list(directory).into_iter().filter(|name| !name.starts_with('.'));
        names.map(|name| shell::path::join(directory.trim_end_matches('/'), &name)).find(has_manifests)
    })?;
    let finding = say!("`-f` does not look into subdirectories, so it has skipped `{skipped}`. `-R` includes them.");
    call.offer(finding.see("kubectl"), call.args.add(&["-R"]))
}

fn quoted_values(call: &Call<'_>) -> Option<Finding> {
    let files = Some(call.flags.list("from-env-file")).filter(|_| call.flags.changed("from-env-file"))?;
    let is_quoted =
        |value: &str| value.len() > 1 && ['"', '\''].iter().any(|it| value.starts_with(*it) && value.ends_with(*it));

    files.iter().filter(|file| !call.is_part_of_exercise(file)).find_map(|file| {
        let text = history::read(&call.run, file)?;
        let mut pairs = text.lines().filter(|line| !line.starts_with('#')).filter_map(|line| line.split_once('='));
        let (key, _) = pairs.find(|(_, value)| is_quoted(value))?;

        let finding = say!(
            "Unlike a shell, `--from-env-file` keeps quotes, so they are now a part of the value of `{key}`. Remove \
             them from `{file}`."
        );
        Some(finding.see("settings-and-secrets"))
    })
}

fn file_of_variables(call: &Call<'_>) -> Option<Finding> {
    let files = if call.flags.changed("from-file") { call.flags.list("from-file") } else { Vec::new() };
    let file = files.iter().find(|file| file.ends_with(".env") && !file.contains('='))?;

    let finding = say!(
        "`--from-file` makes one key, `{}`, with the whole file. `--from-env-file` makes a key for each of its lines.",
        shell::path::file_name(file)
    );
    Some(finding.see("settings-and-secrets"))
}

/// A selector that requires two values of one label.
fn contradiction(call: &Call<'_>) -> Option<Finding> {
    let selector = Some(call.flags.text("selector")).filter(|selector| !selector.contains(['!', '(']))?;
    let pairs: Vec<(&str, &str)> = selector.split(',').filter_map(|pair| pair.split_once('=')).collect();
    let [(key, first), .., (_, last)] = pairs[..] else { return None };
    if first == last || pairs.iter().any(|(other, _)| *other != key) {
        return None;
    }

    let values: Vec<&str> = pairs.iter().map(|(_, value)| value.trim_start_matches('=')).collect();
    let either = format!("{key} in ({})", values.join(","));
    let finding = say!("A comma in a selector means \"and\", and no label has two values. For \"or\", use `{either}`.");
    call.offer(finding.at(selector).see("labels-and-selectors"), call.with_flag("selector", &either))
}

fn repeated_undo(call: &Call<'_>) -> Option<Finding> {
    let is_write = |earlier: &history::Earlier| !super::change::of_run(call, &earlier.run).is_empty();
    let previous = history::runs(call).into_iter().find(is_write)?;

    let finding = say!(
        "An undo is a new revision itself, so this second one has brought back the version that you had just left. \
         To go further back, use `--to-revision`."
    );
    (previous.run.args == call.run.args && !call.flags.changed("to-revision")).then(|| finding.see("deployments"))
}

fn same_image(call: &Call<'_>, changes: &[Change]) -> Option<Finding> {
    let is_rehearsal = call.flags.changed("dry-run") || call.flags.changed("local");
    if is_rehearsal || changes.iter().any(|change| change.before.is_null() || change.alters("/spec")) {
        return None;
    }

    let finding = say!(
        "The image already had this name and tag, so nothing has changed, and no pod is replaced. Give each build a \
         tag of its own."
    );
    Some(finding.see("deployments"))
}

/// You look at the cluster, or restart its pods, right after changing a file that you have applied earlier.
fn unapplied_file(call: &Call<'_>) -> Option<Finding> {
    let earlier = history::runs(call);
    let written = earlier.first().filter(|latest| !latest.has(&["kubectl"]))?.written_files();

    let mut applied = earlier.iter().filter(|it| it.has(&["apply"]) || it.has(&["create"]));
    let (path, manifest) = applied.find_map(|earlier| {
        earlier.run.facts::<Manifest>().into_iter().find_map(|manifest| {
            let path = shell::path::resolve(&earlier.run.cwd, manifest.path.as_ref()?);
            written.contains(&path).then_some((path, manifest))
        })
    })?;

    let finding = say!(
        "You have changed `{}`, but the cluster does not watch your files. Apply it again.",
        shell::path::file_name(&path)
    );
    (history::read(&call.run, &path)? != manifest.text).then(|| finding.see("first-commands"))
}

/// You look for an object that a dry run has only printed.
pub fn only_rehearsed(call: &Call<'_>) -> Option<Finding> {
    let is_missing = crate::kubectl::status(call).is_some_and(|status| status["reason"] == "NotFound");
    if !is_missing && call.run.fact::<NothingFound>().is_none() {
        return None;
    }

    let earlier = history::runs(call).into_iter().next()?;
    let words = earlier.words();
    let is_dry = words.iter().any(|word| word.starts_with("--dry-run") && !word.ends_with("none"));
    let operands = call.operands();
    let is_same = match operands.get(1) {
        Some(name) => words.contains(name),
        None => earlier.text.contains('>') && words.iter().any(|word| is_among(word, "run deployment deploy")),
    };

    let file = earlier.text.rsplit_once('>').map_or("", |(_, file)| file.trim());
    let finding = match file {
        _ if file.contains("/manifests/") => return None,
        _ if file.starts_with("/etc/kubernetes/") || file.contains("/kubelet") => {
            say!("The kubelet only reads static pods from its `staticPodPath`, usually `/etc/kubernetes/manifests`.")
                .see("kubelet")
        }
        _ => say!("`--dry-run` only shows what a command would create. Apply its output, or run it without that flag.")
            .see("kubectl"),
    };
    (is_dry && is_same).then_some(finding)
}

pub fn of_look(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    if change.distance > 0 || cluster.verb() != "get" || change.is_deletion() || !cluster.looks_into(&change.namespace)
    {
        return None;
    }

    let is_all = cluster.operands() == ["all"];
    let is_left_out =
        |change: &Change| is_among(&change.resource, "configmaps secrets ingresses persistentvolumeclaims");
    if is_all && change.is_new && history::changes(cluster).iter().filter(|it| it.distance == 0).all(is_left_out) {
        let finding = say!(
            "`get all` only lists workloads and Services, so it leaves out your {}. Name its type, as in `get \
             all,{}`.",
            kind(&change.after),
            change.resource
        );
        return Some(finding.see("finding-things"));
    }

    let selector = Some(cluster.flags.text("selector")).filter(|_| cluster.run.fact::<NothingFound>().is_some());
    let key = selector.unwrap_or_default().split('=').next().filter(|key| !key.is_empty());
    let is_added = |map: &str, key: &str| change.before["metadata"][map][key] != change.after["metadata"][map][key];
    let shows_labels = cluster.flags.bool("show-labels") && change.alters("/metadata/labels");

    let finding = if key.is_some_and(|key| is_added("annotations", key)) {
        say!("You have set an annotation, and selectors only match labels. Use `kubectl label`.")
    } else if cluster.lists("pods")
        && !change.after["spec"]["template"].is_null()
        && !change.alters("/spec/template")
        && (shows_labels || key.is_some_and(|key| is_added("labels", key) && !change.is_new))
    {
        say!(
            "You have labeled the {} `{}` itself. Its pods get their labels from `spec.template.metadata.labels`.",
            kind(&change.after),
            change.name
        )
    } else {
        return None;
    };
    Some(finding.see("labels-and-selectors"))
}
