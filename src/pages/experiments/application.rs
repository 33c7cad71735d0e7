//! The Deployment and the Service of a figure, with steady requests.

use super::figure::{Node, Orders, WIDTH, group, label, path, tile};
use crate::base::paint::el;
use calendar::micros::SECOND;
use protocol::{FromWorld, Input, PodState, PodView};

const NAMESPACE: &str = "default";
/// The name of both objects.
const NAME: &str = "shop";
/// How often the traffic is ordered again, because it ends by itself after some minutes.
const RENEWAL: u64 = 60 * SECOND;
/// The classes for the colors that revisions take in turn. Purple is left out, because it means "new" in Objects.
pub const COLORS: [&str; 3] = ["c-kcm", "c-apiserver", "c-etcd"];

#[derive(Default)]
pub struct Application {
    pub now: u64,
    /// Oldest first, each with the key of its element.
    pods: Vec<(u64, PodView)>,
    created: u64,
    /// The pods that the Service uses, and those whose latest request has failed.
    endpoints: Vec<String>,
    failing: Vec<String>,
    changed_at: u64,
    renew_at: u64,
}

pub fn color(pod: &PodView) -> &'static str {
    COLORS[pod.revision as usize % COLORS.len()]
}

impl Application {
    /// Takes a report, and keeps up a number of requests a second.
    pub fn observe(&mut self, report: &FromWorld, rate: usize, orders: &mut Orders) {
        match report {
            FromWorld::Frame(frame) => {
                self.now = frame.now;
                if self.now >= self.renew_at {
                    self.send_traffic(rate, orders);
                }
            }
            FromWorld::Flows(flows) => self.failing = flows.iter().flat_map(|flow| flow.failing.clone()).collect(),
            FromWorld::Kubernetes(news) => {
                news.pods.iter().filter(|pod| pod.workload == NAME).for_each(|pod| self.update(pod));
                self.pods.retain(|(_, pod)| !news.gone.contains(&pod.part()));
                if let Some(service) = news.services.iter().find(|service| service.name == NAME) {
                    self.endpoints.clone_from(&service.pods);
                }
            }
            _ => {}
        }
    }

    fn update(&mut self, pod: &PodView) {
        self.touch();
        if let Some((_, known)) = self.pods.iter_mut().find(|(_, known)| known.name == pod.name) {
            known.clone_from(pod);
        } else {
            self.created += 1;
            self.pods.push((self.created, pod.clone()));
        }
    }

    pub fn send_traffic(&mut self, rate: usize, orders: &mut Orders) {
        self.renew_at = self.now + RENEWAL;
        orders.give(Input::TrafficRate { namespace: NAMESPACE.into(), service: NAME.into(), rate: rate as u64 });
    }

    /// Notes a change, whose effects are yet to come.
    pub fn touch(&mut self) {
        self.changed_at = self.now;
    }

    pub fn quiet_seconds(&self) -> u64 {
        (self.now - self.changed_at) / SECOND
    }

    /// The pods that count as replicas, which those that are being deleted do not.
    pub fn replicas(&self) -> impl Iterator<Item = &PodView> {
        self.pods.iter().map(|(_, pod)| pod).filter(|pod| !is_leaving(pod))
    }

    /// The Service above a row of its pods, 100 units high.
    pub fn draw(&self, title: fn(&PodView) -> String) -> Node {
        let (middle, count) = (WIDTH / 2, self.pods.len().max(1));
        let pitch = (WIDTH / count).min(48);
        let pod = |(at, (key, pod)): (usize, &(u64, PodView))| {
            let x = middle + at * pitch - (count - 1) * pitch / 2;
            let wire = match self.endpoints.contains(&pod.name) {
                false => "x-wire x-unused",
                true if self.failing.contains(&pod.name) => "x-wire x-failing",
                true => "x-wire",
            };
            let state = match pod.state {
                PodState::Ready => "x-solid",
                _ if is_leaving(pod) => "x-leaving",
                _ => "x-open",
            };
            el("g", &format!("x-pod {}", color(pod)))
                .key(*key)
                .kid(path(wire, &format!("M{middle} 26C{middle} 50 {x} 38 {x} 62")))
                .kid(group(state, x, 79).kid(tile(36, 34)).kid(label("x-middle", 0, 0, &title(pod))))
        };
        let service = group("x-service", middle, 14).kid(tile(76, 24)).kid(label("x-middle", 0, 0, "Service"));
        el("g", "").kid(el("g", "").kids(self.pods.iter().enumerate().map(pod).collect())).kid(service)
    }
}

/// The containers of these pods only end when the pod is deleted.
fn is_leaving(pod: &PodView) -> bool {
    matches!(pod.state, PodState::Terminating | PodState::Completed) || pod.phase == protocol::PodPhase::Failed
}
