//! Log lines that both a node and the programs in its containers write.

use crate::image::{Command, base_name, find};

/// The release of `httpd:latest`.
pub const HTTPD_RELEASE: &str = "2.4.66";

/// The lines that a container's server logs when it starts, for a server that is not simulated as a process. `host` is
/// the container's host name, `date` the time in RFC 3339.
///
/// The lines in the table of images can contain `{host}`, `{day}` (`2026-01-01`), `{slashed}` (`2026/01/01`), `{time}`,
/// `{klog}` for the start of a line of klog, `{nginx}` and `{httpd}` for releases, and `{port}`. A line with `{port}` is left
/// out if the server has no port.
pub fn first_lines(image: &str, words: &[String], host: &str, date: &str) -> Vec<String> {
    let known = find(image);
    if words.first().is_none_or(|word| base_name(word) != known.server()) {
        return Vec::new();
    }
    let (day, time) = date.trim_end_matches('Z').split_once('T').unwrap_or((date, ""));
    let klog = format!("I{} {time}.000000       1", day.get(5..).unwrap_or_default().replace('-', ""));
    let port = Command { image, command: words, args: &[], env: &[] }.ports().first().map(u16::to_string);
    let values = [
        ("{day}", day),
        ("{slashed}", &day.replace('-', "/")),
        ("{time}", time),
        ("{klog}", &klog),
        ("{nginx}", &crate::nginx::version(image)),
        ("{httpd}", &crate::release(image, HTTPD_RELEASE)),
        ("{host}", host),
        ("{port}", port.as_deref().unwrap_or_default()),
    ];
    let fill = |line: &&str| values.iter().fold((*line).to_owned(), |line, (name, value)| line.replace(name, value));
    known.log.iter().filter(|line| port.is_some() || !line.contains("{port}")).map(fill).collect()
}

/// An error in klog's format. `time` is in RFC 3339 with microseconds, and `place` is the location in the real source.
pub fn error_line(time: &str, place: &str, text: &str) -> String {
    let part = |from: usize, to: usize| time.get(from..to).unwrap_or_default();
    format!("E{}{} {}       1 {place}] {text}", part(5, 7), part(8, 10), part(11, 26))
}

/// The line of an informer that cannot list or watch a kind (client-go: `tools/cache/reflector.go`,
/// `DefaultWatchErrorHandler`).
pub fn watch_failure(time: &str, (api_version, kind): (&str, &str), is_list: bool, why: &str) -> String {
    let go_type = format!("*{}.{kind}", base_name(api_version));
    let why = if is_list { format!("failed to list {go_type}: {why}") } else { why.to_owned() };
    let text = format!("\"Failed to watch\" err={why:?} logger=\"UnhandledError\" type={go_type:?}");
    error_line(time, "reflector.go:205", &text)
}
