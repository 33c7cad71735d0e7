//! Tabs: for the panes on a phone, and for panes with several views.

use super::{Layout, LayoutEvent, Pane};
use crate::base::{dom, route::Route};
use leptos::prelude::*;
use web_sys::KeyboardEvent;

/// A tab that selects a value.
#[derive(Clone, Copy)]
pub struct Tab<T> {
    pub value: T,
    /// The id of the element that it shows.
    pub panel: &'static str,
    pub label: &'static str,
}

impl<T> Tab<T> {
    /// The id of its button.
    pub fn id(&self) -> String {
        format!("tab-{}", self.panel)
    }
}

/// The tabs of a screen that has room for only one pane.
#[component]
pub fn PaneTabs() -> impl IntoView {
    let layout: Layout = expect_context();
    let tab = move |pane: Pane| {
        let label = match (pane, &*layout.router.route.read()) {
            (Pane::Notes, Route::Playground) => "Editor",
            // The exam has a button for the notes.
            (Pane::Notes, Route::Exam) => "Task",
            _ => pane.label(),
        };
        Tab { value: pane, panel: pane.id(), label }
    };
    let tabs = Signal::derive(move || Pane::ALL.map(tab).to_vec());
    let on_choose = Callback::new(move |pane| layout.send(LayoutEvent::Tab(pane)));

    view! {
        <div class="pane-tabs" hidden=move || !layout.has_tabs()>
            <TabList label="Panes" tabs chosen=layout.tab on_choose />
        </div>
    }
}

/// A list of tabs, with arrow key navigation. The owner of `chosen` shows the panel.
#[component]
pub fn TabList<T>(
    /// The accessible name of the list.
    label: &'static str,
    #[prop(into)] tabs: Signal<Vec<Tab<T>>>,
    #[prop(into)] chosen: Signal<T>,
    on_choose: Callback<T>,
) -> impl IntoView
where
    T: Copy + PartialEq + Send + Sync + 'static,
{
    let handle_key = move |event: KeyboardEvent| {
        let tabs = tabs.get_untracked();
        let place = tabs.iter().position(|tab| tab.value == chosen.get_untracked()).unwrap_or(0);
        let next = match event.key().as_str() {
            "ArrowLeft" => tabs[..place].last().or(tabs.last()),
            "ArrowRight" => tabs.get(place + 1).or(tabs.first()),
            "Home" => tabs.first(),
            "End" => tabs.last(),
            _ => None,
        };
        if let Some(next) = next {
            event.prevent_default();
            on_choose.run(next.value);
            dom::focus(&next.id());
        }
    };

    view! {
        <div class="tabs" role="tablist" aria-label=label on:keydown=handle_key>
            <For each=move || tabs.get() key=|tab| tab.label let:tab>
                <button
                    type="button"
                    role="tab"
                    id=tab.id()
                    aria-controls=tab.panel
                    aria-selected=move || (chosen.get() == tab.value).to_string()
                    tabindex=move || if chosen.get() == tab.value { "0" } else { "-1" }
                    on:click=move |_| on_choose.run(tab.value)
                >
                    {tab.label}
                </button>
            </For>
        </div>
    }
}
