//! Displays the screen of a full-screen program as HTML elements. It loads later, together with the terminal parser.

use super::preview::{Page, Preview};
use crate::base::{
    dom,
    lazy::{LazyView, wasm_split},
    paint::{Create, el},
    screen_output::ScreenOutput,
    voice::Voice,
};
use crate::link::world_link::ConsoleFacet;
use crate::views::hooks::after;
use leptos::{html, prelude::*};
use leptos_use_resize_observer::use_resize_observer;
use page::console::{screen::Program, wheel::Wheel};
use page::speech::editor::{Cursor, Display};
use std::num::NonZeroU16;
use vt100::{Color, Parser, Screen};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, WheelEvent};

/// The size of a terminal before it has been measured.
const ROWS: NonZeroU16 = NonZeroU16::new(24).unwrap();
const COLUMNS: NonZeroU16 = NonZeroU16::new(80).unwrap();
/// The number of characters measured at once, because the width of a single one is less precise than a pixel.
const MEASURED: usize = 100;
/// How long the cursor must be still before a screen reader is informed, in milliseconds.
const PAUSE: u64 = 250;
/// The color of line numbers in vi (`Look::Quiet` in `lib/editor`).
const LINE_NUMBER: Color = Color::Idx(3);

struct Sheet {
    parser: Parser,
    /// The displayed content of each row, with styles.
    shown: Vec<Vec<Span>>,
    /// The screen that was announced last.
    told: Display,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Span {
    text: String,
    class: String,
    /// Colors without a CSS class.
    colours: [Option<String>; 2],
}

#[wasm_split(views, fallible)]
pub(crate) fn lazy_full_screen(drawn: ScreenOutput) -> LazyView {
    Ok(ViewFn::from(move || view! { <FullScreen drawn /> }))
}

#[component]
fn FullScreen(drawn: ScreenOutput) -> impl IntoView {
    let world = ConsoleFacet::from_context();
    let root = NodeRef::<html::Div>::new();
    let rows = NodeRef::<html::Div>::new();
    let caret = NodeRef::<html::Span>::new();
    let measure = NodeRef::<html::Span>::new();
    let page = Page::new();
    let sheet = StoredValue::new_local(Sheet::new());

    let voice = Voice::from_context();
    let tell = move || {
        let news = sheet.write_value().news(drawn.program.get_untracked());
        if world.terminals.active.get_untracked() == drawn.terminal {
            voice.say(news);
        }
    };

    Effect::new(move || {
        drawn.turn.track();
        let (Some(rows), Some(caret)) = (rows.get(), caret.get()) else { return };

        let codes = drawn.codes();
        page.take(&codes);
        sheet.update_value(|sheet| {
            sheet.parser.process(codes.as_bytes());
            sheet.paint(&rows, &caret);
        });
        after(PAUSE, tell);
    });

    // After a reload, the program is back without a key or a click that would have given it the focus.
    Effect::new(move || {
        let is_shown = drawn.is_on.get() && world.terminals.active.get_untracked() == drawn.terminal;
        if is_shown && document().has_focus() == Ok(true) && dom::nobody_has_focus() {
            super::type_on();
        }
    });

    // The session may have been recorded with a different size.
    let sent_size = StoredValue::new(None);
    world.on_reset(move || sent_size.set_value(None));
    use_resize_observer(root, move |_, _| {
        let size =
            root.get_untracked().zip(measure.get_untracked()).and_then(|(root, measure)| size_of(&root, &measure));
        if let Some((rows, columns)) = size.filter(|_| drawn.is_on.get_untracked())
            && sent_size.get_value() != size
        {
            sent_size.set_value(size);
            sheet.write_value().parser.screen_mut().set_size(rows, columns);
            world.resize(drawn.terminal, rows.get(), columns.get());
        }
    });

    // As in a terminal, the wheel presses the arrow keys.
    let wheel = StoredValue::new(Wheel::default());
    let turn = move |event: WheelEvent| {
        if event.ctrl_key() || drawn.document.get_untracked().is_none() {
            return;
        }
        event.prevent_default();
        let keys = wheel.write_value().turn(event.delta_y());
        if !keys.is_empty() {
            world.press(&keys);
        }
    };

    view! {
        <Preview page />
        <div class="screen" translate="no" node_ref=root on:wheel=turn>
            <div class="screen-rows" node_ref=rows></div>
            <span class="caret" node_ref=caret></span>
            <span class="measure" aria-hidden="true" node_ref=measure>{"0".repeat(MEASURED)}</span>
        </div>
    }
}

/// The rows and columns that fit into the display; `None` while it is hidden.
fn size_of(room: &Element, measure: &Element) -> Option<(NonZeroU16, NonZeroU16)> {
    let cell = Some(measure.get_bounding_client_rect()).filter(|cell| cell.width() > 0.0)?;
    let columns = f64::from(room.client_width()) / cell.width() * MEASURED as f64;
    let rows = f64::from(room.client_height()) / cell.height();

    let size = |many: f64, least: f64| NonZeroU16::new(many.clamp(least, 500.0) as u16);
    size(rows, 4.0).zip(size(columns, 20.0))
}

impl Sheet {
    fn new() -> Self {
        Self { parser: Parser::new(ROWS, COLUMNS, 0), shown: Vec::new(), told: Default::default() }
    }

    fn paint(&mut self, host: &Element, caret: &HtmlElement) {
        let screen = self.parser.screen();
        let (rows, _) = screen.size();
        for at in 0..rows.get() {
            let spans = spans(screen, at);
            let place = usize::from(at);
            if self.shown.get(place) == Some(&spans) {
                continue;
            }
            let row = host.children().item(at.into()).or_else(|| el("div", "").add_to(host));
            if let Some(row) = row {
                draw(&row, &spans);
            }
            match self.shown.get_mut(place) {
                Some(shown) => *shown = spans,
                None => self.shown.push(spans),
            }
        }
        while self.shown.len() > rows.get().into() {
            self.shown.pop();
            if let Some(last) = host.last_element_child() {
                last.remove();
            }
        }
        let (row, column) = screen.cursor_position();
        let style = caret.style();
        // The stylesheet expects numbers there.
        let _ = style.set_property("--row", &row.to_string());
        let _ = style.set_property("--column", &column.to_string());
        caret.set_hidden(screen.hide_cursor());
    }

    /// The words for screen readers about what has changed since the last call.
    fn news(&mut self, program: Option<Program>) -> String {
        let screen = self.parser.screen();
        let (row, column) = screen.cursor_position();
        // A wide character has two cells.
        let cells = || (0..column).filter_map(|at| screen.cell(row, at)).filter(|cell| !cell.is_wide_continuation());
        let margin = cells().take_while(|cell| cell.fgcolor() == LINE_NUMBER).count();

        let display = Display {
            program,
            rows: self.shown.iter().map(|spans| spans.iter().map(|span| span.text.as_str()).collect()).collect(),
            columns: screen.size().1.get().into(),
            cursor: Cursor { row: row.into(), offset: cells().count(), margin },
        };
        let before = std::mem::replace(&mut self.told, display);
        self.told.news(&before)
    }
}

fn draw(row: &Element, spans: &[Span]) {
    row.set_text_content(None);
    for Span { text, class, colours } in spans {
        let Some(span) = el("span", class).text(text).add_to(row) else { continue };
        for (property, colour) in ["color", "background-color"].iter().zip(colours) {
            if let (Some(colour), Some(span)) = (colour, span.dyn_ref::<HtmlElement>()) {
                let _ = span.style().set_property(property, colour);
            }
        }
    }
}

/// Splits a row into spans with the same style.
fn spans(screen: &Screen, row: u16) -> Vec<Span> {
    let mut spans: Vec<Span> = Vec::new();
    let (_, columns) = screen.size();
    for column in 0..columns.get() {
        let Some(cell) = screen.cell(row, column).filter(|cell| !cell.is_wide_continuation()) else { continue };
        let mut class = String::new();
        for (is, name) in [
            (cell.inverse(), "inverse "),
            (cell.bold(), "bold "),
            (cell.dim(), "dim "),
            (cell.underline(), "underline "),
            (cell.italic(), "italic "),
        ] {
            if is {
                class.push_str(name);
            }
        }
        let mut colours = [None, None];
        for (at, (colour, kind)) in [(cell.fgcolor(), 'f'), (cell.bgcolor(), 'b')].into_iter().enumerate() {
            match colour {
                Color::Default => {}
                Color::Idx(number @ 0..16) => class.push_str(&format!("{kind}{number} ")),
                Color::Idx(number) => colours[at] = Some(of_cube(number)),
                Color::Rgb(red, green, blue) => colours[at] = Some(format!("rgb({red} {green} {blue})")),
            }
        }
        let text = if cell.has_contents() { cell.contents() } else { " " };
        match spans.last_mut().filter(|last| last.class == class && last.colours == colours) {
            Some(last) => last.text.push_str(text),
            None => spans.push(Span { text: text.to_owned(), class, colours }),
        }
    }
    // Trailing blanks are neither visible nor worth copying.
    if let Some(last) = spans.last_mut().filter(|last| last.class.is_empty() && last.colours == [None, None]) {
        last.text.truncate(last.text.trim_end().len());
    }
    spans
}

/// The colors from 16 on: a cube with six steps in each dimension, and grays.
fn of_cube(number: u8) -> String {
    let step = |part: u8| if part == 0 { 0 } else { 55 + part * 40 };
    match number.saturating_sub(16) {
        cube @ 0..216 => format!("rgb({} {} {})", step(cube / 36), step(cube / 6 % 6), step(cube % 6)),
        grey => {
            let grey = 8 + (grey - 216) * 10;
            format!("rgb({grey} {grey} {grey})")
        }
    }
}
