//! How the objects fit their pane. They first get denser, then smaller; then long lists fold, and at last details go.

use super::RING;
use super::blocks::{Blocks, Limits};
use super::layout::{Grid, Layout};
use super::text::{self, Format};
use crate::mechanisms::figure::{LEGIBLE, Pane};
use protocol::mechanisms::{Ensemble, Query};

/// Each shows less than the one before it.
const LIMITS: [Limits; 12] = [
    Limits { replicas: 12, others: 16, has_details: true },
    Limits { replicas: 8, others: 12, has_details: true },
    Limits { replicas: 6, others: 8, has_details: true },
    Limits { replicas: 4, others: 8, has_details: true },
    Limits { replicas: 3, others: 6, has_details: true },
    Limits { replicas: 2, others: 6, has_details: true },
    Limits { replicas: 1, others: 4, has_details: true },
    Limits { replicas: 4, others: 8, has_details: false },
    Limits { replicas: 2, others: 6, has_details: false },
    Limits { replicas: 1, others: 4, has_details: false },
    Limits { replicas: 1, others: 3, has_details: false },
    Limits { replicas: 1, others: 2, has_details: false },
];
/// A plan leaves room for this many pods if it can, because most lessons go on to add some.
const PODS_EXPECTED: usize = 4;

/// One way to draw the objects.
#[derive(Clone, Copy, PartialEq)]
pub struct Plan {
    pub limits: Limits,
    pub format: Format,
    pub grid: Grid,
    pub scale: f32,
}

impl Plan {
    /// The plan that shows the most. It is the `held` one for as long as that fits, and never larger.
    pub fn choose(ensemble: &Ensemble, query: &Query, pane: Pane, held: Option<Self>) -> Self {
        let pane = held.map_or(pane, |held| pane.up_to(held.scale));
        if held.is_none()
            && let Some(plan) = with_room_to_grow(ensemble, query, pane)
        {
            return plan;
        }

        let mut best = Self::none();
        for limits in LIMITS {
            if let Some(kept) = held.map(|held| Self { limits, ..held }).filter(|it| it.fits(ensemble, query, pane)) {
                return kept;
            }

            best = largest(&Blocks::of(ensemble, query, limits), pane, best);
            if best.scale >= LEGIBLE {
                break;
            }
        }
        // With more columns than a phone has room for, it scrolls.
        Self { scale: best.scale.max(LEGIBLE), ..best }
    }

    fn none() -> Self {
        Self { limits: LIMITS[0], format: Format::ALL[0], grid: Grid { cards: 1, frames: 1 }, scale: 0.0 }
    }

    pub fn fits(self, ensemble: &Ensemble, query: &Query, pane: Pane) -> bool {
        let blocks = Blocks::of(ensemble, query, self.limits);
        let texts = text::of(&blocks, self.format);
        scale_of(&Layout { blocks: &blocks, texts: &texts, grid: self.grid, format: self.format }, pane) >= self.scale
    }

    pub fn shows_all(self) -> bool {
        self.limits == LIMITS[0]
    }
}

fn scale_of(layout: &Layout, pane: Pane) -> f32 {
    let (width, height) = layout.size();
    pane.scale_for((width + 2.0 * RING, height + 2.0 * RING))
}

fn with_room_to_grow(ensemble: &Ensemble, query: &Query, pane: Pane) -> Option<Plan> {
    let pods = || ensemble.items.iter().filter(|item| item.subject.kind == "Pod");
    let last = pods().next_back()?;
    let siblings = pods().filter(|pod| pod.within == last.within).count();

    let mut grown = ensemble.clone();
    grown.items.extend(std::iter::repeat_n(last.clone(), PODS_EXPECTED.saturating_sub(siblings)));
    let plan = largest(&Blocks::of(&grown, query, LIMITS[0]), pane, Plan::none());

    (plan.scale >= pane.full_scale() && !plan.format.is_dense).then_some(plan)
}

/// The largest plan with the first arrangement of frames that is legible, unless `best` is larger.
fn largest(blocks: &Blocks, pane: Pane, mut best: Plan) -> Plan {
    let settings = Format::ALL.map(|format| (format, text::of(blocks, format)));

    for frames in Grid::FRAMES {
        for (format, texts) in &settings {
            if format.is_narrow() && best.scale >= LEGIBLE || format.is_cramped() && frames > 1 {
                break;
            }
            for grid in Grid::CARDS.map(|cards| Grid { cards, frames }) {
                let scale = scale_of(&Layout { blocks, texts, grid, format: *format }, pane);
                if scale > best.scale {
                    best = Plan { limits: blocks.limits, format: *format, grid, scale };
                }
            }
        }
        if best.scale >= LEGIBLE {
            break;
        }
    }
    best
}
