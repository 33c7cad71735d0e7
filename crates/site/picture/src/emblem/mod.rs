//! The small pictures of the index pages. Each shows one typical moment of what its page offers.

mod kit;

use crate::component::Family;
use crate::element::el;
use crate::map;
use crate::press::Node;
use kit::{Look, Tone, WIDTH, arrow, console, file, member, note, part, pod, question, zone};
use page::exam::{Choice, PASS};
use protocol::decisions::Component;
use protocol::{Part, Program};

/// The subject of a picture.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Emblem {
    /// "How Kubernetes works", in which you do the jobs of the components.
    Essay,
    FirstPod,
    Architecture,
    Etcd,
    Administration,
    Application,
    FromScratch,
    EtcdctlDrill,
    KubectlDrill,
    Lab,
    Playground,
    Incident(Suspects),
    Exam(Choice),
}

/// The system of an incident. Its picture must not give the cause away, so every part has a question mark.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Suspects {
    /// The names of the three Deployments that a request passes, and of the one that makes a report.
    Deployments { chain: [String; 3], reporter: String },
    /// The names of the two workloads behind an Ingress.
    Release([String; 2]),
    /// The names of the clients of three members.
    Etcd([String; 3]),
}

impl Emblem {
    /// An exam of the real length.
    pub fn real_exam() -> Self {
        Self::Exam(Choice::default())
    }

    /// An incident whose parts have common names.
    pub fn typical_incident() -> Self {
        let chain = ["web", "api", "db"].map(str::to_owned);
        Self::Incident(Suspects::Deployments { chain, reporter: "reporter".into() })
    }

    /// The picture with its text alternative, as HTML.
    pub fn markup(&self) -> String {
        let (about, drawing) = self.draw();
        let frame: Node = el("div", "emblem").with("role", "img").with("aria-label", &about).with("translate", "no");
        frame.markup().replacen("</div>", &format!("{drawing}</div>"), 1)
    }

    /// The text alternative, and the markup of the `<svg>` element.
    fn draw(&self) -> (String, String) {
        let (about, shapes) = match self {
            Self::Architecture => return architecture(),
            Self::Incident(suspects) => incident(suspects),
            Self::Exam(choice) => exam(choice.task_count(), choice.minutes),
            Self::Essay => essay(),
            Self::FirstPod => first_pod(),
            Self::Etcd => etcd(),
            Self::Administration => administration(),
            Self::Application => application(),
            Self::FromScratch => from_scratch(),
            Self::EtcdctlDrill => etcdctl_drill(),
            Self::KubectlDrill => kubectl_drill(),
            Self::Lab => lab(),
            Self::Playground => playground(),
        };
        (about, kit::svg(shapes).markup())
    }
}

/// A text alternative, and the shapes.
type Drawing = (String, Vec<Node>);

fn architecture() -> (String, String) {
    let scheduler = Program::Scheduler.all();
    let path = [
        Part::Learner,
        Program::ApiServer.all(),
        map::part_of(Component::Etcd),
        Program::ControllerManager.all(),
        scheduler.clone(),
    ];
    let about = "A command goes from you to the API server and etcd. Then the controllers and the scheduler act.";
    (about.into(), map::markup(Some(&scheduler), &path))
}

fn essay() -> Drawing {
    let shapes = vec![
        zone((0.0, 0.0), (WIDTH, 102.0), ""),
        zone((0.0, 110.0), (WIDTH, 50.0), ""),
        arrow(Tone::Acting, (180.0, 38.0), (180.0, 64.0)),
        arrow(Tone::Calm, (306.0, 64.0), (306.0, 38.0)),
        part(Look::Missing, (8.0, 8.0), 92.0, "controllers"),
        part(Look::Acting(Family::Scheduler), (108.0, 8.0), 144.0, "You, as scheduler"),
        part(Look::Calm(Family::Etcd), (260.0, 8.0), 92.0, "etcd"),
        part(Look::Calm(Family::ApiServer), (8.0, 64.0), 344.0, "API server"),
        note((226.0, 51.0), "bind a pod"),
        part(Look::Missing, (8.0, 120.0), 92.0, "kubelet"),
        part(Look::Missing, (108.0, 120.0), 92.0, "runtime"),
        note((316.0, 135.0), "worker1"),
    ];
    ("A cluster that still lacks most of its components. You do the job of the scheduler.".into(), shapes)
}

fn first_pod() -> Drawing {
    let shapes = vec![
        console(0.0, "kubectl run hello --image=nginx", "pod/hello created"),
        zone((90.0, 82.0), (180.0, 78.0), "worker1"),
        arrow(Tone::Calm, (180.0, 54.0), (180.0, 82.0)),
        pod(Tone::Good, (120.0, 92.0), 120.0, "hello", "Running"),
    ];
    ("One command in the console starts your first pod on a node.".into(), shapes)
}

fn etcd() -> Drawing {
    let shapes = vec![
        arrow(Tone::Calm, (153.0, 59.0), (108.0, 101.0)),
        arrow(Tone::Calm, (207.0, 59.0), (252.0, 101.0)),
        note((80.0, 62.0), "color = blue"),
        note((280.0, 62.0), "color = blue"),
        member(Look::Acting(Family::Etcd), (180.0, 35.0), "etcd-0", "leader"),
        member(Look::Calm(Family::Etcd), (82.0, 125.0), "etcd-1", "follower"),
        member(Look::Calm(Family::Etcd), (278.0, 125.0), "etcd-2", "follower"),
    ];
    ("The leader of three etcd members copies a write to its two followers.".into(), shapes)
}

fn administration() -> Drawing {
    let shapes = vec![
        console(0.0, "kubectl drain worker1 --ignore-daemonsets", "node/worker1 drained"),
        zone((0.0, 72.0), (174.0, 88.0), "worker1, cordoned"),
        zone((186.0, 72.0), (174.0, 88.0), "worker2"),
        pod(Tone::Gone, (22.0, 86.0), 130.0, "web-hr48j", "evicted"),
        pod(Tone::Good, (208.0, 86.0), 130.0, "web-f2z2v", "replaces it"),
    ];
    ("You drain a node. Its pod is evicted, and a new one runs on the other node.".into(), shapes)
}

fn application() -> Drawing {
    let shapes = vec![
        arrow(Tone::Good, (68.0, 80.0), (94.0, 80.0)),
        arrow(Tone::Good, (182.0, 80.0), (236.0, 24.0)),
        arrow(Tone::Good, (182.0, 80.0), (236.0, 80.0)),
        part(Look::Plain, (0.0, 65.0), 68.0, "Visitors"),
        part(Look::Calm(Family::KubeProxy), (94.0, 65.0), 88.0, "Service"),
        pod(Tone::Good, (236.0, 4.0), 124.0, "version 1", "ready"),
        pod(Tone::Good, (236.0, 60.0), 124.0, "version 2", "ready"),
        pod(Tone::Waiting, (236.0, 116.0), 124.0, "version 2", "starting"),
    ];
    ("During an update, a Service sends visitors only to the pods that are ready.".into(), shapes)
}

fn from_scratch() -> Drawing {
    let mut shapes = vec![
        zone((0.0, 0.0), (128.0, 160.0), "server"),
        part(Look::Calm(Family::Etcd), (8.0, 12.0), 112.0, "etcd"),
        part(Look::Acting(Family::ApiServer), (8.0, 52.0), 112.0, "API server"),
        part(Look::Missing, (8.0, 92.0), 112.0, "scheduler"),
    ];
    for (left, name) in [(136.0, "node-0"), (252.0, "node-1")] {
        shapes.push(zone((left, 0.0), (108.0, 160.0), name));
        for (top, program) in [(12.0, "runtime"), (52.0, "kubelet"), (92.0, "kube-proxy")] {
            shapes.push(part(Look::Missing, (left + 8.0, top), 92.0, program));
        }
    }
    ("Three machines. Only etcd and the API server run so far, and you start the other programs.".into(), shapes)
}

fn etcdctl_drill() -> Drawing {
    let shapes = vec![
        console(0.0, "etcdctl put color blue", "OK"),
        zone((0.0, 82.0), (WIDTH, 78.0), "etcd"),
        arrow(Tone::Calm, (64.0, 54.0), (64.0, 96.0)),
        part(Look::Acting(Family::Etcd), (10.0, 96.0), 108.0, "color = blue"),
        part(Look::Plain, (126.0, 96.0), 108.0, "shape = round"),
        part(Look::Plain, (242.0, 96.0), 108.0, "size = 3"),
    ];
    ("You type etcdctl put, and the key appears in the store.".into(), shapes)
}

fn kubectl_drill() -> Drawing {
    let shapes = vec![
        console(0.0, "kubectl scale deploy web --replicas=3", "deployment.apps/web scaled"),
        zone((0.0, 82.0), (WIDTH, 78.0), "Deployment web"),
        arrow(Tone::Calm, (298.0, 54.0), (298.0, 92.0)),
        pod(Tone::Good, (8.0, 92.0), 110.0, "web-hr48j", "Running"),
        pod(Tone::Good, (125.0, 92.0), 110.0, "web-f2z2v", "Running"),
        pod(Tone::Waiting, (242.0, 92.0), 110.0, "web-x7k9p", "new"),
    ];
    ("You type kubectl scale, and the Deployment gets a third pod.".into(), shapes)
}

fn lab() -> Drawing {
    let shapes = vec![
        zone((0.0, 0.0), (180.0, 94.0), "An example lab"),
        zone((216.0, 0.0), (144.0, 94.0), "Its goal"),
        arrow(Tone::Acting, (180.0, 47.0), (216.0, 47.0)),
        pod(Tone::Bad, (10.0, 16.0), 160.0, "web", "ImagePullBackOff"),
        pod(Tone::Good, (228.0, 16.0), 120.0, "web", "Running"),
        console(106.0, "kubectl describe pod web", "… Failed to pull image \"ngnix\""),
    ];
    ("In one of the labs, you get a pod that cannot pull its image, and use the console to make it run.".into(), shapes)
}

fn playground() -> Drawing {
    let shapes = vec![
        file((0.0, 22.0), 150.0, "app.yaml", &["kind: Deployment", "spec:", "  replicas: 2", "  …"]),
        arrow(Tone::Acting, (150.0, 80.0), (212.0, 80.0)),
        note((180.0, 66.0), "apply"),
        zone((212.0, 14.0), (148.0, 132.0), "Deployment shop"),
        pod(Tone::Good, (222.0, 24.0), 128.0, "shop-hr48j", "Running"),
        pod(Tone::Good, (222.0, 72.0), 128.0, "shop-f2z2v", "Running"),
    ];
    ("A file that asks for two replicas becomes a Deployment with two pods.".into(), shapes)
}

fn incident(suspects: &Suspects) -> Drawing {
    const BOX: f32 = 100.0;
    const COLUMNS: [f32; 3] = [0.0, 126.0, 252.0];
    let suspect = |(left, top): (f32, f32), name: &str| {
        [part(Look::Plain, (left, top), BOX, name), question((left + BOX - 2.0, top))]
    };
    let row = |top: f32, names: [&str; 3]| -> Vec<Node> {
        COLUMNS.into_iter().zip(names).flat_map(|(left, name)| suspect((left, top), name)).collect()
    };
    let chain = |names: [&str; 3]| {
        let mut shapes = vec![
            part(Look::Acting(Family::Learner), (0.0, 4.0), BOX, "Requests"),
            arrow(Tone::Calm, (BOX / 2.0, 34.0), (BOX / 2.0, 66.0)),
            arrow(Tone::Calm, (BOX, 81.0), (COLUMNS[1], 81.0)),
            arrow(Tone::Calm, (COLUMNS[1] + BOX, 81.0), (COLUMNS[2], 81.0)),
        ];
        shapes.extend(row(66.0, names));
        shapes
    };

    let (system, shapes) = match suspects {
        Suspects::Deployments { chain: [web, api, database], reporter } => {
            let mut shapes = chain([web, api, database]);
            shapes.push(arrow(Tone::Calm, (BOX, 141.0), (COLUMNS[1], 141.0)));
            shapes.extend(suspect((0.0, 126.0), reporter));
            shapes.extend(suspect((COLUMNS[1], 126.0), "API server"));
            (format!("Requests pass {web}, {api} and {database}, and {reporter} asks the API server."), shapes)
        }
        Suspects::Release([web, store]) => {
            let mut shapes = chain(["Ingress", web, store]);
            shapes.push(arrow(Tone::Calm, (COLUMNS[1] + BOX / 2.0, 126.0), (COLUMNS[1] + BOX / 2.0, 96.0)));
            shapes.extend(suspect((COLUMNS[1], 126.0), "autoscaler"));
            (format!("Requests pass an Ingress, {web} and {store}, and an autoscaler scales {web}."), shapes)
        }
        Suspects::Etcd([first, second, third]) => {
            let mut shapes = vec![zone((-8.0, 82.0), (WIDTH + 10.0, 78.0), "etcd")];
            shapes.extend(COLUMNS.map(|left| arrow(Tone::Calm, (left + BOX / 2.0, 42.0), (left + BOX / 2.0, 82.0))));
            shapes.extend(row(12.0, [first, second, third]));
            shapes.extend(row(100.0, ["etcd-0", "etcd-1", "etcd-2"]));
            (format!("The clients {first}, {second} and {third} use three etcd members."), shapes)
        }
    };
    (system + " The fault can be anywhere.", shapes)
}

fn exam(tasks: usize, minutes: u32) -> Drawing {
    const IN_A_ROW: usize = 8;
    let top = if tasks > IN_A_ROW { 14.0 } else { 32.0 };

    let mut shapes = vec![member(Look::Acting(Family::Learner), (35.0, 47.0), &minutes.to_string(), "minutes")];
    for index in 0..tasks {
        let left = 84.0 + 35.0 * (index % IN_A_ROW) as f32;
        let top = top + 36.0 * (index / IN_A_ROW) as f32;
        shapes.push(part(Look::Plain, (left, top), 30.0, &(index + 1).to_string()));
    }
    shapes.push(kit::scale(118.0, PASS));

    (format!("{tasks} tasks in {minutes} minutes. You pass with {PASS} %."), shapes)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn clients(first: &str) -> Emblem {
        Emblem::Incident(Suspects::Etcd([first, "b", "c"].map(str::to_owned)))
    }

    #[test]
    fn a_name_stays_text_in_the_picture_and_in_its_alternative() {
        let markup = clients("\"></div><b>").markup();

        assert!(!markup.contains("<b>"), "{markup}");
        assert_eq!(markup.matches("</div>").count(), 1, "{markup}");
        assert!(markup.contains("aria-label=\"The clients &quot;"), "{markup}");
    }

    #[test]
    fn an_exam_shows_each_of_its_tasks() {
        let markup = Emblem::Exam(Choice { is_hard: true, ..Choice::default() }).markup();

        assert!(markup.contains(">12<") && !markup.contains(">13<"), "{markup}");
        assert!(markup.contains("12 tasks in 120 minutes. You pass with 66 %."), "{markup}");
    }
}
