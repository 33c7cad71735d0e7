//! The learner's own notes.

use super::{Page, draft, export, import, reopened, save};
use crate::store::Store;
use crate::store::memory::{Profile, run};
use crate::store::notes::Content;

fn add(page: &Page, files: &[(&str, &str)]) -> Option<Vec<String>> {
    let file = |(path, text): &(&str, &str)| match path.ends_with(".png") {
        true => ((*path).to_owned(), Content::Picture(text.as_bytes().to_vec())),
        false => ((*path).to_owned(), Content::Text((*text).to_owned())),
    };
    run(page.add_notes(files.iter().map(file))).ok()
}

fn paths(page: &Page) -> Vec<String> {
    run(page.notes()).unwrap().iter().flat_map(|bundle| bundle.paths().collect::<Vec<_>>()).collect()
}

#[test]
fn a_folder_replaces_its_namesake_and_leaves_nothing_behind() {
    let profile = Profile::default();
    let page = Store::new(&profile);
    add(&page, &[("cka/a.md", "A"), ("cka/old.png", "1"), ("cka0/b.png", "2"), ("cka.md", "B")]);

    let revision = page.notes_revision();
    assert_eq!(add(&page, &[("cka/new.md", "C")]), Some(vec!["cka".to_owned()]));
    assert_ne!(page.notes_revision(), revision);
    assert_eq!(paths(&Store::new(&profile)), ["cka/new.md", "cka.md", "cka0/b.png"]);
    assert!(run(page.picture("cka/old.png")).is_err());
    assert_eq!(run(page.picture("cka0/b.png")).unwrap(), b"2");

    for name in ["cka", "cka.md", "cka0"] {
        run(page.remove_notes(name)).unwrap();
    }
    assert!(profile.rows.borrow().is_empty());
}

#[test]
fn refused_notes_leave_the_earlier_ones() {
    let profile = Profile::default();
    let page = Store::new(&profile);
    add(&page, &[("cka/a.md", "A")]);

    profile.row_limit.set(Some(100));
    assert_eq!(add(&page, &[("cka/b.md", "B"), ("cka/b.png", &"x".repeat(200))]), None);
    assert_eq!(paths(&page), ["cka/a.md"]);
}

#[test]
fn an_import_adds_notes_once_and_replaces_none() {
    let (first, second) = (Profile::default(), Profile::default());
    let (from, to) = (Store::new(&first), Store::new(&second));
    save(&from, draft("aF"));
    add(&from, &[("a.md", "theirs"), ("cka/ü b.md", "B"), ("cka/b.png", "picture")]);
    add(&to, &[("a.md", "ours")]);

    let (backup, report) = export(&from);
    assert_eq!(report.words("Has", ""), "Has 1 cluster and your notes.");
    assert!(import(&to, &backup).has_notes);
    assert!(!import(&to, &backup).has_notes);

    assert_eq!(paths(&to), ["a (2).md", "a.md", "cka/ü b.md", "cka/b.png"]);
    assert_eq!(run(to.picture("cka/b.png")).unwrap(), b"picture");
    assert_eq!(reopened(&second, "id"), reopened(&first, "id"));
}

#[test]
fn the_first_format_stays_readable() {
    let profile = Profile::default();
    let page = Store::new(&profile);
    let row = b"\x01\x01f\x01\x05/a.md\x03# A\x01\x06/b.png\x01";
    profile.rows.borrow_mut().insert((super::Table::Files, "notes text f".to_owned()), row[..].into());
    assert_eq!(run(page.notes()).unwrap()[0].text("f/a.md"), Some("# A"));

    let other = Profile::default();
    let page = Store::new(&other);
    let report = import(
        &page,
        "kubarium-backup 1\npicture L2IucG5n eA==\nnotes 1 AWYBBS9hLm1kAyMgQQEGL2IucG5nAQ==\nnotes 1 AQ==\n",
    );
    assert_eq!(report.troubles, ["Line 4 is damaged, and is left out."]);
    assert_eq!(paths(&page), ["f/a.md", "f/b.png"]);
}

#[test]
fn an_import_tells_pictures_of_the_same_size_apart() {
    let (first, second) = (Profile::default(), Profile::default());
    let (from, to) = (Store::new(&first), Store::new(&second));
    add(&from, &[("cka/a.md", "A"), ("cka/b.png", "pink")]);
    add(&to, &[("cka/a.md", "A"), ("cka/b.png", "blue")]);

    let (backup, _) = export(&from);
    assert!(import(&to, &backup).has_notes);
    assert!(!import(&to, &backup).has_notes);
    assert_eq!(run(to.picture("cka (2)/b.png")).unwrap(), b"pink");
}
