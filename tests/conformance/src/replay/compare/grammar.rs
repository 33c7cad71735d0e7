//! Generates command lines from a grammar. README.md describes the format.

use std::collections::BTreeMap;

use sim::Random;

use crate::replay::Result;

/// How many of a million plain commands get a typing mistake.
const MISTAKE_RATE: u32 = 120_000;
/// The most choices in one line, which ends a word that contains itself.
const CHOICES_MAX: usize = 200;

/// A generated line.
#[derive(Debug, PartialEq)]
pub struct Line {
    pub text: String,
    /// Otherwise, it only prepares other lines.
    pub is_compared: bool,
}

#[derive(Clone, Copy, PartialEq)]
enum Role {
    Preparation,
    Exact,
    OpenToMistakes,
}

struct Template<'a> {
    role: Role,
    count: usize,
    text: &'a str,
}

/// A parsed file.
pub struct Grammar<'a> {
    words: BTreeMap<&'a str, &'a str>,
    scenes: Vec<Vec<Template<'a>>>,
}

impl<'a> Grammar<'a> {
    /// Fails for a line that is no comment, word, title or template.
    pub fn parse(text: &'a str) -> Result<Self> {
        let mut grammar = Self { words: BTreeMap::new(), scenes: Vec::new() };

        for line in text.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
            let invalid = || format!("the grammar has an invalid line: {line}");
            let (mark, text) = line.split_once(' ').ok_or_else(invalid)?;
            match (mark, grammar.scenes.last_mut()) {
                ("==", _) => grammar.scenes.push(Vec::new()),
                (word, None) => drop(grammar.words.insert(word, text.strip_prefix("= ").ok_or_else(invalid)?)),
                ("+", Some(scene)) => scene.push(Template { role: Role::Preparation, count: 1, text }),
                ("$", Some(scene)) => scene.push(Template { role: Role::Exact, count: 1, text }),
                (count, Some(scene)) => {
                    let count = count.parse().map_err(|_| invalid())?;
                    scene.push(Template { role: Role::OpenToMistakes, count, text });
                }
            }
        }
        Ok(grammar)
    }

    /// The lines of the first scene, and then those of the others in a random order.
    pub fn generate(&self, seed: u64) -> Result<Vec<Line>> {
        let mut random = Random::new(seed);
        let mut scenes: Vec<&Vec<Template>> = self.scenes.iter().collect();
        for last in 2..scenes.len() {
            scenes.swap(last, 1 + pick(&mut random, last));
        }

        let mut lines = Vec::new();
        for Template { role, count, text } in scenes.into_iter().flatten() {
            for _ in 0..*count {
                let mut text = self.expand(text, &mut random)?;
                if *role == Role::OpenToMistakes && random.chance(MISTAKE_RATE) {
                    text = mistype(&text, &mut random);
                }
                lines.push(Line { text, is_compared: *role != Role::Preparation });
            }
        }
        Ok(lines)
    }

    /// Makes the choices in a template, from the innermost one outward.
    fn expand(&self, template: &str, random: &mut Random) -> Result<String> {
        let mut text = template.to_owned();

        for _ in 0..CHOICES_MAX {
            let Some((before, rest)) = text.rsplit_once('⟨') else { return Ok(text.trim_end().to_owned()) };
            let (inner, after) = rest.split_once('⟩').ok_or_else(|| format!("a bracket is not closed: {template}"))?;
            let choices: Vec<&str> = inner.split('|').collect();

            text = match (self.words.get(inner), &choices[..]) {
                (Some(choices), _) => format!("{before}⟨{choices}⟩{after}"),
                (None, [word]) => return Err(format!("the word {word:?} is not defined: {template}").into()),
                (None, choices) => format!("{before}{}{after}", choices[pick(random, choices.len())]),
            };
        }
        Err(format!("a word contains itself: {template}").into())
    }
}

fn pick(random: &mut Random, count: usize) -> usize {
    random.below(count as u64) as usize
}

/// Changes one argument. A line with quotes or the shell's operators stays as it is, because the shell is not under test.
fn mistype(line: &str, random: &mut Random) -> String {
    let mut words: Vec<String> = line.split(' ').map(str::to_owned).collect();
    let is_plain = line.chars().all(|letter| letter.is_ascii_alphanumeric() || " -_/=.,:$".contains(letter));
    if !is_plain || words.len() < 3 {
        return line.to_owned();
    }

    let at = 1 + pick(random, words.len() - 1);
    let word = &mut words[at];
    match pick(random, 6) {
        0 => *word = word.to_uppercase(),
        1 => drop(word.pop()),
        2 => *word = word.replacen('=', " ", 1).replacen("--", "", 1),
        3 => drop(words.remove(at)),
        4 => words.swap(at, 1),
        _ => words.insert(at, "all".to_owned()),
    }
    words.join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn generate(text: &str, seed: u64) -> Result<Vec<String>> {
        Ok(Grammar::parse(text)?.generate(seed)?.into_iter().map(|line| line.text).collect())
    }

    #[test]
    fn every_choice_and_order_occurs_and_the_first_scene_stays_first() {
        let text = "pet = cat|⟨big|old⟩ dog\n== a\n+ start\n== b\n$ ⟨pet⟩⟨|s⟩\n== c\n$ end";
        let mut found: Vec<String> = (0..200).map(|seed| generate(text, seed).unwrap().join(",")).collect();
        found.sort();
        found.dedup();

        assert_eq!(found.len(), 3 * 2 * 2);
        assert!(found.iter().all(|lines| lines.starts_with("start,")));
        assert!(found.contains(&"start,end,old dogs".to_owned()));
    }

    #[test]
    fn only_counted_plain_lines_get_mistakes() {
        let changed = |template: &str, text: &str| {
            (0..100).any(|seed| generate(&format!("== a\n{template} {text}"), seed).unwrap() != [text])
        };

        assert!(changed("1", "tool get key"));
        assert!(!changed("$", "tool get key"));
        assert!(!changed("1", "tool get key | cat"));
    }

    #[test]
    fn a_faulty_grammar_is_refused() {
        for text in ["word a|b", "== a\nx y", "== a\n$ ⟨a|b", "== a\n$ ⟨unknown⟩", "a = ⟨a⟩|⟨a⟩\n== a\n$ ⟨a⟩"]
        {
            assert!(generate(text, 1).is_err(), "{text}");
        }
    }

    #[test]
    fn the_grammars_of_the_project_give_the_same_lines_for_a_seed() {
        for name in ["etcdctl", "kubectl", "registry"] {
            let text = crate::replay::read(&format!("comparisons/{name}.txt")).unwrap();
            let [first, again, other] = [1, 1, 2].map(|seed| generate(&text, seed).unwrap());

            assert_eq!(first, again);
            assert_ne!(first, other);
        }
    }
}
