//! `strings`: prints the runs of printable characters in files (GNU binutils).

use crate::interp::redirect::open_reader;
use crate::options::Spec;
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::read_options;

const OPTIONS: Spec = Spec::new("-n --bytes N, -f --print-file-name")
    .inert("-a --all")
    .unsupported("-t --radix RADIX, -e --encoding ENCODING, -d --data, -o, -w --include-all-whitespace");
/// The maximum input in bytes.
const INPUT_MAX: usize = 64 << 20;

pub fn run(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let options = read_options!(process, OPTIONS, 1);
        let Some(least) = options.value('n').map_or(Some(4), |text| text.parse().ok()).filter(|least| *least > 0)
        else {
            process.eprint("strings: invalid minimum string length\n");
            return 1;
        };
        let standard = ["-".to_owned()];
        let mut code = 0;
        for name in if options.operands.is_empty() { &standard[..] } else { &options.operands } {
            let reader = if name == "-" { Ok(process.stdin.clone()) } else { open_reader(&process, name) };
            let content = match reader {
                Ok(reader) => reader.read_to_end(INPUT_MAX).await.map_err(|why| why.to_string()),
                Err(why) => Err(why.to_string()),
            };
            let content = content.unwrap_or_else(|why| {
                process.eprint(format!("strings: '{name}': {why}\n"));
                code = 1;
                Vec::new()
            });
            let prefix = if options.has('f') { format!("{name}: ") } else { String::new() };
            let runs = content.split(|byte| !matches!(byte, b' '..=b'~' | b'\t'));
            for run in runs.filter(|run| run.len() >= least) {
                process.print([prefix.as_bytes(), run, b"\n"].concat()).await;
            }
        }
        code
    })
}
