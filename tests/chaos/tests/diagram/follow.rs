//! Compares the lines that Follow shows with what the store has at their revisions.

use crate::session::SIZES;
use crate::stories::{Page, follow, open, pass_seconds, story_of};
use json::Value;
use page::breakage::Theater;
use picture::diagram::{Planner, Sight};
use picture::element::Node;
use picture::follow::{self as drawn, Written, numbers};
use protocol::store::WriteVerb;
use protocol::{KeysQuery, Nodes, Setup, StepChange, Story, Subscription};

/// The value of a key at a revision.
fn stored(page: &Page, key: &[u8], revision: i64) -> Option<String> {
    let query = KeysQuery { key: Some(key.to_vec()), more_versions: 9, ..KeysQuery::default() };
    let history = reports::still_store(page.world.borrow().driver.world(), &query).view.history?;
    history.versions.into_iter().find(|version| version.revision <= revision)?.value
}

/// The field with a name such as `spec.containers[db].image`, found with a real parser.
fn field(value: &Value, name: &str) -> Option<String> {
    if name.is_empty() {
        return Some(value.as_str().map_or_else(|| value.to_string(), str::to_owned));
    }
    if let Some((id, rest)) = name.strip_prefix('[').and_then(|name| name.split_once(']')) {
        let items = value.as_array()?;
        let has_id = |item: &&Value| {
            ["/name", "/type", "/addresses/0"].iter().any(|at| item.pointer(at).and_then(Value::as_str) == Some(id))
        };
        return field(items.iter().find(has_id).or_else(|| items.get(id.parse::<usize>().ok()?))?, rest);
    }
    let name = name.trim_start_matches('.');
    let (key, rest) = name.split_at(name.find(['.', '[']).unwrap_or(name.len()));
    field(value.get(key)?, rest)
}

fn check_lines(page: &Page, StepChange { first_revision, last_revision, difference: change, .. }: &StepChange) {
    let [before, after] = [first_revision - 1, *last_revision].map(|at| stored(page, change.key.as_bytes(), at));
    let is_deleted = change.verb == WriteVerb::Delete;
    assert_eq!((before.is_none(), after.is_none()), (change.verb == WriteVerb::Create, is_deleted));
    assert!(is_deleted || change.lines.iter().any(|line| line.before != line.after), "{change:?}");

    for line in &change.lines {
        let read = |text: &Option<String>| match change.key.starts_with("/registry/") {
            true => field(&json::from_str(text.as_ref()?).expect("it is an object"), &line.name),
            false => text.clone(),
        };
        assert_eq!((&line.before, &line.after), (&read(&before), &read(&after)), "{}", line.name);
    }
}

/// Each step adds its number to the diagram, and leaves the earlier ones where they are.
fn check_numbers(page: &Page, story: &Story) {
    for size in SIZES {
        let mut planner = Planner::new(picture::still::ground(size));
        let mut earlier = Vec::new();
        for (number, shot) in (1..).zip(page::follow::shots(story, &page.kubernetes())) {
            let objects = shot.scene.known.objects.open().unwrap_or_default();
            let mut sight = Sight::new(&shot.scene, &objects, None, &shot.spotlight, &[]);
            sight.is_step = true;

            let layers = numbers::Way::plan(&planner.plan(&sight).picture, &shot.way).draw();
            let place = |disc| (Node::words(disc), crate::drawing::attribute(disc, "transform").to_owned());
            let discs: Vec<_> = layers[2].kids.iter().map(place).collect();
            assert!(discs.starts_with(&earlier), "{} at {size:?}: {discs:?} after {earlier:?}", shot.caption);
            assert_eq!(discs.last().map(|(words, _)| words.clone()), Some(format!("{number}")), "{}", shot.caption);
            earlier = discs;

            let has_event = story.steps[number - 1].event.is_some();
            assert_eq!(layers[1].words().starts_with("watch"), has_event, "{} at {size:?}", shot.caption);
        }
    }
}

/// Everything that the player says about a story, which it finds out as the page does.
fn tell(page: &Page, story: &Story) -> String {
    let report = drawn::gatekeeper(story).map(|target| reports::inside(page.world.borrow().driver.world(), &target));
    let request = report.and_then(|report| drawn::request_in(report, story));

    let mut told = String::new();
    for (index, step) in drawn::script(story, request.as_ref()).steps.iter().enumerate() {
        assert!(!step.text.is_empty(), "{}", step.title);
        if let Written::Change(change) = Written::of(story, index) {
            check_lines(page, change);
        }
        let words = drawn::draw(Written::of(story, index), request.as_ref()).map(|it| it.words()).unwrap_or_default();
        told += &format!("{}\n    {}\n", step.spoken(), words.replace("  ", " "));
    }
    told
}

fn check(page: &Page, number: u64, command: &str, expected: &[&str]) -> Story {
    let story = follow(page, number, command);
    let told = tell(page, &story);
    println!("{command}\n{told}");

    let mut rest = told.as_str();
    for phrase in expected {
        rest = rest.split_once(phrase).unwrap_or_else(|| panic!("{command} lacks {phrase}")).1;
    }
    for unwanted in ["resourceVersion", "managedFields", "uid", "generation"] {
        assert!(!told.contains(unwanted), "{command} has {unwanted}");
    }
    story
}

#[test]
fn each_line_about_an_object_is_in_the_store_at_its_revision() {
    let commands: [(&str, &[&str]); 7] = [
        (
            "kubectl run db --image=redis",
            &["image: redis", "nodeName: not set", "+ spec.nodeName: worker", "Pending → Running"],
        ),
        (
            "kubectl scale deployment web --replicas=4",
            &["replicas: 3 → 4", "replicas: 3 → 4", "not set", "→ Running", "true", "adds a rule"],
        ),
        ("kubectl expose deployment web --name=second --port=80", &["clusterIP: 10.", "app: web", "ready: true"]),
        (
            "kubectl delete $(kubectl get pods -l app=web -o name | head -1)",
            &["+ metadata.deletionTimestamp", "deletes /registry/pods"],
        ),
        ("kubectl get pods", &["A read", "Nothing was written"]),
        ("kubectl create deployment no --image=nginx --as=jane", &["ends at authorization", "Nothing was written"]),
        ("kubectl set image deployment web nginx=httpd", &["→ httpd", "creates /registry/replicasets", "image: httpd"]),
    ];

    let page = &open(Setup::Serving(Nodes::FEW), Subscription::Nothing);
    let stories: Vec<Story> =
        (1..).zip(commands).map(|(number, (line, says))| check(page, number, line, says)).collect();
    for story in &stories {
        check_numbers(page, story);
    }
}

#[test]
fn each_line_about_a_plain_key_is_in_the_store_and_outlasts_its_compaction() {
    let page = &open(Setup::default(), Subscription::Nothing);
    pass_seconds(page);

    let first = check(page, 1, "etcdctl put color blue", &["committed", "creates color + value: blue", "answers"]);
    check(page, 2, "etcdctl put color red", &["blue → red"]);
    check(page, 3, "etcdctl get color", &["Nothing was written"]);
    check(page, 4, "etcdctl del color", &["deletes color − value: red"]);
    check(page, 5, "etcdctl del color", &["Nothing was written"]);

    follow(page, 6, "etcdctl compact 4");
    let again = story_of(page, 1);
    assert!(again.steps.iter().map(|step| &step.change).eq(first.steps.iter().map(|step| &step.change)));
}

#[test]
fn a_deletion_of_nothing_writes_nothing_after_the_trace_has_lost_the_write_before() {
    let page = &open(Setup::default(), Subscription::Nothing);
    pass_seconds(page);
    follow(page, 1, "etcdctl put color blue");

    while reports::waterfall(page.world.borrow().driver.world(), 1).is_some() {
        assert!(page.world.borrow().driver.world().now() < 7_200_000_000, "the trace is never trimmed");
        pass_seconds(page);
    }
    check(page, 2, "etcdctl del shape", &["Nothing was written"]);
}
