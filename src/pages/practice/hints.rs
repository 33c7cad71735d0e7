//! The hints of a lab or an incident: the latest in the task bar, and the earlier ones in the text.

use crate::link::store::{self, Kind, kinds::by_name};
use crate::pages::notes::Body;
use crate::views::task_bar::show_hint;
use leptos::prelude::*;
use lesson::HintLadder;
use page::exercise::{HintOffer, Hints};

/// A remark of the task bar, which you can fold.
#[component]
pub fn LatestHint(
    /// With their values filled in.
    #[prop(into)]
    ladders: Signal<Vec<HintLadder>>,
    hints: Memo<Hints>,
    typed: TypedWords,
) -> impl IntoView {
    let latest = Memo::new(move |_| {
        let (ladder, hint) = hints.read().latest()?;
        let ladder = ladders.read().get(ladder)?.clone();
        Some((format!("Hint {} of {}", hint + 1, ladder.hints.len()), ladder.hints.get(hint)?.clone()))
    });
    let draw = |(title, html): (String, String)| {
        view! { <details open use:show_hint><summary>{title}</summary><Body html class="hint prose" /></details> }
    };
    view! {
        <div class="latest-hint">{move || latest.get().map(draw)}</div>
        {move || typed.refusal.get().map(|refusal| view! { <p class="hint-refusal">{refusal}</p> })}
    }
}

/// The content of the section `.hints`, which is empty until a second hint has replaced the first.
#[component]
pub fn EarlierHints(#[prop(into)] ladders: Signal<Vec<HintLadder>>, hints: Memo<Hints>) -> impl IntoView {
    let earlier = Memo::new(move |_| {
        let mut ladders = ladders.get();
        let counts = hints.read().earlier();
        for (position, ladder) in ladders.iter_mut().enumerate() {
            ladder.hints.truncate(counts.get(position).copied().unwrap_or(0));
        }
        ladders.retain(|ladder| !ladder.hints.is_empty());
        ladders
    });

    let group = |HintLadder { title, hints, .. }: HintLadder| {
        let items = hints.into_iter().map(|html| view! { <li><Body html class="hint" /></li> }).collect_view();
        view! {
            {(!title.is_empty()).then(|| view! { <h3>{title}</h3> })}
            <ol class="prose">{items}</ol>
        }
    };
    view! {
        <h2 id="hints" hidden=move || earlier.read().is_empty()>"Earlier hints"</h2>
        {move || earlier.get().into_iter().map(group).collect_view()}
    }
}

/// The [opened hints](Hints::opened) that are stored for the exercise with this name.
pub fn stored_hints(name: &str) -> String {
    by_name::get(&store::read(Kind::Hints), name).to_owned()
}

/// Stores them, now and whenever they change. Effects run in order, so call this after the one that reads them.
pub fn keep_hints(name: String, opened: Memo<String>) {
    Effect::new(move || {
        let opened = opened.get();
        store::change(Kind::Hints, |record| by_name::with(record, &name, &opened));
    });
}

/// Lets the lines `hint` and `check` do what their buttons do.
#[derive(Clone, Copy)]
pub struct TypedWords {
    /// For the task bar.
    pub on_line: Callback<String, bool>,
    refusal: RwSignal<Option<&'static str>>,
}

impl TypedWords {
    pub fn new(
        offer: Memo<HintOffer>,
        open_hint: impl Fn() + Send + Sync + 'static,
        check: impl Fn() + Send + Sync + 'static,
    ) -> Self {
        let refusal = RwSignal::new(None);
        Effect::watch(move || offer.get(), move |_, _, _| refusal.set(None), false);

        let on_line = Callback::new(move |line: String| {
            match (line.as_str(), offer.get_untracked().refusal()) {
                ("hint", Some(reason)) => refusal.set(Some(reason)),
                ("hint", None) => open_hint(),
                ("check", _) => check(),
                _ => return false,
            }
            true
        });
        Self { on_line, refusal }
    }
}
