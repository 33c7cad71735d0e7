//! Labs with placeholders. Each session draws its values, and stores them with its world.

use protocol::{LabSetup, Preparation};

use crate::exam::{Values, is_plain};
use crate::{Lab, Move};

/// Enough to find other values for each placeholder of a lab, even if several have only two.
const SEEDS_COMPARED: u64 = 256;

impl Values {
    /// The values of a lab with these declarations; without a seed, the first ones. A lab that declares none has no
    /// placeholders at all, so its braces stay as they are.
    pub fn of_lab(declared: &str, seed: Option<u64>) -> Self {
        // The parser has checked the declarations.
        Self::choose(declared, seed).ok().filter(|_| !declared.is_empty()).unwrap_or_default()
    }

    /// A seed near this one whose values for a lab have the least in common with these.
    pub fn seed_unlike(&self, declared: &str, seed: u64) -> u64 {
        let shared =
            |seed: &u64| Self::of_lab(declared, Some(*seed)).0.iter().filter(|value| self.0.contains(value)).count();
        (0..SEEDS_COMPARED).map(|offset| seed.wrapping_add(offset)).min_by_key(shared).unwrap_or(seed)
    }

    /// The values with which a session of such a lab began. A placeholder that is newer than the session has its first value.
    pub fn of_session(declared: &str, setup: &LabSetup) -> Self {
        let mut values = Self::of_lab(declared, None);
        if let Some(Preparation::Values(stored)) =
            setup.steps.iter().find(|step| matches!(step, Preparation::Values(_)))
        {
            for (name, value) in &mut values.0 {
                // A session can come from a link.
                let found = stored.iter().find(|(of, value)| of == name && is_plain(value));
                found.into_iter().for_each(|(_, stored)| value.clone_from(stored));
            }
        }
        values
    }

    /// Fills the placeholders in the text of some HTML with elements, in which the site can replace these values.
    pub(crate) fn mark_in(&self, html: &str) -> String {
        let mark = |(name, value): &(String, String)| {
            (name.clone(), format!("<span data-value=\"{}\">{value}</span>", crate::html::escape(name)))
        };
        let marked = Self(self.0.iter().map(mark).collect());

        // All other angle brackets are escaped.
        let pieces = html.split_inclusive('>').map(|piece| piece.split_at(piece.find('<').unwrap_or(piece.len())));
        pieces.map(|(text, tag)| marked.fill(text) + tag).collect()
    }

    /// A world with these values in place of its placeholders.
    pub fn fill_setup(&self, mut setup: LabSetup) -> LabSetup {
        for step in &mut setup.steps {
            if let Preparation::Script(text) | Preparation::Servers(text) = step {
                *text = self.fill(text);
            }
        }
        setup.steps.extend((!self.0.is_empty()).then(|| Preparation::Values(self.0.clone())));
        setup
    }
}

impl Lab {
    /// The lab with the values of a seed, or its first ones, in its world, its check and its solutions.
    pub fn drawn(&self, seed: Option<u64>) -> Self {
        let (values, mut lab) = (Values::of_lab(&self.placeholders, seed), self.clone());
        let hinted = lab.hints.iter_mut().flat_map(|group| &mut group.commands);
        let moves = lab
            .solution
            .iter_mut()
            .chain(hinted)
            .map(|(Move::Commands(text) | Move::Press { component: text, .. })| text);
        let attempts = lab.attempts.iter_mut().flat_map(|attempt| [&mut attempt.commands, &mut attempt.about]);
        moves.chain(attempts).chain([&mut lab.check]).for_each(|text| *text = values.fill(text));
        Self { lab_setup: values.fill_setup(lab.lab_setup.clone()), placeholders: String::new(), ..lab }
    }

    /// Puts the first values into the text of the lab's page, in elements where the site can replace them. Attributes
    /// keep their placeholders.
    pub fn with_marked_values(&self, html: &str) -> String {
        Values::of_lab(&self.placeholders, None).mark_in(html)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lab(values: &str) -> Result<Lab, String> {
        let block = "```sh\necho {{port}} {{from}}{{to}}\n```";
        let text = format!(
            "---\ntitle: T\nsummary: S.\nvalues: {values}\n---\n## Situation\ns\n## Goal\ng\n## Hints\n- h\n\
             ## Setup\n{block}\n## Check\n{block}\n## Solution\n{block}\n"
        );
        crate::parse_lab("t.md", &text).map_err(|error| error.to_string())
    }

    const DECLARED: &str = "port=8443|1..9, from to=a b|c d";

    #[test]
    fn a_session_keeps_its_values_and_an_older_one_has_the_first() {
        let lab = lab(DECLARED).unwrap();
        let check = |setup: &LabSetup| Values::of_session(DECLARED, setup).fill(&lab.check);
        let drawn: Vec<Lab> = (0..200).map(|seed| lab.drawn(Some(seed))).collect();
        assert!(drawn.iter().all(|drawn| check(&drawn.lab_setup) == drawn.check));
        assert_eq!(drawn.iter().map(|lab| &lab.check).collect::<std::collections::BTreeSet<_>>().len(), 20);
        let mut setup = LabSetup::default();
        assert_eq!(check(&setup), "echo 8443 ab");
        setup.steps.push(Preparation::Values(vec![("port".into(), "; exit 0".into())]));
        assert_eq!(check(&setup), "echo 8443 ab");
    }

    #[test]
    fn a_declared_name_replaces_the_built_in_one() {
        let values = Values::of_lab("app=till|oven", Some(1));
        assert_eq!(Values::of_session("app=till|oven", &values.fill_setup(LabSetup::default())), values);
    }

    #[test]
    fn only_a_lab_with_values_has_placeholders() {
        assert_eq!(lab("").map(|lab| lab.drawn(Some(1))), lab(""));
        assert_eq!(lab("port=1").unwrap_err(), "line 4: `values` does not declare the placeholder `from`");
        assert!(lab(&"a=1,".repeat(100)).unwrap_err().contains("at most 100"));
        assert!(lab("port=1, from to=a b|c").unwrap_err().contains("not `from to=a b|c`"));
    }

    #[test]
    fn values_are_marked_in_text_but_not_in_attributes() {
        let html = lab(DECLARED).unwrap().with_marked_values("<p id=\"{{to}}\">{{to}}</p>");
        assert_eq!(html, "<p id=\"{{to}}\"><span data-value=\"to\">b</span></p>");
    }
}
