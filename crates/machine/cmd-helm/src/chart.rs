//! Loads charts from directories, archives and repositories (`pkg/chart/loader`).

use std::rc::Rc;

use json::{Value, json};
use shell::{FsError, Process, path};

use crate::functions::is_like;
use crate::{repository, values, version};
use kube_client::cli::Cli;
use kube_client::failure::Failure;

/// The maximum depth of nested charts.
const DEEPEST: usize = 8;
/// The largest file in the directory of a chart (`MaxDecompressedFileSize`).
const FILE_MAX: usize = 5 << 20;

/// A chart.
#[derive(Clone, Debug, Default)]
pub struct Chart {
    /// The content of `Chart.yaml`.
    pub metadata: Value,
    pub values: Value,
    /// All files with their paths, including those of subcharts.
    pub files: Rc<[(String, Vec<u8>)]>,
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
        let text = |name: &str| files.iter().find(|(path, _)| path == name).map(|(_, content)| yaml::text(content));
        let read = |name: &str| {
            let content = files.iter().find(|(path, _)| path == name).map_or(&[][..], |(_, content)| content);
            let text = kube_client::encoding::yaml_text(content);
            values::parse(&text.map_err(|why| format!("error converting YAML to JSON: {why}"))?)
        };
        let parsed = |name: &str| match read(name) {
            Ok(Value::Null) => Ok(json!({})),
            Ok(fields @ Value::Object(_)) => Ok(fields),
            Ok(other) => Err(format!(
                "cannot load {name}: error unmarshaling JSON: while decoding JSON: json: cannot unmarshal {} into Go value \
                 of type map[string]interface {{}}",
                crate::schema::type_name(&other)
            )),
            Err(why) => Err(format!("cannot load {name}: {why}")),
        };
        if text("Chart.yaml").is_none() {
            return Err("Chart.yaml file is missing".to_owned());
        }
        let (mut metadata, values) = (parsed("Chart.yaml")?, parsed("values.yaml")?);
        // Charts for Helm 2 list their dependencies in a file of their own.
        if let Some(all) = parsed("requirements.yaml")?.get("dependencies") {
            metadata["dependencies"] = all.clone();
        }
        let metadata = checked(metadata).map_err(|why| format!("validation: chart.metadata.{why}"))?;
        let mut charts = Vec::new();
        for (path, content) in &files {
            let Some(rest) =
                path.strip_prefix("charts/").filter(|rest| depth < DEEPEST && !rest.starts_with(['_', '.']))
            else {
                continue;
            };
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
        Ok(Self { metadata, values, files: files.into(), charts })
    }

    pub fn text(&self, field: &str) -> &str {
        self.metadata[field].text()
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

/// Turns numbers into the strings that the fields of `Chart.yaml` hold.
fn as_texts(value: &mut Value) {
    match value {
        Value::Number(_) => *value = values::with_whole_numbers(value).to_string().into(),
        Value::Array(items) => items.iter_mut().for_each(as_texts),
        Value::Object(fields) => fields.values_mut().for_each(as_texts),
        _ => {}
    }
}

/// The content of `Chart.yaml` if it is valid (`pkg/chart/metadata.go`).
fn checked(mut metadata: Value) -> Result<Value, String> {
    as_texts(&mut metadata);
    if !metadata["apiVersion"].is_string() {
        metadata["apiVersion"] = "v1".into();
    }
    let [name, version, kind] = ["name", "version", "type"].map(|field| metadata[field].text());
    for (field, text, is_valid) in
        [("name", name, !name.contains('/')), ("version", version, version::numbers(version).is_some())]
    {
        if text.is_empty() {
            return Err(format!("{field} is required"));
        }
        if !is_valid {
            return Err(format!("{field} {} is invalid", go_compat::quote(text)));
        }
    }
    if !matches!(kind, "" | "application" | "library") {
        return Err("type must be application or library".to_owned());
    }
    if metadata["dependencies"].as_array().is_some_and(|all| !all.iter().all(Value::is_object)) {
        return Err("dependencies must not contain empty or null nodes".to_owned());
    }
    Ok(metadata)
}

/// All files in a directory with their relative paths, except those that `.helmignore` excludes.
///
/// # Errors
/// Helm's message if a file is too large, or links form a loop.
pub fn directory(process: &Process, at: &str) -> Result<Vec<(String, Vec<u8>)>, String> {
    let ignored =
        process.fs().read(&path::join(at, ".helmignore")).map(|text| String::from_utf8_lossy(&text).into_owned());
    let ignored = ignored.unwrap_or_default() + "\ntemplates/.?*";
    let lines = ignored.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#'));
    let rules: Vec<_> = lines.map(|line| (line, is_like(line.trim_start_matches('!').trim_matches('/')))).collect();
    // A pattern with a slash is for the whole path, and one with `!` ignores all that it does not match (`pkg/ignore`).
    let is_ignored = |path: &str, is_folder: bool| {
        rules.iter().any(|(line, fits)| {
            let part = if line.trim_end_matches('/').contains('/') { path } else { path::file_name(path) };
            ((is_folder || !line.ends_with('/')) && fits(part)) != line.starts_with('!')
        })
    };
    let (mut files, mut folders) = (Vec::new(), vec![String::new()]);
    while let Some(folder) = folders.pop() {
        let Ok(entries) = process.fs().list(&path::resolve(at, &folder)) else { continue };
        for (name, _) in entries {
            let inner = if folder.is_empty() { name } else { format!("{folder}/{name}") };
            let full = path::resolve(at, &inner);
            let is_folder = process.fs().is_dir(&full);
            if is_ignored(&inner, is_folder) {
                continue;
            }
            if is_folder {
                folders.push(inner);
                continue;
            }
            match process.fs().read(&full) {
                Ok(content) if content.len() > FILE_MAX => {
                    let name = go_compat::quote(path::file_name(&full));
                    return Err(format!("chart file {name} is larger than the maximum file size {FILE_MAX}"));
                }
                Ok(content) => {
                    files.push((inner, content.strip_prefix("\u{feff}".as_bytes()).unwrap_or(&content).to_vec()))
                }
                // Helm follows links until the kernel refuses the path (`internal/sympath`).
                Err(FsError::Loop) => return Err(format!("open {full}: too many levels of symbolic links")),
                Err(_) => {}
            }
        }
    }
    files.sort();
    Ok(files)
}

/// Loads the chart of an argument: a directory, an archive, `REPOSITORY/CHART`, or a URL.
///
/// # Errors
/// Helm's message if it does not exist.
pub async fn load(cli: &Cli, name: &str) -> Result<Chart, Failure> {
    let at = cli.process.path(name);
    let files = if cli.process.fs().is_dir(&at) {
        directory(&cli.process, &at).map_err(Failure::plain)?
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
