//! The programs of containerd (`github.com/containerd/containerd/cmd`). `ctr` has a namespace for each client of the
//! runtime: containers and images of the kubelet are in `k8s.io`. The other namespaces only contain images.

use machine_api::node::{Image, OTHER_IMAGES as OTHERS, RuntimeVerb, Task};
use sha2::{Digest, Sha256};
use shell::Process;

use super::crictl::{fetch, pause_image, refused};
use crate::lacking;
use program::Services;
use program::versions::CONTAINERD;
use shell::options::{self, Options, Spec, Style};

const CTR: Spec = Spec::new("-n --namespace NAME, -q --quiet")
    .inert(
        "-a --address PATH, --platform NAME, --timeout TIME, --all-platforms, --sync, -k --skip-verify, \
         --plain-http, -d --detach, --rm, -t --tty, -h --help",
    )
    .unsupported("--debug, -u --user USER, -v --version")
    .style(Style::OneDash);

/// The containerd namespace of the kubelet's containers and images.
const OF_KUBELET: &str = "k8s.io";
const KIND: &str = "application/vnd.oci.image.index.v1+json";
/// The output of `containerd config default`, limited to commonly changed settings.
const CONFIG: &str = "version = 3
root = '/var/lib/containerd'
state = '/run/containerd'

[grpc]
  address = '/run/containerd/containerd.sock'

[plugins]
  [plugins.'io.containerd.cri.v1.images']
    snapshotter = 'overlayfs'

    [plugins.'io.containerd.cri.v1.images'.pinned_images]
      sandbox = 'registry.k8s.io/pause:3.10.1'

    [plugins.'io.containerd.cri.v1.images'.registry]
      config_path = ''

  [plugins.'io.containerd.cri.v1.runtime']
    [plugins.'io.containerd.cri.v1.runtime'.containerd]
      default_runtime_name = 'runc'

      [plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes]
        [plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc]
          runtime_type = 'io.containerd.runc.v2'

          [plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc.options]
            SystemdCgroup = false

    [plugins.'io.containerd.cri.v1.runtime'.cni]
      bin_dirs = ['/opt/cni/bin']
      conf_dir = '/etc/cni/net.d'
";

/// `containerd`
pub async fn daemon(process: Process, environment: std::rc::Rc<program::Environment>) -> i32 {
    let words: Vec<&str> = process.args[1..].iter().map(String::as_str).collect();
    let text = match words[..] {
        [word, ..] if lacking::refuse(&process, "containerd", word) => return 1,
        ["config", word, ..] if lacking::refuse(&process, "containerd config", word) => return 1,
        ["config", "default"] => CONFIG.to_owned(),
        ["config", "dump"] => {
            let file = process.fs().read("/etc/containerd/config.toml").unwrap_or_default();
            String::from_utf8_lossy(&file).into_owned()
        }
        ["-v" | "--version"] => format!(
            "containerd github.com/containerd/containerd/v2 v{}\n",
            program::installed::own(&process).as_deref().unwrap_or(CONTAINERD)
        ),
        _ => {
            if !matches!(words[..], [] | ["-h" | "--help"] | ["-c" | "--config", "/etc/containerd/config.toml"]) {
                process.notice("Kubarium's containerd ignores its arguments, and reads /etc/containerd/config.toml.");
            }
            return super::component::run(process, environment, machine_api::by_hand::Program::Runtime).await;
        }
    };
    process.print(text).await;
    0
}

/// `ctr`
pub async fn run(process: Process, node: Services) -> i32 {
    let options = match options::parse(&process, &CTR, &process.args[1..]) {
        Ok(options) => options,
        Err(why) => {
            process.eprint(format!(
                "ctr: {why}
"
            ));
            return 1;
        }
    };
    if let Some(path) = super::crictl::denied_socket(&process) {
        let why = format!("transport: error while dialing: dial unix {path}: connect: permission denied");
        process.eprint(format!("ctr: failed to dial {path:?}: connection error: desc = {why:?}\n"));
        return 1;
    }
    match carry_out(&process, &node, &options).await {
        Ok(text) => {
            process.print(text).await;
            0
        }
        Err(why) => {
            process.eprint(why);
            1
        }
    }
}

/// Formats rows with a heading, and columns as wide as their widest cells. `is_quiet` only prints the first cells.
fn table(head: &[&str], mut rows: Vec<Vec<String>>, is_quiet: bool) -> String {
    if is_quiet {
        return rows.iter().map(|row| format!("{}\n", row[0])).collect();
    }
    rows.insert(0, head.iter().map(|word| (*word).to_owned()).collect());
    let width = |column: usize| rows.iter().map(|row| row[column].len()).max().unwrap_or(0);
    let widths: Vec<usize> = (0..head.len()).map(width).collect();
    let line = |row: &Vec<String>| -> String {
        row.iter().zip(&widths).map(|(cell, width)| format!("{cell:<width$} ")).collect::<String>() + "\n"
    };
    rows.iter().map(line).collect()
}

async fn carry_out(process: &Process, node: &Services, options: &Options) -> Result<String, String> {
    let word = |at: usize| options.operands.get(at).map_or("", String::as_str);
    let own = process.var("CONTAINERD_NAMESPACE").unwrap_or("default");
    let space = options.value("-n --namespace").unwrap_or(own);
    let is_quiet = options.has("-q --quiet");
    let is_listing = matches!(word(1), "ls" | "list");
    let group = match word(0) {
        "container" | "c" => "containers",
        "image" | "i" => "images",
        "namespace" | "ns" => "namespaces",
        "task" | "t" => "tasks",
        other => other,
    };
    let refusal = lacking::refusal(process, "ctr", group);
    if let Some(message) = refusal.or_else(|| lacking::refusal(process, &format!("ctr {group}"), word(1))) {
        return Err(message);
    }

    match group {
        "containers" if is_listing => {
            let rows = if space == OF_KUBELET { containers(node).await.ok_or_else(refused)? } else { Vec::new() };
            Ok(table(&["CONTAINER", "IMAGE", "RUNTIME"], rows, is_quiet))
        }
        "tasks" if is_listing => {
            let found = if space == OF_KUBELET { node.tasks().await.ok_or_else(refused)? } else { Vec::new() };
            let cells = |task: &Task| vec![task.id.clone(), task.pid.to_string(), "RUNNING".to_owned()];
            Ok(table(&["TASK", "PID", "STATUS"], found.iter().map(cells).collect(), is_quiet))
        }
        "images" => images(process, node, space, &options.operands[1..], is_quiet).await,
        "namespaces" if is_listing => {
            let mut names = vec!["default".to_owned(), OF_KUBELET.to_owned()];
            let others = process.fs().list(OTHERS).unwrap_or_default();
            names.extend(others.into_iter().map(|(name, _)| name).filter(|name| name != "default"));
            Ok(table(&["NAME", "LABELS"], names.into_iter().map(|name| vec![name, String::new()]).collect(), is_quiet))
        }
        "version" => Ok(format!("Client:\n  Version:  v{CONTAINERD}\n\nServer:\n  Version:  v{CONTAINERD}\n")),
        "run" => {
            process.notice("Kubarium's ctr starts no containers: the command fails; use kubectl run, or podman run.");
            Err("ctr: only the kubelet starts containers here: use kubectl run, or a static pod\n".to_owned())
        }
        "" => Ok("NAME:\n   ctr - containerd CLI\n\nUSAGE:\n   ctr [global options] command [command options]\n\n\
                  COMMANDS:\n   containers, images, namespaces, tasks, version\n"
            .to_owned()),
        other => Err(format!("ctr: No help topic for '{}'\n", [other, word(1)].join(" ").trim())),
    }
}

/// The rows for the kubelet's containers. Unlike the CRI, containerd counts each sandbox as one.
async fn containers(node: &Services) -> Option<Vec<Vec<String>>> {
    let of_pods = node.containers().await?.into_iter().map(|one| (one.id, one.image));
    let pauses = node.sandboxes().await?.into_iter().map(|one| (one.pod.sandbox_id(), pause_image()));
    Some(of_pods.chain(pauses).map(|(id, image)| vec![id, image, "io.containerd.runc.v2".to_owned()]).collect())
}

/// `ctr images`: image names include registry, folder and tag.
async fn images(
    process: &Process,
    node: &Services,
    space: &str,
    words: &[String],
    is_quiet: bool,
) -> Result<String, String> {
    let (verb, names) = words.split_first().map_or(("", &[][..]), |(verb, names)| (verb.as_str(), names));
    let is_ours = space == OF_KUBELET;
    let file = format!("{OTHERS}/{space}");
    let content = process.fs().read(&file).unwrap_or_default();
    let mut own: Vec<String> = String::from_utf8_lossy(&content).lines().map(str::to_owned).collect();
    let all: Vec<String> = match is_ours {
        true => node.images().await.ok_or_else(refused)?.iter().map(Image::name).collect(),
        false => own.clone(),
    };
    let missing = |name: &str| format!("ctr: image {name:?}: not found\n");
    let mut said = String::new();
    match (verb, names) {
        ("ls" | "list", _) => {
            let cells = |name: &String| {
                let digest = base16ct::lower::encode_string(&Sha256::digest(name));
                let labels = if is_ours { "io.cri-containerd.image=managed" } else { "-" };
                [name, KIND, &format!("sha256:{digest}"), "59.8 MiB", "linux/amd64", labels].map(str::to_owned).to_vec()
            };
            let head = ["REF", "TYPE", "DIGEST", "SIZE", "PLATFORMS", "LABELS"];
            return Ok(table(&head, all.iter().map(cells).collect(), is_quiet));
        }
        ("pull", [name, ..]) => {
            if !name.split_once('/').is_some_and(|(host, _)| host.contains(['.', ':']) || host == "localhost") {
                return Err(format!("ctr: failed to resolve reference {name:?}: object required\n"));
            }
            // The runtime's message, without the prefix from the CRI, which only the kubelet uses.
            fetch(process, node, name).await.map_err(|why| {
                format!("ctr: {}\n", why.find("failed to resolve").map_or(why.as_str(), |at| &why[at..]).trim_end())
            })?;
            if is_ours {
                node.change_runtime(RuntimeVerb::PullImage, name).await.ok_or_else(refused)?;
            }
            own.push(name.clone());
            said = format!("{name}: resolved       |++++++++++++++++++++++++++++++++++++++|\ndone\n");
        }
        ("tag", [old, new]) => {
            if !all.contains(old) {
                return Err(missing(old));
            }
            if is_ours {
                node.change_runtime(RuntimeVerb::PullImage, new).await.ok_or_else(refused)?;
            }
            own.push(new.clone());
            said = format!("{new}\n");
        }
        ("rm" | "remove" | "del" | "delete", [_, ..]) => {
            for name in names {
                if !all.contains(name) {
                    return Err(missing(name));
                }
                if is_ours {
                    node.change_runtime(RuntimeVerb::RemoveImage, name).await.ok_or_else(refused)?;
                }
                own.retain(|known| known != name);
                said.push_str(&format!("{name}\n"));
            }
        }
        _ => return Err(format!("ctr: No help topic for 'images {verb}'\n")),
    }
    if !is_ours {
        own.sort();
        own.dedup();
        let lines: String = own.iter().map(|name| format!("{name}\n")).collect();
        let files = process.fs();
        let written = files.mkdir_all(OTHERS).and_then(|()| files.write(&file, lines));
        written.map_err(|why| format!("ctr: {file}: {why}\n"))?;
    }
    Ok(said)
}
