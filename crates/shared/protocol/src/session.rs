//! A session is a seed and an input log: replaying them gives the same world, bit for bit. In later releases, the world
//! may differ, but the inputs keep their meaning.
//!
//! The stored form is the fields of [`Session`] in postcard's encoding. Version 5 ended with `lab`. Later
//! additions go into `more`, each under its own tag. A release preserves sections with unknown tags, so the version
//! changes only when ignoring a section would misread the session. New variants of the enums in this module are only
//! added at the end.

use crate::record::Author;
use crate::{EtcdRelease, Input, LabSetup, Nodes, Revision, TerminalId};
use fnv1a::Fnv64;
use serde::{Deserialize, Serialize};

/// The version of the session's format.
pub const SESSION_VERSION: u32 = 6;

/// The oldest version that can be read: that of the first release.
const OLDEST_VERSION: u32 = 5;

/// The tag of the section with [`Session::epoch`].
const EPOCH: u32 = 1;
/// The tag of the empty section for [`Session::has_alias_k`].
const ALIAS_K: u32 = 2;
// `docs/internals/sessions.md` lists all tags, with those that belong to the page.
/// The tag of the section with [`Session::etcd_release`].
const ETCD_RELEASE: u32 = 5;
/// The tag of the section with [`Session::revision`].
const REVISION: u32 = 6;
/// The tag of a section for each input that the page has given: see [`Session::author_of`].
const BY_PAGE: u32 = 7;
/// The tag of the empty section for [`Session::has_etcd_variables`].
const ETCD_VARIABLES: u32 = 12;
/// The tag of the empty section for [`Session::has_alias_etcdctl`].
const ALIAS_ETCDCTL: u32 = 13;
/// The tag of a section for each of [`Session::finished_steps`]: eight bytes of time, and the ID.
const FINISHED_STEP: u32 = 16;
/// The tag of the empty section of a session whose cluster begins with add-ons.
const ADD_ONS: u32 = 50;
/// The latest epoch: the year 2200.
const EPOCH_MAX: u64 = 7_258_118_400;

/// Limits on a session, which is untrusted input when it comes from storage or a link.
#[derive(Clone, Copy, Debug)]
pub struct SessionLimits {
    /// The encoded size in bytes.
    pub bytes: usize,
    /// The number of inputs in the log.
    pub inputs: usize,
    /// The world time in microseconds: twenty years.
    pub now: u64,
    /// The number of etcd members.
    pub members: u8,
}

/// The limits that the world accepts.
pub const SESSION_LIMITS: SessionLimits =
    SessionLimits { bytes: 64 << 20, inputs: 1_000_000, now: 20 * 365 * 24 * 3600 * 1_000_000, members: 7 };

/// Everything that determines a world.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Session {
    /// The [`SESSION_VERSION`] of the build that wrote it. The world upgrades an older session when it replays it.
    pub version: u32,
    /// The seed of all random numbers of the world.
    pub seed: u64,
    pub setup: Setup,
    /// The inputs, oldest first.
    pub log: Vec<Logged>,
    /// The world time when the session was stored.
    pub now: u64,
    /// The lab of this session; its world replaces the one in `setup`.
    pub lab: Option<LabSetup>,
    /// The commands that have ended, in order for each terminal.
    pub ended: Vec<Ended>,
    /// Generated names that occur in the input.
    pub names: Vec<MadeUp>,
    /// Sections added by later releases, by tag.
    pub more: Vec<(u32, Vec<u8>)>,
}

/// The result of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ended {
    pub terminal: TerminalId,
    pub at: u64,
    pub code: i32,
    /// The digest of the command's output, without the parts that differ each time: see `shell::Finished`.
    pub digest: u32,
}

impl Ended {
    /// The digest of a command whose output is mixed with that of a background job.
    pub const UNKNOWN_OUTPUT: u32 = u32::MAX;

    /// Whether two runs of a command have had the same result, as far as that is known.
    pub fn has_result_of(&self, other: &Self) -> bool {
        let is_output_known = self.digest != Self::UNKNOWN_OUTPUT && other.digest != Self::UNKNOWN_OUTPUT;
        self.code == other.code && (self.digest == other.digest || !is_output_known)
    }
}

/// A generated name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MadeUp {
    /// The part before the generated one, which identifies its owner: `web-6d4cf56db6-`.
    pub owner: String,
    /// The number of names generated for this owner before it.
    pub ordinal: u32,
    /// The generated part.
    pub name: String,
}

/// The world to build.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Setup {
    /// An etcd cluster with this many members: 1, 3, 5 or 7.
    Etcd { members: u8 },
    /// A machine without running servers or an installed etcd. The learner downloads etcd or sets it up as a service.
    Bare,
    /// A control plane node in kubeadm's layout: the kubelet runs etcd as a static pod, with TLS.
    ControlPlane,
    /// A Kubernetes cluster as set up by kubeadm, with an etcd member on each control plane node.
    Kubernetes(Nodes),
    /// The same nodes before `kubeadm` has run: each has a kubelet and a container runtime, but there is no cluster.
    /// [Plain machines](Nodes::plain) do not even have these.
    BareNodes(Nodes),
    /// A running Kubernetes cluster: every node is ready, and three pods of the Deployment `web` are running before the
    /// learner starts.
    AtWork(Nodes),
    /// Like [`Setup::AtWork`], with the Service `website` in front of these pods. It is not named `web`, so that
    /// `kubectl expose deployment web` works.
    Serving(Nodes),
}

impl Setup {
    /// The client port and the peer port of a member of [`Setup::Etcd`], by its index from 0 to 6. All share one machine.
    pub fn etcd_ports(member: usize) -> (u16, u16) {
        let offset = match member {
            0 => 0,
            1..6 => (member as u16 + 1) * 10_000,
            // There is no port 72379. Stored sessions know the seventh member at 6843.
            _ => 4_464,
        };
        (offset + 2379, offset + 2380)
    }

    /// Whether the world is one of kubeadm or of plain machines, where you cannot choose the release of etcd.
    pub fn has_fixed_etcd(self) -> bool {
        !matches!(self, Self::Etcd { .. } | Self::Bare)
    }

    /// The nodes of the world, if it has any.
    pub fn nodes(self) -> Option<Nodes> {
        match self {
            Self::Kubernetes(nodes) | Self::BareNodes(nodes) | Self::AtWork(nodes) | Self::Serving(nodes) => {
                Some(nodes)
            }
            Self::Etcd { .. } | Self::Bare | Self::ControlPlane => None,
        }
    }
}

impl Default for Setup {
    /// The cluster described in the notes.
    fn default() -> Self {
        Self::Etcd { members: 3 }
    }
}

/// An input and the time it took effect.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Logged {
    pub at: u64,
    pub input: Input,
}

/// Identifies the beginning of a session: its world, and its inputs up to some point. Every release computes the same.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Digest(pub u64);

impl Digest {
    /// The digest after one more input.
    #[must_use]
    pub fn with(self, input: &Logged) -> Self {
        self.add(&crate::encode(input).unwrap_or_default())
    }

    fn add(self, bytes: &[u8]) -> Self {
        Self(Fnv64(self.0).bytes(bytes).0)
    }
}

impl Session {
    /// The digest of its world and its first inputs; `None` if it has fewer.
    pub fn digest_at(&self, inputs: usize) -> Option<Digest> {
        (inputs <= self.log.len()).then(|| self.digest_of(&self.log[..inputs]))
    }

    /// The digest of its world and all its inputs.
    pub fn digest(&self) -> Digest {
        self.digest_of(&self.log)
    }

    fn digest_of(&self, log: &[Logged]) -> Digest {
        let world = crate::encode(&(self.seed, self.setup, &self.lab)).unwrap_or_default();
        let epoch = self.epoch().map(u64::to_le_bytes);
        let first = Digest(Fnv64::EMPTY.0).add(&world).add(epoch.as_slice().as_flattened());
        let first = first.add(self.section(ETCD_RELEASE).unwrap_or_default());
        log.iter().fold(first, Digest::with)
    }

    fn section(&self, wanted: u32) -> Option<&[u8]> {
        self.more.iter().find(|(tag, _)| *tag == wanted).map(|(_, section)| section.as_slice())
    }

    /// When its world began, in seconds since 1970. Only worlds that serve real clients have a date of their own.
    pub fn epoch(&self) -> Option<u64> {
        Some(u64::from_le_bytes(self.section(EPOCH)?.try_into().ok()?).min(EPOCH_MAX))
    }

    /// Makes it the session of a world that serves real clients, and that begins at this time.
    #[must_use]
    pub fn serving_from(mut self, epoch: u64) -> Self {
        self.more.insert(0, (EPOCH, epoch.to_le_bytes().to_vec()));
        self
    }

    /// Whether the shells at its terminals begin with `alias k=kubectl`.
    pub fn has_alias_k(&self) -> bool {
        self.more.iter().any(|(tag, _)| *tag == ALIAS_K)
    }

    /// Gives a new session the alias `k`. In a session with inputs, this could change their results.
    #[must_use]
    pub fn with_alias_k(mut self) -> Self {
        self.more.push((ALIAS_K, Vec::new()));
        self
    }

    /// Whether the shells at its terminals begin with an alias that gives `etcdctl` the certificates of kubeadm.
    pub fn has_alias_etcdctl(&self) -> bool {
        self.section(ALIAS_ETCDCTL).is_some()
    }

    /// Gives a new session that alias, if its world begins with Kubernetes.
    #[must_use]
    pub fn with_alias_etcdctl(mut self) -> Self {
        if self.has_kubernetes() {
            self.more.push((ALIAS_ETCDCTL, Vec::new()));
        }
        self
    }

    /// Whether its cluster begins with the [add-ons](crate::add_ons) that other people's notes expect.
    pub fn has_add_ons(&self) -> bool {
        self.section(ADD_ONS).is_some()
    }

    /// Gives a new session these add-ons, if its world is a Kubernetes cluster without an application.
    #[must_use]
    pub fn with_add_ons(mut self) -> Self {
        if self.lab.is_none() && matches!(self.setup, Setup::Kubernetes(_)) {
            self.more.push((ADD_ONS, Vec::new()));
        }
        self
    }

    /// Whether its shells begin with the variables that the tutorials of etcd.io expect, such as `ENDPOINTS`.
    pub fn has_etcd_variables(&self) -> bool {
        self.section(ETCD_VARIABLES).is_some()
    }

    /// Gives a new session these variables, if its world is an etcd cluster without a lab.
    #[must_use]
    pub fn with_etcd_variables(mut self) -> Self {
        if self.lab.is_none() && matches!(self.setup, Setup::Etcd { .. }) {
            self.more.push((ETCD_VARIABLES, Vec::new()));
        }
        self
    }

    /// The release of etcd that it names, or that its lab names. In a world with nodes, etcd is always kubeadm's.
    ///
    /// Without a name, the world is that of the time before sessions had one: etcd alone is [`EtcdRelease::UNNAMED`], and
    /// the `etcdctl` of a node still restores snapshots.
    pub fn etcd_release(&self) -> Option<EtcdRelease> {
        match &self.lab {
            Some(lab) => lab.etcd_release(),
            None => crate::decode(self.section(ETCD_RELEASE)?).ok(),
        }
    }

    /// Names the release of a new session without a lab, or names none.
    #[must_use]
    pub fn with_etcd(mut self, release: Option<EtcdRelease>) -> Self {
        self.more.retain(|(tag, _)| *tag != ETCD_RELEASE);
        self.more.extend(release.and_then(|release| crate::encode(&release).ok()).map(|bytes| (ETCD_RELEASE, bytes)));
        self
    }

    /// The revision of the simulation in which it began.
    pub fn revision(&self) -> Revision {
        // `check` refuses a damaged section.
        self.section(REVISION).and_then(|bytes| crate::decode(bytes).ok()).unwrap_or(Revision::UNRECORDED)
    }

    /// Makes it a session that began in this revision.
    #[must_use]
    pub fn with_revision(mut self, revision: Revision) -> Self {
        self.more.retain(|(tag, _)| *tag != REVISION);
        if revision != Revision::UNRECORDED
            && let Ok(bytes) = crate::encode(&revision)
        {
            self.more.push((REVISION, bytes));
        }
        self
    }

    /// The lab, incident or exam task to which it belongs.
    pub fn exercise(&self) -> Option<&LabSetup> {
        self.lab.as_ref().filter(|lab| lab.note().is_none())
    }

    /// The world time and the ID of each step of its note that is done.
    pub fn finished_steps(&self) -> impl Iterator<Item = (u64, &str)> {
        self.more.iter().filter_map(finished_step).filter(|(at, _)| *at <= self.now)
    }

    /// Records that a step is done now.
    pub fn finish_step(&mut self, id: &str) {
        self.more.push((FINISHED_STEP, [&self.now.to_le_bytes()[..], id.as_bytes()].concat()));
    }

    /// Who has given an input of its log. Without a record, it counts as the learner's.
    pub fn author_of(&self, logged: &Logged) -> Author {
        let is_by_page = self.section(BY_PAGE).is_some() && self.more.contains(&by_page(logged));
        if is_by_page { Author::Page } else { Author::Learner }
    }

    /// Records that the page has given an input.
    pub fn attribute_to_page(&mut self, logged: &Logged) {
        self.more.push(by_page(logged));
    }

    /// Puts another input in the place of the one with this index in the log. It keeps its time and its author.
    pub fn replace_input(&mut self, index: usize, input: Input) {
        let old_attribution = by_page(&self.log[index]);
        self.log[index].input = input;

        let new_attribution = by_page(&self.log[index]);
        for section in self.more.iter_mut().filter(|section| **section == old_attribution) {
            section.clone_from(&new_attribution);
        }
    }

    /// A world without any inputs.
    pub fn fresh(seed: u64, setup: Setup) -> Self {
        Self {
            version: SESSION_VERSION,
            seed,
            setup,
            log: Vec::new(),
            now: 0,
            lab: None,
            ended: Vec::new(),
            names: Vec::new(),
            more: Vec::new(),
        }
        .with_revision(Revision::CURRENT)
    }

    /// Decodes a stored session of this release or an earlier one from untrusted bytes.
    ///
    /// # Errors
    /// Describes why the world cannot accept it.
    pub fn read(bytes: &[u8]) -> Result<Self, String> {
        let version = crate::decode(bytes).unwrap_or_default();
        check_version(version)?;
        // Version 5 lacks the last three lists. An empty list is encoded as a zero.
        let missing: &[u8] = if version == 5 { &[0; 3] } else { &[] };
        let session: Self = crate::decode(&[bytes, missing].concat()).map_err(|_| "it is damaged or cut short")?;
        session.check()?;
        Ok(session)
    }

    /// Removes everything after `now`: the inputs from index `inputs` in the log on, and their results.
    pub fn cut(&mut self, inputs: usize, now: u64) {
        for logged in self.log.split_off(inputs.min(self.log.len())) {
            let attribution = by_page(&logged);
            self.more.retain(|section| *section != attribution);
        }
        self.ended.retain(|ended| ended.at <= now);
        self.more.retain(|section| finished_step(section).is_none_or(|(at, _)| at <= now));
        self.now = now;
    }

    /// The initial world of a lab.
    pub fn of_lab(seed: u64, lab: LabSetup) -> Self {
        Self { lab: Some(lab), ..Self::fresh(seed, Setup::default()) }
    }

    /// Whether its world has Kubernetes.
    pub fn has_kubernetes(&self) -> bool {
        match &self.lab {
            Some(lab) => lab.kubernetes.is_some(),
            None => matches!(self.setup, Setup::Kubernetes(_) | Setup::AtWork(_) | Setup::Serving(_)),
        }
    }

    /// The nodes of its world, if it has any.
    pub fn nodes(&self) -> Option<Nodes> {
        match &self.lab {
            Some(lab) => lab.kubernetes,
            None => self.setup.nodes(),
        }
    }

    /// Whether the world can accept this session.
    ///
    /// # Errors
    /// Describes what is wrong with it.
    pub fn check(&self) -> Result<(), String> {
        let limits = SESSION_LIMITS;
        check_version(self.version)?;
        if self.log.len() > limits.inputs {
            return Err(format!("its log holds {} inputs, more than {}", self.log.len(), limits.inputs));
        }
        if self.ended.len() > limits.inputs || self.names.len() > limits.inputs {
            return Err("it tells of more commands than it can hold".into());
        }
        match self.setup {
            Setup::Etcd { members } => check_members(members)?,
            Setup::Kubernetes(nodes) | Setup::AtWork(nodes) | Setup::Serving(nodes) if nodes.is_plain() => {
                return Err("plain machines begin without a cluster".into());
            }
            Setup::Kubernetes(nodes) | Setup::BareNodes(nodes) | Setup::AtWork(nodes) | Setup::Serving(nodes) => {
                nodes.check()?
            }
            Setup::Bare | Setup::ControlPlane => {}
        }
        if self.lab.is_none() && self.section(ETCD_RELEASE).is_some() && self.etcd_release().is_none() {
            return Err("it needs a release of etcd that this version of the site does not have".into());
        }
        if self.section(REVISION).is_some_and(|bytes| crate::decode::<Revision>(bytes).is_err()) {
            return Err("its revision is damaged".into());
        }
        if self.now > limits.now {
            return Err("its clock is past twenty years".into());
        }
        if !self.log.is_sorted_by_key(|entry| entry.at) || self.log.last().is_some_and(|entry| entry.at > self.now) {
            return Err("its inputs are out of order".into());
        }
        self.lab.as_ref().map_or(Ok(()), LabSetup::check)
    }
}

/// It has the digest of the input with its time, because an index would shift when a recovery omits another input.
fn by_page(logged: &Logged) -> (u32, Vec<u8>) {
    (BY_PAGE, Digest(Fnv64::EMPTY.0).with(logged).0.to_le_bytes().to_vec())
}

fn finished_step((tag, bytes): &(u32, Vec<u8>)) -> Option<(u64, &str)> {
    let (at, id) = bytes.split_first_chunk().filter(|_| *tag == FINISHED_STEP)?;
    Some((u64::from_le_bytes(*at), std::str::from_utf8(id).ok()?))
}

pub(crate) fn check_members(members: u8) -> Result<(), String> {
    if matches!(members, 1 | 3 | 5 | 7) && members <= SESSION_LIMITS.members {
        return Ok(());
    }
    Err(format!("a cluster has 1, 3, 5 or 7 members, not {members}"))
}

fn check_version(version: u32) -> Result<(), String> {
    match version {
        OLDEST_VERSION..=SESSION_VERSION => Ok(()),
        _ => Err(format!(
            "it was stored by another version of this site ({version}, not {SESSION_VERSION}), or it is damaged"
        )),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::TerminalId;

    fn check(change: impl FnOnce(&mut Session), expected: Result<(), &str>) {
        let mut session = Session::fresh(1, Setup::default());
        session.now = 10;
        session.log.push(Logged { at: 5, input: Input::Interrupt { terminal: TerminalId(0) } });
        change(&mut session);
        let found = session.check();
        match expected {
            Ok(()) => assert_eq!(found, Ok(())),
            Err(part) => {
                assert!(found.as_ref().is_err_and(|text| text.contains(part)), "{found:?} does not say {part:?}")
            }
        }
    }

    #[test]
    fn a_session_is_refused_in_words_when_it_is_not_one_the_world_can_take() {
        check(|_| {}, Ok(()));
        check(|session| session.version = 99, Err("another version"));
        let members = |members| move |session: &mut Session| session.setup = Setup::Etcd { members };
        check(members(7), Ok(()));
        check(members(2), Err("1, 3, 5 or 7 members"));
        check(members(0), Err("1, 3, 5 or 7 members"));
        check(|session| session.setup = Setup::Bare, Ok(()));
        check(|session| session.setup = Setup::ControlPlane, Ok(()));
        let nodes = |control_planes, workers| {
            move |session: &mut Session| session.setup = Setup::Kubernetes(Nodes::new(control_planes, workers))
        };
        check(nodes(1, 10), Ok(()));
        check(nodes(3, 2), Ok(()));
        check(nodes(2, 2), Err("1 or 3 control plane nodes"));
        check(nodes(1, 0), Err("1 to 100 workers"));
        check(nodes(1, 5_000), Err("1 to 100 workers"));
        check(|session| session.setup = Setup::BareNodes(Nodes::FEW), Ok(()));
        check(|session| session.setup = Setup::AtWork(Nodes::FEW), Ok(()));
        check(|session| session.setup = Setup::AtWork(Nodes { workers: 0, ..Nodes::FEW }), Err("1 to 100 workers"));
        check(|session| session.now = u64::MAX, Err("past twenty years"));
        check(|session| session.more = vec![(REVISION, Vec::new())], Err("revision is damaged"));
        check(|session| session.now = 4, Err("out of order"));
        check(|session| session.log = vec![session.log[0].clone(); 1_000_001], Err("more than 1000000"));
        let lab = |members| LabSetup { name: "first-steps".into(), members, ..LabSetup::default() };
        check(|session| session.lab = Some(lab(3)), Ok(()));
        check(|session| session.lab = Some(lab(4)), Err("1, 3, 5 or 7 members"));
    }

    #[test]
    fn a_lab_s_world_counts_and_not_the_one_it_takes_the_place_of() {
        let lab = |kubernetes| Session::of_lab(1, LabSetup { kubernetes, ..LabSetup::default() });
        let own = Setup::Kubernetes(Nodes::FEW);
        assert!(!Session::fresh(1, Setup::ControlPlane).has_kubernetes());
        assert!(Session::fresh(1, own).has_kubernetes());
        assert!(lab(Some(Nodes::FEW)).has_kubernetes() && !lab(None).has_kubernetes());
        assert!(!Session { setup: own, ..lab(None) }.has_kubernetes());
        assert_eq!(Session { setup: own, ..lab(Some(Nodes::HIGHLY_AVAILABLE)) }.nodes(), Some(Nodes::HIGHLY_AVAILABLE));
    }

    #[test]
    fn the_release_of_etcd_is_stored_and_identifies_the_world() {
        let unnamed = Session::fresh(1, Setup::default());
        let named = unnamed.clone().with_etcd(Some(EtcdRelease::V3_7));
        assert_eq!(unnamed.etcd_release(), None);
        assert_eq!(named.more, [(6, vec![5]), (5, vec![4])]);
        assert_eq!(named.etcd_release(), Some(EtcdRelease::V3_7));
        assert_ne!(named.digest(), unnamed.digest());

        check(|session| session.more.push((ETCD_RELEASE, vec![99])), Err("a release of etcd"));
    }

    #[test]
    fn a_stored_session_is_read_or_refused_in_words() {
        let refused = |bytes: &[u8], part: &str| {
            let found = Session::read(bytes);
            assert!(found.as_ref().is_err_and(|text| text.contains(part)), "{found:?} does not say {part:?}");
        };
        refused(
            &crate::encode(&(7_u32, "of another build")).expect("plain data can be written"),
            "another version of this site (7",
        );
        refused(&[], "damaged");
        refused(&[4, 1, 1], "another version");
        let mut session = Session::fresh(1, Setup::default());
        session.more.push((9, vec![1, 2, 3]));
        let bytes = crate::encode(&session).expect("plain data can be written");
        refused(&bytes[..bytes.len() - 2], "cut short");
        assert_eq!(Session::read(&bytes), Ok(session));
    }

    #[test]
    fn a_session_of_version_5_is_one_without_what_came_later() {
        let old = (
            5_u32,
            7_u64,
            Setup::Bare,
            vec![Logged { at: 3, input: Input::Drop { message: 4 } }],
            9_u64,
            None::<LabSetup>,
        );
        let bytes = crate::encode(&old).expect("plain data can be written");
        let expected = Session { version: 5, log: old.3, now: 9, ..Session::fresh(7, Setup::Bare) };
        assert_eq!(Session::read(&bytes), Ok(expected.with_revision(Revision::UNRECORDED)));
    }
}
