//! Describes a request when it is sent, and completes the description with each response.

use super::accounts::{self, Inquiry};
use super::operations::{Applied, has_written, read};
use super::values::{LISTED_MAX, deletion, range, recorded, span, version};
use etcd::rpc::{
    self, AlarmAction, AlarmMember, AlarmType, Code, EventType, RangeResponse, Request, Response, Status, WatchRequest,
    WatchResponse, errors,
};
use etcd::server::{Inside, Server};
use etcd::store::{RangeOptions, Store};
use protocol::store::{Action, Alarm, ListedMember, MemberChange, Progress, Refusal, Version};

/// The most events of a watch that are kept.
const EVENTS_MAX: usize = 20;

/// Also notes what the request is about to remove from the member that it is sent to.
pub(super) fn begin(request: &Request, server: &Server) -> Action {
    let inside = server.inside();
    let store = inside.as_ref().map(|inside| inside.store);
    let change_member = |change, id| {
        let known = server.view().members.into_iter().find(|member| member.id == id);
        Action::ChangeMember(change, listed(&known.unwrap_or(rpc::Member { id, ..rpc::Member::default() })))
    };

    match request {
        Request::Range(range) => Action::Keys(read(range, &RangeResponse::default())),
        Request::Put(put) => Action::Keys(Applied::default().put(put)),
        Request::DeleteRange(delete) => Action::Keys(Applied::default().delete(delete, 0)),
        Request::Txn(transaction) => Applied::default().transaction(transaction, None),
        Request::Compact(compaction) => {
            let (dropped, count) = store.map(|store| dropped_by(store, compaction.revision)).unwrap_or_default();
            Action::Compact { revision: compaction.revision, dropped, count }
        }
        Request::Watch(WatchRequest::Create(watch)) => {
            let span = span(&watch.key, &watch.range_end);
            Action::Watch { span, from: watch.start_revision, events: Vec::new(), count: 0 }
        }

        Request::LeaseGrant(grant) => Action::GrantLease { id: grant.id, ttl: grant.ttl },
        Request::LeaseRevoke(lease) => {
            let (deleted, count) = inside.map(|inside| attached_to(&inside, lease.id)).unwrap_or_default();
            Action::RevokeLease { id: lease.id, deleted, count }
        }
        Request::LeaseKeepAlive(lease) => Action::RenewLease { id: lease.id, ttl: 0 },
        Request::LeaseTimeToLive(lease) => {
            Action::InspectLease { id: lease.id, left: 0, ttl: 0, lists_keys: lease.keys }
        }
        Request::LeaseLeases(_) => Action::ListLeases { count: 0 },

        Request::MemberList(_) => Action::ListMembers(Vec::new()),
        Request::MemberAdd(new) => {
            let member =
                rpc::Member { peer_urls: new.peer_urls.clone(), is_learner: new.is_learner, ..Default::default() };
            Action::ChangeMember(MemberChange::Add, listed(&member))
        }
        Request::MemberRemove(member) => change_member(MemberChange::Remove, member.id),
        Request::MemberUpdate(member) => change_member(MemberChange::Update, member.id),
        Request::MemberPromote(member) => change_member(MemberChange::Promote, member.id),
        Request::MoveLeader(transfer) => change_member(MemberChange::Lead, transfer.target_id),

        Request::Status(_) => {
            Action::Status { is_leader: false, version: String::new(), size: 0, size_in_use: 0, term: 0, index: 0 }
        }
        Request::HashKv(_) | Request::Hash(_) => Action::Hash(0),
        Request::Defragment(_) => Action::Defragment { before: file_size(store), after: 0 },
        Request::Snapshot(_) => {
            Action::Snapshot { revision: store.map_or(0, Store::revision), keys: store.map_or(0, Store::key_count) }
        }
        Request::Alarm(alarm) => match alarm.action {
            AlarmAction::Get => Action::ListAlarms(Vec::new()),
            AlarmAction::Activate => Action::RaiseAlarm(Vec::new()),
            AlarmAction::Deactivate => Action::DisarmAlarm(Vec::new()),
        },
        other => accounts::action(other).map_or_else(|| Action::Other(other.name().to_owned()), Action::Users),
    }
}

/// Adds a response of the member, which has applied the request by now.
pub(super) fn complete(action: &mut Action, request: &Request, response: &Response, server: &Server) {
    let store = server.inside().map(|inside| inside.store);
    let applied = |has_written| Applied::new(store, response.header().revision, has_written);

    match (request, response, action) {
        (Request::Range(range), Response::Range(found), Action::Keys(operation)) => *operation = read(range, found),
        (Request::Put(put), _, Action::Keys(operation)) => *operation = applied(true).put(put),
        (Request::DeleteRange(delete), Response::DeleteRange(done), Action::Keys(operation)) => {
            *operation = applied(done.deleted > 0).delete(delete, done.deleted);
        }
        (Request::Txn(transaction), Response::Txn(done), action) => {
            *action = applied(has_written(done)).transaction(transaction, Some(done));
        }
        (_, Response::Watch(news), Action::Watch { events, count, .. }) => {
            let latest = &news.events[news.events.len().saturating_sub(EVENTS_MAX)..];
            events.extend(latest.iter().map(|event| match event.r#type {
                EventType::Put => version(&event.kv),
                EventType::Delete => deletion(&event.kv),
            }));
            events.drain(..events.len().saturating_sub(EVENTS_MAX));
            *count += news.events.len() as u64;
        }

        (_, Response::LeaseGrant(lease), action) => *action = Action::GrantLease { id: lease.id, ttl: lease.ttl },
        (_, Response::LeaseKeepAlive(lease), Action::RenewLease { ttl, .. }) => *ttl = lease.ttl,
        (_, Response::LeaseTimeToLive(lease), Action::InspectLease { left, ttl, .. }) => {
            (*left, *ttl) = (lease.ttl, lease.granted_ttl);
        }
        (_, Response::LeaseLeases(list), Action::ListLeases { count }) => *count = list.leases.len() as u64,

        (_, Response::MemberList(list), Action::ListMembers(members)) => {
            members.extend(list.members.iter().map(listed))
        }
        (_, Response::MemberAdd(added), Action::ChangeMember(_, member)) => *member = listed(&added.member),
        (Request::MemberUpdate(update), _, Action::ChangeMember(_, member)) => {
            member.peer_urls.clone_from(&update.peer_urls);
        }

        (_, Response::Status(status), action) => {
            *action = Action::Status {
                is_leader: status.leader == status.header.member_id,
                version: status.version.clone(),
                size: status.db_size.unsigned_abs(),
                size_in_use: status.db_size_in_use.unsigned_abs(),
                term: status.raft_term,
                index: status.raft_index,
            };
        }
        (_, Response::HashKv(found), Action::Hash(hash)) => *hash = found.hash,
        (_, Response::Hash(found), Action::Hash(hash)) => *hash = found.hash,
        (_, _, Action::Defragment { after, .. }) => *after = file_size(store),
        (_, Response::Alarm(found), Action::ListAlarms(all) | Action::RaiseAlarm(all) | Action::DisarmAlarm(all)) => {
            *all = alarms(&found.alarms, &server.view().members);
        }
        _ => {}
    }
}

/// The error for which a member has canceled a watch.
pub(super) fn watch_error(response: &WatchResponse) -> Option<Status> {
    if response.compact_revision > 0 {
        return Some(errors::compacted());
    }

    let reason = &response.cancel_reason;
    let known = || errors::all().into_iter().find(|error| reason.ends_with(&error.message));
    (!reason.is_empty()).then(|| known().unwrap_or_else(|| Status::new(Code::Unknown, reason)))
}

pub(super) fn refusal(request: &Request, status: &Status, server: &Server, user: Option<&str>) -> Progress {
    let refusal = match status {
        _ if *status == errors::permission_denied() => {
            let asked = server.inside().zip(user);
            Refusal::Permission(asked.and_then(|(inside, user)| Inquiry::new(inside.auth, user).missing(request)))
        }
        _ if *status == errors::user_empty() => Refusal::NoUser,
        _ if *status == errors::compacted() => Refusal::Compacted,
        _ if *status == errors::future_rev() => Refusal::FutureRevision,
        _ if *status == errors::no_space() => Refusal::NoSpace,
        _ if [errors::unhealthy(), errors::not_supported_for_learner()].contains(status) => Refusal::Other,
        Status { code: Code::Unavailable | Code::DeadlineExceeded, .. } => Refusal::Unavailable,
        _ => Refusal::Other,
    };
    Progress::Refused(refusal, status.message.clone())
}

pub fn listed(member: &rpc::Member) -> ListedMember {
    let rpc::Member { id, name, peer_urls, client_urls, is_learner } = member.clone();
    ListedMember { id, name, peer_urls, client_urls, is_learner }
}

pub fn alarms(alarms: &[AlarmMember], members: &[rpc::Member]) -> Vec<Alarm> {
    let describe = |alarm: &AlarmMember| {
        let known = members.iter().find(|member| member.id == alarm.member_id && !member.name.is_empty());
        Alarm {
            member: known.map_or_else(|| format!("{:x}", alarm.member_id), |member| member.name.clone()),
            is_corruption: alarm.alarm == AlarmType::Corrupt,
        }
    };
    alarms.iter().map(describe).collect()
}

fn file_size(store: Option<&Store>) -> u64 {
    store.map_or(0, |store| store.db_size().unsigned_abs())
}

/// The first versions that a compaction would drop, and the number of all.
fn dropped_by(store: &Store, revision: i64) -> (Vec<Version>, u64) {
    let mut compacted = store.clone();
    if compacted.compact(revision).is_err() {
        return Default::default();
    }

    let mut kept = compacted.records().peekable();
    let dropped = store.records().filter(|record| kept.next_if(|next| next.revision() == record.revision()).is_none());
    (dropped.take(LISTED_MAX).map(recorded).collect(), (store.version_count() - compacted.version_count()) as u64)
}

/// The first keys of a lease, and the number of all.
fn attached_to(inside: &Inside<'_>, lease: i64) -> (Vec<Version>, u64) {
    let pair = |key: &etcd::Bytes| inside.store.range(&range(key, &[]), RangeOptions::default()).ok()?.kvs.pop();
    let first = inside.lessor.keys(lease).take(LISTED_MAX).filter_map(pair).map(|pair| version(&pair));
    (first.collect(), inside.lessor.keys(lease).count() as u64)
}
