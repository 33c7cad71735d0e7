//! Sentences and marks for what you have stored through the API server.

use super::Tone;
use super::account::{Account, KeyMark};
use super::words::{code, count};
use protocol::store::{Client, KeysView, ObjectWrite, REGISTRY, RowContent, Watcher, WriteVerb};

/// `None` if you have stored nothing.
pub(super) fn tell(view: &KeysView) -> Option<Account> {
    // An object that a command creates and then patches is still new.
    let mut objects: Vec<ObjectWrite> = Vec::new();
    for write in &view.object_writes {
        match objects.iter_mut().find(|earlier| earlier.key == write.key) {
            Some(earlier) if write.verb == WriteVerb::Change => earlier.revision = write.revision,
            Some(earlier) => earlier.clone_from(write),
            None => objects.push(write.clone()),
        }
    }

    let first = objects.first()?;
    let is_uniform = objects.iter().all(|object| object.verb == first.verb);
    let (tone, verb) = wording(if is_uniform { first.verb } else { WriteVerb::Change });

    let mut account = Account::default();
    if objects.len() == 1 {
        let name = first.key.rsplit('/').next().unwrap_or_default();
        account.say(tone, format!("You {verb} {}", code(name)));
        account.add(format!("The API server wrote that to {}, as revision {}.", code(&first.key), first.revision));
        account.details.extend(sequel(view, first));
    } else {
        account.say(tone, format!("You {verb} {}", count(objects.len() as u64, "object")));
        account.add("The API server keeps each object under a key of its own.");
    }

    for object in &objects {
        let (tone, verb) = wording(object.verb);
        account
            .marks
            .push(KeyMark { is_named: true, ..KeyMark::new(object.key.as_bytes(), tone, verb).even_if_absent() });
    }
    Some(account)
}

fn wording(verb: WriteVerb) -> (Tone, &'static str) {
    match verb {
        WriteVerb::Create => (Tone::Write, "created"),
        WriteVerb::Change => (Tone::Write, "changed"),
        WriteVerb::Delete => (Tone::Delete, "deleted"),
    }
}

/// Explains a row that differs from what you have asked for.
fn sequel(view: &KeysView, write: &ObjectWrite) -> Option<String> {
    let row = view.rows.iter().find(|row| row.key == write.key.as_bytes())?;
    let RowContent::Key { revision, .. } = row.content else { return None };

    if revision > write.revision {
        return Some("The cluster has written to it since.".to_owned());
    }
    (write.verb == WriteVerb::Delete).then(|| "The key stays until the cluster has cleaned up.".to_owned())
}

/// Whether Kubernetes uses this store, but not this key.
pub(super) fn is_ignored(view: &KeysView, key: &[u8]) -> bool {
    let is_of_kubernetes = |watcher: &Watcher| matches!(watcher.client, Client::Component(_));
    view.watchers.iter().any(is_of_kubernetes) && !key.starts_with(REGISTRY) && key != b"compact_rev_key"
}
