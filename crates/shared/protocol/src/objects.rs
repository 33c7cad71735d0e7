//! The view of the objects in a cluster: what belongs together, what refers to what, and the traffic between them. The
//! world decides what is shown, and the page where.

use crate::facts::{Facts, NameServer};
use crate::{Fact, Subject};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::marker::PhantomData;

/// How many requests "Send traffic" sends in a second ([`crate::Input::Traffic`]).
pub const TRAFFIC_RATE: u64 = 4;
/// The rates to choose from ([`crate::Input::TrafficRate`]).
pub const TRAFFIC_RATES: [u64; 3] = [TRAFFIC_RATE, 20, 100];
/// The most seconds of traffic that a [`Meter`] covers.
pub const METER_SECONDS: usize = 60;

/// After how many minutes traffic at a rate ends by itself, because a stored session has to simulate every request again.
pub const fn traffic_minutes(rate: u64) -> u64 {
    if rate > TRAFFIC_RATE { 5 } else { 15 }
}

/// An encoded value. The page decodes it in the part that shows it, which keeps that code out of the first download.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(bound = "")]
pub struct Packed<T>(Vec<u8>, PhantomData<T>);

// A derived one would ask for a default of the value.
impl<T> Default for Packed<T> {
    fn default() -> Self {
        Self(Vec::new(), PhantomData)
    }
}

impl<T: Serialize + DeserializeOwned> Packed<T> {
    /// Encodes a value.
    pub fn of(value: &T) -> Self {
        Self(crate::encode(value).unwrap_or_default(), PhantomData)
    }

    /// The value; `None` for the default, which has none.
    pub fn open(&self) -> Option<T> {
        crate::decode(&self.0).ok()
    }
}

/// Which objects to show.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ObjectsQuery {
    /// The [`Space`]s that the learner has opened or folded, by name.
    pub open: Vec<(String, bool)>,
    /// The object whose details are open.
    pub selected: Option<Subject>,
    /// Leaves out what changes with every request, so that a cluster at rest sends nothing: there are no flights, and only
    /// cards with failed requests have a [`Meter`], in which only [`Meter::failure`] is set.
    pub is_calm: bool,
}

/// The answer to [`crate::Subscription::Objects`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ObjectsView {
    /// Whether no etcd member runs, so that the objects are the last known ones.
    pub is_stale: bool,
    /// Whether the objects are those of an earlier moment on the timeline.
    pub is_past: bool,
    pub spaces: Vec<Space>,
    /// The number of further namespaces.
    pub more: u32,
    /// The number of your objects without a card. Pods, ReplicaSets and Jobs count as a part of their owner.
    pub unlisted: u32,
    pub links: Vec<Link>,
    /// `None` if the cluster has no Service `kube-dns`.
    pub name_server: Option<NameServer>,
    /// Some of the requests that were answered or failed since the previous view.
    pub flights: Vec<Flight>,
    /// That of the query which this view answers.
    pub selected: Option<Subject>,
    /// Those of the selected object; `None` if it does not exist.
    pub details: Option<ObjectDetails>,
    /// Only in a view that [is calm](ObjectsQuery::is_calm).
    pub own_keys: Vec<OwnKey>,
}

/// A key that you have put into Kubernetes' etcd yourself.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnKey {
    pub key: String,
    /// The start of its value, without control characters.
    pub value: String,
    /// The revision of its last change.
    pub revision: i64,
}

/// A namespace, or the objects that are in none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Space {
    /// Empty for cluster-scoped objects.
    pub name: String,
    /// A folded one has neither applications nor a shelf.
    pub is_open: bool,
    /// `3 pods · 1 Service`
    pub summary: String,
    pub apps: Vec<App>,
    /// The objects that no application uses, each followed by those that it refers to.
    pub shelf: Vec<Vec<Card>>,
    /// The number of further applications and objects.
    pub more: u32,
}

/// Workloads with the Services and routes that lead to them. All lists are oldest first, so new objects move nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct App {
    pub id: u64,
    /// Where requests come from: Ingresses, Gateways with their routes, and clients.
    pub entries: Vec<Card>,
    /// Services, and clients that use the address of a pod.
    pub services: Vec<Card>,
    pub workloads: Vec<Workload>,
    /// Set if it calls another application of its namespace, or is called by one.
    pub tier: Option<Tier>,
}

/// A place in a chain of calls. The applications of a chain follow each other in [`Space::apps`], sorted by depth.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tier {
    pub chain: u64,
    /// The number of calls that lead here.
    pub depth: u32,
}

/// The pods of a Deployment at one moment of a rollout.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RolloutStep {
    /// Those of earlier revisions.
    pub old: u32,
    /// Those of the latest revision that are not ready, and those that are.
    pub starting: u32,
    pub ready: u32,
}

/// An object that owns pods, or pods without an owner.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Workload {
    pub id: u64,
    pub card: Option<Card>,
    pub groups: Vec<PodGroup>,
    /// The NetworkPolicies that select its pods.
    pub policies: Vec<Card>,
    /// What it refers to, and what refers to it.
    pub uses: Vec<Card>,
    /// The course of its latest rollout; empty once etcd has compacted that.
    pub rollout: Vec<RolloutStep>,
}

/// The pods of a ReplicaSet or Job, or those of the workload itself.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PodGroup {
    pub card: Option<Card>,
    pub pods: Vec<Card>,
}

/// An object in the view. One that several others use has a card with each of them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Card {
    /// Unique in the view, and the same in the next one.
    pub id: u64,
    pub subject: Subject,
    pub role: CardRole,
    pub health: Health,
    /// The name, or the part of it that the surrounding cards do not show.
    pub title: String,
    /// Short facts, the most important first.
    pub lines: Vec<String>,
    /// What is wrong; empty if nothing is.
    pub trouble: String,
    /// The parts of a bar, with their sizes.
    pub bar: Vec<(Health, u32)>,
    /// A target on that bar.
    pub mark: Option<u32>,
    /// The value that is compared with the target. It can lie beyond the end of the bar.
    pub reading: Option<u32>,
    pub meter: Option<Meter>,
    pub facts: Facts,
}

/// What a card stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CardRole {
    Object,
    /// The pods of the subject that have no card of their own.
    Fold,
    /// The subject as a client that has recently sent requests, and has no other card in the namespace.
    Caller,
    /// The console's machine as a client of the Service that is the subject, with its rate while it sends requests.
    Sender(Option<u64>),
    /// An address that no pod has any more, but to which the rules for the subject, a Service, still lead.
    DeadAddress,
}

/// The state of an object at a glance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Health {
    /// Its kind has no state.
    Plain,
    Good,
    /// On its way, or suspicious.
    Busy,
    Bad,
    /// Finished, scaled to zero or being deleted.
    Idle,
    /// Another object refers to it, but it does not exist.
    Missing,
}

/// The recent requests that reached a card.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Meter {
    /// How many seconds it covers. The nodes remember less than [`METER_SECONDS`] of heavy traffic.
    pub span: usize,
    pub answered: u32,
    pub failed: u32,
    /// For a Service: the answered and the failed requests of each second, oldest first.
    pub seconds: Vec<(u16, u16)>,
    /// Why the last failed request failed, as a sentence without a full stop.
    pub failure: String,
}

/// A line between two cards, by their ids.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Link {
    pub from: u64,
    pub to: u64,
    pub state: LinkState,
}

/// The meaning of a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LinkState {
    /// Requests take this path.
    Carries,
    /// They would, if the pod were ready.
    Waits,
    /// The pod is a ready endpoint, but the rules on the sender's node do not lead there.
    Unruled,
    /// A reference that is not a path of requests.
    Refers,
    /// The reference leads nowhere, or the last request on this path failed.
    Broken,
    /// A NetworkPolicy dropped the last request on this path.
    Blocked,
}

/// A request, by the ids of the cards that it has passed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Flight {
    pub path: Vec<u64>,
    /// [`LinkState::Carries`] if it was answered.
    pub end: LinkState,
}

/// The details of an object.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ObjectDetails {
    pub subject: Subject,
    /// The name of its kind for `kubectl`: `pod`.
    pub resource: String,
    pub facts: Vec<Fact>,
    /// The latest events, oldest first.
    pub events: Vec<ObjectEvent>,
    /// As `kubectl get -o yaml` prints it; empty if the stored value is encrypted.
    pub yaml: String,
    /// Its key in etcd, and the revision of its last change.
    pub key: String,
    pub revision: i64,
}

/// An event about an object.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ObjectEvent {
    pub is_warning: bool,
    pub reason: String,
    pub message: String,
    /// The component that has reported it.
    pub from: String,
    pub count: u32,
}

impl Space {
    /// All its cards.
    pub fn cards(&self) -> impl Iterator<Item = &Card> {
        self.apps.iter().flat_map(App::cards).chain(self.shelf.iter().flatten())
    }
}

impl App {
    /// All its cards.
    pub fn cards(&self) -> Vec<&Card> {
        let mut all: Vec<&Card> = self.entries.iter().chain(&self.services).collect();
        for workload in &self.workloads {
            all.extend(&workload.card);
            all.extend(workload.groups.iter().flat_map(|group| group.card.iter().chain(&group.pods)));
            all.extend(workload.policies.iter().chain(&workload.uses));
        }
        all
    }
}
