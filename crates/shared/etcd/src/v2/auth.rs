//! Users and roles of version 2 (etcd 3.4: etcdserver/api/v2auth), which are separate from those of version 3. etcd
//! stores them in the tree of keys, under a prefix that clients cannot see. Clients only notice that the index
//! increases.

use sorted::{SortedMap, SortedSet};

use json::{Value, json};
use serde::{Deserialize, Serialize};

use super::store::Store;
use crate::auth::password_matches;

/// The name of the user and the role with all permissions.
const ROOT: &str = "root";
/// The role of requests without a login.
const GUEST: &str = "guest";

/// Key patterns: a whole key, or a prefix followed by `*`. `None` until the first grant, which is visible in JSON.
type Patterns = Option<SortedSet<String>>;

/// The keys that a role may read and write.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Permissions {
    pub read: Patterns,
    pub write: Patterns,
}

/// A change that goes through the log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AuthChange {
    /// Adds a user, or changes an existing one. The password is already hashed; empty for none.
    PutUser {
        name: String,
        password: String,
        roles: Vec<String>,
        grant: Vec<String>,
        revoke: Vec<String>,
    },
    DeleteUser(String),
    /// Adds a role.
    AddRole(String, Permissions),
    /// Grants and revokes permissions of a role.
    ChangeRole {
        name: String,
        grant: Permissions,
        revoke: Permissions,
    },
    DeleteRole(String),
    /// Enables authentication.
    Enable,
    /// Disables authentication.
    Disable,
}

/// An error: the HTTP status and the message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refusal(pub u16, pub String);

/// The HTTP status and the JSON of a response; `Null` for no body.
pub type AuthAnswer = Result<(u16, Value), Refusal>;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct User {
    password: String,
    roles: Vec<String>,
}

/// Users and roles, as part of the [`Store`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Auth {
    /// Whether the directories exist in which etcd stores users and roles.
    prepared: bool,
    enabled: bool,
    users: SortedMap<String, User>,
    roles: SortedMap<String, Permissions>,
}

/// The access to a key that a request needs.
#[derive(Clone, Copy, Debug)]
pub struct Wanted<'a> {
    pub key: &'a str,
    pub write: bool,
    pub recursive: bool,
}

fn refuse<T>(status: u16, words: impl std::fmt::Display) -> Result<T, Refusal> {
    Err(Refusal(status, format!("auth: {words}")))
}

impl Permissions {
    fn everything() -> Self {
        let all = || Some(SortedSet::from(["/*".to_owned()]));
        Self { read: all(), write: all() }
    }

    pub fn is_empty(&self) -> bool {
        [&self.read, &self.write].into_iter().all(|patterns| patterns.as_ref().is_none_or(SortedSet::is_empty))
    }

    fn allow(&self, wanted: Wanted<'_>) -> bool {
        let patterns = if wanted.write { &self.write } else { &self.read };
        patterns.iter().flatten().any(|pattern| match pattern.strip_suffix('*') {
            Some(prefix) => wanted.key.starts_with(prefix),
            None => !wanted.recursive && wanted.key == pattern,
        })
    }

    fn to_json(&self) -> Value {
        let list = |patterns: &SortedSet<String>| patterns.iter().cloned().collect::<Value>();
        json!({"kv": {"read": self.read.as_ref().map(list), "write": self.write.as_ref().map(list)}})
    }

    /// Adds patterns. Adding an existing one is an error.
    fn granted(self, more: &Permissions) -> Result<Self, Refusal> {
        let add = |patterns: Patterns, more: &Patterns, kind: &str| {
            let mut patterns = patterns.unwrap_or_default();
            for pattern in more.iter().flatten() {
                if !patterns.insert(pattern.clone()) {
                    return refuse(409, format_args!("Granting duplicate {kind} permission {pattern}"));
                }
            }
            Ok(Some(patterns))
        };
        Ok(Self { read: add(self.read, &more.read, "read")?, write: add(self.write, &more.write, "write")? })
    }

    /// Removes patterns. Missing ones are ignored.
    fn revoked(self, fewer: &Permissions) -> Self {
        let take = |patterns: Patterns, fewer: &Patterns| {
            let mut patterns = patterns.unwrap_or_default();
            fewer.iter().flatten().for_each(|pattern| {
                patterns.remove(pattern);
            });
            Some(patterns)
        };
        Self { read: take(self.read, &fewer.read), write: take(self.write, &fewer.write) }
    }
}

fn role_json(name: &str, permissions: &Permissions) -> Value {
    json!({"role": name, "permissions": permissions.to_json()})
}

impl User {
    /// The roles of a user. The user root always has the role root.
    fn roles(&self, name: &str) -> Vec<String> {
        let mut roles = self.roles.clone();
        if name == ROOT && !roles.iter().any(|role| role == ROOT) {
            roles.push(ROOT.to_owned());
        }
        roles
    }
}

impl Auth {
    /// Whether authentication is enabled.
    pub fn is_enabled(&self) -> bool {
        self.enabled
    }

    fn role(&self, name: &str) -> Option<Permissions> {
        if name == ROOT { Some(Permissions::everything()) } else { self.roles.get(name).cloned() }
    }

    /// The roles of the user with this name and password.
    fn log_in(&self, login: (&str, &str)) -> Option<Vec<String>> {
        let (name, password) = login;
        let user = self.users.get(name).filter(|user| password_matches(password, &user.password))?;
        Some(user.roles(name))
    }

    /// Whether the login has root permissions.
    pub fn is_root(&self, login: Option<(&str, &str)>) -> bool {
        !self.enabled || login.and_then(|login| self.log_in(login)).is_some_and(|roles| roles.iter().any(|r| r == ROOT))
    }

    /// Whether the login has access. Requests without a login have the role guest.
    pub fn may(&self, login: Option<(&str, &str)>, wanted: Wanted<'_>) -> bool {
        let allows = |role: &str, wanted| role == ROOT || self.role(role).is_some_and(|role| role.allow(wanted));
        match login {
            _ if !self.enabled => true,
            // Upstream checks less for guests: it ignores that a request may be recursive.
            None => allows(GUEST, Wanted { recursive: false, ..wanted }),
            Some(login) => self.log_in(login).is_some_and(|roles| roles.iter().any(|role| allows(role, wanted))),
        }
    }

    /// Returns all roles, or one of them.
    pub fn show_roles(&self, name: Option<&str>) -> AuthAnswer {
        if let Some(name) = name {
            return match self.role(name) {
                Some(permissions) => Ok((200, role_json(name, &permissions))),
                None => refuse(404, format_args!("Role {name} does not exist.")),
            };
        }
        let mut all = self.roles.clone();
        all.insert(ROOT.to_owned(), Permissions::everything());
        Ok((200, json!({"roles": all.iter().map(|(name, role)| role_json(name, role)).collect::<Vec<_>>()})))
    }

    /// Returns all users with their roles, or one of them.
    pub fn show_users(&self, name: Option<&str>) -> AuthAnswer {
        let shown = |name: &str, user: &User| {
            let known = user.roles(name).into_iter().filter_map(|role| Some(role_json(&role, &self.role(&role)?)));
            let roles: Vec<_> = known.collect();
            if roles.is_empty() { json!({"user": name}) } else { json!({"user": name, "roles": roles}) }
        };
        let Some(name) = name else {
            let users: Vec<_> = self.users.iter().map(|(name, user)| shown(name, user)).collect();
            return Ok((200, json!({"users": if users.is_empty() { Value::Null } else { users.into() }})));
        };
        let Some(user) = self.users.get(name) else {
            return refuse(404, format_args!("User {name} does not exist."));
        };
        match user.roles(name).iter().find(|role| self.role(role).is_none()) {
            Some(unknown) => refuse(404, format_args!("Role {unknown} does not exist.")),
            None => Ok((200, shown(name, user))),
        }
    }

    fn add_user(&mut self, name: &str, password: &str, roles: &[String]) -> AuthAnswer {
        if password.is_empty() {
            return refuse(400, format_args!("Cannot create user {name} with an empty password"));
        }
        if self.users.contains_key(name) {
            return refuse(409, format_args!("User {name} already exists."));
        }
        let user = User { password: password.to_owned(), roles: roles.to_vec() };
        let user = User { roles: user.roles(name), ..user };
        let shown = if user.roles.is_empty() { Value::Null } else { user.roles.clone().into() };
        self.users.insert(name.to_owned(), user);
        Ok((201, json!({"user": name, "roles": shown})))
    }

    fn change_user(&mut self, name: &str, password: &str, grant: &[String], revoke: &[String]) -> AuthAnswer {
        let Some(user) = self.users.get_mut(name) else {
            return refuse(404, format_args!("User {name} doesn't exist."));
        };
        let mut roles: SortedSet<String> = user.roles(name).into_iter().collect();
        for role in grant {
            if !roles.insert(role.clone()) {
                return refuse(409, format_args!("Granting duplicate role {role} for user {name}"));
            }
        }
        for role in revoke {
            if !roles.remove(role) {
                return refuse(409, format_args!("Revoking ungranted role {role} for user {name}"));
            }
        }
        if password.is_empty() && grant.is_empty() && revoke.is_empty() {
            return refuse(400, "User not updated. Use grant/revoke/password to update the user.");
        }
        if !password.is_empty() {
            password.clone_into(&mut user.password);
        }
        user.roles = roles.into_iter().collect();
        Ok((200, json!({"user": name, "roles": user.roles})))
    }

    fn change(&mut self, change: &AuthChange) -> AuthAnswer {
        let not_root = |role: &str| match role {
            ROOT => refuse(403, format_args!("Cannot modify role {role}: is root role.")),
            _ => Ok(()),
        };
        match change {
            AuthChange::PutUser { name, password, roles, grant, revoke } => {
                let only_password = grant.is_empty() && revoke.is_empty();
                if only_password && (!roles.is_empty() || !self.users.contains_key(name)) {
                    // The status says that the user is new only if the request contained no roles.
                    let status = if roles.is_empty() { 201 } else { 200 };
                    return self.add_user(name, password, roles).map(|(_, user)| (status, user));
                }
                self.change_user(name, password, grant, revoke)
            }
            AuthChange::DeleteUser(name) if self.enabled && name == ROOT => {
                refuse(403, "Cannot delete root user while auth is enabled.")
            }
            AuthChange::DeleteUser(name) => match self.users.remove(name) {
                Some(_) => Ok((200, Value::Null)),
                None => refuse(404, format_args!("User {name} does not exist")),
            },
            AuthChange::AddRole(name, permissions) => {
                not_root(name)?;
                if self.roles.contains_key(name) {
                    return refuse(409, format_args!("Role {name} already exists."));
                }
                self.roles.insert(name.clone(), permissions.clone());
                Ok((201, role_json(name, permissions)))
            }
            AuthChange::ChangeRole { name, grant, revoke } => {
                not_root(name)?;
                let Some(old) = self.roles.get(name) else {
                    return refuse(404, format_args!("Role {name} doesn't exist."));
                };
                let mut new = old.clone();
                if !grant.is_empty() {
                    new = new.granted(grant)?;
                }
                if !revoke.is_empty() {
                    new = new.revoked(revoke);
                }
                if new == *old {
                    return refuse(400, "Role not updated. Use grant/revoke to update the role.");
                }
                let shown = role_json(name, &new);
                self.roles.insert(name.clone(), new);
                Ok((200, shown))
            }
            AuthChange::DeleteRole(name) => {
                not_root(name)?;
                match self.roles.remove(name) {
                    Some(_) => Ok((200, Value::Null)),
                    None => refuse(404, format_args!("Role {name} doesn't exist.")),
                }
            }
            AuthChange::Enable if self.enabled => refuse(409, "already enabled"),
            AuthChange::Enable if !self.users.contains_key(ROOT) => {
                refuse(409, "No root user available, please create one")
            }
            AuthChange::Enable => {
                self.roles.entry(GUEST.to_owned()).or_insert_with(Permissions::everything);
                self.enabled = true;
                Ok((200, Value::Null))
            }
            AuthChange::Disable if !self.enabled => refuse(409, "already disabled"),
            AuthChange::Disable => {
                self.enabled = false;
                Ok((200, Value::Null))
            }
        }
    }
}

impl Store {
    /// The users and roles.
    pub fn auth(&self) -> &Auth {
        &self.auth
    }

    /// Applies a change of users or roles. The index increases by the number of etcd's own writes: the first time,
    /// three directories and the switch; every time, the changed entries.
    pub fn apply_auth(&mut self, change: &AuthChange) -> AuthAnswer {
        let had_guest = self.auth.roles.contains_key(GUEST);
        let answer = self.auth.change(change);
        if !self.auth.prepared && (answer.is_ok() || !matches!(change, AuthChange::Enable | AuthChange::Disable)) {
            self.auth.prepared = true;
            (0..4).for_each(|_| self.note_cluster_change());
        }
        if answer.is_ok() {
            self.note_cluster_change();
            if *change == AuthChange::Enable && !had_guest {
                self.note_cluster_change();
            }
        }
        answer
    }
}
