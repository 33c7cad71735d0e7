//! The console in a terminal: tests send keys and read the screen.

#![cfg(unix)]
#![forbid(unsafe_code)]

use rexpect::process::WaitStatus;
use rexpect::reader::Options;
use rexpect::session::{PtySession, spawn_with_options};
use std::path::PathBuf;
use std::process::Command;

/// A timeout that is only reached if the program hangs, in milliseconds.
const HANGS: u64 = 60_000;
/// The prompt. The machine's name depends on the cluster.
const PROMPT: &str = r"root@\w+:~# ";

/// A separate home directory for each test, which is removed at the end.
struct Home(PathBuf);

impl Home {
    fn new(name: &str) -> Self {
        let folder = std::env::temp_dir().join(format!("kubarium-console-{name}-{}", std::process::id()));
        std::fs::create_dir_all(&folder).unwrap();
        Self(folder)
    }

    fn console(&self, options: &[&str]) -> PtySession {
        self.console_on("xterm", options)
    }

    fn console_on(&self, terminal: &str, options: &[&str]) -> PtySession {
        let mut command = Command::new(env!("CARGO_BIN_EXE_kubarium"));
        command.args(options).env("XDG_STATE_HOME", &self.0).env("TERM", terminal).env_remove("NO_COLOR");
        let options = Options::new().timeout_ms(Some(HANGS)).strip_ansi_escape_codes(true);
        let mut console = spawn_with_options(command, options).unwrap();
        console.exp_regex(PROMPT).unwrap();
        console
    }
}

impl Drop for Home {
    fn drop(&mut self) {
        std::fs::remove_dir_all(&self.0).unwrap();
    }
}

/// Types a line, waits for the next prompt, and returns the lines between.
fn answer(console: &mut PtySession, line: &str) -> String {
    console.send_line(line).unwrap();
    console.exp_string("\r\n").unwrap();
    console.exp_regex(PROMPT).unwrap().0.replace('\r', "")
}

/// Presses keys without Enter.
fn press(console: &mut PtySession, keys: &str) {
    console.send(keys).unwrap();
    console.flush().unwrap();
}

#[test]
fn console_prints_output_and_exits_with_the_code_of_exit() {
    let home = Home::new("answers");
    let mut console = home.console(&[]);
    assert_eq!(answer(&mut console, "etcdctl put greeting hello"), "OK\n");
    assert_eq!(answer(&mut console, "etcdctl get greeting"), "greeting\nhello\n");
    let long = answer(&mut console, "seq 30000");
    assert!(long.ends_with("\n29999\n30000\n"), "the prompt waits for the end of the output");
    assert_eq!(answer(&mut console, "printf half"), "half\n", "a prompt begins its own line");
    console.send_line("exit 3").unwrap();
    console.exp_eof().unwrap();
    assert!(matches!(console.process().wait(), Ok(WaitStatus::Exited(_, 3))));
}

#[test]
fn replay_continues_in_the_console_although_the_shell_of_the_session_has_ended() {
    use protocol::{Input, Logged, Session, Setup, TerminalId};

    let line = |second: u64, text: &str| Logged {
        at: second * 1_000_000,
        input: Input::Submit { terminal: TerminalId(0), text: text.to_owned() },
    };
    let log = vec![line(3, "etcdctl put greeting hello"), line(5, "exit")];
    let session = Session { log, now: 6_000_000, ..Session::fresh(1, Setup::default()) };
    let link = format!("https://example.org/#{}", page::session::to_link(&session).unwrap());

    let home = Home::new("replay");
    let mut console = home.console(&["replay", &link]);
    console.exp_string("etcdctl put greeting hello\r\nOK\r\n").unwrap();
    console.exp_string("The session ends here").unwrap();
    console.exp_regex(PROMPT).unwrap();
    assert_eq!(answer(&mut console, "etcdctl get greeting"), "greeting\nhello\n");
    console.send_line("exit").unwrap();
    console.exp_eof().unwrap();
}

#[test]
fn a_mistake_gets_a_tip_whose_command_tab_types() {
    let home = Home::new("tips");
    let mut console = home.console(&[]);
    assert!(answer(&mut console, "etcdctl put a b --prev-vk").contains("\ntip: "));

    press(&mut console, "\t");
    console.exp_string("etcdctl put a b --prev-kv").unwrap();
    assert_eq!(answer(&mut console, ""), "OK\n");
}

#[test]
fn editor_receives_keys_and_the_prompt_returns_afterwards() {
    let home = Home::new("editor");
    let mut console = home.console(&["--bare-machine"]);
    console.send_line("vi note").unwrap();
    console.exp_string("\"note\" [New]").unwrap();
    press(&mut console, "ihello");
    console.exp_string("hello").unwrap();
    press(&mut console, "\x1b");
    press(&mut console, ":wq\r");
    console.exp_regex(PROMPT).unwrap();
    assert_eq!(answer(&mut console, "cat note"), "hello\n");
    console.send_line("exit").unwrap();
    console.exp_eof().unwrap();
}

#[test]
fn console_survives_a_byte_that_is_not_utf8_and_ends_at_sigterm() {
    let home = Home::new("signals");
    let mut console = home.console(&["--bare-machine"]);
    let mut terminal = console.process().get_file_handle().unwrap();
    std::io::Write::write_all(&mut terminal, b"\xff").unwrap();
    console.exp_string("not UTF-8").unwrap();
    console.exp_regex(PROMPT).unwrap();
    console.send_line("vi note").unwrap();
    console.exp_string("\"note\" [New]").unwrap();
    console.process_mut().signal(rexpect::process::Signal::SIGTERM).unwrap();
    assert!(matches!(console.process().wait(), Ok(WaitStatus::Exited(_, 143))));
    let modes = nix::sys::termios::tcgetattr(&terminal).unwrap().local_flags;
    assert!(modes.contains(nix::sys::termios::LocalFlags::ICANON));
}

#[test]
fn tab_completes_commands_and_the_history_survives_a_restart() {
    let home = Home::new("history");
    let mut console = home.console(&["--bare-machine"]);
    press(&mut console, "ech\t");
    console.exp_string("echo ").unwrap();
    assert!(answer(&mut console, "one two").contains("one two"));
    console.send_control('d').unwrap();
    console.exp_eof().unwrap();
    let mut console = home.console(&["--bare-machine"]);
    press(&mut console, "\x1b[A");
    console.exp_string("echo one two").unwrap();
    assert!(answer(&mut console, " three").contains("one two three"));
}

#[test]
fn tab_completes_resources_and_names_in_the_cluster() {
    let home = Home::new("names");
    let mut console = home.console(&["--kubernetes"]);
    answer(&mut console, "alias k=kubectl");
    for (typed, completed) in [
        ("kubectl get dep\t", "deployments "),
        ("kubectl describe node c\t", "controlplane "),
        ("k -n kube-s\t", "kube-system "),
        ("kubectl -n kube-system get deploy/cor\t", "deploy/coredns "),
    ] {
        press(&mut console, typed);
        console.exp_string(completed).unwrap_or_else(|error| panic!("{typed:?}: {error}"));
        console.send_control('u').unwrap();
    }
}

#[test]
fn running_program_reads_typed_lines_until_ctrl_d_or_ctrl_c() {
    let home = Home::new("input");
    let mut console = home.console(&["--bare-machine"]);
    console.send_line("read name; echo \"<$name>\"; cat").unwrap();
    console.exp_string("\r\n").unwrap();
    console.send_line("Ada").unwrap();
    console.exp_string("<Ada>").unwrap();
    console.send_line("a line").unwrap();
    console.exp_string("a line\r\n").unwrap();
    console.send_control('d').unwrap();
    console.exp_regex(PROMPT).unwrap();
    console.send_line("sleep 1000").unwrap();
    console.exp_string("\r\n").unwrap();
    console.send_control('c').unwrap();
    console.exp_regex(PROMPT).unwrap();
    assert_eq!(answer(&mut console, "echo $?"), "130\n");
}

#[test]
fn command_can_have_several_lines_and_ctrl_c_discards_it() {
    let home = Home::new("lines");
    let mut console = home.console(&["--bare-machine"]);
    console.send_line("cat <<END").unwrap();
    console.exp_string("\r> ").unwrap();
    console.send_line("within").unwrap();
    console.exp_string("\r> ").unwrap();
    assert_eq!(answer(&mut console, "END"), "within\n");
    console.send_line("echo 'open").unwrap();
    console.exp_string("\r> ").unwrap();
    console.send_control('c').unwrap();
    console.exp_regex(PROMPT).unwrap();
    assert_eq!(answer(&mut console, "echo free"), "free\n");
}

#[test]
fn pasted_lines_run_one_after_another() {
    let home = Home::new("paste");
    let mut console = home.console(&["--bare-machine"]);
    press(&mut console, "echo first\recho second\r");
    console.exp_string("\nfirst\r\n").unwrap();
    console.exp_string("\nsecond\r\n").unwrap();
    console.exp_regex(PROMPT).unwrap();
}

#[test]
fn console_works_in_a_dumb_terminal() {
    let home = Home::new("dumb");
    let mut console = home.console_on("dumb", &["--bare-machine"]);
    console.send_line("echo plain").unwrap();
    console.exp_string("plain\r\n").unwrap();
    console.exp_regex(PROMPT).unwrap();
}

#[test]
fn background_job_prints_above_the_line_being_typed() {
    let home = Home::new("jobs");
    let mut console = home.console(&["--bare-machine"]);
    answer(&mut console, "(sleep 1; echo from the background) &");
    press(&mut console, "echo typ");
    console.exp_string("from the background").unwrap();
    // The line is printed again below it.
    console.exp_string("echo typ").unwrap();
    assert!(answer(&mut console, "ed").contains("typed"));
}

#[test]
fn a_kubernetes_cluster_is_ready_when_its_prompt_appears() {
    let home = Home::new("kubernetes");
    let mut console = home.console(&["--workers", "1"]);
    let nodes = answer(&mut console, "kubectl get nodes --no-headers");
    assert_eq!(nodes.matches(" Ready ").count(), 2, "{nodes}");
}
