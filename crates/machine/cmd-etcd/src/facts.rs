//! What `etcdctl` and `etcdutl` record about a run, for tips. They also record each `Status` with which a member
//! refuses a request.

use etcd::rpc::{Member, Permission, Request, Response, Status, errors};
use machine_api::tips::Setback;
use protocol::store::ToolReport;

pub use crate::v2::failure::Failure as V2Failure;

/// The most keys of a [`Reply`], and the most bytes of each.
const KEYS_MAX: usize = 1_000;
const KEY_LENGTH_MAX: usize = 256;

/// The commands of the tool that has run.
pub struct Declaration {
    pub root: &'static crate::flags::Command,
    pub version: cobra::Version,
    /// The environment variables that are meant for etcd's tools.
    pub variables: Vec<(String, String)>,
}

/// `ETCDCTL_API` or the release has selected another version of the API than 3.
pub struct OtherApi {
    pub value: String,
    /// Whether the variable is missing or empty.
    pub is_default: bool,
    /// Whether the line names a command of version 3, with valid flags.
    pub fits_version_3: bool,
}

/// The declaration of a command of version 2 that a line has named. A failed request is recorded as a [`V2Failure`].
pub struct V2Command {
    /// Such as `etcdctl member add`.
    pub title: String,
    /// Such as `<key> <value>`.
    pub arguments: &'static str,
    /// The names of flags, without hyphens.
    pub flags: Vec<&'static str>,
    pub global_flags: Vec<&'static str>,
    /// What follows the command in the line.
    pub words: Vec<String>,
}

/// Whom a command asks, and as whom, whether flags, variables or defaults say so.
pub struct Connection {
    pub endpoints: Vec<String>,
    /// Empty without a login.
    pub user: String,
}

/// An environment variable sets a flag that the line also has.
pub struct ConflictingVariable(pub String);

/// Why `etcd` has ended before it served.
pub enum StartFailure {
    /// `listening` is the value of `--listen-client-urls`.
    NoAdvertisedClientUrls {
        listening: String,
    },
    PortTaken(u16),
    /// It should listen on this address, which is not one of the machine.
    ForeignAddress(String),
    /// `--initial-cluster` has other names than the server's.
    NotInCluster {
        name: String,
        members: Vec<String>,
    },
    /// `--initial-cluster` has the server's name with this URL, which the server does not advertise.
    OtherPeerUrl {
        listed: String,
    },
}

/// Why the file that a command names is of no use as a snapshot.
pub enum UnreadableSnapshot {
    /// With gzip.
    Compressed,
    /// It begins like one, but is cut short or overwritten.
    Damaged,
    OtherFile,
}

/// What is wrong with the input of `txn`.
pub enum InvalidTransaction {
    /// It ends before the third blank line.
    Unfinished,
    Comparison(String),
    Request(String),
}

/// `txn` has panicked on a comparison of a lease, although it is well-formed.
pub struct LeaseComparison;

/// The client itself has refused a request for its size.
pub struct TooLargeToSend;

/// The gist of a successful response.
pub enum Reply {
    Keys {
        first: Vec<String>,
        count: i64,
        revision: i64,
    },
    Deleted(i64),
    Members(Vec<Member>),
    Leases(Vec<i64>),
    Granted {
        id: i64,
        seconds: i64,
    },
    /// In seconds; -1 for a lease that does not exist.
    TimeToLive(i64),
    /// Of users or roles.
    Names(Vec<String>),
    /// Of a role.
    Permissions(Vec<Permission>),
    Other,
}

impl Reply {
    pub(crate) fn new(response: &Response) -> Self {
        match response {
            Response::Range(range) => {
                let short = range.kvs.iter().take(KEYS_MAX).filter(|pair| pair.key.len() <= KEY_LENGTH_MAX);
                let first = short.map(|pair| String::from_utf8_lossy(&pair.key).into_owned()).collect();
                Self::Keys { first, count: range.count, revision: range.header.revision }
            }
            Response::DeleteRange(deletion) => Self::Deleted(deletion.deleted),
            Response::MemberList(list) => Self::Members(list.members.clone()),
            Response::LeaseLeases(list) => Self::Leases(list.leases.iter().map(|lease| lease.id).collect()),
            Response::LeaseGrant(lease) => Self::Granted { id: lease.id, seconds: lease.ttl },
            Response::LeaseTimeToLive(lease) => Self::TimeToLive(lease.ttl),
            Response::UserList(list) => Self::Names(list.users.clone()),
            Response::RoleList(list) => Self::Names(list.roles.clone()),
            Response::RoleGet(role) => Self::Permissions(role.perm.clone()),
            _ => Self::Other,
        }
    }
}

/// The key that a request reads or writes; `None` for a range, or for an earlier revision.
struct RequestedKey(Option<String>);

/// The range that a request reads at the current revision, with its `key` and its `range_end`.
struct RequestedRange(Vec<u8>, Vec<u8>);

pub(crate) fn note_request(process: &shell::Process, request: &Request) {
    if let Request::Range(range) = request
        && range.revision == 0
        && (1..=KEY_LENGTH_MAX).contains(&range.range_end.len())
        && range.key.len() <= KEY_LENGTH_MAX
    {
        process.record_fact(|| RequestedRange(range.key.to_vec(), range.range_end.to_vec()));
    }

    let (key, is_single) = match request {
        Request::Range(range) => (&range.key, range.range_end.is_empty() && range.revision == 0),
        Request::DeleteRange(deletion) => (&deletion.key, deletion.range_end.is_empty()),
        Request::Put(put) => (&put.key, true),
        _ => return,
    };
    process.record_fact(|| RequestedKey((is_single && key.len() <= KEY_LENGTH_MAX).then(|| key.to_lossy())));
}

/// What the last client in a line has run into.
pub fn setback(line: &shell::record::Line) -> Option<Setback> {
    let run = line.runs().into_iter().rfind(|run| run.fact::<Connection>().is_some())?;
    let key = || Some(run.fact::<RequestedKey>()?.0.clone());
    if run.code() == Some(0) {
        if let Some(comparisons @ Setback::Comparisons { .. }) = run.fact::<Setback>().as_deref() {
            return Some(comparisons.clone());
        }
        let Reply::Keys { count: 0, .. } = *run.fact()? else { return None };
        return match run.fact::<RequestedRange>() {
            Some(range) => Some(Setback::NoKeys { key: range.0.clone(), end: range.1.clone() }),
            None => key()?.map(Setback::NoKey),
        };
    }

    let user = run.fact::<Connection>()?.user.clone();
    match run.fact::<Status>().as_deref() {
        Some(status) if *status == errors::auth_failed() => Some(Setback::NoLogin { user }),
        Some(status) if *status == errors::permission_denied() => Some(Setback::Denied { user, key: key()? }),
        Some(status) if *status == errors::compacted() => Some(Setback::Compacted),
        _ => run.fact::<Setback>().as_deref().cloned(),
    }
}

/// What etcd's tools have reported during a line; `None` if none of them has run.
pub fn reports(line: &shell::record::Line) -> Option<Vec<ToolReport>> {
    let mut runs = line.runs();
    runs.retain(|run| {
        run.fact::<Declaration>().is_some() || run.fact::<V2Command>().is_some() || run.fact::<OtherApi>().is_some()
    });

    let reports = runs.iter().flat_map(|run| run.facts::<ToolReport>()).map(|report| (*report).clone());
    (!runs.is_empty()).then(|| reports.collect())
}

pub(crate) fn declare(process: &shell::Process, tool: &crate::flags::Tool) {
    process.record_fact(|| {
        let variables = process.env.iter().filter(|(name, _)| name.starts_with("ETCD"));
        let variables = variables.map(|(name, value)| (name.clone(), value.clone())).collect();
        Declaration { root: tool.root, version: crate::flags::version(&tool.release), variables }
    });
}
