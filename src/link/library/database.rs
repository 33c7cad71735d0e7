//! The library in IndexedDB. Each request is one transaction, so a tab that dies leaves the old session or the new one.

use super::merge::{self, Merge};
use super::{Draft, Entry, Reply, Request, Written, new_id};
use idb::{
    DatabaseEvent, Error, Factory, ObjectStore, ObjectStoreParams, Transaction, TransactionMode, TransactionResult,
};
use js_sys::Uint8Array;
use wasm_bindgen::{JsCast, JsValue};

const NAME: &str = "kubarium";
/// The cache of `js/checkpoints.js`.
const CHECKPOINTS: &str = "kubarium-checkpoints";
/// The object stores by id: an [`Entry`] in postcard's encoding, and the session as the text of its file.
const STORES: [&str; 2] = ["entries", "sessions"];
/// The number of inputs from which the browser is asked to keep the data, which some browsers ask the learner.
const WORTH_KEEPING: u32 = 20;

pub(super) async fn answer(request: Request) -> Result<Reply, String> {
    const REFUSED: &str = "the browser's storage is full or disabled";
    if let Ok(Some(reply)) = attempt(&request).await {
        return Ok(reply);
    }
    // Sessions matter more than their checkpoints.
    if let Ok(deleting) = Factory::new().and_then(|factory| factory.delete(CHECKPOINTS)) {
        let _ = deleting.await;
    }
    attempt(&request).await.ok().flatten().ok_or_else(|| REFUSED.to_owned())
}

/// `None` if the browser has aborted the transaction.
async fn attempt(request: &Request) -> Result<Option<Reply>, Error> {
    let mut opening = Factory::new()?.open(NAME, Some(1))?;
    opening.on_upgrade_needed(|event| {
        for name in STORES {
            // Without a store, every transaction fails.
            let _ = event.database().and_then(|database| database.create_object_store(name, ObjectStoreParams::new()));
        }
    });
    let database = opening.await?;
    let is_read = matches!(request, Request::List | Request::Read(_));
    let transaction =
        database.transaction(&STORES, if is_read { TransactionMode::ReadOnly } else { TransactionMode::ReadWrite });
    // It closes after the transaction.
    database.close();
    let transaction = transaction?;
    let reply = perform(&transaction, request).await?;
    Ok((transaction.await? == TransactionResult::Committed).then_some(reply))
}

async fn perform(transaction: &Transaction, request: &Request) -> Result<Reply, Error> {
    let (entries, sessions) = (transaction.object_store(STORES[0])?, transaction.object_store(STORES[1])?);
    match request {
        Request::List => {
            let mut all: Vec<Entry> = entries.get_all(None, None)?.await?.iter().filter_map(decode).collect();
            all.sort_unstable_by_key(|entry| std::cmp::Reverse(entry.changed_at));
            return Ok(Reply::Entries(all));
        }
        Request::Read(id) => {
            let text = sessions.get(JsValue::from(id))?.await?.and_then(|text| text.as_string());
            let draft = |(entry, text): (Entry, String)| Draft { base: Some(entry.digest), entry, text: text.into() };
            return Ok(Reply::Found(entry(&entries, id).await?.zip(text).map(draft)));
        }
        Request::Write(draft) => return write(&entries, &sessions, draft).await.map(Reply::Written),
        Request::Rename(id, name) => {
            if let Some(entry) = entry(&entries, id).await? {
                put(&entries, &Entry { name: name.clone(), ..entry }).await?;
            }
        }
        Request::Delete(id) => {
            entries.delete(JsValue::from(id))?.await?;
            sessions.delete(JsValue::from(id))?.await?;
        }
    }
    Ok(Reply::Written(Written::Stored))
}

async fn write(entries: &ObjectStore, sessions: &ObjectStore, draft: &Draft) -> Result<Written, Error> {
    let (mut new, mut written, mut inputs) = (draft.entry.clone(), Written::Stored, 0);
    if let Some(stored) = entry(entries, &new.id).await? {
        inputs = stored.inputs;
        match merge::of(draft, &stored) {
            Merge::Skip => return Ok(Written::Outdated),
            Merge::Replace if stored.digest == new.digest => new = Entry { size: new.size, ..stored },
            Merge::Replace => new.name = stored.name,
            Merge::KeepBoth => {
                new = Entry { id: new_id(), name: format!("{} (copy)", stored.name), ..new };
                written = Written::Copied(new.clone());
            }
        }
    }
    sessions.put(&JsValue::from(&*draft.text), Some(&JsValue::from(&new.id)))?.await?;
    put(entries, &new).await?;
    if inputs < WORTH_KEEPING && new.inputs >= WORTH_KEEPING {
        // A page without HTTPS cannot ask.
        let storage = crate::base::dom::window().map(|window| window.navigator().storage());
        let _ = storage.filter(|storage| !storage.is_undefined()).map(|storage| storage.persist());
    }
    Ok(written)
}

async fn entry(entries: &ObjectStore, id: &str) -> Result<Option<Entry>, Error> {
    Ok(entries.get(JsValue::from(id))?.await?.as_ref().and_then(decode))
}

async fn put(entries: &ObjectStore, entry: &Entry) -> Result<(), Error> {
    let bytes = Uint8Array::from(protocol::encode(entry).unwrap_or_default().as_slice());
    entries.put(&bytes, Some(&JsValue::from(&entry.id)))?.await.map(drop)
}

fn decode(value: &JsValue) -> Option<Entry> {
    protocol::decode(&value.dyn_ref::<Uint8Array>()?.to_vec()).ok()
}
