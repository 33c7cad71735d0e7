//! containerd, the container runtime. If it stops, running containers continue, but no new ones can start. Its state is
//! in the kubelet's actor ([`crate::kubelet`]), which accesses it directly.

use crate::toml;
use json::Value;
use kube_runtime::{Clock, Daemon, Log, Summary};
use kube_runtime::{Msg, Note};
use machine_api::node::{Cri, Request, Response, Service};
use sim::{Actor, Input, Out, Time};

pub(crate) const CONFIG: &str = "/etc/containerd/config.toml";
/// The type of runtime whose shim is installed.
const RUNC: &str = "io.containerd.runc.v2";

/// The settings that matter to a kubelet.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Settings {
    /// Whether the plugin for Kubernetes is among the `disabled_plugins`.
    pub(crate) lacks_cri: bool,
    /// The handlers of RuntimeClasses, each with its `runtime_type`.
    runtimes: Vec<(String, String)>,
}

impl Settings {
    /// Parses a configuration. Without a file, containerd has its defaults.
    ///
    /// # Errors
    /// The message with which containerd exits (`cmd/containerd/server/config`).
    pub(crate) fn of(file: Option<&[u8]>) -> Result<Self, String> {
        let config = toml::parse(&String::from_utf8_lossy(file.unwrap_or_default())).map_err(|wrong| {
            format!("failed to unmarshal TOML at row {} column {}: toml: {}", wrong.row, wrong.column, wrong.why)
        })?;
        if let Some(version) = config["version"].as_i64().filter(|version| *version > 3) {
            return Err(format!("expected containerd config version equal to or less than `3`, got `{version}`"));
        }
        let mut disabled = config["disabled_plugins"].texts();
        let plugins = ["io.containerd.cri.v1.runtime", "io.containerd.grpc.v1.cri"];
        let runtimes = plugins.iter().filter_map(|name| config["plugins"][*name]["containerd"]["runtimes"].as_object());
        let kind = |runtime: &Value| runtime["runtime_type"].as_str().unwrap_or(RUNC).to_owned();
        Ok(Self {
            lacks_cri: disabled.any(|name| name == "cri" || plugins.contains(&name)),
            runtimes: runtimes.flatten().map(|(name, runtime)| (name.to_string(), kind(runtime))).collect(),
        })
    }

    /// Why a sandbox cannot be created with a handler, if it cannot.
    pub(crate) fn handler_error(&self, handler: &str) -> Option<String> {
        let kind = match self.runtimes.iter().find(|(name, _)| name == handler) {
            Some((_, kind)) => kind,
            None if matches!(handler, "" | "runc") => return None,
            None => return Some(format!("failed to get sandbox runtime: no runtime for {handler:?} is configured")),
        };
        let shim = format!("containerd-shim-{}", kind.trim_start_matches("io.containerd.").replace('.', "-"));
        let why = format!("runtime {kind:?} binary not installed {shim:?}: file does not exist");
        (kind != RUNC).then(|| format!("failed to start shim: failed to resolve runtime path: {why}"))
    }
}

/// The configuration of containerd among the files of a node, if it is valid.
pub fn containerd_config(files: &[(String, Vec<u8>)]) -> Option<Value> {
    let (_, content) = files.iter().find(|(path, _)| path == CONFIG)?;
    toml::parse(&String::from_utf8_lossy(content)).ok()
}

/// The process.
#[derive(Clone, Debug)]
pub struct Containerd {
    clock: Clock,
    /// The configuration for its next start.
    file: Option<Vec<u8>>,
    /// The configuration of its last start.
    settings: Settings,
    log: Log,
}

impl Containerd {
    /// `epoch` is the Unix time at which the simulation starts, in seconds.
    pub fn new(epoch: u64) -> Self {
        let clock = Clock { epoch };
        Self { clock, file: None, settings: Settings::default(), log: Log::new(clock) }
    }

    fn start(&mut self, now: Time, out: &mut Out<Msg, Note>) {
        let line = |text: &str| format!("time={:?} level=info msg={text:?}", self.clock.micros(now));
        self.log.raw(line("starting containerd"));
        match Settings::of(self.file.as_deref()) {
            Ok(settings) => {
                self.log.raw(line("containerd successfully booted"));
                self.settings = settings;
            }
            Err(why) => {
                self.log.raw(format!("containerd: {why}"));
                out.exit(1);
            }
        }
    }
}

impl Actor for Containerd {
    type Msg = Msg;
    type Note = Note;

    fn handle(&mut self, now: Time, input: Input<Msg>, out: &mut Out<Msg, Note>) {
        match input {
            Input::Start => self.start(now, out),
            Input::Stop => out.exit(0),
            _ => {}
        }
    }

    fn next_wakeup(&self) -> Option<Time> {
        None
    }

    fn crash(&mut self, _lose_unsynced: bool) {}

    fn wipe(&mut self) {}
}

impl Daemon for Containerd {
    fn summary(&self) -> Summary {
        Summary::of(&self.log)
    }

    fn log(&mut self) -> Option<&mut Log> {
        Some(&mut self.log)
    }

    fn on_disk(&mut self, _folder: &str, files: &[(String, Vec<u8>)]) {
        self.file = files.iter().find(|(path, _)| path == CONFIG).map(|(_, content)| content.clone());
    }

    fn answer(&self, request: &Request, _now: Time) -> Option<Response> {
        match request {
            Request::Journal(Service::Containerd) => Some(Response::Journal(self.log.lines().cloned().collect())),
            Request::Cri(Cri::HasPlugin) => Some(Response::HasPlugin(!self.settings.lacks_cri)),
            _ => None,
        }
    }
}
