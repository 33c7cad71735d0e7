//! The rows, marks and sentences for what the world reports. A test in `tests/storm` compares them with the servers.

use super::*;
use crate::element::Node;
use calendar::micros::SECOND;
use lesson::spotlight::Cast;
use protocol::TerminalId;
use protocol::store::{
    Action, Changes, Comparison, Deed, Field, LastCommand, LeaseView, Operation, Progress, Queue, Read, ReadForm,
    Relation, Row, Version, Watcher,
};

fn row(key: &str, value: &str, revision: i64) -> Row {
    let content = RowContent::Key { value: value.into(), revision, lease: 0, older: Vec::new() };
    Row { key: key.into(), depth: 0, content }
}

fn version(key: &str, value: &str, revision: i64) -> Version {
    Version { key: key.into(), revision, value: Some(value.into()) }
}

/// Three keys at revision 9.
fn store() -> KeysView {
    let rows = vec![row("/a/1", "x", 2), row("/a/2", "y", 3), row("color", "blue", 9)];
    KeysView { member: "etcd-0".into(), running: true, revision: 9, key_count: 3, rows, ..KeysView::default() }
}

pub(crate) fn after(action: Action, progress: Progress) -> KeysView {
    let command = LastCommand {
        id: 1,
        terminal: TerminalId(0),
        exit_code: Some(0),
        user: None,
        uses_tls: false,
        uses_version_2: false,
        is_elsewhere: false,
        deeds: vec![Deed { member: "etcd-0".into(), action, progress }],
        has_earlier_deeds: false,
        reports: Vec::new(),
    };
    KeysView { command: Some(command), ..store() }
}

fn put(key: &str, value: &str) -> Operation {
    Operation::Put { key: key.into(), value: value.into(), lease: 0, before: None }
}

fn read(span: Span, found: Vec<Version>) -> Action {
    let count = found.len() as u64;
    let (form, order) = (ReadForm::Values, (None, false));
    Action::Keys(Operation::Read(Read {
        span,
        revision: 0,
        form,
        is_serializable: false,
        order,
        found,
        returned: count,
        count,
    }))
}

/// Each line in short: its key or sentence, `-` if the key is absent, and its marks.
fn lines_with_prefix(view: &KeysView, prefix: &str) -> Vec<String> {
    describe_lines(&Scene::new(view, &[prefix.into()], 0))
}

fn describe_lines(scene: &Scene) -> Vec<String> {
    let describe = |line: &Line| {
        let name = match &line.kind {
            LineKind::Bound(text) => text.clone(),
            LineKind::Vacancy(text) => (*text).to_owned(),
            LineKind::Absent { .. } => format!("-{}", words::shown(&line.key)),
            LineKind::Omitted { keys } => format!("+{keys}"),
            _ => words::shown(&line.key),
        };
        line.marks.iter().fold(name, |text, mark| format!("{text} [{}]", mark.text))
    };
    scene.lines.iter().map(describe).collect()
}

fn lines(view: &KeysView) -> Vec<String> {
    describe_lines(&Scene::new(view, &[], 0))
}

fn drawn(view: &KeysView, now: u64) -> String {
    let scene = Scene::new(view, &[], now);
    let nodes = [draw::sentences(&scene), draw::tables(&scene, true)].concat();
    nodes.iter().map(Node::words).collect::<Vec<_>>().join(" ").split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn a_command_that_has_partly_failed_only_tells_who_has_answered() {
    let mut view = after(Action::Hash(7), Progress::Done(9));
    view.command.as_mut().unwrap().exit_code = Some(1);
    assert_eq!(Scene::new(&view, &[], 0).title, "You got a hash of the data from etcd-0");
}

#[test]
fn a_range_is_drawn_between_its_bounds() {
    let span = Span::Between("/a/1".into(), "/a/2".into());
    let view = after(read(span, vec![version("/a/1", "x", 2)]), Progress::Done(9));
    assert_eq!(lines(&view), ["from `/a/1`", "/a/1 [read]", "ends before `/a/2`", "/a/2", "color"]);
}

#[test]
fn deleted_and_missing_keys_keep_their_place_in_the_order() {
    let delete = Operation::Delete { span: Span::Key("b".into()), deleted: vec![version("b", "old", 4)], count: 1 };
    assert_eq!(lines(&after(Action::Keys(delete), Progress::Done(9))), ["/a/1", "/a/2", "-b [deleted]", "color"]);

    let missed = after(read(Span::Key("/a/".into()), Vec::new()), Progress::Done(9));
    assert_eq!(lines(&missed)[0], "-/a/ [not found]");
    assert!(lines_with_prefix(&missed, "color").iter().all(|line| !line.contains("not found")));
}

#[test]
fn a_read_of_the_past_marks_the_keys_that_came_later() {
    let mut action = read(Span::Prefix("b".into()), vec![version("b1", "old", 2)]);
    let Action::Keys(Operation::Read(past)) = &mut action else { panic!("{action:?}") };
    past.revision = 2;

    let view = KeysView { rows: vec![row("b1", "new", 8), row("b2", "new", 9)], ..after(action, Progress::Done(9)) };
    assert_eq!(lines(&view)[1..3], ["b1 [was `old` at revision 2]", "b2 [did not exist then]"]);
}

#[test]
fn a_long_deletion_counts_the_keys_that_have_no_row() {
    let deleted = (10..30).map(|number| version(&format!("b{number}"), "old", 4)).collect();
    let delete = Operation::Delete { span: Span::Prefix("b".into()), deleted, count: 50 };
    let lines = lines(&after(Action::Keys(delete), Progress::Done(9)));
    assert_eq!(lines[22..25], ["-b29 [deleted]", "+30 [deleted]", "end of the prefix"]);
}

#[test]
fn a_folded_deletion_in_a_folder_ends_with_its_last_key() {
    let deleted = (10..30).map(|number| version(&format!("b/{number}"), "old", 4)).collect();
    let delete = Operation::Delete { span: Span::Between("b/10".into(), "b/30".into()), deleted, count: 20 };
    let folder = Row { key: "b/".into(), depth: 0, content: RowContent::Folder { keys: 1, is_open: true } };
    let rows = vec![folder, Row { depth: 1, ..row("b/30", "x", 2) }];
    let scene = Scene::new(&KeysView { rows, ..after(Action::Keys(delete), Progress::Done(9)) }, &[], 0);

    let folded = describe_lines(&scene.folded(Folding::Marked(2), &KeysQuery::default()));
    assert_eq!(folded, ["b/", "-b/10 [deleted]", "+18 [deleted]", "-b/29 [deleted]", "+1"]);
}

#[test]
fn a_write_is_only_marked_where_it_has_happened() {
    let write = || Action::Keys(put("color", "blue"));
    assert_eq!(lines(&after(write(), Progress::Done(9)))[2], "color [written]");
    assert_eq!(lines(&after(write(), Progress::Done(10)))[2], "color", "the member lags");

    let lost = after(write(), Progress::Unanswered);
    assert_eq!(lines(&lost)[2], "color");
    assert!(drawn(&lost, 0).contains("you cannot know whether a write takes effect"));
}

#[test]
fn a_transaction_shows_its_comparison_and_the_branch_that_ran() {
    let comparison = Comparison {
        span: Span::Key("/a/1".into()),
        field: Field::Value,
        relation: Relation::Equal,
        operand: "z".into(),
        found: Some("x".into()),
        held: Some(false),
    };
    let (success, failure) = (vec![put("/a/2", "y")], vec![put("color", "blue")]);
    let action = Action::Transaction { comparisons: vec![comparison], succeeded: false, success, failure };
    let view = after(action, Progress::Done(9));

    assert_eq!(lines(&view), ["/a/1 [compared: false]", "/a/2", "color [written]"]);
    let expected =
        "If the value of /a/1 is z false: it was x then store y under /a/2 did not run else store blue under color ran";
    assert!(drawn(&view, 0).contains(expected), "{}", drawn(&view, 0));
}

#[test]
fn a_compaction_shows_the_versions_that_it_took() {
    let action = Action::Compact { revision: 9, dropped: vec![version("color", "red", 5)], count: 1 };
    assert!(drawn(&after(action, Progress::Done(9)), 0).contains("revision 5, dropped red revision 9 blue"));
}

#[test]
fn a_closed_folder_counts_the_marks_inside() {
    let found = vec![version("/a/1", "x", 2), version("/a/2", "y", 3)];
    let mut view = after(read(Span::Prefix("/".into()), found), Progress::Done(9));
    view.rows = vec![Row { key: "/a/".into(), depth: 0, content: RowContent::Folder { keys: 2, is_open: false } }];
    assert_eq!(lines(&view)[1], "/a/ [read: 2]");
}

#[test]
fn watchers_and_lock_holders_are_named_but_not_the_watch_of_a_waiter() {
    let terminal = |index| Client::Terminal(TerminalId(index));
    let watcher = |index, span| Watcher { client: terminal(index), span, latest_revision: 0 };
    let places = vec![("/a/2".into(), Some(terminal(2))), ("/a/1".into(), Some(terminal(3)))];
    let view = KeysView {
        watchers: vec![watcher(1, Span::Prefix("b".into())), watcher(3, Span::Key("/a/2".into()))],
        queues: vec![Queue { name: "/a".into(), is_election: false, places }],
        ..store()
    };

    let expected = [
        "/a/1 [Terminal 4 waits]",
        "/a/2 [Terminal 3 holds the lock]",
        "no such key yet [Terminal 2 watches `b…`]",
        "color",
    ];
    assert_eq!(lines(&view), expected);
}

#[test]
fn a_lease_runs_out_in_whole_seconds() {
    let lease = |ends_at| LeaseView { id: 0x1f, ttl: 60, ends_at, keys: Vec::new(), keys_skipped: 0 };
    for (ends_at, now, expected) in [
        (Some(60 * SECOND), 0, "1f 60 of 60 s"),
        (Some(60 * SECOND), 58 * SECOND + 1, "1f 1 of 60 s"),
        (None, 0, "1f no leader counts it down"),
    ] {
        assert!(drawn(&KeysView { leases: vec![lease(ends_at)], ..store() }, now).contains(expected), "{expected}");
    }
}

#[test]
fn an_earlier_revision_tells_what_it_changed_instead_of_the_last_command() {
    let changes = Changes { revision: 3, written: vec![version("/a/2", "y", 3)], deleted: Vec::new(), count: 1 };
    let last = after(Action::Keys(put("color", "blue")), Progress::Done(9));
    let view = KeysView { earlier: Some(3), compacted: 3, changes: Some(changes), ..last };

    assert_eq!(Scene::new(&view, &[], 0).title, "Revision 3 wrote `/a/2`");
    assert_eq!(neighboring_revisions(&view), [None, Some(4)]);
    assert_eq!(neighboring_revisions(&store()), [Some(8), None]);
}

#[test]
fn a_value_cannot_end_its_code_in_a_sentence() {
    assert_eq!(words::code("a`b\n"), "`a\\x60b\\n`");
}

/// The keys `a` to `j`, of which those from `d` to `h` were read.
fn long_read() -> Scene {
    let found = ('d'..='h').map(|key| version(&key.to_string(), "x", 2)).collect();
    let rows = ('a'..='j').map(|key| row(&key.to_string(), "x", 2)).collect();
    let view = after(read(Span::Between("d".into(), "i".into()), found), Progress::Done(9));
    Scene::new(&KeysView { rows, ..view }, &[], 0)
}

#[test]
fn unmarked_rows_fold_first_and_a_range_keeps_its_ends() {
    let scene = long_read();
    let folded = |folding| describe_lines(&scene.folded(folding, &KeysQuery::default())).join(", ");
    let range = "from `d`, d [read], e [read], f [read], g [read], h [read], ends before `i`";

    assert_eq!(folded(Folding::Unmarked(2)), format!("+2, c, {range}, i, j"));
    assert_eq!(folded(Folding::Unmarked(0)), format!("+3, {range}, +2"));
    assert_eq!(folded(Folding::Marked(5)), "d [read], e [read], f [read], g [read], h [read], +5");
    assert_eq!(folded(Folding::Marked(2)), "d [read], +3 [read], h [read], +5");
    assert_eq!(scene.foldings().last(), Some(&Folding::Marked(2)));
}

#[test]
fn hundreds_of_marked_rows_are_never_painted() {
    let keys: Vec<String> = (100..400).map(|number| format!("k{number}")).collect();
    let found = keys.iter().map(|key| version(key, "x", 2)).collect();
    let rows = keys.iter().map(|key| row(key, "x", 2)).collect();
    let view = after(read(Span::Prefix("k".into()), found), Progress::Done(9));
    let scene = Scene::new(&KeysView { rows, ..view }, &[], 0);

    let foldings = scene.foldings().into_iter().map(Some);
    for folding in foldings.chain([None, Some(Folding::Unmarked(3))]) {
        let painted = scene.to_paint(folding, &KeysQuery::default());
        assert!((3..20).contains(&painted.lines.len()), "{folding:?} has {} lines", painted.lines.len());
    }
}

#[test]
fn what_you_ask_for_is_not_folded() {
    let scene = long_read();
    let mut query = KeysQuery::default();

    Press::Key("a".into()).apply(&mut query, &KeysView::default());
    assert_eq!(describe_lines(&scene.folded(Folding::Marked(2), &query))[..2], ["a", "d [read]"]);
    Press::MoreKeys.apply(&mut query, &KeysView::default());
    assert_eq!(scene.folded(Folding::Marked(2), &query), scene);
}

#[test]
fn a_folder_unfolds_among_the_same_rows() {
    let folder = |key: &str, depth, is_open| Line::new(key.as_bytes(), depth, LineKind::Folder { keys: 2, is_open });
    let mut lines = Vec::from(["a/", "b/", "c/", "d/", "e/"].map(|key| folder(key, 0, false)));
    let fold = |lines, query| Scene { lines, ..Scene::default() }.folded(Folding::Unmarked(2), &query).lines;
    let closed = fold(lines.clone(), KeysQuery::default());

    lines.splice(..1, [folder("a/", 0, true), folder("a/x/", 1, false)]);
    let open = fold(lines, KeysQuery { folders: vec![("a/".into(), true)], ..KeysQuery::default() });
    assert_eq!(open[2..], closed[1..]);
}

#[test]
fn a_figure_of_a_large_store_has_your_key_under_one_folder() {
    let folder =
        |key: &str, depth, keys, is_open| Row { key: key.into(), depth, content: RowContent::Folder { keys, is_open } };
    let rows = vec![
        folder("/a/", 0, 42, true),
        folder("/a/b/", 1, 40, false),
        folder("/a/c/", 1, 2, true),
        Row { depth: 2, ..row("/a/c/1", "x", 9) },
        Row { depth: 2, ..row("/a/c/2", "y", 3) },
    ];
    let view = KeysView { rows, ..after(Action::Keys(put("/a/c/1", "x")), Progress::Done(9)) };
    let scene = figure::scene(&view, &figure::Topic::Command, &Cast::default(), &KeysQuery::default(), 0);

    assert_eq!(describe_lines(&scene), ["/a/c/", "/a/c/1 [written]", "+41"]);
    assert_eq!(Vec::from_iter(scene.lines.iter().map(|line| line.depth)), [0, 1, 0]);
}

#[test]
fn a_figure_asks_for_every_prefix_that_its_step_names() {
    let targets = ["/a/", "/b/"].map(|prefix| lesson::spotlight::Target::Keys(prefix.into())).into();
    let query = figure::query(&Cast { targets, ..Cast::default() }, &figure::Topic::Command);
    assert_eq!(query.prefixes, [b"/a/", b"/b/"]);
}

#[test]
fn a_figure_tells_of_a_stopped_server_instead_of_an_earlier_write() {
    let view = KeysView { running: false, ..after(Action::Keys(put("color", "blue")), Progress::Done(9)) };
    assert_eq!(
        figure::scene(&view, &figure::Topic::Command, &Cast::default(), &KeysQuery::default(), 0).title,
        "The server `etcd-0` is not running"
    );
}

#[test]
fn a_restore_beside_a_plain_server_is_no_fault() {
    use protocol::restore::{Reload, RestoreBreak, RestoreChain, RestoredDirectory};

    let mut view = after(Action::Keys(put("color", "blue")), Progress::Done(9));
    let report = ToolReport::Restored { path: "a.db".into(), data_dir: "/new".into(), revision: 9, keys: 3 };
    view.command.as_mut().expect("a command").reports.push(report);
    let used = RestoreChain {
        member: "etcd-0".into(),
        node: "office".into(),
        restored: Some(RestoredDirectory { path: "/new".into(), revision: 109 }),
        volume: None,
        is_pod: false,
        data_dir: "/new".into(),
        has_started_empty: false,
        breaks: Vec::new(),
        reload: Reload::Done,
    };
    let unused = RestoreChain { breaks: vec![RestoreBreak::OtherDirectory("/new".into())], ..used.clone() };

    assert_eq!(figure::Topic::of(&view, Some(unused)), figure::Topic::Directory(109));
    assert_eq!(figure::Topic::of(&view, Some(used.clone())), figure::Topic::RestoredKeys(used));
}

#[test]
fn a_long_table_of_users_folds_around_the_marked_one() {
    let mut view = after(Action::Users(protocol::store::UserAction::AddUser("x".into())), Progress::Done(9));
    view.accounts.users = ('a'..='z').map(|name| (name.to_string(), Vec::new())).collect();
    let scene = Scene::new(&view, &[], 0);
    let shortest = scene.folded(*scene.foldings_to_fit().last().unwrap(), &KeysQuery::default());

    let [Panel::Table { rows, .. }] = &shortest.subjects[..] else { panic!("{shortest:?}") };
    let names = Vec::from_iter(rows.iter().map(|row| row.cells[0].clone()));
    assert_eq!(names, ["User `x`", "25 more rows"].map(|text| Cell::Text(text.into())));
}

#[test]
fn a_write_of_kubernetes_is_no_news_after_your_command() {
    let written = vec![version("/registry/minions/worker1", "Node", 10)];
    let changes = Some(Changes { revision: 10, written, deleted: Vec::new(), count: 1 });
    let view = KeysView { changes, ..after(Action::Keys(put("color", "blue")), Progress::Done(9)) };
    assert_eq!(Scene::new(&view, &[], 0).details, ["This write makes revision 9."]);
}

#[test]
fn the_store_looks_like_its_reference() {
    let view = after(Action::Keys(put("color", "blue")), Progress::Done(9));
    let scene = Scene::new(&view, &[], 0);
    crate::reference::check("store", &[draw::sentences(&scene), draw::tables(&scene, true)].concat());
}

#[test]
fn each_row_of_a_still_store_that_names_something_has_a_panel() {
    let member = |id, name: &str| protocol::store::ListedMember {
        id,
        name: name.into(),
        peer_urls: vec!["http://a:2380".into()],
        client_urls: Vec::new(),
        is_learner: false,
    };
    let members = vec![member(1, "etcd-0"), member(0xab, "")];
    let mut view = KeysView { members: members.clone(), ..after(Action::ListMembers(members), Progress::Done(9)) };
    view.leases.push(LeaseView { id: 0x1f, ttl: 60, ends_at: Some(45 * SECOND), keys: Vec::new(), keys_skipped: 0 });
    view.accounts.users.push(("mia".into(), vec!["root".into()]));
    view.accounts.roles.push(("root".into(), Vec::new()));

    let tables = [Scene::new(&view, &[], 0), Scene::at_rest(&view, 0)].map(|it| draw::tables(&it, false)).concat();
    let panel = |press: &Press| briefs::of(press.selection().unwrap(), &view, 5 * SECOND).unwrap();
    let panels: Vec<_> = tables.iter().flat_map(Node::actions).map(panel).collect();
    for (title, facts) in [
        ("etcd-0", "a voter"),
        ("Member ab", "not started yet"),
        ("color", "Revision 9 set it to `blue`"),
        ("Lease 1f", "40 of 60 seconds"),
        ("User mia", "has the role `root`"),
        ("Role root", "may do everything"),
    ] {
        assert!(panels.iter().any(|it| it.title == title && it.facts.contains(facts)), "{title}: {panels:?}");
    }
}

fn with_files(view: KeysView, sizes: [u64; 2], quota: u64) -> KeysView {
    let file = |(member, size): (&str, u64)| protocol::store::Database {
        member: member.into(),
        size,
        size_in_use: 20_000,
        quota: Some(quota),
    };
    KeysView { databases: ["etcd-0", "etcd-1"].into_iter().zip(sizes).map(file).collect(), ..view }
}

#[test]
fn a_file_is_only_drawn_near_its_quota() {
    let tables = |quota| {
        let scene = Scene::new(&with_files(store(), [1_000_000, 4_000_000], quota), &[], 0);
        draw::tables(&scene, true).iter().map(Node::markup).collect::<String>()
    };

    let near = tables(4_000_000);
    assert!(near.contains("1.0 MB of 4.0 MB") && near.contains(r#"class="is-file" width="25%""#), "{near}");
    assert!(!tables(2 << 30).contains("store-file"));
}

#[test]
fn an_alarm_outlasts_the_size_that_has_raised_it() {
    let refused = Progress::Refused(protocol::store::Refusal::NoSpace, String::new());
    let mut view = with_files(after(Action::Keys(put("color", "red")), refused), [20_000; 2], 2 << 30);
    view.alarms.push(protocol::store::Alarm { member: "etcd-1".into(), is_corruption: false });

    let scene = Scene::new(&view, &[], 0);
    assert!(scene.details[0].contains("Until you disarm it"), "{scene:?}");
    let [Panel::Table { name: "Database files", rows, .. }] = &scene.subjects[..] else { panic!("{scene:?}") };
    assert_eq!(Vec::from_iter(rows.iter().map(|row| row.mark.is_some())), [false, true]);

    view.alarms[0].is_corruption = true;
    assert!(matches!(Scene::new(&view, &[], 0).subjects[..], [Panel::Table { name: "Alarms", .. }]));
}

#[test]
fn a_defragmentation_shows_the_files_that_it_has_not_reached() {
    let done = after(Action::Defragment { before: 4_000_000, after: 20_000 }, Progress::Done(9));
    let scene = Scene::new(&with_files(done, [20_000, 4_000_000], 4_000_000), &[], 0);

    let words = draw::tables(&scene, true)[0].words();
    assert!(words.ends_with("20 kB in use was 4.0 MB etcd-1 4.0 MB of 4.0 MB 20 kB in use"), "{words}");
    assert_eq!(scene.subjects.len(), 1);
}
