//! The part of the development page that the build renders: `design.md`, and the still pictures.

use std::fmt::Write as _;
use std::sync::Arc;

use anyhow::{Result, anyhow};
use lesson::html::Context;
use lesson::site::Page;
use lesson::spotlight::Spotlight;
use picture::emblem::{Emblem, Suspects};
use picture::poster::first_scene;
use picture::still::{SHAPES, Shape, Still};
use protocol::decisions::COMPONENTS;
use protocol::{CauseKind, NodeState, PodCause, PodState, PodView, Power, Program};

/// It is not among [`lesson::site::PAGES`], so the search and the sitemap leave it out.
pub const PAGE: Page = Page {
    path: "design",
    title: "Design",
    summary: "The tokens, components and pictures of this site, drawn by its own code.",
    document_title: "Design",
};

/// # Errors
/// If `design.md` is not a valid note.
pub fn fragment(context: &Context<'_>) -> Result<String> {
    let mut source = include_str!("design.md").to_owned();
    for (_, name) in COMPONENTS {
        let _ = write!(source, "\n```live\ninside {name}\nThe inside `{name}`.\n```\n");
    }
    let note = lesson::parse_note("notes/00-design.md", &source).map_err(|error| anyhow!("design.md: {error}"))?;

    let context = context.for_page();
    let html = [diagrams(), emblems(), lesson::html::body(&context, &note)].concat();
    Ok(context.finish(html, note.data()))
}

/// A heading, and pictures as HTML with their names.
fn section(title: &str, class: &str, pictures: impl IntoIterator<Item = (String, String)>) -> String {
    let specimen = |(name, picture): (String, String)| {
        format!("<figure class=\"specimen\"><figcaption>{name}</figcaption>{picture}</figure>")
    };
    let specimens: String = pictures.into_iter().map(specimen).collect();
    format!("<h2 class=\"index-title\">{title}</h2><div class=\"{class}\">{specimens}</div>")
}

fn diagrams() -> String {
    let [phone, low, ..] = SHAPES;
    let (healthy, flow) = first_scene();
    let nothing = Spotlight::default();
    let acting = Spotlight { acting: Some(Program::Scheduler.all()), ..Spotlight::default() };

    // The objects of the healthy cluster would not be true of these two.
    let mut broken = healthy.clone();
    broken.known.objects = Arc::default();
    let mut with_all_pods = broken.clone();
    with_all_pods.known.pods = pods_in_each_state();

    let scheduler = broken.known.components.iter_mut().filter(|it| it.part == Program::Scheduler.all());
    scheduler.for_each(|scheduler| Arc::make_mut(scheduler).power = Power::Stopped);
    broken.known.unpowered.push("worker2".into());
    let lost = broken.known.nodes.iter_mut().filter(|node| node.name == "worker2");
    lost.for_each(|node| Arc::make_mut(node).state = NodeState::Unknown);
    let lost = broken.known.pods.iter_mut().filter(|pod| pod.node == "worker2");
    lost.for_each(|pod| Arc::make_mut(pod).state = PodState::NotReady);
    broken.known.services.clear();
    with_all_pods.known.services.clear();

    let draw = |name: &str, still: Still<'_>, shape: Shape| {
        let svg = still.markup(shape);
        (name.to_owned(), format!("<div class=\"design-still\" role=\"img\" aria-label=\"{name}\">{svg}</div>"))
    };
    let at_rest = |scene, flow| Still { scene, flow, spotlight: &nothing };
    let stills = [
        draw("Healthy", at_rest(&healthy, Some(&flow)), low),
        draw("The scheduler acts", Still { scene: &healthy, flow: Some(&flow), spotlight: &acting }, low),
        draw("A stopped scheduler, and a node without power", at_rest(&broken, None), low),
        draw("Pods in each state", at_rest(&with_all_pods, None), low),
        draw("Healthy, on a phone", at_rest(&healthy, Some(&flow)), phone),
        draw("Broken, on a phone", at_rest(&broken, None), phone),
    ];
    section("The diagram", "specimens large", stills)
}

fn pods_in_each_state() -> Vec<Arc<PodView>> {
    let pods = [
        ("ready", "worker1", PodState::Ready, "Running", None),
        ("starting", "worker1", PodState::Starting, "ContainerCreating", None),
        (
            "unready",
            "worker1",
            PodState::NotReady,
            "Running",
            Some((CauseKind::Readiness, "its readiness probe fails")),
        ),
        ("failing", "worker2", PodState::Failing, "CrashLoopBackOff", Some((CauseKind::Exit, "it exits with code 1"))),
        ("leaving", "worker2", PodState::Terminating, "Terminating", None),
        ("finished", "worker2", PodState::Completed, "Completed", None),
        ("oversized", "", PodState::Unschedulable, "Pending", Some((CauseKind::NoRoom, "no node has 64 CPUs free"))),
    ];

    let pods = pods.map(|(name, node, state, status, cause)| PodView {
        namespace: "default".into(),
        name: name.into(),
        workload: name.into(),
        node: node.into(),
        state,
        status: status.into(),
        cause: cause.map(|(kind, words)| PodCause { kind, words: words.into() }),
        ready: (u16::from(state == PodState::Ready), 1),
        ..PodView::default()
    });
    pods.map(Arc::new).into()
}

fn emblems() -> String {
    let emblems = [
        ("Essay", Emblem::Essay),
        ("FirstPod", Emblem::FirstPod),
        ("Architecture", Emblem::Architecture),
        ("Etcd", Emblem::Etcd),
        ("Administration", Emblem::Administration),
        ("Application", Emblem::Application),
        ("FromScratch", Emblem::FromScratch),
        ("EtcdctlDrill", Emblem::EtcdctlDrill),
        ("KubectlDrill", Emblem::KubectlDrill),
        ("Lab", Emblem::Lab),
        ("Playground", Emblem::Playground),
        ("Exam", Emblem::real_exam()),
        ("Incident with Deployments", Emblem::typical_incident()),
        ("Incident with a release", Emblem::Incident(Suspects::Release(["web", "db"].map(str::to_owned)))),
        ("Incident with etcd", Emblem::Incident(Suspects::Etcd(["api", "reporter", "web"].map(str::to_owned)))),
    ];
    section("Emblems", "specimens", emblems.map(|(name, emblem)| (name.to_owned(), emblem.markup())))
}

#[cfg(test)]
mod tests {
    use super::*;
    use lesson::data::{Island, PageData};

    #[test]
    fn the_page_has_every_inside_and_a_cluster_of_its_own() {
        let glossary = lesson::Glossary::default();
        let data = PageData::of(&fragment(&Context::new("/", &glossary)).unwrap());

        let insides = data.islands.iter().filter(|island| matches!(island, Island::Inside(_)));
        assert_eq!(insides.count(), COMPONENTS.len());
        assert!(data.setup.is_some());
    }
}
