//! The routine of an exam task: from the machine `base` to a host, as an ordinary user with `sudo`.

use crate::stored::Page;
use lesson::exam::{Pool, Task};
use protocol::{Input, Session, TerminalId};

const TERMINAL: TerminalId = TerminalId(0);

fn on_worker() -> Page {
    let pool = Pool { common: include_str!("../../../../../content/exam/common.sh").into(), tasks: Vec::new() };
    let task = Task { host: Some("worker1".into()), setup: "begin".into(), ..Task::default() };
    Page::open(Session::of_lab(1, pool.world(&task, 1, "task".into())))
}

/// Gives an input, and returns what the next second shows, up to the prompt.
fn shown(page: &mut Page, input: Input) -> String {
    let from = page.printed[0].len();
    page.give(input);
    page.wait(1_000_000);
    page.printed[0][from..].to_owned() + &page.driver.world().prompts()[0].text
}

fn check(page: &mut Page, line: &str, expected: &str) {
    let found = shown(page, Input::Submit { terminal: TERMINAL, text: line.into() });
    assert!(found.contains(expected), "{line}: {found}");
}

#[test]
fn the_candidate_needs_ssh_and_sudo_and_has_no_why() {
    let mut page = on_worker();
    for (line, expected) in [
        ("echo $(whoami)@$(hostname); k get nodes", "candidate@base\nbash: kubectl: command not found"),
        ("for n in controlplane worker1 worker2; do ssh $n sudo why; done 2>&1 | grep -c 'not found'", "3\n"),
        ("ssh -l ann worker1", "ann@worker1: Permission denied"),
        ("touch f; scp f worker1:/etc", "Permission denied"),
        ("ssh worker1", "candidate@worker1:~$ "),
        ("k get nodes -o name > /opt/task/nodes; cat /opt/task/nodes", "node/worker2"),
        ("systemctl stop kubelet", "Failed to stop kubelet.service: Access denied"),
        ("crictl ps", "connect: permission denied"),
        ("apt-get install kubeadm", "are you root?"),
        ("kubeadm reset -f", "IsPrivilegedUser"),
        ("export A=1; for sudo in sudo 'sudo -E'; do $sudo sh -c 'echo $USER:$A'; done", "root:\nroot:1\n"),
        ("sudo -i", "root@worker1:~# "),
        ("crictl ps; sleep 100", "kube-proxy"),
    ] {
        check(&mut page, line, expected);
    }
    shown(&mut page, Input::Interrupt { terminal: TERMINAL });
    check(&mut page, "whoami\nwhoami\nexit\nwhoami", "root\nroot\nexit\ncandidate\ncandidate@worker1:~$ ");
    check(&mut page, "exit", "Connection to worker1 closed.");
}

#[test]
fn tab_completes_in_the_innermost_shell() {
    let mut page = on_worker();
    let completed = |page: &Page, line: &str| -> String {
        let (_, found) = page.driver.world().complete(TERMINAL, line, line.len() as u32).expect("the code is linked");
        found.into_iter().map(|candidate| candidate.text).collect()
    };
    check(&mut page, "touch at-base\nssh worker1\ntouch at-home", "@worker1");
    assert_eq!([completed(&page, "cat at-"), completed(&page, "k descr")], ["at-home ", "describe "]);
    assert!(completed(&page, "k create -f ").contains("at-home "));
    check(&mut page, "sudo -i\ntouch at-root", "root@worker1");
    assert_eq!(completed(&page, "cat at-"), "at-root ");
    check(&mut page, "exit\nexit", "closed");
    assert_eq!(completed(&page, "cat at-"), "at-base ");
}

#[test]
fn an_editor_draws_everything_again_for_a_reloaded_page_and_for_control_l() {
    let mut page = Page::open(Session::fresh(1, protocol::Setup::Bare));
    let size = || Input::Resize { terminal: TERMINAL, rows: 40, columns: 80 };
    let keys = |keys: &str| Input::Keys { terminal: TERMINAL, keys: keys.into() };
    check(&mut page, "seq 1001 1200 > n; vi n", "1010");
    let is_drawn = [size(), keys("j"), size(), keys("\x0c")].map(|input| shown(&mut page, input).contains("1035"));
    assert_eq!(is_drawn, [true, false, true, true]);
}
