//! Follow the request: the effects of one command, as a tree with times.

mod layout;

use crate::base::{
    component::{Family, title},
    dom,
    layout::{Layout, Pane},
    lazy::{Lazy, LazyView},
};
use crate::link::world_link::{Followed, WaterfallFacet, duration};
use layout::{Row, rows};
use leptos::prelude::*;
use protocol::{Waterfall, WaterfallSpan};
use wasm_split_helpers::wasm_split;
use web_sys::KeyboardEvent;

/// The number of rows drawn before the reader requests more.
const FIRST: usize = 120;

#[component]
pub fn WaterfallPane() -> impl IntoView {
    let world = WaterfallFacet::from_context();
    let layout: Layout = expect_context();
    let close = move || {
        world.followed.set(Followed::Nothing);
        world.highlighted.set(Vec::new());
        dom::focus("console-input");
    };
    let key = move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            event.prevent_default();
            close();
        }
    };
    move || {
        let followed = world.followed.get();
        let command = match &followed {
            Followed::Nothing => return ().into_any(),
            Followed::Asked(text) => text.clone(),
            Followed::Found(waterfall) => waterfall.text.clone(),
            Followed::Forgotten => "a command".to_owned(),
        };
        let label = format!("Trace of {command}");
        layout.report(page::room::Event::TraceOpened);
        // The view covers the button that was pressed.
        dom::after(0, || {
            dom::focus("back-to-output");
            // On the front page, the console may have grown beyond the window.
            dom::document().and_then(|page| page.get_element_by_id(Pane::Console.id())).inspect(dom::keep_in_sight);
        });
        view! {
            <section class="waterfall" aria-label=label on:keydown=key>
                <div class="waterfall-head">
                    <h3>"Trace of " <code>{command}</code></h3>
                    <button type="button" class="button small" id="back-to-output" on:click=move |_| close()>
                        "Back to the output"
                    </button>
                </div>
                {match followed {
                    Followed::Found(waterfall) => view! { <Lazy view=move || lazy_tree(waterfall.clone()) /> }.into_any(),
                    Followed::Forgotten => {
                        view! {
                            <p class="quiet" role="status">
                                "Only the latest traces are kept, and this one is gone. Run the command again to follow it."
                            </p>
                        }
                            .into_any()
                    }
                    _ => view! { <p class="quiet" role="status">"Collecting the steps…"</p> }.into_any(),
                }}
            </section>
        }
        .into_any()
    }
}

#[wasm_split(views, fallible)]
pub fn lazy_tree(waterfall: Waterfall) -> LazyView {
    Ok(ViewFn::from(move || view! { <Tree waterfall=waterfall.clone() /> }))
}

#[component]
fn Tree(waterfall: Waterfall) -> impl IntoView {
    let world = WaterfallFacet::from_context();
    let layout: Layout = expect_context();
    let rows = rows(&waterfall);
    let whole = rows.iter().map(|row| row.start + row.took).max().unwrap_or(0);
    let summary = format!("{} steps in {}", waterfall.spans.len(), duration(whole));
    let (omitted, command) = (waterfall.omitted, waterfall.command);
    let all: Vec<(WaterfallSpan, Row)> = waterfall.spans.into_iter().zip(rows).collect();
    let count = all.len();
    let all = StoredValue::new(all);
    let everything = RwSignal::new(count <= FIRST);
    let show = move |span: &WaterfallSpan| {
        let mut names = vec![span.component.clone()];
        names.extend(span.to.clone());
        world.highlighted.set(names);
        layout.reveal(Pane::Cluster);
    };
    let row = move |(span, row): &(WaterfallSpan, Row)| {
        let class = Family::of(&span.component).class();
        let place = match &span.to {
            Some(to) => format!("{} → {}", title(&span.component), title(to)),
            None => title(&span.component),
        };
        let chosen = span.clone();
        let percent = |thousandths: u64| format!("{}.{}%", thousandths / 10, thousandths % 10);
        let (left, width) = (percent(row.left), percent(row.width));
        let indent = row.depth.to_string();
        view! {
            <tr class=class>
                <th scope="row" style:--depth=indent>
                    <button type="button" class="span" title=span.label.clone() on:click=move |_| show(&chosen)>
                        <span class="of">{place}</span>
                        <span class="what">{span.label.clone()}</span>
                    </button>
                </th>
                <td class="right">{duration(row.start)}</td>
                <td class="right">{duration(row.took)}</td>
                <td class="bars" aria-hidden="true">
                    <span class=if span.to.is_some() { "bar on-wire" } else { "bar" } style:left=left style:width=width></span>
                </td>
            </tr>
        }
    };
    let replay = move |_| {
        layout.reveal(Pane::Cluster);
        world.replay(command);
    };
    view! {
        <div class="waterfall-scroll" tabindex="0" role="group" aria-label="Steps">
            <button type="button" class="button small" on:click=replay>"▶ Follow it step by step"</button>
            <table>
                <caption>
                    {summary}
                    {(omitted > 0).then(|| format!(", and {omitted} more that are not kept"))}
                </caption>
                <thead>
                    <tr>
                        <th scope="col">"Step"</th>
                        <th scope="col" class="right">"After"</th>
                        <th scope="col" class="right">"Took"</th>
                        <th scope="col" class="bars" aria-hidden="true"></th>
                    </tr>
                </thead>
                <tbody>
                    {move || {
                        let shown = if everything.get() { count } else { FIRST };
                        all.with_value(|all| all.iter().take(shown).map(row).collect_view())
                    }}
                </tbody>
            </table>
            {move || {
                (!everything.get())
                    .then(|| {
                        view! {
                            <button type="button" class="button" on:click=move |_| everything.set(true)>
                                {format!("Show {} more steps", count - FIRST)}
                            </button>
                        }
                    })
            }}
        </div>
    }
}
