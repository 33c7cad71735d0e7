//! Compares etcd's users and roles with those on stored disks. They are no part of the digest of the work, because
//! adding them would make every stored digest differ.

use super::members;
use crate::World;
use etcd::auth::Auth;
use etcd::rpc::Permission;
use etcd::server::DataDir;
use protocol::files::Bytes;

/// The users and roles of a member, without the hashes of passwords, whose salt is random.
#[derive(PartialEq)]
struct Accounts {
    is_enabled: bool,
    users: Vec<User>,
    roles: Vec<Role>,
}

#[derive(PartialEq)]
struct User {
    name: String,
    roles: Vec<String>,
}

#[derive(PartialEq)]
struct Role {
    name: String,
    permissions: Vec<Permission>,
}

impl Accounts {
    fn of(auth: &Auth) -> Self {
        let user = |name: String| Some(User { roles: auth.user_roles(&name).ok()?, name });
        let role = |name: String| Some(Role { permissions: auth.role_permissions(&name).ok()?, name });
        Self {
            is_enabled: auth.is_enabled(),
            users: auth.user_names().into_iter().filter_map(user).collect(),
            roles: auth.role_names().into_iter().filter_map(role).collect(),
        }
    }

    /// Those in the [state](protocol::disks::Member::state) of a member; `None` if it has none, or is damaged.
    fn in_state(state: &[u8]) -> Option<Self> {
        let accounts = Self::of(DataDir::from_bytes(state).ok()?.snapshot()?.auth());
        (!accounts.users.is_empty() || !accounts.roles.is_empty()).then_some(accounts)
    }
}

impl World {
    /// Whether its members have the users and roles of members with these states. It does not matter which member has
    /// which, because a replay may elect another leader.
    pub fn has_accounts_of(&self, stored_states: &[Bytes]) -> bool {
        let stored: Vec<Accounts> = stored_states.iter().filter_map(|state| Accounts::in_state(&state.0)).collect();
        let members = members::read_all(self);
        let own: Vec<Accounts> = members.iter().filter_map(|member| Accounts::in_state(&member.state)).collect();

        stored.iter().all(|accounts| own.contains(accounts)) && own.iter().all(|accounts| stored.contains(accounts))
    }
}
