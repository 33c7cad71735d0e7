//! The inside of each component: pure functions from its decisions to a picture, and a sentence for each stage.

pub(crate) mod api_server;
mod assembly;
mod controllers;
mod dns;
mod elements;
mod etcd;
mod frame;
pub(crate) mod icons;
mod kubelet;
mod lesson;
mod links;
mod names;
pub mod profile;
mod proxy;
pub mod rest;
mod runtime;
mod scheduler;
pub mod slide;
mod stages;
pub mod suggestions;
#[cfg(test)]
mod tests;

pub use elements::{add_status_dots, split_at_names};
pub use etcd::watch;
pub use lesson::Lesson;
pub(crate) use names::without_hashes;

use crate::element;
use page::{
    cluster::Known,
    shown::{Brief, Selection},
};
use protocol::decisions::{ApiOutcome, Decisions, Focus, Report, Target, Topic};
use protocol::{Part, Power};

/// What a press on the picture of an inside asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// Shows the decision with this id.
    Select(String),
    /// Turns to the controller with this name.
    ChooseController(String),
    /// Follows a link to another inside.
    Enter(Target),
    /// Reads a version of a key.
    Read(Reading),
    /// Opens the panel of a part, or of a pod whose namespace is not on record.
    Open(Part),
    OpenPod(String),
    Explain(std::sync::Arc<Brief>),
    /// Opens the panel of a key.
    OpenKey(String),
    /// Goes to a stage. Without a player, it selects this id instead.
    Step(usize, String),
    /// Shows an object in etcd as YAML.
    Decode(protocol::writes::KeyVersion),
}

/// A version of a key, and the command that reads it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reading {
    pub command: String,
    pub version: protocol::writes::KeyVersion,
    /// Whether the value is a Kubernetes object, which the command prints as binary data.
    pub is_object: bool,
}

impl Action {
    /// What it opens in the panel.
    pub fn selection(&self, known: &Known) -> Option<Selection> {
        match self {
            Self::Open(part) => Some(Selection::Part(part.clone())),
            Self::OpenPod(name) => {
                let namespace = known.pods.iter().find(|pod| pod.name == *name).map_or("default", |pod| &pod.namespace);
                Some(Selection::Part(Part::pod(namespace, name)))
            }
            Self::Explain(brief) => Some(Selection::Brief(brief.clone())),
            Self::OpenKey(key) => Some(Selection::Key(key.clone().into_bytes())),
            Self::Select(_)
            | Self::ChooseController(_)
            | Self::Enter(_)
            | Self::Read(_)
            | Self::Step(..)
            | Self::Decode(_) => None,
        }
    }
}

pub type Node = element::Node<Action>;

/// The stage at which a picture is complete.
pub const LAST_STAGE: usize = usize::MAX;

/// One decision, drawn and told.
#[derive(Default)]
pub struct Picture {
    pub body: Node,
    /// The sentences of all stages but the last.
    pub lead_in: Vec<String>,
    /// That of the last stage, which also makes sense without the others.
    pub sentence: String,
    pub is_trouble: bool,
    /// What stays undone because its process does not work, as a sentence.
    pub undone: Option<String>,
    /// World time in microseconds; `None` for a picture of the present state.
    pub decided_at: Option<u64>,
    /// The id of the decision, and the ids of all that you can page through.
    pub shown: Option<String>,
    pub pages: Vec<String>,
}

impl Picture {
    /// The drawing at rest, below a few words on its state.
    fn idle(report: &Report, state: &str, sentence: &str) -> Self {
        Self { body: rest::draw(report.target.component, Some(state)), sentence: sentence.into(), ..Self::default() }
    }

    fn forgotten(report: &Report) -> Self {
        Self::idle(
            report,
            "No decision is recorded up to that moment",
            "Go forward in time to see its latest decisions.",
        )
    }

    /// The picture for a link to a write whose decision its component, or the record of writes, has dropped.
    fn dropped(report: &Report, revision: i64) -> Self {
        Self::idle(
            report,
            &format!("The decision behind revision {revision} is no longer kept"),
            "Kubarium only keeps the latest decisions of a component, and none from before it was restarted.",
        )
    }

    fn standby(report: &Report) -> Self {
        Self::idle(
            report,
            "Standing by",
            "It does not hold the leader's Lease, so it decides nothing. To get it, it needs a working API.",
        )
    }
}

/// Draws the decision with the id `selection` or, without it, the one that matters most now. `stage` counts from 0.
pub fn draw(report: &Report, selection: Option<&str>, stage: usize) -> Option<Picture> {
    let is_running = report.process.as_ref().is_some_and(|process| process.power != Power::Stopped);
    let is_live = is_running && !report.is_past;
    let focused = report.target.focus.as_ref().and_then(|focus| focused_id(report, focus));
    let selection = selection.or(focused.as_deref());

    let mut picture = match report.decisions.as_ref()? {
        Decisions::Kubelet(_) | Decisions::Runtime(_) | Decisions::Proxy(_) if report.process.as_ref()?.is_node_off => {
            return None;
        }
        _ if let Some(revision) = dropped_revision(report) => Picture::dropped(report, revision),
        Decisions::Scheduler(scheduling) if is_live && !scheduling.is_leader => Picture::standby(report),
        Decisions::Controllers(loops) if is_live && !loops.is_leader && report.backlog.is_none() => {
            Picture::standby(report)
        }
        Decisions::ApiServer(log) if report.is_past && log.requests.is_empty() => Picture::forgotten(report),
        Decisions::Scheduler(scheduling) if report.is_past && scheduling.cycles.is_empty() => {
            Picture::forgotten(report)
        }
        Decisions::Dns(names) if report.is_past && names.queries.is_empty() && focused.is_none() => {
            Picture::forgotten(report)
        }
        Decisions::ApiServer(requests) => api_server::draw(requests, report, selection, stage),
        Decisions::Etcd(revisions) => {
            etcd::draw(revisions, selection, report.target.focus.as_ref().and_then(|focus| focus.revision), stage)
        }
        Decisions::Scheduler(scheduling) => scheduler::draw(scheduling, report, is_live, selection, stage),
        Decisions::Controllers(loops) => controllers::draw(loops, report, selection, stage),
        Decisions::Kubelet(workers) => kubelet::draw(workers, report, selection, stage),
        Decisions::Runtime(state) => runtime::draw(state, report, selection, stage),
        Decisions::Proxy(rules) => proxy::draw(rules, report, selection, stage),
        Decisions::Dns(names) => dns::draw(names, report, selection, stage),
    };
    names::shorten(&mut picture);
    Some(picture)
}

/// The revision that the focus of a report names, if the report has no decision with it.
fn dropped_revision(report: &Report) -> Option<i64> {
    let revision = report.target.focus.as_ref()?.revision?;
    let is_kept = match report.decisions.as_ref()? {
        // The table ends at that revision, and says itself which writes it lacks.
        Decisions::Etcd(_) => true,
        // The example of an API server is from before the record of writes, if a cluster has started from its disks.
        Decisions::ApiServer(log) if log.requests.iter().any(|it| it.outcome == ApiOutcome::Stored { revision }) => {
            true
        }
        _ => report.exchanges.iter().any(|exchange| exchange.is_focused),
    };
    (!is_kept).then_some(revision)
}

/// The number of events of your running watch, if a report shows that.
pub fn watched_events(report: &Report) -> Option<u64> {
    let Decisions::Etcd(store) = report.decisions.as_ref()? else { return None };
    matches!(store.table.since, protocol::writes::Since::Watch(_)).then_some(store.table.other_count)
}

/// What etcd has last stored. The last sentence of its picture is about the whole table.
pub fn latest_write(report: &Report) -> Option<String> {
    let Some(Decisions::Etcd(store)) = &report.decisions else { return None };
    let mut picture = Picture { sentence: etcd::latest(store)?, ..Picture::default() };
    names::shorten(&mut picture);
    Some(picture.sentence)
}

/// The id of the decision that a focus selects.
fn focused_id(report: &Report, focus: &Focus) -> Option<String> {
    let decisions = report.decisions.as_ref()?;
    let topic = report.exchanges.iter().find(|exchange| exchange.is_focused).map(|exchange| &exchange.topic);
    let object = match topic {
        Some(Topic::Cycle { pod: object, .. } | Topic::Pod(object) | Topic::Service(object)) => Some(object),
        Some(Topic::Request(_) | Topic::Loop(_)) | None => focus.object.as_ref(),
    };

    match decisions {
        Decisions::ApiServer(log) => {
            let revision = if let Some(Topic::Request(revision)) = topic { *revision } else { focus.revision? };
            let outcome = ApiOutcome::Stored { revision };
            log.requests.iter().rfind(|request| request.outcome == outcome).map(api_server::id)
        }
        Decisions::Scheduler(state) => state.cycles.iter().rfind(|cycle| Some(&cycle.pod) == object).map(scheduler::id),
        Decisions::Controllers(_) if let Some(Topic::Loop(name)) = topic => Some(name.clone()),
        // A time alone selects the main decision of that time, not the last reaction to it.
        Decisions::Controllers(_) if object.is_none() && focus.revision.is_none() => None,
        Decisions::Controllers(manager) => controllers::last_actor(manager, object),
        Decisions::Kubelet(_) | Decisions::Runtime(_) => object.map(elements::qualified),
        Decisions::Proxy(rules) => {
            let ports = rules.ports.iter().filter(|port| Some(&port.service) == object);
            ports.max_by_key(|port| proxy::relevance(port)).map(proxy::id)
        }
        Decisions::Dns(names) if names.queries.is_empty() => object.map(elements::qualified),
        // The report of CoreDNS ends with it, and the table of etcd finds its revision.
        Decisions::Dns(_) | Decisions::Etcd(_) => None,
    }
}

/// The index of the selected id, if it is still there.
fn selected(ids: &[String], selection: Option<&str>) -> Option<usize> {
    ids.iter().position(|id| Some(id.as_str()) == selection)
}
