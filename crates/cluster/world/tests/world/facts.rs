//! The facts that the pictures are told: causes, rules, numbers and the legs of a request.

use crate::insides::{last_pass, look as look_inside};
use crate::objects::{INGRESS_NGINX, card, cards, deny, lines, look, look_at, open, traffic};
use crate::stored::Page;
use calendar::micros::SECOND;
use protocol::decisions::{Comparison, Component, Decisions, ServicePort};
use protocol::facts::{Facts, JobFacts, LookupResult, OwnerFacts, ServiceAddress};
use protocol::objects::{CardRole, LinkState, ObjectsQuery};
use protocol::timeline::TimelineRequest;
use protocol::{
    CauseKind, Fault, FromWorld, Input, Inside, LegKind, Part, PodState, Program, Routing, Story, Subscription, ToWorld,
};

fn create_pod(page: &mut Page, name: &str, container: &str, spec: &str) {
    let spec = format!("{{{spec}containers: [{{name: c, {container}}}]}}");
    let pod = format!("{{apiVersion: v1, kind: Pod, metadata: {{name: {name}}}, spec: {spec}}}");
    let printed = page.lines_of(0, &format!("kubectl create -f - <<< '{pod}'"));
    assert_eq!(printed, [format!("pod/{name} created")]);
}

fn cause(page: &Page, pod: &str) -> Option<(CauseKind, String)> {
    page.pods[&Part::pod("default", pod)].cause.clone().map(|cause| (cause.kind, cause.words))
}

fn routing(page: &Page) -> Routing {
    page.services[&Part::service("default", "website")].routing.clone().expect("the rules are known")
}

fn fault(page: &mut Page, component: &str, fault: Fault) {
    page.give(Input::Fault { component: component.into(), fault });
}

fn follow(page: &mut Page, line: &str) -> Story {
    page.run(line);
    page.wait(3 * SECOND);
    let command = page.driver.world().commands().last().map_or(0, |command| command.id);

    let mut out = Vec::new();
    page.driver.handle(ToWorld::Replay(command), &mut out);
    let Some(FromWorld::Story(Some(story))) = out.pop() else { panic!("{line} has no story") };
    story
}

fn website_rules(page: &mut Page) -> ServicePort {
    let proxy = look_inside(page, Component::Program(Program::KubeProxy), Some("controlplane"));
    let Decisions::Proxy(rules) = proxy else { panic!() };
    rules.ports.into_iter().find(|port| port.service.name == "website").expect("it has a rule")
}

#[test]
fn a_pod_in_trouble_has_its_cause() {
    use CauseKind::*;
    let mut page = open();
    let mount = "image: nginx, volumeMounts: [{name: v, mountPath: /v}]";
    let pods = [
        ("crash", "image: busybox, command: [\"false\"]", "", Exit, "exits with code 1"),
        ("done", "image: busybox, command: [\"true\"]", "", Exit, "exits with code 0"),
        ("typo", "image: \"nginx:no-such-tag\"", "", Image, "image not found"),
        ("big", "image: nginx, resources: {requests: {cpu: 64}}", "", NoRoom, "no node has 64 CPUs free"),
        ("fat", "image: nginx, resources: {requests: {memory: 1Ti}}", "", NoRoom, "no node has 1Ti of memory free"),
        ("picky", "image: nginx", "nodeSelector: {disk: ssd}, ", NoNode, "no open node has the labels it wants"),
        ("alien", "image: nginx", "schedulerName: other, ", Unseen, "no scheduler has looked at it yet"),
        ("astray", "image: nginx", "nodeName: worker9, ", Unclaimed, "no kubelet has reported on it yet"),
        (
            "env",
            "image: nginx, envFrom: [{configMapRef: {name: app}}]",
            "",
            Configuration,
            "the ConfigMap app is missing",
        ),
        (
            "files",
            mount,
            "volumes: [{name: v, secret: {secretName: key}}], ",
            Configuration,
            "the Secret key is missing",
        ),
        (
            "data",
            mount,
            "volumes: [{name: v, persistentVolumeClaim: {claimName: d}}], ",
            Volume,
            "the claim d is missing",
        ),
        (
            "shy",
            "image: nginx, readinessProbe: {httpGet: {path: /no, port: 80}}",
            "",
            Readiness,
            "readiness probe fails",
        ),
        (
            "slow",
            "image: nginx",
            "initContainers: [{name: wait, image: busybox, command: [sleep, \"999\"]}], ",
            Init,
            "waits for init container wait",
        ),
        (
            "greedy",
            "image: polinux/stress, command: [stress, --vm, \"1\", --vm-bytes, 250M], resources: {limits: {memory: 50Mi}}",
            "",
            OutOfMemory,
            "runs out of memory",
        ),
    ];
    for (name, container, spec, ..) in pods {
        create_pod(&mut page, name, container, spec);
    }
    page.wait(25 * SECOND);

    let view = look(&mut page);
    for (name, _, _, kind, words) in pods {
        assert_eq!(cause(&page, name), Some((kind, words.into())), "{name}");
    }
    for pod in cards(&view).filter(|card| card.role == CardRole::Object) {
        let Facts::Pod(facts) = &pod.facts else { continue };
        assert_eq!(facts.cause, page.pods[&Part::of(&pod.subject)].cause, "both views agree on {}", pod.title);
    }
    assert!(page.pods.values().filter(|pod| pod.workload == "web").all(|pod| pod.cause.is_none()));

    page.run("kubectl create configmap app --from-literal=a=1; kubectl wait --for=condition=Ready pod/env");
    assert_eq!(cause(&page, "env"), None);
}

#[test]
fn a_pod_that_its_probe_kills_is_never_completed() {
    let mut page = open();
    create_pod(
        &mut page,
        "sick",
        "image: nginx, livenessProbe: {httpGet: {path: /no, port: 80}, periodSeconds: 2}",
        "",
    );

    let mut seen = Vec::new();
    for _ in 0..6_000 {
        page.pump();
        let pod = &page.pods[&Part::pod("default", "sick")];
        let state = (pod.state, pod.status.clone(), cause(&page, "sick").map(|(_, words)| words));
        seen.extend(Some(state).filter(|state| !seen.contains(state)));
    }

    let failing: Vec<_> = seen.iter().filter(|(state, ..)| *state == PodState::Failing).collect();
    assert!(failing.iter().any(|(_, status, _)| status == "Restarting"), "{seen:?}");
    assert!(failing.iter().all(|(.., cause)| cause.as_deref() == Some("liveness probe fails")), "{seen:?}");
    assert!(seen.iter().all(|(state, status, _)| *state != PodState::Completed && status != "Completed"), "{seen:?}");
}

#[test]
fn lines_follow_the_rules_of_a_stopped_kube_proxy_also_in_the_past() {
    let mut page = open();
    let healthy = routing(&page);
    assert_eq!((&*healthy.node, healthy.pods().count(), healthy.differing_nodes.len()), ("controlplane", 3, 0));

    fault(&mut page, "kube-proxy controlplane", Fault::Pause);
    page.wait(SECOND);
    let before = page.driver.world().now();
    let victim = healthy.pods().next().expect("it has pods").name.clone();
    page.run(&format!("kubectl delete pod {victim}; kubectl rollout status deployment web"));
    assert_eq!(page.deleted.iter().map(|pod| &pod.name).collect::<Vec<_>>(), [&victim]);
    traffic(&mut page, true);
    page.wait(20 * SECOND);
    assert_eq!(page.deleted, []);

    let (stale, during) = (routing(&page), page.driver.world().now());
    let address = &healthy.destinations[0].address;
    assert_eq!(stale.dead_addresses().collect::<Vec<_>>(), [address]);
    assert_eq!((stale.pods().count(), &stale.differing_nodes[..]), (2, &["worker1".into(), "worker2".into()][..]));
    assert_eq!(page.run(&format!("iptables-save | grep -c 'to-destination {address}:'")), ["1"]);

    let view = look(&mut page);
    let states: Vec<_> = lines(&view, card(&view, "Service", "website")).into_iter().map(|(state, _)| state).collect();
    assert_eq!(states, [LinkState::Carries, LinkState::Carries, LinkState::Unruled, LinkState::Broken]);
    assert!(cards(&view).any(|card| card.role == CardRole::DeadAddress && card.title == *address));

    fault(&mut page, "kube-proxy controlplane", Fault::Resume);
    page.wait(5 * SECOND);
    let repaired = routing(&page);
    assert_eq!((repaired.pods().count(), repaired.dead_addresses().count()), (3, 0));

    for (time, expected) in [(Some(during), &stale), (Some(before), &healthy), (None, &repaired)] {
        page.send(ToWorld::Timeline(TimelineRequest::LookAt(time)));
        assert_eq!(routing(&page), *expected, "at {time:?}");
        let Facts::Service(facts) = card(&look(&mut page), "Service", "website").facts.clone() else { panic!() };
        assert_eq!(facts.routing.as_ref(), Some(expected), "at {time:?}");
    }
}

#[test]
fn a_service_without_a_rule_says_so() {
    let mut page = open();
    fault(&mut page, "kube-proxy controlplane", Fault::Pause);
    page.run("kubectl expose deployment web --port=80");
    page.run("kubectl expose deployment web --name=direct --port=80 --cluster-ip=None");

    let service = |name: &str| page.services[&Part::service("default", name)].clone();
    assert_eq!((&*service("web").trouble, service("web").receivers().len()), ("no rule on controlplane", 0));
    assert_eq!((service("direct").routing.clone(), service("direct").receivers().len()), (None, 3));
}

#[test]
fn cards_have_the_numbers_of_their_objects() {
    let mut page = open();
    deny(&mut page);
    page.run("kubectl create job once --image=busybox -- true; kubectl wait --for=condition=Complete job/once");
    page.run("kubectl create ingress door --rule='shop.example/cart*=website:80'");
    page.run("kubectl autoscale deployment web --min=2 --max=6 --cpu=50%");
    // The status of the Deployment stands still from here on.
    fault(&mut page, "kube-controller-manager", Fault::Pause);
    page.run("kubectl delete $(kubectl get pods -l app=web -o name | head -1)");
    let address = page.lines_of(0, "kubectl get service website -o jsonpath={.spec.clusterIP}; echo").remove(0);

    let view = look(&mut page);
    let facts = |kind: &str, name: &str| card(&view, kind, name).facts.clone();
    let selector = vec!["app=web".to_owned()];
    let owner = Facts::Owner(OwnerFacts { wanted: 3, counted: 2, ready: 2, selector: selector.clone() });
    assert_eq!(facts("Deployment", "web"), owner);
    assert!(cards(&view).any(|card| card.subject.kind == "ReplicaSet" && card.facts == owner));
    assert_eq!(facts("Job", "once"), Facts::Job(JobFacts { completions: 1, succeeded: 1, active: 0, failed: 0 }));

    let Facts::Service(service) = facts("Service", "website") else { panic!() };
    assert_eq!((service.address, service.selector), (ServiceAddress::ClusterIp(address), selector.clone()));
    assert_eq!((service.ready_count, service.routing.map(|rules| rules.dead_addresses().count())), (3, Some(1)));
    let Facts::Routes(rules) = facts("Ingress", "door") else { panic!() };
    assert_eq!((rules.len(), &*rules[0].pattern(), &*rules[0].service), (1, "shop.example/cart", "website"));
    let Facts::Policy(policy) = facts("NetworkPolicy", "deny") else { panic!() };
    assert_eq!((policy.pods.len(), policy.ingress, policy.egress), (2, Some(Vec::new()), None));
    let Facts::Autoscaler(scaler) = facts("HorizontalPodAutoscaler", "web") else { panic!() };
    assert_eq!((scaler.reading, scaler.target, scaler.max_replicas), (None, Some(50), 6));
    let Facts::Pod(pod) = facts("Pod", &policy.pods[0]) else { panic!() };
    assert_eq!((pod.labels, pod.address.is_some()), (selector, true));
}

#[test]
fn the_name_server_has_the_latest_lookup_of_a_pod() {
    let mut page = open();
    page.run("kubectl run client --image=busybox -- sleep 3600; kubectl wait --for=condition=Ready pod/client");
    let address = page.lines_of(0, "kubectl get service website -o jsonpath={.spec.clusterIP}; echo").remove(0);
    let look_up = |page: &mut Page, name: &str| {
        page.run(&format!("kubectl exec client -- wget -T 3 -qO- {name}"));
        let server = look(page).name_server.expect("the cluster has CoreDNS");
        let [lookup] = &server.lookups[..] else { panic!("{server:?}") };
        assert_eq!((&*lookup.client.name, &*lookup.name), ("client", name));
        (server.pods.len(), lookup.result.clone())
    };

    assert_eq!(look_up(&mut page, "website"), (2, LookupResult::Found(Some(address))));
    assert_eq!(look_up(&mut page, "websiet"), (2, LookupResult::NoSuchName));
    page.run("kubectl -n kube-system scale deployment coredns --replicas=0; sleep 10");
    assert_eq!(look_up(&mut page, "website"), (0, LookupResult::Unanswered));
}

#[test]
fn a_calm_view_is_not_sent_again_while_only_requests_pass() {
    let mut page = open();
    traffic(&mut page, true);
    page.wait(2 * SECOND);
    let calm = ObjectsQuery { is_calm: true, ..ObjectsQuery::default() };
    let views_in_ten_seconds = |page: &mut Page, query: &ObjectsQuery| {
        page.send(ToWorld::Subscribe(Subscription::Objects(query.clone())));
        let mut out = Vec::new();
        (0..50).for_each(|_| page.driver.pump(SECOND / 5, &mut || true, &mut out));
        out.iter().filter(|message| matches!(message, FromWorld::Inside(Inside::Objects(_)))).count()
    };
    assert!(views_in_ten_seconds(&mut page, &ObjectsQuery::default()) > 10);
    assert_eq!(views_in_ten_seconds(&mut page, &calm), 0);

    deny(&mut page);
    page.wait(4 * SECOND);
    let view = look_at(&mut page, calm);
    let service = card(&view, "Service", "website");
    assert_eq!(lines(&view, service), [(LinkState::Blocked, "Pod"); 3]);
    assert!(service.meter.as_ref().is_some_and(|meter| meter.failure.contains("deny")));
}

#[test]
fn a_forbidden_request_does_not_reach_etcd() {
    let mut page = open();
    let story = follow(&mut page, "kubectl get secrets --as=stranger");
    let captions: Vec<&str> = story.steps.iter().map(|step| step.caption.as_str()).collect();
    let refusal = "The API server refuses: this user has no permission";
    assert_eq!(captions, ["kubectl asks the API server for secrets", refusal]);

    fault(&mut page, "controlplane", Fault::Pause);
    let printed = page.run("kubectl get secrets --as=stranger --request-timeout=2s");
    assert!(printed[0].contains("Forbidden"), "{printed:?}");
}

#[test]
fn each_step_of_a_story_has_its_objects() {
    let mut page = open();
    let story = follow(&mut page, "kubectl create deployment api --image=nginx --replicas=2");
    let kinds: Vec<Vec<&str>> =
        story.steps.iter().map(|step| step.subjects.iter().map(|it| it.kind.as_str()).collect()).collect();
    assert_eq!(kinds[..4], [vec!["Deployment"], vec!["Deployment"], vec!["ReplicaSet"], vec!["Pod"; 2]]);

    let count = |objects: &protocol::objects::Packed<_>| {
        objects.open().map(|view| cards(&view).filter(|card| card.subject.name.starts_with("api")).count())
    };
    let counts: Vec<Option<usize>> = story.steps.iter().take(4).map(|step| count(&step.objects)).collect();
    assert_eq!((count(&story.objects), counts), (Some(0), vec![None, Some(1), Some(2), Some(4)]));
}

#[test]
fn the_legs_of_a_request_name_the_rule_the_pod_and_the_nodes() {
    let mut page = open();
    let story = follow(&mut page, "curl $(kubectl get service website -o jsonpath={.spec.clusterIP})");
    let legs: Vec<_> = story.steps.iter().flat_map(|step| step.leg.clone()).collect();
    let [call, pick, cross, answer] = &legs[..] else { panic!("{legs:?}") };
    let server = page.pods[&answer.from].clone();

    assert_eq!((&call.from, &call.to), (&Part::Learner, &Some(Part::service("default", "website"))));
    assert_eq!((&pick.to, &answer.to), (&Some(server.part()), &Some(Part::Learner)));
    assert_eq!(cross.kind, LegKind::Cross { from_node: "controlplane".into(), to_node: server.node });
    let picked = website_rules(&mut page).picked.expect("the command has connected");
    assert_eq!(pick.kind, LegKind::Pick { node: "controlplane".into(), address: format!("{picked}:80") });

    page.run(&format!("kubectl apply -f {INGRESS_NGINX}"));
    page.run("kubectl -n ingress-nginx rollout status deployment ingress-nginx-controller");
    page.run("kubectl create ingress door --class=nginx --rule=a.example/*=website:80 --rule=b.example/*=website:80");
    page.run("sleep 5; port=$(kubectl -n ingress-nginx get svc ingress-nginx-controller -o jsonpath={..nodePort})");
    let story = follow(&mut page, "curl -H 'Host: b.example' 172.18.0.11:${port%% *}");
    let captions: Vec<&str> = story.steps.iter().map(|step| step.caption.as_str()).collect();
    assert!(captions.contains(&"The rule b.example/ of the Ingress door names the Service website"), "{captions:#?}");
}

#[test]
fn the_numbers_of_a_decision_agree_with_what_it_did() {
    let mut page = open();
    traffic(&mut page, true);
    page.wait(30 * SECOND);
    let connections = |page: &mut Page| website_rules(page).backends.iter().map(|to| to.connections).sum::<usize>();
    assert!(connections(&mut page) > 100);

    page.run("kubectl scale deployment web --replicas=4; kubectl rollout status deployment web");
    assert!((1..20).contains(&connections(&mut page)), "the counts start again with the fourth pod");
    let Decisions::Scheduler(state) = look_inside(&mut page, Component::Program(Program::Scheduler), None) else {
        panic!()
    };
    let [winner, loser] = &state.cycles.last().expect("it has placed the pod").feasible[..] else {
        panic!("{state:?}")
    };
    assert!(winner.node.assumed.millicores < loser.node.assumed.millicores, "{winner:?} {loser:?}");

    page.run("kubectl scale deployment web --replicas=2; sleep 10");
    assert_eq!(last_pass(&mut page, "endpointslice-controller").comparison.map(|found| found.desired), Some(2));
    assert!(last_pass(&mut page, "endpointslice-controller").comparison.is_some_and(|found| found.current > 2));

    page.run("kubectl autoscale deployment web --min=3 --max=6 --cpu=50%; sleep 17");
    let pass = last_pass(&mut page, "horizontal-pod-autoscaler-controller");
    assert_eq!((pass.comparison, pass.actions.len()), (Some(Comparison { desired: 3, current: 2 }), 1));
}
