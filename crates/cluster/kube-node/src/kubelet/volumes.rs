//! The mounts of containers (`pkg/kubelet/kubelet_pods.go`, `makeMounts`; `pkg/volume`).

use super::actor::Kubelet;
use super::config::{ROOT_CA, Read, Source, plain};
use super::environment::{PodContext, expanded};
use super::startup::Settings;
use super::worker::{PodWorker, Stage};
use container_api::{File, Mount, Volume};
use json::Value;
use kube_api::Object;
use kube_runtime::Msg;
use kube_runtime::client::volumes::ephemeral_claim;
use kube_runtime::client::{Out, units};
use kube_runtime::host::HostMsg;
use sim::Time;

type Files = Vec<File>;

/// The default permissions of files from the kubelet.
const MODE: u32 = 0o644;

/// The mounts of a container, beginning with the files that the kubelet manages.
pub(super) fn mounts(context: &PodContext, spec: &Value, env: &[(String, String)]) -> Vec<Mount> {
    let pod = context.pod;
    let managed =
        [("hosts", hosts(context)), ("resolv.conf", resolver(pod, context.on_host_network, context.settings))];
    let managed = managed.map(|(name, text)| (format!("/etc/{name}"), text));
    // Kernel settings are files, too.
    let sysctls = pod.list("/spec/securityContext/sysctls").iter().filter_map(|sysctl| {
        let (name, value) = (sysctl["name"].as_str()?, sysctl["value"].as_str()?);
        Some((format!("/proc/sys/{}", name.replace('.', "/")), format!("{value}\n")))
    });
    let mut mounts: Vec<Mount> = managed
        .into_iter()
        .chain(sysctls)
        .map(|(path, text)| {
            let name = path.rsplit('/').next().unwrap_or_default().to_owned();
            // The copy has no spare capacity, which each pod would keep.
            let file = File { path: name.clone(), content: text.as_bytes().to_vec(), mode: MODE };
            Mount { path, volume: Volume::Files([file].into()), sub_path: name, read_only: false }
        })
        .collect();
    let volumes = pod.list("/spec/volumes");
    for mount in spec["volumeMounts"].items() {
        let (Some(path), Some(name)) = (mount["mountPath"].as_str(), mount["name"].as_str()) else { continue };
        let Some(source) = volumes.iter().find(|volume| volume["name"] == name) else { continue };
        let Some((volume, of_volume)) = volume(context, source, spec) else { continue };
        let sub_path = match (mount["subPath"].as_str(), mount["subPathExpr"].as_str()) {
            (Some(part), _) => part.to_owned(),
            (None, Some(part)) => expanded(part, env),
            (None, None) => String::new(),
        };
        let path = if path.len() > 1 { path.trim_end_matches('/') } else { path };
        // Files from the API server are read-only.
        let read_only = mount["readOnly"] == true || of_volume || matches!(volume, Volume::Files(..));
        mounts.push(Mount { path: path.to_owned(), volume, sub_path, read_only });
    }
    mounts.shrink_to_fit();
    mounts
}

/// The files of a volume, and whether it is read-only.
fn volume(context: &PodContext, source: &Value, container: &Value) -> Option<(Volume, bool)> {
    let PodContext { pod, read, .. } = context;

    let kind = ["configMap", "secret", "downwardAPI", "projected"].into_iter().find(|kind| source[*kind].is_object());
    let mode = kind.and_then(|kind| bits(&source[kind]["defaultMode"])).unwrap_or(MODE);
    let files = |files: Files| Some((Volume::Files(files.into()), true));
    if let Some(host) = source["hostPath"]["path"].as_str() {
        return Some((Volume::Host(host.to_owned()), false));
    }
    if let Some(image) = source["image"]["reference"].as_str() {
        return Some((Volume::Image(image.to_owned()), true));
    }
    if let Some(claim) = source["persistentVolumeClaim"]["claimName"].as_str() {
        return Some((claimed(read, claim), source["persistentVolumeClaim"]["readOnly"] == true));
    }
    if let Some(claim) = ephemeral_claim(pod, source) {
        return Some((claimed(read, &claim), false));
    }
    if source["configMap"].is_object() || source["secret"].is_object() {
        return files(keys(read, source, mode));
    }
    if source["downwardAPI"].is_object() {
        return files(downward(context, &source["downwardAPI"], container, mode));
    }
    if let Some(sources) = source["projected"]["sources"].as_array() {
        let mut all = Vec::new();
        for source in sources {
            all.extend(keys(read, source, mode));
            all.extend(downward(context, &source["downwardAPI"], container, mode));
            if let Some((path, kind)) = token(source) {
                let content = context.tokens.get(&kind).cloned().unwrap_or_default().into_bytes();
                all.push(File { path, content, mode });
            }
        }
        // The node's CA takes the place of a ConfigMap that was not read.
        if let Some(file) = all.iter_mut().find(|file| file.path == "ca.crt" && file.content.is_empty()) {
            file.content.clone_from(&context.settings.authority);
        }
        return files(all);
    }
    let name = format!("{}/{}", pod.uid(), source["name"].text());
    if source["emptyDir"]["medium"] == "Memory" {
        let size = u64::try_from(units(&source["emptyDir"]["sizeLimit"])).ok().filter(|size| *size > 0);
        return Some((Volume::Memory(name, size), false));
    }
    Some((Volume::Named(name), false))
}

/// The images that a container mounts, with their pull policies.
pub(super) fn images(pod: &Object, container: &Value) -> Vec<(String, String)> {
    let mounts = container["volumeMounts"].items().iter();
    let image = |mount: &Value| {
        let image = &pod.list("/spec/volumes").iter().find(|volume| volume["name"] == mount["name"])?["image"];
        let policy = image["pullPolicy"].as_str().unwrap_or("IfNotPresent");
        Some((image["reference"].as_str()?.to_owned(), policy.to_owned()))
    };
    mounts.filter_map(image).collect()
}

/// The paths on the node's disk that must have a type, each with the name of the volume and the type.
fn typed_paths(worker: &PodWorker) -> impl Iterator<Item = (&str, &str, &str)> {
    worker.pod.list("/spec/volumes").iter().filter_map(move |volume| {
        let claim = volume["persistentVolumeClaim"]["claimName"].as_str().map(str::to_owned);
        let (name, host) = match claim.or_else(|| ephemeral_claim(&worker.pod, volume)) {
            Some(claim) => {
                let (name, volume) = bound_volume(&worker.read, &claim);
                (name, &volume?["spec"]["hostPath"])
            }
            None => (volume["name"].as_str()?, &volume["hostPath"]),
        };
        let kind = host["type"].as_str().filter(|kind| !kind.is_empty())?;
        Some((name, host["path"].as_str()?, kind))
    })
}

/// Why volumes from the node's disk cannot be mounted, in the words of the events.
pub(super) fn path_errors(worker: &PodWorker, errors: &[(String, String)]) -> Vec<String> {
    let error = |(name, path, _): (&str, &str, &str)| {
        let (_, why) = errors.iter().find(|(wrong, _)| wrong == path)?;
        Some(format!("MountVolume.SetUp failed for volume \"{name}\" : {why}"))
    };
    typed_paths(worker).filter_map(error).collect()
}

impl Kubelet {
    /// Has the host check the paths on the node's disk that a pod mounts, and create those that may be missing. Returns
    /// whether the pod has to wait for that. The containers of static pods that use such paths are separate processes.
    pub(super) fn check_paths(&mut self, uid: &str, out: &mut Out) -> bool {
        let (Some(host), Some(worker)) = (self.config.host, self.workers.get_mut(uid)) else { return false };
        let paths = typed_paths(worker).map(|(_, path, kind)| (path.to_owned(), kind.to_owned()));
        let paths: Vec<(String, String)> = paths.collect();
        if paths.is_empty() || worker.is_static || worker.path_errors.is_some() {
            return false;
        }
        worker.stage = Stage::CheckingPaths;
        out.send(host, Msg::from(HostMsg::CheckPaths { uid: uid.to_owned(), paths }));
        true
    }

    /// Continues with a pod after its paths were checked.
    pub(super) fn paths_checked(&mut self, now: Time, uid: &str, errors: &[(String, String)], out: &mut Out) {
        let Some(worker) = self.workers.get_mut(uid).filter(|worker| worker.stage == Stage::CheckingPaths) else {
            return;
        };
        (worker.stage, worker.path_errors) = (Stage::Idle, Some(errors.to_vec()));
        self.mount_volumes(now, uid, out);
    }
}

/// The path of a projected token, with its audience and its lifetime in seconds.
fn token(source: &Value) -> Option<(String, (String, i64))> {
    let token = &source["serviceAccountToken"];
    let audience = token["audience"].text().to_owned();
    Some((token["path"].as_str()?.to_owned(), (audience, token["expirationSeconds"].as_i64().unwrap_or(3_600))))
}

/// The paths of a container's token files, with the audience and lifetime of each token.
pub(super) fn token_files(pod: &Object, container: &Value) -> Vec<(String, (String, i64))> {
    let mut found = Vec::new();
    for mount in container["volumeMounts"].items() {
        let volume = pod.list("/spec/volumes").iter().find(|volume| volume["name"] == mount["name"]);
        let sources = volume.and_then(|volume| volume["projected"]["sources"].as_array()).into_iter().flatten();
        let at = mount["mountPath"].text().trim_end_matches('/');
        found.extend(sources.filter_map(token).map(|(path, kind)| (format!("{at}/{path}"), kind)));
    }
    found
}

/// The permissions from a manifest.
fn bits(mode: &Value) -> Option<u32> {
    u32::try_from(mode.as_u64()?).ok()
}

/// The name of the volume to which a claim is bound, and the volume, if it exists.
fn bound_volume<'a>(read: &'a Read, claim: &str) -> (&'a str, Option<&'a Object>) {
    let find = |sort: Source, name: &str| read.get(&(sort, name.to_owned())).and_then(Option::as_ref);
    let name = find(Source::Claim, claim).map_or("", |claim| claim.text("/spec/volumeName"));
    (name, find(Source::Volume, name))
}

/// The files of a claim's volume, which can be a folder on the node.
fn claimed(read: &Read, claim: &str) -> Volume {
    let (name, volume) = bound_volume(read, claim);
    let path = |kind: &str| volume?["spec"][kind]["path"].as_str().map(str::to_owned);
    let on_node = path("hostPath").map(Volume::Host).or_else(|| path("local").map(Volume::Local));
    on_node.unwrap_or_else(|| Volume::Named(format!("persistent/{name}")))
}

/// The keys of a ConfigMap or Secret as files.
pub(super) fn keys(read: &Read, source: &Value, mode: u32) -> Files {
    let all = [
        (Source::ConfigMap, "configMap", "name"),
        (Source::Secret, "secret", "secretName"),
        (Source::Secret, "secret", "name"),
    ];
    let found =
        all.into_iter().find_map(|(sort, field, name)| Some((sort, &source[field], source[field][name].as_str()?)));
    let Some((sort, source, name)) = found else { return Vec::new() };
    let object = read.get(&(sort, name.to_owned())).and_then(Option::as_ref);
    let items = source["items"].as_array();
    let mut files = Vec::new();
    for (field, sort) in [("/data", sort), ("/binaryData", Source::Secret)] {
        for (key, value) in object.and_then(|object| object.map(field)).into_iter().flatten() {
            let (path, mode) = match items.map(|items| items.iter().find(|item| item["key"] == key.as_str())) {
                None => (key.as_str(), mode),
                Some(Some(item)) => (item["path"].as_str().unwrap_or(key), bits(&item["mode"]).unwrap_or(mode)),
                Some(None) => continue,
            };
            files.push(File { path: path.to_owned(), content: plain(sort, value), mode });
        }
    }
    // With `Quirk::AssumedRootCa`, this ConfigMap is not read.
    if files.is_empty() && name == ROOT_CA {
        files.push(File { path: "ca.crt".to_owned(), content: Vec::new(), mode });
    }
    files
}

/// The fields of a pod as files (`pkg/volume/downwardapi`).
fn downward(context: &PodContext, source: &Value, container: &Value, mode: u32) -> Files {
    let items = source["items"].items().iter();
    let file = |item: &Value| {
        let path = item["path"].as_str()?.to_owned();
        let field = item["fieldRef"]["fieldPath"].as_str().and_then(|field| context.field(field));
        let text = field.or_else(|| context.resource(container, &item["resourceFieldRef"])).unwrap_or_default();
        Some(File { path, content: text.into_bytes(), mode: bits(&item["mode"]).unwrap_or(mode) })
    };
    items.filter_map(file).collect()
}

/// The domain of a pod with a subdomain.
pub(super) fn domain(pod: &Object) -> String {
    format!("{}.{}.svc.cluster.local", pod.text("/spec/subdomain"), pod.namespace())
}

/// `/etc/hosts`
fn hosts(context: &PodContext) -> String {
    let PodContext { pod, ip, hostname, .. } = context;
    let names = match pod.text("/spec/subdomain") {
        "" => (*hostname).to_owned(),
        _ => format!("{hostname}.{}\t{hostname}", domain(pod)),
    };
    let network = if context.on_host_network { " (host network)" } else { "" };
    let mut hosts = format!(
        "# Kubernetes-managed hosts file{network}.\n127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n{ip}\t{names}\n"
    );
    let aliases = pod.list("/spec/hostAliases");
    if !aliases.is_empty() {
        hosts.push_str("\n# Entries added by HostAliases.\n");
    }
    for alias in aliases {
        let names = alias["hostnames"].texts();
        let names: Vec<&str> = names.collect();
        hosts.push_str(&format!("{}\t{}\n", alias["ip"].text(), names.join("\t")));
    }
    hosts
}

/// `/etc/resolv.conf` (`pkg/kubelet/network/dns/dns.go`).
fn resolver(pod: &Object, on_host: bool, settings: &Settings) -> String {
    let own = settings.resolver.clone();
    let words = |list: &str| -> Vec<String> {
        pod.list(list).iter().filter_map(|word| word.as_str().map(str::to_owned)).collect()
    };
    let (mut servers, mut search, mut options) = (Vec::new(), Vec::new(), vec!["ndots:5".to_owned()]);
    match pod.text("/spec/dnsPolicy") {
        "Default" => return own,
        "ClusterFirst" | "" if on_host => return own,
        "None" => options.clear(),
        _ if settings.dns.is_empty() => return own,
        _ => {
            servers.clone_from(&settings.dns);
            let namespace = pod.namespace();
            let domain = &settings.domain;
            if !domain.is_empty() {
                search = vec![format!("{namespace}.svc.{domain}"), format!("svc.{domain}"), domain.clone()];
            }
        }
    }
    servers.extend(words("/spec/dnsConfig/nameservers"));
    search.extend(words("/spec/dnsConfig/searches"));
    for option in pod.list("/spec/dnsConfig/options") {
        let name = option["name"].text();
        options.retain(|known| known.split(':').next() != Some(name));
        options.push(option["value"].as_str().map_or_else(|| name.to_owned(), |value| format!("{name}:{value}")));
    }
    let mut text = String::new();
    if !search.is_empty() {
        text = format!("search {}\n", search.join(" "));
    }
    servers.iter().for_each(|server| text.push_str(&format!("nameserver {server}\n")));
    if !options.is_empty() {
        text.push_str(&format!("options {}\n", options.join(" ")));
    }
    text
}
