//! Compares a picture with its file in `testdata`, so that a change shows in a diff.

use crate::element::Node;
use std::path::Path;

/// With `KUBARIUM_REWRITE=1`, it writes the file instead.
#[track_caller]
pub fn check<A>(name: &str, picture: &[Node<A>]) {
    let mut drawn = String::new();
    outline(picture, 0, &mut drawn);

    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("testdata/{name}.txt"));
    if std::env::var_os("KUBARIUM_REWRITE").is_some() {
        std::fs::write(&path, &drawn).expect("the folder exists");
    }
    let stored = std::fs::read_to_string(&path).unwrap_or_default();
    let difference = stored.lines().zip(drawn.lines()).find(|(old, new)| old != new);
    assert!(
        stored == drawn,
        "{name} has changed: {difference:#?}\nRun this test with KUBARIUM_REWRITE=1, and read the diff."
    );
}

/// A line for each element, with what you can see of it.
fn outline<A>(nodes: &[Node<A>], depth: usize, out: &mut String) {
    for node in nodes.iter().filter(|node| !matches!(node.tag, "desc" | "title")) {
        let mut line = format!("{}{}", "  ".repeat(depth), node.tag);
        for (name, value) in &node.attributes {
            if !name.starts_with("aria-") && !name.starts_with("data-") && !matches!(*name, "role" | "tabindex") {
                line += &format!(" {name}={value:?}");
            }
        }
        *out += format!("{line} {}", node.text).trim_end();
        out.push('\n');
        outline(&node.kids, depth + 1, out);
    }
}
