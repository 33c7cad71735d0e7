//! The requests that the nodes have recorded, and which of them a command line has sent in vain.

use crate::case::Case;
use crate::debrief::has_word;
use crate::last_command::is_recent;
use crate::requests;
use container_api::Volume;
use kube_runtime::host::Container;
use kube_runtime::journal::{End, Fate, Passage, Question, Sender};
use machine_api::tips::TypedLine;

/// `ping` connects to this closed port, so a refusal is its answer.
const PING_PORT: u16 = 7;

/// A request or a DNS query, as the nodes have recorded it.
#[derive(Clone, Debug)]
pub struct Way {
    /// The node of its client, and the passage there.
    pub node: String,
    pub first: Passage,
    /// The last node that it has reached, and the passage there.
    pub last_node: String,
    pub last: Passage,
    /// Why it has failed, as a sentence without a full stop.
    pub loss: Option<String>,
}

/// A request that has failed, or a name that has not resolved.
#[derive(Clone)]
pub struct Failure {
    pub way: Way,
    /// The name that the client has looked up, without the domains of its search list.
    pub name: Option<String>,
}

impl Way {
    /// The world time at which it was sent.
    pub(crate) fn at(&self) -> u64 {
        self.first.at.as_micros()
    }

    /// The container that has sent it; `None` for a program on the node.
    pub(crate) fn client(&self) -> Option<&Container> {
        if let Sender::Pod(container) = &self.first.sender { Some(container) } else { None }
    }

    pub(crate) fn server(&self) -> Option<&Container> {
        if let Fate::Delivered(container) = &self.last.fate { Some(container) } else { None }
    }

    pub(crate) fn end(&self) -> Option<End> {
        self.first.end.map(|(_, end)| end)
    }

    /// The name that it asks a name server for.
    pub(crate) fn query(&self) -> Option<&str> {
        if let Question::Name(name) = &self.first.question { Some(name.trim_end_matches('.')) } else { None }
    }

    /// The HTTP status of its response, if that is an error.
    pub(crate) fn error_status(&self) -> Option<u16> {
        if let Some(End::Http(status @ 400..)) = self.end() { Some(status) } else { None }
    }

    /// Whether it stands for a `ping`, which has no port.
    pub(crate) fn is_ping(&self) -> bool {
        self.first.asked.port() == PING_PORT
    }

    pub(crate) fn has_succeeded(&self) -> bool {
        let is_echo = self.is_ping() && matches!(self.last.fate, Fate::Closed);
        is_echo || matches!(self.end(), Some(End::Answered | End::Http(..400)))
    }

    fn has_failed(&self) -> bool {
        // That the internet does not answer is a gap of the simulation, and no fault of the cluster.
        let to = self.last.to.ip();
        let has_left = matches!(self.last.fate, Fate::Astray) && !to.is_private() && !to.is_loopback();
        let has_ended = self.end().is_some() || self.loss.is_some();

        has_ended && !self.has_succeeded() && (!has_left || self.query().is_some())
    }

    /// The values of a keyword in the `/etc/resolv.conf` that the kubelet has given its client.
    pub(crate) fn resolver(&self, keyword: &str) -> Vec<String> {
        let mounts = self.client().into_iter().flat_map(|client| &client.spec.mounts);
        let file = mounts.filter(|mount| mount.path == "/etc/resolv.conf").find_map(|mount| match &mount.volume {
            Volume::Files(files) => files.first(),
            _ => None,
        });

        let text = file.map(|file| String::from_utf8_lossy(&file.content)).unwrap_or_default();
        let values = text.lines().filter_map(|line| line.strip_prefix(keyword));
        values.flat_map(str::split_whitespace).map(str::to_owned).collect()
    }

    /// Its query without the longest domain of the search list that the query ends with.
    fn short_name(&self) -> Option<String> {
        let name = self.query()?;
        let domains = self.resolver("search ");
        let shorter = domains.iter().filter_map(|domain| name.strip_suffix(domain.as_str())?.strip_suffix('.'));
        Some(shorter.min_by_key(|name| name.len()).unwrap_or(name).to_owned()).filter(|name| !name.is_empty())
    }

    fn is_from_same_client(&self, other: &Self) -> bool {
        self.node == other.node && self.client().map(|it| &it.id) == other.client().map(|it| &it.id)
    }
}

impl Failure {
    /// The last failure among the ways of one client, which are in the order of their times.
    pub fn among(ways: &[&Way]) -> Option<Self> {
        let Some(failed) = ways.iter().rposition(|way| way.query().is_none() && way.has_failed()) else {
            return Self::of_lookup(ways);
        };

        let was_resolved = lookup(&ways[..failed]).iter().any(|query| query.has_succeeded());
        let name = lookup(&ways[..failed]).first().filter(|_| was_resolved).and_then(|query| query.short_name());
        Some(Self { way: ways[failed].clone(), name })
    }

    fn of_lookup(ways: &[&Way]) -> Option<Self> {
        let queries = lookup(ways);
        let last = queries.last().filter(|last| last.has_failed())?;
        let is_resolved = queries.iter().any(|query| query.has_succeeded());

        (!is_resolved).then(|| Self { way: Way::clone(last), name: queries[0].short_name() })
    }

    /// The name or the address that the client wanted to reach.
    pub fn host(&self) -> String {
        self.name.clone().unwrap_or_else(|| self.way.first.asked.ip().to_string())
    }

    /// The namespace in which its name counts.
    pub fn namespace(&self) -> &str {
        self.way.client().map_or("default", |client| &client.namespace)
    }

    /// Whether a later way has achieved what this one has not.
    fn is_made_good_by(&self, later: &Way) -> bool {
        let is_same = match self.way.query() {
            Some(_) => later.short_name() == self.name,
            None => later.first.asked == self.way.first.asked && later.first.question == self.way.first.question,
        };
        let is_same_place = later.client().map(|it| &it.pod) == self.way.client().map(|it| &it.pod);
        is_same && is_same_place && later.has_succeeded()
    }
}

/// The queries at the end of these ways that ask for the same name, each with another domain of the search list.
fn lookup<'a, 'b>(ways: &'a [&'b Way]) -> &'a [&'b Way] {
    let label = |way: &'b Way| way.query()?.split('.').next();
    let wanted = ways.last().and_then(|last| label(last));

    let count = ways.iter().rev().take_while(|way| wanted.is_some() && label(way) == wanted).count();
    &ways[ways.len() - count..]
}

/// The ways of the client that a line has used. `lines` are the latest ones.
fn sent_by<'a>(case: &Case, line: &TypedLine, lines: &[TypedLine], all: &'a [Way]) -> Vec<&'a Way> {
    let next = lines.iter().find(|next| next.id > line.id && next.started_at > line.started_at);
    let period = line.started_at..next.map_or(u64::MAX, |next| next.started_at);

    // A line in the shell of a pod has not entered that pod itself.
    let command = Some(line.command).filter(|id| *id != 0);
    let is_in_pod = case.scene.commands().iter().any(|known| known.id == line.command && known.container.is_some());
    let pods = case.scene.journal().places_of(command.filter(|_| !is_in_pod));
    let is_own = |way: &&Way| match way.client() {
        Some(client) => pods.contains(&case.key("Pod", &client.namespace, &client.pod).as_str()),
        None => Some(way.first.command) == command,
    };

    // Servers pass requests on.
    let mut own: Vec<&Way> = all.iter().filter(|way| period.contains(&way.at())).filter(is_own).collect();
    let first = own.first().copied();
    own.retain(|way| first.is_some_and(|first| way.is_from_same_client(first)));
    own
}

/// The failure among the ways of a line. The other programs of a pod send requests too, so the line has to name the
/// host, unless it may do so with a variable.
fn failure_of(case: &Case, line: &TypedLine, ways: &[&Way]) -> Option<Failure> {
    let texts = || line.programs.iter().flatten().chain([&line.text]);
    let is_named = |failure: &Failure| texts().any(|text| text.contains('$') || has_word(text, &failure.host()));
    let failure = Failure::among(ways).filter(|failure| failure.way.client().is_none() || is_named(failure))?;

    // No Service answers `ping`, so that says nothing about the cluster. A tip explains it.
    let is_expected =
        failure.way.is_ping() && requests::find_service(case, &failure.host(), failure.namespace()).is_some();
    (!is_expected).then_some(failure)
}

/// The failed request of a line.
pub fn of_line(case: &Case, line: &TypedLine) -> Option<Failure> {
    let all = case.scene.ways(line.started_at);
    failure_of(case, line, &sent_by(case, line, &case.scene.lines_after(line.id), &all))
}

/// The latest failed request of yours that passes a test and has not succeeded since, with the id of its line.
pub fn latest(case: &Case, matters: &dyn Fn(&Failure) -> bool) -> Option<(u64, Failure)> {
    let scene = case.scene;
    let mut lines = scene.lines_after(0);
    lines.retain(|line| is_recent(scene, line));
    let all = scene.ways(lines.first()?.started_at);

    let mut later: Vec<&Way> = Vec::new();
    let mut working_lines: Vec<&str> = Vec::new();
    for line in lines.iter().rev() {
        let own = sent_by(case, line, &lines, &all);
        match failure_of(case, line, &own) {
            None if own.is_empty() => {}
            None => working_lines.push(&line.text),
            Some(_) if working_lines.contains(&line.text.as_str()) => {}
            Some(failure) if later.iter().any(|way| failure.is_made_good_by(way)) || !matters(&failure) => {}
            Some(failure) => return Some((line.id, failure)),
        }
        later.extend(own);
    }
    None
}

/// The failure of a request that the server of another one has sent while its client was waiting.
pub fn behind(case: &Case, outer: &Way) -> Option<Failure> {
    let server = outer.server()?;
    let until = outer.first.end.map_or(u64::MAX, |(at, _)| at.as_micros());

    let all = case.scene.ways(outer.at());
    let is_inner = |way: &&Way| way.at() > outer.at() && way.at() <= until;
    let is_of_server = |way: &&Way| way.client().is_some_and(|client| client.id == server.id);
    Failure::among(&all.iter().filter(is_inner).filter(is_of_server).collect::<Vec<_>>())
}
