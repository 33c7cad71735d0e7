//! `envsubst`: replaces `$NAME` and `${NAME}` with the values of variables (GNU gettext).

use shell::options::Spec;
use shell::{Process, read_options};

/// The maximum input in bytes.
const INPUT_MAX: usize = 16 << 20;

/// Replaces each reference in a text for which `value` returns something.
fn replaced(text: &str, mut value: impl FnMut(&str) -> Option<String>) -> String {
    let mut parts = text.split('$');
    let mut out = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let inner = part.strip_prefix('{');
        let text = inner.unwrap_or(part);
        let (name, rest) =
            text.split_at(text.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(text.len()));
        let rest = if inner.is_some() { rest.strip_prefix('}') } else { Some(rest) };
        let rest = rest.filter(|_| name.starts_with(|c: char| !c.is_ascii_digit()));
        out.push_str(&rest.and_then(|rest| Some(value(name)? + rest)).unwrap_or_else(|| format!("${part}")));
    }
    out
}

pub async fn run(process: Process) -> i32 {
    let options = read_options!(process, Spec::new("-v --variables"), 1);
    // An operand limits the replacement to the variables in it.
    let mut names = Vec::new();
    replaced(options.operands.first().map_or("", String::as_str), |name| {
        names.push(name.to_owned());
        None
    });
    if options.has('v') {
        process.print(names.iter().map(|name| format!("{name}\n")).collect::<String>()).await;
        return 0;
    }
    let input = process.stdin.read_to_end(INPUT_MAX).await.unwrap_or_default();
    let is_wanted = |name: &str| options.operands.is_empty() || names.iter().any(|known| known == name);
    let value = |name: &str| is_wanted(name).then(|| process.var(name).unwrap_or_default().to_owned());
    process.print(replaced(&String::from_utf8_lossy(&input), value)).await;
    0
}
