//! Leases: what a command did to them, and the time that they have left.

use super::account::{Account, KeyMark};
use super::words::{self, code, count, list};
use super::{Cell, Mark, Meter, Panel, PanelRow, Tone};
use calendar::micros::SECOND;
use page::shown::{Selection, StoreEntry};
use protocol::store::{Action, KeysView, LastCommand, LeaseView, RowContent};

/// From this many seconds on, a lease is about to run out.
const URGENT_SECONDS: u64 = 5;

pub(super) fn tell(view: &KeysView, command: &LastCommand, action: &Action, account: &mut Account) {
    account.leads_with_leases = true;
    let seconds = |seconds: i64| count(seconds.unsigned_abs(), "second");

    let (id, tone, text) = match *action {
        Action::RenewLease { id, ttl: ..=0 } | Action::InspectLease { id, left: ..0, .. } => {
            account.say(Tone::Plain, format!("The lease {} does not exist", words::lease(id)));
            return account.add("It has run out, was revoked, or was never granted.");
        }
        Action::GrantLease { id, ttl } => {
            account.say(Tone::Write, format!("You created a lease of {}", seconds(ttl)));
            account.add("Unless it is renewed, it runs out, and etcd deletes its keys.");
            (id, Tone::Write, "created")
        }
        Action::RenewLease { id, ttl } => {
            let verb = if command.exit_code.is_some() { "renewed" } else { "keep renewing" };
            account.say(Tone::Write, format!("You {verb} the lease {}", words::lease(id)));
            account.add(format!("Each renewal gives it its full {} again.", seconds(ttl)));
            (id, Tone::Write, "renewed")
        }
        Action::InspectLease { id, left, ttl, lists_keys } => {
            let question =
                if lists_keys { "for the keys and the time of a lease" } else { "how long a lease has left" };
            account.say(Tone::Read, format!("You asked {question}"));
            account.add(format!("{} had {left} of its {}.", words::lease(id), seconds(ttl)));

            let has_lease = |content: &RowContent| matches!(content, RowContent::Key { lease, .. } if *lease == id);
            let attached = view.rows.iter().filter(|row| lists_keys && has_lease(&row.content));
            account.marks.extend(attached.map(|row| KeyMark::new(&row.key, Tone::Read, "listed")));
            (id, Tone::Read, "asked about")
        }
        Action::RevokeLease { id, ref deleted, count: keys } => {
            account.say(Tone::Delete, format!("You revoked the lease {}", words::lease(id)));
            account.add(match keys {
                0 => "It had no keys.".to_owned(),
                _ => format!("etcd deleted {} with it.", count(keys, "key")),
            });
            account.marks.extend(deleted.iter().map(|version| KeyMark::deleted(version, "deleted with its lease")));
            (id, Tone::Delete, "revoked")
        }
        Action::ListLeases { count: leases } => {
            account.say(Tone::Read, format!("You listed the leases, and found {leases}"));
            return account
                .lease_marks
                .extend(view.leases.iter().map(|lease| (lease.id, Mark::new(Tone::Read, "listed"))));
        }
        _ => return,
    };
    account.lease_marks.push((id, Mark::new(tone, text)));
}

/// The time that a lease has left, in whole seconds. They are rounded down, as etcd reports them.
pub(super) fn time_left(lease: &LeaseView, now: u64) -> Cell {
    let Some(ends_at) = lease.ends_at else { return Cell::Text("no leader counts it down".to_owned()) };
    let left = ends_at.saturating_sub(now) / SECOND;
    let granted = lease.ttl.unsigned_abs();

    Cell::Meter(Meter {
        value: left.min(granted),
        max: granted,
        text: format!("{left} of {granted} s"),
        name: format!("Time left of lease {:x}", lease.id),
        is_urgent: left <= URGENT_SECONDS,
    })
}

/// All leases, unless the rows of their keys already show them.
pub(super) fn panel(view: &KeysView, now: u64, account: &Account) -> Option<Panel> {
    let has_row = |id| view.rows.iter().any(|row| matches!(row.content, RowContent::Key { lease, .. } if lease == id));
    if !account.leads_with_leases && view.leases.iter().all(|lease| has_row(lease.id)) {
        return None;
    }

    let select = |id| Selection::Entry(StoreEntry::Lease(id));
    let mark_of = |id| account.lease_marks.iter().find(|(other, _)| *other == id).map(|(_, mark)| mark.clone());
    let row = |lease: &LeaseView| {
        let mut keys: Vec<String> = lease.keys.iter().take(2).map(code).collect();
        let more = (lease.keys.len() - keys.len()) as u64 + lease.keys_skipped;
        keys.extend((more > 0).then(|| format!("{more} more")));

        let keys = if keys.is_empty() { "no keys".to_owned() } else { list(&keys) };
        let cells = vec![Cell::Text(words::lease(lease.id)), time_left(lease, now), Cell::Text(keys)];
        PanelRow { cells, mark: mark_of(lease.id), ..PanelRow::default() }.about(select(lease.id))
    };
    let ended = |(id, mark): &(i64, Mark)| {
        let mark = if mark.tone == Tone::Delete { mark.clone() } else { Mark::new(Tone::Delete, "has ended since") };
        PanelRow { is_absent: true, ..PanelRow::new([words::lease(*id), String::new(), String::new()], Some(mark)) }
            .about(select(*id))
    };

    let is_gone = |id| view.running && view.leases_skipped == 0 && view.leases.iter().all(|lease| lease.id != id);
    let mut rows: Vec<PanelRow> = account.lease_marks.iter().filter(|(id, _)| is_gone(*id)).map(ended).collect();

    // Renewals keep changing the order of expiry.
    let mut leases: Vec<&LeaseView> = view.leases.iter().collect();
    leases.sort_unstable_by_key(|lease| lease.id);
    rows.extend(leases.into_iter().map(row));
    if view.leases_skipped > 0 {
        rows.push(PanelRow::new([format!("and {} more", view.leases_skipped), String::new(), String::new()], None));
    }
    rows.retain(|row| row.mark.is_some() || !account.omits_other_leases || account.lease_marks.len() > 1);
    (!rows.is_empty()).then_some(Panel::Table { name: "Leases", columns: &["Lease", "Time left", "Keys"], rows })
}
