//! Undo after a mistake, and what a reload keeps of a prediction.

use super::*;
use protocol::record::{Author, Effect};

const NOTE: &str = "```step first
Store a color
--- do
etcdctl put color blue
--- check
key_is color blue || { echo No color.; exit 1; }
```
```step second
Store a size
--- do
etcdctl put size big
--- check
key_is size big || { echo No size.; exit 1; }
```
";

#[test]
fn undo_takes_back_a_mistake_but_no_finished_step() {
    let mut reader = Reader::arrive(Browser::with_modules(), &parse(NOTE));
    reader.enter("etcdctl put color blue");
    reader.until(|reader| reader.status().current == 1);
    assert_eq!(reader.tab.core().latest_deed(), None);

    reader.enter("etcdctl del color");
    reader.enter("etcdctl get color");
    let deed = reader.tab.core().latest_change().expect("a command has been entered");
    assert_eq!(deed.line.as_deref(), Some("etcdctl del color"));

    reader.tab.act(|core| core.take_back(&deed));
    reader.until(|reader| reader.tab.phase() == Phase::Ready);
    assert!(reader.tab.is_playing());
    assert_eq!(reader.tab.lines(), ["etcdctl put color blue"]);
    assert!(reader.tab.notice().contains("before “etcdctl del color”"));

    reader.pause(1);
    assert_eq!(reader.status().done, [true, false]);
}

#[test]
fn a_solution_at_the_end_of_another_command_leaves_the_turn_with_the_reader() {
    for start in ["etcdctl del color --prefix", "etcdctl del color "] {
        let mut reader = Reader::arrive(Browser::with_modules(), &parse(NOTE));
        reader.enter(&format!("{start}etcdctl put color blue"));
        reader.pause(2);
        assert!(matches!(reader.states()[0], StepState::Current(Progress::Open(_) | Progress::Wrong(_))), "{start}");

        reader.enter("etcdctl put color blue");
        reader.until(|reader| reader.status().current == 1);
    }
}

#[test]
fn a_guess_outlasts_a_reload() {
    let mut reader = Reader::arrive(Browser::with_modules(), &parse(NOTE));
    reader.enter("etcdctl put color blue");
    reader.tab.act(|core| core.store_guess("second", 0));
    reader.tab.act(|core| core.store_guess("second", 1));

    reader.reload();
    assert_eq!(["first", "second"].map(|step| reader.tab.core().guess(step)), [None, Some(1)]);
}

#[test]
fn undo_follows_what_a_line_has_changed() {
    let mut reader = Reader::arrive(Browser::with_modules(), &parse(NOTE));
    for (line, is_change) in [
        ("echo 'a: 1' > c.yaml", true),
        ("yq -i '.a = 2' c.yaml", true),
        ("sed -Ei s/2/3/ c.yaml", true),
        ("echo 'b: 1' >> c.yaml", true),
        ("curl localhost:2379/v3/kv/put -d '{\"key\": \"YQ==\"}'", true),
        ("etcdctl role add cook", true),
        ("export A=1", true),
        ("sleep 100 &", true),
        ("kill %1", true),
        ("etcdctl role add cook 2> /dev/null", false),
        ("etcdctl del nothing", false),
        ("curl localhost:2379/v3/kv/range -d '{\"key\": \"YQ==\"}'", false),
        ("diff c.yaml <(timeout 0.1 etcdctl watch a)", false),
        ("rm nothing", false),
    ] {
        reader.enter(line);
        assert_eq!(reader.tab.core().latest_change().unwrap().label == line, is_change, "{line}");
    }

    reader.enter(&"ls\n".repeat(40));
    reader.reload();
    reader.pause(1);
    assert_eq!(reader.tab.core().latest_change().unwrap().label, "kill %1");
}

#[test]
fn a_change_belongs_to_the_input_that_has_begun_its_line() {
    let mut reader = Reader::arrive(Browser::with_modules(), &parse(NOTE));
    for line in ["sleep 6", "cat > a <<END", "text", "END", "ls"] {
        reader.enter(line);
    }
    reader.pause(3);
    assert_eq!(reader.tab.core().latest_change().unwrap().label, "cat > a <<END");
}

#[test]
fn what_undo_takes_back_can_be_brought_back_and_its_notice_leaves() {
    let mut reader = Reader::arrive(Browser::with_modules(), &parse(NOTE));
    reader.enter("touch mine");
    let deed = reader.tab.core().latest_change().unwrap();
    reader.tab.act(|core| core.take_back(&deed));
    reader.pause(2);
    assert_eq!(reader.tab.core().state().notice.as_ref().unwrap().offer, Some(page::cluster::Offer::Aside));

    reader.tab.act(|core| core.queue_or_admit("ls".to_owned(), false));
    reader.pause(1);
    assert_eq!(reader.tab.core().state().notice, None);

    let copy = reader.tab.core().aside().cloned().unwrap();
    reader.tab.act(|core| core.open_stored(copy)).unwrap();
    reader.pause(2);
    assert_eq!(reader.tab.lines(), ["touch mine"]);
}

#[test]
fn equal_lines_keep_their_authors_through_a_reload() {
    let mut reader = Reader::arrive(Browser::with_modules(), &parse(NOTE));
    reader.request(Request::Solve);
    reader.enter("etcdctl put color blue");
    reader.reload();

    let session = reader.tab.core().session().clone();
    assert_eq!(Vec::from_iter(session.log.iter().map(|it| session.author_of(it))), [Author::Page, Author::Learner]);
}

fn reader_in_kubernetes() -> Reader {
    let text = "---\ntitle: Sample\nsummary: S.\nsection: A\nworld: kubernetes\n---\n\
                ```step run\nRun\n--- do\nkubectl run shop --image=nginx\n--- check effects\n```";
    Reader::arrive(Browser::with_modules(), &lesson::parse_note("sample.md", text).unwrap())
}

#[test]
fn the_page_takes_back_all_tries_of_the_step_and_keeps_your_files() {
    let mut reader = reader_in_kubernetes();
    for line in ["kubectl run mine --image=nginx", "kubectl run shop --image=ngnix", "touch notes"] {
        reader.enter(line);
    }

    reader.click(Request::Solve);
    reader.until(|reader| reader.status().current == 1);
    assert_eq!(reader.tab.lines(), ["kubectl run shop --image=nginx"]);
    assert!(
        reader.tab.notice().contains("before “kubectl run mine") && reader.tab.notice().contains("~/earlier: notes")
    );
    assert!(reader.tab.core().aside().is_some(), "a copy has the file");
}

#[test]
fn a_line_has_its_effects_in_pods_and_on_other_machines() {
    let mut reader = reader_in_kubernetes();
    reader.request(Request::Solve);
    let file = |path: &str| Some(Effect::File { path: path.into(), program: "touch".into() });

    for (line, expected) in [
        ("kubectl exec shop -- ls; kubectl auth can-i delete pods; docker ps; helm list", None),
        ("ssh worker1 'systemctl status kubelet; crictl ps; ls /var/log /proc'", None),
        ("kubectl exec shop -- touch /a", file("/a")),
        ("docker run -d --name own -p 81:80 nginx", Some(Effect::NewContainer { name: "own".into(), ports: vec![81] })),
        ("docker rm -f own", Some(Effect::Container("own".into()))),
        ("ssh worker1", None),
        ("touch /b", file("/b")),
        ("systemctl stop kubelet", Some(Effect::Process)),
        ("reboot", Some(Effect::Power("worker1".into()))),
    ] {
        reader.enter(line);
        reader.pause(5);

        let core = reader.tab.core();
        let effects = Vec::from_iter(core.changes_of(core.session().log.len() - 1).flat_map(|it| it.effects.clone()));
        assert!(expected.map_or(effects.is_empty(), |effect| effects.contains(&effect)), "{line}: {effects:?}");
    }
}

#[test]
fn a_failed_command_offers_a_redo_but_a_corrected_one_waits() {
    let note = parse("```step slow\nCopy\n--- do\ncp a b\n--- check\necho Not yet.; exit 1\n--- within 60\n```");
    let mut reader = Reader::arrive(Browser::with_modules(), &note);
    reader.enter("cp a b");
    reader.pause(1);
    assert_eq!(reader.states(), [StepState::Current(Progress::Open(String::new()))]);
    assert!(reader.status().can_restart);

    for line in ["tuoch a", "touch a", "cp a b"] {
        reader.enter(line);
    }
    reader.pause(10);
    assert!(!reader.status().may_be_stuck);
    assert!(matches!(reader.states()[0], StepState::Current(Progress::Waiting(_))));
}

#[test]
fn the_step_of_a_returning_reader_is_unknown_until_the_cluster_is_ready() {
    let text = parse(NOTE);
    let mut reader = Reader::arrive(Browser::with_modules(), &text);
    reader.request(Request::Solve);
    assert!(!reader.status().is_step_unknown());
    reader.tab.close();

    let tab = reader.browser.load(note(&text.slug), Some(need_of(&text)));
    let tasks = text.steps().iter().map(|step| step.task.clone()).collect();
    let steps = Steps::new(Text::Note(own_cluster(&text).unwrap()), tasks, &tab.core());
    assert!(steps.status(&tab.core()).is_step_unknown());
}

#[test]
fn the_page_takes_back_a_wrong_deletion_before_it_does_the_step() {
    let text = parse(
        "```step fill\nFill\n--- do\nfor name in apple banana cherry; do etcdctl put fruit/$name ripe; done\n```\n\
         ```step delete\nDelete `fruit/apple`\n--- solution\netcdctl del fruit/apple\n--- check effects\n```",
    );
    for reloads in [false, true] {
        let mut reader = Reader::arrive(Browser::with_modules(), &text);
        reader.request(Request::GoTo(1));
        reader.enter("etcdctl --endpoints=localhost:2379 del fruit/ --prefix");
        if reloads {
            reader.reload();
            reader.pause(1);
        }
        assert!(matches!(reader.states()[1], StepState::Current(Progress::Wrong(_))), "{}", reader.situation());

        reader.click(Request::Solve);
        reader.until(|reader| reader.status().current == 2);
        assert_eq!(reader.status().done, [true; 2]);

        reader.console.clear();
        reader.enter("etcdctl get fruit/ --prefix");
        assert_eq!(["apple", "banana", "cherry"].map(|fruit| reader.console.contains(fruit)), [false, true, true]);
    }
}

#[test]
fn your_version_of_a_file_survives_any_solution() {
    for (path, copy, solution) in [
        ("lunch.yaml", "lunch.yaml", "cat > ~/lunch.yaml <<EOF\nsoup\nEOF"),
        ("lunch.yaml", "lunch.yaml", "sed -i s/mine/soup/ lunch.yaml"),
        ("lunch.yaml", "lunch.yaml", "echo soup > new; mv new lunch.yaml"),
        ("/tmp/lunch.yaml", "tmp/lunch.yaml", "echo soup | tee /tmp/lunch.yaml"),
    ] {
        let step = format!("```step write\nWrite\n--- do\n{solution}\n--- check\ngrep -q soup {path}\n```");
        let earlier = "```step first\nBegin\n--- do\ntouch other\n--- check\ntest -e other\n```\n";
        let mut reader = Reader::arrive(Browser::with_modules(), &parse(&(earlier.to_owned() + &step)));
        reader.enter(&format!("echo mine | tee other {path}"));
        reader.until(|reader| reader.status().current == 1);

        reader.click(Request::Solve);
        reader.until(|reader| reader.status().done == [true; 2]);
        reader.pause(1);
        assert_eq!(reader.tab.notice(), format!("Your files are in ~/earlier: {copy}."), "{solution}");

        reader.reload();
        reader.enter(&format!("cat earlier/{copy} {path}; ls earlier | wc -l"));
        assert!(reader.console.ends_with("mine\nsoup\n1\n"), "{solution}: {}", reader.console);
    }
}
