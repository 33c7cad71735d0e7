//! The files that belong to a chart, a kustomization or an image.

use crate::git::matcher;
use crate::tree::Tree;
use json::Value;
use std::collections::BTreeSet;
use tutorial::notes::{folder_of, is_among, resolve};

/// What Helm's loader gives a meaning at the top of a chart. Only a template that uses `.Files` gets anything else.
const CHART_PARTS: &str =
    "Chart.lock Chart.yaml charts crds requirements.yaml templates values.schema.json values.yaml";
const KUSTOMIZATIONS: [&str; 3] = ["kustomization.yaml", "kustomization.yml", "Kustomization"];
/// The keys of a kustomization whose values are paths, at any depth.
const PATH_KEYS: &str = "additionalValuesFiles bases components configurations crds env envs files generators path \
    patches patchesStrategicMerge resources transformers validators valuesFile";

pub(super) fn is_chart(tree: &Tree, folder: &str) -> bool {
    tree.exists(&format!("{folder}/Chart.yaml"))
}

/// The files of the chart in a folder; `None` if it is not one.
pub(super) fn chart(tree: &Tree, folder: &str) -> Option<Vec<String>> {
    if !is_chart(tree, folder) {
        return None;
    }
    let rules = tree.rules(&format!("{folder}/.helmignore"));
    let rules = matcher(rules.lines().map(str::to_owned));
    let inside = |path: &str| path[folder.len() + 1..].to_owned();

    let mut files = tree.files_below(folder);
    files.retain(|path| !rules.matched_path_or_any_parents(inside(path), false).is_ignore());
    let is_part = |path: &String| is_among(inside(path).split('/').next().unwrap_or_default(), CHART_PARTS);
    let reads_files = |path: &String| tree.text(path).is_some_and(|text| text.contains(".Files"));
    if !files.iter().filter(|path| is_part(path)).any(reads_files) {
        files.retain(is_part);
    }
    Some(files)
}

/// The files that the kustomization in a folder reads, also through its bases; `None` if the folder has none.
pub(super) fn kustomization(tree: &Tree, folder: &str) -> Option<BTreeSet<String>> {
    let file_in = |folder: &str| first_in(tree, folder, &KUSTOMIZATIONS);
    let mut waiting = vec![file_in(folder)?];
    let mut followed = BTreeSet::new();
    let mut files = BTreeSet::new();

    while let Some(file) = waiting.pop() {
        if !followed.insert(file.clone()) {
            continue;
        }
        // Kustomize stops at a mistake, and its message is what the learner should see.
        let (documents, _) = yaml::stream(&tree.text(&file).unwrap_or_default());
        let mut paths = Vec::new();
        documents.iter().for_each(|document| add_paths(document, false, &mut paths));

        for path in paths.into_iter().filter_map(|path| resolve(&file, path).ok()) {
            if tree.is_folder(&path) {
                waiting.extend(file_in(&path));
            } else if tree.exists(&path) {
                files.insert(path);
            }
        }
    }
    files.extend(followed);
    Some(files)
}

fn add_paths<'a>(value: &'a Value, is_path: bool, paths: &mut Vec<&'a str>) {
    if let Some(fields) = value.as_object() {
        for (key, field) in fields.iter() {
            add_paths(field, is_among(key, PATH_KEYS), paths);
        }
    } else if let Some(text) = value.as_str().filter(|_| is_path) {
        // A generator's file can have a key before it.
        paths.push(text.split_once('=').map_or(text, |(_, path)| path));
    } else {
        value.items().iter().for_each(|item| add_paths(item, is_path, paths));
    }
}

pub(super) fn dockerfile_in(tree: &Tree, context: &str) -> Option<String> {
    first_in(tree, context, &["Dockerfile", "Containerfile"])
}

fn first_in(tree: &Tree, folder: &str, names: &[&str]) -> Option<String> {
    names.iter().map(|name| format!("{folder}/{name}")).find(|path| tree.exists(path))
}

/// What a Dockerfile copies from its context.
#[derive(Default)]
pub(super) struct Sources {
    /// The files that it names one by one.
    pub files: Vec<String>,
    /// The folders that it copies whole, or from which a pattern chooses.
    pub folders: Vec<String>,
}

pub(super) fn build_sources(tree: &Tree, context: &str, dockerfile: &str) -> Sources {
    // Unlike git's, these patterns all count from the top.
    let anchored = |line: &str| match line.strip_prefix('!') {
        Some(pattern) => format!("!/{}", pattern.trim_start_matches('/')),
        None => format!("/{}", line.trim_start_matches('/')),
    };
    let rules = tree.rules(&format!("{context}/.dockerignore"));
    let rules = matcher(rules.lines().filter(|line| !line.trim().is_empty()).map(anchored));

    let mut sources = Sources::default();
    let text = tree.text(dockerfile).unwrap_or_default().replace("\\\n", " ");
    for source in text.lines().flat_map(copied_by) {
        let Ok(inside) = resolve("", source.trim_start_matches('/')) else { continue };
        let path = format!("{context}/{inside}").trim_end_matches('/').to_owned();
        if tree.is_folder(&path) {
            sources.folders.push(path);
        } else if !tree.exists(&path) {
            sources.folders.extend(tree.matching(&path).iter().map(|file| folder_of(file).to_owned()));
        } else if !rules.matched_path_or_any_parents(&inside, false).is_ignore() {
            sources.files.push(path);
        }
    }
    sources.folders.sort();
    sources.folders.dedup();
    sources
}

/// The sources of an instruction, unless they are in another stage or image.
fn copied_by(instruction: &str) -> Vec<&str> {
    let mut words = instruction.split_whitespace();
    let is_copy = words.next().is_some_and(|verb| is_among(&verb.to_ascii_uppercase(), "ADD COPY"));
    if !is_copy || instruction.contains("--from=") {
        return Vec::new();
    }

    let mut paths: Vec<&str> = match instruction.split_once("[\"") {
        Some((_, list)) => list.split('"').step_by(2).collect(),
        None => words.filter(|word| !word.starts_with("--")).collect(),
    };
    paths.pop();
    paths
}
