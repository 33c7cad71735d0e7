//! Generated names and addresses. A page has those of its author's cluster, in its output and then in its commands.

use std::net::Ipv4Addr;

/// The characters of `rand.String` in k8s.io/apimachinery.
const ALPHABET: &str = "bcdfghjklmnpqrstvwxz2456789";
/// The most rows of an output that are compared.
const ROWS_MAX: usize = 100;

/// Replaces the names, numbers and addresses in a text for which `new` has another word.
pub(crate) fn replace_words(text: &str, new: &mut dyn FnMut(&str) -> Option<String>) -> String {
    let is_gap = |c: char| !c.is_ascii_alphanumeric() && c != '-' && c != '.';
    let mut result = String::new();
    for piece in text.split_inclusive(is_gap) {
        let (word, gap) = piece.split_at(piece.trim_end_matches(is_gap).trim_end_matches('.').len());
        result.extend([new(word).as_deref().unwrap_or(word), gap]);
    }
    result
}

/// What a generated name begins with: `web` for `web-5d4f8c7b9-x2x4z`.
pub(crate) fn stem(name: &str) -> Option<&str> {
    let is_random = |part: &str| part.chars().all(|c| ALPHABET.contains(c)) && part != "https";
    // Jobs of a CronJob have a number there, as ReplicaSets once had.
    let is_hash = |part: &str| {
        (6..=10).contains(&part.len()) && is_random(part) || part.len() >= 8 && part.parse::<u32>().is_ok()
    };
    let (start, last) = name.rsplit_once('-')?;
    match start.rsplit_once('-') {
        Some((stem, hash)) if is_hash(hash) && last.len() == 5 => Some(stem),
        _ => (is_hash(last) || last.len() == 5 && is_random(last)).then_some(start),
    }
}

/// Whether a word is an address that differs between clusters.
pub(crate) fn is_address(word: &str) -> bool {
    word.parse::<Ipv4Addr>().is_ok_and(|address| !address.is_loopback() && !address.is_unspecified())
}

/// Whether a word is a number in the range of node ports.
pub(crate) fn is_node_port(word: &str) -> bool {
    word.parse::<u16>().is_ok_and(|port| (30_000..=32_767).contains(&port))
}

/// The words of a page, each with the one that this cluster has in its place.
#[derive(Default)]
pub(crate) struct Names(Vec<(String, String)>);

impl Names {
    /// Pairs the rows of two outputs by their first word, and then their generated words in order.
    pub fn learn(&mut self, shown: &str, printed: &str) {
        let mut ours: Vec<Row> = printed.lines().take(ROWS_MAX).filter_map(Row::of).collect();
        for theirs in shown.lines().take(ROWS_MAX).filter_map(Row::of) {
            let Some(at) = ours.iter().position(|row| row.key == theirs.key) else { continue };
            for ((kind, from), (other, to)) in theirs.words.into_iter().zip(ours.remove(at).words) {
                if kind == other {
                    self.0.retain(|(known, _)| *known != from);
                    self.0.extend((!printed.contains(&from)).then_some((from, to)));
                }
            }
        }
    }

    /// A command with the words of this cluster, and a sentence for each word that was replaced.
    pub fn apply(&self, command: &str) -> (String, Vec<String>) {
        let mut sentences = Vec::new();
        let command = replace_words(command, &mut |word| {
            let (from, to) = self.0.iter().find(|(from, _)| from == word)?;
            sentences.push(format!("The page's {from} is {to} in this cluster, so the command uses that."));
            Some(to.clone())
        });
        sentences.dedup();
        (command, sentences)
    }
}

/// The output that replaces an outdated one. It keeps the generated words that the page's commands use.
pub fn renewed(shown: &str, printed: &str, commands: &str) -> String {
    let mut back = Names::default();
    back.learn(printed, shown);
    back.0.retain(|(_, theirs)| commands.contains(theirs));
    back.apply(printed).0
}

#[derive(PartialEq)]
enum Kind {
    Name(String),
    Address,
    Port,
}

struct Row {
    key: String,
    words: Vec<(Kind, String)>,
}

impl Row {
    fn of(line: &str) -> Option<Self> {
        let mut words = Vec::new();
        let rest = replace_words(line, &mut |word| {
            let other = is_address(word).then_some(Kind::Address).or(is_node_port(word).then_some(Kind::Port));
            words.push((stem(word).map(|stem| Kind::Name(stem.to_owned())).or(other)?, word.to_owned()));
            Some(format!("{}*", stem(word).unwrap_or_default()))
        });
        // No later command is meant for a pod that is about to disappear.
        let key = rest.split_whitespace().next().filter(|_| !line.contains("Terminating"))?;
        Some(Self { key: key.to_owned(), words })
    }
}

#[cfg(test)]
mod tests {
    use super::{Names, renewed};

    #[test]
    fn an_update_keeps_the_words_that_commands_use() {
        assert_eq!(
            renewed("a 10.0.0.1 10.0.0.2 old", "a 10.9.9.1 10.9.9.2 new", "curl 10.0.0.2"),
            "a 10.9.9.1 10.0.0.2 new"
        );
    }

    #[test]
    fn later_commands_get_the_names_and_addresses_of_this_cluster() {
        let mut names = Names::default();
        let shown = "web-3800858182-jr4a2 Running\nshop 10.0.0.7 80:31000/TCP";
        names.learn(shown, "kubernetes 10.96.0.1\nshop 10.96.4.4 80:32001/TCP\nweb-5d4f8c7b9-x2x4z Running");
        let (command, sentences) = names.apply("a pod/web-3800858182-jr4a2 10.0.0.7:31000 10.0.0.70");
        assert_eq!((command.as_str(), sentences.len()), ("a pod/web-5d4f8c7b9-x2x4z 10.96.4.4:32001 10.0.0.70", 3));
    }
}
