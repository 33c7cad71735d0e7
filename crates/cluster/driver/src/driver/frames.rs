//! Puts together the frames of a driver: what has changed since the page got the last one.

use super::{CONSOLE_MAX, Driver, SentState};
use protocol::{CommandView, ConsoleChunk, Frame, FromWorld};

/// The most messages in a frame.
const WIRE_MAX: usize = 256;

impl Driver {
    /// Takes pending output, up to the limit of a frame.
    fn console(&mut self) -> Vec<ConsoleChunk> {
        let (mut console, mut budget) = (Vec::new(), CONSOLE_MAX);
        while budget > 0 {
            let Some(chunk) = self.printed.pop() else {
                console.extend(self.dots.end(&self.world));
                console.extend(self.world.take_console(budget));
                console.extend(self.dots.advance(&self.world));
                break;
            };
            budget = budget.saturating_sub(chunk.text.len());
            console.push(chunk);
        }
        // The page waits for the rest of a long output.
        if console.iter().map(|chunk| chunk.text.len()).sum::<usize>() >= CONSOLE_MAX {
            self.help.is_output_pending = true;
            self.time.unattended = 0;
        }
        self.shown.extend(console.iter().cloned());
        console
    }

    pub(super) fn frame(&mut self, out: &mut Vec<FromWorld>) {
        let slow = !self.playing || self.speed <= protocol::SLOW;
        self.observer.report_changes(&self.world, slow, self.time.past, out);
        let members = self.world.members();
        let changes =
            self.reporter.as_mut().and_then(|reporter| reporter.changes(&self.world)).map(FromWorld::Kubernetes);
        let details = self.inspected.as_ref().and_then(|component| self.details(component));
        let (wire, wire_skipped) =
            reports::messages::wire::since(self.world.cluster(), &mut self.last_sent.wire, WIRE_MAX);
        let console = self.console();
        let prompts = self.world.prompts();
        let commands = self.world.commands();
        let clock = (self.playing, self.speed);
        let changed = self.last_sent.now != Some(self.world.now())
            || self.last_sent.clock != Some(clock)
            || self.last_sent.members != members
            || self.last_sent.prompts != prompts
            || self.last_sent.commands != commands
            || self.last_sent.details != details
            || !console.is_empty();
        if !changed {
            return out.extend(changes);
        }
        let news_of =
            |all: &[CommandView]| all.iter().filter(|c| !self.last_sent.commands.contains(c)).cloned().collect();
        let frame = Frame {
            now: self.world.now(),
            playing: self.playing,
            speed: self.speed,
            members: members.clone(),
            wire,
            wire_skipped,
            console,
            prompts: prompts.iter().filter(|p| !self.last_sent.prompts.contains(p)).cloned().collect(),
            commands: news_of(&commands),
            lines: self.sent_records.news(&self.world),
            sales: self.world.cluster().sales(),
            details: details.clone(),
        };
        self.time.reported.take_if(|_| !frame.commands.is_empty());
        out.push(FromWorld::Frame(frame));
        // Messages come first, followed by their effects.
        out.extend(changes);
        self.last_sent = SentState {
            now: Some(self.world.now()),
            clock: Some(clock),
            members,
            prompts,
            commands,
            details,
            wire: self.last_sent.wire,
        };
    }
}
