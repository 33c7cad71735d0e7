//! Takes back the command or the button with which you have made a mistake.

use super::handover::Held;
use super::{Cluster, wording};
use crate::beginning::{Beginning, brings_earlier_files};
use crate::console::continued::Continued;
use crate::store::{Browser, Remark};
use protocol::record::{Author, LineRecord};
use protocol::sales::Sales;
use protocol::{Frame, Input, Logged};

/// The most lines with effects that the page remembers.
const CHANGES_MAX: usize = 200;

/// Something that you have done to the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Deed {
    /// Its index in the log of inputs.
    pub input: usize,
    /// The first line of the command, or the words on the button.
    pub label: String,
    /// What you have entered; `None` for a button.
    pub line: Option<String>,
}

impl Deed {
    /// The input with this index, if it is a command, a button of the diagram, or saves files.
    pub fn of(input: usize, logged: &Logged) -> Option<Self> {
        let (label, line) = match &logged.input {
            Input::Submit { text, .. } => (text.trim().lines().next()?.to_owned(), Some(text.clone())),
            Input::Fault { component, fault } => (lesson::Move::press_words(component, *fault), None),
            Input::Link { one, other, is_cut } => {
                (format!("{} the link between {one} and {other}", if *is_cut { "Cut" } else { "Repair" }), None)
            }
            Input::Files(parcel) => match &parcel.files[..] {
                [] => return None,
                [file] => (format!("Save {}", file.path), None),
                files => (format!("Save {} files", files.len()), None),
            },
            _ => return None,
        };
        Some(Self { input, label, line })
    }
}

/// A line that has effects.
pub(super) struct Change {
    /// The index in the log of the input that has begun it.
    pub input: usize,
    pub line: LineRecord,
}

impl<B: Browser> Cluster<'_, B> {
    /// Your latest command or button, unless a step has been finished since.
    pub fn latest_deed(&self) -> Option<Deed> {
        self.latest_deeds().next()
    }

    /// The same, without the commands that have changed nothing.
    pub fn latest_change(&self) -> Option<Deed> {
        self.latest_change_until(u64::MAX)
    }

    /// The same up to a world time.
    pub(crate) fn latest_change_until(&self, time: u64) -> Option<Deed> {
        let mut earlier = self.latest_deeds().filter(|deed| self.session().log[deed.input].at <= time);
        earlier.find(|deed| deed.line.is_none() || self.changes_of(deed.input).next().is_some())
    }

    /// Those of the cash register; the default without one.
    pub(crate) fn sales(&self) -> Sales {
        self.run.sales.open().unwrap_or_default()
    }

    /// The lines that have had effects so far, oldest first, each with the index in the log of its input.
    pub(crate) fn changes(&self) -> Vec<(usize, &LineRecord)> {
        let mut changes: Vec<_> = self.run.changes.iter().map(|change| (change.input, &change.line)).collect();
        changes.sort_by_key(|(_, line)| line.version.line);
        changes
    }

    /// Your command or button that has caused a loss. A step may have been finished since.
    pub(crate) fn deed_of(&self, culprit: lesson::judge::Culprit) -> Option<Deed> {
        match culprit {
            lesson::judge::Culprit::Line(number) => {
                self.deeds_since(0).find(|deed| self.changes_of(deed.input).any(|line| line.version.line == number))
            }
            lesson::judge::Culprit::LatestChange(until) => self.latest_change_until(until),
        }
    }

    /// The lines of the input with this index that have had effects so far.
    pub fn changes_of(&self, input: usize) -> impl Iterator<Item = &LineRecord> {
        self.run.changes.iter().filter(move |change| change.input == input).map(|change| &change.line)
    }

    /// The first command or button from a world time on, whether you or the page have given it.
    pub(crate) fn first_deed_since(&self, time: u64) -> Option<Deed> {
        let session = self.session();
        let own = session.log.iter().enumerate().skip(Beginning::of(session).inputs);
        own.filter(|(_, logged)| logged.at >= time && !brings_earlier_files(session, logged))
            .find_map(|(input, logged)| Deed::of(input, logged))
    }

    /// Whether the log has all inputs from a world time on. A start from disks has none of the earlier ones, and a full
    /// log lacks the latest.
    pub(crate) fn has_log_since(&self, time: u64) -> bool {
        let session = self.session();
        let is_before_boot = session.first_disks().is_some() && time <= session.log[0].at;
        !is_before_boot && !self.record().is_full()
    }

    /// Goes back to just before a deed, names it, and keeps a copy. Unlike [`Self::rewind`], it lets the clock run on.
    pub fn take_back(&mut self, deed: &Deed) {
        let Some(at) = self.session().log.get(deed.input).map(|logged| logged.at) else { return };
        if !self.keeper.may_write() {
            return self.hold(Held::TakeBack(deed.clone()));
        }

        let mut earlier = self.session().clone();
        earlier.cut(deed.input, at);
        let has_unsaved_text = self.has_unsaved_text();
        self.collect_files(deed.input, self.entry().id.clone());
        self.put_copy_aside(Remark::BeforeGoingBack);
        self.keeper.replace(earlier);
        self.restart();
        self.state.notice = Some(wording::with_unsaved_text(wording::took_back(&deed.label), has_unsaved_text));
    }

    pub(super) fn note_changes(&mut self, frame: &Frame) {
        self.run.sales.clone_from(&frame.sales);
        for line in frame.lines.open().unwrap_or_default() {
            self.run.changes.retain(|known| known.line.version.line != line.version.line);
            if !line.effects.is_empty()
                && let Some(input) = self.input_of(&line)
            {
                self.note_shell_change(input, &line);
                self.keep_overwritten(input, &line);
                self.run.changes.push(Change { input, line });
            }
        }

        let excess = self.run.changes.len().saturating_sub(CHANGES_MAX);
        self.run.changes.drain(..excess);
    }

    /// `None` if the log was full by then.
    fn input_of(&self, line: &LineRecord) -> Option<usize> {
        let log = &self.session().log;
        let mut submissions = (0..log.len()).filter(|index| matches!(log[*index].input, Input::Submit { .. }));
        submissions.nth(line.submission.checked_sub(1)?)
    }

    fn latest_deeds(&self) -> impl Iterator<Item = Deed> {
        self.deeds_since(self.session().finished_steps().map(|(at, _)| at).max().unwrap_or(0))
    }

    /// Your commands and buttons from a world time on, the latest first.
    fn deeds_since(&self, time: u64) -> impl Iterator<Item = Deed> {
        let session = self.session();
        let inputs = session.log.iter().enumerate().rev().take_while(move |(_, logged)| logged.at >= time);
        let continued = Continued::of(session);
        inputs.filter_map(move |(input, logged)| {
            let deed = Deed::of(input, logged).filter(|_| session.author_of(logged) == Author::Learner)?;
            (!continued.has(session, input)).then(|| Deed { line: continued.command_at(session, input), ..deed })
        })
    }
}
