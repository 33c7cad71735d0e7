//! Signals, memos and effects like those of Leptos, but compiled only once.
//!
//! Leptos instantiates its machinery for every value type and every closure, about a kilobyte each time, and the page
//! has some fifty value types. Here, the machinery is only instantiated for one type, a value behind a pointer, and
//! each value type only adds the access to its own value. Names and behavior are the same as in Leptos, so a file
//! selects one of them with `use`.

use leptos::prelude::{self as whole, AnyView, Get, GetUntracked, GetValue, IntoAny, Notify, Track};
use std::{
    any::Any,
    marker::PhantomData,
    sync::{Arc, PoisonError, RwLock},
};

/// A value whose type only its handle knows, behind the lock that Leptos requires.
type Cell = Arc<dyn Any + Send + Sync>;

fn lock<T: 'static>(cell: &Cell) -> &RwLock<T> {
    let Some(lock) = cell.downcast_ref() else { unreachable!("a handle knows the type of its cell") };
    lock
}

fn look<T: 'static, U>(cell: &Cell, see: impl FnOnce(&T) -> U) -> U {
    see(&lock::<T>(cell).read().unwrap_or_else(PoisonError::into_inner))
}

/// A value that notifies its readers of changes; a handle that can be copied.
pub struct RwSignal<T> {
    cell: whole::RwSignal<Cell>,
    of: PhantomData<fn() -> T>,
}

impl<T> Clone for RwSignal<T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<T> Copy for RwSignal<T> {}

impl<T: Default + Send + Sync + 'static> Default for RwSignal<T> {
    fn default() -> Self {
        Self::new(T::default())
    }
}

impl<T: Send + Sync + 'static> RwSignal<T> {
    pub fn new(value: T) -> Self {
        Self { cell: new_signal(Arc::new(RwLock::new(value))), of: PhantomData }
    }

    /// Subscribes the running effect or memo to changes.
    pub fn track(self) {
        self.cell.track();
    }

    pub fn with<U>(self, see: impl FnOnce(&T) -> U) -> U {
        look(&tracked(self.cell), see)
    }

    pub fn with_untracked<U>(self, see: impl FnOnce(&T) -> U) -> U {
        look(&untracked(self.cell), see)
    }

    pub fn set(self, value: T) {
        self.update(|old| *old = value);
    }

    /// Changes the value in place. Does nothing if the signal's owner was dropped.
    pub fn update(self, change: impl FnOnce(&mut T)) {
        if let Some(cell) = self.cell.try_get_untracked() {
            change(&mut lock::<T>(&cell).write().unwrap_or_else(PoisonError::into_inner));
            tell(self.cell);
        }
    }
}

impl<T: Clone + Send + Sync + 'static> RwSignal<T> {
    pub fn get(self) -> T {
        self.with(T::clone)
    }

    pub fn get_untracked(self) -> T {
        self.with_untracked(T::clone)
    }
}

/// A signal for code that may only read it.
pub struct ReadSignal<T>(RwSignal<T>);

impl<T> Clone for ReadSignal<T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<T> Copy for ReadSignal<T> {}

impl<T> From<RwSignal<T>> for ReadSignal<T> {
    fn from(signal: RwSignal<T>) -> Self {
        Self(signal)
    }
}

impl<T: Send + Sync + 'static> ReadSignal<T> {
    /// Subscribes the running effect or memo to changes.
    pub fn track(self) {
        self.0.track();
    }

    pub fn with<U>(self, see: impl FnOnce(&T) -> U) -> U {
        self.0.with(see)
    }

    pub fn with_untracked<U>(self, see: impl FnOnce(&T) -> U) -> U {
        self.0.with_untracked(see)
    }
}

impl<T: Clone + Send + Sync + 'static> ReadSignal<T> {
    pub fn get(self) -> T {
        self.0.get()
    }

    pub fn get_untracked(self) -> T {
        self.0.get_untracked()
    }
}

#[inline(never)]
fn new_signal(cell: Cell) -> whole::RwSignal<Cell> {
    whole::RwSignal::new(cell)
}

#[inline(never)]
fn tracked(cell: whole::RwSignal<Cell>) -> Cell {
    cell.get()
}

#[inline(never)]
fn untracked(cell: whole::RwSignal<Cell>) -> Cell {
    cell.get_untracked()
}

#[inline(never)]
fn tell(cell: whole::RwSignal<Cell>) {
    cell.notify();
}

/// A derived value, which only notifies its readers if the result differs.
pub struct Memo<T> {
    /// Incremented when the result differs.
    turn: whole::Memo<u32>,
    cell: whole::StoredValue<Cell>,
    of: PhantomData<fn() -> T>,
}

impl<T> Clone for Memo<T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<T> Copy for Memo<T> {}

impl<T: PartialEq + Send + Sync + 'static> Memo<T> {
    pub fn new(compute: impl Fn(()) -> T + Send + Sync + 'static) -> Self {
        let cell: Cell = Arc::new(RwLock::new(None::<T>));
        let kept = cell.clone();
        let differs = move || {
            let value = Some(compute(()));
            let mut kept = lock::<Option<T>>(&kept).write().unwrap_or_else(PoisonError::into_inner);
            let differs = *kept != value;
            *kept = value;
            differs
        };
        let (turn, cell) = new_memo(cell, Box::new(differs));
        Self { turn, cell, of: PhantomData }
    }

    pub fn with<U>(self, see: impl FnOnce(&T) -> U) -> U {
        self.look(self.fresh(true), see)
    }

    pub fn with_untracked<U>(self, see: impl FnOnce(&T) -> U) -> U {
        self.look(self.fresh(false), see)
    }

    fn fresh(self, track: bool) -> Cell {
        fresh(self.turn, self.cell, track)
    }

    fn look<U>(self, cell: Cell, see: impl FnOnce(&T) -> U) -> U {
        look(&cell, |value: &Option<T>| {
            let Some(value) = value else { unreachable!("a memo computes before it is read") };
            see(value)
        })
    }
}

impl<T: Clone + PartialEq + Send + Sync + 'static> Memo<T> {
    pub fn get(self) -> T {
        self.with(T::clone)
    }

    pub fn get_untracked(self) -> T {
        self.with_untracked(T::clone)
    }
}

#[inline(never)]
fn new_memo(cell: Cell, differs: Box<dyn Fn() -> bool + Send + Sync>) -> (whole::Memo<u32>, whole::StoredValue<Cell>) {
    let turn = move |turn: Option<&u32>| turn.copied().unwrap_or(0).wrapping_add(u32::from(differs()));
    (whole::Memo::new(turn), whole::StoredValue::new(cell))
}

/// The cell of a memo, after recomputing it if one of its dependencies has changed.
#[inline(never)]
fn fresh(turn: whole::Memo<u32>, cell: whole::StoredValue<Cell>, track: bool) -> Cell {
    let _ = if track { turn.get() } else { turn.get_untracked() };
    cell.get_value()
}

/// Runs immediately, and again whenever a value it has read changes.
pub struct Effect;

impl Effect {
    #[expect(clippy::new_ret_no_self, reason = "the name that Leptos gives it; nobody needs the handle")]
    pub fn new(run: impl FnMut(()) + 'static) {
        new_effect(Box::new(run));
    }
}

#[inline(never)]
fn new_effect(mut run: Box<dyn FnMut(())>) {
    whole::Effect::new(move |_: Option<()>| run(()));
}

/// Converts a view, an optional view or a list of views to a single type.
pub trait IntoLiveView {
    fn into_live_view(self) -> AnyView;
}

impl IntoLiveView for AnyView {
    fn into_live_view(self) -> AnyView {
        self
    }
}

impl IntoLiveView for Vec<AnyView> {
    fn into_live_view(self) -> AnyView {
        self.into_any()
    }
}

impl<V: IntoAny> IntoLiveView for Option<V> {
    fn into_live_view(self) -> AnyView {
        self.map_or_else(|| ().into_any(), IntoAny::into_any)
    }
}

/// A list of views.
pub fn each<V: IntoAny>(views: impl IntoIterator<Item = V>) -> Vec<AnyView> {
    views.into_iter().map(IntoAny::into_any).collect()
}

/// A part of a view that is redrawn when a value it has read changes.
pub fn live_view<V: IntoLiveView>(mut draw: impl FnMut() -> V + Send + 'static) -> Box<dyn FnMut() -> AnyView + Send> {
    Box::new(move || draw().into_live_view())
}

/// A text in a view or an attribute that is updated when a value it has read changes.
pub fn live_text<S: Into<String>>(mut say: impl FnMut() -> S + Send + 'static) -> Box<dyn FnMut() -> String + Send> {
    Box::new(move || say().into())
}

/// An attribute that only exists while it has a value.
pub fn live_option<S: Into<String>>(
    mut say: impl FnMut() -> Option<S> + Send + 'static,
) -> Box<dyn FnMut() -> Option<String> + Send> {
    Box::new(move || say().map(Into::into))
}

/// An attribute or a class that only exists while a condition is true.
pub fn live_flag(is: impl FnMut() -> bool + Send + 'static) -> Box<dyn FnMut() -> bool + Send> {
    Box::new(is)
}

/// An event handler.
pub fn on<E: 'static>(act: impl FnMut(E) + 'static) -> Box<dyn FnMut(E)> {
    Box::new(act)
}

#[cfg(test)]
mod tests {
    use super::{Memo, RwSignal};
    use leptos::prelude::Owner;

    #[test]
    fn a_memo_only_notifies_its_readers_of_a_different_result() {
        let owner = Owner::new();
        owner.with(|| {
            let (number, runs) = (RwSignal::new(1), RwSignal::new(0));
            let large = Memo::new(move |_| number.get() > 2);
            let words = Memo::new(move |_| {
                runs.update(|runs| *runs += 1);
                if large.get() { "large" } else { "small" }
            });
            for (value, expected, runs_expected) in [(1, "small", 1), (2, "small", 1), (3, "large", 2), (4, "large", 2)]
            {
                number.set(value);
                assert_eq!((words.get(), runs.get_untracked()), (expected, runs_expected), "{value}");
            }
        });
    }

    #[test]
    fn a_signal_without_its_owner_ignores_updates() {
        let owner = Owner::new();
        let signal = owner.with(|| RwSignal::new(1));
        owner.cleanup();
        signal.update(|_| panic!("there is nothing to change"));
    }
}
