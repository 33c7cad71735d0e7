//! Scales a workload with a command in the console.

use crate::link::world_link::{ConsoleFacet, PanelFacet};
use crate::views::hooks::after;
use leptos::prelude::*;
use picture::panel::actions::scale;
use protocol::timeline::TimelineRequest;
use protocol::{PromptState, Subject};

/// How many milliseconds the page gets to hear of a change after its command has ended.
const REPORTED_MS: u64 = 1_500;

/// The command of the latest press, until a command has reached the cluster; a context.
#[derive(Clone, Copy, Default)]
pub struct UnansweredPress(pub RwSignal<Option<String>>);

/// What a button does with the number of replicas that the workload has now.
type Press = Box<dyn FnOnce(u32)>;

/// The number beside − and +; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Scaling {
    world: ConsoleFacet,
    /// What the workload wants, or what you have just asked for, so that quick presses add up. `None` without a workload.
    pub replicas: Memo<Option<u32>>,
    asked: RwSignal<Option<u32>>,
    unanswered: UnansweredPress,
    /// Whether the records on the page are those of an earlier moment.
    is_past: Memo<bool>,
    /// The presses that wait for the records of the present.
    waiting: StoredValue<Vec<Press>, LocalStorage>,
}

impl Scaling {
    /// `stored` is the number in the workload's record.
    pub fn new(stored: Memo<Option<u32>>) -> Self {
        let world = ConsoleFacet::from_context();
        let asked = RwSignal::new(None);
        world.on_reset(move || asked.set(None));

        // Once the console is idle, the record decides again, because the command may have failed.
        let is_busy = Memo::new(move |_| {
            let is_running = world.prompt.read().as_ref().is_none_or(|prompt| prompt.state == PromptState::Running);
            is_running || world.queued.get() > 0
        });
        Effect::new(move || {
            if asked.read().is_some() && !is_busy.get() {
                after(REPORTED_MS, move || asked.set(None));
            }
        });

        let replicas = Memo::new(move |_| stored.get().map(|stored| asked.get().unwrap_or(stored)));
        let objects = PanelFacet::from_context().inside.objects;
        let is_past = Memo::new(move |_| objects.read().open().is_some_and(|objects| objects.is_past));

        let waiting = StoredValue::new_local(Vec::new());
        let scaling = Self { world, replicas, asked, unanswered: expect_context(), is_past, waiting };
        Effect::watch(move || is_past.get(), move |_, _, _| scaling.run_waiting(), false);
        scaling
    }

    /// Returns to the present, and then calls `press` with the number of replicas, if the workload still exists.
    pub fn press(self, press: impl FnOnce(u32) + 'static) {
        self.waiting.write_value().push(Box::new(press));
        if self.is_past.get_untracked() {
            // The player also shows the past, of which `look_at` knows nothing.
            self.world.timeline(TimelineRequest::LookAt(None));
        }
        self.run_waiting();
    }

    fn run_waiting(self) {
        if self.is_past.get_untracked() {
            return;
        }
        let presses = std::mem::take(&mut *self.waiting.write_value());
        for press in presses {
            if let Some(replicas) = self.replicas.get_untracked() {
                press(replicas);
            }
        }
    }

    /// Runs the command, and returns it.
    pub fn ask(self, subject: &Subject, replicas: u32) -> String {
        let command = scale(subject, replicas);
        self.asked.set(Some(replicas));
        self.unanswered.0.set(Some(command.clone()));
        self.world.scale(subject.clone(), command.clone());
        command
    }
}
