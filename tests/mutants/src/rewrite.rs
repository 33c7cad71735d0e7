//! Rewrites a source file so that a switch at each site selects the original code or a mutant.

use std::cmp::Reverse;
use std::fmt::Write;
use std::iter::Peekable;
use std::ops::Range;

use crate::listing::{Mutant, Source};
use crate::sites::{Form, Site};

/// The name of the module `switch` in a mutated crate.
pub(crate) const MODULE: &str = "mutant_switch";

/// A source file with switches. Positions are bytes of the new text.
#[derive(Default)]
pub(crate) struct Rewritten {
    pub(crate) text: String,
    /// The code of each mutant, with its number.
    variants: Vec<(Range<usize>, usize)>,
    /// Each site, with the numbers of its mutants.
    sites: Vec<(Range<usize>, Form, Vec<usize>)>,
}

impl Rewritten {
    pub(crate) fn new(source: &Source) -> Rewritten {
        let mut mutants: Vec<&Mutant> = source.mutants.iter().filter(|mutant| mutant.is_viable).collect();
        // Outer sites come first.
        mutants.sort_by_key(|mutant| (mutant.site.start, Reverse(mutant.site.end), mutant.site.form));
        let mut sites = mutants.chunk_by(|one, other| one.site == other.site).peekable();
        let mut rewritten = Rewritten::default();
        rewritten.copy(&source.text, 0..source.text.len(), &mut sites);
        rewritten
    }

    /// Copies a piece of the original, with switches at the sites in it.
    fn copy<'a>(
        &mut self,
        original: &str,
        mut piece: Range<usize>,
        sites: &mut Peekable<impl Iterator<Item = &'a [&'a Mutant]>>,
    ) {
        while let Some(mutants) = sites.next_if(|mutants| mutants[0].site.end <= piece.end) {
            let Site { start, end, form } = mutants[0].site;
            self.text.push_str(&original[piece.start..start]);
            piece.start = end;
            let (from, pick) = (self.text.len(), format!("crate::{MODULE}::pick({})", mutants[0].switch));
            if form == Form::Pattern {
                let _ = write!(self.text, "{} if {pick} == 0", &original[start..end]);
            } else {
                let (open, close) = if form == Form::Body { ('{', '}') } else { ('(', ')') };
                // The original comes first, so that the compiler reports a type mismatch at the mutant.
                let _ = write!(self.text, "{open}match {pick} {{ 0 => ");
                self.copy(original, start..end, sites);
                self.add_variants(original, mutants);
                let _ = write!(self.text, " }}{close}");
            }
            self.sites.push((from..self.text.len(), form, mutants.iter().map(|mutant| mutant.number).collect()));
        }
        self.text.push_str(&original[piece]);
    }

    fn add_variants(&mut self, original: &str, mutants: &[&Mutant]) {
        for (index, Mutant { number, span, replacement, site, .. }) in mutants.iter().enumerate() {
            let pattern = if index + 1 == mutants.len() { "_".to_owned() } else { number.to_string() };
            let _ = write!(self.text, ", {pattern} => ");
            let from = self.text.len();
            let (before, after) = (&original[site.start..span.start], &original[span.end..site.end]);
            let _ = write!(self.text, "{before} {replacement} {after}");
            self.variants.push((from..self.text.len(), *number));
        }
    }

    /// The mutants to remove because of a compile error, which points to the bytes in `places`, most important first.
    pub(crate) fn blame(&self, places: &[usize]) -> Vec<usize> {
        let variant = |place| self.variants.iter().find(|(code, _)| code.contains(place));
        if let Some((_, number)) = places.iter().find_map(variant) {
            return vec![*number];
        }
        // The switch itself changes a type or a lifetime. Inner sites come first.
        let around = |place| self.sites.iter().filter(move |(code, ..)| code.contains(place));
        let expression = places.iter().flat_map(around).find(|(_, form, _)| *form != Form::Body);
        if let Some((.., numbers)) = expression {
            return numbers.clone();
        }
        let Some((body, ..)) = places.iter().flat_map(around).next() else { return Vec::new() };
        let inside = self.sites.iter().filter(|(code, ..)| body.contains(&code.start));
        inside.flat_map(|(.., numbers)| numbers.iter().copied()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::listing::Genre;
    use crate::sites::Sites;

    /// A file with mutants, each given by its genre, the first occurrence of a text, and the replacement.
    fn rewritten(text: &str, mutants: &[(Genre, &str, &str)]) -> Rewritten {
        let sites = Sites::of(text).expect("valid Rust");
        let mutant = |(number, (genre, old, new)): (usize, &(Genre, &str, &str))| {
            let span = text.find(old).map(|at| at..at + old.len()).expect("the text occurs");
            let (site, replacement) = (sites.find(*genre, &span)?, (*new).to_owned());
            let name = String::new();
            Some(Mutant { name, lines: 1..2, number, switch: number, span, replacement, site, is_viable: true })
        };
        Rewritten::new(&Source { text: text.to_owned(), mutants: (1..).zip(mutants).filter_map(mutant).collect() })
    }

    fn words(rewritten: &Rewritten) -> String {
        rewritten.text.replace("crate::mutant_switch::", "").split_whitespace().collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn a_mutant_of_an_operator_replaces_its_whole_chain_and_contains_no_switch() {
        let mutants =
            [(Genre::BinaryOperator, "*", "+"), (Genre::BinaryOperator, "/", "%"), (Genre::UnaryOperator, "!", "")];
        assert_eq!(
            words(&rewritten("fn f() { g(!é * b / c) }", &mutants)),
            "fn f() { g((match pick(1) { 0 => (match pick(3) { 0 => !é, _ => é }) * b / c, \
             1 => !é + b / c, _ => !é * b % c })) }"
        );
    }

    #[test]
    fn bodies_are_replaced_and_arms_are_skipped() {
        let mutants = [(Genre::FnValue, "match a { 1 => 2, _ => 3 }", "0"), (Genre::MatchArm, "1 => 2,", "")];
        assert_eq!(
            words(&rewritten("fn f() -> u8 { match a { 1 => 2, _ => 3 } }", &mutants)),
            "fn f() -> u8 {match pick(1) { 0 => { match a { 1 if pick(2) == 0 => 2, _ => 3 } }, _ => { 0 } }}"
        );
    }

    #[test]
    fn constants_and_bindings_get_no_switch() {
        let text = "const A: u8 = 1 + 2; const fn f() { 3 * 4 } fn g() { if let A = a && b { } }";
        let mutants = ["+", "*", "&&"].map(|operator| (Genre::BinaryOperator, operator, "-"));
        assert_eq!(rewritten(text, &mutants).text, text);
    }

    #[test]
    fn a_compile_error_removes_as_few_mutants_as_possible() {
        let mutants = [
            (Genre::FnValue, "g(a + b); h()", "()"),
            (Genre::BinaryOperator, "+", "-"),
            (Genre::BinaryOperator, "+", "*"),
        ];
        let file = rewritten("fn f() { g(a + b); h() } struct S;", &mutants);
        let blamed = |code| file.blame(&[file.text.find(code).expect("the code occurs")]);
        assert_eq!(blamed("*"), [3]);
        assert_eq!(blamed("+"), [2, 3]);
        assert_eq!(blamed("h()"), [2, 3, 1]);
        assert!(blamed("struct").is_empty());
    }
}
