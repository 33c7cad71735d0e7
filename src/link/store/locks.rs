//! Web Locks that another tab can ask for. The browser releases a lock when its page ends, in whatever way.

use js_sys::{Function, Object, Promise, Reflect};
pub use page::cluster::Claim;
use std::{cell::Cell, rc::Rc};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::{JsFuture, spawn_local};

/// How long the previous page of a tab may take to release its lock after a reload, in milliseconds.
const RELOAD: u32 = 400;
/// How long a tab may take to hand its lock over. A phone freezes the tabs in the background.
const HANDOVER: u32 = 3_000;

// `web_sys` has Web Locks only as an unstable API.
#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(catch, js_namespace = ["navigator", "locks"], js_name = request)]
    fn request_lock(name: &str, options: &Object, granted: &JsValue) -> Result<Promise, JsValue>;
    #[wasm_bindgen(catch, js_namespace = AbortSignal)]
    fn timeout(milliseconds: u32) -> Result<JsValue, JsValue>;

    type BroadcastChannel;
    #[wasm_bindgen(catch, constructor)]
    fn new(name: &str) -> Result<BroadcastChannel, JsValue>;
    #[wasm_bindgen(method, js_name = postMessage)]
    fn post_message(this: &BroadcastChannel, message: &str);
    #[wasm_bindgen(method, setter)]
    fn set_onmessage(this: &BroadcastChannel, listener: &JsValue);
    #[wasm_bindgen(method)]
    fn close(this: &BroadcastChannel);
}

/// A lock, until it is dropped.
#[derive(Default)]
pub struct Lock {
    release: Option<Function>,
    channel: Option<BroadcastChannel>,
    is_wanted: Rc<Cell<bool>>,
}

impl Lock {
    /// Whether another tab has asked for it, or has already taken it.
    pub fn is_wanted(&self) -> bool {
        self.is_wanted.get()
    }
}

impl Drop for Lock {
    fn drop(&mut self) {
        self.channel.iter().for_each(BroadcastChannel::close);
        self.release.iter().for_each(resolve);
    }
}

fn resolve(function: &Function) {
    let _ = function.call0(&JsValue::NULL);
}

/// A granted request: the function that releases the lock, and the promise that fails if another tab steals it.
type Grant = (Function, Promise);

async fn request(name: &str, option: &str, value: JsValue) -> Result<Option<Grant>, JsValue> {
    let (options, mut release, mut answer) = (Object::new(), None, None);
    Reflect::set(&options, &option.into(), &value)?;
    let held = Promise::new(&mut |done, _| release = Some(done));
    let granted = Promise::new(&mut |done, _| answer = Some(done));
    let callback = Closure::once_into_js(move |lock: JsValue| {
        let _ = answer.map(|answer| answer.call1(&JsValue::NULL, &lock));
        JsValue::from(lock.is_truthy().then_some(held))
    });
    let ended = request_lock(name, &options, &callback)?;
    let lock = JsFuture::from(Promise::race(&js_sys::Array::of2(&granted, &ended))).await?;
    Ok(release.filter(|_| lock.is_truthy()).map(|release| (release, ended)))
}

async fn acquire(name: &str, claim: Claim, channel: &BroadcastChannel) -> Result<Option<Grant>, JsValue> {
    if let Some(grant) = request(name, "ifAvailable", JsValue::TRUE).await? {
        return Ok(Some(grant));
    }
    if claim == Claim::IfFree {
        return Ok(request(name, "signal", timeout(RELOAD)?).await.unwrap_or(None));
    }
    channel.post_message("wanted");
    match request(name, "signal", timeout(HANDOVER)?).await {
        Ok(grant) => Ok(grant),
        Err(_) => request(name, "steal", JsValue::TRUE).await,
    }
}

/// Gets the lock with a name; `None` if another tab keeps it. `wanted` is called when [`Lock::is_wanted`] begins.
/// Where the browser has no locks, as without HTTPS, every tab gets one.
pub async fn lock(name: &str, claim: Claim, wanted: Rc<dyn Fn()>) -> Option<Lock> {
    let (name, mut lock) = (format!("kubarium {name}"), Lock::default());
    lock.channel = BroadcastChannel::new(&name).ok();
    let Some(channel) = &lock.channel else { return Some(lock) };
    let Ok(grant) = acquire(&name, claim, channel).await else { return Some(lock) };
    let (release, ended) = grant?;
    let is_wanted = Rc::clone(&lock.is_wanted);
    let tell = move || {
        is_wanted.set(true);
        wanted();
    };
    channel.set_onmessage(&Closure::<dyn Fn()>::new(tell.clone()).into_js_value());
    spawn_local(async move {
        if JsFuture::from(ended).await.is_err() {
            tell();
        }
    });
    lock.release = Some(release);
    Some(lock)
}
