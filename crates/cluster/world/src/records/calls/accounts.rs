//! Users, roles, and the permission that a request has lacked.

use super::values::span;
use etcd::Bytes;
use etcd::auth::{Auth, AuthInfo};
use etcd::rpc::{self, DeleteRangeRequest, PermissionType, Request, RequestOp, TxnRequest};
use protocol::store::{Access, Accounts, Permission, UserAction};

/// The most users, roles, and permissions of a role.
const ACCOUNTS_MAX: usize = 50;

pub fn list(auth: &Auth) -> Accounts {
    let user = |name: String| {
        let roles = auth.user_roles(&name).unwrap_or_default();
        (name, roles)
    };
    let role = |name: String| {
        let permissions = auth.role_permissions(&name).unwrap_or_default();
        (name, permissions.iter().take(ACCOUNTS_MAX).map(permission).collect())
    };

    Accounts {
        is_enabled: auth.is_enabled(),
        users: auth.user_names().into_iter().take(ACCOUNTS_MAX).map(user).collect(),
        roles: auth.role_names().into_iter().take(ACCOUNTS_MAX).map(role).collect(),
    }
}

fn permission(granted: &rpc::Permission) -> Permission {
    let access = match granted.perm_type {
        PermissionType::Read => Access::Read,
        PermissionType::Write => Access::Write,
        PermissionType::ReadWrite => Access::ReadWrite,
    };
    Permission { access, span: span(&granted.key, &granted.range_end) }
}

/// `None` for a request that is not about users and roles.
pub(super) fn action(request: &Request) -> Option<UserAction> {
    Some(match request {
        Request::AuthEnable(_) => UserAction::Enable,
        Request::AuthDisable(_) => UserAction::Disable,
        Request::AuthStatus(_) => UserAction::Status,
        Request::Authenticate(login) => UserAction::LogIn(login.name.clone()),
        Request::UserAdd(user) => UserAction::AddUser(user.name.clone()),
        Request::UserGet(user) => UserAction::ShowUser(user.name.clone()),
        Request::UserList(_) => UserAction::ListUsers,
        Request::UserDelete(user) => UserAction::DeleteUser(user.name.clone()),
        Request::UserChangePassword(user) => UserAction::ChangePassword(user.name.clone()),
        Request::UserGrantRole(grant) => UserAction::GrantRole { user: grant.user.clone(), role: grant.role.clone() },
        Request::UserRevokeRole(grant) => UserAction::RevokeRole { user: grant.name.clone(), role: grant.role.clone() },
        Request::RoleAdd(role) => UserAction::AddRole(role.name.clone()),
        Request::RoleGet(role) => UserAction::ShowRole(role.role.clone()),
        Request::RoleList(_) => UserAction::ListRoles,
        Request::RoleDelete(role) => UserAction::DeleteRole(role.role.clone()),
        Request::RoleGrantPermission(grant) => {
            UserAction::GrantPermission { role: grant.name.clone(), permission: permission(&grant.perm) }
        }
        Request::RoleRevokePermission(grant) => {
            UserAction::RevokePermission { role: grant.role.clone(), span: span(&grant.key, &grant.range_end) }
        }
        _ => return None,
    })
}

/// Asks the server's own checks about one range after the other.
pub(super) struct Inquiry<'a> {
    auth: &'a Auth,
    user: AuthInfo,
}

impl<'a> Inquiry<'a> {
    pub fn new(auth: &'a Auth, user: &str) -> Self {
        Self { auth, user: AuthInfo { username: user.to_owned(), revision: auth.revision() } }
    }

    /// The first permission on keys that a request needs and the user lacks.
    pub fn missing(&self, request: &Request) -> Option<Permission> {
        match request {
            Request::Range(read) => self.to_read(&read.key, &read.range_end),
            Request::Put(put) => self.to_write(&put.key, &Bytes::default(), put.prev_kv),
            Request::DeleteRange(delete) => self.to_write(&delete.key, &delete.range_end, delete.prev_kv),
            Request::Txn(transaction) => self.to_run(transaction),
            Request::Watch(rpc::WatchRequest::Create(watch)) => self.to_read(&watch.key, &watch.range_end),
            _ => None,
        }
    }

    fn to_read(&self, key: &Bytes, range_end: &Bytes) -> Option<Permission> {
        let is_denied = self.auth.check_range(&self.user, key, range_end).is_err();
        is_denied.then(|| Permission { access: Access::Read, span: span(key, range_end) })
    }

    fn to_write(&self, key: &Bytes, range_end: &Bytes, returns_previous: bool) -> Option<Permission> {
        let write = DeleteRangeRequest { key: key.clone(), range_end: range_end.clone(), prev_kv: false };
        match self.auth.check_delete(&self.user, &write) {
            Ok(()) => self.to_read(key, range_end).filter(|_| returns_previous),
            Err(_) => Some(Permission { access: Access::Write, span: span(key, range_end) }),
        }
    }

    fn to_run(&self, transaction: &TxnRequest) -> Option<Permission> {
        let of_operation = |operation: &RequestOp| match operation {
            RequestOp::Range(read) => self.to_read(&read.key, &read.range_end),
            RequestOp::Put(put) => self.to_write(&put.key, &Bytes::default(), put.prev_kv),
            RequestOp::DeleteRange(delete) => self.to_write(&delete.key, &delete.range_end, delete.prev_kv),
            RequestOp::Txn(inner) => self.to_run(inner),
        };
        let compared = transaction.compare.iter().find_map(|compare| self.to_read(&compare.key, &compare.range_end));
        compared.or_else(|| transaction.success.iter().chain(&transaction.failure).find_map(of_operation))
    }
}
