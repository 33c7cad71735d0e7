//! Random events against what a page shows.

use lesson::spotlight::{Cast, Spotlight, View};
use page::breakage::Breakage;
use page::shown::{Arrow, Closeup, ClusterView, Event, Narrator, Panel, Selection, Shown};
use protocol::decisions::{Component, Target};
use protocol::{Part, Program, Story, mechanisms::Mechanism};
use sim::Random;

const SEEDS: u64 = 200;
const EVENTS: usize = 100;

fn one_of<T: Clone>(random: &mut Random, choices: &[T]) -> T {
    choices[random.below(choices.len() as u64) as usize].clone()
}

fn pod() -> Part {
    Part::pod("default", "web")
}

fn selections() -> [Selection; 6] {
    [
        Selection::Part(Program::Scheduler.all()),
        Selection::Part(pod()),
        Selection::Causes(pod()),
        Selection::Arrow(Arrow::Visitors),
        Selection::Key(b"color".to_vec()),
        Selection::Messages,
    ]
}

fn closeups() -> [Closeup; 4] {
    [
        Closeup::Inside(Target::new(Component::Etcd)),
        Closeup::Drawing(pod(), Mechanism::Lives),
        Closeup::Keys,
        Closeup::Raft,
    ]
}

fn follow(has_kubernetes: bool) -> Event {
    let (text, before, objects, steps) = Default::default();
    Event::FollowBegun {
        story: Story {
            command: 1,
            number: Some(1),
            text,
            before,
            objects,
            steps,
            awaits: None,
            summary: None,
            is_final: true,
        }
        .into(),
        has_kubernetes,
    }
}

fn any_event(random: &mut Random) -> Event {
    let tab = one_of(random, &[ClusterView::Diagram, ClusterView::Objects, ClusterView::Raft, ClusterView::Keys]);
    let view = one_of(random, &[None, Some(View::Diagram), Some(View::Objects), Some(View::Raft), Some(View::None)]);
    let subject = Spotlight { cast: view.as_ref().map(|_| Cast::default()), view, ..Spotlight::on([pod()]) };
    let narrator =
        one_of(random, &[Narrator::Text, Narrator::Section, Narrator::Step, Narrator::Tip, Narrator::Player]);
    let spot = one_of(random, &[0, 1]);

    let events = [
        Event::Navigated { usual: tab, asked: one_of(random, &[None, Some(ClusterView::Files)]) },
        Event::Resumed,
        Event::Narrated(narrator, Some(subject)),
        Event::Narrated(narrator, None),
        Event::ViewChosen(tab),
        Event::Clicked(one_of(random, &selections())),
        Event::Selected(one_of(random, &selections())),
        Event::Deselected,
        Event::EtcdCalled,
        Event::StoreClosed,
        Event::CloseupOpened(one_of(random, &closeups())),
        Event::CloseupOpened(one_of(random, &[Closeup::Details, Closeup::Log, Closeup::Yaml])),
        Event::CloseupClosed,
        Event::StoryBegun(Breakage::KillPod),
        Event::StoryEnded,
        follow(one_of(random, &[true, false])),
        Event::FollowEnded,
        Event::Stepped,
        Event::Borrowed(spot),
        Event::GivenBack(0),
        Event::GivenBack(1),
        Event::ClusterReset,
        Event::ClusterReplaced,
    ];
    one_of(random, &events)
}

/// Checks each state that random events reach. The second one has only had the events of the page, and none of yours.
fn for_all_states(check: impl Fn(&Shown, &Shown)) {
    for seed in 0..SEEDS {
        let mut random = Random::new(seed);
        let (mut shown, mut untouched) = (Shown::default(), Shown::default());

        for _ in 0..EVENTS {
            let event = any_event(&mut random);
            let is_of_page = match &event {
                Event::Narrated(narrator, _) => *narrator <= Narrator::Step,
                event => matches!(event, Event::Navigated { .. } | Event::Borrowed(_) | Event::GivenBack(_)),
            };
            if is_of_page {
                untouched.handle(event.clone());
            }
            shown.handle(event);
            check(&shown, &untouched);
        }
    }
}

fn after(shown: &Shown, events: impl IntoIterator<Item = Event>) -> Shown {
    let mut shown = shown.clone();
    for event in events {
        shown.handle(event);
    }
    shown
}

type Picture = (ClusterView, Spotlight, Option<Closeup>);

fn picture(shown: &Shown) -> Picture {
    (shown.view(), shown.subject(), shown.closeup().cloned())
}

fn screen(shown: &Shown) -> (Picture, Option<Panel>, Option<usize>) {
    (picture(shown), shown.panel(), shown.borrower())
}

#[test]
fn a_click_only_changes_the_panel_and_closing_that_returns_to_what_was_there() {
    for_all_states(|shown, _| {
        let before = after(shown, [Event::Deselected]);
        for selection in selections() {
            let click = Event::Clicked(selection.clone());
            let clicked = after(&before, [click.clone()]);

            assert_eq!(screen(&clicked), (picture(&before), Some(Panel::Selection(selection)), before.borrower()));
            assert_eq!(after(&clicked, [Event::Deselected]), before);
            assert_eq!(after(&clicked, [click]), before);
        }
    });
}

#[test]
fn links_between_insides_lead_back_one_at_a_time() {
    let insides = [Component::Etcd, Component::Dns, Component::Etcd].map(Target::new);
    let mut shown = after(&Shown::default(), insides.clone().map(Event::InsideEntered));

    for depth in (0..insides.len()).rev() {
        assert_eq!((shown.inside(), shown.trail().count()), (Some(&insides[depth]), depth + 1));
        shown.handle(Event::CloseupClosed);
    }
    assert_eq!(shown.closeup(), None);
}

#[test]
fn an_inside_closes_any_panel_but_a_player() {
    let target = Target::new(Component::Dns);
    for_all_states(|shown, _| {
        for event in [Event::CloseupOpened(Closeup::Inside(target.clone())), Event::InsideEntered(target.clone())] {
            let opened = after(shown, [event]);
            assert_eq!(opened.inside(), Some(&target));
            assert!(matches!(opened.panel(), None | Some(Panel::Follow | Panel::Story)), "{shown:?}");
        }
    });
}

#[test]
fn an_inside_that_turns_to_another_process_keeps_the_panel_that_you_have_opened() {
    let inside = |target| Event::CloseupOpened(Closeup::Inside(target));
    let any = Target::new(Component::Etcd);
    let one = Target { instance: Some("etcd-1".into()), ..any.clone() };

    let shown = after(&Shown::default(), [inside(any), Event::Selected(Selection::Part(pod())), inside(one)]);
    assert_eq!(shown.part(), Some(&pod()));
}

#[test]
fn any_other_closeup_only_changes_the_picture_and_leads_back() {
    for_all_states(|shown, _| {
        let others = closeups().into_iter().filter(|closeup| !matches!(closeup, Closeup::Inside(_)));
        for closeup in others.filter(|closeup| Some(closeup) != shown.closeup()) {
            let opened = after(shown, [Event::CloseupOpened(closeup.clone())]);

            assert_eq!((opened.closeup(), opened.panel()), (Some(&closeup), shown.panel()));
            assert_eq!(screen(&after(&opened, [Event::CloseupClosed])), screen(shown), "{shown:?}");
        }
    });
}

#[test]
fn details_a_log_or_yaml_never_outlive_their_part() {
    for_all_states(|shown, _| {
        assert!(shown.part().is_some() || !shown.closeup().is_some_and(Closeup::is_of_selection), "{shown:?}");
    });
}

#[test]
fn a_player_has_the_panel_in_any_view_and_gives_the_picture_back() {
    for_all_states(|shown, _| {
        let ends = [Event::GivenBack(0), Event::GivenBack(1), Event::StoryEnded, Event::FollowEnded];
        let free = after(shown, ends);
        let players = [
            (Event::StoryBegun(Breakage::KillPod), Panel::Story, Event::StoryEnded),
            (follow(true), Panel::Follow, Event::FollowEnded),
            (follow(false), Panel::Follow, Event::FollowEnded),
        ];

        for (beginning, panel, end) in players {
            let begun = after(&free, [beginning]);
            assert_eq!((begun.panel(), begun.closeup()), (Some(panel.clone()), None));

            let caption = Event::Narrated(Narrator::Player, Some(Spotlight::on([Part::Learner])));
            let played = after(&begun, [caption, Event::ViewChosen(ClusterView::Files)]);
            assert_eq!(played.panel(), Some(panel));
            assert_eq!(screen(&after(&played, [end])), screen(&after(&free, [Event::Stepped])), "{shown:?}");
        }
    });
}

#[test]
fn the_store_has_the_panel_beside_a_diagram_which_stays() {
    for_all_states(|shown, _| {
        let called = after(shown, [Event::EtcdCalled]);
        assert_eq!(picture(&called), picture(shown));
        if shown.view() == ClusterView::Diagram && shown.closeup().is_none() && shown.borrower().is_none() {
            assert_eq!(called.panel(), Some(Panel::Store));
        }
    });
}

#[test]
fn a_call_beside_a_text_is_only_drawn() {
    let called = after(&Shown::default(), [Event::EtcdCalledBesideText]);
    assert_eq!((called.panel(), called.draws_call()), (None, true));
}

#[test]
fn another_page_or_chapter_inherits_nothing() {
    for_all_states(|shown, untouched| {
        for event in [Event::Navigated { usual: ClusterView::Diagram, asked: None }, Event::Resumed] {
            let next = after(shown, [event.clone()]);

            assert_eq!(screen(&next), screen(&after(untouched, [event])), "{shown:?}");
            assert!(next.story().is_none() && next.followed().is_none());
        }
    });
}
