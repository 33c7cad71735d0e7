//! `df`: the space on the machine's disk and its volumes. On a node, it shows what the kubelet compares with its thresholds.

use shell::options::Spec;
use shell::{Process, read_options};

use super::resources::human;

const OPTIONS: Spec =
    Spec::new("-h -H --human-readable, -m, -B --block-size SIZE, -T --print-type, -P --portability, --output [FIELDS]")
        .inert("-k, -l --local")
        .unsupported("-t --type TYPE, -x --exclude-type TYPE, -i --inodes, -a --all, --total");

pub fn run(process: &Process) -> i32 {
    let options = read_options!(process, OPTIONS, 1);
    let unit = options.value("--block-size").unwrap_or(if options.has('m') { "1M" } else { "1K" });
    // A unit without a number also follows each value.
    let letter = unit.strip_prefix('1').unwrap_or(unit);
    let Some(power) = ["", "K", "M", "G", "T"].iter().position(|known| known.eq_ignore_ascii_case(letter)) else {
        process.eprint(format!("df: invalid -B argument '{unit}'\n"));
        return 1;
    };
    if let Some(name) = options.operands.iter().find(|name| !process.fs().exists(&process.path(name))) {
        process.eprint(format!("df: {name}: No such file or directory\n"));
        return 1;
    }
    let (is_human, is_portable) = (options.has('h'), options.has('P'));
    let amount = |bytes: u64| match is_human {
        true => human(bytes, ""),
        false => format!("{}{}", bytes.div_ceil(1 << (10 * power)), if letter == unit { letter } else { "" }),
    };
    let blocks = match (is_human, power) {
        (true, _) => "Size".to_owned(),
        (_, 0) => "1B-blocks".to_owned(),
        (_, 1) if is_portable => "1024-blocks".to_owned(),
        _ => format!("1{}-blocks", letter.to_uppercase()),
    };
    let given = options.value("--output").filter(|fields| !fields.is_empty() && !fields.starts_with('/'));
    // The name, the heading and the least width of each column.
    let columns = [
        ("source", "Filesystem", 14),
        ("fstype", "Type", 4),
        ("size", blocks.as_str(), 5),
        ("used", "Used", 5),
        ("avail", if is_human || given.is_some() { "Avail" } else { "Available" }, 5),
        ("pcent", if is_portable && !is_human { "Capacity" } else { "Use%" }, 4),
        ("target", "Mounted on", 0),
    ];
    let row = |[source, kind, target]: [String; 3]| {
        let (size, used) = process.fs().with(|files| files.disk_of(&target));
        let percent = format!("{}%", (u128::from(used) * 100).div_ceil(size.max(1).into()));
        [source, kind, amount(size), amount(used), amount(size.saturating_sub(used)), percent, target]
    };
    let rows: Vec<[String; 7]> = mounts(process, &options.operands).into_iter().map(row).collect();
    let usual = if options.has('T') {
        "source,fstype,size,used,avail,pcent,target"
    } else {
        "source,size,used,avail,pcent,target"
    };
    let mut lines = vec![String::new(); rows.len() + 1];
    for field in given.unwrap_or(usual).split(',') {
        let Some((at, (_, heading, least))) = columns.iter().enumerate().find(|(_, (name, ..))| *name == field) else {
            process.eprint(format!("df: option --output: field '{field}' unknown\n"));
            return 1;
        };
        let cells = || std::iter::once(*heading).chain(rows.iter().map(|row| row[at].as_str()));
        let width = cells().map(str::len).fold(*least, usize::max);
        for (line, cell) in lines.iter_mut().zip(cells()) {
            let is_text = matches!(field, "source" | "fstype" | "target");
            line.push_str(&if is_text { format!("{cell:<width$} ") } else { format!("{cell:>width$} ") });
        }
    }
    process.stdout.put(lines.iter().map(|line| format!("{}\n", line.trim_end())).collect::<String>());
    0
}

/// The device, the type and the mount point for each path; without paths, for all file systems.
fn mounts(process: &Process, paths: &[String]) -> Vec<[String; 3]> {
    let sized = super::mounts::all(process).into_iter().filter(|mount| mount.has_size);
    let all: Vec<[String; 3]> = sized.map(|mount| [mount.source, mount.kind, mount.target]).collect();
    let containing = |path: &String| {
        let path = shell::path::join(&process.path(path), "");
        let above = all.iter().filter(|[.., target]| path.starts_with(&shell::path::join(target, "")));
        above.max_by_key(|[.., target]| target.len()).cloned()
    };
    if paths.is_empty() { all } else { paths.iter().filter_map(containing).collect() }
}
