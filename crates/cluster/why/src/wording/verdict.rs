//! The question above a chain, and the errors in place of one.

use super::sent::{client, destination};
use super::words::{COMMAND_MAX, noun, short};
use crate::extent::Extent;
use crate::objects::Named;
use crate::verdict::{BadQuestion, State, Verdict};
use protocol::Subject;

pub fn question(verdict: &Verdict) -> String {
    match verdict {
        Verdict::Object(object, state) => of_object(object, *state),
        Verdict::PeerUnreachable { pod, peer } => format!("Why can {pod} not reach {peer}?"),
        Verdict::Denied { account, verb, resource } => {
            format!("Why may the ServiceAccount {account} not {verb} {resource}?")
        }
        Verdict::RequestFails { url } => format!("Why does a request to {url} fail?"),
        Verdict::RequestArrives { url } => format!("Does a request to {url} arrive?"),
        Verdict::RequestFailed(failure) if failure.way.query().is_some() => {
            format!("Why could {} not look up {}?", client(failure), destination(failure))
        }
        Verdict::RequestFailed(failure) => {
            format!("Why did the request from {} to {} fail?", client(failure), destination(failure))
        }
        Verdict::CallsFail(component) => format!("Why do the requests of {component} fail?"),
        Verdict::Down(component) => format!("Why is {component} down?"),
        Verdict::Impaired(component) => format!("What is wrong with {component}?"),
        Verdict::Idle(component) => format!("Why does {component} do nothing?"),
        Verdict::Unready(component) => format!("Why is {component} not ready?"),
        Verdict::NotStarted(role) => format!("Why does {} not run?", role.name()),
        Verdict::Unregistered { node } => format!("Why is {node} not a node?"),
        Verdict::UnitFails(unit) => format!("Why does {unit} fail?"),
        Verdict::UnitEnds(unit) => format!("Why does {unit} not keep running?"),
        Verdict::UnitFine(unit) => format!("Is anything wrong with {unit}?"),
        Verdict::CommandFailed(line) => format!("Why did `{}` fail?", short(line, COMMAND_MAX)),
        Verdict::CommandWaits(line) => format!("Why does `{}` have to wait?", short(line, COMMAND_MAX)),
        Verdict::CommandSurprises(line) => format!("What about `{}`?", short(line, COMMAND_MAX)),
        Verdict::NoKey(key) => format!("Why is there no key {}?", short(key, COMMAND_MAX)),
        Verdict::NothingFound(line) => format!("Why did `{}` find no keys?", short(line, COMMAND_MAX)),
        Verdict::Undecodable(key) => format!("Why can the API server not read {}?", short(key, COMMAND_MAX)),
        Verdict::EtcdEnded => "Why did etcd end?".into(),
        Verdict::PeersRefused => "Why can the members of etcd not reach each other?".into(),
        Verdict::SeparateClusters => "Do the etcd servers form one cluster?".into(),
        Verdict::AdvertisesLoopback => "Can clients find the members of etcd?".into(),
        Verdict::DataDiffers => "Why do the members of etcd give different answers?".into(),
        Verdict::RestoreUnused => "Why has the restore changed nothing?".into(),
        Verdict::RestoreUnread => "Why does Kubernetes not follow the data in etcd?".into(),
        Verdict::ClusterEmpty => "Why is the cluster empty?".into(),
        Verdict::ApiLockedOut => "Why do requests to the API server fail?".into(),
        Verdict::NoWrites => "Why does etcd not accept writes?".into(),
        Verdict::Degraded => "Why is etcd degraded?".into(),
        Verdict::EtcdFine => "Is anything wrong with etcd?".into(),
        Verdict::NoApi => "Why does the API server not answer?".into(),
        Verdict::NoConnection => "Why can clients not connect to the API server?".into(),
        Verdict::NoDns(Extent::All | Extent::Nothing) => "Why do names not resolve in the cluster?".into(),
        Verdict::NoDns(Extent::FromNode(node)) => format!("Why do lookups of names fail on {node}?"),
        Verdict::NoDns(Extent::ToPod(_)) => "Why do some lookups of names fail?".into(),
        Verdict::ClusterFine => "Is anything wrong in the cluster?".into(),
        Verdict::More => "Is anything else wrong?".into(),
    }
}

fn of_object(object: &Named, state: State) -> String {
    match state {
        State::Fine => format!("Is anything wrong with {object}?"),
        State::Unreadable => format!("What about {object}?"),
        State::Absent => format!("Why is there no {} {}?", noun(&object.kind), object.name),
        State::Terminating => format!("Why does {object} not go away?"),
        State::NotReady => format!("Why is {object} not ready?"),
        State::NotWorking => format!("Why does {object} not work?"),
        State::Failed => format!("Why has {object} failed?"),
        State::Replacement => format!("Why does {object} exist?"),
        State::Pending => format!("Why is {object} pending?"),
        State::Unattended => format!("Why is {object} unattended?"),
        State::Evicted => format!("Why was {object} evicted?"),
        State::NotStarting => format!("Why does {object} not start?"),
        State::Restarted => format!("Why did {object} restart?"),
        State::Restarting => format!("Why does {object} keep restarting?"),
        State::RequestsFail => format!("Why do requests of {object} fail?"),
        State::AboutToFail => format!("Why is {object} about to fail?"),
        State::Booting => format!("Why does {object} run no pods yet?"),
        State::Cordoned | State::UnderPressure => format!("Why does {object} refuse new pods?"),
        State::NoRuntime => format!("Why does {object} not start containers?"),
        State::NoLogs => format!("Why do kubectl logs and exec fail on {object}?"),
        State::RolloutStuck => format!("Why does the rollout of {object} not finish?"),
        State::NotUpdated => format!("Why is {object} not updated?"),
        State::NoPods => format!("Why does {object} get no pods?"),
        State::LosesPods => format!("Why does {object} keep losing its pods?"),
        State::Suspended => format!("Why does {object} not run?"),
        State::Incomplete => format!("Why does {object} not complete?"),
        State::AtLimit => format!("Why can {object} not add pods?"),
        State::BlocksEvictions => format!("Why does {object} block evictions?"),
        State::Unreachable => format!("Why do requests to {object} fail?"),
        State::UnreachableByName => format!("Why do requests to the name of {object} fail?"),
        State::PartlyUnreachable => format!("Why do some requests to {object} fail?"),
        State::PartlyUnreachableByName => format!("Why do some requests to the name of {object} fail?"),
        State::UnreachableFromConsole => format!("Why do requests from the console to {object} fail?"),
        State::UnreachableOnSomeNodes => format!("Why do requests to {object} fail on some nodes?"),
        State::NoExternalIp => format!("Why is the external IP of {object} pending?"),
        State::NotRouting => format!("Why do requests through {object} fail?"),
        State::NotIssued => format!("Why does {object} get no certificate?"),
        State::Unbound => format!("Why is {object} not bound?"),
        State::NotGrowing => format!("Why does {object} not grow?"),
        State::Unusable => format!("Why can no claim use {object}?"),
    }
}

impl From<BadQuestion<'_>> for String {
    fn from(error: BadQuestion) -> Self {
        match error {
            BadQuestion::NoKubernetes => "this cluster has no Kubernetes; without arguments, why examines etcd".into(),
            BadQuestion::UnknownKind(kind) => format!("the cluster has no kind \"{kind}\""),
            BadQuestion::UnknownUnit(name) => format!("no unit of your own with the name {name} has been started"),
            BadQuestion::InvalidUrl(text) => format!("{text} is not a valid URL"),
            BadQuestion::UnknownClient(Subject { kind, namespace, name }) => {
                format!("the namespace {namespace} has no {kind} {name}")
            }
            BadQuestion::ClientWithoutPod(Subject { kind, name, .. }) => {
                format!("{kind}/{name} has no pod with an address; try: why {kind}/{name}")
            }
        }
    }
}
