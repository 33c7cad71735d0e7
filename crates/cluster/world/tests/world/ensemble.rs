//! The facts for the picture of the objects that a lesson names.

use crate::objects::{INGRESS_NGINX, open};
use crate::stored::Page;
use calendar::micros::SECOND;
use protocol::mechanisms::{Answer, Detail, Ensemble, Facts, Mechanism, Query};
use protocol::objects::{Health, Packed};
use protocol::selection::Objects;
use protocol::{FromWorld, Input, Inside, TerminalId, ToWorld};

fn show(page: &mut Page, kinds: &[&str], details: Vec<Detail>) {
    let all = |kind: &&str| Objects { kind: kind.to_string(), namespace: Some("default".into()), name: None };
    let objects = kinds.iter().map(all).collect();
    let query = Query { mechanism: Mechanism::Ensemble(details), objects, nodes: Vec::new() };
    page.driver.handle(ToWorld::Mechanism(Packed::of(&query)), &mut Vec::new());
}

/// Runs a line, which has to change the picture.
fn after(page: &mut Page, line: &str) -> Ensemble {
    let mut out = Vec::new();
    page.driver.handle(ToWorld::Input(Input::Submit { terminal: TerminalId(0), text: line.into() }), &mut out);
    for _ in 0..20 {
        page.driver.pump(SECOND / 5, &mut || true, &mut out);
    }

    let report = |it: &FromWorld| if let FromWorld::Inside(Inside::Mechanism(it)) = it { it.open() } else { None };
    match out.iter().filter_map(report).flat_map(|report| report.samples).next_back() {
        Some((_, Facts::Ensemble(ensemble))) => *ensemble,
        other => panic!("{line} gives {other:?}"),
    }
}

fn way(ensemble: &Ensemble) -> (Vec<&str>, Answer) {
    let way = &ensemble.trip.as_ref().expect("there was a request").ways[0];
    (way.stops.iter().map(|stop| ensemble.items[*stop].subject.kind.as_str()).collect(), way.answer)
}

#[test]
fn a_fault_shows_without_its_cause_until_it_is_repaired_and_a_request_passes_its_ingress() {
    let mut page = open();
    show(&mut page, &["Ingress", "Service", "Deployment"], vec![Detail::Labels]);

    let found = after(&mut page, "kubectl get -lapp=wbe -o wide po,cm").search.expect("the selector is noticed");
    assert!(found.candidates.iter().all(|(_, is_match)| !is_match));

    let broken = after(&mut page, "kubectl set selector service website app=wbe");
    assert!(broken.ties.is_empty() && broken.search.is_none());
    assert!(broken.items.iter().all(|item| item.cause.is_none() && item.subject.name.starts_with("web")));

    let refused = after(&mut page, "curl $(kubectl get service website -o jsonpath={.spec.clusterIP})");
    assert_eq!(way(&refused), (vec!["Service"], Answer::Refused));

    let repaired = after(&mut page, "kubectl set selector service website app=web");
    assert!(repaired.trip.is_none() && repaired.items.iter().all(|item| item.health == Health::Good));

    page.run("kubectl run client --image=nginx; kubectl wait --for=condition=Ready pod/client");
    let series = after(&mut page, "kubectl exec client -- sh -c 'for i in 1 2 3; do curl -s website; done'");
    assert_eq!(series.trip.iter().flat_map(|trip| &trip.ways).filter_map(|way| way.count).sum::<u32>(), 3);

    let deleted = after(&mut page, "kubectl delete pod client --now");
    assert!(deleted.trip.is_some_and(|trip| trip.is_client_deleted) && deleted.refusal.is_none());

    page.run(&format!("kubectl apply -f {INGRESS_NGINX}"));
    page.run("kubectl -n ingress-nginx rollout status deployment ingress-nginx-controller; sleep 2");
    page.run("kubectl create ingress shop --class=nginx --rule='shop.example/*=website:80'; sleep 5");
    let address = "$(kubectl -n ingress-nginx get service ingress-nginx-controller -o jsonpath={.spec.clusterIP})";
    let routed = after(&mut page, &format!("curl -H 'Host: shop.example' {address}"));
    assert_eq!(way(&routed), (vec!["Ingress", "Service", "Pod"], Answer::Http(200)));
}

#[test]
fn a_deleted_pod_stays_in_its_owner_until_your_next_change() {
    let mut page = open();
    show(&mut page, &["Deployment"], Vec::new());
    let traces = |ensemble: &Ensemble| ensemble.items.iter().filter(|it| it.is_deleted && it.within.is_some()).count();
    let pods = after(&mut page, "true").items.iter().filter(|item| item.is_replica).count();

    assert!(pods > 0);
    assert_eq!(traces(&after(&mut page, "kubectl delete pods --all --now")), pods);

    let refused = after(&mut page, "kubectl create deployment web --image=nginx");
    assert_eq!((traces(&refused), refused.refusal.map(|refusal| refusal.code)), (pods, Some(409)));

    assert_eq!(traces(&after(&mut page, "kubectl create configmap next")), 0);

    show(&mut page, &["ConfigMap"], Vec::new());
    let brief = after(&mut page, "kubectl create configmap brief; kubectl delete configmap brief");
    assert!(brief.items.iter().any(|item| item.is_deleted && item.subject.name == "brief"));
}

#[test]
fn an_object_has_the_resource_version_that_kubectl_prints() {
    let mut page = open();
    show(&mut page, &["ConfigMap"], Vec::from_iter(Detail::named("ConfigMap.metadata.resourceVersion")));
    let ensemble = after(&mut page, "kubectl create configmap menu");
    let menu = ensemble.items.iter().find(|item| item.subject.name == "menu").expect("it is drawn");

    let printed = page.run("kubectl get configmap menu -o yaml");
    let [(name, value)] = &menu.fields[..] else { panic!("{menu:?}") };
    assert!(printed.iter().any(|line| line.trim() == format!("{name}: \"{value}\"")), "{printed:?}");
}
