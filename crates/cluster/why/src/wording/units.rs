//! Units of your own.

use super::words::on_node;
use super::{say, show};
use crate::case::{Link, Purpose};
use crate::processes::Role;
use crate::units::{Cause, NeverStarted};
use machine_api::by_hand::{OwnUnit, Phase};
use protocol::Step;

impl Link for (OwnUnit, Cause) {
    fn purpose(&self) -> Purpose {
        if matches!(self.1, Cause::CommandLine { .. } | Cause::Checked { .. }) { Purpose::Aside } else { Purpose::Fact }
    }

    fn step(&self) -> Step {
        let (OwnUnit { name, path, program, phase, .. }, cause) = self;
        let systemctl = |node, verb| on_node(node, &format!("systemctl {verb} {name}"));
        match cause {
            Cause::Runs { node } => show(format!("{name} runs."), systemctl(node, "status")),
            Cause::Checked { node } => show(
                "Kubarium has checked only its state, and not what its program does. To go on, read its log.",
                on_node(node, &format!("journalctl -u {name}")),
            ),
            Cause::Ended { node, is_only_machine } => {
                let state = match phase {
                    Phase::Failed { code, restarts: true } => {
                        format!("has ended with code {code}, and systemd starts it again")
                    }
                    Phase::Failed { code, .. } => {
                        format!("has ended with code {code}, and systemd does not start it again")
                    }
                    _ => "is stopped, and systemd does not start it by itself".to_owned(),
                };
                let place = if *is_only_machine { String::new() } else { format!(" on {node}") };
                show(format!("The unit {name}{place} runs {program}. It {state}."), systemctl(node, "status"))
            }
            Cause::CommandLine { node } => show(
                format!(
                    "Its command line is in {path}. A change there counts after systemctl daemon-reload and a restart."
                ),
                systemctl(node, "cat"),
            ),
            Cause::ExplainedAbove => say(format!("The unit {name} is down, for the reasons above.")),
        }
    }
}

impl Link for NeverStarted {
    fn step(&self) -> Step {
        let text = format!("You have not started {} on any machine.", self.0.name());
        if self.0 != Role::Etcd {
            return say(text);
        }
        say(format!(
            "{text} For several members, give each its --name, its own address in --listen-peer-urls, \
             --initial-advertise-peer-urls, --listen-client-urls and --advertise-client-urls, and all members as \
             NAME=PEER-URL in --initial-cluster."
        ))
    }
}
