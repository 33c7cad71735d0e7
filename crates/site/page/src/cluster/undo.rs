//! Takes back the command or the button with which you have made a mistake.

use super::{Cluster, is_automatic, wording};
use crate::store::{Browser, Remark};
use lesson::judge::only_looks;
use protocol::{Input, Logged};

/// Something that you have done to the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Deed {
    /// Its index in the log of inputs.
    pub input: usize,
    /// The first line of the command, or the words on the button.
    pub label: String,
    /// What you have entered; `None` for a button of the diagram.
    pub line: Option<String>,
}

impl Deed {
    /// The input with this index, if it is a command or a button.
    pub fn of(input: usize, logged: &Logged) -> Option<Self> {
        let (label, line) = match &logged.input {
            Input::Submit { text, .. } => (text.trim().lines().next()?.to_owned(), Some(text.clone())),
            Input::Fault { component, fault } => (lesson::Move::press_words(component, *fault), None),
            _ => return None,
        };
        Some(Self { input, label, line })
    }

    /// Whether it creates what the text of a step creates, except for one word. The solution may then find its name or
    /// its port taken. What you have made for yourself differs in more.
    fn is_in_the_way_of(&self, step: &str) -> bool {
        let Some(line) = &self.line else { return false };
        let creates = matches!(line.split_whitespace().nth(1), Some("create" | "expose" | "install" | "run"));
        creates && line.split_whitespace().filter(|word| !step.contains(word)).count() <= 1
    }

    /// Whether it has the step's own name or port, whatever its other flags say. A file can describe anything.
    fn clashes_with(&self, step: &str) -> bool {
        let mut before_flags = self.label.split_whitespace().take_while(|word| !word.starts_with('-'));
        self.is_in_the_way_of(step) && !self.label.contains(" -f") && before_flags.all(|word| step.contains(word))
    }

    /// Whether it may have changed anything.
    pub fn is_change(&self) -> bool {
        !self.line.as_deref().is_some_and(|line| only_looks(line) || only_fetches(line))
    }
}

/// Whether a line is a lone `curl` that neither sends data nor writes a file.
fn only_fetches(line: &str) -> bool {
    let is_harmless = |word: &str| match word.strip_prefix('-') {
        Some(flags) => flags.chars().all(|flag| "fiIkLmsSv".contains(flag)),
        None => word.chars().all(|letter| letter.is_alphanumeric() || ".:/-_".contains(letter)),
    };
    line.trim().strip_prefix("curl ").is_some_and(|arguments| arguments.split(' ').all(is_harmless))
}

impl<B: Browser> Cluster<'_, B> {
    /// Your latest command or button, unless a step has been finished since.
    pub fn latest_deed(&self) -> Option<Deed> {
        self.latest_deeds().next()
    }

    /// The same, without the commands with which you have only looked around.
    pub fn latest_change(&self) -> Option<Deed> {
        self.latest_deeds().find(Deed::is_change)
    }

    /// Your first try at what the text of a step creates. Only a clash is worth taking back other changes too.
    pub fn deed_in_the_way_of(&self, step: &str) -> Option<Deed> {
        let changes = self.latest_deeds().filter(|deed| deed.is_change() && !deed.label.starts_with("curl "));
        let mut first_try = None;
        let mut has_other_change = false;

        for deed in changes {
            has_other_change |= !deed.is_in_the_way_of(step);
            if !has_other_change || deed.clashes_with(step) {
                first_try = Some(deed);
            }
        }
        first_try
    }

    /// Takes that try back, so that the step's solution can run, and says so.
    pub fn make_way_for(&mut self, step: &str) {
        if let Some(deed) = self.deed_in_the_way_of(step) {
            self.take_back(&deed);
        }
    }

    /// Goes back to before a deed, and says so.
    pub fn take_back(&mut self, deed: &Deed) {
        let notice = wording::took_back(&deed.label, self.has_work_after(deed.input));

        self.undo(deed.input);
        if self.keeper.may_write() {
            self.notify(Some(notice));
        }
    }

    fn has_work_after(&self, input: usize) -> bool {
        let is_work = |(index, logged): (usize, &Logged)| {
            !is_automatic(&logged.input) && Deed::of(index, logged).is_none_or(|deed| deed.is_change())
        };
        self.session().log.iter().enumerate().skip(input + 1).any(is_work)
    }

    fn latest_deeds(&self) -> impl Iterator<Item = Deed> {
        let session = self.session();
        let last_tick_at = session.finished_steps().map(|(at, _)| at).max();

        let inputs = session.log.iter().enumerate().rev();
        let since_tick = inputs.take_while(move |(_, logged)| last_tick_at.is_none_or(|at| logged.at >= at));
        since_tick.filter_map(|(input, logged)| Deed::of(input, logged))
    }

    /// Goes back to just before the input with this index. Unlike [`Self::rewind`], it lets the clock run on, and only
    /// keeps a copy if more work than that input would be lost.
    pub fn undo(&mut self, input: usize) {
        let Some(at) = self.session().log.get(input).map(|logged| logged.at) else { return };
        if !self.keeper.may_write() {
            return self.go_back(input, at);
        }

        if self.has_work_after(input) {
            self.put_copy_aside(Remark::BeforeGoingBack);
        }

        let mut earlier = self.session().clone();
        earlier.cut(input, at);
        self.keeper.replace(earlier);
        self.restart();
    }
}
