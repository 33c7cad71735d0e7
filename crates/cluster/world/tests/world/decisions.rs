//! The scheduler and the controller manager report their decisions and their work.

use crate::stored::Page;
use calendar::micros::SECOND;
use protocol::decisions::{Comparison, Component, Decisions, Placement, SchedulingCycle};
use protocol::{Nodes, Program, Session, Setup};

/// The part of a pod's spec that selects the nodes of [`cluster`].
const ON_TEST_NODES: &str = "nodeSelector: {pool: test}, containers: [{name: c, image: nginx}]";

/// A cluster with three more nodes that have no kubelet: `n1` in one zone, and the smaller `n2` and `n3` in another.
fn cluster() -> Page {
    let mut page = Page::open(Session::fresh(5, Setup::AtWork(Nodes::FEW)));
    for (name, zone, cpu) in [("n1", "a", 4), ("n2", "b", 2), ("n3", "b", 2)] {
        let metadata =
            format!("name: {name}, labels: {{pool: test, host: {name}, kubernetes.io/hostname: {name}, zone: {zone}}}");
        let resources = format!("allocatable: {{cpu: {cpu}, memory: 4000Mi, pods: 20}}");
        let status = format!("status: {{{resources}, conditions: [{{type: Ready, status: \"True\"}}]}}");
        create(&mut page, "v1, kind: Node", &metadata, &status);
    }
    page
}

fn create(page: &mut Page, kind: &str, metadata: &str, rest: &str) {
    let line =
        format!("kubectl create -f - <<< '{{apiVersion: {kind}, metadata: {{{metadata}}}, {rest}}}' > /dev/null");
    assert_eq!(page.lines_of(0, &line), [""; 0], "{line}");
    page.wait(SECOND / 5);
}

fn create_pod(page: &mut Page, metadata: &str, spec: &str) {
    create(page, "v1, kind: Pod", metadata, &format!("spec: {{{spec}}}"));
}

/// The scheduler's decisions, newest first.
fn decisions(page: &mut Page) -> Vec<SchedulingCycle> {
    let Decisions::Scheduler(scheduling) = crate::insides::look(page, Component::Program(Program::Scheduler), None)
    else {
        panic!()
    };
    scheduling.cycles.into_iter().rev().collect()
}

/// The scores of `PodTopologySpread` for each node in the latest decision.
fn spread_scores(page: &mut Page) -> Vec<i64> {
    let mut nodes = decisions(page).remove(0).feasible;
    nodes.sort_by_key(|it| it.node.name.clone());
    nodes
        .into_iter()
        .flat_map(|it| it.scores)
        .filter(|(plugin, _)| plugin == "PodTopologySpread")
        .map(|(_, score)| score)
        .collect()
}

#[test]
fn scheduler_explains_each_rejection_and_each_score() {
    let mut page = cluster();
    let container = "{name: c, image: nginx, resources: {requests: {cpu: 1, memory: 1000Mi}}}";
    create_pod(&mut page, "name: web", &format!("nodeSelector: {{pool: test}}, containers: [{container}]"));
    let cycle = decisions(&mut page).remove(0);

    let rejected =
        cycle.rejected.iter().map(|it| format!("{}: {}: {}", it.node.name, it.plugin, it.reasons.join(", ")));
    assert_eq!(
        rejected.collect::<Vec<_>>(),
        [
            "controlplane: TaintToleration: node(s) had untolerated taint(s)",
            "worker1: NodeAffinity: node(s) didn't match Pod's node affinity/selector",
            "worker2: NodeAffinity: node(s) didn't match Pod's node affinity/selector"
        ]
    );

    let scored =
        cycle.feasible.iter().map(|it| (it.node.name.as_str(), it.scores.iter().map(|(_, score)| *score).collect()));
    let scores = |fit: i64, balance: i64| vec![300, 0, fit, 0, 0, balance];
    assert_eq!(
        scored.collect::<Vec<(_, Vec<_>)>>(),
        [("n1", scores(75, 75)), ("n2", scores(62, 68)), ("n3", scores(62, 68))]
    );
    assert_eq!(cycle.outcome, Placement::Bound);
}

#[test]
fn scheduler_keeps_five_decisions_and_counts_the_waiting_pods() {
    let mut page = cluster();
    let on = |host: &str| format!("nodeSelector: {{host: {host}}}, containers: [{{name: c, image: nginx}}]");
    for (name, host) in [("a", "n1"), ("b", "n1"), ("c", "none"), ("d", "n1"), ("e", "none"), ("f", "n2")] {
        create_pod(&mut page, &format!("name: {name}"), &on(host));
    }
    let decisions = decisions(&mut page);
    let names: Vec<&str> = decisions.iter().map(|decision| decision.pod.name.as_str()).collect();
    assert_eq!(names, ["f", "e", "d", "c", "b"]);
    assert!(
        matches!(&decisions[0].feasible[..], [only] if only.node.name == "n2" && only.scores.is_empty()),
        "one feasible node needs no scores"
    );
    let scheduler = crate::insides::look(&mut page, Component::Program(Program::Scheduler), None);
    assert!(matches!(scheduler, Decisions::Scheduler(state) if state.is_leader && state.queue == [0, 0, 2]));
}

#[test]
fn spread_score_falls_with_the_matching_pods_of_a_domain_and_rises_with_the_allowed_skew() {
    let mut page = cluster();
    let place = |page: &mut Page, name: &str, node: &str| {
        create_pod(page, &format!("name: {name}, labels: {{app: web}}"), &format!("nodeName: {node}, {ON_TEST_NODES}"));
    };
    let scores = |page: &mut Page, name: &str, key: &str, skew: i64| {
        let selector = "labelSelector: {matchLabels: {app: web}}";
        let constraint = format!("topologyKey: {key}, maxSkew: {skew}, whenUnsatisfiable: ScheduleAnyway, {selector}");
        let spec = format!("topologySpreadConstraints: [{{{constraint}}}], {ON_TEST_NODES}");
        create_pod(page, &format!("name: {name}"), &spec);
        spread_scores(page)
    };
    assert_eq!(scores(&mut page, "first", "zone", 1), [200, 200, 200]);
    for (name, node) in [("a", "n1"), ("b", "n1"), ("c", "n2"), ("d", "n2"), ("e", "n3"), ("f", "n3")] {
        place(&mut page, name, node);
    }
    assert_eq!(scores(&mut page, "strict", "zone", 2), [200, 114, 114]);
    assert_eq!(scores(&mut page, "lenient", "zone", 5), [200, 140, 140]);
    place(&mut page, "g", "n3");
    place(&mut page, "h", "n3");
    assert_eq!(scores(&mut page, "by-host", "kubernetes.io/hostname", 3), [200, 200, 124]);
}

#[test]
fn only_pods_of_a_controller_without_constraints_are_spread_by_default() {
    let mut page = cluster();
    create_pod(&mut page, "name: bare, labels: {app: bare}", ON_TEST_NODES);
    assert_eq!(spread_scores(&mut page), [0, 0, 0]);
    let required = "topologySpreadConstraints: [{topologyKey: zone, maxSkew: 1, whenUnsatisfiable: DoNotSchedule, labelSelector: {}}],";
    for (name, constraints, score) in [("plain", "", 200), ("own", required, 0)] {
        let template = format!("{{metadata: {{labels: {{app: {name}}}}}, spec: {{{constraints} {ON_TEST_NODES}}}}}");
        create(
            &mut page,
            "v1, kind: ReplicationController",
            &format!("name: {name}"),
            &format!("spec: {{template: {template}}}"),
        );
        assert_eq!(spread_scores(&mut page), [score; 3], "{name}");
    }
}

#[test]
fn a_controller_reports_an_error_until_its_retry_succeeds() {
    let mut page = cluster();
    let error = |page: &mut Page| crate::insides::last_pass(page, "replicationcontroller-controller").error;

    let template =
        format!("{{metadata: {{labels: {{app: web}}}}, spec: {{serviceAccountName: late, {ON_TEST_NODES}}}}}");
    create(&mut page, "v1, kind: ReplicationController", "name: web", &format!("spec: {{template: {template}}}"));
    page.wait(3 * SECOND);
    assert!(error(&mut page).is_some_and(|error| error.contains("late")));

    create(&mut page, "v1, kind: ServiceAccount", "name: late", "");
    page.wait(15 * SECOND);
    assert_eq!(error(&mut page), None);
}

#[test]
fn the_deployment_controller_counts_only_the_pods_that_exist() {
    let mut page = cluster();
    let counts = |page: &mut Page| crate::insides::last_pass(page, "deployment-controller").latest;

    let template =
        format!("{{metadata: {{labels: {{app: shop}}}}, spec: {{serviceAccountName: late, {ON_TEST_NODES}}}}}");
    let spec = format!("spec: {{replicas: 2, selector: {{matchLabels: {{app: shop}}}}, template: {template}}}");
    create(&mut page, "apps/v1, kind: Deployment", "name: shop", &spec);
    page.wait(3 * SECOND);
    assert_eq!(counts(&mut page), Some(Comparison { desired: 2, current: 0 }));

    create(&mut page, "v1, kind: ServiceAccount", "name: late", "");
    page.wait(15 * SECOND);
    assert_eq!(counts(&mut page), Some(Comparison { desired: 2, current: 2 }));
}
