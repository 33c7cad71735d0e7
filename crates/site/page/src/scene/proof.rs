//! Proves a scene: its goal fails at first and after each wrong way, its solution reaches it, and its controls work in
//! any order.

use super::rehearsal::Rehearsal;
use super::{Event, LineKind, Run, Stage};
use crate::breakage::headless::Connection;
use calendar::micros::SECOND;
use lesson::scene::{Choice, Control, ControlKind, Goal, Scene};
use std::fmt::Write as _;

/// Errors that are never the point of a control.
const COMPLAINTS: [&str; 5] = ["command not found", "syntax error", "unknown flag", "unknown command", "error parsing"];

struct Proof<'a, C> {
    scene: &'a Scene,
    connect: &'a dyn Fn() -> C,
    /// What a reader would have seen.
    story: String,
}

/// Returns what happens on the way, for the author. `connect` gives a new worker.
///
/// # Errors
/// The first claim that does not hold, after what has led to it.
pub fn prove<C: Connection>(scene: &Scene, connect: &dyn Fn() -> C) -> Result<String, String> {
    let mut proof = Proof { scene, connect, story: String::new() };
    let goal = scene.goal.as_ref().map_or(Ok(()), |goal| proof.goal(goal));

    match goal.and_then(|()| proof.controls()) {
        Ok(()) => Ok(proof.story),
        Err(problem) => Err(format!("{problem}\n{}", proof.story)),
    }
}

impl<C: Connection> Proof<'_, C> {
    fn open(&mut self, title: &str) -> Result<Rehearsal<C>, String> {
        let worlds = self.scene.sides.iter().map(|_| (self.connect)()).collect();
        let rehearsal = Rehearsal::open(self.scene.clone(), worlds).map_err(|why| format!("the setup: {why}"))?;

        let _ = writeln!(self.story, "=== {title}");
        Ok(rehearsal)
    }

    fn goal(&mut self, goal: &Goal) -> Result<(), String> {
        // Readers take their time, or none.
        for has_waited in [false, true] {
            let mut rehearsal = self.open(if has_waited { "the solution, after waiting" } else { "the solution" })?;
            if has_waited {
                rehearsal.send(Event::ToggleClock);
                rehearsal.rest()?;
            }
            self.tell(&rehearsal.stage);

            for choice in &goal.solution {
                if rehearsal.stage.main_run().is_solved {
                    return Err(format!("the goal is reached before `{}`", self.scene.words(*choice)));
                }
                self.choose(&mut rehearsal, *choice, true)?;
            }
            if !rehearsal.stage.main_run().is_solved {
                return Err("the solution does not reach the goal".into());
            }
        }

        for (number, way) in (1..).zip(&goal.also_right) {
            let mut rehearsal = self.open(&format!("right way {number}"))?;
            way.iter().try_for_each(|choice| self.choose(&mut rehearsal, *choice, true))?;
            if !rehearsal.stage.main_run().is_solved {
                return Err(format!("right way {number} does not reach the goal"));
            }
        }

        for (number, way) in (1..).zip(&goal.wrong) {
            let mut rehearsal = self.open(&format!("wrong way {number}"))?;
            way.iter().try_for_each(|choice| self.choose(&mut rehearsal, *choice, true))?;
            if rehearsal.stage.main_run().is_solved {
                return Err(format!("wrong way {number} reaches the goal"));
            }
        }
        Ok(())
    }

    /// Uses each control at leisure. Then uses each one straight after each other one, which also goes through the
    /// positions of a slider.
    fn controls(&mut self) -> Result<(), String> {
        let mut rehearsal = self.open("each control")?;
        self.tell(&rehearsal.stage);

        let count = self.scene.controls.len();
        let pairs = (0..count).flat_map(|first| (0..count).flat_map(move |second| [first, second]));
        let mut uses = vec![0; count];

        for (turn, control) in (0..count).chain(pairs).enumerate() {
            // From the far end, in steps that reach the other one with the last use.
            let Control { positions, start, .. } = &self.scene.controls[control];
            let (last, done) = (positions.len() - 1, uses[control]);
            let distance = if last == 1 { done % 2 } else { done * last / (2 * count) };
            let position = if 2 * start <= last { last - distance } else { distance };

            uses[control] += 1;
            self.choose(&mut rehearsal, Choice { control, position }, turn < count)?;
        }
        rehearsal.rest()
    }

    fn choose(&mut self, rehearsal: &mut Rehearsal<C>, choice: Choice, is_patient: bool) -> Result<(), String> {
        let words = self.scene.words(choice);
        let began = rehearsal.time;
        let in_context = |why: String| format!("after `{words}`: {why}");

        let is_button = self.scene.controls[choice.control].kind == ControlKind::Button;
        if !is_button && rehearsal.stage.positions[choice.control] == choice.position {
            return Ok(());
        }

        rehearsal.send(Event::Choose(choice));
        rehearsal.until(|stage| !stage.runs.iter().any(Run::is_busy)).map_err(in_context)?;
        let may_fail = self.scene.controls[choice.control].may_fail;
        let problem = rehearsal.stage.runs.iter().find_map(|run| problem_of(run, may_fail));

        if is_patient {
            rehearsal.rest().map_err(in_context)?;
        }
        if is_patient || problem.is_some() {
            let _ = writeln!(self.story, "--- {words} (at rest after {} s of yours)", (rehearsal.time - began) / 1_000);
            self.tell(&rehearsal.stage);
        }
        problem.map_or(Ok(()), |why| Err(in_context(why.to_owned())))
    }

    fn tell(&mut self, stage: &Stage) {
        for (run, side) in stage.runs.iter().zip(&self.scene.sides) {
            let mut lines: Vec<String> = run.lines().into_iter().map(|line| format!("| {}", line.text)).collect();
            lines.extend(run.watched.lines().map(|line| format!("watch: {line}")));

            for pod in run.cluster.known.pods.iter().filter(|pod| run.shows(pod)) {
                let cause = pod.cause.as_ref().map_or("", |cause| &cause.words);
                let (ready, all) = pod.ready;
                let state = format!("{ready}/{all} {}, {} restarts", pod.status, pod.restarts);
                lines.push(format!("pod {} on {}: {state} {cause}", pod.name, pod.node));
            }
            for series in &run.series {
                let columns = series.columns(run.now).into_iter();
                let columns =
                    columns.map(|(_, (fine, bad))| if bad > 0 { format!("{fine}+{bad}") } else { fine.to_string() });
                lines.push(format!("chart: {}", columns.collect::<Vec<_>>().join(" ")));
            }
            lines.extend(run.verdict.iter().map(|says| format!("goal reached: {}. {says}", run.is_solved)));

            let _ = writeln!(self.story, "  {} at {} s\n    {}", side.label, run.now / SECOND, lines.join("\n    "));
        }
    }
}

fn problem_of(run: &Run, may_fail: bool) -> Option<&'static str> {
    let lines = run.lines();
    let errors = || lines.iter().filter(|line| line.kind == LineKind::Error);

    if run.has_hung {
        Some("its commands do not end")
    } else if errors().any(|line| COMPLAINTS.iter().any(|complaint| line.text.contains(complaint))) {
        Some("a command is misspelled")
    } else if !may_fail && (run.has_failed || errors().any(|line| line.text.to_lowercase().starts_with("error"))) {
        Some("a command fails; if that is the point, end the control's line with `(may fail)`")
    } else {
        None
    }
}
