//! The colors of a lab's Markdown in its editor.

/// Each line of a text, after the classes that color it.
pub fn classified(text: &str) -> impl Iterator<Item = (&'static str, &str)> {
    let mut is_in_header = false;
    let mut is_in_fence = false;

    text.split('\n').enumerate().map(move |(index, line)| {
        let class = if (index == 0 || is_in_header) && line.trim_end() == "---" {
            is_in_header = index == 0;
            "edge"
        } else if is_in_header {
            "key"
        } else if line.trim_start().starts_with("```") {
            is_in_fence = !is_in_fence;
            "fenced edge"
        } else if is_in_fence {
            if line.starts_with('#') { "fenced key" } else { "fenced" }
        } else if line.starts_with('#') {
            "heading"
        } else {
            ""
        };
        (class, line)
    })
}

#[cfg(test)]
mod tests {
    #[test]
    fn each_line_has_the_class_of_its_place() {
        let lines = super::classified("---\na: b\n---\n## A\n```\n# goal\n```\n---");
        let classes: Vec<&str> = lines.map(|(class, _)| class).collect();
        assert_eq!(classes, ["edge", "key", "edge", "heading", "fenced edge", "fenced key", "fenced edge", ""]);
    }
}
