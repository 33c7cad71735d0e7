//! "Why?" names the cause that the setup of each troubleshooting lab plants, and the input that started a fault.

use crate::stored::Page;
use calendar::micros::SECOND;
use protocol::{Fault, FromWorld, Input, Nodes, Session, Setup, Subject, ToWorld};
use world::{Kubernetes, World};

/// A lab, a question, and what the answer contains, in this order and separated by `|`.
const LABS: &[(&str, &str, &str)] = &[
    // These labs plant no fault: they practice a tool.
    ("queries", "why", "has checked"),
    ("quarantine", "why service/web", "3 ready endpoints|selector app=web|has checked"),
    ("top-pods", "why pod/cutter -n studio", "It uses 2|Mi of memory|has checked"),
    ("kubernetes-keys", "why", "has checked"),
    ("crash-loop", "why deploy orders", "liveness probe fails|/alive|404|setup of this lab created the Deployment"),
    ("daemon-set", "why ds/agent -n logging", "no pod on controlplane|taint node-role.kubernetes.io/control-plane"),
    ("readiness", "why deploy catalog", "rollout|readiness probe|port 8000|It listens on 80|setup of this lab"),
    ("sidecar", "why deploy books", "log of the container books is empty|/var/log/books/books.log"),
    ("last-words", "why", "mailer|exits with code 1|SMTP_HOST is not set"),
    ("service", "why service/shop", "tier=front matches no pod|Deployment shop|targetPort 8080|It listens on 80"),
    ("two-applications", "why svc shop", "app=shop|Deployment shop and the Deployment shop-test"),
    ("limit-range", "why deploy site -n green", "must specify|ResourceQuota share|no LimitRange"),
    ("stuck-namespace", "why ns old", "ConfigMap plan|finalizer example.com/operator"),
    (
        "no-names",
        "why http://web --from asker",
        "does not resolve|k8s-app=coredns matches no pod|scaled to 0|from 2 to 0",
    ),
    ("operator", "why", "notices|may not create configmaps|Role notices|only allows get, list and watch"),
    (
        "blocked-connection",
        "why http://rooms -n hotel --from deploy/site",
        "deny-all|app=website|app=site|5678, and not",
    ),
    ("pending", "why deploy report", "Insufficient cpu|requests cpu=6|more than a whole node|setup of this lab"),
    ("nobody-moves-in", "why deploy tickets", "worker1 is cordoned|worker2 has the taint maintenance=memory"),
    ("drain", "why node/worker1", "cannot evict|PodDisruptionBudget shop|minAvailable 2"),
    ("lost-node", "why", "worker2|cut off from the network|setup of this lab cut"),
    ("silent-node", "why node/worker1", "NotReady|kubelet of worker1 is stopped|setup of this lab stopped"),
    ("kubelet-configuration", "why node/worker2", "exits|cluster-ca.crt|replaced|/var/lib/kubelet/config.yaml"),
    ("network-plugin", "why node/worker1", "no valid configuration of a network plugin|removed /etc/cni/net.d/"),
    ("released-volume", "why deploy cookbook", "recipes-disk is Released|claimRef|deleted the PersistentVolumeClaim"),
    ("evicted", "why deploy thumbnails", "evicted|\"cache\"|sizeLimit of 10Mi"),
    ("no-controllers", "why deploy menu", "controller manager is not running|controllermanager.conf|replaced"),
    ("no-scheduler", "why pod/urgent", "no scheduler|stopped the scheduler|stopped the kubelet of controlplane"),
    ("silent-scheduler", "why pod/parcel", "unknown flag: --leader-election|replaced `--leader-elect=true`"),
    ("pod-key", "why", "API server is not running|stopped the API server|stopped the kubelet of controlplane"),
    (
        "without-kubectl",
        "why pod/billing",
        "/etc/billing/taxes-2026.csv|ssh worker1 crictl logs|stopped the API server",
    ),
    ("restore-cluster", "why configmap/ledger -n pay", "no ConfigMap ledger|deleted the namespace pay"),
    ("no-api-server", "why", "unknown flag: --verbosity|--etcd-servers=https://127.0.0.1:2380"),
    ("lost-control-plane", "why", "2 of its 3 members|etcd member on controlplane2|stopped"),
    ("quorum", "why", "quorum of 2|etcd-1 is not running|etcd-2 runs, but is cut off"),
    ("quorum-lost", "why", "quorum of 2|removed the data directory of etcd-1|removed the data directory of etcd-2"),
    ("no-space", "why", "NOSPACE|quota|not compacted"),
];

/// The first of the expected texts that an answer lacks, with the answer.
pub fn lacks(answer: &str, expected: &str) -> Option<String> {
    let mut rest = answer;
    expected.split('|').find_map(|words| match rest.split_once(words) {
        Some((_, after)) => {
            rest = after;
            None
        }
        None => Some(format!("{words:?} is missing in:\n{answer}")),
    })
}

pub fn ask(world: &mut World, line: &str) -> String {
    let job = world.begin(line);
    world.run_while(world.now() + 60 * SECOND, &mut || job.code().is_none());
    String::from_utf8_lossy(&[job.stdout(), job.stderr()].concat()).into_owned()
}

#[test]
fn every_troubleshooting_lab_has_its_cause_named() {
    let folder = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../content");
    let Ok(content) = lesson::folder::read(&folder) else { panic!("the content has a mistake") };
    let labs = content.labs.iter().map(|(_, lab)| lab);
    let labs: Vec<_> = labs.filter(|lab| lab.exam.iter().any(|domain| domain.contains("troubleshooting"))).collect();
    let mut failures = Vec::new();
    let is_sampled = sample::one_in(4);
    for (position, lab) in labs.iter().enumerate() {
        let Some((_, question, expected)) = LABS.iter().find(|(slug, ..)| *slug == lab.slug) else {
            failures.push(format!("the troubleshooting lab {} has no row in the table", lab.slug));
            continue;
        };
        if !is_sampled(position) {
            continue;
        }

        let world = World::of_lab(1, &lab.drawn(None).lab_setup, &machine::maker(), Some(Kubernetes::kubeadm()));
        let mut world = world.expect("its setup works");
        // A learner needs a moment to type, in which the cluster finishes what the setup has started.
        world.run_until(world.now() + 5 * SECOND);
        let answer = ask(&mut world, question);
        if answer.contains("lab created /") {
            failures.push(format!("{}: no setup creates a file that a component reads:\n{answer}", lab.slug));
        }
        println!("{}: {question}\n{answer}", lab.slug);
        failures.extend(lacks(&answer, expected).map(|failure| format!("{}: {failure}", lab.slug)));
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    assert_eq!(labs.len(), LABS.len(), "every row is a troubleshooting lab");
}

fn open() -> Page {
    Page::open(Session::fresh(7, Setup::AtWork(Nodes::FEW)))
}

#[track_caller]
fn check(page: &mut Page, line: &str, expected: &str) {
    let answer = page.run(line).join("\n");
    assert_eq!(lacks(&answer, expected), None, "{line}");
}

#[test]
fn the_chain_ends_with_the_input_that_started_it_even_after_the_trace_has_forgotten_it() {
    let mut page = open();
    check(&mut page, "why", "has checked");
    page.run("kubectl create deployment shop --image=nginx:1.29");
    page.run("kubectl set image deployment/shop nginx=ngnix:1.29");
    let typed_at = page.session.log.last().map(|logged| logged.at);
    page.run("kubectl scale deployment shop --replicas=2");
    page.wait(700 * SECOND);

    let (mut out, hash) = (Vec::new(), page.driver.world().trace_hash());
    let subject = Subject { kind: "Deployment".into(), namespace: "default".into(), name: "shop".into() };
    page.driver.handle(ToWorld::Why(subject.clone()), &mut out);
    let [FromWorld::Why(why)] = out.as_slice() else { panic!("the answer is {out:?}") };
    let last = why.steps.last().expect("it has steps");
    assert_eq!(lacks(&last.text, "from nginx:1.29 to ngnix:1.29|kubectl set image"), None);
    assert_eq!((&why.subject, last.input), (&subject, typed_at));
    assert_eq!(page.driver.world().trace_hash(), hash);
}

#[test]
fn a_policy_that_blocks_the_console_explains_a_service_but_is_no_fault_of_the_cluster() {
    let mut page = open();
    page.run("kubectl expose deployment web --port=80");
    let policy =
        "apiVersion: networking.k8s.io/v1\\nkind: NetworkPolicy\\nmetadata: {name: deny}\\nspec: {podSelector: {}}";
    page.run(&format!("printf '{policy}' | kubectl apply -f -"));
    page.wait(5 * SECOND);
    check(
        &mut page,
        "why service/web",
        "from the console|node controlplane|deny isolates|created the NetworkPolicy deny",
    );
    check(&mut page, "why", "has checked");
}

#[test]
fn it_answers_without_etcd() {
    let mut page = open();
    page.give(Input::Fault { component: "controlplane".into(), fault: Fault::Stop });
    page.wait(SECOND);
    check(&mut page, "why", "API server|etcd|you stopped the etcd member on controlplane with a button");
    check(&mut page, "why pod/web", "cannot read any object|you stopped");
    page.give(Input::Fault { component: "controlplane".into(), fault: Fault::Restart });
    page.wait(150 * SECOND);
    check(&mut page, "why", "has checked");
}

#[test]
fn asking_does_not_change_the_course_of_the_world() {
    let course = |line: &str| {
        let mut world = World::at_work(7, Nodes::FEW, &machine::maker(), Kubernetes::kubeadm()).expect("it starts");
        let until = world.now() + 30 * SECOND;
        ask(&mut world, line);
        world.run_until(until);
        world.trace_hash()
    };
    assert_eq!(
        course("why; why svc/kube-dns -n kube-system; why node worker1; why http://kubernetes:443"),
        course("true")
    );
}

#[test]
fn a_pod_with_the_labels_of_a_second_scheduler_is_no_static_pod() {
    let mut page = open();
    page.run("kubectl run second --image=nginx --labels=component=scheduler,tier=control-plane");
    page.wait(20 * SECOND);
    check(&mut page, "why pod/second", "The pod second is ready|has checked|kubectl logs second");
}
