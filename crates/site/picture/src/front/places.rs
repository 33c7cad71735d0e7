//! The layout below the workers: the Service, the name server, a notice, and the list of records if it stands alone.

use crate::layout::{Picture, Rect, TOOLS, TWO_LINES};
use crate::records::{self, Place};

/// The width of the name server.
pub const NAME_SERVER: f32 = 124.0;
const GAP: f32 = 5.0;
/// The space between the list and the Service beside it.
const AISLE: f32 = 16.0;
/// The least width at which the list has the Service beside it.
const BESIDE: f32 = 640.0;

/// What a picture has below its nodes.
#[derive(Clone, Copy, Debug)]
pub struct Below {
    /// The rows of a list that stands alone; 0 without one.
    pub rows: usize,
    /// The height of the Service; 0 without one.
    pub service: f32,
    /// Whether the name server and a notice have a line of their own, where they have no room beside the Service.
    pub has_foot: bool,
    /// The width that the tools take in the bottom right corner.
    pub tools: f32,
    /// The height of a row.
    pub pitch: f32,
}

impl Below {
    /// That of a whole diagram.
    pub fn of(picture: &Picture, rows: usize) -> Self {
        let service = match picture.height {
            545.0.. => TWO_LINES + 4.0,
            395.0.. => TWO_LINES,
            _ => picture.target.max(26.0),
        };
        Self { rows, service, has_foot: rows > 0 || picture.height >= 440.0, tools: TOOLS.0, pitch: picture.target }
    }

    fn list(self) -> f32 {
        if self.rows > 0 { Place::height(self.rows, self.pitch) } else { 0.0 }
    }

    fn foot(self) -> f32 {
        if self.has_foot { self.pitch.max(TOOLS.1) } else { 0.0 }
    }

    pub fn height(self, width: f32) -> f32 {
        let stacked = |heights: &[f32]| heights.iter().filter(|it| **it > 0.0).fold(-GAP, |sum, it| sum + GAP + it);
        if width < BESIDE {
            stacked(&[self.service, self.list(), self.foot()]).max(0.0)
        } else if self.rows > 0 {
            self.list().max(stacked(&[self.service, self.foot()]))
        } else if self.service > 0.0 {
            self.service
        } else {
            self.foot()
        }
    }

    /// Gives everything its place from the top of an area, and returns where that ends.
    pub fn place(self, picture: &mut Picture, mut area: Rect) -> f32 {
        area.h = self.height(area.w);
        let bottom = area.bottom();
        if area.w >= BESIDE && self.rows == 0 {
            let (left, line) = (NAME_SERVER + GAP, Rect { w: area.w - self.tools, ..area });
            picture.name_server =
                Some(Rect::centered((area.x + NAME_SERVER / 2.0, area.center().1), NAME_SERVER, self.pitch.max(26.0)));
            picture.strip = Some(Rect { x: line.x + left, w: line.w - left, ..line });
            picture.notices.extend(picture.margin);
            picture.notices.push(line);
            return bottom;
        }

        let mut foot_top = bottom - self.foot();
        let has_front = self.service > 0.0 || self.has_foot;
        if self.rows > 0 && area.w >= BESIDE && has_front {
            let w = records::WIDTH.min(area.w / 2.0 - AISLE);
            picture.list = Some(Place::alone(Rect { w, ..area }, self.rows, self.pitch));
            area = Rect { x: area.x + w + AISLE, w: area.w - w - AISLE, ..area };
            foot_top = foot_top.min(area.y + self.service + 2.0 * GAP);
        } else if self.rows > 0 {
            let (w, top) =
                (area.w.min(1.25 * records::WIDTH), if self.service > 0.0 { self.service + GAP } else { 0.0 });
            let frame = Rect { x: area.center().0 - w / 2.0, y: area.y + top, w, ..area };
            picture.list = Some(Place::alone(frame, self.rows, self.pitch));
        }

        let strip = Rect { w: area.w - if self.has_foot { 0.0 } else { self.tools }, h: self.service, ..area };
        picture.strip = Some(strip);
        if self.has_foot {
            let foot = Rect { y: foot_top, w: area.w - self.tools, h: self.foot(), ..area };
            picture.name_server = Some(Rect { w: NAME_SERVER, ..foot });
            picture.notices.push(Rect {
                x: foot.x + NAME_SERVER + 2.0 * GAP,
                w: foot.w - NAME_SERVER - 2.0 * GAP,
                ..foot
            });
            picture.notices.push(foot);
        } else {
            picture.notices.push(strip);
        }
        bottom
    }
}
