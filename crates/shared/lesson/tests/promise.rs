//! Content written for the first release keeps working: addresses that courses link to, and pages in its format.

use lesson::{folder, html, parse_lab, parse_note};
use std::path::Path;

fn read(name: &str) -> String {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("testdata").join(name);
    std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

#[test]
fn every_address_of_the_first_release_leads_to_its_page() {
    let content = folder::read(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../content"));
    let content = content.unwrap_or_else(|problems| panic!("{} files cannot be read", problems.len()));
    let notes = content.notes.iter().map(|(_, note)| format!("notes/{}", note.slug));
    let labs = content.labs.iter().map(|(_, lab)| format!("labs/{}", lab.slug));
    let pages: Vec<String> = notes.chain(labs).collect();
    let promised = read("addresses.txt");
    let missing: Vec<&str> = promised.lines().filter(|address| !pages.iter().any(|page| page == address)).collect();
    assert!(missing.is_empty(), "no page answers at {missing:?}");
}

#[test]
fn pages_written_for_the_first_release_are_read_whole() {
    let note = parse_note("notes/01-sample-note.md", &read("01-sample-note.md")).expect("it is a note");
    assert_eq!((note.runs().len(), note.order, note.warnings.len()), (3, 7, 0), "{:?}", note.warnings);
    let lab = parse_lab("labs/02-sample-lab.md", &read("02-sample-lab.md")).expect("it is a lab");
    assert_eq!(
        (lab.lab_setup.members, lab.lab_setup.mirror, lab.lab_setup.flags.len(), lab.hints[0].hints.len()),
        (5, true, 2, 2)
    );
    assert_eq!(lab.lab_setup.check(), Ok(()));
}

/// `anchors.txt` lists the ids of all headings that a release had.
#[test]
fn every_anchor_of_a_release_is_on_its_page_once() {
    let content = folder::read(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../content"));
    let content = content.unwrap_or_else(|problems| panic!("{problems:#?}"));
    let context = html::Context::new("/", &content.glossary);
    let page = |slug: &str| {
        let (_, note) = content.notes.iter().find(|(_, note)| note.slug == slug).expect("the note exists");
        html::body(&context, note)
    };
    let promised = read("anchors.txt");
    let mut lost = Vec::new();
    for (slug, ids) in promised.lines().filter_map(|line| line.split_once(": ")) {
        let page = page(slug);
        let is_lost = |id: &&str| page.matches(&format!(" id=\"{id}\"")).count() != 1;
        lost.extend(ids.split(' ').filter(is_lost).map(|id| format!("{slug}#{id}")));
    }
    assert!(lost.is_empty(), "add these to content/anchors.txt: {lost:#?}");
    assert!(page("probes").contains("<h2 id=\"three-kinds-of-probes\"><span id=\"three-questions\"></span>"));
}
