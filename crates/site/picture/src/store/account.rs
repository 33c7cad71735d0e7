//! Chooses what to tell about the last command, which may have sent many requests.

use super::words::{self, code, count};
use super::{Mark, Panel, Tone, cluster, keys, leases, objects, users};
use protocol::store::{
    Action, Changes, Deed, KeysView, LastCommand, Operation, Progress, REGISTRY, Refusal, Span, ToolReport, UserAction,
    Version,
};

/// The sentences and marks for what has happened, before they are placed in the table.
#[derive(Default)]
pub(super) struct Account {
    pub tone: Tone,
    pub title: String,
    pub details: Vec<String>,
    pub subjects: Vec<Panel>,
    pub others: Vec<Panel>,

    /// The table only has the keys that begin with one of these, if there are any.
    pub prefixes: Vec<Vec<u8>>,
    pub marks: Vec<KeyMark>,
    /// Whether the command concerns more keys than have marks.
    pub has_unlisted_keys: bool,
    /// How many keys it has deleted.
    pub deleted_count: u64,
    /// The key with which the command has joined a queue.
    pub claimed_key: Option<Vec<u8>>,
    /// Whether the command has read keys without their values.
    pub omits_values: bool,
    /// The range whose bounds are drawn.
    pub bounds: Option<Span>,
    /// Whether rows show their earlier versions, and which of those are special.
    pub shows_versions: bool,
    pub read_versions: Vec<Version>,
    pub dropped_versions: Vec<Version>,
    pub tells_compaction: bool,

    pub lease_marks: Vec<(i64, Mark)>,
    pub leads_with_leases: bool,
    /// Whether leases without a mark leave their room to the keys.
    pub omits_other_leases: bool,
    pub has_alarms_panel: bool,
}

/// A mark on a key.
pub(super) struct KeyMark {
    pub key: Vec<u8>,
    pub mark: Mark,
    /// The mark only holds for the version with this revision.
    pub revision: Option<i64>,
    /// The value that a write has replaced.
    pub replaced: Option<String>,
    /// If the key does not exist, it gets a row of its own for this mark, with this former value.
    pub absent: Option<Option<String>>,
    /// Whether the world has been asked for this very key, which is then never among the omitted ones.
    pub is_named: bool,
}

impl KeyMark {
    pub fn new(key: &[u8], tone: Tone, text: impl Into<String>) -> Self {
        Self {
            key: key.to_vec(),
            mark: Mark::new(tone, text),
            revision: None,
            replaced: None,
            absent: None,
            is_named: false,
        }
    }

    pub fn on_version(version: &Version, tone: Tone, text: impl Into<String>) -> Self {
        Self { revision: Some(version.revision), ..Self::new(&version.key, tone, text) }
    }

    /// For a key that was removed in this version's state.
    pub fn deleted(version: &Version, text: impl Into<String>) -> Self {
        Self { absent: Some(version.value.clone()), ..Self::on_version(version, Tone::Delete, text) }
    }

    /// The same mark, whether or not the key exists.
    pub fn even_if_absent(self) -> Self {
        Self { absent: Some(None), ..self }
    }
}

impl Account {
    pub fn say(&mut self, tone: Tone, title: impl Into<String>) {
        self.tone = tone;
        self.title = title.into();
    }

    pub fn add(&mut self, detail: impl Into<String>) {
        self.details.push(detail.into());
    }

    /// Whether a key has a place in the table.
    pub fn includes(&self, key: &[u8]) -> bool {
        self.prefixes.is_empty() || self.prefixes.iter().any(|prefix| key.starts_with(prefix))
    }
}

pub(super) fn tell(view: &KeysView) -> Account {
    if view.earlier.is_none()
        && let Some(account) = objects::tell(view)
    {
        return account;
    }

    match (&view.command, &view.changes) {
        (Some(command), _) if view.earlier.is_none() => {
            of_command(view, cluster::as_health_check(command).as_ref().unwrap_or(command))
        }
        (_, Some(changes)) => of_revision(view, changes),
        _ => of_store(view),
    }
}

pub(super) fn of_store(view: &KeysView) -> Account {
    let mut account = Account::default();
    match (view.earlier, view.key_count) {
        _ if view.member.is_empty() => {
            account.say(Tone::Plain, "No etcd is running");
            account.add("When you start a server, its keys appear here.");
        }
        _ if view.has_lost_data => {
            account.say(Tone::Failure, format!("The server {} has lost its keys", code(&view.member)));
            account.add("It is not running, and its data directory is gone.");
        }
        _ if !view.running => {
            account.say(Tone::Plain, format!("The server {} is not running", code(&view.member)));
            account.add("Nobody can read or write its keys.");
        }
        (Some(revision), _) => account.say(Tone::Plain, format!("The store at revision {revision}")),
        (None, 0) if view.revision == 1 => {
            account.say(Tone::Plain, "The store is empty");
            account.add("When you put a key, it appears here with its value.");
        }
        (None, _) => account.say(Tone::Plain, format!("The store at revision {}", view.revision)),
    }
    account
}

fn of_revision(view: &KeysView, changes: &Changes) -> Account {
    // After a compaction, you see what it has left.
    let mut account = Account { shows_versions: view.compacted > 0, ..Account::default() };
    let tone = if changes.written.is_empty() { Tone::Delete } else { Tone::Write };
    account.say(tone, format!("Revision {} {}", changes.revision, describe_changes(changes)));
    if view.earlier.is_some() {
        account.add(format!("This is the store as it was then. It is now at revision {}.", view.revision));
    }

    mark_changes(changes, "", &mut account);
    account
}

fn describe_changes(changes: &Changes) -> String {
    match (&changes.written[..], &changes.deleted[..]) {
        ([only], []) => format!("wrote {}", code(&only.key)),
        ([], [only]) => format!("deleted {}", code(&only.key)),
        (_, []) => format!("wrote {}", count(changes.count, "key")),
        ([], _) => format!("deleted {}", count(changes.count, "key")),
        _ => format!("changed {}", count(changes.count, "key")),
    }
}

fn mark_changes(changes: &Changes, when: &str, account: &mut Account) {
    let written =
        changes.written.iter().map(|version| KeyMark::on_version(version, Tone::Write, format!("written{when}")));
    account.marks.extend(written);
    account.marks.extend(changes.deleted.iter().map(|version| KeyMark::deleted(version, format!("deleted{when}"))));
    account.has_unlisted_keys |= changes.count > (changes.written.len() + changes.deleted.len()) as u64;
}

fn of_command(view: &KeysView, command: &LastCommand) -> Account {
    let mut account = Account::default();
    let main = command.deeds.iter().max_by_key(|deed| rank(&deed.action));

    match (command.reports.last(), main) {
        (Some(ToolReport::Health { .. }), _) => cluster::tell_health(view, command, &mut account),
        (Some(report), _) => cluster::tell_file(command, report, &mut account),
        (None, Some(deed)) => tell_deed(view, command, deed, &mut account),
        (None, None) => tell_silence(command, &mut account),
    }
    if command.uses_tls && account.tone != Tone::Failure {
        account.add("The connection used TLS.");
    }

    if command.is_elsewhere {
        let Account { tone, title, mut details, .. } = account;
        details.push(format!("That happened in another cluster. This is the store of {}.", view.member));
        return Account { tone, title, details, ..Account::default() };
    }
    if !matches!(command.reports.last(), Some(ToolReport::Health { .. })) {
        keys::mark_all(view, command, &mut account);
    }
    tell_later_changes(view, command, &mut account);
    account
}

/// How likely a request is what its command is for. Tools send the others on the way.
fn rank(action: &Action) -> u8 {
    match action {
        Action::ListMembers(_) | Action::ListAlarms(_) | Action::RenewLease { .. } => 0,
        Action::Users(UserAction::ShowRole(_)) => 0,
        Action::Status { .. } | Action::GrantLease { .. } => 1,
        Action::Claim { .. } => 3,
        _ => 2,
    }
}

fn tell_silence(command: &LastCommand, account: &mut Account) {
    match command.exit_code {
        _ if command.uses_version_2 => {
            account.say(Tone::Plain, "Your command used version 2 of the API");
            account.add("That version has a store of its own. This table shows the keys of version 3.");
        }
        None => account.say(Tone::Plain, "Your command has not sent a request yet"),
        Some(0) => account.say(Tone::Plain, "Your command sent no request to etcd"),
        Some(_) => {
            account.say(Tone::Failure, "The last etcd command failed, and no request reached etcd");
            account.add("The console has the reason.");
        }
    }
}

fn tell_deed(view: &KeysView, command: &LastCommand, deed: &Deed, account: &mut Account) {
    let Deed { member, action, progress } = deed;
    let is_for_each_member = matches!(action, Action::Status { .. } | Action::Hash(_) | Action::Defragment { .. });
    let is_answered =
        |other: &Deed| std::mem::discriminant(&other.action) == std::mem::discriminant(action) && is_done(other);

    match progress {
        _ if is_for_each_member && command.deeds.iter().any(is_answered) => {
            cluster::tell_each(view, command, action, account)
        }
        Progress::Done(revision) => {
            tell_success(view, command, deed, *revision, account);
            users::tell_login(view, command, action, account);
        }
        Progress::Waiting => account.say(Tone::Plain, format!("You are waiting for {member} to {}", aim(action))),
        Progress::Unanswered | Progress::Refused(Refusal::Unavailable, _) => {
            account.say(Tone::Failure, format!("{member} did not confirm your request to {}", aim(action)));
            if let Progress::Refused(_, message) = progress {
                account.add(format!("It answered: {}.", reason(message)));
            }
            if matches!(
                action,
                Action::Keys(Operation::Put { .. } | Operation::Delete { .. }) | Action::Transaction { .. }
            ) {
                account.add("Without a confirmation, you cannot know whether a write takes effect.");
            }
        }
        Progress::Refused(refusal, message) => {
            account.say(Tone::Failure, format!("etcd refused to {}", aim(action)));
            tell_refusal(view, command, refusal, message, account);
            keys::mark_refused(action, refusal, account);
        }
    }
}

pub(super) fn is_done(deed: &Deed) -> bool {
    matches!(deed.progress, Progress::Done(_))
}

fn tell_success(view: &KeysView, command: &LastCommand, deed: &Deed, revision: i64, account: &mut Account) {
    match &deed.action {
        Action::Keys(operation) => keys::tell_operation(view, command, deed, operation, revision, account),
        Action::Transaction { comparisons, succeeded, success, failure } => {
            let [taken, skipped] = if *succeeded { [success, failure] } else { [failure, success] };
            keys::tell_transaction(comparisons, *succeeded, [taken, skipped], account);
        }
        Action::Claim { name, key, is_election } => keys::tell_claim(view, command, name, key, *is_election, account),
        Action::Compact { revision, dropped, count } => keys::tell_compaction(*revision, dropped, *count, account),
        Action::Watch { span, from, events, count } => {
            keys::tell_watch(view, command, span, *from, events, *count, account)
        }
        Action::Users(action) => users::tell(view, action, account),
        Action::GrantLease { .. }
        | Action::RevokeLease { .. }
        | Action::RenewLease { .. }
        | Action::InspectLease { .. }
        | Action::ListLeases { .. } => leases::tell(view, command, &deed.action, account),
        _ => cluster::tell(view, command, deed, account),
    }
}

fn tell_refusal(view: &KeysView, command: &LastCommand, refusal: &Refusal, message: &str, account: &mut Account) {
    match refusal {
        Refusal::Permission(missing) => users::tell_missing(view, command.user.as_deref(), missing.as_ref(), account),
        Refusal::NoUser => {
            account.add("Authentication is on, and your request named no user.");
            account.others.push(users::panel(view, &users::Marks::default()));
        }
        Refusal::Compacted => {
            account.add(format!("A compaction has dropped the history before revision {}.", view.compacted));
            account.shows_versions = true;
            account.tells_compaction = true;
        }
        Refusal::FutureRevision => account.add(format!("The store is only at revision {}.", view.revision)),
        Refusal::NoSpace => {
            account.add("A full database has raised the alarm `NOSPACE`. Until you disarm it, etcd only accepts reads and deletions.");
        }
        Refusal::Unavailable | Refusal::Other => account.add(format!("Its reason: {}.", reason(message))),
    }
}

fn reason(message: &str) -> String {
    message.strip_prefix("etcdserver: ").unwrap_or(message).replace('`', "'")
}

/// What a request asks for, after "to".
fn aim(action: &Action) -> String {
    match action {
        Action::Keys(operation) => keys::aim(operation),
        Action::Transaction { .. } => "run your transaction".to_owned(),
        Action::Claim { name, is_election: false, .. } => format!("queue you for the lock {}", code(name)),
        Action::Claim { name, .. } => format!("enter you in the election {}", code(name)),
        Action::Compact { revision, .. } => format!("compact the history before revision {revision}"),
        Action::Watch { span, from: 0, .. } => format!("watch {}", words::keys(span)),
        Action::Watch { span, from, .. } => format!("watch {} from revision {from} on", words::keys(span)),
        Action::GrantLease { .. } => "grant a lease".to_owned(),
        Action::RevokeLease { id, .. } => format!("revoke the lease {}", words::lease(*id)),
        Action::RenewLease { id, .. } => format!("renew the lease {}", words::lease(*id)),
        Action::InspectLease { id, .. } => format!("describe the lease {}", words::lease(*id)),
        Action::ListLeases { .. } => "list the leases".to_owned(),
        Action::ListMembers(_) => "list the members".to_owned(),
        Action::ChangeMember(change, member) => cluster::aim(*change, member),
        Action::Status { .. } => "report its status".to_owned(),
        Action::Hash(_) => "hash its data".to_owned(),
        Action::Defragment { .. } => "defragment its database".to_owned(),
        Action::Snapshot { .. } => "send a snapshot".to_owned(),
        Action::ListAlarms(_) => "list the alarms".to_owned(),
        Action::RaiseAlarm(_) => "raise an alarm".to_owned(),
        Action::DisarmAlarm(_) => "disarm an alarm".to_owned(),
        Action::Users(action) => users::aim(action),
        Action::Other(method) => format!("carry out {}", code(method)),
    }
}

/// The store goes on after a command, as when a lease runs out.
fn tell_later_changes(view: &KeysView, command: &LastCommand, account: &mut Account) {
    let done_at = |deed: &Deed| if let Progress::Done(revision @ 1..) = deed.progress { Some(revision) } else { None };
    let Some((changes, seen)) = view.changes.as_ref().zip(command.deeds.iter().filter_map(done_at).max()) else {
        return;
    };
    if changes.revision <= seen || command.exit_code.is_none() {
        return;
    }

    // Kubernetes writes all the time, which is only news if it overrules you.
    let is_yours = |key: &[u8]| account.marks.iter().any(|mark| mark.key == key && mark.mark.tone != Tone::Read);
    let mut changed = changes.written.iter().chain(&changes.deleted);
    if changed.all(|version| version.key.starts_with(REGISTRY) && !is_yours(&version.key)) {
        return;
    }

    let has_lost_lease = |deed: &Deed| match &deed.action {
        Action::Keys(Operation::Put { key, lease, .. }) if *lease != 0 && view.leases_skipped == 0 => {
            changes.deleted.iter().any(|gone| gone.key == *key) && view.leases.iter().all(|other| other.id != *lease)
        }
        _ => false,
    };
    let cause = if command.deeds.iter().any(has_lost_lease) { "the lease has ended, and " } else { "" };
    account.add(format!("Since then, {cause}revision {} {}.", changes.revision, describe_changes(changes)));
    mark_changes(changes, " since", account);
}
