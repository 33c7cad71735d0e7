//! `podman`, and `docker` from the package `podman-docker`: images and containers of the learner's machine, which are
//! independent of the cluster. The implementation is in `containers/podman`.

use crate::Code;
use crate::containers::ContainerEnvironment;
use crate::net::Net;
use machine_api::Setup;
use program::transport::LocalBoxFuture;
use protocol::disks::{FileRecord, Owner};
use shell::{Files, Os, Process, Program, Progress};
use std::cell::OnceCell;
use std::rc::Rc;

/// Podman, which is created on first use.
pub(crate) type SharedPodman = Rc<OnceCell<Rc<dyn Podman>>>;

/// The images and containers of a machine.
pub trait Podman {
    /// Runs `podman` or `docker`.
    fn command(self: Rc<Self>, process: Process) -> LocalBoxFuture<'static, i32>;

    /// Runs the containers at this time. Returns the progress, and the time of the next event.
    fn run(&self, now: u64, polls: u32) -> (Progress, Option<u64>);

    /// The containers, also the stopped ones, the oldest first.
    fn containers(&self) -> Vec<protocol::ContainerView>;

    /// A copy with the same images and containers for a fork of the machine. `disk` is the machine's original disk with
    /// its copy.
    fn fork(&self, environment: ContainerEnvironment, disk: (Files, Files)) -> Rc<dyn Podman>;

    /// The files of a container or a volume, by its name in the paths of the world.
    fn files(&self, name: &str) -> Option<Files>;

    /// The files of its images and named volumes.
    fn capture(&self) -> Vec<(Owner, Vec<FileRecord>)>;

    /// Creates an image or a named volume with these files.
    fn restore(&self, owner: Owner, files: Vec<FileRecord>);

    /// The image that was pushed to a public registry with this name.
    fn published(&self, image: &str) -> Option<Published>;
}

/// A pushed or described image, which nodes can pull.
pub struct Published {
    /// A machine with the image's files.
    pub(crate) os: Os,
    /// The image on which it is based, which determines the behavior of its programs.
    pub(crate) base: String,
    /// The entry point and the default arguments.
    pub(crate) entry: Vec<String>,
    pub(crate) args: Vec<String>,
    pub(crate) env: Vec<(String, String)>,
    pub(crate) cwd: String,
    /// The ports that it exposes.
    pub(crate) ports: Vec<u16>,
}

impl Published {
    /// Fills in missing settings of a container from the image. Returns a machine with the image's files.
    pub(crate) fn unpack(self, spec: &mut container_api::Spec) -> Os {
        if !spec.is_command {
            let args = if spec.args.is_empty() { self.args } else { std::mem::take(&mut spec.args) };
            spec.args = self.entry.into_iter().chain(args).collect();
        }
        let is_new = |(name, _): &(String, String)| !spec.env.iter().any(|(known, _)| known == name);
        let env: Vec<(String, String)> = self.env.into_iter().filter(is_new).collect();
        if let Some(stand_in) = &mut spec.stand_in {
            stand_in.settings.extend(env.iter().map(|(name, _)| name.clone()).filter(|name| name != "PATH"));
            let named = container_api::named_peers(&env, &[]).into_iter();
            let services =
                named.filter(|(peer, is_sure)| *is_sure && (!peer.host.contains('.') || peer.host.contains(".svc")));
            stand_in.image_peers = services.map(|(peer, _)| peer).take(container_api::PEERS_MAX).collect();
            if !self.ports.is_empty() {
                stand_in.traits.ports.get_or_insert(self.ports);
            }
        }
        spec.env = [&env[..], &spec.env].concat().into();
        if spec.cwd.is_empty() {
            spec.cwd = self.cwd;
        }
        // The image may have changed the settings of its server.
        // A `sleep` that the kubelet keeps track of does not start again.
        spec.rests = spec.rests && spec.stand_in.is_some()
            || !container_api::has_settings(&self.base)
                && container_api::rest(&self.base, &spec.args, false) == Some(container_api::Rest::Forever);
        spec.image = self.base;
        self.os.fork_idle()
    }
}

struct Tool {
    podman: SharedPodman,
    setup: Setup,
    code: Code,
    net: Net,
    files: Files,
}

impl Program for Tool {
    fn run(&self, process: Process) -> LocalBoxFuture<'static, i32> {
        let Self { podman, setup, code, net, files } = self;
        let (podman, runtime, files) = (podman.clone(), code.containers, files.clone());
        // Podman's own containers need no access to its images.
        let environment = ContainerEnvironment(setup.clone(), *code, net.clone(), SharedPodman::default());
        Box::pin(async move {
            let runtime = process.load(runtime).await;
            let podman = podman.get_or_init(|| (runtime.podman)(environment, files)).clone();
            podman.command(process).await
        })
    }
}

/// Installs `podman` and `docker` on the learner's machine.
pub(crate) fn install(os: &Os, podman: &SharedPodman, setup: &Setup, code: Code, net: &Net) {
    for name in ["podman", "docker"] {
        let (podman, setup, net, files) = (podman.clone(), setup.clone(), net.clone(), os.files());
        // A new machine has enough space for them, and a fork replaces the existing files.
        let _ = os.install(name, Rc::new(Tool { podman, setup, code, net, files }));
    }
}
