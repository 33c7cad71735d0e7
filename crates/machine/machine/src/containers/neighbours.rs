//! The processes of other containers in a shared process namespace. Each container is a machine of its own, so it has a
//! mirror of each, which passes signals on.

use container_api::{Event, Neighbour};
use shell::{Child, Files, Os, Signal};

#[derive(Default)]
pub(super) struct Mirrors(Vec<Mirror>);

struct Mirror {
    child: Child,
    /// The position of its container among the neighbours.
    position: usize,
    /// The name of that container, if this is its first process. The signals of workers stay here.
    target: Option<String>,
}

impl Mirrors {
    /// Call this before any other process starts, so that the first neighbour is process 1.
    pub(super) fn start(os: &Os, neighbours: &[Neighbour]) -> Self {
        let mut all = Vec::new();
        for (position, neighbour) in neighbours.iter().enumerate() {
            let mut target = neighbour.name.clone();
            for title in (images::behaviour(&neighbour.image).titles)(&neighbour.args) {
                if let Ok(child) = os.start_mirror(title) {
                    all.push(Mirror { child, position, target: target.take() });
                }
            }
        }
        Self(all)
    }

    /// Mounts `/proc/PID/root`. `roots` has the files of each neighbour.
    pub(super) fn mount_roots(&self, files: &Files, roots: &[Files]) {
        for mirror in &self.0 {
            if let Some(root) = roots.get(mirror.position) {
                let _ = files.mount(&format!("/proc/{}/root", mirror.child.pid()), root, "/", false);
            }
        }
    }

    /// The signals that they have got since the last call.
    pub(super) fn take_events(&mut self) -> Vec<Event> {
        let mut events = Vec::new();
        for Mirror { child, target, .. } in &self.0 {
            let Some(neighbour) = target else { continue };
            let killed = child.status().map(|_| Signal::Kill);
            for signal in std::iter::from_fn(|| child.take_signal()).chain(killed) {
                events.push(Event::Signaled { neighbour: neighbour.clone(), signal: signal.name().to_owned() });
            }
        }

        self.0.retain(|mirror| mirror.child.status().is_none());
        events
    }
}
