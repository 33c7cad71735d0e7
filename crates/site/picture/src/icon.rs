//! The icon of each program: a line drawing on a square of its color. Records and pods have none.

use crate::component::target_of;
use crate::element::{Node, el};
use crate::insides::icons::{DATABASE, PULSE};
use crate::layout::{Point, tenths};
use protocol::decisions::Component;
use protocol::{Part, Program};

/// The side of the square, in the units of a drawing, which fills its middle 24.
const SIDE: f32 = 32.0;

const LOOP: &str = "M4.5 10a8 8 0 0 1 14-3L20 9M20 4v5h-5M19.5 14a8 8 0 0 1-14 3L4 15M4 20v-5h5";
const CHOICE: &str = "M12 3v17M12 11l-7 7M12 11l8 7M20 13v5h-5";
const SHIELD: &str = "M12 2.5l8 3v6c0 5-3 8-8 10-5-2-8-5-8-10v-6zM8.5 12l2.5 2.5 4.5-5";
const CONTAINER: &str = "M2.5 6h19v12h-19zM7.5 10v4M12 10v4M16.5 10v4";
const FAN: &str = "M2 12h19M7 12c5 0 3-7 8-7h6M7 12c5 0 3 7 8 7h6";
const SIGNPOST: &str = "M10 2v20M4 5h13l4 4-4 4H4z";
const SCALES: &str = "M12 4v16M8 20h8M5 7h14M5 7l-3 7h6zM19 7l-3 7h6z";
const PROMPT: &str = "M4 6l6 6-6 6M13 19h7";

/// The data of a path in a square of 24 units.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Icon(&'static str);

impl Icon {
    /// `None` for a part that is no program.
    pub fn of(part: &Part) -> Option<Self> {
        match part {
            Part::Learner | Part::Kubectl => Some(Self(PROMPT)),
            Part::Balancer => Some(Self(SCALES)),
            Part::Pod { .. } => None,
            _ => target_of(part).map(|target| Self::of_component(target.component)),
        }
    }

    pub fn of_component(component: Component) -> Self {
        Self(match component {
            Component::Etcd => DATABASE,
            Component::Dns => SIGNPOST,
            Component::Program(Program::ApiServer) => SHIELD,
            Component::Program(Program::ControllerManager) => LOOP,
            Component::Program(Program::Scheduler) => CHOICE,
            Component::Program(Program::Kubelet) => PULSE,
            Component::Program(Program::KubeProxy) => FAN,
            Component::Program(Program::Runtime) => CONTAINER,
        })
    }

    pub fn path(self) -> &'static str {
        self.0
    }

    /// The icon around a point of a picture. `side` is rounded to steps of 3.2.
    pub fn draw<A>(self, (x, y): Point, side: f32) -> Node<A> {
        let scale = (10.0 * side / SIDE).round() / 10.0;
        let [x, y, scale] = [x - 12.0 * scale, y - 12.0 * scale, scale].map(tenths);
        self.shapes().with("transform", &format!("translate({x} {y}) scale({scale})"))
    }

    /// The icon as a picture of its own.
    pub fn among_text<A>(self) -> Node<A> {
        el("svg", "program-icon").with("viewBox", "-4 -4 32 32").with("aria-hidden", "true").kid(self.shapes())
    }

    fn shapes<A>(self) -> Node<A> {
        let sizes = [("x", "-4"), ("y", "-4"), ("width", "32"), ("height", "32"), ("rx", "9")];
        let square = sizes.into_iter().fold(el("rect", ""), |node, (name, size)| node.with(name, size));
        el("g", "glyph").kid(square).kid(el("path", "").with("d", self.0))
    }
}
