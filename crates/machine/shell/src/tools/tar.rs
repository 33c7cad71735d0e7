//! `tar`: archives in the ustar format, plain or compressed with gzip.

use super::Body;
use crate::interp::pattern::Pattern;
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::vfs::{FsError, Kind, mode, path};
use gzip::{MAGIC, decompress, gzip};

use tar::{Entry, pack, unpack};

pub const RUN: Body = run;

/// The time to process a megabyte, in microseconds.
const MEGABYTE: u64 = 10_000;

/// Creates an archive in a gzip file.
pub fn archive(entries: &[Entry]) -> Vec<u8> {
    gzip(&pack(entries))
}

fn run(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let request = match Request::parse(&process) {
            Ok(request) => request,
            Err(words) => return fail(&process, &words, true).await,
        };
        if let Some(directory) = &request.directory
            && !process.fs().is_dir(&process.path(directory))
        {
            return fail(&process, &format!("{directory}: Cannot open: No such file or directory"), false).await;
        }
        match request.mode {
            'c' | 'r' => create(&process, &request).await,
            _ => read(&process, &request).await,
        }
    })
}

async fn fail(process: &Process, words: &str, hint: bool) -> i32 {
    let end = if hint {
        "Try 'tar --help' or 'tar --usage' for more information."
    } else {
        "Error is not recoverable: exiting now"
    };
    let prefix = if hint { "" } else { "tar: " };
    process.eprint(format!("tar: {words}\n{prefix}{end}\n"));
    2
}

#[derive(Default)]
struct Request {
    mode: char,
    gzip: bool,
    verbose: bool,
    strip: usize,
    file: Option<String>,
    directory: Option<String>,
    names: Vec<String>,
    /// Writes the content of files to standard output instead of extracting them.
    prints: bool,
    /// Stores the targets of symbolic links instead of the links.
    dereferences: bool,
    excluded: Vec<String>,
}

impl Request {
    fn parse(process: &Process) -> Result<Request, String> {
        let mut request = Request { mode: ' ', ..Request::default() };
        let mut words = process.args[1..].iter();
        let mut first = true;
        while let Some(word) = words.next() {
            let bundled = std::mem::take(&mut first) && !word.starts_with('-');
            if let Some(long) = word.strip_prefix("--") {
                let (name, value) = long.split_once('=').map_or((long, None), |(name, value)| (name, Some(value)));
                let letter = match name {
                    "create" => 'c',
                    "extract" | "get" => 'x',
                    "list" => 't',
                    "gzip" | "gunzip" => 'z',
                    "verbose" => 'v',
                    "file" => 'f',
                    "directory" => 'C',
                    "strip-components" => 's',
                    "exclude" => 'X',
                    "to-stdout" => 'O',
                    "append" => 'r',
                    "dereference" => 'h',
                    "touch" => 'm',
                    "no-same-owner" | "no-same-permissions" => 'o',
                    "preserve-permissions" | "same-permissions" => 'p',
                    _ => {
                        crate::options::unknown(process, word);
                        return Err(format!("unrecognized option '{word}'"));
                    }
                };
                let value = value.map(str::to_owned);
                let needs = matches!(letter, 'f' | 'C' | 's' | 'X');
                let value = if needs && value.is_none() { words.next().cloned() } else { value };
                request.set(letter, value)?;
            } else if bundled || word.len() > 1 && word.starts_with('-') {
                let letters: Vec<char> = word.trim_start_matches('-').chars().collect();
                for (at, letter) in letters.iter().enumerate() {
                    if !matches!(letter, 'f' | 'C') {
                        request
                            .set(*letter, None)
                            .inspect_err(|_| crate::options::unknown(process, &format!("-{letter}")))?;
                        continue;
                    }
                    let rest: String = letters[at + 1..].iter().collect();
                    let value = if rest.is_empty() || bundled { words.next().cloned() } else { Some(rest.clone()) };
                    if bundled && value.is_none() {
                        return Err(format!("Old option '{letter}' requires an argument."));
                    }
                    request.set(*letter, value)?;
                    if !rest.is_empty() && !bundled {
                        break;
                    }
                }
            } else {
                request.names.push(word.clone());
            }
        }
        match request.mode {
            ' ' => Err("You must specify one of the '-Acdtrux', '--delete' or '--test-label' options".into()),
            _ => Ok(request),
        }
    }

    fn set(&mut self, letter: char, value: Option<String>) -> Result<(), String> {
        let required = || format!("option requires an argument -- '{letter}'");
        match letter {
            'c' | 'x' | 't' | 'r' => self.mode = letter,
            'O' => self.prints = true,
            'X' => self.excluded.push(value.ok_or_else(required)?),
            'h' => self.dereferences = true,
            'z' => self.gzip = true,
            'v' => self.verbose = true,
            // Modes are always restored, times and owners never.
            'm' | 'o' | 'p' => {}
            'f' => self.file = Some(value.ok_or_else(required)?),
            'C' => self.directory = Some(value.ok_or_else(required)?),
            's' => self.strip = value.and_then(|value| value.parse().ok()).ok_or_else(required)?,
            _ => return Err(format!("invalid option -- '{letter}'")),
        }
        Ok(())
    }

    fn base(&self, process: &Process) -> String {
        self.directory.as_ref().map_or(process.cwd.clone(), |directory| process.path(directory))
    }
}

async fn create(process: &Process, request: &Request) -> i32 {
    if request.names.is_empty() {
        return fail(process, "Cowardly refusing to create an empty archive", true).await;
    }
    let base = request.base(process);
    let mut entries = Vec::new();
    let mut missing = false;
    if request.names.iter().any(|name| name.starts_with('/')) {
        process.eprint("tar: Removing leading `/' from member names\n");
    }
    for name in &request.names {
        if !collect(process, request, &path::resolve(&base, name), name.trim_start_matches('/'), &mut entries) {
            missing = true;
            process.eprint(format!("tar: {name}: Cannot stat: No such file or directory\n"));
        }
    }
    let excluded: Vec<Pattern> =
        request.excluded.iter().map(|pattern| Pattern::new(pattern.trim_end_matches('/'))).collect();
    entries.retain(|entry| !is_excluded(&entry.name, &excluded));
    if request.verbose {
        let names: String = entries.iter().map(|entry| format!("{}\n", entry.name)).collect();
        process.print(names).await;
    }
    if request.mode == 'r'
        && let Some(old) = request.file.as_ref().and_then(|file| process.fs().read(&process.path(file)).ok())
        && let Some(old) = unpack(&old)
    {
        entries.splice(0..0, old);
    }
    let bytes = pack(&entries);
    process.sleep(bytes.len() as u64 * MEGABYTE / 1_000_000).await;
    let bytes = if request.gzip { gzip(&bytes) } else { bytes };
    match &request.file {
        Some(file) if file != "-" => {
            if let Err(error) = process.fs().write(&process.path(file), bytes) {
                let action = if matches!(error, FsError::NoSpace | FsError::TooLarge) { "write" } else { "open" };
                return fail(process, &format!("{file}: Cannot {action}: {error}"), false).await;
            }
        }
        _ => process.print(bytes).await,
    }
    if missing {
        process.eprint("tar: Exiting with failure status due to previous errors\n");
        return 2;
    }
    0
}

/// Whether a pattern matches a file, or a directory that contains it: by the whole name or its last parts.
fn is_excluded(name: &str, patterns: &[Pattern]) -> bool {
    let name = name.trim_end_matches('/');
    let ends = name.match_indices('/').map(|(at, _)| at).chain([name.len()]);
    let starts = || name.match_indices('/').map(|(at, _)| at + 1).chain([0]);
    ends.into_iter().any(|end| {
        starts().filter(|start| *start < end).any(|start| patterns.iter().any(|one| one.matches(&name[start..end])))
    })
}

/// Adds a file, or a directory with everything below it. Returns false if there is no such file.
fn collect(process: &Process, request: &Request, full: &str, stored: &str, entries: &mut Vec<Entry>) -> bool {
    let files = process.fs();
    if let Some(target) =
        files.with(|vfs| vfs.read_link(full)).filter(|_| !request.dereferences && !stored.ends_with('/'))
    {
        entries.push(Entry { link: Some(target), ..Entry::new(stored, 0o777, Vec::new()) });
        return true;
    }
    let Ok(meta) = files.metadata(full) else { return false };
    if meta.kind != Kind::Dir {
        let content = files.read(full).map(|content| content.to_vec()).unwrap_or_default();
        entries.push(Entry::new(stored, meta.mode, content));
        return true;
    }
    let stored = stored.trim_end_matches('/');
    entries.push(Entry::new(format!("{stored}/"), meta.mode, Vec::new()));
    // A link can lead back to a directory that contains it.
    if request.dereferences && full != "/" && files.loop_start("/", full, usize::MAX).is_some() {
        return true;
    }
    for (child, _) in files.list(full).unwrap_or_default() {
        collect(process, request, &format!("{full}/{child}"), &format!("{stored}/{child}"), entries);
    }
    true
}

async fn read(process: &Process, request: &Request) -> i32 {
    let bytes = match &request.file {
        Some(file) if file != "-" => match process.fs().read(&process.path(file)) {
            Ok(bytes) => bytes.to_vec(),
            Err(error) => return fail(process, &format!("{file}: Cannot open: {error}"), false).await,
        },
        _ => process.stdin.read_to_end(64 << 20).await.unwrap_or_default(),
    };
    let plain = if request.gzip || bytes.starts_with(&MAGIC) {
        match decompress(&bytes) {
            Ok(content) => content.data,
            Err(why) => {
                process.eprint(why.report("stdin"));
                return fail(process, "Child returned status 1", false).await;
            }
        }
    } else {
        bytes
    };
    process.sleep(plain.len() as u64 * MEGABYTE / 1_000_000).await;
    let Some(entries) = unpack(&plain) else {
        process.eprint("tar: This does not look like a tar archive\n");
        process.eprint("tar: Exiting with failure status due to previous errors\n");
        return 2;
    };
    let mut code = 0;
    // Archives do not contain times, so the list shows that of the archive.
    let written = request.file.as_ref().and_then(|file| process.fs().metadata(&process.path(file)).ok());
    let written = written.map_or(process.now() as i64, |meta| meta.modified).div_euclid(1_000_000);
    let stamp = super::date::format(process.kernel.epoch.get() + written, 0, "%Y-%m-%d %H:%M");
    let base = request.base(process);
    let wanted = |name: &str| {
        let below = |want: &String| {
            let want = want.trim_end_matches('/');
            name.trim_end_matches('/') == want || name.starts_with(&format!("{want}/"))
        };
        request.names.is_empty() || request.names.iter().any(below)
    };
    for entry in entries.iter().filter(|entry| wanted(&entry.name)) {
        if request.mode == 't' && request.verbose {
            let kind = match &entry.link {
                Some(_) => 'l',
                None if entry.name.ends_with('/') => 'd',
                None => '-',
            };
            let target = entry.link.as_ref().map_or(String::new(), |target| format!(" -> {target}"));
            let (mode, size) = (mode::letters(entry.mode), entry.content.len());
            let line = format!("{kind}{mode} root/root {size:>9} {stamp} {}{target}\n", entry.name);
            process.print(line).await;
        } else if request.mode == 't' || request.verbose {
            process.print(format!("{}\n", entry.name)).await;
        }
        if request.prints {
            process.print(&entry.content).await;
            continue;
        }
        if request.mode == 'x' && !extract(process, &base, request.strip, entry) {
            process.eprint(format!("tar: {}: Cannot open: No space left on device\n", entry.name));
            code = 2;
        }
    }
    for want in request.names.iter().filter(|want| !entries.iter().any(|e| e.name.starts_with(want.as_str()))) {
        process.eprint(format!("tar: {want}: Not found in archive\n"));
        code = 2;
    }
    if code != 0 {
        process.eprint("tar: Exiting with failure status due to previous errors\n");
    }
    code
}

fn extract(process: &Process, base: &str, strip: usize, entry: &Entry) -> bool {
    // Like the real `tar`, never extracts files outside of the target directory.
    let parts = entry.name.split('/').filter(|part| !part.is_empty() && *part != "..");
    let relative = parts.skip(strip).filter(|part| *part != ".").collect::<Vec<_>>().join("/");
    if relative.is_empty() {
        return true;
    }
    let (files, full) = (process.fs(), path::resolve(base, &relative));
    if entry.name.ends_with('/') {
        // Its owner must be able to extract the files in it. An existing directory of another user keeps its mode.
        let made = files.mkdir_all(&full);
        let _ = files.with(|vfs| vfs.chmod(&full, entry.mode | 0o700));
        return made.is_ok();
    }
    let extracted = files.mkdir_all(path::parent(&full)).and_then(|()| {
        if entry.link.is_some() || files.with(|vfs| vfs.read_link(&full)).is_some() {
            // If the old file cannot be removed, the next step fails.
            let _ = files.remove_file(&full);
        }
        match &entry.link {
            Some(target) => files.with(|vfs| vfs.symlink(target, &full)),
            None => {
                files.write(&full, entry.content.clone()).and_then(|()| files.with(|vfs| vfs.chmod(&full, entry.mode)))
            }
        }
    });
    extracted.is_ok()
}
