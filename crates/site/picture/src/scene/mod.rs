//! The picture of a scene: only its subject, in the look of the diagram, and its charts.

mod chart;
mod objects;
mod panel;
mod press;

pub use panel::Status;
pub use press::Press;

use crate::element::el;
use crate::mechanisms::{self, Period, Shot};
use crate::raft::{self, Overlay, Packet, members::Clusters};
use crate::store;
use lesson::scene::{Act, Scene, Watch};
use lesson::spotlight::View;
use page::mechanism::Film;
use page::scene::{Pace, Run, Stage};
use page::shown::Selection;
use press::{adopt, prefix_ids};
use protocol::Part;

/// A picture from the build has to fit a phone.
const STILL_WIDTH: f32 = 360.0;

pub type Node = crate::element::Node<Press>;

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
        for (index, (present, side)) in stage.runs.iter().zip(&scene.sides).enumerate() {
            let select = |selection| Some(Press::Select(index, selection));
            let past = stage.past_of(present);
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
                        known: &run.cluster.known,
                        period,
                        emphasis: &scene.emphasis,
                        meets_goal: present.meets_goal,
                        is_scene: true,
                    };
                    Some(adopt(mechanisms::draw_shot(shot, width / stage.runs.len() as f32), &select))
                }
                (_, Some(View::Raft)) => Some(members(scene, index, run, packets)),
                (_, Some(View::Keys)) => keys(index, run),
                _ => objects::draw(scene, run, &mut self.heights[index])
                    .map(|diagram| adopt(diagram, &|control| select(Selection::Part(control.part()?.clone())))),
            };

            let class = if run.film.is_some() { "scene-side has-mechanism" } else { "scene-side" };
            sides.push(el("div", class).kids(label.into_iter().chain(picture).chain(charts).chain(watched).collect()));
            prefix_ids(&mut sides[index], &format!("scene-{}-{index}-", scene.id));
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

/// Whether you can kill members and cut links. A goal is about the controls.
fn is_hands_on(scene: &Scene) -> bool {
    scene.goal.is_none() && scene.sides.len() == 1 && scene.spotlight.view == Some(View::Raft)
}

fn members(scene: &Scene, side: usize, run: &Run, packets: &[Packet<'_>]) -> Node {
    let overlay = Overlay {
        now: Some(run.now),
        is_slow: scene.speed < 1_000,
        packets,
        hides_rule: scene.goal.is_some(),
        ..Overlay::default()
    };
    let class = if is_hands_on(scene) { "scene-members" } else { "scene-members has-fixed-links" };
    let drawn = el("div", class).kids(raft::draw(&Clusters::of(&run.cluster.members, &run.raft), &overlay));

    adopt(drawn, &|action| match action {
        raft::Action::Member(name) => Some(Press::Select(side, Selection::Part(Part::Member(name)))),
        raft::Action::Entry(entry) => Some(Press::Select(side, Selection::Entry(entry))),
        raft::Action::Link { one, other, is_cut } if is_hands_on(scene) => {
            Some(Press::Act(Act::Link { one, other, is_cut }))
        }
        _ => None,
    })
}

fn keys(side: usize, run: &Run) -> Option<Node> {
    let view = run.keys.as_ref()?;
    let store = store::Scene::new(view, &[], run.now);
    let nodes = store::draw::sentences(&store).into_iter().chain(store::draw::tables(&store, true));

    Some(adopt(el("div", "scene-keys").kids(nodes.collect()), &|press| match press {
        store::Press::Select(selection) => Some(Press::Select(side, selection)),
        press => Some(Press::Browse(side, press)),
    }))
}

fn watch(Watch { label, script }: &Watch, output: &str) -> Node {
    // The columns of a table stay together, and scroll.
    let is_table = output.lines().next().is_some_and(|head| head.trim().contains("   "));

    el("div", if is_table { "scene-watch is-table" } else { "scene-watch" })
        .kid(el("p", "").kid(if label.is_empty() { el("code", "").text(script) } else { el("span", "").text(label) }))
        .kid(el("pre", "").with("tabindex", "0").text(output))
}
