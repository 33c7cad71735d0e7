use super::{buttons, deed, missing, own_cluster, preparing, reached, ready, typed};
use calendar::micros::SECOND;
use lesson::incident::{Application, Fault, Stock, System, Ticket};
use page::exercise::{HintOffer, Snapshot, Status};
use page::incident::{Case, Effect, Event, Record, Repair, Stage};
use page::store::{Kind, Records, Store, kinds::incidents::Outcome, memory::Profile};
use page::task_bar::TaskState;
use protocol::Verdict;

/// Two parts with two faults each.
fn stock() -> Stock {
    let fault = |(part, slug): (&str, &str)| Fault {
        slug: slug.into(),
        title: slug.into(),
        part: part.into(),
        ask: part.into(),
        hints: vec!["Look.".into(), "Compare.".into()],
        ..Fault::default()
    };
    Stock {
        systems: vec![System { parts: vec!["web".into(), "node".into()], values: "a=1".into(), ..System::default() }],
        applications: vec![Application { values: "b=1".into(), ..Application::default() }],
        faults: [("web", "tag"), ("web", "port"), ("node", "taint"), ("node", "kubelet")].map(fault).into(),
        distractions: Vec::new(),
    }
}

struct Page {
    case: Case,
    cluster: Snapshot,
}

impl Page {
    fn closed(level: usize) -> Self {
        let cluster = own_cluster();
        Self { case: Case::new(stock().draw(Ticket::new(level, 7)).unwrap(), &stock(), &cluster), cluster }
    }

    /// An incident that shows its symptom, 30 seconds into the outage.
    fn running(level: usize) -> Self {
        let mut page = Self::closed(level);
        page.switch_to(ready);
        page.cluster.now = 130 * SECOND;
        page.send(Event::OutageBegan(100 * SECOND));
        page.send(Event::Judged(missing("1")));
        page
    }

    fn send(&mut self, event: Event) -> Vec<Effect> {
        self.case.handle(event, &self.cluster, &["ls", " ", "pwd"].map(typed))
    }

    fn switch_to(&mut self, state: fn(&str) -> Snapshot) -> Vec<Effect> {
        self.cluster = state(&self.case.incident().ticket.address());
        self.send(Event::ClusterChanged)
    }

    fn ask(&mut self, event: Event, verdict: Verdict) -> Vec<Effect> {
        self.send(event);
        self.send(Event::Judged(verdict))
    }

    fn choices(&self, are_right: bool) -> Vec<usize> {
        let choices = &self.case.incident().choices;
        (0..choices.len()).filter(|at| choices[*at].1 == are_right).collect()
    }

    fn name(&mut self, choices: &[usize]) -> Vec<Effect> {
        for choice in choices {
            self.send(Event::Select { choice: *choice, is_selected: true });
        }
        let mut effects = self.send(Event::NameCauses);
        if let Some(Effect::Keep(resolution)) =
            effects.extract_if(.., |effect| matches!(effect, Effect::Keep(_))).next()
        {
            self.cluster.resolution = Some(resolution);
        }
        effects
    }

    fn record(&self, named: Option<usize>, unnamed: Vec<String>) -> Effect {
        let incident = self.case.incident();
        let faults = incident.faults.iter().map(|fault| fault.slug.clone()).collect();
        Effect::Record(Outcome {
            ticket: incident.ticket.clone(),
            seconds: 30,
            commands: 2,
            named,
            faults,
            unnamed,
            ended_at: 0,
        })
    }
}

#[test]
fn an_incident_checks_its_own_cluster_once_for_the_symptom() {
    let mut page = Page::closed(1);
    for event in [Event::Check, Event::Hint, Event::GiveUp, Event::Leave, Event::Judged(reached())] {
        assert_eq!(page.send(event), []);
    }
    let world = page::kept::incident::new_world(&stock(), page.case.incident().ticket.clone()).unwrap();
    assert_eq!(page.send(Event::Start), [Effect::Open(world)]);

    page.switch_to(preparing);
    assert_eq!(page.case.status(), Status::Preparing);
    assert_eq!(page.case.hint_offer(), HintOffer::Checking);
    assert_eq!(page.send(Event::Start), []);
    assert_eq!(page.send(Event::Check), []);

    assert_eq!(page.switch_to(ready), [Effect::AskForPostmortem, Effect::Check(page.case.incident().check())]);
    assert!(page.case.is_checking());
    assert_eq!(page.send(Event::Judged(missing("1"))), []);
    assert_eq!(page.send(Event::Judged(reached())), []);
    assert!(!page.case.is_checking());
    assert_eq!(page.case.verdict(), Some(&missing("1")));
    assert_eq!(page.send(Event::Leave), [Effect::Leave]);
}

#[test]
fn an_incident_opens_with_its_page_unless_an_exam_runs() {
    let mut page = Page::closed(0);
    assert!(matches!(page.send(Event::Shown)[..], [Effect::Open(_)]));

    page.cluster.is_in_exam = true;
    assert_eq!(page.send(Event::Shown), []);
    assert_eq!(buttons(&page.case.bar()), ["Open the incident"]);
    assert_eq!(Page::running(0).send(Event::Shown), []);
}

#[test]
fn the_bar_leads_from_the_symptom_to_the_cause() {
    let mut page = Page::running(0);
    let shown = |page: &Page| (page.case.bar().state, page.case.bar().reply);
    assert_eq!(shown(&page), (TaskState::Open, "No pod.".into()));
    assert_eq!(buttons(&page.case.bar()), ["Hint", "Check"]);

    page.ask(Event::Check, missing("1"));
    assert_eq!(shown(&page), (TaskState::Wrong, "Not yet. No pod.".into()));
    page.case.handle(Event::ClusterChanged, &page.cluster, &["ls", " ", "pwd", "repair"].map(typed));
    assert_eq!(shown(&page).0, TaskState::Open);

    page.ask(Event::Check, reached());
    assert_eq!((page.case.bar().task, shown(&page).0), ("What was the cause?".into(), TaskState::Open));
    page.name(&[]);
    assert_eq!(shown(&page), (TaskState::Wrong, "Select exactly 1.".into()));

    page.name(&page.choices(true));
    let next = page.case.bar().way_on().unwrap().action.clone();
    assert_eq!(page.send(next), [Effect::GoOn]);
}

#[test]
fn the_outage_lasts_until_the_check_that_finds_the_repair() {
    let mut page = Page::running(0);
    page.send(Event::Check);
    page.cluster.now = 140 * SECOND;
    page.send(Event::Judged(reached()));
    page.ask(Event::Check, reached());
    assert_eq!(page.case.outage_seconds(200 * SECOND), Some(30));
    assert_eq!(page.case.stage(), Stage::Naming);

    page.ask(Event::Check, missing("1"));
    assert_eq!(page.case.outage_seconds(200 * SECOND), Some(100));
    assert_eq!(page.case.stage(), Stage::Repairing);

    page.switch_to(preparing);
    assert_eq!(page.case.outage_seconds(200 * SECOND), None);
}

#[test]
fn hints_and_why_turn_to_the_deepest_fault_that_is_left() {
    let mut page = Page::running(1);
    assert_eq!(page.ask(Event::Why, missing("1 2")), [Effect::Run("why node".into())]);
    assert_eq!(page.ask(Event::Hint, missing("1 2")), []);
    assert_eq!(page.case.hints().shown(), [1, 0]);

    page.ask(Event::Hint, missing("2"));
    assert_eq!(page.case.hints().shown(), [0, 1]);
    assert_eq!(page.ask(Event::Why, missing("2")), [Effect::Run("why web".into())]);

    // The repair may still be reckless, which only the check of the goal finds.
    assert_eq!(page.ask(Event::Why, reached()), [Effect::Run("why".into())]);
    assert_eq!(page.case.hint_offer(), HintOffer::Done);
    assert_eq!(page.case.stage(), Stage::Repairing);
}

#[test]
fn checks_wait_for_each_other() {
    let mut page = Page::running(1);
    page.send(Event::Check);
    assert_eq!(page.send(Event::Hint), []);
    assert_eq!(page.send(Event::Hint), []);
    assert_eq!(page.case.hint_offer(), HintOffer::Checking);
    assert_eq!(page.send(Event::Judged(missing("4"))), [Effect::Check(page.case.incident().fault_check())]);
    assert_eq!(page.send(Event::Judged(missing("1"))), []);
    assert_eq!(page.case.verdict(), Some(&missing("4")));
}

#[test]
fn the_commands_and_giving_up_count_as_a_look_at_the_solution() {
    let mut page = Page::running(0);
    assert_eq!(page.ask(Event::Hint, missing("1")), []);
    assert_eq!(page.ask(Event::Hint, missing("1")), []);
    assert_eq!(page.ask(Event::Hint, missing("1")), [page.record(None, vec![])]);
    assert_eq!(page.send(Event::GiveUp), [page.record(None, vec![]), Effect::AskForPostmortem, Effect::FocusReport]);
    assert_eq!(page.case.stage(), Stage::GivenUp);

    page.send(Event::Start);
    assert_eq!(page.case.stage(), Stage::Repairing);
    assert_eq!(page.case.hints().shown(), [0]);
}

#[test]
fn you_name_as_many_causes_as_there_are_faults_and_only_once() {
    let mut page = Page::running(1);
    let right = page.choices(true);
    let wrong = page.choices(false)[0];
    assert_eq!(page.name(&right), []);

    page.ask(Event::Check, reached());
    assert_eq!(page.case.bar().state, TaskState::Open);
    assert_eq!(page.name(&[right[0], right[1], wrong]), []);
    assert_eq!(page.case.bar().reply, "Select exactly 2.");

    page.send(Event::Select { choice: right[1], is_selected: false });
    let unnamed = page.case.incident().choices[right[1]].0.clone();
    assert_eq!(page.name(&[]), [page.record(Some(1), vec![unnamed]), Effect::FocusReport]);
    assert_eq!(page.name(&right), []);
    assert_eq!(
        page.case.stage(),
        Stage::Named { right: 1, wrong: vec![page.case.incident().choices[wrong].0.clone()] }
    );
}

#[test]
fn a_single_cause_replaces_the_previous_choice_and_a_foreign_session_does_not_count() {
    let mut page = Page::running(0);
    page.cluster.is_foreign = true;
    page.ask(Event::Check, reached());
    assert_eq!(page.name(&[page.choices(false)[0], page.choices(true)[0]]), [Effect::FocusReport]);
    assert_eq!(page.case.stage(), Stage::Named { right: 1, wrong: Vec::new() });
}

#[test]
fn the_first_repair_stays_the_result() {
    let profile = Profile::default();
    let store = Store::new(&profile);
    let outcome = |line| Outcome::parse(line).unwrap();
    let add = |lines: &[&'static str]| lines.iter().for_each(|line| Record::add(&store, outcome(line), 0));

    add(&["easy-1 5 1 1 a", "medium-7 5 0 - a,b", "medium-7 6 0 - a,b"]);
    assert_eq!(Record::read(&store).repair(&Ticket::new(1, 7)), None);
    add(&["medium-7 9 2 1 a,b"]);
    assert_eq!(store.record(Kind::Incidents), "easy-1\n");
    add(&["medium-7 3 2 2 a,b", "medium-7 3 2 2 a,b"]);
    assert_eq!(store.record(Kind::Incidents), "easy-1\nmedium-7\n");
    assert_eq!(store.record(Kind::IncidentResults).lines().count(), 3);

    let record = Record::read(&store);
    let first = Repair { outcome: &outcome("medium-7 9 2 1 a,b"), named: 1, has_seen_solution: true };
    assert_eq!(record.repair(&Ticket::new(1, 7)), Some(first));
    assert!(!record.repair(&Ticket::new(0, 1)).unwrap().has_seen_solution);
}

#[test]
fn the_next_incident_has_a_new_fault_and_a_short_seed() {
    let profile = Profile::default();
    let store = Store::new(&profile);
    let stock = stock();
    store.set_record(Kind::IncidentResults, "hard-1 5 0 - tag,port,taint\n".into());

    let next = Record::read(&store).next(&stock, 0, None, 123_456_789_012_345).unwrap();
    assert_eq!(stock.faults_of(&next).unwrap()[0].slug, "kubelet");
    assert!(next.seed < 1_000_000);

    store.set_record(Kind::Incidents, format!("{next}\n"));
    assert_eq!(Record::read(&store).met(&stock), ["kubelet", "tag", "port", "taint"]);
}

#[test]
fn a_streak_lasts_until_a_day_is_missed() {
    let profile = Profile::default();
    let store = Store::new(&profile);
    for (resolved, streak) in [
        ("medium-20260318\netcd-medium-20260319\nmedium-20260316", 2),
        ("medium-20260319\nhelm-medium-20260320", 2),
        ("medium-20260318\neasy-20260319", 0),
    ] {
        store.set_record(Kind::Incidents, resolved.into());
        assert_eq!(Record::read(&store).streak(|ago| 20_260_320 - ago as u32), streak, "{resolved}");
    }
}

#[test]
fn a_change_can_be_undone_while_you_repair() {
    let mut page = Page::running(0);
    assert_eq!(page.send(Event::Undo), []);

    page.cluster.latest_change = Some(deed(4, "kubectl delete service web"));
    page.send(Event::ClusterChanged);
    assert_eq!(buttons(&page.case.bar()), ["Hint", "Undo", "Check"]);
    assert_eq!(page.send(Event::Undo), [Effect::Undo(deed(4, "kubectl delete service web"))]);
}

#[test]
fn a_resolved_incident_stays_resolved_after_a_reload() {
    let mut page = Page::running(0);
    page.ask(Event::Check, reached());
    page.name(&page.choices(true));

    // You may have gone on to break the cluster.
    for verdict in [reached(), missing("1")] {
        let mut later = Page::closed(0);
        let cluster = ready(&later.case.incident().ticket.address());
        later.cluster = Snapshot { now: 900 * SECOND, resolution: page.cluster.resolution.clone(), ..cluster };
        later.send(Event::ClusterChanged);
        later.send(Event::OutageBegan(100 * SECOND));

        assert_eq!(later.send(Event::Judged(verdict)), []);
        assert_eq!(later.case.stage(), page.case.stage());
        assert_eq!(later.case.outage_seconds(900 * SECOND), Some(30));
    }
}

#[test]
fn a_resolution_is_stored_until_you_go_back_to_before_it() {
    let browser = crate::tab::Browser::start();
    let tab = browser.ready_tab();
    tab.enter("touch repaired");
    let resolution = page::incident::Resolution { repaired_at: tab.core().session().now, named_causes: None };
    tab.act(|core| core.keep_resolution(resolution.clone()));
    tab.close();

    let tab = browser.ready_tab();
    assert_eq!(tab.core().resolution(), Some(resolution));
    let deed = tab.core().latest_deed().unwrap();
    tab.act(|core| core.take_back(&deed));
    tab.settle();
    tab.enter("sleep 10");
    assert_eq!(tab.core().resolution(), None);
}
