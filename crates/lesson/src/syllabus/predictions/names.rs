//! Finds the names that the author of a note was free to choose, and so can change without changing an answer.
//!
//! In doubt, a name stays. Numbers always stay, because answers are calculated from them.

use super::{Prediction, placeholder};
use crate::spotlight::objects::{WITH_VALUE, kind_of};
use crate::spotlight::script::{Command, commands};
use std::collections::BTreeSet;

/// They begin with a consonant, so that they can follow "a".
const SUBSTITUTES: [&str; 12] = [
    "billing", "gallery", "mailer", "planner", "portal", "ratings", "tracker", "harbor", "meadow", "lantern", "comet",
    "falcon",
];
/// How many of them a prediction gets. No interval of a review is a multiple of it, so the next day has other names.
const SUBSTITUTES_PER_PREDICTION: usize = 8;

/// Names that an author can also give, but that mean something to the cluster.
const MEANINGFUL: [&str; 10] =
    ["admin", "controlplane", "default", "edit", "etcd", "kubernetes", "registry", "root", "view", "worker"];

/// The names that some scripts give to objects, containers, labels and keys, unless their note needs the same word.
pub(super) fn chosen_in(scripts: &[&str], of_note: &[&str]) -> BTreeSet<String> {
    let [own, all]: [Vec<Command>; 2] = [scripts, of_note].map(|it| it.iter().flat_map(|one| commands(one)).collect());
    let fixed: BTreeSet<&str> = all.iter().flat_map(fixed_words).flat_map(words).chain(MEANINGFUL).collect();

    let given = own.iter().flat_map(given_names).map(without_number);
    let is_free = |name: &&str| {
        let is_word = name.len() >= 3 && name.bytes().all(|byte| byte.is_ascii_lowercase());
        is_word && !fixed.contains(name) && kind_of(name).is_none()
    };
    given.filter(is_free).map(str::to_owned).collect()
}

fn given_names(command: &Command) -> Vec<&str> {
    let mut names = match (command.program(), &command.operands(&WITH_VALUE)[..]) {
        ("kubectl", ["create", "secret" | "service", _, name, ..] | ["create", _, name, ..] | ["run", name, ..])
        | ("helm", ["install", name, ..])
        | ("etcdctl", ["user" | "role", "add", name, ..]) => vec![*name],
        ("docker", ["run", ..]) => Vec::from_iter(command.option(&["--name"])),
        // The rest of a key decides on its order.
        ("etcdctl", ["put", key, ..]) => Vec::from_iter(key.split('/').find(|folder| !folder.is_empty())),
        _ => Vec::new(),
    };

    let labels = command.option(&["--labels"]).into_iter().flat_map(|labels| labels.split(','));
    names.extend(labels.filter_map(|label| label.strip_prefix("app=")));

    let lines: Vec<&str> = command.document.lines().collect();
    names
        .extend(lines.windows(2).filter(|pair| pair[0] == "metadata:").filter_map(|it| it[1].strip_prefix("  name: ")));
    names
}

/// The parts of a command that its author cannot choose: the program, its subcommand and images.
fn fixed_words(command: &Command) -> Vec<&str> {
    let operands = command.operands(&WITH_VALUE);
    let mut fixed = vec![command.program()];
    match (command.program(), &operands[..]) {
        ("docker", ["run" | "pull" | "build", ..]) | ("kubectl", ["set", "image", ..]) => fixed.extend(&operands),
        ("kubectl", ["get" | "create" | "delete" | "describe", kind, ..]) => fixed.extend(kind.split('/').next()),
        _ => {}
    }
    fixed.extend(operands.first().filter(|_| ["kubectl", "etcdctl", "docker", "helm"].contains(&command.program())));

    fixed.extend(command.option(&["--image"]));
    fixed.extend(command.document.lines().filter_map(|line| Some(line.split_once("image:")?.1)));
    fixed
}

/// `web` for `web-1`.
fn without_number(name: &str) -> &str {
    name.rsplit_once('-').filter(|(_, number)| number.parse::<u32>().is_ok()).map_or(name, |(stem, _)| stem)
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_ascii_alphanumeric()).filter(|word| !word.is_empty())
}

/// A stretch of HTML without markup, and the tag that follows it.
struct Piece<'a> {
    text: &'a str,
    is_code: bool,
    tag: &'a str,
}

fn pieces(html: &str) -> Vec<Piece<'_>> {
    let mut is_code = false;
    let mut pieces = Vec::new();

    // All other angle brackets are escaped.
    for stretch in html.split_inclusive('>') {
        let (text, tag) = stretch.split_at(stretch.find('<').unwrap_or(stretch.len()));
        pieces.push(Piece { text, is_code, tag });
        is_code = tag == "<code>" || is_code && tag != "</code>";
    }
    pieces
}

/// Gives a prediction placeholders for those of the names that it only uses as names.
pub(super) fn vary(mut prediction: Prediction, names: &BTreeSet<String>) -> Prediction {
    let html = prediction.texts_mut().map(|text| format!("{text}\n")).collect::<String>();
    let all = pieces(&html);

    // A name that only the folded steps have would change nothing that the reader sees.
    let unfolded = pieces(html.rsplit("</details>").next().unwrap_or(&html));
    let is_shown = |name: &str| unfolded.iter().any(|piece| piece.text.contains(name));
    let varied = names.iter().filter(|name| is_shown(name) && can_change(name, &all));

    let lower_case = html.to_lowercase();
    let unused = SUBSTITUTES.into_iter().filter(|substitute| !lower_case.contains(substitute));
    let substitutes: Vec<String> = unused.take(SUBSTITUTES_PER_PREDICTION).map(str::to_owned).collect();

    for (position, name) in varied.take(substitutes.len()).enumerate() {
        let mark = format!("{{{{{}}}}}", placeholder(position));
        let replace = |piece: Piece<'_>| piece.text.replace(name, &mark) + piece.tag;
        prediction.texts_mut().for_each(|text| *text = pieces(text).into_iter().map(replace).collect());
        prediction.substitutes.clone_from(&substitutes);
    }
    prediction
}

/// Whether a name is only in code, and only as a word of its own. In a sentence, "the shop" is also a noun.
fn can_change(name: &str, pieces: &[Piece<'_>]) -> bool {
    let is_only_name = |piece: &Piece<'_>| {
        let mut places = piece.text.to_ascii_lowercase().match_indices(name).map(|(at, _)| at).collect::<Vec<_>>();
        places.retain(|at| !piece.is_code || !is_name_at(piece.text, *at, name));
        places.is_empty()
    };
    let follows_an =
        |pair: &[Piece<'_>]| pair[0].text.to_lowercase().ends_with("an ") && pair[1].text.starts_with(name);
    let has_twin = |piece: &Piece<'_>| words(piece.text).any(|word| word != name && letters(word) == letters(name));

    // A twin is a typo that the prediction is about, such as `wbe` for `web`.
    let has_typo = pieces.iter().filter(|piece| piece.is_code).any(has_twin);
    let is_in_mark = placeholder(0).contains(name);
    pieces.iter().all(is_only_name) && !pieces.windows(2).any(follows_an) && !has_typo && !is_in_mark
}

/// Whether code has the name at a byte, and not an option, a field, an entity or a part of a longer word.
fn is_name_at(code: &str, at: usize, name: &str) -> bool {
    let (before, rest) = code.split_at(at);
    let Some(after) = rest.strip_prefix(name) else { return false };

    let continues_word = before.ends_with(|letter: char| letter.is_alphanumeric() || "-._&$".contains(letter));
    let is_continued = after.starts_with(|letter: char| letter.is_alphanumeric() || "_=".contains(letter));
    let is_field = after.strip_prefix(':').is_some_and(|value| !value.starts_with(char::is_alphabetic));
    !continues_word && !is_continued && !is_field
}

fn letters(word: &str) -> Vec<u8> {
    let mut letters = word.as_bytes().to_vec();
    letters.sort_unstable();
    letters
}

#[cfg(test)]
mod tests {
    use crate::html::Context;
    use crate::{Glossary, parse_note};

    /// The commands with which the prediction of a step comes back.
    fn asked(script: &str, question: &str) -> String {
        let step = format!("```step a\nT\n--- predict\n{question}\n- [x] y\n- [ ] n\n--- do\n{script}\n```");
        let note = parse_note("notes/1-n.md", &format!("---\ntitle: T\nsummary: S.\nsection: A\n---\n{step}")).unwrap();
        let situation = note.predictions(&Context::new("/", &Glossary::default())).remove(0).drawn(0).situation;

        super::pieces(&situation).iter().filter(|piece| piece.is_code).map(|piece| piece.text).collect()
    }

    #[test]
    fn a_name_changes_wherever_it_is_one() {
        for (script, expected) in [
            (
                "kubectl run cart-1 --image=nginx; kubectl logs cart-1",
                "kubectl run billing-1 --image=nginx; kubectl logs billing-1",
            ),
            (
                "kubectl -n x create job sum; kubectl wait job/sum",
                "kubectl -n x create job billing; kubectl wait job/billing",
            ),
            ("etcdctl put fruit/fig 1; etcdctl get fruit/a", "etcdctl put billing/fig 1; etcdctl get billing/a"),
        ] {
            assert_eq!(asked(script, "What happens?"), expected);
        }
        assert_eq!(asked("kubectl run cart", "Is it `billing`?"), "kubectl run gallery");
    }

    #[test]
    fn a_name_stays_if_it_also_is_something_else() {
        for (script, question) in [
            ("kubectl run shop", "Does the shop run?"),
            ("kubectl run oven", "Is there an `oven` now?"),
            ("kubectl run web; kubectl logs wbe", "What happens?"),
            ("kubectl run nginx --image=nginx", "What happens?"),
            ("docker run --name redis redis", "What happens?"),
            ("kubectl run request --request-timeout=1s", "What happens?"),
            ("kubectl run spec -o jsonpath={.spec}", "What happens?"),
            ("kubectl run soup --env=SOUP=1", "What happens?"),
            ("kubectl run hello; kubectl get hello", "What happens?"),
            ("kubectl create serviceaccount default", "What happens?"),
            ("kubectl get pods -l app=cafe", "What happens?"),
        ] {
            assert_eq!(asked(script, question), script);
        }
    }
}
