//! `crictl inspect` and `crictl info`: the details that containerd adds to a status
//! (`internal/cri/server/container_status.go`, `status.go`).

use go_template::{Function, LETTER_CASE, MissingKey, Template, function, ok};
use json::{Value, json};
use machine_api::node::{Container, Image, Task};
use program::Services;
use shell::Process;
use shell::options::Options;

use super::objects::Object;

const RUNTIME: &str = "io.containerd.runc.v2";
/// The capabilities by number (`capabilities(7)`).
const CAPABILITIES: &str = "CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID KILL SETGID SETUID SETPCAP LINUX_IMMUTABLE \
    NET_BIND_SERVICE NET_BROADCAST NET_ADMIN NET_RAW IPC_LOCK IPC_OWNER SYS_MODULE SYS_RAWIO SYS_CHROOT SYS_PTRACE SYS_PACCT \
    SYS_ADMIN SYS_BOOT SYS_NICE SYS_RESOURCE SYS_TIME SYS_TTY_CONFIG MKNOD LEASE AUDIT_WRITE AUDIT_CONTROL SETFCAP \
    MAC_OVERRIDE MAC_ADMIN SYSLOG WAKE_ALARM BLOCK_SUSPEND AUDIT_READ PERFMON BPF CHECKPOINT_RESTORE";

/// A document in the format of `--output`.
pub(super) fn formatted(line: &Options, document: &Value) -> Result<String, String> {
    match line.value("-o --output").unwrap_or("json") {
        "json" => Ok(document.to_pretty_text() + "\n"),
        "yaml" => Ok(yaml::write(document)),
        "go-template" => {
            let text = execute(line.value("--template").unwrap_or_default(), document);
            text.map(|text| text + "\n").map_err(|why| format!("FATA[0000] execute template: {why}\n"))
        }
        other => Err(format!("FATA[0000] unsupported output format {other:?}\n")),
    }
}

/// The output of `--template` (`cmd/crictl/templates.go`).
fn execute(text: &str, document: &Value) -> Result<String, String> {
    static JSON: &[Function] =
        &[function("json", "d", |c| ok(go_compat::go_json::compact(&c.any(0).to_json()) + "\n"))];
    let template = Template::parse("tmplExecuteRawJSON", text, &[JSON, LETTER_CASE])
        .map_err(|why| format!("failed to generate go-template: {why}"))?;
    template
        .execute(&document.into(), MissingKey::Error)
        .map_err(|failure| format!("failed to template data: {}", failure.why))
}

pub(super) async fn inspect<T: Object>(
    process: &Process,
    node: &Services,
    line: &Options,
    ids: &[String],
) -> Result<String, String> {
    if ids.is_empty() {
        return Err("FATA[0000] ID cannot be empty\n".into());
    }
    let (tasks, mut text) = (node.tasks().await.unwrap_or_default(), String::new());
    for id in ids {
        let found: T = super::one(node, id).await?;
        let mut document = json!({ "status": found.json(process) });
        if !line.has("-q --quiet") {
            document["info"] = found.info(&tasks);
        }
        text.push_str(&formatted(line, &document)?);
    }
    Ok(text)
}

/// The namespaces of a pod's processes.
fn namespaces(task: &Task) -> Value {
    let mut all: Vec<Value> = ["pid", "ipc", "mount", "cgroup"].map(|kind| json!({ "type": kind })).into();
    if !task.is_on_host_network {
        let path = format!("/var/run/netns/{}", task.pod.network_namespace());
        all.extend([json!({ "type": "uts" }), json!({ "type": "network", "path": path })]);
    }
    all.into()
}

/// The details of a container; `task` is its first process while it runs.
pub(super) fn of_container(container: &Container, task: Option<&Task>) -> Value {
    let pid = task.map_or(0, |task| task.pid);
    let mut info = json!({
        "sandboxID": container.pod.sandbox_id(), "pid": pid, "snapshotter": "overlayfs", "runtimeType": RUNTIME,
    });
    let Some(task) = task else { return info };
    let has = |(number, _): &(usize, &str)| task.capabilities >> number & 1 == 1;
    let capabilities: Vec<String> =
        CAPABILITIES.split(' ').enumerate().filter(has).map(|(_, name)| format!("CAP_{name}")).collect();
    let variable = |pair: &String| pair.split_once('=').map(|(key, value)| json!({ "key": key, "value": value }));
    let mount = |(path, source, is_read_only): &(String, Option<String>, bool)| {
        let source = source.clone().unwrap_or_else(|| format!("/var/lib/kubelet/pods/{}/volumes", task.pod.uid));
        let access = if *is_read_only { "ro" } else { "rw" };
        json!({ "destination": path, "type": "bind", "source": source, "options": ["rbind", "rprivate", access] })
    };
    info["config"] = json!({
        "metadata": { "name": container.name }, "envs": task.env.iter().filter_map(variable).collect::<Vec<_>>(),
    });
    let env: Vec<String> =
        std::iter::once(format!("HOSTNAME={}", task.hostname)).chain(task.env.iter().cloned()).collect();
    info["runtimeSpec"] = json!({
        "ociVersion": "1.2.1",
        "process": {
            "user": { "uid": task.user.0, "gid": task.user.1 }, "args": task.args, "env": env,
            "cwd": if task.cwd.is_empty() { "/" } else { task.cwd.as_str() },
            "capabilities": { "bounding": capabilities, "effective": capabilities, "permitted": capabilities },
        },
        "root": { "path": "rootfs", "readonly": task.is_read_only },
        "mounts": task.mounts.iter().map(mount).collect::<Vec<_>>(),
        "linux": { "namespaces": namespaces(task) },
    });
    if let Some(filter) = task.seccomp.as_ref().and_then(|text| json::from_slice(text.as_bytes()).ok()) {
        info["runtimeSpec"]["linux"]["seccomp"] = filter;
    }
    if let Some(limit) = task.memory {
        info["runtimeSpec"]["linux"]["resources"] = json!({ "memory": { "limit": limit } });
    }
    info
}

/// The details of a sandbox; `task` is its pause process while it runs.
pub(super) fn of_sandbox(task: Option<&Task>) -> Value {
    let mut info =
        json!({ "pid": task.map_or(0, |task| task.pid), "image": super::pause_image(), "runtimeType": RUNTIME });
    if let Some(task) = task {
        info["runtimeSpec"] = json!({ "hostname": task.hostname, "linux": { "namespaces": namespaces(task) } });
    }
    info
}

/// `crictl info`. The settings are those in the file, even if containerd has not read it yet.
pub(super) async fn info(process: &Process, node: &Services, line: &Options) -> Result<String, String> {
    Image::all(node).await?;
    let file = process.fs().read("/etc/containerd/config.toml").unwrap_or_default();
    let file = String::from_utf8_lossy(&file);
    let setting = |name: &str| {
        let pairs = file.lines().filter_map(|line| line.split_once('='));
        pairs.filter(|(key, _)| key.trim() == name).map(|(_, value)| value.trim().trim_matches(['"', '\''])).next()
    };
    let condition = |kind: &str| json!({ "type": kind, "status": true, "reason": "", "message": "" });
    let mut network = condition("NetworkReady");
    if process.fs().list("/etc/cni/net.d").is_ok_and(|files| files.is_empty()) {
        let message = "Network plugin returns error: cni plugin not initialized";
        network =
            json!({ "type": "NetworkReady", "status": false, "reason": "NetworkPluginNotReady", "message": message });
    }
    let runc =
        json!({ "runtimeType": RUNTIME, "options": { "SystemdCgroup": setting("SystemdCgroup") == Some("true") } });
    let document = json!({
        "status": { "conditions": [condition("RuntimeReady"), network] },
        "config": {
            "cni": { "binDirs": ["/opt/cni/bin"], "confDir": "/etc/cni/net.d" },
            "containerd": { "defaultRuntimeName": setting("default_runtime_name").unwrap_or("runc"), "runtimes": { "runc": runc } },
            "containerdEndpoint": "/run/containerd/containerd.sock", "containerdRootDir": "/var/lib/containerd",
        },
    });
    formatted(line, &document)
}
