//! The Services, in a line below the workers, because a Service belongs to no node.

use super::{
    labels::{BOLD, SMALL, first_fitting, fit, width},
    layout::{Rect, TOOLS, WIDE},
    shapes::{button, part, rect, text},
};
use crate::{
    element::el,
    press::{Arrow, Control, Node},
};
use page::cluster::Known;
use protocol::{Flow, ServiceView};

const HEADING: &str = "Services";
/// The room for the number of omitted Services.
const MORE: f32 = 60.0;

/// The space between the workers and the Services.
pub const ABOVE: f32 = 7.0;
/// The width of a pill without its texts.
const PADDING: f32 = 27.0;

/// The Service that a flow goes to.
pub fn visited<'a>(known: &'a Known, flow: &Flow) -> Option<&'a ServiceView> {
    known.services.iter().map(|of| &**of).find(|of| of.name == flow.service && of.namespace == flow.namespace)
}

/// The places of the visitors and of their Service, which is in the middle.
pub fn entrance(strip: Rect, service: &ServiceView) -> (Rect, Rect) {
    let visitors = if strip.w >= WIDE { 156.0 } else { 66.0 };
    let wide = natural_width(&entrance_words(strip, service)).min(strip.w - 2.0 * (visitors + 18.0));
    let pill = Rect::centered(strip.center(), wide, strip.h);
    (Rect { w: visitors, ..strip }, pill)
}

fn entrance_words(strip: Rect, service: &ServiceView) -> [String; 2] {
    let (name, kind) = (fit(&service.name, SMALL * BOLD, 90.0), if strip.w >= WIDE { "Service " } else { "" });
    [format!("{kind}{name}"), state(service, "").1]
}

fn natural_width([name, state]: &[String; 2]) -> f32 {
    width(name, SMALL * BOLD) + width(state, SMALL) + PADDING
}

/// Draws as many Services as fit: the one with visitors first, then those with trouble.
pub fn draw(strip: Rect, known: &Known, flow: Option<&Flow>) -> Vec<Node> {
    let baseline = strip.center().1 + 4.0;
    let first = flow.and_then(|flow| visited(known, flow));
    let (mut drawn, mut x) = match flow.zip(first) {
        Some((flow, service)) => {
            let (from, at) = entrance(strip, service);
            (vec![visitors(flow, from), pill(service, known, at, entrance_words(strip, service))], at.right() + 8.0)
        }
        None => {
            (vec![text("heading", (strip.x + 9.0, baseline), HEADING)], strip.x + width(HEADING, 12.0 * BOLD) + 18.0)
        }
    };
    drawn.extend(known.services.is_empty().then(|| text("caption", (x, baseline), "none of yours")));
    let others = known.services.iter().map(|of| &**of).filter(|of| Some(*of) != first);
    let (broken, working): (Vec<_>, Vec<_>) = others.partition(|service| !service.trouble.is_empty());
    for (index, service) in broken.iter().chain(&working).enumerate() {
        let (left, free) = (broken.len() + working.len() - index, strip.right() - TOOLS - x);
        let room = free - if left > 1 { MORE } else { 0.0 };
        let words = [fit(&service.name, SMALL * BOLD, 110.0), state(service, &service.ports).1];
        if (index > 0 || first.is_some()) && natural_width(&words) > room {
            let (long, short) = (format!("+ {left} more"), format!("+{left}"));
            let class = if index < broken.len() { "alarm" } else { "caption" };
            drawn.push(text(class, (x, baseline), first_fitting(&[&long, &short], SMALL, free + 8.0)));
            break;
        }
        let at = Rect { x, w: natural_width(&words).min(room), ..strip };
        drawn.push(pill(service, known, at, words));
        x = at.right() + 8.0;
    }
    drawn
}

fn label(at: Rect, name: &str, state: &str) -> Node {
    let (x, y) = at.center();
    let state = (!state.is_empty()).then(|| el("tspan", "").with("dx", "7").text(state));
    text("", (x, y + 4.0), "").kid(el("tspan", "name").text(name)).kids_after(state)
}

/// Draws a Service in the color of the pods behind it.
fn pill(service: &ServiceView, known: &Known, at: Rect, [name, words]: [String; 2]) -> Node {
    let colour = match service.pods.first().and_then(|name| known.pod(&service.namespace, name)) {
        _ if !service.trouble.is_empty() => "broken c-proxy".to_owned(),
        Some(pod) => format!("w{}", known.colour_of(pod)),
        None => "c-proxy".to_owned(),
    };
    let (id, words) = (service.part(), fit(&words, SMALL, at.w + 1.0 - PADDING - width(&name, SMALL * BOLD)));
    let body = button(rect("body", at, at.h / 2.0), &id, &id.to_string(), &state(service, "").0);
    part(&format!("service {colour}"), &id).kid(body).kid(label(at, &name, &words))
}

/// How the visitors fare.
pub fn verdict(flow: &Flow) -> &'static str {
    match (flow.answered, flow.failed) {
        (0, 0) => "no requests",
        (_, 0) => "no errors",
        (0, _) => "only errors",
        _ => "some errors",
    }
}

fn visitors(flow: &Flow, at: Rect) -> Node {
    el("g", if flow.failed > 0 { "visitors failing" } else { "visitors" })
        .on_press(Control::Arrow(Arrow::Visitors))
        .with("role", "img")
        .with("aria-label", &format!("Visitors of {}: {}", flow.service, verdict(flow)))
        .kid(rect("", at, at.h / 2.0))
        .kid(label(at, "Visitors", first_fitting(&[verdict(flow), ""], SMALL, at.w - 66.0)))
}

/// Where a Service leads: for screen readers, and for its label.
fn state(service: &ServiceView, ports: &str) -> (String, String) {
    if !service.trouble.is_empty() {
        return (service.trouble.clone(), format!("✕ {}", service.trouble));
    }
    let pods = format!("{} pod{}", service.pods.len(), if service.pods.len() == 1 { "" } else { "s" });
    (format!("leads to {pods}"), format!("{ports} → {pods}").trim_start().to_owned())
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
                routing: None,
                trouble: trouble.into(),
            })
        };
        let services = vec![service("api", &["a", "b"], ""), service("web", &[], "no pod matches")];
        let known = Known { services, ..Known::default() };
        let words =
            |width| draw(Rect::new(0.0, 0.0, width, 24.0), &known, None).iter().map(Node::words).collect::<Vec<_>>();
        let broken = "no pod matches web ✕ no pod matches";
        assert_eq!(words(680.0), ["Services", broken, "leads to 2 pods api 80/TCP → 2 pods"]);
        assert_eq!(words(376.0), ["Services", broken, "+ 1 more"]);
    }
}
