//! `watch`: runs a command repeatedly on a cleared screen.

use super::editors::Canvas;
use super::small::duration;
use crate::io::{Capture, Reader};
use crate::options::Spec;
use crate::os::future::{Either, LocalBoxFuture, race};
use crate::os::process::{Process, Signal};
use crate::read_options;
use editor::{Look, Picture, Row};

const OPTIONS: Spec = Spec::new("-t --no-title, -e --errexit, -g --chgexit, -x --exec, -n --interval VALUE")
    .inert("-b, -c")
    .unsupported("-d --differences")
    .until_operand();

/// The maximum output of the command in bytes.
const SCREEN: usize = 64 << 10;

pub fn run(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let options = read_options!(process, OPTIONS, 1);
        if options.operands.is_empty() {
            process.eprint("Usage:\n watch [options] command\n");
            return 1;
        }
        let interval = match options.value('n').map(|n| duration(n).ok_or(n)) {
            None => 2_000_000,
            Some(Ok(interval)) => interval.max(100_000),
            Some(Err(text)) => {
                process.eprint(format!("watch: failed to parse argument: '{text}'\n"));
                return 1;
            }
        };
        let command = options.operands.join(" ");
        let argv = if options.has('x') {
            options.operands.clone()
        } else {
            vec!["bash".to_owned(), "-c".to_owned(), command.clone()]
        };
        let mut last: Option<Vec<u8>> = None;
        let mut canvas = Canvas::of(&process);
        loop {
            let (writer, capture) = Capture::new(SCREEN);
            let code = match process.spawn(argv.clone(), process.env.clone(), Reader::null(), writer.clone(), writer) {
                Ok(child) => child.wait().await.code,
                Err(error) => {
                    drop(canvas);
                    process.eprint(format!("watch: {error}\n"));
                    return error.code();
                }
            };
            let output = capture.take();
            let mut screen = b"\x1b[H\x1b[2J".to_vec();
            let mut head = String::new();
            if !options.has('t') {
                let now = super::date::format(process.unix_time(), 0, "%a %b %e %H:%M:%S %Y");
                let host = process.fs().read("/etc/hostname").unwrap_or_default();
                let host = String::from_utf8_lossy(&host).trim().to_owned();
                head = format!("Every {:.1}s: {command}    {host}: {now}\n\n", interval as f64 / 1e6);
                screen.extend(head.bytes());
            }
            screen.extend_from_slice(&output);
            match &mut canvas {
                None => process.print(screen).await,
                Some(canvas) => {
                    canvas.screen.count(&screen);
                    let text = head + &String::from_utf8_lossy(&output);
                    canvas.show(|rows, columns| picture(&text, rows, columns));
                }
            }
            if code != 0 && options.has('e') {
                return code;
            }
            if options.has('g') && last.as_ref().is_some_and(|last| *last != output) {
                return 0;
            }
            last = Some(output);
            let Some(here) = &canvas else {
                process.sleep(interval).await;
                continue;
            };
            match race(here.screen.keys(), process.sleep(interval)).await {
                Either::First(keys) if keys.contains('\x03') => {
                    drop(canvas.take());
                    process.die_of(Signal::Int).await;
                }
                Either::First(keys) if keys.contains('q') => return 0,
                _ => {}
            }
        }
    })
}

/// The part of a text that fits on the screen.
fn picture(text: &str, rows: usize, columns: usize) -> Picture {
    let row = |line: &str| Row::of(&line.replace('\t', "        "), Look::Plain, columns);
    let mut shown: Vec<Row> = text.lines().take(rows).map(row).collect();
    shown.resize(rows, Row::default());
    Picture { rows: shown, cursor: (rows - 1, 0) }
}
