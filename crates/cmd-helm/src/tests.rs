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
    check("helm frob", "Error: unknown command \"frob\" for \"helm\"\nRun 'helm --help' for usage.\n");
    let broken = "helm create kite > /dev/null; echo '{{ .Values.a.b }}' > kite/templates/x.yaml; helm template kite";
    check(
        broken,
        "Error: template: kite/templates/x.yaml:1:10: executing \"kite/templates/x.yaml\" at <.Values.a.b>: nil pointer \
         evaluating interface {}.b\n\nUse --debug flag to render out invalid YAML\n",
    );
}
