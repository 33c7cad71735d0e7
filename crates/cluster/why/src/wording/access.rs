//! Denials by RBAC.

use super::notes;
use super::show;
use super::words::{describe, listed, scope, title, within};
use crate::access::{Cause, Denial};
use crate::case::{Link, Purpose};
use crate::objects::Named;
use kube_types::Typed;
use protocol::Step;

impl Link for (Denial, Cause) {
    fn purpose(&self) -> Purpose {
        match self.1 {
            Cause::Denied { .. } => Purpose::Fact,
            _ => Purpose::Detail,
        }
    }

    fn note(&self) -> Option<&'static str> {
        Some(notes::ROLES)
    }

    fn step(&self) -> Step {
        let (Denial { user, account, verb, resource, group, namespace, .. }, cause) = self;
        let (scope, option) = (scope(namespace), within(namespace));
        match cause {
            Cause::Denied { pod } => {
                let option = if namespace.is_empty() { " -A" } else { &option };
                let command = format!("kubectl auth can-i {verb} {resource}{option} --as {user}");
                show(
                    format!("In the pod {pod}, the ServiceAccount {account} may not {verb} {resource} in {scope}."),
                    command,
                )
            }
            Cause::NoBinding => show(
                format!("No binding gives it a role in {scope}."),
                format!("kubectl get rolebindings,clusterrolebindings{option} -o wide"),
            ),
            Cause::NoRole { binding } => {
                let role = binding.as_role_binding().role_ref();
                let role = Named::new(role.kind(), role.name());
                show(format!("{} refers to {role}, which does not exist.", title(binding)), describe(binding))
            }
            Cause::Insufficient { role, verbs } => {
                let allowed = match verbs.as_slice() {
                    [] => format!("has no rule for {resource} in the API group \"{group}\""),
                    verbs => format!("only allows {} on {resource}", listed(verbs)),
                };
                show(format!("It is bound to {}, which {allowed}.", title(role)), describe(role))
            }
        }
    }
}
