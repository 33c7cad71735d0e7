//! The limits of `awk`, `jq`, `sed`, `find` and regular expressions, which keep a script from using up the stack, the
//! memory or the time of a simulation. They and a few other results differ from the real programs, so they
//! cannot be recorded.

use shell::{Os, Progress, Reader, Session, Vfs};

/// Runs a script on a new machine. Returns its standard output, followed by its standard error.
fn run(script: &str) -> String {
    let os = Os::new(Vfs::new(64 << 20), 1);
    let job = os.exec_script(script, &Session::new("/root").into_handle(), Reader::null());
    let mut now = 0;
    while job.code().is_none() {
        while os.run(now, 10_000) == Progress::MoreToDo {}
        let Some(next) = os.next_timer() else { break };
        now = next;
    }
    String::from_utf8_lossy(&[job.stdout(), job.stderr()].concat()).into_owned()
}

/// Surrounds a text with this many levels.
fn nest(levels: usize, open: &str, inner: &str, close: &str) -> String {
    format!("{}{inner}{}", open.repeat(levels), close.repeat(levels))
}

/// Checks that a script works at the deepest level, and fails with a message one level further down.
#[track_caller]
fn check_depth(deepest: usize, output: &str, message: &str, script: impl Fn(usize) -> String) {
    assert_eq!(run(&script(deepest)), output);
    let refused = run(&script(deepest + 1));
    assert!(refused.contains(message), "{refused}");
}

#[test]
fn awk_refuses_a_deeply_nested_program() {
    let script = |levels| format!("awk 'BEGIN {}'", nest(levels, "{", "print 1", "}"));
    check_depth(59, "1\n", "awk: the program is nested too deeply", script);
}

#[test]
fn jq_refuses_a_deeply_nested_filter() {
    let check = |deepest, filter: fn(usize) -> String| {
        check_depth(deepest, "1\n", "the filter is nested too deeply", |levels| format!("jq -n '{}'", filter(levels)));
    };
    check(59, |levels| nest(levels, "(", "1", ")"));
    check(59, |levels| nest(levels, "null // ", "1", ""));
    check(59, |levels| nest(levels, "try ", "1", ""));
    check(58, |levels| format!("null as {} | 1", nest(levels, "[", "$a", "]")));
    check(58, |levels| format!("if true then 1 {}end", "elif true then 2 ".repeat(levels)));
}

#[test]
fn jq_refuses_deeply_nested_input() {
    for (open, close) in [("[", "]"), (r#"{"a":"#, "}")] {
        let script = |levels| format!("echo '{}' | jq length", nest(levels, open, "1", close));
        check_depth(200, "1\n", "Exceeds depth limit for parsing", script);
    }
}

#[test]
fn jq_stops_endless_recursion() {
    assert_eq!(run("jq -n 'def f: f; f'"), "jq: error (at <unknown>): the filter nests too deeply\n");
}

#[test]
fn find_refuses_a_deeply_nested_expression() {
    let script = |levels| format!("find / -maxdepth 0 {}", nest(levels, r"\( ", "-true", r" \)"));
    check_depth(99, "/\n", "find: the expression is nested too deeply", script);
}

#[test]
fn find_descends_a_hundred_levels() {
    let path = ["d"; 103].join("/");
    assert_eq!(run(&format!(r"mkdir -p {path}; find d -printf '%d\n' | tail -1")), "100\n");
}

#[test]
fn an_expression_with_look_ahead_has_a_limited_depth_and_length() {
    let grep = |pattern: String| format!("echo a | grep -P '(?=a){pattern}'");
    check_depth(49, "a\n", "grep: ", |levels| grep(nest(levels, "(", "a", ")")));
    // With the look-ahead, these are 400 characters.
    check_depth(393, "a\n", "grep: ", |length| grep(format!("a|{}", "b".repeat(length))));
    assert_eq!(run(&grep("(b?)".repeat(60))), "a\n");
}

#[test]
fn awk_refuses_a_huge_string() {
    let script =
        |last| format!(r#"awk 'BEGIN {{ s = "x"; while (i++ < 24) s = s s; s = s "{last}"; print length(s) }}'"#);
    assert_eq!(run(&script("")), "16777216\n");
    assert_eq!(run(&script("x")), "awk: out of memory\n");
}

#[test]
fn awk_refuses_a_huge_field_number() {
    assert_eq!(run("awk 'BEGIN { $100000 = 1; print NF }'"), "100000\n");
    assert_eq!(run("awk 'BEGIN { $100001 = 1; print NF }'"), "awk: field 100001 is too far\n");
}

#[test]
fn jq_refuses_to_repeat_a_string_too_often() {
    assert_eq!(run(r#"jq -n '"x" * 16777216 | length'"#), "16777216\n");
    assert_eq!(run(r#"jq -n '"x" * 16777217 | length'"#), "jq: error (at <unknown>): Repeat string result too long\n");
}

#[test]
fn jq_refuses_to_join_huge_strings() {
    let script = |length| format!(r#"jq -n 'try ("x" * 8388608 + "x" * {length} | length) catch "refused"'"#);
    assert_eq!(run(&script(8_388_607)), "16777215\n");
    assert_eq!(run(&script(8_388_608)), "\"refused\"\n");
}

#[test]
fn awk_stops_an_endless_loop() {
    assert_eq!(run("awk 'BEGIN { while (1); }'"), "awk: the program takes too long\n");
}

#[test]
fn awk_limits_the_steps_of_each_record_separately() {
    assert_eq!(run("seq 2 | awk '{ i = 0; while (i++ < 200000) { {} {} {} {} {} {} {} {} } print }'"), "1\n2\n");
}

#[test]
fn jq_stops_an_endless_loop() {
    // The limit is for the whole program, so the handler cannot run either.
    let output = run("jq -n 'try (range(infinite) | empty) catch 1'");
    assert_eq!(output, "jq: error (at <unknown>): the filter takes too long\n");
}

#[test]
fn sed_stops_an_endless_loop() {
    assert_eq!(run("echo | sed -n ':a; ba'"), "sed: the script takes too long\n");
}

#[test]
fn sed_stops_a_loop_earlier_on_a_longer_line() {
    let script = |length| format!(r"printf '%0{length}d\n' 0 | sed -n ':a; s/0//; ta'; echo $?");
    assert_eq!(run(&script(3_000)), "0\n");
    assert_eq!(run(&script(4_000)), "4\nsed: the script takes too long\n");
}

#[test]
fn sed_refuses_commands_that_it_does_not_have() {
    for letter in ['e', 'R', 'W'] {
        let expected = format!("sed: -e expression #1, char 1: the command `{letter}' is not known here\n");
        assert_eq!(run(&format!("sed '{letter} file'")), expected);
    }
}

#[test]
fn awk_visits_numeric_keys_in_order() {
    let script = r#"awk 'BEGIN { a[10]; a[9]; a[100]; for (k in a) printf "%s ", k }'"#;
    assert_eq!(run(script), "9 10 100 ");
}

#[test]
fn jq_has_the_trim_functions_of_later_versions() {
    assert_eq!(run(r#"jq -nc '" a " | [trim, ltrim, rtrim]'"#), "[\"a\",\"a \",\" a\"]\n");
}
