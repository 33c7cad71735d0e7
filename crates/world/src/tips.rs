//! The world's part in tips: it describes the members to the machine's rules, and runs their trials in forks.

use crate::World;
use calendar::micros::SECOND;
use machine_api::tips::{Advice, Inquiry, Member, Tact, TypedLine};
use protocol::help::Tip;

/// The world time after which a trial counts as still running, in microseconds.
const TRIAL_TIMEOUT: u64 = 3 * SECOND;
/// The budget checks of all trials for one line. This bounds their work in a large or busy cluster.
const TURNS_MAX: u32 = 2_000;

impl World {
    /// The latest command lines with an id above `after`, the oldest first.
    pub fn typed_lines(&self, after: u64) -> Vec<TypedLine> {
        self.machine.typed_lines(after)
    }

    /// The tips for one of these lines. The world stays as it is. `None` while code is loading: ask again.
    pub fn tips(&self, line: u64, tact: Tact) -> Option<Vec<Tip>> {
        let mut inquiry = Inquiry { line, tact, members: self.members_for_clients(), trials: 0 };
        let mut turns = TURNS_MAX;

        while turns > 0 {
            match self.machine.advise(&inquiry) {
                Advice::Loading => return None,
                Advice::Tips(tips) => return Some(tips),
                Advice::NeedsTrial => self.fork().run_trial(&mut turns)?,
            }
            inquiry.trials += 1;
        }
        Some(Vec::new())
    }

    /// Runs a trial until it ends, times out, or has used up `turns`. `None` if it needs code that is loading.
    fn run_trial(mut self, turns: &mut u32) -> Option<()> {
        self.stop_hashing();
        let job = self.machine.start_trial();
        let limit = self.now() + TRIAL_TIMEOUT;
        let mut in_time = || {
            *turns = turns.saturating_sub(1);
            *turns > 0
        };

        let mut next = self.now();
        while self.advance(next, &mut in_time) && job.code().is_none() && next < limit && in_time() {
            next = self.next_event().unwrap_or(limit).max(next + SECOND / 100).min(limit);
        }
        (!self.is_fetching()).then_some(())
    }

    fn members_for_clients(&self) -> Vec<Member> {
        let describe = |view: protocol::MemberView| {
            let member = self.cluster.members().iter().find(|member| member.name == view.name)?;
            let data_dir = crate::restores::local(&member.data_dir).to_owned();
            Some(Member { view, clients: member.clients.clone(), peer_port: member.peer_port, data_dir })
        };
        self.members().into_iter().filter_map(describe).collect()
    }
}
