//! MutatingAdmissionPolicyBindings.

use super::mutatingadmissionpolicies::check_operations;
use super::prelude::*;
use super::validatingadmissionpolicybindings::BINDING;

pub static STRATEGY: Strategy = Strategy {
    check: |binding, faults| check_operations(&binding["spec"]["matchResources"], "spec.matchResources", faults),
    ..BINDING
};
