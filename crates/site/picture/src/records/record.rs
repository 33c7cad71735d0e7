//! What the list says about a stored object.

use super::memory::Tint;
use crate::diagram::Sight;
use crate::labels::cut;
use crate::objects::look::{self, Mark, count, qualified};
use crate::press::Control;
use protocol::facts::{Facts, OwnerFacts, PodFacts, ServiceFacts};
use protocol::naming::Naming;
use protocol::objects::{Card, CardRole, Health, OwnKey, PodGroup, Workload};
use protocol::{CauseKind, Part, PodCause, PodView};
use std::iter::repeat_n;

/// The most marks that are kept for a row. More than a few become a bar, in which only their shares matter.
const MARKS_MAX: usize = 2_000;
/// The most facts of an object without a wording of its own.
const FACTS_MAX: usize = 4;
/// The most ReplicaSets or Jobs below their owner.
const GROUPS_MAX: usize = 3;

/// How much a row matters, from most to least.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rank {
    /// It is in the spotlight.
    Named,
    Troubled,
    /// It has been created or changed last.
    Latest,
    Changing,
    /// The words for a trouble.
    Cause,
    /// A workload, or a key of your own.
    Main,
    /// It shapes pods or traffic.
    Supporting,
    /// The picture shows it without this row: a Deployment's only ReplicaSet, or the Service in front of the nodes.
    Implied,
    /// Settings and permissions.
    Minor,
    Detail,
}

/// A line of the list.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    /// What a press asks for; `None` if it only continues the row above.
    pub control: Option<Control>,
    /// Whether the record above owns it.
    pub is_inner: bool,
    pub kind: String,
    pub name: String,
    /// What it says at its right, the longest wording first.
    pub wordings: Vec<String>,
    pub health: Health,
    pub marks: Vec<Mark>,
    pub tint: Option<Tint>,
    /// A reading and its target.
    pub gauge: Option<(u32, u32)>,
    /// All that is known of it, for screen readers.
    pub about: String,
    /// Set for the record that has changed last, and different after each change.
    pub change: Option<u64>,
}

/// An object or a key, with all the rows that it can have.
#[derive(Clone, Debug, PartialEq)]
pub struct Record {
    pub rank: Rank,
    pub head: Row,
    /// The wordings of the head while the rows below it count its pods.
    pub(super) own_words: Option<Vec<String>>,
    pub(super) inner: Vec<(Rank, Row)>,
    pub(super) trouble: String,
    pub(super) notes: Vec<String>,
    /// What you have asked for, as opposed to how far that has got.
    pub(super) intent: String,
}

impl Row {
    fn new(control: Option<Control>, kind: &str, name: String) -> Self {
        let (wordings, marks, tint, gauge, about, change) = Default::default();
        let (kind, health) = (kind.to_owned(), Health::Plain);
        Self { control, is_inner: false, kind, name, wordings, health, marks, tint, gauge, about, change }
    }

    fn of(card: &Card) -> Self {
        let protocol::Subject { kind, namespace, name } = &card.subject;
        Self::new(
            Some(Control::Part(Part::of(&card.subject))),
            look::short_kind(kind),
            qualified(namespace, name, Naming::Plain),
        )
    }

    pub(super) fn note(words: String, health: Health) -> Self {
        Self { wordings: vec![words], health, ..Self::new(None, "", String::new()) }
    }

    pub fn part(&self) -> Option<&Part> {
        self.control.as_ref()?.part()
    }

    /// A pod that waits for a node in vain.
    fn of_waiting(part: Part, name: String, cause: Option<&PodCause>, sight: &Sight) -> Self {
        let cause = cause.filter(|_| sight.tells_causes).map(|cause| cause.words.clone());
        let words = cause.unwrap_or_else(|| WAITING.into());
        Self {
            about: format!("Pending, {WAITING}; {words}"),
            wordings: vec![words, WAITING.into()],
            health: Health::Bad,
            ..Self::new(Some(Control::Part(part)), "Pod", name)
        }
    }
}

const WAITING: &str = "no node yet";

impl Record {
    fn new(head: Row, rank: Rank) -> Self {
        let (own_words, inner, trouble, notes) = Default::default();
        Self { rank, intent: head.wordings.concat(), head, own_words, inner, trouble, notes }
    }

    /// Any object, in the words of the view of the objects.
    pub(super) fn of(card: &Card, rank: Rank) -> Self {
        let mut facts = look::facts(card);
        facts.truncate(FACTS_MAX);
        let mut head = Row::of(card);

        match &card.facts {
            Facts::Policy(policy) => {
                facts.insert(0, look::selection(&policy.selector).unwrap_or_else(|| "selects all pods".into()));
            }
            Facts::Autoscaler(scaler) => {
                head.gauge = scaler.reading.zip(scaler.target);
                if let Some(last) = facts.last_mut().filter(|_| scaler.desired_replicas > 0) {
                    let pods = count(scaler.desired_replicas as usize, "pod");
                    *last = format!("asks for {pods} (range {} to {})", scaler.min_replicas, scaler.max_replicas);
                }
            }
            _ => {}
        }

        head.about = facts.join("; ");
        let notes = facts.split_off(facts.len().min(1));
        head.wordings = facts;
        let mut record = Self { notes, ..Self::new(head, rank) };
        // A reading changes by itself.
        if record.head.gauge.is_some() {
            record.intent.clear();
        }
        record.troubled(&card.trouble, card.health)
    }

    /// Adds what is wrong, which takes the place of the head's facts where it fits.
    fn troubled(mut self, trouble: &str, health: Health) -> Self {
        if matches!(health, Health::Bad | Health::Missing) || (health == Health::Busy && !trouble.is_empty()) {
            self.head.health = health;
        }
        if trouble.is_empty() {
            return self;
        }

        if self.head.health == Health::Plain {
            self.head.health = Health::Busy;
        }
        if self.head.marks.is_empty() && self.inner.is_empty() {
            self.head.wordings.insert(0, trouble.to_owned());
        }
        if let Some(own) = &mut self.own_words {
            // A sentence has its gist before the colon.
            let gist = trouble.split(':').next().unwrap_or(trouble);
            let both = format!("{} · {gist}", own.last().map_or("", String::as_str));
            own.splice(0..0, [both, gist.to_owned()]);
        }
        self.head.about = format!("{trouble}; {}", self.head.about);
        trouble.clone_into(&mut self.trouble);
        self
    }

    /// A key that is not Kubernetes'.
    pub(super) fn of_key(OwnKey { key, value, .. }: &OwnKey) -> Self {
        let mut head = Row::new(Some(Control::Key(key.clone())), "Your key", key.clone());
        (head.wordings, head.about) = (vec![value.clone()], value.clone());
        Self::new(head, Rank::Main)
    }

    /// A pod without an owner.
    pub(super) fn of_pod(card: &Card, sight: &Sight) -> Self {
        let Facts::Pod(facts) = &card.facts else { return Self::of(card, Rank::Main) };
        let mut head = Row::of(card);
        let mut trouble = "";

        let status = card.lines.first().cloned().unwrap_or_default();
        if is_stuck(facts, sight) {
            head = Row::of_waiting(Part::of(&card.subject), head.name, facts.cause.as_ref(), sight);
            trouble = facts.cause.as_ref().filter(|_| sight.tells_causes).map_or("", |cause| &cause.words);
        } else {
            let place = facts.node.as_ref().map_or(WAITING.into(), |node| format!("on {node}"));
            head.about = format!("{status}, {place}");
            head.wordings = vec![head.about.clone(), place];
            head.health = if card.health == Health::Bad { Health::Bad } else { Health::Plain };
        }
        head.marks.push(Mark::of_stored(card));

        let intent = facts.node.clone().unwrap_or_default();
        Self { trouble: trouble.to_owned(), intent, ..Self::new(head, Rank::Main) }
    }

    /// A pod without a node whose owner has no row, as in `kube-system`.
    pub(super) fn of_stray(pod: &PodView, sight: &Sight) -> Self {
        let name = crate::pods::without_hash(pod).unwrap_or_else(|| pod.name.clone());
        let mut head = Row::of_waiting(pod.part(), name, pod.cause.as_ref(), sight);
        head.marks.push(Mark::of_pod(pod));
        Self::new(head, Rank::Main)
    }

    /// A Service, with the endpoints that its EndpointSlices list.
    pub(super) fn of_service(card: &Card, sight: &Sight) -> Self {
        let Facts::Service(facts) = &card.facts else { return Self::of(card, Rank::Supporting) };
        let mut head = Row::of(card);
        let address = look::address(facts);

        let all = count(facts.endpoint_count as usize, "endpoint");
        let endpoints = if facts.ready_count < facts.endpoint_count {
            format!("{} of {all} ready", facts.ready_count)
        } else {
            all
        };
        let selection = look::selection(&facts.selector);
        let whole = selection.as_ref().map_or(endpoints.clone(), |selection| format!("{selection}: {endpoints}"));
        head.about = format!("{address}; {whole}");

        let mut notes = Vec::new();
        match (&facts.address, &selection) {
            (protocol::facts::ServiceAddress::Alias(_), _) => head.wordings.push(address),
            (_, Some(selection)) if facts.endpoint_count == 0 => head.wordings = vec![whole, selection.clone()],
            (_, Some(_)) if sight.tells_labels => head.wordings = vec![whole, endpoints],
            _ => head.wordings.push(endpoints),
        }
        if !sight.is_brief && head.wordings[0] != look::address(facts) {
            notes.push(format!("address {}", look::address(facts)));
        }
        notes.extend(ports(facts));

        // Whether the rules still lead anywhere is not stored, and the Service in front of the nodes says it.
        let view = sight.scene.known.services.iter().find(|view| view.part() == Part::of(&card.subject));
        let (trouble, health) = match view.filter(|view| facts.ready_count == 0 && !view.trouble.is_empty()) {
            Some(view) => (view.trouble.as_str(), Health::Bad),
            None if sight.cast().is_none() => (card.trouble.as_str(), card.health),
            None => ("", Health::Plain),
        };
        let wordings = head.wordings.clone();
        let mut record = Self { notes, intent: selection.unwrap_or_default(), ..Self::new(head, Rank::Supporting) }
            .troubled(trouble, health);
        // The selector is what you have to compare with the pods.
        record.head.wordings = wordings;
        record
    }

    /// An owner of pods, with its ReplicaSets or Jobs below it.
    pub(super) fn of_owner(card: &Card, workload: &Workload, tint: Option<Tint>, sight: &Sight) -> Self {
        let is_in_use = |group: &&PodGroup| !group.pods.is_empty() || wanted(group.card.as_ref()) > 0;
        let mut groups: Vec<&PodGroup> = workload.groups.iter().filter(is_in_use).collect();
        if groups.is_empty() {
            groups.extend(workload.groups.last());
        }
        let groups = &groups[groups.len().saturating_sub(GROUPS_MAX)..];
        let is_rolling = groups.len() > 1 && card.subject.kind == "Deployment";
        let counts: Vec<Row> = groups.iter().map(|group| Row { tint, ..count_of(card, group, is_rolling) }).collect();

        let mut head = Row { tint, ..Row::of(card) };
        head.marks = counts.iter().flat_map(|row| row.marks.iter().copied()).collect();
        head.marks.sort_unstable();
        head.health = health_of(&head.marks);

        let mut own_words = None;
        match (card.subject.kind.as_str(), &card.facts) {
            ("Deployment", Facts::Owner(owner)) => {
                let wants = format!("wants {}", owner.wanted);
                let mut state = card.lines.iter().skip(1).fold(wants.clone(), |all, more| format!("{all}, {more}"));
                if groups.is_empty() {
                    state += ", has no ReplicaSet yet";
                }

                let is_settled = owner.counted == owner.wanted && owner.ready == owner.wanted;
                head.wordings = if is_settled || groups.is_empty() { vec![state.clone()] } else { tallies(owner) };
                if is_settled && state == wants {
                    head.wordings.insert(0, format!("wants {}", count(owner.wanted as usize, "pod")));
                }
                head.wordings.push(wants.clone());
                own_words = Some(vec![state.clone(), wants]);
                head.about = state;
            }
            ("CronJob", _) => {
                head.about = format!("schedule {}", card.lines.join(", "));
                head.wordings = vec![head.about.clone(), card.lines.join(", ")];
                own_words = Some(head.wordings.clone());
            }
            _ => {
                head.wordings = counts.first().map(|row| row.wordings.clone()).unwrap_or_default();
                head.about = head.wordings.first().cloned().unwrap_or_default();
            }
        }
        if let Some(cause) = common_cause(workload).filter(|_| sight.tells_causes) {
            head.about = format!("{cause}; {}", head.about);
        }

        let mut record = Self { intent: wanted(Some(card)).to_string(), ..Self::new(head, Rank::Main) };
        if own_words.is_some() {
            record.intent.extend(groups.last().and_then(|group| group.card.as_ref()).map(|card| card.title.as_str()));
            record
                .inner
                .extend(counts.into_iter().map(|row| (if is_rolling { Rank::Changing } else { Rank::Implied }, row)));
            record.own_words = own_words;
        }
        if card.subject.kind == "DaemonSet" {
            record.notes.push("one for each eligible node".into());
        }
        if is_rolling {
            record.rank = Rank::Changing;
        }
        record.troubled(&card.trouble, card.health)
    }

    /// Gives the first pod of a workload that finds no node a row, because no tile can say why.
    pub(super) fn add_waiting(&mut self, workload: &Workload, sight: &Sight) {
        for pod in workload.groups.iter().flat_map(|group| &group.pods) {
            if let Facts::Pod(facts) = &pod.facts
                && is_stuck(facts, sight)
            {
                let name = pod.subject.name.rsplit('-').next().unwrap_or_default().to_owned();
                let row = Row::of_waiting(Part::of(&pod.subject), name, facts.cause.as_ref(), sight);
                self.inner.push((Rank::Troubled, Row { is_inner: true, ..row }));
                return;
            }
        }
    }
}

/// Every new pod is without a node for a moment, which only matters if the scheduler has given up or does not work.
fn is_stuck(pod: &PodFacts, sight: &Sight) -> bool {
    let cause = pod.cause.as_ref().filter(|_| pod.node.is_none());
    cause.is_some_and(|cause| cause.kind != CauseKind::Unseen || !sight.has_scheduler())
}

fn health_of(marks: &[Mark]) -> Health {
    if marks.contains(&Mark::Failing) || marks.contains(&Mark::Unplaced) {
        Health::Bad
    } else if marks.contains(&Mark::Unready) {
        Health::Busy
    } else {
        Health::Plain
    }
}

/// The number of pods that the owner on a card wants.
fn wanted(card: Option<&Card>) -> u32 {
    if let Some(Facts::Owner(owner)) = card.map(|card| &card.facts) { owner.wanted } else { 0 }
}

fn tallies(facts: &OwnerFacts) -> Vec<String> {
    let brief = if facts.counted == facts.wanted {
        format!("{} of {} ready", facts.ready, facts.wanted)
    } else {
        format!("wants {}, counts {}", facts.wanted, facts.counted)
    };
    vec![look::tally(facts), brief]
}

/// The row with the numbers and the marks of a group's pods.
fn count_of(owner: &Card, group: &PodGroup, is_among_others: bool) -> Row {
    let card = group.card.as_ref().unwrap_or(owner);
    let mut row = Row { is_inner: true, name: String::new(), ..Row::of(card) };
    for pod in &group.pods {
        if pod.role == CardRole::Object {
            row.marks.push(Mark::of_stored(pod));
        } else {
            for (health, number) in &pod.bar {
                row.marks.extend(repeat_n(Mark::of_health(*health), *number as usize));
            }
        }
    }
    // A pod that is being deleted no longer counts, and a Job still counts finished ones that are gone.
    row.marks.retain(|mark| !matches!(mark, Mark::Leaving | Mark::Done));

    let several = |mark: Mark, number: u32| repeat_n(mark, (number as usize).min(MARKS_MAX));
    match &card.facts {
        Facts::Owner(facts) => {
            row.marks.extend(several(Mark::Missing, facts.wanted.saturating_sub(facts.counted)));
            row.wordings = tallies(facts);
        }
        Facts::Job(job) => {
            row.marks.extend(several(Mark::Done, job.succeeded));
            row.marks.extend(several(Mark::Missing, job.completions.saturating_sub(job.succeeded + job.active)));
            row.wordings = vec![look::progress(job), format!("{} of {}", job.succeeded, job.completions)];
            row.name.clone_from(&card.title);
        }
        _ => row.wordings.extend(card.lines.first().cloned()),
    }
    row.marks.sort_unstable();
    row.health = health_of(&row.marks);
    row.about = row.wordings.first().cloned().unwrap_or_default();

    if let Some(images) = card.lines.get(1).filter(|_| is_among_others) {
        // The pods have the revision on a badge.
        row.name = card.title.replace("revision ", "v");
        let with_images: Vec<String> =
            row.wordings.iter().map(|words| format!("{} · {words}", cut(images, 20))).collect();
        row.wordings.splice(0..0, with_images);
    }
    row
}

/// Why stored pods of an owner fail or find no node.
fn common_cause(workload: &Workload) -> Option<String> {
    let mut causes = Vec::new();
    for pod in workload.groups.iter().flat_map(|group| &group.pods).filter(|pod| pod.health == Health::Bad) {
        if let Facts::Pod(PodFacts { cause: Some(cause), .. }) = &pod.facts {
            causes.push(cause);
        }
    }
    let first = causes.first()?;
    Some(format!("{}: {}", count(causes.iter().filter(|cause| cause.kind == first.kind).count(), "pod"), first.words))
}

/// What the address does not say about the ways into a Service, and out of it.
fn ports(facts: &ServiceFacts) -> Option<String> {
    let first = facts.ports.first()?;
    let mut all = Vec::new();
    all.extend(facts.external_address.as_ref().map(|address| format!("external {address}")));
    all.extend(first.node_port.map(|port| format!("node port {port}")));
    if first.target != first.port.to_string() || facts.ports.len() > 1 {
        all.push(format!("port {} → pod port {}", first.port, first.target));
    }
    if facts.ports.len() > 1 {
        all.push(format!("{} more", facts.ports.len() - 1));
    }
    (!all.is_empty()).then(|| all.join(", "))
}
