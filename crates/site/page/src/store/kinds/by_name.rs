//! A setting that has a value for each exercise: a line `NAME VALUE` for each, the latest first.

/// There is no end to the incidents, so the oldest lines go.
const LINES_MAX: usize = 200;

fn value_in<'a>(line: &'a str, name: &str) -> Option<&'a str> {
    line.strip_prefix(name)?.strip_prefix(' ')
}

/// The value for a name; empty if it has none.
pub fn get<'a>(record: &'a str, name: &str) -> &'a str {
    record.lines().find_map(|line| value_in(line, name)).unwrap_or_default()
}

/// The record with another value for a name. An empty value needs no line.
pub fn with(record: &str, name: &str, value: &str) -> String {
    let mut changed = if value.is_empty() { String::new() } else { format!("{name} {value}\n") };
    for line in record.lines().filter(|line| value_in(line, name).is_none()).take(LINES_MAX - 1) {
        changed.extend([line, "\n"]);
    }
    changed
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_changes_only_its_own_line() {
        let record = with("restore-cluster 0 2\nrestore 0 1\n", "restore", "0 3");
        assert_eq!(["restore", "restore-cluster", "rest"].map(|name| get(&record, name)), ["0 3", "0 2", ""]);
        assert_eq!(with(&record, "restore", ""), "restore-cluster 0 2\n");
        assert_eq!(with(&"a 1\n".repeat(500), "b", "1").lines().count(), LINES_MAX);
    }
}
