//! Runs the task of [`page::cluster::saving`] with the browser's timers and locks.

use super::{Core, Phase, WorldLink};
use crate::base::lazy::wasm_split;
use crate::link::store::{self, Draft, Web, locks};
use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use leptos::prelude::{UpdateValue, WithValue};
use page::cluster::Claim;
use page::cluster::saving::{self, Next, Round, Tab};
use std::{pin::Pin, rc::Rc};
use wasm_bindgen_futures::spawn_local;
use wasm_split_helpers::SplitLoaderError;

/// The pause between two rounds, in milliseconds.
const PAUSE: u32 = 300;
/// How many pauses the first command gets once its code has arrived.
const ANSWERING: u32 = 2;
/// How often a caller that waits for the task looks at it, in milliseconds.
const POLL: u32 = 20;

type Exchange = for<'a> fn(&'a WorldLink, &'a mut Round) -> Pin<Box<dyn Future<Output = ()> + 'a>>;

// A visit that stores nothing never loads this part.
#[wasm_split(library, fallible)]
fn load_exchange() -> Result<Exchange, SplitLoaderError> {
    Ok(|world, round| Box::pin(saving::exchange(world, round)))
}

impl Tab<'static, Web> for WorldLink {
    fn with<T>(&self, event: impl FnOnce(&mut Core) -> T) -> T {
        self.act(event)
    }

    async fn lock(&self, id: &str, claim: Claim) -> bool {
        let world = *self;
        let lock = locks::lock(&format!("session {id}"), claim, Rc::new(move || world.act(Core::store_soon))).await;

        let is_granted = lock.is_some();
        self.inner.update_value(|inner| inner.lock = lock);
        is_granted
    }

    fn is_lock_wanted(&self) -> bool {
        self.inner.with_value(|inner| inner.lock.as_ref().is_some_and(locks::Lock::is_wanted))
    }

    fn unlock(&self) {
        self.inner.update_value(|inner| inner.lock = None);
    }
}

impl WorldLink {
    pub(super) fn start_saving(self) {
        spawn_local(async move {
            loop {
                self.yield_to_first_answer().await;

                let mut round = self.act(Core::begin_round);
                if round.needs_database {
                    match load_exchange().await {
                        Ok(exchange) => exchange(&self, &mut round).await,
                        Err(_) => self.act(|core| core.exchange_failed(&mut round)),
                    }
                }

                match self.act(|core| core.end_round(round)) {
                    Next::End => return,
                    Next::Round => {}
                    Next::RoundAfterPause => TimeoutFuture::new(PAUSE).await,
                }
            }
        });
    }

    /// Leaves the network to the first command of a new session. If the page closes meanwhile, `store::guard` keeps
    /// its inputs.
    async fn yield_to_first_answer(self) {
        let is_loading = || !self.can_answer.get_untracked() && self.phase.get_untracked() == Phase::Ready;
        let mut rest = 0;
        while self.core().can_put_off_saving() && (is_loading() || rest > 0) {
            rest = if is_loading() { ANSWERING } else { rest - 1 };
            TimeoutFuture::new(PAUSE).await;
        }
    }

    /// Waits until the current session is written, or has failed to be.
    pub async fn saved(self) {
        let receipt = self.act(Core::save);
        while !self.core().is_saved(receipt) {
            TimeoutFuture::new(POLL).await;
        }
    }

    /// Takes over, and waits until the world is ready or has failed.
    pub async fn taken_over(self) {
        self.wake();
        self.take_over();
        while self.core().is_catching_up() {
            TimeoutFuture::new(POLL).await;
        }
    }

    /// The sessions that are not written.
    pub fn unwritten(self) -> Vec<Draft> {
        self.core().post();
        store::get().unwritten()
    }
}
