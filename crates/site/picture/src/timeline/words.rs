//! Events and inputs in words.

use crate::component::{short_title, title};
use page::words::count;
use protocol::timeline::{Event, Mark, PodChange, Pods};
use protocol::{CommandView, Fault, Input, Part};

/// The command of a mark, if there is anything to follow.
pub fn followed(event: &Event) -> Option<&CommandView> {
    match event {
        Event::Command(command) if command.has_messages => Some(command),
        _ => None,
    }
}

/// The label of a mark, and a shorter one. It stays after the state has changed, so it tells what happened.
pub fn labels(event: &Event) -> [String; 2] {
    let (long, short) = match event {
        Event::Command(command) => {
            let mut words: Vec<&str> = command.text.split_whitespace().collect();
            if matches!(words[..], ["kubectl" | "k", "-n" | "--namespace", _, _, ..]) {
                words.drain(1..3);
            }
            words.retain(|word| !word.starts_with('-'));
            // Variables before a program, such as `ETCDCTL_API=3`, do not say what it does.
            words.drain(..words.iter().position(|word| !word.contains('=')).unwrap_or(0));

            let program = usize::from(matches!(words[..], ["kubectl" | "k" | "etcdctl", _, ..]));
            let cut = |words: &[&str], most| match words.join(" ") {
                text if text.chars().count() > most => text.chars().take(most - 1).chain(['…']).collect(),
                text => text,
            };
            let end = words.len().min(program + 2);
            return [cut(&words[..end], 26), cut(&words[program..end], 17)];
        }
        Event::Fault { component, fault } => {
            return [title, short_title].map(|name| format!("{} {}", verbs(*fault).1, name(component)));
        }
        Event::Power { node, is_on: true } => (format!("{node} plugged in"), "power on"),
        Event::Power { node, is_on: false } => (format!("{node} unplugged"), "power off"),
        Event::Message { is_dropped: true } => ("message dropped".into(), "dropped"),
        Event::Message { is_dropped: false } => ("message delayed".into(), "delayed"),
        Event::Pods(Pods { change: PodChange::Failing(status), .. }) => (status.clone(), "failing"),
        // Without a noun, these would seem to be about a node.
        Event::Pods(pods @ Pods { change: PodChange::Ready | PodChange::Unready, .. }) => {
            let noun = if pods.count == 1 { "pod" } else { "pods" };
            let short = format!("{noun} {}", state(&pods.change));
            return [format!("{} {short}", pods.count), short];
        }
        Event::Pods(pods) => (format!("{} {}", count(pods.count, "pod"), state(&pods.change)), state(&pods.change)),
        Event::Node { name, is_ready: true } => (format!("{name} Ready"), "Ready"),
        Event::Node { name, is_ready: false } => (format!("{name} NotReady"), "NotReady"),
        Event::Process { process, runs: true } => {
            return [format!("{} starts", title(process)), format!("{} starts", short_title(process))];
        }
        Event::Process { process, runs: false } => {
            return [format!("{} exits", title(process)), format!("{} exits", short_title(process))];
        }
        Event::Leader(Some(name)) => (format!("{name} leads"), "leader"),
        Event::Leader(None) => ("no leader".into(), "no leader"),
    };
    [long, short.to_owned()]
}

/// The same for a fault of several members of etcd.
pub(super) fn shared_labels(members: &[&str], fault: Fault) -> [String; 2] {
    let deed = verbs(fault).1;
    [format!("{deed} {}", members.join(", ")), format!("{deed} {} members", members.len())]
}

/// An event in full, without a full stop.
pub fn sentence(event: &Event) -> String {
    match event {
        Event::Command(command) => first_line(&command.text),
        Event::Fault { component, fault } => pressing(component, *fault),
        Event::Power { node, is_on } => format!("switching {node} {}", if *is_on { "on" } else { "off" }),
        Event::Message { is_dropped } => format!("{} a message", if *is_dropped { "dropping" } else { "delaying" }),
        Event::Pods(Pods { change, count, first, workload, .. }) => {
            let status = if let PodChange::Failing(status) = change { format!(": {status}") } else { String::new() };
            match count {
                1 => format!("{} is {}{status}", first.pod, state(change)),
                _ => format!("{count} pods of {workload} are {}{status}", state(change)),
            }
        }
        Event::Node { name, is_ready } => format!("{name} is {}", if *is_ready { "Ready" } else { "NotReady" }),
        Event::Process { process, runs } => format!("{} {}", title(process), if *runs { "starts" } else { "exits" }),
        Event::Leader(Some(name)) => format!("{name} is the leader of etcd"),
        Event::Leader(None) => "etcd has no leader".into(),
    }
}

/// Describes a time by the marks at or before it.
pub fn moment(marks: &[Mark], at: u64) -> String {
    let Some(last) = marks.iter().rfind(|mark| mark.at <= at) else { return "Before the first mark".into() };
    if last.event.is_input() {
        return format!("{} {}", if last.at == at { "Before" } else { "After" }, sentence(&last.event));
    }
    let together = marks.iter().filter(|mark| mark.at == last.at).take(3);
    together.map(|mark| sentence(&mark.event)).collect::<Vec<_>>().join("; ")
}

fn state(change: &PodChange) -> &'static str {
    match change {
        PodChange::Evicted => "evicted",
        PodChange::Deleted => "deleted",
        PodChange::Created => "created",
        PodChange::Unschedulable => "unschedulable",
        PodChange::Failing(_) => "failing",
        PodChange::Unready => "not ready",
        PodChange::Ready => "ready",
        PodChange::Completed => "completed",
    }
}

fn first_line(text: &str) -> String {
    text.lines().next().filter(|line| !line.is_empty()).unwrap_or("Enter").to_owned()
}

fn pressing(component: &Part, fault: Fault) -> String {
    format!("{} {}", verbs(fault).0, title(component))
}

/// Describes an input, so that it can follow "before". `None` for keys in a program, which belong to its command.
pub fn input(input: &Input) -> Option<String> {
    Some(match input {
        Input::Keys { .. } | Input::Resize { .. } | Input::Disks(_) => return None,
        Input::Submit { text, .. } => first_line(text),
        Input::Interrupt { .. } => "Ctrl-C".to_owned(),
        Input::EndOfInput { .. } => "Ctrl-D".to_owned(),
        Input::Fault { component, fault } => pressing(&component.as_str().into(), *fault),
        Input::Drop { .. } => sentence(&Event::Message { is_dropped: true }),
        Input::Delay { .. } => sentence(&Event::Message { is_dropped: false }),
        Input::OpenTerminal { .. } => "opening a terminal".to_owned(),
        Input::CloseTerminal { .. } => "closing a terminal".to_owned(),
        Input::Link { one, other, .. } => format!("changing the link between {one} and {other}"),
        Input::Outside(_) => "a request of a real client".to_owned(),
        Input::Traffic { service, is_on: true, .. } => format!("sending traffic to {service}"),
        Input::TrafficRate { service, rate, .. } => format!("sending {rate} requests a second to {service}"),
        Input::Traffic { service, is_on: false, .. } => format!("stopping the traffic to {service}"),
        Input::Files(parcel) => match parcel.files.as_slice() {
            [file] => format!("writing {}", file.path),
            files => format!("adding {} files", files.len()),
        },
        Input::Fetched { address, .. } => format!("fetching {address}"),
    })
}

/// A fault as a deed that is under way, and as one that is done.
fn verbs(fault: Fault) -> (&'static str, &'static str) {
    match fault {
        Fault::Kill => ("killing", "killed"),
        Fault::Stop => ("stopping", "stopped"),
        Fault::Restart => ("restarting", "restarted"),
        Fault::Pause => ("pausing", "paused"),
        Fault::Resume => ("resuming", "resumed"),
        Fault::CutOff => ("cutting off", "cut off"),
        Fault::Reconnect => ("reconnecting", "reconnected"),
        Fault::SlowDisk => ("slowing the disk of", "slowed disk of"),
        Fault::NormalDisk => ("fixing the disk of", "fixed disk of"),
        Fault::StopClock => ("stopping the clock of", "stopped clock of"),
        Fault::StartClock => ("starting the clock of", "started clock of"),
        Fault::CutOutgoing => ("cutting what is sent by", "cut traffic from"),
        Fault::CutIncoming => ("cutting what is sent to", "cut traffic to"),
    }
}

/// Who sends what to whom.
pub fn message(message: &protocol::WireMessage) -> String {
    let words = if message.gist.words.is_empty() { &message.label } else { &message.gist.words };
    let [from, to] = [&message.from, &message.to].map(crate::component::title);
    format!("{from} → {to}: {}", crate::labels::cut(words, 80))
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::TerminalId;

    #[test]
    fn an_input_is_named_by_its_first_line() {
        let typed = |text: &str| input(&Input::Submit { terminal: TerminalId(0), text: text.into() });
        assert_eq!(typed("etcdctl put a b\netcdctl get a").as_deref(), Some("etcdctl put a b"));
        assert_eq!(typed("").as_deref(), Some("Enter"));
    }

    #[test]
    fn the_moment_of_an_input_is_before_it() {
        let marks = [Mark { at: 5, event: Event::Fault { component: "etcd-1".into(), fault: Fault::Kill } }];
        assert_eq!([5, 6].map(|at| moment(&marks, at)), ["Before killing etcd-1", "After killing etcd-1"]);
    }
}
