//! The images of a node, and its sandboxes with their containers.

use super::elements::{arrow, card, count, div, heading, is_system, not_shown, qualified, selector, span};
use super::{Node, Picture, selected};
use protocol::decisions::{ContainerState, RuntimeState, SandboxState};

const IMAGES_MAX: usize = 5;
const SANDBOXES_MAX: usize = 4;

pub fn draw(runtime: &RuntimeState, selection: Option<&str>) -> Picture {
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

    let is_used = |image: &&String| shown.containers.iter().any(|container| container.image == **image);
    let (used, unused): (Vec<&String>, Vec<&String>) = runtime.images.iter().partition(is_used);
    let image = |tone: &str, text: &str| span(&format!("in-card in-clipped {tone}"), text);
    let mut images = vec![heading(&format!("{} on this node", count(runtime.images.len(), "image")))];
    images.extend(runtime.pulling.first().map(|name| image("in-off", &format!("pulling {}…", short_image(name)))));
    images.extend(used.into_iter().map(|name| image("in-solid", short_image(name))));
    images.extend(unused.into_iter().map(|name| image("c-node", short_image(name))));
    let omitted = not_shown(images.len().saturating_sub(1 + IMAGES_MAX), "image");
    images.truncate(1 + IMAGES_MAX);
    images.extend(omitted);

    let visible = sandboxes.iter().enumerate().skip(index / SANDBOXES_MAX * SANDBOXES_MAX).take(SANDBOXES_MAX);
    let part = if sandboxes.len() > visible.len() { format!("{} of ", visible.len()) } else { String::new() };
    let boxes = div("in-sandboxes", visible.map(|(at, it)| sandbox(it, at == index)).collect());
    let title = heading(&format!("{part}{}, each a sandbox around its containers", count(sandboxes.len(), "pod")));
    let newest = shown.containers.last();

    Picture {
        body: div("in-runtime", vec![div("in-stack", images), arrow(), div("in-stack", vec![title, boxes])]),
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

fn sandbox(sandbox: &SandboxState, is_shown: bool) -> Node {
    let container = |container: &ContainerState| {
        let (tone, state) = match container.exit_code {
            None => ("", "running".to_owned()),
            Some(code) => (if code == 0 { "in-off" } else { "in-bad" }, format!("exited with {code}")),
        };
        let attempt = if container.attempt > 0 {
            format!(", after {}", count(container.attempt as usize, "restart"))
        } else {
            String::new()
        };
        card(tone, &container.name, &(state + &attempt))
            .with("title", &format!("{} {:.13}", container.image, container.id))
    };
    // The runtime keeps the previous attempt for its log, but to a reader that is the same container.
    let is_latest = |container: &&ContainerState| {
        !sandbox.containers.iter().any(|other| other.name == container.name && other.attempt > container.attempt)
    };

    let network = if sandbox.is_ready { sandbox.address.as_deref().unwrap_or("node's network") } else { "stopped" };
    let placeholder = sandbox.containers.is_empty().then(|| span("in-note", "no container yet"));

    div(
        if is_shown { "in-sandbox in-shown" } else { "in-sandbox c-node" },
        vec![
            selector("in-name", &qualified(&sandbox.pod), &sandbox.pod.name, is_shown),
            span("in-note", network),
            div(
                "in-containers",
                sandbox.containers.iter().filter(is_latest).map(container).chain(placeholder).collect(),
            ),
        ],
    )
}

fn sentence(sandbox: &SandboxState) -> String {
    let pod = &sandbox.pod.name;
    let network =
        sandbox.address.as_ref().map_or("the node's network".into(), |address| format!("the address {address}"));
    let running = sandbox.containers.iter().filter(|container| container.exit_code.is_none()).count();

    match sandbox.containers.last() {
        _ if !sandbox.is_ready => {
            format!("The sandbox of {pod} is stopped. Its containers stay until they are removed.")
        }
        None => format!("The sandbox of {pod} has {network}, but no container yet."),
        Some(ContainerState { name, exit_code: Some(code), .. }) => format!(
            "The container {name} exited with {code}. Its sandbox keeps {network}, and the kubelet decides about a restart."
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
