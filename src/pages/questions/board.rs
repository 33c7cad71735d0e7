//! The picture of a question: a button for each part and each place, with the arrows above them.

use crate::base::button::{Button, refused_if};
use crate::views::icon::program_icon;
use leptos::{either::Either, prelude::*};
use page::question::Event;
use picture::question::{Area, Arrow, Board, Frame, Look, Tile, Tone, WIDTH};

const CLOSED: &str = "The question takes no answer at the moment.";

/// A length of the picture, as a share of its width.
fn length(units: i32) -> String {
    format!("{}cqw", f64::from(units * 10_000 / WIDTH) / 100.0)
}

/// The styles that put an element into a frame.
fn placed(frame: Memo<Frame>) -> impl leptos::attr::Attribute {
    view! {
        <{..}
            style:left=move || length(frame.get().x)
            style:top=move || length(frame.get().y)
            style:width=move || length(frame.get().w)
            style:height=move || length(frame.get().h)
        />
    }
}

#[component]
pub fn BoardView(
    board: Memo<Board>,
    /// The parts in the order in which Tab reaches them.
    order: Vec<usize>,
    /// Whether a press counts.
    #[prop(into)]
    is_open: Signal<bool>,
    on_event: Callback<Event>,
) -> impl IntoView {
    let areas = move || board.read().areas.iter().map(|(area, _)| area.clone()).collect::<Vec<_>>();
    let area = move |area| view! { <AreaView area board is_open on_event /> };
    let tile = move |part: usize| {
        let tile = Memo::new(move |_| board.read().tiles[part].clone());
        view! { <TileView tile is_open on_press=Callback::new(move |()| on_event.run(Event::Press(part))) /> }
    };

    view! {
        <div class="question-board" role="group" aria-label="The picture">
            <div style:height=move || length(board.read().height)>
                <For each=areas key=Area::clone children=area />
                {order.into_iter().map(tile).collect_view()}
                <svg viewBox=move || format!("0 0 {WIDTH} {}", board.read().height) aria-hidden="true">
                    <For each=move || board.read().arrows.clone() key=Arrow::clone children=arrow />
                </svg>
            </div>
        </div>
    }
}

#[component]
fn AreaView(area: Area, board: Memo<Board>, is_open: Signal<bool>, on_event: Callback<Event>) -> impl IntoView {
    let title = area.title().to_owned();
    let is_tray = area == Area::Tray;
    let class = match &area {
        Area::Tray => "question-area is-tray",
        _ if board.read_untracked().is_built_by_you => "question-area has-title-aside",
        area if area.has_title_below() => "question-area has-title-below",
        _ => "question-area",
    };
    let zone = if let Area::Zone(zone) = area { Some(zone) } else { None };

    // It keeps its frame until it is removed.
    let frame = Memo::new(move |last: Option<&Frame>| {
        let found = board.read().areas.iter().find(|(other, _)| *other == area).map(|(_, frame)| *frame);
        found.or(last.copied()).unwrap_or_default()
    });

    let Some(zone) = zone.filter(|_| board.read_untracked().is_built_by_you) else {
        let text = move || if is_tray { board.read().instruction.clone() } else { title.clone() };
        let has_part = move || is_tray && board.read().has_unplaced();
        return Either::Left(view! {
            <div class=class class:has-part=has_part aria-hidden="true" {..placed(frame)}>{text}</div>
        });
    };
    let refused = Signal::derive(move || match is_open.get() {
        true => (!board.read().has_selection).then_some("Choose a part first."),
        false => Some(CLOSED),
    });
    Either::Right(view! {
        <Button
            classes=class
            refused
            repeats=true
            on_press=move |_| on_event.run(Event::Place(zone))
            class:is-inviting=move || refused.get().is_none() && board.read().has_unplaced()
            {..placed(frame)}
        >
            {title}
        </Button>
    })
}

#[component]
fn TileView(tile: Memo<Tile>, is_open: Signal<bool>, on_press: Callback<()>) -> impl IntoView {
    let Tile { name, family, icon, .. } = tile.get_untracked();
    let look = move || match tile.read().look {
        Look::Plain => "plain",
        Look::Filled => "filled",
        Look::Idle => "idle",
        Look::Stopped => "stopped",
    };

    let badges = move || {
        let Tile { own_number, real_number, is_mistaken, .. } = tile.get();
        let own = own_number.filter(|_| own_number != real_number).map(|number| number.to_string());
        let own = own.or_else(|| is_mistaken.then(|| "✗".to_owned()));
        let is_wrong = is_mistaken || real_number.is_some();
        view! {
            {real_number.map(|number| view! { <b class="question-number" data-mark=number></b> })}
            {own.map(|text| view! { <b class="question-number" class:is-wrong=is_wrong data-mark=text></b> })}
        }
    };

    view! {
        <Button
            classes=format!("question-part {}", family.class())
            refused=refused_if(move || !is_open.get(), CLOSED)
            repeats=true
            on_press=move |_| on_press.run(())
            class:is-covered=move || tile.read().is_covered
            attr:data-look=look
            attr:aria-label=move || tile.read().label.clone()
            attr:aria-pressed=move || is_open.get().then(|| (tile.read().look == Look::Filled).to_string())
            {..placed(Memo::new(move |_| tile.read().frame))}
        >
            {icon.map(program_icon)}
            <span>{name}</span>
            " "
            <small>{move || tile.read().remark}</small>
            <i aria-hidden="true">{badges}</i>
        </Button>
    }
}

fn arrow(Arrow { shape, tone, delay }: Arrow) -> impl IntoView {
    let tone = match tone {
        Tone::Plain => "plain",
        Tone::Right => "right",
        Tone::Wrong => "wrong",
        Tone::Missing => "missing",
    };
    view! {
        <g class="question-arrow" data-arrow=tone style:animation-delay=format!("{}ms", 250 * delay)>
            <path class="is-halo" d=shape.line.clone() />
            <path d=shape.line />
            <path class="is-head" d=shape.head />
        </g>
    }
}
