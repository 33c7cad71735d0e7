//! Command lines with a server that only stores objects: the requests and the output.

/// Runs a script with kubectl.
fn run(script: &str) -> (String, String, Option<i32>, Vec<String>) {
    kube_client::testing::run(script, &[program::package!(crate::TOOLS), program::package!(crate::KUSTOMIZE)])
}

#[track_caller]
fn check(script: &str, stdout: &str, stderr: &str) {
    let (out, err, ..) = run(script);
    assert_eq!((out.as_str(), err.as_str()), (stdout, stderr), "{script}");
}

#[test]
fn objects_can_be_created_printed_and_deleted() {
    check("kubectl create deployment web --image=nginx", "deployment.apps/web created\n", "");
    check("kubectl run web --image=nginx; kubectl get po web -o name", "pod/web created\npod/web\n", "");
    check(
        "kubectl create cm a --from-literal=x=1; kubectl get cm a -o jsonpath='{.data.x}'",
        "configmap/a created\n1",
        "",
    );
    check("kubectl create ns dev; kubectl delete ns dev", "namespace/dev created\nnamespace \"dev\" deleted\n", "");
}

#[test]
fn client_side_dry_run_prints_the_object_without_a_request() {
    let yaml = "apiVersion: v1\ndata:\n  a: \"1\"\nkind: ConfigMap\nmetadata:\n  name: \"y\"\n";
    check("kubectl create cm y --from-literal=a=1 --dry-run=client -o yaml", yaml, "");
    let (_, _, code, asked) = run("kubectl run x --image=nginx --dry-run=client -o json");
    assert_eq!((code, asked), (Some(0), Vec::new()));
}

#[test]
fn missing_objects_types_and_contexts_are_reported() {
    check("kubectl get pod nope", "", "Error from server (NotFound): pods \"nope\" not found\n");
    check("kubectl get foo", "", "error: the server doesn't have a resource type \"foo\"\n");
    check("kubectl get pods", "", "No resources found in default namespace.\n");
    check(
        "kubectl get pod --context=nope",
        "",
        "Error in configuration: context was not found for specified context: nope\n",
    );
}

#[test]
fn apply_creates_an_object_and_then_leaves_it_unchanged() {
    let manifest = "printf 'apiVersion: v1\\nkind: ConfigMap\\nmetadata: {name: c}\\ndata: {a: b}\\n'";
    let script = format!("{manifest} | kubectl apply -f -; {manifest} | kubectl apply -f -");
    check(&script, "configmap/c created\nconfigmap/c unchanged\n", "");
}

#[test]
fn create_sends_the_field_manager_and_strict_validation() {
    let (.., asked) = run("kubectl create deployment web --image=nginx -n dev");
    let path = "POST /apis/apps/v1/namespaces/dev/deployments?fieldManager=kubectl-create&fieldValidation=Strict";
    assert_eq!(asked, [path]);
}

#[test]
fn config_commands_change_the_kubeconfig() {
    check(
        "kubectl config set-context dev --cluster=c --user=u --namespace=x; kubectl config use-context dev; kubectl config current-context",
        "Context \"dev\" created.\nSwitched to context \"dev\".\ndev\n",
        "",
    );
    check("kubectl config use-context nope", "", "error: no context exists with the name: \"nope\"\n");
}

#[test]
fn credential_plugin_needs_an_interactive_mode_and_an_executable() {
    let user =
        "kubectl config set-credentials p --exec-command=pass --exec-api-version=client.authentication.k8s.io/v1";
    let get = "kubectl get pods --user=p";
    let words = "error: interactiveMode must be specified for p to use exec authentication plugin\n";
    check(&format!("{user}; {get}"), "User \"p\" set.\n", words);
    let (_, stderr, ..) = run(&format!("{user} --exec-interactive-mode=Never; {get}"));
    let words = "Unable to connect to the server: getting credentials: exec: executable pass not found\n";
    assert!(stderr.starts_with(words), "{stderr}");
}

#[test]
fn a_container_without_a_configuration_uses_its_service_account() {
    let folder = "/var/run/secrets/kubernetes.io/serviceaccount";
    let account = format!(
        "mkdir -p {folder}; echo token > {folder}/token; printf shop > {folder}/namespace; echo ca > {folder}/ca.crt; \
         export KUBERNETES_SERVICE_HOST=10.96.0.1 KUBERNETES_SERVICE_PORT=443; "
    );
    let namespace = |script: &str| {
        let (_, stderr, _, asked) = run(&format!("{account}{script} kubectl get configmaps -o name"));
        assert_eq!(stderr, "", "{script}");
        asked.concat().split('/').nth(4).map(str::to_owned)
    };
    assert_eq!(namespace("rm /root/.kube/config;").as_deref(), Some("shop"));
    assert_eq!(namespace("").as_deref(), Some("default"), "a configuration counts more");
}

#[test]
fn unknown_commands_and_flags_are_refused() {
    check("kubectl gett", "", "error: unknown command \"gett\" for \"kubectl\"\n\nDid you mean this?\n\tset\n\tget\n");
    check("kubectl frobnicate -f a.yaml", "", "error: unknown command \"frobnicate\" for \"kubectl\"\n");
    check("kubectl version --short", "", "error: unknown flag: --short\nSee 'kubectl version --help' for usage.\n");
}

/// A Deployment, a ConfigMap with its file, and the file of another ConfigMap.
const OBJECTS: &str = "kubectl create deployment web --image=nginx > /dev/null; kubectl create cm c -o yaml > c.yaml; \
                       kubectl create cm n --dry-run=client -o yaml > n.yaml; ";

/// Runs a command line after [`OBJECTS`]. Returns the requests that change objects.
fn changes(line: &str) -> Vec<String> {
    let before = run(OBJECTS).3.len();
    let (_, stderr, code, asked) = run(&format!("{OBJECTS}{line}"));
    assert_eq!((stderr.as_str(), code), ("", Some(0)), "{line}");
    asked[before..].iter().filter(|request| !request.starts_with("GET ")).cloned().collect()
}

#[test]
fn dry_run_changes_nothing() {
    let lines = [
        "annotate cm c a=b",
        "apply -f n.yaml",
        "apply set-last-applied -f c.yaml --create-annotation",
        "autoscale deploy web --max=3",
        "create -f n.yaml",
        "create ns dev",
        "delete cm c",
        "expose deploy web --port=80",
        "label cm c a=b",
        "patch cm c -p '{\"data\":{\"a\":\"b\"}}'",
        "replace -f c.yaml",
        "run x --image=nginx",
        "scale deploy web --replicas=3",
        "scale deploy web --replicas=3 --current-replicas=1",
        "set env deploy web A=b",
        "set image deploy web nginx=nginx:2",
    ];
    for line in lines {
        assert_eq!(changes(&format!("kubectl {line} --dry-run=client")), [""; 0], "{line}");
        let asked = changes(&format!("kubectl {line} --dry-run=server"));
        assert!(!asked.is_empty() && asked.iter().all(|request| request.contains("?dryRun=All")), "{line}: {asked:?}");
        assert!(changes(&format!("kubectl {line}")).iter().all(|request| !request.contains("dryRun")), "{line}");
    }
}

#[test]
fn local_flag_changes_files_without_a_server() {
    let pod = "printf 'apiVersion: v1\nkind: Pod\nmetadata: {name: w}\nspec: {containers: [{name: c, image: a}]}\n' > w; \
               rm .kube/config; ";
    let after = |line: &str| {
        let (stdout, stderr, _, asked) = run(&format!("{pod}kubectl {line}"));
        assert_eq!(asked, [""; 0], "{line}");
        stdout + &stderr
    };
    let image = "-o jsonpath='{.spec.containers[0].image}'";
    assert_eq!(after(&format!("set image -f w c=b --local {image}")), "b");
    assert_eq!(after("set image -f w c=b --local"), "pod/w image updated\n");
    assert_eq!(after("set image -f w c=b --local --dry-run=client"), "pod/w image updated (dry run)\n");
    assert_eq!(after("label -f w a=b --local -o jsonpath='{.metadata.labels}'"), "{\"a\":\"b\"}");
    assert_eq!(after("annotate -f w a=b --local -o jsonpath='{.metadata.annotations}'"), "{\"a\":\"b\"}");
    let patch = "-p '{\"spec\":{\"containers\":[{\"name\":\"c\",\"image\":\"b\"}]}}'";
    assert_eq!(after(&format!("patch -f w --local {patch} {image}")), "b");
    let words = "cannot specify --local and --dry-run=server - did you mean --dry-run=client?";
    assert_eq!(after("set image -f w c=b --local --dry-run=server"), format!("error: {words}\n"));
    assert!(after("set image pod/w c=b --local").starts_with("error: you must specify resources by --filename when"));
}

#[test]
fn valid_objects_are_applied_despite_an_invalid_file() {
    let files = "mkdir d; printf 'a: 1\n' > d/a.yaml; printf '{\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\
                 \"metadata\":{\"name\":\"%s\",\"labels\":{\"app\":\"%s\"}}}' x one y two > d/b.json; ";
    let unset = "error: error validating \"d/a.yaml\": error validating data: [apiVersion not set, kind not set]; if you \
                 choose to ignore these errors, turn validation off with --validate=false\n";
    check(&format!("{files}kubectl apply -f d"), "configmap/x created\nconfigmap/y created\n", unset);
    let missing = "error: unable to decode \"d/a.yaml\": Object 'Kind' is missing in '{\"a\":1}'\n";
    check(&format!("{files}kubectl apply -f d/a.yaml --validate=false"), "", missing);
    check(&format!("{files}kubectl create -f d/b.json -l app=two"), "configmap/y created\n", "");
    check(&format!("{files}kubectl apply -f d/b.json -l 'app notin (two, three)'"), "configmap/x created\n", "");
}

#[test]
fn record_flag_sets_the_change_cause() {
    let cause = "kubectl get deploy web -o jsonpath='{.metadata.annotations.kubernetes\\.io/change-cause}'";
    let deprecated = "Flag --record has been deprecated, --record will be removed in the future\n";
    for line in ["set image deploy/web nginx=nginx:2", "scale deploy web --replicas=2", "label deploy web a=b"] {
        let script = format!("{OBJECTS}kubectl {line} --record > /dev/null; {cause}");
        let (words, flags) = line.split_once(" --").map_or((line, String::new()), |(w, f)| (w, format!(" --{f}")));
        check(&script, &format!("kubectl {words}{flags} --record=true"), deprecated);
    }
}

#[test]
fn kuberc_set_writes_defaults_and_aliases() {
    let set = "kubectl kuberc set --section";
    let updated = "Updated /root/.kube/kuberc\n";
    check(
        &format!("{set} defaults --command get --option output=name; kubectl create cm c; kubectl get cm c"),
        &format!("{updated}configmap/c created\nconfigmap/c\n"),
        "",
    );
    check(
        &format!("{set} aliases --name names --command get --prependarg cm --option output=name; kubectl kuberc view"),
        &format!(
            "{updated}aliases:\n- command: get\n  name: names\n  options:\n  - default: name\n    name: output\n  \
             prependArgs:\n  - cm\napiVersion: kubectl.config.k8s.io/v1beta1\ndefaults: []\nkind: Preference\n"
        ),
        "",
    );
    let twice = format!("{set} defaults --command get --option o=1");
    let words = "error: defaults for command \"get\" already exist, use --overwrite to replace\n";
    check(&format!("{twice}; {twice}"), updated, words);
    check("kubectl kuberc view", "", "error: kuberc file not found at /root/.kube/kuberc\n");
}

#[test]
fn paths_in_a_kubeconfig_are_relative_to_its_directory() {
    let script = "mkdir /lab; cd /lab; kubectl config --kubeconfig=c set-cluster a --certificate-authority=ca.crt \
                  --server=https://a; kubectl config --kubeconfig=c set-credentials b --client-key=../b.key > /dev/null; \
                  cd /; grep -E 'authority|key' /lab/c; \
                  kubectl --kubeconfig=/lab/c config set-context d --cluster=a --user=b > /dev/null; \
                  kubectl --kubeconfig=/lab/c --context=d get nodes";
    let missing = "Error in configuration: \n\
        * unable to read client-key /b.key for b due to open /b.key: no such file or directory\n\
        * unable to read certificate-authority /lab/ca.crt for a due to open /lab/ca.crt: no such file or directory\n";
    let shown = "Cluster \"a\" set.\n    certificate-authority: ca.crt\n    client-key: /b.key\n";
    check(script, shown, missing);
}

#[test]
fn kuberc_defines_aliases_and_default_options() {
    let file = "cat > .kube/kuberc <<'E'\napiVersion: kubectl.config.k8s.io/v1beta1\nkind: Preference\naliases:\n- {name: \
                nginx, command: run, appendArgs: [--, a], options: [{name: image, default: nginx}]}\ndefaults:\n- \
                {command: get, options: [{name: output, default: name}]}\nE\n";
    let shown = "kubectl get pod web -o jsonpath='{.spec.containers[0].image} {.spec.containers[0].args[0]}'";
    check(&format!("{file}kubectl nginx web; {shown}"), "pod/web created\nnginx a", "");
    check(&format!("{file}kubectl nginx web --image=b; {shown}"), "pod/web created\nb a", "");
    check(&format!("{file}kubectl create cm c; kubectl get cm c"), "configmap/c created\nconfigmap/c\n", "");
    let unknown = "error: unknown command \"nginx\" for \"kubectl\"\n";
    check(&format!("{file}KUBERC=off kubectl nginx web"), "", unknown);
}

#[test]
fn kustomize_builds_and_edits() {
    let files = "printf 'apiVersion: v1\\nkind: ConfigMap\\nmetadata:\\n  name: a\\n' > a.yaml; kustomize create --resources a.yaml; ";
    check(
        &format!("{files}kustomize edit set namespace sea; kustomize edit set nameprefix x-; kustomize build"),
        "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: x-a\n  namespace: sea\n",
        "",
    );
    check(&format!("{files}kustomize edit add resource b.yaml"), "", "Error: b.yaml has no match\n");
}
