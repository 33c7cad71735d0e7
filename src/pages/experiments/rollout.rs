//! A rolling update, with its two limits and a readiness probe.

use super::application::Application;
use super::chart::{self, COLUMNS, Chart, PITCH, Series, Stack};
use super::figure::{Control, Figure, Node, Orders, Slider, action, canvas, counted, slider, switch};
use crate::base::paint::el;
use calendar::micros::SECOND;
use protocol::timeline::{Requests, TimelineRequest};
use protocol::{FromWorld, PodState, ToWorld};

const REPLICAS: usize = 4;
/// Requests a second.
const RATE: usize = 8;
/// How long the program needs before it listens.
const START_SECONDS: u64 = 5;
const SURGE: &str = "maxSurge";
const UNAVAILABLE: &str = "maxUnavailable";
const PODS: Chart = Chart { base: 208, height: 2 * REPLICAS * PITCH };
const REQUESTS: Chart = Chart { base: 254, height: 2 * RATE };

#[derive(Clone, Copy, PartialEq)]
struct Strategy {
    surge: usize,
    unavailable: usize,
}

impl Strategy {
    /// The most pods, and the fewest ready ones.
    fn limits(self) -> [usize; 2] {
        [REPLICAS + self.surge, REPLICAS - self.unavailable]
    }

    fn yaml(self) -> String {
        format!("strategy: {{rollingUpdate: {{{SURGE}: {}, {UNAVAILABLE}: {}}}}}", self.surge, self.unavailable)
    }
}

pub struct Rollout {
    application: Application,
    /// What the sliders say, and the latest valid choice, which the Deployment has.
    chosen: Strategy,
    applied: Strategy,
    has_probe: bool,
    releases: usize,
    /// The second in which the latest release began.
    released_at: u64,
    requests: Vec<Requests>,
    series: Series<(Stack, [usize; 2])>,
}

impl Rollout {
    pub fn new() -> Self {
        let default = Strategy { surge: 1, unavailable: 1 };
        Self {
            application: Application::default(),
            chosen: default,
            applied: default,
            has_probe: true,
            releases: 0,
            released_at: 0,
            requests: Vec::new(),
            series: Series::new(),
        }
    }

    /// The template of the pods. A broken program never listens. Without the hook, requests would also fail when a
    /// pod stops, which is another lesson.
    fn template(&self, is_broken: bool) -> String {
        let wait = if is_broken { 1_000_000 } else { START_SECONDS };
        let probe = if self.has_probe { "{tcpSocket: {port: 80}, periodSeconds: 1}" } else { "null" };
        format!(
            "template: {{metadata: {{labels: {{app: shop, release: r{}}}}}, spec: {{terminationGracePeriodSeconds: 3, \
             containers: [{{name: shop, image: \"nginx:1.29\", readinessProbe: {probe}, \
             command: [sh, -c, \"sleep {wait}; exec nginx -g \\\"daemon off;\\\"\"], \
             lifecycle: {{preStop: {{sleep: {{seconds: 2}}}}}}}}]}}}}",
            self.releases
        )
    }

    fn failed(&self) -> usize {
        self.requests.iter().filter(|of| of.second >= self.released_at).map(|of| of.failed as usize).sum()
    }
}

impl Figure for Rollout {
    fn setup(&self) -> String {
        format!(
            "echo '{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: shop}}, spec: {{replicas: {REPLICAS}, \
             selector: {{matchLabels: {{app: shop}}}}, {}, {}}}}}' | kubectl create -f -\n\
             kubectl expose deployment shop --port=80\n\
             kubectl rollout status deployment shop\n\
             sleep 2",
            self.applied.yaml(),
            self.template(false)
        )
    }

    fn speed(&self) -> (u32, &'static str) {
        (2_000, "twice as fast")
    }

    fn observe(&mut self, report: &FromWorld, orders: &mut Orders) {
        self.application.observe(report, RATE, orders);
        match report {
            FromWorld::Ready => orders.messages.push(ToWorld::Timeline(TimelineRequest::Watch)),
            FromWorld::Timeline(timeline) => timeline.open().into_iter().for_each(|all| self.requests = all.requests),
            FromWorld::Frame(_) | FromWorld::Kubernetes(_) => {
                let sample = (chart::stack(&self.application), self.applied.limits());
                self.series.record(self.application.now / SECOND, sample);
            }
            _ => {}
        }
    }

    fn control(&mut self, control: Control, orders: &mut Orders) {
        match control {
            Control::Set(Slider::Surge, value) => self.chosen.surge = value,
            Control::Set(Slider::Unavailable, value) => self.chosen.unavailable = value.min(REPLICAS),
            Control::ToggleProbe => return self.has_probe = !self.has_probe,
            Control::Release { .. } => {}
            _ => return,
        }
        if self.chosen == (Strategy { surge: 0, unavailable: 0 }) {
            return;
        }
        self.applied = self.chosen;
        let field = if let Control::Release { is_broken } = control {
            (self.releases, self.released_at) = (self.releases + 1, self.application.now / SECOND);
            self.template(is_broken)
        } else {
            self.applied.yaml()
        };
        self.application.touch();
        orders.run(format!("kubectl patch deployment shop --type=merge -p 'spec: {{{field}}}'"));
    }

    fn is_at_rest(&self) -> bool {
        self.application.quiet_seconds() > START_SECONDS + 3
    }

    fn drawing(&self) -> Node {
        let [most, least] = self.applied.limits();
        let limit = |at: usize, now: usize| PODS.limit(&self.series.map(|_, (_, all)| all[at] * PITCH), now * PITCH);
        let pods = PODS
            .frame(&format!("Pods in the last {COLUMNS} seconds: ■ ready, □ not ready"))
            .kid(PODS.pods(&self.series.map(|_, (stack, _)| stack.clone())))
            .kid(limit(0, most))
            .kid(limit(1, least))
            .kid(PODS.note("", most * PITCH + 3, &format!("≤ {most} pods")))
            .kid(PODS.note("", (least * PITCH).saturating_sub(3), &format!("≥ {least} ready")));
        let heights = |count: fn(&Requests) -> u32| {
            let of = |second| self.requests.iter().rfind(|of| of.second == second);
            self.series.map(|second, _| of(second).map_or(0, |of| 2 * count(of) as usize))
        };
        let failed = self.failed();
        let requests = REQUESTS
            .frame("Requests")
            .kid(REQUESTS.bars("x-calm", &heights(|of| of.answered + of.failed)))
            .kid(REQUESTS.bars("x-bad", &heights(|of| of.failed)))
            .kid(REQUESTS.note(if failed > 0 { "x-bad" } else { "" }, RATE, &format!("{failed} failed")));
        canvas(258, "img", "A Service with its pods, and charts of the ready pods and the failed requests")
            .kid(self.application.draw(|pod| format!("v{}", pod.revision)))
            .kid(pods)
            .kid(requests)
    }

    fn status(&self) -> String {
        if self.chosen != self.applied {
            return "The limits cannot both be 0: the Deployment could neither add a pod nor remove one.".to_owned();
        }
        let pods = || self.application.replicas();
        let newest = pods().map(|pod| pod.revision).max().unwrap_or(1);
        let ready = pods().filter(|pod| pod.revision == newest && pod.state == PodState::Ready).count();
        let state = match ready == REPLICAS && pods().count() == REPLICAS {
            true => format!("All {REPLICAS} pods run v{newest} and count as ready."),
            false if self.is_at_rest() => format!("The rollout is stuck, because v{newest} does not become ready."),
            false => format!("Rolling out v{newest}: {ready} of {REPLICAS} ready."),
        };
        // A number that keeps growing would keep a screen reader talking.
        let failures = match self.failed() {
            0 => "No request has failed.".to_owned(),
            failed if self.is_at_rest() => format!("{} failed.", counted(failed, "request")),
            _ => "Requests have failed.".to_owned(),
        };
        format!("{state} {failures}")
    }

    fn controls(&self) -> Vec<Node> {
        let limit = |limit, name, value: usize| slider(limit, name, (0, REPLICAS), value, &value.to_string());
        let probe = el("button", "x-switch").with("type", "button").text("Readiness probe in the next version");
        let is_valid = self.chosen == self.applied;
        vec![
            limit(Slider::Surge, SURGE, self.chosen.surge),
            limit(Slider::Unavailable, UNAVAILABLE, self.chosen.unavailable),
            switch(probe, Control::ToggleProbe, self.has_probe),
            action("button primary", Control::Release { is_broken: false }, "Roll out a good version", is_valid),
            action("button", Control::Release { is_broken: true }, "Roll out a broken version", is_valid),
        ]
    }
}
