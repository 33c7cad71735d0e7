use super::intake::{self, File, Place, Refusal};
use super::*;

fn read(text: &str) -> Page {
    Page::read("cka/week 1/a.md", text, &library())
}

fn library() -> Library {
    let paths = [
        "cka/10 End.md",
        "cka/2 Pods.md",
        "cka/README.md",
        "cka/img/Store one.png",
        "cka/pod.yaml",
        "cka/week 1/a.md",
        "other/b.md",
        "other/c.png",
    ];
    Library::new(paths.map(str::to_owned)).in_authors_order(&|_| None)
}

fn commands(text: &str) -> Vec<String> {
    read(text).commands.into_iter().map(|command| command.text).collect()
}

#[test]
fn commands_are_found_where_students_put_them() {
    for (text, expected) in [
        ("Use `kubectl get pods` and `cat /etc/hosts`.", &["kubectl get pods", "cat /etc/hosts"][..]),
        ("- etcdctl endpoint health\n- export ETCDCTL_API=3", &["etcdctl endpoint health", "export ETCDCTL_API=3"]),
        ("- ./etcdtl --version will give the version.", &["./etcdtl --version"]),
        ("- List them: Kubectl get pods -A (all namespaces)", &["kubectl get pods -A"]),
        ("Run kubectl describe pod <pod name> to see it.", &["kubectl describe pod <pod name>"]),
        ("使用 kubectl get pods。然后", &["kubectl get pods"]),
        ("| a | b |\n|-|-|\n| k get ns | `helm list` |", &["k get ns", "helm list"]),
        ("<table>\n  <tr>\n    <td><code>kubectl top node</code></td>\n  </tr>\n</table>", &["kubectl top node"]),
        ("<pre>\nkubectl logs <pod>\n</pre>", &["kubectl logs <pod>"]),
        ("- `kubectl get sa\n```\nList them: kubectl get cm\n```", &["kubectl get sa", "kubectl get cm"]),
        ("`get pods -o wide`, not `get` or `set image`", &["kubectl get pods -o wide"]),
        (
            "```sh\nceph-deploy mon create\nkubectl get ev to see why\n# service / pod\n```",
            &["ceph-deploy mon create", "kubectl get ev"],
        ),
        ("A\n\n    kubectl get svc  # all", &["kubectl get svc"]),
        ("```\nkubectl get po -> it's short\nNAME  READY\nls -l\n```", &["kubectl get po", "ls -l"]),
        ("```\netcdctl get a \\ \n  --prefix\n```", &["etcdctl get a \\\n  --prefix"]),
        ("etcdctl get a \\\n--prefix", &["etcdctl get a \\\n--prefix"]),
        ("```sh\ncat <<E | kubectl apply -f -\nkind: Pod\nE\n```", &["cat <<E | kubectl apply -f -\nkind: Pod\nE"]),
        ("```\nkubectl get 'a\nkubectl get 'b\n```", &["kubectl get 'a", "kubectl get 'b"]),
    ] {
        assert_eq!(commands(text), expected, "{text}");
    }
}

#[test]
fn a_compound_command_stays_whole() {
    for command in [
        "kubectl get pods -o name | while read p; do\n  kubectl describe $p\n  kubectl logs $p\ndone",
        "kubectl get pods -o name |\nwhile read p\ndo\n  kubectl logs $p # all\ndone > logs",
        "if [ \"$a\" = b ]; then\n  kubectl delete pod a\nelif true; then\n  ls\nelse\n\n  kubectl get pods\nfi",
        "if ! kubectl get ns a; then kubectl create ns a; fi",
        "until etcdctl get a\ndo\n  sleep 1\ndone",
        "for i in $(seq 3); do\n  for j in a b; do\n    etcdctl put $i $j\n  done\ndone",
        "case $1 in\n  up) kubectl apply -f a ;;\n  *) kubectl delete -f a ;;\nesac",
        "(\n  cd /tmp\n  kubectl apply -f a\n)",
        "(cd /tmp && kubectl apply -f a) &",
        "{\n  kubectl get pods\n  kubectl get svc\n} > all",
        "clean() {\n  kubectl delete pods --all\n}",
        "kubectl get ns a || {\n  kubectl create ns a\n}",
    ] {
        for language in ["", "sh"] {
            let text = format!("```{language}\nkubectl get nodes\n{command}\nkubectl get svc\n```");
            assert_eq!(commands(&text), ["kubectl get nodes", command, "kubectl get svc"]);
        }
    }

    assert_eq!(commands("```\n$ if true; then\n> ls\n> fi\na b\n```"), ["if true; then\nls\nfi"]);
    assert_eq!(commands("Use `if true; then ls; fi`."), ["if true; then ls; fi"]);
}

#[test]
fn words_that_only_look_like_a_compound_command_hide_none() {
    for before in
        ["if it fails:", "for each node", "(output omitted)", "{\n  \"a\": \"b; ls -l\"\n}", "while it runs ("]
    {
        assert_eq!(commands(&format!("```\n{before}\nkubectl get pods\ndone\n```")), ["kubectl get pods"], "{before}");
    }
}

#[test]
fn any_common_prompt_is_left_out() {
    let prompts = [
        "$ ",
        "$",
        "# ",
        "> ",
        "% ",
        "❯ ",
        "➜  ~ ",
        "controlplane ~ ➜  ",
        "controlplane $ ",
        "root@node:~# ",
        "[me@host dir]$ ",
        "PS C:\\Users\\me> ",
        "(base) me@mac ~ % ",
    ];
    for prompt in prompts {
        assert_eq!(commands(&format!("```\n{prompt}kubectl get pods\n```")), ["kubectl get pods"], "{prompt}");
    }
}

#[test]
fn sentences_names_and_output_are_not_commands() {
    for text in [
        "`kubectl`, `kind: Pod`, `service account`, `--all`, `etcd`",
        "kubectl is a client, and kubectl apply is declarative.",
        "- docker images are layered\n- find the node\n- export the variable\n- ip address",
        "## kubectl apply",
        "[kubectl get pods](https://example.com)",
        "```\netcdctl version: 3.6.0\nservice/web created\nkubelet   v1.1   v1.2\n# kubectl apply updates the object\n```",
        "```yaml\napiVersion: v1\ncommand:\n  - kubectl get pods\n```",
    ] {
        assert_eq!(commands(text), [""; 0], "{text}");
    }
}

#[test]
fn the_first_placeholder_is_selected() {
    for (command, expected) in [
        ("kubectl logs <pod name> -c <c>", Some("<pod name>")),
        ("kubectl run a --image=[image]", Some("[image]")),
        ("kubectl -n {ns} get po", Some("{ns}")),
        ("kubectl logs POD_NAME", Some("POD_NAME")),
        ("curl -X POST $POD_NAME <in >out", None),
        ("POD_NAME=a kubectl get po -o jsonpath={.items[0]} <<EOF", None),
    ] {
        assert_eq!(placeholder(command).map(|place| &command[place]), expected, "{command}");
    }
}

#[test]
fn an_outdated_command_gets_its_present_form() {
    for (old, today) in [
        ("./etcdctl set a 'b c'", Some("etcdctl put a 'b c'")),
        ("etcdctl set a b --ttl 5", None),
        ("etcdctl ls /shop --recursive", Some("etcdctl get /shop --prefix --keys-only")),
        (
            "sudo ETCDCTL_API=3 etcdctl --cacert a --key=b \\\n snapshot restore s.db --data-dir new",
            Some("sudo etcdutl snapshot restore s.db --data-dir new"),
        ),
        ("kubectl exec e -- etcdctl snapshot status s.db", Some("kubectl exec e -- etcdutl snapshot status s.db")),
        ("k run a --generator=run-pod/v1 --dry-run -o yaml | wc", Some("k run a --dry-run=client -o yaml | wc")),
        ("kubectl run a --replicas=2", None),
        ("kubectl exec -it web -c app bash", Some("kubectl exec -it web -c app -- bash")),
        ("kubectl drain a --delete-local-data", Some("kubectl drain a --delete-emptydir-data")),
        ("kubeadm alpha certs renew all", Some("kubeadm certs renew all")),
        ("export ETCDCTL_API=3", None),
    ] {
        assert_eq!(Outdated::of(old).map(|outdated| outdated.today), Some(today.map(str::to_owned)), "{old}");
    }
}

#[test]
fn a_current_command_is_not_marked() {
    for command in [
        "ETCDCTL_API=3 etcdctl snapshot save a.db",
        "etcdctl put set rm",
        "etcdctl --user set get ls",
        "etcdctl defrag",
        "etcdutl snapshot restore a.db",
        "helm version --short",
        "helm install a b --dry-run",
        "kubectl set image deploy/a a=b",
        "kubectl create rolebinding a --serviceaccount=b:c",
        "kubectl run a --image=b -- app --replicas=2 --record",
        "kubectl exec -n kube-system etcd -- sh",
        "kubectl cert-manager version --short",
        "cat <<E\netcdctl set a b\nE",
    ] {
        assert_eq!(Outdated::of(command), None, "{command}");
    }
}

#[test]
fn a_command_has_its_line_in_a_file_from_windows() {
    let page =
        read("\u{feff}---\r\ntags: [a]\r\n---\r\n# T\r\n\r\n`etcdctl rm a`\r\n```\r\nls \\\r\n -l\r\n\r\nls /\r\n```");
    assert_eq!(page.commands.iter().map(|command| command.line).collect::<Vec<_>>(), [6, 8, 11]);
    assert_eq!(page.summary().unwrap(), "This page has 3 commands, and 1 is outdated.");
}

#[test]
fn a_title_comes_from_the_first_heading_the_front_matter_or_the_name() {
    for (text, expected) in [
        ("\n## The **`etcd`** store\nWords", "The etcd store"),
        ("Pods\n====\n", "Pods"),
        ("---\ntitle: \"Pods\"\n---\nWords", "Pods"),
        ("Words\n# Later", "2 Pods"),
        ("", "2 Pods"),
    ] {
        assert_eq!(title("cka/2 Pods.md", text), expected, "{text}");
    }
    assert!(read("---\nWords between rules: kept\n\n---\n").html.contains("kept"));
}

#[test]
fn a_manifest_can_be_saved_and_applied_but_an_excerpt_cannot() {
    let scripts = |text: &str| -> Vec<String> {
        let script = |action| if let Action::Run(script) = action { Some(script) } else { None };
        read(text).actions.into_iter().filter_map(script).collect()
    };
    let pod = "```\n  apiVersion: v1\n  kind: Pod\n  metadata:\n    name: web\n```\n";
    let saving = "cd ~/'cka/week 1'\nif [ -f web.yaml ]; then cp -v web.yaml web.yaml.$RANDOM.bak; fi\n\
        cat > web.yaml <<'EOF'\napiVersion: v1\nkind: Pod\nmetadata:\n  name: web\nEOF";

    assert_eq!(scripts(pod), [saving.to_owned(), format!("{saving}\nkubectl apply -f web.yaml")]);
    assert!(scripts(&format!("{pod}```\nkubectl create -f mine.yml\n```"))[0].contains("cat > mine.yml"));
    assert_eq!(scripts("```yaml\nspec:\n  replicas: 2\n```"), [""; 0]);
}

#[test]
fn components_are_linked_once_in_a_paragraph_under_any_spelling() {
    let ids = |text: &str| {
        let html = read(text).html;
        html.split("data-component=\"")
            .skip(1)
            .map(|rest| rest.split('"').next().unwrap().to_owned())
            .collect::<Vec<_>>()
    };
    assert_eq!(
        ids(
            "The Master runs the kube scheduler, the Kube API server and `etcd`. The scheduler works.\n\n调度scheduler组件"
        ),
        ["controlplane", "kube-scheduler", "kube-apiserver", "etcd", "kube-scheduler"]
    );
    assert_eq!(ids("etcdctl, etcd.io, /var/etcd, etcd-0, the master branch, https://a.example/?etcd"), [""; 0]);
}

#[test]
fn each_linked_component_has_a_description() {
    let known = lesson::parse_components(include_str!("../../../../../content/components.md")).unwrap();
    for (id, _) in components::NAMES {
        assert!(known.components.contains_key(id), "{id}");
    }
}

#[test]
fn a_link_finds_its_file_however_their_accents_are_encoded() {
    let (composed, decomposed) = ("\u{dc}bersicht", "U\u{308}bersicht");

    for (file, link) in [(decomposed, composed), (composed, decomposed)] {
        let path = format!("cka/etcd/{file}.md");
        let library = Library::new([path.clone()]);
        assert_eq!(library.named("cka/start.md", link), Some(path.as_str()));
        assert_eq!(library.linked("cka/start.md", &format!("etcd/{link}.md")), Some(path.as_str()));
    }
}

#[test]
fn links_and_pictures_lead_to_the_files_of_the_folder() {
    for (text, part) in [
        ("[a](../2%20pods.md#What-is-it)", "<a href=\"your-notes#/cka/2%20Pods.md:whatisit\">a</a>"),
        ("[a](/pod.yaml) ", "<a href=\"your-notes#/cka/pod.yaml\">"),
        ("[[10 End#Last|the end]]", "<a href=\"your-notes#/cka/10%20End.md:last\">the end</a>"),
        ("[[b]] and [c](gone.md)", "<p>b and c</p>"),
        ("![a](..\\img\\Store%20one.png)", "<img data-picture=\"cka/img/Store one.png\" alt=\"a\">"),
        ("![[Store one.png|300]]", "<img data-picture=\"cka/img/Store one.png\""),
        ("![the store](c.png)", "Missing picture: the store"),
        ("See https://etcd.io/docs.", "href=\"https://etcd.io/docs\""),
    ] {
        let html = read(text).html;
        assert!(html.contains(part), "{text}: {html}");
    }

    let address = Address::Path { path: "a:b/ü #.md".into(), anchor: "é".into() };
    assert_eq!(Address::parse(&address.fragment()), Some(address));
    assert_eq!(Address::parse("console-input"), None);
}

#[test]
fn a_folder_is_read_in_the_order_of_its_numbers() {
    let library = library();
    assert_eq!(library.notes_in("cka"), ["cka/README.md", "cka/2 Pods.md", "cka/10 End.md", "cka/week 1/a.md"]);
    assert_eq!(library.neighbors("cka/week 1/a.md"), [Some("cka/10 End.md"), None]);
    assert_eq!(library.notes_in("ck"), [""; 0]);
}

#[test]
fn text_stays_text_and_nothing_is_fetched() {
    let html = read(
        "<script>a()</script>\n\nA <b onclick=\"a()\" data-action=\"0\">b</b> <a href=\"javascript:a()\">c</a> [d](javascript:a()) \
         <img src=\"https://a.example/a.png\" onerror=\"a()\"> ![e](https://a.example/\"b.png) `kubectl get <i id=x>`",
    )
    .html;
    for unwanted in ["<script", "<img", "<i ", "onclick", "onerror", "javascript:", "/\"b"] {
        assert!(!html.contains(unwanted), "{unwanted}: {html}");
    }
    assert_eq!(html.matches("data-action").count(), 1, "{html}");
}

fn files(paths: &str, size: u64) -> Vec<File> {
    paths.split(' ').map(|path| File { path: path.to_owned(), size }).collect()
}

#[test]
fn one_note_is_enough_unless_it_belongs_to_a_chart() {
    for (paths, sample, expected) in [
        ("a.md", "", true),
        ("c/a.md c/b.MD c/a.png c/b.png c/pod.yaml c/.obsidian/a.json", "", true),
        ("a.txt", "kubectl get pods", true),
        ("a.txt", "color=blue", false),
        ("app/README.md app/pod.yaml app/service.yaml", "", true),
        ("chart/README.md chart/NOTES.md chart/Chart.yaml", "", false),
    ] {
        assert_eq!(intake::has_notes(&files(paths, 1), sample, Place::Elsewhere), expected, "{paths}");
        assert!(intake::has_notes(&files(paths, 1), sample, Place::Notes), "{paths}");
    }
    assert!(!intake::has_notes(&files("pod.yaml", 1), "", Place::Notes));
}

#[test]
fn only_what_is_kept_counts_toward_the_limits() {
    let drop = [files("c/a.md c/a.png", 1 << 20), files("c/lesson.mp4 c/.git/a.md", 1 << 40)].concat();
    assert_eq!(intake::select(&drop), Ok(vec![0, 1]));
    assert_eq!(intake::select(&files("c/a.sh c/.env c/.obsidian/a.json", 1)), Ok(vec![0, 1]));
    assert_eq!(intake::select(&files(&["a.pdf"; 9].join(" "), 2 << 20)).map(|kept| kept.len()), Ok(8));
    assert_eq!(intake::select(&files("a.md", 3 << 20)), Err(Refusal::LongNote("a.md".into())));
    assert_eq!(intake::select(&files(&["a.png"; 9].join(" "), 30 << 20)), Err(Refusal::TooLarge));
    assert_eq!(intake::decode(b"\xff\xfea\0\xfc\0"), "aü");
}

#[test]
fn a_round_has_the_drills_for_the_present_forms_of_the_commands() {
    let content = lesson::folder::read(concat!(env!("CARGO_MANIFEST_DIR"), "/../../../content").as_ref()).unwrap();
    let ids = |text: &str| drills_for(&read(text), &content.drills);

    let of_set = ids("`./etcdctl set a b`");
    assert!(of_set.contains(&"keys/put") && of_set.iter().all(|id| id.starts_with("keys/put")), "{of_set:?}");
    assert!(ids("`k get pods -o wide`").contains(&"looking/get-o-wide"));
    assert!(!ids("`k get pods`").contains(&"looking/get-o-wide"));
    assert_eq!(ids("`ls -l`"), [""; 0]);
}

#[test]
fn a_drop_opens_its_note_or_its_folder_and_says_what_it_has_changed() {
    let others = [("c/.git/HEAD", 20), ("c/data.csv", 2_400_000)];
    let others = others.map(|(path, size)| intake::File { path: path.to_owned(), size });
    let receipt = |paths: &str, left_out: usize| {
        let mut receipt = intake::Receipt::new(others[..left_out].to_vec());
        paths.split(' ').for_each(|path| receipt.add(path, ""));
        receipt
    };

    assert_eq!(receipt("c/a.md c/a.png", 0).first_page(), Some("c/a.md"));
    assert_eq!(receipt("c/a.md c/d/b.md", 0).first_page(), Some("c"));
    assert_eq!(receipt("a.md b.md", 0).first_page(), None);
    assert_eq!(receipt("a.md", 0).words(&[]), None);
    assert_eq!(
        receipt("c/a.md c/a.png", 2).words(&["c".to_owned()]).unwrap(),
        "Added 1 note and 1 picture, in place of the earlier c. Left out c/data.csv (larger than 2 MiB) and 1 other file."
    );
}

#[test]
fn a_command_is_found_wherever_its_line_is_broken() {
    for command in [
        "ETCDCTL_API=3 etcdctl \\\n  snapshot restore a.db",
        "sudo \\\n  ETCDCTL_API=3 \\\n  etcdctl snapshot status a.db",
        "kubectl \\\n  rolling-update web --image=nginx",
    ] {
        for language in ["bash", ""] {
            let text = format!("```{language}\n{command}\n```");
            assert_eq!(commands(&text), [command]);
            assert!(read(&text).commands[0].outdated.is_some(), "{text}");
        }
    }
    assert_eq!(commands("kubectl \\\nget pods"), ["kubectl \\\nget pods"]);
}

#[test]
fn a_command_runs_where_its_files_are() {
    let paths = "c/1/a.md c/1/pod.yaml c/1/k8s/db.yaml c/1/run.sh c/2/pod.yaml c/2/web.yaml d/far.yaml";
    let library = Library::new(paths.split(' ').map(str::to_owned));

    for (lines, last) in [
        ("kubectl apply -f ./pod.yaml", "cd ~/c/1 && kubectl apply -f ./pod.yaml"),
        ("kubectl apply -f k8s/", "cd ~/c/1 && kubectl apply -f k8s/"),
        ("kubectl apply --filename=db.yaml", "cd ~/c/1/k8s && kubectl apply --filename=db.yaml"),
        ("kubectl apply -f 2/pod.yaml", "cd ~/c && kubectl apply -f 2/pod.yaml"),
        ("kubectl apply -f pod.yaml -f web.yaml", "cd ~/c/1 && kubectl apply -f pod.yaml -f ~/c/2/web.yaml"),
        ("kubectl apply -f /home/ada/course/2/pod.yaml", "kubectl apply -f ~/c/2/pod.yaml"),
        ("kubectl apply -f .\\pod.yaml", "cd ~/c/1 && kubectl apply -f ~/c/1/pod.yaml"),
        ("kubectl apply -f 2/.", "cd ~/c && kubectl apply -f 2/."),
        ("bash run.sh", "cd ~/c/1 && bash run.sh"),
        ("cd course/2", "cd ~/c/2"),
        ("cd ../2\nkubectl apply -f .", "cd ~/c/2 && kubectl apply -f ."),
        ("kubectl get po -o yaml > web.yaml\nvi web.yaml", "cd ~/c/1 && vi web.yaml"),
        ("cd /tmp\nkubectl apply -f far.yaml", "kubectl apply -f far.yaml"),
        ("kubectl logs -f deploy/k8s", "kubectl logs -f deploy/k8s"),
        ("cat /etc/pod.yaml", "cat /etc/pod.yaml"),
        ("kubectl apply -f https://a.example/pod.yaml", "kubectl apply -f https://a.example/pod.yaml"),
    ] {
        let page = Page::read("c/1/a.md", &format!("```sh\n{lines}\n```"), &library);
        assert_eq!(page.actions.last(), Some(&Action::Put(last.to_owned())));

        let needs = page.needs.get(&(page.actions.len() - 1));
        assert_eq!(needs.is_some_and(|names| names.contains("c")), last.contains("~/c"), "{lines}");
    }
}

#[test]
fn only_a_folder_with_more_than_notes_is_copied() {
    let paths = ["a.md", "a.yaml", "b/a.md", "b/a.png", "c/a.md", "c/a.png", "c/a.sh"].map(str::to_owned);
    assert_eq!(intake::copied(&paths), ["a.yaml", "c/a.md", "c/a.sh"].into());
}

#[test]
fn a_manifest_is_saved_under_the_name_that_its_page_uses() {
    let object = |kind: &str| format!("apiVersion: v1\nkind: {kind}\nmetadata:\n  name: web\n");
    let [job, service] = ["Job", "Service"].map(|kind| format!("```\n{}```\n", object(kind)));
    let apply = |files: &str| format!("```\nkubectl apply -f {files}\n```\n");

    for (text, expected) in [
        (apply("rs.yaml") + &job, &["rs.yaml"][..]),
        (format!("{job}Run `kubectl create -f k8s/a.yml`."), &["k8s/a.yml"]),
        (format!("{job}{service}{}", apply("service.yaml -f job.yaml")), &["job.yaml", "service.yaml"]),
        (format!("{job}{}", apply("a.yaml")).repeat(2), &["a.yaml", "a.yaml"]),
        (format!("```\n$ cat a.yaml\n{}$ kubectl apply -f a.yaml\n```", object("Job")), &["a.yaml"]),
        (format!("This is mine.yaml:\n{job}{}", apply("job.yaml")), &["mine.yaml"]),
        // The folder has that file.
        (apply("pod.yaml") + &job, &["web.yaml"]),
    ] {
        let html = read(&text).html;
        let names: Vec<&str> = html.split("Save as ").skip(1).filter_map(|rest| rest.split('<').next()).collect();
        assert_eq!(names, expected, "{text}");
    }
}

const POD: &str = "```yaml\napiVersion: v1\nkind: Pod\nmetadata:\n  name: web\n```";

/// A page for each form of a box with this content, and whether that form is folded.
fn boxes(content: &str) -> Vec<(String, bool)> {
    let below = |head: &str, margin: &str, foot: &str| {
        let lines: Vec<String> = content.lines().map(|line| format!("{margin}{line}")).collect();
        format!("Before.\n\n{head}\n{}\n{foot}\nAfter.", lines.join("\n"))
    };
    let tabs = "import Tabs from '@theme/Tabs';\n\n<Tabs\n  groupId=\"way\">\n  <TabItem value=\"a\" label=\"Title\">";

    vec![
        (below("!!! note \"Title\"", "    ", ""), false),
        (below("!!! title inline end\n", "\t", ""), false),
        (below("???+ success \"Title\"", "    ", ""), false),
        (below("??? success \"Title\"\n", "    ", ""), true),
        (below("=== \"Title\"\n", "    ", ""), false),
        (below("??? tip \"Title\"\n    === \"YAML\"", "        ", ""), true),
        (below("1. Step\n\n    ??? tip \"Title\"", "        ", ""), true),
        (below("> [!TITLE]", "> ", ""), false),
        (below("> [!question]- Title", "> ", ""), true),
        (below(":::tip[Title]", "", ":::"), false),
        (below(":::: details Title\n::: warning", "", ":::\n::::"), true),
        (below(tabs, "    ", "  </TabItem>\n</Tabs>"), false),
    ]
}

#[test]
fn the_content_of_a_box_is_markdown() {
    for (text, is_folded) in boxes(&format!("Read *this*.\n\n{POD}\n\n```sh\nkubectl get pods\n```")) {
        let page = read(&text);
        let html = &page.html;

        for mark in ["!!!", "???", "===", ":::", "[!", "```", "Tab", "import", "*"] {
            assert!(!html.contains(mark), "{mark} in {html}");
        }
        assert!(html.contains("Title</") && html.contains("<em>this</em>"), "{html}");
        assert_eq!(html.contains("<details"), is_folded, "{html}");
        assert!(html.trim_end().ends_with("<p>After.</p>"), "{html}");
        assert_eq!(html.matches("<blockquote").count(), html.matches("</blockquote>").count(), "{html}");
        assert_eq!(html.contains("</details>"), is_folded, "{html}");

        let saved = "\napiVersion: v1\nkind: Pod\nmetadata:\n  name: web\nEOF";
        assert!(page.actions.iter().any(|it| matches!(it, Action::Run(script) if script.contains(saved))), "{text}");

        let line = 1 + text.lines().position(|line| line.ends_with("kubectl get pods")).unwrap();
        assert_eq!(page.commands, [Command { text: "kubectl get pods".to_owned(), line, outdated: None }]);

        let (_, items) = crate::markdown::items(&crate::markdown::pieces(&text, 1));
        let roles = crate::blocks::roles(&items);
        assert_eq!(roles.iter().filter(|role| matches!(role, crate::blocks::Role::Run(_))).count(), 1, "{text}");
    }
}

#[test]
fn marks_in_code_and_in_sentences_begin_no_box() {
    for text in ["```\n!!! note\n> [!NOTE]\n```", "!!! Never do this in production", "??? what?", "=== RUN", "> [!] a"]
    {
        let html = read(text).html;
        assert!(!html.contains("<strong>") && !html.contains("<details>"), "{html}");
    }
    assert!(read("??? tip \"Use `a` <script>\"").html.contains("<summary>Use <code>a</code> &lt;script&gt;</summary>"));
    assert!(read("<TabItem label=\"A\">one</TabItem>\n\n    two").html.contains("<p>one</p>\n<pre>two"));
}

#[test]
fn the_marks_of_notion_and_hugo_and_long_dashes_are_understood() {
    assert!(!read("<aside>\nA tip.\n</aside>").html.contains("aside"));
    assert_eq!(title("index.md", "+++\ntitle = \"Pods\"\n+++\nText"), "Pods");
    assert_eq!(commands("Run kubectl get pods —all-namespaces."), ["kubectl get pods —all-namespaces"]);
    assert_eq!(commands("- kubectl get pods — lists them"), ["kubectl get pods"]);
}

#[test]
fn a_loose_file_updates_its_namesake_in_the_open_folder() {
    let stored = ["cka/1/README.md", "cka/1/pod.yaml", "cka/README.md", "other/b.md"].map(str::to_owned);
    let updated = |name: &str, open: &str| {
        intake::updated_by(&[File { path: name.to_owned(), size: 1 }], open, &stored).map(|paths| paths.concat())
    };

    assert_eq!(updated("README.md", "cka/1/README.md").as_deref(), Some("cka/1/README.md"));
    assert_eq!(updated("pod.yaml", "cka").as_deref(), Some("cka/1/pod.yaml"));
    for (name, open) in [("README.md", "cka"), ("b.md", "cka/README.md"), ("new/pod.yaml", "cka")] {
        assert_eq!(updated(name, open), None, "{name}");
    }
}
