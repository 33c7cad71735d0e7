//! Follow the request: the effects of one command, as a tree with times.

use crate::base::{
    component::{Family, title},
    layout::{Layout, Pane},
    lazy::{LazyView, wasm_split},
};
use crate::link::world_link::{Followed, WaterfallFacet};
use crate::views::panel_frame::PanelFrame;
use leptos::{either::Either, prelude::*};
use page::time::duration;
use picture::waterfall::{Row, rows};
use protocol::{Waterfall, WaterfallSpan};

/// The number of rows drawn before the reader requests more.
const FIRST: usize = 120;

#[wasm_split(views, fallible)]
pub(crate) fn lazy_messages() -> LazyView {
    Ok(ViewFn::from(Messages))
}

#[component]
fn Messages() -> impl IntoView {
    let world = WaterfallFacet::from_context();
    on_cleanup(move || world.highlighted.set(Vec::new()));

    let command = move || match &*world.followed.read() {
        Followed::Found(waterfall) => waterfall.text.clone(),
        Followed::Nothing | Followed::Asked | Followed::Forgotten => "a command".to_owned(),
    };
    let remark = |words: &'static str| Either::Right(view! { <p class="quiet" role="status">{words}</p> });
    let content = move || match world.followed.get() {
        Followed::Found(waterfall) => Either::Left(view! { <Tree waterfall /> }),
        Followed::Forgotten => {
            remark("Only the messages of the latest commands are kept. Run this one again to follow it.")
        }
        Followed::Nothing | Followed::Asked => remark("Collecting the messages…"),
    };

    view! {
        <PanelFrame title="Messages" state=Signal::derive(move || format!("of {}", command())) family=Family::Learner>
            <div class="waterfall">{content}</div>
        </PanelFrame>
    }
}

#[component]
fn Tree(waterfall: Waterfall) -> impl IntoView {
    let world = WaterfallFacet::from_context();
    let layout: Layout = expect_context();
    let rows = rows(&waterfall);
    let whole = rows.iter().map(|row| row.start + row.took).max().unwrap_or(0);
    let summary = format!("{} actions in {}", waterfall.spans.len(), duration(whole));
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
    let current = RwSignal::new(None);
    let row = move |(index, (span, row)): (usize, &(WaterfallSpan, Row))| {
        let class = Family::of(&span.component).class();
        let place = match &span.to {
            Some(to) => format!("{} → {}", title(&span.component), title(to)),
            None => title(&span.component),
        };
        let chosen = span.clone();
        let choose = move |_| {
            current.set(Some(index));
            show(&chosen);
        };
        let is_current = move || (current.get() == Some(index)).to_string();
        let percent = |thousandths: u64| format!("{}.{}%", thousandths / 10, thousandths % 10);
        let (left, width) = (percent(row.left), percent(row.width));
        let indent = row.depth.to_string();
        view! {
            <tr class=class>
                <th scope="row" style:--depth=indent>
                    <button type="button" class="span" title=span.label.clone() aria-current=is_current on:click=choose>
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
        <div>
            <button type="button" class="button small" on:click=replay>"▶ Follow it in the picture"</button>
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
                        all.with_value(|all| all.iter().take(shown).enumerate().map(row).collect_view())
                    }}
                </tbody>
            </table>
            <Show when=move || !everything.get()>
                <button type="button" class="button" on:click=move |_| everything.set(true)>
                    {format!("Show {} more steps", count - FIRST)}
                </button>
            </Show>
        </div>
    }
}
