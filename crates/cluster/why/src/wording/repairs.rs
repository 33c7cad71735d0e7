//! Repairs that have not taken effect.

use super::show;
use super::words::{describe, kubectl, title};
use crate::case::{Link, Purpose};
use crate::objects::subject;
use crate::repairs::Cause;
use kube_api::Object;
use protocol::{Step, Subject};

impl Link for (Object, Cause) {
    fn place(&self) -> Option<Subject> {
        Some(subject(&self.0))
    }

    fn purpose(&self) -> Purpose {
        Purpose::Aside
    }

    fn step(&self) -> Step {
        let (pod, cause) = self;
        let (owner, reason) = match cause {
            Cause::AwaitsReadiness(owner) => {
                (owner, "A StatefulSet waits for its pods to be ready before it updates one")
            }
            Cause::OnDelete(owner) => (owner, "The update strategy is OnDelete"),
        };

        let text = format!(
            "The template of {} has changed since, but {} still has the old one. {reason}, so delete the pod with `{}`.",
            title(owner),
            title(pod),
            kubectl("delete", pod)
        );
        show(text, describe(owner))
    }
}
