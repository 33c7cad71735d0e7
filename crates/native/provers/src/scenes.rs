//! Proves the scenes of notes, with the flow that the site uses.

use crate::parallel;
use driver::{Driver, KubernetesSupport};
use lesson::Note;
use lesson::scene::{Scene, SceneBlock};
use page::breakage::headless::{Connection, TICK};
use protocol::{FromWorld, ToWorld};

/// A worker in this process.
#[derive(Default)]
pub struct Worker {
    driver: Option<Driver>,
    reports: Vec<FromWorld>,
}

impl Connection for Worker {
    fn send(&mut self, message: ToWorld) {
        match (message, &mut self.driver) {
            (ToWorld::Start(session), _) => {
                self.reports.clear();
                let kubernetes = session.has_kubernetes().then(KubernetesSupport::kubeadm);
                self.driver = Some(Driver::open(session, &machine::maker(), kubernetes, &mut self.reports));
            }
            (message, Some(driver)) => driver.handle(message, &mut self.reports),
            (_, None) => {}
        }
    }

    fn tick(&mut self) -> Option<Vec<FromWorld>> {
        self.driver.as_mut()?.pump(TICK * 1_000, &mut || true, &mut self.reports);
        Some(std::mem::take(&mut self.reports))
    }
}

/// Returns what a reader sees on the way.
///
/// # Errors
/// The first claim that does not hold.
pub fn prove(scene: &Scene) -> Result<String, String> {
    page::scene::proof::prove(scene, &Worker::default)
}

/// Searches for orders of the controls that earn the goal too easily. It has no story to return.
///
/// # Errors
/// Lists those orders.
pub fn attack(scene: &Scene) -> Result<String, String> {
    let findings = page::scene::rehearsal::unearned_goals(scene, &Worker::default)?;
    if findings.is_empty() { Ok(String::new()) } else { Err(findings.join("\n        ")) }
}

/// What to do with a scene: [`prove`] or [`attack`].
pub type Test = fn(&Scene) -> Result<String, String>;

/// Reports each scene's place with what happens in it, or its file with the first failure.
pub fn prove_all(notes: &[(String, Note)], test: Test, mut report: impl FnMut(&str, Result<String, String>)) {
    let scenes: Vec<(&String, &SceneBlock)> =
        notes.iter().flat_map(|(path, note)| note.scenes().into_iter().map(move |block| (path, block))).collect();

    parallel::each(
        &scenes,
        || |(_, block): &(&String, &SceneBlock)| test(&block.scene),
        |(path, block), outcome| match outcome {
            Ok(story) => report(&format!("{path}#{}", block.scene.id), Ok(story)),
            Err(problem) => report(path, Err(format!("{}: the scene {}: {problem}", block.line, block.scene.id))),
        },
    );
}

/// Proves the scene with an id in the file of a note.
///
/// # Errors
/// If there is no such scene, or it does not hold.
pub fn prove_one(path: &str, id: &str, test: Test, is_verbose: bool) -> Result<(), String> {
    let note = crate::runs::read_note(path)?;
    let scenes = note.scenes();
    let block = scenes.iter().find(|block| block.scene.id == id).ok_or(format!("{path} has no scene `{id}`"))?;

    let story = test(&block.scene).map_err(|problem| format!("{path}:{}: {problem}", block.line))?;
    println!("{}ok      {path}#{id}", if is_verbose { story.as_str() } else { "" });
    Ok(())
}
