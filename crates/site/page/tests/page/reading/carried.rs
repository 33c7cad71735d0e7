//! The file that a note carries goes on with the reader from one chapter to the next.

use super::*;

/// Its second chapter leaves the cluster with another color than the file has.
const SAMPLE: &str = r"---
title: Sample
summary: S.
section: A
layout: chapters
carry: shop.yaml
world: kubernetes
---
## a
```step write
Write
--- do
kubectl create configmap shop --from-literal=color=red --from-literal=size=1 --dry-run=client -o yaml > shop.yaml
kubectl apply -f shop.yaml
--- check
kubectl get configmap shop
```
## b
```step paint
Paint
--- edit shop.yaml ConfigMap/shop data
color: blue
--- solution
kubectl apply -f shop.yaml
--- check
kubectl get configmap shop -o yaml | grep -q 'color: blue'
```
```step patch
Patch
--- do
kubectl patch configmap shop -p 'data: {color: green}'
--- check
kubectl get configmap shop -o yaml | grep -q 'color: green'
```
## c
```step look
Look
--- do
ls
```
";

const MINE: &str =
    "kind: ConfigMap # mine\napiVersion: v1\ndata:\n    size: big\n    color: red\nmetadata: {name: shop}\n";

fn sample() -> Note {
    lesson::parse_note("sample.md", SAMPLE).unwrap()
}

/// A reader who has finished the first chapter, and has then written this file.
fn author_of(file: &str) -> Reader {
    let mut reader = Reader::at_chapter(Browser::start(), &sample(), 0);
    reader.request(Request::Solve);
    reader.enter(&format!("cat > shop.yaml <<EOF\n{file}EOF"));
    reader
}

impl Reader {
    fn printed(&mut self, command: &str) -> String {
        self.pause(1);
        self.console.clear();
        self.enter(command);
        self.console.split_once(&format!("{command}\n")).unwrap().1.to_owned()
    }

    fn stored_data(&mut self) -> String {
        self.printed("kubectl get configmap shop -o jsonpath='{.data.color} {.data.size}'").trim().to_owned()
    }
}

#[test]
fn your_file_goes_on_and_the_cluster_is_as_the_story_leaves_it() {
    let reader = author_of(MINE);
    reader.tab.close();

    let mut reader = Reader::at_chapter(reader.browser, &sample(), 1);
    assert_eq!((reader.status().current, reader.status().file_remark), (1, None));
    assert_eq!((reader.printed("cat shop.yaml"), reader.stored_data()), (MINE.into(), "red big".into()));

    reader.request(Request::Solve);
    reader.request(Request::Solve);
    assert!(reader.console.contains("-    color: red\n+    color: blue\n"), "{}", reader.console);

    reader.turn(Some(2));
    assert_eq!(reader.printed("cat shop.yaml"), MINE.replace("red", "blue"));
    assert_eq!(reader.stored_data(), "green 1");
    assert_eq!(reader.printed("ls"), "shop.yaml\n");
}

#[test]
fn a_jump_and_a_file_on_which_the_solutions_fail_get_the_authors() {
    let renamed = MINE.replace("shop", "store");
    for (file, chapter, reason) in [(MINE, 2, "not finished"), (&renamed, 1, "would not work")] {
        let reader = author_of(file);
        reader.tab.close();

        let mut reader = Reader::at_chapter(reader.browser, &sample(), chapter);
        assert!(reader.status().file_remark.is_some_and(|remark| remark.contains(reason)));
        assert_eq!(reader.printed("cat earlier/shop.yaml"), file);
        assert_eq!(reader.printed("grep -c mine shop.yaml; kubectl get configmap -o name | grep -c store"), "0\n0\n");
    }
}

#[test]
fn a_chapter_that_you_have_only_looked_at_gets_your_latest_file_and_a_new_attempt_keeps_it() {
    let mut reader = author_of(&MINE.replace("shop", "store"));
    reader.turn(Some(1));
    reader.pause(1);
    reader.turn(Some(0));
    reader.enter("sed -i s/store/shop/ shop.yaml");
    reader.turn(Some(1));
    assert_eq!((reader.status().file_remark, reader.printed("cat shop.yaml")), (None, MINE.into()));

    reader.request(Request::Solve);
    reader.request(Request::GoTo(1));
    assert_eq!(reader.printed("cat shop.yaml"), MINE);
    assert_eq!(reader.printed("cat earlier/shop.yaml"), MINE.replace("red", "blue"));
}

#[test]
fn a_file_goes_on_as_you_saved_it_while_an_editor_or_a_watch_is_still_open() {
    let sessions: [(&str, &[&str]); 2] = [
        ("vi shop.yaml", &[":%s/big/small/\r:w\r", ":%s/small/huge/\r:w\r"]),
        ("sed -i s/big/huge/ shop.yaml; sleep 1000", &[]),
    ];
    for (line, keys) in sessions {
        let mut reader = author_of(MINE);
        reader.enter(line);
        for keys in keys {
            let input = Input::Keys { terminal: protocol::TerminalId(0), keys: (*keys).to_owned() };
            reader.tab.act(|core| core.admit(input));
            reader.pause(1);
        }

        reader.turn(Some(1));
        assert_eq!(reader.printed("cat shop.yaml; ls"), MINE.replace("big", "huge") + "shop.yaml\n", "{line}");
    }
}

#[test]
fn the_card_says_when_your_file_is_too_large_to_go_on() {
    let mut reader = author_of(MINE);
    reader.turn(Some(1));
    reader.turn(Some(0));
    reader.enter("seq 9000 | sed 's/^/# /' >> shop.yaml");
    reader.turn(Some(1));
    assert!(reader.status().file_remark.is_some_and(|remark| remark.contains("yours is larger than 32 KiB")));

    reader.turn(Some(0));
    reader.enter("sed -i '/^# /d' shop.yaml");
    reader.turn(Some(1));
    assert_eq!((reader.status().file_remark, reader.printed("cat shop.yaml")), (None, MINE.into()));
}
