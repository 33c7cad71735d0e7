//! The kubelet, the runtime, kube-proxy and CoreDNS.

use super::*;

pub fn pod(name: &str, step: PodStep) -> PodProgress {
    PodProgress {
        pod: object(name),
        since: 0,
        is_static: false,
        step,
        obstacle: None,
        retry_at: None,
        restarts: 0,
        probes: Vec::new(),
        volumes: vec!["token".into()],
        containers: vec![WantedContainer { name: "app".into(), image: "nginx".into() }],
    }
}

fn open_service(name: &str) -> crate::insides::Action {
    crate::insides::Action::Open(Part::service("default", name))
}

/// A kubelet whose runtime has a sandbox for each pod, with a container once that has started.
fn kubelet(pods: Vec<PodProgress>) -> Picture {
    let sandboxes = pods.iter().map(|pod| {
        let containers: &[_] = if pod.step > PodStep::Image { &[("app", 0, None)] } else { &[] };
        SandboxState { pod: pod.pod.clone(), ..sandbox(containers) }
    });
    let companion = Some(Companion { power: Power::Running, decisions: Some(holding(sandboxes.collect())) });
    let workers = PodWorkers { pods, heartbeat_at: Some(NOW - 5 * SECOND), has_runtime: true };
    picture_of(&Report { companion, ..report(Decisions::Kubelet(workers)) })
}

#[test]
fn the_kubelet_puts_a_pod_in_trouble_before_newer_ones() {
    let message = "rpc error: failed to pull: nginx:nope: not found".into();
    let obstacle = Some(Obstacle { reason: "ImagePullBackOff".into(), message });
    let stuck = PodProgress { obstacle, retry_at: Some(NOW + 20 * SECOND), ..pod("typo", PodStep::Image) };
    let picture = kubelet(vec![stuck, pod("web", PodStep::Ready)]);

    assert_looks_like("kubelet", &picture);
    assert_answers(&picture, &[("typo", open_pod("typo"))]);
    assert_shows(&picture, &["ImagePullBackOff next check in 20 s", "heartbeat 5 s ago"]);
    assert_shows(&picture, &["typo sandbox at 10.244.1.5 container app needs nginx volume token"]);
    assert_eq!(picture.pages, ["default/typo", "default/web"]);
    assert_eq!(picture.sentence, "The kubelet cannot get an image for typo: nginx:nope: not found");
    assert!(picture.is_trouble);
}

#[test]
fn the_consequence_of_a_failing_probe_depends_on_its_kind() {
    let sentence = |kind: &str| {
        let probes = vec![ProbeResults { kind: kind.into(), streak: 2, failure: Some("404".into()) }];
        kubelet(vec![PodProgress { probes, ..pod("web", PodStep::Readiness) }]).sentence
    };

    assert_eq!(
        sentence("Readiness"),
        "web fails its readiness probe (404). It keeps running, but Services leave it out."
    );
    assert!(sentence("Liveness").ends_with("the kubelet stops the container."));
}

/// A sandbox with containers, each with its name, its attempt and its exit code.
pub(super) fn sandbox(containers: &[(&str, i64, Option<i64>)]) -> SandboxState {
    let container = |&(name, attempt, exit_code): &(&str, i64, Option<i64>)| ContainerState {
        id: "0123".into(),
        name: name.into(),
        image: "docker.io/library/nginx".into(),
        attempt,
        started_at: 0,
        exit_code,
    };
    SandboxState {
        id: "4567".into(),
        pause_pid: 890,
        pod: object("web"),
        since: 0,
        address: Some("10.244.1.5".into()),
        is_ready: true,
        containers: containers.iter().map(container).collect(),
    }
}

fn holding(sandboxes: Vec<SandboxState>) -> Decisions {
    let images = vec!["docker.io/library/redis".into(), "docker.io/library/nginx".into()];
    Decisions::Runtime(RuntimeState { images, pulling: Vec::new(), sandboxes })
}

fn runtime(containers: &[(&str, i64, Option<i64>)]) -> Picture {
    picture(holding(vec![sandbox(containers)]))
}

#[test]
fn the_containers_of_a_sandbox_share_its_address() {
    let picture = runtime(&[("app", 0, None), ("cache", 0, None)]);

    assert_looks_like("runtime", &picture);
    assert_answers(&picture, &[("web", open_pod("web"))]);
    assert_shows(
        &picture,
        &[
            "nginx redis 2 images",
            "web sandbox at 10.244.1.5 Pod ID 4567, held by the process pause (PID 890)",
            "app running nginx ID 0123 container cache running",
        ],
    );
    assert_eq!(
        picture.sentence,
        "The runtime runs 2 containers in the sandbox of web, where they share the address 10.244.1.5."
    );
}

#[test]
fn the_runtime_only_shows_the_latest_attempt_of_a_container() {
    let restarted = runtime(&[("app", 0, Some(1)), ("app", 1, None)]);
    assert_shows(&restarted, &["(PID 890) container app running, after 1 restart"]);
    assert!(restarted.sentence.starts_with("The runtime replaced app with a new container."));
    assert!(!restarted.is_trouble);

    let crashed = runtime(&[("app", 0, Some(137))]);
    assert!(crashed.sentence.starts_with("The container app of web exited with 137."));
    assert_shows(&crashed, &["sandbox at 10.244.1.5", "container app ✕ exited with 137"]);
    assert!(crashed.is_trouble);
}

fn proxy(ready: &[&str], unready: &[&str]) -> Picture {
    let backend = |pod: &&str| Backend {
        address: "10.244.1.5".into(),
        port: 8080,
        pod: Some((*pod).into()),
        node: Some("worker1".into()),
        is_stale: false,
        connections: 0,
    };
    let website = ServicePort {
        service: object("website"),
        address: "10.96.0.20".into(),
        port: 80,
        protocol: "TCP".into(),
        is_sticky: false,
        backends: ready.iter().map(backend).collect(),
        omitted: unready.iter().map(|pod| ((*pod).into(), false)).collect(),
        used_at: None,
        picked: None,
    };

    let own = ServicePort { service: object("kubernetes"), address: "10.96.0.1".into(), ..website.clone() };
    picture(Decisions::Proxy(ServiceRules { ports: vec![website, own] }))
}

#[test]
fn kube_proxy_shows_your_service_with_its_ready_pods() {
    let picture = proxy(&["web-1", "web-2"], &["web-3"]);

    assert_looks_like("kube-proxy", &picture);
    assert_answers(&picture, &[("website", open_service("website")), ("web-1", open_pod("web-1"))]);
    assert_shows(&picture, &["website 10.96.0.20:80/TCP", "pick 1 of 2 at random", "web-3 not ready, so no rule"]);
    assert!(picture.sentence.ends_with("to one of 2 endpoints."));
    assert_shows(&picture, &["kernel of worker1", "web-1 10.244.1.5:8080 on worker1"]);
}

#[test]
fn the_pod_that_your_request_has_reached_is_shown_even_among_many() {
    let backend = |number: u8| Backend {
        address: format!("10.244.1.{number}"),
        port: 80,
        pod: Some(format!("web-{number}")),
        node: None,
        is_stale: false,
        connections: 1,
    };
    let port = ServicePort {
        service: object("website"),
        address: "10.96.0.20".into(),
        port: 80,
        protocol: "TCP".into(),
        is_sticky: false,
        backends: (1..=6).map(backend).collect(),
        omitted: Vec::new(),
        used_at: Some(NOW),
        picked: Some("10.244.1.6".into()),
    };
    let picture = picture(Decisions::Proxy(ServiceRules { ports: vec![port] }));

    assert_shows(&picture, &["web-6 10.244.1.6:80", "Not shown: 1 more pod"]);
    assert!(picture.sentence.ends_with("Yours went to web-6."));
}

#[test]
fn a_service_without_endpoints_blocks_connections() {
    let picture = proxy(&[], &[]);

    assert_shows(&picture, &["✕ let nothing through", "No endpoint"]);
    assert!(picture.sentence.ends_with("a rule that blocks connections to 10.96.0.20."));
    assert!(picture.is_trouble);
}

fn dns(queries: Vec<(&str, DnsAnswer)>) -> Picture {
    let query = |(name, answer): (&str, DnsAnswer)| DnsQuery {
        at: NOW,
        source: "10.244.1.5".into(),
        pod: Some("web".into()),
        name: name.into(),
        kind: "A".into(),
        answer,
    };

    picture(Decisions::Dns(NameService {
        servers: vec![ObjectName::new("kube-system", "coredns-1")],
        records: vec![(object("website"), "10.96.0.20".into())],
        queries: queries.into_iter().map(query).collect(),
    }))
}

#[test]
fn coredns_joins_the_queries_of_one_lookup() {
    let picture = dns(vec![
        ("db.shop.default.svc.cluster.local", DnsAnswer::NoSuchName),
        ("db.shop.svc.cluster.local", DnsAnswer::Records(vec!["10.96.0.30".into()])),
    ]);

    assert_eq!(picture.pages.len(), 1);
    assert_shows(&picture, &["✕ No such name NXDOMAIN", "✓ 10.96.0.30 1 record"]);
    assert_eq!(
        picture.sentence,
        "The client tried db.shop with one search domain after another, until CoreDNS knew db.shop.svc.cluster.local."
    );
}

#[test]
fn a_name_with_a_typo_fails_with_every_search_domain() {
    let names = ["websiet.default.svc.cluster.local", "websiet.svc.cluster.local", "websiet.cluster.local"];
    let picture = dns(names.map(|name| (name, DnsAnswer::NoSuchName)).into());

    assert_eq!(picture.sentence, "The client tried 3 names for websiet, and CoreDNS found none of them.");
    assert!(picture.is_trouble);
}

#[test]
fn before_any_query_coredns_shows_what_it_knows() {
    let picture = dns(Vec::new());

    assert_shows(&picture, &["Service website", "10.96.0.20"]);
    assert_answers(&picture, &[("website", open_service("website"))]);
    assert!(picture.sentence.starts_with("No lookup is on record."));
}
