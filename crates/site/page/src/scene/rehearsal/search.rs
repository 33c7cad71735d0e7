//! Searches for an order of a scene's controls that earns its goal without meeting it.
//!
//! Only the check knows the goal, so the search cannot tell whether it is met. It reports each way that passes the
//! check although it lacks something that the solution has. The author then corrects the check, or declares the way right.

use super::Rehearsal;
use crate::breakage::headless::Connection;
use crate::scene::Event;
use lesson::scene::{Choice, ControlKind, Goal, Scene};

/// The most ways that are tried, each in a new cluster.
const WAYS_MAX: usize = 12;
/// The most choices of a way, and of a solution whose orders are tried.
const LENGTH_MAX: usize = 6;

/// A way as far as it was needed to reach the goal.
struct Win {
    way: Vec<Choice>,
    /// The choices whose latest use has left the same pods in the picture.
    idle: Vec<Choice>,
}

/// Returns a sentence for each way that should not reach the goal. `connect` gives a new worker.
///
/// # Errors
/// If the scene stops.
pub fn unearned_goals<C: Connection>(scene: &Scene, connect: &dyn Fn() -> C) -> Result<Vec<String>, String> {
    let Some(goal) = &scene.goal else { return Ok(Vec::new()) };
    // The goal does not depend on the other side, the charts or the watch.
    let sides = Vec::from_iter(scene.sides.last().cloned());
    let scene = &Scene { sides, charts: Vec::new(), watch: None, ..scene.clone() };

    let mut findings = Vec::new();
    for way in ways(scene, goal) {
        let Some(win) = play(scene, &way, connect)? else { continue };
        let words: Vec<String> = win.way.iter().map(|choice| scene.words(*choice)).collect();
        let words = words.join("`, `");

        let finding = if goal.also_right.iter().any(|right| follows(scene, &win.way, right)) {
            continue;
        } else if !follows(scene, &win.way, &goal.solution) {
            format!("`{words}` reaches the goal, although that is not its solution")
        } else if has_idle_press(scene, goal, &win, connect)? {
            format!("`{words}` reaches the goal, although the repeated button has changed no pod")
        } else {
            continue;
        };
        if !findings.contains(&finding) {
            findings.push(finding);
        }
    }
    Ok(findings)
}

fn is_button(scene: &Scene, choice: Choice) -> bool {
    scene.controls[choice.control].kind == ControlKind::Button
}

/// The other orders of the solution, each with its last button once more. Then all other choices in the place of each
/// of its own. A way also tries all its beginnings.
fn ways(scene: &Scene, goal: &Goal) -> Vec<Vec<Choice>> {
    let solution = &goal.solution;
    let last_button = solution.last().copied().filter(|choice| is_button(scene, *choice));
    let mut ways = Vec::new();

    for mut order in orders(&solution[..solution.len().min(LENGTH_MAX)]) {
        if !follows(scene, &order, solution) {
            order.extend(last_button.filter(|button| order.last() != Some(button)));
            ways.push(order);
        }
    }

    let is_start =
        |choice: Choice| !is_button(scene, choice) && scene.controls[choice.control].start == choice.position;
    // A way ends at the goal, so one that is known to be right would hide the choices after it.
    let is_known =
        |choice: &Choice| solution.contains(choice) || goal.also_right.iter().any(|way| way.contains(choice));
    let others: Vec<Choice> = scene.choices().filter(|choice| !is_known(choice) && !is_start(*choice)).collect();
    for left_out in 0..solution.len() {
        let (before, after) = (&solution[..left_out], &solution[left_out + 1..]);
        let others = others.iter().copied().take(LENGTH_MAX);
        ways.push(before.iter().copied().chain(others).chain(after.iter().copied()).collect());
    }

    // The proof has played the solution and the wrong ways.
    let mut distinct: Vec<Vec<Choice>> = Vec::new();
    for way in ways {
        if ![solution].into_iter().chain(&goal.wrong).chain(&distinct).any(|known| known.starts_with(&way)) {
            distinct.push(way);
        }
    }
    distinct.truncate(WAYS_MAX);
    distinct
}

fn orders(choices: &[Choice]) -> Vec<Vec<Choice>> {
    if choices.is_empty() {
        return vec![Vec::new()];
    }

    let mut all = Vec::new();
    for (index, first) in choices.iter().enumerate() {
        for mut rest in orders(&[&choices[..index], &choices[index + 1..]].concat()) {
            rest.insert(0, *first);
            all.push(rest);
        }
    }
    all
}

/// Whether a way has the buttons of a right one in order, each with the switches and sliders as that has set them, and
/// ends with the same positions.
fn follows(scene: &Scene, way: &[Choice], right: &[Choice]) -> bool {
    let position = |choices: &[Choice], control: usize| {
        choices.iter().rfind(|it| it.control == control).map_or(scene.controls[control].start, |it| it.position)
    };
    let has_positions = |own: &[Choice], wanted: &[Choice]| {
        wanted.iter().all(|choice| position(own, choice.control) == position(wanted, choice.control))
    };

    let mut turns = 0..way.len();
    let mut buttons = (0..right.len()).filter(|at| is_button(scene, right[*at]));
    buttons.all(|at| turns.any(|turn| way[turn] == right[at] && has_positions(&way[..turn], &right[..at])))
        && has_positions(way, right)
}

/// Whether a way has won by pressing a button again, which then had nothing left to do, unlike in the solution.
fn has_idle_press<C: Connection>(
    scene: &Scene,
    goal: &Goal,
    win: &Win,
    connect: &dyn Fn() -> C,
) -> Result<bool, String> {
    let count = |way: &[Choice], choice: &Choice| way.iter().filter(|other| *other == choice).count();
    let Some(last) = win.way.last().filter(|last| count(&win.way, last) > count(&goal.solution, last)) else {
        return Ok(false);
    };
    Ok(win.idle.contains(last) && play(scene, &goal.solution, connect)?.is_some_and(|it| !it.idle.contains(last)))
}

/// Waits for the effect of each choice; `None` if the goal is not reached.
fn play<C: Connection>(scene: &Scene, way: &[Choice], connect: &dyn Fn() -> C) -> Result<Option<Win>, String> {
    let mut rehearsal = Rehearsal::open(scene.clone(), vec![connect()])?;
    let pods = |rehearsal: &Rehearsal<C>| {
        let run = rehearsal.stage.main_run();
        Vec::from_iter(run.cluster.known.pods.iter().filter(|pod| run.shows(pod)).map(|pod| pod.name.clone()))
    };

    let mut idle = Vec::new();
    for (index, choice) in way.iter().enumerate() {
        let before = pods(&rehearsal);
        rehearsal.send(Event::Choose(*choice));
        rehearsal.rest().map_err(|why| format!("after `{}`: {why}", scene.words(*choice)))?;

        idle.retain(|earlier| earlier != choice);
        if pods(&rehearsal) == before {
            idle.push(*choice);
        }
        if rehearsal.stage.main_run().is_solved {
            return Ok(Some(Win { way: way[..=index].to_vec(), idle }));
        }
    }
    Ok(None)
}
