//! The files with the credentials of one run.

use crate::credentials::is_own_kubeconfig;
use std::fs::{DirBuilder, File, OpenOptions, TryLockError};
use std::io::{ErrorKind, Write};
#[cfg(unix)]
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

/// Files that only their owner can read, and that are removed with this value.
pub struct PrivateFiles {
    folder: PathBuf,
    elsewhere: Vec<PathBuf>,
    /// Their locks show other runs that this one lives. The system releases them even after a crash.
    locked: Vec<File>,
}

impl PrivateFiles {
    /// Creates a temporary folder whose name ends with `unique`.
    pub fn new(unique: &str) -> Result<Self, String> {
        let folder = std::env::temp_dir().join(format!("kubarium-{}", &unique[..unique.len().min(12)]));
        let mut builder = DirBuilder::new();
        #[cfg(unix)]
        builder.mode(0o700);
        builder.create(&folder).map_err(|error| format!("{}: {error}", folder.display()))?;
        Ok(Self { folder, elsewhere: Vec::new(), locked: Vec::new() })
    }

    /// Writes a file at `path`, or else into the folder, and returns its absolute path. It appears with all its content.
    pub fn write(&mut self, path: Option<PathBuf>, name: &str, content: &str) -> Result<String, String> {
        let target = path.clone().unwrap_or_else(|| self.folder.join(name));
        let say = |error: std::io::Error| format!("{} cannot be written: {error}", target.display());
        let target = std::path::absolute(&target).map_err(say)?;
        let old = claim(&target)?;
        let draft = target.with_extension(format!("{}.tmp", std::process::id()));
        let mut options = OpenOptions::new();
        #[cfg(unix)]
        options.mode(0o600);
        let mut file = options.write(true).create_new(true).open(&draft).map_err(say)?;
        let is_new = lock(&file) && old.is_none();
        let written = file.write_all(content.as_bytes()).and_then(|()| {
            // Unlike renaming, linking fails if another run has been faster. Not every file system has links.
            match is_new.then(|| std::fs::hard_link(&draft, &target)) {
                Some(Ok(())) => Ok(()),
                Some(Err(error)) if error.kind() == ErrorKind::AlreadyExists => Err(error),
                _ => std::fs::rename(&draft, &target),
            }
        });
        let _ = std::fs::remove_file(&draft);
        written.map_err(say)?;
        self.locked.extend(old.into_iter().chain([file]));
        self.elsewhere.extend(path.map(|_| target.clone()));
        Ok(target.display().to_string())
    }
}

/// Returns `false` if another process has the lock. On Windows, a lock would keep clients from reading the file.
fn lock(file: &File) -> bool {
    !(cfg!(unix) && matches!(file.try_lock(), Err(TryLockError::WouldBlock)))
}

/// Locks the file that is to be replaced, if there is one. Refuses kubectl's own configuration, the file of a living run,
/// and any file with content that does not come from here.
fn claim(path: &Path) -> Result<Option<File>, String> {
    let is_foreign = match std::fs::symlink_metadata(path) {
        Ok(found) if found.is_file() => {
            !std::fs::read(path).is_ok_and(|content| content.is_empty() || is_own_kubeconfig(&content))
        }
        Ok(_) => true,
        Err(_) => false,
    };
    if is_foreign || path.ends_with(".kube/config") {
        return Err(format!("{} is not a file of kubarium up, which leaves it alone; name a new file", path.display()));
    }
    let file = File::open(path).ok();
    if !file.iter().all(lock) {
        return Err(format!("{} belongs to a kubarium up that is still running; name another file", path.display()));
    }
    Ok(file)
}

impl Drop for PrivateFiles {
    fn drop(&mut self) {
        // Their credentials are worthless from now on, so a file that stays does no harm.
        self.locked.clear();
        for path in &self.elsewhere {
            if let Ok(Some(_locked)) = claim(path) {
                let _ = std::fs::remove_file(path);
            }
        }
        let _ = std::fs::remove_dir_all(&self.folder);
    }
}

#[cfg(unix)]
#[test]
fn a_kubeconfig_is_replaced_only_after_its_run_has_ended() {
    let credentials = crate::credentials::Credentials::new().unwrap();
    let [mut first, mut second] = [(); 2].map(|()| PrivateFiles::new(&credentials.secret().unwrap()).unwrap());
    let (path, content) = (second.folder.join("shared"), credentials.kubeconfig("https://127.0.0.1:1"));
    // kubectl drops the comment when it writes the file.
    first.write(Some(path.clone()), "", content.split_once('\n').unwrap().1).unwrap();
    assert!(second.write(Some(path.clone()), "", &content).unwrap_err().contains("still running"));
    first.locked.clear();
    second.write(Some(path.clone()), "", &content).unwrap();
    drop(first);
    assert_eq!(std::fs::read_to_string(path).unwrap(), content);
}
