//! Converts the server's Tables to rows of text (`k8s.io/cli-runtime/pkg/printers/tableprinter.go`).

use json::Value;

use crate::builder::Wanted;
use crate::cli::Cli;
use crate::client::Resource;
use go_compat::go_json;

/// Requests a Table, or objects if the server does not support Tables.
pub const TABLE: &str = "application/json;as=Table;v=v1;g=meta.k8s.io,application/json;as=Table;v=v1beta1;g=meta.k8s.io,\
                         application/json";

/// The columns to show.
pub struct Layout {
    wide: bool,
    with_namespace: bool,
    /// The prefix of names, such as `pod`.
    kind: Option<String>,
    label_columns: Vec<String>,
    show_labels: bool,
    now: i64,
}

impl Layout {
    pub fn of(cli: &Cli, resource: &Resource, wanted: &Wanted, wide: bool, with_kind: bool) -> Self {
        Self {
            wide,
            with_namespace: wanted.all_namespaces && resource.namespaced,
            kind: with_kind.then(|| resource.titled()),
            label_columns: cli.flags.list("label-columns"),
            show_labels: cli.flags.bool("show-labels"),
            now: cli.now(),
        }
    }

    pub fn headers(&self, table: &Value) -> Vec<String> {
        let mut headers = Vec::new();
        if self.with_namespace {
            headers.push("NAMESPACE".to_owned());
        }
        match table["columnDefinitions"].as_array() {
            Some(columns) => {
                let shown = columns.iter().filter(|column| self.shows(column));
                headers.extend(shown.map(|column| column["name"].text().to_uppercase()));
            }
            None => headers.extend(["NAME".to_owned(), "AGE".to_owned()]),
        }
        let short = |label: &String| label.rsplit('/').next().unwrap_or_default().to_uppercase();
        headers.extend(self.label_columns.iter().map(short));
        if self.show_labels {
            headers.push("LABELS".to_owned());
        }
        headers
    }

    fn shows(&self, column: &Value) -> bool {
        self.wide || column["priority"].as_i64().unwrap_or(0) == 0
    }

    pub fn rows(&self, table: &Value) -> Vec<Vec<String>> {
        let Some(rows) = table["rows"].as_array() else {
            // For a server without Tables, only the columns of all objects.
            return crate::print::items(table).iter().map(|object| self.bare(object)).collect();
        };
        let columns = table["columnDefinitions"].items();
        rows.iter().map(|row| self.row(row, columns)).collect()
    }

    fn row(&self, row: &Value, columns: &[Value]) -> Vec<String> {
        let metadata = &row["object"]["metadata"];
        let mut cells = Vec::new();
        if self.with_namespace {
            cells.push(metadata["namespace"].text().to_owned());
        }
        let values = row["cells"].items().iter();
        for (i, (value, column)) in values.zip(columns).enumerate() {
            if !self.shows(column) {
                continue;
            }
            let text = cell(value);
            match &self.kind {
                Some(kind) if i == 0 => cells.push(format!("{kind}/{text}")),
                _ => cells.push(text),
            }
        }
        self.labels(metadata, &mut cells);
        cells
    }

    fn bare(&self, object: &Value) -> Vec<String> {
        let metadata = &object["metadata"];
        let text = |field: &str| metadata[field].text().to_owned();
        let mut cells = Vec::new();
        if self.with_namespace {
            cells.push(text("namespace"));
        }
        let name = text("name");
        cells.push(self.kind.as_ref().map_or(name.clone(), |kind| format!("{kind}/{name}")));
        cells.push(crate::age::since(metadata["creationTimestamp"].as_str(), self.now));
        self.labels(metadata, &mut cells);
        cells
    }

    fn labels(&self, metadata: &Value, cells: &mut Vec<String>) {
        let label = |key: &String| metadata["labels"][key].text().to_owned();
        cells.extend(self.label_columns.iter().map(label));
        if self.show_labels {
            let labels = metadata["labels"].as_object();
            let mut pairs: Vec<String> =
                labels.into_iter().flatten().map(|(key, value)| format!("{key}={}", value.text())).collect();
            pairs.sort_unstable();
            cells.push(if pairs.is_empty() { "<none>".to_owned() } else { pairs.join(",") });
        }
    }
}

/// The first line of a cell, with a hint if there are more.
fn cell(value: &Value) -> String {
    let text = match value {
        Value::String(text) => text.to_string(),
        Value::Null => String::new(),
        other => go_json::compact(other),
    };
    match text.find(['\n', '\r', '\u{c}']) {
        Some(at) => format!("{}...", &text[..at]),
        None => text,
    }
}
