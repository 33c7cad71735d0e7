//! Gives the front page's − and + their number, and takes up the presses on the poster.

use super::scene::Stage;
use crate::base::{route::Route, router::Router};
use crate::link::world_link::DiagramFacet;
use crate::views::scaling::Scaling;
use leptos::prelude::*;
use picture::panel::actions::{card_of, replicas};
use picture::scaler::subject;

/// The attribute of the root element in which `js/start.js` adds up those presses.
const EARLY: &str = "data-scale-by";

pub fn use_scaling(world: DiagramFacet) -> Scaling {
    let router: Router = expect_context();
    let stored = Memo::new(move |before: Option<&Option<u32>>| {
        // A press would make a story's fault your own.
        if router.route.get() != Route::Front || world.shown.story.read().is_some() {
            return None;
        }
        // A cluster that is being replayed has not reported any objects yet.
        let Some(objects) = world.inside.objects.read().open() else { return before.copied().flatten() };
        card_of(&objects, &subject()).and_then(replicas)
    });
    Scaling::new(stored)
}

impl Stage {
    /// Changes the number of replicas, as far as the picture can draw them.
    pub fn scale_by(&self, change: i32) {
        let Some(scaler) = self.with_plan(|plan, _| plan.front.scaler).flatten() else { return };
        let scaling = self.scaling;
        scaling.press(move |replicas| {
            if let Some(wanted) = scaler.with_replicas(replicas).after(change) {
                scaling.ask(&subject(), wanted);
            }
        });
    }

    /// Runs the presses on the poster once the diagram is drawn, so that you see the request cross it.
    pub fn take_early_presses(&self) {
        let Some(root) = document().document_element() else { return };
        let Some(change) = root.get_attribute(EARLY) else { return };

        // The poster takes presses for as long as it covers the diagram.
        let has_poster = matches!(document().query_selector(".poster"), Ok(Some(_)));
        if has_poster {
            self.redraw();
        } else if self.has_objects() {
            _ = root.remove_attribute(EARLY);
            self.scale_by(change.parse().unwrap_or(0));
        }
    }
}
