//! Calls in scripts written for the first release keep working.

use std::io::Write;
use std::process::{Command, Output, Stdio};

fn call(words: &[&str], script: &str) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_kubarium"));
    let mut child = command
        .args(words)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("it starts");
    child.stdin.take().expect("it is piped").write_all(script.as_bytes()).expect("it reads");
    child.wait_with_output().expect("it ends")
}

fn check(words: &[&str], script: &str, expected: &str) {
    let output = call(words, script);
    let found = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success(), "{words:?}: {}", String::from_utf8_lossy(&output.stderr));
    assert_eq!(found, expected, "{words:?}");
}

#[test]
fn run_accepts_every_flag_of_the_first_release() {
    check(&["run", "-"], "etcdctl put a b\n", "OK\n");
    check(&["run", "--members", "5", "--seed", "3", "-"], "etcdctl member list | wc -l\n", "5\n");
    check(&["run", "--members", "0", "-"], "echo nobody\n", "nobody\n");
    let line = "{\"cmd\":\"echo a\",\"stdout\":\"a\\n\",\"stderr\":\"\",\"code\":0}\n";
    check(&["run", "--members", "1", "--json", "-"], "echo a\n", line);
    let nodes = "kubectl get nodes --no-headers | wc -l\n";
    check(&["run", "--kubernetes", "-"], nodes, "3\n");
    check(&["run", "--kubernetes", "--control-planes", "3", "--workers", "1", "-"], nodes, "4\n");
    check(&["run", "--bare-nodes", "--workers", "1", "-"], "ssh worker1 hostname\n", "worker1\n");
}

#[test]
fn other_commands_of_the_first_release_exist() {
    for command in ["conformance", "labs", "runs"] {
        let output = call(&[command, "/nowhere"], "");
        let said = String::from_utf8_lossy(&output.stderr).into_owned();
        assert!(output.status.code() == Some(2) && said.contains("/nowhere"), "{command}: {said}");
    }
}
