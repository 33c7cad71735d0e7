//! etcd servers that each look healthy, but disagree: about certificates, about their cluster, or about their data.

use crate::case::{Case, Visit};
use crate::etcdctl::Etcdctl;
use crate::members::{current, works};
use crate::verdict::{Fault, Verdict};
use crate::{Member, Refusal, control_plane, restores};

/// The default of `--initial-advertise-peer-urls`, in the server and in a restore.
const DEFAULT_PEER_URL: &str = "http://localhost:2380";

/// About the servers that an [`Etcdctl`] reaches.
pub enum Cause {
    HandshakeFails {
        from: String,
        to: String,
        error: String,
    },
    PeerCertificates,
    DialFails {
        from: String,
        to: String,
        error: String,
    },
    PeerPort,
    /// A member listens on this port, but the list has this URL for it.
    Moved {
        member: String,
        id: u64,
        port: u16,
        listed: String,
    },
    /// The peer URL that the cluster lists for a member is etcd's default.
    DefaultPeerUrl,
    /// The names of the servers in each cluster, the address of one, and the node from which only that address works.
    Separate {
        clusters: Vec<Vec<String>>,
        endpoint: String,
        node: Option<String>,
    },
    /// The names of members on different machines that advertise a loopback address, and one such URL.
    Loopback {
        audience: Audience,
        members: Vec<String>,
        url: String,
    },
    Advertise(Audience),
    InitialCluster,
    /// The members that serve restored data, and the number of all control plane nodes.
    Restored {
        members: Vec<String>,
        of: usize,
    },
    /// The names of the members with each hash, the largest group first.
    DataDiffers(Vec<Vec<String>>),
    RaftDoesNotRepair,
}

/// Those to whom a member advertises a URL.
#[derive(Clone, Copy, PartialEq)]
pub enum Audience {
    Clients,
    Peers,
}

/// The first disagreement.
pub fn examine(case: &mut Case, etcdctl: &Etcdctl) -> Fault {
    handshakes(case, etcdctl)
        .or_else(|| moved(case, etcdctl))
        .or_else(|| data(case, etcdctl))
        .or_else(|| clusters(case, etcdctl))
        .or_else(|| loopback(case, etcdctl, Audience::Clients))
}

/// Explains why members on several machines cannot be found, if some of them advertise a loopback address.
pub fn loopback(case: &mut Case, etcdctl: &Etcdctl, audience: Audience) -> Fault {
    let servers = working(case);
    let hidden_url = |server: &Member| {
        let own = server.view.members.iter().find(|listed| listed.id == server.view.id)?;
        let urls = if audience == Audience::Clients { &own.client_urls } else { &own.peer_urls };
        let is_spread = servers.iter().any(|other| other.node != server.node && is_peer(server, other));

        let url = urls.first().filter(|_| is_spread && urls.iter().all(|url| is_loopback(url)))?;
        Some((server.name.clone(), url.clone()))
    };
    let (members, urls): (Vec<String>, Vec<String>) = servers.iter().filter_map(hidden_url).unzip();
    let url = urls.into_iter().next()?;

    case.about(etcdctl, Cause::Loopback { audience, members, url });
    case.about(etcdctl, Cause::Advertise(audience));
    Some(if audience == Audience::Clients { Verdict::AdvertisesLoopback } else { Verdict::PeersRefused })
}

fn is_loopback(url: &str) -> bool {
    url.split_once("://").is_some_and(|(_, address)| container_api::is_loopback(address))
}

/// Servers with the default flags all have the same ID.
fn is_peer(one: &Member, other: &Member) -> bool {
    one.view.id != other.view.id && knows(one, other) && knows(other, one)
}

fn working(case: &Case) -> Vec<Member> {
    case.scene.members().into_iter().filter(|member| works(case, member)).collect()
}

fn knows(member: &Member, other: &Member) -> bool {
    member.view.members.iter().any(|listed| listed.id == other.view.id)
}

/// Explains why two members of any cluster cannot connect, if there are such.
pub fn handshakes(case: &mut Case, etcdctl: &Etcdctl) -> Fault {
    let servers = working(case);
    let (failure, advice) = servers.iter().find_map(|member| {
        let is_peer = |name: &str| servers.iter().any(|other| other.name == name && knows(member, other));
        let refusal = case.scene.refused_peers(&member.name).into_iter().find(|refusal| is_peer(&refusal.peer))?;

        let Refusal { peer: to, error, is_handshake } = refusal;
        let from = member.name.clone();
        Some(match is_handshake {
            true => (Cause::HandshakeFails { from, to, error }, Cause::PeerCertificates),
            false => (Cause::DialFails { from, to, error }, Cause::PeerPort),
        })
    })?;

    case.enter(Visit::Handshakes).then(|| {
        case.about(etcdctl, failure);
        case.about(etcdctl, advice);
        Verdict::PeersRefused
    })
}

/// Names a member whose peer port differs from the member list, if there is one.
pub fn moved(case: &mut Case, etcdctl: &Etcdctl) -> Fault {
    let cause = working(case).into_iter().find_map(|server| {
        let listed = server.unused_peer_url?;
        Some(Cause::Moved { member: server.name, id: server.view.id, port: server.peer_port, listed })
    })?;
    add_move(case, etcdctl, cause);
    Some(Verdict::PeersRefused)
}

/// Names the member that the error of a refused join mentions, if its peer port differs from its own member list.
pub fn unmatched(case: &mut Case, error: &str) {
    let found = working(case).into_iter().find_map(|server| {
        let (id, port) = (server.view.id, server.peer_port);
        let own = server.view.members.iter().find(|listed| listed.id == id)?;
        let listed = own.peer_urls.first()?.clone();

        let is_mentioned = error.contains(&format!("no match found for existing member ({id:x},"));
        let has_port = own.peer_urls.iter().any(|url| url.ends_with(&format!(":{port}")));
        let cause = Cause::Moved { member: server.name, id, port, listed };
        (is_mentioned && !has_port).then_some((server.client_url, cause))
    });
    if let Some((url, cause)) = found {
        let etcdctl = Etcdctl::of_cluster(case, false).at(&url);
        add_move(case, &etcdctl, cause);
    }
}

fn add_move(case: &mut Case, etcdctl: &Etcdctl, cause: Cause) {
    let is_default = matches!(&cause, Cause::Moved { listed, .. } if listed == DEFAULT_PEER_URL);

    case.about(etcdctl, cause);
    if is_default {
        case.about(etcdctl, Cause::DefaultPeerUrl);
    }
}

/// Explains why the members of kubeadm's control plane nodes no longer form one cluster, if a restore has divided them.
pub fn restored_apart(case: &mut Case, etcdctl: &Etcdctl) -> Fault {
    let hosts = Some(control_plane::hosts(case)).filter(|hosts| hosts.len() > 1 && etcdctl.is_kubeadm)?;
    let mut members = restores::restored_members(case);
    members.retain(|member| hosts.contains(member));
    let mut servers = working(case);
    servers.retain(|server| hosts.contains(&server.name) && !members.is_empty());

    case.about(etcdctl, separate(servers)?);
    case.about(etcdctl, Cause::Restored { members, of: hosts.len() });
    Some(Verdict::SeparateClusters)
}

/// Whether a server was told to form a cluster with another one, by its flags or by `member add`.
fn expects(server: &Member, other: &Member) -> bool {
    let urls = |member: &Member| {
        let own = member.view.members.iter().find(|listed| listed.id == member.view.id);
        own.map_or_else(Vec::new, |own| own.peer_urls.clone())
    };
    let (own, wanted) = (urls(server), urls(other));

    let initial = server.initial_cluster.iter().map(|(_, url)| url);
    let listed = server.view.members.iter().flat_map(|listed| &listed.peer_urls);
    initial.chain(listed).any(|url| wanted.contains(url) && !own.contains(url))
}

fn clusters(case: &mut Case, etcdctl: &Etcdctl) -> Fault {
    let all = working(case);
    let is_linked = |one: &Member, other: &Member| expects(one, other) || expects(other, one);
    let is_apart = |one: &&Member| all.iter().any(|other| is_linked(one, other) && !is_peer(one, other));

    case.about(etcdctl, separate(all.iter().filter(is_apart).cloned().collect())?);
    case.about(etcdctl, Cause::InitialCluster);
    Some(Verdict::SeparateClusters)
}

fn separate(mut servers: Vec<Member>) -> Option<Cause> {
    // A server that is joining has no list yet.
    servers.retain(|server| knows(server, server));

    let clusters = groups(&servers, &is_peer);
    let last = servers.last().filter(|_| clusters.len() > 1)?;

    let own = last.view.members.iter().find(|listed| listed.id == last.view.id);
    let endpoint = own.and_then(|own| own.client_urls.first()).unwrap_or(&last.client_url).clone();
    let is_elsewhere = is_loopback(&endpoint) && servers.iter().any(|other| other.node != last.node);
    Some(Cause::Separate { clusters, endpoint, node: is_elsewhere.then(|| last.node.clone()) })
}

fn data(case: &mut Case, etcdctl: &Etcdctl) -> Fault {
    // A member that lags behind differs without a fault.
    let (mut members, _) = current(case);
    let applied = members.iter().map(|member| member.view.applied).max()?;
    members.retain(|member| member.view.running && member.view.applied == applied);

    let hash = |member: &Member| case.scene.hash_of_keys(&member.name);
    let versions = Some(groups(&members, &|one, other| hash(one) == hash(other))).filter(|all| all.len() > 1)?;

    case.about(etcdctl, Cause::DataDiffers(versions));
    case.about(etcdctl, Cause::RaftDoesNotRepair);
    Some(Verdict::DataDiffers)
}

/// The names of the members that agree with each other, the largest group first.
fn groups(members: &[Member], agree: &dyn Fn(&Member, &Member) -> bool) -> Vec<Vec<String>> {
    let mut groups: Vec<(&Member, Vec<String>)> = Vec::new();
    for member in members {
        match groups.iter_mut().find(|(first, _)| agree(first, member)) {
            Some((_, names)) => names.push(member.name.clone()),
            None => groups.push((member, vec![member.name.clone()])),
        }
    }

    groups.sort_by_key(|(_, names)| std::cmp::Reverse(names.len()));
    groups.into_iter().map(|(_, names)| names).collect()
}
