//! The simulated cluster, as other programs of the machine show and change it.

use json::Value;
use shell::{Capture, Process, Reader, Writer};

/// The most bytes that are read from a program.
const OUTPUT: usize = 16 << 20;
const CONTROL_PLANE: &str = "node-role.kubernetes.io/control-plane";

/// A node of the cluster.
pub struct Node {
    pub name: String,
    pub address: String,
    pub version: String,
    pub is_control_plane: bool,
}

/// A word that a shell reads unchanged.
pub fn quoted(word: &str) -> String {
    format!("'{}'", word.replace('\'', "'\\''"))
}

async fn exit_code(process: &Process, words: &[&str], stdin: Reader, stdout: Writer, stderr: Writer) -> i32 {
    let argv = words.iter().map(|word| (*word).to_owned()).collect();
    match process.spawn(argv, process.env.clone(), stdin, stdout, stderr.clone()) {
        Ok(child) => child.wait().await.code,
        Err(why) => {
            stderr.put(format!("{}: {why}\n", words.first().unwrap_or(&"")));
            127
        }
    }
}

/// Runs a program with the streams of this one.
pub async fn pass(process: &Process, words: &[&str]) -> i32 {
    // Ctrl-C is for the other program, which can be a shell.
    drop(process.catch_interrupt());
    exit_code(process, words, process.stdin.clone(), process.stdout.clone(), process.stderr.clone()).await
}

/// Runs a program with this input. Returns its output, or its message if it fails.
pub async fn feed(process: &Process, words: &[&str], input: &[u8]) -> Result<String, String> {
    let ((stdout, out), (stderr, err)) = (Capture::new(OUTPUT), Capture::new(OUTPUT));
    match exit_code(process, words, Reader::bytes(input), stdout, stderr).await {
        0 => Ok(String::from_utf8_lossy(&out.take()).into_owned()),
        _ => Err(String::from_utf8_lossy(&err.take()).trim_end().lines().last().unwrap_or_default().to_owned()),
    }
}

/// Like [`feed`], without input.
pub async fn output(process: &Process, words: &[&str]) -> Result<String, String> {
    feed(process, words, &[]).await
}

pub async fn kubectl(process: &Process, words: &[&str]) -> Result<String, String> {
    output(process, &[&["kubectl"], words].concat()).await
}

/// The result of `kubectl get`.
pub async fn get(process: &Process, words: &[&str]) -> Result<Value, String> {
    let found = kubectl(process, &[&["get", "-o", "json", "--request-timeout=10s"], words].concat()).await?;
    json::from_str(&found).map_err(|why| why.to_string())
}

/// The nodes, those of the control plane first. There is at least one.
pub async fn nodes(process: &Process) -> Result<Vec<Node>, String> {
    let node = |node: &Value| {
        let status = &node["status"];
        let internal = status["addresses"].items().iter().find(|address| address["type"] == "InternalIP");
        Node {
            name: node["metadata"]["name"].text().to_owned(),
            address: internal.map_or("", |address| address["address"].text()).to_owned(),
            version: status["nodeInfo"]["kubeletVersion"].text().to_owned(),
            is_control_plane: !node["metadata"]["labels"][CONTROL_PLANE].is_null(),
        }
    };
    let found = get(process, &["nodes"]).await.and_then(|list| {
        let mut all: Vec<Node> = list["items"].items().iter().map(node).collect();
        all.sort_by_key(|node| (!node.is_control_plane, node.name.len()));
        if all.is_empty() { Err("the cluster has no nodes".to_owned()) } else { Ok(all) }
    });
    found.inspect_err(|_| {
        let name = shell::options::name(process);
        process.notice(format!(
            "Kubarium's {name} creates no cluster and needs one that answers kubectl: repair this one, or start a new \
             Kubernetes cluster."
        ));
    })
}

/// Says that the cluster is the simulated one.
pub fn explain(process: &Process, nodes: &[Node]) {
    let name = shell::options::name(process);
    let shown: Vec<&str> = nodes.iter().take(4).map(|node| node.name.as_str()).collect();
    let more = if nodes.len() > shown.len() { ", …" } else { "" };
    process.notice(format!(
        "Kubarium's {name} creates no cluster: it uses the simulated one, with its objects and its nodes ({}{more}), \
         and your pods run on the workers.",
        shown.join(", ")
    ));
}

/// Adds a context like the current one, and switches to it.
pub async fn add_context(process: &Process, name: &str) -> Result<(), String> {
    let config = kubectl(process, &["config", "view", "--minify", "-o", "json"]).await?;
    let config = json::from_str(&config).unwrap_or_default();
    let current = &config["contexts"][0]["context"];
    let [cluster, user] = ["cluster", "user"].map(|key| format!("--{key}={}", current[key].text()));
    kubectl(process, &["config", "set-context", name, &cluster, &user, "--namespace=default"]).await?;
    kubectl(process, &["config", "use-context", name]).await.map(drop)
}

/// Removes a context. If it was the current one, another one takes its place, because the cluster still runs.
pub async fn remove_context(process: &Process, name: &str) {
    let all = kubectl(process, &["config", "get-contexts", "-o", "name"]).await.unwrap_or_default();
    let Some(other) = all.lines().filter(|other| *other != name).min_by_key(|other| !other.contains('@')) else {
        return;
    };
    // If the file cannot be changed, the context stays, and still works.
    if kubectl(process, &["config", "current-context"]).await.is_ok_and(|current| current.trim() == name) {
        let _ = kubectl(process, &["config", "use-context", other]).await;
    }
    let _ = kubectl(process, &["config", "delete-context", name]).await;
}

/// The id of an image of `podman`.
pub async fn image_id(process: &Process, image: &str) -> Option<String> {
    let id = output(process, &["podman", "inspect", "--format", "{{.Id}}", image]).await.ok()?;
    Some(id.trim().to_owned())
}

/// Copies an image of `podman` to a node.
pub async fn load_image(process: &Process, image: &str, node: &str) -> Result<(), String> {
    output(process, &["podman", "push", image, &format!("{}{image}", crate::TO_NODES)]).await?;
    // The runtime of a node only records names, so a tag of any image adds this one.
    let (ctr, name) = ("ctr -n k8s.io images", quoted(&container_api::reference(image)));
    output(process, &["ssh", node, &format!("{ctr} tag $({ctr} ls -q | sed -n 1p) {name}")]).await.map(drop)
}
