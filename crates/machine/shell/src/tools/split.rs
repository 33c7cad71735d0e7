//! `split`.

use super::head::count;
use super::input::{WHOLE_LIMIT, open};
use crate::options::Spec;
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::read_options;

const OPTIONS: Spec = Spec::new(
    "-d --numeric-suffixes, -l --lines VALUE, -b --bytes VALUE, -n --number VALUE, \
     -a --suffix-length VALUE, --additional-suffix VALUE",
)
.inert("-u");

pub fn run(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let options = read_options!(process, OPTIONS, 1);
        let file = options.operands.first().map_or("-", String::as_str);
        if file != "-" && !process.fs().exists(&process.path(file)) {
            process.eprint(format!("split: cannot open '{file}' for reading: No such file or directory\n"));
            return 1;
        }
        let Some(reader) = open(&process, file) else { return 1 };
        let data = match reader.read_to_end(WHOLE_LIMIT).await {
            Ok(data) => data,
            Err(error) => {
                process.eprint(format!("split: {file}: {error}\n"));
                return 1;
            }
        };
        let kind = options.last_of("lbn").unwrap_or('l');
        let text = options.value(kind).unwrap_or("1000");
        let Some(size) = count(text).map(|(_, size)| size as usize).filter(|size| *size > 0) else {
            let what = match kind {
                'l' => "lines",
                'b' => "bytes",
                _ => "chunks",
            };
            process.eprint(format!("split: invalid number of {what}: '{text}'\n"));
            return 1;
        };
        let pieces: Vec<&[u8]> = match kind {
            'l' => {
                let lines: Vec<&[u8]> = data.split_inclusive(|byte| *byte == b'\n').collect();
                let mut rest = data.as_slice();
                let lengths = lines.chunks(size).map(|chunk| chunk.iter().map(|line| line.len()).sum());
                let mut take = |length: usize| {
                    let (piece, others) = rest.split_at(length);
                    rest = others;
                    piece
                };
                lengths.map(&mut take).collect()
            }
            'b' => data.chunks(size).collect(),
            _ => {
                let size = size.min(10_000);
                let edge = |part: usize| if part == size { data.len() } else { data.len() / size * part };
                (0..size).map(|part| &data[edge(part)..edge(part + 1)]).collect()
            }
        };
        let prefix = options.operands.get(1).map_or("x", String::as_str);
        let width = options.value('a').and_then(|width| width.parse::<u32>().ok()).unwrap_or(2).clamp(1, 9);
        let (base, first) = if options.has('d') { (10usize, b'0') } else { (26, b'a') };
        for (number, piece) in pieces.into_iter().enumerate() {
            if number >= base.saturating_pow(width) {
                process.eprint("split: output file suffixes exhausted\n");
                return 1;
            }
            let digits = (0..width).rev().map(|place| first + (number / base.saturating_pow(place) % base) as u8);
            let suffix: String = digits.map(char::from).collect();
            let name = format!("{prefix}{suffix}{}", options.value("--additional-suffix").unwrap_or_default());
            if let Err(error) = process.fs().write(&process.path(&name), piece) {
                process.eprint(format!("split: {name}: {error}\n"));
                return 1;
            }
        }
        0
    })
}
