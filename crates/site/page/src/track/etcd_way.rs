//! The way through `etcdctl`: everyday commands, a backup, a restore, and the restore against the clock.
//!
//! It leads from page to page as a track does, and then into the track on etcd. Its own page is `/etcd`, which shows it
//! as a [`Card`].

use super::{Following, History, Lead, Standing, TrackProgress, Vantage};
use crate::drills::ToolProgress;
use crate::exam::{Choice, TIMED_RESTORE_FRAGMENT, TIMED_RESTORE_TITLE, best_restore};
use crate::store::kinds::exams::Exam;
use crate::store::kinds::learning::Miss;
use crate::time::countdown;
use crate::today::{AGAIN, DRILLS_MAX, due_drills, is_restore_due};
use crate::words::count;
use lesson::track::{ETCD, Item, ItemKind, Outline, ROUND};
use protocol::decisions::Component;
use std::sync::LazyLock;

/// The tool of its drills, and its slug.
pub const TOOL: &str = "etcdctl";
/// The IDs of the two pages that are not labs.
pub const COMMANDS: &str = "etcdctl/commands";
pub const TIMED_RESTORE: &str = "etcdctl/timed-restore";

/// One of the four exercises.
struct Exercise {
    id: &'static str,
    title: &'static str,
    /// The main button, if it comes next.
    invitation: &'static str,
    /// What you repeat, if it is due.
    noun: &'static str,
}

const EXERCISES: [Exercise; 4] = [
    Exercise { id: COMMANDS, title: "Everyday commands", invitation: "Start the drills", noun: "command" },
    Exercise { id: "labs/backup", title: "Save a backup", invitation: "Save a backup", noun: "backup" },
    Exercise {
        id: "labs/restore-cluster",
        title: "Restore a cluster",
        invitation: "Restore a cluster",
        noun: "restore",
    },
    Exercise { id: TIMED_RESTORE, title: TIMED_RESTORE_TITLE, invitation: "Race the clock", noun: "timed restore" },
];

static OUTLINE: LazyLock<Outline> = LazyLock::new(|| {
    let item = |Exercise { id, title, .. }| {
        let path = match id {
            COMMANDS => format!("{ROUND}{TOOL}"),
            TIMED_RESTORE => timed_restore_address(),
            lab => lab.to_owned(),
        };
        Item { id: id.to_owned(), path, title: title.to_owned(), part: Some(Component::Etcd) }
    };
    Outline { slug: TOOL.to_owned(), title: Card::TITLE.to_owned(), items: EXERCISES.map(item).into() }
});

/// The way as a track.
pub fn outline() -> &'static Outline {
    &OUTLINE
}

pub(super) fn is(track: &Outline) -> bool {
    track.slug == TOOL
}

/// Below the site's base.
pub fn timed_restore_address() -> String {
    format!("exam#{TIMED_RESTORE_FRAGMENT}")
}

/// The link back to the card, for the end of a round that is in no track.
pub fn back_to_card() -> Lead {
    Lead::new(lesson::site::ETCD.path, "Back to your exercises", Card::TITLE)
}

/// The way with the learner's progress.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Card {
    pub rows: Vec<Row>,
    /// The main button, whose label is the title.
    pub button: Lead,
}

/// An exercise on the card.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    pub link: Lead,
    pub mark: Standing,
    /// What it takes, or how far the learner has come.
    pub facts: String,
    /// Such as `2 due`.
    pub due: Option<String>,
    /// Whether the main button leads here.
    pub is_current: bool,
}

impl Card {
    pub const TITLE: &str = "Practice etcdctl";

    /// The button offers what is due, then the next exercise, then the track on etcd, then new commands, and at last a
    /// better time. `today` is a local day since 1970.
    pub fn new(history: &History<'_>, today: u32) -> Self {
        let way = outline();
        let commands = ToolProgress::new(TOOL, &history.course.syllabus.drills, &history.drills, today);
        let mut rows = Vec::from_iter(way.items.iter().map(|item| row(history, item, &commands, today)));

        let due = rows.iter().position(|row| row.due.is_some());
        let next = history.current(way).and_then(|current| way.items.iter().position(|item| item == current));
        let (index, label) = match (due, next) {
            (Some(0), _) => {
                rows[0].is_current = true;
                return Self { button: repeat_commands(history, &rows[0].link, today), rows };
            }
            (Some(index), _) => (index, format!("Repeat the {}", EXERCISES[index].noun)),
            (None, Some(index)) if history.is_under_way(EXERCISES[index].id) => (index, "Continue".to_owned()),
            (None, Some(index)) => (index, EXERCISES[index].invitation.to_owned()),
            (None, None) if let Some(button) = into_track(history) => return Self { rows, button },
            (None, None) if commands.core_new > 0 => (0, "Learn more commands".to_owned()),
            (None, None) => (rows.len() - 1, "Beat your time".to_owned()),
        };

        rows[index].is_current = true;
        Self { button: Lead { title: label, ..rows[index].link.clone() }, rows }
    }
}

/// The button for the learner's next page in the track on etcd; `None` once that track is over.
fn into_track(history: &History<'_>) -> Option<Lead> {
    let track = history.course.track(ETCD).filter(|track| history.current(track).is_some())?;
    let has_begun = TrackProgress::new(track, history).summary().is_some();

    let verb = if has_begun { "Continue" } else { "Start" };
    Some(Lead { title: format!("{verb} “{}”", track.title), ..history.next(Vantage::Track(track)) })
}

/// The button for a round of only the commands that are due. `commands` leads to a round with new ones too.
fn repeat_commands(history: &History<'_>, commands: &Lead, today: u32) -> Lead {
    let due = due_drills(history, today).into_iter().filter(|drill| drill.tool == TOOL);
    let ids: Vec<&str> = due.take(DRILLS_MAX).map(|drill| drill.id.as_str()).collect();

    let title = format!("Repeat {}", count(ids.len() as u32, EXERCISES[0].noun));
    Lead { title, address: format!("{ROUND}{}", ids.join(",")), ..commands.clone() }
}

fn row(history: &History<'_>, item: &Item, commands: &ToolProgress, today: u32) -> Row {
    let link = Lead { following: Following::item(outline(), item), ..Lead::new(&item.path, "", &item.title) };
    let mut row = Row { link, mark: history.mark(item), facts: String::new(), due: None, is_current: false };

    match item.kind() {
        ItemKind::Drills(_) => {
            row.facts = match commands.last_day {
                Some(_) => format!("{} of {} known", commands.core_known, commands.core),
                None => "5 min a round".to_owned(),
            };
            // One round is enough to go on, but not for a tick.
            if commands.core_known < commands.core {
                row.mark = row.mark.min(Standing::Seen);
            }
            row.due = (commands.due > 0).then(|| format!("{} due", commands.due));
        }
        ItemKind::Lab(slug) if row.mark.is_done() => {
            row.facts = if row.mark == Standing::Helped { "solved with help" } else { "solved" }.to_owned();
            if history.learning.levels.due(today).any(|miss| matches!(miss, Miss::Lab(lab) if lab == slug)) {
                row.due = Some("due".to_owned());
                row.link.address = format!("{}#{AGAIN}", item.path);
            }
        }
        ItemKind::Lab(slug) => {
            row.facts.extend(history.course.syllabus.lab(slug).map(|lab| format!("{} min", lab.minutes)));
        }
        _ => {
            let is_tried = history.exams.iter().any(Exam::is_timed_restore);
            row.facts = match best_restore(&history.exams) {
                Some(seconds) => format!("best {}", countdown(seconds)),
                None if is_tried => "not solved yet".to_owned(),
                None => format!("{} min", Choice::timed_restore().minutes),
            };
            row.due = (is_tried && is_restore_due(history, today)).then(|| "due".to_owned());
        }
    }
    row
}
