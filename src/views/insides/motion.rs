//! What moves in an inside: what travels through its stages.

use crate::base::dom;
use crate::views::hooks::after;
use leptos::prelude::*;
use picture::insides::LAST_STAGE;
use wasm_bindgen::JsCast;
use web_sys::{DomRect, Element, HtmlElement};

/// How long a stage stands while a new decision passes through all of them, in milliseconds.
const STAGE_TIME: u64 = 450;
const TRAVELER: &str = ".in-traveler";

/// Call it before a picture changes its stage. The traveler then glides to its new place.
pub fn glide(picture: Element) {
    let Some(from) = dom::query(&picture, TRAVELER).map(|traveler| traveler.get_bounding_client_rect()) else { return };

    request_animation_frame(move || {
        let Some(traveler) = dom::query(&picture, TRAVELER).and_then(|it| it.dyn_into::<HtmlElement>().ok()) else {
            return;
        };
        let middle = |bounds: DomRect| (bounds.x() + bounds.width() / 2.0, bounds.y() + bounds.height() / 2.0);
        let (from, to) = (middle(from), middle(traveler.get_bounding_client_rect()));

        let _ = traveler.style().set_property("--from", &format!("{:.0}px {:.0}px", from.0 - to.0, from.1 - to.1));
        let _ = traveler.class_list().add_1("is-gliding");
    });
}

/// Holds a picture back behind its player, so that a new decision passes through its stages while its result is told.
#[derive(Clone, Copy)]
pub struct Pace {
    limit: RwSignal<usize>,
    /// The stage to draw.
    pub stage: Memo<usize>,
}

impl Pace {
    /// `told` is the step of the player.
    pub fn new(told: Memo<usize>) -> Self {
        let limit = RwSignal::new(LAST_STAGE);
        Effect::new(move || {
            let Some(next) = limit.get().checked_add(1) else { return };
            after(STAGE_TIME, move || limit.set(if next < told.get_untracked() { next } else { LAST_STAGE }));
        });

        Self { limit, stage: Memo::new(move |_| told.get().min(limit.get())) }
    }

    /// Draws the first stage, and then each one up to the player's.
    pub fn run_through(self) {
        if !dom::reduced_motion() {
            self.limit.set(0);
        }
    }
}
