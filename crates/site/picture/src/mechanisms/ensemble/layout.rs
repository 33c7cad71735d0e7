//! The sizes and the places of the boxes.

use super::blocks::{Blocks, Column};
use super::text::{Format, Text};
use crate::layout::{Point, Rect};

/// The room before the first column for the arrow of a request from outside the picture.
pub const ENTRANCE: f32 = 20.0;

/// How many cards, and how many frames, stand beside each other where no line has to reach them.
#[derive(Clone, Copy, PartialEq)]
pub struct Grid {
    pub cards: usize,
    pub frames: usize,
}

impl Grid {
    /// The choices, the best one first.
    pub const CARDS: [usize; 5] = [4, 3, 1, 2, 6];
    pub const FRAMES: [usize; 4] = [4, 1, 3, 2];
}

pub struct Layout<'a> {
    pub blocks: &'a Blocks<'a>,
    pub texts: &'a [Text],
    pub grid: Grid,
    pub format: Format,
}

/// The blocks of a column, placed from its corner.
struct Stack {
    cells: Vec<(usize, Rect)>,
    size: Point,
}

impl Layout<'_> {
    pub fn size(&self) -> Point {
        let (width, height) = self.size_of_all(&self.stacks(&self.blocks.columns));
        (width + self.entrance(), height)
    }

    /// The place of each block.
    pub fn places(&self, (x, y): Point) -> Vec<Rect> {
        let mut places = vec![None; self.texts.len()];
        self.place(&self.blocks.columns, (x + self.entrance(), y), 0.0, &mut places);
        places.into_iter().map(|place| place.expect("each block is in a column")).collect()
    }

    fn entrance(&self) -> f32 {
        let is_door = |kind: &str| matches!(kind, "Service" | "Ingress" | "Gateway");
        let begins_with_door = self.blocks.all.first().is_some_and(|block| is_door(&block.item.subject.kind));

        let ways = self.blocks.ensemble.trip.iter().flat_map(|trip| &trip.ways);
        let mut entered = ways.filter_map(|way| self.blocks.lineage(self.blocks.homes[*way.stops.first()?]).last());
        let is_entered = entered.any(|block| self.blocks.columns[0].blocks.contains(&block));
        if begins_with_door || is_entered { ENTRANCE } else { 0.0 }
    }

    /// The space between two blocks, and inside a frame.
    fn gap(&self) -> f32 {
        if self.format.is_dense { 5.0 } else { 8.0 }
    }

    /// The space between two columns.
    fn lane(&self) -> f32 {
        if self.format.is_dense { (self.format.width / 7.0).clamp(16.0, 56.0) } else { 42.0 }
    }

    fn size_of(&self, block: usize) -> Point {
        let (width, height) = self.texts[block].size;
        let columns = &self.blocks.all[block].columns;
        if columns.is_empty() {
            return (width, height);
        }

        let inner = self.size_of_all(&self.stacks(columns));
        (width.max(inner.0 + 2.0 * self.gap()), height + inner.1 + self.gap())
    }

    fn size_of_all(&self, stacks: &[Stack]) -> Point {
        let width: f32 = stacks.iter().map(|stack| stack.size.0 + self.lane()).sum();
        (width - self.lane(), stacks.iter().map(|stack| stack.size.1).fold(0.0, f32::max))
    }

    fn stacks(&self, columns: &[Column]) -> Vec<Stack> {
        columns.iter().map(|column| self.stack(column)).collect()
    }

    /// A table, whose cells are as wide as their column and as high as their row.
    fn stack(&self, column: &Column) -> Stack {
        let has_frames = column.blocks.iter().any(|block| self.blocks.all[*block].can_hold());
        let has_chains = column.blocks.iter().any(|block| self.blocks.all[*block].columns.len() > 2);
        let across = match (column.is_wired || has_chains, has_frames) {
            (true, _) => 1,
            (false, true) => self.grid.frames,
            (false, false) => self.grid.cards,
        };
        let sizes: Vec<Point> = column.blocks.iter().map(|block| self.size_of(*block)).collect();
        let width_at = |index: usize| sizes.iter().skip(index).step_by(across).map(|size| size.0).fold(0.0, f32::max);

        let mut stack = Stack { cells: Vec::new(), size: (0.0, -self.gap()) };
        for (row, sizes) in column.blocks.chunks(across).zip(sizes.chunks(across)) {
            let height = sizes.iter().map(|size| size.1).fold(0.0, f32::max);
            let (mut x, y) = (0.0, stack.size.1 + self.gap());

            for (index, block) in row.iter().enumerate() {
                let cell = Rect::new(x, y, width_at(index), height);
                let is_card_among_frames = has_frames && !self.blocks.all[*block].can_hold();
                let own_height = if is_card_among_frames { sizes[index].1 } else { height };
                stack.cells.push((*block, Rect::centered(cell.center(), cell.w, own_height)));
                stack.size = (stack.size.0.max(cell.right()), cell.bottom());
                x = cell.right() + self.gap();
            }
        }
        stack
    }

    /// Places columns from a corner, and widens them to fill `room`.
    fn place(&self, columns: &[Column], (mut x, top): Point, room: f32, places: &mut [Option<Rect>]) {
        let mut stacks = self.stacks(columns);
        let (width, height) = self.size_of_all(&stacks);
        let stretch = (room / width).max(1.0);

        // The highest column has no room to move, so the others follow it. Its middle is that below its heading.
        let Some(highest) = stacks.iter().position(|stack| stack.size.1 >= height) else { return };
        let first = columns[highest].blocks[0];
        let heading = if self.blocks.all[first].is_frame() { self.texts[first].size.1 - self.gap() } else { 0.0 };

        for stack in &mut stacks {
            let spare = height - stack.size.1;
            let y = top + spare.min((spare + heading) / 2.0);
            for (_, cell) in &mut stack.cells {
                *cell = Rect::new(x + cell.x * stretch, y + cell.y, cell.w * stretch, cell.h);
            }
            x += (stack.size.0 + self.lane()) * stretch;
        }

        for index in (highest..stacks.len()).chain((0..highest).rev()) {
            let cells = &mut stacks[index].cells;
            if columns[index].is_wired {
                self.align(cells, (top, top + height), places);
            }
            for (block, cell) in cells.iter() {
                places[*block] = Some(*cell);
                let corner = (cell.x + self.gap(), cell.y + self.texts[*block].size.1);
                self.place(&self.blocks.all[*block].columns, corner, cell.w - 2.0 * self.gap(), places);
            }
        }
    }

    /// Moves the cells of a column level with the blocks that they are tied to, if all are tied to placed ones.
    fn align(&self, cells: &mut [(usize, Rect)], (top, bottom): (f32, f32), places: &[Option<Rect>]) {
        let levels: Option<Vec<f32>> = cells.iter().map(|(block, _)| self.level_of_partners(*block, places)).collect();
        let Some(levels) = levels else { return };

        let mut wishes: Vec<(f32, (usize, Rect))> = levels.into_iter().zip(cells.iter().copied()).collect();
        wishes.sort_by_key(|(level, _)| *level as i32);

        // Those that want the same place share the way out of each other.
        let (mut free, mut displaced) = (f32::MIN, 0.0);
        for (cell, (level, (block, area))) in cells.iter_mut().zip(wishes) {
            *cell = (block, Rect { y: free.max(level - area.h / 2.0), ..area });
            displaced += cell.1.center().1 - level;
            free = cell.1.bottom() + self.gap();
        }

        let lift = displaced / cells.len() as f32;
        free = top;
        for (_, cell) in cells.iter_mut() {
            cell.y = free.max(cell.y - lift);
            free = cell.bottom() + self.gap();
        }
        free = bottom;
        for (_, cell) in cells.iter_mut().rev() {
            cell.y = cell.y.min(free - cell.h);
            free = cell.y - self.gap();
        }
    }

    fn level_of_partners(&self, block: usize, places: &[Option<Rect>]) -> Option<f32> {
        let ends = self.blocks.ties.iter().flat_map(|tie| [(tie.from, tie.to), (tie.to, tie.from)]);
        let own = ends.filter(|(near, _)| self.blocks.lineage(*near).any(|it| it == block));
        let levels: Vec<f32> = own.filter_map(|(_, far)| Some(places[far]?.center().1)).collect();

        (!levels.is_empty()).then(|| levels.iter().sum::<f32>() / levels.len() as f32)
    }
}
