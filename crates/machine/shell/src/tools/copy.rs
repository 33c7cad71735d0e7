//! `cp` and `mv`.

use crate::options::{Options, Spec, name};
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::read_options;
use crate::vfs::{FsError, Kind, Metadata, Vfs, path};

type Running = LocalBoxFuture<'static, i32>;

pub fn cp(process: Process) -> Running {
    Box::pin(async move {
        const OPTIONS: Spec = Spec::new(
            "-r --recursive, -R, -a --archive, -f --force, -p --preserve, -v --verbose, -n --no-clobber, \
             -i --interactive, -d, -u --update, -b --backup, -T --no-target-directory, -s --symbolic-link, \
             -L --dereference, -P --no-dereference, --parents, -t --target-directory VALUE",
        )
        .inert("-x")
        .unsupported("-l, -H, -S VALUE");
        let options = read_options!(process, OPTIONS, 1);
        Transfer { process: &process, options: &options, moves: false }.run().await
    })
}

pub fn mv(process: Process) -> Running {
    Box::pin(async move {
        const OPTIONS: Spec = Spec::new(
            "-f --force, -n --no-clobber, -v --verbose, -i --interactive, -u --update, -b --backup, \
             -T --no-target-directory, -t --target-directory VALUE",
        )
        .unsupported("-S VALUE");
        let options = read_options!(process, OPTIONS, 1);
        Transfer { process: &process, options: &options, moves: true }.run().await
    })
}

struct Transfer<'a> {
    process: &'a Process,
    options: &'a Options,
    moves: bool,
}

impl Transfer<'_> {
    async fn run(&self) -> i32 {
        let name = name(self.process);
        let usage = format!("Try '{name} --help' for more information.\n");
        let operands = self.options.operands.as_slice();
        let (target, sources) = match (self.options.value('t'), operands) {
            (_, []) => {
                self.process.eprint(format!("{name}: missing file operand\n{usage}"));
                return 1;
            }
            (Some(target), sources) => (target, sources),
            (None, [only]) => {
                self.process.eprint(format!("{name}: missing destination file operand after '{only}'\n{usage}"));
                return 1;
            }
            (None, [sources @ .., target]) => (target.as_str(), sources),
        };
        let files = self.process.fs();
        let is_dir = files.is_dir(&self.process.path(target)) && !self.options.has('T');
        if !is_dir && (sources.len() > 1 || self.options.value('t').is_some()) {
            let missing = !files.exists(&self.process.path(target));
            let why = if missing { FsError::NotFound } else { FsError::NotADirectory };
            self.process.eprint(format!("{name}: target '{target}': {why}\n"));
            return 1;
        }
        let mut code = 0;
        for source in sources {
            let last = source.trim_end_matches('/').rsplit('/').next().unwrap_or(source);
            let to = if self.options.has("--parents") {
                path::join(target, source)
            } else if is_dir && last != "." {
                path::join(target, last)
            } else {
                target.to_owned()
            };
            if let Err(message) = self.one(source, &to).await {
                self.process.eprint(format!("{name}: {message}\n"));
                code = 1;
            }
        }
        code
    }

    /// Whether links are copied as links.
    fn keeps_links(&self) -> bool {
        !self.options.has('L') && "rRadP".chars().any(|letter| self.options.has(letter))
    }

    fn metadata(&self, full: &str) -> Result<Metadata, FsError> {
        let files = self.process.fs();
        if self.moves || self.keeps_links() { files.with(|vfs| vfs.link_metadata(full)) } else { files.metadata(full) }
    }

    async fn one(&self, source: &str, to: &str) -> Result<(), String> {
        let (from, full) = (self.process.path(source), self.process.path(to));
        let files = self.process.fs();
        let meta = self.metadata(&from).map_err(|error| format!("cannot stat '{source}': {error}"))?;
        let is_dir = meta.kind == Kind::Dir;
        if is_dir && !self.moves && !"rRa".chars().any(|letter| self.options.has(letter)) {
            return Err(format!("-r not specified; omitting directory '{source}'"));
        }
        if from == full && !(is_dir && !self.moves && source.ends_with('.')) {
            return Err(format!("'{source}' and '{to}' are the same file"));
        }
        if is_dir && full.starts_with(&path::join(&from, "")) {
            let what = if self.moves { "move '" } else { "copy a directory, '" };
            let middle = if self.moves { "' to a subdirectory of itself, '" } else { "', into itself, '" };
            return Err(format!("cannot {what}{source}{middle}{to}'"));
        }
        if !is_dir && to.ends_with('/') {
            let what =
                if self.moves { format!("move '{source}' to '{to}'") } else { format!("create regular file '{to}'") };
            return Err(format!("cannot {what}: {}", FsError::NotADirectory));
        }
        if self.options.has("--parents") {
            let _ = files.mkdir_all(path::parent(&full));
        }
        let old = files.metadata(&full).ok();
        if let Some(old) = old.filter(|old| old.kind != Kind::Dir) {
            let is_newer = old.modified >= meta.modified;
            if self.options.last_of("nfi") == Some('n') || self.options.has('u') && is_newer {
                return Ok(());
            }
            if self.options.last_of("nfi") == Some('i') && !confirmed(self.process, &format!("overwrite '{to}'")).await
            {
                return Ok(());
            }
            if self.options.has('b') {
                let _ = files.rename(&full, &format!("{full}~"));
            }
        }
        if self.moves {
            files.rename(&from, &full).map_err(|error| format!("cannot move '{source}' to '{to}': {error}"))?;
            if self.options.has('v') {
                self.process.print(format!("renamed '{source}' -> '{to}'\n")).await;
            }
            return Ok(());
        }
        let mut copied = String::new();
        let result = self.copy((source, &from), (to, &full), &meta, &mut copied);
        if self.options.has('v') {
            self.process.print(copied).await;
        }
        result
    }

    /// Copies a file, or a directory with everything below it. Each file has the name for messages and its full path.
    fn copy(
        &self,
        (source, from): (&str, &str),
        (to, full): (&str, &str),
        meta: &Metadata,
        copied: &mut String,
    ) -> Result<(), String> {
        let files = self.process.fs();
        let is_new = files.metadata(full).is_err();
        let fail = |error: FsError| {
            format!(
                "cannot create {} '{to}': {error}",
                match meta.kind {
                    Kind::Dir => "directory",
                    Kind::Link => "symbolic link",
                    _ => "regular file",
                }
            )
        };
        copied.push_str(&format!("'{source}' -> '{to}'\n"));
        if meta.kind == Kind::Dir {
            files.mkdir_all(full).map_err(fail)?;
            for (entry, _) in files.list(from).map_err(|error| format!("cannot access '{source}': {error}"))? {
                let (from, full) = (path::join(from, &entry), path::join(full, &entry));
                let inner = self.metadata(&from).map_err(|error| format!("cannot stat '{source}/{entry}': {error}"))?;
                let (source, to) = (path::join(source, &entry), path::join(to, &entry));
                self.copy((&source, &from), (&to, &full), &inner, copied)?;
            }
        } else if meta.kind == Kind::Link || self.options.has('s') {
            let target =
                if self.options.has('s') { Some(source.to_owned()) } else { files.with(|vfs| vfs.read_link(from)) };
            let _ = files.remove_file(full);
            return files.with(|vfs| vfs.symlink(&target.unwrap_or_default(), full)).map_err(fail);
        } else {
            let data = files.read(from).map_err(|error| format!("cannot open '{source}' for reading: {error}"))?;
            files.write(full, data.as_slice()).map_err(fail)?;
            files.unmetered().with(|vfs| vfs.copy_tag(from, full));
        }
        if self.options.has('a') || self.options.has('p') {
            return files.with(|vfs| keep(vfs, full, meta)).map_err(fail);
        }
        let mode = meta.mode & 0o777 & !self.process.user().umask;
        if is_new { files.with(|vfs| vfs.chmod(full, mode)).map_err(fail) } else { Ok(()) }
    }
}

/// Asks a question, and returns whether the answer begins with `y`.
pub async fn confirmed(process: &Process, question: &str) -> bool {
    process.eprint(format!("{}: {question}? ", name(process)));
    let answer = process.stdin.read_line(1_024).await.ok().flatten().unwrap_or_default();
    answer.first().is_some_and(|first| first.eq_ignore_ascii_case(&b'y'))
}

/// Gives a copy the owner, mode and time of the original.
fn keep(vfs: &mut Vfs, to: &str, meta: &Metadata) -> Result<(), FsError> {
    // Without permission to change the owner, the copy belongs to the current user.
    let _ = vfs.chown(to, Some(meta.owner.0), Some(meta.owner.1));
    vfs.chmod(to, meta.mode)?;
    vfs.set_modified(to, meta.modified)
}
