//! The images of a node, and its sandboxes with their containers.

use super::elements::{card, count, div, is_system, not_shown, of_object, part, pressable, qualified, span};
use super::icons::{self, icon};
use super::stages::{Stage, slot, traveler};
use super::{Action, Node, Picture, selected};
use crate::element::el;
use protocol::decisions::{ContainerState, RuntimeState, SandboxState};

const SANDBOX: usize = 0;
const IMAGE: usize = 1;
const CONTAINER: usize = 2;

const IMAGES_MAX: usize = 3;

pub fn draw(runtime: &RuntimeState, selection: Option<&str>, stage: usize) -> Picture {
    if runtime.sandboxes.is_empty() {
        return Picture::idle(
            "No sandboxes on this node",
            "The runtime creates one when the kubelet asks it to run a pod.",
        );
    }
    let mut sandboxes: Vec<&SandboxState> = runtime.sandboxes.iter().rev().collect();
    sandboxes.sort_by_key(|sandbox| is_system(&sandbox.pod));

    let pages: Vec<String> = sandboxes.iter().map(|sandbox| qualified(&sandbox.pod)).collect();
    let index = selected(&pages, selection).unwrap_or(0);
    let shown = sandboxes[index];

    let lead_in = lead_in(shown);
    let stage = Stage::new(stage, &lead_in);
    let newest = shown.containers.last();
    let columns = vec![sandbox(shown, stage), shelf(runtime, shown, stage), containers(shown, stage)];

    Picture {
        body: div("in-runtime", vec![div("in-yard", columns)]),
        lead_in,
        sentence: sentence(shown),
        is_trouble: newest.and_then(|container| container.exit_code).is_some_and(|code| code != 0),
        decided_at: None,
        shown: Some(pages[index].clone()),
        pages,
    }
}

fn short_image(image: &str) -> &str {
    image.rsplit_once('/').map_or(image, |(_, name)| name)
}

/// The images of the node, beginning with those of a sandbox.
fn shelf(runtime: &RuntimeState, sandbox: &SandboxState, stage: Stage) -> Node {
    let needed = sandbox.containers.last().map(|container| &container.image);
    let mut names: Vec<&String> = runtime.images.iter().collect();
    names.sort_by_key(|name| (Some(*name) != needed, sandbox.containers.iter().all(|it| it.image != **name)));

    let image = |name: &String| match Some(name) == needed && stage.is_at(IMAGE) {
        true => traveler(short_image(name)),
        false => span("in-image in-clipped", short_image(name)),
    };
    let pulling = runtime
        .pulling
        .first()
        .map(|name| span("in-image in-clipped in-off", &format!("pulling {}", short_image(name))));
    let mut images: Vec<Node> = pulling.into_iter().chain(names.into_iter().map(image)).collect();
    let omitted = not_shown(images.len().saturating_sub(IMAGES_MAX), "image");
    images.truncate(IMAGES_MAX);

    div("in-column", vec![stage.heading(IMAGE, "Image"), div("in-shelf", images).kids_after(omitted)])
}

/// The runtime keeps the previous attempt for its log, but to a reader that is the same container.
fn latest_attempts(sandbox: &SandboxState) -> impl Iterator<Item = &ContainerState> {
    sandbox.containers.iter().filter(|container| {
        !sandbox.containers.iter().any(|other| other.name == container.name && other.attempt > container.attempt)
    })
}

fn state(container: &ContainerState) -> String {
    let state = container.exit_code.map_or("running".into(), |code| format!("exited with {code}"));
    match container.attempt {
        0 => state,
        restarts => format!("{state}, after {}", count(restarts as usize, "restart")),
    }
}

fn address(sandbox: &SandboxState) -> &str {
    if sandbox.is_ready { sandbox.address.as_deref().unwrap_or("node's network") } else { "stopped" }
}

fn sandbox(sandbox: &SandboxState, stage: Stage) -> Node {
    let frame = card(&format!("in-sandbox {}", stage.class(SANDBOX)), &sandbox.pod.name, address(sandbox));
    div("in-column", vec![stage.heading(SANDBOX, "Sandbox"), of_object(frame, "Pod", &sandbox.pod)])
}

fn containers(sandbox: &SandboxState, stage: Stage) -> Node {
    let container = |container: &ContainerState| {
        let tone = match container.exit_code {
            _ if !stage.has_reached(CONTAINER) => "is-ahead",
            None => "",
            Some(0) => "in-off",
            Some(_) => "in-bad",
        };
        let image = short_image(&container.image);
        let origin = match sandbox.containers.last() == Some(container) {
            true => slot(image, stage.is_at(CONTAINER)),
            false => el("span", "in-slot").kid(span("in-image in-clipped", image)),
        };
        pressable(card(tone, &container.name, &state(container)), Action::Open(part("Pod", &sandbox.pod)))
            .kid(origin)
            .kid(icon(icons::BOX))
            .with("title", &format!("{} {:.13}", container.image, container.id))
    };
    let placeholder = sandbox.containers.is_empty().then(|| card("in-off", "No container yet", ""));

    let cards = div("in-containers", latest_attempts(sandbox).map(container).chain(placeholder).collect());
    let frame = div("in-sandbox", vec![cards, span("in-note", "in that sandbox")]);
    div("in-column", vec![stage.heading(CONTAINER, "Containers"), frame])
}

fn network(sandbox: &SandboxState) -> String {
    sandbox.address.as_ref().map_or("the node's network".into(), |address| format!("the address {address}"))
}

fn lead_in(sandbox: &SandboxState) -> Vec<String> {
    let Some(container) = sandbox.containers.last() else { return Vec::new() };
    let network = if sandbox.is_ready { format!(" It has {}.", network(sandbox)) } else { String::new() };

    vec![
        format!("The kubelet asks for a sandbox: an empty place for the containers of {}.{network}", sandbox.pod.name),
        format!(
            "The container {} needs the image {}, which holds its program and files. The node keeps a copy.",
            container.name,
            short_image(&container.image)
        ),
    ]
}

fn sentence(sandbox: &SandboxState) -> String {
    let pod = &sandbox.pod.name;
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
            "For {pod}, the runtime made a sandbox with {network}, and started the image {} in it.",
            short_image(&container.image)
        ),
    }
}
