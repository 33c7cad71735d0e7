//! Reports the chains of restores.

use protocol::objects::Packed;
use protocol::restore::{Reload, RestoreChain};
use protocol::{CommandState, CommandView, FromWorld, Inside};
use world::World;
use world::cluster::Member;

/// Tells the page when the chains change. Finding them is expensive, so it only looks after a command or a start.
#[derive(Default)]
pub(crate) struct RestoreReporter {
    /// The latest command that had ended, unless the page looks further back, and the directory of each running member,
    /// with whether it serves yet, and who has read its data.
    examined: (Option<u64>, Vec<(String, bool, Reload)>),
    shown: Vec<RestoreChain>,
}

impl RestoreReporter {
    /// `past` is the world time at which the page looks back.
    pub fn changes(&mut self, world: &World, past: Option<u64>) -> Option<FromWorld> {
        let end_of = |command: CommandView| match command.state {
            CommandState::Ended { at, .. } => Some((at, command.id)),
            _ => None,
        };
        let latest = world.commands().into_iter().filter_map(end_of).max()?;

        // A moment has no files, so the chains only hold since the last command and the last start.
        let valid_from = world.data_change_times().fold(latest.0, u64::max);
        let is_valid = past.is_none_or(|at| at >= valid_from);

        let running = world.cluster().members().iter().filter(|member| world.cluster().is_running(member.node));
        let describe = |member: &Member| {
            let is_published = world.cluster().server(member.node).is_some_and(|server| server.is_published());
            (member.data_dir.clone(), is_published, world.reload_from(member))
        };
        let now = (is_valid.then_some(latest.1), running.map(describe).collect());
        if std::mem::replace(&mut self.examined, now) == self.examined {
            return None;
        }

        let chains = if is_valid { world.restore_chains() } else { Vec::new() };
        self.shown = Some(chains).filter(|chains| *chains != self.shown)?;
        Some(FromWorld::Inside(Inside::Restores(Packed::of(&self.shown))))
    }
}
