//! Damages a working cluster in one random place, among harmless changes, and asks "Why?". The damage knows nothing of
//! the rules: it takes any field, flag, file or permission.

use crate::why::ask;
use crate::why_experiments::{application, enter};
use json::{Value, json};
use machine_api::MANIFESTS;
use machine_api::why::Question;
use protocol::{Nodes, Step};
use sim::Random;
use world::World;

/// The keys of the objects whose fields are damaged begin like this.
const OBJECTS: [&str; 12] = [
    "/registry/configmaps/default/page",
    "/registry/configmaps/default/web",
    "/registry/configmaps/kube-system/coredns",
    "/registry/configmaps/kube-system/kube-proxy",
    "/registry/daemonsets/",
    "/registry/deployments/",
    "/registry/minions/",
    "/registry/networkpolicies/",
    "/registry/resourcequotas/",
    "/registry/secrets/default/",
    "/registry/services/specs/default/",
    "/registry/services/specs/kube-system/",
];
/// The roles and bindings that something in this cluster uses have these names.
const PERMISSIONS: [&str; 10] = [
    "worker",
    "system:kube-scheduler",
    "system:kube-controller-manager",
    "system:coredns",
    "system:node-proxier",
    "kubeadm:node-proxier",
    "system:controller:deployment-controller",
    "system:controller:replicaset-controller",
    "system:controller:endpointslice-controller",
    "system:volume-scheduler",
];
const FOLDERS: [&str; 4] = ["/etc/kubernetes/", "/var/lib/kubelet/", "/etc/cni/", "/etc/containerd/"];

/// Changes that cannot cause any fault.
const HARMLESS: [&str; 5] = [
    "kubectl create configmap harmless-$RANDOM --from-literal=a=b",
    "kubectl label service api harmless=$RANDOM --overwrite",
    "kubectl annotate node worker1 harmless=$RANDOM --overwrite",
    "kubectl set env deployment/client harmless=$RANDOM",
    "ssh worker2 'echo \\# harmless >> /var/lib/kubelet/config.yaml'",
];
/// Makes everything that starts a pod do its work.
const EXERCISE: &str = "kubectl rollout restart deployment api front worker client --request-timeout=3s; sleep 60";
/// Succeeds if the cluster and the application work.
const HEALTH: &str = "api() { kubectl --request-timeout=3s \"$@\"; }; api get nodes > /tmp/nodes && ! grep NotReady /tmp/nodes \
    && api rollout status deployment --timeout=3s && api get pods > /tmp/pods && ! grep -e 0/1 -e ago /tmp/pods";
const REQUEST: &str = "kubectl exec deployment/client --request-timeout=3s -- wget -q -T 3 -O- http://front";

/// How `why` has done with one seed.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Outcome {
    NoSymptom,
    /// It names the damage and nothing else, and an experiment confirms it.
    Proved,
    /// The same without the confirmation.
    Suspected,
    NamesNothing,
    NamesAnother,
}

fn pick<'a, T>(random: &mut Random, all: &'a [T]) -> &'a T {
    &all[random.below(all.len() as u64) as usize]
}

fn quoted(text: &str) -> String {
    format!("'{}'", text.replace('\'', r"'\''"))
}

/// The JSON pointers of the single values in a value.
fn leaves(pointer: &str, value: &Value) -> Vec<String> {
    let escaped = |name: &str| name.replace('~', "~0").replace('/', "~1");
    match value {
        Value::Null => Vec::new(),
        Value::Object(all) => {
            all.iter().flat_map(|(name, it)| leaves(&format!("{pointer}/{}", escaped(name)), it)).collect()
        }
        Value::Array(all) => {
            all.iter().enumerate().flat_map(|(at, it)| leaves(&format!("{pointer}/{at}"), it)).collect()
        }
        _ => vec![pointer.to_owned()],
    }
}

/// A text with a typing mistake in one of its letters or digits.
fn mistyped(random: &mut Random, text: &str) -> String {
    let places: Vec<usize> = text.match_indices(|c: char| c.is_ascii_alphanumeric()).map(|(at, _)| at).collect();
    if places.is_empty() {
        return format!("{text}x");
    }

    let at = *pick(random, &places);
    let wrong = match text.as_bytes()[at] {
        b'7' => "8",
        b'0'..=b'9' => "7",
        b'x' => "y",
        _ => "x",
    };
    [&text[..at], wrong, &text[at + 1..]].concat()
}

/// A command that changes or removes one value in these parts of an object.
fn patch(random: &mut Random, object: &Value, parts: &[&str]) -> String {
    let pointers: Vec<String> = parts.iter().flat_map(|part| leaves(part, object.at(part))).collect();
    let path = pick(random, &pointers);

    let old = object.at(path);
    let value: Value = match (old.as_bool(), old.as_i64()) {
        (Some(flag), _) => (!flag).into(),
        (_, Some(number)) => (*pick(random, &[0, number + 1, number * 10])).into(),
        _ => mistyped(random, old.text()).into(),
    };

    let removal = json!({"op": "remove", "path": path.as_str()});
    let operation =
        if random.below(4) == 0 { removal } else { json!({"op": "replace", "path": path.as_str(), "value": value}) };
    format!("kubectl patch {} --type=json -p {}", address(object), quoted(&format!("[{operation}]")))
}

fn address(object: &Value) -> String {
    let namespace = object["metadata"]["namespace"].as_str().unwrap_or("default");
    format!("{} {} -n {namespace}", object["kind"].text(), object["metadata"]["name"].text())
}

fn objects(world: &World, starts: &[&str]) -> Vec<Value> {
    starts.iter().flat_map(|start| world.stored(start)).filter_map(|kv| kube_api::stored::read(&kv.value)).collect()
}

/// A command that mistypes or removes one of the lines of a file that pass a test.
fn edit(random: &mut Random, path: &str, text: &str, matters: fn(&str) -> bool) -> Option<String> {
    let lines: Vec<(usize, &str)> = text.lines().enumerate().filter(|(_, line)| matters(line)).collect();
    let (index, line) = (!lines.is_empty()).then(|| *pick(random, &lines))?;

    let replacement = mistyped(random, line).replace('\\', r"\\").replace('&', r"\&").replace('|', r"\|");
    let action = if random.below(4) == 0 { "d".to_owned() } else { format!("s|.*|{replacement}|") };
    Some(format!("sed -i {} {path}", quoted(&format!("{}{action}", index + 1))))
}

fn damage(random: &mut Random, world: &World) -> String {
    let read = |path: &str| String::from_utf8_lossy(&world.machine().read(path).unwrap_or_default()).into_owned();

    match random.below(6) {
        0..3 => {
            let object = pick(random, &objects(world, &OBJECTS)).clone();
            patch(random, &object, &["/spec", "/data", "/metadata/labels"])
        }
        3 => {
            let name = pick(random, &["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"]);
            let path = format!("{MANIFESTS}/{name}.yaml");
            edit(random, &path, &read(&path), |line| line.contains("- --")).expect("it has flags")
        }
        4 => {
            let node = pick(random, &["", "worker1:", "worker2:"]);
            let mut paths = world.machine().paths();
            paths.retain(|path| FOLDERS.iter().any(|folder| path.starts_with(&format!("{node}{folder}"))));

            let place = pick(random, &paths);
            let path = &place[node.len()..];
            let edited = edit(random, path, &read(place), |line| line.contains([':', '=']) && line.len() < 200);
            let change = edited.filter(|_| random.below(4) > 0).unwrap_or_else(|| format!("rm {path}"));

            let script = format!("{change}; systemctl restart kubelet");
            node.strip_suffix(':').map_or(script.clone(), |node| format!("ssh {node} {}", quoted(&script)))
        }
        _ => {
            let mut all = objects(world, &["/registry/role", "/registry/clusterrole"]);
            all.retain(|object| PERMISSIONS.contains(&object["metadata"]["name"].text()));

            let object = pick(random, &all);
            match random.below(3) {
                0 => format!("kubectl delete {}", address(object)),
                _ => patch(random, object, &["/rules", "/subjects"]),
            }
        }
    }
}

fn play(prepared: &World, seed: u64) -> Outcome {
    let random = &mut Random::new(seed);
    let world = &mut prepared.fork();

    enter(world, pick::<&str>(random, &HARMLESS));
    let line = damage(random, world);
    let (damaged_at, code) = enter(world, &line);
    if code != 0 {
        return Outcome::NoSymptom;
    }

    enter(world, pick::<&str>(random, &HARMLESS));
    enter(world, EXERCISE);
    let is_healthy = enter(world, HEALTH).1 == 0;
    let is_served = enter(world, REQUEST).1 == 0;
    if is_healthy && is_served {
        return Outcome::NoSymptom;
    }

    let before = (world.trace_hash(), world.stored_revision(), world.now());
    let answers = world.investigate(&Question::Cluster).expect("the question is valid");
    assert_eq!((world.trace_hash(), world.stored_revision(), world.now()), before, "seed {seed}");

    let steps: Vec<&Step> = answers.iter().flat_map(|why| &why.steps).collect();
    let is_change = |step: &&Step| step.input.is_some() || step.text.contains("an earlier command");
    let is_proved = |step: &&Step| step.text.contains("the fault is gone");
    let (own, others): (Vec<&Step>, Vec<&Step>) =
        steps.iter().copied().filter(is_change).partition(|step| step.input == Some(damaged_at));

    let outcome = match &own[..] {
        _ if !others.is_empty() => Outcome::NamesAnother,
        [] => Outcome::NamesNothing,
        _ if own.iter().any(is_proved) => Outcome::Proved,
        _ => Outcome::Suspected,
    };
    println!("seed {seed}: {outcome:?}: {line}");
    if outcome != Outcome::Proved {
        steps.iter().for_each(|step| println!("    {}", step.text));
    }

    let is_alone = |step: &&Step| step.text.contains("without this change, the fault is gone");
    assert!(!others.iter().copied().filter(is_alone).any(|step| step.text.contains("harmless")), "seed {seed}");
    outcome
}

#[test]
fn it_names_a_random_damage_and_no_other_change() {
    let mut prepared = application(Nodes::FEW, include_str!("why_damage.yaml"));
    // The files of a worker only exist once somebody has logged in.
    ask(&mut prepared, "ssh worker1 true; ssh worker2 true");
    let health = ask(&mut prepared, &format!("{HEALTH} && {REQUEST}"));
    assert!(health.ends_with("open"), "{health}");

    let seeds = if sample::is_all() { sample::seeds(100) } else { 0..6 };
    let outcomes: Vec<Outcome> = seeds.map(|seed| play(&prepared, seed)).collect();

    let count = |outcome| outcomes.iter().filter(|other| **other == outcome).count();
    let kinds = [Outcome::NoSymptom, Outcome::Proved, Outcome::Suspected, Outcome::NamesNothing, Outcome::NamesAnother];
    println!("{:?}", kinds.map(|kind| (kind, count(kind))));

    if sample::is_all() {
        let named = count(Outcome::Proved) + count(Outcome::Suspected);
        assert!(10 * named >= 9 * (outcomes.len() - count(Outcome::NoSymptom)));
    }
}
