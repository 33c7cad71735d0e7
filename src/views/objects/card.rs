//! A card, and the buttons that send traffic.

use super::Controls;
use crate::base::button::{Button, refused_if};
use crate::link::world_link::ObjectsFacet;
use crate::views::rows::Rows;
use leptos::{either::Either, prelude::*};
use picture::objects::look::{self, Mark, Style, health_class};
use protocol::objects::{Card, CardRole, METER_SECONDS, Meter, TRAFFIC_RATE, TRAFFIC_RATES, traffic_minutes};

/// The shape of a card.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Look {
    /// A box of its own.
    Box,
    /// The heading of a workload, or the label of a fence.
    Head,
    /// The heading of a group of pods.
    Group,
    /// A pod.
    Row,
}

/// The class of a card's color, the path of its icon, and what it calls its kind.
fn family(card: &Card) -> (&'static str, &'static str, &str) {
    let kind = card.subject.kind.as_str();
    let Style { color, icon: path } = Style::of(kind);

    match card.role {
        CardRole::Caller if kind == "Node" => ("c-learner", path, "Console on"),
        CardRole::Caller => ("c-learner", path, "Client"),
        CardRole::Fold => (color, path, "Selector"),
        _ => (color, path, look::short_kind(kind)),
    }
}

fn is_cluster_wide(card: &Card) -> bool {
    card.role == CardRole::Object && card.subject.namespace.is_empty()
}

fn whole_name(card: &Card) -> String {
    if card.role == CardRole::Fold {
        card.title.clone()
    } else {
        format!("{} {}", card.subject.kind, card.subject.name)
    }
}

fn class(card: &Card, look: Look) -> String {
    let shape = match look {
        Look::Box => "object-box",
        Look::Head => "object-head",
        Look::Group => "object-group",
        Look::Row => "object-row",
    };
    let has_failure = card.meter.as_ref().is_some_and(|meter| !meter.failure.is_empty());
    let more = match look {
        Look::Row if !card.bar.is_empty() => " is-tall is-fold",
        Look::Row if has_failure || !look::trouble(card).is_empty() => " is-tall",
        _ if is_cluster_wide(card) => " is-cluster-wide",
        _ => "",
    };
    format!("object-stop object-card {shape} {} {}{more}", family(card).0, health_class(card.health))
}

pub(super) fn icon(path: &'static str) -> impl IntoView {
    view! { <svg class="object-icon" viewBox="0 0 16 16" aria-hidden="true"><path d=path /></svg> }
}

fn mark(mark: Mark) -> impl IntoView {
    view! {
        <svg class="object-state" viewBox="-6 -6 12 12" aria-hidden="true">
            <path class=format!("mark {}", mark.class()) d=mark.shape() />
        </svg>
    }
}

/// Cards with the same look, one after the other.
#[component]
pub(super) fn Cards(#[prop(into)] cards: Signal<Vec<Card>>, look: Look, controls: Controls) -> impl IntoView {
    view! {
        <Rows each=move || cards.get() key=|card: &Card| card.id let:card>
            <AnyCard card look controls />
        </Rows>
    }
}

#[component]
pub(super) fn AnyCard(card: Memo<Card>, look: Look, controls: Controls) -> impl IntoView {
    match card.read_untracked().role {
        CardRole::Sender(_) => Either::Left(view! { <Sender card controls /> }),
        _ => Either::Right(view! { <ObjectCard card look controls /> }),
    }
}

/// A button that opens the panel of its object.
#[component]
fn ObjectCard(card: Memo<Card>, look: Look, controls: Controls) -> impl IntoView {
    let known = ObjectsFacet::from_context().kubernetes;
    // The state of a pod and its card arrive separately, so the mark has to follow both.
    let state = Memo::new(move |_| (look == Look::Row).then(|| Mark::of_card(&card.read(), &known.read())));
    let is_open = move || {
        let card = card.read();
        controls.opened.read().as_ref() == Some(&card.subject) && card.role != CardRole::Fold
    };

    view! {
        <button
            type="button"
            class=move || class(&card.read(), look)
            tabindex="-1"
            data-card=card.read_untracked().id
            title=move || whole_name(&card.read())
            aria-expanded=move || is_open().to_string()
            on:click=move |_| controls.toggle(&card.get_untracked().subject)
        >
            {move || heading(&card.read(), look, state.get())}
            {move || facts(&card.read())}
            {move || card.with(|card| card.meter.as_ref().map(|meter| traffic(card, meter, look)))}
        </button>
    }
}

fn heading(card: &Card, look: Look, state: Option<Mark>) -> impl IntoView + use<> {
    let (_, path, caption) = family(card);
    let kind = match look {
        Look::Row if card.role == CardRole::Fold => None,
        Look::Row | Look::Group => Some(Either::Left(card.subject.kind.clone())),
        Look::Box | Look::Head => Some(Either::Right(view! { {icon(path)}<span>{caption.to_owned()}</span> })),
    };

    // Screen readers get the whole kind and name instead of the short ones.
    view! {
        <span class="visually-hidden">{format!("{},", whole_name(card))}</span>
        {state.map(mark)}
        {kind.map(|kind| view! { <span class="object-kind" aria-hidden="true">{kind}</span> })}
        <span class="object-name" aria-hidden=(look != Look::Group).then_some("true")>{card.title.clone()}</span>
        {is_cluster_wide(card).then(|| view! { <span class="object-scope">"cluster-wide"</span> })}
    }
}

fn facts(card: &Card) -> impl IntoView + use<> {
    let lines = look::facts(card).into_iter().map(|line| view! { <span>{line}</span> }).collect_view();
    let trouble = Some(look::trouble(card).to_owned()).filter(|trouble| !trouble.is_empty());

    view! {
        <span class="object-facts">{lines}</span>
        {(!card.bar.is_empty()).then(|| bar(card))}
        {trouble.map(|trouble| view! { <span class="object-trouble">{trouble}</span> })}
    }
}

fn bar(card: &Card) -> impl IntoView + use<> {
    let mut parts = Vec::new();
    let mut x = 0;
    for (health, size) in &card.bar {
        parts.push(view! { <path class=health_class(*health) d=format!("M{x} 1h{size}v3H{x}z") /> });
        x += u64::from(*size);
    }

    view! {
        <svg class="object-bar" viewBox=format!("0 0 {} 5", x.max(1)) preserveAspectRatio="none" aria-hidden="true">
            {parts}
            {card.mark.map(|mark| view! { <path class="object-mark" d=format!("M{mark} 0v5") /> })}
        </svg>
    }
}

/// What a card shows of its requests.
fn traffic(card: &Card, meter: &Meter, look: Look) -> impl IntoView + use<> {
    let count = |class: &'static str, number: u32, sign: &str, word: &'static str| {
        let content = match look {
            Look::Row => Either::Left(view! {
                <span>{format!("{sign}{number}")}</span>
                <span class="visually-hidden">{word}</span>
            }),
            _ => Either::Right(format!("{number} {word}")),
        };
        (number > 0).then(|| view! { <span class=class>{content}</span> })
    };

    let failure = if card.subject.kind == "NetworkPolicy" { "blocked" } else { "failed" };
    let span = match meter.span {
        METER_SECONDS => "in the last minute".to_owned(),
        seconds => format!("in the last {seconds} s"),
    };
    let title = format!("Requests {span}");
    let has_span = look != Look::Row && (meter.answered > 0 || meter.failed > 0);
    // A cause says more than the latest failure that it has led to.
    let trouble = Some(meter.failure.clone()).filter(|failure| !failure.is_empty() && look::trouble(card).is_empty());

    view! {
        {(!meter.seconds.is_empty()).then(|| chart(&meter.seconds))}
        <span class="object-counts" title=title>
            {count("object-answered", meter.answered, "✓", "answered")}
            {count("object-failed", meter.failed, "✕", failure)}
            {has_span.then(|| view! { <span class="object-span">{span}</span> })}
        </span>
        {trouble.map(|trouble| view! { <span class="object-trouble object-failed">{trouble}</span> })}
    }
}

/// A bar for each second: answered requests rise from the axis, and failed ones hang below it.
fn chart(seconds: &[(u16, u16)]) -> impl IntoView + use<> {
    let most = seconds.iter().map(|(answered, failed)| u64::from(*answered.max(failed))).fold(TRAFFIC_RATE, u64::max);
    let area = format!("0 -{most} {} {}", seconds.len(), 2 * most);
    let bars = |height: fn(&(u16, u16)) -> i32| {
        let drawn = seconds.iter().map(height).enumerate().filter(|(_, height)| *height != 0);
        drawn.map(|(x, height)| format!("M{x} 0h1v{height}h-1z")).collect::<String>()
    };

    view! {
        <svg class="object-chart" viewBox=area preserveAspectRatio="none" aria-hidden="true">
            <path class="is-good" d=bars(|(answered, _)| -i32::from(*answered)) />
            <path class="is-bad" d=bars(|(_, failed)| i32::from(*failed)) />
            <path class="object-axis" d=format!("M0 0H{}", seconds.len()) />
        </svg>
    }
}

/// The button that sends traffic to a Service, and the choice of a rate while it does.
#[component]
fn Sender(card: Memo<Card>, controls: Controls) -> impl IntoView {
    let service = move || card.read_untracked().subject.clone();
    let rate = Memo::new(move |_| if let CardRole::Sender(rate) = card.read().role { rate } else { None });
    let is_on = move || rate.get().is_some();
    let verb = move || if is_on() { "Stop traffic" } else { "Send traffic" };

    let about = |rate: u64| {
        let minutes = traffic_minutes(rate);
        format!(
            "Sends {rate} HTTP requests a second from the console's node to the Service, for up to {minutes} minutes"
        )
    };
    let choice = move |one: u64| {
        view! {
            <button
                type="button"
                class="object-stop object-rate"
                tabindex="-1"
                title=about(one)
                aria-pressed=move || (rate.get() == Some(one)).to_string()
                on:click=move |_| controls.set_rate(service(), one)
            >
                {format!("{one}/s")}
            </button>
        }
    };

    view! {
        <div class="object-traffic" data-card=card.read_untracked().id>
            <Button
                classes="object-stop object-sender"
                title=Signal::derive(move || about(rate.get().unwrap_or(TRAFFIC_RATE)))
                refused=refused_if(move || controls.is_stale.get() && !is_on(), "Without etcd, the Service cannot be looked up.")
                on_press=move |_| controls.switch_traffic(service(), !untrack(is_on))
                class:is-on=is_on
                attr:tabindex="-1"
                attr:aria-label=move || format!("{} to {}", verb(), service().name)
            >
                {move || icon(if is_on() { "M4 4h8v8H4z" } else { "M4.5 3v10L13 8z" })}
                <span>{verb}</span>
            </Button>
            <Show when=is_on>
                <div class="object-rates" role="group" aria-label=format!("Requests a second to {}", service().name)>
                    {TRAFFIC_RATES.map(choice)}
                </div>
            </Show>
        </div>
    }
}
