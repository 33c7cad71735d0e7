//! The containers and the volumes of the subject's newest pod.

use super::{Reader, node_of};
use json::Value;
use kube_api::Object;
use protocol::Subject;
use protocol::mechanisms::{Container, ContainerRole, Contents, Facts, RunState, Source, Supply};

/// The fields with the containers of each role, and with their statuses.
const LISTS: [(ContainerRole, &str, &str); 3] = [
    (ContainerRole::Init, "/spec/initContainers", "/status/initContainerStatuses"),
    (ContainerRole::Main, "/spec/containers", "/status/containerStatuses"),
    (ContainerRole::Ephemeral, "/spec/ephemeralContainers", "/status/ephemeralContainerStatuses"),
];
/// Where a volume or a variable names an object, with the object's kind.
const REFERENCES: [(&str, &str); 7] = [
    ("/persistentVolumeClaim/claimName", "PersistentVolumeClaim"),
    ("/configMap/name", "ConfigMap"),
    ("/secret/secretName", "Secret"),
    ("/configMapRef/name", "ConfigMap"),
    ("/secretRef/name", "Secret"),
    ("/valueFrom/configMapKeyRef/name", "ConfigMap"),
    ("/valueFrom/secretKeyRef/name", "Secret"),
];
/// The most entries of a ConfigMap that are shown, and the most bytes of their values.
const ENTRIES_MAX: usize = 3;
const VALUE_MAX: usize = 24;

pub(super) fn of(reader: &Reader) -> Option<Facts> {
    let stored = reader.pods().pop()?;
    let pod = &stored.object;
    let mut contents = Contents {
        pod: pod.name().into(),
        node: node_of(stored).into(),
        address: pod.text("/status/podIP").into(),
        cause: stored.diagnosis.cause.clone(),
        shares_processes: pod.flag("/spec/shareProcessNamespace") || pod.flag("/spec/hostPID"),
        containers: Vec::new(),
        supplies: Vec::new(),
    };

    for (container, spec) in containers(pod) {
        contents.containers.push(container);

        for (source, path) in sources(reader, pod, spec) {
            let user = (spec["name"].text().to_owned(), path);
            match contents.supplies.iter_mut().find(|supply| supply.source == source) {
                Some(supply) if supply.users.contains(&user) => {}
                Some(supply) => supply.users.push(user),
                None => contents.supplies.push(Supply { source, users: vec![user] }),
            }
        }
    }
    Some(Facts::Contents(contents))
}

/// The containers of a pod, each with its specification.
pub(super) fn containers(pod: &Object) -> Vec<(Container, &Value)> {
    let mut all = Vec::new();
    for (role, specs, statuses) in LISTS {
        for spec in pod.list(specs) {
            let status = pod.list(statuses).iter().find(|status| status["name"] == spec["name"]);
            all.push((container(pod, role, spec, status), spec));
        }
    }
    all
}

fn container(pod: &Object, role: ContainerRole, spec: &Value, status: Option<&Value>) -> Container {
    let security = |field: &str| spec["securityContext"].get(field).unwrap_or(&pod["spec"]["securityContext"][field]);
    let is_sidecar = role == ContainerRole::Init && spec["restartPolicy"] == "Always";
    let variables = spec["env"].items().iter().filter(|variable| variable.get("valueFrom").is_none());

    Container {
        name: spec["name"].text().into(),
        role: if is_sidecar { ContainerRole::Sidecar } else { role },
        image: spec["image"].text().into(),
        command: spec["command"].items().iter().map(|word| word.text().to_owned()).collect(),
        variables: variables.map(|variable| variable["name"].text().to_owned()).collect(),
        state: status.map_or(RunState::Waiting(String::new()), |status| run_state(&status["state"])),
        user: security("runAsUser").as_i64(),
        forbids_root: *security("runAsNonRoot") == true,
        target: spec["targetContainerName"].as_str().map(str::to_owned),
    }
}

fn run_state(state: &Value) -> RunState {
    match (state["terminated"]["exitCode"].as_i64(), state["waiting"]["reason"].text()) {
        _ if state["running"].is_object() => RunState::Running,
        (Some(code), _) => RunState::Exited(code),
        (None, "ContainerCreating" | "PodInitializing") => RunState::Waiting(String::new()),
        (None, reason) => RunState::Waiting(reason.to_owned()),
    }
}

/// What a container mounts, each with its path, and where it gets variables from.
fn sources(reader: &Reader, pod: &Object, spec: &Value) -> Vec<(Source, Option<String>)> {
    let mut sources = Vec::new();
    // Every pod has the volume with its token.
    for mount in spec["volumeMounts"].items().iter().filter(|it| !it["name"].text().starts_with("kube-api-access-")) {
        if let Some(volume) = pod.list("/spec/volumes").iter().find(|volume| volume["name"] == mount["name"]) {
            let source = referenced(reader, pod, volume).unwrap_or_else(|| plain_volume(volume));
            sources.push((source, Some(mount["mountPath"].text().to_owned())));
        }
    }

    let variables = spec["envFrom"].items().iter().chain(spec["env"].items());
    sources.extend(variables.filter_map(|variable| Some((referenced(reader, pod, variable)?, None))));
    sources
}

fn plain_volume(volume: &Value) -> Source {
    let name = volume["name"].text().to_owned();
    let mut fields = volume.as_object().into_iter().flat_map(|fields| fields.iter()).map(|(key, _)| key.to_string());
    let kind = fields.find(|field| field != "name").unwrap_or_default();

    match kind.as_str() {
        "emptyDir" | "downwardAPI" | "projected" | "ephemeral" => Source::Own { name, kind },
        _ => Source::Outside { name, kind },
    }
}

fn referenced(reader: &Reader, pod: &Object, holder: &Value) -> Option<Source> {
    let (name, kind) = REFERENCES.into_iter().find_map(|(field, kind)| Some((holder.at(field).as_str()?, kind)))?;
    let stored = reader.stock.get(kind, pod.namespace(), name);

    let entries = stored.filter(|_| kind == "ConfigMap").and_then(|stored| stored.object.map("/data"));
    let short = entries.into_iter().flat_map(|it| it.iter()).filter(|(_, value)| value.text().len() <= VALUE_MAX);
    let data = short.take(ENTRIES_MAX).map(|(key, value)| (key.to_string(), value.text().to_owned())).collect();

    let object = Subject { kind: kind.into(), namespace: pod.namespace().into(), name: name.into() };
    Some(Source::Object { object, exists: stored.is_some(), data })
}
