//! Until you act, each inside has an example from real decisions.

use crate::stored::Page;
use calendar::micros::SECOND;
use protocol::decisions::{COMPONENTS, Decisions, Example, Target};
use protocol::writes::{Author, Headline};
use protocol::{Fault, Input, Nodes, Session, Setup};

fn examples(page: &Page) -> Vec<(&'static str, Example)> {
    let example =
        |(component, name)| Some((name, *reports::inside(page.driver.world(), &Target::new(component)).example?));
    COMPONENTS.into_iter().filter_map(example).collect()
}

/// Each inside with the kind of its example, and the name without a generated ending.
fn subjects(page: &Page) -> Vec<String> {
    let describe = |(inside, Example { subject, .. }): (&str, Example)| {
        let name =
            if subject.kind == "Pod" { subject.name.split('-').next().unwrap_or_default() } else { &subject.name };
        format!("{inside}: {} {name}", subject.kind)
    };
    examples(page).into_iter().map(describe).collect()
}

#[test]
fn the_example_is_the_first_workload_until_a_component_has_work_from_you() {
    let mut page = Page::open(Session::fresh(5, Setup::Serving(Nodes::FEW)));
    let expected = [
        "apiserver: Deployment web",
        "etcd: Deployment web",
        "controllers: Deployment web",
        "scheduler: Pod web",
        "kubelet: Pod web",
        "runtime: Pod web",
        "kube-proxy: Service website",
        "coredns: Service website",
    ];
    page.wait(2 * SECOND);
    assert_eq!(subjects(&page), expected);

    // By then, etcd has compacted the writes.
    page.send(protocol::ToWorld::Clock(protocol::ClockControl::Speed(1_000_000)));
    page.wait(700 * SECOND);
    page.send(protocol::ToWorld::Clock(protocol::ClockControl::Speed(1_000)));
    assert_eq!(subjects(&page), expected);

    for (_, Example { report, .. }) in examples(&page) {
        match report.decisions.expect("an example has decisions") {
            Decisions::ApiServer(log) => assert!(!log.requests[0].watchers.is_empty(), "{log:?}"),
            Decisions::Scheduler(state) => {
                assert_ne!(state.cycles[0].feasible[0].scores, state.cycles[0].feasible[1].scores)
            }
            Decisions::Etcd(store) => {
                let chain = store.table.chain;
                assert_eq!(
                    (&*chain[0].difference.key, &chain[0].author),
                    ("/registry/deployments/default/web", &Author::Setup)
                );
                assert!(chain.iter().any(|row| matches!(row.difference.headline, Headline::Bound(_))), "{chain:?}");
            }
            _ => {}
        }
    }

    page.run("kubectl get nodes");
    assert_eq!(subjects(&page), expected[1..]);
    page.run("kubectl scale deployment web --replicas=4");
    assert_eq!(subjects(&page), expected[7..]);
    page.give(Input::Fault { component: "kubelet worker1".into(), fault: Fault::Pause });
    assert_eq!(subjects(&page), [""; 0]);
}

#[test]
fn without_a_workload_the_example_is_the_name_server() {
    let mut page = Page::open(Session::fresh(5, Setup::Kubernetes(Nodes::FEW)));
    page.wait(60 * SECOND);

    let subjects = subjects(&page);
    let is_name_server = |subject: &String| subject.ends_with(" coredns") || subject.ends_with(" kube-dns");
    assert!(subjects.len() == COMPONENTS.len() && subjects.iter().all(is_name_server), "{subjects:#?}");
}
