//! A cluster that you have begun in an earlier release opens in the note as it is now.
//!
//! `KUBARIUM_NOTES` and `KUBARIUM_ALL` choose more notes, as for the curious reader.

use super::curious::is_chosen;
use super::*;
use crate::drills::CONTENT;
use crate::moved::COMPONENTS_OF_E483AB0DE;
use page::moved::new_address;

/// A note with these steps, and without the setup that today's note has.
fn released(slug: &str, steps: &str) -> Note {
    let step = |id| format!("```step {id}\nDo it\n--- do\necho {id} | tee -a mine.txt\n--- output\n{id}\n```\n");
    // Today's page cannot tick a step under an ID that it renames.
    let is_renamed =
        |id: &str| new_address(&note(slug), &format!("step-{id}")).is_some_and(|(_, new)| new.starts_with("step-"));
    let body = String::from_iter(steps.split(' ').filter(|id| !is_renamed(id)).map(step));
    let text = format!("---\ntitle: T\nsummary: S.\nsection: A\nworld: kubernetes\netcd: current\n---\n{body}");
    lesson::parse_note(&format!("{slug}.md"), &text).unwrap()
}

#[test]
fn a_half_done_component_of_e483ab0de_keeps_its_files_and_can_be_finished() {
    for (slug, steps) in COMPONENTS_OF_E483AB0DE.into_iter().filter(|(slug, _)| is_chosen(slug, *slug == "kubelet")) {
        let mut reader = Reader::arrive(Browser::start(), &released(slug, steps));
        (0..3).for_each(|_| reader.request(Request::Solve));

        reader.note = CONTENT.notes.iter().find(|(_, note)| note.slug == slug).unwrap().1.clone();
        reader.reload();
        reader.enter("wc -l mine.txt");
        assert!(reader.console.contains("3 mine.txt"), "{}", reader.situation());

        reader.goes_on = false;
        for _ in 0..reader.note.steps().len() {
            let current = reader.status().current;
            if reader.status().done.get(current) == Some(&false) {
                reader.request(Request::Solve);
            }
            if reader.status().done.get(current) == Some(&false) {
                assert!(reader.status().can_restart, "{}", reader.situation());
                reader.request(Request::Repair);
                reader.request(Request::Solve);
            }
            reader.click(Request::Next);
        }
        assert!(reader.status().done.iter().all(|is_done| *is_done), "{}", reader.situation());
    }
}
