//! The example files of the Kubernetes documentation, by their paths below `https://k8s.io/examples/`. They are
//! shortened adaptations of the originals (The Kubernetes Authors, CC BY 4.0; see `NOTICE`).
//!
//! A file begins with `==> PATH`. If it is similar to another one, it is written as `==> PATH = OTHER`, followed by
//! replacements in the form `old -> new`.

const FILES: [&str; 9] = [
    include_str!("examples-apps.txt"),
    include_str!("examples-pods.txt"),
    include_str!("examples-cluster.txt"),
    include_str!("examples-resources.txt"),
    include_str!("examples-values.txt"),
    include_str!("examples-jobs.txt"),
    include_str!("examples-network.txt"),
    include_str!("examples-tutorials.txt"),
    include_str!("examples-admin.txt"),
];

/// The first line of each file, and the text below it.
fn sections() -> impl Iterator<Item = (&'static str, &'static str)> {
    let all = FILES.into_iter().flat_map(|text| text.strip_prefix("==> ").unwrap_or(text).split("\n==> "));
    all.filter_map(|section| section.split_once('\n'))
}

/// The text of an example.
pub(super) fn find(path: &str) -> Option<String> {
    for (head, body) in sections() {
        let (name, other) = head.split_once(" = ").map_or((head, None), |(name, other)| (name, Some(other)));
        if name != path {
            continue;
        }
        let Some(other) = other else { return Some(format!("{}\n", body.trim_end())) };
        let mut text = find(other)?;
        for (old, new) in body.lines().filter_map(|line| line.split_once(" -> ")) {
            text = text.replace(&old.replace("\\n", "\n"), &new.replace("\\n", "\n"));
        }
        return Some(text);
    }
    None
}

/// All examples that are manifests, not properties, profiles or a policy for files of a node.
#[cfg(test)]
pub(super) fn all() -> impl Iterator<Item = String> {
    let names = sections().filter_map(|(head, _)| head.split(" = ").next());
    let manifests = names
        .filter(|name| !name.ends_with(".properties") && !name.starts_with("audit/") && !name.contains("/profiles/"));
    manifests.filter_map(find)
}
