use super::Figure;
use lesson::spotlight::{Cast, Spotlight};
use page::mechanism::Film;
use protocol::mechanisms::{Container, ContainerRole, Contents, Facts, NodeRoom, Report, Resource, Room, RunState};

/// The words of a drawing beside a lesson on a phone, whose height it has to fit.
fn on_a_phone(facts: Facts) -> String {
    let mut film = Film::default();
    film.take(Report { samples: vec![(0, facts)], ..Report::default() });
    let spotlight = Spotlight { cast: Some(Cast::default()), ..Spotlight::default() };
    let drawing = Figure::default().draw::<()>(&film, &spotlight, (374.0, 190.0));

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
