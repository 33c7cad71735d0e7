//! The help of `etcd`, and the descriptions of its flags for completion and explanations.

use etcd_api::flags::Flag;
use program::{Declaration, DeclaredFlag, Release};
use shell::Candidate;

/// Groups of flags. Each has a heading, and a line for each flag with its name and its description.
const DESCRIPTIONS: &str = include_str!("help.txt");

/// The usage lines.
pub const USAGE: &str = "Usage:

  etcd [flags]
    Start an etcd server.

  etcd --version
    Show which etcd this is.

  etcd -h | --help
    Show the flags.

  etcd --config-file
    Take the settings from a file; flags and environment variables are not looked at then.

  etcd gateway
    Forward TCP connections to a cluster.

  etcd grpc-proxy
    Stand between clients and a cluster.

";

/// The flags in some lines of [`DESCRIPTIONS`], each with its description.
fn described(lines: &'static str) -> impl Iterator<Item = (Flag, &'static str)> {
    let entries = lines.lines().filter_map(|line| line.split_once(' '));
    entries.filter_map(|(name, description)| Some((Flag::find(name)?, description)))
}

/// The help text.
pub fn text(release: &Release) -> String {
    let mut page = String::new();
    for group in DESCRIPTIONS.split("\n\n") {
        page.push_str(&format!("\n{}\n", group.lines().next().unwrap_or_default()));

        for (flag, description) in described(group) {
            let default = if flag.name == "data-dir" { "${name}.etcd" } else { flag.default(release) };
            if let Some(name) = flag.names(release).first() {
                page.push_str(&format!("  --{name} '{default}'\n    {description}\n"));
            }
        }
    }
    page + "\nAn unsafe flag can break what the consensus protocol promises.\n\n"
}

/// Completes the words of a command line.
pub fn complete(words: &[String], release: &Release) -> Vec<Candidate> {
    let word = words.last().map_or("", String::as_str);
    let candidate = |(flag, description): (Flag, &str)| {
        let text = format!("--{}", flag.names(release).first()?);
        let fits = word.starts_with('-') && text.starts_with(word);
        fits.then(|| Candidate { text, help: description.to_owned(), complete: true })
    };
    described(DESCRIPTIONS).filter_map(candidate).collect()
}

/// The flags of a release.
pub fn declare(release: &Release) -> Declaration {
    let descriptions: Vec<_> = described(DESCRIPTIONS).collect();
    let declare = |flag: Flag| DeclaredFlag {
        names: flag.names(release).iter().map(|name| format!("--{name}")).collect(),
        takes_value: flag.takes_value(),
        summary: descriptions.iter().find(|(known, _)| known.name == flag.name).map_or("", |(_, text)| text),
    };

    let flags = Flag::all().map(declare).filter(|flag| !flag.names.is_empty()).collect();
    Declaration { summaries: vec!["runs a member of an etcd cluster"], flags, ..Declaration::default() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_description_belongs_to_a_flag() {
        let entries = DESCRIPTIONS.lines().filter(|line| line.ends_with('.'));
        assert_eq!(described(DESCRIPTIONS).count(), entries.count());
    }
}
