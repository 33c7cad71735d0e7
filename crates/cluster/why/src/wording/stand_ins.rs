//! Stand-ins.

use super::words::{title, within};
use super::{notes, show};
use crate::case::{Link, Purpose};
use crate::stand_ins::{Part, StandIn};
use protocol::Step;

impl Link for StandIn {
    fn purpose(&self) -> Purpose {
        Purpose::Detail
    }

    fn note(&self) -> Option<&'static str> {
        Some(notes::SIMULATION)
    }

    fn step(&self) -> Step {
        let Self { pod, container, image, part } = self;
        let text = match part {
            Part::Fails => format!(
                "Kubarium cannot run the program of the image {image}, so this container runs a stand-in. Kubarium \
                 cannot know whether the real program would fail too."
            ),
            Part::Provides => format!(
                "Kubarium cannot run the program of the image {image}, so the container {container} of {} runs a \
                 stand-in. The real program may create what is missing, so this need not be your mistake.",
                title(pod)
            ),
        };
        show(text, format!("kubectl logs {}{} -c {container}", pod.name(), within(pod.namespace())))
    }
}
