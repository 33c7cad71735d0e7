//! The choices above the list of labs.

use leptos::prelude::*;
use lesson::exam::LEVELS;
use page::lab_list::{Filters, MINUTES, UNSOLVED};

#[component]
pub fn FilterChoices(
    #[prop(into)] filters: Signal<Filters>,
    /// See [`page::lab_list::exam_choices`].
    exams: [(&'static str, Vec<(String, String)>); 2],
    on_change: Callback<Filters>,
) -> impl IntoView {
    let change = move |set: fn(&mut Filters, String)| {
        Callback::new(move |value| {
            let mut changed = filters.get_untracked();
            set(&mut changed, value);
            on_change.run(changed);
        })
    };

    // Only these controls change the filters, so they need the stored choices just once.
    let stored = filters.get_untracked();
    let exams = exams.map(|(exam, choices)| {
        let option = |(id, label)| view! { <option selected=stored.exam == id value=id>{label}</option> };
        view! { <optgroup label=exam>{choices.into_iter().map(option).collect_view()}</optgroup> }
    });
    let levels = LEVELS.map(|level| view! { <option value=level selected=stored.level == level>{level}</option> });
    let times = MINUTES.map(|most| {
        let is_selected = stored.most_minutes == Some(most);
        view! { <option value=most selected=is_selected>{format!("up to {most} minutes")}</option> }
    });

    view! {
        <Filter label="Exam" on_change=change(|filters, id| filters.exam = id)>{exams}</Filter>
        <Filter label="Level" on_change=change(|filters, level| filters.level = level)>{levels}</Filter>
        <Filter label="Time" on_change=change(|filters, most| filters.most_minutes = most.parse().ok())>{times}</Filter>
        <Filter label="State" on_change=change(|filters, state| filters.hides_solved = state == UNSOLVED)>
            <option value=UNSOLVED selected=stored.hides_solved>"not solved"</option>
        </Filter>
    }
}

/// A list of options after "Any", whose value is empty.
#[component]
fn Filter(label: &'static str, on_change: Callback<String>, children: Children) -> impl IntoView {
    view! {
        <label>
            {label}" "
            <select on:change=move |event| on_change.run(event_target_value(&event))>
                <option value="">"Any"</option>
                {children()}
            </select>
        </label>
    }
}
