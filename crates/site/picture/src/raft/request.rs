//! Your last command among the members: whom it has asked, and what they have made of it.

use super::members::Cluster;
use crate::store::cluster::is_at;
use crate::store::words::{code, count};
use protocol::store::{Action, Deed, LastCommand, Operation, Progress, Read, ReadForm, Refusal, ToolReport};

/// The most characters of a value in the heading, which has one line.
const VALUE_MAX: usize = 12;

/// A request to one member, and its way from there.
pub(super) struct Call<'a> {
    pub member: &'a str,
    /// The leader, if the member has needed it for its answer.
    pub passed_to: Option<&'a str>,
    pub has_failed: bool,
}

/// A command as the figure tells it.
pub(super) struct Request<'a> {
    pub calls: Vec<Call<'a>>,
    /// With code between backticks.
    pub heading: String,
}

impl<'a> Request<'a> {
    /// `None` if the members say more by themselves. The leader must not have changed since the command.
    pub fn of(command: &'a LastCommand, cluster: &Cluster<'a>) -> Option<Self> {
        let last = command.deeds.last()?;
        if !command.reports.is_empty() {
            return Self::of_health_check(command, cluster);
        }
        let leader = cluster.leader().map(|leader| leader.name());
        let outcome = Outcome::of(last)?;

        let mut calls = Vec::new();
        for member in cluster.processes().map(|process| process.name()) {
            let Some(deed) = command.deeds.iter().rfind(|deed| deed.member == member) else { continue };
            if Outcome::of(deed).as_ref() != Some(&outcome) {
                return None;
            }

            let needs_leader = matches!(outcome, Outcome::Written | Outcome::Read { is_serializable: false, .. });
            let passed_to = leader.filter(|leader| needs_leader && *leader != member);
            calls.push(Call { member, passed_to, has_failed: outcome == Outcome::TimedOut });
        }

        let heading = outcome.heading(&calls)?;
        Some(Self { calls, heading })
    }

    fn of_health_check(command: &LastCommand, cluster: &Cluster<'a>) -> Option<Self> {
        let mut calls: Vec<Call<'a>> = Vec::new();
        for report in &command.reports {
            let ToolReport::Health { endpoint, error } = report else { return None };
            let seat = cluster.seats.iter().find(|seat| is_at(&seat.row, endpoint) && !seat.has_failed())?;
            let member = seat.process?.name();

            // A loop checks a member until it passes.
            calls.retain(|call| call.member != member);
            calls.push(Call { member, passed_to: None, has_failed: !error.is_empty() });
        }

        let failed: Vec<&Call<'_>> = calls.iter().filter(|call| call.has_failed).collect();
        let heading = match (&failed[..], &calls[..]) {
            ([], [only]) => format!("{} passed the health check", only.member),
            ([], all) => format!("{} members passed the health check", all.len()),
            ([only], _) => format!("{} failed the health check", only.member),
            (several, _) => format!("{} members failed the health check", several.len()),
        };
        Some(Self { calls, heading })
    }
}

#[derive(PartialEq)]
enum Outcome<'a> {
    Written,
    Read { value: Option<&'a str>, is_serializable: bool },
    Status { term: u64, index: u64, revision: i64 },
    TimedOut,
}

impl<'a> Outcome<'a> {
    fn of(deed: &'a Deed) -> Option<Self> {
        Some(match (&deed.action, &deed.progress) {
            (Action::Keys(_), Progress::Unanswered | Progress::Refused(Refusal::Unavailable, _)) => Self::TimedOut,
            (Action::Keys(Operation::Read(read)), Progress::Done(_)) => {
                Self::Read { value: short_value(read), is_serializable: read.is_serializable }
            }
            (Action::Keys(_), Progress::Done(_)) => Self::Written,
            (Action::Status { term, index, .. }, Progress::Done(revision)) => {
                Self::Status { term: *term, index: *index, revision: *revision }
            }
            _ => return None,
        })
    }

    fn heading(&self, calls: &[Call<'_>]) -> Option<String> {
        let who = match calls {
            [] => return None,
            [only] => only.member.to_owned(),
            _ => count(calls.len() as u64, "member"),
        };

        Some(match (self, calls) {
            (Self::TimedOut, _) => format!("{who} timed out"),
            (Self::Written, [Call { passed_to: Some(_), .. }]) => format!("{who} forwarded your write to the leader"),
            (Self::Written, [_]) => "Your write went straight to the leader".to_owned(),
            (Self::Read { value, is_serializable }, _) => {
                let what = value.map_or_else(|| "your read".to_owned(), code);
                let how = if *is_serializable { " without asking the others" } else { "" };
                format!("{who} answered {what}{how}")
            }
            (Self::Status { index, revision, .. }, [_]) => {
                format!("{who} reported index {index} and revision {revision}")
            }
            (Self::Status { .. }, _) => format!("{who} reported the same term and index"),
            (Self::Written, _) => return None,
        })
    }
}

fn short_value(read: &Read) -> Option<&str> {
    let [only] = &read.found[..] else { return None };
    only.value.as_deref().filter(|value| read.form == ReadForm::Values && value.chars().count() <= VALUE_MAX)
}
