//! What a command line has asked of etcd, read from its requests and their responses.

use super::{Alarm, ListedMember, Permission, Span, Version};
use crate::TerminalId;
use serde::{Deserialize, Serialize};

/// The latest line of a terminal that has used etcd's tools.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LastCommand {
    /// Differs from line to line.
    pub id: u64,
    pub terminal: TerminalId,
    /// `None` while it runs.
    pub exit_code: Option<i32>,
    /// As whom it has logged in.
    pub user: Option<String>,
    pub uses_tls: bool,
    /// Version 2 of the API has a store of its own, and its requests are no deeds.
    pub uses_version_2: bool,
    /// Whether its requests went to another cluster than that of the member that is shown.
    pub is_elsewhere: bool,
    /// Its latest requests, oldest first. A login only appears if nothing has followed it.
    pub deeds: Vec<Deed>,
    pub has_earlier_deeds: bool,
    pub reports: Vec<ToolReport>,
}

/// What only the tool knows about its work. Paths are as they were typed, and sizes in bytes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ToolReport {
    /// The error is empty for a healthy endpoint.
    Health {
        endpoint: String,
        error: String,
    },
    Saved {
        path: String,
        bytes: u64,
    },
    Inspected {
        path: String,
        revision: i64,
        keys: u64,
        bytes: u64,
    },
    Restored {
        path: String,
        data_dir: String,
        revision: i64,
        keys: u64,
    },
}

/// A request, and what has become of it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Deed {
    /// The name of the member that was asked.
    pub member: String,
    /// Without a response, the fields that come from it are empty.
    pub action: Action,
    pub progress: Progress,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Progress {
    Waiting,
    /// With the revision of the store afterward. A stream is done once it has answered.
    Done(i64),
    /// With etcd's message.
    Refused(Refusal, String),
    /// The client has given up or lost its connection, so a write may or may not have happened.
    Unanswered,
}

/// Why etcd has refused a request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Refusal {
    /// The permission that the user lacks; `None` if the request needs the role `root`, or concerns a lease's keys.
    Permission(Option<Permission>),
    NoUser,
    Compacted,
    FutureRevision,
    NoSpace,
    /// The request has timed out or lost its leader, so a write may still happen.
    Unavailable,
    Other,
}

/// A kind of request. Times to live are in seconds, and sizes in bytes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Action {
    Keys(Operation),
    Transaction {
        comparisons: Vec<Comparison>,
        /// Whether all comparisons held.
        succeeded: bool,
        success: Vec<Operation>,
        failure: Vec<Operation>,
    },
    /// The transaction with which a client joins the queue of a lock or an election.
    Claim {
        name: Vec<u8>,
        key: Vec<u8>,
        is_election: bool,
    },
    /// With the first of the versions that it has dropped.
    Compact {
        revision: i64,
        dropped: Vec<Version>,
        count: u64,
    },
    /// With the latest events. `from` is 0 for changes from now on.
    Watch {
        span: Span,
        from: i64,
        events: Vec<Version>,
        count: u64,
    },
    GrantLease {
        id: i64,
        ttl: i64,
    },
    /// With the first of the keys that it has deleted.
    RevokeLease {
        id: i64,
        deleted: Vec<Version>,
        count: u64,
    },
    /// `ttl` is 0 for a lease that does not exist.
    RenewLease {
        id: i64,
        ttl: i64,
    },
    /// `left` is -1 for a lease that does not exist.
    InspectLease {
        id: i64,
        left: i64,
        ttl: i64,
        lists_keys: bool,
    },
    ListLeases {
        count: u64,
    },
    ListMembers(Vec<ListedMember>),
    ChangeMember(MemberChange, ListedMember),
    Status {
        is_leader: bool,
        version: String,
        size: u64,
        size_in_use: u64,
        term: u64,
        index: u64,
    },
    Hash(u32),
    Defragment {
        before: u64,
        after: u64,
    },
    Snapshot {
        revision: i64,
        keys: u64,
    },
    ListAlarms(Vec<Alarm>),
    RaiseAlarm(Vec<Alarm>),
    DisarmAlarm(Vec<Alarm>),
    Users(UserAction),
    /// By the name of its method.
    Other(String),
}

/// A request on keys, alone or in a transaction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Operation {
    Read(Read),
    /// `before` is the value that it has replaced, and `lease` is 0 for none.
    Put {
        key: Vec<u8>,
        value: String,
        lease: i64,
        before: Option<String>,
    },
    /// With the first of the keys, as they were before.
    Delete {
        span: Span,
        deleted: Vec<Version>,
        count: u64,
    },
}

impl Operation {
    /// The keys that it refers to.
    pub fn span(&self) -> Span {
        match self {
            Self::Read(Read { span, .. }) | Self::Delete { span, .. } => span.clone(),
            Self::Put { key, .. } => Span::Key(key.clone()),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Read {
    pub span: Span,
    /// 0 for the current one.
    pub revision: i64,
    pub form: ReadForm,
    pub is_serializable: bool,
    /// The field by which the keys are sorted (`None` for the key), and whether the order is descending.
    pub order: (Option<Field>, bool),
    /// The first keys of the response, in its order.
    pub found: Vec<Version>,
    /// The number of keys in the response, and in the span.
    pub returned: u64,
    pub count: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReadForm {
    Values,
    KeysOnly,
    CountOnly,
}

/// A condition of a transaction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Comparison {
    pub span: Span,
    pub field: Field,
    pub relation: Relation,
    pub operand: String,
    /// The field of the first key; `None` if there was no key.
    pub found: Option<String>,
    /// `None` if the store no longer knows.
    pub held: Option<bool>,
}

/// Something that etcd stores about a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Field {
    Value,
    Version,
    CreateRevision,
    ModRevision,
    Lease,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Relation {
    Equal,
    NotEqual,
    Less,
    Greater,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MemberChange {
    Add,
    Remove,
    Update,
    Promote,
    Lead,
}

/// A request about users and roles.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum UserAction {
    Enable,
    Disable,
    Status,
    LogIn(String),
    AddUser(String),
    ShowUser(String),
    ListUsers,
    DeleteUser(String),
    ChangePassword(String),
    GrantRole { user: String, role: String },
    RevokeRole { user: String, role: String },
    AddRole(String),
    ShowRole(String),
    ListRoles,
    DeleteRole(String),
    GrantPermission { role: String, permission: Permission },
    RevokePermission { role: String, span: Span },
}
