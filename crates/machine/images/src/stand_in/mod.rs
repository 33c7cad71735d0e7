//! The stand-in for a program that Kubarium does not have. It does what its pod and the description of its image say.

mod http;
mod peers;

use calendar::micros::SECOND;
use container_api::{StandIn, Traits};
use shell::{Either, Process, race};

use crate::behaviour::TERMINATION;
use crate::description::Description;
use crate::dockerfile::expand;
use crate::net::PodNet;

pub(crate) use http::Visit;

/// The name under which a container's machine has the stand-in as a program.
pub const STAND_IN: &str = "kubarium-stand-in";

/// A running stand-in.
struct Application {
    process: Process,
    net: PodNet,
    pod: StandIn,
    /// Empty if its image has none.
    description: Description,
}

/// Runs in place of a container's program, or as `serve [PORT]…` in the script of a description.
pub(crate) async fn run(mut process: Process, net: PodNet) -> i32 {
    let Some(mut pod) = net.stand_in().cloned() else {
        process.notice("Kubarium cannot run the program of a described image in a build: the command fails.");
        return 1;
    };
    let description = Description::of(&process.fs()).unwrap_or_default();
    process.env.insert("IMAGE_TAG".to_owned(), container_api::tag(&pod.image).to_owned());
    pod.traits = pod.traits.or(&description.traits);
    if !description.has_script() {
        pod.needs.extend(description.needs(&process.env));
    } else if process.args.len() > 1 {
        let Some(ports) = process.args[1..].iter().map(|port| port.parse().ok()).collect() else {
            process.eprint(format!("invalid port: {}\n", process.args[1..].join(" ")));
            return 1;
        };
        pod.traits.ports = Some(ports);
    }
    let application = Application { process, net, pod, description };
    let stop = application.process.catch(TERMINATION);
    match race(application.live(), stop).await {
        Either::First(code) => code,
        Either::Second(_) => 0,
    }
}

impl Application {
    /// The time after its start-up at which it ends, and its exit code; `None` if it runs until it is stopped.
    fn end(&self) -> Option<(u64, i32)> {
        let Traits { runs, exit_code, .. } = self.pod.traits;
        let is_server = self.description.traits.ports.is_some() || !self.description.routes.is_empty();
        let ends = runs.is_some() || exit_code.is_some() || self.pod.is_task && !is_server;
        ends.then(|| (runs.unwrap_or(SECOND), exit_code.map_or(0, i32::from)))
    }

    async fn live(&self) -> i32 {
        let Self { process, net, pod, .. } = self;
        // In a fork, the program starts again and continues to serve.
        let is_new = !net.takes_visits();
        if is_new {
            self.introduce();
        }
        let _memory = process.allocate(pod.traits.memory.unwrap_or(0)).await;
        if is_new {
            if !self.has_what_it_needs().await {
                return 1;
            }
            if let Some(time) = pod.traits.startup {
                process.sleep(time).await;
            }
        }
        let _open = net.take_visits(pod.traits.ports.clone());
        let end = async {
            let Some((time, code)) = self.end() else { return std::future::pending().await };
            process.sleep(time).await;
            code
        };
        match race(end, race(self.serve(), self.watch_peers())).await {
            Either::First(code) => code,
        }
    }

    /// Writes the first lines of its log, and says what it is unless its image is described.
    fn introduce(&self) {
        let Self { process, net, pod, description } = self;
        for (key, example) in &pod.mistakes {
            process.notice(format!("The stand-in ignores the annotation {key}: write a value such as \"{example}\"."));
        }
        if description.has_program() {
            return process.stdout.put(expand(&description.log, &process.env));
        }
        let image = &pod.image;
        let what = if container_api::find(image).is_unknown() {
            format!("the program of the image {image}")
        } else {
            format!("programs in {}", shell::options::name(process))
        };
        process.notice(if container_api::find(net.image()).is_unknown() && net.image() == image {
            format!(
                "Kubarium cannot run {what}, so a stand-in takes its place, and nothing has checked that the image exists or \
                 that its command and ports are right; to describe it for new pods, begin with: printf 'image: {}\\nports: \
                 8080\\n' >> ~/my.images",
                container_api::repository(image)
            )
        } else {
            format!(
                "Kubarium cannot run {what}, so a stand-in takes its place, and nothing has checked the code; annotations \
                 say what it does, as in: kubectl run trial --image={image} --annotations=stand-in.kubarium/exit-code=1"
            )
        });
        let ports = pod.traits.ports.clone().unwrap_or_else(|| net.wiring().ports);
        let does = match (self.end(), ports.iter().map(u16::to_string).collect::<Vec<_>>().join(", ")) {
            (Some((_, code)), _) => format!("ends with exit code {code}"),
            (None, ports) if ports.is_empty() => "listens on no port until its pod or a Service names one".to_owned(),
            (None, ports) => format!("only answers on port {ports}"),
        };
        process.stdout.put(format!("[stand-in] Kubarium cannot run {what}. This stand-in {does}.\n"));
    }
}
