//! Records which objects in the output may have a fault, so that a tip can give the cause. A healthy table records
//! nothing, and so does not load the code of tips.

use json::{Value, json};
use kube_client::facts::Shown;

use crate::cli::Cli;

/// The most objects in a fact.
const OBJECTS_MAX: usize = 64;
/// The values of the column Status that need no explanation.
const GOOD_STATES: [&str; 9] =
    ["Active", "Available", "Bound", "Complete", "Completed", "Healthy", "Ready", "Running", "Suspended"];

/// Records objects that are shown in full.
pub fn objects<'a>(cli: &Cli, objects: impl IntoIterator<Item = &'a Value>) {
    record(cli, objects.into_iter().take(OBJECTS_MAX).cloned().collect());
}

/// Records the objects that warnings are about, the latest first.
pub fn warnings(cli: &Cli, events: &[Value]) {
    let involved =
        |event: &Value| json!({"kind": event["involvedObject"]["kind"], "metadata": event["involvedObject"]});
    let warnings = events.iter().rev().filter(|event| event["type"] == "Warning");
    record(cli, warnings.take(OBJECTS_MAX).map(involved).collect());
}

/// Records the rows of a server's Table that do not look healthy.
pub fn rows(cli: &Cli, kind: &str, table: &Value) {
    let columns = table["columnDefinitions"].items();
    let suspect = |cells: &Value| {
        let metadata = &cells["object"]["metadata"];
        let row = Row { columns, cells: cells["cells"].items() };
        if kind != "Event" {
            return row.looks_unhealthy(kind).then(|| json!({"kind": kind, "metadata": metadata}));
        }

        let (kind, name) = row.text("Object").split_once('/').filter(|_| row.text("Type") == "Warning")?;
        Some(json!({"kind": kind, "metadata": {"namespace": metadata["namespace"], "name": name}}))
    };
    record(cli, table["rows"].items().iter().rev().filter_map(suspect).take(OBJECTS_MAX).collect());
}

fn record(cli: &Cli, objects: Vec<Value>) {
    if !objects.is_empty() {
        cli.process.record_fact(|| Shown { objects, at: cli.now() });
    }
}

struct Row<'a> {
    columns: &'a [Value],
    cells: &'a [Value],
}

impl Row<'_> {
    fn cell(&self, column: &str) -> Option<&Value> {
        self.cells.get(self.columns.iter().position(|known| known["name"].text().eq_ignore_ascii_case(column))?)
    }

    /// Empty if the table has no such column.
    fn text(&self, column: &str) -> &str {
        self.cell(column).map_or("", Value::text)
    }

    fn looks_unhealthy(&self, kind: &str) -> bool {
        let state = self.text("Status").trim_end_matches(",SchedulingDisabled");
        let is_short = |column| self.text(column).split_once('/').is_some_and(|(present, wanted)| present != wanted);
        let number = |column| self.cell(column).and_then(Value::as_i64);
        let is_unmet =
            |column| matches!(self.text(column), "False" | "Unknown") || self.text(column).starts_with("False ");

        match kind {
            // A container that ends and is restarted also shows as completed.
            "Pod" if state == "Completed" => self.text("Restarts").ends_with("ago)"),
            _ if state == "Suspended" => false,
            _ if !state.is_empty() && !GOOD_STATES.contains(&state) => true,
            "Pod" => is_short("Ready") || keeps_restarting(self.text("Restarts")),
            "Job" => is_short("Completions"),
            "Endpoints" | "EndpointSlice" => matches!(self.text("Endpoints"), "" | "<none>" | "<unset>"),
            "Service" => self.text("External-IP") == "<pending>",
            "Ingress" => self.text("Address").is_empty(),
            "HorizontalPodAutoscaler" => self.text("Targets").contains("<unknown>"),
            _ => {
                is_short("Ready")
                    || number("Ready").zip(number("Desired")).is_some_and(|(ready, desired)| ready < desired)
                    || ["Ready", "Available", "Accepted", "Programmed"].into_iter().any(is_unmet)
            }
        }
    }
}

/// Whether a cell such as `3 (12s ago)` shows several restarts, and one in the last two minutes.
fn keeps_restarting(restarts: &str) -> bool {
    restarts.ends_with("s ago)") && !restarts.contains('m') && !restarts.starts_with("1 ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_row_looks_unhealthy_by_its_cells() {
        let pod = ["Ready", "Status", "Restarts"];
        for (kind, columns, cells, expected) in [
            ("Pod", pod, json!(["1/1", "Running", "0"]), false),
            ("Pod", pod, json!(["0/1", "Completed", "0"]), false),
            ("Pod", pod, json!(["1/1", "Running", "4 (3m2s ago)"]), false),
            ("Pod", pod, json!(["1/1", "Running", "4 (12s ago)"]), true),
            ("Pod", pod, json!(["0/1", "Completed", "3 (25s ago)"]), true),
            ("Pod", pod, json!(["1/2", "Running", "0"]), true),
            ("Node", ["Name", "Status", "Age"], json!(["a", "Ready,SchedulingDisabled", "1d"]), false),
            ("Node", ["Name", "Status", "Age"], json!(["a", "NotReady,SchedulingDisabled", "1d"]), true),
            ("ReplicaSet", ["Desired", "Current", "Ready"], json!([0, 0, 0]), false),
            ("ReplicaSet", ["Desired", "Current", "Ready"], json!([2, 2, 1]), true),
            ("ConfigMap", ["Name", "Data", "Age"], json!(["a", 0, "1d"]), false),
        ] {
            let columns = columns.map(|name| json!({"name": name}));
            let row = Row { columns: &columns, cells: cells.items() };
            assert_eq!(row.looks_unhealthy(kind), expected, "{kind} {cells}");
        }
    }
}
