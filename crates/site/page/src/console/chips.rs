//! The words that a touch screen offers for the line at the prompt.
//!
//! They come from what you can see anyway: the shell's completions, and the names in your task or in your earlier lines.
//! Nothing here knows an answer, and their order is the same for every task.

use super::line::Line;
use crate::words::quoted;

/// What an empty line offers, of all the programs that the shell knows.
const PROGRAMS: &str = "kubectl etcdctl docker";
/// Subcommands, kinds and options that go before the other completions, the most common first.
const EVERYDAY: &str = "put get del describe logs run create apply delete scale expose exec \
    rollout member endpoint watch snapshot lease list status health save restore pods deployments services nodes \
    --prefix --keys-only --cluster --namespace --all-namespaces --output --image --replicas";

/// Begins an option, so that the next chips are the options of the command.
const OPTION: &str = "--";
/// What a word can follow.
const BEFORE_WORD: [char; 12] = [' ', '\n', '=', '"', '\'', '|', ';', '&', '(', '$', '<', '>'];
const CHIPS_MAX: usize = 40;
/// How many of your earlier lines lend their names.
const LINES_MAX: usize = 5;

/// A word to tap.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Chip {
    /// It ends in a space, unless more has to follow, as after a folder.
    pub text: String,
    /// Whether it comes from the task or from your earlier lines.
    pub is_name: bool,
}

impl Chip {
    pub fn name(name: &str) -> Self {
        Self { text: format!("{name} "), is_name: true }
    }

    /// The line with this chip in the place of the word that it completes, or else as the next word.
    pub fn put_into(&self, line: &Line) -> Line {
        let head = &line.text[..line.cursor];
        let start = match self.start_in(head) {
            Some(start) => start,
            // `deployment/` and `host:` ask for a name.
            None if head.ends_with(['/', ':']) => line.cursor,
            None => return line.replaced(line.cursor, &format!(" {}", self.text)),
        };

        let opens_quote = |quote| head[..start].matches(quote).count() % 2 == 1;
        let is_quoted = opens_quote('"') || opens_quote('\'');
        line.replaced(start, if is_quoted { self.text.trim_end() } else { &self.text })
    }

    /// Where the word at the end of `head` begins, if this chip completes it.
    fn start_in(&self, head: &str) -> Option<usize> {
        let starts = head.match_indices(BEFORE_WORD).map(|(at, _)| at + 1);
        std::iter::once(0).chain(starts).find(|start| self.text.trim_end().starts_with(&head[*start..]))
    }
}

/// The chips for a line. `completions` are the shell's, for the word at the cursor.
pub fn offer(line: &Line, completions: &[String], names: &[String]) -> Vec<Chip> {
    let head = &line.text[..line.cursor];
    let word = |text: &String| Chip { text: text.clone(), is_name: false };
    let common_words = if head.trim_start().contains(' ') { EVERYDAY } else { PROGRAMS };
    let rank =
        |chip: &Chip| common_words.split(' ').position(|common| common == chip.text.trim_end_matches([' ', '=']));

    let (mut chips, rare): (Vec<Chip>, Vec<Chip>) = completions.iter().map(word).partition(|chip| rank(chip).is_some());
    chips.sort_by_key(rank);

    let padded = format!(" {head}");
    let is_open = |chip: &Chip| chip.start_in(head).is_some() && !padded.contains(&format!(" {}", chip.text));
    chips.extend(names.iter().map(|name| Chip::name(name)).filter(is_open));

    if !head.trim().is_empty() {
        if head.ends_with(' ') {
            chips.push(word(&OPTION.to_owned()));
        }
        chips.extend(rare);
    }

    let mut different: Vec<Chip> = Vec::new();
    for chip in chips {
        if different.len() < CHIPS_MAX && different.iter().all(|earlier| earlier.text != chip.text) {
            different.push(chip);
        }
    }
    different
}

/// The plain arguments that you have last given to the program of `line`, such as a key that you have put.
pub fn earlier_names(line: &Line, past_lines: &[String]) -> Vec<String> {
    fn command(text: &str) -> impl Iterator<Item = &str> {
        text.split_whitespace().skip_while(|word| word.contains('='))
    }
    let Some(program) = command(&line.text[..line.cursor]).next() else { return Vec::new() };

    let mut names = Vec::new();
    for past in past_lines.iter().rev().filter(|past| command(past).next() == Some(program)).take(LINES_MAX) {
        let plain = command(past).skip(2).take_while(|word| !word.starts_with('-') && quoted(word) == *word);
        names.extend(plain.map(str::to_owned));
    }
    names
}

#[cfg(test)]
mod tests {
    use super::*;

    fn owned(words: &[&str]) -> Vec<String> {
        words.iter().map(|word| (*word).to_owned()).collect()
    }

    fn offered(line: &str, completions: &[&str], names: &[&str]) -> String {
        let chips = offer(&Line::at_end(line.into()), &owned(completions), &owned(names));
        chips.iter().map(|chip| chip.text.trim_end()).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn everyday_words_come_first_and_then_the_names() {
        let commands = ["alarm ", "auth ", "del ", "get ", "put "];
        assert_eq!(offered("etcdctl ", &commands, &["blue", "/a"]), "put get del blue /a -- alarm auth");
        assert_eq!(offered("", &["awk ", "etcdctl ", "exec ", "kubectl "], &[]), "kubectl etcdctl");
        assert_eq!(offered("etcdctl get --", &["--limit=", "--prefix "], &["/a"]), "--prefix --limit=");
    }

    #[test]
    fn a_name_is_offered_once_and_only_where_it_fits() {
        assert_eq!(offered("etcdctl put /a ", &[], &["blue", "/a"]), "blue --");
        assert_eq!(offered("kubectl logs w", &["web ", "worker "], &["db", "web"]), "web worker");
        assert_eq!(offered("kubectl run db --image=", &[], &["db", "redis"]), "redis");
    }

    #[test]
    fn a_chip_brings_its_own_space() {
        for (before, name, after) in [
            ("put ", "/color", "put /color "),
            ("put /co", "/color", "put /color "),
            ("put /color", "blue", "put /color blue "),
            ("get -l app=w", "app=web", "get -l app=web "),
            ("run --image=", "redis", "run --image=redis "),
            ("logs deploy/", "web", "logs deploy/web "),
            ("put é", "ü", "put é ü "),
        ] {
            assert_eq!(Chip::name(name).put_into(&Line::at_end(before.into())).text, after);
        }
    }

    #[test]
    fn quotes_are_left_to_you() {
        let put = |before: &str| Chip::name("hello world").put_into(&Line::at_end(before.into())).text;
        assert_eq!(put("put /a "), "put /a hello world ");
        assert_eq!(put("put /a \""), "put /a \"hello world");
    }

    #[test]
    fn earlier_lines_lend_their_names_to_the_same_program() {
        let past = owned(&["ETCDCTL_API=3 etcdctl put color blue", "kubectl get pods", "etcdctl get a -w json | jq ."]);
        assert_eq!(earlier_names(&Line::at_end("etcdctl get ".into()), &past), ["a", "color", "blue"]);
        assert!(earlier_names(&Line::default(), &past).is_empty());
    }
}
