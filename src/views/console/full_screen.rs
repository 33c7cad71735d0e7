//! Displays the screen of a full-screen program as HTML elements. This module is in a separate part together with the
//! terminal parser (`src/pages/linker.rs`).

use super::preview::{Page, Preview};
use crate::base::{
    dom,
    lazy::LazyView,
    paint::{Create, el},
    screen_output::ScreenOutput,
};
use crate::link::world_link::ConsoleFacet;
use leptos::prelude::*;
use std::cell::{Cell, RefCell};
use std::num::NonZeroU16;
use std::rc::Rc;
use vt100::{Color, Parser, Screen};
use wasm_bindgen::{JsCast, prelude::Closure};
use wasm_split_helpers::wasm_split;
use web_sys::{Element, HtmlElement, ResizeObserver};

/// The size of a terminal before it has been measured.
const ROWS: u16 = 24;
const COLUMNS: u16 = 80;
/// The number of characters measured at once, because the width of a single one is less precise than a pixel.
const MEASURED: usize = 100;
/// How long the cursor must be still before a screen reader is informed, in milliseconds.
const PAUSE: i32 = 400;

struct Sheet {
    parser: Parser,
    rows: Element,
    caret: HtmlElement,
    /// The displayed content of each row, with styles.
    shown: Vec<Vec<Span>>,
    /// The row that was announced last, and the bottom row.
    told: (String, String),
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Span {
    text: String,
    class: String,
    /// Colors without a CSS class.
    colours: [Option<String>; 2],
}

#[wasm_split(views, fallible)]
pub fn lazy_full_screen(drawn: ScreenOutput) -> LazyView {
    Ok(ViewFn::from(move || view! { <FullScreen drawn /> }))
}

#[component]
fn FullScreen(drawn: ScreenOutput) -> impl IntoView {
    let world = ConsoleFacet::from_context();
    let root = NodeRef::<leptos::html::Div>::new();
    let told = RwSignal::new(String::new());
    let sheet: Rc<RefCell<Option<Sheet>>> = Rc::default();
    let pending = Rc::new(Cell::new(false));
    let page = Page::new();
    Effect::new(move |_| {
        drawn.turn.track();
        let Some(root) = root.get() else { return };
        let root: &Element = &root;
        if sheet.borrow().is_none() {
            *sheet.borrow_mut() = begin(root);
            follow_size(root, world, drawn, sheet.clone());
        }
        let codes = drawn.codes();
        page.take(&codes);
        if let Some(sheet) = &mut *sheet.borrow_mut() {
            sheet.parser.process(codes.as_bytes());
            sheet.paint();
        }
        if !pending.replace(true) {
            let (sheet, pending) = (sheet.clone(), pending.clone());
            dom::after(PAUSE, move || {
                pending.set(false);
                if let Some(words) = sheet.borrow_mut().as_mut().and_then(Sheet::news) {
                    told.set(words);
                }
            });
        }
    });
    view! {
        <Preview page=page />
        <div class="screen" translate="no" node_ref=root></div>
        <p class="visually-hidden" role="status">{move || told.get()}</p>
    }
}

fn begin(root: &Element) -> Option<Sheet> {
    let (rows, columns) = (NonZeroU16::new(ROWS)?, NonZeroU16::new(COLUMNS)?);
    Some(Sheet {
        parser: Parser::new(rows, columns, 0),
        rows: el("div", "screen-rows").add_to(root)?,
        caret: el("span", "caret").add_to(root)?.dyn_into().ok()?,
        shown: Vec::new(),
        told: Default::default(),
    })
}

/// Sends the size of the display to the terminal, now and whenever it changes while a program draws.
fn follow_size(root: &Element, world: ConsoleFacet, drawn: ScreenOutput, sheet: Rc<RefCell<Option<Sheet>>>) {
    let Some(measure) = el("span", "measure").with("aria-hidden", "true").text(&"0".repeat(MEASURED)).add_to(root)
    else {
        return;
    };
    let room = root.clone();
    // The session may have been recorded with a different size.
    let told = Rc::new(Cell::new(None));
    let forgotten = told.clone();
    world.on_reset(move || forgotten.set(None));
    let callback = Closure::<dyn FnMut()>::new(move || {
        let cell = measure.get_bounding_client_rect();
        if cell.width() <= 0.0 || !drawn.is_on.get_untracked() {
            return;
        }
        let columns = f64::from(room.client_width()) / cell.width() * MEASURED as f64;
        let rows = f64::from(room.client_height()) / cell.height();
        let size = |many: f64, least: f64| NonZeroU16::new(many.clamp(least, 500.0) as u16).unwrap_or(NonZeroU16::MIN);
        let (rows, columns) = (size(rows, 4.0), size(columns, 20.0));
        if let Some(sheet) = &mut *sheet.borrow_mut()
            && told.replace(Some((rows, columns))) != Some((rows, columns))
        {
            sheet.parser.screen_mut().set_size(rows, columns);
            world.resize(drawn.terminal, rows.get(), columns.get());
        }
    });
    if let Ok(observer) = ResizeObserver::new(callback.as_ref().unchecked_ref()) {
        observer.observe(root);
    }
    // The display is reused for the next program.
    callback.forget();
}

impl Sheet {
    fn paint(&mut self) {
        let screen = self.parser.screen();
        let (rows, _) = screen.size();
        for at in 0..rows.get() {
            let spans = spans(screen, at);
            let place = usize::from(at);
            if self.shown.get(place) == Some(&spans) {
                continue;
            }
            let row = self.rows.children().item(at.into()).or_else(|| el("div", "").add_to(&self.rows));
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
            if let Some(last) = self.rows.last_element_child() {
                last.remove();
            }
        }
        let (row, column) = screen.cursor_position();
        let style = self.caret.style();
        // The stylesheet expects numbers there.
        let _ = style.set_property("--row", &row.to_string());
        let _ = style.set_property("--column", &column.to_string());
        self.caret.set_hidden(screen.hide_cursor());
    }

    /// The text for screen readers: the cursor's line, if it has changed, and new text in the bottom row.
    fn news(&mut self) -> Option<String> {
        let line = |at: usize| {
            let spans = self.shown.get(at).into_iter().flatten();
            spans.map(|span| span.text.as_str()).collect::<String>().trim().to_owned()
        };
        let (row, _) = self.parser.screen().cursor_position();
        let now = (format!("Row {}: {}", row + 1, line(row.into())), line(self.shown.len().checked_sub(1)?));
        let before = std::mem::replace(&mut self.told, now);
        let mut words = Vec::new();
        if self.told.0 != before.0 {
            words.push(self.told.0.clone());
        }
        if self.told.1 != before.1 && usize::from(row) + 1 != self.shown.len() {
            words.push(self.told.1.clone());
        }
        (!words.is_empty()).then(|| words.join(". "))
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
