//! The buttons − and + above You, which scale the Deployment of the first cluster.

use crate::element::el;
use crate::layout::{Picture, Rect};
use crate::panel::actions::scale;
use crate::pods::{is_own, seats_in};
use crate::press::{Control, Node};
use crate::shapes::{path_at, rect, text};
use page::cluster::Known;
use protocol::timeline::{DEPLOYMENT, NAMESPACE};
use protocol::{Nodes, Part, PodView, Subject};

/// The height of a button, and of a line of text.
const BUTTON: f32 = 28.0;
const LINE: f32 = 19.0;
/// The length of the line that joins the buttons to You.
const STEM: f32 = 6.0;
/// The least width at which the number has room between the buttons.
const ROW_MIN: f32 = 84.0;
/// However few seats a picture has, it can count this many pods.
const MOST_MIN: u32 = 4;

/// Tells the Painter that these buttons stay, so that they keep the focus.
const KEY: u64 = 1;

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Scaler {
    rect: Rect,
    replicas: u32,
    /// The most replicas that the picture can draw.
    most: u32,
}

/// The Deployment that the buttons scale.
pub fn subject() -> Subject {
    Subject { kind: "Deployment".into(), namespace: NAMESPACE.into(), name: DEPLOYMENT.into() }
}

/// The seats on the workers that no other pod needs.
fn free_seats(picture: &Picture, known: &Known) -> u32 {
    let is_web = |pod: &PodView| pod.namespace == NAMESPACE && pod.workload == DEPLOYMENT;

    let mut free = 0;
    for room in picture.rooms.iter().filter(|room| !Nodes::is_control_plane(&room.node)) {
        let others = known.pods.iter().filter(|pod| pod.node == room.node && !is_own(pod) && !is_web(pod));
        free += seats_in(room, picture).saturating_sub(others.count());
    }
    free as u32
}

impl Scaler {
    /// Takes its room from the end of the margin; `None` in a picture that has none above You.
    pub fn place(picture: &mut Picture, replicas: u32, known: &Known) -> Option<Self> {
        let you = picture.find(&Part::Learner)?.rect;
        let whole = picture.margin?;

        let h = LINE + if you.w >= ROW_MIN { BUTTON } else { 2.0 * BUTTON };
        let rect = Rect { y: you.y - STEM - h, h, ..you };
        if rect.y < whole.y {
            return None;
        }

        let rest = Rect { h: rect.y - whole.y, ..whole };
        picture.margin = Some(rest);
        picture.scaler = Some(Rect { h: h + STEM, ..rect });
        for place in picture.notices.iter_mut().filter(|place| **place == whole) {
            *place = rest;
        }
        Some(Self { rect, replicas, most: free_seats(picture, known).max(MOST_MIN) })
    }

    /// The same buttons beside another number.
    #[must_use]
    pub fn with_replicas(self, replicas: u32) -> Self {
        Self { replicas, ..self }
    }

    /// The number of replicas after a change; `None` if it stays. You may have typed more than the picture can draw.
    pub fn after(self, change: i32) -> Option<u32> {
        let wanted = self.replicas.saturating_add_signed(change).min(self.most.max(self.replicas));
        (wanted != self.replicas).then_some(wanted)
    }

    pub fn draw(self) -> Node {
        let (at, x) = (self.rect, self.rect.center().0);
        let span = |class: &str, words: &str| el("tspan", class).text(words);
        let number = span("name scaler-number", &self.replicas.to_string());

        let mut drawn = vec![path_at("scaler-stem", &format!("M0 0v{STEM}"), (x, at.bottom()))];
        if at.w >= ROW_MIN {
            let down = Rect { y: at.y + LINE, w: BUTTON + 4.0, h: BUTTON, ..at };
            let up = Rect { x: at.right() - down.w, ..down };
            drawn.extend([
                text("middle", (x, at.y + 13.0), "").kids(vec![span("caption", "Scale "), span("name", DEPLOYMENT)]),
                text("middle", (x, down.center().1 + 4.5), "").kid(number),
                self.button(1, up),
                self.button(-1, down),
            ]);
        } else {
            let up = Rect { h: BUTTON, ..at };
            let down = Rect { y: at.bottom() - BUTTON, ..up };
            let name = span("caption", &format!("{DEPLOYMENT}: "));
            drawn.extend([
                text("middle", (x, at.center().1 + 4.5), "").kids(vec![name, number]),
                self.button(1, up),
                self.button(-1, down),
            ]);
        }

        // For `js/start.js`, which counts the presses on the poster.
        el("g", "scaler").key(KEY).with("data-most", &self.most.to_string()).kids(drawn)
    }

    fn button(self, change: i32, at: Rect) -> Node {
        let (way, sign) = if change > 0 { ("up", "M-5 0H5M0-5V5") } else { ("down", "M-5 0H5") };
        let about = match self.after(change) {
            Some(replicas) => scale(&subject(), replicas),
            None if change > 0 => "The picture has no room for more pods. To go on, type kubectl scale.".to_owned(),
            None => format!("{DEPLOYMENT} wants no pods."),
        };

        let body = rect("", at, 8.0)
            .with("role", "button")
            .with("tabindex", "-1")
            .with("aria-label", &format!("Scale {DEPLOYMENT} {way}"))
            .with("aria-disabled", &self.after(change).is_none().to_string())
            .with("data-scale", &change.to_string())
            .kid(el("title", "").text(&about));
        el("g", &format!("scaler-{way}")).on_press(Control::Scale(change)).kid(body).kid(path_at("", sign, at.center()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::diagram::{Plan, Planner, Sight};
    use crate::layout::{Point, tests::ROOMS};
    use crate::pods::Form;
    use crate::poster::{first_scene, running_pod};
    use crate::still::ground;
    use lesson::spotlight::Spotlight;
    use page::cluster::Scene;
    use protocol::KubernetesNews;

    const LAPTOP: Point = (828.0, 412.0);

    fn plan(scene: &Scene, replicas: Option<u32>, size: Point) -> Plan {
        let (objects, spotlight) = (scene.known.objects.open().unwrap(), Spotlight::default());
        let mut sight = Sight::new(scene, &objects, None, &spotlight, &[]);
        sight.replicas = replicas;
        Planner::new(ground(size)).plan(&sight)
    }

    fn scaler(scene: &Scene, replicas: u32) -> Scaler {
        plan(scene, Some(replicas), LAPTOP).front.scaler.unwrap()
    }

    fn add(scene: &mut Scene, pod: PodView) {
        scene.known.take(KubernetesNews { pods: vec![pod], ..KubernetesNews::default() });
    }

    #[test]
    fn it_fits_above_you_in_every_pane_and_moves_nothing() {
        let (scene, _) = first_scene();
        for size in ROOMS {
            let (with, without) = (plan(&scene, Some(3), size), plan(&scene, None, size));
            assert_eq!(without.front.scaler, None);
            assert_eq!((&with.picture.placed, &with.picture.edges), (&without.picture.placed, &without.picture.edges));

            let at = with.front.scaler.unwrap_or_else(|| panic!("no room in {size:?}")).rect;
            let mut taken: Vec<Rect> = with.picture.placed.iter().map(|placed| placed.rect).collect();
            taken.extend(with.picture.edges.iter().filter_map(|edge| Some(edge.label?.1)));
            taken.extend(with.picture.notices.iter().chain(&with.picture.margin));
            assert!(taken.iter().all(|other| !other.overlaps(at.inset(0.1))), "{size:?}");
        }
    }

    #[test]
    fn it_stops_at_zero_and_where_the_seats_end() {
        let (mut scene, _) = first_scene();
        let most = scaler(&scene, 3).most;
        assert_eq!([1, -1, -7, 99].map(|change| scaler(&scene, 3).after(change)), [4, 2, 0, most].map(Some));
        assert_eq!((scaler(&scene, 0).after(-1), scaler(&scene, most).after(1)), (None, None));
        assert_eq!([1, -1].map(|change| scaler(&scene, 50).after(change)), [None, Some(49)]);

        // The first cluster has two pods on worker1, and one on worker2.
        for number in 4..=most {
            let node = if number % 2 == 0 { "worker2" } else { "worker1" };
            add(&mut scene, running_pod("default", &format!("web-{number}"), node));
        }
        let full = plan(&scene, Some(most), LAPTOP);
        let tiles = full.rooms.iter().flat_map(|room| &room.slots).filter(|slot| slot.form == Form::Tile);
        assert_eq!(tiles.count(), most as usize);

        add(&mut scene, PodView { workload: "db".into(), ..running_pod("default", "db", "worker1") });
        assert_eq!(scaler(&scene, 3).most, most - 1);
    }
}
