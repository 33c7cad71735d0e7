//! Loads charts from directories, archives and repositories (`pkg/chart/loader`).

use json::{Value, json};
use shell::{Process, path};

use crate::functions::merged;
use crate::repository;
use cmd_kubectl::cli::Cli;
use cmd_kubectl::failure::Failure;

/// The maximum depth of nested charts.
const DEEPEST: usize = 8;

/// A chart.
#[derive(Clone, Debug, Default)]
pub struct Chart {
    /// The content of `Chart.yaml`.
    pub metadata: Value,
    pub values: Value,
    /// All files with their paths, including those of subcharts.
    pub files: Vec<(String, Vec<u8>)>,
    /// The subcharts.
    pub charts: Vec<Chart>,
}

impl Chart {
    /// Reads a chart from its files.
    ///
    /// # Errors
    /// Helm's message for missing or invalid files.
    pub fn of(files: Vec<(String, Vec<u8>)>) -> Result<Self, String> {
        Self::at_depth(files, 0)
    }

    fn at_depth(files: Vec<(String, Vec<u8>)>, depth: usize) -> Result<Self, String> {
        let text = |name: &str| {
            let file = files.iter().find(|(path, _)| path == name);
            file.map(|(_, content)| String::from_utf8_lossy(content).into_owned())
        };
        let parsed = |name: &str| -> Result<Value, String> {
            let documents = yaml::documents(&text(name).unwrap_or_default())
                .map_err(|why| format!("cannot load {name}: error converting YAML to JSON: {why}"))?;
            Ok(documents.into_iter().next().unwrap_or_else(|| json!({})))
        };
        if text("Chart.yaml").is_none() {
            return Err("Chart.yaml file is missing".to_owned());
        }
        let (metadata, values) = (parsed("Chart.yaml")?, parsed("values.yaml")?);
        for field in ["name", "version", "apiVersion"] {
            if metadata[field].as_str().is_none_or(str::is_empty) {
                return Err(format!("validation: chart.metadata.{field} is required"));
            }
        }
        let mut charts = Vec::new();
        for (path, content) in &files {
            let Some(rest) = path.strip_prefix("charts/").filter(|_| depth < DEEPEST) else { continue };
            let below = match rest.split_once('/') {
                Some((folder, "Chart.yaml")) => {
                    let prefix = format!("charts/{folder}/");
                    let own = files
                        .iter()
                        .filter_map(|(path, content)| Some((path.strip_prefix(&prefix)?.to_owned(), content.clone())));
                    own.collect()
                }
                None if rest.ends_with(".tgz") => {
                    unpacked(content).ok_or_else(|| format!("cannot read charts/{rest}"))?
                }
                _ => continue,
            };
            charts.push(Self::at_depth(below, depth + 1)?);
        }
        Ok(Self { metadata, values, files, charts })
    }

    pub fn text(&self, field: &str) -> &str {
        self.metadata[field].as_str().unwrap_or_default()
    }

    pub fn name(&self) -> &str {
        self.text("name")
    }

    /// `podinfo-6.9.0`
    pub fn title(&self) -> String {
        format!("{}-{}", self.name(), self.text("version"))
    }

    /// The content of a file as text.
    pub fn file(&self, name: &str) -> Option<String> {
        let file = self.files.iter().find(|(path, _)| path == name);
        file.map(|(_, content)| String::from_utf8_lossy(content).into_owned())
    }

    /// The chart's own files in a directory.
    pub fn below<'a>(&'a self, folder: &'a str) -> impl Iterator<Item = (&'a str, String)> {
        let all = self.files.iter().filter(move |(path, _)| path.starts_with(folder));
        all.map(|(path, content)| (path.as_str(), String::from_utf8_lossy(content).into_owned()))
    }

    /// The default values merged with `set`, including the values of subcharts under their names.
    pub fn values_with(&self, set: &Value) -> Value {
        let mut values = without_nulls(merged(&self.values, set));
        let global = values["global"].clone();
        let wanted: Vec<&Chart> = self.charts.iter().filter(|chart| self.wants(chart, &values)).collect();
        for chart in wanted {
            let own = if values[chart.name()].is_object() { values[chart.name()].clone() } else { json!({}) };
            let mut own = chart.values_with(&own);
            if global.is_object() {
                own["global"] = merged(&own["global"], &global);
            }
            values[chart.name()] = own;
        }
        values
    }

    /// Whether a subchart is enabled by its `condition`.
    pub fn wants(&self, chart: &Chart, values: &Value) -> bool {
        let all = self.metadata["dependencies"].as_array().into_iter().flatten();
        let condition = all.filter(|one| one["name"] == chart.name()).find_map(|one| one["condition"].as_str());
        condition.is_none_or(|condition| {
            let found = condition
                .split(',')
                .find_map(|path| path.trim().split('.').try_fold(values, |value, key| value.get(key))?.as_bool());
            found.unwrap_or(true)
        })
    }

    /// An archive with all files in a directory with the chart's name.
    pub fn packed(&self) -> Vec<u8> {
        packed(self.name(), &self.files)
    }
}

/// An archive in the format of chart repositories.
pub fn packed(name: &str, files: &[(String, Vec<u8>)]) -> Vec<u8> {
    let entry =
        |(path, content): &(String, Vec<u8>)| tar::Entry::new(format!("{name}/{path}"), tar::PLAIN, content.clone());
    shell::archive(&files.iter().map(entry).collect::<Vec<_>>())
}

/// The files of such an archive, without its top-level directory.
pub fn unpacked(archive: &[u8]) -> Option<Vec<(String, Vec<u8>)>> {
    let entries = tar::unpack(&shell::gunzip(archive)?)?;
    let files = entries.into_iter().filter(|entry| !entry.name.ends_with('/'));
    Some(files.filter_map(|entry| Some((entry.name.split_once('/')?.1.to_owned(), entry.content))).collect())
}

/// A value of null removes the default.
fn without_nulls(value: Value) -> Value {
    match value {
        Value::Object(fields) => {
            let kept = fields.into_iter().filter(|(_, value)| !value.is_null());
            Value::Object(kept.map(|(key, value)| (key, without_nulls(value))).collect())
        }
        other => other,
    }
}

/// All files in a directory with their relative paths, except those that `.helmignore` excludes.
pub fn directory(process: &Process, at: &str) -> Vec<(String, Vec<u8>)> {
    let ignored =
        process.fs().read(&path::join(at, ".helmignore")).map(|text| String::from_utf8_lossy(&text).into_owned());
    let ignored: Vec<String> =
        ignored.unwrap_or_default().lines().map(|line| line.trim().trim_end_matches('/').to_owned()).collect();
    let is_ignored = |name: &str| {
        ignored.iter().any(|pattern| match pattern.strip_prefix('*') {
            Some(ending) => !ending.is_empty() && name.ends_with(ending),
            None => pattern == name,
        })
    };
    let (mut files, mut folders) = (Vec::new(), vec![String::new()]);
    while let Some(folder) = folders.pop() {
        let Ok(entries) = process.fs().list(&path::resolve(at, &folder)) else { continue };
        for (name, _) in entries.into_iter().filter(|(name, _)| !is_ignored(name)) {
            let inner = if folder.is_empty() { name } else { format!("{folder}/{name}") };
            let full = path::resolve(at, &inner);
            if process.fs().is_dir(&full) {
                folders.push(inner);
            } else if let Ok(content) = process.fs().read(&full) {
                files.push((inner, content.to_vec()));
            }
        }
    }
    files.sort();
    files
}

/// Loads the chart of an argument: a directory, an archive, `REPOSITORY/CHART`, or a URL.
///
/// # Errors
/// Helm's message if it does not exist.
pub async fn load(cli: &Cli, name: &str) -> Result<Chart, Failure> {
    let at = cli.process.path(name);
    let files = if cli.process.fs().is_dir(&at) {
        directory(&cli.process, &at)
    } else if let Ok(archive) = cli.process.fs().read(&at) {
        let words = || {
            Failure::plain(format!(
                "file '{name}' does not appear to be a gzipped archive; got 'application/octet-stream'"
            ))
        };
        unpacked(&archive).ok_or_else(words)?
    } else {
        let archive = repository::fetch(cli, name).await?;
        unpacked(&archive).ok_or_else(|| Failure::plain(format!("{name} is no chart")))?
    };
    Chart::of(files).map_err(Failure::plain)
}
