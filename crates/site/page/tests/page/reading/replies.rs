//! A step that asks for an answer compares its requests with those of the solution, and replies to every try.

use super::*;
use StepState::{Current, Done};
use page::store::kinds::learning::Level;

const KEYS: &str = "```step write
Store `10` under `stock`, through the member at `127.0.0.1:22379`.
--- solution
etcdctl --endpoints=127.0.0.1:22379 put stock 10
--- check
etcdctl get stock | grep -q stock || { echo There is no key stock yet.; exit 1; }
```
```step read
Read `stock`.
--- solution
etcdctl get stock
--- output
stock
10
```";

const PODS: &str = "---\ntitle: Sample\nsummary: S.\nsection: A\nworld: kubernetes\n---
```step create
Create a Deployment `shop` with three replicas of `nginx`.
--- solution
kubectl create deployment shop --image=nginx --replicas=3
--- check
kubectl get deployment shop | grep -q ' [1-9]/' || { echo No pod is ready yet.; exit 1; }
```";

impl Reader {
    #[track_caller]
    fn assert_reply(&mut self, line: &str, reply: &str) {
        self.enter(line);
        assert_eq!(self.states()[self.status().current], Current(Progress::Wrong(reply.to_owned())), "{line}");
    }
}

#[test]
fn a_try_that_contradicts_the_task_is_refused_although_the_check_passes() {
    let mut reader = Reader::arrive(Browser::with_modules(), &parse(KEYS));
    reader.enter("etcdctl get stock; etcdctl member list; etcdctl put --help");
    assert_eq!(reader.states()[0], Current(Progress::Open(String::new())));

    reader.assert_reply("etcdctl put /stock 10", "You used the key `/stock`, not `stock`.");
    let elsewhere = "Your request went to the member at `127.0.0.1:2379`, not `127.0.0.1:22379`.";
    reader.assert_reply("etcdctl put stock 10", elsewhere);
    reader.assert_reply("ls", elsewhere);

    reader.reload();
    reader.pause(2);
    assert_eq!(reader.states()[0], Current(Progress::Wrong(elsewhere.into())), "a reload earns no tick");

    reader.enter("export ETCDCTL_ENDPOINTS=http://localhost:22379");
    reader.assert_reply("etcdctl put stock $((3 * 3))", "You stored the value `9`, not `10`.");
    reader.enter("etcdctl put stock $((2 * 5))");
    assert_eq!(reader.states()[0], Done);
}

#[test]
fn the_same_request_in_another_format_is_right() {
    let mut reader = Reader::arrive(Browser::with_modules(), &parse(KEYS));
    reader.request(Request::Solve);

    reader.enter("etcdctl get stock --keys-only");
    assert_eq!(
        reader.states()[1],
        Current(Progress::Open("You only asked for the keys, not for their values.".into()))
    );
    reader.enter("etcdctl get stock --print-value-only");
    assert_eq!(reader.states(), [Done, Done]);
}

#[test]
fn your_own_right_answer_waits_for_the_cluster_and_fast_forwarding_is_no_help() {
    let mut reader = Reader::arrive(Browser::with_modules(), &lesson::parse_note("sample.md", PODS).unwrap());
    let other_image = "The Deployment `shop` has the image `httpd`, not `nginx`.";
    reader.assert_reply("kubectl create deploy shop --image httpd", other_image);
    reader.pause(15);
    assert_eq!(reader.states(), [Current(Progress::Wrong(other_image.into()))]);

    reader.enter("kubectl delete deploy shop");
    reader.pause(70);
    assert!(matches!(reader.states()[0], Current(Progress::Open(_))), "clearing a mistake away is none");
    reader.enter("kubectl create deploy shop --image nginx:absent");
    assert_eq!(reader.states(), [Current(Progress::Open("The Deployment `shop` has 1 replica, not 3.".into()))]);
    reader.enter("kubectl scale deploy/shop --replicas 3");
    assert_eq!(reader.states(), [Current(Progress::Waiting("No pod is ready yet.".into()))]);

    reader.enter("(sleep 20; kubectl set image deploy/shop '*=nginx') &");
    reader.request(Request::Solve);
    assert_eq!((reader.states(), reader.status().levels), (vec![Done], vec![Some(Level::Alone)]));
}

#[test]
fn the_solution_after_a_wrong_try_fails_in_silence_and_offers_undo() {
    let mut reader = Reader::arrive(Browser::with_modules(), &lesson::parse_note("sample.md", PODS).unwrap());
    reader.enter("kubectl create deploy shop --image httpd");
    reader.enter("kubectl create deployment shop --image=nginx --replicas=3");

    for pause in [0, 70] {
        reader.pause(pause);
        assert_eq!(reader.states(), [Current(Progress::Open(String::new()))]);
    }
    assert_eq!(reader.status().to_undo.unwrap().label, "kubectl create deploy shop --image httpd");
}

#[test]
fn the_card_says_where_your_shell_is() {
    let mut reader = Reader::arrive(Browser::with_modules(), &lesson::parse_note("sample.md", PODS).unwrap());
    reader.enter("kubectl run client --image=nginx");
    reader.pause(20);

    for (login, place) in [
        ("ssh worker1", "You are on `worker1`."),
        ("kubectl exec -it client -- sh", "You are in a container with the host name `client`."),
    ] {
        reader.enter(login);
        reader.enter("kubectl create deployment shop --image=nginx --replicas=3");
        let reply = format!("{place} To get back, type `exit`.");
        assert_eq!(reader.states(), [Current(Progress::Open(reply))]);
        reader.enter("exit");
    }

    reader.enter("bash");
    assert!(!format!("{:?}", reader.states()).contains("exit"));
}

#[test]
fn a_dead_end_does_not_wait() {
    let note = parse("```step a\nHurry\n--- do\ntouch late\n--- check\ndead_end Too late.\n```");
    let mut reader = Reader::arrive(Browser::with_modules(), &note);
    reader.enter("touch late");
    reader.pause(1);
    assert!(matches!(&reader.states()[0], StepState::Troubled(trouble) if trouble.symptom == "Too late."));
    assert!(reader.status().can_restart);
}
