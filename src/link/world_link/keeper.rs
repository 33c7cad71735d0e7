//! The current session, with its place in the store.

use crate::base::dom::random_seed;
use crate::link::{
    session::{self, Record},
    store::{self, Browser, Draft, Entry, Origin, heads, locks::Claim},
};
use protocol::{Digest, Frame, Input, Session, Setup, TerminalId};

/// How far a session is from being stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// Only its head is known, until the store has answered.
    Awaited,
    /// It comes from a link or a file, and is only stored once it has opened.
    OnTrial,
    Current,
}

/// What this tab may do with the stored session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// It has not asked for the lock yet.
    Unclaimed,
    Writer,
    /// Another tab writes it, so this one may be outdated.
    Watcher,
    /// It waits for the lock, and then for the stored session.
    Claiming(Claim),
}

pub struct Keeper {
    pub record: Record,
    pub entry: Entry,
    /// See [`Draft::base`].
    pub base: Option<Digest>,
    pub standing: Standing,
    pub role: Role,
    /// Whether it is stored even without inputs.
    pub is_pinned: bool,
}

impl Keeper {
    pub fn new(entry: Entry, session: Session, standing: Standing) -> Self {
        Self { record: Record::of(session), entry, base: None, standing, role: Role::Unclaimed, is_pinned: false }
    }

    /// A session that is not in the store yet.
    pub fn unstored(session: Session, origin: Origin) -> Self {
        let standing = if origin == Origin::Opened { Standing::OnTrial } else { Standing::Current };
        Self::new(store::get().new_entry(session::name(&session), origin), session, standing)
    }

    /// The session of the head under this key, or else a new one with the world `first`.
    pub fn of_head(key: &str, first: Setup) -> Self {
        match heads::read(store::get(), key) {
            Some((entry, head)) => Self::new(entry, head, Standing::Awaited),
            None => Self::unstored(Session::fresh(random_seed(), first), Origin::Own),
        }
    }

    /// # Errors
    /// If the draft has no valid session.
    pub fn of_draft(Draft { entry, course, base }: Draft) -> Result<Self, String> {
        let record = Record::continuing(course.map_err(|unreadable| unreadable.reason)?);
        Ok(Self { record, entry, base, standing: Standing::Current, role: Role::Unclaimed, is_pinned: true })
    }

    /// Takes the stored session if it has something new. Returns whether it has.
    pub fn catch_up(&mut self, stored: Option<Self>) -> bool {
        let is_awaited = self.standing == Standing::Awaited;
        if is_awaited {
            self.standing = Standing::Current;
        }
        let Some(stored) = stored else { return false };
        let is_new =
            is_awaited || ![self.base, Some(self.record.course().digest())].contains(&Some(stored.entry.digest));
        if is_new {
            *self = stored;
        } else {
            self.base = stored.base;
        }
        is_new
    }

    pub fn may_write(&self) -> bool {
        matches!(self.role, Role::Unclaimed | Role::Writer)
    }

    /// How the tab has to ask for the lock now, if at all. No other tab knows a session without a head.
    pub fn claim(&self, first: Setup) -> Option<Claim> {
        match self.role {
            Role::Claiming(claim) => Some(claim),
            Role::Unclaimed if self.standing != Standing::OnTrial && !self.is_default(first) => Some(Claim::IfFree),
            _ => None,
        }
    }

    fn is_worth_storing(&self) -> bool {
        self.is_pinned || self.base.is_some() || self.is_touched()
    }

    /// What to write for it.
    pub fn draft(&self) -> Option<Draft> {
        let is_worth = self.standing == Standing::Current && self.is_worth_storing();
        is_worth.then(|| Draft::of(self.entry.touched(store::get().browser().now()), self.record.course(), self.base))
    }

    /// Whether it is the world `first`, which a page has chosen, and has never had an input.
    pub fn is_default(&self, first: Setup) -> bool {
        let is_new = self.standing == Standing::Current && !self.is_worth_storing();
        is_new && self.lab().is_none() && self.setup() == first
    }

    /// Makes it the session that a reload opens. The world `first` without inputs leaves the choice to the next page.
    pub fn write_head(&self, first: Setup) {
        match self.standing {
            Standing::OnTrial => {}
            _ if self.is_default(first) => heads::write(store::get(), None),
            _ => {
                let inputs = self.entry.inputs.max(self.record.session().log.len() as u32);
                heads::write(store::get(), Some((&Entry { inputs, ..self.entry.clone() }, self.record.session())));
            }
        }
    }

    /// Whether this session has any inputs. Traffic alone is no work, and the front page starts it by itself.
    pub fn is_touched(&self) -> bool {
        self.record
            .session()
            .log
            .iter()
            .any(|logged| !matches!(logged.input, Input::Traffic { .. } | Input::TrafficRate { .. }))
    }

    /// The lab of this session.
    pub fn lab(&self) -> Option<String> {
        self.record.session().lab.as_ref().map(|lab| lab.name.clone())
    }

    /// The world that the learner has chosen, or that of the lab if it has Kubernetes.
    pub fn setup(&self) -> Setup {
        let session = self.record.session();
        match &session.lab {
            Some(lab) => lab.kubernetes.map_or(session.setup, |nodes| {
                if nodes.is_plain() { Setup::BareNodes(nodes) } else { Setup::Kubernetes(nodes) }
            }),
            None => session.setup,
        }
    }

    pub fn session(&self) -> Session {
        self.record.session().clone()
    }

    /// Continues with another course of the same session.
    pub fn replace(&mut self, session: Session) {
        self.record = Record::of(session);
    }

    /// The lines typed at a terminal since it was last opened, oldest first.
    pub fn lines(&self, of: TerminalId) -> Vec<String> {
        let mut lines = Vec::new();
        for logged in &self.record.session().log {
            match &logged.input {
                Input::Submit { terminal, text } if *terminal == of => lines.push(text.clone()),
                Input::CloseTerminal { terminal } if *terminal == of => lines.clear(),
                _ => {}
            }
        }
        lines
    }

    /// Updates the world time and the finished commands.
    pub fn advance(&mut self, frame: &Frame) {
        self.record.advance(frame.now);
        frame.commands.iter().for_each(|command| self.record.end(command));
    }
}
