//! What the latest calls of clients have changed, whichever API they used. etcd does not keep this.

use std::collections::VecDeque;

use sim::NodeId;

use super::Server;
use super::proposals::Caller;
use crate::apply::{Applied, Op};
use crate::rpc::{AlarmAction, Response};
use crate::v2::Action;

/// A receipt only has to last until its response has arrived.
const KEPT: usize = 64;

/// What a call has changed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Receipt {
    /// The keys that have a version with this revision.
    Revision(i64),
    /// A key of version 2 of the API.
    V2 {
        /// Its path.
        key: String,
        /// Whether it is gone.
        is_deleted: bool,
    },
    /// The old revisions.
    Compaction,
    /// Something else besides the keys.
    Other,
}

/// With the client and the id of each call, oldest first.
#[derive(Clone, Debug, Default)]
pub(crate) struct Receipts(VecDeque<(NodeId, u64, Receipt)>);

impl Receipts {
    /// Notes an entry that has left the store at `revision`.
    pub(crate) fn applied(&mut self, caller: &Caller, op: &Op, applied: &Applied, revision: i64) {
        if !applied.changes.is_empty() {
            self.add(caller, Receipt::Revision(revision));
        }
        for notice in &applied.key_changes {
            let is_deleted = match notice.event.action {
                Action::Get | Action::Expire => continue,
                Action::Delete | Action::CompareAndDelete => true,
                Action::Create | Action::Set | Action::Update | Action::CompareAndSwap => false,
            };
            self.add(caller, Receipt::V2 { key: notice.event.node.key.clone(), is_deleted });
        }

        // The responses to these do not tell a change from a question.
        let is_change = match op {
            Op::Alarm(alarm) => alarm.action != AlarmAction::Get && matches!(applied.result, Some(Ok(_))),
            Op::V2Auth(_) => applied.page.as_ref().is_some_and(|page| page.status < 400),
            Op::ClusterVersionSet { .. } | Op::DowngradeInfoSet { .. } => true,
            _ => false,
        };
        if is_change {
            self.add(caller, Receipt::Other);
        }
    }

    /// Notes a call that has succeeded.
    pub(crate) fn answered(&mut self, caller: &Caller, response: &Response) {
        if matches!(response, Response::Compact(_)) {
            return self.add(caller, Receipt::Compaction);
        }

        let is_change = matches!(
            response,
            Response::Defragment(_)
                | Response::MoveLeader(_)
                | Response::LeaseGrant(_)
                | Response::LeaseRevoke(_)
                | Response::MemberAdd(_)
                | Response::MemberRemove(_)
                | Response::MemberUpdate(_)
                | Response::MemberPromote(_)
                | Response::AuthEnable(_)
                | Response::AuthDisable(_)
                | Response::UserAdd(_)
                | Response::UserDelete(_)
                | Response::UserChangePassword(_)
                | Response::UserGrantRole(_)
                | Response::UserRevokeRole(_)
                | Response::RoleAdd(_)
                | Response::RoleDelete(_)
                | Response::RoleGrantPermission(_)
                | Response::RoleRevokePermission(_)
        );
        if is_change {
            self.add(caller, Receipt::Other);
        }
    }

    fn add(&mut self, caller: &Caller, receipt: Receipt) {
        if self.0.len() == KEPT {
            self.0.pop_front();
        }
        self.0.push_back((caller.node, caller.call, receipt));
    }
}

impl Server {
    /// What a call has changed that this member has just answered.
    pub fn receipts(&self, client: NodeId, call: u64) -> impl Iterator<Item = &Receipt> {
        let all = self.process.iter().flat_map(|process| &process.receipts.0);
        all.filter(move |(node, id, _)| (*node, *id) == (client, call)).map(|(.., receipt)| receipt)
    }
}
