//! Parses Dockerfiles (`docs.docker.com/reference/dockerfile`).

use sorted::SortedMap;

/// The length at which the expansion of variables stops, because each one can double another.
const EXPANDED_MAX: usize = 128 << 10;
const INSTRUCTIONS: [&str; 18] = [
    "ADD",
    "ARG",
    "CMD",
    "COPY",
    "ENTRYPOINT",
    "ENV",
    "EXPOSE",
    "FROM",
    "HEALTHCHECK",
    "LABEL",
    "MAINTAINER",
    "ONBUILD",
    "RUN",
    "SHELL",
    "STOPSIGNAL",
    "USER",
    "VOLUME",
    "WORKDIR",
];

/// One instruction.
#[derive(Debug, PartialEq)]
pub struct Step {
    /// The name in upper case.
    pub name: String,
    pub rest: String,
}

/// Parses the instructions of a file. A backslash continues a line, and a heredoc belongs to the line that opens it.
///
/// # Errors
/// The invalid line.
pub fn steps(text: &str) -> Result<Vec<Step>, String> {
    let mut steps = Vec::new();
    let mut lines = text.lines().enumerate();
    while let Some((number, line)) = lines.next() {
        let line = line.trim();
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        let mut whole = line.to_owned();
        while let Some(start) = whole.strip_suffix('\\') {
            whole = start.to_owned();
            // Comments and empty lines inside of an instruction are ignored.
            let mut more =
                lines.by_ref().map(|(_, line)| line.trim()).filter(|line| !line.is_empty() && !line.starts_with('#'));
            let Some(next) = more.next() else { break };
            whole.push_str(next);
        }
        let (name, rest) = whole.split_once(char::is_whitespace).unwrap_or((&whole, ""));
        let (name, mut rest) = (name.to_uppercase(), rest.trim().to_owned());
        if !INSTRUCTIONS.contains(&name.as_str()) {
            return Err(format!("dockerfile parse error on line {}: unknown instruction: {name}", number + 1));
        }
        if let Some(word) = rest.strip_prefix("<<").map(|word| word.trim_matches(['-', '"', '\'']).to_owned()) {
            let body: Vec<&str> = lines.by_ref().map(|(_, line)| line).take_while(|line| line.trim() != word).collect();
            rest = body.join("\n");
        }
        steps.push(Step { name, rest });
    }
    Ok(steps)
}

/// The words of an instruction in exec form, a JSON array.
pub fn exec_form(text: &str) -> Option<Vec<String>> {
    json::from_str(text).ok()?.as_array()?.iter().map(|word| word.as_str().map(str::to_owned)).collect()
}

/// The command of `RUN`, `CMD` and `ENTRYPOINT`, in exec form or for the shell.
pub fn command(text: &str, shell: &[String]) -> Vec<String> {
    exec_form(text).unwrap_or_else(|| shell.iter().cloned().chain([text.to_owned()]).collect())
}

/// Splits text at blanks that are neither quoted nor escaped.
pub fn words(text: &str) -> Vec<String> {
    let (mut words, mut word, mut quote, mut is_open) = (Vec::new(), String::new(), None, false);
    let mut letters = text.chars();
    while let Some(letter) = letters.next() {
        match (letter, quote) {
            ('\\', None | Some('"')) => word.extend(letters.next()),
            ('"' | '\'', None) => (quote, is_open) = (Some(letter), true),
            (letter, Some(open)) if letter == open => quote = None,
            (letter, None) if letter.is_whitespace() => {
                if is_open || !word.is_empty() {
                    words.push(std::mem::take(&mut word));
                }
                is_open = false;
            }
            (letter, _) => word.push(letter),
        }
    }
    if is_open || !word.is_empty() {
        words.push(word);
    }
    words
}

/// The pairs of `ENV` and `LABEL`: `NAME=VALUE …`, or `NAME VALUE`.
pub fn pairs(text: &str) -> Vec<(String, String)> {
    let first = text.split_whitespace().next().unwrap_or_default();
    if !first.contains('=') {
        let value = text.strip_prefix(first).unwrap_or_default().trim();
        return vec![(first.to_owned(), value.to_owned())];
    }
    let pair = |word: String| word.split_once('=').map(|(name, value)| (name.to_owned(), value.to_owned()));
    words(text).into_iter().filter_map(pair).collect()
}

/// Expands `$NAME`, `${NAME}`, `${NAME:-DEFAULT}` and `${NAME:+ALTERNATIVE}`.
pub fn expand(text: &str, known: &SortedMap<String, String>) -> String {
    let (mut done, mut rest) = (String::new(), text);
    while let Some(at) = rest.find(['$', '\\']).filter(|_| done.len() < EXPANDED_MAX) {
        done.push_str(&rest[..at]);
        let after = &rest[at + 1..];
        if rest[at..].starts_with('\\') {
            let next = after.chars().next();
            // The backslash is only removed before a dollar sign.
            if next != Some('$') {
                done.push('\\');
            }
            done.extend(next);
            rest = &after[next.map_or(0, char::len_utf8)..];
            continue;
        }
        let (name, end) = match after.strip_prefix('{').and_then(|inside| inside.split_once('}')) {
            Some((name, _)) => (name, name.len() + 2),
            None => {
                let end = after.find(|c: char| c != '_' && !c.is_ascii_alphanumeric()).unwrap_or(after.len());
                (&after[..end], end)
            }
        };
        let value = |name: &str| known.get(name).map(String::as_str).filter(|value| !value.is_empty());
        done.push_str(match (name.split_once(":-"), name.split_once(":+")) {
            (Some((name, otherwise)), _) => value(name).unwrap_or(otherwise),
            (None, Some((name, instead))) => value(name).map_or("", |_| instead),
            _ if name.is_empty() => "$",
            _ => value(name).unwrap_or_default(),
        });
        rest = &after[end..];
    }
    done + rest
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn instructions_continue_after_a_backslash() {
        let text = "# a comment\nfrom alpine\n\nRUN apk add \\\n  # why\n  curl && \\\n  true\nRUN <<EOF\necho a\necho b\nEOF\nCMD [\"sh\"]\n";
        let found = steps(text).expect("all are instructions");
        let shown: Vec<String> = found.iter().map(|step| format!("{} {}", step.name, step.rest)).collect();
        assert_eq!(shown, ["FROM alpine", "RUN apk add curl && true", "RUN echo a\necho b", "CMD [\"sh\"]"]);
        let wrong = steps("FROM a\nCPOY a b").expect_err("it is misspelt");
        assert_eq!(wrong, "dockerfile parse error on line 2: unknown instruction: CPOY");
    }

    #[test]
    fn variables_are_replaced() {
        let known: SortedMap<String, String> = [("A".to_owned(), "1".to_owned())].into_iter().collect();
        let found = expand(r"$A ${A}x ${B:-two} ${A:+set} $B\$A $", &known);
        assert_eq!(found, "1 1x two set $A $");
        assert_eq!(pairs("A=1 B=\"x y\""), [("A".into(), "1".into()), ("B".into(), "x y".into())]);
        assert_eq!(pairs("A some text"), [("A".into(), "some text".into())]);
    }
}
