//! The pictures of the course's scenes: at the start, at a failure, after a wrong try, and solved.
//!
//! `KUBARIUM_REWRITE=1` updates the references. `SCENES=FOLDER` saves the markup of all pictures there.

use lesson::scene::{Choice, Scene};
use page::scene::{Event, Stage, rehearsal::Rehearsal, wording};
use picture::labels::{LARGE, SMALL, width};
use picture::layout::Rect;
use picture::scene::{Easel, Node};
use protocol::mechanisms::Facts;
use provers::scenes::Worker;
use std::path::Path;
use std::sync::LazyLock;

/// The room for a picture on a phone, a tablet and a laptop.
const WIDTHS: [f32; 3] = [358.0, 480.0, 790.0];
/// The height of the pane in a window of 1366 × 700.
const LAPTOP_HEIGHT: f32 = 327.0;
/// A scene for each drawing. That of amounts has two forms.
const REFERENCES: [&str; 6] =
    ["no-wall", "where-it-applies", "out-of-memory", "reserved", "what-survives", "running-is-not-ready"];

static SCENES: LazyLock<Vec<Scene>> = LazyLock::new(|| {
    let content = provers::content::of(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../../content")).unwrap();
    content.notes.iter().flat_map(|(_, note)| note.scenes()).map(|block| block.scene.clone()).collect()
});

fn open(scene: &Scene) -> Rehearsal<Worker> {
    Rehearsal::open(scene.clone(), scene.sides.iter().map(|_| Worker::default()).collect()).unwrap()
}

fn play(rehearsal: &mut Rehearsal<Worker>, way: &[Choice]) {
    for choice in way {
        rehearsal.send(Event::Choose(*choice));
        rehearsal.rest().unwrap();
    }
}

fn moments(scene: &Scene) -> Vec<(&'static str, Stage)> {
    let mut rehearsal = open(scene);
    let mut moments = vec![("start", rehearsal.stage.clone())];
    let Some(goal) = &scene.goal else { return moments };

    if let Some(way) = goal.wrong.first() {
        play(&mut rehearsal, way);
        moments.push(("wrong", rehearsal.stage.clone()));
        if let Some(at) = rehearsal.stage.main_run().failed_at() {
            rehearsal.send(Event::LookAt(Some(at)));
            moments.push(("failure", rehearsal.stage.clone()));
        }
        rehearsal = open(scene);
    }

    play(&mut rehearsal, &goal.solution);
    moments.push(("solved", rehearsal.stage));
    moments
}

fn draw(stage: &Stage, width: f32) -> Node {
    picture::element::el("div", "scene-sides").kids(Easel::default().draw(stage, &[], width))
}

fn save(name: &str, picture: &Node) {
    if let Ok(folder) = std::env::var("SCENES") {
        std::fs::write(format!("{folder}/{name}.html"), picture.markup()).unwrap();
    }
}

fn attribute<'a>(node: &'a Node, name: &str) -> &'a str {
    node.attributes.iter().find(|(key, _)| *key == name).map_or("", |(_, value)| value)
}

/// The texts of a drawing that leave it or lie on each other. The browser measures those of the other pictures.
fn flaws(node: &Node) -> Vec<String> {
    if attribute(node, "class") != "mechanism" {
        return node.kids.iter().flat_map(flaws).collect();
    }

    let number = |node, name| attribute(node, name).parse::<f32>().unwrap();
    let whole = Rect::new(-2.0, -2.0, number(node, "width"), number(node, "height"));
    let mut placed: Vec<(Rect, &str)> = Vec::new();
    let mut found = Vec::new();
    if whole.w > WIDTHS[1] && whole.h > LAPTOP_HEIGHT {
        found.push(format!("it scrolls, with a height of {}", whole.h));
    }

    for text in node.kids.iter().flat_map(|layer| &layer.kids).filter(|kid| kid.tag == "text") {
        let size = if attribute(text, "class") == "m-title" { LARGE } else { SMALL };
        let area = Rect::new(number(text, "x"), number(text, "y") - 11.0, width(&text.text, size), 14.0);
        if !whole.contains(area) {
            found.push(format!("“{}” is cut off", text.text));
        }
        for (_, other) in placed.iter().filter(|(other, _)| other.overlaps(area)) {
            found.push(format!("“{}” lies on “{other}”", text.text));
        }
        placed.push((area, &text.text));
    }
    found
}

fn axis_length(stage: &Stage) -> Option<u64> {
    let run = stage.main_run();
    let has_axis = matches!(run.film.as_ref()?.first()?, Facts::Lives(_) | Facts::Usage(_));
    has_axis.then(|| run.axis().end() - run.axis().start())
}

fn matches_reference(id: &str, moments: &[(&str, Stage)]) -> bool {
    let mut drawn = String::new();
    for (name, stage) in moments.iter().filter(|(name, _)| *name != "start") {
        drawn +=
            &format!("# {name}\n{}\n", draw(stage, WIDTHS[2]).markup().replace("><", ">\n<").replace("\n</", "</"));
    }

    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("testdata/drawings/{id}.txt"));
    if std::env::var_os("KUBARIUM_REWRITE").is_some() {
        std::fs::write(&path, &drawn).unwrap();
    }
    std::fs::read_to_string(path).is_ok_and(|reference| reference == drawn)
}

#[test]
fn pictures_are_legible_show_the_cure_and_match_their_references() {
    assert!(REFERENCES.iter().all(|id| SCENES.iter().any(|scene| scene.id == *id)));
    let folder = std::env::var("SCENES").ok();
    let has_reference = |scene: &Scene| REFERENCES.contains(&scene.id.as_str());
    let mut problems = Vec::new();

    for scene in SCENES.iter().filter(|scene| has_reference(scene) || sample::is_all() || folder.is_some()) {
        let (id, moments) = (&scene.id, moments(scene));
        for (name, stage) in &moments {
            for width in WIDTHS {
                let picture = draw(stage, width);
                problems.extend(flaws(&picture).iter().map(|flaw| format!("{id}, {name}, at {width}: {flaw}")));
                save(&format!("{id}.{name}.{width}"), &picture);
            }
        }

        if let [_, ("wrong", wrong), .., (_, solved)] = &moments[..]
            && draw(wrong, WIDTHS[0]).words() == draw(solved, WIDTHS[0]).words()
        {
            problems.push(format!("{id} says the same after a wrong try as when it is solved"));
        }
        let lengths: Vec<u64> = moments.iter().filter_map(|(_, stage)| axis_length(stage)).collect();
        if lengths.iter().any(|length| *length != lengths[0]) {
            problems.push(format!("{id} changes its scale of time: {lengths:?}"));
        }
        if has_reference(scene) && !matches_reference(id, &moments) {
            problems.push(format!("{id} differs from its reference: run with KUBARIUM_REWRITE=1, and read the diff"));
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn a_scene_slows_down_at_its_failure_and_keeps_that_moment_through_a_replay() {
    let mut rehearsal = open(SCENES.iter().find(|scene| scene.id == "running-is-not-ready").unwrap());
    let shows_cause = |stage: &Stage| draw(stage, WIDTHS[2]).words().contains("counts as ready, but does not listen");

    rehearsal.send(Event::Choose(Choice { control: 0, position: 0 }));
    rehearsal.until(|stage| wording::clock(stage) == "Slowed down").unwrap();
    let slowed_at = rehearsal.time;
    rehearsal.until(|stage| !shows_cause(stage)).unwrap();
    assert!(rehearsal.time - slowed_at >= 4_000, "the cause shows for {} ms", rehearsal.time - slowed_at);
    rehearsal.rest().unwrap();

    rehearsal.send(Event::Turn(false));
    rehearsal.send(Event::Turn(true));
    rehearsal.rest().unwrap();
    let run = rehearsal.stage.main_run();
    let requests = run.film.iter().flat_map(|film| &film.requests);
    let failed = requests.filter(|request| request.outcome != protocol::mechanisms::Outcome::Answered);
    assert_eq!(failed.count() as u32, run.requests().1, "the picture and the verdict count the same");

    rehearsal.send(Event::LookAt(run.failed_at()));
    assert!(shows_cause(&rehearsal.stage));
}

#[test]
fn the_cause_and_the_cure_are_in_the_picture() {
    for (id, cause, cure) in [
        ("in-order", "db-1, db-2 not created until db-0 is ready", "podManagementPolicy: Parallel"),
        ("one-stage-at-a-time", "3. Program exits with code 1", "env: POSTGRES_PASSWORD"),
        ("stale-rules", "kube-proxy does not update the rules", "kube-proxy updates the rules again"),
        ("last-requests", "got requests after it had stopped", "preStop waits 5 s"),
        ("leaked-token", "allowed, but should not be", "because this pod was deleted"),
    ] {
        let moments = moments(SCENES.iter().find(|scene| scene.id == id).unwrap());
        let [wrong, solved] = [1, moments.len() - 1].map(|index| {
            let (name, stage) = &moments[index];
            let picture = draw(stage, WIDTHS[2]);
            save(&format!("{id}.{name}.{}", WIDTHS[2]), &picture);
            picture.words()
        });

        assert!(wrong.contains(cause) && !wrong.contains(cure), "{wrong}");
        assert!(solved.contains(cure) && !solved.contains(cause), "{solved}");
    }
}

#[test]
fn cpu_is_drawn_against_its_request_and_limit() {
    let mut rehearsal = super::open(
        "\
--- world kubernetes 1
--- view amounts
--- show Deployment/busy
--- setup
kubectl create deployment busy --image=polinux/stress -- stress --cpu 1
--- slider Limit: 0 300m 2 = 0
kubectl set resources deploy busy --requests=cpu=100m --limits=cpu={{value}}
",
    );

    for (position, state) in
        [(1, "uses 300m, and is slowed down at its limit request 100m limit 300m"), (2, "runs, and uses 1000m")]
    {
        play(&mut rehearsal, &[Choice { control: 0, position }]);
        let picture = draw(&rehearsal.stage, WIDTHS[0]);
        save(&format!("cpu.{position}.{}", WIDTHS[0]), &picture);

        assert!(picture.words().contains(&format!("CPU of busy {state}")), "{}", picture.words());
        assert_eq!(flaws(&picture), [""; 0]);
    }
}

#[test]
fn an_emphasis_has_to_suit_the_view() {
    for (sections, error) in [
        ("--- refuse web", "follows the `--- view`"),
        ("--- view lives\n--- scale 1Gi", "has no use for"),
        ("--- view amounts\n--- scale much", "write a scale"),
        ("--- view access get pods\n--- refuse list pods", "has no request `list pods`"),
    ] {
        let found = super::parse(&format!("{sections}\n--- button Go\ntrue\n")).unwrap_err().what;
        assert!(found.contains(error), "{found}");
    }
}
