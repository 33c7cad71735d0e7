//! The alias that gives `etcdctl` its certificates.

use crate::{enter, front_page, kubernetes, tip};
use machine_api::tips::LineState;
use world::{Tact, World};

const PUT: &str = "etcdctl put greeting \"Hello, etcd\"";

fn succeeds(world: &mut World, text: &str) -> bool {
    enter(world, text).expect("a command").state == LineState::Ended(0)
}

#[test]
fn plain_and_pasted_lines_work_with_it() {
    let mut world = front_page();
    for line in [
        PUT,
        "test \"$(etcdctl get greeting --print-value-only)\" = 'Hello, etcd'",
        "ETCDCTL_API=3 etcdctl endpoint health",
        "cd /etc/kubernetes/pki/etcd",
        "ETCDCTL_API=3 etcdctl --endpoints=https://127.0.0.1:2379 --cacert ca.crt --cert peer.crt --key peer.key \
         snapshot save /tmp/backup.db",
        "export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=https://127.0.0.1:2379",
        "etcdctl member list",
    ] {
        assert!(succeeds(&mut world, line), "{line}");
    }

    assert!(!succeeds(&mut world, "etcdctl --cacert ../ca.crt get greeting"), "your own flag wins");
}

#[test]
fn an_exercise_offers_it_after_the_second_slip() {
    let mut world = kubernetes();
    let first = tip(&mut world, PUT, Tact::Exercise).expect("the line fails");
    assert!(first.text.contains("--cacert") && first.command.is_none() && first.alias.is_none(), "{first:?}");

    let alias = tip(&mut world, PUT, Tact::Exercise).and_then(|tip| tip.alias).expect("the line fails");

    assert!(succeeds(&mut world, &alias));
    assert!(succeeds(&mut world, PUT));
}
