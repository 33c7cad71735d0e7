//! The text format of PostgreSQL's `COPY`, in which `pg_dump` writes rows and `psql` reads them.

use super::data::Table;

/// The start of an `INSERT` that stands for a `COPY`.
pub(super) const COPIED: &str = "/* COPY */ INSERT INTO";
const SOURCE: &str = " FROM stdin;";
const END: &str = "\\.";
const NULL: &str = "\\N";
/// The size in bytes at which a statement is sent, although more rows follow.
const BATCH: usize = 1 << 20;

/// The statement with the rows of a table.
pub(super) fn write(name: &str, table: &Table) -> String {
    let escape = |text: &String| text.replace('\\', "\\\\").replace('\n', "\\n").replace('\t', "\\t");
    let line = |row: &Vec<Option<String>>| {
        row.iter().map(|cell| cell.as_ref().map_or(NULL.to_owned(), escape)).collect::<Vec<_>>().join("\t") + "\n"
    };
    let columns: Vec<&str> = table.columns.iter().map(|column| column.name.as_str()).collect();
    let rows: String = table.rows.iter().map(line).collect();
    format!("COPY public.{name} ({}){SOURCE}\n{rows}{END}\n", columns.join(", "))
}

/// Rewrites each `COPY … FROM stdin` in a script as an `INSERT`.
#[derive(Default)]
pub(crate) struct CopyIn {
    /// The table with its columns, while its rows are read.
    target: Option<String>,
    values: String,
}

impl CopyIn {
    /// The text to run for the next line.
    pub(crate) fn read(&mut self, line: &str) -> String {
        let text = line.trim_end_matches(['\n', '\r']);
        let Some(target) = &self.target else {
            let lower = text.to_ascii_lowercase();
            let found = lower.strip_prefix("copy ").and_then(|rest| rest.strip_suffix(&SOURCE.to_ascii_lowercase()));
            self.target = found.map(|target| text["copy ".len()..][..target.len()].to_owned());
            return if found.is_some() { String::new() } else { line.to_owned() };
        };
        if text != END {
            // The engine reads the same escapes.
            let value = |cell: &str| if cell == NULL { "NULL".to_owned() } else { super::dialect::quoted(cell, '\'') };
            self.values += &format!(", ({})", text.split('\t').map(value).collect::<Vec<_>>().join(", "));
            if self.values.len() < BATCH {
                return String::new();
            }
        }
        let statement = self.values.strip_prefix(',').map(|values| format!("{COPIED} {target} VALUES{values};\n"));
        self.values.clear();
        self.target.take_if(|_| text == END);
        statement.unwrap_or_default()
    }
}
