//! The API server, etcd, the scheduler and the controllers.

use super::*;
use crate::insides::Action;
use crate::poster::healthy_member;
use protocol::store::WriteVerb;
use protocol::writes::{Author, Difference, Encoding, Headline, Since, WriteCause, WriteRow, WriteTable};
use protocol::{MemberView, Part};

pub fn creation() -> ApiRequest {
    ApiRequest {
        at: NOW,
        command: 1,
        client: Part::Learner,
        verb: "create".into(),
        resource: "pods".into(),
        kind: "Pod".into(),
        object: object("web"),
        label_selector: None,
        is_write: true,
        user: Some("ada".into()),
        grant: Some(Grant::Role { kind: "ClusterRole".into(), name: "edit".into() }),
        mutations: Some(vec![FieldChange { path: vec!["priority".into()], before: None, after: Some("0".into()) }]),
        stage: ApiStage::Storage,
        outcome: ApiOutcome::Stored { revision: 42 },
        watchers: vec![Program::Scheduler.all(), Program::Kubelet.on("worker1"), Program::Kubelet.on("worker2")],
    }
}

fn api_server(requests: Vec<ApiRequest>) -> Picture {
    picture(Decisions::ApiServer(ApiRequests { requests, others: 7 }))
}

#[test]
fn the_api_server_shows_the_write_of_a_command_rather_than_its_last_read() {
    let read =
        ApiRequest { at: NOW + 1, verb: "get".into(), is_write: false, outcome: ApiOutcome::Answered, ..creation() };
    let picture = api_server(vec![creation(), read]);

    assert_looks_like("api-server", &picture);
    assert_answers(&picture, &[("web", open_pod("web")), ("scheduler", Action::Open(Program::Scheduler.all()))]);
    assert_shows(
        &picture,
        &["create pods web", "by ClusterRole edit", "+ priority", "revision 42", "kubelet on 2 nodes"],
    );
    assert_eq!(
        picture.sentence,
        "The request to create the Pod web passed every check. The API server stored the change as revision 42, and told all who watch: scheduler and kubelet on 2 nodes."
    );
    assert!(!picture.is_trouble);
}

#[test]
fn a_request_travels_through_the_stages_that_apply_to_it() {
    let stops = |request: ApiRequest| {
        let report = report(Decisions::ApiServer(ApiRequests { requests: vec![request], others: 0 }));
        let at = |stage| draw(&report, None, stage).expect("the API server runs");
        let stop = |stage| {
            let words = place_of_traveler(&at(stage).body, "in-station").expect("the request is at a station");
            words.split(' ').nth(3).map(str::to_owned).unwrap_or_default()
        };
        (0..=at(0).lead_in.len()).map(stop).collect::<Vec<_>>()
    };
    let read = ApiRequest { is_write: false, outcome: ApiOutcome::Answered, watchers: Vec::new(), ..creation() };

    assert_eq!(stops(creation()), ["Authenticate", "Authorize", "Mutate", "Validate", "Store", "Notify"]);
    assert_eq!(stops(read), ["Authenticate", "Authorize", "Read"]);
}

#[test]
fn a_forbidden_request_ends_at_authorization() {
    let outcome = ApiOutcome::Refused { code: 403, message: "forbidden".into() };
    let request = ApiRequest { stage: ApiStage::Authorization, outcome, watchers: Vec::new(), ..creation() };
    let picture = api_server(vec![request]);

    assert_shows(&picture, &["May they? fails with 403", "Write to etcd not reached", "403 forbidden"]);
    assert_eq!(picture.sentence, "No rule allows the user ada to create pods, so the request ends at authorization.");
    assert!(picture.is_trouble);
}

/// Three members, of which the last `stopped` ones are down, and a key that was created and deleted.
pub fn store(stopped: usize) -> Revisions {
    let member = |index: usize| MemberView {
        name: format!("etcd-{index}"),
        power: if index + stopped < 3 { Power::Running } else { Power::Stopped },
        revision: 3,
        ..healthy_member()
    };
    let write = |revision, verb, headline| WriteRow {
        revision,
        at: 0,
        difference: Difference {
            key: "my color".into(),
            verb,
            encoding: Encoding::Plain,
            object: None,
            headline,
            lines: Vec::new(),
            omitted: 0,
        },
        author: Author::Unknown,
        is_direct: true,
        cause: WriteCause::Unknown,
        next: Vec::new(),
        similar: 0,
        common: None,
        is_compacted: false,
    };
    let chain = vec![write(2, WriteVerb::Create, Headline::Created), write(3, WriteVerb::Delete, Headline::Deleted)];

    Revisions {
        revision: 3,
        table: WriteTable {
            since: Since::Start,
            began_at: 0,
            chain,
            others: Vec::new(),
            other_count: 0,
            is_cut: false,
            is_partial: false,
        },
        naming: protocol::naming::Naming::Plain,
        has_kubernetes: false,
        members: (0..3).map(member).collect(),
        voters: 3,
        pending: None,
        alarms: Vec::new(),
        endpoint: "localhost:2379".into(),
        has_kubeadm_certificates: false,
    }
}

#[test]
fn etcd_offers_to_read_a_deleted_key_at_the_revision_before() {
    let picture = picture(Decisions::Etcd(Box::new(store(0))));
    let read = Action::Read(Reading {
        command: "etcdctl get 'my color' --rev=2 --endpoints=localhost:2379".into(),
        version: protocol::writes::KeyVersion { key: "my color".into(), revision: 2 },
        is_object: false,
    });

    assert_answers(&picture, &[("etcd-1", Action::Open(Part::Member("etcd-1".into())))]);
    assert_shows(&picture, &["3 my color deleted a client", "Committed: needs 2 of 3"]);
    assert_eq!(picture.sentence, "A client deleted my color. etcd committed the write once a majority had it.");
    assert!(picture.body.actions().contains(&&read));
}

#[test]
fn a_row_of_etcd_opens_its_write() {
    let report = report(Decisions::Etcd(Box::new(store(0))));
    let latest = picture(Decisions::Etcd(Box::new(store(0))));
    let row = latest.body.actions().into_iter().find(|action| matches!(action, Action::Select(_)));
    let Some(Action::Select(first_row)) = row else { panic!("each write has a row") };

    let selected = draw(&report, Some(first_row), LAST_STAGE).expect("etcd runs");
    assert!(selected.sentence.starts_with("A client created my color."), "{}", selected.sentence);
}

#[test]
fn an_empty_table_of_writes_has_a_reason_and_a_command() {
    for (has_kubernetes, expected) in [(false, "No writes yet"), (true, "Nothing has been written")] {
        let mut store = Revisions { has_kubernetes, ..store(0) };
        store.table.chain.clear();
        assert_shows(
            &picture(Decisions::Etcd(Box::new(store))),
            &[expected, if has_kubernetes { "kubectl" } else { "etcdctl" }],
        );
    }
}

#[test]
fn a_stopped_member_only_gets_a_cross_for_a_write_that_it_has_missed() {
    for (revision, expected) in [(3, "✓ etcd-2 stopped"), (2, "✕ etcd-2 stopped"), (0, "? etcd-2 stopped")] {
        let mut store = store(1);
        store.members[2].revision = revision;
        store.members[2].last_index = 9;
        assert_shows(&picture(Decisions::Etcd(Box::new(store))), &[expected]);
    }
}

#[test]
fn without_a_majority_a_write_stays_uncommitted() {
    let pending = Some(PendingWrite { description: "put size".into(), holders: vec!["etcd-0".into()] });
    let picture = picture(Decisions::Etcd(Box::new(Revisions { pending, ..store(2) })));

    assert_looks_like("etcd", &picture);
    assert_shows(&picture, &["put size: no revision yet", "✓ etcd-0 leader ✕ etcd-1 stopped", "Not committed"]);
    assert_eq!(picture.sentence, "No majority of the members is reachable, so etcd commits no more writes.");
    assert!(picture.is_trouble);
}

fn load(name: &str) -> NodeLoad {
    let resources = |millicores| Resources { millicores, memory_bytes: 1 << 30 };
    NodeLoad {
        name: name.into(),
        requested: resources(500),
        assumed: resources(500),
        pod_count: 1,
        allocatable: resources(2_000),
    }
}

/// A cycle in which the control plane is rejected, and the workers have these scores for spreading.
fn cycle(scores: &[i64], outcome: Placement) -> Scheduling {
    let feasible = |(number, score): (u8, &i64)| FeasibleNode {
        node: load(&format!("worker{number}")),
        scores: vec![("NodeResourcesFit".into(), 90), ("PodTopologySpread".into(), *score)],
    };
    let cycle = SchedulingCycle {
        at: NOW,
        pod: object("web"),
        requests: Resources { millicores: 250, memory_bytes: 0 },
        priority: 0,
        node_selector: Vec::new(),
        has_node_affinity: false,
        feasible: (1..).zip(scores).map(feasible).collect(),
        feasible_count: scores.len(),
        rejected: vec![RejectedNode { node: load("controlplane"), plugin: "TaintToleration".into(), reasons: vec![] }],
        rejected_count: 1,
        outcome,
    };
    Scheduling { is_leader: true, queue: [0; 3], cycles: vec![cycle] }
}

#[test]
fn the_scheduler_names_the_score_that_has_decided() {
    let won = picture(Decisions::Scheduler(cycle(&[200, 120], Placement::Bound)));
    assert_answers(&won, &[("web", open_pod("web")), ("worker1", Action::Open(Part::Node("worker1".into())))]);
    assert_shows(&won, &["requests 250m CPU", "290 web bound", "does not tolerate its taint"]);
    assert!(won.lead_in[1].ends_with("They leave 2 of 3 nodes."));
    assert_eq!(won.lead_in[2], "worker1 scores 80 points more than worker2, mostly because that spreads the replicas.");
    assert!(won.sentence.starts_with("For web, worker1 wins, because that spreads the replicas."));

    let tied = picture(Decisions::Scheduler(cycle(&[200, 200], Placement::Bound)));
    assert!(tied.sentence.starts_with("For web, the best nodes tie, and worker1 is picked at random."));
}

#[test]
fn the_reason_for_a_better_fit_agrees_with_the_numbers() {
    let sentence = |requested, assumed| {
        let mut scheduling = cycle(&[200, 200], Placement::Bound);
        let second = &mut scheduling.cycles[0].feasible[1];
        second.scores[0].1 = 80;
        second.node.requested.millicores = requested;
        second.node.assumed.millicores = assumed;
        picture(Decisions::Scheduler(scheduling)).sentence
    };

    assert!(sentence(900, 900).starts_with("For web, worker1 wins, because more of its CPU stays free."));
    assert!(sentence(500, 700).starts_with("For web, worker1 wins, because it runs fewer containers without requests"));
}

#[test]
fn a_pod_without_a_feasible_node_stays_pending_or_preempts() {
    let pending = picture(Decisions::Scheduler(cycle(&[], Placement::Unschedulable)));
    assert_shows(&pending, &["controlplane TaintToleration ✕"]);
    assert!(pending.sentence.starts_with("No node passes the filters, so web stays Pending."));
    assert!(pending.is_trouble);

    let outcome = Placement::Preempts { node: "controlplane".into(), victims: vec![(object("batch"), -5)] };
    let preempting = picture(Decisions::Scheduler(cycle(&[], outcome)));
    assert_shows(&preempting, &["Evict 1 pod priority -5"]);
    assert!(preempting.sentence.ends_with("evicts 1 pod of lower priority from controlplane: batch."));
}

#[test]
fn a_scheduler_without_the_lease_stands_by() {
    let picture = picture(Decisions::Scheduler(Scheduling { is_leader: false, ..cycle(&[1], Placement::Bound) }));
    assert_shows(&picture, &["Standing by", "2. Filter"]);
}

/// A Deployment that was scaled from 3 to 5, with the error that its ReplicaSet has got.
fn scaling(error: Option<&str>) -> Picture {
    let pass = |name: &str, at, verb: &'static str, resource: &'static str, count| Reconciliation {
        at,
        kind: if resource == "pods" { "ReplicaSet" } else { "Deployment" }.into(),
        object: object(name),
        comparison: Some(Comparison { desired: 5, current: 3 }),
        latest: None,
        reason: None,
        actions: vec![protocol::decisions::Action { verb: verb.into(), resource: resource.into(), count }],
        calls: Vec::new(),
        error: None,
    };
    let control_loop = |name: &str, pass| ControlLoop { name: name.into(), is_enabled: true, pass };

    let creation = Reconciliation { error: error.map(String::from), ..pass("web-1", NOW - 1, "create", "pods", 2) };
    let loops = vec![
        control_loop("deployment-controller", Some(pass("web", NOW, "patch", "replicasets", 1))),
        control_loop("replicaset-controller", Some(creation)),
        control_loop("job-controller", None),
    ];
    picture(manager(loops))
}

#[test]
fn of_a_chain_of_controllers_the_one_that_changes_pods_is_told() {
    let picture = scaling(None);

    assert_looks_like("controllers", &picture);
    assert_answers(&picture, &[("web-1", Action::Open(elements::part("ReplicaSet", &object("web-1"))))]);
    assert_shows(&picture, &["Desired 5 pods", "Current 3 pods", "created 2 pods", "Deployment ReplicaSet Others Job"]);
    assert_eq!(picture.lead_in[1], "It counts what is there, and finds 3 pods. That is 2 too few.");
    assert_eq!(picture.sentence, "The ReplicaSet controller wanted 5 pods for web-1 and saw 3, so it created 2 pods.");
}

#[test]
fn a_controller_whose_numbers_agree_gives_its_reason_instead() {
    let pass = Reconciliation {
        at: NOW,
        kind: "Service".into(),
        object: object("website"),
        comparison: Some(Comparison { desired: 2, current: 2 }),
        latest: None,
        reason: Some("a pod is terminating".into()),
        actions: vec![protocol::decisions::Action {
            verb: "update".into(),
            resource: "endpointslices".into(),
            count: 1,
        }],
        calls: Vec::new(),
        error: None,
    };
    let loops = vec![ControlLoop { name: "endpointslice-controller".into(), is_enabled: true, pass: Some(pass) }];
    let picture = picture(manager(loops));

    assert!(!picture.body.words().contains('2'));
    assert!(picture.sentence.ends_with("updated 1 EndpointSlice. The reason: a pod is terminating."));
}

#[test]
fn a_refused_action_of_a_controller_is_only_a_try() {
    let picture = scaling(Some("exceeded quota"));

    assert!(picture.sentence.ends_with("so it tried to create 2 pods. That failed: exceeded quota"));
    assert!(picture.is_trouble);
}

#[test]
fn the_gap_only_closes_when_the_result_has_come_back() {
    let pass = Reconciliation {
        at: NOW,
        kind: "ReplicaSet".into(),
        object: object("web-1"),
        comparison: Some(Comparison { desired: 4, current: 3 }),
        latest: Some(Comparison { desired: 4, current: 4 }),
        reason: None,
        actions: vec![protocol::decisions::Action { verb: "create".into(), resource: "pods".into(), count: 1 }],
        calls: Vec::new(),
        error: None,
    };
    let missing = |pass: Reconciliation| {
        let report = report(manager(vec![ControlLoop {
            name: "replicaset-controller".into(),
            is_enabled: true,
            pass: Some(pass),
        }]));
        let at = |stage| with_class(&draw(&report, None, stage).expect("it runs").body, "in-missing").len();
        (0..=picture_of(&report).lead_in.len()).map(at).collect::<Vec<_>>()
    };

    assert_eq!(missing(pass.clone()), [1, 1, 1, 0]);
    assert_eq!(missing(Reconciliation { latest: pass.comparison, ..pass }), [1, 1, 1]);
}
