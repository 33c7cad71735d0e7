//! The subject of a step follows from its commands, unless its Markdown says otherwise.

use lesson::exam::Values;
use lesson::spotlight::{Detail, Objects, Spotlight, Target, View};
use lesson::{Note, ParseError};
use protocol::{Part, Subject};

fn parse(header: &str, steps: &[&str]) -> Result<Note, ParseError> {
    let step = |(index, text)| format!("```step s{index}\nTitle\n{text}\n--- check\ntrue\n```\n");
    let body: String = steps.iter().enumerate().map(step).collect();
    lesson::parse_note("notes/1-a.md", &format!("---\ntitle: T\nsummary: S.\nsection: A\n{header}\n---\n{body}"))
}

fn words(spotlight: &Spotlight) -> String {
    list(&spotlight.targets)
}

fn list(targets: &[Target]) -> String {
    let word = |target: &Target| match target {
        Target::Part(part) => part.to_string(),
        Target::File(path) | Target::Keys(path) => path.clone(),
        Target::Objects(Objects { kind, namespace, name }) => {
            format!("{kind}/{}/{}", namespace.as_deref().unwrap_or("*"), name.as_deref().unwrap_or("*"))
        }
    };
    targets.iter().map(word).collect::<Vec<_>>().join(", ")
}

/// Checks the subjects of the steps of one note.
fn check(header: &str, cases: &[(&str, &str)]) {
    let steps: Vec<String> = cases.iter().map(|(script, _)| format!("--- do\n{script}")).collect();
    let note = parse(header, &steps.iter().map(String::as_str).collect::<Vec<_>>()).unwrap();

    for (step, (script, expected)) in note.steps().iter().zip(cases) {
        assert_eq!(words(&step.spotlight), *expected, "{script}");
    }
}

#[test]
fn kubectl_is_about_the_objects_that_it_names() {
    check(
        "world: kubernetes",
        &[
            ("kubectl create deploy shop --image nginx", "Deployment/default/shop"),
            ("kubectl events | grep shop", "Deployment/default/shop"),
            ("kubectl -n a get po,networkpolicies -o wide", "Pod/a/*, NetworkPolicy/a/*"),
            ("kubectl delete pods -l app=shop", "Deployment/default/shop"),
            ("kubectl expose deployment shop --name=front", "Service/default/front, Deployment/default/shop"),
            ("curl -m 2 10.96.0.80", "Service/default/front"),
            ("kubectl label nodes worker1 worker2 disk=ssd", "node worker1, node worker2"),
            ("timeout 5 kubectl exec web -- ls pods # a comment", "Pod/default/web"),
            ("kubectl create secret generic door", "Secret/default/door"),
            ("kubectl cluster-info", "kube-apiserver, learner"),
        ],
    );
}

#[test]
fn a_manifest_is_remembered_until_it_is_applied() {
    check(
        "world: kubernetes",
        &[
            ("cat > a.yaml <<'EOF'\nkind: Job\nmetadata:\n  name: a\n  namespace: b\nEOF", "/root/a.yaml"),
            ("kubectl apply -f - <<EOF\nkind: Pod\nmetadata: {name: c}\nEOF", "Pod/default/c"),
            ("kubectl apply -f ~/a.yaml", "Job/b/a"),
            ("sed s/x/y/ a.yaml | kubectl apply -f -", "/root/a.yaml, Job/b/a"),
        ],
    );
}

#[test]
fn commands_on_a_machine_are_about_its_components_and_files() {
    check(
        "world: kubernetes",
        &[
            ("ssh worker1 systemctl stop containerd", "container runtime worker1, node worker1"),
            ("mv /etc/kubernetes/manifests/kube-scheduler.yaml ~", "kube-scheduler"),
            ("cp a.yaml /etc/kubernetes/manifests/", "Pod/*/a-controlplane, kubelet controlplane"),
            ("mkdir ~/k; cd ~/k", "/root/k"),
            ("echo 'a > b' >>menu.txt", "/root/k/menu.txt"),
            ("docker ps | grep 1.29", "containers"),
        ],
    );
}

#[test]
fn etcdctl_is_about_the_server_that_it_calls() {
    check(
        "",
        &[
            ("etcdctl --endpoints=127.0.0.1:22379 get a", "etcd-1, etcd, learner"),
            ("./etcd --listen-client-urls \\\n  http://127.0.0.1:12379 &", "default, learner"),
            ("etcdctl --endpoints 127.0.0.1:12379 get a", "default, learner"),
        ],
    );
}

#[test]
fn a_step_has_the_view_of_its_note_unless_it_names_another() {
    let steps = [
        "--- do\nkubectl get pods",
        "--- press\nStop kube-scheduler",
        "--- do\ncat a.txt",
        "--- focus kubelet/worker1, Pod/web-*, ~/a\n--- view inside kubelet\n--- do\nkubectl get pods",
    ];
    let note = parse("world: kubernetes\nview: objects", &steps).unwrap();
    let views: Vec<View> = note.steps().iter().filter_map(|step| step.spotlight.view.clone()).collect();

    assert!(matches!(views[..], [View::Objects, View::Objects, View::Objects, View::Inside(_)]), "{views:?}");
    assert_eq!(words(&note.steps()[3].spotlight), "kubelet worker1, Pod/*/web-*, /root/a");
    assert!(parse("", &["--- view chart"]).unwrap_err().what.contains("no view `chart`"));
}

#[test]
fn the_picture_of_a_section_holds_until_the_next_one() {
    let step = |id: &str, more: &str| format!("```step {id}\nTitle\n{more}--- do\nkubectl get pod {id}\n```\n");
    let text = [
        "---\ntitle: T\nsummary: S.\nsection: A\nworld: kubernetes\nview: objects\nshow: Pod\ndetails: labels\n---\n",
        &step("a", ""),
        "## B\n```section\nshow: Service/web\n```\n",
        &step("b", "--- view lives\n"),
        "## C\n",
        &step("c", ""),
        "## D\n```section\nview: none\n```\n",
        &step("d", ""),
    ];
    let note = lesson::parse_note("notes/1-a.md", &text.concat()).unwrap();
    let [a, b, c, d] = [0, 1, 2, 3].map(|index| note.steps()[index].spotlight.clone());

    assert_eq!([&a, &b, &c].map(|it| list(it.drawn())), ["Pod/*/*", "Pod/default/b", "Service/*/web"]);
    assert_eq!([&a, &c].map(|it| it.cast.as_ref().unwrap().has(Detail::Labels)), [true, false]);
    assert_eq!(words(&c), "Pod/default/c");
    assert_eq!([c.view, d.view], [Some(View::Objects), Some(View::None)]);
    assert!(!note.body.iter().any(|block| matches!(block, lesson::Block::Code { .. })));
    assert!(parse("details: colors", &[]).unwrap_err().what.contains("no detail `colors`"));
}

#[test]
fn an_owner_includes_only_what_bears_its_generated_names() {
    let web = Subject { kind: "Deployment".into(), namespace: "default".into(), name: "web".into() };
    let spotlight = Spotlight::on([Part::of(&web)]);

    assert!(spotlight.contains(&Part::pod("default", "web-7d9c5b-x2x4z")));
    for (namespace, name) in [("default", "web-canary-7d9c5b-x2x4z"), ("default", "web-1"), ("a", "web-7d9c5b-x2x4z")] {
        assert!(!spotlight.contains(&Part::pod(namespace, name)), "{namespace}/{name}");
    }
}

fn content() -> lesson::folder::Content {
    let root = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../content");
    lesson::folder::read(&root).unwrap_or_else(|problems| panic!("{}", problems[0]))
}

/// With `--nocapture`, this lists the pictures of all steps.
#[test]
fn a_step_that_presses_a_button_draws_its_component() {
    for (_, note) in &content().notes {
        for step in note.steps() {
            let picture = &step.spotlight;
            let name = format!("{} {}", note.slug, step.task.id);
            println!("{name}: {:?} of {}: {}", picture.view, list(picture.drawn()), words(picture));

            for action in &step.task.solution {
                let lesson::Move::Press { component, .. } = action else { continue };
                assert!(matches!(picture.view, Some(View::Diagram | View::Raft)), "{name}");

                let part = lesson::spotlight::named(component);
                assert!(part.program().is_none() || picture.cast.as_ref().unwrap().contains(&part), "{name}");
            }
        }
    }
}

#[test]
fn a_lab_without_a_picture_is_about_what_its_text_names() {
    let (_, mut lab) = content().labs.into_iter().find(|(_, lab)| lab.slug == "service").unwrap();
    lab.framing.show.clear();
    assert!(words(&lab.spotlight()).starts_with("Service/*/shop, Deployment/*/shop"));
}

#[test]
fn a_lab_is_about_the_objects_with_the_names_that_it_has_drawn() {
    let content = content();
    for (_, lab) in &content.labs {
        let spotlight = lab.spotlight().filled(&Values::of_lab(&lab.placeholders, Some(7)));
        let subject = words(&spotlight) + &list(spotlight.drawn());
        assert!(!subject.contains('{'), "{}: {subject}", lab.slug);
    }

    let (_, mut lab) = content.labs.into_iter().find(|(_, lab)| lab.slug == "first-pod").unwrap();
    lab.framing.show = vec!["Pod/{{pod}}".into()];
    for seed in 0..10 {
        let values = Values::of_lab(&lab.placeholders, Some(seed));
        assert_eq!(list(lab.spotlight().filled(&values).drawn()), values.fill("Pod/*/{{pod}}"), "{seed}");
    }
}
