//! What the Tab key offers after `kubectl`: output formats, and requests for the names of objects in the cluster.

#![forbid(unsafe_code)]

use protocol::{Nodes, TerminalId};
use world::{World, WorldSetup};

/// Checks the candidates for each line. A request for names is shown as `<KIND|NAMESPACE|LEAD|BEGINNING>`.
#[track_caller]
fn check(cases: &[(&str, &[&str])]) {
    let mut world = World::new(1, &WorldSetup::of_nodes(Nodes::FEW), &machine::maker());
    world.open_terminal(TerminalId(0));
    world.run_until(1_000_000);
    let shown = |text: &str| match text.strip_prefix('\u{1}') {
        Some(request) => format!("<{}>", request.trim_end_matches(' ').replace('\t', "|")),
        None => text.to_owned(),
    };
    for (line, expected) in cases {
        let cursor = u32::try_from(line.len()).expect("the line is short");
        let (_, candidates) = world.complete(TerminalId(0), line, cursor).expect("the code is loaded");
        let offered: Vec<String> = candidates.iter().map(|candidate| shown(&candidate.text)).collect();
        assert_eq!(offered, *expected, "{line}");
    }
}

#[test]
fn arguments_complete_to_kinds_and_names() {
    check(&[
        ("kubectl get po", &["<|||po>"]),
        ("kubectl get -n dev pods w", &["<pods|dev||w>"]),
        ("kubectl get deploy/w", &["<deploy||deploy/|w>"]),
        ("kubectl cordon w", &["<nodes|||w>"]),
        ("kubectl logs w", &["<pods|||w>"]),
        ("kubectl logs web x", &[]),
        ("kubectl exec web -- x", &[]),
        ("kubectl version x", &[]),
        ("kubectl version x/y", &[]),
    ]);
}

#[test]
fn flags_complete_to_namespaces_containers_and_formats() {
    check(&[
        ("kubectl get -n k", &["<namespaces|||k>"]),
        ("kubectl logs -n dev pod/web -c s", &["<pods/web|dev||s>"]),
        ("kubectl get pods -o ya", &["yaml "]),
        ("kubectl get pods -o go", &["go-template="]),
    ]);
}
