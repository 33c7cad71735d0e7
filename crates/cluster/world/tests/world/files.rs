//! Files as inputs, the questions about them, and downloads.

use crate::stored::Page;
use protocol::files::{Bytes, FileAnswer, FileNews, FileQuery, Parcel, ParcelFile, Wanted};
use protocol::{FromWorld, Input, Nodes, Session, Setup, TerminalId, ToWorld, objects::Packed};

fn gzip(text: &str) -> Bytes {
    Bytes(shell::gzip(text.as_bytes()).into())
}

fn parcel(files: &[(&str, &str)]) -> Parcel {
    let file = |(path, text): &(&str, &str)| ParcelFile {
        path: (*path).into(),
        size: text.len() as u32,
        is_executable: path.ends_with(".sh"),
    };
    Parcel { files: files.iter().map(file).collect(), gzip: gzip(&files.iter().map(|file| file.1).collect::<String>()) }
}

/// The news about files after a message, within this many microseconds.
fn news(page: &mut Page, message: ToWorld, time: u64) -> Vec<FileNews> {
    let mut out = Vec::new();
    page.driver.handle(message, &mut out);
    page.driver.pump(time, &mut || true, &mut out);
    out.into_iter().filter_map(|one| if let FromWorld::Files(news) = one { news.open() } else { None }).collect()
}

fn ask(page: &mut Page, query: FileQuery) -> FileAnswer {
    match news(page, ToWorld::Files { id: 7, query: Packed::of(&query) }, 0).as_slice() {
        [FileNews::Answer { id: 7, answer }] => answer.clone(),
        other => panic!("the answer is {other:?}"),
    }
}

fn wanted(page: &mut Page, line: &str) -> Vec<Wanted> {
    let input = Input::Submit { terminal: TerminalId(0), text: line.into() };
    let all = news(page, ToWorld::Input(input), 100_000).into_iter();
    all.filter_map(|news| if let FileNews::Wanted(wanted) = news { Some(wanted) } else { None }).collect()
}

#[test]
fn files_and_downloads_are_replayed_without_asking_again() {
    let mut page = Page::open(Session::fresh(1, Setup::Bare));
    page.give(Input::Files(parcel(&[("app/a.txt", "one\n"), ("app/run.sh", "echo two\n")])));
    assert_eq!(page.run("curl -s https://o.github.io/a; echo $?"), ["6"]);
    page.give(Input::Fetched { address: "o.github.io/a".into(), gzip: gzip("three\n") });
    let mut again = Page::open(page.session.clone());
    assert_eq!(news(&mut again, ToWorld::Hidden(false), 100_000), []);
    assert_eq!(again.run("cat app/a.txt; app/run.sh; curl -s https://o.github.io/a"), ["one", "two", "three"]);
}

#[test]
fn a_refused_parcel_changes_nothing() {
    let mut page = Page::open(Session::fresh(1, Setup::Bare));
    let short = Parcel { gzip: gzip("x"), ..parcel(&[("new", "x"), ("other", "y")]) };
    let garbage = Parcel { gzip: Bytes([1, 2, 3].into()), ..parcel(&[("new", "x")]) };
    for (parcel, expected) in
        [(parcel(&[("new", "x"), ("/etc", "y")]), "/etc: Is a directory"), (short, "damaged"), (garbage, "damaged")]
    {
        let found = news(&mut page, ToWorld::Input(Input::Files(parcel)), 0);
        assert!(matches!(&found[..], [FileNews::Stored { refusal: Some(why) }] if why.contains(expected)), "{found:?}");
        assert_eq!(ask(&mut page, FileQuery::Read("/root/new".into())), FileAnswer::Nothing);
    }
}

#[test]
fn only_commands_of_a_node_ask_for_downloads() {
    let mut page = Page::open(Session::fresh(5, Setup::AtWork(Nodes::FEW)));
    page.give(Input::Fetched { address: "o.github.io/a".into(), gzip: gzip("stored\n") });
    let in_pod = "kubectl exec deploy/web -- curl -s https://o.github.io/a";
    assert!(!page.run(in_pod).contains(&"stored".to_owned()));
    for (line, expected) in [
        ("curl -L k8s.io/examples/none.yaml", Some(("kubernetes.io/examples/none.yaml", true, false))),
        (
            "curl -L k8s.io/examples/pods/simple-pod.yaml",
            Some(("kubernetes.io/examples/pods/simple-pod.yaml", true, true)),
        ),
        ("curl https://example.com/a.yaml", Some(("example.com/a.yaml", false, false))),
        ("curl -d x https://o.github.io/b", None),
        ("curl https://example.com", None),
        ("kubectl exec deploy/web -- curl https://o.github.io/b", None),
    ] {
        let all = wanted(&mut page, line);
        let found: Vec<_> = all.iter().map(|it| (it.address.as_str(), it.source.is_some(), it.is_built_in)).collect();
        assert_eq!(found, Vec::from_iter(expected), "{line}");
        page.wait(1_000_000);
    }
}

#[test]
fn questions_are_answered_by_the_cluster_and_change_nothing() {
    let mut page = Page::open(Session::fresh(5, Setup::AtWork(Nodes::FEW)));
    page.give(Input::Files(parcel(&[("it's $(mine)/a.txt", "one\n")])));
    let state = |page: &Page| (page.driver.world().trace_hash(), page.driver.world().machine().paths());
    let before = state(&page);
    let documents = [
        "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}",
        "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: shop}}",
        "{apiVersion: v1, kind: ConfigMap, metadata: {name: b}, date: {}}",
    ];
    let found = ask(&mut page, FileQuery::Apply(documents.map(String::from).into()));
    let FileAnswer::Messages(messages) = found else { panic!("{found:?}") };
    assert_eq!(messages[..2], ["", ""]);
    assert!(messages[2].contains("unknown field \"date\""), "{messages:?}");
    let mut content = |query| match ask(&mut page, query) {
        FileAnswer::Content(content) => content.0.to_vec(),
        other => panic!("{other:?}"),
    };
    assert!(String::from_utf8_lossy(&content(FileQuery::Schema("apps/v1".into()))).contains("DeploymentSpec"));
    let archive = shell::gunzip(&content(FileQuery::Archive("/root/it's $(mine)".into()))).expect("it is gzip");
    assert!(String::from_utf8_lossy(&archive).contains("it's $(mine)/a.txt"));
    assert!(state(&page) == before);
}

#[test]
fn a_value_of_the_wrong_type_has_the_same_message_once_its_object_exists() {
    let mut page = Page::open(Session::fresh(5, Setup::AtWork(Nodes::FEW)));
    let right = page.run("kubectl create deployment a --image=nginx --dry-run=client -o yaml").join("\n");
    let wrong = right.replace("replicas: 1", "replicas: \"3\"");

    let found = ask(&mut page, FileQuery::Apply(vec![wrong.clone(), right, wrong]));
    let FileAnswer::Messages(messages) = found else { panic!("{found:?}") };
    assert!(messages[0].contains("spec.replicas"), "{messages:?}");
    assert_eq!(messages[1..], [String::new(), messages[0].replace("0.yaml", "2.yaml")]);
}
