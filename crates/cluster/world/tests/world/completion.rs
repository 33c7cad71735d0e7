//! What saves typing at a terminal: the alias `k`, and Tab.

use crate::stored::Page;
use calendar::micros::SECOND;
use protocol::{FromWorld, Nodes, Session, Setup, TerminalId, ToWorld};

fn session() -> Session {
    Session::fresh(5, Setup::AtWork(Nodes::FEW))
}

fn candidates(page: &mut Page, line: &str) -> Vec<String> {
    let request = ToWorld::Complete { id: 1, terminal: TerminalId(0), line: line.into(), cursor: line.len() as u32 };
    let mut answers = Vec::new();
    page.driver.handle(request, &mut answers);
    page.driver.pump(0, &mut || true, &mut answers);

    let found = answers.into_iter().find_map(|answer| match answer {
        FromWorld::Completion { candidates, .. } => Some(candidates),
        _ => None,
    });
    found.expect("the world answers").into_iter().map(|one| one.text.trim_end().to_owned()).collect()
}

#[test]
fn k_is_an_alias_only_in_sessions_that_began_with_it() {
    const LINE: &str = "k get deploy -o name 2>/dev/null; echo $?";
    assert_eq!(Page::open(session()).lines_of(0, LINE).last().map(String::as_str), Some("127"));

    let mut page = Page::open(session().with_alias_k());
    assert_eq!(candidates(&mut page, "k rollo"), ["rollout"]);
    assert_eq!(page.lines_of(0, LINE), ["deployment.apps/web", "0"]);
    assert_eq!(page.lines_of(0, "bash -c 'type k' &>/dev/null; echo $?"), ["1"], "scripts have no aliases");

    page.submit(0, "ssh worker1");
    page.wait(SECOND);
    page.submit(0, "type k; exit");
    page.wait(SECOND);
    assert!(page.printed[0].contains("k is aliased to"), "{}", page.printed[0]);

    assert_eq!(Page::open(page.session.clone()).differ, []);
}

#[test]
fn tab_completes_hosts_units_and_crictl() {
    let mut page = Page::open(session());
    page.lines_of(0, "touch work.txt /etc/systemd/system/mine.service");

    for (line, expected) in [
        ("ssh w", &["worker1", "worker2"][..]),
        ("ssh -l root c", &["controlplane"]),
        ("ssh root@c", &["root@controlplane"]),
        ("ssh -i w", &["work.txt"]),
        ("ssh worker1 cat w", &["work.txt"]),
        ("scp w", &["work.txt", "worker1:", "worker2:"]),
        ("ping -c 1 c", &["controlplane"]),
        ("systemctl sta", &["start", "status"]),
        ("sudo systemctl -n 3 status k", &["kubelet.service"]),
        ("systemctl enable --now m", &["mine.service"]),
        ("systemctl daemon-reload k", &[]),
        ("systemctl --fa", &["--failed"]),
        ("journalctl -xeu k", &["kubelet.service"]),
        ("journalctl --unit=k", &["--unit=kubelet.service"]),
        ("crictl p", &["pods", "ps", "pull"]),
        ("crictl -r unix:///a ps --al", &["--all"]),
    ] {
        assert_eq!(candidates(&mut page, line), expected, "{line}");
    }

    for (line, listing) in [
        ("crictl logs ", "crictl ps -a | awk 'NR > 1 { print $1 }' | sort"),
        ("crictl inspectp ", "crictl pods | awk 'NR > 1 { print $1 }' | sort"),
        ("crictl rmi ", "crictl images | awk 'NR > 1 { print $1 \":\" $2 }' | sort"),
    ] {
        let listed = page.lines_of(0, listing);
        assert!(listed.len() > 3, "{listed:?}");
        assert_eq!(candidates(&mut page, line), listed, "{line}");
    }
}
