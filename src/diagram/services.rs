//! The Services, in a line below the workers, because a Service belongs to no node.

use super::{
    labels::{BOLD, SMALL, fit, width},
    layout::Rect,
    shapes::{button, part, rect, text},
};
use crate::{
    paint::{Node, el},
    world_link::Known,
};
use protocol::ServiceView;

const HEADING: &str = "Services";
/// The room for the number of omitted Services.
const MORE: f32 = 60.0;

/// Draws as many Services as fit, those with trouble first. Each has the colour of the pods behind it.
pub fn draw(strip: Rect, known: &Known) -> Vec<Node> {
    let baseline = strip.center().1 + 4.0;
    let mut drawn = vec![text("heading", (strip.x + 9.0, baseline), HEADING)];
    let mut x = strip.x + width(HEADING, 12.0 * BOLD) + 18.0;
    let (broken, working): (Vec<_>, Vec<_>) = known.services.iter().partition(|service| !service.trouble.is_empty());
    for (index, service) in broken.iter().chain(&working).enumerate() {
        let left = known.services.len() - index;
        let room = strip.right() - x - 27.0 - if left > 1 { MORE } else { 0.0 };
        let (about, state) = state(service);
        let name = fit(&service.name, SMALL * BOLD, 130.0);
        let room = room - width(&name, SMALL * BOLD);
        if index > 0 && width(&state, SMALL) > room {
            drawn.push(text("caption", (x, baseline), &format!("+ {left} more")));
            break;
        }
        let state = fit(&state, SMALL, room);
        let at = Rect { x, w: width(&name, SMALL * BOLD) + width(&state, SMALL) + 27.0, ..strip };
        let behind = service.pods.first().and_then(|name| known.pod(&service.namespace, name));
        let colour = match behind {
            _ if !service.trouble.is_empty() => "broken c-proxy".to_owned(),
            Some(pod) => format!("w{}", known.colour_of(pod)),
            None => "c-proxy".to_owned(),
        };
        let words = text("", (at.center().0, baseline), "")
            .kid(el("tspan", "name").text(&name))
            .kid(el("tspan", "").with("dx", "7").text(&state));
        let id = service.part();
        let body = button(rect("body", at, at.h / 2.0), &id, &id.to_string(), &about);
        drawn.push(part(&format!("service {colour}"), &id).kid(body).kid(words));
        x = at.right() + 8.0;
    }
    drawn
}

/// Where a Service leads: for screen readers, and for its label.
fn state(service: &ServiceView) -> (String, String) {
    if !service.trouble.is_empty() {
        return (service.trouble.clone(), format!("✕ {}", service.trouble));
    }
    let pods = format!("{} pod{}", service.pods.len(), if service.pods.len() == 1 { "" } else { "s" });
    (format!("leads to {pods}"), format!("{} → {pods}", service.ports))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::Arc;

    #[test]
    fn a_service_shows_its_pods_or_why_it_has_none() {
        let service = |name: &str, pods: &[&str], trouble: &str| {
            Arc::new(ServiceView {
                namespace: "default".into(),
                name: name.into(),
                ports: "80/TCP".into(),
                pods: pods.iter().map(|name| (*name).to_owned()).collect(),
                trouble: trouble.into(),
            })
        };
        let services = vec![service("api", &["a", "b"], ""), service("web", &[], "no pod matches")];
        let known = Known { services, ..Known::default() };
        let words = |width| draw(Rect::new(0.0, 0.0, width, 24.0), &known).iter().map(Node::words).collect::<Vec<_>>();
        let broken = "no pod matches web ✕ no pod matches";
        assert_eq!(words(680.0), ["Services", broken, "leads to 2 pods api 80/TCP → 2 pods"]);
        assert_eq!(words(320.0), ["Services", broken, "+ 1 more"]);
    }
}
