//! Tools that change the file tree: `mkdir`, `rmdir`, `rm`, `ln`, `touch`, `truncate`.

use super::copy::confirmed;
use crate::options::{Spec, misuse};
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::read_options;
use crate::vfs::{FsError, Kind, Metadata, Vfs, mode, path};

type Running = LocalBoxFuture<'static, i32>;

fn missing(process: &Process) -> i32 {
    misuse(process, "missing operand")
}

pub fn mkdir(process: Process) -> Running {
    Box::pin(async move {
        const OPTIONS: Spec = Spec::new("-p --parents, -v --verbose, -m --mode VALUE");
        let options = read_options!(process, OPTIONS, 1);
        if options.operands.is_empty() {
            return missing(&process);
        }
        let mode = options.value('m').map(|text| (text, mode::parse(text, 0o777, true)));
        if let Some((text, None)) = mode {
            process.eprint(format!("mkdir: invalid mode '{text}'\n"));
            return 1;
        }
        let mut code = 0;
        for operand in &options.operands {
            // With `-p`, each missing directory on the way is created and reported.
            let ends = operand.match_indices('/').map(|(at, _)| at).filter(|at| *at > 0 && options.has('p'));
            let mut places: Vec<&str> = ends.map(|end| &operand[..end]).chain([operand.as_str()]).collect();
            places.dedup_by(|a, b| a.trim_end_matches('/') == b.trim_end_matches('/'));
            for place in places {
                let full = process.path(place);
                if options.has('p') && process.fs().is_dir(&full) {
                    continue;
                }
                let is_last = place.trim_end_matches('/') == operand.trim_end_matches('/');
                let bits = mode.and_then(|(_, bits)| bits).filter(|_| is_last);
                let made = process.fs().with(|vfs| {
                    vfs.mkdir(&full)?;
                    bits.map_or(Ok(()), |bits| vfs.chmod(&full, bits))
                });
                if let Err(error) = made {
                    process.eprint(format!("mkdir: cannot create directory '{place}': {error}\n"));
                    code = 1;
                    break;
                }
                if options.has('v') {
                    process.print(format!("mkdir: created directory '{place}'\n")).await;
                }
            }
        }
        code
    })
}

pub fn rmdir(process: Process) -> Running {
    Box::pin(async move {
        const OPTIONS: Spec = Spec::new("-p --parents, -v");
        let options = read_options!(process, OPTIONS, 1);
        if options.operands.is_empty() {
            return missing(&process);
        }
        let mut code = 0;
        for operand in &options.operands {
            let trimmed = operand.trim_end_matches('/');
            let mut place = if trimmed.is_empty() { operand.as_str() } else { trimmed };
            loop {
                if options.has('v') {
                    process.print(format!("rmdir: removing directory, '{place}'\n")).await;
                }
                // An empty name is no directory, although paths are resolved from the current one.
                let removed = if place.is_empty() {
                    Err(FsError::NotFound)
                } else {
                    process.fs().with(|vfs| vfs.remove_dir(&process.path(place)))
                };
                if let Err(error) = removed {
                    process.eprint(format!("rmdir: failed to remove '{place}': {error}\n"));
                    code = 1;
                    break;
                }
                match place.rsplit_once('/') {
                    Some((parent, _)) if options.has('p') && !parent.is_empty() => place = parent,
                    _ => break,
                }
            }
        }
        code
    })
}

pub fn rm(process: Process) -> Running {
    Box::pin(async move {
        const OPTIONS: Spec =
            Spec::new("-r --recursive, -R, -f --force, -v --verbose, -i, -d --dir, --no-preserve-root").inert("-I");
        let options = read_options!(process, OPTIONS, 1);
        let (recursive, force) = (options.has('r') || options.has('R'), options.has('f'));
        if options.operands.is_empty() && !force {
            return missing(&process);
        }
        let mut code = 0;
        for operand in &options.operands {
            let full = process.path(operand);
            let last = operand.trim_end_matches('/').rsplit('/').next().unwrap_or_default();
            let refusal = match last {
                _ if !recursive => None,
                "." | ".." => Some(format!("refusing to remove '.' or '..' directory: skipping '{operand}'")),
                _ if full == "/" && !operand.is_empty() && !options.has('/') => Some(
                    "it is dangerous to operate recursively on '/'\nrm: use --no-preserve-root to override this failsafe"
                        .to_owned(),
                ),
                _ => None,
            };
            if let Some(refusal) = refusal {
                process.eprint(format!("rm: {refusal}\n"));
                code = 1;
                continue;
            }
            // An empty name, such as that of an unset variable, is not the current directory.
            let meta = if operand.is_empty() {
                Err(FsError::NotFound)
            } else {
                process.fs().with(|vfs| vfs.link_metadata(&full))
            };
            let kind = match &meta {
                Ok(Metadata { kind: Kind::Dir, .. }) => "directory",
                Ok(Metadata { kind: Kind::Link, .. }) => "symbolic link",
                Ok(Metadata { size: 0, .. }) => "regular empty file",
                _ => "regular file",
            };
            if options.last_of("fi") == Some('i')
                && meta.is_ok()
                && !confirmed(&process, &format!("remove {kind} '{operand}'")).await
            {
                continue;
            }
            let result = process.fs().with(|vfs| match meta {
                Ok(meta) if meta.kind == Kind::Dir && !recursive && options.has('d') => {
                    vfs.remove_dir(&full).map(|()| String::new())
                }
                Ok(meta) if meta.kind == Kind::Dir && !recursive => Err(FsError::IsADirectory),
                Ok(_) => {
                    let mut removed = String::new();
                    if options.has('v') {
                        listed(vfs, &full, operand, &mut removed);
                    }
                    vfs.remove_all(&full).map(|()| removed)
                }
                Err(FsError::NotFound | FsError::NotADirectory) if force => Ok(String::new()),
                Err(error) => Err(error),
            });
            match result {
                Ok(removed) => process.print(removed).await,
                Err(error) => {
                    process.eprint(format!("rm: cannot remove '{operand}': {error}\n"));
                    code = 1;
                }
            }
        }
        code
    })
}

/// What `rm -v` says about a file and everything below it.
fn listed(vfs: &mut Vfs, full: &str, name: &str, out: &mut String) {
    let is_dir = vfs.link_metadata(full).is_ok_and(|meta| meta.kind == Kind::Dir);
    for (entry, _) in vfs.list(full).unwrap_or_default().into_iter().filter(|_| is_dir) {
        listed(vfs, &path::join(full, &entry), &path::join(name, &entry), out);
    }
    out.push_str(&format!("removed {}'{name}'\n", if is_dir { "directory " } else { "" }));
}

/// The path of a link in `target`, which can be a directory, or with `follows` a link to one.
fn inside(process: &Process, source: &str, target: &str, follows: bool) -> String {
    let full = process.path(target);
    let follows = follows || target.ends_with(['/', '.']) || process.fs().with(|vfs| vfs.read_link(&full)).is_none();
    if follows && process.fs().is_dir(&full) { path::join(&full, path::file_name(&process.path(source))) } else { full }
}

pub fn ln(process: Process) -> Running {
    Box::pin(async move {
        const OPTIONS: Spec = Spec::new("-s --symbolic, -f --force, -n --no-dereference").unsupported("-v");
        let options = read_options!(process, OPTIONS, 1);
        let [target, rest @ ..] = options.operands.as_slice() else {
            process.eprint("ln: missing file operand\nTry 'ln --help' for more information.\n");
            return 1;
        };
        let operand = rest.first().map_or(".", String::as_str);
        let link = inside(&process, target, operand, !options.has('n'));
        // Hard links are copies here, because a file has only one name in this file system.
        let content = match options.has('s') {
            true => None,
            false => match process.fs().with(|vfs| vfs.read(&process.path(target))) {
                Ok(content) => Some(content),
                Err(FsError::IsADirectory) => {
                    process.eprint(format!("ln: {target}: hard link not allowed for directory\n"));
                    return 1;
                }
                Err(error) => {
                    process.eprint(format!("ln: failed to access '{target}': {error}\n"));
                    return 1;
                }
            },
        };
        let result = process.fs().with(|vfs| {
            if options.has('f') {
                let _ = vfs.remove_file(&link);
            }
            match &content {
                None => vfs.symlink(target, &link),
                Some(_) if vfs.link_metadata(&link).is_ok() => Err(FsError::Exists),
                Some(content) => vfs.write(&link, content.as_slice()),
            }
        });
        if let Err(error) = result {
            let kind = if options.has('s') { "symbolic" } else { "hard" };
            let is_inside = link != process.path(operand);
            let shown = if is_inside { path::join(operand, path::file_name(&link)) } else { operand.to_owned() };
            process.eprint(format!("ln: failed to create {kind} link '{shown}': {error}\n"));
        }
        i32::from(result.is_err())
    })
}

pub fn touch(process: Process) -> Running {
    Box::pin(async move {
        const OPTIONS: Spec = Spec::new("-c --no-create")
            .inert("-m")
            .unsupported("-a, -h, -d --date VALUE, -t VALUE, -r --reference VALUE");
        let options = read_options!(process, OPTIONS, 1);
        if options.operands.is_empty() {
            process.eprint("touch: missing file operand\nTry 'touch --help' for more information.\n");
            return 1;
        }
        let given = match super::date::of_touch(&process, &options) {
            Ok(given) => given,
            Err(message) => {
                process.eprint(format!("touch: {message}\n"));
                return 1;
            }
        };
        let mut code = 0;
        for operand in &options.operands {
            let full = process.path(operand);
            let now = given.unwrap_or_else(|| process.now() as i64);
            let result = process.fs().with(|vfs| match vfs.metadata(&full) {
                Ok(_) => vfs.set_modified(&full, now),
                Err(FsError::NotFound) if options.has('c') => Ok(()),
                Err(_) => vfs.append(&full, b"").and_then(|()| vfs.set_modified(&full, now)),
            });
            if let Err(error) = result {
                process.eprint(format!("touch: cannot touch '{operand}': {error}\n"));
                code = 1;
            }
        }
        code
    })
}

/// `truncate -s SIZE FILE...`; a size after `+` or `-` is relative.
pub fn truncate(process: Process) -> Running {
    Box::pin(async move {
        const OPTIONS: Spec = Spec::new("-c --no-create, -s --size VALUE");
        let options = read_options!(process, OPTIONS, 1);
        let Some(text) = options.value('s').filter(|_| !options.operands.is_empty()) else { return missing(&process) };
        let digits = text.trim_start_matches(['+', '-']).trim_end_matches(['K', 'M', 'G']);
        let unit = 1usize << (10 * text.chars().last().and_then(|unit| "KMG".find(unit)).map_or(0, |at| at + 1));
        let Ok(size) = digits.parse::<usize>() else {
            process.eprint(format!("truncate: Invalid number: '{text}'\n"));
            return 1;
        };
        let size = size.saturating_mul(unit);
        let mut code = 0;
        for operand in &options.operands {
            let full = process.path(operand);
            let result = process.fs().with(|vfs| {
                let mut content = match vfs.read(&full) {
                    Err(FsError::NotFound) if options.has('c') => return Ok(()),
                    Err(FsError::NotFound) => Vec::new(),
                    // A large file of zeros cannot be read.
                    Err(_) if text == "0" => Vec::new(),
                    read => read?.to_vec(),
                };
                let size = match text.as_bytes().first() {
                    Some(b'+') => content.len().saturating_add(size),
                    Some(b'-') => content.len().saturating_sub(size),
                    _ => size,
                };
                if size as u64 > vfs.limit() {
                    return Err(FsError::NoSpace);
                }
                content.resize(size, 0);
                vfs.write(&full, content)
            });
            if let Err(error) = result {
                process.eprint(format!("truncate: cannot open '{operand}' for writing: {error}\n"));
                code = 1;
            }
        }
        code
    })
}
