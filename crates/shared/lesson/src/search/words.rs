//! Normalizes words for search: lower case without endings, with synonyms and typing errors.

/// Common search words with the related words of the pages. The synonyms of a term are in the glossary.
const ALSO: &[(&str, &str)] = &[
    ("apiserver", "kube-apiserver"),
    ("crashing", "crashloopbackoff"),
    ("cri", "container runtime"),
    ("cronjob", "schedule"),
    ("decommission", "drain"),
    ("ep", "endpoints"),
    ("failover", "high availability"),
    ("k8s", "kubernetes"),
    ("livenessprobe", "liveness"),
    ("oom", "oomkilled"),
    ("permission", "role"),
    ("privilege", "role"),
    ("rbac", "role"),
    ("readinessprobe", "readiness"),
    ("revert", "undo"),
    ("rollback", "undo"),
    ("upgrade", "update"),
];

/// Longer words are truncated.
const LENGTH_MAX: usize = 40;

/// The words of a text, in lower case and without endings.
pub fn words(text: &str) -> impl Iterator<Item = String> {
    spelled(text).map(stem)
}

/// Like [`words`], without stop words.
pub fn keywords(text: &str) -> impl Iterator<Item = String> {
    spelled(text).filter(|word| !is_stop_word(word)).map(stem)
}

/// Whether a word in lower case says nothing about the subject: a function word, or one that only frames a question.
/// `no` and `not` count, because they are part of many symptoms.
pub fn is_stop_word(word: &str) -> bool {
    #[rustfmt::skip]
    const SORTED: &[&str] = &[
        "a", "about", "actually", "am", "an", "and", "any", "are", "as", "at", "be", "because", "been", "being",
        "between", "but", "by", "can", "could", "did", "differ", "difference", "differences", "do", "does", "doesn",
        "don", "exactly", "for", "from", "had", "happen", "happens", "has", "have", "how", "i", "if", "in", "instead",
        "into", "is", "isn", "it", "its", "just", "me", "mean", "means", "my", "of", "on", "or", "our", "s", "should",
        "so", "some", "t", "than", "that", "the", "their", "them", "then", "there", "these", "they", "this", "those",
        "to", "us", "versus", "vs", "was", "we", "were", "what", "when", "where", "whether", "which", "who", "why",
        "will", "with", "would", "you", "your",
    ];
    SORTED.binary_search(&word).is_ok()
}

/// The words of a text in lower case.
pub fn spelled(text: &str) -> impl Iterator<Item = String> {
    let parts = text.split(|letter: char| !letter.is_alphanumeric()).filter(|part| !part.is_empty());
    parts.map(|part| part.chars().take(LENGTH_MAX).flat_map(char::to_lowercase).collect())
}

/// The synonyms of a search word.
pub fn also(word: &str) -> impl Iterator<Item = &'static str> {
    let known = ALSO.iter().filter(move |(typed, _)| words(typed).eq([word.to_owned()]));
    known.map(|(_, called)| *called)
}

/// Removes the endings for plurals and tenses: `scaling`, `scaled` and `scales` all become `scal`.
pub fn stem(mut word: String) -> String {
    let has = |word: &str, end: &str, left: usize| word.ends_with(end) && word.len() >= end.len() + left;
    if has(&word, "ies", 2) {
        word.truncate(word.len() - 3);
        word.push('y');
    } else if has(&word, "s", 3) && !["ss", "us", "is"].iter().any(|end| word.ends_with(end)) {
        word.pop();
    }
    for end in ["ing", "ed"] {
        if has(&word, end, 3) {
            word.truncate(word.len() - end.len());
            // For words like `running` and `stopped`.
            let last: Vec<char> = word.chars().rev().take(2).collect();
            if last.len() == 2 && last[0] == last[1] && !"lsz".contains(last[0]) {
                word.pop();
            }
            break;
        }
    }
    // `note` would become `not`, which is part of many symptoms.
    if has(&word, "e", 3) && word != "note" {
        word.pop();
    }
    word
}

/// Whether `typed` can be a misspelling of `word`: one additional, missing or different letter, or two swapped ones;
/// two such mistakes in a long word.
pub fn is_slip(typed: &str, word: &str) -> bool {
    let (a, b): (Vec<char>, Vec<char>) = (typed.chars().collect(), word.chars().collect());
    let most = match a.len() {
        0..4 => return false,
        4..8 => 1,
        _ => 2,
    };
    if a.len().abs_diff(b.len()) > most {
        return false;
    }
    // Rows of the distance matrix (optimal string alignment): the second to last, the last, and the next one.
    let mut before: Vec<usize> = Vec::new();
    let mut last: Vec<usize> = (0..=b.len()).collect();
    for i in 1..=a.len() {
        let mut next = vec![i];
        for j in 1..=b.len() {
            let other = usize::from(a[i - 1] != b[j - 1]);
            let mut best = (last[j] + 1).min(next[j - 1] + 1).min(last[j - 1] + other);
            if i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1] {
                best = best.min(before[j - 2] + 1);
            }
            next.push(best);
        }
        before = std::mem::replace(&mut last, next);
    }
    last[b.len()] <= most
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn endings_do_not_count() {
        for alike in
            ["scale scales scaled scaling", "policy policies", "run runs running", "stop stopped", "label labels"]
        {
            let mut stems: Vec<String> = words(alike).collect();
            stems.dedup();
            assert_eq!(stems.len(), 1, "{alike}: {stems:?}");
        }
        assert!(words("status").eq(["status".to_owned()]));
        assert!(words("kube-apiserver").eq(["kub".to_owned(), "apiserver".to_owned()]));
    }

    #[test]
    fn a_slip_is_one_letter_or_two_in_a_long_word() {
        for (typed, word, expected) in [
            ("qourum", "quorum", true),
            ("deploment", "deployment", true),
            ("schduelr", "scheduler", true),
            ("pod", "pad", false),
            ("lease", "erase", false),
            ("", "quorum", false),
        ] {
            assert_eq!(is_slip(typed, word), expected, "{typed} for {word}");
        }
    }
}
