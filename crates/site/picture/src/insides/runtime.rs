//! The images of a node, and its sandboxes with their containers.

use super::assembly::{Assembly, departed, short_image};
use super::elements::{is_system, qualified};
use super::stages::Stage;
use super::{Picture, selected};
use protocol::decisions::{ContainerState, PodStep, Report, RuntimeState, SandboxState};

/// The steps that have a stage of their own.
const STEPS: [PodStep; 2] = [PodStep::Sandbox, PodStep::Image];

pub fn draw(runtime: &RuntimeState, report: &Report, selection: Option<&str>, stage: usize) -> Picture {
    let mut sandboxes: Vec<&SandboxState> = runtime.sandboxes.iter().rev().collect();
    sandboxes.sort_by_key(|sandbox| is_system(&sandbox.pod));

    let pages: Vec<String> = sandboxes.iter().map(|sandbox| qualified(&sandbox.pod)).collect();
    if let Some(picture) = departed(report, &pages, selection) {
        return picture;
    }
    let index = selected(&pages, selection).unwrap_or(0);
    let Some(shown) = sandboxes.get(index) else {
        return Picture::idle(
            report,
            "No sandboxes on this node",
            "The runtime creates one when the kubelet asks it to run a pod.",
        );
    };

    let pod = report.naming.object(&shown.pod);
    let lead_in = lead_in(shown, &pod);
    let assembly = Assembly::new(report, &shown.pod, &STEPS[..lead_in.len()], Stage::new(stage, &lead_in));

    Picture {
        body: assembly.draw(),
        lead_in,
        sentence: sentence(shown, &pod),
        is_trouble: shown.containers.last().and_then(|container| container.exit_code).is_some_and(|code| code != 0),
        shown: Some(pages[index].clone()),
        pages,
        ..Picture::default()
    }
}

fn network(sandbox: &SandboxState) -> String {
    sandbox.address.as_ref().map_or("the node's network".into(), |address| format!("the address {address}"))
}

fn lead_in(sandbox: &SandboxState, pod: &str) -> Vec<String> {
    let Some(container) = sandbox.containers.last() else { return Vec::new() };
    let plugin = if sandbox.address.is_some() { " from the network plugin" } else { "" };
    let network = if sandbox.is_ready { format!(" It gets {}{plugin}.", network(sandbox)) } else { String::new() };

    vec![
        format!("The kubelet asks for a sandbox: an empty place for the containers of {pod}.{network}"),
        format!(
            "The container {} needs the image {}, which holds its program and files. The node keeps a copy.",
            container.name,
            short_image(&container.image)
        ),
    ]
}

fn sentence(sandbox: &SandboxState, pod: &str) -> String {
    let network = network(sandbox);
    let running = sandbox.containers.iter().filter(|container| container.exit_code.is_none()).count();

    match sandbox.containers.last() {
        _ if !sandbox.is_ready => {
            format!("The sandbox of {pod} is stopped. Its containers stay until they are removed.")
        }
        None => format!("The sandbox of {pod} has {network}, but no container yet."),
        Some(ContainerState { name, exit_code: Some(code), .. }) => format!(
            "The container {name} of {pod} exited with {code}. Its sandbox keeps {network}, and the kubelet decides about a restart."
        ),
        Some(ContainerState { name, attempt: 1.., .. }) => {
            format!("The runtime replaced {name} with a new container. The sandbox of {pod} has {network}.")
        }
        Some(_) if running > 1 => {
            format!("The runtime runs {running} containers in the sandbox of {pod}, where they share {network}.")
        }
        Some(container) => format!(
            "For {pod}, the runtime made a sandbox with {network}, and started a container from the image {} in it.",
            short_image(&container.image)
        ),
    }
}
