//! Tests the checks across files: every mistake in a folder is reported.

use std::fs;
use std::path::{Path, PathBuf};

use lesson::folder;

const NOTE: &str = "---\ntitle: T\nsummary: S.\nsection: A\nfocus: etcd-0\n---\n";

/// A valid content folder, except for one note with `body`.
fn content_with(name: &str, body: &str) -> PathBuf {
    let root = std::env::temp_dir().join(format!("kubarium-lesson-{}-{name}", std::process::id()));
    let write = |path: &str, text: &str| {
        let path = root.join(path);
        fs::create_dir_all(path.parent().unwrap_or(Path::new("."))).and_then(|()| fs::write(&path, text)).unwrap();
    };
    write("notes/01-first.md", &format!("{NOTE}## Here\n"));
    write("notes/sub/02-second.md", &format!("{NOTE}{body}\n"));
    write("tour.md", "---\ntitle: T\nsummary: S.\n---\n## Step\n\nwords\n");
    write("glossary.md", "# Terms\n\nRaft: An algorithm.\n");
    write("components.md", "## etcd-0\n\n- name: etcd-0\n- ports: 2379\n- note: first\n\nA member.\n");
    root
}

/// Checks that the note's body causes exactly this complaint, or none.
fn check(name: &str, body: &str, expected: &str) {
    let root = content_with(name, body);
    let problems = match folder::read(&root) {
        Ok(content) => content.check(),
        Err(problems) => problems,
    };
    fs::remove_dir_all(&root).unwrap();
    let words: Vec<String> = problems.iter().map(ToString::to_string).collect();
    assert_eq!(words.join("\n"), expected, "{body}");
}

#[test]
fn links_between_files_are_followed() {
    check("fine", "[a](note:first#here) [b](term:raft) [c](component:etcd-0)", "");
    check("note", "[a](note:third)", "notes/sub/02-second.md:7: there is no note `third`");
    check("heading", "[a](note:first#there)", "notes/sub/02-second.md:7: the note `first` has no heading `there`");
    check("own", "[a](#there)", "notes/sub/02-second.md:7: this page has no heading `there`");
    check("term", "x\n\n[a](term:paxos)", "notes/sub/02-second.md:9: the glossary has no `paxos`");
    check("component", "[a](component:etcd-9)", "notes/sub/02-second.md:7: the diagram has no component `etcd-9`");
    check("lab", "[a](lab:x)", "notes/sub/02-second.md:7: there is no lab `x`");
}

#[test]
fn warnings_and_parse_errors_are_reported_with_their_file() {
    check(
        "html",
        "a <b>c</b>",
        concat!(
            "notes/sub/02-second.md:7: raw HTML is not passed on, it is shown as text\n",
            "notes/sub/02-second.md:7: raw HTML is not passed on, it is shown as text"
        ),
    );
    check("run", "```run\n```", "notes/sub/02-second.md:8: a `run` block needs at least one command");
}

#[test]
fn a_row_of_moved_content_leads_from_what_is_gone_to_what_exists() {
    for (line, expected) in [
        ("first#old here", None),
        ("first#old -", None),
        ("third first\nthird#step-old second#-\nthird#here first#here", None),
        ("first#old there", Some("the note `first` has no id `there`")),
        ("first#step-old second#step-new", Some("the note `second` has no id `step-new`")),
        ("first#here here", Some("the old address still exists")),
        ("first second", Some("the old address still exists")),
        ("first#old here\nfirst#old -", Some("the old address has another line too")),
        ("third#old first#here", Some("there is no note `third`")),
        ("fourth third\nthird first", Some("there is no note `third`")),
        ("first old here", Some("write the old address, and the new one")),
    ] {
        let root = content_with("moved", "");
        fs::write(root.join("moved.txt"), format!("# A comment\n{line}\n")).unwrap();
        let problem = folder::read(&root).err().map(|problems| problems[0].to_string());
        fs::remove_dir_all(&root).unwrap();
        assert_eq!(problem, expected.map(|what| format!("moved.txt:2: {what}")));
    }
}

#[test]
fn the_sections_of_an_overview_belong_to_headings() {
    let parse = |body: &str| lesson::parse_note("a.md", &(NOTE.replace("focus", "layout: overview\nfocus") + body));
    let note = parse("## Store\n```section\nparts: etcd, pods\n```\n").unwrap();
    assert_eq!((note.body.len(), note.sections[0].heading.as_str(), note.sections[0].parts.len()), (1, "store", 2));

    for (body, expected) in [
        ("## Store\n", "needs a `section`"),
        ("Words.\n```section\n```\n", "follow a heading"),
        ("## Store\n```section\npart: etcd\n```\n", "in the section `store`: unknown"),
    ] {
        assert!(parse(body).unwrap_err().what.contains(expected), "{body}");
    }
}

/// Copies a folder as another editor saves it: with a byte order mark, these line ends, and a space after the first `---`.
fn save_again(from: &Path, to: &Path, ending: &str) {
    fs::create_dir_all(to).unwrap();

    for path in sample::entries(from) {
        let copy = to.join(path.file_name().unwrap());
        if path.is_dir() {
            save_again(&path, &copy, ending);
            continue;
        }

        let mut text = fs::read_to_string(path).unwrap();
        if text.starts_with("---\n") {
            text.insert(3, ' ');
        }
        fs::write(copy, format!("\u{feff}{}", text.replace('\n', ending))).unwrap();
    }
}

fn dump(content: &folder::Content) -> String {
    let exercises = [content.pool.to_text(), content.incidents.to_text(), content.drills.common.clone()];
    let drills: Vec<_> = content.drills.all().map(|(_, drill)| drill).collect();
    format!("{:?}", (&content.notes, &content.labs, &content.glossary, exercises, drills))
}

#[test]
fn the_content_is_the_same_with_any_line_ends() {
    let ours = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../content");
    let copy = std::env::temp_dir().join(format!("kubarium-lesson-{}-line-ends", std::process::id()));
    let expected = dump(&folder::read(&ours).unwrap());

    for ending in ["\r\n", "\r"] {
        save_again(&ours, &copy, ending);
        let content = folder::read(&copy);
        fs::remove_dir_all(&copy).unwrap();

        assert!(dump(&content.unwrap()) == expected, "the content differs with {ending:?}");
    }
}
