//! A browser in memory, whose writes can fail. Native tests run the page in it.

use crate::store::Browser;
use crate::store::tables::{Table, Transaction, Trouble};
use std::cell::{Cell, RefCell};
use std::{
    collections::BTreeMap,
    rc::Rc,
    task::{Context, Poll, Waker},
};

type Rows = BTreeMap<(Table, String), Rc<[u8]>>;

/// What the tabs of a browser share.
#[derive(Clone, Default)]
pub struct Profile {
    pub values: RefCell<BTreeMap<String, String>>,
    pub rows: RefCell<Rows>,
    /// The size from which a value or a row is refused.
    pub value_limit: Cell<Option<usize>>,
    pub row_limit: Cell<Option<usize>>,
    pub has_no_database: Cell<bool>,
    /// The bytes of all writes.
    pub written: Cell<usize>,
    /// How often the page has asked to keep its data, and to delete caches.
    pub persist_requests: Cell<usize>,
    pub room_requests: Cell<usize>,
    pub last_id: Cell<u64>,
    /// Milliseconds since 1970.
    pub now: Cell<u64>,
    /// How many hours the learner's clock is ahead of UTC.
    pub hours_ahead: Cell<i64>,
    /// The number of deployments so far.
    pub build: Cell<u32>,
}

impl Profile {
    fn accepts(&self, limit: &Cell<Option<usize>>, size: usize) -> bool {
        self.written.set(self.written.get() + size);
        limit.get().is_none_or(|limit| size < limit)
    }

    pub fn repair(&self) {
        self.value_limit.set(None);
        self.row_limit.set(None);
        self.has_no_database.set(false);
    }
}

/// Runs a function of the store to its end.
pub fn run<T>(future: impl Future<Output = T>) -> T {
    let mut future = std::pin::pin!(future);
    loop {
        if let Poll::Ready(value) = future.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
            return value;
        }
    }
}

/// Lets other tasks run, or the page close.
async fn pause() {
    let mut has_paused = false;
    std::future::poll_fn(|_| if std::mem::replace(&mut has_paused, true) { Poll::Ready(()) } else { Poll::Pending })
        .await;
}

impl Browser for &Profile {
    fn get(&self, key: &str) -> Option<String> {
        self.values.borrow().get(key).cloned()
    }

    fn set(&self, key: &str, value: &str) -> bool {
        let is_accepted = self.accepts(&self.value_limit, value.len());
        self.values.borrow_mut().extend(is_accepted.then(|| (key.to_owned(), value.to_owned())));
        is_accepted
    }

    fn remove(&self, key: &str) {
        self.values.borrow_mut().remove(key);
    }

    fn keys(&self, prefix: &str) -> Vec<String> {
        self.values.borrow().keys().filter(|key| key.starts_with(prefix)).cloned().collect()
    }

    fn now(&self) -> u64 {
        self.now.get()
    }

    fn day_of(&self, moment: u64) -> u32 {
        let local = moment.saturating_add_signed(self.hours_ahead.get() * 3_600_000);
        (local / 86_400_000).try_into().unwrap_or(u32::MAX)
    }

    fn build(&self) -> String {
        self.build.get().to_string()
    }

    fn random(&self) -> u64 {
        self.last_id.set(self.last_id.get() + 1);
        // As in a real browser, the order of the keys says nothing about their age.
        self.last_id.get().reverse_bits()
    }

    async fn begin(&self, _: bool) -> Result<impl Transaction, Trouble> {
        pause().await;
        if self.has_no_database.get() {
            Err(Trouble::Refused)
        } else {
            Ok(Open { profile: self, rows: self.rows.clone() })
        }
    }

    async fn make_room(&self) {
        self.room_requests.update(|count| count + 1);
    }

    fn persist(&self) {
        self.persist_requests.update(|count| count + 1);
    }
}

struct Open<'a> {
    profile: &'a Profile,
    rows: RefCell<Rows>,
}

fn is_in(key: &(Table, String), table: Table, range: Option<[&str; 2]>) -> bool {
    key.0 == table && range.is_none_or(|[first, last]| (first..=last).contains(&key.1.as_str()))
}

impl Transaction for Open<'_> {
    async fn values(&self, table: Table, range: Option<[&str; 2]>) -> Result<Vec<Vec<u8>>, Trouble> {
        Ok(self.rows.borrow().iter().filter(|(key, _)| is_in(key, table, range)).map(|(_, row)| row.to_vec()).collect())
    }

    async fn put(&self, table: Table, key: &str, value: &[u8]) -> Result<(), Trouble> {
        self.rows.borrow_mut().insert((table, key.to_owned()), value.into());
        self.profile.accepts(&self.profile.row_limit, value.len()).then_some(()).ok_or(Trouble::Refused)
    }

    async fn delete(&self, table: Table, range: [&str; 2]) -> Result<(), Trouble> {
        self.rows.borrow_mut().retain(|key, _| !is_in(key, table, Some(range)));
        Ok(())
    }

    async fn commit(self) -> Result<(), Trouble> {
        self.profile.rows.swap(&self.rows);
        pause().await;
        Ok(())
    }
}
