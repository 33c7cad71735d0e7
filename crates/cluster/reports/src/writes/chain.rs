//! Chooses the writes that tell what has happened, and gathers similar ones in one row.

use protocol::Subject;
use protocol::writes::{Author, Common, Headline, Line};
use sorted::{SortedMap, SortedSet};
use world::records::writes::Write;

/// The most rows of a chain.
const ROWS_MAX: usize = 64;
/// The most writes that are examined, because each has to be parsed. A rollout of 100 pods makes about 2,000.
const EXAMINED_MAX: usize = 3_000;

/// The writes that have a row of their own in a table.
#[derive(Default)]
pub(super) struct Chain<'a> {
    /// By the number of each such write, the other writes that share its row.
    rows: SortedMap<u64, Vec<&'a Write>>,
    /// Whether a limit has left out writes that belong in it.
    pub is_partial: bool,
}

/// What writes must agree in to share a row.
#[derive(PartialEq)]
struct Likeness<'a> {
    about: About<'a>,
    change: String,
}

#[derive(PartialEq)]
enum About<'a> {
    /// Any pod of this owner.
    PodOf(&'a Subject),
    Key(&'a str),
}

/// Similar writes, oldest first.
struct Group<'a> {
    likeness: Likeness<'a>,
    author: Author,
    writes: Vec<&'a Write>,
}

impl<'a> Likeness<'a> {
    fn of(write: &'a Write) -> Self {
        let difference = &write.description().difference;
        let kind = difference.object.as_ref().map_or("", |object| &object.subject.kind);
        let about = match difference.object.as_ref().and_then(|object| object.owner.as_ref()) {
            Some(owner) if kind == "Pod" && owner.kind != "Node" => About::PodOf(owner),
            _ => About::Key(&difference.key),
        };
        let change = match &difference.headline {
            Headline::Bound(_) => "bound".to_owned(),
            Headline::Field(line) if line.name == "replicas" => line.name.clone(),
            // The field of an endpoint is named after its address.
            Headline::Field(line) if kind == "EndpointSlice" => format!("ready {:?}", line.after),
            Headline::Field(line) => format!("{} {:?}", line.name, line.after),
            other => format!("{other:?}"),
        };
        Self { about, change }
    }
}

impl<'a> Chain<'a> {
    pub fn of(writes: &[&'a Write], author_of: &dyn Fn(&Write) -> Author) -> Self {
        let mut examined: Vec<&Write> = writes.iter().copied().filter(|write| !write.is_routine()).collect();
        let is_too_long = examined.len() > EXAMINED_MAX;
        examined.truncate(EXAMINED_MAX);
        let cause_of = |write: &Write| {
            let revision = write.cause()?;
            let first = examined.partition_point(|other| other.revision < revision);
            examined.get(first).copied().filter(|other| other.revision == revision)
        };

        let groups = group(&examined, author_of);
        let mut chain = Self { rows: SortedMap::new(), is_partial: is_too_long || groups.len() > ROWS_MAX };

        // Of similar writes, the one that continues the chain stands for all, so that you follow one pod.
        let mut keys = Vec::new();
        for Group { mut writes, .. } in groups.into_iter().take(ROWS_MAX) {
            let has_cause = |write: &&Write| cause_of(write).is_some_and(|cause| chain.contains(cause));
            let has_key = |write: &&Write| keys.contains(&&write.key);
            let index = writes.iter().position(has_cause).or_else(|| writes.iter().position(has_key));
            let write = writes.remove(index.unwrap_or(0));
            keys.push(&write.key);
            chain.rows.insert(write.number, writes);

            // A status tells nothing by itself, but it is a link if it has led to a write that does.
            if let Some(cause) = cause_of(write).filter(|cause| !cause.description().is_telling) {
                chain.rows.entry(cause.number).or_default();
            }
        }
        chain
    }

    pub fn contains(&self, write: &Write) -> bool {
        self.rows.contains_key(&write.number)
    }

    /// The other writes in the row of a write; `None` if that is not in the chain.
    pub fn similar_to(&self, write: &Write) -> Option<&[&'a Write]> {
        self.rows.get(&write.number).map(Vec::as_slice)
    }
}

/// Your own writes and those that tell something, in groups.
fn group<'a>(writes: &[&'a Write], author_of: &dyn Fn(&Write) -> Author) -> Vec<Group<'a>> {
    let mut groups: Vec<Group> = Vec::new();
    for (index, write) in writes.iter().enumerate() {
        // The API server writes a Service's address along with it.
        let is_request = write.is_yours() && (index == 0 || writes[index - 1].revision != write.revision);
        if !write.description().is_telling && !is_request {
            continue;
        }

        let (likeness, author) = (Likeness::of(write), author_of(write));
        match groups.iter().position(|group| group.likeness == likeness && group.author.has_role_of(&author)) {
            Some(known) => groups[known].writes.push(write),
            // One group too many shows that some are missing.
            None if groups.len() > ROWS_MAX => {}
            None => groups.push(Group { likeness, author, writes: vec![write] }),
        }
    }
    groups
}

/// What is true of a write and of all that are similar to it.
pub(super) fn common(write: &Write, similar: &[&Write]) -> Common {
    let all = || [write].into_iter().chain(similar.iter().copied());
    let lines: Vec<Line> = all().filter_map(|write| changed_field(&write.description().difference.headline)).collect();
    let values: SortedSet<Option<&str>> = lines.iter().map(|line| line.after.as_deref()).collect();
    let authors: SortedSet<_> = all().map(|write| write.origin.as_ref().map(|origin| origin.sender)).collect();

    let headline = match lines.first() {
        Some(first) if lines.iter().any(|line| line != first) => {
            let has_one_name = lines.iter().all(|line| line.name == first.name);
            let had_one_value = lines.iter().all(|line| line.before == first.before);
            Headline::Field(Line {
                // Only the fields of endpoints have different names.
                name: if has_one_name { first.name.clone() } else { "ready".into() },
                before: first.before.clone().filter(|_| had_one_value),
                after: first.after.clone().filter(|_| values.len() == 1),
            })
        }
        _ => write.description().difference.headline.clone(),
    };
    Common {
        is_one_object: similar.iter().all(|other| other.key == write.key),
        headline,
        value_count: values.len(),
        author_count: authors.len(),
    }
}

fn changed_field(headline: &Headline) -> Option<Line> {
    match headline {
        Headline::Field(line) => Some(line.clone()),
        Headline::Bound(node) => Some(Line { name: "nodeName".into(), before: None, after: Some(node.clone()) }),
        _ => None,
    }
}
