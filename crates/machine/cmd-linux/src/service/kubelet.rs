//! A kubelet that only runs static pods: it watches a manifest directory, starts and stops the pods in it, and restarts
//! those that have changed or ended (kubernetes: pkg/kubelet/config/file.go).

use calendar::micros::SECOND;
use sorted::SortedMap;

use shell::{Child, Either, Process, Reader, Signal, pipe, race};

/// The manifest directory of kubeadm.
const MANIFESTS: &str = "/etc/kubernetes/manifests";
/// The polling interval in microseconds. The real kubelet is notified of changes, and also polls every 20 seconds.
const PERIOD: u64 = SECOND;
/// The first and the maximum back-off before a container is restarted, in microseconds.
const BACK_OFF: (u64, u64) = (10_000_000, 300_000_000);
/// The grace period before a container is killed, in microseconds.
const GRACE: u64 = 30 * SECOND;
const LOG_MAX: u64 = 1 << 20;
const LINE_MAX: usize = 64 << 10;

/// A running pod.
struct Pod {
    manifest: Vec<u8>,
    child: Option<Child>,
    output: Option<Reader>,
    wait: u64,
    start_at: u64,
    /// When the pod was asked to stop.
    stopping: Option<u64>,
}

/// The `command` and `args` in a manifest with one container that lists them line by line.
fn command(manifest: &str) -> Vec<String> {
    let mut words = Vec::new();
    let mut inside = false;
    for line in manifest.lines() {
        let content = line.trim();
        if inside && content.starts_with("- ") {
            words.push(content[2..].trim().trim_matches(['"', '\'']).to_owned());
        } else {
            inside = matches!(content.trim_start_matches("- "), "command:" | "args:");
        }
    }
    words
}

pub async fn run(process: Process) -> i32 {
    let mut pods: SortedMap<String, Pod> = SortedMap::new();
    loop {
        look(&process, &mut pods);
        for (name, pod) in &mut pods {
            keep_log(&process, name, pod).await;
            tend(&process, pod);
        }
        pods.retain(|_, pod| !pod.manifest.is_empty() || pod.child.is_some());
        process.sleep(PERIOD).await;
    }
}

/// Compares the manifests with the running pods.
fn look(process: &Process, pods: &mut SortedMap<String, Pod>) {
    let files = process.fs();
    let listed = files.list(MANIFESTS).unwrap_or_default();
    // Every file is a manifest, regardless of its extension, so a backup in the directory also runs.
    let manifests = listed.into_iter().map(|(name, _)| name).filter(|name| !name.starts_with('.'));
    let found: SortedMap<String, Vec<u8>> = manifests
        .filter_map(|name| Some((name.clone(), files.read(&format!("{MANIFESTS}/{name}")).ok()?.to_vec())))
        .collect();
    for (name, pod) in pods.iter_mut() {
        let now = found.get(name).cloned().unwrap_or_default();
        if now != pod.manifest {
            (pod.manifest, pod.wait, pod.start_at) = (now, 0, 0);
            if let Some(child) = &pod.child {
                child.kill(Signal::Term);
                pod.stopping = Some(process.now());
            }
        }
    }
    for (name, manifest) in found {
        pods.entry(name).or_insert(Pod { manifest, child: None, output: None, wait: 0, start_at: 0, stopping: None });
    }
}

fn tend(process: &Process, pod: &mut Pod) {
    if let Some(child) = &pod.child {
        if child.status().is_none() {
            if pod.stopping.is_some_and(|since| process.now() - since > GRACE) {
                child.kill(Signal::Kill);
            }
            return;
        }
        pod.child = None;
        if pod.stopping.take().is_none() {
            pod.start_at = process.now() + pod.wait;
            pod.wait = (pod.wait * 2).clamp(BACK_OFF.0, BACK_OFF.1);
        }
    }
    if pod.manifest.is_empty() || process.now() < pod.start_at {
        return;
    }
    let argv = command(&String::from_utf8_lossy(&pod.manifest));
    if argv.is_empty() {
        return;
    }
    let (reader, writer) = pipe();
    // If the program does not exist, the kubelet tries again later, as with a missing image.
    pod.child = process.spawn_daemon(argv, process.env.clone(), writer.clone(), writer).ok();
    if pod.child.is_none() {
        pod.start_at = process.now() + BACK_OFF.0;
        return;
    }
    pod.output = Some(reader);
}

/// Writes the output of a pod to its log.
async fn keep_log(process: &Process, name: &str, pod: &Pod) {
    let Some(output) = &pod.output else { return };
    let path = format!("/var/log/pods/{}.log", name.trim_end_matches(".yaml"));
    let _ = process.fs().mkdir_all("/var/log/pods");
    while let Either::First(Ok(Some(line))) = race(output.read_line(LINE_MAX), process.sleep(0)).await {
        if process.fs().metadata(&path).is_ok_and(|meta| meta.size > LOG_MAX) {
            // The real kubelet rotates logs. Here the old log is deleted.
            let _ = process.fs().remove_file(&path);
        }
        // If the disk is full, the line is lost.
        let _ = process.fs().append(&path, &line);
    }
}
