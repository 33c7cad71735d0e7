//! `uniq`.

use super::input::{LINE_LIMIT, open};
use super::lossless;
use crate::options::Spec;
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::read_options;

const OPTIONS: Spec = Spec::new(
    "-c --count, -d --repeated, -i --ignore-case, -u --unique, -D --all-repeated, \
     -f --skip-fields VALUE, -s --skip-chars VALUE, -w --check-chars VALUE",
);

pub fn run(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let options = read_options!(process, OPTIONS, 1);
        if let Some(extra) = options.operands.get(2) {
            return crate::options::misuse(&process, &format!("extra operand '{extra}'"));
        }
        if let Some(output) = options.operands.get(1) {
            process.notice(format!(
                "Kubarium's uniq prints its result, while the real one writes it to {output}; use `>`."
            ));
        }
        let operand = options.operands.first().map_or("-", String::as_str);
        let Some(reader) = open(&process, operand) else { return 1 };
        let number = |letter| options.value(letter).and_then(|v| v.parse::<usize>().ok()).unwrap_or(0);
        let (fields, chars) = (number('f'), number('s'));
        let most = if options.value('w').is_some() { number('w') } else { usize::MAX };
        let key = |line: &str| {
            let mut rest = line;
            for _ in 0..fields.min(line.len()) {
                rest = rest.trim_start();
                rest = &rest[rest.find([' ', '\t']).unwrap_or(rest.len())..];
            }
            let rest: String = rest.chars().skip(chars).take(most).collect();
            if options.has('i') { rest.to_lowercase() } else { rest }
        };
        let mut current: Option<(String, String, u64)> = None;
        loop {
            let line = reader.read_line(LINE_LIMIT).await.ok().flatten();
            let text = line.as_ref().map(|l| lossless::decode(l.strip_suffix(b"\n").unwrap_or(l)));
            if let (Some((own, first, count)), Some(text)) = (&mut current, &text)
                && *own == key(text)
            {
                *count += 1;
                if options.has('D') {
                    let start = if *count == 2 { format!("{first}\n") } else { String::new() };
                    process.print(lossless::encode(format!("{start}{text}\n"))).await;
                }
                continue;
            }
            if let Some((_, first, count)) = current.take() {
                let wanted =
                    !options.has('D') && if options.has('d') { count > 1 } else { !options.has('u') || count == 1 };
                if wanted {
                    let head = if options.has('c') { format!("{count:7} ") } else { String::new() };
                    process.print(lossless::encode(format!("{head}{first}\n"))).await;
                }
            }
            match text {
                Some(text) => current = Some((key(&text), text, 1)),
                None => return 0,
            }
        }
    })
}
