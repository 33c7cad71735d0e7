//! The last step of a chain: who did what.

use super::say;
use super::words::{clock, kubectl, on_node, typed, within, yaml};
use crate::actions::{Action, FileEdit};
use crate::blame::{Author, Cause, Evidence};
use crate::case::Link;
use protocol::Step;

impl Link for Cause {
    fn step(&self) -> Step {
        match self {
            Self::Unknown => say("Kubarium does not know the cause of this."),
            Self::NoRecord(object) => say(format!("Kubarium has no record of a command that set this in {object}.")),
            Self::SameOrigin => say("This has the same origin as above."),
            Self::Deed { at, author, action, evidence } => {
                let time = clock(*at);
                let text = match author {
                    Author::Incident { .. } => format!("At {time}, someone {action}."),
                    Author::Lab => format!("The setup of this lab {action}."),
                    Author::Button => format!("At {time}, you {action} with a button."),
                    Author::Forgotten => format!("At {time}, a script or an earlier command {action}."),
                    Author::ProgramDuring(command) => {
                        format!("At {time}, a program {action}, while your command `{}` was running.", typed(command))
                    }
                    Author::Command(command) => format!("At {time}, you {action}, with `{}`.", typed(command)),
                };
                Step { text, command: command(action, evidence.as_ref()), input: author.input(*at) }
            }
        }
    }
}

fn command(action: &Action, evidence: Option<&Evidence>) -> Option<String> {
    Some(match action {
        Action::File { node, path, edit: FileEdit::Removed } => {
            on_node(node, &format!("ls {}", path.rsplit_once('/').map_or("/", |(folder, _)| folder)))
        }
        Action::File { node, path, .. } => on_node(node, &format!("cat {path}")),
        Action::Wiped { data_dir, .. } => format!("ls {data_dir}"),
        _ => match evidence? {
            Evidence::Object(object) => yaml(object),
            Evidence::Rollouts(deployment) => kubectl("rollout history", deployment),
            Evidence::List { plural, namespace } => format!("kubectl get {plural}{}", within(namespace)),
        },
    })
}
