//! Tells a slip of the fingers from another word.

/// Longer words are not compared, in bytes.
const LENGTH_MAX: usize = 256;

/// The candidate that `typed` is a misspelling of; `None` if there is none, or if two are equally close.
pub fn closest<'a>(typed: &str, candidates: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    match all_closest(typed, &mut candidates.into_iter())[..] {
        [only] => Some(only),
        _ => None,
    }
}

/// The candidates that are closest to `typed`: at most one slip away, or two in a long word. Case does not count.
pub fn all_closest<'a>(typed: &str, candidates: &mut dyn Iterator<Item = &'a str>) -> Vec<&'a str> {
    let mut fewest = if typed.len() < 7 { 1 } else { 2 };
    let mut found = Vec::new();
    for candidate in candidates {
        if candidate == typed || typed.len() > LENGTH_MAX || typed.len().abs_diff(candidate.len()) > fewest {
            continue;
        }

        let count = slips(typed.to_ascii_lowercase().as_bytes(), candidate.to_ascii_lowercase().as_bytes());
        // Any two short words are close.
        if count > 0 && typed.len().max(candidate.len()) < 3 && !typed.chars().rev().eq(candidate.chars()) {
            continue;
        }
        if count < fewest {
            fewest = count;
            found.clear();
        }
        if count == fewest && !found.contains(&candidate) {
            found.push(candidate);
        }
    }
    found
}

/// The optimal string alignment distance. Unlike in cobra's Levenshtein distance, two swapped letters count once.
fn slips(one: &[u8], other: &[u8]) -> usize {
    let mut rows = vec![(0..=other.len()).collect::<Vec<_>>()];
    for (i, letter) in one.iter().enumerate() {
        let mut row = vec![i + 1];
        for (j, other_letter) in other.iter().enumerate() {
            let mut count = (rows[i][j] + usize::from(letter != other_letter)).min(rows[i][j + 1] + 1).min(row[j] + 1);
            if i > 0 && j > 0 && *letter == other[j - 1] && one[i - 1] == *other_letter {
                count = count.min(rows[i - 1][j - 1] + 1);
            }
            row.push(count);
        }
        rows.push(row);
    }
    rows[one.len()][other.len()]
}

/// Real programs whose names look like a misspelling of another program, or like its name with a word attached.
const LOOKALIKES: &str = "ack ag ash at atop bat bc btop bzip2 cal chsh cmake col dc ed etcdadm etcdhelper ex fd ftp gawk \
    gh go gvim helmfile htop ip6tables ip6tables-save jo kubectx kubens ksh link lz4 lsusb lspci make mawk most mtr \
    nmap nvim pip psql rg rsh runc runsc sar sftp sshd ssh-add tc tig tree umount unzip xz zip zsh";

/// Words that people type first by mistake: subcommands without their program, and commands of other systems.
const NO_PROGRAMS: &str = "apply cls copy create del delete describe endpoint expose get hint hints ipconfig k kube \
    kubernetes label lease list ll logs man member move put q quit rollout run scale snapshot wq";

/// Builtins that no machine has a program for, so `sudo` and `xargs` cannot run them.
const BUILTINS: &str = "alias bg cd declare eval exec exit export fg history jobs logout popd pushd read set shopt \
    source type ulimit umask unalias unset";

/// Words that begin a question or a greeting, and that no program is called.
const OPENERS: &str = "am are can could define did do does explain hello hey hi how i im is please should show teach \
    tell thanks what whats when where which who why will would";

/// Words that hold a sentence together, and that are hardly ever an argument.
const FUNCTION_WORDS: &str = "a about am an are between can cant did do does doesnt dont has have how i is isnt me my \
    not of please should that the this to versus vs was what with wont you";

/// Words for something that does not work.
const TROUBLES: &str = "broken cant crashed crashes crashing doesnt down error failed failing fails isnt not notready \
    pending restarting stuck wont wrong";

/// A word in lowercase, without apostrophes and the punctuation after it.
fn bare(word: &str) -> String {
    word.trim_end_matches(['?', '!', '.', ',']).replace(['\'', '’'], "").to_lowercase()
}

/// Whether a word is one such as `the` or `is`.
pub fn is_function_word(word: &str) -> bool {
    FUNCTION_WORDS.split(' ').any(|known| known == bare(word))
}

/// Whether the words of a line that names no program are a question or a sentence, not a command.
pub fn is_sentence(words: &[&str]) -> bool {
    let Some((first, rest)) = words.split_first() else { return false };
    let is_plain = |word: &&str| word.starts_with(char::is_alphanumeric) && !word.contains(['=', '/']) || *word == "?";
    let ends_as_question = words.last().is_some_and(|last| last.ends_with('?'));

    OPENERS.split(' ').any(|opener| opener == bare(first))
        || !is_lookalike(first)
            && first.starts_with(char::is_alphabetic)
            && words.iter().all(is_plain)
            && (ends_as_question || rest.len() > 1 && rest.iter().any(|word| is_function_word(word)))
}

/// Whether a sentence seems to say that something does not work.
pub fn reports_trouble(words: &[&str]) -> bool {
    words.iter().any(|word| TROUBLES.split(' ').any(|known| known == bare(word)))
}

/// Whether a name is a real program's, although it resembles another.
pub fn is_lookalike(name: &str) -> bool {
    LOOKALIKES.split(' ').any(|real| real == name)
}

/// Whether a command that was not found is a mistake, so that a real machine would not have it either.
pub(crate) fn is_mistaken_program(name: &str, programs: &[&str]) -> bool {
    let is_plain = name.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || "._+-".contains(c));
    let lacks_space =
        |program: &&str| program.len() > 6 && name.strip_prefix(program).is_some_and(|rest| !rest.starts_with('-'));
    let builtins = ["alias", "cd", "exit", "export", "history", "source", "unset"];

    !is_lookalike(name)
        && (!is_plain
            || name.ends_with('.')
            || NO_PROGRAMS.split(' ').chain(BUILTINS.split(' ')).any(|word| word == name)
            || programs.iter().any(lacks_space)
            || !all_closest(name, &mut programs.iter().copied().chain(builtins)).is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sentence_is_not_a_missing_program() {
        let check = |line: &str| is_sentence(&line.split(' ').collect::<Vec<_>>());

        assert!(["How do I list pods", "what's etcd", "list all the pods", "pods?", "hello"].into_iter().all(check));
        assert!(!["trivy image nginx", "htop", "terraform plan -out a", "zip a b c"].into_iter().any(check));
    }

    #[test]
    fn only_a_single_close_word_is_a_correction() {
        let words = ["get", "set", "describe", "ls"];
        for (typed, expected) in [
            ("gte", Some("get")),
            ("GET", Some("get")),
            ("discrbe", Some("describe")),
            ("sl", Some("ls")),
            ("let", None),
            ("lq", None),
        ] {
            assert_eq!(closest(typed, words), expected, "{typed}");
        }
    }
}
