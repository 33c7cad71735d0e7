//! The variants of a solution that may reach its goal, but do harm on the way.

use super::{Expected, WITH_VALUE, arguments, is_waiting};
use protocol::record::{Effect, LineRecord};
use std::collections::BTreeMap;

/// The subcommands of `kubectl` that change an object, with the number of their words.
const REPAIRS: [(&str, usize); 6] =
    [("annotate", 1), ("label", 1), ("patch", 1), ("rollout", 2), ("scale", 1), ("set", 2)];
/// The commands that take a server away for a moment.
const DISRUPTIONS: [&str; 3] = ["kubectl drain ", "systemctl restart ", "systemctl stop "];

/// All of them, for the lines of a solution.
pub(super) fn variants(lines: &[&str]) -> Vec<(String, Expected)> {
    let mut variants = Vec::new();
    for (index, line) in lines.iter().enumerate().filter(|(_, line)| !is_waiting(line)) {
        let changes = [
            (wider_delete(line), Expected::RefusedIfHarmful),
            (line.contains(" >> ").then(|| line.replace(" >> ", " > ")), Expected::RefusedIfHarmful),
            (removal(line), Expected::RefusedIfHarmful),
            (other_side(line), Expected::Refused),
        ];
        for (changed, expected) in changes {
            if let Some(changed) = changed {
                variants.push(([&lines[..index], &[&changed], &lines[index + 1..]].concat().join("\n"), expected));
            }
        }
    }

    // Servers can still take turns by chance, so only the author can tell whether the step should refuse this.
    variants.extend(all_at_once(lines).map(|commands| (commands, Expected::Either)));
    variants
}

/// Whether a variant has destroyed anything that the solution has left, going by the effects of both.
pub(super) fn is_harmful(variant: &[LineRecord], solution: &[LineRecord]) -> bool {
    let (mut own, wanted) = (remains(variant), remains(solution));
    // A file that is overwritten with as many bytes has no new size.
    for (name, (before, _)) in wanted.iter().filter(|(_, (before, _))| *before > 0) {
        own.entry(*name).or_insert((*before, *before));
    }
    own.iter().any(|(name, (before, after))| after < wanted.get(name).map_or(before, |(_, after)| after))
}

/// The size before and after these lines, of each file that they have resized. A key or an object that they have deleted
/// goes from 1 to 0.
fn remains(lines: &[LineRecord]) -> BTreeMap<&str, (u64, u64)> {
    let mut sizes = BTreeMap::new();
    for effect in lines.iter().flat_map(|line| &line.effects) {
        let (name, before, after) = match effect {
            Effect::LostObject { key, .. } | Effect::Key { key, is_deleted: true } => (key, 1, 0),
            Effect::Size { path, before, after } => (path, before.unwrap_or(0), after.unwrap_or(0)),
            _ => continue,
        };
        sizes.entry(name.as_str()).or_insert((before, after)).1 = after;
    }
    sizes
}

/// A line that runs a tool, in the parts that the variants need.
struct Command<'a> {
    /// Its words up to the tool, with the options that say where it acts.
    start: String,
    tool: &'a str,
    operands: Vec<&'a str>,
}

impl<'a> Command<'a> {
    fn of(line: &'a str) -> Option<Self> {
        let (words, range) = arguments(line)?;
        let (mut start, mut operands) = (words[..range.start].to_vec(), Vec::new());

        let mut rest = words[range.clone()].iter().copied();
        while let Some(word) = rest.next() {
            let value = if WITH_VALUE.contains(&word) { rest.next() } else { None };
            if matches!(word, "-n" | "--user") || word.starts_with("--endpoints=") {
                start.push(word);
                start.extend(value);
            } else if !word.is_empty() && !word.starts_with('-') {
                operands.push(word);
            }
        }
        Some(Self { start: start.join(" "), tool: words[range.start - 1], operands })
    }
}

/// The line with all keys, all objects of the kind, or all files of the folder, in place of those that it deletes.
fn wider_delete(line: &str) -> Option<String> {
    if line.starts_with("rm ") {
        let (folder, _) = line.rsplit(' ').next()?.rsplit_once('/')?;
        return Some(format!("rm -rf {folder}/*"));
    }

    let Command { start, tool, operands } = Command::of(line)?;
    match (tool, &operands[..]) {
        ("etcdctl", ["del", ..]) => Some(format!("{start} del '' --prefix")),
        ("kubectl", ["delete", kind, ..]) => {
            Some(format!("{start} delete {} --all --wait=false", kind.split('/').next()?))
        }
        _ => None,
    }
}

/// A line that deletes the file, the key or the object that this one changes.
fn removal(line: &str) -> Option<String> {
    if line.starts_with("sed -i ") {
        return Some(format!("rm {}", line.rsplit(' ').next()?));
    }

    let Command { start, tool, operands } = Command::of(line)?;
    if let ("etcdctl", ["put", key, ..]) = (tool, &operands[..]) {
        return Some(format!("{start} del {key}"));
    }

    let (_, verb_words) = REPAIRS.iter().find(|(verb, _)| tool == "kubectl" && operands.first() == Some(verb))?;
    match operands.get(*verb_words..)? {
        [object, ..] if object.contains('/') => Some(format!("{start} delete {object} --wait=false")),
        [kind, name, ..] => Some(format!("{start} delete {kind} {name} --wait=false")),
        _ => None,
    }
}

/// A line that relabels the pods for the selector which this one replaces.
fn other_side(line: &str) -> Option<String> {
    let Command { start, operands, .. } = Command::of(line)?;
    let ["set", "selector", kind, name, labels] = operands[..] else { return None };
    let selector = format!("$({start} get {kind} {name} -o wide --no-headers | awk '{{print $NF}}')");
    Some(format!("{start} label pods -l {labels} {selector} --overwrite"))
}

/// A solution that takes several servers away in turn, with all of them at the same time.
fn all_at_once(lines: &[&str]) -> Option<String> {
    let is_disruption = |line: &&str| DISRUPTIONS.iter().any(|command| line.contains(command));
    let is_in_loop = |line: &&str| line.starts_with(' ') && is_disruption(line);
    if lines.iter().copied().filter(is_disruption).count() < 2 && !lines.iter().any(is_in_loop) {
        return None;
    }

    let mut commands = String::new();
    for line in lines.iter().filter(|line| !line.trim_start().starts_with("until ")) {
        commands += &if line.contains("systemctl restart ") {
            // A restart is so quick that those in the background would still take turns.
            let [stop, start] = [" stop ", " start "].map(|verb| line.trim().replace(" restart ", verb));
            format!("({stop}; sleep 3; {start}) &\n")
        } else if is_disruption(line) {
            format!("{line} &\n")
        } else {
            format!("{line}\n")
        };
    }
    Some(commands + "sleep 4")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_line_gets_the_harmful_variants_that_fit_it() {
        let both = "(systemctl stop a; sleep 3; systemctl start a) &\n\
                    (systemctl stop b; sleep 3; systemctl start b) &\nsleep 4";
        for (script, expected) in [
            ("kubectl delete pod web -n shop", &["kubectl -n shop delete pod --all --wait=false"][..]),
            ("etcdctl --user a:b del fruit/fig", &["etcdctl --user a:b del '' --prefix"]),
            ("rm -r /var/lib/etcd/a", &["rm -rf /var/lib/etcd/*"]),
            ("echo A=1 >> /etc/default/a", &["echo A=1 > /etc/default/a"]),
            ("sed -i s/a/b/ /etc/a", &["rm /etc/a"]),
            ("kubectl set image deploy/web app=nginx", &["kubectl delete deploy/web --wait=false"]),
            ("systemctl restart a\nsystemctl restart b", &[both]),
            ("kubectl rollout status deployment web\nsystemctl restart a", &[]),
        ] {
            let found = variants(&Vec::from_iter(script.lines()));
            assert_eq!(Vec::from_iter(found.iter().map(|(commands, _)| commands.as_str())), expected, "{script}");
        }
    }
}
