mod actions;

use super::Figure;
use lesson::spotlight::{Cast, Spotlight};
use page::cluster::Known;
use page::mechanism::Film;
use protocol::mechanisms::{
    Container, ContainerRole, Contents, Ensemble, Facts, Item, NodeRoom, Report, Reservation, Resource, Room, RunState,
};
use protocol::objects::Health;
use protocol::{Part, PodView, Subject};

/// The words of a drawing beside a lesson on a phone, whose height it has to fit.
fn on_a_phone(facts: Facts) -> String {
    let mut film = Film::default();
    film.take(Report { samples: vec![(0, facts)], ..Report::default() });
    let spotlight = Spotlight { cast: Some(Cast::default()), ..Spotlight::default() };
    let drawing = Figure::default().draw(&film, &Known::default(), &spotlight, (374.0, 190.0));

    let markup = drawing.markup();
    let height = markup.split(" height=\"").nth(1).and_then(|rest| rest.split('"').next()?.parse::<f32>().ok());
    assert!(height.unwrap() <= 190.5, "{markup}");
    drawing.words()
}

#[test]
fn many_containers_fold_with_their_count() {
    let container = Container {
        name: "helper".into(),
        role: ContainerRole::Main,
        image: "busybox".into(),
        command: Vec::new(),
        variables: Vec::new(),
        state: RunState::Running,
        user: None,
        forbids_root: false,
        target: None,
    };
    let words = on_a_phone(Facts::Contents(Contents {
        pod: "crowd".into(),
        node: "worker1".into(),
        address: "10.244.1.2".into(),
        cause: None,
        shares_processes: false,
        containers: vec![container; 9],
        supplies: Vec::new(),
    }));

    assert!(words.contains(&format!("Not shown: {} containers", 9 - words.matches("helper").count())), "{words}");
}

#[test]
fn two_resources_of_two_nodes_fit() {
    let node = |name: &str| NodeRoom { name: name.into(), allocatable: 2000, pods: Vec::new(), others: 100 };
    let room = |resource| Room { resource, nodes: vec![node("worker1"), node("worker2")], waiting: Vec::new() };
    let words = on_a_phone(Facts::Room(vec![room(Resource::Cpu), room(Resource::Memory)]));

    assert_eq!(words.matches("worker").count(), 4, "{words}");
}

#[test]
fn each_bar_of_a_workload_selects_another_of_its_pods() {
    let pod = |name: &str| PodView {
        namespace: "cafe".into(),
        name: name.into(),
        node: "worker1".into(),
        workload: "web".into(),
        ..PodView::default()
    };
    let known = Known { pods: vec![pod("web-a").into(), pod("web-b").into()], ..Known::default() };
    let pods = vec![Reservation { workload: "web".into(), amount: 500, priority: 0, cause: None }; 2];
    let nodes = vec![NodeRoom { name: "worker1".into(), allocatable: 2000, pods, others: 0 }];
    let facts = Facts::Room(vec![Room { resource: Resource::Cpu, nodes, waiting: Vec::new() }]);

    let mut film = Film::default();
    film.take(Report { samples: vec![(0, facts)], ..Report::default() });
    let drawing = Figure::default().draw(&film, &known, &Spotlight::default(), (800.0, 300.0));
    let parts = [Part::Node("worker1".into()), pod("web-a").part(), pod("web-b").part()];
    assert_eq!(drawing.actions(), parts.map(page::shown::Selection::Part).each_ref());
}

#[test]
fn a_deletion_from_before_the_drawing_opened_is_no_news() {
    let pod = |name: &str, health, is_deleted| {
        let subject = Subject { kind: "Pod".into(), namespace: "default".into(), name: name.into() };
        Item { is_deleted, ..Item::new(subject, health) }
    };
    let gone = |name| pod(name, Health::Idle, true);
    let mut film = Film::default();
    let mut caption = |now, changed_at, items| {
        let facts = Facts::Ensemble(Box::new(Ensemble { items, changed_at: Some(changed_at), ..Ensemble::default() }));
        film.take(Report { now, samples: vec![(now, facts)], ..Report::default() });
        Figure::caption(&film).unwrap()
    };

    assert_eq!(caption(2, 1, vec![pod("a", Health::Good, false), pod("b", Health::Idle, false), gone("c")]), "");
    assert_eq!(caption(3, 1, vec![gone("a"), gone("b"), gone("c")]), "Deleted: Pod a");
    assert_eq!(caption(5, 4, vec![gone("c")]), "Deleted: Pod c");
}
