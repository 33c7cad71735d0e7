//! Tips that are the short form of an answer of "Why?".

use crate::Reach;
use crate::case::Case;
use crate::finding::{Finding, say};
use crate::source::{Args, find_word};
use json::Value;
use kube_client::facts::Configuration;
use machine_api::tips::Topic;
use protocol::Subject;

/// The question about an object, of which the kind and the metadata are enough.
pub fn topic_of(object: &Value) -> Topic {
    let metadata = &object["metadata"];
    topic(object["kind"].text(), metadata["namespace"].text(), metadata["name"].text())
}

pub fn topic(kind: &str, namespace: &str, name: &str) -> Topic {
    Topic::Object(Subject { kind: kind.to_owned(), namespace: namespace.to_owned(), name: name.to_owned() })
}

impl Case<'_> {
    /// The cause of a fault, with its whole explanation. In an exercise, only a fault of your own has one.
    pub fn cause(&self, topic: &Topic) -> Option<Finding> {
        let cause = self.search.ask(topic)?;
        Some(Finding {
            command: self.why_command(topic),
            explanation: Some(cause.explanation.clone()),
            note: cause.explanation.note.clone(),
            ..say!("{}", cause.text)
        })
    }

    /// Like [`Case::cause`], unless an earlier tip has given it. This is for a command that has not failed.
    pub fn new_cause(&self, topic: &Topic) -> Option<Finding> {
        self.cause(topic).filter(|_| self.search.ask(topic).is_some_and(|cause| !cause.is_told))
    }

    /// Adds the explanation of a topic to a finding about the same fault.
    pub fn with_explanation(&self, finding: Finding, topic: &Topic) -> Finding {
        let explanation = self.search.ask(topic).map(|cause| cause.explanation.clone());
        Finding { explanation, ..finding }
    }

    /// The line that prints the whole explanation.
    fn why_command(&self, topic: &Topic) -> Option<String> {
        if self.search.evidence.reach != Reach::Shell {
            return None;
        }
        let Topic::Object(Subject { kind, namespace, name }) = topic else {
            // Without an argument, it would also reveal the fault of an exercise.
            return self.search.is_open().then(|| "why".to_owned());
        };

        let looks_in_default = find_word(&self.line.text, "default").is_none()
            && self.run.fact::<Configuration>().is_some_and(|used| used.namespace.as_deref() == Some("default"));
        let args = Args::new(&["why", &format!("{}/{name}", kind.to_lowercase())]);
        let is_implied = namespace.is_empty() || namespace == "default" && looks_in_default;
        Some(if is_implied { args } else { args.add(&["-n", namespace]) }.line())
    }
}
