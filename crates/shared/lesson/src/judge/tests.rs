//! The replies to one line. The tests of `page` and the attacks play whole steps on the simulator.

use super::{Entry, Judgment, Reply, call, is_wanted_source};
use crate::Move;
use crate::spotlight::script;
use crate::step::Task;
use protocol::TerminalId;
use protocol::record::{Effect, LineRecord, LineVersion, RunRecord};

fn task(wording: &str, solution: &str, expected: &str) -> Task {
    Task {
        solution: vec![Move::Commands(solution.to_owned())],
        is_asked: true,
        wording: wording.to_owned(),
        check: expected.is_empty().then(|| "false".to_owned()),
        expected: expected.lines().map(str::to_owned).collect(),
        ..Task::default()
    }
}

fn record(line: &str, exit_code: i32, effects: Vec<Effect>) -> LineRecord {
    let run = |command: script::Command| RunRecord {
        namespace: command.option(&["-n"]).unwrap_or("default").to_owned(),
        endpoints: vec!["127.0.0.1:2379".to_owned()],
        host: "controlplane".to_owned(),
        exit_code: Some(exit_code),
        words: command.words,
        ..RunRecord::default()
    };
    let runs = script::commands(line).into_iter().map(run).collect();
    let version = LineVersion { line: 1, progress: 1 };
    let exit_code = Some(exit_code);
    LineRecord {
        version,
        terminal: TerminalId(0),
        submission: 1,
        started_at: 0,
        exit_code,
        runs,
        is_cut: false,
        effects,
    }
}

fn judge(task: &Task, line: &str, exit_code: i32, output: &str) -> Judgment {
    let lines = [record(line, exit_code, Vec::new())];
    Judgment::of(task, &[Entry { lines: &lines, output: Some(output) }], task.mismatch(output).is_none(), None)
}

#[test]
fn a_help_text_is_not_another_format() {
    let examine = task("Examine `a.db`.", "etcdutl snapshot status a.db -w table", "TOTAL KEYS");
    let accepts = |output| judge(&examine, "etcdctl snapshot status a.db", 0, output).has_other_format;

    assert!(accepts("1f2e, 5, 3, 20 kB"));
    assert!(!accepts("USAGE:\n\tetcdctl snapshot <subcommand> [flags]"));
}

/// Each line of each solution fails, as it is and with an unknown option: at once, and after the whole solution.
#[test]
fn after_a_line_that_fails_no_step_has_a_sentence_or_waits() {
    let content = crate::folder::read("../../../content".as_ref()).unwrap();
    let steps = content.notes.iter().flat_map(|(_, note)| note.steps());
    let tasks: Vec<Task> = steps.filter(|step| step.task.is_asked).map(|step| step.task.drawn(0)).collect();
    assert!(tasks.len() > 300);

    for task in &tasks {
        let script = task.scripts().collect::<Vec<_>>().join("\n");
        let solved = [record(&script, 0, Vec::new())];

        for command in script::commands(&script) {
            let line = command.words.join(" ");
            for failed in [record(&line, 2, Vec::new()), record(&format!("{line} --nothing"), 2, Vec::new())] {
                let failed = [failed];
                let entries = [&solved, &failed].map(|lines| Entry { lines, output: Some("") });

                for entries in [&entries[1..], &entries] {
                    let reply = Judgment::of(task, entries, !task.reads_output(), None).reply("Not yet.", false);
                    assert_eq!(reply, Reply::Open(String::new()), "{}: {line}", task.id);
                }
            }
        }
    }
}

#[test]
fn the_error_that_a_step_asks_for_is_judged_like_any_output() {
    let task = task("List the pods as `mia`.", "kubectl get pods --as=mia", "Forbidden");
    let reply = |output| judge(&task, "kubectl get pods --as=ben", 1, output).reply("", false);

    assert_eq!(reply("Error (Forbidden)").text(), "You made the request as the user `ben`, not `mia`.");
    assert_eq!(reply("Error: refused").text(), "");
}

#[test]
fn a_look_at_the_wrong_thing_gets_a_reply_that_keeps_the_answer_secret() {
    let task = task("Find the node of the pod `web`.", "kubectl get pod web -o wide", "worker");
    let reply = |line| judge(&task, line, 0, "web").reply("", false);
    let wanted = "but the task needs a command that lists objects of the kind `Pod`.";

    assert_eq!(reply("kubectl get po web"), Reply::Open("Your command lacks the option that adds columns.".into()));
    assert_eq!(
        reply("kubectl logs web"),
        Reply::Open(format!("`kubectl logs` prints the log of a container, {wanted}"))
    );
    assert_eq!(reply("ls"), Reply::Open(String::new()));
    assert_eq!(reply("kubectl logs --help"), Reply::Open(String::new()));
}

#[test]
fn the_check_decides_on_another_value() {
    let task = task("Request `100m` for `web`.", "kubectl set resources deploy web --requests=cpu=100m", "");
    let judgment = judge(&task, "kubectl set resources deploy web --requests=cpu=0.1", 0, "");

    assert!(!judgment.is_refused);
    assert_eq!(judgment.reply("Not ready yet.", false), Reply::Open("Not ready yet.".into()));
    assert_eq!(judgment.reply("Not ready yet.", true), Reply::Open("Not ready.".into()));
}

#[test]
fn an_answer_that_contradicts_the_task_is_refused_and_its_twin_is_not() {
    for (task, (wrong, exit_code), right) in [
        (task("Say Hello.", "echo Hello", "Hello"), ("Hello", 127), "printf Hello"),
        (task("List the ConfigMaps.", "kubectl get cm", "Hello"), ("kubectl get cm -n other", 0), "kubectl get cm -A"),
        (task("Search `a.txt`.", "grep H a.txt", "Hello"), ("grep H b.txt", 0), "cat ~/a.txt | grep -v b.txt"),
        (task("Search `a.txt`.", "grep Hello a.txt", "Hello"), ("grep a.txt Hello", 2), "grep -i hello a.txt"),
        (
            task("Add `mia` with the password `rye`.", "etcdctl user add mia:rye", ""),
            ("etcdctl user add mia:oat", 0),
            "etcdctl user add mia:oat; etcdctl user passwd mia",
        ),
        (
            task("Add `--bump-revision 9`.", "etcdutl snapshot restore a.db --bump-revision 9", ""),
            ("etcdutl snapshot restore a.db --bump-revision 8", 0),
            "etcdutl snapshot restore --bump-revision=9 ./a.db",
        ),
    ] {
        assert!(judge(&task, wrong, exit_code, "Hello").is_refused, "{wrong}");
        assert!(!judge(&task, right, 0, "Hello").is_refused, "{right}");
    }
}

#[test]
fn a_report_in_another_format_counts_as_its_output() {
    let task =
        task("Run `kubectl version`, and list the nodes.", "kubectl version\nkubectl get no", "Server Version: v1.36");
    assert!(
        judge(&task, "kubectl version -o yaml; kubectl get no", 0, "serverVersion:\n  gitVersion: v1.36")
            .has_other_format
    );
}

#[test]
fn a_letter_means_what_its_own_command_declares() {
    for (line, expected) in [
        ("kubectl logs -f -p -l job-name=files", "follow= previous= selector=job-name=files"),
        ("kubectl -n logs patch -f a.yaml -p b", "namespace=logs filename=a.yaml patch=b"),
        ("kubectl -o yaml create cm a --from-env-file b", "output=yaml from-env-file=b"),
        ("docker image build -t a .", "tag=a"),
        ("docker run -t busybox ls -l /", "tty="),
    ] {
        let call = call::of_script(line).remove(0);
        let options = Vec::from_iter(call.options.iter().map(|(name, value)| format!("{name}={value}")));
        assert_eq!((options.join(" ").as_str(), call.is_unclear), (expected, false), "{line}");
    }
}

#[test]
fn any_program_that_changes_the_file_of_the_task_is_a_try() {
    let task = task("Change `a.yaml`.", "sed -i s/1/2/ a.yaml", "");
    let reply = |effects| {
        let lines = [record("yq -i .a=3 a.yaml", 0, effects)];
        Judgment::of(&task, &[Entry { lines: &lines, output: Some("") }], true, None).reply("It is not 2.", true)
    };

    let edit = Effect::File { path: "/root/a.yaml".into(), program: "yq".into() };
    assert_eq!(reply(vec![edit]).text(), "It is not 2.");
    assert_eq!(reply(Vec::new()).text(), "");
}

#[test]
fn output_only_counts_from_the_kind_of_request_that_the_task_asks_for() {
    for (solution, other, same) in [
        ("kubectl logs web", "kubectl describe pod web", "crictl logs 3f"),
        ("kubectl get leases", "kubectl get nodes", "kubectl describe lease"),
        ("kubectl exec etcd -- etcdctl get a", "etcdctl get a", "kubectl exec -it etcd -- sh"),
        ("ssh worker1 hostname", "kubectl get nodes | grep w", "ssh worker1 cat /etc/hostname"),
        ("curl web", "curl --help", "wget -qO- web"),
    ] {
        let counts = |line| is_wanted_source(&task("", solution, "a"), &[record(line, 0, Vec::new())]);
        assert_eq!([other, same, "./mine.sh"].map(counts), [false, true, true], "{solution}");
    }
}

#[test]
fn any_look_can_show_a_fact_unless_the_task_names_the_command() {
    let lines = [record("kubectl describe pod web", 0, Vec::new())];
    let counts = |wording, expected| is_wanted_source(&task(wording, "kubectl logs web", expected), &lines);

    assert!(counts("Find out what `web` lacks.", "no config"));
    assert!(!counts("Read the log of `web`.", "no config"));
    assert!(!counts("Find out what `web` lacks.", "config"));
}

#[test]
fn an_author_can_name_the_output_of_another_command() {
    let mut task = task("List the endpoints.", "kubectl get endpointslices", "web-… <unset>");
    task.other_outputs.push(vec!["web <none>".to_owned()]);
    let passes = |output| judge(&task, "kubectl get endpoints", 0, output).has_other_format;
    assert_eq!(["web   <none>", "web   10.244.1.2:80"].map(passes), [true, false]);
}

#[test]
fn a_look_or_a_part_of_the_work_leaves_a_step_open() {
    for (solution, expected, line) in [
        ("kubectl get pods", "", "kubectl get nodes"),
        ("kubectl delete pod web", "", "kubectl exec web -- ls"),
        ("etcdctl role add reader\netcdctl user add mia:rye", "", "etcdctl role add r"),
        ("kubectl get nodes\nkubectl get pods", "web", "kubectl get nodes"),
        ("etcdctl endpoint health --cluster", "is healthy", "etcdctl member list"),
        ("etcdctl defrag --cluster", "", "etcdctl --endpoints=127.0.0.1:22379 defrag"),
        ("systemctl start etcd", "", "systemctl enable etcd"),
    ] {
        let reply = judge(&task("", solution, expected), line, 0, "").reply("Not yet.", true);
        assert!(matches!(reply, Reply::Open(_)), "{line}: {reply:?}");
    }
}

#[test]
fn a_step_that_shows_its_command_accepts_what_a_drill_accepts() {
    let status = "etcdutl snapshot status a.db -w table";
    let health = "etcdctl --endpoints=127.0.0.1:2379 endpoint health";
    let by_name = "etcdctl --endpoints=localhost:2379 endpoint health";

    for (wording, solution, expected, line, output, is_right) in [
        ("", "etcdctl member list", "started, etcd-0", "etcdctl member list -w table", "| started | etcd-0 |", true),
        ("", status, "TOTAL KEYS", "etcdutl snapshot status a.db", "3f, 4, 9, 20 kB", true),
        ("Print a table.", status, "TOTAL KEYS", "etcdutl snapshot status a.db", "3f, 4, 9, 20 kB", false),
        ("", health, "127.0.0.1:2379 is healthy", by_name, "localhost:2379 is healthy", true),
    ] {
        let task = Task { is_asked: false, ..task(wording, solution, expected) };
        assert_eq!(judge(&task, line, 0, output).has_other_format, is_right, "{wording} {line}");
    }
}

#[test]
fn a_try_is_compared_with_the_right_answer_that_has_its_tool() {
    let mut task = task("Read `a`.", "kubectl exec etcd -- etcdctl get a", "one");
    task.also_right.push("etcdctl get a".into());
    assert_eq!(judge(&task, "etcdctl get b", 0, "").reply("", false).text(), "You used the key `b`, not `a`.");
}

#[test]
fn a_redirection_is_neither_an_argument_nor_a_command() {
    let calls = call::of_script("etcd 2> etcd.log &\nls a 2>&1 | head -n 2 > b");
    let words = Vec::from_iter(calls.iter().map(|call| format!("{} {}", call.program, call.operands.join(" "))));
    assert_eq!(words, ["etcd ", "ls a", "head 2"]);
}

#[test]
fn a_write_to_the_wrong_server_is_pointed_out_until_it_is_corrected() {
    let solution = "etcdctl --endpoints=$ALL put a 1\netcdctl --endpoints=$ALL put b 2";
    let task = task("With `--endpoints=$ALL`, store `1` under `a`, and `2` under `b`.", solution, "");
    let write = |line| [record(line, 0, vec![Effect::Key { key: "a".into(), is_deleted: false }])];
    let lines = ["etcdctl put a 1", "etcdctl --endpoints=etcd-a:2379 put a 1"].map(write);
    let entries = lines.each_ref().map(|lines| Entry { lines, output: Some("OK") });
    let reply = |count: usize| Judgment::of(&task, &entries[..count], true, None).reply("There is no b yet.", false);

    let elsewhere = "Without `--endpoints`, your request went to `127.0.0.1:2379`, not `$ALL`.";
    assert_eq!(reply(1), Reply::Open(elsewhere.into()));
    assert_eq!(reply(2), Reply::Open("There is no b yet.".into()));
}
