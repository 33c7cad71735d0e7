//! Connects a flow of the crate `page`, which takes events and returns effects, to views and to the browser.

use leptos::prelude::*;

/// A handle to a flow that can be copied. Views read the flow with [`Self::select`], and change it with [`Self::send`].
pub trait FlowLink: Copy + Send + Sync + 'static {
    type Flow: Send + Sync + 'static;
    type Event;
    type Effect;

    /// The signal that holds the flow.
    fn flow(self) -> RwSignal<Self::Flow>;

    /// Calls the flow's `handle` with its other inputs, such as the time.
    fn handle(self, flow: &mut Self::Flow, event: Self::Event) -> Vec<Self::Effect>;

    /// Does what the flow asks for. This may send further events.
    fn carry_out(self, effect: Self::Effect);

    /// Gives the flow an event, and carries out its effects. Does nothing once the flow's owner has ended.
    fn send(self, event: Self::Event) {
        untrack(|| {
            let effects = self.flow().try_update(|flow| self.handle(flow, event));
            effects.into_iter().flatten().for_each(|effect| self.carry_out(effect));
        });
    }

    /// A part of the state. A view that reads it is drawn again only if that part changes.
    fn select<T: PartialEq + Send + Sync + 'static>(
        self,
        part: impl Fn(&Self::Flow) -> T + Send + Sync + 'static,
    ) -> Memo<T> {
        Memo::new(move |_| self.flow().with(&part))
    }

    /// A part of the state as it is now, without following its changes.
    fn peek<T>(self, part: impl FnOnce(&Self::Flow) -> T) -> T {
        self.flow().with_untracked(part)
    }
}
