//! The list of labs: which labs match the learner's filters, and which one comes next.

use crate::store::kinds::labs::Entry;
use lesson::exam::{DOMAINS, LEVELS};
use lesson::lab_list::{ListedLab, Subject};

/// The choices for the longest duration of a lab, in minutes.
pub const MINUTES: [u32; 3] = [5, 10, 20];
/// The stored value of [`Filters::hides_solved`].
pub const UNSOLVED: &str = "unsolved";

/// How far the learner has come with a lab.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    New,
    Started,
    Solved,
}

impl Standing {
    pub fn of(lab: &ListedLab, progress: &[Entry]) -> Self {
        match progress.iter().find(|(slug, _)| *slug == lab.slug) {
            None => Self::New,
            Some((_, false)) => Self::Started,
            Some((_, true)) => Self::Solved,
        }
    }
}

/// What the learner has chosen above the list. The default matches every lab.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Filters {
    /// An id from [`exam_choices`]; empty for any.
    pub exam: String,
    /// One of [`LEVELS`]; empty for any.
    pub level: String,
    pub most_minutes: Option<u32>,
    pub hides_solved: bool,
}

impl Filters {
    /// Reads the stored filters. A choice that the list no longer offers is dropped, because you could not undo it.
    pub fn from_text(text: &str, subjects: &[Subject]) -> Self {
        let line = |number| text.lines().nth(number).unwrap_or_default();
        let exams = exam_choices(subjects).into_iter().flat_map(|(_, choices)| choices);
        Self {
            exam: exams.map(|(id, _)| id).find(|id| id == line(0)).unwrap_or_default(),
            level: LEVELS.into_iter().find(|level| *level == line(1)).unwrap_or_default().to_owned(),
            most_minutes: line(2).parse().ok().filter(|minutes| MINUTES.contains(minutes)),
            hides_solved: line(3) == UNSOLVED,
        }
    }

    /// A line for each filter.
    pub fn to_text(&self) -> String {
        let minutes = self.most_minutes.map(|minutes| minutes.to_string()).unwrap_or_default();
        [self.exam.as_str(), &self.level, &minutes, if self.hides_solved { UNSOLVED } else { "" }].join("\n")
    }

    pub fn is_set(&self) -> bool {
        *self != Self::default()
    }

    /// A lab that names no duration matches no limit on it.
    pub fn matches(&self, lab: &ListedLab, standing: Standing) -> bool {
        let is_chosen = |domain: &String| *domain == self.exam || domain.split('-').next() == Some(&self.exam);
        (self.exam.is_empty() || lab.exam.iter().any(is_chosen))
            && (self.level.is_empty() || self.level == lab.level)
            && self.most_minutes.is_none_or(|most| (1..=most).contains(&lab.minutes))
            && !(self.hides_solved && standing == Standing::Solved)
    }
}

fn all(subjects: &[Subject]) -> impl Iterator<Item = &ListedLab> + Clone {
    subjects.iter().flat_map(|subject| &subject.labs)
}

/// Each exam with its choices, as ids and labels: the whole exam, and each of its domains that has a lab.
pub fn exam_choices(subjects: &[Subject]) -> [(&'static str, Vec<(String, String)>); 2] {
    let has_lab = |id: &str| all(subjects).any(|lab| lab.exam.iter().any(|domain| domain == id));
    ["CKA", "CKAD"].map(|exam| {
        let mut choices = vec![(exam.to_lowercase(), format!("All of {exam}"))];
        let domains = DOMAINS.iter().filter(|domain| domain.exam == exam && has_lab(domain.id));
        choices.extend(domains.map(|domain| (domain.id.to_owned(), domain.name.to_owned())));
        (exam, choices)
    })
}

/// The first unsolved lab that matches: of the [advised ones](crate::track::History::advised_labs), or else of the list.
pub fn next_lab(subjects: &[Subject], filters: &Filters, progress: &[Entry], advised: &[&str]) -> Option<ListedLab> {
    let is_open = |lab: &&ListedLab| {
        let standing = Standing::of(lab, progress);
        standing != Standing::Solved && filters.matches(lab, standing)
    };

    let advised = advised.iter().filter_map(|slug| all(subjects).find(|lab| lab.slug == *slug));
    advised.chain(all(subjects)).find(is_open).cloned()
}

/// What the top of the list says.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Overview {
    pub total: usize,
    pub solved: usize,
    pub matching: usize,
}

impl Overview {
    pub fn new(subjects: &[Subject], filters: &Filters, progress: &[Entry]) -> Self {
        let labs = all(subjects).map(|lab| (lab, Standing::of(lab, progress)));
        let matching = labs.clone().filter(|(lab, standing)| filters.matches(lab, *standing));

        Self {
            total: labs.clone().count(),
            solved: labs.filter(|(_, standing)| *standing == Standing::Solved).count(),
            matching: matching.count(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn subjects() -> Vec<Subject> {
        let lab = |(slug, domain, level, minutes): (&str, &str, &str, u32)| ListedLab {
            slug: slug.into(),
            exam: vec![domain.into()],
            level: level.into(),
            minutes,
            ..ListedLab::default()
        };
        let labs = [("a", "cka-storage", "easy", 5), ("b", "ckad-build", "hard", 20), ("c", "ckad-build", "easy", 0)];
        vec![Subject { title: "All".into(), labs: labs.map(lab).into() }]
    }

    fn progress() -> Vec<Entry> {
        vec![("a".into(), true), ("c".into(), false)]
    }

    #[test]
    fn a_lab_has_to_match_every_filter() {
        let subjects = subjects();
        for (stored, expected) in [
            ("\n\n\n", "abc"),
            ("cka\n\n\n", "a"),
            ("ckad-build\neasy\n\n", "c"),
            ("\n\n20\n", "ab"),
            ("\n\n10\n", "a"),
            ("\n\n\nunsolved", "bc"),
        ] {
            let filters = Filters::from_text(stored, &subjects);
            let matching = all(&subjects).filter(|lab| filters.matches(lab, Standing::of(lab, &progress())));
            assert_eq!(matching.map(|lab| lab.slug.as_str()).collect::<String>(), expected, "{stored:?}");
            assert_eq!(filters.to_text(), stored);
        }
    }

    #[test]
    fn a_domain_without_a_lab_is_no_choice() {
        let [(_, choices), _] = exam_choices(&subjects());
        assert_eq!(choices, [("cka".into(), "All of CKA".into()), ("cka-storage".into(), "Storage".into())]);
        assert!(!Filters::from_text("cka-cluster\nimpossible\n7\nsolved", &subjects()).is_set());
    }

    #[test]
    fn the_next_lab_is_an_advised_one_if_one_matches() {
        let subjects = subjects();
        let filters = |stored| Filters::from_text(stored, &subjects);
        let next = |stored| next_lab(&subjects, &filters(stored), &progress(), &["a", "c"]).map(|lab| lab.slug);

        assert_eq!(["", "\nhard", "cka"].map(next), [Some("c".into()), Some("b".into()), None]);

        let overview = Overview::new(&subjects, &filters("\neasy"), &progress());
        assert_eq!(overview, Overview { total: 3, solved: 1, matching: 2 });
    }
}
