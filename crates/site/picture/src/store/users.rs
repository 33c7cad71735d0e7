//! Users and roles: what a command did to them, and the permission that was missing.

use super::account::Account;
use super::words::{self, code, count, list, short_span};
use super::{Mark, Panel, PanelRow, Tone};
use page::shown::{Selection, StoreEntry};
use protocol::store::{Access, Action, KeysView, LastCommand, Operation, Permission, UserAction};

/// The user or role with all permissions.
const ROOT: &str = "root";

/// The marks in the table of users and roles, by name. A name that is not in the store gets a row too.
#[derive(Default)]
pub(super) struct Marks {
    users: Vec<(String, Mark)>,
    roles: Vec<(String, Mark)>,
}

fn verb(access: Access) -> &'static str {
    match access {
        Access::Read => "read",
        Access::Write => "write",
        Access::ReadWrite => "read and write",
    }
}

pub(super) fn aim(action: &UserAction) -> String {
    match action {
        UserAction::Enable => "turn on authentication".to_owned(),
        UserAction::Disable => "turn off authentication".to_owned(),
        UserAction::Status => "say whether authentication is on".to_owned(),
        UserAction::LogIn(user) => format!("log you in as {}", code(user)),
        UserAction::AddUser(user) => format!("create the user {}", code(user)),
        UserAction::ShowUser(user) => format!("show the user {}", code(user)),
        UserAction::ListUsers => "list the users".to_owned(),
        UserAction::DeleteUser(user) => format!("delete the user {}", code(user)),
        UserAction::ChangePassword(user) => format!("change the password of {}", code(user)),
        UserAction::GrantRole { user, role } => format!("give {} the role {}", code(user), code(role)),
        UserAction::RevokeRole { user, role } => format!("take the role {} from {}", code(role), code(user)),
        UserAction::AddRole(role) => format!("create the role {}", code(role)),
        UserAction::ShowRole(role) => format!("show the role {}", code(role)),
        UserAction::ListRoles => "list the roles".to_owned(),
        UserAction::DeleteRole(role) => format!("delete the role {}", code(role)),
        UserAction::GrantPermission { role, .. } => format!("give the role {} a permission", code(role)),
        UserAction::RevokePermission { role, .. } => format!("take a permission from the role {}", code(role)),
    }
}

fn title(action: &UserAction) -> (Tone, String) {
    match action {
        UserAction::Enable => (Tone::Write, "turned on authentication".to_owned()),
        UserAction::Disable => (Tone::Delete, "turned off authentication".to_owned()),
        UserAction::Status => (Tone::Read, "asked whether authentication is on".to_owned()),
        UserAction::LogIn(user) => (Tone::Read, format!("logged in as {}", code(user))),
        UserAction::AddUser(user) => (Tone::Write, format!("created the user {}", code(user))),
        UserAction::ShowUser(user) => (Tone::Read, format!("looked up the roles of the user {}", code(user))),
        UserAction::ListUsers => (Tone::Read, "listed the users".to_owned()),
        UserAction::DeleteUser(user) => (Tone::Delete, format!("deleted the user {}", code(user))),
        UserAction::ChangePassword(user) => (Tone::Write, format!("changed the password of {}", code(user))),
        UserAction::GrantRole { user, role } => {
            (Tone::Write, format!("gave the user {} the role {}", code(user), code(role)))
        }
        UserAction::RevokeRole { user, role } => {
            (Tone::Delete, format!("took the role {} from {}", code(role), code(user)))
        }
        UserAction::AddRole(role) => (Tone::Write, format!("created the role {}", code(role))),
        UserAction::ShowRole(role) => (Tone::Read, format!("looked up the permissions of the role {}", code(role))),
        UserAction::ListRoles => (Tone::Read, "listed the roles".to_owned()),
        UserAction::DeleteRole(role) => (Tone::Delete, format!("deleted the role {}", code(role))),
        UserAction::GrantPermission { role, permission: Permission { access, span } } => {
            (Tone::Write, format!("let the role {} {} {}", code(role), verb(*access), words::keys(span)))
        }
        UserAction::RevokePermission { role, span } => {
            (Tone::Delete, format!("revoked the permission of the role {} on {}", code(role), words::keys(span)))
        }
    }
}

pub(super) fn tell(view: &KeysView, action: &UserAction, account: &mut Account) {
    let (tone, title) = title(action);
    account.say(tone, format!("You {title}"));
    account.add(switch(view));

    let one = |name: &String, text: &str| vec![(name.clone(), Mark::new(tone, text))];
    let listed = |name: &String| (name.clone(), Mark::new(tone, "listed"));
    let mut marks = Marks::default();
    match action {
        UserAction::Enable | UserAction::Disable | UserAction::Status => {}
        UserAction::LogIn(user) => marks.users = one(user, "you"),
        UserAction::AddUser(user) => marks.users = one(user, "created"),
        UserAction::ShowUser(user) => marks.users = one(user, "read"),
        UserAction::ListUsers => marks.users = view.accounts.users.iter().map(|(name, _)| listed(name)).collect(),
        UserAction::DeleteUser(user) => marks.users = one(user, "deleted"),
        UserAction::ChangePassword(user) => marks.users = one(user, "new password"),
        UserAction::GrantRole { user, .. } => marks.users = one(user, "role added"),
        UserAction::RevokeRole { user, .. } => marks.users = one(user, "role removed"),
        UserAction::AddRole(role) => marks.roles = one(role, "created"),
        UserAction::ShowRole(role) => marks.roles = one(role, "read"),
        UserAction::ListRoles => marks.roles = view.accounts.roles.iter().map(|(name, _)| listed(name)).collect(),
        UserAction::DeleteRole(role) => marks.roles = one(role, "deleted"),
        UserAction::GrantPermission { role, .. } => marks.roles = one(role, "permission added"),
        UserAction::RevokePermission { role, .. } => marks.roles = one(role, "permission removed"),
    }
    account.subjects.push(panel(view, &marks));
}

pub(super) fn switch(view: &KeysView) -> String {
    match view.accounts.is_enabled {
        true => "Authentication is on, so a request on keys needs a user with a permission.",
        false => "Authentication is off, so etcd does not check any permission.",
    }
    .to_owned()
}

/// Says as whom a request has succeeded.
pub(super) fn tell_login(view: &KeysView, command: &LastCommand, action: &Action, account: &mut Account) {
    let Some(user) = &command.user else { return };
    account.details.insert(0, format!("You were logged in as the user {}.", code(user)));
    let Action::Keys(operation) = action else { return };

    let needed = if matches!(operation, Operation::Read(_)) { Access::Read } else { Access::Write };
    let allows = |permission: &Permission| {
        [needed, Access::ReadWrite].contains(&permission.access) && permission.span.overlaps(&operation.span())
    };
    let own_roles = view.accounts.users.iter().find(|(name, _)| name == user).map_or(&[][..], |(_, roles)| roles);
    let allowing = view
        .accounts
        .roles
        .iter()
        .filter(|(name, permissions)| own_roles.contains(name) && (name == ROOT || permissions.iter().any(allows)));

    let marks = Marks {
        users: vec![(user.clone(), Mark::new(Tone::Read, "you"))],
        roles: allowing.map(|(name, _)| (name.clone(), Mark::new(Tone::Read, "allows it"))).collect(),
    };
    account.others.push(panel(view, &marks));
}

pub(super) fn tell_missing(view: &KeysView, user: Option<&str>, missing: Option<&Permission>, account: &mut Account) {
    let who = user.map_or_else(|| "Your user".to_owned(), |user| format!("The user {}", code(user)));
    let (sentence, lack) = match missing {
        Some(Permission { access, span }) => (
            format!("{who} has no role that may {} {}.", verb(*access), words::keys(span)),
            format!("may not {} {}", verb(*access), short_span(span)),
        ),
        None => (format!("{who} lacks the permission for this, which the role `root` has."), "not allowed".to_owned()),
    };
    account.add(sentence);

    let users = Vec::from_iter(user.map(|user| (user.to_owned(), Mark::new(Tone::Failure, lack))));
    account.subjects.push(panel(view, &Marks { users, roles: Vec::new() }));
}

pub(super) fn roles_of(roles: &[String]) -> String {
    match roles {
        [] => "has no role".to_owned(),
        [only] => format!("has the role {}", code(only)),
        _ => format!("has {}: {}", count(roles.len() as u64, "role"), list(&Vec::from_iter(roles.iter().map(code)))),
    }
}

pub(super) fn permissions_of(name: &str, permissions: &[Permission]) -> String {
    let describe =
        |permission: &Permission| format!("may {} {}", verb(permission.access), short_span(&permission.span));
    match permissions {
        _ if name == ROOT => "may do everything".to_owned(),
        [] => "has no permission".to_owned(),
        _ => permissions.iter().map(describe).collect::<Vec<_>>().join("; "),
    }
}

pub(super) fn panel(view: &KeysView, marks: &Marks) -> Panel {
    let users = view.accounts.users.iter().map(|(name, roles)| (name, roles_of(roles)));
    let roles = view.accounts.roles.iter().map(|(name, permissions)| (name, permissions_of(name, permissions)));
    let rows = [
        rows("User", StoreEntry::User, users.collect(), &marks.users),
        rows("Role", StoreEntry::Role, roles.collect(), &marks.roles),
    ]
    .concat();
    Panel::Table { name: "Users and roles", columns: &[], rows }
}

fn rows(
    kind: &str,
    entry: fn(String) -> StoreEntry,
    known: Vec<(&String, String)>,
    marks: &[(String, Mark)],
) -> Vec<PanelRow> {
    let row = |name: &String, text| {
        let mark = marks.iter().find(|(marked, _)| marked == name).map(|(_, mark)| mark.clone());
        PanelRow::new([format!("{kind} {}", code(name)), text], mark).about(Selection::Entry(entry(name.clone())))
    };
    let deleted =
        marks.iter().filter(|(name, mark)| mark.tone == Tone::Delete && known.iter().all(|(it, _)| *it != name));

    let mut rows: Vec<PanelRow> =
        deleted.map(|(name, _)| PanelRow { is_absent: true, ..row(name, String::new()) }).collect();
    rows.extend(known.into_iter().map(|(name, text)| row(name, text)));
    rows
}
