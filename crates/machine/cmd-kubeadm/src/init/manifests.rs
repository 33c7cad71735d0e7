//! The phases that write the manifests of static pods: `etcd` and `control-plane`
//! (`cmd/kubeadm/app/phases/controlplane`, `phases/etcd`).

use etcd_api::{Feature, Release};
use json::{Value, json};
use kube_api::kubeadm::MANIFESTS;

use super::Init;
use crate::configuration::arguments;
use crate::images::etcd_tag;
use kube_client::failure::Failure;

/// The manifest directory of the kubelet.
pub const DIR: &str = "/etc/kubernetes/manifests";
/// The names of the static pods, in the order of the preflight checks.
pub const NAMES: [&str; 4] = ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "etcd"];

pub fn path(name: &str) -> String {
    format!("{DIR}/{name}.yaml")
}

pub async fn etcd(init: &Init) -> Result<(), Failure> {
    if !init.begin("etcd", "local") {
        return Ok(());
    }
    init.say(format_args!("[etcd] Creating static Pod manifest for local etcd in \"{DIR}\""));
    write(init, "etcd").await
}

pub async fn control_plane(init: &Init) -> Result<(), Failure> {
    init.announce(format_args!("[control-plane] Using manifest folder \"{DIR}\""));
    for name in NAMES[..3].iter().filter(|name| init.begin("control-plane", name.trim_start_matches("kube-"))) {
        init.say(format_args!("[control-plane] Creating static Pod manifest for \"{name}\""));
        write(init, name).await?;
    }
    Ok(())
}

/// Writes the manifest of a member that joins. `members` contains the names and peer URLs of all members.
pub async fn joining_etcd(init: &Init, members: Vec<(String, String)>) -> Result<(), Failure> {
    let members: Vec<String> = members.into_iter().map(|(name, url)| format!("{name}={url}")).collect();
    let mut pod = pod(init, "etcd");
    if let Some(words) = pod["spec"]["containers"][0]["command"].as_array_mut() {
        let is_cluster = |word: &Value| word.as_str().is_some_and(|word| word.starts_with("--initial-cluster="));
        if let Some(at) = words.iter().position(is_cluster) {
            words[at] = format!("--initial-cluster={}", members.join(",")).into();
            words.insert(at + 1, "--initial-cluster-state=existing".into());
        }
    }
    init.write(&path("etcd"), yaml::write(&pod))?;
    init.takes(20).await;
    Ok(())
}

async fn write(init: &Init, name: &str) -> Result<(), Failure> {
    init.write(&path(name), yaml::write(&pod(init, name)))?;
    init.takes(20).await;
    Ok(())
}

/// The pod with the settings of this cluster.
pub fn pod(init: &Init, name: &str) -> Value {
    let text = MANIFESTS.iter().find(|(file, _)| file.strip_suffix(".yaml") == Some(name)).map_or("", |(_, text)| text);
    let settings = &init.settings;
    let text = text.replace("172.18.0.10", &settings.address).replace("=controlplane", &format!("={}", settings.name));
    let mut pod = yaml::documents(&text).unwrap_or_default().into_iter().next().unwrap_or_default();
    let tag = if name == "etcd" { etcd_tag(&init.cli, &settings.version) } else { &settings.version };
    let container = &mut pod["spec"]["containers"][0];
    container["image"] = format!("{}/{name}:{tag}", settings.repository()).into();
    if let Some(words) = container["command"].as_array_mut() {
        let pods = ["--allocate-node-cidrs=", "--cluster-cidr="];
        let is_of_pods =
            |word: &Value| pods.iter().any(|flag| word.as_str().is_some_and(|word| word.starts_with(flag)));
        words.retain(|word| !settings.pod_subnet.is_empty() || !is_of_pods(word));
        for word in
            words.iter_mut().filter(|word| word.as_str().is_some_and(|word| word.starts_with("--cluster-cidr=")))
        {
            *word = format!("--cluster-cidr={}", settings.pod_subnet).into();
        }
        let services = "--service-cluster-ip-range=";
        let of_services = |word: &&mut Value| word.as_str().is_some_and(|word| word.starts_with(services));
        for word in words.iter_mut().filter(of_services).filter(|_| !settings.service_subnet.is_empty()) {
            *word = format!("{services}{}", settings.service_subnet).into();
        }
    }
    if name == "etcd" {
        fit_etcd_flags(&mut pod, &Release::new(tag));
    }
    customize(&mut pod, component(&settings.file.cluster, name));
    aim_probes(&mut pod, name);
    pod
}

/// Gives the flags that etcd 3.6 has renamed their names in `release` (`cmd/kubeadm/app/phases/etcd`,
/// `getEtcdCommand`).
pub fn fit_etcd_flags(pod: &mut Value, release: &Release) {
    const RENAMED: [(&str, &str); 2] = [
        ("--experimental-initial-corrupt-check=", "--feature-gates=InitialCorruptCheck="),
        ("--experimental-watch-progress-notify-interval=", "--watch-progress-notify-interval="),
    ];
    let Some(words) = pod["spec"]["containers"][0]["command"].as_array_mut() else { return };

    let mut is_changed = false;
    for (old, new) in RENAMED {
        let [from, to] = if release.has(Feature::FeatureGates) { [old, new] } else { [new, old] };
        for word in words.iter_mut() {
            let Some(value) = word.text().strip_prefix(from) else { continue };
            *word = format!("{to}{value}").into();
            is_changed = true;
        }
    }
    if is_changed {
        words[1..].sort_by(|left, right| left.text().split('=').next().cmp(&right.text().split('=').next()));
    }
}

/// Directs the probes to the address at which the component listens (`cmd/kubeadm/app/util/staticpod`,
/// `GetControllerManagerProbeAddress`, `GetEtcdProbeEndpoint`).
fn aim_probes(pod: &mut Value, name: &str) {
    let container = &mut pod["spec"]["containers"][0];
    let flag = match name {
        "kube-apiserver" => return,
        "etcd" => "--listen-metrics-urls=",
        _ => "--bind-address=",
    };
    let words = container["command"].texts();
    let Some(value) = words.filter_map(|word| word.strip_prefix(flag)).next_back().map(str::to_owned) else { return };
    let first = value.split(',').next().unwrap_or_default();
    let (scheme, place) = first.split_once("://").unwrap_or(("https", first));
    let (host, port) = if name == "etcd" { place.rsplit_once(':').unwrap_or((place, "2381")) } else { (place, "") };
    for probe in ["livenessProbe", "readinessProbe", "startupProbe"] {
        let Some(action) = container.get_mut(probe).and_then(|probe| probe["httpGet"].as_object_mut()) else {
            continue;
        };
        action.insert("scheme", scheme.to_uppercase().into());
        // Without a host, the kubelet uses the pod's address.
        match host {
            "0.0.0.0" => drop(action.remove("host")),
            host => drop(action.insert("host", host.into())),
        }
    }
    if let Ok(port) = port.parse::<u16>() {
        container["ports"][0]["containerPort"] = port.into();
    }
}

/// The settings of a component in the cluster configuration.
fn component<'a>(cluster: &'a Value, name: &str) -> &'a Value {
    match name {
        "kube-apiserver" => &cluster["apiServer"],
        "kube-controller-manager" => &cluster["controllerManager"],
        "kube-scheduler" => &cluster["scheduler"],
        _ => &cluster["etcd"]["local"],
    }
}

/// Adds the arguments and volumes of the configuration (`extraArgs`, `extraVolumes`).
fn customize(pod: &mut Value, component: &Value) {
    let arguments = arguments(component);
    let container = &mut pod["spec"]["containers"][0];
    if let Some(words) = container["command"].as_array_mut().filter(|_| !arguments.is_empty()) {
        for (name, value) in arguments {
            let flag = format!("--{name}=");
            words.retain(|word| !word.as_str().is_some_and(|word| word.starts_with(&flag)));
            words.push(format!("{flag}{value}").into());
        }
        words[1..].sort_by(|one, other| one.as_str().cmp(&other.as_str()));
    }
    for volume in component["extraVolumes"].items() {
        let name = &volume["name"];
        let mut mount = json!({ "mountPath": volume["mountPath"], "name": name });
        if volume["readOnly"] == true {
            mount["readOnly"] = true.into();
        }
        if let Some(mounts) = pod["spec"]["containers"][0]["volumeMounts"].as_array_mut() {
            mounts.push(mount);
        }
        let mut path = json!({ "path": volume["hostPath"] });
        if let Some(kind) = volume["pathType"].as_str() {
            path["type"] = kind.into();
        }
        if let Some(volumes) = pod["spec"]["volumes"].as_array_mut() {
            volumes.push(json!({ "hostPath": path, "name": name }));
        }
    }
}
