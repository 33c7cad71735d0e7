//! Details of the interactive shell: prompts, history, jobs, completion, full-screen programs and limits.

use calendar::micros::SECOND;
use shell::{
    Candidate, LocalBoxFuture, Os, Process, Program, Progress, Relay, Running, Session, Signal, State, Stream,
    Terminal, Vfs,
};
use std::rc::Rc;

const ENTER: &str = "\x1b[?1049h";
const LEAVE: &str = "\x1b[?1049l";

struct Driver {
    os: Os,
    terminal: Terminal,
}

impl Driver {
    fn new() -> Self {
        let os = Os::new(Vfs::new(16 << 20), 1);
        os.files().write("/etc/hostname", "web.shop\n").unwrap();
        let terminal = Terminal::new(&os, Session::new("/root"));
        let driver = Self { os, terminal };
        driver.pass(0);
        driver
    }

    fn pass(&self, micros: u64) {
        let (mut now, until) = (self.os.now(), self.os.now() + micros);
        loop {
            while self.os.run(now, 1000) == Progress::MoreToDo {}
            if now == until {
                return;
            }
            now = self.os.next_timer().map_or(until, |next| next.min(until));
        }
    }

    /// Waits for a second, and returns either the echo or the output of the programs.
    fn read(&mut self, echo: bool) -> String {
        self.pass(SECOND);
        let pieces = self.terminal.take_output().into_iter().filter(|(stream, _)| (*stream == Stream::Echo) == echo);
        String::from_utf8(pieces.flat_map(|(_, bytes)| bytes).collect()).unwrap()
    }

    fn enter(&mut self, lines: &str) -> String {
        self.terminal.submit(lines);
        self.read(false)
    }

    fn press(&mut self, keys: &str) -> String {
        self.terminal.press(keys);
        self.read(false)
    }

    fn interrupt(&mut self) -> String {
        self.terminal.signal(Signal::Int);
        self.read(true)
    }
}

/// Types lines at a new terminal, and checks their output.
#[track_caller]
fn check(lines: &str, output: &str) {
    assert_eq!(Driver::new().enter(lines), output, "{lines}");
}

/// The same for a part of the output.
#[track_caller]
fn check_part(lines: &str, part: &str) {
    let output = Driver::new().enter(lines);
    assert!(output.contains(part), "{lines}: {output:?}");
}

#[test]
fn the_prompt_expands_its_escapes() {
    let mut driver = Driver::new();
    for (line, prompt) in [
        ("mkdir /rootless sub", "root@web:~# "),
        (r"PS1='\H \w \W \101\060'", "web.shop ~ ~ A0"),
        ("cd sub", "web.shop ~/sub sub A0"),
        ("cd /rootless", "web.shop /rootless rootless A0"),
        (r"HOME= USER=ann PS1='\u \w\$'", "ann /rootless$"),
        ("PS1='$n' PROMPT_COMMAND='n+=x'", "x"),
        ("echo 'open", "> "),
        ("'", "xx"),
    ] {
        driver.enter(line);
        assert_eq!(driver.terminal.prompt(), prompt, "{line}");
    }
}

#[test]
fn a_nested_bash_reads_the_bashrc_and_sh_does_not() {
    for (lines, output) in
        [("echo 'echo rc; PS1=in:' > .bashrc\nbash", "rc\n"), ("echo 'echo rc' > .bashrc\nPS1=in: sh\necho !!", "!!\n")]
    {
        let mut driver = Driver::new();
        assert_eq!(driver.enter(lines), output);
        assert_eq!(driver.terminal.nested_prompt(), Some((State::Prompt, "in:".to_owned())));
    }
}

#[test]
fn a_command_is_complete_when_its_brackets_are_closed() {
    check("echo $(echo a\necho b)", "a b\n");
    check("x=set; echo ${x:-a\nb}", "set\n");
    check("echo \\\\", "\\\n");
    check("cat <<-E\n\ta\n\tE", "a\n");
    check("[[ a &&\nb ]]; echo $?", "0\n");
    let mut driver = Driver::new();
    driver.enter("if true");
    driver.terminal.eof();
    assert_eq!(driver.read(false), "bash: syntax error: unexpected end of file\n");
}

#[test]
fn the_history_skips_repetitions_and_keeps_a_thousand_lines() {
    check(": a\n: a\n\nhistory\nhistory -c\nhistory", "    1  : a\n    2  history\n    1  history\n");
    let mut driver = Driver::new();
    driver.enter(&(1..=1002).map(|number| format!(": {number}\n")).collect::<String>());
    let session = driver.terminal.session();
    assert_eq!((session.history().next(), session.history().count()), (Some((3, ": 3")), 1000));
    assert_eq!(driver.terminal.take_finished().len(), 1000);
}

#[test]
fn references_to_the_history_respect_quotes() {
    for (line, expanded) in [
        (r#"echo "'" !$"#, r#"echo "'" word"#),
        (r#"echo '"' '!$' !$"#, r#"echo '"' '!$' word"#),
        (r#"echo "" '!$' !$"#, r#"echo "" '!$' word"#),
        (r"echo '\' !$", r"echo '\' word"),
        ("echo a !#:1", "echo a a"),
        ("^word^other", "x1 other"),
        ("!x1", "x1 word"),
    ] {
        let mut driver = Driver::new();
        driver.enter(&format!("x1 word\n{line}"));
        assert_eq!(driver.terminal.history().last().unwrap(), expanded);
    }
    check(": a\n!x1", "bash: !x1: event not found\n");
}

#[test]
fn the_terminal_reports_what_runs_and_what_has_ended() {
    let mut driver = Driver::new();
    driver.enter("true\n# a comment");
    driver.enter("sleep 2\nread x");
    let running =
        Running { command: 2, text: "sleep 2\n".to_owned(), started: SECOND, number: Some(2), container: None };
    assert_eq!((driver.terminal.running(), driver.terminal.command_id()), (vec![running], 2));
    assert_eq!((driver.terminal.wants_input(), driver.terminal.has_pending_input()), (false, true));
    driver.pass(2 * SECOND);
    assert_eq!((driver.terminal.wants_input(), driver.terminal.has_pending_input()), (true, false));
    let finished = driver.terminal.take_finished();
    assert_eq!((finished.len(), driver.terminal.ended()), (2, (2, finished[1].ended)));
    assert_eq!(driver.interrupt(), "root@web:~# read x\n^C\n");
    driver.terminal.announce("news");
    assert_eq!(driver.terminal.take_output(), [(Stream::Stderr, b"news".to_vec())]);
    driver.enter("kill -KILL $$");
    assert_eq!(driver.terminal.state(), State::Closed);
}

#[test]
fn the_digest_ignores_numbers_and_repeated_lines() {
    let mut driver = Driver::new();
    let mut digest = |text: &str| {
        driver.enter(&format!("printf '{text}'"));
        driver.terminal.take_finished()[0].digest
    };
    let ready = digest(r"pod ready\n");
    for same in [r"pod  ready 5s\n", r"pod web-x7k ready\n", r"pod ready\npod ready\n"] {
        assert_eq!(digest(same), ready, "{same}");
    }
    let mut all = ["pod ready", "ready pod", r"pod\nready", "pod", "a", "b", "c", "ac", "cc", ""].map(digest).to_vec();
    all.sort_unstable();
    all.dedup();
    assert_eq!(all.len(), 10);
}

#[test]
fn input_and_output_have_limits() {
    let mut driver = Driver::new();
    driver.terminal.announce(&"x".repeat((1 << 20) + 5));
    let output = driver.read(false);
    assert_eq!(
        output.split_once('\n').map(|(a, b)| (a, b.len())),
        Some(("[5 bytes of older output dropped]", 1 << 20))
    );
    for (length, end) in [(8191, "###\n"), (8192, "#… (8193 bytes)\n")] {
        driver.terminal.submit(&"#".repeat(length));
        assert!(driver.read(true).ends_with(end), "{length}");
    }
    let lines = [(4 << 20) - 3, 3, 1, 0].map(|length| driver.terminal.submit(&"#".repeat(length)));
    assert_eq!(lines, [true, false, true, false]);
}

#[test]
fn jobs_have_their_own_process_group_until_they_are_in_the_foreground() {
    let mut driver = Driver::new();
    assert!(driver.enter("sleep 50 &\nsleep 60 &").starts_with("[1] "));
    assert_eq!(driver.enter("fg"), "sleep 60\n");
    driver.interrupt();
    assert_eq!(driver.enter("pgrep -a sleep | cut -d' ' -f2-"), "sleep 50\n");
    assert_eq!(driver.enter("kill -INT %1"), "[1]+  Interrupt               sleep 50\n");
}

#[test]
fn an_interactive_shell_survives_what_ends_a_script() {
    check("kill $$; echo alive", "alive\n");
    check("exec none\necho $?", "bash: exec: none: not found\n127\n");
    check("(exec none; echo no)", "bash: exec: none: not found\n");
    check("sh -c 'kill -KILL $$'; echo $?", "Killed\n137\n");
    check("set -o | grep ^history", "history        \ton\n");
}

#[test]
fn ctrl_c_leaves_the_running_functions() {
    let mut driver = Driver::new();
    driver.enter("x=outer; f() { local x=inner; sleep 9; }; f");
    driver.interrupt();
    assert_eq!(driver.enter("echo $x ${#FUNCNAME[@]}"), "outer 0\n");
}

#[test]
fn test_knows_which_streams_are_the_terminal() {
    check("for n in 0 1 2 3; do [ -t $n ]; echo -n $?; done; [ -t 0 ] < /dev/null; echo $?", "00011\n");
}

#[test]
fn help_fills_lines_of_76_columns() {
    let output = Driver::new().enter("help");
    let (_, names) = output.split_once("Shell commands:\n").unwrap();
    assert!(names.starts_with("  . alias bg "), "{output}");
    let lines: Vec<&str> = names.lines().collect();
    for pair in lines.windows(2).filter(|pair| pair.iter().all(|line| line.starts_with("  "))) {
        let next = pair[1].split_whitespace().next().unwrap();
        // The indentation is one column wider than the blank before a word.
        assert!(pair[0].len() <= 77 && pair[0].len() + 1 + next.len() > 77, "{pair:?}");
    }
}

#[test]
fn time_shows_minutes_and_milliseconds() {
    let mut driver = Driver::new();
    driver.enter("time sleep 125.5");
    driver.pass(130 * SECOND);
    assert!(driver.read(false).starts_with("\nreal\t2m5.50"));
}

/// Relays a remote full-screen program, whose connection breaks if it has an argument. Completes to the words it got.
struct Remote;

impl Program for Remote {
    fn run(&self, process: Process) -> LocalBoxFuture<'static, i32> {
        Box::pin(async move {
            let relay = Relay::of(&process).unwrap();
            relay.show(format!("before{ENTER}screen").as_bytes()).await;
            let size = relay.typed().await;
            if process.args.len() == 1 {
                relay.show(format!("{LEAVE}after").as_bytes()).await;
                process.print(size).await;
            }
            0
        })
    }

    fn complete(&self, words: &[String], _: &shell::Files) -> Option<Vec<Candidate>> {
        Some(vec![Candidate::word(words.join(","))])
    }
}

#[test]
fn a_relay_reports_the_size_and_restores_the_screen() {
    let mut driver = Driver::new();
    driver.os.install("remote", Rc::new(Remote)).unwrap();
    assert_eq!(driver.enter("remote > out"), format!("{ENTER}screen{LEAVE}"));
    assert_eq!(driver.enter("cat out"), "beforeafter\x1b[48;24;80;0;0t");
    assert_eq!(driver.enter("remote breaks"), format!("before{ENTER}screen{LEAVE}"));
    assert!(!driver.terminal.takes_keys());
}

#[test]
fn completion_follows_the_syntax_of_the_line() {
    let mut driver = Driver::new();
    driver.os.install("remote", Rc::new(Remote)).unwrap();
    driver.enter("mkdir -p w/zdir; touch w/zdata w/zrun w/.zhid 'a b' k=v; chmod +x w/zrun; PATH+=:w; MY_VAR=1");
    driver.enter("complete -F __start_remote r");
    for (line, start, expected) in [
        ("z", 0, &["zrun"][..]),
        ("A=1 zr", 4, &["zrun"]),
        ("sudo -E zr", 8, &["zrun"]),
        ("sudo remote a", 12, &["remote,a"]),
        ("r \"a b\" 'c' d", 12, &["remote,a b,c,d"]),
        ("remote a>f 2>g b", 15, &["remote,a,b"]),
        ("cat 'a ", 4, &["a b"]),
        ("w/z", 0, &["w/zdir/", "w/zrun"]),
        ("> w/zda", 2, &["w/zdata"]),
        ("cat w/.", 4, &["w/.zhid"]),
        ("cat ~/w/", 4, &["~/w/zdata", "~/w/zdir/", "~/w/zrun"]),
        ("cat --file=w/zr", 11, &["w/zrun"]),
        ("cat k=", 4, &["k=v"]),
        ("echo ${MY_", 7, &["MY_VAR}"]),
    ] {
        let (at, found) = driver.terminal.complete(line, line.len()).unwrap();
        let texts: Vec<&str> = found.iter().map(|one| one.text.as_str()).filter(|text| *text != "zcat").collect();
        assert_eq!((at, texts.as_slice()), (start, expected), "{line}");
        assert!(found.iter().all(|one| one.complete != one.text.ends_with('/')), "no blank after a directory");
    }
}

#[test]
fn a_pager_prints_a_short_text_only_if_it_is_asked_to() {
    for (line, pages) in
        [("seq 23 | more", false), ("seq 24 | more", true), ("seq 3 | less -F", false), ("seq 3 | less", true)]
    {
        let mut driver = Driver::new();
        let output = driver.enter(line);
        assert_eq!((driver.terminal.takes_keys(), output.contains("1\n2\n3\n")), (pages, !pages), "{line}");
    }
    check("echo b > f; echo a | less - f | cat", "a\nb\n");
    check("more", "more: bad usage\nTry 'more --help' for more information.\n");
}

#[test]
fn a_pager_runs_until_q() {
    let mut driver = Driver::new();
    assert!(driver.enter("seq 3 | less +G").contains("(END)"));
    assert!(!driver.press("k").contains("\x1b[2J") && driver.terminal.takes_keys());
    driver.terminal.resize(10, 40);
    assert!(driver.read(false).contains("\x1b[2J"), "another size clears the screen");
    assert!(driver.press("q").ends_with(LEAVE));
    assert!(driver.enter("{ seq 30; sleep 9; } | more").contains("--More--"), "a full page does not wait for the end");
}

#[test]
fn nano_edits_the_named_file() {
    let mut driver = Driver::new();
    driver.enter("seq 2 > f; nano +2 f");
    driver.press("x\x0f\r\x18");
    assert_eq!(driver.enter("cat f"), "1\nx2\n");
}

#[test]
fn ctrl_c_ends_a_command_that_vi_runs() {
    let mut driver = Driver::new();
    driver.enter("vi f");
    driver.press(":r !sleep 100\r");
    driver.press("x");
    assert!(driver.os.next_timer().is_some());
    driver.press("\x03");
    assert_eq!((driver.os.next_timer(), driver.terminal.takes_keys()), (None, true));
}

#[test]
fn vi_warns_without_a_terminal_unless_it_runs_a_script() {
    check("echo a > f; printf 'p\\n' | vim -es f | cat", "a\n");
    let warnings = "Vim: Warning: Output is not to a terminal\nVim: Warning: Input is not from a terminal\n";
    check("vi f < /dev/null | cat", &format!("{warnings}Vim: Error reading input, exiting...\nVim: Finished.\n"));
}

#[test]
fn watch_repeats_a_command_until_a_key_or_a_change_ends_it() {
    for key in ["q", "\x03"] {
        let mut driver = Driver::new();
        driver.os.set_epoch(86_400);
        let screen = driver.enter("watch 'expr 40 + 2; false'");
        for part in ["Every 2.0s: ", "Fri Jan  2 00:00:00 1970", "42", "\x1b[24;1H"] {
            assert!(screen.contains(part), "{part}: {screen:?}");
        }
        driver.press("x");
        assert!(driver.terminal.takes_keys());
        driver.press(key);
        assert_eq!(driver.terminal.state(), State::Prompt);
    }
    let output = Driver::new().enter("watch -tg -n 0.1 'ls; touch f'; ls");
    assert!(output.ends_with(&format!("{LEAVE}f\n")) && !output.contains("Every"), "{output:?}");
}

#[test]
fn endless_recursion_is_stopped() {
    check("f() { f; }; f", "bash: f: maximum function nesting level exceeded (100)\n");
    // A call and its braces are a level each.
    check("f() { n=$((n + 1)); f; }; f 2> /dev/null\necho $n", "50\n");
    check("e='eval \"$e\"'; eval \"$e\"", "bash: maximum nesting level exceeded (100)\n");
}

#[test]
fn nesting_and_sizes_have_limits() {
    let nested =
        |open: &str, inner: &str, close: &str, count| format!("{}{inner}{}", open.repeat(count), close.repeat(count));
    check(&nested("{ ", "echo deep", "; }", 40), "deep\n");
    check(&nested("{ ", "echo deep", "; }", 41), "bash: syntax error: commands are nested too deeply\n");
    check(&format!("echo $(({}))", nested("(", "7", ")", 29)), "7\n");
    check_part(&format!("echo $(({}))", nested("(", "7", ")", 30)), "expression recursion level exceeded");
    check(&format!("test {}; echo $?", nested("! ", "''", "", 99)), "0\n");
    check(&format!("test {}", nested("! ", "''", "", 100)), "bash: test: too many arguments\n");
    check(&nested("", "echo long", " | cat", 99), "long\n");
    check(&nested("", "echo long", " | cat", 100), "bash: fork: retry: Resource temporarily unavailable\n");
    check("printf %1048577s", "bash: printf: `%1048577': a field is at most 1048576 wide\n");
    check(&format!("echo $(({}7))", "- ".repeat(58)), "7\n");
    check_part(&format!("echo $(({}7))", "- ".repeat(59)), "expression recursion level exceeded");
    check("printf %1048576s > /dev/null", "");
    for word in ["{1..100001}", "{a,{1..100001}}", "{{1..400},a}{1..400}"] {
        check(&format!("echo {word}"), "bash: brace expansion: more than 100000 words\n");
    }
}

#[test]
fn the_terminal_leaves_the_alternate_screen_after_a_command() {
    let mut driver = Driver::new();
    let mut output = |line: &str| {
        driver.terminal.submit(line);
        driver.read(false)
    };
    assert!(output("printf 'a\\033[?1049hb'").ends_with(LEAVE));
    assert_eq!(output("printf '\\033[?1049h\\033[?1049lc'"), format!("{ENTER}{LEAVE}c"));
    assert!(output("reset").contains(LEAVE));
}
