//! The failed requests of components.

use super::notes;
use super::words::{clock, quote, within};
use super::{say, show};
use crate::access::is_denial;
use crate::calls::{Cause, FailedCall};
use crate::case::{Link, Purpose};
use crate::processes::Component;
use kube_api::Reason;
use protocol::{Step, Subject};

impl Link for (Component, Cause) {
    fn place(&self) -> Option<Subject> {
        Some(self.0.place())
    }

    fn purpose(&self) -> Purpose {
        match self.1 {
            Cause::Fails(_) => Purpose::Fact,
            Cause::ExplainedAbove => Purpose::Reference,
        }
    }

    fn note(&self) -> Option<&'static str> {
        Some(match &self.1 {
            Cause::Fails(FailedCall { status: Some(it), .. }) if is_denial(&it.message) => notes::ROLES,
            Cause::Fails(FailedCall { status: Some(it), .. }) if it.reason == Reason::Unauthorized => {
                notes::CERTIFICATES
            }
            _ => notes::of_role(self.0.role),
        })
    }

    fn step(&self) -> Step {
        let (it, cause) = self;
        let Cause::Fails(FailedCall { request, status, at, .. }) = cause else {
            return say(format!("The requests of {it} fail, for the reasons above."));
        };

        let (verb, resource, time) = (request.verb.name(), &request.resource, clock(*at));
        let Some(status) = status else {
            return say(format!("{it} runs, but gets no connection to the API server. It last tried at {time}."));
        };

        let slash = if request.subresource.is_empty() { "" } else { "/" };
        let target = format!("{resource}{slash}{}", request.subresource);
        let text = format!(
            "{it} runs, but the API server refuses its requests to {verb} {target}. At {time}, the answer was: {}",
            quote(&status.message)
        );
        if !is_denial(&status.message) {
            return say(text);
        }

        let scope = if request.namespace.is_empty() { " -A".to_owned() } else { within(&request.namespace) };
        let part =
            Some(&request.subresource).filter(|part| !part.is_empty()).map(|part| format!(" --subresource {part}"));
        let groups: String = request.user.groups.iter().map(|group| format!(" --as-group {group}")).collect();
        let options = format!("{}{scope} --as {}{groups}", part.unwrap_or_default(), request.user.name);
        show(text, format!("kubectl auth can-i {verb} {resource}{options}"))
    }
}
