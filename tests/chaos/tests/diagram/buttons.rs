//! The buttons of a panel act on the object that it shows, although the current namespace has one of the same name.

use crate::session::Session;
use calendar::micros::SECOND;
use picture::panel::actions::{Outcome, actions, card_of, scale};
use protocol::Subject;

/// Creates an object of each kind that has buttons. `NAMESPACE` stands for their namespace, which the pod prints.
const OBJECTS: &str = r#"kubectl create -n NAMESPACE -f - <<'EOF'
{apiVersion: v1, kind: Pod, metadata: {name: db}, spec: {terminationGracePeriodSeconds: 0, containers: [
  {name: main, image: busybox, env: [{name: PLACE, value: NAMESPACE}], command: [sh, -c, 'echo in $PLACE; sleep 9999']}]}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: db}, spec: {selector: {matchLabels: {app: one}},
  template: {metadata: {labels: {app: one}}, spec: {containers: [{name: main, image: nginx}]}}}}
---
{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {selector: {matchLabels: {app: two}},
  template: {metadata: {labels: {app: two}}, spec: {containers: [{name: main, image: nginx}]}}}}
---
{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: db}, spec: {selector: {matchLabels: {app: three}},
  template: {metadata: {labels: {app: three}}, spec: {containers: [{name: main, image: nginx}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: db}, spec: {selector: {app: one}, ports: [{port: 80}]}}
EOF"#;

/// The identity and the generation of each of those objects, one on each line.
fn versions(session: &Session, namespace: &str) -> String {
    let columns = "custom-columns=KIND:.kind,UID:.metadata.uid,GENERATION:.metadata.generation";
    session.output_of(&format!("kubectl get pod,deploy,sts,ds,svc db -n {namespace} --ignore-not-found -o {columns}"))
}

fn cluster_with_namesakes(current: &str) -> Session {
    let mut session = Session::open(sample::seed());
    session.run("kubectl create namespace shop; sleep 2");
    for namespace in ["default", "shop"] {
        session.run(&OBJECTS.replace("NAMESPACE", namespace));
    }
    session.run(&format!("kubectl config set-context --current --namespace={current}"));
    session.wait(20 * SECOND);
    session
}

#[test]
fn only_the_shown_object_changes() {
    for (shown, current) in [("default", "shop"), ("shop", "default")] {
        let mut session = cluster_with_namesakes(current);
        let subject = |kind: &str| Subject { kind: kind.into(), namespace: shown.into(), name: "db".into() };
        let namesakes = versions(&session, current);
        let mut changes = vec![scale(&subject("Deployment"), 2), scale(&subject("StatefulSet"), 2)];

        for subject in ["Service", "Deployment", "StatefulSet", "DaemonSet", "Pod"].map(subject) {
            let offered = actions(&subject, card_of(&session.objects, &subject));
            assert!(!offered.is_empty(), "{subject:?}");

            for action in offered {
                match action.result {
                    Outcome::InPicture if subject.kind == "Service" => {
                        let address = session
                            .output_of(&format!("kubectl get svc db -n {shown} -o jsonpath={{.spec.clusterIP}}"));
                        assert!(action.command.contains(&format!(" {}:80 ", address.trim())), "{action:?}: {address}");
                    }
                    Outcome::InPicture => changes.push(action.command),
                    Outcome::InConsole => assert_eq!(session.output_of(&action.command).trim(), format!("in {shown}")),
                    Outcome::InNewTerminal => {
                        let output = session.output_of(&format!("echo 'echo in $PLACE' | {}", action.command));
                        assert!(output.contains(&format!("in {shown}")), "{action:?}: {output}");
                    }
                }
            }
        }

        assert_eq!(changes.len(), 6);
        for command in changes {
            let before = versions(&session, shown);
            session.run(&command);
            assert_ne!(versions(&session, shown), before, "{command}");
            assert_eq!(versions(&session, current), namesakes, "{command}");
        }
    }
}
