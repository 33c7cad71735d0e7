//! The shell returns for any input, without a panic or a hang.

use shell::{Os, Progress, Reader, Session, Vfs};

/// splitmix64
fn random(state: &mut u64) -> u64 {
    *state = state.wrapping_add(0x9e37_79b9_7f4a_7c15);
    let mut z = *state;
    z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    z ^ (z >> 31)
}

/// Runs a script for at most ten virtual seconds with a limited number of polls. It only has to return.
fn survive(os: &Os, script: &str) {
    let session = Session::new("/root").into_handle();
    let job = os.exec_script(script, &session, Reader::null());
    let end = os.now() + 10_000_000;
    let mut now = os.now();
    for _ in 0..400 {
        let progress = os.run(now, 200);
        if job.code().is_some() {
            return;
        }
        if progress == Progress::Idle {
            match os.next_timer() {
                Some(next) if next <= end => now = next,
                _ => break,
            }
        }
    }
    job.signal(shell::Signal::Kill);
    os.run(now, 1000);
}

/// Runs scripts made of random pieces.
fn check(count: usize, pieces: &[&str]) {
    let mut state = sample::seed();
    let mut os = Os::new(Vfs::new(1 << 20), 1);
    for i in 0..count {
        if i % 50 == 0 {
            os = Os::new(Vfs::new(1 << 20), 1);
        }
        let length = random(&mut state) % 24;
        let mut script = String::new();
        for _ in 0..length {
            script.push_str(pieces[(random(&mut state) % pieces.len() as u64) as usize]);
        }
        survive(&os, &script);
    }
}

#[test]
fn random_bytes_never_break_the_parser() {
    let mut state = sample::seed();
    let os = Os::new(Vfs::new(1 << 20), 1);
    for _ in 0..3000 {
        let length = random(&mut state) % 60;
        let bytes: Vec<u8> = (0..length).map(|_| random(&mut state) as u8).collect();
        survive(&os, &String::from_utf8_lossy(&bytes));
    }
}

#[test]
fn random_pieces_of_grammar_never_break_the_shell() {
    let pieces = [
        "if ",
        "then ",
        "else ",
        "elif ",
        "fi",
        "for ",
        "in ",
        "do ",
        "done",
        "while ",
        "until ",
        "case ",
        "esac",
        "function ",
        "{ ",
        "}",
        "( ",
        ")",
        "((",
        "))",
        "[[ ",
        " ]]",
        "[ ",
        " ]",
        "!",
        "|",
        "||",
        "&",
        "&&",
        ";",
        ";;",
        "\n",
        "<",
        ">",
        ">>",
        "<<",
        "<<<",
        "<<-",
        "2>&1",
        "&>",
        "$",
        "${",
        "}",
        "$(",
        "$((",
        "`",
        "'",
        "\"",
        "\\",
        "x",
        "=",
        "x=",
        "1",
        "-",
        "*",
        "?",
        "[",
        "]",
        "~",
        "#",
        "%",
        "/",
        ":",
        "-z ",
        "-eq ",
        "=~ ",
        "@",
        "echo ",
        "true ",
        "cat ",
        "x() ",
        "{a,b}",
        "{1..3}",
        "EOF\n",
        " ",
        "é",
    ];
    check(4000, &pieces);
}

#[test]
fn random_pieces_of_filters_never_break_the_tools() {
    let pieces = [
        "sed '",
        "awk '",
        "jq -n '",
        "grep -E '",
        "printf '",
        "tr '",
        "date -d '",
        "expr '",
        "find . '",
        "' ",
        " <<< 'a b c'",
        "s/",
        "/g",
        "{",
        "}",
        "(",
        ")",
        "[",
        "]",
        ".",
        "|",
        "$1",
        "print ",
        "BEGIN",
        "for",
        "if ",
        "while(1)",
        "=",
        "==",
        "~",
        "!",
        "*",
        "+",
        "?",
        "\\(",
        "\\)",
        "\\1",
        "%d",
        "%s",
        "%5.2f",
        "\\n",
        "\"",
        ",",
        ";",
        ":",
        "-",
        "0",
        "99999999999",
        "a",
        "def f: ",
        "reduce ",
        "as $x ",
        "try ",
        "..",
        "//",
        "[]",
        "range(5)",
        "\\",
        "^",
        "$",
        "{2}",
        "@base64",
        "getline",
        "substr(",
    ];
    check(3000, &pieces);
}

#[test]
fn endless_filters_are_stopped() {
    for script in [
        "awk 'BEGIN { while (1) x++ }'",
        "awk 'function f(x) { return f(x) } BEGIN { f(1) }'",
        "jq -n 'def f: f; f'",
        "jq -n '[limit(5; repeat(1))] | length'",
        "jq -n 'range(1e18) | empty'",
        "echo a | sed ':a;s/a/aa/;ta'",
        "jq -n '\"x\" * 1e9'",
        "printf '%1000000000d' 1 | wc -c",
        "seq 1 1000000000 > /dev/null",
        "echo {1..1000000000} | wc -c",
        "echo $((2**62)) ${x:=$(yes | head -c 100000 | wc -c)}",
        "grep -E '(a*)*b' <<< aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa",
        "x=a; while true; do x=$x$x; done",
        "x=$(printf '%080d'); shopt -s extglob; [[ $x == !(*!(*!(*!(*!(*!(*!(*1))))))) ]]",
        "grep -oP '(?=a)((a|aa)+)+$' <<< $(printf 'a%.0s' {1..5000})b",
        "printf '#!/loop\\n' > /loop; chmod +x /loop; /loop",
    ] {
        survive(&Os::new(Vfs::new(1 << 20), 1), script);
    }
}

/// Widths, counts, indexes and sizes beyond the range of integers.
#[test]
fn numbers_of_any_size_are_taken_or_refused() {
    let os = Os::new(Vfs::new(1 << 20), 1);
    for line in [
        "printf '%0N.Nd %-Ns %*d' 1 2 N 3",
        "printf '%.Nf %Ne' 1 2",
        "seq -f '%0Ng' 2",
        "seq N N",
        "echo {1..N} {N..1} {-N..N} {1..9..N}",
        "a[N]=1; a+=(2); a[-N]=1; echo ${a[-1]} ${a[-N]} ${a[@]:N:N} ${#a[@]}",
        "x=abc; echo ${x:N:N} ${x: -N} ${x:0:-N}",
        "echo $((N + N)) $((N * N)) $((1 << N)) $((2 ** N)) $((-N / -1))",
        "OPTIND=N; getopts a x -a; shift N; break N; continue N; read -n N x <<< a",
        "head -c N <<< a; head -n -N <<< a; tail -n N <<< a; tail -c +N <<< a",
        "cut -c N-N <<< a; cut -f N <<< a; uniq -f N -s N <<< 'a b'; xxd -c N -s N -l N <<< a",
        "printf '2 a\\n1 b\\n' | sort -k N.N,N.N",
        "sed -n 'Np;1,+Np;N~Np;s/a/b/N' <<< a; grep -m N -A N -B N a <<< a; grep -E 'a{N}' <<< a",
        "awk 'BEGIN { $N = 1; NF = N; printf \"%Nd\", 1; print substr(\"a\", N, N), $log(-1); $log(-1) = 1 }'",
        "jq -n '[1][N], [1][N:N], (\"a\" * N), ([limit(3; range(N))]), (try (.[N] = 1) catch .)'",
        "diff -U N /etc/passwd /dev/null; find . -maxdepth N; date -d @N; expr substr a N N; truncate -s N f",
        "date -d N-01-01; date -d 1-1-N; date -d N:00; date -d '10:00 +N'; date -d '-N months'; date -d 'N days ago'",
        "echo a > f; diff -y -W N f /dev/null; column -c N <<< a; fold -w N <<< a; shuf -n N <<< a; split -b N <<< a",
        "sleep N & timeout N true; kill %1; kill -N 1; kill -9 N; exit N",
    ] {
        for number in ["0", "70000", "4294967296", "9223372036854775807", "18446744073709551615", "1e300"] {
            survive(&os, &line.replace('N', number));
        }
    }
}

#[test]
fn a_syntax_error_in_a_long_line_is_cut_between_two_characters() {
    let os = Os::new(Vfs::new(1 << 20), 1);
    for padding in ["", "a", "aa"] {
        survive(&os, &format!("echo {padding}{} )", "€".repeat(2_000)));
    }
}

#[test]
fn exec_without_a_program_and_broken_escapes_in_json_are_no_panic() {
    let os = Os::new(Vfs::new(1 << 20), 1);
    for line in ["exec & wait", "command exec; builtin exec"] {
        survive(&os, line);
    }
    for text in [r"\€", r"\u00€", r"\ud800\u0041", r"\ud800\u€€"] {
        survive(&os, &format!("jq . <<< '\"{text}\"'"));
    }
}
