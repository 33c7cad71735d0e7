//! Command lines of Helm against a server that only stores objects.

fn run(script: &str) -> (String, String, Option<i32>, Vec<String>) {
    kube_client::testing::run(script, &[program::package!(super::TOOLS)])
}

#[track_caller]
fn check(script: &str, expected: &str) {
    let (out, err, ..) = run(script);
    assert_eq!(format!("{out}{err}"), expected, "{script}");
}

#[test]
fn new_chart_passes_lint_and_can_be_rendered_and_packaged() {
    check(
        "helm create kite; helm lint kite",
        "Creating kite\n==> Linting kite\n[INFO] Chart.yaml: icon is recommended\n\n1 chart(s) linted, 0 chart(s) failed\n",
    );
    let kinds = "helm create kite > /dev/null; helm template red kite --set replicaCount=2 | grep -E '^kind|replicas|instance' | sort | uniq -c | sort -n";
    let (out, err, ..) = run(kinds);
    assert!(err.is_empty() && out.contains("1 kind: Deployment") && out.contains("replicas: 2"), "{out}{err}");
    check(
        "helm create kite > /dev/null; helm show chart kite | grep ^name; helm package kite",
        "name: kite\nSuccessfully packaged chart and saved it to: /root/kite-0.1.0.tgz\n",
    );
}

#[test]
fn errors_have_helms_messages() {
    check(
        "helm create kite > /dev/null; rm kite/Chart.yaml; helm template kite",
        "Error: Chart.yaml file is missing\n",
    );
    check("helm install x nothing/there", "Error: INSTALLATION FAILED: repo nothing not found\n");
    // Helm 4 takes this for the end of the text.
    check(
        "helm create kite > /dev/null; helm template kite --set 'a[0=1'",
        "Error: failed parsing --set data: error parsing index: EOF\n",
    );
    check("helm frob", "Error: unknown command \"frob\" for \"helm\"\nRun 'helm --help' for usage.\n");
    let broken = "helm create kite > /dev/null; echo '{{ .Values.a.b }}' > kite/templates/x.yaml; helm template kite";
    check(
        broken,
        "Error: template: kite/templates/x.yaml:1:10: executing \"kite/templates/x.yaml\" at <.Values.a.b>: nil pointer \
         evaluating interface {}.b\n\nUse --debug flag to render out invalid YAML\n",
    );
}

#[test]
fn the_version_is_formatted_with_a_template() {
    check("helm version --short --template '{{.GitTreeState}} {{slice .Version 0 2}}'", "clean v3");
    check("helm version --template '{{.V'", "Error: template: _:1: unclosed action\n");
}
