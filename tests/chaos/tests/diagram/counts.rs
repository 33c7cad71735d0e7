//! The list of records accounts for every object of yours, however many objects and namespaces there are.

use crate::drawing::Drawing;
use crate::session::{SIZES, Session};
use calendar::micros::SECOND;
use lesson::spotlight::Spotlight;
use picture::diagram::Sight;
use picture::press::Fold;
use picture::records::List;
use sim::Random;

const OBJECTS_MAX: u64 = 300;
const NAMESPACES_MAX: u64 = 30;

/// The kinds that the test creates, as `kubectl get` takes them.
const KINDS: &str = "configmaps,secrets,serviceaccounts,services,deployments";
/// The rest of a manifest of each kind, after its metadata. `NAME` stands for the object's name.
const BODIES: [&str; 5] = [
    "apiVersion: v1, kind: ConfigMap",
    "apiVersion: v1, kind: Secret",
    "apiVersion: v1, kind: ServiceAccount",
    "apiVersion: v1, kind: Service, spec: {type: ExternalName, externalName: example.com}",
    "apiVersion: apps/v1, kind: Deployment, spec: {replicas: 0, selector: {matchLabels: {app: NAME}}, \
     template: {metadata: {labels: {app: NAME}}, spec: {containers: [{name: main, image: nginx}]}}}",
];

fn list(session: &Session, size: (f32, f32), unfolded: &[Fold]) -> List {
    let spotlight = Spotlight::default();
    Drawing::of(&Sight::new(&session.scene, &session.objects, None, &spotlight, unfolded), size).list
}

/// The objects that have a row, and those that the list only counts.
fn accounted(list: &List) -> usize {
    list.hidden + list.rows.iter().filter(|laid| !laid.row.is_inner && !laid.row.kind.is_empty()).count()
}

fn create_at_random(session: &mut Session, namespaces: u64, objects: u64, random: &mut Random) {
    let mut manifests: Vec<String> = (0..namespaces)
        .map(|number| format!("{{apiVersion: v1, kind: Namespace, metadata: {{name: team-{number}}}}}"))
        .collect();
    for number in 0..objects {
        let body = BODIES[random.below(BODIES.len() as u64) as usize];
        let metadata = format!("{{name: NAME, namespace: team-{}, labels: {{by: test}}}}", random.below(namespaces));
        manifests.push(format!("{{metadata: {metadata}, {body}}}").replace("NAME", &format!("thing-{number}")));
    }

    session.run(&format!("kubectl create -f - > /dev/null <<'EOF'\n{}\nEOF", manifests.join("\n---\n")));
    session.wait(30 * SECOND);
}

#[test]
fn the_rows_and_the_count_add_up_to_the_store() {
    for (round, seed) in sample::seeds(3).enumerate() {
        let mut random = Random::new(seed);
        let (namespaces, objects) = match round {
            0 => (NAMESPACES_MAX, OBJECTS_MAX),
            _ => (1 + random.below(NAMESPACES_MAX), 1 + random.below(OBJECTS_MAX)),
        };
        let mut session = Session::open(seed);
        let before = accounted(&list(&session, SIZES[0], &[]));

        create_at_random(&mut session, namespaces, objects, &mut random);
        let stored = session.output_of(&format!("kubectl get {KINDS} -A -l by=test -o name")).lines().count();
        assert_eq!(stored as u64, objects);

        for size in SIZES {
            for unfolded in [&[][..], &[Fold::Objects]] {
                let list = list(&session, size, unfolded);
                assert_eq!(accounted(&list), before + stored, "seed {seed}, {size:?}, {unfolded:?}: {list:#?}");
            }
        }
    }
}

#[test]
fn a_broken_object_in_the_last_namespace_gets_a_row() {
    let mut session = Session::open(sample::seed());
    create_at_random(&mut session, NAMESPACES_MAX, OBJECTS_MAX, &mut Random::new(sample::seed()));
    session.run("kubectl create namespace zoo; kubectl create deployment zebra -n zoo --image=nginx:no-such-tag");
    session.wait(20 * SECOND);

    for size in SIZES {
        let list = list(&session, size, &[]);
        assert!(list.rows.iter().any(|laid| laid.row.name == "zoo/zebra"), "{size:?}: {list:#?}");
    }
}
