//! The drawings of mechanisms: which ones suit an object, and what the world has reported for one.

use calendar::micros::SECOND;
use lesson::spotlight::{Objects, Spotlight, Target, View};
use protocol::Part;
use protocol::mechanisms::{Ensemble, Facts, Mechanism, Query, Report, ServedRequest};
use protocol::objects::Health;
use std::sync::Arc;

/// How far a film goes back, in microseconds of world time, and the most requests in it.
const KEPT: u64 = 300 * SECOND;
const REQUESTS_MAX: usize = 6_000;

/// What to ask the world for; `None` if the view is neither a mechanism nor the objects that a lesson names.
pub fn query(spotlight: &Spotlight) -> Option<Query> {
    let mechanism = match (spotlight.view.as_ref()?, &spotlight.cast) {
        (View::Mechanism(mechanism), _) => mechanism.clone(),
        (View::Objects, Some(cast)) if !cast.targets.is_empty() => Mechanism::Ensemble(cast.details.clone()),
        _ => return None,
    };
    let mut query = Query { mechanism, ..Query::default() };

    for target in spotlight.drawn() {
        match target {
            Target::Objects(objects) => query.objects.push(objects.clone()),
            Target::Part(Part::Node(node)) => query.nodes.push(node.clone()),
            Target::Part(Part::Pods(None)) if spotlight.view == Some(View::Objects) => {
                query.objects.push(Objects { kind: "Pod".into(), namespace: None, name: None });
            }
            Target::Part(_) | Target::File(_) | Target::Keys(_) => {}
        }
    }
    Some(query)
}

/// The drawings that suit a part.
pub fn offered_for(part: &Part) -> Vec<Mechanism> {
    use Mechanism::{Access, Amounts, Contents, Lives, Reach};

    match part.subject().unwrap_or_default().kind.as_str() {
        "Pod" | "Deployment" | "ReplicaSet" | "StatefulSet" | "DaemonSet" | "Job" | "CronJob" => {
            vec![Contents, Lives, Amounts, Reach, Access(Vec::new())]
        }
        "Service" => vec![Lives, Reach],
        "NetworkPolicy" => vec![Reach],
        "ServiceAccount" => vec![Access(Vec::new())],
        "Node" => vec![Amounts],
        _ => Vec::new(),
    }
}

/// The drawing of a part's fault, by the note with which `why` classifies its cause.
pub fn of_cause(part: &Part, note: &str) -> Option<Mechanism> {
    let mechanism = match note {
        // For a pod, this note also stands for a missing network plugin.
        "pod-network" if matches!(part, Part::Service { .. }) => Mechanism::Reach,
        "roles-and-rights" => Mechanism::Access(Vec::new()),
        "requests-and-limits" => Mechanism::Amounts,
        "probes" => Mechanism::Lives,
        _ => return None,
    };
    offered_for(part).into_iter().find(|offered| *offered == mechanism)
}

/// The name of a drawing on its button.
pub fn label(mechanism: &Mechanism) -> &'static str {
    match mechanism {
        Mechanism::Reach => "Connections",
        Mechanism::Access(_) => "Permissions",
        Mechanism::Amounts => "Resources",
        Mechanism::Contents => "Containers",
        Mechanism::Lives => "Probes and requests",
        Mechanism::Ensemble(_) => "Objects",
    }
}

/// The facts of a drawing over time. Each sample holds until the next one.
#[derive(Clone, Debug, Default)]
pub struct Film {
    pub query: Query,
    pub now: u64,
    /// The earlier time that the timeline shows.
    pub past: Option<u64>,
    /// The first facts, against which a drawing shows what has changed.
    first: Option<Arc<Facts>>,
    samples: Vec<(u64, Arc<Facts>)>,
    /// In the order in which they were sent.
    pub requests: Vec<ServedRequest>,
}

impl Film {
    pub fn new(query: Query) -> Self {
        Self { query, ..Self::default() }
    }

    /// Whether a report is worth drawing again. While only time passes, one in each second is.
    pub fn is_changed_by(&self, report: &Report) -> bool {
        !report.samples.is_empty() || report.past != self.past || report.now / SECOND != self.now / SECOND
    }

    /// Adds a report, unless it answers an earlier query.
    pub fn take(&mut self, report: Report) {
        if report.query != self.query {
            return;
        }
        self.now = report.now;
        self.past = report.past;

        for (at, mut facts) in report.samples {
            let first = self.first.get_or_insert_with(|| Arc::new(facts.clone()));
            if let (Facts::Ensemble(objects), Facts::Ensemble(first)) = (&mut facts, &**first) {
                forget_earlier_deletions(objects, first);
            }

            // A replay can end a little before the latest report.
            self.samples.truncate(self.samples.partition_point(|(known, _)| *known < at));
            self.samples.push((at, Arc::new(facts)));
        }
        self.samples.drain(..self.index_at(self.now.saturating_sub(KEPT)).unwrap_or(0));

        self.requests.extend(report.requests);
        self.requests.sort_by_key(|request| request.sent_at);
        self.requests.drain(..self.requests.len().saturating_sub(REQUESTS_MAX));
    }

    fn index_at(&self, time: u64) -> Option<usize> {
        self.samples.partition_point(|(at, _)| *at <= time).checked_sub(1)
    }

    pub fn first(&self) -> Option<&Facts> {
        self.first.as_deref()
    }

    pub fn began_at(&self) -> Option<u64> {
        self.samples.first().map(|(at, _)| *at)
    }

    pub fn at(&self, time: u64) -> Option<&Facts> {
        Some(&self.samples[self.index_at(time)?].1)
    }

    /// The facts from a time on, each with the times between which they hold.
    pub fn since(&self, time: u64) -> impl Iterator<Item = (u64, u64, &Facts)> {
        (self.index_at(time).unwrap_or(0)..self.samples.len()).map(move |index| {
            let (at, facts) = &self.samples[index];
            let until = self.samples.get(index + 1).map_or(self.now, |(next, _)| *next);
            (time.max(*at), until, &**facts)
        })
    }
}

/// What was gone or going when a drawing opened is the work of the preparation, or of an earlier step.
fn forget_earlier_deletions(objects: &mut Ensemble, first: &Ensemble) {
    if objects.changed_at != first.changed_at {
        return;
    }

    for earlier in first.items.iter().filter(|item| item.health == Health::Idle) {
        let found = objects.items.iter().position(|item| item.is_deleted && item.subject == earlier.subject);
        let Some(index) = found else { continue };

        // Deleted items come last, and only other deleted ones refer to them.
        objects.items.remove(index);
        for item in &mut objects.items {
            item.within = item.within.filter(|frame| *frame != index).map(|frame| frame - usize::from(frame > index));
        }
    }
}
