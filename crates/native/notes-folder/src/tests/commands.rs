//! The files that commands publish. The program's test `published` compares drawn folders with the simulated shell.

use super::{read, scratch};

const FILES: [(&str, &str); 24] = [
    ("top.yaml", ""),
    ("diary.txt", ""),
    ("work/secret.yaml", ""),
    ("work/photo.png", ""),
    ("week/a.yaml", ""),
    ("week/b.json", ""),
    ("week/salary.csv", ""),
    ("week/k8s/c.yml", ""),
    ("week/site/index.html", ""),
    ("week/bin/deploy.sh", "cd \"$(dirname \"$0\")/..\"\nFILE=a.yaml\nsed s/a/b/ \"$FILE\" | kubectl apply -f -\n"),
    ("week/app/Dockerfile", "FROM a\nCOPY --chown=1 main.go \\\n credentials /\nCOPY --from=b go.mod /\nCOPY . .\n"),
    ("week/app/.dockerignore", "credentials"),
    ("week/app/credentials", ""),
    ("week/app/main.go", ""),
    ("week/app/go.mod", ""),
    ("week/chart/Chart.yaml", ""),
    ("week/chart/values.yaml", "users:\n- user: ada\n  password: example\n"),
    ("week/chart/templates/_helpers.tpl", ""),
    ("week/chart/ideas.txt", ""),
    ("week/prod/kustomization.yaml", "resources: [../base]\nconfigMapGenerator: [{name: old.yaml, files: [a=a.conf]}]"),
    ("week/prod/a.conf", ""),
    ("week/prod/old.yaml", ""),
    ("week/base/kustomization.yml", "resources: [d.yaml, ../prod]"),
    ("week/base/d.yaml", ""),
];

/// The files that a note in the folder `week` publishes with these commands, and its warnings.
fn outcome(commands: &str) -> (String, Vec<String>) {
    let note = format!("```sh\n{commands}\n```\n![a](https://a.example/photo.png) ![b](//a.example/photo.png)");
    let edition = read(&scratch(&[&FILES[..], &[("week/note.md", &note)]].concat())).unwrap();
    let paths = edition.paths().into_iter().filter(|path| !path.ends_with(".md"));
    let paths: Vec<&str> = paths.map(|path| path.trim_start_matches("cka/").trim_start_matches("week/")).collect();
    (paths.join(" "), edition.warnings())
}

#[test]
fn a_command_publishes_what_its_program_reads() {
    for (commands, expected) in [
        ("kubectl apply -f .", "a.yaml b.json"),
        ("sudo k apply -Rf k8s,a.yaml", "a.yaml k8s/c.yml"),
        ("kubectl apply -f *.yaml", "a.yaml"),
        (
            "kubectl apply -f '*'  --dry-run",
            "a.yaml b.json base/d.yaml base/kustomization.yml chart/Chart.yaml \
          chart/values.yaml k8s/c.yml prod/kustomization.yaml prod/old.yaml",
        ),
        ("kubectl apply -f top.yaml -f .\\k8s\\c.yml", "top.yaml k8s/c.yml"),
        ("cd k8s\nkubectl apply -f .\ncd ..\ncat b.json", "b.json k8s/c.yml"),
        ("(cd k8s && kubectl get po)\nkubectl apply -f a.yaml", "a.yaml"),
        ("kubectl create cm a --from-file=site --from-literal=b=$(cat b.json)", "b.json site/index.html"),
        ("for f in k8s/*.yml a.yaml; do envsubst < $f | kubectl apply -f -; done", "a.yaml k8s/c.yml"),
        ("./bin/deploy.sh", "a.yaml bin/deploy.sh"),
        (
            "helm upgrade -i prod -n base ./chart -f a.yaml",
            "a.yaml chart/Chart.yaml chart/templates/_helpers.tpl \
          chart/values.yaml",
        ),
        ("helm install chart repo/nginx", ""),
        ("kubectl apply -k prod", "base/d.yaml base/kustomization.yml prod/a.conf prod/kustomization.yaml"),
        ("kind create cluster --config a.yaml", "a.yaml"),
        ("curl -d @b.json -o a.yaml https://a.example/salary.csv", "b.json"),
        ("rm salary.csv; ls -l diary.txt; git add salary.csv; grep -r salary.csv .", ""),
        ("kubectl logs -f a.yaml; kubectl exec a -- cat salary.csv", ""),
        ("kubectl get po -o yaml > a.yaml\nkubectl apply -f a.yaml", ""),
    ] {
        assert_eq!(outcome(commands), (expected.to_owned(), Vec::new()), "{commands}");
    }
}

#[test]
fn a_warning_names_what_a_command_lacks() {
    const OTHER_PATH: &str = "its path does not lead there";
    const WHOLE: &str = "it does not name the files one by one";

    for (command, published, lacked, reason) in [
        ("kubectl apply -f secret.yaml", "", "work/secret.yaml", OTHER_PATH),
        ("kubectl apply -f /home/ada/secret.yaml", "", "work/secret.yaml", OTHER_PATH),
        ("kubectl apply -f work/*.yaml", "", "work/secret.yaml", OTHER_PATH),
        ("docker build -t a app", "app/Dockerfile app/main.go", "week/app", WHOLE),
        ("kubectl create cm a --from-file=.", "", "week", WHOLE),
        ("helm install a ./site", "", "week/site", "that folder is not a chart"),
        ("kubectl apply -k k8s", "", "week/k8s", "that folder has no kustomization"),
        ("cd k8s && ls | xargs -n1 kubectl apply -f", "", "week/k8s/c.yml", "its paths are only known when it runs"),
        ("csvlook -H salary.csv", "", "week/salary.csv", "Kubarium does not know what this program reads"),
    ] {
        let warning = format!(
            "In \"cka/week/note.md\", {command:?} does not get \"cka/{lacked}\", because {reason}. If it needs a file, a \
             link in a note would publish that."
        );
        assert_eq!(outcome(command), (published.to_owned(), vec![warning]));
    }
}

#[test]
fn a_link_publishes_what_a_command_lacks() {
    let note = "`kubectl apply -f secret.yaml` with [this file](work/secret.yaml)";
    let edition = read(&scratch(&[("a.md", note), ("work/secret.yaml", "")])).unwrap();
    assert_eq!((edition.paths(), edition.warnings()), (vec!["cka/a.md", "cka/work/secret.yaml"], Vec::new()));
}

#[test]
fn a_script_that_runs_itself_ends() {
    let script = "sh a.sh; sh a.sh; sh a.sh; A=$A$A$A$A; for B in $B $B $A; do cat $(cat $B$B); done";
    let edition = read(&scratch(&[("a.md", "```sh\nA=a B=b\nsh a.sh\n```"), ("a.sh", script)])).unwrap();
    assert_eq!(edition.paths(), ["cka/a.md", "cka/a.sh"]);
}
