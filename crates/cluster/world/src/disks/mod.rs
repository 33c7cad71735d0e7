//! Takes a world's disks, and reads them for a start (`docs/internals/disks.md`).

mod accounts;
pub(crate) mod faults;
pub(crate) mod members;
mod work;

pub(crate) use members::KeyPages;

use crate::World;
use machine_api::disks::CaptureRequest;
use protocol::disks::{Archive, Capture, DISKS_MAX, Disks, DisksError, Hash, TableWriter, Work};
use protocol::objects::Packed;
use std::collections::BTreeSet;

impl World {
    /// Takes the disks as they are now, without the blobs in `stored`. Nothing in the world can notice this. `None`
    /// while the required code is loading; the call starts loading it.
    #[inline(never)] // It stays out of the first download.
    pub fn capture_disks(&self, stored: &BTreeSet<Hash>) -> Option<Result<Capture, DisksError>> {
        let members = members::read_all(self);
        let size_max = DISKS_MAX.saturating_sub(members::size(&members));
        let request = CaptureRequest { stored: stored.clone(), in_use: self.files_in_use(), size_max };
        let files = match self.machine.capture_disks(Packed::of(&request))?.open()? {
            Ok(files) => files,
            Err(error) => {
                // The cache would keep compacted keys in memory.
                self.key_pages.take();
                return Some(Err(error));
            }
        };

        let mut cache = self.key_pages.borrow_mut();
        let mut writer = TableWriter::new(stored, &mut cache);
        let setup = self.cluster.setup();
        let keys = members::most_advanced(&members).map(|member| work::digest(&member.store, setup.kubernetes));
        let disks = Disks {
            now: self.now(),
            kubernetes_release: setup.kubernetes.then(|| kube_api::RELEASE.to_owned()),
            etcd_release: setup.version.clone(),
            work: Work { files: files.work, keys: keys.fold(0, u64::wrapping_add) },
            file_systems: files.file_systems,
            members: members.iter().map(|member| member.write(&mut writer)).collect(),
            faults: faults::standing(&self.cluster),
            cuts: faults::cuts(&self.cluster),
            console: Vec::new(),
        };

        let mut blobs = files.blobs;
        blobs.extend(writer.blobs);
        Some(Ok(Capture { disks, blobs }))
    }

    /// Takes the disks with all their blobs, in a program that has all its code.
    ///
    /// # Errors
    /// If they are too large.
    pub fn archive(&self) -> Result<Archive, DisksError> {
        let Capture { disks, blobs } = self.capture_disks(&BTreeSet::new()).ok_or(DisksError::Incomplete)??;
        Archive::new(disks, blobs.into_values())
    }
}
