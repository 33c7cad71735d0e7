//! The program as started by a shell: its output streams and exit codes.

#![forbid(unsafe_code)]

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

const PROGRAM: &str = env!("CARGO_BIN_EXE_kubarium");

/// The result of running the program.
struct Ended {
    code: Option<i32>,
    out: String,
    complaint: String,
}

fn start(program: &str, words: &[&str], input: &str) -> Ended {
    let mut command = Command::new(program);
    command.args(words).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().unwrap();
    // The program does not read its input if it refuses its options.
    let _ = child.stdin.take().unwrap().write_all(input.as_bytes());
    let output = child.wait_with_output().unwrap();
    let text = |bytes: Vec<u8>| String::from_utf8(bytes).unwrap();
    Ended { code: output.status.code(), out: text(output.stdout), complaint: text(output.stderr) }
}

fn check(program: &str, line: &str, input: &str, expected: (i32, &str, &str)) {
    let words: Vec<&str> = line.split_whitespace().collect();
    let Ended { code, out, complaint } = start(program, &words, input);
    assert_eq!(code, Some(expected.0), "{line}: {out}{complaint}");
    assert!(out.contains(expected.1), "{line} prints {out:?}");
    assert!(complaint.contains(expected.2), "{line} complains {complaint:?}");
}

#[test]
fn a_script_ends_with_the_code_of_its_last_command() {
    let run = |script| {
        let Ended { code, out, .. } = start(PROGRAM, &["run", "-"], script);
        (code, out)
    };
    assert_eq!(run("echo one\nif true; then exit 3; fi\necho two\n"), (Some(3), "one\n".into()));
    assert_eq!(run("(exit 4)\nset -e\nfalse || echo one\nfalse\necho two\n"), (Some(1), "one\n".into()));
    assert_eq!(run("(sleep 1; echo one) &\nwait\necho two\nfalse\n"), (Some(1), "one\ntwo\n".into()));
    assert_eq!(run("false\necho one\n"), (Some(0), "one\n".into()));
    assert_eq!(run("(exit 4)\n\n# the end\n"), (Some(4), String::new()));
}

#[test]
fn a_script_ends_with_the_power_of_its_machine() {
    let script = "ssh worker1 poweroff\necho one\npoweroff\necho two\n";
    let Ended { code, out, complaint } = start(PROGRAM, &["run", "--kubernetes", "-"], script);

    assert_eq!((code, out.as_str()), (Some(255), "one\n"));
    assert!(complaint.contains("controlplane has no power"), "{complaint}");
}

#[test]
fn a_script_can_contain_and_print_any_bytes() {
    let mut child =
        Command::new(PROGRAM).args(["run", "-"]).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    child.stdin.take().unwrap().write_all(b"# caf\xe9\nprintf '\\xff\\xfe\\x80'\n").unwrap();
    assert_eq!(child.wait_with_output().unwrap().stdout, b"\xff\xfe\x80");
}

#[test]
fn a_cluster_that_outgrows_its_memory_ends_with_a_message() {
    let script = "echo before\nx=$(printf %60000s); for i in {1..10000}; do a[i]=$x; done\n";
    check(PROGRAM, "run --memory 100 -", script, (137, "before", "needed more than 100 MiB of memory"));
}

#[test]
fn notices_are_not_part_of_the_output() {
    check(PROGRAM, "run -", "trivy 2> /dev/null\n", (127, "", "kubarium: Kubarium has no program trivy"));
    check(
        PROGRAM,
        "run --json -",
        "trivy 2> /dev/null\n",
        (0, r#""stderr":"","code":127,"notices":["Kubarium has no"#, ""),
    );
}

#[test]
fn a_script_reports_that_it_interrupts_a_command_after_an_hour() {
    check(PROGRAM, "run --bare-machine -", "sleep 4000; echo late\necho next", (0, "next", "has run for an hour"));
}

#[test]
fn etcd_of_kubernetes_takes_a_snapshot_after_as_many_entries_as_its_manifest_says() {
    let script = "sleep 3000\nsleep 3000\nkubectl logs -n kube-system etcd-controlplane";
    check(PROGRAM, "run --kubernetes -", script, (0, "\"saved snapshot\",\"snapshot-index\":10001", ""));
}

#[test]
fn both_programs_run_scripts_from_a_file_and_from_standard_input() {
    let put = "# a comment\nfor i in 1 2\ndo etcdctl put key$i value$i\ndone\nls nowhere\netcdctl get key2\n";
    check(PROGRAM, "run -", put, (0, "OK\nOK\nkey2\nvalue2\n", "nowhere"));
    check(PROGRAM, "", put, (0, "OK\nOK\nkey2\nvalue2\n", "nowhere"));
    check(PROGRAM, "run --members 1 --seed 7 -", "etcdctl member list", (0, "started", ""));
    check(
        PROGRAM,
        "run --json -",
        "false",
        (0, "{\"cmd\":\"false\",\"stdout\":\"\",\"stderr\":\"\",\"code\":1}\n", ""),
    );
    let file = std::env::temp_dir().join(format!("kubarium script {}", std::process::id()));
    std::fs::write(&file, "echo from a file").unwrap();
    let ended = start(PROGRAM, &["run", file.to_str().unwrap()], "");
    std::fs::remove_file(&file).unwrap();
    assert_eq!((ended.code, ended.out.as_str()), (Some(0), "from a file\n"));
}

#[test]
fn options_start_every_kind_of_cluster() {
    check(PROGRAM, "--bare-machine", "which etcd || echo none", (0, "none", ""));
    check(PROGRAM, "--control-plane-only", "ls /etc/kubernetes/manifests", (0, "etcd.yaml", ""));
    check(PROGRAM, "--workers 1", "kubectl get nodes --no-headers | wc -l", (0, "2", ""));
    check(PROGRAM, "--bare-nodes --workers 1", "ssh worker1 hostname", (0, "worker1", ""));
    check(PROGRAM, "--members 1", "etcdctl version", (0, "API version: 3.6", ""));
    check(PROGRAM, "--members 1 --etcd 3.5", "etcdctl version", (0, "API version: 3.5", ""));
    check(PROGRAM, "--members 1 --etcd 3.7", "etcdctl version", (0, "API version: 3.7", ""));
}

#[test]
fn piped_line_is_answered_before_the_next_one_is_written() {
    let mut command = Command::new(PROGRAM);
    let mut child = command.arg("--bare-machine").stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    let (mut stdin, stdout) = (child.stdin.take().unwrap(), child.stdout.take().unwrap());
    let mut answers = BufReader::new(stdout).lines();
    for word in ["one", "two"] {
        writeln!(stdin, "echo {word}").unwrap();
        assert_eq!(answers.next().unwrap().unwrap(), word);
    }
    drop(stdin);
    assert!(child.wait().unwrap().success());
}

#[test]
fn the_commands_for_authors_print_their_help() {
    for command in ["labs", "incidents", "drills", "runs", "answer", "conformance", "bench"] {
        check(PROGRAM, &format!("{command} --help"), "", (0, &format!("\n  {command} "), ""));
    }
}

#[test]
fn invalid_arguments_are_rejected_with_a_reason_and_exit_code_2() {
    check(PROGRAM, "--version", "", (0, concat!("kubarium ", env!("CARGO_PKG_VERSION")), ""));
    check(PROGRAM, "--help", "", (0, "usage: kubarium", ""));
    check(PROGRAM, "walk", "", (2, "", "there is no command \"walk\""));
    check(PROGRAM, "run", "", (2, "", "which file?"));
    check(PROGRAM, "run --walk x", "", (2, "", "unknown flag --walk"));
    check(PROGRAM, "run /nowhere/script", "", (2, "", "/nowhere/script: No such file"));
    check(PROGRAM, "run --members 2 -", "", (2, "", "1, 3, 5 or 7"));
    check(PROGRAM, "labs", "", (2, "", "which content folder?"));
    check(PROGRAM, "--walk", "", (2, "", "there is no option --walk"));
    check(PROGRAM, "--workers 1000", "", (2, "", "1 to 100 workers"));
    check(PROGRAM, "serve --port 70000", "", (2, "", "up to 65535"));
}

#[cfg(target_os = "linux")]
#[test]
fn full_disk_is_reported_and_a_closed_pipe_is_not() {
    let full = std::fs::File::options().write(true).open("/dev/full").unwrap();
    let mut command = Command::new(PROGRAM);
    let output = command.args(["run", "--bare-machine", "/dev/stdin"]).stdout(full).stderr(Stdio::piped());
    let mut child = output.stdin(Stdio::piped()).spawn().unwrap();
    child.stdin.take().unwrap().write_all(b"echo hello").unwrap();
    let output = child.wait_with_output().unwrap();
    let complaint = String::from_utf8(output.stderr).unwrap();
    assert!(complaint.starts_with("cannot write to standard output: No space left"), "{complaint}");
    assert_eq!(output.status.code(), Some(2));

    let mut child = Command::new(PROGRAM)
        .arg("--bare-machine")
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    drop(child.stdout.take());
    child.stdin.take().unwrap().write_all(b"echo hello\necho again").unwrap();
    let output = child.wait_with_output().unwrap();
    assert_eq!((output.status.code(), output.stderr.as_slice()), (Some(0), b"".as_slice()));
}

/// A folder with the layout of an archive and a space in its path, which is removed at the end.
struct Installed(PathBuf);

impl Installed {
    fn new(name: &str) -> Self {
        let folder = std::env::temp_dir().join(format!("kubarium {name} {}", std::process::id()));
        let site = folder.join("share/kubarium/site");
        std::fs::create_dir_all(&site).unwrap();
        std::fs::create_dir_all(folder.join("bin")).unwrap();
        std::fs::copy(PROGRAM, folder.join("bin/kubarium")).unwrap();
        let page = "<base href=\"/\"><meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'\">hello";
        std::fs::write(site.join("index.html"), page).unwrap();
        std::fs::write(site.join("_files"), format!("{} index.html\n", page.len())).unwrap();
        Self(folder)
    }

    fn serve(&self, words: &[&str]) -> Ended {
        let program = self.0.join("bin/kubarium");
        start(program.to_str().unwrap(), &[&["serve"], words].concat(), "")
    }
}

impl Drop for Installed {
    fn drop(&mut self) {
        std::fs::remove_dir_all(&self.0).unwrap();
    }
}

fn fetch(program: &Path, words: &[&str]) -> String {
    let mut child = Command::new(program).arg("serve").args(words).stdout(Stdio::piped()).spawn().unwrap();
    let mut told = String::new();
    BufReader::new(child.stdout.take().unwrap()).read_line(&mut told).unwrap();
    let address = told.split("http://").nth(1).and_then(|rest| rest.split('/').next()).expect(&told);
    let mut stream = TcpStream::connect(address).unwrap();
    write!(stream, "GET / HTTP/1.1\r\n\r\n").unwrap();
    stream.shutdown(Shutdown::Write).unwrap();
    let mut page = String::new();
    stream.read_to_string(&mut page).unwrap();
    child.kill().unwrap();
    child.wait().unwrap();
    assert!(address.starts_with("127.0.0.1:"), "{told}");
    page
}

#[test]
fn serve_finds_the_site_next_to_the_program() {
    let installed = Installed::new("serves");
    let page = fetch(&installed.0.join("bin/kubarium"), &["--port", "0"]);
    assert!(page.starts_with("HTTP/1.1 200 OK") && page.ends_with("hello"), "{page}");
    #[cfg(unix)]
    {
        let link = installed.0.join("link");
        std::os::unix::fs::symlink(installed.0.join("bin/kubarium"), &link).unwrap();
        assert!(fetch(&link, &["--port", "0"]).ends_with("hello"), "through a link");
    }
    let site = installed.0.join("share/kubarium/site");
    let page = fetch(Path::new(PROGRAM), &["--port", "0", "--site", site.to_str().unwrap()]);
    assert!(page.ends_with("hello"), "a site that is named: {page}");
}

#[test]
fn serve_reports_why_it_cannot_start() {
    let check = |ended: Ended, expected: &str| {
        assert_eq!(ended.code, Some(2), "{}", ended.complaint);
        assert!(ended.complaint.contains(expected), "{}", ended.complaint);
    };
    check(start(PROGRAM, &["serve"], ""), "unpack an archive");
    check(start(PROGRAM, &["serve", "--site", "/nowhere", "--port", "0"], ""), "/nowhere/index.html: No such file");

    let installed = Installed::new("complains");
    let taken = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = taken.local_addr().unwrap().port().to_string();
    check(installed.serve(&["--port", &port]), &format!("port {port} is in use"));

    let site = installed.0.join("share/kubarium/site");
    std::fs::write(site.join("_files"), "5 start.js\n").unwrap();
    check(installed.serve(&["--port", "0"]), "start.js: No such file");
    std::fs::write(site.join("start.js"), "half").unwrap();
    check(installed.serve(&["--port", "0"]), "start.js has 4 bytes instead of 5");
    std::fs::remove_dir_all(&site).unwrap();
    check(installed.serve(&[]), "There is no site beside this program");
}

#[cfg(unix)]
#[test]
fn up_gives_its_command_a_cluster_and_returns_its_exit_code() {
    let script = r#""$0" fault kill leader && ls "$ETCDCTL_KEY" && exit 7"#;
    let Ended { code, out, complaint } = start(PROGRAM, &["up", "--members=1", "--", "sh", "-c", script, PROGRAM], "");
    assert_eq!(code, Some(7), "{complaint}");
    let key = out.strip_prefix("default\n").unwrap();
    assert!(!Path::new(key.trim()).exists(), "{key}");
}

#[cfg(unix)]
#[test]
fn up_passes_sigterm_to_its_command_and_still_serves_it() {
    let script = r#"trap '"$0" skip 1s && exit 5' TERM; kill $PPID; while sleep 0.1; do :; done"#;
    let Ended { code, complaint, .. } = start(PROGRAM, &["up", "--members=1", "--", "sh", "-c", script, PROGRAM], "");
    assert_eq!(code, Some(5), "{complaint}");
}

#[test]
fn up_reports_why_it_cannot_start() {
    let taken = TcpListener::bind("127.0.0.1:0").unwrap();
    check(PROGRAM, &format!("up --port {}", taken.local_addr().unwrap().port()), "", (2, "", "is in use"));
    check(PROGRAM, "up --bare-nodes", "", (2, "", "nothing to serve"));
    let foreign = Path::new(env!("CARGO_TARGET_TMPDIR")).join("foreign-kubeconfig");
    std::fs::write(&foreign, "mine").unwrap();
    let ended = start(PROGRAM, &["up", "--kubeconfig", foreign.to_str().unwrap(), "--", "true"], "");
    assert!(ended.complaint.contains("leaves it alone"), "{}", ended.complaint);
    assert_eq!(std::fs::read_to_string(foreign).unwrap(), "mine");
}

#[test]
fn replay_prints_a_stored_session_up_to_an_input() {
    let stored = concat!(env!("CARGO_MANIFEST_DIR"), "/../cluster/world/testdata/sessions/leader-killed.json");
    let link = std::fs::read_to_string(stored).unwrap();
    let whole = start(PROGRAM, &["replay", stored], "");
    assert_eq!((whole.code, whole.complaint.as_str()), (Some(0), ""));
    assert!(whole.out.contains("# etcdctl put ") && whole.out.contains("\nOK\n"), "{}", whole.out);
    assert!(whole.out.contains("fault: Kill"), "{}", whole.out);

    let beginning = start(PROGRAM, &["replay", "--before", "2", "-"], &link);
    assert_eq!(beginning.code, Some(0));
    assert!(beginning.out.contains("# ") && whole.out.starts_with(&beginning.out), "{}", beginning.out);
    assert!(!beginning.out.contains("fault: Kill"), "{}", beginning.out);
    check(PROGRAM, "replay --before 0 -", &link, (2, "", "there is no input 0; the session has "));
}

#[test]
fn replay_shows_where_a_program_was_interrupted() {
    let stored = concat!(env!("CARGO_MANIFEST_DIR"), "/../cluster/world/testdata/sessions/two-terminals.json");
    let Ended { out, .. } = start(PROGRAM, &["replay", stored], "");
    assert!(out.contains("kubarium: in terminal 2\n^C\n"), "{out}");
}

#[test]
fn replay_says_what_is_wrong_with_its_operand() {
    check(PROGRAM, "replay --help", "", (0, "usage: kubarium replay", ""));
    check(PROGRAM, "replay", "", (2, "", "which session?"));
    check(PROGRAM, "replay a b", "", (2, "", "`kubarium replay --help`"));
    check(PROGRAM, "replay /nowhere", "", (2, "", "replay: /nowhere: "));
    check(PROGRAM, "replay -", "echo a script!", (2, "", "standard input: it has no session"));
    check(PROGRAM, "replay https://example.org/etcd#leases", "", (2, "", "this link has no session"));
}
