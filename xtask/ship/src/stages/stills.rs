//! Starts each scene in the simulation, and draws how it begins.

use std::cell::RefCell;
use std::path::Path;

use anyhow::{Context, Error, Result, anyhow};
use lesson::scene::{Scene, still_marker};
use page::breakage::headless::{Connection, TICK};
use page::scene::rehearsal::Rehearsal;
use picture::scene::Easel;
use protocol::{FromWorld, ToWorld};

use super::trial::Worker;
use xtask::build::postbuild::write;
use xtask::build::{stills, worker};

/// The number of scenes that are drawn at the same time.
const THREADS: usize = 2;

/// A worker that one scene after the other uses.
struct Lent<'a>(&'a RefCell<Worker>);

impl Connection for Lent<'_> {
    fn send(&mut self, message: ToWorld) {
        // The next tick fails too.
        let _ = self.0.borrow_mut().send(&message);
    }

    fn tick(&mut self) -> Option<Vec<FromWorld>> {
        self.0.borrow_mut().messages_within(TICK).ok()
    }
}

/// Writes a file for each scene to `out`. `modules` is the folder with the worker's code.
pub(super) fn draw_all(scenes: &[&Scene], modules: &Path, out: &Path) -> Result<()> {
    let share = |first: usize| draw(scenes.iter().skip(first).step_by(THREADS).copied(), modules, out);

    std::thread::scope(|scope| {
        let threads: Vec<_> = (0..THREADS).map(|first| scope.spawn(move || share(first))).collect();
        threads.into_iter().try_for_each(|thread| thread.join().map_err(|_| anyhow!("a scene has crashed"))?)
    })
}

fn draw<'a>(scenes: impl Iterator<Item = &'a Scene>, modules: &Path, out: &Path) -> Result<()> {
    // This module also runs etcd on its own.
    let spawn = || {
        let mut worker = Worker::spawn(modules, worker::KUBERNETES)?;
        worker.set_machine(true)?;
        anyhow::Ok(RefCell::new(worker))
    };
    let workers = [spawn()?, spawn()?];

    for scene in scenes {
        let worlds = workers.iter().take(scene.sides.len()).map(Lent).collect();
        let rehearsal = Rehearsal::open(scene.clone(), worlds).map_err(Error::msg);
        let stage = rehearsal.with_context(|| format!("starting the scene {}", scene.id))?.stage;
        write(&out.join(stills::file_name(&still_marker(scene))), &Easel::still(&stage))?;
    }
    Ok(())
}
