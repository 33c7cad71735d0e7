//! Your clusters: sorts the stored sessions into groups, and says what each one is.

mod files;

pub use files::Files;

use crate::beginning::Beginning;
use crate::store::kinds::{edits, exams::Series, learning::Record};
use crate::store::{Browser, Draft, Entry, Kind, Listed, Origin, Records, Store};
use crate::words::count;
use lesson::{chapter::ONE_PAGE, syllabus::Syllabus};
use protocol::{EtcdRelease, Setup};

/// Up to this many clusters fit a small screen, so no group is folded.
const UNFOLDED_MAX: usize = 4;

/// The groups, in their order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Group {
    Own,
    Notes,
    Labs,
    Exams,
    PutAside,
}

impl Group {
    pub const ALL: [Self; 5] = [Self::Own, Self::Notes, Self::Labs, Self::Exams, Self::PutAside];

    fn of(listed: &Listed) -> Self {
        match listed.entry.origin {
            _ if listed.is_put_aside => Self::PutAside,
            Origin::Own if listed.ticks.is_some() => Self::Notes,
            Origin::Own | Origin::Opened | Origin::Damaged => Self::Own,
            Origin::Lab => Self::Labs,
            Origin::Exam => Self::Exams,
        }
    }

    pub fn title(self) -> &'static str {
        match self {
            Self::Own => "Your own",
            Self::Notes => "Notes",
            Self::Labs => "Labs and incidents",
            Self::Exams => "Exams and trials",
            Self::PutAside => "Earlier attempts",
        }
    }
}

/// A stored cluster, or those of all chapters of a note.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Item {
    /// That of the one in which you have worked last.
    pub entry: Entry,
    /// All of them, in the order of the note.
    pub clusters: Vec<StoredCluster>,
    pub group: Group,
    /// With its disks.
    pub bytes: u64,
    /// How far it is, such as "17 of 35 steps" or "3 inputs".
    pub progress: String,
    /// Whether it has the work for a task of an unfinished exam or trial, which no record has yet.
    pub awaits_score: bool,
}

impl Item {
    pub fn ids(&self) -> impl Iterator<Item = &str> {
        self.clusters.iter().map(|cluster| cluster.entry.id.as_str())
    }
}

/// One of the clusters of an [`Item`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredCluster {
    pub entry: Entry,
    /// The slug of its note and the ID of its chapter; `None` for a whole note, and for any other cluster.
    chapter: Option<(String, String)>,
    /// The number of steps before that chapter.
    earlier_steps: usize,
}

impl StoredCluster {
    fn of(listed: &Listed) -> Self {
        let note = listed.ticks.as_ref().map(|ticks| ticks.note.clone());
        let (chapter, earlier_steps) = match listed.beginning.clone() {
            Some(Beginning { chapter, steps, .. }) if chapter != ONE_PAGE => (Some(chapter), steps),
            _ => (None, 0),
        };
        Self { entry: listed.entry.clone(), chapter: note.zip(chapter), earlier_steps }
    }

    /// The title of its chapter. One that the syllabus lacks goes by its folder.
    pub fn title(&self, syllabus: Option<&Syllabus>) -> String {
        let Some((note, id)) = &self.chapter else { return "One page".to_owned() };
        match syllabus.and_then(|syllabus| syllabus.title(&format!("{note}#{id}"))) {
            Some(title) => title.to_owned(),
            None => self.folder(),
        }
    }

    /// Its folder in an archive. An ID from an imported file must not lead out of that.
    fn folder(&self) -> String {
        match &self.chapter {
            Some((_, id)) => id.replace(|letter: char| !letter.is_alphanumeric(), "-"),
            None => ONE_PAGE.to_owned(),
        }
    }
}

/// The stored clusters in which something was done, the latest first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Listing {
    pub items: Vec<Item>,
    pub warning: Option<String>,
}

impl Listing {
    pub async fn read(store: &Store<impl Browser>) -> Self {
        let (all, trouble) = store.list_with_ticks().await;
        let edited = store.record(Kind::Edits);
        let learning = Record::read(store);
        let has_work = |Listed { entry, .. }: &Listed| {
            entry.inputs > 0 || entry.origin == Origin::Damaged || !edits::of(&edited, &entry.id).is_empty()
        };

        let mut items = Vec::new();
        for (listed, mut clusters) in join_chapters(all.into_iter().filter(has_work)) {
            let mut bytes = 0;
            for StoredCluster { entry, .. } in &clusters {
                // Without a database, no disks are stored.
                bytes += match trouble {
                    None => store.size(entry).await.unwrap_or(entry.size),
                    Some(_) => entry.size,
                };
            }

            clusters.sort_by_key(|cluster| (cluster.chapter.is_none(), cluster.earlier_steps));
            let progress = progress(&listed, &learning);
            let id = &listed.entry.id;
            let awaits_score = Series::of_session(id).is_some_and(|series| series.has_unfinished_task(store, id));
            items.push(Item {
                group: Group::of(&listed),
                entry: listed.entry,
                clusters,
                bytes,
                progress,
                awaits_score,
            });
        }

        let warning = trouble.map(|trouble| format!("The list may be incomplete: {}.", String::from(trouble)));
        Self { items, warning }
    }

    pub fn of(&self, group: Group) -> impl Iterator<Item = &Item> {
        self.items.iter().filter(move |item| item.group == group)
    }

    /// Whether a group is folded when the dialog opens.
    pub fn is_folded(&self, group: Group) -> bool {
        group != Group::Own && self.items.len() > UNFOLDED_MAX
    }
}

/// Gives the first cluster of each note the ticks and the clusters of all its chapters. Any other only has its own.
fn join_chapters(all: impl Iterator<Item = Listed>) -> Vec<(Listed, Vec<StoredCluster>)> {
    let note_of = |listed: &Listed| listed.ticks.as_ref().filter(|_| !listed.is_put_aside).map(|it| it.note.clone());
    let mut joined: Vec<(Listed, Vec<StoredCluster>)> = Vec::new();

    for listed in all {
        let note = note_of(&listed);
        let cluster = StoredCluster::of(&listed);
        let Some((first, clusters)) = joined.iter_mut().find(|(first, _)| note.is_some() && note_of(first) == note)
        else {
            joined.push((listed, vec![cluster]));
            continue;
        };

        clusters.push(cluster);
        if let Some((ticks, more)) = first.ticks.as_mut().zip(listed.ticks) {
            ticks.steps.retain(|step| !more.steps.contains(step));
            ticks.steps.extend(more.steps);
        }
    }
    joined
}

/// Your own cluster with this world and release in which you have worked last.
pub async fn latest_with(store: &Store<impl Browser>, setup: Setup, release: EtcdRelease) -> Option<Draft> {
    for listed in store.list_with_ticks().await.0 {
        if Group::of(&listed) != Group::Own || listed.entry.inputs == 0 {
            continue;
        }

        let Ok(Some(head)) = store.head(&listed.entry.id).await else { continue };
        if head.lab.is_none() && head.setup == setup && head.etcd_release() == Some(release) {
            return store.open(&listed.entry.id).await.ok().flatten();
        }
    }
    None
}

fn progress(listed: &Listed, learning: &Record) -> String {
    let Some(ticks) = &listed.ticks else { return count(listed.entry.inputs, "input") };

    // The total is unknown until the note is opened in this release, and a rewritten note may be shorter.
    let done = ticks.steps.len() as u32;
    match learning.levels.place(&ticks.note).map(|place| place.total as u32).filter(|total| *total >= done) {
        Some(total) => format!("{done} of {}", count(total, "step")),
        None => format!("{} done", count(done, "step")),
    }
}

/// Bytes in kB or MB, rounded up.
pub fn size(bytes: u64) -> String {
    let (kilobytes, tenths) = (bytes.div_ceil(1_000), bytes.div_ceil(100_000));
    if kilobytes < 1_000 { format!("{kilobytes} kB") } else { format!("{}.{} MB", tenths / 10, tenths % 10) }
}

/// How many clusters they stand for, such as "3 clusters".
pub fn count_clusters(items: &[Item]) -> String {
    count(items.iter().map(|item| item.clusters.len() as u32).sum(), "cluster")
}

/// That with their size, such as "3 clusters · 1.5 MB".
pub fn total(items: &[Item]) -> String {
    format!("{} · {}", count_clusters(items), size(items.iter().map(|item| item.bytes).sum()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_size_is_rounded_up() {
        assert_eq!([1, 999_000, 999_001, 14_550_000].map(size), ["1 kB", "999 kB", "1.0 MB", "14.6 MB"]);
    }
}
