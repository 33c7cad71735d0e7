//! Work takes cluster time, and memory has a limit, whatever you type.

use calendar::micros::SECOND;
use protocol::{Input, Nodes, TerminalId};
use world::{World, WorldSetup};

pub fn cluster() -> World {
    World::at_work(1, Nodes::default(), &machine::maker(), world::Kubernetes::kubeadm()).expect("a cluster")
}

fn etcd() -> World {
    World::new(1, &WorldSetup::of_members(1), &machine::maker())
}

/// What a script did.
pub struct Outcome {
    /// Standard output, followed by standard error.
    pub text: String,
    pub notices: String,
    /// The cluster time that it took.
    micros: u64,
    /// The number of instants in which something happened.
    instants: u64,
}

#[track_caller]
pub fn run(world: &mut World, script: &str) -> Outcome {
    let (start, job, mut instants) = (world.now(), world.begin(script), 0);
    world.run_until(start);
    world.run_while(start + 120 * SECOND, &mut || {
        instants += 1;
        job.code().is_none()
    });
    assert!(job.code().is_some(), "{script} does not end");
    let text = String::from_utf8_lossy(&[job.stdout(), job.stderr()].concat()).into_owned();
    let notices = world.take_console(usize::MAX).into_iter().map(|chunk| chunk.text).collect();
    Outcome { text, notices, micros: world.now() - start, instants }
}

/// Uses up the work that is free, at little cost for the test.
const TIRE: &str = "head -c 1M /dev/zero > /tmp/tire; for i in {1..200}; do cp /tmp/tire /tmp/tired; done";

/// The arguments without which a tool does not read its input.
fn arguments(tool: &str) -> &'static str {
    match tool {
        "awk" | "gawk" | "mawk" => "'{ n++ }'",
        "grep" | "egrep" | "fgrep" => "x",
        "sed" => "s/x/z/",
        "tr" => "y z",
        "cut" => "-c1",
        "cmp" | "comm" | "diff" | "join" => "- /dev/null",
        "tar" => "t",
        "jq" | "yq" => ".",
        "kubectl" => "apply -f -",
        "etcdctl" => "put key",
        "openssl" => "base64",
        "curl" => "-d @- localhost",
        _ => "",
    }
}

/// Installs the tools that you would have to download, and returns the paths of all tools.
pub fn install_all_tools(world: &mut World) -> Vec<String> {
    let listings = machine::Code::LINKED.packages.iter().flat_map(|package| package.listings);
    let others = listings.filter(|listing| listing.directory.is_none()).flat_map(|listing| listing.names).copied();
    for tool in others {
        let image: String = shell::Os::executable_image(tool).iter().map(|byte| format!("\\x{byte:02x}")).collect();
        run(world, &format!("printf '{image}' > /usr/bin/{tool}; chmod +x /usr/bin/{tool}"));
    }
    let installed = run(world, "find /usr/bin /usr/sbin /usr/local/bin -type f").text;
    assert!(installed.lines().count() > 150, "{installed}");
    installed.lines().map(str::to_owned).collect()
}

#[test]
fn timeout_ends_every_tool_on_endless_input() {
    let mut world = cluster();
    let tools = install_all_tools(&mut world);
    run(&mut world, TIRE);
    for tool in tools.iter().map(|path| container_api::base_name(path)) {
        let script = format!("yes | timeout 1 '{tool}' {} &> /dev/null", arguments(tool));
        let micros = run(&mut world, &script).micros;
        assert!(micros < SECOND + SECOND / 10, "{script} takes {micros} microseconds");
    }
}

#[test]
fn each_kind_of_work_takes_time_once_the_allowance_is_used_up() {
    let mut world = etcd();
    run(&mut world, "yes | head -n 20000 > lines; printf %60000s > wide; mkdir tree; touch tree/{1..3000}");
    for work in [
        "uniq -c lines",
        "sort lines",
        "sed -i s/x/z/ lines",
        "grep x wide wide wide",
        "find tree -name x",
        "awk 'BEGIN { while (i < 20000) i++ }'",
        "jq -n 'range(20000) | empty'",
        "bash -c 'x=$(< wide); : ${x//*x/}${x#*x}${x%x*}'",
    ] {
        let script = format!("timeout 0.005 {work} > /dev/null; echo $?");
        assert_ne!(run(&mut world, &format!("sleep 20; {script}")).text, "124\n", "{work} on an idle machine");
        assert_eq!(run(&mut world, &format!("{TIRE}; {script}")).text, "124\n", "{work}");
    }
}

#[test]
fn a_loop_of_requests_pays_for_the_responses() {
    let script = format!("{TIRE}; timeout 1 sh -c 'while kubectl get pods -A -o yaml > /dev/null; do echo; done'");
    let rounds = run(&mut cluster(), &script).text.lines().count();
    assert!((5..30).contains(&rounds), "{rounds}");
}

#[test]
fn ctrl_c_does_not_wait_for_the_work_of_the_shell() {
    let (mut world, terminal) = (etcd(), TerminalId(0));
    let submit = |text: &str| Input::Submit { terminal, text: text.into() };
    // Each expansion of the variable counts, although only the empty alternative is used.
    let heavy = format!("x=$(printf %1000000s); : {}; echo late", "${x:+}".repeat(1_000));
    for input in [submit(&heavy), Input::Interrupt { terminal }, submit("echo next")] {
        world.apply(&input);
        world.run_until(world.now() + SECOND);
    }
    let chunks = world.take_console(usize::MAX).into_iter().filter(|chunk| chunk.stream.is_output());
    assert_eq!(chunks.map(|chunk| chunk.text).collect::<String>().trim(), "next");
}

#[test]
fn a_process_beyond_a_limit_is_killed_and_changes_nothing() {
    let megabyte = r#"s = "x"; while (i++ < 20) s = s s"#;
    for (work, reason) in [
        ("sed -i p f".to_owned(), "sed because it needed more than 384 MiB"),
        ("sort -o f f".to_owned(), "sort because it needed more than 384 MiB"),
        (format!(r#"awk 'BEGIN {{ {megabyte}; while (1) a[i++] = s i }}'"#), "awk because it needed more"),
        (r#"jq -n '[range(2000) | "x" * 1e6]'"#.to_owned(), "jq because it needed more"),
        (format!("bash -c 'x=$(printf %1000000s); rm f{}'", "${x:+}".repeat(3_000)), "bash because it computed for 20"),
    ] {
        let outcome = run(&mut etcd(), &format!("yes '' | head -c 5000000 > f; {work}; echo $?; stat -c %s f"));
        assert!(outcome.text.starts_with("137\n5000000\n"), "{reason}: {}", outcome.text);
        assert!(outcome.notices.contains(reason), "{reason}: {}", outcome.notices);
    }
}

#[test]
fn a_limit_that_changes_a_result_gives_a_notice() {
    for (script, notice) in [
        ("f() { f; }; f".to_owned(), "nests at most"),
        (format!("eval '{}:{}'", "{ ".repeat(50), "; }".repeat(50)), "nests at most"),
        ("for i in {1..300}; do sleep 1 & done".to_owned(), "256 processes"),
        (format!("echo{}", " | cat".repeat(100)), "100 commands in a pipeline"),
        ("x=x; for i in {1..25}; do x=$x$x; done".to_owned(), "16 MiB in a variable"),
        ("echo {1..200000}".to_owned(), "100,000 words"),
        ("mkdir d; cd d; mkdir {1..300}; : */../*".to_owned(), "50,000 files"),
        ("x=$(head -c 17M /dev/zero)".to_owned(), "16 MiB of output"),
        ("head -c 65M /dev/zero | tac > /dev/null".to_owned(), "64 MiB at once"),
        ("head -c 5M /dev/zero | read line".to_owned(), "in pieces"),
        ("printf %2000000s".to_owned(), "1,048,576 characters"),
        ("echo | sed ':a;ba'".to_owned(), "200,000 steps"),
        ("echo | awk '{ $200000 = 1 }'".to_owned(), "100,000 fields"),
        ("jq -n '.[2000000] = 1'".to_owned(), "1,000,000 items"),
    ] {
        let outcome = run(&mut etcd(), &script);
        assert!(outcome.notices.contains(notice), "{script:.60}: {} {:.200}", outcome.notices, outcome.text);
    }

    let world = &mut cluster();
    assert_eq!(run(world, "fallocate -l 1G big; mkswap big; ls -l big").notices, "");
    assert!(run(world, "cat big").notices.contains("file of zeros"));
}

#[test]
fn a_log_is_limited_by_bytes_and_says_when_you_miss_lines() {
    let world = &mut cluster();
    let start =
        |name, count| format!("kubectl run {name} --image=busybox -- sh -c 'echo FIRST; seq {count}; sleep 99'");
    run(world, &format!("{}; {}; sleep 10", start("short", 3_000), start("long", 100_000)));

    for (script, expected, has_notice) in [
        ("kubectl logs short | sed -n '1p;$p'", "FIRST\n3000\n", false),
        ("kubectl logs long --tail=1", "100000\n", false),
        ("kubectl logs long | grep -c -e FIRST -e 100000", "1\n", true),
    ] {
        let outcome = run(world, script);
        assert_eq!((outcome.text.as_str(), outcome.notices.contains("256 KiB")), (expected, has_notice), "{script}");
    }
}

#[test]
fn kubectl_diff_shows_one_change_in_a_large_object() {
    let script = "seq -f 'key%g=a' 4000 > env; map() { kubectl create configmap large --from-env-file=env \"$@\"; }; \
        map > /dev/null; sed -i s/key2000=a/key2000=b/ env; \
        map --dry-run=client -o yaml | kubectl diff -f - | grep '^[-+] '";
    assert_eq!(run(&mut cluster(), script).text, "-  key2000: a\n+  key2000: b\n");
}

#[test]
fn patterns_and_arrays_take_linear_work() {
    for (script, expected) in [
        ("x=$(seq 50000); a=${x//*x/} b=${x##*x} c=${x%1*x*}; echo ${#a} ${#b} ${#c}", "288893 288893 288893\n"),
        ("declare -A m; for i in {1..10000}; do a+=($i) m[k$i]=${#a[@]}; done; echo ${m[k10000]}", "10000\n"),
    ] {
        let outcome = run(&mut etcd(), script);
        assert_eq!(outcome.text, expected);
        assert!(outcome.micros < SECOND, "{script}: {}", outcome.micros);
    }
}

#[test]
fn folders_nest_up_to_the_longest_path() {
    let script = "p=$(printf /d%.0s {1..2047}); mkdir -p $p; cd $p; echo ${#PWD}; mkdir d";
    assert_eq!(run(&mut etcd(), script).text, "4094\nmkdir: cannot create directory 'd': File name too long\n");
}

#[test]
fn links_and_large_files_in_a_chart_end_with_an_error() {
    let mut world = cluster();
    let looped = run(&mut world, "helm create c > /dev/null; ln -s . c/a; ln -s . c/b; helm template c").text;
    assert!(looped.ends_with(": too many levels of symbolic links\n"), "{looped}");
    let large = run(&mut world, "rm c/a c/b; head -c 5242881 /dev/zero > c/old.tgz; helm package c").text;
    assert_eq!(large, "Error: chart file \"old.tgz\" is larger than the maximum file size 5242880\n");
}

#[test]
fn kubectl_follows_no_link_to_a_folder() {
    let script = "mkdir d; ln -s . d/a; kubectl create cm c --dry-run=client -o yaml > d/c.yaml; kubectl apply -Rf d";
    assert_eq!(run(&mut cluster(), script).text, "configmap/c created\n");
}

#[test]
fn a_parallel_stateful_set_creates_its_pods_in_batches() {
    let script = "kubectl create quota none --hard=pods=0 > /dev/null; sleep 1
echo '{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: s}, spec: {replicas: 20000, podManagementPolicy: Parallel,
  selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: nginx}]}}}}' |
  kubectl create -f - > /dev/null; sleep 30; kubectl get sts s -o jsonpath={.status.observedGeneration}";
    // The controller writes the status after a batch.
    assert_eq!(run(&mut cluster(), script).text, "1");
}

#[test]
fn a_controller_without_a_free_worker_sleeps() {
    let outcome = run(&mut cluster(), "for i in {1..30}; do kubectl create ns n$i; done; kubectl delete ns n{1..30}");
    assert_eq!(outcome.text.matches("deleted").count(), 30);
    assert!(outcome.instants < 10_000, "{}", outcome.instants);
}

#[test]
fn a_check_of_etcd_says_that_it_cuts_a_large_load_short() {
    for (check, writes) in [("perf", 900_000), ("datascale", 3_000_000)] {
        let notices = run(&mut etcd(), &format!("sleep 3; timeout 0.5 etcdctl check {check} --load=xl")).notices;
        assert!(notices.contains(&format!("the {writes} writes of this load, so the check ends after")), "{notices}");
    }
}

#[test]
fn jq_subtracts_long_arrays_without_comparing_all_pairs() {
    let script = "jq -nc '[range(50000)] - [range(1; 49999)], [3, [1], null, 3, {a: 1}, 2] - [{a: 1}, 2, [1]]'";
    assert_eq!(run(&mut etcd(), script).text, "[0,49999]\n[3,null,3]\n");
}

#[test]
fn openssl_says_that_it_cuts_random_bytes_short() {
    let outcome = run(&mut etcd(), "openssl rand -out random 16777217; stat -c %s random");
    assert_eq!(outcome.text, "16777216\n");
    assert!(outcome.notices.contains("stops after 16 MiB"), "{}", outcome.notices);
}

#[test]
fn tar_says_why_it_cannot_write_an_archive() {
    let text = run(&mut etcd(), "mkdir folder; touch file; tar cf folder file").text;
    assert!(text.starts_with("tar: folder: Cannot open: Is a directory"), "{text}");

    let full = "ssh worker1 'head -c 12M /dev/zero > a; for copy in b c; do cp a $copy; done; tar cf all.tar a b c'";
    let Outcome { text, notices, .. } = run(&mut cluster(), full);
    assert!(notices.contains("64 MiB on another node"), "{notices}");
    assert!(text.starts_with("tar: all.tar: Cannot write: No space left on device"), "{text}");
}

#[test]
fn a_load_generator_is_slowed_down_but_its_server_stays_busy() {
    let world = &mut cluster();
    let script = "kubectl run web --image=nginx --port=80 --expose; kubectl wait --for=condition=Ready pod/web
        kubectl run load --image=busybox -- sh -c 'while true; do wget -qO /dev/null web; done'
        until kubectl logs web | grep -q GET; do sleep 0.2; done; sleep 1";
    run(world, script);

    // The requests that the server logs in a second, and the microseconds of CPU time that it uses.
    let measure = "node=$(kubectl get pod web -o jsonpath={.spec.nodeName})
        used() { kubectl get --raw /api/v1/nodes/$node/proxy/metrics/resource | awk '/^container_cpu.*\"web\"/ { print int($2 * 1e6) }'; }
        before=$(used); sleep 1; after=$(used); kubectl logs web --since=2s | wc -l; echo $((after - before))";
    let numbers = |text: &str| text.lines().map(|line| line.parse().expect(text)).collect::<Vec<u64>>();
    let early = numbers(&run(world, measure).text);
    let notices = run(world, "sleep 6").notices;
    let late = numbers(&run(world, measure).text);

    assert!(notices.contains("slows a container down"), "{notices}");
    assert!(early[0] > 200 && late[0] <= 60, "{early:?} {late:?}");
    assert!(late[1].abs_diff(early[1]) < early[1] / 4, "{early:?} {late:?}");
}

#[test]
fn a_folder_that_doubles_meets_the_limit_of_files() {
    let script = "mkdir d; touch d/{1..999}; for i in {1..24}; do cp -r d e || break; mv e d/z$i; done; echo $i";
    let outcome = run(&mut etcd(), script);

    assert!(outcome.text.starts_with("7\n") && outcome.text.ends_with("No space left on device\n"), "{}", outcome.text);
    assert!(outcome.notices.contains("at most 120,000 files"), "{}", outcome.notices);
}

#[test]
fn a_snapshot_on_a_full_disk_fails_and_leaves_no_file() {
    let script = "sleep 3; printf %1000000s | etcdctl put key; head -c 1M /dev/zero > part; i=0
        while cp part part$((i++)); do :; done 2> /dev/null; etcdctl snapshot save s.db; ls s.db*";
    let outcome = run(&mut etcd(), script);

    assert!(outcome.text.contains("write s.db.part: no space left on device"), "{}", outcome.text);
    assert!(outcome.text.contains("No such file"), "{}", outcome.text);
}
