//! `mkswap`, `swapon` and `swapoff` (util-linux). The kernel's table is `/proc/swaps`; nothing is ever swapped out.

use shell::options::{Spec, name};
use shell::{Process, read_options};

use super::resources::human;
use super::text;

const MKSWAP: Spec = Spec::new("").inert("-f --force, -c --check").unsupported("-L --label LABEL, -U --uuid UUID");
const SWAPON: Spec = Spec::new("-a --all, -s --summary, --show, --noheadings, --bytes, -e --ifexists")
    .unsupported("-v --verbose, -p --priority N, -d --discard");
const SWAPOFF: Spec = Spec::new("-a --all").unsupported("-v --verbose");

const COLUMNS: [&str; 5] = ["NAME", "TYPE", "SIZE", "USED", "PRIO"];
const TABLE: &str = "/proc/swaps";
const MEMORY: &str = "/proc/meminfo";
/// The first page of a swap area ends with this signature.
const PAGE: usize = 4_096;
const SIGNATURE: &[u8] = b"SWAPSPACE2";

/// The paths of the areas in use, with their sizes in KiB.
fn areas(process: &Process) -> Vec<(String, u64)> {
    let area = |line: &str| {
        let mut words = line.split_whitespace();
        Some((words.next()?.to_owned(), words.nth(1)?.parse().ok()?))
    };
    text(process, TABLE).lines().skip(1).filter_map(area).collect()
}

fn save(process: &Process, areas: &[(String, u64)]) {
    let mut table = "Filename\t\t\t\tType\t\tSize\t\tUsed\t\tPriority\n".to_owned();
    for (priority, (path, size)) in (2..).zip(areas) {
        table.push_str(&format!("{path:<39} file\t\t{size}\t\t0\t\t-{priority}\n"));
    }
    let total: u64 = areas.iter().map(|(_, size)| size).sum();
    let line = |line: &str| match line.split_once(':') {
        Some((field @ ("SwapTotal" | "SwapFree"), _)) => format!("{:<16}{total:>8} kB\n", format!("{field}:")),
        _ => format!("{line}\n"),
    };
    let memory = text(process, MEMORY).lines().map(line).collect();
    let _ =
        process.fs().as_root().with(|files| files.refresh(TABLE, table).and_then(|()| files.refresh(MEMORY, memory)));
}

/// The swap areas in `/etc/fstab`, except for those with the option `noauto`.
fn listed(process: &Process) -> Vec<String> {
    let area = |line: &str| match line.split_whitespace().collect::<Vec<_>>()[..] {
        [path, _, "swap", options, ..] if !path.starts_with('#') && !options.contains("noauto") => {
            Some(path.to_owned())
        }
        _ => None,
    };
    text(process, "/etc/fstab").lines().filter_map(area).collect()
}

/// The size of a file. Warns if other users can read it.
fn size_of(process: &Process, path: &str) -> Result<u64, String> {
    let about = process.fs().metadata(path).map_err(|why| format!("cannot open {path}: {why}"))?;
    if about.mode & 0o077 != 0 {
        process.eprint(format!(
            "{}: {path}: insecure permissions {:04o}, 0600 suggested.\n",
            name(process),
            about.mode
        ));
    }
    Ok(about.size)
}

fn enable(process: &Process, path: &str) -> Result<(), String> {
    let size = size_of(process, path)?;
    let head = process.fs().with(|files| files.head(path)).map_err(|why| format!("cannot open {path}: {why}"))?;
    let mut areas = areas(process);
    if !head.get(..PAGE).is_some_and(|page| page.ends_with(SIGNATURE)) {
        return Err(format!("{path}: read swap header failed"));
    }
    if process.user().uid != 0 {
        return Err(format!("{path}: swapon failed: Operation not permitted"));
    }
    if areas.iter().any(|(known, _)| known == path) {
        return Err(format!("{path}: swapon failed: Device or resource busy"));
    }
    areas.push((path.to_owned(), size / 4_096 * 4 - 4));
    save(process, &areas);
    Ok(())
}

/// Prints the errors, and returns the exit code.
fn conclude(process: &Process, results: impl Iterator<Item = Result<(), String>>, failure: i32) -> i32 {
    let errors: String = results.filter_map(Result::err).map(|why| format!("{}: {why}\n", name(process))).collect();
    process.eprint(&errors);
    if errors.is_empty() { 0 } else { failure }
}

/// After a reboot, exactly the areas in `/etc/fstab` are in use.
pub fn boot(process: &Process) {
    save(process, &[]);
    for path in listed(process) {
        // A missing file does not stop the boot.
        let _ = enable(process, &path);
    }
}

pub fn mkswap(process: &Process) -> i32 {
    let options = read_options!(process, MKSWAP, 1);
    let make = || {
        let path = process.path(options.operands.first().ok_or("error: Nowhere to set up swap on?")?);
        let size = size_of(process, &path)?;
        if size < 40 << 10 {
            return Err("error: swap area needs to be at least 40 KiB".to_owned());
        }
        if areas(process).iter().any(|(known, _)| *known == path) {
            return Err(format!("error: {path} is mounted; will not make swapspace"));
        }
        let page = [&[0; PAGE - SIGNATURE.len()][..], SIGNATURE].concat();
        process
            .fs()
            .with(|files| files.write_head(&path, &page))
            .map_err(|why| format!("cannot open {path}: {why}"))?;
        let (id, usable) =
            (format!("{:016x}{:016x}", process.random(), process.random()), size / 4_096 * 4_096 - 4_096);
        let id = format!("{}-{}-4{}-a{}-{}", &id[..8], &id[8..12], &id[13..16], &id[17..20], &id[20..]);
        let size = size.div_ceil(1 << 20);
        process
            .stdout
            .put(format!("Setting up swapspace version 1, size = {size} MiB ({usable} bytes)\nno label, UUID={id}\n"));
        Ok(())
    };
    conclude(process, std::iter::once(make()), 1)
}

pub fn swapon(process: &Process) -> i32 {
    let options = read_options!(process, SWAPON, 1);
    let in_use = areas(process);
    if options.has("--all") || !options.operands.is_empty() {
        let mut paths = if options.has("--all") { listed(process) } else { Vec::new() };
        paths.retain(|path| !in_use.iter().any(|(known, _)| known == path));
        paths.retain(|path| !options.has("--ifexists") || process.fs().exists(path));
        paths.extend(options.operands.iter().map(|name| process.path(name)));
        return conclude(process, paths.iter().map(|path| enable(process, path)), 255);
    }
    let Some(width) = in_use.iter().map(|(path, _)| path.len()).max() else { return 0 };
    if options.has("--summary") {
        process.stdout.put(text(process, TABLE));
        return 0;
    }
    let named = process.args.iter().find_map(|word| word.strip_prefix("--show=")).unwrap_or("NAME,TYPE,SIZE,USED,PRIO");
    let find = |name| COLUMNS.iter().position(|known| known.eq_ignore_ascii_case(name)).ok_or(name);
    let columns: Vec<usize> = match named.split(',').map(find).collect() {
        Ok(columns) => columns,
        Err(name) => return conclude(process, std::iter::once(Err(format!("unknown column: {name}"))), 1),
    };
    let print = |row: [&str; 5]| {
        let cell = |at: &usize| if *at == 0 { format!("{:<width$}", row[0]) } else { format!("{:>4}", row[*at]) };
        process.stdout.put(format!("{}\n", columns.iter().map(cell).collect::<Vec<_>>().join(" ").trim_end()));
    };
    if !options.has("--noheadings") {
        print(COLUMNS);
    }
    for (priority, (path, size)) in (2..).zip(&in_use) {
        let size =
            if options.has("--bytes") { (size << 10).to_string() } else { human(size << 10, "").replace(".0", "") };
        print([path, "file", &size, "0B", &format!("-{priority}")]);
    }
    0
}

pub fn swapoff(process: &Process) -> i32 {
    let options = read_options!(process, SWAPOFF, 16);
    if process.user().uid != 0 {
        return conclude(process, std::iter::once(Err("Not superuser.".to_owned())), 4);
    }
    if options.operands.is_empty() && !options.has("--all") {
        return conclude(process, std::iter::once(Err("bad usage".to_owned())), 16);
    }
    let mut in_use = if options.has("--all") { Vec::new() } else { areas(process) };
    let disable = |name: &String| {
        let at = in_use.iter().position(|(known, _)| *known == process.path(name));
        at.map(|at| drop(in_use.remove(at))).ok_or_else(|| format!("{name}: swapoff failed: Invalid argument"))
    };
    let code = conclude(process, options.operands.iter().map(disable), 4);
    save(process, &in_use);
    code
}
