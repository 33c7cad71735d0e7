use super::*;
use crate::labels::crosses;
use crate::layout::Point;
use protocol::Subject;
use protocol::mechanisms::{Answer, Item, Tie, Trip, Way};
use protocol::objects::LinkState;

const PHONE: Point = (374.0, 170.0);
const LAPTOP: Point = (810.0, 270.0);
/// Without the timeline, as beside most notes. Only this has room for a third pod below two that are centered.
const BESIDE_NOTE: Point = (820.0, 320.0);
const PROJECTOR: Point = (1150.0, 540.0);

fn add(ensemble: &mut Ensemble, kind: &str, name: &str, within: Option<usize>) -> usize {
    let subject = Subject { kind: kind.into(), namespace: "default".into(), name: name.into() };
    let mut item = Item { within, is_replica: within.is_some(), ..Item::new(subject, Health::Good) };
    if kind == "Pod" {
        item.state = Some("Running".into());
        item.labels = vec!["app=shop".into()];
    }
    ensemble.items.push(item);
    ensemble.items.len() - 1
}

/// Deployments, each behind a Service.
fn shops(count: usize, replicas: usize) -> Ensemble {
    let mut ensemble = Ensemble::default();
    for name in (0..count).map(|number| format!("shop{number}")) {
        let from = add(&mut ensemble, "Service", &name, None);
        let owner = add(&mut ensemble, "Deployment", &name, None);
        for pod in 0..replicas {
            let to = add(&mut ensemble, "Pod", &format!("{name}-58fc75bf58-x{pod:04}"), Some(owner));
            ensemble.ties.push(Tie { from, to, state: LinkState::Carries });
        }
    }
    ensemble
}

fn words(ensemble: &Ensemble, size: Point) -> String {
    let (canvas, scale) = Stage::default().draw(ensemble, &Known::default(), &Query::default(), &[], Pane::new(size));
    canvas.finish(scale).words()
}

fn assert_is_tidy(ensemble: &Ensemble, size: Point) {
    let query = Query::default();
    let Plan { limits, format, grid, scale } = Plan::choose(ensemble, &query, Pane::new(size), None);
    let blocks = Blocks::of(ensemble, &query, limits);
    let texts = text::of(&blocks, format);
    let places = Layout { blocks: &blocks, texts: &texts, grid, format }.places((RING, RING));
    assert!(Plan { limits, format, grid, scale }.fits(ensemble, &query, Pane::new(size)), "{size:?}");

    let pane = Rect::new(0.0, 0.0, size.0 / scale, size.1 / scale);
    let mut written: Vec<Rect> = Vec::new();
    for (index, place) in places.iter().enumerate() {
        assert!(blocks.all[index].parent.map_or(pane, |parent| places[parent]).contains(*place));
        for ((x, y), style, words) in &texts[index].pieces {
            let area = Rect::new(place.x + x, place.y + y, style.width(words.trim_end()), 16.0);
            assert!(place.contains(area) && !written.iter().any(|other| other.overlaps(area)), "{words} in {size:?}");
            written.push(area);
        }
    }

    for tie in &blocks.ties {
        let course = lines::course(&blocks, &places, tie.from, tie.to);
        assert!(!course.is_empty() && !written.iter().any(|area| crosses(&course, *area)), "{tie:?} in {size:?}");
    }
}

#[test]
fn any_number_of_objects_fits_every_pane_legibly() {
    for size in [PHONE, LAPTOP, PROJECTOR] {
        for (count, replicas) in [(1, 0), (1, 1), (1, 3), (1, 60), (2, 5), (4, 2), (20, 3)] {
            assert_is_tidy(&shops(count, replicas), size);
        }
    }
}

#[test]
fn a_line_goes_around_a_column_that_it_skips() {
    let mut ensemble = shops(1, 3);
    add(&mut ensemble, "Backup", &"n".repeat(63), None);
    assert_is_tidy(&ensemble, LAPTOP);
}

#[test]
fn a_usual_subject_keeps_all_its_pods_and_labels_on_a_phone() {
    assert_eq!(words(&shops(1, 3), PHONE).matches("app=shop").count(), 3);
}

#[test]
fn a_long_list_folds_with_its_count_but_shows_the_pod_that_fails() {
    let mut ensemble = shops(1, 40);
    ensemble.items.last_mut().unwrap().health = Health::Bad;
    let words = words(&ensemble, LAPTOP);

    assert!(words.contains("x0039"), "{words}");
    assert!(words.contains(&format!("{} more pods", 40 - words.matches("-x00").count())), "{words}");
}

#[test]
fn the_only_pod_to_which_a_service_leads_is_not_folded() {
    let mut ensemble = shops(1, 40);
    ensemble.ties.drain(..39);
    assert!(words(&ensemble, PHONE).contains("x0039"));
}

#[test]
fn a_small_subject_is_enlarged() {
    let scale = |size| Plan::choose(&shops(1, 1), &Query::default(), Pane::new(size), None).scale;
    assert!(scale(LAPTOP) > 1.1 && scale(PROJECTOR) > 1.5);
}

/// The arrangement after each of some changes.
fn played<const N: usize>(steps: [Ensemble; N]) -> [Arrangement; N] {
    let mut stage = Stage::default();
    steps.map(|mut ensemble| {
        ensemble.changed_at = Some(stage.changed_at.unwrap_or(0) + 1);
        stage.draw(&ensemble, &Known::default(), &Query::default(), &[], Pane::new(BESIDE_NOTE));
        stage.latest.clone()
    })
}

fn assert_stays(before: &Arrangement, after: &Arrangement) {
    assert!(before.plan == after.plan);
    for (subject, old) in &before.places {
        let new = after.places[subject];
        assert!(geometry::distance((old.x, old.y), (new.x, new.y)) < 0.5, "{subject:?} has moved");
    }
}

#[test]
fn a_growing_subject_keeps_its_places_and_its_scale() {
    let [two, three, six] = played([2, 3, 6].map(|replicas| shops(1, replicas)));

    assert_stays(&two, &three);
    assert_eq!(two.plan.unwrap().scale, six.plan.unwrap().scale);
}

#[test]
fn a_deleted_pod_keeps_its_place() {
    let mut replaced = shops(1, 3);
    replaced.ties.clear();
    let old = replaced.items.remove(2);
    replaced.items.push(Item { is_deleted: true, ..old });
    assert_eq!(caption(&replaced).unwrap(), "Deleted: Pod shop0-58fc75bf58-x0000");

    let [before, after] = played([shops(1, 2), replaced]);
    assert_stays(&before, &after);
}

#[test]
fn a_request_to_a_pod_in_a_row_has_no_arrow_from_its_neighbor() {
    let has_arrow = |stop: usize| {
        let mut ensemble = Ensemble::default();
        add(&mut ensemble, "Pod", "a", None);
        add(&mut ensemble, "Pod", "b", None);
        let ways = vec![Way { stops: vec![stop], answer: Answer::Http(200), count: Some(1) }];
        ensemble.trip = Some(Trip { client: Subject::default(), is_client_deleted: false, address: "a".into(), ways });

        let (canvas, scale) =
            Stage::default().draw(&ensemble, &Known::default(), &Query::default(), &[], Pane::new(LAPTOP));
        canvas.finish(scale).kids[0].markup().contains("<path")
    };
    assert!(has_arrow(0) && !has_arrow(1));
}
