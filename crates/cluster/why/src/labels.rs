//! The causes that the diagram writes on its objects.

use crate::blame::Author;
use crate::case::{Answer, Case};
use crate::fields::controller;
use crate::verdict::{State, Verdict};
use crate::{Scene, objects, others, overview, wording};
use protocol::Subject;

/// A cause on the object that has it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Label {
    pub place: Subject,
    pub words: String,
}

/// What the rules find in a cluster, with at most one label for an object. It runs no experiment.
pub fn labels(scene: &dyn Scene) -> Vec<Label> {
    let case = &mut Case::new(scene);
    let mut answers = overview::cluster(case);

    // The overview leaves out what may be intended, such as a taint, and the pods that their owners no longer count.
    let loose_pods = case.select("Pod", "", &|pod| pod.is_terminating() || controller(pod).is_none());
    for object in case.list("Node", "").iter().chain(&loose_pods) {
        case.forget_visits();
        let verdict = others::object(case, object).unwrap_or(Verdict::Object(object.into(), State::Fine));
        answers.push(case.close(objects::subject(object), verdict));
    }

    let mut labels: Vec<Label> = Vec::new();
    for label in answers.iter().filter(|answer| is_told(answer)).flat_map(wording::labels::of) {
        if labels.iter().all(|known| known.place != label.place) {
            labels.push(label);
        }
    }
    labels
}

/// What a setup has broken is for you to find, and the diagram already shows what a button has done.
fn is_told(answer: &Answer) -> bool {
    !answer.blamed().any(|blamed| blamed.author.is_setup() || matches!(blamed.author, Author::Button))
}
