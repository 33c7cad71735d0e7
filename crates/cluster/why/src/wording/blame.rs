//! The last step of a chain: who did what.

use super::say;
use super::words::{clock, kubectl, on_node, typed, within, yaml};
use crate::actions::{Action, FileEdit};
use crate::blame::{Author, Blamed, Cause, Evidence, Proof};
use crate::case::{Link, Purpose};
use protocol::Step;

impl Link for Cause {
    fn purpose(&self) -> Purpose {
        match self {
            Self::Unknown | Self::NoRecord(_) => Purpose::Unknown,
            Self::SameOrigin => Purpose::Reference,
        }
    }

    fn step(&self) -> Step {
        match self {
            Self::Unknown => say("Kubarium does not know the cause of this."),
            Self::NoRecord(object) => say(format!("Kubarium has no record of a command that set this in {object}.")),
            Self::SameOrigin => say("This has the same origin as above."),
        }
    }
}

impl Link for Blamed {
    fn purpose(&self) -> Purpose {
        Purpose::Change
    }

    fn blamed(&self) -> Option<&Blamed> {
        Some(self)
    }

    fn step(&self) -> Step {
        let Self { at, author, action, evidence, .. } = self;
        let time = clock(*at);
        let deed = match author {
            Author::Incident { .. } => format!("At {time}, someone {action}."),
            Author::Lab => format!("The setup of this lab {action}."),
            Author::Button => format!("At {time}, you {action} with a button."),
            Author::Forgotten => format!("At {time}, a script or an earlier command {action}."),
            Author::ProgramDuring(command) => {
                format!("At {time}, a program {action}, while your command `{}` was running.", typed(command))
            }
            Author::Command(command) => format!("At {time}, you {action}, with `{}`.", typed(command)),
        };

        let text = deed + proof(self.proof.get(), action);
        Step { text, command: command(action, evidence.as_ref()), input: author.input(*at) }
    }
}

/// The sentence after a deed, with a leading blank.
fn proof(proof: Proof, action: &Action) -> &'static str {
    // Who has created, deleted or stopped what the chain is about is on record. Which edit matters is an inference.
    let is_inferred = matches!(action, Action::Edited { .. } | Action::Concealed { .. } | Action::File { .. });

    match proof {
        Proof::Alone => " In a copy of the cluster without this change, the fault is gone.",
        Proof::Together => {
            " In a copy of the cluster without this change and the others named here, the fault is gone."
        }
        Proof::Open if is_inferred => " Kubarium suspects this change, but has not confirmed that it is the cause.",
        Proof::Failed if is_inferred => {
            " This is only a suspicion: in a copy of the cluster, undoing just this change does not end the fault."
        }
        Proof::NotSought | Proof::Open | Proof::Failed => "",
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
