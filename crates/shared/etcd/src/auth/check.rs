//! The permissions that requests require (etcd: server/etcdserver/apply_auth.go and v3_server.go).

use super::{Auth, AuthInfo, ROOT_USER};
use crate::Bytes;
use crate::lease::Lessor;
use crate::rpc::{DeleteRangeRequest, PutRequest, RequestOp, Status, TxnRequest, errors};
use crate::store::KeyRange;

/// The kind of access to keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Access {
    /// Reading.
    Read,
    /// Writing or deleting.
    Write,
}

impl Auth {
    /// The identity of the server itself, which revokes expired leases regardless of the owners of their keys (etcd:
    /// server/auth/store.go, `WithRoot`).
    pub fn root(&self) -> AuthInfo {
        AuthInfo { username: ROOT_USER.to_owned(), revision: self.revision() }
    }

    /// Checks the permission to read or watch a range.
    pub fn check_range(&self, info: &AuthInfo, key: &Bytes, range_end: &Bytes) -> Result<(), Status> {
        self.check(info, &KeyRange::new(key, range_end), Access::Read)
    }

    /// Checks the permission to write a key. The user must also be allowed to write all other keys of the lease,
    /// because revoking it would delete them.
    pub fn check_put(&self, info: &AuthInfo, lessor: &Lessor, r: &PutRequest) -> Result<(), Status> {
        let key = KeyRange::single(&r.key);
        self.check(info, &key, Access::Write)?;
        self.check_lease(info, lessor, r.lease, Access::Write)?;
        if r.prev_kv { self.check(info, &key, Access::Read) } else { Ok(()) }
    }

    /// Checks the permission to delete a range.
    pub fn check_delete(&self, info: &AuthInfo, r: &DeleteRangeRequest) -> Result<(), Status> {
        let keys = KeyRange::new(&r.key, &r.range_end);
        self.check(info, &keys, Access::Write)?;
        if r.prev_kv { self.check(info, &keys, Access::Read) } else { Ok(()) }
    }

    /// Checks the permissions for every operation in a transaction, regardless of its compares.
    pub fn check_txn(&self, info: &AuthInfo, lessor: &Lessor, r: &TxnRequest) -> Result<(), Status> {
        for compare in &r.compare {
            self.check_range(info, &compare.key, &compare.range_end)?;
        }
        for op in r.success.iter().chain(&r.failure) {
            match op {
                RequestOp::Range(r) => self.check_range(info, &r.key, &r.range_end)?,
                RequestOp::Put(r) => self.check_put(info, lessor, r)?,
                RequestOp::DeleteRange(r) => self.check_delete(info, r)?,
                RequestOp::Txn(r) => self.check_txn(info, lessor, r)?,
            }
        }
        Ok(())
    }

    /// Checks the permission for a lease, which depends on its keys: they must be writable to revoke or renew the
    /// lease, and readable to list them.
    pub fn check_lease(&self, info: &AuthInfo, lessor: &Lessor, id: i64, access: Access) -> Result<(), Status> {
        if self.check_admin(info).is_ok() {
            return Ok(());
        }
        lessor.keys(id).try_for_each(|key| self.check(info, &KeyRange::single(key), access))
    }

    /// Checks that the request has a valid user, as some calls require (etcd: server/etcdserver/v3_server.go,
    /// `requireAuthInfo`).
    pub fn check_known(&self, info: &AuthInfo) -> Result<(), Status> {
        if self.is_enabled() && info.username.is_empty() { Err(errors::user_empty()) } else { Ok(()) }
    }

    /// Checks the permission to see a user's roles, which the user and administrators have.
    pub(crate) fn check_user_get(&self, info: &AuthInfo, name: &str) -> Result<(), Status> {
        self.check_admin(info).or_else(|e| if name == info.username { Ok(()) } else { Err(e) })
    }

    /// Checks the permission to see a role's permissions, which users with that role and administrators have.
    pub(crate) fn check_role_get(&self, info: &AuthInfo, role: &str) -> Result<(), Status> {
        self.check_admin(info).or_else(|e| if self.has_role(&info.username, role) { Ok(()) } else { Err(e) })
    }
}
