//! The interactive shell: prompts, continuation lines, keys, completion, and input that must not hang it.

use shell::{Os, Progress, Session, Signal, State, Stream, Terminal, Vfs};

struct Driver {
    os: Os,
    terminal: Terminal,
    now: u64,
}

impl Driver {
    fn new() -> Self {
        Self::with_files(Vfs::new(16 << 20))
    }

    fn with_files(files: Vfs) -> Self {
        let os = Os::new(files, 1);
        os.files().write("/etc/hostname", "controlplane\n").unwrap();
        let terminal = Terminal::new(&os, Session::new("/root"));
        let mut driver = Self { os, terminal, now: 0 };
        driver.pass(0);
        driver
    }

    /// Advances the virtual time by some microseconds.
    fn pass(&mut self, micros: u64) {
        let until = self.now + micros;
        loop {
            let mut rounds = 0;
            while self.os.run(self.now, 1000) == Progress::MoreToDo {
                rounds += 1;
                assert!(rounds < 10_000, "the machine never comes to rest at one instant");
            }
            match self.os.next_timer() {
                Some(next) if next <= until => self.now = next,
                _ => break,
            }
        }
        self.now = until;
        self.os.run(self.now, 1000);
    }

    fn text(&mut self, wanted: &[Stream]) -> String {
        let pieces = self.terminal.take_output().into_iter().filter(|(stream, _)| wanted.contains(stream));
        pieces.map(|(_, bytes)| String::from_utf8_lossy(&bytes).into_owned()).collect()
    }

    /// Types a line, waits, and returns the output of the programs.
    fn type_line(&mut self, line: &str) -> String {
        self.terminal.submit(line);
        self.pass(500_000);
        self.text(&[Stream::Stdout, Stream::Stderr])
    }
}

/// Types lines one after the other, and checks the output of the last one and the state after it.
#[track_caller]
fn check(lines: &[&str], output: &str, state: State) {
    let mut driver = Driver::new();
    let mut last = String::new();
    for line in lines {
        last = driver.type_line(line);
    }
    assert_eq!((last.as_str(), driver.terminal.state()), (output, state), "{lines:?}");
}

#[test]
fn commands_run_and_the_prompt_comes_back() {
    check(&["echo hello"], "hello\n", State::Prompt);
    check(&["x=5", "echo $x"], "5\n", State::Prompt);
    check(&["false", "echo $?"], "1\n", State::Prompt);
    check(&["nosuch"], "bash: nosuch: command not found\n", State::Prompt);
    check(&["echo a )"], "bash: syntax error near unexpected token `)'\n", State::Prompt);
    check(&[""], "", State::Prompt);
    check(&["alias k='echo kube'", "k get pods"], "kube get pods\n", State::Prompt);
}

#[test]
fn unfinished_commands_ask_for_more() {
    check(&["echo 'a"], "", State::Continuation);
    check(&["echo 'a", "b'"], "a\nb\n", State::Prompt);
    check(&["for i in 1 2", "do", "echo $i", "done"], "1\n2\n", State::Prompt);
    check(&["cat <<EOF", "x"], "", State::Continuation);
    check(&["cat <<EOF", "x $((1+1))", "EOF"], "x 2\n", State::Prompt);
    check(&["echo a \\", "b"], "a b\n", State::Prompt);
    check(&["echo a |", "cat"], "a\n", State::Prompt);
    check(&["f() {", "echo in", "}", "f"], "in\n", State::Prompt);
}

#[test]
fn the_prompt_shows_host_and_directory() {
    let mut driver = Driver::new();
    assert_eq!(driver.terminal.prompt(), "root@controlplane:~# ");
    driver.type_line("cd /usr/bin");
    assert_eq!(driver.terminal.prompt(), "root@controlplane:/usr/bin# ");
    driver.type_line("echo '");
    assert_eq!(driver.terminal.prompt(), "> ");
}

#[test]
fn pasted_lines_run_one_after_the_other() {
    let mut driver = Driver::new();
    driver.terminal.submit("echo one\nread x\nanswer\necho got $x\n");
    driver.pass(1_000_000);
    assert_eq!(driver.text(&[Stream::Stdout]), "one\ngot answer\n");
}

#[test]
fn ctrl_c_ends_what_runs_and_nothing_else() {
    for command in [
        "sleep 100",
        "while true; do :; done",
        "yes > /dev/null",
        "while true; do sleep 1 | cat; done",
        "cat",
        "for ((;;)); do ((1)); done",
        "sleep 100; echo no",
        "cat /dev/zero > /dev/null",
        "tail -f /etc/hostname > /dev/null",
        "watch true > /dev/null",
        "read x",
        "(sleep 100; echo no)",
        "wait; sleep 50 & wait",
        "bash -c 'sleep 50 & wait $!; echo no'",
        "f() { sleep 9; f; }; f",
        "timeout 50 sleep 60",
        "x=$(sleep 40)",
        "bash -c 'sleep 70; echo no'",
    ] {
        let mut driver = Driver::new();
        driver.type_line(command);
        assert_eq!(driver.terminal.state(), State::Running, "{command}");
        driver.terminal.signal(Signal::Int);
        driver.pass(100_000);
        assert_eq!(driver.terminal.state(), State::Prompt, "{command}");
        driver.text(&[]);
        assert_eq!(driver.type_line("echo $? still here"), "130 still here\n", "{command}");
    }
}

#[test]
fn ctrl_c_at_the_prompt_forgets_the_unfinished_command() {
    let mut driver = Driver::new();
    driver.type_line("echo 'abc");
    driver.terminal.signal(Signal::Int);
    driver.pass(1000);
    assert_eq!(driver.terminal.state(), State::Prompt);
    driver.text(&[]);
    assert_eq!(driver.type_line("echo ok"), "ok\n");
}

#[test]
fn ctrl_c_before_anything_was_typed_is_the_status_of_the_first_command() {
    let mut driver = Driver::new();
    assert!(driver.terminal.wants_input());
    driver.terminal.signal(Signal::Int);
    driver.pass(0);
    assert_eq!(
        (driver.terminal.state(), driver.terminal.prompt()),
        (State::Prompt, "root@controlplane:~# ".to_owned())
    );
    driver.text(&[Stream::Echo]);
    assert_eq!(driver.type_line("echo $?"), "130\n");
}

#[test]
fn ctrl_d_ends_input_and_then_the_shell() {
    let mut driver = Driver::new();
    driver.terminal.submit("cat");
    driver.terminal.submit("typed");
    driver.pass(100_000);
    driver.terminal.eof();
    driver.pass(100_000);
    assert_eq!(driver.text(&[Stream::Stdout]), "typed\n");
    assert_eq!(driver.terminal.state(), State::Prompt);
    driver.terminal.eof();
    driver.pass(1000);
    assert_eq!(driver.terminal.state(), State::Closed);
}

#[test]
fn background_jobs_are_reported() {
    let mut driver = Driver::new();
    let started = driver.type_line("sleep 5 &");
    assert!(started.starts_with("[1] "), "{started}");
    assert!(driver.type_line("jobs").contains("Running"));
    driver.terminal.signal(Signal::Int);
    driver.pass(1000);
    assert!(driver.type_line("jobs").contains("Running"), "Ctrl-C leaves the background alone");
    driver.pass(6_000_000);
    assert!(driver.type_line("").contains("Done"));
    driver.type_line("sleep 60 &");
    assert!(driver.type_line("kill %1; wait; echo gone").ends_with("gone\n"));
}

#[test]
fn an_endless_loop_in_the_background_leaves_the_prompt() {
    let mut driver = Driver::new();
    driver.type_line("yes > /dev/null &");
    driver.type_line("while true; do :; done &");
    assert_eq!(driver.type_line("echo here"), "here\n");
}

#[test]
fn bombs_are_refused() {
    let mut driver = Driver::new();
    let said = driver.type_line("f() { f; }; f");
    assert!(said.contains("nesting level exceeded"), "{said}");
    driver.type_line(":(){ :|:& };:");
    driver.pass(5_000_000);
    assert_eq!(driver.terminal.state(), State::Prompt);
    assert!(driver.type_line("eval 'eval echo deep'").starts_with("deep\n"));
    let open = format!("{}echo{}", "$(".repeat(500), ")".repeat(500));
    assert!(driver.type_line(&format!("echo {open}")).contains("nested too deeply"));
}

#[test]
fn a_full_disk_says_so() {
    let mut driver = Driver::with_files(Vfs::new(1 << 20));
    let said = driver.type_line("head -c 2000000 /dev/zero > big; echo $?");
    assert!(said.contains("No space left on device"), "{said}");
    let said = driver.type_line("rm big; echo small > f && cat f");
    assert_eq!(said, "small\n");
}

#[test]
fn a_megabyte_in_one_line_neither_hangs_nor_breaks() {
    let mut driver = Driver::new();
    let word = "x".repeat(1 << 20);
    assert_eq!(driver.type_line(&format!("echo {word} | wc -c")), "1048577\n");
    let said = driver.type_line(&"(".repeat(1 << 20));
    assert!(said.len() < 10_000, "{}", said.len());
    driver.type_line(&"a;".repeat(1 << 18).replacen("a;", "true;", 1));
    driver.terminal.signal(Signal::Int);
    driver.pass(1000);
    driver.text(&[]);
    assert_eq!(driver.type_line("echo alive"), "alive\n");
}

#[test]
fn output_beyond_the_limit_drops_the_oldest_with_a_note() {
    let mut driver = Driver::new();
    driver.terminal.submit("seq 1 400000");
    driver.pass(60_000_000);
    let text = driver.text(&[Stream::Stdout, Stream::Stderr]);
    assert!(text.len() < 1_200_000, "{}", text.len());
    assert!(text.starts_with('[') && text.contains("older output dropped"), "{}", &text[..60]);
    assert!(text.ends_with("400000\n"));
}

#[test]
fn history_keeps_commands() {
    let mut driver = Driver::new();
    driver.type_line("echo a");
    driver.type_line("echo b");
    assert_eq!(driver.type_line("history"), "    1  echo a\n    2  echo b\n    3  history\n");
    assert_eq!(driver.terminal.history(), ["echo a", "echo b", "history"]);
}

#[test]
fn a_reference_can_be_checked_before_it_runs() {
    let mut driver = Driver::new();
    driver.type_line("echo /etc/hosts");
    assert_eq!(driver.type_line("!!:$:h:p"), "/etc\n");
    assert_eq!(driver.type_line("echo !echo:$:h"), "echo /etc\n/etc\n");
    assert_eq!(driver.terminal.history(), ["echo /etc/hosts", "/etc", "echo /etc"]);
}

#[test]
fn a_new_terminal_reads_its_bashrc_before_the_first_line() {
    let mut driver = Driver::new();
    let file = "alias k='echo kube'\nPS1='$n> '\nPROMPT_COMMAND='n=$((n+1)); false'\necho welcome\n";
    driver.os.files().write("/root/.bashrc", file).unwrap();
    driver.terminal = Terminal::new(&driver.os, Session::new("/root"));
    driver.pass(100_000);
    assert_eq!((driver.text(&[Stream::Stdout]).as_str(), driver.terminal.prompt().as_str()), ("welcome\n", "1> "));
    assert_eq!(driver.type_line("k $?"), "kube 0\n");
    assert_eq!(driver.terminal.prompt(), "2> ");
}

#[test]
fn finished_commands_are_recorded() {
    let mut driver = Driver::new();
    driver.type_line("false");
    let finished = driver.terminal.take_finished();
    assert_eq!(finished.len(), 1);
    assert_eq!((finished[0].run.text.as_str(), finished[0].code), ("false\n", 1));
    assert!(finished[0].ended > finished[0].run.started);
    assert_eq!(finished[0].run.command, driver.terminal.command_id());
}

#[track_caller]
fn completes(line: &str, start: usize, expected: &[&str]) {
    let mut driver = Driver::new();
    driver
        .type_line("mkdir -p work/deep; touch work/notes.txt 'work/a b'; export REGION=eu; complete -W 'get set' tool");
    driver.type_line("alias nothing=");
    let (at, found) = driver.terminal.complete(line, line.len()).expect("the code is here");
    let texts: Vec<&str> = found.iter().map(|c| c.text.as_str()).collect();
    assert_eq!((at, texts.as_slice()), (start, expected), "{line}");
}

#[test]
fn tab_completes_commands_files_and_variables() {
    completes("hist", 0, &["history"]);
    completes("cat wo", 4, &["work/"]);
    completes("cat work/", 4, &["work/a\\ b", "work/deep/", "work/notes.txt"]);
    completes("cat work/no", 4, &["work/notes.txt"]);
    completes("echo $REG", 6, &["REGION"]);
    completes("echo x | sha25", 9, &["sha256sum"]);
    completes("echo hi > work/n", 10, &["work/notes.txt"]);
    completes("while tru", 6, &["true", "truncate"]);
    completes("tool g", 5, &["get"]);
    completes("nothing wo", 8, &["work/"]);
}

#[test]
fn a_fork_has_the_files_and_the_session_but_nothing_running() {
    let mut driver = Driver::new();
    driver.type_line("x=5; echo data > f; sleep 100 &");
    let fork = driver.os.fork_idle();
    assert!(!fork.is_busy());
    let session = driver.terminal.session().into_handle();
    let job = fork.exec_script("echo $x; cat f; echo changed > f", &session, shell::Reader::null());
    let mut now = fork.now();
    while job.code().is_none() {
        fork.run(now, 1000);
        now = fork.next_timer().unwrap_or(now);
    }
    assert_eq!(job.stdout(), b"5\ndata\n");
    assert_eq!(driver.type_line("cat f"), "data\n");
}

/// Types `lines`, closes the terminal, and checks the content of the file `left` some time later.
#[track_caller]
fn check_left(lines: &[&str], expected: &str) {
    let mut driver = Driver::new();
    for line in lines {
        driver.type_line(line);
    }
    driver.terminal = Terminal::new(&driver.os, Session::new("/root"));
    driver.pass(10_000_000);
    driver.text(&[Stream::Stdout, Stream::Stderr]);
    assert_eq!(driver.type_line("cat left nohup.out 2>/dev/null"), expected, "{lines:?}");
}

#[test]
fn a_terminal_that_is_closed_ends_what_runs_in_it_but_not_what_was_cut_loose() {
    check_left(&["sleep 3; echo a > left"], "");
    check_left(&["(sleep 3; echo a > left) &"], "");
    check_left(&["nohup bash -c 'sleep 3; echo a > left; echo out; echo err >&2' &"], "a\nout\nerr\n");
    check_left(&["(sleep 3; echo a >> left) &", "disown", "(sleep 3; echo b >> left) &"], "a\n");
}

#[test]
fn a_program_in_the_background_is_found_by_its_name() {
    check(
        &["sleep 1000 &", "pgrep sleep | wc -l; pkill sleep"],
        "1\n[1]+  Terminated              sleep 1000\n",
        State::Prompt,
    );
    check(&["sleep 1000 &", "ps | grep -c sleep"], "1\n", State::Prompt);
}

#[test]
fn nohup_says_where_the_output_goes() {
    check(&["nohup true"], "nohup: ignoring input and appending output to 'nohup.out'\n", State::Prompt);
    check(&["nohup echo a > f; cat f"], "nohup: ignoring input and redirecting stderr to stdout\na\n", State::Prompt);
    check(&["echo b | nohup cat > f 2>&1; cat f"], "b\n", State::Prompt);
    check(
        &["nohup nothing"],
        "nohup: ignoring input and appending output to 'nohup.out'\nnohup: failed to run command 'nothing': No such file or directory\n",
        State::Prompt,
    );
}

#[test]
fn a_full_screen_program_gets_keys_and_gives_the_terminal_back() {
    let mut driver = Driver::new();
    let screen = driver.type_line("vi note");
    assert!(screen.starts_with("\x1b[?1049h") && screen.contains("\"note\" [New]"), "{screen:?}");
    assert!(driver.terminal.takes_keys());
    driver.terminal.resize(10, 40);
    driver.terminal.press("ihello\x1b");
    driver.pass(1_000);
    assert!(driver.text(&[Stream::Stdout]).contains("hello"));
    driver.terminal.press(":r !echo from the shell\r:wq\rls\r");
    driver.pass(500_000);
    assert!(driver.text(&[Stream::Stdout]).ends_with("\x1b[?1049l"));
    assert_eq!((driver.terminal.state(), driver.terminal.takes_keys()), (State::Prompt, false));
    assert_eq!(driver.type_line("cat note"), "hello\nfrom the shell\n");
}

#[test]
fn a_pager_reads_a_pipe_without_end_and_ctrl_c_leaves_any_program() {
    let mut driver = Driver::new();
    let screen = driver.type_line("while sleep 1; do date; done | less");
    assert!(screen.contains("\x1b[?1049h"), "{screen:?}");
    driver.pass(3_000_000);
    let screen = driver.text(&[Stream::Stdout]);
    assert!(screen.contains("UTC"), "{screen:?}");
    driver.terminal.signal(Signal::Int);
    driver.pass(100_000);
    driver.type_line("yes | less");
    driver.terminal.press("q");
    driver.pass(100_000);
    assert_eq!(driver.terminal.state(), State::Prompt);
    for program in ["vi", "nano f", "watch date", "seq 100 | less"] {
        driver.type_line(program);
        assert!(driver.terminal.takes_keys(), "{program}");
        driver.terminal.signal(Signal::Int);
        driver.pass(500_000);
        assert_eq!((driver.terminal.state(), driver.terminal.takes_keys()), (State::Prompt, false), "{program}");
    }
}

#[test]
fn without_a_terminal_editors_run_scripts_and_pagers_print() {
    check(
        &["printf 'a: 1\\n' > f", "vim -es f <<'E'\n%s/1/2/\n$a\nb: 3\n.\nwq\nE", "less f | cat"],
        "a: 2\nb: 3\n",
        State::Prompt,
    );
}

#[test]
fn a_line_that_no_program_reads_is_echoed_at_once_and_runs_later() {
    let mut driver = Driver::new();
    driver.type_line("sleep 5");
    driver.terminal.submit("echo later");
    driver.pass(500_000);
    assert_eq!(driver.text(&[Stream::Echo, Stream::Stdout]), "echo later\n");

    driver.pass(5_000_000);
    assert_eq!(driver.text(&[Stream::Stdout]), "later\n");
}

#[test]
fn what_a_program_reads_is_echoed_once_unless_it_is_secret() {
    for (command, expected) in [("cat > /dev/null", "typed\n"), ("read line", "typed\n"), ("read -s line", "")] {
        let mut driver = Driver::new();
        driver.type_line(command);
        driver.terminal.submit("typed");
        driver.pass(500_000);
        assert_eq!(driver.text(&[Stream::Echo]), expected, "{command}");
    }
}
