//! The view of the objects, and the traffic in it.

use crate::stored::Page;
use calendar::micros::SECOND;
use protocol::objects::{Card, CardRole, Health, LinkState, Meter, ObjectsQuery, ObjectsView};
use protocol::{Fault, FromWorld, Input, Inside, Nodes, Session, Setup, Subject, Subscription, ToWorld};

pub const INGRESS_NGINX: &str = "https://raw.githubusercontent.com/kubernetes/ingress-nginx/controller-v1.14.0/deploy/static/provider/baremetal/deploy.yaml";

pub fn open() -> Page {
    let mut page = Page::open(Session::fresh(5, Setup::Serving(Nodes::FEW)));
    page.wait(2 * SECOND);
    page
}

pub fn look_at(page: &mut Page, query: ObjectsQuery) -> ObjectsView {
    let mut out = Vec::new();
    page.driver.handle(ToWorld::Subscribe(Subscription::Nothing), &mut out);
    page.driver.handle(ToWorld::Subscribe(Subscription::Objects(query)), &mut out);
    page.driver.pump(0, &mut || true, &mut out);
    let view =
        out.iter().find_map(|one| if let FromWorld::Inside(Inside::Objects(view)) = one { view.open() } else { None });
    let view = view.expect("a subscription is answered at once");
    let mut ids: Vec<u64> = cards(&view).map(|card| card.id).collect();
    ids.sort_unstable();
    assert!(ids.windows(2).all(|pair| pair[0] != pair[1]), "every card has its own id");
    assert!(view.links.iter().all(|link| ids.contains(&link.from) && ids.contains(&link.to)), "lines end at cards");
    view
}

pub fn look(page: &mut Page) -> ObjectsView {
    look_at(page, ObjectsQuery::default())
}

pub fn cards(view: &ObjectsView) -> impl Iterator<Item = &Card> {
    view.spaces.iter().flat_map(|space| space.cards())
}

#[track_caller]
pub fn card<'a>(view: &'a ObjectsView, kind: &str, name: &str) -> &'a Card {
    let is_it = |card: &&Card| card.role == CardRole::Object && card.subject.kind == kind && card.subject.name == name;
    cards(view).find(is_it).unwrap_or_else(|| panic!("no {kind} {name} in {:#?}", view.spaces))
}

/// The lines from a card: their states, and the kinds that they lead to.
pub fn lines<'a>(view: &'a ObjectsView, from: &Card) -> Vec<(LinkState, &'a str)> {
    let kind = |id: u64| cards(view).find(|card| card.id == id).map_or("", |card| &card.subject.kind);
    let mut all: Vec<_> =
        view.links.iter().filter(|link| link.from == from.id).map(|link| (link.state, kind(link.to))).collect();
    all.sort_by_key(|(state, kind)| (*state as u8, *kind));
    all
}

pub fn traffic(page: &mut Page, is_on: bool) {
    page.give(Input::Traffic { namespace: "default".into(), service: "website".into(), is_on });
}

fn meter(page: &mut Page) -> Meter {
    card(&look(page), "Service", "website").meter.clone().unwrap_or_default()
}

fn apply(page: &mut Page, object: &str) {
    let printed = page.run(&format!("echo '{object}' | kubectl apply -f -"));
    assert!(printed.last().is_some_and(|line| line.ends_with(" created")), "{printed:?}");
}

pub fn deny(page: &mut Page) {
    let spec = r#"{"podSelector":{"matchLabels":{"app":"web"}},"policyTypes":["Ingress"]}"#;
    apply(
        page,
        &format!(
            r#"{{"apiVersion":"networking.k8s.io/v1","kind":"NetworkPolicy","metadata":{{"name":"deny"}},"spec":{spec}}}"#
        ),
    );
}

/// The captions of a command's story, without the generated names and addresses.
fn story(page: &mut Page, line: &str) -> Vec<String> {
    page.run(line);
    let command = page.driver.world().commands().last().map_or(0, |command| command.id);
    let mut out = Vec::new();
    page.driver.handle(ToWorld::Replay(command), &mut out);
    let [FromWorld::Story(Some(story))] = out.as_slice() else { panic!("{line} is answered by {out:?}") };
    let word = |word: &str| match word {
        _ if word.starts_with("web-") => "POD".to_owned(),
        _ if word.starts_with("10.") => "ADDRESS".to_owned(),
        _ if word.starts_with("worker") => word.replace(['1', '2'], ""),
        _ => word.to_owned(),
    };
    story.steps.iter().map(|step| step.caption.split(' ').map(word).collect::<Vec<_>>().join(" ")).collect()
}

#[test]
fn the_first_cluster_has_a_service_in_front_of_its_pods() {
    let mut page = open();
    let view = look(&mut page);
    let spaces: Vec<(&str, bool)> = view.spaces.iter().map(|space| (&*space.name, space.is_open)).collect();
    assert_eq!((spaces[0], spaces.iter().filter(|(_, is_open)| *is_open).count()), (("default", true), 1));
    assert_eq!((view.spaces[0].apps.len(), view.spaces[0].shelf.len()), (1, 0));
    assert_eq!(lines(&view, card(&view, "Service", "website")), [(LinkState::Carries, "Pod"); 3]);
    assert_eq!(card(&view, "Deployment", "web").lines, ["3 of 3 ready"]);
    assert_eq!(page.run("kubectl expose deployment web --port=80"), ["service/web exposed"]);
    let all = ObjectsQuery {
        open: view.spaces.iter().map(|space| (space.name.clone(), true)).collect(),
        ..ObjectsQuery::default()
    };
    let troubled: Vec<Card> =
        cards(&look_at(&mut page, all)).filter(|card| !card.trouble.is_empty()).cloned().collect();
    assert_eq!(troubled, [], "a healthy cluster has no broken reference");
    let mut earlier = Page::open(Session::fresh(5, Setup::AtWork(Nodes::FEW)));
    assert_eq!(earlier.run("kubectl get services -o name"), ["service/kubernetes"]);
}

#[test]
fn a_broken_reference_has_its_reason() {
    let mut page = open();
    page.run("kubectl create configmap settings --from-literal=a=1; kubectl create service clusterip shop --tcp=80");
    page.run("kubectl create ingress door --class=nginx --rule=a.example/=gone:80 --rule=b.example/=website:81");
    page.run("kubectl create rolebinding reader --role=none --serviceaccount=default:default");
    let env = r#"[{"name":"B","valueFrom":{"configMapKeyRef":{"name":"settings","key":"b"}}}]"#;
    let volumes = r#"[{"name":"data","persistentVolumeClaim":{"claimName":"data"}}]"#;
    let spec = format!(r#"{{"containers":[{{"name":"c","image":"nginx","env":{env}}}],"volumes":{volumes}}}"#);
    apply(&mut page, &format!(r#"{{"apiVersion":"v1","kind":"Pod","metadata":{{"name":"app"}},"spec":{spec}}}"#));
    let view = look(&mut page);
    for (kind, name, trouble) in [
        ("ConfigMap", "settings", "has no key b"),
        ("PersistentVolumeClaim", "data", "does not exist"),
        ("Service", "gone", "does not exist"),
        ("Ingress", "door", "The Service website has no port 81"),
        ("Role", "none", "does not exist"),
    ] {
        assert_eq!(card(&view, kind, name).trouble, trouble, "{kind} {name}");
    }
    assert_eq!(lines(&view, card(&view, "Ingress", "door")), [(LinkState::Broken, "Service"); 2]);
    assert!(cards(&view).any(|card| card.title == "app=shop" && card.health == Health::Missing));
}

#[test]
fn a_stuck_rollout_shows_both_revisions_and_its_events() {
    let mut page = open();
    let before: Vec<u64> = cards(&look(&mut page)).map(|card| card.id).collect();
    page.run("kubectl set image deployment web nginx=nginx:nope");
    page.wait(10 * SECOND);
    let selected = Some(Subject { kind: "Deployment".into(), namespace: "default".into(), name: "web".into() });
    let view = look_at(&mut page, ObjectsQuery { selected, ..ObjectsQuery::default() });
    assert!(cards(&view).map(|card| card.id).take(before.len()).eq(before), "new cards come after the old ones");
    assert_eq!(card(&view, "Deployment", "web").trouble, "The rollout is stuck: pods of revision 2 are failing");
    assert_eq!(lines(&view, card(&view, "Service", "website")).last(), Some(&(LinkState::Waits, "Pod")));
    let details = view.details.expect("the Deployment exists");
    assert_eq!(details.key, "/registry/deployments/default/web");
    assert_eq!(details.yaml.lines().collect::<Vec<_>>(), page.run("kubectl get deployment web -o yaml"));
    let listed = page.run("kubectl events --for deployment/web");
    assert_eq!(details.events.len(), listed.len() - 1, "{listed:?}");
}

#[test]
fn many_pods_are_folded() {
    let mut page = open();
    page.run("kubectl scale deployment web --replicas=60; kubectl rollout status deployment web");
    let view = look(&mut page);
    let pods = &view.spaces[0].apps[0].workloads[0].groups[0].pods;
    assert_eq!((pods.len(), &*pods[3].title, &pods[3].bar), (4, "57 more pods", &vec![(Health::Good, 57)]));
    assert_eq!(lines(&view, card(&view, "Service", "website")).len(), 4);
}

#[test]
fn traffic_reaches_the_pods_until_a_policy_blocks_it() {
    let mut page = open();
    traffic(&mut page, true);
    page.wait(10 * SECOND);
    traffic(&mut page, false);
    page.wait(3 * SECOND);
    let (view, sent) = (look(&mut page), meter(&mut page));
    assert!((40..=42).contains(&sent.answered) && sent.failed == 0, "{sent:?}");
    let of_pods: Vec<u32> = cards(&view)
        .filter(|card| card.subject.kind == "Pod")
        .map(|card| card.meter.as_ref().map_or(0, |of| of.answered))
        .collect();
    assert!(of_pods.iter().all(|count| *count > 0) && of_pods.iter().sum::<u32>() == sent.answered, "{of_pods:?}");
    assert_eq!(page.run("kubectl logs -l app=web --tail=100 | grep -c 'GET / '"), [sent.answered.to_string()]);
    deny(&mut page);
    traffic(&mut page, true);
    page.wait(8 * SECOND);
    let (view, blocked) = (look(&mut page), meter(&mut page));
    assert_eq!(
        (blocked.answered, &*blocked.failure),
        (sent.answered, "The NetworkPolicy deny does not let the request in")
    );
    assert_eq!(card(&view, "NetworkPolicy", "deny").meter.as_ref().map(|meter| meter.failed), Some(blocked.failed));
    assert_eq!(lines(&view, card(&view, "Service", "website")), [(LinkState::Blocked, "Pod"); 3]);
    page.run("kubectl delete networkpolicy deny; kubectl scale deployment web --replicas=0");
    page.wait(3 * SECOND);
    assert_eq!(meter(&mut page).failure, "The rules on controlplane have no ready pod for the Service");
    page.run("kubectl delete service website");
    assert!(cards(&look(&mut page)).any(|card| card.role == CardRole::Sender(Some(4))), "it can still be stopped");
}

#[test]
fn a_view_that_reopens_without_etcd_has_the_last_objects() {
    let mut page = open();
    look(&mut page);
    page.run("mv /etc/kubernetes/manifests/etcd.yaml /tmp");
    page.wait(30 * SECOND);

    let view = look(&mut page);
    assert!(view.is_stale);
    card(&view, "Deployment", "web");
}

#[test]
fn a_view_that_first_opens_without_etcd_has_the_last_objects() {
    let mut page = open();
    page.run("mv /etc/kubernetes/manifests/etcd.yaml /tmp");
    page.wait(30 * SECOND);

    let view = look(&mut page);
    assert!(view.is_stale);
    card(&view, "Deployment", "web");
}

#[test]
fn traffic_follows_the_rules_of_a_stopped_kube_proxy() {
    let mut page = open();
    page.give(Input::Fault { component: "kube-proxy controlplane".into(), fault: Fault::Pause });
    page.run("kubectl delete pods -l app=web; kubectl rollout status deployment web");
    traffic(&mut page, true);
    page.wait(3 * SECOND);
    let meter = meter(&mut page);
    assert!(meter.answered == 0 && meter.failure.starts_with("No pod on worker"), "{meter:?}");
}

#[test]
fn looking_changes_nothing_and_a_session_replays_its_traffic() {
    let hash = |is_looking: bool| {
        let mut page = open();
        if is_looking {
            look(&mut page);
        }
        traffic(&mut page, true);
        page.run("kubectl rollout restart deployment web");
        page.wait(3 * SECOND);
        let replayed = Page::open(page.session.clone());
        assert_eq!(replayed.driver.world().trace_hash(), page.driver.world().trace_hash());
        page.driver.world().trace_hash()
    };
    assert_eq!(hash(true), hash(false));
}

#[test]
fn a_request_passes_its_ingress() {
    let mut page = open();
    page.run(&format!(
        "kubectl apply -f {INGRESS_NGINX}; kubectl -n ingress-nginx rollout status deployment ingress-nginx-controller"
    ));
    page.run("kubectl create ingress door --class=nginx --rule=shop.example/*=website:80; sleep 5");
    page.run(
        "port=$(kubectl -n ingress-nginx get service ingress-nginx-controller -o jsonpath='{.spec.ports[0].nodePort}')",
    );
    let told = story(&mut page, "curl -H 'Host: shop.example' 172.18.0.11:$port");
    assert!(told.contains(&"The pod POD answers 200 OK".to_owned()), "{told:#?}");
    let view = look(&mut page);
    for (kind, name) in [("Ingress", "door"), ("Service", "website")] {
        assert_eq!(card(&view, kind, name).meter.as_ref().map(|meter| meter.answered), Some(1), "{kind}");
    }
    let console = view.spaces[0].cards().find(|card| card.role == CardRole::Caller).expect("the console has called");
    assert_eq!(lines(&view, console), [(LinkState::Carries, "Ingress")]);
}

#[test]
fn the_story_of_a_request_names_the_service_and_the_pod() {
    let mut page = open();
    page.run("kubectl run client --image=busybox -- sleep 3600; kubectl wait --for=condition=Ready pod/client");
    let curl = "curl -m 3 $(kubectl get service website -o jsonpath={.spec.clusterIP})";
    let mut expected = [
        "curl connects to ADDRESS an address of the Service website",
        "On controlplane, the rules from kube-proxy pick the pod POD at ADDRESS",
        "The network carries the request from controlplane to worker",
        "The pod POD answers 200 OK",
    ];
    assert_eq!(story(&mut page, curl), expected);
    let mut told = story(&mut page, "kubectl exec client -- wget -qO- website");
    // The pods may be on the same node.
    told.retain(|caption| !caption.starts_with("The network"));
    assert_eq!(
        told,
        [
            "kubectl asks the API server for a program in client",
            "The API server passes the request on to the kubelet on worker",
            "The pod client asks the name server at ADDRESS for website.default.svc.cluster.local",
            "The pod client connects to ADDRESS an address of the Service website",
            "On worker, the rules from kube-proxy pick the pod POD at ADDRESS",
            "The pod POD answers 200 OK",
        ]
    );
    deny(&mut page);
    expected[3] = "The NetworkPolicy deny does not let the request in";
    assert_eq!(story(&mut page, curl), expected);
}

#[test]
fn callers_come_before_the_services_that_they_name_or_call() {
    let mut page = open();
    page.run("kubectl set env deployment web DB_HOST=db; kubectl rollout status deployment web");
    page.run("kubectl run client --image=busybox -- sleep 3600; kubectl wait --for=condition=Ready pod/client");
    page.run("kubectl exec client -- wget -qO- website");
    let view = look(&mut page);
    let depth = |kind: &str, name: &str| {
        let app = view.spaces[0].apps.iter().find(|app| app.cards().contains(&card(&view, kind, name)));
        app.and_then(|app| app.tier).map(|tier| tier.depth)
    };
    assert_eq!([depth("Pod", "client"), depth("Deployment", "web"), depth("Service", "db")], [0, 1, 2].map(Some));
    assert_eq!(lines(&view, card(&view, "Deployment", "web")), [(LinkState::Broken, "Service")]);
    assert!(cards(&view).all(|card| card.role != CardRole::Caller), "a client has one card");
    let steps = &view.spaces[0].apps[1].workloads[0].rollout;
    assert_eq!((steps[0].old, steps[steps.len() - 1].ready), (3, 3), "{steps:?}");
}

#[test]
fn a_binding_shows_all_its_subjects() {
    let mut page = open();
    let subjects = "--serviceaccount=default:robot --serviceaccount=default:robto --user=ana";
    page.run(&format!(
        "kubectl create sa robot; kubectl create clusterrolebinding boss --clusterrole=cluster-admin {subjects}"
    ));
    let view = look(&mut page);
    assert!(card(&view, "ClusterRoleBinding", "boss").lines.contains(&"also for User ana".to_owned()));
    assert_eq!(card(&view, "ServiceAccount", "robto").health, Health::Missing);
    assert_eq!(card(&view, "ClusterRole", "cluster-admin").lines, ["all resources: all verbs", "all URLs: all verbs"]);
}

#[test]
fn heavy_traffic_is_limited_and_counted_for_the_time_that_the_nodes_remember() {
    let mut page = open();
    page.give(Input::TrafficRate { namespace: "default".into(), service: "website".into(), rate: u64::MAX });
    page.wait(12 * SECOND);
    let meter = meter(&mut page);
    assert!(meter.span == 8 && (690..=800).contains(&meter.answered), "{meter:?}");
}

#[test]
fn an_image_has_a_line_to_the_service_that_it_needs() {
    let mut page = open();
    page.run("kubectl create deployment vote --image=dockersamples/examplevotingapp_vote");
    page.wait(5 * SECOND);
    let view = look(&mut page);
    assert_eq!(lines(&view, card(&view, "Deployment", "vote")), [(LinkState::Broken, "Service")]);
    assert_eq!(card(&view, "Service", "redis").lines, ["named in the image"]);
}

#[test]
fn a_pod_is_no_stand_in_once_it_starts_from_a_description() {
    let mut page = open();
    let start = |page: &mut Page, name: &str| {
        page.run(&format!("kubectl run {name} --image=example.org/shop:1"));
        page.wait(5 * SECOND);
        let state = card(&look(page), "Pod", name).lines[0].clone();
        (state, page.pods[&protocol::Part::pod("default", name)].is_stand_in)
    };

    assert_eq!(start(&mut page, "unknown"), ("Stand-in".into(), true));
    page.run("printf 'image: example.org/shop\\nports: 80\\n' > ~/shop.images");
    assert_eq!(start(&mut page, "described"), ("Running".into(), false));
}

#[test]
fn a_policy_blocks_the_line_of_a_stand_in() {
    let mut page = open();
    page.run("kubectl run shop --image=example.org/shop:1 --env=WEB_HOST=website");
    page.wait(5 * SECOND);
    let is_blocked = |page: &mut Page| look(page).links.iter().any(|link| link.state == LinkState::Blocked);
    assert!(!is_blocked(&mut page));
    let policy =
        "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: shut}, spec: {podSelector: {}}}";
    page.run(&format!("printf -- '---\\n%s' '{policy}' | kubectl create -f -"));
    page.wait(15 * SECOND);
    assert!(is_blocked(&mut page));
}

#[test]
fn an_object_of_a_kind_without_a_card_has_details() {
    let selected = Some(Subject { kind: "Lease".into(), namespace: "kube-node-lease".into(), name: "worker1".into() });
    let view = look_at(&mut open(), ObjectsQuery { selected, ..ObjectsQuery::default() });
    assert_eq!(view.details.expect("the Lease exists").key, "/registry/leases/kube-node-lease/worker1");
}
