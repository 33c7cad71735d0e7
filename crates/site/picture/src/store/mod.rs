//! The picture of etcd's store: a sorted table of keys, with marks and a sentence for what the last command did.
//!
//! [`Scene`] decides what is shown, and [`draw`] makes elements of it. Sentences have code between backticks.

mod account;
pub mod briefs;
pub(crate) mod cluster;
mod databases;
mod diff;
pub mod draw;
pub mod figure;
mod fold;
pub mod history;
pub(crate) mod json;
mod keys;
mod leases;
mod objects;
mod table;
#[cfg(test)]
pub(crate) mod tests;
mod users;
pub(crate) mod words;

pub use fold::Folding;
pub use table::{KeyLine, Line, LineKind, VersionChip, VersionState};

use account::Account;
use page::shown::Selection;
use protocol::store::{Client, Database, KeysQuery, KeysView, REGISTRY, RowContent, Span, ToolReport};

/// With this [`KeysQuery::more_keys`], the world does not shorten a folder around a key. With more, nothing is folded.
const UNSHORTENED: u32 = 1;

/// What a press in the picture asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Press {
    /// Opens or closes the folder with this prefix.
    Folder {
        prefix: Vec<u8>,
        open: bool,
    },
    /// Opens the panel.
    Select(Selection),
    /// Asks for the history of a key, as its panel does.
    Key(Vec<u8>),
    MoreKeys,
    OlderVersions,
}

impl Press {
    pub fn selection(&self) -> Option<&Selection> {
        if let Self::Select(selection) = self { Some(selection) } else { None }
    }

    /// Changes a query so that the world sends what the press asks for. `view` is its latest answer.
    pub fn apply(self, query: &mut KeysQuery, view: &KeysView) {
        match self {
            Self::Folder { prefix, open } => {
                query.folders.retain(|(other, _)| *other != prefix);
                query.folders.push((prefix, open));
            }
            Self::Key(key) => {
                // The rows around it have to stay.
                if !view.rows.iter().any(|row| matches!(row.content, RowContent::Omitted { .. })) {
                    query.more_keys = query.more_keys.max(UNSHORTENED);
                }
                query.key = Some(key);
                query.more_versions = 0;
            }
            Self::Select(_) => {}
            Self::MoreKeys => query.more_keys = query.more_keys.max(UNSHORTENED) + 1,
            Self::OlderVersions => query.more_versions += 1,
        }
    }
}

/// The query for a new command: without anything that could hide what it did.
pub fn follow_command(query: &KeysQuery) -> KeysQuery {
    KeysQuery { member: query.member.clone(), key: query.key.clone(), ..KeysQuery::default() }
}

/// The query that lists all keys, whatever the last command was about. A folder that you have closed stays closed.
pub fn with_all_keys(mut query: KeysQuery) -> KeysQuery {
    if query.folders.iter().all(|(prefix, _)| prefix != REGISTRY) {
        query.folders.push((REGISTRY.to_vec(), true));
    }
    KeysQuery { more_keys: query.more_keys.max(UNSHORTENED + 1), waits_for_command: true, ..query }
}

/// Whether you have chosen the rows yourself, so that they scroll instead of being fitted to their place.
pub fn is_unfolded(query: &KeysQuery) -> bool {
    !query.folders.is_empty() || query.more_keys > UNSHORTENED
}

/// The revisions before and after the one that is shown, as far as the store has them.
pub fn neighboring_revisions(view: &KeysView) -> [Option<i64>; 2] {
    let shown = view.earlier.unwrap_or(view.revision);
    [shown - 1, shown + 1]
        .map(|revision| (view.compacted.max(1)..=view.revision).contains(&revision).then_some(revision))
}

/// The meaning of a mark, which selects its color.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Tone {
    /// A standing fact, not something that the last command did.
    #[default]
    Plain,
    Read,
    Write,
    Delete,
    Compare,
    Watch,
    Failure,
}

/// A few words beside a row.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mark {
    pub tone: Tone,
    pub text: String,
}

impl Mark {
    fn new(tone: Tone, text: impl Into<String>) -> Self {
        Self { tone, text: text.into() }
    }
}

/// A bar that shows a part of a whole.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Meter {
    pub value: u64,
    pub max: u64,
    /// Stands beside it.
    pub text: String,
    /// Its name for a screen reader.
    pub name: String,
    pub is_urgent: bool,
}

/// A cell of a [`Panel`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cell {
    Text(String),
    Meter(Meter),
    File(Database),
}

/// A row of a [`Panel`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PanelRow {
    pub cells: Vec<Cell>,
    pub mark: Option<Mark>,
    /// Whether it shows something that does not exist, or no longer does.
    pub is_absent: bool,
    /// What it names, and the index of the cell with that name.
    pub named: Option<(Selection, usize)>,
}

impl PanelRow {
    fn new<const N: usize>(texts: [String; N], mark: Option<Mark>) -> Self {
        Self { cells: texts.map(Cell::Text).into(), mark, ..Self::default() }
    }

    /// With its name in the first cell.
    fn about(self, selection: impl Into<Option<Selection>>) -> Self {
        Self { named: selection.into().map(|selection| (selection, 0)), ..self }
    }
}

/// Something other than keys that a command concerns.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Panel {
    Table {
        name: &'static str,
        columns: &'static [&'static str],
        rows: Vec<PanelRow>,
    },
    /// The places through which data has gone. The last one is the result.
    Chain(Vec<Station>),
}

/// A member, a file or a directory in a [`Panel::Chain`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Station {
    pub kind: &'static str,
    pub name: String,
    pub content: String,
    pub named: Option<Selection>,
}

/// Everything that the picture shows.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Scene {
    pub tone: Tone,
    /// What has happened, without a final period.
    pub title: String,
    pub details: Vec<String>,
    /// What the last command concerns, above the keys.
    pub subjects: Vec<Panel>,
    pub lines: Vec<Line>,
    /// Whether the last command has read keys without their values, which are then drawn faintly.
    pub omits_values: bool,
    /// What else the store has, below the keys.
    pub others: Vec<Panel>,
    pub notes: Vec<String>,
}

impl Scene {
    /// The store with what has happened last. `prefixes` are those of the query, and `now` the world time in microseconds.
    pub fn new(view: &KeysView, prefixes: &[Vec<u8>], now: u64) -> Self {
        Self::within(view, prefixes, now, account::tell(view))
    }

    /// The same without the last command. An earlier revision still shows what it has changed.
    pub fn of_all_keys(view: &KeysView, prefixes: &[Vec<u8>], now: u64) -> Self {
        let account = if view.earlier.is_some() { account::tell(view) } else { account::of_store(view) };
        Self::within(view, prefixes, now, account)
    }

    fn within(view: &KeysView, prefixes: &[Vec<u8>], now: u64, mut account: Account) -> Self {
        if !prefixes.is_empty() {
            // A key that is filtered out must not look as if it did not exist.
            account.marks.retain(|mark| prefixes.iter().any(|prefix| mark.key.starts_with(prefix)));
            account.bounds = None;
            account.prefixes = prefixes.to_vec();
        }
        Self::with_account(view, now, account)
    }

    /// Without a large store that the command was not about, for a picture that only tells that command.
    pub fn without_bystanders(self) -> Self {
        let is_concerned = self.subjects.is_empty() || self.lines.iter().any(|line| line.tone != Tone::Plain);
        match (self.is_large(), is_concerned) {
            (false, _) => self,
            (true, true) => Self { others: Vec::new(), ..self },
            (true, false) => Self { lines: Vec::new(), others: Vec::new(), notes: Vec::new(), ..self },
        }
    }

    fn is_large(&self) -> bool {
        self.lines.iter().any(|line| matches!(line.kind, LineKind::Folder { .. }))
    }

    /// Without the way from a snapshot to a directory, for a page that draws the whole chain of that restore.
    pub fn without_restore(mut self, view: &KeysView) -> Self {
        let report = view.command.as_ref().and_then(|command| command.reports.last());
        if matches!(report, Some(ToolReport::Restored { .. })) {
            self.subjects.retain(|panel| !matches!(panel, Panel::Chain(_)));
        }
        self
    }

    /// Stands in until the world has reported.
    pub fn loading() -> Self {
        Self { title: "Opening the store…".to_owned(), ..Self::default() }
    }

    /// The store with all that it has, and no marks.
    pub fn at_rest(view: &KeysView, now: u64) -> Self {
        let mut account = Account { shows_versions: true, ..account::of_store(view) };
        if !view.accounts.users.is_empty() || !view.accounts.roles.is_empty() {
            account.details.push(users::switch(view));
            account.others.push(users::panel(view, &users::Marks::default()));
        }
        Self::with_account(view, now, account)
    }

    fn with_account(view: &KeysView, now: u64, mut account: Account) -> Self {
        let lines = table::lines(view, now, &account);
        if view.earlier.is_none() {
            let leases = leases::panel(view, now, &account);
            if account.leads_with_leases { &mut account.subjects } else { &mut account.others }.extend(leases);

            // A command with a table of its own is about something else.
            let has_files = databases::are_shown(view) && (account.subjects.is_empty() || account.has_alarms_panel);
            account.subjects.extend(has_files.then(|| databases::panel(view)));
            let are_alarms_told = account.has_alarms_panel || has_files && databases::have_all_alarms(view);
            if !are_alarms_told && !view.alarms.is_empty() {
                account.subjects.push(cluster::alarms_panel(&view.alarms, &[], Tone::Plain));
            }
        }

        let notes = notes(view, &account);
        let Account { tone, title, details, subjects, omits_values, others, .. } = account;
        Self { tone, title, details, subjects, lines, omits_values, others, notes }
    }
}

fn notes(view: &KeysView, account: &Account) -> Vec<String> {
    let mut notes = Vec::new();
    if !view.running && view.command.is_some() && !view.member.is_empty() {
        notes.push(format!("{} is not running, so you cannot see its store.", view.member));
    }

    if view.running
        && let [prefix] = &account.prefixes[..]
    {
        let keys = words::counted_keys(view.key_count, &Span::Prefix(prefix.clone()));
        notes.push(format!("You only see the {keys}."));
    }

    let mut watching: Vec<(&String, u64)> = Vec::new();
    for watcher in view.watchers.iter().filter(|_| view.earlier.is_none()) {
        let Client::Component(name) = &watcher.client else { continue };
        match watching.iter_mut().find(|(other, _)| *other == name) {
            Some((_, count)) => *count += 1,
            None => watching.push((name, 1)),
        }
    }
    notes.extend(watching.iter().map(|(name, count)| format!("{name} watches {}.", words::count(*count, "range"))));

    if view.compacted > 0 && !account.tells_compaction {
        notes.push(format!("The history before revision {} is compacted.", view.compacted));
    }
    if view.rows.iter().any(|row| matches!(row.content, RowContent::Folder { .. })) {
        notes.push("etcd has no folders. This table groups keys by their prefixes.".to_owned());
    } else if view.rows.len() > 1 && view.rows.iter().any(|row| row.key.contains(&b'/')) {
        notes.push("Keys are sorted by their bytes. A slash is a character like any other.".to_owned());
    }
    notes
}
