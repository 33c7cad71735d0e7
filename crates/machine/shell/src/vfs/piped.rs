//! Finds the tagged files that a pipeline has fed to kubectl or Helm.
//!
//! A file is read before it is known who gets its content, so each stage collects its reads until the pipeline ends.

use super::Vfs;
use super::tags::{ReadFor, program_of};
use crate::effects::running_process;
use crate::os::process::Proc;
use sorted::SortedMap;
use std::cell::{Cell, RefCell};
use std::rc::Rc;

/// One command of a running pipeline, with all the processes that it starts.
#[derive(Default)]
pub(crate) struct PipelineStage {
    /// The files that it has read, by their tags.
    reads: RefCell<SortedMap<usize, ReadFor>>,
    /// Whether kubectl or Helm has read a pipe in it.
    has_client: Cell<bool>,
}

impl PipelineStage {
    /// The stage to which a process belongs, if any.
    pub fn of(process: &Proc) -> Option<Rc<Self>> {
        process.activity.borrow().stage.clone()
    }

    pub(super) fn add_read(&self, tag: usize, purpose: ReadFor) {
        let mut reads = self.reads.borrow_mut();
        let known = reads.entry(tag).or_insert(purpose);
        *known = purpose.max(*known);
    }

    /// Notes that the running process reads from a pipe.
    pub fn note_pipe_read() {
        if let Some(reader) = running_process()
            && let Some(stage) = Self::of(&reader)
            && ["kubectl", "helm"].contains(&program_of(&reader).as_str())
        {
            stage.has_client.set(true);
        }
    }

    /// Records the reads of a pipeline that has ended. Those that have reached no client may still reach one in the
    /// pipeline around it, in which `shell` runs.
    pub fn finish(stages: &[Rc<Self>], shell: &Proc, files: &RefCell<Vfs>) {
        let client = stages.iter().rposition(|stage| stage.has_client.get()).unwrap_or(0);
        let (feeding, others) = stages.split_at(client);
        for stage in feeding {
            for (tag, purpose) in stage.reads.borrow().iter() {
                files.borrow().add_use(*tag, *purpose);
            }
        }

        let Some(outer) = Self::of(shell) else { return };
        for stage in others {
            for (tag, purpose) in stage.reads.borrow().iter() {
                outer.add_read(*tag, *purpose);
            }
        }
    }
}
