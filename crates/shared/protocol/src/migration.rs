//! What sessions of earlier releases need to keep their results.

use crate::{Input, Logged, Preparation, Session};

impl Session {
    /// Whether etcd gives its programs the objects of Kubernetes as JSON instead of Protobuf. Two labs taught that until they
    /// got drawn values, so a stored solution of theirs depends on it.
    pub fn reads_objects_as_json(&self) -> bool {
        let Some(lab) = &self.lab else { return false };
        if lab.steps.iter().any(|step| matches!(step, Preparation::Values(_) | Preparation::Goal { .. })) {
            return false;
        }

        let runs_jq = |logged: &Logged| match &logged.input {
            Input::Submit { text, .. } => text.split([' ', '|', '(', '\n']).any(|word| word == "jq"),
            _ => false,
        };
        match lab.name.as_str() {
            "pod-key" => true,
            // Secrets became Protobuf one release earlier, and the sessions of both releases begin alike.
            "from-the-backup" => self.log.iter().any(runs_jq),
            _ => false,
        }
    }
}
