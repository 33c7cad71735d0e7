//! `minikube start`, `status`, `stop`, `delete` and `profile`. A profile is a context, and a file with its state.

use super::{Done, GUEST_ERROR, Minikube, NO_PROFILE, VERSION, row};
use crate::addons::{CLASS, PROVISIONER};
use crate::cluster::{add_context, kubectl, output, remove_context};
use program::versions::CONTAINERD;

/// The state of a profile. One that you have never started is running, because tutorials assume that you have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum State {
    Running,
    Stopped,
    Deleted,
}

/// The bits in the exit code of `minikube status`.
const HOST_DOWN: i32 = 1;
const CLUSTER_DOWN: i32 = 2;
const KUBECONFIG_WRONG: i32 = 4;

impl Minikube<'_> {
    /// A path in minikube's directory.
    pub(super) fn path(&self, name: &str) -> String {
        format!("{}/.minikube/{name}", self.process.var("HOME").unwrap_or_default())
    }

    pub(super) fn write(&self, path: &str, text: &str) -> Done {
        let files = self.process.fs();
        let written = files.mkdir_all(shell::path::parent(path)).and_then(|()| files.write(path, text));
        written.map_err(|why| self.exit("HOST_SAVE_PROFILE", GUEST_ERROR, &format!("{path}: {why}")))
    }

    fn state_of(&self, profile: &str) -> State {
        let saved = self.process.fs().read(&self.path(&format!("profiles/{profile}/state"))).unwrap_or_default();
        let is_saved = |state: &State| format!("{state:?}").as_bytes() == saved.trim_ascii();
        [State::Stopped, State::Deleted].into_iter().find(is_saved).unwrap_or(State::Running)
    }

    pub(super) fn state(&self) -> State {
        self.state_of(&self.profile)
    }

    fn set_state(&self, profile: &str, state: State) -> Done {
        self.write(&self.path(&format!("profiles/{profile}/state")), &format!("{state:?}\n"))
    }

    /// The profiles that are not deleted.
    fn profiles(&self) -> Vec<String> {
        let saved = self.process.fs().list(&self.path("profiles")).unwrap_or_default();
        let mut all: Vec<String> = saved.into_iter().map(|(name, _)| name).collect();
        if all.is_empty() {
            all.push(self.profile.clone());
        }
        all.retain(|profile| self.state_of(profile) != State::Deleted);
        all
    }

    pub(super) fn no_profile(&self) -> i32 {
        let name = &self.profile;
        self.say("🤷", &format!("Profile \"{name}\" not found. Run \"minikube profile list\" to view all profiles."));
        self.say("👉", "To start a cluster, run: \"minikube start\"");
        NO_PROFILE
    }

    pub(super) async fn start(&self) -> Done {
        let (process, name) = (self.process, &self.profile);
        self.say("😄", &format!("minikube {VERSION} on Debian 13"));
        let nodes = self.nodes().await?;
        let version = &nodes[0].version;
        let asked = self.options.value("--kubernetes-version").map(|asked| asked.trim_start_matches('v'));
        if asked.is_some_and(|asked| asked != version.trim_start_matches('v')) {
            process
                .notice(format!("Kubarium's minikube ignores --kubernetes-version: the cluster stays at {version}."));
        }
        if self.options.number("--nodes -n").is_some_and(|asked| asked != nodes.len() as u64) {
            process.notice(
                "Kubarium's minikube ignores --nodes: choose the number of workers when you start a new cluster.",
            );
        }
        self.say("👍", &format!("Starting \"{name}\" primary control-plane node in \"{name}\" cluster"));
        self.say("📦", &format!("Preparing Kubernetes {version} on containerd {CONTAINERD} ..."));
        self.say("🔎", "Verifying Kubernetes components...");
        let failed = |why: String| self.exit("GUEST_START", GUEST_ERROR, &why);
        add_context(process, name).await.map_err(failed)?;
        self.set_state(name, State::Running)?;
        let mut enabled = vec![PROVISIONER.name, CLASS.name];
        let asked = self.options.values("--addons").flat_map(|names| names.split(','));
        enabled.extend(asked.filter(|name| ![PROVISIONER.name, CLASS.name].contains(name)));
        for name in &enabled {
            if let Some(addon) = self.addon(name)? {
                addon.enable(process).await.map_err(failed)?;
            }
        }
        process.notice(
            "Kubarium's minikube uses local-path-provisioner for the StorageClass standard: a claim stays Pending until a \
             pod uses it.",
        );
        self.say("🌟", &format!("Enabled addons: {}", enabled.join(", ")));
        self.say(
            "🏄",
            &format!("Done! kubectl is now configured to use \"{name}\" cluster and \"default\" namespace by default"),
        );
        Ok(())
    }

    pub(super) async fn status(&self) -> Done {
        let word = |is_running: bool| if is_running { "Running" } else { "Stopped" };
        let (host, kubelet, server) = match self.state() {
            State::Deleted => return Err(self.no_profile()),
            State::Stopped => (false, false, false),
            State::Running => {
                let kubelet = output(self.process, &["systemctl", "is-active", "kubelet"]).await.is_ok();
                let server = kubectl(self.process, &["get", "--raw=/healthz", "--request-timeout=5s"]).await.is_ok();
                if server {
                    self.nodes().await?;
                }
                (true, kubelet, server)
            }
        };
        let config = if host { "Configured" } else { "Stopped" };
        self.print(format!(
            "{}\ntype: Control Plane\nhost: {}\nkubelet: {}\napiserver: {}\nkubeconfig: {config}\n\n",
            self.profile,
            word(host),
            word(kubelet),
            word(server)
        ));
        match (host, kubelet && server) {
            (true, true) => Ok(()),
            (true, false) => Err(CLUSTER_DOWN),
            (false, _) => Err(HOST_DOWN | CLUSTER_DOWN | KUBECONFIG_WRONG),
        }
    }

    async fn leave(&self, profile: &str, state: State) -> Done {
        self.process.notice(
            "Kubarium's minikube neither stops nor deletes the simulated cluster: it only removes its context, and all \
             objects stay; start a new cluster for an empty one.",
        );
        remove_context(self.process, profile).await;
        self.set_state(profile, state)
    }

    pub(super) async fn stop(&self) -> Done {
        if self.state() == State::Deleted {
            return Err(self.no_profile());
        }
        self.say("✋", &format!("Stopping node \"{}\"  ...", self.profile));
        self.leave(&self.profile, State::Stopped).await?;
        self.say("🛑", "1 node stopped.");
        Ok(())
    }

    pub(super) async fn delete(&self) -> Done {
        for name in if self.options.has("--all") { self.profiles() } else { vec![self.profile.clone()] } {
            self.say("🔥", &format!("Deleting \"{name}\" in docker ..."));
            self.leave(&name, State::Deleted).await?;
            self.say("💀", &format!("Removed all traces of the \"{name}\" cluster."));
        }
        Ok(())
    }

    pub(super) async fn list_profiles(&self) -> Done {
        let nodes = self.nodes().await?;
        let mut rows = vec![row(["PROFILE", "DRIVER", "RUNTIME", "IP", "VERSION", "STATUS", "NODES"])];
        for name in self.profiles() {
            let status = if self.state_of(&name) == State::Running { "OK" } else { "Stopped" };
            let count = nodes.len().to_string();
            rows.push(row([&name, "docker", "containerd", &nodes[0].address, &nodes[0].version, status, &count]));
        }
        self.table(&rows);
        Ok(())
    }
}
