//! The machine without a terminal: processes, signals, resource limits, copies, pipes, permissions and mounts.

use calendar::micros::SECOND;
use shell::FsError::{Denied, Exists, Invalid, IsADirectory, NoSpace, NotADirectory, NotPermitted, ReadOnly};
use shell::{
    Capture, Child, Costs, Files, Guard, IoError, Limits, LocalBoxFuture, Os, Process, Program, Progress, Reader,
    Session, Signal, Stdio, Used, User, Vfs, pipe,
};
use std::rc::Rc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll, Waker};

struct Closure<F>(F);

impl<F: AsyncFn(Process) + Clone + 'static> Program for Closure<F> {
    fn run(&self, process: Process) -> LocalBoxFuture<'static, i32> {
        let body = self.0.clone();
        Box::pin(async move {
            body(process).await;
            0
        })
    }
}

/// A machine on which builtins and installed programs start at once.
fn machine() -> Os {
    let os = Os::new(Vfs::new(1 << 20), 1);
    os.set_costs(Costs { builtin: 0, tool: 0, program: 0 });
    os
}

fn pass(os: &Os, micros: u64) {
    let (mut now, until) = (os.now(), os.now() + micros);
    loop {
        while os.run(now, 1000) == Progress::MoreToDo {}
        if now == until {
            return;
        }
        now = os.next_timer().map_or(until, |next| next.min(until));
    }
}

fn streams() -> (Stdio, Capture) {
    let (out, capture) = Capture::new(1 << 16);
    (Stdio { stdin: Reader::null(), stdout: out.clone(), stderr: out }, capture)
}

fn text(capture: &Capture) -> String {
    String::from_utf8(capture.take()).unwrap()
}

fn bash(script: &str) -> Vec<String> {
    ["bash", "-c", script].map(str::to_owned).to_vec()
}

/// Installs a program as `probe`, and starts it with the command id 7.
fn start(os: &Os, body: impl AsyncFn(Process) + Clone + 'static) -> (Child, Capture) {
    os.install("probe", Rc::new(Closure(body))).unwrap();
    let (stdio, capture) = streams();
    (os.start(vec!["probe".to_owned()], &Session::new("/"), stdio, 7).unwrap(), capture)
}

/// Runs a program for ten seconds, and returns its output.
fn probe(os: &Os, body: impl AsyncFn(Process) + Clone + 'static) -> String {
    let (_, capture) = start(os, body);
    pass(os, 10 * SECOND);
    text(&capture)
}

/// Runs a script for ten seconds, and returns its output.
fn run(os: &Os, script: &str) -> String {
    let (stdio, capture) = streams();
    os.start(bash(script), &Session::new("/"), stdio, 0).unwrap();
    pass(os, 10 * SECOND);
    text(&capture)
}

/// The result of a future, unless it has to wait.
fn ready<T>(future: impl Future<Output = T>) -> Option<T> {
    match std::pin::pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(value) => Some(value),
        Poll::Pending => None,
    }
}

fn code(child: &Child) -> Option<i32> {
    child.status().map(|status| status.code)
}

#[test]
fn a_program_knows_its_file_its_command_and_the_time() {
    let os = machine();
    os.set_epoch(100);
    os.set_costs(Costs { builtin: 0, tool: 0, program: 25 });
    let said = probe(&os, async |p| {
        let names = (p.executable(), p.which("none"), p.knows("sed"), p.knows("none"));
        p.print(format!("{names:?} {} {} {}", p.command_id(), p.now(), p.wall_clock())).await;
    });
    assert_eq!(said, r#"(Some("/usr/bin/probe"), None, true, false) 7 25 100000025"#);
    assert_eq!(os.wall_clock(), 110);
    os.files().write_executable("/opt/say", &Os::executable_image("echo")).unwrap();
    assert_eq!(run(&os, "/opt/say hello"), "hello\n");
    let session = Session::new("/").into_handle();
    assert_eq!([(); 2].map(|()| os.exec_script("exit 3", &session, Reader::null()).command_id()), [1, 2]);
    pass(&os, SECOND);
    assert_eq!(session.borrow().status(), 3);
}

#[test]
fn random_numbers_are_those_of_splitmix64() {
    let os = machine();
    // The reference sequence for the state 1234567.
    os.reseed(1_234_567 ^ 0x9e37_79b9_7f4a_7c15);
    let said = probe(&os, async |p| p.print(format!("{} {}", p.random(), p.random())).await);
    assert_eq!(said, "6457827717110365317 3203168211198807973");
}

#[test]
fn the_owner_can_see_when_there_is_work() {
    let os = machine();
    assert_eq!((os.is_stirred(), os.is_busy()), (false, false));
    let (child, _) = start(&os, async |p| p.sleep(SECOND).await);
    assert_eq!((os.is_stirred(), os.is_busy()), (true, true));
    assert_eq!((os.run(0, 1), os.is_stirred()), (Progress::MoreToDo, true));
    assert_eq!((os.run(0, 9), os.is_stirred(), os.is_busy()), (Progress::Idle, false, true));
    child.kill_group(Signal::Term);
    assert_eq!((os.is_stirred(), code(&child)), (true, Some(143)));
    assert_eq!((os.run(0, 9), os.next_timer(), os.is_busy()), (Progress::Idle, None, false));
}

#[test]
fn nothing_runs_while_code_is_fetched() {
    static IS_HERE: AtomicBool = AtomicBool::new(false);
    let os = machine();
    let (child, _) =
        start(&os, async |p| p.load(shell::Lazy::new(|| IS_HERE.load(Ordering::Relaxed).then_some(()))).await);
    assert_eq!((os.run(0, 9), code(&child)), (Progress::Fetching, None));
    IS_HERE.store(true, Ordering::Relaxed);
    assert_eq!((os.run(0, 9), code(&child)), (Progress::Idle, Some(0)));
}

#[test]
fn a_program_gets_the_signal_that_it_waits_for() {
    let os = machine();
    let (child, said) = start(&os, async |p| {
        let (first, second) = (p.catch(&[Signal::Usr1]), p.catch(&[Signal::Usr2]));
        p.print(format!("{:?} {:?}", first.await, second.await)).await;
        p.die_of(Signal::Usr1).await;
    });
    for signal in [Signal::Usr2, Signal::Usr1] {
        pass(&os, 0);
        child.kill(signal);
    }
    pass(&os, 0);
    assert_eq!((text(&said).as_str(), code(&child)), ("Usr1 Usr2", Some(138)));
}

#[test]
fn the_first_process_of_a_container_is_only_killed_from_outside() {
    let os = machine();
    let init = os.start_init(bash("sleep 100"), &Session::new("/"), streams().0).unwrap();
    let said = probe(&os, async |p| p.print(format!("{:?}", [Signal::Term, Signal::Kill].map(|s| p.kill(1, s)))).await);
    assert_eq!((said.as_str(), init.pid(), code(&init)), ("[true, false]", 1, None));
    init.kill(Signal::Kill);
    assert_eq!(code(&init), Some(137));
}

#[test]
fn work_beyond_the_quota_waits_for_the_next_period() {
    let os = machine();
    os.set_limits(Limits { cpu: Some(500), memory: None });
    pass(&os, 200_000);
    let said = probe(&os, async |p| {
        for pause in [0, 0, 0, 60_000] {
            p.sleep(pause).await;
            p.work(30_000).await;
            p.print(format!("{} ", p.now() / 1000)).await;
        }
    });
    assert_eq!(
        (said.as_str(), os.used()),
        ("230 310 340 430 ", Used { cpu: 120_000, memory: 0, throttled: 1, repeats: 0 })
    );
    let copy = os.fork_idle();
    assert_eq!((copy.limits().cpu, copy.used().cpu), (Some(500), 120_000));
}

#[test]
fn steps_double_after_a_second_that_was_ninety_percent_busy() {
    for (busy, step) in [(899_999, "1000"), (900_000, "2000")] {
        let os = machine();
        os.set_limits(Limits::default());
        let said = probe(&os, async move |p| {
            p.work(busy).await;
            p.sleep(SECOND - busy).await;
            p.work(1000).await;
            p.print((p.now() - SECOND).to_string()).await;
        });
        assert_eq!(said, step);
    }
}

#[test]
fn busy_processors_count_up_to_the_limit() {
    for (limit, cpu, throttled) in [(500, 500_000, 10), (2000, 2 * SECOND, 0), (3000, 2 * SECOND, 0)] {
        let os = machine();
        os.set_limits(Limits { cpu: Some(limit), memory: None });
        probe(&os, async |p| {
            let _busy = p.occupy(2);
            p.sleep(SECOND).await;
        });
        assert_eq!(os.used(), Used { cpu, memory: 0, throttled, repeats: 0 }, "{limit}");
    }
}

#[test]
fn memory_beyond_the_limit_kills_the_program() {
    for (bytes, expected) in [(100, (Some(0), false)), (101, (Some(137), true))] {
        let os = machine();
        os.set_limits(Limits { cpu: None, memory: Some(100) });
        let (child, _) = start(&os, async move |p| {
            drop(p.allocate(60).await);
            drop(p.allocate(bytes).await);
        });
        pass(&os, 0);
        assert_eq!((code(&child), os.is_out_of_memory()), expected);
    }
}

/// Copies the machine after every second of a script. Each copy must print the rest of the output, and end on time.
#[track_caller]
fn check_continues(script: &str, seconds: u64, expected: &str) {
    let (os, session, (stdio, capture)) = (machine(), Session::new("/"), streams());
    let first = os.start_init(bash(script), &session, stdio).unwrap();
    let mut before = String::new();
    for second in 0..seconds {
        pass(&os, second * SECOND + SECOND / 2 - os.now());
        before += &text(&capture);
        let (copy, (stdio, after)) = (os.fork_idle(), streams());
        let child = copy.go_on((&os, &first), bash(script), &session, stdio).unwrap();
        pass(&copy, seconds * SECOND - SECOND / 4 - copy.now());
        assert_eq!(code(&child), None, "copied in second {second}");
        pass(&copy, SECOND / 2);
        let all = format!("{before}{}", text(&after)).replace('\n', " ");
        assert_eq!((all.trim(), code(&child)), (expected, Some(0)), "copied in second {second}");
    }
}

#[test]
fn a_copy_continues_a_script_at_its_running_command() {
    let branches = "s() { echo $1; sleep 1; }\necho start\nfor i in 1 2 3 4; do
        if s a; ((i == 1)); then s A; elif s b; ((i == 2)); then s B; elif s c; ((i == 3)); then s C; else s D; fi
        done";
    check_continues(branches, 13, "start a A a b B a b c C a b c D");
    check_continues("false || sleep 1 || echo no; sleep $(echo once >&2; echo 1); echo end", 2, "once end");
    check_continues("f() { sleep 1; echo $1; }; f $(echo once >&2; echo word)", 1, "once word");
    check_continues("(echo a; sleep 1; echo b); echo c >&2 | sleep 2; echo d", 3, "a b c d");
    check_continues("(echo a; sleep 2; exit 3) & (sleep 3; exit 4) & wait %1; echo $?; wait %2; echo $?", 3, "a 3 4");
}

#[test]
fn a_mirror_is_refreshed_for_commands_that_may_use_it() {
    let (os, session) = (machine(), Session::new("/").into_handle());
    let files = os.files();
    let refresh = move || -> LocalBoxFuture<'static, ()> {
        files.append("/opt/count", b"x").unwrap();
        Box::pin(async {})
    };
    os.set_mirror("/opt", Rc::new(refresh));
    for (script, count) in [("true", 0), ("cd /opt", 1), ("true", 2)] {
        os.exec_script(script, &session, Reader::null());
        pass(&os, SECOND);
        assert_eq!(os.files().read("/opt/count").unwrap_or_default().len(), count, "{script}");
    }
}

#[test]
fn names_come_from_the_files_in_etc() {
    let os = machine();
    let setup = "cd /etc; echo web > hostname; printf '127.0.0.1 localhost\n10.0.0.5 web.shop web\n' > hosts
        echo ann:x:7:9 > passwd; printf 'dev:x:5:ann\nstaff:x:9:ann\n' > group; hostname -f; hostname -i; id -G ann";
    assert_eq!(run(&os, setup), "web.shop\n10.0.0.5\n9 5\n");
    let said = probe(&os, async |p| {
        p.print(format!("{:?}", shell::Account::find(&p.fs(), "ann").map(|a| a.user).map(|u| (u.uid, u.gid, u.groups))))
            .await
    });
    assert_eq!(said, "Some((7, 9, [5, 9]))");
    os.set_user(user(7, 9));
    assert_eq!(run(&os, "whoami; cd /root"), "ann\nbash: line 1: cd: /root: Permission denied\n");
    os.set_busybox();
    let said = "5 9\nsh: can't open none: no such file\nsh: can't create no/f: nonexistent directory\n";
    assert_eq!(run(&os, "id -G ann; sh -c 'cat < none; echo > no/f'"), said);
}

#[test]
fn readers_and_captures_keep_to_their_limits() {
    assert_eq!(ready(Reader::bytes("abc").read_to_end(3)), Some(Ok(b"abc".to_vec())));
    assert_eq!(ready(Reader::bytes("abc").read_to_end(2)), Some(Err(IoError::TooLarge)));
    let (writer, capture) = Capture::new(3);
    assert_eq!(
        [b"abc", b"def"].map(|data| ready(writer.write_all(data))),
        [Some(Ok(())), Some(Err(IoError::TooLarge))]
    );
    assert_eq!(text(&capture), "abc");
}

#[test]
fn a_pipe_returns_lines_and_holds_back_a_fast_writer() {
    let (reader, writer) = pipe();
    for _ in 0..20 {
        writer.put("a");
        writer.put("bcd\nx");
        assert!(ready(reader.read_line(99)).unwrap().unwrap().unwrap().ends_with(b"abcd\n"));
    }
    writer.put(vec![0; 65_535]);
    assert_eq!(ready(writer.flush()), Some(()));
    writer.put(vec![0; 2000]);
    assert_eq!(ready(writer.flush()), None);
    drop(reader);
    assert_eq!(ready(writer.write_all(b"x")), Some(Err(IoError::BrokenPipe)));
}

fn user(uid: u32, gid: u32) -> User {
    User { uid, gid, ..User::default() }
}

/// Files with the directory `/d` and the file `/d/f`, which belong to user 7 and group 9.
fn files(dir_mode: u32, file_mode: u32) -> Files {
    let mut vfs = Vfs::new(1 << 20);
    vfs.mkdir("/d").and(vfs.write("/d/f", "x")).unwrap();
    for (path, mode) in [("/d", dir_mode), ("/d/f", file_mode)] {
        vfs.chown(path, Some(7), Some(9)).and(vfs.chmod(path, mode)).unwrap();
    }
    Files::of(vfs)
}

#[test]
fn owner_group_and_others_have_their_own_permissions() {
    let member = User { groups: vec![9], ..user(8, 8) };
    let root = |capabilities| User { capabilities, ..User::default() };
    for (who, read, write) in [
        (user(7, 7), true, true),
        (user(8, 9), true, false),
        (member, true, false),
        (user(8, 8), false, false),
        (root(0b10), true, true),
        (root(!0b10), false, false),
    ] {
        let files = files(0o755, 0o640).as_user(who.clone());
        assert_eq!((files.read("/d/f").is_ok(), files.write("/d/f", "").is_ok()), (read, write), "{who:?}");
    }
}

#[test]
fn a_directory_decides_who_creates_and_removes_files() {
    for (mode, create, remove) in [
        (0o777, Ok(()), Ok(())),
        (0o1777, Ok(()), Err(NotPermitted)),
        (0o755, Err(Denied), Err(Denied)),
        (0o776, Err(Denied), Err(Denied)),
    ] {
        let other = files(mode, 0o666).as_user(user(8, 8));
        assert_eq!((other.exists("/d/f"), other.exists("/d/none")), (mode & 1 == 1, false));
        assert_eq!((other.write("/d/new", ""), other.remove_file("/d/f")), (create, remove), "{mode:o}");
    }
    let shared = files(0o1777, 0o644);
    let other = shared.as_user(user(8, 8));
    assert_eq!(other.write("/d/a", "").and(other.write("/d/b", "")).and(other.remove_file("/d/a")), Ok(()));
    assert_eq!(shared.as_user(user(7, 7)).remove_file("/d/b"), Ok(()), "the owner of the directory");
}

#[test]
fn an_owner_can_only_choose_one_of_their_groups() {
    let owner = files(0o755, 0o644).as_user(User { groups: vec![5], ..user(7, 7) });
    let chown = |uid, gid| owner.with(|vfs| vfs.chown("/d/f", uid, gid));
    let refused = Err(NotPermitted);
    assert_eq!([chown(None, Some(6)), chown(None, Some(5)), chown(Some(8), None)], [refused, Ok(()), refused]);
    assert_eq!(owner.with(|vfs| vfs.chmod("/etc", 0o777)), refused);
}

#[test]
fn a_file_costs_its_content_and_256_bytes() {
    let mut vfs = Vfs::empty(1000);
    let mut step = |change: fn(&mut Vfs) -> bool| {
        let before = vfs.changes();
        (change(&mut vfs), vfs.used(), vfs.changes() > before)
    };
    assert_eq!(step(|vfs| vfs.write("/f", [0; 488]).is_ok()), (true, 1000, true));
    assert_eq!(step(|vfs| vfs.append("/f", b"xy") == Err(NoSpace)), (true, 1000, false));
    assert_eq!(step(|vfs| vfs.write("/f", [0; 229]).is_ok()), (true, 741, true));
    assert_eq!(step(|vfs| vfs.symlink("four", "/l") == Err(NoSpace)), (true, 741, false));
    assert_eq!(step(|vfs| vfs.symlink("two", "/l").is_ok()), (true, 1000, true));
    assert_eq!(step(|vfs| vfs.remove_file("/l").is_ok()), (true, 741, true));
    assert_eq!(step(|vfs| vfs.rename("/f", "/g").is_ok()), (true, 741, true));
    assert_eq!(step(|vfs| vfs.chmod("/g", 0o600).is_ok()), (true, 741, true));
    assert_eq!(vfs.limit(), 1000);
}

#[test]
fn a_file_has_the_time_of_its_last_change() {
    let os = machine();
    run(&os, "sleep 2; echo a > /tmp/f");
    assert_eq!(os.files().metadata("/tmp/f").unwrap().modified / 1_000_000, 2);
}

#[test]
fn a_connection_is_refused_at_once_or_times_out() {
    for (micros, why) in [(SECOND, "refused"), (5 * SECOND, "timed out")] {
        let os = machine();
        let failing = async move |p: Process| {
            p.sleep(micros).await;
            p.die_of(Signal::Term).await;
        };
        os.register("nc", Rc::new(Closure(failing)));
        let said = run(&os, "sleep 4; echo > /dev/tcp/web/80");
        assert!(said.ends_with(&format!("/dev/tcp/web/80: Connection {why}\n")), "{said}");
    }
}

#[test]
fn a_dropped_machine_releases_its_programs() {
    let (os, held) = (machine(), Rc::new(0));
    let micros = Rc::clone(&held);
    start(&os, async move |p| p.sleep(*micros).await);
    drop(os);
    assert_eq!(Rc::strong_count(&held), 1);
}

#[test]
fn files_and_directories_do_not_replace_each_other() {
    let files = files(0o755, 0o644);
    let before = files.snapshot();
    assert_eq!((files.read("/d").err(), files.mkdir_all("/d/f")), (Some(IsADirectory), Err(Exists)));
    let moves = [("/d/f", "/opt"), ("/opt", "/d/f"), ("/d", "/d/in"), ("/d", "/opt")];
    let expected = [Err(IsADirectory), Err(NotADirectory), Err(Invalid), Ok(())];
    assert_eq!(moves.map(|(from, to)| files.rename(from, to)), expected);
    assert_eq!(["/", "/dev", "/dev/null"].map(|path| files.remove_all(path)), [Err(Denied); 3]);
    files.restore(before);
    assert!(files.exists("/d/f"));
}

#[test]
fn mounts_show_the_files_of_a_volume() {
    let (os, volume) = (machine(), files(0o755, 0o644));
    let own = os.files();
    own.mount("/rw", &volume, "/d", false).and(own.mount("/ro", &volume, "/d", true)).unwrap();
    own.mount("/opt/one", &volume, "/d/f", true).unwrap();
    assert_eq!(own.list("/opt").unwrap(), [("one".to_owned(), volume.metadata("/d/f").unwrap())]);
    own.with(Vfs::set_read_only);
    assert_eq!(
        [own.write("/ro/f", ""), own.write("/tmp/f", ""), own.mkdir_all("/rw/a")],
        [Err(ReadOnly), Err(ReadOnly), Ok(())]
    );
    let tests = "for f in /rw/f /ro/f /ro/none /etc; do [ -r $f ]; echo -n $?; [ -w $f ]; echo -n \"$? \"; done";
    assert_eq!(run(&os, tests), "00 01 11 01 ");
    assert_eq!((own.rename("/rw/a", "/rw/b"), volume.is_dir("/d/b")), (Ok(()), true));
}

#[test]
fn a_copy_gets_its_own_volumes() {
    let (own, volume, other) = (files(0o755, 0o644), files(0o755, 0o644), files(0o755, 0o644));
    own.mount("/a", &volume, "/d", false).and(own.mount("/b", &other, "/d", false)).unwrap();
    let mut copies = Vec::new();
    own.remount(&mut copies);
    own.rename("/a/f", "/b/moved").unwrap();
    assert_eq!([&volume, &volume.copy_among(&copies).unwrap()].map(|files| files.exists("/d/f")), [true, false]);
    assert!(other.copy_among(&copies).unwrap().exists("/d/moved"));
}

#[test]
fn a_guard_sees_the_path_of_the_mount_and_not_that_in_the_volume() {
    let own = files(0o755, 0o644);
    own.mount("/mnt", &files(0o755, 0o644), "/d", false).unwrap();
    let guard = || Guard::new(|_, path| if path == "/d/f" { Err(Denied) } else { Ok(()) });
    let one = guard();
    assert!(one == one.clone() && one != guard());
    let guarded = own.as_user(User { guard: Some(one), ..User::default() });
    assert_eq!([guarded.write("/d/f", ""), guarded.write("/mnt/f", "")], [Err(Denied), Ok(())]);
}

#[test]
fn the_tools_of_busybox_complain_in_its_words() {
    let os = machine();
    os.set_busybox();
    let usage = |tool| format!("BusyBox v1.37.0 multi-call binary.\n\nUsage: {tool} [OPTION]... [ARGUMENT]...\n");

    // Recorded from BusyBox 1.35, apart from its version and the text of its help.
    for (line, expected) in [
        ("sleep 1000 -o yaml", "sleep: invalid number '-o'\n".to_owned()),
        ("chmod 999 /", "chmod: invalid mode '999'\n".to_owned()),
        ("chown nobody-here /", "chown: unknown user nobody-here\n".to_owned()),
        ("mv none b", "mv: can't rename 'none': No such file or directory\n".to_owned()),
        ("rm /tmp", "rm: '/tmp' is a directory\n".to_owned()),
        ("head -n x", "head: invalid number 'x'\n".to_owned()),
        ("tail none", "tail: can't open 'none': No such file or directory\ntail: no files\n".to_owned()),
        ("cd /tmp; touch a b; ln a b", "ln: b: File exists\n".to_owned()),
        ("sed p none; echo $?", "sed: none: No such file or directory\n1\n".to_owned()),
        ("timeout x true; echo $?", "timeout: invalid number 'x'\n1\n".to_owned()),
        ("grep a none; echo $?", "grep: none: No such file or directory\n2\n".to_owned()),
        ("cp a", usage("cp")),
        ("grep", usage("grep")),
        ("mkdir -Y", format!("mkdir: invalid option -- 'Y'\n{}", usage("mkdir"))),
    ] {
        assert_eq!(run(&os, line), expected, "{line}");
    }
}
