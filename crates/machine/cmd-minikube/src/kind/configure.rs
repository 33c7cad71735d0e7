//! Applies a configuration of `kind` to the nodes of the simulated cluster, and undoes it.

use super::config::{API_SERVER, Component, Config, NodeConfig};
use super::record::Record;
use crate::cluster::{Node, feed, kubectl, output, quoted};
use calendar::micros::SECOND;
use json::{Value, json};
use shell::{Process, path};

const KUBELET_FLAGS: &str = "/var/lib/kubelet/kubeadm-flags.env";
const RESTART_KUBELET: &str = "systemctl restart kubelet";
const NODE_PORTS: std::ops::Range<u64> = 30_000..32_768;
/// The most files and directories in a mount.
const MOUNTED: usize = 500;
/// How long a kubelet can take to notice a changed manifest, and how long the control plane can take to start.
const NOTICED_SECONDS: u32 = 25;
const STARTED_SECONDS: u32 = 90;

/// The changes to one node.
struct Changes<'a> {
    process: &'a Process,
    node: &'a str,
    record: &'a mut Record,
}

pub async fn apply(process: &Process, config: &Config, nodes: &[Node], record: &mut Record) -> Result<(), String> {
    let of_role = |role: bool| config.nodes.iter().filter(move |node| node.is_control_plane == role);
    let have = |role: bool| nodes.iter().filter(|node| node.is_control_plane == role).count();
    if [true, false].into_iter().any(|role| of_role(role).count() > have(role)) {
        process.notice(
            "Kubarium's kind adds no nodes, so the cluster has fewer than your file: start a new cluster with more.",
        );
    }
    for (at, given) in config.nodes.iter().enumerate() {
        let before = config.nodes[..at].iter().filter(|other| other.is_control_plane == given.is_control_plane).count();
        let node = nodes.iter().filter(|node| node.is_control_plane == given.is_control_plane).nth(before);
        let address = &node.unwrap_or(&nodes[0]).address;
        // The console runs on a node, so node ports are also open on localhost.
        for (outside, inside) in given.ports.iter().filter(|(from, to)| from != to || !NODE_PORTS.contains(to)) {
            process.notice(format!(
                "Kubarium's kind maps no ports: connect to {address}:{inside} instead of localhost:{outside}."
            ));
        }
    }
    for (at, node) in nodes.iter().enumerate() {
        let role = node.is_control_plane;
        let own = of_role(role).nth(nodes[..at].iter().filter(|other| other.is_control_plane == role).count());
        let mut changes = Changes { process, node: &node.name, record };
        // Pods also run on the nodes that the file does not list, and need the same files there.
        if let Some(like) = own.or(of_role(role).next_back()).or(config.nodes.last()) {
            changes.prepare(like).await?;
        }
        for (key, value) in own.iter().flat_map(|own| &own.labels) {
            kubectl(process, &["label", "--overwrite", "node", &node.name, &format!("{key}={value}")]).await?;
            let remove = format!("kubectl label node {} {} || true", node.name, quoted(&format!("{key}-")));
            changes.record.undo.push((nodes[0].name.clone(), remove));
        }
    }
    for node in nodes.iter().filter(|node| node.is_control_plane) {
        for component in &config.components {
            Changes { process, node: &node.name, record }.change_static_pod(component).await?;
        }
    }
    wait(process, record).await
}

pub async fn undo(process: &Process, record: &Record) -> Result<(), String> {
    // Labels come first, while the API server still runs.
    let (labels, files): (Vec<_>, Vec<_>) =
        record.undo.iter().partition(|(_, command)| command.starts_with("kubectl "));
    for (node, command) in labels.into_iter().chain(files.into_iter().rev()) {
        output(process, &["ssh", node, command]).await?;
    }
    wait(process, record).await
}

/// Waits until the API server has restarted, if it does.
async fn wait(process: &Process, record: &Record) -> Result<(), String> {
    if !record.restarts {
        return Ok(());
    }
    let ready = || kubectl(process, &["get", "--raw=/readyz", "--request-timeout=2s"]);
    for _ in 0..NOTICED_SECONDS {
        if ready().await.is_err() {
            break;
        }
        process.sleep(SECOND).await;
    }
    for _ in 0..STARTED_SECONDS {
        if ready().await.is_ok() {
            return Ok(());
        }
        process.sleep(SECOND).await;
    }
    let log = format!("crictl logs --tail=1 $(crictl ps -aq --name {API_SERVER} | sed -n 1p) 2>&1");
    let log = output(process, &["sh", "-c", &log]).await.unwrap_or_default();
    Err(format!("failed to init node with kubeadm: {API_SERVER} is not healthy: {}", log.trim()))
}

impl Changes<'_> {
    async fn run(&self, command: &str) -> Result<String, String> {
        output(self.process, &["ssh", self.node, command]).await
    }

    /// Writes a file of the node, and records how to restore it.
    async fn write(&mut self, path: &str, content: &[u8]) -> Result<(), String> {
        let (file, folder) = (quoted(path), quoted(path::parent(path)));
        let saved = format!("/var/lib/kind/{}-{}.saved", self.record.name, self.record.undo.len());
        let command = format!(
            "mkdir -p {folder} /var/lib/kind && {{ test ! -f {file} || cp {file} {saved}; }} && cat > {file}.new~ && \
             mv {file}.new~ {file}"
        );
        feed(self.process, &["ssh", self.node, &command], content).await?;
        let restore = format!("if test -f {saved}; then mv {saved} {file}; else rm -f {file}; fi");
        self.record.undo.push((self.node.to_owned(), restore));
        Ok(())
    }

    async fn prepare(&mut self, config: &NodeConfig) -> Result<(), String> {
        for (from, to) in &config.mounts {
            self.process.notice(
                "Kubarium's kind copies the files of extraMounts to the nodes once: later changes are not shared.",
            );
            self.copy(&self.process.path(from), &path::resolve("/", to)).await?;
        }
        if !config.kubelet_flags.is_empty() {
            let flags: String = config.kubelet_flags.iter().map(|(name, value)| format!(" --{name}={value}")).collect();
            let before = self.run(&format!("cat {KUBELET_FLAGS}")).await?;
            let after =
                format!("{}{flags}\"\n", before.trim_end().strip_suffix('"').unwrap_or("KUBELET_KUBEADM_ARGS=\""));
            // The steps are undone from the last to the first.
            self.record.undo.push((self.node.to_owned(), RESTART_KUBELET.to_owned()));
            self.write(KUBELET_FLAGS, after.as_bytes()).await?;
            self.run(RESTART_KUBELET).await?;
            if self.run("sleep 2; systemctl is-active kubelet").await.is_err() {
                let log = self.run("journalctl -u kubelet | grep -i 'err' | tail -n 1").await.unwrap_or_default();
                return Err(format!("failed to init node with kubeadm: the kubelet is not healthy: {}", log.trim()));
            }
        }
        Ok(())
    }

    async fn copy(&mut self, from: &str, to: &str) -> Result<(), String> {
        // The list is complete before the first copy, because the destination can be inside of the source.
        let (files, mut paths, mut at) = (self.process.fs(), vec![(from.to_owned(), to.to_owned())], 0);
        while let Some((from, to)) = paths.get(at).cloned() {
            let inside = files.list(&from).unwrap_or_default();
            paths.extend(inside.iter().map(|(name, _)| (path::join(&from, name), path::join(&to, name))));
            if paths.len() > MOUNTED {
                self.process.notice(format!(
                    "Kubarium's kind copies at most {MOUNTED} files of a mount: mount a smaller directory."
                ));
                return Err(format!("{}: too many files", paths[0].0));
            }
            at += 1;
        }
        for (from, to) in paths {
            match files.read(&from) {
                Ok(content) => self.write(&to, &content).await?,
                Err(_) => drop(self.run(&format!("mkdir -p {}", quoted(&to))).await?),
            }
        }
        Ok(())
    }

    async fn change_static_pod(&mut self, component: &Component) -> Result<(), String> {
        let path = format!("/etc/kubernetes/manifests/{}.yaml", component.name);
        let mut pod = yaml::documents(&self.run(&format!("cat {path}")).await?)?.into_iter().next().unwrap_or_default();
        let container = "/spec/containers/0";
        for (name, value) in &component.flags {
            let (words, flag) = (list(&mut pod, &format!("{container}/command"), &path)?, format!("--{name}="));
            words.retain(|word| !word.as_str().is_some_and(|word| word.starts_with(&flag)));
            words.push(format!("{flag}{value}").into());
        }
        for volume in &component.volumes {
            let name = &volume["name"];
            let mount =
                json!({ "name": name, "mountPath": volume["mountPath"], "readOnly": volume["readOnly"] == true });
            let source = json!({ "path": volume["hostPath"], "type": volume["pathType"].text() });
            for (place, entry) in [
                (format!("{container}/volumeMounts"), mount),
                ("/spec/volumes".to_owned(), json!({ "name": name, "hostPath": source })),
            ] {
                let entries = list(&mut pod, &place, &path)?;
                entries.retain(|other| other["name"] != *name);
                entries.push(entry);
            }
        }
        self.record.restarts |= component.name == API_SERVER;
        self.write(&path, yaml::write(&pod).as_bytes()).await
    }
}

/// A list in the manifest of a static pod.
fn list<'a>(pod: &'a mut Value, place: &str, file: &str) -> Result<&'a mut Vec<Value>, String> {
    pod.pointer_mut(place).and_then(Value::as_array_mut).ok_or_else(|| format!("{file} has no list at {place}"))
}
