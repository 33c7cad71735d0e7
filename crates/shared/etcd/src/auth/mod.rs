//! Authentication and authorization: users, roles, permissions on ranges of keys, and tokens (etcd:
//! server/auth/store.go).
//!
//! Every change goes through the log, so all members agree, and increments a revision. A request contains the revision
//! at which its permissions were first checked. If there was a change in the meantime, the request is refused when it
//! is applied, and the client retries.

mod check;
mod password;
mod roles;
mod spans;
mod tokens;
mod users;

use sorted::SortedMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::rpc::{Permission, Status, UserAddOptions, errors};
use crate::store::KeyRange;
use spans::Spans;
use tokens::Tokens;

pub use check::Access;
pub use password::hash_password;
pub(crate) use password::matches as password_matches;
pub use tokens::token_prefix;

/// The user without which authentication cannot be enabled.
const ROOT_USER: &str = "root";
/// The role with all permissions.
pub(crate) const ROOT_ROLE: &str = "root";

/// The user on whose behalf a request is made.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthInfo {
    /// The user name; empty for none.
    pub username: String,
    /// The revision of the permissions when the user was authenticated.
    pub revision: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct User {
    /// The password as hashed by [`hash_password`]; empty for none.
    password: String,
    options: UserAddOptions,
    /// The roles, sorted.
    roles: Vec<String>,
}

/// The row `authEnabled`. Stored disks have a boolean here, so the first two keep their places.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
enum Switch {
    Absent,
    On,
    Off,
}

/// The persistent part: it is in snapshots and survives a restart.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Kept {
    switch: Switch,
    revision: u64,
    users: SortedMap<String, User>,
    /// The permissions of each role, sorted by key.
    roles: SortedMap<String, Vec<Permission>>,
}

/// The combined permissions of a user's roles.
#[derive(Clone, Debug, Default)]
struct Allowed {
    read: Spans,
    write: Spans,
}

/// Users, roles and tokens in the state of one member. Cloning is cheap.
#[derive(Clone, Debug)]
pub struct Auth {
    kept: Arc<Kept>,
    /// Computed from `kept` after each change.
    allowed: Arc<SortedMap<String, Allowed>>,
    tokens: Arc<Tokens>,
}

impl Default for Auth {
    fn default() -> Self {
        let kept = Kept { switch: Switch::Absent, revision: 1, users: SortedMap::new(), roles: SortedMap::new() };
        Auth::from_kept(kept)
    }
}

impl Auth {
    fn from_kept(kept: Kept) -> Self {
        let mut auth = Auth { kept: Arc::new(kept), allowed: Arc::default(), tokens: Arc::default() };
        auth.work_out_allowed();
        auth
    }

    /// Whether permissions are checked.
    pub fn is_enabled(&self) -> bool {
        self.kept.switch == Switch::On
    }

    /// The revision, which counts the changes of users and roles.
    pub fn revision(&self) -> u64 {
        self.kept.revision
    }

    /// The number of rows in the buckets for users, roles and authentication; the last one always contains the
    /// revision.
    pub(crate) fn row_count(&self) -> u64 {
        let Kept { switch, users, roles, .. } = &*self.kept;
        1 + u64::from(*switch != Switch::Absent) + (users.len() + roles.len()) as u64
    }

    /// Enables authentication.
    pub(crate) fn enable(&mut self) -> Result<(), Status> {
        if self.is_enabled() {
            return Ok(());
        }
        let root = self.kept.users.get(ROOT_USER).ok_or_else(errors::root_user_not_exist)?;
        if !has_root_role(root) {
            return Err(errors::root_role_not_exist());
        }
        self.kept_mut().switch = Switch::On;
        Ok(())
    }

    /// Disables authentication, and revokes all tokens.
    pub(crate) fn disable(&mut self) {
        if self.is_enabled() {
            self.kept_mut().switch = Switch::Off;
            self.commit();
            self.tokens = Arc::default();
        }
    }

    /// Drops the state that is only in memory: the tokens.
    pub fn restart(&mut self) {
        self.tokens = Arc::default();
    }

    fn kept_mut(&mut self) -> &mut Kept {
        Arc::make_mut(&mut self.kept)
    }

    fn tokens_mut(&mut self) -> &mut Tokens {
        Arc::make_mut(&mut self.tokens)
    }

    /// Completes a change of users or roles.
    fn commit(&mut self) {
        self.kept_mut().revision += 1;
        self.work_out_allowed();
    }

    fn work_out_allowed(&mut self) {
        let allowed = self.kept.users.iter().map(|(name, user)| {
            let roles = user.roles.iter().filter_map(|role| self.kept.roles.get(role));
            let mut allowed = Allowed::default();
            for permission in roles.flatten() {
                allowed.add(permission);
            }
            (name.clone(), allowed)
        });
        self.allowed = Arc::new(allowed.collect());
    }

    /// Whether a user may read or write a range (etcd: `isOpPermitted`).
    fn check(&self, info: &AuthInfo, keys: &KeyRange, access: Access) -> Result<(), Status> {
        if !self.is_enabled() {
            return Ok(());
        }
        if info.revision == 0 {
            return Err(errors::user_empty());
        }
        if info.revision < self.kept.revision {
            return Err(errors::auth_old_revision());
        }
        let user = self.kept.users.get(&info.username).ok_or_else(errors::permission_denied)?;
        if has_root_role(user) {
            return Ok(());
        }
        let allowed = self.allowed.get(&info.username).is_some_and(|allowed| match access {
            Access::Read => allowed.read.covers(keys),
            Access::Write => allowed.write.covers(keys),
        });
        if allowed { Ok(()) } else { Err(errors::permission_denied()) }
    }

    /// Checks that a user has all permissions (etcd: `IsAdminPermitted`).
    pub fn check_admin(&self, info: &AuthInfo) -> Result<(), Status> {
        if !self.is_enabled() {
            return Ok(());
        }
        if info.username.is_empty() {
            return Err(errors::user_empty());
        }
        let user = self.kept.users.get(&info.username).ok_or_else(errors::user_not_found)?;
        if has_root_role(user) { Ok(()) } else { Err(errors::permission_denied()) }
    }

    fn has_role(&self, user: &str, role: &str) -> bool {
        self.kept.users.get(user).is_some_and(|u| u.roles.iter().any(|r| r == role))
    }
}

fn has_root_role(user: &User) -> bool {
    user.roles.iter().any(|r| r == ROOT_ROLE)
}

impl Serialize for Auth {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.kept.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Auth {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Kept::deserialize(deserializer).map(Auth::from_kept)
    }
}
