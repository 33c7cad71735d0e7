//! The sales of a lesson's cash register, which is a client of etcd.

use serde::{Deserialize, Serialize};

/// How the cash register has fared since it was switched on.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sales {
    pub sold: u64,
    pub lost: u64,
    /// The customers whose sales have no outcome yet.
    pub waiting: usize,
    /// The latest ones, oldest first.
    pub outages: Vec<Outage>,
}

/// A time in which it has lost every sale. Times are world times in microseconds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outage {
    /// When the first of those sales began.
    pub began_at: u64,
    /// When a sale succeeded again; `None` while it lasts.
    pub ended_at: Option<u64>,
    pub lost: u64,
    /// Why it has lost the latest one.
    pub reason: Reason,
}

/// Why a sale is lost.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reason {
    /// At most half of the members were running.
    MembersDown,
    /// The database has reached its quota.
    NoSpace,
    /// No member has completed it in time.
    TimedOut,
}
