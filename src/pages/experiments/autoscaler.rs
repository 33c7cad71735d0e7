//! A HorizontalPodAutoscaler under a load that the reader chooses.

use super::application::Application;
use super::chart::{self, COLUMNS, Chart, PITCH, Series, Stack};
use super::figure::{Control, Figure, Node, Orders, Slider, canvas, counted, slider};
use calendar::micros::SECOND;
use protocol::objects::{ObjectsQuery, Space};
use protocol::{FromWorld, Inside, Subscription, ToWorld};
use std::cmp::Ordering;

/// In percent of the CPU request.
const TARGET: usize = 50;
const REPLICAS_MAX: usize = 6;
/// Requests a second: more than the most pods can take at the target.
const RATE_MAX: usize = 16;
/// The time of a column. The charts cover six minutes.
const INTERVAL: u64 = 360 * SECOND / COLUMNS as u64;
/// The time in which a new load has been measured and acted on.
const REACTION_SECONDS: u64 = 90;
const REQUESTS: Chart = Chart { base: 160, height: 2 * RATE_MAX };
const CPU: Chart = Chart { base: 238, height: 50 };
const PERCENT_PER_UNIT: usize = 4;
const PODS: Chart = Chart { base: 326, height: REPLICAS_MAX * PITCH };

#[derive(Clone)]
struct Sample {
    rate: usize,
    used: Option<usize>,
    pods: Stack,
}

pub struct Autoscaler {
    application: Application,
    rate: usize,
    /// The stabilization window for scaling down, in minutes.
    window: usize,
    /// The use of CPU in the status of the autoscaler, in percent of the request.
    used: Option<usize>,
    series: Series<Sample>,
}

impl Autoscaler {
    pub fn new() -> Self {
        Self { application: Application::default(), rate: 4, window: 1, used: None, series: Series::new() }
    }

    /// The replicas that the measurement calls for, with the default tolerance of a tenth. It only chooses the caption
    /// and the time to wait: the pods come from the controller.
    fn needed(&self) -> Option<usize> {
        let (used, count) = (self.used?, self.application.replicas().count());
        Some(if used.abs_diff(TARGET) <= TARGET / 10 { count } else { (count * used).div_ceil(TARGET).max(1) })
    }

    fn set_window(&self) -> String {
        let behavior = format!("{{scaleDown: {{stabilizationWindowSeconds: {}}}}}", self.window * 60);
        format!("kubectl patch hpa shop --type=merge -p 'spec: {{behavior: {behavior}}}'")
    }
}

impl Figure for Autoscaler {
    fn setup(&self) -> String {
        format!(
            "curl -sL https://github.com/kubernetes-sigs/metrics-server/releases/latest/download/components.yaml |\n\
             sed 's/- --secure-port.*/&\\n        - --kubelet-insecure-tls/' | kubectl apply -f -\n\
             kubectl create deployment shop --image=registry.k8s.io/hpa-example --dry-run=client -o yaml |\n\
             kubectl set resources --local -f - --requests=cpu=420m -o yaml | kubectl create -f -\n\
             kubectl expose deployment shop --port=80\n\
             kubectl autoscale deployment shop --min=1 --max={REPLICAS_MAX} --cpu={TARGET}%\n\
             {}\n\
             kubectl wait hpa/shop --for=condition=ScalingActive --timeout=100s",
            self.set_window()
        )
    }

    fn speed(&self) -> (u32, &'static str) {
        (12_000, "12 times as fast")
    }

    fn observe(&mut self, report: &FromWorld, orders: &mut Orders) {
        self.application.observe(report, self.rate, orders);
        match report {
            FromWorld::Ready => {
                orders.messages.push(ToWorld::Subscribe(Subscription::Objects(ObjectsQuery::default())))
            }
            FromWorld::Inside(Inside::Objects(view)) => {
                let used = view
                    .open()
                    .and_then(|view| view.spaces.iter().flat_map(Space::cards).find_map(|card| card.reading));
                self.used = used.map(|used| used as usize);
            }
            FromWorld::Frame(_) | FromWorld::Kubernetes(_) => {
                let sample = Sample { rate: self.rate, used: self.used, pods: chart::stack(&self.application) };
                self.series.record(self.application.now / INTERVAL, sample);
            }
            _ => {}
        }
    }

    fn control(&mut self, control: Control, orders: &mut Orders) {
        self.application.touch();
        match control {
            Control::Set(Slider::Load, rate) => {
                self.rate = rate;
                self.application.send_traffic(rate, orders);
            }
            Control::Set(Slider::Window, minutes) => {
                self.window = minutes;
                orders.run(self.set_window());
            }
            _ => {}
        }
    }

    fn is_at_rest(&self) -> bool {
        let wait = if self.needed() < Some(self.application.replicas().count()) { self.window as u64 * 60 } else { 0 };
        self.application.quiet_seconds() > REACTION_SECONDS + wait
    }

    fn drawing(&self) -> Node {
        let requests = REQUESTS
            .frame("Requests in the last six minutes")
            .kid(REQUESTS.bars("x-calm", &self.series.map(|_, sample| 2 * sample.rate)))
            .kid(REQUESTS.note("x-value", REQUESTS.height - 6, &format!("{}/s", self.rate)));
        let up_to = |most: usize| self.series.map(|_, at| at.used.map_or(0, |used| used.min(most) / PERCENT_PER_UNIT));
        let target = TARGET / PERCENT_PER_UNIT;
        let cpu = CPU
            .frame("CPU use per pod, as the autoscaler sees it")
            .kid(CPU.bars("c-kcm", &up_to(usize::MAX)))
            .kid(CPU.bars("c-etcd", &up_to(TARGET)))
            .kid(CPU.limit(&[], target))
            .kid(CPU.note("", target, &format!("target {TARGET}%")))
            .kids_after(self.used.map(|used| CPU.note("x-value", CPU.height - 6, &format!("{used}%"))));
        let count = self.application.replicas().count();
        let pods = PODS.frame("Pods").kid(PODS.pods(&self.series.map(|_, sample| sample.pods.clone()))).kid(PODS.note(
            "x-value",
            PODS.height - 6,
            &format!("{count} of {REPLICAS_MAX}"),
        ));
        canvas(330, "img", "A Service with its pods, and charts of the load, the use of CPU and the number of pods")
            .kids(vec![self.application.draw(|_| "pod".to_owned()), requests, cpu, pods])
    }

    fn status(&self) -> String {
        let Some(needed) = self.needed() else { return "The autoscaler is waiting for metrics.".to_owned() };
        let count = self.application.replicas().count();
        let verdict = match needed.cmp(&count) {
            Ordering::Greater if count == REPLICAS_MAX => "CPU use is high, but maxReplicas allows no more.",
            Ordering::Greater => "CPU use was last measured above the target.",
            Ordering::Less => "CPU use is low. If it stays low, pods are removed.",
            Ordering::Equal => "That fits the CPU use that was last measured.",
        };
        format!("The Deployment has {}. {verdict}", counted(count, "pod"))
    }

    fn controls(&self) -> Vec<Node> {
        vec![
            slider(Slider::Load, "Load", (1, RATE_MAX), self.rate, &format!("{} requests/s", self.rate)),
            slider(Slider::Window, "Scale down after", (0, 5), self.window, &format!("{} min", self.window)),
        ]
    }
}
