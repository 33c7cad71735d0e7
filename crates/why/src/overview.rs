//! Whatever is wrong in a cluster or a namespace, from the foundation upwards, so that a cause comes before its symptoms.

use crate::case::{Case, Fault};
use crate::control_plane::{self, API_SERVER, CONTROLLER_MANAGER, SCHEDULER};
use crate::words::{count, title, within};
use crate::{names, others, units, workloads};
use kube_api::Object;
use protocol::{Subject, Why};

/// The most answers to one question.
const ANSWERS_MAX: usize = 6;
/// The most objects of a kind that are examined.
const EXAMINED_MAX: usize = 200;
/// The kinds that are examined after the workloads.
const KINDS: [&str; 8] = [
    "Pod",
    "PersistentVolumeClaim",
    "Service",
    "Ingress",
    "Gateway",
    "HTTPRoute",
    "HorizontalPodAutoscaler",
    "APIService",
];

/// The objects of a namespace, or of all, that no other object controls.
fn roots(case: &Case, namespace: &str) -> Vec<Object> {
    let is_root = |one: &Object| {
        one.controller().is_none_or(|owner| owner["kind"] == "Node" && one.label("tier") != Some("control-plane"))
    };
    let kinds = workloads::KINDS.iter().chain(&KINDS);
    kinds.flat_map(|kind| case.select(kind, namespace, &is_root).into_iter().take(EXAMINED_MAX)).collect()
}

pub fn cluster(case: &mut Case) -> Vec<Why> {
    let mut answers = Vec::new();
    let mut ask = |case: &mut Case, object: Option<&Object>, rule: &mut dyn FnMut(&mut Case) -> Fault| {
        let Some(question) = (answers.len() <= ANSWERS_MAX).then(|| case.suspect(&mut |case| rule(case))).flatten()
        else {
            return;
        };
        let subject = object.map(|one| Subject {
            kind: one.kind().into(),
            namespace: one.namespace().into(),
            name: one.name().into(),
        });
        let place = object.map_or("", Object::namespace);
        let question = match question.strip_suffix('?').filter(|_| !within(place).is_empty()) {
            Some(question) => format!("{question}? (namespace {place})"),
            None => question,
        };
        answers.push(case.close(subject.unwrap_or_default(), question));
    };
    // Without the API, the other components fail and the stored objects are out of date.
    ask(case, None, &mut control_plane::api);
    for (node, unit) in case.scene.units() {
        ask(case, None, &mut |case| units::failed(case, &node, &unit));
    }
    if control_plane::has_api(case) {
        ask(case, None, &mut control_plane::connection);
        ask(case, None, &mut control_plane::etcd);
        for node in control_plane::hosts(case).iter().filter(|node| case.exists("Node", "", node)).collect::<Vec<_>>() {
            for program in [API_SERVER, CONTROLLER_MANAGER, SCHEDULER] {
                ask(case, None, &mut |case| control_plane::component(case, program, node));
            }
            for program in ["etcd", API_SERVER, CONTROLLER_MANAGER, SCHEDULER] {
                ask(case, None, &mut |case| control_plane::probes(case, program, node));
            }
        }
        for program in [CONTROLLER_MANAGER, SCHEDULER] {
            let rule = if units::is_plain(case) { control_plane::leader } else { control_plane::idle };
            ask(case, None, &mut |case| rule(case, program));
        }
        if let Some(nodes) = case.scene.nodes().filter(|nodes| nodes.is_plain()) {
            (0..nodes.count())
                .for_each(|index| ask(case, None, &mut |case| units::unregistered(case, &nodes.name(index))));
        }
        for node in case.list("Node", "").iter() {
            ask(case, Some(node), &mut |case| others::object(case, node));
        }
        let mut has_names = true;
        if let Some(service) = case.get("Service", "default", "kubernetes") {
            ask(case, None, &mut |case| names::resolve(case, &service, None).inspect(|_| has_names = false));
        }
        let leaving = case.select("Namespace", "", &Object::is_terminating);
        for object in leaving.iter().chain(&roots(case, "")) {
            let is_own =
                matches!((object.namespace(), object.name()), ("default", "kubernetes") | ("kube-system", "kube-dns"));
            // A failure of DNS is reported once, and not for each Service.
            let is_news = |question: &String| has_names || !question.contains("to the name of");
            if !(is_own && object.kind() == "Service") {
                ask(case, Some(object), &mut |case| others::object(case, object).filter(is_news));
            }
        }
    }
    if answers.len() > ANSWERS_MAX {
        answers.truncate(ANSWERS_MAX);
        case.show(
            "Yes. Fix the faults above and ask again, or ask about one object.",
            "kubectl get events -A --field-selector type=Warning",
        );
        answers.push(case.close(Subject::default(), "Is anything else wrong?".into()));
    } else if answers.is_empty() {
        case.show("Kubarium finds no fault in etcd, the control plane, the nodes, DNS, the workloads, the claims and the Services.", "kubectl get nodes,pods -A");
        case.say("It does not know what you expect. Ask about an object or a request: why --help shows how.");
        answers.push(case.close(Subject::default(), "Is anything wrong in the cluster?".into()));
    }
    answers
}

/// The first fault in a namespace.
pub fn namespace(case: &mut Case, namespace: &Object) -> Fault {
    let mut all = roots(case, namespace.name());
    all.retain(|one| !one.namespace().is_empty());
    let fault = all.iter().find_map(|object| case.suspect(&mut |case| others::object(case, object)));
    if fault.is_none() {
        let sentence = format!(
            "Kubarium finds no fault in {}, where it has examined {}.",
            title(namespace),
            count(all.len(), "object")
        );
        case.show(&sentence, &format!("kubectl get all{}", within(namespace.name())));
    }
    fault
}
