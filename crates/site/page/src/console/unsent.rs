//! A line that you have not entered stays with the cluster and the terminal for which you have typed it.

use super::line::Line;
use protocol::TerminalId;

/// Where the input line leads.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Seat {
    /// Its ID in the store.
    pub cluster: String,
    pub terminal: TerminalId,
}

#[derive(Debug, Default)]
pub struct Unsent {
    /// `None` while the page does not have its cluster.
    seat: Option<Seat>,
    hidden: Vec<(Seat, Line)>,
}

impl Unsent {
    /// Keeps the line that is shown, and returns the one to show at another seat.
    pub fn turn_to(&mut self, next: Option<Seat>, shown: Line) -> Line {
        match std::mem::replace(&mut self.seat, next) {
            _ if shown.text.is_empty() => {}
            Some(left) => self.hidden.push((left, shown)),
            // It was typed for the cluster that has now arrived.
            None => {
                self.take();
                return shown;
            }
        }
        self.take().unwrap_or_default()
    }

    /// Drops the line of a terminal that has been closed.
    pub fn forget(&mut self, closed: TerminalId) {
        if let Some(Seat { cluster, .. }) = &self.seat {
            self.hidden.retain(|(seat, _)| seat.cluster != *cluster || seat.terminal != closed);
        }
    }

    fn take(&mut self) -> Option<Line> {
        let position = self.hidden.iter().position(|(seat, _)| Some(seat) == self.seat.as_ref())?;
        Some(self.hidden.remove(position).1)
    }
}
