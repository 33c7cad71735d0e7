//! The content changes while an exercise is running.

use super::exam::{BEGAN_AT, Tab, pool};
use super::played::{CONTENT, Cluster};
use super::{ready, typed};
use calendar::micros::SECOND;
use lesson::Block;
use lesson::data::LabData;
use lesson::exam::{Pool, SETTLE};
use lesson::incident::{AREAS, Stock, Ticket};
use page::exam::{Effect, Event};
use page::kept::{incident, lab};
use page::session::to_link;
use page::store::{Kind, Records, Store, kinds::learning, memory::Profile};
use protocol::{LabSetup, Logged, Preparation, Session, Verdict};
use std::sync::Arc;

/// As the site gets it.
fn stock() -> Stock {
    Stock::from_text(&CONTENT.incidents.to_text()).unwrap()
}

#[test]
fn an_incident_keeps_its_values_faults_choices_and_checks() {
    let stock = stock();
    let mut later = stock.clone();
    later.faults.iter_mut().for_each(|fault| fault.slug.push_str("-new"));
    later.applications.iter_mut().for_each(|application| application.values.insert_str(0, "ns=other,"));
    later.systems.iter_mut().for_each(|system| system.check = "false".into());

    let mut count = 0;
    for system in &stock.systems {
        for (seed, area) in (0..).zip(AREAS.map(Some).into_iter().chain([None; 12])) {
            let ticket = Ticket::new(seed as usize, seed).of_shape(&system.shape).in_area(area);
            let Some(world) = incident::new_world(&stock, ticket.clone()) else { continue };
            assert_eq!(world.check(), Ok(()));
            assert!(incident::draw(&later, ticket.clone(), Some(&world)) == stock.draw(ticket.clone()), "{ticket}");

            let other = Ticket::new(0, 999);
            assert!(incident::draw(&later, other.clone(), Some(&world)) == later.draw(other), "{ticket}");
            count += 1;
        }
    }
    assert!(count > 30, "{count}");
}

#[test]
fn an_imported_incident_brings_no_markup_of_its_own() {
    let edited = Stock::from_text(&stock().to_text().replace("<p>", "<p><img src=x>")).unwrap();
    let ticket = Ticket::new(2, 1);
    let world = incident::new_world(&edited, ticket.clone()).unwrap();
    assert!(format!("{world:?}").contains("<img"));
    assert!(!format!("{:?}", incident::draw(&stock(), ticket, Some(&world)).unwrap()).contains("<img"));
}

#[test]
fn kept_content_does_not_lengthen_a_link() {
    let ticket = Ticket::new(2, 1);
    let link = |world| to_link(&Session::of_lab(1, world)).unwrap();
    assert_eq!(
        link(incident::new_world(&stock(), ticket.clone()).unwrap()),
        link(stock().draw(ticket).unwrap().world())
    );
}

fn published_lab(name: &str) -> LabData {
    LabData {
        setup: LabSetup { name: name.into(), members: 1, ..LabSetup::default() },
        check: "open {{port}}".into(),
        placeholders: "port=80|1000..9999".into(),
        items: vec!["Port {{port}} is open.".into()],
        ..LabData::default()
    }
}

#[test]
fn a_session_of_a_lab_keeps_its_values_its_check_and_its_items() {
    let published = published_lab("lab");
    let session = Session::of_lab(1, lab::new_world(&published, Some(7)));
    let begun = lab::Version::new(&published, &session);
    let port = begun.values.get("port").unwrap();
    assert_ne!(port, "80");
    assert_eq!(begun.goal, lab::Goal { items: vec![format!("Port {port} is open.")], check: format!("open {port}") });
    assert_eq!(begun.outdated, None);

    let with_new_check = LabData { check: "false".into(), ..published.clone() };
    assert_eq!(lab::Version::new(&with_new_check, &session), begun);

    let with_new_items = LabData { items: vec!["One.".into(), "Two.".into()], ..published };
    let outdated = Some(lab::Outdated::Goal);
    assert_eq!(lab::Version::new(&with_new_items, &session), lab::Version { outdated, ..begun });

    assert_eq!(lab::Version::new(&published_lab("other"), &session).goal.check, "open 80");
}

#[test]
fn an_edited_check_of_a_foreign_lab_applies_at_once() {
    let published = published_lab(page::route::FOREIGN);
    let session = Session::of_lab(1, lab::new_world(&published, None));
    let edited = LabData { check: "close {{port}}".into(), ..published };
    assert_eq!(lab::Version::new(&edited, &session).goal.check, "close 80");
}

#[test]
fn a_lab_is_outdated_when_its_items_or_its_world_have_changed() {
    let published = LabSetup { name: "lab".into(), members: 1, ..LabSetup::default() };
    let goal = lab::Goal { items: vec!["One.".into()], check: "true".into() };
    let mut session = published.clone();
    goal.clone().keep_in(&mut session);

    assert_eq!(lab::outdated_goal(&session, &published, &goal.items), None);
    assert_eq!(lab::outdated_goal(&session, &published, &["Two.".into()]).as_ref(), Some(&goal));
    assert_eq!(lab::outdated_goal(&session, &LabSetup { members: 3, ..published }, &goal.items).as_ref(), Some(&goal));
}

#[test]
fn an_exam_is_opened_and_scored_with_the_tasks_that_it_began_with() {
    let mut changed = Pool::clone(&pool());
    for task in &mut changed.tasks {
        task.placeholders = "ns=other".into();
        task.setup = "other".into();
        task.check = "other".into();
        task.goals.pop();
    }

    for later in [changed, Pool::default()] {
        let profile = Profile::default();
        let sheet = Tab::sitting(&profile).stored().sheets.remove(0);
        let mut tab = Tab::without_pool(&profile);
        tab.send(Event::PoolLoaded(Ok(Arc::new(later))));
        assert_eq!(tab.send(Event::OpenTask { began_at: BEGAN_AT, at: 3 }), [tab.opens(3)]);

        tab.switch_to(ready("exam/9000/1"));
        for event in [Event::End, Event::Shown, Event::Locked, Event::TakenOver] {
            tab.send(event);
        }
        tab.cluster.now += SETTLE;
        let check = pool().check(pool().task(&sheet.task).unwrap(), sheet.seed);
        assert!(tab.send(Event::Changed).contains(&Effect::Check(check)));

        tab.send(Event::Judged(Verdict { reached: true, says: "Checked.".into() }));
        assert_eq!(tab.stored().sheets[0].goals(), (2, 2));
    }
}

#[test]
fn the_cards_of_released_questions_find_their_quizzes() {
    let profile = Profile::default();
    let store = Store::new(&profile);
    store.set_record(Kind::Learning, include_str!("released_cards.txt").into());
    let mut cards = learning::Record::read(&store).cards;
    assert!(cards.len() > 80);

    for (_, note) in &CONTENT.notes {
        let has_quiz = |id| note.body.iter().any(|block| matches!(block, Block::Quiz(quiz) if quiz.id == id));
        cards.retain(|card| card.note != note.slug || !has_quiz(card.question));
    }
    assert_eq!(cards, [], "a reworded question has to keep its `id`");
}

/// Whether a stored solution reaches the goal of a lab, in a session from before or after labs had values.
fn replay_solves(slug: &str, solution: &str, has_values: bool) -> bool {
    let mut lab = CONTENT.labs.iter().find(|(_, lab)| lab.slug == slug).unwrap().1.drawn(None);
    lab.lab_setup.steps.retain(|step| has_values || !matches!(step, Preparation::Values(_)));

    let log = vec![Logged { at: 60 * SECOND, ..typed(&format!("{{ {solution}\n}}")) }];
    Cluster::open(Session { log, now: 75 * SECOND, ..Session::of_lab(1, lab.lab_setup) }).check(lab.check).reached
}

#[test]
fn released_solutions_that_read_json_from_etcd_keep_their_results() {
    let pod_key = "cd /etc/kubernetes/pki/etcd
export ETCDCTL_ENDPOINTS=https://127.0.0.1:2379 ETCDCTL_CACERT=ca.crt ETCDCTL_CERT=server.crt ETCDCTL_KEY=server.key
etcdctl get /registry/pods/pay/ledger --print-value-only | jq -r '.spec.containers[0].image' > /root/image
etcdctl get /registry/pods/pay/ledger --print-value-only | jq -r .spec.nodeName > /root/node";
    assert!(replay_solves("pod-key", pod_key, false));
    assert!(!replay_solves("pod-key", pod_key, true));

    let from_the_backup = "etcdutl snapshot restore /opt/backup/etcd.db --data-dir /root/night
etcd --data-dir /root/night --listen-client-urls http://127.0.0.1:12379 --advertise-client-urls http://127.0.0.1:12379 \
    --listen-peer-urls http://127.0.0.1:12380 > /root/night.log 2>&1 &
sleep 3
etcdctl --endpoints http://127.0.0.1:12379 get /registry/secrets/pay/payment --print-value-only \
    | jq 'del(.metadata.uid, .metadata.resourceVersion, .metadata.creationTimestamp)' > payment.json
kill %1
kubectl apply -f payment.json";
    assert!(replay_solves("from-the-backup", from_the_backup, false));
}
