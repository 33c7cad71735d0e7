//! The picture of a scene: only its subject, in the look of the diagram, and its charts.

mod chart;
mod objects;

use crate::element::el;
use crate::mechanisms::{self, Period, Shot};
use crate::raft::{self, Overlay, Packet, members::Clusters};
use crate::store;
use lesson::scene::{Act, Scene, Watch};
use lesson::spotlight::View;
use page::mechanism::Film;
use page::scene::{Pace, Run, Stage};
use protocol::{Fault, Power};

/// A picture from the build has to fit a phone.
const STILL_WIDTH: f32 = 360.0;

/// A press asks for something in the picture of etcd's members.
pub type Node = crate::element::Node<raft::Action>;

/// Draws one scene. While it runs, its pictures only grow, so that the text below them does not jump back and forth.
#[derive(Default)]
pub struct Easel {
    /// For each side.
    heights: Vec<objects::Heights>,
}

impl Easel {
    /// An element for each side, in `width` pixels. `packets` are the messages between the members of the last one.
    pub fn draw(&mut self, stage: &Stage, packets: &[Packet<'_>], width: f32) -> Vec<Node> {
        let scene = &*stage.scene;
        if stage.pace() == Pace::AtRest {
            self.heights.clear();
        }
        self.heights.resize_with(stage.runs.len(), Default::default);

        let packets = if stage.runs.len() == 1 && stage.looks_at.is_none() { packets } else { &[] };
        let mut sides = Vec::new();
        for ((present, side), heights) in stage.runs.iter().zip(&scene.sides).zip(&mut self.heights) {
            // The clocks of two sides differ by their setups.
            let past = stage.looks_at.map(|at| present.now.saturating_sub(stage.main_run().now.saturating_sub(at)));
            let earlier = past.map(|at| present.as_of(at));
            let run = earlier.as_ref().unwrap_or(present);

            let label = (!side.label.is_empty()).then(|| el("p", "scene-label").text(&side.label));
            let charts = scene.charts.iter().zip(&run.series).map(|(chart, series)| chart::draw(chart, series, run));
            let watched = scene.watch.as_ref().map(|it| watch(it, &run.watched));
            let picture = match (&run.film, &scene.spotlight.view) {
                (Some(film), _) => {
                    let period = &period(present, film, past);
                    let shot = Shot {
                        film,
                        period,
                        emphasis: &scene.emphasis,
                        meets_goal: present.meets_goal,
                        is_scene: true,
                    };
                    Some(mechanisms::draw_shot(shot, width / stage.runs.len() as f32))
                }
                (_, Some(View::Raft)) => Some(members(scene, run, packets)),
                (_, Some(View::Keys)) => keys(run),
                _ => objects::draw(scene, run, heights),
            };

            let class = if run.film.is_some() { "scene-side has-mechanism" } else { "scene-side" };
            sides.push(el("div", class).kids(label.into_iter().chain(picture).chain(charts).chain(watched).collect()));
        }
        sides
    }

    /// The picture without anything to press, as markup.
    pub fn still(stage: &Stage) -> String {
        let sides = Self::default().draw(stage, &[], STILL_WIDTH);
        let shapes = |side: Node| side.inert::<()>().markup().replace(".0\"", "\"");
        format!(
            "<div class=\"scene-sides\" aria-hidden=\"true\" inert>{}</div>",
            sides.into_iter().map(shapes).collect::<String>()
        )
    }
}

fn period(run: &Run, film: &Film, past: Option<u64>) -> Period {
    let (from, until) = run.axis().into_inner();
    let shown = past.unwrap_or(film.now).max(from).max(film.began_at().unwrap_or(0));

    Period { from, until, shown, acted_at: run.acted.last().copied() }
}

/// Whether you can kill members and cut links in the picture. A goal is about the controls.
fn is_hands_on(scene: &Scene) -> bool {
    scene.goal.is_none() && scene.sides.len() == 1
}

/// What a press in the picture does to a cluster.
pub fn act_of(action: raft::Action, run: &Run) -> Option<Act> {
    match action {
        raft::Action::Member(component) => {
            let member = run.cluster.members.iter().find(|member| member.name == component)?;
            let fault = if member.power == Power::Stopped { Fault::Restart } else { Fault::Kill };
            Some(Act::Press { component, fault })
        }
        raft::Action::Link { one, other, is_cut } => Some(Act::Link { one, other, is_cut }),
        _ => None,
    }
}

fn members(scene: &Scene, run: &Run, packets: &[Packet<'_>]) -> Node {
    let overlay = Overlay {
        now: Some(run.now),
        is_slow: scene.speed < 1_000,
        packets,
        hides_rule: scene.goal.is_some(),
        ..Overlay::default()
    };
    let drawn = el("div", "scene-members").kids(raft::draw(&Clusters::of(&run.cluster.members, &run.raft), &overlay));
    if is_hands_on(scene) {
        return drawn;
    }

    let words = drawn.words();
    drawn.inert().with("role", "img").with("aria-label", &words)
}

fn keys(run: &Run) -> Option<Node> {
    let view = run.keys.as_ref()?;
    let store = store::Scene::new(view, &[], run.now);
    let nodes = store::draw::sentences(&store).into_iter().chain(store::draw::tables(&store, None));
    Some(el("div", "scene-keys").kids(nodes.map(crate::element::Node::inert).collect()))
}

fn watch(Watch { label, script }: &Watch, output: &str) -> Node {
    // The columns of a table stay together, and scroll.
    let is_table = output.lines().next().is_some_and(|head| head.trim().contains("   "));

    el("div", if is_table { "scene-watch is-table" } else { "scene-watch" })
        .kid(el("p", "").kid(if label.is_empty() { el("code", "").text(script) } else { el("span", "").text(label) }))
        .kid(el("pre", "").with("tabindex", "0").text(output))
}
