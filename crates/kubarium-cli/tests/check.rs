//! `kubarium check`, and with it the choice of terminals that the Run buttons share.

#![forbid(unsafe_code)]

use std::path::{Path, PathBuf};
use std::process::Command;

fn folder(name: &str, files: &[(&str, &str)]) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("check").join(name);
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(folder.join("assets")).unwrap();
    files.iter().for_each(|(name, text)| std::fs::write(folder.join(name), text).unwrap());
    folder
}

/// Expects an exit code, and these parts in the output.
fn check(folder: &Path, words: &str, code: i32, parts: &[&str]) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_kubarium"));
    let output = command.arg("check").args(words.split(' ')).current_dir(folder).output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert!(output.status.code() == Some(code) && parts.iter().all(|part| text.contains(part)), "{text}");
}

#[test]
fn a_tutorial_with_a_watch_and_open_programs_runs_to_its_end() {
    check(Path::new(env!("CARGO_MANIFEST_DIR")), "testdata/tutorial.md", 0, &["blocks 9, outputs compared 8\n"]);
}

#[test]
fn a_cluster_without_add_ons_names_the_cures() {
    let claim = "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: a}, \
                 spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}";
    let page = format!("```sh\nkubectl create service loadbalancer a --tcp=80\nkubectl create -f - <<< '{claim}'\n```");
    check(&folder("cures", &[("a.md", &page)]), "--kubernetes a.md", 0, &["`minikube tunnel`", "`minikube start`"]);
}

#[test]
fn each_failure_has_its_line_and_nothing_runs_on_this_machine() {
    let blocks = ["$ echo a\nb", "false\ntouch here", "sleep 100", "vi a", "echo 'open", "cat <your-file>", "fi"];
    let folder = folder("failures", &[("a.md", &blocks.map(|text| format!("```sh\n{text}\n```\n")).concat())]);
    let parts = [
        "a.md:3: the output differs (- the page, + the cluster)\n    - b\n    + a\n",
        "a.md:6: `false` ends with exit code 1",
        "a.md:10: the command has not ended after 20 seconds",
        "a.md:13: the command waits for input",
        "a.md:16: The command is incomplete",
        "a.md:19: Type this command yourself",
        "a.md:22: `fi` ends with exit code 2",
        "b.md:1: it cannot be read",
    ];
    check(&folder, "--bare-machine --timeout 20 a.md b.md", 1, &parts);
    assert!(!folder.join("here").exists());
    check(&folder, "--timeout 0 a.md", 2, &["1 to 86400"]);
}

#[test]
fn a_page_has_commands_with_any_line_ends_and_a_lab_with_a_space_after_its_dashes() {
    let page = "A\n\n```sh\nfalse\n```\n".replace('\n', "\r");
    let lab = "--- \ntitle: A\nsummary: B\n---\n## Step: C\n```sh\ntrue\n```\n";
    let folder = folder("line-ends", &[("a.md", &page), ("b.md", lab)]);

    check(&folder, "--bare-machine a.md b.md", 1, &["a.md:4: `false` ends with exit code 1", "ok      b.md: blocks 1"]);
}

#[test]
fn a_block_without_a_language_gets_a_note() {
    let page = "A\n\n    ls\n\n```\n$ kubectl get pods\n```\n```\nwords\n```\n<!-- kubarium: skip -->\n\n    ls\n";
    assert_eq!(tutorial::unmarked_blocks(page), [3, 6]);

    let parts = ["a.md:3: note: this block has no language", "EMPTY   a.md: nothing has run, because no block is"];
    let folder = folder("unmarked", &[("a.md", page), ("b.md", "```sh\ntrue\n```\n")]);
    check(&folder, "--bare-machine a.md b.md", 0, &parts);
    check(&folder, "a.md a.md", 1, &["FAILED  no page has run a command"]);
    check(&folder, "--strict a.md", 1, &["a.md:3: this block has no language", "FAILED  a.md: nothing has run"]);
}

#[test]
fn etcdctl_in_a_block_without_a_language_is_neither_output_nor_passed_over() {
    let page = "```sh\ntrue\n```\n```\nETCDCTL_API=3 etcdctl get a\n```\nA\n```\netcdctl version: 3.5.0\n```\n";
    let folder = folder("etcdctl", &[("a.md", page)]);

    check(&folder, "--bare-machine a.md", 0, &["a.md:5: note: this block", "ok      a.md: blocks 1, not run 1\n"]);
    check(&folder, "--bare-machine --strict a.md", 1, &["FAILED  a.md: blocks 1, not run 1, failures 1\n"]);
}

#[test]
fn a_failure_has_its_tip_and_a_removed_command_fails() {
    let page = "```sh\nk get nodes\n```\n```sh\netcdctl get a\n```\n```sh\netcdctl snapshot restore a.db --data-dir new\n```\n";
    let parts = ["    tip: This etcd only accepts TLS", "    try: etcdctl --cacert", "in `etcdutl`", "failures 2\n"];
    check(&folder("tips", &[("a.md", page)]), "--kubernetes a.md", 1, &parts);
}

#[test]
fn outdated_commands_get_a_note_and_saving_a_file_is_not_running() {
    let page = "- `etcdctl set a b`\n\n```yaml\napiVersion: v1\nkind: Pod\n```\n```\n➜  ~ kubectl get pods\n```\n";
    let parts = [
        "a.md:1: note: `etcdctl set a b` is outdated\n    tip: `set` belongs to version 2",
        "    try: etcdctl put a b\n",
        "a.md:8: note: this block has no language",
        "EMPTY   a.md: blocks 1, not run 1\n",
    ];
    check(&folder("notes", &[("a.md", page)]), "--bare-machine a.md", 1, &parts);
}

/// The reader of notes names these forms itself, because only the tools' code has them.
#[test]
fn the_tools_object_to_what_is_marked_as_outdated_and_accept_its_present_form() {
    let mut page =
        String::from("```sh\nkubectl create deployment a --image=nginx\nkubectl rollout status deployment a\n```\n");
    for old in [
        "kubectl run b --image=nginx --dry-run",
        "kubectl scale deployment a --replicas=1 --record",
        "kubectl autoscale deployment a --max=2 --cpu-percent=50 --dry-run=client",
        "kubectl exec deployment/a ls",
        "kubectl drain worker1 --ignore-daemonsets --delete-local-data --dry-run=client",
        "etcdctl --version",
        "etcdctl version --ca-file=a --cert-file=a --key-file=a",
        "etcdctl version --peers=a:1",
    ] {
        let today = tutorial::notes::Outdated::of(old).and_then(|outdated| outdated.today).expect(old);
        let objects = "grep -Eq 'deprecated|unknown flag|not supported anymore'";
        page += &format!("```sh\n{old} 2>&1 | {objects}\n{today} > said 2>&1 && ! {objects} said\n```\n");
    }
    check(&folder("outdated", &[("a.md", &page)]), "--kubernetes a.md", 0, &["ok      a.md: blocks 9"]);
}

#[test]
fn update_rewrites_only_the_outputs_that_differ() {
    let page = |first: &str, second: &str| {
        format!("1. A\n   ```console\n   $ seq 2\n{first}   $ echo abc\n   a…\n   ```\n\n```sh\necho c\n```\n```\n{second}```\n")
            .replace('\n', "\r\n")
    };
    let folder = folder("update", &[("a.md", &page("   old\n", ""))]);
    check(&folder, "--bare-machine --update a.md", 0, &["updated 2"]);
    assert_eq!(std::fs::read_to_string(folder.join("a.md")).unwrap(), page("   1\n   2\n", "c\n"));
    check(&folder, "--bare-machine a.md", 0, &["outputs compared 3\n"]);
}

#[test]
fn the_lab_in_steps_of_the_reference_is_proved() {
    let (_, section) = include_str!("../../../content/README.md").split_once("## Labs in steps").unwrap();
    let lab = section.split("````").nth(1).unwrap().trim_start_matches("text\n").replace("pictures/", "");
    let files = [("a.md", lab.as_str()), ("b.md", &lab.replace("\" = 3", "\" = 1")), ("deployment.svg", "<svg/>")];
    let parts = [
        "ok      a.md: blocks 2, checks passed 1 of 1",
        "b.md:19: the check passes before",
        "b.md:19: the check fails",
    ];
    check(&folder("steps", &files), "a.md b.md", 1, &parts);
}

#[test]
fn a_killercoda_folder_gets_its_nodes_assets_and_scripts() {
    let index = r#"{"backend": {"imageid": "kubernetes-kubeadm-2nodes"}, "details": {
        "intro": {"background": "back.sh", "foreground": "fore.sh"},
        "steps": [{"text": "step.md", "verify": "verify.sh"}],
        "assets": {"host01": [{"file": "*.sh", "target": "~/my tools", "chmod": "+x"}], "host02": [{"file": "word", "target": "/tmp"}]}}}"#;
    let files = [
        ("index.json", index),
        ("back.sh", "kubectl create namespace shop"),
        ("fore.sh", "set -e\ncd 'my tools'"),
        ("step.md", "`false`{{exec}} `sleep 1d`{{exec}}\n```\n./make.sh\n```{{exec interrupt}}"),
        ("assets/make.sh", "#!/bin/bash\nk -n shop create configmap $(ssh node01 cat /tmp/word)"),
        ("assets/word", "menu"),
        ("verify.sh", "kubectl get node node01 && kubectl -n shop get configmap menu"),
    ];
    let folder = folder("killercoda", &files);
    check(&folder, ".", 0, &["blocks 3, checks passed 1 of 1\n"]);
    std::fs::write(folder.join("verify.sh"), "echo 172.30.2.2; perl6 -e 1").unwrap();
    check(&folder, ".", 1, &["172.18.0.11\n", "This check needs the program perl6"]);
    #[cfg(unix)]
    {
        std::os::unix::fs::symlink(concat!(env!("CARGO_MANIFEST_DIR"), "/Cargo.toml"), folder.join("assets/out.sh"))
            .unwrap();
        check(&folder, ".", 1, &["index.json:4: `assets/out.sh` cannot be read: it is a link that leads out"]);
    }
}

#[test]
fn a_page_in_another_encoding_is_checked_but_never_rewritten() {
    let page = "Café\n```sh\n$ echo a\nb\n```\n";
    let utf_16: Vec<u8> = format!("\u{feff}{page}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    let windows_1252: Vec<u8> = page.chars().map(|letter| letter as u8).collect();

    let folder = folder("encodings", &[]);
    for bytes in [utf_16, windows_1252] {
        std::fs::write(folder.join("a.md"), &bytes).unwrap();
        check(&folder, "a.md", 1, &["a.md:4: the output differs"]);
        check(&folder, "--update a.md", 2, &["save it as UTF-8"]);
        assert_eq!(std::fs::read(folder.join("a.md")).unwrap(), bytes);
    }
}
