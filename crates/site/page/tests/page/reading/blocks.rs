//! Run blocks compare their output.

use super::*;
use page::cluster::Offer;
use page::reading::{Cause, Repair};

const NOTE: &str = "```run
mkdir made && etcdctl put k 1
---
OK
--- clean up
rm -r made
```";

fn reader() -> Reader {
    Reader::arrive(Browser::start(), &parse(NOTE))
}

#[test]
fn a_block_cleans_up_after_a_reload_and_after_a_double_click() {
    let mut reader = reader();
    reader.start_block(0);
    assert_eq!(reader.run_block(0), BlockState::Fits);

    reader.reload();
    assert_eq!(reader.run_block(0), BlockState::Fits);
}

#[test]
fn a_block_keeps_its_own_output() {
    let output = |reader: &Reader| reader.blocks.status(&reader.tab.core()).swap_remove(0).output;
    let mut reader = reader();
    assert_eq!(output(&reader), None);

    reader.run_block(0);
    assert_eq!(output(&reader).as_deref(), Some("OK"));
}

#[test]
fn a_block_names_a_stopped_member_and_repairs_it_in_place() {
    let mut reader = reader();
    reader.press("etcd-0", Fault::Kill);

    let BlockState::Differs(trouble) = reader.run_block(0) else { panic!("{}", reader.situation()) };
    assert_eq!(trouble.explanation(), "etcd-0 is stopped.");
    assert_eq!(reader.repair_block(0), BlockState::Fits);
    assert_eq!(reader.browser.stored().len(), 1);
}

#[test]
fn a_block_runs_beside_your_endless_command() {
    let mut reader = reader();
    reader.enter("etcdctl watch k");

    assert_eq!(reader.run_block(0), BlockState::Fits);
}

#[test]
fn a_block_that_waits_behind_an_endless_block_says_so() {
    let mut reader = reader();
    reader.tab.act(|core| core.run_block("etcdctl watch k".into(), None));

    assert!(matches!(reader.run_block(0), BlockState::Differs(trouble) if trouble.cause == Cause::Busy));
    assert_eq!(reader.repair_block(0), BlockState::Fits);
}

#[test]
fn a_repair_in_a_new_cluster_keeps_the_old_one() {
    let mut reader = reader();
    reader.enter("touch made");

    assert!(matches!(reader.run_block(0), BlockState::Differs(trouble) if trouble.repair == Repair::NewCluster));
    assert_eq!(reader.repair_block(0), BlockState::Fits);
    assert!(reader.browser.stored_lines().concat().contains(&"touch made".to_owned()));
}

#[test]
fn a_block_that_hangs_names_a_component_that_a_command_has_stopped() {
    let note = parse("```run kubernetes\nuntil kubectl get nodes; do sleep 1; done\n```");
    let mut reader = Reader::arrive(Browser::start(), &note);
    reader.enter("mv /etc/kubernetes/manifests/kube-apiserver.yaml /root; sleep 6");
    reader.start_block(0);
    reader.pause(20);

    let BlockState::Differs(trouble) = &reader.block_states()[0] else { panic!("{:?}", reader.kubernetes.components) };
    assert!(trouble.explanation().contains("kube-apiserver is stopped."), "{trouble:?}");
    assert_eq!(reader.repair_block(0), BlockState::Fits);
}

#[test]
fn a_block_that_is_typed_ahead_does_not_get_the_output_of_the_command_before_it() {
    let mut reader = reader();
    reader.tab.act(|core| core.control_clock(protocol::ClockControl::Step));
    reader.enter("sleep 2; echo earlier");
    reader.enter("mkdir made && etcdctl put k 1");

    reader.tab.act(|core| core.control_clock(protocol::ClockControl::Play));
    assert_eq!(reader.verdict_on_block(0), BlockState::Fits);
}

#[test]
fn the_lines_of_a_block_may_come_in_another_order_but_none_may_be_missing() {
    let block = |script: &str| format!("```run\n{script}\n---\none\ntwo\n```\n");
    let mut reader = Reader::arrive(Browser::start(), &parse(&(block("echo two; echo one") + &block("echo two"))));

    assert_eq!(reader.run_block(0), BlockState::Fits);
    assert!(matches!(reader.run_block(1), BlockState::Differs(_)));
}

#[test]
fn a_block_only_runs_in_another_namespace_if_you_choose_that() {
    let note =
        parse("```run kubernetes\nkubectl create configmap made\n--- clean up\nkubectl delete configmap made\n```");
    let mut reader = Reader::arrive(Browser::start(), &note);
    let press = |reader: &mut Reader| {
        reader.start_block(0);
        reader.pause(3);
        reader.tab.core().state().notice.clone().and_then(|notice| notice.offer)
    };
    let namespaces = |reader: &mut Reader| {
        reader.pause(3);
        reader.console.clear();
        reader.enter("echo in: $(kubectl get configmap -A | awk '/made/ {print $1}')");
        reader.console.lines().last().unwrap().to_owned()
    };

    reader.enter("kubectl config set-context --current --namespace=kube-public");
    let Some(Offer::Blocks(blocks)) = press(&mut reader) else { panic!("{}", reader.situation()) };
    assert_eq!((blocks.namespace.as_str(), namespaces(&mut reader).as_str()), ("kube-public", "in:"));
    reader.tab.act(|core| core.run_in_default_namespace(blocks));
    assert_eq!(namespaces(&mut reader), "in: default");

    reader.enter("kubectl config set-context --current --namespace=kube-public");
    let Some(Offer::Blocks(blocks)) = press(&mut reader) else { panic!("{}", reader.situation()) };
    reader.tab.act(|core| core.run_in_your_namespace(blocks));
    assert_eq!(namespaces(&mut reader), "in: default kube-public");
    assert_eq!(press(&mut reader), None);
}
