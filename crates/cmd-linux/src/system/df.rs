//! `df`: the space on the machine's disk. On a node, it shows what the kubelet compares with its thresholds.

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
    let (size, used) = process.fs().with(|files| files.disk());
    let percent = format!("{}%", (used * 100).div_ceil(size.max(1)));
    // The name, the heading, the value, and the least width. Text is on the left.
    let columns = [
        ("source", "Filesystem", "/dev/vda1".to_owned(), 14),
        ("fstype", "Type", "ext4".to_owned(), 4),
        ("size", blocks.as_str(), amount(size), 5),
        ("used", "Used", amount(used), 5),
        (
            "avail",
            if is_human || given.is_some() { "Avail" } else { "Available" },
            amount(size.saturating_sub(used)),
            5,
        ),
        ("pcent", if is_portable && !is_human { "Capacity" } else { "Use%" }, percent, 4),
        ("target", "Mounted on", "/".to_owned(), 0),
    ];
    let usual = if options.has('T') {
        "source,fstype,size,used,avail,pcent,target"
    } else {
        "source,size,used,avail,pcent,target"
    };
    let mut lines = [String::new(), String::new()];
    for field in given.unwrap_or(usual).split(',') {
        let Some((_, heading, value, least)) = columns.iter().find(|(name, ..)| *name == field) else {
            process.eprint(format!("df: option --output: field '{field}' unknown\n"));
            return 1;
        };
        let width = heading.len().max(value.len()).max(*least);
        for (line, cell) in lines.iter_mut().zip([*heading, value.as_str()]) {
            let is_text = matches!(field, "source" | "fstype" | "target");
            line.push_str(&if is_text { format!("{cell:<width$} ") } else { format!("{cell:>width$} ") });
        }
    }
    let [head, row] = lines.map(|line| format!("{}\n", line.trim_end()));
    process.stdout.put(head + &row.repeat(options.operands.len().max(1)));
    0
}
