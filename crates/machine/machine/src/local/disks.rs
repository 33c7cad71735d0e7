//! Takes the disks of all machines, volumes and images, and starts new machines from them (`docs/internals/disks.md`).

use super::{Local, power::run_detached};
use crate::containers::ContainerEnvironment;
use crate::podman::SharedPodman;
use crate::records;
use calendar::micros::SECOND;
use machine_api::IN_USE;
use machine_api::disks::{CaptureRequest, CaptureResponse, CapturedFiles, RestoreStep};
use protocol::disks::{DisksError, FileBody, FileRecord, FileSystem, Owner, Record, TableWriter};
use protocol::objects::Packed;
use shell::{Os, Vfs};
use std::rc::Rc;

/// The entry points of this module.
pub struct DiskCode {
    pub(super) capture: fn(&Local, &Packed<CaptureRequest>) -> CaptureResponse,
    pub(super) restore: fn(&mut Local, &Packed<RestoreStep>) -> Option<()>,
}

/// The code of disks.
pub static DISKS: DiskCode = DiskCode {
    capture: |local, request| {
        Packed::of(&request.open().ok_or(DisksError::Damaged).and_then(|request| local.capture(&request)))
    },
    restore: |local, step| local.restore(step.open()?),
};

impl Local {
    fn capture(&self, request: &CaptureRequest) -> Result<CapturedFiles, DisksError> {
        let file_systems = self.file_systems(&request.in_use);
        let sizes = file_systems.iter().flat_map(|(_, files)| files).map(Record::size);
        if sizes.fold(0, usize::saturating_add) > request.size_max {
            // The cache would keep removed files in memory.
            self.file_pages.take();
            return Err(DisksError::TooLarge);
        }

        let mut cache = self.file_pages.borrow_mut();
        let mut writer = TableWriter::new(&request.stored, &mut cache);
        let mut captured = CapturedFiles::default();
        for (owner, records) in file_systems {
            let (files, work) = writer.write(&records);
            captured.work = captured.work.wrapping_add(work);
            captured.file_systems.push(FileSystem { owner, files });
        }
        Ok(CapturedFiles { blobs: writer.blobs, ..captured })
    }

    fn file_systems(&self, in_use: &[String]) -> Vec<(Owner, Vec<FileRecord>)> {
        let first = self.hosting.node();
        let mut file_systems = Vec::new();

        for (name, os) in std::iter::once((first, &self.os)).chain(self.guests.nodes()) {
            let mut files = records::capture(&os.files(), self.initial_files(name));
            let prefix = if name == first { String::new() } else { format!("{name}:") };
            for file in &mut files {
                if in_use.iter().any(|path| path.strip_prefix(&prefix) == Some(&file.path)) {
                    file.body = FileBody::File { sparse_size: 0, content: Rc::new(IN_USE.to_vec()) };
                }
            }

            let clock_offset = os.clock()().saturating_sub_unsigned(self.setup.epoch + os.now() / SECOND);
            file_systems.push((Owner::Machine { name: name.to_owned(), clock_offset }, files));
        }

        let base = self.base.iter().map(|os| records::capture(&os.files(), self.initial_base_files.as_ref()));
        file_systems.extend(base.map(|files| (Owner::Base, files)));
        file_systems.extend(self.containers.iter().flat_map(|containers| containers.capture_volumes()));
        file_systems.extend(self.podman.get().into_iter().flat_map(|podman| podman.capture()));
        file_systems
    }

    fn initial_files(&self, node: &str) -> Option<&Vfs> {
        if node == self.hosting.node() { self.initial_files.as_ref() } else { self.guests.initial_files(node) }
    }

    /// `None` while code is loading.
    fn restore(&mut self, step: RestoreStep) -> Option<()> {
        match step {
            RestoreStep::Load { has_containers: true } => self.code.containers.get().map(|_| ()),
            RestoreStep::Load { has_containers: false } => Some(()),
            RestoreStep::Files(owner, files) => self.restore_files(owner, files),
            RestoreStep::Start { has_kubelet } => {
                self.machines().for_each(restart_units);
                if has_kubelet {
                    self.setup.kubelet = true;
                    run_detached(&self.os, "kubelet");
                }
                Some(())
            }
        }
    }

    fn restore_files(&mut self, owner: Owner, files: Vec<FileRecord>) -> Option<()> {
        let environment = |podman| ContainerEnvironment(self.setup.clone(), self.code, self.net.clone(), podman);
        match owner {
            Owner::Machine { name, clock_offset } => {
                let os = self.guests.os(&name).unwrap_or_else(|| self.os.clone());
                let regular = files.iter().filter(|file| file.content().is_some());
                let paths = regular.map(|file| file.path.clone()).collect();
                records::restore(&os.files(), self.initial_files(&name), files);
                if name == self.hosting.node() {
                    self.inbox.tag(&os.files(), None, paths);
                }
                os.move_clock(clock_offset);
                self.guests.keep_disk(&name);
            }
            Owner::Base => {
                if let Some(base) = &self.base {
                    records::restore(&base.files(), self.initial_base_files.as_ref(), files);
                }
            }
            Owner::Volume(name) => {
                let create = self.code.containers.get()?.runtime;
                let environment = environment(self.podman.clone());
                self.containers.get_or_insert_with(|| create(environment)).restore_volume(&name, files);
            }
            Owner::PodmanVolume(_) | Owner::Image(_) => {
                let create = self.code.containers.get()?.podman;
                let podman = self.podman.get_or_init(|| create(environment(SharedPodman::default()), self.os.files()));
                podman.restore(owner, files);
            }
        }
        Some(())
    }
}

fn restart_units(os: &Os) {
    for unit in cmd_linux::take_running_units(&os.files()) {
        run_detached(os, &format!("systemctl start '{}'", unit.replace('\'', r"'\''")));
    }
}
