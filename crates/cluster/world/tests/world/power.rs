//! The power switches of the machines that run your shells and your own programs.

use crate::stored::Page;
use calendar::micros::SECOND;
use protocol::{CauseKind, CommandState, Fault, FromWorld, Input, Nodes, Part, Power, Revision, Session, Setup};

fn switch(page: &mut Page, node: &str, fault: Fault) {
    page.give(Input::Fault { component: Part::Node(node.into()).to_string(), fault });
    page.wait(SECOND);
}

/// The numbers of answered and failed requests of each steady traffic.
fn visits(page: &mut Page) -> Vec<(u32, u32)> {
    let mut messages = Vec::new();
    (0..10).for_each(|_| page.driver.pump(100_000, &mut || true, &mut messages));

    let flows = messages.into_iter().rev().find_map(|message| match message {
        FromWorld::Flows(flows) => Some(flows),
        _ => None,
    });
    flows.expect("the traffic is reported").iter().map(|flow| (flow.answered, flow.failed)).collect()
}

#[test]
fn a_loop_of_requests_is_steady_traffic_until_it_ends() {
    let mut page = Page::open(Session::fresh(5, Setup::Serving(Nodes::FEW)));
    page.run("address=$(kubectl get service website -o jsonpath='{.spec.clusterIP}')");
    page.submit(0, "for i in {1..20}; do curl -sSI $address | grep HTTP; sleep 0.5; done");
    page.wait(6 * SECOND);
    assert!(matches!(visits(&mut page)[..], [(8..=10, 0)]));

    page.wait(6 * SECOND);
    assert_eq!(visits(&mut page), []);
}

#[test]
fn visitors_who_first_come_while_the_control_plane_is_off_get_their_answers() {
    let mut page = Page::open(Session::fresh(5, Setup::Serving(Nodes::FEW)));
    switch(&mut page, Nodes::FIRST, Fault::Stop);

    page.give(Input::Traffic { namespace: "default".into(), service: "website".into(), is_on: true });
    page.wait(6 * SECOND);
    assert!(matches!(visits(&mut page)[..], [(1.., 0)]));
}

#[test]
fn visitors_who_first_come_while_the_control_plane_boots_get_their_answers() {
    let mut page = Page::open(Session::fresh(5, Setup::Serving(Nodes::FEW)));
    switch(&mut page, Nodes::FIRST, Fault::Stop);
    switch(&mut page, Nodes::FIRST, Fault::Restart);

    page.give(Input::Traffic { namespace: "default".into(), service: "website".into(), is_on: true });
    page.wait(6 * SECOND);
    assert!(matches!(visits(&mut page)[..], [(1.., 0)]));
}

#[test]
fn the_first_node_takes_the_console_with_it_and_the_website_stays_up() {
    let mut page = Page::open(Session::fresh(5, Setup::Serving(Nodes::FEW)));
    page.run("echo kept > file; variable=lost");
    page.give(Input::Traffic { namespace: "default".into(), service: "website".into(), is_on: true });
    page.submit(0, "vi file");
    page.wait(SECOND);

    switch(&mut page, Nodes::FIRST, Fault::Stop);
    assert!(page.run("rm file").concat().contains("controlplane, which has no power"));
    let commands = page.driver.world().commands();
    assert!(commands[1..3].iter().all(|it| matches!(it.state, CommandState::Ended { code: 255, .. })), "{commands:?}");
    assert_eq!(page.driver.world().members()[0].power, Power::Stopped);
    page.wait(70 * SECOND);
    assert!(matches!(visits(&mut page)[..], [(1.., 0)]));

    switch(&mut page, Nodes::FIRST, Fault::Restart);
    page.wait(6 * SECOND);
    assert!(matches!(visits(&mut page)[..], [(1.., 0)]), "also while it boots");
    page.wait(60 * SECOND);
    assert_eq!(page.lines_of(0, "cat file $variable"), ["kept"]);
    page.run("kubectl run after --image=nginx");
    assert_eq!(page.lines_of(0, "kubectl wait pod/after --for=condition=Ready"), ["pod/after condition met"]);
}

#[test]
fn a_plain_machine_boots_with_its_enabled_units_only() {
    let mut page = Page::open(Session::fresh(1, Setup::BareNodes(Nodes::plain("a,b").expect("the names are valid"))));
    page.run("ssh b apt-get install -y containerd");
    for (name, program) in [("enabled", "/usr/bin/containerd"), ("started", "/usr/bin/sleep 999")] {
        let unit = format!(r"printf '[Service]\nExecStart={program}\n[Install]\nWantedBy=multi-user.target\n'");
        page.run(&format!("{unit} | ssh b 'cat > /etc/systemd/system/{name}.service; systemctl start {name}'"));
    }
    page.run("ssh b systemctl enable enabled");
    let states = "ssh b systemctl is-active enabled started";
    assert_eq!(page.lines_of(0, states), ["active", "active"]);

    switch(&mut page, "b", Fault::Stop);
    assert_eq!(page.lines_of(0, states), ["ssh: connect to host b port 22: No route to host"]);

    switch(&mut page, "b", Fault::Restart);
    assert_eq!(page.lines_of(0, states), ["active", "inactive"]);
}

#[test]
fn a_booting_node_keeps_the_pods_that_kubectl_lists() {
    let mut page = Page::open(Session::fresh(5, Setup::Serving(Nodes::FEW)));
    let unclaimed = |page: &Page| {
        let causes = page.pods.values().filter_map(|pod| pod.cause.as_ref());
        causes.filter(|cause| cause.kind == CauseKind::Unclaimed).count()
    };

    for seconds_off in [1, 60, 400] {
        switch(&mut page, "worker1", Fault::Stop);
        page.wait(seconds_off * SECOND);
        assert_eq!(unclaimed(&page), 0);

        switch(&mut page, "worker1", Fault::Restart);
        let listed = page.lines_of(0, "kubectl get pods -A -o name --field-selector spec.nodeName=worker1");
        assert_eq!(unclaimed(&page), listed.len(), "after {seconds_off} s");

        page.wait(60 * SECOND);
        assert_eq!(unclaimed(&page), 0);
    }
}

#[test]
fn a_fault_ends_the_trace_of_a_deleted_pod() {
    let mut page = Page::open(Session::fresh(5, Setup::Serving(Nodes::FEW)));
    page.run("kubectl delete $(kubectl get pods -o name | head -1)");
    assert_eq!(page.deleted.len(), 1);

    switch(&mut page, "worker1", Fault::Stop);
    assert_eq!(page.deleted, []);
}

#[test]
fn poweroff_uses_the_switch() {
    let mut page = Page::open(Session::fresh(5, Setup::Serving(Nodes::FEW)));
    page.run("ssh worker1 'shutdown -c; shutdown -k now; shutdown +5'");
    for command in ["poweroff", "shutdown -h now", "systemctl halt"] {
        assert_eq!(page.lines_of(0, "ssh worker1 hostname"), ["worker1"]);
        page.run(&format!("ssh worker1 {command}"));
        assert!(page.run("ssh worker1 hostname").concat().contains("No route to host"), "{command}");
        switch(&mut page, "worker1", Fault::Restart);
    }

    let mut stored = Page::open(Session::fresh(5, Setup::Serving(Nodes::FEW)).with_revision(Revision::UNRECORDED));
    stored.run("poweroff");
    assert_eq!(stored.lines_of(0, "hostname"), ["controlplane"]);
}

#[test]
fn why_and_the_tips_say_that_a_node_is_booting() {
    let mut page = Page::open(Session::fresh(5, Setup::Serving(Nodes::FEW)));
    for node in ["worker1", Nodes::FIRST] {
        switch(&mut page, node, Fault::Stop);
        switch(&mut page, node, Fault::Restart);
        let sentence = format!("{node} is booting,");

        let tip = page.driver.world().explain_object(&protocol::Subject::default()).expect("there is a cause").cause;
        assert!(tip.starts_with(&sentence), "{tip}");
        let answer = page.run("why").join("\n");
        assert!(answer.matches(&sentence).count() == 1 && !answer.contains("exits"), "{answer}");

        page.wait(30 * SECOND);
        assert!(!page.run("why").concat().contains("booting"));
    }
}
