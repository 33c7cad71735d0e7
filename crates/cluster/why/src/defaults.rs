//! Requests and limits that a LimitRange has put into a pod. The LimitRange is the cause, not whoever created the pod.

use crate::case::Case;
use crate::fields::SPEC;
use kube_api::Object;
use kube_types::Typed;

/// Has a text such as `LimitRanger plugin set: cpu, memory request for container a; cpu limit for container a`.
const ANNOTATION: &str = "kubernetes.io/limit-ranger";

/// One of the two amounts that a container can declare for a resource.
#[derive(Clone, Copy)]
pub enum Amount {
    Request,
    Limit,
}

/// An amount that the API server has filled in.
pub struct Defaulted {
    pub amount: Amount,
    /// `None` if no LimitRange has that default any more.
    pub range: Option<Object>,
}

impl Amount {
    /// As in the annotation.
    pub fn name(self) -> &'static str {
        match self {
            Self::Request => "request",
            Self::Limit => "limit",
        }
    }
}

/// Names the LimitRange from which a container has an amount of a resource. Returns whether it has it from one.
pub fn blame(case: &mut Case, pod: &Object, container: kube_types::Container, resource: &str, amount: Amount) -> bool {
    let is_it = |entry: &str| {
        let words: Vec<&str> = entry.split([' ', ',']).collect();
        words.split_last().is_some_and(|(name, rest)| {
            *name == container.name() && rest.contains(&resource) && rest.contains(&amount.name())
        })
    };
    if !pod.annotation(ANNOTATION).is_some_and(|text| text.split("; ").any(is_it)) {
        return false;
    }

    let has_default = |range: &Object| {
        range.as_limit_range().spec().limits().iter().any(|item| match amount {
            Amount::Request => item.default_request().get(resource) == container.resources().requests().get(resource),
            Amount::Limit => item.default().get(resource) == container.resources().limits().get(resource),
        })
    };
    let range = case.select("LimitRange", pod.namespace(), &has_default).pop();
    case.add(Defaulted { amount, range: range.clone() });
    if let Some(range) = range {
        case.blame_since(&range, SPEC, &has_default);
    }
    true
}
