//! What you can do with the stored clusters.

use crate::base::{dialog::Dialogs, dom, paint};
use crate::link::{
    opening::Chosen,
    store::{self, backup, compression},
    world_link::WorldLink,
};
use crate::views::share::WHOLE_FILE;
use leptos::{html, prelude::*, task::spawn_local};
use page::shelf::{Files, Item, count_clusters};
use page::words::count;

/// A sentence about what an action has done, which may be empty, or the end of one about why it has failed.
type Outcome = Result<String, String>;

/// What the parts of the dialog share; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Shelf {
    pub world: WorldLink,
    dialogs: Dialogs,
    /// Takes the focus from a row that is about to be replaced.
    pub heading: NodeRef<html::H2>,
    /// Notified when the list may have changed.
    pub changes: Trigger,
    /// The result of the last action.
    pub said: RwSignal<Option<String>>,
    /// The IDs of the clusters whose boxes are checked.
    pub selected: RwSignal<Vec<String>>,
}

impl Shelf {
    pub fn new(world: WorldLink, dialogs: Dialogs) -> Self {
        Self {
            world,
            dialogs,
            heading: NodeRef::new(),
            changes: Trigger::new(),
            said: RwSignal::default(),
            selected: RwSignal::default(),
        }
    }

    /// Whether the tab shows this cluster, which therefore cannot be deleted.
    pub fn is_open(self, item: &Item) -> bool {
        item.ids().any(|id| id == self.world.entry().id)
    }

    pub fn is_selected(self, id: &str) -> bool {
        self.selected.read().iter().any(|selected| selected == id)
    }

    /// Checks or clears the boxes of some clusters.
    pub fn select(self, ids: &[String], is_selected: bool) {
        self.said.set(None);

        let mut selected = self.selected.write();
        selected.retain(|id| !ids.contains(id));
        if is_selected {
            selected.extend_from_slice(ids);
        }
    }

    /// Runs an action to its end, even if the dialog closes, and reports its result.
    pub fn run(self, action: impl Future<Output = Outcome> + 'static) {
        spawn_local(async move {
            let said = action.await.unwrap_or_else(|reason| format!("That did not work: {reason}."));
            self.said.try_set(Some(said));
        });
    }

    /// The same for an action that changes the list.
    pub fn change(self, action: impl Future<Output = Outcome> + 'static) {
        self.run(async move {
            let outcome = action.await;
            self.changes.notify();
            outcome
        });
    }

    pub fn focus_heading(self) {
        if let Some(heading) = self.heading.get_untracked() {
            dom::focus_element(&heading);
        }
    }

    pub async fn open(self, id: String) -> Outcome {
        let draft = store::get().open(&id).await?.ok_or("another tab has deleted it")?;
        self.world.open_stored(draft)?;
        self.dialogs.close();
        Ok(String::new())
    }

    pub async fn export(self) -> Outcome {
        self.world.saved().await;
        let lines = js_sys::Array::new();
        let report = store::get().export(&mut |line| _ = lines.push(&line.into())).await;
        match compression::compress(&lines).await {
            Some(pieces) => paint::download_parts(backup::COMPRESSED_FILE, &pieces),
            None => paint::download_parts(backup::FILE, &lines),
        }
        Ok(report.words("The file has", "The file is empty, because nothing is stored yet."))
    }

    pub async fn import(self, chosen: Chosen) -> Outcome {
        let said = chosen.open(self.world).await?;
        if said.is_none() {
            self.dialogs.close();
        }
        Ok(said.unwrap_or_default())
    }

    pub async fn delete(self, items: Vec<Item>) -> Outcome {
        for id in items.iter().flat_map(Item::ids) {
            self.world.deleted(id);
            store::get().delete(id).await?;
        }

        // There may now be room for what was refused.
        self.world.saved().await;
        Ok(format!("Deleted {}. Your progress stays.", count_clusters(&items)))
    }

    pub async fn rename(self, item: Item, name: String) -> Outcome {
        for id in item.ids() {
            store::get().rename(id, name.clone()).await?;
            self.world.renamed(id, name.clone());
        }
        Ok(format!("Renamed {}.", count_clusters(&[item])))
    }
}

/// Offers a single cluster as a session, and several as an export.
pub async fn download_sessions(item: Item) -> Outcome {
    let ids: Vec<&str> = item.ids().collect();
    if let [only] = ids[..] {
        let draft = store::get().session(only).await?.ok_or("another tab has deleted it")?;
        paint::download(WHOLE_FILE, &draft.to_text());
        return Ok("The file has 1 cluster, with all its files. To leave out private ones, use Share.".to_owned());
    }

    let lines = js_sys::Array::new();
    let exported = store::get().export_sessions(&ids, &mut |line| _ = lines.push(&line.into())).await?;
    paint::download_parts("kubarium-clusters-with-all-files.txt", &lines);
    Ok(format!("The file has {}, with all their files. Import brings them back.", count(exported, "cluster")))
}

pub async fn download_files(item: Item) -> Outcome {
    let Files { archive, report } = Files::of(&item, store::get()).await?;
    if let Some(archive) = archive {
        paint::download_parts("kubarium-files.tar", &js_sys::Array::of1(&js_sys::Uint8Array::from(archive.as_slice())));
    }
    Ok(report)
}
