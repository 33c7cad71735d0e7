//! Sentences and marks for requests on keys: reads, writes, transactions, watches, locks and compactions.

use super::account::{Account, KeyMark, is_done};
use super::words::{self, code, count, counted_keys, list};
use super::{Mark, Panel, PanelRow, Tone, objects};
use protocol::store::{
    Action, Client, Comparison, Deed, Field, KeysView, LastCommand, Operation, Progress, REGISTRY, Read, ReadForm,
    Refusal, Relation, RowContent, Span, Version,
};

/// What an operation asks for, after "to".
pub(super) fn aim(operation: &Operation) -> String {
    match operation {
        Operation::Read(Read { span, revision: 0, .. }) => format!("read {}", words::keys(span)),
        Operation::Read(Read { span, revision, .. }) => format!("read {} at revision {revision}", words::keys(span)),
        Operation::Put { key, value, .. } => format!("store {} under {}", code(value), code(key)),
        Operation::Delete { span, .. } => format!("delete {}", words::keys(span)),
    }
}

pub(super) fn tell_operation(
    view: &KeysView,
    command: &LastCommand,
    deed: &Deed,
    operation: &Operation,
    revision: i64,
    account: &mut Account,
) {
    let earlier = || command.deeds.iter().filter(|other| !std::ptr::eq(*other, deed) && is_done(other));
    let is_put = |deed: &Deed| matches!(deed.action, Action::Keys(Operation::Put { .. }));
    let other_puts = earlier().filter(|other| is_put(other)).count() as u64;
    let at_least = if command.has_earlier_deeds { "at least " } else { "" };
    account.bounds = Some(operation.span());

    match operation {
        Operation::Put { .. } if other_puts > 0 => {
            account.say(Tone::Write, format!("You made {at_least}{}", count(other_puts + 1, "write")));
            account
                .add(format!("Each has a revision of its own. The last one, {revision}, was to {}.", aim(operation)));
            return;
        }
        Operation::Put { key, value, lease, before } => {
            let with_lease = if *lease == 0 { "" } else { ", with a lease" };
            account.say(Tone::Write, format!("You stored {} under {}{with_lease}", code(value), code(key)));
            account.add(match before {
                Some(before) => format!("It replaces {}, and makes revision {revision}.", code(before)),
                None => format!("This write makes revision {revision}."),
            });
            if objects::is_ignored(view, key) {
                account.add("Kubernetes ignores it, because its objects are under `/registry/`.");
            }
            if *lease != 0 {
                account.add(format!("When the lease {} ends, etcd deletes the key.", words::lease(*lease)));
            }
        }
        Operation::Delete { span, count: 0, .. } => {
            account.say(Tone::Plain, "You deleted nothing");
            account.add(no_match(span));
        }
        Operation::Delete { span, count, .. } => {
            account.say(Tone::Delete, format!("You deleted {}", counted_keys(*count, span)));
            account.add(format!("This makes revision {revision}. Earlier revisions keep the old data."));
        }
        Operation::Read(read) => tell_read(view, read, &deed.member, account),
    }

    let other_requests = earlier().filter(|other| matches!(other.action, Action::Keys(_))).count() as u64;
    if other_requests > 0 {
        account
            .add(format!("Before that, your line made {at_least}{} on keys.", count(other_requests, "other request")));
    }
}

fn no_match(span: &Span) -> String {
    match span {
        Span::Key(key) => format!("No key is called exactly {}.", code(key)),
        Span::Prefix(prefix) if prefix.is_empty() => "There are no keys.".to_owned(),
        Span::Prefix(prefix) => format!("No key begins with {}.", code(prefix)),
        Span::From(_) | Span::Between(..) => format!("There is no key {}.", words::short_span(span)),
    }
}

fn tell_read(view: &KeysView, read: &Read, member: &str, account: &mut Account) {
    let Read { span, revision, returned, count: in_span, .. } = read;
    let then = if *revision > 0 { format!(" at revision {revision}") } else { String::new() };
    let is_everything = *span == Span::Prefix(Vec::new()) && returned == in_span;
    let keys = if is_everything {
        format!("every key in the store, {returned} in all")
    } else {
        counted_keys(*returned, span)
    };

    account.omits_values = !matches!(read.form, ReadForm::Values);
    match (read.form, span, &read.found[..]) {
        (ReadForm::CountOnly, ..) => {
            account.say(Tone::Read, format!("You counted {}{then}", counted_keys(*in_span, span)))
        }
        (.., []) => {
            account.say(Tone::Plain, format!("Your read found nothing{then}"));
            account.details.extend((*in_span == 0 && *revision == 0).then(|| no_match(span)));
        }
        (ReadForm::KeysOnly, ..) => account.say(Tone::Read, format!("You listed {keys}{then}, without values")),
        (ReadForm::Values, Span::Key(key), _) if key.starts_with(REGISTRY) => {
            account.say(Tone::Read, format!("You read {}{then}", code(key)));
            account.add("You got the whole value, which the table only summarizes.");
        }
        (ReadForm::Values, Span::Key(key), [Version { value, .. }]) => {
            let value = code(value.as_deref().unwrap_or_default());
            account.say(Tone::Read, format!("You read {}{then}, and got {value}", code(key)));
        }
        (ReadForm::Values, ..) => account.say(Tone::Read, format!("You read {keys}{then}")),
    }

    if *revision > 0 && *revision < view.revision {
        account.add(format!("That is the past. The store is now at revision {}.", view.revision));
    }
    if *returned > 0 && returned < in_span {
        account.add(format!("The range has {}, but your request limited the answer.", count(*in_span, "key")));
    }
    match read.order {
        (None, false) => {}
        (None, true) => account.add("They came in reverse order."),
        (Some(field), false) => account.add(format!("They came sorted by {}, lowest first.", field_name(field))),
        (Some(field), true) => account.add(format!("They came sorted by {}, highest first.", field_name(field))),
    }
    if read.is_serializable {
        account.add(format!("{member} answered from its own store, without asking the other members."));
    } else if account.details.is_empty() {
        account.add("A read changes nothing, and makes no new revision.");
    }
}

fn field_name(field: Field) -> &'static str {
    match field {
        Field::Value => "value",
        Field::Version => "version",
        Field::CreateRevision => "revision of creation",
        Field::ModRevision => "revision of the last change",
        Field::Lease => "lease",
    }
}

/// Marks the keys of all requests that have succeeded, and says which watchers were told.
pub(super) fn mark_all(view: &KeysView, command: &LastCommand, account: &mut Account) {
    // The reads and comparisons with which a client waits for its turn would only distract from the queue.
    let is_queueing = command.deeds.iter().any(|deed| matches!(deed.action, Action::Claim { .. }));
    let mut written_at = Vec::new();

    for deed in &command.deeds {
        let Progress::Done(revision) = deed.progress else { continue };
        let operations = match &deed.action {
            Action::Keys(Operation::Read(_)) if is_queueing => continue,
            Action::Keys(operation) => std::slice::from_ref(operation),
            Action::Transaction { comparisons, succeeded, success, failure } => {
                account.marks.extend(comparisons.iter().filter(|_| !is_queueing).filter_map(comparison_mark));
                if *succeeded { success } else { failure }
            }
            _ => continue,
        };

        for operation in operations {
            mark(view, operation, revision, account);
            if matches!(operation, Operation::Put { .. } | Operation::Delete { count: 1.., .. }) {
                written_at.push(revision);
            }
        }
    }

    // A script can write a key until it is refused, and the row says how that has ended.
    let failures = account.marks.iter().filter(|it| it.mark.tone == Tone::Failure);
    let refused: Vec<_> = failures.map(|it| it.key.clone()).collect();
    account.marks.retain(|it| it.mark.tone != Tone::Write || !refused.contains(&it.key));

    let told = view.watchers.iter().filter(|watcher| written_at.contains(&watcher.latest_revision));
    let mut names: Vec<String> = told.map(|watcher| words::client(&watcher.client)).collect();
    names.sort_unstable();
    names.dedup();
    if !names.is_empty() {
        account.add(format!("etcd reported the change to {}.", list(&names).replace("Another", "another")));
    }
}

fn mark(view: &KeysView, operation: &Operation, revision: i64, account: &mut Account) {
    let not_found = |key| KeyMark::new(key, Tone::Compare, "not found").even_if_absent();
    match operation {
        Operation::Put { key, before, .. } => {
            let mark = KeyMark::new(key, Tone::Write, "written");
            account.marks.push(KeyMark { revision: Some(revision), replaced: before.clone(), ..mark });
        }
        Operation::Delete { span: Span::Key(key), count: 0, .. } => account.marks.push(not_found(key)),
        Operation::Delete { deleted, count, .. } => {
            account.marks.extend(deleted.iter().map(|version| KeyMark::deleted(version, "deleted")));
            account.has_unlisted_keys |= *count > deleted.len() as u64;
            account.deleted_count += *count;
        }
        Operation::Read(Read { span: Span::Key(key), count: 0, .. }) => account.marks.push(not_found(key)),
        Operation::Read(read) => mark_read(view, read, revision, account),
    }
}

fn mark_read(view: &KeysView, read: &Read, read_at: i64, account: &mut Account) {
    if read.form == ReadForm::CountOnly {
        let rows = view.rows.iter().filter(|row| read.revision == 0 && read.span.contains(&row.key));
        let keys = rows.filter(|row| matches!(row.content, RowContent::Key { .. }));
        account.marks.extend(keys.map(|row| KeyMark::new(&row.key, Tone::Read, "counted")));
        return;
    }

    let verb = if read.form == ReadForm::KeysOnly { "listed" } else { "read" };
    for (place, version) in (1..).zip(&read.found) {
        account.marks.push(match read.revision {
            0 if read.order == (None, false) => KeyMark::on_version(version, Tone::Read, verb),
            0 => KeyMark::on_version(version, Tone::Read, format!("{verb} as number {place}")),
            revision => {
                // The row has the current value, which is not the one that was read. An object is too long for a badge.
                let has_value = read.form == ReadForm::Values && !version.key.starts_with(protocol::store::REGISTRY);
                let value = version.value.as_deref().filter(|_| has_value);
                let what = value.map_or_else(|| verb.to_owned(), |value| format!("was {}", code(value)));
                KeyMark::new(&version.key, Tone::Read, format!("{what} at revision {revision}")).even_if_absent()
            }
        });
    }

    // The world only lists the first keys of a long answer.
    let is_shortened = read.returned > read.found.len() as u64;
    account.has_unlisted_keys |= is_shortened;
    if is_shortened && read.returned == read.count && read.revision == 0 && read.order == (None, false) {
        for row in view.rows.iter().filter(|row| read.span.contains(&row.key)) {
            let is_newer = matches!(row.content, RowContent::Key { revision, .. } if revision > read_at);
            account.marks.push(KeyMark::new(&row.key, Tone::Read, if is_newer { "written since" } else { verb }));
        }
    }

    if read.revision > 0 && read.found.len() as u64 == read.count {
        for row in view.rows.iter().filter(|row| read.span.contains(&row.key)) {
            if matches!(row.content, RowContent::Key { .. }) && read.found.iter().all(|found| found.key != row.key) {
                account.marks.push(KeyMark::new(&row.key, Tone::Compare, "did not exist then"));
            }
        }
    }

    if read.revision > 0 {
        // The keys of a range need the room themselves.
        account.shows_versions = matches!(read.span, Span::Key(_));
        account.read_versions.extend(read.found.iter().filter(|_| read.form == ReadForm::Values).cloned());
    }
}

pub(super) fn mark_refused(action: &Action, refusal: &Refusal, account: &mut Account) {
    let span = match (refusal, action) {
        (Refusal::Permission(Some(missing)), _) => missing.span.clone(),
        (_, Action::Keys(operation)) => operation.span(),
        (_, Action::Watch { span, .. }) => span.clone(),
        _ => return,
    };
    match span {
        Span::Key(key) => account.marks.push(KeyMark::new(&key, Tone::Failure, "refused").even_if_absent()),
        range => account.bounds = Some(range),
    }
}

fn comparison_mark(comparison: &Comparison) -> Option<KeyMark> {
    let Span::Key(key) = &comparison.span else { return None };
    let text = match comparison.held {
        Some(true) => "compared: true",
        Some(false) => "compared: false",
        None => "compared",
    };
    Some(KeyMark::new(key, Tone::Compare, text).even_if_absent())
}

fn condition(comparison: &Comparison) -> String {
    let relation = match comparison.relation {
        Relation::Equal => "is",
        Relation::NotEqual => "is not",
        Relation::Less => "is less than",
        Relation::Greater => "is greater than",
    };
    let Comparison { field, span, operand, .. } = comparison;
    format!("the {} of {} {relation} {}", field_name(*field), words::keys(span), code(operand))
}

pub(super) fn tell_transaction(
    comparisons: &[Comparison],
    succeeded: bool,
    [taken, skipped]: [&Vec<Operation>; 2],
    account: &mut Account,
) {
    let (tone, title) = match (comparisons.len(), succeeded) {
        (0, _) => (Tone::Write, format!("Your transaction ran {} in one step", count(taken.len() as u64, "request"))),
        (_, true) => (Tone::Write, "Your transaction took its first branch".to_owned()),
        (_, false) => (Tone::Compare, "Your transaction took its second branch".to_owned()),
    };
    account.say(tone, title);

    let compared = |(index, comparison): (usize, &Comparison)| {
        let found = comparison.found.as_ref().filter(|_| matches!(comparison.span, Span::Key(_)));
        let unit =
            if matches!(comparison.field, Field::CreateRevision | Field::ModRevision) { "revision " } else { "" };
        let verdict = match (comparison.held, found) {
            (None, _) => None,
            (Some(held), Some(found)) => Some(format!("{held}: it was {unit}{}", code(found))),
            (Some(held), None) if comparison.found.is_none() => Some(format!("{held}: there was no such key")),
            (Some(held), None) => Some(held.to_string()),
        };
        let word = if index == 0 { "If" } else { "and" };
        let tone = if comparison.held == Some(true) { Tone::Write } else { Tone::Compare };
        PanelRow::new([word.to_owned(), condition(comparison)], verdict.map(|text| Mark::new(tone, text)))
    };
    let branch = |word: &str, operations: &[Operation], has_run: bool| {
        let text = if operations.is_empty() {
            "do nothing".to_owned()
        } else {
            list(&Vec::from_iter(operations.iter().map(aim)))
        };
        let mark = if has_run { Mark::new(Tone::Write, "ran") } else { Mark::new(Tone::Plain, "did not run") };
        PanelRow { is_absent: !has_run, ..PanelRow::new([word.to_owned(), text], Some(mark)) }
    };

    if comparisons.is_empty() {
        return account.add("It has no comparison. All its writes share one revision.");
    }
    let [first, second] = if succeeded { [taken, skipped] } else { [skipped, taken] };
    let mut rows: Vec<PanelRow> = comparisons.iter().enumerate().map(compared).collect();
    rows.extend([branch("then", first, succeeded), branch("else", second, !succeeded)]);
    account.subjects.push(Panel::Table { name: "Transaction", columns: &[], rows });
}

pub(super) fn tell_watch(
    view: &KeysView,
    command: &LastCommand,
    span: &Span,
    from: i64,
    events: &[Version],
    total: u64,
    account: &mut Account,
) {
    let client = Client::Terminal(command.terminal);
    let is_open = view.watchers.iter().any(|watcher| watcher.client == client && watcher.span == *span);
    let (who, verb) = (words::client(&client), if is_open { "watches" } else { "watched" });
    let since = if from > 0 { format!(", from revision {from} on") } else { String::new() };
    account.say(Tone::Watch, format!("{who} {verb} {}{since}", words::keys(span)));
    account.bounds = Some(span.clone());

    account.add(match events.last() {
        None => "etcd reports each change as it happens. So far, there was none.".to_owned(),
        Some(Version { key, value, .. }) => {
            let change =
                value.as_ref().map_or_else(|| "was deleted".to_owned(), |value| format!("became {}", code(value)));
            format!("etcd has reported {}. In the latest, {} {change}.", count(total, "change"), code(key))
        }
    });
    for event in events {
        account.marks.push(match event.value {
            Some(_) => KeyMark::on_version(event, Tone::Watch, "change reported"),
            None => KeyMark::on_version(event, Tone::Watch, "deletion reported").even_if_absent(),
        });
    }
    if from > 0 {
        account.shows_versions = true;
        account.read_versions.extend(events.iter().cloned());
    }
}

pub(super) fn tell_claim(
    view: &KeysView,
    command: &LastCommand,
    name: &[u8],
    key: &[u8],
    is_election: bool,
    account: &mut Account,
) {
    let who = words::client(&Client::Terminal(command.terminal));
    let what = format!("the {} {}", if is_election { "election" } else { "lock" }, code(name));
    let places = view.queues.iter().find(|queue| queue.name == name).map_or(&[][..], |queue| &queue.places);
    account.claimed_key = Some(key.to_vec());

    match (places.iter().position(|(other, _)| other == key), places.first()) {
        (Some(0), _) => {
            account.say(Tone::Write, format!("{who} {} {what}", if is_election { "leads" } else { "holds" }));
            account.add("Its key is the oldest with this prefix. It stays while the client renews its lease.");
        }
        (Some(_), Some((oldest, owner))) => {
            account.say(Tone::Compare, format!("{who} waits {} {what}", if is_election { "in" } else { "for" }));
            account.add(match owner {
                Some(owner) => {
                    format!("{} has the oldest key with this prefix, and so comes first.", words::client(owner))
                }
                None => format!("The ordinary key {} has this prefix too, and is older.", code(oldest)),
            });
        }
        // A stopped member shows no queue, although the others may still have it.
        _ if !view.running => account.say(Tone::Plain, format!("{who} joined the queue for {what}")),
        _ => {
            account.say(Tone::Plain, format!("{who} has left {what}"));
            account.add("Its key is gone, so the next oldest key with this prefix comes first.");
        }
    }
}

pub(super) fn tell_compaction(revision: i64, dropped: &[Version], total: u64, account: &mut Account) {
    account.say(Tone::Delete, format!("You compacted the history before revision {revision}"));
    account.add(match total {
        0 => "It had no old versions to drop, but you can no longer read those revisions.".to_owned(),
        _ => format!("That dropped {} for good. Every current value stays.", count(total, "old version")),
    });

    account.shows_versions = true;
    account.tells_compaction = true;
    account.dropped_versions = dropped.to_vec();
    account.has_unlisted_keys |= total > dropped.len() as u64;
    let mark = |version: &Version| KeyMark::new(&version.key, Tone::Plain, "lost old versions").even_if_absent();
    account.marks.extend(dropped.iter().map(mark));
}
