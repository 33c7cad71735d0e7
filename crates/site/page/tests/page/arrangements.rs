//! Which arrangement each page gets. `arrangements.txt` has the whole table, and `KUBARIUM_REWRITE=1` writes it.

use page::arrangement::{
    Activity, Arrangement, Choice, Event, Keyboard, Kind, Pane, Purpose, Showing, Situation, Window,
};
use page::route::Route;
use std::collections::BTreeMap;
use std::fmt::Write;
use std::path::Path;

const WINDOWS: [Window; 5] = [Window::Wide, Window::Tall, Window::Medium, Window::Sideways, Window::Small];

const PLAIN: Showing = Showing { has_task: false, has_picture: true, has_store: false };
const TASK: Showing = Showing { has_task: true, ..PLAIN };

struct Page {
    title: &'static str,
    path: &'static str,
    showing: Showing,
    is_embedded: bool,
    /// What the page asks for by itself.
    events: &'static [Event],
}

const fn page(title: &'static str, path: &'static str, showing: Showing) -> Page {
    Page { title, path, showing, is_embedded: false, events: &[] }
}

const fn frame(title: &'static str, path: &'static str, showing: Showing) -> Page {
    Page { is_embedded: true, ..page(title, path, showing) }
}

const AT_WORK: &[Event] = &[Event::Working(true), Event::Purpose(Purpose::Practice)];

const PAGES: [Page; 21] = [
    page("The front page", "", PLAIN),
    page("The front page after etcdctl", "", Showing { has_store: true, ..PLAIN }),
    page("The page of etcd", "etcd", PLAIN),
    page("The drills, a list or a document", "drills", PLAIN),
    page("A note without steps", "tour", PLAIN),
    page("Architecture", lesson::site::ARCHITECTURE, PLAIN),
    page("The essay", lesson::site::ESSAY, TASK),
    page("A lesson", "notes/pods", TASK),
    page("A lesson without a picture", "notes/pods", Showing { has_picture: false, ..TASK }),
    page("A lab", "labs/first-steps", TASK),
    Page { events: AT_WORK, ..page("An incident", "incidents", TASK) },
    Page { events: AT_WORK, ..page("A task of an exam", "exam", TASK) },
    page("The Playground", "playground", PLAIN),
    page("Only the cluster", "cluster", PLAIN),
    page("Only the console", "console", PLAIN),
    frame("A frame with the cluster", "cluster", PLAIN),
    Page {
        events: &[Event::Navigated { asks_for_console: true }],
        ..frame("A frame with the cluster and a console", "cluster", PLAIN)
    },
    frame("A frame with the console", "console", PLAIN),
    frame("A frame with a note", "tour", PLAIN),
    frame("A frame with a lesson", "notes/pods", TASK),
    frame("A frame with another author's lab", FOREIGN, TASK),
];

const FOREIGN: &str = "labs/foreign";

const RESTING: Activity = Activity { has_editor: false, keyboard: None, is_presenting: false };
const EDITING: Activity = Activity { has_editor: true, ..RESTING };
const KEYBOARD: Option<Keyboard> = Some(Keyboard::Console);
const AT_CONSOLE: &[Event] = &[Event::Needed(Pane::Console)];

/// What you do, as events and an activity. A wide window has the menu Layout, and the others have tabs.
const CHOICES: [(&str, &[Event], Activity); 12] = [
    ("at first", &[], RESTING),
    ("Read", &[Event::Purpose(Purpose::Read)], RESTING),
    ("Practice", &[Event::Purpose(Purpose::Practice)], RESTING),
    ("Teach", &[Event::Purpose(Purpose::Teach)], RESTING),
    ("Only the text", &[Event::Purpose(Purpose::OnlyText)], RESTING),
    ("run a block", &[Event::BlockRun], RESTING),
    ("go to the cluster", &[Event::Needed(Pane::Cluster)], RESTING),
    ("go to the console", AT_CONSOLE, RESTING),
    ("open vi", AT_CONSOLE, EDITING),
    ("a phone's keyboard", AT_CONSOLE, Activity { keyboard: KEYBOARD, ..RESTING }),
    ("the same in vi", AT_CONSOLE, Activity { keyboard: KEYBOARD, ..EDITING }),
    ("the same in a drill", &[], Activity { keyboard: Some(Keyboard::Drill), ..RESTING }),
];

fn situation(page: &Page, window: Window, events: &[Event]) -> Situation {
    let route = Route::parse(page.path);
    let mut situation = Situation {
        kind: Kind::of(&route, page.path == FOREIGN),
        route,
        is_embedded: page.is_embedded,
        window,
        choice: Choice::default(),
        showing: page.showing,
    };

    let arrival = [Event::Navigated { asks_for_console: false }, Event::Visited];
    for event in arrival.iter().chain(page.events).chain(events) {
        situation.handle(*event);
    }
    situation
}

fn row(table: &mut String, label: &str, cells: [String; 5]) {
    let mut line = format!("  {label:<21}");
    for cell in cells {
        write!(line, "{cell:<18}").unwrap();
    }
    writeln!(table, "{}", line.trim_end()).unwrap();
}

/// The table, and the arrangements in it by their names.
fn table() -> (String, BTreeMap<&'static str, Arrangement>) {
    let mut table = String::from(
        "The arrangement of each page. A choice that changes nothing has no row, and a presentation is the same everywhere.\n",
    );
    let presenting = Activity { is_presenting: true, ..RESTING };
    let mut used = BTreeMap::from([("presentation", Arrangement::Presentation)]);

    for page in &PAGES {
        writeln!(table, "\n{}", page.title).unwrap();
        row(&mut table, "", WINDOWS.map(|window| format!("{window:?}")));

        let at_first = WINDOWS.map(|window| situation(page, window, &[]).at_rest());
        for (index, (label, events, activity)) in CHOICES.into_iter().enumerate() {
            let has_drills = page.path == "drills" || page.title == "A lesson";
            if activity.keyboard == Some(Keyboard::Drill) && !has_drills {
                continue;
            }

            let situations = WINDOWS.map(|window| situation(page, window, events));
            assert!(situations.iter().all(|it| it.arrangement(presenting) == Arrangement::Presentation));
            let arrangements = situations.map(|situation| situation.arrangement(activity));
            used.extend(arrangements.map(|arrangement| (arrangement.areas().name, arrangement)));
            if index == 0 || arrangements != at_first {
                row(&mut table, label, arrangements.map(|arrangement| arrangement.areas().name.to_owned()));
            }
        }
    }

    table += "\nWhat each has, and where its panel is\n";
    for (name, arrangement) in &used {
        let areas = arrangement.areas();
        let mut parts: Vec<&str> = areas.panes.iter().map(|pane| pane.label()).collect();
        if areas.has_task {
            parts.push("task");
        }
        let panel = areas.panel.map_or("no panel".to_owned(), |place| format!("{place:?}"));
        writeln!(table, "  {name:<21}{:<36}{panel}", parts.join(", ")).unwrap();
    }
    (table, used)
}

#[test]
fn every_page_has_the_arrangement_of_the_table() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/page/arrangements.txt");
    let (table, _) = table();
    if std::env::var_os("KUBARIUM_REWRITE").is_some() {
        std::fs::write(&path, &table).unwrap();
    }
    assert!(
        std::fs::read_to_string(&path).unwrap() == table,
        "Run this test with KUBARIUM_REWRITE=1, and read the diff."
    );
}

#[test]
fn the_styles_only_name_arrangements_that_exist() {
    let (_, used) = table();
    for path in sample::entries(Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../style")) {
        if path.is_dir() {
            continue;
        }
        for rest in std::fs::read_to_string(&path).unwrap().split("[data-arrangement=\"").skip(1) {
            let (name, _) = rest.split_once('"').unwrap();
            assert!(used.contains_key(name), "{} names {name}", path.display());
        }
    }
}

#[test]
fn a_pane_that_is_needed_is_shown_after_any_choice() {
    for page in PAGES.iter().filter(|page| !matches!(page.path, "" | "etcd" | "cluster" | "console")) {
        for window in WINDOWS {
            for (label, events, _) in CHOICES {
                for pane in Pane::ALL {
                    let mut situation = situation(page, window, events);
                    situation.handle(Event::Needed(pane));
                    assert!(situation.at_rest().shows(pane), "{}, {window:?}, {label}: {pane:?}", page.title);
                }
            }
        }
    }
}
