//! Sentences and panels for commands about members, alarms and files.

use super::account::{Account, is_done};
use super::words::{code, count, list, size};
use super::{Cell, Mark, Meter, Panel, PanelRow, Station, Tone, databases};
use page::shown::{Selection, StoreEntry};
use protocol::Part;
use protocol::store::{
    Action, Alarm, Deed, KeysView, LastCommand, ListedMember, MemberChange, Operation, Span, ToolReport,
};

/// A member has no name until it has started.
fn name(member: &ListedMember) -> String {
    code(if member.name.is_empty() { format!("{:x}", member.id) } else { member.name.clone() })
}

fn select(member: &str) -> Option<Selection> {
    (!member.is_empty()).then(|| Selection::Part(Part::Member(member.into())))
}

fn address(member: &ListedMember) -> String {
    code(member.peer_urls.join(","))
}

pub(super) fn aim(change: MemberChange, member: &ListedMember) -> String {
    match change {
        MemberChange::Add => format!("add a member at {}", address(member)),
        MemberChange::Remove => format!("remove the member {}", name(member)),
        MemberChange::Update => format!("change the peer URL of {}", name(member)),
        MemberChange::Promote => format!("give {} a vote", name(member)),
        MemberChange::Lead => format!("make {} the leader", name(member)),
    }
}

pub(super) fn tell(view: &KeysView, command: &LastCommand, deed: &Deed, account: &mut Account) {
    match &deed.action {
        Action::ListMembers(members) => {
            account.say(Tone::Read, format!("You listed the cluster's members, and found {}", members.len()));
            account.add("The list says who belongs to the cluster, not who is running or who leads.");
            let rows = members.iter().map(|member| member_row(member, Some(Mark::new(Tone::Read, "listed"))));
            account.subjects.push(members_panel(rows.collect()));
        }
        Action::ChangeMember(change, member) => tell_change(view, *change, member, account),
        Action::ListAlarms(alarms) => {
            account.say(Tone::Read, format!("You listed the active alarms, and found {}", alarms.len()));
            show_alarms(&view.alarms, &[], Tone::Read, account);
        }
        Action::RaiseAlarm(_) => {
            account.say(Tone::Write, "You raised an alarm");
            show_alarms(&view.alarms, &[], Tone::Plain, account);
        }
        Action::DisarmAlarm(_) => {
            let cleared =
                |deed: &Deed| if let Action::DisarmAlarm(alarms) = &deed.action { alarms.clone() } else { Vec::new() };
            let cleared: Vec<Alarm> = command.deeds.iter().flat_map(cleared).collect();
            account.say(Tone::Write, format!("You disarmed {}", count(cleared.len() as u64, "alarm")));
            account.details.extend(view.alarms.is_empty().then(|| "No alarm is left to block writes.".to_owned()));
            show_alarms(&view.alarms, &cleared, Tone::Plain, account);
        }
        Action::Snapshot { .. } if matches!(command.exit_code, Some(1..)) => {
            account.say(Tone::Failure, format!("{} sent a snapshot, but your command failed", deed.member));
        }
        Action::Snapshot { .. } => account.say(Tone::Read, format!("You asked {} for a snapshot", deed.member)),
        Action::Other(method) => {
            account.say(Tone::Plain, format!("{} answered your request {}", deed.member, code(method)))
        }
        _ => {}
    }
}

fn tell_change(view: &KeysView, change: MemberChange, member: &ListedMember, account: &mut Account) {
    let (tone, title, text) = match change {
        MemberChange::Add if member.is_learner => {
            (Tone::Write, format!("added a learner at {}", address(member)), "added")
        }
        MemberChange::Add => (Tone::Write, format!("added a voting member at {}", address(member)), "added"),
        MemberChange::Remove => {
            (Tone::Delete, format!("removed the member {} from the cluster", name(member)), "removed")
        }
        MemberChange::Update => (Tone::Write, format!("changed the peer URL of {}", name(member)), "changed"),
        MemberChange::Promote => (Tone::Write, format!("promoted the learner {} to a voter", name(member)), "promoted"),
        MemberChange::Lead => (Tone::Write, format!("made {} the leader", name(member)), "new leader"),
    };
    account.say(tone, format!("You {title}"));

    let mut members = view.members.clone();
    members.retain(|other| change != MemberChange::Remove || other.id != member.id);
    let voters = members.iter().filter(|member| !member.is_learner).count() as u64;
    if voters > 0 && !matches!(change, MemberChange::Update | MemberChange::Lead) {
        account.add(format!("A write now needs {} of {}.", voters / 2 + 1, count(voters, "voting member")));
    }

    let mark = Mark::new(tone, text);
    let row = |other: &ListedMember| member_row(other, (other.id == member.id).then(|| mark.clone()));
    let mut rows: Vec<PanelRow> = sorted(&members).into_iter().map(row).collect();
    if change == MemberChange::Remove {
        rows.push(PanelRow { is_absent: true, ..row(member) });
    }
    account.subjects.push(members_panel(rows));
}

/// By name, with those that have not started last.
fn sorted(members: &[ListedMember]) -> Vec<&ListedMember> {
    let mut sorted: Vec<&ListedMember> = members.iter().collect();
    sorted.sort_unstable_by_key(|member| (member.name.is_empty(), &member.name));
    sorted
}

fn member_row(member: &ListedMember, mark: Option<Mark>) -> PanelRow {
    let name = if member.name.is_empty() { "not started yet".to_owned() } else { code(&member.name) };
    let vote = if member.is_learner { "learner" } else { "voter" };
    let selection = select(&member.name).unwrap_or(Selection::Entry(StoreEntry::NewMember(member.id)));
    PanelRow::new([name, address(member), vote.to_owned()], mark).about(selection)
}

fn members_panel(rows: Vec<PanelRow>) -> Panel {
    Panel::Table { name: "Member list", columns: &["Member", "Peer URL", "Vote"], rows }
}

fn show_alarms(active: &[Alarm], cleared: &[Alarm], tone: Tone, account: &mut Account) {
    account.has_alarms_panel = true;
    account.subjects.push(alarms_panel(active, cleared, tone));
}

pub(super) fn alarms_panel(active: &[Alarm], cleared: &[Alarm], tone: Tone) -> Panel {
    let row = |alarm: &Alarm, mark| {
        let (name, effect) = match alarm.is_corruption {
            true => ("CORRUPT", "reads and writes fail"),
            false => ("NOSPACE", "writes fail"),
        };
        let named = select(&alarm.member).map(|member| (member, 1));
        PanelRow { named, ..PanelRow::new([code(name), code(&alarm.member), effect.to_owned()], Some(mark)) }
    };
    let text = if tone == Tone::Read { "listed as active" } else { "active" };

    let active = active.iter().map(|alarm| row(alarm, Mark::new(Tone::Failure, text)));
    let cleared =
        cleared.iter().map(|alarm| PanelRow { is_absent: true, ..row(alarm, Mark::new(Tone::Write, "disarmed")) });
    Panel::Table { name: "Alarms", columns: &["Alarm", "Raised by", "Effect"], rows: active.chain(cleared).collect() }
}

/// "etcd-1 only", "all 3 members", "2 of 3 members".
fn whom(view: &KeysView, asked: &[String]) -> String {
    match (asked, view.members.len()) {
        ([only], 0 | 1) => only.clone(),
        ([only], _) => format!("{only} only"),
        (_, members) if asked.len() == members => format!("all {members} members"),
        _ => count(asked.len() as u64, "endpoint"),
    }
}

/// Tells of a request that a command sends to one member after the other.
pub(super) fn tell_each(view: &KeysView, command: &LastCommand, kind: &Action, account: &mut Account) {
    let is_alike = |deed: &&Deed| std::mem::discriminant(&deed.action) == std::mem::discriminant(kind) && is_done(deed);
    let mut deeds: Vec<&Deed> = command.deeds.iter().filter(is_alike).collect();
    deeds.sort_unstable_by_key(|deed| &deed.member);
    let mut answering = Vec::from_iter(deeds.iter().map(|deed| deed.member.clone()));
    answering.dedup();
    let whom = whom(view, &answering);
    // Unless the command has succeeded, you may have asked more members than have answered.
    let is_partial = command.exit_code != Some(0);

    let sizes = deeds.iter().map(|deed| match deed.action {
        Action::Defragment { before: bytes, .. } | Action::Status { size: bytes, .. } => bytes,
        _ => 0,
    });
    let largest = sizes.max().unwrap_or_default();
    let rows = deeds.iter().map(|deed| answer_row(deed, largest).about(select(&deed.member))).collect();

    let (name, columns): (_, &[&str]) = match kind {
        Action::Defragment { .. } => {
            account.say(Tone::Write, format!("You defragmented the database of {whom}"));
            account.add("That gives unused space back to the disk. Keys and history stay as they are.");
            ("Database files", &["Member", "Before", "After"])
        }
        Action::Hash(_) => {
            let title = if is_partial {
                format!("You got a hash of the data from {whom}")
            } else {
                format!("You asked {whom} for a hash of the data")
            };
            account.say(Tone::Read, title);
            account.add("At the same revision, members with the same data have the same hash.");
            ("Hashes", &["Member", "Hash"])
        }
        _ => {
            let verb = if is_partial { "got" } else { "asked for" };
            account.say(Tone::Read, format!("You {verb} the status of {whom}"));
            let leads = |deed: &&&Deed| matches!(deed.action, Action::Status { is_leader: true, .. });
            let leaders: Vec<String> = deeds.iter().filter(leads).map(|deed| deed.member.clone()).collect();
            account
                .details
                .extend((!leaders.is_empty()).then(|| format!("{} answered as the leader.", list(&leaders))));
            ("Status", &["Member", "Version", "Database", "In use", "Term"])
        }
    };
    if matches!(command.exit_code, Some(1..)) {
        account.add("The rest of your command failed.");
    }
    // Near their quota, the files of all members take the place of these sizes.
    if matches!(kind, Action::Hash(_)) || !databases::are_shown(view) {
        account.subjects.push(Panel::Table { name, columns, rows });
    }
}

/// `largest` is the size in bytes that fills a bar.
fn answer_row(deed: &Deed, largest: u64) -> PanelRow {
    let member = code(&deed.member);
    match &deed.action {
        Action::Defragment { before, after } => {
            let bar = |bytes: u64, when: &str| {
                let name = format!("Size of {} {when}", deed.member);
                Cell::Meter(Meter { value: bytes, max: largest.max(*after), text: size(bytes), name, is_urgent: false })
            };
            let cells = vec![Cell::Text(member), bar(*before, "before"), bar(*after, "after")];
            PanelRow { cells, mark: Some(Mark::new(Tone::Write, "defragmented")), ..PanelRow::default() }
        }
        Action::Status { is_leader, version, size: bytes, size_in_use, term, .. } => {
            let mark =
                if *is_leader { Mark::new(Tone::Write, "leader") } else { Mark::new(Tone::Plain, "not the leader") };
            let name = format!("Size of {}", deed.member);
            let bar = Meter { value: *bytes, max: largest, text: size(*bytes), name, is_urgent: false };

            let mut row = PanelRow::new([member, version.clone(), size(*size_in_use), term.to_string()], Some(mark));
            row.cells.insert(2, Cell::Meter(bar));
            row
        }
        Action::Hash(hash) => PanelRow::new([member, code(hash.to_string())], Some(Mark::new(Tone::Read, "hashed"))),
        _ => PanelRow::new([member], None),
    }
}

/// A tool in a container leaves no report, but its check of health is a read of `health` and a list of the alarms.
pub(super) fn as_health_check(command: &LastCommand) -> Option<LastCommand> {
    let is_probe = |deed: &Deed| match &deed.action {
        Action::Keys(operation @ Operation::Read(_)) => operation.span() == Span::Key(b"health".to_vec()),
        _ => false,
    };
    if !command.reports.is_empty() || !command.deeds.iter().any(is_probe) {
        return None;
    }

    let report = |deed: &Deed| {
        let Action::ListAlarms(alarms) = &deed.action else { return None };
        let error = if alarms.is_empty() { String::new() } else { "active alarm".to_owned() };
        is_done(deed).then(|| ToolReport::Health { endpoint: deed.member.clone(), error })
    };
    let reports: Vec<ToolReport> = command.deeds.iter().filter_map(report).collect();
    let has_all = reports.len() == command.deeds.iter().filter(|deed| is_probe(deed)).count();
    has_all.then(|| LastCommand { reports, ..command.clone() })
}

/// Whether the endpoint of a health check stands for this member.
pub(crate) fn is_at(member: &ListedMember, endpoint: &str) -> bool {
    member.name == endpoint
        || member.client_urls.iter().any(|url| url == endpoint || url.ends_with(&format!("//{endpoint}")))
}

pub(super) fn tell_health(view: &KeysView, command: &LastCommand, account: &mut Account) {
    let mut checks: Vec<(String, &String, &String)> = Vec::new();
    for report in &command.reports {
        let ToolReport::Health { endpoint, error } = report else { continue };
        let listed = view.members.iter().find(|member| is_at(member, endpoint)).map(|member| &member.name);
        let reached = command.deeds.last().filter(|_| command.reports.len() == 1).map(|deed| &deed.member);
        checks.push((listed.or(reached).cloned().unwrap_or_default(), endpoint, error));
    }
    checks.sort_unstable();

    let named =
        |(name, endpoint, _): &(String, &String, &String)| if name.is_empty() { code(endpoint) } else { name.clone() };
    let whom = whom(view, &Vec::from_iter(checks.iter().map(named)));
    let failed = checks.iter().filter(|(.., error)| !error.is_empty()).count();
    account.say(if failed == 0 { Tone::Read } else { Tone::Failure }, format!("You checked the health of {whom}"));
    account.add(match (failed, checks.len()) {
        (0, 1) => "It was healthy: it answered, and was in contact with a majority.".to_owned(),
        (0, _) => "All were healthy: each answered, and was in contact with a majority.".to_owned(),
        (_, 1) => "The check failed.".to_owned(),
        (failed, all) => format!("The check failed for {failed} of {all}."),
    });

    let row = |(name, endpoint, error): &(String, &String, &String)| {
        let mark =
            if error.is_empty() { Mark::new(Tone::Write, "healthy") } else { Mark::new(Tone::Failure, "unhealthy") };
        PanelRow::new([if name.is_empty() { "unknown".to_owned() } else { code(name) }, code(endpoint)], Some(mark))
            .about(select(name))
    };
    let rows = checks.iter().map(row).collect();
    account.subjects.push(Panel::Table { name: "Health", columns: &["Member", "Endpoint"], rows });
}

pub(super) fn tell_file(command: &LastCommand, report: &ToolReport, account: &mut Account) {
    let station = |kind, name: &str, content| Station { kind, name: code(name), content, named: None };
    let data = |keys: u64, revision: i64| format!("{} at revision {revision}", count(keys, "key"));

    let chain = match report {
        ToolReport::Saved { path, bytes } => {
            let sent = command.deeds.iter().rev().find_map(|deed| match deed.action {
                Action::Snapshot { revision, keys } => Some(Station {
                    named: select(&deed.member),
                    ..station("Running member", &deed.member, data(keys, revision))
                }),
                _ => None,
            });
            account.say(Tone::Write, format!("You saved a snapshot of the store as {}", code(path)));
            account.add("The file is a full copy of one member's data. The cluster does not change.");
            sent.into_iter().chain([station("Snapshot file", path, size(*bytes))]).collect()
        }
        ToolReport::Inspected { path, revision, keys, bytes } => {
            account.say(Tone::Read, format!("You asked what the snapshot {} contains", code(path)));
            account.add("That only reads the file. It needs no running member.");
            vec![station("Snapshot file", path, format!("{}, {}", data(*keys, *revision), size(*bytes)))]
        }
        ToolReport::Restored { path, data_dir, revision, keys } => {
            account.say(Tone::Write, format!("You restored the snapshot {} into {}", code(path), code(data_dir)));
            account.add("That only writes files. Nothing changes until a member starts with this directory.");
            vec![
                station("Snapshot file", path, data(*keys, *revision)),
                station("New data directory", data_dir, count(*keys, "key")),
            ]
        }
        ToolReport::Health { .. } => return,
    };
    account.subjects.push(Panel::Chain(chain));
}
