//! The dimensions of the diagram in each of its shapes.

use super::layout::{Point, Rect, Shape};

/// The dimensions that differ between the two shapes.
pub struct Plan {
    pub size: (f32, f32),
    pub learner: Rect,
    pub control_plane: Rect,
    /// In the order of [`CONTROL_PLANE`].
    pub parts: [Rect; 3],
    pub ring: Ring,
    /// The kubelet, kube-proxy and the container runtime of the control plane node.
    pub own: [Rect; 3],
    pub workers: [Rect; 2],
    /// The same three in a worker, relative to its corner.
    pub within: [Rect; 3],
}

/// The ellipse on which the members are placed.
pub struct Ring {
    pub center: Point,
    radii: Point,
    card: Point,
}

impl Plan {
    /// The dimensions for a shape.
    pub fn of(shape: Shape) -> &'static Self {
        match shape {
            Shape::Wide => &WIDE,
            Shape::Tall => &TALL,
        }
    }
}

impl Ring {
    /// The position of a member. The first one is at the top; the others follow clockwise.
    pub fn card(&self, index: usize, count: usize) -> Rect {
        let (w, h) = self.card;
        let (x, y) = self.center;
        let (rx, ry) = self.radii;
        // Five cards on an ellipse would overlap, so they are in three rows.
        let (right, down) = match count {
            // A single member has room for any name.
            0 | 1 => return Rect::centered(self.center, w + 78.0, h),
            6.. => return self.cell(index, count),
            5 => [(0.0, -1.05), (0.86, -0.08), (0.82, 0.89), (-0.82, 0.89), (-0.86, -0.08)][index % 5],
            4 => [(-0.84, -0.72), (0.84, -0.72), (0.84, 0.72), (-0.84, 0.72)][index % 4],
            // The corners of a triangle. It leaves the lower half of its circle partly empty, so it is placed a little
            // lower.
            _ => [(0.0, -0.78), (0.866, 0.72), (-0.866, 0.72)][index % 3],
        };
        Rect::centered((x + rx * right, y + ry * down), w, h)
    }

    /// With more than five members, the cards fill the space in rows, and are smaller if necessary.
    fn cell(&self, index: usize, count: usize) -> Rect {
        const GAP: f32 = 8.0;
        let (w, h) = self.card;
        let (rx, ry) = self.radii;
        let columns: usize = if count > 9 { 4 } else { count.div_ceil(3) };
        let rows = count.div_ceil(columns);
        // A learner can only start a few members, so the conversion is exact.
        let part = |room: f32, parts: usize| (room + GAP) / parts as f32;
        let (across, down) = (part(1.72 * rx + w, columns), part(1.94 * ry + h, rows));
        let (left, top) = (self.center.0 - 0.86 * rx - w / 2.0, self.center.1 - 1.05 * ry - h / 2.0);
        let (row, column) = (index / columns, index % columns);
        Rect::new(left + across * column as f32, top + down * row as f32, across - GAP, (down - GAP).min(h))
    }
}

// As wide as the pane beside the notes on a common screen, so that the text is not scaled down.
const WIDE: Plan = Plan {
    size: (796.0, 362.0),
    learner: Rect::new(6.0, 130.0, 106.0, 92.0),
    control_plane: Rect::new(128.0, 6.0, 456.0, 350.0),
    parts: [
        Rect::new(142.0, 90.0, 428.0, 36.0),
        Rect::new(360.0, 34.0, 210.0, 36.0),
        Rect::new(142.0, 34.0, 210.0, 36.0),
    ],
    ring: Ring { center: (283.0, 246.0), radii: (88.0, 78.0), card: (134.0, 68.0) },
    own: [
        Rect::new(442.0, 152.0, 128.0, 36.0),
        Rect::new(442.0, 204.0, 128.0, 36.0),
        Rect::new(442.0, 256.0, 128.0, 36.0),
    ],
    workers: [Rect::new(624.0, 6.0, 166.0, 168.0), Rect::new(624.0, 188.0, 166.0, 168.0)],
    within: [
        Rect::new(14.0, 30.0, 138.0, 36.0),
        Rect::new(14.0, 75.0, 138.0, 36.0),
        Rect::new(14.0, 120.0, 138.0, 36.0),
    ],
};

const TALL: Plan = Plan {
    size: (400.0, 706.0),
    learner: Rect::new(130.0, 6.0, 140.0, 58.0),
    control_plane: Rect::new(6.0, 84.0, 388.0, 430.0),
    parts: [
        Rect::new(18.0, 172.0, 364.0, 38.0),
        Rect::new(216.0, 114.0, 166.0, 38.0),
        Rect::new(18.0, 114.0, 190.0, 38.0),
    ],
    ring: Ring { center: (200.0, 342.0), radii: (92.0, 82.0), card: (134.0, 68.0) },
    own: [
        Rect::new(18.0, 462.0, 92.0, 38.0),
        Rect::new(118.0, 462.0, 112.0, 38.0),
        Rect::new(238.0, 462.0, 144.0, 38.0),
    ],
    workers: [Rect::new(6.0, 530.0, 188.0, 170.0), Rect::new(206.0, 530.0, 188.0, 170.0)],
    within: [
        Rect::new(14.0, 30.0, 160.0, 36.0),
        Rect::new(14.0, 75.0, 160.0, 36.0),
        Rect::new(14.0, 120.0, 160.0, 36.0),
    ],
};
