//! A backtracking matcher for what `regex-lite` refuses: back-references, look-around and `\K`, in Perl syntax.
//!
//! `fancy-regex` can do the same, but contains the engine of `regex`, which is too large for the site's download.

mod parse;

use crate::interp::pattern::in_class;
use crate::os::meter::{self, Work};
use parse::{Alternatives, BEHIND, Node, parse};
use std::rc::Rc;

/// The maximum number of steps for one search, and how many more there can be for each byte of the text. PCRE has such
/// a limit, too.
const STEPS: usize = 400_000;
const STEPS_PER_BYTE: usize = 16;
/// The maximum number of untried alternatives, which limits the memory.
const UNTRIED: usize = 1 << 19;

pub type Spans = Vec<Option<(usize, usize)>>;

pub struct Backtracker {
    whole: Alternatives,
    /// The names of the groups, beginning with group 0.
    names: Vec<Option<String>>,
    ignore_case: bool,
    /// Whether a period matches a line break.
    posix: bool,
}

impl Backtracker {
    /// Returns `None` if the expression is invalid.
    pub fn new(pattern: &str, ignore_case: bool, posix: bool) -> Option<Self> {
        let (whole, names, ignore_case) = parse(pattern, ignore_case)?;
        Some(Self { whole, names, ignore_case, posix })
    }

    /// The groups of the first match at or after `start`. Group 0 is the whole match.
    pub fn captures_at(&self, text: &str, start: usize) -> Option<Spans> {
        let steps = STEPS + STEPS_PER_BYTE * text.len().min(1 << 20);
        let (changes, untried, spans) = Default::default();
        let mut search = Search { regex: self, text, steps, spans, changes, untried };
        let mut from = start;
        while from <= text.len() && search.steps > 0 && !meter::is_exceeded() {
            search.spans = vec![None; self.names.len()];
            search.spans[0] = Some((from, from));
            let before = search.steps;
            let end = search.find(&self.whole, from, None);
            meter::count(Work::Scan, before - search.steps);
            if let Some(end) = end
                && search.steps > 0
            {
                let begin = search.spans[0].map_or(from, |(begin, _)| begin);
                search.spans[0] = Some((begin.min(end), end));
                return Some(search.spans);
            }
            from += text[from..].chars().next().map_or(1, char::len_utf8);
        }
        None
    }

    pub fn group_names(&self) -> &[Option<String>] {
        &self.names
    }
}

/// What remains to be matched, as a list. Alternatives share its end.
type Goals<'a> = Option<Rc<Goal<'a>>>;

struct Goal<'a> {
    part: Part<'a>,
    then: Goals<'a>,
}

enum Part<'a> {
    Nodes(&'a [Node]),
    /// The end of the group with this number, which began at this offset.
    Close(usize, usize),
    /// More repetitions of a [`Node::Repeat`] after this many, of which the last began at this offset.
    Repeat(&'a Node, u32, usize),
    /// The end of repetitions of a single character. If what follows does not match here, there can be fewer of them,
    /// down to this offset.
    Fewer(usize),
}

fn goal<'a>(part: Part<'a>, then: &Goals<'a>) -> Goals<'a> {
    Some(Rc::new(Goal { part, then: then.clone() }))
}

/// A search in progress. It keeps alternatives in a list instead of calling itself, so that the number of repetitions
/// does not depend on the stack.
struct Search<'a> {
    regex: &'a Backtracker,
    text: &'a str,
    /// How many steps are left.
    steps: usize,
    spans: Spans,
    /// The earlier values of changed groups.
    changes: Vec<(usize, Option<(usize, usize)>)>,
    /// What to try if the current alternative fails, the next one last: goals, offset and the number of changes before.
    untried: Vec<(Goals<'a>, usize, usize)>,
}

fn is_word(c: char) -> bool {
    c == '_' || c.is_alphanumeric()
}

impl<'a> Search<'a> {
    /// The end of the first match at an offset. If `end` is given, the match must end there.
    fn find(&mut self, all: &'a [Vec<Node>], at: usize, end: Option<usize>) -> Option<usize> {
        self.untried.clear();
        self.changes.clear();
        self.branch(all, &None, at);
        while let Some((mut goals, mut at, kept)) = self.untried.pop() {
            self.undo(kept);
            loop {
                let Some(first) = goals else {
                    if end.is_none_or(|end| end == at) {
                        return Some(at);
                    }
                    break;
                };
                self.steps = self.steps.saturating_sub(1);
                if self.steps == 0 || self.untried.len() > UNTRIED {
                    self.steps = 0;
                    self.undo(0);
                    return None;
                }
                match self.step(&first, at) {
                    Some(next) => (goals, at) = next,
                    None => break,
                }
            }
        }
        self.undo(0);
        None
    }

    /// The same inside of this search. What it has found is not tried in another way later.
    fn find_inside(&mut self, all: &'a [Vec<Node>], at: usize, end: Option<usize>) -> Option<usize> {
        let outer = (std::mem::take(&mut self.untried), std::mem::take(&mut self.changes));
        let before = self.spans.clone();
        let found = self.find(all, at, end);
        (self.untried, self.changes) = outer;
        self.changes.extend(before.into_iter().enumerate().filter(|(group, old)| self.spans[*group] != *old));
        found
    }

    /// Adds alternatives, so that the first one is tried next.
    fn branch(&mut self, all: &'a [Vec<Node>], then: &Goals<'a>, at: usize) {
        let kept = self.changes.len();
        self.untried.extend(all.iter().rev().map(|nodes| (goal(Part::Nodes(nodes), then), at, kept)));
    }

    fn set(&mut self, group: usize, span: (usize, usize)) {
        let old = self.spans[group].replace(span);
        self.changes.push((group, old));
    }

    /// Sets groups back to their values after this many changes.
    fn undo(&mut self, kept: usize) {
        while self.changes.len() > kept
            && let Some((group, old)) = self.changes.pop()
        {
            self.spans[group] = old;
        }
    }

    fn folded(&self, c: char) -> char {
        if self.regex.ignore_case { c.to_lowercase().next().unwrap_or(c) } else { c }
    }

    /// The length of the character here, if a node for a single character matches it.
    fn single(&self, node: &Node, at: usize) -> Option<usize> {
        let c = self.text[at..].chars().next()?;
        let fits = match node {
            Node::Char(own) => self.folded(*own) == self.folded(c),
            Node::Any => c != '\n' || self.regex.posix,
            Node::Set(ranges, classes, negated) => {
                let has = |c: char| {
                    ranges.iter().any(|(low, high)| (*low..=*high).contains(&c))
                        || classes.iter().any(|(class, inside)| in_class(class, c) == *inside)
                };
                let other = if c.is_lowercase() { c.to_uppercase().next() } else { c.to_lowercase().next() };
                (has(c) || self.regex.ignore_case && other.is_some_and(has)) != *negated
            }
            _ => false,
        };
        fits.then(|| c.len_utf8())
    }

    /// The length of the character before an offset.
    fn before(&self, at: usize) -> Option<usize> {
        self.text[..at].chars().next_back().map(char::len_utf8)
    }

    /// Handles the first goal. Returns the following ones with their offset, or `None` to continue with the next
    /// alternative.
    fn step(&mut self, first: &Rc<Goal<'a>>, at: usize) -> Option<(Goals<'a>, usize)> {
        let then = &first.then;
        match first.part {
            Part::Nodes([]) => {}
            Part::Nodes([node]) => return self.node(node, then, at),
            Part::Nodes([node, others @ ..]) => return self.node(node, &goal(Part::Nodes(others), then), at),
            Part::Close(group, start) => self.set(group, (start, at)),
            Part::Repeat(node, count, start) => return self.repeat(node, count, start, then, at),
            Part::Fewer(least) => {
                if let Some(length) = self.before(at).filter(|_| at > least) {
                    self.untried.push((Some(first.clone()), at - length, self.changes.len()));
                }
            }
        }
        Some((then.clone(), at))
    }

    fn node(&mut self, node: &'a Node, then: &Goals<'a>, at: usize) -> Option<(Goals<'a>, usize)> {
        let fits = match node {
            Node::Char(_) | Node::Any | Node::Set(..) => return Some((then.clone(), at + self.single(node, at)?)),
            Node::Edge(edge) => at == if *edge == '^' { 0 } else { self.text.len() },
            Node::Boundary(wanted) => {
                let before = self.text[..at].chars().next_back().is_some_and(is_word);
                let after = self.text[at..].chars().next().is_some_and(is_word);
                (before != after) == *wanted
            }
            Node::Group(number, all) => {
                let then = number.map_or_else(|| then.clone(), |number| goal(Part::Close(number, at), then));
                self.branch(all, &then, at);
                false
            }
            Node::Atomic(all) => return Some((then.clone(), self.find_inside(all, at, None)?)),
            Node::Back(number) => {
                let (from, to) = self.spans.get(*number).copied().flatten()?;
                let (wanted, end) = (&self.text[from..to], at + to - from);
                let found = self.text.get(at..end)?;
                let same = found == wanted || self.regex.ignore_case && found.to_lowercase() == wanted.to_lowercase();
                return same.then(|| (then.clone(), end));
            }
            Node::Keep => {
                self.set(0, (at, at));
                true
            }
            Node::Look(behind, wanted, all) => {
                let kept = self.changes.len();
                let found = match behind {
                    None => self.find_inside(all, at, None).is_some(),
                    Some(lengths) => self.looks_behind(all, at, *lengths),
                };
                if found && !wanted {
                    self.undo(kept);
                }
                found == *wanted
            }
            Node::Repeat(inner, least, most, false) if matches!(**inner, Node::Char(_) | Node::Any | Node::Set(..)) => {
                let (mut end, mut count, mut fewest) = (at, 0, at);
                while count < *most
                    && let Some(length) = self.single(inner, end)
                {
                    (end, count) = (end + length, count + 1);
                    fewest = if count <= *least { end } else { fewest };
                }
                // The length takes time, too.
                self.steps = self.steps.saturating_sub(count as usize / 16);
                return (count >= *least).then(|| (goal(Part::Fewer(fewest), then), end));
            }
            Node::Repeat(..) => return self.repeat(node, 0, at, then, at),
        };
        fits.then(|| (then.clone(), at))
    }

    /// Whether one of the alternatives ends at an offset.
    fn looks_behind(&mut self, all: &'a [Vec<Node>], at: usize, (shortest, longest): (usize, usize)) -> bool {
        let mut from = at;
        for length in 0..=longest.min(BEHIND) {
            if length >= shortest && self.find_inside(all, from, Some(at)).is_some() {
                return true;
            }
            let Some(length) = self.before(from) else { return false };
            from -= length;
        }
        false
    }

    /// Continues after a number of repetitions: with another one, or with what follows.
    fn repeat(
        &mut self,
        node: &'a Node,
        count: u32,
        start: usize,
        then: &Goals<'a>,
        at: usize,
    ) -> Option<(Goals<'a>, usize)> {
        let Node::Repeat(inner, least, most, is_lazy) = node else { return None };
        let end = (then.clone(), at);
        // After an empty repetition, there could be any number of them.
        if count >= *most || count > *least && start == at {
            return Some(end);
        }
        let rest = goal(Part::Repeat(node, count + 1, at), then);
        let another = (goal(Part::Nodes(std::slice::from_ref(&**inner)), &rest), at);
        if count < *least {
            return Some(another);
        }
        let (first, second) = if *is_lazy { (end, another) } else { (another, end) };
        self.untried.push((second.0, second.1, self.changes.len()));
        Some(first)
    }
}

#[cfg(test)]
mod tests {
    use super::Backtracker;

    #[track_caller]
    fn check(pattern: &str, text: &str, expected: Option<&str>) {
        let regex = Backtracker::new(pattern, false, false).expect("a valid expression");
        let found = regex.captures_at(text, 0).and_then(|spans| spans[0]).map(|(from, to)| &text[from..to]);
        assert_eq!(found, expected, "{pattern} on {text}");
    }

    #[test]
    fn looks_around_repeats_and_refers_back() {
        check(r"(\w+) \1\b", "it is is it", Some("is is"));
        check(r"(?<=name: )\S+", "name: web", Some("web"));
        check(r"(?<!a)b+?", "abcbb", Some("b"));
        check(r"a(?!b)\w*", "ab ac", Some("ac"));
        check(r"kind: \K[A-Z]\w{2,3}", "kind: Podium", Some("Podi"));
        check(r"(a|b)*+c", "ababc", Some("ababc"));
        check(r"(a|ab)(c|bcd)\2?$", "abcd", Some("abcd"));
        check(r"[^\d\s]+\b(?i)X", "12 abx", None);
        check(r"(?>a+)ab|a{2,3}?(?=a)", "aaaab", Some("aa"));
        check(r"(?<=b|cd*)x", "ax cddx", Some("x"));
        check(r"(?!(a)b)a\1?c", "ab ac", Some("ac"));
        check(r"(a|b\1)+$", "aababaa", Some("abaa"));
        check(r"(a?)*?b\1", "aab", Some("aab"));
        check(r"(?=(\w)\1)\w+", "abccd", Some("ccd"));
    }

    #[test]
    fn long_texts_match() {
        let text = "ab".repeat(20_000);
        check(r"(?=a)(ab)*$", &text, Some(&text));
        check(r"((?:ab)+)\1$", &text, Some(&text));
        check(r"(?<=name: )\w+", &format!("{text} name: web"), Some("web"));
    }

    #[test]
    fn expensive_expressions_end() {
        check(r"(?=a)(a+)+$", &format!("{}b", "a".repeat(5_000)), None);
        check(r"(?=a)(ab?)*c", &"a".repeat(100_000), None);
        assert!(Backtracker::new(&"(".repeat(300), false, false).is_none());
    }
}
