//! Turns a solution into the second stage of help: its shape is there, and you fill in the rest.

const GAP: &str = "___";
/// Words after which another command begins.
const SEPARATORS: [&str; 8] = ["|", "&&", "||", ";", "--", "sudo", "do", "then"];

/// What the next word of a command is.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Place {
    Program,
    /// The machine on which `ssh` runs the command that follows.
    Host,
    /// The word after the program, which often is a subcommand.
    Second,
    Argument,
}

/// A script with its programs, subcommands, options and keys of YAML. Of any other word, only the first letter is left.
pub(super) fn with_gaps(script: &str) -> String {
    let mut place = Place::Program;
    let mut lines = Vec::new();
    for line in script.lines() {
        lines.push(line_with_gaps(line, &mut place));
        if !line.ends_with('\\') {
            place = Place::Program;
        }
    }

    let gapped = lines.join("\n");
    if gapped.contains(GAP) {
        return gapped;
    }

    // It only has words that stay, and must not be the answer.
    let last_word_at = gapped.trim_end_matches(|c: char| !c.is_whitespace()).len();
    let (start, last_word) = gapped.split_at(last_word_at);
    let name = last_word.trim_start_matches('-');
    [start, &last_word[..last_word.len() - name.len()], &gap_for(name)].concat()
}

/// A line of YAML with its key, and a gap for its value.
pub(super) fn without_value(line: &str) -> String {
    line.split_once(": ").map_or_else(|| line.to_owned(), |(key, value)| format!("{key}: {}", gap_for(value)))
}

fn line_with_gaps(line: &str, place: &mut Place) -> String {
    let indent = &line[..line.len() - line.trim_start().len()];
    let mut shown = Vec::new();

    for word in words(line).into_iter().take_while(|word| !word.starts_with('#')) {
        let is_subcommand = *place == Place::Second && word.chars().all(|c| c.is_ascii_lowercase() || c == '-');
        let is_syntax = word.ends_with(':') || word.starts_with("<<") || word.chars().all(|c| c.is_ascii_punctuation());
        shown.push(match word.split_once('=') {
            Some((name, _)) if word.starts_with('-') || *place == Place::Program => format!("{name}={GAP}"),
            _ if *place == Place::Program || is_subcommand || is_syntax => word.to_owned(),
            _ if word.starts_with('-') || SEPARATORS.contains(&word) => word.to_owned(),
            _ => gap_for(word),
        });

        *place = match *place {
            _ if SEPARATORS.contains(&word) || word.ends_with(';') => Place::Program,
            Place::Program if word == "ssh" => Place::Host,
            Place::Program if !is_syntax => Place::Second,
            Place::Host => Place::Program,
            _ => Place::Argument,
        };
    }
    indent.to_owned() + &shown.join(" ")
}

fn gap_for(word: &str) -> String {
    match word.chars().next() {
        Some(quote @ ('\'' | '"')) => format!("{quote}{GAP}{quote}"),
        Some(first) if first.is_alphabetic() && word.chars().count() > 2 => format!("{first}{GAP}"),
        _ => GAP.to_owned(),
    }
}

/// Splits a line at the spaces outside quotes.
fn words(line: &str) -> Vec<&str> {
    let mut open_quote = None;
    let is_boundary = |c: char| {
        match open_quote {
            Some(quote) if quote == c => open_quote = None,
            None if matches!(c, '\'' | '"') => open_quote = Some(c),
            _ => {}
        }
        open_quote.is_none() && c.is_whitespace()
    };
    line.split(is_boundary).filter(|word| !word.is_empty()).collect()
}

#[cfg(test)]
mod tests {
    use super::with_gaps;

    #[test]
    fn the_shape_of_a_command_stays_and_its_arguments_go() {
        for (script, expected) in [
            ("kubectl scale deployment {{app}} --replicas={{count}}", "kubectl scale d___ ___ --replicas=___"),
            ("ssh worker1 systemctl start kubelet # again", "ssh w___ systemctl start k___"),
            ("jq -r '.a | .b' orders.json | base64 -d", "jq -r '___' o___ | base64 -d"),
            ("kubectl run a \\\n  b --image=c", "kubectl run ___ \\\n  ___ --image=___"),
            ("cat <<EOF\nspec:\n  - name: tea\nEOF", "cat <<EOF\nspec:\n  - name: t___\nEOF"),
        ] {
            assert_eq!(with_gaps(script), expected);
        }
    }

    #[test]
    fn there_is_always_a_gap() {
        assert_eq!(with_gaps("etcdctl defrag --cluster"), "etcdctl defrag --c___");
        assert_eq!(with_gaps("pwd"), "p___");
        assert_eq!(with_gaps("é\u{2003}--ü"), "é --___");
    }
}
