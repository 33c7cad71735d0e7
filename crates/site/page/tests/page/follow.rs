//! The hops of commands in a real world.

use crate::worker::Worker;
use protocol::{FromWorld, Nodes, Session, Setup, ToWorld};

/// Enters the session's command with this number, and returns the first word of each component on its way.
fn actors(worker: &mut Worker, number: u64, line: &str) -> String {
    worker.enter(line);
    worker.send(ToWorld::Replay(number));
    let story =
        worker.tick().into_iter().find_map(|message| if let FromWorld::Story(story) = message { story } else { None });

    let hops = page::follow::hops(&story.expect("it has reached the cluster"));
    let names: Vec<String> = hops.iter().flatten().map(|hop| hop.actor.to_string()).collect();
    names.iter().filter_map(|name| name.split(' ').next()).collect::<Vec<_>>().join(" ")
}

#[test]
fn a_command_passes_the_components_that_decide() {
    let mut worker = Worker::open(Session::fresh(3, Setup::Serving(Nodes::FEW)));
    worker.until(|message| matches!(message, FromWorld::Ready));
    worker.tick();

    let of_pod = actors(&mut worker, 1, "kubectl run solo --image=nginx; sleep 5");
    assert_eq!(of_pod, "kube-apiserver controlplane kube-scheduler kubelet");

    worker.enter("kubectl expose pod solo --name=mirror --port=80; sleep 3");
    let of_request = actors(&mut worker, 3, "kubectl exec solo -- curl -sI mirror");
    assert!(of_request.ends_with("coredns kube-proxy"), "{of_request}");
}

#[test]
fn a_look_at_the_result_does_not_replace_the_change_to_follow() {
    let mut worker = Worker::open(Session::fresh(3, Setup::Serving(Nodes::FEW)));
    worker.until(|message| matches!(message, FromWorld::Ready));
    worker.tick();

    let mut commands = page::follow::Commands::default();
    let mut followed_after = |line: &str| {
        for message in worker.enter(line) {
            if let FromWorld::Frame(frame) = message {
                commands.observe(&frame);
            }
        }
        commands.to_follow().map(|(number, _)| number)
    };

    let lines =
        ["pwd", "kubectl get pods", "kubectl run solo --image=nginx", "kubectl get pods", "kubectl delete pod solo"];
    assert_eq!(lines.map(&mut followed_after), [None, Some(2), Some(3), Some(3), Some(5)]);
}
