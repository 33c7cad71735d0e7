//! Keeps the marked rows of the store in view. Only the browser knows how high they are, so this tries one of
//! `picture::store`'s foldings after the other.

use crate::base::dom;
use picture::store::Folding;
use web_sys::Element;

const MARKED: &str = ":is(tr, ol)[data-mark], tr.is-bound, .store-mark";
/// The attribute with which rows are as low as they can be.
const TIGHT: &str = "data-tight";
/// The attribute that moves the footnotes below the edge.
const CUTS_NOTES: &str = "data-cuts-notes";

/// Paints the tables with as many rows as fit, and returns how they are folded.
pub fn fit(tables: &Element, foldings: Vec<Folding>, paint: impl Fn(Option<Folding>)) -> Option<Folding> {
    _ = tables.remove_attribute(TIGHT);
    paint(None);
    tables.set_scroll_top(0);
    if has_room_for_keys(tables) {
        keep_notes_whole(tables);
        return None;
    }

    dom::set(tables, TIGHT, "");
    let mut chosen = None;
    for folding in foldings {
        let fits = match folding {
            Folding::Unmarked(_) => has_room_for_keys(tables),
            Folding::Marked(_) | Folding::Subjects(_) => {
                extent(tables, MARKED).is_none_or(|(top, bottom)| bottom - top <= dom::area(tables).h)
            }
        };
        if fits {
            break;
        }
        chosen = Some(folding);
        paint(chosen);
    }

    scroll_to_marks(tables);
    chosen
}

/// The same for tables that do not scroll, so that all of them have to fit.
pub fn fit_whole(tables: &Element, foldings: Vec<Folding>, paint: impl Fn(Option<Folding>)) -> Option<Folding> {
    let fits = || tables.scroll_height() <= tables.client_height() && tables.scroll_width() <= tables.client_width();
    _ = tables.remove_attribute(TIGHT);
    paint(None);
    if !fits() {
        dom::set(tables, TIGHT, "");
    }

    let mut chosen = None;
    for folding in foldings {
        if fits() {
            break;
        }
        chosen = Some(folding);
        paint(chosen);
    }
    chosen
}

/// Scrolls the tables, and nothing around them, until the marked rows are in sight, or at least the first of them.
pub fn scroll_to_marks(tables: &Element) {
    tables.set_scroll_top(0);
    if let Some((top, bottom)) = extent(tables, MARKED) {
        let frame = dom::area(tables);
        tables.set_scroll_top((bottom - frame.bottom()).ceil().min(top - frame.y) as i32);
    }
    keep_notes_whole(tables);
}

/// Shows the footnotes either completely or only after scrolling.
fn keep_notes_whole(tables: &Element) {
    _ = tables.remove_attribute(CUTS_NOTES);
    let edge = dom::area(tables).bottom();
    if extent(tables, ".store-notes").is_some_and(|(top, bottom)| top < edge && edge < bottom) {
        dom::set(tables, CUTS_NOTES, "");
    }
}

fn has_room_for_keys(tables: &Element) -> bool {
    extent(tables, &format!(".store-keys, {MARKED}")).is_none_or(|(_, bottom)| bottom <= dom::area(tables).bottom())
}

/// The top of the highest element that matches, and the bottom of the lowest.
fn extent(tables: &Element, selector: &str) -> Option<(f32, f32)> {
    let areas = dom::all(tables, selector).into_iter().map(|element| dom::area(&element));
    areas.map(|area| (area.y, area.bottom())).reduce(|all, one| (all.0.min(one.0), all.1.max(one.1)))
}
