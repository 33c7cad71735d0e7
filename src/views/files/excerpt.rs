//! Beside a lesson, a long file shows its beginning, and a button that opens the editor.

use leptos::{html, prelude::*};
use leptos_use_resize_observer::use_resize_observer;
use page::files::excerpt::Excerpt;
use page::words::count;

/// The letters and the lines that `.document-ruler` measures.
const RULER: i32 = 100;
/// The columns that the numbers of the lines take.
const GUTTER: usize = 6;

/// Measures the columns and the rows that a file can have without scrolling.
#[component]
pub fn Ruler(room: RwSignal<Option<(usize, usize)>>) -> impl IntoView {
    let (space, ruler) = (NodeRef::<html::Div>::new(), NodeRef::<html::Div>::new());
    use_resize_observer(space, move |_, _| {
        let Some((space, ruler)) = space.get_untracked().zip(ruler.get_untracked()) else { return };
        let times = |length: i32, unit: i32| usize::try_from((RULER * length).checked_div(unit)?).ok();

        let columns = times(space.client_width(), ruler.client_width()).map(|all| all.saturating_sub(GUTTER));
        room.set(columns.zip(times(space.client_height(), ruler.client_height())));
    });

    view! { <div class="document-space" node_ref=space><div class="document-ruler" node_ref=ruler></div></div> }
}

#[component]
pub fn FoldedFile(excerpt: Excerpt, #[prop(into)] on_unfold: Callback<()>) -> impl IntoView {
    let label =
        if excerpt.more == 0 { "Edit".to_owned() } else { format!("Show {}", count(excerpt.more as u32, "more line")) };

    view! {
        <div class="file-excerpt">
            <ol>{excerpt.lines.into_iter().map(|line| view! { <li>{line}</li> }).collect_view()}</ol>
            <button type="button" on:click=move |_| on_unfold.run(())>{label}</button>
        </div>
    }
}
