//! Shows a member's store, who uses it, and the learner's last command. Reads that member's own memory, so a lagging
//! member shows its own state.

mod clients;
mod objects;
mod rows;

use etcd::server::Server;
use etcd::store::Store;
use protocol::store::{
    Action, Changes, Database, Deed, History, KeysQuery, KeysView, LastCommand, Operation, Progress, Row, Span,
    StillStore, Version,
};
use sim::{NodeId, Power};
use world::World;
use world::cluster::{Cluster, Member};
use world::records::calls::actions::{self, listed};
use world::records::calls::{accounts, values};

/// How far to look back for a write that is not routine, in revisions. Most searches end with the first step.
const LOOK_BACK: [i64; 3] = [0, 64, 4_096];
/// The most puts of a command whose keys get rows of their own. The rows of the omitted keys count the earlier ones.
const PUTS_IN_FOCUS: usize = 32;

/// The last result, so that an unchanged store is not read again in every frame.
#[derive(Default)]
pub(super) struct KeysCache {
    source: Option<Source>,
    key_count: u64,
    rows: Vec<Row>,
    changes: Option<Changes>,
    history: Option<History>,
}

/// Everything that the cached parts depend on.
#[derive(PartialEq)]
struct Source {
    query: KeysQuery,
    member: NodeId,
    revision: i64,
    compacted: i64,
    versions: usize,
    command_spans: Option<Vec<Span>>,
}

impl KeysCache {
    /// The content of a member's store, now or at the world time at which the page looks back.
    pub fn view(&mut self, world: &World, query: &KeysQuery, looked_at: Option<u64>) -> KeysView {
        let cluster = world.cluster();
        let (mut command, asked) = world.etcd_calls().last_command(world, looked_at).unzip();
        let asked = asked.flatten();

        let chosen = match query.member.as_str() {
            "" => default_member(cluster, asked, command.as_ref()),
            name => cluster.find(name),
        };
        let Some(member) = chosen else { return KeysView { member: query.member.clone(), ..KeysView::default() } };
        let peers = cluster.peers_of(member.node);
        if let Some(command) = &mut command {
            command.is_elsewhere = asked.is_some_and(|asked| peers.iter().all(|peer| peer.node != asked));
        }
        let mut view = KeysView { member: member.name.clone(), command, ..KeysView::default() };
        if cluster.past.is_none() {
            view.has_lost_data = world::cluster::view::has_lost_data(cluster, member);
            view.is_command_current =
                view.command.as_ref().is_some_and(|command| world.etcd_calls().is_current(cluster, command.terminal));
        }

        let server = cluster.server(member.node);
        let present = server.and_then(Server::inside).filter(|_| cluster.past.is_none());
        let past = cluster.past.as_ref().and_then(|past| past.stores.get(&member.node));
        let Some(store) = past.or(present.as_ref().map(|inside| inside.store)) else { return view };
        if past.is_some() {
            // A command can end between the sample that has this store and the time at which you look.
            let is_later =
                |deed: &Deed| matches!(deed.progress, Progress::Done(revision) if revision > store.revision());
            view.command.take_if(|command| command.deeds.iter().any(is_later));
        }
        if view.command.is_none() {
            let until = looked_at.unwrap_or(world.now());
            view.object_writes = objects::latest_object_writes(cluster, world.history(), store, until);
        }
        self.read_store(store, member.node, query, &mut view);

        if let Some((inside, server)) = present.zip(server) {
            let state = server.view();
            view.alarms = actions::alarms(&state.alarms, &state.members);
            view.members = state.members.iter().map(listed).collect();
            view.databases = databases(cluster, member, &peers);
            view.accounts = accounts::list(inside.auth);

            (view.leases, view.leases_skipped) =
                clients::leases(cluster, inside.lessor, leader(cluster, &peers), &view);
            view.watchers = clients::watchers(world, &peers);
            view.watched = crate::insides::watched(world).map(Box::new);
            view.queues = clients::queues(world, store, inside.lessor, &view.leases);
        }
        view
    }

    fn read_store(&mut self, store: &Store, member: NodeId, query: &KeysQuery, view: &mut KeysView) {
        view.running = true;
        view.revision = store.revision();
        view.compacted = store.compact_revision();
        view.earlier = query.revision.map(|wanted| wanted.max(view.compacted).max(1)).filter(|at| *at < view.revision);

        let source = Source {
            query: query.clone(),
            member,
            revision: view.revision,
            compacted: view.compacted,
            versions: store.version_count(),
            command_spans: command_spans(view),
        };
        if self.source.as_ref() != Some(&source) {
            self.changes = match view.earlier {
                Some(revision) => values::changes(store, revision),
                None if query.waits_for_command && source.command_spans.is_none() => None,
                None => latest_changes(store),
            };
            let changed = self.changes.iter().flat_map(|changes| changes.written.iter().chain(&changes.deleted));
            let mut focus = source.command_spans.clone().unwrap_or_else(|| changed.map(key_span).collect());
            focus.extend(query.key.clone().map(Span::Key));

            (self.rows, self.key_count) = rows::table(store, query, view.earlier, &focus);
            self.history = query.key.as_ref().map(|key| values::history(store, key, query.more_versions));
            self.source = Some(source);
        }

        view.key_count = self.key_count;
        view.rows.clone_from(&self.rows);
        view.changes.clone_from(&self.changes);
        view.history.clone_from(&self.history);
    }
}

/// The store as the page would show it now.
pub fn still_store(world: &World, query: &KeysQuery) -> StillStore {
    StillStore { view: KeysCache::default().view(world, query, None), now: world.now() }
}

/// Servers that were founded with the same flags have the same IDs, which no two members of one cluster have.
fn databases(cluster: &Cluster, shown: &Member, peers: &[&Member]) -> Vec<Database> {
    let id = |member: &Member| cluster.server(member.node).and_then(Server::member_id);
    let database = |member: &&Member| {
        let server = cluster.server(member.node).filter(|_| member.node == shown.node || id(member) != id(shown))?;
        let store = server.inside()?.store;
        Some(Database {
            member: member.name.clone(),
            size: store.db_size().unsigned_abs(),
            size_in_use: store.db_size_in_use().unsigned_abs(),
            quota: u64::try_from(server.config().quota()).ok(),
        })
    };

    let mut databases: Vec<Database> = peers.iter().filter_map(database).collect();
    databases.sort_by(|one, other| one.member.cmp(&other.member));
    databases
}

/// The member that has answered the last command. Otherwise, the leader of its cluster, or else the most advanced one.
fn default_member<'a>(
    cluster: &'a Cluster,
    asked: Option<NodeId>,
    command: Option<&LastCommand>,
) -> Option<&'a Member> {
    let asked = cluster.all_members().find(|member| Some(member.node) == asked && cluster.is_running(member.node));

    let has_answered = |member: &&Member| {
        let is_answer = |deed: &Deed| matches!(deed.progress, Progress::Done(_) | Progress::Refused(..));
        command.is_some_and(|it| it.deeds.iter().any(|deed| deed.member == member.name && is_answer(deed)))
    };
    let has_store = |member: &&Member| cluster.past.as_ref().is_none_or(|past| past.stores.contains_key(&member.node));
    if let Some(member) = asked.filter(has_answered).filter(has_store) {
        return Some(member);
    }

    let first_running = || cluster.members().iter().find(|member| cluster.is_running(member.node));
    let known = asked.or_else(first_running).or(cluster.members().first())?;
    let peers = cluster.peers_of(known.node);
    if let Some(past) = &cluster.past {
        // Today's leader may have been down or behind then.
        let standing = |member: &&Member| {
            let has_led =
                past.members.iter().any(|view| view.name == member.name && view.role == protocol::Role::Leader);
            (past.stores.get(&member.node).map(Store::revision), has_led)
        };
        return peers.into_iter().rev().max_by_key(standing);
    }
    let applied = |member: &&Member| cluster.server(member.node).and_then(Server::inspect).map(|state| state.applied);
    leader(cluster, &peers).or_else(|| peers.into_iter().rev().max_by_key(applied))
}

/// A leader that was cut off may not know about its successor, so the highest term decides.
fn leader<'a>(cluster: &Cluster, peers: &[&'a Member]) -> Option<&'a Member> {
    let term = |member: &Member| {
        let state = cluster.server(member.node)?.inspect()?;
        (state.leads && cluster.sim.power(member.node) == Some(Power::Running)).then_some(state.term)
    };
    peers.iter().copied().filter(|member| term(member).is_some()).max_by_key(|member| term(member))
}

fn latest_changes(store: &Store) -> Option<Changes> {
    let latest_since = |back: i64| {
        let records = store.records_since(store.revision() - back);
        records.filter(|record| !is_routine_key(&record.kv.key)).last()
    };
    values::changes(store, LOOK_BACK.into_iter().find_map(latest_since)?.kv.mod_revision)
}

/// Whether a key is written all the time, so that its changes are no news.
fn is_routine_key(key: &[u8]) -> bool {
    kube_runtime::decisions::is_routine_key(key) || key == world::cluster::cash_register::KEY.as_bytes()
}

fn key_span(version: &Version) -> Span {
    Span::Key(version.key.clone())
}

/// The keys of the command that the picture tells, if it tells one.
fn command_spans(view: &KeysView) -> Option<Vec<Span>> {
    if view.earlier.is_some() {
        return None;
    }
    if view.object_writes.is_empty() {
        return view.command.as_ref().map(spans);
    }
    Some(view.object_writes.iter().map(|write| Span::Key(write.key.clone().into_bytes())).collect())
}

/// The keys that a command concerns.
fn spans(command: &LastCommand) -> Vec<Span> {
    let (mut spans, mut operations) = (Vec::new(), Vec::new());
    for deed in &command.deeds {
        match &deed.action {
            Action::Keys(operation) => operations.push(operation),
            Action::Transaction { comparisons, success, failure, .. } => {
                spans.extend(comparisons.iter().map(|comparison| comparison.span.clone()));
                operations.extend(success.iter().chain(failure));
            }
            Action::Claim { name, .. } => spans.push(Span::Prefix([name.as_slice(), b"/"].concat())),
            Action::Watch { span, .. } => spans.push(span.clone()),
            Action::RevokeLease { deleted, .. } => spans.extend(deleted.iter().map(key_span)),
            _ => {}
        }
    }

    let (puts, others): (Vec<&Operation>, _) =
        operations.into_iter().partition(|it| matches!(it, Operation::Put { .. }));
    let latest_puts = puts.into_iter().rev().take(PUTS_IN_FOCUS);
    spans.extend(latest_puts.chain(others).map(Operation::span));
    spans
}
