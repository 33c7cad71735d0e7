//! Runs of `etcd` in a shell that have ended with an error. No unit keeps their log, and most fail before they have a
//! member.

use crate::case::{Case, Visit};
use crate::last_command::RECENT;
use crate::verdict::{Fault, Verdict};
use crate::{Journal, Member, agreement};
use machine_api::by_hand::{Exit, Phase};

const EXITS_MAX: usize = 16;

/// An exit at a world time, on a node.
#[derive(Clone, Debug)]
pub struct Cause {
    pub at: u64,
    pub node: String,
    pub exit: Exit,
}

/// The data directory of a server whose member was removed.
pub struct OldData(pub String);

impl Journal {
    /// Notes that `etcd` has ended with an error.
    pub fn exit(&mut self, at: u64, node: String, exit: Exit) {
        self.exits.retain(|earlier| earlier.exit.member != exit.member);
        self.exits.push(Cause { at, node, exit });
        self.exits.drain(..self.exits.len().saturating_sub(EXITS_MAX));
    }

    /// Forgets the exits that the start of a member has made obsolete.
    pub fn forget_exits(&mut self, member: &str) {
        self.exits.retain(|earlier| earlier.exit.member.as_ref().is_some_and(|name| name != member));
    }
}

/// The message of a line in etcd's log, with its error if its fields have one.
pub fn message(text: &str, fields: &str) -> String {
    let fields = json::from_slice(format!("{{{}}}", fields.trim_start_matches(',')).as_bytes());
    match fields.as_ref().ok().and_then(|fields| fields["error"].as_str()) {
        Some(error) => format!("{text}: {error}"),
        None => text.to_owned(),
    }
}

/// Quotes the error with which the last run of a member has ended. Returns whether there is one.
pub fn of_member(case: &mut Case, member: &Member) -> bool {
    quote(case, &|cause| cause.exit.member.as_ref() == Some(&member.view.name))
}

/// Explains a run with the data of a removed member, however long ago it was. Returns whether there is one.
pub fn of_removed(case: &mut Case) -> bool {
    let servers = case.scene.members();
    quote(case, &|cause| old_data(&servers, cause).is_some())
}

fn old_data(servers: &[Member], cause: &Cause) -> Option<OldData> {
    let server = servers.iter().find(|server| cause.exit.member.as_ref() == Some(&server.view.name))?;
    let is_removed = servers.iter().any(|other| other.view.removed.contains(&server.view.id));

    // No other failure ends with this code.
    (is_removed && cause.exit.code == 0).then(|| OldData(server.data_dir.clone()))
}

/// Explains your latest failed run, unless an answer has already.
pub fn latest(case: &mut Case) -> Fault {
    let scene = case.scene;
    let is_news = |cause: &Cause| {
        scene.journal().is_after_setup(cause.at) && (scene.now() < cause.at + RECENT || scene.members().is_empty())
    };
    quote(case, &is_news).then_some(Verdict::EtcdEnded)
}

fn quote(case: &mut Case, matters: &dyn Fn(&Cause) -> bool) -> bool {
    // The rules for units say more.
    let units = case.scene.units();
    let has_unit = |cause: &Cause| {
        let mut own = units.iter().filter(|(node, unit)| *node == cause.node && unit.program == "etcd");
        own.any(|(_, unit)| matches!(unit.phase, Phase::Failed { .. }))
    };

    let found = case.scene.journal().exits.iter().rfind(|cause| matters(cause) && !has_unit(cause));
    let news = found.filter(|cause| case.enter(Visit::Exit(cause.exit.member.clone())));
    let Some(cause) = news else { return false };

    case.add(cause.clone());
    if let Some(old) = old_data(&case.scene.members(), cause) {
        case.add(old);
    }
    agreement::unmatched(case, &cause.exit.fields);
    true
}
