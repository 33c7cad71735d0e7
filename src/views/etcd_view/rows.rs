//! The rows of a live store: a name opens its panel, and a folder unfolds.

use crate::base::shown::ShownEvent;
use crate::base::{dom, paint::Painter};
use crate::link::world_link::EtcdFacet;
use leptos::prelude::*;
use picture::selecting::marked;
use picture::store::{Press, Scene, draw};
use protocol::KeysView;
use web_sys::{Element, MouseEvent};

/// A handle that can be copied.
#[derive(Clone, Copy)]
pub struct StoreRows {
    world: EtcdFacet,
    painter: StoredValue<Painter<Press>, LocalStorage>,
    /// The row of the folder whose keys the world has yet to send.
    opening: StoredValue<Option<Element>, LocalStorage>,
}

impl StoreRows {
    pub fn new(world: EtcdFacet) -> Self {
        Self { world, painter: StoredValue::new_local(Painter::default()), opening: StoredValue::new_local(None) }
    }

    pub fn paint(self, tables: &Element, scene: &Scene) {
        let is_selected = |press: &Press| Some(self.world.shown.is_selected(press.selection()?));
        self.painter.read_value().paint(tables, marked(draw::tables(scene, true), &is_selected));

        // At the lower edge, a folder would open out of sight.
        if let Some(row) = self.opening.write_value().take_if(|row| row.class_list().contains("is-open")) {
            let (row, frame) = (dom::area(&row), dom::area(tables));
            let hidden = (row.bottom() + 3.0 * row.h - frame.bottom()).min(row.y - frame.y);
            tables.set_scroll_top(tables.scroll_top() + hidden.max(0.0) as i32);
        }
    }

    /// Returns whether the click has hit a row that answers.
    pub fn click(self, event: &MouseEvent) -> bool {
        let target: Element = event_target(event);
        let Some(press) = self.painter.read_value().action_of(&target) else { return false };

        if matches!(press, Press::Folder { open: true, .. }) {
            self.opening.set_value(target.closest("tr").ok().flatten());
        }
        match press {
            Press::Select(selection) => self.world.shown.send(ShownEvent::Clicked(selection)),
            press => ask(self.world, press),
        }
        true
    }
}

/// Asks the world for what a press needs.
pub fn ask(world: EtcdFacet, press: Press) {
    let view = world.inside.keys.read_untracked().open().unwrap_or_default();
    world.inside.keys_query.update(|query| press.apply(query, &view));
}

/// Changes with each of your commands that concerns the store.
pub fn use_command(keys: Memo<KeysView>) -> Memo<(Option<u64>, Option<u64>)> {
    Memo::new(move |_| {
        let keys = keys.read();
        (keys.command.as_ref().map(|command| command.id), keys.object_writes.last().map(|write| write.command))
    })
}
