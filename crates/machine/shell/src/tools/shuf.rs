//! `shuf`.

use super::input::{lines, whole};
use super::lossless;
use crate::options::Spec;
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::read_options;

const OPTIONS: Spec = Spec::new("-e --echo, -r --repeat, -n --head-count VALUE, -i --input-range VALUE, -o VALUE");
/// The maximum length of a range.
const MOST: u64 = 1_000_000;

pub fn run(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let options = read_options!(process, OPTIONS, 1);
        let mut rows: Vec<String> = if let Some(text) = options.value('i') {
            let ends = text.split_once('-').and_then(|(low, high)| Some((low.parse().ok()?, high.parse().ok()?)));
            let Some((low, high)) = ends.filter(|(low, high)| low <= high && high - low < MOST) else {
                process.eprint(format!("shuf: invalid input range: '{text}'\n"));
                return 1;
            };
            (low..=high).map(|number: u64| number.to_string()).collect()
        } else if options.has('e') {
            options.operands.clone()
        } else {
            let (data, fine) = whole(&process, &options.operands).await;
            if !fine {
                return 1;
            }
            lines(&data).into_iter().map(lossless::decode).collect()
        };
        let text = options.value('n').unwrap_or("1000000");
        let Ok(most) = text.parse::<usize>() else {
            process.eprint(format!("shuf: invalid line count: '{text}'\n"));
            return 1;
        };
        // The same on machines with 32 and with 64 bits.
        let random = |below: usize| ((process.random() >> 16) % below.max(1) as u64) as usize;
        if options.has('r') && !rows.is_empty() {
            for _ in 0..most {
                process.print(lossless::encode(format!("{}\n", rows[random(rows.len())]))).await;
            }
            return 0;
        }
        for at in (1..rows.len()).rev() {
            rows.swap(at, random(at + 1));
        }
        let out: String = rows.iter().take(most).map(|row| format!("{row}\n")).collect();
        let out = lossless::encode(out);
        let Some(file) = options.value('o') else {
            process.print(out).await;
            return 0;
        };
        if let Err(error) = process.fs().write(&process.path(file), out) {
            process.eprint(format!("shuf: {file}: {error}\n"));
            return 1;
        }
        0
    })
}
