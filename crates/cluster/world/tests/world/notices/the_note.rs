//! Generates the lists at the end of the note "What is simulated" from the ledger.

use ledger::{Gap, Mark, Marks};

use super::{cluster, typed};

const NOTE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../content/notes/55-what-is-simulated.md");
/// The first heading of the generated part.
const GENERATED: &str = "## Programs\n";

/// The headings for fields. Under each are the API's types with gaps, and where a learner meets them in a manifest.
const PLACES: &[(&str, &[(&str, &str)])] = &[
    (
        "Pods and containers",
        &[
            ("PodSpec", "a pod"),
            ("PodOS", "a pod's `os`"),
            ("PodAffinityTerm", "a pod affinity rule"),
            ("PodSecurityContext", "a pod's `securityContext`"),
            ("SecurityContext", "a container's `securityContext`"),
            ("Container", "a container"),
            ("Lifecycle", "a container's `lifecycle`"),
            ("ContainerPort", "a container's `ports`"),
            ("HTTPGetAction", "a probe or a lifecycle hook"),
            ("RuntimeClass", "a RuntimeClass"),
            ("MetricSpec", "the `metrics` of a HorizontalPodAutoscaler"),
        ],
    ),
    (
        "Storage",
        &[
            ("VolumeMount", "a container's `volumeMounts`"),
            ("Volume", "a pod's `volumes`"),
            ("VolumeProjection", "a projected volume"),
            ("PersistentVolumeSpec", "a PersistentVolume"),
            ("PersistentVolumeClaimSpec", "a PersistentVolumeClaim"),
            ("StorageClass", "a StorageClass"),
            ("CSIDriverSpec", "a CSIDriver"),
            ("CSINode", "a CSINode"),
            ("CSIStorageCapacity", "a CSIStorageCapacity"),
            ("VolumeAttachment", "a VolumeAttachment"),
            ("VolumeAttributesClass", "a VolumeAttributesClass"),
        ],
    ),
    (
        "Services and Ingresses",
        &[
            ("ServiceSpec", "a Service"),
            ("Endpoint", "an EndpointSlice"),
            ("IngressClassSpec", "an IngressClass"),
            ("IngressBackend", "the backend of an Ingress"),
        ],
    ),
    (
        "Devices, such as GPUs",
        &[
            ("DeviceClassSpec", "a DeviceClass"),
            ("DeviceClaim", "a ResourceClaim"),
            ("ExactDeviceRequest", "a ResourceClaim"),
            ("DeviceSubRequest", "a ResourceClaim"),
            ("DeviceToleration", "a ResourceClaim"),
            ("ResourceSliceSpec", "a ResourceSlice"),
            ("Device", "a ResourceSlice"),
            ("DeviceCapacity", "a ResourceSlice"),
            ("DeviceAttribute", "the `attributes` of a device"),
        ],
    ),
    (
        "Access to the API",
        &[
            ("ValidatingAdmissionPolicySpec", "a ValidatingAdmissionPolicy"),
            ("APIServiceSpec", "an APIService"),
            ("ResourceAttributes", "a SubjectAccessReview"),
            ("ClusterTrustBundle", "a ClusterTrustBundle"),
            ("LeaseSpec", "a Lease"),
            ("FlowSchema", "a FlowSchema"),
            ("PriorityLevelConfiguration", "a PriorityLevelConfiguration"),
        ],
    ),
];

/// What each configuration file is for.
const FILES: &[(&str, &str)] = &[
    ("KubeletConfiguration", "the kubelet's configuration file"),
    ("KubeProxyConfiguration", "kube-proxy's configuration file"),
    ("ClusterConfiguration", "kubeadm's configuration of the cluster"),
    ("containerd", "the configuration file of containerd, the container runtime"),
    ("Corefile", "the configuration file of CoreDNS, the cluster's DNS server"),
    ("kubelet.service", "the systemd unit that starts the kubelet"),
    ("containerd.service", "the systemd unit that starts containerd"),
    ("CNI", "the configuration file of a network plugin"),
    ("kubeconfig", "the kubeconfig file that a component uses to connect to the API server"),
];

/// The end of a sentence about each group of `container_api::SHALLOW_SERVERS`.
const SERVERS: &[(&str, &str)] = &[
    ("memcached mongo rabbitmq", "accept connections, but store nothing. To store data, use `redis` or `postgres`."),
    ("tomcat", "serves a fixed page, and does not run Java applications."),
    ("kube-state-metrics", "answers every request with `ok`, and exports no metrics. Use `kubectl get` instead."),
];

fn words_for(table: &[(&str, &'static str)], subject: &str) -> &'static str {
    let row = table.iter().find(|(known, _)| *known == subject);
    row.unwrap_or_else(|| panic!("add {subject} to its table in {}", file!())).1
}

/// Joins words as a sentence does: "a, b and c".
fn joined(words: &[String], conjunction: &str) -> String {
    match words {
        [others @ .., last] if !others.is_empty() => format!("{} {conjunction} {last}", others.join(", ")),
        _ => words.concat(),
    }
}

/// Names as code, in alphabetical order, each after a prefix such as `--`.
fn codes<'a>(prefix: &str, names: impl IntoIterator<Item = &'a str>) -> String {
    let mut names: Vec<_> = names.into_iter().collect();
    names.sort_unstable();
    names.dedup();

    joined(&names.iter().map(|name| format!("`{prefix}{name}`")).collect::<Vec<_>>(), "and")
}

/// The item of a list for a gap.
fn item(prefix: &str, gap: &Gap) -> String {
    format!("- {}: {}\n", codes(prefix, gap.names.split_whitespace()), gap.instead)
}

/// A paragraph with a label, or nothing if it has no content.
fn labeled(label: &str, names: &str) -> String {
    if names.is_empty() { String::new() } else { format!("**{label}:** {names}.\n\n") }
}

/// The lists for the flags of a program, or the settings in a file.
fn lists(marks: &Marks, prefix: &str) -> String {
    let known = ledger::flag_names(marks.subject);
    let inert = known.clone().unwrap_or_else(|| marks.inert.split_whitespace().collect());
    let inert = inert.into_iter().filter(|name| matches!(marks.of(name), Mark::Inert));
    let is_unmarked = |name: &&str| matches!(marks.of(name), Mark::Unmarked);
    let others = known.map(|known| codes(prefix, known.into_iter().filter(is_unmarked)));

    let gaps: String = marks.gaps.iter().map(|gap| item(prefix, gap)).collect();
    let gaps = if gaps.is_empty() { gaps } else { format!("**Different here:**\n\n{gaps}\n") };

    [
        labeled("Simulated", &codes(prefix, marks.simulated.split_whitespace())),
        gaps,
        labeled("No visible effect", &codes(prefix, inert)),
        labeled("Not simulated", others.as_deref().unwrap_or("all other settings")),
    ]
    .concat()
}

fn programs() -> String {
    let (installed, _) = typed(&mut cluster(), "ls -1 /usr/bin /usr/sbin /usr/local/bin");
    let installed = installed.lines().filter(|name| !name.is_empty() && !name.ends_with(':'));
    let listings = machine::Code::LINKED.packages.iter().flat_map(|package| package.listings);
    let downloaded = listings.filter(|listing| listing.directory.is_none()).flat_map(|listing| listing.names).copied();

    format!(
        "{GENERATED}\nThe following programs are installed on the nodes. Each one supports its most common options: {}.\n\n\
         You can also download these programs: {}.\n\n",
        codes("", installed),
        codes("", downloaded),
    )
}

fn images() -> String {
    let server =
        |(names, _): &(&str, &str)| format!("- {} {}\n", codes("", names.split(' ')), words_for(SERVERS, names));

    format!(
        "## Images\n\nKubarium recognizes an image by the last part of its name. For example, it treats \
         `docker.io/library/nginx` as `nginx`. Kubarium recognizes these images: {}.\n\n\
         Even for a recognized image, Kubarium does not run the real program. It runs an imitation, which listens on the \
         usual ports and answers common requests. Some imitations have further limits:\n\n\
         - `mysql` and `postgres` do not support transactions. Their text comparisons are also case-insensitive.\n{}\
         - `nginx` ignores these directives in its configuration file: {}.\n\n",
        codes("", container_api::images().map(|image| image.name)),
        container_api::SHALLOW_SERVERS.iter().map(server).collect::<String>(),
        codes("", ledger::NGINX.names.split_whitespace()),
    )
}

/// The items for the gaps of some types. A gap that several of them have gets one item.
fn field_items(places: &[(&str, &str)]) -> String {
    let mut items: Vec<(&Gap, Vec<String>)> = Vec::new();
    for &(subject, place) in places {
        for gap in ledger::fields().filter(|marks| marks.subject == subject).flat_map(|marks| marks.gaps) {
            match items.iter_mut().find(|(known, _)| (known.names, known.instead) == (gap.names, gap.instead)) {
                Some((_, found_in)) => found_in.push(place.to_owned()),
                None => items.push((gap, vec![place.to_owned()])),
            }
        }
    }

    let item = |(gap, mut found_in): (&Gap, Vec<String>)| {
        found_in.dedup();
        format!("- {} in {}: {}\n", codes("", gap.names.split_whitespace()), joined(&found_in, "or"), gap.instead)
    };
    items.into_iter().map(item).collect()
}

fn fields() -> String {
    for marks in ledger::fields().filter(|marks| !marks.gaps.is_empty()) {
        let has_place = PLACES.iter().flat_map(|(_, places)| *places).any(|(subject, _)| *subject == marks.subject);
        assert!(has_place, "add {} to PLACES in {}", marks.subject, file!());
    }
    let section = |(heading, places): &(&str, &[(&str, &str)])| format!("### {heading}\n\n{}\n", field_items(places));

    format!(
        "## Fields\n\nThe API server stores every field of a manifest, but some fields do not work here as they do on a real \
         cluster. The following lists name those fields, and say what happens here instead.\n\n{}\
         ### Fields with no visible effect\n\nThe following fields have no effect here. On a small real cluster, they \
         would make no visible difference either: {}.\n\n",
        PLACES.iter().map(section).collect::<String>(),
        codes("", ledger::fields().flat_map(|marks| marks.inert.split_whitespace())),
    )
}

fn flags() -> String {
    let section = |marks: &Marks| format!("### {}\n\n{}", marks.subject, lists(marks, "--"));

    format!(
        "## Flags of components\n\nThe command-line flags of each component fall into four groups:\n\n\
         - **Simulated:** The flag works as it does on a real cluster.\n\
         - **Different here:** The flag does not work as it does on a real cluster. The list says what happens instead.\n\
         - **No visible effect:** The flag makes no difference to how the cluster behaves here. On a real cluster, most \
         of these flags only adjust logging or performance.\n\
         - **Not simulated:** The flag can matter on a real cluster, but do not expect it to have an effect here. If you \
         change its value, the console shows a notice.\n\n{}",
        ledger::FLAGS.iter().map(section).collect::<String>(),
    )
}

fn settings() -> String {
    let section = |marks: &Marks| {
        let file = words_for(FILES, marks.subject);
        format!("### {}\n\nThese settings are in {file}.\n\n{}", marks.subject, lists(marks, ""))
    };

    format!(
        "## Settings\n\nComponents also read settings from configuration files. The settings fall into the same four groups \
         as the [flags](#flags-of-components).\n\n{}",
        ledger::SETTINGS.iter().map(section).collect::<String>(),
    )
}

fn annotations() -> String {
    let (unused, used): (Vec<&Marks>, Vec<_>) =
        ledger::ANNOTATIONS.iter().partition(|marks| marks.simulated.is_empty());
    let prefix = |marks: &Marks| format!("`{}/`", marks.subject);
    let working = |marks: &&Marks| {
        format!("- With the prefix {}: {}.\n", prefix(marks), codes("", marks.simulated.split_whitespace()))
    };
    let gaps = used.iter().flat_map(|marks| marks.gaps.iter().map(|gap| item(&format!("{}/", marks.subject), gap)));

    format!(
        "## Annotations\n\nMany add-ons read their settings from annotations. The names of an add-on's annotations share a \
         prefix, such as `metallb.io/`. For each of the following prefixes, only the listed annotations are simulated:\n\n{}\n\
         **Different here:**\n\n{}\n\
         Annotations that begin with {} have no effect here.\n\n",
        used.iter().map(working).collect::<String>(),
        gaps.collect::<String>(),
        joined(&unused.into_iter().map(prefix).collect::<Vec<_>>(), "or"),
    )
}

fn custom_kinds() -> String {
    format!(
        "## Custom kinds\n\nSome add-ons define their own kinds of objects, in their own API groups. You can install the \
         definitions of the following groups and create objects, but the add-ons' controllers do not run here:\n\n{}",
        ledger::GROUPS.iter().map(|gap| item("", gap)).collect::<String>(),
    )
}

#[test]
fn lists_what_is_simulated() {
    let note = std::fs::read_to_string(NOTE).expect("the note exists");
    let (written, _) = note.split_once(GENERATED).expect("it has the generated part");
    let generated = [programs(), images(), fields(), flags(), settings(), annotations(), custom_kinds()].concat();
    let current = format!("{written}{generated}");

    if std::env::var_os("KUBARIUM_REWRITE").is_some() {
        return std::fs::write(NOTE, current).expect("the note can be written");
    }
    assert!(note == current, "{NOTE} is out of date: run `cargo xtask rewrite`");
}
