//! What the diagram says about an object.

use super::look::{self, Mark, Style, count};
use crate::diagram::Sight;
use crate::press::{Arrow, Control};
use page::cluster::Known;
use protocol::facts::{Facts, Lookup, LookupResult, NameServer, ServiceAddress, ServiceFacts};
use protocol::objects::{Card, CardRole, Health, PodGroup, Workload};
use protocol::{Flow, Part, PodState, PodView, ServiceView};
use std::iter::repeat_n;

/// The most marks that are kept for a line. More than a few become a bar, in which only their shares matter.
const MARKS_MAX: usize = 2_000;
/// The most facts of an object without a wording of its own.
const LINES_MAX: usize = 4;

/// The content of a card.
#[derive(Clone, Debug, PartialEq)]
pub struct Summary {
    /// What a press on it asks for; `None` for something that is no object.
    pub control: Option<Control>,
    /// The id of its card in the view of the objects, to which links refer.
    pub id: u64,
    pub style: Option<Style>,
    pub kind: String,
    pub name: String,
    /// A few words at the end of its title.
    pub aside: String,
    pub lines: Vec<Line>,
    pub trouble: String,
    pub health: Health,
    /// The marks of all its pods, for a card that has only room for its name.
    pub marks: Vec<Mark>,
    /// The start of its description for screen readers.
    pub about: String,
}

/// A statement on a card.
#[derive(Clone, Debug, PartialEq)]
pub struct Line {
    /// An object within the card, and what it is called there.
    pub inner: Option<(Part, String)>,
    pub words: String,
    /// Fewer words for a narrow card, if there are any.
    pub brief: String,
    pub health: Health,
    pub marks: Vec<Mark>,
    /// A reading and its target.
    pub gauge: Option<(u32, u32)>,
}

impl Line {
    pub(super) fn new(words: String, health: Health) -> Self {
        Self { inner: None, words, brief: String::new(), health, marks: Vec::new(), gauge: None }
    }

    fn plain(words: String) -> Self {
        Self::new(words, Health::Plain)
    }
}

/// The part that stands for the cluster's name server.
pub fn name_server_part() -> Part {
    Part::Other("coredns".into())
}

/// How the visitors have fared in the last seconds. A caption beside it may count earlier failures.
pub fn verdict(flow: &Flow) -> &'static str {
    match (flow.answered, flow.failed) {
        (0, 0) => "no requests",
        (_, 0) => "all OK now",
        (0, _) => "only errors",
        _ => "some errors",
    }
}

/// A name with its namespace, unless that is the usual one or leaves no room for the name.
fn qualified(namespace: &str, name: &str) -> String {
    if matches!(namespace, "" | "default") || namespace.len() + name.len() > 20 {
        name.to_owned()
    } else {
        format!("{namespace}/{name}")
    }
}

impl Summary {
    fn titled(control: Option<Control>, style: Option<Style>, kind: &str, name: String) -> Self {
        let (aside, lines, trouble, marks, about) = Default::default();
        let kind = kind.to_owned();
        Self { control, id: 0, style, kind, name, aside, lines, trouble, health: Health::Plain, marks, about }
    }

    pub fn part(&self) -> Option<&Part> {
        self.control.as_ref()?.part()
    }

    /// Its own part, and those within it.
    pub fn parts(&self) -> impl Iterator<Item = &Part> {
        self.part().into_iter().chain(self.lines.iter().filter_map(|line| Some(&line.inner.as_ref()?.0)))
    }

    /// Any object, in the words of the view of the objects.
    pub fn of(card: &Card) -> Self {
        let protocol::Subject { kind, namespace, name } = &card.subject;
        let control = Some(Control::Part(Part::of(&card.subject)));
        let mut summary = Self {
            id: card.id,
            lines: look::facts(card).into_iter().take(LINES_MAX).map(Line::plain).collect(),
            trouble: card.trouble.clone(),
            health: card.health,
            ..Self::titled(control, Some(Style::of(kind)), look::short_kind(kind), qualified(namespace, name))
        };

        match &card.facts {
            Facts::Policy(policy) => {
                summary.aside = look::selection(&policy.selector).unwrap_or_else(|| "selects all pods".into());
                if let Some(meter) = card.meter.as_ref().filter(|meter| !meter.failure.is_empty()) {
                    summary.trouble.clone_from(&meter.failure);
                }
            }
            Facts::Autoscaler(scaler) => {
                let gauge = scaler.reading.zip(scaler.target);
                if let Some((first, (reading, target))) = summary.lines.first_mut().zip(gauge) {
                    first.gauge = gauge;
                    first.health = if reading > target { Health::Busy } else { Health::Plain };
                }
                if let Some(last) = summary.lines.last_mut().filter(|_| scaler.desired_replicas > 0) {
                    let pods = count(scaler.desired_replicas as usize, "pod");
                    last.words = format!("asks for {pods} (range {} to {})", scaler.min_replicas, scaler.max_replicas);
                }
            }
            _ => {}
        }
        summary
    }

    /// A claim, with its volume within it.
    pub fn of_claim(card: &Card, volume: Option<&Card>) -> Self {
        let mut summary = Self::of(card);
        if let Some(volume) = volume.filter(|volume| volume.health == Health::Good) {
            summary.aside = summary.lines.drain(..).next().map(|line| line.words).unwrap_or_default();
            // A provisioner names a volume after the UID of its claim.
            let name = crate::labels::cut(&volume.subject.name, 14);
            let inner = Some((Part::of(&volume.subject), look::short_kind(&volume.subject.kind).to_owned()));
            summary.lines.push(Line { inner, ..Line::plain(name) });
        }
        summary
    }

    /// An owner of pods, with its ReplicaSets or Jobs within it.
    pub fn of_owner(card: &Card, workload: &Workload, sight: &Sight) -> Self {
        let known = &sight.scene.known;
        let mut summary = Self::of(card);
        let is_in_use = |group: &&PodGroup| !group.pods.is_empty() || wanted(group.card.as_ref()) > 0;
        let mut groups: Vec<&PodGroup> = workload.groups.iter().filter(is_in_use).collect();
        if groups.is_empty() {
            groups.extend(workload.groups.last());
        }
        let groups = &groups[groups.len().saturating_sub(3)..];

        let has_inner = matches!(card.subject.kind.as_str(), "Deployment" | "CronJob");
        let counts = groups.iter().map(|group| count_of(card, group, groups.len() > 1, known));
        if has_inner {
            summary.aside = match &card.facts {
                Facts::Owner(owner) => [format!("wants {}", owner.wanted)]
                    .iter()
                    .chain(&card.lines[1.min(card.lines.len())..])
                    .cloned()
                    .collect::<Vec<_>>()
                    .join(", "),
                _ => format!("schedule {}", card.lines.join(", ")),
            };
            summary.lines = counts.collect();
        } else if card.health != Health::Missing {
            summary.lines = counts.take(1).collect();
            if card.subject.kind == "DaemonSet" {
                summary.aside = "one for each eligible node".into();
            }
        }
        if summary.lines.is_empty() && card.subject.kind == "Deployment" {
            summary.lines.push(Line::new("has no ReplicaSet yet".into(), Health::Busy));
        }

        summary.marks = summary.lines.iter().flat_map(|line| line.marks.iter().copied()).collect();
        // A Job that is still at work is no cause for concern.
        if matches!(card.facts, Facts::Job(_)) && summary.health == Health::Busy {
            summary.health = Health::Plain;
        }
        let disagrees = matches!(&card.facts, Facts::Owner(owner) if owner.counted != owner.wanted);
        if summary.health != Health::Bad && (disagrees || summary.lines.iter().any(|line| line.health == Health::Busy))
        {
            summary.health = Health::Busy;
        }
        if let Some(cause) = common_cause(card, known).filter(|_| sight.tells_causes && summary.trouble.is_empty()) {
            (summary.trouble, summary.health) = (cause, Health::Bad);
        }
        summary
    }

    /// A Service. Until the objects have arrived, there is only its `view`.
    pub fn of_service(card: Option<&Card>, view: &ServiceView, sight: &Sight) -> Self {
        let name = qualified(&view.namespace, &view.name);
        let mut summary = Self::titled(Some(Control::Part(view.part())), Some(Style::of("Service")), "Service", name);
        summary.id = card.map_or(0, |card| card.id);
        summary.marks = repeat_n(Mark::Ready, view.pods.len().min(MARKS_MAX)).collect();

        let mut words = count(view.pods.len(), "endpoint");
        let (mut more, mut brief) = (None, String::new());
        if let Some(Facts::Service(facts)) = card.map(|card| &card.facts) {
            let unready = facts.endpoint_count.saturating_sub(facts.ready_count) as usize;
            summary.marks.extend(repeat_n(Mark::Unready, unready.min(MARKS_MAX)));
            if unready > 0 {
                words = format!("{} of {} ready", view.pods.len(), count(view.pods.len() + unready, "endpoint"));
            }
            brief.clone_from(&words);
            let selection =
                look::selection(&facts.selector).filter(|_| sight.tells_labels || facts.endpoint_count == 0);
            words = selection.map_or(words.clone(), |selection| format!("{selection}: {words}"));
            more = ports(facts);
            if !sight.is_brief || !matches!(facts.address, ServiceAddress::ClusterIp(_)) {
                summary.aside = address(facts);
            }
        }
        if !matches!(
            card.map(|card| &card.facts),
            Some(Facts::Service(ServiceFacts { address: ServiceAddress::Alias(_), .. }))
        ) {
            summary.lines.push(Line { marks: summary.marks.clone(), brief, ..Line::plain(words) });
        }
        summary.lines.extend(more.map(Line::plain));

        // The card remembers a failure for longer than the visitors do, and even after a lesson has repaired it.
        let is_over =
            sight.cast().is_some() || sight.is_visited(view) && sight.flow.is_some_and(|flow| flow.failed == 0);
        let failure = card.and_then(|card| card.meter.as_ref()).filter(|_| !is_over).map_or("", |meter| &meter.failure);
        let stale = stale_rules(view, card).unwrap_or_default();
        let troubles = [
            (stale.as_str(), Health::Bad),
            (&view.trouble, Health::Bad),
            (failure, Health::Bad),
            card.filter(|_| sight.cast().is_none()).map_or(("", Health::Plain), |card| (&card.trouble, card.health)),
        ];
        if let Some((trouble, health)) = troubles.into_iter().find(|(trouble, _)| !trouble.is_empty()) {
            (summary.trouble, summary.health) = (trouble.to_owned(), health);
        }
        if view.trouble.is_empty() {
            summary.about = format!("leads to {}", count(view.receivers().len(), "pod"));
        }
        // The caption tells the trouble, which would displace the numbers that it is about. The card stays red.
        if sight.is_step && !summary.trouble.is_empty() {
            summary.about = std::mem::take(&mut summary.trouble);
        }
        summary
    }

    /// An address in the rules for a Service that nothing has any more.
    pub fn of_dead_address(address: &str) -> Self {
        let lines = vec![Line::new("its pod is gone".into(), Health::Bad)];
        Self { lines, health: Health::Missing, ..Self::titled(None, None, "", address.to_owned()) }
    }

    pub fn of_visitors(flow: &Flow) -> Self {
        let health = match (flow.answered, flow.failed) {
            (0, 0) => Health::Plain,
            (_, 0) => Health::Good,
            _ => Health::Bad,
        };
        Self {
            lines: vec![Line::new(verdict(flow).into(), health)],
            health,
            about: format!("Visitors of {}: {}", flow.service, verdict(flow)),
            ..Self::titled(Some(Control::Arrow(Arrow::Visitors)), None, "", "Visitors".into())
        }
    }

    pub fn of_name_server(server: &NameServer) -> Self {
        let control = Some(Control::Part(name_server_part()));
        let mut summary = Self::titled(control, Some(Style::NAME_SERVER), "", "CoreDNS".into());
        let ready = server.pods.iter().filter(|(_, is_ready)| *is_ready).count();
        summary.marks =
            server.pods.iter().map(|(_, is_ready)| if *is_ready { Mark::Ready } else { Mark::Unready }).collect();
        summary.aside.clone_from(&server.address);
        summary.lines.push(Line { marks: summary.marks.clone(), ..Line::plain("turns names into addresses".into()) });
        summary.lines.extend(server.lookups.last().map(lookup));

        if ready == 0 {
            (summary.trouble, summary.health) = ("CoreDNS has no ready pod".into(), Health::Bad);
        } else if summary.lines.iter().any(|line| line.health == Health::Bad) {
            summary.health = Health::Busy;
        }
        summary
    }
}

fn lookup(Lookup { client, name, result }: &Lookup) -> Line {
    let (answer, health) = match result {
        LookupResult::Found(address) => (address.as_deref().unwrap_or("found"), Health::Plain),
        LookupResult::NoSuchName => ("no such name", Health::Bad),
        LookupResult::Unanswered => ("no answer", Health::Bad),
    };
    Line::new(format!("{} asked for {name}: {answer}", crate::labels::cut(&client.name, 14)), health)
}

/// The number of pods that the owner on a card wants.
fn wanted(card: Option<&Card>) -> u32 {
    if let Some(Facts::Owner(owner)) = card.map(|card| &card.facts) { owner.wanted } else { 0 }
}

/// The line with the numbers and the marks of a group's pods.
fn count_of(owner: &Card, group: &PodGroup, is_among_others: bool, known: &Known) -> Line {
    let card = group.card.as_ref().unwrap_or(owner);
    let mut line = Line::plain(card.lines.first().cloned().unwrap_or_default());
    for pod in &group.pods {
        match pod.role {
            CardRole::Object => line.marks.push(Mark::of_card(pod, known)),
            _ => line.marks.extend(
                pod.bar.iter().flat_map(|(health, number)| repeat_n(Mark::of_health(*health), *number as usize)),
            ),
        }
    }
    // A pod that is being deleted no longer counts.
    line.marks.retain(|mark| *mark != Mark::Leaving);

    match &card.facts {
        Facts::Owner(facts) => {
            let missing = facts.wanted.saturating_sub(facts.counted) as usize;
            line.marks.extend(repeat_n(Mark::Missing, missing.min(MARKS_MAX)));
            line.marks.retain(|mark| *mark != Mark::Done);
            line.words = look::tally(facts);
            line.brief = if facts.counted == facts.wanted {
                format!("{} of {} ready", facts.ready, facts.wanted)
            } else {
                format!("wants {}, counts {}", facts.wanted, facts.counted)
            };
            if facts.counted != facts.wanted || facts.ready < facts.counted {
                line.health = Health::Busy;
            }
        }
        Facts::Job(job) => {
            // Finished pods can be deleted, and the Job still counts them.
            line.marks.retain(|mark| *mark != Mark::Done);
            let open = job.completions.saturating_sub(job.succeeded + job.active);
            line.marks.extend(repeat_n(Mark::Done, (job.succeeded as usize).min(MARKS_MAX)));
            line.marks.extend(repeat_n(Mark::Missing, (open as usize).min(MARKS_MAX)));
            line.words = look::progress(job);
        }
        _ => {}
    }
    line.marks.sort_unstable();

    if let Some(inner) = &group.card {
        let kind = &inner.subject.kind;
        let label = match inner.lines.get(1).filter(|_| is_among_others) {
            // The pods have the revision on a badge.
            Some(images) => {
                format!("{kind} {} {}", inner.title.replace("revision ", "v"), crate::labels::cut(images, 20))
            }
            None if kind == "Job" => format!("{kind} {}", inner.title),
            None => kind.clone(),
        };
        line.inner = Some((Part::of(&inner.subject), label));
    }
    line
}

/// Why pods of an owner fail or find no node, because their tiles can be too small to say that.
fn common_cause(owner: &Card, known: &Known) -> Option<String> {
    let is_stuck = |pod: &&PodView| {
        matches!(pod.state, PodState::Failing | PodState::Unschedulable)
            && pod.workload == owner.subject.name
            && pod.namespace == owner.subject.namespace
    };
    let causes: Vec<_> =
        known.pods.iter().map(|pod| &**pod).filter(is_stuck).filter_map(|pod| pod.cause.as_ref()).collect();
    let first = causes.first()?;
    Some(format!("{}: {}", count(causes.iter().filter(|cause| cause.kind == first.kind).count(), "pod"), first.words))
}

/// `10.96.0.12:80`
fn address(facts: &ServiceFacts) -> String {
    match (&facts.address, &facts.ports[..]) {
        (ServiceAddress::ClusterIp(address), [only]) => format!("{address}:{}", only.port),
        (ServiceAddress::ClusterIp(address), _) => address.clone(),
        (ServiceAddress::Headless, _) => "headless".into(),
        (ServiceAddress::Alias(name), _) => format!("alias of {name}"),
    }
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
    all.extend((facts.ports.len() > 1).then(|| format!("{} more", facts.ports.len() - 1)));
    (!all.is_empty()).then(|| all.join(", "))
}

/// Says what still lists an address that no pod has: the endpoints, or only the rules that the visitors use.
fn stale_rules(service: &ServiceView, card: Option<&Card>) -> Option<String> {
    let routing = service.routing.as_ref()?;
    let dead = routing.dead_addresses().next()?;
    Some(match card.map(|card| &card.facts) {
        Some(Facts::Service(facts)) if facts.endpoints.iter().any(|it| it.is_ready && it.address == dead) => {
            "its endpoints are out of date".into()
        }
        _ => format!("the rules on {} are out of date", routing.node),
    })
}
