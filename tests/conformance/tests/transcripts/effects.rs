//! Compares the recorded effects of a command with the files, keys and objects before and after it.

use std::collections::BTreeMap;

use protocol::record::Effect;
use protocol::store::WriteVerb;
use serde_json::Value;
use world::World;

/// Where commands keep their work. Elsewhere, servers write all the time.
const FOLDERS: [&str; 7] = ["/etc", "/home", "/opt", "/root", "/srv", "/tmp", "/usr/local"];
const MACHINES: [&str; 5] = ["", "worker1:", "worker2:", "brain:", "hand:"];
/// A worker gets this file with the rest of its disk when it is first used.
const INITIAL_FILE: &str = "/etc/apparmor.d/tunables/global";
/// The cache of kubectl, and the folder that a member of etcd writes by itself.
const UNWATCHED: [&str; 2] = ["/.kube/cache", "/member"];
/// The field managers of the programs that you type.
const CLIENTS: [&str; 4] = ["curl", "helm", "kubeadm", "kubectl"];
/// The beginnings of commands that must have no effect.
const LOOKS: [&str; 9] = [
    "cat ",
    "etcdctl get ",
    "grep ",
    "kubectl describe ",
    "kubectl get ",
    "kubectl logs ",
    "kubectl wait ",
    "ls ",
    "sleep ",
];

/// Runs a command with `run`. Returns its output, and a sentence on each fault in its record.
pub fn check(world: &mut World, line: &str, run: impl FnOnce(&mut World) -> String) -> (String, Vec<String>) {
    let earlier_lines = world.machine().typed_lines(0);
    // Listing the files of another machine creates it, which most transcripts do not need.
    let machines = if line.contains("ssh ") || line.contains("scp ") { &MACHINES[..] } else { &MACHINES[..1] };
    let old_files = Vec::from_iter(machines.iter().map(|machine| files(world, machine)));
    let had_store = world.stored_revision() > 0;
    let old_keys = world.stored("");

    let output = run(world);
    let id = earlier_lines.last().map_or(1, |last| last.id + 1);
    let Some(own) = world.machine().effects_of(id) else { return (output, vec!["it has no record".to_owned()]) };

    let mut faults = Vec::new();
    let is_look = |command: &str| LOOKS.iter().any(|look| command.trim().starts_with(look));
    if !own.is_empty() && !line.contains(['>', '(', '&']) && line.split([';', '|']).all(is_look) {
        faults.push(format!("it only looks, but has {own:?}"));
    }

    // What a job in the background changes meanwhile belongs to the line that has started it.
    let earlier = earlier_lines.iter().filter_map(|line| world.machine().effects_of(line.id));
    let jobs: Vec<Effect> = earlier.filter(|effects| effects.contains(&Effect::Process)).flatten().collect();
    let is_recorded =
        |name: &str| own.contains(&Effect::More) || own.iter().chain(&jobs).any(|it| target(it) == Some(name));

    for (machine, old) in machines.iter().zip(&old_files) {
        let new = files(world, machine);
        if !old.contains_key(INITIAL_FILE) && new.contains_key(INITIAL_FILE) {
            continue;
        }
        for path in differences(old, &new).filter(|path| !is_recorded(path)) {
            faults.push(format!("it lacks the file {machine}{path}"));
        }
    }

    let new_keys = world.stored("");
    let [old, new] = [&old_keys, &new_keys]
        .map(|keys| BTreeMap::from_iter(keys.iter().map(|kv| (String::from_utf8_lossy(&kv.key).into_owned(), kv))));
    for key in differences(&old, &new).filter(|key| !is_recorded(key)) {
        let is_by_command = match (old.get(key), new.get(key)) {
            (before, Some(after)) if key.starts_with("/registry/") => {
                let known = before.map(|before| client_writes(&before.value)).unwrap_or_default();
                client_writes(&after.value).iter().any(|write| !known.contains(write))
            }
            // Controllers delete objects too, and leases expire.
            (Some(before), None) => !key.starts_with("/registry/") && before.lease == 0,
            _ => key != "compact_rev_key",
        };
        // Without a running member, all keys seem to be gone.
        if is_by_command && had_store && world.stored_revision() > 0 {
            faults.push(format!("it lacks the key {key}"));
        }
    }

    // kubectl also reports the deletion of an object that was terminating already.
    let was_terminating = |name: &str| {
        let mut namesakes = old.iter().filter(|(key, _)| key.rsplit('/').next() == Some(name));
        namesakes.any(|(_, kv)| String::from_utf8_lossy(&kv.value).contains("deletionTimestamp"))
    };
    let reports = output.lines().filter(|row| row.contains("\" deleted") && !row.contains("dry run"));
    let reports_deletion = reports.filter_map(|row| row.split('"').nth(1)).any(|name| !was_terminating(name));
    if reports_deletion && !own.iter().any(|it| matches!(it, Effect::Object { verb: WriteVerb::Delete, .. })) {
        faults.push("it lacks the deletion that kubectl reports".to_owned());
    }
    (output, faults)
}

fn target(effect: &Effect) -> Option<&str> {
    match effect {
        Effect::File { path, .. } => Some(path),
        Effect::Key { key, .. } | Effect::Object { key, .. } => Some(key),
        _ => None,
    }
}

fn differences<'a, T: PartialEq>(
    old: &'a BTreeMap<String, T>,
    new: &'a BTreeMap<String, T>,
) -> impl Iterator<Item = &'a String> {
    let added = new.keys().filter(|name| !old.contains_key(*name));
    old.keys().filter(|name| old.get(*name) != new.get(*name)).chain(added)
}

/// The size, the time and the executable bit of each file, by its path.
fn files(world: &World, machine: &str) -> BTreeMap<String, (u64, i64, u16)> {
    let mut found = BTreeMap::new();
    let mut folders = Vec::from(FOLDERS.map(str::to_owned));

    while let Some(folder) = folders.pop() {
        for entry in world.machine().list(&format!("{machine}{folder}")).into_iter().filter(|entry| !entry.is_link) {
            let path = format!("{folder}/{}", entry.name);
            if !entry.is_folder {
                found.insert(path, (entry.size, entry.modified, entry.mode));
            } else if !UNWATCHED.iter().any(|end| path.ends_with(end)) {
                folders.push(path);
            }
        }
    }
    found
}

/// The [`CLIENTS`] that have written an object, each with the time.
fn client_writes(stored: &[u8]) -> Vec<(String, Value)> {
    let Ok(object) = serde_json::from_slice::<Value>(stored) else { return Vec::new() };
    let entries = object["metadata"]["managedFields"].as_array().into_iter().flatten();
    let writes = entries.filter_map(|entry| Some((entry["manager"].as_str()?.to_owned(), entry["time"].clone())));
    writes.filter(|(manager, _)| CLIENTS.iter().any(|client| manager.starts_with(client))).collect()
}
