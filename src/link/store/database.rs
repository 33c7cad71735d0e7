//! The real browser: IndexedDB, beside the values of [`local`].

use super::{Browser, Table, Transaction, Trouble, local};
use gloo_timers::future::TimeoutFuture;
use idb::{
    DatabaseEvent, Factory, KeyRange, ObjectStore, ObjectStoreParams, Query, TransactionMode, TransactionResult,
};
use js_sys::Uint8Array;
use leptos::{ev, prelude::*};
use std::future::{Future, IntoFuture, poll_fn};
use std::pin::pin;
use std::task::Poll;
use wasm_bindgen::JsValue;

const NAME: &str = "kubarium";
/// Version 1, of release 08b8b677, has the first two object stores.
const VERSION: u32 = 2;
/// In the order of [`Table`].
const STORES: [&str; 5] = ["entries", "sessions", "pieces", "files", "users"];
/// The cache of `js/checkpoints.js`.
const CHECKPOINTS: &str = "kubarium-checkpoints";
/// Safari sometimes never answers a request to open a database.
const OPEN_TIMEOUT_SECONDS: u32 = 30;

/// The browser in which the page runs.
pub struct Web;

impl Browser for Web {
    fn day_of(&self, moment: u64) -> u32 {
        crate::base::dom::day_of(moment)
    }

    fn get(&self, key: &str) -> Option<String> {
        local::read(key)
    }

    fn set(&self, key: &str, value: &str) -> bool {
        local::write(key, value)
    }

    fn remove(&self, key: &str) {
        local::remove(key);
    }

    fn keys(&self, prefix: &str) -> Vec<String> {
        local::keys(prefix)
    }

    fn get_for_tab(&self, key: &str) -> Option<String> {
        local::read_for_tab(key)
    }

    fn set_for_tab(&self, key: &str, value: Option<&str>) {
        local::set_for_tab(key, value);
    }

    fn now(&self) -> u64 {
        js_sys::Date::now() as u64
    }

    fn build(&self) -> String {
        // The worker's folder has a hash of its files in its name.
        let script = crate::base::dom::meta("kubarium-worker").unwrap_or_default();
        script.trim_end_matches("/start-worker.js").to_owned()
    }

    fn random(&self) -> u64 {
        crate::base::dom::random_seed()
    }

    async fn begin(&self, writes: bool) -> Result<impl Transaction, Trouble> {
        let mut opening = factory()?.open(NAME, Some(VERSION)).map_err(refused)?;
        opening.on_upgrade_needed(|event| {
            for name in STORES {
                // This fails for a store that exists. Without one, every transaction fails.
                let _ =
                    event.database().and_then(|database| database.create_object_store(name, ObjectStoreParams::new()));
            }
        });
        let database = with_deadline(opening.into_future()).await?.map_err(refused)?;
        let mode = if writes { TransactionMode::ReadWrite } else { TransactionMode::ReadOnly };
        let transaction = database.transaction(&STORES, mode);
        // It closes after the transaction, so it never blocks the upgrade of a later release.
        database.close();
        Open::new(transaction.map_err(refused)?)
    }

    async fn make_room(&self) {
        if let Ok(Ok(deleting)) = factory().map(|factory| factory.delete(CHECKPOINTS)) {
            let _ = with_deadline(deleting.into_future()).await;
        }
    }

    fn persist(&self) {
        // A page without HTTPS cannot ask.
        let storage = window().navigator().storage();
        if !storage.is_undefined() {
            let _ = storage.persist();
        }
    }
}

fn factory() -> Result<Factory, Trouble> {
    if local::is_lasting() { Factory::new().map_err(refused) } else { Err(Trouble::Refused) }
}

fn refused(error: idb::Error) -> Trouble {
    match error {
        // WebKit bug 277615.
        idb::Error::DomException(exception) if exception.name() == "UnknownError" => Trouble::Disconnected,
        _ => Trouble::Refused,
    }
}

async fn with_deadline<T>(opening: impl Future<Output = T>) -> Result<T, Trouble> {
    let mut opening = pin!(opening);
    // One long timer would also expire while the page is suspended.
    let mut deadline = pin!(async {
        for _ in 0..OPEN_TIMEOUT_SECONDS {
            TimeoutFuture::new(1_000).await;
        }
    });

    poll_fn(|context| match opening.as_mut().poll(context) {
        Poll::Ready(answer) => Poll::Ready(Ok(answer)),
        Poll::Pending => deadline.as_mut().poll(context).map(|()| Err(Trouble::Disconnected)),
    })
    .await
}

/// A transaction until its commit.
struct Open {
    transaction: Option<idb::Transaction>,
    on_page_hide: Option<WindowListenerHandle>,
}

impl Open {
    /// Safari freezes a page that you leave, for its Back button, and an open transaction of that page would block all
    /// later pages. So it is aborted. [`super::guard`] keeps the unwritten work, which the page finds after a reload.
    fn new(transaction: idb::Transaction) -> Result<Self, Trouble> {
        let handle = JsValue::from(transaction);
        let transaction = idb::Transaction::try_from(handle.clone()).map_err(refused)?;

        let on_page_hide = window_event_listener(ev::pagehide, move |event| {
            let abort = || idb::Transaction::try_from(handle.clone()).and_then(idb::Transaction::abort);
            if event.persisted() && abort().is_ok() {
                window_event_listener(ev::pageshow, |_| _ = location().reload());
            }
        });
        Ok(Self { transaction: Some(transaction), on_page_hide: Some(on_page_hide) })
    }

    fn store(&self, table: Table) -> Result<ObjectStore, Trouble> {
        self.transaction.as_ref().ok_or(Trouble::Refused)?.object_store(STORES[table as usize]).map_err(refused)
    }
}

fn query([first, last]: [&str; 2]) -> Result<Query, Trouble> {
    Ok(KeyRange::bound(&first.into(), &last.into(), None, None).map_err(refused)?.into())
}

impl Transaction for Open {
    async fn values(&self, table: Table, range: Option<[&str; 2]>) -> Result<Vec<Vec<u8>>, Trouble> {
        // Release 08b8b677 has stored the files of sessions as strings.
        let bytes =
            |value: JsValue| value.as_string().map_or_else(|| Uint8Array::from(value).to_vec(), String::into_bytes);
        Ok(self
            .store(table)?
            .get_all(range.map(query).transpose()?, None)
            .map_err(refused)?
            .await
            .map_err(refused)?
            .into_iter()
            .map(bytes)
            .collect())
    }

    async fn put(&self, table: Table, key: &str, value: &[u8]) -> Result<(), Trouble> {
        self.store(table)?.put(&Uint8Array::from(value), Some(&key.into())).map_err(refused)?.await.map_err(refused)?;
        Ok(())
    }

    async fn delete(&self, table: Table, range: [&str; 2]) -> Result<(), Trouble> {
        self.store(table)?.delete(query(range)?).map_err(refused)?.await.map_err(refused)
    }

    async fn commit(mut self) -> Result<(), Trouble> {
        let result = self.transaction.take().ok_or(Trouble::Refused)?.await.map_err(refused)?;
        (result == TransactionResult::Committed).then_some(()).ok_or(Trouble::Refused)
    }
}

impl Drop for Open {
    fn drop(&mut self) {
        self.on_page_hide.take().into_iter().for_each(WindowListenerHandle::remove);

        // Otherwise, the browser would commit the first half of a write that has failed.
        let _ = self.transaction.take().map(idb::Transaction::abort);
    }
}
