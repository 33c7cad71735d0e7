//! What comes and goes between releases of etcd, according to the source of their tags.

use std::ops::RangeInclusive;

use super::{NEWEST, OLDEST};

macro_rules! features {
    ($($(#[$doc:meta])* $name:ident: $minors:expr,)*) => {
        /// A command, a flag or a behavior that only some releases have.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Feature {
            $($(#[$doc])* $name,)*
        }

        impl Feature {
            /// The minor releases that have it: `4..=6` for 3.4 to 3.6.
            pub const fn minors(self) -> RangeInclusive<u8> {
                match self { $(Self::$name => $minors,)* }
            }
        }
    };
}

pub(super) const fn since(minor: u8) -> RangeInclusive<u8> {
    minor..=NEWEST
}

pub(super) const fn until(minor: u8) -> RangeInclusive<u8> {
    OLDEST..=minor
}

features! {
    // Versions of the API.

    /// Version 2 of the API, with `ETCDCTL_API` and `--enable-v2`.
    ApiV2: until(5),
    /// etcdctl uses version 2 without `ETCDCTL_API`, and the server serves it without a flag.
    ApiV2ByDefault: until(3),
    /// The server warns of `--enable-v2`.
    ApiV2Deprecated: 5..=5,
    /// The gateway for JSON at `/v3alpha`.
    GatewayV3Alpha: until(3),
    /// The gateway for JSON at `/v3`. All releases have it at `/v3beta`.
    GatewayV3: since(4),

    // Commands and flags of etcdctl.

    /// `migrate`, which moves keys from version 2 to version 3.
    MigrateKeys: until(4),
    /// `snapshot restore`, `snapshot status` and `defrag --data-dir`.
    OfflineEtcdctl: until(5),
    /// `member add --learner`, `member promote`, and the column for learners.
    Learners: since(4),
    /// `--password`, and `user add` with `--new-user-password` or `--no-password`.
    PasswordFlags: since(4),
    /// `--discovery-srv-name`.
    DiscoverySrvName: since(4),
    /// `defrag --cluster`.
    DefragCluster: since(4),
    /// `check datascale`.
    CheckDatascale: since(4),
    /// `check` with `--auto-compact` or `--auto-defrag`.
    CheckCleanup: since(4),
    /// `auth status`.
    AuthStatus: since(5),
    /// `get --count-only`.
    CountOnly: since(5),
    /// `del --range`, and a warning without it.
    DeleteRangeFlag: since(5),
    /// `watch --progress-notify`.
    ProgressNotifyFlag: since(5),
    /// `make-mirror` with `--dest-user` and `--dest-password`.
    MirrorLogin: since(5),
    /// `make-mirror` with `--rev` and `--max-txn-ops`.
    IncrementalMirror: since(6),
    /// `completion`, also in etcdutl.
    Completion: since(6),
    /// `downgrade`.
    Downgrade: since(6),
    /// `get --min-create-rev` and its three relatives.
    RevisionFilters: since(6),
    /// `member list --consistency`.
    MemberListConsistency: since(6),
    /// `--max-request-bytes` and `--max-recv-bytes`.
    MessageLimits: since(6),
    /// `get --stream`, and the method of the server that it calls.
    RangeStream: since(7),
    /// `--auth-jwt-token`.
    TokenFlag: since(7),
    /// `options`. The help has cobra's layout, with groups of commands and without the global flags.
    OptionsCommand: since(7),

    // Commands and flags of etcdutl.

    /// The program itself. Its log is text, and etcdctl refers to it.
    Etcdutl: since(5),
    /// `backup`, `check v2store`, and a `snapshot save` that refers to etcdctl.
    V2StoreTools: until(5),
    /// `snapshot restore` with `--bump-revision` and `--mark-compacted`.
    BumpRevision: since(5),
    /// `snapshot restore --initial-memory-map-size`.
    MemoryMapSize: since(5),
    /// `hashkv`.
    OfflineHash: since(6),
    /// `migrate`, which changes the storage version.
    MigrateStorage: since(6),
    /// `--timeout` for the lock of a database. A missing database is an error instead of a panic.
    LockTimeout: since(7),

    // Behavior of the tools.

    /// `snapshot save` and `snapshot restore` log their steps.
    SnapshotLog: since(4),
    /// etcdutl logs each time that bbolt opens a database.
    BoltLog: since(6),
    /// `etcdutl snapshot restore` requires `--data-dir`.
    RestoreNeedsDataDir: until(5),
    /// Without `--data-dir`, it restores into `NAME.etcd`.
    DefaultDataDir: since(6),
    /// `snapshot restore` accepts a directory that exists and is empty.
    RestoreIntoEmptyDir: since(5),
    /// `snapshot restore` removes the old members from the database.
    RestoreTrimsMembers: since(5),
    /// `endpoint health` checks the alarms, and reports healthy endpoints on standard output.
    HealthChecksAlarms: since(5),
    /// `lock` ends with the exit code of its command.
    LockExitCode: since(5),
    /// The warning for a failed attempt names the logger and the peer.
    PeerInWarnings: since(5),
    /// That warning names the method.
    MethodInWarnings: since(6),
    /// `del` waits before it deletes a range without `--range`.
    DeleteRangeDelay: since(6),
    /// `defrag` reports how long it took.
    DefragDuration: since(6),
    /// `snapshot status` counts keys instead of the rows of the database.
    LiveKeyCount: since(6),
    /// etcdctl prints an error in its command line once instead of twice.
    SingleUsageError: since(6),
    /// The help of `snapshot` has examples, and its error names the missing argument.
    SnapshotExamples: since(6),
    /// `member add` says "as learner".
    AddedAsLearner: since(6),
    /// `role get root` shows that the role can read and write all keys.
    RootRoleRange: since(6),
    /// `--hex` applies to `member list -w json`.
    HexMemberList: since(5),
    /// That output has `clientURLs` instead of `clientURLS`.
    HexClientUrls: since(6),
    /// `--hex` applies to the IDs of `-w fields`, and that format omits a revision of 0.
    HexFields: since(6),
    /// `--hex` applies to the JSON of all `member` commands.
    HexMembers: since(7),
    /// Tables have box-drawing characters, and do not wrap their cells.
    BoxTables: since(7),

    // Behavior of the server.

    /// Flags that start with `--experimental-`.
    ExperimentalFlags: until(6),
    /// `--feature-gates`, and names without `experimental-` for the flags that are not gates.
    FeatureGates: since(6),
    /// The log is JSON by default.
    StructuredLog: since(5),
    /// A peer port without TLS also serves clients.
    ClientsOnPeerPort: until(5),
    /// The status has the applied index, the errors and the size in use.
    StatusDetails: since(4),
    /// The database has a storage version. The status reports it, with the quota and a downgrade.
    StorageVersion: since(6),
    /// The database has rows for the term and the voters.
    VotersInDatabase: since(5),
    /// A starting member takes the list of members from the database, not from the store of version 2.
    MembersFromDatabase: since(6),
    /// A hash comes with its revision.
    HashRevision: since(6),
    /// `/health` gives a reason and takes `serializable`.
    HealthReasons: since(5),
    /// `/livez` and `/readyz`.
    HealthProbes: since(5),
    /// The gateway's errors have the code before the message, and its list of alarms has a header.
    GatewayCodeFirst: since(5),
    /// The text of an alarm ends with a space.
    SpaceAfterAlarm: until(6),
    /// A read of only keys is answered from the index, which does not know their leases.
    KeysFromIndex: since(7),
    /// With authentication, leases, alarms, compaction, the status and the list of members require a login.
    GuardedMaintenance: since(5),
    /// Refusals of defragmentation, snapshots and hashes have gRPC's codes instead of `Unknown`.
    MaintenanceErrorCodes: since(6),
    /// Any user gets a member's status, and anybody the status of authentication. Before, both require root.
    OpenStatus: since(7),
}
