//! Decides whether a stand-in takes the place of a container's first process.

use super::{Container, files, scripts};
use container_api::Event;
use images::description::Description;
use shell::{Os, path};

/// The file that marks an image whose build has skipped a step.
pub(super) const INCOMPLETE: &str = "/usr/libexec/kubarium/incomplete";

impl Container {
    /// Makes the stand-in the first process if the real image may have a program for it that this one lacks.
    pub(super) fn choose_program(&mut self) {
        let is_unknown = container_api::find(&self.spec.image).is_unknown();
        if self.spec.rests || self.spec.stand_in.is_none() || !(is_unknown || self.os.files().exists(INCOMPLETE)) {
            return;
        }
        if self.spec.cwd.is_empty() {
            let mounts: Vec<&str> = self.spec.mounts.iter().map(|mount| mount.path.as_str()).collect();
            self.spec.cwd =
                scripts::directory(&self.spec.args, &mounts, |path| self.os.files().exists(path)).unwrap_or_default();
        }
        if !self.can_run() {
            // This folder is writable even if the root file system is not.
            let file = format!("/dev/shm/{}", images::STAND_IN);
            self.spec.rests = self.os.files().write_executable(&file, &Os::executable_image(images::STAND_IN)).is_err();
            self.spec.args.insert(0, file);
        }
    }

    /// Tells the node which servers the description of the image names.
    pub(super) fn described_calls(&self) -> Option<Event> {
        let needs = Description::of(&self.os.files())?.needs(&self.spec.env.iter().cloned().collect());
        (!needs.is_empty()).then_some(Event::Calls(needs))
    }

    /// Whether the container has what its command line needs.
    fn can_run(&self) -> bool {
        let (args, files) = (&self.spec.args, self.os.files());
        let place = |name: &str| path::resolve(&path::resolve("/", &self.spec.cwd), name);
        let is_mounted = |name: &str| self.spec.mounts.iter().any(|mount| place(name).starts_with(&mount.path));
        let has = |name: &str| match name.contains('/') {
            true => files.exists(&place(name)),
            false => files::PATH.split(':').any(|directory| files.exists(&path::join(directory, name))),
        };
        let is_missing = |name: &str| !(has(name) || name.contains('/') && is_mounted(name));
        // Charts often keep their script in a ConfigMap.
        let scripts = args.iter().filter(|word| word.ends_with(".sh"));
        let mut texts = scripts.filter_map(|name| files.read(&place(name)).ok());
        args.first().is_some_and(|name| has(name) && !(name.contains('/') && files.is_dir(&place(name))))
            && !scripts::needs_image(args, is_missing)
            && !texts.any(|text| scripts::uses_missing(&String::from_utf8_lossy(&text), is_missing))
    }
}
