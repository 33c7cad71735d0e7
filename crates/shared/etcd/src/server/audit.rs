//! The log lines about the work of administrators: users and roles, defragmentation, snapshots (etcd 3.5.30:
//! server/auth/store.go, server/etcdserver/api/v3rpc/maintenance.go, server/mvcc/backend/backend.go).

use super::Fields;
use super::process::Process;
use super::say::{go_duration, humanized};
use crate::apply::Op;

/// The simulated duration of a defragmentation, in microseconds.
const DEFRAGMENTATION: u64 = 1_204;

impl Process {
    /// The part of the state before an operation that its line in the log shows: whether authentication is enabled, and
    /// the roles of a user that is deleted.
    pub(crate) fn auth_before(&self, op: &Op) -> (bool, Vec<String>) {
        let roles = match op {
            Op::UserDelete(r) => self.machine.auth.user_roles(&r.name).unwrap_or_default(),
            _ => Vec::new(),
        };
        (self.machine.auth.is_enabled(), roles)
    }

    /// Logs a successful change of users and roles.
    pub(crate) fn say_auth_change(&mut self, op: &Op, (was_enabled, deleted_roles): (bool, Vec<String>)) {
        let of = |name: &str, value: &str| Fields::default().text(name, value);
        let roles_of = |name: &str| self.machine.auth.user_roles(name).unwrap_or_default();
        let (line, text, fields) = match op {
            Op::AuthEnable(_) if was_enabled => {
                (230, "authentication is already enabled; ignored auth enable request", Fields::default())
            }
            Op::AuthDisable(_) if !was_enabled => return,
            Op::AuthEnable(_) => (259, "enabled authentication", Fields::default()),
            Op::AuthDisable(_) => (280, "disabled authentication", Fields::default()),
            Op::UserAdd(r) => (436, "added a user", of("user-name", &r.name)),
            Op::UserDelete(r) => (462, "deleted a user", of("user-name", &r.name).texts("user-roles", &deleted_roles)),
            Op::UserChangePassword(r) => {
                (505, "changed a password of a user", of("user-name", &r.name).texts("user-roles", &roles_of(&r.name)))
            }
            Op::UserGrantRole(r) => {
                let fields = of("user-name", &r.user).texts("user-roles", &roles_of(&r.user));
                (549, "granted a role to a user", fields.text("added-role-name", &r.role))
            }
            Op::UserRevokeRole(r) => {
                let left = roles_of(&r.name);
                let mut before = left.clone();
                before.push(r.role.clone());
                before.sort_unstable();
                let fields = of("user-name", &r.name).texts("old-user-roles", &before).texts("new-user-roles", &left);
                (626, "revoked a role from a user", fields.text("revoked-role-name", &r.role))
            }
            Op::RoleRevokePermission(r) => {
                let [key, end] = [&r.key, &r.range_end].map(|bytes| String::from_utf8_lossy(bytes));
                let fields = of("role-name", &r.role).text("key", &key).text("range-end", &end);
                (693, "revoked a permission on range", fields)
            }
            Op::RoleDelete(r) => (744, "deleted a role", of("role-name", &r.role)),
            Op::RoleAdd(r) => (770, "created a role", of("role-name", &r.name)),
            Op::RoleGrantPermission(r) => {
                let fields = of("user-name", &r.name).text("permission-name", r.perm.perm_type.name());
                (833, "granted/updated a permission to a user", fields)
            }
            _ => return,
        };
        self.say("info", &format!("auth/store.go:{line}"), text, fields);
    }

    /// Defragments the database, and logs by how much it shrinks.
    pub(crate) fn defragment(&mut self) {
        self.say("info", "v3rpc/maintenance.go:97", "starting defragment", Fields::default());
        let path = format!("{}/member/snap/db", self.config.data_dir);
        let sizes = |process: &Process| [process.machine.store.db_size(), process.machine.store.db_size_in_use()];
        let [size, in_use] = sizes(self);
        let fields = Fields::default().text("path", &path).raw("current-db-size-bytes", size);
        let fields = fields.text("current-db-size", &humanized(size)).raw("current-db-size-in-use-bytes", in_use);
        let fields = fields.text("current-db-size-in-use", &humanized(in_use));
        self.say("info", "backend/backend.go:527", "defragmenting", fields);
        self.machine.store.defragment();
        let [now, in_use_now] = sizes(self);
        let fields = Fields::default().text("path", &path).raw("current-db-size-bytes-diff", now - size);
        let fields = fields.raw("current-db-size-bytes", now).text("current-db-size", &humanized(now));
        let fields = fields.raw("current-db-size-in-use-bytes-diff", in_use_now - in_use);
        let fields = fields.raw("current-db-size-in-use-bytes", in_use_now);
        let fields = fields.text("current-db-size-in-use", &humanized(in_use_now));
        let fields = fields.text("took", &go_duration(DEFRAGMENTATION));
        self.say("info", "backend/backend.go:589", "finished defragmenting directory", fields);
        self.say("info", "v3rpc/maintenance.go:105", "finished defragment", Fields::default());
    }

    /// Logs that a client has received the database.
    pub(crate) fn say_snapshot_sent(&mut self, bytes: usize) {
        let size = humanized(i64::try_from(bytes).unwrap_or(i64::MAX));
        let total = || Fields::default().raw("total-bytes", bytes);
        let start = "sending database snapshot to client";
        self.say("info", "v3rpc/maintenance.go:135", start, total().text("size", &size));
        let checksum = "sending database sha256 checksum to client";
        self.say("info", "v3rpc/maintenance.go:175", checksum, total().raw("checksum-size", 32));
        let end = "successfully sent database snapshot to client";
        self.say("info", "v3rpc/maintenance.go:184", end, total().text("size", &size).text("took", "now"));
    }
}
