//! Numbers the tasks of a note: its steps, scenes and questions, in the order of the text.

use crate::base::island::{Place, Text};
use leptos::prelude::*;
use lesson::data::Island;
use web_sys::Element;

/// The tasks of the open text; a context.
#[derive(Clone, Copy)]
pub struct Sequence {
    tasks: StoredValue<Vec<Place>>,
    /// Each of these counts its own tasks. There are none while the text is one page.
    pub chapters: RwSignal<Vec<Place>>,
}

impl Sequence {
    pub fn of(text: Text) -> Self {
        let is_task = |island: &Island| matches!(island, Island::Step(_) | Island::Scene(_) | Island::Question(_));
        let tasks = text.islands(|island| is_task(island).then_some(())).into_iter().map(|(place, ())| place);
        Self { tasks: StoredValue::new(tasks.collect()), chapters: RwSignal::default() }
    }

    /// The number of a task, counted from 1. Reactive.
    pub fn number(self, task: Place) -> usize {
        self.counted_with(task).iter().take_while(|other| **other != task.element()).count() + 1
    }

    /// Such as "Step 2 of 4". Reactive.
    pub fn position(self, task: Place) -> String {
        format!("Step {} of {}", self.number(task), self.counted_with(task).len())
    }

    pub fn has_several(self) -> bool {
        self.tasks.read_value().len() > 1
    }

    fn counted_with(self, task: Place) -> Vec<Element> {
        let mut tasks: Vec<Element> = self.tasks.read_value().iter().map(|task| task.element()).collect();
        for chapter in self.chapters.read().iter().map(|chapter| chapter.element()) {
            if chapter.contains(Some(&task.element())) {
                tasks.retain(|other| chapter.contains(Some(other)));
            }
        }
        tasks
    }
}
