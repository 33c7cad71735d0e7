//! The session as the browser stores it: a seed and an input log, as text with a limited size.

use crate::provenance::Section;
use base64::{
    Engine,
    engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD},
};
use protocol::{CommandView, Digest, EtcdRelease, Logged, MadeUp, Nodes, SESSION_LIMITS, Session, Setup};
use std::sync::Arc;

/// The world with which your Kubernetes begins.
pub const TOUR: Setup = Setup::Serving(Nodes::FEW);

/// Kubernetes without an application.
pub const EMPTY: Setup = Setup::Kubernetes(Nodes::FEW);

/// The prefix of the part after `#` in an address with a session.
pub const LINK: &str = "s=";
/// Longer links are damaged by some mail and chat programs.
pub const LINK_BYTES: usize = 48_000;
/// The largest file of a session, with room for line breaks.
pub const FILE_BYTES: usize = SESSION_LIMITS.bytes / 2 * 3;
/// Why a text that is not even in base64 is refused.
pub const NO_SESSION: &str = "it is not a stored cluster at all";

/// Postcard's encoding of stored data.
pub fn encode(value: &impl serde::Serialize) -> Vec<u8> {
    let Ok(bytes) = protocol::encode(value) else { unreachable!("only lists of unknown length have no encoding") };
    bytes
}

/// Encodes a session as the part of an address after `#`.
///
/// # Errors
/// If it is too large for a link.
pub fn to_link(session: &Session) -> Result<String, String> {
    let text = URL_SAFE_NO_PAD.encode(encode(&crate::kept::without_content(session.clone())));
    if text.len() > LINK_BYTES {
        return Err(format!("this cluster is too large for one ({} kB)", text.len() / 1000));
    }
    Ok(format!("{LINK}{text}"))
}

/// Decodes a session from the text after [`LINK`] in an address, which is untrusted input.
///
/// # Errors
/// See [`from_text`].
pub fn from_link(text: &str) -> Result<Session, String> {
    // Mail and chat programs take the punctuation after a link for a part of it.
    let mut words = text.split(|letter: char| !letter.is_ascii_alphanumeric() && !matches!(letter, '-' | '_'));
    let text = words.next().filter(|text| !text.is_empty()).ok_or(NO_SESSION)?;
    if text.len() > LINK_BYTES {
        return Err(format!("it is longer than {} kB", LINK_BYTES / 1000));
    }
    let bytes = URL_SAFE_NO_PAD.decode(text).map_err(|_| "it is damaged or cut short")?;
    Session::read(&bytes)
}

/// Encodes a session as the text of its file.
pub fn to_text(session: &Session) -> String {
    STANDARD.encode(encode(session))
}

/// Decodes a session from stored text, which is untrusted input.
///
/// # Errors
/// Describes why the world cannot accept the session.
pub fn from_text(text: &str) -> Result<Session, String> {
    // Editors and mail programs wrap long lines.
    let text: String = text.lines().map(str::trim).collect();
    if text.len() / 4 * 3 > SESSION_LIMITS.bytes {
        return Err(format!("it is larger than {} bytes", SESSION_LIMITS.bytes));
    }
    // Links use an alphabet with two different characters, and no padding.
    let bytes = STANDARD.decode(&text).or_else(|_| URL_SAFE_NO_PAD.decode(&text));
    let bytes = bytes.map_err(|_| NO_SESSION)?;
    Session::read(&bytes)
}

/// A session without what has happened in it.
pub fn head(session: &Session) -> Session {
    Session { lab: session.lab.clone(), more: session.more.clone(), ..Session::fresh(session.seed, session.setup) }
}

/// The initial number of members in a session's world.
pub fn members_at_first(session: &Session) -> u8 {
    match (&session.lab, session.setup) {
        (Some(lab), _) => lab.kubernetes.map_or(lab.members, |nodes| nodes.control_planes),
        (None, Setup::Etcd { members }) => members,
        (None, Setup::Bare) => 0,
        (None, Setup::ControlPlane) => 1,
        (None, Setup::Kubernetes(nodes) | Setup::BareNodes(nodes) | Setup::AtWork(nodes) | Setup::Serving(nodes)) => {
            nodes.control_planes
        }
    }
}

/// A session with its digest after each input, so that comparing two of its states never reads its files again.
#[derive(Clone, Debug)]
pub struct Course {
    session: Session,
    /// The first one is that of its world alone.
    digests: Vec<Digest>,
    bytes: usize,
}

impl Course {
    pub fn of(session: Session) -> Arc<Self> {
        let names = session.names.iter().map(|name| 15 + name.owner.len() + name.name.len());
        let bytes = session.log.iter().map(cost).chain(names).sum::<usize>() + 20 * session.ended.len();
        let mut inputs = session.log.iter();
        let digests = std::iter::successors(session.digest_at(0), |digest| Some(digest.with(inputs.next()?))).collect();
        Arc::new(Self { session, digests, bytes })
    }

    pub fn session(&self) -> &Session {
        &self.session
    }

    /// An upper estimate of the encoded size of what happened in it.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    /// The same as [`Session::digest`].
    pub fn digest(&self) -> Digest {
        self.digests[self.session.log.len()]
    }

    /// The number of inputs after which it had this digest, if it ever had.
    pub fn inputs_at(&self, digest: Digest) -> Option<usize> {
        self.digests.iter().rposition(|own| *own == digest)
    }
}

/// The session that is being recorded.
pub struct Record {
    course: Arc<Course>,
    /// The world time when it was opened.
    opened_at: u64,
    /// The number of inputs that it had then.
    opened_inputs: usize,
    /// The ids of the commands whose ends it knows. A frame also has a command when something else about it has changed.
    ended_commands: Vec<u64>,
    full: bool,
}

impl Record {
    /// Continues a session.
    pub fn of(session: Session) -> Self {
        Self::continuing(Course::of(session))
    }

    /// The same for a session from the store.
    pub fn continuing(course: Arc<Course>) -> Self {
        let (opened_at, opened_inputs) = (course.session.now, course.session.log.len());
        Self { course, opened_at, opened_inputs, ended_commands: Vec::new(), full: false }
    }

    /// Its current state, which later inputs do not change.
    pub fn course(&self) -> Arc<Course> {
        Arc::clone(&self.course)
    }

    /// Whether its world has begun on this page.
    pub fn is_new(&self) -> bool {
        self.opened_at == 0
    }

    pub fn session(&self) -> &Session {
        &self.course.session
    }

    /// Whether later inputs are missing, because a limit was reached.
    pub fn is_full(&self) -> bool {
        self.full
    }

    /// Whether an input would be added.
    pub fn has_room_for(&self, logged: &Logged) -> bool {
        !self.full && self.course.bytes + cost(logged) <= SESSION_LIMITS.bytes
    }

    /// Adds an input. Once a limit is reached, nothing more is added, because a log with a gap would replay
    /// differently. Returns whether this call has reached the limit.
    pub fn add(&mut self, logged: Logged) -> bool {
        if self.full {
            return false;
        }
        let cost = cost(&logged);
        if self.course.bytes + cost > SESSION_LIMITS.bytes
            || self.course.session.log.len() >= SESSION_LIMITS.inputs
            || logged.at > SESSION_LIMITS.now
        {
            self.full = true;
            return true;
        }
        let course = Arc::make_mut(&mut self.course);
        course.digests.push(course.digest().with(&logged));
        course.bytes += cost;
        course.session.now = course.session.now.max(logged.at);
        course.session.log.push(logged);
        false
    }

    /// Records that a command has ended. Commands that had ended when the session was opened are already recorded.
    pub fn end(&mut self, command: &CommandView) {
        let Some(ended) = command.stored_end() else { return };
        let Err(position) = self.ended_commands.binary_search(&command.id) else { return };
        self.ended_commands.insert(position, command.id);

        // While the clock is paused, a new command ends at the very time of the opening.
        let has_new_input = self.course.session.log.len() > self.opened_inputs;
        let is_new = ended.at > self.opened_at || ended.at == self.opened_at && has_new_input;
        let room = !self.full && self.course.session.ended.len() < SESSION_LIMITS.inputs;
        if room && is_new {
            let course = Arc::make_mut(&mut self.course);
            course.session.ended.push(ended);
            course.bytes += 20;
        }
    }

    /// Records a generated name that was typed.
    pub fn name(&mut self, name: MadeUp) {
        let room = !self.full && self.course.session.names.len() < SESSION_LIMITS.inputs;
        if room && !self.course.session.names.contains(&name) {
            let course = Arc::make_mut(&mut self.course);
            course.bytes += 15 + name.owner.len() + name.name.len();
            course.session.names.push(name);
        }
    }

    /// See [`Session::attribute_to_page`].
    pub fn attribute_to_page(&mut self, logged: &Logged) {
        Arc::make_mut(&mut self.course).session.attribute_to_page(logged);
    }

    /// Records that a step of its note is done.
    pub fn finish_step(&mut self, id: &str) {
        Arc::make_mut(&mut self.course).session.finish_step(id);
    }

    pub fn write_section(&mut self, section: &impl Section) {
        section.write(&mut Arc::make_mut(&mut self.course).session);
    }

    pub fn remove_section<S: Section>(&mut self) {
        S::remove(&mut Arc::make_mut(&mut self.course).session);
    }

    /// Updates the world time. A full record is not updated, because later inputs are missing.
    pub fn advance(&mut self, now: u64) {
        if !self.full {
            let course = Arc::make_mut(&mut self.course);
            course.session.now = course.session.now.max(now.min(SESSION_LIMITS.now));
        }
    }
}

/// The maximum encoded size of an input: its text, the two numbers before it, and their lengths.
fn cost(logged: &Logged) -> usize {
    use protocol::Input;
    32 + match &logged.input {
        Input::Submit { text, .. } => text.len(),
        Input::Keys { keys, .. } => keys.len(),
        Input::Fault { component, .. } => component.len(),
        Input::Traffic { namespace, service, .. } | Input::TrafficRate { namespace, service, .. } => {
            namespace.len() + service.len()
        }
        Input::Files(parcel) => parcel.files.iter().fold(parcel.gzip.0.len(), |sum, file| sum + file.path.len() + 10),
        Input::Fetched { address, gzip } => address.len() + gzip.0.len(),
        Input::Link { one, other, .. } => one.len() + other.len(),
        Input::Outside(message) => message.len(),
        Input::Disks(archive) => archive.0.len(),
        Input::Interrupt { .. }
        | Input::EndOfInput { .. }
        | Input::Drop { .. }
        | Input::Delay { .. }
        | Input::OpenTerminal { .. }
        | Input::CloseTerminal { .. }
        | Input::Resize { .. } => 0,
    }
}

/// What people call a world.
pub fn kind(setup: Setup) -> &'static str {
    match setup {
        Setup::Etcd { members: 1 } => "One etcd member",
        Setup::Etcd { members: 5 } => "Five etcd members",
        Setup::Etcd { .. } => "Three etcd members",
        Setup::Bare => "A bare machine",
        Setup::ControlPlane => "A kubeadm control plane",
        Setup::BareNodes(nodes) if nodes.is_plain() => "Plain machines",
        Setup::BareNodes(_) => "Bare nodes",
        _ if setup.nodes().is_some_and(Nodes::is_highly_available) => "Highly available Kubernetes",
        Setup::AtWork(_) | Setup::Serving(_) => "Kubernetes with web",
        Setup::Kubernetes(_) => "Kubernetes",
    }
}

/// The first name of a session in the store. It includes the release of etcd, unless that is the current one.
pub fn name(session: &Session) -> String {
    match (&session.lab, session.etcd_release()) {
        (Some(lab), _) => lab.name.clone(),
        (None, Some(release)) if release != EtcdRelease::CURRENT => {
            format!("{} (etcd {})", kind(session.setup), release.name())
        }
        (None, _) if session.has_add_ons() => format!("{} for your notes", kind(session.setup)),
        (None, _) => kind(session.setup).to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::{CommandState, Ended, Input, LabSetup, Nodes, Setup, TerminalId};

    fn submit(at: u64, text: &str) -> Logged {
        Logged { at, input: Input::Submit { terminal: TerminalId(0), text: text.into() } }
    }

    #[test]
    fn a_session_can_be_stored_and_read() {
        let mut record = Record::of(Session::fresh(7, Setup::Bare));
        assert!(!record.add(submit(5, "etcdctl put a b")));
        record.advance(9);
        assert_eq!(record.course().digest(), record.session().digest());
        let text = to_text(record.session());
        assert_eq!(from_text(&text).as_ref(), Ok(record.session()));
    }

    #[test]
    fn a_name_has_the_release_of_etcd_unless_that_is_the_current_one() {
        let on = |release| name(&Session::fresh(7, Setup::default()).with_etcd(Some(release)));
        assert_eq!(on(EtcdRelease::V3_4), "Three etcd members (etcd 3.4)");
        assert_eq!(on(EtcdRelease::CURRENT), "Three etcd members");
    }

    #[test]
    fn a_link_that_is_cut_anywhere_says_so() {
        let mut record = Record::of(Session::fresh(7, Setup::Bare));
        record.add(submit(5, "etcdctl put a b"));
        let link = to_link(record.session()).unwrap();

        for end in link.len() - 8..link.len() {
            assert_eq!(from_link(&link[LINK.len()..end]).unwrap_err(), "it is damaged or cut short", "{end}");
        }
    }

    #[test]
    fn a_session_can_be_shared_as_a_link() {
        let mut record = Record::of(Session::fresh(u64::MAX, Setup::default()));
        record.add(submit(5, "etcdctl put greeting '¿?~ÿ>'"));
        let link = to_link(record.session()).expect("it is short");
        assert!(link.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"=-_".contains(&byte)), "{link}");
        assert_eq!(link.strip_prefix(LINK).map(from_link), Some(Ok(record.session().clone())));
        check_not("A".repeat(LINK_BYTES + 1).as_str(), from_link, "longer than");
        for after in [".", ").", ",", "%3E", "%22;", "%E3%80%82"] {
            assert_eq!(from_link(&format!("{}{after}", &link[LINK.len()..])).as_ref(), Ok(record.session()), "{after}");
        }
        check_not("%20", from_link, "not a stored cluster");
        check_not("AAAA", from_link, "another version");
        record.add(submit(6, &"x".repeat(LINK_BYTES)));
        assert!(to_link(record.session()).is_err_and(|reason| reason.contains("too large")));
    }

    fn check_refused(text: &str, part: &str) {
        check_not(text, from_text, part);
    }

    fn check_not(text: &str, read: fn(&str) -> Result<Session, String>, part: &str) {
        let found = read(text);
        assert!(found.as_ref().is_err_and(|error| error.contains(part)), "{found:?} does not say {part:?}");
    }

    #[test]
    fn invalid_sessions_are_rejected_with_a_reason() {
        check_refused("{\"not\": \"base64\"}", "not a stored cluster");
        check_refused(&STANDARD.encode([0xff; 40]), "another version");
        let cut = protocol::encode(&Session::fresh(1, Setup::default())).expect("plain data can be written");
        check_refused(&STANDARD.encode(&cut[..3]), "cut short");
        check_refused(&"A".repeat(SESSION_LIMITS.bytes * 2), "larger than");
        let mut session = Session::fresh(1, Setup::default());
        session.version = 9;
        check_refused(&to_text(&session), "another version");
    }

    #[test]
    fn a_full_record_reports_its_limit_once() {
        let mut record = Record::of(Session::fresh(1, Setup::default()));
        let long = "x".repeat(SESSION_LIMITS.bytes / 2);
        assert!(!record.add(submit(1, &long)));
        assert!(record.add(submit(2, &long)));
        assert!(!record.add(submit(3, "small")), "a gap would replay another story");
        record.advance(100);
        assert_eq!(record.session().log.len(), 1);
        assert_eq!(record.session().now, 1);
        assert_eq!(record.session().check(), Ok(()));
    }

    #[test]
    fn a_record_contains_results_and_typed_generated_names() {
        let command = |at| CommandView {
            has_messages: false,
            number: Some(1),
            container: None,
            id: at,
            terminal: TerminalId(0),
            text: "etcdctl get a".into(),
            state: CommandState::Ended { code: 1, at, digest: 7 },
            started_at: 3,
        };
        let mut record = Record::of(Session::fresh(1, Setup::default()));
        record.add(submit(5, "etcdctl get a"));
        record.end(&command(6));
        record.end(&CommandView { has_messages: true, ..command(6) });
        let name = MadeUp { owner: "web-".into(), ordinal: 2, name: "x8k2p".into() };
        record.name(name.clone());
        record.name(name.clone());
        record.advance(9);
        let stored = from_text(&to_text(record.session())).expect("it is a session");
        assert_eq!(stored.ended, [Ended { terminal: TerminalId(0), at: 6, code: 1, digest: 7 }]);
        assert_eq!(stored.names, [name]);
        let mut again = Record::of(stored);
        again.end(&command(6));
        again.end(&command(12));
        assert_eq!(again.session().ended.len(), 2, "the page hears of all commands again after a reload");
    }

    fn check_members(session: &Session, expected: u8) {
        assert_eq!(members_at_first(session), expected, "{session:?}");
    }

    #[test]
    fn the_setup_determines_the_initial_number_of_members() {
        let own = |setup| Session::fresh(1, setup);
        check_members(&own(Setup::Etcd { members: 5 }), 5);
        check_members(&own(Setup::Bare), 0);
        check_members(&own(Setup::ControlPlane), 1);
        check_members(&own(Setup::Kubernetes(Nodes::FEW)), 1);
        check_members(&own(Setup::Kubernetes(Nodes::HIGHLY_AVAILABLE)), 3);
        let lab = LabSetup { members: 1, ..LabSetup::default() };
        check_members(&Session::of_lab(1, lab), 1);
    }

    #[test]
    fn the_clock_of_a_record_stays_within_the_limit() {
        let mut record = Record::of(Session::fresh(1, Setup::default()));
        record.advance(u64::MAX);
        assert_eq!(record.session().check(), Ok(()));
    }
}
