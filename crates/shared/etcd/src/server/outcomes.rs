//! What became of the latest entries of the log. etcd does not keep this; only the views read it.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use crate::rpc::{Response, Status};

/// The number of entries whose outcome is kept.
pub(crate) const KEPT: usize = 50;

/// What happened when an entry was applied.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    /// It took effect. For a transaction, all comparisons held.
    Done,
    /// A comparison of a transaction failed, so its second branch ran.
    SecondBranch,
    /// It changed nothing, for this reason.
    Refused(String),
}

impl Outcome {
    pub(crate) fn of(result: Option<&Result<Response, Status>>) -> Self {
        match result {
            Some(Err(status)) => Self::refused(status),
            Some(Ok(Response::Txn(response))) if !response.succeeded => Self::SecondBranch,
            _ => Self::Done,
        }
    }

    /// The outcome of a request of version 2 of the API, which is answered over HTTP.
    pub(crate) fn of_page(page: &net::HttpResponse) -> Self {
        if page.status < 400 { Self::Done } else { Self::Refused(format!("HTTP status {}", page.status)) }
    }

    pub(crate) fn refused(status: &Status) -> Self {
        Self::Refused(status.message.trim_start_matches("etcdserver: ").to_owned())
    }
}

/// The outcomes by log index, oldest first.
#[derive(Clone, Debug, Default)]
pub(crate) struct Outcomes(VecDeque<(u64, Outcome)>);

impl Outcomes {
    pub(crate) fn record(&mut self, index: u64, outcome: Outcome) {
        // After a power cut, entries are applied again.
        while self.0.back().is_some_and(|(latest, _)| *latest >= index) {
            self.0.pop_back();
        }
        if self.0.len() == KEPT {
            self.0.pop_front();
        }
        self.0.push_back((index, outcome));
    }

    pub(crate) fn get(&self, index: u64) -> Option<&Outcome> {
        let position = self.0.binary_search_by_key(&index, |(index, _)| *index).ok()?;
        self.0.get(position).map(|(_, outcome)| outcome)
    }
}
