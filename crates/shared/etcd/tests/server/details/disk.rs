//! What a member keeps on its disk, and how it starts from that.

use etcd::apply::{Damage, Snapshot};
use etcd::invariants::{Checker, Violation};
use etcd::rpc::*;
use etcd::server::{Config, DataDir, Msg, RestoreOptions};
use sim::{Fault, Kind, Micros, NodeId, Payload};

use super::{IDS, configured, slow_disk};
use crate::common::{Cluster, cluster, kill, start};

fn power_cut(node: u32) -> Fault {
    Fault::Crash { node: NodeId(node), lose_unsynced: true }
}

fn disk(cluster: &Cluster, node: u32) -> DataDir {
    cluster.server(node).data_dir().expect("the member is stopped").clone()
}

fn with_short_log(members: u32) -> Cluster {
    configured(members, |config| Config { snapshot_count: 10, snapshot_catch_up_entries: 3, ..config })
}

fn write(cluster: &mut Cluster, times: usize) {
    for _ in 0..times {
        cluster.put(0, "a", "1").expect("there is a majority");
    }
    cluster.run(Micros::millis(200));
}

#[test]
fn a_data_directory_knows_its_member_and_version() {
    let mut cluster = cluster(3, 1);
    cluster.fault(kill(1));
    let (used, empty) = (disk(&cluster, 1), DataDir::default());
    assert_eq!((used.ids(), used.log_version()), (Some((IDS[1], 0x59a_0538_4c9b_79ee)), Some("3.5.0".into())));
    assert_eq!((empty.ids(), empty.log_version()), (None, None));
    assert!(empty.is_empty() && !used.is_empty());
    assert_eq!((cluster.server(1).view().id, cluster.server(1).member_id()), (IDS[1], None));
}

#[test]
fn after_a_power_cut_the_database_is_that_of_the_last_checkpoint() {
    let mut cluster = with_short_log(1);
    write(&mut cluster, 9);
    assert_eq!(cluster.server(0).view().first_index, 9, "three entries before the checkpoint are kept");
    for (fault, index) in [(kill(0), 13), (power_cut(0), 11)] {
        let mut cluster = cluster.clone();
        cluster.fault(fault);
        assert_eq!(disk(&cluster, 0).snapshot().map(|database| database.index), Some(index));
        cluster.fault(start(0));
        cluster.run(Micros::secs(2));
        assert_eq!(cluster.server(0).view().revision, 10);
    }
}

#[test]
fn after_a_power_cut_a_call_waits_until_the_member_has_a_leader_again() {
    let mut cluster = cluster(1, 1);
    cluster.put(0, "a", "1").unwrap();
    cluster.put(0, "b", "2").unwrap();
    cluster.fault(power_cut(0));
    cluster.fault(start(0));
    assert_eq!(cluster.get(0, "a"), Ok(Some("1".into())));
}

#[test]
fn a_write_in_progress_survives_the_process_but_not_the_machine() {
    let mut cluster = cluster(1, 1);
    cluster.fault(slow_disk(0, Micros::millis(500)));
    cluster.send(0, super::put("a", "1"));
    cluster.run(Micros::millis(100));
    assert!(cluster.server(0).inspect().is_some_and(|member| member.log.is_empty()));
    for (fault, value) in [(kill(0), Some("1".to_owned())), (power_cut(0), None)] {
        let mut cluster = cluster.clone();
        cluster.fault(fault);
        cluster.fault(start(0));
        cluster.run(Micros::secs(4));
        assert_eq!(cluster.get(0, "a"), Ok(value));
    }
}

#[test]
fn a_sync_that_takes_more_than_a_second_is_logged() {
    let mut cluster = cluster(1, 1);
    for millis in [999, 1_000, 1_500] {
        cluster.fault(slow_disk(0, Micros::millis(millis)));
        cluster.put(0, "a", "1").expect("the disk is only slow");
    }
    assert_eq!(cluster.said(0, "slow fdatasync"), [r#"slow fdatasync,"took":"1.5s","expected-duration":"1s""#]);
}

#[test]
fn a_snapshot_has_the_size_of_the_database_and_is_confirmed_once() {
    let mut cluster = with_short_log(3);
    cluster.fault(kill(2));
    write(&mut cluster, 20);
    let (mark, size) = (cluster.mark(), cluster.server(0).view().db_size_in_use.unsigned_abs());
    cluster.fault(start(2));
    cluster.run(Micros::secs(1));
    let snapshots = cluster.sent(mark, 0, 2).into_iter().filter(|msg| msg.kind() == "snapshot");
    assert_eq!(snapshots.map(|msg| msg.size()).collect::<Vec<_>>(), [64 + size]);
    let is_receipt = |msg: &Msg| matches!(msg, Msg::Peer(peer) if peer.snapshot_arrived);
    let receipts: Vec<_> = cluster.sent(mark, 2, 0).into_iter().filter(is_receipt).map(|msg| msg.kind()).collect();
    assert_eq!(receipts, ["append answer"]);
    let records = cluster.sim.records_since(mark);
    let writes =
        records.filter_map(|record| if let Kind::DiskWrite { bytes, .. } = record.kind { Some(bytes) } else { None });
    assert_eq!(writes.max(), Some(size + 24), "the database and the hard state");
}

#[test]
fn a_forced_new_cluster_removes_exactly_the_remaining_members() {
    let mut cluster = cluster(3, 1);
    cluster.run(Micros::secs(5));
    cluster.call(0, MemberRemoveRequest { id: IDS[2] }).expect("the cluster is healthy");
    write(&mut cluster, 2);
    for fault in [kill(0), power_cut(0)] {
        let mut cluster = cluster.clone();
        cluster.fault(kill(1));
        cluster.fault(fault);
        cluster.reconfigure(0, |config| Config { force_new_cluster: true, ..config });
        cluster.fault(start(0));
        cluster.put(0, "b", "1").expect("it is its own majority");
        let words = cluster.server(0).view().entries.into_iter().map(|entry| entry.words);
        let removals: Vec<_> = words.filter(|words| words.starts_with("removed")).collect();
        assert_eq!(removals, ["removed member fd422379fda50e48", "removed member 91bc3c398fb3c146"]);
    }
}

#[test]
fn the_rows_of_a_database_include_members_alarms_leases_and_users() {
    let mut cluster = cluster(3, 1);
    let rows = |cluster: &Cluster| {
        let mut cluster = cluster.clone();
        cluster.fault(kill(0));
        disk(&cluster, 0).snapshot().expect("it has applied entries").row_count()
    };
    // Three rows of metadata, the cluster version, the revision of the permissions, and the members.
    assert_eq!(rows(&cluster), 8);
    cluster.run(Micros::secs(5));
    let root = || "root".to_owned();
    let steps: [(Request, u64); 9] = [
        (MemberRemoveRequest { id: IDS[2] }.into(), 8),
        (super::put("a", "1").into(), 9),
        (CompactionRequest { revision: 2, physical: false }.into(), 11),
        (LeaseGrantRequest { id: 7, ttl: 100 }.into(), 12),
        (AlarmRequest { action: AlarmAction::Activate, member_id: 1, alarm: AlarmType::NoSpace }.into(), 13),
        (AuthUserAddRequest { name: root(), ..Default::default() }.into(), 14),
        (AuthRoleAddRequest { name: root() }.into(), 15),
        (AuthUserGrantRoleRequest { user: root(), role: root() }.into(), 15),
        (AuthEnableRequest {}.into(), 16),
    ];
    for (request, expected) in steps {
        let name = request.name();
        cluster.call(0, request).expect("the cluster is healthy");
        assert_eq!(rows(&cluster), expected, "after {name}");
    }
}

#[test]
fn a_database_needs_an_index_and_a_term_and_has_a_storage_version_from_3_6() {
    let mut cluster = cluster(1, 1);
    cluster.fault(kill(0));
    let mut database = disk(&cluster, 0).snapshot().expect("it has applied entries");
    assert_eq!((database.index, database.term), (4, 2));
    assert_eq!((database.cluster_version(), database.storage_version()), ("3.5.0", ""));
    database.set_cluster_version("3.6.0");
    assert_eq!(database.storage_version(), "3.6.0");
    for (index, term, is_valid) in [(1, 1, true), (0, 1, false), (1, 0, false)] {
        (database.index, database.term) = (index, term);
        assert_eq!(Snapshot::from_file(&database.to_file()).is_ok(), is_valid, "index {index}, term {term}");
    }
}

#[test]
fn a_restore_can_raise_the_revision_and_then_compacts_up_to_it() {
    let mut cluster = cluster(1, 1);
    write(&mut cluster, 2);
    cluster.fault(kill(0));
    let (file, config) = (disk(&cluster, 0).snapshot().expect("it has data").encode(), cluster.server(0).config());
    for (bump_revision, expected) in [(0, (3, -1)), (100, (103, 103))] {
        let options = RestoreOptions {
            name: config.name.clone(),
            initial_cluster: config.initial_cluster.clone(),
            initial_cluster_token: String::new(),
            advertise_peer_urls: config.advertise_peer_urls.clone(),
            bump_revision,
        };
        let restored =
            DataDir::restore(&file, &options).ok().and_then(|disk| disk.snapshot()).expect("all is in order");
        assert_eq!((restored.store().revision(), restored.store().compact_revision()), expected);
    }
}

#[test]
fn the_checker_notices_a_member_whose_database_was_replaced() {
    let mut cluster = cluster(3, 1);
    let mut other = cluster.clone();
    write(&mut cluster, 1);
    other.call(0, DeleteRangeRequest { key: "a".into(), ..Default::default() }).expect("the cluster is whole");
    other.fault(kill(0));
    cluster.fault(kill(2));
    let mut replaced = disk(&cluster, 2);
    replaced.replace_database(disk(&other, 0).snapshot().expect("it has data")).expect("the log is whole");
    cluster.server_mut(2).set_data_dir(replaced);
    cluster.fault(start(2));
    let mut checker = Checker::default();
    assert_eq!(checker.observe([cluster.server(2)]), Ok(()));
    cluster.run(Micros::secs(1));
    let violation = Violation::StateDiffers { applied: 10, member: IDS[2] };
    assert_eq!(checker.observe([cluster.server(0), cluster.server(2)]), Err(violation));
    assert_eq!([0, 2].map(|node| cluster.server(node).inspect().map(|member| member.life)), [Some(1), Some(2)]);
}

#[test]
fn a_member_that_has_lost_acknowledged_entries_stops() {
    let mut cluster = cluster(3, 1);
    let mut earlier = cluster.clone();
    earlier.fault(kill(2));
    write(&mut cluster, 2);
    cluster.fault(kill(2));
    cluster.server_mut(2).set_data_dir(disk(&earlier, 2));
    cluster.fault(start(2));
    cluster.run(Micros::secs(1));
    let view = cluster.server(2).view();
    let failure = "tocommit(10) is out of range [lastIndex(8)]. Was the raft log corrupted, truncated, or lost?";
    assert_eq!((view.running, view.failure.as_deref()), (false, Some(failure)));
}

#[test]
fn a_watcher_gets_the_changes_that_its_member_receives_as_a_snapshot() {
    let mut cluster = with_short_log(3);
    let stream = cluster.send(2, WatchRequest::Create(WatchCreateRequest { key: "a".into(), ..Default::default() }));
    cluster.run(Micros::millis(10));
    cluster.fault(Fault::Cut { from: NodeId(0), to: NodeId(2) });
    write(&mut cluster, 20);
    let mark = cluster.mark();
    cluster.fault(Fault::HealAll);
    cluster.run(Micros::secs(1));
    assert!(cluster.notes(mark, 2).iter().any(|note| note.starts_with("installed a snapshot")));
    let events = |item| if let Ok(Response::Watch(response)) = item { response.events.len() } else { 0 };
    assert_eq!(cluster.take_stream(stream).into_iter().map(events).sum::<usize>(), 20);
}

#[test]
fn a_database_file_needs_all_its_pages() {
    let mut cluster = cluster(1, 1);
    cluster.fault(kill(0));
    let database = disk(&cluster, 0).snapshot().expect("it has applied entries");
    let damage = |file: &[u8]| Snapshot::from_file(file).err();

    // Earlier releases wrote the encoding alone, or padded saved snapshots with zeros.
    assert_eq!(damage(&database.encode()), None);
    for file in [database.to_file(), database.to_saved_file(Snapshot::FILLER)] {
        assert_eq!(damage(&file), None);
        assert_eq!(damage(&[&file[..], b"more"].concat()), None);

        assert_eq!(damage(&file[..1_000]), Some(Damage::NoDatabase));
        assert_eq!(damage(&file[..5_000]), Some(Damage::TooSmall));
        for length in (8_192..file.len()).step_by(1_023) {
            assert_eq!(damage(&file[..length]), Some(Damage::Pages), "{length}");

            let mut changed = file.clone();
            changed[length] = !changed[length];
            assert_eq!(damage(&changed), Some(Damage::Pages), "{length}");
        }
    }
    for byte in [0, 1, b'a', 0xff] {
        assert!(damage(&[byte; 20_480]).is_some(), "{byte}");
    }
}
