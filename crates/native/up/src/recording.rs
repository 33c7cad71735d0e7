//! Records the session of a running world.

use protocol::{FromWorld, SESSION_LIMITS, Session};

/// The bytes that a session needs for an entry besides its encoded content, at most.
const OVERHEAD: usize = 32;
/// The most bytes of a session that nobody has asked for yet.
const UNASKED_MAX: usize = 16 << 20;

/// A session that grows until it reaches the limits.
pub struct Recording {
    session: Session,
    bytes: usize,
    bytes_max: usize,
    is_full: bool,
}

impl Recording {
    pub fn of(session: Session, records_all: bool) -> Self {
        Self {
            session,
            bytes: 1024,
            bytes_max: if records_all { SESSION_LIMITS.bytes } else { UNASKED_MAX },
            is_full: false,
        }
    }

    /// Takes note of a message of the driver.
    pub fn see(&mut self, message: &FromWorld) {
        match message {
            _ if self.is_full => {}
            FromWorld::Logged(logged) => {
                self.bytes += OVERHEAD + protocol::encode(logged).map_or(0, |bytes| bytes.len());
                self.is_full = self.bytes > self.bytes_max || self.session.log.len() == SESSION_LIMITS.inputs;
                self.session.now = logged.at;
                if !self.is_full {
                    self.session.log.push(logged.clone());
                }
            }
            FromWorld::MadeUp(name) if !self.session.names.contains(name) => {
                self.bytes += OVERHEAD + name.owner.len() + name.name.len();
                self.session.names.push(name.clone());
            }
            FromWorld::Frame(frame) => {
                for command in &frame.commands {
                    if let Some(ended) = command.stored_end() {
                        // A new window hears of the latest commands again.
                        if !self.session.ended.contains(&ended) {
                            self.session.ended.push(ended);
                        }
                    }
                }
            }
            _ => {}
        }
    }

    /// A line that says where the recording has ended, if it has.
    pub fn describe_cut(&self) -> Option<String> {
        let (seconds, size) = (self.session.now / 1_000_000, self.bytes.min(self.bytes_max) >> 20);
        let cure = if self.bytes_max == UNASKED_MAX { " With --save, kubarium up records more." } else { "" };
        self.is_full.then(|| {
            format!("kubarium: The session is cut: it was full with {size} MiB when the cluster was {seconds} s old.{cure}\n")
        })
    }

    /// The session until `now`, or until it was full.
    pub fn until(&self, now: u64) -> Session {
        Session { now: if self.is_full { self.session.now } else { now }, ..self.session.clone() }
    }

    /// The session's world without its inputs.
    pub fn beginning(&self) -> Session {
        Session { more: self.session.more.clone(), ..Session::fresh(self.session.seed, self.session.setup) }
    }
}
