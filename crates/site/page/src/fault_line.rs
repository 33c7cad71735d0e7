//! The line on the picture that names what you have stopped, cut off or switched off, for as long as it stays so.

use crate::beginning::own_inputs;
use crate::breakage::{DNS_REPLICAS, command_for, scale_dns};
use crate::cluster::Known;
use crate::reading::{Outage, outages};
use lesson::step::Task;
use protocol::{Fault, Input, MemberView, Part, Program, Session, Setup};

/// What the page knows of the open cluster.
#[derive(Clone, Copy)]
pub struct Facts<'a> {
    pub session: &'a Session,
    pub members: &'a [MemberView],
    pub kubernetes: &'a Known,
    /// The members that were removed or replaced, and are meant to stay down.
    pub retired: &'a [Part],
    /// The steps of the open note. The faults that they ask for are the note's own.
    pub steps: &'a [Task],
}

/// What the line says and offers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FaultLine {
    pub sentence: String,
    /// The label of the button that applies all `cures`; `None` if nothing is wrong, and you only have to wait.
    pub offer: Option<&'static str>,
    pub cures: Vec<Cure>,
}

/// What ends a fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cure {
    Input(Input),
    Command(String),
}

struct Standing {
    /// The words between "You" and the name; `None` unless a button has caused it.
    deed: Option<&'static str>,
    name: String,
    /// The rest of a sentence that begins with the name.
    condition: &'static str,
    offer: &'static str,
    cure: Cure,
}

impl FaultLine {
    /// `None` while no fault of yours stands, and no node is booting.
    pub fn of(facts: Facts<'_>) -> Option<Self> {
        let outages = outages(facts.members, facts.kubernetes);
        let mut faults: Vec<Standing> = outages.iter().filter_map(|outage| facts.standing(outage)).collect();
        faults.extend(facts.cut_links());
        // During an outage, the list of pods may be incomplete.
        if outages.is_empty() {
            faults.extend(facts.missing_name_server());
        }
        faults.dedup_by(|one, other| one.cure == other.cure);

        let Some((first, others)) = faults.split_first() else { return Self::of_boot(&facts.kubernetes.booting) };
        let mut sentence = match first.deed {
            Some(deed) => format!("You {deed} {}", first.name),
            None if first.name.starts_with("the ") => format!("T{} {}", &first.name[1..], first.condition),
            None => format!("{} {}", first.name, first.condition),
        };
        sentence += &match others {
            [] => ".".to_owned(),
            [second] if first.deed.is_some() && second.deed == first.deed => format!(" and {}.", second.name),
            [second] => format!(", and {} {}.", second.name, second.condition),
            _ => format!(", and there are {} more faults.", others.len()),
        };

        let offer = if others.is_empty() { first.offer } else { "Repair all" };
        Some(Self { sentence, offer: Some(offer), cures: faults.into_iter().map(|fault| fault.cure).collect() })
    }

    fn of_boot(nodes: &[String]) -> Option<Self> {
        let sentence = match nodes.split_last()? {
            (node, []) => format!("{node} is booting."),
            (last, others) => format!("{} and {last} are booting.", others.join(", ")),
        };
        Some(Self { sentence, offer: None, cures: Vec::new() })
    }
}

/// Whether you have pressed a button whose fault this repair ends, and not the repair since.
pub fn is_pressed(session: &Session, broken: &str, repair: Fault) -> bool {
    for logged in own_inputs(session).iter().rev() {
        let Input::Fault { component, fault } = &logged.input else { continue };
        let remedy = match fault {
            // On a node, systemd or the kubelet starts it again.
            Fault::Kill if session.nodes().is_some() => continue,
            Fault::Kill | Fault::Stop | Fault::Restart => Fault::Restart,
            Fault::Pause | Fault::Resume => Fault::Resume,
            Fault::CutOff | Fault::CutIncoming | Fault::CutOutgoing | Fault::Reconnect => Fault::Reconnect,
            Fault::SlowDisk | Fault::NormalDisk => Fault::NormalDisk,
            Fault::StopClock | Fault::StartClock => Fault::StartClock,
        };
        if component == broken && remedy == repair {
            return *fault != remedy;
        }
    }
    false
}

impl Facts<'_> {
    /// The outage as a fault of yours, unless it is an exercise's, or follows from another one.
    fn standing(&self, outage: &Outage) -> Option<Standing> {
        let part = Part::from(outage.component.as_str());
        let is_node = matches!(part, Part::Node(_));
        let is_asked_for = self.steps.iter().any(|task| outage.last_press_in(task).is_some());
        if is_asked_for || self.retired.contains(&part) || !is_node && self.kubernetes.is_off(&part) {
            return None;
        }
        if outage.remedy == Fault::Restart && self.kubernetes.is_booting(&part) {
            return None;
        }

        let command = self.session.nodes().and_then(|nodes| command_for(outage.remedy, &part, nodes, self.kubernetes));
        let stays = outage.remedy != Fault::Restart || command.is_some() || self.stays_down(&part);
        let is_pressed = is_pressed(self.session, &outage.component, outage.remedy);
        let is_yours = is_pressed || stays && self.may_come_from_your_line(&part);
        if !is_yours {
            return None;
        }

        let (deed, offer) = match outage.remedy {
            Fault::Resume => ("paused", "Resume it"),
            Fault::Reconnect => ("cut off", "Reconnect it"),
            Fault::NormalDisk => ("slowed down the disk of", "Repair it"),
            Fault::StartClock => ("stopped the clock of", "Start it"),
            _ if is_node => ("switched off", "Switch it on"),
            _ => ("stopped", "Start it"),
        };
        let press = Input::Fault { component: outage.component.clone(), fault: outage.remedy };
        let (name, cure) = match command {
            Some(command) => (Program::KubeProxy.name().to_owned(), Cure::Command(command.to_owned())),
            None => (self.name(&part), Cure::Input(press)),
        };
        Some(Standing { deed: is_pressed.then_some(deed), name, condition: outage.condition, offer, cure })
    }

    /// Whether a stopped part waits for you. The process of a pod also ends when it loses etcd, and comes back by itself.
    fn stays_down(&self, part: &Part) -> bool {
        let Some(member) = self.members.iter().find(|member| member.part() == *part) else {
            return matches!(part, Part::Node(_) | Part::Process(Program::Kubelet | Program::Runtime, _));
        };

        // Nobody misses a lone server that you have tried out beside the cluster.
        let peers =
            self.members.iter().filter(|other| other.cluster_id.is_some() && other.cluster_id == member.cluster_id);
        self.session.nodes().is_none() && (peers.count() > 1 || self.members.len() == 1)
    }

    /// Whether the cluster began intact, and you have entered a line that may keep the part down. On a node, where a start
    /// takes time, only the lines count since a button last started or killed it.
    fn may_come_from_your_line(&self, part: &Part) -> bool {
        if self.session.lab.is_some() || matches!(self.session.setup, Setup::Bare | Setup::BareNodes(_)) {
            return false;
        }

        let node = part.node().map(|node| Part::Node(node.to_owned()));
        for logged in self.session.log.iter().rev() {
            match &logged.input {
                Input::Submit { .. } | Input::Disks(_) => return true,
                Input::Fault { component, fault: Fault::Restart | Fault::Kill } if self.session.nodes().is_some() => {
                    let pressed = Part::from(component.as_str());
                    if pressed == *part || Some(pressed) == node {
                        return false;
                    }
                }
                _ => {}
            }
        }
        false
    }

    /// CoreDNS is no process of a node: you stop it by scaling it to zero.
    fn missing_name_server(&self) -> Option<Standing> {
        let known = self.kubernetes;
        let has_pods = known.more > 0 || known.pods.iter().any(|pod| pod.workload == "coredns");
        let service = Part::service("kube-system", "kube-dns");
        if has_pods || known.pods.is_empty() || !self.may_come_from_your_line(&service) {
            return None;
        }

        let cure = Cure::Command(scale_dns(DNS_REPLICAS));
        Some(Standing { deed: None, name: "CoreDNS".to_owned(), condition: "has no pods", offer: "Start it", cure })
    }

    /// The world only reports links to the view of Raft, so they are read from the log.
    fn cut_links(&self) -> Vec<Standing> {
        let mut links: Vec<[&String; 2]> = Vec::new();
        for logged in own_inputs(self.session) {
            match &logged.input {
                Input::Link { one, other, is_cut } => {
                    links.retain(|ends| !(ends.contains(&one) && ends.contains(&other)));
                    if *is_cut {
                        links.push([one, other]);
                    }
                }
                Input::Fault { component, fault: Fault::Reconnect } => links.retain(|ends| !ends.contains(&component)),
                _ => {}
            }
        }
        links.retain(|ends| !ends.iter().any(|end| self.retired.contains(&Part::from(end.as_str()))));

        let standing = |[one, other]: [&String; 2]| Standing {
            deed: Some("cut"),
            name: format!("the link between {one} and {other}"),
            condition: "is cut",
            offer: "Repair it",
            cure: Cure::Input(Input::Link { one: one.clone(), other: other.clone(), is_cut: false }),
        };
        links.into_iter().map(standing).collect()
    }

    fn name(&self, part: &Part) -> String {
        match part {
            Part::Member(_) if self.members.len() == 1 => "etcd".to_owned(),
            Part::Member(node) if part.node().is_some() => format!("etcd on {node}"),
            Part::Process(Program::Kubelet, Some(node)) => format!("the kubelet on {node}"),
            Part::Process(program, Some(node)) => format!("{} on {node}", program.command()),
            Part::Node(name) => name.clone(),
            _ => part.to_string(),
        }
    }
}
